//! The second stage: chooses what is drawn of a run.

pub(crate) mod default_view;
pub(crate) mod detail;
pub(crate) mod drawing;
pub(crate) mod highlights;
pub(crate) mod lanes;
pub(crate) mod overview;
pub(crate) mod pointer;
pub(crate) mod steps;
pub(crate) mod transcript;
pub(crate) mod words;
