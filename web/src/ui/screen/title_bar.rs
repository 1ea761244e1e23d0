//! The row above the diagram: what the run is about, and the View and Tools menus.

use super::scenario_picker::ScenarioPicker;
use super::view_menu::{clock_menu, view_menu};
use crate::platform;
use crate::ui::controls::{Dropdown, menu_item, send};
use crate::ui::diagram::SearchField;
use crate::ui::steps::{edit_action_button, edit_target};
use lightcone_base::format::identifier_to_words;
use lightcone_diagram::scene::text::in_reading_order;
use lightcone_model::Model;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::PageMode;
use lightcone_model::page::command::{Command, LayoutCommand, RunDialog};
use lightcone_model::page::panel_layout::{MainArea, PanelLayout};
use lightcone_model::page::screen::{ScreenCommand, Section, Sheet, Tool, ViewId};
use lightcone_model::session::{CompareTarget, DrawCommand, Session, ViewCommand, can_draw};
use lightcone_spec::ClockLabels;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub mode: PageMode,
    pub layout: PanelLayout,
    /// The tools that this lab has.
    pub tools: Vec<Tool>,
    pub is_search_open: bool,
    pub is_system_enlarged: bool,
    pub shows_description: bool,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn TitleBar(props: &Props) -> Html {
    let s = props.model.get();
    let on_command = &props.on_command;
    let has_part = |part| match &props.mode {
        PageMode::Embed(parts) => parts.contains(&part),
        _ => true,
    };
    let has_menus = has_part("toolbar");
    let is_embedded = props.mode.is_embedded();
    let is_searching = has_menus && (props.is_search_open || s.view.search.is_some());
    let has_clocks =
        s.lab().spec().clocks != ClockLabels::None || s.lab().spec().own_clock.is_some();
    let has_clock_menu = has_clocks && !platform::is_narrow_screen();
    // A phone has that button in the card of the current step.
    let can_edit = props.mode == PageMode::Normal && !platform::is_narrow_screen();
    let title = s.shown_title();

    let heading = html! {
        <>
            <h2 class={classes!((!is_embedded).then_some("sr"))}>{ title.clone() }</h2>
            if !is_embedded {
                <ScenarioPicker
                    lab={s.lab()}
                    builtin_id={s.document.tree().builtin_id}
                    {title}
                    {on_command}
                />
                if let Some(change) = s.document.undo_history.undoable_edit(s.document.tree()) {
                    <button
                        class="quiet more undo"
                        title={format!("Undo: {change} (Ctrl+Z)")}
                        onclick={send(on_command, BranchCommand::Undo)}
                    >
                        { "Undo" }
                    </button>
                }
                if let Some(target) = edit_target(&s).filter(|_| can_edit) {
                    { edit_action_button(&s, target, on_command) }
                }
            }
        </>
    };

    let menus = html! {
        <>
            if has_menus {
                if is_searching {
                    { deferred!(<SearchField
                        model={props.model.clone()}
                        takes_focus={props.is_search_open}
                        {on_command}
                    />) }
                }
                if !is_embedded && !platform::is_narrow_screen() {
                    { system_button(props.is_system_enlarged, on_command) }
                }
                if s.lab().capabilities().drawing && !platform::is_narrow_screen() {
                    { draw_button(&s, on_command) }
                }
                if has_clock_menu {
                    { clock_menu(&s, on_command) }
                }
                { view_menu(
                    &s,
                    !has_clock_menu,
                    (!is_embedded).then_some(&props.layout),
                    on_command,
                ) }
                { tools_menu(&s, props, on_command) }
            }
            if s.view.viewport.is_zoomed() && s.view.has_timeline(&s.document) {
                <button class="fit" onclick={send(on_command, ViewCommand::FollowCursor)}>
                    { "Back to now" }
                </button>
            } else if s.view.viewport.is_zoomed() {
                <button
                    class="fit"
                    onclick={send(on_command, ViewCommand::Fit)}
                    title="Show the whole run, or as much as leaves room for its clocks (0)"
                >
                    { "Fit" }
                </button>
            }
            if is_embedded && s.has_left_origin() && !s.player.has_guide() {
                <button
                    class="reset"
                    title="Take back all your changes"
                    onclick={send(on_command, Command::Reset)}
                >
                    { "Reset run" }
                </button>
            }
            if is_embedded {
                { system_button(props.is_system_enlarged, on_command) }
                <a
                    href="./"
                    target="_blank"
                    rel="noopener"
                    onclick={|e: MouseEvent| platform::point_link_at_full_page(&e)}
                >
                    { "Open in Lightcone" }
                </a>
            }
        </>
    };

    let description = html! {
        if props.shows_description && !is_embedded {
            { description(&s, on_command) }
        }
    };
    title_frame(heading, menus, is_searching, description)
}

