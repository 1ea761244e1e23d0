//! Exports an SVG element of the page, with its computed styles inlined.

use super::leave::save_picture;
use super::window::{document, save_text, spare_canvas, window};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{CssStyleDeclaration, Element, HtmlImageElement, XmlSerializer};

/// The CSS properties to inline.
const LOOKS: [&str; 18] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-width",
    "stroke-opacity",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "opacity",
    "font-family",
    "font-size",
    "font-weight",
    "font-style",
    "text-anchor",
    "dominant-baseline",
    "paint-order",
    "visibility",
    "display",
];
/// PNG pixels per screen pixel.
const SCALE: f64 = 2.0;

/// The first SVG in the button's panel.
fn picture_near(button: &Element) -> Option<Element> {
    button.closest(".panel").ok()??.query_selector("svg[viewBox], svg#cluster").ok()?
}

fn style_of(element: &Element) -> Option<CssStyleDeclaration> {
    window().get_computed_style(element).ok()?
}

/// A standalone SVG, with its width and height on screen.
fn whole(picture: &Element) -> Option<(String, f64, f64)> {
    let copy: Element = picture.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    let (shown, copied) = (picture.query_selector_all("*").ok()?, copy.query_selector_all("*").ok()?);
    let inner =
        (0..shown.length()).filter_map(|i| Some((shown.get(i)?.dyn_into().ok()?, copied.get(i)?.dyn_into().ok()?)));
    let all: Vec<(Element, Element)> = std::iter::once((picture.clone(), copy.clone())).chain(inner).collect();
    for (from, to) in &all {
        let style = style_of(from)?;
        let looks = LOOKS.iter().filter_map(|name| {
            let value = style.get_property_value(name).ok().filter(|value| !value.is_empty())?;
            Some(format!("{name}:{value}"))
        });
        let looks: Vec<String> = looks.collect();
        to.set_attribute("style", &looks.join(";")).ok()?;
        for name in ["class", "tabindex"] {
            let _ = to.remove_attribute(name);
        }
    }
    let place = picture.get_bounding_client_rect();
    let (w, h) = (place.width(), place.height());
    let paper = style_of(&document().document_element()?)?.get_property_value("--paper").unwrap_or_default();
    let own = copy.get_attribute("style").unwrap_or_default();
    copy.set_attribute("style", &format!("{own};background:{paper}")).ok()?;
    for (name, value) in [("width", w.to_string()), ("height", h.to_string())] {
        copy.set_attribute(name, &value).ok()?;
    }
    if !copy.has_attribute("viewBox") {
        copy.set_attribute("viewBox", &format!("0 0 {w} {h}")).ok()?;
    }
    let text = XmlSerializer::new().ok()?.serialize_to_string(&copy).ok()?;
    Some((text, w, h))
}

/// Downloads the picture in the button's panel as SVG or PNG. `then` gets whether that worked.
pub(crate) fn save_view(button: &Element, name: &str, as_pixels: bool, then: impl FnOnce(bool) + 'static) {
    let Some((text, w, h)) = picture_near(button).and_then(|picture| whole(&picture)) else { return then(false) };
    if !as_pixels {
        save_text(&text, &format!("{name}.svg"), "image/svg+xml");
        return then(true);
    }
    let name = format!("{name}.png");
    spawn_local(async move {
        match painted(&text, w, h).await {
            Some(canvas) => save_picture(&canvas, name, then),
            None => then(false),
        }
    });
}

async fn painted(svg: &str, w: f64, h: f64) -> Option<web_sys::HtmlCanvasElement> {
    let image = HtmlImageElement::new().ok()?;
    image.set_src(&format!("data:image/svg+xml;charset=utf-8,{}", js_sys::encode_uri_component(svg)));
    JsFuture::from(image.decode()).await.ok()?;
    let (w, h) = ((w * SCALE).round(), (h * SCALE).round());
    let (canvas, context) = spare_canvas(w as u32, h as u32)?;
    context.draw_image_with_html_image_element_and_dw_and_dh(&image, 0.0, 0.0, w, h).ok()?;
    Some(canvas)
}
