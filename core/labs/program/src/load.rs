//! Turns a program into a lab.
//!
//! Labs and their specifications are `&'static`, which keeps the labs written in Rust simple. So
//! each distinct program is leaked once. That costs a few times the size of its source, and the
//! page keeps earlier versions as branches anyway.

mod error_place;
mod resize;
pub(crate) mod tests_file;

use crate::description::{self, Description};
use crate::examples;
use crate::interpreter::ProgramSource;
use crate::migrations::Edition;
use crate::protocol::Python;
use crate::protocol::setup::{ProgramLab, Settings};
use crate::spec::clocks::{CLOCKS_SETTING, parse_clocks};
use crate::spec::{self, BAND_SETTING, PROCESSES_SETTING, script};
use error_place::ErrorPlace;
use lightcone_base::format::with_thousands;
use lightcone_base::json::{InputError, JsonObject};
use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{
    Capabilities, Context, Interrupt, InvalidValue, Lab, Language, ScriptProfile,
};
use lightcone_python_rpc::{Clock, Environment, Failure, Role};
use lightcone_scenario::{ONE_PER_CLASS, Scenario};
use lightcone_spec::{DisabledScenario, LabSpec, ProgramError, Setup, Value};
use lightcone_split::split_point;
use resize::resized;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

/// About 2,000 lines. A scenario with its program has to fit into one JSON payload.
const SOURCE_BYTES_MAX: usize = 80_000;

/// Loads Python programs.
pub static PYTHON: Language = Language {
    extension: "py",
    examples: examples::ALL,
    load: |text, processes| load(text, processes, None),
    load_with_tests: load,
    is_published: |lab| crate::Edition::of_lab(lab).is_some(),
    public_tests: |lab| {
        let tests = loaded_program(lab)?.lab.description.tests.as_ref()?;
        Some(&tests.public_source)
    },
};

pub(crate) struct LoadedProgram {
    pub(crate) lab: ProgramLab,
    /// `setup.processes` as it was given.
    processes: Option<String>,
    /// Set if one of its scenarios is invalid.
    error: OnceLock<ProgramError>,
    /// The scenarios that this program cannot run, each with the reason.
    pub(crate) unusable_scenarios: Vec<(&'static str, String)>,
}

static LOADED: Mutex<Vec<&'static LoadedProgram>> = Mutex::new(Vec::new());

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn leak<T>(value: T) -> &'static T {
    Box::leak(Box::new(value))
}

/// The program behind a lab that [`PYTHON`] has loaded.
pub(crate) fn loaded_program(lab: &dyn Lab) -> Option<&'static LoadedProgram> {
    lock(&LOADED)
        .iter()
        .copied()
        .rfind(|entry| std::ptr::eq(entry.lab.spec, lab.spec()))
}

#[split_point("program")]
fn load(
    text: &str,
    processes: Option<&str>,
    tests: Option<&str>,
) -> Result<&'static dyn Lab, ProgramError> {
    let matches = |entry: &&LoadedProgram| {
        let program = entry.lab.spec.program.expect("a loaded lab has a program");
        // Tests choose the processes themselves.
        let has_processes =
            tests.is_some() || [entry.processes.as_deref(), program.processes].contains(&processes);
        program.source == text && program.tests == tests && has_processes
    };
    let cached = lock(&LOADED).iter().copied().rfind(matches);
    let entry = cached.map_or_else(|| load_new(text, processes, tests), Ok)?;
    // The file's scenarios may name the processes that an earlier release guessed.
    let is_guessed =
        processes.is_none() && tests.is_none() && entry.lab.description.anysystem.is_some();
    if is_guessed
        && !entry.unusable_scenarios.is_empty()
        && let Ok(lab) = load(text, Some(ONE_PER_CLASS), None)
        && lab
            .spec()
            .program
            .is_some_and(|program| program.disabled_scenarios.is_empty())
    {
        return Ok(lab);
    }
    entry
        .error
        .get()
        .map_or(Ok(&entry.lab), |error| Err(error.clone()))
}

/// Returns the module's description as JSON.
pub(crate) fn run_module(source: &ProgramSource) -> Result<String, Failure> {
    // The page waits for a slow module by showing it in the editor, which is no place for a
    // tests file. The gallery's modules always finish, however busy the machine is.
    let is_from_gallery = Edition::all().any(|edition| edition.source() == source.text);
    let can_wait = !source.is_tests() && !is_from_gallery;
    source.load(can_wait)
}

