//! Formats the results of checks as text.

use super::operation::{Call, History, HistoryPosition, Operation};
use super::verdict::{CheckResult, Consistency, Verdict};

/// The verdict on the first line. A failure adds the longest valid prefix and the operation that
/// cannot follow it.
pub fn format_report(history: &History, result: &CheckResult) -> String {
    let is_valid_total_queue =
        result.verdict == Verdict::Yes && result.consistency == Consistency::TotalQueue;
    let details = if result.consistency.is_workload() || is_valid_total_queue {
        format_summary(history, result) + "\n"
    } else {
        match result.verdict {
            Verdict::Yes | Verdict::Unknown => String::new(),
            Verdict::No => format_violation(history, result),
        }
    };
    format!("{}\n{details}", format_verdict(result))
}

/// The verdict in a word or two, such as "not valid".
pub fn format_verdict(result: &CheckResult) -> String {
    match result.verdict {
        Verdict::Yes => result.consistency.adjective().into(),
        Verdict::No => format!("not {}", result.consistency.adjective()),
        Verdict::Unknown => "unknown".into(),
    }
}

/// The object that a result is about, such as "key 1" or "lock door". Without its noun, a key could
/// be taken for a process. `None` if the history was not split.
pub fn name_part(history: &History, result: &CheckResult) -> Option<String> {
    let key = result.part.as_ref()?;
    let noun = match history.operations[*result.operations.first()?].call {
        Call::Enqueue(_) | Call::Dequeue(_) => "queue",
        Call::Acquire(..) | Call::Release(..) | Call::NotHeld | Call::Expire(_) => "lock",
        _ => "key",
    };
    Some(format!("{noun} {key}"))
}

/// A short label for charts, without the process.
pub fn operation_label(operation: &Operation) -> String {
    operation.to_string()
}

/// A summary of one or two sentences, to show beside the chart of the operations.
pub fn format_summary(history: &History, result: &CheckResult) -> String {
    match (result.verdict, result.consistency) {
        (_, Consistency::SetFull | Consistency::Counter | Consistency::UniqueIds) => {
            result.instead.concat() + "."
        }
        (Verdict::Unknown, _) => "The result is unknown: the search reached its limit before it \
                                  could try every possible order."
            .into(),
        (Verdict::Yes, Consistency::Linearizable) => "Every reply is correct if the operations \
                                                      take effect in the numbered order, each \
                                                      between its call and its return."
            .into(),
        (Verdict::Yes, Consistency::Sequential) => "The numbered order explains every reply and \
                                                    preserves the order of each client's \
                                                    operations."
            .into(),
        (Verdict::Yes, Consistency::Causal) => "No client saw an effect without its causes.".into(),
        (Verdict::Yes, Consistency::TotalQueue) => "There are no lost or unexpected values. Use \
                                                    the queue model to check linearizability as \
                                                    well."
            .into(),
        (Verdict::No, _) => summarise_violation(history, result),
    }
}

/// Names the first operation that no order explains, and what it should have returned.
fn summarise_violation(history: &History, result: &CheckResult) -> String {
    let describe = |operation: &Operation| format!("“{operation}” by {}", operation.process);
    let Some(failing) = result.breaks.first().map(|n| &history.operations[*n]) else {
        return "No order explains every reply. The search for the longest valid prefix \
                reached its limit."
            .into();
    };

    let allowed_results = result.instead.join(", or ");
    match result.consistency {
        Consistency::Linearizable => {
            let mut against = result.against.iter().map(|&n| &history.operations[n]);
            let conflicting = against.find(|other| other.precedes(failing));
            let reason = conflicting
                .map(|o| format!(", since {} finished before it began", describe(o)))
                .unwrap_or_default();
            format!(
                "{} cannot be placed in any order. Given the other replies, it should \
                 have seen {allowed_results}{reason}.",
                describe(failing)
            )
        }
        Consistency::Sequential => {
            format!(
                "No order explains every reply: after the longest valid prefix, {} would \
                 have seen {allowed_results}.",
                describe(failing)
            )
        }
        Consistency::TotalQueue => format!(
            "The value of {} is {}.",
            describe(failing),
            anomaly(failing)
        ),
        _ => format!("{allowed_results}."),
    }
}

