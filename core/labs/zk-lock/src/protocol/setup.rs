//! Builds settings, processes and requests from validated fields.

use super::file::Lines;
use super::tree::{self, CreateFlags, Op, Path};
use borsh::BorshSerialize;
use lightcone_base::json::{InputError, JsonValue, Payload};
use lightcone_lab_common::process_names::{self, Servers};
use lightcone_protocol::{InvalidValue, ProcessInfo};
use lightcone_spec::Values;
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Longest text of a line or of a node's data, in bytes.
pub(crate) const TEXT_BYTES_MAX: usize = 1_000;
/// The default lock for the file.
pub(crate) const DEFAULT_LOCK_PATH: &str = "/lock";
/// Maximum initial number of lines in the file.
const LINES_MAX: usize = 100;
/// Maximum initial counter value, far from overflow.
const COUNTER_MAX: u64 = 1_000_000_000;
/// Upper limit on the ping interval, which is otherwise a third of the session timeout, as in
/// ZooKeeper.
const PING_US_MAX: u64 = 1_000_000;

/// Maximum period of routine traffic. It must be below 3 s, the time without progress after which
/// liveness is checked.
pub(crate) const PERIOD_US_MAX: u64 = 500_000;
/// The longest session timeout that a server grants, in ticks (ZooKeeper's default
/// `maxSessionTimeout`).
pub(crate) const SESSION_TICKS_MAX: u64 = 20;
/// The shortest session timeout (`minSessionTimeout`). The leader learns of session activity only
/// once per tick.
const SESSION_TICKS_MIN: u64 = 2;

/// The range of session timeouts that a client may ask for.
pub(crate) const SESSION_RANGE_US: (u64, u64) = (30_000, 60_000_000);

/// How a lock is held.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, strum::IntoStaticStr,
)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum LockMode {
    Shared,
    Exclusive,
}

impl LockMode {
    pub(crate) const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A user's request to a client. In file jobs, `path` names the lock to use.
#[derive(Clone, Debug, BorshSerialize)]
pub enum Job {
    /// Acquires a lock and keeps it.
    Lock {
        path: Path,
        mode: LockMode,
        /// `None` waits indefinitely.
        timeout_us: Option<u64>,
        /// If false, the request fails instead of waiting.
        blocking: bool,
    },
    /// Stops waiting for a lock.
    Cancel(Path),
    /// Releases a lock, or the shared lock if the flag is set. The flag is not serialised, because
    /// the trace hash already covers it through the request.
    Unlock(Path, #[borsh(skip)] bool),
    /// Increments the counter `times` times, each time under a lock.
    Increment {
        times: u32,
        path: Option<Path>,
    },
    /// Appends a line to the file.
    Append {
        text: Rc<str>,
        path: Option<Path>,
    },
    Read {
        path: Option<Path>,
    },
    /// Replaces the file's text with one line.
    Write {
        text: Rc<str>,
        path: Option<Path>,
    },
    /// A tree operation, as in ZooKeeper's shell.
    Tree(Op),
}

impl Job {
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Job::Lock { .. } => "lock",
            Job::Cancel(_) => "cancel",
            Job::Unlock(..) => "unlock",
            Job::Increment { .. } => "increment",
            Job::Append { .. } => "append",
            Job::Read { .. } => "read",
            Job::Write { .. } => "write",
            Job::Tree(op) => match op {
                Op::Create { .. } => "create",
                Op::Set { .. } => "set",
                Op::Get { .. } | Op::GetAndWatch { .. } => "get",
                Op::List { .. } => "ls",
                Op::Exists { .. } => "stat",
                Op::Delete { .. } => "delete",
                Op::Sync => "sync",
                Op::Close => "close",
            },
        }
    }
}

