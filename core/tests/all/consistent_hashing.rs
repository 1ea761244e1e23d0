//! Properties of consistent hashing, over 100,000 keys and 200 independent rings: keys move only to
//! a joining broker or from a leaving one, about 1/n of them move, and the spread of the shares
//! matches the theory.

use crate::common::scaled_cases;
use lightcone_core::trace::NodeId;
use lightcone_labs::queue::Ring;

const KEYS: u64 = 100_000;
const RINGS: u64 = 200;
/// With fewer rings, the averages vary too much to compare them with the theory.
const RINGS_MIN: u64 = 25;
const BROKERS: u16 = 10;

fn broker_names(brokers: u16) -> Vec<(NodeId, String)> {
    (0..brokers).map(|b| (b, format!("b{}", b + 1))).collect()
}

fn build_ring<'a>(
    salt: u64,
    virtual_nodes: usize,
    brokers: impl IntoIterator<Item = &'a (NodeId, String)>,
) -> Ring {
    Ring::new(
        salt,
        virtual_nodes,
        brokers.into_iter().map(|(b, name)| (*b, name.as_str())),
    )
}

/// The positions of all keys on a ring.
fn key_positions(ring: &Ring) -> Vec<u64> {
    (0..KEYS)
        .map(|key| ring.position(&format!("queue-{key}")))
        .collect()
}

