//! Arranges the lab screen: the title, the diagram, the panes and the column.

use super::App;
use crate::model::Model;
use crate::model::command::{Command, RunDialog};
use crate::model::panel_layout::{MainArea, PanelSlot, SplitterEdge};
use crate::model::screen::{ScreenCommand, Section, Sheet, Tool};
use crate::platform;
use crate::ui::branches::{BranchesPanel, CompareBar};
use crate::ui::context::PageMode;
use crate::ui::context_menu::ContextMenu;
use crate::ui::controls::Splitter;
use crate::ui::diagram::{CutBar, Diagram, DrawingBar, EventTooltip, Legend};
use crate::ui::explore::ExplorePanel;
use crate::ui::forms::{CompareDialog, NetworkSection, NewRunDialog, RequestSection, SettingsSection};
use crate::ui::history_check::HistoryPanel;
use crate::ui::memory_trace::MemoryTracePanel;
use crate::ui::panels::{ActionList, EventTable, MetricsPanel, RulesSection, WhySection, rules_summary};
use crate::ui::screen::{Panes, SectionProps, TitleBar, ToolPane};
use crate::ui::steps::{CurrentStep, StepsSection};
use crate::ui::workers::progress_bar;
use crate::ui::{guide, presentation, program};
use lightcone_core::base::format::with_thousands;
use lightcone_core::diagram::theme::Theme;
use lightcone_guides::language::CLUSTER_VIEW;
use yew::prelude::*;

/// Views that a presentation enlarges.
const ENLARGED_VIEWS: [&str; 2] = [CLUSTER_VIEW, "Ring"];

const SECTIONS: [Section; 6] =
    [Section::Settings, Section::Steps, Section::Network, Section::Request, Section::Why, Section::Rules];

impl App {
    pub(super) fn page_class(&self) -> Classes {
        let cx = &self.cx;
        let is_arranged_by_user = !cx.diagram_only && cx.mode == PageMode::Normal && !cx.is_phone();
        let flags = [
            ("page", true),
            ("no-panes", !self.shows_panes()),
            ("no-column", !self.has_column()),
            ("no-diagram", !cx.diagram_only && cx.is_diagram_covered()),
            ("fresh", cx.throttle.is_laying_out()),
            ("guided", cx.guide.player.is_some()),
            ("programming", program::shows_editor(cx)),
            ("compact", self.is_compact()),
            ("coding", cx.screen.sheet == Sheet::Code),
            ("alone", cx.diagram_only),
            ("comparing", cx.store.read().comparison().is_some()),
            // The other modes have no buttons that would bring the diagram back.
            ("swapped", is_arranged_by_user && cx.layout.main_area == MainArea::Views),
            ("whole", is_arranged_by_user && cx.layout.main_area == MainArea::Whole),
        ];
        let mut class: Classes = flags.into_iter().filter(|(_, is_set)| *is_set).map(|(name, _)| name).collect();
        match &cx.mode {
            PageMode::Normal => {}
            PageMode::Presentation => {
                class.push("present");
                let views = cx.screen.presented_views(&cx.store.read());
                class
                    .push(views.iter().any(|title| ENLARGED_VIEWS.contains(&title.as_str())).then_some("with-picture"));
            }
            PageMode::Embed(parts) => {
                class.push("embed");
                class.extend(parts.iter().map(|part| format!("with-{part}")).collect::<Vec<_>>());
            }
        }
        class
    }

    /// Beside the editor, the sections lie above and below the diagram until one of them is expanded.
    fn is_compact(&self) -> bool {
        let cx = &self.cx;
        let is_wide = cx.mode == PageMode::Normal && !cx.is_phone();
        is_wide && program::shows_editor(cx) && !cx.screen.has_expanded_section() && cx.guide.player.is_none()
    }

    fn shows_panes(&self) -> bool {
        match &self.cx.mode {
            PageMode::Presentation => true,
            _ if self.cx.is_phone() => self.cx.screen.sheet == Sheet::Pane || self.is_code_missing(),
            _ => self.cx.layout.is_open(PanelSlot::Below),
        }
    }

    fn is_code_missing(&self) -> bool {
        self.cx.screen.sheet == Sheet::Code && !program::shows_editor(&self.cx)
    }

