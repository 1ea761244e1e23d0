//! The space-time diagram, laid out once into a scene that every output is painted from.

#[doc(inline)]
pub use lightcone_diagram::{
    Axis, Cursor, DiagramIndex, DiagramView, FigurePreset, LaneSelection, Orientation, Pointer,
    Selection, figure_view, lay_out,
};

/// A picture as a list of shapes.
pub mod scene {
    #[doc(inline)]
    pub use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape, TextAnchor};
}

/// Writes a scene as SVG.
pub mod svg {
    #[doc(inline)]
    pub use lightcone_diagram::write::svg::{extract_scenario, write, write_plain};
}

/// The colours of a picture.
pub mod theme {
    #[doc(inline)]
    pub use lightcone_diagram::scene::theme::{ColourRole, Theme};
}
