//! The menu of languages, and the offer of the browser's language.

use leptos::prelude::*;
use mini_raft_presenter::session::Feature;
use mini_raft_presenter::t;

use crate::browser::{self, ENGLISH, Language};
use crate::panels::by_hand::ByHandButton;
use crate::state::{Dialog, LanguageChoice, use_dialogs, use_shared};
use crate::ui::{CloseButton, Glyph, Icon, Show};

/// The button and its menu, if there is anything to choose. On a phone, the menu also stands in for the buttons beside it.
#[component]
pub(super) fn LanguageMenu() -> impl IntoView {
    let choice = use_context::<LanguageChoice>()?;
    let shared = use_shared();
    let item = move |tag: String, name: String, remark: String| {
        let is_shown = tag == *choice.shown.read_untracked();
        let choose = choose(choice, &tag);
        view! {
            <li lang=tag.clone()>
                <button
                    type="button"
                    translate="no"
                    popovertarget="language-menu"
                    aria-current=is_shown.then_some("true")
                    on:click=move |_| choose()
                >
                    {name}
                </button>
                {(!remark.is_empty()).then(|| view! { <p class="note">{remark}</p> })}
            </li>
        }
    };
    let others: Vec<_> = browser::languages()
        .iter()
        .map(|language| item(language.tag(), language.name(), language.remark()))
        .collect();
    (!others.is_empty()).then(|| {
        view! {
            <button
                class="square language-open"
                type="button"
                popovertarget="language-menu"
                title=t!("Language")
                aria-busy=move || choice.awaited.read().is_some().then_some("true")
            >
                <span class="off-phone"><Icon glyph=Glyph::Language/><span class="for-screen-readers">{t!("Language")}</span></span>
                <span class="on-phone"><Icon glyph=Glyph::Menu/><span class="for-screen-readers">{t!("Menu")}</span></span>
            </button>
            <div class="language-menu" id="language-menu" popover="auto" role="dialog" aria-labelledby="language-menu-title">
                <header role="none">
                    <h2 id="language-menu-title"><span class="off-phone">{t!("Language")}</span><span class="on-phone">{t!("Menu")}</span></h2>
                    <CloseButton popover="language-menu"/>
                </header>
                <div class="items">
                    <Show when=move || shared.has(Feature::TeachByHand)>
                        <ByHandButton class="on-phone" attr:popovertarget="language-menu"/>
                    </Show>
                    <Show when=move || shared.has(Feature::TypeLogs)>{dialog_button(t!("Type logs …"), Dialog::TypedLogs)}</Show>
                    {dialog_button(t!("Share and save"), Dialog::Share)}
                    {dialog_button(t!("Help"), Dialog::Help)}
                </div>
                <h3 class="note on-phone">{t!("Language")}</h3>
                <ul class="items">{item(ENGLISH.to_owned(), "English".to_owned(), String::new())}{others}</ul>
            </div>
        }
    })
}

/// An item of the phone's menu that opens a dialog.
fn dialog_button(name: &'static str, dialog: Dialog) -> impl IntoView {
    let dialogs = use_dialogs();
    let choose = move |_| {
        // The dialog gives the focus back when it closes, and the menu is gone by then.
        browser::focus(".language-open");
        dialogs.open(dialog);
    };
    view! {
        <button class="on-phone" type="button" popovertarget="language-menu" popovertargetaction="hide" aria-haspopup="dialog" on:click=choose>
            {name}
        </button>
    }
}

/// One line in the browser's language, until somebody has chosen a language.
#[component]
pub(super) fn LanguageOffer() -> impl IntoView {
    let choice = use_context::<LanguageChoice>();
    move || {
        let choice = choice?;
        if choice.is_made.get() {
            return None;
        }
        Some(offer(choice, browser::preferred_language()?))
    }
}

fn offer(choice: LanguageChoice, language: Language) -> impl IntoView {
    let accept = choose(choice, &language.tag());
    let decline = choose(choice, ENGLISH);
    view! {
        <p class="language-offer">
            <button type="button" lang=language.tag() on:click=move |_| accept()>{language.offer()}</button>
            <button class="square" type="button" aria-label="Keep English" on:click=move |_| decline()><Icon glyph=Glyph::Close/></button>
        </p>
    }
}

fn choose(choice: LanguageChoice, tag: &str) -> impl Fn() + use<> {
    let tag = tag.to_owned();
    move || choice.choose(tag.clone())
}
