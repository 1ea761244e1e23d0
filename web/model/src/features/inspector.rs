//! What "Why?" and the views of clocks say about an event.

pub mod clock_table;
pub mod event_facts;
