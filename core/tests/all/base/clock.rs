use lightcone_base::clock::*;

#[test]
fn identical_clocks_are_equal_and_not_concurrent() {
    assert_eq!(compare(&[1, 2, 3], &[1, 2, 3]), Relation::Equal);
    assert_eq!(compare(&[], &[]), Relation::Equal);
}

#[test]
fn agrees_with_govector_test_cases() {
    // GoVector vclock_test.go (MIT); its "identical clocks are concurrent" is left out on purpose.
    assert_eq!(compare(&[2, 1, 1], &[1, 3, 1]), Relation::Concurrent);
    assert_eq!(compare(&[1], &[1, 1]), Relation::Before);
    assert_eq!(compare(&[2, 0], &[1, 1]), Relation::Concurrent);
    assert_eq!(compare(&[1, 2, 3], &[3, 2, 1]), Relation::Concurrent);
    let mut merged = [2, 1, 1];
    merge(&mut merged, &[1, 3, 1]);
    assert_eq!(merged, [2, 3, 1]);
}

#[test]
fn swapping_the_clocks_reverses_the_relation() {
    assert_eq!(compare(&[1, 1], &[1]), Relation::After);
    assert_eq!(format_vector(&[2, 1, 0]), "(2,1,0)");
}
