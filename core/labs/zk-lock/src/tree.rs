//! The state machine: the tree of znodes and the sessions.
//!
//! The leader turns each request into a transaction that contains its result (Zab §2: the primary's state changes are
//! incremental). A sequential node therefore gets its number before it is proposed. A failed request is also a
//! transaction, so all servers see it at the same position.

use super::log::Zxid;
use borsh::BorshSerialize;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
use std::rc::Rc;

/// A path in the tree.
pub(super) type Path = Rc<str>;

/// The path of the root node, which always exists.
pub(super) const ROOT: &str = "/";

/// A session's number, counted from 1; 0 is none.
pub(super) type SessionId = u32;

#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub(super) struct Znode {
    /// The transaction that created it.
    pub(super) czxid: Zxid,
    /// The transaction that last changed its data.
    pub(super) mzxid: Zxid,
    /// The transaction that last changed its children.
    pub(super) pzxid: Zxid,
    /// Number of changes to its data.
    pub(super) version: u32,
    /// Number of the next sequential child: it counts the children created so far.
    pub(super) next: i64,
    /// The session that owns an ephemeral node; 0 for a persistent node.
    pub(super) owner: SessionId,
    pub(super) data: Rc<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) struct Session {
    pub(super) client: NodeId,
    /// The client's connection on which the session was opened.
    pub(super) conn: u32,
}

/// The replicated state.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub(super) struct Tree {
    #[borsh(serialize_with = "encode_below_root")]
    pub(super) nodes: BTreeMap<Path, Znode>,
    pub(super) sessions: BTreeMap<SessionId, Session>,
    /// Number of sessions opened so far.
    pub(super) opened: u32,
}

/// Omits the root from trace hashes, so that published hashes stay valid. Transactions that change it are still hashed.
fn encode_below_root<W: borsh::io::Write>(nodes: &BTreeMap<Path, Znode>, writer: &mut W) -> borsh::io::Result<()> {
    nodes.iter().filter(|(path, _)| &***path != ROOT).collect::<Vec<_>>().serialize(writer)
}

/// The flags of a new node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub struct Kind {
    /// The node is deleted when its session ends.
    pub(super) ephemeral: bool,
    /// A sequence number is appended to the name.
    pub(super) sequential: bool,
}

/// A client's operation on the tree.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Op {
    Create {
        path: Path,
        data: Rc<str>,
        kind: Kind,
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
    pub(super) fn is_read(&self) -> bool {
        matches!(self, Op::List { .. } | Op::Exists { .. } | Op::Get { .. } | Op::GetAndWatch { .. })
    }
}

/// Why a request fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, strum::IntoStaticStr)]
#[strum(const_into_str)]
pub enum Fault {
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

impl Fault {
    /// ZooKeeper's name for the error.
    pub(super) const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// What a transaction changes.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) enum Change {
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
        gone: Rc<[Path]>,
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
    Failed(Fault),
}

/// Identifies the request behind a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Origin {
    pub(super) client: NodeId,
    pub(super) session: SessionId,
    /// The client's connection number.
    pub(super) conn: u32,
    /// The client's request number.
    pub(super) cxid: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub(super) struct Txn {
    /// `None` for a session expiry.
    pub(super) origin: Option<Origin>,
    pub(super) change: Change,
}

/// The kind of a watch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub(super) enum Watched {
    Node,
    Children,
    /// The creation of a node that does not exist yet. Differs from `Node` only when restored after a reconnect.
    Coming,
}

/// A one-time watch on a node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize)]
pub struct Watch {
    pub(super) path: Path,
    pub(super) what: Watched,
}

impl Watch {
    /// The watch as a server stores it, with `Coming` replaced by `Node`.
    pub(super) fn kept(self) -> Watch {
        let what = if self.what == Watched::Coming { Watched::Node } else { self.what };
        Watch { what, ..self }
    }
}

/// The kind of a watch event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub enum Happened {
    Created,
    Deleted,
    /// The node's data changed.
    Changed,
    /// A child was created or deleted.
    Children,
}

