//! Builds a lab's specification from the description of a program.

pub(crate) mod clocks;
mod migrations;
pub(crate) mod script;

use crate::description::{self, CRASH_STOP, Description, panel_views};
use crate::examples;
use crate::interpreter::ProgramSource;
use crate::recorded_verdict::RecordedVerdict;
use clocks::CLOCKS_SETTING;
use lightcone_base::format::capitalised;
use lightcone_base::json::{JsonObject, JsonValue, quote};
use lightcone_scenario::{FORMAT, PROGRAM_KEY, TESTS_KEY, UNTIL_US_DEFAULT};
use lightcone_spec::{
    BuiltinScenario, DiagramStyle, DisabledScenario, LabSpec, Meaning, Operation, Param, ParamType,
    Program, Rule, RuleKind, ScreenHints, Switch, TIME_US_MAX, TimerSpec,
};
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// The title of the view with all processes' variables.
pub const VARIABLES_VIEW: &str = "Variables";

pub(crate) const OUTPUT_VIEW: &str = "Output";

/// Its default is the program's `PROCESSES`.
pub(crate) const PROCESSES_SETTING: Param = Param::required(
    "processes",
    ParamType::Json,
    "A number, a list of names or ids, or roles with counts.",
);

/// The specification before a program is loaded.
pub(crate) static SPEC: LabSpec = LabSpec {
    id: "program",
    title: "Your own protocol",
    says: "Write a protocol in Python, or change one of the classic algorithms, and watch it run.",
    screen: ScreenHints {
        panes: [VARIABLES_VIEW, OUTPUT_VIEW],
        ..ScreenHints::NONE
    },
    ..LabSpec::EMPTY
};

/// The rule that every program has: no handler and no rule raises an exception.
pub const NO_ERRORS: &str = "no-errors";

/// The rule of programs that declare a `HISTORY`.
pub(crate) const LINEARIZABLE: &str = "linearizable";

/// Stands for all timers whose names a program only computes at run time.
pub(crate) const OTHER_TIMER: &str = "timer";

/// The display setting that names the variable which is drawn as the band.
pub(crate) const BAND_SETTING: Param = Param::new(
    "band_variable",
    ParamType::Text { max_bytes: 200 },
    "\"state\"",
    "The variable that is drawn along each lane. It does not affect the run.",
);

/// Leaks each distinct text once.
pub(crate) fn intern(text: &str) -> &'static str {
    static TEXTS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut texts = TEXTS.lock().unwrap_or_else(PoisonError::into_inner);
    texts.get(text).copied().unwrap_or_else(|| {
        let text = text.to_string().leak();
        texts.insert(text);
        text
    })
}

fn leak_slice<T>(rows: impl IntoIterator<Item = T>) -> &'static [T] {
    Vec::from_iter(rows).leak()
}

