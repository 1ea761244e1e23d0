//! The words that a script can use in one run: keywords, processes and roles.

use crate::cleanup::{fold, is_number};
use crate::command::Verb;
use crate::migrations::Edition;
use crate::source::HEADER_KEYWORDS;
use crate::words::{Word, find_keyword, unknown};
use crate::{MessageFate, Result};
use lightcone_base::json::{JsonValue, quote};
use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{DynamicRole, ScriptProfile};
use lightcone_scenario::console::Keyword;
use lightcone_scenario::{ParseContext, Scenario};
use lightcone_spec::Operation;
use lightcone_spec::Setup;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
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

/// Words that are not keywords, but have a meaning in a header line or an English sentence.
const PROSE_WORDS: [&str; 10] = [
    "name",
    "processes",
    "participants",
    "protocol",
    "algorithm",
    "and",
    "then",
    "use",
    "while",
    "it",
];

/// An example of each keyword of scripts, and its meaning.
pub(crate) const KEYWORDS: [(&str, &str); 20] = [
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
        "after P1 receive: crash P1",
        "Performs a command right after an event.",
    ),
    (
        "when P2 receive tea: crash P2",
        "Performs a command at the first such event since the command above.",
    ),
    (
        "when P1 send tea to P2: drop it",
        "Drops that message. Also: duplicate it, delay it by 50, deliver it in 50.",
    ),
    (
        "as soon as P2 receive tea: crash P2",
        "Like when, but before the process has reacted.",
    ),
    (
        "wait idle",
        "Lets the run play out, but does not wait for the retries of a queued client.",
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
    (
        "label \"Leader\" \"Pemimpin\"",
        "Replaces words wherever the steps and the diagram have them.",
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
    let is_one_word = text.starts_with(char::is_alphanumeric)
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "_-./'".contains(c))
        && !text.ends_with('.');
    let reserved = command_keywords()
        .chain(HEADER_KEYWORDS)
        .chain(LINKING_WORDS)
        .chain(PROSE_WORDS);
    let is_bare =
        is_one_word && JsonValue::parse(text).is_err() && find_keyword(text, reserved).is_none();
    if is_bare { text.into() } else { quote(text) }
}

/// An id without its number or letter: `S` for S1, and `client_` for client_A.
fn id_prefix(id: &str) -> &str {
    id.strip_suffix(|c: char| c.is_ascii_uppercase())
        .filter(|prefix| prefix.ends_with('_'))
        .unwrap_or(id.trim_end_matches(|c: char| c.is_ascii_digit()))
}

pub(crate) struct Vocabulary {
    pub(crate) machine: Box<dyn DynProtocol>,
    /// What the user calls each process.
    pub(crate) names: Vec<String>,
    pub(crate) profile: ScriptProfile,
    pub(crate) setup: Setup,
    pub(crate) is_program: bool,
    /// Whether every word is taken as it stands, as in the language's first edition.
    pub(crate) is_literal: bool,
    /// The id of the node at each address that a `curl` line has.
    pub(crate) addresses: BTreeMap<String, String>,
    /// Whether a line calls curl, so that others may be meant for a shell too.
    pub(crate) is_demo: bool,
    pub(crate) edition: Edition,
    /// Whether the run has yet to grow to include the processes that its commands mention.
    pub(crate) may_grow: bool,
    /// The names that such a run will give its processes.
    pub(crate) promised_names: Vec<String>,
}

