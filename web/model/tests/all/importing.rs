//! Memory traces, histories and logs from the user's files.

use crate::helpers::pause_at_ms;
use crate::tab::Tab;
use lightcone_coherence::{CacheConfig, CoherenceProtocol};
use lightcone_core::trace::frame::Panel;
use lightcone_model::features::imported::{ImportedCommand, ImportedKind};
use lightcone_model::features::memory_trace::MemoryTraceCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Tool};
use lightcone_model::persistence::storage::{Storage, StorageArea};
use serde_json::Value;

const HISTORY: &str = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n";
const LOGS: [(&str, &str); 2] = [
    (
        "anna.log",
        "anna {\"anna\":1}\nasks\nanna {\"anna\":2}\nwaits\n",
    ),
    ("ben.log", "ben {\"ben\":1,\"anna\":1}\nis asked\n"),
];

pub(crate) fn open_files(tab: &mut Tab, files: &[(&str, &str)]) {
    let files = files
        .iter()
        .map(|(name, text)| tab.browser.pick_file(name, text.as_bytes()))
        .collect();
    tab.run(Command::OpenFiles(files));
}

/// Uses the panel's own button, which takes any file for a trace.
fn open_trace(tab: &mut Tab, text: &str) {
    let file = tab.browser.pick_file("mine.trace", text.as_bytes());
    tab.run(Command::MemoryTrace(MemoryTraceCommand::Open(vec![file])));
}

/// The name of the memory trace, and its numbers of accesses and processors.
fn trace_summary(tab: &Tab) -> (String, usize, usize) {
    let model = tab.page.memory_trace.model();
    let viewer = model.get();
    let analysis = viewer.analysis.as_ref().expect("a trace has run");
    (
        viewer.name.clone(),
        analysis.len(),
        analysis.counters().len(),
    )
}

fn trace_error(tab: &Tab) -> String {
    tab.page
        .memory_trace
        .model()
        .get()
        .error
        .clone()
        .unwrap_or_default()
}

#[test]
fn a_reload_restores_the_trace_cache_settings_history_and_open_tool() {
    let mut tab = Tab::open("#lab=mesi");
    open_trace(&mut tab, "0 w 0\n1 r 8\n");
    let config = CacheConfig {
        family: CoherenceProtocol::Moesi,
        ..tab.page.memory_trace.model().get().cache_config
    };
    tab.run(Command::MemoryTrace(MemoryTraceCommand::SetCacheConfig(
        config,
    )));
    tab.open_file("mine.edn", HISTORY);
    let verdict = tab.page.history_check.model().get().describe_verdict();
    assert!(verdict.starts_with("Every reply is correct"), "{verdict}");
    for _ in 0..2 {
        tab.reload();
        assert_eq!(tab.page.shown_tool(), Some(Tool::MemoryTrace));
        assert_eq!(tab.page.imported_kind(), Some(ImportedKind::History));
        let checker = tab.page.history_check.model();
        assert_eq!(checker.get().file_name.as_deref(), Some("mine.edn"));
        assert_eq!(checker.get().describe_verdict(), verdict);
        assert_eq!(trace_summary(&tab), ("mine.trace".into(), 2, 2));
        assert_eq!(tab.page.memory_trace.model().get().cache_config, config);
    }
}

#[test]
fn a_new_visit_ignores_the_trace_in_session_storage() {
    let mut tab = Tab::open("#lab=mesi");
    open_trace(&mut tab, "0 w 0\n1 r 8\n");
    let stored = tab
        .browser
        .read(StorageArea::Session, "lightcone.trace")
        .expect("the trace is stored");
    let browser = tab.browser.new_tab();
    browser.write(StorageArea::Session, "lightcone.trace", &stored);
    assert!(
        Tab::open_in(browser, "#lab=mesi")
            .page
            .memory_trace
            .model()
            .get()
            .analysis
            .is_none()
    );
}

#[test]
fn simulating_the_first_accesses_on_the_bus_gives_the_same_counters() {
    let access = |n: usize| {
        format!(
            "{} {} {:x}\n",
            n % 3,
            ["r", "w", "r", "r"][n % 4],
            n * n % 37 * 520
        )
    };
    let mut tab = Tab::open("#lab=mesi");
    open_trace(&mut tab, &(0..200).map(access).collect::<String>());
    tab.run(Command::MemoryTrace(MemoryTraceCommand::CopyCounters));
    let counters: Vec<Value> =
        serde_json::from_str(&tab.clipboard()).expect("the counters are JSON");
    tab.run(Command::MemoryTrace(MemoryTraceCommand::Simulate));
    assert_eq!(tab.page.shown_tool(), None);
    pause_at_ms(&mut tab, 11_000);
    let panel = tab
        .session()
        .run()
        .panels()
        .into_iter()
        .find(|panel| panel.title() == "Counters");
    let Some(Panel::Table { columns, rows, .. }) = panel else {
        panic!("the counters are a table")
    };
    assert_eq!(columns.len(), counters.len());
    for (cache, expected) in counters.iter().enumerate() {
        let expected = expected.as_object().expect("a cache has named counters");
        assert_eq!(rows.len(), expected.len());
        for (name, count) in expected {
            let heading = lightcone_coherence::Counters::heading(name);
            let (_, cells) = rows.iter().find(|(row, _)| row == heading).expect(heading);
            assert_eq!(cells[cache].text, count.to_string(), "{heading}");
        }
    }
}

