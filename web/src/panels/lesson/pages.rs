//! The words of a card that do not fit a small window go on on further pages. The style sheet breaks them into columns,
//! of which one is in sight, so screen readers get all of them at once.

use leptos::prelude::*;
use mini_raft_presenter::tr;
use web_sys::Element;

/// The elements that a layout may break into pages.
const BOXES: [&str; 2] = [".lesson-body", ".lesson-body > .lesson-say"];

/// The page that is in sight, and the number of pages.
#[derive(Clone, Copy, Default)]
pub(super) struct Pages(RwSignal<(i32, i32)>);

impl Pages {
    pub(super) fn has_previous(self) -> bool {
        self.0.get().0 > 0
    }

    pub(super) fn has_next(self) -> bool {
        self.0.with(|(at, count)| at + 1 < *count)
    }

    /// Turns so many pages. The first page follows the last one.
    pub(super) fn turn(self, by: i32) {
        let (at, count) = self.0.get_untracked();
        self.show((at + by).rem_euclid(count.max(1)));
    }

    /// Counts the pages again, after the words or the window have changed.
    pub(super) fn measure(self) {
        self.show(self.0.try_get_untracked().unwrap_or_default().0);
    }

    /// Shows the page on which this element begins.
    pub(super) fn reveal(self, element: &Element) {
        let Some((paged, count)) = paged().filter(|(it, _)| it != element && it.contains(Some(element)))
        else {
            return self.measure();
        };
        let left = element.get_bounding_client_rect().left() - paged.get_bounding_client_rect().left();
        let along = (left + f64::from(paged.scroll_left()) + 1.0) / f64::from(paged.scroll_width());
        self.show((along * f64::from(count)) as i32);
    }

    pub(super) fn show(self, page: i32) {
        let place = paged().map_or((0, 1), |(paged, count)| {
            let at = page.clamp(0, count - 1);
            paged.set_scroll_left(at * (paged.scroll_width() - paged.client_width()) / (count - 1));
            (at, count)
        });
        // The card may have gone since the frame in which this was asked for.
        if self.0.try_get_untracked().is_some_and(|before| before != place) {
            self.0.set(place);
        }
    }
}

/// Returns the element that has several pages, and their number.
fn paged() -> Option<(Element, i32)> {
    BOXES.into_iter().find_map(|selector| {
        let element = document().query_selector(selector).ok()??;
        let width = element.client_width();
        let count = (element.scroll_width() + width / 2).checked_div(width)?;
        (count > 1).then_some((element, count))
    })
}

/// Says which page is in sight, and turns to the next.
#[component]
pub(super) fn Pager(pages: Pages) -> impl IntoView {
    let place = move || pages.0.with(|(at, count)| tr!("page {page}/{count} ›", page = at + 1));
    view! {
        <Show when=move || { pages.0.get().1 > 1 }>
            <button class="lesson-pager" type="button" on:click=move |_| pages.turn(1)>{place}</button>
        </Show>
    }
}
