//! The words of one line of a memory trace.

/// The type of an access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Label {
    Read,
    Write,
    /// A read, then a write of the same address.
    Modify,
    Misc,
    Flush,
}

impl Label {
    /// Reads our own labels, those of Dinero, and those of Valgrind's lackey. An instruction fetch is a read.
    pub(super) fn parse(word: &str) -> Option<Label> {
        let is = |names: &[&str]| names.iter().any(|name| name.eq_ignore_ascii_case(word));
        match word {
            "M" => Some(Label::Modify),
            _ if is(&["r", "0", "2", "i", "l", "read", "load"]) => Some(Label::Read),
            _ if is(&["w", "1", "s", "write", "store"]) => Some(Label::Write),
            _ if is(&["3", "m", "misc"]) => Some(Label::Misc),
            _ if is(&["4", "flush"]) => Some(Label::Flush),
            _ => None,
        }
    }
}

/// The words of a line, without comments and Valgrind's own messages.
pub(super) fn words(line: &str) -> Vec<&str> {
    if line.starts_with("==") || line.starts_with("--") {
        return Vec::new();
    }
    let is_spreadsheet_error =
        ["#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!"].iter().any(|e| line.starts_with(e));
    let line = line.split('#').next().filter(|_| !is_spreadsheet_error).unwrap_or(line);
    let line = line.split("//").next().unwrap_or(line);
    let split =
        |text| str::split(text, [' ', '\t', '\r', '\u{a0}', ',', ';', '"']).filter(|word| !word.is_empty()).collect();
    let before_semicolon: Vec<&str> = split(line.split(';').next().unwrap_or(line));
    // A semicolon starts a comment, except after the first cell of a spreadsheet's row.
    if before_semicolon.len() == 1 { split(line) } else { before_semicolon }
}

/// Whether these are the names of a table's columns.
pub(super) fn is_header(words: &[&str]) -> bool {
    let is_name = |word: &&str| !word.contains(|c: char| c.is_ascii_digit()) && Label::parse(word).is_none();
    words.iter().all(is_name) && words.iter().any(|word| word.to_ascii_lowercase().contains("addr"))
}

/// The number of a processor: `3`, `P3`, `cpu3`, `core3`.
pub(super) fn read_processor(text: &str) -> Option<usize> {
    let lower = text.to_ascii_lowercase();
    let named = ["p", "cpu", "core"].into_iter().find_map(|name| lower.strip_prefix(name));
    let digits = named.unwrap_or(&lower);
    // `parse` would accept a sign.
    digits.bytes().all(|b| b.is_ascii_digit()).then(|| digits.parse().ok()).flatten()
}

/// Parses a decimal address, or a hexadecimal one with `0x`.
pub(super) fn read_decimal(text: &str) -> Option<u64> {
    if text.starts_with("0x") || text.starts_with("0X") {
        return read_address(text);
    }
    text.bytes().all(|b| b.is_ascii_digit()).then(|| text.parse().ok()).flatten()
}

/// Parses a hexadecimal address of at most 64 bits, with or without `0x`.
pub fn read_address(text: &str) -> Option<u64> {
    let digits = text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")).unwrap_or(text);
    // `from_str_radix` would accept a sign.
    digits.bytes().all(|b| b.is_ascii_hexdigit()).then(|| u64::from_str_radix(digits, 16).ok()).flatten()
}
