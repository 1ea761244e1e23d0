//! The reasons that Raft's sentences give, each with the facts that it needs.

use super::state::{Process, State, number, text};
use lightcone_core::scenario::Scenario;
use serde_json::Value;
use std::collections::BTreeSet;

/// A sentence in its run.
pub(super) struct Place<'a> {
    pub(super) sentence: &'a str,
    /// The words in the gaps of its pattern.
    pub(super) gaps: Vec<&'a str>,
    /// The trace up to the end of its record's handler, and the state before each line.
    pub(super) lines: &'a [Value],
    pub(super) states: &'a [State],
    pub(super) line: &'a Value,
    /// The message, request or timeout that the handler has got.
    pub(super) input: &'a Value,
    /// Before and after the handler.
    pub(super) before: &'a State,
    pub(super) after: &'a State,
    pub(super) scenario: &'a Scenario,
}

impl Place<'_> {
    fn number(&self, gap: usize) -> u64 {
        self.gaps[gap].parse().expect("the gap has a number")
    }

    fn is_name(&self, word: &str) -> bool {
        self.after.processes.contains_key(word)
    }

    /// The processes that a gap lists.
    fn names(&self, gap: usize) -> BTreeSet<&str> {
        let words = self.gaps[gap].split([' ', ',']);
        words.filter(|word| self.is_name(word)).collect()
    }

    /// The process with which the sentence starts.
    fn subject(&self) -> &str {
        self.sentence.split([' ', '\'']).next().unwrap()
    }

    /// The process of the sentence's record, before its handler.
    fn own(&self) -> &Process {
        self.before.of(&text(&self.line["node"]))
    }

    fn data(&self, key: &str) -> u64 {
        number(&self.input["data"][key])
    }

    fn is_broken(&self, switch: &str) -> bool {
        self.scenario.setup.broken.contains(&switch)
    }

    /// The lines so far, newest first, each with the state before it.
    fn past(&self) -> impl Iterator<Item = (&Value, &State)> {
        self.lines.iter().zip(self.states).rev()
    }

    /// The servers that have granted or refused the subject their votes in a term.
    fn voters(&self, term: u64, is_granted: bool) -> BTreeSet<&str> {
        let replies = self.after.of(self.subject()).replies.iter();
        let counted = replies.filter(|(_, own_term, grants)| {
            *grants == is_granted && (*own_term == term || (!grants && *own_term > term))
        });
        counted.map(|(voter, ..)| voter.as_str()).collect()
    }

    /// Whether each server that is listed before `phrase` was in such a state when it got a vote
    /// request from the subject.
    fn all_voters(&self, phrase: &str, fits: impl Fn(&Process, &Value) -> bool) -> bool {
        let (start, _) = self.sentence.split_once(phrase).unwrap();
        let words = start
            .rsplit([' ', ','])
            .skip_while(|word| !self.is_name(word));
        let mut listed = words.take_while(|word| ["and", ""].contains(word) || self.is_name(word));
        listed.all(|name| {
            !self.is_name(name)
                || self.past().any(|(line, state)| {
                    let is_request =
                        line["kind"] == "receive" && line["data"]["last_log_term"].is_u64();
                    is_request
                        && (text(&line["node"]), text(&line["peer"]))
                            == (name.into(), self.subject().into())
                        && fits(state.of(name), &line["data"])
                })
        })
    }

    /// Whether a message to or from the subject has been dropped for one of these reasons.
    fn has_lost_message(&self, reasons: [&str; 2]) -> bool {
        self.past().any(|(line, _)| {
            let data = &line["data"];
            let is_own = data["from"] == self.subject() || data["to"] == self.subject();
            line["kind"] == "drop"
                && is_own
                && reasons.iter().any(|reason| data["reason"] == *reason)
        })
    }

    /// Whether an end of the message that the record drops is running, and fits.
    fn is_missed_by(&self, fits: impl Fn(&str, &Process) -> bool) -> bool {
        ["from", "to"].iter().any(|end| {
            let name = text(&self.line["data"][end]);
            let process = self.after.of(&name);
            !process.is_down && !process.is_paused && fits(&name, process)
        })
    }

    /// The latest entry that has had this effect on the subject, with the state before any server
    /// applied it.
    fn entry_with(&self, result: &str) -> Option<(&Value, &State)> {
        let has_effect = |(line, _): &(&Value, &State)| {
            let mut effects = line["data"]["effects"].as_array().into_iter().flatten();
            effects
                .any(|effect| effect["client_id"] == self.subject() && effect["result"] == result)
        };
        let entries = self.past().filter(has_effect);
        let entries = entries.map(|(line, state)| (&line["data"], state));
        entries.max_by_key(|(data, _)| number(&data["index"]))
    }

    fn has_policy(&self, policy: &str) -> bool {
        self.scenario.to_json().contains(&format!("\"{policy}\""))
    }

    /// Whether the client in a gap has claimed the lock in another gap in this way. A server that
    /// applies an entry late explains it as of that entry.
    fn has_claimed(&self, client: usize, lock: usize, is_held: bool, mode: &str) -> bool {
        let key = (self.gaps[lock].into(), self.gaps[client].into());
        let states = self.past().map(|(_, state)| state).chain([self.after]);
        let mut claims = states.filter_map(|state| state.claims.get(&key));
        claims.any(|claim| (claim.is_held, claim.is_shared) == (is_held, mode == "shared"))
    }

    /// The index and the term of the entry that a pane speaks of.
    fn entry(&self) -> (u64, u64) {
        (self.number(0), self.number(1))
    }

    fn leader(&self) -> Option<&Process> {
        let leaders = self.after.servers().filter(|server| server.leads());
        leaders.max_by_key(|leader| leader.term)
    }

    /// Whether the latest leader has the entry that a pane speaks of.
    fn leader_has_entry(&self) -> Option<bool> {
        let (index, term) = self.entry();
        Some(self.leader()?.log.get(&index) == Some(&term))
    }
}

