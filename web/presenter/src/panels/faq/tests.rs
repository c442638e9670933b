//! Tests of the search, with the questions of the page.

use std::assert_matches;

use mini_raft_course::faq::{Entry, entries};
use mini_raft_course::syllabus::Syllabus;
use serde_json::{Map, json};

use super::search::{Hit, Search};
use super::words::{is_typo, words};
use crate::i18n::{Catalogue, set_catalogue, translate};
use crate::panels::rules::view::groups;
use crate::text::glossary::{self, GLOSSARY};

/// So many questions are in sight on a small phone, above its keyboard.
const IN_SIGHT: usize = 3;

/// Returns the position of a question among the results of a query.
fn rank(search: &Search, query: &str, id: &str) -> Option<usize> {
    results(search, query).iter().position(|hit| matches!(hit, Hit::Question(entry) if entry.id == id))
}

fn results(search: &Search, query: &str) -> Vec<Hit> {
    search.find(query).unwrap_or_default()
}

fn is_miss(search: &Search, query: &str) -> bool {
    search.find(query).is_some_and(|hits| hits.is_empty())
}

/// Returns the stem of one word, or of two written as one.
fn stem_of(text: &str) -> String {
    match &words(text)[..] {
        [word] => word.stem.clone(),
        [first, second] => first.compound_with(second),
        _ => panic!("{text} is not one word or two"),
    }
}

/// Switches to the page's Chinese. The catalogue has each of the search's texts on one line.
fn use_chinese() {
    let mut messages = Map::new();
    for message in include_str!("../../../../../po/zh-Hans.po").split("\n\n") {
        let field = |name: &str| {
            let quoted = message.lines().find_map(|line| line.strip_prefix(name))?;
            serde_json::from_str::<String>(quoted).ok().filter(|text| !text.is_empty())
        };
        if let Some(english) = field("msgid ")
            && let Some(chinese) = field("msgstr ")
        {
            let context = field("msgctxt ").map(|context| context + "\u{4}").unwrap_or_default();
            messages.insert(context + &english, json!([chinese]));
        }
    }
    let catalogue = json!({ "plurals": vec![0; 200], "messages": messages });
    set_catalogue(Some(Catalogue::read(&catalogue.to_string()).expect("a catalogue")));
}

#[test]
fn the_forms_and_spellings_of_a_word_have_one_stem() {
    for forms in [
        "data centre, Data-Centers, datacentres, DATACENTER, DCs",
        "retry, retries, retried, retrying",
        "die, dies, died, dying",
        "stop, stopped, stopping",
        "add, adds, added, adding",
        "randomised, randomize",
        "behaviour, behaviors",
        "match_index, matchIndex",
        "two, 2, ２, 两",
        "nodes, servers, machines, 节点, 服务器",
        "K8s, Kubernetes",
    ] {
        let stems: Vec<String> = forms.split(',').map(stem_of).collect();
        assert!(stems.iter().all(|stem| *stem == stems[0]), "{stems:?}");
    }
}

#[test]
fn different_words_have_different_stems() {
    for (one, other) in [
        ("stall", "stale"),
        ("stats", "state"),
        ("fill", "file"),
        ("major", "majority"),
        ("following", "followers"),
    ] {
        assert_ne!(stem_of(one), stem_of(other));
    }
}

#[test]
fn a_bare_number_finds_no_lesson_and_no_figure() {
    use_chinese();
    let search = Search::default();
    let numbers = (0..20).map(|number| number.to_string());
    for query in numbers.chain(["8 nodes no leader".to_owned(), "12 servers".to_owned()]) {
        assert_eq!(rank(&search, &query, "figure-8"), None, "{query}");
        assert_eq!(rank(&search, &query, "figure-2"), None, "{query}");
        assert!(!results(&search, &query).iter().any(|hit| matches!(hit, Hit::Lesson { .. })), "{query}");
    }
    for query in ["figure 8", "Fig. 8", "figure8", "图8", "5.4.2"] {
        assert_eq!(rank(&search, query, "figure-8"), Some(0), "{query}");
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
        ("what if the current leader fails", "leader-crash"),
        ("how to choose election timeout", "timeouts"),
        ("lost quorum, how to recover?", "quorum-lost"),
        ("can I read from followers", "stale-reads"),
        ("randomized", "random-timers"),
        ("does a follower reset its election timer when it refuses a vote?", "timer-reset"),
        ("when should I reset the election timeout", "timer-reset"),
        ("restart timer after rejecting RequestVote", "timer-reset"),
        ("Multi-Raft", "multi-raft"),
        ("raft bootstrap cluster", "first-start"),
        ("how does raft work", "consensus"),
        ("electon timout tuning", "timeouts"),
        ("will my pods keep running if etcd is down", "kubernetes"),
        ("disaster recovery", "quorum-lost"),
        ("maximum cluster size", "more-servers"),
        ("leader election", "leader-election"),
        ("log replication", "log-replication"),
        ("nextIndex", "log-replication"),
        ("how do followers know an entry is committed", "commit-and-apply"),
        ("prevote", "returning-server"),
        ("etcd lost leader", "lost-leader"),
        ("lost leader", "lost-leader"),
        ("GC pause", "lost-leader"),
        ("Figure 2", "figure-2"),
        ("Figure 4", "figure-2"),
        ("6.5840", "figure-2"),
        ("6.824", "figure-2"),
    ] {
        assert_eq!(rank(&search, query, id), Some(0), "{query}");
    }
}

#[test]
fn fillers_ask_nothing_and_foreign_words_find_nothing() {
    let search = Search::default();
    for query in ["", " ?! ", "what is it", "wha", "🙂"] {
        assert_eq!(search.find(query), None, "{query}");
    }
    for query in ["xylophone", "香蕉", "bread", "how to bake bread"] {
        assert!(is_miss(&search, query), "{query}");
    }
}

