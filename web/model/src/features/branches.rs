//! Handles branches and undo, and paints the compared run.

pub mod compare_tables;
pub mod difference;

use crate::features::program;
use crate::page::command::Command;
use crate::page::platform::CanvasId;
use crate::page::{KeyPress, Page};
use crate::session::{BranchId, CompareTarget, Comparison, Session};
use difference::mark_difference;
use lightcone_base::json::InputError;
use lightcone_diagram::layout::legend::LegendSymbol;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{Axis, DiagramView, lay_out};
use lightcone_diagram::{Overrides, Pointer};
use lightcone_split::split_point;

/// Commands for branches and undo.
#[derive(Clone, Debug, PartialEq)]
pub enum BranchCommand {
    Enter(BranchId),
    EnterAdjacent {
        below: bool,
    },
    /// Creates an unchanged branch at the cursor.
    ForkAtCursor,
    Rename(BranchId, String),
    Delete(BranchId),
    /// `None` ends the comparison.
    Compare(Option<BranchId>),
    /// Toggles the comparison with the run as it was before an action in the past.
    ToggleCompareWithOriginal,
    /// Compares with a new branch that starts at time 0.
    CompareWithNew(CompareTarget),
    GoToFirstDifference,
    Undo,
    Redo,
    SetSeed(String),
}

#[split_point("details")]
pub(crate) fn handle(page: &mut Page, command: BranchCommand) {
    // The notice refers to the previous branch.
    page.notices.dismiss();
    if let Err(error) = apply(page, command) {
        page.notices.error(error.to_string());
    }
}

fn apply(page: &mut Page, command: BranchCommand) -> Result<(), InputError> {
    use BranchCommand::{Enter, EnterAdjacent, Redo, Undo};
    if matches!(command, Undo | Redo | Enter(_) | EnterAdjacent { .. }) {
        // The guide's goal refers to the previous run.
        page.guide.clear_animation_goal();
    }
    let store = &page.store;
    match command {
        Undo => move_in_undo_history(page, Session::undo, "Undone"),
        Redo => move_in_undo_history(page, Session::redo, "Redone"),
        Enter(id) => store.change(|s| s.enter_branch(id)),
        EnterAdjacent { below } => store.change(|s| {
            if let Some(id) = s.document.tree().neighbour(below) {
                s.enter_branch(id);
            }
        }),
        BranchCommand::SetSeed(text) => {
            let next = store.read().with_seed(&text)?;
            page.replace_session(next, format!("seed {}", text.trim()));
        }
        BranchCommand::ForkAtCursor => store.change(Session::fork_at_cursor),
        BranchCommand::Rename(id, name) => store.change(|s| s.rename_branch(id, &name)),
        BranchCommand::Delete(id) => store.change(|s| s.delete_branch(id)),
        BranchCommand::Compare(other) => store.change(|s| s.open_comparison(other)),
        BranchCommand::ToggleCompareWithOriginal => toggle_comparison_with_original(page),
        BranchCommand::CompareWithNew(target) => {
            store.change(|s| s.compare_with_new_branch(target))?
        }
        BranchCommand::GoToFirstDifference => store.view(|s| s.go_to_first_difference()),
    }
    Ok(())
}

fn move_in_undo_history(
    page: &mut Page,
    undo_or_redo: fn(&mut Session) -> Option<String>,
    verb: &str,
) {
    if let Some(undo_label) = page.store.change(undo_or_redo) {
        program::save_change(page);
        page.uncover_diagram();
        page.notices.info(format!("{verb}: {undo_label}."));
    }
    page.throttle.restart_clock();
}

fn toggle_comparison_with_original(page: &mut Page) {
    let original = page.store.read().document.parent_or_newest_child();
    if page.store.read().document.comparison().is_some() {
        page.store.change(|s| s.compare_with(None));
    } else if original.is_some() {
        page.store.change(|s| s.open_comparison(original));
    } else {
        page.notices.info(
            "There is only one branch. To create another, go back in time and perform an action."
                .into(),
        );
    }
}

