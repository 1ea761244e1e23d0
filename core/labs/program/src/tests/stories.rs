//! The steps that causality gives to programs.

use super::*;
use crate::examples::ALL;
use lightcone_engine::explore::random_scenario;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{assert_golden, sampled_cases};

const RELAY: &str = r#"
PROCESSES = 3

class Process:
    def start(self):
        self.state = "idle"

    def tell(self, text="x"):
        self.state = "waiting"
        self.missing = ["P2", "P3"]
        self.after_again(text)

    def after_again(self, text):
        for name in self.missing:
            send(name, "news", text=text)
        if self.missing:
            timer("again", 100, text=text)

    def on_news(self, sender, text):
        deliver(text)
        send(sender, "ack")

    def on_ack(self, sender):
        self.missing.remove(sender)
        if not self.missing:
            self.state = "idle"
            reply("done")

def scenario_crash():
    crash(5, "P3")
    at(10, "P1", "tell")
    restart(1050, "P3")
    until(1500)

def scenario_pause():
    at(10, "P1", "tell")
    pause(200, "P2")
    at(210, "P1", "tell", "y")
    resume(260, "P2")
    partition(400, ["P1"])
    at(410, "P1", "tell", "z")
    until(500)
"#;

#[test]
fn stories_of_retries_pauses_and_open_requests() {
    let scenarios = load(RELAY).expect("the program is valid").spec().scenarios;
    let stories: Vec<String> = scenarios
        .iter()
        .map(|builtin| story_text(&lightcone_engine::run(parse(builtin))))
        .collect();
    assert_golden(env!("CARGO_MANIFEST_DIR"), "stories", &stories.join("\n"));
}

#[test]
fn a_circling_token_is_neither_one_endless_step_nor_many() {
    let example = ALL
        .iter()
        .find(|example| example.id == "token-ring")
        .expect("the gallery has it");
    let run = lightcone_engine::run(Scenario {
        until_us: 3_000_000,
        ..first_scenario(example.source)
    });
    let story = checked_story(&run);
    assert!(story.steps.len() < 12, "{}", story_text(&run));
    assert_eq!(story.step_of(run.trace().len() - 1), None);
}

#[test]
fn every_outcome_of_a_random_run_is_told_in_its_order() {
    for (seed, example) in sampled_cases((0..).zip(ALL)) {
        let base = first_scenario(example.source);
        let run = lightcone_engine::run(random_scenario(base.lab, &base.setup, seed));
        let story = checked_story(&run);
        let mut last_steps = vec![0; run.names().len()];
        for id in 0..story.log.record_count() {
            let record = run.trace().record(id);
            let words = match record.kind {
                RecordKind::Deliver => ["deliver", "deliveries"],
                RecordKind::Reply => ["return", "get a reply"],
                _ => continue,
            };
            let step = story
                .step_of(id)
                .unwrap_or_else(|| panic!("{}: {id} has no step", example.id));
            let text = &story.steps[step].text;
            assert!(
                words.iter().any(|word| text.contains(word)),
                "{}: {id} is not in {text}",
                example.id
            );
            assert!(
                std::mem::replace(&mut last_steps[usize::from(record.node)], step) <= step,
                "{}: {id}",
                example.id
            );
        }
    }
}
