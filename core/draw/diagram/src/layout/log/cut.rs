//! Cuts through an imported log.

use super::{LogGeometry, LogRow};
use crate::layout::painter::{Painter, cut_position};
use lightcone_execution::Execution;

/// A handle's distance from the nearest mark.
const MARK_CLEARANCE_PX: f32 = 12.0;

/// A cut, drawn as a line across the lanes. Events before the line are inside the cut.
#[derive(Clone, Debug, PartialEq)]
pub struct LogCut {
    /// For each host the first step that lies outside.
    first_step_outside: Vec<u32>,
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
    pub fn straight(geometry: &LogGeometry, execution: &Execution, position: f32) -> LogCut {
        LogCut {
            first_step_outside: vec![
                geometry.axis.first_step_after(position);
                execution.hosts.len()
            ],
        }
    }

    /// Moves the cut on one host's lane.
    pub fn move_to(&mut self, geometry: &LogGeometry, host: u32, position: f32) {
        if let Some(outside) = self.first_step_outside.get_mut(host as usize) {
            *outside = geometry.axis.first_step_after(position);
        }
    }

    /// Moves the cut on an event's lane to just after that event.
    pub fn move_after_event(&mut self, geometry: &LogGeometry, execution: &Execution, event: u32) {
        if let Some(outside) = self
            .first_step_outside
            .get_mut(execution.events[event as usize].host as usize)
        {
            *outside = geometry.step(event) + 1;
        }
    }

    fn contains(&self, geometry: &LogGeometry, execution: &Execution, event: u32) -> bool {
        let host = execution.events[event as usize].host as usize;
        self.first_step_outside
            .get(host)
            .is_some_and(|outside| geometry.step(event) < *outside)
    }

    /// Whether a message is received inside, but sent outside.
    pub(super) fn is_backwards(&self, row: &LogRow<'_>, from: u32, to: u32) -> bool {
        let contains = |event| self.contains(row.log, row.execution, event);
        contains(to) && !contains(from)
    }

    /// Lists the messages that cross the cut.
    pub fn report(&self, geometry: &LogGeometry, execution: &Execution) -> LogCutReport {
        let mut report = LogCutReport::default();
        for &(from, to, _) in &geometry.arrows {
            match (
                self.contains(geometry, execution, from),
                self.contains(geometry, execution, to),
            ) {
                (true, false) => report.in_flight.push((from, to)),
                (false, true) => report.backwards.push((from, to)),
                _ => {}
            }
        }
        report
    }

    pub(super) fn draw(&self, row: &LogRow<'_>, painter: &mut Painter) {
        let geometry = row.log;
        let execution = row.execution;
        let consistent = !geometry
            .arrows
            .iter()
            .any(|&(from, to, _)| self.is_backwards(row, from, to));
        let mut handles = Vec::new();
        for (host, &outside) in (0..).zip(&self.first_step_outside) {
            let sides = painter
                .scene
                .events
                .iter()
                .filter(|event| execution.events[event.id as usize].host == host)
                .map(|event| (event.at.0, geometry.step(event.id) < outside));
            let wanted_x = row.x(geometry.place_of(outside) - 0.5);
            handles.push((
                cut_position(wanted_x, sides, MARK_CLEARANCE_PX),
                row.y(host),
            ));
        }
        painter.draw_cut(&handles, &handles, consistent, None);
    }
}
