//! Turns the `curl` commands of an assignment's demo into a script's HTTP requests. Nothing is sent.

mod shell;

use crate::Result;
use crate::cleanup::{plain, scale};
use crate::command::Command;
use crate::http::{path_of, without_time};
use crate::migrations::Edition;
use crate::parse::Statement;
use crate::source::{body, classify_all};
use crate::vocabulary::{Vocabulary, literal};
use crate::words::{Dialect, Fragment, Word, cite};
use lightcone_base::json::JsonValue;
use lightcone_trace::ActionTime;
use shell::Token;

const PROGRAMS: [&str; 2] = ["curl", "curl.exe"];
/// Room for the largest payload. Without a limit, each unclosed quote would read the whole script.
const COMMAND_BYTES_MAX: usize = 200_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum OptionKind {
    Method,
    Body,
    Url,
    /// About the connection or the output, like `Flag`, but with a value.
    Ignored,
    Flag,
}

const OPTIONS: [(OptionKind, &str); 5] = [
    (OptionKind::Method, "-X --request"),
    (
        OptionKind::Body,
        "-d --data --data-raw --data-binary --json",
    ),
    (OptionKind::Url, "--url"),
    (
        OptionKind::Ignored,
        "-H --header -o --output -w --write-out -m --max-time --connect-timeout -u --user --retry",
    ),
    (
        OptionKind::Flag,
        "-s --silent -S --show-error -i --include -v --verbose -L --location -f --fail -k \
         --insecure -g --globoff -4 --compressed",
    ),
];

