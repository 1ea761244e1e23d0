//! What files, links and the address give away: speaker notes, a program and its tests.

use crate::browser::SITE;
use crate::guides::player;
use crate::helpers::assert_contains;
use crate::reports::editor;
use crate::tab::Tab;
use lightcone_diagram::scene::theme::Theme;
use lightcone_export::ExportFormat;
use lightcone_figures::slides::SlideFormat;
use lightcone_guides::link_packing::unpack;
use lightcone_model::features::documents::{ExerciseCommand, ExerciseId};
use lightcone_model::features::experiment::ExperimentCommand;
use lightcone_model::features::export::{
    Destination, EmbedKind, ExportCommand, ExportOptions, QuickExport, ViewChoice, ViewMoment,
    exportable_views, printable_figure_html,
};
use lightcone_model::features::guide::GuideCommand;
use lightcone_model::features::start::WorkCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use serde_json::json;

const PROGRAM: &str = r#"# SOLUTION
class Process:
    def greet(self):
        send(everybody, "hello")

    def on_hello(self, sender):
        deliver("hello")

def scenario_own():
    at(10, "P2", "greet")
"#;
const TESTS: &str = r#"# SECRET
def always_fine(processes):
    return True

def scenario_greeting():
    at(10, "P1", "greet")
"#;
const EXPERIMENT: &str = "lab program\nvary delay 5 10\nmeasure messages\nP1 greet\n";

/// Also looks inside everything that is compressed.
fn reveals(text: &str, marker: &str) -> bool {
    let spaced = text.replace("\\n", " ");
    let words = spaced.split(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c));
    text.contains(marker)
        || words
            .filter_map(|word| unpack(word).or_else(|| unpack(word.strip_prefix("z-")?)))
            .any(|inner| reveals(&inner, marker))
}

fn open_program(has_tests: bool) -> Tab {
    let mut tab = Tab::open("");
    tab.open_file("mine.py", PROGRAM);
    if has_tests {
        tab.open_file("tests.py", TESTS);
    }
    tab.go_to_end();
    tab
}

/// All that a command lets out, with the address.
fn output_of(tab: &mut Tab, command: Command) -> String {
    tab.run(Command::DismissNotice);
    tab.browser.output.take();
    tab.run(command.clone());
    tab.wait_ms(500.0);
    let output = tab.browser.output.take();
    assert!(
        !output.downloads.is_empty() || !output.clipboard.is_empty(),
        "{command:?}: {}",
        tab.notice()
    );
    format!(
        "{:?} {} {:?} {}",
        output.downloads,
        output.clipboard,
        output.deck_source,
        tab.browser.current_url()
    )
}

/// The links and embed codes for others.
fn links(tab: &mut Tab) -> Vec<String> {
    tab.run(Command::Exercise(ExerciseCommand::Open));
    let exercise = tab.page.documents.exercise_id.unwrap();
    tab.run(Command::Exercise(ExerciseCommand::Close));
    let exercise = ExerciseId {
        uses_open_run: true,
        ..exercise
    };
    let commands = [
        Command::CopyLink,
        ExportCommand::CopyEmbedCode(EmbedKind::Iframe).into(),
        ExportCommand::CopyEmbedCode(EmbedKind::CustomElement).into(),
        Command::Exercise(ExerciseCommand::CopyLink(exercise)),
    ];
    Vec::from(commands.map(|command| output_of(tab, command)))
}

/// The author's own files.
fn saved_files(tab: &mut Tab) -> Vec<String> {
    let commands = [
        Command::QuickExport(QuickExport::Scenario),
        WorkCommand::SaveBackup.into(),
    ];
    Vec::from(commands.map(|command| output_of(tab, command)))
}

#[track_caller]
fn assert_reveal(texts: &[String], marker: &str, is_expected: bool) {
    for text in texts {
        assert_eq!(reveals(text, marker), is_expected, "{marker} in {text}");
    }
}

