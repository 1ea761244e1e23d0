//! The load test form. Each group of fields is a workload, and all start at the same time.

use crate::ui::controls::{event_value, is_checked, send};
use crate::ui::forms::{ArgumentInput, ArgumentValues, LoadTestProps, operation_row};
use lightcone_core::base::json::{JsonObject, Payload, list, millis_text, quote};
use lightcone_core::protocol::ProcessInfo;
use lightcone_core::spec::{LabSpec, Operation, Param, ParamType, WorkloadPreset};
use lightcone_model::command::Command;
use lightcone_model::load_test::LoadTestCommand;
use lightcone_model::requests::{args_json, argument_suggestions, default_text};
use lightcone_model::session::Session;
use yew::prelude::*;

const GROUPS_MAX: usize = 8;

#[derive(Clone, PartialEq)]
struct WorkloadDraft {
    /// `None` uses the operation selected above.
    operation: Option<&'static str>,
    /// Names of the excluded processes.
    excluded: Vec<String>,
    count: String,
    interval_ms: String,
    args: ArgumentValues,
}

#[derive(Clone, PartialEq)]
struct LoadTestDraft {
    lab: &'static LabSpec,
    /// Index of the preset that filled the form.
    preset: Option<usize>,
    workloads: Vec<WorkloadDraft>,
}

type Edit<T> = Box<dyn FnOnce(&mut T)>;

impl LoadTestDraft {
    fn new(spec: &'static LabSpec, processes: &[ProcessInfo]) -> LoadTestDraft {
        let default_workload = WorkloadDraft {
            operation: None,
            excluded: Vec::new(),
            count: "20".into(),
            interval_ms: "20".into(),
            args: ArgumentValues::new(),
        };
        let empty = LoadTestDraft {
            lab: spec,
            preset: None,
            workloads: vec![default_workload],
        };
        if spec.loads.named.is_empty() {
            empty
        } else {
            empty.with_preset(spec, 0, processes)
        }
    }

    fn with_preset(
        &self,
        spec: &'static LabSpec,
        index: usize,
        processes: &[ProcessInfo],
    ) -> LoadTestDraft {
        let group = |g: &lightcone_core::spec::WorkloadSpec| {
            let eligible = eligible_nodes(spec.operation(g.operation), processes);
            let excluded = eligible
                .enumerate()
                .filter(|(position, _)| !g.at.includes(*position))
                .map(|(_, name)| name.to_string());
            let shown = |json: &str| {
                Payload::from_json(json)
                    .map(|p| p.display_text())
                    .unwrap_or_default()
            };
            WorkloadDraft {
                operation: Some(g.operation),
                excluded: excluded.collect(),
                count: g.count.to_string(),
                interval_ms: millis_text(g.every_us),
                args: g
                    .args
                    .iter()
                    .map(|(name, json)| (*name, shown(json)))
                    .collect(),
            }
        };
        let groups = spec.loads.named[index].groups.iter().map(group).collect();
        LoadTestDraft {
            preset: Some(index),
            workloads: groups,
            ..self.clone()
        }
    }

    fn operation_for(
        &self,
        spec: &'static LabSpec,
        group: &WorkloadDraft,
        default: &'static Operation,
    ) -> &'static Operation {
        group
            .operation
            .and_then(|name| spec.operation(name))
            .unwrap_or(default)
    }
}

/// Names of the processes that accept an operation.
fn eligible_nodes<'a>(
    operation: Option<&'static Operation>,
    processes: &'a [ProcessInfo],
) -> impl Iterator<Item = &'a str> {
    processes
        .iter()
        .filter(move |p| operation.is_none_or(|operation| operation.is_taken_by(p.role)))
        .map(|p| p.name.as_str())
}

/// The user's input for an argument, or its default. An empty value means random.
fn argument_value(p: &'static Param, args: &ArgumentValues) -> String {
    args.get(p.name).cloned().unwrap_or_else(|| default_text(p))
}

