//! The owner's side of `nack`, `extend`, `dead_letters` and `redrive`.

use super::journal::Then;
use super::{At, Broker, Share};
use crate::note::{Because, Fate};
use crate::{Answer, Call, CallResult, Effects, Item, Message, Phase, Refusal, Verb};
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Kept so that a retry gets the same answer and has no further effect.
#[derive(Clone, Debug)]
pub(super) struct LastCall {
    n: u32,
    verb: Verb,
    result: CallResult,
    answered: bool,
}

pub(super) fn on_call(
    at: At<'_>,
    broker: &mut Broker,
    queue: &Rc<str>,
    (client, n): (NodeId, u32),
    call: Call,
    out: &mut Effects,
) -> Fate {
    let last = broker.share(at, queue).front.as_ref().and_then(|front| front.calls.get(&client));
    let (fate, result) = match last {
        Some(last) if last.n > n => return Fate::Old,
        Some(last) if last.n == n => (Fate::CallKnown, last.result.clone()),
        _ => {
            let result = perform(at, broker, queue, client, call, out);
            (Fate::Called(result.clone().map(drop)), result)
        }
    };
    let share = broker.share(at, queue);
    if let Some(front) = &mut share.front {
        front.calls.insert(client, LastCall { n, verb: call.verb, result, answered: false });
    }
    answer(share, out);
    fate
}

fn perform(
    at: At<'_>,
    broker: &mut Broker,
    queue: &Rc<str>,
    client: NodeId,
    call: Call,
    out: &mut Effects,
) -> CallResult {
    let (share, broken) = (broker.share(at, queue), at.ctx.setup.broken);
    let Some((id, receipt)) = call.delivery else {
        let mut dead: Vec<Item> = share.items.values().filter(|item| item.phase == Phase::Dead).cloned().collect();
        if call.verb == Verb::Redrive {
            for item in &mut dead {
                (item.phase, item.redriven_at) = (Phase::Live, item.receives());
                broker.save(at, item.clone(), Then::Redrive, out);
            }
        }
        return Ok(dead.into());
    };
    let flight = share.front.as_mut().and_then(|front| front.flying.get_mut(&id)).ok_or(Refusal::Over)?;
    if !(broken.stale_nack_accepted && call.verb == Verb::Nack) {
        if flight.delivery.receipt != receipt {
            return Err(Refusal::Over);
        }
        if flight.delivery.consumer != client {
            return Err(Refusal::NotYours);
        }
    }
    if call.verb == Verb::Nack {
        if let Some(dead) = share.take_back(at, id, call.hide_us, Because::Returned, out) {
            broker.save(at, dead, Then::Bury, out);
        }
    } else if !broken.extend_ignored {
        flight.until_us = at.now_us + call.hide_us;
    }
    Ok(Rc::new([]))
}

/// Answers the open calls. A redrive waits until its messages are on stable storage.
pub(super) fn answer(share: &mut Share, out: &mut Effects) {
    let Some(front) = &mut share.front else { return };
    let is_stored = |item: &Item| share.items.get(&item.id).is_some_and(|known| known.stage() >= item.stage());
    for (client, call) in &mut front.calls {
        if !call.answered && call.result.as_deref().unwrap_or_default().iter().all(is_stored) {
            call.answered = true;
            out.send(*client, Message::Answer { n: call.n, answer: Answer::Called(call.verb, call.result.clone()) });
        }
    }
}