fn leak_names(names: &'static [String]) -> &'static [&'static str] {
    leak_slice(names.iter().map(String::as_str))
}

fn non_empty_or(text: &'static str, fallback: &str) -> &'static str {
    if text.is_empty() {
        intern(fallback)
    } else {
        text
    }
}

/// The specification with the given scenarios, which are some of the description's.
pub(crate) fn build_spec(
    source: &'static ProgramSource,
    tests: Option<&'static ProgramSource>,
    recorded_verdict: Option<&'static RecordedVerdict>,
    description: &'static Description,
    scenarios: &[&'static description::Scenario],
    disabled_scenarios: Vec<DisabledScenario>,
) -> LabSpec {
    let requested = description
        .scenarios
        .iter()
        .flat_map(|scenario| &scenario.operations)
        .map(String::as_str);
    let anysystem = description.anysystem.as_ref();
    let classes = anysystem
        .into_iter()
        .flat_map(|anysystem| &anysystem.classes);
    let program = Program {
        source: &source.text,
        processes: anysystem.map(|anysystem| anysystem.processes.as_str()),
        classes: leak_slice(classes.map(|class| {
            (
                class.name.as_str(),
                leak_names(&class.constructor_parameters),
            )
        })),
        tests: tests.map(|tests| tests.text.as_str()),
        requested_operations: description
            .has_scenarios
            .then(|| leak_slice(BTreeSet::from_iter(requested))),
        has_messages_first: description.has_messages_first,
        is_crash_stop: description.is_crash_stop(),
        assumptions: leak_slice(
            description
                .assumptions
                .iter()
                .map(|rule| non_empty_or(&rule.help, &rule.name.replace('-', " "))),
        ),
        disabled_scenarios: disabled_scenarios.leak(),
    };

    let rules = build_rules(description, recorded_verdict);
    let routine = leak_names(&description.routine);
    let help = non_empty_or(&description.help, "A protocol written in Python.");
    // A program's own setting takes precedence over the built-in one of the same name.
    let band_setting = if description.has_setting(BAND_SETTING.name) {
        None
    } else {
        Some(BAND_SETTING.name)
    };
    let fault_name = |fault: &'static String| {
        if fault == CRASH_STOP {
            "crash"
        } else {
            fault.as_str()
        }
    };
    LabSpec {
        title: examples::split_title(help).map_or(SPEC.title, |(title, _)| title),
        says: help,
        setup: build_settings(description),
        shows: band_setting,
        operations: leak_slice(description.operations.iter().map(build_operation)),
        switches: leak_slice(
            description
                .switches
                .iter()
                .map(|switch| build_switch(&switch.name, &switch.help, scenarios, rules)),
        ),
        scenarios: leak_slice(
            scenarios
                .iter()
                .map(|scenario| build_scenario(scenario, program, help)),
        ),
        timers: build_timers(description),
        sorts: leak_names(&description.kinds),
        faults: description
            .faults
            .as_ref()
            .map(|faults| leak_slice(faults.iter().map(fault_name))),
        diagram: DiagramStyle {
            label_marks: true,
            mark_states: false,
            routine,
            routine_timers: routine,
            ..DiagramStyle::PLAIN
        },
        screen: ScreenHints {
            panes: pane_titles(description),
            ..SPEC.screen
        },
        former: migrations::former_phrases(&source.text),
        program: Some(program),
        rules,
        ..SPEC
    }
}

/// The program's own settings come first. Each hides the built-in one of its name.
fn build_settings(description: &'static Description) -> &'static [Param] {
    let with_default = |param: Param, json| build_param(param.name, Some(json), param.says);
    let processes = description.default_processes.as_deref().map(|json| Param {
        // Names and roles cannot grow.
        meaning: json.parse::<u32>().is_ok().then_some(Meaning::Size),
        ..with_default(PROCESSES_SETTING, json)
    });
    let clocks = description
        .default_clocks
        .as_deref()
        .map_or(CLOCKS_SETTING, |json| with_default(CLOCKS_SETTING, json));
    let built_in = processes.into_iter().chain([clocks, BAND_SETTING]);
    let own = description.settings.iter().map(
        |description::Setting {
             name,
             default,
             help,
         }| {
            let help = match help.trim_end_matches('.') {
                "" => "A setting defined by the program.",
                comment => intern(&format!("{}.", capitalised(comment))),
            };
            build_param(name, Some(default), help)
        },
    );
    leak_slice(own.chain(built_in.filter(|param| !description.has_setting(param.name))))
}

/// Python does not restrict types, so everything but a flag takes any value.
fn build_param(name: &'static str, default: Option<&'static str>, help: &'static str) -> Param {
    let param_type = if matches!(default, Some("true" | "false")) {
        ParamType::Bool
    } else {
        ParamType::Json
    };
    // Defaults are only displayed: the interpreter has the real ones, which may exceed the size of
    // a payload.
    let fits = |json| JsonValue::parse(json).and_then(|doc| doc.payload()).is_ok();
    Param {
        default: default.map(|json| if fits(json) { json } else { "\"…\"" }),
        // A program's own setting is no size, whatever its name.
        meaning: None,
        ..Param::required(name, param_type, help)
    }
}

fn build_operation(operation: &'static description::Operation) -> Operation {
    let description::Operation {
        name,
        help,
        roles,
        parameters,
        ..
    } = operation;
    let args = parameters.iter().map(|p| {
        build_param(
            &p.name,
            p.default.as_deref(),
            "A number, a text or any JSON value.",
        )
    });
    Operation {
        name,
        at: leak_names(roles),
        args: leak_slice(args),
        says: non_empty_or(help, &format!("Calls {name}().")),
    }
}

fn build_rules(
    description: &'static Description,
    recorded_verdict: Option<&'static RecordedVerdict>,
) -> &'static [Rule] {
    let kinds = [
        (RuleKind::Safety, &description.safety),
        (RuleKind::Liveness, &description.liveness),
    ];
    let declared = kinds.into_iter().flat_map(|(kind, rules)| {
        rules.iter().map(move |rule| Rule {
            name: &rule.name,
            sort: kind,
            says: non_empty_or(&rule.help, &rule.name.replace('-', " ")),
            source: intern(&format!("line {}", rule.line)),
        })
    });
    let is_name_free = description
        .safety
        .iter()
        .chain(&description.liveness)
        .all(|rule| rule.name != LINEARIZABLE);
    let help = "Each operation takes effect at one instant between its request and its reply.";
    let linearizable = Rule::safety(LINEARIZABLE, help, "Herlihy and Wing 1990");
    // The interpreter knows the program's own rules by their indices, so they come first.
    let rules =
        declared.chain((description.history.is_some() && is_name_free).then_some(linearizable));
    let mut rules = Vec::from_iter(rules.chain([Rule::safety(
        NO_ERRORS,
        "No handler or rule raises an exception.",
        "Python",
    )]));
    if let Some(verdict) =
        recorded_verdict.filter(|verdict| rules.iter().all(|rule| rule.name != verdict.rule))
    {
        let sort = if verdict.is_liveness {
            RuleKind::Liveness
        } else {
            RuleKind::Safety
        };
        rules.push(Rule {
            name: &verdict.rule,
            sort,
            says: &verdict.help,
            source: "hidden tests",
        });
    }
    rules.leak()
}

fn build_switch(
    name: &'static str,
    help: &'static str,
    scenarios: &[&'static description::Scenario],
    rules: &[Rule],
) -> Switch {
    let demonstrated = scenarios.iter().find_map(|scenario| {
        let switch = scenario
            .switches
            .iter()
            .find(|switch| switch.name == name)?;
        let rule = rules
            .iter()
            .find(|rule| rule.name == switch.violated_rule)?;
        Some(Switch {
            name,
            rule: rule.name,
            sort: rule.sort,
            says: help,
            scenario: &scenario.id,
        })
    });
    demonstrated.unwrap_or(Switch::safety(name, "", help, ""))
}

fn build_timers(description: &'static Description) -> &'static [TimerSpec] {
    let declared = description
        .timers
        .iter()
        .map(|timer| (timer.name.as_str(), timer.help.as_str()));
    let other = declared
        .clone()
        .all(|(name, _)| name != OTHER_TIMER)
        .then_some((OTHER_TIMER, ""));
    leak_slice(declared.chain(other).map(|(name, help)| {
        TimerSpec::new(
            name,
            non_empty_or(help, "One of the program's timers expires."),
            "timer",
        )
    }))
}

fn build_scenario(
    scenario: &'static description::Scenario,
    program: Program,
    fallback: &str,
) -> BuiltinScenario {
    let mut setup = JsonObject::new();
    setup
        .text(PROGRAM_KEY, program.source)
        .raw("settings", &scenario.settings);
    setup.list(
        "broken",
        scenario.switches.iter().map(|switch| quote(&switch.name)),
    );
    if let Some(processes) = program.processes {
        setup.raw("processes", processes);
    }
    if let Some(tests) = program.tests {
        setup.text(TESTS_KEY, tests);
    }
    let mut file = JsonObject::new();
    file.text("format", FORMAT)
        .text("lab", SPEC.id)
        .raw("setup", &setup.end());
    let mut stop_us = UNTIL_US_DEFAULT;
    for (key, value) in &scenario.file {
        file.raw(key, value);
        if key == "until_ms" {
            stop_us = JsonValue::parse(value)
                .and_then(|doc| doc.millis(0, TIME_US_MAX))
                .unwrap_or(stop_us);
        }
    }
    let builtin = BuiltinScenario::new(
        &scenario.id,
        stop_us,
        file.end().leak(),
        non_empty_or(&scenario.help, fallback),
    );
    scenario
        .steps
        .as_ref()
        .map_or(builtin, |steps| builtin.with_steps(steps))
}

pub(crate) fn pane_titles(description: &Description) -> [&str; 2] {
    match Vec::from_iter(panel_views(description).map(|(_, view)| view.title.as_str()))[..] {
        [] => [VARIABLES_VIEW, OUTPUT_VIEW],
        [only] => [only, VARIABLES_VIEW],
        [first, second, ..] => [first, second],
    }
}
