//! Recognises the names of processes in a sentence.

use super::tokens::{Token, tokenize};
use super::vocabulary::{BROADCAST_TARGETS, OTHER_NOUNS, Words, is_process_noun};
use std::collections::{BTreeMap, BTreeSet};

/// The process in `terminal1.txt` need not be process 1.
pub const FILE_NOUNS: Words = Words("terminal console window out output log run file");

/// Recognises the hosts in the text of an event.
pub struct HostNames {
    /// By lower-case noun and id. The noun is empty for "S1" and "peer 1", which are the same host.
    hosts: BTreeMap<(String, String), u32>,
    /// Whether the "2" in "from 2" is the number in a host's name.
    pub accepts_bare_numbers: bool,
}

impl HostNames {
    pub fn new(names: &[String]) -> HostNames {
        let names = Vec::from_iter(names.iter().map(|name| tokenize(name, 0)));
        // Containers start with the name of their project.
        let is_shared = |at: &usize| {
            names
                .iter()
                .all(|name| *at + 2 < name.len() && name[*at].text == names[0][*at].text)
        };
        let shared = if names.len() > 1 {
            (0..).take_while(is_shared).count()
        } else {
            0
        };

        let mut hosts = BTreeMap::new();
        let mut ambiguous = BTreeSet::new();
        for (host, tokens) in (0..).zip(&names) {
            // The id is the number after a process noun, or else the first number, or else the last
            // word.
            let mut numbers = (shared..tokens.len()).filter(|at| tokens[*at].is_number);
            let noun_of = |at: usize| {
                tokens[..at]
                    .last()
                    .and_then(|noun| noun.text.rsplit('_').next())
                    .unwrap_or_default()
            };
            let number = numbers
                .clone()
                .find(|at| is_process_noun(noun_of(*at)))
                .or(numbers.next());
            let Some(at) = number.or(tokens.len().checked_sub(1)) else {
                continue;
            };
            let noun = noun_of(at).to_lowercase();
            let id = tokens[at].text.to_lowercase();

            // "Server 1" may also be called "peer 1" or "1", but "Client 1" may not.
            let mut keys = Vec::new();
            if !OTHER_NOUNS.contains(&noun) && !FILE_NOUNS.contains(&noun) {
                keys.push((String::new(), id.clone()));
            }
            keys.push((noun, id));
            for key in keys {
                if *hosts.entry(key.clone()).or_insert(host) != host {
                    ambiguous.insert(key);
                }
            }
        }
        hosts.retain(|key, _| !ambiguous.contains(key));
        HostNames {
            hosts,
            accepts_bare_numbers: true,
        }
    }

    /// The host that a text starts with.
    pub fn find(&self, text: &str) -> Option<u32> {
        self.at_start(&tokenize(text, 0)).map(|(host, _)| host)
    }

    /// The host that the first tokens name, and how many they are.
    pub fn at_start(&self, tokens: &[Token<'_>]) -> Option<(u32, usize)> {
        let get = |noun: &str, id: &Token<'_>| {
            self.hosts
                .get(&(noun.to_lowercase(), id.text.to_lowercase()))
                .copied()
        };
        let first = tokens.first()?;

        // A noun and an id, as in "S1" and "peer 1".
        if let Some(next) = tokens.get(1)
            && next.is_attached()
            && !first.is_number
        {
            if let Some(host) = get(first.text, next) {
                return Some((host, 2));
            }
            let is_peer_noun = is_process_noun(first.text) && !OTHER_NOUNS.contains(first.text);
            if is_peer_noun && let Some(host) = get("", next) {
                return Some((host, 2));
            }
        }

        // An id alone, as in "anna" and "2". But "2 peers" is a count, and a small "a" before
        // another word is an article.
        let is_article = first.text == "a" && tokens.len() > 1;
        let is_count = first.is_number
            && tokens
                .get(1)
                .is_some_and(|next| BROADCAST_TARGETS.contains(next.text));
        let is_other_number = is_process_noun(first.text)
            && tokens
                .get(1)
                .is_some_and(|next| next.is_number && next.is_attached());
        if let Some(host) = get("", first)
            && !is_count
            && !is_other_number
            && !is_article
        {
            return Some((host, 1));
        }

        // A word before the name, as in "the leader S1" and "raft.ProcessID@2".
        let is_qualifier = first.is("the") || is_process_noun(first.text);
        let later = tokens
            .get(1..tokens.len().min(4))
            .filter(|rest| is_qualifier && !rest.is_empty() && !rest[0].is_number);
        self.at_start(later?)
            .map(|(host, length)| (host, length + 1))
    }
}
