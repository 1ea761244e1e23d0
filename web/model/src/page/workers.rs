//! Starts workers.

use super::jobs::Job;
use super::platform::Worker;
use super::{Message, Page};
use std::rc::Rc;

pub(crate) const NO_WORKERS_MESSAGE: &str =
    "This task needs web workers, which this browser lacks.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerRole {
    Export,
    Search,
    Challenge,
    HistoryCheck,
    Tests,
    Experiment,
}

impl WorkerRole {
    /// Starts a worker whose messages arrive with this role. `None` if the browser has no workers.
    pub(crate) fn spawn(self, page: &Page, job: &Job) -> Option<Box<dyn Worker>> {
        let platform = Rc::clone(&page.platform);
        page.platform.start_worker(
            job,
            Rc::new(move |report| platform.send(Message::WorkerReport(self, report))),
        )
    }
}
