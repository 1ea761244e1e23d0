//! The links of the network: order, independent delays, overrides and partitions.

use lightcone_engine::Network;
use lightcone_spec::{Delay, LinkChange, LinkSettings};

#[test]
fn a_fifo_link_keeps_order_and_another_does_not() {
    let overtakes = |fifo| {
        let settings = LinkSettings {
            fifo,
            duplicate_ppm: 300_000,
            ..LinkSettings::default()
        };
        let mut network = Network::new(2, settings);
        let mut last = 0;
        let mut count = 0;
        for i in 0..1000 {
            let send_result = network.send(7, 0, 1, i * 1000);
            count += u32::from(send_result.arrive_us < last);
            last = last
                .max(send_result.copy_us.unwrap_or(0))
                .max(send_result.arrive_us);
        }
        count
    };
    assert_eq!(overtakes(true), 0);
    assert!(overtakes(false) > 100);
}

#[test]
fn links_draw_their_delays_independently() {
    let mut quiet = Network::new(3, LinkSettings::default());
    let mut busy = quiet.clone();
    busy.send(1, 2, 1, 0);
    busy.send(1, 0, 2, 0);
    assert_eq!(quiet.send(1, 0, 1, 5), busy.send(1, 0, 1, 5));
}

#[test]
fn a_reset_clears_old_overrides_and_applies_new_ones() {
    let mut network = Network::new(2, LinkSettings::default());
    let slow = LinkChange {
        delay: Some(Delay::Constant(80_000)),
        blocked: Some(true),
        ..LinkChange::default()
    };
    network.change_link(0, 1, &slow);
    network.change_link(
        0,
        1,
        &LinkChange {
            reset: true,
            fifo: Some(true),
            ..LinkChange::default()
        },
    );
    assert_eq!(
        network.link_overrides(0, 1),
        LinkChange {
            fifo: Some(true),
            ..LinkChange::default()
        }
    );
    assert!(network.is_reachable(0, 1));
    network.change_link(
        0,
        1,
        &LinkChange {
            reset: true,
            ..LinkChange::default()
        },
    );
    assert_eq!(network.link_overrides(0, 1), LinkChange::default());
}

#[test]
fn partitions_and_blocked_links_cut_and_heal() {
    let mut network = Network::new(3, LinkSettings::default());
    assert!(!network.heal());
    network.partition(vec![0, 0, 1]);
    network.change_link(
        0,
        1,
        &LinkChange {
            blocked: Some(true),
            ..LinkChange::default()
        },
    );
    assert!(
        !network.is_reachable(0, 1) && network.is_reachable(1, 0) && !network.is_reachable(2, 0)
    );
    assert!(network.heal() && network.is_reachable(0, 1) && network.is_reachable(2, 0));
}
