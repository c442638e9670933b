use std::thread;

use serde_json::json;

use super::*;
use crate::{phrase, t, tr, trn};

fn use_polish() {
    let form = |n: u64| match (n, n % 10, n % 100) {
        (1, ..) => 0,
        (_, 2..=4, ..12 | 15..) => 1,
        _ => 2,
    };
    let catalogue = json!({
        "plurals": Vec::from_iter((0..200).map(form)),
        "messages": {
            "Play": ["Odtwórz"],
            "view\u{4}Play": ["Zabawa"],
            "{voter} votes for {candidate}.": ["Na {candidate} głosuje {voter}."],
            "1 vote\0{count} votes": ["{count} głos", "{count} głosy", "{count} głosów"],
        },
    });
    set_catalogue(Some(Catalogue::read(&catalogue.to_string()).unwrap()));
}

fn vote(voter: &str) -> String {
    tr!("{voter} votes for {candidate}.", candidate = 1 + 2)
}

fn votes(count: usize) -> String {
    trn!("1 vote", "{count} votes", count)
}

#[test]
fn two_threads_have_two_languages() {
    use_polish();
    let words = || [t!("Play").to_owned(), phrase!("view" => "Play").to_string(), vote("A"), votes(2)];
    assert_eq!(thread::spawn(words).join().unwrap(), ["Play", "Play", "A votes for 3.", "2 votes"]);
    assert_eq!(words(), ["Odtwórz", "Zabawa", "Na 3 głosuje A.", "2 głosy"]);
}

#[test]
fn a_number_chooses_the_form_of_its_language() {
    assert_eq!([0, 1].map(votes), ["0 votes", "1 vote"]);
    use_polish();
    assert_eq!(
        [1, 5, 1_001, 1_012, 1_022].map(votes),
        ["1 głos", "5 głosów", "1001 głosów", "1012 głosów", "1022 głosy"]
    );
}

#[test]
fn a_changed_sentence_is_english() {
    use_polish();
    let count = 2;
    assert_eq!(t!("button" => "Play"), "Play");
    assert_eq!(trn!("1 vote", "{count} more votes", count), "2 more votes");
}

#[test]
fn a_value_stays_text() {
    use_polish();
    assert_eq!(vote("{candidate}"), "Na 3 głosuje {candidate}.");
}

#[test]
fn english_ends_with_its_scope() {
    use_polish();
    assert_eq!([in_english(|| t!("Play")), t!("Play")], ["Play", "Odtwórz"]);
}

#[test]
fn chinese_has_spaces_only_around_a_value_in_other_letters() {
    let messages = json!({ "{voter} votes for {candidate}.": ["这时 {voter} 投给 {candidate}。"] });
    set_catalogue(Catalogue::read(&json!({ "plurals": [], "messages": messages }).to_string()));
    assert_eq!([vote("node-1"), vote("领导者")], ["这时 node-1 投给 3。", "这时领导者投给 3。"]);
}
