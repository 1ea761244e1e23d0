//! Chooses what to show of a run: the default axis, the range of a figure, the relevant records.

mod excerpt;
mod figure;
mod first;
mod only;
mod script;
mod stretch;
mod usual;

pub use excerpt::{Excerpt, excerpt};
pub use figure::{Preset, figure, highlights};
pub use first::{around, first_moment};
pub use only::Only;
pub use script::{KeyEvent, Script};
pub use stretch::stretch;
pub use usual::{Usual, WHOLE, usual};
