use super::*;
use lightcone_diagram::scene::{Scene, Shape};
use lightcone_diagram::{Axis, DetailLevel};
use lightcone_diagram::{Choices, DiagramIndex};
use lightcone_labs::{LABS, parse};
use lightcone_spec::ClockLabels;

fn first_run(lab: usize) -> Run {
    lightcone_engine::run(parse(&LABS[lab].spec().scenarios[0].json()).expect("a scenario"))
}

fn texts(drawing: &ReportFigures) -> Vec<&str> {
    let items = drawing.figures.iter().flat_map(|figure| &figure.items);
    items
        .filter_map(|item| match &item.shape {
            Shape::Text { text, .. } => Some(text.as_str()),
            _ => None,
        })
        .collect()
}

fn choices(run: &Run, labels: ClockLabels) -> Choices {
    Choices {
        labels,
        ..Choices::of(run, &DiagramIndex::of(run))
    }
}

#[test]
fn every_event_in_the_table_is_named_in_a_figure() {
    for run in (0..LABS.len()).map(first_run) {
        let figures = ReportFigures::of(
            &run,
            Axis::Story,
            choices(&run, ClockLabels::Lamport),
            None,
            &[],
        );
        let table = Report {
            run: &run,
            drawing: &figures,
            draft: &ReportInput::default(),
            link: None,
        }
        .event_table();
        assert!(table.rows.len() > 3, "{}", figures.extent);
        let words = Vec::from_iter(texts(&figures).into_iter().flat_map(str::split_whitespace));
        let names = EventNames::as_drawn(&run);
        for (row, id) in table.rows.iter().zip(&figures.events) {
            assert!(words.contains(&row[0].as_str()), "{row:?}");
            assert_eq!(names.find(&row[0]), Ok(*id));
        }
    }
}

#[test]
fn without_clocks_a_figure_names_only_the_events_of_the_questions() {
    let spec = lightcone_labs::find("mesi").expect("a lab").spec();
    let intro = parse(&spec.scenario("intro").expect("a scenario").json()).expect("valid");
    let run = lightcone_engine::run(intro);
    let questions = [["C1.1".to_string(), "C2.1".to_string()]];
    let drawing = ReportFigures::of(
        &run,
        Axis::Story,
        choices(&run, ClockLabels::None),
        None,
        &questions,
    );
    let mut names = texts(&drawing);
    names.retain(|text| find_event(&run, text).is_some());
    names.sort_unstable();
    assert_eq!(names, ["C1.1", "C2.1"]);
}

#[test]
fn the_textbook_run_is_one_figure_and_its_questions_get_reasons() {
    let run = first_run(0);
    let figures = ReportFigures::of(
        &run,
        Axis::Time,
        choices(&run, ClockLabels::Vector),
        None,
        &[],
    );
    assert_eq!((figures.figures.len(), figures.events.len()), (1, 14));
    let has = |wanted: &str| texts(&figures).concat().contains(wanted);
    assert!(has("c2") && has("(2,3,2)") && has("Send") && !has("Request"));
    let ask =
        |a: &str, b: &str| answer_happened_before(&run, &[a.into(), b.into()]).unwrap_or_default();
    let path = "a1 → a2 → b1 → b3 → c2. The clocks agree: (1, 0, 0) < (2, 3, 2).";
    assert_eq!(
        ask("P1.1", "P3.2"),
        format!("Yes. There is a causal path: {path}")
    );
    assert_eq!(
        ask("P3.2", "P1.1"),
        format!("No, a1 happened before c2: {path}")
    );
    assert_eq!(
        ask("P1.2", "P1.1"),
        "No. Both events happen at the same process, where a1 comes first."
    );
    assert!(
        ask("P1.3", "P3.2")
            .ends_with("(2, 3, 2), the clock (3, 0, 0) is larger for P1 and smaller for P3.")
    );
    assert_eq!(
        [
            ask("P1.1", "P1.99"),
            ask("P1.0", "P1.1"),
            ask("P9.1", "P1.1")
        ],
        ["", "", ""]
    );
}

#[test]
fn typed_text_stays_text_in_markdown() {
    let input = ReportInput {
        title: "<b>*A*".into(),
        name: "李 | Zoë".into(),
        caption: "1. a\n- [b](c)".into(),
        questions: Vec::new(),
    };
    let text = Report {
        run: &first_run(0),
        drawing: &ReportFigures::default(),
        draft: &input,
        link: None,
    }
    .alone()
    .markdown();
    assert!(
        text.starts_with("# \\<b\\>\\*A\\*\n\n李 \\| Zoë\n\n1\\. a\n\n\\- \\[b\\](c)\n"),
        "{text}"
    );
}

