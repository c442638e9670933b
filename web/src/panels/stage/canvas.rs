//! The canvas over the stage, which shows everything that moves. As SVG, the browser would need most of a frame's time
//! to repaint hundreds of shapes.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::rc::Rc;

use leptos::prelude::*;
use web_sys::{Element, HtmlCanvasElement, Path2d};

use super::shapes::reach;
use super::sprite::{Surface, paint};
use super::timers::TimerRing;
use crate::model::{Geometry, HUES, MessageShape, PlacedFlight};

/// The id of the canvas element.
pub(super) const CANVAS: &str = "animation";
/// The radius of a timer's ring, and the radius of the area that a node covers with its ring, both before scaling.
const TIMER_RADIUS: f64 = 52.0;
const COVERED_RADIUS: f64 = 54.0;
/// The outline of the badge with a node's term, as an SVG path.
const BADGE: &str = "M30.5 -46.5h11a10.5 10.5 0 0 1 0 21h-11a10.5 10.5 0 0 1 0 -21z";
/// Maximum number of cached pictures of messages. The messages of clients contain text, so their pictures differ.
const SPRITES_MAX: usize = 300;

/// The picture of a message.
pub(super) type Sprite = Rc<HtmlCanvasElement>;

/// The canvas, and the pictures that are copied to it.
#[derive(Debug)]
pub(super) struct Canvas {
    surface: Surface,
    badge: Path2d,
    /// The number of device pixels per CSS pixel.
    density: f64,
    /// The scale of the messages.
    scale: f64,
    /// The colours of terms, indexed by hue. The last one is grey.
    colours: Vec<String>,
    sprites: Vec<(MessageShape, Option<u8>, Sprite)>,
}

impl Canvas {
    /// Finds the page's canvas, if there is one.
    pub(super) fn find() -> Option<Canvas> {
        Some(Canvas {
            surface: Surface::of(document().get_element_by_id(CANVAS)?)?,
            badge: Path2d::new_with_path_string(BADGE).ok()?,
            density: 0.0,
            scale: 0.0,
            colours: Vec::new(),
            sprites: Vec::new(),
        })
    }

    pub(super) fn is_connected(&self) -> bool {
        self.surface.element.is_connected()
    }

    /// Begins a frame. Returns whether the colours or sizes have changed since the last frame, so that earlier pictures
    /// of messages are outdated.
    pub(super) fn begin(&mut self, geometry: &Geometry, scale: f64) -> bool {
        let Surface { element, context } = &self.surface;
        let density = window().device_pixel_ratio();
        let (width, height) = ((geometry.width * density) as u32, (geometry.height * density) as u32);
        if (element.width(), element.height()) != (width, height) {
            element.set_width(width);
            element.set_height(height);
        }
        context.clear_rect(0.0, 0.0, f64::from(width), f64::from(height));
        // Each theme has different colours, so comparing one of them is enough.
        let is_same = self.colours.first().is_some_and(|colour| *colour == colour_of(element));
        if is_same && (density, scale) == (self.density, self.scale) {
            return false;
        }
        (self.density, self.scale) = (density, scale);
        self.colours = (0..=HUES).map(|hue| colour_of_hue(element, hue)).collect();
        let _ = element.set_attribute("data-hue", "0");
        self.sprites.clear();
        true
    }

    /// Returns the picture of a message of this shape and hue. If it is not cached, it is painted from this element.
    pub(super) fn sprite(
        &mut self,
        message: &Element,
        shape: &MessageShape,
        hue: Option<u8>,
    ) -> Option<Sprite> {
        if let Some((.., sprite)) =
            self.sprites.iter().find(|(other, tint, _)| *tint == hue && other == shape)
        {
            return Some(sprite.clone());
        }
        let sprite = Rc::new(paint(message, reach(shape), self.scale * self.density)?);
        if self.sprites.len() >= SPRITES_MAX {
            self.sprites.clear();
        }
        self.sprites.push((shape.clone(), hue, sprite.clone()));
        Some(sprite)
    }

    /// Draws a message. At whole pixels the browser merely copies the picture, which takes half the time.
    pub(super) fn draw(&self, sprite: &Sprite, flight: &PlacedFlight) {
        let place = |middle: f64, size: u32| (middle * self.density - f64::from(size) / 2.0).round();
        let (x, y) = (place(flight.at.x, sprite.width()), place(flight.at.y, sprite.height()));
        let _ = self.surface.context.draw_image_with_html_canvas_element(sprite, x, y);
    }

    /// Ends a frame: erases what lies over the nodes, and draws the rings of their timers.
    pub(super) fn end(&self, geometry: &Geometry, timers: impl Iterator<Item = TimerRing>) {
        let context = &self.surface.context;
        let covered = |draw: &dyn Fn()| {
            let _ = context.set_global_composite_operation("destination-out");
            draw();
            let _ = context.set_global_composite_operation("source-over");
        };
        for timer in timers {
            let at = geometry.node(timer.node);
            context.save();
            let _ = context.translate(at.x * self.density, at.y * self.density);
            let _ = context.scale(geometry.scale * self.density, geometry.scale * self.density);
            covered(&|| {
                context.begin_path();
                let _ = context.arc(0.0, 0.0, COVERED_RADIUS, 0.0, TAU);
                context.fill();
            });
            if let Some(colour) = timer.hue.and_then(|hue| self.colours.get(usize::from(hue))) {
                context.begin_path();
                let _ = context.arc(0.0, 0.0, TIMER_RADIUS, -FRAC_PI_2, TAU * timer.left - FRAC_PI_2);
                context.set_stroke_style_str(colour);
                context.set_line_width(4.0);
                context.stroke();
            }
            covered(&|| context.fill_with_path_2d(&self.badge));
            context.restore();
        }
    }
}

fn colour_of_hue(element: &Element, hue: u8) -> String {
    let _ = element.set_attribute("data-hue", &hue.to_string());
    colour_of(element)
}

fn colour_of(element: &Element) -> String {
    let style = window().get_computed_style(element).ok().flatten();
    style.and_then(|style| style.get_property_value("color").ok()).unwrap_or_default()
}
