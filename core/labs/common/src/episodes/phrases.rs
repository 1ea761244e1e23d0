//! Small parts of sentences.

use super::NodeSet;
use lightcone_base::clock::format_vector;
use lightcone_base::format::with_thousands;
use lightcone_protocol::episodes::join_with_and;
use lightcone_trace::NodeId;

/// A longer list names only its first entries.
const LISTED_MAX: usize = 5;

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

/// The form of a word that agrees with a count.
pub fn agree<'a>(count: usize, singular: &'a str, plural: &'a str) -> &'a str {
    if count == 1 { singular } else { plural }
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

/// "A and B", or "A, B, C and 7 more". Only the entries that are shown are produced.
pub fn short_list(entries: &mut dyn ExactSizeIterator<Item = String>) -> String {
    let count = entries.len();
    let shown = if count > LISTED_MAX {
        LISTED_MAX - 2
    } else {
        count
    };
    let rest = (shown < count).then(|| format!("{} more", with_thousands((count - shown) as u64)));
    join_with_and(entries.take(shown).chain(rest))
}

/// Joins the texts that are not empty.
pub fn sentences(texts: &[String]) -> String {
    texts
        .iter()
        .map(String::as_str)
        .filter(|text| !text.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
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
            Some((members, _)) => drop(members.insert(node)),
            None => groups.push((NodeSet::of(node), value)),
        }
    }
    groups
}
