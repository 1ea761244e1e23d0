//! Stored guides, steps and links quote an event's label or a process's field, which may since have
//! been reworded.

use lightcone_base::format::rewrite_by_template;

/// A name or text that an earlier version had in place of the current one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormerName {
    /// Lab, current name and former name of a process's field.
    Field(&'static str, &'static str, &'static str),
    /// Lab (empty for all), current phrase and former phrase. A phrase with `{}` is a template for
    /// a whole text.
    Phrase(&'static str, &'static str, &'static str),
}

/// The former wording of an event's label or description in a lab.
pub fn former_wording(table: &[FormerName], lab: &str, text: &str) -> String {
    table.iter().fold(text.to_string(), |text, row| match row {
        FormerName::Phrase(id, current, former) if id.is_empty() || *id == lab => {
            rewrite_by_template(&text, current, former)
                .unwrap_or_else(|| text.replace(current, former))
        }
        _ => text,
    })
}

/// The former name of a process's field in a lab, if it had another.
pub fn former_field_name(table: &[FormerName], lab: &str, name: &str) -> Option<&'static str> {
    table.iter().find_map(|row| match *row {
        FormerName::Field(id, current, former) if id == lab && current == name => Some(former),
        _ => None,
    })
}
