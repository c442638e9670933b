//! Goes through the lessons of the course as a student would.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::timeline::Timeline;

use super::*;
use crate::syllabus::Syllabus;

fn attempts() -> Vec<Attempt> {
    let open = |(_, lesson): &(&str, Lesson)| Attempt::new(lesson.clone(), LessonProgress::default());
    Syllabus::default().lessons().iter().map(open).collect()
}

/// Returns an attempt at each page of this kind in each lesson, with its run.
fn at_each(is_wanted: fn(Page) -> bool) -> Vec<(Attempt, Timeline)> {
    let mut all = Vec::new();
    for first in attempts() {
        for position in (0..first.pages.len()).filter(|position| is_wanted(first.pages[*position])) {
            let mut attempt = Attempt::new(first.lesson.clone(), LessonProgress::default());
            attempt.go_to(position);
            let timeline = attempt.begin_run().timeline;
            attempt.judge(timeline.present());
            all.push((attempt, timeline));
        }
    }
    all
}

/// Plays a demonstration to its end. Returns the real time that it takes, in seconds.
fn play(mut demo: Demo, timeline: &mut Timeline) -> f64 {
    let mut seconds = 0.0;
    loop {
        let now = timeline.present().now();
        match demo.take_step(now) {
            DemoStep::Execute(command) => timeline.command(command, &mut Vec::new()).expect("it is possible"),
            DemoStep::Play { until, speed } => {
                seconds += (until - now).as_millis_f64() / 1_000.0 / speed;
                timeline.seek(until, &mut Vec::new());
            }
            DemoStep::End => return seconds,
        }
    }
}

fn name(attempt: &Attempt) -> String {
    format!("{}, {:?}", attempt.lesson.title, attempt.page())
}

#[test]
fn every_button_does_its_page_without_a_long_wait_and_leaves_the_run_that_the_next_page_needs() {
    for (mut attempt, mut timeline) in at_each(|page| matches!(page, Page::Card(_))) {
        let name = name(&attempt);
        if attempt.action(timeline.present()) != Action::Demonstrate {
            continue;
        }
        let seconds = play(attempt.demonstrate(timeline.present()), &mut timeline);
        attempt.judge(timeline.present());
        assert_eq!(attempt.met_at(), Some(timeline.present().now()), "{name}");
        assert!(seconds < 20.0, "{name}: {seconds}");
        let run_of = attempt.state.run_of;
        attempt.go_to(attempt.position() + 1);
        let next = attempt.begin_run().timeline;
        if attempt.state.run_of == run_of {
            assert_eq!(next.event_count(), timeline.event_count(), "{name}");
        }
    }
}

/// The right answer and the tests of the texts play the steps as a scenario. Its steps come before the other events
/// of their moment, and the commands of a button after them, so a step must not coincide with an event that matters.
#[test]
fn a_button_makes_the_same_run_as_the_steps_of_a_scenario() {
    let mut differing = Vec::new();
    for attempt in attempts() {
        let lesson = &attempt.lesson;
        let (pages, checks): (Vec<usize>, Vec<_>) =
            begin_run::judged_pages(lesson, None).map(|(page, check)| (page, check.clone())).unzip();
        let run = lesson.start.play(&lesson.steps, checks, lesson.until).expect("a short run");
        for (page, judge) in pages.into_iter().zip(run.judges()) {
            let times = (attempt.card_times[page], judge.met_at());
            differing.extend((times.0 != times.1).then(|| format!("{}, {page}: {times:?}", lesson.title)));
        }
    }
    assert_eq!(differing, [""; 0]);
}

#[test]
fn waiting_for_a_timer_is_played_faster_than_the_election() {
    let mut attempt = attempts().swap_remove(1);
    let run = attempt.begin_run().timeline.present().clone();
    let mut elected = run.clone();
    while elected.world().leader().is_none() {
        elected.step(&mut Vec::new());
    }
    let pace = pace::Pace::of(&run, &[], elected.now());
    let (waiting, voting) = (pace.at(run.now()).0, pace.at(elected.now() - Micros::from_millis(12)).0);
    assert!(waiting > 2.0 * voting, "{waiting}, {voting}");
}

/// Links and stored progress count the cards, the question, the tasks and the idea, however many pages they have.
#[test]
fn further_pages_and_the_answer_do_not_count_as_steps() {
    for mut attempt in attempts() {
        let (cards, tasks) = (attempt.lesson.card_count(), attempt.lesson.tasks.len());
        let question = attempt.lesson.prediction.before - 1;
        for (step, page) in
            [(question, Page::Question), (cards + 1, Page::Task(0)), (cards + tasks + 1, Page::Idea)]
        {
            assert_eq!(attempt.pages[attempt.first_page_of(step)], page, "{}", attempt.lesson.title);
        }
        for position in 0..attempt.pages.len() {
            attempt.go_to(position);
            assert_eq!(attempt.position(), position);
        }
    }
}

#[test]
fn a_task_is_solved_when_its_judge_says_so_and_stays_solved() {
    for (mut attempt, mut timeline) in at_each(|page| matches!(page, Page::Task(_))) {
        let (Page::Task(task), name) = (attempt.page(), name(&attempt)) else { unreachable!() };
        assert_eq!(attempt.action(timeline.present()), Action::Play, "{name}");
        if let Some(setup) = attempt.setup_of_solution() {
            timeline = attempt.begin_task_with(&setup).expect("the task allows it").timeline;
        }
        let solution = &attempt.lesson.tasks[task];
        play(Demo::new(timeline.present(), solution.solution.clone(), solution.until), &mut timeline);
        assert!(attempt.judge(timeline.present()), "{name}");
        let again = attempt.begin_run().timeline;
        attempt.judge(again.present());
        assert_eq!((attempt.met_at(), &attempt.state.progress.solved[..]), (None, &[task][..]));
    }
}

#[test]
fn a_task_that_was_demonstrated_or_has_failed_is_not_solved_and_begins_again() {
    let mut attempt = attempts().swap_remove(1);
    attempt.go_to(attempt.pages.iter().position(|page| *page == Page::Task(0)).expect("a task"));
    for is_shown in [true, false] {
        let mut timeline = attempt.begin_run().timeline;
        if is_shown {
            play(attempt.demonstrate(timeline.present()), &mut timeline);
        } else {
            // The task asks for another first leader.
            timeline.command(Command::Timeout { node: NodeId(0).into() }, &mut Vec::new()).expect("it runs");
            timeline.seek(Micros::from_millis(500), &mut Vec::new());
        }
        attempt.judge(timeline.present());
        assert_eq!((attempt.met_at().is_some(), attempt.state.progress.solved.len()), (is_shown, 0));
        assert_eq!(attempt.action(timeline.present()), Action::StartOver);
        assert!(attempt.needs_new_run(timeline.present()));
    }
}
