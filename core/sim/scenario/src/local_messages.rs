//! Requests for programs whose operations are only guessed, so that no name and no argument can be
//! called wrong.

use lightcone_spec::{LabSpec, Operation, Param, ParamType};
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// The operation of that name, with the listed arguments and then any others of `keys`. Every
/// process accepts it. `None` if the lab has a fixed list of operations.
pub(crate) fn with_added_arguments(
    spec: &LabSpec,
    name: &str,
    keys: &[String],
) -> Option<&'static Operation> {
    spec.program.filter(|program| program.takes_any_request())?;
    let listed = spec
        .operation(name)
        .map_or(&[][..], |operation| operation.args);
    let added = keys
        .iter()
        .filter(|key| listed.iter().all(|param| param.name != *key));
    let args = listed
        .iter()
        .map(|param| param.name)
        .chain(added.map(String::as_str));
    Some(intern(name, args.map(String::from).collect()))
}

/// An operation with exactly these arguments, if the lab takes any request and the listed operation
/// does not fit.
pub(crate) fn for_request(
    spec: &'static LabSpec,
    name: &str,
    keys: &[String],
    role: Option<&str>,
) -> Option<&'static Operation> {
    let complete = with_added_arguments(spec, name, keys)?;
    let is_given = |param: &&Param| keys.iter().any(|key| key == param.name);
    let fits = |listed: &Operation| {
        listed.args.len() == complete.args.len()
            && listed
                .args
                .iter()
                .all(|param| param.default.is_some() || is_given(&param))
            && role.is_none_or(|role| listed.is_taken_by(role))
    };
    let given = complete
        .args
        .iter()
        .filter(is_given)
        .map(|param| param.name.into());
    (!spec.operation(name).is_some_and(fits)).then(|| intern(name, given.collect()))
}

/// Actions refer to `&'static` operations, so each distinct one is leaked once.
fn intern(name: &str, args: Vec<String>) -> &'static Operation {
    static OPERATIONS: Mutex<BTreeMap<(String, Vec<String>), &'static Operation>> =
        Mutex::new(BTreeMap::new());
    let mut operations = OPERATIONS.lock().unwrap_or_else(PoisonError::into_inner);
    operations
        .entry((name.into(), args))
        .or_insert_with_key(|(name, args)| {
            let param = |name: &String| Param {
                name: name.clone().leak(),
                takes: ParamType::Json,
                default: None,
                says: "A field.",
            };
            let args = Vec::from_iter(args.iter().map(param)).leak();
            Box::leak(Box::new(Operation {
                name: name.clone().leak(),
                at: &[],
                args,
                says: "Sends a local message.",
            }))
        })
}
