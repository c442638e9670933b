//! The languages that the page has. `web/assets/start.js` lists and downloads them.

use std::cell::RefCell;
use std::collections::BTreeMap;

use js_sys::Promise;
use leptos::prelude::{document, window};
use mini_raft_presenter::i18n::{self, Catalogue};
use mini_raft_presenter::links::fragment;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::{JsValue, wasm_bindgen};

/// The tag of the language that needs no catalogue.
pub const ENGLISH: &str = "en";

#[wasm_bindgen]
extern "C" {
    #[derive(Clone)]
    type Loader;
    /// There is none if the browser cannot show the page.
    #[wasm_bindgen(thread_local_v2, js_name = languages)]
    static LOADER: Option<Loader>;
    #[wasm_bindgen(method, getter)]
    fn list(this: &Loader) -> Vec<Language>;
    #[wasm_bindgen(method)]
    fn find(this: &Loader, tag: &str) -> Option<Language>;
    /// The [`Download`] that the link or the user's earlier choice has asked for, or `undefined`.
    #[wasm_bindgen(method, getter)]
    fn first(this: &Loader) -> Promise;
    /// The text of a catalogue, or `undefined`.
    #[wasm_bindgen(method)]
    fn load(this: &Loader, tag: &str) -> Promise;

    type Download;
    #[wasm_bindgen(method, getter)]
    fn tag(this: &Download) -> String;
    #[wasm_bindgen(method, getter)]
    fn text(this: &Download) -> String;

    /// A language other than English. Its words are in that language.
    pub type Language;
    #[wasm_bindgen(method, getter)]
    pub fn tag(this: &Language) -> String;
    #[wasm_bindgen(method, getter)]
    pub fn name(this: &Language) -> String;
    /// Invites a visitor to switch to it.
    #[wasm_bindgen(method, getter)]
    pub fn offer(this: &Language) -> String;
    /// Says who has translated it.
    #[wasm_bindgen(method, getter)]
    pub fn remark(this: &Language) -> String;
}

thread_local! {
    /// `<html lang>` has it too, but a browser that translates the page changes that.
    static TAG: RefCell<String> = RefCell::new(ENGLISH.to_owned());
    /// The catalogues that have been read, by tag. None is ever freed.
    static CATALOGUES: RefCell<BTreeMap<String, Option<&'static Catalogue>>> = RefCell::default();
}

/// Returns the tag of the page's language.
pub fn language() -> String {
    TAG.with_borrow(String::clone)
}

/// Returns the languages that the page has besides English.
pub fn languages() -> Vec<Language> {
    LOADER.with(|loader| loader.as_ref().map(Loader::list)).unwrap_or_default()
}

fn find_language(tag: &str) -> Option<Language> {
    LOADER.with(|loader| loader.as_ref()?.find(tag))
}

/// Returns the page's own tag for a language that it has: `zh-Hans` for `zh-CN`, and `en` for `en-GB`.
pub fn own_tag(tag: &str) -> Option<String> {
    let is_english =
        tag.split(['-', '_']).next().is_some_and(|language| language.eq_ignore_ascii_case(ENGLISH));
    find_language(tag).map(|language| language.tag()).or_else(|| is_english.then(|| ENGLISH.to_owned()))
}

/// Returns the language that the user of this browser reads best, unless that is English.
pub fn preferred_language() -> Option<Language> {
    find_language(&window().navigator().languages().into_iter().find_map(|tag| own_tag(&tag.as_string()?))?)
}

/// Takes over the language of the loading screen, once it has arrived or failed.
pub async fn take_first_language() {
    let Some(first) = LOADER.with(|loader| loader.as_ref().map(Loader::first)) else { return };
    let download = first.await.ok().filter(JsValue::is_object).map(JsCast::unchecked_into::<Download>);
    match download.and_then(|download| Some((download.tag(), read_once(&download.tag(), &download.text())?)))
    {
        Some((tag, catalogue)) => set_language(&tag, Some(catalogue)),
        None => set_language(ENGLISH, None),
    }
}

/// Downloads the catalogue of a language. `None` if it does not arrive.
pub async fn load_catalogue(tag: &str) -> Option<&'static Catalogue> {
    let text = LOADER.with(|loader| loader.as_ref().map(|loader| loader.load(tag)))?.await.ok()?;
    read_once(tag, &text.as_string()?)
}

fn read_once(tag: &str, text: &str) -> Option<&'static Catalogue> {
    CATALOGUES.with_borrow_mut(|read| *read.entry(tag.to_owned()).or_insert_with(|| Catalogue::read(text)))
}

/// Uses this language for all text from now on, and tells the browser.
pub fn set_language(tag: &str, catalogue: Option<&'static Catalogue>) {
    i18n::set_catalogue(catalogue);
    TAG.set(tag.to_owned());
    let _ = document().document_element().map(|root| root.set_attribute("lang", tag));
}

/// Makes a link to the page, which may lack a fragment, open in the language that the page has now.
pub fn with_language(link: &str) -> String {
    fragment::with_language(link, Some(&*language()).filter(|tag| *tag != ENGLISH))
}
