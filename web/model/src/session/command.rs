//! The commands that concern only the session.

use lightcone_diagram::scene::Point;
use lightcone_diagram::{Axis, DetailLevel};
use lightcone_spec::ClockLabels;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{MessageId, NodeId, RecordId};
use std::ops::Range;

/// Moves the cursor, or changes how it plays.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PlayerCommand {
    /// Play or pause.
    TogglePlay,
    Step {
        forward: bool,
    },
    /// Goes to the start or the end.
    SeekEdge {
        end: bool,
    },
    /// Goes to a time in microseconds.
    Seek(f64),
    /// Skips a fraction of the run.
    Skip(f64),
    /// Goes to just after a record.
    SeekEvent(RecordId),
    /// Goes to the next or previous step.
    SeekStep {
        forward: bool,
    },
    /// Goes to the step with this index.
    GoToStep(usize),
    Speed {
        faster: bool,
    },
    /// Sets the speed, as a multiple of the normal pace.
    SetPace(f64),
}

/// Lets the run go on past its end, which changes its scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LiveCommand {
    /// Clears all faults and runs until idle.
    Settle,
    /// Plays on until the user pauses.
    KeepRunning,
    /// Turns the generated requests of a live run on or off.
    SendRequests(bool),
    /// Starts a fresh live run with the same settings and generated requests.
    RestartTraffic,
}

/// Changes how the run is shown, or what is selected in it.
#[derive(Clone, Debug, PartialEq)]
pub enum ViewCommand {
    Hover(Option<RecordId>),
    /// Lights up a copy of a message in the diagram and in the System view.
    HoverMessage(Option<(MessageId, u16)>),
    /// Selects an event and moves time to it.
    Select(Option<RecordId>),
    /// Selects a second event without moving time.
    CompareWith(RecordId),
    /// Selects the next or previous event; with `extend`, as the second of a pair.
    SelectNext {
        forward: bool,
        extend: bool,
    },
    /// Zooms by a factor around the cursor, if it is in view.
    ZoomAtCursor(f64),
    Zoom {
        factor: f64,
        /// As a fraction of the window.
        centre: f64,
    },
    /// By a fraction of the window's width.
    Pan(f64),
    Fit,
    /// Makes the window follow the cursor again.
    FollowCursor,
    SetClockLabels(ClockLabels),
    SetAxis(Axis),
    /// Toggles the link layer, or a kind of message that a guide or a link has hidden.
    ToggleMessageKind(&'static str),
    /// Collapses or expands a lane.
    ToggleLane(NodeId),
    /// Gives each member of a process's group its own lane, or joins them again.
    ToggleGroup(NodeId),
    /// Moves a lane to an index.
    MoveLane(NodeId, usize),
    /// Moves the cards of the System view, to shares of the picture's size. The others keep their
    /// usual places.
    PlaceCards(Vec<Option<Point>>),
    /// The hovered event in the compared branch.
    HoverCompared(Option<RecordId>),
    Search(String),
    StopSearch,
    NextHit {
        forward: bool,
    },
    /// Places a cut. Per lane: its axis position and the first record outside the cut.
    PlaceCut(Vec<(f64, RecordId)>),
    /// Moves the cut on one lane.
    MoveCutHandle(NodeId, f64, RecordId),
    /// Moves the selected handle by one event.
    StepCutHandle {
        forward: bool,
    },
    /// Selects a lane's handle.
    SelectCutHandle(NodeId),
    RemoveCut,
    /// Toggles the gap in the axis that starts at this time in µs; with `None`, the gap nearest the
    /// cursor.
    ToggleGap(Option<u64>),
    /// Switches between the summary and every event.
    ToggleRoutine,
    SetDetail(DetailLevel),
    /// Switches between the rows and the time axis.
    ToggleRows,
    /// Chooses the part of the rows that is painted, in pixels from their upper edge.
    PaintRows(Range<f32>),
    /// Answers a question from a lab's view, and selects the event that the answer is about.
    Explain(Question),
    /// Highlights a step of a violation, without selecting an event.
    Highlight(Explanation),
}
