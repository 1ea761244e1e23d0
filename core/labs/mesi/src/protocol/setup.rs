//! Builds settings, processes and requests from validated fields.

mod contents;

use super::{Access, Ctx, Line, LineContent, Request};
use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_coherence::{
    CacheAction, CacheEvent, CacheGeometry, CoherenceConfig, CoherenceProtocol, LineState,
    Transition, config_from_names, lookup_transition, parse_decimal_address, parse_hex_address,
};
use lightcone_lab_common::process_names;
use lightcone_protocol::{InvalidValue, ProcessInfo};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, RequestAction};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Coherence needs at least two caches, and more than eight do not fit on a screen.
pub(crate) const CACHES_MIN: u64 = 2;
pub(crate) const CACHES_MAX: u64 = 8;
/// Maximum number of initial values in memory.
const MEMORY_LINES_MAX: usize = 1_000;
/// Maximum number of slots per cache in address mode; more could not usefully be displayed.
const SLOTS_MAX: usize = 4_096;
/// Base addresses of generated accesses to shared and private data.
pub(crate) const SHARED_BASE: u64 = 0x1000;
const PRIVATE_BASE: u64 = 0x10_0000;

/// Number of distinct values that a mix writes, small enough for short labels. It is prime so that
/// the value is independent of the decimal digits of `pick` that choose the access.
const DISTINCT_VALUES: u64 = 99_991;

/// How the bus chooses among waiting caches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Arbitration {
    Fifo,
    /// The next after the one that was served last.
    RoundRobin,
    /// The one with the lowest number.
    Fixed,
}

/// Settings. Times are in microseconds.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) caches: usize,
    pub(crate) coherence: CoherenceConfig,
    write_miss_flush: bool,
    has_decimal_addresses: bool,
    pub(crate) sets: usize,
    pub(crate) ways: usize,
    /// `None` in key mode.
    pub(crate) geometry: Option<CacheGeometry>,
    pub(crate) bus_us: u64,
    pub(crate) memory_us: u64,
    pub(crate) transfer_us: u64,
    pub(crate) retry_us: u64,
    pub(crate) arbitration: Arbitration,
    /// The line whose state the lanes show.
    pub(crate) shown_line: Option<Line>,
    /// What is in memory at the start, by line.
    pub(crate) memory: Vec<(Rc<str>, LineContent)>,
    /// What is in each cache at the start, the least recently used line first.
    pub(crate) contents: Vec<Vec<InitialLine>>,
    pub(crate) broken: Switches,
}

/// A line that is in a cache at the start.
#[derive(Clone, Debug)]
pub(crate) struct InitialLine {
    pub(crate) line: Line,
    pub(crate) state: LineState,
    pub(crate) content: LineContent,
}

/// Rules that are switched off on purpose.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Switches {
    pub(crate) no_invalidate: bool,
    pub(crate) no_flush: bool,
    pub(crate) exclusive_without_snoop: bool,
    pub(crate) stale_upgrade: bool,
    pub(crate) no_retry: bool,
}

impl Switches {
    pub(crate) fn any(self) -> bool {
        self.no_invalidate
            || self.no_flush
            || self.exclusive_without_snoop
            || self.stale_upgrade
            || self.no_retry
    }
}

impl Setup {
    /// The initial lines of memory, and then those of the caches, which are at least as recent.
    pub(crate) fn initial_contents(&self) -> impl Iterator<Item = &LineContent> {
        let memory = self.memory.iter().map(|(_, content)| content);
        memory.chain(self.contents.iter().flatten().map(|start| &start.content))
    }

    /// Each key's initial value as JSON.
    pub(crate) fn initial_values(&self) -> BTreeMap<Rc<str>, String> {
        let words = self.initial_contents().flat_map(LineContent::words);
        words
            .map(|(key, value)| (Rc::clone(key), value.json().into()))
            .collect()
    }

    pub(crate) fn protocol(&self) -> CoherenceProtocol {
        self.coherence.family
    }

