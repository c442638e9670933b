//! The browser's storage. A private window or a policy may forbid it; the page then works without.

use js_sys::{Function, Promise, Reflect};
use leptos::prelude::window;
use wasm_bindgen::{JsCast, JsValue};

use super::listen;

/// The beginning of the page's keys. Other pages of the same host share the storage.
const PREFIX: &str = "mini-raft.";

/// One of the browser's two stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// `localStorage`, which all tabs share, and which outlasts them.
    Local,
    /// `sessionStorage`, which belongs to this tab, and outlasts a reload.
    Tab,
}

impl Storage {
    /// Returns the value with this name.
    pub fn get(self, name: &str) -> Option<String> {
        self.open()?.get_item(&format!("{PREFIX}{name}")).ok().flatten()
    }

    /// Stores a value. Returns false if the storage is full or forbidden.
    pub fn set(self, name: &str, value: &str) -> bool {
        self.open().is_some_and(|storage| storage.set_item(&format!("{PREFIX}{name}"), value).is_ok())
    }

    /// Removes the value with this name.
    pub fn remove(self, name: &str) {
        let _ = self.open().map(|storage| storage.remove_item(&format!("{PREFIX}{name}")));
    }

    /// Returns the names of all values.
    pub fn names(self) -> Vec<String> {
        let Some(storage) = self.open() else { return Vec::new() };
        let keys = (0..storage.length().unwrap_or(0)).filter_map(|index| storage.key(index).ok().flatten());
        keys.filter_map(|key| Some(key.strip_prefix(PREFIX)?.to_owned())).collect()
    }

    /// Returns whether the browser lets the page use this store.
    pub fn is_allowed(self) -> bool {
        self.open().is_some()
    }

    fn open(self) -> Option<web_sys::Storage> {
        match self {
            Storage::Local => window().local_storage().ok().flatten(),
            Storage::Tab => window().session_storage().ok().flatten(),
        }
    }
}

/// Calls `changed` whenever another tab has changed the value with this name.
pub fn on_stored(name: &str, changed: impl Fn() + 'static) {
    let key = format!("{PREFIX}{name}");
    let on_storage = move |event: web_sys::Event| {
        if Reflect::get(&event, &"key".into()).is_ok_and(|changed| changed == key) {
            changed();
        }
    };
    listen(&window(), "storage", Box::new(on_storage));
}

/// Asks the browser never to delete the storage by itself, and returns whether it agrees. Firefox asks the user.
pub async fn persist_storage() -> bool {
    ask_storage_manager("persist").await
}

/// Returns whether the browser has agreed to [`persist_storage`] before. This never asks the user.
pub async fn is_storage_persistent() -> bool {
    ask_storage_manager("persisted").await
}

async fn ask_storage_manager(method: &str) -> bool {
    // A page without HTTPS has no `navigator.storage`.
    let ask = || -> Result<Promise, JsValue> {
        let manager = Reflect::get(&window().navigator(), &"storage".into())?;
        Reflect::get(&manager, &method.into())?.dyn_into::<Function>()?.call0(&manager)?.dyn_into()
    };
    let Ok(answer) = ask() else { return false };
    answer.await.is_ok_and(|granted| granted.is_truthy())
}
