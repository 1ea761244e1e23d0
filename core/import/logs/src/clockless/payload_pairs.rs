//! Joins a receive to the only send that has the same content.

use super::channels::numbered;
use super::message_text::MessageEnd;
use lightcone_execution::LogEvent;
use std::collections::{BTreeMap, BTreeSet};

/// A term in more sends than this identifies none. The limit keeps the search linear.
const SENDS_PER_TERM_MAX: usize = 256;

/// Whether a receive quotes all that was sent, and is no reply to it.
fn quotes_whole_message(send: &MessageEnd, receive: &MessageEnd) -> bool {
    let quotations = send.quotation.as_ref().zip(receive.quotation.as_ref());
    quotations.is_some_and(|(sent, got)| sent.is_whole_message && sent.text == got.text)
        && send.payload.suffixes().eq(receive.payload.suffixes())
}

/// A message end and the number of its event.
type Numbered<'a> = (usize, &'a MessageEnd);

struct SendIndex<'a> {
    events: &'a [LogEvent],
    by_term: BTreeMap<&'a str, Vec<Numbered<'a>>>,
    by_quotation: BTreeMap<&'a str, Vec<Numbered<'a>>>,
    /// By sender and Lamport clock.
    by_stamp: BTreeMap<(u32, u64), Vec<Numbered<'a>>>,
}

impl<'a> SendIndex<'a> {
    fn new(events: &'a [LogEvent], ends: &'a [Option<MessageEnd>]) -> Self {
        let mut by_term: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        let mut by_stamp: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let mut by_quotation: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for (n, end) in numbered(ends).filter(|(_, end)| end.is_send) {
            if let Some(quotation) = &end.quotation {
                by_quotation
                    .entry(&quotation.text)
                    .or_default()
                    .push((n, end));
            }
            if let Some(stamp) = end.stamp {
                by_stamp
                    .entry((events[n].host, stamp))
                    .or_default()
                    .push((n, end));
            }
            for term in BTreeSet::from_iter(&end.payload.terms) {
                by_term.entry(term).or_default().push((n, end));
            }
        }
        SendIndex {
            events,
            by_term,
            by_quotation,
            by_stamp,
        }
    }

    /// The sends that fit a receive, or `None` if there are too many to compare.
    fn candidates(&self, (n, receive): Numbered<'_>) -> Option<Vec<Numbered<'a>>> {
        // Look the sends up by the sender's clock, by the quoted message, or else by the rarest
        // term.
        let terms = receive.payload.terms.iter();
        let lists = terms.filter_map(|term| self.by_term.get(term.as_str()));
        let origin = receive.peer.zip(receive.stamp);
        let quoted = receive
            .quotation
            .as_ref()
            .and_then(|quotation| self.by_quotation.get(quotation.text.as_str()))
            .filter(|sends| {
                sends
                    .iter()
                    .take(SENDS_PER_TERM_MAX)
                    .any(|(_, send)| quotes_whole_message(send, receive))
            });
        let rarest = match origin {
            Some(origin) => self.by_stamp.get(&origin),
            None => quoted.or_else(|| lists.min_by_key(|sends| sends.len())),
        };
        let sends = rarest.map_or(&[][..], Vec::as_slice);
        if sends.len() > SENDS_PER_TERM_MAX {
            return None;
        }

        let to = self.events[n].host;
        let fits = |&(n, send): &Numbered<'_>| {
            let from = self.events[n].host;
            from != to
                && send.peer.is_none_or(|peer| peer == to)
                && receive.peer.is_none_or(|peer| peer == from)
                && (origin.is_some()
                    || quoted.is_some()
                    || send.payload.agrees_with(&receive.payload))
        };
        Some(sends.iter().copied().filter(fits).collect())
    }
}

/// The send and receive of each message whose content allows no other pairing.
pub(super) fn pair_by_payload(
    events: &[LogEvent],
    ends: &[Option<MessageEnd>],
) -> Vec<(usize, usize)> {
    let index = SendIndex::new(events, ends);
    let wording =
        |(n, end): Numbered<'_>| (events[n].host, end.peer, end.payload.terms.first().cloned());

    // For each send, collect the receives that fit no other.
    let mut claims: BTreeMap<usize, (&MessageEnd, Vec<Numbered<'_>>)> = BTreeMap::new();
    let mut unreliable_wordings = BTreeSet::new();
    for receive in numbered(ends).filter(|(_, end)| !end.is_send) {
        match index.candidates(receive).as_deref() {
            // Such lines have values that nobody sent, so they may be the receiver's own.
            Some([]) => {
                unreliable_wordings.insert(wording(receive));
            }
            Some(&[(n, send)]) => {
                let (_, receives) = claims.entry(n).or_insert((send, Vec::new()));
                receives.push(receive);
            }
            _ => {}
        }
    }

    let mut pairs = Vec::new();
    for (n, (send, receives)) in claims {
        let mut by_host: BTreeMap<u32, Vec<Numbered<'_>>> = BTreeMap::new();
        for (line, end) in receives {
            by_host
                .entry(events[line].host)
                .or_default()
                .push((line, end));
        }

        // One receiver may have passed the message on to the next without saying so.
        let may_be_relayed = by_host.len() > 1 && !send.is_broadcast;
        for receive in by_host.values().filter_map(|lines| arrival(lines)) {
            let (receive_number, end) = receive;
            let is_quoted = quotes_whole_message(send, end);

            let may_be_from_relay = may_be_relayed && end.peer.is_none();
            let has_unknown_peer = send.has_unknown_peer || end.has_unknown_peer;
            let may_involve_outsider = has_unknown_peer && !is_quoted && !is_distinctive(send, end);
            let has_no_known_verb = send.unknown_verb.is_some() && end.unknown_verb.is_some();
            let is_unreliable = !is_quoted && unreliable_wordings.contains(&wording(receive));
            let is_doubtful =
                may_be_from_relay || may_involve_outsider || has_no_known_verb || is_unreliable;
            if !is_doubtful {
                pairs.push((n, receive_number));
            }
        }
    }
    pairs
}

/// Whether the contents, or the sender's name and clock, are unlikely to match by chance.
fn is_distinctive(send: &MessageEnd, receive: &MessageEnd) -> bool {
    let has_rare_content = send.payload.is_distinctive && receive.payload.is_distinctive;
    let names_origin = receive.peer.is_some() && receive.stamp.is_some();
    has_rare_content || names_origin
}

/// Which of a host's lines about a message is its arrival, as opposed to its later handling.
fn arrival<'a>(lines: &[Numbered<'a>]) -> Option<Numbered<'a>> {
    let stated = lines.iter().find(|(_, end)| end.unknown_verb.is_none());
    let &(n, end) = stated.or(lines.first())?;
    let alike = lines
        .iter()
        .filter(|(_, other)| other.unknown_verb == end.unknown_verb);
    (alike.count() == 1).then_some((n, end))
}
