//! The start screen: what Lightcone is, the labs, and the ways to write a protocol.

mod work;

use crate::platform;
use crate::ui::controls::{Dropdown, send};
use crate::ui::screen::{
    OPEN_GALLERY, OPEN_NEW_RUN_DIALOG, logo, open_file_button, page_menu_items,
};
use lightcone_diagram::scene::theme::Theme;
use lightcone_labs::LABS;
use lightcone_labs::program::examples;
use lightcone_model::features::guide::{GuideProgress, GuideResults, GuideSource, TOUR};
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::features::start::card_link;
use lightcone_model::page::command::Command;
use lightcone_model::persistence::work::{EarlierVersion, Item, Kind, WorkStore};
use lightcone_spec::LabSummary;
use std::collections::BTreeMap;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub work: Rc<WorkStore>,
    /// All that the store has, newest first.
    pub items: Vec<Item>,
    pub earlier: Rc<[EarlierVersion]>,
    pub theme: Theme,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn StartScreen(
    Props {
        work,
        items,
        earlier,
        theme,
        on_command,
    }: &Props,
) -> Html {
    let listed = Vec::from_iter(items.iter().filter(|item| item.is_listed()));
    let steps = use_state(BTreeMap::<String, Vec<bool>>::new);
    use_effect_with(steps.setter(), |set| {
        let set = set.clone();
        platform::fetch_files(["guides/index.json"], move |files| {
            let index =
                files.and_then(|[json]| serde_json::from_str(&String::from_utf8_lossy(&json)).ok());
            set.set(index.unwrap_or_default());
        });
    });
    html! {
        <>
            <header class="top">
                <h1>{ logo() }</h1>
                <div class="actions">
                    { open_file_button(on_command) }
                    <Dropdown class="quiet bare hamburger" label="Menu" text="">
                        { page_menu_items(*theme, on_command) }
                    </Dropdown>
                </div>
            </header>
            <main>
                <div class="hero">
                    <h2>{ "See how distributed systems work. Then break them." }</h2>
                    <p>
                        { "Run a protocol in your browser, follow every message, and add delays \
                         and crashes to learn why each rule exists." }
                    </p>
                    <nav aria-label="Ways to start">
                        <button
                            onclick={send(on_command, OPEN_NEW_RUN_DIALOG)}
                            title="Draw your own diagram"
                        >
                            { "New run…" }
                        </button>
                        <a
                            class={listed.is_empty().then_some("primary")}
                            href={format!("#guide={TOUR}")}
                        >
                            { "Take the tour" }
                        </a>
                    </nav>
                </div>
                if !listed.is_empty() || !earlier.is_empty() {
                    { work::render_work(work, &listed, earlier, on_command) }
                }
                <ul
                    class="labs"
                    aria-label="Labs"
                >
                    { for LABS.iter().map(|lab| {
                    render_lab_card(lab.summary(), steps.get(lab.summary().id), items)
                }) }
                    { render_program_card(on_command) }
                    { render_gallery_card(on_command) }
                </ul>
            </main>
        </>
    }
}

/// The element is defined in `static/start.js`.
pub(crate) fn lab_picture(id: &'static str) -> Html {
    html! {
        <lab-thumbnail class="thumbnail" lab={id} aria-hidden="true" />
    }
}

/// Once the lab's guide is known, `steps` says for each step whether it has a question or a task.
fn render_lab_card(lab: LabSummary, steps: Option<&Vec<bool>>, items: &[Item]) -> Html {
    html! {
        <li class="card">
            <a href={card_link(lab)}>
                { lab_picture(lab.id) }
                <h3>{ lab.title }</h3>
                <p>{ lab.tagline }</p>
            </a>
            // An `if` keeps its place while empty. With an `Option`, Yew would turn the lab's link
            // into the guide's.
            if let Some(steps) = steps {
                { guide_link(lab, steps, items) }
            }
        </li>
    }
}

fn guide_link(lab: LabSummary, asks: &[bool], items: &[Item]) -> Html {
    let id = GuideSource::Builtin(lab.id).work_id();
    let answers = items
        .iter()
        .find(|item| item.version.kind == Kind::Answers && item.version.id == id);
    let stored = answers.map(Item::body);
    let steps = asks.len();
    let (text, progress, next) = match GuideResults::progress(&stored.unwrap_or_default(), asks) {
        GuideProgress::NotBegun => ("Guide".into(), format!("{steps} steps"), 0),
        GuideProgress::ContinuesAt(next) => (
            format!("Guide {}/{steps}", next + 1),
            format!("continue at step {} of {steps}", next + 1),
            next,
        ),
        GuideProgress::Completed => ("Guide ✓".into(), "completed".into(), 0),
    };
    html! {
        <a
            class="to-guide"
            href={format!("#guide={}.{}", lab.id, next + 1)}
            title={format!("A guide to this lab: {progress}")}
        >
            { text }
            <span class="sr">{ format!(" to {}: {progress}", lab.title) }</span>
        </a>
    }
}

fn render_program_card(on_command: &Callback<Command>) -> Html {
    let open = |command: ProgramCommand| send(on_command, command);
    let code = "def throw(self, to):\n    send(to, \"ball\")\n    self.state = \"waiting\"\n\ndef \
                on_ball(self, sender):\n    self.state = \"has ball\"";
    html! {
        <li class="card double">
            <div>
                <h3>{ "Your own protocol" }</h3>
                <p>
                    { "Write it in Python, watch it run, and let Lightcone search for a run that \
                     breaks your rules." }
                </p>
                <button onclick={open(ProgramCommand::Open(examples::STARTER_PROGRAM.into()))}>
                    { "New program" }
                </button>
                <button class="link" onclick={open(ProgramCommand::OpenGuide)}>
                    { "Guide" }
                    <span class="sr">{ " to writing a protocol" }</span>
                </button>
            </div>
            <pre aria-hidden="true">{ code }</pre>
        </li>
    }
}

fn render_gallery_card(on_command: &Callback<Command>) -> Html {
    html! {
        <li class="card double">
            <div>
                <h3>{ "Gallery" }</h3>
                <p>
                    { "Classic algorithms to run and edit: Paxos, two-phase commit, \
                     Chandy–Lamport, Ricart–Agrawala, Bully and more." }
                </p>
                <button onclick={send(on_command, OPEN_GALLERY)}>{ "Browse the gallery" }</button>
            </div>
            { lab_picture("paxos") }
        </li>
    }
}
