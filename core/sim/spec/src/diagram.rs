//! How much of a lab's run the diagram shows.

/// Settings that keep a lab's diagram readable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiagramStyle {
    /// Write the operation beside each request.
    pub label_requests: bool,
    /// Write the label beside each request, reply, delivery and local event, and the reason beside
    /// a crash.
    pub label_marks: bool,
    /// Draw a mark for each `state` record. Turn it off if the band shows all of them.
    pub mark_states: bool,
    /// Kinds of messages that are sent all the time, such as heartbeats. They are folded or drawn
    /// faintly.
    pub routine: &'static [&'static str],
    /// Kinds of replies that are routine if the message they answer is.
    pub routine_replies: &'static [&'static str],
    /// Names of the timers that only drive routine traffic.
    pub routine_timers: &'static [&'static str],
    /// Start with the compressed time axis, because runs have busy instants between idle periods.
    pub compress_time: bool,
    /// The length of time that is visible at first, on the axis drawn to scale.
    pub span_us: u64,
}

impl DiagramStyle {
    /// Every message is drawn, and time is to scale.
    pub const PLAIN: DiagramStyle = DiagramStyle {
        label_requests: false,
        label_marks: false,
        mark_states: true,
        routine: &[],
        routine_replies: &[],
        routine_timers: &[],
        compress_time: false,
        span_us: 2_000_000,
    };
}

/// Which clocks are shown beside events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockLabels {
    None,
    Lamport,
    Vector,
    Both,
    /// The protocol's own clock, if it differs from the observer's.
    Own,
}

/// How to derive phases, such as Raft terms, and their leaders from bands. A band's number is its
/// phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Phases {
    /// What a phase is called: `term`.
    pub word: &'static str,
    /// Band word of the leader.
    pub leads: &'static str,
    /// Band words of candidates.
    pub stands: &'static [&'static str],
    /// Band words of followers.
    pub follows: &'static [&'static str],
}

impl Phases {
    /// Whether the number of a band with this word is a phase.
    pub fn is_phase_band(&self, word: &str) -> bool {
        self.leads == word || self.stands.contains(&word) || self.follows.contains(&word)
    }
}
