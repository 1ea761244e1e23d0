//! Compares the checker with a brute-force search over all orders, on small random histories.

use super::check_history_text;
use crate::common::{TestRng, scaled_cases};
use lightcone_consistency::{Call, Operation, Value};
use lightcone_core::consistency::{
    Consistency, History, Model, SearchLimits, Verdict, check_history, parse_history,
};
use std::collections::{BTreeMap, BTreeSet};

/// A random history of keys or of one register, in EDN: operations overlap, fail, or never return.
fn random_history(rng: &mut TestRng, model: Model, unique: bool) -> String {
    random_history_with(rng, model, unique, (3, 6), &["x", "y"])
}

/// Like `random`, with the given keys and range for the number of operations.
fn random_history_with(
    rng: &mut TestRng,
    model: Model,
    unique: bool,
    count: (u64, u64),
    keys: &[&str],
) -> String {
    let processes = rng.range(2, 3);
    let mut free: Vec<u64> = (0..processes).collect();
    let mut open: Vec<(u64, String, String)> = Vec::new();
    let mut text = String::new();
    let mut left = rng.range(count.0, count.1);
    let mut written = 0;
    let mut next = processes;
    let mut values = vec![1];
    while left > 0 || !open.is_empty() {
        if left > 0 && !free.is_empty() && (open.is_empty() || rng.percent(55)) {
            left -= 1;
            let process = free.remove(rng.range(0, free.len() as u64 - 1) as usize);
            let key = if model == Model::Kv {
                format!(", :key \"{}\"", rng.choose(keys))
            } else {
                String::new()
            };
            written += 1;
            let value = if unique { written } else { rng.range(1, 2) };
            let (f, argument) = match rng.range(0, 9) {
                0..=3 => {
                    values.push(value);
                    ("write", value.to_string())
                }
                4 if model == Model::CasRegister => {
                    ("cas", format!("[{} {value}]", rng.range(1, 2)))
                }
                _ => ("read", "nil".to_string()),
            };
            text += &format!(
                "{{:process {process}, :type :invoke, :f :{f}{key}, :value {argument}}}\n"
            );
            open.push((process, format!(":f :{f}{key}"), argument));
            continue;
        }
        let (process, what, argument) = open.remove(rng.range(0, open.len() as u64 - 1) as usize);
        let kind = rng.choose(&["ok", "ok", "ok", "ok", "ok", "ok", "fail", "info"]);
        let answer = match rng.range(0, 9) {
            _ if !what.contains(":read") => argument,
            0 | 1 => "nil".into(),
            2 => "7".into(),
            _ => rng.choose(&values).to_string(),
        };
        text += &format!("{{:process {process}, :type :{kind}, {what}, :value {answer}}}\n");
        if kind == "info" {
            free.push(next);
            next += 1;
        } else {
            free.push(process);
        }
    }
    text
}

/// A random history of appends, puts and gets on one string. Some reads return an impossible value.
fn random_append_history(rng: &mut TestRng) -> String {
    let processes = rng.range(2, 4) as usize;
    let mut text = String::new();
    let mut current = String::new();
    let mut left = rng.range(4, 7);
    // Each process's pending operation, its value, and whether it has taken effect.
    let mut open: Vec<Option<(&str, String, bool)>> = vec![None; processes];
    let format_value = |operation: &str, value: &str| match (operation, value) {
        ("put", "7") => value.to_string(),
        _ => format!("\"{value}\""),
    };
    while left > 0 || open.iter().any(Option::is_some) {
        let process = rng.range(0, processes as u64 - 1) as usize;
        match &mut open[process] {
            None if left > 0 => {
                let operation = rng.choose(&["append", "append", "get", "get", "put"]);
                // Sometimes put a number, which cannot be appended to.
                let number = operation == "put" && rng.percent(15);
                let value = if number {
                    "7".into()
                } else {
                    char::from(b'a' + left as u8).to_string()
                };
                let argument = if operation == "get" {
                    "nil".into()
                } else {
                    format_value(operation, &value)
                };
                text += &format!(
                    "{{:process {process}, :type :invoke, :f :{operation}, :key \"x\", :value {argument}}}\n"
                );
                open[process] = Some((operation, value, false));
                left -= 1;
            }
            None => {}
            Some((operation, value, done @ false)) => {
                *done = true;
                match *operation {
                    "append" => current += value,
                    "put" => current.clone_from(value),
                    _ => value.clone_from(&current),
                }
                if *operation == "get" && rng.percent(20) {
                    *value = value.chars().rev().skip(rng.range(0, 1) as usize).collect();
                }
            }
            Some((operation, value, true)) => {
                let value = format_value(operation, value);
                text += &format!(
                    "{{:process {process}, :type :ok, :f :{operation}, :key \"x\", :value {value}}}\n"
                );
                open[process] = None;
            }
        }
    }
    text
}

