//! From the JSON of the cards to their pages.

use mini_raft_protocol::Index;
use mini_raft_sim::scenario::limits::LABEL_CHARS;
use mini_raft_sim::scenario_reader::{Bounds, Field, Object, condition, steps};

use super::guide::{About, CardPage, Guide, Introduced, Scene, Select};
use super::read::{bounds, node, sentence, start};
use crate::parts::{Part, Parts};
use crate::reason::Reason;
use crate::{glossary, sites};

/// The most `cards` of a lesson.
const CARDS: usize = 12;
/// The most pages in `then` of a card.
const FURTHER_PAGES: usize = 9;
/// The most names in `introduces` or `hides`.
const NAMES: usize = 32;
/// The longest `button`, in characters.
const BUTTON_CHARS: usize = 120;

/// Reads `cards`, `hides` and `sites` of a lesson. The tasks are left empty.
pub(super) fn guide(lesson: &Object<'_>, bounds: &Bounds) -> Guide {
    let mut guide = Guide::default();
    let cards = lesson.required("cards").one_or_more(CARDS, Field::object).unwrap_or_default();
    for (position, object) in cards.iter().enumerate() {
        let pages = card(object, bounds, &mut guide.scenes).unwrap_or_default();
        guide.cards.extend(pages.into_iter().map(|page| CardPage { card: position, ..page }));
    }
    guide.hides = hidden(lesson);
    guide.sites = sites::read(lesson, bounds.nodes);
    guide
}

/// Reads `hides` of a lesson, a sheet or a question.
pub(super) fn hidden(object: &Object<'_>) -> Parts {
    let parts = object.optional("hides").one_or_more(NAMES, |field| field.choice("part", Part::NAMES));
    Parts::of(&parts.unwrap_or_default())
}

/// Reads `introduces` of a page or a task. A name may be both a part and a term.
pub(super) fn introduced(object: &Object<'_>) -> Introduced {
    let names = object.optional("introduces").one_or_more(NAMES, |field| {
        let name = field.words(1..=LABEL_CHARS)?;
        let part = Part::NAMES.iter().find(|(known, _)| *known == name).map(|(_, part)| *part);
        match (part, glossary::definition(name)) {
            (None, None) => field.wrong_type("a part of the page, or a term of the glossary"),
            (part, term) => Some((part, term.map(|term| term.id))),
        }
    });
    let mut introduced = Introduced::default();
    for (part, term) in names.unwrap_or_default() {
        if let Some(part) = part {
            introduced.parts = introduced.parts.with(part);
        }
        if let Some(term) = term {
            introduced.terms.push(term);
        }
    }
    introduced
}

/// Reads a field that is false by default.
pub(super) fn flag(field: &Field<'_>) -> bool {
    field.value.as_bool().or_else(|| field.wrong_type("true or false")).unwrap_or_default()
}

/// Reads the pages of a card. A page may begin a run of its own, which lasts for the rest of the card, or until a
/// page returns to the lesson's run.
fn card(object: &Object<'_>, lesson: &Bounds, scenes: &mut Vec<Scene>) -> Option<Vec<CardPage>> {
    let mut run = PageRun::of_lesson(lesson);
    if object.given("scenario").is_some() {
        run = add_scene(object, scenes)?;
    }
    let mut pages = vec![page(object, &run)];
    for further in object.optional("then").one_or_more(FURTHER_PAGES, Field::object).unwrap_or_default() {
        if let Some(scenario) = further.given("scenario") {
            let returns = scenario.value.as_str() == Some("lesson");
            run = if returns { PageRun::of_lesson(lesson) } else { add_scene(&further, scenes)? };
        }
        pages.push(page(&further, &run));
        further.refuse_others();
    }
    object.refuse_others();
    pages.into_iter().collect()
}

/// The run that a page is about.
struct PageRun {
    /// Its position among the scenes; `None` for the run of the lesson.
    scene: Option<usize>,
    bounds: Bounds,
}

impl PageRun {
    fn of_lesson(lesson: &Bounds) -> PageRun {
        PageRun { scene: None, bounds: Bounds { nodes: lesson.nodes, until: lesson.until } }
    }
}

/// Reads the run that a page begins.
fn add_scene(page: &Object<'_>, scenes: &mut Vec<Scene>) -> Option<PageRun> {
    let start = start(page)?;
    let bounds = bounds(&start, page);
    scenes.push(Scene {
        start,
        steps: steps(&page.optional("steps"), &bounds),
        until: bounds.until,
        sites: sites::read(page, bounds.nodes),
    });
    Some(PageRun { scene: Some(scenes.len() - 1), bounds })
}

/// Reads a page. The position of its card is filled in later.
fn page(object: &Object<'_>, run: &PageRun) -> Option<CardPage> {
    let bounds = &run.bounds;
    let say = sentence(&object.required("say"));
    let when = condition(&object.optional("when"), bounds);
    let button = object.optional("button").words(1..=BUTTON_CHARS).map(str::to_owned);
    let mut introduces = introduced(object);
    let select = object.given("select").and_then(|field| select(&field, bounds));
    if select.is_some() {
        introduces.parts = introduces.parts.with(Part::Inspector);
    }
    let about = About::read(object.given("about"), say.as_deref().unwrap_or_default(), bounds);
    let shows = Reason::read(object);
    let reveals = flag(&object.optional("reveals"));
    Some(CardPage {
        card: 0,
        scene: run.scene,
        say: say?,
        about,
        shows,
        when,
        button,
        introduces,
        select,
        reveals,
    })
}

/// Reads what the button of a page selects: `"leader"`, a node such as `"node-1"`, or an entry with `node` and
/// `index`.
fn select(field: &Field<'_>, bounds: &Bounds) -> Option<Select> {
    if field.value.as_str() == Some("leader") {
        return Some(Select::Leader);
    }
    if !field.value.is_object() {
        return node(field, bounds).map(Select::Node);
    }
    let object = field.object()?;
    let node = node(&object.required("node"), bounds);
    let index = object.required("index").whole(1..=u64::MAX);
    object.refuse_others();
    Some(Select::Entry(node?, Index(index?)))
}
