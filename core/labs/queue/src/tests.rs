//! Tests of the lab.

mod control;
mod golden;
mod known_bugs;
mod random;
mod scenarios;
mod stories;
