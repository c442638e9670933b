//! The rules of Figure 2, with the servers that have just applied them, and the roles of Figure 4.

use leptos::prelude::*;
use mini_raft_presenter::links::fragment::FIGURE_2;
use mini_raft_presenter::msg::{Msg, Selection};
use mini_raft_presenter::panels::events::figure2::{Chosen, FigureView, Mark, figure_view, mark_label};
use mini_raft_presenter::shared::{Figure2Rule, NodeId};
use mini_raft_presenter::text;
use web_sys::{KeyboardEvent, MouseEvent};

use crate::browser;
use crate::state::{Refresh, deduplicated, use_dispatcher, use_run, use_shared};
use crate::ui::{Glyph, Icon, explained, named, sentence};

/// The groups of the second column begin with this rule.
const SECOND_COLUMN: Figure2Rule = Figure2Rule::AnswerRequests;
/// Maximum numbers of marks beside a rule and in a role. More servers are only counted.
const MARKS_OF_RULE_MAX: usize = 4;
const MARKS_OF_ROLE_MAX: usize = 5;

const DIFFERENCES: [&str; 3] = [
    "A new leader sends an empty entry (a no-op, §8) in place of its first heartbeat.",
    "Most scenarios add PreVote, CheckQuorum and pipelining. Pipelining raises nextIndex before the answer comes.",
    "Messages have extra fields. A refusal says where to try again, so nextIndex may drop by more than 1.",
];

const ROLES: [&str; 3] = ["Follower", "Candidate", "Leader"];
/// The arrows of Figure 4. The style sheet puts the boxes of the roles between them.
const ARROWS: &str = r#"<svg viewBox="0 0 330 94" role="img" aria-label="Figure 4. A server starts as a follower. When it times out, it becomes a candidate, which may time out again. A candidate that wins becomes the leader. One that sees a leader or a higher term becomes a follower, and so does a leader that sees a higher term.">
<path d="M10 3V16M98 40H131M222 40H253M148 21V11q0-4 4-4h8q4 0 4 4V16M148 59V67q0 4-4 4H62q-4 0-4-4V64M320 59V83q0 4-4 4H226M104 87H26q-4 0-4-4V64"/>
<path class="heads" d="M10 21l-3-6h6zM136 40l-6-3v6zM258 40l-6-3v6zM164 21l-3-6h6zM58 59l-3 6h6zM22 59l-3 6h6z"/>
<text x="16" y="13">starts</text><text x="170" y="13">times out again</text><text x="152" y="75">sees a leader or higher term</text>
<g text-anchor="middle"><text x="116" y="35">times</text><text x="115" y="53">out</text><text x="239" y="35">wins</text><text x="165" y="91">sees a higher term</text></g>
<text class="title" x="330" y="13" text-anchor="end">Figure 4</text></svg>"#;

#[component]
pub(super) fn Figure() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let view = use_run().view(Refresh::Event, figure_view);
    let chosen = deduplicated(move || view.read().chosen.clone());
    let shows_differences = RwSignal::new(false);
    let close = move || {
        shows_differences.set(false);
        dispatcher.select(Selection::Nothing);
    };
    let return_to_rules = move |_| {
        close();
        browser::reveal_once_drawn(".figure-grid");
    };
    let toggle_differences = move |_| {
        let was_shown = shows_differences.get_untracked();
        close();
        shows_differences.set(!was_shown);
        browser::reveal_once_drawn(".figure-words");
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            shows_differences.set(false);
        }
    };
    let words = move || {
        let content = if shows_differences.get() {
            DIFFERENCES.iter().map(|line| paragraph("", explained(line))).collect()
        } else {
            wording(chosen.get()?)
        };
        let words = view! {
            <div class="box figure-words">
                <button class="square" type="button" aria-label="Close" on:click=return_to_rules><Icon glyph=Glyph::Close/></button>
                {content}
            </div>
        };
        Some(words.into_any())
    };
    let column = move |rules: &[Figure2Rule]| -> Vec<AnyView> {
        let groups = rules.chunk_by(|one, next| one.group() == next.group());
        groups.map(|rules| group(rules, view, shows_differences)).collect()
    };
    let (first, second) = Figure2Rule::ALL.split_at(SECOND_COLUMN as usize);
    let roles: Vec<AnyView> = (0..ROLES.len()).map(|position| role(position, view)).collect();
    let unknown = deduplicated(move || view.read().unknown.clone());
    let legend =
        move || if unknown.read().is_empty() { legend() } else { paragraph("", sentence(unknown.get())) };
    view! {
        <div class="events-lines figures" on:keydown=on_key>
            <div class="figure-grid" class:playing=move || view.read().is_playing class:hurried=move || view.read().is_hurried>
                <div class="figure-column">
                    {column(first)}
                    <div class="figure-legend">
                        {legend}
                        <button class="link" type="button" aria-expanded=move || shows_differences.get().to_string() on:click=toggle_differences>
                            "How this Raft differs"
                        </button>
                    </div>
                </div>
                <div class="figure-column">{column(second)}</div>
                {words}
                <div class="figure-roles"><div inner_html=ARROWS></div>{roles}</div>
            </div>
        </div>
    }
    .into_any()
}

