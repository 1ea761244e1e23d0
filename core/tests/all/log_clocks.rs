//! The clocks of a log's events.

use lightcone_execution::*;

#[test]
fn a_clock_keeps_its_entries_however_large_they_are() {
    for large in [7, u64::from(u32::MAX), u64::from(u32::MAX) + 1, u64::MAX] {
        let entries = [(0, 3), (2, large), (5, 1)];
        let clock = VectorClock::new(&entries);
        assert!(clock.iter().eq(entries) && clock.len() == 3);
        assert_eq!(
            [0, 1, 2, 5, 6].map(|host| clock.entry(host)),
            [3, 0, large, 1, 0]
        );
    }
}
