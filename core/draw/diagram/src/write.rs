//! The last stage: writes a scene as SVG, or finds the part of a canvas to paint again.

pub(crate) mod damage;
pub mod svg;
