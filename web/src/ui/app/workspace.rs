//! Arranges the lab screen: the title, the diagram, the panes and the column.

use super::App;
use crate::platform;
use crate::ui::branches::{BranchesPanel, CompareBar};
use crate::ui::context_menu::ContextMenu;
use crate::ui::controls::{HelpDialog, HelpTopic, Magnification, Splitter, ViewArea, send};
use crate::ui::diagram::{CutBar, Diagram, DrawingBar, EventTooltip, Legend};
use crate::ui::explore::ExplorePanel;
use crate::ui::export::ExportDialog;
use crate::ui::forms::{
    CompareDialog, NetworkSection, NewRunDialog, RequestSection, SettingsSection,
};
use crate::ui::history_check::HistoryPanel;
use crate::ui::memory_trace::MemoryTracePanel;
use crate::ui::panels::{EventTable, MetricsPanel, RulesSection, WhySection, rules_summary};
use crate::ui::screen::{Panes, SectionFrame, SectionProps, TitleBar, ToolPane};
use crate::ui::steps::{CurrentStep, StepsSection};
use crate::ui::{documents, guide, presentation, program};
use lightcone_diagram::layout::legend::LegendSymbol;
use lightcone_model::Model;
use lightcone_model::features::guide::highlighted_parts;
use lightcone_model::features::imported::ImportedKind;
use lightcone_model::features::presentation::{card_font_min_px, is_state_machine};
use lightcone_model::features::program::shows_editor;
use lightcone_model::features::script;
use lightcone_model::page::command::{Command, RunDialog};
use lightcone_model::page::panel_layout::{MainArea, SplitterEdge};
use lightcone_model::page::parts::Part;
use lightcone_model::page::screen::{ScreenCommand, Section, Sheet, Tool, ViewId};
use lightcone_model::page::{PageMode, PanePlace, SECTIONS};
use lightcone_split::split_point;
use yew::prelude::*;

impl App {
    /// The classes for how the user has arranged the screen.
    pub(super) fn layout_class(&self) -> Classes {
        let page = &self.page;
        set_classes(&[
            ("page", true),
            ("no-panes", !page.shows_panes()),
            ("panes-beside", page.pane_place() == PanePlace::Beside),
            ("no-column", !page.has_column()),
            (
                "no-diagram",
                !page.diagram_only && page.is_diagram_covered(),
            ),
            ("alone", page.diagram_only),
            ("enlarged", page.main_area() == MainArea::Views),
            ("whole", page.main_area() == MainArea::Whole),
        ])
    }

    pub(super) fn page_class(&self) -> Classes {
        let page = &self.page;
        let flags = [
            ("fresh", page.is_laying_out()),
            ("with-rows", page.shows_rows()),
            ("present", page.is_presenting()),
            ("scrolling", page.store.read().has_running_subtitle()),
            ("guided", page.guide.player.is_some()),
            (
                "with-program",
                page.store.read().document.program().is_some(),
            ),
            ("programming", shows_editor(page)),
            ("with-lane-buttons", page.offers_lane_actions()),
            ("scripting", script::is_shown(page)),
            ("holding", page.store.read().lists_held_messages()),
            (
                "sketching",
                page.store
                    .read()
                    .view
                    .is_drawing(&page.store.read().document),
            ),
            (
                "inspecting",
                page.store.read().view.selection.selected()[0].is_some(),
            ),
            ("asking", self.page.puts_event_first()),
            ("compact", self.page.is_compact()),
            ("coding", page.screen.sheet == Sheet::Code),
            (
                "comparing",
                page.store.read().document.comparison().is_some(),
            ),
        ];
        let mut class = classes!(self.layout_class(), set_classes(&flags));
        if let PageMode::Embed(parts) = &page.mode {
            class.push("embed");
            class.extend(parts.iter().map(|part| format!("with-{part}")));
        }
        class
    }

