//! "Why?": the questions that a lab's views offer, and their answers.

use crate::{MessageId, NodeId, RecordId};
use serde::{Deserialize, Serialize};

/// More highlighted arrows than this no longer point at anything.
pub const ARROWS_MAX: usize = 3;

/// What a [`Question`] asks about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// Something that a process holds, such as a buffered message.
    Held,
    /// A process or its request is waiting.
    Waiting,
    Elected,
    Rejected,
    Lost,
}

/// Identifies something in a lab's view that the lab can explain. Valid only for the moment that
/// the view shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Question {
    pub topic: Topic,
    pub node: NodeId,
    /// Which item is meant, in the lab's own numbering: a position in a queue, for example.
    pub item: usize,
}

impl Topic {
    /// The question on this topic about an item of a process.
    pub const fn about(self, node: NodeId, item: usize) -> Question {
        Question {
            topic: self,
            node,
            item,
        }
    }
}

/// One sentence and the messages behind it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    /// The record that the sentence is about.
    pub event: RecordId,
    pub sentence: String,
    /// At most [`ARROWS_MAX`] messages, in order of sending.
    pub arrows: Vec<MessageId>,
    /// Whether it says why a message was rejected. It then also explains the reply.
    pub rejection: bool,
}

impl Explanation {
    /// Keeps the first distinct `arrows` that exist, so list the most important ones first.
    pub fn new(event: RecordId, sentence: String, arrows: &[Option<MessageId>]) -> Explanation {
        let without_arrows = Explanation {
            event,
            sentence,
            arrows: Vec::new(),
            rejection: false,
        };
        arrows
            .iter()
            .flatten()
            .copied()
            .fold(without_arrows, Explanation::with_arrow)
    }

    /// Adds an arrow if there is room for it.
    pub fn with_arrow(mut self, arrow: MessageId) -> Explanation {
        if self.arrows.len() < ARROWS_MAX
            && let Err(index) = self.arrows.binary_search(&arrow)
        {
            self.arrows.insert(index, arrow);
        }
        self
    }

    /// Marks it as a [`rejection`](Explanation::rejection).
    pub fn rejecting(self) -> Explanation {
        Explanation {
            rejection: true,
            ..self
        }
    }

    /// Points it at another record, if there is one.
    pub fn at(self, event: Option<RecordId>) -> Explanation {
        Explanation {
            event: event.unwrap_or(self.event),
            ..self
        }
    }
}

/// The first sentence of a text. Full stops in quotes and in "no. 2" do not end it.
pub fn first_sentence(text: &str) -> &str {
    let abbreviates_number = |offset: usize| {
        text[..offset].rsplit([' ', '(']).next() == Some("no")
            && text[offset + 2..].starts_with(|c: char| c.is_ascii_digit())
    };
    let ends_sentence = |&offset: &usize| {
        text[..offset]
            .matches(['"', '“', '”'])
            .count()
            .is_multiple_of(2)
            && !abbreviates_number(offset)
    };
    text.match_indices(". ")
        .map(|(offset, _)| offset)
        .find(ends_sentence)
        .map_or(text, |offset| &text[..=offset])
}
