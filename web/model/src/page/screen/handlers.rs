//! Opens and closes the parts of the lab screen, and stores their arrangement.

use super::{ScreenCommand, Section, Sheet, Tool, ViewId};
use crate::features::diagram::canvas_state::SceneRef;
use crate::features::imported::{self, ImportedScreen};
use crate::features::log_viewer::{self, LogCommand};
use crate::page::command::LayoutCommand;
use crate::page::panel_layout::{MainArea, PanelLayout, PanelSlot};
use crate::page::platform::Region;
use crate::page::{Page, PageMode};
use crate::persistence::storage::{Storage, StorageArea};
use crate::session::ViewCommand;

pub(in crate::page) const TOOL_STORAGE_KEY: &str = "lightcone.panels";

/// Storage key prefix; the lab id follows.
const LAYOUT_STORAGE_PREFIX: &str = "lightcone.layout.";

/// A lab's stored layout.
pub(in crate::page) fn load_saved_layout(storage: &dyn Storage, lab: &str) -> PanelLayout {
    storage
        .read(StorageArea::Local, &format!("{LAYOUT_STORAGE_PREFIX}{lab}"))
        .map(|text| PanelLayout::from_text(&text))
        .unwrap_or_default()
}

impl Page {
    pub(crate) fn handle_screen_command(&mut self, command: ScreenCommand) {
        match command {
            ScreenCommand::OpenTool(tool) => {
                if tool.is_none() && self.layout.main_area == MainArea::Whole {
                    self.handle_layout_command(LayoutCommand::SetMainArea(MainArea::Diagram));
                }
                self.open_tool(tool);
            }
            ScreenCommand::SetPane(_, view) if self.enlarged_view().is_some() => self.enlarge(view),
            ScreenCommand::SetPane(pane, view) => {
                self.screen.set_pane(self.panes(), pane, view);
                self.open_tool(None);
            }
            ScreenCommand::Enlarge(view) => self.enlarge(view),
            ScreenCommand::Expand(section, true) => self.expand_section(section),
            ScreenCommand::Expand(section, false) => {
                self.screen.set_expanded(section, false);
                if section == Section::Settings {
                    self.screen.sheet = Sheet::Pane;
                }
            }
            ScreenCommand::ShowSheet(sheet) => self.screen.sheet = sheet,
            ScreenCommand::SkipToFaults => {
                self.screen.sheet = Sheet::Section(Section::Network);
                self.platform.focus_after_render(Region::Faults);
            }
            ScreenCommand::Search { open: true } => {
                self.screen.is_search_open = true;
                self.platform.focus(Region::SearchField);
                self.platform.focus_after_render(Region::SearchField);
            }
            ScreenCommand::Search { open: false } => {
                self.screen.is_search_open = false;
                if self.log_viewer.is_open() {
                    log_viewer::handle(self, LogCommand::Search(String::new()));
                } else {
                    self.store
                        .view(|s| s.handle_view_command(ViewCommand::Search(String::new())));
                }
                self.platform.focus(Region::Diagram);
            }
        }
    }

    fn enlarge(&mut self, view: ViewId) {
        self.layout.main_view = Some(view.to_key());
        self.open_tool(None);
        let area = match self.layout.main_area {
            MainArea::Diagram => MainArea::Views,
            area => area,
        };
        self.handle_layout_command(LayoutCommand::SetMainArea(area));
    }

    /// Shows a tool, or with `None` the panes, even if their area was closed.
    pub(crate) fn open_tool(&mut self, tool: Option<Tool>) {
        self.screen.tool = tool;
        self.screen.sheet = Sheet::Pane;
        if !self.mode.is_embedded() {
            self.reopen(PanelSlot::Below);
            self.platform.storage().replace(
                StorageArea::Session,
                TOOL_STORAGE_KEY,
                tool.map(Tool::id),
            );
        }
    }

    /// Expands a section and scrolls to it, even if it was closed.
    pub(crate) fn expand_section(&mut self, section: Section) {
        self.screen.set_expanded(section, true);
        self.screen.sheet = Sheet::Section(section);
        if !self.mode.is_embedded() {
            self.reopen(PanelSlot::Section(section));
            let region = match section {
                Section::Settings => Region::SettingsSection,
                Section::Steps => Region::StepsSection,
                Section::Rules => Region::RulesSection,
                _ => return,
            };
            // A phone would lose sight of the diagram.
            if self.is_phone() {
                self.platform.scroll_into_view(region)
            } else {
                self.platform.scroll_to_top(region)
            }
        }
    }

    pub(crate) fn show_step_editor(&mut self, has_new_step: bool) {
        // Each keystroke in the editor comes here, and must not scroll away from its field.
        if !(self.screen.is_expanded(Section::Steps) && self.shows_section(Section::Steps)) {
            self.expand_section(Section::Steps);
        }
        self.screen.has_new_step = has_new_step;
    }

