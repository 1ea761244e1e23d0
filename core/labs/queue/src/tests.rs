//! Tests of the lab.

mod calls;
mod golden;
mod random;
mod reports;
mod scenarios;
