//! Compares the command line with the last release. A release may add anything. A changed run, or a
//! removed JSON key, name or option, must be in the changelog and listed here.
//!
//! The listed differences are allowed but not required, so that the record can be renewed.

use crate::common::{lightcone, shared_data, stdout};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Runs whose released result was wrong, each with the rules that it now violates as well. Their
/// exit status and keys must still be the same.
const CORRECTED: [(&str, &[&str]); 10] = [
    // In MSI, a cache supplied a clean line.
    ("mesi/start-contents", &[]),
    ("mesi/without-upgrade", &[]),
    // A message became visible with fewer than `min_replicas` copies.
    ("queue/min-replicas", &[]),
    // Traffic postponed the leader's deadlines.
    ("raft-lock/load", &[]),
    // No rule judged the replies.
    ("raft-lock/broken-vote", &["reply-linearizable"]),
    ("raft-lock/broken-figure-8", &["reply-linearizable"]),
    ("raft-lock/broken-restriction", &["reply-linearizable"]),
    ("raft-lock/broken-joint", &["reply-linearizable"]),
    (
        "raft-lock/broken-overlap",
        &["change-committed", "reply-linearizable"],
    ),
    ("raft-lock/two-changes", &["change-committed"]),
];

/// Fields of a process in `state` that only repeated another.
const REMOVED_FIELDS: [&str; 5] = ["stands", "asks", "does", "then", "has seen"];

const REMOVED_OPTIONS: [&str; 1] = ["--most-faults"];

/// The tables of `labs --json`, and the key that names each row.
const TABLES: [(&str, &str); 5] = [
    ("setup", "name"),
    ("operations", "op"),
    ("rules", "rule"),
    ("switches", "switch"),
    ("scenarios", "id"),
];

fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_default()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The paths of all keys, such as `.replies[].data`.
fn key_paths(value: &Value, path: &str) -> BTreeSet<String> {
    let Some(object) = value.as_object() else {
        return items(value)
            .flat_map(|item| key_paths(item, &format!("{path}[]")))
            .collect();
    };
    let with_inner = |(key, inner)| {
        let path = format!("{path}.{key}");
        key_paths(inner, &path).into_iter().chain([path])
    };
    object.iter().flat_map(with_inner).collect()
}

fn is_removed(name: &str) -> bool {
    match name.split('.').collect::<Vec<_>>()[..] {
        ["", "state", _process, field] => REMOVED_FIELDS.contains(&field),
        _ => REMOVED_OPTIONS.contains(&name),
    }
}

fn spec_names(lab: &Value) -> BTreeSet<String> {
    let of_table =
        |(table, key)| items(&lab[table]).map(move |row| format!("{table} {}", text(&row[key])));
    TABLES.into_iter().flat_map(of_table).collect()
}

/// The result (null unless it is a run) and the names that this build has for an entry of the
/// record.
fn observe(entry: &str, labs: &Value) -> (Value, BTreeSet<String>) {
    match entry.split_once([' ', '/']) {
        Some(("lab", id)) => (
            Value::Null,
            items(labs)
                .find(|lab| lab["id"] == id)
                .map(spec_names)
                .unwrap_or_default(),
        ),
        Some(("run", scenario)) => {
            let output = lightcone(&["run", scenario, "--json"]);
            let run = parse(&stdout(&output));
            let mut rules: Vec<&str> = items(&run["violations"])
                .map(|violation| text(&violation["rule"]))
                .collect();
            rules.sort_unstable();
            (
                json!([
                    output.status.code(),
                    run["events"],
                    run["trace_hash"],
                    rules
                ]),
                key_paths(&run, ""),
            )
        }
        // The Gallery's runs may be corrected, so only their names are recorded.
        Some(("program", name)) => {
            let path = format!("{}/../programs/{name}.py", env!("CARGO_MANIFEST_DIR"));
            (
                Value::Null,
                spec_names(&parse(&stdout(&lightcone(&["labs", &path, "--json"])))[0]),
            )
        }
        Some(("help", command)) => {
            let help = stdout(&lightcone(&["help", command]));
            let words = help.split(|c: char| !c.is_ascii_lowercase() && c != '-');
            (
                Value::Null,
                words
                    .filter(|word| word.starts_with("--"))
                    .map(String::from)
                    .collect(),
            )
        }
        _ => panic!("the record has an unknown kind of entry: {entry}"),
    }
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn everything_released_still_works() {
    let record = parse(&std::fs::read_to_string(shared_data("released.json")).expect("the record"));
    let record = record
        .as_object()
        .filter(|record| !record.is_empty())
        .expect("the record has entries");
    let labs = parse(&stdout(&lightcone(&["labs", "--json"])));
    let mut differences = Vec::new();
    for (entry, released) in record {
        if !cfg!(feature = "python") && (entry == "lab program" || entry.starts_with("program/")) {
            continue;
        }
        let ((result, present), expected) = (observe(entry, &labs), &released["result"]);
        let correction = CORRECTED
            .iter()
            .find(|(scenario, _)| entry.strip_prefix("run ") == Some(scenario));
        let is_corrected = correction.is_some_and(|(_, added_rules)| {
            let mut rules: Vec<&str> = items(&expected[3]).map(text).collect();
            rules.extend(*added_rules);
            rules.sort_unstable();
            result[0] == expected[0] && items(&result[3]).map(text).eq(rules)
        });
        if result != *expected && !is_corrected {
            differences.push(format!("{entry}: {expected} is now {result}"));
        }
        let missing: Vec<&str> = items(&released["has"])
            .map(text)
            .filter(|name| !present.contains(*name) && !is_removed(name))
            .collect();
        if !missing.is_empty() {
            differences.push(format!("{entry}: no longer has {}", missing.join(", ")));
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}
