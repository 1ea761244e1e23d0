//! How fast time passes in a live run: slowly while a message travels, and faster in between.

use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_trace::frame::{Frame, InFlightFrame, Status};

/// Seconds that a message takes: usually, at most if it is delayed, and at least if it is routine.
const MESSAGE_S: f64 = 0.7;
const MESSAGE_S_MAX: f64 = 2.5;
const ROUTINE_MESSAGE_S_MIN: f64 = 0.3;
/// Seconds in which the shortest timer runs down: while routine messages travel, and otherwise.
const BUSY_TIMER_S: f64 = 3.5;
const QUIET_TIMER_S: f64 = 1.0;
/// Without a timer to go by, each second skips this many times the silence so far.
const SILENCE_GROWTH: f64 = 3.0;
/// Even a network without delay needs a speed.
const DELAY_US_MIN: u64 = 1_000;

pub(super) struct LiveSpeed {
    pub us_per_s: f64,
    /// Whether it is too fast to watch an ordinary message.
    pub is_hurrying: bool,
}

impl LiveSpeed {
    pub(in crate::session) fn at(
        run: &Run,
        index: &DiagramIndex,
        frame: &Frame,
        now_us: f64,
    ) -> LiveSpeed {
        let delay_us = mean_delay_us(run) as f64;
        let timer_us = running_timeouts_us(frame).min().map(|us| us as f64);
        let mut us_per_s = match timer_us {
            Some(timer_us) => timer_us / QUIET_TIMER_S,
            None if frame.in_flight.is_empty() => {
                SILENCE_GROWTH * (now_us - run.trace().last_us() as f64)
            }
            None => f64::MAX,
        };
        for flight in &frame.in_flight {
            let flight_us = flight.arrive_us.saturating_sub(flight.sent_us) as f64;
            let speed_max = if is_drawn(run, index, flight) {
                flight_us / MESSAGE_S_MAX
            } else {
                // With rare heartbeats, a session would otherwise take minutes to expire.
                let by_timer = timer_us.unwrap_or(f64::MAX) / BUSY_TIMER_S;
                by_timer.min(flight_us / ROUTINE_MESSAGE_S_MIN)
            };
            us_per_s = us_per_s.min(speed_max);
        }
        let usual = delay_us / MESSAGE_S;
        LiveSpeed {
            us_per_s: us_per_s.max(usual),
            is_hurrying: us_per_s > usual,
        }
    }
}

pub(super) fn mean_delay_us(run: &Run) -> u64 {
    run.mean_delay_us().max(DELAY_US_MIN)
}

/// The lengths of the timers that can expire.
pub(in crate::session) fn running_timeouts_us(frame: &Frame) -> impl Iterator<Item = u64> {
    let running = frame
        .processes
        .iter()
        .filter(|process| process.status == Status::Up);
    running
        .flat_map(|process| &process.timers)
        .map(|timer| timer.due_us.saturating_sub(timer.armed_us))
}

pub(super) fn has_drawn_message_in_transit(run: &Run, index: &DiagramIndex, frame: &Frame) -> bool {
    frame
        .in_flight
        .iter()
        .any(|flight| is_drawn(run, index, flight))
}

fn is_drawn(run: &Run, index: &DiagramIndex, flight: &InFlightFrame) -> bool {
    !flight.link && !index.is_bookkeeping(run.trace(), flight.origin)
}
