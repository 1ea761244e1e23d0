use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Small, to exercise the boundaries.
const BLOCK_LEN: usize = 64;
type SharedVec<T> = lightcone_base::shared_vec::SharedVec<T, BLOCK_LEN>;

#[test]
fn a_clone_keeps_its_items_when_the_original_is_truncated_and_extended() {
    let mut a: SharedVec<u32> = SharedVec::default();
    for i in 0..5000u32 {
        assert_eq!(a.push(i), i as usize);
    }
    let b = a.clone();
    a.truncate(3000);
    a.push(7);
    assert_eq!(
        (a.len(), *a.at(2999), *a.at(3000), a.get(3001)),
        (3001, 2999, 7, None)
    );
    assert_eq!((b.len(), *b.at(3000), *b.at(4999)), (5000, 3000, 4999));
    assert_eq!(b.partition_point(|&x| x < 4321), 4321);
    a.truncate(4096);
    a.truncate(2048);
    assert_eq!((a.len(), *a.at(2047)), (2048, 2047));
    a.push(1);
    assert_eq!(*a.at(2048), 1);
}

#[test]
fn appended_items_can_be_read_singly_and_as_slices() {
    let mut items: SharedVec<u32> = SharedVec::default();
    for i in 0..1000u32 {
        items.extend(&[i, i + 1, i + 2, i + 3, i + 4]);
    }
    assert_eq!(
        (items.len(), *items.at(2045), *items.at(2051)),
        (5000, 409, 411)
    );
    assert_eq!(items.slice_in_block(10, 3), [2, 3, 4]);
    let end = 32 * BLOCK_LEN;
    assert_eq!(
        items.slice_in_block(end - 3, 5),
        [*items.at(end - 3), *items.at(end - 2), *items.at(end - 1)],
        "a run ends with its block"
    );
    assert_eq!(
        items.slice_in_block(end, 2),
        [*items.at(end), *items.at(end + 1)]
    );
    assert_eq!(items.slice_in_block(4998, 9), [1002, 1003]);
    assert!(items.slice_in_block(5000, 1).is_empty() && items.slice_in_block(99_999, 1).is_empty());
}

#[test]
fn discarding_keeps_retained_items_and_all_positions() {
    let mut items: SharedVec<u32> = SharedVec::default();
    items.extend(&(0..1000).collect::<Vec<u32>>());
    let copy = items.clone();
    items.discard_before(700, &BTreeSet::from([3, 400, 699, 900]));
    let first = 700 / BLOCK_LEN * BLOCK_LEN;
    assert_eq!(
        (
            items.first_position(),
            items.len(),
            *items.at(3),
            *items.at(400),
            *items.at(699)
        ),
        (first, 1000, 3, 400, 699)
    );
    assert!(items.iter_from(0).copied().eq(first as u32..1000));
    assert_eq!(
        (
            items.partition_point(|&i| i < 800),
            items.partition_point(|&i| i < 5)
        ),
        (800, first)
    );
    items.push(1000);
    items.discard_before(BLOCK_LEN, &BTreeSet::from([400]));
    assert_eq!((items.first_position(), *items.at(400)), (first, 400));
    assert!(
        catch_unwind(AssertUnwindSafe(|| *items.at(3))).is_err(),
        "what went does not come back"
    );
    assert_eq!(
        (copy.first_position(), *copy.at(5)),
        (0, 5),
        "a copy keeps its own"
    );
}