impl Happened {
    /// ZooKeeper's name for the event.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Happened::Created => "NodeCreated",
            Happened::Deleted => "NodeDeleted",
            Happened::Changed => "NodeDataChanged",
            Happened::Children => "NodeChildrenChanged",
        }
    }
}

/// The path of a node's parent. The root has none.
pub(super) fn parent(path: &str) -> Option<&str> {
    let (above, _) = path.rsplit_once('/').filter(|_| path != ROOT)?;
    Some(if above.is_empty() { ROOT } else { above })
}

/// The path of a node's child.
pub(super) fn child(path: &str, name: &str) -> Path {
    format!("{}/{name}", path.trim_end_matches('/')).into()
}

/// The last part of a path, or the whole path if it ends with a slash, as the root does.
pub(super) fn name(path: &str) -> &str {
    path.rsplit('/').next().filter(|name| !name.is_empty()).unwrap_or(path)
}

/// Whether `text` is the root or an absolute path without empty components.
pub(super) fn is_path(text: &str) -> bool {
    text == ROOT || text.strip_prefix('/').is_some_and(|rest| rest.split('/').all(|part| !part.is_empty()))
}

impl Tree {
    /// A tree with only the root, whose first sequential child gets the number `first`.
    pub(super) fn new(first: i64) -> Tree {
        Tree { nodes: [(ROOT.into(), Znode { next: first, ..Znode::default() })].into(), ..Tree::default() }
    }

    /// The sorted names of a node's children; `None` if the node does not exist.
    pub(super) fn children(&self, path: &str) -> Option<Vec<&str>> {
        self.nodes.get(path)?;
        let prefix = child(path, "");
        let below = self.nodes.range::<str, _>((std::ops::Bound::Excluded(&*prefix), std::ops::Bound::Unbounded));
        let names = below.map_while(|(path, _)| path.strip_prefix(&*prefix)).filter(|name| !name.contains('/'));
        Some(names.collect())
    }

    /// A session's ephemeral nodes.
    pub(super) fn owned(&self, session: SessionId) -> impl Iterator<Item = (&Path, &Znode)> {
        self.nodes.iter().filter(move |(_, node)| node.owner == session && session != 0)
    }

    /// Turns a write into the change it makes to this tree. With `wraps`, sequence numbers overflow as signed 32-bit
    /// integers, as in ZooKeeper.
    pub(super) fn prepare(&self, session: SessionId, op: &Op, wraps: bool) -> Change {
        match op {
            Op::Create { path, data, kind } => self.prepare_create(session, (path, data, *kind), wraps),
            Op::Delete { path, .. } if &**path == ROOT => Change::Failed(Fault::BadArguments),
            Op::Delete { path, version } => match self.nodes.get(path) {
                None => Change::Failed(Fault::NoNode),
                Some(node) if version.is_some_and(|v| v != node.version) => Change::Failed(Fault::BadVersion),
                Some(_) if self.children(path).is_some_and(|c| !c.is_empty()) => Change::Failed(Fault::NotEmpty),
                Some(_) => Change::Delete { path: Rc::clone(path) },
            },
            Op::Set { path, data, version } => match self.nodes.get(path) {
                None => Change::Failed(Fault::NoNode),
                Some(node) if version.is_some_and(|v| v != node.version) => Change::Failed(Fault::BadVersion),
                Some(_) => Change::Set { path: Rc::clone(path), data: Rc::clone(data) },
            },
            Op::Close => self.close(session, false),
            Op::Sync => Change::Sync,
            Op::List { .. } | Op::Exists { .. } | Op::Get { .. } | Op::GetAndWatch { .. } => {
                unreachable!("a server answers that by itself")
            }
        }
    }

    fn prepare_create(&self, session: SessionId, (path, data, kind): (&Path, &Rc<str>, Kind), wraps: bool) -> Change {
        // A sequential create of "/" makes a child of the root whose name is only the number.
        let Some(above) = self.nodes.get(parent(path).unwrap_or(ROOT)) else { return Change::Failed(Fault::NoNode) };
        if above.owner != 0 {
            return Change::Failed(Fault::EphemeralParent);
        }
        let number = if wraps { i64::from(above.next as i32) } else { above.next };
        let full = if kind.sequential { format!("{path}{number:010}").into() } else { Rc::clone(path) };
        if self.nodes.contains_key(&full) {
            return Change::Failed(Fault::NodeExists);
        }
        Change::Create { path: full, data: Rc::clone(data), owner: if kind.ephemeral { session } else { 0 } }
    }

