//! The requests that a process accepts, and their default arguments. Used by forms and drawn
//! arrows.

mod subjects;

pub use subjects::Subjects;

use super::{Session, action_label};
use lightcone_base::format::identifier_to_words;
use lightcone_base::json::{JsonObject, JsonValue, Payload, quote};
use lightcone_base::sort::{set_of, sort_by_key};
use lightcone_engine::Run;
use lightcone_protocol::LaneRequest;
use lightcone_scenario::Scenario;
use lightcone_spec::{Meaning, Operation, Param, ParamType, Value};
use lightcone_trace::frame::Status;
use lightcone_trace::{
    Action, ActionTime, MessageChange, MessageSelector, NodeId, PlannedAction, RequestAction,
};
use std::collections::BTreeMap;
use subjects::{subject_param, used_subjects};

/// An arrow that the user has drawn from one lane to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrawnArrow {
    pub from: NodeId,
    pub to: NodeId,
    /// When its message arrives; `None` leaves that to the network.
    pub arrives_us: Option<u64>,
}

/// Records simulated to find out what a request sends immediately.
const DRY_RUN_RECORDS_MAX: u32 = 1000;

/// Requests of one process in the picker. The full form has all of them.
const COMMON_REQUESTS_MAX: usize = 4;
/// Arguments that a request's label names.
const LABEL_ARGUMENTS_MAX: usize = 2;

/// A request that a menu can offer.
#[derive(Clone, Debug, PartialEq)]
pub struct RequestOption {
    /// The label, including arguments.
    pub label: String,
    pub action: Action,
    /// Whether an argument names the target process.
    names_target: bool,
}

/// An argument's default, as the user would type it.
pub fn default_text(param: &Param) -> String {
    let default = param.default.filter(|d| *d != "null").unwrap_or("");
    match param.takes {
        ParamType::Json
        | ParamType::Text { .. }
        | ParamType::Choice(_)
        | ParamType::NodeOr { .. } => Payload::from_json(default)
            .map(|param| param.display_text())
            .unwrap_or_default(),
        _ => default.to_string(),
    }
}

/// Converts input to JSON, quoting it unless it is JSON already.
fn input_to_json(text: &str) -> String {
    let looks_like_json =
        text.starts_with(['{', '[', '"', '-']) || text.starts_with(|c: char| c.is_ascii_digit());
    if text == "null" || (looks_like_json && Payload::from_json(text).is_ok()) {
        text.to_string()
    } else {
        quote(text)
    }
}

