//! Text, numbers, lists and names that everything else is written in.
//!
//! Knows nothing of protocols, runs or pictures: whatever is here could serve another program. The layers above may use
//! all of it: [`json`] (strict reading, canonical writing), [`draw`] (randomness as a pure function), [`log`] (lists whose
//! copies share), [`clock`] (Lamport and vector clocks), [`words`] (texts cut to fit), [`tag`] (short names
//! that are copied like numbers), [`sheet`] (tables of texts, and CSV),
//! [`text`] (files decoded to text), [`ids`] (numbers that name things).
#![cfg_attr(not(test), deny(clippy::float_arithmetic, reason = "results must be the same on every platform"))]

pub mod clock;
pub mod ids;
pub mod json;
pub mod log;
pub mod random;
pub mod sheet;
pub mod tag;
pub mod text;
pub mod words;

// Labs outside this repository use this name.
#[doc(hidden)]
pub use random as draw;
