//! The state machine: the tree of znodes and the sessions.
//!
//! The leader turns each request into a transaction that contains its result (Zab §2: the primary's
//! state changes are incremental). A sequential node therefore gets its number before it is
//! proposed. A failed request is also a transaction, so all servers see it at the same position.

use super::Zxid;
use borsh::BorshSerialize;
use lightcone_base::shared_map::SharedMap;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
use std::rc::Rc;

/// A path in the tree.
pub(crate) type Path = Rc<str>;

/// The path of the root node, which always exists.
pub(crate) const ROOT: &str = "/";

/// A session's number, counted from 1; 0 is none.
pub(crate) type SessionId = u32;

#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Znode {
    /// The transaction that created it.
    pub(crate) czxid: Zxid,
    /// The transaction that last changed its data.
    pub(crate) mzxid: Zxid,
    /// The transaction that last changed its children.
    pub(crate) pzxid: Zxid,
    /// Number of changes to its data.
    pub(crate) version: u32,
    /// Number of the next sequential child: it counts the children created so far.
    pub(crate) next_sequence: i64,
    /// The session that owns an ephemeral node; 0 for a persistent node.
    pub(crate) owner: SessionId,
    pub(crate) data: Rc<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Session {
    pub(crate) client: NodeId,
    /// The client's connection on which the session was opened.
    pub(crate) conn: u32,
}

/// The replicated state.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Tree {
    #[borsh(serialize_with = "encode_below_root")]
    pub(crate) nodes: SharedMap<Path, Znode>,
    pub(crate) sessions: BTreeMap<SessionId, Session>,
    /// Number of sessions opened so far.
    pub(crate) sessions_opened: u32,
}

/// Omits the root from trace hashes, so that published hashes stay valid. Transactions that change
/// it are still hashed.
fn encode_below_root<W: borsh::io::Write>(
    nodes: &SharedMap<Path, Znode>,
    writer: &mut W,
) -> borsh::io::Result<()> {
    nodes
        .iter()
        .filter(|(path, _)| &***path != ROOT)
        .collect::<Vec<_>>()
        .serialize(writer)
}

/// The flags of a new node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub struct CreateFlags {
    /// The node is deleted when its session ends.
    pub(crate) ephemeral: bool,
    /// A sequence number is appended to the name.
    pub(crate) sequential: bool,
}

/// A client's operation on the tree.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Op {
    Create {
        path: Path,
        data: Rc<str>,
        kind: CreateFlags,
    },
    /// Deletes a node if its version matches. `None` matches any version.
    Delete {
        path: Path,
        version: Option<u32>,
    },
    /// Sets a node's data if its version matches. `None` matches any version.
    Set {
        path: Path,
        data: Rc<str>,
        version: Option<u32>,
    },
    /// Lists a node's children and optionally watches them.
    List {
        path: Path,
        watch: bool,
    },
    /// Checks whether a node exists and optionally watches it.
    Exists {
        path: Path,
        watch: bool,
    },
    Get {
        path: Path,
    },
    /// Waits until the client's server has applied all earlier transactions.
    Sync,
    /// Ends the session.
    Close,
    /// Reads and watches a node's data. A flag in `Get` would change published trace hashes.
    GetAndWatch {
        path: Path,
    },
}

impl Op {
    /// Whether a server can answer the operation locally.
    pub(crate) fn is_read(&self) -> bool {
        matches!(
            self,
            Op::List { .. } | Op::Exists { .. } | Op::Get { .. } | Op::GetAndWatch { .. }
        )
    }
}

/// Why a request fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, strum::IntoStaticStr)]
#[strum(const_into_str)]
pub enum OpError {
    NoNode,
    NodeExists,
    NotEmpty,
    BadVersion,
    /// Ephemeral nodes cannot have children.
    #[strum(serialize = "NoChildrenForEphemerals")]
    EphemeralParent,
    /// The root cannot be deleted.
    BadArguments,
}

