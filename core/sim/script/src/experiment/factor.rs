//! A `vary` line: what it names, and how its values enter a script and a chart.

use super::values::{expand_ranges, normalise_range, refuse_ambiguous};
use super::{CURVES_MAX, Experiment, Factor, Level, Quantity, arguments};
use crate::Result;
use crate::cleanup::{Quotes, scale, without_units};
use crate::header::{NETWORK_KEYS, find_key, words_after};
use crate::source::{LineKind, lines};
use crate::words::{Fragment, Word, cite, is_any};
use lightcone_base::format::{capitalised, identifier_to_words};
use lightcone_protocol::Lab;
use lightcone_spec::{LabSpec, ParamType};
use std::ops::Range;

/// More would not fit on an axis.
const VALUES_MAX: usize = 200;
/// The names and units of [`NETWORK_KEYS`].
const NETWORK_LABELS: [(&str, &str); 4] = [
    ("Delay", "ms"),
    ("Loss", "%"),
    ("Duplication", "%"),
    ("FIFO links", ""),
];
/// A variable has the unit of what stands before it.
const VARIABLE_UNITS: [(&str, &str); 5] = [
    ("rate=", "requests/s"),
    ("every=", "ms"),
    ("_ms=", "ms"),
    ("delay=", "ms"),
    ("wait ", "ms"),
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Setting,
    Switch,
    Variable,
}

#[derive(Clone, Debug)]
pub(super) struct Variation {
    /// As it was written.
    pub(super) name: String,
    pub(super) quantity: Quantity,
    pub(super) values: Vec<Word>,
    pub(super) line: Range<usize>,
    /// Where the text has `$name`.
    uses: Vec<Range<usize>>,
    kind: Kind,
}

/// The lab's settings, and then the network's.
pub(super) fn settings(lab: &dyn Lab) -> Vec<Quantity> {
    let own = lab.spec().setup.iter().map(|param| {
        Quantity::new(
            param.name,
            &param.label(),
            param.unit.unwrap_or(unit_in_name(param.name)),
        )
    });
    let network = NETWORK_KEYS
        .iter()
        .zip(NETWORK_LABELS)
        .map(|(key, (name, unit))| Quantity::new(key, name, unit));
    own.chain(network).collect()
}

pub(super) fn find_setting(lab: &dyn Lab, typed: &str) -> Option<Quantity> {
    let all = settings(lab);
    let key = find_key(
        typed,
        &Vec::from_iter(all.iter().map(|setting| setting.key.as_str())),
    )?;
    all.iter().find(|setting| setting.key == key).cloned()
}

fn is_range_setting(spec: &LabSpec, key: &str) -> bool {
    let param = spec.setup.iter().find(|param| param.name == key);
    key == NETWORK_KEYS[0]
        || param.is_some_and(|param| matches!(param.takes, ParamType::MillisRange { .. }))
}

/// Whether a variable after this text is a whole delay or timeout, which may be a range.
fn expects_range(spec: &LabSpec, before: &str) -> bool {
    let line = before.rsplit('\n').next().unwrap_or_default();
    match line
        .strip_suffix('=')
        .and_then(|rest| rest.split_whitespace().next_back())
    {
        Some(key) => find_key(
            key,
            &Vec::from_iter(
                spec.setup
                    .iter()
                    .map(|param| param.name)
                    .chain(NETWORK_KEYS),
            ),
        )
        .is_some_and(|key| is_range_setting(spec, key)),
        None => line.split_whitespace().any(|word| word == "delay"),
    }
}

fn unit_in_name(name: &str) -> &'static str {
    if name.ends_with("_ms") { "ms" } else { "" }
}

/// Each `$name` in a command or a setting. Quoted text stays text.
pub(super) fn variables(text: &str) -> Vec<Fragment<'_>> {
    let mut found = Vec::new();
    for line in lines(text)
        .iter()
        .filter(|line| matches!(line.kind, LineKind::Body | LineKind::Header("set")))
    {
        let mut quotes = Quotes::default();
        for (at, _) in line
            .whole
            .text
            .char_indices()
            .filter(|(_, c)| !quotes.cover(*c) && *c == '$')
        {
            let rest = line.whole.skip(at);
            let name = rest.text[1..]
                .split(|c: char| !c.is_alphanumeric() && c != '_')
                .next();
            if let Some(name) = name.filter(|name| name.starts_with(char::is_alphabetic)) {
                found.push(rest.with_text(&rest.text[..=name.len()]));
            }
        }
    }
    found
}

/// A value for reading, such as `6–9` for `{"uniform":[6,9]}`.
pub(super) fn level(value: &Word, unit: &str) -> Level {
    let text = value.value();
    let ends = text
        .trim_start_matches("{\"uniform\":")
        .trim_matches(['[', ']', '}', ' '])
        .replace("..", ",");
    let in_unit = |number: &str| scale(number.trim(), if unit == "%" { 2 } else { 0 });
    let numbers: Option<Vec<String>> = ends.split(',').map(in_unit).collect();
    let label = match (numbers, text.as_str()) {
        (Some(numbers), _) if !unit.is_empty() => numbers.join("–"),
        (_, "true") => "on".into(),
        (_, "false") => "off".into(),
        _ => text,
    };
    Level {
        amount: scale(&label, 3).and_then(|amount| amount.parse().ok()),
        label,
    }
}

