//! The inspector: the reasons for the state of the selected item, and its fields.

mod fields;
mod message;
#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::graphics::term_colour::hue;
use mini_raft_presenter::msg::{ClusterMsg, Selection, SelectionMsg};
use mini_raft_presenter::panels::inspector::view;
use mini_raft_presenter::panels::inspector::view::{
    Forecast, InspectorView, LinkSettings, Section, Why, inspector_view,
};
use mini_raft_presenter::session::PageSession;
use mini_raft_presenter::{i18n, t};

use self::fields::{Fields, Peers};
pub use self::message::SelectedMessage;
use self::message::forecast_box;
use crate::state::{Refresh, deduplicated, use_dispatcher, use_inspect, use_run, use_shared};
use crate::ui::{
    For, Glyph, Icon, LinkSliders, Show, TermIds, explained, explained_except, glossary_tooltip, named,
    scroll_into_view, sentence, terms_of,
};

#[component]
pub fn Inspector() -> impl IntoView {
    let parts = use_shared().parts;
    view! { <Selected view=use_run().view(Refresh::Event, move |session| inspector_view(session, parts.get()))/> }
}

/// Returns the name of the item that the panel shows.
pub fn title(session: &PageSession) -> String {
    view::title(session.world(), session.selection.current())
}

/// Everything about the selected item: why it is as it is, the controls if it is a link, the chain of its causes,
/// further questions, its fields, and related events. A term of the glossary is marked only where it first appears.
#[component]
fn Selected(#[prop(into)] view: Signal<InspectorView>) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let heading = Memo::new(move |_| view.read().heading.clone());
    let heading_terms = Memo::new(move |_| terms_of(&[], &heading.read()));
    let why = deduplicated(move || view.read().why.clone().unwrap_or_default());
    let main_terms = Memo::new(move |_| {
        let why = why.read();
        let rule = why.rule.map_or("", |rule| rule.rule);
        terms_of(&heading_terms.read(), &[&why.question, &why.answer, rule].join("\n"))
    });
    let forecast = Memo::new(move |_| view.read().forecast.clone());
    let is_numbered = move || matches!(&*forecast.read(), Some(Forecast::Checks(list)) if list.lines.iter().any(|line| line.number.is_some()));
    let link = Memo::new(move |_| view.read().link.map(|link| (link.from, link.to)));
    // The buttons for both directions are rebuilt only when another link is selected.
    let first_direction = Memo::new(move |_| view.read().directions.first().map(|link| (link.from, link.to)));
    view! {
        <div class="inspector" data-hue=move || view.read().term.and_then(hue)>
            <h2 class="inspector-heading" hidden=move || heading.read().is_empty()>{move || explained(heading.get())}</h2>
            <Show when=move || view.read().is_state_first><State view/></Show>
            <Show when=move || view.read().why.is_some()>
                <MainQuestion heading_terms why/>
            </Show>
            {move || forecast.get().map(forecast_box)}
            <Show when=is_numbered><p class="note">"The numbers are those of AppendEntries in Figure 2."</p></Show>
            {move || link.get().map(|(from, to)| view! { <Link view from to/> })}
            {move || first_direction.get().map(|_| view! { <Directions view/> })}
            <Show when=move || view.read().chain.is_some()><Chain view/></Show>
            <Questions view known=main_terms is_what_if=false/>
            <Show when=move || !view.read().is_state_first><State view/></Show>
            <Questions view known=main_terms is_what_if=true/>
            <Sections view class="other-fields" of=|view| &view.sections/>
            <Show when=move || !view.read().related.is_empty()><Related view/></Show>
            <button class="square close" type="button" aria-label=t!("Close") on:click=move |_| dispatcher.select(Selection::Nothing)><Icon glyph=Glyph::Close/></button>
        </div>
    }
}

/// The state of a server, as in Figure 2.
#[component]
fn State(view: Signal<InspectorView>) -> impl IntoView {
    view! {
        <Sections view class="raft-state" of=|view| &view.state/>
        <Show when=move || !view.read().peers.is_empty()>
            <For each=move || view.read().node() key=|leader| *leader let:leader><Peers view leader/></For>
        </Show>
    }
    .into_any()
}

