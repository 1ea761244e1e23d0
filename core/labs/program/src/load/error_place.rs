//! Finds what an error in a scenario's JSON is about. An [`InputError`] has only a path and
//! a sentence, so this looks at the value that the path leads to.

use super::resize::resized;
use crate::protocol::setup::ProgramLab;
use crate::spec::PROCESSES_SETTING;
use crate::spec::clocks::CLOCKS_SETTING;
use lightcone_base::json::InputError;
use serde_json::Value;

/// The keys of an action whose values are processes, or lists of them.
const PROCESS_KEYS: [&str; 5] = ["node", "nodes", "from", "to", "groups"];
/// The keys whose values name another part of the program.
const NAME_KEYS: [&str; 3] = ["op", "timer", "broken"];

/// What is wrong at an error's path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ErrorPlace {
    UnknownProcess,
    /// The process exists, but cannot do what the action asks.
    KnownProcess,
    /// The name of an operation, a timer or a switch.
    OtherName,
    Value,
}

impl ErrorPlace {
    pub(super) fn of(error: &InputError, json: &str, lab: &ProgramLab) -> ErrorPlace {
        let scenario: Value = serde_json::from_str(json).unwrap_or_default();
        let pointer = error.path.trim_start_matches('$').replace(['.', '['], "/");
        let value = scenario.pointer(&pointer.replace(']', ""));
        let settings = &scenario["setup"]["settings"];
        let size = settings.get(PROCESSES_SETTING.name);
        let processes = size
            .filter(|_| !lab.description.has_setting(PROCESSES_SETTING.name))
            .and_then(|size| resized(lab, &size.to_string()).ok())
            .map_or(lab.processes, |lab| lab.processes);
        let is_known = |name: &String| processes.iter().any(|process| process.name == *name);

        // A program may give its own parameters and settings any name.
        let keys = Vec::from_iter(pointer.split('/').filter(|key| !key.ends_with(']')));
        let (["", "acts", "act", _, key] | ["", "setup", key]) = keys[..] else {
            return ErrorPlace::Value;
        };
        match value {
            Some(Value::String(name)) if PROCESS_KEYS.contains(&key) && is_known(name) => {
                ErrorPlace::KnownProcess
            }
            Some(Value::String(_)) if PROCESS_KEYS.contains(&key) => ErrorPlace::UnknownProcess,
            Some(Value::String(_)) if NAME_KEYS.contains(&key) => ErrorPlace::OtherName,
            // The path of a setting that does not fit the others leaves out "settings".
            None if key == CLOCKS_SETTING.name
                && let Some(clocks) = settings[key].as_object()
                && !clocks.keys().all(is_known) =>
            {
                ErrorPlace::UnknownProcess
            }
            _ => ErrorPlace::Value,
        }
    }
}