    /// The change that ends a session.
    pub(super) fn close(&self, session: SessionId, expired: bool) -> Change {
        // Closing a session that has already ended is a no-op.
        let Some(Session { client, .. }) = self.sessions.get(&session).copied() else { return Change::Sync };
        let gone = self.owned(session).map(|(path, _)| Rc::clone(path)).collect();
        Change::Close { session, client, expired, gone }
    }

    /// Applies a change and returns the watch events it can trigger, in order.
    pub(super) fn apply(&mut self, zxid: Zxid, change: &Change, first: i64) -> Vec<(Watch, Happened)> {
        let mut happened = Vec::new();
        match change {
            Change::Open { session, client, conn } => {
                self.opened = self.opened.max(*session);
                self.sessions.insert(*session, Session { client: *client, conn: *conn });
            }
            Change::Close { session, gone, .. } => {
                self.sessions.remove(session);
                gone.iter().for_each(|path| self.remove(zxid, path, &mut happened));
            }
            Change::Create { path, data, owner } => {
                let node = Znode {
                    czxid: zxid,
                    mzxid: zxid,
                    pzxid: zxid,
                    version: 0,
                    next: first,
                    owner: *owner,
                    data: Rc::clone(data),
                };
                self.nodes.insert(Rc::clone(path), node);
                happened.push((Watch { path: Rc::clone(path), what: Watched::Node }, Happened::Created));
                self.child_changed(zxid, path, true, &mut happened);
            }
            Change::Delete { path } => self.remove(zxid, path, &mut happened),
            Change::Set { path, data } => {
                if let Some(node) = self.nodes.get_mut(path) {
                    (node.mzxid, node.version, node.data) = (zxid, node.version + 1, Rc::clone(data));
                    happened.push((Watch { path: Rc::clone(path), what: Watched::Node }, Happened::Changed));
                }
            }
            Change::Sync | Change::Failed(_) => {}
        }
        happened
    }

    fn remove(&mut self, zxid: Zxid, path: &Path, happened: &mut Vec<(Watch, Happened)>) {
        if self.nodes.remove(path).is_some() {
            happened.push((Watch { path: Rc::clone(path), what: Watched::Node }, Happened::Deleted));
            happened.push((Watch { path: Rc::clone(path), what: Watched::Children }, Happened::Deleted));
            self.child_changed(zxid, path, false, happened);
        }
    }

    fn child_changed(&mut self, zxid: Zxid, path: &str, created: bool, happened: &mut Vec<(Watch, Happened)>) {
        let Some((above, node)) = parent(path).and_then(|above| self.nodes.get_key_value(above)) else { return };
        let (above, mut node) = (Rc::clone(above), node.clone());
        node.pzxid = zxid;
        node.next += i64::from(created);
        self.nodes.insert(Rc::clone(&above), node);
        happened.push((Watch { path: above, what: Watched::Children }, Happened::Children));
    }

    /// The event that a watch has missed since transaction `seen` (ZooKeeper's `setWatches` after a reconnect).
    pub(super) fn missed(&self, watch: &Watch, seen: Zxid) -> Option<Happened> {
        match (self.nodes.get(&watch.path), watch.what) {
            (None, Watched::Coming) => None,
            (Some(_), Watched::Coming) => Some(Happened::Created),
            (None, _) => Some(Happened::Deleted),
            (Some(node), Watched::Children) => (node.pzxid > seen).then_some(Happened::Children),
            (Some(node), Watched::Node) => (node.mzxid > seen).then_some(Happened::Changed),
        }
    }
}

/// The sequence number and mode encoded in a lock node's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) seq: i64,
    pub(super) shared: bool,
}

/// Precedes the sequence number in the name of an exclusive lock node.
pub(super) const LOCK: &str = "lock-";
/// Precedes the sequence number in the name of a shared lock node.
pub(super) const READ: &str = "read-";

