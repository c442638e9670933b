//! The space-time diagram: a line for each node, time downwards, an arrow for each message.

mod drawing;
mod input;
mod pinch;
#[cfg(test)]
mod tests;

use leptos::prelude::*;
use mini_raft_presenter::panels::diagram::hit_test::{Hit, selected};
use mini_raft_presenter::panels::diagram::layout::DiagramLayout;
use mini_raft_presenter::panels::diagram::strings;
use mini_raft_presenter::panels::diagram::view::{DiagramView, diagram, on_paper, paper_windows};

use self::drawing::Drawing;
use self::input::PointerState;
use crate::state::{Dispatcher, Refresh, use_dispatcher, use_run, use_shared};
use crate::ui::{InEnglish, explained};

/// The width and the height of the diagram on paper. `style/handout.css` has the same size, which fits A4 and Letter.
const PAPER_PX: (f64, f64) = (680.0, 900.0);
/// The size that the diagram assumes until the browser has measured it.
const UNMEASURED_PX: (f64, f64) = (360.0, 420.0);

#[component]
pub fn Diagram() -> impl IntoView {
    view! { <InEnglish><OfRun/></InEnglish> }
}

#[component]
fn OfRun() -> impl IntoView {
    let causes = use_shared().causes;
    let view = use_run().view(Refresh::Event, move |session| diagram(session, causes.get()));
    view! { <Panel view/> }
}

/// The diagram with its buttons. The line below describes the item under the pointer, or else the selected one, or else
/// how to read the diagram.
#[component]
fn Panel(#[prop(into)] view: Signal<DiagramView>) -> impl IntoView {
    let size = RwSignal::new(UNMEASURED_PX);
    let scale = use_shared().zoom;
    let layout = Memo::new(move |_| {
        let (width, height) = size.get();
        DiagramLayout::new(&view.read(), width / scale.get(), height / scale.get())
    });
    let hover = RwSignal::new(None);
    let pointer = StoredValue::new(PointerState::default());
    let dispatcher = use_dispatcher();
    let state = DiagramState { view, layout, size, scale, hover, pointer, dispatcher };
    let text = Memo::new(move |_| {
        let view = view.read();
        let found = hover.get().or_else(|| selected(&view, &layout.read()));
        found.map_or_else(|| strings::how_to_read(view.left_out), |hit| hit.text)
    });
    let is_large = RwSignal::new(false);
    let shrink = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            is_large.set(false);
        }
    };
    view! {
        <div class="diagram" lang="en" data-large=move || is_large.get() on:keydown=shrink>
            <Tools state is_large/>
            <Drawing state/>
            <p class="diagram-status" role="status">{move || explained(text.get())}</p>
        </div>
    }
}

/// The diagram on sheets of paper. It has no controls.
#[component]
pub fn PrintedDiagram() -> impl IntoView {
    let count = use_run().view(Refresh::Event, |session| paper_windows(session).len()).get_untracked();
    (0..count).map(|position| view! { <InEnglish><PrintedPage position/></InEnglish> }).collect_view()
}

/// One sheet of the printed diagram. `position` counts the sheets from 0.
#[component]
fn PrintedPage(position: usize) -> impl IntoView {
    let view: Signal<DiagramView> =
        use_run().view(Refresh::Event, move |session| on_paper(session, position)).into();
    let layout = Memo::new(move |_| DiagramLayout::new(&view.read(), PAPER_PX.0, PAPER_PX.1));
    let size = RwSignal::new(PAPER_PX);
    let hover = RwSignal::new(None);
    let state = DiagramState {
        view,
        layout,
        size,
        scale: RwSignal::new(1.0),
        hover,
        pointer: StoredValue::new(PointerState::default()),
        dispatcher: use_dispatcher(),
    };
    view! { <Drawing state/> }
}

#[component]
fn Tools(state: DiagramState, is_large: RwSignal<bool>) -> impl IntoView {
    let view = state.view;
    let span = move || strings::span_in_view(view.read().to_us - view.read().from_us);
    view! {
        <div class="diagram-tools">
            <button class="square" type="button" aria-label="Zoom in" title="Zoom in" on:click=move |_| state.zoom_in()>"+"</button>
            <button class="square" type="button" aria-label="Zoom out" title="Zoom out" on:click=move |_| state.zoom_out()>"−"</button>
            <span class="note">{span}</span>
            <button
                class="link"
                type="button"
                hidden=move || view.read().follows
                on:click=move |_| state.follow()
            >
                "Follow the present"
            </button>
            <button class="link" type="button" on:click=move |_| is_large.update(|is_large| *is_large = !*is_large)>
                {move || if is_large.get() { "Make it small" } else { "Make it large" }}
            </button>
        </div>
    }
}

/// The state that the parts of the diagram share.
#[derive(Clone, Copy)]
struct DiagramState {
    view: Signal<DiagramView>,
    /// The positions of everything in the drawing.
    layout: Memo<DiagramLayout>,
    /// The width and the height of the drawing.
    size: RwSignal<(f64, f64)>,
    /// The pixels for each unit of the layout. A large window enlarges the whole drawing, with its words.
    scale: RwSignal<f64>,
    /// The item under the pointer.
    hover: RwSignal<Option<Hit>>,
    pointer: StoredValue<PointerState>,
    dispatcher: Dispatcher,
}
