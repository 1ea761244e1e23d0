//! The words that a script can use in one run: keywords, processes and roles.

use crate::command::Verb;
use crate::source::HEADER_KEYWORDS;
use crate::words::{Word, find_keyword, unknown};
use crate::{MessageFate, Result};
use lightcone_base::json::{JsonValue, quote};
use lightcone_protocol::DynamicRole;
use lightcone_protocol::erased::DynProtocol;
use lightcone_scenario::console::Keyword;
use lightcone_scenario::{ParseContext, Scenario};
use lightcone_spec::Operation;
use lightcone_trace::NodeId;
use std::sync::LazyLock;

/// The commands that start with a keyword: those that stand for one action, then the script's own.
pub(crate) static VERBS: LazyLock<Vec<(&str, Verb)>> = LazyLock::new(|| {
    let actions = Keyword::all().map(|(name, keyword)| (name, Verb::Action(keyword)));
    let own = [
        ("hold", Verb::Hold),
        ("continue", Verb::Continue),
        ("wait", Verb::Wait),
        ("until", Verb::Until),
        ("delay", Verb::Delay),
    ];
    [&actions[..], &own].concat()
});
pub(crate) const MESSAGE_VERBS: [(&str, MessageFate); 3] = [
    ("receive", MessageFate::Receive),
    ("recv", MessageFate::Receive),
    ("lose", MessageFate::Lose),
];
const ROLES: [(&str, DynamicRole); 2] = [
    ("leader", DynamicRole::Leader),
    ("holder", DynamicRole::Holder),
];
const LINKING_WORDS: [&str; 11] = [
    "at",
    "after",
    "as",
    "to",
    "from",
    "send",
    "multicast",
    "recv",
    "receive",
    "lose",
    "local",
];

/// An example of each keyword of scripts, and its meaning.
pub(crate) const KEYWORDS: [(&str, &str); 15] = [
    (
        "hold",
        "Holds all messages and timers until a line chooses one.",
    ),
    ("continue", "Lets messages and timers go on."),
    (
        "wait 200",
        "Lets this many milliseconds pass, or lets the run play out.",
    ),
    (
        "delay P1 P2 40",
        "Sets the delay between two processes, in both directions.",
    ),
    (
        "at 40: crash P1",
        "Performs a command at this time, in milliseconds.",
    ),
    (
        "after 57: crash P1",
        "Performs a command right after the event with this number.",
    ),
    ("until 900", "Ends the run at this time."),
    ("lab ID", "Chooses the lab."),
    ("title Homework 2", "Sets the title."),
    ("subtitle Question 1", "Replaces the closing sentence."),
    ("names Alice Bob Carol", "Names the processes, in order."),
    (
        "event P1 2 b",
        "Names an event, by its process and its number there.",
    ),
    ("set KEY=VALUE", "Changes settings for the whole run."),
    ("seed 7", "Chooses other random timeouts and delays."),
    ("break SWITCH", "Breaks a rule of the protocol on purpose."),
];

pub(crate) fn keyword_of(usage: &str) -> &str {
    usage.split(' ').next().unwrap_or(usage)
}

pub(crate) fn usage(keyword: &str) -> &'static str {
    KEYWORDS
        .iter()
        .find(|(usage, _)| keyword_of(usage) == keyword)
        .map_or("", |(usage, _)| usage)
}

pub(crate) fn command_keywords() -> impl Iterator<Item = &'static str> + Clone {
    VERBS.iter().map(|(name, _)| *name)
}

/// A user's text as one word that is never taken for a keyword or a number.
pub(crate) fn literal(text: &str) -> String {
    let is_bare = text.starts_with(char::is_alphanumeric)
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "_-./'".contains(c))
        && JsonValue::parse(text).is_err()
        && find_keyword(
            text,
            command_keywords()
                .chain(HEADER_KEYWORDS)
                .chain(LINKING_WORDS)
                .chain(["name"]),
        )
        .is_none();
    if is_bare { text.into() } else { quote(text) }
}

pub(crate) struct Vocabulary {
    pub(crate) machine: Box<dyn DynProtocol>,
    /// What the user calls each process.
    pub(crate) names: Vec<String>,
}

impl Vocabulary {
    pub(crate) fn of(scenario: &Scenario) -> Vocabulary {
        Vocabulary {
            machine: scenario.machine(),
            names: scenario.display_names(),
        }
    }

    pub(crate) fn context(&self) -> ParseContext<'_> {
        ParseContext::from_protocol(&*self.machine)
    }

    pub(crate) fn id(&self, node: NodeId) -> &str {
        &self.machine.names()[usize::from(node)]
    }

    pub(crate) fn name(&self, node: NodeId) -> &str {
        &self.names[usize::from(node)]
    }

    /// The user's names come first, because someone who counts from P0 calls the second process P1.
    pub(crate) fn find_exactly(&self, text: &str) -> Option<NodeId> {
        let position = |names: &[String]| names.iter().position(|name| name == text);
        position(&self.names)
            .or_else(|| position(self.machine.names()))
            .map(|node| node as NodeId)
    }

    pub(crate) fn find(&self, text: &str) -> Option<NodeId> {
        let is_id = |(id, name): (&String, &String)| id == name && id.eq_ignore_ascii_case(text);
        self.find_exactly(text).or_else(|| {
            self.machine
                .names()
                .iter()
                .zip(&self.names)
                .position(is_id)
                .map(|node| node as NodeId)
        })
    }

    pub(crate) fn role(&self, word: &Word) -> Option<DynamicRole> {
        let role = ROLES
            .iter()
            .find(|(name, _)| word.text.eq_ignore_ascii_case(name));
        role.filter(|_| self.find(&word.text).is_none())
            .map(|(_, role)| *role)
    }

    pub(crate) fn process(&self, word: &Word) -> Result<NodeId> {
        match self.find(&word.value()) {
            Some(node) => Ok(node),
            None => word.error(unknown("process", &word.value(), &self.names)),
        }
    }

    /// The operations that a process takes, or all if it is not known yet.
    pub(crate) fn operations_of(
        &self,
        node: Option<NodeId>,
    ) -> impl Iterator<Item = &'static Operation> + Clone {
        let role = node.map(|node| self.machine.roles()[usize::from(node)]);
        self.machine
            .spec()
            .operations
            .iter()
            .filter(move |operation| role.is_none_or(|role| operation.is_taken_by(role)))
    }

    /// The operation that a word names, abbreviates or conjugates.
    pub(crate) fn operation(&self, node: Option<NodeId>, text: &str) -> Option<&'static Operation> {
        let (spec, lower) = (self.machine.spec(), text.to_lowercase());
        let abbreviated = || {
            self.operations_of(node)
                .find(|operation| operation.name.to_lowercase().starts_with(&lower))
        };
        let conjugated = || {
            spec.operation(find_keyword(
                text,
                spec.operations.iter().map(|operation| operation.name),
            )?)
        };
        spec.operation(text)
            .or_else(|| spec.operation(&lower))
            .or_else(abbreviated)
            .or_else(conjugated)
    }
}