impl OpError {
    /// ZooKeeper's name for the error.
    pub(crate) const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// What a transaction changes.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) enum TreeChange {
    /// Opens a session on the client's connection number `conn`.
    Open {
        session: SessionId,
        client: NodeId,
        conn: u32,
    },
    /// Ends a session and deletes its ephemeral nodes, listed in `gone`.
    Close {
        session: SessionId,
        client: NodeId,
        expired: bool,
        deleted: Rc<[Path]>,
    },
    /// `path` includes the sequence number, if any.
    Create {
        path: Path,
        data: Rc<str>,
        owner: SessionId,
    },
    Delete {
        path: Path,
    },
    Set {
        path: Path,
        data: Rc<str>,
    },
    /// A no-op that acts as a barrier.
    Sync,
    Failed(OpError),
}

/// Identifies the request behind a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Origin {
    pub(crate) client: NodeId,
    pub(crate) session: SessionId,
    /// The client's connection number.
    pub(crate) conn: u32,
    /// The client's request number.
    pub(crate) cxid: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(crate) struct Txn {
    /// `None` for a session expiry.
    pub(crate) origin: Option<Origin>,
    pub(crate) change: TreeChange,
}

/// The kind of a watch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub(crate) enum WatchKind {
    Node,
    Children,
    /// The creation of a node that does not exist yet. Differs from `Node` only when restored after
    /// a reconnect.
    Creation,
}

/// A one-time watch on a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct Watch {
    pub(crate) path: Path,
    pub(crate) kind: WatchKind,
}

impl Watch {
    /// The watch as a server stores it, with `Creation` replaced by `Node`.
    pub(crate) fn normalised(self) -> Watch {
        let kind = if self.kind == WatchKind::Creation {
            WatchKind::Node
        } else {
            self.kind
        };
        Watch { kind, ..self }
    }
}

/// The kind of a watch event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum WatchEvent {
    Created,
    Deleted,
    /// The node's data changed.
    Changed,
    /// A child was created or deleted.
    Children,
}

impl WatchEvent {
    /// ZooKeeper's name for the event.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            WatchEvent::Created => "NodeCreated",
            WatchEvent::Deleted => "NodeDeleted",
            WatchEvent::Changed => "NodeDataChanged",
            WatchEvent::Children => "NodeChildrenChanged",
        }
    }
}

fn watch_on(path: &Path, kind: WatchKind) -> Watch {
    Watch {
        path: Rc::clone(path),
        kind,
    }
}

/// The path of a node's parent. The root has none.
pub(crate) fn parent(path: &str) -> Option<&str> {
    let (parent_path, _) = path.rsplit_once('/')?;
    if path == ROOT {
        return None;
    }
    Some(if parent_path.is_empty() {
        ROOT
    } else {
        parent_path
    })
}

/// The path of a node's child.
pub(crate) fn child_path(path: &str, name: &str) -> Path {
    format!("{}/{name}", path.trim_end_matches('/')).into()
}

/// The last part of a path, or the whole path if it ends with a slash, as the root does.
pub(crate) fn node_name(path: &str) -> &str {
    path.rsplit('/')
        .next()
        .filter(|name| !name.is_empty())
        .unwrap_or(path)
}

/// Whether `text` is the root or an absolute path without empty components.
pub(crate) fn is_valid_path(text: &str) -> bool {
    text == ROOT
        || text
            .strip_prefix('/')
            .is_some_and(|rest| rest.split('/').all(|part| !part.is_empty()))
}

impl Tree {
    /// A tree with only the root, whose first sequential child gets the number `first_sequence`.
    pub(crate) fn new(first_sequence: i64) -> Tree {
        Tree {
            nodes: [(
                ROOT.into(),
                Znode {
                    next_sequence: first_sequence,
                    ..Znode::default()
                },
            )]
            .into_iter()
            .collect(),
            ..Tree::default()
        }
    }

    /// The sorted names of a node's children; `None` if the node does not exist.
    pub(crate) fn children(&self, path: &str) -> Option<Vec<&str>> {
        if !self.nodes.contains_key(path) {
            return None;
        }
        let prefix = child_path(path, "");
        let names = self
            .nodes
            .keys_after::<str>(&prefix)
            .map_while(|path| path.strip_prefix(&*prefix))
            .filter(|name| !name.contains('/'));
        Some(names.collect())
    }

    /// A session's ephemeral nodes.
    pub(crate) fn ephemeral_nodes(
        &self,
        session: SessionId,
    ) -> impl Iterator<Item = (&Path, &Znode)> {
        self.nodes
            .iter()
            .filter(move |(_, node)| node.owner == session && session != 0)
    }

