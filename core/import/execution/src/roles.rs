//! Finds the lines in which a process states its own role.

use super::bands::prefix;
use crate::text::{
    BECOMING_STEMS, CAMPAIGN_STEMS, CHANGING_STEMS, FILLERS, HostNames, NEGATIONS, PEER_NOUNS,
    ROLES, STARTUP_STEMS, Token, WINNING_VERBS, Words, is_process_noun, tokenize,
};
use crate::{Execution, LogEvent};
use std::collections::BTreeSet;

const ROLE_KEYS: Words = Words("role state status new_role new_state");
/// Words that may stand between a verb and its role.
const ARTICLES: Words = Words("a an the new now be been");
const CHANGE_WORDS: Words = Words("role state status from back down up its my itself myself");
/// Words that a process uses about itself before the verb. Any other may be a name or a condition.
const OWN_WORDS: Words = Words(
    "i we it am m is was has have then so just successfully current term to as into info raft",
);
/// Words that may follow a role. Any other makes it part of a name, as in "leader election".
const ROLE_ENDINGS: Words = Words("state role mode term again because due since after as when");
/// Words that may end any role.
const STOP_WORDS: Words =
    Words("crashed crashes killed shutdown shutting restarted recovered becoming becomes became");
/// How many events of each host are searched for its id, and of the log for prefixes.
const SAMPLED_EVENTS: usize = 500;

pub(super) struct RoleReader {
    names: HostNames,
    /// For each host, the id that starts its sentences, such as etcd's `8e9e05c52164694d`.
    own_ids: Vec<Option<String>>,
    /// Whether nine prefixes in ten have a role. A rarer `[LEADER]` names the code that logs, which
    /// may still run on a follower.
    has_role_column: bool,
    /// For each host, the words of its first line, if that is about starting.
    banners: Vec<Option<String>>,
}

/// The tokens of the clause that leads up to a position.
fn clause<'t, 'a>(tokens: &'t [Token<'a>], end: usize) -> &'t [Token<'a>] {
    let starts_clause = |token: &Token<'_>| {
        [",", ";", "!", ". ", " - ", "—"]
            .iter()
            .any(|mark| token.gap.contains(mark))
    };
    &tokens[tokens[..=end].iter().rposition(starts_clause).unwrap_or(0)..end]
}

/// Whether an event that states no role hints at a change, as a leader's "stepping down" does.
/// After it, the role is unknown.
pub(super) fn may_end_role(event: &LogEvent, role: &str) -> bool {
    let hints = Words(match role {
        "leader" | "primary" => "stepping steps stepped resigns longer election following looking",
        "candidate" => "leader follower coordinator elected won heartbeat appendentries",
        _ => "won leading looking",
    });
    let is_hint = |word: &Token<'_>| hints.contains(word.text) || STOP_WORDS.contains(word.text);
    tokenize(&event.text, 0).iter().any(is_hint)
}

/// The words of a line about starting. Its numbers, such as a process id, may differ next time.
fn banner(event: &LogEvent) -> Option<String> {
    let tokens = tokenize(&event.text, 0);
    let is_about_start = tokens.iter().any(|word| STARTUP_STEMS.starts(word.text));
    let words = tokens.iter().filter(|word| !word.is_number);
    is_about_start.then(|| words.map(|word| word.text).collect())
}

/// The id that starts a text such as "8e9e05c52164694d became leader". A plain number is no id.
fn leading_id(text: &str) -> Option<&str> {
    let first = *tokenize(text, 0).first()?;
    let is_id = first.is_number && first.text.contains(char::is_alphabetic);
    is_id.then_some(first.text)
}

/// The id that starts a host's sentences, if there is exactly one.
fn only_leading_id(execution: &Execution, events: &[u32]) -> Option<String> {
    let sample = events.iter().take(SAMPLED_EVENTS);
    let ids =
        BTreeSet::from_iter(sample.filter_map(|n| leading_id(&execution.events[*n as usize].text)));
    (ids.len() == 1).then(|| String::from_iter(ids))
}

impl RoleReader {
    pub(super) fn new(execution: &Execution) -> RoleReader {
        let sample = execution.events.iter().take(SAMPLED_EVENTS);
        let prefixed_count = sample.clone().filter_map(role_in_prefix).count();
        let by_host = execution.by_host();
        RoleReader {
            has_role_column: 10 * prefixed_count >= 9 * sample.len(),
            banners: Vec::from_iter(
                by_host
                    .iter()
                    .map(|events| banner(&execution.events[*events.first()? as usize])),
            ),
            names: HostNames::new(&execution.hosts),
            own_ids: by_host
                .iter()
                .map(|events| only_leading_id(execution, events))
                .collect(),
        }
    }

