//! Does what users do, on a page in a simulated browser. Start with [`tab::Tab`].

mod browser;
mod helpers;
mod tab;

mod branches;
mod clocks;
mod devices;
mod diagram_actions;
mod diagram_view;
mod embedding;
mod event_selection;
mod exploring;
mod exporting;
mod file_formats;
mod guides;
mod importing;
mod lab_views;
mod load_tests;
mod navigation;
mod network_faults;
mod ordering;
mod persistence;
mod playback;
mod playing_out;
mod presenting;
mod program_tests;
mod programs;
mod questions;
mod released;
mod screen_layout;
mod sharing;
mod shortcuts;
mod situations;
mod tables;
mod undo;
mod visibility;
