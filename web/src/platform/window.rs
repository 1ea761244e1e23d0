//! The browser window: frames, events, its size, the URL, printing and panics.

use super::worker;
use gloo_timers::callback::Timeout;
use js_sys::{Function, Reflect};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, ResizeObserver};

const DARK_THEME_QUERY: &str = "(prefers-color-scheme: dark)";

thread_local! {
    /// The current scenario, for the failure panel.
    static CRASH_REPORT_SCENARIO: RefCell<String> = const { RefCell::new(String::new()) };
    static IS_SCROLLED_AWAY: Cell<bool> = const { Cell::new(false) };
}

pub(crate) fn window() -> web_sys::Window {
    web_sys::window().expect("the page runs in a window")
}

pub(crate) fn document() -> web_sys::Document {
    window().document().expect("a window has a document")
}

/// The app's mount point. The failure panel is outside it.
pub(crate) fn app_root() -> Element {
    document()
        .get_element_by_id("app")
        .expect("index.html has an #app element")
}

/// Drops the cards that were shown while the app was loading.
pub(crate) fn clear_loading_screen() {
    if let Some(screen) = document().get_element_by_id("loading") {
        screen.set_inner_html("");
    }
}

/// Milliseconds since the page was opened.
pub(crate) fn now_ms() -> f64 {
    window().performance().map_or(0.0, |p| p.now())
}

/// Such as "Dec 31 2026, 14:05", in the user's time zone.
pub(crate) fn date_text(unix_time_ms: u64) -> String {
    let date = js_sys::Date::new(&(unix_time_ms as f64).into());
    let text = String::from(date.to_date_string());
    let (_weekday, day) = text.split_once(' ').unwrap_or_default();
    format!("{day}, {:02}:{:02}", date.get_hours(), date.get_minutes())
}

/// Asks the user to confirm something.
pub(crate) fn confirm(question: &str) -> bool {
    window().confirm_with_message(question) == Ok(true)
}

pub(crate) fn has_open_menu() -> bool {
    matches!(document().query_selector(".drop:popover-open"), Ok(Some(_)))
}

/// Whether the tab is in the background.
pub(crate) fn is_tab_hidden() -> bool {
    document().hidden()
}

/// Whether the page is in a frame that lies outside the window.
pub(crate) fn is_scrolled_away() -> bool {
    IS_SCROLLED_AWAY.get()
}

/// Keeps [`is_scrolled_away`] up to date, and calls back when the page returns into view.
pub(crate) fn watch_scrolling_away(on_return: impl Fn() + 'static) {
    let on_change = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let latest: IntersectionObserverEntry = entries.pop().unchecked_into();
        let was_away = IS_SCROLLED_AWAY.replace(!latest.is_intersecting());
        if was_away && latest.is_intersecting() {
            on_return();
        }
    });
    if let (Ok(observer), Some(root)) = (
        IntersectionObserver::new(on_change.as_ref().unchecked_ref()),
        document().document_element(),
    ) {
        observer.observe(&root);
    }
    on_change.forget();
}

/// How much larger an element is on the screen than in the layout. Its rectangles are in pixels of
/// the screen, but its sizes, its scroll position and a pointer's offset are in those of the layout.
pub(crate) fn magnification_of(element: &Element) -> f64 {
    let magnified = element.closest("[data-magnification]").ok().flatten();
    let factor = magnified.and_then(|area| area.get_attribute("data-magnification"));
    factor.and_then(|text| text.parse().ok()).unwrap_or(1.0)
}

/// Puts the scenario where the failure panel finds it.
pub(crate) fn set_crash_report_scenario(json: String) {
    CRASH_REPORT_SCENARIO.with(|s| *s.borrow_mut() = json);
}

