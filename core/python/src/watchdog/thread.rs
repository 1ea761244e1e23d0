//! Polls the timers of all interpreters in this process from a background thread.

use super::{CallTimer, THREADS};
use cpu_time::ProcessTime;
use std::sync::{Once, PoisonError};
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Starts the thread, unless it is running already.
pub fn start_thread() {
    static STARTED: Once = Once::new();
    STARTED.call_once(|| drop(std::thread::spawn(poll_forever)));
}

fn poll_forever() {
    let mut timers: Vec<CallTimer> = Vec::new();
    loop {
        let before = ProcessTime::now();
        std::thread::sleep(POLL_INTERVAL);
        // Processor time does not grow on a busy machine. The minimum keeps it from growing with
        // the number of threads.
        let elapsed_ms = before.elapsed().min(POLL_INTERVAL).as_millis() as u64;
        let threads = THREADS.lock().unwrap_or_else(PoisonError::into_inner);
        timers.resize(threads.len(), CallTimer::default());
        for (timer, activity) in timers.iter_mut().zip(threads.iter()) {
            timer.poll(activity, elapsed_ms);
        }
    }
}