fn owners(ring: &Ring, positions: &[u64]) -> Vec<NodeId> {
    positions
        .iter()
        .map(|position| ring.owner(*position).expect("a broker"))
        .collect()
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_join_moves_keys_only_to_the_newcomer_and_a_leave_only_the_leavers() {
    let ten = broker_names(BROKERS);
    let eleven = broker_names(BROKERS + 1);
    for virtual_nodes in [1, 16, 64, 256] {
        let before = build_ring(1, virtual_nodes, &ten);
        let after = build_ring(1, virtual_nodes, &eleven);
        let positions = key_positions(&before);
        let old = owners(&before, &positions);
        let new = owners(&after, &positions);
        let mut moved = 0;
        for (old_owner, new_owner) in old.iter().zip(&new) {
            assert!(
                old_owner == new_owner || *new_owner == BROKERS,
                "a key moves from {old_owner} to {new_owner}, and neither is the newcomer"
            );
            moved += u64::from(old_owner != new_owner);
        }
        assert!(moved > 0);
        // Conversely, when any broker leaves, only its own keys move.
        for removed in 0..=BROKERS {
            let rest = build_ring(
                1,
                virtual_nodes,
                eleven.iter().filter(|(b, _)| *b != removed),
            );
            for (position, old_owner) in positions.iter().zip(&new) {
                let new_owner = rest.owner(*position).expect("a broker");
                assert!(
                    new_owner == *old_owner || *old_owner == removed,
                    "a key of {old_owner} moves to {new_owner} though {removed} has left"
                );
            }
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_join_preserves_the_replica_order_of_other_brokers() {
    let eleven = broker_names(BROKERS + 1);
    let before = build_ring(3, 64, &eleven[..10]);
    let after = build_ring(3, 64, &eleven);
    for position in key_positions(&before).iter().step_by(10) {
        let rest: Vec<NodeId> = after
            .brokers_from(*position)
            .into_iter()
            .filter(|b| *b != BROKERS)
            .collect();
        assert_eq!(
            rest,
            before.brokers_from(*position),
            "without the newcomer the walk is the old one"
        );
    }
}

/// Over independent rings the share that moves with a join or a leave is on average the ideal one.
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_share_that_moves_is_on_average_the_ideal_one() {
    let ten = broker_names(BROKERS);
    let eleven = broker_names(BROKERS + 1);
    let rings = scaled_cases(RINGS).max(RINGS_MIN);
    let mut joined = 0u64;
    let mut left = 0u64;
    for salt in 0..rings {
        let before = build_ring(salt, 64, &ten);
        let after = build_ring(salt, 64, &eleven);
        let rest = build_ring(salt, 64, &ten[..9]);
        for position in key_positions(&before) {
            let old_owner = before.owner(position);
            joined += u64::from(after.owner(position) != old_owner);
            left += u64::from(rest.owner(position) != old_owner);
        }
    }
    for (moved, broker_count, change) in [(joined, 11, "join"), (left, 10, "leave")] {
        let mean = moved as f64 / rings as f64;
        let ideal = KEYS as f64 / f64::from(broker_count);
        println!("{change}: {mean:.1} of {KEYS} keys move on average, ideal are {ideal:.1}");
        assert!(
            (mean / ideal - 1.0).abs() < 0.05,
            "{change}: {mean} and {ideal}"
        );
    }
}

/// With V points per broker, the shares follow a Dirichlet distribution: std/mean =
/// √((n−1)/(nV+1)).
#[test]
#[ignore = "long: cargo xtask test runs it"]
fn the_spread_is_what_the_formula_says() {
    let ten = broker_names(BROKERS);
    let n = f64::from(BROKERS);
    let rings = scaled_cases(RINGS).max(RINGS_MIN);
    for virtual_nodes in [16, 64, 256] {
        let mut squares = 0.0;
        for salt in 0..rings {
            let ring = build_ring(salt, virtual_nodes, &ten);
            let mut counts = vec![0u64; usize::from(BROKERS)];
            for owner in owners(&ring, &key_positions(&ring)) {
                counts[usize::from(owner)] += 1;
            }
            let mean = KEYS as f64 / n;
            squares += counts
                .iter()
                .map(|c| (*c as f64 / mean - 1.0).powi(2))
                .sum::<f64>()
                / n;
        }
        let spread = (squares / rings as f64).sqrt();
        let expected = ((n - 1.0) / (n * virtual_nodes as f64 + 1.0)).sqrt();
        println!("V = {virtual_nodes}: std/mean is {spread:.4}, expected {expected:.4}");
        // The standard error falls with the square root of the sample size.
        let tolerance = 0.1 * (RINGS as f64 / rings.min(RINGS) as f64).sqrt();
        assert!(
            (spread / expected - 1.0).abs() < tolerance,
            "V = {virtual_nodes}: {spread} and {expected}"
        );
    }
}

#[test]
fn replicas_are_distinct_and_the_order_of_insertion_does_not_matter() {
    let ten = broker_names(BROKERS);
    for salt in 0..20 {
        let forwards = build_ring(salt, 16, &ten);
        let backwards = build_ring(salt, 16, ten.iter().rev());
        let mixed = build_ring(salt, 16, ten.iter().skip(4).chain(&ten[..4]));
        assert_eq!(forwards, backwards);
        assert_eq!(forwards, mixed);
        for position in key_positions(&forwards).iter().step_by(100) {
            let walk = forwards.brokers_from(*position);
            let mut distinct = walk.clone();
            distinct.sort_unstable();
            distinct.dedup();
            assert_eq!(
                distinct.len(),
                usize::from(BROKERS),
                "each broker is met once"
            );
            assert_eq!(Some(walk[0]), forwards.owner(*position));
        }
    }
}

#[test]
fn a_key_belongs_to_the_next_point_and_the_ring_wraps_around() {
    let ring = build_ring(7, 8, &broker_names(3));
    let points = ring.points();
    assert!(
        points.windows(2).all(|pair| pair[0] < pair[1]),
        "points stand in order"
    );
    for (i, (point, broker)) in points.iter().enumerate() {
        assert_eq!(ring.owner(*point), Some(*broker), "at a point");
        let next = points[(i + 1) % points.len()].1;
        assert_eq!(
            ring.owner(point.wrapping_add(1)),
            Some(next),
            "right behind a point"
        );
    }
    assert_eq!(ring.owner(u64::MAX), Some(points[0].1));
    assert_eq!(ring.owner(0), Some(points[0].1));
    assert_eq!(Ring::new(0, 8, []).owner(5), None);
}

#[test]
fn shares_add_up_and_what_moves_is_measured_exactly() {
    let ten = build_ring(5, 64, &broker_names(10));
    let eleven = build_ring(5, 64, &broker_names(11));
    let shares = eleven.shares_ppm();
    let sum: u64 = shares.iter().map(|(_, ppm)| ppm).sum();
    assert!((999_980..=1_000_000).contains(&sum), "{sum}");
    // A join moves exactly the newcomer's share.
    let own = shares
        .iter()
        .find(|(b, _)| *b == 10)
        .expect("the newcomer")
        .1;
    assert!(
        ten.moved_ppm(&eleven).abs_diff(own) <= 1,
        "{} {own}",
        ten.moved_ppm(&eleven)
    );
    assert_eq!(
        (
            ten.moved_ppm(&ten),
            build_ring(5, 64, &broker_names(1)).balance_percent()
        ),
        (0, 100)
    );
    let positions = key_positions(&ten);
    let moved = positions
        .iter()
        .filter(|p| ten.owner(**p) != eleven.owner(**p))
        .count() as u64;
    assert!(
        (moved * 10).abs_diff(own) < 5_000,
        "{moved} of {KEYS} keys, {own} ppm of the circle"
    );
}

/// Pins the ring positions to the reference XXH64 values of the empty string and of "a".
#[test]
fn the_hash_is_the_published_one() {
    let ring = Ring::new(0, 0, []);
    assert_eq!(
        (ring.position(""), ring.position("a")),
        (0xEF46_DB37_51D8_E999, 0xD24E_C4F1_A98C_6E5B)
    );
}
