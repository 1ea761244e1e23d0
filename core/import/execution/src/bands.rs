//! Reads each process's role, term or another word from its lines, for the bands along its lane.
//!
//! A role ends at a line that hints at a change, such as `steps down`. A prefix such as `[LEADER]`
//! counts only if nine lines in ten have a role there.

use super::roles::{RoleReader, may_end_role};
use crate::text::{FILLERS, TERM_KEYS, Token, is_process_noun, tokenize};
use crate::{Execution, LogEvent, PREFIX_FIELD, UNJOINED_FIELD};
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
        let roles = RoleReader::new(self);
        let role = sample
            .iter()
            .any(|event| roles.stated_role(event).is_some())
            .then_some(ROLE);
        let term = sample
            .iter()
            .any(|event| stated_term(event).is_some())
            .then_some(TERM);
        // For each word: its last value at each host, and how often it occurs and changes.
        let mut words: BTreeMap<String, (BTreeMap<u32, &str>, usize, usize)> = BTreeMap::new();
        for event in sample {
            for (word, value) in named_values(event) {
                let (last, count, changes) = words.entry(word.to_lowercase()).or_default();
                *count += 1;
                *changes += usize::from(
                    last.insert(event.host, value)
                        .is_some_and(|last| last != value),
                );
            }
        }
        let is_state = |word: &str| {
            word.len() > 1
                && !FILLERS.contains(word)
                && !is_process_noun(word)
                && !TERM_KEYS.contains(word)
                && ![ROLE, UNJOINED_FIELD].contains(&word)
        };
        let mut others: Vec<(usize, String)> = words
            .into_iter()
            .filter(|(word, (_, count, changes))| {
                is_state(word) && *changes > 0 && 2 * changes <= *count
            })
            .map(|(word, (_, count, _))| (count, word))
            .collect();
        others.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
        let others = others
            .into_iter()
            .take(OTHER_WORDS_MAX)
            .map(|(_, word)| word);
        role.into_iter()
            .chain(term)
            .map(String::from)
            .chain(others)
            .collect()
    }

    /// Shows the value that follows `word` in the bands. `role` shows role and term, and an empty
    /// word nothing.
    pub fn set_bands(&mut self, word: &str) {
        self.band_word = word.trim().to_lowercase();
        let mut states = vec![HostState::default(); self.hosts.len()];
        let mut value_numbers: BTreeMap<String, usize> = BTreeMap::new();
        self.bands.clear();
        let roles = RoleReader::new(self);
        if !self.band_word.is_empty() {
            for (n, event) in (0..).zip(&self.events) {
                let state = &mut states[event.host as usize];
                let before = state.clone();
                state.update(event, &self.band_word, &roles);
                if *state != before {
                    let (wordings, tone) = state.describe(&self.band_word, &mut value_numbers);
                    self.bands.push(Band {
                        event: n,
                        wordings,
                        tone,
                    });
                }
            }
        }
    }

    /// Shows the role, or else the term, if the log has one.
    pub fn set_default_bands(&mut self) {
        let word = self
            .band_words()
            .into_iter()
            .find(|word| [ROLE, TERM].contains(&word.as_str()));
        self.set_bands(&word.unwrap_or_default());
    }
}

/// What a host has said about itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct HostState {
    role: Option<String>,
    term: Option<u64>,
    /// Whether it has started an election since, for a term that it does not name.
    is_term_over: bool,
    value: Option<String>,
}

