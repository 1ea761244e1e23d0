//! Reads what the text of an event says about a message.

use super::tokens::{Token, tokenize};
use super::vocabulary::{
    ANSWER_STEMS, ASKING_VERBS, BROADCAST_TARGETS, ELECTION_STEMS, FAILURES, FILLERS, MESSAGE_ID_KEYS, OTHER_NOUNS,
    QUANTITIES, RECEIVE_STEMS, RECEIVE_VERBS, REPLIES, REPLY_STEMS, SEND_STEMS, is_process_noun,
};
use std::collections::BTreeMap;

/// A verb that comes later than this belongs to a remark, not to the event.
const VERB_POSITION_MAX: usize = 8;

/// One end of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MessageEnd {
    pub(super) is_send: bool,
    /// The other host, if the text names one.
    pub(super) peer: Option<u32>,
    /// Such as "RequestVote" or "RequestVote reply". May be empty.
    pub(super) kind: String,
    pub(super) id: Option<String>,
}

impl MessageEnd {
    /// Whether it belongs to an election, whatever the log calls it.
    pub(super) fn is_about_votes(&self) -> bool {
        let kind = self.kind.to_lowercase();
        kind.contains("vot") || ELECTION_STEMS.starts(&kind)
    }
}

/// Recognises the hosts in the text of an event.
pub(super) struct HostNames {
    /// By lower-case noun and id. The noun is empty for "S1" and "peer 1", which are the same host.
    hosts: BTreeMap<(String, String), u32>,
}

impl HostNames {
    pub(super) fn new(names: &[String]) -> HostNames {
        let mut hosts = BTreeMap::new();
        for (host, name) in (0..).zip(names) {
            let tokens = tokenize(name, 0);
            let Some(at) = tokens.iter().position(|token| token.is_number).or(tokens.len().checked_sub(1)) else {
                continue;
            };
            let (noun, id) = (at.checked_sub(1).map_or("", |n| tokens[n].text), tokens[at].text.to_lowercase());
            hosts.insert((noun.to_lowercase(), id.clone()), host);
            if !OTHER_NOUNS.contains(noun) {
                hosts.entry((String::new(), id)).or_insert(host);
            }
        }
        // The only "leader-1" is also "leader".
        for (noun, host) in hosts.clone().into_iter().map(|((noun, _), host)| (noun, host)) {
            let same = hosts.range((noun.clone(), String::new())..).take_while(|((other, _), _)| *other == noun);
            if noun.len() > 2 && same.take(2).count() == 1 {
                hosts.entry((String::new(), noun)).or_insert(host);
            }
        }
        HostNames { hosts }
    }

    /// The host that the first tokens name, and how many they are.
    fn at_start(&self, tokens: &[Token<'_>]) -> Option<(u32, usize)> {
        let get = |noun: &str, id: &Token<'_>| self.hosts.get(&(noun.to_lowercase(), id.text.to_lowercase())).copied();
        let first = tokens.first()?;
        if let Some(next) = tokens.get(1).filter(|next| next.is_attached() && !first.is_number) {
            let is_peer_noun = is_process_noun(first.text) && !OTHER_NOUNS.contains(first.text);
            if let Some(host) = get(first.text, next).or_else(|| get("", next).filter(|_| is_peer_noun)) {
                return Some((host, 2));
            }
        }
        // "a" is an article unless the name is written like it, and "2 peers" is a count.
        let is_count = first.is_number && tokens.get(1).is_some_and(|next| BROADCAST_TARGETS.contains(next.text));
        let is_other_number =
            is_process_noun(first.text) && tokens.get(1).is_some_and(|next| next.is_number && next.is_attached());
        if let Some(host) =
            get("", first).filter(|_| !is_count && !is_other_number && (first.text != "a" || tokens.len() == 1))
        {
            return Some((host, 1));
        }
        // As in "the leader S1" and "raft.ProcessID@2".
        let is_qualifier = first.is("the") || is_process_noun(first.text);
        let later =
            tokens.get(1..tokens.len().min(4)).filter(|rest| is_qualifier && !rest.is_empty() && !rest[0].is_number);
        self.at_start(later?).map(|(host, length)| (host, length + 1))
    }
}

/// The text of an event at one host.
struct Sentence<'a> {
    tokens: Vec<Token<'a>>,
    host: u32,
    names: &'a HostNames,
}