fn figures_and_reports(tab: &mut Tab, experiment: &str) -> Vec<String> {
    let view = exportable_views(&tab.session(), &[]).remove(0);
    let mut commands = vec![ExportCommand::Slides(
        SlideFormat::Pdf,
        Theme::Light,
        view.clone(),
    )];
    for format in ExportFormat::ALL {
        for is_on in [false, true] {
            let options = ExportOptions {
                format,
                animated: is_on,
                link: true,
                ..ExportOptions::figure()
            };
            commands.push(ExportCommand::Save(options));
            if options.is_text() {
                commands.push(ExportCommand::CopyText(options));
            }
            if options.is_picture() {
                let choice = ViewChoice {
                    name: view.clone(),
                    moment: ViewMoment::Now,
                };
                commands.push(ExportCommand::View(options, choice, Destination::File));
            }
        }
    }
    let mut texts = Vec::from_iter(
        commands
            .into_iter()
            .map(|command| output_of(tab, command.into())),
    );
    texts.push(printable_figure_html(&tab.session(), SITE));
    tab.run(Command::AddRunToReport);
    tab.run(ExperimentCommand::Open(Some(experiment.into())).into());
    tab.wait_until(|tab| !tab.page.experiment.is_running());
    for format in [ExportFormat::Svg, ExportFormat::Png, ExportFormat::Pdf] {
        texts.push(output_of(tab, ExperimentCommand::SaveChart(format).into()));
    }
    tab.run(ExperimentCommand::AddToReport.into());
    // The PDF and the ZIP file are both written from this.
    texts.push(format!("{:?}", editor(tab).document().unwrap()));
    texts
}

#[test]
fn a_program_leaves_only_in_links_and_its_tests_only_in_saved_files() {
    for has_tests in [false, true] {
        let mut tab = open_program(has_tests);
        tab.reload();
        let program = tab.session().document.program().unwrap();
        assert_eq!(
            (program.source, program.tests),
            (PROGRAM, has_tests.then_some(TESTS))
        );
        assert_reveal(&saved_files(&mut tab), "SECRET", has_tests);

        let links = links(&mut tab);
        assert_reveal(&links, "SOLUTION", true);
        assert_reveal(&links, "SECRET", false);
        assert_contains(tab.notice(), "It contains your program");
        let reader = Tab::open(&tab.share());
        assert_eq!(reader.scenario()["acts"], tab.scenario()["acts"]);

        let figures = figures_and_reports(&mut tab, EXPERIMENT);
        assert_reveal(&figures, "SOLUTION", false);
        assert_reveal(&figures, "SECRET", false);
    }
}

fn run_with_notes() -> serde_json::Value {
    json!({
        "format": "lightcone/1", "lab": "vector-clocks",
        "acts": [{"at_ms": 5, "act": {"request": {"node": "P1", "op": "send", "args": {"to": "P2"}}}}],
        "steps": [{"event": "send P1", "says": "P1 sends.", "notes": "SECRET"}],
    })
}

#[test]
fn speaker_notes_leave_only_in_saved_files_and_the_link_that_names_them() {
    let mut tab = Tab::open("");
    tab.open_file("talk.lightcone.json", run_with_notes().to_string());
    tab.go_to_end();
    tab.reload();
    assert_reveal(&saved_files(&mut tab), "SECRET", true);
    assert_reveal(&links(&mut tab), "SECRET", false);

    tab.run(Command::CopyLinkWithNotes);
    let link = tab.clipboard();
    let mut speaker = Tab::open(&link[link.find('#').unwrap()..]);
    speaker.go_to_end();
    speaker.reload();
    assert_eq!(speaker.scenario()["steps"][0]["notes"], "SECRET");
    assert!(!reveals(&speaker.browser.current_url(), "SECRET"));

    let experiment = "vary delay 5 10\nmeasure messages\nP1 send P2\n";
    assert_reveal(&figures_and_reports(&mut tab, experiment), "SECRET", false);
}

#[test]
fn a_lesson_keeps_its_notes_out_of_the_address_and_its_links() {
    let scenario = format!("```scenario\n{}\n```", run_with_notes());
    for private in [
        "```do\nload vector-clocks/textbook\n```\n```notes\nSECRET\n```",
        &scenario,
    ] {
        let mut tab = Tab::open("");
        tab.open_file(
            "lesson.md",
            format!("---\ntitle: T\n---\n## Look\n{private}\n"),
        );
        tab.reload();
        assert_contains(&player(&tab).guide.text, "SECRET");
        for command in [Command::CopyLink, Command::Guide(GuideCommand::CopyLink)] {
            assert_reveal(&[output_of(&mut tab, command.clone())], "SECRET", false);
            tab.run(command);
            let link = tab.clipboard();
            let student = Tab::open(&link[link.find('#').unwrap()..]);
            assert_eq!(player(&student).guide.steps[0].title, "Look");
        }
    }
}

#[test]
fn a_chart_without_its_program_says_so_when_it_is_opened() {
    let mut other = Tab::open("");
    other.paste(&EXPERIMENT.replace("P1 greet", "wait 10"));
    assert_contains(other.notice(), "does not contain its program");
    let linked = Tab::open(&format!(
        "#script={}",
        lightcone_model::persistence::share_link::percent_encode(EXPERIMENT)
    ));
    assert_contains(linked.notice(), "does not contain its program");
}
