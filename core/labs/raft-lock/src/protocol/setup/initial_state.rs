//! Initial terms, votes, logs and commit indices, for exercises such as Figures 7 and 8.
//!
//! States that would violate the rules before the run starts are rejected. An impossible election
//! only gets a warning, because exercises ask about such logs.

use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_base::sort::map_of;
use lightcone_protocol::InvalidValue;
use lightcone_spec::Values;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;

/// Maximum length of an initial log.
const LOG_ENTRIES_MAX: usize = 1_000;
const TERM_MAX: u64 = 1_000_000;

/// A server's initial state.
#[derive(Clone, Debug, Default)]
pub(crate) struct InitialState {
    pub(crate) term: u32,
    pub(crate) voted_for: Option<NodeId>,
    /// The term of each log entry.
    pub(crate) log: Vec<u32>,
    /// The commit index at the first boot. A crash resets it.
    pub(crate) commit: u32,
}

impl InitialState {
    fn last_term_and_index(&self) -> (u32, usize) {
        log_end(&self.log)
    }

    fn last_term(&self) -> u32 {
        self.log.last().copied().unwrap_or(0)
    }

    /// The entries of all terms before `term`.
    fn log_before(&self, term: u32) -> &[u32] {
        &self.log[..self.log.partition_point(|other| *other < term)]
    }
}

/// A log's last term and index. The greater of two is more up to date (§5.4.1).
fn log_end(log: &[u32]) -> (u32, usize) {
    (log.last().copied().unwrap_or(0), log.len())
}

/// Reads the settings `logs`, `terms`, `votes` and `commits` of the initial voters. Other servers
/// start empty.
pub(super) fn parse(given: Values<'_>, voters: usize) -> Result<Vec<InitialState>, InvalidValue> {
    let mut states = vec![InitialState::default(); voters];
    let error_in =
        |setting: &'static str| move |e: InputError| InvalidValue::from_input_error(setting, e);

    parse_per_server(&given.json("logs"), &mut states, parse_log).map_err(error_in("logs"))?;
    check_log_matching(&states).map_err(|message| ("logs", message))?;

    // A majority voted in the highest term of any log, so by default all servers start in that
    // term.
    let highest = states
        .iter()
        .flat_map(|state| &state.log)
        .copied()
        .max()
        .unwrap_or(0);
    states.iter_mut().for_each(|state| state.term = highest);
    let parse_term = |state: &mut InitialState, given: &JsonValue<'_>| {
        state.term = given.int(u64::from(state.last_term()), TERM_MAX)? as u32;
        Ok(())
    };
    parse_per_server(&given.json("terms"), &mut states, parse_term).map_err(error_in("terms"))?;

    let servers = states.len();
    let parse_vote = |state: &mut InitialState, given: &JsonValue<'_>| {
        let name = given.string()?;
        let Some(server) = (0..servers).find(|i| name == format!("S{}", i + 1)) else {
            return given.error(format!("there is no server {name}"));
        };
        state.voted_for = Some(server as NodeId);
        Ok(())
    };
    parse_per_server(&given.json("votes"), &mut states, parse_vote).map_err(error_in("votes"))?;
    check_one_leader_per_term(&states).map_err(|message| ("terms", message))?;

    let parse_commit = |state: &mut InitialState, given: &JsonValue<'_>| {
        state.commit = given.int(0, state.log.len() as u64)? as u32;
        Ok(())
    };
    parse_per_server(&given.json("commits"), &mut states, parse_commit)
        .map_err(error_in("commits"))?;
    check_commits(&states)?;

    states.resize(given.count("servers"), InitialState::default());
    Ok(states)
}

