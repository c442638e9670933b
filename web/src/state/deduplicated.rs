//! A value that seldom changes, although its sources change in every frame.

use leptos::prelude::*;

use super::effect;

/// Returns a signal that follows a function, and wakes its readers only when the value changes.
///
/// A memo is not enough where it has hundreds of readers: whenever a source changes, Leptos wakes each reader to ask the
/// memo whether its value has changed, too.
///
/// The signal follows one step later than its sources, but before the browser paints. A reader that combines it with a
/// value of another step may briefly get an old and a new one, and must not panic then.
pub fn deduplicated<T>(of: impl Fn() -> T + 'static) -> Signal<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    let value = RwSignal::new(untrack(&of));
    effect(move || {
        let now = of();
        if *value.read_untracked() != now {
            value.set(now);
        }
    });
    value.into()
}