/// How an operation breaks the rules of a total queue.
fn anomaly(operation: &Operation) -> &'static str {
    if matches!(operation.call, Call::Enqueue(_)) {
        "lost"
    } else {
        "unexpected"
    }
}

fn format_violation(history: &History, result: &CheckResult) -> String {
    if result.consistency == Consistency::TotalQueue {
        let operations = result.breaks.iter().map(|n| &history.operations[*n]);
        return operations
            .map(|operation| {
                format!(
                    "{}: {}\n",
                    anomaly(operation),
                    describe_operation(operation)
                )
            })
            .collect();
    }
    let scope = match (name_part(history, result), &result.process) {
        (Some(part), _) => format!(" for {part}"),
        (_, Some(process)) => format!(" as seen by {process}"),
        _ => String::new(),
    };
    if result.breaks.is_empty() {
        return format!(
            "the longest valid prefix{scope} is unknown: the search reached its limit\n"
        );
    }
    let total = result.operations.len();
    let noun = if total == 1 {
        "operation"
    } else {
        "operations"
    };
    let mut out = String::new();
    // Under causal consistency, each process has an order of its own, so there is none to list.
    if result.consistency != Consistency::Causal {
        out = format!(
            "longest {} prefix{scope}: {} of {total} {noun}, in this order\n",
            result.consistency.adjective(),
            result.order.len(),
        );
        for (index, n) in result.order.iter().enumerate() {
            let operation = describe_operation(&history.operations[*n]);
            out += &format!("  {}. {operation}\n", index + 1);
        }
    }
    for n in &result.breaks {
        out += &format!(
            "cannot be placed: {}\n",
            describe_operation(&history.operations[*n])
        );
    }
    if let Some(first) = result.breaks.first() {
        out += &explain_violation(history, result, &history.operations[*first]);
    }
    out
}

/// Describes an operation with its process, call and return.
pub fn describe_operation(operation: &Operation) -> String {
    let called = format_position(operation.invoked);
    let interval = match operation.returned {
        Some(returned) if returned.line == operation.invoked.line => called,
        Some(returned) => format!("called {called}, returned {}", format_position(returned)),
        None => format!("called {called}, never returned"),
    };
    format!("{operation}, by {} ({interval})", operation.process)
}

fn format_position(position: HistoryPosition) -> String {
    match position.at_us {
        Some(us) => format!(
            "on line {} at {} ms",
            position.line,
            lightcone_base::json::millis_text(us)
        ),
        None => format!("on line {}", position.line),
    }
}

fn explain_violation(history: &History, result: &CheckResult, operation: &Operation) -> String {
    let allowed_results = if result.instead.is_empty() {
        "something else".into()
    } else {
        result.instead.join(", or ")
    };
    match result.consistency {
        Consistency::Linearizable => {
            let overlaps = |n: &&usize| {
                let other = &history.operations[**n];
                !other.precedes(operation) && !std::ptr::eq(other, operation)
            };
            let concurrent = result.order.iter().filter(overlaps).count();
            let overlap_text = match concurrent {
                0 => "it overlaps no operation in the prefix".into(),
                1 => "it overlaps one operation in the prefix".into(),
                n => format!("it overlaps {n} operations in the prefix"),
            };
            format!(
                "why: {overlap_text}, and in any possible position it would have seen: \
                 {allowed_results}\n"
            )
        }
        Consistency::Sequential => {
            format!(
                "why: none of these can come next; the first would have seen: {allowed_results}\n"
            )
        }
        _ => format!("why: {allowed_results}\n"),
    }
}
