//! Logs and histories on the lab screen.

use crate::helpers::{assert_contains, textbook};
use crate::importing::open_files;
use crate::tab::Tab;
use lightcone_core::consistency::Verdict;
use lightcone_export::ExportFormat;
use lightcone_log_import::LinePart;
use lightcone_model::features::export::{Destination, ExportCommand, ExportOptions, ExportRange};
use lightcone_model::features::history_check::HistoryCommand;
use lightcone_model::features::imported::{FileView, ImportedCommand, ImportedFile, ImportedKind};
use lightcone_model::features::log_viewer::LogCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::panel_layout::MainArea;

const SHARDS: &str = "S1 shard=7 starts\nS2 shard=8 starts\nS3 shard=8 waits\nS1 shard=7 stops\n";
const CLOCKS: &str = "a {\"a\":1} asks\nb {\"a\":1,\"b\":1} hears\nb {\"a\":1,\"b\":2} rests\n";
const WRITE: &str = "0 :invoke :write 1\n0 :ok :write 1\n";
const STALE_READ: &str = "1 :invoke :read nil\n1 :ok :read 7\n";

fn opened(text: &str) -> Tab {
    let mut tab = textbook();
    tab.open_file("mine.txt", text);
    tab
}

fn file(tab: &Tab) -> ImportedFile {
    tab.page.imported_file().expect("a file is open")
}

fn lanes(tab: &Tab) -> String {
    file(tab)
        .log
        .get()
        .execution()
        .map(|execution| execution.hosts.join(", "))
        .unwrap_or_default()
}

fn views(tab: &Tab) -> Vec<FileView> {
    tab.page
        .shown_file_views(&file(tab))
        .into_iter()
        .map(|(_, view)| view)
        .collect()
}

fn click_process(tab: &mut Tab, word: &str) {
    let rule = file(tab).log.get().reading.as_ref().and_then(|reading| {
        let mut pieces = reading.preview[0]
            .pieces
            .iter()
            .filter(|piece| piece.text.contains(word));
        pieces
            .find_map(|piece| piece.rule(LinePart::Process))
            .map(String::from)
    });
    tab.run(Command::Log(LogCommand::Correct(
        LinePart::Process,
        rule.expect("the word can be clicked"),
    )));
}

fn export_svg(tab: &mut Tab, change: impl Fn(ExportOptions) -> ExportOptions) -> (String, String) {
    let options = ExportOptions {
        format: ExportFormat::Svg,
        ..tab.page.export.dialog_options.expect("the dialog is open")
    };
    tab.run(Command::ExportDialog(ExportCommand::File(
        change(options),
        Destination::File,
    )));
    tab.take_download()
}

#[test]
fn a_clicked_process_survives_a_failed_correction_an_unused_expression_and_a_reload() {
    let mut tab = opened(SHARDS);
    assert_eq!(views(&tab), [FileView::Reading, FileView::Events]);
    click_process(&mut tab, "7");
    tab.run(Command::Log(LogCommand::Correct(
        LinePart::Process,
        "absent".into(),
    )));
    assert!(file(&tab).log.get().correction_error.is_some());
    assert_eq!(lanes(&tab), "shard 7, shard 8");
    tab.run(Command::Log(LogCommand::RegexForm { open: true }));
    tab.run(Command::Log(LogCommand::SetEventRegex("(?<host>".into())));
    tab.press("Escape");
    tab.reload();
    assert_eq!(lanes(&tab), "shard 7, shard 8");
    assert!(!tab.page.is_diagram_covered());
    tab.run(Command::Log(LogCommand::ResetReading));
    tab.reload();
    assert_eq!(lanes(&tab), "S1, S2, S3");
}

#[test]
fn only_checked_clocks_get_a_tick() {
    let log = "P1 [1,0] asks\nP2 [1,1] hears\nP2 [1,2] rests\nP1 [2,0] waits\n";
    let with_unused_lines = opened(&format!("{log}it failed\nand stopped\n"));
    assert_eq!(file(&with_unused_lines).headline().0, Verdict::Unknown);
    let mut tab = opened(log);
    assert_eq!(file(&tab).headline().0, Verdict::Yes);
    tab.run(Command::Log(LogCommand::Correct(
        LinePart::Clock,
        "none".into(),
    )));
    tab.reload();
    assert_eq!(
        file(&tab).headline(),
        (Verdict::Unknown, "No vector clocks to check".into())
    );
}

#[test]
fn an_unknown_format_opens_on_the_reading() {
    let mut tab = opened("today anna wakes up\nlater ben goes out\nfinally carl comes home\n");
    assert!(tab.page.is_diagram_covered() && !file(&tab).is_format_form_open());
    assert_eq!(views(&tab), [FileView::Reading]);
    click_process(&mut tab, "anna");
    assert_eq!(lanes(&tab), "anna, ben, carl");
    assert_eq!(tab.scene().events.len(), 3);
}

