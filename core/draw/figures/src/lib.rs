//! Lays out the views beside the diagram, such as logs, rings and charts, once for both the page
//! and files.
//!
//! A [`View`] is the data at one moment, and a [`Drawing`] is its shapes in a given size.
//! [`figure`] and [`slides`] arrange drawings into scenes, which every image format can write.
//! Nothing here knows a particular lab.
//!
//! This crate serves the page and the command line. `lightcone-core` does not export it.

mod caches;
pub mod chart;
pub mod clocks;
pub mod comparison;
mod drawing;
pub mod experiment;
pub mod figure;
pub mod geometry;
mod graph;
mod matrix;
pub mod misses;
mod ring;
pub mod slides;
mod steps;
pub mod system;
mod table;
mod view;
mod view_id;

pub use caches::draw_cache_cards;
pub use drawing::{Drawing, Hotspot, HotspotAction};
pub use view::{View, ViewName, ViewSource, panel_description};
pub use view_id::{OwnView, ViewId};
