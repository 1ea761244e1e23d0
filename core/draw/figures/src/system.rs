//! The system at one instant: each process is a card, and each message a named pill on an arrow.
//!
//! A [`System`] is the data, and a [`Painter`] turns it into a [`Picture`]. The picture comes in
//! parts, so that the page can move messages in every frame and give each card the focus.
//!
//! Lengths are in em, which is the font size, until the painter converts them to pixels.

mod card;
mod changes;
mod flight;
mod labels;
mod layout;
mod legend;
mod links;
mod logs;
mod network;
mod painter;
mod partition;
mod path;
mod picture;
mod pills;
mod process;
mod routes;
mod row;
mod seating;

pub use changes::RecentCards;

pub use flight::{Flight, FlightKey};
pub use network::{describe_network, format_delay, list_own_links, parse_delay};
pub use painter::{PaintOptions, Painter};
pub use picture::{Dial, DrawnCard, DrawnLink, DrawnMessage, Picture};

use crate::drawing::{Drawing, Font};

use crate::view::ViewSource;
use lightcone_diagram::scene::Point;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::RecordKind::{self, Crash, Partition, Pause, Request, Send};
use lightcone_trace::cards::{Arrangement, CardItem};
use lightcone_trace::frame::{Frame, Status};
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, RecordId};
use network::{FaultKind, Network};
use process::Process;

const TEXT: Font = Font::PLAIN.sized(1.0);
/// For what is neither on a card nor on a pill.
const NOTE: Font = Font::MUTED.sized(0.9);
/// A figure is at most this share of its width high, unless that is less than the minimum.
const FIGURE_ASPECT: f32 = 0.56;
const FIGURE_HEIGHT_MIN_PX: f32 = 330.0;
/// A run without a request in this many records is no longer at its start.
const START_RECORDS_MAX: u32 = 500;

/// What the view shows, in the user's words.
#[derive(Clone, Debug, PartialEq)]
pub struct System {
    arrangement: Arrangement,
    processes: Vec<Process>,
    flights: Vec<Flight>,
    /// The number of messages in flight that are not among `flights`.
    omitted_flight_count: usize,
    network: Network,
    legend: Vec<(CardItem, String)>,
    has_replicated_log: bool,
    /// Where the user has put each card.
    card_positions: Vec<Option<Point>>,
    captions: Captions,
    /// Until messages flow, the picture shows who can talk to whom.
    is_architecture: bool,
    now_us: u64,
}

/// The view's own words, which the user can replace too.
#[derive(Clone, Debug, PartialEq)]
struct Captions {
    /// The name of the card below a bus.
    store: String,
    changed: String,
    commit_point: String,
    connection: String,
    logs: String,
    message: String,
    remark: String,
    timer: String,
}

impl System {
    /// The system at the run's cursor, without messages of the `hidden_kinds`.
    pub fn new(source: ViewSource<'_>, frame: &Frame, hidden_kinds: &[&str]) -> System {
        let words = source.words();
        let cards = process::cards_of(source, frame);
        let store = match cards.arrangement {
            Arrangement::Bus { store, .. } => store,
            _ => "",
        };

        let shows_roles = is_before_any(source.run, &[Request, Crash, Pause, Partition]);
        let mut processes = Vec::new();
        for (node, card) in cards.cards.into_iter().enumerate() {
            let mut process = Process::new(source.run, node, &frame.processes[node], card);
            if shows_roles && cards.arrangement != Arrangement::Ring {
                process.show_role(node, &frame.processes[node].role, &cards.arrangement);
            }
            process.reword(&words);
            processes.push(process);
        }

        let names = Vec::from_iter(processes.iter().map(|process| process.name.clone()));
        let legend = cards.legend.into_iter();
        let (flights, omitted_flight_count) = flight::flights_of(source, frame, hidden_kinds);
        System {
            has_replicated_log: cards.has_replicated_log,
            card_positions: source.card_positions.to_vec(),
            arrangement: cards.arrangement,
            processes,
            flights,
            omitted_flight_count,
            network: Network::new(&frame.network, &names, &words),
            legend: legend
                .map(|(sample, meaning)| (sample, words.label(meaning)))
                .collect(),
            captions: Captions {
                store: words.label(store),
                changed: words.label("just changed"),
                commit_point: words.label("commit index"),
                connection: words.label("connection"),
                logs: words.label("Logs"),
                message: words.label("message"),
                remark: words.label("only an observer knows"),
                timer: words.label("time until a timer expires"),
            },
            is_architecture: is_before_any(source.run, &[Send, Request, Partition]),
            now_us: match source.playback_us {
                Some((position, now_us)) if position == frame.position => now_us,
                _ => frame.at_us,
            },
        }
    }

