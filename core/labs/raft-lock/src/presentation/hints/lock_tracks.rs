//! A track for each lock in the servers' shared lane.

use super::{Cx, Hints};
use crate::protocol::locks::Resource;
use crate::protocol::{ClientRequest, Ctx, Message};
use lightcone_lab_common::labels::quote_name;
use lightcone_protocol::{TrackHint, TrackOwner};
use lightcone_trace::NodeId;
use lightcone_trace::hints::{BandHint, Hue};
use std::rc::Rc;

/// The clients' full names and their letters, or only their number if there are many.
fn client_names(ctx: &Ctx, clients: impl Iterator<Item = NodeId>) -> [String; 2] {
    let names: Vec<&str> = clients.map(|client| ctx.name(client)).collect();
    if names.len() > 2 {
        let count = format!("{} clients", names.len());
        return [count.clone(), count];
    }

    let letters = names.iter().map(|name| {
        name.strip_prefix("client_")
            .filter(|rest| rest.len() == 1)
            .unwrap_or(name)
    });
    [names.join(" and "), Vec::from_iter(letters).join(" and ")]
}

fn track_band(ctx: &Ctx, lock: Option<&Resource>) -> BandHint {
    let Some(lock) = lock else {
        return BandHint::new(Hue::Grey, &["free"]);
    };
    let [holders, short_holders] =
        client_names(ctx, lock.holders.iter().map(|holder| holder.client));
    if lock.queue.is_empty() {
        return BandHint::new(Hue::Blue, &[&holders, &short_holders]);
    }

    let waits = if lock.queue.len() == 1 {
        "waits"
    } else {
        "wait"
    };
    let [waiters, short_waiters] = client_names(ctx, lock.queue.iter().map(|waiter| waiter.client));
    let holds = if lock.holders.len() == 1 {
        "holds"
    } else {
        "hold"
    };
    let both = |holders: &str, waiters: &str| format!("{holders} {holds}, {waiters} {waits}");
    BandHint::new(
        Hue::Amber,
        &[
            &both(&holders, &waiters),
            &both(&holders, &short_waiters),
            &both(&short_holders, &short_waiters),
            &short_holders,
        ],
    )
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
