//! The clients: producers and consumers. Both retry until they get an answer.

pub(crate) mod consumer;
pub(crate) mod control;
pub(crate) mod producer;
