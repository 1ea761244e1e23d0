//! Strict parsing of actions.

use super::{http, local_messages};
use lightcone_base::json::{InputError, JsonValue, ObjectReader, quote};
use lightcone_protocol::InvalidValue;
use lightcone_protocol::erased::DynProtocol;
use lightcone_spec::{
    DELAY_US_MIN, Fields, LabSpec, LinkChange, Operation, TIME_US_MAX, read_node,
};
use lightcone_trace::{Action, MessageChange, MessageSelector, NodeId, RequestAction, Workload};

/// Maximum number of requests in a workload.
pub const WORKLOAD_COUNT_MAX: u64 = 100_000;

/// Maximum requests per second: one per µs, the resolution of virtual time.
pub const WORKLOAD_RATE_MAX: u64 = 1_000_000;

/// The lab and the processes that user input is parsed against.
#[derive(Clone, Copy)]
pub struct ParseContext<'a> {
    pub spec: &'static LabSpec,
    pub names: &'a [String],
    pub roles: &'a [&'static str],
    /// If present, validates requests and suggests names that are in use.
    pub machine: Option<&'a dyn DynProtocol>,
}

impl<'a> ParseContext<'a> {
    pub fn from_protocol(machine: &'a dyn DynProtocol) -> ParseContext<'a> {
        ParseContext {
            spec: machine.spec(),
            names: machine.names(),
            roles: machine.roles(),
            machine: Some(machine),
        }
    }

    /// Lets the protocol validate a request. Other actions always pass.
    pub(super) fn validate_request(&self, action: &Action) -> Result<(), InvalidValue> {
        match (self.machine, action) {
            (Some(machine), Action::Request(request)) => machine.request(request).map(drop),
            _ => Ok(()),
        }
    }

    fn read_any_node(&self, doc: &JsonValue<'_>) -> Result<NodeId, InputError> {
        read_node(doc, self.names, self.roles, &[])
    }

    fn read_operation(&self, doc: &JsonValue<'_>) -> Result<&'static Operation, InputError> {
        let name = doc.string()?;
        let operation_names = || {
            self.spec
                .operations
                .iter()
                .map(|o| o.name)
                .collect::<Vec<_>>()
                .join(", ")
        };
        match self.spec.operation(&name) {
            Some(operation) => Ok(operation),
            None if self.spec.operations.is_empty() => doc.error(format!(
                "this lab has no operation {}, nor any other",
                quote(&name)
            )),
            None => doc.error(format!(
                "this lab has no operation {}; it has {}",
                quote(&name),
                operation_names()
            )),
        }
    }

    fn read_node_for(
        &self,
        doc: &JsonValue<'_>,
        operation: &Operation,
    ) -> Result<NodeId, InputError> {
        read_node(doc, self.names, self.roles, operation.at)
    }
}

/// Reads an action: an object whose only key is the action's kind.
pub fn read_action(doc: &JsonValue<'_>, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    let mut object = doc.object()?;
    let keys = object.keys();
    let [kind] = keys.as_slice() else {
        return doc.error("an action must have exactly one key, as in {\"crash\":{\"node\":…}}");
    };
    let inner_doc = object.need(kind)?;
    if kind == "http" {
        let action = http::read(&inner_doc, cx)?;
        cx.validate_request(&action)
            .map_err(|invalid| InputError::new(inner_doc.path(), invalid.to_string()))?;
        return Ok(action);
    }
    let mut inner = inner_doc.object()?;
    let action = match kind.as_str() {
        "crash" => Action::Crash(cx.read_any_node(&inner.need("node")?)?),
        "restart" => Action::Restart(cx.read_any_node(&inner.need("node")?)?),
        "pause" => Action::Pause(cx.read_any_node(&inner.need("node")?)?),
        "resume" => Action::Resume(cx.read_any_node(&inner.need("node")?)?),
        "partition" => Action::Partition(read_groups(&inner.need("groups")?, cx)?),
        "heal" => Action::Heal,
        "settle" => Action::Settle,
        "link" => {
            let from = cx.read_any_node(&inner.need("from")?)?;
            let to = cx.read_any_node(&inner.need("to")?)?;
            Action::Link {
                from,
                to,
                change: LinkChange::take(&mut inner, true)?,
            }
        }
        "network" => Action::Network(LinkChange::take(&mut inner, false)?),
        "message" => read_message_action(&mut inner, cx)?,
        "timeout" => {
            let node = cx.read_any_node(&inner.need("node")?)?;
            Action::Timeout {
                node,
                timer: read_timer(&inner.need("timer")?, cx)?,
            }
        }
        "timer" => {
            let node = cx.read_any_node(&inner.need("node")?)?;
            let timer = read_timer(&inner.need("timer")?, cx)?;
            let due_in_us = inner.need("due_in_ms")?.millis(DELAY_US_MIN, TIME_US_MAX)?;
            Action::Timer {
                node,
                timer,
                due_in_us,
            }
        }
        "request" => read_request(&mut inner, cx)?,
        "workload" => read_workload(&mut inner, cx)?,
        _ => {
            return inner_doc.error(
                "unknown action (valid actions: crash, restart, pause, resume, partition, heal, \
                 link, network, message, timeout, timer, request, http, workload, settle)",
            );
        }
    };
    inner.finish()?;
    cx.validate_request(&action)
        .map_err(|invalid| invalid.into_input_error(&format!("{}.args", inner_doc.path())))?;
    Ok(action)
}

/// The `args` object; empty if omitted.
fn args_object<'a>(inner: &mut ObjectReader<'a>) -> Result<ObjectReader<'a>, InputError> {
    match inner.take("args") {
        Some(doc) => doc.object(),
        None => JsonValue::parse("{}")?
            .with_path(format!("{}.args", inner.path()))
            .object(),
    }
}

