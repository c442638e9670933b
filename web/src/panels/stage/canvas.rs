//! The canvas over the stage, which shows everything that moves. As SVG, the browser would need most of a frame's time
//! to repaint hundreds of shapes.

use std::f64::consts::{FRAC_PI_2, TAU};
use std::rc::Rc;

use leptos::prelude::*;
use mini_raft_presenter::graphics::plane::{Point, Rectangle};
use mini_raft_presenter::graphics::term_colour::HUES;
use mini_raft_presenter::panels::stage::shapes::{Body, reach};
use mini_raft_presenter::panels::stage::timers::TimerRing;
use mini_raft_presenter::stage_layout::geometry::Geometry;
use mini_raft_presenter::stage_layout::messages_in_flight::MessageShape;
use web_sys::{Element, HtmlCanvasElement};

use super::sprite::{Surface, paint};

/// The id of the canvas element.
pub(super) const CANVAS: &str = "animation";
/// The radius and the width of a timer's ring, in the units of a node's drawing.
pub const TIMER_RADIUS: f64 = 52.0;
pub const TIMER_WIDTH: f64 = 4.5;
/// The opacity of a message that nobody will get.
const FAINT_OPACITY: f64 = 0.35;
/// Maximum number of cached pictures of messages. The messages of clients contain text, so their pictures differ.
const SPRITES_MAX: usize = 300;

/// The picture of a message.
pub(super) type Sprite = Rc<HtmlCanvasElement>;

/// A message that gets a nose.
pub(super) struct Nose {
    pub(super) body: Body,
    pub(super) at: Point,
    pub(super) heading: Point,
    pub(super) hue: Option<u8>,
    pub(super) has_label: bool,
}

/// The canvas, and the pictures that are copied to it.
#[derive(Debug)]
pub(super) struct Canvas {
    surface: Surface,
    /// The number of device pixels per CSS pixel.
    density: f64,
    scale: f64,
    /// The colours of terms, indexed by hue. The last ones are for what has no term.
    colours: Vec<Colours>,
    sprites: Vec<(MessageShape, Option<u8>, Sprite)>,
}

#[derive(Debug)]
struct Colours {
    timer: String,
    nose: String,
}

impl Canvas {
    /// Finds the page's canvas, if there is one.
    pub(super) fn find() -> Option<Canvas> {
        Some(Canvas {
            surface: Surface::of(document().get_element_by_id(CANVAS)?)?,
            density: 0.0,
            scale: 0.0,
            colours: Vec::new(),
            sprites: Vec::new(),
        })
    }

    pub(super) fn is_connected(&self) -> bool {
        self.surface.element.is_connected()
    }

    /// Begins a frame: fits the canvas to the stage, and clears it. Returns whether the scale or the screen's pixel
    /// density has changed, so that earlier pictures of messages are outdated.
    pub(super) fn begin(&mut self, geometry: &Geometry, scale: f64) -> bool {
        let Surface { element, context } = &self.surface;
        let density = window().device_pixel_ratio();
        let (width, height) = ((geometry.width * density) as u32, (geometry.height * density) as u32);
        if (element.width(), element.height()) != (width, height) {
            element.set_width(width);
            element.set_height(height);
        }
        context.clear_rect(0.0, 0.0, f64::from(width), f64::from(height));
        if (density, scale) == (self.density, self.scale) {
            return false;
        }
        self.density = density;
        self.scale = scale;
        self.colours = (0..=HUES).map(|hue| colours_of_hue(element, hue)).collect();
        self.sprites.clear();
        true
    }

    /// Returns the picture of a message of this shape and hue. If it is not cached, it is painted from this element,
    /// which takes one of `paints_left`.
    pub(super) fn sprite(
        &mut self,
        message: &Element,
        shape: &MessageShape,
        hue: Option<u8>,
        paints_left: &mut usize,
    ) -> Option<Sprite> {
        if let Some((.., sprite)) = self
            .sprites
            .iter()
            .find(|(cached_shape, cached_hue, _)| *cached_hue == hue && cached_shape == shape)
        {
            return Some(sprite.clone());
        }
        if *paints_left == 0 {
            return None;
        }
        let sprite = Rc::new(paint(message, reach(shape), self.scale * self.density)?);
        *paints_left -= 1;
        if self.sprites.len() >= SPRITES_MAX {
            self.sprites.clear();
        }
        self.sprites.push((shape.clone(), hue, sprite.clone()));
        Some(sprite)
    }

