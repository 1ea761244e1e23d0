//! The page's state and logic, without a browser.
//!
//! A [`Page`](page::Page) holds all state, and the user changes it with a
//! [`Command`](page::command::Command). Its centre is the [`Session`](session::Session), a run with
//! its playback and view. The [`features`] work around that, and [`persistence`] keeps the user's
//! work. The outside world is behind the trait [`Platform`](page::platform::Platform).

pub mod features;
mod lists;
pub mod page;
pub mod persistence;
pub mod session;
mod store;

pub use store::{Model, Store};
