use lightcone_lab_common::digest_map::DigestMap;

#[test]
fn a_digest_depends_on_the_entries_and_not_on_their_history() {
    let direct = DigestMap::from_iter(["a", "b"]);
    let mut edited = DigestMap::from_iter(["b", "a", "c"]);
    edited.retain(|value| *value != "c");
    assert_ne!(edited.digest(), direct.digest());
    edited.set(&1, Some("b"));
    edited.set(&0, Some("a"));
    assert_eq!(edited, direct);
}

#[test]
fn a_short_map_is_hashed_as_a_list_and_a_long_one_by_its_digest() {
    let bytes = |values| borsh::to_vec(&DigestMap::<u32, u16>::from_iter(values)).unwrap();
    assert_eq!(
        bytes(0..64),
        borsh::to_vec(&Vec::from_iter(0..64_u16)).unwrap()
    );
    assert_eq!(bytes(0..1_000).len(), 12);
    assert_ne!(bytes(0..1_000), bytes(1..1_001));

    let mut named = DigestMap::<&str, u16, true>::default();
    named.set(&"x", Some(7));
    let pairs = vec![("x", 7_u16)];
    assert_eq!(
        borsh::to_vec(&named).unwrap(),
        borsh::to_vec(&pairs).unwrap()
    );
}
