//! Saves a drawing of the page as a picture: an `<svg>`, the canvas that lies over it, and others below it.

use js_sys::Promise;
use leptos::prelude::{document, window};
use mini_raft_presenter::panels::stage::slide::PICTURE_WIDTH;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    Blob, CanvasRenderingContext2d, CssStyleDeclaration, Element, HtmlCanvasElement, HtmlElement,
    HtmlImageElement, Url, XmlSerializer,
};

use super::files::{blob, save};
use super::{find, find_all};

const SVG: &str = "http://www.w3.org/2000/svg";
const SVG_TYPE: &str = "image/svg+xml";
/// The properties that a saved drawing needs from the style sheet.
const STYLES: &str = "fill fill-opacity stroke stroke-width stroke-dasharray stroke-dashoffset stroke-linecap \
                      stroke-linejoin stroke-opacity opacity font-family font-size font-weight text-anchor \
                      dominant-baseline visibility display paint-order transform transform-origin transform-box \
                      translate scale rotate font-style text-decoration letter-spacing r rx vector-effect";
/// Number of frames in which a new drawing is drawn, measured, and drawn again.
const FRAMES_TO_DRAW: u32 = 5;
/// Pixels of a PNG file for each pixel of the page, so that it can be printed.
const PNG_SCALE: f64 = 2.0;
/// The height up to which a drawing is enlarged to fill the width of a picture.
const ENLARGED_HEIGHT_MAX: f64 = 520.0;
/// What may tell about the stage, in the order in which one takes the place of the next.
const NARRATORS: [&str; 4] =
    [".notice[data-tone=moment] p", ".caption > p", ".move-note > span", ".stage-note > span"];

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

/// Returns the words with which the page tells about the stage now. They may be empty.
pub fn words_of_stage() -> String {
    let Some(run) = find(".run") else { return String::new() };
    let mut narrators = NARRATORS.into_iter().map(|selector| find_all(&run, selector));
    let parts = narrators.find(|parts| !parts.is_empty()).unwrap_or_default();
    parts.iter().filter_map(|part| part.text_content()).collect::<Vec<_>>().join(" ")
}

