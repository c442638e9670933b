//! The *card* of a lesson: the panel that shows the lesson one page at a time, with its text, its question or the goals
//! of its task. One main button does what the page asks for, such as playing the run or sending the answer.
//!
//! The card is placed below the logs, and its buttons in the bar at the foot of the page. In an upright window, its
//! text is above the logs. All these components share one `LessonView`, which `provide_lesson` puts into the context.

mod feedback;
mod question;
mod scroll;
mod text;

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::msg::{CourseMsg, Direction, Msg};
use mini_raft_presenter::panels::course::view::achievement_view;
use mini_raft_presenter::panels::lesson::checklist::TaskState;
use mini_raft_presenter::panels::lesson::view::{
    ButtonKind, JudgementView, LessonView, QuestionFigure, StepView, lesson_view,
};
use mini_raft_presenter::session::Leads;
use mini_raft_presenter::t;
use web_sys::MouseEvent;

use self::feedback::{Achievement, Answer, Checklist, Verdict};
use self::question::Question;
pub use self::text::paragraphs;
use super::course::use_show_course;
use super::settings::TimerSettings;
use crate::browser;
use crate::state::{Dialog, Refresh, use_dialogs, use_dispatcher, use_run, use_shared};
use crate::ui::{Glyph, Icon, Show, explained, sentence, tool_face};

/// The main button. It stays in the page, so it takes the focus from controls that disappear.
const MAIN_BUTTON: &str = ".lesson-next";

/// Gives the parts of the card their view. While a lesson is open, the page's address is the link to its step.
pub fn provide_lesson() -> Memo<LessonView> {
    let view = use_run().view(Refresh::Event, lesson_view);
    let shown = Memo::new(move |_| view.get().unwrap_or_default());
    let link = Memo::new(move |_| shown.read().link.clone());
    Effect::new(move |before: Option<String>| {
        let link = link.get();
        if before.is_some_and(|before| before != link) {
            browser::show_link(&link);
        }
        link
    });
    provide_context(shown);
    shown
}

/// Returns whether the card shows a task that is done, or the end of a complete course.
pub fn use_is_solved() -> Signal<bool> {
    let view = use_view();
    let shared = use_shared();
    let is_complete = use_run()
        .view(Refresh::Event, |session| achievement_view(session).is_some_and(|view| view.is_complete));
    Signal::derive(move || {
        let is_done = is_task(view) && view.read().state.state == Some(TaskState::Done);
        shared.is_led_by(Leads::Lesson) && (is_done || is_complete.get())
    })
}

fn use_view() -> Memo<LessonView> {
    expect_context()
}

/// A short cut for the keyboard to the main button. It shows only in a lesson, and only while it has the focus.
#[component]
pub fn SkipToLesson() -> impl IntoView {
    let shared = use_shared();
    view! {
        <Show when=move || shared.is_led_by(Leads::Lesson)>
            <button class="skip" type="button" on:click=|_| browser::focus(MAIN_BUTTON)>{t!("To the lesson")}</button>
        </Show>
    }
}

/// The card of the current page. The presenter's `speech` reads its words to screen readers.
#[component]
pub fn Lesson() -> impl IntoView {
    let view = use_view();
    let show_course = use_show_course();
    let shows_other_run = Memo::new(move |_| view.read().shows_other_run);
    let say = Memo::new(move |_| view.read().say.clone());
    let answer = Memo::new(move |_| view.read().answer.clone());
    view! {
        <section class="box card lesson" aria-labelledby="lesson-title" data-page=move || view.read().kind data-figure=move || view.read().figure.map(QuestionFigure::name)>
            <header>
                <button class="link unfolds lesson-place" type="button" title=t!("All lessons") on:click=move |_| show_course()>
                    {move || view.read().step_label.clone()}
                </button>
                <h2 id="lesson-title">{move || view.read().title.clone()}</h2>
                <Show when=move || !shows_other_run.get()><Steps view/></Show>
            </header>
            <div class="lesson-say">
                <Show when=move || !shows_other_run.get() fallback=|| t!("The page shows another run.")>
                    {move || answer.get().map(|answer| view! { <Verdict answer/> })}
                    {move || text::paragraphs(&say.read())}
                </Show>
            </div>
            <Show when=move || !shows_other_run.get()><Current view/></Show>
        </section>
    }
}

#[component]
pub fn LessonButtons() -> impl IntoView {
    let view = use_view();
    let send = use_send();
    let go_back = move |_| {
        send(CourseMsg::Return);
        browser::focus_without_scrolling(MAIN_BUTTON);
    };
    let back = move || view! { <button class="primary" type="button" on:click=go_back>{t!("Back to the lesson")}</button> };
    view! {
        <div class="lesson lesson-buttons">
            <Show when=move || !view.read().shows_other_run fallback=back><Tools view/><MainButton view/><SkipToForm/></Show>
        </div>
    }
}

