//! Runs the browser's regular expressions on a log, in a worker so that a runaway match can be stopped.

use super::worker::whole;
use crate::model::log::{Asked, Matches};
use gloo_timers::callback::Timeout;
use js_sys::{Array, Object, Reflect, Uint32Array};
use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, Worker};

/// A running match. Dropping it terminates the worker.
pub(crate) struct Matcher {
    worker: Worker,
    _heard: Closure<dyn FnMut(MessageEvent)>,
    _failed: Closure<dyn FnMut(JsValue)>,
    _limit: Timeout,
}

impl Matcher {
    /// Calls `on` with the matches or an error message.
    pub(crate) fn start(asked: &Asked, on: impl Fn(Result<Matches, String>) + Clone + 'static) -> Option<Matcher> {
        let worker = Worker::new(&whole("expression.js")?).ok()?;
        let message = Object::new();
        let texts = [("text", &asked.text), ("parser", &asked.parser), ("delimiter", &asked.delimiter)];
        for (key, value) in texts {
            Reflect::set(&message, &key.into(), &value.into()).ok()?;
        }
        let groups: Array = asked.groups.iter().map(JsValue::from).collect();
        Reflect::set(&message, &"groups".into(), &groups).ok()?;
        let told = on.clone();
        let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |e: MessageEvent| told(matches(&e.data())));
        let told = on.clone();
        let failed = Closure::<dyn FnMut(JsValue)>::new(move |_: JsValue| {
            told(Err("the regular expression worker could not be started".into()));
        });
        worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
        worker.set_onerror(Some(failed.as_ref().unchecked_ref()));
        worker.post_message(&message).ok()?;
        let limit_ms = asked.limit_ms();
        let limit = Timeout::new(limit_ms, move || {
            let seconds = limit_ms / 1_000;
            let what = format!("matching was stopped after {seconds} seconds: the expression backtracks too much");
            on(Err(what));
        });
        Some(Matcher { worker, _heard: heard, _failed: failed, _limit: limit })
    }
}

impl Drop for Matcher {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

fn matches(data: &JsValue) -> Result<Matches, String> {
    let field = |key: &str| Reflect::get(data, &key.into()).unwrap_or_default();
    if let Some(error) = field("error").as_string() {
        return Err(error);
    }
    let numbers = |key: &str| field(key).dyn_into::<Uint32Array>().map(|list| list.to_vec()).unwrap_or_default();
    Ok(Matches { parts: numbers("parts"), rows: numbers("rows") })
}