/// A panic shows a panel with the scenario in it, never a white page.
pub(crate) fn install_panic_hook() {
    yew::set_custom_panic_hook(Box::new(|info| {
        let message = info.to_string();
        if worker::report_failure_if_worker(&message) {
            return;
        }
        let scenario =
            CRASH_REPORT_SCENARIO.with(|s| s.try_borrow().map(|s| s.clone()).unwrap_or_default());
        let show_failure = Reflect::get(&window(), &"lightconeFailed".into());
        if let Ok(show_failure) = show_failure.and_then(|f| f.dyn_into::<Function>()) {
            let _ = show_failure.call2(&JsValue::NULL, &message.into(), &scenario.into());
        }
    }));
}

/// Calls back at the next frame, with its time in milliseconds.
pub(crate) struct FrameScheduler {
    closure: Closure<dyn FnMut(f64)>,
    is_pending: Rc<Cell<bool>>,
}

impl FrameScheduler {
    pub(crate) fn new(mut on_frame: impl FnMut(f64) + 'static) -> FrameScheduler {
        let is_pending = Rc::new(Cell::new(false));
        let pending_flag = Rc::clone(&is_pending);
        let closure = Closure::new(move |ms| {
            pending_flag.set(false);
            on_frame(ms);
        });
        FrameScheduler {
            closure,
            is_pending,
        }
    }

    /// Requests a frame unless one is pending.
    pub(crate) fn request_frame(&self) {
        if !self.is_pending.get() {
            self.is_pending.set(true);
            let _ = window().request_animation_frame(self.closure.as_ref().unchecked_ref());
        }
    }
}

/// Adds a permanent event listener to the window.
pub(crate) fn add_window_listener<E: JsCast + 'static>(
    name: &str,
    handler: impl FnMut(E) + 'static,
) {
    let mut handler = handler;
    let closure = Closure::<dyn FnMut(JsValue)>::new(move |e: JsValue| handler(e.unchecked_into()));
    let _ = window().add_event_listener_with_callback(name, closure.as_ref().unchecked_ref());
    closure.forget();
}

pub(crate) fn dispatch_window_event(name: &str) {
    if let Ok(event) = web_sys::Event::new(name) {
        let _ = window().dispatch_event(&event);
    }
}

pub(crate) fn when_fonts_are_ready(on_ready: impl FnOnce() + 'static) {
    let fonts = document().fonts();
    for weight in ["400", "600"] {
        let _ = fonts.load(&format!("{weight} 12px \"Lightcone Sans\""));
    }
    wasm_bindgen_futures::spawn_local(async move {
        if let Ok(ready) = fonts.ready() {
            let _ = JsFuture::from(ready).await;
        }
        on_ready();
    });
}

/// Whether the page was loaded by a reload, Back or Forward.
pub(crate) fn is_reload_or_history_navigation() -> bool {
    let entry = window()
        .performance()
        .map(|p| p.get_entries_by_type("navigation").get(0));
    let navigation_type = entry
        .and_then(|entry| Reflect::get(&entry, &"type".into()).ok())
        .and_then(|navigation_type| navigation_type.as_string());
    navigation_type.is_some_and(|navigation_type| navigation_type != "navigate")
}

/// The part of the address after `#`.
pub(crate) fn url_fragment() -> String {
    window()
        .location()
        .hash()
        .unwrap_or_default()
        .trim_start_matches('#')
        .to_string()
}

pub(crate) fn current_url() -> String {
    window().location().href().unwrap_or_default()
}

/// The URL without query and fragment.
pub(crate) fn base_url() -> String {
    current_url()
        .split(['?', '#'])
        .next()
        .unwrap_or_default()
        .to_string()
}

/// Percent-decodes a text.
pub(crate) fn decode_uri_component(text: &str) -> Option<String> {
    js_sys::decode_uri_component(text).ok().map(Into::into)
}

pub(crate) fn set_title(title: &str) {
    document().set_title(title);
}

