use lightcone_base::format::*;

#[test]
fn only_one_is_singular() {
    assert_eq!(
        [0u32, 1, 1_200].map(|n| pluralize(n, "child", "children")),
        ["0 children", "1 child", "1,200 children"]
    );
}

#[test]
fn a_template_must_match_the_whole_text() {
    assert_eq!(
        rewrite_by_template("a of b.c.", "{} of {}.", "({}, {})").as_deref(),
        Some("(a, b.c)")
    );
    assert_eq!(
        rewrite_by_template("f(1, 2)!", "f({}, {}){}", "f({}){-}{}").as_deref(),
        Some("f(1)!")
    );
    assert_eq!(
        rewrite_by_template("up", "up", "down").as_deref(),
        Some("down")
    );
    assert_eq!(
        [
            rewrite_by_template("upper", "up", "down"),
            rewrite_by_template("a of b", "{} of {}.", "{}{}")
        ],
        [None, None]
    );
}

#[test]
fn large_numbers_get_thousands_separators() {
    let formatted = |n| with_thousands(n);
    assert_eq!(
        [
            formatted(0),
            formatted(999),
            formatted(1_000),
            formatted(1_234_567)
        ],
        ["0", "999", "1,000", "1,234,567"]
    );
}

#[test]
fn shorten_adds_an_ellipsis_only_to_longer_text() {
    assert_eq!(shorten("", 3), "");
    assert_eq!(shorten("äöü", 3), "äöü");
    assert_eq!(shorten("äöüß", 3), "äöü…");
    assert_eq!(shorten("a\nb\u{7}", 9), "a b ");
}