fn offered_log(request: &Value) -> (u64, u64) {
    (
        number(&request["last_log_term"]),
        number(&request["last_log_index"]),
    )
}

fn has_free_vote(at: &Place<'_>) -> bool {
    let voter = at.own();
    let has_voted = voter
        .vote
        .as_ref()
        .is_some_and(|vote| at.input["peer"] != **vote);
    voter.term < at.data("term") || !has_voted
}

/// Whether a configuration without the subject has been committed.
fn has_been_removed(at: &Place<'_>) -> bool {
    at.past().any(|(line, _)| {
        let voters = line["data"]["command"]["configuration"]["voters"].as_array();
        line["kind"] == "deliver"
            && voters.is_some_and(|all| all.iter().all(|one| one != at.subject()))
    })
}

fn has_timed_out_as_leader(at: &Place<'_>) -> bool {
    at.input["kind"] == "timeout" && at.own().leads() && !at.after.of(at.subject()).leads()
}

/// Whether an entry of this kind has ended the subject's session.
fn is_ended_by(at: &Place<'_>, operation: &str) -> bool {
    at.entry_with("expired")
        .is_some_and(|(entry, _)| entry["command"]["op"] == operation)
}

/// Whether the server that has rejected the client's request was the leader then.
fn was_rejected_by_leader(at: &Place<'_>) -> bool {
    let is_send = at.line["kind"] == "send";
    let send = number(if is_send {
        &at.line["id"]
    } else {
        &at.input["cause"]
    }) as usize;
    at.states[send].of(at.gaps[0]).leads()
}

/// A sentence with `{}` for what varies, and whether its reason holds.
type Reason = (&'static str, fn(&Place<'_>) -> bool);

pub(super) fn all_reasons() -> impl Iterator<Item = &'static Reason> {
    [VOTES, ELECTIONS, LOGS, PANES, MEMBERS, LOCKS, LOSSES]
        .into_iter()
        .flatten()
}

const VOTES: &[Reason] = &[
    ("has not voted for anyone else in this term", has_free_vote),
    ("'s log is at least as up-to-date, so", |at| {
        offered_log(&at.input["data"]) >= at.own().log_end()
    }),
    ("does not check whether", |at| {
        at.is_broken("no-election-restriction")
    }),
    ("{} is the leader, so it refuses", |at| {
        at.after.of(at.gaps[0]).leads()
    }),
    ("has already voted for itself in this term", |at| {
        let voter = at.after.of(at.subject());
        voter.vote.as_deref() == Some(at.subject()) || voter.own_vote_term == Some(voter.term)
    }),
    ("ignores the request, because its own log", |at| {
        at.is_broken("learners-never-vote")
    }),
    (
        "'s log ends at index {} (term {}), but {}'s ends at index {} (term {})",
        |at| {
            let own = (at.number(4), at.number(3));
            (at.number(1), at.number(0)) < own && at.own().log_end() == own
        },
    ),
    ("for term {}, but {} is already in term {}.", |at| {
        at.number(0) <= at.number(2) && at.own().term == at.number(2)
    }),
];