#[test]
fn a_report_on_mesi_has_all_accesses_and_no_clocks() {
    let spec = lightcone_labs::find("mesi").expect("a lab").spec();
    let mut run = lightcone_engine::run(
        parse(&spec.scenario("intro").expect("a scenario").json()).expect("valid"),
    );
    run.seek(10);
    let figures = ReportFigures::of(
        &run,
        Axis::Story,
        choices(&run, ClockLabels::None),
        None,
        &[],
    );
    let report = Report {
        run: &run,
        drawing: &figures,
        draft: &ReportInput::default(),
        link: None,
    };
    let text = report.alone().markdown();
    assert!(
        text.contains("## Accesses") && text.contains("Hit ratio: 50% (4 hits in 8 accesses)."),
        "{text}"
    );
    assert!(
        text.contains("| C3 writes x | I | I | M | Miss | BusRdX | C2 | 4 | 3 |")
            && !text.contains("clock"),
        "{text}"
    );
    assert!(
        report.pages().len() <= 2,
        "{} figures of {} events",
        figures.figures.len(),
        figures.events.len()
    );
    let draft = ReportInput {
        questions: vec![["C1.1".into(), "C2.1".into()]],
        ..ReportInput::default()
    };
    assert_eq!(
        Report {
            draft: &draft,
            ..report
        }
        .event_table()
        .rows
        .len(),
        2
    );
}

#[test]
fn figures_follow_the_level_of_detail_and_have_the_sentences() {
    let spec = lightcone_labs::find("raft-lock").expect("a lab").spec();
    let run = lightcone_engine::run(
        parse(&spec.scenario("first-election").expect("a scenario").json()).expect("valid"),
    );
    let [overview, summary, all] = [
        DetailLevel::Overview,
        DetailLevel::Summary,
        DetailLevel::EveryEvent,
    ]
    .map(|detail| {
        let choices = Choices {
            detail,
            ..choices(&run, ClockLabels::None)
        };
        ReportFigures::of(&run, Axis::Story, choices, None, &[])
    });
    assert!(
        overview.events.len() < summary.events.len() && summary.events.len() < all.events.len()
    );
    for drawing in [&overview, &summary] {
        let table = Report {
            run: &run,
            drawing,
            draft: &ReportInput::default(),
            link: None,
        }
        .step_table();
        let words = texts(drawing).join(" ");
        let numbered = table.rows.iter().filter(|row| !row[0].is_empty());
        assert!(numbered.clone().count() > 1);
        for row in numbered {
            assert!(words.contains(row.last().unwrap()), "{row:?}: {words}");
        }
    }
}

#[test]
fn a_report_lists_concurrent_events_and_judges_cuts() {
    let run = first_run(0);
    let event = |name| find_event(&run, name).unwrap();
    let questions = [
        CausalQuestion::Concurrent(Some(event("P3.1"))),
        CausalQuestion::about_cut(&run, &[event("P1.2"), event("P2.2"), 0]),
    ];
    let mut draft = ReportInput::default();
    draft
        .questions
        .extend(questions.map(|question| question.to_entry(&run)));
    draft.questions.push(["cut".into(), "P1.99".into()]);
    let report = Report {
        run: &run,
        drawing: &ReportFigures::default(),
        draft: &draft,
        link: None,
    };
    let answers = report.answers().into_iter();
    assert_eq!(
        Vec::from_iter(answers.flat_map(<[String; 2]>::from)),
        [
            "Which events are concurrent with c1?",
            "7 events: a1, a2, a3, b1, b2, b3, b4.",
            "Is the cut after a1, b1 consistent?",
            "No. m1 (P1 → P2) is received at b1, inside the cut, but sent at a2, outside it.",
        ]
    );
}

#[test]
fn several_sections_are_numbered_and_have_their_own_files() {
    let run = first_run(0);
    let drawing = ReportFigures::of(
        &run,
        Axis::Story,
        choices(&run, ClockLabels::None),
        None,
        &[],
    );
    let report = Report {
        run: &run,
        drawing: &drawing,
        draft: &ReportInput::default(),
        link: None,
    };
    let script = "lab mesi\nvary lines 1 2\n";
    let mut experiment = ReportSection::experiment(script, drawing.figures.clone(), Vec::new());
    experiment.heading = "Hits".into();
    experiment.link = Some("#x".into());
    let report = CombinedReport::new("", "Ada", vec![experiment, report.section()]);
    let expected = "# Report\n\nAda\n\n## 1. Hits\n\n![Chart 1](section-1-figure-1.svg)\n\n\
                    ### Script\n\n    lab mesi\n    vary lines 1 2\n\n\
                    [Open the experiment in Lightcone](<#x>)\n\n\
                    ## 2. The textbook example\n\n![Space-time diagram 1](section-2-figure-1.svg)";
    let text = report.markdown();
    assert!(text.starts_with(expected), "{text}");
    let archive = report.markdown_archive();
    for name in ["1-figure-1.svg", "2-figure-1.svg", "2-run.lightcone.json"] {
        assert!(String::from_utf8_lossy(&archive).contains(name), "{name}");
    }
}

#[test]
fn a_picture_of_the_system_comes_first_and_fits_below_the_title() {
    let mut section = ReportSection::experiment("lab mesi", Vec::new(), Vec::new());
    let tall = Scene {
        width: 600.0,
        height: 3_000.0,
        millimetres: Some(170.0),
        ..Scene::default()
    };
    begin_with_system(&mut section, tall, "Caches");
    let report = CombinedReport::new("Lab", "", vec![section]);
    assert_eq!(report.pages().len(), 1);
    let text = report.markdown();
    assert!(
        text.starts_with("# Lab\n\n**Caches**\n\n![Caches](system.svg)"),
        "{text}"
    );
    assert!(String::from_utf8_lossy(&report.markdown_archive()).contains("system.svg"));
}
