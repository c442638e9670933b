//! What the session says, and what it makes, in another language.

use serde_json::json;

use crate::i18n::{Catalogue, set_catalogue};
use crate::msg::{FileFormat, Msg};
use crate::panels::timeline::view::timeline;
use crate::session::PageSession;

fn use_german() {
    let messages = json!({
        "The link cannot be opened. Here is the first scenario instead.": ["Der Link ist falsch."],
        "{name} cannot be opened. The run goes on as it was.": ["{name} ist falsch."],
        "first run": ["erster Lauf"],
        "the leader": ["der Anführer"],
        "a candidate": ["ein Kandidat"],
    });
    set_catalogue(Catalogue::read(&json!({"plurals": [], "messages": messages}).to_string()));
}

fn after(msg: Msg) -> PageSession {
    let mut session = PageSession::new(1.0);
    session.update(msg);
    session
}

#[test]
fn a_refusal_is_translated_and_its_details_are_marked_as_english() {
    use_german();
    let file = Msg::OpenFile { name: "a.json".to_owned(), text: r#"{"until_ms":"#.to_owned() };
    for (msg, title, translated_lines) in
        [(Msg::OpenLink("#s=1.x".to_owned()), "Der Link ist falsch.", 0), (file, "a.json ist falsch.", 1)]
    {
        let notice = after(msg).notice().clone();
        assert_eq!(notice.title, title);
        assert!(!notice.english.is_empty(), "{notice:?}");
        assert_eq!(notice.lines[translated_lines..], notice.english);
    }
}

#[test]
fn scripts_find_a_branch_by_its_english_name() {
    use_german();
    let branch = timeline(&PageSession::new(1.0)).branches.remove(0);
    assert_eq!([branch.name, branch.label], ["first run", "erster Lauf"]);
}

#[test]
fn a_saved_file_is_the_same_in_every_language() {
    let saved = || {
        let mut session = after(Msg::OpenLink("#s=initial_election&t=1000000".to_owned()));
        session.saved_file(FileFormat::ShiViz)
    };
    let english = saved();
    assert!(english.text.contains("a candidate") || english.text.contains("the leader"), "{}", english.text);
    use_german();
    assert_eq!(saved(), english);
}
