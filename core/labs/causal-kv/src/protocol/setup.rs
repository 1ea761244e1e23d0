//! The lab's settings, and the arguments of its operations.

use super::Ctx;
use crate::spec;
use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_lab_common::process_names::Servers;
use lightcone_protocol::InvalidValue;
use lightcone_spec::Values;
use std::sync::Arc;

/// Settings. Times are in microseconds.
#[derive(Clone, Copy, Debug)]
pub struct Setup {
    pub(crate) nodes: Servers,
    pub(crate) clients: usize,
    /// How long a node waits for a request's dependencies before it refuses the request.
    pub(crate) max_wait_us: u64,
    /// How often a node rechecks its buffer.
    pub(crate) recheck_interval_us: u64,
    /// How often a node compares clocks with its next peer.
    pub(crate) anti_entropy_us: u64,
    /// How long a client waits before it resends a request.
    pub(crate) retry_us: u64,
    /// How long a client waits for an answer, in addition to `max_wait_us`.
    pub(crate) reply_timeout_us: u64,
    /// Broken on purpose: a node applies its peers' writes at once, ignoring their dependencies.
    pub(crate) no_buffer: bool,
    /// Broken on purpose: requests do not carry the client's dependencies.
    pub(crate) no_client_context: bool,
    /// Broken on purpose: a node ranks its peers' writes by origin alone.
    pub(crate) origin_tiebreak: bool,
    /// Broken on purpose: nodes never compare clocks.
    pub(crate) no_anti_entropy: bool,
    /// Broken on purpose: a client reads several keys with one request each.
    pub(crate) one_by_one: bool,
}

impl Setup {
    pub(crate) fn new(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
        let setup = Setup {
            nodes: Servers(values.count("nodes")),
            clients: values.count("clients"),
            max_wait_us: values.int("wait_ms"),
            recheck_interval_us: values.int("check_ms"),
            anti_entropy_us: values.int("anti_entropy_ms"),
            retry_us: values.int("retry_ms"),
            reply_timeout_us: values.int("answer_ms"),
            no_buffer: broken.contains(&"no-buffer"),
            no_client_context: broken.contains(&"no-client-context"),
            origin_tiebreak: broken.contains(&"origin-tiebreak"),
            no_anti_entropy: broken.contains(&"no-anti-entropy"),
            one_by_one: broken.contains(&"one-by-one"),
        };

        // A node contacts its peers in turn, so a full round takes one interval for each peer.
        let nodes = setup.nodes.count();
        let peers = setup.nodes.count() as u64 - 1;
        let round_us = setup.anti_entropy_us * peers;
        if round_us > spec::ROUND_US_MAX {
            let max_ms = spec::ROUND_US_MAX / 1000 / peers;
            let message = format!(
                "must be at most {max_ms} with {nodes} nodes, so that each contacts all others \
                 within 2 s"
            );
            return Err(InvalidValue::new("anti_entropy_ms", message));
        }
        Ok(setup)
    }
}

/// Parses a list of keys.
pub(crate) fn parse_keys(payload: &Payload) -> Result<Arc<[Arc<str>]>, InvalidValue> {
    Ok(read_keys(payload).map_err(|e| ("keys", e.what))?.into())
}

fn read_keys(payload: &Payload) -> Result<Vec<Arc<str>>, InputError> {
    let doc = JsonValue::parse(payload.json())?;
    let keys = doc
        .list()?
        .iter()
        .map(|key| Ok(Arc::from(key.string()?)))
        .collect::<Result<Vec<_>, _>>()?;
    if keys.is_empty() || keys.len() > spec::KEYS_MAX {
        return doc.error(format!("expected 1 to {} keys", spec::KEYS_MAX));
    }
    Ok(keys)
}

/// Parses a user-supplied clock: an object mapping node names to write counts, a list of all
/// counts, or `null`.
pub(crate) fn parse_vector(
    ctx: &Ctx,
    payload: &Payload,
) -> Result<Option<Arc<[u32]>>, InvalidValue> {
    let invalid = |message: String| InvalidValue::new("vector", message);
    let doc = JsonValue::parse(payload.json()).map_err(|e| invalid(e.what))?;
    if doc.is_null() {
        return Ok(None);
    }

    if let Ok(counts) = doc.list()
        && counts.len() == ctx.setup.nodes.count()
    {
        let read = |count: &JsonValue<'_>| match count.int(0, spec::CLOCK_COMPONENT_MAX.into()) {
            Ok(count) => Ok(count as u32),
            Err(error) => Err(invalid(error.what)),
        };
        return counts.iter().map(read).collect::<Result<_, _>>().map(Some);
    }

    if !doc.is_object() {
        return Err(invalid(
            "expected an object that maps nodes to write counts, such as {\"node1\": 2}".into(),
        ));
    }
    let mut object = doc.object().map_err(|e| invalid(e.what))?;
    let mut vector = vec![0; ctx.setup.nodes.count()];
    for (name, component) in ctx.names.iter().zip(&mut vector) {
        if let Some(count) = object.take(name) {
            let count = count
                .int(0, u64::from(spec::CLOCK_COMPONENT_MAX))
                .map_err(|e| invalid(format!("{name}: {}", e.what)))?;
            *component = count as u32;
        }
    }

    // The loop has taken every node's entry, so any key that is left is not a node.
    match object.keys().first() {
        None => Ok(Some(vector.into())),
        Some(key) => {
            let nodes = ctx.names[..ctx.setup.nodes.count()].join(", ");
            Err(invalid(format!(
                "there is no node {} (available: {nodes})",
                lightcone_base::json::quote(key)
            )))
        }
    }
}