    /// The title, the diagram and the panes.
    pub(super) fn main_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let page = &self.page;
        let canvases = &self.page.canvases;
        let tools: Vec<Tool> = Tool::ALL
            .into_iter()
            .map(|(tool, ..)| tool)
            .filter(|tool| page.has_tool(*tool))
            .collect();
        let magnification = presentation::magnification(page);
        let can_edit_steps =
            page.mode == PageMode::Normal && page.has_sentences_in_rows() && !page.diagram_only;
        let has_why_link = page.is_phone();
        let has_step_card = (page.is_phone() || page.mode.is_embedded())
            && page.guide.player.is_none()
            && !page.has_sentences_in_rows();
        html! {
            <main class="middle">
                if !page.is_presenting() {
                    <TitleBar
                        model={model.clone()}
                        mode={page.mode.clone()}
                        layout={page.layout.clone()}
                        {tools}
                        is_search_open={page.screen.is_search_open}
                        is_system_enlarged={page.enlarged_view() == Some(ViewId::System)}
                        shows_description={page.guide.player.is_none()}
                        {on_command}
                    />
                }
                <section
                    class="card diagram"
                    aria-label="Space-time diagram"
                    data-magnification={magnification.attribute()}
                    style={magnification.style()}
                >
                    { deferred!(<DrawingBar model={page.store.model_without_playback()} {on_command} />) }
                    { deferred!(<CutBar model={model.clone()} {on_command} />) }
                    <Diagram
                        model={model.clone()}
                        canvas={self.browser.diagram.clone()}
                        scene={canvases.scene.clone()}
                        shows_rows={page.shows_rows()}
                        has_lane_actions={page.offers_lane_actions()}
                        {can_edit_steps}
                        lane_positions={canvases.lane_positions()}
                        {on_command}
                    />
                    <Legend footer={canvases.footer()} theme={page.theme} {on_command} />
                    { deferred!(<EventTooltip
                        model={model.clone()}
                        canvas={self.browser.diagram.clone()}
                        scene={canvases.scene.clone()}
                        for_compared_run=false
                    />) }
                    if model.get().document.comparison().is_some() {
                        { self.comparison_view(model, on_command) }
                    }
                </section>
                if has_step_card {
                    <CurrentStep
                        model={model.clone()}
                        {has_why_link}
                        can_edit={page.mode == PageMode::Normal}
                        {on_command}
                    />
                } else if page.is_presenting() && page.guide.player.is_none() {
                    { presentation::caption(page, on_command) }
                }
                { self.lower_area(
                    page.shown_tool().is_some(),
                    self.panes_view(model, on_command),
                    on_command,
                ) }
                if let Some(menu) = page.dialogs.context_menu {
                    // A menu that turns into a form is mounted again, which gives its first field the focus.
                    { deferred!(<ContextMenu key={u8::from(menu.target.is_form())} model={model.clone()} {menu} {on_command} />) }
                }
            </main>
        }
    }

    /// The area for the panes or a tool, with the splitters around it.
    pub(super) fn lower_area(
        &self,
        has_tool: bool,
        content: Html,
        on_command: &Callback<Command>,
    ) -> Html {
        let page = &self.page;
        let splitter = |edge: SplitterEdge| {
            html! {
                <Splitter {edge} size={page.layout.size_px(edge)} {on_command} />
            }
        };
        let magnification = match page.enlarged_view() {
            // Its type follows the room by itself.
            Some(ViewId::System) => Some(Magnification::NONE),
            Some(view) if is_state_machine(page, &view) => Some(Magnification::NONE),
            _ if page.main_area() != MainArea::Diagram && !has_tool => None,
            _ => Some(presentation::magnification(page)),
        };
        html! {
            <>
                { splitter(SplitterEdge::Below) }
                <ViewArea
                    class={classes!("views", has_tool.then_some("with-tool"))}
                    hidden={!page.shows_panes()}
                    {magnification}
                >
                    { content }
                </ViewArea>
                { splitter(SplitterEdge::Right) }
            </>
        }
    }

    fn panes_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let page = &self.page;
        // A guide may open a tool before its code has arrived.
        let tool = if platform::has_part(Part::All) {
            page.shown_tool()
        } else {
            None
        };
        html! {
            <>
                <Panes
                    model={model.clone()}
                    views={page.shown_views()}
                    offered={page.offered_views()}
                    is_enlarged={page.enlarged_view().is_some()}
                    has_card_actions={page.offers_card_actions()}
                    card_font_min_px={card_font_min_px(page)}
                    animations={self.browser.system_animations.clone()}
                    {on_command}
                />
                if let Some(tool) = tool {
                    { self.tool_pane(tool, model, on_command) }
                }
            </>
        }
    }

    #[split_point("tools", App)]
    fn tool_pane(&self, tool: Tool, model: &Model, on_command: &Callback<Command>) -> Html {
        html! {
            <ToolPane
                model={model.clone()}
                {tool}
                is_maximised={self.page.layout.main_area == MainArea::Whole}
                {on_command}
            >
                { self.tool_view(tool, model.clone(), on_command) }
            </ToolPane>
        }
    }

    fn tool_view(&self, tool: Tool, model: Model, on_command: &Callback<Command>) -> Html {
        match tool {
            Tool::Events => html! {
                <EventTable {model} {on_command} />
            },
            Tool::Metrics => html! {
                <MetricsPanel {model} {on_command} />
            },
            Tool::Branches => html! {
                <BranchesPanel {model} {on_command} />
            },
            Tool::Explore => {
                html! {
                    <ExplorePanel
                        {model}
                        explorer={self.page.explore.model()}
                        challenge={self.page.challenge.model()}
                        {on_command}
                    />
                }
            }
            Tool::History => html! {
                <HistoryPanel
                    {model}
                    file={self.page.file_of_kind(ImportedKind::History)}
                    canvas={self.browser.history.clone()}
                    {on_command}
                />
            },
            Tool::MemoryTrace => {
                html! {
                    <MemoryTracePanel viewer={self.page.memory_trace.model()} {on_command} />
                }
            }
        }
    }

    /// Hidden sections stay mounted, so that forms keep what the user has typed.
    pub(super) fn column_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let highlighted = highlighted_parts(&self.page).unwrap_or_default();
        let section = |section: Section| {
            let is_highlighted = highlighted
                .split(' ')
                .any(|part| Section::of_part(part) == Some(section));
            let frame = SectionFrame {
                is_highlighted,
                ..self.section_frame(section, on_command)
            };
            let model = match section {
                Section::Settings => self.page.store.model_without_playback(),
                _ => model.clone(),
            };
            section_view(section, model, frame)
        };
        let is_shown = |section: &Section| self.page.shows_section(*section);
        let mut shown = SECTIONS.into_iter().filter(is_shown);
        let class = set_classes(&[
            ("sections", true),
            ("with-steps", is_shown(&Section::Steps)),
            ("empty", shown.clone().next().is_none()),
            (
                "with-expanded",
                shown.any(|section| self.page.screen.is_expanded(section)),
            ),
        ]);
        html! {
            <aside class="right" aria-label="Steps, actions and explanations">
                if self.page.guide.player.is_some() {
                    { guide::view(&self.page, model, on_command) }
                }
                <div
                    {class}
                    key={model.get().lab().spec().id}
                >
                    { for SECTIONS.map(section) }
                    if let Some(player) = self.page.guide_with_optional_controls() {
                        { guide::controls_button(&player, on_command) }
                    }
                </div>
                if self.page.mode == PageMode::Normal && !platform::is_narrow_screen() {
                    { skip_link("Export", "#export") }
                }
            </aside>
        }
    }

    pub(super) fn section_frame(
        &self,
        section: Section,
        on_command: &Callback<Command>,
    ) -> SectionFrame {
        SectionFrame {
            section,
            is_expanded: self.page.screen.is_expanded(section),
            is_hidden: !self.page.shows_section(section),
            is_highlighted: false,
            covers_pane: self.page.is_phone(),
            on_command: on_command.clone(),
        }
    }

    pub(super) fn sheet_button(
        &self,
        sheet: Sheet,
        text: Html,
        on_command: &Callback<Command>,
    ) -> Html {
        let is_open = self.page.screen.sheet == sheet;
        let command = match sheet {
            _ if is_open => ScreenCommand::ShowSheet(Sheet::Pane),
            Sheet::Section(Section::Rules) => ScreenCommand::Expand(Section::Rules, true),
            _ => ScreenCommand::ShowSheet(sheet),
        };
        let onclick = send(on_command, command);
        html! {
            <button aria-expanded={is_open.to_string()} {onclick}>{ text }</button>
        }
    }

    /// The buttons that put a section into the place of a phone's pane.
    pub(super) fn phone_bar_view(&self, on_command: &Callback<Command>) -> Html {
        if !self.page.is_phone() {
            return html! {};
        }
        let button = |sheet: Sheet, text: Html| self.sheet_button(sheet, text, on_command);
        let (sign, _) = rules_summary(self.page.store.read().run());
        html! {
            <nav class="phone-bar" aria-label="Sections">
                if self.page.store.read().document.program().is_some() {
                    { button(Sheet::Code, "Code".into()) }
                } else if self.page.store.read().document.has_script() {
                    { button(Sheet::Script, "Script".into()) }
                }
                { button(Sheet::Section(Section::Network), "Delays and failures".into()) }
                { button(Sheet::Section(Section::Request), "Request".into()) }
                { button(
                    Sheet::Section(Section::Rules),
                    html! { <><span class={sign} aria-hidden="true" />{ "Rules" }</> },
                ) }
            </nav>
        }
    }

    /// The control that leads from a reduced page to the whole one.
    pub(super) fn exit_control_view(&self, on_command: &Callback<Command>) -> Html {
        if self.page.diagram_only {
            return html! {
                <button class="alone-end" onclick={send(on_command, Command::DiagramOnly)}>
                    { "Show all panels" }
                </button>
            };
        }
        html! {}
    }

    /// Whichever dialog is open.
    pub(super) fn dialogs_view(&self, on_command: &Callback<Command>) -> Html {
        html! {
            <>
                if self.page.has_dialog() && platform::has_part(Part::All) {
                    { self.open_dialogs_view(on_command) }
                }
                if let Some(exercise_id) = self.page.documents.exercise_id {
                    { documents::exercise_view(&self.page, exercise_id, on_command) }
                }
            </>
        }
    }

    #[split_point("tools", App)]
    fn open_dialogs_view(&self, on_command: &Callback<Command>) -> Html {
        html! {
            <>
                { program::gallery_view(&self.page, on_command) }
                { self.run_dialog_view(on_command) }
                { self.help_view(on_command) }
                { self.export_view(on_command) }
                { documents::view(&self.page, on_command) }
            </>
        }
    }

    #[split_point("tools", App)]
    fn comparison_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let scene = self.page.canvases.compared_scene.clone();
        html! {
            <CompareBar
                model={model.clone()}
                canvas={self.browser.compared.clone()}
                {scene}
                {on_command}
            />
        }
    }

    fn export_view(&self, on_command: &Callback<Command>) -> Html {
        let page = &self.page;
        let Some(initial_options) = page.export.dialog_options else {
            return html! {};
        };
        let mut open_views = Vec::from_iter(page.shown_views().into_iter().map(|(_, view)| view));
        // System is nearly always open, so another view is more likely to be meant.
        if open_views.first() == Some(&ViewId::System) {
            open_views.rotate_left(1);
        }
        let file = page.export.file_kind.map(|kind| page.file_of_kind(kind));
        html! {
            <ExportDialog
                model={page.store.model()}
                {file}
                {initial_options}
                {open_views}
                enlarged_view={page.enlarged_view()}
                screen_size={page.canvases.diagram_size()}
                notice={page.notices.text().map(String::from)}
                {on_command}
            />
        }
    }

    fn help_view(&self, on_command: &Callback<Command>) -> Html {
        let page = &self.page;
        if !page.dialogs.help_open {
            return html! {};
        }
        let topic = if page.imported_kind().is_some() {
            HelpTopic::File
        } else if page.is_presenting() {
            HelpTopic::Stage
        } else {
            HelpTopic::Run
        };
        let symbols = if topic == HelpTopic::File {
            page.canvases.footer().legend
        } else {
            LegendSymbol::all(page.store.read().index())
        };
        html! {
            <HelpDialog {symbols} {topic} theme={page.theme} {on_command} />
        }
    }

    fn run_dialog_view(&self, on_command: &Callback<Command>) -> Html {
        match self.page.dialogs.run_dialog {
            Some(RunDialog::New) => {
                html! {
                    <NewRunDialog model={self.page.store.model()} {on_command} />
                }
            }
            Some(RunDialog::Compare) => {
                html! {
                    <CompareDialog model={self.page.store.model()} {on_command} />
                }
            }
            None => Html::default(),
        }
    }
}

pub(super) fn skip_link(name: &str, selector: &'static str) -> Html {
    skip_button(name, (move |_| platform::focus_selector(selector)).into())
}

pub(super) fn skip_button(name: &str, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button class="skip sr" {onclick}>{ format!("Skip to {name}") }</button>
    }
}

fn set_classes(flags: &[(&'static str, bool)]) -> Classes {
    flags
        .iter()
        .filter(|(_, is_set)| *is_set)
        .map(|(name, _)| *name)
        .collect()
}

fn section_view(section: Section, model: Model, frame: SectionFrame) -> Html {
    let props = SectionProps { model, frame };
    match section {
        Section::Settings => deferred!(<SettingsSection ..props />),
        Section::Steps => html! {
            <StepsSection ..props />
        },
        Section::Network => html! {
            <NetworkSection ..props />
        },
        Section::Request => html! {
            <RequestSection ..props />
        },
        Section::Why => html! {
            <WhySection ..props />
        },
        Section::Rules => html! {
            <RulesSection ..props />
        },
    }
}
