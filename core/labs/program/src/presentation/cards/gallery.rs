//! The variables on the cards of the gallery's programs.
//!
//! They are not chosen with `@show_variables`, because any new line in a program changes the hashes
//! of its runs.

use crate::examples::example_with_title;
use lightcone_trace::cards::Card;

const ANY_ROLE: &str = "";

/// A program, a role and its variables. The first row that fits a process counts.
const VARIABLES: &[(&str, &str, &[&str])] = &[
    ("abd", ANY_ROLE, &["copy", "heard"]),
    ("bully", ANY_ROLE, &["coordinator"]),
    ("byzantine-generals", "commander", &[]),
    ("byzantine-generals", ANY_ROLE, &["orders"]),
    ("central-lock", "server", &["holder", "waiting"]),
    ("central-lock", ANY_ROLE, &[]),
    ("chain-replication", "client", &["head", "tail"]),
    ("chain-replication", "server", &["history", "acked"]),
    ("chain-replication", "master", &["removed"]),
    (
        "chandy-lamport",
        ANY_ROLE,
        &["balance", "channels", "missing"],
    ),
    ("chang-roberts", ANY_ROLE, &["leader", "next"]),
    ("chord", ANY_ROLE, &["predecessor"]),
    ("clock-sync", "server", &[]),
    ("clock-sync", ANY_ROLE, &["offset", "error"]),
    ("commit-wait", ANY_ROLE, &["highest", "versions"]),
    ("crdt", ANY_ROLE, &["counts", "pairs", "removed"]),
    ("dijkstra-scholten", ANY_ROLE, &["deficit", "parent"]),
    ("failure-detector", ANY_ROLE, &["suspects"]),
    ("flood-set", ANY_ROLE, &["known"]),
    ("gossip", ANY_ROLE, &["item"]),
    ("isis", ANY_ROLE, &["queue", "delivered", "highest"]),
    ("lamport-clocks", ANY_ROLE, &["clock", "events"]),
    ("maekawa", ANY_ROLE, &["locked_for", "queue"]),
    ("paxos", ANY_ROLE, &["promised", "accepted", "n"]),
    ("pbft", "client", &["results"]),
    ("pbft", ANY_ROLE, &["executed", "prepared", "log"]),
    ("primary-backup", "client", &["primary"]),
    ("primary-backup", "server", &["store", "view"]),
    ("primary-backup", "viewservice", &["view", "alive"]),
    ("quorums", "client", &["answers", "result"]),
    ("quorums", "replica", &["version"]),
    ("reliable-broadcast", ANY_ROLE, &["delivered", "outbox"]),
    (
        "ricart-agrawala",
        ANY_ROLE,
        &["number", "outstanding", "deferred"],
    ),
    ("rpc", "client", &["xid"]),
    ("rpc", "server", &["balance", "last"]),
    ("sequencer", ANY_ROLE, &["delivered", "held"]),
    ("three-phase-commit", ANY_ROLE, &["log"]),
    ("token-ring", ANY_ROLE, &["successor", "number"]),
    ("two-generals", ANY_ROLE, &["last message no.", "dawn"]),
    ("two-phase-commit", "coordinator", &["missing", "log"]),
    ("two-phase-commit", ANY_ROLE, &["log"]),
];

/// The items of a list that a row shows.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    All,
    First,
    AfterFirst,
    Last,
}

/// The variable behind a row. A few rows spell out its name, or name a place in a list.
pub(crate) fn source_of(label: &str) -> (&str, Part) {
    match label {
        "holder" => ("queue", Part::First),
        "waiting" => ("queue", Part::AfterFirst),
        "history" => ("hist", Part::All),
        "head" => ("chain", Part::First),
        "tail" => ("chain", Part::Last),
        "last message no." => ("received", Part::Last),
        _ => (label, Part::All),
    }
}

/// A program's id and the variables of a role, if the program is from the gallery or is a copy that
/// has them all.
pub(crate) fn variables(
    source: &str,
    role: &str,
) -> Option<(&'static str, &'static [&'static str])> {
    let id = example_with_title(source)?.id;
    let mut rows = VARIABLES.iter().filter(|(program, ..)| *program == id);
    let is_used = |label: &&str| {
        let (name, _) = source_of(label);
        source.contains(&format!("self.{name}")) || source.contains(&format!("disk[\"{name}\"]"))
    };
    if !rows.clone().all(|(.., names)| names.iter().all(is_used)) {
        return None;
    }
    let (.., names) = rows.find(|(_, listed, _)| [role, ANY_ROLE].contains(listed))?;
    Some((id, names))
}

/// The variables that show the idea of a program from the gallery, which is not in its clients.
/// `None` if the program has been changed, since its author then knows best what matters.
pub fn main_variables(source: &str) -> Option<Vec<&'static str>> {
    let example = example_with_title(source).filter(|example| example.source == source)?;
    let rows = VARIABLES
        .iter()
        .filter(|(program, role, _)| *program == example.id && *role != "client");
    let names = rows
        .flat_map(|(.., labels)| *labels)
        .map(|label| source_of(label).0);
    Some(Vec::from_iter(names)).filter(|names| !names.is_empty())
}

/// Whether a value only stands for "none yet".
pub(super) fn is_unset(example: &str, variable: &str, value: &str) -> bool {
    (example, variable, value) == ("commit-wait", "highest", "-1")
}

/// Leaves out the part of an item, such as `P3: 330`, that would only distract.
pub(super) fn item_text(example: &str, variable: &str, entry: &str) -> String {
    match ((example, variable), entry.split_once(": ")) {
        (("quorums", "answers") | ("failure-detector", "suspects"), Some((process, _))) => {
            process.into()
        }
        // A request is a number, the length of a name for sorting, and that name.
        (("maekawa", "queue"), None)
            if let [_, _, name] = Vec::from_iter(entry.split(", "))[..] =>
        {
            name.trim_matches([')', ']', '\'']).into()
        }
        (("byzantine-generals", "orders"), Some((_, order))) => order.into(),
        (("chandy-lamport", "channels"), Some((process, payments))) if payments != "[]" => {
            // Each payment is an id and an amount.
            let amounts = payments
                .split(')')
                .filter_map(|payment| Some(payment.rsplit_once(", ")?.1));
            format!("from {process}: {}", Vec::from_iter(amounts).join("+"))
        }
        _ => entry.into(),
    }
}

/// PBFT has only one view, so its primary is a constant, which no state or variable shows.
pub(super) fn mark_primary(card: &mut Card, source: &str, name: &str) {
    if source.contains(&format!("\nPRIMARY = \"{name}\"")) && !card.state.is_empty() {
        card.is_leader = true;
        card.state.insert(0, format!("primary, {}", card.state[0]));
    }
}
