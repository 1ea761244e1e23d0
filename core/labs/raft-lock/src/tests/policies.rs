//! Tests the lock table in isolation, with random commands under each deadlock policy.

use crate::protocol::locks::{DeadlockPolicy, LockEffectKind, LockSettings, deadlock};
use crate::protocol::{Command, CommandId, LockTable, Mode, Outcome};
use lightcone_base::random::Rng;
use lightcone_trace::NodeId;
use std::rc::Rc;

const CLIENTS: u64 = 6;

fn lock_settings(policy: DeadlockPolicy) -> LockSettings {
    LockSettings {
        policy,
        timestamps: Default::default(),
        no_dedupe: false,
        holders_only_graph: false,
        counted_release: false,
        victim_outside_cycle: false,
    }
}

/// Drives a lock table and numbers the commands.
struct LockHarness {
    locks: LockTable,
    settings: LockSettings,
    index: u32,
}

impl LockHarness {
    fn new(policy: DeadlockPolicy) -> LockHarness {
        LockHarness {
            locks: LockTable::default(),
            settings: lock_settings(policy),
            index: 0,
        }
    }

    fn execute(
        &mut self,
        client: NodeId,
        command: impl Fn(CommandId) -> Command,
    ) -> (Outcome, Vec<(NodeId, LockEffectKind)>) {
        self.index += 1;
        let call = CommandId {
            client,
            session: 1,
            serial: self.index,
        };
        let result = self.locks.apply(&self.settings, self.index, &command(call));
        let effects = result.effects.iter().map(|e| (e.client, e.kind)).collect();
        (result.reply.expect("a client is answered").outcome, effects)
    }

    fn acquire(
        &mut self,
        client: NodeId,
        resource: &str,
        mode: Mode,
    ) -> (Outcome, Vec<(NodeId, LockEffectKind)>) {
        self.execute(client, |call| Command::Acquire {
            call,
            resource: resource.into(),
            mode,
        })
    }

    fn release(
        &mut self,
        client: NodeId,
        resource: &str,
    ) -> (Outcome, Vec<(NodeId, LockEffectKind)>) {
        self.execute(client, |call| Command::Release {
            call,
            resource: resource.into(),
        })
    }

    fn is_queued(&self, client: NodeId) -> bool {
        self.locks
            .resources
            .values()
            .any(|l| l.queue.iter().any(|w| w.client == client))
    }
}

#[test]
fn exclusion_holds_and_no_cycle_remains_under_any_policy() {
    for policy in [
        DeadlockPolicy::Detect,
        DeadlockPolicy::WaitDie,
        DeadlockPolicy::WoundWait,
    ] {
        let mut aborts = 0;
        let mut waits = 0;
        for seed in 0..300 {
            let mut rng = Rng::new(seed);
            let mut harness = LockHarness::new(policy);
            for _ in 0..60 {
                let client = rng.range(0, CLIENTS - 1) as NodeId;
                if harness.is_queued(client) {
                    continue;
                }
                let resource = ["a", "b", "c"][rng.range(0, 2) as usize];
                let mode = if rng.percent(40) {
                    Mode::Shared
                } else {
                    Mode::Exclusive
                };
                let (outcome, effects) = if rng.percent(65) {
                    harness.acquire(client, resource, mode)
                } else {
                    harness.release(client, resource)
                };
                waits += u32::from(outcome == Outcome::Queued);
                aborts += effects
                    .iter()
                    .filter(|(_, change)| *change == LockEffectKind::Aborted)
                    .count();
                assert_eq!(
                    deadlock::find_cycle(&deadlock::wait_for_graph(&harness.locks, false), 0),
                    None,
                    "{policy:?}, seed {seed}"
                );
                for lock in harness.locks.resources.values() {
                    let exclusion_holds = lock.holders.iter().all(|h| h.mode == Mode::Shared)
                        || lock.holders.len() == 1;
                    assert!(exclusion_holds, "{policy:?}, seed {seed}: {lock:?}");
                }
            }
        }
        println!("{policy:?}: {waits} waits, {aborts} locks and waits lost by aborts");
        assert!(waits > 0 && aborts > 0);
    }
}

