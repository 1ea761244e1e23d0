//! Joins clauses into sentences: "c1 and c2 ask for the lock. c1 gets the lock and writes 1."

use lightcone_protocol::episodes::join_with_and;

/// A text with more clauses than this only counts those in its middle.
const CLAUSES_MAX: usize = 14;

#[derive(Default)]
pub(super) struct Clauses<'a>(Vec<(Vec<&'a str>, String)>);

/// The plural of a predicate that starts with its verb.
fn plural(predicate: &str) -> String {
    let (verb, rest) = predicate.split_at(predicate.find(' ').unwrap_or(predicate.len()));
    let verb = match verb {
        "is" => "are",
        "has" => "have",
        _ => verb.trim_end_matches('s'),
    };
    let each = if rest.starts_with(" for ") && rest.trim_end_matches('s').ends_with(" increment") {
        " each"
    } else {
        ""
    };
    // A quotation is the user's text.
    if rest.contains('"') {
        format!("{verb}{rest}")
    } else {
        format!("{verb}{}{each}", rest.replace(" its ", " their "))
    }
}

impl<'a> Clauses<'a> {
    pub(super) fn add(&mut self, subject: &'a str, predicate: impl Into<String>) {
        let predicate = predicate.into();
        match self
            .0
            .last_mut()
            .filter(|(subjects, last)| *last == predicate && !subjects.contains(&subject))
        {
            Some((subjects, _)) => {
                subjects.push(subject);
                subjects.sort_by_key(|name| (name.len(), *name));
            }
            None => self.0.push((vec![subject], predicate)),
        }
    }

    /// Adds a whole sentence, without its full stop.
    pub(super) fn add_sentence(&mut self, sentence: impl Into<String>) {
        self.0.push((Vec::new(), sentence.into()));
    }

    pub(super) fn finish(self) -> String {
        self.join(". ")
    }

    pub(super) fn join(mut self, separator: &str) -> String {
        if self.0.len() > CLAUSES_MAX + 1 {
            let middle = CLAUSES_MAX / 2..self.0.len() - CLAUSES_MAX / 2;
            let count = format!("{} more events follow", middle.len());
            self.0.splice(middle, [(Vec::new(), count)]);
        }
        // A predicate with a comma ends its sentence, or a list would run into it.
        let sentences = self
            .0
            .chunk_by(|a, b| !a.0.is_empty() && a.0 == b.0 && !a.1.contains(", "))
            .map(|clauses| {
                let subjects = &clauses[0].0;
                let predicates = clauses.iter().map(|(_, text)| {
                    if subjects.len() > 1 {
                        plural(text)
                    } else {
                        text.clone()
                    }
                });
                format!("{} {}", join_with_and(subjects), join_with_and(predicates))
                    .trim_start()
                    .to_string()
            });
        sentences.collect::<Vec<_>>().join(separator) + if self.0.is_empty() { "" } else { "." }
    }
}
