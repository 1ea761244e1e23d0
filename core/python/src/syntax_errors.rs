//! Names the cause of syntax errors that RustPython calls "invalid syntax" or blames on another
//! line.

use lightcone_python_rpc::Failure;
use ruff_python_ast::token::{Token, TokenKind};
use ruff_text_size::Ranged;
use rustpython_vm::compiler::parser;

/// The likely cause of a syntax error that was reported at `line` as `message`, if it is one of the
/// common ones.
pub(crate) fn find_cause(source: &str, line: u32, message: &str) -> Option<Failure> {
    let parsed = parser::parse_unchecked(source, parser::Mode::Module.into());
    let tokens: &[Token] = parsed.tokens();

    // One mistake causes further errors, so the more certain causes come first.
    markdown_fence(source, tokens)
        .or_else(|| curly_closing_quote(source, line, message))
        .or_else(|| foreign_character(source, tokens))
        .or_else(|| open_bracket(source, tokens, line))
}

fn syntax_error(line: u32, message: &str) -> Failure {
    Failure {
        line,
        error: format!("SyntaxError: {message}"),
    }
}

fn line_at(source: &str, offset: usize) -> u32 {
    source[..offset].matches('\n').count() as u32 + 1
}

/// Where the lexer found something that is not Python.
fn unknown_offsets(tokens: &[Token]) -> impl Iterator<Item = usize> {
    tokens
        .iter()
        .filter(|token| token.kind() == TokenKind::Unknown)
        .map(|token| token.start().to_usize())
}

fn markdown_fence(source: &str, tokens: &[Token]) -> Option<Failure> {
    let offset = unknown_offsets(tokens).find(|offset| source[*offset..].starts_with("```"))?;
    let message = "``` is a Markdown fence, not Python; keep only the lines between the fences";
    Some(syntax_error(line_at(source, offset), message))
}

/// As in `print("done”)`. RustPython reports its errors only as text.
fn curly_closing_quote(source: &str, line: u32, message: &str) -> Option<Failure> {
    let text = source.lines().nth(line as usize - 1)?;
    if !message.starts_with("unterminated string") {
        return None;
    }
    let quote = text
        .chars()
        .rfind(|character| "“”‘’".contains(*character))?;
    Some(syntax_error(line, &describe_character(quote)))
}

fn foreign_character(source: &str, tokens: &[Token]) -> Option<Failure> {
    for offset in unknown_offsets(tokens) {
        if let Some(character) = source[offset..].chars().next()
            && !character.is_ascii()
        {
            let line = line_at(source, offset);
            return Some(syntax_error(line, &describe_character(character)));
        }
    }
    None
}

/// A bracket that opens after the reported line cannot be the cause.
fn open_bracket(source: &str, tokens: &[Token], reported_line: u32) -> Option<Failure> {
    let token = unclosed_bracket(tokens)?;
    let line = line_at(source, token.start().to_usize());
    if line > reported_line {
        return None;
    }
    let message = format!("'{}' was never closed", &source[token.range()]);
    Some(syntax_error(line, &message))
}

/// CPython's message, with advice for the characters that word processors and web pages put into
/// code.
fn describe_character(character: char) -> String {
    let (is_visible, advice) = match character {
        '“' | '”' | '„' | '‟' => (true, "; replace this curly quotation mark with \""),
        '‘' | '’' | '‚' | '‛' => (true, "; replace this curly quotation mark with '"),
        '«' | '»' => (true, "; replace this quotation mark with \""),
        '‐'..='―' | '−' => (true, "; replace this dash with -"),
        '\u{a0}' | '\u{2007}' | '\u{202f}' => (
            false,
            "; replace this non-breaking space with an ordinary one",
        ),
        '\u{ad}'
        | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{2069}'
        | '\u{feff}' => (false, "; delete this invisible character"),
        _ if character.is_whitespace() => (false, "; replace it with an ordinary space"),
        _ => (!character.is_control(), ""),
    };
    let code = u32::from(character);
    if is_visible {
        format!("invalid character '{character}' (U+{code:04X}){advice}")
    } else {
        format!("invalid non-printable character U+{code:04X}{advice}")
    }
}

/// The innermost bracket that is never closed.
fn unclosed_bracket(tokens: &[Token]) -> Option<&Token> {
    let mut open = Vec::new();
    for token in tokens {
        match token.kind() {
            TokenKind::Lpar | TokenKind::Lsqb | TokenKind::Lbrace => open.push(token),
            TokenKind::Rpar | TokenKind::Rsqb | TokenKind::Rbrace => drop(open.pop()),
            _ => {}
        }
    }
    open.pop()
}
