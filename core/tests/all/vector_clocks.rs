//! The lab on vector clocks.

mod episodes;
mod from_log;
mod protocol;