    /// The entry of the protocol's table, in the variant that the settings choose.
    pub(crate) fn transition(&self, from: LineState, event: CacheEvent) -> Option<Transition> {
        let mut entry = lookup_transition(self.protocol(), from, event)?;
        if !self.write_miss_flush && event == CacheEvent::BusRdX && entry.does == CacheAction::Flush
        {
            entry.does = CacheAction::Supply;
        }
        Some(entry)
    }

    /// The bus is the last process.
    pub(crate) fn bus(&self) -> NodeId {
        self.caches as NodeId
    }

    /// Whether keys are addresses.
    pub(crate) fn by_address(&self) -> bool {
        self.geometry.is_some()
    }

    /// The line that contains a key, and the key in canonical form.
    pub(crate) fn locate_key(&self, key: &str) -> Result<(Line, Rc<str>), String> {
        let Some(geometry) = self.geometry else {
            if key.is_empty() {
                return Err("the key must not be empty".into());
            }
            let name: Rc<str> = key.into();
            return Ok((
                Line {
                    name: Rc::clone(&name),
                    set: 0,
                },
                name,
            ));
        };
        let address = if self.has_decimal_addresses {
            parse_decimal_address(key).ok_or("an address such as 216 or 0xd8")
        } else {
            parse_hex_address(key).ok_or("a hexadecimal address such as 0x1040")
        };
        let address = address.map_err(|form| format!("expected {form}, found {key:?}"))?;
        let number = geometry.line(address);
        let line = Line {
            name: format_address(geometry.base_address(number)),
            set: geometry.set(number),
        };
        Ok((line, format_address(address)))
    }
}

fn format_address(address: u64) -> Rc<str> {
    format!("{address:#x}").into()
}