/// Runs a file's module.
#[split_point("program")]
pub(crate) fn describe(
    text: &str,
    role: Role,
) -> Result<(ProgramSource, Description), ProgramError> {
    if text.len() > SOURCE_BYTES_MAX {
        let [size, limit] =
            [text.len(), SOURCE_BYTES_MAX].map(|bytes| with_thousands(bytes as u64));
        return Err(ProgramError {
            line: 1,
            message: format!("the program has {size} bytes, but the limit is {limit}"),
        });
    }
    let source = ProgramSource::new(text, role);
    let json = run_module(&source).map_err(|failure| ProgramError {
        line: failure.line,
        message: failure.error,
    })?;
    let too_large = |_| ProgramError {
        line: 1,
        message: "the program's settings and scenarios exceed 4 MB".into(),
    };
    Ok((source, serde_json::from_str(&json).map_err(too_large)?))
}

fn load_new(
    text: &str,
    processes: Option<&str>,
    tests: Option<&str>,
) -> Result<&'static LoadedProgram, ProgramError> {
    let processes = processes.map(String::from);
    let (source, tests, description) = match tests {
        Some(tests) => tests_file::describe_with_tests(text, tests)
            .map(|(source, tests, both)| (source, Some(tests), both))?,
        None => describe(
            text,
            Role::Standalone {
                processes: processes.clone(),
            },
        )
        .map(|(source, own)| (source, None, own))?,
    };
    let source = leak(source);
    let tests = tests.map(leak);
    let description = leak(description);
    let recorded = description
        .tests
        .as_ref()
        .and_then(|tests| tests.recorded_verdict.as_deref());
    let recorded_verdict = recorded
        .and_then(|json| serde_json::from_str(json).ok())
        .map(leak);

    let register = |scenarios: &[&'static description::Scenario], unusable_scenarios, disabled| {
        let spec = leak(spec::build_spec(
            source,
            tests,
            recorded_verdict,
            description,
            scenarios,
            disabled,
        ));
        let lab = ProgramLab {
            source,
            tests,
            recorded_verdict,
            description,
            processes: &description.processes,
            spec,
        };
        let entry = leak(LoadedProgram {
            lab,
            processes: processes.clone(),
            error: OnceLock::new(),
            unusable_scenarios,
        });
        lock(&LOADED).push(entry);
        entry
    };

    // Parsing a scenario looks its program up, so the entry has to be listed first.
    let entry = register(
        &Vec::from_iter(&description.scenarios),
        Vec::new(),
        Vec::new(),
    );
    let checked = check_clocks(&entry.lab).and_then(|()| sort_scenarios(&entry.lab));
    let SortedScenarios {
        mut usable,
        unusable,
        disabled,
    } = match checked {
        Ok(sorted) => sorted,
        Err(error) => {
            entry.error.get_or_init(|| {
                if tests.is_some() {
                    tests_file::in_tests(&error)
                } else {
                    error
                }
            });
            return Ok(entry);
        }
    };

    // If some scenarios cannot run, register the program again with only the usable ones.
    if unusable.is_empty() {
        return Ok(entry);
    }
    if usable.is_empty() {
        usable.push(leak(tests_file::empty_scenario()));
    }
    Ok(register(&usable, unusable, disabled))
}

fn check_clocks(lab: &ProgramLab) -> Result<(), ProgramError> {
    let Err(problem) = lab.default_clocks(lab.processes) else {
        return Ok(());
    };
    let mut lines = lab.tests.unwrap_or(lab.source).text.lines();
    let line = lines
        .position(|line| line.starts_with("CLOCKS"))
        .unwrap_or(0);
    Err(ProgramError {
        line: line as u32 + 1,
        message: format!("ValueError: CLOCKS: {problem}"),
    })
}

