//! Opens the bookmarks of version 0.1.7 and earlier ones, which had no places. They belonged to entries of the history,
//! and each had a copy of all unfinished tasks.

use serde_json::Value;

use super::bookmark::{Bookmark, RunBookmark};
use super::go::lecture_scenario;
use super::{PageSession, play_scenario};
use crate::msg::{PageView, Place};

impl PageSession {
    /// Moves an old bookmark and its unfinished tasks to their places. If its own place has a run already, it gets a
    /// numbered one. Returns that place, and the view of the bookmark.
    pub(super) fn adopt_old_bookmark(&mut self, text: &str) -> Option<(Place, PageView)> {
        let old: Value = serde_json::from_str(text).ok()?;
        if old == "Cluster" {
            return Some((Place::Cluster, PageView::Laboratory));
        }
        let bookmark: Bookmark = serde_json::from_str(text).ok()?;
        let old = &old["Run"];
        let own_place = match &bookmark {
            Bookmark::Run(run) => self.place_of_old_run(run, old),
            Bookmark::Recording(_) | Bookmark::LinkedLog => None,
        };
        let lesson = own_place.as_ref().and_then(Place::lesson).map(str::to_owned);
        let place = match own_place {
            // Another view than Learn shows a copy of a lesson's cards.
            Some(Place::Lesson(_)) if is_changed_in_other_view(old) => self.player.places.new_place(),
            Some(place) if self.is_empty(&place) => place,
            _ => self.player.places.new_place(),
        };
        self.player.places.put(&place, &bookmark);

        // Version 0.1.6 and earlier ones kept the tasks with the lesson.
        if let Some(lesson) = lesson {
            self.adopt_tasks(&lesson, &old["lesson"]["unfinished"]);
        }
        for lessons in [&old["unfinished_tasks"], &old["lesson"]["unfinished_elsewhere"]] {
            for (lesson, tasks) in lessons.as_object().into_iter().flatten() {
                self.adopt_tasks(lesson, tasks);
            }
        }
        Some((place, view_of(old)))
    }

    fn place_of_old_run(&self, run: &RunBookmark, old: &Value) -> Option<Place> {
        if let Some(lesson) = &run.lesson {
            let name = self.course.place_name_of(lesson);
            return Some(match old["lesson"]["state"]["run_of"]["Task"].as_u64() {
                Some(task) => Place::Task { lesson: name, task: task as usize },
                None => Place::Lesson(name),
            });
        }
        let scenario = run.scenario()?;
        if play_scenario::is_first_example(&scenario) {
            return Some(Place::Play);
        }
        (scenario == lecture_scenario()).then_some(Place::Lecture)
    }

    fn adopt_tasks(&mut self, lesson: &str, tasks: &Value) {
        for (number, old) in tasks.as_object().into_iter().flatten() {
            let Ok(task) = number.parse() else { continue };
            // A task that has gone on or was discarded is `null`.
            let Ok(mut run) = serde_json::from_str::<RunBookmark>(&old.to_string()) else { continue };
            run.is_touched = Some(old["is_unchanged"] != true);
            let place = Place::Task { lesson: lesson.to_owned(), task };
            if self.is_empty(&place) {
                self.player.places.put(&place, &Bookmark::Run(Box::new(run)));
            }
        }
    }

    fn is_empty(&self, place: &Place) -> bool {
        self.run().place != *place && !self.player.places.has(place)
    }
}

/// An open lesson was shown in Learn, whichever view the user had chosen. The first versions had only the laboratory.
fn view_of(old: &Value) -> PageView {
    if old["lesson"].is_object() && old["lesson"]["is_left"] != true {
        return PageView::Learn;
    }
    let name = old["view"].as_str().unwrap_or_default().to_ascii_lowercase();
    PageView::named(&name).unwrap_or(PageView::Laboratory)
}

fn is_changed_in_other_view(old: &Value) -> bool {
    old["lesson"]["is_left"] == true && old["is_changed_outside_learn"] != false
}
