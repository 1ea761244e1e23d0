//! Chooses what to show of a run: the default axis, the range of a figure, the relevant records.

mod figure;
mod first;
mod only;
mod stretch;
mod usual;

pub use figure::{Preset, figure};
pub use first::{around, first_moment};
pub use only::Only;
pub use stretch::stretch;
pub use usual::{Usual, WHOLE, usual};