/// The arguments as JSON, omitting empty optional ones.
pub fn args_json(operation: &Operation, value: impl Fn(&'static Param) -> String) -> String {
    let mut args = JsonObject::new();
    for param in operation.args {
        let value = value(param);
        let can_omit = param.default == Some("null")
            || !matches!(param.takes, ParamType::Json | ParamType::Text { .. });
        if value.is_empty() && can_omit {
            continue;
        }
        match param.takes {
            ParamType::Bool => args.raw(param.name, &value),
            ParamType::Node(_)
            | ParamType::NodeOr { .. }
            | ParamType::Choice(_)
            | ParamType::Text { .. } => args.text(param.name, &value),
            _ => args.raw(param.name, &input_to_json(&value)),
        };
    }
    args.end()
}

/// An argument's value: the user's input, else the default, else the first valid value. Process
/// `node_index` gets the request.
pub fn argument_value(
    param: &Param,
    input: Option<&String>,
    node_index: usize,
    names: &[String],
    suggestions: &[String],
) -> String {
    match (param.takes, input) {
        (ParamType::Node(_), input) => input
            .filter(|name| names.contains(name) && **name != names[node_index])
            .cloned()
            .unwrap_or_else(|| next_process_name(node_index, names)),
        (_, Some(input)) => input.clone(),
        (ParamType::NodeOr { words, .. } | ParamType::Choice(words), None)
            if param.default.is_none() =>
        {
            words[0].into()
        }
        (_, None) if param.default.is_none() => suggestions.first().cloned().unwrap_or_default(),
        (_, None) => default_text(param),
    }
}

/// The name of the process after `node_index`, wrapping around.
fn next_process_name(node_index: usize, names: &[String]) -> String {
    names
        .get((node_index + 1) % names.len().max(1))
        .cloned()
        .unwrap_or_default()
}

/// Suggestions for an argument without a default.
pub fn argument_suggestions(
    scenario: &Scenario,
    operation: &'static Operation,
    param: &Param,
) -> Vec<String> {
    if param.default.is_none() {
        scenario.suggestions(operation, param)
    } else {
        Vec::new()
    }
}

/// The request in scenario format.
pub fn request_json(node: &str, operation: &Operation, args: &str) -> String {
    let mut request = JsonObject::new();
    request
        .text("node", node)
        .text("op", operation.name)
        .raw("args", args);
    format!("{{\"request\":{}}}", request.end())
}

/// Whether an argument can name a process with this role.
fn can_name_role(param: &Param, role: &str) -> bool {
    match param.takes {
        ParamType::Node(roles) | ParamType::NodeOr { roles, .. } => {
            roles.is_empty() || roles.contains(&role)
        }
        _ => false,
    }
}

/// The scenario's requests, starting with the one that was added last.
fn latest_first(scenario: &Scenario) -> impl Iterator<Item = &RequestAction> {
    scenario
        .acts
        .iter()
        .rev()
        .filter_map(|planned| match &planned.act {
            Action::Request(request) => Some(request),
            _ => None,
        })
}

/// `None` if the request has an argument without a usable default.
pub(crate) fn from_lane(s: &Session, node: NodeId, request: &LaneRequest) -> Option<Action> {
    let operation = s.lab().spec().operation(request.operation)?;
    Some(offered_request(s, node, operation, request.subject.as_deref())?.action)
}

/// A request with default arguments, which names its server if it might go to one that is down.
pub(crate) fn offered_request(
    s: &Session,
    node: NodeId,
    operation: &'static Operation,
    subject: Option<&str>,
) -> Option<RequestOption> {
    let request =
        |target| default_request(s.run().scenario(), node.into(), operation, target, subject);
    let mut option = request(None)?;
    if let Some((param, server)) = running_server(s, node, operation) {
        option.action = request(Some((param, server.into())))?.action;
        option.label += &format!(" at {}", s.document.process_name(server));
    }
    Some(option)
}

/// The argument for the server, and a server for this client. `None` if all or none are running.
fn running_server(
    s: &Session,
    client: NodeId,
    operation: &'static Operation,
) -> Option<(&'static Param, NodeId)> {
    let mut args = operation.args.iter();
    let param = args.find(|param| param.meaning == Some(Meaning::Server))?;
    let all = 0..s.run().names().len() as NodeId;
    let (running, down): (Vec<NodeId>, Vec<NodeId>) = all
        .filter(|&node| can_name_role(param, s.run().role(node)))
        .partition(|&node| s.document.process_status(node.into()) == Status::Up);
    if running.is_empty() || down.is_empty() {
        return None;
    }
    Some((param, running[usize::from(client) % running.len()]))
}

/// The requests that `node` accepts, with default arguments.
pub fn options_for_node(s: &Session, node: NodeId) -> Vec<RequestOption> {
    options_among(s, node, None, &|_| true)
}

fn options_among(
    s: &Session,
    node: NodeId,
    subject: Option<&str>,
    is_wanted: &dyn Fn(&Operation) -> bool,
) -> Vec<RequestOption> {
    let scenario = s.run().scenario();
    let role = s.run().role(node);
    let accepts =
        |operation: &&'static Operation| operation.is_taken_by(role) && is_wanted(operation);
    let to_option = |operation| offered_request(s, node, operation, subject);
    scenario
        .lab
        .spec()
        .operations
        .iter()
        .filter(accepts)
        .filter_map(to_option)
        .collect()
}

/// The index of the lab's situation that has an operation's name. It chooses the process and the
/// arguments itself.
pub fn situation_for(s: &Session, operation: &Operation) -> Option<usize> {
    let name = identifier_to_words(operation.name);
    s.run()
        .situations()
        .iter()
        .position(|situation| situation.name.eq_ignore_ascii_case(&name))
}

/// A setting under which processes send a request by themselves, such as an acknowledgement.
#[derive(Clone, Copy)]
pub struct AutomaticRequest {
    pub setting: &'static str,
    pub label: &'static str,
    pub is_on: bool,
    pub(crate) operation: &'static str,
}

impl AutomaticRequest {
    pub fn of(s: &Session) -> Option<AutomaticRequest> {
        let mut params = s.lab().spec().setup.iter();
        let (setting, label, operation) = params.find_map(|param| match param.meaning? {
            Meaning::Automates { operation, label } => Some((param.name, label, operation)),
            _ => None,
        })?;
        let fields = &s.run().scenario().setup.fields;
        Some(AutomaticRequest {
            setting,
            label,
            is_on: fields.value(s.lab().spec().setup, setting) == Value::Bool(true),
            operation,
        })
    }
}

/// The requests that the lab recommends for a process. A program recommends its first ones.
pub fn common_options(s: &Session, node: NodeId, subject: Option<&str>) -> Vec<RequestOption> {
    let common = Vec::from_iter(s.lab().script_profile().menu_operations());
    let automatic = AutomaticRequest::of(s).filter(|automatic| automatic.is_on);
    let is_common = |operation: &Operation| {
        (common.is_empty() || common.contains(&operation.name))
            && automatic.is_none_or(|automatic| automatic.operation != operation.name)
    };
    let mut options = options_among(s, node, subject, &is_common);
    options.truncate(COMMON_REQUESTS_MAX);
    options
}

/// The common requests of every process that has any. Those that take the lab's first operation
/// come first.
pub fn options_by_node(s: &Session, subject: Option<&str>) -> Vec<(NodeId, Vec<RequestOption>)> {
    let first = s.lab().spec().operations.first();
    let mut nodes: Vec<NodeId> = (0..s.run().names().len() as NodeId).collect();
    sort_by_key(&mut nodes, |node| {
        !first.is_some_and(|first| first.is_taken_by(s.run().role(*node)))
    });
    nodes
        .into_iter()
        .map(|node| (node, common_options(s, node, subject)))
        .filter(|(_, options)| !options.is_empty())
        .collect()
}

/// The first of "hello", "hello2", … or of 1, 2, … that no request has, so that the diagram tells
/// them apart. `None` if the argument is no payload. A program's argument may mean anything,
/// unless it is called `value`.
fn unused_payload(scenario: &Scenario, param: &Param, default: &str) -> Option<String> {
    let is_word = !default.is_empty() && default.chars().all(char::is_alphanumeric);
    let is_payload = scenario.lab.spec().program.is_none() || param.name == "value";
    if !is_word || !matches!(param.takes, ParamType::Json) || !is_payload {
        return None;
    }

    let used =
        set_of(latest_first(scenario).filter_map(|request| payload_text(request, param.name)));
    let stem = default.trim_end_matches(|c: char| c.is_ascii_digit());
    let numbered = (2..used.len() + 3).map(|number| format!("{stem}{number}"));
    std::iter::once(default.to_string())
        .chain(numbered)
        .find(|text| !used.contains(text))
}

/// Requests for one instant, whose payloads tell their messages apart.
pub fn with_distinct_payloads(scenario: &Scenario, mut requests: Vec<Action>) -> Vec<Action> {
    let mut scenario = scenario.clone();
    for action in &mut requests {
        if let Action::Request(request) = action {
            for param in request.operation.args {
                let text = payload_text(request, param.name).unwrap_or_default();
                let unused =
                    unused_payload(&scenario, param, &text).filter(|unused| *unused != text);
                if let Some(Ok(payload)) =
                    unused.map(|unused| Payload::from_json(&input_to_json(&unused)))
                {
                    request.args.set(param.name, Value::Json(payload));
                }
            }
        }
        let when = ActionTime::At(scenario.until_us);
        scenario.acts.push(PlannedAction {
            when,
            act: action.clone(),
        });
    }
    requests
}

/// A request's arguments as the user would type them, by their names.
pub fn argument_texts(request: &RequestAction, names: &[String]) -> BTreeMap<&'static str, String> {
    let mut object = JsonObject::new();
    request
        .args
        .write(request.operation.args, names, &mut object);
    let json = object.end();
    let text = |param: &Param| {
        let value = JsonValue::parse(&json)
            .ok()?
            .object()
            .ok()?
            .take(param.name)?
            .payload()
            .ok()?;
        // A text that looks like a number needs its quotes.
        let is_plain =
            param.takes != ParamType::Json || input_to_json(&value.display_text()) == value.json();
        Some(if is_plain {
            value.display_text()
        } else {
            value.json().into()
        })
    };
    let args = request.operation.args.iter();
    args.map(|param| {
        (
            param.name,
            text(param).unwrap_or_else(|| default_text(param)),
        )
    })
    .collect()
}