impl Vocabulary {
    pub(crate) fn of(scenario: &Scenario) -> Vocabulary {
        Vocabulary {
            machine: scenario.machine(),
            names: scenario.display_names(),
            profile: scenario.lab.script_profile(),
            setup: scenario.setup.clone(),
            is_program: scenario.lab.language().is_some(),
            is_literal: false,
            addresses: BTreeMap::new(),
            is_demo: false,
            edition: Edition::Fifth,
            may_grow: false,
            promised_names: Vec::new(),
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
        if let Some(node) = self.find_exactly(text) {
            return Some(node);
        }

        // Case does not matter in the id of a process that the user has not named.
        let mut processes = self.machine.names().iter().zip(&self.names);
        let node = processes.position(|(id, name)| id == name && id.eq_ignore_ascii_case(text))?;
        Some(node as NodeId)
    }

    /// The ids of the processes that a noun such as `server` or `s` stands for.
    fn ids_called(&self, noun: &str) -> Vec<&String> {
        let ids = self.machine.names();
        let roles = self.machine.roles();
        let listed = self
            .profile
            .process_nouns
            .iter()
            .find(|(nouns, _)| nouns.split('|').any(|known| known == noun));
        let fits = |(id, role): &(&String, &&str)| match listed {
            Some((_, prefix)) if id_prefix(id) == *prefix => true,
            _ => **role == noun || fold(id_prefix(id)) == noun,
        };
        ids.iter()
            .zip(roles)
            .filter(fits)
            .map(|(id, _)| id)
            .collect()
    }

    /// Whether a word may start a process's name, as in `client A`.
    pub(crate) fn is_process_noun(&self, text: &str) -> bool {
        text.len() > 2 && !self.ids_called(&fold(text)).is_empty()
    }

    /// The exact word for a spelling such as `P₁`, `clientA` or `server7`, even if the run has yet
    /// to grow to include that process.
    pub(crate) fn id_for(&self, text: &str) -> Option<String> {
        if self.find(text).is_some() || self.promised_names.iter().any(|name| name == text) {
            return Some(text.into());
        }
        let folded = fold(text);
        let id = match self.ids_called(&folded)[..] {
            [only] if folded.len() > 1 => only.clone(),
            // Processes that only make requests are all alike, so `client` means the first one.
            // With several servers, `server` needs a number.
            [first, ..] if ["client", "consumer", "reader"].contains(&folded.as_str()) => {
                first.clone()
            }
            _ => self.numbered_id(text)?,
        };

        // Once the user has named a process, its number may no longer be its position.
        let is_renamed = self
            .machine
            .names()
            .iter()
            .zip(&self.names)
            .any(|(own, name)| own != name && (*own == id || *name == id));
        (!is_renamed).then_some(id)
    }

    /// The id for a noun with a number or a letter, such as `server7` or `clientB`.
    fn numbered_id(&self, text: &str) -> Option<String> {
        let folded = fold(text);
        let mut noun = folded.trim_end_matches(|c: char| c.is_ascii_digit());
        let has_number = noun != folded;
        let number: u8 = if has_number {
            folded[noun.len()..].parse().ok()?
        } else {
            noun = folded.strip_suffix(|c| matches!(c, 'a'..='h'))?;
            folded.bytes().last()? - b'a' + 1
        };

        // Short words such as `pa`, `a` and `1` are not processes, but a capital `A` may be one.
        let is_clear = if has_number {
            !noun.is_empty()
        } else {
            noun.len() > 2 || (noun.is_empty() && text != folded)
        };
        if !is_clear {
            return None;
        }

        // Write the number in the style of the first process that the noun stands for.
        let sample = *self.ids_called(noun).first()?;
        let prefix = id_prefix(sample);
        match &sample[prefix.len()..] {
            "" if number == 1 => Some(sample.clone()),
            "A" => {
                let letter = ('A'..='Z').nth(number.checked_sub(1)?.into())?;
                Some(format!("{prefix}{letter}"))
            }
            suffix => (suffix.is_empty() || is_number(suffix)).then(|| format!("{prefix}{number}")),
        }
    }

    /// Whether a word stands for a process or a role, in any spelling.
    pub(crate) fn is_process(&self, word: &Word) -> bool {
        let is_known = if word.is_quoted() {
            self.find(&word.value()).is_some()
        } else {
            self.id_for(&word.text).is_some()
        };
        word.key.is_none() && (is_known || self.role(word).is_some())
    }

    /// Whether a word differs from an id only in its number, as `S12` does.
    pub(crate) fn is_process_like(&self, word: &Word) -> bool {
        let mut ids = self.machine.names().iter();
        word.key.is_none()
            && ids.any(|id| id_prefix(id).eq_ignore_ascii_case(id_prefix(&word.text)))
    }

    /// The first client uses the first server, the second the second, and so on.
    pub(crate) fn usual_server(&self, client: NodeId) -> &str {
        let roles = self.machine.roles();
        let servers = roles.iter().filter(|role| **role == roles[0]).count();
        &self.names[usize::from(client) % servers]
    }

    pub(crate) fn role(&self, word: &Word) -> Option<DynamicRole> {
        let (_, role) = ROLES
            .iter()
            .find(|(name, _)| word.text.eq_ignore_ascii_case(name))?;
        // A process that is called "leader" takes precedence over the role.
        if self.find(&word.text).is_some() {
            return None;
        }
        Some(*role)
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
        let spec = self.machine.spec();
        let lower = text.to_lowercase();
        let abbreviated = || {
            // Skip `replicate`, so that `r` means `read` in the store.
            self.operations_of(node)
                .filter(|operation| self.is_program || operation.name != "replicate")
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
