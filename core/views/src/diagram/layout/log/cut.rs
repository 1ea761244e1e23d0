//! Cuts through an imported log.

use super::super::super::scene::{Point, Scene, Shape};
use super::super::super::theme::Ink;
use super::{Frame, LogMap, put_clipped};
use lightcone_imports::Execution;

/// Radius of a handle, and its distance from the nearest mark.
const HANDLE_PX: f32 = 6.5;
const BESIDE_PX: f32 = 12.0;

/// A cut, drawn as a line across the lanes. Events before the line are inside the cut.
#[derive(Clone, Debug, PartialEq)]
pub struct LogCut {
    /// For each host the first step that lies outside.
    outside: Vec<u32>,
}

/// The messages that cross a cut, as (send, receive) events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogCutReport {
    /// Received inside but sent outside. These make the cut inconsistent.
    pub backwards: Vec<(u32, u32)>,
    /// Sent inside but received outside.
    pub in_flight: Vec<(u32, u32)>,
}

impl LogCut {
    /// A straight cut at a position in step widths.
    pub fn straight(map: &LogMap, execution: &Execution, place: f32) -> LogCut {
        LogCut { outside: vec![map.axis.behind(place); execution.hosts.len()] }
    }

    /// Moves the cut on one host's lane.
    pub fn cross(&mut self, map: &LogMap, host: u32, place: f32) {
        if let Some(outside) = self.outside.get_mut(host as usize) {
            *outside = map.axis.behind(place);
        }
    }

    /// Moves the cut on an event's lane to just after that event.
    pub fn cross_behind(&mut self, map: &LogMap, execution: &Execution, event: u32) {
        if let Some(outside) = self.outside.get_mut(execution.events[event as usize].host as usize) {
            *outside = map.step(event) + 1;
        }
    }

    fn has(&self, map: &LogMap, execution: &Execution, event: u32) -> bool {
        let host = execution.events[event as usize].host as usize;
        self.outside.get(host).is_some_and(|outside| map.step(event) < *outside)
    }

    /// Whether a message is received inside, but sent outside.
    pub(super) fn is_backwards(&self, map: &LogMap, execution: &Execution, (from, to): (u32, u32)) -> bool {
        self.has(map, execution, to) && !self.has(map, execution, from)
    }

    /// Lists the messages that cross the cut.
    pub fn report(&self, map: &LogMap, execution: &Execution) -> LogCutReport {
        let mut report = LogCutReport::default();
        for &(from, to, _) in &map.arrows {
            match (self.has(map, execution, from), self.has(map, execution, to)) {
                (true, false) => report.in_flight.push((from, to)),
                (false, true) => report.backwards.push((from, to)),
                _ => {}
            }
        }
        report
    }

    pub(super) fn draw(&self, map: &LogMap, execution: &Execution, frame: &Frame<'_, '_>, scene: &mut Scene) {
        let consistent = !map.arrows.iter().any(|&(from, to, _)| self.is_backwards(map, execution, (from, to)));
        let ink = if consistent { Ink::Accent } else { Ink::Bad };
        let places: Vec<Point> =
            (0..self.outside.len()).map(|host| self.place(map, execution, frame, scene, host)).collect();
        for pair in places.windows(2) {
            let dash = (!consistent).then_some((7.0, 4.0));
            put_clipped(scene, Shape::Line { from: pair[0], to: pair[1], width: 2.4, dash }, ink, 0.9, None);
        }
        for &at in &places {
            put_clipped(scene, Shape::Ring { at, r: HANDLE_PX, width: 2.4, filled: true }, ink, 1.0, None);
        }
        scene.handles = places;
    }

    /// Where the cut crosses a lane: just before the first step outside, clamped between the events that it separates.
    fn place(&self, map: &LogMap, execution: &Execution, frame: &Frame<'_, '_>, scene: &Scene, host: usize) -> Point {
        let outside = self.outside[host];
        let own = scene.events.iter().filter(|event| execution.events[event.id as usize].host as usize == host);
        let (mut before, mut behind) = (f32::MIN, f32::MAX);
        for event in own {
            if map.step(event.id) < outside {
                before = before.max(event.at.0);
            } else {
                behind = behind.min(event.at.0);
            }
        }
        let off = BESIDE_PX.min((behind - before) / 2.0).max(0.0);
        (frame.x(map.axis.place(outside) - 0.5).max(before + off).min(behind - off), frame.lanes[host])
    }
}