    /// Turns a write into the change it makes to this tree. With `wraps`, sequence numbers overflow
    /// as signed 32-bit integers, as in ZooKeeper.
    pub(crate) fn prepare(&self, session: SessionId, op: &Op, wraps: bool) -> TreeChange {
        match op {
            Op::Create { path, data, kind } => {
                self.prepare_create(session, path, data, *kind, wraps)
            }
            Op::Delete { path, .. } if &**path == ROOT => TreeChange::Failed(OpError::BadArguments),
            Op::Delete { path, version } => match self.nodes.get(path) {
                None => TreeChange::Failed(OpError::NoNode),
                Some(node) if version.is_some_and(|v| v != node.version) => {
                    TreeChange::Failed(OpError::BadVersion)
                }
                Some(_) if self.children(path).is_some_and(|c| !c.is_empty()) => {
                    TreeChange::Failed(OpError::NotEmpty)
                }
                Some(_) => TreeChange::Delete {
                    path: Rc::clone(path),
                },
            },
            Op::Set {
                path,
                data,
                version,
            } => match self.nodes.get(path) {
                None => TreeChange::Failed(OpError::NoNode),
                Some(node) if version.is_some_and(|v| v != node.version) => {
                    TreeChange::Failed(OpError::BadVersion)
                }
                Some(_) => TreeChange::Set {
                    path: Rc::clone(path),
                    data: Rc::clone(data),
                },
            },
            Op::Close => self.prepare_close(session, false),
            Op::Sync => TreeChange::Sync,
            Op::List { .. } | Op::Exists { .. } | Op::Get { .. } | Op::GetAndWatch { .. } => {
                unreachable!("reads are answered locally and never become transactions")
            }
        }
    }

    fn prepare_create(
        &self,
        session: SessionId,
        path: &Path,
        data: &Rc<str>,
        flags: CreateFlags,
        wraps: bool,
    ) -> TreeChange {
        // A sequential create of "/" makes a child of the root whose name is only the number.
        let Some(parent_node) = self.nodes.get(parent(path).unwrap_or(ROOT)) else {
            return TreeChange::Failed(OpError::NoNode);
        };
        if parent_node.owner != 0 {
            return TreeChange::Failed(OpError::EphemeralParent);
        }
        let number = if wraps {
            i64::from(parent_node.next_sequence as i32)
        } else {
            parent_node.next_sequence
        };
        let full_path = if flags.sequential {
            format!("{path}{number:010}").into()
        } else {
            Rc::clone(path)
        };
        if self.nodes.contains_key(&full_path) {
            return TreeChange::Failed(OpError::NodeExists);
        }
        TreeChange::Create {
            path: full_path,
            data: Rc::clone(data),
            owner: if flags.ephemeral { session } else { 0 },
        }
    }

    /// The change that ends a session.
    pub(crate) fn prepare_close(&self, session: SessionId, expired: bool) -> TreeChange {
        // Closing a session that has already ended is a no-op.
        let Some(Session { client, .. }) = self.sessions.get(&session).copied() else {
            return TreeChange::Sync;
        };
        let deleted = self
            .ephemeral_nodes(session)
            .map(|(path, _)| Rc::clone(path))
            .collect();
        TreeChange::Close {
            session,
            client,
            expired,
            deleted,
        }
    }

    /// Applies a change and returns the watch events it can trigger, in order.
    pub(crate) fn apply(
        &mut self,
        zxid: Zxid,
        change: &TreeChange,
        first_sequence: i64,
    ) -> Vec<(Watch, WatchEvent)> {
        let mut events = Vec::new();
        match change {
            TreeChange::Open {
                session,
                client,
                conn,
            } => {
                self.sessions_opened = self.sessions_opened.max(*session);
                let opened = Session {
                    client: *client,
                    conn: *conn,
                };
                self.sessions.insert(*session, opened);
            }
            TreeChange::Close {
                session, deleted, ..
            } => {
                self.sessions.remove(session);
                for path in deleted.iter() {
                    self.remove(zxid, path, &mut events);
                }
            }
            TreeChange::Create { path, data, owner } => {
                let node = Znode {
                    czxid: zxid,
                    mzxid: zxid,
                    pzxid: zxid,
                    version: 0,
                    next_sequence: first_sequence,
                    owner: *owner,
                    data: Rc::clone(data),
                };
                self.nodes.insert(Rc::clone(path), node);
                events.push((watch_on(path, WatchKind::Node), WatchEvent::Created));
                self.update_parent(zxid, path, true, &mut events);
            }
            TreeChange::Delete { path } => self.remove(zxid, path, &mut events),
            TreeChange::Set { path, data } => {
                if let Some(node) = self.nodes.get_mut(path) {
                    node.mzxid = zxid;
                    node.version += 1;
                    node.data = Rc::clone(data);
                    events.push((watch_on(path, WatchKind::Node), WatchEvent::Changed));
                }
            }
            TreeChange::Sync | TreeChange::Failed(_) => {}
        }
        events
    }

