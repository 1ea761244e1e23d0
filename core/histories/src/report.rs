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
    let text = operation.to_string();
    if operation.key.is_some() { text.replacen(" of ", " ", 1) } else { text.trim().to_string() }
}

/// A summary of one or two sentences, to show beside the chart of the operations.
pub fn sentence(history: &History, judgement: &Judgement) -> String {
    let by = |operation: &Operation| format!("“{}” by {}", named(operation), operation.process);
    match (judgement.verdict, judgement.consistency) {
        (Verdict::Unknown, _) => {
            "So many orders are possible that the search reached its limit: nobody knows whether one of them fits.".into()
        }
        (Verdict::Yes, Consistency::Linearizable) => {
            "Every answer is right if the operations took effect in the order of the numbers, each between its call and its return."
                .into()
        }
        (Verdict::Yes, Consistency::Sequential) => {
            "Every answer is right in the order of the numbers, which keeps what each client did in its own order.".into()
        }
        (Verdict::Yes, Consistency::Causal) => "Nobody has seen an effect without its causes.".into(),
        (Verdict::Yes, Consistency::TotalQueue) => {
            "Nothing is lost and nothing is unexpected. The model queue also checks whether the order is linearizable.".into()
        }
        (Verdict::No, consistency) => {
            let Some(broken) = judgement.breaks.first().map(|n| &history.operations[*n]) else {
                return "No order explains all answers. How far one comes is not known: the search for that reached its limit.".into();
            };
            let found = judgement.instead.join(", or ");
            match consistency {
                Consistency::Linearizable => {
                    let before = |n: &&usize| {
                        history.operations[**n].returned.is_some_and(|mark| mark.place < broken.invoked.place)
                    };
                    let against = judgement.against.iter().find(before).map(|n| &history.operations[*n]);
                    let why = against.map(|o| format!(", since {} was over before it began", by(o))).unwrap_or_default();
                    format!("{} fits nowhere. With the answers of the others it had to find {found}{why}.", by(broken))
                }
                Consistency::Sequential => {
                    format!("No order explains all answers: after all that can be put in order, {} would have found {found}.", by(broken))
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
        (Some(key), _) => format!(" of {key}"),
        (_, Some(process)) => format!(" as {process} saw them"),
        _ => String::new(),
    };
    if judgement.breaks.is_empty() {
        return format!("how far one comes{about} is not known: the search for that reached its limit\n");
    }
    let mut out = format!(
        "longest {} prefix{about}: {} of {} operations, in this order\n",
        judgement.consistency.verdict(),
        judgement.order.len(),
        judgement.operations.len()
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
        Some(us) => format!("{what}in line {} at {} ms", mark.line, lightcone_base::json::millis_text(us)),
        None => format!("{what}in line {}", mark.line),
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
                0 => "Nothing that was placed overlaps it".into(),
                1 => "One operation that was placed overlaps it".into(),
                n => format!("{n} operations that were placed overlap it"),
            };
            format!("why: {beside}, and wherever it stands it would have found: {found}\n")
        }
        Consistency::Sequential => {
            format!("why: none of these can come next; the first of them would have found: {found}\n")
        }
        Consistency::Causal | Consistency::TotalQueue => format!("why: {found}\n"),
    }
}
