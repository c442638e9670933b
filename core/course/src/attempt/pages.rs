//! The order of the pages of a lesson, and the steps by which links and the stored progress name them.

use crate::lesson::{Lesson, Question};

/// What the card of a lesson shows at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// Something to do or to look at: a position in [`Guide::cards`](crate::lesson::guide::Guide::cards).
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
pub fn pages(lesson: &Lesson) -> Vec<Page> {
    let cards = &lesson.guide.cards;
    let asked_before = lesson.prediction.before - 1;
    let question = cards.partition_point(|page| page.card < asked_before);
    let revealed = cards.iter().rposition(|page| page.reveals).filter(|page| *page >= question);
    let answer = match (revealed, &lesson.prediction.answer) {
        (Some(page), _) => page + 1,
        // The next card would leave the moment that the answer is about.
        (None, Question::CouldWin(_) | Question::CouldBeLost(_) | Question::Forgotten(_)) => question,
        (None, _) => cards.partition_point(|page| page.card <= asked_before),
    };
    let mut pages: Vec<Page> = (0..cards.len()).map(Page::Card).collect();
    pages.insert(answer, Page::Answer);
    pages.insert(question, Page::Question);
    pages.extend((0..lesson.tasks.len()).map(Page::Task));
    // A question that stands alone gives its reason with the answer.
    pages.extend((!cards.is_empty()).then_some(Page::Idea));
    pages
}

/// Returns the step of each page, counted from 0. All pages of a card are one step, and the answer belongs to the step
/// before it. So a link keeps its meaning when a card gets more pages.
pub(super) fn steps(lesson: &Lesson, pages: &[Page]) -> Vec<usize> {
    let cards = &lesson.guide.cards;
    let begins_step = |page: &Page| match *page {
        Page::Card(page) => page == 0 || cards[page - 1].card != cards[page].card,
        Page::Answer => false,
        Page::Question | Page::Task(_) | Page::Idea => true,
    };
    let count = |begun: &mut usize, page| {
        *begun += usize::from(begins_step(page));
        Some(*begun - 1)
    };
    pages.iter().scan(0, count).collect()
}
