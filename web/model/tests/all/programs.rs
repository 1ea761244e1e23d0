//! Editing and debugging a Python program.

use crate::helpers::{pause_at_ms, records, saved};
use crate::tab::Tab;
use lightcone_figures::ViewId;
use lightcone_labs::program::{Edition, examples, guide};
use lightcone_model::features::program::{ProgramCommand, current_rejected_edit, shows_editor};
use lightcone_model::page::PaneHeight;
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Section};
use lightcone_model::persistence::work::Kind;
use serde_json::{Value, json};

const FIRST: &str = include_str!("../../../../programs/first.py");
const VOTERS: &str = r#"NETWORK = {"delay_ms": 10}
class Process:
    def start(self):
        self.term = 1
    def ask(self, term):
        send("P2", "request", term=term)
    def on_request(self, sender, term):
        if term > self.term:
            self.term = term
        else:
            print("refuses", sender)
def scenario_votes():
    at(10, "P1", "ask", 2)
    at(40, "P3", "ask", 2)
    until(60)
"#;

fn edit(tab: &mut Tab, text: String) {
    tab.run(Command::Program(ProgramCommand::Edit(text)));
}

fn source(tab: &Tab) -> &'static str {
    tab.session()
        .document
        .program()
        .expect("a program is open")
        .source
}

fn prints(tab: &Tab) -> Vec<Value> {
    records(tab, "local")
        .iter()
        .map(|record| record["label"].clone())
        .collect()
}

#[test]
fn an_edit_reruns_the_same_actions_travels_in_the_link_and_keeps_the_old_run() {
    let mut tab = Tab::open("#lab=program");
    pause_at_ms(&mut tab, 110);
    tab.act(&json!({"crash": {"node": "P2"}}));
    edit(&mut tab, FIRST.replace("thanks,", "got it from"));
    assert_eq!(
        prints(&tab),
        ["got it from P1", "got it from P2", "got it from P3"]
    );
    assert_eq!(records(&tab, "crash").len(), 1);
    let link = tab.share();
    assert!(link.contains("n=edit"));
    assert_eq!(source(&Tab::open(&link)), source(&tab));
    tab.press("[");
    assert_eq!(source(&tab), FIRST);
}

#[test]
fn a_syntax_error_keeps_the_run_and_survives_a_reload() {
    let mut tab = Tab::open("#lab=program");
    tab.go_to_end();
    let hash = tab.hash();
    edit(
        &mut tab,
        FIRST.replace("def start(self):", "def start(self)"),
    );
    assert_eq!(tab.hash(), hash);
    tab.reload();
    let rejected = current_rejected_edit(&tab.page).expect("the editor keeps the text");
    assert!(rejected.error.message.contains("SyntaxError"));
    assert_eq!(
        rejected.text.lines().nth(rejected.error.line as usize - 1),
        Some("    def start(self)")
    );
}

#[test]
fn a_line_number_goes_to_the_next_event_that_runs_the_line() {
    let mut tab = Tab::open("");
    tab.open_file("voters.py", VOTERS);
    tab.go_to_end();
    for (line, at_us) in [(11, 50_000.0), (9, 20_000.0)] {
        tab.run(Command::Program(ProgramCommand::GoToLine(line)));
        assert_eq!(tab.session().player.playback.view_us(), at_us);
        assert_eq!(
            tab.session()
                .debugged_handler()
                .expect("an event is selected")
                .trace
                .ran
                .last(),
            Some(&line)
        );
    }
    tab.run(Command::Program(ProgramCommand::GoToLine(1)));
    assert_eq!(tab.notice(), "No handler runs line 1 in this run.");
}

#[test]
fn each_step_of_the_guide_fails_until_it_is_solved() {
    let mut tab = Tab::open("");
    tab.run(Command::Program(ProgramCommand::Open(
        guide::initial_program(),
    )));
    for step in 1..=guide::STEPS {
        let unsolved = guide::with_checks_for_step(source(&tab), step);
        edit(&mut tab, unsolved);
        assert!(tab.session().run().is_violated(), "step {step}");
        edit(&mut tab, guide::solution(step));
        let session = tab.session();
        assert!(
            session.is_at_end() && !session.run().is_violated(),
            "step {step}"
        );
        assert!(session.run().unchecked_rules().is_empty(), "step {step}");
    }
}

fn open(tab: &mut Tab, text: &str) {
    tab.run(Command::Program(ProgramCommand::Open(text.into())));
}

fn example(id: &str) -> &'static str {
    examples::ALL
        .iter()
        .find(|example| example.id == id)
        .expect("the gallery has the program")
        .source
}

fn view_titles(tab: &Tab) -> Vec<String> {
    tab.page
        .shown_views()
        .into_iter()
        .map(|(_, view)| view.title())
        .collect()
}

#[test]
fn an_algorithm_opens_with_its_steps_and_its_code_stays_open_once_asked_for() {
    let mut tab = Tab::open("#lab=program/bully");
    assert!(!shows_editor(&tab.page) && tab.page.shows_section(Section::Steps));
    tab.run(Command::Program(ProgramCommand::ToggleCode));
    tab.reload();
    tab.run(Command::Reset);
    assert!(shows_editor(&tab.page));

    edit(&mut tab, format!("{}# Mine\n", example("bully")));
    assert!(shows_editor(&Tab::open(&tab.share()).page));
    edit(&mut tab, example("bully").into());
    assert!(shows_editor(&tab.page));
    assert!(!shows_editor(&Tab::open(&tab.share()).page));
    tab.follow_link("#lab=program/flood-set");
    assert!(!shows_editor(&tab.page));
    assert!(
        tab.page.shows_section(Section::Request),
        "it has no operations, but its messages can be held"
    );
}

