//! The browser window: frames, storage, the URL, the clipboard, downloads and panics.

use super::worker;
use gloo_timers::callback::Timeout;
use js_sys::{Array, Function, Reflect};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    Blob, BlobPropertyBag, CanvasRenderingContext2d, Element, HtmlAnchorElement, HtmlCanvasElement, HtmlElement,
    ResizeObserver,
};

thread_local! {
    /// The current scenario, for the failure panel.
    static SCENARIO: RefCell<String> = const { RefCell::new(String::new()) };
}

pub(crate) fn window() -> web_sys::Window {
    web_sys::window().expect("the page runs in a window")
}

pub(crate) fn document() -> web_sys::Document {
    window().document().expect("a window has a document")
}

/// The app's mount point. The failure panel is outside it.
pub(crate) fn root() -> web_sys::Element {
    document().get_element_by_id("app").expect("index.html has an #app element")
}

/// Milliseconds since the page was opened.
pub(crate) fn now_ms() -> f64 {
    window().performance().map_or(0.0, |p| p.now())
}

/// Whether the tab is in the background.
pub(crate) fn is_hidden() -> bool {
    document().hidden()
}

/// Puts the scenario where the failure panel finds it.
pub(crate) fn remember_scenario(json: String) {
    SCENARIO.with(|s| *s.borrow_mut() = json);
}

/// A panic shows a panel with the scenario in it, never a white page.
pub(crate) fn catch_panics() {
    yew::set_custom_panic_hook(Box::new(|info| {
        let what = info.to_string();
        if worker::worker_failed(&what) {
            return;
        }
        let scenario = SCENARIO.with(|s| s.try_borrow().map(|s| s.clone()).unwrap_or_default());
        let show = Reflect::get(&window(), &"lightconeFailed".into());
        if let Ok(show) = show.and_then(|f| f.dyn_into::<Function>()) {
            let _ = show.call2(&JsValue::NULL, &what.into(), &scenario.into());
        }
    }));
}

/// Calls back at the next frame, with its time in milliseconds.
pub(crate) struct Frames {
    closure: Closure<dyn FnMut(f64)>,
    asked: Rc<Cell<bool>>,
}

impl Frames {
    pub(crate) fn new(mut on_frame: impl FnMut(f64) + 'static) -> Frames {
        let asked = Rc::new(Cell::new(false));
        let open = Rc::clone(&asked);
        let closure = Closure::new(move |ms| {
            open.set(false);
            on_frame(ms);
        });
        Frames { closure, asked }
    }

    /// Requests a frame unless one is pending.
    pub(crate) fn ask(&self) {
        if !self.asked.replace(true) {
            let _ = window().request_animation_frame(self.closure.as_ref().unchecked_ref());
        }
    }
}

/// Adds a permanent event listener to the window.
pub(crate) fn on_window<E: JsCast + 'static>(name: &str, handler: impl FnMut(E) + 'static) {
    let mut handler = handler;
    let closure = Closure::<dyn FnMut(JsValue)>::new(move |e: JsValue| handler(e.unchecked_into()));
    let _ = window().add_event_listener_with_callback(name, closure.as_ref().unchecked_ref());
    closure.forget();
}

pub(crate) fn when_fonts_are_ready(then: impl FnOnce() + 'static) {
    let fonts = document().fonts();
    for weight in ["400", "600"] {
        let _ = fonts.load(&format!("{weight} 12px \"Lightcone Sans\""));
    }
    wasm_bindgen_futures::spawn_local(async move {
        if let Ok(ready) = fonts.ready() {
            let _ = JsFuture::from(ready).await;
        }
        then();
    });
}

/// Matches a canvas's resolution to its size. Returns the context, width, height and device pixel ratio.
pub(crate) fn fit_canvas(canvas: &HtmlCanvasElement) -> Option<(CanvasRenderingContext2d, f64, f64, f64)> {
    let (w, h) = (f64::from(canvas.client_width()), f64::from(canvas.client_height()));
    let scale = window().device_pixel_ratio().clamp(1.0, 4.0);
    let (pw, ph) = ((w * scale).round() as u32, (h * scale).round() as u32);
    if canvas.width() != pw || canvas.height() != ph {
        canvas.set_width(pw);
        canvas.set_height(ph);
    }
    Some((context(canvas)?, w, h, scale))
}

/// Sizes a canvas in CSS pixels. Returns the context and the device pixel ratio.
pub(crate) fn size_canvas(canvas: &HtmlCanvasElement, w: f64, h: f64) -> Option<(CanvasRenderingContext2d, f64)> {
    let scale = window().device_pixel_ratio().clamp(1.0, 4.0);
    canvas.set_width((w * scale).round() as u32);
    canvas.set_height((h * scale).round() as u32);
    Some((context(canvas)?, scale))
}

fn context(canvas: &HtmlCanvasElement) -> Option<CanvasRenderingContext2d> {
    canvas.get_context("2d").ok()??.dyn_into().ok()
}

