//! Reads the wording of a log's lines. The importers share this with the methods for times and
//! bands.

mod host_names;
mod time;
mod tokens;
mod vocabulary;

pub use host_names::*;
pub use time::*;
pub use tokens::*;
pub use vocabulary::*;