#[derive(Default)]
struct SortedScenarios {
    usable: Vec<&'static description::Scenario>,
    unusable: Vec<(&'static str, String)>,
    /// Those of the unusable ones that only lack a process.
    disabled: Vec<DisabledScenario>,
}

/// Finds the scenarios that a program can run. Fails if one is invalid.
fn sort_scenarios(lab: &'static ProgramLab) -> Result<SortedScenarios, ProgramError> {
    let description = lab.description;
    let mut sorted = SortedScenarios::default();
    for (builtin, scenario) in lab.spec.scenarios.iter().zip(&description.scenarios) {
        let json = builtin.json();
        let Err(error) = Scenario::parse(&json, &[lab]) else {
            check_expected_rules(lab, scenario)?;
            sorted.usable.push(scenario);
            continue;
        };
        let place = ErrorPlace::of(&error, &json, lab);
        if let Some(reason) = tests_file::missing_part(&error, place, scenario, description) {
            sorted.unusable.push((builtin.id, reason));
            continue;
        }

        // The other scenarios may still work with fewer processes. In a tests file, it is the
        // lecturer's mistake.
        let located = locate_error(scenario, &error, place);
        if lab.tests.is_some() || place != ErrorPlace::UnknownProcess {
            return Err(located);
        }
        let scenario = DisabledScenario {
            id: builtin.id,
            error: ProgramError {
                line: located.line,
                message: error.what,
            },
        };
        sorted.unusable.push((builtin.id, scenario.to_string()));
        sorted.disabled.push(scenario);
    }
    Ok(sorted)
}

fn check_expected_rules(
    lab: &ProgramLab,
    scenario: &description::Scenario,
) -> Result<(), ProgramError> {
    let mut expected = scenario.test.violated_rules.iter();
    match expected.find(|rule| lab.spec.rule(rule).is_none()) {
        Some(rule) => Err(ProgramError {
            line: scenario.line,
            message: format!("ValueError: there is no rule {rule:?}"),
        }),
        None => Ok(()),
    }
}

/// The number of the action that an error is about.
pub(crate) fn action_index(error: &InputError) -> Option<usize> {
    error
        .path
        .strip_prefix("$.acts[")?
        .split_once(']')?
        .0
        .parse()
        .ok()
}

/// Finds the line that produced the invalid part of a scenario.
fn locate_error(
    scenario: &description::Scenario,
    error: &InputError,
    place: ErrorPlace,
) -> ProgramError {
    let line = action_index(error)
        .and_then(|action| scenario.lines.get(action))
        .unwrap_or(&scenario.line);
    // The sentence about an unknown name quotes it, so it needs no key.
    let field = match place {
        ErrorPlace::UnknownProcess | ErrorPlace::OtherName => None,
        ErrorPlace::KnownProcess | ErrorPlace::Value => error.path.rsplit('.').next(),
    };
    let message = format!(
        "ValueError: {}{}",
        field.map_or(String::new(), |field| format!("{field}: ")),
        error.what
    );
    ProgramError {
        line: *line,
        message,
    }
}

impl ProgramLab {
    /// The JSON of a built-in setting, if the setup gives it and the program has no setting of that
    /// name.
    fn built_in_setting<'a>(&self, setup: &'a Setup, name: &str) -> Option<&'a str> {
        if self.description.has_setting(name) {
            return None;
        }
        match setup.fields.explicit_value(name)? {
            Value::Json(payload) => Some(payload.json()),
            _ => None,
        }
    }

    /// `CLOCKS` may name processes that a setting has removed.
    fn default_clocks(&self, processes: &[description::Process]) -> Result<Vec<Clock>, String> {
        let json = self.description.default_clocks.as_deref();
        json.map_or(Ok(Vec::new()), |json| {
            parse_clocks(json, processes, &self.description.processes)
        })
    }

    /// What the program can read of a setup, which excludes the display setting.
    pub(crate) fn environment(&self, setup: &Setup) -> Result<Environment, InvalidValue> {
        let mut settings = JsonObject::new();
        setup.fields.write(
            &self.spec.setup[..self.description.settings.len()],
            &[],
            &mut settings,
        );
        let clocks = match self.built_in_setting(setup, CLOCKS_SETTING.name) {
            Some(json) => parse_clocks(json, self.processes, self.processes),
            None => self.default_clocks(self.processes),
        };
        Ok(Environment {
            settings: settings.end(),
            broken: setup.broken.iter().map(ToString::to_string).collect(),
            now_us: 0,
            clocks: clocks.map_err(|problem| InvalidValue::new(CLOCKS_SETTING.name, problem))?,
        })
    }
}

impl Lab for ProgramLab {
    fn spec(&self) -> &'static LabSpec {
        self.spec
    }

    fn machine(&self, setup: &Setup) -> Result<Box<dyn DynProtocol>, InvalidValue> {
        let band_variable = match self
            .spec
            .shows
            .and_then(|_| setup.fields.explicit_value(BAND_SETTING.name))
        {
            Some(Value::Text(name)) if !["", "state"].contains(&&**name) => Some(name.to_string()),
            _ => None,
        };
        let lab = self
            .built_in_setting(setup, PROCESSES_SETTING.name)
            .map_or(Ok(*self), |json| resized(self, json))?;
        let environment = lab.environment(setup)?;
        let interrupt = Interrupt::default();
        Ok(Context::<Python>::new(Settings {
            lab,
            environment,
            interrupt,
            band_variable,
        })
        .into_machine(self.spec))
    }

    fn capabilities(&self) -> &Capabilities {
        match self.description.history {
            Some(_) => &Capabilities {
                history: true,
                ..Capabilities::NONE
            },
            None => &Capabilities::NONE,
        }
    }

    fn script_profile(&self) -> ScriptProfile {
        script::profile(self)
    }

    fn language(&self) -> Option<&'static Language> {
        Some(&PYTHON)
    }

    fn edition_id(&self) -> Option<String> {
        Edition::of_lab(self).map(|edition| edition.to_string())
    }
}
