//! What a press or a drag in the diagram means.

pub mod drag_request;
pub mod flick;
pub mod lane_reorder;
pub mod retime;
