//! The description that determines a run.

#[doc(inline)]
pub use lightcone_scenario::Scenario;
