//! What each panel shows: its view model, its layout and its strings. The component that draws it is in the folder of
//! the same name in `web/src/panels`.

pub mod by_hand;
pub mod caption;
pub mod checks;
pub mod compare;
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
pub mod message_log;
pub mod network;
pub mod odds;
pub mod playback;
pub mod rules;
pub mod scenarios;
pub mod source;
pub mod speech;
pub mod stage;
pub mod state_machines;
pub mod timeline;
pub mod typed_logs;
pub mod what_if;
