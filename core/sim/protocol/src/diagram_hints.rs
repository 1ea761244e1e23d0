//! The part of a lab that tells the diagram how to draw its records.

use crate::{Context, Protocol, TypedTrace};
use dyn_clone::DynClone;
use lightcone_trace::frame::Band;
use lightcone_trace::hints::{BandHint, CutHint, Hint, LaneGroup, RunHints};
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind, RequestAction};
use std::rc::Rc;

/// Sees each record of a run once, in order, and says how to draw it.
///
/// Whatever it leaves unsaid gets a default: a colour for each kind of message, the labels in the
/// trace, and the band from [`Presentation::BAND`](crate::Presentation::BAND).
pub trait DiagramHints<P: Protocol>: DynClone {
    /// The hints for the whole run.
    fn for_run(&self, _ctx: &Context<P>) -> RunHints {
        RunHints::default()
    }

    /// Adds the hints that follow from one more record. `hints` already has the defaults; later
    /// hints win.
    fn observe(&mut self, cx: &HintContext<'_, P>, hints: &mut Vec<Hint>);

    /// Called after [`DiagramHints::observe`], for lanes that have a band for each of several
    /// subjects.
    fn observe_tracks(&mut self, _cx: &HintContext<'_, P>, _hints: &mut Vec<TrackHint>) {}

    /// The cuts to draw, as far as the records so far determine them.
    fn cuts(&self) -> &[CutHint] {
        &[]
    }

    /// What a summary may fold or shorten, as found by the latest call of
    /// [`DiagramHints::observe`].
    fn summary_hints(&self) -> &[SummaryHint] {
        &[]
    }

    /// Processes that share a lane only in an overview whose story is not about them. For a lab
    /// without [`RunHints::groups`].
    fn overview_group(&self, _ctx: &Context<P>) -> Option<LaneGroup> {
        None
    }
}

/// A hint about what a summary may fold or shorten. The diagram decides whether it does.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SummaryHint {
    /// A message is *plumbing*: part of a round trip that changes nothing visible. The round trip
    /// begins with `first`, and ends at the sender of `first`. The legend calls it `name`.
    Plumbing {
        message: MessageId,
        first: MessageId,
        name: &'static str,
        /// The user's request that needs nothing but this round trip. A step that tells the request
        /// keeps it.
        request: Option<RecordId>,
    },
    /// A member of the lab's group has sent a client on to another. That is plumbing while the
    /// group shares a lane.
    Redirect {
        redirect: MessageId,
        request: MessageId,
    },
    /// A message carries or forwards a request, which its sender repeats on a timer until it is
    /// answered. A sender has one request at a time in each `stream`.
    Attempt {
        message: MessageId,
        stream: u16,
        /// The numbers that identify the request.
        request: [u32; 3],
    },
    /// A message belongs to a round among servers that only prepares another. The round's bar is
    /// called `name`.
    Preliminary {
        message: MessageId,
        name: &'static str,
    },
    /// This record's chip may have this text, unless that also stands for a different chip.
    ShortChip(String),
    /// A letter stands for a text that is too long for a chip.
    Letter { letter: String, text: String },
}

/// The lane that a track is part of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum TrackOwner {
    Process(NodeId),
    /// The lab's first group.
    Group,
}

/// A hint about tracks. A track is a thin row of a lane that follows one subject, such as an
/// address, a lock or a queue. Tracks replace the lane's own band, and have their subjects written
/// beside them.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TrackHint {
    /// Adds a track with the band that it has from the start of the run. Does nothing if the track
    /// exists.
    Declare(TrackOwner, Rc<str>, Option<BandHint>),
    /// The band of a declared track from this record on.
    Band(TrackOwner, Rc<str>, Option<BandHint>),
    /// This record's mark lies on a subject's track. Records without a subject take one from their
    /// process's step.
    Subject(Rc<str>),
    /// The run has too many subjects for tracks, so all lanes show their own bands after all.
    Withdraw,
}

dyn_clone::clone_trait_object!(<P> DiagramHints<P> where P: Protocol);

/// A record, with the run that it belongs to.
#[derive(Debug)]
pub struct HintContext<'a, P: Protocol> {
    pub ctx: &'a Context<P>,
    /// May continue past the record. Hints must not depend on that part, since the page draws runs
    /// as they grow.
    pub history: TypedTrace<'a, P>,
    pub id: RecordId,
    pub record: &'a Record,
    /// The process's band after the record, and whether the record changed it.
    pub band: Option<Band>,
    pub changes_band: bool,
}

impl<'a, P: Protocol> HintContext<'a, P> {
    pub fn note(&self) -> Option<&'a P::Note> {
        self.history.note(self.record)
    }

    /// The request that a `request` record makes.
    pub fn request(&self) -> Option<&'a RequestAction> {
        self.history.request(self.record)
    }

    /// The messages that the record sends.
    pub fn sent(&self) -> impl Iterator<Item = (MessageId, &'a P::Message)> + use<'a, P> {
        let count = if self.record.kind == RecordKind::Send {
            self.record.count
        } else {
            0
        };
        let first = self.record.message;
        let messages = self.history.messages;
        (0..u32::from(count)).map(move |i| (first + i, messages.at((first + i) as usize)))
    }

    /// The message that the record receives.
    pub fn received(&self) -> Option<&'a P::Message> {
        (self.record.kind == RecordKind::Receive)
            .then(|| self.history.messages.at(self.record.message as usize))
    }

    /// The message whose arrival directly caused the record.
    pub fn trigger(&self) -> Option<(MessageId, &'a P::Message)> {
        let cause = self
            .record
            .cause_id()
            .map(|cause| self.history.trace.record(cause))?;
        if cause.kind != RecordKind::Receive {
            return None;
        }
        let message = self.history.messages.at(cause.message as usize);
        Some((cause.message, message))
    }

    /// The name of the record's process.
    pub fn name(&self) -> &'a str {
        self.ctx.name(self.record.node)
    }
}
