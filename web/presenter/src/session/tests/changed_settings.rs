//! *Start again with these* keeps no slot and no name that does not fit the new run.

use super::fake_browser::Tab;
use super::*;
use crate::msg::{ByHandMsg, PageMode, TypedSettings};
use crate::text::settings::SETTINGS;

fn change(tab: &mut Tab, edit: impl Fn(&mut TypedSettings)) {
    let mut typed = tab.session.settings.typed.clone();
    edit(&mut typed);
    tab.send(Msg::ApplySettings(typed));
    assert_eq!(tab.session.settings.error, "");
}

fn switch_pre_vote_on(typed: &mut TypedSettings) {
    let position = SETTINGS.iter().position(|setting| setting.path == "config.pre_vote").expect("a setting");
    typed.values[position] = "true".to_owned();
}

#[test]
fn teach_by_hand_works_after_settings_that_allow_no_moves() {
    for reloads in [false, true] {
        let mut tab = Tab::at("#view=play");
        tab.send(ByHandMsg::Begin);
        tab.send(Msg::SwitchMode(PageMode::Laboratory));
        change(&mut tab, switch_pre_vote_on);
        assert!(!tab.session.run().is_by_hand());
        if reloads {
            tab.reload();
        }
        tab.send(Msg::SwitchMode(PageMode::Play));
        tab.send(ByHandMsg::Begin);
        assert!(tab.session.run().is_by_hand());
    }
}

#[test]
fn a_name_that_the_settings_make_false_is_dropped() {
    const NEUTRAL: &str = "A run with other settings";
    let three: fn(&mut TypedSettings) = |typed| typed.values[0] = "3".to_owned();
    let all_rules: fn(&mut TypedSettings) = |typed| typed.without.clear();
    for (link, edit, name) in [
        ("#break=log-up-to-date", all_rules, NEUTRAL),
        ("#s=without_commit_only_current_term", all_rules, NEUTRAL),
        ("#s=default", three, NEUTRAL),
        ("#s=default", switch_pre_vote_on, "Five nodes and a client"),
        ("#view=play", three, "Servers keep the same data, changed"),
        ("#view=play", switch_pre_vote_on, "Five servers keep the same data, changed"),
    ] {
        let mut tab = Tab::at(link);
        change(&mut tab, edit);
        tab.reload();
        assert_eq!(tab.session.run_name(), name, "{link}");
    }
}
