//! The former wording of the gallery's labels, which stored guides and steps quote.

use super::{SPEC, leak_slice};
use crate::examples::example_with_title;
use lightcone_lab_common::migrations::FORMER_NAMES;
use lightcone_spec::migrations::FormerName::{self, Phrase};

/// The rows for all labs, and those of the gallery's program with the same title, such as
/// `program/paxos`.
pub(super) fn former_phrases(source: &str) -> &'static [FormerName] {
    let example = example_with_title(source).map(|example| format!("{}/{}", SPEC.id, example.id));
    leak_slice(FORMER_NAMES.iter().filter_map(|row| match *row {
        Phrase(lab, current, former) if lab.is_empty() || Some(lab) == example.as_deref() => {
            Some(Phrase("", current, former))
        }
        _ => None,
    }))
}
