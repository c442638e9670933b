//! The SVG elements of messages in flight. Users point at them and focus them, and scripts find them. The visible
//! picture of a flying message is on the canvas.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::graphics::plane::Point;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::stage::shapes::draw;
use mini_raft_presenter::stage_layout::messages_in_flight::{MessageShape, MessageStyle, Motion};
use web_sys::{Element, Event};

use super::canvas::Sprite;
use crate::state::{use_dispatcher, use_shared};
use crate::ui::{is_press, target_of};

/// The id of the group that holds the messages.
pub(super) const LAYER: &str = "messages";
/// The namespace of SVG.
const SVG: &str = "http://www.w3.org/2000/svg";

/// The group that contains the messages. A press on a message selects it.
#[component]
pub(super) fn Messages() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    // The message under a finger. It may have arrived by the time the finger is lifted.
    let touched = StoredValue::new(None);
    let press = move |event: &Event| {
        let kind = event.type_();
        // A mouse presses when its button goes down, but a finger only when it is lifted.
        if !is_press(event) {
            if kind == "pointerdown" {
                touched.set_value(message_under(event));
            }
            return;
        }
        let id = if kind == "pointerup" { touched.get_value() } else { message_under(event) };
        if let Some(id) = id {
            dispatcher.select(Selection::Message(id));
        }
    };
    view! {
        <g
            class="messages"
            id=LAYER
            translate="no"
            data-inert=move || (!shared.shows(Part::MessageActions)).then_some("true")
            on:pointerdown=move |event| press(&event)
            on:pointerup=move |event| press(&event)
            on:click=move |event| press(&event)
        ></g>
    }
}

/// Returns the id of the message that is the target of this event.
fn message_under(event: &Event) -> Option<u64> {
    let message = target_of(event)?.closest("[data-message]").ok()??;
    message.get_attribute("data-message")?.parse().ok()
}

/// The element of a message, and what it shows at present.
pub(super) struct MessageElement {
    pub(super) id: u64,
    pub(super) element: Element,
    /// The appearance of the message, or `None` before the first one.
    pub(super) style: Option<MessageStyle>,
    /// The shape in the element: the message's mark, or a pill with its words.
    pub(super) shape: Option<MessageShape>,
    /// Whether the message shows its words. That never changes while it moves.
    pub(super) has_label: Option<bool>,
    /// The picture of the message for the canvas, or `None` until it is painted.
    pub(super) sprite: Option<Sprite>,
    /// The last frame in which the message was in flight.
    pub(super) frame: u64,
    motion: Motion,
    selected: bool,
    /// The current `transform` attribute. It is set only when it changes, since held and lost messages do not move.
    transform: String,
}

impl MessageElement {
    /// Adds an empty element to the group of the messages. [`Self::show`] gives it a message.
    pub(super) fn new(layer: &Element) -> MessageElement {
        let element = document().create_element_ns(Some(SVG), "g").expect("the name of an element");
        for (name, value) in [("class", "message"), ("role", "button"), ("tabindex", "-1")] {
            set_attribute(&element, name, Some(value));
        }
        // Appending a new element cannot fail.
        let _ = layer.append_child(&element);
        MessageElement {
            id: 0,
            element,
            shape: None,
            style: None,
            has_label: None,
            sprite: None,
            frame: 0,
            motion: Motion::Flying,
            selected: false,
            transform: String::new(),
        }
    }

    /// Makes this element, which may have shown another message, stand for the message with this id.
    pub(super) fn show(&mut self, id: u64, style: MessageStyle) {
        self.id = id;
        self.has_label = None;
        self.sprite = None;
        set_attribute(&self.element, "data-hue", style.hue.map(|hue| hue.to_string()).as_deref());
        for (name, value) in [
            ("data-message", id.to_string().as_str()),
            ("data-kind", style.kind),
            ("data-from", &style.from),
            ("data-to", &style.to),
            ("aria-label", &style.label),
            ("data-motion", motion_name(Motion::Flying)),
        ] {
            set_attribute(&self.element, name, Some(value));
        }
        self.motion = Motion::Flying;
        set_attribute(&self.element, "display", None);
        self.set_text("title", &style.label);
        self.style = Some(style);
    }

    /// Gives the element this shape. Returns whether it had another one.
    pub(super) fn reshape(&mut self, shape: MessageShape) -> bool {
        if self.shape.as_ref() == Some(&shape) {
            return false;
        }
        self.element.set_inner_html(&draw(&shape));
        if let MessageShape::Pill { words, .. } = &shape {
            self.set_text("text", words);
        }
        if let Some(style) = &self.style {
            // The tooltip has the name from the paper.
            self.set_text("title", &style.label);
        }
        self.shape = Some(shape);
        self.sprite = None;
        true
    }

    /// Words may come from a user, so they are set as text, never as markup.
    fn set_text(&self, selector: &str, words: &str) {
        if let Ok(Some(element)) = self.element.query_selector(selector) {
            element.set_text_content(Some(words));
        }
    }

    /// Moves the element to the position of the message.
    pub(super) fn place(&mut self, at: Point, scale: f64) {
        let transform = format!("translate({at}) scale({scale:.2})");
        if self.transform != transform {
            set_attribute(&self.element, "transform", Some(&transform));
            self.transform = transform;
        }
    }

    /// Shows the motion of the message, and whether it is selected. Returns whether either has changed.
    pub(super) fn mark(&mut self, motion: Motion, selected: bool) -> bool {
        let has_new_motion = self.motion != motion;
        let has_new_selection = self.selected != selected;
        if has_new_motion {
            self.motion = motion;
            set_attribute(&self.element, "data-motion", Some(motion_name(motion)));
        }
        if has_new_selection {
            self.selected = selected;
            set_attribute(&self.element, "data-selected", Some(if selected { "true" } else { "false" }));
        }
        has_new_motion || has_new_selection
    }

    pub(super) fn hide(&self) {
        set_attribute(&self.element, "display", Some("none"));
        for name in ["data-message", "data-kind", "data-from", "data-to"] {
            set_attribute(&self.element, name, None);
        }
    }
}

fn motion_name(motion: Motion) -> &'static str {
    match motion {
        Motion::Flying => "flying",
        Motion::Held => "held",
        Motion::Lost => "lost",
    }
}

/// Sets or removes an attribute. The names are constants and the values plain text, so the browser refuses neither.
fn set_attribute(element: &Element, name: &str, value: Option<&str>) {
    let _ = match value {
        Some(value) => element.set_attribute(name, value),
        None => element.remove_attribute(name),
    };
}
