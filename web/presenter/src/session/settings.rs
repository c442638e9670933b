//! The form with the settings of a run, and the scenario that it produces.

use mini_raft_course::attempt::Action;
use mini_raft_course::moves::by_hand;
use mini_raft_course::parts::Part;
use mini_raft_course::typed_logs::TypedNames;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Command, Initial, Target};
use mini_raft_sim::scenario::{Mistake, Mistakes, Scenario, Step, limits};

use super::course::Course;
use super::player::Player;
use super::run::ActiveRun;
use super::{PageSession, moves_forward};
use crate::msg::{CourseMsg, Msg, TypedSettings};
use crate::text::settings::{ELECTION_TIMEOUT_MAX_POSITION, HEARTBEAT_POSITION, SETTINGS};
use crate::{stored_english, text, tr};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SettingsView {
    pub typed: TypedSettings,
    /// The error message of each setting, or an empty text.
    pub field_errors: Vec<String>,
    /// The error message that belongs to no setting of the form, or an empty text.
    pub error: String,
    /// Whether the settings would work without the scenario's steps and given logs.
    pub works_without_script: bool,
}

impl SettingsView {
    /// Tells a student what is wrong with the end of the election timeout at this position. Empty if nothing is.
    pub fn timeout_error(&self, position: usize) -> String {
        const HOUR_MS: f64 = 3_600_000.0;
        if self.field_errors.get(position).is_none_or(String::is_empty) {
            return String::new();
        }
        let number = |position: usize| {
            let typed = with_decimal_point(self.typed.values.get(position)?);
            serde_json::from_str::<serde_json::Value>(&typed).ok()?.as_f64()
        };
        let heartbeat = number(HEARTBEAT_POSITION).unwrap_or_default();
        let longest = number(ELECTION_TIMEOUT_MAX_POSITION).unwrap_or(HOUR_MS);
        match number(position) {
            None => tr!("Type only digits, such as 1500."),
            Some(ms) if ms > HOUR_MS => tr!("That is more than an hour. Make it shorter."),
            Some(ms) if ms > longest && ms > heartbeat => {
                tr!("The first number must not be greater than the second.")
            }
            Some(_) => tr!("Make it longer: a timer must outlast the time between two heartbeats."),
        }
    }

    /// Restarts the scenario with the typed settings. If they are invalid, the form keeps them, with their errors.
    pub(super) fn apply(&mut self, typed: TypedSettings, player: &mut Player, course: &mut Course) {
        if player.run.is_recording() {
            player.notices.refuse(text::record::READ_ONLY.get());
            return;
        }
        let mut scenario = player.run.scenario.clone();
        scenario.setup.seed = player.run.seed;
        // These steps may name a server that the new settings lack. `keep_network` puts the others back.
        scenario.steps.retain(|step| !sets_up_network(step));
        if typed.drops_script {
            scenario = without_script(&scenario);
        }
        let mut scenario = match with_settings(&scenario, typed.clone()) {
            Ok(scenario) => scenario,
            Err(refused) => {
                let works_without_script = with_settings(&without_script(&scenario), typed).is_ok();
                *self = SettingsView { works_without_script, ..refused };
                // The form takes these settings back, and its usual button must keep the steps.
                self.typed.drops_script = false;
                return;
            }
        };
        if !course.begin_task_with(&scenario.setup, player) {
            keep_network(&player.run, &mut scenario);
            player.restart_as(scenario);
        }
    }
}

impl PageSession {
    /// If this message lets a task go on whose fields show other timers than its run has, first begins the task with
    /// those. Returns true if they are invalid, so that the message must not go on.
    pub(super) fn use_typed_timers(&mut self, msg: &Msg) -> bool {
        let Some(typed) = &self.typed_timers else { return false };
        let Some(open) = self.course.lesson_of(self.run()) else { return false };
        let has_fields = self
            .course
            .parts()
            .is_some_and(|parts| parts.has(Part::TimerSettings) && !parts.has(Part::Laboratory));
        let goes_on = moves_forward(msg) || *msg == Msg::Course(CourseMsg::Proceed);
        let waits_to_play =
            !self.player.is_playing() && open.attempt.action(self.run().present()) == Action::Play;
        if !has_fields || !goes_on || !waits_to_play {
            return false;
        }
        let in_use = settings_view(&self.run().scenario);
        if *typed == in_use.typed {
            // The student may have corrected an error.
            self.settings = in_use;
            return false;
        }
        let old_run = self.run().id();
        self.route(Msg::ApplySettings(typed.clone()));
        self.propagate();
        self.run().id() == old_run
    }
}

