//! The header: lab and scenario selectors, and the menus.

use super::drop::{Drop, close};
use super::{Props as ModelProps, UndoButtons, choice, files_of, give_keys_back, value_of};
use crate::model::Model;
use crate::model::branches::BranchCommand;
use crate::model::command::exercise::ExerciseCommand;
use crate::model::command::export::{ExportCommand, Line};
use crate::model::command::program::ProgramCommand;
use crate::model::command::{Command, Form, RunDialog};
use crate::model::guide::GuideCommand;
use crate::model::layout::{Layout, Slot, Stage};
use lightcone_core::labs;
use lightcone_core::labs::LABS;
use yew::prelude::*;

pub(crate) const NEW_RUN: Command = Command::RunDialog(Some(RunDialog::New));
pub(crate) const GALLERY: Command = Command::Program(ProgramCommand::Gallery { open: true });

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub dark: bool,
    pub layout: Layout,
    /// Whether a guide is open.
    pub guide: bool,
    pub on: Callback<Command>,
}

#[component]
pub(crate) fn Header(props: &Props) -> Html {
    let s = props.model.get();
    let on = &props.on;
    html! {
        <header class="top">
            <h1><button class="home" onclick={on.reform(|_| Command::Start { open: true })} title="Go to the start screen">{ logo() }</button></h1>
            <Choosers model={props.model.clone()} on={on.clone()} />
            { guide_button(s.lab().spec().id, props.guide, on) }
            <div class="actions">
                <button class="to-gallery" onclick={on.reform(|_| GALLERY)} title="Browse algorithms and labs">{ "Gallery" }</button>
                <UndoButtons model={props.model.clone()} on={on.clone()} />
                <button class="share" onclick={on.reform(|_| Command::CopyLink)} title="Copy a link to this run">{ "Share" }</button>
                <ExportMenu model={props.model.clone()} dark={props.dark} on={on.clone()} />
                { panels_menu(&props.layout, on) }
                { theme_button(props.dark, on) }
                <button class="icon" onclick={on.reform(|_| Command::Help { open: true })} aria-label="Help and shortcuts" title="Help and shortcuts (?)">{ "?" }</button>
            </div>
        </header>
    }
}

pub(crate) fn logo() -> Html {
    html! { <>
        <svg viewBox="0 0 32 32" aria-hidden="true">
            <path d="M5 5 27 27M27 5 5 27" /><path class="cone" d="M7 4h18l-9 10zM7 28h18l-9-10z" /><circle cx="16" cy="16" r="3.4" />
        </svg>{ "Lightcone" }
    </> }
}

pub(crate) fn theme_button(dark: bool, on: &Callback<Command>) -> Html {
    html! {
        <button class="icon" onclick={on.reform(|_| Command::Theme)} title="Toggle light or dark theme (t)"
            aria-label={if dark { "Light theme" } else { "Dark theme" }}>{ if dark { "☀" } else { "☾" } }</button>
    }
}

/// Highlighted until the user has opened any guide.
fn guide_button(lab: &str, open: bool, on: &Callback<Command>) -> Html {
    if crate::model::guide::named(lab).is_none() {
        return html! {};
    }
    let new = !open && crate::platform::no_guide_taken();
    let onclick =
        on.reform(move |_: MouseEvent| Command::Guide(if open { GuideCommand::Leave } else { GuideCommand::Open }));
    html! {
        <button class={classes!("to-guide", new.then_some("primary"))} aria-pressed={open.to_string()} {onclick}
            title="Open a step-by-step guide to this lab">if new { <span class="long">{ "Start the guide" }</span><span class="short" aria-hidden="true">{ "Guide" }</span> } else { { "Guide" } }</button>
    }
}

