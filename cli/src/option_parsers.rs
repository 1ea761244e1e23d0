//! Parsers for option values. Every error names the option, what it expects and what it found.

use crate::terminal::did_you_mean;
use clap::builder::{PossibleValue, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Command, Error};
use lightcone_base::json::JsonValue;
use lightcone_diagram::scene::theme::Theme;
use lightcone_spec::{ClockLabels, TIME_US_MAX};
use std::ffi::OsStr;
use std::time::Duration;

#[derive(Clone)]
struct OptionParser<F> {
    expected: String,
    /// The accepted words, for help, completions and suggestions. Empty if the values cannot be
    /// listed.
    choices: Vec<&'static str>,
    parse: F,
}

/// What clap requires of parsers and their results.
pub(crate) trait Shareable: Clone + Send + Sync + 'static {}
impl<T: Clone + Send + Sync + 'static> Shareable for T {}

impl<T: Shareable, F: Fn(&str) -> Option<T> + Shareable> TypedValueParser for OptionParser<F> {
    type Value = T;

    fn parse_ref(&self, _: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<T, Error> {
        let text = value.to_string_lossy();
        (self.parse)(&text).ok_or_else(|| {
            let option = arg.and_then(Arg::get_long).unwrap_or_default();
            let hint = did_you_mean(&text, self.choices.iter().copied());
            let message = format!(
                "--{option}: expected {}, found {text:?}{hint}",
                self.expected
            );
            Error::raw(ErrorKind::ValueValidation, message)
        })
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        if self.choices.is_empty() {
            None
        } else {
            Some(Box::new(self.choices.iter().map(PossibleValue::new)))
        }
    }
}

/// Any value that `parse` accepts.
pub(crate) fn expecting<T: Shareable>(
    expected: String,
    parse: impl Fn(&str) -> Option<T> + Shareable,
) -> impl TypedValueParser<Value = T> {
    OptionParser {
        expected,
        choices: Vec::new(),
        parse,
    }
}

/// One of `choices`, parsed as the value at the same index.
pub(crate) fn one_of<T: Shareable, const N: usize>(
    choices: [&'static str; N],
    values: [T; N],
) -> impl TypedValueParser<Value = T> {
    let parse = move |text: &str| {
        choices
            .iter()
            .position(|word| *word == text)
            .map(|i| values[i].clone())
    };
    OptionParser {
        expected: format!("one of {}", choices.join(", ")),
        choices: choices.to_vec(),
        parse,
    }
}

pub(crate) fn theme() -> impl TypedValueParser<Value = Theme> {
    one_of(
        ["light", "dark", "print"],
        [Theme::Light, Theme::Dark, Theme::Print],
    )
}

pub(crate) fn clock_labels() -> impl TypedValueParser<Value = ClockLabels> {
    let labels = [
        ClockLabels::None,
        ClockLabels::Lamport,
        ClockLabels::Vector,
        ClockLabels::Both,
        ClockLabels::Own,
    ];
    one_of(["none", "lamport", "vector", "both", "own"], labels)
}

/// A whole number from `min` to `max`.
pub(crate) fn number(min: u64, max: u64) -> impl TypedValueParser<Value = u64> {
    expecting(describe_range(min, max), move |text| {
        text.parse().ok().filter(|n| (min..=max).contains(n))
    })
}

/// A whole number from 1 to `max`, written without a sign.
pub(crate) fn count(max: u64) -> impl TypedValueParser<Value = u64> {
    let parse = move |text: &str| {
        text.parse()
            .ok()
            .filter(|n| (1..=max).contains(n) && !text.starts_with('+'))
    };
    expecting(describe_range(1, max), parse)
}

fn describe_range(min: u64, max: u64) -> String {
    if max == u64::MAX {
        format!("a whole number of at least {min}")
    } else {
        format!("a whole number from {min} to {max}")
    }
}

/// Milliseconds with at most three decimals, parsed as microseconds.
pub(crate) fn millis() -> impl TypedValueParser<Value = u64> {
    let expected = format!(
        "milliseconds from 0 to {} with at most three decimals",
        TIME_US_MAX / 1_000
    );
    expecting(expected, |text| {
        JsonValue::parse(text)
            .and_then(|doc| doc.millis(0, TIME_US_MAX))
            .ok()
    })
}

/// A positive number of seconds.
pub(crate) fn seconds() -> impl TypedValueParser<Value = Duration> {
    let parse = |text: &str| {
        Duration::try_from_secs_f64(text.parse().ok()?)
            .ok()
            .filter(|time| !time.is_zero())
    };
    expecting("a positive number".into(), parse)
}
