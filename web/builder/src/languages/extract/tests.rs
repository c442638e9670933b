use rspolib::POEntry;

use super::{extract, lessons, message, order, page, rust, without_repeats};
use crate::languages::compile::key;
use crate::root;

fn keys(messages: &[POEntry]) -> Vec<String> {
    messages.iter().map(key).collect()
}

#[test]
fn marks_are_found_in_macros_but_not_in_tests_comments_or_definitions() {
    let source = r##"
        /// t!("documentation")
        macro_rules! t { ($words:literal) => { phrase!($words) }; }
        #[cfg(test)]
        mod checks { fn check() { t!("test"); } }
        #[cfg(test)]
        mod tests;
        fn show() {
            // t!("comment")
            view! { <a title=t!("view" => "Play")>{crate::tr!("{a} \
                \"leads\"\u{a0}", a = phrase!(r#"raw"#))}</a> };
            trn!("ballot" => "1 vote", "{count} votes", count);
            format!("plain {}", translatable!("core"));
        }"##;
    assert_eq!(
        keys(&rust::marks(source).unwrap()),
        ["view\u{4}Play", "{a} \"leads\"\u{a0}", "raw", "ballot\u{4}1 vote\0{count} votes", "core"]
    );
    assert!(rust::marks("\nt!(WORDS)").unwrap_err().to_string().starts_with("line 2: t! needs"));
}

#[test]
fn a_note_belongs_to_the_next_line_with_marks() {
    let source = "t!(\"a\");\n// Translators: little\n// room.\nlet b =\n[t!(\"b\"), t!(\"c\")];\nt!(\"d\");";
    let notes = Vec::from_iter(rust::marks(source).unwrap().into_iter().map(|message| message.comment));
    let note = Some("little room.".to_owned());
    assert_eq!(notes, [None, note.clone(), note, None]);
}

#[test]
fn a_repeated_message_has_all_its_notes_and_one_plural() {
    let noted = |note| message(None, "1 vote", note);
    let merged =
        without_repeats(vec![noted(None), noted(Some("a")), noted(Some("b")), noted(Some("a"))]).unwrap();
    assert_eq!(merged, [noted(Some("a\nb"))]);
    let plural = POEntry { msgid_plural: Some("votes".to_owned()), ..noted(None) };
    assert!(without_repeats(vec![noted(None), plural]).unwrap_err().to_string().contains("a context"));
}

#[test]
fn a_lesson_gives_its_prose_in_reading_order_and_no_data() {
    let lesson = r#"{
        "tasks": [{"hints": ["Hint"], "say": "Task", "when": {"event": {"why": "cut", "value": "Oslo"}},
            "wrong": [[{"value": "Rome"}], {"steps": [{"value": "Rome"}], "if": {"value": "Rome"}, "say": "Remark"}]}],
        "cards": [{"then": [{"say": "Second"}], "button": "Go", "say": "First", "about": ["node-0"]}],
        "title": "Title"
    }"#;
    assert_eq!(
        keys(&lessons::prose(lesson).unwrap()),
        ["Title", "First", "Go", "Second", "Task", "Hint", "Remark"]
    );
    let sheet =
        r#"{"title": "Sheet", "questions": [{"title": "Who?", "answer": {"choices": [{"say": "No."}]}}]}"#;
    assert_eq!(lessons::prose(sheet).unwrap()[2].msgctxt.as_deref(), Some("Who?"));
    let error = lessons::prose(r#"{"cards": [{"praise": "Well done"}]}"#).unwrap_err();
    assert!(error.to_string().contains("\"praise\""), "{error}");
}

#[test]
fn the_page_gives_its_title_and_its_marked_words() {
    let html = r#"<title>Raft</title><p translate="no">Name</p><p class="a" translate="yes">Loading</p>"#;
    assert_eq!(keys(&page::elements(html).unwrap()), ["Raft", "Loading"]);
    assert!(page::elements(r#"<p translate="yes">A <b>bold</b> word</p>"#).is_err());
    let script = r#"split("a"); show(t("Say \"hi\""), phrase("Later"));"#;
    assert_eq!(keys(&page::marks(script).unwrap()), ["Say \"hi\"", "Later"]);
}

#[test]
fn a_catalogue_begins_with_the_first_screen_and_says_where_one_may_stop() {
    let messages = extract(&root()).unwrap();
    assert_eq!(keys(&messages[3..23]), Vec::from_iter(order::FIRST_SCREEN.lines()), "update order.rs");
    let stop =
        messages.iter().position(|it| it.comment.as_ref().is_some_and(|it| it.contains(order::STOP_NOTE)));
    let (first, rest) = messages.split_at(stop.unwrap());
    assert!(first.len() < rest.len() / 2, "{} messages come first", first.len());
    let has = |part: &[POEntry], source| {
        part.iter().flat_map(|it| &it.occurrences).any(|(file, _)| file.contains(source))
    };
    for source in order::FIRST_SOURCES.split_whitespace() {
        assert!(has(first, source) && !has(rest, source), "{source}: update order.rs");
    }
}

#[test]
fn a_scenario_gives_its_name_and_the_titles_of_its_key_moments() {
    let scenario = r#"{"name": "Split", "about": "Long.", "moments": [{"title": "One"}, {"title": "Two"}]}"#;
    let found = super::scenario_words(scenario).unwrap();
    assert_eq!(
        Vec::from_iter(found.iter().map(|it| (it.msgctxt.as_deref(), &*it.msgid))),
        [(None, "Split"), (Some("key moment"), "One"), (Some("key moment"), "Two")]
    );
}

#[test]
fn a_common_question_gives_its_words_and_no_data() {
    let file = r#"{"headings": [{"title": "Title", "library": [["stem", "Line"]], "questions": [
        {"id": "a", "ask": "Why?", "words": "cause", "answer": "So.", "run": {"scenario": "stem", "story": [{"say": "First"}], "caption": "See"}}
    ]}]}"#;
    assert_eq!(
        keys(&super::faq_words(file).unwrap()),
        ["Title", "Why?", "cause", "So.", "key moment\u{4}First", "key moment\u{4}See"]
    );
}
