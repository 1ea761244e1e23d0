//! Text helpers shared by several labs.

use lightcone_base::format;
use lightcone_base::json::{JsonObject, Payload};
use lightcone_protocol::{Context, Protocol};
use lightcone_trace::NodeId;

pub use lightcone_base::format::quoted;

/// The source of a liveness rule that no paper states.
pub const LIVENESS_SOURCE: &str = "liveness after faults have ended";

/// Maximum length of a message's label in the diagram. The inspector shows the full text.
const MESSAGE_CHARS_MAX: usize = 24;
/// Longest name or value within a label, in characters.
const NAME_CHARS_MAX: usize = 16;

/// Shortens a message's text for its label.
pub fn shorten_message(text: &str) -> String {
    format::shorten(text, MESSAGE_CHARS_MAX)
}

/// Shortens a name or value for use in a label.
pub fn shorten(text: &str) -> String {
    format::shorten(text, NAME_CHARS_MAX)
}

/// The name of a key, queue, lock or node, in quotes unless it is a single word.
pub fn quote_name(text: &str) -> String {
    if text.is_empty() || text.contains(char::is_whitespace) {
        quoted(text)
    } else {
        text.into()
    }
}

/// Like [`quote_name`], shortened for a label.
pub fn short_name(text: &str) -> String {
    quote_name(&shorten(text))
}

/// Whether a label puts the user's text in quotes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quoting {
    /// For a label on its own: beside an arrow or in a trace.
    Off,
    /// For a label within a sentence.
    On,
}

impl Quoting {
    pub fn of<P: Protocol>(ctx: &Context<P>) -> Quoting {
        if ctx.is_for_sentence {
            Quoting::On
        } else {
            Quoting::Off
        }
    }

    /// The text, quoted if quoting is on.
    pub fn text(self, text: String) -> String {
        if self == Quoting::On {
            quoted(&text)
        } else {
            text
        }
    }

    /// A JSON value, cut down by `shorten`. Only strings are quoted, so that 1 and "1" stay
    /// distinct.
    pub fn value(self, value: &Payload, shorten: fn(&str) -> String) -> String {
        let text = shorten(&value.display_text());
        if value.json().starts_with('"') {
            self.text(text)
        } else {
            text
        }
    }
}

/// A vector as a JSON object keyed by process name, for `data`.
pub fn vector_json<P: Protocol>(ctx: &Context<P>, vector: &[u32]) -> String {
    let mut o = JsonObject::new();
    for (name, value) in ctx.names.iter().zip(vector) {
        o.int(name, *value);
    }
    o.end()
}

/// Names of processes in a sentence: `P1, P2 and P3`.
pub fn join_names<P: Protocol>(ctx: &Context<P>, nodes: &[NodeId], conjunction: &str) -> String {
    let names: Vec<&str> = nodes.iter().map(|&node| ctx.name(node)).collect();
    match names.split_last() {
        Some((last, rest)) if !rest.is_empty() => {
            format!("{} {conjunction} {last}", rest.join(", "))
        }
        _ => names.concat(),
    }
}
