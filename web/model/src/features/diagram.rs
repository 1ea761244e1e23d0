//! What the pointer does in the diagram.

pub mod canvas_state;
pub mod cut_placement;
pub mod gestures;
