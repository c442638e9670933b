//! The sprite of a message: its shape is painted once in the colours of the style sheet, then copied in each frame.

use leptos::prelude::*;
use mini_raft_presenter::panels::stage::shapes::PILL_PADDING;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::js_sys::{Array, parse_float};
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement, Path2d};

/// Half the height of a picture, in units of the shapes.
const HALF_HEIGHT: f64 = 18.0;
/// Margin on both sides of the shape, for the width of its outline.
const MARGIN: f64 = 3.0;

/// A canvas with its drawing context.
#[derive(Clone, Debug)]
pub(super) struct Surface {
    pub(super) element: HtmlCanvasElement,
    pub(super) context: CanvasRenderingContext2d,
}

impl Surface {
    /// Returns `None` if the element is not a canvas, or the browser provides no drawing context.
    pub(super) fn of(element: Element) -> Option<Surface> {
        let element: HtmlCanvasElement = element.dyn_into().ok()?;
        let context = element.get_context("2d").ok()??.dyn_into().ok()?;
        Some(Surface { element, context })
    }
}

/// Paints the shape of this message. The shape extends by `reach` to both sides of its centre. `zoom` is the number of
/// device pixels per unit of the shape.
pub(super) fn paint(message: &Element, reach: f64, zoom: f64) -> Option<HtmlCanvasElement> {
    let surface = Surface::of(document().create_element("canvas").ok()?)?;
    let half_width = reach + MARGIN;
    surface.element.set_width((2.0 * half_width * zoom).ceil() as u32);
    surface.element.set_height((2.0 * HALF_HEIGHT * zoom).ceil() as u32);
    let context = &surface.context;
    context.scale(zoom, zoom).ok()?;
    context.translate(half_width, HALF_HEIGHT).ok()?;
    context.set_text_align("center");
    let parts = message.query_selector_all(".figure :is(path, text)").ok()?;
    for position in 0..parts.length() {
        paint_part(context, &parts.get(position)?.dyn_into().ok()?, reach)?;
    }
    Some(surface.element)
}

/// Paints one `<text>` or `<path>` of a shape in its computed style.
fn paint_part(context: &CanvasRenderingContext2d, part: &Element, reach: f64) -> Option<()> {
    let style = window().get_computed_style(part).ok()??;
    let property = |name| style.get_property_value(name).unwrap_or_default();
    let fill = property("fill");
    let stroke = property("stroke");
    context.set_fill_style_str(&fill);
    if part.tag_name() == "text" {
        context
            .set_font(&[property("font-weight"), property("font-size"), property("font-family")].join(" "));
        let y = number(&part.get_attribute("y")?)?;
        // A wide font is condensed, so that the words stay inside their shape.
        let width = 2.0 * (reach - PILL_PADDING);
        return context.fill_text_with_max_width(&part.text_content()?, 0.0, y, width).ok();
    }
    let path = Path2d::new_with_path_string(&part.get_attribute("d")?).ok()?;
    if fill != "none" {
        context.fill_with_path_2d(&path);
    }
    if stroke != "none" {
        context.set_stroke_style_str(&stroke);
        context.set_line_width(number(&property("stroke-width"))?);
        context.set_line_cap(&property("stroke-linecap"));
        context.set_line_join(&property("stroke-linejoin"));
        let dashes = property("stroke-dasharray");
        let dashes: Array = dashes.split([',', ' ']).filter_map(number).map(JsValue::from).collect();
        context.set_line_dash(&dashes).ok()?;
        context.stroke_with_path(&path);
    }
    Some(())
}

/// Returns the number in a length such as `1.5px`.
fn number(length: &str) -> Option<f64> {
    Some(parse_float(length)).filter(|number| !number.is_nan())
}
