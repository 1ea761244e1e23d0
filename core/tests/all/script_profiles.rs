//! What the labs tell scripts: message names, payloads, roles, settings and examples.

use lightcone_base::json::JsonValue;
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::{self, LABS};
use lightcone_core::protocol::DynamicRole;
use lightcone_core::trace::{MessageId, RecordKind};
use lightcone_spec::{Meaning, Param};
use lightcone_test_support::{run_lines, valid_scenario};

fn sent_messages(run: &Run) -> impl Iterator<Item = MessageId> {
    let sends = run.trace().records().filter(|r| r.kind == RecordKind::Send);
    sends.flat_map(|send| send.sent_messages())
}

fn run_lab(lab: &str, lines: &[(u32, &str)]) -> Run {
    run_lines(labs::parse, lab, "{}", lines)
}

#[test]
fn every_message_of_the_built_in_scenarios_has_a_listed_name() {
    for lab in LABS {
        let names = lab.script_profile().message_names;
        for builtin in lab.spec().scenarios {
            let run = run(valid_scenario(labs::parse, &builtin.json()));
            let unlisted = sent_messages(&run)
                .map(|id| run.message_name(id))
                .find(|name| !names.contains(name));
            assert_eq!(unlisted, None, "{}/{}", lab.spec().id, builtin.id);
        }
        for name in names {
            assert!(name.chars().all(char::is_alphabetic), "{name}");
            assert_eq!(
                names
                    .iter()
                    .filter(|other| other.eq_ignore_ascii_case(name))
                    .count(),
                1,
                "{name}"
            );
        }
    }
}

#[test]
fn profiles_have_valid_settings_and_examples_that_fit_the_panel() {
    for lab in LABS {
        let id = lab.spec().id;
        let profile = lab.script_profile();
        let empty = valid_scenario(
            labs::parse,
            &format!(r#"{{"format":"lightcone/1","lab":"{id}"}}"#),
        );
        for param in lab.spec().setup {
            if let Some(json) = param.textbook {
                assert_eq!(empty.with_setup_field(param.name, json).err(), None);
            }
            for json in param.searched {
                let value = JsonValue::parse(json).expect("a value is JSON");
                let read = param.takes.read(&value, &[], &[]);
                assert_eq!(read.err(), None, "{id}: {}", param.name);
            }
        }
        assert!(lab.spec().main_size().is_some(), "{id}");
        for Param { name, .. } in lab.spec().settings_with(Meaning::Size) {
            let [few, many] =
                ["3", "5"].map(|count| empty.with_setup_field(name, count).unwrap().names().len());
            assert_eq!(many, few + 2, "{id}: {name}");
        }
        assert_eq!(profile.examples.len(), 3, "{id}");
        for example in profile.examples.iter().map(|example| example.text) {
            assert!(
                example.starts_with(&format!("lab {id}\ntitle ")),
                "{example}"
            );
            assert!(
                example.lines().count() <= 12 && example.lines().all(|line| line.len() <= 40),
                "{example}"
            );
        }
    }
}

#[test]
fn payloads_are_neither_shortened_nor_quoted() {
    let text = "a text that is far too long for the label of an arrow";
    for (lab, command, name, expected) in [
        ("vector-clocks", "P1 send P2", "Message", "TEXT"),
        ("total-order", "P1 multicast", "Multicast", "TEXT"),
        ("causal-multicast", "P1 send P2", "Message", "TEXT"),
        (
            "causal-kv",
            "client1 put node1 x",
            "Replicate",
            "x=TEXT|x|TEXT",
        ),
        ("zk-lock", "c1 create /a", "Create", "/a|TEXT"),
        ("raft-lock", "client_A acquire", "Acquire", "TEXT"),
        ("queue", "p1 produce mail", "Copy", "TEXT|mail"),
        ("mesi", "C1 read", "BusRd", "TEXT"),
    ] {
        let run = run_lab(lab, &[(600, &format!("{command} \"{text}\""))]);
        let message = sent_messages(&run)
            .find(|id| run.message_name(*id) == name)
            .expect(name);
        assert_eq!(
            run.message_payloads(message).join("|"),
            expected.replace("TEXT", text)
        );
    }
}

#[test]
fn roles_exclude_waiting_clients_and_crashed_leaders() {
    for (lab, holder, waiter, operation) in [
        ("raft-lock", "client_B", "client_A", "acquire"),
        ("zk-lock", "c2", "c1", "lock"),
    ] {
        let names = |run: &Run, role| -> Vec<String> {
            run.processes_in_role(role)
                .into_iter()
                .map(|node| run.names()[usize::from(node)].clone())
                .collect()
        };
        let locked = run_lab(
            lab,
            &[
                (600, &format!("{holder} {operation}")),
                (1200, &format!("{waiter} {operation}")),
            ],
        );
        assert_eq!(names(&locked, DynamicRole::Holder), [holder]);
        let old = names(&run_lab(lab, &[]), DynamicRole::Leader);
        let new = names(
            &run_lab(lab, &[(1000, &format!("crash {}", old[0]))]),
            DynamicRole::Leader,
        );
        assert!(
            old.len() == 1 && new.len() == 1 && old != new,
            "{lab}: {old:?}, then {new:?}"
        );
    }
}
