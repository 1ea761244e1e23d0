//! The records and messages of a run.

#[doc(inline)]
pub use lightcone_trace::{
    Action, ActionTime, Message, MessageId, NodeId, PlannedAction, Record, RecordId, RecordKind,
    RequestAction, Trace, Violation,
};

/// The happened-before relation.
pub mod causality {
    #[doc(inline)]
    pub use lightcone_trace::causality::happened_before;
}

/// What each process holds, for the System view.
pub mod cards {
    #[doc(inline)]
    pub use lightcone_trace::cards::{
        Arrangement, Card, CardItem, CardRow, Cards, ItemStyle, RowKind,
    };
}

/// The answers to **Why?**
pub mod explanation {
    #[doc(inline)]
    pub use lightcone_trace::explanation::{Explanation, Question, Topic};
}

/// The state of a run at one moment.
pub mod frame {
    #[doc(inline)]
    pub use lightcone_trace::frame::{
        Badge, BadgeStatus, Band, Cell, CellStyle, Chip, ChipRow, ChipStyle, Field, Frame,
        GraphEdge, GraphNode, Highlight, MatrixCell, MatrixRow, Panel, Pin, PinStyle, RingDetails,
        RingKey, RingMember, RingMove, RingPosition, SelectableRow, Status,
    };
}

/// How a lab wants its records drawn.
pub mod hints {
    #[doc(inline)]
    pub use lightcone_trace::hints::{
        BandHint, BandKey, BandShape, CutHint, Hint, Hue, LaneGroup, MessageHint, RunHints, Stroke,
    };
}