/// Returns a scenario with only the settings and the clients of this one.
fn without_script(original: &Scenario) -> Scenario {
    let mut scenario = original.clone();
    scenario.steps.clear();
    scenario.setup.initial = Initial::default();
    mark_as_changed(&mut scenario, original);
    scenario
}

fn sets_up_network(step: &Step) -> bool {
    step.at == Micros::ZERO && matches!(step.command, Command::Network { .. })
}

/// Lets a scenario begin with the network with which this run has begun, and with the user's changes of its settings.
fn keep_network(run: &ActiveRun, scenario: &mut Scenario) {
    let nodes = scenario.setup.nodes;
    let is_missing = |end: &Option<Target>| matches!(end, Some(Target::Node(id)) if id.0 >= nodes);
    let original = &run.scenario;
    let mut kept: Vec<Step> = Vec::new();
    for (at, command) in run.timeline().journal().iter().take_while(|(at, _)| *at <= run.now()) {
        let Command::Network { from, to, .. } = command else { continue };
        let step = Step { at: *at, command: command.clone() };
        // A lecture needs its own network for its moves.
        let is_users_setting = !run.began_by_hand && !original.steps.contains(&step);
        if (is_users_setting || sets_up_network(&step)) && !is_missing(from) && !is_missing(to) {
            kept.push(Step { at: Micros::ZERO, ..step });
        }
    }
    if kept.iter().eq(original.steps.iter().filter(|step| sets_up_network(step))) {
        scenario.steps.clone_from(&original.steps);
    } else {
        scenario.steps.splice(..0, kept);
        mark_as_changed(scenario, original);
    }
}

/// Removes from a scenario what holds only with the settings of the original.
fn mark_as_changed(scenario: &mut Scenario, original: &Scenario) {
    scenario.expect.clear();
    // Without a rule, a run by hand stays one.
    scenario.key_moments = by_hand::fixed_key_moments(scenario);
    let name = stored_english::changed_name(original, &scenario.setup);
    let old_name = if name.strip_prefix(&original.name).is_some_and(|added| !added.is_empty()) {
        &*original.name
    } else {
        ""
    };
    let about = format!("{}, with other settings than its own.", text::scenario(old_name));
    scenario.about = TypedNames::of(original).after(&about);
    if name.chars().count() <= limits::LABEL_CHARS {
        scenario.name = name;
    }
}

/// Returns the form with the settings of a scenario.
pub(super) fn settings_view(scenario: &Scenario) -> SettingsView {
    let values = scenario.values_at(SETTINGS.iter().map(|setting| setting.path));
    let without = scenario.setup.without.iter().map(|rule| rule.name().to_owned()).collect();
    form_with(TypedSettings { values, without, drops_script: false })
}

fn form_with(typed: TypedSettings) -> SettingsView {
    SettingsView { typed, field_errors: vec![String::new(); SETTINGS.len()], ..SettingsView::default() }
}

/// Returns the scenario with the typed settings, or the form with an error message for each wrong one.
pub(super) fn with_settings(scenario: &Scenario, typed: TypedSettings) -> Result<Scenario, SettingsView> {
    let paths = SETTINGS.iter().map(|setting| setting.path);
    let values: Vec<String> = typed.values.iter().map(|value| with_decimal_point(value)).collect();
    // What the scenario expects holds only with its own settings, so it must not stand in the way of others.
    let unchecked = Scenario { expect: Vec::new(), ..scenario.clone() };
    match unchecked.with_values(paths.zip(values.iter().map(String::as_str))) {
        Ok(mut other) => {
            other.setup.without = typed.without.iter().filter_map(|name| name.parse().ok()).collect();
            if other.setup == scenario.setup {
                other.expect.clone_from(&scenario.expect);
            } else {
                mark_as_changed(&mut other, scenario);
            }
            Ok(other)
        }
        Err(mistakes) => Err(form_with_errors(scenario, typed, mistakes)),
    }
}

