//! Changes an experiment for a user who picks from menus, and gives each lab its examples.

use super::factor::{find_setting, settings};
use super::{ChartKind, Experiment, Quantity, directives};
use crate::edit::{append_line, replace_spans};
use crate::header::words_after;
use crate::print::print;
use crate::source::lines;
use lightcone_base::json::{millis_text, probability_text};
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::{ParamType, Value};

/// Slow enough that requests do not queue at their clients.
const OFFERED_PACE: &str = "every=200";
/// The actions of a run with shorter delays are so close that they would overlap with the usual ones.
const SHORT_DELAY_US: u64 = 5_000;

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Edit {
    /// Puts a setting, with typical values, in the first `vary` line.
    Vary(String),
    Measure(String),
    Chart(ChartKind),
    /// Adds [`Experiment::offered_requests`].
    AddRequests,
}

/// The lab's examples. A program gets one that is made from its first scenario.
pub fn examples(labs: Labs, open: &Scenario) -> Vec<String> {
    let own = open.lab.script_profile().experiments;
    if !own.is_empty() {
        return own.iter().map(ToString::to_string).collect();
    }
    let first = open
        .lab
        .spec()
        .scenarios
        .first()
        .and_then(|builtin| labs.parse(&builtin.json()).ok());
    let mut scenario = Scenario::empty(open.lab);
    scenario.title = "How does loss change the number of messages?".into();
    if let Some(first) = first {
        scenario.setup = first.setup;
        scenario.acts = first.acts;
        scenario.until_us = first.until_us;
    }
    vec![
        print(labs, &scenario) + "\nvary network.loss 0 0.1 0.2 0.3\nrepeat 20\nmeasure messages\n",
    ]
}

/// The value of a count or of the network, as a script writes it.
pub(super) fn current_value(scenario: &Scenario, key: &str) -> Option<String> {
    let params = scenario.lab.spec().setup;
    match key {
        "network.delay" => Some(millis_text(scenario.network.delay.mean_us())),
        "network.loss" => Some(probability_text(scenario.network.loss_ppm)),
        _ => match scenario
            .setup
            .fields
            .value(params, params.iter().find(|param| param.name == key)?.name)
        {
            Value::Int(count) => Some(count.to_string()),
            Value::Json(json) => json
                .json()
                .parse::<u64>()
                .ok()
                .map(|count| count.to_string()),
            _ => None,
        },
    }
}

/// Values around a setting's present one.
fn typical_values(scenario: &Scenario, key: &str) -> Vec<String> {
    let params = scenario.lab.spec().setup;
    let Some(param) = params.iter().find(|param| param.name == key) else {
        let values = match key {
            "network.delay" if scenario.network.delay.mean_us() < SHORT_DELAY_US => "1 2 3 4 5",
            "network.delay" => "1 5 10 20 40",
            "network.fifo" => "false true",
            _ => "0 0.05 0.1 0.2",
        };
        return values.split(' ').map(String::from).collect();
    };
    let around = |n: u64| {
        if n < 8 {
            vec![1, 2, 3, 4, 5, 7]
        } else {
            vec![n / 4, n / 2, n, 2 * n, 4 * n]
        }
    };
    match (param.takes, scenario.setup.fields.value(params, param.name)) {
        (ParamType::Choice(choices), _) => choices.iter().map(ToString::to_string).collect(),
        (ParamType::Millis { .. }, Value::Int(us)) => {
            around(us.max(1_000)).into_iter().map(millis_text).collect()
        }
        (_, Value::Bool(_)) => vec!["false".into(), "true".into()],
        (_, Value::Range(us, _)) => [7, 8, 12]
            .map(|sixths| format!("[{},{}]", millis_text(us), millis_text(us * sixths / 6)))
            .into(),
        _ => {
            let count = current_value(scenario, key).and_then(|text| text.parse::<u32>().ok());
            // 0 turns a feature off, and says nothing about its scale.
            count
                .filter(|n| *n > 0)
                .into_iter()
                .flat_map(|n| around(n.into()))
                .map(|n| n.to_string())
                .collect()
        }
    }
}

