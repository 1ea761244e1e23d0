//! Animates the messages in the cluster.
//!
//! Panels render about five times per second, but messages move in every frame. So each frame sets
//! positions directly on the rendered elements.

use super::input::Cluster;
use lightcone_diagram::kind_of_message;
use lightcone_diagram::scene::Point;
use lightcone_diagram::svg::format_number;
use lightcone_figures::cluster::{MESSAGES_SHOWN_MAX, MessageMarker, TimerArc};
use lightcone_figures::geometry::{NodeBox, distance, lerp};
use lightcone_model::session::Session;
use lightcone_trace::frame::InFlightFrame;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// Identifies a flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FlightKey {
    pub message: Option<u32>,
    pub copy: u16,
    /// The send record.
    pub origin: u32,
}

/// A message's marker, with the ends of the line along which it moves.
struct MovingMarker {
    marker: MessageMarker,
    from: Point,
    to: Point,
}

impl MovingMarker {
    fn position(&self, now_us: f64) -> Point {
        lerp(self.from, self.to, self.marker.progress(now_us))
    }
}

#[derive(Default)]
struct AnimationState {
    messages_element: NodeRef,
    timers_element: NodeRef,
    boxes: RefCell<Vec<NodeBox>>,
    timer_arcs: RefCell<Vec<TimerArc>>,
    markers: RefCell<Vec<MovingMarker>>,
    cluster_scope: RefCell<Option<html::Scope<Cluster>>>,
    /// No animation: the cluster is hidden or the user prefers reduced motion.
    is_static: Cell<bool>,
}

/// The rendered messages, shared by the page and the cluster.
#[derive(Clone, Default)]
pub(crate) struct MessageAnimation(Rc<AnimationState>);

impl PartialEq for MessageAnimation {
    // Compares by identity.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

pub(super) fn flight_key(flight: &InFlightFrame) -> FlightKey {
    FlightKey {
        message: flight.message,
        copy: flight.copy,
        origin: flight.origin,
    }
}

/// The flights whose kind is not hidden.
pub(super) fn visible_flights(s: &Session) -> impl Iterator<Item = &InFlightFrame> {
    let shows = |f: &&InFlightFrame| {
        !s.detail
            .hidden_kinds()
            .contains(&kind_of_message(s.run(), f.message, f.link))
    };
    s.frame()
        .in_flight
        .iter()
        .filter(move |f| s.detail.hidden_kinds().is_empty() || shows(f))
}

/// Markers for the first [`MESSAGES_SHOWN_MAX`] visible flights.
pub(super) fn message_markers(s: &Session) -> Vec<MessageMarker> {
    let marker = |flight| MessageMarker::new(s.run(), s.index(), flight);
    visible_flights(s)
        .take(MESSAGES_SHOWN_MAX)
        .map(marker)
        .collect()
}

impl MessageAnimation {
    /// The parent element of the markers.
    pub(super) fn messages_element(&self) -> NodeRef {
        self.0.messages_element.clone()
    }

    /// The parent element of the timer outlines.
    pub(super) fn timers_element(&self) -> NodeRef {
        self.0.timers_element.clone()
    }

    /// Records the rendered markers with their paths, and positions them.
    pub(super) fn set_rendered(
        &self,
        boxes: Vec<NodeBox>,
        markers: Vec<MessageMarker>,
        arcs: Vec<TimerArc>,
        is_static: bool,
        now_us: f64,
    ) {
        *self.0.timer_arcs.borrow_mut() = arcs;
        let moving = markers.into_iter().map(|marker| {
            let (from, to) = marker.path(&boxes);
            MovingMarker { marker, from, to }
        });
        *self.0.markers.borrow_mut() = moving.collect();
        *self.0.boxes.borrow_mut() = boxes;
        self.0.is_static.set(is_static);
        self.update_positions(now_us);
    }

    /// Sets the component to render when the set of flights changes.
    pub(super) fn set_cluster_scope(&self, scope: html::Scope<Cluster>) {
        *self.0.cluster_scope.borrow_mut() = Some(scope);
    }

    /// The nearest marker within `reach`.
    pub(super) fn marker_at(&self, p: Point, now_us: f64, reach: f32) -> Option<MessageMarker> {
        let markers = self.0.markers.borrow();
        markers
            .iter()
            .filter(|moving| !moving.marker.flight.link)
            .map(|moving| (distance(p, moving.position(now_us)), &moving.marker))
            .filter(|(distance, _)| *distance <= reach)
            .min_by(|(a, _), (b, _)| a.total_cmp(b))
            .map(|(_, marker)| marker.clone())
    }

    /// Updates the markers for an animation frame.
    pub(crate) fn on_animation_frame(&self, s: &Session) {
        if self.0.is_static.get() {
            return;
        }

        // A restarted timer reuses its element, so only the processes with timers must be the same.
        let arcs = TimerArc::all(&s.frame().processes);
        let owners = |arcs: &[TimerArc]| arcs.iter().map(|arc| arc.process).collect::<Vec<_>>();
        let has_same_timers = owners(&arcs) == owners(&self.0.timer_arcs.borrow());
        *self.0.timer_arcs.borrow_mut() = if has_same_timers { arcs } else { Vec::new() };

        if has_same_timers && self.has_same_flights(s) {
            self.update_positions(s.playback.view_us());
        } else if let Some(scope) = &*self.0.cluster_scope.borrow() {
            scope.send_message(super::input::Msg::Redraw);
        }
    }

    /// Whether the rendered markers are those of the flights at the cursor.
    fn has_same_flights(&self, s: &Session) -> bool {
        let identity = |flight: &InFlightFrame| (flight_key(flight), flight.arrive_us);
        let markers = self.0.markers.borrow();
        let rendered = markers.iter().map(|moving| identity(&moving.marker.flight));
        visible_flights(s)
            .take(MESSAGES_SHOWN_MAX)
            .map(identity)
            .eq(rendered)
    }

    fn update_positions(&self, now_us: f64) {
        let state = &self.0;
        for (element, moving) in children(&state.messages_element).zip(&*state.markers.borrow()) {
            let (x, y) = moving.position(now_us);
            let transform = format!("translate({} {})", format_number(x), format_number(y));
            update_attribute(&element, "transform", &transform);
        }

        for (element, arc) in children(&state.timers_element).zip(&*state.timer_arcs.borrow()) {
            // Round to whole pixels, so that most frames leave the attribute as it is.
            let length = arc
                .remaining_px(&state.boxes.borrow()[arc.process], now_us)
                .round();
            // One dash for the remaining time, and a gap that is longer than any outline.
            let dashes = format!("{} 9999", format_number(length));
            update_attribute(&element, "stroke-dasharray", &dashes);
        }
    }
}

fn children(parent: &NodeRef) -> impl Iterator<Item = Element> {
    let first = parent
        .cast::<Element>()
        .and_then(|parent| parent.first_element_child());
    std::iter::successors(first, Element::next_element_sibling)
}

/// Sets an attribute only if it changes. Setting the same value would make the browser compute
/// styles and paint again.
fn update_attribute(element: &Element, name: &str, value: &str) {
    if element.get_attribute(name).as_deref() != Some(value) {
        let _ = element.set_attribute(name, value);
    }
}