/// The text of a request's argument, or of its default. `None` if it has no such argument.
fn payload_text(request: &RequestAction, name: &str) -> Option<String> {
    let param = request
        .operation
        .args
        .iter()
        .find(|param| param.name == name)?;
    match request.args.explicit_value(name) {
        Some(Value::Json(payload)) => Some(payload.display_text()),
        _ => Some(default_text(param)),
    }
}

/// A request with default arguments. `target_arg` sets one argument to a target process. Without a
/// `subject`, the request uses the subject of the run's latest request.
fn default_request(
    scenario: &Scenario,
    node_index: usize,
    operation: &'static Operation,
    target_arg: Option<(&'static Param, usize)>,
    subject: Option<&str>,
) -> Option<RequestOption> {
    let names: Vec<String> = scenario
        .processes()
        .iter()
        .map(|process| process.name.clone())
        .collect();
    let subject = subject
        .map(String::from)
        .or_else(|| used_subjects(scenario).next());
    let subject_name = subject_param(scenario, operation).map(|param| param.name);

    let value = |param: &'static Param| {
        if subject_name == Some(param.name)
            && let Some(subject) = &subject
        {
            return subject.clone();
        }
        let input = match target_arg {
            Some((target, target_index)) if target.name == param.name => Some(&names[target_index]),
            _ => None,
        };
        let suggestions = argument_suggestions(scenario, operation, param);
        let text = argument_value(param, input, node_index, &names, &suggestions);
        unused_payload(scenario, param, &text).unwrap_or(text)
    };

    let json = request_json(&names[node_index], operation, &args_json(operation, value));
    let action = scenario.read_action(&json).ok()?;
    let target_param = target_arg.map(|(param, _)| param);
    Some(RequestOption {
        label: request_label(scenario, operation, target_param, &value),
        action,
        names_target: target_arg.is_some(),
    })
}

