//! Formats judgements as text.

use super::operation::{Call, History, Mark, Operation};
use super::verdict::{Consistency, Judgement, Verdict};

/// The verdict on the first line. A failure adds the longest valid prefix and the operation that cannot follow it.
pub fn report(history: &History, judgement: &Judgement) -> String {
    let is = judgement.consistency.verdict();
    match judgement.verdict {
        Verdict::Yes if judgement.consistency == Consistency::TotalQueue => {
            format!("{is}\n{}\n", sentence(history, judgement))
        }
        Verdict::Yes => format!("{is}\n"),
        Verdict::Unknown => "unknown\n".into(),
        Verdict::No => format!("not {is}\n{}", broken(history, judgement)),
    }
}

/// A short label for charts, without the process.
pub fn named(operation: &Operation) -> String {
    operation.to_string()
}

/// A summary of one or two sentences, to show beside the chart of the operations.
pub fn sentence(history: &History, judgement: &Judgement) -> String {
    let by = |operation: &Operation| format!("“{}” by {}", named(operation), operation.process);
    match (judgement.verdict, judgement.consistency) {
        (Verdict::Unknown, _) => {
            "The result is unknown: the search reached its limit before it could try every possible order.".into()
        }
        (Verdict::Yes, Consistency::Linearizable) => {
            "Every reply is correct if the operations take effect in the numbered order, each between its call and \
             its return."
                .into()
        }
        (Verdict::Yes, Consistency::Sequential) => {
            "The numbered order explains every reply and preserves the order of each client's operations.".into()
        }
        (Verdict::Yes, Consistency::Causal) => "No client saw an effect without its causes.".into(),
        (Verdict::Yes, Consistency::TotalQueue) => {
            "There are no lost or unexpected values. Use the queue model to check linearizability as well.".into()
        }
        (Verdict::No, consistency) => {
            let Some(broken) = judgement.breaks.first().map(|n| &history.operations[*n]) else {
                return "No order explains every reply. The search for the longest valid prefix reached its limit."
                    .into();
            };
            let found = judgement.instead.join(", or ");
            match consistency {
                Consistency::Linearizable => {
                    let before = |n: &&usize| {
                        history.operations[**n].returned.is_some_and(|mark| mark.place < broken.invoked.place)
                    };
                    let against = judgement.against.iter().find(before).map(|n| &history.operations[*n]);
                    let why =
                        against.map(|o| format!(", since {} finished before it began", by(o))).unwrap_or_default();
                    format!(
                        "{} cannot be placed in any order. Given the other replies, it should have seen {found}{why}.",
                        by(broken)
                    )
                }
                Consistency::Sequential => {
                    format!(
                        "No order explains every reply: after the longest valid prefix, {} would have seen {found}.",
                        by(broken)
                    )
                }
                Consistency::Causal => format!("{found}."),
                Consistency::TotalQueue => format!("The value of {} is {}.", by(broken), anomaly(broken)),
            }
        }
    }
}

/// How an operation breaks the rules of a total queue.
fn anomaly(operation: &Operation) -> &'static str {
    if matches!(operation.call, Call::Enqueue(_)) { "lost" } else { "unexpected" }
}

fn broken(history: &History, judgement: &Judgement) -> String {
    if judgement.consistency == Consistency::TotalQueue {
        let operations = judgement.breaks.iter().map(|n| &history.operations[*n]);
        return operations.map(|operation| format!("{}: {}\n", anomaly(operation), in_words(operation))).collect();
    }
    let about = match (&judgement.part, &judgement.process) {
        (Some(key), _) => format!(" for {key}"),
        (_, Some(process)) => format!(" as seen by {process}"),
        _ => String::new(),
    };
    if judgement.breaks.is_empty() {
        return format!("the longest valid prefix{about} is unknown: the search reached its limit\n");
    }
    let total = judgement.operations.len();
    let noun = if total == 1 { "operation" } else { "operations" };
    let mut out = format!(
        "longest {} prefix{about}: {} of {total} {noun}, in this order\n",
        judgement.consistency.verdict(),
        judgement.order.len(),
    );
    for (place, n) in judgement.order.iter().enumerate() {
        out += &format!("  {}. {}\n", place + 1, in_words(&history.operations[*n]));
    }
    for n in &judgement.breaks {
        out += &format!("cannot be placed: {}\n", in_words(&history.operations[*n]));
    }
    if let Some(first) = judgement.breaks.first() {
        out += &why(history, judgement, &history.operations[*first]);
    }
    out
}

/// Describes an operation with its process, call and return.
pub fn in_words(operation: &Operation) -> String {
    let when = match operation.returned {
        Some(returned) if returned.line == operation.invoked.line => at(operation.invoked, ""),
        Some(returned) => format!("{}, {}", at(operation.invoked, "called "), at(returned, "returned ")),
        None => format!("{}, never returned", at(operation.invoked, "called ")),
    };
    format!("{operation}, by {} ({when})", operation.process)
}

fn at(mark: Mark, what: &str) -> String {
    match mark.at_us {
        Some(us) => format!("{what}on line {} at {} ms", mark.line, lightcone_base::json::millis_text(us)),
        None => format!("{what}on line {}", mark.line),
    }
}

fn why(history: &History, judgement: &Judgement, operation: &Operation) -> String {
    let found = if judgement.instead.is_empty() { "something else".into() } else { judgement.instead.join(", or ") };
    match judgement.consistency {
        Consistency::Linearizable => {
            let others = |n: &&usize| {
                let other = &history.operations[**n];
                let ended = other.returned.is_some_and(|mark| mark.place < operation.invoked.place);
                !ended && !std::ptr::eq(other, operation)
            };
            let concurrent = judgement.order.iter().filter(others).count();
            let beside = match concurrent {
                0 => "it overlaps no operation in the prefix".into(),
                1 => "it overlaps one operation in the prefix".into(),
                n => format!("it overlaps {n} operations in the prefix"),
            };
            format!("why: {beside}, and in any possible position it would have seen: {found}\n")
        }
        Consistency::Sequential => {
            format!("why: none of these can come next; the first would have seen: {found}\n")
        }
        Consistency::Causal | Consistency::TotalQueue => format!("why: {found}\n"),
    }
}
