//! Fills the lab screen with a log or history in the place of a run.

use super::App;
use super::workspace::skip_link;
use crate::ui::diagram::Legend;
use crate::ui::status::notice_view;
use crate::ui::{history_check, imported, log_viewer, open_files};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{Section, Sheet};
use lightcone_split::split_point;
use yew::prelude::*;

impl App {
    #[split_point("tools", App)]
    pub(super) fn imported_view(
        &self,
        file: &ImportedFile,
        on_command: &Callback<Command>,
    ) -> Html {
        let page = &self.page;
        let section = |(section, name)| {
            imported::render_section(file, name, &self.section_frame(section, on_command))
        };
        let sheet_button = |(section, name): (Section, &str)| {
            let text = match section {
                Section::Rules => imported::render_headline(file),
                Section::Why => "Selection".into(),
                _ => name.into(),
            };
            self.sheet_button(Sheet::Section(section), text, on_command)
        };
        let sections = file.sections();
        let has_tool = file.is_format_form_open();
        let panes = if has_tool {
            log_viewer::render_regex_form(file, on_command)
        } else {
            imported::render_panes(page, file, on_command)
        };
        // The key keeps Yew from reusing the elements of a run's screen.
        html! {
            <div
                key="imported"
                class={classes!(
                    self.layout_class(),
                    "imported",
                    file.is_log().then_some("with-log")
                )}
                style={page.layout.css_style(0)}
                ondragover={|e: DragEvent| e.prevent_default()}
                ondrop={open_files::drop_handler(page)}
            >
                { skip_link("the diagram", "#diagram") }
                { imported::render_header(file, page.theme, on_command) }
                <main class="middle">
                    { imported::render_title_bar(page, file, on_command) }
                    <section class="card diagram" aria-label="Space-time diagram">
                        { self.file_diagram_view(file, on_command) }
                        <Legend footer={page.canvases.footer()} theme={page.theme} {on_command} />
                    </section>
                    { self.lower_area(page.is_diagram_covered(), panes, on_command) }
                </main>
                <aside class="right" aria-label="Verdict, selection and notes">
                    <div class="sections">{ for sections.iter().copied().map(section) }</div>
                </aside>
                if page.is_phone() && !sections.is_empty() {
                    <nav class="phone-bar" aria-label="Sections">
                        { for sections.iter().copied().map(sheet_button) }
                    </nav>
                }
                if !page.is_diagram_covered() {
                    <footer class="transport" aria-label="Position">
                        { imported::render_position(file, on_command) }
                    </footer>
                }
                if page.diagram_only {
                    { self.exit_control_view(on_command) }
                }
                { self.dialogs_view(on_command) }
                { notice_view(page, on_command) }
            </div>
        }
    }

    fn file_diagram_view(&self, file: &ImportedFile, on_command: &Callback<Command>) -> Html {
        let canvases = [&self.browser.diagram, &self.browser.compared];
        if file.is_log() {
            log_viewer::render_diagrams(file, canvases, &self.page.canvases.scenes(), on_command)
        } else {
            history_check::render_diagram(file, "diagram", canvases[0], on_command)
        }
    }
}