/// A request's label in a menu. It leaves out `target_param`, because the menu's title already
/// names the target.
fn request_label(
    scenario: &Scenario,
    operation: &'static Operation,
    target_param: Option<&Param>,
    value: &dyn Fn(&'static Param) -> String,
) -> String {
    let word = |param: &'static Param| argument_word(scenario, param, value(param));

    // The lab may have a template, in which `$name` stands for an argument.
    let hints = scenario.lab.script_profile().operation(operation.name);
    if target_param.is_none()
        && let Some(template) = hints.menu_label
    {
        let fill = |part: &str| match part.strip_prefix('$') {
            Some(name) => word(operation.args.iter().find(|param| param.name == name)?),
            None => Some(part.into()),
        };
        let words: Vec<String> = template.split(' ').filter_map(fill).collect();
        return words.join(" ");
    }

    // Otherwise the label is the operation and its first arguments, with the receiver last.
    let mut arguments: Vec<(&Param, String)> = operation
        .args
        .iter()
        .filter(|param| target_param.is_none_or(|target| target.name != param.name))
        .filter_map(|param| Some((param, word(param)?)))
        .take(LABEL_ARGUMENTS_MAX)
        .collect();
    sort_by_key(&mut arguments, |(param, _)| is_receiver(param));

    let mut words = vec![identifier_to_words(operation.name)];
    words.extend(arguments.into_iter().map(|(_, word)| word));
    words.join(" ")
}

fn is_receiver(param: &Param) -> bool {
    matches!(param.takes, ParamType::Node(_)) && param.name == "to"
}

/// How a label shows an argument. `None` if it is left out.
fn argument_word(scenario: &Scenario, param: &Param, value: String) -> Option<String> {
    if ["", "[]", "{}", "null"].contains(&value.as_str()) {
        return None;
    }
    let display_name = |id: String| scenario.user_names().remove(&id).unwrap_or(id);
    match param.takes {
        ParamType::Node(_) if is_receiver(param) => Some(format!("to {}", display_name(value))),
        ParamType::Node(_) => Some(display_name(value)),
        ParamType::Json | ParamType::Text { .. } => Some(value),
        // Options are in the full form.
        _ => None,
    }
}

/// Requests to `from` that may reach `to`: those that name it and, if their roles differ, those
/// that one role sends to the other.
pub fn options_between(s: &Session, from: NodeId, to: NodeId) -> Vec<RequestOption> {
    let mut options = Vec::new();
    if from == to {
        return options;
    }

    let scenario = s.run().scenario();
    let processes = scenario.processes();
    let node_index = usize::from(from);
    let target_index = usize::from(to);
    for operation in scenario.lab.spec().operations {
        let role = processes[node_index].role;
        if !operation.is_taken_by(role) {
            continue;
        }
        let target_arg = operation
            .args
            .iter()
            .find(|param| can_name_role(param, processes[target_index].role))
            .map(|param| (param, target_index));
        let is_between_roles = operation.at.len() == 1 && role != processes[target_index].role;
        if target_arg.is_some() || is_between_roles {
            options.extend(default_request(
                scenario, node_index, operation, target_arg, None,
            ));
        }
    }
    options
}

/// Requests to `from` that would reach `to` now. Unless an argument names the target, the process
/// picks it (a leader, the owner of a key), so each request is simulated.
pub fn options_reaching(s: &Session, from: NodeId, to: NodeId) -> Vec<RequestOption> {
    let mut options = options_between(s, from, to);
    options.retain(|option| {
        option.names_target
            || first_recipient(s, from, &option.action).is_none_or(|first| first == to)
    });
    options
}

/// The first process that a request is sent to. If the request must wait, the last one that `from`
/// sent to, if any.
pub(crate) fn first_recipient(s: &Session, from: NodeId, action: &Action) -> Option<NodeId> {
    let position = s.run().position();
    let simulated = dry_run(s, action);
    let trace = simulated.trace();
    let mut recipient = None;
    for message in (0..trace.message_count())
        .rev()
        .map(|id| trace.message(id))
        .filter(|m| m.from == from)
    {
        if message.send < position {
            return recipient.or(Some(message.to));
        }
        recipient = Some(message.to);
    }
    recipient
}

/// A copy of the run in which an action has had its immediate effects.
fn dry_run(s: &Session, action: &Action) -> Run {
    let mut simulated = s.run().fork();
    let now_us = s.player.playback.now_us();
    simulated.apply_action(action.clone(), now_us);
    simulated.seek_time(now_us, DRY_RUN_RECORDS_MAX);
    simulated
}

/// Makes a request. If it sends a message along the arrow at once, that message arrives where the
/// arrow ends.
pub(crate) fn send_along_arrow(s: &mut Session, request: Action, arrow: DrawnArrow) {
    let retime = arrow.arrives_us.and_then(|arrives_us| {
        let mut flights = dry_run(s, &request).frame().in_flight.into_iter();
        let flight = flights.find(|f| {
            !f.link && f.origin >= s.run().position() && (f.from, f.to) == (arrow.from, arrow.to)
        })?;
        let change = MessageChange::DeliverIn(arrives_us.saturating_sub(flight.sent_us).max(1));
        Some(Action::Message {
            which: MessageSelector::Id(flight.message?),
            surgery: change,
        })
    });
    let label = action_label(s.run(), &request);
    s.apply_actions([request].into_iter().chain(retime).collect(), &label);
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;

    fn option_labels(scenario: &str, from: &str, to: &str) -> Vec<String> {
        let (lab, id) = scenario.split_once('/').expect("a lab and a scenario");
        let builtin = labs::find(lab)
            .and_then(|lab| lab.spec().scenario(id))
            .expect("the lab and scenario are built in");
        let s = Session::new(
            BUILT_IN,
            labs::parse(&builtin.json()).expect("built-in scenarios parse"),
        );
        let node_id = |name: &str| {
            s.run()
                .names()
                .iter()
                .position(|n| n == name)
                .expect("a process") as NodeId
        };
        let checked_label = |option: RequestOption| {
            let mut s = Session::new(BUILT_IN, s.document.scenario());
            s.apply_action(option.action);
            assert_eq!(s.document.refusal(), None, "{}", option.label);
            option.label
        };
        options_reaching(&s, node_id(from), node_id(to))
            .into_iter()
            .map(checked_label)
            .collect()
    }

    #[test]
    #[ignore = "long: cargo xtask test runs it"]
    fn requests_offered_between_two_lanes_fit_the_lab_and_are_accepted() {
        assert_eq!(
            option_labels("vector-clocks/textbook", "P1", "P3"),
            ["send hello"]
        );
        assert_eq!(option_labels("vector-clocks/textbook", "P1", "P1"), [""; 0]);
        let labels = option_labels("raft-lock/first-election", "client_A", "S2");
        assert!(
            labels.iter().any(|w| w.starts_with("acquire")),
            "{labels:?}"
        );
        assert!(
            !labels.iter().any(|w| w.starts_with("transfer")),
            "{labels:?}"
        );
        // A client of ZooKeeper has one server at a time, and a producer never speaks to a
        // consumer.
        assert!(
            option_labels("zk-lock/counter", "c1", "zk1")
                .iter()
                .any(|w| w == "acquire the lock")
        );
        assert_eq!(option_labels("zk-lock/counter", "c1", "zk2"), [""; 0]);
        assert!(
            option_labels("queue/happy-path", "p1", "b2")
                .iter()
                .any(|w| w.starts_with("produce"))
        );
        assert_eq!(option_labels("queue/happy-path", "p1", "w1"), [""; 0]);
        for lab in labs::LABS {
            let s = Session::new(
                BUILT_IN,
                labs::parse(&lab.spec().scenarios[0].json()).expect("built-in scenarios parse"),
            );
            let n = s.run().names().len() as NodeId;
            let some =
                (0..n).any(|from| (0..n).any(|to| !options_between(&s, from, to).is_empty()));
            assert!(
                some,
                "{}: no line from lane to lane means anything",
                lab.spec().id
            );
        }
    }

    #[test]
    fn a_drawn_message_arrives_where_its_arrow_ends_and_is_one_step_to_undo() {
        for (lab, from, to) in [
            ("vector-clocks", 0, 2),
            ("total-order", 0, 1),
            ("causal-multicast", 1, 0),
            ("causal-kv", 3, 1),
        ] {
            let text = format!(r#"{{"format":"lightcone/1","lab":"{lab}","until_ms":200}}"#);
            let mut s = Session::new(BUILT_IN, labs::parse(&text).expect("a scenario"));
            s.viewer().seek_time(10_000.0);
            let request = options_reaching(&s, from, to).remove(0).action;
            send_along_arrow(
                &mut s,
                request,
                DrawnArrow {
                    from,
                    to,
                    arrives_us: Some(43_210),
                },
            );
            s.viewer().seek_time(200_000.0);
            let replay = lightcone_engine::run(s.document.scenario());
            assert_eq!(replay.hash(), s.run().hash(), "{lab}");
            let mut records = replay.trace().records.iter_from(0);
            assert!(
                records.any(|r| (r.kind, r.node, r.at_us)
                    == (lightcone_trace::RecordKind::Receive, to, 43_210)),
                "{lab}"
            );
            s.undo();
            assert_eq!(s.document.scenario().acts, []);
        }
    }
}
