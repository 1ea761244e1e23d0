//! The client side of a request: a job queue with serial numbers, and the choice of server.
//!
//! Retries, giving up and message formats differ between protocols, so each lab implements them.

use super::cast::Servers;
use lightcone_trace::{NodeId, RecordId};
use std::collections::VecDeque;

/// Maximum number of consecutive redirects before the client waits. Servers may redirect to each other.
const POINTERS_MAX: u32 = 3;

/// A client's waiting jobs, each with the record of its request. Jobs run one at a time, in order.
#[derive(Clone, Debug)]
pub struct Jobs<J> {
    waiting: VecDeque<(RecordId, J)>,
    /// Serial number of the last request. It must never be reused, so persist it before sending the request.
    pub serial: u32,
}

impl<J> Jobs<J> {
    /// An empty queue. `serial` is the last serial number used, as read from disk.
    pub fn new(serial: u32) -> Jobs<J> {
        Jobs { waiting: VecDeque::new(), serial }
    }

    pub fn push(&mut self, request: RecordId, job: J) {
        self.waiting.push_back((request, job));
    }

    /// Takes the next job, unless one is still `open`.
    pub fn next<O>(&mut self, open: Option<&O>) -> Option<(RecordId, J)> {
        if open.is_some() { None } else { self.waiting.pop_front() }
    }

    /// Removes and returns all waiting jobs.
    pub fn drain(&mut self) -> impl Iterator<Item = (RecordId, J)> {
        self.waiting.drain(..)
    }

    /// Allocates the next serial number.
    pub fn number(&mut self) -> u32 {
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
pub struct Target {
    pub server: NodeId,
    /// True if the server has replied since the last request.
    answered: bool,
    /// Number of consecutive redirects followed.
    pointers: u32,
}

impl Target {
    pub fn new(server: NodeId) -> Target {
        Target { server, answered: true, pointers: 0 }
    }

    /// Records that a request was sent.
    pub fn asked(&mut self) {
        self.answered = false;
    }

    /// Records that the server replied, so the next retry stays with it.
    pub fn heard(&mut self) {
        self.answered = true;
    }

    /// Resets the redirect count for a new request.
    pub fn afresh(&mut self) {
        self.pointers = 0;
    }

    /// Prepares a retry: moves to the next server if this one has not replied.
    pub fn again(&mut self, servers: Servers) {
        if !self.answered {
            self.turn_away(servers);
        }
        self.afresh();
    }

    /// Moves to the next server.
    pub fn turn_away(&mut self, servers: Servers) {
        self.server = servers.next(self.server);
        self.afresh();
    }

    /// Follows a redirect, or moves to the next server if `to` is `None`. Returns true if the client may resend at
    /// once.
    pub fn redirect(&mut self, to: Option<NodeId>, servers: Servers) -> bool {
        match to {
            Some(server) if server != self.server => {
                self.server = server;
                self.pointers += 1;
                self.pointers <= POINTERS_MAX
            }
            Some(_) => false,
            None => {
                self.server = servers.next(self.server);
                false
            }
        }
    }
}
