//! The user's report, which any tab can add to.
//!
//! The *draft* is the report as it is edited and stored. It is a list of *blocks*, each of which is a
//! paragraph, or a figure with its caption.

mod draft;
mod editor;
mod figure;
mod handlers;
mod migrations;
mod origin;
mod picture;
mod prose;
mod run;

pub use draft::{Block, BlockId, Draft};
pub use editor::{ReportEdit, ReportEditor};
pub use figure::Figure;
pub(crate) use handlers::{
    add_experiment, add_figure_of_run, add_open_run, add_picture, load, show_dialog, update_figure,
};
pub use picture::SavedPicture;
