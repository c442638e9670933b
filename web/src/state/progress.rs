//! Keeps the student's progress in the browser's storage, which all tabs share.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::{Preferences, Refresh, RunHandle};
use crate::browser::{self, Storage};

/// The name of the progress in the storage.
const NAME: &str = "lessons";

/// Reads the stored progress, and from now on merges each change of this tab or another one.
pub fn keep_progress(run: RunHandle, prefs: Preferences) {
    let (is_stored, is_persistent) = (RwSignal::new(true), RwSignal::new(false));
    let sync = move || {
        let stored = Storage::Local.get(NAME).unwrap_or_default();
        if let Some(merged) = run.update(|session| session.course.sync(&stored)) {
            is_stored.set(Storage::Local.set(NAME, &merged));
        }
        // A tab in the background gets no frames, which would do this.
        run.refresh(Refresh::Event);
        run.refresh(Refresh::Text);
    };
    sync();
    browser::on_stored(NAME, sync);
    let unsynced = run.view(Refresh::Event, |session| session.course.unsynced());
    Effect::new(move |_| {
        if unsynced.with(Option::is_some) {
            sync();
        }
    });

    // Firefox asks the user, so the page waits until there is something to lose.
    let has_results = run.view(Refresh::Event, |session| session.course.syllabus.progress.has_results());
    Effect::new(move |_| {
        if has_results.get() {
            spawn_local(async move { is_persistent.set(browser::persist_storage().await) });
        }
    });
    Effect::new(move |_| {
        let is_safe = is_stored.get() && is_persistent.get();
        prefs.progress_at_risk.set(has_results.get() && !is_safe);
    });
}
