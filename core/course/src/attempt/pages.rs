//! Puts the pages of a lesson in order: the cards, with the question and its answer among them, then the tasks, and
//! last the idea that sums the lesson up. A *card* is one thing to do or to look at, and may have several pages.
//!
//! Links and the stored progress name a place in a lesson by its *step*, which is a group of pages; see `steps`.

use crate::lesson::{Lesson, Question};

/// What the card of a lesson shows at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// Something to do or to look at: a position in [`Lesson::card_pages`].
    Card(usize),
    /// The question, before the run shows the answer.
    Question,
    /// The right answer, and why it is right.
    Answer,
    /// Something to achieve.
    Task(usize),
    /// What the student knows now.
    Idea,
}

/// Returns the pages of a lesson in their order.
///
/// The question stands before the card that the lesson names. The answer follows the page that reveals it, or else
/// that card.
pub fn pages(lesson: &Lesson) -> Vec<Page> {
    let cards = &lesson.card_pages;
    // The file counts cards from 1.
    let asked_before = lesson.prediction.before - 1;
    let question = cards.partition_point(|page| page.card < asked_before);
    let revealed = cards.iter().rposition(|page| page.reveals).filter(|page| *page >= question);
    let answer = match (revealed, &lesson.prediction.answer) {
        (Some(page), _) => page + 1,
        // The next card would leave the moment that the answer is about.
        (None, Question::CouldWin { .. } | Question::CouldBeLost(_) | Question::Forgotten(_)) => question,
        (None, _) => cards.partition_point(|page| page.card <= asked_before),
    };
    let mut pages: Vec<Page> = (0..cards.len()).map(Page::Card).collect();
    pages.insert(answer, Page::Answer);
    pages.insert(question, Page::Question);
    pages.extend((0..lesson.tasks.len()).map(Page::Task));
    // A question that stands alone gives its reason with the answer.
    if !cards.is_empty() {
        pages.push(Page::Idea);
    }
    pages
}

/// Returns the step of each page, counted from 0. All pages of a card are one step, and the answer belongs to the step
/// before it. So a link keeps its meaning when a card gets more pages.
pub(crate) fn steps(lesson: &Lesson, pages: &[Page]) -> Vec<usize> {
    let cards = &lesson.card_pages;
    let mut steps = Vec::with_capacity(pages.len());
    let mut steps_begun = 0;
    for page in pages {
        let begins_step = match *page {
            Page::Card(page) => page == 0 || cards[page - 1].card != cards[page].card,
            Page::Answer => false,
            Page::Question | Page::Task(_) | Page::Idea => true,
        };
        if begins_step {
            steps_begun += 1;
        }
        steps.push(steps_begun - 1);
    }
    steps
}
