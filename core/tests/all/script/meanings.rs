//! Lines that mean what their author expects, and kept another meaning up to the fourth edition.

use super::{assert_error, compiled, run};
use lightcone_engine::Run;
use lightcone_labs::BUILT_IN;
use lightcone_script::{Start, compile_edition, edit};

const MANUAL_ACKS: &str = "lab queue\nset auto_ack=false\n";
const CONFLICT: &str = "lab mesi\nset size=16 ways=1 line=1\nC1 read 10\nC1 read 26\nC1 read 10\n";

fn count_labels(run: &Run, text: &str) -> usize {
    let ids = run.trace().ids();
    ids.filter(|&id| run.label(id).contains(text)).count()
}

fn fourth_edition(text: &str) -> Run {
    lightcone_engine::run(compile_edition(BUILT_IN, text, 4).expect(text).scenario)
}

#[test]
fn an_ack_follows_its_delivery_unless_a_line_delays_it() {
    let expires = |run: &Run| count_labels(run, "visibility") > 0;
    for (lines, is_late) in [
        ("w1 consume, w1 ack", false),
        (
            "p1 produce orders milk, w1 consume, w2 consume, w1 ack, w2 ack",
            false,
        ),
        (
            "w1 consume, p1 produce orders milk, w1 extend, w1 ack",
            false,
        ),
        ("w1 consume, wait, w1 ack", true),
        ("w1 consume, pause w1, resume w1, w1 ack", true),
        ("w1 consume, w2 consume", true),
    ] {
        let text = format!("{MANUAL_ACKS}p1 produce orders tea\n{lines}");
        assert_eq!(expires(&run(&text)), is_late, "{lines}");
    }

    let text = format!("{MANUAL_ACKS}p1 produce orders tea\nw1 consume\nw1 ack\n");
    assert!(expires(&fourth_edition(&text)));
    let late = compiled(&text).start_choices(5).remove(0);
    assert!(late.start == Start::PlayedOut && expires(&run(&late.text)));
}

#[test]
fn an_address_is_decimal_but_a_stored_run_keeps_its_own() {
    let misses = |run: &Run| count_labels(run, "BusRd");
    let old = fourth_edition(CONFLICT);
    assert_eq!(2 * misses(&run(CONFLICT)), 3 * misses(&old));
    let updated = edit::updated_script(BUILT_IN, old.scenario()).expect("a script");
    assert_eq!(run(updated.text()).hash(), old.hash());
    let printed = lightcone_script::print(BUILT_IN, old.scenario());
    assert_eq!(run(&printed).hash(), old.hash());
    assert_error(&format!("{CONFLICT}C1 read 4f"), "line 6");
}

#[test]
fn interest_needs_its_unit() {
    let script = |text| format!("lab total-order\nP1 multicast \"{text}\"");
    let question = "line 2, column 14: the interest may be 1% or an amount";
    assert_error(&script("interest 1"), question);
    for text in ["interest 1%", "interest $1"] {
        compiled(&script(text));
    }
    let old = fourth_edition(&script("interest 1"));
    let printed = lightcone_script::print(BUILT_IN, old.scenario());
    assert_eq!(run(&printed).hash(), old.hash());
}
