//! Turns spans and calls into events.

use super::calls::{Call, CallKind};
use super::span::{Kind, Nanos};
use super::tree::SpanTree;

/// What an event says about its span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Work within a service, drawn as a single event.
    Work,
    Start,
    End,
    Call,
    Send,
    Receive,
    /// The server replies.
    Return,
    /// The client receives the reply.
    Result,
}

#[derive(Clone, Debug)]
pub(super) struct Event {
    /// The span that it describes.
    pub(super) span: usize,
    pub(super) lane: usize,
    /// Adjusted for skew.
    pub(super) time: Nanos,
    /// When its span started. Of two events at the same time, that of the older span is first.
    pub(super) span_start: Nanos,
    /// `None` if it is not drawn, and only orders other events.
    pub(super) action: Option<Action>,
    /// The event whose message it receives.
    pub(super) sender: Option<usize>,
    /// Events that must come first, whatever the timestamps say.
    pub(super) causes: Vec<usize>,
    /// Whether it is the first event of its span.
    pub(super) is_start: bool,
    /// Whether only the other side of the call recorded it.
    pub(super) is_inferred: bool,
}

/// The events of a trace, in no particular order.
pub(super) fn lay_out(tree: &SpanTree, calls: &[Call], offsets: &[Nanos]) -> Vec<Event> {
    let mut layout = Layout {
        tree,
        events: Vec::new(),
        ends: vec![(0, 0); tree.spans.len()],
    };
    for &n in &tree.top_down {
        layout.add_span(n, offsets[tree.nodes[n].clock]);
    }
    for (n, node) in tree.nodes.iter().enumerate() {
        // A message within a service has no arrow, but is still received after it is sent.
        let producers = node
            .links
            .iter()
            .filter(|link| tree.spans[**link].kind == Kind::Producer);
        for &producer in producers
            .filter(|link| tree.nodes[**link].lane == node.lane && tree.spans[n].kind.receives())
        {
            layout.events[layout.ends[n].0]
                .causes
                .push(layout.ends[producer].0);
        }
    }
    let mut call_counts = vec![0_usize; tree.spans.len()];
    for call in calls {
        call_counts[call.from] += usize::from(call.kind != CallKind::Linked);
        layout.mark_receiver(call);
    }
    for call in calls {
        layout.add_call(call, call_counts[call.from] == 1);
    }
    layout.events
}

struct Layout<'a> {
    tree: &'a SpanTree,
    events: Vec<Event>,
    /// The first and last event of each span.
    ends: Vec<(usize, usize)>,
}

impl Layout<'_> {
    fn add_span(&mut self, n: usize, offset: Nanos) {
        let span = &self.tree.spans[n];
        let node = &self.tree.nodes[n];
        let (first, last) = match span.kind {
            Kind::Client => (Action::Call, Some(Action::Result)),
            Kind::Server => (Action::Receive, Some(Action::Return)),
            Kind::Producer => (Action::Send, None),
            Kind::Consumer => (Action::Receive, None),
            Kind::Internal if node.parent.is_none() => (Action::Start, Some(Action::End)),
            Kind::Internal => (Action::Work, None),
        };

        // An unfinished span has no last event. But a recorded failure always gets one.
        let last = if last.is_some() && span.duration.is_some() {
            last
        } else if span.error.is_some() && !span.is_inferred {
            Some(Action::End)
        } else {
            None
        };

        let start = self.events.len();
        let end = self.events.len() + 1;
        self.ends[n] = (start, end);
        for (time, action, causes) in [
            (node.start, Some(first), vec![]),
            (node.end, last, vec![start]),
        ] {
            self.events.push(Event {
                span: n,
                lane: node.lane,
                time: time + offset,
                span_start: node.start + offset,
                action,
                sender: None,
                is_start: causes.is_empty(),
                causes,
                is_inferred: span.is_inferred,
            });
        }

        // No message orders a span and its parent in the same lane, so add the causes directly.
        if let Some(parent) = node.parent
            && self.tree.nodes[parent].lane == node.lane
        {
            let (parent_start, parent_end) = self.ends[parent];
            self.events[start].causes.push(parent_start);
            let is_call_to_itself =
                self.tree.spans[parent].kind == Kind::Client && span.kind == Kind::Server;
            if is_call_to_itself || node.end <= self.tree.nodes[parent].end {
                self.events[parent_end].causes.push(end);
            }
        }
    }

    /// Makes a span that another service starts read as a receiver, whatever its kind.
    fn mark_receiver(&mut self, call: &Call) {
        let (start, end) = self.ends[call.to];
        if call.kind != CallKind::Linked || !self.tree.spans[call.to].kind.sends() {
            self.events[start].action = Some(Action::Receive);
        }
        match call.kind {
            CallKind::Answered => self.events[end].action = Some(Action::Return),
            CallKind::Unanswered if self.tree.spans[call.to].is_inferred => {
                self.events[end].action = None
            }
            _ => {}
        }
    }

    fn add_call(&mut self, call: &Call, is_only_call: bool) {
        let (from_start, from_end) = self.ends[call.from];
        let (to_start, to_end) = self.ends[call.to];
        let is_message = matches!(call.kind, CallKind::Message | CallKind::Linked);
        // A producer's message may have many consumers, but a client's end can receive only one
        // reply.
        let is_recorded = match self.events[from_start].action {
            Some(Action::Send) => is_message,
            Some(Action::Call) => is_only_call || is_message,
            _ => false,
        };
        let send = if is_recorded {
            from_start
        } else {
            self.add_within(
                call.from,
                to_start,
                if is_message {
                    Action::Send
                } else {
                    Action::Call
                },
            )
        };
        let start = &self.events[to_start];
        let is_at_start = call.kind != CallKind::Linked
            || start.action == Some(Action::Receive)
                && start.sender.is_none()
                && start.time >= self.events[send].time;
        let receive = if is_at_start {
            to_start
        } else {
            self.add_within(call.to, send, Action::Receive)
        };
        self.connect(send, receive);
        if call.kind == CallKind::Answered {
            let result = if is_recorded {
                from_end
            } else {
                self.add_within(call.from, to_end, Action::Result)
            };
            self.connect(to_end, result);
        }
    }

    /// Adds the event of span `owner` at one end of a message. It is as close in time to the
    /// `other` end as it can be.
    fn add_within(&mut self, owner: usize, other: usize, action: Action) -> usize {
        let n = self.events.len();
        let (start, end) = self.ends[owner];
        let latest = if self.tree.spans[owner].duration.is_some() {
            self.events[end].time
        } else {
            Nanos::MAX
        };
        let is_receive = action == Action::Receive;
        self.events.push(Event {
            span: if is_receive {
                owner
            } else {
                self.events[other].span
            },
            lane: self.events[start].lane,
            time: self.events[other]
                .time
                .clamp(self.events[start].time, latest),
            span_start: self.events[other].span_start,
            action: Some(action),
            sender: None,
            causes: vec![start],
            is_start: false,
            is_inferred: !is_receive,
        });
        self.events[end].causes.push(n);
        n
    }

    fn connect(&mut self, send: usize, receive: usize) {
        self.events[receive].sender = Some(send);
        self.events[receive].causes.push(send);
    }
}
