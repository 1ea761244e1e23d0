//! The client side of a request: a job queue with serial numbers, and the choice of server.
//!
//! Retries, giving up and message formats differ between protocols, so each lab implements them.

use super::process_names::Servers;
use lightcone_trace::{NodeId, RecordId};
use std::collections::VecDeque;

/// Maximum number of consecutive redirects before the client waits. Servers may redirect to each
/// other.
const REDIRECTS_MAX: u32 = 3;

/// A client's waiting jobs, each with the record of its request. Jobs run one at a time, in order.
#[derive(Clone, Debug)]
pub struct JobQueue<J> {
    waiting: VecDeque<(RecordId, J)>,
    /// Serial number of the last request. It must never be reused, so persist it before sending the
    /// request.
    pub serial: u32,
}

impl<J> JobQueue<J> {
    /// An empty queue. `serial` is the last serial number used, as read from disk.
    pub fn new(serial: u32) -> JobQueue<J> {
        JobQueue {
            waiting: VecDeque::new(),
            serial,
        }
    }

    pub fn push(&mut self, request: RecordId, job: J) {
        self.waiting.push_back((request, job));
    }

    /// Takes the next job, unless one is still `active_job`.
    pub fn next<O>(&mut self, active_job: Option<&O>) -> Option<(RecordId, J)> {
        if active_job.is_some() {
            None
        } else {
            self.waiting.pop_front()
        }
    }

    /// Removes and returns all waiting jobs.
    pub fn drain(&mut self) -> impl Iterator<Item = (RecordId, J)> {
        self.waiting.drain(..)
    }

    /// Allocates the next serial number.
    pub fn next_serial(&mut self) -> u32 {
        self.serial += 1;
        self.serial
    }

    pub fn len(&self) -> usize {
        self.waiting.len()
    }

    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }
}

/// The server to which a client sends its requests.
#[derive(Clone, Copy, Debug)]
pub struct ServerPicker {
    pub server: NodeId,
    /// True if the server has replied since the last request.
    has_replied: bool,
    /// Number of consecutive redirects followed.
    redirects: u32,
}

impl ServerPicker {
    pub fn new(server: NodeId) -> ServerPicker {
        ServerPicker {
            server,
            has_replied: true,
            redirects: 0,
        }
    }

    /// Records that a request was sent.
    pub fn on_sent(&mut self) {
        self.has_replied = false;
    }

    /// Records that the server replied, so the next retry stays with it.
    pub fn on_reply(&mut self) {
        self.has_replied = true;
    }

    /// Resets the redirect count for a new request.
    pub fn reset_redirects(&mut self) {
        self.redirects = 0;
    }

    /// Prepares a retry: moves to the next server if this one has not replied.
    pub fn prepare_retry(&mut self, servers: Servers) {
        if !self.has_replied {
            self.try_next_server(servers);
        }
        self.reset_redirects();
    }

    /// Moves to the next server.
    pub fn try_next_server(&mut self, servers: Servers) {
        self.server = servers.next(self.server);
        self.reset_redirects();
    }

    /// Follows a redirect, or moves to the next server if `to` is `None`. Returns true if the
    /// client may resend at once.
    pub fn redirect(&mut self, to: Option<NodeId>, servers: Servers) -> bool {
        match to {
            Some(server) if server != self.server => {
                self.server = server;
                self.redirects += 1;
                self.redirects <= REDIRECTS_MAX
            }
            Some(_) => false,
            None => {
                self.server = servers.next(self.server);
                false
            }
        }
    }
}
