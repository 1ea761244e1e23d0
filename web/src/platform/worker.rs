//! Runs this program in a web worker.

use super::window::document;
use crate::model::work::{Report, Task};
use gloo_timers::callback::Timeout;
use js_sys::{Object, Reflect};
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
    _heard: Closure<dyn FnMut(MessageEvent)>,
    _failed: Closure<dyn FnMut(JsValue)>,
}

impl WorkerHandle {
    /// Starts a job and calls `on` with each message.
    pub(crate) fn start(job: &str, on: impl Fn(Report) + Clone + 'static) -> Option<WorkerHandle> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = Worker::new_with_options(&whole("worker.js")?, &options).ok()?;
        let told = on.clone();
        let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |e: MessageEvent| {
            told(Report::read(&e.data().as_string().unwrap_or_default()));
        });
        let failed = Closure::<dyn FnMut(JsValue)>::new(move |_: JsValue| {
            on(Report::Error("the background worker could not be started".into()));
        });
        worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
        worker.set_onerror(Some(failed.as_ref().unchecked_ref()));
        let message = Object::new();
        for (key, value) in [("program", link("modulepreload")?), ("wasm", link("preload")?), ("job", job.to_string())]
        {
            Reflect::set(&message, &key.into(), &value.into()).ok()?;
        }
        worker.post_message(&message).ok()?;
        Some(WorkerHandle { worker, _heard: heard, _failed: failed })
    }

    /// Pauses after the current slice, or resumes.
    pub(crate) fn pause(&self, still: bool) {
        let _ = self.worker.post_message(&(if still { PAUSE } else { RESUME }).into());
    }
}

impl Drop for WorkerHandle {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// The absolute URL of one of the site's files.
pub(super) fn whole(file: &str) -> Option<String> {
    web_sys::Url::new_with_base(file, &document().base_uri().ok()??).ok().map(|url| url.href())
}

/// The URL of the program's script or wasm file, from its preload link.
fn link(rel: &str) -> Option<String> {
    let element = document().query_selector(&format!("link[rel={rel}][href*=lightcone-web]")).ok()??;
    whole(&element.get_attribute("href")?)
}

/// `None` on the page.
fn scope() -> Option<DedicatedWorkerGlobalScope> {
    js_sys::global().dyn_into().ok()
}

/// The worker's side of a job.
struct Work {
    scope: DedicatedWorkerGlobalScope,
    task: RefCell<Task>,
    told_at: Cell<f64>,
    paused: Cell<bool>,
    /// Whether a slice is scheduled.
    due: Cell<bool>,
}

impl Work {
    /// Listens for pause and resume.
    fn listen(self: &Rc<Self>) {
        let work = Rc::clone(self);
        let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |e: MessageEvent| {
            work.paused.set(e.data().as_string().as_deref() == Some(PAUSE));
            work.plan();
        });
        self.scope.set_onmessage(Some(heard.as_ref().unchecked_ref()));
        // The handler lives as long as the worker.
        heard.forget();
    }

    /// Schedules a slice after pending messages.
    fn plan(self: &Rc<Self>) {
        if self.paused.get() || self.due.replace(true) {
            return;
        }
        let work = Rc::clone(self);
        Timeout::new(0, move || {
            work.due.set(false);
            if !work.paused.get() && work.slice() {
                work.plan();
            }
        })
        .forget();
    }

    /// Works for one slice and reports progress. Returns false when finished.
    fn slice(&self) -> bool {
        let until = js_sys::Date::now() + SLICE_MS;
        loop {
            let Some(report) = self.task.borrow_mut().step() else { return false };
            let now = js_sys::Date::now();
            if !report.is_passing() || now - self.told_at.get() >= REPORT_EVERY_MS {
                self.told_at.set(now);
                let _ = self.scope.post_message(&report.json().into());
            }
            if now >= until {
                return true;
            }
        }
    }
}

/// In a worker, starts the job. Returns false on the page.
pub(crate) fn run_if_worker() -> bool {
    let Some(scope) = scope() else { return false };
    let left = |key: &str| Reflect::get(&scope, &key.into()).ok().and_then(|value| value.as_string());
    let task = RefCell::new(Task::read(&left("lightconeJob").unwrap_or_default()));
    // The page may have paused the job while the worker was loading.
    let paused = Cell::new(left("lightconeTold").as_deref() == Some(PAUSE));
    let (told_at, due) = (Cell::new(0.0), Cell::new(false));
    let work = Rc::new(Work { scope, task, told_at, paused, due });
    work.listen();
    work.plan();
    true
}

/// In a worker, reports a panic. Returns false on the page.
pub(crate) fn worker_failed(what: &str) -> bool {
    let Some(scope) = scope() else { return false };
    let _ = scope.post_message(&Report::Error(what.to_string()).json().into());
    true
}
