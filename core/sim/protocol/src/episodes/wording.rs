//! Parts of sentences that all labs use.

use super::Clause;
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_base::sort::sort_by_key;
use lightcone_trace::{DropReason, Record, RecordId, Trace, drop_reason};

/// A longer list names only its first entries.
const LISTED_MAX: usize = 5;

/// What is said about an episode.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Wording {
    /// One to three words for the overview, such as "Election". It may be empty.
    pub heading: String,
    /// Whole sentences.
    pub text: String,
    clauses: Vec<Clause>,
}

impl Wording {
    /// A text that is told at once, when all that it covers has happened.
    pub fn new(heading: impl Into<String>, text: impl Into<String>) -> Wording {
        Wording {
            heading: heading.into(),
            text: text.into(),
            clauses: Vec::new(),
        }
    }

    /// Clauses that are each told at their record. Those of one record keep their order.
    pub fn of(heading: impl Into<String>, mut clauses: Vec<Clause>) -> Wording {
        sort_by_key(&mut clauses, |clause| clause.record);
        Wording {
            heading: heading.into(),
            text: text_of(&clauses),
            clauses,
        }
    }

    /// The clauses. A plain or edited text becomes one clause at `record`.
    pub fn into_clauses(self, record: RecordId) -> Vec<Clause> {
        if self.text == text_of(&self.clauses) {
            self.clauses
        } else {
            vec![Clause::sentence(record, self.text)]
        }
    }
}

fn text_of(clauses: &[Clause]) -> String {
    sentences(&clauses.iter().map(Clause::text).collect::<Vec<_>>())
}

/// The form of a word that agrees with a count.
pub fn agree<'a>(count: usize, singular: &'a str, plural: &'a str) -> &'a str {
    if count == 1 { singular } else { plural }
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
