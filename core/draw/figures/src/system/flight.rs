//! The messages on their way, with the words and colours that they have in the diagram.

use crate::view::ViewSource;
use lightcone_base::clock::format_vector;
use lightcone_base::format::format_ms;
use lightcone_base::sort::set_of;
use lightcone_diagram::drawn_message;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::causality::step_input;
use lightcone_trace::frame::{Frame, InFlightFrame};
use lightcone_trace::hints::{Hue, Stroke};
use lightcone_trace::{DropReason, MessageId, Record, RecordId, RecordKind, drop_reason};

/// More messages would only hide each other.
const FLIGHTS_MAX: usize = 150;
/// The picture of a step has room for four processes that all write to each other. Minor messages
/// are drawn only up to the second number.
const STEP_FLIGHTS_MAX: usize = 12;
const STEP_FLIGHTS_WITH_MINOR_MAX: usize = 7;
const STEP_FLIGHTS_PER_LINK_MAX: usize = 2;

/// Identifies a flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FlightKey {
    pub message: MessageId,
    pub copy: u16,
    /// The record that sent it.
    pub origin: RecordId,
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Flight {
    pub key: FlightKey,
    pub from: usize,
    pub to: usize,
    /// A link layer's retransmission.
    pub is_resent: bool,
    /// It has just been lost. It stays for a moment, so that one sees its cross.
    pub is_dropped: bool,
    /// For screen readers.
    pub description: String,
    /// Longest first; there is at least one.
    pub wordings: Vec<String>,
    pub(super) kind: &'static str,
    pub(super) hue: Hue,
    /// A heartbeat or the like.
    pub(super) is_routine: bool,
    /// An acknowledgement or the like, which is named only after the others.
    pub(super) is_minor: bool,
    pub(super) sent_us: u64,
    pub(super) arrive_us: u64,
}

/// The flights to draw, and the number of further ones.
pub(super) fn flights_of(
    source: ViewSource<'_>,
    frame: &Frame,
    hidden_kinds: &[&str],
) -> (Vec<Flight>, usize) {
    let words = source.words();
    let mut flights = Vec::new();
    let mut omitted_count = 0;
    let mut previous = None;
    for in_flight in &frame.in_flight {
        // The link layer's acknowledgements carry no message.
        let Some(message) = in_flight.message else {
            continue;
        };
        // Flights are sorted by message. A retransmission matters only if nothing else carries it.
        let is_redundant = previous.replace(message) == Some(message) && in_flight.link;
        if is_redundant || hidden_kinds.contains(&source.run.message_kind(message)) {
            continue;
        }
        if flights.len() == FLIGHTS_MAX {
            omitted_count += 1;
            continue;
        }
        let mut flight = Flight::new(source, message, in_flight);
        words.reword_wordings(&mut flight.wordings);
        flights.push(flight);
    }
    for mut flight in dropped_flights(source, frame) {
        let is_alone = flights
            .iter()
            .all(|other| (other.from, other.to) != (flight.from, flight.to));
        if is_alone && !hidden_kinds.contains(&flight.kind) {
            words.reword_wordings(&mut flight.wordings);
            flights.push(flight);
        }
    }
    (flights, omitted_count)
}

/// Whether a message is one that no step tells, such as a heartbeat.
fn is_routine(source: ViewSource<'_>, message: MessageId) -> bool {
    let hint = drawn_message(source.run, source.index, message);
    source.index.is_routine_message(message)
        || (hint.stroke == Stroke::Faint && hint.hue == Hue::Grey)
}

/// The messages that the user or a lossy link has dropped within the last half of a message's delay.
fn dropped_flights(source: ViewSource<'_>, frame: &Frame) -> Vec<Flight> {
    let trace = source.run.trace();
    let shown_us = source.run.mean_delay_us() / 2;
    let records = (trace.first()..frame.position)
        .rev()
        .map(|id| trace.record(id));
    let recent = records.take_while(|record| record.at_us + shown_us >= frame.at_us);
    let mut flights = Vec::new();
    for record in recent
        .take(FLIGHTS_MAX)
        .filter(|record| record.kind == RecordKind::Drop)
    {
        let is_dropped = matches!(drop_reason(record), DropReason::Act | DropReason::Loss);
        if is_dropped && let Some(message) = record.message_id() {
            let mut flight = Flight::ended(source, message, record);
            flight.description = flight.description.replace("arrives at", "lost at");
            flights.push(flight);
        }
    }
    flights
}

