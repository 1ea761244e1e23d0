//! Runs a program with the processes of the setting `processes`.

use crate::description::Process;
use crate::interpreter::ProgramSource;
use crate::protocol::setup::ProgramLab;
use crate::spec::PROCESSES_SETTING;
use lightcone_protocol::InvalidValue;
use lightcone_python_rpc::Role;
use std::sync::{Mutex, PoisonError};

/// The same lab, with its module loaded again for another value of `PROCESSES`. The module may
/// compute something from that value at its top level, such as a majority.
pub(crate) fn resized(lab: &ProgramLab, json: &str) -> Result<ProgramLab, InvalidValue> {
    // Every run of a search asks again.
    static LOADED: Mutex<Vec<(String, ProgramLab)>> = Mutex::new(Vec::new());
    let loaded = || LOADED.lock().unwrap_or_else(PoisonError::into_inner);
    let is_wanted = |(value, resized): &&(String, ProgramLab)| {
        std::ptr::eq(resized.spec, lab.spec) && value == json
    };
    if let Some((_, resized)) = loaded().iter().rfind(is_wanted) {
        return Ok(*resized);
    }
    let source = ProgramSource::new(
        &lab.source.text,
        Role::Resized {
            processes: json.into(),
        },
    );
    let invalid = |problem: &str| {
        InvalidValue::new(
            PROCESSES_SETTING.name,
            problem.trim_start_matches("ValueError: "),
        )
    };
    let described = crate::load::run_module(&source).map_err(|failure| invalid(&failure.error))?;
    let processes: Vec<Process> =
        serde_json::from_str(&described).map_err(|error| invalid(&error.to_string()))?;
    let resized = ProgramLab {
        source: Box::leak(Box::new(source)),
        processes: processes.leak(),
        ..*lab
    };
    loaded().push((json.into(), resized));
    Ok(resized)
}
