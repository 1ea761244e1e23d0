//! Builds runs by clicks in every lab, changes them at random, and checks what must not change.

use crate::changing_runs::{new_run, replay_with_delay, written};
use crate::helpers::{pause_at_ms, records};
use crate::tab::Tab;
use lightcone_base::random::Rng;
use lightcone_labs::LABS;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::requests::options_by_node;
use lightcone_model::session::{CommandEdit, StepEdit, lost_texts};
use lightcone_script::{Placement, describe_message};
use lightcone_test_support::{check_each, scaled_cases};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, MessageChange, NodeId, RecordId};

const BUILDING_TURNS: usize = 5;
const CHANGING_TURNS: usize = 6;

/// What a command means, in words that depend on neither its time nor the script's text.
#[derive(Clone, Debug, PartialEq)]
struct Meaning {
    /// The action, or for a change to a message, that message's words and link.
    target: String,
    /// The process, the kind and the message of the event that it follows.
    anchor: Option<String>,
    record: Option<RecordId>,
    is_message_change: bool,
}

/// In the order of the script.
fn meanings(tab: &Tab) -> Vec<Meaning> {
    let session = tab.session();
    let run = session.run();
    let script = session.script().unwrap();
    assert_eq!(
        script.notes.iter().find(|note| note.contains("because no")),
        None,
        "{}",
        script.text()
    );
    let words = |id| {
        let message = run.trace().message(id);
        format!(
            "{} from {} to {}",
            describe_message(run, id),
            message.from,
            message.to
        )
    };
    let meaning = |command: &Placement| {
        let cause = command.cause(run).map(|id| run.trace().record(id));
        assert!(cause.is_none_or(|cause| command.at_us(run) >= Some(cause.at_us)));
        let message = command.message(run);
        let target = match command.action() {
            // These follow the role of the leader.
            Some(action @ (Action::Crash(_) | Action::Restart(_))) => action.kind().into(),
            _ => message.map_or_else(|| script.label(command, run), words),
        };
        let anchor = cause.filter(|_| message.is_none()).map(|cause| {
            format!(
                "{} {}",
                cause.kind.name(),
                cause
                    .message_id()
                    .map(|id| run.message_name(id))
                    .unwrap_or_default()
            )
        });
        Meaning {
            target,
            anchor,
            record: command.record(run),
            is_message_change: message.is_some(),
        }
    };
    script
        .placements
        .iter()
        .filter(|command| command.has_action())
        .map(meaning)
        .collect()
}

fn pick<T>(rng: &mut Rng, mut items: Vec<T>) -> Option<T> {
    let last = items.len().checked_sub(1)?;
    Some(items.swap_remove(rng.range(0, last as u64) as usize))
}

/// Clicks a request, a fault or an arrow, at the end or at some earlier time.
pub(crate) fn act(tab: &mut Tab, rng: &mut Rng) {
    let choice = rng.range(0, 5);
    if choice == 0 {
        let session = tab.session();
        let ids = (0..session.run().trace().message_count())
            .filter(|id| !session.index().is_routine_message(*id));
        let message = pick(rng, ids.collect());
        drop(session);
        let changes = vec![
            MessageChange::Drop,
            MessageChange::Duplicate,
            MessageChange::DeliverIn(70_000),
        ];
        if let (Some(id), Some(change)) = (message, pick(rng, changes)) {
            return tab.run(Command::ChangeSentMessage(id, change));
        }
    }
    let first_us = records(tab, "request")
        .first()
        .map(|record| record["at_us"].as_u64().unwrap());
    if let Some(first_us) = first_us.filter(|_| rng.range(0, 2) == 0) {
        let end_us = tab.session().run().scenario().until_us;
        pause_at_ms(tab, rng.range(first_us, end_us) as f64 / 1000.0);
    }
    let session = tab.session();
    let node = rng.range(0, session.run().names().len() as u64 - 1) as NodeId;
    let options = options_by_node(&session, None)
        .into_iter()
        .flat_map(|(_, options)| options);
    let action = match (choice, session.document.process_status(node.into())) {
        (1, Status::Crashed) => Action::Restart(node),
        (1, _) => Action::Crash(node),
        _ => pick(rng, options.collect()).unwrap().action,
    };
    drop(session);
    tab.run(Command::Action(action));
}

/// Writes a sentence or a note on a step that has none, and returns it.
fn write_text(tab: &mut Tab, rng: &mut Rng, turn: usize) -> Option<String> {
    let session = tab.session();
    let steps = session.view.story.steps().iter().enumerate();
    let untouched =
        steps.filter(|(_, step)| step.rewriting.is_none() && step.event.step.notes.is_empty());
    let index = pick(rng, untouched.map(|(index, _)| index).collect())?;
    drop(session);
    let text = format!("Text {turn}.");
    let edit = pick(
        rng,
        vec![StepEdit::SetText as fn(_, _) -> _, StepEdit::SetNotes],
    )?;
    tab.run(Command::EditSteps(edit(index, text.clone())));
    Some(text)
}