/// Parses a lock node's name; `None` for other nodes.
pub(super) fn place(name: &str) -> Option<Place> {
    let find = |word: &str| name.rfind(word).map(|at| (at, &name[at + word.len()..]));
    let (shared, number) = match (find(LOCK), find(READ)) {
        (Some((lock, _)), Some((read, number))) if read > lock => (true, number),
        (Some((_, number)), _) => (false, number),
        (None, Some((_, number))) => (true, number),
        (None, None) => return None,
    };
    Some(Place { seq: number.parse().ok()?, shared })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create(tree: &Tree, path: &str, kind: Kind) -> Change {
        tree.prepare(7, &Op::Create { path: path.into(), data: "".into(), kind }, false)
    }

    #[test]
    fn names_are_numbered_by_the_children_ever_created() {
        let mut tree = Tree::new(0);
        let sequential = Kind { ephemeral: true, sequential: true };
        let made = create(&tree, "/l", Kind::default());
        tree.apply(Zxid { epoch: 1, counter: 1 }, &made, 0);
        for (counter, expected) in [(2, "/l/x-lock-0000000000"), (3, "/l/x-lock-0000000001")] {
            let made = create(&tree, "/l/x-lock-", sequential);
            let Change::Create { path, owner, .. } = &made else { panic!("{made:?}") };
            assert_eq!((&**path, *owner), (expected, 7));
            tree.apply(Zxid { epoch: 1, counter }, &made, 0);
        }
        let gone = tree.prepare(7, &Op::Delete { path: "/l/x-lock-0000000000".into(), version: None }, false);
        tree.apply(Zxid { epoch: 1, counter: 4 }, &gone, 0);
        let Change::Create { path, .. } = create(&tree, "/l/x-lock-", sequential) else { panic!("it is made") };
        assert_eq!(&*path, "/l/x-lock-0000000002", "a number is never given twice");
        assert_eq!(tree.children("/l"), Some(vec!["x-lock-0000000001"]));
        tree.apply(Zxid { epoch: 1, counter: 5 }, &Change::Open { session: 7, client: 3, conn: 1 }, 0);
        let gone = ["/l/x-lock-0000000001".into()].into();
        assert_eq!(tree.close(7, true), Change::Close { session: 7, client: 3, expired: true, gone });
    }

    #[test]
    fn requests_fail_as_in_zookeeper() {
        let mut tree = Tree::new(0);
        let failed = |tree: &Tree, op: Op| tree.prepare(1, &op, false);
        assert_eq!(create(&tree, "/a/b", Kind::default()), Change::Failed(Fault::NoNode));
        for (counter, path) in [(1, "/a"), (2, "/a/b")] {
            let made = create(&tree, path, Kind::default());
            tree.apply(Zxid { epoch: 1, counter }, &made, 0);
        }
        assert_eq!(create(&tree, "/a", Kind::default()), Change::Failed(Fault::NodeExists));
        let delete = |path: &str, version| Op::Delete { path: path.into(), version };
        assert_eq!(failed(&tree, delete("/a", None)), Change::Failed(Fault::NotEmpty));
        assert_eq!(failed(&tree, delete("/a/b", Some(3))), Change::Failed(Fault::BadVersion));
        assert_eq!(failed(&tree, delete("/c", None)), Change::Failed(Fault::NoNode));
        let set = Op::Set { path: "/a/b".into(), data: "x".into(), version: Some(0) };
        let change = failed(&tree, set.clone());
        tree.apply(Zxid { epoch: 1, counter: 3 }, &change, 0);
        assert_eq!(failed(&tree, set), Change::Failed(Fault::BadVersion), "it was changed in between");
    }

    #[test]
    fn a_place_is_read_from_the_end_of_a_name() {
        assert_eq!(place("c1.4-lock-0000000003"), Some(Place { seq: 3, shared: false }));
        assert_eq!(place("c1.4-read-0000000012"), Some(Place { seq: 12, shared: true }));
        assert_eq!(place("lock--2147483648"), Some(Place { seq: -2_147_483_648, shared: false }));
        assert_eq!(place("election-1"), None);
        assert!(is_path("/a/b") && !is_path("/a/") && !is_path("a") && is_path("/") && !is_path("//a"));
    }
}
