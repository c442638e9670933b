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
    view.why.into_iter().chain(view.more).map(|why| why.answer).collect()
}
