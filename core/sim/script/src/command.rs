//! Reads one command. For one that stands for an action, it replaces the user's names and
//! spellings, and passes the words to the grammar in [`console`].

use crate::anchor::{Anchor, Timing};
use crate::cleanup::is_right_arrow;
use crate::messages::{MessageEdit, MessageFate, MessageQuery};
use crate::migrations::Edition;
use crate::names::{check_arguments, is_doubtful};
use crate::phrases::rephrase;
use crate::vocabulary::{MESSAGE_VERBS, VERBS, Vocabulary, command_keywords, literal, usage};
use crate::words::{
    Dialect, Fragment, Word, cite, find_meaning, implied, is_any, join, join_words,
};
use crate::{Result, ScriptError};
use lightcone_base::json::{JsonValue, list, quote};
use lightcone_scenario::console::{self, Keyword};
use lightcone_scenario::http;
use lightcone_spec::{LinkChange, Operation, Param, ParamType, Value};
use lightcone_trace::{Action, NodeId, RecordKind};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verb {
    Action(Keyword),
    Hold,
    Continue,
    Wait,
    Until,
    Delay,
    /// `None` for an operation that the lab does not list.
    Request(Option<&'static Operation>),
    Message(MessageFate),
    /// Of the message that the line's event sends.
    Edit(MessageEdit),
    Http,
    Json,
}

impl Verb {
    pub(crate) const TIMEOUT: Verb = Verb::Action(Keyword::Timeout);

    /// Empty unless the verb is a keyword.
    pub(crate) fn name(self) -> &'static str {
        VERBS
            .iter()
            .find(|(_, verb)| *verb == self)
            .map_or("", |(name, _)| name)
    }

    /// As in `S1 crashes`.
    fn may_follow_process(self) -> bool {
        use Keyword::{Crash, Pause, Restart, Resume, Timeout};
        matches!(
            self,
            Verb::Action(Crash | Restart | Pause | Resume | Timeout)
        )
    }

    pub(crate) fn only_configures(self) -> bool {
        matches!(
            self,
            Verb::Delay | Verb::Action(Keyword::Network | Keyword::Link | Keyword::Timer)
        )
    }

    pub(crate) fn changes_message(self) -> bool {
        matches!(
            self,
            Verb::Action(Keyword::Drop | Keyword::Duplicate | Keyword::Deliver)
        )
    }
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
    /// Whether the words were made from a call of curl, and so differ from the text at their spans.
    pub(crate) is_curl: bool,
}