    fn remove(&mut self, zxid: Zxid, path: &Path, events: &mut Vec<(Watch, WatchEvent)>) {
        let removed = self.nodes.remove(path);
        if removed.is_some() {
            events.push((watch_on(path, WatchKind::Node), WatchEvent::Deleted));
            events.push((watch_on(path, WatchKind::Children), WatchEvent::Deleted));
            self.update_parent(zxid, path, false, events);
        }
    }

    fn update_parent(
        &mut self,
        zxid: Zxid,
        path: &str,
        created: bool,
        events: &mut Vec<(Watch, WatchEvent)>,
    ) {
        let Some((parent_path, node)) =
            parent(path).and_then(|parent_path| self.nodes.get_key_value(parent_path))
        else {
            return;
        };
        let parent_path = Rc::clone(parent_path);
        let mut node = node.clone();
        node.pzxid = zxid;
        node.next_sequence += i64::from(created);
        self.nodes.insert(Rc::clone(&parent_path), node);
        events.push((
            Watch {
                path: parent_path,
                kind: WatchKind::Children,
            },
            WatchEvent::Children,
        ));
    }

    /// The event that a watch has missed since transaction `last_seen` (ZooKeeper's `setWatches`
    /// after a reconnect).
    pub(crate) fn missed_event(&self, watch: &Watch, last_seen: Zxid) -> Option<WatchEvent> {
        match (self.nodes.get(&watch.path), watch.kind) {
            (None, WatchKind::Creation) => None,
            (Some(_), WatchKind::Creation) => Some(WatchEvent::Created),
            (None, _) => Some(WatchEvent::Deleted),
            (Some(node), WatchKind::Children) => {
                (node.pzxid > last_seen).then_some(WatchEvent::Children)
            }
            (Some(node), WatchKind::Node) => {
                (node.mzxid > last_seen).then_some(WatchEvent::Changed)
            }
        }
    }
}

/// The sequence number and mode encoded in a lock node's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct QueuePosition {
    pub(crate) seq: i64,
    pub(crate) shared: bool,
}

/// Precedes the sequence number in the name of an exclusive lock node.
pub(crate) const WRITE_MARKER: &str = "lock-";
/// Precedes the sequence number in the name of a shared lock node.
pub(crate) const READ_MARKER: &str = "read-";