type Store = BTreeMap<Option<String>, Value>;

/// The sequential specification: applies an operation and returns whether its result is legal.
fn apply(store: &mut Store, operation: &Operation) -> bool {
    let key = operation.key.as_deref().map(String::from);
    let current = store.get(&key).cloned().unwrap_or(Value::Nil);
    match &operation.call {
        Call::Read(value) => {
            *value == current || current == Value::Nil && *value == Value::Text("".into())
        }
        Call::Write(value) => {
            store.insert(key, value.clone());
            true
        }
        Call::Append(text) => {
            let before = match &current {
                Value::Nil => "",
                Value::Text(before) => before,
                Value::Plain(_) => return false,
            };
            store.insert(key, Value::Text(format!("{before}{text}").into()));
            true
        }
        Call::Cas(from, to) if current == *from => {
            store.insert(key, to.clone());
            true
        }
        _ => false,
    }
}

/// Whether some legal order of the operations respects `before`.
fn has_legal_order(
    operations: &[&Operation],
    before: &dyn Fn(&Operation, &Operation) -> bool,
    done: &mut Vec<usize>,
    store: &Store,
) -> bool {
    let missing = (0..operations.len())
        .filter(|n| !done.contains(n))
        .collect::<Vec<_>>();
    if missing.iter().all(|n| operations[*n].returned.is_none()) {
        return true;
    }
    for &n in &missing {
        let late = missing
            .iter()
            .any(|m| *m != n && before(operations[*m], operations[n]));
        let mut after = store.clone();
        if late || !apply(&mut after, operations[n]) {
            continue;
        }
        done.push(n);
        if has_legal_order(operations, before, done, &after) {
            return true;
        }
        done.pop();
    }
    false
}

fn ends_before(a: &Operation, b: &Operation) -> bool {
    a.returned.is_some_and(|mark| mark.place < b.invoked.place)
}

fn is_consistent_by_brute_force(history: &History, consistency: Consistency) -> bool {
    let all: Vec<&Operation> = history.operations.iter().collect();
    let order: &dyn Fn(&Operation, &Operation) -> bool = match consistency {
        Consistency::Linearizable => &ends_before,
        _ => &|a, b| a.process == b.process && ends_before(a, b),
    };
    has_legal_order(&all, order, &mut Vec::new(), &Store::new())
}

