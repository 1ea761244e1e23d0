//! What a program tells scripts.

use super::*;
use lightcone_protocol::DynamicRole;

const PROGRAM: &str = r#"
class Process:
    def start(self):
        self.state, self.other = "holding", "leader"
        if me == "P1":
            self.state = "Coordinator"
            send("P2", "grant", lock="a b", n=7)

    def on_grant(self, sender, lock, n):
        self.state = "held"
"#;

#[test]
fn the_profile_follows_the_declarations() {
    for (declarations, expected) in [
        ("PROCESSES = 3", (10_000, false, 1)),
        (
            "PROCESSES = ['P1', 'P2']\nNETWORK = {'delay_ms': [10, 30], 'fifo': True}",
            (20_000, true, 0),
        ),
        (
            "PROCESSES = 3\nNETWORK = {'delay_ms': 25, 'fifo': True}\nFAULTS = ['reordering']",
            (25_000, false, 1),
        ),
        ("FAULTS = ['crash']", (10_000, true, 1)),
    ] {
        let lab = load(&format!("{declarations}{PROGRAM}")).unwrap();
        let profile = lab.script_profile();
        assert_eq!(
            (
                profile.delay_us,
                profile.needs_fifo,
                lab.spec().main_size().iter().count()
            ),
            expected,
            "{declarations}"
        );
    }
}

#[test]
fn roles_follow_the_state_whatever_the_band_shows() {
    let run = lightcone_engine::run(
        first_scenario(PROGRAM)
            .with_setup_field("band_variable", "\"other\"")
            .unwrap(),
    );
    assert_eq!(
        [DynamicRole::Leader, DynamicRole::Holder].map(|role| run.processes_in_role(role)),
        [[0], [1]]
    );
}

#[test]
fn the_fields_of_a_message_are_its_payloads() {
    assert_eq!(
        run(PROGRAM).message_payloads(0),
        ["lock=a b", "a b", "n=7", "7"]
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_message_of_the_gallery_has_a_listed_name() {
    for example in crate::examples::ALL {
        let lab = load(example.source).unwrap();
        let names = lab.script_profile().message_names;
        for builtin in lab.spec().scenarios {
            let run = lightcone_engine::run(parse(builtin));
            for send in record_ids(&run, RecordKind::Send) {
                let name = run.message_name(run.trace().record(send).message);
                assert!(
                    names.contains(&name),
                    "{}/{}: {name}",
                    example.id,
                    builtin.id
                );
            }
        }
    }
}
