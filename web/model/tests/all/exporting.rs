//! Exporting and reopening runs, and rejecting invalid files.

use crate::tab::Tab;
use lightcone_diagram::scene::theme::Theme;
use lightcone_export::ExportFormat;
use lightcone_export::picture::source::{attach, attach_to_svg};
use lightcone_model::features::export::{ExportCommand, ExportOptions, ExportRange, QuickExport};
use lightcone_model::page::command::Command;
use lightcone_model::session::{PlayerCommand, ViewCommand};
use lightcone_scenario::Shared;
use serde_json::{Value, json};

/// A run that differs from every built-in scenario.
fn changed_run(action: &Value) -> Tab {
    let mut tab = Tab::at_end("vector-clocks", "textbook");
    tab.run(Command::Player(PlayerCommand::SeekEvent(12)));
    tab.act(action);
    tab.go_to_end();
    tab
}

fn export(tab: &mut Tab, options: ExportOptions) -> (String, String) {
    tab.run(Command::ExportDialog(ExportCommand::Save(options)));
    tab.take_download()
}

fn hash_of_file(name: &str, text: impl AsRef<[u8]>) -> u64 {
    let mut tab = Tab::at_start("vector-clocks", "lost");
    tab.open_file(name, text);
    tab.hash()
}

#[test]
fn the_scenario_file_opens_the_same_run() {
    let mut tab = changed_run(&json!({"crash": {"node": "P2"}}));
    tab.run(Command::QuickExport(QuickExport::Scenario));
    let (name, text) = tab.take_download();
    assert_eq!(name, "a-crash.lightcone.json");
    assert_eq!(hash_of_file(&name, &text), tab.hash());
}

#[test]
fn a_png_or_pdf_reopens_its_run_at_the_end() {
    let mut tab = changed_run(&json!({"crash": {"node": "P2"}}));
    for (format, blank) in [
        (ExportFormat::Png, &b"\x89PNG\0\0\0\0IEND"[..]),
        (ExportFormat::Pdf, b"%PDF-1.7\nstartxref"),
    ] {
        let (name, source) = export(
            &mut tab,
            ExportOptions {
                format,
                ..ExportOptions::figure()
            },
        );
        let file = attach(blank.into(), Some(&Shared::script(&source)));
        assert_eq!(hash_of_file(&name, file), tab.hash());
        tab.open_file(&name, blank);
        assert!(tab.notice().contains("contains no run"), "{}", tab.notice());
    }
}

#[test]
fn a_figure_may_contain_a_script() {
    let script = "lab vector-clocks\nP1 local\ncrash P2\n";
    let mut tab = Tab::open("");
    tab.open_file(
        "figure.svg",
        attach_to_svg(
            "<svg><defs></defs></svg>".into(),
            Some(&Shared::script(script)),
        ),
    );
    assert_eq!(tab.session().document.scenario().script(), Some(script));
    tab.go_to_end();
    assert_eq!(hash_of_file("script.txt", script), tab.hash());
}

#[test]
fn labels_with_every_kind_of_character_survive_the_svg() {
    let args = json!({"to": "P2", "message": "<b>&\"' שלום 😀 ]]>"});
    let mut tab = changed_run(&json!({"request": {"node": "P1", "op": "send", "args": args}}));
    let (name, svg) = export(
        &mut tab,
        ExportOptions {
            format: ExportFormat::Svg,
            ..ExportOptions::figure()
        },
    );
    assert!(svg.contains("&lt;b&gt;&amp;") && svg.contains("שלום 😀"));
    assert!(!svg.contains("<b>") && !svg.contains("]]>"));
    assert_eq!(hash_of_file(&name, &svg), tab.hash());
}

#[test]
fn whole_run_on_and_off_leaves_the_export_as_it_was() {
    let mut tab = Tab::open("");
    tab.paste("lab raft-lock\nclient_A acquire a\ncrash leader\nclient_B acquire b\n");
    let options = ExportOptions {
        format: ExportFormat::Svg,
        ..ExportOptions::figure()
    };
    let before = export(&mut tab, options);
    for shows_rows in [false, true] {
        tab.run(ViewCommand::ToggleRows.into());
        assert_eq!(tab.session().shows_rows(), shows_rows);
    }
    assert_eq!(export(&mut tab, options), before);
}

#[test]
fn the_print_figure_has_no_colours() {
    let options = ExportOptions {
        format: ExportFormat::Svg,
        theme: Theme::Print,
        ..ExportOptions::figure()
    };
    let (_, svg) = export(&mut Tab::at_end("vector-clocks", "textbook"), options);
    let colours: Vec<_> = svg
        .split('#')
        .filter_map(|rest| u32::from_str_radix(rest.get(..6)?, 16).ok())
        .collect();
    assert!(colours.len() > 2);
    for [_, red, green, blue] in colours.into_iter().map(u32::to_be_bytes) {
        assert_eq!([green, blue], [red, red]);
    }
}

