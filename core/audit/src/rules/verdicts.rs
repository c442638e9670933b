//! Collects what the rules report about a log:
//!
//! - A *finding* is a broken rule, with the lines that prove it. Only the first violation of a rule is explained, and
//!   later ones are counted.
//! - A *hint* is a symptom that depends on timing, and so proves nothing. Only the first of each kind is kept.
//! - A *gap* is something in the log that keeps some rules from being checked, such as a change of members. A finding
//!   is dropped if a gap makes its proof unsound.
//!
//! A refused heartbeat may show that a follower has lost an entry, but some programs leave `success` false for all
//! heartbeats. So such findings wait in `withheld` until the program accepts a heartbeat.

use std::collections::BTreeMap;

use super::At;
use super::catalog::Rule;
use super::gap::Gap;
use super::leniency::Leniency;
use crate::report::{Evidence, Finding, Hint};

/// How many fields or types a report names for one kind of leniency.
const LENIENT_NAMES_MAX: usize = 5;

#[derive(Debug, Default)]
pub(crate) struct Verdicts {
    /// The names of the servers and then of the clients, as a report shows them.
    pub(crate) names: Vec<String>,
    pub(crate) findings: Vec<Finding>,
    /// The findings that count only once the program accepts a heartbeat.
    withheld: Vec<Finding>,
    pub(crate) hints: Vec<Hint>,
    /// The first line that showed each gap, and the name that it is about. A leniency may have several names.
    gaps: BTreeMap<Gap, Vec<(u64, String)>>,
}

/// The server that broke a rule, and the index of the entry at issue, as far as the messages show them.
#[derive(Clone, Copy)]
pub(super) struct Subject {
    node: Option<usize>,
    index: Option<i64>,
}

impl Subject {
    pub(super) const UNKNOWN: Subject = Subject { node: None, index: None };

    pub(super) fn server(node: usize) -> Subject {
        Subject { node: Some(node), index: None }
    }

    pub(super) fn entry(index: i64) -> Subject {
        Subject { node: None, index: Some(index) }
    }

    pub(super) fn entry_of(node: usize, index: i64) -> Subject {
        Subject { node: Some(node), index: Some(index) }
    }
}

/// The lines of a proof, each with what it shows.
pub(super) type Proof = Vec<(At, String)>;

/// A proof, with the causes that fit the run. Without any, the usual cause of the rule holds.
pub(super) struct Diagnosis {
    pub(super) proof: Proof,
    pub(super) causes: Vec<&'static str>,
}

impl Diagnosis {
    pub(super) fn of(proof: Proof) -> Diagnosis {
        Diagnosis { proof, causes: Vec::new() }
    }

    /// Adds a cause and the line that suggests it, unless two likelier ones are known.
    pub(super) fn suspect(&mut self, cause: &'static str, evidence: (At, String)) {
        if self.causes.len() < 2 && !self.causes.contains(&cause) {
            self.causes.push(cause);
            self.proof.push(evidence);
        }
    }
}

impl Verdicts {
    /// Reports that the line `at` completes the proof of a violation. `proof` gets the names.
    pub(super) fn broken(
        &mut self,
        rule: &Rule,
        at: At,
        subject: Subject,
        proof: impl FnOnce(&[String]) -> Proof,
    ) {
        self.diagnosed(rule, at, subject, |names| Diagnosis::of(proof(names)));
    }

    /// Like [`Verdicts::broken`], for a rule that several bugs can break.
    ///
    /// Only the first violation of a rule is explained by `diagnose`. Later ones are counted.
    pub(super) fn diagnosed(
        &mut self,
        rule: &Rule,
        at: At,
        subject: Subject,
        diagnose: impl FnOnce(&[String]) -> Diagnosis,
    ) {
        if self.gaps.keys().any(|gap| gap.hides(rule.basis)) {
            return;
        }
        if let Some(first) = self.findings.iter_mut().find(|finding| finding.rule == rule.name) {
            first.times += 1;
            return;
        }
        self.add_finding(rule, at, subject, diagnose(&self.names));
    }

    fn add_finding(&mut self, rule: &Rule, at: At, subject: Subject, diagnosis: Diagnosis) {
        let Subject { node, index } = subject;
        let Diagnosis { mut proof, causes } = diagnosis;
        proof.sort_by_cached_key(|(at, _)| at.line);
        self.findings.push(Finding {
            rule: rule.name,
            line: at.line,
            t_us: at.t_us,
            node: node.map(|node| self.names[node].clone()),
            index,
            statement: rule.statement,
            section: rule.section,
            evidence: proof
                .into_iter()
                .map(|(At { line, t_us }, text)| Evidence { line, t_us, text })
                .collect(),
            cause: match causes[..] {
                [] => rule.cause.to_owned(),
                [only] => only.to_owned(),
                [first, second, ..] => two_causes(first, second),
            },
            lesson: rule.lesson,
            counterexample: rule.counterexample,
            times: 1,
        });
    }

