//! The Python interpreter, which `static/python.js` downloads when it is first needed.

use js_sys::Promise;
use lightcone_core::labs::program::{self, Interpreter};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::{JsFuture, spawn_local};

#[wasm_bindgen(js_namespace = lightconePython)]
extern "C" {
    #[wasm_bindgen(js_name = isLoaded)]
    pub(crate) fn is_python_loaded() -> bool;
    fn load() -> Promise;
    #[wasm_bindgen(js_name = loadNow)]
    fn load_now() -> bool;
    fn call(request: &[u8]) -> Option<Vec<u8>>;
}

/// Lets programs run. Unless [`load_python`] has finished, the first one blocks until the download has.
pub(crate) fn install_python() {
    program::install(Interpreter { is_available: load_now, call });
}

/// Downloads the interpreter in the background, and reports whether that worked.
pub(crate) fn load_python(done: impl FnOnce(bool) + 'static) {
    spawn_local(async { done(is_python_loaded() || JsFuture::from(load()).await.is_ok()) });
}