/// The told messages that have arrived or been lost since the record `first`, without routine ones.
/// Each is shown as it was a little beyond half of its way.
pub(super) fn ended_since(
    source: ViewSource<'_>,
    first: RecordId,
    now_us: u64,
    is_told: &dyn Fn(RecordId) -> bool,
) -> Vec<Flight> {
    let trace = source.run.trace();
    let words = source.words();
    let mut flights = Vec::new();
    // A step may begin with the effect of an arrival, such as a delivery.
    let end = source.run.position();
    let first = if first < end {
        trace.first_at(trace.record(first).at_us)
    } else {
        end
    };
    for id in first..end {
        let record = trace.record(id);
        if matches!(record.kind, RecordKind::Receive | RecordKind::Drop)
            && let Some(message) = record.message_id()
            && (is_told(id) || is_told(trace.message(message).send))
            && !is_routine(source, message)
            && !source
                .index
                .is_bookkeeping(trace, trace.message(message).send)
        {
            let mut flight = Flight::ended(source, message, record);
            words.reword_wordings(&mut flight.wordings);
            (flight.sent_us, flight.arrive_us) = (now_us.saturating_sub(6), now_us + 4);
            flights.push(flight);
        }
    }
    flights
}

/// Whether a record belongs to what the steps from the record `first` to the cursor tell. An earlier
/// request may well go on beside them.
pub(super) fn told_since<'a>(
    source: ViewSource<'a>,
    story: &'a Story,
    first: RecordId,
) -> impl Fn(RecordId) -> bool + 'a {
    let trace = source.run.trace();
    let steps = story.steps[story.step_at(first).unwrap_or(0)..].iter();
    let clauses = steps
        .take_while(|step| step.first < source.run.position())
        .flat_map(|step| &step.clauses);
    // An author's step may be at a record that no clause is about.
    let records = Vec::from_iter(clauses.map(|clause| clause.record).chain([first]));
    let episodes = set_of(records.iter().filter_map(|&id| story.log.owner(id)));
    let input_of = move |id: RecordId| (id < trace.len()).then(|| step_input(trace, id))?;
    let handlers = set_of(records.into_iter().filter_map(input_of));
    move |id| {
        story
            .log
            .owner(id)
            .is_none_or(|episode| episodes.contains(&episode))
            || input_of(id).is_some_and(|input| handlers.contains(&input))
    }
}

/// Thins out the messages of a long step. Minor ones go first, and all together, since part of a
/// round would mislead. Of the others, the last have brought about the result.
pub(super) fn latest_of_step(mut flights: Vec<Flight>) -> Vec<Flight> {
    let is_needed = |flight: &Flight| !flight.is_minor || flight.is_dropped;
    if flights.len() > STEP_FLIGHTS_WITH_MINOR_MAX && flights.iter().any(is_needed) {
        flights.retain(is_needed);
    }
    let mut kept: Vec<Flight> = Vec::new();
    for flight in flights.into_iter().rev() {
        let on_link = kept
            .iter()
            .filter(|other| (other.from, other.to) == (flight.from, flight.to));
        let is_repeated = on_link.clone().any(|other| {
            (&other.wordings, other.is_dropped) == (&flight.wordings, flight.is_dropped)
        });
        let has_room = kept.len() < STEP_FLIGHTS_MAX && on_link.count() < STEP_FLIGHTS_PER_LINK_MAX;
        if has_room && !is_repeated {
            kept.insert(0, flight);
        }
    }
    kept
}

