//! The start screen's list of all that the user has made.

use crate::platform;
use crate::ui::controls::{send, send_once};
use lightcone_base::format::capitalised;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::run_link;
use lightcone_model::persistence::work::{
    EVICTION_WARNING, EarlierVersion, Item, Kind, Replacement, WorkStore,
};
use yew::prelude::*;

/// One row on a wide screen, so that the labs stay in view.
const LATEST_ITEMS_MAX: usize = 4;

pub(super) fn render_work(
    work: &WorkStore,
    items: &[&Item],
    earlier: &[(EarlierVersion, Item)],
    on_command: &Callback<Command>,
) -> Html {
    let (latest, older) = items.split_at(items.len().min(LATEST_ITEMS_MAX));
    let render = |item: &&Item| {
        let versions = render_versions(item, earlier, on_command);
        render_item(work, item, &describe(item, items), versions, on_command)
    };
    let deleted = deleted_items(items, earlier);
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
            if !deleted.is_empty() {
                <details class="fold">
                    <summary>{ format!("Deleted work ({})", deleted.len()) }</summary>
                    <ul aria-label="Deleted work">
                        for (last, item) in deleted {
                            { render_deleted(*last, item, earlier, on_command) }
                        }
                    </ul>
                </details>
            }
        </section>
    }
}

/// The last version of each item that has no current one.
fn deleted_items<'a>(
    items: &[&Item],
    earlier: &'a [(EarlierVersion, Item)],
) -> Vec<&'a (EarlierVersion, Item)> {
    let mut listed = Vec::from_iter(items.iter().map(|item| item.version));
    let mut deleted = Vec::new();
    for entry @ (last, _) in earlier {
        if !listed.iter().any(|version| last.belongs_to(*version)) {
            listed.push(last.version);
            deleted.push(entry);
        }
    }
    deleted
}

fn render_deleted(
    last: EarlierVersion,
    item: &Item,
    earlier: &[(EarlierVersion, Item)],
    on_command: &Callback<Command>,
) -> Html {
    let question = format!("Erase “{}” with all its versions?", item.name());
    let on_erase = on_command.clone();
    let erase = Callback::from(move |_| {
        if platform::confirm(&question) {
            on_erase.emit(WorkCommand::EraseEarlier(last.version).into());
        }
    });
    html! {
        <li>
            <button class="item" onclick={send_once(on_command, WorkCommand::OpenEarlier(last))}>
                { render_label(item, &describe(item, &[])) }
            </button>
            <small>{ platform::date_text(last.replaced_at_ms) }</small>
            { item_button("Erase", item, erase) }
            { render_versions(item, earlier, on_command) }
        </li>
    }
}

/// The versions before `item`. A click opens one as a separate item.
fn render_versions(
    item: &Item,
    earlier: &[(EarlierVersion, Item)],
    on_command: &Callback<Command>,
) -> Html {
    let mut buttons = Vec::new();
    for (version, old) in earlier {
        if !version.belongs_to(item.version) || old.version == item.version {
            continue;
        }
        // Typing makes several versions in a minute.
        let ms = old.saved_at_ms.unwrap_or(version.replaced_at_ms);
        let mut text = format!("{}:{:02}", platform::date_text(ms), ms / 1_000 % 60);
        if old.title != item.title {
            text += &format!(", “{}”", old.title);
        }
        if version.replacement == Replacement::LargeEdit {
            text += ", before a large edit";
        }
        let onclick = send_once(on_command, WorkCommand::OpenEarlier(*version));
        buttons.push(html! {
            <button class="link" {onclick}>{ text }</button>
        });
    }
    html! {
        if !buttons.is_empty() {
            <details class="fold versions">
                <summary>{ format!("Earlier versions ({})", buttons.len()) }</summary>
                { for buttons }
            </details>
        }
    }
}

fn render_label(item: &Item, description: &str) -> Html {
    html! {
        <>
            <b title={item.name().to_string()}>{ item.name() }</b>
            <span>{ description }</span>
        </>
    }
}

fn item_button(verb: &str, item: &Item, onclick: Callback<MouseEvent>) -> Html {
    let label = format!("{verb} {}", item.name());
    html! {
        <button class="link" aria-label={label} {onclick}>{ verb }</button>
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
    versions: Html,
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
    let label = render_label(item, description);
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
            { item_button("Rename", item, rename) }
            { item_button("Delete", item, send_once(on_command, WorkCommand::Delete(version))) }
            { versions }
        </li>
    }
}
