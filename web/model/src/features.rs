//! What the page can do besides playing a run. A feature's state, commands and handlers are in its
//! folder.
//!
//! A handler takes the [`Page`](crate::page::Page), because most features must react when another
//! one opens a run. A feature with much state keeps its handlers apart from it, in `handlers`.

pub mod actions;
pub mod branches;
pub mod challenge;
pub mod diagram;
pub mod documents;
pub mod embed;
pub mod experiment;
pub mod explore;
pub mod export;
pub mod guide;
pub mod history_check;
pub mod imported;
pub mod inspector;
pub mod log_viewer;
pub mod memory_trace;
pub mod network;
pub mod open_files;
pub mod presentation;
pub mod program;
pub mod script;
pub mod start;
