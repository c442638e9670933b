//! Views that several panels use, so that the page computes them only once.

use leptos::prelude::*;
use mini_raft_course::faq::Entry;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_presenter::cluster_view::nodes::StageView;
use mini_raft_presenter::graphics::plane::Rectangle;
use mini_raft_presenter::history::causes::{CausesView, causes_view};
use mini_raft_presenter::i18n::translate;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::by_hand::view::{ByHandView, by_hand_view};
use mini_raft_presenter::panels::caption::narrator::Narrator;
use mini_raft_presenter::panels::logs::subject::{are_disks_the_subject, are_logs_the_subject};
use mini_raft_presenter::panels::stage::scene::{Scene, hides_data, scene, tick};
use mini_raft_presenter::panels::state_machines::keys::has_table;
use mini_raft_presenter::panels::timeline::view::{TimelineView, timeline};
use mini_raft_presenter::panels::what_if::view::{Overlays, WhatIfView, what_if_view};
use mini_raft_presenter::session::{Feature, Highlight, Leads, PageSession, Screen};
use mini_raft_presenter::text::{Names, scenario_name};

use super::{Preferences, Refresh, RunHandle, UnsentAnswer, deduplicated};

#[derive(Clone, Copy)]
pub struct SharedViews {
    /// The current scenario, and the names of all scenarios.
    pub scenario: Memo<ScenarioView>,
    /// The nodes and the links on the stage.
    pub stage: Memo<StageView>,
    /// What the stage and the note say.
    pub scene: Signal<Scene>,
    /// Whether a finger on the stage draws the line of a partition.
    pub is_drawing: RwSignal<bool>,
    /// Whether a pointer holds the timeline. Work that can wait is left for its release.
    pub is_timeline_dragged: RwSignal<bool>,
    /// The areas of the stage that have words, for the animation.
    pub stage_words: StoredValue<Vec<Rectangle>>,
    /// Whether what the latest update of the views changes is shown by motion.
    pub animates_changes: RwSignal<bool>,
    /// The memory of the caption. The frame loop asks it how fast the run may play.
    pub narrator: StoredValue<Narrator, LocalStorage>,
    pub names: Memo<Names>,
    /// The moves of a run by hand.
    pub by_hand: Memo<ByHandView>,
    /// The causes of the selected event; in a message log, the proof of the finding.
    pub causes: Signal<CausesView>,
    /// The "what if" overlays that the page shows: the chosen ones, where it has their switches and asks no question.
    pub overlays: Memo<Overlays>,
    /// The content of the "what if" overlays.
    pub what_if: Signal<WhatIfView>,
    /// Whether a lesson has asked a question. Until the answer, the page explains nothing.
    pub has_open_question: Memo<bool>,
    /// What the student has marked so far in answer to it.
    pub answer: UnsentAnswer,
    /// What the page shows, and who narrates.
    pub screen: Memo<Screen>,
    /// The parts of `screen`. They change less often, and have many readers.
    pub parts: Memo<Parts>,
    /// The common question whose answer the page shows.
    pub faq_entry: Memo<Option<&'static Entry>>,
    /// The actions that the run of an answer uses. Play offers them too.
    pub faq_actions: Memo<Parts>,
    /// What the card of a lesson names.
    pub highlight: Memo<Highlight>,
    /// The timeline. The playback and the menu of tools have buttons for it.
    pub timeline: Memo<TimelineView>,
    /// Whether the page has the form for requests.
    pub has_form: Memo<bool>,
    /// Whether the run or its question is about the logs.
    pub are_logs_the_subject: Memo<bool>,
    /// Whether it is about what has reached a disk.
    pub are_disks_the_subject: Memo<bool>,
    /// Whether a server has more data than the one value that the stage shows in it.
    pub has_more_data: Memo<bool>,
    /// Whether the table of data stands below the logs, without a click.
    pub has_data_table: Memo<bool>,
    /// Whether the user has asked that table for all keys.
    pub is_data_expanded: RwSignal<bool>,
    /// The width of the values at the ends of the logs, or 0 if they are not there. They take the place of the table.
    pub data_column_px: RwSignal<f64>,
    /// Whether that table has room for all keys.
    pub shows_all_keys: RwSignal<bool>,
    /// How much larger menus and panels are in this window than on a laptop: `--px` of `style/tokens.css`.
    pub zoom: RwSignal<f64>,
}

/// The current scenario, and the names of all scenarios.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ScenarioView {
    /// The position of the current scenario in the menu.
    pub current: usize,
    /// The names in the menu.
    pub names: Vec<String>,
    /// The description of the current scenario.
    pub about: String,
    /// The seed of the random numbers.
    pub seed: u64,
}

