//! The messages that are in transit at the cursor.

use super::Drawing;
use crate::index::message_kinds::LINK_LAYER;
use crate::select::source::Source;
use lightcone_trace::frame::{Frame, InFlightFrame};
use lightcone_trace::hints::MessageHint;
use lightcone_trace::{MessageId, NONE, NodeId, RecordId};

/// A copy of a message, or a link-layer frame, that is in transit.
#[derive(Clone, Copy)]
pub(crate) struct Flight {
    /// [`NONE`] for a link-layer acknowledgement.
    pub(crate) message: MessageId,
    pub(crate) copy: u16,
    pub(crate) origin: RecordId,
    pub(crate) link: bool,
    /// The sender and the receiver.
    pub(crate) nodes: [NodeId; 2],
    pub(crate) sent_us: u64,
    /// When it is planned to arrive.
    pub(crate) arrive_us: u64,
}

/// Where the cursor is, and what is in transit there.
#[derive(Default)]
pub(crate) struct Moment {
    /// The number of records that have happened, and the last of them.
    pub(crate) position: RecordId,
    pub(crate) event: Option<RecordId>,
    pub(crate) at_us: u64,
    pub(crate) flights: Vec<Flight>,
}

impl Moment {
    fn of(frame: &Frame) -> Moment {
        let flight = |flight: &InFlightFrame| Flight {
            message: flight.message.unwrap_or(NONE),
            copy: flight.copy,
            origin: flight.origin,
            link: flight.link,
            nodes: [flight.from, flight.to],
            sent_us: flight.sent_us,
            arrive_us: flight.arrive_us,
        };
        Moment {
            position: frame.position,
            event: frame.event,
            at_us: frame.at_us,
            flights: frame.in_flight.iter().map(flight).collect(),
        }
    }
}

impl Source<'_> {
    pub(crate) fn moment(self) -> Moment {
        self.frame
            .map_or_else(|| Moment::of(&self.run.frame()), Moment::of)
    }
}

impl Flight {
    fn is_message(&self) -> bool {
        self.message != NONE && !self.link
    }
}

impl Drawing<'_> {
    pub(crate) fn shows_flight(&self, flight: &Flight) -> bool {
        let is_listed = match flight.is_message() {
            true => self.shows_message(flight.message),
            false => !self.selection.hidden.contains(&LINK_LAYER),
        };
        is_listed && flight.origin < self.records.end && !self.index.excludes(flight.origin)
    }

    /// Whether the page lists the held messages beside the diagram. The user's own are part of the
    /// picture instead.
    pub(crate) fn has_tray(&self) -> bool {
        let scenario = self.run.scenario();
        scenario.setup.ends_holding() && scenario.lab.script_profile().rows.is_none()
    }

    /// `None` for a link-layer frame.
    pub(crate) fn hint_of(&self, flight: &Flight) -> Option<&MessageHint> {
        let message = flight.is_message().then_some(flight.message)?;
        Some(self.index.hints.message(message)?)
    }
}
