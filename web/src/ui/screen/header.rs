//! The header: the lab menu, Guide, Present, Export and the main menu.

use crate::platform;
use crate::ui::controls::{
    Dropdown, close_and_send, close_dropdown, menu_choice, menu_item, picked_files, send,
};
use lightcone_diagram::scene::theme::Theme;
use lightcone_labs::program;
use lightcone_model::Model;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::documents::ExerciseCommand;
use lightcone_model::features::export::{EmbedKind, ExportCommand, QuickExport};
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::page::command::{Command, RunDialog};
use lightcone_model::session::Session;
use lightcone_protocol::Lab;
use yew::prelude::*;

pub(crate) const OPEN_NEW_RUN_DIALOG: Command = Command::RunDialog(Some(RunDialog::New));
pub(crate) const OPEN_GALLERY: Command = Command::Program(ProgramCommand::Gallery { open: true });
const PRESENT: Command = Command::Guide(GuideCommand::Present { enabled: true });
const EXPORT: Command = Command::ExportDialog(ExportCommand::Open);

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub theme: Theme,
    pub guide_open: bool,
    pub code_open: bool,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn Header(
    Props {
        model,
        theme,
        guide_open,
        code_open,
        on_command,
    }: &Props,
) -> Html {
    let s = model.get();
    let guide = Command::Guide(if *guide_open {
        GuideCommand::Leave
    } else {
        GuideCommand::Open
    });
    let is_narrow = platform::is_narrow_screen();
    let is_algorithm = s.document.is_gallery_algorithm();
    let lab = if s.document.program().is_some() && !is_algorithm {
        program::LAB.spec()
    } else {
        s.lab().spec()
    };

    let subject = html! {
        <>
            { lab_menu(lab.title, (!is_algorithm).then_some(lab.id), Html::default(), on_command) }
            if s.document.program().is_some() && !is_narrow {
                <button
                    class="quiet code-toggle"
                    aria-pressed={code_open.to_string()}
                    title="Show or hide the Python program"
                    onclick={send(on_command, ProgramCommand::ToggleCode)}
                >
                    { "Code" }
                </button>
            }
        </>
    };

    let buttons = html! {
        <>
            if lightcone_model::features::guide::find_name(s.lab().spec().id).is_some() {
                <button
                    class="quiet"
                    aria-pressed={guide_open.to_string()}
                    onclick={send(on_command, guide)}
                    title="A step-by-step guide to this lab"
                >
                    { "Guide" }
                </button>
            }
            if !is_narrow {
                <button
                    class="quiet"
                    onclick={send(on_command, PRESENT)}
                    title="Show this run step by step on a projector"
                >
                    { "Present" }
                </button>
            }
        </>
    };

    let menu_items = html! {
        <>
            if is_narrow {
                { menu_item("Present", "", PRESENT, on_command) }
            }
            { share_items(s.run().scenario().has_speaker_notes(), on_command) }
            <hr/>
            { run_menu_items(&s, on_command) }
        </>
    };

    HeaderParts {
        subject,
        buttons,
        menu_items,
        can_export: true,
    }
    .render(*theme, on_command)
}

/// What differs between the headers of a run and of an imported file.
pub(crate) struct HeaderParts {
    /// Beside the logo.
    pub subject: Html,
    pub buttons: Html,
    pub menu_items: Html,
    pub can_export: bool,
}

impl HeaderParts {
    pub(crate) fn render(self, theme: Theme, on_command: &Callback<Command>) -> Html {
        let is_narrow = platform::is_narrow_screen();
        html! {
            <header class="top">
                <h1>
                    <button
                        class="home"
                        onclick={send(on_command, Command::StartScreen)}
                        title="Go to the start screen"
                    >
                        { logo() }
                    </button>
                </h1>
                { self.subject }
                <div class="actions" role="toolbar" aria-label="Page">
                    { self.buttons }
                    if self.can_export && !is_narrow {
                        <button id="export" onclick={send(on_command, EXPORT)}>
                            { "Export…" }
                        </button>
                    }
                    <Dropdown
                        class="quiet bare hamburger"
                        label="Menu"
                        text=""
                    >
                        if self.can_export && is_narrow {
                            { menu_item("Export…", "", EXPORT, on_command) }
                        }
                        { self.menu_items }
                        <hr/>
                        { page_menu_items(theme, on_command) }
                    </Dropdown>
                </div>
            </header>
        }
    }
}