/// Settings. Times are in microseconds.
#[derive(Clone, Debug)]
pub struct Setup {
    pub(crate) servers: Servers,
    pub(crate) clients: usize,
    pub(crate) per_client: Vec<ClientSetup>,
    pub(crate) tick_us: u64,
    pub(crate) retry_us: u64,
    pub(crate) work_us: u64,
    pub(crate) snapshot_every: u32,
    /// Waiters watch the whole queue instead of only their predecessor.
    pub(crate) watch_all: bool,
    /// Whether a client also lets its session expire on its own clock.
    pub(crate) local_expiry: bool,
    /// Whether a client may lock a lock that it already holds.
    pub(crate) reentrant: bool,
    /// The number that a lock's first node gets.
    pub(crate) first_sequence: i64,
    pub(crate) initial_counter: u64,
    pub(crate) initial_lines: Lines,
    pub(crate) broken: Switches,
}

/// One client's connection settings. The servers read its timeout from here, not from its
/// connection request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientSetup {
    /// The server to try first.
    pub(crate) server: NodeId,
    /// The session timeout that the client asks for.
    pub(crate) requested_session_us: u64,
    /// The session timeout that the servers grant.
    pub(crate) session_us: u64,
}

impl ClientSetup {
    /// Time between two pings of a client.
    pub(crate) fn ping_interval_us(self) -> u64 {
        (self.session_us / 3).min(PING_US_MAX)
    }

    /// How long a client waits for any message before it drops the connection (ZooKeeper's read
    /// timeout).
    pub(crate) fn read_timeout_us(self) -> u64 {
        self.session_us / 3 * 2
    }

    /// The connection timeout per server. As in ZooKeeper, a client can try all servers within one
    /// session timeout.
    pub(crate) fn connect_timeout_us(self, servers: Servers) -> u64 {
        self.session_us / servers.count() as u64
    }
}

/// Rules that are switched off on purpose.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Switches {
    pub(crate) no_fencing: bool,
    pub(crate) fence_writes_only: bool,
    pub(crate) commit_without_quorum: bool,
    pub(crate) sort_by_name: bool,
    pub(crate) sequence_wraps: bool,
    pub(crate) persistent_nodes: bool,
    pub(crate) check_then_watch: bool,
    pub(crate) no_guid: bool,
    pub(crate) watches_forgotten: bool,
    pub(crate) deaf_to_expiry: bool,
    pub(crate) close_keeps_waiting: bool,
    pub(crate) no_hold_count: bool,
    pub(crate) downgrade_requeues: bool,
}

impl Setup {
    /// The process that keeps the file.
    pub(crate) fn file_node(&self) -> NodeId {
        (self.servers.count() + self.clients) as NodeId
    }

    pub(crate) fn client(&self, client: NodeId) -> ClientSetup {
        self.per_client[usize::from(client) - self.servers.count()]
    }

    /// The range of the timeout between a leader and its followers (ZooKeeper's `syncLimit`).
    pub(crate) fn sync_timeout_us(&self) -> (u64, u64) {
        (4 * self.tick_us, 6 * self.tick_us)
    }
}