fn workload_json(
    group: &WorkloadDraft,
    operation: &'static Operation,
    processes: &[ProcessInfo],
) -> String {
    let number = |text: &str| {
        if text.trim().is_empty() {
            "0".to_string()
        } else {
            text.trim().to_string()
        }
    };
    let nodes = eligible_nodes(Some(operation), processes)
        .filter(|name| !group.excluded.iter().any(|excluded| excluded == name))
        .map(quote);
    let mut o = JsonObject::new();
    o.text("op", operation.name)
        .raw("nodes", &list(nodes))
        .raw("count", &number(&group.count));
    o.raw("every_ms", &number(&group.interval_ms)).raw(
        "args",
        &args_json(operation, true, |p| argument_value(p, &group.args)),
    );
    format!("{{\"workload\":{}}}", o.end())
}

#[component]
pub(crate) fn LoadTestForm(props: &LoadTestProps) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    let processes = s.run().scenario().processes();
    let state = use_state(|| LoadTestDraft::new(spec, &processes));
    let draft = if std::ptr::eq(state.lab, spec) {
        (*state).clone()
    } else {
        LoadTestDraft::new(spec, &processes)
    };
    let set = Callback::from(move |next: LoadTestDraft| state.set(next));
    let on_edit = {
        let draft = draft.clone();
        set.reform(move |edit: Edit<LoadTestDraft>| {
            let mut next = draft.clone();
            edit(&mut next);
            next
        })
    };
    let change = |index: usize| {
        edit_callback(&on_edit, move |edit: Edit<WorkloadDraft>, draft| {
            edit(&mut draft.workloads[index])
        })
    };
    let add_workload = edit_callback(&on_edit, |_, draft| {
        draft.workloads.extend(draft.workloads.last().cloned())
    });
    let remove_workload = |index: usize| {
        edit_callback(&on_edit, move |_, draft| {
            drop(draft.workloads.remove(index))
        })
    };
    let actions: Vec<String> = draft
        .workloads
        .iter()
        .map(|g| workload_json(g, draft.operation_for(spec, g, props.operation), &processes))
        .collect();
    let start = |at_full_speed: bool| {
        let actions = actions.clone();
        send(
            &props.on_command,
            LoadTestCommand::Start {
                actions,
                at_full_speed,
            },
        )
    };
    let several = draft.workloads.len() > 1;
    let render_fieldset = |(index, g): (usize, &WorkloadDraft)| {
        let operation = draft.operation_for(spec, g, props.operation);
        let body = render_workload(spec, operation, g, &s, &processes, &change(index));
        html! {
            <fieldset class="many">
                <legend>
                    { if several { format!("group {}", index + 1) } else { "requests".into() } }
                </legend>
                { body }
                if several {
                    <button class="link" onclick={remove_workload(index)}>
                        { format!("Remove group {}", index + 1) }
                    </button>
                }
            </fieldset>
        }
    };
    html! {
        <div class="load">
            { render_presets(spec, &draft, &s, &processes, &set, &props.on_command) }
            { for draft.workloads.iter().enumerate().map(render_fieldset) }
            if draft.workloads.len() < GROUPS_MAX {
                <button
                    class="link"
                    onclick={add_workload}
                    title="Add processes that make different requests at the same time"
                >
                    { "Add group" }
                </button>
            }
            <div
                class="pair"
            >
                <button
                    class="primary"
                    onclick={start(true)}
                    title="Run at full speed until every request has a reply"
                >
                    { "Run to the end" }
                </button>
                <button onclick={start(false)} title="Start the load and watch it run">
                    { "Start" }
                </button>
            </div>
        </div>
    }
}

/// The lab's presets, and any problem with the selected one.
fn render_presets(
    spec: &'static LabSpec,
    draft: &LoadTestDraft,
    s: &Session,
    processes: &[ProcessInfo],
    set: &Callback<LoadTestDraft>,
    on_command: &Callback<Command>,
) -> Html {
    if spec.loads.named.is_empty() {
        return html! {};
    }
    let button = |(index, load): (usize, &'static WorkloadPreset)| {
        let next = draft.with_preset(spec, index, processes);
        let onclick = set.reform(move |_: MouseEvent| next.clone());
        let pressed = draft.preset == Some(index);
        html! {
            <button aria-pressed={pressed.to_string()} title={load.says} {onclick}>
                { load.name }
            </button>
        }
    };
    let selected = draft.preset.map(|index| &spec.loads.named[index]);
    let fields = &s.run().scenario().setup.fields;
    let missing = selected.and_then(|load| load.sets).filter(|(field, _)| {
        let param = spec.setup.iter().find(|p| p.name == *field);
        fields.explicit_value(field).is_none() && param.is_some()
    });
    html! {
        <>
            <div class="named" role="group" aria-label="Loads">
                { for spec.loads.named.iter().enumerate().map(button) }
            </div>
            if let Some(load) = selected {
                <p class="says">{ load.says }</p>
            }
            if let Some((field, value)) = missing {
                <p class="needs">
                    { format!("This load needs {field} set to {value}. ") }
                    <button
                        class="link"
                        onclick={send(on_command, Command::SetSetupField(field, value.into()))}
                    >
                        { "Apply and restart" }
                    </button>
                </p>
            }
        </>
    }
}