    /// Draws a message. At whole pixels the browser merely copies the picture, which takes half the time.
    pub(super) fn draw(&self, sprite: &Sprite, at: Point) {
        let Point { x, y } = self.corner(sprite, at);
        let _ = self.surface.context.draw_image_with_html_canvas_element(sprite, x.round(), y.round());
    }

    /// Draws a message between pixels. A label moves so slowly that it would otherwise be seen to go in steps.
    pub(super) fn draw_exactly(&self, sprite: &Sprite, at: Point) {
        let Point { x, y } = self.corner(sprite, at);
        let _ = self.surface.context.draw_image_with_html_canvas_element(sprite, x, y);
    }

    /// Returns the upper left corner of a picture with this centre, in device pixels.
    fn corner(&self, sprite: &Sprite, at: Point) -> Point {
        let x = at.x * self.density - f64::from(sprite.width()) / 2.0;
        let y = at.y * self.density - f64::from(sprite.height()) / 2.0;
        Point { x, y }
    }

    /// Draws a message that nobody will get.
    pub(super) fn draw_faintly(&self, sprite: &Sprite, at: Point) {
        self.surface.context.set_global_alpha(FAINT_OPACITY);
        self.draw(sprite, at);
        self.surface.context.set_global_alpha(1.0);
    }

    /// Draws the noses of messages. A mark under a label gets none, which would seem to be that label's.
    pub(super) fn draw_noses(&self, noses: &[Nose]) {
        let context = &self.surface.context;
        let is_under = |mark: &Nose, label: &Nose| {
            label.has_label && !mark.has_label && label.body.covers(label.at, mark.at, self.scale)
        };
        for nose in noses.iter().filter(|nose| !noses.iter().any(|other| is_under(nose, other))) {
            context.begin_path();
            for corner in nose.body.nose(nose.heading) {
                let Point { x, y } = nose.at.moved(corner, self.scale);
                context.line_to(x * self.density, y * self.density);
            }
            context.set_fill_style_str(&self.colours[usize::from(nose.hue.unwrap_or(HUES))].nose);
            context.fill();
        }
    }

    /// Draws each election timer as an arc around its server. `timer.left` is the fraction of the timeout that remains.
    pub(super) fn draw_timers(&self, geometry: &Geometry, timers: impl Iterator<Item = TimerRing>) {
        let context = &self.surface.context;
        let radius = TIMER_RADIUS * geometry.scale * self.density;
        context.set_line_width(TIMER_WIDTH * geometry.scale * self.density);
        for timer in timers {
            let Some(hue) = timer.hue else { continue };
            // The ring shrinks clockwise towards the top, so its last piece is on the left, where no power button hides it.
            let at = geometry.node(timer.node);
            let start = -FRAC_PI_2 - TAU * timer.left;
            context.begin_path();
            let _ = context.arc(at.x * self.density, at.y * self.density, radius, start, -FRAC_PI_2);
            context.set_stroke_style_str(&self.colours[usize::from(hue)].timer);
            context.stroke();
        }
    }

    /// Erases an area, so that what lies below the canvas can be read.
    pub(super) fn erase(&self, area: &Rectangle) {
        let [x, y, width, height] =
            [area.centre.x, area.centre.y, area.width, area.height].map(|length| length * self.density);
        self.surface.context.clear_rect(x - width / 2.0, y - height / 2.0, width, height);
    }
}

/// Reads the colours that the style sheet gives the canvas while it has this hue.
fn colours_of_hue(element: &Element, hue: u8) -> Colours {
    let _ = element.set_attribute("data-hue", &hue.to_string());
    let style = window().get_computed_style(element).ok().flatten();
    let read =
        |name| style.as_ref().and_then(|style| style.get_property_value(name).ok()).unwrap_or_default();
    Colours { timer: read("stroke"), nose: read("fill") }
}
