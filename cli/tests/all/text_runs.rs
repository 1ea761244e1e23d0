//! Splitting the texts of an SVG by script. In a PNG, the result depends on the installed fonts.

use lightcone_cli::text_runs::{runs, split_texts};

#[test]
fn a_run_has_one_script_or_one_symbol() {
    assert_eq!(runs("put किताब, Zoë"), ["put ", "किताब", ", Zoë"]);
    assert_eq!(runs("✅👩‍💻"), ["✅", "👩‍💻"]);
    assert_eq!(runs("to שלום 12 עולם x"), ["to ", "שלום 12 עולם ", "x"]);
}

#[test]
fn a_split_text_keeps_its_centre_and_stays_text() {
    let svg = r#"<svg><text x="50" y="9" text-anchor="middle">&lt;я</text><text x="1" y="2">a b</text></svg>"#;
    let split = split_texts(svg, &|_| Some(20.0)).expect("the SVG is valid");
    let end = r#"x="40" y="9"><tspan y="9">&lt;</tspan><tspan y="9">я</tspan></text><text x="1" y="2">a b</text></svg>"#;
    assert!(split.ends_with(end), "{split}");
}
