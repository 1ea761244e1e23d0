//! Tests of the lab.

mod control;
mod golden;
mod hints;
mod known_bugs;
mod random;
mod scenarios;
mod stories;