/// Skips the prompt of `$ curl …`.
pub(crate) fn without_prompt(line: Fragment<'_>) -> Fragment<'_> {
    match line.split_first() {
        ("$", command)
            if matches!(
                command.split_first().0,
                "curl" | "curl.exe" | "echo" | "sleep"
            ) =>
        {
            command
        }
        _ => line,
    }
}

/// The command of a line that calls curl, after any `at 40:`.
pub(crate) fn command_of(line: Fragment<'_>) -> Option<Fragment<'_>> {
    let command = without_time(line);
    let (program, rest) = command.split_first();
    if !PROGRAMS.contains(&program) {
        return None;
    }
    // A process may be called curl, as in `curl -> server` and `curl send server hi`.
    let next = plain(rest.split_first().0);
    let name = next.trim_start_matches('-');
    let is_call = if next.starts_with('-') {
        name.starts_with(char::is_alphanumeric) && name != "x"
    } else {
        next.contains(['/', ':', '\\', '^', '`', '$']) && !next.starts_with([':', '<'])
    };
    is_call.then_some(command)
}

/// Extends a line of `text` that calls curl to the command's last line, without a comment.
pub(crate) fn whole_command<'a>(text: &'a str, line: Fragment<'a>) -> Option<Fragment<'a>> {
    let command = command_of(line)?;
    let limit = text.floor_char_boundary(command.offset + COMMAND_BYTES_MAX);
    // Reading the line reports an unclosed quote.
    let end = match shell::tokens(command.with_text(&text[command.offset..limit])) {
        Ok(tokens) => tokens.last()?.word().span.end,
        Err(_) => limit,
    };
    Some(line.with_text(&text[line.offset..end]))
}

/// Whether a line of a demo only prints a text.
pub(crate) fn is_echo(line: Fragment<'_>) -> bool {
    line.split_first().0 == "echo" && !line.text.contains("curl ")
}

/// Whether a line calls curl and ends in `&`, so that a shell would not wait for it.
pub(crate) fn is_in_background(line: Fragment<'_>, edition: Edition) -> bool {
    let Some(before) = line.text.strip_suffix('&') else {
        return false;
    };
    let is_read = before.ends_with(' ') || (edition >= Edition::Third && !before.ends_with('&'));
    is_read && command_of(line).is_some()
}

/// The error for a word that starts a shell's command.
pub(crate) fn refuse_command<T>(program: &Word, vocabulary: &Vocabulary) -> Result<T> {
    let node = literal(vocabulary.name(0));
    program.error(format!(
        "a script runs no shell, so it cannot run {}; remove that, or write a line of its own such \
         as crash {node}, restart {node}, partition {node} or wait 500",
        cite(&program.whole_value())
    ))
}

/// What to say about a line that failed because it needs a shell's variables, loops or substitutions.
pub(crate) fn shell_advice(line: Fragment<'_>, script: &str) -> Option<&'static str> {
    if command_of(line).is_some() || line.split_first().0 == "echo" {
        return None;
    }
    if line
        .text
        .split_once("curl ")
        .is_some_and(|(_, arguments)| arguments.contains('/'))
    {
        return Some("a script runs no shell; write each request on a line that starts with curl");
    }
    let name = line.text.split_once('=')?.0.split_whitespace().last()?;
    let is_used = script.contains(&format!("${name}")) || script.contains(&format!("${{{name}}}"));
    is_used.then_some(
        "a script has no shell variables; remove this line, and write the value where it is used",
    )
}

/// Refuses what a shell would do, but a script would skip or read as something else.
pub(crate) fn refuse_skipped_parts(text: &str, vocabulary: &Vocabulary) -> Result<()> {
    for line in body(&classify_all(text)) {
        let echo = Some(line.whole).filter(|line| line.split_first().0 == "echo");
        let Some(command) = command_of(line.whole).or(echo) else {
            continue;
        };
        for call in read_statements(command, None, vocabulary).unwrap_or_default() {
            refuse_glob(&call.command.words[2])?;
        }
        // An apostrophe in a text to print is harmless, and reading a call reports its quotes.
        let tokens = shell::tokens(command).unwrap_or_default();
        let is_call = |word: &Word| PROGRAMS.contains(&word.text.as_str());
        for (i, part) in tokens.split(Token::separates_commands).enumerate() {
            let Some((program, rest)) = part.split_first() else {
                continue;
            };
            let program = program.word();
            let follows_or = tokens
                .windows(2)
                .any(|pair| pair[0].word().is("||") && pair[1].word().span == program.span);
            let has_no_effect = program.is("echo") || (follows_or && program.is("true"));
            if is_call(program) && i > 0 && (echo.is_some() || follows_or) {
                return program.error("put this request on a line of its own");
            } else if is_call(program) {
                refuse_hidden_arguments(rest, command)?;
            } else if program.is("sleep") {
                return program.error("put this sleep on a line of its own");
            } else if !has_no_effect {
                return refuse_command(program, vocabulary);
            }
        }
    }
    Ok(())
}

/// Refuses a path with a list such as `{x,y}` or a range such as `[1-3]`.
fn refuse_glob(target: &Word) -> Result<()> {
    for (open, separator, close) in [('{', ',', '}'), ('[', '-', ']')] {
        if let Some((_, rest)) = path_of(target).split_once(open)
            && let Some((inside, _)) = rest.split_once(close)
            && inside.contains(separator)
        {
            return target.error("curl would make several requests of this; write a line for each");
        }
    }
    Ok(())
}

/// Refuses a redirection that would be read as a part of an argument, or that would hide some.
fn refuse_hidden_arguments(tokens: &[Token], command: Fragment<'_>) -> Result<()> {
    let mut is_redirected = false;
    let mut awaits_file = false;
    for token in tokens.iter().take_while(|token| !token.word().is("|")) {
        match token {
            Token::Operator(sign) => {
                is_redirected = true;
                awaits_file = !sign.is("2>&1");
            }
            Token::Argument(_) if awaits_file => awaits_file = false,
            Token::Argument(word) if is_redirected => {
                return word.error("this would be skipped; move it before the >");
            }
            Token::Argument(word) if shell::has_redirection(typed(word, command)) => {
                return word.error(
                    "a shell would read this < or > as a redirection; put a space before it, or \
                     quotes around the whole argument",
                );
            }
            Token::Argument(_) => {}
        }
    }
    Ok(())
}

/// Reads a shell's `sleep 2`, which counts seconds.
pub(crate) fn read_sleep(line: Fragment<'_>, vocabulary: &Vocabulary) -> Option<Statement> {
    let [sleep, seconds] = &line.words(Dialect::Script).ok()?[..] else {
        return None;
    };
    if !sleep.is("sleep") {
        return None;
    }
    let millis = seconds.with_text(scale(&seconds.text, 3)?);
    Some(Statement::new(
        vec![sleep.with_text("wait"), millis],
        vocabulary,
    ))
}

/// The kind of the option `name`, which is all or a part of `word`.
fn option_kind(name: &str, word: &Word) -> Result<OptionKind> {
    let found = OPTIONS
        .iter()
        .find(|(_, names)| names.split(' ').any(|known| known == name));
    match found {
        Some((kind, _)) => Ok(*kind),
        None => word.error(format!(
            "curl's option {} is not supported; a request needs only -X, a URL and -d",
            cite(name)
        )),
    }
}

/// The kind of an option such as `--data` or `-sXPOST`, and any value that is attached to it.
fn read_option(word: &Word) -> Result<(OptionKind, &str)> {
    if word.text.starts_with("--") {
        let (name, value) = word.text.split_once('=').unwrap_or((&word.text, ""));
        return Ok((option_kind(name, word)?, value));
    }

    // Short flags can be combined. The first option that takes a value takes the rest of the word.
    for (at, letter) in word.text.char_indices().skip(1) {
        let kind = option_kind(&format!("-{letter}"), word)?;
        if kind != OptionKind::Flag {
            return Ok((kind, &word.text[at + 1..]));
        }
    }
    Ok((OptionKind::Flag, ""))
}

fn typed<'a>(word: &Word, command: Fragment<'a>) -> &'a str {
    &command.text[word.span.start - command.offset..word.span.end - command.offset]
}

/// The address and the target of a URL, each in its own place.
fn split_url(url: &Word, typed: &str) -> (Word, Word) {
    let rest = ["http://", "https://"]
        .iter()
        .find_map(|scheme| url.text.strip_prefix(scheme))
        .unwrap_or(&url.text);
    let (host, path) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
    let mut address = url.with_text(host);
    let path = path.trim_start_matches('/').replace(' ', "%20");
    let mut target = url.with_text(format!("/{path}"));
    let address_len = typed.find(host).map_or(0, |start| start + host.len());
    address.span.end = url.span.start + address_len;
    target.span.start = address.span.end;
    target.column += typed[..address_len].chars().count();
    (address, target)
}

fn read_body(body: &Word) -> Result<Word> {
    // PowerShell needs `\"` even in single quotes.
    let spellings = [
        body.text.clone(),
        body.text.replace("\\\"", "\""),
        body.text.replace(['“', '”'], "\""),
    ];
    for json in spellings {
        if JsonValue::parse(&json).is_ok_and(|doc| doc.is_object()) {
            return Ok(body.with_text(json.trim()));
        }
    }
    body.error("expected a JSON object in single quotes, as in: -d '{\"key\": \"x\"}'")
}

/// The words of a request: the method in the place of the word `curl`, the address, the target and
/// perhaps a body.
fn read_call(program: &Word, rest: &[Token], command: Fragment<'_>) -> Result<Vec<Word>> {
    let mut method = None;
    let mut url = None;
    let mut body = None;
    // A pipe or a redirection only handles the output.
    let mut arguments = rest
        .iter()
        .take_while(|token| matches!(token, Token::Argument(_)))
        .map(Token::word);
    while let Some(word) = arguments.next() {
        let (kind, attached) = if plain(&word.text).starts_with('-') {
            read_option(word)?
        } else {
            (OptionKind::Url, word.text.as_str())
        };
        let value = if kind == OptionKind::Flag || !attached.is_empty() {
            word.with_text(attached)
        } else if let Some(next) = arguments.next() {
            next.clone()
        } else {
            return word.error(format!("expected more after {}", typed(word, command)));
        };
        let (slot, noun) = match kind {
            OptionKind::Method => (&mut method, "method"),
            OptionKind::Body => (&mut body, "body"),
            OptionKind::Url => (&mut url, "URL"),
            OptionKind::Ignored | OptionKind::Flag => continue,
        };
        if shell::has_variable(typed(&value, command)) {
            return value.error("a script has no shell variables; write the value itself");
        }
        if slot.is_some() {
            return value.error(format!(
                "{} would be a second {noun} of this request",
                cite(&value.text)
            ));
        }
        *slot = Some(value);
    }
    let Some(url) = url else {
        return program.error("expected a URL, as in: curl http://localhost:8001/status");
    };
    let method = match method {
        Some(word) => word.text.to_uppercase(),
        None if body.is_some() => "POST".into(),
        None => "GET".into(),
    };
    let (address, target) = split_url(&url, typed(&url, command));
    let mut words = vec![program.with_text(method), address, target];
    words.extend(body.as_ref().map(read_body).transpose()?);
    Ok(words)
}

/// The requests of a command from [`command_of`].
pub(crate) fn read_statements(
    command: Fragment<'_>,
    mut time: Option<ActionTime>,
    vocabulary: &Vocabulary,
) -> Result<Vec<Statement>> {
    let is_separator = |token: &Token| matches!(token, Token::Operator(sign) if sign.is("&") || sign.is("&&") || sign.is(";"));
    let mut statements = Vec::new();
    let mut is_simultaneous = false;
    for part in shell::tokens(command)?.split_inclusive(is_separator) {
        let separator = part.last().filter(|last| is_separator(last));
        let program = part[0].word();
        if PROGRAMS.contains(&program.text.as_str()) {
            let rest = &part[1..part.len() - usize::from(separator.is_some())];
            let is_call = |token: &&Token| token.word().is("curl");
            if let Some(piped) = rest.iter().find(is_call) {
                return piped.word().error("put this request on a line of its own");
            }
            let mut words = read_call(program, rest, command)?;
            if let Some(id) = vocabulary.addresses.get(&words[1].text) {
                words[1].text.clone_from(id);
            }
            if !statements.is_empty() && !is_simultaneous {
                time = None;
            }
            statements.push(Statement {
                time,
                // With any pipe that follows.
                span: program.span.start..rest.last().map_or(program, Token::word).span.end,
                is_simultaneous,
                ..Statement::of(Command::from_curl(words))
            });
        } else if !program.is("echo") {
            return program.error("only curl can follow curl here; start a new line");
        }
        is_simultaneous = separator.is_some_and(|sign| sign.word().is("&"));
    }
    Ok(statements)
}
