//! Runs students' work in a child process, so that work that hangs, panics or exhausts memory
//! affects nobody else.
//!
//! Each message is one line of JSON, and the first is the [`Limits`]. The child enforces them
//! itself, because only it can measure its processor time and memory on every platform. Its exit
//! status says which one it exceeded.

use crate::option_parsers::{count, seconds};
use crate::output::{STDOUT, print};
use crate::terminal::{Failure, input_error};
use cpu_time::ProcessTime;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
// `std::process::exit` would run the destructors of an interpreter that is in the middle of a call.
use signal_hook::low_level::exit;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{self, ChildStdin, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

const TIMEOUT_DEFAULT: Duration = Duration::from_secs(60);
const MEGABYTES_DEFAULT: u64 = 1024;
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// After an error, the last line on standard error is its sentence.
const ERROR_STATUS: i32 = 2;
const TIME_STATUS: i32 = 3;
const MEMORY_STATUS: i32 = 4;
/// After the interpreter's watchdog, that line is the cause.
const WATCHDOG_STATUS: i32 = 5;

/// Whether this process is a child.
static HAS_PARENT: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Copy, clap::Args, Serialize, Deserialize)]
pub(crate) struct Limits {
    /// Stop a test or a replay after this much processor time [default: 60]
    #[arg(long, value_name = "SECONDS", value_parser = seconds())]
    pub timeout: Option<Duration>,
    /// Stop a test or a replay that needs more memory [default: 1024]
    #[arg(long = "max-memory", value_name = "MB", value_parser = count(1 << 20))]
    pub max_megabytes: Option<u64>,
}

impl Limits {
    pub(crate) fn time(&self) -> Duration {
        self.timeout.unwrap_or(TIMEOUT_DEFAULT)
    }

    fn megabytes(&self) -> u64 {
        self.max_megabytes.unwrap_or(MEGABYTES_DEFAULT)
    }

    /// A blocked child uses no processor time, so real time is limited too, with room for a very
    /// busy machine.
    fn silence(&self) -> Duration {
        self.time().max(TIMEOUT_DEFAULT).saturating_mul(10)
    }
}

/// Why a child did not answer. This depends on the machine, so it is not a verdict.
pub(crate) enum Stop {
    Time(Duration),
    Memory {
        megabytes: u64,
    },
    Watchdog {
        cause: String,
    },
    /// A sentence without its full stop.
    Error(String),
    Crash,
}

impl Stop {
    /// A clause about `subject`, such as "the test".
    pub(crate) fn describe(&self, subject: &str) -> String {
        match self {
            Stop::Time(time) => format!(
                "{subject} was stopped after {} s; --timeout allows more",
                time.as_secs_f64()
            ),
            Stop::Memory { megabytes } => {
                format!(
                    "{subject} was stopped at {megabytes} MB of memory; --max-memory allows more"
                )
            }
            Stop::Watchdog { cause } => format!("{subject} was stopped because {cause}"),
            Stop::Error(sentence) => sentence.clone(),
            Stop::Crash => format!("{subject} crashed or ran out of memory"),
        }
    }
}

fn to_line(message: &impl Serialize) -> String {
    serde_json::to_string(message).expect("messages have no maps with complex keys") + "\n"
}

/// The parent's side. Dropping it ends the child.
pub(crate) struct Child {
    process: process::Child,
    limits: Limits,
    requests: ChildStdin,
    replies: Receiver<String>,
    last_error_line: Receiver<String>,
}

impl Child {
    /// Starts `lightcone COMMAND --worker`.
    pub(crate) fn start(command: &str, limits: Limits) -> io::Result<Child> {
        let mut process = Command::new(std::env::current_exe()?)
            .args([command, "--worker", STDOUT])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        let pipes = process
            .stdin
            .take()
            .zip(process.stdout.take())
            .zip(process.stderr.take());
        let ((requests, output), errors) = pipes.expect("the child was spawned with three pipes");
        let (reply_sender, replies) = channel();
        let (error_sender, last_error_line) = channel();
        std::thread::spawn(move || lines(output).try_for_each(|line| reply_sender.send(line)));
        std::thread::spawn(move || error_sender.send(lines(errors).last().unwrap_or_default()));
        let mut child = Child {
            process,
            limits,
            requests,
            replies,
            last_error_line,
        };
        child.send(&limits);
        Ok(child)
    }

