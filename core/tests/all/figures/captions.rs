//! A caption says what was run.

use crate::common::{builtin_scenario, parse_scenario};
use lightcone_core::engine::run;
use lightcone_core::script::compile;
use lightcone_export::picture::caption_words;

fn caption(script: &str) -> String {
    caption_words(&run(compile(script, None).unwrap().scenario), None)
}

#[test]
fn a_caption_names_the_variant_the_switches_and_an_unusual_network() {
    for (script, expected) in [
        ("lab mesi", "MESI caches. Seed 1."),
        (
            "lab mesi\nset protocol=moesi\nbreak no-invalidate",
            "MOESI caches. Broken on purpose: no invalidate. Seed 1.",
        ),
        (
            "lab total-order\nset algorithm=sequencer",
            "Totally ordered multicast. Algorithm: sequencer. Seed 1.",
        ),
        (
            "lab vector-clocks\nset network.loss=0.025 network.delay=80",
            "Vector clocks. Network: 2.5% loss, delays of 80 ms. Seed 1.",
        ),
    ] {
        assert_eq!(caption(script), expected);
    }
}

#[test]
fn only_an_inherited_title_is_replaced() {
    let mut edited = builtin_scenario("vector-clocks", "textbook");
    edited.acts.pop();
    assert!(edited.has_outdated_title());
    let title = edited.title;
    let script = format!("lab vector-clocks\ntitle {title}\nP1 send P2");
    assert_eq!(caption(&script), format!("Vector clocks. {title}. Seed 1."));
    let file = format!(r#"{{"format":"lightcone/1","lab":"vector-clocks","title":"{title}"}}"#);
    assert!(!parse_scenario(&file).has_outdated_title());
}
