//! Mixes all that a user does to their work, and then looks for every text that has rested.

use crate::helpers::{earlier_versions, saved};
use crate::reports::{editor, texts};
use crate::saved_work::{EXPERIMENT, TASKS, assignment_link, set_storage_full, solve, solved};
use crate::tab::Tab;
use lightcone_base::random::Rng;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::documents::report::ReportEdit;
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::program::{ProgramCommand, current_rejected_edit};
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::persistence::work::{Item, Kind};

const TURNS: usize = 24;

/// Opens an item as its card does, or else starts one.
fn open(tab: &mut Tab, kind: Kind, item: Option<&Item>) {
    match (item, kind) {
        (Some(item), _) => tab.run(WorkCommand::Open(item.version).into()),
        (None, Kind::Answers) => tab.follow_link(&assignment_link()),
        (None, Kind::Experiment) => tab.paste(EXPERIMENT),
        (None, Kind::Program) => tab.open_file("mine.py", "class Process: pass"),
        (None, Kind::Report) => tab.run(Command::AddRunToReport),
        (None, _) => tab.paste("P1 local"),
    }
}

/// `None` if the tab has no editor for this kind open.
fn shown_text(tab: &Tab, kind: Kind) -> Option<String> {
    let page = &tab.page;
    match kind {
        Kind::Answers => page
            .guide
            .player
            .is_some()
            .then(|| format!("{:?}", solved(tab))),
        Kind::Experiment => page
            .experiment
            .is_open
            .then(|| page.experiment.text.clone()),
        Kind::Program => {
            let running = tab.session().document.program()?.source;
            let rejected = current_rejected_edit(page).map(|rejected| rejected.text.clone());
            Some(rejected.unwrap_or(running.into()))
        }
        Kind::Report => {
            let caption = || texts(tab).remove(0);
            page.documents.report_open.then(caption)
        }
        _ => (!page.on_start_screen).then(|| tab.session().typed_script()),
    }
}

fn type_text(tab: &mut Tab, kind: Kind, text: String) {
    match kind {
        Kind::Experiment => tab.run(ExperimentCommand::Type(text).into()),
        Kind::Program => tab.run(ProgramCommand::Edit(text).into()),
        Kind::Report => {
            let figure = editor(tab).draft.blocks[0].id;
            editor(tab).apply(ReportEdit::Text(figure, text));
        }
        _ => tab.run(ScriptCommand::Edit(text).into()),
    }
}

/// Types a line or pastes over the text, and returns what the tab then shows.
fn edit(tab: &mut Tab, kind: Kind, turn: usize, rng: &mut Rng) -> String {
    if shown_text(tab, kind).is_none() {
        open(tab, kind, saved(&tab.browser, kind).first());
    }
    if kind == Kind::Answers {
        solve(tab, turn % TASKS);
        return (turn % TASKS).to_string();
    }
    let before = match rng.range(0, 4) {
        0 => String::new(),
        _ => shown_text(tab, kind).unwrap(),
    };
    let text = match rng.range(0, 5) {
        0 => format!("{before}\nP1 sned turn{turn}"),
        1 => format!("sequenceDiagram\n  A->>B: turn{turn}\n  Note over B: kept"),
        _ => format!("{before}\n# turn{turn}"),
    };
    type_text(tab, kind, text[..text.len() - 3].into());
    tab.wait_ms(rng.range(0, 600) as f64);
    type_text(tab, kind, text.clone());
    text
}

/// Does something that edits nothing.
fn navigate(tab: &mut Tab, kind: Kind, rng: &mut Rng) {
    let items = saved(&tab.browser, kind);
    match rng.range(0, 7) {
        0 => tab.reload_at_once(),
        1 => tab.close_and_open(""),
        2 | 3 => {
            for _ in 0..rng.range(1, 3) {
                if tab.browser.can_go_back() {
                    tab.back();
                }
            }
        }
        4 if !items.is_empty() => {
            let index = rng.range(0, items.len() as u64 - 1) as usize;
            open(tab, kind, Some(&items[index]));
        }
        5 if kind == Kind::Run => {
            tab.run(ExperimentCommand::Open(None).into());
            tab.run(ExperimentCommand::Close.into());
        }
        _ => {}
    }
    // Back may lead to the experiment that was opened from the run.
    if kind == Kind::Run && tab.page.experiment.is_open {
        tab.run(ExperimentCommand::Close.into());
    }
}

