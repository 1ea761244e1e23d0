//! Reads and writes a scenario's `setup`.
//!
//! In a programmable lab it holds the program, and the program's own fields are one level down, in
//! `settings`.

use crate::actions::read_name_among;
use lightcone_base::json::{InputError, JsonObject, JsonValue, ObjectReader, quote};
use lightcone_protocol::{Lab, Language};
use lightcone_spec::{Fields, HoldPeriod, LabSpec, Setup};

/// The key of a program's source text.
pub const PROGRAM_KEY: &str = "program";
/// The key of its tests' source text.
pub const TESTS_KEY: &str = "tests";
/// The JSON of a `setup.processes` that asks for the earlier guess of a program's processes.
pub const ONE_PER_CLASS: &str = "\"one-per-class\"";

/// Reads a `setup`. Also returns the lab whose tables describe it.
pub(crate) fn read(
    doc: &JsonValue<'_>,
    mut lab: &'static dyn Lab,
) -> Result<(&'static dyn Lab, Setup), InputError> {
    let mut object = doc.object()?;
    let mut fields = Fields::default();
    if let Some(language) = lab.language() {
        lab = read_program(&mut object, language)?;
        if let Some(settings) = object.take("settings") {
            let mut settings = settings.object()?;
            fields = Fields::take(&mut settings, lab.spec().setup, &[], &[])?;
            settings.finish()?;
        }
    } else {
        fields = Fields::take(&mut object, lab.spec().setup, &[], &[])?;
    }
    let mut broken = Vec::new();
    if let Some(switches) = object.take("broken") {
        for item in switches.list()? {
            let known = lab.spec().switches.iter().map(|switch| switch.name);
            let switch = read_name_among(&item, "switch", known)?;
            if broken.contains(&switch) {
                return item.error("this switch is listed twice");
            }
            broken.push(switch);
        }
    }
    let mut setup = Setup { fields, broken };
    if let Some(periods) = object.take("hold") {
        *setup.hold_periods_mut() = HoldPeriod::read_all(&periods)?;
    }
    object.finish()?;
    lab.machine(&setup)
        .map_err(|invalid| invalid.into_input_error(doc.path()))?;
    Ok((lab, setup))
}

fn read_program(
    object: &mut ObjectReader<'_>,
    language: &Language,
) -> Result<&'static dyn Lab, InputError> {
    let source = object
        .take(PROGRAM_KEY)
        .map(|doc| doc.string())
        .transpose()?;
    let processes = object
        .take("processes")
        .map(|doc| doc.payload())
        .transpose()?;
    let tests = object.take(TESTS_KEY).map(|doc| doc.string()).transpose()?;
    let source = source.as_deref().unwrap_or(language.examples[0].source);
    (language.load_with_tests)(
        source,
        processes.as_ref().map(|p| p.json()),
        tests.as_deref(),
    )
    .map_err(|error| {
        InputError::new(
            format!("{}.{PROGRAM_KEY}", object.path()),
            error.to_string(),
        )
    })
}

/// Builds a `setup` from the explicit fields, and the switches and periods of holding in `rest`.
pub(crate) fn write(spec: &LabSpec, mut fields: JsonObject, rest: &Setup) -> JsonObject {
    let mut setup = JsonObject::new();
    if let Some(program) = spec.program {
        setup.text(PROGRAM_KEY, program.source);
        if let Some(processes) = program.processes {
            setup.raw("processes", processes);
        }
        if let Some(tests) = program.tests {
            setup.text(TESTS_KEY, tests);
        }
        if !fields.is_empty() {
            setup.raw("settings", &fields.end());
        }
    } else {
        setup = fields;
    }
    if !rest.hold_periods().is_empty() {
        setup.list("hold", rest.hold_periods().iter().map(HoldPeriod::json));
    }
    if !rest.broken.is_empty() {
        setup.list("broken", rest.broken.iter().map(|name| quote(name)));
    }
    setup
}
