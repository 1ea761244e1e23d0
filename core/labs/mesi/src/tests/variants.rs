//! MOSI, MSI without BusUpgr, and Firefly.

use crate::spec::SPEC;
use crate::tests;
use lightcone_coherence::{Access, AccessRow, CacheGeometry, CoherenceProtocol, SnoopingBus};
use lightcone_engine::explore::{Search, try_variant};
use lightcone_scenario::Scenario;
use lightcone_test_support::scaled_cases;

/// Checks rows of access, resulting states, bus transactions and supplier. Each cache holds one
/// line.
fn assert_access_rows(protocol: CoherenceProtocol, rows: &[&str]) {
    let mut system = SnoopingBus::new(2, CacheGeometry::new(64, 1, 64).expect("a cache"), protocol);
    for row in rows {
        let processor = usize::from(&row[1..2] == "1");
        let address = if &row[2..3] == "x" { 0 } else { 64 };
        let access = Access {
            processor,
            write: row.starts_with('w'),
            address,
            escape: None,
        };
        let outcome = system.serve(access);
        assert_eq!(
            AccessRow::from_access(&system, 1, access, outcome).cells()[2..6].join(" "),
            row[4..],
            "{protocol:?} {row}"
        );
    }
}

#[test]
fn each_variant_makes_its_transitions() {
    assert_access_rows(
        CoherenceProtocol::Mosi,
        &[
            "r0x S I BusRd memory",
            "w0x M I BusUpgr none",
            "r1x O S BusRd P0",
            "r0y S I WriteBack BusRd memory",
        ],
    );
    assert_access_rows(
        CoherenceProtocol::MsiRdx,
        &[
            "r0x S I BusRd memory",
            "w0x M I BusRdX memory",
            "r1x S S BusRd P0",
            "w1x I M BusRdX memory",
        ],
    );
    assert_access_rows(
        CoherenceProtocol::Firefly,
        &[
            "w0x M I BusRd memory",
            "w1x S S BusRd BusUpd P0",
            "r0x S S none none",
            "w0x S S BusUpd none",
            "r1y I E BusRd memory",
            "w0x E I BusUpd none",
            "w0x M I none none",
        ],
    );
}

#[test]
fn variant_scenarios_have_the_described_counts() {
    for (id, expected) in [
        ("mosi", [4, 3, 1]),
        ("without-upgrade", [4, 2, 4]),
        ("write-update", [5, 2, 4]),
        ("write-invalidate", [8, 5, 4]),
    ] {
        let metrics =
            tests::play(&SPEC.scenario(id).expect("the lab has this scenario").json()).metrics();
        let value = |name| {
            metrics
                .iter()
                .find(|metric| metric.0 == name)
                .expect("a metric")
                .1
        };
        assert_eq!(
            ["bus_transactions", "read_misses", "memory_transactions"].map(value),
            expected,
            "{id}"
        );
    }
}

fn empty_scenario(setup: &str) -> Scenario {
    tests::parse(&format!(
        r#"{{"format":"lightcone/1","lab":"mesi","setup":{{{setup}}}}}"#
    ))
    .expect("the scenario is valid")
}

#[test]
fn random_runs_with_faults_satisfy_all_rules() {
    // Twelve runs combine each protocol with each cache setup.
    for seed in 0..scaled_cases(500).max(12) as usize {
        let protocol = ["mosi", "msi-rdx", "firefly"][seed % 3];
        let cache_setup = [
            r#""lines":1"#,
            r#""caches":4"#,
            r#""size":128"#,
            r#""supplier":"memory""#,
        ][seed % 4];
        if let Some(failure) = try_variant(
            &empty_scenario(&format!(r#""protocol":"{protocol}",{cache_setup}"#)),
            seed as u64,
        ) {
            panic!("{:?}\n{}", failure.violation, failure.scenario.to_json());
        }
    }
}

#[test]
fn the_search_finds_violations_in_each_broken_variant() {
    for protocol in ["mosi", "msi-rdx", "firefly"] {
        for switch in ["no-invalidate", "no-flush"] {
            let search = Search::new(empty_scenario(&format!(
                r#""protocol":"{protocol}","broken":["{switch}"]"#
            )));
            assert!(
                (0..200).any(|number| search.attempt(number).found.is_some()),
                "{protocol} {switch}"
            );
        }
    }
}
