use lightcone_base::random::*;

#[test]
fn equal_inputs_give_equal_numbers_and_adjacent_inputs_differ() {
    let a = random_u64(42, Purpose::Delay, 0, 1, 5);
    assert_eq!(a, random_u64(42, Purpose::Delay, 0, 1, 5));
    for other in [
        random_u64(43, Purpose::Delay, 0, 1, 5),
        random_u64(42, Purpose::Loss, 0, 1, 5),
        random_u64(42, Purpose::Delay, 1, 0, 5),
        random_u64(42, Purpose::Delay, 0, 1, 6),
    ] {
        assert_ne!(a, other);
    }
}

#[test]
fn in_range_is_uniform_and_stays_in_bounds() {
    let mut counts = [0u32; 10];
    for i in 0..10_000 {
        counts[in_range(random_u64(1, Purpose::Delay, 0, 0, i), 0, 9) as usize] += 1;
    }
    assert!(
        counts.iter().all(|&n| (850..1150).contains(&n)),
        "{counts:?}"
    );
    assert_eq!(in_range(u64::MAX, 7, 7), 7);
    assert_eq!(in_range(u64::MAX, 0, u64::MAX), u64::MAX);
}

#[test]
fn chance_counts_parts_per_million() {
    let hits = (0..100_000)
        .filter(|&i| chance(random_u64(9, Purpose::Loss, 2, 3, i), 300_000))
        .count();
    assert!((29_000..31_000).contains(&hits), "{hits}");
    assert!(!chance(0, 0));
    assert!(chance(u64::MAX, 1_000_000));
}

#[test]
fn exponential_has_the_expected_mean_and_median() {
    let mut samples: Vec<u64> = (0..50_000)
        .map(|i| exponential(random_u64(3, Purpose::Delay, 0, 1, i), 10_000))
        .collect();
    let mean = samples.iter().sum::<u64>() / 50_000;
    assert!((9_800..10_200).contains(&mean), "mean {mean}");
    samples.sort_unstable();
    assert!(
        (6_750..7_100).contains(&samples[25_000]),
        "median {} is not ln 2 of the mean",
        samples[25_000]
    );
    assert_eq!(exponential(u64::MAX, 10_000), 0);
    assert!(exponential(0, 10_000) <= 440_000 + 10_000);
}