/// Calls `parse_value` for each value of a JSON object keyed by server name.
fn parse_per_server(
    payload: &Payload,
    states: &mut [InitialState],
    mut parse_value: impl FnMut(&mut InitialState, &JsonValue<'_>) -> Result<(), InputError>,
) -> Result<(), InputError> {
    let mut object = JsonValue::parse(payload.json())?.object()?;
    for (i, state) in states.iter_mut().enumerate() {
        if let Some(value) = object.take(&format!("S{}", i + 1)) {
            parse_value(state, &value)?;
        }
    }
    object.finish()
}

/// Parses a log given as the terms of its entries: `[1, 1, 4]`.
fn parse_log(state: &mut InitialState, value: &JsonValue<'_>) -> Result<(), InputError> {
    for term in value.list()? {
        let number = term.int(1, TERM_MAX)? as u32;
        if state.last_term() > number {
            return term.error("terms in a log must not decrease");
        }
        state.log.push(number);
    }
    if state.log.len() > LOG_ENTRIES_MAX {
        return value.error(format!("a log can have at most {LOG_ENTRIES_MAX} entries"));
    }
    Ok(())
}

/// Checks log matching (§5.3), and that each term starts at the same index in every log.
fn check_log_matching(states: &[InitialState]) -> Result<(), String> {
    for (i, one) in states.iter().enumerate() {
        for (j, two) in states.iter().enumerate().skip(i + 1) {
            let last_match = one
                .log
                .iter()
                .zip(&two.log)
                .rposition(|(x, y)| x == y)
                .map_or(0, |last| last + 1);
            let i = i + 1;
            let j = j + 1;
            if one.log[..last_match] != two.log[..last_match] {
                return Err(format!(
                    "S{i} and S{j} have the same term at index {last_match} but differ before it"
                ));
            }

            // A single leader wrote all entries of a term, at consecutive indices.
            let first_position =
                |log: &[u32], term: u32| log.iter().position(|other| *other == term);
            let misaligned = one.log.iter().find(|term| {
                first_position(&two.log, **term)
                    .is_some_and(|at| first_position(&one.log, **term) != Some(at))
            });
            if let Some(term) = misaligned {
                return Err(format!(
                    "term {term} must start at the same index in S{i} and S{j}"
                ));
            }
        }
    }
    Ok(())
}

/// Checks that no second leader can be elected in a term that already has entries (§5.2).
fn check_one_leader_per_term(states: &[InitialState]) -> Result<(), String> {
    for &term in states.iter().flat_map(|state| &state.log) {
        let votes_for = |candidate: NodeId| {
            let can_vote = |state: &&InitialState| {
                let is_available = state.voted_for.is_none_or(|vote| vote == candidate);
                state.term < term || (state.term == term && is_available)
            };
            states.iter().filter(can_vote).count()
        };
        let candidates = (0..).zip(states).filter(|(_, state)| state.term < term);
        let votes = candidates.map(|(node, _)| votes_for(node)).max();
        if let Some(votes) = votes.filter(|votes| *votes > states.len() / 2) {
            return Err(format!(
                "term {term} has entries, so it already had a leader, but {votes} servers could \
                 still elect another"
            ));
        }
    }
    Ok(())
}

/// Checks that a majority has each committed entry and that no server without it can be elected
/// (§5.4).
fn check_commits(states: &[InitialState]) -> Result<(), InvalidValue> {
    let majority = states.len() / 2 + 1;
    for (i, state) in states.iter().enumerate() {
        if state.commit == 0 {
            continue;
        }
        let server = i + 1;
        let commit = state.commit as usize;
        let has_entries =
            |other: &InitialState| other.log.get(..commit) == Some(&state.log[..commit]);
        let count = states.iter().filter(|other| has_entries(other)).count();
        let error = |what: String| InvalidValue {
            name: "commits",
            path: format!(".S{server}"),
            what,
        };
        if count < majority {
            return Err(error(format!(
                "entry {commit} cannot be committed: it is on only {count} of {} servers",
                states.len()
            )));
        }

        for (k, other) in states.iter().enumerate() {
            if has_entries(other) {
                continue;
            }
            let votes = states
                .iter()
                .filter(|voter| voter.last_term_and_index() <= other.last_term_and_index())
                .count();
            if votes >= majority {
                let k = k + 1;
                return Err(error(format!(
                    "entry {commit} cannot be committed: S{k} could be elected without it"
                )));
            }
        }
    }
    Ok(())
}

/// Describes the first term whose leader no majority can have voted for (§5.4.1).
pub(crate) fn impossible_election(states: &[InitialState]) -> Option<String> {
    // A term's first entry follows the log with which its leader was elected.
    let leader_logs: BTreeMap<u32, &[u32]> = map_of(states.iter().flat_map(|state| {
        let terms = state.log.iter();
        terms.map(|term| (*term, state.log_before(*term)))
    }));

    leader_logs.iter().find_map(|(&term, leader_log)| {
        let others = (1..)
            .zip(states)
            .filter(|(_, voter)| !may_have_voted(voter, term, leader_log, &leader_logs));
        let others: Vec<String> = others.map(|(number, _)| format!("S{number}")).collect();
        let (last, rest) = others.split_last()?;
        if 2 * others.len() < states.len() {
            return None;
        }

        let names = if rest.is_empty() {
            last.clone()
        } else {
            format!("{} and {last}", rest.join(", "))
        };
        let holder = states.iter().position(|state| state.log.contains(&term))? + 1;
        Some(format!(
            "in setup.logs, no majority could have elected a leader of term {term} with the log \
             that S{holder} has before entry {}, because {names} cannot have voted for it",
            leader_log.len() + 1
        ))
    })
}

/// Whether `voter` may have voted for the leader of `term`, whose log was `leader_log`.
fn may_have_voted(
    voter: &InitialState,
    term: u32,
    leader_log: &[u32],
    leader_logs: &BTreeMap<u32, &[u32]>,
) -> bool {
    if voter.term < term {
        return false;
    }
    let log = voter.log_before(term);
    if log_end(log) <= log_end(leader_log) {
        return true;
    }

    // A later leader may have sent the newer entries after the vote, as in Figure 8.
    (term + 1..=voter.term).any(|later| {
        leader_logs
            .get(&later)
            .is_none_or(|later_log| later_log.starts_with(log))
    })
}
