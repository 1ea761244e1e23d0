//! The widths of characters and texts.

use lightcone_diagram::scene::font::{OTHER, UNITS_PER_EM, advance};
use lightcone_diagram::scene::text::{text_width, width_with};

#[test]
fn the_other_characters_ascend() {
    assert!(OTHER.windows(2).all(|pair| pair[0] < pair[1]));
}

#[test]
fn digits_are_tabular_in_both_weights() {
    for bold in [false, true] {
        for digit in '0'..='9' {
            assert_eq!(advance(digit, bold), advance('0', bold));
        }
    }
}

#[test]
fn a_width_is_the_sum_of_the_advances() {
    let units: u32 = "x′ → −γt".chars().map(|c| advance(c, true)).sum();
    let expected = units as f32 * 12.0 / UNITS_PER_EM as f32;
    assert_eq!(text_width("x′ → −γt", 12.0, true), expected);
    assert_eq!(text_width("", 12.0, false), 0.0);
}

#[test]
fn characters_outside_the_face_have_a_width_too() {
    assert_eq!(advance('中', false), UNITS_PER_EM);
    assert_eq!(advance('\u{301}', false), 0);
}

#[test]
fn a_shaper_measures_whole_foreign_words_and_nothing_else() {
    let shaper = |word: &str, _| match word {
        "Сервер" => Some(3.0),
        "中" => None,
        _ => panic!("{word}"),
    };
    let own = text_width("é 1 ", 10.0, false);
    assert_eq!(
        width_with(Some(shaper), "é Сервер1 中", 10.0, false),
        own + 30.0 + 10.0
    );
}