/// An off-screen canvas.
pub(crate) fn spare_canvas(width: u32, height: u32) -> Option<(HtmlCanvasElement, CanvasRenderingContext2d)> {
    let canvas: HtmlCanvasElement = document().create_element("canvas").ok()?.dyn_into().ok()?;
    canvas.set_width(width);
    canvas.set_height(height);
    let ctx = context(&canvas)?;
    Some((canvas, ctx))
}

/// Downloads a text with the media type `kind`.
pub(crate) fn save_text(text: &str, name: &str, kind: &str) {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    if let Ok(blob) = Blob::new_with_str_sequence_and_options(&Array::of1(&text.into()), &options) {
        save_blob(&blob, name);
    }
}

pub(super) fn save_blob(blob: &Blob, name: &str) {
    let Ok(url) = web_sys::Url::create_object_url_with_blob(blob) else { return };
    if let Some(link) = document().create_element("a").ok().and_then(|e| e.dyn_into::<HtmlAnchorElement>().ok()) {
        link.set_href(&url);
        link.set_download(name);
        link.click();
    }
    gloo_timers::callback::Timeout::new(10_000, move || drop(web_sys::Url::revoke_object_url(&url))).forget();
}

/// `None` in an insecure context.
pub(super) fn clipboard() -> Option<web_sys::Clipboard> {
    let found = Reflect::get(&window().navigator(), &"clipboard".into()).ok()?;
    (!found.is_undefined()).then(|| found.unchecked_into())
}

/// Copies text to the clipboard. `then` gets whether that worked.
pub(crate) fn copy(text: &str, then: impl FnOnce(bool) + 'static) {
    let Some(clipboard) = clipboard() else { return then(false) };
    let promise = clipboard.write_text(text);
    wasm_bindgen_futures::spawn_local(async move { then(JsFuture::from(promise).await.is_ok()) });
}

/// Reads local storage; `None` also if the browser denies access.
pub(crate) fn stored(key: &str) -> Option<String> {
    window().local_storage().ok()??.get_item(key).ok()?
}

/// Writes local storage, ignoring failure.
pub(crate) fn store(key: &str, value: &str) {
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.set_item(key, value);
    }
}

/// The values in session storage and local storage, in that order.
pub(crate) fn kept(key: &str) -> Vec<String> {
    kept_here(key).into_iter().chain(stored(key)).collect()
}

/// Writes session storage and local storage. Returns false if both fail.
pub(crate) fn keep(key: &str, value: &str) -> bool {
    let here = keep_in(window().session_storage(), key, value);
    let everywhere = keep_in(window().local_storage(), key, value);
    here || everywhere
}

fn keep_in(storage: Result<Option<web_sys::Storage>, JsValue>, key: &str, value: &str) -> bool {
    let Ok(Some(storage)) = storage else { return false };
    let kept = storage.set_item(key, value).is_ok();
    if !kept {
        // Do not leave a stale value.
        let _ = storage.remove_item(key);
    }
    kept
}

/// Reads session storage.
pub(crate) fn kept_here(key: &str) -> Option<String> {
    window().session_storage().ok()??.get_item(key).ok()?
}

/// Reads and removes a value in session storage, so that it cannot crash the page twice.
pub(crate) fn taken_here(key: &str) -> Option<String> {
    let kept = kept_here(key);
    keep_here(key, None);
    kept
}

/// Writes or removes a value in session storage. Returns false if it does not fit.
pub(crate) fn keep_here(key: &str, value: Option<&str>) -> bool {
    if let Some(value) = value {
        return keep_in(window().session_storage(), key, value);
    }
    if let Ok(Some(storage)) = window().session_storage() {
        let _ = storage.remove_item(key);
    }
    true
}

/// Whether the page was loaded by a reload, Back or Forward.
pub(crate) fn is_back() -> bool {
    let entry = window().performance().map(|p| p.get_entries_by_type("navigation").get(0));
    let how = entry.and_then(|entry| Reflect::get(&entry, &"type".into()).ok()).and_then(|how| how.as_string());
    how.is_some_and(|how| how != "navigate")
}

/// The part of the address after `#`.
pub(crate) fn hash() -> String {
    window().location().hash().unwrap_or_default().trim_start_matches('#').to_string()
}

pub(crate) fn address() -> String {
    window().location().href().unwrap_or_default()
}

/// The URL without query and fragment.
pub(crate) fn base() -> String {
    address().split(['?', '#']).next().unwrap_or_default().to_string()
}

/// Percent-decodes a text.
pub(crate) fn decode(text: &str) -> Option<String> {
    js_sys::decode_uri_component(text).ok().map(Into::into)
}

pub(crate) fn set_title(title: &str) {
    document().set_title(title);
}

/// Sets an attribute of the root element, for the style sheet.
pub(crate) fn set_root(name: &str, value: &str) {
    if let Some(root) = document().document_element() {
        let _ = root.set_attribute(name, value);
    }
}

pub(crate) fn window_width() -> f64 {
    window().inner_width().ok().and_then(|width| width.as_f64()).unwrap_or_default()
}

pub(crate) fn window_height() -> f64 {
    window().inner_height().ok().and_then(|height| height.as_f64()).unwrap_or_default()
}

/// Evaluates a media query such as `(prefers-color-scheme: dark)`.
pub(crate) fn prefers(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|m| m.matches())
}