/// Checks causal memory by its definition, trying every assignment of reads to writes. Each process
/// needs an order of all writes and its own reads that respects causality and in which each read
/// sees its assigned write.
fn is_causal_by_brute_force(operations: &[Operation]) -> bool {
    let reads: Vec<usize> = (0..operations.len())
        .filter(|n| operations[*n].call.only_reads())
        .collect();
    let mut choices: Vec<Vec<Option<usize>>> = Vec::new();
    for &read in &reads {
        let Call::Read(value) = &operations[read].call else {
            unreachable!()
        };
        let fits = |n: &usize| {
            operations[*n].key == operations[read].key
                && operations[*n].call == Call::Write(value.clone())
        };
        let mut writes: Vec<Option<usize>> = (0..operations.len()).filter(fits).map(Some).collect();
        if *value == Value::Nil {
            writes.push(None);
        }
        choices.push(writes);
    }
    cartesian_product(&choices).iter().any(|assignment| {
        let reads_from: BTreeMap<usize, Option<usize>> = reads
            .iter()
            .copied()
            .zip(assignment.iter().copied())
            .collect();
        let n = operations.len();
        let mut before = vec![vec![false; n]; n];
        for a in 0..n {
            for b in 0..n {
                let own = operations[a].process == operations[b].process
                    && ends_before(&operations[a], &operations[b]);
                before[a][b] = own || reads_from.get(&b) == Some(&Some(a));
            }
        }
        for k in 0..n {
            for a in 0..n {
                for b in 0..n {
                    before[a][b] |= before[a][k] && before[k][b];
                }
            }
        }
        let processes: BTreeSet<&str> = operations.iter().map(|o| &*o.process).collect();
        (0..n).all(|a| !before[a][a])
            && processes.iter().all(|process| {
                let visible: Vec<usize> = (0..n)
                    .filter(|i| {
                        !operations[*i].call.only_reads() || *operations[*i].process == **process
                    })
                    .collect();
                has_valid_serialization(operations, &visible, &before, &reads_from, &mut Vec::new())
            })
    })
}

fn cartesian_product(choices: &[Vec<Option<usize>>]) -> Vec<Vec<Option<usize>>> {
    let Some((first, rest)) = choices.split_first() else {
        return vec![Vec::new()];
    };
    let rest = cartesian_product(rest);
    first
        .iter()
        .flat_map(|one| rest.iter().map(|more| [&[*one], more.as_slice()].concat()))
        .collect()
}

fn has_valid_serialization(
    operations: &[Operation],
    visible: &[usize],
    before: &[Vec<bool>],
    reads_from: &BTreeMap<usize, Option<usize>>,
    done: &mut Vec<usize>,
) -> bool {
    if done.len() == visible.len() {
        return true;
    }
    for &n in visible
        .iter()
        .filter(|n| !done.contains(n))
        .collect::<Vec<_>>()
    {
        if visible.iter().any(|m| !done.contains(m) && before[*m][n]) {
            continue;
        }
        let last = done.iter().rev().find(|m| {
            operations[**m].key == operations[n].key && !operations[**m].call.only_reads()
        });
        if reads_from
            .get(&n)
            .is_some_and(|write| *write != last.copied())
        {
            continue;
        }
        done.push(n);
        if has_valid_serialization(operations, visible, before, reads_from, done) {
            return true;
        }
        done.pop();
    }
    false
}

