//! The header, the title with its menus, and the slider that steps through a file.

use crate::ui::controls::{BACK_ICON, Dropdown, FORWARD_ICON, icon, input_number, menu_item, send};
use crate::ui::screen::{
    HeaderParts, lab_menu, layout_items, open_file_button, title_frame, view_menu_frame,
};
use crate::ui::{history_check, log_viewer};
use lightcone_base::format::{capitalised, with_thousands};
use lightcone_diagram::scene::theme::Theme;
use lightcone_model::features::history_check::HistoryCommand;
use lightcone_model::features::imported::{FileView, ImportedCommand, ImportedFile};
use lightcone_model::page::Page;
use lightcone_model::page::command::Command;
use lightcone_model::page::panel_layout::PanelSlot;
use yew::prelude::*;

pub(crate) fn render_header(
    file: &ImportedFile,
    theme: Theme,
    on_command: &Callback<Command>,
) -> Html {
    let back = html! {
        <>
            { menu_item("Back to the simulator", "", ImportedCommand::Close, on_command) }
            <hr />
        </>
    };
    let subject = lab_menu(
        if file.is_log() {
            "Your log"
        } else {
            "Your history"
        },
        None,
        back,
        on_command,
    );
    let parts = HeaderParts {
        subject,
        buttons: Html::default(),
        menu_items: open_file_button(on_command),
        can_export: file.has_diagram(),
    };
    parts.render(theme, on_command)
}

pub(crate) fn render_title_bar(
    page: &Page,
    file: &ImportedFile,
    on_command: &Callback<Command>,
) -> Html {
    let viewer = file.log.get();
    let has_diagram = !page.is_diagram_covered();
    let has_log_diagram = has_diagram && file.is_log();
    let is_searching = has_log_diagram && (page.screen.is_search_open || viewer.view.has_search());
    let has_picker = file.is_log() && viewer.log.executions.len() > 1;

    let heading = html! {
        <>
            <h2 class={if has_picker { "sr" } else { "file-name" }}>{ file.title() }</h2>
            if has_picker {
                { log_viewer::execution_picker(&viewer, &file.title(), on_command) }
            }
        </>
    };

    let sections = file
        .sections()
        .into_iter()
        .map(|(section, name)| (PanelSlot::Section(section), name));
    let slots: Vec<_> = sections
        .chain([(PanelSlot::Below, "Panes below the diagram")])
        .collect();
    let view_items = html! {
        <>
            if has_log_diagram {
                { log_viewer::view_items(&viewer, on_command) }
            }
            { layout_items(&page.layout, &slots, on_command) }
        </>
    };
    let collapsed_count = if file.is_log() {
        viewer.view.collapsed.len()
    } else {
        0
    };

    let menus = html! {
        <>
            if is_searching {
                { log_viewer::render_search(&viewer.view, page.screen.is_search_open, on_command) }
            }
            if has_diagram {
                { view_menu_frame(collapsed_count, view_items) }
            }
            if !file.is_format_form_open() {
                { tools_menu(file, on_command) }
            }
        </>
    };

    let description = html! {
        <>
            if has_diagram {
                <p class="description">
                    <span>{ file.describe_size() }</span>
                </p>
            }
            if !file.is_log() {
                { history_check::render_error(&file.history.get()) }
            } else if !file.is_format_form_open() {
                { log_viewer::render_doubts(&viewer, on_command) }
            }
        </>
    };
    title_frame(heading, menus, is_searching, description)
}

fn tools_menu(file: &ImportedFile, on_command: &Callback<Command>) -> Html {
    let view_item = |view: &FileView| {
        menu_item(
            view.into(),
            "",
            ImportedCommand::ShowView(*view),
            on_command,
        )
    };
    html! {
        <Dropdown class="quiet file-tools" text="Tools">
            <h3>{ "Look closer" }</h3>
            { for file.views().iter().map(view_item) }
            if file.is_log() {
                { log_viewer::tool_items(file, on_command) }
            } else {
                if file.history.get().has_diagram {
                    { menu_item(
                        "Messages",
                        "",
                        HistoryCommand::ShowDiagram { shown: true },
                        on_command,
                    ) }
                }
                <hr/>
                { history_check::paste_item(on_command) }
            }
        </Dropdown>
    }
}

/// Previous, Next and a slider. They select an item, as a run's controls select a moment.
pub(crate) fn render_position(file: &ImportedFile, on_command: &Callback<Command>) -> Html {
    let count = file.item_count();
    let noun = file.item_noun();
    let number = file.selected_position().map_or(0, |position| position + 1);
    let text = format!(
        "{} of {}",
        with_thousands(number as u64),
        with_thousands(count as u64)
    );
    let button = |forward: bool, name: &str, path: &'static str| {
        let onclick = file
            .step_command(forward)
            .map(|command| send(on_command, command));
        let name = AttrValue::from(format!("{name} {noun}"));
        html! {
            <button class="quiet" aria-label={&name} title={name} {onclick}>{ icon(path) }</button>
        }
    };
    let file = file.clone();
    let oninput = on_command.filter_reform(move |e: InputEvent| {
        file.select_command((input_number(&e) as usize).saturating_sub(1))
    });
    html! {
        <>
            { button(false, "Previous", BACK_ICON) }
            { button(true, "Next", FORWARD_ICON) }
            <div class="scrubber">
                <input
                    type="range"
                    max={count.to_string()}
                    value={number.to_string()}
                    style={format!("--done:{}%", number * 100 / count.max(1))}
                    aria-label={capitalised(noun)}
                    aria-valuetext={text.clone()}
                    oninput={move |e| { oninput.emit(e); }}
                />
            </div>
            <b class="now">{ text }</b>
        </>
    }
}
