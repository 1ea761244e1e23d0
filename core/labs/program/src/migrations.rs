//! Every released text of the gallery's programs.
//!
//! Answers and search states contain their program, so a hash would do for them. But a guide only
//! names its program, and may depend on any of its variables and events.
//!
//! Even a new comment needs a new edition, because line numbers are part of a run's hash. So
//! `editions.archive` has only the changes that lead from each edition back to the one before.
//!
//! After you edit a released program, append a line such as `==== edition paxos@4` and the output
//! of `diff -n EDITED RELEASED` to the archive, and raise its number in [`REPLACED_COUNTS`]. Until
//! the next release, replace that output after each further edit. A test prints the new edition's
//! line for `tests/editions.txt`. Replace a line there only if its edition was never released.

use crate::{LAB, python};
use lightcone_base::json::quote;
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_spec::ExampleProgram;
use lightcone_split::split_point;
use std::fmt;
use std::sync::OnceLock;

/// How many editions of each program have been replaced. The archive could tell, but the page
/// downloads it only when it needs a text.
static REPLACED_COUNTS: &[(&str, usize)] = &[
    ("abd", 5),
    ("bully", 5),
    ("byzantine-generals", 5),
    ("central-lock", 5),
    ("chain-replication", 5),
    ("chandy-lamport", 5),
    ("chang-roberts", 4),
    ("chord", 5),
    ("clock-sync", 4),
    ("commit-wait", 5),
    ("crdt", 5),
    ("dijkstra-scholten", 4),
    ("failure-detector", 5),
    ("first", 1),
    ("flood-set", 3),
    ("gossip", 6),
    ("isis", 5),
    ("lamport-clocks", 4),
    ("maekawa", 6),
    ("paxos", 5),
    ("pbft", 4),
    ("primary-backup", 4),
    ("quorums", 4),
    ("reliable-broadcast", 4),
    ("ricart-agrawala", 5),
    ("rpc", 4),
    ("sequencer", 5),
    ("three-phase-commit", 5),
    ("token-ring", 6),
    ("two-generals", 4),
    ("two-phase-commit", 5),
];

#[split_point("tools")]
fn archived_source(edition: Edition) -> &'static str {
    static ENTRIES: OnceLock<Vec<(&str, &str, OnceLock<String>)>> = OnceLock::new();
    let entries = ENTRIES.get_or_init(|| {
        include_str!("../editions.archive")
            .split("==== edition ")
            .filter_map(|entry| entry.split_once('\n'))
            .map(|(name, diff)| (name, diff, OnceLock::new()))
            .collect()
    });
    let wanted = format!("{}@{}", edition.id, edition.number);
    let (_, diff, source) = entries
        .iter()
        .find(|(name, ..)| *name == wanted)
        .expect("a replaced edition is in the archive");
    let next = Edition {
        number: edition.number + 1,
        ..edition
    };
    source.get_or_init(|| apply_diff(next.source(), diff).expect("the archive is well formed"))
}

/// In the output of `diff -n`, `d7 2` deletes two lines from line 7 on, and `a7 2` adds the two
/// lines that follow it after line 7.
fn apply_diff(text: &str, diff: &str) -> Option<String> {
    let mut lines = text.split_inclusive('\n');
    let mut diff = diff.split_inclusive('\n');
    let mut result = String::new();
    let mut read_count = 0;
    while let Some(command) = diff.next() {
        let (line, count) = command[1..].trim_end().split_once(' ')?;
        let line: usize = line.parse().ok()?;
        let count: usize = count.parse().ok()?;
        if command.starts_with('a') {
            result.extend(lines.by_ref().take(line - read_count));
            result.extend(diff.by_ref().take(count));
            read_count = line;
        } else {
            result.extend(lines.by_ref().take(line - 1 - read_count));
            lines.nth(count - 1);
            read_count = line - 1 + count;
        }
    }
    result.extend(lines);
    Some(result)
}

fn replaced_count(id: &str) -> usize {
    let row = REPLACED_COUNTS.iter().find(|(program, _)| *program == id);
    row.map_or(0, |(_, count)| *count)
}

/// One text of a gallery program. It is displayed as its lab's id, such as `program/paxos@1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Edition {
    id: &'static str,
    /// Counted from 1 for each program.
    number: usize,
}

impl Edition {
    pub(crate) fn all() -> impl Iterator<Item = Edition> {
        let latest = python().examples.iter().map(|example| Edition {
            id: example.id,
            number: replaced_count(example.id) + 1,
        });
        let replaced = REPLACED_COUNTS
            .iter()
            .flat_map(|&(id, count)| (1..=count).map(move |number| Edition { id, number }));
        latest.chain(replaced)
    }

    pub(crate) fn source(self) -> &'static str {
        if self.number > replaced_count(self.id) {
            self.example().source
        } else {
            archived_source(self)
        }
    }

    /// The gallery's current version of this program.
    pub fn example(self) -> &'static ExampleProgram {
        python()
            .examples
            .iter()
            .find(|example| example.id == self.id)
            .expect("a released program stays in the gallery")
    }

    /// The edition with an id such as `program/paxos@1`.
    pub fn find(id: &str) -> Option<Edition> {
        Edition::all().find(|edition| edition.to_string() == id)
    }

    /// The edition that a scenario runs, unless it is under tests.
    pub fn of(scenario: &Scenario) -> Option<Edition> {
        Edition::of_lab(scenario.lab)
    }

    /// The edition with exactly this text. This runs nothing.
    pub fn with_source(source: &str) -> Option<Edition> {
        Edition::all().find(|edition| edition.source() == source)
    }

    pub(crate) fn of_lab(lab: &dyn Lab) -> Option<Edition> {
        let program = lab
            .spec()
            .program
            .filter(|program| program.tests.is_none())?;
        Edition::with_source(program.source)
    }

    /// Another edition of the same program, by its exact text. This runs nothing.
    pub fn other_with_source(self, source: &str) -> Option<Edition> {
        Edition::all().find(|other| {
            other.id == self.id && other.number != self.number && other.source() == source
        })
    }

    /// The edition that this one replaced.
    pub fn previous(self) -> Option<Edition> {
        Edition::all().find(|other| other.id == self.id && other.number + 1 == self.number)
    }

    /// `None` without an interpreter.
    pub fn lab(self) -> Option<&'static dyn Lab> {
        (python().load)(self.source(), None).ok()
    }

    /// What a reference to `scenario` meant in this edition. `None` if the scenario must have spelt
    /// its program out.
    pub fn counterpart(self, scenario: &Scenario) -> Option<Scenario> {
        let json = match scenario.builtin() {
            Some(builtin) => self.lab()?.spec().scenario(builtin.id)?.json().into(),
            // A scenario without a program runs the first example.
            None if self.id == python().examples[0].id => scenario.to_json_line().replacen(
                &quote(Edition::of(scenario)?.source()),
                &quote(self.source()),
                1,
            ),
            None => return None,
        };
        Scenario::parse(&json, &[&LAB]).ok()
    }
}

impl fmt::Display for Edition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}@{}", LAB.spec().id, self.id, self.number)
    }
}
