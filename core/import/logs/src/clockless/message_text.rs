//! Reads what the text of an event says about a message.

use super::addresses::{Addresses, address_length};
use super::fields::{RECEIVER_KEYS, SENDER_KEYS};
use super::payload::{LOCAL_STEMS, Payload, Quotation};
use super::vocabulary::{
    ABSENCE_STEMS, FAILURES, KIND_SUFFIXES, MESSAGE_ID_KEYS, MESSAGE_STEMS, RECEIVE_STEMS,
    REPLY_STEMS, SEND_STEMS, SYNONYMS, is_participle, is_receive_verb, is_send_verb,
};
use lightcone_execution::text::{
    BROADCAST_TARGETS, FILLERS, HostNames, NEGATIONS, QUANTITIES, Token, Words, is_process_noun,
    tokenize,
};

/// A verb that comes later than this belongs to a remark, not to the event.
const VERB_POSITION_MAX: usize = 8;
/// An index rarely equals the number of a host if that has this many digits.
const LONG_NAME_DIGITS: usize = 4;

/// One end of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MessageEnd {
    pub(crate) is_send: bool,
    /// The other host, if the text names one.
    pub(crate) peer: Option<u32>,
    /// Whether the text names a peer that is no host, such as an address.
    pub(super) has_unknown_peer: bool,
    /// Such as "RequestVote" or "RequestVote reply". May be empty.
    pub(super) kind: String,
    /// The words of the verb's object, such as "signed order", in lower case.
    pub(super) object: Vec<String>,
    pub(super) id: Option<String>,
    /// Whether the text has both a verb and a peer.
    pub(super) is_explicit: bool,
    /// Whether the text says that it goes to all.
    pub(super) is_broadcast: bool,
    pub(super) payload: Payload,
    pub(super) quotation: Option<Quotation>,
    /// The sender's Lamport clock.
    pub(super) stamp: Option<u64>,
    /// The verb of a line that has none for sending or receiving. Such a line counts only
    /// if the other end confirms it.
    pub(super) unknown_verb: Option<String>,
}

impl MessageEnd {
    /// Whether it says enough to be joined without its payload.
    pub(super) fn can_pair_by_order(&self) -> bool {
        let has_kind = !self.kind.is_empty();
        if self.unknown_verb.is_some() {
            return self.peer.is_some() && has_kind;
        }
        let is_known_by_kind = has_kind && !self.has_unknown_peer;
        self.peer.is_some() || self.id.is_some() || is_known_by_kind
    }

    /// The kind, spelled so that both ends of a message agree.
    pub(super) fn canonical_kind(&self) -> String {
        let kind = self.kind.to_lowercase().replace([' ', '_'], "");
        // "AppendRequest" is "append", but "VoteRequest" is not the vote that answers it.
        let bare = kind
            .strip_suffix("request")
            .filter(|bare| !["", "vote"].contains(bare))
            .unwrap_or(&kind);
        let singular = bare.trim_end_matches('s');
        SYNONYMS
            .iter()
            .find(|names| names.contains(bare) || names.contains(singular))
            .map_or(singular, |names| names.0)
            .into()
    }
}

/// The text of an event at one host.
pub(super) struct Sentence<'a> {
    text: &'a str,
    tokens: Vec<Token<'a>>,
    host: u32,
    names: &'a HostNames,
    addresses: &'a Addresses,
}

/// What an event at `host` says about a message, if anything.
pub(crate) fn read_message_end(text: &str, host: u32, names: &HostNames) -> Option<MessageEnd> {
    Sentence::new(text, host, names, &Addresses::default()).stated_end()
}

/// Which way a message goes, according to a sentence.
#[derive(Clone, Copy)]
struct Direction {
    is_send: bool,
    /// The other host.
    peer: Option<u32>,
    /// The position of the verb among the tokens.
    verb: Option<usize>,
}

/// A verb for sending or receiving.
#[derive(Clone, Copy)]
struct Verb {
    /// The position among the tokens.
    at: usize,
    is_send: bool,
}

/// Whether a number alone, such as the 2 of "to 2", may name a host.
#[derive(Clone, Copy)]
enum BareNumbers {
    Any,
    /// Only those with at least [`LONG_NAME_DIGITS`] digits. Without a verb for sending or
    /// receiving, a short number is too often an index.
    OnlyLong,
}

