//! Marks the code that the page downloads on demand.
//!
//! `#[split_point("PART")]` moves a function, and whatever only it can reach, into a part of the
//! page's release build. A method also names its type: `#[split_point("PART", Page)]`. The function
//! cannot be generic. In all other builds it stays where it is.
//!
//! Calling into a missing part downloads it synchronously, which freezes the page. Every test of
//! the model checks that links and commands wait for their parts. Those tests do not render, so a
//! component behind a split point must appear only after such a command, or use `deferred!`.
//!
//! A split point that the page never calls stays in the shell, with all that it reaches.

pub use lightcone_split_macro::split_point;

use std::cell::Cell;

/// Gets the name of a part, and returns once its code can run.
pub type Loader = fn(&'static str);

thread_local! {
    static LOADER: Cell<Option<Loader>> = const { Cell::new(None) };
}

/// Sets what this thread calls before it passes a split point.
pub fn set_loader(loader: Option<Loader>) {
    LOADER.set(loader);
}

#[doc(hidden)]
pub fn require(part: &'static str) {
    if let Some(loader) = LOADER.get() {
        loader(part);
    }
}
