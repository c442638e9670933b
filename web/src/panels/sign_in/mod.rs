//! The dialog for the client token, for clusters that require one.

use leptos::html;
use leptos::prelude::*;
use leptos::task::spawn_local;
use web_sys::SubmitEvent;

use crate::browser::{self, SignInError, use_connection};
use crate::state::{Dialog, effect, use_dialogs};
use crate::ui::{EnglishNote, InEnglish, Modal};

/// The dialog. It opens when the node asks for a token, and closes when the node accepts one.
#[component]
pub fn SignIn() -> impl IntoView {
    let dialogs = use_dialogs();
    let is_locked = use_connection().is_locked;
    effect(move || dialogs.set_open(Dialog::SignIn, is_locked.get()));
    view! {
        <InEnglish>
            <Modal name="sign-in" title="Sign in to this cluster" dialog=Dialog::SignIn><EnglishNote/><TokenForm/></Modal>
        </InEnglish>
    }
}

/// The form that sends the token to the node, and shows why it was refused.
#[component]
fn TokenForm() -> impl IntoView {
    let connection = use_connection();
    let field = NodeRef::<html::Input>::new();
    let problem = RwSignal::new(String::new());
    let is_invalid = RwSignal::new(false);
    let send = move |event: SubmitEvent| {
        event.prevent_default();
        let Some(field) = field.get_untracked() else { return };
        // So that screen readers announce the same refusal again.
        problem.set(String::new());
        spawn_local(async move {
            if let Err(error) = connection.sign_in(field.value().trim()).await {
                problem.set(explain(error));
                is_invalid.set(true);
                field.select();
            }
        });
    };
    browser::focus_once_drawn("#sign-in input");
    view! {
        <form class="dialog-body sign-in" on:submit=send>
            <p>
                "Only clients that know its token can see this cluster or change it. The simulation needs none."
            </p>
            <label>
                <span>"Client token"</span>
                <input
                    type="password"
                    name="token"
                    autocomplete="current-password"
                    required
                    aria-describedby="sign-in-error sign-in-where"
                    aria-invalid=move || is_invalid.get().then_some("true")
                    node_ref=field
                />
            </label>
            <p class="error" id="sign-in-error" role="alert">{problem}</p>
            <p class="note" id="sign-in-where">
                "It is the text in the file that the nodes were started with ("
                <span translate="no">"--client-token-file"</span>
                "). The cluster’s operator can \
                 give it to you."
            </p>
            <button class="primary" type="submit">"Sign in"</button>
        </form>
    }
}

fn explain(error: SignInError) -> String {
    match error {
        SignInError::WrongToken => {
            "The node does not accept this token. Copy the whole text of the file.".to_owned()
        }
        SignInError::Refused(detail) => detail,
        SignInError::NoAnswer => "The node does not answer. Try again in a moment.".to_owned(),
    }
}
