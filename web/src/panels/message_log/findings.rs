//! The card with the findings of a message log, its hints, and what could not be checked.

use leptos::prelude::*;
use mini_raft_presenter::msg::MessageLogMsg;
use mini_raft_presenter::panels::message_log::view::{ReportView, report_view};
use mini_raft_presenter::shared::{Evidence, Finding, Hint};
use mini_raft_presenter::text::{count, plural};

use crate::browser::with_language;
use crate::state::{Refresh, use_dispatcher, use_run};
use crate::ui::{InEnglish, explained, sentence};

/// Shows the card, if a message log is on the screen.
#[component]
pub fn Findings() -> impl IntoView {
    view! { <InEnglish><OfLog/></InEnglish> }
}

#[component]
fn OfLog() -> impl IntoView {
    let report = use_run().view_of(|session| session.run().id(), report_view);
    move || report.get().map(|report| view! { <Report report/> })
}

/// The result of the audit. If no rule is broken, the hints and the list of what could not be checked are open.
#[component]
fn Report(report: ReportView) -> impl IntoView {
    let ReportView { title, notes, size, findings, hints, unchecked } = report;
    let is_clean = findings.is_empty();
    let findings =
        findings.into_iter().enumerate().map(|(position, finding)| view! { <FindingItem position finding/> });
    let hints = (!hints.is_empty()).then(|| {
        view! {
            <details open=is_clean>
                <summary>{plural(hints.len() as u64, "hint", "hints")}</summary>
                <p class="note">"A hint depends on timing, so a slow computer may explain it too."</p>
                <ul>{hints.into_iter().map(|hint| view! { <HintItem hint/> }).collect_view()}</ul>
            </details>
        }
    });
    let unchecked = (!unchecked.is_empty()).then(|| {
        view! {
            <details open=is_clean>
                <summary>"What could not be checked"</summary>
                <ul>{unchecked.into_iter().map(|what| view! { <li>{sentence(what)}</li> }).collect_view()}</ul>
            </details>
        }
    });
    view! {
        <section class="card findings" lang="en" aria-labelledby="findings-title">
            <header><h2 id="findings-title">{title}</h2></header>
            <div class="lesson-now" tabindex="0" data-scrolls="" data-details="">
                {notes.into_iter().map(|note| view! { <p class="note">{sentence(note)}</p> }).collect_view()}
                {findings.collect_view()}
                {hints}
                {unchecked}
                <p class="note">{size} ". Click a message or an entry to see its line."</p>
            </div>
        </section>
    }
}

/// A broken rule. Only the one that is shown has its proof open.
#[component]
fn FindingItem(position: usize, finding: Finding) -> impl IntoView {
    let Finding { rule, line, statement, section, evidence, cause, lesson, counterexample, times, .. } =
        finding;
    let dispatcher = use_dispatcher();
    let is_open = use_run().view(Refresh::Event, move |session| session.view_options.finding == position);
    let repeats_note =
        (times > 1).then(|| view! { <p class="note">{count(times)} " lines break this rule."</p> });
    view! {
        <article class="finding" data-rule=rule>
            <h3 class="items">
                <button
                    class="box"
                    type="button"
                    aria-expanded=move || is_open.get().to_string()
                    on:click=move |_| dispatcher.send(MessageLogMsg::ShowFinding(position))
                >
                    <span translate="no">{rule}</span>
                    <small>"line " {line}</small>
                </button>
            </h3>
            <div hidden=move || !is_open.get()>
                <p>{explained(statement)} " " <span class="note">"(" {section} ")"</span></p>
                <ol class="items" aria-label="Proof">{evidence.into_iter().map(proof_step).collect_view()}</ol>
                <p><b>"Usual cause: "</b> {sentence(cause)}</p>
                {repeats_note}
                // In another tab, so that the log stays on the screen.
                <p class="finding-links">
                    <a href=with_language(&format!("#lesson={lesson}")) target="_blank">"Lesson " {lesson} " ↗"</a>
                    <a href=with_language(&format!("#break={counterexample}")) target="_blank">"Break it: see the harm ↗"</a>
                </p>
            </div>
        </article>
    }
}

fn proof_step(evidence: Evidence) -> impl IntoView {
    view! { <li><LineButton line=evidence.line text=format!("{}.", evidence.text)/></li> }
}

#[component]
fn HintItem(hint: Hint) -> impl IntoView {
    view! {
        <li class="items">
            <LineButton line=hint.line text=hint.text/>
            <p><b>"Usual cause: "</b> {sentence(hint.cause)}</p>
        </li>
    }
}

/// A sentence about a line. A click leads there.
#[component]
fn LineButton(line: u64, text: String) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let is_shown = use_run().view(Refresh::Text, move |session| session.shown_line() == Some(line));
    view! {
        <button
            class="box line-button"
            type="button"
            aria-current=move || is_shown.get().then_some("true")
            on:click=move |_| dispatcher.send(MessageLogMsg::GoToLine(line))
        >
            <span>{sentence(text)} " " <small>"line " {line}</small></span>
        </button>
    }
}
