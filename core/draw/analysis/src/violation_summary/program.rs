//! Tells how a user's program came to violate a rule, by the messages that it handled and the
//! variables that they changed.

use super::{CauseSearch, join_explanations, merge_into_one_sentence, story_before};
use lightcone_diagram::index::tooltips::describe_event;
use lightcone_engine::{Run, ViolationReport};
use lightcone_trace::causality::{related_message, step_input};
use lightcone_trace::debugger::Handler;
use lightcone_trace::explanation::Explanation;
use lightcone_trace::{RecordId, RecordKind};

/// Earlier handlers that are repeated in search of one that changed something relevant.
const HANDLERS_MAX: usize = 200;
/// Two facts for each of the first two steps.
const FACTS_MAX: usize = 4;
/// Longer fields bury the changes, and the diagram shows them anyway.
const FIELDS_CHARS_MAX: usize = 32;

pub(super) fn summary_steps(
    search: CauseSearch<'_>,
    violation: &ViolationReport,
) -> [Explanation; 3] {
    let run = search.run;
    let last = search.offending;
    let offending = run.handler(last);
    let explain = |handler| explain_handler(run, &handler);
    let cited = violation.events.iter().copied().rfind(|&id| id < last);
    let elsewhere = offending
        .as_ref()
        .and_then(|handler| last_change_for_rule(search, violation.rule, handler));
    let cited_handler = cited.and_then(|id| run.handler(id));
    let handlers = [&offending, &elsewhere, &cited_handler]
        .into_iter()
        .flatten();
    let arrows: Vec<_> = handlers
        .map(|handler| related_message(run.trace(), handler.input))
        .collect();
    let causes = [
        offending
            .as_ref()
            .map(|handler| explain_handler(run, handler)),
        search
            .find_switch(violation)
            .map(|switch| Explanation { event: 0, ..switch }),
        offending
            .as_ref()
            .and_then(|handler| last_change_before_exception(search, handler)),
        elsewhere.map(explain),
        cited_handler.map(explain),
        search
            .find_fault()
            .or_else(|| search.find_late_message(cited)),
        offending
            .as_ref()
            .and_then(|handler| sender_of(run, handler))
            .map(explain),
    ];
    let mut facts: Vec<Explanation> = Vec::new();
    let mut add = |fact: Explanation, wanted: usize| {
        if facts.len() < wanted && facts.iter().all(|other| other.sentence != fact.sentence) {
            facts.insert(
                facts.partition_point(|other| other.event <= fact.event),
                fact,
            );
        }
        facts.len() < wanted
    };
    causes
        .into_iter()
        .flatten()
        .for_each(|fact| _ = add(fact, FACTS_MAX));
    // A liveness rule has no offending handler. What the processes did last shows where they are
    // stuck.
    let wanted = if offending.is_some() { 2 } else { 3 };
    let mut changing =
        earlier_handlers(search, last).filter(|handler| handler.changes().next().is_some());
    changing.all(|handler| add(explain_handler(run, &handler), wanted));

    let verdict = Explanation::new(
        last,
        merge_into_one_sentence(run, &violation.explain),
        &arrows,
    );
    let (early, late) = facts.split_at(facts.len().div_ceil(2));
    let join = |facts: &[Explanation]| {
        facts
            .iter()
            .cloned()
            .reduce(|a, b| join_explanations(run, &a, &b))
    };
    let nothing = |sentence: &str| Explanation::new(last, sentence.into(), &[]);
    // Where the rule points to no event, the latest handlers would seem to be at fault.
    if violation.events == [violation.id] {
        let outcome = story_before(run, violation).outcome;
        if !outcome.is_empty() {
            let fault = search
                .find_switch(violation)
                .or_else(|| search.find_fault());
            let start = fault
                .or_else(|| Some(nothing(&describe_only_request(run)?)))
                .unwrap_or_else(|| nothing("The run comes to rest."));
            return [
                start,
                nothing(&merge_into_one_sentence(run, &outcome)),
                verdict,
            ];
        }
    }
    [
        join(early).unwrap_or_else(|| nothing("The processes start.")),
        join(late).unwrap_or_else(|| nothing("No other event changes a variable.")),
        verdict,
    ]
}

