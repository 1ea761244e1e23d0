//! Parts of sentences that all labs use.

use lightcone_base::format::pluralize;
use lightcone_trace::{DropReason, Record, Trace, drop_reason};

/// What is said about an episode.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Wording {
    /// One to three words for the overview, such as "Election". It may be empty.
    pub heading: String,
    /// Whole sentences.
    pub text: String,
}

impl Wording {
    pub fn new(heading: impl Into<String>, text: impl Into<String>) -> Wording {
        Wording {
            heading: heading.into(),
            text: text.into(),
        }
    }
}

/// "a", "a and b", "a, b and c".
pub fn join_with_and(items: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.as_ref().into()).collect();
    match items.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}

/// "one entry", "two entries", "23 entries".
pub fn count_in_words(count: usize, singular: &str, plural: &str) -> String {
    const WORDS: [&str; 10] = [
        "no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine",
    ];
    match WORDS.get(count) {
        Some(word) => format!("{word} {}", if count == 1 { singular } else { plural }),
        None => pluralize(count as u64, singular, plural),
    }
}

/// What follows "is lost" for the `drop` record of a message, such as "because S1 is down".
pub fn loss_reason(trace: &Trace, names: &[String], loss: &Record) -> String {
    match drop_reason(loss) {
        DropReason::Loss | DropReason::Act => "in the network".into(),
        DropReason::Partition => "because the link is cut".into(),
        DropReason::Crashed => format!(
            "because {} is down",
            names[usize::from(trace.message(loss.message).to)]
        ),
    }
}