/// Tells the user if an action has created a branch. `effect` says how that differs.
pub(crate) fn announce_new_branch(page: &mut Page, previous_branch: u32, effect: Option<String>) {
    let text = {
        let s = page.store.read();
        let branch = s.document.tree().current();
        let old = if branch.id != previous_branch {
            branch.parent.and_then(|p| s.document.tree().find(p))
        } else {
            None
        };
        let effect = effect.unwrap_or_else(|| format!("Created branch “{}”.", branch.name));
        old.map(|old| format!("{effect} The original run is kept as “{}”.", old.name))
    };
    match text {
        // The stage has its own way back.
        Some(text) if !page.is_presenting() => {
            page.notices.info(text);
            offer_comparison_with_original(page);
        }
        _ => page.notices.dismiss(),
    }
}

/// Adds a button to the notice that compares with the original run.
pub(crate) fn offer_comparison_with_original(page: &mut Page) {
    if page
        .store
        .read()
        .document
        .parent_or_newest_child()
        .is_some()
    {
        page.notices.add_button((
            "Show both",
            Command::Branch(BranchCommand::ToggleCompareWithOriginal),
        ));
    }
}

/// Shortcuts for undo and branches. They work everywhere except in text fields.
pub fn command_for_key(page: &Page, press: &KeyPress) -> Option<BranchCommand> {
    if press.target.is_text_input || page.dialogs.help_open || press.alt {
        return None;
    }
    let key = press.key.as_str();
    match (press.control, key) {
        (true, "z") if !press.shift => Some(BranchCommand::Undo),
        (true, "z" | "Z" | "y") => Some(BranchCommand::Redo),
        (false, "[") => Some(BranchCommand::EnterAdjacent { below: false }),
        (false, "]") => Some(BranchCommand::EnterAdjacent { below: true }),
        _ => None,
    }
}

/// Marks the differences in the upper diagram and paints the lower one.
pub(crate) fn paint_compared_run(
    page: &Page,
    session: &Session,
    scene: &mut Scene,
    view: &DiagramView,
) {
    let Some(compare) = session.document.comparison() else {
        return;
    };
    mark_comparison(compare, 0, session.run(), session.index(), scene, view);
    let Some((width, height)) = page.canvases.visible_size(CanvasId::Compared) else {
        return;
    };
    let mut lower_view = DiagramView {
        width: width as f32,
        height: height as f32,
        // The other ids are those of the current run.
        pointer: Pointer {
            focus: compare.hover,
            cut: view.pointer.cut.clone(),
            ..Pointer::default()
        },
        ..view.clone()
    };
    lower_view.selection.lit = compare.run.cited_records();
    lower_view.selection.overrides = Overrides::of(&compare.run).into();
    let now_us = session.player.playback.view_us();
    if view.axis == Axis::Story {
        // The runs' axes differ, so align their cursors.
        let now =
            compare
                .index
                .cursor_units(view.axis, compare.run.trace(), compare.frame.event, now_us);
        // Do not scroll past the end of the run.
        let end = compare.index.end(view.axis, compare.until_us as f64);
        let offset = (now - session.cursor_units()).min((end - view.to).max(0.0));
        lower_view.from = view.from + offset;
        lower_view.to = view.to + offset;
    }
    let mut lower = lay_out(&compare.run, &compare.index, &lower_view, &compare.frame);
    mark_comparison(
        compare,
        1,
        &compare.run,
        &compare.index,
        &mut lower,
        &lower_view,
    );

    // One legend serves both diagrams.
    let mut legend = LegendSymbol::all(session.index());
    legend
        .retain(|entry| scene.footer.legend.contains(entry) || lower.footer.legend.contains(entry));
    scene.footer.legend.retain(|entry| !legend.contains(entry));
    scene.footer.legend.splice(..0, legend);
    page.canvases.paint(CanvasId::Compared, lower, page.theme);
}

#[split_point("tools")]
fn mark_comparison(
    compare: &Comparison,
    side: usize,
    run: &lightcone_engine::Run,
    index: &lightcone_diagram::DiagramIndex,
    scene: &mut Scene,
    view: &DiagramView,
) {
    if let Some(first) = &compare.first_difference {
        mark_difference(
            scene,
            run,
            index,
            view,
            first,
            &compare.unique_records[side],
        );
    }
}
