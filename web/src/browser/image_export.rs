//! Saves a drawing of the page as a picture.

use js_sys::Promise;
use leptos::prelude::{document, window};
use leptos::task::spawn_local;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, CanvasRenderingContext2d, DomRect, Element, HtmlCanvasElement, HtmlImageElement, Url,
    XmlSerializer, console,
};

use super::files::{blob, save};
use super::{find, find_all};

const SVG: &str = "http://www.w3.org/2000/svg";
/// The properties that a saved drawing needs from the style sheet.
const STYLES: &str = "fill fill-opacity stroke stroke-width stroke-dasharray stroke-dashoffset stroke-linecap \
                      stroke-linejoin stroke-opacity opacity font-family font-size font-weight text-anchor \
                      dominant-baseline visibility display paint-order transform transform-origin transform-box";
/// Number of frames in which the diagram is drawn, measured, and drawn again after its tab opens.
const FRAMES_TO_DRAW: u32 = 5;
/// Pixels of a PNG file for each pixel of the page, so that it can be printed.
const PNG_SCALE: f64 = 2.0;

/// The format of a saved picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PictureFormat {
    /// Shapes.
    Svg,
    /// Pixels.
    Png,
}

impl PictureFormat {
    /// The ending of a file's name, without its dot.
    pub fn ending(self) -> &'static str {
        match self {
            PictureFormat::Svg => "svg",
            PictureFormat::Png => "png",
        }
    }
}

/// Saves the `<svg>` that matches the selector as a file. `name` has no ending.
pub fn save_picture(name: &str, selector: &'static str, format: PictureFormat) {
    let name = format!("{name}.{}", format.ending());
    spawn_local(async move {
        if let Err(error) = picture(selector, format).await.and_then(|content| save(&name, &content)) {
            console::error_1(&error);
        }
    });
}

async fn picture(selector: &str, format: PictureFormat) -> Result<Blob, JsValue> {
    let open_tab = find("[role=tab][aria-selected=true]");
    // The diagram exists only while its tab is open.
    if find(selector).is_none() {
        find("#tab-diagram").ok_or("the diagram has no tab")?.click();
    }
    for _ in 0..FRAMES_TO_DRAW {
        Promise::new(&mut |fulfil, _| drop(window().request_animation_frame(&fulfil))).await?;
    }
    let drawing = find(selector).ok_or("the drawing is not on the page")?;
    let size = drawing.get_bounding_client_rect();
    let svg = as_svg(&drawing, &size)?;
    if let Some(tab) = open_tab {
        tab.click();
    }
    match format {
        PictureFormat::Svg => Ok(svg),
        PictureFormat::Png => as_png(&svg, &size).await,
    }
}

/// Returns a copy of a drawing that looks the same without the page and its style sheet.
fn as_svg(drawing: &Element, size: &DomRect) -> Result<Blob, JsValue> {
    let style_of = |element: &Element| window().get_computed_style(element)?.ok_or(JsValue::from("no style"));
    let copy: Element = drawing.clone_node_with_deep(true)?.unchecked_into();
    for (part, copied) in find_all(drawing, "*").iter().zip(find_all(&copy, "*")) {
        // The page's Content-Security-Policy blocks a `style` attribute, but not this.
        let (from, to) = (style_of(part)?, copied.style());
        for name in STYLES.split(' ') {
            let value = from.get_property_value(name)?;
            if !value.is_empty() {
                to.set_property(name, &value)?;
            }
        }
    }
    let body = document().body().ok_or("no body")?;
    let paper = document().create_element_ns(Some(SVG), "rect")?;
    paper.set_attribute("width", "100%")?;
    paper.set_attribute("height", "100%")?;
    paper.set_attribute("fill", &style_of(&body)?.get_property_value("background-color")?)?;
    copy.prepend_with_node_1(&paper)?;
    copy.set_attribute("xmlns", SVG)?;
    copy.set_attribute("width", &size.width().to_string())?;
    copy.set_attribute("height", &size.height().to_string())?;
    blob("image/svg+xml", &XmlSerializer::new()?.serialize_to_string(&copy)?)
}

async fn as_png(svg: &Blob, size: &DomRect) -> Result<Blob, JsValue> {
    let (image, url) = (HtmlImageElement::new()?, Url::create_object_url_with_blob(svg)?);
    image.set_src(&url);
    image.decode().await?;
    let (width, height) = ((size.width() * PNG_SCALE).floor(), (size.height() * PNG_SCALE).floor());
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.unchecked_into();
    canvas.set_width(width as u32);
    canvas.set_height(height as u32);
    let pen: CanvasRenderingContext2d = canvas.get_context("2d")?.ok_or("no canvas")?.unchecked_into();
    pen.draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)?;
    Url::revoke_object_url(&url)?;
    Promise::new(&mut |fulfil, _| drop(canvas.to_blob(&fulfil))).await?.dyn_into()
}
