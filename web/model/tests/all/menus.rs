//! The words in the menus of requests, timers and examples.

use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_model::features::actions::faults::timeout_options;
use lightcone_model::session::requests::options_by_node;

#[test]
fn only_the_common_requests_are_offered() {
    for (lab, scenario, expected) in [
        (
            "raft-lock",
            "first-election",
            "acquire lock a, release lock a",
        ),
        ("mesi", "all-states", "read user_1, write w1 to user_1"),
        ("causal-kv", "session", "put x = 1, get x"),
    ] {
        let options = options_by_node(&Tab::at_end(lab, scenario).session(), None);
        assert!(!options.is_empty());
        for (_, requests) in options {
            let labels = Vec::from_iter(requests.into_iter().map(|request| request.label));
            assert_eq!(labels.join(", "), expected);
        }
    }
}

#[test]
fn a_timer_is_shown_by_its_name_and_recorded_by_its_id() {
    let mut tab = Tab::at_end("zk-lock", "counter");
    let mut options = timeout_options(&tab.session()).into_iter();
    let option = options.find(|option| option.label == "c1: connection timer");
    tab.run(option.unwrap().command);
    tab.go_to_end();
    let session = tab.session();
    let run = session.run();
    let id = (0..run.position()).find(|id| run.label(*id) == "silence timeout");
    assert_eq!(run.screen_label(id.unwrap()), "connection timeout");
}

#[test]
fn profiles_name_only_what_their_labs_have() {
    for lab in LABS {
        let spec = lab.spec();
        let profile = lab.script_profile();
        for hints in profile.operations {
            let args = spec.operation(hints.name).unwrap().args;
            let label = hints.menu_label.unwrap_or_default();
            for word in label.split(' ').filter_map(|word| word.strip_prefix('$')) {
                assert!(args.iter().any(|param| param.name == word), "{label}");
            }
        }
        for id in profile.examples.iter().flat_map(|example| &example.twin) {
            let mut topics = spec.screen.topics.iter();
            assert!(topics.any(|topic| topic.scenarios.contains(id)), "{id}");
        }
    }
}
