//! Known-answer cases for Raft and lock managers. They come from the tests of etcd's Raft library
//! (`raft_paper_test.go`, `raft_test.go`), the paper's Figure 7, and the deadlock tests of
//! PostgreSQL, BusTub and TUM's course on database systems.

use crate::protocol::server::election::ElectionResult::{self, Lost, Undecided, Won};

/// Index and term, or last index and commit index.
pub(super) type Pair = (u32, u32);
/// Waiter, blocker, and whether the edge closes a cycle.
pub(super) type Edge = (&'static str, &'static str, bool);

/// Cluster size, other servers that vote for candidate 1, servers that refuse, and the expected
/// result.
pub(super) const VOTE_COUNTS: [(usize, &[u32], &[u32], ElectionResult); 13] = [
    (1, &[], &[], Won),
    (3, &[2, 3], &[], Won),
    (3, &[2], &[], Won),
    (5, &[2, 3, 4, 5], &[], Won),
    (5, &[2, 3, 4], &[], Won),
    (5, &[2, 3], &[], Won),
    (3, &[], &[2, 3], Lost),
    (5, &[], &[2, 3, 4, 5], Lost),
    (5, &[2], &[3, 4, 5], Lost),
    (3, &[], &[], Undecided),
    (5, &[2], &[], Undecided),
    (5, &[], &[2, 3], Undecided),
    (5, &[], &[], Undecided),
];

/// The voter's earlier vote in this term (0 for none), the candidate, and whether the vote is
/// granted.
pub(super) const REPEATED_VOTES: [(u16, u16, bool); 6] = [
    (0, 2, true),
    (0, 3, true),
    (2, 2, true),
    (3, 3, true),
    (2, 3, false),
    (3, 2, false),
];

/// The terms of the voter's log, term and index of the candidate's last entry, and whether it is up
/// to date.
pub(super) const LOG_COMPARISONS: [(&[u32], u32, u32, bool); 10] = [
    (&[1], 1, 1, true),
    (&[1], 1, 2, true),
    (&[1, 1], 1, 1, false),
    (&[1], 2, 1, true),
    (&[1], 2, 2, true),
    (&[1, 1], 2, 1, true),
    (&[2], 1, 1, false),
    (&[2], 1, 2, false),
    (&[2, 2], 1, 1, false),
    (&[1, 1], 1, 1, false),
];

/// Candidate 2's last term and last index, the voter's earlier vote, and whether the vote is
/// granted. The voter's log has the terms `[2, 2]`.
pub(super) const VOTE_REQUESTS: [(u32, u32, u16, bool); 18] = [
    (0, 0, 0, false),
    (1, 0, 0, false),
    (2, 0, 0, false),
    (3, 0, 0, true),
    (0, 1, 0, false),
    (1, 1, 0, false),
    (2, 1, 0, false),
    (3, 1, 0, true),
    (0, 2, 0, false),
    (1, 2, 0, false),
    (2, 2, 0, true),
    (3, 2, 0, true),
    (0, 3, 0, false),
    (1, 3, 0, false),
    (2, 3, 0, true),
    (3, 3, 0, true),
    (2, 3, 2, true),
    (2, 3, 1, false),
];

/// Appends to a log with the terms `[1, 2]`. Input: previous index and term, terms of the new
/// entries, leader's commit index. Expected: last index and commit index, and whether the append is
/// accepted.
pub(super) const APPENDS: [(Pair, &[u32], u32, Pair, bool); 11] = [
    ((2, 3), &[], 3, (2, 0), false),
    ((3, 3), &[], 3, (2, 0), false),
    ((1, 1), &[], 1, (2, 1), true),
    ((0, 0), &[2], 1, (1, 1), true),
    ((2, 2), &[2, 2], 3, (4, 3), true),
    ((2, 2), &[2], 4, (3, 3), true),
    ((1, 1), &[2], 4, (2, 2), true),
    ((1, 1), &[], 3, (2, 1), true),
    ((1, 1), &[2], 3, (2, 2), true),
    ((2, 2), &[], 3, (2, 2), true),
    ((2, 2), &[], 4, (2, 2), true),
];

