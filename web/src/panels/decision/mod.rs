//! *Be the server*: the logs of a case as a figure, and the controls with which the student decides.

use leptos::prelude::*;
use mini_raft_course::answer::AnswerPart;
use mini_raft_presenter::graphics::entry::{EntryView, Mark};
use mini_raft_presenter::panels::decision::view::{CaseView, CellView, ChoiceView, FollowerView, RowView};
use mini_raft_presenter::{t, tr};

use super::by_hand::checked_lines;
use crate::ui::{Entry, Term, named, sentence};

/// The figure, the question, and the possible answers.
///
/// The student picks one choice. For the choice that accepts entries, the student also marks the entries of the log
/// that the server removes.
#[component]
pub fn Decide(
    /// The case before the decision.
    case: CaseView,
    /// The present answer.
    said: RwSignal<Vec<AnswerPart>>,
    children: Children,
) -> impl IntoView {
    // The controls begin with the answer that the student has given before, if any.
    let (chosen, marked) = match &said.read_untracked()[..] {
        [AnswerPart::Decision(decision)] => case.controls_of(decision),
        _ => (None, Vec::new()),
    };
    let chosen = RwSignal::new(chosen);
    let marked = RwSignal::new(marked);
    let accepting_choice = case.choice_with_marks();
    let stored = StoredValue::new(case.clone());
    let choose = move |position: usize| {
        chosen.set(Some(position));
        if Some(position) != accepting_choice {
            marked.set(Vec::new());
        }
        let decision = stored.read_value().answer(position, &marked.read_untracked());
        said.set(decision.into_iter().map(AnswerPart::Decision).collect());
    };
    let mark = Callback::new(move |(index, is_marked): (u64, bool)| {
        marked.update(|marked| {
            marked.retain(|other| *other != index);
            if is_marked {
                marked.push(index);
            }
        });
        // Marking an entry also selects the choice that removes entries.
        if let Some(position) = accepting_choice {
            choose(position);
        }
    });
    let choice = move |(position, ChoiceView { label, .. }): (usize, ChoiceView)| {
        view! {
            <label>
                <input
                    type="radio"
                    name="decision"
                    required
                    autocomplete="off"
                    prop:checked=move || chosen.get() == Some(position)
                    on:change=move |_| choose(position)
                />
                {label}
            </label>
        }
    };
    let choices = case.choices.iter().cloned().enumerate().map(choice).collect_view();
    let group = if case.followers.is_empty() { t!("Your decision") } else { t!("Your new commit index") };
    view! {
        {figure(case, accepting_choice.map(|_| (marked, mark)))}
        <div class="decision-ask">{children()} {accepting_choice.map(|_| view! { <p>{t!("If you accept, mark the entries you remove.")}</p> })}</div>
        <div class="decision-choices" role="radiogroup" aria-label=group>{choices}</div>
    }
}

/// The figure alone, and after the decision the lines of Figure 2.
#[component]
pub fn Figure(
    /// The case, before or after the decision.
    case: CaseView,
) -> impl IntoView {
    let checked = case.checked.clone().map(|checked| {
        view! { <details class="decision-checked"><summary>{sentence(&checked.title)}</summary>{checked_lines(checked)}</details> }
    });
    (figure(case, None), checked)
}

/// The marked indexes, and what marks or unmarks one.
type Marks = (RwSignal<Vec<u64>>, Callback<(u64, bool)>);

/// Draws a case: the indexes, the server's log, the entries of the message, and a bar for each follower. With `marks`,
/// the student can mark entries of the log as removed.
fn figure(case: CaseView, marks: Option<Marks>) -> AnyView {
    view! {
        <div class="decision" style=("--columns", case.columns.to_string())>
            <div class="decision-indexes">
                <Term id="index"/>
                {(1..=case.columns).map(|index| view! { <span aria-hidden="true">{index}</span> }).collect_view()}
            </div>
            {row(case.log, marks)}
            {case.message.map(|message| row(message, None))}
            {case.followers.into_iter().map(follower).collect_view()}
        </div>
    }
    .into_any()
}

/// A follower's `match_index`, as a bar.
fn follower(FollowerView { name, match_index, is_sender }: FollowerView) -> impl IntoView {
    view! {
        <div class="decision-follower" role="img" aria-label=format!("{name}: match_index {match_index}") data-sender=is_sender>
            <span translate="no">{named(name.as_str())}</span>
            <i data-empty=match_index == 0 style:grid-column=format!("2 / span {}", match_index.max(1))>{match_index}</i>
        </div>
    }
}

fn row(RowView { name, label, cells }: RowView, marks: Option<Marks>) -> AnyView {
    view! {
        <div role=if marks.is_some() { "group" } else { "img" } aria-label=named(&label)>
            <span>{sentence(name)}</span>
            {cells.into_iter().map(|cell| entry_cell(cell, marks)).collect_view()}
        </div>
    }
    .into_any()
}

/// An entry. With `marks`, it has a checkbox that marks it as removed.
fn entry_cell(CellView { index, term, look }: CellView, marks: Option<Marks>) -> AnyView {
    // The first column of the grid has the name of the row.
    let column = (index + 1).to_string();
    let Some((marked, mark)) = marks else {
        return view! { <span data-cell="" style:grid-column=column><Entry view=EntryView::new(term, look)/></span> }.into_any();
    };
    let entry =
        move || EntryView::new(term, if marked.read().contains(&index) { Mark::Removed } else { look });
    let label = tr!("Remove entry {index} of term {term}");
    view! {
        <label data-cell="" style:grid-column=column>
            <Entry view=Signal::derive(entry)/>
            <input
                type="checkbox"
                autocomplete="off"
                aria-label=label
                prop:checked=move || marked.read().contains(&index)
                on:change=move |event| mark.run((index, event_target_checked(&event)))
            />
        </label>
    }
    .into_any()
}
