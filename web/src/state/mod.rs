//! Signals, which connect the session with the components. The page provides four contexts: [`RunHandle`] and
//! [`SharedViews`] give components data, [`WishQueue`] takes the user's requests, and [`Choices`] holds the user's
//! preferences.

pub mod choices;
mod progress;
mod run;
mod shared;
mod steady;
pub mod wishes;

pub use choices::{Choices, ColourTheme, is_small_window, mark_page, tab, use_choices};
pub use progress::keep_progress;
pub use run::{Refresh, RunHandle, use_run};
pub use shared::{SharedViews, use_shared};
pub use steady::steady;
pub(crate) use wishes::use_inspect;
pub use wishes::{WishQueue, use_wishes};