    /// The role that an event gives its own process. "AppendEntries from leader 1" gives none.
    pub(super) fn stated_role<'a>(&self, event: &'a LogEvent) -> Option<&'a str> {
        if let Some(role) = self.role_in_text(&event.text, event.host) {
            return Some(role);
        }
        if self.has_role_column
            && let Some(role) = role_in_prefix(event)
        {
            return Some(role);
        }
        role_in_field(event)
    }

    /// The last role that a text such as "became leader" gives to `host`.
    fn role_in_text<'a>(&self, text: &'a str, host: u32) -> Option<&'a str> {
        let tokens = tokenize(text, 0);
        for at in (0..tokens.len()).rev() {
            let Some(role) = role_at(&tokens, at) else {
                continue;
            };
            // As in "elected leader S2", written by S1.
            let is_followed_by_other = tokens.get(at + 1).is_some_and(Token::is_attached)
                && self.names_other(&tokens[at + 1..], host);
            if !is_followed_by_other && self.is_about_self(clause(&tokens, at), host) {
                return Some(role);
            }
        }
        None
    }

    /// Whether an event says that its process starts again, and so has lost its role.
    pub(super) fn is_restart(&self, event: &LogEvent, role: &str) -> bool {
        let tokens = tokenize(&event.text, 0);
        let Some(verb) = tokens
            .iter()
            .position(|word| STARTUP_STEMS.starts(word.text))
        else {
            return false;
        };

        // A leader that repeats its first line has restarted. Other roles repeat a first line such
        // as "starting the timer" without a restart.
        if Words("leader primary").contains(role)
            && banner(event) == self.banners[event.host as usize]
        {
            return true;
        }

        // What starts must be the process, as in "starting up" and "starting server", and not a
        // timer or a peer.
        let rest = &tokens[verb + 1..];
        let has_no_other_object = rest.first().is_none_or(|next| {
            let is_own_name = PEER_NOUNS.contains(next.text) && !self.names_other(rest, event.host);
            Words("on up again after").contains(next.text) || is_own_name
        });
        let subject = clause(&tokens, verb);
        let names_role = subject.iter().any(|word| word.is(role));
        has_no_other_object && !names_role && self.is_about_self(subject, event.host)
    }

    /// Whether the host is the subject of a clause such as "counted 2 votes".
    fn is_own_action(&self, clause: &[Token<'_>], host: u32) -> bool {
        for (at, word) in clause.iter().enumerate() {
            // S2 is a possible subject in "S2 got a vote", but not in "got a vote from S2".
            let follows_preposition = at > 0 && Words("from to by").contains(clause[at - 1].text);
            let is_host_name = !word.is_number && self.names.at_start(&clause[at..]).is_some();
            let is_name = is_host_name || is_process_noun(word.text);
            let is_other = is_name && !follows_preposition && self.names_other(&clause[at..], host);
            if is_other || word.is("that") || NEGATIONS.contains(word.text) {
                return false;
            }
        }

        // The words before the first verb are the subject.
        let is_verb = |word: &Token<'_>| {
            Words("got won have").contains(word.text)
                || ["ed", "s"].iter().any(|ending| word.text.ends_with(ending))
        };
        let verb = clause.iter().position(is_verb);
        verb.is_some_and(|verb| self.is_about_self(&clause[..verb], host))
    }

    /// Whether the tokens start with the name or id of a process other than `host`.
    fn names_other(&self, tokens: &[Token<'_>], host: u32) -> bool {
        match self.names.at_start(tokens) {
            Some((named, _)) => named != host,
            None => {
                let word = tokens.iter().find(|token| !is_process_noun(token.text));
                word.is_some_and(|id| id.is_number && !self.is_own_id(id.text, host))
            }
        }
    }

    /// Whether `host`, and no other host, starts its sentences with `id`. Two hosts that use the
    /// same id talk about a third.
    fn is_own_id(&self, id: &str, host: u32) -> bool {
        let mut ids = (0..).zip(&self.own_ids);
        ids.all(|(other, own)| (own.as_deref() == Some(id)) == (other == host))
    }

    /// Whether a clause has only the host's name and the words that announce a role.
    fn is_about_self(&self, clause: &[Token<'_>], host: u32) -> bool {
        // In "counted 2 votes and became leader", both halves have the same subject.
        if let Some(and) = clause.iter().rposition(|word| word.is("and")) {
            return self.is_own_action(&clause[..and], host)
                && self.is_about_self(&clause[and + 1..], host);
        }

        let lists = [OWN_WORDS, ARTICLES, CHANGE_WORDS, ROLE_KEYS, WINNING_VERBS];
        let stems = [BECOMING_STEMS, CHANGING_STEMS, CAMPAIGN_STEMS];
        clause.iter().enumerate().all(|(at, word)| {
            // The 2 of "term 2" is not another process.
            let is_term = at > 0 && word.is_number && clause[at - 1].is("term");
            if is_term {
                return true;
            }
            let is_known = lists.iter().any(|list| list.contains(word.text))
                || stems.iter().any(|stems| stems.starts(word.text))
                || is_process_noun(word.text)
                || word.is_number
                || self.names.at_start(&clause[at..]).is_some();
            is_known && !self.names_other(&clause[at..], host)
        })
    }
}

/// The role in a prefix such as `[S1 LEADER]`.
fn role_in_prefix(event: &LogEvent) -> Option<&str> {
    let tokens = tokenize(prefix(event), 0);
    let at = tokens.iter().position(|word| ROLES.contains(word.text))?;
    if let Some(next) = tokens.get(at + 1) {
        // `leader=2` names the leader, and `Leader@358` is a place in the source code.
        let is_key = next.is_attached() && next.gap.contains(['=', ':', '@', '-']);
        if is_key || next.is("election") {
            return None;
        }
    }
    Some(tokens[at].text)
}

/// The role in a field such as `state=leader`.
fn role_in_field(event: &LogEvent) -> Option<&str> {
    let mut fields = event.fields.iter();
    let (_, role) = fields.find(|(key, value)| ROLE_KEYS.contains(key) && ROLES.contains(value))?;
    Some(role)
}

/// The role that the sentence's subject takes at a word, whoever that is.
fn role_at<'a>(tokens: &[Token<'a>], at: usize) -> Option<&'a str> {
    let word = tokens[at];
    if !ROLES.contains(word.text) && !word.is("election") {
        return None;
    }

    // "Election won" makes the subject the leader, but "election won by S2" does not.
    let next = tokens.get(at + 1);
    if word.is("election") && next.is_some_and(|next| next.is("won")) {
        let names_winner = tokens[at..].iter().any(|token| token.is("by"));
        return (!names_winner).then_some("leader");
    }
    if !next.is_none_or(may_follow_role) {
        return None;
    }

    // The link is the last word before the role, apart from articles: "became" in "became the
    // leader".
    let mut before = tokens[..at]
        .iter()
        .rev()
        .map(|token| token.text)
        .skip_while(|word| ARTICLES.contains(word));
    let link = before.next()?;

    // As in "won the election" and "starting an election".
    if word.is("election") {
        if WINNING_VERBS.contains(link) {
            return Some("leader");
        }
        return CAMPAIGN_STEMS.starts(link).then_some("candidate");
    }

    let follows_arrow = ["->", "=>", "→"]
        .iter()
        .any(|arrow| word.gap.contains(arrow));
    let is_taken = if follows_arrow {
        // As in "candidate -> leader" and "state -> leader".
        ROLES.contains(link) || ROLE_KEYS.contains(link)
    } else if Words("to as into").contains(link) {
        // As in "switching to leader". "Switching to the new leader" is what a follower does.
        let is_definite = link == "to" && Words("the new").contains(tokens[at - 1].text);
        !is_definite && before.any(|verb| CHANGING_STEMS.starts(verb))
    } else {
        // As in "I am the leader", "became leader" and "elected leader". But it is the voters who
        // say "elected a new leader" and "elected leader: anna".
        let has_article = !tokens[at - 1].is(link);
        let names_winner = next.is_some_and(|next| next.gap.contains(':'));
        let is_vote = link.eq_ignore_ascii_case("elected") && (has_article || names_winner);
        let is_becoming = BECOMING_STEMS.starts(link) && !is_vote;
        Words("is am m").contains(link) || is_becoming
    };
    is_taken.then_some(word.text)
}

/// Whether the word before `next` can be a role that the subject takes.
fn may_follow_role(next: &Token<'_>) -> bool {
    // As in "is leader: false" and "the leader is S2".
    if Words("false is").contains(next.text) {
        return false;
    }
    // As in "leader 1" and "leader again", but not in "leader election".
    if next.gap == " " {
        return next.is_number || FILLERS.contains(next.text) || ROLE_ENDINGS.contains(next.text);
    }
    // Not in "leader=2", "leader's log" or "leader-only".
    !["=", "'", "-"].contains(&next.gap)
}