fn opened_text(visitor: &mut Tab, kind: Kind, command: WorkCommand) -> String {
    visitor.close_and_open("");
    visitor.run(command.into());
    visitor.next_frame(0.0);
    shown_text(visitor, kind).expect("the item opens")
}

fn check_session(seed: u64, kind: Kind) -> usize {
    let mut rng = Rng::new(seed);
    let mut visitor = Tab::open("");
    let mut tabs = [visitor.new_tab(""), visitor.new_tab("")];
    tabs.iter_mut().for_each(|tab| open(tab, kind, None));
    let mut promised = Vec::new();
    for turn in 0..TURNS {
        let tab = &mut tabs[rng.range(0, 1) as usize];
        // A tab that the user is not in may be frozen, and miss the other's changes.
        if rng.range(0, 2) > 0 {
            tab.next_frame(0.0);
        }
        let is_full = rng.range(0, 5) == 0;
        set_storage_full(tab, is_full);
        let mut text = edit(tab, kind, turn, &mut rng);
        if matches!(kind, Kind::Run | Kind::Program) && rng.range(0, 5) == 0 {
            tab.run(BranchCommand::Undo.into());
            text = edit(tab, kind, turn + TURNS, &mut rng);
        }
        tab.wait_ms(2_000.0);
        assert!(is_full || !tab.page.work.has_unsaved_work());
        set_storage_full(tab, false);
        navigate(tab, kind, &mut rng);
        tab.wait_ms(1_000.0);
        if is_full {
            continue;
        }

        if let Some(newest) = saved(&tab.browser, kind).first() {
            let opened = opened_text(&mut visitor, kind, WorkCommand::Open(newest.version));
            assert!(
                opened.contains(&text),
                "seed {seed}, turn {turn}: {opened:?} is not {text:?}"
            );
            if kind != Kind::Answers && rng.range(0, 9) == 0 {
                visitor.close_and_open("");
                visitor.run(WorkCommand::Delete(newest.version).into());
                open(&mut visitor, kind, None);
                edit(&mut visitor, kind, turn + 2 * TURNS, &mut rng);
                visitor.wait_ms(2_000.0);
            }
        }
        promised.push(text);
    }

    visitor.close_and_open("");
    let current = saved(&visitor.browser, kind).into_iter();
    let mut cards = Vec::from_iter(current.map(|item| WorkCommand::Open(item.version)));
    let earlier = earlier_versions(&visitor)
        .into_iter()
        .map(|(version, _)| version);
    cards.extend(
        earlier
            .filter(|old| old.version.kind == kind)
            .map(WorkCommand::OpenEarlier),
    );
    let found = Vec::from_iter(
        cards
            .into_iter()
            .map(|card| opened_text(&mut visitor, kind, card)),
    );
    for text in &promised {
        let is_kept =
            |other: &String| other == text || (kind == Kind::Answers && other.contains(text));
        assert!(found.iter().any(is_kept), "seed {seed} lost {text:?}");
    }
    promised.len()
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_text_that_has_rested_can_be_opened_and_the_newest_opens_first() {
    let kinds = [
        Kind::Run,
        Kind::Experiment,
        Kind::Run,
        Kind::Report,
        Kind::Answers,
        Kind::Program,
    ];
    let sessions = (0..24).zip(kinds.into_iter().cycle());
    let checked: usize = sessions.map(|(seed, kind)| check_session(seed, kind)).sum();
    assert!(checked > 420, "{checked}");
}