impl Flight {
    /// The flight that `record` ends, by its arrival or its loss.
    fn ended(source: ViewSource<'_>, message: MessageId, record: &Record) -> Flight {
        let route = source.run.trace().message(message);
        let last_seen = InFlightFrame {
            message: Some(message),
            copy: 1,
            from: route.from,
            to: route.to,
            n: route.n,
            sent_us: route.sent_us,
            arrive_us: record.at_us,
            label: source.run.message_label(message),
            origin: route.send,
            link: false,
        };
        Flight {
            is_dropped: record.kind == RecordKind::Drop,
            ..Flight::new(source, message, &last_seen)
        }
    }

    fn new(source: ViewSource<'_>, message: MessageId, flight: &InFlightFrame) -> Flight {
        let run = source.run;
        let hint = drawn_message(run, source.index, message);
        let mut wordings = standing_alone(run, message, flight, hint.wordings.unwrap_or_default());
        let remark = match (flight.link, flight.copy) {
            (true, _) => Some("resent"),
            (_, 2..) => Some("duplicate"),
            _ => None,
        };
        if let Some(remark) = remark {
            for text in &mut wordings {
                *text += &format!(" ({remark})");
            }
            wordings.push(remark.into());
        }

        let [from, to] = [flight.from, flight.to].map(usize::from);
        let names = run.display_names();
        let label = run.quoted_message_label(message);
        let mut description = format!("{label} from {} to {}", names[from], names[to]);
        if flight.copy > 1 {
            description += &format!(", copy {}", flight.copy);
        }
        description += &format!(", arrives at {}", format_ms(flight.arrive_us));

        Flight {
            key: FlightKey {
                message,
                copy: flight.copy,
                origin: flight.origin,
            },
            from,
            to,
            is_resent: flight.link,
            is_dropped: false,
            kind: run.message_kind(message),
            is_routine: is_routine(source, message),
            description,
            wordings,
            hue: hint.hue,
            is_minor: hint.stroke == Stroke::Faint
                || hint.hue == Hue::Grey
                || source.index.is_routine_message(message),
            sent_us: flight.sent_us,
            arrive_us: flight.arrive_us,
        }
    }

    /// Whether the user can act on it.
    pub fn is_in_reach(&self) -> bool {
        !self.is_resent && !self.is_dropped
    }

    /// The share of its way that the message has travelled.
    pub(super) fn progress(&self, now_us: f64) -> f32 {
        elapsed_share(self.sent_us as f64, self.arrive_us as f64, now_us)
    }
}

/// In the diagram, the events around an arrow explain its label. A pill has to do without them.
fn standing_alone(
    run: &Run,
    message: MessageId,
    flight: &InFlightFrame,
    mut wordings: Vec<String>,
) -> Vec<String> {
    let kind = run.message_kind(message);
    let Some(longest) = wordings.first().cloned() else {
        return vec![flight.label.clone(), kind.into()];
    };

    // A short form such as "Yes" for "Would vote" needs its question.
    wordings.retain(|text| {
        let text = text.to_ascii_lowercase();
        let first_word = text.split(|c: char| !c.is_alphanumeric()).next();
        longest
            .to_ascii_lowercase()
            .contains(first_word.unwrap_or_default())
    });

    // The trace may add a verb or an id, as in "PROPOSAL 1:7", and the send event a vector clock.
    let has_letters = |text: &str| text.contains(char::is_alphabetic);
    let rest_of_label = flight.label.strip_prefix(&format!("{longest} "));
    let has_plain_vectors = run.scenario().lab.spec().own_clock.is_none();
    if has_plain_vectors && let Some((_, stamp)) = run.own_clock(flight.origin) {
        wordings.insert(0, format!("{longest} {}", format_vector(&stamp)));
    } else if !has_letters(&longest) || rest_of_label.is_some_and(|rest| !has_letters(rest)) {
        wordings.insert(0, flight.label.clone());
    }
    wordings
}

/// How much of an interval has passed, from 0 to 1.
pub(super) fn elapsed_share(start_us: f64, end_us: f64, now_us: f64) -> f32 {
    ((now_us - start_us) / (end_us - start_us).max(1.0)).clamp(0.0, 1.0) as f32
}
