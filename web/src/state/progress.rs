//! Keeps the student's progress in the browser's storage, which all tabs share.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::{Preferences, Refresh, RunHandle, effect};
use crate::browser::{self, Storage};

/// The name of the progress in the storage.
const NAME: &str = "lessons";

/// Reads the stored progress, and from now on merges each change of this tab or another one.
///
/// It also asks the browser never to delete the storage. Until the browser has agreed, or if storing fails, the
/// student's results count as at risk.
pub fn keep_progress(run: RunHandle, prefs: Preferences) {
    let is_stored = RwSignal::new(true);
    let is_persistent = RwSignal::new(false);
    let has_asked = StoredValue::new(false);
    spawn_local(async move {
        if browser::is_storage_persistent().await {
            is_persistent.set(true);
        }
    });
    let sync = move || {
        // Firefox asks the user, so the page waits for a new result, and asks only once in a visit.
        let may_ask = !has_asked.get_value() && !is_persistent.get_untracked();
        if may_ask && run.update(|session| session.course.has_new_result()) {
            has_asked.set_value(true);
            spawn_local(async move { is_persistent.set(browser::persist_storage().await) });
        }
        let stored = Storage::Local.get(NAME).unwrap_or_default();
        if let Some(merged) = run.update(|session| session.course.sync(&stored)) {
            is_stored.set(Storage::Local.set(NAME, &merged));
        }
        // The frame loop usually updates the views, but a tab in the background gets no frames.
        run.refresh(Refresh::Event);
        run.refresh(Refresh::Text);
    };
    sync();
    browser::on_stored(NAME, sync);
    let unsynced = run.view(Refresh::Event, |session| session.course.unsynced());
    effect(move || {
        if unsynced.with(Option::is_some) {
            sync();
        }
    });

    let has_results = run.view(Refresh::Event, |session| session.course.syllabus.progress.result_count() > 0);
    effect(move || {
        let is_safe = is_stored.get() && is_persistent.get();
        prefs.progress_at_risk.set(has_results.get() && !is_safe);
    });
}