pub(crate) fn logo() -> Html {
    html! {
        <>
            <svg viewBox="0 0 32 32" aria-hidden="true">
                <path d="M5 5 27 27M27 5 5 27" />
                <path class="cone" d="M7 4h18l-9 10zM7 28h18l-9-10z" />
                <circle cx="16" cy="16" r="3.4" />
            </svg>
            <span>{ "Lightcone" }</span>
        </>
    }
}

pub(crate) fn lab_menu(
    title: &'static str,
    lab_id: Option<&str>,
    first_items: Html,
    on_command: &Callback<Command>,
) -> Html {
    html! {
        <Dropdown class="lab-menu" label={format!("Lab: {title}")} text={title}>
            { first_items }
            { for lightcone_labs::all().map(|lab| lab_choice(lab, lab_id, on_command)) }
            <hr />
            { menu_item("Gallery…", "Paxos and more", OPEN_GALLERY, on_command) }
            { menu_item("New run…", "By clicking or as text", OPEN_NEW_RUN_DIALOG, on_command) }
        </Dropdown>
    }
}

fn lab_choice(
    lab: &'static dyn Lab,
    current_id: Option<&str>,
    on_command: &Callback<Command>,
) -> Html {
    let command = if lightcone_labs::PROGRAMMABLE.contains(&lab) {
        Command::Program(ProgramCommand::OpenLatest)
    } else {
        Command::OpenLab(lab.summary())
    };
    let is_current = Some(lab.summary().id) == current_id;
    menu_choice(lab.summary().title, is_current, command, on_command)
}

fn share_items(has_notes: bool, on_command: &Callback<Command>) -> Html {
    let embed = |text, kind| menu_item(text, "", ExportCommand::CopyEmbedCode(kind), on_command);
    html! {
        <>
            { menu_item("Copy link", "", Command::CopyLink, on_command) }
            if has_notes {
                { menu_item("Copy link with speaker notes", "", Command::CopyLinkWithNotes, on_command) }
            }
            // Nobody writes a course page on a phone.
            if !platform::is_narrow_screen() {
                { embed("Copy as <iframe>", EmbedKind::Iframe) }
                { embed("Copy as <lightcone-run>", EmbedKind::CustomElement) }
            }
        </>
    }
}

pub(crate) fn open_file_button(on_command: &Callback<Command>) -> Html {
    let on_command = on_command.clone();
    let onchange = move |e: Event| {
        let files = picked_files(&e);
        if !files.is_empty() {
            close_dropdown(&e);
            on_command.emit(Command::OpenFiles(files));
        }
    };
    html! {
        <label
            class="file"
            title="A script, scenario, exported figure, guide, assignment, Python program, log, \
                   history or memory trace"
        >
            { "Open…" }
            <input type="file" multiple=true {onchange} />
        </label>
    }
}

fn run_menu_items(s: &Session, on_command: &Callback<Command>) -> Html {
    let history =
        |text: &'static str, key: &'static str, step: Option<&str>, command: BranchCommand| {
            html! {
                <button
                    disabled={step.is_none()}
                    title={step.map(|step| format!("{text}: {step}"))}
                    onclick={close_and_send(on_command, command)}
                >
                    { text }
                    <span aria-hidden="true">{ key }</span>
                </button>
            }
        };
    html! {
        <>
            { open_file_button(on_command) }
            { menu_item(
                "Save scenario",
                "",
                Command::QuickExport(QuickExport::Scenario),
                on_command,
            ) }
            { menu_item(
                "Exercise…",
                "Questions and class sheets",
                ExerciseCommand::Open,
                on_command,
            ) }
            <hr />
            { history("Undo", "Ctrl+Z", s.document.undo_history.undo_label(), BranchCommand::Undo) }
            { history("Redo", "Ctrl+Shift+Z", s.document.undo_history.redo_label(), BranchCommand::Redo) }
        </>
    }
}

/// The entries of the main menu that need no run.
pub(crate) fn page_menu_items(theme: Theme, on_command: &Callback<Command>) -> Html {
    html! {
        <>
            { menu_item("Report", "Your text and figures", Command::Report { open: true }, on_command) }
            { menu_item(
            if theme == Theme::Dark {
                "Light theme"
            } else {
                "Dark theme"
            },
            "t",
            Command::ToggleTheme,
            on_command,
        ) }
            { menu_item("Help and shortcuts", "?", Command::Help { open: true }, on_command) }
            <a href="manual/index.html" target="_blank" rel="noopener">{ "Manual" }</a>
            <a href="manual/logs.html" target="_blank" rel="noopener">{ "Log your own program" }</a>
        </>
    }
}
