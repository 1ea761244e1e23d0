//! Runs the browser's regular expressions on a log, in a worker so that a runaway match can be
//! stopped.

use super::worker::{WorkerHandle, absolute_url};
use gloo_timers::callback::Timeout;
use js_sys::{Array, Object, Reflect, Uint32Array};
use lightcone_model::features::log_viewer::{MatchJob, Utf16Matches};
use lightcone_model::page::platform::{Guard, Listener};
use lightcone_split::split_point;
use wasm_bindgen::prelude::*;
use web_sys::Worker;

/// Calls `on_result` with the matches or an error message. Dropping the result stops the worker.
#[split_point("tools")]
pub(crate) fn start_regex_worker(
    job: &MatchJob,
    on_result: Listener<Result<Utf16Matches, String>>,
) -> Option<Guard> {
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
    let on_data = move |data| callback(parse_matches(&data));
    let callback = on_result.clone();
    let on_error = move || {
        callback(Err(
            "the regular expression worker could not be started".into()
        ))
    };
    let worker = WorkerHandle::connect(worker, &message, on_data, on_error)?;
    let timeout_ms = job.timeout_ms();
    let timeout = Timeout::new(timeout_ms, move || {
        let seconds = timeout_ms / 1_000;
        let error = format!(
            "matching was stopped after {seconds} seconds: the expression backtracks too much"
        );
        on_result(Err(error));
    });
    Some(Box::new((worker, timeout)))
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