/// Replaces a decimal comma, as in `12,5`. Other texts stay, so that an error quotes them. So does `1,500`, whose comma
/// may separate thousands.
fn with_decimal_point(typed: &str) -> String {
    let Some((whole, fraction)) = typed.trim().split_once(',') else { return typed.to_owned() };
    let is_number = |digits: &str| !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    let may_be_thousands = fraction.len() == 3 && whole != "0";
    if is_number(whole) && is_number(fraction) && !may_be_thousands {
        format!("{whole}.{fraction}")
    } else {
        typed.to_owned()
    }
}

/// Returns the form with each mistake beside its field. The first that belongs to no field becomes the general error.
fn form_with_errors(scenario: &Scenario, typed: TypedSettings, mistakes: Mistakes) -> SettingsView {
    let nodes = typed.values.first().and_then(|nodes| nodes.trim().parse().ok()).unwrap_or(u32::MAX);
    let mut view = form_with(typed);
    for mistake in mistakes.0 {
        // A mistake that concerns both ends of a range is shown at the first one.
        let field = SETTINGS.iter().position(|setting| setting.path.starts_with(&mistake.location));
        if let Some(field) = field
            && !mistake.location.is_empty()
        {
            view.field_errors[field] = text::labels::full_stop(&text::capital(mistake.problem));
        } else if view.error.is_empty() {
            view.error = conflict(scenario, &mistake, nodes);
        }
    }
    view
}

