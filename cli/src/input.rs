//! Reads input: files, standard input and built-in scenarios.

use crate::terminal::{Context, Failure, bail, did_you_mean, input_error, shell_quote, warn};
use lightcone_base::decode::{BYTES_MAX, Decoder, check_size};
use lightcone_base::json::strip_comments;
use lightcone_diagram::unmatched_labels;
use lightcone_diagram::write::svg::extract_scenario;
use lightcone_export::picture::source::decode_source;
use lightcone_file_kind::{FileKind, is_script_file, may_be_script};
use lightcone_labs::BUILT_IN;
use lightcone_labs::{PROGRAMMABLE, find};
use lightcone_log_import::{LogFormat, ShivizFile};
use lightcone_protocol::{Lab, Language};
use lightcone_scenario::Scenario;
use lightcone_script::experiment::{Experiment, detach_program, futility, is_experiment};
use lightcone_spec::{BuiltinScenario, DisabledScenario, LabSpec};
use std::io::Read;
use std::path::Path;

/// The help for every argument that [`read_scenario`] reads.
pub(crate) const SCENARIO_HELP: &str = "A script, a scenario file, a Python program, an exported \
                                        figure, a built-in scenario as LAB/ID, or - for \
                                        standard input";

/// Later lines of a script usually wait for the same reason.
const WAIT_NOTES_MAX: usize = 5;

/// Bytes that are read at a time.
pub(crate) const CHUNK_BYTES: usize = 64 << 10;

/// Opens a file, or standard input for `-`, and returns it with its name for messages. All input is
/// opened here.
pub(crate) fn open(path: &Path) -> Result<(String, Box<dyn Read>), Failure> {
    if path.as_os_str() == "-" {
        return Ok(("standard input".into(), Box::new(std::io::stdin().lock())));
    }
    let name = path.display().to_string();
    if path.is_dir() {
        bail!("{name}: this is a folder; name a file, or give Maelstrom's results alone to import");
    }
    let file = std::fs::File::open(path).context(&name)?;
    Ok((name, Box::new(file)))
}

/// Reads the next [`CHUNK_BYTES`] bytes. A shorter piece is the last one.
pub(crate) fn read_chunk(reader: &mut dyn Read) -> std::io::Result<Vec<u8>> {
    let mut chunk = Vec::with_capacity(CHUNK_BYTES);
    reader.take(CHUNK_BYTES as u64).read_to_end(&mut chunk)?;
    Ok(chunk)
}

/// Prints warnings about how a file was read.
pub(crate) fn warn_about(name: &str, notes: impl IntoIterator<Item = impl std::fmt::Display>) {
    for note in notes {
        warn(format!("{name}: {note}"));
    }
}

/// Reads a whole file that need not be text, and returns it with its name for messages.
pub(crate) fn read_bytes(path: &Path) -> Result<(String, Vec<u8>), Failure> {
    let (name, reader) = open(path)?;
    check_size(path.metadata().map_or(0, |file| file.len())).context(&name)?;

    // A pipe has no size in advance. One byte beyond the limit shows that it is too long.
    let mut bytes = Vec::new();
    reader
        .take(BYTES_MAX as u64 + 1)
        .read_to_end(&mut bytes)
        .context(&name)?;
    check_size(bytes.len() as u64).context(&name)?;
    Ok((name, bytes))
}

/// Reads and decodes a whole file, or standard input for `-`.
pub(crate) fn read_text(path: impl AsRef<Path>) -> Result<String, Failure> {
    let (name, mut reader) = open(path.as_ref())?;
    check_size(path.as_ref().metadata().map_or(0, |file| file.len())).context(&name)?;

    let mut decoder = Decoder::default();
    let mut text = String::new();
    loop {
        let chunk = read_chunk(&mut reader).context(&name)?;
        let last = chunk.len() < CHUNK_BYTES;
        decoder.push(&chunk, last, &mut text).context(&name)?;
        if last {
            warn_about(&name, decoder.notes());
            return Ok(text);
        }
    }
}

