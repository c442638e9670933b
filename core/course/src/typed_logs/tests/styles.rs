//! Random logs in random styles are read as those logs or refused, and no word is lost in silence.

use mini_raft_protocol::rng::Rng;
use mini_raft_sweep::sampled;

use super::random::runs;
use super::*;

/// `%` stands for the term of an entry, and `#` for its index.
#[rustfmt::skip]
const ENTRIES: &[&str] = &[
    "%", "%", "%", "T%", "[%]", "(%,#)", "(#, %)", "<%,#>", "%-#", "#.%", "#:%", "%/#", "#@%", "[#:T%]", "[#, %]",
    "(%, x=#)", "%:y←#", "{term: %, index: #}", "(#, %, add)",
];

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.below(choices.len() as u64) as usize]
}

/// The first log has several entries, and all begin in term 1. Otherwise, two styles could print other logs alike.
fn random_logs(rng: &mut Rng) -> Vec<Vec<u64>> {
    let mut logs = vec![Vec::new(); rng.between(2, 7) as usize];
    for (position, log) in logs.iter_mut().enumerate() {
        for _ in 0..rng.between(if position == 0 { 2 } else { 0 }, 6) {
            log.push(log.last().map_or(1, |term| term + rng.below(2) * rng.below(8)));
        }
    }
    logs
}

fn printed(logs: &[Vec<u64>], rng: &mut Rng) -> String {
    let (entry, name) = (pick(rng, ENTRIES), pick(rng, &["S", "Server ", "node-", "节点"]));
    let row = |(number, log): (u64, &Vec<u64>)| {
        let entries = (1u64..)
            .zip(log)
            .map(|(index, term)| entry.replace('%', &term.to_string()).replace('#', &index.to_string()));
        [format!("{name}{number}")].into_iter().chain(entries).collect()
    };
    let rows = (1..).zip(logs).map(row).collect();
    let lines = if rng.chance(0.5) { as_lines(rows, rng) } else { as_table(rows, rng) };
    let title = pick(rng, &["", "# Week 4\n", "The logs, after a crash:\n\n", "\u{feff}Figure 7\n"]);
    let text =
        [title, &lines.join(pick(rng, &["\n", "\r\n", "\n\n"])), pick(rng, &["", "\nWho can win?"])].concat();
    let full_width = |sign: char| {
        char::from_u32(u32::from(sign) + 0xfee0).filter(|_| sign.is_ascii_punctuation()).unwrap_or(sign)
    };
    if rng.chance(0.2) { text.chars().map(full_width).collect() } else { text }
}

fn as_lines(rows: Vec<Vec<String>>, rng: &mut Rng) -> Vec<String> {
    let form = pick(rng, &[": %", " = [%]", "\t%", " has %", " (term 50): %", " log=[%]"]);
    let between = pick(rng, &[" ", ", ", "  ", " | ", " -> "]);
    let line = |row: Vec<String>| {
        let log = if row.len() == 1 { "empty".to_owned() } else { row[1..].join(between) };
        let remark = pick(rng, &["", "", " ← stale", " (2 behind)", " // see entry 3", " (down)"]);
        [&row[0], &form.replace('%', &log), remark].concat()
    };
    rows.into_iter().map(line).collect()
}

fn as_table(mut rows: Vec<Vec<String>>, rng: &mut Rng) -> Vec<String> {
    let mut header = vec![pick(rng, &["", "Server", "Node", "Knoten"]).to_owned()];
    if rng.chance(0.5) {
        header.extend((1..=6).map(|index: u64| index.to_string()));
        rows.iter_mut().for_each(|row| row.resize(7, String::new()));
    } else {
        header.push("Log".to_owned());
        rows.iter_mut().for_each(|row| *row = vec![row[0].clone(), row[1..].join(" ")]);
    }
    for head in ["currentTerm", "commitIndex", "Votes"] {
        if rng.chance(0.3) {
            let at = if rng.chance(0.5) { 1 } else { header.len() };
            header.insert(at, head.to_owned());
            rows.iter_mut().for_each(|row| row.insert(at, rng.between(1, 9).to_string()));
        }
    }
    rows.insert(0, header);
    if rng.chance(0.2) {
        rows = (0..rows[0].len()).map(|at| rows.iter().map(|row| row[at].clone()).collect()).collect();
    }
    let (edge, between) =
        [("|", " | "), ("", "\t"), ("", ","), ("", ";"), ("\"", "\",\"")][rng.below(5) as usize];
    rows.iter().map(|row| [edge, &row.join(between), edge].concat()).collect()
}

#[test]
fn printed_logs_are_read_or_refused_but_never_misread() {
    let (mut refused, texts) = (0, sampled(runs(2_000)));
    for seed in 0..texts {
        let mut rng = Rng::new(seed);
        let logs = random_logs(&mut rng);
        let text = printed(&logs, &mut rng);
        match TypedLogs::read(&text) {
            Ok(reading) => assert_eq!(reading.logs.logs(), logs, "{text}"),
            Err(_) => refused += 1,
        }
    }
    assert!(refused * 20 < texts, "{refused} of {texts} are refused");
}

#[test]
fn an_unknown_word_or_sign_is_a_name_or_skipped_or_refused() {
    for seed in 0..sampled(runs(2_000)) {
        let mut rng = Rng::new(seed);
        let mut signs: Vec<char> = printed(&random_logs(&mut rng), &mut rng).chars().collect();
        let (at, unknown) = (rng.below(signs.len() as u64) as usize, pick(&mut rng, &["zebra", "≠"]));
        signs.splice(at..at, format!(" {unknown} ").chars());
        let text: String = signs.into_iter().collect();
        if let Ok(Reading { logs, skipped, conflict, .. }) = TypedLogs::read(&text) {
            assert!(
                format!("{logs}{conflict:?}").contains(unknown)
                    || skipped.iter().any(|part| part.text.contains(unknown)),
                "{text}"
            );
        }
    }
}
