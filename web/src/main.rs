//! The entry point of the page, and of the worker beside it, which has no window.

fn main() {
    if web_sys::window().is_some() {
        mini_raft_web::app::start();
    } else {
        mini_raft_web::browser::run_worker();
    }
}