#[test]
fn verdicts_agree_with_a_search_over_all_orders() {
    let mut answers: BTreeMap<(&str, bool), u64> = BTreeMap::new();
    for seed in 0..scaled_cases(3_000) {
        let mut rng = TestRng::new(seed ^ 0x11ea);
        let model = rng.choose(&[Model::Register, Model::CasRegister, Model::Kv]);
        let uses_appends = model == Model::Kv && rng.percent(50);
        let text = if uses_appends {
            random_append_history(&mut rng)
        } else {
            random_history(&mut rng, model, seed % 2 == 0)
        };
        let history = parse_history(&text, model).expect("a history");
        for consistency in [Consistency::Linearizable, Consistency::Sequential] {
            let expected = is_consistent_by_brute_force(&history, consistency);
            *answers.entry((consistency.name(), expected)).or_default() += 1;
            let found = check_history_text(&text, model, consistency);
            assert_eq!(
                found == Verdict::Yes,
                expected,
                "{consistency:?} seed {seed}:\n{text}"
            );
        }
    }
    println!("{answers:?}");
    assert!(
        answers.len() == 4 && answers.values().all(|n| *n > 0),
        "both answers come up: {answers:?}"
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn causal_verdicts_agree_with_a_search_over_all_orders() {
    let mut answers = BTreeMap::new();
    let mut causal_only_count = 0;
    for seed in 0..scaled_cases(3_000).max(3_000) {
        // Histories that are causal but not sequential are rare, so a short test continues until it
        // has seen one.
        if seed >= scaled_cases(3_000) && causal_only_count > 0 {
            break;
        }
        let mut rng = TestRng::new(seed ^ 0xca5a1);
        let keys: &[&str] = if seed % 2 == 0 { &["x"] } else { &["x", "y"] };
        let text = random_history_with(&mut rng, Model::Kv, seed % 3 > 0, (4, 8), keys);
        let history = parse_history(&text, Model::Kv).expect("a history");
        let expected = is_causal_by_brute_force(&history.operations);
        let found = check_history_text(&text, Model::Kv, Consistency::Causal);
        assert_eq!(found == Verdict::Yes, expected, "seed {seed}:\n{text}");
        *answers.entry(expected).or_insert(0) += 1;
        let sequential = check_history_text(&text, Model::Kv, Consistency::Sequential);
        assert!(
            expected || sequential != Verdict::Yes,
            "what is sequential is causal; seed {seed}:\n{text}"
        );
        causal_only_count += u64::from(expected && sequential == Verdict::No);
    }
    println!("causal: {answers:?}, causal and not sequential: {causal_only_count}");
    assert!(
        answers.len() == 2 && causal_only_count > 0,
        "{causal_only_count}"
    );
}

#[test]
fn a_prefix_is_linearizable_and_one_operation_more_is_not() {
    for seed in 0..scaled_cases(1_500) {
        let mut rng = TestRng::new(seed ^ 0x9ef1);
        let model = rng.choose(&[Model::CasRegister, Model::Kv]);
        let text = if model == Model::Kv {
            random_append_history(&mut rng)
        } else {
            random_history(&mut rng, model, false)
        };
        let history = parse_history(&text, model).expect("a history");
        let limits = SearchLimits::default();
        let result = check_history(&history, model, Consistency::Linearizable, limits)
            .expect("it can be judged");
        let mut store = Store::new();
        let placed = result
            .order
            .iter()
            .all(|n| apply(&mut store, &history.operations[*n]));
        assert!(
            placed,
            "the order that is shown is one that is possible; seed {seed}:\n{text}"
        );
        for (at, n) in result.order.iter().enumerate() {
            let late = result.order[at..]
                .iter()
                .any(|m| ends_before(&history.operations[*m], &history.operations[*n]));
            assert!(!late, "it keeps real time; seed {seed}:\n{text}");
        }
        let Some(unplaceable) = result.breaks.first() else {
            continue;
        };
        // The history is valid until this operation returns; from then on, brute force finds no
        // order either.
        let end = history.operations[*unplaceable]
            .returned
            .expect("it has returned")
            .place;
        let prefix = |upto: usize| {
            let mut part = history.clone();
            for operation in &mut part.operations {
                operation.returned = operation.returned.filter(|mark| mark.place < upto);
            }
            part.operations.retain(|o| {
                o.invoked.place < upto && (o.returned.is_some() || !o.call.only_reads())
            });
            part
        };
        assert!(
            is_consistent_by_brute_force(&prefix(end), Consistency::Linearizable),
            "seed {seed}:\n{text}"
        );
        assert!(
            !is_consistent_by_brute_force(&prefix(end + 1), Consistency::Linearizable),
            "seed {seed}:\n{text}"
        );
    }
}

#[test]
fn a_read_is_never_blamed_for_a_value_that_it_could_have_seen() {
    let mut blamed_count = 0;
    for seed in 0..scaled_cases(3_000) {
        let text = random_history(&mut TestRng::new(seed ^ 0xb1a), Model::Kv, true);
        let history = parse_history(&text, Model::Kv).expect("a history");
        for consistency in [Consistency::Linearizable, Consistency::Sequential] {
            let result = check_history(&history, Model::Kv, consistency, SearchLimits::default());
            let result = result.expect("a check");
            let stuck = result.breaks.first().map(|&n| &history.operations[n].call);
            if let Some(Call::Read(value)) = stuck {
                assert!(!result.instead.contains(&value.to_string()), "{text}");
                blamed_count += 1;
            }
        }
    }
    assert!(blamed_count > 0);
}
