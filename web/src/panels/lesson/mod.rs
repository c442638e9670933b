//! The card of a lesson, beside the ring: one sentence at a time, the question, the task, and help with it.

mod question;
mod strings;
mod view;

use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use self::question::{AnswerCard, Question};
use self::view::{AnswerView, JudgementView, LessonView, StepView, lesson_view};
use crate::browser;
use crate::msg::{CourseMsg, Direction, Msg};
use crate::state::{Preferences, Refresh, tab, use_dispatcher, use_preferences, use_run};
use crate::ui::{SaveReminder, sentence};

/// Shows the open lesson, if there is one. The page's address is then the link to the current step.
#[component]
pub fn Lesson() -> impl IntoView {
    let view = use_run().view(Refresh::Event, lesson_view);
    let shown = Signal::derive(move || view.get().unwrap_or_default());
    let link = Memo::new(move |_| shown.read().link.clone());
    Effect::new(move |before: Option<String>| {
        let link = link.get();
        if before.is_some_and(|before| before != link) {
            browser::show_link(&link);
        }
        link
    });
    view! { <Show when=move || view.read().is_some()><Card view=shown/></Show> }
}

#[component]
fn Card(view: Signal<LessonView>) -> impl IntoView {
    let send = use_send();
    let course_open = use_preferences().course_open;
    let shows_other_run = Memo::new(move |_| view.read().shows_other_run);
    let leave = move |_| {
        send(CourseMsg::Leave);
        // The focused button disappears with the card.
        browser::focus_once_drawn(".stage-svg");
    };
    let go_back = move |_| {
        send(CourseMsg::Return);
        browser::focus_once_drawn(".lesson-next");
    };
    let back = move || {
        view! {
            <p>"The page shows another run."</p>
            <button class="primary" type="button" on:click=go_back>
                "Back to the lesson"
            </button>
        }
    };
    view! {
        <section class="lesson" aria-labelledby="lesson-title">
            <header>
                <button class="link" type="button" aria-haspopup="dialog" on:click=move |_| course_open.set(true)>
                    {move || view.read().unit_label.clone()}
                </button>
                <button
                    class="square"
                    type="button"
                    aria-label="Leave the lesson"
                    title="Leave the lesson. You can go on with it later."
                    on:click=leave
                >
                    "✕"
                </button>
                <h2 id="lesson-title">{move || view.read().title.clone()}</h2>
            </header>
            <Show when=move || !shows_other_run.get() fallback=back>
                <Steps view/>
                <Current view/>
                <Buttons view/>
            </Show>
        </section>
    }
}

/// The steps of the lesson. Each can be read at any time.
#[component]
fn Steps(view: Signal<LessonView>) -> impl IntoView {
    let send = use_send();
    let steps = Memo::new(move |_| view.read().steps.clone());
    let step = move |(unit_label, StepView { name, sign, done }): (usize, StepView)| {
        let is_here = move || view.read().at == unit_label;
        view! {
            <li>
                <button
                    type="button"
                    aria-label=name.clone()
                    title=name
                    aria-current=move || is_here().then_some("step")
                    data-done=done
                    on:click=move |_| send(CourseMsg::GoTo(unit_label))
                >
                    {sign}
                </button>
            </li>
        }
    };
    view! {
        <ol class="lesson-steps" aria-label="Steps of the lesson">
            {move || steps.get().into_iter().enumerate().map(step).collect_view()}
        </ol>
    }
}

