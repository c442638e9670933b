//! The inspector: the selected item with its fields, and the reasons for its state.

mod strings;
pub mod view;

/// Returns all answers that the laboratory gives about an item.
#[cfg(test)]
pub(crate) fn answers(
    session: &crate::session::PageSession,
    selection: crate::msg::Selection,
) -> Vec<String> {
    let view = view::inspector_view_of(session.analysis(), session.past(), selection);
    let with_events = |why: view::Why| {
        crate::text::sentences(
            [why.answer].into_iter().chain(why.moments.into_iter().map(|(_, event)| event)),
        )
    };
    view.why.into_iter().chain(view.more).map(with_events).collect()
}
