//! Keeps the user's sentences, notes, names of events and hidden messages with their events during
//! an edit. A text whose event is gone becomes a remark without an event.

use super::comparison::Comparison;
use super::editor::Editor;
use super::{line_around, replace_spans, set_header_lines};
use crate::placement::Placement;
use crate::print::event_line;
use crate::source::{LineKind, lines};
use crate::vocabulary::Vocabulary;
use crate::{CompiledScript, Result};
use lightcone_engine::Run;
use lightcone_engine::event_ref::{EventRef, find_step_event};
use lightcone_scenario::{Element, EventKey, Remark, Step};
use lightcone_trace::{ActionTime, RecordId};
use std::collections::BTreeMap;

/// The new script with the texts of the old one.
pub(super) fn carry(editor: &mut Editor, comparison: &Comparison<'_>) -> Result<CompiledScript> {
    let mut script = comparison.new.script.clone();
    let mut remarks = editor.previous.remarks();
    let mut steps = editor.previous.own_steps();
    let mut visibility = editor.previous.visibility();
    let mut lost = Vec::from_iter(
        editor
            .lost_sentences
            .iter()
            .map(|text| Remark::unattached(text, "")),
    );

    if comparison.old.is_complete && comparison.new.is_complete {
        remarks
            .iter_mut()
            .for_each(|remark| move_remark(comparison, remark));
        steps.retain_mut(|step| move_step(comparison, step, &mut lost));
        visibility
            .hidden
            .retain_mut(|element| move_element(comparison, element));
        let names = moved_names(comparison, &mut lost);
        if names != script.scenario.event_names() {
            script = with_event_names(editor, names)?;
        }
    }
    remarks.extend(lost);
    script.scenario.set_remarks(remarks);
    script.scenario.set_own_steps(steps);
    script.scenario.set_visibility(&visibility);
    Ok(script)
}

fn move_remark(comparison: &Comparison<'_>, remark: &mut Remark) {
    let event = comparison.old_events.event_of(remark);
    match event.and_then(|id| comparison.event(id)) {
        Some(id) => comparison.new_events.attach(remark, id),
        // Its pattern could fit an event that the user never meant.
        None => *remark = Remark::unattached(&remark.says, &remark.notes),
    }
}

/// Returns whether the run still has what was hidden.
fn move_element(comparison: &Comparison<'_>, element: &mut Element) -> bool {
    if !matches!(element, Element::Message { .. }) {
        return true;
    }
    let message = comparison.old_events.message_of(element);
    let Some(id) = message.and_then(|id| comparison.message(id)) else {
        return false;
    };
    *element = comparison.new_events.element_of(id);
    true
}

/// Returns whether the step still has its event.
fn move_step(comparison: &Comparison<'_>, step: &mut Step, lost: &mut Vec<Remark>) -> bool {
    let new_run = &comparison.new.run;
    let event = find_step_event(&step.event, &comparison.old.run).ok();
    let Some(id) = event.and_then(|id| comparison.event(id)) else {
        lost.push(Remark::unattached(&step.says, &step.notes));
        return false;
    };
    if find_step_event(&step.event, new_run) != Ok(id) {
        step.event = EventRef::to_record(new_run, id).to_string();
    }
    true
}

fn moved_names(comparison: &Comparison<'_>, lost: &mut Vec<Remark>) -> BTreeMap<EventKey, String> {
    let key = |run: &Run, id: RecordId| {
        let record = run.trace().record(id);
        record.kind.ticks().then_some((record.node, record.tick))
    };
    let mut old_names = comparison.old.script.scenario.event_names();
    let mut names = BTreeMap::new();
    for id in comparison.old.run.trace().ids() {
        let Some(name) = key(&comparison.old.run, id).and_then(|key| old_names.remove(&key)) else {
            continue;
        };
        match comparison
            .event(id)
            .and_then(|id| key(&comparison.new.run, id))
        {
            Some(key) => drop(names.insert(key, name)),
            None => lost.push(Remark::unattached(&name, "")),
        }
    }
    // The remaining names are for events that are yet to be added.
    let process_count = comparison.new.run.names().len();
    old_names.retain(|(node, _), _| usize::from(*node) < process_count);
    old_names.extend(names);
    old_names
}

/// Writes `event` lines for the names that no command gives.
fn with_event_names(
    editor: &mut Editor,
    mut names: BTreeMap<EventKey, String>,
) -> Result<CompiledScript> {
    let text = set_header_lines(editor.draft.text(), "event", &[]);
    let scenario = editor.compile(&text)?.scenario;
    let given = scenario.event_names();
    names.retain(|key, name| given.get(key) != Some(name));

    let vocabulary = Vocabulary::of(&scenario);
    let new_lines = names
        .iter()
        .map(|(key, name)| event_line(&vocabulary, *key, name));
    let text = set_header_lines(editor.draft.text(), "event", &Vec::from_iter(new_lines));
    editor.draft.set_header(text);
    editor.compile(editor.draft.text())
}

/// The script's text with another sentence for what happens at a time, or without one if `sentence`
/// is empty.
pub fn with_sentence(script: &CompiledScript, run: &Run, at_us: u64, sentence: &str) -> String {
    // See `Scheduler::wait` for the microsecond.
    let sentence_us = |placement: &Placement| match placement.time {
        ActionTime::At(us) if placement.is_pause() => Some(us + 1),
        _ => placement.at_us(run),
    };
    let text = script.text();
    let mut new_line = (!sentence.is_empty()).then(|| format!("> {sentence}\n"));
    let mut replacements = Vec::new();
    for line in lines(text)
        .iter()
        .filter(|line| line.kind == LineKind::Sentence)
    {
        let mut placements = script.placements.iter();
        let above = placements.rfind(|placement| placement.span.start < line.whole.offset);
        if above.map_or(Some(0), sentence_us) == Some(at_us) {
            let span = line_around(text, line.whole.offset);
            replacements.push((span, new_line.take().unwrap_or_default()));
        }
    }
    replace_spans(text, replacements)
}