#[test]
fn the_trace_file_has_the_records_of_the_page() {
    let mut tab = Tab::at_end("vector-clocks", "lost");
    let options = ExportOptions {
        format: ExportFormat::JsonLines,
        range: ExportRange::WholeRun,
        ..ExportOptions::figure()
    };
    let (name, text) = export(&mut tab, options);
    assert_eq!(name, "a-lost-message.jsonl");
    let records: Vec<Value> = text
        .lines()
        .map(|line| serde_json::from_str(line).expect("a line is JSON"))
        .collect();
    assert_eq!(records, tab.trace());
}

#[test]
fn invalid_files_show_a_short_error_and_leave_the_run_unchanged() {
    let scenario_with = |key: &str, value: Value| {
        let mut scenario = json!({"format": "lightcone/1", "lab": "vector-clocks"});
        scenario[key] = value;
        scenario.to_string()
    };
    let mut tab = changed_run(&json!({"crash": {"node": "P2"}}));
    let hash = tab.hash();
    for (text, subject, error) in [
        (String::new(), "file", "This file is empty."),
        (
            r#"<svg xmlns="http://www.w3.org/2000/svg"/>"#.into(),
            "file",
            "This SVG contains no scenario",
        ),
        ("Dear diary,".into(), "scenario", "$: "),
        (
            r#"{"format":"lightcone/1","lab":"#.into(),
            "scenario",
            "$: ",
        ),
        ("\u{1}😀\"{[".repeat(120_000), "scenario", "$: "),
        ("[".repeat(200_000), "scenario", "$: "),
        (
            scenario_with("lab", json!("alchemy")),
            "scenario",
            "$.lab: there is no such lab",
        ),
        (
            scenario_with("format", json!("lightcone/9")),
            "scenario",
            "$.format: ",
        ),
        (
            scenario_with("colour", json!("red")),
            "scenario",
            "$.colour: ",
        ),
        (
            scenario_with("setup", json!({"processes": 27})),
            "scenario",
            "$.setup.processes: ",
        ),
        (
            scenario_with(
                "acts",
                json!([{"at_ms": 1, "act": {"crash": {"node": "P9"}}}]),
            ),
            "scenario",
            "$.acts[0].act.crash.node: ",
        ),
    ] {
        tab.open_file("bad.json", text);
        assert!(
            tab.notice()
                .starts_with(&format!("The {subject} cannot be opened. {error}")),
            "{}",
            tab.notice()
        );
        assert!(tab.page.notices.is_error() && tab.notice().chars().count() < 300);
        assert_eq!(tab.hash(), hash);
        tab.run(Command::DismissNotice);
        assert_eq!(tab.notice(), "");
    }
}

#[test]
fn unreadable_text_gets_a_notice_when_it_is_saved_or_copied() {
    let args = json!({"to": "P2", "message": "я中"});
    let mut tab = changed_run(&json!({"request": {"node": "P1", "op": "send", "args": args}}));
    let options = |format| ExportOptions {
        format,
        ..ExportOptions::figure()
    };
    for (command, reason) in [
        (
            ExportCommand::Save(options(ExportFormat::Tex)),
            "LaTeX fonts lack",
        ),
        (
            ExportCommand::CopyText(options(ExportFormat::Tex)),
            "LaTeX fonts lack",
        ),
        (
            ExportCommand::Save(options(ExportFormat::Typst)),
            "fonts cannot draw",
        ),
        (
            ExportCommand::Save(options(ExportFormat::Png)),
            "fonts cannot draw",
        ),
    ] {
        tab.run(Command::ExportDialog(command));
        assert!(
            tab.notice().contains(&format!("{reason} \"中\"")),
            "{}",
            tab.notice()
        );
        tab.run(Command::DismissNotice);
    }
    tab.run(Command::ExportDialog(ExportCommand::Save(options(
        ExportFormat::Svg,
    ))));
    assert_eq!(tab.notice(), "");
}

#[test]
fn mermaid_has_the_detail_of_the_screen_and_the_steps() {
    for range in [
        ExportRange::Highlights,
        ExportRange::Visible,
        ExportRange::WholeRun,
    ] {
        let mut tab = Tab::at_end("raft-lock", "intro");
        let options = ExportOptions {
            format: ExportFormat::Mermaid,
            range,
            ..ExportOptions::figure()
        };
        let summary = export(&mut tab, options).1;
        tab.run(Command::View(ViewCommand::ToggleRoutine));
        let all = export(&mut tab, options).1;
        assert!(
            summary.contains(": Step 2: ") && !summary.contains("persist"),
            "{range:?}: {summary}"
        );
        assert!(
            all.contains(": Step ") && all.contains("persist"),
            "{range:?}: {all}"
        );
    }
}
