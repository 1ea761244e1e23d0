use super::*;

const GOVECTOR: &str =
    "a {\"a\":1}\nsends\nb {\"a\":1,\"b\":1}\nreceives\nb {\"a\":1,\"b\":2}\nthinks\n";

fn open_logs(texts: &[(&str, &str)]) -> (LogViewerState, Option<MatchJob>) {
    let mut viewer = LogViewerState::default();
    let files = texts
        .iter()
        .map(|(name, text)| ((*name).to_string(), (*text).to_string()))
        .collect();
    let job = viewer.handle(LogCommand::Open(files));
    (viewer, job)
}

#[test]
fn a_log_is_distinguished_from_a_scenario_and_from_prose() {
    for text in [
        GOVECTOR,
        "{\"host\":\"a\",\"event\":\"x\",\"clock\":{\"a\":1}}",
        "P1 send 1\nP2 receive 1\n",
    ] {
        assert!(is_log(text), "{text}");
    }
    let scenario = lightcone_labs::LABS[0].spec().scenarios[0].json();
    let line = lightcone_labs::parse(&scenario)
        .expect("a scenario")
        .to_json_line();
    let fenced = format!("Try this:\n```json\n{}\n```", scenario.replace('"', "”"));
    for text in [
        &*scenario,
        &line,
        &fenced,
        "",
        "Dear diary,",
        "<svg>\n</svg>",
    ] {
        assert!(!is_log(text) && !may_be_log(text), "{text}");
    }
    assert!(may_be_log("[INFO] started up\n[INFO] went down\n"));
}

#[test]
fn files_of_several_hosts_are_one_log() {
    let (viewer, job) = open_logs(&[
        ("a.log", "a {\"a\":1}\r\nsends"),
        (
            "b.log",
            "b {\"a\":1,\"b\":1}\nreceives\nb {\"b\":1}\nagain\n",
        ),
    ]);
    assert!(job.is_none() && !viewer.regex_form.is_open);
    let execution = viewer.execution().expect("an execution");
    assert_eq!((execution.hosts.len(), execution.events.len()), (2, 3));
    assert_eq!(
        viewer.describe_line(execution.events[1].line),
        "b.log, line 1"
    );
    assert_eq!(
        viewer.describe_line(execution.impossible[0].line),
        "b.log, line 3"
    );
}

#[test]
fn the_regex_form_previews_and_parses_an_unknown_format() {
    let text = "12:00 a (1) up\n12:01 a (2) down\n";
    let (mut viewer, job) = open_logs(&[("x.log", text)]);
    assert!(job.is_none() && viewer.execution().is_none());
    viewer.handle(LogCommand::RegexForm { open: true });
    assert!(
        viewer
            .handle(LogCommand::SetEventRegex("(?<host>a)".into()))
            .is_none()
    );
    assert!(matches!(&viewer.regex_form.preview, Some(Err(message)) if message.contains("clock")));
    let parser = r"^\S+ (?<host>\S+) \((?<clock>\d+)\) (?<event>.*)$";
    let preview_job = viewer
        .handle(LogCommand::SetEventRegex(parser.into()))
        .expect("the regex starts a preview job");
    assert!(!preview_job.is_whole_log && preview_job.text == text);
    let row =
        |at: u32, end: u32, event: u32| vec![at, end, at + 6, at + 7, at + 9, at + 10, event, end];
    let matches = Utf16Matches {
        parts: vec![0, 32, u32::MAX, u32::MAX, 2],
        rows: [row(0, 14, 12), row(15, 31, 27)].concat(),
    };
    viewer.handle(LogCommand::MatchResult(
        Box::new(preview_job),
        Ok(matches.clone()),
    ));
    assert!(
        matches!(&viewer.regex_form.preview, Some(Ok(log)) if log.executions[0].events.len() == 2)
    );
    let full_job = viewer
        .handle(LogCommand::Parse)
        .expect("the command starts a match job");
    assert!(full_job.is_whole_log && viewer.regex_form.is_matching);
    viewer.handle(LogCommand::MatchResult(
        Box::new(full_job.clone()),
        Err("parsing was stopped".into()),
    ));
    assert_eq!(
        viewer.regex_form.error.as_deref(),
        Some("Parsing was stopped.")
    );
    viewer.handle(LogCommand::MatchResult(Box::new(full_job), Ok(matches)));
    assert!(
        !viewer.regex_form.is_open
            && viewer
                .execution()
                .is_some_and(|e| &*e.events[1].text == "down")
    );
}

#[test]
fn a_shiviz_file_with_a_common_regex_uses_the_built_in_parser() {
    let text = format!("(?<host>\\S*) (?<clock>{{.*}})\\n(?<event>.*)\n\n{GOVECTOR}");
    let (viewer, job) = open_logs(&[("x.log", &text)]);
    assert!(job.is_none());
    assert_eq!(viewer.execution().expect("an execution").events[0].line, 3);
    let with_delimiter = text.replace("\n\n", "\n^==$\n");
    let (_, job) = open_logs(&[("x.log", &with_delimiter)]);
    assert_eq!(
        job.expect("the command starts a match job").delimiter_regex,
        "^==$"
    );
}

