//! Drawings with many lines. Lines with the same look share one SVG path.

use leptos::prelude::*;
use mini_raft_presenter::graphics::path::PathView;

use crate::ui::For;

/// The paths of a drawing. Each combination of look and hue may occur only once.
#[component]
pub fn Paths(
    /// The paths, from back to front.
    #[prop(into)]
    paths: Signal<Vec<PathView>>,
) -> impl IntoView {
    let looks = move || paths.read().iter().map(|path| (path.look, path.mark, path.hue)).collect::<Vec<_>>();
    view! {
        <For each=looks key=|look| *look let((look, mark, hue))>
            <path
                data-look=look
                data-mark=mark
                data-hue=hue
                d=move || {
                    let paths = paths.read();
                    paths.iter().find(|path| (path.look, path.hue) == (look, hue)).map(|path| path.d.clone())
                }
            ></path>
        </For>
    }
}
