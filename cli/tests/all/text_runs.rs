//! Splitting the texts of an SVG by script. In a PNG, the result depends on the installed fonts.

use lightcone_cli::text_runs::{runs, split_texts};
use lightcone_diagram::scene::text::in_reading_order;

#[test]
fn a_run_has_one_script_or_one_symbol() {
    assert_eq!(runs("put किताब, Zoë"), ["put ", "किताब", ", Zoë"]);
    assert_eq!(runs("✅👩‍💻"), ["✅", "👩‍💻"]);
}

/// The runs of a line as it is painted, without their invisible marks.
fn from_left_to_right(line: &str) -> Vec<String> {
    let runs = runs(&in_reading_order(line)).into_iter();
    runs.map(|run| run.replace('\u{200f}', "")).collect()
}

#[test]
fn arabic_names_stay_in_their_order_and_beside_their_clocks() {
    assert_eq!(
        from_left_to_right("Clocks read (أحمد, ليلى, عمر)."),
        ["Clocks read (", "أحمد", ", ", "ليلى", ", ", "عمر", ")."]
    );
    assert_eq!(
        from_left_to_right("(1,0) at أحمد, (1,2) at ليلى"),
        ["(1,0) at ", "أحمد", ", (1,2) at ", "ليلى"]
    );
    assert_eq!(
        from_left_to_right("خادم الطلبات crashes."),
        ["خادم الطلبات", " crashes."]
    );
}

#[test]
fn an_arabic_sentence_runs_from_right_to_left() {
    assert_eq!(
        from_left_to_right("يرسل P1 الرسالة إلى P2."),
        [".", "P2", " الرسالة إلى ", "P1", "يرسل "]
    );
    assert_eq!(from_left_to_right("P1 שולח הודעה"), [" שולח הודעה", "P1"]);
}

#[test]
fn a_split_text_keeps_its_centre_and_stays_text() {
    let svg = r#"<svg><text x="50" y="9" text-anchor="middle">&lt;я</text><text x="1" y="2">a b</text></svg>"#;
    let split = split_texts(svg, &|_| Some(20.0)).expect("the SVG is valid");
    let end = r#"x="40" y="9"><tspan y="9">&lt;</tspan><tspan y="9">я</tspan></text><text x="1" y="2">a b</text></svg>"#;
    assert!(split.ends_with(end), "{split}");
}
