//! The events that the user has selected or points at.

use lightcone_base::clock::Relation;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Scene, SceneItem, Shape, ShapeOwner};
use lightcone_engine::Run;
use lightcone_trace::causality::{self, is_event};
use lightcone_trace::frame::Frame;
use lightcone_trace::{MessageId, Record, RecordId, RecordKind, Trace};

/// A token or a workload has consequences for ever.
const CONSEQUENCES_MAX: usize = 200;
/// The glow along the arrow of the message that the user points at.
const GLOW_WIDTH_PX: f32 = 10.0;
const GLOW_ALPHA: f32 = 0.3;

/// A timeout or a request starts a chain of its own.
fn direct_cause(record: &Record) -> Option<RecordId> {
    match record.kind {
        RecordKind::Timeout | RecordKind::Request => None,
        _ => record.cause_id(),
    }
}

/// The request, fault or timeout that led to a record.
pub(in crate::session) fn origin(trace: &Trace, mut id: RecordId) -> RecordId {
    while let Some(cause) = direct_cause(trace.record(id)) {
        id = cause;
    }
    id
}

/// A record, and those that it led to.
pub(in crate::session) fn consequences(trace: &Trace, first: RecordId) -> Vec<RecordId> {
    let mut found = vec![first];
    for id in first + 1..trace.len() {
        if found.len() == CONSEQUENCES_MAX {
            break;
        }
        if direct_cause(trace.record(id)).is_some_and(|cause| found.binary_search(&cause).is_ok()) {
            found.push(id);
        }
    }
    found
}

#[derive(Default)]
pub struct Selection {
    hover: Option<RecordId>,
    /// The message under the pointer or with the focus, and which of its copies.
    pointed_message: Option<(MessageId, u16)>,
    /// The selected event, and a second one to compare it with.
    selected: [Option<RecordId>; 2],
    /// Events that a guide highlights.
    highlighted: Vec<RecordId>,
    /// The events of the script's command at the caret.
    command_events: Vec<RecordId>,
}

impl Selection {
    /// The event that the inspector describes.
    pub(crate) fn inspected(&self) -> Option<RecordId> {
        self.hover.or(self.selected[1]).or(self.selected[0])
    }

    /// The event whose causal past and future are highlighted.
    pub(super) fn focus(&self) -> Option<RecordId> {
        match self.selected[1] {
            // The pointer is still on the event just clicked, which must not hide the comparison.
            Some(_) => self.hover.filter(|id| !self.selected.contains(&Some(*id))),
            None => self.hover.or(self.selected[0]),
        }
    }

    pub fn hover(&self) -> Option<RecordId> {
        self.hover
    }

    pub fn pointed_message(&self) -> Option<(MessageId, u16)> {
        self.pointed_message
    }

    pub(super) fn point_at_message(&mut self, message: Option<(MessageId, u16)>) {
        self.pointed_message = message;
    }

    /// Adds a glow to the arrow of the message that the user points at, while it is in flight.
    pub(crate) fn light_up_message(&self, frame: &Frame, scene: &mut Scene) {
        let is_in_flight = |(id, _)| frame.in_flight.iter().any(|flight| flight.carries(id));
        if !self.pointed_message.is_some_and(is_in_flight) {
            return;
        }
        let Some(arrow) = scene.arrows.iter().position(|arrow| {
            !arrow.link && self.pointed_message == Some((arrow.message, arrow.copy))
        }) else {
            return;
        };
        let mut glow = Vec::new();
        for item in &scene.items {
            if let Shape::Line { from, to, .. } = item.shape
                && item.part == Some(ShapeOwner::Arrow(arrow))
            {
                let line = Shape::Line {
                    from,
                    to,
                    width: GLOW_WIDTH_PX,
                    dash: None,
                };
                glow.push(SceneItem {
                    alpha: GLOW_ALPHA,
                    clipped: item.clipped,
                    ..SceneItem::new(line, ColourRole::Accent)
                });
            }
        }
        scene.items.extend(glow);
    }

    pub fn selected(&self) -> [Option<RecordId>; 2] {
        self.selected
    }

    pub(crate) fn highlighted(&self) -> &[RecordId] {
        &self.highlighted
    }

    pub(crate) fn set_selected(&mut self, events: [Option<RecordId>; 2]) {
        self.selected = events;
        self.command_events.clear();
    }

    pub fn command_events(&self) -> &[RecordId] {
        &self.command_events
    }

    pub(in crate::session) fn set_command_events(&mut self, events: Vec<RecordId>) {
        self.command_events = events;
    }

    pub(crate) fn set_highlighted(&mut self, events: Vec<RecordId>) {
        self.highlighted = events;
    }

    pub(super) fn set_hover(&mut self, hover: Option<RecordId>) {
        self.hover = hover;
    }

    pub(crate) fn select(&mut self, event: Option<RecordId>) {
        self.set_selected([event, None]);
    }

    /// Forgets the events that have been discarded.
    pub(in crate::session) fn forget_from(&mut self, position: RecordId) {
        self.command_events.retain(|id| *id < position);
        self.hover.take_if(|id| *id >= position);
        if self.selected.iter().flatten().any(|id| *id >= position) {
            self.select(None);
        }
    }

    /// The causal relation between the two selected events.
    pub fn relation(&self, run: &Run) -> Option<(RecordId, RecordId, Relation)> {
        let [Some(a), Some(b)] = self.selected else {
            return None;
        };
        let len = run.trace().len();
        if a >= len || b >= len {
            return None;
        }
        causality::relation(run.trace(), a, b).map(|r| (a, b, r))
    }

    /// The event after or before the selected one, or else the cursor. With `extend`, it is to be
    /// the second of a pair.
    pub(in crate::session) fn neighbour(
        &self,
        run: &Run,
        frame: &Frame,
        forward: bool,
        extend: bool,
    ) -> Option<RecordId> {
        let trace = run.trace();
        let first = if extend { self.selected[0] } else { None };
        let second = if extend { self.selected[1] } else { None };
        let from = second.or(self.selected[0]).or(frame.event);
        let start = from.unwrap_or(0).min(trace.len());
        let is_selectable = |id: &u32| is_event(trace.record(*id)) && first != Some(*id);
        if forward {
            (start + 1..trace.len()).find(is_selectable)
        } else {
            (0..start).rev().find(is_selectable)
        }
    }
}
