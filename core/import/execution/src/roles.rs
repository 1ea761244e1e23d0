//! Finds the lines in which a process states its own role.

use super::bands::prefix;
use crate::text::{
    BECOMING_STEMS, CAMPAIGN_STEMS, CHANGING_STEMS, FILLERS, HostNames, NEGATIONS, QUANTITIES,
    ROLES, Token, WINNING_VERBS, Words, is_process_noun, tokenize,
};
use crate::{Execution, LogEvent};
use std::collections::BTreeMap;

const ROLE_KEYS: Words = Words("role state status new_role new_state");
/// Words that may stand between a verb and its role.
const ARTICLES: Words = Words("a an the new now be been");
const CHANGE_WORDS: Words = Words("role state status from back down up its my itself myself");
const FINITE_VERBS: Words = Words("became becomes won wins has was");
const OWN_SUBJECTS: Words =
    Words("i we it and then now just has have successfully state role info");
const OTHER_SUBJECTS: Words = Words("another other someone who which that remote");
/// Words that may follow a role. Any other makes it part of a name, as in "leader election".
const ROLE_ENDINGS: Words = Words("state role mode term again because due since after as when");
/// How many events of each host are searched for its id.
const SAMPLED_EVENTS: usize = 500;

pub(super) struct RoleReader {
    names: HostNames,
    /// For each host, the id that starts most of its sentences, such as etcd's `8e9e05c52164694d`.
    own_ids: Vec<Option<String>>,
}

/// The tokens of the clause that leads up to a position.
fn clause<'t, 'a>(tokens: &'t [Token<'a>], end: usize) -> &'t [Token<'a>] {
    let start = tokens[..=end]
        .iter()
        .rposition(|token| token.gap.contains([',', ';', '!']) || token.gap.contains(". "));
    &tokens[start.unwrap_or(0)..end]
}

/// The id in "7c1d90aa …" and "Node 7 …".
fn leading_id<'a>(tokens: &[Token<'a>]) -> Option<&'a str> {
    tokens
        .iter()
        .take(3)
        .find(|token| !is_process_noun(token.text))
        .filter(|token| token.is_number)
        .map(|token| token.text)
}

impl RoleReader {
    pub(super) fn new(execution: &Execution) -> RoleReader {
        let usual_id = |events: Vec<u32>| {
            let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
            for &n in events.iter().take(SAMPLED_EVENTS) {
                let tokens = tokenize(&execution.events[n as usize].text, 0);
                if let Some(id) = leading_id(&tokens) {
                    *counts.entry(id).or_default() += 1;
                }
            }
            let total: usize = counts.values().sum();
            counts
                .into_iter()
                .find(|(_, count)| 2 * count > total)
                .map(|(id, _)| id)
        };
        let ids = Vec::from_iter(execution.by_host().into_iter().map(usual_id));
        let mut users: BTreeMap<&str, usize> = BTreeMap::new();
        for id in ids.iter().flatten() {
            *users.entry(id).or_default() += 1;
        }
        // If only one process starts its sentences with an id, or two with the same, they talk
        // about another.
        let is_own = |id: &&str| users.len() > 1 && users[id] == 1;
        let own_ids = ids
            .iter()
            .map(|id| id.filter(is_own).map(String::from))
            .collect();
        RoleReader {
            names: HostNames::new(&execution.hosts),
            own_ids,
        }
    }