#[test]
fn events_are_selected_compared_searched_and_scrolled_into_view() {
    let text: String = (1..=400)
        .map(|n| format!("a {{\"a\":{n}}}\nstep {n}\n"))
        .collect();
    let (mut viewer, _) = open_logs(&[("x.log", &text)]);
    viewer.resize(false, (800.0, 300.0));
    viewer.handle(LogCommand::Search("step 399".into()));
    assert_eq!(viewer.view.matching_events, [398]);
    let visible_events = |viewer: &LogViewerState| {
        viewer
            .scene()
            .events
            .iter()
            .map(|event| event.id)
            .collect::<Vec<_>>()
    };
    assert!(visible_events(&viewer).contains(&398) && visible_events(&viewer).len() < 60);
    viewer.handle(LogCommand::NextHit { forward: true });
    assert_eq!(
        (viewer.view.selected, viewer.view.hit_number()),
        ([Some(398), None], Some(1))
    );
    viewer.handle(LogCommand::Step { forward: true });
    viewer.handle(LogCommand::Select(Some(3)));
    assert_eq!(viewer.view.selected, [Some(399), Some(3)]);
    let before = viewer.view.step_px;
    viewer.handle(LogCommand::Zoom(2.0, Some(400.0)));
    assert!(viewer.view.step_px > before);
    viewer.handle(LogCommand::Pan(-1e9, -1e9));
    assert_eq!(viewer.view.scroll, (0.0, 0.0));
    viewer.handle(LogCommand::Fit);
    assert!(visible_events(&viewer).len() > 200);
}

#[test]
fn comparing_two_executions_selects_their_first_difference() {
    let text = format!(
        "{GOVECTOR}=== second ===\n{}",
        GOVECTOR.replace("thinks", "sleeps")
    );
    let (mut viewer, _) = open_logs(&[("x.log", &text)]);
    assert_eq!(viewer.log.executions[1].label, "second");
    viewer.handle(LogCommand::CompareWith(Some(1)));
    assert_eq!(
        viewer
            .compared
            .as_ref()
            .and_then(|other| other.first_difference),
        Some([Some(2), Some(2)])
    );
    assert_eq!(
        (
            viewer.view.selected[0],
            viewer.execution_and_view(true).expect("both").1.selected[0]
        ),
        (Some(2), Some(2))
    );
    viewer.handle(LogCommand::OnCompared(Box::new(LogCommand::Select(Some(
        1,
    )))));
    assert_eq!(viewer.view.selected, [None; 2]);
    viewer.handle(LogCommand::ShowExecution(1));
    assert!(viewer.execution_and_view(true).is_none());
}

#[test]
fn idle_gaps_are_folded_and_expand_for_a_visited_event() {
    let idle: String = (2..=9)
        .map(|n| format!("a {{\"a\":{n}}}\nthinks {n}\n"))
        .collect();
    let text = format!("a {{\"a\":1}}\nsends\n{idle}b {{\"a\":1,\"b\":1}}\nreceives\n");
    let (mut viewer, _) = open_logs(&[("x.log", &text)]);
    viewer.resize(false, (800.0, 400.0));
    assert_eq!(
        (viewer.view.folded_length(), viewer.scene().events.len()),
        (9.0, 10)
    );
    viewer.handle(LogCommand::FoldGaps { folded: true });
    let scene = viewer.scene();
    assert_eq!(
        (
            viewer.view.folded_length(),
            scene.events.len(),
            scene.folds.len()
        ),
        (3.5, 3, 1),
        "steps 3 to 9 are idle"
    );
    assert_eq!(scene.folds[0].from_us, 3);
    viewer.handle(LogCommand::Search("thinks 5".into()));
    viewer.handle(LogCommand::NextHit { forward: true });
    assert_eq!(
        (viewer.view.selected[0], viewer.scene().events.len()),
        (Some(4), 10),
        "what was found can be seen"
    );
    viewer.handle(LogCommand::ToggleGap(3));
    assert_eq!(viewer.scene().events.len(), 3);
    viewer.handle(LogCommand::FoldGaps { folded: false });
    assert_eq!(
        (viewer.scene().events.len(), viewer.scene().folds.len()),
        (10, 0)
    );
}

#[test]
fn a_cut_is_reported_as_consistent_or_not() {
    let (mut viewer, _) = open_logs(&[("x.log", GOVECTOR)]);
    viewer.resize(false, (800.0, 400.0));
    let cut_description = |viewer: &LogViewerState| {
        let execution = viewer.execution().expect("the log was parsed");
        viewer
            .view
            .cut_report(execution)
            .map(|report| describe_cut(execution, &report))
    };
    assert_eq!(cut_description(&viewer), None);
    viewer.handle(LogCommand::Select(Some(1)));
    viewer.handle(LogCommand::ToggleCut);
    assert!(cut_description(&viewer).is_some_and(
        |(inconsistent, message)| !inconsistent && message.starts_with("✓ Consistent")
    ));
    assert_eq!(viewer.scene().handles.len(), 2);
    viewer.handle(LogCommand::MoveCut(0, 0.0));
    let inconsistent = "✕ Not consistent: “receives” at b is inside the cut but depends on “sends” at a, which is outside.";
    assert_eq!(cut_description(&viewer), Some((true, inconsistent.into())));
    viewer.handle(LogCommand::FoldGaps { folded: true });
    assert_eq!(
        cut_description(&viewer),
        Some((true, inconsistent.into())),
        "it means the same however much is folded"
    );
    viewer.handle(LogCommand::Select(None));
    viewer.handle(LogCommand::Select(Some(0)));
    viewer.handle(LogCommand::MoveCutToSelection);
    assert!(cut_description(&viewer).is_some_and(|(inconsistent, _)| !inconsistent));
    viewer.handle(LogCommand::ToggleCut);
    assert_eq!(cut_description(&viewer), None);
}
