//! The former wording of key moments. Existing links name a moment by part of its text, and must
//! keep working.

use crate::former_names::FORMER_NAMES;
use lightcone_spec::{Chapter, LegacyName};

/// The chapters that the Raft lab had before its scenarios got steps.
static RAFT_CHAPTERS: [Chapter; 6] = [
    Chapter {
        scenario: "figure-8",
        at_us: 65_000,
        name: "(a)",
        says: "S1 is the leader of term 1. Only two of the five servers, S1 and S2, have its \
               entry.",
    },
    Chapter {
        scenario: "figure-8",
        at_us: 130_000,
        name: "(b)",
        says: "S1 is down. S5 wins term 2 with votes from S3 and S4, and appends a different \
               entry at the same index.",
    },
    Chapter {
        scenario: "figure-8",
        at_us: 260_000,
        name: "(c)",
        says: "S5 is down. S1 wins term 3 and replicates its entry from term 1 to S3. A majority \
               now has the entry, but it is still not committed.",
    },
    Chapter {
        scenario: "figure-8",
        at_us: 385_000,
        name: "(d)",
        says: "S1 is down. S5 wins term 4 because its entry from term 2 makes its log more \
               up-to-date. It overwrites the entry that a majority had.",
    },
    Chapter {
        scenario: "figure-8-e",
        at_us: 260_000,
        name: "(c)",
        says: "S1 is the leader of term 3. It replicates its entry from term 1 to a majority, and \
               one from term 3 to S2.",
    },
    Chapter {
        scenario: "figure-8-e",
        at_us: 285_000,
        name: "(e)",
        says: "A majority now has the entry from term 3 as well, which commits both. S5 can no \
               longer win: its last entry is from an older term.",
    },
];

/// The former chapters of a lab's run, which may be a built-in scenario. They replace the run's key
/// moments, which links count and name.
pub fn legacy_chapters(lab: &str, builtin: Option<&str>) -> impl Iterator<Item = &'static Chapter> {
    RAFT_CHAPTERS
        .iter()
        .filter(move |chapter| lab == "raft-lock" && builtin == Some(chapter.scenario))
}

/// The former text of a moment in a lab's run, which may be a built-in scenario.
pub fn legacy_text(lab: &str, builtin: Option<&str>, text: &str) -> String {
    let caption = FORMER_NAMES.iter().find_map(|former| match former {
        LegacyName::Caption(id, name, caption) if builtin == Some(id) && text.starts_with(name) => {
            Some(format!("{name} {caption}"))
        }
        _ => None,
    });
    let events = || {
        text.split("; ")
            .map(|event| LegacyName::reword(FORMER_NAMES, lab, event))
            .collect::<Vec<_>>()
            .join("; ")
    };
    caption.unwrap_or_else(events)
}