/// `None` if the run has several requests, because naming one would blame it.
fn describe_only_request(run: &Run) -> Option<String> {
    let mut requests = run.trace().ids_of(RecordKind::Request);
    let request = requests.next().filter(|_| requests.next().is_none())?;
    Some(explain_handler(run, &run.handler(request)?).sentence)
}

/// The handlers before a record, newest first.
fn earlier_handlers(search: CauseSearch<'_>, before: RecordId) -> impl Iterator<Item = Handler> {
    let run = search.run;
    let inputs = search
        .records()
        .filter(move |&id| id < before && step_input(run.trace(), id) == Some(id));
    inputs.take(HANDLERS_MAX).filter_map(|id| run.handler(id))
}

fn sender_of(run: &Run, handler: &Handler) -> Option<Handler> {
    let record = run.trace().record(handler.input);
    (record.kind == RecordKind::Receive)
        .then(|| run.handler(run.trace().message(record.message).send))?
}

fn mentions(code: &str, name: &str) -> bool {
    code.split(|c: char| !c.is_alphanumeric() && c != '_')
        .any(|word| word == name)
}

/// The handler of another process that last changed a variable which the rule reads.
fn last_change_for_rule(
    search: CauseSearch<'_>,
    rule: &str,
    offending: &Handler,
) -> Option<Handler> {
    let program = search.run.scenario().lab.spec().program?;
    let (_, code) = program
        .tests
        .unwrap_or(program.source)
        .split_once(&format!("always_{}(", rule.replace('-', "_")))?;
    let code = code.split("\ndef ").next()?;
    let is_read = |handler: &Handler| {
        handler
            .changes()
            .any(|(old, new)| old.is_some() && mentions(code, &new.name))
    };
    earlier_handlers(search, offending.input)
        .find(|handler| handler.node != offending.node && is_read(handler))
}

/// The handler that last changed a variable of the line that raised an exception.
fn last_change_before_exception(search: CauseSearch<'_>, failed: &Handler) -> Option<Explanation> {
    let run = search.run;
    let line = failed.trace.failure.as_ref()?.traceback.last()?.line;
    let code = run
        .scenario()
        .lab
        .spec()
        .program?
        .source
        .lines()
        .nth((line as usize).checked_sub(1)?)?;
    let histories = failed
        .before
        .iter()
        .filter(|variable| mentions(code, &variable.name));
    let changes = histories.filter_map(|variable| {
        run.variable_history(failed.node, &variable.name, failed.input)
            .pop()
    });
    Some(explain_handler(
        run,
        &run.handler(changes.map(|change| change.event).max()?)?,
    ))
}

/// Such as "P3 receives request(term=2) from P2 (term 1 → 2)."
fn explain_handler(run: &Run, handler: &Handler) -> Explanation {
    let input = handler.input;
    let name = &run.display_names()[usize::from(handler.node)];
    let event = match run.trace().record(input).kind {
        RecordKind::Timeout => format!("{name} handles its {}", run.screen_label(input)),
        RecordKind::Request => format!("{name} is asked to {}", run.screen_label(input)),
        _ => without_long_fields(describe_event(run, input)),
    };
    let changes = handler.describe_changes();
    let sentence = if changes.is_empty() {
        format!("{event}.")
    } else {
        format!("{event} ({changes}).")
    };
    Explanation::new(input, sentence, &[related_message(run.trace(), input)])
}

fn without_long_fields(event: String) -> String {
    match event
        .split_once('(')
        .and_then(|(start, rest)| Some((start, rest.rsplit_once(')')?)))
    {
        Some((start, (fields, end))) if fields.chars().count() > FIELDS_CHARS_MAX => {
            format!("{start}(…){end}")
        }
        _ => event,
    }
}
