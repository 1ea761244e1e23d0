//! Splits a shell command into its arguments. Nothing is expanded or run.
//!
//! Libraries such as shlex do not say where an argument stands, or where a command ends.

use crate::Result;
use crate::cleanup::is_blank;
use crate::words::{Fragment, Word};

/// What continues a line in sh, cmd and PowerShell.
const CONTINUATIONS: [char; 3] = ['\\', '^', '`'];

pub(super) enum Token {
    /// Its text has no quotes, but its span includes them.
    Argument(Word),
    /// Such as `|`, `&&` or `2>`.
    Operator(Word),
}

impl Token {
    pub(super) fn word(&self) -> &Word {
        let (Token::Argument(word) | Token::Operator(word)) = self;
        word
    }

    /// Whether another command starts after it, other than one that gets the output.
    pub(super) fn separates_commands(&self) -> bool {
        matches!(self, Token::Operator(sign) if ["&", "&&", "||", ";"].contains(&sign.text.as_str()))
    }
}

/// What follows the first `len` bytes, which may include line breaks.
fn advance(mut text: Fragment<'_>, len: usize) -> Fragment<'_> {
    for c in text.text[..len].chars() {
        text.column += 1;
        if c == '\n' {
            text.line += 1;
            text.column = 1;
        }
    }
    text.offset += len;
    text.with_text(&text.text[len..])
}

fn is_space(c: char) -> bool {
    c != '\n' && is_blank(c)
}

fn after_continuation(text: &str) -> Option<&str> {
    let rest = text.strip_prefix(CONTINUATIONS)?;
    rest.trim_start_matches(is_space).strip_prefix('\n')
}

fn skip_spaces(text: Fragment<'_>) -> Fragment<'_> {
    let mut rest = text.text.trim_start_matches(is_space);
    while let Some(next_line) = after_continuation(rest) {
        rest = next_line.trim_start_matches(is_space);
    }
    advance(text, text.text.len() - rest.len())
}

/// Word processors curl the quotes of a handout.
fn closing_quote(opening: char) -> Option<char> {
    match opening {
        '\'' | '"' => Some(opening),
        '‘' => Some('’'),
        '“' => Some('”'),
        _ => None,
    }
}

/// The length and the value of the argument at the start.
fn read_argument(start: Fragment<'_>) -> Result<(usize, String)> {
    let mut value = String::new();
    let mut closing = None;
    let mut chars = start.text.char_indices().peekable();
    while let Some((at, c)) = chars.next() {
        let rest = &start.text[at..];
        // A shell would also cut `?a=1&b=2`, which no author means.
        let joins_query = c == '&' && rest[1..].starts_with(char::is_alphanumeric);
        let ends = is_blank(c) || ("|;&".contains(c) && !joins_query);
        match closing {
            Some(quote) if c == quote => closing = None,
            Some('"') if c == '\\' => match chars.next_if(|(_, next)| "\"\\$`\n".contains(*next)) {
                Some((_, '\n')) => {}
                Some((_, escaped)) => value.push(escaped),
                None => value.push(c),
            },
            Some(_) => value.push(c),
            None if ends || after_continuation(rest).is_some() => return Ok((at, value)),
            None if c == '\\' => value.extend(chars.next().map(|(_, escaped)| escaped)),
            None if let Some(quote) = closing_quote(c) => closing = Some(quote),
            None => value.push(c),
        }
    }
    if closing.is_some() {
        return start.with_text("").error("this quote is not closed");
    }
    Ok((start.text.len(), value))
}

/// Whether an argument, as typed, has a `$` that a shell would expand.
pub(super) fn has_variable(typed: &str) -> bool {
    let mut closing = None;
    let mut chars = typed.chars();
    while let Some(c) = chars.next() {
        let starts_name = |c: char| c.is_alphabetic() || "_{(".contains(c);
        match (closing, c) {
            (Some(quote), _) if c == quote => closing = None,
            (Some('\'' | '’'), _) => {}
            (_, '\\') => {
                // Skip the escaped character.
                chars.next();
            }
            (_, '$') if chars.as_str().starts_with(starts_name) => return true,
            (None, _) => closing = closing_quote(c),
            _ => {}
        }
    }
    false
}

/// Whether an argument, as typed, has a `<` or `>` outside quotes.
pub(super) fn has_redirection(typed: &str) -> bool {
    let mut closing = None;
    let mut chars = typed.chars();
    while let Some(c) = chars.next() {
        match (closing, c) {
            (Some(quote), _) if c == quote => closing = None,
            (None | Some('"'), '\\') => {
                // Skip the escaped character.
                chars.next();
            }
            (None, '<' | '>') => return true,
            (None, _) => closing = closing_quote(c),
            _ => {}
        }
    }
    false
}

/// The tokens up to a comment, or up to a line break that is neither quoted nor continued.
pub(super) fn tokens(text: Fragment<'_>) -> Result<Vec<Token>> {
    let mut tokens = Vec::new();
    let mut rest = skip_spaces(text);
    while !rest.text.is_empty() && !rest.text.starts_with(['\n', '#']) {
        let operator = ["&&", "||", "2>&1", "2>", "&>", ">", "|", "&", ";"]
            .into_iter()
            .find(|sign| rest.text.starts_with(sign));
        let token = match operator {
            Some(sign) => Token::Operator(rest.with_text(sign).to_word()),
            None => {
                let (len, value) = read_argument(rest)?;
                Token::Argument(rest.with_text(&rest.text[..len]).to_word().with_text(value))
            }
        };
        rest = skip_spaces(advance(rest, token.word().span.len()));
        tokens.push(token);
    }
    Ok(tokens)
}
