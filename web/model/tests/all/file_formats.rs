//! Files as other tools write them, and the text formats that the page saves.

use crate::helpers::{assert_contains, textbook};
use lightcone_export::ExportFormat;
use lightcone_model::features::export::{ExportCommand, ExportOptions};
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::Tool;

/// `printf '==1== Lackey\n L 1000,8\n M 2000,8\n' | gzip -n`
const COMPRESSED_LACKEY_TRACE: &[u8] = &[
    31, 139, 8, 0, 0, 0, 0, 0, 0, 3, 179, 181, 53, 180, 181, 85, 240, 73, 76, 206, 78, 173, 228,
    82, 240, 81, 48, 52, 48, 48, 208, 177, 224, 82, 240, 85, 48, 130, 176, 0, 180, 42, 37, 134, 33,
    0, 0, 0,
];

#[test]
fn windows_1252_is_read_with_a_warning() {
    let mut tab = textbook();
    tab.open_file("old.log", b"A [1,0] gr\xfc\xdft\nB [1,1] answers\n");
    assert_contains(
        tab.notice(),
        "old.log: this file is not UTF-8 and was read as Windows-1252",
    );
    let viewer = tab.page.log_viewer.model();
    assert_eq!(viewer.get().execution().unwrap().events.len(), 2);
    assert_eq!(
        tab.page.imported_file().unwrap().lines(1..2),
        [(1, "A [1,0] grüßt".into())]
    );
}

#[test]
fn a_compressed_lackey_trace_opens_as_a_memory_trace() {
    let mut tab = textbook();
    tab.open_file("lackey.gz", COMPRESSED_LACKEY_TRACE);
    tab.wait_until(|tab| !tab.page.memory_trace.model().get().is_busy());
    assert_eq!(tab.page.shown_tool(), Some(Tool::MemoryTrace));
    assert_eq!(tab.page.memory_trace.model().get().accesses.len(), 3);
}

#[test]
fn each_text_format_has_its_file_name_and_syntax() {
    let mut tab = textbook();
    // A line feed stands for the start of a line.
    let formats: [(ExportFormat, &str, &[&str]); 7] = [
        (
            ExportFormat::Tex,
            "the-textbook-example-page.tex",
            &[r"\begin{tikzpicture}"],
        ),
        (
            ExportFormat::Typst,
            "the-textbook-example-page.typ",
            &["#set page("],
        ),
        (
            ExportFormat::Mermaid,
            "the-textbook-example.mmd",
            &["\nsequenceDiagram\n"],
        ),
        (
            ExportFormat::PlantUml,
            "the-textbook-example.puml",
            &["\n@startuml", "\n@enduml"],
        ),
        (
            ExportFormat::Shiviz,
            "the-textbook-example.shiviz",
            &[r#"{"P1":1"#],
        ),
        (ExportFormat::Csv, "the-textbook-example.csv", &["\nid,"]),
        (
            ExportFormat::JsonLines,
            "the-textbook-example.jsonl",
            &["\n{\"id\":"],
        ),
    ];
    for (format, expected_name, parts) in formats {
        tab.run(Command::ExportDialog(ExportCommand::Open));
        let options = ExportOptions {
            format,
            ..tab.page.export.dialog_options.unwrap()
        };
        tab.run(Command::ExportDialog(ExportCommand::Save(options)));
        assert_eq!(tab.page.export.dialog_options, None);
        let (name, text) = tab.take_download();
        assert_eq!(name, expected_name);
        let lines = format!("\n{}", text.trim_start_matches('\u{feff}'));
        parts.iter().for_each(|part| assert_contains(&lines, part));
    }
}
