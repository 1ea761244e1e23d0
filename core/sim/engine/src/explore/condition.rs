//! User-defined conditions to search for instead of rule violations.
//!
//! Basic conditions are `2 candidate` (two candidates in the same term), `2 down`, `3 lost`,
//! `message over 500 ms`, `answer over 1000 ms`, and the name of a rule, which holds when that rule
//! is violated. Combine them with `and`, `or`, `not` and parentheses. `a and b` may be followed by
//! `within 300 ms`.

use crate::{Run, ViolationReport};
use lightcone_base::json::InputError;
use lightcone_spec::LabSpec;
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::BTreeMap;

/// The rule name reported when a condition holds.
pub const CONDITION_RULE_NAME: &str = "condition";
/// Maximum length of a condition. Also bounds the parser's recursion.
const TEXT_BYTES_MAX: usize = 300;
/// Longest time in a condition, in milliseconds.
const MS_MAX: u64 = 3_600_000;

/// A parsed condition, validated against a lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    text: String,
    expr: Expr,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Expr {
    /// This rule is violated.
    RuleViolated(&'static str),
    /// `n` processes have this band word in the same phase.
    ProcessesInBand(u32, &'static str),
    /// `n` processes are down at once.
    ProcessesDown(u32),
    /// `n` messages have been lost.
    MessagesLost(u32),
    /// A message takes longer than this many µs.
    SlowMessage(u64),
    /// A reply takes longer than this many µs.
    SlowReply(u64),
    Not(Box<Expr>),
    Or(Box<Expr>, Box<Expr>),
    /// Both hold, optionally within this many µs of each other.
    And(Box<Expr>, Box<Expr>, Option<u64>),
}

impl Condition {
    /// Parses a condition. Errors say what was expected.
    pub fn parse(text: &str, spec: &'static LabSpec) -> Result<Condition, InputError> {
        let to_error = |message: String| InputError::new("condition", message);
        if text.len() > TEXT_BYTES_MAX {
            return Err(to_error(format!(
                "the condition is longer than {TEXT_BYTES_MAX} bytes"
            )));
        }
        let spaced = text.replace('(', " ( ").replace(')', " ) ");
        let tokens: Vec<&str> = spaced.split_whitespace().collect();
        let mut parser = Parser {
            tokens: &tokens,
            spec,
        };
        let expr = parser.parse_or().map_err(to_error)?;
        match parser.tokens.first() {
            None => Ok(Condition {
                text: tokens.join(" ").replace("( ", "(").replace(" )", ")"),
                expr,
            }),
            Some(word) => Err(to_error(format!(
                "expected \"and\" or \"or\", found {word:?}"
            ))),
        }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Example conditions for a lab, with descriptions. Does not include its rules.
    pub fn examples(spec: &LabSpec) -> Vec<(String, String)> {
        let phases = spec.phases.iter().flat_map(|phases| {
            let example = |word: &str| {
                (
                    format!("2 {word}"),
                    format!("two processes are “{word}” in the same {}", phases.word),
                )
            };
            phases
                .stands
                .iter()
                .chain([&phases.leads])
                .map(move |word| example(word))
        });
        let others = [
            (
                "message over 500 ms",
                "a message is in transit for over 500 ms",
            ),
            (
                "answer over 1000 ms",
                "a request waits over a second for its reply",
            ),
            ("2 down", "two processes are down at once"),
            ("3 lost", "three messages are lost"),
        ];
        phases
            .chain(others.map(|(text, example)| (text.into(), example.into())))
            .collect()
    }

    /// The first record before the cursor at which the condition holds.
    pub fn find(&self, run: &Run) -> Option<ViolationReport> {
        let id = find_occurrences(&self.expr, run).into_iter().min()?;
        Some(ViolationReport {
            id,
            rule: CONDITION_RULE_NAME,
            explain: format!("The condition “{}” is met here.", self.text),
            events: vec![id],
        })
    }
}

struct Parser<'a> {
    tokens: &'a [&'a str],
    spec: &'static LabSpec,
}

impl Parser<'_> {
    fn eat(&mut self, word: &str) -> bool {
        let is_next = self.tokens.first() == Some(&word);
        if is_next {
            self.tokens = &self.tokens[1..];
        }
        is_next
    }

    fn parse_or(&mut self) -> Result<Expr, String> {
        let mut expr = self.parse_and()?;
        while self.eat("or") {
            expr = Expr::Or(Box::new(expr), Box::new(self.parse_and()?));
        }
        Ok(expr)
    }

    fn parse_and(&mut self) -> Result<Expr, String> {
        let mut expr = self.parse_term()?;
        while self.eat("and") {
            let other = self.parse_term()?;
            let within = if self.eat("within") {
                Some(self.parse_duration_us()?)
            } else {
                None
            };
            expr = Expr::And(Box::new(expr), Box::new(other), within);
        }
        Ok(expr)
    }

    fn parse_term(&mut self) -> Result<Expr, String> {
        if self.eat("not") {
            return Ok(Expr::Not(Box::new(self.parse_term()?)));
        }
        if self.eat("(") {
            let expr = self.parse_or()?;
            return if self.eat(")") {
                Ok(expr)
            } else {
                Err("a \")\" is missing".into())
            };
        }
        for (word, expr) in [
            ("message", Expr::SlowMessage as fn(u64) -> Expr),
            ("answer", Expr::SlowReply),
        ] {
            if self.eat(word) {
                return if self.eat("over") {
                    Ok(expr(self.parse_duration_us()?))
                } else {
                    Err(format!("expected \"over\" after {word:?}"))
                };
            }
        }
        let Some((word, rest)) = self.tokens.split_first() else {
            return Err("the condition is incomplete".into());
        };
        self.tokens = rest;
        if let Some(rule) = self.spec.rule(word) {
            return Ok(Expr::RuleViolated(rule.name));
        }
        match word.parse::<u32>() {
            Ok(n @ 1..=1_000) => self.parse_count(n),
            _ => Err(format!(
                "unknown condition {word:?}; use one of the lab's rules or a condition such as {}",
                self.format_examples()
            )),
        }
    }

    fn parse_count(&mut self, n: u32) -> Result<Expr, String> {
        if self.eat("down") {
            return Ok(Expr::ProcessesDown(n));
        }
        if self.eat("lost") {
            return Ok(Expr::MessagesLost(n));
        }
        let phases = self.spec.phases.iter();
        let mut words = phases.flat_map(|p| p.stands.iter().chain(p.follows).chain([&p.leads]));
        match words.find(|word| self.eat(word)) {
            Some(word) => Ok(Expr::ProcessesInBand(n, word)),
            None => Err(format!(
                "a number must be followed by what to count, as in {}",
                self.format_examples()
            )),
        }
    }

    fn format_examples(&self) -> String {
        Condition::examples(self.spec)
            .into_iter()
            .map(|(text, _)| format!("\"{text}\""))
            .collect::<Vec<_>>()
            .join(", ")
    }

    fn parse_duration_us(&mut self) -> Result<u64, String> {
        let number = self
            .tokens
            .first()
            .and_then(|word| word.parse::<u64>().ok())
            .filter(|ms| *ms <= MS_MAX);
        let Some(ms) = number else {
            return Err(format!(
                "expected a time such as 300 ms, at most {MS_MAX} ms"
            ));
        };
        self.tokens = &self.tokens[1..];
        if self.eat("ms") {
            Ok(ms * 1_000)
        } else {
            Err("expected \"ms\" after the time".into())
        }
    }
}

