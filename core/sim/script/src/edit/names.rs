//! Renames a process or an event where the script names it.

use super::{
    add_header_line, line_around, replace_span, replace_spans, script_of, set_header_line,
    update_settings,
};
use crate::anchor;
use crate::command::list_members;
use crate::header::read_event_name;
use crate::http::named_client;
use crate::parse::{Script, Statement};
use crate::print::{event_line, header_lines};
use crate::source::{body, lines, with_keyword};
use crate::vocabulary::{Vocabulary, literal};
use crate::words::{Fragment, Word, cite, join};
use crate::{CompiledScript, Result, compile_script};
use lightcone_engine::Run;
use lightcone_scenario::check_name;
use lightcone_trace::{NodeId, RecordId};
use std::ops::Range;

/// Where the body or query of an HTTP request names this process as its client.
fn client_span(
    text: &str,
    statement: &Statement,
    vocabulary: &Vocabulary,
    node: NodeId,
) -> Option<Range<usize>> {
    let (key, name) = named_client(&statement.command, vocabulary)?;
    if name != vocabulary.name(node) {
        return None;
    }
    let (_, after_key) = text[statement.span.clone()].split_once(key)?;
    let start = statement.span.end - after_key.len() + after_key.find(&name)?;
    Some(start..start + name.len())
}

/// An empty name brings back the id.
pub fn rename_process(
    compiled: &CompiledScript,
    node: NodeId,
    name: &str,
) -> Result<CompiledScript> {
    let labs = compiled.labs;
    let text = compiled.text();
    let mut scenario = compiled.scenario.clone();
    let script = Script::parse(labs, text, Some(&scenario))?;
    let vocabulary = &script.vocabulary;
    let name = if name.is_empty() {
        vocabulary.id(node)
    } else {
        name
    };
    if let Err(problem) = check_name(name) {
        return Fragment::of("").error(problem);
    }
    if vocabulary.name(node) != name && vocabulary.names.iter().any(|other| other == name) {
        return Fragment::of("").error(format!("another process is called {}", cite(name)));
    }

    let mut names = scenario.user_names();
    names.insert(vocabulary.id(node).into(), name.into());
    scenario.set_user_names(names);

    // Find the words that mention the process, in commands, rows and `event` lines.
    let lines = lines(text);
    let in_events: Vec<Word> = with_keyword(&lines, "event")
        .flat_map(|line| read_event_name(line, vocabulary))
        .map(|(_, process, _)| process)
        .collect();
    let in_anchors: Vec<Word> = body(&lines)
        .filter_map(|line| anchor::split(line.whole, vocabulary).ok()?)
        .flat_map(|(anchor, _)| anchor.process.into_iter().chain(anchor.peers))
        .collect();
    let commands = script
        .statements
        .iter()
        .filter(|statement| !statement.is_in_row && !statement.command.is_curl);
    let mentions = commands
        .flat_map(|statement| statement.command.process_words(vocabulary))
        .chain(script.rows.process_words())
        .chain(&in_events)
        .chain(&in_anchors)
        .filter(|word| !word.span.is_empty())
        .filter(|word| word.has_key("nodes") || vocabulary.find(&word.value()) == Some(node));

    let mut replacements = Vec::new();
    for word in mentions {
        let member_text = |member: Word| {
            if vocabulary.find(&member.value()) == Some(node) {
                literal(name)
            } else {
                member.text
            }
        };
        let members = join(list_members(word).into_iter().map(member_text), ",");
        let needs_gap = members.starts_with('"') && text[..word.span.start].ends_with('|');
        let gap = if needs_gap { " " } else { "" };
        let mut renamed = word.clone();
        renamed.text = format!("{gap}{members}");
        replacements.push((word.span.clone(), renamed.to_source()));
    }
    for statement in &script.statements {
        if let Some(span) = client_span(text, statement, vocabulary, node) {
            replacements.push((span, name.into()));
        }
    }
    let mut text = replace_spans(text, replacements);

    // The labels of rows name their processes, so such a script needs no new `names` line.
    if script.rows.is_empty() || with_keyword(&lines, "names").next().is_some() {
        let [.., (keyword, names)] = header_lines(labs, &scenario);
        text = set_header_line(&text, keyword, &names);
    }
    text = update_settings(text, &compiled.scenario, &scenario)?;
    scenario.set_script(Some(text));
    script_of(labs, &scenario)
}

/// Names a send, receive, timeout or local event. An empty name removes the user's.
pub fn rename_event(
    compiled: &CompiledScript,
    run: &Run,
    id: RecordId,
    name: &str,
) -> Result<CompiledScript> {
    let text = compiled.text();
    let record = run.trace().record(id);
    let script = Script::parse(compiled.labs, text, Some(&compiled.scenario))?;
    let compile = |text: String| compile_script(compiled.labs, &text, Some(&compiled.scenario));
    let replace = |span, replacement: &str| compile(replace_span(text, span, replacement));
    let key = (record.node, record.tick);
    let new_line = event_line(&script.vocabulary, key, name);
    for line in with_keyword(&lines(text), "event") {
        if read_event_name(line, &script.vocabulary)?.0 == key {
            let replacement = if name.is_empty() {
                ""
            } else {
                &(new_line + "\n")
            };
            return replace(line_around(text, line.whole.offset), replacement);
        }
    }
    if let Some(placement) = compiled
        .placements
        .iter()
        .find(|placement| placement.event(run) == Some(id))
        && let Some(statement) = script
            .statements
            .iter()
            .find(|statement| statement.span == placement.span)
    {
        let Range { start, end } = statement.span;
        match &statement.command.event_name {
            Some(old) if name.is_empty() => {
                let before = text[start..old.span.start].trim_end();
                let (before_as, _) = before.rsplit_once(' ').unwrap_or_default();
                let rest = [before_as, text[old.span.end..end].trim_start()].concat();
                return replace(start..end, if rest.is_empty() { "local" } else { &rest });
            }
            Some(old) => return replace(old.span.clone(), &literal(name)),
            None if name.is_empty() || statement.command.is_curl => {}
            None if statement.is_in_row => return replace(start..start, &(literal(name) + " ")),
            None => {
                // After some requests, `as` would be an argument.
                if let Ok(named) = replace(end..end, &format!(" as {}", literal(name)))
                    && named.scenario.acts == compiled.scenario.acts
                {
                    return Ok(named);
                }
            }
        }
    }
    if name.is_empty() {
        return Ok(compiled.clone());
    }
    compile(add_header_line(text, &new_line))
}
