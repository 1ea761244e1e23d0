//! Reads input: files, standard input and built-in scenarios.

use crate::terminal::{Failure, did_you_mean, unusable};
use lightcone_core::labs::{self, LABS, find};
use lightcone_core::scenario::Scenario;
use lightcone_core::tables::{Builtin, LabSpec};
use lightcone_core::views::diagram::svg::scenario_in;
use std::io::Read;
use std::path::Path;

/// The help for every argument that [`scenario`] reads.
pub(crate) const SCENARIO_HELP: &str =
    "A scenario file, an exported SVG figure, a built-in scenario as LAB/ID, or - for standard input";

/// Opens a file, or standard input for `-`, and returns it with its name for messages. All input is opened here.
pub(crate) fn open(path: &Path) -> Result<(String, Box<dyn Read>), Failure> {
    if path.as_os_str() == "-" {
        return Ok(("standard input".into(), Box::new(std::io::stdin().lock())));
    }
    let name = path.display().to_string();
    let file = std::fs::File::open(path).map_err(|e| unusable(format!("{name}: {e}")))?;
    Ok((name, Box::new(file)))
}

/// Reads a whole file, or standard input for `-`.
pub(crate) fn text(path: impl AsRef<Path>) -> Result<String, Failure> {
    let (name, mut reader) = open(path.as_ref())?;
    let mut bytes = Vec::new();
    reader.read_to_end(&mut bytes).map_err(|e| unusable(format!("{name}: {e}")))?;
    String::from_utf8(bytes).map_err(|e| unusable(format!("{name}: this is not UTF-8: {e}")))
}

/// Reads a scenario in any of the forms that [`SCENARIO_HELP`] lists.
pub(crate) fn scenario(name: &str) -> Result<Scenario, Failure> {
    let mut source = match builtin(name)? {
        Some(builtin) => builtin.json().to_string(),
        None => text(name)?,
    };
    if source.trim_start_matches('\u{feff}').trim_start().starts_with('<') {
        source = scenario_in(&source).ok_or_else(|| {
            unusable(format!("{name}: this file contains no scenario; only SVG diagrams of a Lightcone run do"))
        })?;
    }
    labs::parse(&source).map_err(|e| unusable(format!("{name}: {e}")))
}

/// The built-in scenario `LAB/ID`, or `None` if `name` refers to a file. An existing file takes precedence.
pub(crate) fn builtin(name: &str) -> Result<Option<&'static Builtin>, Failure> {
    if Path::new(name).metadata().is_ok_and(|file| !file.is_dir()) {
        return Ok(None);
    }
    let (lab, id) = name.split_once('/').unwrap_or((name, ""));
    let Some(spec) = find(lab).map(|lab| lab.spec()) else {
        let hint = did_you_mean(lab, LABS.iter().map(|lab| lab.spec().id));
        let is_misspelt_lab = !hint.is_empty() && !name.contains('.');
        return if is_misspelt_lab { Err(unusable(format!("{name}: no such file or lab{hint}"))) } else { Ok(None) };
    };
    spec.scenario(id).map(Some).ok_or_else(|| {
        let problem = if id.is_empty() {
            format!("{lab} is a lab; choose one of its scenarios")
        } else {
            let hint = did_you_mean(id, spec.scenarios.iter().map(|builtin| builtin.id));
            format!("{name}: the lab {lab} has no such scenario{hint}")
        };
        Failure::Incomplete(problem, scenario_list(spec))
    })
}

fn scenario_list(spec: &LabSpec) -> String {
    let width = spec.scenarios.iter().map(|builtin| builtin.id.len()).max().unwrap_or(0);
    let row = |builtin: &Builtin| {
        let scenario = labs::parse(&builtin.json()).expect("built-in scenarios are valid");
        format!("  {}/{:width$}  {}\n", spec.id, builtin.id, scenario.name())
    };
    spec.scenarios.iter().map(row).collect()
}

/// The name of a file without its folders, for titles.
pub(crate) fn file_name(path: &str) -> String {
    Path::new(path).file_name().map_or(path.into(), |name| name.to_string_lossy().into_owned())
}
