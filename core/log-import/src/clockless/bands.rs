//! Reads each process's role, term or another word from its lines, for the bands along its lane.

use super::PREFIX_FIELD;
use super::tokens::{Token, tokenize};
use super::vocabulary::{
    BECOMING_STEMS, CAMPAIGN_STEMS, CHANGING_STEMS, FILLERS, ROLES, TERM_KEYS, WINNING_VERBS, is_process_noun,
};
use crate::execution::{Execution, LogEvent};
use std::collections::BTreeMap;

/// The word for bands with role and term, and for the term alone.
const ROLE: &str = "role";
const TERM: &str = "term";
/// How many events are searched for other words, and how many of these are offered.
const SAMPLED_EVENTS: usize = 2_000;
const OTHER_WORDS_MAX: usize = 6;

/// A state that lasts from an event until the next band of its host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Band {
    pub event: u32,
    /// Longest first, such as "Leader, term 2", "Leader", "L".
    pub wordings: Vec<String>,
    pub tone: BandTone,
}

/// What decides a band's colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BandTone {
    Leading,
    Waiting,
    Idle,
    /// The nth different value of a word.
    Value(usize),
}

impl Execution {
    /// The words that would give useful bands, best first.
    pub fn band_words(&self) -> Vec<String> {
        let sample = &self.events[..self.events.len().min(SAMPLED_EVENTS)];
        let role = sample.iter().any(|event| stated_role(event).is_some()).then_some(ROLE);
        let term = sample.iter().any(|event| stated_term(event).is_some()).then_some(TERM);
        // For each word: its last value at each host, and how often it occurs and changes.
        let mut words: BTreeMap<String, (BTreeMap<u32, &str>, usize, usize)> = BTreeMap::new();
        for event in sample {
            for (word, value) in named_values(event) {
                let (last, count, changes) = words.entry(word.to_lowercase()).or_default();
                *count += 1;
                *changes += usize::from(last.insert(event.host, value).is_some_and(|last| last != value));
            }
        }
        let is_state = |word: &str| {
            word.len() > 1
                && !FILLERS.contains(word)
                && !is_process_noun(word)
                && !TERM_KEYS.contains(word)
                && word != ROLE
        };
        let mut others: Vec<(usize, String)> = words
            .into_iter()
            .filter(|(word, (_, count, changes))| is_state(word) && *changes > 0 && 2 * changes <= *count)
            .map(|(word, (_, count, _))| (count, word))
            .collect();
        others.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
        let others = others.into_iter().take(OTHER_WORDS_MAX).map(|(_, word)| word);
        role.into_iter().chain(term).map(String::from).chain(others).collect()
    }

    /// Shows the value that follows `word` in the bands. `role` shows role and term, and an empty word nothing.
    pub fn set_bands(&mut self, word: &str) {
        self.band_word = word.trim().to_lowercase();
        let mut states = vec![HostState::default(); self.hosts.len()];
        let mut value_numbers: BTreeMap<String, usize> = BTreeMap::new();
        self.bands.clear();
        for (n, event) in (0..).zip(&self.events).filter(|_| !self.band_word.is_empty()) {
            let state = &mut states[event.host as usize];
            let before = state.clone();
            state.update(event, &self.band_word);
            if *state != before {
                let (wordings, tone) = state.describe(&self.band_word, &mut value_numbers);
                self.bands.push(Band { event: n, wordings, tone });
            }
        }
    }

    /// Shows the role, or else the term, if the log has one.
    pub(crate) fn set_default_bands(&mut self) {
        let word = self.band_words().into_iter().find(|word| [ROLE, TERM].contains(&word.as_str()));
        self.set_bands(&word.unwrap_or_default());
    }
}

/// What a host has said about itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct HostState {
    role: Option<String>,
    term: Option<u64>,
    value: Option<String>,
}

impl HostState {
    fn update(&mut self, event: &LogEvent, word: &str) {
        if word != ROLE && word != TERM {
            let value = named_values(event).into_iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
            self.value = value.map(|(_, value)| value.into()).or(self.value.take());
            return;
        }
        let role = stated_role(event);
        // A process adopts any higher term that it sees, so a lower one is somebody else's, unless it starts again.
        let term = stated_term(event).filter(|term| Some(*term) > self.term || role.is_some() && *term <= 1);
        // Few logs say that a leader steps down, and two leaders would be a false alarm.
        if term.is_some() && self.term.is_some() && self.role.as_deref() == Some("leader") {
            self.role = None;
        }
        self.term = term.or(self.term);
        self.role = role.map(str::to_lowercase).or(self.role.take()).filter(|_| word == ROLE);
    }

    fn describe(&self, word: &str, value_numbers: &mut BTreeMap<String, usize>) -> (Vec<String>, BandTone) {
        let term = self.term.map(|term| term.to_string());
        let Some(role) = &self.role else {
            let value = self.value.clone().or(term).unwrap_or_default();
            let count = value_numbers.len();
            let tone = BandTone::Value(*value_numbers.entry(value.clone()).or_insert(count));
            let (name, tone) = if word == ROLE { (TERM, BandTone::Idle) } else { (word, tone) };
            let long = value.starts_with(|c: char| c.is_ascii_digit()).then(|| format!("{name} {value}"));
            return (long.into_iter().chain([value]).collect(), tone);
        };
        let letter = role[..1].to_uppercase();
        let name = format!("{letter}{}", &role[1..]);
        let tone = match role.as_str() {
            "leader" | "primary" => BandTone::Leading,
            "candidate" | "precandidate" => BandTone::Waiting,
            _ => BandTone::Idle,
        };
        (term.map(|term| format!("{name}, term {term}")).into_iter().chain([name, letter]).collect(), tone)
    }
}

