//! The failure detector. It uses existing traffic and sends no messages of its own.
//!
//! The leader suspects followers that stop replying. A follower suspects the leader when its
//! election timer expires. Followers do not hear from each other, so they copy the leader's
//! suspects from its appends.

use lightcone_trace::NodeId;

/// One server's view of which other servers are alive.
#[derive(Clone, Debug)]
pub(crate) struct FailureDetector {
    /// When each server was last heard from.
    heard_us: Vec<u64>,
    /// When each server became a suspect; `None` if it is not one.
    suspected_since_us: Vec<Option<u64>>,
}

impl FailureDetector {
    pub(crate) fn new(servers: usize, now_us: u64) -> FailureDetector {
        FailureDetector {
            heard_us: vec![now_us; servers],
            suspected_since_us: vec![None; servers],
        }
    }

    /// Records a message from a server and clears any suspicion. Ignores clients.
    pub(crate) fn note_alive(&mut self, from: NodeId, now_us: u64) {
        if let Some(heard_us) = self.heard_us.get_mut(usize::from(from)) {
            *heard_us = now_us;
            self.suspected_since_us[usize::from(from)] = None;
        }
    }

    pub(crate) fn suspect(&mut self, node: NodeId, now_us: u64) {
        self.suspected_since_us[usize::from(node)].get_or_insert(now_us);
    }

    pub(crate) fn clear_suspicion(&mut self, node: NodeId) {
        self.suspected_since_us[usize::from(node)] = None;
    }

    /// Clears all suspicions, so that a new leader gives every server time to reply.
    pub(crate) fn reset(&mut self, now_us: u64) {
        self.heard_us.fill(now_us);
        self.suspected_since_us.fill(None);
    }

    /// Adopts the leader's bit mask of suspects.
    pub(crate) fn adopt_suspects(&mut self, mask: u16, me: NodeId, leader: NodeId, now_us: u64) {
        for (node, since_us) in self.suspected_since_us.iter_mut().enumerate() {
            if node == usize::from(me) || node == usize::from(leader) || mask & (1 << node) == 0 {
                *since_us = None;
            } else {
                since_us.get_or_insert(now_us);
            }
        }
    }

    /// The suspects as a bit mask.
    pub(crate) fn suspect_mask(&self) -> u16 {
        let bits = self
            .suspected_since_us
            .iter()
            .enumerate()
            .filter(|(_, since)| since.is_some());
        bits.fold(0, |mask, (node, _)| mask | 1 << node)
    }

    /// The suspects, each with the time when the suspicion began.
    pub(crate) fn suspects(&self) -> Vec<(NodeId, u64)> {
        let suspects = self.suspected_since_us.iter().enumerate();
        suspects
            .filter_map(|(node, since)| since.map(|us| (node as NodeId, us)))
            .collect()
    }

    pub(crate) fn heard_us(&self, node: NodeId) -> u64 {
        self.heard_us[usize::from(node)]
    }
}
