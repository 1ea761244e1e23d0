//! The second stage: decides what is drawn. It knows nothing of pixels or outputs.
//!
//! A [`Selector`](selector::Selector) turns the user's [`Choices`](choices::Choices) into a
//! [`Selection`](selection::Selection) for the whole run. A [`Drawing`](drawing::Drawing) lists what
//! that selection has among some records, so a frame of a long run reads only those in view. The
//! layout gets its drawings from a [`Source`](source::Source), which keeps the run to itself.

pub(crate) mod caption;
pub(crate) mod choices;
pub(crate) mod default_view;
pub(crate) mod drawing;
pub(crate) mod highlights;
pub(crate) mod lanes;
pub(crate) mod overrides;
pub(crate) mod overview;
pub(crate) mod pointer;
pub(crate) mod selection;
pub(crate) mod selector;
pub(crate) mod source;
pub(crate) mod steps;
pub(crate) mod times;
pub(crate) mod transcript;
pub(crate) mod values;
pub(crate) mod wording;
pub(crate) mod words;
