//! Signals, which connect the session with the components. The page provides four contexts: [`RunHandle`] and
//! [`SharedViews`] give components data, [`WishQueue`] takes the user's requests, and [`Choices`] holds the user's
//! preferences.

mod deduplicated;
pub mod dispatcher;
pub mod preferences;
mod progress;
mod run_handle;
mod shared_views;

pub use deduplicated::steady;
pub(crate) use dispatcher::use_inspect;
pub use dispatcher::{WishQueue, use_wishes};
pub use preferences::{Choices, ColourTheme, is_small_window, mark_page, tab, use_choices};
pub use progress::keep_progress;
pub use run_handle::{Refresh, RunHandle, use_run};
pub use shared_views::{SharedViews, use_shared};
