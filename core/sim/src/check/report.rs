//! The violations that the checks have found.

use mini_raft_protocol::{Index, NodeId};

use super::property::Property;
use crate::cluster::event::Violation;

/// The number of violations of a property, and the first one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PropertyStatus {
    /// The number of violations, including those that were not reported.
    pub violations: u64,
    /// The number of the event that showed the first violation.
    pub first: Option<u64>,
}

impl PropertyStatus {
    /// The maximum number of reported violations of one property. One violation often causes others at every later
    /// step, and the first ones show the cause.
    pub(super) const REPORTED_MAX: u64 = 20;

    /// Returns `true` if the property was never violated.
    pub fn holds(self) -> bool {
        self.violations == 0
    }
}

/// The violations found so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Reports {
    violations: Vec<(u64, Violation)>,
    statuses: [PropertyStatus; Property::ALL.len()],
    /// Sentences that follow the evidence of each new violation.
    remark: Option<String>,
}

impl Reports {
    pub(super) fn violations(&self) -> &[(u64, Violation)] {
        &self.violations
    }

    pub(super) fn status(&self, property: Property) -> PropertyStatus {
        self.statuses[property as usize]
    }
}

/// The violations that one event shows.
pub(super) struct EventViolations<'a> {
    reports: &'a mut Reports,
    event_seq: u64,
    before: usize,
}

impl<'a> EventViolations<'a> {
    pub(super) fn new(reports: &'a mut Reports, event_seq: u64) -> EventViolations<'a> {
        EventViolations { before: reports.violations.len(), reports, event_seq }
    }

    /// Records a violation. `detail` is a sentence with the evidence.
    pub(super) fn broken(
        &mut self,
        property: Property,
        detail: String,
        indexes: impl IntoIterator<Item = Index>,
        nodes: impl IntoIterator<Item = NodeId>,
    ) {
        let violation = Violation {
            property: property.name(),
            detail,
            indexes: indexes.into_iter().collect(),
            nodes: nodes.into_iter().collect(),
            expected: Vec::new(),
        };
        self.add(property, violation);
    }

    /// Counts a violation of this property, and reports it unless there are too many.
    pub(super) fn add(&mut self, property: Property, mut violation: Violation) {
        let status = &mut self.reports.statuses[property as usize];
        status.violations += 1;
        status.first.get_or_insert(self.event_seq);
        if status.violations <= PropertyStatus::REPORTED_MAX {
            if let Some(remark) = &self.reports.remark {
                violation.detail = format!("{} {remark}", violation.detail);
            }
            self.reports.violations.push((self.event_seq, violation));
        }
    }

    /// Adds these sentences to the evidence of every violation from now on.
    pub(super) fn add_to_details(&mut self, remark: String) {
        self.reports.remark = Some(remark);
    }

    /// Returns the violations that this event showed.
    pub(super) fn into_found(self) -> Vec<Violation> {
        self.reports.violations[self.before..].iter().map(|(_, violation)| violation.clone()).collect()
    }
}