/// Groups of fields.
#[component]
fn Sections(
    view: Signal<InspectorView>,
    class: &'static str,
    of: fn(&InspectorView) -> &[Section],
) -> impl IntoView {
    // The keys contain the subject. So another subject gets new elements, and none of its values is marked as changed.
    let sections = Memo::new(move |_| {
        let view = view.read();
        of(&view).iter().map(|part| (view.subject, part.title, part.note)).collect::<Vec<_>>()
    });
    view! {
        <Show when=move || !sections.read().is_empty()>
            <div class=class>
                <For each=move || sections.get() key=|part| *part let((_, title, note))>
                    <section class="inspector-section">
                        <h3>{title}<small>{note}</small></h3>
                        <Fields view of section=title/>
                    </section>
                </For>
            </div>
        </Show>
    }
}

#[component]
fn MainQuestion(why: Signal<Why>, heading_terms: Memo<TermIds>) -> impl IntoView {
    let question = Memo::new(move |_| why.read().question.clone());
    let known = Memo::new(move |_| terms_of(&heading_terms.read(), &question.read()));
    view! {
        <div class="box why">
            <b>{move || explained_except(&heading_terms.read(), &question.read())}</b>
            <Explanation why known/>
        </div>
    }
}

/// The further questions that ask what could happen, or all others.
#[component]
fn Questions(view: Signal<InspectorView>, known: Memo<TermIds>, is_what_if: bool) -> impl IntoView {
    // The keys contain the subject, so that the questions about another one begin closed.
    let questions = Memo::new(move |_| {
        let view = view.read();
        let wanted = view.more.iter().filter(|why| why.is_what_if == is_what_if);
        wanted.map(|why| (view.subject, why.question.clone())).collect::<Vec<_>>()
    });
    view! {
        <Show when=move || !questions.read().is_empty()>
            <div class="why-more">
                <For each=move || questions.get() key=Clone::clone let((_, question))>
                    <Question view question known/>
                </For>
            </div>
        </Show>
    }
}

/// A further question. Its answer is hidden until the user opens it.
#[component]
fn Question(view: Signal<InspectorView>, question: String, known: Memo<TermIds>) -> impl IntoView {
    let asked = question.clone();
    let title = glossary_tooltip(&question);
    let why = deduplicated(move || {
        view.read().more.iter().find(|why| why.question == asked).cloned().unwrap_or_default()
    });
    view! {
        <details>
            <summary title=title>{sentence(question)}</summary>
            <Explanation why known/>
        </details>
    }
}

/// An answer, the rule behind it, and a button that leads to the event behind it. The `known` terms are marked above.
#[component]
fn Explanation(why: Signal<Why>, known: Memo<TermIds>) -> impl IntoView {
    let words = Memo::new(move |_| why.read().answer.clone());
    let label = Memo::new(move |_| why.read().label);
    let answer = move || {
        let words = words.read();
        let label = label.get();
        let label = (!label.is_empty()).then(|| view! { <small class="why-label">{label}</small> });
        (!words.is_empty()).then(|| view! { <p>{label}{explained_except(&known.read(), &words)}</p> })
    };
    let moments = Memo::new(move |_| why.read().moments.clone());
    let moments = move || {
        let line = |(at, words): (String, String)| view! { <p><strong>{at}</strong>" "{explained_except(&known.read(), &words)}</p> };
        moments.get().into_iter().map(line).collect_view()
    };
    let rule = Memo::new(move |_| why.read().rule);
    let event = Memo::new(move |_| why.read().event);
    let known_before_rule = Memo::new(move |_| terms_of(&known.read(), &words.read()));
    let rule = move || {
        rule.get().map(|rule| {
            let words = explained_except(&known_before_rule.read(), rule.rule);
            view! { <p class="why-rule"><span class="why-section">{rule.section}</span>" "{words}</p> }
        })
    };
    let event = move || {
        event.get().map(|event| {
            view! { <p class="why-event"><EventButton event text="See how it came about".to_owned()/></p> }
        })
    };
    (answer, moments, rule, event)
}

