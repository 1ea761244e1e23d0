//! The sort that is compiled once.

use lightcone_base::sort::sort_by_key;

#[test]
fn every_list_of_six_small_keys_is_sorted_stably() {
    for digits in 0..4_u32.pow(6) {
        let mut items = Vec::from_iter((0..6).map(|i| (digits >> (2 * i) & 3, i)));
        let mut expected = items.clone();
        expected.sort_by_key(|item| item.0);
        sort_by_key(&mut items, |item| item.0);
        assert_eq!(items, expected);
    }
}
