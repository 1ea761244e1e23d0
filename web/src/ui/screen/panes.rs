//! The area below the diagram: two panes with a menu of views each, or one tool.

use super::title_bar::{enlarge_command, system_button};
use crate::ui::branches::ComparedView;
use crate::ui::controls::{Dropdown, close_dropdown, menu_choice, send};
use crate::ui::glossary::with_glossary_terms;
use crate::ui::panels::{ClockTable, LabPanel, RelationView};
use crate::ui::program::variables_view;
use crate::ui::system::{SystemAnimation, SystemView};
use lightcone_base::format::format_ms;
use lightcone_export::table::{TableFormat, TextTable};
use lightcone_figures::panel_description;
use lightcone_model::Model;
use lightcone_model::features::branches::compare_tables::TableComparison;
use lightcone_model::features::inspector::clock_table::clock_table;
use lightcone_model::page::command::{Command, LayoutCommand};
use lightcone_model::page::panel_layout::MainArea;
use lightcone_model::page::parts::Part;
use lightcone_model::page::screen::{
    ScreenCommand, Tool, ViewId, all_views, combined_view, is_variables,
};
use lightcone_model::session::Session;
use lightcone_model::session::descriptions::{event_table, metrics_table};
use lightcone_split::split_point;
use lightcone_trace::frame::Panel;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct PanesProps {
    pub model: Model,
    /// The pane's number and its view.
    pub views: Vec<(usize, ViewId)>,
    /// The entries of each pane's menu.
    pub offered: Vec<ViewId>,
    pub is_enlarged: bool,
    pub has_card_actions: bool,
    pub card_font_min_px: f32,
    pub animations: [SystemAnimation; 2],
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn Panes(props: &PanesProps) -> Html {
    let PanesProps {
        model,
        views,
        animations: [animation, other_animation],
        on_command,
        ..
    } = props;
    let s = model.get();
    let system_pane = views
        .iter()
        .find(|(_, view)| *view == ViewId::System)
        .map(|(pane, _)| *pane);
    let content = |view: &ViewId| render_view(&s, model, view, on_command);
    let others = views.iter().filter(|(_, view)| *view != ViewId::System);

    let names = system_pane.and_then(|_| s.document.compared_names());
    let system = html! {
        <div class="systems">
            <div>
                if let Some([name, _]) = &names {
                    <b>{ name }</b>
                }
                <SystemView
                    model={model.clone()}
                    animation={animation.clone()}
                    is_shown={system_pane.is_some()}
                    has_buttons={props.has_card_actions && names.is_none()}
                    font_min_px={props.card_font_min_px}
                    {on_command}
                />
            </div>
            if let Some([_, name]) = &names {
                <div>
                    <b>{ name }</b>
                    <SystemView
                        model={model.clone()}
                        animation={other_animation.clone()}
                        is_shown=true
                        has_buttons=false
                        font_min_px={props.card_font_min_px}
                        is_compared=true
                        {on_command}
                    />
                </div>
            }
        </div>
    };
    html! {
        <>
            { render_pane(props, system_pane, &ViewId::System, system) }
            { for others
                .map(|(pane, view)| render_pane(props, Some(*pane), view, content(view))) }
        </>
    }
}

/// The content of any view but System.
fn render_view(s: &Session, model: &Model, view: &ViewId, on_command: &Callback<Command>) -> Html {
    match view {
        ViewId::Relation => html! {
            <RelationView model={model.clone()} {on_command} />
        },
        ViewId::ClockTable => html! {
            <ClockTable model={model.clone()} {on_command} />
        },
        _ if s.document.comparison().is_some() => compared_view(model, view),
        _ if is_variables(view) && s.document.program().is_some() => {
            variables_view(model, on_command)
        }
        // The key keeps a view from inheriting the previous one's scroll position.
        _ => {
            let model = model.clone();
            html! {
                <LabPanel key={view.to_key()} {model} view={view.clone()} {on_command} />
            }
        }
    }
}

#[split_point("tools")]
fn compared_view(model: &Model, view: &ViewId) -> Html {
    html! {
        <ComparedView model={model.clone()} view={view.clone()} />
    }
}

fn render_pane(
    PanesProps {
        model,
        views,
        offered,
        is_enlarged,
        on_command,
        ..
    }: &PanesProps,
    pane: Option<usize>,
    view: &ViewId,
    content: Html,
) -> Html {
    let s = model.get();
    let title: &str = &view.title_among(s.document.panels());
    let panel = view.panel(s.document.panels());
    let is_table = panel.is_some_and(|panel| !is_picture(panel)) || *view == ViewId::ClockTable;
    let owned_view = view.clone();
    let table = move |s: &Session| match s.shown_panel(&owned_view) {
        Some((panel, _)) => table_of(panel),
        None => clock_table(s),
    };
    let hint = pane_hint(&s, view);

    let model = model.clone();
    let copy = is_table.then(|| copy_formats(Rc::new(move || table(&model.get())), on_command));
    let header = html! {
        <>
            if let Some(pane) = pane {
                { view_picker(&s, pane, view, panel, offered, copy, on_command) }
            }
            if !hint.is_empty() {
                <small>{ hint }</small>
            }
            // A phone's title leaves no room for this button.
            if *view != ViewId::System && crate::platform::is_narrow_screen() {
                { system_button(false, on_command) }
            }
            if pane.is_some() {
                { enlarge_button(view, title, *is_enlarged, on_command) }
            }
        </>
    };
    PaneFrame {
        pane,
        is_paired: views.len() > 1,
        is_table,
    }
    .render(title, header, content)
}

/// A few words beside a view's title.
fn pane_hint(s: &Session, view: &ViewId) -> String {
    if let Some((_, Some(at_us))) = s.shown_panel(view)
        && s.document.comparison().is_none()
    {
        return format!("As it was at {}", format_ms(at_us));
    }
    let hint = match view {
        ViewId::Relation | ViewId::ClockTable if s.document.comparison().is_some() => {
            "Only the first of the two runs"
        }
        ViewId::System => "Click a card, message or link",
        ViewId::Relation if crate::platform::matches_media("(pointer: coarse)") => {
            "Press and hold a second event"
        }
        ViewId::Relation => "Shift-click a second event",
        _ => "",
    };
    hint.into()
}

fn enlarge_button(
    view: &ViewId,
    title: &str,
    is_enlarged: bool,
    on_command: &Callback<Command>,
) -> Html {
    let text = if is_enlarged { "Shrink" } else { "Enlarge" };
    let onclick = send(on_command, enlarge_command(view.clone(), is_enlarged));
    html! {
        <button class="quiet more enlarge" aria-label={format!("{text} {title}")} {onclick}>
            { text }
        </button>
    }
}

pub(crate) struct PaneFrame {
    /// Without a number, the pane is hidden.
    pub pane: Option<usize>,
    pub is_paired: bool,
    pub is_table: bool,
}

impl PaneFrame {
    pub(crate) fn render(self, title: &str, header: Html, content: Html) -> Html {
        let place = [
            (self.pane == Some(0)).then_some("left"),
            self.is_paired.then_some("paired"),
        ];
        html! {
            <section
                class={classes!("pane", place[0], place[1], self.is_table.then_some("with-table"))}
                aria-label={title.to_string()}
                hidden={self.pane.is_none()}
            >
                <header>{ header }</header>
                { content }
            </section>
        }
    }
}

fn is_picture(panel: &Panel) -> bool {
    matches!(panel, Panel::Graph { .. } | Panel::Ring { .. })
}

fn view_picker(
    s: &Session,
    pane: usize,
    view: &ViewId,
    panel: Option<&Panel>,
    offered: &[ViewId],
    copy: Option<Html>,
    on_command: &Callback<Command>,
) -> Html {
    let compared = s
        .document
        .comparison()
        .map(|comparison| comparison.run.views());
    let choice = |other: &ViewId| {
        let mut text = other.title_among(s.document.panels());
        if let (ViewId::Own(_), Some(compared)) = (other, &compared)
            && TableComparison::new(other, [s.document.panels(), compared]).has_differences()
        {
            text += " (differs)";
        }
        let command = ScreenCommand::SetPane(pane, other.clone());
        menu_choice(&text, other == view, command, on_command)
    };

    let description = match (panel, view) {
        (Some(panel), _) => with_glossary_terms(panel_description(panel).to_string()),
        (_, ViewId::System) => {
            "What each process holds, and the messages on their way. Click a card, \
             message or link for its options. Drag a card to move it, or Shift-drag a line to \
             partition the network."
                .into()
        }
        (_, ViewId::Relation) => "Compares the vector clocks of two events, entry by entry.".into(),
        _ => "The clock of a process before and after each of its events. Changed entries are \
              bold."
            .into(),
    };

    let entry = combined_view(s, view).unwrap_or_else(|| view.clone());
    let details = all_views(s).filter(|other| combined_view(s, other).as_ref() == Some(&entry));
    let details: Vec<Html> = details.map(|other| choice(&other)).collect();
    let choices = html! {
        <>
            { for offered.iter().map(choice) }
            if !details.is_empty() {
                <h3>{ "In detail" }</h3>
                <div class="segmented wide">{ details }</div>
            }
        </>
    };
    pane_menu(
        &view.title_among(s.document.panels()),
        choices,
        copy,
        description,
    )
}

/// `copy` has the formats of a view that is a table.
pub(crate) fn pane_menu(title: &str, choices: Html, copy: Option<Html>, description: Html) -> Html {
    html! {
        <Dropdown
            class="quiet pane-menu"
            label={format!("View in this pane: {title}")}
            text={title.to_string()}
        >
            { choices }
            <hr />
            <p class="says">{ description }</p>
            { copy }
        </Dropdown>
    }
}

#[split_point("details")]
fn table_of(panel: &Panel) -> TextTable {
    TextTable::from_panel(panel).unwrap_or_default()
}

#[split_point("details")]
fn write_table(table: &TextTable, format: TableFormat) -> String {
    table.write(format)
}

/// The table is made only when it is copied.
pub(crate) fn copy_formats(
    table: Rc<dyn Fn() -> TextTable>,
    on_command: &Callback<Command>,
) -> Html {
    let item = |(format, name)| copy_item(name, format, table.clone(), on_command.clone());
    html! {
        <>
            <h3>{ "Copy as" }</h3>
            <div class="segmented wide" role="group" aria-label="Copy as">
                { for TableFormat::ALL.map(item) }
            </div>
        </>
    }
}

fn copy_item(
    name: &'static str,
    format: TableFormat,
    table: Rc<dyn Fn() -> TextTable>,
    on_command: Callback<Command>,
) -> Html {
    let onclick = move |e: MouseEvent| {
        close_dropdown(&e);
        let text = write_table(&table(), format);
        on_command.emit(Command::CopyText("table", text));
    };
    html! {
        <button {onclick} disabled={!crate::platform::has_part(Part::DETAILS)}>{ name }</button>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ToolPaneProps {
    pub model: Model,
    pub tool: Tool,
    pub is_maximised: bool,
    pub on_command: Callback<Command>,
    pub children: Html,
}

#[component]
pub(crate) fn ToolPane(
    ToolPaneProps {
        model,
        tool,
        is_maximised,
        on_command,
        children,
    }: &ToolPaneProps,
) -> Html {
    let copy = |table: fn(&Session) -> TextTable| {
        let model = model.clone();
        let label = format!("Copy {}", tool.title());
        html! {
            <Dropdown class="quiet bare more" {label} text="Copy">
                { copy_formats(Rc::new(move || table(&model.get())), on_command) }
            </Dropdown>
        }
    };
    let area = if *is_maximised {
        MainArea::Diagram
    } else {
        MainArea::Whole
    };
    let buttons = html! {
        <>
            if *tool == Tool::Events {
                { copy(event_table) }
            }
            if *tool == Tool::Metrics {
                { copy(metrics_table) }
            }
            <button
                class="quiet more maximise"
                aria-pressed={is_maximised.to_string()}
                title="Fill the window with this tool (w)"
                onclick={send(on_command, LayoutCommand::SetMainArea(area))}
            >
                { "Maximise" }
            </button>
        </>
    };
    let on_close = send(on_command, ScreenCommand::OpenTool(None));
    tool_frame(tool.id(), tool.title(), buttons, on_close, children.clone())
}

pub(crate) fn tool_frame(
    id: &'static str,
    title: &'static str,
    buttons: Html,
    on_close: Callback<MouseEvent>,
    content: Html,
) -> Html {
    html! {
        <section class="pane tool" aria-label={title} key={id}>
            <header>
                <h2>{ title }</h2>
                { buttons }
                <button class="quiet more" onclick={on_close}>{ "Close" }</button>
            </header>
            <div class="pane-body tabbed" data-for={id}>{ content }</div>
        </section>
    }
}