impl SharedViews {
    /// Creates the views from the run.
    pub fn new(run: RunHandle, prefs: Preferences) -> SharedViews {
        let causes = run.view(Refresh::Event, |session| {
            if session.message_log().is_some() {
                return proof_causes(session);
            }
            match session.selection.current() {
                Selection::Event(event) => causes_view(session.past(), event),
                _ => CausesView::default(),
            }
        });
        let screen = run.steady_view(PageSession::screen);
        let parts = Memo::new(move |_| screen.get().parts);
        let has_open_question = run.steady_view(PageSession::has_open_question);
        let overlays =
            Memo::new(move |_| shown_overlays(prefs.overlays.get(), parts.get(), has_open_question.get()));
        let what_if = run.view(Refresh::Event, move |session| what_if_view(session.world(), overlays.get()));
        // The description of a run depends on its steps.
        let steps_key = |session: &PageSession| {
            let branches = session.run().branches();
            (session.run().id(), branches.current().id, branches.timeline().journal().len())
        };
        // Time alone can change the scene, as when a lease runs out. Reading `tick` computes it again then.
        let tick = run.view(Refresh::Frame, tick);
        let scene = run.view(Refresh::Event, move |session| {
            tick.with(|_| ());
            scene(session)
        });
        SharedViews {
            scene: deduplicated(move || scene.get()),
            is_drawing: RwSignal::new(false),
            is_timeline_dragged: RwSignal::new(false),
            scenario: run.view_of(steps_key, scenario_view),
            stage: run.steady_view(PageSession::stage),
            stage_words: StoredValue::default(),
            animates_changes: RwSignal::new(false),
            narrator: StoredValue::new_local(Narrator::default()),
            names: run.steady_view(PageSession::names),
            by_hand: run.steady_view(by_hand_view),
            causes: deduplicated(move || causes.get()),
            overlays,
            what_if: deduplicated(move || what_if.get()),
            has_open_question,
            answer: UnsentAnswer::new(run),
            timeline: run.view(Refresh::Frame, timeline),
            has_form: run.steady_view(|session| {
                session.screen().has(Feature::RequestForm) && session.course.offers_form()
            }),
            are_logs_the_subject: run.steady_view(are_logs_the_subject),
            are_disks_the_subject: run.view_of(steps_key, are_disks_the_subject),
            has_more_data: run
                .view(Refresh::Event, move |session| parts.get().has(Part::Data) && hides_data(session)),
            has_data_table: run.steady_view(has_table),
            is_data_expanded: RwSignal::new(false),
            data_column_px: RwSignal::new(0.0),
            shows_all_keys: RwSignal::new(false),
            zoom: RwSignal::new(1.0),
            screen,
            parts,
            faq_entry: run.steady_view(PageSession::faq_entry),
            faq_actions: run.steady_view(PageSession::faq_actions),
            highlight: run.steady_view(|session| session.course.highlight(session.run())),
        }
    }

    /// Whether the page shows this part. A reactive caller runs again when the parts change.
    pub fn shows(self, part: Part) -> bool {
        self.parts.get().has(part)
    }

    /// The same for a region or a control that no lesson introduces.
    pub fn has(self, feature: Feature) -> bool {
        self.screen.get().has(feature)
    }

    /// Whether the values stand at the ends of the logs.
    pub fn has_data_column(self) -> bool {
        self.has(Feature::DataInRows) && self.data_column_px.get() > 0.0
    }

    pub fn is_led_by(self, leads: Leads) -> bool {
        self.screen.get().leads == leads
    }

    /// Whether the card of a lesson introduces this part.
    pub fn highlights(self, part: Part) -> bool {
        self.highlight.read().parts.has(part)
    }
}

/// Returns the shared views of this page.
pub fn use_shared() -> SharedViews {
    expect_context::<SharedViews>()
}

/// Returns what stands out in a message log. The shown line counts as the selected event.
fn proof_causes(session: &PageSession) -> CausesView {
    let shown = session.shown_line().and_then(|line| session.message_log()?.event_time(line));
    CausesView { event: shown.map(|time| time.event), ..session.proof().unwrap_or_default().causes }
}

fn shown_overlays(chosen: Overlays, parts: Parts, has_open_question: bool) -> Overlays {
    if parts.has(Part::WhatIf) && !has_open_question { chosen } else { Overlays::default() }
}

fn scenario_view(session: &PageSession) -> ScenarioView {
    let (scenarios, current) = session.library.menu(session.run());
    let mut names: Vec<String> = scenarios.iter().map(|scenario| scenario_name(&scenario.name)).collect();
    for name in &mut names[..session.library.scenarios().len()] {
        *name = translate(name).to_owned();
    }
    names[current] = scenario_name(&session.run_name());
    ScenarioView { current, names, about: session.run().description(), seed: session.run().seed }
}

#[cfg(test)]
mod tests {
    use mini_raft_presenter::msg::{CourseMsg, PageMode, Unit};
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn the_chosen_overlays_are_shown_only_beside_their_switches() {
        let (chosen, none) = (Overlays::of_letters("VF"), Overlays::default());
        let mut session = PageSession::new(1.0);
        session.update(CourseMsg::Open(Unit::Lesson(1)));
        for parts in [PageSession::in_mode(PageMode::Play, 1.0).screen().parts, session.screen().parts] {
            assert_eq!(shown_overlays(chosen, parts, false), none);
        }
        assert_eq!(shown_overlays(chosen, Parts::ALL, false), chosen);
        assert_eq!(shown_overlays(chosen, Parts::ALL, true), none, "a question is open");
    }
}