/// Says which part of a scenario does not work with the settings, which have this many nodes.
fn conflict(scenario: &Scenario, mistake: &Mistake, nodes: u32) -> String {
    let Mistake { location, problem, .. } = mistake;
    if location.starts_with("initial") {
        return "The scenario begins with given logs, which do not fit these settings.".to_owned();
    }
    let position =
        location.strip_prefix("steps[").and_then(|rest| rest.split_once(']')?.0.parse::<usize>().ok());
    let Some(step) = position.and_then(|position| scenario.steps.get(position)) else {
        return format!("The scenario does not work with these settings: {problem}.");
    };
    let at = text::moment(step.at);
    let missing = step.command.targets().into_iter().find_map(|target| match target {
        Target::Node(id) if id.0 >= nodes => Some(id),
        _ => None,
    });
    match missing {
        Some(id) => format!("The scenario's step at {at} needs {id}, which this smaller cluster lacks."),
        None => format!("The scenario's step at {at} does not work with these settings: {problem}."),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::Rule;

    use super::*;
    use crate::msg::PlaybackMsg;
    use crate::session::tests::{play_until, session};
    use crate::text::settings::ELECTION_TIMEOUT_MIN_POSITION;

    #[test]
    fn a_decimal_comma_counts_as_a_point_unless_it_may_separate_thousands() {
        let with_least_timeout = |text: &str| {
            let mut typed = settings_view(&scenario()).typed;
            typed.values[ELECTION_TIMEOUT_MIN_POSITION] = text.to_owned();
            with_settings(&scenario(), typed).ok().map(|scenario| scenario.setup)
        };
        assert!(with_least_timeout("162.5").is_some());
        assert_eq!(with_least_timeout(" 162,5"), with_least_timeout("162.5"));
        assert_eq!(with_least_timeout("162,500"), None);
    }

    fn scenario() -> Scenario {
        let text = r#"{"version":1,"name":"mine","nodes":5,"until_ms":9,
            "steps":[{"at_ms":1,"do":"crash","node":"node-4"}],"expect":[{"leader":false}]}"#;
        Scenario::from_json(text).expect("it is right")
    }

    fn typed(path: &str, value: &str) -> Result<Scenario, SettingsView> {
        let mut typed = settings_view(&scenario()).typed;
        let field = SETTINGS.iter().position(|setting| setting.path == path).expect("a setting");
        value.clone_into(&mut typed.values[field]);
        with_settings(&scenario(), typed)
    }

    /// Servers that are far apart need longer timers, and only a new run can have them.
    #[test]
    fn longer_timers_solve_the_task_with_slow_messages() {
        let mut session = session();
        session.update(Msg::OpenLink("#lesson=4.6".to_owned()));
        let parts = session.course.parts().expect("a lesson is open");
        assert!(parts.has(Part::TimerSettings) && !parts.has(Part::Laboratory));
        let mut typed = session.settings.typed.clone();
        typed.values[ELECTION_TIMEOUT_MIN_POSITION].push('0');
        typed.values[ELECTION_TIMEOUT_MAX_POSITION].push('0');
        session.update(Msg::ApplySettings(typed));
        session.update(PlaybackMsg::Play);
        play_until(&mut session, "it is solved", |session| session.progress().solved == [1]);
        session.update(Msg::OpenLink("#lesson=5".to_owned()));
        assert!(session.course.parts().is_some_and(|parts| !parts.has(Part::TimerSettings)));
    }

    fn type_timeout(session: &mut PageSession, shortest: &str, longest: &str) {
        let mut typed = session.settings.typed.clone();
        shortest.clone_into(&mut typed.values[ELECTION_TIMEOUT_MIN_POSITION]);
        longest.clone_into(&mut typed.values[ELECTION_TIMEOUT_MAX_POSITION]);
        session.update(Msg::TypeTimers(typed));
    }

    #[test]
    fn a_task_plays_with_the_timeout_that_its_fields_show() {
        for play in [Msg::from(CourseMsg::Proceed), PlaybackMsg::TogglePlay.into()] {
            let mut session = session();
            session.update(Msg::OpenLink("#lesson=4.6".to_owned()));
            type_timeout(&mut session, "1500", "300");
            session.update(play.clone());
            assert!(!session.player.is_playing());
            assert_ne!(session.settings.field_errors[ELECTION_TIMEOUT_MIN_POSITION], "");

            type_timeout(&mut session, "1500", "3000");
            session.update(play.clone());
            let run = session.run().id();
            // The fields report the settings of the new run. A pause must not begin it again.
            type_timeout(&mut session, "1500", "3000");
            session.update(play.clone());
            session.update(play);
            assert_eq!((session.player.is_playing(), session.run().id()), (true, run));
            play_until(&mut session, "it is solved", |session| session.progress().solved == [1]);
        }
    }

    #[test]
    fn a_student_reads_in_plain_words_what_is_wrong_with_a_timeout() {
        let digits = "Type only digits, such as 1500.";
        let too_short = "Make it longer: a timer must outlast the time between two heartbeats.";
        for (shortest, longest, errors) in [
            ("1,500", "3,000", [digits, digits]),
            ("1500", "3 s", ["", digits]),
            ("", "3000", [digits, ""]),
            ("50", "100", [too_short, ""]),
            ("0", "-5", [too_short, too_short]),
            ("1500", "300", ["The first number must not be greater than the second.", ""]),
            ("1500", "3600001", ["", "That is more than an hour. Make it shorter."]),
        ] {
            let mut session = session();
            session.update(Msg::OpenLink("#lesson=4.6".to_owned()));
            type_timeout(&mut session, shortest, longest);
            session.update(CourseMsg::Proceed);
            let positions = [ELECTION_TIMEOUT_MIN_POSITION, ELECTION_TIMEOUT_MAX_POSITION];
            assert_eq!(positions.map(|position| session.settings.timeout_error(position)), errors);
            assert_eq!(session.settings.error, "");
        }
    }

    /// No step of a wrong attempt can type a timeout.
    #[test]
    fn only_a_timeout_that_elects_nobody_gets_a_remark() {
        for (shortest, longest, is_wrong) in
            [("250", "300", true), ("1000", "1000", true), ("1500", "3000", false)]
        {
            let mut session = session();
            session.update(Msg::OpenLink("#lesson=4.6".to_owned()));
            type_timeout(&mut session, shortest, longest);
            session.update(CourseMsg::Proceed);
            let attempt = &session.course.open().expect("it is open").attempt;
            let mut run = session.run().present().clone();
            let mut has_remark = false;
            while run.now() < Micros::from_millis(6_000) {
                run.step(&mut Vec::new());
                has_remark |= attempt.remark(&run).is_some();
            }
            assert_eq!(has_remark, is_wrong, "{shortest} to {longest}");
        }
    }

    #[test]
    fn every_setting_has_a_value_and_what_was_not_changed_stays() {
        let view = settings_view(&scenario());
        assert!(view.typed.values.iter().all(|value| !value.is_empty()), "{view:?}");
        assert_eq!(with_settings(&scenario(), view.typed), Ok(scenario()));
    }

    #[test]
    fn typed_settings_begin_a_new_run() {
        let other = typed("nodes", "7").expect("seven are allowed");
        assert_eq!((other.setup.nodes, other.name.as_str(), other.expect.len()), (7, "mine, changed", 0));
    }

    #[test]
    fn rules_are_left_out_and_kept_again() {
        let mut typed = settings_view(&scenario()).typed;
        typed.without.push(Rule::LogUpToDate.name().to_owned());
        let without = with_settings(&scenario(), typed).expect("it is a rule");
        assert_eq!(without.setup.without, [Rule::LogUpToDate]);
        let mut typed = settings_view(&without).typed;
        assert_eq!(typed.without.pop().as_deref(), Some("log-up-to-date"));
        let again = with_settings(&without, typed).expect("all are right");
        assert!(again.setup.without.is_empty() && again.setup == scenario().setup);
    }

    #[test]
    fn a_value_beyond_its_limits_is_refused_beside_its_field() {
        for (path, good, bad) in [
            ("nodes", ["5", "9"], ["0", "10"]),
            ("config.election_timeout_ms[0]", ["51", "300"], ["50", "301"]),
            ("config.election_timeout_ms[1]", ["150", "3600000"], ["149", "3600001"]),
            ("config.heartbeat_ms", ["1", "149"], ["0.9", "150"]),
            ("disk.sync_ms[0]", ["0", "2"], ["-1", "3"]),
            ("disk.sync_ms[1]", ["0.5", "3600000"], ["0.4", "3600001"]),
            ("config.max_entries_per_append", ["1", "10000"], ["0", "10001"]),
            ("config.max_inflight", ["0", "10000"], ["-1", "10001"]),
            ("config.snapshot_every", ["0", "1000"], ["-1", "x"]),
        ] {
            for value in good {
                assert!(typed(path, value).is_ok(), "{path} {value}");
            }
            for value in bad {
                let view = typed(path, value).expect_err(value);
                assert_eq!(view.error, "", "{path} {value}: it is said beside a field");
                assert_eq!(
                    view.field_errors.iter().filter(|field_error| !field_error.is_empty()).count(),
                    1,
                    "{view:?}"
                );
            }
        }
    }

    #[test]
    fn settings_that_make_a_step_invalid_are_refused() {
        let view = typed("nodes", "3").expect_err("a step crashes the fifth");
        assert_eq!(
            view.error,
            "The scenario's step at 0.001 s needs node-4, which this smaller cluster lacks."
        );
    }

    #[test]
    fn every_scenario_begins_with_three_nodes_or_offers_to_go_without_its_steps() {
        let mut refused = 0;
        for builtin in mini_raft_sim::scenario::library() {
            let mut session = session();
            session.update(Msg::OpenLink(format!("#s={}&view=laboratory", builtin.stem)));
            let mut typed = session.settings.typed.clone();
            "3".clone_into(&mut typed.values[0]);
            session.update(Msg::ApplySettings(typed.clone()));
            let error = &session.settings.error;
            if !error.is_empty() {
                refused += 1;
                assert!(!error.contains('[') && session.settings.works_without_script, "{error}");
                session.update(Msg::ApplySettings(TypedSettings { drops_script: true, ..typed }));
            }
            assert_eq!(
                (session.world().setup().nodes, &*session.settings.error),
                (3, ""),
                "{}",
                builtin.stem
            );
        }
        assert!(refused > 0);
    }
}