/// Sets an attribute of the root element, for the style sheet.
pub(crate) fn set_root_attribute(name: &str, value: &str) {
    if let Some(root) = document().document_element() {
        let _ = root.set_attribute(name, value);
    }
}

pub(crate) fn window_width() -> f64 {
    window()
        .inner_width()
        .ok()
        .and_then(|width| width.as_f64())
        .unwrap_or_default()
}

pub(crate) fn window_height() -> f64 {
    window()
        .inner_height()
        .ok()
        .and_then(|height| height.as_f64())
        .unwrap_or_default()
}

pub(crate) fn prefers_dark_theme() -> bool {
    matches_media(DARK_THEME_QUERY)
}

pub(crate) fn on_system_theme_change(on_change: impl Fn() + 'static) {
    if let Ok(Some(query)) = window().match_media(DARK_THEME_QUERY) {
        let listener = Closure::<dyn Fn()>::new(on_change).into_js_value();
        query.set_onchange(Some(listener.unchecked_ref()));
    }
}

/// Evaluates a media query such as `(pointer: coarse)`.
pub(crate) fn matches_media(query: &str) -> bool {
    window()
        .match_media(query)
        .ok()
        .flatten()
        .is_some_and(|m| m.matches())
}

/// Whether the narrow layout applies. The style sheets use the same breakpoint.
pub(crate) fn is_narrow_screen() -> bool {
    thread_local! {
        // Each render asks dozens of times, and parsing the query takes longer than testing it.
        static QUERY: Option<web_sys::MediaQueryList> =
            window().match_media("(max-width: 900px)").ok().flatten();
    }
    QUERY.with(|query| query.as_ref().is_some_and(web_sys::MediaQueryList::matches))
}

pub(crate) fn print() {
    let _ = window().print();
}

/// Sets the HTML to print instead of the page. An empty string prints the page.
pub(crate) fn set_print_html(html: &str) {
    if let Some(paper) = document().get_element_by_id("paper") {
        paper.set_inner_html(html);
    }
}

/// Calls back when an element is resized.
pub(crate) struct ResizeWatcher {
    observer: Option<ResizeObserver>,
    observed: RefCell<Option<Element>>,
    _closure: Closure<dyn FnMut()>,
}

impl ResizeWatcher {
    pub(crate) fn new(on_resize: impl Fn() + 'static) -> ResizeWatcher {
        let on_resize = Rc::new(on_resize);
        let closure = Closure::<dyn FnMut()>::new(move || {
            // Deferred, because resizing inside the callback would trigger the observer again.
            let on_resize = Rc::clone(&on_resize);
            Timeout::new(0, move || on_resize()).forget();
        });
        let observer = ResizeObserver::new(closure.as_ref().unchecked_ref()).ok();
        ResizeWatcher {
            observer,
            observed: RefCell::default(),
            _closure: closure,
        }
    }

    /// Replaces the observed element.
    pub(crate) fn observe(&self, element: Option<Element>) {
        let Some(observer) = self.observer.as_ref() else {
            return;
        };
        if *self.observed.borrow() == element {
            return;
        }
        observer.disconnect();
        if let Some(element) = &element {
            observer.observe(element);
        }
        self.observed.replace(element);
    }
}

impl Drop for ResizeWatcher {
    fn drop(&mut self) {
        self.observe(None);
    }
}

/// Keeps a finger that is on a descendant of `parent` from scrolling the page. Browsers ignore
/// `touch-action` inside an SVG, and Yew's touch listeners cannot prevent the default.
pub(crate) fn keep_touches(parent: &Element, selector: &'static str) {
    let listener = Closure::<dyn Fn(web_sys::Event)>::new(move |e: web_sys::Event| {
        let target = e
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok());
        if target.is_some_and(|target| matches!(target.closest(selector), Ok(Some(_)))) {
            e.prevent_default();
        }
    });
    let _ = parent
        .add_event_listener_with_callback("touchmove", listener.into_js_value().unchecked_ref());
}