pub(crate) fn title_frame(
    heading: Html,
    menus: Html,
    is_searching: bool,
    description: Html,
) -> Html {
    let class = classes!("menus", is_searching.then_some("searching"));
    html! {
        <div class="title-bar">
            { heading }
            <div {class} role="toolbar" aria-label="Menus">{ menus }</div>
            { description }
        </div>
    }
}

/// Names the switches that are on, if there are any.
pub(crate) fn broken_warning(s: &Session) -> Option<Html> {
    let switches = &s.run().scenario().setup.broken;
    (!switches.is_empty()).then(|| {
        let names = identifier_to_words(&switches.join(", "));
        html! {
            <strong class="broken">{ format!("Broken on purpose: {names}.") }</strong>
        }
    })
}

fn description(s: &Session, on_command: &Callback<Command>) -> Html {
    let compare = Command::Branch(BranchCommand::CompareWithNew(
        CompareTarget::CorrectProtocol,
    ));
    let subtitle = s.run().scenario().replacements().apply(&s.subtitle());
    html! {
        <p class="description">
            if let Some(warning) = broken_warning(s) {
                { warning }
                <button class="link inline" onclick={send(on_command, compare)}>
                    { "Compare with the correct run" }
                </button>
            }
            <span
                title={s.has_running_subtitle().then(|| subtitle.clone())}
            >
                { in_reading_order(&subtitle).into_owned() }
            </span>
        </p>
    }
}

/// Makes a view the main picture or, if it is that already, the diagram.
pub(super) fn enlarge_command(view: ViewId, is_enlarged: bool) -> Command {
    if is_enlarged {
        LayoutCommand::SetMainArea(MainArea::Diagram).into()
    } else {
        ScreenCommand::Enlarge(view).into()
    }
}

pub(crate) fn system_button(is_enlarged: bool, on_command: &Callback<Command>) -> Html {
    let command = enlarge_command(ViewId::System, is_enlarged);
    let title = if is_enlarged {
        "Make the diagram the main picture again"
    } else {
        "Show what each process holds now, and the messages on their way"
    };
    html! {
        <button
            class="quiet"
            aria-pressed={is_enlarged.to_string()}
            {title}
            onclick={send(on_command, command)}
        >
            { "System" }
        </button>
    }
}

fn draw_button(s: &Session, on_command: &Callback<Command>) -> Html {
    html! {
        <button
            class="quiet"
            aria-pressed={s.view.is_drawing(&s.document).to_string()}
            title="Add, move and delete events and messages"
            onclick={send(on_command, DrawCommand::Toggle)}
        >
            { "Draw" }
        </button>
    }
}

fn tools_menu(s: &Session, props: &Props, on_command: &Callback<Command>) -> Html {
    let is_embedded = props.mode.is_embedded();
    let item = |text: &str, key: &str, command: Command| menu_item(text, key, command, on_command);
    let screen = |text: &str, command: ScreenCommand| item(text, "", Command::Screen(command));
    let tools = |group: &[Tool]| {
        let offered = group
            .iter()
            .filter(|tool| props.tools.contains(tool) && !is_embedded);
        offered
            .map(|tool| screen(tool.title(), ScreenCommand::OpenTool(Some(*tool))))
            .collect::<Html>()
    };
    let is_phone = platform::is_narrow_screen();
    html! {
        <Dropdown class="quiet" text="Tools">
            <h3>{ "Look closer" }</h3>
            if is_phone && !is_embedded {
                { screen("What happens", ScreenCommand::ShowSheet(Sheet::Section(Section::Steps))) }
                { screen("Why?", ScreenCommand::ShowSheet(Sheet::Section(Section::Why))) }
            }
            { tools(&[Tool::Events, Tool::Metrics, Tool::History, Tool::MemoryTrace]) }
            { item(
                if s.view.cut.is_some() {
                    "Remove the cut"
                } else {
                    "Draw a cut"
                },
                "c",
                Command::ToggleCut,
            ) }
            <hr/>
            <h3>{ "Try other runs" }</h3>
            if is_phone && can_draw(s.run()) {
                { item("Draw", "", Command::Draw(DrawCommand::Toggle)) }
            }
            if !is_embedded {
                { item("Script", "`", Command::Script(ScriptCommand::Show { open: true })) }
                { item("Experiment", "", ExperimentCommand::Open(None).into()) }
            }
            { tools(&[Tool::Branches]) }
            { item("Compare runs", "", Command::RunDialog(Some(RunDialog::Compare))) }
            { tools(&[Tool::Explore]) }
            if !is_embedded {
                <hr />
                { screen("Settings…", ScreenCommand::Expand(Section::Settings, true)) }
            }
        </Dropdown>
    }
}
