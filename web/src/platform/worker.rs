//! Runs this program in a web worker.

use super::load_part;
use super::window::{dispatch_window_event, document};
use gloo_timers::callback::Timeout;
use js_sys::{Object, Reflect};
use lightcone_labs::BUILT_IN;
use lightcone_model::page::jobs::{JobRunner, WorkerMessage};
use lightcone_model::page::parts::Part;
use lightcone_split::split_point;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent, Worker, WorkerOptions, WorkerType};

/// Minimum interval between progress messages.
const REPORT_EVERY_MS: f64 = 100.0;
/// Working time between checks for a pause.
const SLICE_MS: f64 = 40.0;
/// Messages from the page to the worker.
const PAUSE: &str = "pause";
const RESUME: &str = "resume";

/// A running worker. Dropping it terminates the worker.
pub(crate) struct WorkerHandle {
    worker: Worker,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(JsValue)>,
}

impl WorkerHandle {
    /// Starts a job and calls `on_report` with each message.
    pub(crate) fn start(
        job: &str,
        on_report: impl Fn(WorkerMessage) + Clone + 'static,
    ) -> Option<WorkerHandle> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = Worker::new_with_options(&absolute_url("worker.js")?, &options).ok()?;
        let on_error = {
            let on_report = on_report.clone();
            move || {
                // The site may have been replaced by a version with other files.
                dispatch_window_event("lightcone-download-failed");
                on_report(WorkerMessage::Error(
                    "the background worker could not be started; check your connection, and try again".into(),
                ))
            }
        };
        let on_data = {
            let on_error = on_error.clone();
            move |data: JsValue| match data.as_string() {
                Some(json) => on_report(WorkerMessage::from_json(&json)),
                None => on_error(),
            }
        };
        let message = Object::new();
        for (key, value) in [
            ("program", preload_url("modulepreload")?),
            ("wasm", preload_url("preload")?),
            ("job", job.to_string()),
        ] {
            Reflect::set(&message, &key.into(), &value.into()).ok()?;
        }
        WorkerHandle::connect(worker, &message, on_data, on_error)
    }

    /// Listens to a new worker, and sends it its first message.
    pub(super) fn connect(
        worker: Worker,
        message: &Object,
        on_data: impl Fn(JsValue) + 'static,
        on_error: impl Fn() + 'static,
    ) -> Option<WorkerHandle> {
        let on_message = Closure::new(move |e: MessageEvent| on_data(e.data()));
        let on_error = Closure::new(move |_| on_error());
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        worker.post_message(message).ok()?;
        Some(WorkerHandle {
            worker,
            _on_message: on_message,
            _on_error: on_error,
        })
    }
}

impl lightcone_model::page::platform::Worker for WorkerHandle {
    fn set_paused(&self, paused: bool) {
        let _ = self
            .worker
            .post_message(&(if paused { PAUSE } else { RESUME }).into());
    }
}

impl Drop for WorkerHandle {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// The absolute URL of one of the site's files.
pub(super) fn absolute_url(file: &str) -> Option<String> {
    web_sys::Url::new_with_base(file, &document().base_uri().ok()??)
        .ok()
        .map(|url| url.href())
}

/// The URL of the program's script or wasm file, from its preload link.
fn preload_url(rel: &str) -> Option<String> {
    let element = document()
        .query_selector(&format!("link[rel={rel}][href*=lightcone-web]"))
        .ok()??;
    absolute_url(&element.get_attribute("href")?)
}

/// `None` on the page.
fn worker_scope() -> Option<DedicatedWorkerGlobalScope> {
    js_sys::global().dyn_into().ok()
}

/// The worker's side of a job.
struct WorkerLoop {
    scope: DedicatedWorkerGlobalScope,
    runner: RefCell<JobRunner>,
    last_report_ms: Cell<f64>,
    paused: Cell<bool>,
    /// Whether a slice is scheduled.
    is_scheduled: Cell<bool>,
}

impl WorkerLoop {
    /// Listens for pause and resume.
    fn listen(self: &Rc<Self>) {
        let worker_loop = Rc::clone(self);
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |e: MessageEvent| {
            worker_loop
                .paused
                .set(e.data().as_string().as_deref() == Some(PAUSE));
            worker_loop.schedule_slice();
        });
        self.scope
            .set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        // The handler lives as long as the worker.
        on_message.forget();
    }

    /// Schedules a slice after pending messages.
    fn schedule_slice(self: &Rc<Self>) {
        if self.paused.get() || self.is_scheduled.get() {
            return;
        }
        self.is_scheduled.set(true);

        let worker_loop = Rc::clone(self);
        Timeout::new(0, move || {
            worker_loop.is_scheduled.set(false);
            if !worker_loop.paused.get() && worker_loop.run_slice() {
                worker_loop.schedule_slice();
            }
        })
        .forget();
    }

    /// Works for one slice and reports progress. Returns false when finished.
    fn run_slice(&self) -> bool {
        let deadline_ms = js_sys::Date::now() + SLICE_MS;
        loop {
            let Some(report) = self.runner.borrow_mut().step() else {
                return false;
            };
            let now = js_sys::Date::now();
            if !report.is_skippable() || now - self.last_report_ms.get() >= REPORT_EVERY_MS {
                self.last_report_ms.set(now);
                let _ = self.scope.post_message(&report.to_json().into());
            }
            if now >= deadline_ms {
                return true;
            }
        }
    }
}

/// In a worker, starts the job. Returns false on the page.
pub(crate) fn run_if_worker() -> bool {
    let Some(scope) = worker_scope() else {
        return false;
    };
    wasm_bindgen_futures::spawn_local(async {
        if load_part(Part::All).await {
            start_job(scope);
        } else {
            report_failure_if_worker("a part of Lightcone could not be downloaded");
        }
    });
    true
}

#[split_point("tools")]
fn start_job(scope: DedicatedWorkerGlobalScope) {
    let global_string = |key: &str| {
        Reflect::get(&scope, &key.into())
            .ok()
            .and_then(|value| value.as_string())
    };
    let runner = RefCell::new(JobRunner::from_json(
        BUILT_IN,
        &global_string("lightconeJob").unwrap_or_default(),
    ));
    // The page may have paused the job while the worker was loading.
    let paused = Cell::new(global_string("lightconeTold").as_deref() == Some(PAUSE));
    let last_report_ms = Cell::new(0.0);
    let is_scheduled = Cell::new(false);
    let worker_loop = Rc::new(WorkerLoop {
        scope,
        runner,
        last_report_ms,
        paused,
        is_scheduled,
    });
    worker_loop.listen();
    worker_loop.schedule_slice();
}

/// In a worker, reports a panic. Returns false on the page.
pub(crate) fn report_failure_if_worker(message: &str) -> bool {
    let Some(scope) = worker_scope() else {
        return false;
    };
    let _ = scope.post_message(&failure_json(message).into());
    true
}

/// A worker has all parts. The page would otherwise download the format of every answer at first.
#[split_point("tools")]
fn failure_json(message: &str) -> String {
    WorkerMessage::Error(message.to_string()).to_json()
}
