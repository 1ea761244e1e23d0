use super::happened_before::find_event;
use super::*;
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::{Axis, DetailLevel};
use lightcone_diagram::{Choices, DiagramIndex};
use lightcone_labs::{LABS, parse};
use lightcone_spec::ClockLabels;

fn first_run(lab: usize) -> Run {
    lightcone_engine::run(parse(&LABS[lab].spec().scenarios[0].json()).expect("a scenario"))
}

fn texts(drawing: &DrawnRun) -> Vec<&str> {
    let items = drawing.picture.iter().flat_map(|figure| &figure.items);
    items
        .filter_map(|item| match &item.shape {
            Shape::Text { text, .. } => Some(text.as_str()),
            _ => None,
        })
        .collect()
}

fn report_of(parts: Vec<Part>) -> Report {
    Report {
        title: "Lab".into(),
        parts,
        ..Report::default()
    }
}

/// The texts of a report's pages, each with its left edge and whether it is bold.
fn printed(report: &Report) -> Vec<(String, f32, bool)> {
    let items = report.pages().into_iter().flat_map(|page| page.scene.items);
    let texts = items.filter_map(|item| match item.shape {
        Shape::Text { text, at, bold, .. } => Some((text, at.0, bold)),
        _ => None,
    });
    texts.collect()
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
        let figures = DrawnRun::of(
            &run,
            Axis::Story,
            choices(&run, ClockLabels::Lamport),
            None,
            &[],
        );
        let table = tables::drawn_event_table(&run, &figures, &[]);
        assert!(table.rows.len() > 3, "{}", figures.caption);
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
    let drawing = DrawnRun::of(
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
    let figures = DrawnRun::of(
        &run,
        Axis::Time,
        choices(&run, ClockLabels::Vector),
        None,
        &[],
    );
    assert_eq!(figures.events.len(), 14);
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
fn only_paragraphs_are_markdown_in_the_archive() {
    let figure = Figure {
        pictures: vec![Scene::default()],
        caption: "[b](c)".into(),
        source: Source {
            script: "lab mesi\nvary lines 1 2\n".into(),
            link: Ok("#x".into()),
            scenario: Shared::for_figure(first_run(0).scenario()),
        },
        ..Figure::default()
    };
    let report = Report {
        title: "<b>*A*".into(),
        author: "李 | Zoë".into(),
        parts: vec![Part::Text("1. *a*".into()), Part::Figure(figure.into())],
        appendix: Appendix::ScriptsAndLinks,
    };
    assert_eq!(
        report.markdown(),
        "# \\<b\\>\\*A\\*\n\n李 \\| Zoë\n\n1. *a*\n\n![Figure 1](figure-1.svg)\n\n**Figure 1.** \\[b\\](c)\n\n\
         ## Appendix\n\n**Figure 1**\n\n    lab mesi\n    vary lines 1 2\n\n[Open it in Lightcone](<#x>)\n"
    );
    let archive = report.markdown_archive();
    for name in ["figure-1.svg", "figure-1.lightcone.json"] {
        assert!(String::from_utf8_lossy(&archive).contains(name), "{name}");
    }
}

#[test]
fn markdown_is_set_with_its_structure_and_html_stays_text() {
    let markdown = "## Results\n\nIt is **safe**, see [the paper](https://raft.github.io) <i>x</i>.\n\n\
                    3. one\n   - deep\n4. two\n\n| A | B |\n|---|---|\n| 1 | 2 |\n\n    if x:\n        y";
    let report = report_of(vec![Part::Text(markdown.into())]);
    let texts = printed(&report);
    let words = Vec::from_iter(texts.iter().map(|(text, ..)| text.as_str()));
    assert_eq!(
        words.join("|"),
        "Lab|Results|It is|safe|, see|the paper|<i>x</i>.|3.|one|•|deep|4.|two|A|B|1|2|if x:|y||Page 1 of 1"
    );
    let bold = texts
        .iter()
        .filter(|(.., is_bold)| *is_bold)
        .map(|(text, ..)| text);
    assert_eq!(Vec::from_iter(bold), ["Lab", "Results", "safe", "A", "B"]);
    let x = |word: &str| texts.iter().find(|(text, ..)| text == word).unwrap().1;
    assert!(x("It is") < x("one") && x("one") < x("deep") && x("if x:") < x("y"));
    assert_eq!(report.pages()[0].links[0].1, "https://raft.github.io");
}

#[test]
fn a_long_text_loses_no_letter_and_stays_inside_the_margins() {
    let text = format!(
        "{} {}",
        "Some **bold**ly set words. ".repeat(900),
        "x".repeat(400)
    );
    let report = report_of(vec![Part::Text(text.clone())]);
    let mut letters = String::new();
    for (line, x, is_bold) in printed(&report)
        .into_iter()
        .skip(1)
        .filter(|(line, ..)| !line.starts_with("Page"))
    {
        assert!(x + text_width(&line, 14.0, is_bold) < 732.0, "{line}");
        letters += &line;
    }
    assert_eq!(letters.replace(' ', ""), text.replace([' ', '*'], ""));
}

#[test]
fn a_few_lines_do_not_get_a_page_of_their_own() {
    for count in 30..45 {
        let pages = report_of(vec![Part::Text("A line.\n\n".repeat(count))]).pages();
        assert!(
            pages.iter().all(|page| page.scene.items.len() >= 9),
            "{count}"
        );
    }
}

#[test]
fn a_report_on_mesi_has_all_accesses_and_no_clocks() {
    let spec = lightcone_labs::find("mesi").expect("a lab").spec();
    let mut run = lightcone_engine::run(
        parse(&spec.scenario("intro").expect("a scenario").json()).expect("valid"),
    );
    run.seek(10);
    let figures = DrawnRun::of(
        &run,
        Axis::Story,
        choices(&run, ClockLabels::None),
        None,
        &[],
    );
    let report = report_of(vec![Part::Figure(
        Figure::of_run(&run, &figures, &[]).into(),
    )]);
    let text = report.markdown();
    assert!(
        text.contains("## Accesses") && text.contains("Hit ratio: 50% (4 hits in 8 accesses)."),
        "{text}"
    );
    assert!(
        text.contains("| C3 writes x | I | I | M | Miss | BusRdX | C2 | 4 | 3 |")
            && !text.contains("clock"),
        "{text}"
    );
    assert!(report.pages().len() <= 2);
    let questions = [["C1.1".into(), "C2.1".into()]];
    assert_eq!(
        tables::drawn_event_table(&run, &figures, &questions)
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
        DrawnRun::of(&run, Axis::Story, choices, None, &[])
    });
    assert!(
        overview.events.len() < summary.events.len() && summary.events.len() < all.events.len()
    );
    for drawing in [&overview, &summary] {
        let table = tables::step_table(&run);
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
    let mut entries = Vec::from(questions.map(|question| question.to_entry(&run)));
    entries.push(["cut".into(), "P1.99".into()]);
    let answers = Figure::of_run(&run, &DrawnRun::default(), &entries)
        .answers
        .into_iter();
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
