//! Reads the scenarios that earlier releases have stored.

use crate::ONE_PER_CLASS;
use lightcone_base::json::JsonValue;
use lightcone_protocol::Lab;

/// The lab with the processes that an earlier release guessed, if the `setup` leaves them to a
/// guess.
pub(crate) fn with_earlier_guess(doc: &JsonValue<'_>, lab: &dyn Lab) -> Option<&'static dyn Lab> {
    let program = lab
        .spec()
        .program
        .filter(|program| program.processes.is_some() && program.tests.is_none())?;
    if doc.object().ok()?.take("processes").is_some() {
        return None;
    }
    (lab.language()?.load)(program.source, Some(ONE_PER_CLASS)).ok()
}