/// Makes one change, and compares the other actions before and after it.
fn change(tab: &mut Tab, rng: &mut Rng) {
    let mut before = meanings(tab);
    let old_text = tab.session().script_text();
    tab.run(Command::DismissNotice);
    let index = pick(rng, Vec::from_iter(0..before.len()));
    let command = index.and_then(|index| Some((index, before[index].record?)));
    let choice = rng.range(0, 4);
    match (choice, command) {
        (0, Some((index, record))) => {
            tab.run(ScriptCommand::EditCommand(record, CommandEdit::Remove).into());
            before.remove(index);
        }
        (1, Some((_, record))) => {
            let edit = pick(
                rng,
                vec![
                    CommandEdit::MoveBeforePrevious,
                    CommandEdit::StartWithPrevious,
                ],
            );
            tab.run(ScriptCommand::EditCommand(record, edit.unwrap()).into());
        }
        (2, _) => replay_with_delay(tab, rng.range(3, 25)),
        _ => act(tab, rng),
    }
    let notice = tab.notice().to_string();
    tab.go_to_end();
    let mut after = meanings(tab);
    let context = format!(
        "change {choice} gave “{notice}”, from\n{old_text}\nto\n{}",
        tab.session().script_text()
    );

    // Each action is still there with its target, unless the notice counts it.
    let is_insertion = !matches!((choice, command), (0 | 1, Some(_)) | (2, _));
    let mut missing = 0;
    let mut order = Vec::new();
    for old in &before {
        let Some(position) = after.iter().position(|new| new.target == old.target) else {
            missing += 1;
            continue;
        };
        let new = &mut after[position];
        new.target.clear();
        order.extend((!old.is_message_change).then_some(position));
        if choice == 2 && new.anchor.is_some() && !notice.contains("drops") {
            assert_eq!(new.anchor, old.anchor, "{context}");
        }
    }
    let counted = notice.split_once("drops ").map_or(0, |(_, rest)| {
        rest.split(' ').next().unwrap().parse().unwrap()
    });
    // An inserted action may have stood in for an equal one that was dropped.
    after.retain(|new| !new.target.is_empty());
    assert!(missing <= counted, "{context}");
    assert!(
        counted - missing + after.len() <= usize::from(is_insertion),
        "{context}"
    );
    if choice == 2 && missing == 0 {
        assert!(order.is_sorted(), "{context}");
    }
}

fn check(tab: &Tab, texts: &[String]) {
    let session = tab.session();
    let script = session.script_text();
    assert!(records(tab, "refused").is_empty(), "{script}");
    let has_position = |line: &str| {
        line.starts_with("at ")
            || line.contains("->")
            || (line.starts_with("wait ") && line != "wait idle")
    };
    assert!(!script.lines().any(has_position), "{script}");

    let steps = session.view.story.steps();
    let shown = steps
        .iter()
        .flat_map(|step| [step.event.step.says.clone(), step.event.step.notes.clone()]);
    let lost = lost_texts(&session)
        .into_iter()
        .flat_map(|lost| [lost.says, lost.notes]);
    let kept = String::from_iter(shown.chain(lost));
    for text in texts {
        assert!(kept.contains(text), "“{text}” is gone from\n{script}");
    }

    // A sentence of the user's may end the step before it early.
    let afresh = written(&script);
    assert_eq!(afresh.hash(), tab.hash(), "{script}");
    let fresh = afresh.session();
    for (index, step) in steps
        .iter()
        .enumerate()
        .filter(|(_, step)| step.rewriting.is_none())
    {
        let same = fresh
            .view
            .story
            .steps()
            .iter()
            .find(|other| other.event.id == step.event.id);
        let is_cut = steps
            .get(index + 1)
            .is_some_and(|next| next.rewriting.is_some() && !next.event.is_automatic());
        assert!(
            is_cut || same.unwrap().event.step.says == step.event.step.says,
            "{script}"
        );
    }
}

/// Each lab with each of its seeds, of which the full suite has `count`.
pub(crate) fn labs_with_seeds(count: u64) -> impl Iterator<Item = (&'static str, u64)> {
    let ids = LABS.iter().map(|lab| lab.spec().id);
    ids.flat_map(move |id| (0..scaled_cases(count)).map(move |seed| (id, seed)))
}

#[test]
fn a_change_leaves_the_other_actions_and_the_users_texts() {
    check_each(labs_with_seeds(100), |&(lab, seed)| {
        println!("{lab}, seed {seed}");
        let rng = &mut Rng::new(seed);
        let mut tab = new_run(lab, None);
        for _ in 0..BUILDING_TURNS {
            act(&mut tab, rng);
            tab.go_to_end();
        }
        let mut texts = Vec::new();
        for turn in 0..CHANGING_TURNS {
            texts.extend(write_text(&mut tab, rng, turn));
            change(&mut tab, rng);
            check(&tab, &texts);
        }
    });
}
