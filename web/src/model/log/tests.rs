use super::*;

const GOVECTOR: &str = "a {\"a\":1}\nsends\nb {\"a\":1,\"b\":1}\nreceives\nb {\"a\":1,\"b\":2}\nthinks\n";

fn opened(texts: &[(&str, &str)]) -> (Viewer, Option<Asked>) {
    let mut viewer = Viewer::default();
    let files = texts.iter().map(|(name, text)| ((*name).to_string(), (*text).to_string())).collect();
    let asked = viewer.carry_out(LogCommand::Open(files));
    (viewer, asked)
}

#[test]
fn a_log_is_told_from_a_scenario_and_from_a_letter() {
    for text in [GOVECTOR, "{\"host\":\"a\",\"event\":\"x\",\"clock\":{\"a\":1}}", "P1 send 1\nP2 receive 1\n"] {
        assert!(is_log(text), "{text}");
    }
    let scenario = lightcone_core::labs::LABS[0].spec().scenarios[0].json();
    let line = lightcone_core::labs::parse(&scenario).expect("a scenario").to_json_line();
    let fenced = format!("Try this:\n```json\n{}\n```", scenario.replace('"', "”"));
    for text in [&*scenario, &line, &fenced, "", "Dear diary,", "<svg>\n</svg>"] {
        assert!(!is_log(text) && !may_be_log(text), "{text}");
    }
    assert!(may_be_log("[INFO] started up\n[INFO] went down\n"));
}

#[test]
fn files_of_several_hosts_are_one_log() {
    let (viewer, asked) =
        opened(&[("a.log", "a {\"a\":1}\r\nsends"), ("b.log", "b {\"a\":1,\"b\":1}\nreceives\nb {\"b\":1}\nagain\n")]);
    assert!(asked.is_none() && !viewer.ask.open);
    let execution = viewer.execution().expect("an execution");
    assert_eq!((execution.hosts.len(), execution.events.len()), (2, 3));
    assert_eq!(viewer.place(execution.events[1].line), "b.log, line 1");
    assert_eq!(viewer.place(execution.impossible[0].line), "b.log, line 3");
    let around = viewer.lines_around(3);
    assert_eq!(around, [(2, "sends"), (3, "b {\"a\":1,\"b\":1}"), (4, "receives")]);
}

#[test]
fn an_unknown_form_asks_for_an_expression_and_tries_it() {
    let text = "12:00 a (1) up\n12:01 a (2) down\n";
    let (mut viewer, asked) = opened(&[("x.log", text)]);
    assert!(asked.is_none() && viewer.ask.open && viewer.execution().is_none());
    assert!(viewer.carry_out(LogCommand::Parser("(?<host>a)".into())).is_none());
    assert!(matches!(&viewer.ask.trial, Some(Err(what)) if what.contains("clock")));
    let parser = r"^\S+ (?<host>\S+) \((?<clock>\d+)\) (?<event>.*)$";
    let trial = viewer.carry_out(LogCommand::Parser(parser.into())).expect("something to try");
    assert!(!trial.whole && trial.text == text);
    let row = |at: u32, end: u32, event: u32| vec![at, end, at + 6, at + 7, at + 9, at + 10, event, end];
    let matches =
        Matches { parts: vec![0, 32, u32::MAX, u32::MAX, 2], rows: [row(0, 14, 12), row(15, 31, 27)].concat() };
    viewer.carry_out(LogCommand::Found(Box::new(trial), Ok(matches.clone())));
    assert!(matches!(&viewer.ask.trial, Some(Ok(log)) if log.executions[0].events.len() == 2));
    let whole = viewer.carry_out(LogCommand::Read).expect("something to find");
    assert!(whole.whole && viewer.ask.working);
    viewer.carry_out(LogCommand::Found(Box::new(whole.clone()), Err("parsing was stopped".into())));
    assert_eq!(viewer.ask.trouble.as_deref(), Some("Parsing was stopped."));
    viewer.carry_out(LogCommand::Found(Box::new(whole), Ok(matches)));
    assert!(!viewer.ask.open && viewer.execution().is_some_and(|e| &*e.events[1].text == "down"));
}

#[test]
fn an_upload_with_a_usual_expression_is_read_by_hand() {
    let text = format!("(?<host>\\S*) (?<clock>{{.*}})\\n(?<event>.*)\n\n{GOVECTOR}");
    let (viewer, asked) = opened(&[("x.log", &text)]);
    assert!(asked.is_none());
    assert_eq!(viewer.execution().expect("an execution").events[0].line, 3);
    let parted = text.replace("\n\n", "\n^==$\n");
    let (_, asked) = opened(&[("x.log", &parted)]);
    assert_eq!(asked.expect("something to find").delimiter, "^==$");
}