pub(crate) fn parse(values: Values<'_>, broken: &[&'static str]) -> Result<Setup, InvalidValue> {
    let is_on = |name| broken.contains(&name);
    let (initial_counter, initial_lines) = parse_initial_file(&values.json("file"))
        .map_err(|e| InvalidValue::from_input_error("file", e))?;
    let servers = Servers(values.count("servers"));
    if servers.count().is_multiple_of(2) {
        return Err(InvalidValue::new(
            "servers",
            "an ensemble must have 1, 3 or 5 servers, since an even number adds no fault tolerance",
        ));
    }
    Ok(Setup {
        servers,
        clients: values.count("clients"),
        per_client: parse_client_setups(values, servers)
            .map_err(|e| InvalidValue::from_input_error("per_client", e))?,
        tick_us: values.int("tick_ms"),
        retry_us: values.int("retry_ms"),
        work_us: values.int("work_ms"),
        snapshot_every: values.int("snapshot_every") as u32,
        watch_all: values.text("watch") == "all",
        local_expiry: values.flag("local_expiry"),
        // Two broken variants concern re-entrant locks, so either of them turns re-entrancy on.
        reentrant: values.flag("reentrant")
            || is_on("no-hold-count")
            || is_on("downgrade-requeues"),
        first_sequence: values.int("first_sequence") as i64,
        initial_counter,
        initial_lines: initial_lines.into_iter().collect(),
        broken: Switches {
            no_fencing: is_on("no-fencing"),
            fence_writes_only: is_on("fence-writes-only"),
            commit_without_quorum: is_on("commit-without-quorum"),
            sort_by_name: is_on("sort-by-name"),
            sequence_wraps: is_on("sequence-wraps"),
            persistent_nodes: is_on("persistent-nodes"),
            check_then_watch: is_on("check-then-watch"),
            no_guid: is_on("no-guid"),
            watches_forgotten: is_on("watches-forgotten"),
            deaf_to_expiry: is_on("deaf-to-expiry"),
            close_keeps_waiting: is_on("close-keeps-waiting"),
            no_hold_count: is_on("no-hold-count"),
            downgrade_requeues: is_on("downgrade-requeues"),
        },
    })
}

/// Parses `{"c1": {"server": "zk2", "session_ms": 500}}` and fills in the defaults.
fn parse_client_setups(
    values: Values<'_>,
    servers: Servers,
) -> Result<Vec<ClientSetup>, InputError> {
    let payload = values.json("per_client");
    let tick_us = values.int("tick_ms");
    let mut object = JsonValue::parse(payload.json())?.object()?;
    let mut clients = Vec::new();
    for i in 0..values.count("clients") {
        let mut server = (i % servers.count()) as NodeId;
        let mut requested_session_us = values.int("session_ms");
        if let Some(overrides) = object.take(&format!("c{}", i + 1)) {
            let mut overrides = overrides.object()?;
            if let Some(selected) = overrides.take("server") {
                let name = selected.string()?;
                match servers
                    .all()
                    .find(|server| name == format!("zk{}", server + 1))
                {
                    Some(found) => server = found,
                    None => return selected.error(format!("there is no server {name}")),
                }
            }
            if let Some(timeout) = overrides.take("session_ms") {
                requested_session_us = timeout.millis(SESSION_RANGE_US.0, SESSION_RANGE_US.1)?;
            }
            overrides.finish()?;
        }
        let session_us =
            requested_session_us.clamp(SESSION_TICKS_MIN * tick_us, SESSION_TICKS_MAX * tick_us);
        clients.push(ClientSetup {
            server,
            requested_session_us,
            session_us,
        });
    }
    object.finish()?;
    Ok(clients)
}

/// Parses the file's initial contents: `{"counter": 0, "lines": []}`.
fn parse_initial_file(payload: &Payload) -> Result<(u64, Vec<Rc<str>>), InputError> {
    let doc = JsonValue::parse(payload.json())?;
    let mut object = doc.object()?;
    let counter = object
        .take("counter")
        .map_or(Ok(0), |counter| counter.int(0, COUNTER_MAX))?;
    let mut lines: Vec<Rc<str>> = Vec::new();
    if let Some(value) = object.take("lines") {
        for line in value.list()? {
            let text = line.string()?;
            if text.len() > TEXT_BYTES_MAX {
                return line.error(format!("a line can have at most {} bytes", TEXT_BYTES_MAX));
            }
            lines.push(text.into());
        }
        if lines.len() > LINES_MAX {
            return value.error(format!("the file can have at most {LINES_MAX} lines"));
        }
    }
    object.finish()?;
    Ok((counter, lines))
}

pub(crate) fn processes(setup: &Setup) -> Vec<ProcessInfo> {
    let servers = process_names::numbered("zk", "server", setup.servers.count());
    let clients = process_names::numbered("c", "client", setup.clients);
    servers
        .chain(clients)
        .chain([ProcessInfo {
            name: "file".into(),
            role: "file",
        }])
        .collect()
}