#[test]
fn a_wrong_clock_leads_to_its_event_and_line() {
    let mut tab = opened(&CLOCKS.replace("1,\"b\":2", "9,\"b\":2"));
    assert_eq!(file(&tab).headline(), (Verdict::No, "1 clock error".into()));
    let line = file(&tab).log.get().execution().unwrap().impossible[0].line;
    tab.run(Command::Imported(ImportedCommand::GoToLine(line)));
    assert_eq!(views(&tab), [FileView::Reading, FileView::File]);
    assert_eq!(
        (
            file(&tab).selected_position(),
            tab.page.imported.marked_line(&file(&tab))
        ),
        (Some(2), Some(3))
    );
    tab.press(",");
    assert_eq!(tab.page.imported.marked_line(&file(&tab)), Some(2));
}

#[test]
fn a_long_history_opens_at_its_violation_and_keys_leave_the_run_alone() {
    let mut tab = opened(&(WRITE.repeat(50) + STALE_READ));
    tab.wait_until(|tab| file(tab).headline().0 == Verdict::No);
    let shows_violation = |tab: &Tab| tab.scene().events.iter().any(|event| event.id == 50);
    assert!(shows_violation(&tab));
    tab.press("Home");
    assert!(!shows_violation(&tab));
    tab.press(".");
    assert!(shows_violation(&tab));
    tab.press(" ");
    assert!(!tab.session().player.playback.is_playing());
    tab.follow_link("#lab=mesi");
    tab.reload();
    assert_eq!(tab.page.imported_kind(), None);
}

#[test]
fn a_history_with_an_error_has_no_verdict() {
    let tab = opened("0 :invoke :read nil\n1 :ok :read 1\n");
    assert_eq!(
        file(&tab).headline(),
        (Verdict::Unknown, "Not checked".into())
    );
    assert_eq!(views(&tab), [FileView::File]);
}

#[test]
fn a_file_has_its_own_layout_and_closing_it_returns_to_the_run() {
    let mut tab = opened(WRITE);
    tab.open_file("next.log", CLOCKS);
    tab.press("w");
    assert_eq!(tab.page.layout.main_area, MainArea::Whole);
    tab.run(Command::Imported(ImportedCommand::Close));
    assert_eq!(
        (tab.page.imported_kind(), tab.page.layout.main_area),
        (None, MainArea::Diagram)
    );
}

#[test]
fn a_maelstrom_test_keeps_its_messages_and_its_history() {
    let mut tab = textbook();
    let log = "Received {c1 n0 {\"type\":\"read\",\"msg_id\":1}}\n";
    open_files(
        &mut tab,
        &[
            ("n0.log", log),
            ("history.txt", &format!("{WRITE}{STALE_READ}")),
        ],
    );
    tab.run(Command::History(HistoryCommand::ShowDiagram {
        shown: false,
    }));
    assert_eq!(file(&tab).kind, ImportedKind::History);
    tab.reload();
    assert!(file(&tab).is_log() && file(&tab).history.get().has_diagram);
}

#[test]
fn a_log_is_exported_in_a_preset_size_and_a_range() {
    let mut tab = opened(CLOCKS);
    tab.run(Command::ExportDialog(ExportCommand::Open));
    let (name, svg) = export_svg(&mut tab, |options| ExportOptions {
        range: ExportRange::Steps,
        steps: (1, 2),
        ..options
    });
    assert_eq!(name, "mine.svg");
    assert_contains(&svg, "170mm");
    assert!(svg.contains("hears") && !svg.contains("rests"));
    assert_contains(&file(&tab).printable_html(), "rests");
}

#[test]
fn an_exported_log_carries_the_doubts_of_its_reading() {
    for range in [ExportRange::WholeRun, ExportRange::Visible] {
        let mut tab = opened("S1 C1 a\nS1 C2 b\nS2 C1 c\nS2 C2 d\n");
        tab.run(Command::ExportDialog(ExportCommand::Open));
        let (_, svg) = export_svg(&mut tab, |options| ExportOptions {
            range,
            size: None,
            ..options
        });
        assert_contains(&svg, "Warning:");
    }
}

#[test]
fn the_history_of_a_run_is_exported_by_the_same_dialog() {
    let mut tab = Tab::at_end("causal-kv", "concurrent");
    tab.run(Command::History(HistoryCommand::CheckOpenRun));
    tab.run(Command::ExportDialog(ExportCommand::OpenForHistory));
    let (name, svg) = export_svg(&mut tab, |options| options);
    assert_eq!(name, "history.svg");
    assert_contains(&svg, "cannot be placed");
    tab.run(Command::ExportDialog(ExportCommand::Open));
    assert!(tab.page.export.file_kind.is_none());
}
