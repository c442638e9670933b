//! The settings for a new run: a form with the error of each field below it.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::msg::{Msg, TypedSettings};
use mini_raft_presenter::session::SettingsView;
use mini_raft_presenter::t;
use mini_raft_presenter::text::plural;
use mini_raft_presenter::text::rules::{self, RuleText};
use mini_raft_presenter::text::settings::{
    COMMON_SETTINGS, ELECTION_TIMEOUT_MAX_POSITION, ELECTION_TIMEOUT_MIN_POSITION, SETTINGS, Setting,
};
use web_sys::SubmitEvent;

use crate::browser;
use crate::state::{Refresh, effect, use_dispatcher, use_run};
use crate::ui::{Show, explained};

#[component]
pub fn Settings() -> impl IntoView {
    let view = use_run().view(Refresh::Event, |session| session.settings.clone());
    view! { <SettingsForm view/> }
}

/// The form with all settings. It belongs to the laboratory, so it is English.
#[component]
fn SettingsForm(#[prop(into)] view: Signal<SettingsView>) -> impl IntoView {
    let typed = typed_settings(view);
    let field = move |position: usize| {
        let field_error = Signal::derive(move || error_of_field(view, position));
        view! { <Field name=SETTINGS[position].name position typed field_error/> }
    };
    let common = (0..COMMON_SETTINGS).map(field).collect_view();
    let rare = (COMMON_SETTINGS..SETTINGS.len()).map(field).collect_view();
    view! {
        <Form title="How the run begins" submit="Start again with these" view typed>
            {common}
            <details><summary>"Disks, messages and snapshots"</summary>{rare}</details>
            <Rules typed/>
        </Form>
    }
}

/// The form with the election timeout alone, for a task that needs other timers. It is translated, as lessons are.
#[component]
pub fn TimerSettings() -> impl IntoView {
    let view: Signal<SettingsView> =
        use_run().view(Refresh::Event, |session| session.settings.clone()).into();
    let typed = typed_settings(view);
    // A new run resets the fields, even if it has the settings of the old one.
    let run = use_run().view(Refresh::Event, |session| session.player.run_count);
    effect(move || {
        // A memo follows its sources only after it has been read.
        run.with(|_| ());
        typed.set(view.read_untracked().typed.clone());
    });
    let dispatcher = use_dispatcher();
    effect(move || dispatcher.send(Msg::TypeTimers(typed.get())));
    let field = move |position: usize, name: &'static str| {
        let field_error = Signal::derive(move || view.read().timeout_error(position));
        view! { <Field name position typed field_error/> }
    };
    let shortest = field(ELECTION_TIMEOUT_MIN_POSITION, t!("Election timeout, from"));
    let longest = field(ELECTION_TIMEOUT_MAX_POSITION, t!("upper end of a range" => "… to"));
    let title = t!("The length of the timers");
    let submit = t!("Use this timeout");
    view! {
        <div class="timer-settings">
            <Form title submit view typed>{shortest}{longest}</Form>
        </div>
    }
}

/// Returns what the fields of a form hold. It begins with the run's settings, and follows them when they change.
fn typed_settings(view: Signal<SettingsView>) -> RwSignal<TypedSettings> {
    let typed = RwSignal::new(view.read_untracked().typed.clone());
    effect(move || {
        let view = view.read();
        typed.set(view.typed.clone());
        if view.field_errors.iter().any(|field_error| !field_error.is_empty()) {
            // The focus moves to the first field with an error.
            browser::focus_once_drawn(".settings [aria-invalid]");
        }
    });
    typed
}

/// Returns the error of the setting at this position, or an empty text.
fn error_of_field(view: Signal<SettingsView>, position: usize) -> String {
    view.read().field_errors.get(position).cloned().unwrap_or_default()
}

