//! A track for each lock in the servers' shared lane.

use super::{Cx, Hints};
use crate::protocol::locks::Resource;
use crate::protocol::{ClientRequest, Ctx, Message};
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{TrackHint, TrackOwner};
use lightcone_trace::NodeId;
use lightcone_trace::hints::{BandHint, Hue};
use std::rc::Rc;

/// Some clients with what they do, such as "A and B hold". Many are only counted.
fn describe(ctx: &Ctx, clients: impl Iterator<Item = NodeId>, verb: &str) -> String {
    let letter = |name: &str| {
        let rest = name.strip_prefix("client_").filter(|rest| rest.len() == 1);
        rest.unwrap_or(name).to_string()
    };
    match &Vec::from_iter(clients.map(|client| letter(ctx.name(client))))[..] {
        [only] => format!("{only} {verb}s"),
        [first, second] => format!("{first} and {second} {verb}"),
        names => format!("{} {verb}", names.len()),
    }
}

fn track_band(ctx: &Ctx, lock: Option<&Resource>) -> BandHint {
    let Some(lock) = lock else {
        return BandHint::new(Hue::Grey, &["free"]);
    };
    let holders = describe(ctx, lock.holders.iter().map(|holder| holder.client), "hold");
    if lock.queue.is_empty() {
        return BandHint::new(Hue::Blue, &[&holders]);
    }
    let waiters = describe(ctx, lock.queue.iter().map(|waiter| waiter.client), "wait");
    BandHint::new(Hue::Amber, &[&format!("{holders}, {waiters}"), &waiters])
}

fn subject(lock: &str) -> Rc<str> {
    quote_name(lock).into()
}

impl Hints {
    pub(super) fn add_lock_tracks(&mut self, cx: &Cx<'_>, hints: &mut Vec<TrackHint>) {
        if let Some(Message::Ask {
            serial,
            ask: ClientRequest::Acquire(lock, _) | ClientRequest::Release(lock),
            ..
        }) = cx.received()
        {
            let client = cx.history.trace.message(cx.record.message).from;
            let subject = subject(lock);
            hints.push(TrackHint::Declare(
                TrackOwner::Group,
                Rc::clone(&subject),
                Some(track_band(cx.ctx, None)),
            ));
            hints.push(TrackHint::Subject(Rc::clone(&subject)));
            self.subjects.insert(client, (*serial, subject));
        }

        let answered = cx.sent().find_map(|(id, message)| {
            let Message::Answer { serial, .. } = message else {
                return None;
            };
            self.subjects
                .get(&cx.history.trace.message(id).to)
                .filter(|(asked, _)| asked == serial)
        });
        if let Some((_, subject)) = answered {
            hints.push(TrackHint::Subject(Rc::clone(subject)));
        }

        if let Some(lock) = self.changed_locks.first() {
            hints.push(TrackHint::Subject(subject(lock)));
        }
        for lock in &self.changed_locks {
            let band = track_band(cx.ctx, self.locks.table.resources.get(lock));
            hints.push(TrackHint::Band(
                TrackOwner::Group,
                subject(lock),
                Some(band),
            ));
        }
    }
}