    /// Leaves only the processes and their links, for a figure of the architecture.
    pub(crate) fn remove_traffic(&mut self) {
        self.mark_changes(&self.clone());
        self.flights.clear();
        self.omitted_flight_count = 0;
        self.is_architecture = true;
        // The links to what only clients talk to would otherwise run through the servers.
        if let Arrangement::Sides { left, right } = &mut self.arrangement {
            let is_bystander =
                |node: &mut u16| !self.processes[usize::from(*node)].card.peers.is_empty();
            left.extend(right.extract_if(.., is_bystander));
        }
    }

    /// Makes it the picture of the step that lasts from the record `first` to the cursor of
    /// `source`. The cards show the result that its sentence tells, and the arrows the messages
    /// that led there. Heartbeats are not what a step is about, and neither are the delays of
    /// links, unless it changes them.
    pub(crate) fn show_step(&mut self, source: ViewSource<'_>, story: &Story, first: RecordId) {
        let is_told = flight::told_since(source, story, first);
        let mut flights = flight::ended_since(source, first, self.now_us, &is_told);
        // A later fault must not put a cross on a message that has arrived.
        flights.retain(|flight| flight.is_dropped || !self.is_doomed(flight));
        let under_way = self.flights.drain(..);
        flights.extend(under_way.filter(|flight| !flight.is_routine && is_told(flight.key.origin)));
        self.flights = flight::latest_of_step(flights);

        // A bus is idle again when the step is over, but not while these messages use it.
        if let Arrangement::Bus { node: bus, .. } = self.arrangement
            && !self.flights.is_empty()
        {
            let card = &mut self.processes[usize::from(bus)].card;
            if card.hue == Hue::Grey {
                card.state.clear();
            }
        }

        let changes_link = first < source.run.position()
            && matches!(source.run.action_of(first), Some(Action::Link { .. }));
        self.is_architecture &= !changes_link;
        let flights = &self.flights;
        self.network.faults.retain(|fault| match fault.kind {
            // A lost message has a cross of its own.
            FaultKind::Cut => !flights
                .iter()
                .any(|flight| flight.is_dropped && fault.is_on(flight.from, flight.to)),
            FaultKind::Lossy => true,
            _ => changes_link,
        });
    }

    fn is_doomed(&self, flight: &Flight) -> bool {
        self.network.separates(flight.from, flight.to)
            || self.processes[flight.to].status == Status::Crashed
    }

    /// The options for a figure.
    pub(crate) fn still(&self, room: Point) -> PaintOptions {
        let mut options = PaintOptions::new(room, self.now_us as f64);
        options.user_positions.clone_from(&self.card_positions);
        options
    }

    /// The whole picture as a figure.
    pub(crate) fn draw(&self, (width, height): Point) -> Drawing {
        let height_max = (FIGURE_ASPECT * width).max(FIGURE_HEIGHT_MIN_PX);
        let options = self.still((width.floor(), height.min(height_max).floor()));
        let picture = Painter::default().paint(self, &options);
        picture.into_drawing(options.now_us)
    }
}

/// Whether the run is at its start, and has had no record of these kinds.
fn is_before_any(run: &Run, kinds: &[RecordKind]) -> bool {
    let trace = run.trace();
    let is_listed = |id| kinds.contains(&trace.record(id).kind);
    run.position() <= START_RECORDS_MAX && !(trace.first()..run.position()).any(is_listed)
}