fn read_request(inner: &mut ObjectReader<'_>, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    let name = inner.need("op")?;
    let (listed, node, object) = (
        cx.read_operation(&name),
        inner.need("node"),
        args_object(inner),
    );
    let keys = object.as_ref().map(ObjectReader::keys).unwrap_or_default();
    let role = node
        .iter()
        .find_map(|node| cx.read_any_node(node).ok())
        .map(|node| cx.roles[usize::from(node)]);
    let operation =
        local_messages::for_request(cx.spec, &name.string()?, &keys, role).map_or(listed, Ok)?;
    let node = cx.read_node_for(&node?, operation)?;
    let mut object = object?;
    let args = Fields::take(&mut object, operation.args, cx.names, cx.roles)?;
    object.finish()?;
    Ok(Action::Request(RequestAction {
        node,
        operation,
        args,
    }))
}

fn read_groups(doc: &JsonValue<'_>, cx: &ParseContext<'_>) -> Result<Vec<Vec<NodeId>>, InputError> {
    let mut seen = vec![false; cx.names.len()];
    let mut groups = Vec::new();
    for group in doc.list()? {
        let mut members = Vec::new();
        for member in group.list()? {
            let node = cx.read_any_node(&member)?;
            if std::mem::replace(&mut seen[usize::from(node)], true) {
                return member.error(format!("{} is in two groups", cx.names[usize::from(node)]));
            }
            members.push(node);
        }
        groups.push(members);
    }
    Ok(groups)
}

fn read_message_action(
    inner: &mut ObjectReader<'_>,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    let selector = match inner.take("id") {
        Some(id) => {
            let id = id.int(0, u64::from(u32::MAX - 1))? as u32;
            match inner.take("copy") {
                Some(copy) => MessageSelector::Copy(id, copy.int(1, u64::from(u16::MAX))? as u16),
                None => MessageSelector::Id(id),
            }
        }
        None => MessageSelector::OnLink {
            from: cx.read_any_node(&inner.need("from")?)?,
            to: cx.read_any_node(&inner.need("to")?)?,
            n: inner.need("n")?.int(1, u64::from(u32::MAX - 1))? as u32,
        },
    };
    let path = inner.path().to_string();
    let mut changes = Vec::new();
    for key in ["drop", "duplicate"] {
        if let Some(doc) = inner.take(key) {
            if !doc.bool()? {
                return doc.error("the only valid value is true");
            }
            changes.push(if key == "drop" {
                MessageChange::Drop
            } else {
                MessageChange::Duplicate
            });
        }
    }
    if let Some(doc) = inner.take("deliver_in_ms") {
        changes.push(MessageChange::DeliverIn(
            doc.millis(DELAY_US_MIN, TIME_US_MAX)?,
        ));
    }
    match changes.as_slice() {
        [change] => Ok(Action::Message {
            which: selector,
            surgery: *change,
        }),
        _ => Err(InputError::new(
            path,
            "exactly one of drop, duplicate and deliver_in_ms must be given",
        )),
    }
}

fn read_timer(doc: &JsonValue<'_>, cx: &ParseContext<'_>) -> Result<&'static str, InputError> {
    let name = doc.string()?;
    match cx.spec.timers.iter().find(|t| t.name == name) {
        Some(timer) => Ok(timer.name),
        None if cx.spec.timers.is_empty() => doc.error("this lab has no timers"),
        None => {
            let names: Vec<&str> = cx.spec.timers.iter().map(|t| t.name).collect();
            doc.error(format!(
                "there is no timer {} (available: {})",
                quote(&name),
                names.join(", ")
            ))
        }
    }
}

fn read_workload(
    inner: &mut ObjectReader<'_>,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    let (name, object) = (inner.need("op")?, args_object(inner));
    let keys = object.as_ref().map(ObjectReader::keys).unwrap_or_default();
    let unlisted = local_messages::with_added_arguments(cx.spec, &name.string()?, &keys);
    let operation = unlisted.map_or_else(|| cx.read_operation(&name), Ok)?;
    let nodes_doc = inner.need("nodes")?;
    let mut nodes = Vec::new();
    for node in nodes_doc.list()? {
        nodes.push(cx.read_node_for(&node, operation)?);
    }
    if nodes.is_empty() {
        return nodes_doc.error("a workload needs at least one process");
    }
    let count = inner.need("count")?.int(1, WORKLOAD_COUNT_MAX)?;
    let every_us = match (inner.take("every_ms"), inner.take("rate")) {
        (Some(every), None) => every.millis(1, TIME_US_MAX / WORKLOAD_COUNT_MAX)?,
        // Round the interval up, so that the rate is never exceeded.
        (None, Some(rate)) => WORKLOAD_RATE_MAX.div_ceil(rate.int(1, WORKLOAD_RATE_MAX)?),
        _ => {
            return Err(InputError::new(
                inner.path(),
                "exactly one of every_ms and rate must be given",
            ));
        }
    };
    let mut object = object?;
    // All arguments are optional here: missing ones are generated.
    let mut args = Fields::default();
    for param in operation.args {
        if let Some(value) = object.take(param.name) {
            args.set(param.name, param.takes.read(&value, cx.names, cx.roles)?);
        }
    }
    object.finish()?;
    Ok(Action::Workload(Workload {
        operation,
        nodes,
        count,
        every_us,
        args,
    }))
}
