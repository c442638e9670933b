//! Scrolls a lesson on a phone, where the page is one column.

use super::find;

/// Scrolls the top bar away if the page needs its room, and further only to show the end of the element that matches
/// `needed`. Unlike `scrollIntoView`, this never moves a page that embeds this one. Returns `None` without a lesson.
pub fn scroll_lesson(needed: &str) -> Option<()> {
    let area = |selector| Some(find(selector)?.get_bounding_client_rect());
    let root = find("html")?;
    let (scrolled, limit) = (f64::from(root.scroll_top()), area(".lesson > footer")?.top());
    // The top bar does not come back by itself, because the servers would jump from step to step.
    if scrolled > 0.0 || area(".playback")?.bottom() > limit + 1.0 {
        let to_end = scrolled + (area(needed)?.bottom() - limit).min(area(".lesson-say")?.top());
        root.set_scroll_top(to_end.max(area(".top")?.height()).ceil() as i32);
    }
    Some(())
}
