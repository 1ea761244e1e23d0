//! The former wording of key moments. Existing links name a moment by part of its text, and must keep working.

use lightcone_base::words::reword;

/// Lab (empty for all), current phrase and former phrase. A phrase with `{}` is a template for a whole event.
const PHRASES: &[(&str, &str, &str)] = &[
    ("", "first reply", "first answer"),
    ("", "no winner", "nobody wins"),
    ("", "gets a request", "is asked"),
    ("", "restarts from disk", "restarts from its disk"),
    ("", "resumes", "goes on"),
    ("", "a frame carrying", "a frame with"),
    ("causal-kv", "missing ", "no: lacks "),
    ("causal-kv", "{}, {} wins", "{}, {} stays"),
    ("causal-kv", "unknown: no reply", "unknown: no answer"),
    ("causal-multicast", "{}duplicate {} ignored", "{}{} again: dropped"),
    ("mesi", ", needs BusRdX", ", wants BusRdX"),
    ("mesi", " upgraded", " is yours"),
    ("mesi", "no copy", "not here"),
    ("mesi", "{}had {}, supplied{}", "{}had {}, gives it{}"),
    ("mesi", ", supplied", ", given"),
    ("mesi", "latest value", "newest value"),
    ("mesi", "no owner left", "nobody owns it now"),
    ("mesi", "false-sharing miss", "miss by false sharing"),
    ("queue", "visibility timeout expired", "visibility timeout over"),
    ("queue", ": waiting", ": waits"),
    ("queue", ": processing", ": works"),
    ("queue", ": acknowledging", ": acks"),
    ("queue", ": requesting", ": asks"),
    ("queue", " recorded", " noted"),
    ("queue", " confirmed", " kept"),
    ("queue", "deletes ", "throws away "),
    ("queue", "fails to process", "fails on"),
    ("queue", "{} drained, {} consumed", "{} is empty after {}"),
    ("raft-lock", "'s lease expires", "'s lease is over"),
    ("raft-lock", "lease expired", "lease over: lets go"),
    ("total-order", "(no other processes)", "to nobody else"),
    ("zk-lock", "{}rejected: has seen {} from {}", "{}rejected: {} was here from {}"),
    ("zk-lock", "{}rejected: has seen {}", "{}rejected: {} was here"),
    ("zk-lock", "requests a session", "wants a session"),
    ("zk-lock", "{}session {} for {}?{}", "{}session {} at {}?{}"),
    ("zk-lock", "1 child ", "1 children "),
    ("zk-lock", ": joins ", ": turns to "),
    ("zk-lock", ": elected", ": is to lead"),
    ("zk-lock", "{}rejected: {} by {}", "{}rejected: {} of {}"),
];

/// Scenario, name and former caption of scripted steps.
const STEPS: &[(&str, &str, &str)] = &[
    ("figure-8", "(a)", "S1 leads in term 1, and its entry is on S1 and S2 alone: two of five."),
    (
        "figure-8",
        "(b)",
        "S1 is down. S5 has won term 2 with the votes of S3 and S4, and has an entry of its own at the same index.",
    ),
    (
        "figure-8",
        "(c)",
        "S5 is down. S1 leads again, in term 3, and brings its entry of term 1 to S3: now it is on a majority, and still not committed.",
    ),
    (
        "figure-8",
        "(d)",
        "S1 is down. S5 wins term 4, since its entry of term 2 is newer than theirs, and overwrites the entry that was on a majority.",
    ),
    ("figure-8-e", "(c)", "S1 leads in term 3 and brings its entry of term 1 to a majority, and one of term 3 to S2."),
    (
        "figure-8-e",
        "(e)",
        "The entry of its own term is on a majority too. That commits both, and S5 cannot win any more: its last term is older.",
    ),
];

/// The former text of a moment in a lab's run, which may be a built-in scenario.
pub fn wording(lab: &str, builtin: Option<&str>, text: &str) -> String {
    if let Some((_, name, caption)) = STEPS.iter().find(|(id, name, _)| builtin == Some(id) && text.starts_with(name)) {
        return format!("{name} {caption}");
    }
    let event = |text: &str| {
        let phrases = PHRASES.iter().filter(|(id, ..)| id.is_empty() || *id == lab);
        phrases.fold(text.to_string(), |text, (_, new, old)| {
            reword(&text, new, old).unwrap_or_else(|| text.replace(new, old))
        })
    };
    text.split("; ").map(event).collect::<Vec<_>>().join("; ")
}
