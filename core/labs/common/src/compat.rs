//! The names that methods, fields and events had in released versions.

pub mod former_names;
pub mod legacy_moment_names;

use crate::client::{JobQueue, ServerPicker};
use crate::process_names::Servers;
use lightcone_base::ids::NodeId;

#[doc(hidden)]
impl ServerPicker {
    pub fn afresh(&mut self) {
        self.reset_redirects()
    }
    pub fn again(&mut self, servers: Servers) {
        self.prepare_retry(servers)
    }
    pub fn asked(&mut self) {
        self.on_sent()
    }
    pub fn heard(&mut self) {
        self.on_reply()
    }
    pub fn turn_away(&mut self, servers: Servers) {
        self.try_next_server(servers)
    }
}

#[doc(hidden)]
impl Servers {
    pub fn but(self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        self.all_except(me)
    }
    pub fn turn(self, client: NodeId, attempt: u32) -> NodeId {
        self.for_attempt(client, attempt)
    }
}

#[doc(hidden)]
impl<J> JobQueue<J> {
    pub fn number(&mut self) -> u32 {
        self.next_serial()
    }
}