fn is_task(view: Memo<LessonView>) -> bool {
    view.read().kind == "task"
}

/// The progress bar. A click on a segment leads to its page. The keyboard has Back and Skip for that, and need not pass
/// every segment.
#[component]
fn Steps(view: Memo<LessonView>) -> impl IntoView {
    let send = use_send();
    let steps = Memo::new(move |_| view.read().steps.clone());
    let step =
        move |(position, StepView { name, done, is_prediction, continues_step }): (usize, StepView)| {
            view! {
                <li class:lesson-continued=continues_step>
                    <button
                        class="lesson-step"
                        type="button"
                        tabindex="-1"
                        aria-label=name.clone()
                        title=name
                        aria-current=move || (view.read().at == position).then_some("step")
                        data-done=done
                        class:lesson-prediction=is_prediction
                        on:click=move |_| send(CourseMsg::GoTo(position))
                    ></button>
                </li>
            }
        };
    view! {
        <ol class="lesson-steps" aria-label=t!("Steps of the lesson")>
            {move || steps.get().into_iter().enumerate().map(step).collect_view()}
        </ol>
    }
}

/// The question of the current page or its answer, and what the run says.
#[component]
fn Current(view: Memo<LessonView>) -> impl IntoView {
    let shared = use_shared();
    let question = Memo::new(move |_| view.read().question.clone());
    let answer = Memo::new(move |_| view.read().answer.clone());
    let parts = Memo::new(move |_| view.read().parts.clone());
    let rule = Memo::new(move |_| view.read().rule.clone());
    let hint = Memo::new(move |_| view.read().hint.clone());
    let state = Memo::new(move |_| view.read().state.clone());
    let achievement = use_run().view(Refresh::Event, achievement_view);
    let has_details =
        move || question.read().is_some() || answer.read().is_some() || !parts.read().is_empty();
    scroll::follow_changes(view);
    let judgement = move || {
        let JudgementView { state, words, .. } = state.get();
        let name = state.map_or("", TaskState::name);
        (!words.is_empty()).then(|| view! { <p class="lesson-state" data-state=name>{sentence(words)}</p> })
    };
    // Where the list of goals may be out of sight, the pinned strip repeats one: that with a mistake, or else the next.
    let next_goal = move || {
        if !view.read().offers_help || state.read().state == Some(TaskState::Failed) {
            return None;
        }
        let parts = parts.get();
        let mistaken = parts.iter().find(|part| part.is_mistake);
        if mistaken.is_none() && !hint.read().is_empty() {
            return None;
        }
        let goal = mistaken.or(parts.iter().find(|part| part.state == TaskState::Open))?;
        let class = if goal.is_mistake { "goal-remark" } else { "goal-note" };
        let remark = (goal.is_mistake || view.read().has_acted)
            .then(|| view! { <span class=class>{sentence(&goal.note)}</span> });
        Some(view! { <b class="next-goal" aria-hidden="true">{sentence(&goal.name)}{remark}</b> })
    };
    view! {
        <div class="details" class:task=move || is_task(view) class:remark=move || state.read().is_remark>
            <div class="lesson-now" data-details=has_details>
                <div>{move || answer.get().map(|answer| view! { <Answer answer/> })}</div>
                {move || question.get().map(|question| view! { <Question question/> })}
                <Show when=move || shared.shows(Part::TimerSettings) && !shared.shows(Part::Laboratory)><TimerSettings/></Show>
                {move || view! { <Checklist parts=parts.get()/> }}
                {move || line("lesson-rule", rule.get())}
                {move || achievement.get().map(|achievement| view! { <Achievement achievement/> })}
                <div class="lesson-help">
                    {move || line("box raised lesson-hint", hint.get())}
                    <div class="lesson-status" data-state=move || state.read().state.map_or("", TaskState::name)>
                        <div>{next_goal}{judgement}</div>
                        <Show when=move || is_task(view)><StartOver class="link">{t!("Start over")}</StartOver><ShowMe view/></Show>
                    </div>
                </div>
            </div>
        </div>
    }
}

/// A paragraph, unless it has no words.
fn line(class: &'static str, words: String) -> impl IntoView {
    (!words.is_empty()).then(|| view! { <p class=class>{explained(words)}</p> })
}

