//! Offers the run on the screen to a teacher who makes a lesson of it.

use mini_raft_course::authoring::{LessonForm, Outline, Suggestions};
use mini_raft_course::lesson::Lesson;
use mini_raft_course::moves::made::Made;
use mini_raft_protocol::time::Micros;

use super::answers::in_words;
use crate::msg::Unit;
use crate::session::play_scenario;
use crate::session::run::ActiveRun;
use crate::text;

/// Returns what this run offers for a lesson with a task.
pub fn lesson_suggestions(run: &ActiveRun) -> Suggestions {
    let mut offered = suggestions(run, &LessonForm::default());
    // The solution is the end of the journal, so the two lists are paired from their ends.
    let moves = run.moves();
    let names = run.move_names();
    let steps = run.timeline().journal().iter().rev().zip(offered.steps.drain(..).rev()).rev();
    let mut solution = Vec::new();
    let mut has_only_small_moves = offered.has_only_small_moves;
    for (step, words) in steps {
        let Some((of_move, name)) = moves.iter().zip(&names).find(|(of_move, _)| of_move[0].0 == step.0)
        else {
            has_only_small_moves = false;
            solution.push(words);
            continue;
        };
        // A move is named once, in place of its first step.
        if std::ptr::eq(step, &of_move[0]) {
            has_only_small_moves &= !Made::of(of_move).is_big();
            solution.push(name.clone());
        }
    }
    Suggestions { steps: solution, has_only_small_moves, ..offered }
}

/// Returns what the present moment offers for a lesson that only asks a question.
pub fn question_suggestions(run: &ActiveRun) -> Suggestions {
    suggestions(run, &LessonForm { only_asks: true, ..LessonForm::default() })
}

/// Returns the lesson as a file, and its mistakes.
pub fn lesson_draft(run: &ActiveRun, form: &LessonForm) -> (String, Vec<String>) {
    outline(run, form).map(|outline| outline.draft(form)).unwrap_or_default()
}

/// Returns the right answer in words, for a form without mistakes. This plays the lesson's run.
pub fn lesson_key(run: &ActiveRun, form: &LessonForm) -> Option<String> {
    let lesson = Lesson::from_json(&lesson_draft(run, form).0).ok()?;
    Some(in_words(Unit::Own, &lesson, &lesson.answer()?))
}

fn suggestions(run: &ActiveRun, form: &LessonForm) -> Suggestions {
    let Some(outline) = outline(run, form) else { return Suggestions::default() };
    outline.suggestions(
        |step| text::steps::step(step.at, &step.command),
        &|at| moment(run, at, form.only_asks),
        text::property,
    )
}

/// Names a moment by its move, or else by its time. A lesson that `only_asks` ends with the moves that have begun.
fn moment(run: &ActiveRun, at: Micros, only_asks: bool) -> String {
    let (count, end) =
        if only_asks { (run.moves_begun(), run.end_of_move()) } else { (usize::MAX, run.timeline().end()) };
    let last = (1_usize..).zip(run.moves()).take(count).take_while(|(_, steps)| steps[0].0 <= at).last();
    match last.map(|(number, steps)| (number, Made::of(steps))) {
        None | Some((_, Made::LetRun)) => format!("at {} ms", at.0 / 1_000),
        Some((number, _)) if at > end => format!("if it runs on after move {number}"),
        Some((number, _)) => format!("in move {number} ({})", run.move_names()[number - 1]),
    }
}

fn outline(run: &ActiveRun, form: &LessonForm) -> Option<Outline> {
    if run.is_recording() {
        return None;
    }
    let mut outline = if form.only_asks {
        Outline::of_moment(&run.scenario, run.timeline())
    } else {
        // A run that was opened from its link has the teacher's actions as steps of its scenario.
        Outline::of_run(&run.scenario, run.timeline())
            .or_else(|| Outline::of_run(&run.without_shared_actions(), run.timeline()))?
    };
    if play_scenario::has_client(&run.scenario) {
        outline.leave_out(play_scenario::is_scripted);
    }
    outline.sites.clone_from(&run.sites);
    Some(outline)
}