/// What an event at `host` says about a message, if anything.
pub(super) fn read_message_end(text: &str, host: u32, names: &HostNames) -> Option<MessageEnd> {
    let sentence = Sentence { tokens: tokenize(text, 0), host, names };
    let (is_send, peer, verb) = sentence.by_arrow().or_else(|| sentence.by_words())?;
    let (kind, id) = (sentence.kind(verb), sentence.id());
    (peer.is_some() || id.is_some() || !kind.is_empty()).then_some(MessageEnd { is_send, peer, kind, id })
}

/// Whether it is a send, the other host, and the position of the verb.
type Direction = (bool, Option<u32>, Option<usize>);

impl Sentence<'_> {
    /// As in `S1 -> S2 heartbeat`, of which the text has everything after "S1".
    fn by_arrow(&self) -> Option<Direction> {
        let has_gap = |token: &Token<'_>, arrows: &[&str]| arrows.iter().any(|arrow| token.gap.contains(arrow));
        let at =
            self.tokens.iter().take(VERB_POSITION_MAX).position(|token| has_gap(token, &["->", "→", "<-", "←"]))?;
        let rightwards = has_gap(&self.tokens[at], &["->", "→"]);
        let right = self.names.at_start(&self.tokens[at..]).map(|(host, _)| host);
        let left = (1..=at.min(2)).rev().find_map(|length| {
            self.names.at_start(&self.tokens[at - length..at]).filter(|found| found.1 == length).map(|(host, _)| host)
        });
        // A change such as "index 0->1" has a word before it that is no host.
        let is_value = at > 1 && self.tokens[at - 1].is_number && !is_process_noun(self.tokens[at - 2].text);
        let verb = self.verb().map(|(verb, _)| verb);
        match (left.or((at == 0).then_some(self.host)), right) {
            _ if is_value && verb.is_none() => None,
            (Some(left), Some(right)) if left == self.host && right != self.host => {
                Some((rightwards, Some(right), verb))
            }
            (Some(left), Some(right)) if left != self.host && right == self.host => {
                Some((!rightwards, Some(left), verb))
            }
            (_, None) if rightwards && BROADCAST_TARGETS.contains(self.tokens[at].text) => Some((true, None, verb)),
            _ => None,
        }
    }

    fn by_words(&self) -> Option<Direction> {
        let verb = self.verb();
        let start = &self.tokens[..verb.map_or(VERB_POSITION_MAX, |(at, _)| at + 2).min(self.tokens.len())];
        let has_failed = self.tokens.last().is_some_and(|last| last.is("failed") || last.is("timeout"))
            || self.tokens.first().is_some_and(|first| first.is("no"));
        if has_failed || start.iter().any(|token| FAILURES.contains(token.text)) {
            return None;
        }
        let (to, from) = (self.peer_after("to", verb.is_some()), self.peer_after("from", verb.is_some()));
        match verb {
            Some((at, true)) => {
                // As in "sends S2 a heartbeat".
                let object = self.names.at_start(&self.tokens[at + 1..]).filter(|(_, length)| *length > 1);
                let peer = to.or(object.map(|(host, _)| host)).or(from.filter(|_| self.is_replying(at)));
                (peer != Some(self.host)).then_some((true, peer, Some(at)))
            }
            Some((at, false)) => (from != Some(self.host)).then_some((false, from, Some(at))),
            None => {
                let is_answer = start.iter().take(3).any(|token| ANSWER_STEMS.starts(token.text));
                let is_asking = start.iter().take(2).any(|token| ASKING_VERBS.contains(token.text));
                let answered = || self.peer_after("to", true).or_else(|| self.peer_after("for", true));
                let (is_send, peer) = match from.filter(|from| *from != self.host) {
                    _ if is_asking => (true, self.peer_after("from", true).or_else(answered)),
                    Some(from) => (false, Some(from)),
                    None if is_answer => (true, answered()),
                    None => (true, to),
                };
                peer.filter(|peer| *peer != self.host).map(|peer| (is_send, Some(peer), None))
            }
        }
    }

    /// The position of the first verb, and whether it sends.
    fn verb(&self) -> Option<(usize, bool)> {
        self.tokens.iter().take(VERB_POSITION_MAX).enumerate().find_map(|(at, token)| {
            let receives = RECEIVE_STEMS.starts(token.text) || RECEIVE_VERBS.contains(token.text);
            let sends = SEND_STEMS.starts(token.text) && !token.is("sender");
            (receives && !token.is("receiver") || sends).then_some((at, sends))
        })
    }

    /// The host after a preposition. Without a verb for sending or receiving, a bare number is too often an index.
    fn peer_after(&self, preposition: &str, may_be_bare: bool) -> Option<u32> {
        let places = self.tokens.iter().enumerate().filter(|(_, token)| token.is(preposition));
        let found = places.filter_map(|(at, _)| {
            let (host, length) = self.names.at_start(&self.tokens[at + 1..])?;
            let is_bare = length == 1 && self.tokens[at + 1].is_number && !self.tokens[at + 1].text.contains('.');
            (may_be_bare || !is_bare).then_some((is_bare, host))
        });
        found.min_by_key(|(is_bare, _)| *is_bare).map(|(_, host)| host)
    }

    fn is_replying(&self, verb: usize) -> bool {
        REPLY_STEMS.starts(self.tokens[verb].text)
    }

    /// Whether a token could say what is sent. "vote" could, but "term 3" and "nextIdx: 2" are values.
    fn may_be_kind(&self, at: usize) -> bool {
        let token = &self.tokens[at];
        let is_position = |ending: &&str| token.text.to_lowercase().ends_with(*ending);
        let is_value = self.tokens.get(at + 1).is_some_and(|next| {
            let is_named = QUANTITIES.contains(token.text) || ["idx", "index", "term"].iter().any(is_position);
            next.is_number && next.is_attached() && (is_named || next.gap.contains([':', '=']))
        });
        !token.is_number
            && !is_value
            && (!FILLERS.contains(token.text) || token.text == "NO")
            && !is_process_noun(token.text)
    }

    /// The one or two words next to the verb that say what is sent.
    fn kind(&self, verb: Option<usize>) -> String {
        let mut words: Vec<&str> = Vec::new();
        if let Some(at) = verb {
            if self.is_replying(at) {
                return "reply".into();
            }
            let verb = self.tokens[at].text;
            let stem = SEND_STEMS.stem_length(verb).or_else(|| RECEIVE_STEMS.stem_length(verb));
            words
                .extend(Some(verb[stem.unwrap_or(verb.len())..].trim_start_matches('_')).filter(|rest| rest.len() > 3));
            // As in "heartbeat received from S1".
            let has_object = self.tokens.get(at + 1).is_some_and(|next| !next.is("to") && !next.is("from"));
            if words.is_empty() && !has_object && at > 0 && self.may_be_kind(at - 1) {
                return self.tokens[at - 1].text.into();
            }
        }
        let mut at = verb.map_or(0, |at| at + 1);
        while at < self.tokens.len() && words.len() < 2 {
            let name = self.names.at_start(&self.tokens[at..]).map(|(_, length)| length);
            if name.is_none() && self.may_be_kind(at) {
                words.push(self.tokens[at].text);
            } else if !words.is_empty() {
                break;
            }
            at += name.unwrap_or(1);
        }
        let is_verb = |word: &str| {
            ANSWER_STEMS.starts(word) || ASKING_VERBS.contains(word) || word.eq_ignore_ascii_case("request")
        };
        match words.as_slice() {
            [first, second] if REPLIES.contains(second) => format!("{first} {second}"),
            // As in "Granting vote to S1" and "Request: AppendEntries from S0".
            [first, second] if verb.is_none() && is_verb(first) && !first.eq_ignore_ascii_case("vote") => {
                (*second).into()
            }
            [first, ..] => (*first).into(),
            [] => String::new(),
        }
    }

    fn id(&self) -> Option<String> {
        let is_peer = |at: usize| at > 0 && (self.tokens[at - 1].is("to") || self.tokens[at - 1].is("from"));
        let mut pairs = self.tokens.windows(2).enumerate().filter(|(at, _)| !is_peer(*at));
        let (_, pair) = pairs
            .find(|(_, pair)| MESSAGE_ID_KEYS.contains(pair[0].text) && pair[1].is_number && pair[1].is_attached())?;
        Some(pair[1].text.into())
    }
}
