//! The former wording of key moments. Existing links name a moment by part of its text, and must
//! keep working.

use super::FORMER_NAMES;
use lightcone_spec::migrations::former_wording;

/// A named time in a built-in scenario, such as a part of a figure in a paper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The scenario's id.
    scenario: &'static str,
    pub at_us: u64,
    /// A label such as `(a)`.
    pub name: &'static str,
    /// One-sentence caption.
    pub says: &'static str,
    /// The caption that older links quote.
    former_says: &'static str,
}

/// The chapters that the Raft lab had before its scenarios got steps.
static RAFT_CHAPTERS: [Chapter; 6] = [
    Chapter {
        scenario: "figure-8",
        at_us: 65_000,
        name: "(a)",
        says: "S1 is the leader of term 1. Only two of the five servers, S1 and S2, have its \
               entry.",
        former_says: "S1 leads in term 1, and its entry is on S1 and S2 alone: two of five.",
    },
    Chapter {
        scenario: "figure-8",
        at_us: 130_000,
        name: "(b)",
        says: "S1 is down. S5 wins term 2 with votes from S3 and S4, and appends a different \
               entry at the same index.",
        former_says: "S1 is down. S5 has won term 2 with the votes of S3 and S4, and has an entry of its own \
                      at the same index.",
    },
    Chapter {
        scenario: "figure-8",
        at_us: 260_000,
        name: "(c)",
        says: "S5 is down. S1 wins term 3 and replicates its entry from term 1 to S3. A majority \
               now has the entry, but it is still not committed.",
        former_says: "S5 is down. S1 leads again, in term 3, and brings its entry of term 1 to S3: now it is \
                      on a majority, and still not committed.",
    },
    Chapter {
        scenario: "figure-8",
        at_us: 385_000,
        name: "(d)",
        says: "S1 is down. S5 wins term 4 because its entry from term 2 makes its log more \
               up-to-date. It overwrites the entry that a majority had.",
        former_says: "S1 is down. S5 wins term 4, since its entry of term 2 is newer than theirs, and \
                      overwrites the entry that was on a majority.",
    },
    Chapter {
        scenario: "figure-8-e",
        at_us: 260_000,
        name: "(c)",
        says: "S1 is the leader of term 3. It replicates its entry from term 1 to a majority, and \
               one from term 3 to S2.",
        former_says: "S1 leads in term 3 and brings its entry of term 1 to a majority, and one of term 3 to S2.",
    },
    Chapter {
        scenario: "figure-8-e",
        at_us: 285_000,
        name: "(e)",
        says: "A majority now has the entry from term 3 as well, which commits both. S5 can no \
               longer win: its last entry is from an older term.",
        former_says: "The entry of its own term is on a majority too. That commits both, and S5 cannot win any \
                      more: its last term is older.",
    },
];

/// The former chapters of a lab's run, which may be a built-in scenario. They replace the run's key
/// moments, which links count and name.
pub fn chapters(lab: &str, builtin: Option<&str>) -> impl Iterator<Item = &'static Chapter> {
    RAFT_CHAPTERS
        .iter()
        .filter(move |chapter| lab == "raft-lock" && builtin == Some(chapter.scenario))
}

/// The former text of a moment in a lab's run, which may be a built-in scenario.
pub fn former_text(lab: &str, builtin: Option<&str>, text: &str) -> String {
    let caption = chapters(lab, builtin)
        .find(|chapter| text.starts_with(chapter.name))
        .map(|chapter| format!("{} {}", chapter.name, chapter.former_says));
    let events = || {
        text.split("; ")
            .map(|event| former_wording(FORMER_NAMES, lab, event))
            .collect::<Vec<_>>()
            .join("; ")
    };
    caption.unwrap_or_else(events)
}

/// The kinds of message whose first arrival is a key moment in a lab.
pub fn notable_messages(lab: &str) -> &'static [&'static str] {
    match lab {
        "causal-kv" => &["replication"],
        "mesi" => &["snoop"],
        "queue" => &["copy", "mark"],
        "raft-lock" => &["vote"],
        "total-order" => &["acknowledgement"],
        "zk-lock" => &["vote", "broadcast"],
        _ => &[],
    }
}
