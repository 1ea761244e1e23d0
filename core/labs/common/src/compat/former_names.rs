//! What released versions called things that have since been reworded. Scripts, links and guides
//! still use these forms.

use lightcone_spec::LegacyName::{self, Caption, Field, Phrase};
use lightcone_trace::frame::Panel;

/// Gives the columns of a table, or the lists of a panel, the headings under which scripts look
/// them up.
pub fn with_former_headings(mut panel: Panel, former: &[&str]) -> Panel {
    let headings: Vec<&mut String> = match &mut panel {
        Panel::Table { columns, .. } => columns.iter_mut().collect(),
        Panel::Lists { lists, .. } => lists.iter_mut().map(|(heading, _)| heading).collect(),
        _ => Vec::new(),
    };
    debug_assert!(
        headings.is_empty() || headings.len() == former.len(),
        "the released panel has other columns"
    );
    for (heading, former) in headings.into_iter().zip(former) {
        *heading = (*former).into();
    }
    panel
}

/// The former names of all labs. Phrases are applied in this order.
pub const FORMER_NAMES: &[LegacyName] = &[
    Field("queue", "status", "stands"),
    Field("queue", "broker", "asks"),
    Field("queue", "activity", "does"),
    Field("queue", "pending", "then"),
    Field("causal-kv", "request", "asks"),
    Field("causal-kv", "pending", "then"),
    Field("mesi", "pending", "then"),
    Field("raft-lock", "server", "asks"),
    Field("raft-lock", "request", "does"),
    Field("raft-lock", "pending", "then"),
    Field("zk-lock", "last zxid", "has seen"),
    Field("zk-lock", "request", "does"),
    Field("zk-lock", "pending", "then"),
    Phrase("", "{}the message “{}” is lost: {}", "{}{} lost: {}"),
    Phrase("", "{}the message {} is lost: {}", "{}{} lost: {}"),
    Phrase("raft-lock", "acquire lock ", "acquire resource id "),
    Phrase("raft-lock", "release lock ", "release resource id "),
    Phrase("raft-lock", "work locks ", "work resource ids "),
    Phrase("", "first reply", "first answer"),
    Phrase("", "no winner", "nobody wins"),
    Phrase("", "gets a request", "is asked"),
    Phrase("", "restarts from disk", "restarts from its disk"),
    Phrase("", "resumes", "goes on"),
    Phrase("", "a frame carrying", "a frame with"),
    Phrase(
        "",
        "{} receives {} from {} and holds it back",
        "{} receives {} held from {}",
    ),
    Phrase("", " delivers ", ": deliver "),
    Phrase("", "clear all faults", "end all faults"),
    Phrase("", "the link is unreliable", "the link lost it"),
    Phrase("", "blocked by a partition", "it met a partition"),
    Phrase("", "dropped on purpose", "taken away on purpose"),
    Phrase("causal-kv", "missing ", "no: lacks "),
    Phrase("causal-kv", "{}, {} wins", "{}, {} stays"),
    Phrase("causal-kv", "unknown: no reply", "unknown: no answer"),
    Phrase(
        "causal-multicast",
        "{}duplicate {} ignored{}",
        "{}{} again: dropped{}",
    ),
    Phrase("causal-multicast", " (direct): ", " to one: "),
    Phrase("mesi", ", needs BusRdX", ", wants BusRdX"),
    Phrase("mesi", " upgraded", " is yours"),
    Phrase("mesi", "no copy", "not here"),
    Phrase("mesi", "{}had {}, supplied{}", "{}had {}, gives it{}"),
    Phrase("mesi", ", supplied", ", given"),
    Phrase("mesi", "latest value", "newest value"),
    Phrase("mesi", "no owner left", "nobody owns it now"),
    Phrase("mesi", "false-sharing miss", "miss by false sharing"),
    Phrase("program/chain-replication", "failed({}){}", "failed{-}{}"),
    Phrase(
        "program/chandy-lamport",
        "money({}, {}){}",
        "money({}){-}{}",
    ),
    Phrase("program/paxos", "accepted({}, {}){}", "accepted({}){-}{}"),
    Phrase("program/three-phase-commit", "canCommit", "xact"),
    Phrase("program/three-phase-commit", "preCommit", "move(prepared)"),
    Phrase("program/three-phase-commit", "doCommit", "do(commit)"),
    Phrase("program/three-phase-commit", "doAbort", "do(abort)"),
    Phrase("program/three-phase-commit", "state({}){}", "ack{-}{}"),
    Phrase("program/three-phase-commit", "pre-committed", "prepared"),
    Phrase(
        "program/three-phase-commit",
        "poll timeout",
        "phase timeout",
    ),
    Phrase("program/three-phase-commit", "poll", "move(wait)"),
    Phrase("program/token-ring", "token({}){}", "token{-}{}"),
    Phrase(
        "queue",
        "visibility timeout expired",
        "visibility timeout over",
    ),
    Phrase("queue", ": waiting", ": waits"),
    Phrase("queue", ": processing", ": works"),
    Phrase("queue", ": acknowledging", ": acks"),
    Phrase("queue", ": requesting", ": asks"),
    Phrase("queue", " recorded", " noted"),
    Phrase("queue", "confirmed", "kept"),
    Phrase("queue", "deletes ", "throws away "),
    Phrase("queue", "fails to process", "fails on"),
    Phrase("queue", "{} drained, {} consumed", "{} is empty after {}"),
    Phrase("raft-lock", "{} (term {})", "{} {}"),
    Phrase("raft-lock", "'s lease expires", "'s lease is over"),
    Phrase("raft-lock", "lease expired", "lease over: lets go"),
    Phrase("total-order", "(no other processes)", "to nobody else"),
    Phrase(
        "zk-lock",
        "{}rejected: has seen {} from {}",
        "{}rejected: {} was here from {}",
    ),
    Phrase(
        "zk-lock",
        "{}rejected: has seen {}",
        "{}rejected: {} was here",
    ),
    Phrase("zk-lock", "requests a session", "wants a session"),
    Phrase("zk-lock", "{}session {} for {}?{}", "{}session {} at {}?{}"),
    Phrase("zk-lock", "1 child ", "1 children "),
    Phrase("zk-lock", "{}1 child", "{}1 children"),
    Phrase("zk-lock", "joins ", "turns to "),
    Phrase("zk-lock", "{}elected", "{}is to lead"),
    Phrase("zk-lock", "{}rejected: {} by {}", "{}rejected: {} of {}"),
    Phrase("zk-lock", "{}accepted: {} by {}", "{}accepted: {} of {}"),
    Caption(
        "figure-8",
        "(a)",
        "S1 leads in term 1, and its entry is on S1 and S2 alone: two of five.",
    ),
    Caption(
        "figure-8",
        "(b)",
        "S1 is down. S5 has won term 2 with the votes of S3 and S4, and has an entry of its own \
         at the same index.",
    ),
    Caption(
        "figure-8",
        "(c)",
        "S5 is down. S1 leads again, in term 3, and brings its entry of term 1 to S3: now it is \
         on a majority, and still not committed.",
    ),
    Caption(
        "figure-8",
        "(d)",
        "S1 is down. S5 wins term 4, since its entry of term 2 is newer than theirs, and \
         overwrites the entry that was on a majority.",
    ),
    Caption(
        "figure-8-e",
        "(c)",
        "S1 leads in term 3 and brings its entry of term 1 to a majority, and one of term 3 to S2.",
    ),
    Caption(
        "figure-8-e",
        "(e)",
        "The entry of its own term is on a majority too. That commits both, and S5 cannot win any \
         more: its last term is older.",
    ),
];
