//! Requests for programs whose operations are only guessed, so that no name and no argument can be
//! called wrong.

use crate::ParseContext;
use lightcone_spec::{Operation, Param, ParamType};
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

impl ParseContext<'_> {
    fn takes_any_request(&self) -> bool {
        self.spec
            .program
            .is_some_and(|program| program.takes_any_request())
    }

    /// The operation of that name. In such a program, it has the listed arguments and then any
    /// others of `keys`, and every process accepts it.
    pub(crate) fn operation_with(&self, name: &str, keys: &[String]) -> Option<&'static Operation> {
        let listed = self.spec.operation(name);
        if !self.takes_any_request() {
            return listed;
        }
        let params = listed.iter().flat_map(|operation| operation.args);
        let mut args: Vec<String> = params.map(|param| param.name.into()).collect();
        for key in keys {
            if !args.contains(key) {
                args.push(key.clone());
            }
        }
        Some(intern(name, args))
    }

    /// For one request: the listed operation if it fits, or else one with the given arguments only.
    pub(crate) fn narrow(
        &self,
        complete: &'static Operation,
        node: Option<NodeId>,
        is_given: impl Fn(&str) -> bool,
    ) -> &'static Operation {
        if !self.takes_any_request() {
            return complete;
        }
        let has_value = |param: &Param| param.default.is_some() || is_given(param.name);
        if let Some(listed) = self.spec.operation(complete.name)
            && listed.args.len() == complete.args.len()
            && listed.args.iter().all(has_value)
            && node.is_none_or(|node| listed.is_taken_by(self.roles[usize::from(node)]))
        {
            return listed;
        }
        let given = complete.args.iter().filter(|param| is_given(param.name));
        intern(
            complete.name,
            given.map(|param| param.name.into()).collect(),
        )
    }
}

/// Actions refer to `&'static` operations, so each distinct one is leaked once.
fn intern(name: &str, args: Vec<String>) -> &'static Operation {
    static OPERATIONS: Mutex<BTreeMap<(String, Vec<String>), &'static Operation>> =
        Mutex::new(BTreeMap::new());
    let mut operations = OPERATIONS.lock().unwrap_or_else(PoisonError::into_inner);
    operations
        .entry((name.into(), args))
        .or_insert_with_key(|(name, args)| {
            let param =
                |name: &String| Param::required(name.clone().leak(), ParamType::Json, "A field.");
            let args = Vec::from_iter(args.iter().map(param)).leak();
            Box::leak(Box::new(Operation {
                name: name.clone().leak(),
                at: &[],
                args,
                says: "Sends a local message.",
            }))
        })
}
