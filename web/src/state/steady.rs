//! A value that seldom changes, although its sources change in every frame.

use leptos::prelude::*;

/// Returns a signal that follows a function, and wakes its readers only when the value changes.
///
/// A memo is not enough where it has hundreds of readers: whenever a source changes, Leptos wakes each reader to ask the
/// memo whether its value has changed, too.
pub fn steady<T>(of: impl Fn() -> T + 'static) -> Signal<T>
where
    T: PartialEq + Send + Sync + 'static,
{
    let value = RwSignal::new(untrack(&of));
    Effect::new(move |_| {
        let now = of();
        if *value.read_untracked() != now {
            value.set(now);
        }
    });
    value.into()
}

#[cfg(all(test, target_arch = "wasm32"))]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;
    use crate::mounted::{Mounted, settled};

    #[wasm_bindgen_test]
    async fn a_reader_runs_only_when_the_value_changes() {
        let (source, read) = (RwSignal::new(10), RwSignal::new(Vec::new()));
        let _mounted = Mounted::new(move || {
            let tens = steady(move || source.get() / 10);
            move || read.update(|read| read.push(tens.get()))
        });
        for value in [11, 12, 20, 21] {
            source.set(value);
            settled().await;
        }
        assert_eq!(read.get_untracked(), [1, 2]);
    }
}
