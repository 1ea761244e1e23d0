//! Generates arguments for workloads and for suggestions in forms.

use crate::{Param, ParamType, Value};
use lightcone_base::ids::NodeId;
use lightcone_base::json::Payload;
use lightcone_base::random::in_range;

/// Roles of all processes, and the one that gets the request.
#[derive(Clone, Copy, Debug)]
pub struct RequestTarget<'a> {
    pub roles: &'a [&'static str],
    pub node: NodeId,
}

/// Generates a plausible argument from 64 uniform `bits` for request `number`, counted from 0. Used
/// if the lab provides none. Returns `None` if the default will do or no value fits.
pub fn random_argument(
    param: &Param,
    target: RequestTarget<'_>,
    number: u64,
    bits: u64,
) -> Option<Value> {
    let others = |roles: &[&str]| -> Vec<NodeId> {
        let is_candidate = |n: &NodeId| {
            *n != target.node
                && (roles.is_empty() || roles.contains(&target.roles[usize::from(*n)]))
        };
        (0..target.roles.len() as NodeId)
            .filter(is_candidate)
            .collect()
    };
    Some(match param.takes {
        ParamType::Node(roles) => {
            let others = others(roles);
            let last = (others.len() as u64).checked_sub(1)?;
            Value::Node(others[in_range(bits, 0, last) as usize])
        }
        ParamType::NodeOr { roles, words } => {
            let others = others(roles);
            let choice = in_range(bits, 0, (others.len() + words.len()) as u64 - 1) as usize;
            others.get(choice).map_or_else(
                || Value::Text(words[choice - others.len()].into()),
                |n| Value::Node(*n),
            )
        }
        // Optional payloads stay null.
        ParamType::Json if param.default == Some("null") => return None,
        ParamType::Json => Value::Json(Payload::from_text(&format!("w{}", number + 1))),
        ParamType::Choice(words) => {
            Value::Text(words[in_range(bits, 0, words.len() as u64 - 1) as usize].into())
        }
        ParamType::Int { min, max } if param.default.is_none() => {
            Value::Int(in_range(bits, min, max))
        }
        _ => return None,
    })
}

/// A value as a person would type it into a form.
pub fn to_form_text(param: &Param, value: &Value, names: &[String]) -> String {
    match value {
        Value::Int(_) | Value::Range(..) | Value::Bool(_) => value.json(names, Some(param)),
        Value::Text(text) => text.clone(),
        Value::Node(node) => names[usize::from(*node)].clone(),
        Value::Json(payload) => payload.display_text(),
    }
}
