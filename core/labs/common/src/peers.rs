//! Shared code for labs whose processes are peers, `P1` to `Pn`.

use super::process_names;
use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_protocol::{Context, InvalidValue, Out, ProcessInfo, Protocol};
use lightcone_spec::{Operation, Param, ParamType, Values};
use lightcone_trace::NodeId;
use std::sync::Arc;

/// Maximum group size: one letter per process, as in textbook figures, and few enough for a
/// readable diagram.
pub const PROCESSES_MAX: u64 = 26;

/// Other ways to write `local`, `send` and `multicast` in a script, as (pattern, request).
///
/// In a pattern, `a|b` is either word and `a?` is optional. `$a` captures a word, `@a` a process,
/// and with `+` several. [`lightcone_protocol::ScriptProfile::phrases`] defines the notation.
pub const PHRASES: &[(&str, &str)] = &[
    (
        "do|has|perform|execute? a|an? local|internal event|step|work?",
        "local",
    ),
    (
        "do|has|perform|execute? a|an? local|internal event? $name",
        "local as $name",
    ),
    ("do|has? an? event $name", "local as $name"),
    ("do|has? an? event|compute|tick", "local"),
    (
        "send|multicast|broadcast|bcast|mcast a? message|msg to all|everyone|everybody",
        "multicast",
    ),
    (
        "send|multicast|broadcast|bcast|mcast message|msg? $m+? to all|everyone|everybody",
        "multicast $m",
    ),
    ("send|sent a? message|msg to @p", "send @p"),
    ("reply|replies|answer|forward it? to? @p", "send @p"),
    ("send|sent @p a message|msg", "send @p"),
    ("send|sent a message|msg $m to @p", "send @p $m"),
    (
        "send|sent|reply|replies|forward message|msg|with? $m+? back? to @p",
        "send @p $m",
    ),
    (
        "send|sent|reply|replies to? @p message|msg|with? $m+",
        "send @p $m",
    ),
    (
        "send|multicast|broadcast|bcast|mcast a message|msg to @p+",
        "multicast to @p",
    ),
    (
        "send|multicast|broadcast|bcast|mcast message|msg? $m+? to @p+",
        "multicast $m to @p",
    ),
    (
        "multicast|broadcast|bcast|mcast a message|msg $m?",
        "multicast $m",
    ),
    (
        "multicast|broadcast|bcast|mcast message|msg? $m+?",
        "multicast $m",
    ),
    ("get a|the? message|it from @p", "receive from @p"),
    ("get a|the? message|it", "receive"),
    ("get message? $m from @p", "receive $m from @p"),
    ("get message? $m", "receive $m"),
];

/// Maximum initial clock value: enough for exercises, and far from overflow.
const CLOCK_MAX: u64 = 1_000_000;

/// Help text for a message's payload.
pub const PAYLOAD_HELP: &str = "The content of the message (any JSON).";

/// Help text for the receiver of a direct message.
pub const RECEIVER_HELP: &str = "The receiver, which may be the sender itself.";

/// The parameters for group size and initial clocks. `clocks_help` is the help text of the second.
pub const fn setup_params(clocks_help: &'static str) -> [Param; 2] {
    [
        Param::int("processes", 1..=PROCESSES_MAX, "3", "Number of processes.")
            .searched(&["2", "4"]),
        Param::new("clocks", ParamType::Json, "{}", clocks_help),
    ]
}

pub fn group_size(values: Values<'_>) -> usize {
    values.count("processes")
}

pub fn processes(size: usize) -> Vec<ProcessInfo> {
    process_names::numbered("P", "process", size).collect()
}

/// A clock with a component for each process.
pub type Vector = Arc<[u32]>;

/// Parses initial vector clocks such as `{"P1": [2, 0, 0]}`; the default is zero. A single number
/// is the process's own component. Fails if one process knows of more events of another than that
/// process has counted.
pub fn initial_vectors(given: Values<'_>, size: usize) -> Result<Vec<Vector>, InvalidValue> {
    read_vectors(&given.json("clocks"), size)
        .map_err(|e| InvalidValue::from_input_error("clocks", e))
}

