use lightcone_base::inline_string::InlineString;

#[test]
fn long_names_are_truncated_with_an_ellipsis() {
    assert!(InlineString::new("").is_empty() && InlineString::default().as_str().is_empty());
    assert_eq!(InlineString::new("printer").as_str(), "printer");
    assert_eq!(InlineString::list(["a", "b\n", "ä"]).as_str(), "a, b , ä");
    assert_eq!(
        InlineString::new("a lock with a rather long name").as_str(),
        "a lock with a rathe…"
    );
    // Truncation never splits a multi-byte character.
    assert_eq!(InlineString::new("ääääääääääääää").as_str(), "äääääääää…");
    assert_ne!(InlineString::new("a"), InlineString::new("ab"));
}