pub(crate) fn parse_setup(
    values: Values<'_>,
    broken: &[&'static str],
) -> Result<Setup, InvalidValue> {
    let int = |name| values.int(name);
    let is_on = |name| broken.contains(&name);

    // Without a size, a cache is fully associative and has `lines` slots.
    let geometry = match int("size") {
        0 => None,
        size => {
            let field = if int("line").is_power_of_two() {
                "size"
            } else {
                "line"
            };
            let geometry = CacheGeometry::new(size, int("ways"), int("line"));
            Some(geometry.map_err(|message| (field, message))?)
        }
    };
    let (sets, ways) = geometry.map_or((1, values.count("lines")), |g| (g.sets(), g.ways()));
    if sets * ways > SLOTS_MAX {
        return Err(InvalidValue::new(
            "size",
            format!(
                "a cache in this lab can have at most {SLOTS_MAX} lines, not {}",
                sets * ways
            ),
        ));
    }

    let protocol = values.text("protocol");
    let write = values.text("write");
    let supplier = values.text("supplier");
    let rules = config_from_names(&protocol, &write, &supplier);
    let rules =
        rules.map_err(|(field, message)| (["protocol", "write", "supplier"][field], message))?;

    let mut setup = Setup {
        caches: values.count("caches"),
        coherence: rules,
        write_miss_flush: values.flag("write_miss_flush"),
        has_decimal_addresses: values.flag("decimal_addresses"),
        sets,
        ways,
        geometry,
        bus_us: int("bus_ms"),
        memory_us: int("memory_ms"),
        transfer_us: int("transfer_ms"),
        retry_us: int("retry_ms"),
        arbitration: match values.text("arbitration").as_str() {
            "round-robin" => Arbitration::RoundRobin,
            "fixed" => Arbitration::Fixed,
            _ => Arbitration::Fifo,
        },
        shown_line: None,
        memory: Vec::new(),
        contents: Vec::new(),
        broken: Switches {
            no_invalidate: is_on("no-invalidate"),
            no_flush: is_on("no-flush"),
            exclusive_without_snoop: is_on("exclusive-without-snoop"),
            stale_upgrade: is_on("stale-upgrade"),
            no_retry: is_on("no-retry"),
        },
    };

    // The remaining settings name keys, and locating a key needs the geometry.
    let show = values.text("show");
    if !show.is_empty() {
        let (line, _) = setup
            .locate_key(&show)
            .map_err(|message| ("show", message))?;
        setup.shown_line = Some(line);
    }
    setup.memory = parse_memory(&setup, &values.json("memory"))
        .map_err(|e| InvalidValue::from_input_error("memory", e))?;
    setup.contents = contents::parse_contents(&setup, &values.json("contents"))
        .map_err(|e| InvalidValue::from_input_error("contents", e))?;
    Ok(setup)
}

/// What is in memory at the start: `{"user_1": "Ada"}`.
fn parse_memory(
    setup: &Setup,
    payload: &Payload,
) -> Result<Vec<(Rc<str>, LineContent)>, InputError> {
    let doc = JsonValue::parse(payload.json())?;
    let mut object = doc.object()?;
    let keys = object.keys();
    if keys.len() > MEMORY_LINES_MAX {
        return doc.error(format!("expected at most {MEMORY_LINES_MAX} values"));
    }
    let mut lines: BTreeMap<Rc<str>, LineContent> = BTreeMap::new();
    for key in keys {
        let value = object.need(&key)?.payload()?;
        let (line, key) = setup
            .locate_key(&key)
            .or_else(|message| doc.error(message))?;
        let content = lines.entry(line.name).or_default();
        *content = content.with_value(&key, &value);
    }
    Ok(lines.into_iter().collect())
}

pub(crate) fn processes(setup: &Setup) -> Vec<ProcessInfo> {
    let caches = process_names::numbered("C", "cache", setup.caches);
    caches
        .chain([ProcessInfo {
            name: "bus".into(),
            role: "bus",
        }])
        .collect()
}

pub(crate) fn parse_request(
    ctx: &Ctx,
    node: NodeId,
    operation: &str,
    args: Values<'_>,
) -> Result<Request, InvalidValue> {
    let access = |key: &str, value| {
        let (line, key) = ctx
            .setup
            .locate_key(key)
            .map_err(|message| ("key", message))?;
        Ok(Request::Access(Rc::new(Access { line, key, value })))
    };
    match operation {
        "read" => access(&args.text("key"), None),
        "write" => access(&args.text("key"), Some(args.json("value"))),
        "access" => {
            let (key, value) = generate_access(ctx, node, args);
            access(&key, value)
        }
        "status" => Ok(Request::Status),
        "metrics" => Ok(Request::Metrics),
        other => unreachable!("{other} is not one of the lab's operations"),
    }
}

/// The read or write that a request asks for.
pub(crate) fn requested_access(ctx: &Ctx, request: &RequestAction) -> Option<Rc<Access>> {
    let args = Values::new(request.operation.args, &request.args);
    match parse_request(ctx, request.node, request.operation.name, args) {
        Ok(Request::Access(access)) => Some(access),
        _ => None,
    }
}

/// Derives a mix's access from its random number `pick`: the key and, for a write, the value.
fn generate_access(ctx: &Ctx, node: NodeId, args: Values<'_>) -> (String, Option<Payload>) {
    let int = |name| args.int(name);
    let pick = int("pick");
    let write = pick % 100 < int("write_percent");
    let shared = pick / 100 % 100 < int("shared_percent");
    let key_index = pick / 10_000 % int("keys");
    let key = match (ctx.setup.by_address(), shared) {
        (true, true) => format!("{:#x}", SHARED_BASE + key_index * int("stride")),
        (true, false) => format!(
            "{:#x}",
            PRIVATE_BASE * (u64::from(node) + 1) + key_index * int("stride")
        ),
        (false, true) => format!("s{key_index}"),
        (false, false) => format!("{}_{key_index}", ctx.name(node)),
    };
    // Different picks almost always write different values, which exposes stale reads.
    (
        key,
        write.then(|| Payload::from_text(&format!("v{:05}", pick % DISTINCT_VALUES))),
    )
}