/// Whether the narrow layout applies. The style sheets use the same breakpoint.
pub(crate) fn is_small() -> bool {
    prefers("(max-width: 900px)")
}

pub(crate) fn print() {
    let _ = window().print();
}

/// Sets the HTML to print instead of the page. An empty string prints the page.
pub(crate) fn put_on_paper(html: &str) {
    if let Some(paper) = document().get_element_by_id("paper") {
        paper.set_inner_html(html);
    }
}

pub(crate) fn focus(selector: &str) {
    focus_on(document().query_selector(selector).ok().flatten().as_ref());
}

/// Whether the target is a form field of any kind.
pub(crate) fn is_typing(target: Option<web_sys::EventTarget>) -> bool {
    let Some(element) = target.and_then(|t| t.dyn_into::<HtmlElement>().ok()) else { return false };
    matches!(element.tag_name().as_str(), "INPUT" | "SELECT" | "TEXTAREA")
}

/// Whether the target takes typed text.
pub(crate) fn is_text(target: Option<web_sys::EventTarget>) -> bool {
    let Some(element) = target.and_then(|t| t.dyn_into::<HtmlElement>().ok()) else { return false };
    element.is_content_editable()
        || element.matches("textarea, select, input:not([type=range]):not([type=checkbox])").unwrap_or(false)
}

pub(crate) fn is_check_box(target: Option<web_sys::EventTarget>) -> bool {
    let Some(element) = target.and_then(|t| t.dyn_into::<HtmlElement>().ok()) else { return false };
    element.matches("input[type=checkbox]").unwrap_or(false)
}

/// Whether the target overflows, so that the arrow keys scroll it.
pub(crate) fn is_scrolled(target: Option<web_sys::EventTarget>) -> bool {
    let Some(element) = target.and_then(|t| t.dyn_into::<HtmlElement>().ok()) else { return false };
    let larger =
        element.scroll_width() > element.client_width() + 1 || element.scroll_height() > element.client_height() + 1;
    larger && element.matches(".scroll").unwrap_or(false)
}

/// Calls back when an element is resized.
pub(crate) struct Sizes {
    observer: Option<ResizeObserver>,
    seen: RefCell<Option<Element>>,
    _closure: Closure<dyn FnMut()>,
}

impl Sizes {
    pub(crate) fn new(then: impl Fn() + 'static) -> Sizes {
        let then = Rc::new(then);
        let closure = Closure::<dyn FnMut()>::new(move || {
            // Deferred, because resizing inside the callback would trigger the observer again.
            let then = Rc::clone(&then);
            Timeout::new(0, move || then()).forget();
        });
        let observer = ResizeObserver::new(closure.as_ref().unchecked_ref()).ok();
        Sizes { observer, seen: RefCell::default(), _closure: closure }
    }

    /// Replaces the observed element.
    pub(crate) fn watch(&self, element: Option<Element>) {
        let Some(observer) = self.observer.as_ref().filter(|_| *self.seen.borrow() != element) else { return };
        observer.disconnect();
        element.iter().for_each(|element| observer.observe(element));
        self.seen.replace(element);
    }
}

/// Focuses `first` inside `place` on mount, and restores the focus on unmount.
#[yew::hook]
pub(crate) fn use_focus(place: yew::NodeRef, first: &'static str) {
    yew::use_effect_with((), move |()| {
        let before = document().active_element();
        // Fall back to the container if the element is gone by then, such as a dropped message.
        let around = before.as_ref().and_then(|e| e.parent_element()?.closest("[tabindex]").ok()?);
        let inside = place.cast::<web_sys::Element>().and_then(|e| e.query_selector(first).ok().flatten());
        focus_on(inside.as_ref());
        move || {
            let back = before.filter(|e| e.is_connected()).or(around);
            if let Some(element) = back {
                focus_still(element.unchecked_ref());
            }
        }
    });
}

/// Focuses without scrolling.
pub(super) fn focus_still(element: &HtmlElement) {
    let still = web_sys::FocusOptions::new();
    still.set_prevent_scroll(true);
    let _ = element.focus_with_options(&still);
}

/// Also works for SVG elements.
pub(crate) fn focus_on(element: Option<&web_sys::Element>) {
    if let Some(element) = element {
        let _ = element.unchecked_ref::<HtmlElement>().focus();
    }
}

pub(crate) fn nothing_has_focus() -> bool {
    document().active_element().is_none_or(|e| e.tag_name() == "BODY")
}

/// Arrow keys go from one entry of a menu to the next.
pub(crate) fn walk_menu(e: &web_sys::KeyboardEvent) {
    let forward = match e.key().as_str() {
        "ArrowDown" => true,
        "ArrowUp" => false,
        _ => return,
    };
    e.prevent_default();
    let mut here = document().active_element();
    while let Some(element) = here {
        here = if forward { element.next_element_sibling() } else { element.previous_element_sibling() };
        if let Some(next) = here.as_ref().filter(|h| h.matches("button:enabled").unwrap_or(false)) {
            let _ = next.unchecked_ref::<HtmlElement>().focus();
            return;
        }
    }
}