fn render_workload(
    spec: &'static LabSpec,
    operation: &'static Operation,
    group: &WorkloadDraft,
    s: &Session,
    processes: &[ProcessInfo],
    change: &Callback<Edit<WorkloadDraft>>,
) -> Html {
    let on_operation = edit_callback(change, |e: Event, g| {
        let index = event_value(&e).parse::<usize>().ok();
        g.operation = index
            .and_then(|index| spec.operations.get(index))
            .map(|o| o.name);
    });
    let user_names = s.run().scenario().user_names();
    let process = |name: &str| {
        let on_change = {
            let name = name.to_string();
            edit_callback(change, move |e: Event, g| {
                g.excluded.retain(|excluded| *excluded != name);
                if !is_checked(&e) {
                    g.excluded.push(name.clone());
                }
            })
        };
        let checked = !group.excluded.iter().any(|excluded| excluded == name);
        html! {
            <label class="switch">
                <input type="checkbox" {checked} onchange={on_change} />
                <span>{ user_names.get(name).map_or(name, String::as_str) }</span>
            </label>
        }
    };
    let number = |name: &'static str,
                  value: &str,
                  unit: &'static str,
                  set: fn(&mut WorkloadDraft, String)| {
        let oninput = edit_callback(change, move |e: InputEvent, g| set(g, event_value(&e)));
        html! {
            <label class={classes!("row", (!unit.is_empty()).then_some("with-unit"))}>
                <span>{ name }</span>
                <input
                    type="number"
                    min="1"
                    step="any"
                    aria-label={name}
                    value={value.to_string()}
                    {oninput}
                />
                if !unit.is_empty() {
                    <span>{ unit }</span>
                }
            </label>
        }
    };
    let argument = |p: &'static Param| {
        let on_change = edit_callback(change, move |value: String, g| {
            drop(g.args.insert(p.name, value))
        });
        let names = eligible_argument_nodes(p, processes);
        let suggestions = argument_suggestions(s.run().scenario(), operation, p);
        html! {
            <ArgumentInput
                key={p.name}
                param={p}
                value={argument_value(p, &group.args)}
                process_names={names}
                user_names={user_names.clone()}
                {suggestions}
                allows_random=true
                {on_change}
            />
        }
    };
    html! {
        <>
            if spec.operations.len() > 1 {
                { operation_row(spec, operation, on_operation) }
            }
            <div
                class="who"
                role="group"
                aria-label="Processes"
            >
                { for eligible_nodes(Some(operation), processes).map(process) }
            </div>
            { number("Count", &group.count, "", |g, v| g.count = v) }
            { number("Every", &group.interval_ms, "ms", |g, v| g.interval_ms = v) }
            { for operation
                .args
                .iter()
                .filter(|p| !spec.loads.drawn.contains(&p.name))
                .map(argument) }
        </>
    }
}

/// Processes that an argument may name.
fn eligible_argument_nodes(p: &Param, processes: &[ProcessInfo]) -> Vec<String> {
    let (ParamType::Node(roles) | ParamType::NodeOr { roles, .. }) = p.takes else {
        return Vec::new();
    };
    let is_eligible = |p: &&ProcessInfo| roles.is_empty() || roles.contains(&p.role);
    processes
        .iter()
        .filter(is_eligible)
        .map(|p| p.name.clone())
        .collect()
}

/// A callback that edits the form or one of its groups.
fn edit_callback<T: 'static, E: 'static>(
    change: &Callback<Edit<T>>,
    edit: impl Fn(E, &mut T) + Clone + 'static,
) -> Callback<E> {
    change.reform(move |e: E| -> Edit<T> {
        let edit = edit.clone();
        Box::new(move |g| edit(e, g))
    })
}
