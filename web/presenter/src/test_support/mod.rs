//! Runs for the tests of all folders.

pub(crate) mod random_runs;
pub(crate) mod test_run;

use crate::msg::Msg;
use crate::session::PageSession;

pub(crate) fn opened(link: &str) -> PageSession {
    let mut session = PageSession::new(1.0);
    session.update(Msg::OpenLink(link.to_owned()));
    session
}
