//! Exports every scenario in every format and reads it back with independent parsers.

use crate::common::{
    for_sampled_scenarios, run_builtin_with_index, run_with_index, scaled_minimum, scene_texts,
};
use lightcone_base::clock::Relation;
use lightcone_core::engine::Run;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::{
    DiagramIndex, DiagramView, FigurePreset, RecordFilter, default_view, figure_view, lay_out,
};
use lightcone_export::picture::{tex, tex_escape, typst};
use lightcone_export::{ExportFormat, csv, jsonl, mermaid, plantuml, selected_records, shiviz};
use lightcone_trace::LAYER_LINK;
use lightcone_trace::causality::{is_event, relation};
use serde_json::Value;
use std::collections::BTreeMap;

/// Maximum number of event pairs compared per run.
const PAIRS_MAX: usize = 40_000;

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn tex_and_typst_exports_contain_the_whole_scene() {
    for_sampled_scenarios(|name, run, index| {
        let view = figure_view(
            run,
            index,
            default_view(run.scenario()).axis,
            FigurePreset::Page,
            None,
        );
        let scene = lay_out(run, index, &view, &run.frame());
        let tex = tex::write(&scene, Theme::Print, name);
        let typst = typst::write(&scene, Theme::Dark, name);
        for text in scene_texts(&scene) {
            assert!(
                tex.contains(&format!("{{{}}}\n", tex_escape(text))),
                "{name}: {text:?} is not in TeX"
            );
            assert!(
                typst.contains(&typst::quote(text)),
                "{name}: {text:?} is not in Typst"
            );
        }
        assert!(tex.is_ascii(), "{name}: TeX has to know ASCII only");
        assert_eq!(
            tex.matches("\\begin{").count(),
            tex.matches("\\end{").count(),
            "{name}"
        );
        let shapes = scene
            .items
            .iter()
            .filter(|item| !matches!(item.shape, Shape::Text { .. }))
            .count();
        let drawn = tex.matches("\\draw[").count()
            + tex.matches("\\fill[").count()
            + tex.matches("\\filldraw[").count();
        assert_eq!(drawn, shapes + 1, "{name}: each shape, and the paper");
    });
}

#[test]
fn no_record_has_a_key_twice() {
    for lab in lightcone_labs::LABS.iter() {
        for scenario in lab.spec().scenarios {
            let run = crate::figures::views::play(lab.spec().id, scenario.id);
            for data in run.trace().ids().map(|id| run.data(id)) {
                // Our reader refuses a repeated key, unlike most.
                let object = lightcone_base::json::JsonValue::parse(&data).unwrap();
                assert!(object.object().is_ok(), "{}: {data}", scenario.id);
            }
        }
    }
}

#[test]
fn json_lines_and_csv_have_a_line_for_each_record() {
    for_sampled_scenarios(|name, run, index| {
        let half_us = run.scenario().until_us / 2;
        let ids = selected_records(run, index, half_us / 2, half_us);
        let inside =
            |id: &RecordId| (half_us / 2..=half_us).contains(&run.trace().record(*id).at_us);
        assert_eq!(
            ids,
            run.trace().ids().filter(inside).collect::<Vec<_>>(),
            "{name}"
        );
        let lines: Vec<Value> = jsonl::write(run, &ids)
            .lines()
            .map(|line| serde_json::from_str(line).expect("the text is valid JSON"))
            .collect();
        let table = csv::write(run, &ids);
        let mut reader = ::csv::Reader::from_reader(table.as_bytes());
        let headers = reader.headers().expect("heads").clone();
        let rows: Vec<::csv::StringRecord> = reader
            .records()
            .map(|row| row.expect("a row as wide as its head"))
            .collect();
        assert_eq!((lines.len(), rows.len()), (ids.len(), ids.len()), "{name}");
        for (row, line) in rows.iter().zip(&lines) {
            let cell = |head: &str| &row[headers.iter().position(|h| h == head).expect("a column")];
            let text = |value: &Value| {
                value
                    .as_str()
                    .map_or_else(|| value.to_string(), String::from)
            };
            for head in ["id", "at_us", "node", "kind", "label", "cause", "lamport"] {
                let known = line
                    .get(head)
                    .filter(|value| !value.is_null())
                    .map(text)
                    .unwrap_or_default();
                assert_eq!(cell(head), known, "{name}: {head} of {line}");
            }
            let data: Value = serde_json::from_str(cell("data")).expect("JSON in a cell");
            assert_eq!(data, line["data"], "{name}");
            for process in run.names() {
                let known = line
                    .get("vector")
                    .map(|vector| vector[process].to_string())
                    .unwrap_or_default();
                assert_eq!(
                    cell(&format!("vector {process}")),
                    known,
                    "{name}: {process} of {line}"
                );
            }
            let messages = line.get("messages").and_then(Value::as_array);
            let of = |key: &str| {
                messages.map(|all| {
                    all.iter()
                        .map(|m| text(&m[key]))
                        .collect::<Vec<_>>()
                        .join(" ")
                })
            };
            let one = |key: &str| line.get(key).map(text).unwrap_or_default();
            assert_eq!(
                cell("message"),
                of("id").unwrap_or_else(|| one("message")),
                "{name}: {line}"
            );
            assert_eq!(
                cell("peer"),
                of("to").unwrap_or_else(|| one("peer")),
                "{name}: {line}"
            );
        }
    });
}