fn prefix(event: &LogEvent) -> &str {
    event.fields.iter().find(|(name, _)| name == PREFIX_FIELD).map_or("", |(_, value)| value)
}

/// The event's fields, and the words in its text that have a value: `state=waiting`, `view 3`, `view to 4`.
fn named_values(event: &LogEvent) -> Vec<(&str, &str)> {
    let fields =
        event.fields.iter().filter(|(name, value)| name != PREFIX_FIELD && Some(value.as_str()) != event.time());
    let mut values: Vec<(&str, &str)> = fields.map(|(name, value)| (name.as_str(), value.as_str())).collect();
    for tokens in [tokenize(prefix(event), 0), tokenize(&event.text, 0)] {
        for (at, word) in tokens.iter().enumerate().filter(|(_, token)| !token.is_number) {
            let is_value =
                |token: &Token<'_>| token.is_attached() && (token.is_number || token.gap.contains([':', '=']));
            match &tokens[at + 1..] {
                [value, ..] if is_value(value) => values.push((word.text, value.text)),
                [link, value, ..] if link.is("to") && value.is_number || link.is("is") => {
                    values.push((word.text, value.text))
                }
                _ => {}
            }
        }
    }
    values
}

/// The highest term in an event.
fn stated_term(event: &LogEvent) -> Option<u64> {
    let terms = named_values(event).into_iter().filter(|(word, _)| TERM_KEYS.contains(word) || *word == "T");
    terms.filter_map(|(_, value)| value.parse().ok()).max()
}

/// The role that an event gives its own process. "AppendEntries from leader 1" gives none.
fn stated_role(event: &LogEvent) -> Option<&str> {
    let tokens = tokenize(&event.text, 0);
    let in_text = (0..tokens.len()).rev().find(|at| ROLES.contains(tokens[*at].text) && is_own_role(&tokens, *at));
    let in_prefix = || tokenize(prefix(event), 0).into_iter().map(|token| token.text).find(|word| ROLES.contains(word));
    let in_field = || event.fields.iter().map(|(_, value)| value.as_str()).find(|value| ROLES.contains(value));
    in_text.map(|at| tokens[at].text).or_else(|| election_role(&tokens)).or_else(in_prefix).or_else(in_field)
}

/// The role in "starts an election" and "wins the election".
fn election_role(tokens: &[Token<'_>]) -> Option<&'static str> {
    if tokens.first().is_some_and(|first| WINNING_VERBS.contains(first.text)) {
        return Some("leader");
    }
    let at = tokens.iter().rposition(|token| token.is("election"))?;
    let is_whole =
        tokens.get(at + 1).is_none_or(|next| next.gap != " " || FILLERS.contains(next.text) || next.is("term"));
    let verb = tokens[..at].iter().rev().find(|token| !FILLERS.contains(token.text)).filter(|_| is_whole)?;
    let has_won = WINNING_VERBS.contains(verb.text).then_some("leader");
    has_won.or(CAMPAIGN_STEMS.starts(verb.text).then_some("candidate"))
}

fn is_own_role(tokens: &[Token<'_>], at: usize) -> bool {
    let is_any = |token: &Token<'_>, words: &[&str]| words.iter().any(|word| token.is(word));
    let next = tokens.get(at + 1);
    let is_denied = tokens[..at].iter().any(|token| is_any(token, &["not", "no", "if", "cannot", "failed"]))
        || next.is_some_and(|next| !next.gap.contains(',') && is_any(next, &["election", "false", "id", "commit"]));
    let mut before =
        tokens[..at].iter().rev().skip_while(|token| is_any(token, &["a", "the", "new", "now", "be", "been"]));
    let is_changing =
        || tokens[..at].iter().any(|token| CHANGING_STEMS.starts(token.text) || BECOMING_STEMS.starts(token.text));
    let follows_arrow = tokens[at].gap.contains("->") || tokens[at].gap.contains("=>");
    !is_denied
        && match (before.next(), before.next()) {
            _ if follows_arrow => at > 0,
            (None, _) => {
                at == 0
                    && next.is_none_or(|next| !next.is_number && !is_any(next, &["is", "has", "changed", "timeout"]))
            }
            (Some(word), earlier) if is_any(word, &["is", "am", "m"]) => {
                earlier.is_none_or(|earlier| earlier.is("i") || BECOMING_STEMS.starts(earlier.text))
            }
            (Some(word), _) if is_any(word, &["to", "as", "into"]) => is_changing(),
            // In "S2 became leader", the subject is another process.
            (Some(word), earlier) => {
                BECOMING_STEMS.starts(word.text)
                    && !(word.text.starts_with("bec") && at <= 4 && earlier.is_some_and(|earlier| earlier.is_number))
            }
        }
}