fn group(rules: &[Figure2Rule], view: Memo<FigureView>, shows_differences: RwSignal<bool>) -> AnyView {
    let heading = rules[0].group();
    let rows: Vec<AnyView> = rules.iter().map(|rule| row(*rule, view, shows_differences)).collect();
    view! { <div class="items" role="group" aria-label=heading><b aria-hidden="true">{heading}</b>{rows}</div> }.into_any()
}

/// A rule with its marks. A click goes to a moment at which it applies.
fn row(rule: Figure2Rule, view: Memo<FigureView>, shows_differences: RwSignal<bool>) -> AnyView {
    let dispatcher = use_dispatcher();
    let row = deduplicated(move || view.read().rows[rule as usize].clone());
    let show = move |click: MouseEvent| {
        shows_differences.set(false);
        dispatcher.send(Msg::ShowRule(rule));
        browser::reveal_stage_above(&event_target(&click));
        browser::reveal_once_drawn(".figure-words");
    };
    let label = move || {
        let row = row.read();
        let state = if row.is_left_out {
            ", left out of this run".to_owned()
        } else if row.marks.is_empty() {
            String::new()
        } else {
            format!(", last applied by {}", names_of(&row.marks))
        };
        format!("{}{state}", rule.name())
    };
    let is_chosen = move || view.read().chosen.as_ref().is_some_and(|chosen| chosen.rule == rule);
    view! {
        <button
            type="button"
            aria-current=move || is_chosen().then_some("true")
            class:left-out=move || row.read().is_left_out
            class:marked=move || !row.read().marks.is_empty()
            data-hue=move || row.read().marks.first().and_then(|mark| mark.hue)
            on:click=show
        >
            <span aria-hidden="true">{rule.name()}</span>
            <span class="for-screen-readers">{label}</span>
            {move || marks(&row.read().marks, MARKS_OF_RULE_MAX)}
        </button>
    }
    .into_any()
}

/// A box of Figure 4, with the servers that have its role.
fn role(position: usize, view: Memo<FigureView>) -> AnyView {
    let servers = deduplicated(move || view.read().roles[position].clone());
    let name = ROLES[position];
    let label = move || {
        let servers = servers.read();
        format!("{name}: {}", if servers.is_empty() { "nobody".to_owned() } else { names_of(&servers) })
    };
    view! { <div role="img" aria-label=label>{name}{move || marks(&servers.read(), MARKS_OF_ROLE_MAX)}</div> }
        .into_any()
}

fn names_of(marks: &[Mark]) -> String {
    let nodes: Vec<NodeId> = marks.iter().map(|mark| mark.node).collect();
    named(&text::names(&nodes))
}

fn marks(marks: &[Mark], most: usize) -> AnyView {
    let content = if marks.len() > most {
        vec![format!("{} servers", marks.len()).into_any()]
    } else {
        marks.iter().copied().map(mark).collect()
    };
    view! { <span class="figure-marks" aria-hidden="true">{content}</span> }.into_any()
}

fn mark(Mark { node, state, hue }: Mark) -> AnyView {
    let (initial, rest) = mark_label(&use_shared().names.read(), node);
    view! { <i translate="no" data-initial=initial data-shape=state.name() data-hue=hue>{rest}</i> }
        .into_any()
}

fn legend() -> AnyView {
    let example = Mark { node: NodeId(0), state: Default::default(), hue: None };
    let words = sentence(" marks what node-0 did last. Click a rule to see it happen.");
    paragraph(
        "",
        vec![view! { <span class="figure-marks">{mark(example)}</span> }.into_any(), words].into_any(),
    )
}

/// The whole rule, and the event that applies it.
fn wording(Chosen { rule, outcome, offers_example }: Chosen) -> Vec<AnyView> {
    let dispatcher = use_dispatcher();
    let clause = rule.clause();
    // The rule's place in the figure is in sight, so only the sections of the paper's text are named.
    let sections = clause.section.find('§').map_or("", |start| &clause.section[start..]);
    let words = view! { {explained(clause.rule)}" "<small>{sections}</small> };
    let mut parts = vec![paragraph("", words.into_any())];
    if !outcome.is_empty() {
        parts.push(paragraph("figure-outcome", sentence(outcome)));
    }
    if offers_example {
        let show_example = move |_| {
            dispatcher.send(Msg::OpenLink(FIGURE_2.to_owned()));
            dispatcher.send(Msg::ShowRule(rule));
            browser::focus_without_scrolling(".figures [aria-current]");
        };
        parts.push(
            view! { <button type="button" on:click=show_example>"Show an example"</button> }.into_any(),
        );
    }
    parts
}

fn paragraph(class: &'static str, content: AnyView) -> AnyView {
    view! { <p class=class>{content}</p> }.into_any()
}
