//! The cards of programs, and `@show_variables`.

use super::{first_scenario, load, printed_lines, run, violation_reports};
use crate::examples::ALL;
use crate::presentation::cards::gallery::{self, Part};
use crate::presentation::cards::plain;
use lightcone_engine::Run;
use lightcone_engine::explore::random_scenario;
use lightcone_test_support::cards::{card_text, check_frames};
use lightcone_test_support::sampled_cases;
use lightcone_trace::cards::{Arrangement, CardRow, RowKind};
use lightcone_trace::debugger::Variable;

const COUNTER: &str = r#"PROCESSES = {"server": 1, "client": 1}
class Client:
    def go(self):
        send("server", "add")
# choice
class Server:
    def start(self):
        self.limit = 300
        self.seen = set()
        self.log = []
        self.latest = None
    def on_add(self, sender):
        self.state = "leader"
        self.rare = {n: [n] for n in range(self.limit)}
        self.seen.add(sender)
        self.log.extend(range(self.limit))
        self.disk["total"] = self.disk.get("total", 0) + self.limit
def scenario_one():
    at(0, "client", "go")
"#;

fn last_cards(source: &str) -> Vec<String> {
    Vec::from_iter(run(source).cards().unwrap().cards.iter().map(card_text))
}

fn with_choice(line: &str) -> String {
    COUNTER.replace("# choice", line)
}

#[test]
fn a_card_shows_the_most_used_of_the_variables_that_change() {
    let latest = Vec::from_iter((288..300).map(|n| format!("<{n}>"))).join(" ");
    let server = format!("leader | seen: <client> | log: {latest} of 300 | total: 300");
    assert_eq!(last_cards(COUNTER), [&server, ""]);

    let cards = run(COUNTER).cards().unwrap();
    assert!(cards.cards[0].is_leader);
    let sides = Arrangement::Sides {
        left: vec![1],
        right: vec![],
    };
    assert_eq!(cards.arrangement, sides);
}

#[test]
fn a_crashed_process_has_only_its_disk() {
    let source = format!("{COUNTER}    crash(100, \"server\")\n");
    assert_eq!(last_cards(&source)[0], "seen: | log: | total: 300");
}

