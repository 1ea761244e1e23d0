//! Vector clocks as programming languages print them: maps, lists of pairs, and lists or tuples of
//! numbers.

pub(super) mod columns;

use lightcone_base::decode::truncate_to_bytes;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

const BRACKETS: [(&str, &str); 6] = [
    ("{", "}"),
    ("[", "]"),
    ("(", ")"),
    ("<<", ">>"),
    ("<", ">"),
    ("⟨", "⟩"),
];
/// Quotes around a name, including those escaped for an enclosing string or CSV cell.
const QUOTES: [(&str, &str); 5] = [
    ("\"\"", "\"\""),
    ("\"", "\""),
    ("\\\"", "\\\""),
    ("'", "'"),
    ("“", "”"),
];
/// What separates a name from its counter.
const ENTRY_SEPARATORS: [&str; 6] = [":>", ":", "=>", "=", "->", "|->"];
/// These limits keep the search for clocks linear in the length of a line.
const NAME_BYTES_MAX: usize = 300;
const CLOCKS_IN_A_LINE_MAX: usize = 16;

/// A vector clock as it is written.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ParsedClock<'a> {
    /// The host of each counter; empty if the clock is a list of numbers.
    pub(super) names: Vec<Cow<'a, str>>,
    pub(super) counters: Vec<u64>,
}

impl<'a> ParsedClock<'a> {
    /// Reads a text that is exactly one clock, optionally in quotes or after a type name such as
    /// Go's `map`.
    pub(super) fn parse(text: &'a str) -> Option<ParsedClock<'a>> {
        let inner = text
            .trim_matches(['"', '\''])
            .trim_start_matches(|c: char| c.is_ascii_alphabetic());
        let mut parser = ClockParser(inner);
        if let Some(clock) = parser.parse_clock()
            && parser.0.trim().is_empty()
        {
            return Some(clock);
        }

        // An expression may capture the entries without their brackets.
        if let Some(clock) = ClockParser(text).parse_entries(None) {
            return Some(clock);
        }

        let map: BTreeMap<String, u64> = serde_json::from_str(text).ok()?;
        Some(ParsedClock {
            counters: map.values().copied().collect(),
            names: map.into_keys().map(Cow::Owned).collect(),
        })
    }

    /// Whether hosts are identified by position only.
    pub(super) fn is_list(&self) -> bool {
        self.names.len() < self.counters.len()
    }

    /// The counter of a named host.
    pub(super) fn counter(&self, host: &str) -> Option<u64> {
        self.names
            .iter()
            .rposition(|name| name == host)
            .map(|index| self.counters[index])
    }
}

/// The clocks in a line, with their byte ranges.
pub(super) type LineClocks<'a> = Vec<(Range<usize>, ParsedClock<'a>)>;

/// Everything in a line that has the syntax of a vector clock. A single number in brackets does not
/// count.
pub(super) fn find_clocks(line: &str) -> LineClocks<'_> {
    let mut found = Vec::new();
    let mut position = 0;
    while let Some(offset) = line[position..].find(['{', '[', '(', '<', '⟨'])
        && found.len() < CLOCKS_IN_A_LINE_MAX
    {
        let start = position + offset;
        let mut parser = ClockParser(&line[start..]);
        position = line.ceil_char_boundary(start + 1);
        if let Some(clock) = parser
            .parse_clock()
            .filter(|clock| clock.names.len() + clock.counters.len() > 1)
        {
            position = line.len() - parser.0.len();
            found.push((start..position, clock));
        }
    }
    found
}

/// The text that remains to be parsed.
#[derive(Clone, Copy)]
struct ClockParser<'a>(&'a str);

impl<'a> ClockParser<'a> {
    #[inline]
    fn eat(&mut self, token: &str) -> bool {
        self.0 = self.0.trim_ascii_start();
        self.0
            .strip_prefix(token)
            .map(|rest| self.0 = rest)
            .is_some()
    }

