//! Every released text of the gallery's programs.
//!
//! Answers and search states contain their program, so a hash would do for them. But a guide only
//! names its program, and may depend on any of its variables and events.
//!
//! Before you edit a released program, append a line such as `==== edition paxos@3` and then the
//! program's exact text to `editions.archive`, and raise its number in [`REPLACED_COUNTS`].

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
    ("abd", 2),
    ("bully", 2),
    ("byzantine-generals", 2),
    ("central-lock", 2),
    ("chain-replication", 2),
    ("chandy-lamport", 2),
    ("chang-roberts", 2),
    ("chord", 1),
    ("clock-sync", 1),
    ("commit-wait", 1),
    ("crdt", 2),
    ("dijkstra-scholten", 2),
    ("failure-detector", 1),
    ("first", 1),
    ("flood-set", 1),
    ("gossip", 2),
    ("isis", 2),
    ("lamport-clocks", 2),
    ("maekawa", 2),
    ("paxos", 2),
    ("pbft", 1),
    ("primary-backup", 1),
    ("quorums", 1),
    ("reliable-broadcast", 2),
    ("ricart-agrawala", 2),
    ("rpc", 1),
    ("sequencer", 2),
    ("three-phase-commit", 2),
    ("token-ring", 2),
    ("two-generals", 1),
    ("two-phase-commit", 2),
];

#[split_point("tools")]
fn archived_source(edition: Edition) -> &'static str {
    static SOURCES: OnceLock<Vec<(&str, &str)>> = OnceLock::new();
    let sources = SOURCES.get_or_init(|| {
        let entries = include_str!("../editions.archive").split("==== edition ");
        entries
            .skip(1)
            .filter_map(|entry| entry.split_once('\n'))
            .collect()
    });
    let wanted = format!("{}@{}", edition.id, edition.number);
    let (_, source) = sources
        .iter()
        .find(|(name, _)| *name == wanted)
        .expect("a replaced edition is in the archive");
    source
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
        let program = scenario
            .lab
            .spec()
            .program
            .filter(|program| program.tests.is_none())?;
        Edition::all().find(|edition| edition.source() == program.source)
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
