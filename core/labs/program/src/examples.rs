//! The programs that come with the lab.

use lightcone_base::format::capitalised;
use lightcone_spec::ExampleProgram;

macro_rules! examples {
    ($($topic:literal: $($id:literal),+;)+) => {
        &[$($(ExampleProgram { id: $id, topic: $topic, source: include_str!(concat!("../../../../programs/", $id, ".py")) }),+),+]
    };
}

/// In the order in which courses teach them.
pub const ALL: &[ExampleProgram] = examples! {
    "First steps": "first", "new";
    "Clocks": "lamport-clocks", "clock-sync";
    "Snapshots and termination": "chandy-lamport", "dijkstra-scholten";
    "Elections": "bully", "chang-roberts";
    "Mutual exclusion": "central-lock", "token-ring", "ricart-agrawala", "maekawa";
    "Lost messages and crashes": "rpc", "two-generals", "failure-detector";
    "Broadcast": "reliable-broadcast", "sequencer", "isis";
    "Transactions": "two-phase-commit", "three-phase-commit", "commit-wait";
    "Consensus": "flood-set", "paxos", "byzantine-generals", "pbft";
    "Replication": "primary-backup", "chain-replication", "quorums", "abd";
    "Decentralised systems": "gossip", "crdt", "chord";
};

const TITLE_CHARS_MAX: usize = 40;

/// Splits a summary such as "Bully: elects a leader." into the title and the rest.
pub(crate) fn split_title(summary: &str) -> Option<(&str, &str)> {
    summary
        .split_once(": ")
        .filter(|(title, _)| title.chars().count() <= TITLE_CHARS_MAX)
}

/// The smallest program that does something.
pub const STARTER_PROGRAM: &str = ALL[1].source;

/// A program's entry in the gallery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    pub title: String,
    pub says: String,
    /// The number of messages that it needs; may be empty.
    pub cost: String,
}

/// The docstring at the start of a program, and the rest.
pub(crate) fn split_docstring(source: &str) -> (&str, &str) {
    source
        .trim_start()
        .strip_prefix("\"\"\"")
        .and_then(|rest| rest.split_once("\"\"\""))
        .unwrap_or(("", source))
}

/// Reads a program's docstring without running the program.
pub fn summary(source: &str) -> Summary {
    let paragraphs = split_docstring(source).0.split("\n\n");
    let mut paragraphs =
        paragraphs.map(|text| text.split_whitespace().collect::<Vec<_>>().join(" "));
    let first = paragraphs.next().unwrap_or_default();
    let (title, description) = split_title(&first).unwrap_or(("Untitled", &first));

    Summary {
        title: title.into(),
        says: capitalised(description),
        cost: paragraphs
            .find(|text| text.starts_with("Messages:"))
            .unwrap_or_default(),
    }
}

/// The example with the same title as a program.
pub(crate) fn example_with_title(source: &str) -> Option<&'static ExampleProgram> {
    let title_of = |source| Some(split_title(split_docstring(source).0)?.0);
    let title = title_of(source)?;
    ALL.iter()
        .filter(|example| example.source != STARTER_PROGRAM)
        .find(|example| title_of(example.source) == Some(title))
}

/// The example that a program is a copy of, judging by its title.
pub fn original_of(source: &str) -> Option<&'static str> {
    example_with_title(source).map(|example| example.source)
}

/// What a search of the gallery looks through: the docstring, which also names the authors and
/// variants.
pub fn searchable_text(source: &str) -> &str {
    split_docstring(source).0
}

/// A name for a program's file.
pub fn file_name(source: &str) -> String {
    summary(source)
        .title
        .to_lowercase()
        .replace(|c: char| !c.is_alphanumeric(), "_")
        + ".py"
}