/// Like [`read_text`], but an exported figure gives the scenario or script that it contains.
pub(crate) fn read_source(path: &str) -> Result<String, Failure> {
    let (name, bytes) = read_bytes(Path::new(path))?;
    let decoded = decode_source(&bytes).context(&name)?;
    warn_about(&name, decoded.notes);

    let is_markup = decoded.text.trim_start().starts_with('<');
    if is_markup && let Some(embedded) = extract_scenario(&decoded.text) {
        return Ok(embedded);
    }
    Ok(decoded.text)
}

/// The failure for a script that a command has tried to read as something else.
pub(crate) fn misplaced_script(name: &str, text: &str) -> Option<Failure> {
    if !is_script_file(BUILT_IN, name, text) {
        return None;
    }
    Some(input_error(format!(
        "{name}: this seems to be a script: run it with lightcone run"
    )))
}

/// The failure for a text that could not be read as the `expected` kind. If it is of another kind,
/// says so instead.
pub(crate) fn parse_failure(
    name: &str,
    text: &str,
    expected: FileKind,
    error: impl std::fmt::Display,
) -> Failure {
    if let Some(failure) = misplaced_script(name, text) {
        return failure;
    }
    // For JSON of no known shape, the parser knows best which key is missing.
    match FileKind::detect(text).filter(|kind| *kind != expected && *kind != FileKind::Json) {
        Some(kind) => input_error(format!("{name}: {}", kind.explain())),
        None => input_error(format!("{name}: {error}")),
    }
}

pub(crate) enum Playable {
    Scenario(Scenario),
    Experiment(Experiment),
}

// The options that vary a scenario. A doc comment would end up in the commands' help.
#[derive(clap::Args)]
pub(crate) struct ScenarioOptions {
    /// Use this scenario of the program instead of its first
    #[arg(long = "scenario", value_name = "NAME")]
    scenario_id: Option<String>,
    /// Turn on a switch that breaks the protocol (can be repeated)
    #[arg(long = "break", value_name = "SWITCH")]
    switches: Vec<String>,
}

impl ScenarioOptions {
    /// Like [`read_scenario`], with the options applied.
    pub(crate) fn read(&self, name: &str) -> Result<Scenario, Failure> {
        self.apply(name, read_scenario(name)?)
    }

    /// Like [`ScenarioOptions::read`], but a gallery program is read in the edition with this text,
    /// if it has one.
    pub(crate) fn read_in_edition(&self, name: &str, source: &str) -> Result<Scenario, Failure> {
        let scenario = read_scenario(name)?;
        let scenario = in_other_edition(name, &scenario, source).unwrap_or(scenario);
        self.apply(name, scenario)
    }

    fn apply(&self, name: &str, mut scenario: Scenario) -> Result<Scenario, Failure> {
        let spec = scenario.lab.spec();
        match &self.scenario_id {
            Some(id) => scenario = select_scenario(name, spec, id)?,
            None => warn_about(name, disabled_scenarios(name, spec)),
        }

        let has_script = scenario.script().is_some();
        for id in &self.switches {
            let Some(switch) = spec.switches.iter().find(|switch| switch.name == id) else {
                let known = Vec::from_iter(spec.switches.iter().map(|switch| switch.name));
                return Err(unknown_choice("--break", name, "switch", id, &known));
            };
            if !scenario.setup.broken.contains(&switch.name) {
                scenario.setup.broken.push(switch.name);
            }
        }

        // The lab may refuse the switches, and a script's timing depends on how the protocol behaves.
        scenario.lab.machine(&scenario.setup).context("--break")?;
        if has_script {
            return lightcone_script::edit::recompile(BUILT_IN, scenario)
                .context(format!("{name}: with --break"));
        }
        Ok(scenario)
    }

