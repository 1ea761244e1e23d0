//! Does what users do, on a page in a simulated browser. Start with [`tab::Tab`].

mod browser;
mod shorthand;
mod tab;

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
