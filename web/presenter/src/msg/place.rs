//! Where a run is kept.

use std::fmt;

/// Where a run is kept while another one is on the screen. Every run has exactly one place.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// Anything that the user has opened, such as a scenario, an answer or a file. Later places have greater numbers.
    Numbered(u64),
    /// The run with which Play opens.
    Play,
    /// The run of *Teach by hand*.
    Lecture,
    /// The cards and the question of the lesson with this name.
    Lesson(String),
    Task {
        /// The name of its lesson.
        lesson: String,
        task: usize,
    },
    /// The real cluster that serves the page. Its run is not kept, because the page can connect again.
    Cluster,
    /// For a run that only fills the screen until the page knows what to show. It is never stored.
    Unnamed,
}

impl Place {
    /// Reads what [`fmt::Display`] has written. `None` for any other text.
    pub(crate) fn parse(name: &str) -> Option<Place> {
        match name.split_once('.') {
            Some(("lesson", lesson)) => Some(Place::Lesson(lesson.to_owned())),
            Some(("task", rest)) => {
                let (task, lesson) = rest.split_once('.')?;
                Some(Place::Task { lesson: lesson.to_owned(), task: task.parse().ok()? })
            }
            _ => match name {
                "play" => Some(Place::Play),
                "lecture" => Some(Place::Lecture),
                "cluster" => Some(Place::Cluster),
                number => number.parse().ok().map(Place::Numbered),
            },
        }
    }

    /// The name of the lesson, if this is its place or that of one of its tasks.
    pub(crate) fn lesson(&self) -> Option<&str> {
        match self {
            Place::Lesson(lesson) | Place::Task { lesson, .. } => Some(lesson),
            _ => None,
        }
    }

    /// Whether both places belong to one lesson, or to one series of questions. A question has the name of its series,
    /// a dot, and its own.
    pub(crate) fn is_in_same_series(&self, other: &Place) -> bool {
        let (Some(own), Some(other)) = (self.lesson(), other.lesson()) else { return false };
        own.split('.').next() == other.split('.').next()
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Place::Numbered(number) => write!(formatter, "{number}"),
            Place::Play => formatter.write_str("play"),
            Place::Lecture => formatter.write_str("lecture"),
            Place::Lesson(lesson) => write!(formatter, "lesson.{lesson}"),
            Place::Task { lesson, task } => write!(formatter, "task.{task}.{lesson}"),
            Place::Cluster => formatter.write_str("cluster"),
            Place::Unnamed => formatter.write_str("unnamed"),
        }
    }
}