    /// Reads an experiment, or a scenario to play it to `until_us` or its end. A saved scenario keeps
    /// the end that it has.
    pub(crate) fn read_to_play(
        &self,
        name: &str,
        until_us: Option<u64>,
    ) -> Result<Playable, Failure> {
        let text = scenario_text(name)?;
        if is_experiment(&text) && self.scenario_id.is_none() {
            return self.parse_experiment(name, &text).map(Playable::Experiment);
        }

        let mut scenario = self.apply(name, parse_scenario(name, text)?)?;
        if language_of(name).is_none() || until_us.is_some() {
            scenario.until_us = until_us.unwrap_or(scenario.until_us);
            return Ok(Playable::Scenario(scenario));
        }

        // How long a user's program needs is only known by running it.
        let mut run = lightcone_engine::Run::new(scenario);
        run.extend_until_settled();
        Ok(Playable::Scenario(run.scenario().clone()))
    }

    fn parse_experiment(&self, name: &str, text: &str) -> Result<Experiment, Failure> {
        let (script, attached) = detach_program(text);
        let program = match attached {
            Some(json) => Some(BUILT_IN.parse(json).context(name)?),
            None => named_program(name, script)?,
        };

        // The switches come last, so that errors keep their line numbers.
        let mut script = script.to_string();
        for id in &self.switches {
            script += &format!("\nbreak {id}");
        }
        let experiment = Experiment::parse(BUILT_IN, &script, program.as_ref()).context(name)?;
        if let Some(problem) = futility(&experiment) {
            warn(format!("{name}: {problem}"));
        }
        Ok(experiment)
    }

    /// The options as they were typed, each after a space, for suggested commands.
    pub(crate) fn to_arguments(&self) -> String {
        let mut arguments = String::new();
        if let Some(id) = &self.scenario_id {
            arguments += &format!(" --scenario {}", shell_quote(id));
        }
        for id in &self.switches {
            arguments += &format!(" --break {}", shell_quote(id));
        }
        arguments
    }
}

/// The counterpart of a scenario in the edition of its program that has this source.
fn in_other_edition(name: &str, scenario: &Scenario, source: &str) -> Option<Scenario> {
    let edition = lightcone_labs::program::Edition::of(scenario)?.other_with_source(source)?;
    // A program's name means its first scenario, which may differ between editions.
    let other = if find(name).is_some() || language_of(name).is_some() {
        lightcone_labs::parse(&edition.lab()?.spec().scenarios.first()?.json()).ok()?
    } else {
        edition.counterpart(scenario)?
    };
    warn(format!(
        "{name}: using {edition}, the edition that the search began with"
    ));
    Some(other)
}

/// The scenarios that a user's own program cannot run.
fn disabled_scenarios(name: &str, spec: &LabSpec) -> &'static [DisabledScenario] {
    match spec.program {
        Some(program) if language_of(name).is_some() => program.disabled_scenarios,
        _ => &[],
    }
}

/// The scenario that `--scenario` names.
fn select_scenario(
    name: &str,
    spec: &'static LabSpec,
    typed_id: &str,
) -> Result<Scenario, Failure> {
    // Names in Python have underscores where ids have hyphens.
    let id = typed_id.replace('_', "-");
    for disabled in disabled_scenarios(name, spec) {
        if disabled.id == id {
            bail!("{name}: {disabled}");
        }
    }
    if spec.program.is_none() {
        bail!("--scenario: {name} is not a program; name a built-in scenario as LAB/ID");
    }
    if language_of(name).is_none() && find_builtin(name)?.is_none() {
        bail!(
            "--scenario: {name} is a scenario already; the option selects one from a \
             Python file"
        );
    }

    let Some(builtin) = spec.scenario(&id) else {
        let known = Vec::from_iter(spec.scenarios.iter().map(|builtin| builtin.id));
        return Err(unknown_choice(
            "--scenario",
            name,
            "scenario",
            typed_id,
            &known,
        ));
    };
    Ok(parse_builtin(builtin))
}