/// A form around its fields. Submitting it starts a new run. Until then, the current run does not change.
#[component]
fn Form(
    title: &'static str,
    submit: &'static str,
    view: Signal<SettingsView>,
    typed: RwSignal<TypedSettings>,
    children: Children,
) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let begin = move |event: SubmitEvent| {
        event.prevent_default();
        dispatcher.send(Msg::ApplySettings(typed.get_untracked()));
    };
    let begin_without_script = move |_| {
        dispatcher.send(Msg::ApplySettings(TypedSettings { drops_script: true, ..typed.get_untracked() }));
        // This button disappears.
        browser::focus(".settings [type=submit]");
    };
    view! {
        <form class="settings" aria-label=title on:submit=begin>
            <h2>{title}</h2>
            {children()}
            <p class="error" lang="en" role="alert">{move || view.read().error.clone()}</p>
            <button type="submit">{submit}</button>
            <Show when=move || view.read().works_without_script>
                <button type="button" lang="en" on:click=begin_without_script>"Start with an empty cluster instead"</button>
            </Show>
        </form>
    }
}

/// A checkbox for each rule of Raft.
#[component]
fn Rules(typed: RwSignal<TypedSettings>) -> impl IntoView {
    let left_out_count = Memo::new(move |_| typed.read().without.len());
    let is_open = RwSignal::new(false);
    let summary = move || match left_out_count.get() {
        0 if rules::all().any(|rule| missing_switch(rule, &typed.read()).is_some()) => {
            "All rules of Raft that apply are kept".to_owned()
        }
        0 => "All rules of Raft are kept".to_owned(),
        some => format!("{} of Raft left out", plural(some as u64, "rule", "rules")),
    };
    let checkbox = move |rule| view! { <RuleCheckbox rule typed/> };
    view! {
        <details class="settings-rules" on:toggle=move |_| is_open.update(|is_open| *is_open = !*is_open)>
            <summary>{summary}</summary>
            <Show when=move || is_open.get()>{rules::all().map(checkbox).collect_view()}</Show>
        </details>
    }
}

/// Returns the name of the switch that a rule needs, if that is off.
fn missing_switch(rule: RuleText, typed: &TypedSettings) -> Option<&'static str> {
    let position = rule.needs?;
    (typed.values.get(position)? != "true").then_some(SETTINGS[position].name)
}

/// A checkbox that is checked while the rule is kept, and has an effect.
#[component]
fn RuleCheckbox(rule: RuleText, typed: RwSignal<TypedSettings>) -> impl IntoView {
    let RuleText { name, about, section, .. } = rule;
    let missing = Memo::new(move |_| missing_switch(rule, &typed.read()));
    let is_off = move || missing.get().is_some();
    let is_kept = move || !typed.read().without.iter().any(|other| other == name);
    let change = move |event| {
        typed.update(|typed| {
            typed.without.retain(|other| other != name);
            if !event_target_checked(&event) {
                typed.without.push(name.to_owned());
            }
        });
    };
    view! {
        <label class="setting" title=section>
            <span>{about} " " <small>{move || missing.get().map(|switch| format!("Off without {switch}."))}</small></span>
            <input type="checkbox" autocomplete="off" prop:checked=move || is_kept() && !is_off() disabled=move || is_kept() && is_off() on:change=change/>
        </label>
    }
}

/// The row of one setting. The label contains the unit and the error, so that screen readers read them with the name.
#[component]
fn Field(
    name: &'static str,
    /// The position of the setting in `SETTINGS`.
    position: usize,
    typed: RwSignal<TypedSettings>,
    field_error: Signal<String>,
) -> impl IntoView {
    let value = Memo::new(move |_| typed.read().values.get(position).cloned().unwrap_or_default());
    let set = move |value: String| typed.update(|typed| typed.values[position] = value);
    let is_invalid = move || (!field_error.read().is_empty()).then_some("true");
    let Setting { unit, note, is_switch, .. } = SETTINGS[position];
    let input = if is_switch {
        view! {
            <input
                type="checkbox"
                autocomplete="off"
                aria-invalid=is_invalid
                prop:checked=move || *value.read() == "true"
                on:change=move |event| set(event_target_checked(&event).to_string())
            />
        }
        .into_any()
    } else {
        view! {
            <span class="field">
                <input
                    type="text"
                    inputmode="decimal"
                    autocomplete="off"
                    aria-invalid=is_invalid
                    prop:value=move || value.get()
                    on:input=move |event| set(event_target_value(&event))
                />
                <span hidden=unit.is_empty()>{unit}</span>
            </span>
        }
        .into_any()
    };
    view! {
        <label class="setting">
            <span>{explained(name)} " " <small>{explained(note)}</small></span>
            {input}
            <em class="error">{move || field_error.get()}</em>
        </label>
    }
}
