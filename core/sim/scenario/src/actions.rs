//! Strict parsing of actions, and the readers of their values, which commands use too.

use crate::http;
use crate::words::join;
use lightcone_base::json::{InputError, JsonValue, ObjectReader, quote};
use lightcone_protocol::InvalidValue;
use lightcone_protocol::erased::DynProtocol;
use lightcone_spec::{
    DELAY_US_MIN, Fields, LabSpec, LinkChange, Operation, Param, TIME_US_MAX, Value, read_node,
};
use lightcone_trace::{Action, MessageChange, MessageSelector, NodeId, RequestAction, Workload};

/// Maximum number of requests in a workload.
pub const WORKLOAD_COUNT_MAX: u64 = 100_000;

/// Maximum requests per second: one per µs, the resolution of virtual time.
pub const WORKLOAD_RATE_MAX: u64 = 1_000_000;

pub(crate) const NEEDS_ONE_INTERVAL: &str = "exactly one of every_ms and rate must be given";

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
    pub(crate) fn validate(&self, action: Action) -> Result<Action, InvalidValue> {
        if let (Some(machine), Action::Request(request)) = (self.machine, &action) {
            machine.request(request)?;
        }
        Ok(action)
    }

    pub(crate) fn find_node(&self, id: &str) -> Option<NodeId> {
        Some(self.names.iter().position(|name| name == id)? as NodeId)
    }

    /// The name and role of each process that has one of `roles`, or of all if there are none.
    pub(crate) fn processes_with(
        &self,
        roles: &[&str],
    ) -> impl Iterator<Item = (&str, &'static str)> {
        let names = self.names.iter().map(String::as_str);
        names
            .zip(self.roles.iter().copied())
            .filter(|(_, role)| roles.is_empty() || roles.contains(role))
    }

    pub(crate) fn operations_of(&self, node: NodeId) -> impl Iterator<Item = &'static Operation> {
        let role = self.roles[usize::from(node)];
        self.spec
            .operations
            .iter()
            .filter(move |operation| operation.is_taken_by(role))
    }

    pub(crate) fn read_node(
        &self,
        doc: &JsonValue<'_>,
        roles: &[&str],
    ) -> Result<NodeId, InputError> {
        read_node(doc, self.names, self.roles, roles)
    }

    pub(crate) fn read_value(
        &self,
        doc: &JsonValue<'_>,
        param: &Param,
    ) -> Result<Value, InputError> {
        param.takes.read(doc, self.names, self.roles)
    }

    /// If the lab takes any request, the operation also has the arguments `keys`.
    pub(crate) fn read_operation(
        &self,
        doc: &JsonValue<'_>,
        keys: &[String],
    ) -> Result<&'static Operation, InputError> {
        let name = doc.string()?;
        if let Some(operation) = self.operation_with(&name, keys) {
            return Ok(operation);
        }
        let others = match self.spec.operations {
            [] => ", nor any other".into(),
            all => format!("; it has {}", join(all.iter().map(|o| o.name), ", ")),
        };
        doc.error(format!(
            "this lab has no operation {}{others}",
            quote(&name)
        ))
    }

    pub(crate) fn read_timer(&self, doc: &JsonValue<'_>) -> Result<&'static str, InputError> {
        if self.spec.timers.is_empty() && doc.string().is_ok() {
            return doc.error("this lab has no timers");
        }
        read_name_among(
            doc,
            "timer",
            self.spec.timers.iter().map(|timer| timer.name),
        )
    }

    /// Reads a member of a partition's group.
    pub(crate) fn read_member(
        &self,
        doc: &JsonValue<'_>,
        seen: &mut Vec<NodeId>,
    ) -> Result<NodeId, InputError> {
        let node = self.read_node(doc, &[])?;
        if seen.contains(&node) {
            return doc.error(format!("{} is in two groups", doc.string()?));
        }
        seen.push(node);
        Ok(node)
    }

    pub(crate) fn read_workload_nodes(
        &self,
        doc: &JsonValue<'_>,
        operation: &Operation,
    ) -> Result<Vec<NodeId>, InputError> {
        let items = doc.list()?;
        if items.is_empty() {
            return doc.error("a workload needs at least one process");
        }
        items
            .iter()
            .map(|item| self.read_node(item, operation.at))
            .collect()
    }
}

