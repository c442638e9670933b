//! What the checklist of each task shows for its solution, and for each of its wrong attempts.

use mini_raft_course::attempt::{Attempt, Page};
use mini_raft_course::syllabus::Syllabus;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::scenario::Step;

use super::checklist::{PartView, TaskState, checklist};
use crate::msg::Unit;

/// A paragraph for each wrong attempt of the course: its name, and the checklist at its end.
const EXPECTED: &str = include_str!("wrong_attempts.txt");

#[test]
fn every_wrong_attempt_gets_its_ticks_and_its_remark_and_no_solution_gets_one() {
    let mut cards = Vec::new();
    for (stem, lesson) in Syllabus::default().lessons() {
        for (number, task) in lesson.tasks.iter().enumerate() {
            let name = format!("{stem}, task {}", number + 1);
            let mut attempt = Attempt::new(lesson.clone(), Default::default());
            attempt.go_to(attempt.pages.iter().position(|page| *page == Page::Task(number)).expect("a page"));
            let start = attempt.begin_run().timeline.present().clone();
            let begun = attempt.setup_of_solution().and_then(|setup| attempt.begin_task_with(&setup));
            let own_start = begun.as_ref().map_or(&start, |run| run.timeline.present());
            play(own_start, &task.solution, task.until, |run| assert_no_blame(&attempt, run, &name));
            for (position, wrong) in task.wrong.iter().enumerate() {
                let name = format!("{name}, attempt {}", position + 1);
                let end = play(&start, &wrong.steps, task.until, |_| {});
                if let Some(remark) = &wrong.remark {
                    assert_eq!(attempt.remark(&end), Some(&*remark.say), "{name}");
                }
                let rows: Vec<String> =
                    checklist(Unit::Own, &attempt, &end, false).iter().map(line).collect();
                cards.push(format!("{name}\n{}", rows.join("\n")));
            }
        }
    }
    let expected: Vec<&str> = EXPECTED.trim_end().split("\n\n").collect();
    let new: Vec<&str> = cards.iter().map(String::as_str).filter(|card| !expected.contains(card)).collect();
    assert!(new.is_empty(), "if all this is true, put it into wrong_attempts.txt:\n\n{}\n", new.join("\n\n"));
    assert_eq!(cards.len(), expected.len(), "wrong_attempts.txt has attempts that no lesson has");
}

/// The page pauses when a task is lost, so a remark that needs more time would not be seen.
#[test]
fn a_split_vote_has_its_remark_as_soon_as_the_task_is_lost() {
    let (_, lesson) = Syllabus::default().lessons()[4].clone();
    let mut attempt = Attempt::new(lesson.clone(), Default::default());
    attempt.go_to(attempt.pages.iter().position(|page| *page == Page::Task(0)).expect("a page"));
    let start = attempt.begin_run().timeline.present().clone();
    let task = &lesson.tasks[0];
    for wrong in &task.wrong {
        play(&start, &wrong.steps, task.until, |run| {
            let is_lost = attempt.checklist(run).iter().any(|(_, status)| status.is_failed());
            assert!(!is_lost || attempt.remark(run).is_some(), "{:?}, at {}", wrong.steps, run.now());
        });
    }
}

/// Makes these steps as a student would, and returns the run at its end. `watch` sees it after everything that happens.
fn play(start: &Run, steps: &[Step], until: Micros, watch: impl Fn(&Run)) -> Run {
    let mut run = start.clone();
    watch(&run);
    for step in steps {
        wait(&mut run, step.at, &watch);
        run.command(step.command.clone(), &mut Vec::new()).expect("it is possible");
        watch(&run);
    }
    wait(&mut run, until, &watch);
    run
}

fn wait(run: &mut Run, until: Micros, watch: &impl Fn(&Run)) {
    while run.next_at().is_some_and(|at| at <= until) {
        run.step(&mut Vec::new());
        watch(run);
    }
    run.run_until(until.max(run.now()), &mut Vec::new());
    watch(run);
}

/// Checks that the card names no mistake, and that it has a goal left for as long as the task is not solved.
fn assert_no_blame(attempt: &Attempt, run: &Run, name: &str) {
    let rows = checklist(Unit::Own, attempt, run, true);
    let is_blamed = rows.iter().any(|row| row.state == TaskState::Failed || row.is_mistake);
    assert!(!is_blamed && attempt.remark(run).is_none(), "{name}, at {}: {rows:?}", run.now());
    let is_solved = run.judges()[0].met_at().is_some();
    assert_eq!(rows.iter().all(|row| row.state == TaskState::Done), is_solved, "{name}: {rows:?}");
}

fn line(row: &PartView) -> String {
    format!("{}: {}. {}", row.state.name(), row.name, row.note).trim_end().to_owned()
}
