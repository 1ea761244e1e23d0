//! Completion of console lines.

use super::commands::{NamedArg, NamedArgType, PositionalArgType};
use super::tokenize::{Token, tokenize};
use super::{COMMANDS, CommandSpec, accepted_operations};
use crate::ParseContext;
use crate::suggest::suggestions;
use lightcone_base::json::{JsonObject, quote};
use lightcone_spec::{HttpRoute, HttpTarget, Operation, Param, ParamType};

/// A suggestion for the word at the cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    /// Replaces the text between `from` and the cursor.
    pub text: String,
    /// Byte offset in the line.
    pub from: usize,
    /// A short description.
    pub says: &'static str,
}

/// Completions at byte offset `cursor`. Empty if there are none or the text before the cursor is
/// invalid.
pub fn complete(line: &str, cursor: usize, cx: &ParseContext<'_>) -> Vec<Completion> {
    let mut cursor = cursor.min(line.len());
    while !line.is_char_boundary(cursor) {
        cursor -= 1;
    }
    let head = &line[..cursor];
    let Ok(mut before) = tokenize(head) else {
        return Vec::new();
    };
    let empty_token = Token {
        key: None,
        text: "",
        offset: cursor,
        value_offset: cursor,
        end: cursor,
    };
    let current = if head.ends_with(char::is_whitespace) {
        empty_token
    } else {
        before.pop().unwrap_or(empty_token)
    };
    let mut completer = Completer {
        current: &current,
        from: current.value_offset,
        completions: Vec::new(),
    };
    match before.split_first() {
        None => completer.complete_first_word(cx),
        Some((first, rest)) if cx.names.iter().any(|name| name == first.text) => {
            completer.complete_request(first, rest, cx)
        }
        Some((first, rest)) => match COMMANDS.iter().find(|command| command.name == first.text) {
            Some(command) => completer.complete_command(command, rest, cx),
            None => completer.complete_http(first, rest, cx),
        },
    }
    completer.completions
}

/// The word at the cursor and its completions.
struct Completer<'w, 'a> {
    current: &'w Token<'a>,
    /// Byte offset of the part being completed.
    from: usize,
    completions: Vec<Completion>,
}

impl Completer<'_, '_> {
    fn offer(&mut self, text: impl Into<String>, description: &'static str) {
        let text = text.into();
        let typed = &self.current.text[self.from - self.current.value_offset..];
        if text.starts_with(typed) && !self.completions.iter().any(|c| c.text == text) {
            self.completions.push(Completion {
                text,
                from: self.from,
                says: description,
            });
        }
    }

    fn offer_nodes(&mut self, cx: &ParseContext<'_>, roles: &[&str]) {
        for (name, role) in cx.names.iter().zip(cx.roles) {
            if roles.is_empty() || roles.contains(role) {
                self.offer(name.as_str(), role);
            }
        }
    }

    /// Completes the first word: a process, verb or HTTP method.
    fn complete_first_word(&mut self, cx: &ParseContext<'_>) {
        if self.current.key.is_none() {
            self.offer_nodes(cx, &[]);
            COMMANDS
                .iter()
                .for_each(|command| self.offer(command.name, command.says));
            cx.spec
                .http
                .iter()
                .for_each(|route| self.offer(route.method, "Sends an HTTP-style request."));
        }
    }

