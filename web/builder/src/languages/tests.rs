use std::{env, fs, process};

use rspolib::POEntry;
use serde_json::{Value, json};

use super::catalogue::{Catalogue, read_all, tag_of};
use super::commands::progress;
use super::compile_all;
use super::merge::merge;
use super::plurals::Plurals;
use super::write::to_text;
use crate::files::{integrity, read};

const HEADER: &str = "msgid \"\"\nmsgstr \"\"\n\"Plural-Forms: nplurals=2; plural=(n != 1);\\n\"\n\n";
const VOTES: &str = "msgid \"{who}: 1 vote\"\nmsgid_plural \"{who}: {count} votes\"\n";

fn parse(messages: &str) -> anyhow::Result<Catalogue> {
    Catalogue::parse("de", format!("{HEADER}{messages}").as_bytes())
}

#[test]
fn plural_rules_are_evaluated_as_in_gettext() {
    let forms = |rule| {
        let table = Plurals::parse(rule).unwrap().table;
        [0, 1, 2, 5, 11, 21, 22, 100, 111].map(|number| table[number])
    };
    assert_eq!(forms("nplurals=1; plural=0;"), [0; 9]);
    assert_eq!(forms("nplurals=2; plural=n>1"), [0, 0, 1, 1, 1, 1, 1, 1, 1]);
    let russian = "nplurals=3; plural=(n%10==1 && n%100!=11 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);";
    assert_eq!(forms(russian), [2, 0, 1, 2, 2, 0, 1, 2, 2]);
    let arabic =
        "nplurals=6; plural=n==0 ? 0 : n==1 ? 1 : n==2 ? 2 : n%100>=3 && n%100<=10 ? 3 : n%100>=11 ? 4 : 5;";
    assert_eq!(forms(arabic), [0, 1, 2, 3, 4, 4, 4, 5, 4]);
    for wrong in
        ["", "nplurals=2;", "nplurals=1; plural=n!=1;", "nplurals=2; plural=(n;", "nplurals=2; plural=n%0"]
    {
        assert!(Plurals::parse(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn a_broken_catalogue_is_refused_with_the_reason() {
    for (messages, reason) in [
        ("msgid \"a {b}\"\nmsgstr \"a\"", "msgid \"a {b}\": \"a\" lacks {b}"),
        ("msgid \"a {b}\"\nmsgstr \"{b} {c}\"", "has {c}"),
        ("msgid \"a {b}\"\nmsgstr \"{b\"", "has {b,"),
        ("msgid \"**a**\"\nmsgstr \"**a\"", "without its partner"),
        ("msgid \"a\"\nmsgstr \"b\"\nmsgid \"a\"\nmsgstr \"c\"", "twice"),
        ("msgid \"a\"\nmsgstr \"b \"c\" d\"", "line 6"),
        ("msgid \"a\"\nmsgstr “b”", "line 6"),
        ("msgid \"a\"\nmsgstr \"b\"\nc", "line 7"),
        ("msgid \"a\"\nmsgstr \"b\"\nmsgstr \"c\"", "out of place"),
        ("msgid \"a\"", "msgstr"),
        (&format!("{VOTES}msgstr[0] \"{{who}}\""), "give it 2"),
        (&format!("{VOTES}msgstr[0] \"{{who}}\"\nmsgstr[1] \"票"), "line 8"),
        (&format!("{VOTES}msgstr[0] \"{{who}}\"\nmsgstr[1] \"{{who}}\""), "lacks {count}"),
        (&format!("{VOTES}msgstr[0] \"eine\"\nmsgstr[1] \"{{who}} {{count}}\""), "lacks {who}"),
    ] {
        let error = format!("{:#}", parse(messages).err().expect(messages));
        assert!(error.contains(reason), "{messages}: {error}");
    }
    assert!(Catalogue::parse("de", b"# \xe4").err().unwrap().to_string().contains("UTF-8"));
    assert!(Catalogue::parse("de", b"").err().unwrap().to_string().contains("Plural-Forms"));
}

#[test]
fn a_file_is_named_by_a_tag() {
    for tag in ["de", "fil", "pt-BR", "zh-Hans", "es-419", "zh-Hant-TW"] {
        assert!(tag_of(tag).is_ok(), "{tag}");
    }
    for tag in ["", "en", "pt_br", "zh-hans", "German", "../de"] {
        assert!(tag_of(tag).is_err(), "{tag}");
    }
}

#[test]
fn a_file_as_editors_save_it_compiles_without_its_unfinished_messages() {
    let text = format!(
        r#"# A comment.
#, fuzzy
{HEADER}msgctxt "language"
msgid "English"
msgstr "</script>"

#: a.rs
msgid ""
"Two "
"lines"
msgstr ""
"Zwei "
"\"Zeilen\" "

{VOTES}msgstr[0] "{{who}}: eine"
msgstr[1] "{{who}}: {{count}}"

#, fuzzy
#| msgid ""
#| "Older"
msgid "Fuzzy"
msgstr "{{wrong}}"

msgid "Empty"
msgstr ""

#~| msgid "Oldest"
#~ msgid "Gone"
#~ msgstr "Weg"
"#
    );
    let root = env::temp_dir().join(format!("mini-raft-languages-{}", process::id()));
    fs::create_dir_all(root.join("po")).unwrap();
    fs::write(root.join("po/de.po"), format!("\u{feff}{}", text.replace('\n', "\r\n"))).unwrap();
    fs::write(root.join("po/de.mo"), [0xde]).unwrap();
    let list = compile_all(&root, &root).unwrap();
    assert!(!list.contains('<'), "{list}");

    let language = &serde_json::from_str::<Value>(&list).unwrap()[0];
    assert_eq!([&language["tag"], &language["name"], &language["remark"]], ["de", "</script>", ""]);
    let compiled = read(&root.join(language["url"].as_str().unwrap())).unwrap();
    assert_eq!(language["hash"], integrity(&compiled));
    let compiled: Value = serde_json::from_str(&compiled).unwrap();
    assert_eq!(compiled["plurals"], json!(Vec::from_iter((0..200).map(|number| u8::from(number != 1)))));
    let expected = json!({
        "language\u{4}English": ["</script>"],
        "Two lines": ["Zwei \"Zeilen\" "],
        "{who}: 1 vote\0{who}: {count} votes": ["{who}: eine", "{who}: {count}"],
    });
    assert_eq!(compiled["messages"], expected);
    fs::remove_dir_all(root).unwrap();
}

#[test]
fn an_update_loses_no_translation_and_shows_no_stale_one() {
    let before = r#"#~ msgid "Back"
#~ msgstr "Zurück"

# Mine.
#. An old note.
#, no-wrap
msgid ", "
msgstr "\\, \n "

msgid "Yes it leads"
msgstr "Ja"

msgid "Gone"
msgstr "Weg"

msgid "Never translated"
msgstr ""
"#;
    let after = r#"# Mine.
#, no-wrap
msgid ", "
msgstr ""
"\\, \n"
" "

#, fuzzy
#| msgid "Yes it leads"
msgid "Yes, it leads."
msgstr "Ja"

msgid "Back"
msgstr "Zurück"

#. A note.
#: a.rs
#, python-brace-format
msgid "1 vote"
msgid_plural "{count} votes"
msgstr[0] ""
msgstr[1] ""

#~ msgid "Gone"
#~ msgstr "Weg"
"#;
    let mut messages = [", ", "Yes, it leads.", "Back", "1 vote"].map(POEntry::from);
    messages[3].msgid_plural = Some("{count} votes".to_owned());
    messages[3].comment = Some("A note.".to_owned());
    messages[3].occurrences = vec![("a.rs".to_owned(), String::new())];
    for text in [before, after] {
        let mut catalogue = parse(text).unwrap();
        catalogue.file.entries = merge(&messages, catalogue.file.entries, 2);
        assert_eq!(to_text(&catalogue.file), format!("{HEADER}{after}"));
        assert_eq!(progress(&catalogue, &messages), "po/de.po: 2 translated, 1 fuzzy, 1 missing");
    }
}

#[test]
fn a_changed_word_leaves_the_translation_and_its_comment_with_the_most_similar_message() {
    let mut catalogue = parse("# Mine.\nmsgid \"The leader sends a copy.\"\nmsgstr \"Kopie\"\n").unwrap();
    let messages = ["The leader sends a vote now.", "The leader mails a copy.", "Pause"].map(POEntry::from);
    catalogue.file.entries = merge(&messages, catalogue.file.entries, 2);
    let after = r#"msgid "The leader sends a vote now."
msgstr ""

# Mine.
#, fuzzy
#| msgid "The leader sends a copy."
msgid "The leader mails a copy."
msgstr "Kopie"

msgid "Pause"
msgstr ""
"#;
    assert_eq!(to_text(&catalogue.file), format!("{HEADER}{after}"));
}

#[test]
fn a_plural_with_an_empty_form_is_reported() {
    let warnings = |first| {
        Vec::from_iter(parse(&format!("{VOTES}msgstr[0] \"{first}\"\nmsgstr[1] \"\"")).unwrap().warnings())
    };
    assert!(warnings("").is_empty());
    assert!(warnings("{who}: eine")[0].ends_with("fill in msgstr[1], the form for 0, 2, 3 and more"));
}

#[test]
fn a_french_singular_needs_its_number_because_it_also_serves_zero() {
    let text =
        format!("{HEADER}{VOTES}msgstr[0] \"{{who}} : 1 voix\"\nmsgstr[1] \"{{who}} : {{count}} voix\"");
    let error = Catalogue::parse("fr", text.replace("!=", ">").as_bytes()).err().unwrap().to_string();
    assert!(error.ends_with("uses this form for both 0 and 1"), "{error}");
}

#[test]
fn a_file_may_have_the_name_that_gettext_gives_it_but_no_twin() {
    let root = env::temp_dir().join(format!("mini-raft-twins-{}", process::id()));
    fs::create_dir_all(root.join("po")).unwrap();
    fs::write(root.join("po/pt_BR.po"), HEADER).unwrap();
    assert_eq!(read_all(&root).unwrap()[0].tag, "pt-BR");
    assert!(super::add(&root, "pt-BR").unwrap_err().to_string().starts_with("po/pt_BR.po exists"));
    fs::write(root.join("po/pt-BR.po"), HEADER).unwrap();
    assert!(read_all(&root).err().unwrap().to_string().contains("the same language"));
    fs::remove_dir_all(root).unwrap();
}
