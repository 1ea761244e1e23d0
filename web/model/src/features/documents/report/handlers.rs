//! Opens the report, and gives it figures of what the page shows.

use super::figure::Content;
use super::{BlockId, Draft, Figure, ReportEditor, SavedPicture, migrations};
use crate::features::export::Recipe;
use crate::page::command::Command;
use crate::page::{Message, Page};
use crate::persistence::work::{Item, Kind};
use lightcone_script::experiment::Results;
use lightcone_split::split_point;
use std::cell::RefCell;
use std::rc::Rc;

/// The editor of the report that this tab has open, or else of the newest.
fn editor_of(page: &mut Page) -> Rc<RefCell<ReportEditor>> {
    let editor = page.documents.report.get_or_insert_with(|| {
        let newest = page.work.newest(Kind::Report);
        Rc::new(ReportEditor::new(page.platform.clone(), page.work.clone(), newest.as_ref()).into())
    });
    Rc::clone(editor)
}

#[split_point("tools")]
pub(crate) fn load(page: &mut Page, item: &Item) {
    let editor = ReportEditor::new(page.platform.clone(), page.work.clone(), Some(item));
    page.documents.report = Some(Rc::new(editor.into()));
}

#[split_point("tools")]
pub(crate) fn show_dialog(page: &mut Page, open: bool) {
    page.store.view(|s| s.player_mut().playback.pause());
    page.export.dialog_options = None;
    page.documents.report_open = open;
    if open {
        let editor = editor_of(page);
        let mut editor = editor.borrow_mut();
        editor.resume();
        let has_changed =
            |figure: &Figure| figure.origin.is_some_and(|origin| origin.has_changed(page));
        let outdated = editor
            .draft
            .figures()
            .filter(|(_, figure)| has_changed(figure));
        editor.outdated = outdated.map(|(id, _)| id).collect();
    }
}

fn add(page: &mut Page, figure: Figure) {
    editor_of(page).borrow_mut().add(figure, Draft::push_figure);
    open_dialog(page);
}

fn open_dialog(page: &mut Page) {
    // As a message, it waits for the interpreter if another figure needs that.
    page.update(Message::Command(Command::Report { open: true }));
}

fn figure_of_open_run(page: &Page, recipe: Option<Recipe>) -> Result<Figure, String> {
    // A figure knows its run by the run's item.
    page.save_open_run();
    Figure::of_run(&page.store.read(), recipe)
}

#[split_point("tools")]
pub(crate) fn add_open_run(page: &mut Page) {
    let editor = editor_of(page);
    match figure_of_open_run(page, None) {
        Ok(figure) => editor.borrow_mut().add(figure, |draft, figure| {
            migrations::add_run(draft, figure, &page.work, &page.store.read());
        }),
        Err(problem) => return page.notices.error(problem),
    }
    open_dialog(page);
}

pub(crate) fn add_figure_of_run(page: &mut Page, recipe: Recipe) {
    match figure_of_open_run(page, Some(recipe)) {
        Ok(figure) => add(page, figure),
        Err(problem) => page.notices.error(problem),
    }
}

/// Adds the picture of a log, a history or a comparison.
#[split_point("tools")]
pub(crate) fn add_picture(page: &mut Page, picture: Rc<SavedPicture>) {
    add(page, Figure::new(Content::Picture { picture }, None));
}

/// The fragment has no `#`.
pub(crate) fn add_experiment(page: &mut Page, results: Results, link_fragment: Option<String>) {
    add(
        page,
        Figure::new(Content::Experiment(Rc::new(results)), link_fragment),
    );
}

#[split_point("tools")]
pub(crate) fn update_figure(page: &mut Page, id: BlockId) {
    let editor = editor_of(page);
    let mut editor = editor.borrow_mut();
    editor.follow_item();
    let figure = editor
        .draft
        .block(id)
        .and_then(|block| block.figure.as_ref());
    match figure.map(|figure| draw_again(page, figure)) {
        Some(Ok(figure)) => editor.replace(id, figure),
        Some(Err(problem)) => {
            editor.warning = Some(format!("The figure stays as it is. {problem}"))
        }
        None => {}
    }
    page.store.mark_changed();
}

fn draw_again(page: &Page, figure: &Figure) -> Result<Figure, String> {
    const GONE: &str = "Its run is no longer under Your work.";
    let origin = figure.origin.ok_or(GONE)?;
    let is_open = origin.is_open(&page.store.read());
    let stored = if is_open {
        None
    } else {
        Some(origin.load(page).ok_or(GONE)?)
    };
    page.save_open_run();

    let open = page.store.read();
    let session = stored.as_ref().unwrap_or(&open);
    if session.run().scenario().faulty_script().is_some() {
        return Err("The script of its run has an error.".into());
    }
    Figure::of_run(session, figure.recipe.clone())
}
