//! The words of one line of a memory trace.

/// The type of an access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AccessLabel {
    Read,
    Write,
    /// A read, then a write of the same address.
    Modify,
    Misc,
    Flush,
}

impl AccessLabel {
    /// Reads our own labels, those of Dinero, and those of Valgrind's lackey. An instruction fetch
    /// is a read.
    pub(super) fn parse(word: &str) -> Option<AccessLabel> {
        let is_one_of = |names: &[&str]| names.iter().any(|name| name.eq_ignore_ascii_case(word));
        match word {
            "M" => Some(AccessLabel::Modify),
            _ if is_one_of(&["r", "0", "2", "i", "l", "read", "load"]) => Some(AccessLabel::Read),
            _ if is_one_of(&["w", "1", "s", "write", "store"]) => Some(AccessLabel::Write),
            _ if is_one_of(&["3", "m", "misc"]) => Some(AccessLabel::Misc),
            _ if is_one_of(&["4", "flush"]) => Some(AccessLabel::Flush),
            _ => None,
        }
    }
}

/// The words of a line, without comments, Valgrind's own messages and Excel's `sep=,`.
pub(super) fn split_words(line: &str) -> Vec<&str> {
    let names_separator = line
        .trim_start_matches('"')
        .get(..4)
        .is_some_and(|start| start.eq_ignore_ascii_case("sep="));
    if names_separator || line.starts_with("==") || line.starts_with("--") {
        return Vec::new();
    }

    let is_spreadsheet_error = ["#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!"]
        .iter()
        .any(|e| line.starts_with(e));
    let line = match line.split_once('#') {
        Some((before_comment, _)) if !is_spreadsheet_error => before_comment,
        _ => line,
    };
    let line = line.split("//").next().unwrap_or(line);

    let split = |text| {
        str::split(text, [' ', '\t', '\r', '\u{a0}', ',', ';', '"'])
            .filter(|word| !word.is_empty())
            .collect()
    };
    let before_semicolon: Vec<&str> = split(line.split(';').next().unwrap_or(line));
    // A semicolon starts a comment, except after the first cell of a spreadsheet's row.
    if before_semicolon.len() == 1 {
        split(line)
    } else {
        before_semicolon
    }
}

/// Whether these are the names of a table's columns.
pub(super) fn is_header(words: &[&str]) -> bool {
    let is_name = |word: &&str| {
        !word.contains(|c: char| c.is_ascii_digit()) && AccessLabel::parse(word).is_none()
    };
    words.iter().all(is_name)
        && words
            .iter()
            .any(|word| word.to_ascii_lowercase().contains("addr"))
}

/// The number of a processor: `3`, `P3`, `cpu3`, `core3`.
pub(super) fn parse_processor(text: &str) -> Option<usize> {
    let lower = text.to_ascii_lowercase();
    let without_prefix = ["p", "cpu", "core"]
        .into_iter()
        .find_map(|name| lower.strip_prefix(name));
    let digits = without_prefix.unwrap_or(&lower);
    // `parse` would accept a sign.
    digits
        .bytes()
        .all(|b| b.is_ascii_digit())
        .then(|| digits.parse().ok())
        .flatten()
}