#[component]
fn Choosers(props: &ModelProps) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    // Blur after a choice by pointer, so that shortcuts work. Keyboard users keep the focus.
    let pointed = use_mut_ref(|| false);
    let (by_pointer, by_key) = (pointed.clone(), pointed.clone());
    let onpointerdown = Callback::from(move |_: PointerEvent| *by_pointer.borrow_mut() = true);
    let onkeydown = Callback::from(move |_: KeyboardEvent| *by_key.borrow_mut() = false);
    let onchange = Callback::from(move |e: Event| {
        if *pointed.borrow() {
            give_keys_back(&e);
        }
    });
    let on_lab = props.on.reform(|e: Event| {
        let id = value_of(&e);
        let lab = labs::all().find(|lab| lab.spec().id == id).unwrap_or(LABS[0]);
        match lab.language() {
            Some(_) => Command::Program(ProgramCommand::OpenLatest),
            None => Command::Builtin(lab.spec(), lab.spec().scenarios[0].id),
        }
    });
    let on_scenario = props.on.reform(move |e: Event| {
        let id = value_of(&e);
        let builtin = spec.scenario(&id).unwrap_or(&spec.scenarios[0]);
        Command::Builtin(spec, builtin.id)
    });
    // After a choice and an immediate Back, Yew sees no change, but the menu still shows the choice.
    let menus = [use_node_ref(), use_node_ref()];
    use_effect_with(
        (s.scenario_mark(), menus.clone(), [spec.id, s.builtin_id().unwrap_or_default()]),
        |(_, menus, ids)| {
            for (menu, id) in menus.iter().filter_map(NodeRef::cast::<web_sys::HtmlSelectElement>).zip(ids) {
                menu.set_value(id);
            }
        },
    );
    // Parsed once per lab.
    let titles = use_memo(s.lab(), move |_| {
        let title = |json: &str| labs::parse(json).map(|s| s.title).unwrap_or_default();
        spec.scenarios.iter().map(|b| title(&b.json())).collect::<Vec<String>>()
    });
    html! {
        <div class="choosers" {onpointerdown} {onkeydown} {onchange}>
            <select aria-label="Lab" ref={&menus[0]} onchange={on_lab}>
                { for labs::all().map(|lab| choice(lab.spec().id, lab.spec().id == spec.id, lab.spec().title)) }
            </select>
            <select aria-label="Scenario" ref={&menus[1]} onchange={on_scenario}>
                if s.builtin_id().is_none() { { choice("", true, s.title()) } }
                { for spec.scenarios.iter().zip(titles.iter()).map(|(b, title)| choice(b.id, s.builtin_id() == Some(b.id), title)) }
            </select>
            <button onclick={props.on.reform(|_| Command::Reset)} title="Reset this scenario to its start">{ "Reset" }</button>
            <button onclick={props.on.reform(|_| NEW_RUN)} title="Start with an empty diagram">{ "New run" }</button>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct MenuProps {
    model: Model,
    dark: bool,
    on: Callback<Command>,
}

#[component]
fn ExportMenu(props: &MenuProps) -> Html {
    let on_file = {
        let on = props.on.clone();
        Callback::from(move |e: Event| {
            let files = files_of(&e);
            if !files.is_empty() {
                close(&e);
                on.emit(Command::Files(files));
            }
        })
    };
    let entry = |class: Option<&'static str>, command: Command, name: &'static str, note: &'static str| {
        let onclick = props.on.reform(move |e: MouseEvent| {
            close(&e);
            command.clone()
        });
        html! { <button {class} {onclick}><b>{ name }</b><span>{ note }</span></button> }
    };
    let item = |command, name, note| entry(None, command, name, note);
    let save = |form, name, note| item(Command::Export(form), name, note);
    let embed = |line, name, note| item(Command::Leave(ExportCommand::CopyLine(line)), name, note);
    // Items that wide screens show outside the menu.
    let beside = |command, name, note| entry(Some("small-only"), command, name, note);
    let theme = if props.dark { "Light theme" } else { "Dark theme" };
    let has_table = !props.model.get().lab().spec().sheet.is_empty();
    html! {
        <Drop text="File">
            { beside(NEW_RUN, "New run", "start with an empty diagram") }
            { beside(Command::Tree(BranchCommand::Undo), "Undo", "take back the last change") }
            { beside(Command::CopyLink, "Share", "copy a link to this run") }
            <label class="file">
                <b>{ "Open…" }</b><span>{ "a scenario, exported SVG, guide, assignment, Python program, log, history or memory trace" }</span>
                <input type="file" multiple=true onchange={on_file} />
            </label>
            { item(Command::Report { open: true }, "Report…", "your figure, clocks and answers to hand in, as PDF or Markdown") }
            { item(Command::Leave(ExportCommand::Open), "Export…", "save or copy as PDF, LaTeX, Typst, Mermaid, CSV and more, with a choice of range, size and colours") }
            { item(Command::Exercise(ExerciseCommand::Open), "Exercise…", "questions about a run to answer here or share, and sheets for a class") }
            { item(Command::Guide(GuideCommand::Present { enabled: true }), "Present", "show this run step by step on a projector") }
            { save(Form::Figure, "Figure", "the run's highlights at page width, with a legend") }
            { save(Form::Svg, "SVG", "the visible diagram; can be reopened here") }
            { save(Form::PrintSvg, "SVG for print", "black on white") }
            { save(Form::Png, "PNG", "the visible diagram at double resolution") }
            { save(Form::Scenario, "Scenario", "the whole run as a file") }
            { save(Form::Trace, "Trace", "every event so far, one JSON object per line") }
            { save(Form::Metrics, "Metrics", "the chart data as CSV") }
            if has_table { { save(Form::Table, "Table", "every access so far, as CSV") } }
            { embed(Line::Frame, "<iframe>", "copy the HTML to embed this run in your page") }
            { embed(Line::Element, "<lightcone-run>", "embed it as a custom element that sends events") }
            <a class="file" href="guides/logs.html" target="_blank" rel="noopener">
                <b>{ "Log your own program" }</b><span>{ "snippets for five languages" }</span>
            </a>
            { beside(GALLERY, "Gallery", "browse algorithms and labs") }
            { beside(Command::Theme, theme, "change the page's colours") }
            { beside(Command::Help { open: true }, "Help", "quick start, shortcuts and glossary") }
            { beside(Command::Reset, "Reset", "reset this scenario to its start") }
        </Drop>
    }
}

fn panels_menu(layout: &Layout, on: &Callback<Command>) -> Html {
    let row = |&(slot, _, title): &(Slot, &'static str, &'static str)| {
        let onchange = on.reform(move |_: Event| Command::Slot(slot));
        html! {
            <label class="switch"><input type="checkbox" checked={layout.is_open(slot)} {onchange} />{ title }</label>
        }
    };
    html! {
        <span class="panels-menu">
            <Drop name="Show or hide panels" text="Panels">
                { for Slot::ALL.iter().map(row) }
                <button onclick={on.reform(|_| Command::Stage(Stage::Views))} aria-pressed={(layout.stage == Stage::Views).to_string()}>{ "Swap with the diagram" }</button>
                <button onclick={on.reform(|_| Command::UsualLayout)}>{ "Reset layout" }</button>
            </Drop>
        </span>
    }
}