#[test]
fn wait_die_and_wound_wait_decide_by_age() {
    let mut harness = LockHarness::new(DeadlockPolicy::WaitDie);
    harness.acquire(0, "a", Mode::Exclusive);
    harness.acquire(1, "b", Mode::Exclusive);
    assert_eq!(
        harness.acquire(1, "a", Mode::Exclusive).0,
        Outcome::Aborted,
        "the younger dies"
    );
    harness.acquire(1, "b", Mode::Exclusive);
    assert_eq!(
        harness.acquire(0, "b", Mode::Exclusive).0,
        Outcome::Queued,
        "the older waits"
    );
    let mut harness = LockHarness::new(DeadlockPolicy::WoundWait);
    harness.acquire(0, "a", Mode::Exclusive);
    harness.acquire(1, "b", Mode::Exclusive);
    let (outcome, effects) = harness.acquire(0, "b", Mode::Exclusive);
    assert!(
        matches!(outcome, Outcome::Granted(_)) && effects.contains(&(1, LockEffectKind::Aborted)),
        "the older wounds"
    );
    assert_eq!(
        harness.acquire(1, "a", Mode::Exclusive).0,
        Outcome::Queued,
        "the younger waits"
    );
}

#[test]
fn queues_are_first_come_first_served_and_upgrades_go_to_the_head() {
    let mut harness = LockHarness::new(DeadlockPolicy::Detect);
    harness.acquire(0, "a", Mode::Shared);
    harness.acquire(1, "a", Mode::Shared);
    assert_eq!(harness.acquire(2, "a", Mode::Exclusive).0, Outcome::Queued);
    assert_eq!(
        harness.acquire(3, "a", Mode::Shared).0,
        Outcome::Queued,
        "not past a waiting exclusive"
    );
    assert_eq!(
        harness.acquire(0, "a", Mode::Exclusive).0,
        Outcome::Queued,
        "an upgrade waits for the other holder"
    );
    let order: Vec<NodeId> = harness
        .locks
        .resources
        .get("a")
        .unwrap()
        .queue
        .iter()
        .map(|w| w.client)
        .collect();
    assert_eq!(order, [0, 2, 3]);
    assert_eq!(
        harness.release(1, "a").1,
        [(1, LockEffectKind::Released), (0, LockEffectKind::Granted)]
    );
    assert_eq!(
        harness.release(0, "a").1,
        [(0, LockEffectKind::Released), (2, LockEffectKind::Granted)]
    );
    assert_eq!(
        harness.release(2, "a").1,
        [(2, LockEffectKind::Released), (3, LockEffectKind::Granted)]
    );
    assert_eq!(harness.release(2, "a").0, Outcome::NotHeld);
}

#[test]
fn a_new_session_ends_the_previous_one() {
    let mut harness = LockHarness::new(DeadlockPolicy::Detect);
    harness.acquire(0, "a", Mode::Exclusive);
    harness.acquire(1, "a", Mode::Exclusive);
    let command = Command::Register {
        client: 0,
        session: 2,
    };
    let result = harness
        .locks
        .apply(&lock_settings(DeadlockPolicy::Detect), 10, &command);
    let effects: Vec<_> = result.effects.iter().map(|e| (e.client, e.kind)).collect();
    assert_eq!(
        effects,
        [(0, LockEffectKind::Expired), (1, LockEffectKind::Granted)]
    );
    // A late command from the previous session is ignored.
    let call = CommandId {
        client: 0,
        session: 1,
        serial: 9,
    };
    let late = Command::Acquire {
        call,
        resource: Rc::from("z"),
        mode: Mode::Shared,
    };
    let result = harness
        .locks
        .apply(&lock_settings(DeadlockPolicy::Detect), 11, &late);
    assert!(result.effects.is_empty() && result.reply.is_none());
}