/// Parses a lock node's name; `None` for other nodes.
pub(crate) fn parse_queue_position(name: &str) -> Option<QueuePosition> {
    let find = |marker: &str| {
        name.rfind(marker)
            .map(|at| (at, &name[at + marker.len()..]))
    };
    let (shared, number) = match (find(WRITE_MARKER), find(READ_MARKER)) {
        (Some((lock, _)), Some((read, number))) if read > lock => (true, number),
        (Some((_, number)), _) => (false, number),
        (None, Some((_, number))) => (true, number),
        (None, None) => return None,
    };
    // ZooKeeper pads a sequence number to ten characters, so `thread-1` has none.
    if number.len() < 10 {
        return None;
    }
    let seq = number.parse().ok()?;
    Some(QueuePosition { seq, shared })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create(tree: &Tree, path: &str, kind: CreateFlags) -> TreeChange {
        tree.prepare(
            7,
            &Op::Create {
                path: path.into(),
                data: "".into(),
                kind,
            },
            false,
        )
    }

    #[test]
    fn names_are_numbered_by_the_children_ever_created() {
        let mut tree = Tree::new(0);
        let sequential = CreateFlags {
            ephemeral: true,
            sequential: true,
        };
        let change = create(&tree, "/l", CreateFlags::default());
        tree.apply(
            Zxid {
                epoch: 1,
                counter: 1,
            },
            &change,
            0,
        );
        for (counter, expected) in [(2, "/l/x-lock-0000000000"), (3, "/l/x-lock-0000000001")] {
            let change = create(&tree, "/l/x-lock-", sequential);
            let TreeChange::Create { path, owner, .. } = &change else {
                panic!("{change:?}")
            };
            assert_eq!((&**path, *owner), (expected, 7));
            tree.apply(Zxid { epoch: 1, counter }, &change, 0);
        }
        let deleted = tree.prepare(
            7,
            &Op::Delete {
                path: "/l/x-lock-0000000000".into(),
                version: None,
            },
            false,
        );
        tree.apply(
            Zxid {
                epoch: 1,
                counter: 4,
            },
            &deleted,
            0,
        );
        let TreeChange::Create { path, .. } = create(&tree, "/l/x-lock-", sequential) else {
            panic!("a sequential create succeeds")
        };
        assert_eq!(
            &*path, "/l/x-lock-0000000002",
            "a number is never given twice"
        );
        assert_eq!(tree.children("/l"), Some(vec!["x-lock-0000000001"]));
        tree.apply(
            Zxid {
                epoch: 1,
                counter: 5,
            },
            &TreeChange::Open {
                session: 7,
                client: 3,
                conn: 1,
            },
            0,
        );
        let deleted = ["/l/x-lock-0000000001".into()].into();
        assert_eq!(
            tree.prepare_close(7, true),
            TreeChange::Close {
                session: 7,
                client: 3,
                expired: true,
                deleted
            }
        );
    }

    #[test]
    fn requests_fail_as_in_zookeeper() {
        let mut tree = Tree::new(0);
        let prepare = |tree: &Tree, op: Op| tree.prepare(1, &op, false);
        assert_eq!(
            create(&tree, "/a/b", CreateFlags::default()),
            TreeChange::Failed(OpError::NoNode)
        );
        for (counter, path) in [(1, "/a"), (2, "/a/b")] {
            let created = create(&tree, path, CreateFlags::default());
            tree.apply(Zxid { epoch: 1, counter }, &created, 0);
        }
        assert_eq!(
            create(&tree, "/a", CreateFlags::default()),
            TreeChange::Failed(OpError::NodeExists)
        );
        let delete = |path: &str, version| Op::Delete {
            path: path.into(),
            version,
        };
        assert_eq!(
            prepare(&tree, delete("/a", None)),
            TreeChange::Failed(OpError::NotEmpty)
        );
        assert_eq!(
            prepare(&tree, delete("/a/b", Some(3))),
            TreeChange::Failed(OpError::BadVersion)
        );
        assert_eq!(
            prepare(&tree, delete("/c", None)),
            TreeChange::Failed(OpError::NoNode)
        );
        let set = Op::Set {
            path: "/a/b".into(),
            data: "x".into(),
            version: Some(0),
        };
        let change = prepare(&tree, set.clone());
        tree.apply(
            Zxid {
                epoch: 1,
                counter: 3,
            },
            &change,
            0,
        );
        assert_eq!(
            prepare(&tree, set),
            TreeChange::Failed(OpError::BadVersion),
            "it was changed in between"
        );
    }

    #[test]
    fn the_queue_position_is_parsed_from_the_end_of_a_name() {
        assert_eq!(
            parse_queue_position("c1.4-lock-0000000003"),
            Some(QueuePosition {
                seq: 3,
                shared: false
            })
        );
        assert_eq!(
            parse_queue_position("c1.4-read-0000000012"),
            Some(QueuePosition {
                seq: 12,
                shared: true
            })
        );
        assert_eq!(
            parse_queue_position("lock--2147483648"),
            Some(QueuePosition {
                seq: -2_147_483_648,
                shared: false
            })
        );
        assert_eq!(parse_queue_position("election-1"), None);
        assert!(
            is_valid_path("/a/b")
                && !is_valid_path("/a/")
                && !is_valid_path("a")
                && is_valid_path("/")
                && !is_valid_path("//a")
        );
    }
}
