//! The space-time diagram, laid out once into a scene that every output is painted from.

#[doc(inline)]
pub use crate::released::view::{DiagramView, figure_view, lay_out};

#[doc(inline)]
pub use lightcone_diagram::{Axis, DiagramIndex, FigurePreset};

#[doc(hidden)]
pub use crate::released::overview::{Overview, lay_out_overview};

#[doc(hidden)]
pub use crate::released::view::{
    AxisScale, FigureRequest, Framing, Transcript, fit_figure, fit_story_figure, is_dense,
    key_events_view, ring_upcoming_event, visible_records,
};

#[doc(hidden)]
pub use lightcone_diagram::{
    Arrow, CutLine, DefaultView, DetailLevel, DetailRequest, FIT_TOLERANCE, FigureSize, Highlights,
    HistoryFigure, HistoryGeometry, HistoryViewport, IdleGap, ImportedFigure, KeyEvent, KeyMoment,
    LINK_LAYER, LOG_LABELLED_STEP_PX, LOG_LANE_PX, LOG_STEP_PX, LOGICAL_STEP, LogCut, LogCutReport,
    LogFigure, LogGeometry, LogViewport, Orientation, Phase, RecordFilter, ResolvedSteps,
    TranscriptArrow, TranscriptNote, automatic_steps, axis_range, default_view, display_event_name,
    event_name, fit_highlights, kind_of_message, landing_time_us, lane_order, lay_out_history,
    lay_out_log, message_kind_of_record, message_style_index, range_with_margins, record_note,
    step_at, tear_edges, trim_judgements,
};

/// A picture as a list of shapes.
pub mod scene {
    #[doc(inline)]
    pub use lightcone_diagram::scene::{Scene, SceneItem, Shape};

    #[doc(hidden)]
    pub use lightcone_diagram::scene::{
        ArrowHitbox, EventHitbox, GapHitbox, LabelHitbox, NameHitbox, Point, Rect, ShapeOwner,
        TextAnchor, WrappedRow,
    };
}

/// Writes a scene as SVG.
pub mod svg {
    #[doc(inline)]
    pub use lightcone_diagram::svg::{write, write_plain};

    #[doc(hidden)]
    pub use lightcone_diagram::svg::{
        END_PAUSE_SECONDS, FONT_FAMILY, SCENARIO_ID, animation_frame, escape, extract_scenario,
        format_number, write_animated, write_history, write_inline, write_log,
    };
}

/// The colours of a picture.
pub mod theme {
    #[doc(inline)]
    pub use lightcone_diagram::theme::Theme;

    #[doc(hidden)]
    pub use lightcone_diagram::theme::{ColourRole, PROCESS_COLOURS};
}

#[doc(hidden)]
pub mod font {
    pub use lightcone_diagram::font::{
        ASCENT, CAP_HEIGHT, DESCENT, UNITS_PER_EM, advance, text_width,
    };
}

#[doc(hidden)]
pub mod legend {
    pub use lightcone_diagram::legend::{DiagramNote, LegendSymbol, add_footer, wrap_text};
}

#[doc(hidden)]
pub mod marks {
    pub use lightcone_diagram::marks::{
        arrowhead, mark_shapes, outline_points, point_before_end, rounded_rect,
    };
}

#[doc(hidden)]
pub mod search {
    pub use lightcone_diagram::search::{Query, Search};
}

#[doc(hidden)]
pub mod time_series {
    pub use lightcone_analysis::time_series::{BUCKETS, Chart, ChartLine, charts, csv};
}

#[doc(hidden)]
pub mod tooltips {
    pub use lightcone_diagram::tooltips::{
        arrow_lines, band_label, comparison_names, describe_event, describe_message, event_lines,
        explain_comparison, format_event_time, format_own_clock,
    };
}

#[doc(hidden)]
pub mod violation_summary {
    pub use lightcone_analysis::violation_summary::{summary_steps, violation_lane_order};
}
