//! Does what users do, on a page in a simulated browser. Start with [`tab::Tab`].

mod browser;
mod run_helpers;
mod tab;

mod diagram_actions;
mod diagram_view;
mod event_selection;
mod network_faults;
mod released;
mod screen_layout;
mod sharing;
mod shortcuts;
mod shorthand;
mod tab;
mod tables;

mod branches;
mod file_formats;
mod load_tests;
mod navigation;
mod persistence;
mod playback;
mod sharing;
mod situations;
mod undo;
mod visibility;
