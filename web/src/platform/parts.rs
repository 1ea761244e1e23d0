//! Downloads the parts of a split build, with `static/parts.js`. Other builds lack only the
//! interpreter.

use super::python;
use js_sys::Promise;
use lightcone_model::page::parts::Part;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

const IS_SPLIT: bool = cfg!(feature = "split");

// Without a name, these mean all parts.
#[wasm_bindgen(js_namespace = lightconeParts)]
extern "C" {
    fn attach(exports: JsValue);
    #[wasm_bindgen(js_name = isLoaded)]
    fn is_loaded(name: Option<&str>) -> bool;
    fn load(name: Option<&str>) -> Promise;
    #[wasm_bindgen(js_name = loadNow)]
    fn load_now(name: Option<&str>) -> bool;
}

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = lightconeLoadFailed)]
    fn show_load_failure(error: js_sys::Error);
}

pub(crate) fn install_part_loader() {
    if IS_SPLIT {
        attach(wasm_bindgen::exports());
        lightcone_split::set_loader(Some(require));
    }
}

/// Blocks until a part is there. This is a last resort: commands wait for their parts beforehand.
fn require(name: &'static str) {
    assert!(
        load_now(Some(name)),
        "the part “{name}” could not be downloaded"
    );
    if is_loaded(None) {
        lightcone_split::set_loader(None);
    }
}

/// Blocks until every part is there, and returns whether that worked.
pub(crate) fn load_all_parts_now() -> bool {
    !IS_SPLIT || load_now(None)
}

pub(crate) fn has_part(part: Part) -> bool {
    match part {
        Part::Interpreter => python::is_loaded(),
        _ if !IS_SPLIT => true,
        Part::Named(name) => is_loaded(Some(name)),
        Part::All => is_loaded(None),
    }
}

/// Starts a download at once. The future gives whether it worked.
pub(crate) fn load_part(part: Part) -> impl Future<Output = bool> {
    let download = JsFuture::from(match part {
        _ if has_part(part) => Promise::resolve(&JsValue::UNDEFINED),
        Part::Interpreter => python::load(),
        Part::Named(name) => load(Some(name)),
        Part::All => load(None),
    });
    async { download.await.is_ok() }
}

/// Replaces the loading screen with an explanation.
pub(crate) fn report_failed_start(reason: &str) {
    show_load_failure(js_sys::Error::new(reason));
}