#[component]
fn StartOver(class: &'static str, children: Children) -> impl IntoView {
    let send = use_send();
    let again = move |_| {
        send(CourseMsg::StartOver);
        browser::reveal_stage();
    };
    view! { <button class=class type="button" title=t!("Begin this step again") on:click=again>{children()}</button> }
}

/// Plays the solution of a task.
#[component]
fn ShowMe(view: Memo<LessonView>) -> impl IntoView {
    let send = use_send();
    let show = move |_| {
        send(CourseMsg::Show);
        browser::reveal_stage();
        browser::focus_without_scrolling(MAIN_BUTTON);
    };
    view! {
        <button class="link" type="button" title=t!("Begin the task again, and see how it is done") disabled=move || !view.read().offers_help on:click=show>{t!("Show me")}</button>
    }
}

/// The button that does what the page asks for.
#[component]
fn MainButton(view: Memo<LessonView>) -> impl IntoView {
    let dialogs = use_dialogs();
    let show_course = use_show_course();
    let send = use_send();
    let kind = Memo::new(move |_| view.read().button.kind);
    let name = Memo::new(move |_| view.read().button.name.clone());
    let press = move |event: MouseEvent| {
        match kind.get_untracked() {
            ButtonKind::Answer => {
                // A student who has not seen the choices yet does not mean to answer with nothing.
                if scroll::reveal_unseen_choices() {
                    // A screen reader notices no scrolling.
                    browser::focus_without_scrolling(".lesson-question input");
                    event.prevent_default();
                }
            }
            ButtonKind::Wait => {}
            ButtonKind::List => show_course(),
            ButtonKind::Ending => dialogs.open(Dialog::Ending),
            ButtonKind::Play => {
                send(CourseMsg::Proceed);
                browser::reveal_stage();
            }
            ButtonKind::Pause | ButtonKind::Other => send(CourseMsg::Proceed),
        }
    };
    let icon = move || {
        let glyph = match kind.get() {
            ButtonKind::Play => Glyph::Play,
            ButtonKind::Pause => Glyph::Pause,
            ButtonKind::Wait
            | ButtonKind::Answer
            | ButtonKind::List
            | ButtonKind::Ending
            | ButtonKind::Other => return None,
        };
        Some(view! { <Icon glyph/> })
    };
    view! {
        <button
            class="lesson-next primary"
            type=move || if kind.get() == ButtonKind::Answer { "submit" } else { "button" }
            data-waits=move || (kind.get() == ButtonKind::Wait).then_some("")
            form=question::FORM
            on:click=press
        >
            {icon}
            {move || sentence(name.get())}
        </button>
    }
}

/// The tools beside the main button.
#[component]
fn Tools(view: Memo<LessonView>) -> impl IntoView {
    let send = use_send();
    let turn = move |direction| send(CourseMsg::Turn(direction));
    let shows_everything = Memo::new(move |_| view.read().shows_everything == Some(true));
    let toggle = move |_| send(CourseMsg::ShowEverything(!shows_everything.get_untracked()));
    view! {
        // A task has this button beside its goals.
        <Show when=move || !is_task(view)><StartOver class="tool rare">{tool_face(Glyph::Again, t!("Start over"))}</StartOver></Show>
        <button class="tool rare lesson-everything" type="button" hidden=move || view.read().shows_everything.is_none() on:click=toggle>
            {move || tool_face(Glyph::Panels, if shows_everything.get() { t!("Show less") } else { t!("Show everything") })}
        </button>
        <button class="tool rare" type="button" disabled=move || !view.read().can_skip on:click=move |_| turn(Direction::Next)>
            {tool_face(Glyph::Skip, t!("Skip"))}
        </button>
        <button class="tool" class:rare=move || !is_task(view) type="button" disabled=move || !view.read().offers_help on:click=move |_| send(CourseMsg::Hint)>
            {tool_face(Glyph::Hint, t!("Hint"))}
        </button>
        <button class="tool lesson-back" type="button" disabled=move || !view.read().can_go_back on:click=move |_| turn(Direction::Previous)>
            {tool_face(Glyph::Back, t!("previous page" => "Back"))}
        </button>
    }
}

#[component]
fn SkipToForm() -> impl IntoView {
    let has_form = use_shared().has_form;
    let to_form = move |_| browser::focus(".request :is(select, input)");
    view! {
        <Show when=move || has_form.get()>
            <button class="skip" type="button" on:click=to_form>{t!("To the form for requests")}</button>
        </Show>
    }
}

/// Returns a function that sends a request about the lesson.
fn use_send() -> impl Fn(CourseMsg) + Copy + Send + Sync + 'static {
    let dispatcher = use_dispatcher();
    move |msg| dispatcher.send(Msg::Course(msg))
}
