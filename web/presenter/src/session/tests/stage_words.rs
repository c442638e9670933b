//! The stage and the lecture by hand in another language.

use serde_json::json;

use crate::i18n::{Catalogue, set_catalogue};
use crate::model::{PageView, SPEED_DEFAULT};
use crate::msg::{ByHandMsg, ClusterMsg};
use crate::panels::by_hand::view::by_hand_view;
use crate::panels::stage::menu_layout::item_size;
use crate::session::{PageSession, run_name};

fn play() -> PageSession {
    PageSession::in_view(PageView::Play, SPEED_DEFAULT)
}

fn translate(english: &str, translation: &str) {
    let catalogue = json!({ "plurals": [], "messages": { english: [translation] } });
    set_catalogue(Catalogue::read(&catalogue.to_string()));
}

#[test]
fn a_refused_move_follows_a_change_of_language() {
    let mut session = play();
    session.update(ByHandMsg::Begin);
    session.update(ClusterMsg::Pause(0));
    translate(&by_hand_view(&session).caption, "不行。");
    assert!(session.refused_move().is_some());
    assert_eq!(by_hand_view(&session).caption, "不行。");
}

#[test]
fn a_built_in_run_is_translated_only_where_its_name_is_shown() {
    let mut session = play();
    for name in ["Five servers keep the same data", "By hand"] {
        translate(name, "示例");
        assert_eq!((&*run_name(session.run()), &*session.run().to_scenario().name), ("示例", name));
        session.update(ByHandMsg::Begin);
    }
    translate("Next", "下一步");
    session.player.run.scenario.name = "Next".to_owned();
    assert_eq!(run_name(session.run()), "Next");
}

#[test]
fn a_menu_grows_with_its_words() {
    let session = play();
    let width = || item_size(&session.menu_of(0).expect("a server").items, true).0;
    assert_eq!(width(), item_size(&[], true).0);
    translate("switch it off", &"关".repeat(20));
    assert!(width() > 20.0 * 12.0);
}