/// The "Heartbeat" of "sendHeartbeat".
fn kind_in_verb(verb: &str) -> Option<&str> {
    let stem = SEND_STEMS
        .stem_length(verb)
        .or_else(|| RECEIVE_STEMS.stem_length(verb))?;
    let suffix = verb[stem..].trim_start_matches('_');
    (suffix.len() > 3).then_some(suffix)
}

pub(super) fn is_in_capitals(text: &str) -> bool {
    text.contains(char::is_uppercase) && !text.contains(char::is_lowercase)
}

fn means_broadcast(word: &str) -> bool {
    BROADCAST_TARGETS.contains(word) || Words("broadcast multicast").starts(word)
}

/// Whether a word says nothing about a message's content. "A" and "no" may be all of it.
fn is_padding(word: &str) -> bool {
    let is_letter = word.len() == 1 && word != "a";
    let may_be_content = is_letter || NEGATIONS.contains(word);
    let is_filler = FILLERS.contains(word) && !may_be_content;
    is_filler || means_broadcast(word)
}

fn is_preposition(token: &Token<'_>) -> bool {
    token.is("to") || token.is("from")
}

/// Whether two words name one kind of message: "vote reply", "not ready" or "request vote".
fn is_two_word_kind(first: &str, second: &str) -> bool {
    let is_request_vote =
        first.eq_ignore_ascii_case("request") && second.eq_ignore_ascii_case("vote");
    KIND_SUFFIXES.contains(second) || first.eq_ignore_ascii_case("not") || is_request_vote
}

impl<'a> Sentence<'a> {
    pub(super) fn new(
        text: &'a str,
        host: u32,
        names: &'a HostNames,
        addresses: &'a Addresses,
    ) -> Self {
        Sentence {
            text,
            tokens: tokenize(text, 0),
            host,
            names,
            addresses,
        }
    }

    /// The send or receive that the text states.
    pub(super) fn stated_end(&self) -> Option<MessageEnd> {
        let direction = self.by_arrow().or_else(|| self.by_words())?;
        if self.is_negated() {
            return None;
        }
        // The verb may contradict an arrow, as in "S1 -> S2 received", written by S1.
        if self
            .verb()
            .is_some_and(|verb| verb.is_send != direction.is_send)
        {
            return None;
        }

        let end = self.end(direction);
        let is_identified = end.peer.is_some() || end.id.is_some() || !end.kind.is_empty();
        (is_identified || end.payload.is_set_apart()).then_some(end)
    }

    /// The readings of a text with an unknown verb, such as "paid 5 coins to P2", best first.
    pub(super) fn possible_ends(&self) -> Vec<MessageEnd> {
        // The verb may follow the host's own name, and "has" or "is".
        let own_name = self
            .host_at(&self.tokens)
            .filter(|(host, _)| *host == self.host);
        let start = own_name.map_or(0, |(_, length)| length);
        let Some(verb) =
            (start..self.tokens.len()).find(|at| !FILLERS.contains(self.tokens[*at].text))
        else {
            return Vec::new();
        };

        // Only the preposition tells which way the message goes.
        let preposition = self.tokens.iter().position(is_preposition);
        let other_after = |word| {
            self.peer_after(word, BareNumbers::OnlyLong)
                .filter(|peer| *peer != self.host)
        };
        let (is_send, peer) = match (other_after("to"), other_after("from")) {
            (Some(to), None) => (true, Some(to)),
            (None, Some(from)) => (false, Some(from)),
            (None, None) if preposition.is_none() && self.may_quote_payload(verb) => (false, None),
            _ => return Vec::new(),
        };

        // As in "expects a vote from S2".
        let is_absent = self.tokens.iter().any(|word| {
            let means_absence = ABSENCE_STEMS.starts(word.text) && !word.is("timestamp");
            means_absence || NEGATIONS.contains(word.text)
        });
        // As in "P3 paid 5 coins to P2", written by P1.
        let is_hearsay = self
            .subject(preposition.unwrap_or(1))
            .is_some_and(|subject| subject != self.host);
        if is_absent || is_hearsay || self.verb().is_some() || self.is_negated() {
            return Vec::new();
        }

        let mut ends = vec![self.end(Direction {
            is_send,
            peer,
            verb: Some(verb),
        })];
        // In "vote granted to S2", the first word is the kind.
        if peer.is_some() {
            ends.push(self.end(Direction {
                is_send,
                peer,
                verb: None,
            }));
        }
        for end in &mut ends {
            end.unknown_verb = Some(self.tokens[verb].text.to_lowercase());
        }
        ends.retain(|end| !end.payload.is_empty());
        ends
    }

