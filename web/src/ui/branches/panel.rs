//! The tree of branches.

use crate::ui::controls::{ControlProps, FieldEdit, TextField, UndoButtons, send};
use lightcone_base::format::{format_ms, pluralize};
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::{Branch, NAME_CHARS_MAX, Session};
use yew::prelude::*;

/// Indentation per level.
const INDENT_PX: usize = 18;
/// Deeper branches are not indented further.
const DEPTH_MAX: usize = 7;

#[component]
pub(crate) fn BranchesPanel(props: &ControlProps) -> Html {
    let s = props.model.get();
    let copy = send(&props.on_command, BranchCommand::ForkAtCursor);
    html! {
        <div class="branches">
            <div class="head">
                <p class="says">
                    { "Acting at an earlier time creates a branch. The original run is kept." }
                </p>
                <UndoButtons model={props.model.clone()} on_command={&props.on_command} />
                <button onclick={copy} title="Create a branch at the current time">
                    { "Branch here" }
                </button>
            </div>
            <ul class="tree">
                { for s.document.tree().rows().into_iter().map(|(depth, branch)| {
                    render_branch_row(&s, depth, branch, &props.on_command)
                }) }
            </ul>
        </div>
    }
}

fn render_branch_row(
    s: &Session,
    depth: usize,
    branch: &Branch,
    on_command: &Callback<Command>,
) -> Html {
    let id = branch.id;
    let current = id == s.document.tree().current().id;
    let compared = s
        .document
        .comparison()
        .as_ref()
        .is_some_and(|c| c.branch == id);
    let command = |command: BranchCommand| send(on_command, command);
    let rename = on_command
        .reform(move |edit: FieldEdit| edit.command(|name| BranchCommand::Rename(id, name)));

    let is_only_branch = s.document.tree().branches().len() == 1;
    let name = &branch.name;
    let open_title = if current {
        "This is the current branch."
    } else {
        "Open this branch at the current time"
    };
    let open_word = if current { "Current" } else { "Open" };
    let compare_title = if current {
        "This is the current branch."
    } else {
        "Compare this branch with the current one"
    };
    let style = format!("margin-left:{}px", depth.min(DEPTH_MAX) * INDENT_PX);
    html! {
        <li
            key={id}
            class={classes!(current.then_some("current"), (depth > 0).then_some("twig"))}
            {style}
            aria-current={current.then_some("true")}
        >
            <button
                class="node"
                onclick={command(BranchCommand::Enter(id))}
                disabled={current}
                title={open_title}
                aria-label={if current {
                    format!("{name} is the current branch")
                } else {
                    format!("Show {name}")
                }}
            >
                <i />
            </button>
            <TextField
                class="name"
                maxlength={NAME_CHARS_MAX.to_string()}
                value={name.clone()}
                on_edit={rename}
                name={format!("Name of {name}")}
                title="Rename this branch"
            />
            <span class="since">{ describe_branch(s, branch) }</span>
            <div class="group">
                <button
                    onclick={command(BranchCommand::Enter(id))}
                    disabled={current}
                    title={open_title}
                    aria-label={format!("{open_word} {name}")}
                >
                    { open_word }
                </button>
                <button
                    onclick={command(BranchCommand::Compare(if compared {
                        None
                    } else {
                        Some(id)
                    }))}
                    disabled={current}
                    title={compare_title}
                    aria-pressed={compared.to_string()}
                    aria-label={format!("Compare {name} with the current branch")}
                >
                    { "Compare" }
                </button>
                <button
                    onclick={command(BranchCommand::Delete(id))}
                    disabled={is_only_branch}
                    aria-label={format!("Delete {name}")}
                    title={if is_only_branch {
                        "The only branch cannot be deleted."
                    } else {
                        "Delete this branch; Undo restores it"
                    }}
                >
                    { "Delete" }
                </button>
            </div>
        </li>
    }
}

fn describe_branch(s: &Session, branch: &Branch) -> String {
    let parent = branch.parent.and_then(|p| s.document.tree().find(p));
    let origin_text = match parent {
        Some(parent) => format!(
            "branched at {} from “{}”",
            format_ms(branch.forked_at_us),
            parent.name
        ),
        None => "from the start".into(),
    };
    let actions = if branch.id == s.document.tree().current().id {
        s.run().scenario().acts.len()
    } else {
        branch.scenario.acts.len()
    };
    let actions = pluralize(actions as u64, "action", "actions");
    format!("{actions} · {origin_text}")
}
