//! Reads the offsets and drifts of the processes' physical clocks.

use crate::description::Process;
use lightcone_base::json::quote;
use lightcone_python_rpc::Clock;
use lightcone_spec::{Param, ParamType};
use serde::Deserialize;
use std::collections::BTreeMap;

/// Its default is the program's `CLOCKS`.
pub(crate) const CLOCKS_SETTING: Param = Param::new(
    "clocks",
    ParamType::Json,
    "{}",
    r#"The clocks that are not exact, such as {"P2": {"offset_ms": 40, "drift": 0.01}}."#,
);

/// Enough for milliseconds since 1970.
const OFFSET_MS_MAX: f64 = 1e13;
const DRIFTS: std::ops::RangeInclusive<f64> = -0.9..=9.0;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct ClockError {
    offset_ms: f64,
    drift: f64,
}

/// One clock for each process, or none if all are exact. The JSON may name only processes that are
/// `known`.
pub(crate) fn parse_clocks(
    json: &str,
    processes: &[Process],
    known: &[Process],
) -> Result<Vec<Clock>, String> {
    let errors: BTreeMap<String, ClockError> = serde_json::from_str(json).map_err(
        |_| r#"expected numbers for each process, as in {"P2": {"offset_ms": 40, "drift": 0.01}}"#,
    )?;
    for (name, ClockError { offset_ms, drift }) in &errors {
        if known.iter().all(|process| process.name != *name) {
            let names = Vec::from_iter(known.iter().map(|process| process.name.as_str()));
            return Err(format!(
                "there is no process {} (available: {})",
                quote(name),
                names.join(", ")
            ));
        } else if !DRIFTS.contains(drift) {
            return Err(format!(
                "the drift of {name} must be from {} to {}",
                DRIFTS.start(),
                DRIFTS.end()
            ));
        } else if offset_ms.abs() > OFFSET_MS_MAX {
            return Err(format!(
                "the offset of {name} must be at most {OFFSET_MS_MAX:e} ms"
            ));
        }
    }
    let to_clock = |ClockError { offset_ms, drift }: &ClockError| Clock {
        offset_us: (offset_ms * 1e3).round() as i64,
        drift_ppb: (drift * 1e9).round() as i64,
    };
    let clocks = processes
        .iter()
        .map(|process| errors.get(&process.name).map(to_clock).unwrap_or_default());
    Ok(if errors.is_empty() {
        Vec::new()
    } else {
        clocks.collect()
    })
}