#[test]
fn only_the_editions_of_algorithms_open_without_the_editor() {
    let mut tab = Tab::open("");
    let edition = |id| {
        Edition::find(id)
            .and_then(|edition| edition.lab()?.spec().program)
            .expect(id)
            .source
    };
    for text in [
        FIRST,
        edition("program/first@1"),
        examples::STARTER_PROGRAM,
        VOTERS,
        "class Process",
    ] {
        open(&mut tab, text);
        assert!(shows_editor(&tab.page), "{text}");
        tab.run(Command::Program(ProgramCommand::ToggleCode));
        assert!(!shows_editor(&tab.page), "{text}");
    }
    open(&mut tab, edition("program/bully@1"));
    assert!(!shows_editor(&tab.page));
}

#[test]
fn a_program_opens_with_its_textbook_scenario() {
    let mut tab = Tab::open("");
    open(
        &mut tab,
        &format!("{VOTERS}def scenario_textbook():\n    until(5)\n"),
    );
    assert_eq!(tab.session().document.tree().builtin_id, Some("textbook"));
}

#[test]
fn a_view_has_a_pane_only_if_the_run_fills_it_or_the_user_chooses_it() {
    let mut tab = Tab::open("");
    open(&mut tab, VOTERS);
    tab.press("Home");
    assert_eq!(view_titles(&tab), ["Variables", "Output"]);
    open(
        &mut tab,
        "class Process:\n    def start(self):\n        pass\n",
    );
    assert_eq!(tab.page.pane_height(), PaneHeight::Empty);
    open(
        &mut tab,
        &VOTERS.replace(r#""P3", "ask", 2"#, r#""P3", "ask", 3"#),
    );
    assert_eq!(
        (view_titles(&tab), tab.page.pane_height()),
        (vec!["Variables".into()], PaneHeight::Table)
    );
    let output = ViewId::own(tab.session().lab(), "Output");
    tab.run(ScreenCommand::SetPane(0, output).into());
    assert_eq!(view_titles(&tab), ["Output", "Variables"]);
}

#[test]
fn the_process_at_fault_keeps_its_handler_and_variables_after_it_crashes() {
    let rule = "def always_first_term(processes):\n    return all(p.term == 1 for p in processes.values())\n";
    let mut tab = Tab::open("");
    open(&mut tab, &format!("{VOTERS}    crash(30, \"P2\")\n{rule}"));
    tab.go_to_end();
    assert_eq!(records(&tab, "crash").len(), 1);
    let columns = tab.session().debugger().process_variables();
    assert_eq!(
        Vec::from_iter(columns.iter().map(|column| column.is_at_fault)),
        [false, true, false]
    );
    assert_eq!(columns[1].variables[0].text, "2");
    assert_eq!(
        tab.session()
            .debugged_handler()
            .expect("a rule is violated")
            .trace
            .function,
        "on_request"
    );
}

#[test]
fn the_variables_of_an_algorithm_appear_with_its_code() {
    let mut tab = Tab::open("#lab=program/bully");
    assert_eq!(view_titles(&tab), ["Variables"], "it has no other view");
    tab.follow_link("#lab=program/failure-detector");
    for has_code in [false, true, false] {
        let variables = ViewId::own(tab.session().lab(), "Variables");
        assert_eq!(view_titles(&tab).contains(&variables.title()), has_code);
        assert_eq!(tab.page.offered_views().contains(&variables), has_code);
        tab.run(Command::Program(ProgramCommand::ToggleCode));
    }
}

#[test]
fn a_programs_own_view_called_system_keeps_that_name() {
    let table = "@show_table(\"System\")\ndef mine():\n    return [{\"Size\": 3}]\n";
    let mut tab = Tab::open("");
    open(&mut tab, &format!("{VOTERS}{table}"));
    let own = ViewId::own(tab.session().lab(), "System");
    assert!(tab.page.shown_views().iter().any(|(_, view)| *view == own));

    let s = tab.session();
    for (view, title) in [(own, "System"), (ViewId::System, "Cluster")] {
        assert!(tab.page.offered_views().contains(&view));
        assert_eq!(view.title_among(s.document.panels()), title);
        assert_eq!(s.document.view_titled(title), view);
        assert_eq!(s.view_source().find_view(&title.to_lowercase()), Some(view));
    }
}

#[test]
fn editing_a_program_on_several_visits_leaves_one_card() {
    let mut tab = Tab::open("#lab=program/ricart-agrawala");
    for visit in 0..3 {
        for line in 0..2 {
            let text = format!("{}# {visit}.{line}\n", source(&tab));
            tab.run(ProgramCommand::Type(text.clone()).into());
            edit(&mut tab, text);
            tab.go_to_end();
            tab.wait_ms(500.0);
        }
        tab.close_and_open("");
        tab.run(ProgramCommand::OpenLatest.into());
    }
    let titles =
        |kind| Vec::from_iter(saved(&tab.browser, kind).into_iter().map(|item| item.title));
    assert_eq!(titles(Kind::Program), ["Ricart–Agrawala"]);
    assert_eq!(titles(Kind::Run), [""; 0]);
}