pub(crate) fn parse_mode(text: &str) -> LockMode {
    if text == "shared" {
        LockMode::Shared
    } else {
        LockMode::Exclusive
    }
}

/// Reads an argument that must be an absolute path.
fn parse_path(args: Values<'_>, name: &'static str) -> Result<Rc<str>, InvalidValue> {
    let text = args.text(name);
    if tree::is_valid_path(&text) {
        Ok(text.into())
    } else {
        Err(InvalidValue::new(
            name,
            format!("expected a path such as \"/lock\", found \"{text}\""),
        ))
    }
}

/// Reads the `path` argument; `None` if it is empty.
fn parse_optional_path(args: Values<'_>) -> Result<Option<Rc<str>>, InvalidValue> {
    if args.text("path").is_empty() {
        Ok(None)
    } else {
        parse_path(args, "path").map(Some)
    }
}

/// Reads the `version` argument; `None` for "any".
fn parse_version(args: Values<'_>) -> Result<Option<u32>, InvalidValue> {
    match args.text("version").as_str() {
        "any" => Ok(None),
        text => match text.parse() {
            Ok(version) => Ok(Some(version)),
            Err(_) => Err(InvalidValue::new(
                "version",
                format!("expected a whole number or \"any\", found \"{text}\""),
            )),
        },
    }
}

pub(crate) fn parse_request(operation: &str, args: Values<'_>) -> Result<Job, InvalidValue> {
    Ok(match operation {
        "lock" => Job::Lock {
            path: parse_path(args, "path")?,
            mode: parse_mode(&args.text("mode")),
            timeout_us: Some(args.int("timeout_ms")).filter(|us| *us > 0),
            blocking: args.flag("blocking"),
        },
        "cancel" => Job::Cancel(parse_path(args, "path")?),
        "unlock" => Job::Unlock(parse_path(args, "path")?, args.flag("shared")),
        "increment" => Job::Increment {
            times: args.int("times") as u32,
            path: parse_optional_path(args)?,
        },
        "append" => Job::Append {
            text: args.text("text").into(),
            path: parse_optional_path(args)?,
        },
        "read" => Job::Read {
            path: parse_optional_path(args)?,
        },
        "write" => Job::Write {
            text: args.text("text").into(),
            path: parse_optional_path(args)?,
        },
        "create" => {
            let kind = CreateFlags {
                ephemeral: args.flag("ephemeral"),
                sequential: args.flag("sequential"),
            };
            // The server appends a number to a sequential name, so "/queue/" is a valid prefix.
            // Validate the path with a digit appended.
            let is_prefix = kind.sequential && tree::is_valid_path(&(args.text("path") + "0"));
            let path = if is_prefix {
                args.text("path").into()
            } else {
                parse_path(args, "path")?
            };
            Job::Tree(Op::Create {
                path,
                data: args.text("data").into(),
                kind,
            })
        }
        "set" => Job::Tree(Op::Set {
            path: parse_path(args, "path")?,
            data: args.text("data").into(),
            version: parse_version(args)?,
        }),
        "get" if args.flag("watch") => Job::Tree(Op::GetAndWatch {
            path: parse_path(args, "path")?,
        }),
        "get" => Job::Tree(Op::Get {
            path: parse_path(args, "path")?,
        }),
        "ls" => Job::Tree(Op::List {
            path: parse_path(args, "path")?,
            watch: args.flag("watch"),
        }),
        "stat" => Job::Tree(Op::Exists {
            path: parse_path(args, "path")?,
            watch: args.flag("watch"),
        }),
        "delete" => Job::Tree(Op::Delete {
            path: parse_path(args, "path")?,
            version: parse_version(args)?,
        }),
        "sync" => Job::Tree(Op::Sync),
        "close" => Job::Tree(Op::Close),
        other => unreachable!("{other} is not in the table of operations"),
    })
}