fn read_vectors(payload: &Payload, size: usize) -> Result<Vec<Vector>, InputError> {
    let mut all = vec![vec![0; size]; size];
    let doc = JsonValue::parse(payload.json())?;
    let mut object = doc.object()?;
    for (i, vector) in all.iter_mut().enumerate() {
        let Some(given) = object.take(&format!("P{}", i + 1)) else {
            continue;
        };
        let Ok(list) = given.list() else {
            vector[i] = given.int(0, CLOCK_MAX)? as u32;
            continue;
        };
        if list.len() != size {
            return given.error(format!("expected one number per process, {size} in total"));
        }
        for (component, number) in vector.iter_mut().zip(list) {
            *component = number.int(0, CLOCK_MAX)? as u32;
        }
    }
    object.finish()?;

    // No process can know of more events of another than that process has counted itself.
    for (i, vector) in all.iter().enumerate() {
        if let Some(k) = (0..size).find(|&k| vector[k] > all[k][k]) {
            let known = vector[k];
            let actual = all[k][k];
            let process = i + 1;
            let other = k + 1;
            return doc.error(format!(
                "P{process}'s component for P{other} is {known}, but P{other}'s own is only \
                 {actual}"
            ));
        }
    }
    Ok(all.into_iter().map(Vector::from).collect())
}

/// Parses initial scalar clocks such as `{"P1": 4}`; the default is zero.
pub fn initial_counters(given: Values<'_>, size: usize) -> Result<Vec<u32>, InvalidValue> {
    let read = |payload: &Payload| -> Result<Vec<u32>, InputError> {
        let mut object = JsonValue::parse(payload.json())?.object()?;
        let mut all = vec![0; size];
        for (i, clock) in all.iter_mut().enumerate() {
            if let Some(given) = object.take(&format!("P{}", i + 1)) {
                *clock = given.int(0, CLOCK_MAX)? as u32;
            }
        }
        object.finish()?;
        Ok(all)
    };
    read(&given.json("clocks")).map_err(|e| InvalidValue::from_input_error("clocks", e))
}

/// The operation that causes a local event.
pub const fn local_operation(description: &'static str) -> Operation {
    Operation {
        name: "local",
        at: &[],
        args: &[],
        says: description,
    }
}

/// Sends a message to all other processes as one event. Panics if there are none.
pub fn send_to_others<P: Protocol>(
    ctx: &Context<P>,
    me: NodeId,
    message: P::Message,
    note: P::Note,
    write: Option<P::Write>,
    out: &mut Out<P>,
) {
    let others: Vec<NodeId> = (0..ctx.processes() as NodeId)
        .filter(|&node| node != me)
        .collect();
    send_to_all(others[0], &others[1..], message, note, write, out);
}

/// Sends a message to `first` and `rest` as one event.
pub fn send_to_all<P: Protocol>(
    first: NodeId,
    rest: &[NodeId],
    message: P::Message,
    note: P::Note,
    write: Option<P::Write>,
    out: &mut Out<P>,
) {
    out.send_with_note(first, message.clone(), note, write);
    for &other in rest {
        out.send(other, message.clone());
    }
}

/// Parses the `to` argument, a list of distinct process names. `[]` means all other processes.
pub fn parse_receivers<P: Protocol>(
    ctx: &Context<P>,
    me: NodeId,
    to: &Payload,
) -> Result<Vec<NodeId>, InvalidValue> {
    let named = read_receivers(&ctx.names, to).map_err(|e| ("to", e.what))?;
    if !named.is_empty() {
        return Ok(named);
    }
    let others = (0..ctx.processes() as NodeId).filter(|&node| node != me);
    Ok(others.collect())
}

fn read_receivers(names: &[String], to: &Payload) -> Result<Vec<NodeId>, InputError> {
    let doc = JsonValue::parse(to.json())?;
    let mut nodes = Vec::new();
    for name in doc.list()? {
        let text = name.string()?;
        match names.iter().position(|known| *known == text) {
            Some(node) if !nodes.contains(&(node as NodeId)) => nodes.push(node as NodeId),
            Some(_) => return name.error(format!("{text} is named twice")),
            None => return name.error(format!("there is no process {text}")),
        }
    }
    Ok(nodes)
}