/// A host's name, its clock, and what happened.
type LogEvent = (String, BTreeMap<String, u64>, String);

/// Parses a log as ShiViz does, without using Lightcone's code.
fn parse_shiviz_log(log: &str) -> Vec<LogEvent> {
    let mut lines = log.lines();
    assert_eq!(
        lines.next(),
        Some(r"(?<host>\S+) (?<clock>\{.*\})\n(?<event>.*)")
    );
    assert_eq!(lines.next(), Some(""), "one execution");
    let mut events = Vec::new();
    let mut counted: BTreeMap<String, u64> = BTreeMap::new();
    while let Some(line) = lines.next() {
        let (host, clock) = line.split_once(' ').expect("a host and its clock");
        let clock: BTreeMap<String, u64> = serde_json::from_str(clock).expect("a clock");
        let own = counted.entry(host.into()).or_default();
        *own += 1;
        assert_eq!(
            clock.get(host),
            Some(&*own),
            "a host counts its own events without a gap"
        );
        assert!(clock.values().all(|count| *count > 0));
        events.push((
            host.to_string(),
            clock,
            lines.next().expect("what happened").to_string(),
        ));
    }
    events
}

fn happened_before(a: &LogEvent, b: &LogEvent) -> bool {
    a.1 != b.1
        && a.1
            .iter()
            .all(|(host, count)| b.1.get(host).is_some_and(|other| other >= count))
}

