//! What a line says about the content of a message.

use super::vocabulary::KIND_SUFFIXES;
use lightcone_execution::text::{EXAMINED_BYTES, Token, Words};

/// A number with this many digits is not repeated by chance.
const ID_LENGTH_MIN: usize = 8;
/// A shorter quotation may be a mere kind or key.
const QUOTATION_LENGTH_MIN: usize = 24;
/// What follows one of these describes the process, and equals a message's value only by chance.
pub(super) const LOCAL_STEMS: Words = Words("clock lamport logical lc local current myterm");

/// What a line says about a message, apart from its direction and its peers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Payload {
    /// Words in lower case. A number includes the word before it, as in "term 3".
    pub(super) terms: Vec<String>,
    /// Where the part after a colon, quote or bracket starts.
    body_start: Option<usize>,
    /// Whether it has a quotation or a long id, which another process would not send by chance.
    pub(super) is_distinctive: bool,
}

impl Payload {
    /// Reads the tokens at the given positions.
    pub(super) fn new(tokens: &[Token<'_>], positions: &[usize]) -> Payload {
        let mut payload = Payload::default();
        let mut key = String::new();
        for &at in positions {
            let token = &tokens[at];
            if token.gap.contains([':', '"', '\'', '{', '[', '<']) {
                payload.body_start.get_or_insert(payload.terms.len());
            }
            // The quotes in a record enclose mere keys and kinds.
            let is_quoted = token.gap.ends_with(['"', '\''])
                && token.gap.contains(' ')
                && !token.gap.contains([',', '{', '(', '['])
                && !token.gap.starts_with(['"', '\'']);
            let is_id =
                token.is_number && token.text.len() >= ID_LENGTH_MIN && !token.text.contains('.');
            payload.is_distinctive |= is_quoted || is_id;

            let text = token.text.to_lowercase();
            if token.is_number {
                payload.terms.push(format!("{key} {text}"));
            } else {
                payload.terms.push(text.clone());
            }
            key = text;
        }
        payload
    }

    /// Whether punctuation sets all of it apart from the verb, as in "consumed: apples".
    pub(super) fn is_set_apart(&self) -> bool {
        self.body_start == Some(0)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.terms.is_empty()
    }

    fn head_and_body(&self) -> (&[String], &[String]) {
        self.terms
            .split_at(self.body_start.unwrap_or(self.terms.len()))
    }

    /// Whether each payload has a number that the other lacks, like "paid 5" and "got 7".
    pub(super) fn contradicts(&self, other: &Payload) -> bool {
        !is_nested(&self.numbers(), &other.numbers())
    }

    fn numbers(&self) -> Vec<&str> {
        Vec::from_iter(
            self.terms
                .iter()
                .filter_map(|term| Some(term.split_once(' ')?.1)),
        )
    }

    pub(super) fn suffixes(&self) -> impl Iterator<Item = &String> {
        self.terms
            .iter()
            .filter(|term| KIND_SUFFIXES.contains(term))
    }

    /// Whether both describe one message, though one may give more detail.
    pub(super) fn agrees_with(&self, other: &Payload) -> bool {
        let (head, body) = self.head_and_body();
        let (other_head, other_body) = other.head_and_body();
        let has_same_body = !body.is_empty() && body == other_body && is_nested(head, other_head);
        let has_same_start =
            self.terms.first() == other.terms.first() && is_nested(&self.terms, &other.terms);
        // A reply often repeats its request.
        (has_same_body || has_same_start) && self.suffixes().eq(other.suffixes())
    }
}

/// A long text in quotes, such as the bytes of a packet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Quotation {
    pub(super) text: String,
    /// Whether nothing else follows the verb, so that it is the message and not just its topic.
    pub(super) is_whole_message: bool,
}

impl Quotation {
    /// Finds a quotation after the verb and a colon, as in `sent: "…"`.
    pub(super) fn after(line: &str, verb: &Token<'_>) -> Option<Quotation> {
        let end = line.floor_char_boundary(EXAMINED_BYTES);
        let (head, body) = line
            .get(verb.start + verb.text.len()..end)?
            .split_once(": ")?;
        // Python prints bytes as `b'...'`.
        let body = body.strip_prefix('b').unwrap_or(body);
        let quote = body.chars().next().filter(|c| ['"', '\''].contains(c))?;
        let (text, tail) = body[1..].rsplit_once(quote)?;
        (text.len() >= QUOTATION_LENGTH_MIN).then(|| Quotation {
            text: text.into(),
            is_whole_message: head.is_empty() && tail.is_empty(),
        })
    }
}

/// Whether one list has all items of the other.
fn is_nested<T: PartialEq>(one: &[T], other: &[T]) -> bool {
    one.iter().all(|item| other.contains(item)) || other.iter().all(|item| one.contains(item))
}
