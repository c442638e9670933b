//! Shares a run as a link, and saves it as a file.

use mini_raft_core::scenario::link::{TooLong, to_link};
use mini_raft_core::scenario::{Scenario, library, limits};

use super::export::{rust_test, shiviz, slug, trace};
use super::{PageSession, lines};
use crate::model::fragment;
use crate::msg::FileFormat;
use crate::text;

/// Maximum number of events in an export that lists them. More would fill the memory.
const EXPORT_EVENTS_MAX: u64 = 500_000;

/// The content of the share dialog.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ShareView {
    /// The URL fragment of the link, `#s=1.…`. It is empty if the run is too long for a link.
    pub fragment: String,
    /// Why there is no link, or why a file cannot be saved. Otherwise empty.
    pub error: String,
    /// The moment to which the link leads, in words.
    pub moment: String,
    /// The number of nodes. It determines the height of an embedded page, which shows a log for each node.
    pub nodes: usize,
    /// The run as a scenario file.
    pub script: String,
    /// The mistakes in the edited scenario.
    pub faults: Vec<String>,
}

/// A file that is to be saved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Download {
    /// Its name.
    pub name: String,
    /// Its media type.
    pub kind: &'static str,
    /// The content.
    pub text: String,
}

impl PageSession {
    /// The content of the share dialog, as of its last update.
    pub fn share(&self) -> &ShareView {
        &self.run_info.share
    }

    /// Takes the file that the page has to save.
    pub fn take_download(&mut self) -> Option<Download> {
        self.run_info.download.take()
    }

    /// Offers a file to be saved.
    pub(in crate::session) fn hand_out(&mut self, download: Download) {
        self.run_info.download = Some(download);
    }

    /// Updates the content of the share dialog.
    pub(in crate::session) fn look_at_share(&mut self) {
        if self.is_record() {
            self.run_info.share =
                ShareView { error: text::record::NO_SCENARIO.to_owned(), ..ShareView::default() };
            return;
        }
        let (scenario, is_cut) = self.scenario_to_share();
        let moment = self.now().min(limits::SPAN);
        let mut share = ShareView {
            script: scenario.to_file(),
            moment: text::moment(moment),
            nodes: self.world().machines().len(),
            error: if is_cut { text::share::ONLY_AN_HOUR.to_owned() } else { String::new() },
            ..ShareView::default()
        };
        // A scenario beyond the limits could not be opened again.
        match (Scenario::from_json(&share.script), self.link_of(&scenario)) {
            (Err(mistakes), _) => share.error = text::share::beyond_limits(&lines(&mistakes)),
            (_, Err(too_long)) => share.error = text::share::too_long(too_long),
            (Ok(_), Ok(link)) => share.fragment = fragment::link(&link, moment),
        }
        // The link to an unchanged counterexample opens its explanation, too.
        if let Some(case) = self.case().filter(|case| !case.link.is_empty() && !self.was_changed()) {
            share.fragment = format!("#break={}&t={}", case.link, moment.0);
        }
        self.run_info.share = share;
    }

    /// Returns the part of a link that stands for the scenario: its name if it is in the library, and otherwise its
    /// content.
    fn link_of(&self, scenario: &Scenario) -> Result<String, TooLong> {
        let found = self.scenarios[..self.library_count].iter().position(|other| *other == *scenario);
        found.map_or_else(|| to_link(scenario), |place| Ok(library()[place].stem.to_owned()))
    }

    /// Returns the run as a scenario that can be opened again, and whether a part of the run is missing in it.
    fn scenario_to_share(&self) -> (Scenario, bool) {
        let mut scenario = self.scenario();
        // The scenario of an unchanged run has its original end, even if the run has gone further.
        let is_cut = scenario.until.max(self.now()) > limits::SPAN;
        if scenario.until > limits::SPAN {
            scenario.end_at(limits::SPAN);
            // The violations may have happened after the new end.
            scenario.expect.clear();
        }
        (scenario, is_cut)
    }

    /// Creates a file in this format, for the page to save.
    pub(in crate::session) fn save(&mut self, format: FileFormat) {
        if self.is_record() {
            return self.look_at_share();
        }
        let mut scenario = self.scenario();
        let is_long = self.branches.timeline().event_count() > EXPORT_EVENTS_MAX;
        if is_long && matches!(format, FileFormat::ShiViz | FileFormat::Trace) {
            self.run_info.share.error = text::share::TOO_MANY_EVENTS.to_owned();
            return;
        }
        let (ending, kind, text) = match format {
            FileFormat::Scenario => (".json", "application/json", self.scenario_to_share().0.to_file()),
            FileFormat::RustTest => (".rs", "text/plain", rust_test(&self.scenario_to_share().0)),
            FileFormat::ShiViz => {
                scenario.end_at(self.now());
                (".shiviz.log", "text/plain", shiviz(&scenario))
            }
            FileFormat::Trace => {
                scenario.end_at(self.now());
                (".jsonl", "application/jsonl", trace(&scenario))
            }
        };
        let name = Some(slug(&scenario.name, '-')).filter(|name| !name.is_empty());
        let name = name.unwrap_or_else(|| "run".to_owned()) + ending;
        self.run_info.download = Some(Download { name, kind, text });
    }
}
