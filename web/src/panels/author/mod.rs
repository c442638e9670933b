//! The dialog in which a teacher makes a lesson of the run on the screen.

#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_course::authoring::{LessonForm, Suggestion, Suggestions, label};
use mini_raft_presenter::msg::{Msg, PlaybackMsg};
use mini_raft_presenter::session::{
    PageFile, lesson_draft, lesson_key, lesson_suggestions, question_suggestions,
};
use mini_raft_presenter::shared::text_to_link;

use crate::browser;
use crate::state::{Dialog, Refresh, effect, use_dialogs, use_dispatcher, use_preferences, use_run};
use crate::ui::{
    CopyField, EnglishNote, InEnglish, LocalLinkWarning, Modal, OnceCaughtUp, SaveOneFile, named, sentence,
};

/// What the dialog is for.
const ABOUT: &str = "What you have done by hand becomes the solution of a task. Fill in what your students read. They can open \
                     the result as a file or as a link.";
/// The same for a lesson without a task.
const ABOUT_QUESTION: &str =
    "The lesson begins at the moment on your screen. You ask, and the page finds the right answer.";
/// What to do if the run cannot be written as a scenario.
const NO_QUESTION: &str = "No lesson can begin at this moment. Choose an earlier one, in a simulated run.";
/// What to do first.
const FIRST: &str = "You have done nothing by hand in this run yet. Choose a scenario, go to the moment at which your \
                     lesson begins, and do there what your students have to find out. Then come back.";

/// What to do if the goal is not reached yet.
const PLAY_ON: &str = "What you did by hand has had no effect yet that could be the goal of a task. Play on until your \
                       students would have solved the task, and come back.";

/// What to do if the run has too many events.
const TOO_LONG: &str = "This run is too long for a lesson. Start it again, and do your steps earlier.";
/// What to do if the browser does not store the form.
const NOT_STORED: &str =
    "The browser cannot store these texts, so save the lesson as a file before you leave the page.";
/// What follows from a question that the solution answers.
const REVEALS: &str = "To show this answer, the lesson plays your solution before the task.";
/// What a list shows in place of a choice that the run no longer offers.
const CHOOSE_AGAIN: &str = "Choose again: your earlier choice does not fit this run";
/// The name of the lesson's file.
const FILE: &str = "lesson.json";

#[component]
pub fn Author() -> impl IntoView {
    view! {
        <InEnglish>
            <Modal name="author" title="Make a lesson of this run" dialog=Dialog::Author>
                <OnceCaughtUp><Contents/></OnceCaughtUp>
            </Modal>
        </InEnglish>
    }
}

/// The choice between a lesson that only asks a question and one that also has a task. Below it stands the form, or the
/// reason why this run cannot become such a lesson.
#[component]
fn Contents() -> impl IntoView {
    // The run stands still while the dialog is open, and finding the goals takes a while.
    use_dispatcher().send(Msg::Playback(PlaybackMsg::Pause));
    let run = use_run();
    let for_task = run.view(Refresh::Event, |session| lesson_suggestions(session.run())).get_untracked();
    let for_question = run.view(Refresh::Event, |session| question_suggestions(session.run()));
    let form = use_preferences().author_form;
    form.update(|form| form.only_asks = for_task.goals.is_empty());
    let only_asks = Memo::new(move |_| form.read().only_asks);
    let kind_option = move |name: &'static str, value: bool| {
        let choose = move |_| form.update(|form| form.only_asks = value);
        view! { <label class="tick"><input type="radio" name="author-kind" prop:checked=move || only_asks.get() == value on:change=choose/> {name}</label> }
    };
    let contents = move || {
        let only_asks = only_asks.get();
        let suggestions = if only_asks { for_question.get_untracked() } else { for_task.clone() };
        match obstacle(&suggestions, only_asks) {
            Some(obstacle) => view! { <p>{obstacle}</p> }.into_any(),
            None => view! { <Form suggestions/> }.into_any(),
        }
    };
    view! {
        <div class="dialog-body" tabindex="0" data-scrolls="">
            <EnglishNote/>
            <div class="author-kind" role="radiogroup" aria-label="Kind of lesson">
                {kind_option("Only a question", true)}
                {kind_option("A question and a task", false)}
            </div>
            {contents}
        </div>
    }
}