#[test]
fn an_author_chooses_variables_without_changing_the_run() {
    let source = with_choice(r#"@show_variables("total", "latest", "rare")"#);
    let first = Vec::from_iter((0..8).map(|n| format!("<{n}: {n}>"))).join(" ");
    let server = format!("leader | total: 300 | latest: | rare: {first} of 300");
    assert_eq!(last_cards(&source)[0], server);
    assert_eq!(run(&source).hash(), run(COUNTER).hash());
    assert_eq!(last_cards(&with_choice("@show_variables()"))[0], "leader");
}

#[test]
fn a_choice_holds_for_subclasses_and_for_other_numbers_of_processes() {
    let source = r#"PROCESSES = {"peer": 1}
@show_variables("name")
class Process:
    def start(self):
        self.name = me
class Peer(Process):
    pass
def scenario_two():
    configure(processes={"peer": 2})
"#;
    assert_eq!(last_cards(source), ["name: peer1", "name: peer2"]);
}

#[test]
fn a_wrong_choice_is_explained_at_its_line() {
    let usage = "TypeError: write @show_variables above a class, with names in quotes, as in \
                 @show_variables(\"term\", \"log\")";
    for (line, message) in [
        ("@show_variables", usage),
        ("@show_variables(['log'])", usage),
        ("@show_variables('log')\ndef f(): pass", usage),
        (
            "@show_variables('sen')",
            "ValueError: Server has no variable 'sen' to show. Did you mean: 'seen'?",
        ),
        (
            "@show_variables('on_add')",
            "ValueError: Server has no variable 'on_add' to show",
        ),
        (
            "@show_variables(*'abcd')",
            "ValueError: a card has room for 3 variables, but show_variables names 4",
        ),
    ] {
        let error = load(&with_choice(line)).err().expect(line);
        assert_eq!((error.line, error.message.as_str()), (5, message));
    }
}

#[test]
fn older_programs_may_use_the_name() {
    let source = "PROCESSES = 1\nclass Process:\n    def start(self):\n        show_variables(7)\n";
    let own = format!("{source}def show_variables(x):\n    print(x)\n");
    assert_eq!(printed_lines(&own), ["7"]);

    // An error's text is part of the hash.
    let reports = violation_reports(&run(&source.replace("variables", "variable")));
    assert!(!reports[0].contains("Did you mean"), "{reports:?}");
}

#[test]
fn a_long_state_is_shortened_only_between_phrases() {
    let cases: [&[&str]; 6] = [
        &["phase 1"],
        &["not yet ready"],
        &["promised 4, has (1, x)", "promised 4", "promised"],
        &["round 2: a, b", "round 2", "round"],
        &["suspects P2, P3", "suspects"],
        &["commit wait for 5", "commit wait"],
    ];
    for wordings in cases {
        let cards = run(&COUNTER.replace("leader", wordings[0]))
            .cards()
            .unwrap();
        assert_eq!(cards.cards[0].state, wordings);
    }
}

#[test]
fn every_algorithm_of_the_gallery_has_chosen_variables() {
    for example in ALL
        .iter()
        .filter(|example| !["first", "new"].contains(&example.id))
    {
        for process in Run::new(first_scenario(example.source)).frame().processes {
            let names = gallery::variables(example.source, &process.role);
            assert!(names.is_some(), "{}: {}", example.id, process.role);
        }
    }

    let bully = ALL.iter().find(|example| example.id == "bully").unwrap();
    let edited = bully.source.replace("self.coordinator", "self.boss");
    assert_eq!(gallery::variables(&edited, "process"), None);
}

#[test]
fn only_texts_that_look_like_other_values_have_quotes() {
    let source = COUNTER.replace("extend(range(self.limit))", "extend(['P1#1', '1', 'None'])");
    let expected = "leader | seen: <client> | log: <P1#1> <'1'> <'None'> | total: 300";
    assert_eq!(last_cards(&source)[0], expected);
}

#[test]
fn the_gallery_shows_only_the_telling_half_of_some_dicts() {
    let detector = ALL.iter().find(|example| example.id == "failure-detector");
    assert_eq!(
        last_cards(detector.unwrap().source)[0],
        "suspects P3 | suspects: <P3>"
    );
}

#[test]
fn the_client_of_a_chain_shows_its_head_and_its_tail() {
    let chain = ALL.iter().find(|example| example.id == "chain-replication");
    let cards = last_cards(chain.unwrap().source);
    assert!(
        cards
            .iter()
            .any(|card| card.ends_with("head: <server1> | tail: <server3>")),
        "{cards:?}"
    );
}

fn check_row(row: &CardRow, variables: &[Variable]) {
    let (name, part) = gallery::source_of(&row.label);
    let name = name.replace(' ', "_");
    let names = [name.clone(), format!("disk[{name}]")];
    let Some(variable) = variables
        .iter()
        .find(|variable| names.contains(&variable.name))
    else {
        return assert_eq!(row.count, 0);
    };
    let is_empty = ["None", "[]", "{}"].contains(&variable.text.as_str())
        || name == "highest" && variable.text == "-1";
    if matches!(part, Part::All) {
        assert_eq!(row.count == 0, is_empty, "{row:?}");
    }

    for item in &row.items {
        assert!(
            !item.text.contains(['[', '{']) && !item.text.contains("None"),
            "{row:?}"
        );
    }
    let without_quotes = |text: &String| plain(text).replace('\'', "");
    let texts = Vec::from_iter(row.items.iter().map(|item| without_quotes(&item.text)));
    if let Some(items) = &variable.items {
        let items = match part {
            Part::All => &items[..],
            Part::First => &items[..items.len().min(1)],
            Part::AfterFirst => &items[items.len().min(1)..],
            Part::Last => &items[items.len().saturating_sub(1)..],
        };
        let in_brackets = |text: String| {
            if name == "queue" && text.matches(", ").count() == 2 {
                // Maekawa's request shows only its process.
                text.rsplit(", ").next().unwrap().replace(')', "")
            } else if text.contains(", ") && !text.contains(": ") {
                format!("({text})")
            } else {
                text
            }
        };
        let items = Vec::from_iter(items.iter().map(without_quotes).map(in_brackets));
        assert_eq!(row.count, items.len());
        match row.kind {
            RowKind::Log => assert!(items.ends_with(&texts), "{row:?}"),
            _ => assert!(items.starts_with(&texts), "{row:?}"),
        }
    } else if row.kind == RowKind::Values && !is_empty {
        assert_eq!(texts, [without_quotes(&variable.text)]);
    }
}

#[test]
fn cards_agree_with_bands_and_variables_in_random_runs() {
    let mut row_count = 0;
    for (seed, example) in (0..).zip(sampled_cases(&ALL[2..])) {
        println!("{}, seed {seed}", example.id);
        let base = first_scenario(example.source);
        let mut run = lightcone_engine::run(random_scenario(base.lab, &base.setup, seed));
        check_frames(&mut run, 20, |run, frame, cards| {
            for (node, (card, process)) in (0..).zip(cards.cards.iter().zip(&frame.processes)) {
                let state = card.state.first().map(String::as_str);
                let is_primary = example.id == "pbft" && process.name == "replica1";
                let title = if is_primary { "primary, " } else { "" };
                let state = state.map(|state| state.strip_prefix(title).unwrap());
                match process.band.map(|band| band.word) {
                    Some(word) if word.contains(['[', '{']) => {
                        assert!(word.starts_with(state.unwrap()), "{word}")
                    }
                    word => assert_eq!(state, word),
                }
                for row in &card.rows {
                    check_row(row, &run.variables(node));
                    row_count += usize::from(row.count > 0);
                }
            }
        });
    }
    assert!(row_count > 0);
}