impl HostState {
    fn update(&mut self, event: &LogEvent, word: &str, roles: &RoleReader) {
        if word != ROLE && word != TERM {
            let value = named_values(event)
                .into_iter()
                .find(|(name, _)| name.eq_ignore_ascii_case(word));
            self.value = value.map(|(_, value)| value.into()).or(self.value.take());
            return;
        }

        let role = roles.stated_role(event).map(str::to_lowercase);

        // A process adopts any higher term that it sees, so a lower term is another process's. The
        // exception is a process that starts again, with a role in term 0 or 1.
        let stated = stated_term(event);
        let term = stated.filter(|&term| {
            let starts_again = role.is_some() && term <= 1;
            Some(term) > self.term || starts_again
        });

        // Few logs say that a leader or candidate steps down, but neither outlasts its term.
        // The term after the last known one is that of an election that named none.
        let is_own_term =
            self.is_term_over && term == self.term.map(|known| known.saturating_add(1));
        let is_new_term =
            term.is_some() && (self.term.is_some() || self.is_term_over) && !is_own_term;
        let campaigns =
            role.as_deref() == Some("candidate") && (role != self.role || stated.is_none());
        let is_advanced = term.is_some_and(|term| term > 0) && term != self.term;
        self.is_term_over = (self.is_term_over || campaigns) && !is_advanced;
        self.role.take_if(|role| {
            // A follower is one in a new term too, and after a restart.
            let is_over = role != "follower" && (is_new_term || roles.is_restart(event, role));
            is_over || may_end_role(event, role)
        });

        self.term = term.or(self.term);
        self.role = if word == ROLE {
            role.or(self.role.take())
        } else {
            None
        };
    }

    fn describe(
        &self,
        word: &str,
        value_numbers: &mut BTreeMap<String, usize>,
    ) -> (Vec<String>, BandTone) {
        let term = if self.is_term_over { None } else { self.term };
        let term = term.map(|term| term.to_string());
        let Some(role) = &self.role else {
            let value = self.value.clone().or(term).unwrap_or("unknown".into());
            let count = value_numbers.len();
            let tone = BandTone::Value(*value_numbers.entry(value.clone()).or_insert(count));
            let (name, tone) = if word == ROLE {
                (TERM, BandTone::Idle)
            } else {
                (word, tone)
            };
            let long = value
                .starts_with(|c: char| c.is_ascii_digit())
                .then(|| format!("{name} {value}"));
            return (long.into_iter().chain([value]).collect(), tone);
        };
        let letter = role[..1].to_uppercase();
        let name = format!("{letter}{}", &role[1..]);
        let tone = match role.as_str() {
            "leader" | "primary" => BandTone::Leading,
            "candidate" | "precandidate" => BandTone::Waiting,
            _ => BandTone::Idle,
        };
        (
            term.map(|term| format!("{name}, term {term}"))
                .into_iter()
                .chain([name, letter])
                .collect(),
            tone,
        )
    }
}

pub(super) fn prefix(event: &LogEvent) -> &str {
    event
        .fields
        .iter()
        .find(|(name, _)| name == PREFIX_FIELD)
        .map_or("", |(_, value)| value)
}

/// The event's fields, and the words in its text that have a value: `state=waiting`, `view 3`,
/// `view to 4`.
fn named_values(event: &LogEvent) -> Vec<(&str, &str)> {
    let fields = event
        .fields
        .iter()
        .filter(|(name, value)| name != PREFIX_FIELD && Some(value.as_str()) != event.time());
    let mut values: Vec<(&str, &str)> = fields
        .map(|(name, value)| (name.as_str(), value.as_str()))
        .collect();
    for tokens in [tokenize(prefix(event), 0), tokenize(&event.text, 0)] {
        for (at, word) in tokens
            .iter()
            .enumerate()
            .filter(|(_, token)| !token.is_number)
        {
            let is_value = |token: &Token<'_>| {
                token.is_attached() && (token.is_number || token.gap.contains([':', '=']))
            };
            match &tokens[at + 1..] {
                [value, ..] if is_value(value) => values.push((word.text, value.text)),
                // "Sends its term to 2" states no term.
                _ if TERM_KEYS.contains(word.text) => {}
                [link, value, ..] if link.is("is") => values.push((word.text, value.text)),
                [link, value, ..] if link.is("to") && value.is_number => {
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
    // A PreVote carries a term that has not begun.
    if event.text.to_lowercase().contains("prevote") {
        return None;
    }
    let terms = named_values(event)
        .into_iter()
        .filter(|(word, _)| TERM_KEYS.contains(word));
    terms.filter_map(|(_, value)| value.parse().ok()).max()
}