#[test]
fn a_parse_error_names_its_line_and_keeps_the_earlier_accesses() {
    let mut tab = Tab::open("#lab=mesi");
    open_trace(&mut tab, "0 r 10\n1 w 20\n0 x 30\n1 r 40\n");
    assert_eq!(
        trace_error(&tab),
        "mine.trace, line 3: expected r or w, found \"x\". The 2 accesses before that line were loaded."
    );
    assert_eq!(trace_summary(&tab), ("mine.trace".into(), 2, 2));
    open_trace(&mut tab, "nothing of the sort");
    assert!(trace_error(&tab).starts_with("mine.trace, line 1"));
    open_trace(&mut tab, "");
    assert_eq!(
        trace_error(&tab),
        "mine.trace is empty: it has no accesses."
    );
}

#[test]
fn a_long_trace_is_read_in_chunks_and_runs_in_slices_until_it_is_stopped() {
    let text = "0 r 10\n1 w 20\n".repeat(100_000);
    let is_busy = |tab: &Tab| tab.page.memory_trace.model().get().is_busy();
    let mut tab = Tab::open("#lab=mesi");
    open_trace(&mut tab, &text);
    assert!(is_busy(&tab));
    tab.run(Command::MemoryTrace(MemoryTraceCommand::Stop));
    assert!(!is_busy(&tab) && trace_error(&tab).starts_with("Stopped"));
    open_trace(&mut tab, &text);
    tab.wait_until(|tab| !is_busy(tab));
    assert_eq!(trace_summary(&tab), ("mine.trace".into(), 200_000, 2));
}

#[test]
fn a_trace_file_is_recognised_from_another_lab() {
    let mut tab = Tab::open("#lab=causal-kv");
    assert!(!tab.page.has_tool(Tool::MemoryTrace));
    tab.open_file("dropped.txt", "0 r 10\n1 w 10\n");
    assert_eq!(tab.page.shown_tool(), Some(Tool::MemoryTrace));
    assert_eq!(trace_summary(&tab), ("dropped.txt".into(), 2, 2));
    open_files(
        &mut tab,
        &[("first.txt", "r 10\nr 20\n"), ("second.txt", "w 10\n")],
    );
    assert_eq!(
        trace_summary(&tab),
        ("2 files, one per processor".into(), 3, 2)
    );
    tab.follow_link("#lab=causal-kv");
    assert!(!tab.page.has_tool(Tool::MemoryTrace) && !tab.page.is_diagram_covered());
}

#[test]
fn switching_to_a_lab_without_histories_closes_the_history_tool() {
    let mut tab = Tab::at_start("causal-kv", "concurrent");
    tab.run(Command::Screen(ScreenCommand::OpenTool(Some(
        Tool::History,
    ))));
    assert_eq!(tab.page.shown_tool(), Some(Tool::History));
    tab.follow_link("#lab=vector-clocks");
    assert_eq!(tab.page.shown_tool(), None);
}

#[test]
fn opening_a_history_shows_it_and_pauses_the_run() {
    let mut tab = Tab::open("#lab=vector-clocks");
    assert!(tab.session().player.playback.is_playing());
    tab.open_file("small.edn", HISTORY);
    assert_eq!(tab.page.imported_kind(), Some(ImportedKind::History));
    assert!(!tab.session().player.playback.is_playing());
}

#[test]
fn a_reload_restores_an_open_log_but_not_a_closed_one() {
    let mut tab = Tab::open("#lab=vector-clocks");
    open_files(&mut tab, &LOGS);
    for _ in 0..2 {
        tab.reload();
        assert!(tab.page.log_viewer.is_open());
        let viewer = tab.page.log_viewer.model();
        assert_eq!(viewer.get().scene().events.len(), 3);
        assert_eq!(viewer.get().describe_line(5), "ben.log, line 1");
    }
    tab.run(Command::Imported(ImportedCommand::Close));
    tab.reload();
    assert!(!tab.page.log_viewer.is_open());
}

#[test]
fn a_log_too_large_to_store_is_named_in_an_error_after_a_reload() {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.browser.device.borrow_mut().storage_bytes_max = 10_000;
    let event = |n| format!("anna {{\"anna\":{n}}}\nthinks of it\n");
    tab.open_file("long.log", (1..500).map(event).collect::<String>());
    tab.reload();
    assert!(
        tab.notice().contains("“long.log” was too large to keep"),
        "{}",
        tab.notice()
    );
}

#[test]
fn a_linearizable_history_says_that_maelstrom_would_fail_it() {
    let mut tab = Tab::open("");
    let history = "0 :invoke :write [7 1]\n0 :ok :write [7 1]\n1 :invoke :read [7 nil]\n1 :fail :read [7 nil]\n";
    tab.open_file("history.txt", history);
    tab.wait_until(|tab| {
        tab.page
            .history_check
            .model()
            .get()
            .worst_result()
            .is_some()
    });
    let verdict = tab.page.history_check.model().get().describe_verdict();
    assert!(
        verdict.contains("No read operation succeeded. As a Maelstrom test"),
        "{verdict}"
    );
}
