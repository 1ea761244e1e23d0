//! Says how the words of a script are read, so that an editor can colour them.

use crate::command::Verb;
use crate::experiment::directives;
use crate::parse::{Script, Statement, read_statements};
use crate::rows::is_row_verb;
use crate::source::{Line, LineKind, lines};
use crate::words::{Dialect, Fragment, Word};
use lightcone_scenario::{Labs, Scenario};
use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TokenKind {
    Process,
    Command,
    Value,
    Comment,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Token {
    pub kind: TokenKind,
    /// In bytes from the start of the script.
    pub span: Range<usize>,
}

impl TokenKind {
    fn at(self, span: Range<usize>) -> Token {
        Token { kind: self, span }
    }
}

/// The tokens of a text, in order and without overlaps. Words that are not understood or have no
/// effect get none. An error in one command leaves the others their tokens.
pub fn highlight(labs: Labs, text: &str, previous: Option<&Scenario>) -> Vec<Token> {
    let lines = lines(text);
    let script = Script::without_statements(labs, &lines, previous);
    let directives = directives(&lines);
    let mut tokens = Vec::new();
    for line in &lines {
        let is_directive = directives
            .iter()
            .any(|(_, other)| other.line == line.whole.line);
        match (line.kind, &script) {
            _ if is_directive => tokens.extend(header_tokens(
                line.whole,
                line.whole.split_first().1,
                TokenKind::Value,
            )),
            (LineKind::Comment, _) => tokens.push(TokenKind::Comment.at(line.whole.span())),
            (LineKind::Header("names"), _) => {
                tokens.extend(header_tokens(line.whole, line.rest, TokenKind::Process))
            }
            (LineKind::Header(_) | LineKind::Sentence, _) => {
                tokens.extend(header_tokens(line.whole, line.rest, TokenKind::Value))
            }
            (LineKind::Body, Ok(script)) if script.rows.has_line(line) => {
                tokens.extend(row_tokens(line, script))
            }
            (LineKind::Body, Ok(script)) => {
                for statement in read_statements(line.whole, &script.vocabulary).unwrap_or_default()
                {
                    tokens.extend(command_tokens(text, &statement, script));
                }
            }
            (LineKind::Body, Err(_)) => {}
        }
    }

    // A phrase may reorder its words, use one twice, or imply one.
    tokens.retain(|token| {
        text.get(token.span.clone())
            .is_some_and(|word| !word.is_empty())
    });
    tokens.sort_by_key(|token| token.span.start);
    tokens.dedup_by(|next, kept| next.span.start < kept.span.end);
    tokens
}

fn header_tokens(whole: Fragment<'_>, rest: Fragment<'_>, kind: TokenKind) -> [Token; 2] {
    [
        TokenKind::Command.at(whole.offset..rest.offset),
        kind.at(rest.span()),
    ]
}

fn row_tokens(line: &Line<'_>, script: &Script) -> Vec<Token> {
    let processes = script
        .rows
        .process_words()
        .filter(|word| word.line == line.whole.line);
    let mut tokens = Vec::from_iter(processes.map(|word| TokenKind::Process.at(word.span.clone())));
    for word in line.whole.words(Dialect::Script).unwrap_or_default() {
        if is_row_verb(&word.text) {
            tokens.push(TokenKind::Command.at(word.span));
        } else if !is_connective(&word) {
            tokens.push(TokenKind::Value.at(word.span));
        }
    }
    tokens
}

fn is_connective(word: &Word) -> bool {
    word.is_comma() || word.is("|") || word.is("to") || word.is("from")
}

fn command_tokens(text: &str, statement: &Statement, script: &Script) -> Vec<Token> {
    let vocabulary = &script.vocabulary;
    let command = &statement.command;
    let processes = command
        .process_words(vocabulary)
        .filter(|word| vocabulary.is_process(word));
    let mut tokens = Vec::from_iter(processes.map(|word| TokenKind::Process.at(word.span.clone())));

    let is_valid = statement.has_role(vocabulary) || statement.is_valid(vocabulary);
    let verb_index = match command.verb {
        Verb::Request(None) if !is_valid => return tokens,
        Verb::Request(_) | Verb::Message(_) => 1,
        _ => 0,
    };
    for (i, word) in command.words.iter().chain(&command.event_name).enumerate() {
        if i == verb_index {
            // A phrase's verb has the length of the command that it stands for.
            let typed = text.get(word.span.clone()).unwrap_or_default();
            let length = typed.find(' ').unwrap_or(typed.len());
            tokens.push(TokenKind::Command.at(word.span.start..word.span.start + length));
        } else if is_valid && !is_connective(word) {
            tokens.push(TokenKind::Value.at(word.span.clone()));
        }
    }
    tokens
}
