//! The timers that make messages visible: visibility timeouts and delays.

use super::journal::Then;
use super::{At, Broker, Share};
use crate::note::{Because, Place};
use crate::{Effects, Id, Item, Phase, Timer};

impl Share {
    /// Ends an unacknowledged delivery. If it was the last one allowed, returns the dead letter to be saved.
    pub(super) fn take_back(
        &mut self,
        at: At<'_>,
        id: Id,
        delay_us: u64,
        because: Because,
        out: &mut Effects,
    ) -> Option<Item> {
        let front = self.front.as_mut()?;
        front.flying.remove(&id);
        let (item, max) = (self.items.get(&id)?, at.ctx.setup.max_receives);
        if max > 0 && item.attempts() >= max {
            front.closing.insert(id);
            return Some(Item { phase: Phase::Dead, ..item.clone() });
        }
        let place = front.enqueue(at, item, at.now_us + delay_us);
        out.state(self.moved(id, place, because));
        None
    }
}

pub(super) fn on_expiry(at: At<'_>, broker: &mut Broker, out: &mut Effects) {
    let mut dead = Vec::new();
    for share in broker.queues.values_mut() {
        let Some(front) = &share.front else { continue };
        let over: Vec<Id> = front.flying.iter().filter(|(_, f)| f.until_us <= at.now_us).map(|(id, _)| *id).collect();
        dead.extend(over.into_iter().filter_map(|id| share.take_back(at, id, 0, Because::Expired, out)));
    }
    for item in dead {
        broker.save(at, item, Then::Bury, out);
    }
}

pub(super) fn on_due(at: At<'_>, broker: &mut Broker, out: &mut Effects) {
    // The user may fire the timer early, in which case it must be armed again.
    broker.due_us = None;
    for share in broker.queues.values_mut() {
        let Some(mut front) = share.front.take() else { continue };
        front.delayed.retain(|id, due_us| {
            if let Some(item) = share.items.get(id).filter(|_| *due_us <= at.now_us) {
                front.ready.insert(item);
                out.state(share.moved(*id, Place::Ready, Because::Due));
            }
            *due_us > at.now_us
        });
        share.front = Some(front);
    }
}

/// Arms each timer for its earliest deadline.
pub(super) fn arm(at: At<'_>, broker: &mut Broker, out: &mut Effects) {
    let mut set = |timer, armed: &mut Option<u64>, first: Option<u64>| {
        if first == *armed && first.is_none_or(|us| us > at.now_us) {
            return;
        }
        *armed = first;
        match first.map(|us| us.saturating_sub(at.now_us)) {
            Some(left_us) => out.arm(timer, left_us, left_us),
            None => out.disarm(timer),
        }
    };
    let fronts = || broker.queues.values().filter_map(|share| share.front.as_ref());
    set(Timer::Delay, &mut broker.due_us, fronts().flat_map(|front| front.delayed.values().copied()).min());
    if !at.ctx.setup.broken.no_redelivery {
        let first = fronts().flat_map(|front| front.flying.values().map(|flight| flight.until_us)).min();
        set(Timer::Visibility, &mut broker.visible_us, first);
    }
}
