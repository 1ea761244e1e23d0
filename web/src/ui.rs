//! The components. Only `main.rs` uses this layer.
//!
//! Components render properties and call back with a
//! [`Command`](lightcone_model::page::command::Command). [`app::start`] passes it to the
//! [`Page`](lightcone_model::page::Page).

#[macro_use]
mod deferred;

mod app;
mod branches;
mod challenge;
mod context_menu;
mod controls;
mod diagram;
mod documents;
mod experiment;
mod explore;
mod export;
mod forms;
mod glossary;
mod guide;
mod history_check;
mod imported;
mod log_viewer;
mod memory_trace;
mod open_files;
mod panels;
mod presentation;
mod program;
mod screen;
mod script;
mod start;
mod status;
mod steps;
mod system;

pub(crate) use app::start;
