//! The start screen's list of all that the user has made.

use crate::platform;
use crate::ui::controls::send;
use lightcone_base::format::capitalised;
use lightcone_model::command::Command;
use lightcone_model::page::run_link;
use lightcone_model::work::{EVICTION_WARNING, Item, Kind, WorkCommand, WorkStore};
use yew::prelude::*;

/// One row on a wide screen, so that the labs stay in view.
const LATEST_ITEMS_MAX: usize = 4;

pub(super) fn render_work(
    work: &WorkStore,
    items: &[&Item],
    on_command: &Callback<Command>,
) -> Html {
    let (latest, older) = items.split_at(items.len().min(LATEST_ITEMS_MAX));
    let render = |item: &&Item| render_item(work, item, &describe(item, items), on_command);
    html! {
        <section class="your-work">
            <header>
                <h3 id="your-work">{ "Your work" }</h3>
                <small>{ EVICTION_WARNING }</small>
                <button onclick={send(on_command, WorkCommand::SaveBackup)}>
                    { "Save all work" }
                </button>
            </header>
            <ul aria-labelledby="your-work">{ for latest.iter().map(render) }</ul>
            if !older.is_empty() {
                <details class="fold">
                    <summary>{ format!("Older work ({})", older.len()) }</summary>
                    <ul aria-label="Older work">{ for older.iter().map(render) }</ul>
                </details>
            }
        </section>
    }
}

fn describe(item: &Item, all: &[&Item]) -> String {
    let mut text = capitalised(item.version.kind.id());
    let newest = all.iter().find(|other| other.version.id == item.version.id);
    if newest.is_some_and(|newest| newest.version != item.version) {
        text += ", other version";
    }
    if !item.lab.is_empty() {
        text += &format!(" · {}", item.lab);
    }
    text
}

fn render_item(
    work: &WorkStore,
    item: &Item,
    description: &str,
    on_command: &Callback<Command>,
) -> Html {
    let version = item.version;
    let name = item.name().to_string();
    let on_rename = on_command.clone();
    let rename = Callback::from(move |_| {
        if let Some(name) = platform::prompt("Name", &name) {
            on_rename.emit(WorkCommand::Rename(version, name).into());
        }
    });
    let button = |verb: &str, onclick: Callback<MouseEvent>| {
        let label = format!("{verb} {}", item.name());
        html! {
            <button class="link" aria-label={label} {onclick}>{ verb }</button>
        }
    };
    let label = html! {
        <>
            <b title={item.name().to_string()}>{ item.name() }</b>
            <span>{ description }</span>
        </>
    };
    html! {
        <li>
            if version.kind == Kind::Run {
                <a class="item" href={format!("#{}", run_link(item))}>{ label }</a>
            } else {
                <button class="item" onclick={send(on_command, WorkCommand::Open(version))}>
                    { label }
                </button>
            }
            if work.is_saved(version) {
                <small>{ item.saved_at_ms.map(platform::date_text).unwrap_or_default() }</small>
            } else {
                <small class="unsaved">{ "Not saved" }</small>
            }
            { button("Rename", rename) }
            { button("Delete", send(on_command, WorkCommand::Delete(version))) }
        </li>
    }
}