/// The sentence of the current step, the question, and what the run says.
#[component]
fn Current(view: Signal<LessonView>) -> impl IntoView {
    let question = Memo::new(move |_| view.read().question.clone());
    let answer = Memo::new(move |_| view.read().answer.clone());
    let state = Memo::new(move |_| view.read().state.clone());
    let rules = Memo::new(move |_| view.read().rules.clone());
    let hints = Memo::new(move |_| view.read().hints.clone());
    let lines =
        |lines: Vec<String>| lines.into_iter().map(|line| view! { <li>{sentence(line)}</li> }).collect_view();
    let link = Memo::new(move |_| view.read().link.clone());
    let text = NodeRef::<html::Div>::new();
    // A step begins with its first line, and so does an answer, which stands where the choices were. A verdict and a hint
    // are the last lines. "Not yet" is no reason to hide the task.
    Effect::new(move |before: Option<(String, Option<AnswerView>)>| {
        let now = (link.get(), answer.get());
        let (state, has_hints) = (state.read().name, !hints.read().is_empty());
        let has_news = has_hints || !matches!(state, "" | "open");
        let is_new = !has_news || before.as_ref() != Some(&now);
        // The new lines are drawn in the next frame.
        request_animation_frame(move || {
            let top = |text: &web_sys::HtmlDivElement| if is_new { 0 } else { text.scroll_height() };
            text.get_untracked().iter().for_each(|text| text.set_scroll_top(top(text)));
        });
        now
    });
    // A screen reader announces only changes inside an element that already exists.
    view! {
        <div class="lesson-now" tabindex="0" data-scrolls="" node_ref=text>
            <p class="lesson-say" role="status">{move || sentence(&view.read().say)}</p>
            {move || question.get().map(|question| view! { <Question question/> })}
            <ul class="lesson-rules">{move || lines(rules.get())}</ul>
            <ol class="lesson-hints" aria-live="polite">{move || lines(hints.get())}</ol>
            <div role="status">
                {move || answer.get().map(|answer| view! { <AnswerCard answer/> })}
                {move || view! { <State state=state.get()/> }}
            </div>
        </div>
    }
}

/// Whether the step is done.
#[component]
fn State(state: JudgementView) -> impl IntoView {
    (!state.words.is_empty())
        .then(|| view! { <p class="lesson-state" data-state=state.name>{state.words}</p> })
}

/// The buttons that are always there.
#[component]
fn Buttons(view: Signal<LessonView>) -> impl IntoView {
    let send = use_send();
    let Preferences { course_open, tab: open_tab, .. } = use_preferences();
    let to_form = move |_| {
        open_tab.set(tab::STATE.to_owned());
        browser::focus_once_drawn(".request select");
    };
    let goes_on = move || {
        let view = view.read();
        view.question.is_none() && matches!(view.state.name, "" | "done")
    };
    let ends_lesson = use_run().view(Refresh::Event, |session| session.course.is_at_end_of_lesson());
    let is_last = move || view.read().next == strings::ALL_LESSONS;
    let next = move |_| {
        // An answer that is chosen, but not given yet, must not get lost.
        if let Ok(Some(give)) = document().query_selector(".lesson-question:has(:checked) button") {
            return give.unchecked_into::<web_sys::HtmlElement>().click();
        }
        if untrack(is_last) { course_open.set(true) } else { send(CourseMsg::Turn(Direction::Next)) }
    };
    view! {
        <div class="lesson-turn">
            <button
                type="button"
                disabled=move || !view.read().can_go_back
                on:click=move |_| send(CourseMsg::Turn(Direction::Previous))
            >
                "Back"
            </button>
            <button class="lesson-next" type="button" class:primary=goes_on on:click=next>
                {move || view.read().next}
            </button>
        </div>
        <div class="lesson-help" role="group" aria-label="Help with this step">
            <button
                type="button"
                title="Tasks have up to three hints"
                disabled=move || !view.read().has_hint
                on:click=move |_| send(CourseMsg::Hint)
            >
                "Hint"
            </button>
            <button type="button" title="Begin this step again" on:click=move |_| send(CourseMsg::StartOver)>
                "Start over"
            </button>
            <button
                type="button"
                title="Begin this step again, and see how it is done"
                disabled=move || !view.read().can_show
                on:click=move |_| send(CourseMsg::Show)
            >
                "Show me"
            </button>
        </div>
        <Show when=move || ends_lesson.get()><SaveReminder/></Show>
        <button class="skip" type="button" on:click=to_form>"To the form for requests"</button>
    }
}

/// Returns a function that sends a request about the lesson.
fn use_send() -> impl Fn(CourseMsg) + Copy + Send + Sync + 'static {
    let dispatcher = use_dispatcher();
    move |msg| dispatcher.send(Msg::Course(msg))
}
