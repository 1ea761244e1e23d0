//! Runs the browser's regular expressions on a log, in a worker so that a runaway match can be
//! stopped.

use super::worker::absolute_url;
use gloo_timers::callback::Timeout;
use js_sys::{Array, Object, Reflect, Uint32Array};
use lightcone_model::log_viewer::{MatchJob, Utf16Matches};
use wasm_bindgen::prelude::*;
use web_sys::{MessageEvent, Worker};

/// A running match. Dropping it terminates the worker.
pub(crate) struct RegexWorker {
    worker: Worker,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(JsValue)>,
    _timeout: Timeout,
}

impl RegexWorker {
    /// Calls `on_result` with the matches or an error message.
    pub(crate) fn start(
        job: &MatchJob,
        on_result: impl Fn(Result<Utf16Matches, String>) + Clone + 'static,
    ) -> Option<RegexWorker> {
        let worker = Worker::new(&absolute_url("expression.js")?).ok()?;
        let message = Object::new();
        let texts = [
            ("text", &job.text),
            ("parser", &job.event_regex),
            ("delimiter", &job.delimiter_regex),
        ];
        for (key, value) in texts {
            Reflect::set(&message, &key.into(), &value.into()).ok()?;
        }
        let groups: Array = job.groups.iter().map(JsValue::from).collect();
        Reflect::set(&message, &"groups".into(), &groups).ok()?;
        let callback = on_result.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |e: MessageEvent| {
            callback(parse_matches(&e.data()))
        });
        let callback = on_result.clone();
        let on_error = Closure::<dyn FnMut(JsValue)>::new(move |_: JsValue| {
            callback(Err(
                "the regular expression worker could not be started".into()
            ));
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        worker.post_message(&message).ok()?;
        let timeout_ms = job.timeout_ms();
        let timeout = Timeout::new(timeout_ms, move || {
            let seconds = timeout_ms / 1_000;
            let error = format!(
                "matching was stopped after {seconds} seconds: the expression backtracks too much"
            );
            on_result(Err(error));
        });
        Some(RegexWorker {
            worker,
            _on_message: on_message,
            _on_error: on_error,
            _timeout: timeout,
        })
    }
}

impl Drop for RegexWorker {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

fn parse_matches(data: &JsValue) -> Result<Utf16Matches, String> {
    let field = |key: &str| Reflect::get(data, &key.into()).unwrap_or_default();
    if let Some(error) = field("error").as_string() {
        return Err(error);
    }
    let numbers = |key: &str| {
        field(key)
            .dyn_into::<Uint32Array>()
            .map(|list| list.to_vec())
            .unwrap_or_default()
    };
    Ok(Utf16Matches {
        parts: numbers("parts"),
        rows: numbers("rows"),
    })
}
