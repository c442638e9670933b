//! The fields of the selected item. Each field is highlighted for a moment when its value changes.

use leptos::prelude::*;
use mini_raft_presenter::graphics::term_colour::hue;
use mini_raft_presenter::msg::{FieldName, Follow, NodeField, SelectionMsg};
use mini_raft_presenter::panels::inspector::view::{FieldView, InspectorView, PeerRow, Section};
use mini_raft_presenter::text::glossary;

use crate::state::{deduplicated, use_dispatcher};
use crate::ui::{For, Term, explained, node_name, sentence};

/// The fields of the inspector's section with this title.
#[component]
pub(super) fn Fields(
    view: Signal<InspectorView>,
    of: fn(&InspectorView) -> &[Section],
    section: &'static str,
) -> impl IntoView {
    let fields = Memo::new(move |_| {
        let view = view.read();
        let section = of(&view).iter().find(|candidate| candidate.title == section);
        section.map(|section| section.fields.clone()).unwrap_or_default()
    });
    let jump_count = deduplicated(move || view.read().jump_count);
    let keys = move || field_keys(&fields.read());
    let row = move |(name, repeats): (String, usize)| {
        let wanted_name = name.clone();
        let find =
            move || fields.read().iter().filter(|field| field.name == wanted_name).nth(repeats).cloned();
        view! { <FieldRow jump_count name field=deduplicated(move || find().unwrap_or_default())/> }
    };
    view! { <dl><For each=keys key=Clone::clone children=row/></dl> }
}

/// Identifies each field by its name, and by the number of earlier fields with that name.
///
/// So a field keeps its elements when others appear before it. The name alone is not enough, because a section may
/// have it twice, such as a link with two messages of a kind.
fn field_keys(fields: &[FieldView]) -> Vec<(String, usize)> {
    let mut keys = Vec::with_capacity(fields.len());
    for (position, field) in fields.iter().enumerate() {
        let repeats = fields[..position].iter().filter(|other| other.name == field.name).count();
        keys.push((field.name.clone(), repeats));
    }
    keys
}

/// The name and the value of a field. If the page can find the event that last changed the field, the name is a button
/// that leads there.
#[component]
fn FieldRow(jump_count: Signal<u64>, name: String, field: Signal<FieldView>) -> impl IntoView {
    let name = match field.read_untracked().last_change_of {
        Some(field) => {
            // A term inside a button could not have the focus, so the button itself explains it.
            let term = glossary::mentions(&name).first().map(|mention| mention.definition);
            let id = term.map(|term| term.id);
            let meaning = term.map(glossary::meaning);
            view! { <FieldButton field attr:data-glossary=id attr:data-meaning=meaning>{sentence(name)}</FieldButton> }
                .into_any()
        }
        None => explained(name),
    };
    let watched = watch(jump_count, move || field.read().value.clone());
    let is_explained = Memo::new(move |_| field.read().is_explained);
    let value = move || {
        if is_explained.get() { explained(&watched.read().value) } else { sentence(&watched.read().value) }
    };
    view! {
        <dt>{name}</dt>
        <dd data-hue=move || field.read().term.and_then(hue) data-changed=move || watched.read().mark()>
            {value}
        </dd>
    }
}

/// A button with the name or the value of a field. A click leads to the event that last changed the field.
#[component]
fn FieldButton(field: NodeField, children: Children) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let follow = move |_| dispatcher.send(SelectionMsg::Follow(Follow::Field(field)));
    view! {
        <button class="link ask" type="button" title="Why? See the event that last changed it" on:click=follow>
            {children()}
        </button>
    }
}

/// A value, and whether it has changed.
#[derive(Clone, PartialEq)]
struct MarkedValue<T> {
    value: T,
    /// How often it has changed since the last jump in time.
    changes: u64,
    jump_count: u64,
}

impl<T> MarkedValue<T> {
    /// Returns the value of `data-changed`. It alternates with each change, so that the animation starts again.
    fn mark(&self) -> Option<&'static str> {
        (self.changes > 0).then_some(if self.changes % 2 == 1 { "odd" } else { "even" })
    }
}

/// Returns a memo of a value that also counts its changes, so that each can be highlighted. A jump in time resets the
/// count: it would mark almost every field.
fn watch<T>(jump_count: Signal<u64>, value: impl Fn() -> T + Send + Sync + 'static) -> Memo<MarkedValue<T>>
where
    T: PartialEq + Send + Sync + 'static,
{
    Memo::new(move |before: Option<&MarkedValue<T>>| {
        let value = value();
        let jump_count = jump_count.get();
        let changes = match before {
            Some(before) if before.jump_count == jump_count => {
                before.changes + u64::from(before.value != value)
            }
            _ => 0,
        };
        MarkedValue { value, changes, jump_count }
    })
}

/// A table with the `match_index` and `next_index` that a leader has for each follower.
#[component]
pub(super) fn Peers(view: Signal<InspectorView>, leader: u32) -> impl IntoView {
    let jump_count = deduplicated(move || view.read().jump_count);
    let nodes = move || view.read().peers.iter().map(|peer| peer.node).collect::<Vec<_>>();
    let row = move |node| {
        let find = move || view.read().peers.iter().find(|peer| peer.node == node).cloned();
        deduplicated(move || find().unwrap_or_default())
    };
    view! {
        <table class="peers">
            <thead>
                <tr>
                    <th scope="col">"As the leader"</th>
                    <th translate="no" scope="col"><i class="match-mark"></i><Term id="match-index"/></th>
                    <th translate="no" scope="col"><i class="next-mark"></i><Term id="next-index"/></th>
                </tr>
            </thead>
            <tbody>
                <For each=nodes key=|node| *node let:node><Peer jump_count leader node row=row(node)/></For>
            </tbody>
        </table>
    }
}

/// The row of the follower `node`.
#[component]
fn Peer(jump_count: Signal<u64>, leader: u32, node: u32, row: Signal<PeerRow>) -> impl IntoView {
    let index_button = |name, of: fn(&PeerRow) -> u64| {
        let index = watch(jump_count, move || of(&row.read()));
        view! {
            <FieldButton field=NodeField { node: leader, name } attr:data-changed=move || index.read().mark()>
                {move || index.read().value}
            </FieldButton>
        }
    };
    view! {
        <tr>
            <th scope="row">
                <span translate="no">{node_name(node)}</span>" "<small>{move || row.read().note.clone()}</small>
            </th>
            <td>{index_button(FieldName::MatchIndex(node), |row| row.match_index)}</td>
            <td>{index_button(FieldName::NextIndex(node), |row| row.next_index)}</td>
        </tr>
    }
}
