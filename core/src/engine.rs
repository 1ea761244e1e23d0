//! Simulates a scenario.

#[doc(inline)]
pub use lightcone_engine::{Run, ViolationReport, run};

/// Random runs, for the tests of a lab.
pub mod explore {
    #[doc(inline)]
    pub use lightcone_engine::explore::{random_scenario, run_and_settle};
}