    /// Adds a hint, unless there is one of its kind. `text` gets the name of the server.
    pub(super) fn hint(
        &mut self,
        (rule, cause): (&'static str, &'static str),
        at: At,
        node: usize,
        text: impl FnOnce(&str) -> String,
    ) {
        if !self.has(Gap::ClockRestart) && !self.hints.iter().any(|hint| hint.rule == rule) {
            let node = self.names[node].clone();
            self.hints.push(Hint { rule, line: at.line, t_us: at.t_us, text: text(&node), node, cause });
        }
    }

    pub(crate) fn gap(&mut self, gap: Gap, line: u64, name: &str) {
        let names_max = if matches!(gap, Gap::Lenient(_)) { LENIENT_NAMES_MAX } else { 1 };
        let known = self.gaps.entry(gap).or_default();
        if known.len() >= names_max || known.iter().any(|(_, known)| known == name) {
            return;
        }
        known.push((line, name.to_owned()));
        if gap.reaches_back() {
            self.findings.retain(|finding| !gap.hides_finding(finding));
            self.withheld.retain(|finding| !gap.hides_finding(finding));
        }
    }

    /// Withholds what `report` finds in the refusal of a heartbeat at `line`, and names the gap instead.
    pub(super) fn withhold_refused_heartbeat(&mut self, line: u64, report: impl FnOnce(&mut Verdicts)) {
        self.gap(Gap::Lenient(Leniency::RefusedHeartbeat), line, "");
        std::mem::swap(&mut self.findings, &mut self.withheld);
        report(self);
        std::mem::swap(&mut self.findings, &mut self.withheld);
    }

    /// Puts the withheld findings among the others, as if they had counted from the start.
    pub(super) fn count_refused_heartbeats(&mut self) {
        if self.gaps.remove(&Gap::Lenient(Leniency::RefusedHeartbeat)).is_none() {
            return;
        }
        let mut all = std::mem::take(&mut self.findings);
        all.append(&mut self.withheld);
        all.sort_by_cached_key(|finding| finding.line);
        for finding in all {
            match self.findings.iter_mut().find(|first| first.rule == finding.rule) {
                Some(first) => first.times += finding.times,
                None => self.findings.push(finding),
            }
        }
    }

    /// Withdraws all that was found since the clock started again at `line`, and accepts nothing more.
    pub(crate) fn clock_restarted(&mut self, line: u64) {
        self.gap(Gap::ClockRestart, line, "");
        self.findings.retain(|finding| finding.line < line);
        self.withheld.retain(|finding| finding.line < line);
        self.hints.retain(|hint| hint.line < line);
    }

    pub(super) fn has(&self, gap: Gap) -> bool {
        self.gaps.contains_key(&gap)
    }

    /// Returns whether the indexes of the program mean what they do in Figure 2, as far as the log shows.
    pub(super) fn trusts_indexes(&self) -> bool {
        !self.gaps.keys().any(|gap| {
            matches!(gap, Gap::MisnumberedEntry | Gap::OwnNumbering | Gap::AssumedZero | Gap::PossibleEntry)
        })
    }

    /// Returns the first line that showed the gap, and the name that it is about.
    pub(crate) fn first(&self, gap: Gap) -> Option<(u64, &str)> {
        self.gaps.get(&gap)?.first().map(|(line, name)| (*line, name.as_str()))
    }

    /// Returns the line and the sentence of the earliest [fault of the log](Gap::is_fault_of_log).
    pub(crate) fn first_fault(&self) -> Option<(u64, String)> {
        let faults = self.gaps.keys().filter(|gap| gap.is_fault_of_log());
        let ((line, name), gap) = faults.filter_map(|gap| Some((self.first(*gap)?, gap))).min()?;
        Some((line, gap.sentence(line, name)))
    }

    pub(super) fn gaps(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for (gap, places) in &self.gaps {
            sentences.extend(places.iter().map(|(line, name)| gap.sentence(*line, name)));
        }
        sentences
    }
}

pub(super) fn two_causes(first: &str, second: &str) -> String {
    format!("Two causes fit this run. (1) {first} (2) {second}")
}
