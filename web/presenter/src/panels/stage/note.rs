//! The note below the logs. It says in sentences what the stage shows of one server, or of two that are to be compared.

use super::scene::Scene;
use crate::graphics::text_width::text_width;
use crate::{text, tr};

/// What there is to say about a server, a client or a group of servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Report {
    pub rank: Rank,
    /// The first names whom it is about. The others give way where room is short.
    pub sentences: Vec<String>,
    /// Spans of time, each with the percentage of it that is left.
    pub bars: Vec<(String, u8)>,
}

/// Why a report matters, from the least to the most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Rank {
    /// The card of a lesson is about somebody else, or the stage says it all.
    #[default]
    Aside,
    Group,
    Client,
    Other,
    Candidate,
    Leader,
    Lease,
    /// The user or a lesson points at it.
    Named,
    /// It is one side of a broken promise.
    Wrong,
}

impl Report {
    pub(super) fn new(rank: Rank, sentence: String) -> Report {
        Report { rank, sentences: vec![sentence], bars: Vec::new() }
    }

    /// Returns its sentences, and one for each bar.
    pub fn written(&self) -> Vec<String> {
        let bars = self.bars.iter().map(|(time, percent)| match percent {
            0 => time.clone(),
            _ => tr!("{time}: {percent} % left"),
        });
        self.sentences
            .iter()
            .cloned()
            .chain(bars.map(|it| text::labels::full_stop(&text::capital(it))))
            .collect()
    }
}

/// Returns the reports that the note shows. `room` is the length of all its lines, in multiples of the font's size.
pub fn note(scene: &Scene, mut room: f64) -> Vec<Report> {
    let mut reports = reports(scene);
    // Beside a wrong answer, the named server shows its cause.
    let least = reports.first().map_or(Rank::Group, |first| first.rank.clamp(Rank::Group, Rank::Named));
    reports.retain(|it| it.rank >= least);
    reports.truncate(2);
    let mut fits = |sentence: &String| {
        room -= text_width(sentence);
        room >= 0.0
    };
    let leads = reports.iter().filter(|it| fits(&it.sentences[0]) || it.rank >= Rank::Named).count();
    reports.truncate(leads.max(1));
    for report in &mut reports {
        let details = report.sentences[1..].iter().filter(|it| fits(it)).count();
        report.sentences.truncate(1 + details);
    }
    reports
}

/// Returns all reports, the most important first.
pub fn reports(scene: &Scene) -> Vec<Report> {
    let of_servers = scene.faces.iter().filter_map(|face| face.report.clone());
    let of_clients = scene.clients.iter().filter_map(|client| client.report.clone());
    // The clients without a corner are one list, unless one of them stands out.
    let (listed, of_clients): (Vec<_>, Vec<_>) = of_clients.partition(|it| it.rank == Rank::Client);
    let list = listed
        .into_iter()
        .reduce(|all, next| Report { sentences: [all.sentences, next.sentences].concat(), ..all });
    let mut all = Vec::from_iter(
        of_servers.chain(of_clients).chain(list).chain(scene.groups.iter().filter_map(|it| it.report())),
    );
    all.sort_by_key(|it| std::cmp::Reverse(it.rank));
    all
}
