//! The start screen's list of all that the user has made.

use crate::platform;
use crate::ui::controls::{FieldEdit, TextField, send, send_once, set_state};
use lightcone_base::format::capitalised;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::{Command, TypingStage};
use lightcone_model::page::run_link;
use lightcone_model::persistence::work::{
    EVICTION_WARNING, EarlierVersion, Item, Kind, Replacement, WorkStore,
};
use std::collections::BTreeMap;
use std::rc::Rc;
use yew::prelude::*;

/// One row on a wide screen, so that the labs stay in view.
const LATEST_ITEMS_MAX: usize = 4;

pub(super) fn render_work(
    work: &WorkStore,
    items: &[&Item],
    earlier: &[EarlierVersion],
    on_command: &Callback<Command>,
) -> Html {
    let mut by_item: BTreeMap<_, Vec<EarlierVersion>> = BTreeMap::new();
    for old in earlier {
        by_item
            .entry(old.version.item())
            .or_default()
            .push(old.clone());
    }
    let mut cards = Vec::from_iter(items.iter().map(|item| {
        let mut versions = by_item.remove(&item.version.item()).unwrap_or_default();
        versions.retain(|old| old.version != item.version);
        html! {
            <Card
                key={format!("{:?}", item.version)}
                item={(*item).clone()}
                is_saved={work.is_saved(item.version)}
                versions={Rc::from(versions)}
                {on_command}
            />
        }
    }));
    let older = cards.split_off(cards.len().min(LATEST_ITEMS_MAX));
    // The items that are left have no current revision.
    let deleted = Vec::from_iter(earlier.iter().filter_map(|last| {
        let versions = by_item.remove(&last.version.item())?;
        Some(render_deleted(last, &versions[1..], on_command))
    }));
    html! {
        <section class="your-work">
            <header>
                <h3 id="your-work">{ "Your work" }</h3>
                <small>{ EVICTION_WARNING }</small>
                <button onclick={send(on_command, WorkCommand::SaveBackup)}>
                    { "Save all work" }
                </button>
            </header>
            <ul aria-labelledby="your-work">{ for cards }</ul>
            { render_fold("Older work", older) }
            { render_fold("Deleted work", deleted) }
        </section>
    }
}

fn render_fold(name: &'static str, cards: Vec<Html>) -> Html {
    html! {
        if !cards.is_empty() {
            <details class="fold">
                <summary>{ format!("{name} ({})", cards.len()) }</summary>
                <ul aria-label={name}>{ for cards }</ul>
            </details>
        }
    }
}

fn render_deleted(
    last: &EarlierVersion,
    versions: &[EarlierVersion],
    on_command: &Callback<Command>,
) -> Html {
    let question = format!("Erase “{}” with all its versions?", last.name);
    let version = last.version;
    let on_erase = on_command.clone();
    let erase = Callback::from(move |_| {
        if platform::confirm(&question) {
            on_erase.emit(WorkCommand::EraseEarlier(version).into());
        }
    });
    let onclick = send_once(on_command, WorkCommand::OpenEarlier(last.clone()));
    html! {
        <li key={format!("{:?}", version.item())}>
            <button class="item" {onclick}>{ render_label(&last.name, version.kind, "") }</button>
            <small>{ platform::date_text(last.replaced_at_ms) }</small>
            { item_button("Erase", &last.name, erase) }
            <Versions versions={Rc::from(versions)} {on_command} />
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct VersionsProps {
    versions: Rc<[EarlierVersion]>,
    on_command: Callback<Command>,
}

/// An item may have thousands, so they are rendered only on request.
#[component]
fn Versions(props: &VersionsProps) -> Html {
    let was_opened = use_state(|| false);
    let button = |old: &EarlierVersion| {
        // Typing makes several versions in a minute.
        let ms = old.saved_at_ms;
        let mut time = format!("{}:{:02}", platform::date_text(ms), ms / 1_000 % 60);
        if old.replacement == Replacement::LargeEdit {
            time += ", before a large edit";
        }
        let onclick = send_once(&props.on_command, WorkCommand::OpenEarlier(old.clone()));
        html! {
            <button class="link" {onclick}>{ format!("“{}”, {time}", old.name) }</button>
        }
    };
    html! {
        if !props.versions.is_empty() {
            <details class="fold versions">
                <summary onclick={set_state(&was_opened, |_| true)}>
                    { format!("Earlier versions ({})", props.versions.len()) }
                </summary>
                if *was_opened {
                    <div>{ for props.versions.iter().map(button) }</div>
                }
            </details>
        }
    }
}

fn render_label(name: &str, kind: Kind, lab: &str) -> Html {
    let mut description = capitalised(kind.id());
    if !lab.is_empty() {
        description += &format!(" · {lab}");
    }
    html! {
        <>
            <b title={name.to_string()}>{ name }</b>
            <span>{ description }</span>
        </>
    }
}

fn item_button(verb: &str, name: &str, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button class="link" aria-label={format!("{verb} {name}")} {onclick}>{ verb }</button>
    }
}

#[derive(Properties, PartialEq)]
struct CardProps {
    item: Item,
    is_saved: bool,
    versions: Rc<[EarlierVersion]>,
    on_command: Callback<Command>,
}

#[component]
fn Card(
    CardProps {
        item,
        is_saved,
        versions,
        on_command,
    }: &CardProps,
) -> Html {
    let version = item.version;
    let name = item.name().to_string();
    // While the user renames the item, the name that Escape brings back.
    let former_name = use_state(|| None::<String>);
    let label = render_label(&name, version.kind, &item.lab);
    let start_renaming = {
        let name = name.clone();
        set_state(&former_name, move |_| Some(name.clone()))
    };
    let rename = |former: String| {
        on_command.reform(move |edit: FieldEdit| match edit.stage {
            TypingStage::Cancel => WorkCommand::Rename(version, former.clone()).into(),
            _ => WorkCommand::Rename(version, edit.text).into(),
        })
    };
    html! {
        <li>
            if let Some(former) = (*former_name).clone() {
                <div class="item" onfocusout={set_state(&former_name, |_| None)}>
                    <TextField
                        name="Name"
                        value={name.clone()}
                        is_prose=true
                        on_edit={rename(former)}
                        on_done={set_state(&former_name, |()| None)}
                    />
                </div>
            } else if version.kind == Kind::Run {
                <a class="item" href={format!("#{}", run_link(item))}>{ label }</a>
            } else {
                <button class="item" onclick={send(on_command, WorkCommand::Open(version))}>
                    { label }
                </button>
            }
            if *is_saved {
                <small>{ item.saved_at_ms.map(platform::date_text).unwrap_or_default() }</small>
            } else {
                <small class="unsaved">{ "Not saved" }</small>
            }
            { item_button("Rename", &name, start_renaming) }
            { item_button("Delete", &name, send_once(on_command, WorkCommand::Delete(version))) }
            <Versions versions={Rc::clone(versions)} {on_command} />
        </li>
    }
}