    /// Whether a message's content may follow an unknown verb, as in "consumed: apples" and
    /// "delivered apples", but not in "queue: apples".
    fn may_quote_payload(&self, verb: usize) -> bool {
        let word = self.tokens[verb].text.to_lowercase();
        if word.starts_with("deliver") {
            return true;
        }
        is_participle(&word) && self.payload(Some(verb)).is_set_apart()
    }

    fn end(
        &self,
        Direction {
            is_send,
            peer,
            verb,
        }: Direction,
    ) -> MessageEnd {
        let has_word = |fits: fn(&str) -> bool| self.tokens.iter().any(|token| fits(token.text));
        let is_broadcast = has_word(means_broadcast);
        let names_peer = if is_send {
            !is_broadcast && has_word(|word| RECEIVER_KEYS.contains(word))
        } else {
            has_word(|word| SENDER_KEYS.contains(word))
        };
        MessageEnd {
            is_send,
            peer,
            has_unknown_peer: peer.is_none() && names_peer,
            kind: self.kind(verb),
            object: verb.map(|verb| self.object(verb)).unwrap_or_default(),
            quotation: verb.and_then(|verb| Quotation::after(self.text, &self.tokens[verb])),
            id: self.id(),
            is_explicit: verb.is_some() && peer.is_some(),
            is_broadcast,
            payload: self.payload(verb),
            stamp: self.stamp(is_send),
            unknown_verb: None,
        }
    }

