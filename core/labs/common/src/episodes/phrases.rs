//! Small parts of sentences.

use super::NodeSet;
use crate::user_text::whole;
use lightcone_base::clock::format_vector;
pub use lightcone_protocol::episodes::{agree, sentences, short_list};
use lightcone_spec::Values;
use lightcone_trace::{NodeId, RequestAction};

/// Vectors with more components than this are too long for a sentence.
const COMPONENTS_MAX: usize = 8;

/// An optional end of a sentence: some words and a vector. Empty if the vector is too long.
pub fn vector_remark(words: &str, vector: &[u32]) -> String {
    if vector.len() > COMPONENTS_MAX {
        String::new()
    } else {
        format!("{words} {}", format_vector(vector))
    }
}

/// The end of a sentence about what a process does wrong on purpose.
pub fn because_of_switch(name: &str) -> String {
    format!(", because the switch “{name}” is on")
}

/// A user's text in quotes, unless it looks like a symbol: A, m1.
pub fn name_in_sentence(name: &str) -> String {
    match name.as_bytes() {
        [] => "an empty message".into(),
        [letter, digits @ ..]
            if letter.is_ascii_alphabetic() && digits.iter().all(u8::is_ascii_digit) =>
        {
            name.into()
        }
        _ => format!("“{name}”"),
    }
}

/// Groups processes that have equal values, and leaves out those that have none.
pub fn group_nodes<T: PartialEq>(
    nodes: NodeSet,
    value_of: &dyn Fn(NodeId) -> Option<T>,
) -> Vec<(NodeSet, T)> {
    let mut groups: Vec<(NodeSet, T)> = Vec::new();
    for node in nodes.iter() {
        let Some(value) = value_of(node) else {
            continue;
        };
        match groups.iter_mut().find(|(_, known)| *known == value) {
            Some((members, _)) => {
                members.insert(node);
            }
            None => groups.push((NodeSet::of(node), value)),
        }
    }
    groups
}

/// The purpose of a request in a group of peers, whose messages are in the argument `payload_key`.
pub fn peer_request_purpose(
    names: &[String],
    request: &RequestAction,
    payload_key: &str,
) -> String {
    let args = Values::new(request.operation.args, &request.args);
    let item = || name_in_sentence(&whole(&args.json(payload_key).display_text()));
    match request.operation.name {
        "send" => format!(
            "to send {} to {}",
            item(),
            names[usize::from(args.node("to"))]
        ),
        "multicast" => format!("to multicast {}", item()),
        _ => "for a local event".into(),
    }
}