fn unknown_choice(option: &str, name: &str, noun: &str, id: &str, known: &[&str]) -> Failure {
    let known = known.join(", ");
    input_error(format!(
        "{option}: {name} has no {noun} {id:?} (available: {known})"
    ))
}

fn parse_builtin(builtin: &BuiltinScenario) -> Scenario {
    lightcone_labs::parse(&builtin.json()).expect("built-in scenarios are valid")
}

/// The language whose extension a file name has.
fn language_of(name: &str) -> Option<&'static Language> {
    let extension = Path::new(name).extension().unwrap_or_default();
    let mut languages = PROGRAMMABLE.iter().filter_map(|lab| lab.language());
    languages.find(|language| extension.eq_ignore_ascii_case(language.extension))
}

/// Loads a program, if `name` has the extension of one.
pub(crate) fn load_program(name: &str) -> Result<Option<&'static dyn Lab>, Failure> {
    let Some(language) = language_of(name) else {
        return Ok(None);
    };
    (language.load)(&read_text(name)?, None)
        .map(Some)
        .context(name)
}

/// Reads a scenario in any of the forms that [`SCENARIO_HELP`] lists.
pub(crate) fn read_scenario(name: &str) -> Result<Scenario, Failure> {
    parse_scenario(name, scenario_text(name)?)
}

fn scenario_text(name: &str) -> Result<String, Failure> {
    let program = load_program(name)?;
    let cases = program
        .map(lightcone_labs::program::test_cases)
        .unwrap_or_default();
    if let Some(Err(reason)) = cases.first().map(|case| &case.scenario)
        && cases.iter().all(|case| case.scenario.is_err())
    {
        bail!("{name}: {reason}");
    }

    let first = program.map(|lab| &lab.spec().scenarios[0]);
    match first.or(find_builtin(name)?) {
        Some(builtin) => Ok(builtin.json().to_string()),
        None => read_source(name),
    }
}

/// A scenario with the Python file that a script's `lab` line names, relative to the script.
fn named_program(script_name: &str, script: &str) -> Result<Option<Scenario>, Failure> {
    let Some(file) =
        lightcone_script::lab_id(script).filter(|id| lightcone_script::is_program_file(id))
    else {
        return Ok(None);
    };
    let path = Path::new(script_name).with_file_name(file);
    Ok(load_program(&path.to_string_lossy())?.map(Scenario::empty))
}

fn parse_scenario(name: &str, source: String) -> Result<Scenario, Failure> {
    if is_script_file(BUILT_IN, name, &source)
        || (may_be_script(BUILT_IN, &source) && !is_other_kind(name, &source))
    {
        return compile_script(name, &source);
    }

    // `read_source` has already taken the scenario out of any figure that has one.
    if source.trim_start().starts_with('<') {
        let message = "this file contains no scenario; only figures of a Lightcone run do";
        return Err(parse_failure(name, &source, FileKind::Svg, message));
    }

    let json =
        strip_comments(&source).map_err(|e| parse_failure(name, &source, FileKind::Scenario, e))?;
    let scenario = lightcone_labs::parse(&json)
        .map_err(|e| parse_failure(name, &source, FileKind::Scenario, e))?;
    // The other fields would give a run that lacks the user's last lines.
    if let Some(text) = scenario.faulty_script() {
        return lightcone_script::compile(BUILT_IN, text, Some(&scenario))
            .map(|compiled| compiled.scenario)
            .map_err(|e| Failure::Input(format!("{name}: its script has an error at {e}")));
    }
    warn_about(name, scenario.warnings());
    Ok(scenario)
}