    fn complete_request(&mut self, node: &Token<'_>, rest: &[Token<'_>], cx: &ParseContext<'_>) {
        let Some((name, given)) = rest.split_first() else {
            return accepted_operations(node.text, cx)
                .for_each(|operation| self.offer(operation.name, operation.says));
        };
        let Some(operation) = accepted_operations(node.text, cx).find(|o| o.name == name.text)
        else {
            return;
        };
        let positional_count = given.iter().filter(|word| word.key.is_none()).count();
        let is_given = |i: usize, p: &Param| {
            i < positional_count
                || given
                    .iter()
                    .any(|word| word.key.is_some_and(|key| key == p.name))
        };
        if let Some(key) = self.current.key {
            return self.complete_argument(operation, key, cx);
        }
        if let Some(param) = operation
            .args
            .get(positional_count)
            .filter(|p| !is_given(positional_count, p))
        {
            self.offer_values(operation, param, cx);
        }
        for (i, param) in operation.args.iter().enumerate() {
            if !is_given(i, param) {
                self.offer(format!("{}=", param.name), param.says);
            }
        }
    }

    /// Completes the value after `key=`, if the key is an argument.
    fn complete_argument(
        &mut self,
        operation: &'static Operation,
        key: &str,
        cx: &ParseContext<'_>,
    ) {
        if let Some(param) = operation.args.iter().find(|p| p.name == key) {
            self.offer_values(operation, param, cx);
        }
    }

    fn offer_values(
        &mut self,
        operation: &'static Operation,
        param: &'static Param,
        cx: &ParseContext<'_>,
    ) {
        match param.takes {
            ParamType::Bool => ["true", "false"]
                .iter()
                .for_each(|word| self.offer(*word, param.says)),
            ParamType::Choice(words) => words.iter().for_each(|word| self.offer(*word, param.says)),
            ParamType::Node(roles) => self.offer_nodes(cx, roles),
            ParamType::NodeOr { roles, words } => {
                self.offer_nodes(cx, roles);
                words.iter().for_each(|word| self.offer(*word, param.says));
            }
            _ => {
                if let Some(default) = param.default.filter(|default| *default != "null") {
                    self.offer(default, param.says);
                } else if param.default.is_none() {
                    let names = cx
                        .machine
                        .map_or_else(Vec::new, |machine| suggestions(machine, operation, param));
                    let words = names
                        .into_iter()
                        .filter(|name| !name.contains(char::is_whitespace));
                    words.for_each(|name| self.offer(name, param.says));
                }
            }
        }
    }

    fn complete_command(
        &mut self,
        command: &'static CommandSpec,
        rest: &[Token<'_>],
        cx: &ParseContext<'_>,
    ) {
        let positional: Vec<&Token<'_>> = rest.iter().filter(|word| word.key.is_none()).collect();
        if command.name == "partition" {
            return self.complete_partition(&positional, cx);
        }
        let workload = match command.positional_args {
            [slot] if slot.arg_type == PositionalArgType::Operation => {
                positional.first().and_then(|w| cx.spec.operation(w.text))
            }
            _ => None,
        };
        if let Some(name) = self.current.key {
            return match command
                .named_args
                .iter()
                .find(|key| key.name == name || key.json_key == name)
            {
                Some(key) => self.complete_named_arg(key, workload, cx),
                None => workload
                    .into_iter()
                    .for_each(|operation| self.complete_argument(operation, name, cx)),
            };
        }
        if let Some(slot) = command.positional_args.get(positional.len()) {
            return match slot.arg_type {
                PositionalArgType::Node => self.offer_nodes(cx, &[]),
                PositionalArgType::Timer => cx
                    .spec
                    .timers
                    .iter()
                    .for_each(|timer| self.offer(timer.name, "timer")),
                PositionalArgType::Operation => cx
                    .spec
                    .operations
                    .iter()
                    .for_each(|o| self.offer(o.name, o.says)),
                PositionalArgType::Keyword => self.offer(slot.key, command.usage),
                PositionalArgType::Number => {}
            };
        }
        let given = |name: &str| rest.iter().any(|word| word.key == Some(name));
        for key in command
            .named_args
            .iter()
            .filter(|key| !given(key.name) && !given(key.json_key))
        {
            self.offer(format!("{}=", key.name), command.usage);
        }
        for param in workload
            .into_iter()
            .flat_map(|o| o.args)
            .filter(|p| !given(p.name))
        {
            self.offer(format!("{}=", param.name), param.says);
        }
    }

    fn complete_partition(&mut self, before: &[&Token<'_>], cx: &ParseContext<'_>) {
        let used = |name: &String| {
            before
                .iter()
                .any(|word| word.text.split('|').any(|piece| piece == name))
        };
        for (name, role) in cx
            .names
            .iter()
            .zip(cx.roles)
            .filter(|(name, _)| !used(name))
        {
            self.offer(name.as_str(), role);
        }
        if before.last().is_some_and(|word| !word.text.ends_with('|')) {
            self.offer("|", "Starts the next group.");
        }
    }

    fn complete_named_arg(
        &mut self,
        key: &NamedArg,
        workload: Option<&'static Operation>,
        cx: &ParseContext<'_>,
    ) {
        match key.arg_type {
            NamedArgType::Bool => ["true", "false"]
                .iter()
                .for_each(|word| self.offer(*word, "")),
            NamedArgType::Nodes => {
                // Complete only the name after the last comma.
                self.from += self.current.text.rfind(',').map_or(0, |comma| comma + 1);
                self.offer_nodes(cx, workload.map_or(&[], |operation| operation.at));
            }
            NamedArgType::Number | NamedArgType::Delay => {}
        }
    }

    /// `POST node1 /put {…}`: the process, then the path, then a body with the arguments' defaults.
    fn complete_http(&mut self, method: &Token<'_>, rest: &[Token<'_>], cx: &ParseContext<'_>) {
        if self.current.key.is_some() {
            return;
        }
        let routes: Vec<&'static HttpRoute> = cx
            .spec
            .http
            .iter()
            .filter(|route| route.method == method.text)
            .collect();
        match rest {
            [] => routes
                .iter()
                .for_each(|route| self.offer_nodes(cx, route.at)),
            [_] => {
                for route in routes {
                    let query: Vec<String> = route
                        .query
                        .iter()
                        .map(|key| format!("{}=", key.name))
                        .collect();
                    let separator = if query.is_empty() { "" } else { "?" };
                    let path = route.path.split('{').next().unwrap_or_default();
                    let description = cx.spec.operation(route.operation).map_or("", |o| o.says);
                    self.offer(format!("{path}{separator}{}", query.join("&")), description);
                }
            }
            [_, path] => {
                for route in routes
                    .iter()
                    .filter(|route| !route.body.is_empty() && route.matches_path(path.text))
                {
                    self.offer(
                        default_body(route, cx),
                        "The request body, with default values.",
                    );
                }
            }
            _ => {}
        }
    }
}

/// A request body with default values. Arguments without a default get an empty string.
fn default_body(route: &HttpRoute, cx: &ParseContext<'_>) -> String {
    let operation = cx.spec.operation(route.operation);
    let mut o = JsonObject::new();
    for key in route.body.iter().filter(|key| key.required) {
        let param = operation.and_then(|o| o.args.iter().find(|p| p.name == key.name));
        o.raw(key.name, param.and_then(|p| p.default).unwrap_or("\"\""));
    }
    if let HttpTarget::Client { role, key } = route.performer
        && let Some(first) = cx.roles.iter().position(|r| *r == role)
    {
        o.raw(key, &quote(&cx.names[first]));
    }
    o.end()
}