    /// Otherwise the user's text would be taken for shortcuts. A timer would not do: Yew lets
    /// timers run between rendering a component and its children.
    pub(crate) fn focus_new_step_after_render(&mut self) {
        if std::mem::take(&mut self.screen.has_new_step) {
            self.platform.select_step_text();
        }
    }

    /// On a small screen, scrolls back to the diagram after a panel below it has changed what it
    /// shows.
    pub(crate) fn scroll_to_diagram(&self) {
        if self.platform.is_narrow_screen() {
            self.platform.scroll_into_view(Region::DiagramCard);
        }
    }

    pub(crate) fn reopen(&mut self, slot: PanelSlot) {
        if !self.layout.is_open(slot) {
            self.layout.toggle(slot);
        }
    }

    /// Whether the page has the layout for phones, which shows one pane or section at a time.
    pub fn is_phone(&self) -> bool {
        self.platform.is_narrow_screen()
            && (self.mode == PageMode::Normal || self.imported_kind().is_some())
    }

    /// Whether the panes or a tool take the diagram's place.
    pub fn is_diagram_covered(&self) -> bool {
        match self.imported_file() {
            Some(file) => !file.has_diagram() || file.is_format_form_open(),
            None => self.shown_tool() == Some(Tool::MemoryTrace),
        }
    }

    /// The name under which the arrangement is stored. Imported files share one.
    fn layout_id(&self) -> &'static str {
        if self.imported_kind().is_some() {
            "imported"
        } else {
            self.store.read().lab().spec().id
        }
    }

    /// Starts afresh after a change between a run and an imported file.
    pub(crate) fn reset_screen(&mut self) {
        if self.mode == PageMode::Normal {
            self.layout = load_saved_layout(self.platform.storage(), self.layout_id());
        }
        self.screen.sheet = Sheet::Pane;
        self.screen.is_search_open = false;
        self.screen.collapse_sections();
        self.imported = ImportedScreen::default();
        self.export.dialog_options = None;
        self.dialogs.context_menu = None;
        self.canvases.scenes().iter().for_each(SceneRef::clear);
        self.canvases.invalidate_diagram();
    }

    /// Closes whatever is shown instead of the diagram.
    pub(crate) fn uncover_diagram(&mut self) {
        imported::close(self);
        if self.is_diagram_covered() || self.screen.tool.is_some_and(|tool| !self.has_tool(tool)) {
            self.open_tool(None);
        }
    }

    /// Applies a layout command and stores the result.
    pub(crate) fn handle_layout_command(&mut self, command: LayoutCommand) {
        match command {
            LayoutCommand::MoveSplitter(edge, size) => self.layout.set_size(edge, size),
            LayoutCommand::ResetSplitter(edge) => self.layout.reset_size(edge),
            LayoutCommand::TogglePanel(slot) => self.layout.toggle(slot),
            LayoutCommand::SetMainArea(MainArea::Diagram) => {
                self.layout.main_area = MainArea::Diagram;
                let lacks_panes =
                    matches!(&self.mode, PageMode::Embed(parts) if !parts.contains(&"lab"));
                if lacks_panes && self.layout.is_open(PanelSlot::Below) {
                    self.layout.toggle(PanelSlot::Below);
                }
            }
            LayoutCommand::SetMainArea(area) => {
                self.layout.main_area = area;
                self.reopen(PanelSlot::Below);
            }
            LayoutCommand::ResetLayout => self.layout = PanelLayout::default(),
        }
        if !self.layout.is_open(PanelSlot::Below) {
            self.layout.main_area = MainArea::Diagram;
        }
        if !self.mode.is_embedded() {
            let lab = self.layout_id();
            self.platform.storage().write(
                StorageArea::Local,
                &format!("{LAYOUT_STORAGE_PREFIX}{lab}"),
                &self.layout.to_text(),
            );
        }
    }

    pub fn has_tool(&self, tool: Tool) -> bool {
        let capabilities = *self.store.read().lab().capabilities();
        match tool {
            Tool::MemoryTrace => capabilities.memory_trace.is_some(),
            Tool::History => capabilities.history,
            _ => true,
        }
    }

    /// Opens the tool that was open before a reload. Older versions stored the ids of several tabs.
    pub(crate) fn restore_tool(&mut self, stored: Option<String>) {
        let is_stored = |id: &str| {
            stored
                .iter()
                .flat_map(|ids| ids.split(' '))
                .any(|stored| stored == id)
        };
        let found = Tool::ALL
            .into_iter()
            .find(|(tool, id, _)| is_stored(id) && self.has_tool(*tool));
        self.open_tool(found.map(|(tool, ..)| tool));
        // Released versions listed the actions in a tool.
        if is_stored("acts") {
            crate::features::script::show(self, true);
        }
    }
}