fn compile_script(name: &str, source: &str) -> Result<Scenario, Failure> {
    let program = named_program(name, source)?;
    let mut compiled = match lightcone_script::compile(BUILT_IN, source, program.as_ref()) {
        Ok(compiled) => compiled,
        Err(error) => match lightcone_script::correct(BUILT_IN, source, program.as_ref(), &error) {
            Some(correction) => bail!(
                "{name}: {error}; the nearest line that works is: {}",
                correction.line
            ),
            None if error.examples.is_empty() => bail!("{name}: {error}"),
            None => {
                let examples = format!("These lines run:\n{}\n", error.examples.join("\n"));
                return Err(Failure::WithChoices(format!("{name}: {error}"), examples));
            }
        },
    };
    for unmatched in unmatched_labels(&compiled.scenario) {
        lightcone_script::add_note(&mut compiled, unmatched.note, unmatched.line);
    }

    warn_about(
        name,
        compiled.notes.iter().chain(&compiled.scenario.warnings()),
    );
    for wait in compiled.waits().take(WAIT_NOTES_MAX) {
        warn(format!(
            "{name}: {wait}; to start it earlier, use & or a line such as wait 20"
        ));
    }
    Ok(compiled.scenario)
}

/// A script with a mistake looks like a log without clocks, so such a log needs a telling name or a
/// timestamp.
fn is_other_kind(name: &str, text: &str) -> bool {
    let is_log = [".log", ".csv"]
        .iter()
        .any(|extension| name.ends_with(extension))
        || text.starts_with(|c: char| c.is_ascii_digit());
    is_log
        || FileKind::detect(text).is_some()
        || ShivizFile::parse(text).is_some()
        || LogFormat::detect(text).is_some_and(|format| !matches!(format, LogFormat::WithoutClocks))
}

/// The built-in scenario `LAB/ID`, or `None` if `name` refers to a file. An existing file takes
/// precedence.
pub(crate) fn find_builtin(name: &str) -> Result<Option<&'static BuiltinScenario>, Failure> {
    if Path::new(name).metadata().is_ok_and(|file| !file.is_dir()) {
        return Ok(None);
    }
    if let Some(example) = find(name)
        && name.contains('/')
    {
        return Ok(example.spec().scenarios.first());
    }

    // A gallery program's name has a slash of its own, as in `program/paxos/textbook`.
    let in_known_lab = name.rsplit_once('/').filter(|(lab, _)| find(lab).is_some());
    let (lab, id) = in_known_lab.or(name.split_once('/')).unwrap_or((name, ""));
    let Some(spec) = find(lab).map(|lab| lab.spec()) else {
        let hint = did_you_mean(lab, lightcone_labs::all().map(|lab| lab.spec().id));
        let is_misspelt_lab = !hint.is_empty() && !name.contains('.');
        if is_misspelt_lab {
            bail!("{name}: no such file or lab{hint}");
        }
        return Ok(None);
    };
    if let Some(builtin) = spec.scenario(id) {
        return Ok(Some(builtin));
    }

    let problem = if id.is_empty() {
        format!("{lab} is a lab; select one of its scenarios")
    } else {
        let hint = did_you_mean(id, spec.scenarios.iter().map(|builtin| builtin.id));
        format!("{name}: the {lab} lab has no such scenario{hint}")
    };
    let choices = format_scenario_list(lab, spec);
    Err(Failure::WithChoices(problem, choices))
}

fn format_scenario_list(lab: &str, spec: &LabSpec) -> String {
    let width = spec
        .scenarios
        .iter()
        .map(|builtin| builtin.id.len())
        .max()
        .unwrap_or(0);
    let mut list = String::new();
    for builtin in spec.scenarios {
        let scenario = parse_builtin(builtin);
        list += &format!("  {lab}/{:width$}  {}\n", builtin.id, scenario.name());
    }
    list
}

/// The name of a file without its folders, for titles.
pub(crate) fn file_name(path: &str) -> String {
    Path::new(path)
        .file_name()
        .map_or(path.into(), |name| name.to_string_lossy().into_owned())
}