fn assert_same_order(name: &str, run: &Run, ids: &[RecordId]) -> usize {
    let log = parse_shiviz_log(&shiviz::write(run, ids));
    let events: Vec<RecordId> = ids
        .iter()
        .copied()
        .filter(|&id| is_event(run.trace().record(id)))
        .collect();
    assert_eq!(log.len(), events.len(), "{name}: one entry for each event");
    let step = (events.len() * events.len()).div_ceil(PAIRS_MAX).max(1);
    let pairs = (0..events.len() * events.len()).step_by(step | 1);
    let mut compared = 0;
    for (a, b) in pairs.map(|pair| (pair / events.len(), pair % events.len())) {
        let before = relation(run.trace(), events[a], events[b]) == Some(Relation::Before);
        assert_eq!(
            happened_before(&log[a], &log[b]),
            before,
            "{name}: events {} and {}",
            events[a],
            events[b]
        );
        compared += 1;
    }
    for (entry, &id) in log.iter().zip(&events) {
        assert!(
            entry.2.contains(run.label(id).trim()) || run.label(id).contains('\n'),
            "{name}: {entry:?}"
        );
    }
    compared
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_log_for_shiviz_has_the_order_of_the_trace() {
    let mut compared = 0;
    for_sampled_scenarios(|name, run, index| {
        compared += assert_same_order(name, run, &selected_records(run, index, 0, u64::MAX));
        // A range that starts mid-run renumbers the clocks but preserves the order.
        let until_us = run.scenario().until_us;
        compared += assert_same_order(
            name,
            run,
            &selected_records(run, index, until_us / 5, until_us / 2),
        );
    });
    assert!(compared > scaled_minimum(1_000_000), "{compared} pairs");
    let (run, _) = run_builtin_with_index("raft-lock", "first-election");
    let request_id = run
        .trace()
        .ids_of(RecordKind::Request)
        .next()
        .expect("a request");
    let index = DiagramIndex::filtered(
        &run,
        RecordFilter::request(&run, request_id).expect("a request"),
    );
    let ids = selected_records(&run, &index, 0, u64::MAX);
    assert!(ids.len() < run.trace().len() as usize);
    assert_same_order("the story of a request", &run, &ids);
}

#[test]
fn sequence_diagrams_have_every_message_and_every_loss() {
    for_sampled_scenarios(|name, run, index| {
        let ids = selected_records(run, index, 0, u64::MAX);
        let records: Vec<_> = ids.iter().map(|&id| *run.trace().record(id)).collect();
        let of = |kind| records.iter().filter(move |record| record.kind == kind);
        let received = of(RecordKind::Receive).count();
        let lost = of(RecordKind::Drop)
            .filter(|record| record.code & LAYER_LINK == 0)
            .count();
        let lines = |text: &str, arrow: &str| {
            let is_arrow = |line: &&str| {
                line.split(' ')
                    .next()
                    .is_some_and(|word| word.contains(arrow))
            };
            text.lines()
                .map(str::trim_start)
                .filter(|line| line.starts_with('p'))
                .filter(is_arrow)
                .count()
        };
        let mmd = mermaid::write(run, &ids);
        assert_eq!(
            (lines(&mmd, "->>"), lines(&mmd, "-x")),
            (received, lost),
            "{name}: Mermaid"
        );
        assert!(
            mmd.starts_with("%% ") && mmd.contains("cannot slant"),
            "{name}: it says what it cannot"
        );
        let puml = plantuml::write(run, &ids);
        let arrows = |head: &str| {
            puml.lines()
                .filter(|line| line.split(' ').nth(1).is_some_and(|w| w == head))
                .count()
        };
        let slanted = puml
            .lines()
            .filter(|line| line.split(' ').nth(1).is_some_and(|w| w.starts_with("->$")))
            .count();
        assert_eq!(
            (slanted + arrows("->"), arrows("->x")),
            (received, lost),
            "{name}: PlantUML"
        );
        assert!(
            puml.starts_with("@startuml\n' ") && puml.ends_with("@enduml\n"),
            "{name}"
        );
    });
}

#[test]
fn blank_text_is_omitted_from_tex() {
    let blank = r#"{"format":"lightcone/1","lab":"vector-clocks","acts":[{"at_ms":1,"act":{"request":
        {"node":"P1","op":"send","args":{"to":"P2","message":" "}}}}],"until_ms":100}"#;
    let (run, index) = run_with_index(blank);
    let scene = lay_out(
        &run,
        &index,
        &DiagramView::whole(1_200.0, 3, 0.0, 100_000.0),
        &run.frame(),
    );
    let tex = tex::write(&scene, Theme::Light, "blank");
    // TeX cannot scale a box of zero height.
    assert!(
        tex.contains("{P1}")
            && !tex.contains("{ }")
            && !tex.contains("{~}")
            && !tex.contains("{\\ }"),
        "{tex}"
    );
}

#[test]
fn special_characters_survive_every_export_format() {
    let typed = r#"_ % & # $ { } ~ ^ \\ \" ; <b> é ∥ → 中 ' -- ** // end"#;
    let scenario = format!(
        r#"{{"format":"lightcone/1","lab":"vector-clocks","title":"{typed}","acts":[{{"at_ms":1,"act":{{"request":
        {{"node":"P1","op":"send","args":{{"to":"P2","message":"{typed}"}}}}}}}}],"until_ms":100}}"#
    );
    let (run, index) = run_with_index(&scenario);
    let ids = selected_records(&run, &index, 0, u64::MAX);
    for export_format in ExportFormat::ALL {
        assert!(
            export_format
                .write_records(&run, &ids)
                .is_none_or(|text| text.len() > 100),
            "{}",
            export_format.title()
        );
    }
    assert_same_order("typed", &run, &ids);
    let mut scene = lay_out(
        &run,
        &index,
        &DiagramView::whole(1_200.0, 3, 0.0, 100_000.0),
        &run.frame(),
    );
    // A label is cut short, so add the whole text.
    let title = run.scenario().title.clone();
    scene
        .items
        .push(lightcone_diagram::layout::painter::Font::PLAIN.item((6.0, 15.0), title));
    let tex = tex::write(&scene, Theme::Light, typed);
    assert!(
        tex.contains(r"\lcunknown{4E2D}") && tex.contains(r"\ensuremath{\parallel}"),
        "{tex}"
    );
}

#[test]
fn plantuml_warns_only_if_a_png_would_be_cropped() {
    // The heights are from PlantUML 1.2026.5.
    for (lab, id, height_px) in [
        ("vector-clocks", "textbook", 672),
        ("mesi", "start-contents", 3417),
        ("queue", "min-replicas", 4620),
    ] {
        let (run, index) = run_builtin_with_index(lab, id);
        let text = plantuml::write(&run, &selected_records(&run, &index, 0, u64::MAX));
        assert_eq!(
            text.contains("PLANTUML_LIMIT_SIZE"),
            height_px > 4096,
            "{id}"
        );
    }
}