#[test]
fn events_are_chosen_compared_found_and_brought_into_sight() {
    let text: String = (1..=400).map(|n| format!("a {{\"a\":{n}}}\nstep {n}\n")).collect();
    let (mut viewer, _) = opened(&[("x.log", &text)]);
    viewer.resize(false, (800.0, 300.0));
    viewer.carry_out(LogCommand::Search("step 399".into()));
    assert_eq!(viewer.sheet.found, [398]);
    let seen = |viewer: &Viewer| viewer.scene(false).events.iter().map(|event| event.id).collect::<Vec<_>>();
    assert!(seen(&viewer).contains(&398) && seen(&viewer).len() < 60);
    viewer.carry_out(LogCommand::Hit { forward: true });
    assert_eq!((viewer.sheet.chosen, viewer.sheet.hit_place()), ([Some(398), None], Some(1)));
    viewer.carry_out(LogCommand::Step { forward: true });
    viewer.carry_out(LogCommand::Choose(Some(3)));
    assert_eq!(viewer.sheet.chosen, [Some(399), Some(3)]);
    let before = viewer.sheet.step_px;
    viewer.carry_out(LogCommand::Zoom(2.0, Some(400.0)));
    assert!(viewer.sheet.step_px > before);
    viewer.carry_out(LogCommand::Pan(-1e9, -1e9));
    assert_eq!(viewer.sheet.scroll, (0.0, 0.0));
    viewer.carry_out(LogCommand::Fit);
    assert!(seen(&viewer).len() > 200);
    assert_eq!(viewer.scene(true).events.len(), 400);
}

#[test]
fn two_executions_are_compared_where_they_part() {
    let text = format!("{GOVECTOR}=== second ===\n{}", GOVECTOR.replace("thinks", "sleeps"));
    let (mut viewer, _) = opened(&[("x.log", &text)]);
    assert_eq!(viewer.log.executions[1].label, "second");
    viewer.carry_out(LogCommand::Against(Some(1)));
    assert_eq!(viewer.other.as_ref().and_then(|other| other.part), Some([Some(2), Some(2)]));
    assert_eq!((viewer.sheet.chosen[0], viewer.sheet(true).expect("both").1.chosen[0]), (Some(2), Some(2)));
    viewer.carry_out(LogCommand::Below(Box::new(LogCommand::Choose(Some(1)))));
    assert_eq!(viewer.sheet.chosen, [None; 2]);
    viewer.carry_out(LogCommand::Execution(1));
    assert!(viewer.sheet(true).is_none());
}

#[test]
fn idle_stretches_are_folded_and_open_for_what_is_visited() {
    let idle: String = (2..=9).map(|n| format!("a {{\"a\":{n}}}\nthinks {n}\n")).collect();
    let text = format!("a {{\"a\":1}}\nsends\n{idle}b {{\"a\":1,\"b\":1}}\nreceives\n");
    let (mut viewer, _) = opened(&[("x.log", &text)]);
    viewer.resize(false, (800.0, 400.0));
    assert_eq!((viewer.sheet.length(), viewer.scene(true).events.len()), (9.0, 10));
    viewer.carry_out(LogCommand::Story { folded: true });
    let scene = viewer.scene(true);
    assert_eq!((viewer.sheet.length(), scene.events.len(), scene.folds.len()), (3.5, 3, 1), "steps 3 to 9 are idle");
    assert_eq!(scene.folds[0].from_us, 3);
    viewer.carry_out(LogCommand::Search("thinks 5".into()));
    viewer.carry_out(LogCommand::Hit { forward: true });
    assert_eq!((viewer.sheet.chosen[0], viewer.scene(true).events.len()), (Some(4), 10), "what was found can be seen");
    viewer.carry_out(LogCommand::Break(3));
    assert_eq!(viewer.scene(true).events.len(), 3);
    viewer.carry_out(LogCommand::Story { folded: false });
    assert_eq!((viewer.scene(true).events.len(), viewer.scene(true).folds.len()), (10, 0));
}

#[test]
fn a_line_over_the_lanes_says_whether_it_is_a_state_that_can_have_been() {
    let (mut viewer, _) = opened(&[("x.log", GOVECTOR)]);
    viewer.resize(false, (800.0, 400.0));
    let says = |viewer: &Viewer| {
        let execution = viewer.execution().expect("it was read");
        viewer.sheet.cut_report(execution).map(|report| cut_words(execution, &report))
    };
    assert_eq!(says(&viewer), None);
    viewer.carry_out(LogCommand::Choose(Some(1)));
    viewer.carry_out(LogCommand::Cut);
    assert!(says(&viewer).is_some_and(|(torn, what)| !torn && what.starts_with("✓ Consistent")));
    assert_eq!(viewer.scene(false).handles.len(), 2);
    viewer.carry_out(LogCommand::Cross(0, 0.0));
    let torn = "✕ Not consistent: “receives” at b is inside the cut but depends on “sends” at a, which is outside.";
    assert_eq!(says(&viewer), Some((true, torn.into())));
    viewer.carry_out(LogCommand::Story { folded: true });
    assert_eq!(says(&viewer), Some((true, torn.into())), "it means the same however much is folded");
    viewer.carry_out(LogCommand::Choose(None));
    viewer.carry_out(LogCommand::Choose(Some(0)));
    viewer.carry_out(LogCommand::CrossHere);
    assert!(says(&viewer).is_some_and(|(torn, _)| !torn));
    viewer.carry_out(LogCommand::Cut);
    assert_eq!(says(&viewer), None);
}
