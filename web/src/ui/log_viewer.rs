//! The log viewer, which replaces the simulator while a log is open.

mod canvas;
mod guesses;
mod inspector;
mod page;
mod pattern;
mod regex_form;
mod warnings;

pub(crate) use page::LogPage;

use crate::ui::history_check::VerdictBar;
use crate::ui::open_files;
use crate::ui::status::notice_view;
use lightcone_model::command::Command;
use lightcone_model::page::Page;
use yew::prelude::*;

/// The log page, which replaces the simulator while a log is open.
pub(crate) fn view(page: &Page, canvases: [NodeRef; 2], on_command: &Callback<Command>) -> Option<Html> {
    page.log_viewer.is_open().then(|| {
        html! {
            <div class="page logs" ondragover={|e: DragEvent| e.prevent_default()} ondrop={open_files::drop_handler(page)}>
                <LogPage viewer={page.log_viewer.model()} {canvases} scenes={page.canvases.scenes()} on_command={on_command.clone()}>
                    <VerdictBar checker={page.history_check.model()} on_command={on_command.clone()} />
                </LogPage>
                { notice_view(page, on_command) }
            </div>
        }
    })
}