/// Returns why the run cannot become a lesson of this kind, if it cannot.
fn obstacle(suggestions: &Suggestions, only_asks: bool) -> Option<&'static str> {
    if suggestions.is_too_long {
        Some(TOO_LONG)
    } else if only_asks {
        suggestions.answers.is_empty().then_some(NO_QUESTION)
    } else if suggestions.steps.is_empty() {
        Some(FIRST)
    } else if suggestions.goals.is_empty() {
        Some(PLAY_ON)
    } else {
        None
    }
}

/// The teacher's form. `suggestions` has what the run offers: the steps of the solution, and the possible goals and
/// answers. Without steps, the lesson only asks a question.
#[component]
fn Form(suggestions: Suggestions) -> impl IntoView {
    let Suggestions { steps, goals, answers, has_only_small_moves, .. } = suggestions.clone();
    // The texts stay from the last time. What was chosen then may not fit the run any more.
    let form = use_preferences().author_form;
    let only_asks = steps.is_empty();
    let is_unstored = use_preferences().author_form_at_risk;
    form.update(|form| suggestions.fit(form));
    let suggestions = StoredValue::new(suggestions);
    // Finding the right answer plays the run. So it gets the teacher's two choices with sample texts, and typing does
    // not play the run again.
    let chosen = Memo::new(move |_| {
        let form = form.read();
        let answer = form.answer.clone();
        let goal = form.goal.clone();
        let fits = suggestions.read_value().misfits(&form).is_empty();
        fits.then(|| LessonForm { only_asks, answer, goal, ..LessonForm::sample() })
    });
    let right_answer = use_run().view(Refresh::Event, move |session| {
        let key = chosen.get().and_then(|form| lesson_key(session.run(), &form));
        key.map(|key| format!("The right answer: {key}")).unwrap_or_default()
    });
    let steps = steps.into_iter().map(|step| view! { <li>{sentence(step)}</li> }).collect_view();
    view! {
        <p>{if only_asks { ABOUT_QUESTION } else { ABOUT }}</p>
        <section hidden=only_asks>
            <h3>"The solution"</h3>
            <ol class="numbered">{steps}</ol>
        </section>
        <div class="author-fields">
            {(!only_asks).then(|| view! {
                <TextField name=label::TITLE rows=1 form of={|form| &mut form.title}/>
                <TextField name=label::CARDS rows=3 form of={|form| &mut form.cards}/>
            })}
            <TextField name=label::ASK rows=2 form of={|form| &mut form.ask}/>
            <ChoiceField name=label::ANSWER choices=answers suggestions form of={|form| &mut form.answer}/>
            <p class="box author-key" role="status">{move || named(&right_answer.read())}</p>
            <p class="box warning" hidden=move || !form.read().reveals_solution()>{REVEALS}</p>
            <TextField name=label::BECAUSE rows=2 form of={|form| &mut form.because}/>
            {(!only_asks).then(|| view! {
                <TextField name=label::SAY rows=2 form of={|form| &mut form.say}/>
                <ChoiceField name=label::GOAL choices=goals suggestions form of={|form| &mut form.goal}/>
                <OwnGoalName form/>
                {has_only_small_moves.then(|| view! { <OnlySmallMoves form/> })}
                <TextField name=label::HINTS rows=3 form of={|form| &mut form.hints}/>
                <TextField name=label::IDEA rows=2 form of={|form| &mut form.idea}/>
            })}
        </div>
        <p class="note" role="status" hidden=move || !is_unstored.get()>{NOT_STORED}</p>
        <Finished suggestions form/>
    }
}

/// A field of the form, as a function of the form.
type FormField = fn(&mut LessonForm) -> &mut String;

#[component]
fn TextField(name: &'static str, rows: u32, form: RwSignal<LessonForm>, of: FormField) -> impl IntoView {
    let text = of(&mut form.get_untracked()).clone();
    view! {
        <label>
            <span>{name}</span>
            <textarea rows=rows prop:value=text on:input=move |event| form.update(|form| *of(form) = event_target_value(&event))></textarea>
        </label>
    }
}

