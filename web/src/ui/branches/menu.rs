//! The branch selector in the bottom bar.

use crate::ui::controls::{ControlProps, Dropdown, close_and_send};
use lightcone_base::format::format_ms;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Tool};
use lightcone_model::session::Branch;
use yew::prelude::*;

#[component]
pub(crate) fn BranchMenu(props: &ControlProps) -> Html {
    let s = props.model.get();
    let current = s.document.tree().current();
    let item = |(depth, branch): (usize, &Branch)| {
        render_item(branch, depth, branch.id == current.id, &props.on_command)
    };
    let show_all = close_and_send(
        &props.on_command,
        ScreenCommand::OpenTool(Some(Tool::Branches)),
    );
    html! {
        <Dropdown
            class="branch-menu"
            name="Current branch (press [ or ] to change)"
            label={format!("Branch: {}", current.name)}
            text={current.name.clone()}
        >
            { for s.document.tree().rows().into_iter().map(item) }
            <hr />
            <button onclick={show_all}>
                <b>{ "All branches…" }</b>
                <span>{ "Rename, compare, delete" }</span>
            </button>
        </Dropdown>
    }
}

/// `depth` is the branch's level in the tree, which indents its item.
fn render_item(
    branch: &Branch,
    depth: usize,
    is_current: bool,
    on_command: &Callback<Command>,
) -> Html {
    let onclick = close_and_send(on_command, BranchCommand::Enter(branch.id));
    let origin_text = match branch.parent {
        Some(_) => format!("branched at {}", format_ms(branch.forked_at_us)),
        None => "from the start".into(),
    };
    let style = format!("padding-left:{}px", 9 + 12 * depth.min(6));
    html! {
        <button aria-current={is_current.then_some("true")} {style} {onclick}>
            <b>{ &branch.name }</b>
            <span>{ origin_text }</span>
        </button>
    }
}
