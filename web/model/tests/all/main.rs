//! Does what users do, on a page in a simulated browser. Start with [`tab::Tab`].

mod browser;
mod run_helpers;
mod tab;

mod diagram_actions;
mod diagram_view;
mod embedding;
mod event_selection;
mod exploring;
mod exporting;
mod guides;
mod importing;
mod lab_views;
mod network_faults;
mod ordering;
mod presenting;
mod programs;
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