const ELECTIONS: &[Reason] = &[
    (" is elected in term {} because {} voted for it", |at| {
        at.after.of(at.subject()).leads() && at.names(1).is_subset(&at.voters(at.number(0), true))
    }),
    (" is elected in term {} because it needs no vote", |at| {
        at.after.of(at.subject()).leads() && at.voters(at.number(0), true).is_empty()
    }),
    (" term {} because it has only its own vote{}: ", |at| {
        at.voters(at.number(0), true) == at.names(1)
    }),
    (
        " term {} because it has only its own vote{}: no other reply",
        |at| at.voters(at.number(0), false).is_empty(),
    ),
    (
        " term {} because it has only its own vote{}: {} refused",
        |at| at.voters(at.number(0), false) == at.names(2),
    ),
    ("split the vote, so nobody wins term {}.", |at| {
        at.after
            .servers()
            .all(|server| !server.leads() || server.term != at.number(0))
    }),
    ("cannot win {} newer log", |at| {
        at.all_voters(" newer log", |voter, request| {
            voter.log_end() > offered_log(request)
        })
    }),
    ("cannot win {} later term", |at| {
        at.all_voters(" later term", |voter, request| {
            voter.term >= number(&request["term"])
        })
    }),
    ("cannot win {} already voted", |at| {
        at.all_voters(" already voted", |voter, _| voter.vote.is_some())
    }),
    ("cannot win {} still the leader", |at| {
        at.all_voters(" still the leader", |voter, _| voter.leads())
    }),
    ("cannot win {} recently heard", |at| {
        at.all_voters(" recently heard", |voter, _| voter.role == "follower")
    }),
    ("cannot win {} to vote", |at| {
        at.is_broken("learners-never-vote")
    }),
    ("cannot win {} out of reach", |at| {
        at.has_lost_message(["partition", "crashed"])
    }),
    ("cannot win {} lost to or from", |at| {
        at.has_lost_message(["loss", "act"])
    }),
    (
        "steps down because it has not heard from a majority",
        has_timed_out_as_leader,
    ),
    (
        "steps down, because it hears from no majority",
        has_timed_out_as_leader,
    ),
    (
        "steps down because it learns of term {}, which is newer than its term {}.",
        |at| (at.data("term"), at.own().term) == (at.number(0), at.number(1)),
    ),
    ("steps down, because it sees {}'s higher term {}.", |at| {
        at.input["peer"] == at.gaps[0]
            && at.data("term") == at.number(1)
            && at.own().term < at.number(1)
    }),
];

const LOGS: &[Reason] = &[
    ("{} refuses, because it is already in term {}.", |at| {
        at.data("term") < at.number(1) && at.own().term == at.number(1)
    }),
    ("The preceding entry matches, so", |at| {
        let term = at.own().log.get(&at.data("prev_log_index"));
        term.is_none_or(|term| *term == at.data("prev_log_term"))
            && at.data("prev_log_index") <= at.own().log_end().1
    }),
    ("the preceding entry is not checked", |at| {
        at.is_broken("no-log-check")
    }),
    ("An entry conflicts with the leader's, so", |at| {
        let mut entries = at.input["data"]["entries"].as_array().unwrap().iter();
        entries.any(|entry| {
            at.own()
                .log
                .get(&number(&entry[0]))
                .is_some_and(|term| *term != number(&entry[1]))
        })
    }),
    (", because its entry {} is from term {}.", |at| {
        at.own().log.get(&at.number(0)) == Some(&at.number(1))
    }),
    ("so {} retries from entry {}.", |at| {
        at.own().leads() && at.input["data"]["success"] == false
    }),
    (
        "A majority stores this no-op of the leader's own term",
        |at| {
            let server = at.after.of(&text(&at.line["node"]));
            server.term == number(&at.line["data"]["term"]) && (server.leads() || at.own().leads())
        },
    ),
    ("so {} installs its snapshot up to index {}.", |at| {
        at.own().commit < at.number(1)
    }),
    (
        "has already applied entry {}, so it ignores the snapshot",
        |at| at.own().commit >= at.number(0),
    ),
];