    fn shows_section(&self, section: Section) -> bool {
        let cx = &self.cx;
        match (&cx.mode, section) {
            (PageMode::Presentation, _) => false,
            (PageMode::Embed(parts), _) => parts.iter().any(|part| Section::of_part(part) == Some(section)),
            _ if cx.is_phone() => cx.screen.sheet == Sheet::Section(section),
            (_, Section::Settings) => cx.screen.is_expanded(section),
            (_, Section::Steps) if cx.guide.player.is_some() => false,
            (_, Section::Steps | Section::Rules) if self.is_compact() => false,
            (_, Section::Request) if self.is_compact() && cx.store.read().lab().spec().operations.is_empty() => false,
            _ => cx.layout.is_open(PanelSlot::Section(section)),
        }
    }

    fn has_column(&self) -> bool {
        let has_text = self.cx.guide.player.is_some() || self.cx.mode == PageMode::Presentation;
        has_text || SECTIONS.into_iter().any(|section| self.shows_section(section))
    }

    /// The title, the diagram and the panes.
    pub(super) fn main_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let (cx, canvases) = (&self.cx, &self.cx.canvases);
        let tools: Vec<Tool> = Tool::ALL.into_iter().map(|(tool, ..)| tool).filter(|tool| cx.has_tool(*tool)).collect();
        let has_step_card = (cx.is_phone() || cx.mode.is_embedded()) && cx.guide.player.is_none();
        let splitter = |edge: SplitterEdge| html! { <Splitter {edge} size={cx.layout.size_px(edge)} {on_command} /> };
        html! {
            <main class="middle">
                <TitleBar model={model.clone()} mode={cx.mode.clone()} layout={cx.layout.clone()} {tools}
                    is_search_open={cx.screen.is_search_open} shows_description={cx.guide.player.is_none()} {on_command} />
                <section class="card diagram" aria-label="Space-time diagram">
                    <DrawingBar model={model.clone()} {on_command} />
                    <CutBar model={model.clone()} {on_command} />
                    <Diagram model={model.clone()} canvas={canvases.diagram.clone()} scene={canvases.scene.clone()} {on_command} />
                    <Legend footer={canvases.footer()} theme={cx.theme} {on_command} />
                    <EventTooltip model={model.clone()} canvas={canvases.diagram.clone()} scene={canvases.scene.clone()} for_compared_run={false} />
                    <CompareBar model={model.clone()} canvas={canvases.compared.clone()} scene={canvases.compared_scene.clone()} {on_command} />
                </section>
                if has_step_card { <CurrentStep model={model.clone()} has_why_link={cx.is_phone()} {on_command} /> }
                { splitter(SplitterEdge::Below) }
                <div class={classes!("views", cx.screen.tool.map(|_| "with-tool"))} hidden={!self.shows_panes()}>{ self.panes_view(model, on_command) }</div>
                { splitter(SplitterEdge::Right) }
                if let Some(menu) = cx.dialogs.context_menu { <ContextMenu model={model.clone()} {menu} {on_command} /> }
            </main>
        }
    }

    fn panes_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let (cx, s) = (&self.cx, model.get());
        let tool = cx.screen.tool.filter(|_| cx.mode != PageMode::Presentation);
        let mut views: Vec<(usize, String)> = match cx.mode {
            _ if tool.is_some() || !self.shows_panes() => Vec::new(),
            PageMode::Presentation => cx.screen.presented_views(&s).into_iter().enumerate().collect(),
            _ => cx.screen.panes(&s).into_iter().enumerate().collect(),
        };
        // Two runs side by side need the whole width for one view.
        if cx.mode != PageMode::Presentation && (platform::is_narrow_screen() || s.comparison().is_some()) {
            let shown = cx.screen.single_pane(&s);
            views.retain(|(pane, _)| *pane == shown);
        }
        html! { <>
            <Panes model={model.clone()} {views} animation={cx.canvases.cluster_animation.clone()} {on_command} />
            if let Some(tool) = tool {
                <ToolPane model={model.clone()} {tool} is_maximised={cx.layout.main_area == MainArea::Whole} {on_command}>
                    { self.tool_view(tool, model.clone(), on_command) }
                </ToolPane>
            }
        </> }
    }

    fn tool_view(&self, tool: Tool, model: Model, on_command: &Callback<Command>) -> Html {
        match tool {
            Tool::Events => html! { <EventTable {model} {on_command} /> },
            Tool::Metrics => html! { <MetricsPanel {model} {on_command} /> },
            Tool::Branches => html! { <BranchesPanel {model} {on_command} /> },
            Tool::ActionList => html! { <ActionList {model} {on_command} /> },
            Tool::Explore => {
                html! { <ExplorePanel {model} explorer={self.explore.model()} challenge={self.challenge.model()} {on_command} /> }
            }
            Tool::History => html! {
                <HistoryPanel {model} checker={self.history_check.model()} dark={self.cx.theme == Theme::Dark} {on_command} />
            },
            Tool::MemoryTrace => html! { <MemoryTracePanel viewer={self.memory_trace.model()} {on_command} /> },
        }
    }

    /// Hidden sections stay mounted, so that forms keep what the user has typed.
    pub(super) fn column_view(&self, model: &Model, on_command: &Callback<Command>) -> Html {
        let highlighted = guide::highlighted_parts(&self.cx).unwrap_or_default();
        let section = |section: Section| {
            let props = SectionProps {
                model: model.clone(),
                section,
                is_expanded: self.cx.screen.is_expanded(section),
                is_hidden: !self.shows_section(section),
                is_highlighted: highlighted.split(' ').any(|part| Section::of_part(part) == Some(section)),
                covers_pane: self.cx.is_phone(),
                on_command: on_command.clone(),
            };
            match section {
                Section::Settings => html! { <SettingsSection ..props /> },
                Section::Steps => html! { <StepsSection ..props /> },
                Section::Network => html! { <NetworkSection ..props /> },
                Section::Request => html! { <RequestSection ..props /> },
                Section::Why => html! { <WhySection ..props /> },
                Section::Rules => html! { <RulesSection ..props /> },
            }
        };
        html! {
            <aside class="right" aria-label="Steps, actions and explanations">
                { guide::view(&self.cx, model, on_command) }
                if self.cx.mode != PageMode::Presentation {
                    <div class="sections" key={model.get().lab().spec().id}>{ for SECTIONS.map(section) }</div>
                }
            </aside>
        }
    }

    /// The buttons that put a section into the place of a phone's pane.
    pub(super) fn phone_bar_view(&self, on_command: &Callback<Command>) -> Html {
        if !self.cx.is_phone() {
            return html! {};
        }
        let button = |sheet: Sheet, text: Html| {
            let is_open = self.cx.screen.sheet == sheet;
            let command = match sheet {
                _ if is_open => ScreenCommand::ShowSheet(Sheet::Pane),
                Sheet::Section(Section::Rules) => ScreenCommand::Expand(Section::Rules, true),
                _ => ScreenCommand::ShowSheet(sheet),
            };
            let onclick = on_command.reform(move |_| Command::Screen(command.clone()));
            html! { <button aria-expanded={is_open.to_string()} {onclick}>{ text }</button> }
        };
        let (sign, _) = rules_summary(self.cx.store.read().run());
        html! {
            <nav class="phone-bar" aria-label="Sections">
                if program::shows_editor(&self.cx) { { button(Sheet::Code, "Code".into()) } }
                { button(Sheet::Section(Section::Network), "Delays and failures".into()) }
                { button(Sheet::Section(Section::Request), "Request".into()) }
                { button(Sheet::Section(Section::Rules), html! { <><span class={sign} aria-hidden="true" />{ "Rules" }</> }) }
            </nav>
        }
    }

    /// The control that leads from a reduced page to the whole one.
    pub(super) fn exit_control_view(&self, on_command: &Callback<Command>) -> Html {
        if self.cx.diagram_only {
            return html! { <button class="alone-end" onclick={on_command.reform(|_| Command::DiagramOnly)}>{ "Show all panels" }</button> };
        }
        if self.cx.mode == PageMode::Presentation {
            return presentation::speaker_controls(&self.cx, on_command);
        }
        html! {}
    }

    /// The progress bar of a long seek or export.
    pub(super) fn progress_view(&self, on_command: &Callback<Command>) -> Html {
        if let Some((goal_us, now_us)) = self.cx.store.read().long_seek_progress() {
            let progress_text = format!("{} ms", with_thousands(now_us as u64 / 1000));
            return progress_bar("Simulating", now_us as u64, goal_us as u64, progress_text, on_command);
        }
        self.export.progress_view(on_command)
    }

    pub(super) fn run_dialog_view(&self, on_command: &Callback<Command>) -> Html {
        match self.cx.dialogs.run_dialog {
            Some(RunDialog::New) => html! { <NewRunDialog model={self.cx.store.model()} {on_command} /> },
            Some(RunDialog::Compare) => html! { <CompareDialog model={self.cx.store.model()} {on_command} /> },
            None => Html::default(),
        }
    }
}