/// What a command asks for.
#[derive(Debug)]
pub(crate) enum Effect {
    Actions(Vec<Action>),
    Message(MessageQuery),
    Timeout(NodeId, Option<&'static str>),
    Hold(bool),
    /// The shortest and the longest time.
    Wait(Option<(u64, u64)>),
    /// Until only the retries of queued clients remain.
    WaitUntilIdle,
    Until(u64),
}

/// Looks up a process or a role.
type Resolver<'a> = &'a dyn Fn(&Word) -> Result<NodeId>;

/// An error in any side of `P1|P2` points to the start of the word.
fn split_sides(word: &Word) -> Vec<Word> {
    let mut sides = word.split_sides();
    for side in &mut sides {
        side.column = word.column;
    }
    sides
}

/// The members of `nodes=P1,P2`, or else the word itself.
pub(crate) fn list_members(word: &Word) -> Vec<Word> {
    if word.has_key("nodes") {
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
    let node = vocabulary.find(&first);
    let keyword = if words[0].is_quoted() {
        None
    } else {
        find_meaning(&words[0].to_source(), &VERBS)
    };

    if vocabulary.find_exactly(&first).is_none() && !words[0].is_quoted() {
        if let Some(verb) = keyword {
            return verb;
        } else if first.starts_with('{') {
            return Verb::Json;
        } else if http::is_method(&first) && node.is_none() && vocabulary.role(&words[0]).is_none()
        {
            return Verb::Http;
        }
    }

    // The first word may be a process, so try the second as the verb. If that fails, fall back on
    // the keyword: a process may be called `until`, and the command must still work.
    let without_operation = keyword.unwrap_or(Verb::Request(None));
    let Some(second) = words.get(1).map(Word::value) else {
        return without_operation;
    };
    let is_operation = vocabulary
        .operations_of(node)
        .any(|operation| operation.name == second);
    if !is_operation && let Some(fate) = find_meaning(&second, &MESSAGE_VERBS) {
        return Verb::Message(fate);
    }
    match (
        vocabulary.operation(node, &second),
        find_meaning(&second, &VERBS),
    ) {
        (None, Some(verb)) if verb.may_follow_process() => {
            words.swap(0, 1);
            verb
        }
        (None, _) => without_operation,
        (operation, _) => Verb::Request(operation),
    }
}

impl Command {
    /// Reads the words as the grammar's own if that works, and otherwise as a phrase.
    pub(crate) fn new(mut words: Vec<Word>, vocabulary: &Vocabulary) -> Command {
        let exact = Command::exact(words.clone(), vocabulary);
        // In `P1 sends to P2 P3`, the second process is no payload.
        let lists_receivers =
            matches!(&words[..], [_, _, to, _, last] if to.is("to") && vocabulary.is_process(last));
        if vocabulary.is_literal || (!lists_receivers && exact.is_certain(vocabulary)) {
            return exact;
        }
        let command = Command::rephrased(&words, vocabulary);
        // Only a payload keeps its exclamation mark.
        if let Some(last) = words.last_mut()
            && last.text.len() > 1
            && last.text.ends_with('!')
            && command.read_without_roles(vocabulary).is_err()
        {
            last.text.pop();
            return Command::rephrased(&words, vocabulary);
        }
        command
    }

    /// Reads `drop it` and the like after an anchor. `None` for any other command.
    pub(crate) fn message_edit(text: Fragment<'_>, anchor: &Anchor) -> Result<Option<Command>> {
        let words = crate::cleanup::words(text, Dialect::Script).unwrap_or_default();
        let Some(edit) = MessageEdit::read(&words)?.filter(|_| anchor.timing != Timing::After)
        else {
            return Ok(None);
        };
        if anchor.pattern.kind != RecordKind::Send {
            return words[1].error("“it” needs a message, as in: when P1 send tea to P2: drop it");
        }
        Ok(Some(Command {
            verb: Verb::Edit(edit),
            words,
            event_name: None,
            receivers: Vec::new(),
            is_curl: false,
        }))
    }

    /// The words are a method, a process, a path and perhaps a body.
    pub(crate) fn from_curl(words: Vec<Word>) -> Command {
        Command {
            verb: Verb::Http,
            words,
            event_name: None,
            receivers: Vec::new(),
            is_curl: true,
        }
    }

    fn is_certain(&self, vocabulary: &Vocabulary) -> bool {
        let may_be_phrase = match (self.verb, &self.words[..]) {
            (Verb::Json, _) => return true,
            (Verb::Message(_), [_, _, what, ..]) => what.is("it"),
            (Verb::Request(Some(operation)), [_, _, what]) if operation.name.ends_with("ack") => {
                what.is("it") || what.is("message")
            }
            (Verb::Request(_), [_, _, article, noun]) => article.is("a") && noun.is("message"),
            // `lock` is a word of its own, and does not abbreviate `locks`.
            (Verb::Request(Some(operation)), [_, verb]) => !verb.is(operation.name),
            _ => false,
        };
        !may_be_phrase && self.read_without_roles(vocabulary).is_ok()
    }

    fn rephrased(words: &[Word], vocabulary: &Vocabulary) -> Command {
        let respell = |word: &mut Word| {
            // A word that stands for no process stays as typed, so that its error can quote it.
            if let Some(id) = vocabulary.id_for(&word.text)
                && (vocabulary.may_grow || vocabulary.find(&id).is_some())
            {
                word.text = id;
            }
        };
        let mut words = rephrase(words, vocabulary);
        respell(&mut words[0]);
        let mut command = Command::exact(words, vocabulary);
        for i in 1..command.words.len() {
            if command.is_process_at(i) || command.may_be_process_at(i, vocabulary) {
                respell(&mut command.words[i]);
            }
        }
        for i in 2..command.words.len() {
            let is_path = command
                .param_at(i)
                .and_then(|param| param.default)
                .is_some_and(|usual| usual.starts_with("\"/"));
            let word = &mut command.words[i];
            if is_path
                && word.text.starts_with(char::is_alphanumeric)
                && !is_doubtful(word)
                && !is_any(word, "it|shared|exclusive")
            {
                word.text.insert(0, '/');
            }
        }
        command.receivers.iter_mut().for_each(respell);
        command
    }

    /// Reads the grammar's own words.
    pub(crate) fn exact(mut words: Vec<Word>, vocabulary: &Vocabulary) -> Command {
        if words[0].text.len() > 1 && words[0].text.ends_with(':') {
            words[0].text.pop();
            words[0].span.end -= 1;
        }
        let verb = find_verb(&mut words, vocabulary);
        // The first process is one of the servers in every lab that takes HTTP requests.
        if verb == Verb::Http && words.get(1).is_some_and(|word| word.text.starts_with('/')) {
            words.insert(1, implied(&words[1], vocabulary.id(0)));
        }
        let has_preposition = words.iter().any(|word| word.is("as") || word.is("to"));
        let mut command = Command {
            verb,
            words,
            event_name: None,
            receivers: Vec::new(),
            is_curl: false,
        };
        match verb {
            Verb::Action(Keyword::Partition) => {
                command.words = command.words.iter().flat_map(split_sides).collect()
            }
            Verb::TIMEOUT | Verb::Message(_) => command.take_event_name(),
            // `as` and `to` may also be a request's payload.
            Verb::Request(operation)
                if has_preposition && command.read_without_roles(vocabulary).is_err() =>
            {
                command.take_event_name();
                command.take_receivers(operation);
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
            Verb::Action(Keyword::Partition) => index > 0 && !word.is("|"),
            Verb::Action(Keyword::Link) | Verb::Delay => is_among_first(2),
            Verb::Action(Keyword::Workload) => word.has_key("nodes") && !word.text.starts_with('['),
            Verb::Action(Keyword::Timer) => is_among_first(1),
            Verb::Request(_) => match self.param_at(index).map(|param| param.takes) {
                Some(ParamType::Node(_)) => true,
                Some(ParamType::NodeOr { words, .. }) => !words.contains(&word.value().as_str()),
                _ => index == 0,
            },
            Verb::Message(_) => index == 0 || self.words[index - 1].is("from"),
            Verb::Http => index == 1,
            verb => verb.may_follow_process() && is_among_first(1),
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
        let generates_id = || {
            let sample = machine.random_argument(operation.name, param.name, 0);
            matches!(sample, Some(Value::Json(value)) if is_id(value.json()))
        };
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

    /// Like [`Command::read`], outside any run, where nobody has a role.
    pub(crate) fn read_without_roles(&self, vocabulary: &Vocabulary) -> Result<Effect> {
        self.read(vocabulary, &|word| vocabulary.process(word), 0)
    }

    /// `number` is the value of a write that gives none.
    pub(crate) fn read(
        &self,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
        number: usize,
    ) -> Result<Effect> {
        let first = &self.words[0];
        Ok(match (self.verb, &self.words[1..]) {
            (Verb::Hold, []) => Effect::Hold(true),
            (Verb::Continue, []) => Effect::Hold(false),
            (Verb::Wait, []) => Effect::Wait(None),
            (Verb::Wait, [word]) if word.is("idle") => Effect::WaitUntilIdle,
            // Its message is not known yet.
            (Verb::Edit(_), _) => Effect::Actions(Vec::new()),
            (Verb::Wait, [time]) => Effect::Wait(Some(read_wait_us(time)?)),
            (Verb::Until, [time]) => Effect::Until(time.time_us()?),
            (Verb::Delay, [a, b, delay]) => {
                let a = resolve(a)?;
                let b = resolve(b)?;
                let change = LinkChange {
                    delay: Some(crate::header::read_delay(delay)?),
                    ..LinkChange::default()
                };
                let link = |from, to| Action::Link { from, to, change };
                Effect::Actions(vec![link(a, b), link(b, a)])
            }
            (Verb::TIMEOUT, [process]) => Effect::Timeout(resolve(process)?, None),
            // The command has the wrong number of arguments.
            (Verb::Hold | Verb::Continue | Verb::Wait | Verb::Until | Verb::Delay, _) => {
                return first.error(format!(
                    "expected a command such as: {}",
                    usage(self.verb.name())
                ));
            }
            (Verb::Request(_) | Verb::Message(_), _)
                if vocabulary.find(&first.whole_value()).is_none()
                    && vocabulary.role(first).is_none() =>
            {
                if vocabulary.is_demo && !vocabulary.is_process_like(first) {
                    return crate::curl::refuse_command(first, vocabulary);
                }
                return first.error(format!(
                    "{} is neither a process ({}) nor a command ({}); to use your own names, add \
                     a line such as: {}",
                    cite(&first.whole_value()),
                    vocabulary.names.join(", "),
                    join(command_keywords(), ", "),
                    usage("names"),
                ));
            }
            (Verb::Message(fate), _) => {
                Effect::Message(self.read_query(fate, vocabulary, resolve)?)
            }
            _ => {
                let action = self
                    .read_action(vocabulary, resolve, number)
                    .map_err(|error| self.with_form(error, vocabulary))?;
                match action {
                    Action::Timeout { node, timer } => Effect::Timeout(node, Some(timer)),
                    action => Effect::Actions(vec![action]),
                }
            }
        })
    }

    fn read_query(
        &self,
        fate: MessageFate,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
    ) -> Result<MessageQuery> {
        let mut rest: Vec<&Word> = self.words[2..].iter().collect();
        let ordinal = rest
            .last()
            .and_then(|word| word.text.strip_prefix('#')?.parse().ok())
            .filter(|ordinal| *ordinal > 0);
        if ordinal.is_some() {
            rest.pop();
        }
        // Errors and the page write a message as `Name (payload)`.
        let payload = rest
            .get(1)
            .and_then(|word| Some(word.text.strip_prefix('(')?.strip_suffix(')')?.to_string()));
        if payload.is_some() {
            rest.remove(1);
        }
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
        Ok(MessageQuery {
            fate,
            to: resolve(&self.words[0])?,
            from: from.map(resolve).transpose()?,
            what: what.cloned(),
            payload,
            ordinal: ordinal.unwrap_or(1),
        })
    }

    fn read_action(
        &self,
        vocabulary: &Vocabulary,
        resolve: Resolver<'_>,
        number: usize,
    ) -> Result<Action> {
        if !vocabulary.is_literal {
            check_arguments(self)?;
        }
        let id = |word: &Word| resolve(word).map(|node| vocabulary.id(node));
        let ids = |words: &[Word]| words.iter().map(id).collect::<Result<Vec<_>>>();
        let mut words = self.words.clone();
        for (i, word) in words.iter_mut().enumerate() {
            let with_ids = if self.is_process_at(i) {
                Some(ids(&list_members(word))?.join(","))
            } else if self.verb.changes_message() {
                link_with_ids(word, vocabulary)
            } else if !self.may_be_process_at(i, vocabulary) {
                None
            } else if vocabulary.role(word).is_some() {
                Some(quote(id(word)?))
            } else {
                argument_with_ids(word, vocabulary)
            };
            if let Some(text) = with_ids {
                word.text = text;
            }
            // `network.loss` is a key only after `set`.
            if word.key.as_ref().is_some_and(|key| key.contains('.')) {
                *word = word.with_text(word.to_source());
            }
        }
        match self.verb {
            Verb::Http => {
                crate::http::use_ids(&mut words, vocabulary);
                return parse_as_text(&words, vocabulary);
            }
            Verb::Json => return parse_as_text(&words, vocabulary),
            Verb::Action(_) => words[0].text = self.verb.name().into(),
            Verb::Request(Some(operation)) => {
                self.refuse_ambiguity(vocabulary)?;
                console::expand_request(&mut words, operation, number)
            }
            _ => {}
        }
        if let Some(first) = self.receivers.first() {
            let mut receivers = first.with_text(list(ids(&self.receivers)?.into_iter().map(quote)));
            receivers.key = Some("to".into());
            words.push(receivers);
        }
        Ok(console::parse_words(&words, &vocabulary.context())?)
    }

    fn refuse_ambiguity(&self, vocabulary: &Vocabulary) -> Result<()> {
        if let Some(ambiguity) = vocabulary.profile.ambiguity
            && vocabulary.edition >= Edition::Fifth
        {
            for word in &self.words[2..] {
                if let Some(question) = ambiguity(&vocabulary.setup, &word.value()) {
                    return word.error(question);
                }
            }
        }
        Ok(())
    }

    fn with_form(&self, mut error: ScriptError, vocabulary: &Vocabulary) -> ScriptError {
        // A semicolon starts advice that is more specific.
        if let Verb::Request(Some(operation)) = self.verb
            && !error.message.contains("; ")
        {
            error.message += &format!("; the form is: {}", self.form(operation, vocabulary));
        }
        error
    }

    /// Such as `P1 send TO [MESSAGE]`, with a process that takes the operation.
    fn form(&self, operation: &Operation, vocabulary: &Vocabulary) -> String {
        let roles = vocabulary.machine.roles();
        let typed = vocabulary.find(&self.words[0].value()).map(usize::from);
        let mut nodes = typed.into_iter().chain(0..roles.len());
        let node = nodes.find(|&node| operation.is_taken_by(roles[node]));
        let mut form = format!(
            "{} {}",
            literal(&vocabulary.names[node.unwrap_or(0)]),
            operation.name
        );
        for param in operation.args {
            let name = param.name.to_uppercase();
            form += &match param.default {
                Some(_) => format!(" [{name}]"),
                None => format!(" {name}"),
            };
        }
        form
    }
}

/// `A->B#3` with ids.
fn link_with_ids(word: &Word, vocabulary: &Vocabulary) -> Option<String> {
    let word = word.with_text(word.text.replace(is_right_arrow, "->"));
    let (from, to, number) = word.split_link()?;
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

/// JSON and HTTP are not made of words, so their readers get the text, and report a column in it.
fn parse_as_text(words: &[Word], vocabulary: &Vocabulary) -> Result<Action> {
    console::parse(&join_words(words), &vocabulary.context()).or_else(|error| {
        let place = error.path.trim_start_matches("column ");
        let inner_path = place.trim_start_matches(|c: char| c.is_ascii_digit());
        let mut column: usize = place[..place.len() - inner_path.len()].parse().unwrap_or(1);
        let mut faulty = words[0].clone();
        for word in words {
            faulty.line = word.line;
            faulty.column = word.column + column - 1;
            let width = word.to_source().chars().count() + 1;
            if column <= width {
                break;
            }
            column -= width;
        }
        faulty.error(match inner_path.trim_start_matches('.') {
            "" => error.what.clone(),
            path => format!("{path}: {}", error.what),
        })
    })
}

/// A time, or a range such as `0..75`.
fn read_wait_us(word: &Word) -> Result<(u64, u64)> {
    let (min, max) = word
        .text
        .split_once("..")
        .unwrap_or((&word.text, &word.text));
    let min_us = word.with_text(min).time_us()?;
    let max_us = word.with_text(max).time_us()?;
    if min_us > max_us {
        return word.error("a range starts with the shorter time, as in: wait 0..75");
    }
    Ok((min_us, max_us))
}