/// The line that students read as their goal. While it is empty, it shows the name that they get instead.
#[component]
fn OwnGoalName(form: RwSignal<LessonForm>) -> impl IntoView {
    // Words that the teacher has typed in this form are for whichever goal is then chosen.
    let has_typed = StoredValue::new(false);
    let goal = Memo::new(move |_| form.read().goal.clone());
    effect(move || {
        let goal = goal.get();
        if has_typed.get_value() {
            form.update(|form| form.described_goal = goal);
        }
    });
    let describe = move |event| {
        has_typed.set_value(true);
        form.update(|form| {
            form.own_goal_name = event_target_value(&event);
            form.described_goal.clone_from(&form.goal);
        });
    };
    view! {
        <label>
            <span>{label::OWN_GOAL_NAME}</span>
            <input
                type="text"
                placeholder=move || named(&form.read().goal_name)
                prop:value=move || form.read().own_words().to_owned()
                on:input=describe
            />
        </label>
    }
}

#[component]
fn OnlySmallMoves(form: RwSignal<LessonForm>) -> impl IntoView {
    let switch = move |_| form.update(|form| form.only_small_moves = !form.only_small_moves);
    view! {
        <label class="tick">
            <input type="checkbox" prop:checked=move || form.read().only_small_moves on:change=switch/>
            {label::ONLY_SMALL_MOVES}
        </label>
    }
}

/// A list in which the teacher chooses the answer or the goal. `of` selects the field of the form, which holds the
/// choice as JSON.
#[component]
fn ChoiceField(
    name: &'static str,
    choices: Vec<Suggestion>,
    suggestions: StoredValue<Suggestions>,
    form: RwSignal<LessonForm>,
    of: FormField,
) -> impl IntoView {
    let chosen = of(&mut form.get_untracked()).clone();
    let is_gone = choices.iter().all(|choice| choice.json != chosen);
    let choose = move |json: String| {
        form.update(|form| {
            *of(form) = json;
            suggestions.read_value().fit(form);
        });
    };
    let choices = choices.into_iter().map(
        |Suggestion { name, json, .. }| view! { <option selected=json == chosen value=json>{named(&name)}</option> },
    );
    view! {
        <label>
            <span>{name}</span>
            <select on:change=move |event| choose(event_target_value(&event))>
                {is_gone.then(|| view! { <option selected=true disabled=true>{CHOOSE_AGAIN}</option> })}
                {choices.collect_view()}
            </select>
        </label>
    }
}

/// What is missing, or the finished lesson.
#[component]
fn Finished(suggestions: StoredValue<Suggestions>, form: RwSignal<LessonForm>) -> impl IntoView {
    let run = use_run();
    let dispatcher = use_dispatcher();
    let dialogs = use_dialogs();
    // The text of the lesson's file, and its mistakes. A misfit is a chosen answer or goal that this run does not
    // offer.
    let draft = run.view(Refresh::Event, move |session| {
        let misfits = suggestions.read_value().misfits(&form.read());
        if misfits.is_empty() { lesson_draft(session.run(), &form.read()) } else { (String::new(), misfits) }
    });
    let is_wrong = move || !draft.read().1.is_empty();
    let mistakes =
        move || draft.get().1.into_iter().map(|line| view! { <li>{sentence(line)}</li> }).collect_view();
    let fragment = Memo::new(move |_| match text_to_link(&draft.read().0) {
        Ok(link) if !is_wrong() => format!("#own={link}"),
        _ => String::new(),
    });
    let link = Signal::derive(move || browser::address() + &browser::with_language(&fragment.read()));
    let file = Signal::derive(move || PageFile::new(&form.read().title, fragment.get()));
    let try_it = move |_| {
        dispatcher.send(Msg::OpenFile { name: FILE.to_owned(), text: draft.get_untracked().0 });
        dialogs.close();
    };
    let save = move |_| browser::download(FILE, "application/json", &draft.read_untracked().0);
    view! {
        <section>
            <h3>"The lesson"</h3>
            <div role="status" hidden=move || !is_wrong()>
                <p>"Still missing or wrong:"</p>
                <ul class="author-mistakes">{mistakes}</ul>
            </div>
            <p class="buttons">
                <button class="primary" type="button" disabled=is_wrong on:click=try_it>"Try it"</button>
                <button type="button" disabled=is_wrong on:click=save>"Save as a file"</button>
            </p>
            <div hidden=move || fragment.read().is_empty()>
                <SaveOneFile file about="Students can open it without a network."/>
                <LocalLinkWarning/>
                <CopyField name="Link to the lesson" button="Copy link" rows=1 text=link/>
            </div>
            <p class="note" hidden=move || is_wrong() || !fragment.read().is_empty()>
                "The lesson is too long for a link. Press “Save as a file”, and send that."
            </p>
        </section>
    }
}
