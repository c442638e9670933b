//! What is on the page: a folder for each panel, with its component, the view model that it draws, and its words.
//!
//! A panel names another one only if it holds it. A component derives what it shows from the run with
//! [`RunHandle::view`](crate::state::RunHandle::view), and sends wishes. Its styles are in the file of the same name in
//! `style/`, which `index.html` links; `parts.css` has those that panels share. `PANELS` in `side/mod.rs` lists the
//! panels with a tab. `dashboard` is a simple example.
#![allow(unreachable_pub, reason = "Leptos writes a public function beside each component")]

pub mod author;
pub mod checks;
pub mod compare;
pub mod connecting;
pub mod counterexample;
pub mod course;
pub mod dashboard;
pub mod diagram;
pub mod events;
pub mod handout;
pub mod help;
pub mod hint;
pub mod inspector;
pub mod lesson;
pub mod logs;
pub mod network;
pub mod notice;
pub mod odds;
pub mod playback;
pub mod rules;
pub mod scenarios;
pub mod settings;
pub mod share;
pub mod side;
pub mod sign_in;
pub mod source;
pub mod stage;
pub mod state;
pub mod timeline;
pub mod top;