    /// If the child has ended, the next [`Child::receive`] says why.
    pub(crate) fn send(&mut self, message: &impl Serialize) {
        let _ = self.requests.write_all(to_line(message).as_bytes());
    }

    /// The next message. The child cannot be used after an error.
    pub(crate) fn receive<T: DeserializeOwned>(&mut self) -> Result<T, Stop> {
        loop {
            match self
                .replies
                .recv_timeout(self.limits.silence())
                .map(|line| serde_json::from_str(&line))
            {
                Ok(Ok(message)) => return Ok(message),
                // A child that is stopped while it writes leaves half a line.
                Ok(Err(_)) => {}
                Err(RecvTimeoutError::Timeout) => return Err(Stop::Time(self.limits.silence())),
                Err(RecvTimeoutError::Disconnected) => return Err(self.stop_reason()),
            }
        }
    }

    fn stop_reason(&mut self) -> Stop {
        let last_line = || self.last_error_line.recv().unwrap_or_default();
        match self.process.wait().ok().and_then(|status| status.code()) {
            Some(TIME_STATUS) => Stop::Time(self.limits.time()),
            Some(MEMORY_STATUS) => Stop::Memory {
                megabytes: self.limits.megabytes(),
            },
            Some(WATCHDOG_STATUS) => Stop::Watchdog { cause: last_line() },
            Some(ERROR_STATUS) => Stop::Error(last_line().trim_end_matches('.').into()),
            _ => Stop::Crash,
        }
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn lines(pipe: impl Read) -> impl Iterator<Item = String> {
    BufReader::new(pipe).lines().map_while(Result::ok)
}

/// The child's side.
pub(crate) struct Parent {
    requests: Receiver<String>,
    /// When the work that the time limit applies to began.
    clock_start: Arc<Mutex<Option<ProcessTime>>>,
}

impl Parent {
    /// Reads the limits and starts to enforce them.
    pub(crate) fn connect() -> Result<Parent, Failure> {
        HAS_PARENT.store(true, Ordering::Relaxed);
        let (sender, requests) = channel();
        std::thread::spawn(move || {
            let _ = lines(io::stdin()).try_for_each(|line| sender.send(line));
            // The parent is gone, and the main thread may be stuck in a program.
            exit(0)
        });
        let parent = Parent {
            requests,
            clock_start: Arc::default(),
        };
        let limits = parent.receive()?;
        let clock_start = Arc::clone(&parent.clock_start);
        std::thread::spawn(move || enforce(limits, &clock_start));
        Ok(parent)
    }

    pub(crate) fn receive<T: DeserializeOwned>(&self) -> Result<T, Failure> {
        self.requests
            .recv()
            .ok()
            .and_then(|line| serde_json::from_str(&line).ok())
            .ok_or_else(Parent::misuse)
    }

    pub(crate) fn send(&self, message: &impl Serialize) -> Result<(), Failure> {
        print(&to_line(message))
    }

    /// Gives the work that follows the whole time limit.
    pub(crate) fn restart_clock(&self) {
        *self
            .clock_start
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = Some(ProcessTime::now());
    }

    /// The failure for a message that no parent sends.
    pub(crate) fn misuse() -> Failure {
        input_error("--worker is only for Lightcone's own use")
    }
}

/// If this process is a child, tells its parent why the watchdog has stopped it, and exits.
#[cfg(feature = "python")]
pub(crate) fn report_watchdog_to_parent(cause: &str) {
    if HAS_PARENT.load(Ordering::Relaxed) {
        crate::terminal::print_message(cause);
        exit(WATCHDOG_STATUS);
    }
}

fn enforce(limits: Limits, clock_start: &Mutex<Option<ProcessTime>>) {
    loop {
        std::thread::sleep(POLL_INTERVAL);
        let start = *clock_start.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(start) = start else { continue };
        if start.elapsed() > limits.time() {
            exit(TIME_STATUS);
        }
        if memory_stats::memory_stats()
            .is_some_and(|used| used.physical_mem as u64 > limits.megabytes() << 20)
        {
            exit(MEMORY_STATUS);
        }
    }
}
