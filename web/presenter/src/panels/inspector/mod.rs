//! The inspector: the selected item with its fields, and the reasons for its state.

mod strings;
pub mod view;

/// Returns all answers that the laboratory gives about an item.
#[cfg(test)]
pub(crate) fn answers(
    world: &mini_raft_core::sim::World,
    past: crate::model::past_events::Past,
    selection: crate::msg::Selection,
) -> Vec<String> {
    let view = view::inspector_view_of(world, past, selection);
    view.why.into_iter().chain(view.more).map(|why| why.answer).collect()
}
