//! The SVG elements of messages in flight. Users point at them and focus them, and scripts find them. The visible
//! picture of a flying message is on the canvas.

use leptos::prelude::*;
use mini_raft_course::parts::Part;
use mini_raft_presenter::graphics::plane::Point;
use mini_raft_presenter::msg::Selection;
use mini_raft_presenter::panels::stage::shapes::{Body, draw};
use mini_raft_presenter::stage_layout::messages_in_flight::{MessageShape, MessageStyle, Motion};
use web_sys::{Element, MouseEvent};

use super::canvas::Sprite;
use crate::browser::{self, set_attribute, target_of};
use crate::state::{use_dispatcher, use_shared};

/// The id of the group that holds the messages.
pub(super) const LAYER: &str = "messages";
/// The namespace of SVG.
const SVG: &str = "http://www.w3.org/2000/svg";

/// The group that contains the messages. A click on a message selects it.
#[component]
pub(super) fn Messages() -> impl IntoView {
    let dispatcher = use_dispatcher();
    let shared = use_shared();
    // Only a script or a screen reader gets here. A pointer cannot wait for its click, because a message moves.
    let select = move |click: MouseEvent| {
        if let Some(id) = target_of(&click).as_ref().and_then(message_id) {
            dispatcher.select(Selection::Message(id));
            if click.is_trusted() {
                browser::focus_once_drawn(".message-card");
            }
        }
    };
    view! {
        <g
            class="messages"
            id=LAYER
            translate="no"
            data-inert=move || (!shared.shows(Part::MessageActions)).then_some("true")
            on:click=select
        ></g>
    }
}

/// Returns the id of the message in flight that this element shows or is a part of.
pub(super) fn message_id(element: &Element) -> Option<u64> {
    let message = element.closest(".message").ok()??;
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
    pub(super) body: Body,
    /// The picture of the message for the canvas, or `None` until it is painted.
    pub(super) sprite: Option<Sprite>,
    /// Whether the picture has another scale than the stage. It is drawn until the new one is painted.
    pub(super) is_sprite_outdated: bool,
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
            body: Body::default(),
            style: None,
            sprite: None,
            is_sprite_outdated: false,
            frame: 0,
            motion: Motion::Flying,
            selected: false,
            transform: String::new(),
        }
    }

    /// Makes this element, which may have shown another message, stand for the message with this id.
    pub(super) fn show(&mut self, id: u64, style: MessageStyle) {
        self.id = id;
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
        self.style = Some(style);
    }

    /// Gives the element this shape. Returns whether it had another one.
    pub(super) fn reshape(&mut self, shape: MessageShape) -> bool {
        if self.shape.as_ref() == Some(&shape) {
            return false;
        }
        self.element.set_inner_html(&draw(&shape));
        // Words may come from a user, so they are set as text, never as markup.
        if let MessageShape::Pill { words, .. } = &shape
            && let Ok(Some(text)) = self.element.query_selector("text")
        {
            text.set_text_content(Some(words));
        }
        self.body = Body::of(&shape);
        self.shape = Some(shape);
        self.sprite = None;
        true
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