    /// The role that an event gives its own process. "AppendEntries from leader 1" gives none.
    pub(super) fn stated_role<'a>(&self, event: &'a LogEvent) -> Option<&'a str> {
        let tokens = tokenize(&event.text, 0);
        let stated = |at: usize| {
            let role = role_at(&tokens, at)?;
            let is_followed_by_other = tokens.get(at + 1).is_some_and(Token::is_attached)
                && self.names_other(&tokens[at + 1..], event.host);
            (!is_followed_by_other && self.is_about_self(clause(&tokens, at), event.host))
                .then_some(role)
        };
        let in_text = (0..tokens.len()).rev().find_map(stated);
        in_text
            .or_else(|| self.role_in_prefix(event))
            .or_else(|| role_in_field(event, &tokens))
    }

    fn role_in_prefix<'a>(&self, event: &'a LogEvent) -> Option<&'a str> {
        let tokens = tokenize(prefix(event), 0);
        let is_own_role = |at: usize| {
            let rest = &tokens[at + 1..];
            let Some(next) = rest.first() else {
                return true;
            };
            let named = self.names.at_start(rest).map(|(host, _)| host);
            // `leader=2` names the leader, and `Leader@358` is a place in the source code.
            let is_key = next.is_attached()
                && next.gap.contains(['=', ':', '@', '-'])
                && named != Some(event.host);
            !is_key && !next.is("election")
        };
        let at =
            (0..tokens.len()).find(|&at| ROLES.contains(tokens[at].text) && is_own_role(at))?;
        Some(tokens[at].text)
    }

    /// Whether the tokens start with the name or id of a process other than `host`.
    fn names_other(&self, tokens: &[Token<'_>], host: u32) -> bool {
        match self.names.at_start(tokens) {
            Some((named, _)) => named != host,
            None => leading_id(tokens)
                .is_some_and(|id| Some(id) != self.own_ids[host as usize].as_deref()),
        }
    }

    fn is_about_self(&self, clause: &[Token<'_>], host: u32) -> bool {
        (0..clause.len()).all(|at| {
            // In "got a vote from S2 in term 3 and becomes leader", neither number is the subject.
            let governor = clause[..at]
                .iter()
                .rev()
                .find(|token| !is_process_noun(token.text) && !token.is_number);
            let is_object = governor.is_some_and(|word| {
                QUANTITIES.contains(word.text) && !Words("info debug of").contains(word.text)
            });
            let next = clause.get(at + 1);
            let is_count = next.is_some_and(|next| next.is("votes"));
            let word = clause[at].text;
            let is_denied =
                NEGATIONS.contains(word) && word != "T" || OTHER_SUBJECTS.contains(word);
            // As in "anna became leader".
            let is_subject =
                next.is_some_and(|verb| verb.gap == " " && FINITE_VERBS.contains(verb.text));
            let is_stranger = is_subject
                && !clause[at].is_number
                && !OWN_SUBJECTS.contains(word)
                && !is_process_noun(word)
                && self.names.at_start(&clause[at..]).is_none();
            !is_denied
                && !is_stranger
                && (is_object || is_count || !self.names_other(&clause[at..], host))
        })
    }
}

fn role_in_field<'a>(event: &'a LogEvent, tokens: &[Token<'_>]) -> Option<&'a str> {
    let is_transition = tokens.iter().any(|token| ROLE_KEYS.contains(token.text));
    let is_key = |name: &str| ROLE_KEYS.contains(name) || is_transition && name == "to";
    let (_, role) = event
        .fields
        .iter()
        .find(|(name, value)| is_key(name) && ROLES.contains(value))?;
    Some(role)
}

/// The role that the sentence's subject takes at a word, whoever that is.
fn role_at<'a>(tokens: &[Token<'a>], at: usize) -> Option<&'a str> {
    let word = tokens[at];
    if !ROLES.contains(word.text) && !word.is("election") {
        return None;
    }
    let next = tokens.get(at + 1);
    let is_whole = next.is_none_or(|next| match next.gap {
        _ if Words("false is").contains(next.text) => false,
        " " => next.is_number || FILLERS.contains(next.text) || ROLE_ENDINGS.contains(next.text),
        gap => !["=", "'", "-"].contains(&gap),
    });
    let mut before = tokens[..at]
        .iter()
        .rev()
        .map(|token| token.text)
        .skip_while(|word| ARTICLES.contains(word));
    let link = before.next().filter(|_| is_whole)?;
    if word.is("election") {
        return WINNING_VERBS
            .contains(link)
            .then_some("leader")
            .or(CAMPAIGN_STEMS.starts(link).then_some("candidate"));
    }
    let follows_arrow = ["->", "=>", "→"]
        .iter()
        .any(|arrow| word.gap.contains(arrow));
    let is_taken = if follows_arrow {
        ROLES.contains(link) || ROLE_KEYS.contains(link)
    } else if Words("is am m").contains(link) {
        before.next().is_none_or(|subject| {
            subject.eq_ignore_ascii_case("i")
                || ROLE_KEYS.contains(subject)
                || subject.contains(|c: char| c.is_ascii_digit())
        })
    } else if Words("to as into").contains(link) {
        // "Switching to the new leader" is what a follower does.
        let is_definite = link == "to" && Words("the new").contains(tokens[at - 1].text);
        let verb = before.find(|word| !CHANGE_WORDS.contains(word) && !ROLES.contains(word));
        !is_definite && verb.is_some_and(|verb| CHANGING_STEMS.starts(verb))
    } else {
        // The voters say "elected a new leader" and "elected leader: anna".
        let has_article = !tokens[at - 1].is(link);
        let names_winner = next.is_some_and(|next| next.gap.contains(':'));
        let is_vote = link.eq_ignore_ascii_case("elected") && (has_article || names_winner);
        BECOMING_STEMS.starts(link) && !is_vote
    };
    is_taken.then_some(word.text)
}