/// Appends to a log with the terms `[1, 2]`: previous index and term, terms of the new entries, and
/// the resulting log.
pub(super) const LOGS_AFTER_APPEND: [(Pair, &[u32], &[u32]); 4] = [
    ((2, 2), &[3], &[1, 2, 3]),
    ((1, 1), &[3, 4], &[1, 3, 4]),
    ((0, 0), &[1], &[1, 2]),
    ((0, 0), &[3], &[3]),
];

/// Cluster size, number of followers that acknowledged the first entry, and the expected commit
/// index.
pub(super) const ACK_COUNTS: [(usize, usize, u32); 9] = [
    (1, 0, 1),
    (3, 0, 0),
    (3, 1, 1),
    (3, 2, 1),
    (5, 0, 0),
    (5, 1, 0),
    (5, 2, 1),
    (5, 3, 1),
    (5, 4, 1),
];

/// Each server's match index, the terms in the leader's log, the leader's term, and the expected
/// commit index.
pub(super) const COMMITS: [(&[u32], &[u32], u32, u32); 14] = [
    (&[1], &[1], 1, 1),
    (&[1], &[1], 2, 0),
    (&[2], &[1, 2], 2, 2),
    (&[1], &[2], 2, 1),
    (&[2, 1, 1], &[1, 2], 1, 1),
    (&[2, 1, 1], &[1, 1], 2, 0),
    (&[2, 1, 2], &[1, 2], 2, 2),
    (&[2, 1, 2], &[1, 1], 2, 0),
    (&[2, 1, 1, 1], &[1, 2], 1, 1),
    (&[2, 1, 1, 1], &[1, 1], 2, 0),
    (&[2, 1, 1, 2], &[1, 2], 1, 1),
    (&[2, 1, 1, 2], &[1, 1], 2, 0),
    (&[2, 1, 2, 2], &[1, 2], 2, 2),
    (&[2, 1, 2, 2], &[1, 1], 2, 0),
];

/// The log of a leader in term 3 with one follower. `MIXED_TERM_COMMITS` pairs the follower's match
/// index with the expected commit index.
pub(super) const MIXED_TERM_LOG: [u32; 4] = [1, 2, 3, 3];
pub(super) const MIXED_TERM_COMMITS: [(u32, u32); 3] = [(1, 0), (2, 0), (3, 3)];

/// Figure 7: the logs of the new leader and of followers (a) to (f). The leader's term is 8 in the
/// paper and 9 here.
pub(super) const FIGURE_7: [u32; 10] = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
pub(super) const FIGURE_7_TERM: u32 = 9;
pub(super) const FIGURE_7_FOLLOWERS: [&[u32]; 6] = [
    &[1, 1, 1, 4, 4, 5, 5, 6, 6],
    &[1, 1, 1, 4],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
    &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
    &[1, 1, 1, 4, 4, 4, 4],
    &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
];

/// Case name, steps, the victim, and the transaction that then gets its lock. Each step requests a
/// shared (`S`) or exclusive (`X`) lock; the last step closes a cycle.
pub(super) const DEADLOCKS: [(&str, &[&str], &str, &str); 2] = [
    (
        "PostgreSQL: two upgrade a lock that they share",
        &["s1 S a", "s2 S a", "s1 X a waits", "s2 X a"],
        "s2",
        "s1",
    ),
    (
        "BusTub: the youngest is the victim",
        &["t0 X r0", "t1 X r1", "t0 X r1 waits", "t1 X r0"],
        "t1",
        "t0",
    ),
];

/// Case name and wait-for edges in order of insertion.
pub(super) const WAIT_FOR_GRAPHS: [(&str, &[Edge]); 4] = [
    (
        "TUM: two wait for each other",
        &[("t1", "t2", false), ("t2", "t1", true)],
    ),
    (
        "TUM: three in a circle",
        &[("t1", "t2", false), ("t2", "t3", false), ("t3", "t1", true)],
    ),
    (
        "TUM: a diamond is no circle",
        &[
            ("t0", "t1", false),
            ("t1", "t2", false),
            ("t2", "t3", false),
            ("t1", "t3", false),
        ],
    ),
    (
        "TUM: the victim's edges are gone",
        &[("t1", "t2", false), ("t2", "t1", true), ("t3", "t1", false)],
    ),
];