impl Variation {
    pub(super) fn read(line: Fragment<'_>, experiment: &Experiment) -> Result<Variation> {
        let mut values = without_units(arguments(line)?);
        // `vary lines=1 2 4`
        if let Some(key) = values.first_mut().and_then(|first| first.key.take()) {
            values.insert(0, values[0].with_text(key));
        }
        if values.len() < 2 {
            return line.error("expected a name and its values, as in: vary network.delay 5 10 20");
        }
        let word = values.remove(0);
        let name = word.text.trim_start_matches('$').trim_end_matches(':');
        let spec = experiment.base.lab.spec();
        let text = &experiment.text;
        let uses = Vec::from_iter(
            variables(text)
                .iter()
                .filter(|used| used.text[1..] == *name)
                .map(|used| used.span()),
        );
        let in_words = |unit| {
            Quantity::new(
                name,
                &capitalised(&identifier_to_words(name.trim_end_matches("_ms"))),
                unit,
            )
        };
        // With `$delay` in a command, `delay` is not short for `network.delay`.
        let setting = find_setting(experiment.base.lab, name)
            .filter(|setting| setting.key == name || uses.is_empty());
        let (kind, quantity) = if let Some(setting) = setting {
            (Kind::Setting, setting)
        } else if let Some(used) = uses.first() {
            let unit = VARIABLE_UNITS
                .iter()
                .find(|(before, _)| text[..used.start].ends_with(before));
            (
                Kind::Variable,
                in_words(unit.map_or(unit_in_name(name), |(_, unit)| unit)),
            )
        } else if spec.switches.iter().any(|switch| switch.name == name) {
            (Kind::Switch, in_words(""))
        } else {
            let keys = Vec::from_iter(
                settings(experiment.base.lab)
                    .into_iter()
                    .map(|setting| setting.key),
            );
            return word.error(format!(
                "{} is no setting ({}), and no command uses it after a $",
                cite(name),
                keys.join(", ")
            ));
        };
        refuse_ambiguous(&values, text)?;
        let takes_range = match kind {
            Kind::Variable => uses
                .iter()
                .any(|used| expects_range(spec, &text[..used.start])),
            _ => is_range_setting(spec, &quantity.key),
        };
        if takes_range {
            values.iter_mut().for_each(normalise_range);
        } else {
            values = expand_ranges(values, VALUES_MAX + 1)?;
        }
        if kind == Kind::Switch
            && let Some(fixed) = words_after(&lines(text), "break")?
                .iter()
                .find(|word| word.is(name))
        {
            return fixed.error(format!(
                "{} is varied, so it cannot be on in every run",
                cite(name)
            ));
        }
        let variation = Variation {
            name: name.into(),
            quantity,
            values,
            line: line.span(),
            uses,
            kind,
        };
        variation.check_values(experiment.variations.first())?;
        Ok(variation)
    }

    fn check_values(&self, earlier: Option<&Variation>) -> Result<()> {
        let limit = if earlier.is_some() {
            CURVES_MAX
        } else {
            VALUES_MAX
        };
        for (i, value) in self.values.iter().enumerate() {
            let problem = if earlier.is_some_and(|earlier| earlier.quantity == self.quantity) {
                format!("{} is varied already", cite(&self.name))
            } else if i == limit {
                format!(
                    "the first vary line takes at most {VALUES_MAX} values, and the second {CURVES_MAX}"
                )
            } else if value.key.is_some() {
                "each name needs a vary line of its own".into()
            } else if self.values[..i]
                .iter()
                .any(|other| other.text == value.text)
            {
                format!("{} is listed twice", cite(&value.text))
            } else if self.kind == Kind::Switch && !is_any(value, "on|off|true|false") {
                "a switch is off or on".into()
            } else {
                continue;
            };
            return value.error(problem);
        }
        Ok(())
    }

    /// What gives the text this value. The first replaces the `vary` line.
    pub(super) fn replacements(&self, value: &Word) -> Vec<(Range<usize>, String)> {
        let line = match self.kind {
            Kind::Setting => format!("set {}={}", self.quantity.key, value.text),
            Kind::Switch if is_any(value, "on|true") => format!("break {}", self.name),
            _ => "#".into(),
        };
        let uses = self
            .uses
            .iter()
            .map(|span| (span.clone(), value.text.clone()));
        [(self.line.clone(), line)]
            .into_iter()
            .chain(uses)
            .collect()
    }

    pub(super) fn has_ranges(&self) -> bool {
        self.factor()
            .levels
            .iter()
            .any(|level| level.label.contains('–'))
    }

    pub(super) fn factor(&self) -> Factor {
        let levels = self
            .values
            .iter()
            .map(|value| level(value, &self.quantity.unit));
        Factor {
            quantity: self.quantity.clone(),
            levels: levels.collect(),
        }
    }
}