const PANES: &[Reason] = &[
    ("Entry {} of term {} is on {}. ", |at| {
        let (index, term) = at.entry();
        at.names(2)
            .iter()
            .all(|name| at.after.of(name).log.get(&index) == Some(&term))
    }),
    (
        "Entry {} of term {} is on {}. A commit needs answers from a majority",
        |at| {
            let is_own = at
                .leader()
                .is_some_and(|leader| leader.term == at.entry().1);
            at.leader_has_entry() == Some(true) && (is_own || at.is_broken("commit-previous-term"))
        },
    ),
    (
        "Entry {} of term {} is on {}. It is from an earlier term, so it commits only with an entry of term {}.",
        |at| {
            at.leader_has_entry() == Some(true)
                && at
                    .leader()
                    .is_some_and(|leader| leader.term == at.number(3))
                && at.entry().1 < at.number(3)
        },
    ),
    (
        "Entry {} of term {} is on {}. The leader {} does not have it",
        |at| at.leader_has_entry() == Some(false),
    ),
    (
        "Entry {} of term {} is on {}. Another entry {} is committed",
        |at| {
            let (index, term) = at.entry();
            at.after
                .servers()
                .any(|server| server.commit >= index && server.log.get(&index) != Some(&term))
        },
    ),
    (
        "Entry {} of term {} is on {}. An earlier entry of a later term is committed",
        |at| {
            at.after
                .servers()
                .any(|server| server.log.get(&server.commit) > Some(&at.entry().1))
        },
    ),
    (
        "Entry {} of term {} is on {}. No running server knows",
        |at| {
            at.after
                .servers()
                .all(|server| server.commit < at.entry().0)
        },
    ),
    (", so this one will be overwritten", |at| {
        at.scenario.setup.broken.is_empty()
    }),
];

const MEMBERS: &[Reason] = &[
    ("because it is no longer a voter", has_been_removed),
    (
        "learns that it is not a voter in the committed configuration",
        |at| has_been_removed(at) || at.is_broken("retire-before-commit"),
    ),
    ("The old voters can no longer decide alone", |at| {
        at.line["data"]["command"]["configuration"]["old_voters"][0].is_string()
    }),
    (", because its leadership ends", |at| {
        !at.after.of(at.subject()).leads()
    }),
    (", because it is not the leader", |at| {
        !at.after.of(at.subject()).leads()
    }),
    (", because the transfer has timed out", |at| {
        at.input["kind"] == "timeout" && at.own().leads()
    }),
    ("request is rejected because {} is not the leader", |at| {
        !was_rejected_by_leader(at)
    }),
    (
        "request is rejected because {} is handing over",
        was_rejected_by_leader,
    ),
];

const LOCKS: &[Reason] = &[
    (" waits for \"{}\" because {} holds it in {} mode", |at| {
        at.has_claimed(1, 0, true, at.gaps[2])
    }),
    (
        " waits for \"{}\" because {} is ahead in the queue and wants it in {} mode",
        |at| at.has_claimed(1, 0, false, at.gaps[2]),
    ),
    ("is aborted because it has waited too long", |at| {
        at.entry_with("aborted")
            .is_some_and(|(entry, _)| entry["command"]["op"] == "withdraw")
    }),
    ("is aborted because it blocks an older transaction", |at| {
        at.has_policy("wound-wait")
    }),
    (
        "is aborted because it would have to wait for an older",
        |at| at.has_policy("wait-die"),
    ),
    ("is aborted because {} wait for each other", |at| {
        // The client whose request closes the cycle does not wait yet.
        at.entry_with("aborted").is_some_and(|(entry, state)| {
            let waits = |name: &str| {
                state
                    .claims
                    .iter()
                    .any(|((_, client), claim)| client == name && !claim.is_held)
            };
            at.names(0)
                .iter()
                .all(|name| waits(name) || entry["command"]["client_id"] == *name)
        })
    }),
    ("whether or not it is in the cycle", |at| {
        at.is_broken("victim-outside-cycle")
    }),
    ("\" because its lease has expired", |at| {
        is_ended_by(at, "expire")
    }),
    ("\" because it has opened a new session", |at| {
        is_ended_by(at, "register")
    }),
    (", because its lease has expired", |at| {
        at.input["kind"] == "timeout"
    }),
    ("'s session has ended, so it {} \"", |at| {
        ["expire", "register"]
            .map(Value::from)
            .contains(&at.line["data"]["command"]["op"])
    }),
    ("The grant is for the old session, so {} never", |at| {
        at.past()
            .any(|(line, _)| line["kind"] == "crash" && line["node"] == at.gaps[0])
    }),
    (" does not hold the lock, so nothing is released", |at| {
        let command = &at.line["data"]["command"];
        command["op"] == "release" && at.line["data"]["effects"][0].is_null()
    }),
    (
        "request is rejected because {} does not hold that lock",
        |at| {
            at.past().any(|(line, _)| {
                let data = &line["data"];
                data["command"]["op"] == "release"
                    && data["command"]["client_id"] == at.gaps[0]
                    && data["effects"][0].is_null()
            })
        },
    ),
];

const LOSSES: &[Reason] = &[
    ("A leader tries again", |at| {
        at.is_missed_by(|_, process| process.leads())
    }),
    ("The candidate has to do without", |at| {
        at.is_missed_by(|_, process| process.role.ends_with("candidate"))
    }),
    ("A client that gets no answer asks again", |at| {
        at.is_missed_by(|name, _| name.starts_with("client"))
    }),
];
