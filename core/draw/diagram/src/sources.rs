//! What a diagram can show. Each source chooses its lanes, events and messages, and puts them on an
//! axis of its own. The [layout](crate::layout) does the rest.

pub(crate) mod history;
pub(crate) mod log;
pub(crate) mod run;
