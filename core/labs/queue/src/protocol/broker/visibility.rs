//! The timers that make messages visible: visibility timeouts and delays.

use super::journal::AfterWrite;
use super::queue_state::QueueState;
use crate::protocol::note::{DeliveryState, MoveReason};
use crate::protocol::{Broker, ClientRequest, Effects, Id, Queue, Timer};
use lightcone_lab_common::step::StepContext;

impl QueueState {
    /// When each delivery expires. One does not while a call about it waits for the store.
    fn visibility_deadlines(&self) -> impl Iterator<Item = (Id, u64)> {
        let has_call = |id, receipt| {
            self.deferred_requests
                .iter()
                .any(|(_, request)| match request {
                    ClientRequest::Call { call, .. } => call.delivery == Some((id, receipt)),
                    _ => false,
                })
        };
        let flights = self.owner_state.iter().flat_map(|state| &state.in_flight);
        flights
            .filter(move |(id, flight)| {
                flight.is_sent() && !has_call(**id, flight.delivery.receipt)
            })
            .map(|(id, flight)| (*id, flight.invisible_until_us))
    }
}

pub(super) fn on_visibility_timeout(
    cx: StepContext<'_, Queue>,
    broker: &mut Broker,
    out: &mut Effects,
) {
    // The user may fire the timer early, in which case it must be armed again.
    broker.visibility_timer_us = None;
    let mut dead = Vec::new();
    broker.queues.update_active(|queue_state| {
        let expired: Vec<Id> = queue_state
            .visibility_deadlines()
            .filter_map(|(id, due_us)| (due_us <= cx.now_us).then_some(id))
            .collect();
        for id in expired {
            if let Some(item) = queue_state.end_delivery(cx, id, 0, MoveReason::Expired, out) {
                dead.push(item);
            }
        }
    });
    for item in dead {
        broker.save(cx, item, AfterWrite::DeadLetter, out);
    }
}

pub(super) fn on_delay_timeout(cx: StepContext<'_, Queue>, broker: &mut Broker, out: &mut Effects) {
    // This timer may also have been fired early.
    broker.delay_timer_us = None;
    broker.queues.update_active(|queue_state| {
        let Some(mut owner_state) = queue_state.owner_state.take() else {
            return;
        };
        owner_state.delayed.retain(|id, due_us| {
            if let Some(item) = queue_state.items.get(id)
                && *due_us <= cx.now_us
            {
                owner_state.ready.insert(item);
                out.state(queue_state.transition_note(
                    *id,
                    DeliveryState::Ready,
                    MoveReason::DelayEnded,
                ));
            }
            *due_us > cx.now_us
        });
        queue_state.owner_state = Some(owner_state);
    });
}

/// Arms each timer for its earliest deadline.
pub(super) fn arm_timers(cx: StepContext<'_, Queue>, broker: &mut Broker, out: &mut Effects) {
    let mut set_timer = |timer, armed: &mut Option<u64>, earliest_us: Option<u64>| {
        if earliest_us == *armed && earliest_us.is_none_or(|us| us > cx.now_us) {
            return;
        }
        *armed = earliest_us;
        match earliest_us.map(|us| us.saturating_sub(cx.now_us)) {
            Some(remaining_us) => out.arm(timer, remaining_us, remaining_us),
            None => out.disarm(timer),
        }
    };

    let owner_states = || {
        broker
            .queues
            .active()
            .filter_map(|queue_state| queue_state.owner_state.as_ref())
    };
    set_timer(
        Timer::Delay,
        &mut broker.delay_timer_us,
        owner_states()
            .flat_map(|owner_state| owner_state.delayed.values().copied())
            .min(),
    );

    if !cx.ctx.setup.broken.no_redelivery {
        let deadlines = broker
            .queues
            .active()
            .flat_map(QueueState::visibility_deadlines);
        let earliest_us = deadlines.map(|(_, due_us)| due_us).min();
        set_timer(
            Timer::Visibility,
            &mut broker.visibility_timer_us,
            earliest_us,
        );
    }
}
