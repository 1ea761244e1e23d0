//! Writes an action as a console line, so that users can edit it without JSON.

use crate::ParseContext;
use crate::words::join;
use lightcone_base::json::{JsonObject, JsonValue, millis_text, probability_text, quote};
use lightcone_spec::{Delay, Fields, LinkChange, Operation};
use lightcone_trace::{Action, MessageChange, MessageSelector, NodeId};

/// A line that [`super::parse`] reads back as `action`. An action that no command expresses is
/// written as JSON.
pub fn write(action: &Action, cx: &ParseContext<'_>) -> String {
    format_command(action, cx.names)
        .filter(|line| super::parse(line, cx).as_ref() == Ok(action))
        .unwrap_or_else(|| action.json(cx.names))
}

fn format_command(action: &Action, names: &[String]) -> Option<String> {
    let name = |node: &NodeId| format_text(&names[usize::from(*node)]);
    let kind = action.kind();
    Some(match action {
        Action::Crash(node)
        | Action::Restart(node)
        | Action::Pause(node)
        | Action::Resume(node) => format!("{kind} {}", name(node)),
        Action::Heal | Action::Settle => kind.into(),
        Action::Partition(_) => action.label(names),
        Action::Link { from, to, change } => {
            format!("link {} {}{}", name(from), name(to), format_change(change))
        }
        Action::Network(change) => format!("network{}", format_change(change)),
        Action::Message { which, surgery } => {
            let message = match which {
                MessageSelector::Id(id) => id.to_string(),
                MessageSelector::OnLink { from, to, n } => {
                    format!("{}->{}#{n}", name(from), name(to))
                }
                MessageSelector::Copy(..) => return None,
            };
            match surgery {
                MessageChange::Drop => format!("drop {message}"),
                MessageChange::Duplicate => format!("duplicate {message}"),
                MessageChange::DeliverIn(us) => {
                    format!("deliver {message} in {}", millis_text(*us))
                }
            }
        }
        Action::Timeout { node, timer } => format!("timeout {} {}", name(node), format_text(timer)),
        Action::Timer {
            node,
            timer,
            due_in_us,
        } => format!(
            "timer {} {} in {}",
            name(node),
            format_text(timer),
            millis_text(*due_in_us)
        ),
        Action::Request(request) => format!(
            "{} {}{}",
            name(&request.node),
            format_text(request.operation.name),
            format_args(request.operation, &request.args, names)?
        ),
        Action::Workload(load) => {
            let arrivals = if load.args.has_poisson_arrivals() {
                " arrivals=poisson"
            } else {
                ""
            };
            format!(
                "workload {} count={} every={}{arrivals} nodes={}{}",
                format_text(load.operation.name),
                load.count,
                millis_text(load.every_us),
                join(load.nodes.iter().map(name), ","),
                format_args(load.operation, &load.args, names)?
            )
        }
    })
}

fn format_change(change: &LinkChange) -> String {
    let options = [
        ("delay", change.delay.map(format_delay)),
        ("loss", change.loss_ppm.map(probability_text)),
        ("duplicate", change.duplicate_ppm.map(probability_text)),
        ("fifo", change.fifo.map(|on| on.to_string())),
        ("blocked", change.blocked.map(|on| on.to_string())),
    ];
    options
        .into_iter()
        .filter_map(|(name, value)| Some(format!(" {name}={}", value?)))
        .collect()
}

pub fn format_delay(delay: Delay) -> String {
    match delay {
        Delay::Uniform { min_us, max_us } => {
            format!("{}..{}", millis_text(min_us), millis_text(max_us))
        }
        other => other.json(),
    }
}

fn format_args(operation: &Operation, args: &Fields, names: &[String]) -> Option<String> {
    let mut object = JsonObject::new();
    args.write(operation.args, names, &mut object);
    let json = object.end();
    let mut values = JsonValue::parse(&json).ok()?.object().ok()?;
    let mut text = String::new();
    for name in values.keys() {
        let value = values.take(&name)?;
        let word = match value.string() {
            Ok(word) if is_bare(&word) => word,
            _ => value.payload().ok()?.json().into(),
        };
        text += &format!(" {name}={word}");
    }
    Some(text)
}

fn format_text(text: &str) -> String {
    if is_bare(text) {
        text.into()
    } else {
        quote(text)
    }
}

/// Whether a text means the same without quotes.
fn is_bare(text: &str) -> bool {
    !text.is_empty()
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "_-/".contains(c))
        && JsonValue::parse(text).is_err()
}