pub(crate) fn read_name_among(
    doc: &JsonValue<'_>,
    noun: &str,
    known: impl Iterator<Item = &'static str> + Clone,
) -> Result<&'static str, InputError> {
    let name = doc.string()?;
    match known.clone().find(|known| *known == name) {
        Some(found) => Ok(found),
        None => doc.error(format!(
            "there is no {noun} {} (available: {})",
            quote(&name),
            join(known, ", ")
        )),
    }
}

/// Reads the id of a message or a record.
pub fn read_id(doc: &JsonValue<'_>) -> Result<u32, InputError> {
    Ok(doc.int(0, u64::from(u32::MAX - 1))? as u32)
}

pub(crate) fn read_number_on_link(doc: &JsonValue<'_>) -> Result<u32, InputError> {
    Ok(doc.int(1, u64::from(u32::MAX - 1))? as u32)
}

pub(crate) fn read_duration_us(doc: &JsonValue<'_>) -> Result<u64, InputError> {
    doc.millis(DELAY_US_MIN, TIME_US_MAX)
}

pub(crate) fn read_count(doc: &JsonValue<'_>) -> Result<u64, InputError> {
    doc.int(1, WORKLOAD_COUNT_MAX)
}

pub(crate) fn read_interval_us(doc: &JsonValue<'_>) -> Result<u64, InputError> {
    doc.millis(1, TIME_US_MAX / WORKLOAD_COUNT_MAX)
}

/// Rounds the interval up, so that the rate is never exceeded.
pub(crate) fn read_rate_as_interval_us(doc: &JsonValue<'_>) -> Result<u64, InputError> {
    Ok(WORKLOAD_RATE_MAX.div_ceil(doc.int(1, WORKLOAD_RATE_MAX)?))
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
        return http::validate(http::read(&inner_doc, cx)?, inner_doc.path(), cx);
    }
    let mut inner = inner_doc.object()?;
    let mut node = |key| cx.read_node(&inner.need(key)?, &[]);
    let action = match kind.as_str() {
        "crash" => Action::Crash(node("node")?),
        "restart" => Action::Restart(node("node")?),
        "pause" => Action::Pause(node("node")?),
        "resume" => Action::Resume(node("node")?),
        "partition" => Action::Partition(read_groups(&inner.need("groups")?, cx)?),
        "heal" => Action::Heal,
        "settle" => Action::Settle,
        "link" => Action::Link {
            from: node("from")?,
            to: node("to")?,
            change: LinkChange::take(&mut inner, true)?,
        },
        "network" => Action::Network(LinkChange::take(&mut inner, false)?),
        "message" => Action::Message {
            which: read_selector(&mut inner, cx)?,
            surgery: read_message_change(&mut inner)?,
        },
        "timeout" => Action::Timeout {
            node: node("node")?,
            timer: cx.read_timer(&inner.need("timer")?)?,
        },
        "timer" => Action::Timer {
            node: node("node")?,
            timer: cx.read_timer(&inner.need("timer")?)?,
            due_in_us: read_duration_us(&inner.need("due_in_ms")?)?,
        },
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
    cx.validate(action)
        .map_err(|invalid| invalid.into_input_error(&format!("{}.args", inner_doc.path())))
}

/// The value of an optional key; an empty object if omitted.
pub(crate) fn take_or_empty<'a>(
    object: &mut ObjectReader<'a>,
    key: &str,
) -> Result<JsonValue<'a>, InputError> {
    match object.take(key) {
        Some(doc) => Ok(doc),
        None => Ok(JsonValue::parse("{}")?.with_path(format!("{}.{key}", object.path()))),
    }
}

