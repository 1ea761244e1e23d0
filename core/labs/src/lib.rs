//! The list of all labs.
//!
//! Each lab is a crate with a protocol, its specification, checks, scenarios and tests. It depends
//! on neither the simulator nor another lab; shared code is in [`common`]. Only the front ends
//! depend on this crate, and pass [`BUILT_IN`] to the others.

mod split_lab;

pub use lightcone_causal_kv as causal_kv;
pub use lightcone_causal_multicast as causal_multicast;
pub use lightcone_lab_common as common;
pub use lightcone_mesi as mesi;
pub use lightcone_program as program;
pub use lightcone_queue as queue;
pub use lightcone_raft_lock as raft_lock;
pub use lightcone_total_order as total_order;
pub use lightcone_vector_clocks as vector_clocks;
pub use lightcone_zk_lock as zk_lock;

use lightcone_base::json::InputError;
use lightcone_protocol::Lab;
use lightcone_scenario::{Labs, Scenario};
use split_lab::split_lab;

/// The labs that are written in Rust, in the order in which they are shown.
pub static LABS: &[&dyn Lab] = &[
    split_lab!("vector-clocks", vector_clocks),
    split_lab!("total-order", total_order),
    split_lab!("causal-multicast", causal_multicast),
    split_lab!("causal-kv", causal_kv),
    split_lab!("zk-lock", zk_lock),
    split_lab!("raft-lock", raft_lock),
    split_lab!("queue", queue),
    split_lab!("mesi", mesi),
];

/// The labs that are built from a program. Each has a [`Lab::language`].
pub static PROGRAMMABLE: &[&dyn Lab] = &[&program::LAB];

/// The labs of the page and the command line.
pub const BUILT_IN: Labs = Labs::new(LABS, PROGRAMMABLE, |id| program::Edition::find(id)?.lab());

/// [`Labs::all`] of the built-in labs.
pub fn all() -> impl Iterator<Item = &'static dyn Lab> {
    BUILT_IN.all()
}

/// [`Labs::find`] among the built-in labs.
pub fn find(id: &str) -> Option<&'static dyn Lab> {
    BUILT_IN.find(id)
}

/// The ids of the [`LABS`].
pub fn native_lab_ids() -> Vec<&'static str> {
    BUILT_IN.native_ids()
}

/// [`Labs::parse`] with the built-in labs.
pub fn parse(text: &str) -> Result<Scenario, InputError> {
    BUILT_IN.parse(text)
}
