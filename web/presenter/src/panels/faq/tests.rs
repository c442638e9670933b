//! Tests of the search, with the questions of the page.

use mini_raft_course::faq::entries;
use serde_json::json;

use super::search::Search;
use super::words::{is_typo, words};
use crate::i18n::{Catalogue, set_catalogue};

/// So many questions are in sight on a small phone, above its keyboard.
const IN_SIGHT: usize = 3;

/// Returns the position of a question among those that a query finds.
fn rank(search: &Search, query: &str, id: &str) -> Option<usize> {
    search.find(query).iter().position(|entry| entry.id == id)
}

#[test]
fn the_forms_and_spellings_of_a_word_have_one_stem() {
    for forms in [
        "data centre, Data-Centers, datacentres, DATACENTER, DCs",
        "retry, retries, retried, retrying",
        "die, dies, died, dying",
        "stop, stopped, stopping",
        "randomised, randomize",
        "behaviour, behaviors",
        "match_index, matchIndex",
        "two nodes, 2 servers, ２ machines",
        "K8s, Kubernetes",
    ] {
        let stems = Vec::from_iter(forms.split(',').map(|form| words(form).pop().expect("a word").stem));
        assert!(stems.iter().all(|stem| *stem == stems[0]), "{stems:?}");
    }
}

#[test]
fn one_slip_is_forgiven_but_not_two() {
    assert!(["qourum", "quorm", "quoruum", "quorom", "quoru"].iter().all(|typed| is_typo(typed, "quorum")));
    assert!(!["qourm", "forum", "quo", ""].iter().any(|typed| is_typo(typed, "quorum")));
}

/// The four taps are Learn, the button of the list, the field, and the question.
#[test]
fn one_word_brings_each_question_into_sight() {
    let search = Search::default();
    for entry in entries() {
        let mut own = [&entry.ask, &entry.words].into_iter().flat_map(|text| text.split([' ', ',']));
        assert!(
            own.any(|word| rank(&search, word, &entry.id).is_some_and(|rank| rank < IN_SIGHT)),
            "{}",
            entry.id
        );
        assert_eq!(rank(&search, &entry.ask, &entry.id), Some(0), "{}", entry.ask);
    }
}

#[test]
fn the_best_question_comes_first() {
    let search = Search::default();
    for (query, id) in [
        ("BYZANTINE", "lying-servers"),
        ("byzan", "lying-servers"),
        ("bizantien", "lying-servers"),
        ("Please tell me what happens if one of my nodes is lying", "lying-servers"),
        ("rejoining", "returning-server"),
        ("splitbrain", "split-brain"),
        ("two data centers", "two-data-centres"),
        ("2 datacentres", "two-data-centres"),
        ("data cen", "two-data-centres"),
        ("2 nodes", "two-servers"),
        ("k8s", "kubernetes"),
        ("the master died", "leader-crash"),
        ("lost quorum, how to recover?", "quorum-lost"),
        ("can I read from followers", "stale-reads"),
        ("randomized", "random-timers"),
        ("Multi-Raft", "multi-raft"),
    ] {
        assert_eq!(rank(&search, query, id), Some(0), "{query}");
    }
}

#[test]
fn fillers_and_foreign_words_find_nothing() {
    let search = Search::default();
    for query in ["", " ?! ", "what is it", "xylophone", "🙂", "香蕉"] {
        assert!(search.find(query).is_empty(), "{query}");
    }
}

#[test]
fn a_translation_is_searched_by_characters_and_english_still_works() {
    let entry = entries().find(|entry| entry.id == "lying-servers").expect("a released id");
    let messages = json!({ &entry.ask: ["服务器说谎怎么办？"], &entry.words: ["拜占庭，恶意"] });
    let catalogue = json!({ "plurals": vec![0; 200], "messages": messages });
    set_catalogue(Some(Catalogue::read(&catalogue.to_string()).expect("a catalogue")));
    let search = Search::default();
    for query in ["拜占庭", "谎", "Raft能容忍恶意节点吗？", "byzantine"] {
        assert_eq!(rank(&search, query, &entry.id), Some(0), "{query}");
    }
}
