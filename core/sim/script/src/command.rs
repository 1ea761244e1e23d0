//! Reads one command. Those that stand for an action are rewritten with ids, and passed to the
//! console's parser.

use crate::Result;
use crate::messages::{MessageFate, MessageQuery};
use crate::vocabulary::{Vocabulary, command_keywords, usage};
use crate::words::{Word, cite, find_keyword, join_words};
use lightcone_base::json::{JsonValue, list, quote};
use lightcone_scenario::console;
use lightcone_spec::{LinkChange, Operation, Param, ParamType, Value};
use lightcone_trace::{Action, NodeId};

/// Commands that may also follow their process, as in `S1 crashes`.
const PROCESS_COMMANDS: [&str; 5] = ["crash", "restart", "pause", "resume", "timeout"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verb {
    Keyword(&'static str),
    /// `None` for an operation that the lab does not list.
    Request(Option<&'static Operation>),
    Message(MessageFate),
    Http,
    Json,
}

/// A command whose processes have not been looked up yet, because a role depends on the moment.
#[derive(Clone, Debug)]
pub(crate) struct Command {
    pub(crate) verb: Verb,
    /// Never empty.
    pub(crate) words: Vec<Word>,
    /// The name after `as`.
    pub(crate) event_name: Option<Word>,
    /// The receivers of a multicast, after `to`.
    receivers: Vec<Word>,
}

/// What a command asks for.
#[derive(Debug)]
pub(crate) enum Effect {
    Actions(Vec<Action>),
    Message(MessageQuery),
    Timeout(NodeId, Option<&'static str>),
    Hold(bool),
    Wait(Option<u64>),
    Until(u64),
}

/// Looks up a process or a role.
pub(crate) type Resolver<'a> = &'a dyn Fn(&Word) -> Result<NodeId>;

pub(crate) fn message_fate(word: &str) -> Option<MessageFate> {
    let keyword = find_keyword(word, ["receive", "recv", "lose"])?;
    Some(if keyword == "lose" {
        MessageFate::Lose
    } else {
        MessageFate::Receive
    })
}

/// Makes each `|` of `P1|P2` a word.
fn split_sides(word: &Word) -> Vec<Word> {
    if word.is_quoted() || word.key.is_some() {
        return vec![word.clone()];
    }
    let mut start = word.span.start;
    let pieces = word.text.split_inclusive('|').flat_map(|side| {
        side.strip_suffix('|')
            .map_or([side, ""], |name| [name, "|"])
    });
    let piece = |text: &str| {
        start += text.len();
        Word {
            span: start - text.len()..start,
            ..word.with_text(text)
        }
    };
    pieces.filter(|text| !text.is_empty()).map(piece).collect()
}

/// The members of `nodes=P1,P2`, or else the word itself.
pub(crate) fn list_members(word: &Word) -> Vec<Word> {
    if word.key.as_deref() == Some("nodes") {
        word.text
            .split(',')
            .map(|name| word.with_text(name))
            .collect()
    } else {
        vec![word.clone()]
    }
}

/// Finds the verb, and puts a keyword first.
fn find_verb(words: &mut [Word], vocabulary: &Vocabulary) -> Verb {
    let first = words[0].value();
    if vocabulary.find_exactly(&first).is_none() && !words[0].is_quoted() {
        let is_method = first.len() > 2 && first.bytes().all(|b| b.is_ascii_uppercase());
        match find_keyword(&words[0].to_source(), command_keywords()) {
            Some(keyword) => return Verb::Keyword(keyword),
            None if first.starts_with('{') => return Verb::Json,
            None if is_method
                && vocabulary.find(&first).is_none()
                && vocabulary.role(&words[0]).is_none() =>
            {
                return Verb::Http;
            }
            None => {}
        }
    }
    let Some(second) = words.get(1).map(Word::value) else {
        return Verb::Request(None);
    };
    let node = vocabulary.find(&first);
    let is_operation = vocabulary
        .operations_of(node)
        .any(|operation| operation.name == second);
    if let Some(fate) = message_fate(&second).filter(|_| !is_operation) {
        return Verb::Message(fate);
    }
    match (
        vocabulary.operation(node, &second),
        find_keyword(&second, PROCESS_COMMANDS),
    ) {
        (None, Some(keyword)) => {
            words.swap(0, 1);
            Verb::Keyword(keyword)
        }
        (operation, _) => Verb::Request(operation),
    }
}

impl Command {
    pub(crate) fn new(mut words: Vec<Word>, vocabulary: &Vocabulary) -> Command {
        if words[0].text.len() > 1 && words[0].text.ends_with(':') {
            words[0].text.pop();
            words[0].span.end -= 1;
        }
        let verb = find_verb(&mut words, vocabulary);
        let mut command = Command {
            verb,
            words,
            event_name: None,
            receivers: Vec::new(),
        };
        match verb {
            Verb::Keyword("partition") => {
                command.words = command.words.iter().flat_map(split_sides).collect()
            }
            Verb::Keyword("wait" | "until" | "delay") => {
                drop(command.words.pop_if(|word| word.is("ms")))
            }
            Verb::Keyword("timeout") | Verb::Message(_) => command.take_event_name(),
            // `as` and `to` may also be a request's payload.
            Verb::Request(operation)
                if command
                    .words
                    .iter()
                    .any(|word| word.is("as") || word.is("to")) =>
            {
                let as_written = command.read(vocabulary, &|word| vocabulary.process(word), 0);
                if as_written.is_err() {
                    command.take_event_name();
                    command.take_receivers(operation);
                }
            }
            _ => {}
        }
        command
    }

    pub(crate) fn to_source(&self) -> String {
        let part = |keyword: &str, words: &[Word]| {
            if words.is_empty() {
                String::new()
            } else {
                format!(" {keyword} {}", join_words(words))
            }
        };
        join_words(&self.words)
            + &part("to", &self.receivers)
            + &part("as", self.event_name.as_slice())
    }

    fn take_event_name(&mut self) {
        if matches!(&self.words[..], [_, _, .., keyword, _] if keyword.is("as")) {
            self.event_name = self.words.pop();
            self.words.pop();
        }
    }

    /// Reads `P1 send m1 to P2` and `P1 multicast m1 to P2 P3`.
    fn take_receivers(&mut self, operation: Option<&Operation>) {
        let param = operation
            .and_then(|operation| operation.args.iter().position(|param| param.name == "to"));
        let Some(keyword) = (2..self.words.len() - 1).find(|&i| self.words[i].is("to")) else {
            return;
        };
        match param {
            Some(0) => {
                self.words.remove(keyword);
                self.words[2..=keyword].rotate_right(1);
            }
            Some(_) => self.receivers = self.words.drain(keyword..).skip(1).collect(),
            None => {}
        }
    }

    /// The parameter that a word of a request is given for.
    pub(crate) fn param_at(&self, index: usize) -> Option<&'static Param> {
        let Verb::Request(Some(operation)) = self.verb else {
            return None;
        };
        let earlier = self
            .words
            .get(2..index)
            .filter(|earlier| earlier.len() < operation.args.len())?;
        match &self.words[index].key {
            Some(key) => operation.args.iter().find(|param| param.name == key),
            None => operation
                .args
                .get(earlier.iter().filter(|word| word.key.is_none()).count()),
        }
    }

    pub(crate) fn is_process_at(&self, index: usize) -> bool {
        let word = &self.words[index];
        let is_among_first = |count: usize| {
            index > 0
                && word.key.is_none()
                && self.words[1..index]
                    .iter()
                    .filter(|word| word.key.is_none())
                    .nth(count - 1)
                    .is_none()
        };
        match self.verb {
            Verb::Keyword("partition") => index > 0 && !word.is("|"),
            Verb::Keyword("link" | "delay") => is_among_first(2),
            Verb::Keyword("workload") => {
                word.key.as_deref() == Some("nodes") && !word.text.starts_with('[')
            }
            Verb::Keyword(keyword) => {
                (keyword == "timer" || PROCESS_COMMANDS.contains(&keyword)) && is_among_first(1)
            }
            Verb::Request(_) => match self.param_at(index).map(|param| param.takes) {
                Some(ParamType::Node(_)) => true,
                Some(ParamType::NodeOr { words, .. }) => !words.contains(&word.value().as_str()),
                _ => index == 0,
            },
            Verb::Message(_) => index == 0 || self.words[index - 1].is("from"),
            Verb::Http => index == 1,
            Verb::Json => false,
        }
    }

    /// A program's arguments have no types. One whose usual value is a process may take other
    /// values too.
    fn may_be_process_at(&self, index: usize, vocabulary: &Vocabulary) -> bool {
        let (Verb::Request(Some(operation)), Some(param)) = (self.verb, self.param_at(index))
        else {
            return false;
        };
        let machine = &vocabulary.machine;
        let is_id = |json: &str| machine.names().iter().any(|id| quote(id) == json);
        let generates_id = || matches!(machine.random_argument(operation.name, param.name, 0), Some(Value::Json(value)) if is_id(value.json()));
        param.takes == ParamType::Json
            && (param.name == "to" || param.default.is_some_and(is_id) || generates_id())
    }

    /// The words that stand for processes or roles.
    pub(crate) fn process_words(&self, vocabulary: &Vocabulary) -> impl Iterator<Item = &Word> {
        let in_place = (0..self.words.len())
            .filter(|&i| self.is_process_at(i) || self.may_be_process_at(i, vocabulary))
            .map(|i| &self.words[i]);
        in_place
            .chain(&self.receivers)
            .chain(self.lone_sender(vocabulary))
    }

    /// The `P1` of `P2 receive P1`.
    fn lone_sender(&self, vocabulary: &Vocabulary) -> Option<&Word> {
        let (Verb::Message(_), [_, _, word]) = (self.verb, &self.words[..]) else {
            return None;
        };
        // In `p2 recv p1`, both are ids. After an exact receiver, `p1` is a payload.
        let find = if vocabulary.find_exactly(&self.words[0].value()).is_some() {
            Vocabulary::find_exactly
        } else {
            Vocabulary::find
        };
        let is_process =
            find(vocabulary, &word.whole_value()).is_some() || vocabulary.role(word).is_some();
        is_process.then_some(word)
    }

    /// `number` is the value of a write that gives none.
    pub(crate) fn read(
        &self,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
        number: usize,
    ) -> Result<Effect> {
        let effect = self.read_effect(vocabulary, resolve, number);
        match self.words.iter().find(|word| word.is("#")) {
            Some(sign) if effect.is_err() => sign.error("a comment needs a line of its own"),
            _ => effect,
        }
    }

    fn read_effect(
        &self,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
        number: usize,
    ) -> Result<Effect> {
        let first = &self.words[0];
        Ok(match (self.verb, &self.words[1..]) {
            (Verb::Keyword("hold"), []) => Effect::Hold(true),
            (Verb::Keyword("continue"), []) => Effect::Hold(false),
            (Verb::Keyword("wait"), []) => Effect::Wait(None),
            (Verb::Keyword("wait"), [time]) => Effect::Wait(Some(time.time_us()?)),
            (Verb::Keyword("until"), [time]) => Effect::Until(time.time_us()?),
            (Verb::Keyword("delay"), [a, b, delay]) => {
                let (a, b) = (resolve(a)?, resolve(b)?);
                let change = LinkChange {
                    delay: Some(crate::header::read_delay(delay)?),
                    ..LinkChange::default()
                };
                Effect::Actions(
                    [(a, b), (b, a)]
                        .map(|(from, to)| Action::Link { from, to, change })
                        .into(),
                )
            }
            (Verb::Keyword("timeout"), [process]) => Effect::Timeout(resolve(process)?, None),
            (Verb::Keyword(keyword), _) if !usage(keyword).is_empty() => {
                return first.error(format!("expected a command such as: {}", usage(keyword)));
            }
            (Verb::Request(_) | Verb::Message(_), _)
                if vocabulary.find(&first.whole_value()).is_none()
                    && vocabulary.role(first).is_none() =>
            {
                return first.error(format!(
                    "{} is neither a process ({}) nor a command ({}); to use your own names, add \
                     a line such as: {}",
                    cite(&first.whole_value()),
                    vocabulary.names.join(", "),
                    command_keywords().collect::<Vec<_>>().join(", "),
                    usage("names"),
                ));
            }
            (Verb::Message(fate), _) => {
                Effect::Message(self.read_query(fate, vocabulary, resolve)?)
            }
            _ => match parse_console_words(
                &self.to_console_words(vocabulary, resolve, number)?,
                vocabulary,
            )? {
                Action::Timeout { node, timer } => Effect::Timeout(node, Some(timer)),
                action => Effect::Actions(vec![action]),
            },
        })
    }

    fn read_query(
        &self,
        fate: MessageFate,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
    ) -> Result<MessageQuery> {
        let mut rest = &self.words[2..];
        let ordinal = rest
            .last()
            .and_then(|word| word.text.strip_prefix('#')?.parse().ok())
            .filter(|ordinal| *ordinal > 0);
        rest = &rest[..rest.len() - usize::from(ordinal.is_some())];
        // Errors and the page write a message as `Name (payload)`.
        let payload = rest
            .get(1)
            .and_then(|word| Some(word.text.strip_prefix('(')?.strip_suffix(')')?.to_string()));
        let rest: Vec<&Word> = rest
            .iter()
            .enumerate()
            .filter(|(i, _)| *i != 1 || payload.is_none())
            .map(|(_, word)| word)
            .collect();
        let (what, from) = match rest[..] {
            [] => (None, None),
            [from] if self.lone_sender(vocabulary).is_some() => (None, Some(from)),
            [what] => (Some(what), None),
            [keyword, from] if keyword.is("from") => (None, Some(from)),
            [what, keyword, from] if keyword.is("from") => (Some(what), Some(from)),
            [_, extra, ..] => {
                return extra.error(
                    "expected from and the sender; put quotes around text that contains spaces",
                );
            }
        };
        let (to, from) = (resolve(&self.words[0])?, from.map(resolve).transpose()?);
        Ok(MessageQuery {
            fate,
            to,
            from,
            what: what.cloned(),
            payload,
            ordinal: ordinal.unwrap_or(1),
        })
    }

    fn to_console_words(
        &self,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
        number: usize,
    ) -> Result<Vec<Word>> {
        let ids = |words: &[Word]| {
            words
                .iter()
                .map(|word| Ok(vocabulary.id(resolve(word)?)))
                .collect::<Result<Vec<_>>>()
        };
        let mut words = self.words.clone();
        for (_, word) in words
            .iter_mut()
            .enumerate()
            .filter(|(i, _)| self.is_process_at(*i))
        {
            word.text = ids(&list_members(word))?.join(",");
        }
        for (i, word) in words.iter_mut().enumerate() {
            let replacement = match self.verb {
                Verb::Keyword("drop" | "duplicate" | "deliver") => {
                    link_with_ids(&word.text, vocabulary)
                }
                _ if !self.may_be_process_at(i, vocabulary) => None,
                _ if vocabulary.role(word).is_some() => Some(quote(vocabulary.id(resolve(word)?))),
                _ => argument_with_ids(word, vocabulary),
            };
            word.text = replacement.unwrap_or_else(|| word.text.clone());
        }
        match self.verb {
            Verb::Keyword(keyword) => words[0].text = keyword.into(),
            Verb::Request(Some(operation)) => {
                words[1].text = operation.name.into();
                let is_value =
                    |param: &Param| param.default.is_none() && param.takes == ParamType::Json;
                if operation.args.get(words.len() - 2).is_some_and(is_value) {
                    words.push(words[1].with_text(number.to_string()));
                }
            }
            _ => {}
        }
        if let Some(first) = self.receivers.first() {
            words.push(Word {
                key: Some("to".into()),
                ..first.with_text(list(ids(&self.receivers)?.into_iter().map(quote)))
            });
        }
        Ok(words)
    }
}

/// `A->B#3` with ids.
fn link_with_ids(text: &str, vocabulary: &Vocabulary) -> Option<String> {
    let (link, number) = text.split_once('#')?;
    let (from, to) = link.split_once("->")?;
    let id = |name| vocabulary.find(name).map(|node| vocabulary.id(node));
    Some(format!("{}->{}#{number}", id(from)?, id(to)?))
}

/// A user's name, or a list with some, as JSON with ids. `None` for any other value.
fn argument_with_ids(word: &Word, vocabulary: &Vocabulary) -> Option<String> {
    let id = |name: &str| {
        vocabulary
            .find_exactly(name)
            .map(|node| vocabulary.id(node))
            .filter(|id| *id != name)
    };
    let Ok(items) = JsonValue::parse(&word.text).and_then(|doc| doc.list()) else {
        return id(&word.value()).map(quote);
    };
    let names: Vec<String> = items
        .iter()
        .map(|item| item.string().ok())
        .collect::<Option<_>>()?;
    names.iter().find_map(|name| id(name))?;
    Some(list(
        names.iter().map(|name| quote(id(name).unwrap_or(name))),
    ))
}

fn parse_console_words(words: &[Word], vocabulary: &Vocabulary) -> Result<Action> {
    console::parse(&join_words(words), &vocabulary.context()).or_else(|error| {
        let place = error.path.trim_start_matches("column ");
        let inner_path = place.trim_start_matches(|c: char| c.is_ascii_digit());
        let mut column: usize = place[..place.len() - inner_path.len()].parse().unwrap_or(1);
        let mut faulty = words[0].clone();
        for word in words {
            faulty = Word {
                column: word.column + column.saturating_sub(1),
                ..word.clone()
            };
            let Some(rest) = column
                .checked_sub(word.to_source().chars().count() + 1)
                .filter(|rest| *rest > 0)
            else {
                break;
            };
            column = rest;
        }
        faulty.error(match inner_path.trim_start_matches('.') {
            "" => error.what.clone(),
            path => format!("{path}: {}", error.what),
        })
    })
}
