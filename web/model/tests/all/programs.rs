//! Editing and debugging a Python program.

use crate::helpers::{pause_at_ms, records};
use crate::tab::Tab;
use lightcone_core::labs::program::guide;
use lightcone_model::command::Command;
use lightcone_model::controllers::program::current_rejected_edit;
use lightcone_model::program::ProgramCommand;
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
    tab.session().program().expect("a program is open").source
}

fn prints(tab: &Tab) -> Vec<Value> {
    records(tab, "local").iter().map(|record| record["label"].clone()).collect()
}

#[test]
fn an_edit_reruns_the_same_actions_travels_in_the_link_and_keeps_the_old_run() {
    let mut tab = Tab::open("#lab=program");
    pause_at_ms(&mut tab, 110);
    tab.act(&json!({"crash": {"node": "P2"}}));
    edit(&mut tab, FIRST.replace("thanks,", "got it from"));
    assert_eq!(prints(&tab), ["got it from P1", "got it from P2", "got it from P3"]);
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
    edit(&mut tab, FIRST.replace("def start(self):", "def start(self)"));
    assert_eq!(tab.hash(), hash);
    tab.reload();
    let rejected = current_rejected_edit(&tab.page).expect("the editor keeps the text");
    assert!(rejected.error.message.contains("SyntaxError"));
    assert_eq!(rejected.text.lines().nth(rejected.error.line as usize - 1), Some("    def start(self)"));
}

#[test]
fn a_line_number_goes_to_the_next_event_that_runs_the_line() {
    let mut tab = Tab::open("");
    tab.open_file("voters.py", VOTERS);
    tab.go_to_end();
    for (line, at_us) in [(11, 50_000.0), (9, 20_000.0)] {
        tab.run(Command::Program(ProgramCommand::GoToLine(line)));
        assert_eq!(tab.session().view_us(), at_us);
        assert_eq!(tab.session().debugged_handler().expect("an event is selected").trace.ran.last(), Some(&line));
    }
    tab.run(Command::Program(ProgramCommand::GoToLine(1)));
    assert_eq!(tab.notice(), "No handler runs line 1 in this run.");
}

#[test]
fn each_step_of_the_guide_fails_until_it_is_solved() {
    let mut tab = Tab::open("");
    tab.run(Command::Program(ProgramCommand::Open(guide::initial_program())));
    for step in 1..=guide::STEPS {
        let unsolved = guide::with_checks_for_step(source(&tab), step);
        edit(&mut tab, unsolved);
        assert!(tab.session().run().is_violated(), "step {step}");
        edit(&mut tab, guide::solution(step));
        let session = tab.session();
        assert!(session.is_at_end() && !session.run().is_violated(), "step {step}");
        assert!(session.run().unchecked_rules().is_empty(), "step {step}");
    }
}