    /// The host whose name or address the first tokens spell, and how many they are.
    fn host_at(&self, tokens: &[Token<'_>]) -> Option<(u32, usize)> {
        let by_address = || {
            // As in "peer 127.0.0.1:7001".
            let nouns = usize::from(
                tokens.get(1).is_some_and(|next| next.gap.contains(' '))
                    && is_process_noun(tokens[0].text),
            );
            let (host, length) = self.addresses.at_start(&tokens[nouns..])?;
            Some((host, nouns + length))
        };
        self.names.at_start(tokens).or_else(by_address)
    }

    /// The sender's Lamport clock: the only clock of a send ("sent m1, clock 4"), or the one that a
    /// receive attributes to the sender ("got m1, sender clock 4").
    fn stamp(&self, is_send: bool) -> Option<u64> {
        let mut clocks = self.tokens.windows(3).filter(|words| {
            let [owner, label, value] = [&words[0], &words[1], &words[2]];
            let is_scalar = value.is_number && !value.gap.contains(['[', '(', '{']);
            let is_senders = is_send || Words("sender remote").contains(owner.text);
            is_scalar && is_senders && Words("clock lamport lc").contains(label.text)
        });
        let clock = clocks.next()?;
        if clocks.next().is_some() {
            return None;
        }
        clock[2].text.parse().ok()
    }

    /// The content of the message: "vote 3" in "S1 sends a vote 3 to S2 at time 9".
    fn payload(&self, verb: Option<usize>) -> Payload {
        let mut positions = Vec::new();
        let mut at = 0;
        while let Some(token) = self.tokens.get(at) {
            let rest = &self.tokens[at..];

            // Skip the subject and the peer. Elsewhere, a name or an address is content.
            let may_be_peer = at == 0 || is_preposition(&self.tokens[at - 1]);
            if may_be_peer && let Some(length) = self.name_or_address_length(rest) {
                at += length;
                // A further sentence is a remark.
                let ends_sentence = self
                    .tokens
                    .get(at)
                    .is_some_and(|next| next.gap.contains(". "));
                if ends_sentence && !positions.is_empty() {
                    break;
                }
                continue;
            }

            // Skip the writer's own values, as in "my clock 4", since the other end lacks them.
            if LOCAL_STEMS.starts(token.text) || token.is("my") || token.is("time") {
                let value = rest.iter().take(3).position(|word| word.is_number);
                at += value.unwrap_or(0) + 1;
                continue;
            }

            // "Send" is no content, but "sendHeartbeat" is.
            let is_bare_verb = Some(at) == verb && kind_in_verb(token.text).is_none();
            if !is_bare_verb && !is_padding(token.text) {
                positions.push(at);
            }
            at += 1;
        }
        Payload::new(&self.tokens, &positions)
    }

    /// How many of the first tokens spell a host's name or any address.
    fn name_or_address_length(&self, tokens: &[Token<'_>]) -> Option<usize> {
        match self.host_at(tokens) {
            Some((_, length)) => Some(length),
            None => address_length(tokens),
        }
    }

    /// Reads an arrow, as in `S1 -> S2 heartbeat`. The text may start at the arrow, because the
    /// host's own name has been cut off.
    fn by_arrow(&self) -> Option<Direction> {
        let has_gap = |token: &Token<'_>, arrows: &[&str]| {
            arrows.iter().any(|arrow| token.gap.contains(arrow))
        };
        let at = self
            .tokens
            .iter()
            .take(VERB_POSITION_MAX)
            .position(|token| has_gap(token, &["->", "→", "<-", "←"]))?;
        let rightwards = has_gap(&self.tokens[at], &["->", "→"]);

        // A change such as "index 0->1" has a word before it that is no host.
        let is_value =
            at > 1 && self.tokens[at - 1].is_number && !is_process_noun(self.tokens[at - 2].text);
        let verb = self.verb().map(|verb| verb.at);
        if is_value && verb.is_none() {
            return None;
        }

        let left = if at == 0 {
            Some(self.host)
        } else {
            self.host_before(at)
        };
        let right = self.host_at(&self.tokens[at..]).map(|(host, _)| host);
        let (is_send, peer) = match (left, right) {
            (Some(left), Some(right)) if left == self.host && right != self.host => {
                (rightwards, Some(right))
            }
            (Some(left), Some(right)) if left != self.host && right == self.host => {
                (!rightwards, Some(left))
            }
            // As in `S1 -> all`.
            (_, None) if rightwards && BROADCAST_TARGETS.contains(self.tokens[at].text) => {
                (true, None)
            }
            _ => return None,
        };
        Some(Direction {
            is_send,
            peer,
            verb,
        })
    }

    /// The host whose name, of one or two tokens, ends right before a position.
    fn host_before(&self, end: usize) -> Option<u32> {
        (1..=end.min(2)).rev().find_map(|length| {
            let (host, name_length) = self.host_at(&self.tokens[end - length..end])?;
            (name_length == length).then_some(host)
        })
    }

    /// Whether the message was only planned, or failed.
    fn is_negated(&self) -> bool {
        let verb = self.verb();
        let end = match verb {
            Some(verb) => verb.at,
            None => self.tokens.iter().position(is_preposition).unwrap_or(0),
        };

        // As in "will send" and "didn't send". The "t" of "t=5" is a name.
        let has_negation = (0..end)
            .any(|at| NEGATIONS.contains(self.tokens[at].text) && !self.tokens[at + 1].is_number);

        // As in "received no reply".
        let has_no_object = self
            .tokens
            .get(end + 1)
            .is_some_and(|next| ["no", "nothing", "error"].contains(&next.text));

        // As in "sending to S2 failed". In "received vote: failed", a message did arrive.
        let has_failed = self.tokens.iter().any(|token| token.text == "failed")
            || self
                .tokens
                .last()
                .is_some_and(|last| FAILURES.contains(last.text));
        let is_receive = verb.is_some_and(|verb| !verb.is_send);
        let is_failed_send = has_failed && !is_receive;

        has_negation || has_no_object || is_failed_send
    }

    /// The host that is named before the verb, unless it follows a preposition.
    fn subject(&self, verb: usize) -> Option<u32> {
        for start in 0..verb {
            if let Some((host, _)) = self.host_at(&self.tokens[start..verb])
                && (start == 0 || is_process_noun(self.tokens[start].text))
            {
                let is_object = self.tokens[..start].last().is_some_and(is_preposition);
                return (!is_object).then_some(host);
            }
        }
        None
    }

    /// Reads a verb and its preposition, as in "sent a heartbeat to S2".
    fn by_words(&self) -> Option<Direction> {
        let Some(Verb { at, is_send }) = self.verb() else {
            return self.without_verb();
        };
        let is_other = |host: u32| host != self.host;

        // As in "S2 sent a heartbeat", written by S1.
        let actor = self
            .subject(at)
            .or_else(|| self.peer_after("by", BareNumbers::OnlyLong));
        if actor.is_some_and(is_other) {
            return None;
        }

        let from = self.peer_after("from", BareNumbers::Any);
        let peer = if is_send {
            self.recipient(at, from)
        } else {
            from
        };

        // As in "heartbeat sent from S2", written by S1.
        if peer.is_none() && from.is_some_and(is_other) {
            return None;
        }
        peer.is_none_or(is_other).then_some(Direction {
            is_send,
            peer,
            verb: Some(at),
        })
    }

    /// The host that a send goes to. `from` is the host after "from".
    fn recipient(&self, verb: usize, from: Option<u32>) -> Option<u32> {
        if let Some(to) = self.peer_after("to", BareNumbers::Any) {
            return Some(to);
        }
        // As in "sends S2 a heartbeat", but not in "sends 2 entries".
        if let Some((host, length)) = self.host_at(&self.tokens[verb + 1..])
            && length > 1
        {
            return Some(host);
        }
        // As in "replying to the request from S2".
        if self.is_replying(verb) { from } else { None }
    }

    /// Reads a receive such as "heartbeat from S2". After any other word, as in "queues request
    /// from S2", the message may have arrived earlier.
    fn without_verb(&self) -> Option<Direction> {
        let is_receive =
            self.tokens.get(1)?.is("from") && MESSAGE_STEMS.starts(self.tokens[0].text);
        let peer = self.peer_after("from", BareNumbers::OnlyLong)?;
        if !is_receive || peer == self.host {
            return None;
        }
        Some(Direction {
            is_send: false,
            peer: Some(peer),
            verb: None,
        })
    }

    /// The first verb for sending or receiving.
    fn verb(&self) -> Option<Verb> {
        self.tokens
            .iter()
            .take(VERB_POSITION_MAX)
            .enumerate()
            .find_map(|(at, token)| {
                let is_send = is_send_verb(token.text);
                (is_send || is_receive_verb(token.text)).then_some(Verb { at, is_send })
            })
    }

    /// The first host after a preposition. A name, as in "to S2", is preferred to a bare number, as
    /// in "to 2".
    fn peer_after(&self, preposition: &str, bare_numbers: BareNumbers) -> Option<u32> {
        let mut first_bare = None;
        for (at, token) in self.tokens.iter().enumerate() {
            if !token.is(preposition) {
                continue;
            }
            let Some((host, length)) = self.host_at(&self.tokens[at + 1..]) else {
                continue;
            };

            // A number with dots is an address.
            let name = &self.tokens[at + 1];
            let is_bare = length == 1 && name.is_number && !name.text.contains('.');
            if !is_bare {
                return Some(host);
            }

            let is_allowed = match bare_numbers {
                BareNumbers::Any => true,
                BareNumbers::OnlyLong => name.text.len() >= LONG_NAME_DIGITS,
            };
            if is_allowed && self.names.accepts_bare_numbers && !self.introduces_value(at) {
                first_bare = first_bare.or(Some(host));
            }
        }
        first_bare
    }

    /// Whether the number after a preposition is a value, as in "entries 1 to 3" and "sets its term
    /// to 2".
    fn introduces_value(&self, preposition: usize) -> bool {
        let before = &self.tokens[..preposition];
        let Some(word) = before.iter().rfind(|token| !token.is_number) else {
            return false;
        };
        if self.tokens[preposition - 1].is_number {
            word.text == "entries"
        } else {
            Words("term index clock time").contains(word.text)
        }
    }

    fn is_replying(&self, verb: usize) -> bool {
        REPLY_STEMS.starts(self.tokens[verb].text)
    }

    /// Whether a token could say what is sent. "vote" could, but "term 3" and "nextIdx: 2" are
    /// values.
    fn may_be_kind(&self, at: usize) -> bool {
        let token = &self.tokens[at];
        let is_position = |ending: &&str| token.text.to_lowercase().ends_with(*ending);
        let is_value = self.tokens.get(at + 1).is_some_and(|next| {
            let is_named =
                QUANTITIES.contains(token.text) || ["idx", "index", "term"].iter().any(is_position);
            // "UPDATE: 8 bytes" starts with a kind, unlike "TS: 8".
            let is_heading = next.gap == ": " && token.text.len() > 2 && is_in_capitals(token.text);
            let is_key = next.gap.contains([':', '=']) && !is_heading;
            next.is_number && next.is_attached() && (is_named || is_key)
        });
        // "NO" and "not ready" may be answers.
        let is_filler = FILLERS.contains(token.text) && token.text != "NO" && !token.is("not");
        !token.is_number
            && !is_value
            && !is_filler
            && !token.is("deferred")
            && !is_process_noun(token.text)
    }

    /// The words of the verb's object: "signed order" in "sends a signed order to P2".
    fn object(&self, verb: usize) -> Vec<String> {
        (verb + 1..self.tokens.len())
            .skip_while(|at| Words("a an the").contains(self.tokens[*at].text))
            .take_while(|at| {
                let word = &self.tokens[*at];
                // The "COMMIT" of "PREPARE COMMIT 4" is no quantity.
                let is_keyword = is_in_capitals(word.text) && !FILLERS.contains(word.text);
                word.gap == " " && (is_keyword || self.may_be_kind(*at))
            })
            .map(|at| self.tokens[at].text.to_lowercase())
            .collect()
    }

    /// The one or two words next to the verb that say what is sent.
    fn kind(&self, verb: Option<usize>) -> String {
        let mut words: Vec<&str> = Vec::new();
        if let Some(at) = verb {
            if self.is_replying(at) {
                return "reply".into();
            }
            words.extend(kind_in_verb(self.tokens[at].text));
            if words.is_empty()
                && let Some(kind) = self.kind_before(at)
            {
                return kind;
            }
        }

        // Take up to two adjacent words after the verb. Names before them are skipped, as in "sends
        // S2 a vote reply".
        let mut at = verb.map_or(0, |at| at + 1);
        while at < self.tokens.len() && words.len() < 2 {
            let name = self.host_at(&self.tokens[at..]).map(|(_, length)| length);
            if name.is_none() && self.may_be_kind(at) {
                words.push(self.tokens[at].text);
            } else if !words.is_empty() {
                break;
            }
            at += name.unwrap_or(1);
        }

        match words.as_slice() {
            [first, second] if is_two_word_kind(first, second) => format!("{first} {second}"),
            [first, ..] => (*first).into(),
            [] => String::new(),
        }
    }

    /// The kind before a verb that has no object, as in "heartbeat received from S1".
    fn kind_before(&self, verb: usize) -> Option<String> {
        let has_object = self
            .tokens
            .get(verb + 1)
            .is_some_and(|next| !is_preposition(next));
        if has_object || verb == 0 || !self.may_be_kind(verb - 1) {
            return None;
        }

        // "Vote request" and "commit request" are different kinds.
        let last = self.tokens[verb - 1];
        let is_suffix = last.gap == " " && KIND_SUFFIXES.contains(last.text);
        if is_suffix && verb > 1 && self.may_be_kind(verb - 2) {
            return Some(format!("{} {}", self.tokens[verb - 2].text, last.text));
        }
        Some(last.text.into())
    }

    /// The message's id: 7 in "msg 7" and `id=7`, but not in "from id 7", which names a peer.
    fn id(&self) -> Option<String> {
        let introduces_peer = |token: &Token<'_>| {
            Words("to from sender receiver").contains(token.text) || is_process_noun(token.text)
        };
        for (at, pair) in self.tokens.windows(2).enumerate() {
            let key = pair[0];
            let value = pair[1];
            let is_id =
                MESSAGE_ID_KEYS.contains(key.text) && value.is_number && value.is_attached();
            if is_id && !self.tokens[..at].last().is_some_and(introduces_peer) {
                return Some(value.text.into());
            }
        }
        None
    }
}