impl Experiment {
    /// What the first `vary` line could name, including what it does.
    pub fn available_factors(&self) -> Vec<Quantity> {
        let mut all = settings(self.base.lab);
        let [first, second] = [0, 1].map(|i| Some(&self.variations.get(i)?.quantity));
        all.retain(|setting| {
            !typical_values(&self.base, &setting.key).is_empty() && Some(setting) != second
        });
        all.extend(first.filter(|first| !all.contains(first)).cloned());
        all
    }

    /// A line that sends the lab's usual requests: the first workload of its examples, or else the last line of the first.
    pub fn offered_requests(&self) -> Option<String> {
        let examples = self.base.lab.script_profile().experiments;
        let mut all = examples.iter().flat_map(|text| text.lines());
        let workload = all.find(|line| line.starts_with("workload "));
        let line = workload.or_else(|| examples.first()?.lines().next_back())?;
        // The example may vary the rate.
        Some(line.replace("rate=$rate", OFFERED_PACE))
    }

    /// The text after an edit.
    pub fn edited(&self, edit: &Edit) -> String {
        match edit {
            Edit::Measure(key) => with_line(&self.without_question(&self.text), "measure", key),
            Edit::AddRequests => {
                let requests = self.offered_requests().unwrap_or_default();
                append_line(&self.text, &requests)
            }
            Edit::Chart(kind) => with_line(&self.text, "chart", kind.name()),
            Edit::Vary(key) => {
                let text = self.without_question(&self.without_setting(key));
                let is_accepted = |value: &&String| {
                    Experiment::parse(
                        self.labs,
                        &with_line(&text, "vary", &format!("{key} {value}")),
                        Some(&self.base),
                    )
                    .is_ok()
                };
                let values = typical_values(&self.base, key);
                let accepted = Vec::from_iter(values.iter().filter(is_accepted).cloned());
                // If none is, the user sees why.
                let values = if accepted.is_empty() {
                    values
                } else {
                    accepted
                };
                with_line(&text, "vary", &format!("{key} {}", values.join(" ")))
            }
        }
    }

    /// An example's title and comments are no longer true once it varies or measures something
    /// else.
    fn without_question(&self, text: &str) -> String {
        let examples = examples(self.labs, &self.base).join("\n");
        let is_stale = |line: &str| {
            (line.starts_with("title ") || line.starts_with('#')) && examples.contains(line)
        };
        text.split_inclusive('\n')
            .filter(|line| !is_stale(line))
            .collect()
    }

    /// Makes room for varying `key`. A variable that was varied keeps its middle value.
    fn without_setting(&self, key: &str) -> String {
        let mut replacements = Vec::new();
        if let Some(first) = self.variations.first() {
            replacements = first
                .replacements(&first.values[first.values.len() / 2])
                .split_off(1);
        }
        for word in words_after(&lines(&self.text), "set").unwrap_or_default() {
            if word
                .key
                .and_then(|typed| find_setting(self.base.lab, &typed))
                .is_some_and(|setting| setting.key == key)
            {
                replacements.push((word.span, String::new()));
            }
        }
        let text = replace_spans(&self.text, replacements);
        text.split_inclusive('\n')
            .filter(|line| line.trim() != "set")
            .collect()
    }
}

/// Replaces the first line with this keyword, or adds one.
pub(super) fn with_line(text: &str, keyword: &str, rest: &str) -> String {
    let directives = directives(&lines(text));
    let end = directives
        .last()
        .map_or(text.len(), |(_, line)| line.span().end);
    let replacement = match directives.iter().find(|(other, _)| *other == keyword) {
        Some((_, line)) => (line.span(), format!("{keyword} {rest}")),
        None => (end..end, format!("\n{keyword} {rest}")),
    };
    replace_spans(text, vec![replacement])
}