#[test]
fn an_unknown_word_does_not_hide_what_the_others_find() {
    let search = Search::default();
    for (query, id) in [
        ("raft snapshot encryption", "far-behind"),
        ("kubernetes ingress", "kubernetes"),
        ("alarm clock", "clocks"),
    ] {
        assert!(rank(&search, query, id).is_some(), "{query}");
    }
}

#[test]
fn at_most_five_results_are_listed() {
    let search = Search::default();
    assert_eq!(results(&search, "leader").len(), 5);
    let with_all_log_messages: Vec<&str> = entries().map(|entry| entry.words.as_str()).collect();
    assert_eq!(results(&search, &with_all_log_messages.join(" ")).len(), 5);
}

#[test]
fn each_question_of_break_it_is_found_below_the_answers_in_both_languages() {
    let rules = || groups().into_iter().flat_map(|group| group.items);
    let english = rules();
    use_chinese();
    let search = Search::default();
    for rule in english.chain(rules()) {
        let hits = results(&search, rule.question);
        assert!(
            hits.contains(&Hit::Rule { name: rule.name, question: translate(rule.question) }),
            "{}",
            rule.question
        );
        let mut from_first_rule = hits.iter().skip_while(|hit| !matches!(hit, Hit::Rule { .. }));
        assert!(!from_first_rule.any(|hit| matches!(hit, Hit::Question { .. })), "{}", rule.question);
    }
}

#[test]
fn an_unfinished_word_is_not_a_miss() {
    let search = Search::default();
    for Entry { ask, .. } in entries() {
        for (end, _) in ask.char_indices() {
            assert!(!is_miss(&search, &ask[..end]), "{}", &ask[..end]);
        }
    }
    assert!(is_miss(&search, "byz "), "a space finishes a word");
}

#[test]
fn asking_what_a_term_is_finds_its_definition_first() {
    let search = Search::default();
    for term in GLOSSARY {
        let query = format!("what is a {}", glossary::name(term));
        let hits = results(&search, &query);
        assert!(hits.first() == Some(&Hit::Term(term)), "{query}");
    }
}

#[test]
fn a_lesson_is_found_by_its_number_and_by_its_title() {
    let search = Search::default();
    for (number, (_, lesson)) in Syllabus::default().lessons().iter().enumerate() {
        let hit = Hit::Lesson { number, title: lesson.title.clone() };
        assert_eq!(results(&search, &format!("lesson {number}")).first(), Some(&hit));
        assert!(results(&search, &lesson.title).contains(&hit), "{}", lesson.title);
    }
}

#[test]
fn a_log_line_is_found_by_its_message_whatever_stands_around_it() {
    let search = Search::default();
    let in_formats = |message: &str| {
        [
            message.to_owned(),
            format!("2024-03-01 10:11:12.345678 W | raft: {message}"),
            json!({ "level": "warn", "ts": "2024-03-01T10:11:12Z", "caller": "zap_raft.go:85", "msg": message }).to_string(),
        ]
    };
    for (message, id) in [
        ("8e9e05c52164694d stepped down to follower since quorum is not active", "one-way-link"),
        ("b71f75320dc06a6c is starting a new election at term 812", "endless-elections"),
        ("raft.node: 91bc3c398fb3c146 elected leader fd422379fda50e48 at term 9", "leader-crash"),
        ("raft.node: 91bc3c398fb3c146 lost leader fd422379fda50e48 at term 9", "lost-leader"),
        ("tocommit(4512) is out of range [lastIndex(0)]", "wiped-disk"),
        ("slow fdatasync", "slow-disk"),
    ] {
        for line in in_formats(message) {
            assert_eq!(rank(&search, &line, id), Some(0), "{line}");
        }
    }
    for line in in_formats("mvcc: database space exceeded") {
        assert!(search.questions_quoted_in(&line).is_empty(), "{line}");
    }
}

#[test]
fn no_comma_cuts_a_log_message_in_two() {
    for phrase in entries().flat_map(|entry| entry.words.split(", ")) {
        assert_eq!(phrase.starts_with('“'), phrase.ends_with('”'), "{phrase}");
    }
}

#[test]
fn chinese_queries_are_ranked_by_the_same_rule() {
    use_chinese();
    let search = Search::default();
    for entry in entries() {
        assert_eq!(rank(&search, translate(&entry.ask), &entry.id), Some(0), "{}", entry.id);
    }
    for (query, id) in [
        ("主节点挂了怎么办", "leader-crash"),
        ("leader频繁切换", "endless-elections"),
        ("拜占", "lying-servers"),
        ("什么时候重置选举计时器", "timer-reset"),
    ] {
        assert_eq!(rank(&search, query, id), Some(0), "{query}");
    }
    assert_matches!(results(&search, "什么是任期")[0], Hit::Term(term) if term.id == "term");
    assert_matches!(results(&search, "第3课")[0], Hit::Lesson { number: 3, .. });
    assert!(is_miss(&search, "香蕉"));
}

#[test]
fn a_translation_is_searched_by_characters_and_english_still_works() {
    let entry = entries().find(|entry| entry.id == "lying-servers").expect("an id never changes");
    let messages = json!({ &entry.ask: ["服务器说谎怎么办？"], &entry.words: ["拜占庭，恶意"] });
    let catalogue = json!({ "plurals": vec![0; 200], "messages": messages });
    set_catalogue(Some(Catalogue::read(&catalogue.to_string()).expect("a catalogue")));
    let search = Search::default();
    for query in ["拜占庭", "谎", "Raft能容忍恶意节点吗？", "byzantine"] {
        assert_eq!(rank(&search, query, &entry.id), Some(0), "{query}");
    }
}
