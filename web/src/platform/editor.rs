//! The code editor of `static/python/editor.js`. Lines are counted from 1.

use js_sys::Promise;
use lightcone_labs::program::help::STUB_FILE;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::Element;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = lightconePython)]
    fn editor(
        parent: &Element,
        text: &str,
        stub: &str,
        on_type: JsValue,
        on_edit: JsValue,
        on_line: JsValue,
        on_go_to: JsValue,
    ) -> Promise;

    #[derive(Clone, PartialEq)]
    pub(crate) type Editor;

    #[wasm_bindgen(method)]
    pub(crate) fn text(this: &Editor) -> String;
    #[wasm_bindgen(method, js_name = cursorLine)]
    pub(crate) fn cursor_line(this: &Editor) -> u32;
    /// Replaces the text without reporting an edit, and starts a new undo history.
    #[wasm_bindgen(method)]
    pub(crate) fn show(this: &Editor, text: &str);
    /// Moves the cursor to a line and takes the focus.
    #[wasm_bindgen(method, js_name = goTo)]
    pub(crate) fn go_to_line(this: &Editor, line: u32);
    /// An empty message removes the mark.
    #[wasm_bindgen(method, js_name = markError)]
    pub(crate) fn mark_error(this: &Editor, line: u32, message: &str);
    /// Shows a handler's course, given as JSON, and scrolls to it. Only a selected event takes the
    /// user away from typing.
    #[wasm_bindgen(method, js_name = markHandler)]
    pub(crate) fn mark_handler(this: &Editor, marks: &str, is_selected: bool);
    /// Shows the differences from another text, or stops doing so.
    #[wasm_bindgen(method, js_name = compareWith)]
    pub(crate) fn compare_with(this: &Editor, original: Option<&str>);
    #[wasm_bindgen(method)]
    pub(crate) fn destroy(this: &Editor);
}

impl Editor {
    /// Downloads and opens an editor. `on_type` is called after each keystroke, `on_edit` after a
    /// pause in typing, `on_line` when the cursor moves, and `on_go_to` when the user asks for the
    /// next event on a line.
    pub(crate) async fn open(
        parent: &Element,
        text: &str,
        on_type: impl Fn(String) + 'static,
        on_edit: impl Fn(String) + 'static,
        on_line: impl Fn(u32) + 'static,
        on_go_to: impl Fn(u32) + 'static,
    ) -> Option<Editor> {
        let on_type = Closure::<dyn Fn(String)>::new(on_type).into_js_value();
        let on_edit = Closure::<dyn Fn(String)>::new(on_edit).into_js_value();
        let on_line = Closure::<dyn Fn(u32)>::new(on_line).into_js_value();
        let on_go_to = Closure::<dyn Fn(u32)>::new(on_go_to).into_js_value();
        let opening = editor(parent, text, STUB_FILE, on_type, on_edit, on_line, on_go_to);
        Some(JsFuture::from(opening).await.ok()?.unchecked_into())
    }
}