fn read_request(inner: &mut ObjectReader<'_>, cx: &ParseContext<'_>) -> Result<Action, InputError> {
    // A wrong operation is reported first, so the other errors wait.
    let name = inner.need("op")?;
    let node = inner.need("node");
    let object = take_or_empty(inner, "args")?.object();
    let keys = object.as_ref().map(ObjectReader::keys).unwrap_or_default();
    let operation = cx.read_operation(&name, &keys)?;
    let node = node?;
    let is_given = |name: &str| keys.iter().any(|key| key == name);
    let operation = cx.narrow(operation, cx.read_node(&node, &[]).ok(), is_given);
    let node = cx.read_node(&node, operation.at)?;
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
    let mut seen = Vec::new();
    let mut member = |doc: &JsonValue<'_>| cx.read_member(doc, &mut seen);
    let group = |doc: &JsonValue<'_>| doc.list()?.iter().map(&mut member).collect();
    doc.list()?.iter().map(group).collect()
}

fn read_selector(
    inner: &mut ObjectReader<'_>,
    cx: &ParseContext<'_>,
) -> Result<MessageSelector, InputError> {
    let Some(id) = inner.take("id") else {
        return Ok(MessageSelector::OnLink {
            from: cx.read_node(&inner.need("from")?, &[])?,
            to: cx.read_node(&inner.need("to")?, &[])?,
            n: read_number_on_link(&inner.need("n")?)?,
        });
    };
    let id = read_id(&id)?;
    Ok(match inner.take("copy") {
        Some(copy) => MessageSelector::Copy(id, copy.int(1, u64::from(u16::MAX))? as u16),
        None => MessageSelector::Id(id),
    })
}

fn read_message_change(inner: &mut ObjectReader<'_>) -> Result<MessageChange, InputError> {
    let mut changes = Vec::new();
    for (key, change) in [
        ("drop", MessageChange::Drop),
        ("duplicate", MessageChange::Duplicate),
    ] {
        if let Some(doc) = inner.take(key) {
            if !doc.bool()? {
                return doc.error("the only valid value is true");
            }
            changes.push(change);
        }
    }
    if let Some(doc) = inner.take("deliver_in_ms") {
        changes.push(MessageChange::DeliverIn(read_duration_us(&doc)?));
    }
    match changes[..] {
        [change] => Ok(change),
        _ => Err(InputError::new(
            inner.path(),
            "exactly one of drop, duplicate and deliver_in_ms must be given",
        )),
    }
}

pub(crate) fn read_is_poisson(doc: &JsonValue<'_>) -> Result<bool, InputError> {
    match doc.string()?.to_lowercase().as_str() {
        "poisson" => Ok(true),
        "regular" => Ok(false),
        _ => doc.error("expected poisson or regular"),
    }
}

fn read_workload(
    inner: &mut ObjectReader<'_>,
    cx: &ParseContext<'_>,
) -> Result<Action, InputError> {
    let name = inner.need("op")?;
    let object = take_or_empty(inner, "args")?.object();
    let keys = object.as_ref().map(ObjectReader::keys).unwrap_or_default();
    let operation = cx.read_operation(&name, &keys)?;
    let nodes = cx.read_workload_nodes(&inner.need("nodes")?, operation)?;
    let count = read_count(&inner.need("count")?)?;
    let every_us = match (inner.take("every_ms"), inner.take("rate")) {
        (Some(every), None) => read_interval_us(&every)?,
        (None, Some(rate)) => read_rate_as_interval_us(&rate)?,
        _ => return Err(InputError::new(inner.path(), NEEDS_ONE_INTERVAL)),
    };
    let mut object = object?;
    // All arguments are optional here: missing ones are generated.
    let mut args = Fields::default();
    for param in operation.args {
        if let Some(value) = object.take(param.name) {
            args.set(param.name, cx.read_value(&value, param)?);
        }
    }
    object.finish()?;
    if let Some(arrivals) = inner.take("arrivals") {
        args.set_poisson_arrivals(read_is_poisson(&arrivals)?);
    }
    Ok(Action::Workload(Workload {
        operation,
        nodes,
        count,
        every_us,
        args,
    }))
}
