//! Finding events of a log by their words and fields.

use super::execution::Execution;

/// A part of what is looked for: all of them must hold.
#[derive(Debug, PartialEq, Eq)]
enum Term {
    /// Stands somewhere in what happened, in the name of the host or in a field.
    Words(String),
    /// A field is that, or begins with it.
    Field(String, String),
}

impl Execution {
    /// The events that have all of what a query says, by their numbers: words, or `field=value`, where `host` is a field, too. Quotes
    /// hold words together, and upper and lower case are the same.
    pub fn find(&self, query: &str) -> Vec<u32> {
        let terms = terms(query);
        if terms.is_empty() {
            return Vec::new();
        }
        let names: Vec<String> = self.hosts.iter().map(|name| name.to_lowercase()).collect();
        let found = self.events.iter().enumerate().filter(|(_, event)| {
            let host = &names[event.host as usize];
            let text = event.text.to_lowercase();
            terms.iter().all(|term| match term {
                Term::Words(words) => {
                    text.contains(words)
                        || host.contains(words)
                        || event.fields.iter().any(|(_, value)| value.to_lowercase().contains(words))
                }
                Term::Field(name, value) => {
                    (name == "host" && host == value)
                        || (name == "event" && text.contains(value))
                        || event
                            .fields
                            .iter()
                            .any(|(field, is)| field.to_lowercase() == *name && is.to_lowercase() == *value)
                }
            })
        });
        found.map(|(n, _)| n as u32).collect()
    }
}

fn terms(query: &str) -> Vec<Term> {
    let mut terms = Vec::new();
    let (mut word, mut quoted, mut field) = (String::new(), false, None);
    for c in query.to_lowercase().chars().chain([' ']) {
        match c {
            '"' => quoted = !quoted,
            '=' if !quoted && field.is_none() && !word.is_empty() => field = Some(std::mem::take(&mut word)),
            c if c.is_whitespace() && !quoted => {
                let word = std::mem::take(&mut word);
                match field.take() {
                    Some(name) => terms.push(Term::Field(name, word)),
                    None if word.is_empty() => {}
                    None => terms.push(Term::Words(word)),
                }
            }
            c => word.push(c),
        }
    }
    // A quote that is still open is one that is being typed.
    if !word.trim().is_empty() {
        terms.push(Term::Words(word.trim().to_string()));
    }
    terms
}

#[cfg(test)]
mod tests {
    use crate::{Expression, read};

    #[test]
    fn events_are_found_by_words_and_fields() {
        let text = "{\"host\":\"a\",\"clock\":{\"a\":1},\"event\":\"Sends a Vote\",\"term\":3}\n\
                    {\"host\":\"b\",\"clock\":{\"a\":1,\"b\":1},\"event\":\"takes the vote\",\"term\":3}\n\
                    {\"host\":\"b\",\"clock\":{\"a\":1,\"b\":2},\"event\":\"leads\",\"term\":4}\n";
        let log = read(text, 1, &Expression::guess(text).expect("a form"), None);
        let found = |query: &str| log.executions[0].find(query);
        assert_eq!(found("vote"), [0, 1]);
        assert_eq!(found("term=3 takes"), [1]);
        assert_eq!(found("host=b"), [1, 2]);
        assert_eq!(found("\"a vote\""), [0]);
        assert_eq!(found("\"a vo"), [0]);
        assert!(found("term=33").is_empty() && found("  ").is_empty());
    }
}
