//! What is on the page: a folder for each panel, with its components.
//!
//! A panel names another one only if it holds it. A new panel has these parts; `network` is a small example, and
//! `dashboard` has a table of nodes:
//!
//! - `web/presenter/src/panels/NAME/view.rs` derives the view model from the session. Its tests run natively, on a
//!   `test_support::test_run::TestRun`.
//! - `NAME/mod.rs` has the component. It gets the view model from [`RunHandle::view`](crate::state::RunHandle::view), makes
//!   lists with `ui::For` and conditions with `ui::Show`, and sends `Msg`s. `use_inspect` opens the inspector,
//!   whichever tab is open.
//!   `tests.rs` tests it in a browser.
//! - An element with a name, a key, a value or code has `translate="no"`; `ui::sentence` marks those within a text.
//! - `style/NAME.css` or `style/NAME/` has its styles, and every build finds it. `style/kit/` has those that panels share.
//! - It is declared below, and a line in `PANELS` (`sidebar/mod.rs`) gives it a tab.
#![allow(unreachable_pub, reason = "Leptos writes a public function beside each component")]

pub mod author;
pub mod bar;
pub mod by_hand;
pub mod caption;
pub mod checks;
pub mod compare;
pub mod connecting;
pub mod counterexample;
pub mod course;
pub mod dashboard;
pub mod decision;
pub mod diagram;
pub mod events;
pub mod experiment;
pub mod faq;
pub mod handout;
pub mod help;
pub mod inspector;
pub mod intro;
pub mod lesson;
pub mod logs;
pub mod logs_column;
pub mod message_log;
pub mod network;
pub mod notice;
pub mod odds;
pub mod playback;
pub mod rules;
pub mod scenarios;
pub mod settings;
pub mod share;
pub mod sidebar;
pub mod sign_in;
pub mod source;
pub mod speech;
pub mod stage;
pub mod state_machines;
pub mod timeline;
pub mod top_bar;
pub mod typed_logs;
pub mod what_if;
