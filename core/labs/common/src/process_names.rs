//! Names of processes by role, and the set of servers.

use lightcone_protocol::ProcessInfo;
use lightcone_trace::NodeId;
use std::ops::Range;

/// Processes of one role, numbered from 1: `S1`, `S2` and so on.
pub fn numbered(
    prefix: &str,
    role: &'static str,
    count: usize,
) -> impl Iterator<Item = ProcessInfo> {
    (1..=count).map(move |i| ProcessInfo {
        name: format!("{prefix}{i}"),
        role,
    })
}

/// Up to 26 processes of one role, named by letter: `client_A`, `client_B` and so on.
pub fn lettered(
    prefix: &str,
    role: &'static str,
    count: usize,
) -> impl Iterator<Item = ProcessInfo> {
    ('A'..='Z').take(count).map(move |letter| ProcessInfo {
        name: format!("{prefix}{letter}"),
        role,
    })
}

/// The number of servers. Servers have the lowest node ids; all other processes are clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Servers(pub usize);

impl Servers {
    pub fn count(self) -> usize {
        self.0
    }

    pub fn all(self) -> Range<NodeId> {
        0..self.0 as NodeId
    }

    pub fn has(self, node: NodeId) -> bool {
        self.all().contains(&node)
    }

    /// All servers except `me`, in order.
    pub fn all_except(self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        self.all().filter(move |&server| server != me)
    }

    /// The size of the smallest majority.
    pub fn majority(self) -> u32 {
        self.0 as u32 / 2 + 1
    }

    /// The server for a client's attempt number `attempt`, from 0. Round robin, with starting
    /// points staggered by client.
    pub fn for_attempt(self, client: NodeId, attempt: u32) -> NodeId {
        ((usize::from(client) - self.0 + attempt as usize) % self.0) as NodeId
    }

    /// The next server, wrapping around.
    pub fn next(self, server: NodeId) -> NodeId {
        (server + 1) % self.0 as NodeId
    }
}