/// The chain of causes of an event, rule by rule, back to its origin.
#[component]
fn Chain(view: Signal<InspectorView>) -> impl IntoView {
    let chain = Memo::new(move |_| view.read().chain.clone().unwrap_or_default());
    let steps = move || {
        let chain = chain.read();
        let mut items = Vec::new();
        for (position, step) in chain.steps.iter().enumerate() {
            // A long chain omits some steps. A line in their place says how many.
            let left_out = chain.left_out.filter(|(after, _)| *after == position);
            let gap = left_out.map(|(_, count)| {
                view! { <li class="chain-gap">{format!("… and {count} more before that …")}</li> }
            });
            items.push(view! { {gap} <li><EventButton event=step.event text=step.text.clone()/></li> });
        }
        items
    };
    view! {
        <section class="chain" aria-label="How it came about">
            <h3>"How it came about "<small>"because … "<kbd translate="no">"Q"</kbd></small></h3>
            <ol>
                {steps}
                <li class="chain-root">
                    {move || chain.read().root}
                    {move || chain.read().continues_at.map(|(at_us, event)| view! { <Earlier at_us event/> })}
                </li>
            </ol>
        </section>
    }
}

/// A button that goes back to the moment of an event. From there, earlier causes are visible.
#[component]
fn Earlier(at_us: u64, event: u64) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let go = move |_| dispatcher.send(SelectionMsg::JumpToEvent { at_us, event });
    view! { <button class="link" type="button" on:click=go>" Go back to that moment"</button> }
}

/// A button that selects an event.
#[component]
fn EventButton(event: u64, text: String) -> impl IntoView {
    let inspect = use_inspect();
    let go = move |_| inspect(Selection::Event(event));
    view! { <button class="link" data-event=event on:click=go>{sentence(text)}</button> }
}

/// One direction of a link: its sliders, and a button that cuts or heals it.
#[component]
fn Link(view: Signal<InspectorView>, from: u32, to: u32) -> impl IntoView {
    let is_cut = Signal::derive(move || view.read().link.is_some_and(|link| link.cut));
    let sliders = move || view.read().link.and_then(|link| link.sliders);
    let values = Signal::derive(move || sliders().unwrap_or_default());
    view! {
        <section class="inspector-section sliders">
            <CutButton from to is_cut words=i18n::in_english(cut_or_heal)/>
            <Show when=move || sliders().is_some()><LinkSliders link=Some((from, to)) values/></Show>
        </section>
    }
}

/// Both directions of a link, each with its own button. A finger cannot aim at one half of a line.
#[component]
fn Directions(view: Signal<InspectorView>) -> impl IntoView {
    let direction = move |(position, LinkSettings { from, to, .. }): (usize, LinkSettings)| {
        let is_cut =
            Signal::derive(move || view.read().directions.get(position).is_some_and(|link| link.cut));
        let name = named(&format!("node-{from} → node-{to}"));
        let words = sentence(&name);
        // Translators: The state of a link, after its name: "node-1 → node-2".
        let cut = t!("link" => "is cut");
        // Translators: The state of a link, after its name: "node-1 → node-2".
        let not_cut = t!("link" => "is not cut");
        view! {
            <div role="group" aria-label=name>
                <p><b>{words}</b>" "<span>{move || if is_cut.get() { cut } else { not_cut }}</span></p>
                <CutButton from to is_cut words=cut_or_heal()/>
            </div>
        }
    };
    let directions =
        view.read_untracked().directions.clone().into_iter().enumerate().map(direction).collect_view();
    view! { <div class="directions" use:scroll_into_view>{directions}</div> }
}

fn cut_or_heal() -> (&'static str, &'static str) {
    (t!("Cut this direction"), t!("Heal this direction"))
}

/// A button that cuts or heals one direction of a link.
#[component]
fn CutButton(from: u32, to: u32, is_cut: Signal<bool>, words: (&'static str, &'static str)) -> impl IntoView {
    let dispatcher = use_dispatcher();
    let (cut, heal) = words;
    let toggle = move |_| {
        dispatcher.send(if is_cut.get_untracked() {
            ClusterMsg::Heal { from, to }
        } else {
            ClusterMsg::Cut { from, to }
        })
    };
    view! { <button on:click=toggle>{move || if is_cut.get() { heal } else { cut }}</button> }
}

/// The events that are related to the selected item, such as its causes and effects.
#[component]
fn Related(view: Signal<InspectorView>) -> impl IntoView {
    let lines = Memo::new(move |_| view.read().related.clone());
    view! { <ul class="related">{move || lines.read().iter().map(related_event).collect_view()}</ul> }
}

fn related_event(line: &view::RelatedView) -> impl IntoView + use<> {
    view! { <li><small>{line.how.label()}</small><EventButton event=line.event text=line.text.clone()/></li> }
}