/// The records at which a condition becomes true. For `and`, only the earliest.
fn find_occurrences(expr: &Expr, run: &Run) -> Vec<RecordId> {
    let trace = run.trace();
    let records = || (0..run.position()).map(|id| (id, trace.record(id)));
    match expr {
        Expr::RuleViolated(rule) => {
            let violations = run.violations().into_iter().filter(|v| v.rule == *rule);
            violations.map(|v| v.id).collect()
        }
        Expr::ProcessesInBand(n, word) => find_band_occurrences(run, *n, word),
        Expr::ProcessesDown(n) => {
            let mut down = 0;
            let mut occurrences = Vec::new();
            for (id, record) in records() {
                let before = down;
                match record.kind {
                    RecordKind::Crash => down += 1,
                    RecordKind::Restart => down -= 1,
                    _ => {}
                }
                if down == *n && before < *n {
                    occurrences.push(id);
                }
            }
            occurrences
        }
        Expr::MessagesLost(n) => {
            let lost = records().filter(|(_, r)| r.kind == RecordKind::Drop);
            lost.skip(*n as usize - 1)
                .take(1)
                .map(|(id, _)| id)
                .collect()
        }
        Expr::SlowMessage(us) => {
            let sent_us = |id| trace.message(id).sent_us;
            let late = records().filter(|(_, r)| {
                r.kind == RecordKind::Receive && r.at_us > sent_us(r.message) + us
            });
            late.map(|(id, _)| id).collect()
        }
        Expr::SlowReply(us) => {
            let late = records().filter(|(_, r)| {
                r.kind == RecordKind::Reply && r.at_us > trace.record(r.cause).at_us + us
            });
            late.map(|(id, _)| id).collect()
        }
        // That something never happens is only known at the last record.
        Expr::Not(expr) => match run.position().checked_sub(1) {
            Some(last) if find_occurrences(expr, run).is_empty() => vec![last],
            _ => Vec::new(),
        },
        Expr::Or(a, b) => [find_occurrences(a, run), find_occurrences(b, run)].concat(),
        Expr::And(a, b, within) => {
            let a = find_occurrences(a, run);
            let b = find_occurrences(b, run);
            let at_us = |id: &RecordId| trace.record(*id).at_us;
            let near = |a, b| within.is_none_or(|us| at_us(a).abs_diff(at_us(b)) <= us);
            // A pair of occurrences is complete at the later of the two.
            let pairs = a
                .iter()
                .flat_map(|a| b.iter().filter(move |b| near(a, b)).map(move |b| *a.max(b)));
            pairs.min().into_iter().collect()
        }
    }
}

/// The records at which `n` processes come to have band `word` with the same number.
fn find_band_occurrences(run: &Run, n: u32, word: &str) -> Vec<RecordId> {
    let trace = run.trace();
    let mut band_numbers: BTreeMap<NodeId, Option<u32>> = BTreeMap::new();
    let mut found = Vec::new();
    for change in trace
        .bands
        .iter_from(0)
        .take_while(|change| change.record < run.position())
    {
        band_numbers.remove(&change.node);
        let Some(band) = change.band.filter(|band| band.word == word) else {
            continue;
        };
        band_numbers.insert(change.node, band.number);
        if band_numbers
            .values()
            .filter(|number| **number == band.number)
            .count()
            == n as usize
        {
            found.push(change.record);
        }
    }
    found
}