    /// Consumes an opening token and returns the one that closes it.
    #[inline]
    fn eat_opening(&mut self, pairs: &[(&str, &'static str)]) -> Option<&'static str> {
        pairs
            .iter()
            .find(|(open, _)| self.eat(open))
            .map(|(_, close)| *close)
    }

    fn take(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.0.split_at(bytes);
        self.0 = rest;
        taken
    }

    fn parse_clock(&mut self) -> Option<ParsedClock<'a>> {
        let close = self.eat_opening(&BRACKETS)?;
        self.parse_entries(Some(close))
    }

    fn parse_entries(&mut self, close: Option<&str>) -> Option<ParsedClock<'a>> {
        let mut clock = ParsedClock::default();
        while !close.map_or(self.0.is_empty(), |close| self.eat(close)) {
            let mut lookahead = *self;
            if let Some((name, counter)) = lookahead.parse_named_entry() {
                *self = lookahead;
                clock.names.push(name);
                clock.counters.push(counter);
            } else {
                clock.counters.push(self.parse_number()?);
            }
            let _ = self.eat(",") || self.eat(";") || self.eat("@@");
        }
        (clock.names.is_empty() || !clock.is_list()).then_some(clock)
    }

    /// `"A": 1`, `A=1`, `("A", 1)` or Clojure's `:A 1`.
    fn parse_named_entry(&mut self) -> Option<(Cow<'a, str>, u64)> {
        let pair = self.eat_opening(&BRACKETS[..3]);
        let is_keyword = self.eat(":");
        let is_quoted = self.0.starts_with(['"', '\'']);
        let name = self.parse_name()?;
        // In `VectorClock([1, 0])`, the inner brackets are a list and not a pair.
        let is_pair = pair.is_some() && (is_quoted || name.contains(char::is_alphabetic));
        let mut has_separator = ENTRY_SEPARATORS.iter().any(|separator| self.eat(separator));
        if !has_separator && is_pair {
            has_separator = self.eat(",");
        }
        let counter = self.parse_number()?;
        if !has_separator && !is_keyword && !is_quoted {
            return None;
        }
        pair.is_none_or(|close| self.eat(close))
            .then_some((name, counter))
    }

    fn parse_name(&mut self) -> Option<Cow<'a, str>> {
        if let Some(close) = self.eat_opening(&QUOTES) {
            let text = truncate_to_bytes(self.0, NAME_BYTES_MAX).as_bytes();
            let end = (0..text.len()).find(|index| {
                text[*index] == close.as_bytes()[0] && text[*index..].starts_with(close.as_bytes())
            })?;
            let name = self.take(end);
            self.take(close.len());
            if name.contains('\\') {
                return serde_json::from_str(&format!("\"{name}\""))
                    .ok()
                    .map(Cow::Owned);
            }
            return Some(name.into());
        }
        let mut end = self
            .0
            .find(|c: char| !c.is_alphanumeric() && !"_-./@".contains(c))?;
        if self.0[..end].ends_with('-') {
            end -= 1;
        }
        let mut port = ClockParser(&self.0[end..]);
        let is_number = self.0[..end].bytes().all(|b| b.is_ascii_digit());
        if !is_number
            && port.eat(":")
            && port.parse_number().is_some()
            && port.0.starts_with([':', '='])
        {
            end = self.0.len() - port.0.len();
        }
        (end > 0).then(|| self.take(end).into())
    }

    fn parse_number(&mut self) -> Option<u64> {
        self.0 = self.0.trim_ascii_start();
        let number = self
            .take(self.0.bytes().take_while(u8::is_ascii_digit).count())
            .parse()
            .ok()?;
        // NumPy prints whole floats as `1.`, most other libraries as `1.0`.
        self.0 = self
            .0
            .strip_prefix('.')
            .map_or(self.0, |rest| rest.trim_start_matches('0'));
        (!self.0.starts_with(|c: char| c.is_ascii_alphanumeric())).then_some(number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn counters_are_whole_numbers_and_all_or_none_have_names() {
        for text in [
            "-1",
            "[1.5, 2]",
            "[1, -2]",
            "[a:1, 2]",
            "{\"a\":1e3}",
            "{\"a\":1",
            "[1,2] x",
            "[10:00:00]",
        ] {
            assert_eq!(ParsedClock::parse(text), None, "{text}");
        }
        assert_eq!(
            ParsedClock::parse("map[localhost:80:2]")
                .and_then(|clock| clock.counter("localhost:80")),
            Some(2)
        );
        assert_eq!(
            ParsedClock::parse("1, 0").map(|clock| clock.counters),
            Some(vec![1, 0])
        );
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn json_clocks_parse_as_serde_json_parses_them(map in prop::collection::btree_map("[ab\"\\\\\né :,}]{0,4}", any::<u64>(), 0..4)) {
            let text = serde_json::to_string(&map).expect("JSON");
            let clock = ParsedClock::parse(&text).expect("a clock");
            let found: BTreeMap<_, _> =
                clock.names.into_iter().map(String::from).zip(clock.counters).collect();
            prop_assert_eq!(found, map);
        }
    }
}