/// Saves the first visible `<svg>` that matches the selector as a file. With `below`, the picture is a column of
/// [`PICTURE_WIDTH`], in which all that match it follow. `name` has no ending.
///
/// # Errors
/// Returns what the browser has thrown, or that there is no such drawing.
pub async fn save_picture(
    name: &str,
    selector: &str,
    below: Option<&str>,
    format: PictureFormat,
) -> Result<(), JsValue> {
    // The caller may have only just added the drawing to the page.
    for _ in 0..FRAMES_TO_DRAW {
        Promise::new(&mut |fulfil, _| drop(window().request_animation_frame(&fulfil))).await?;
    }
    let page = find("body").ok_or("no body")?;
    let drawing =
        find_all(&page, selector).into_iter().find(is_shown).ok_or("the drawing is not on the page")?;
    let overlay: Option<HtmlCanvasElement> =
        find(&format!("{selector} ~ canvas")).map(JsCast::unchecked_into);
    let width = if below.is_some() { PICTURE_WIDTH } else { drawing.get_bounding_client_rect().width() };
    let first_height = height_in_column(&drawing, width, ENLARGED_HEIGHT_MAX);
    let mut rows = vec![(drawing, first_height)];
    for other in below.map(|below| find_all(&page, below)).unwrap_or_default() {
        let height = height_in_column(&other, width, 0.0);
        rows.push((other, height));
    }
    let (mut svg, height) = as_svg(&rows, width)?;
    let content = match format {
        PictureFormat::Png => as_png(&svg, (width, height), overlay, first_height).await?,
        PictureFormat::Svg => {
            // The canvas is added to the SVG's text, because the page's Content-Security-Policy would block an
            // `<image>` element.
            if let Some((overlay, end)) = overlay.zip(svg.rfind("</svg>")) {
                let url = overlay.to_data_url()?;
                svg.insert_str(
                    end,
                    &format!(r#"<image width="100%" height="{first_height}" href="{url}"/>"#),
                );
            }
            blob(SVG_TYPE, &svg)?
        }
    };
    save(&format!("{name}.{}", format.ending()), &content)
}

fn is_shown(drawing: &HtmlElement) -> bool {
    drawing.get_bounding_client_rect().height() > 0.0
}

/// Returns the height of a drawing that fits into this width. It grows at most to `enlarged_max`.
fn height_in_column(drawing: &HtmlElement, width: f64, enlarged_max: f64) -> f64 {
    let size = drawing.get_bounding_client_rect();
    (size.height() * width / size.width()).min(size.height().max(enlarged_max))
}

/// Returns one SVG of this width, and its height. Each drawing stands in the middle of a row of the given height.
fn as_svg(rows: &[(HtmlElement, f64)], width: f64) -> Result<(String, f64), JsValue> {
    let mut content = String::new();
    let mut top = 0.0;
    for (drawing, height) in rows {
        let size = drawing.get_bounding_client_rect();
        let copy = styled_copy(drawing)?;
        for (name, value) in [("y", top), ("width", width), ("height", *height)] {
            copy.set_attribute(name, &value.to_string())?;
        }
        if !copy.has_attribute("viewBox") {
            copy.set_attribute("viewBox", &format!("0 0 {} {}", size.width(), size.height()))?;
        }
        content += &XmlSerializer::new()?.serialize_to_string(&copy)?.replace(is_outside_xml, "\u{fffd}");
        top += height;
    }
    let body = document().body().ok_or("no body")?;
    let colour = style_of(&body)?.get_property_value("background-color")?;
    let paper = format!(r#"<rect width="100%" height="100%" fill="{colour}"/>"#);
    Ok((format!(r#"<svg xmlns="{SVG}" width="{width}" height="{top}">{paper}{content}</svg>"#), top))
}

/// Whether XML has no way to write this character. A key or a value may contain it, and the browser does not check.
fn is_outside_xml(letter: char) -> bool {
    matches!(letter, '\0'..='\u{8}' | '\u{b}' | '\u{c}' | '\u{e}'..='\u{1f}' | '\u{fffe}' | '\u{ffff}')
}

fn style_of(element: &Element) -> Result<CssStyleDeclaration, JsValue> {
    window().get_computed_style(element)?.ok_or(JsValue::from("no style"))
}

/// Returns a copy of a drawing that looks the same without the page and its style sheet.
fn styled_copy(drawing: &Element) -> Result<Element, JsValue> {
    let copy: Element = drawing.clone_node_with_deep(true)?.unchecked_into();
    for (part, copied) in find_all(drawing, "*").iter().zip(find_all(&copy, "*")) {
        // The page's Content-Security-Policy blocks a `style` attribute, but allows `set_property`.
        let from = style_of(part)?;
        let to = copied.style();
        for name in STYLES.split(' ') {
            let value = from.get_property_value(name)?;
            // Some browsers compute no `transform` from the attribute, and their `none` would override it.
            if !value.is_empty() && (name, &*value) != ("transform", "none") {
                to.set_property(name, &value)?;
            }
        }
    }
    Ok(copy)
}

/// Paints an SVG of this size as a PNG. `overlay` is a canvas that lies over the SVG's first row, whose height is
/// `covered_height`.
async fn as_png(
    svg: &str,
    (width, height): (f64, f64),
    overlay: Option<HtmlCanvasElement>,
    covered_height: f64,
) -> Result<Blob, JsValue> {
    let [width, height, covered_height] =
        [width, height, covered_height].map(|length| (length * PNG_SCALE).floor());
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.unchecked_into();
    canvas.set_width(width as u32);
    canvas.set_height(height as u32);
    let context: CanvasRenderingContext2d = canvas.get_context("2d")?.ok_or("no canvas")?.unchecked_into();
    // The overlay is copied first, because a playing run moves on while the drawing is decoded.
    if let Some(overlay) = overlay {
        // Like the drawing, it keeps its proportions.
        let own_width = f64::from(overlay.width());
        let own_height = f64::from(overlay.height());
        let scale = (width / own_width).min(covered_height / own_height);
        let (x, y) = ((width - own_width * scale) / 2.0, (covered_height - own_height * scale) / 2.0);
        context.draw_image_with_html_canvas_element_and_dw_and_dh(
            &overlay,
            x,
            y,
            own_width * scale,
            own_height * scale,
        )?;
    }
    let image = HtmlImageElement::new()?;
    let url = Url::create_object_url_with_blob(&blob(SVG_TYPE, svg)?)?;
    image.set_src(&url);
    image.decode().await?;
    // This puts the drawing behind the overlay.
    context.set_global_composite_operation("destination-over")?;
    context.draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, width, height)?;
    Url::revoke_object_url(&url)?;
    Promise::new(&mut |fulfil, _| drop(canvas.to_blob(&fulfil))).await?.dyn_into()
}
