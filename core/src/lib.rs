//! The core of Lightcone: a deterministic simulator of distributed systems, the protocols that run in it,
//! the rules that are checked while they run, and the space-time diagrams drawn from what happened.
//!
//! It uses no threads, clocks, web types or outside randomness, and floats only for drawing.
//!
//! Each module is a crate that depends only on those before it:
//! [`base`] → [`coherence`], [`histories`], [`imports`] → [`tables`] → [`trace`] → [`protocol`] → [`scenario`] →
//! [`labs`], [`engine`] → [`views`]. Read [`protocol`] first.

#[doc(inline)]
pub use lightcone_base as base;
#[doc(inline)]
pub use lightcone_coherence as coherence;
#[doc(inline)]
pub use lightcone_engine as engine;
#[doc(inline)]
pub use lightcone_histories as histories;
#[doc(inline)]
pub use lightcone_imports as imports;
#[doc(inline)]
pub use lightcone_labs as labs;
#[doc(inline)]
pub use lightcone_protocol as protocol;
#[doc(inline)]
pub use lightcone_scenario as scenario;
#[doc(inline)]
pub use lightcone_tables as tables;
#[doc(inline)]
pub use lightcone_trace as trace;
#[doc(inline)]
pub use lightcone_views as views;
