//! The README's figures are golden pictures. `cargo xtask generate` redraws them, so that a review
//! shows what a change of a rule has altered.

use crate::common::{lightcone_with_stdin, temp_path};
use expect_test::expect_file;
use std::fs;

const README: &str = include_str!("../../../README.md");

fn first_script() -> &'static str {
    let (_, rest) = README.split_once("```text\n").unwrap();
    rest.split_once("```").unwrap().0
}

#[test]
fn the_figures_of_the_readme_are_current() {
    let figures = [
        (
            "vector-clocks",
            "vector-clocks/intro --detail summary --caption --width=900",
        ),
        ("transitions", "mesi/intro --view transitions --width=900"),
        (
            "readme",
            "- --preset page --caption --labels none --without title,settings",
        ),
    ];
    assert_eq!(README.matches(".svg)").count(), figures.len());
    for (name, options) in figures {
        assert!(README.contains(&format!("(docs/figures/{name}.svg)")));
        let path = temp_path(&format!("{name}.svg"));
        let mut args = vec!["render", "-o", path.to_str().unwrap()];
        args.extend(options.split(' '));
        assert!(lightcone_with_stdin(&args, first_script()).status.success());

        let golden = format!("{}/../docs/figures/{name}.svg", env!("CARGO_MANIFEST_DIR"));
        expect_file![golden].assert_eq(&fs::read_to_string(path).unwrap());
    }
}
