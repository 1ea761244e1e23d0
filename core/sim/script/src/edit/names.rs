//! Renames a process or an event where the script names it.

use super::{add_header_line, line_around, replace_spans, script_of, set_header_line, set_setting};
use crate::command::list_members;
use crate::header::read_event_name;
use crate::parse::Script;
use crate::print::{event_line, header_lines, settings};
use crate::source::{lines, with_keyword};
use crate::vocabulary::literal;
use crate::words::{Fragment, Word, cite};
use crate::{CompiledScript, Result, compile_script};
use lightcone_engine::Run;
use lightcone_scenario::check_name;
use lightcone_trace::{NodeId, RecordId};

/// An empty name brings back the id.
pub fn rename_process(
    compiled: &CompiledScript,
    node: NodeId,
    name: &str,
) -> Result<CompiledScript> {
    let labs = compiled.labs;
    let (text, mut scenario) = (compiled.text(), compiled.scenario.clone());
    let script = Script::parse(labs, text, Some(&scenario))?;
    let vocabulary = &script.vocabulary;
    let name = if name.is_empty() {
        vocabulary.id(node)
    } else {
        name
    };
    check_name(name).or_else(|problem| Fragment::of("").error(problem))?;
    if vocabulary.name(node) != name && vocabulary.names.iter().any(|other| other == name) {
        return Fragment::of("").error(format!("another process is called {}", cite(name)));
    }
    let mut names = scenario.user_names();
    names.insert(vocabulary.id(node).into(), name.into());
    scenario.set_user_names(names);

    let lines = lines(text);
    let in_events: Vec<Word> = with_keyword(&lines, "event")
        .flat_map(|line| read_event_name(line, vocabulary))
        .map(|(_, process, _)| process)
        .collect();
    let commands = script
        .statements
        .iter()
        .filter(|statement| !statement.is_in_row);
    let mentions = commands
        .flat_map(|statement| statement.command.process_words(vocabulary))
        .chain(script.rows.process_words())
        .chain(&in_events);
    let renamed = |word: &Word| {
        let member = |member: Word| {
            if vocabulary.find(&member.value()) == Some(node) {
                literal(name)
            } else {
                member.text
            }
        };
        let members = list_members(word)
            .into_iter()
            .map(member)
            .collect::<Vec<_>>()
            .join(",");
        let gap = if members.starts_with('"') && text[..word.span.start].ends_with('|') {
            " "
        } else {
            ""
        };
        (
            word.span.clone(),
            Word {
                text: format!("{gap}{members}"),
                ..word.clone()
            }
            .to_source(),
        )
    };
    let mut text = replace_spans(text, mentions.map(renamed).collect());
    if script.rows.is_empty() || with_keyword(&lines, "names").next().is_some() {
        let [.., (keyword, names)] = header_lines(labs, &scenario);
        text = set_header_line(&text, keyword, &names);
    }
    let old_settings = settings(&compiled.scenario);
    for (key, value) in settings(&scenario)
        .into_iter()
        .filter(|setting| !old_settings.contains(setting))
    {
        text = set_setting(&text, key, &value)?;
    }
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
    let labs = compiled.labs;
    let (text, record) = (compiled.text(), run.trace().record(id));
    let (script, key) = (
        Script::parse(labs, text, Some(&compiled.scenario))?,
        (record.node, record.tick),
    );
    let new_line = event_line(&script.vocabulary, key, name);
    let own_line = with_keyword(&lines(text), "event").find(|line| {
        read_event_name(*line, &script.vocabulary).is_ok_and(|(event, ..)| event == key)
    });
    let placement = compiled
        .placements
        .iter()
        .find(|placement| placement.event(run) == Some(id));
    let statement = placement.and_then(|placement| {
        script
            .statements
            .iter()
            .find(|statement| statement.span == placement.span)
    });
    let old_name = statement
        .and_then(|statement| statement.command.event_name.as_ref())
        .map(|word| word.span.clone());
    let replacement = match (
        own_line,
        statement.map(|statement| statement.span.clone()),
        old_name,
    ) {
        (Some(line), ..) => (
            line_around(text, line.whole.offset),
            if name.is_empty() {
                String::new()
            } else {
                new_line + "\n"
            },
        ),
        (_, _, Some(old)) if !name.is_empty() => (old, literal(name)),
        (_, Some(whole), Some(old)) => {
            let before = text[whole.start..old.start]
                .trim_end()
                .rsplit_once(' ')
                .map_or("", |(before_as, _)| before_as);
            let rest = format!("{before}{}", text[old.end..whole.end].trim_start());
            (
                whole,
                if rest.is_empty() {
                    "local".into()
                } else {
                    rest
                },
            )
        }
        _ if name.is_empty() => return Ok(compiled.clone()),
        (_, Some(whole), None) if statement.is_some_and(|statement| statement.is_in_row) => {
            (whole.start..whole.start, literal(name) + " ")
        }
        (_, whole, _) => {
            // After some requests, `as` would be an argument.
            let inline = whole.map(|whole| {
                replace_spans(
                    text,
                    vec![(whole.end..whole.end, format!(" as {}", literal(name)))],
                )
            });
            let inline =
                inline.and_then(|text| compile_script(labs, &text, Some(&compiled.scenario)).ok());
            let inline = inline.filter(|named| named.scenario.acts == compiled.scenario.acts);
            return inline.map_or_else(
                || {
                    compile_script(
                        labs,
                        &add_header_line(text, &new_line),
                        Some(&compiled.scenario),
                    )
                },
                Ok,
            );
        }
    };
    compile_script(
        labs,
        &replace_spans(text, vec![replacement]),
        Some(&compiled.scenario),
    )
}
