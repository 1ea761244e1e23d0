//! Exhaustive model checking with two caches, one line, two values and every order of message
//! delivery.
//!
//! The processes are stepped directly, without the simulator or a clock, and every enabled step is
//! explored. Within a fault budget, messages may also be lost or duplicated, timers may fire early,
//! and caches may crash and restart.

use crate::protocol::note::ChangeCause;
use crate::protocol::stats::CacheStats;
use crate::protocol::{
    Access, Bus, CacheState, Ctx, Disk, DiskChange, Effects, Line, LineContent, Mesi, Message,
    Note, Request, State, Timer, Write, bus, cache, lost_state,
};
use lightcone_base::json::Payload;
use lightcone_coherence::{LineState, Transaction};
use lightcone_protocol::{CrashNotice, EffectKind, Input, Out, Protocol, context};
use lightcone_test_support::{exceeds_full_suite, sampled_cases, valid_scenario};
use lightcone_trace::NodeId;
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

const BUS: NodeId = 2;

/// A global state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct GlobalState {
    caches: [CacheState; 2],
    bus: Bus,
    memory: std::collections::BTreeMap<Rc<str>, LineContent>,
    /// Messages in transit. Their order is irrelevant.
    in_flight: Vec<(NodeId, NodeId, Message)>,
    /// Which retry timers are armed, and whether the bus's `Turn` timer is.
    retry_armed: [bool; 3],
    phase_timer_armed: bool,
    /// Remaining accesses of each processor.
    accesses_left: [u8; 2],
    faults_left: u8,
    /// What was written last to x.
    latest_write: LineContent,
    /// The cache flushing x in the open transaction, and whether it has since crashed.
    flushing_cache: Option<(NodeId, bool)>,
    /// The cache that crashed during its write-back of x.
    crashed_in_write_back: Option<NodeId>,
    /// MOESI: a holder of x has crashed, so memory may be stale although x has no owner.
    is_orphaned: bool,
}

#[derive(Clone, Copy)]
struct SearchBounds {
    setup: &'static str,
    /// Number of accesses per processor.
    accesses: [u8; 2],
    faults: u8,
    /// Whether processors also read another line, which evicts x.
    evicts: bool,
}

struct SearchResult {
    states: usize,
    final_states: usize,
    violations: BTreeSet<&'static str>,
}

struct ModelChecker {
    ctx: Ctx,
    bounds: SearchBounds,
    x: Line,
    violations: BTreeSet<&'static str>,
}

fn build_context(setup: &str) -> Ctx {
    let memory = if setup.contains("memory_ms") {
        ""
    } else {
        ",\"memory_ms\":0"
    };
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"setup\":{{\"caches\":2,\"lines\":1,\"bus_ms\":0,\"transfer_ms\":0{setup}{memory}}}}}"
    );
    context::<Mesi>(&valid_scenario(super::parse, &text).setup).expect("settings that fit")
}

/// Collects a step's writes, notes and other effects. Steps are atomic in this model.
fn split_effects(out: &mut Effects) -> (Vec<Write>, Vec<Note>, Vec<EffectKind<Message, Timer>>) {
    let mut writes = Vec::new();
    let mut notes = Vec::new();
    let mut effect_kinds = Vec::new();
    writes.extend(out.input_write.take());
    notes.extend(out.input_note.take());
    for effect in out.effects.drain(..) {
        writes.extend(effect.write);
        notes.extend(effect.note);
        effect_kinds.push(effect.what);
    }
    (writes, notes, effect_kinds)
}

impl ModelChecker {
    fn new(bounds: SearchBounds) -> ModelChecker {
        let x = Line {
            name: "x".into(),
            set: 0,
        };
        ModelChecker {
            ctx: build_context(bounds.setup),
            bounds,
            x,
            violations: BTreeSet::new(),
        }
    }

    fn initial_state(&self) -> GlobalState {
        let boot = |me| cache::boot(&self.ctx, me, &Disk::default(), &mut Out::default());
        let start = self
            .ctx
            .setup
            .contents
            .iter()
            .flatten()
            .find(|start| start.state.is_dirty() && start.line == self.x);
        GlobalState {
            caches: [boot(0), boot(1)],
            bus: Bus::new(&self.ctx.setup),
            memory: self.ctx.setup.memory.iter().cloned().collect(),
            in_flight: Vec::new(),
            retry_armed: [false; 3],
            phase_timer_armed: false,
            accesses_left: self.bounds.accesses,
            faults_left: self.bounds.faults,
            latest_write: start.map(|start| start.content.clone()).unwrap_or_default(),
            flushing_cache: None,
            crashed_in_write_back: None,
            is_orphaned: false,
        }
    }

    /// The state after `node` handles an input.
    fn step(&mut self, world: &GlobalState, node: NodeId, input: Input<'_, Mesi>) -> GlobalState {
        let mut next = world.clone();
        let mut out = Out::default();
        if node == BUS {
            bus::step(&self.ctx, &bus_disk(world), input, &mut out);
        } else {
            let cache_state = &mut next.caches[usize::from(node)];
            cache::step(
                &self.ctx,
                node,
                cache_state,
                &Disk::default(),
                input,
                &mut out,
            );
        }
        self.apply_effects(&mut next, node, &mut out);
        next
    }

    fn apply_effects(&mut self, world: &mut GlobalState, node: NodeId, out: &mut Effects) {
        let (writes, notes, effect_kinds) = split_effects(out);
        let mut disk = bus_disk(world);
        for write in writes {
            if matches!(write.0, DiskChange::Bus(_) | DiskChange::Commit { .. }) {
                Mesi::write(&mut disk, write);
            }
        }
        world.bus = disk.bus;
        world.memory = disk
            .memory
            .iter()
            .map(|(line, content)| (Rc::clone(line), content.clone()))
            .collect();
        for note in notes {
            self.apply_note(world, node, &note);
        }
        for kind in effect_kinds {
            match kind {
                EffectKind::Send { to, message } => world.in_flight.push((node, to, message)),
                EffectKind::Arm {
                    timer: Timer::Retry,
                    ..
                } => world.retry_armed[usize::from(node)] = true,
                EffectKind::Disarm(Timer::Retry) => world.retry_armed[usize::from(node)] = false,
                EffectKind::Arm {
                    timer: Timer::Turn, ..
                } => world.phase_timer_armed = true,
                EffectKind::Disarm(Timer::Turn) => world.phase_timer_armed = false,
                EffectKind::Record(_) | EffectKind::Reply(_) => {}
            }
        }
        world.in_flight.sort();
    }

    /// Tracks the latest write and checks that reads return it.
    fn apply_note(&mut self, world: &mut GlobalState, node: NodeId, note: &Note) {
        match note {
            Note::Changed(change) if change.line == self.x => {
                world.crashed_in_write_back = change.in_doubt.then_some(node);
                if let Some((key, value)) = &change.written_word {
                    world.latest_write = world.latest_write.with_value(key, value);
                }
                if change.flushed || change.supplied_dirty {
                    world.flushing_cache = Some((node, false));
                }
                if change.cause == ChangeCause::Crash && change.from == LineState::M {
                    world.latest_write = world.memory.get("x").cloned().unwrap_or_default();
                } else if change.cause == ChangeCause::Crash {
                    world.is_orphaned = self.ctx.setup.protocol().has_owner();
                }
            }
            Note::Committed(commit) if commit.line == self.x => {
                if let Some(word) = &commit.written_word {
                    world.latest_write = world.latest_write.overwritten_by(word);
                }
                let flush_in_doubt = commit.flushed_by.is_some() || commit.supplier.is_none();
                let lost =
                    world.flushing_cache.take().is_some_and(|(_, down)| down) && flush_in_doubt;
                let is_crashed_write_back = commit.transaction == Transaction::WriteBack
                    && world.crashed_in_write_back == Some(commit.requester);
                let rescue = commit.transaction == Transaction::Rescue;
                let has_copy = world
                    .caches
                    .iter()
                    .any(|cache_state| cache_state.lines.find(0, &self.x.name).is_some());
                let no_copy_left = !has_copy && (commit.supplier.is_none() || rescue);
                if lost
                    || is_crashed_write_back
                    || (std::mem::take(&mut world.is_orphaned) || rescue) && no_copy_left
                {
                    world.latest_write = commit.memory.clone();
                }
            }
            Note::Served(served) if served.line == self.x => match &served.value {
                Some(value) if served.is_write && !served.write_recorded => {
                    world.latest_write = world.latest_write.with_value(&served.key, value)
                }
                // A sharer sees a BusUpd before it commits. `check` compares the copies afterwards.
                _ if world
                    .bus
                    .open
                    .as_ref()
                    .is_some_and(|open| open.request.transaction == Transaction::BusUpd) => {}
                value
                    if !served.is_write
                        && value.as_ref() != world.latest_write.get(&served.key) =>
                {
                    self.violations.insert("read-last-write");
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn check_invariants(&mut self, world: &GlobalState) {
        let copy_in = |cache_state: &CacheState| {
            cache_state.lines.find(0, &self.x.name).map(|slot| {
                (
                    cache_state.lines.at(slot).state,
                    cache_state.lines.at(slot).value.clone(),
                )
            })
        };
        let copies: Vec<(LineState, LineContent)> =
            world.caches.iter().filter_map(copy_in).collect();
        if copies.len() > 1 && copies.iter().any(|(state, _)| state.is_exclusive()) {
            self.violations.insert("single-writer");
        }
        let open = world
            .bus
            .open
            .as_ref()
            .is_some_and(|open| open.request.line == self.x);
        let memory = world.memory.get("x").cloned().unwrap_or_default();
        let is_held_twice = |state| copies.iter().filter(|(other, _)| *other == state).count() > 1;
        if is_held_twice(LineState::O) || is_held_twice(LineState::F) {
            self.violations.insert("single-writer");
        }
        let owner = copies.iter().find(|(state, _)| *state == LineState::O);
        let differs = |(state, content): &(LineState, LineContent)| match owner {
            _ if state.is_dirty() => false,
            Some((_, owner)) => content != owner,
            None => *content != memory && !world.is_orphaned,
        };
        if !open && copies.iter().any(differs) {
            self.violations.insert("clean-equals-memory");
        }
    }

    /// All successor states.
    fn successors(&mut self, world: &GlobalState) -> Vec<GlobalState> {
        let mut successors = Vec::new();
        for (i, (from, to, message)) in world.in_flight.iter().enumerate() {
            let mut rest = world.clone();
            rest.in_flight.remove(i);
            successors.push(self.step(
                &rest,
                *to,
                Input::Message {
                    from: *from,
                    message,
                },
            ));
            if world.faults_left > 0 {
                rest.faults_left -= 1;
                // The message is either lost or duplicated.
                successors.push(rest.clone());
                rest.in_flight = world.in_flight.clone();
                successors.push(self.step(
                    &rest,
                    *to,
                    Input::Message {
                        from: *from,
                        message,
                    },
                ));
            }
        }
        for node in 0..2 {
            successors.extend(self.access_successors(world, node));
        }
        // Retry timers fire when no message is in transit, or earlier at the cost of a fault.
        let quiet = world.in_flight.is_empty();
        for node in (0..=BUS).filter(|node| {
            world.retry_armed[usize::from(*node)] && (quiet || world.faults_left > 0)
        }) {
            let mut before = world.clone();
            before.retry_armed[usize::from(node)] = false;
            before.faults_left -= u8::from(!quiet);
            successors.push(self.step(&before, node, Input::Timeout(Timer::Retry)));
        }
        if world.phase_timer_armed {
            let before = GlobalState {
                phase_timer_armed: false,
                ..world.clone()
            };
            successors.push(self.step(&before, BUS, Input::Timeout(Timer::Turn)));
        }
        if world.faults_left > 0 {
            successors.extend((0..2).map(|node| self.crash_and_restart(world, node)));
        }
        successors
    }

    fn access_successors(&mut self, world: &GlobalState, node: NodeId) -> Vec<GlobalState> {
        let i = usize::from(node);
        if world.accesses_left[i] == 0 || !world.caches[i].is_idle() {
            return Vec::new();
        }
        let mut before = world.clone();
        before.accesses_left[i] -= 1;
        let access = |key: &str, value: Option<&str>| {
            let key: Rc<str> = key.into();
            let line = Line {
                name: Rc::clone(&key),
                set: 0,
            };
            Request::Access(Rc::new(Access {
                line,
                key,
                value: value.map(Payload::from_text),
            }))
        };
        let mut all = vec![
            access("x", None),
            access("x", Some("a")),
            access("x", Some("b")),
        ];
        if self.bounds.evicts {
            all.push(access("y", None));
        }
        all.iter()
            .map(|request| self.step(&before, node, Input::Request { id: 0, request }))
            .collect()
    }

    /// Crashes a cache, notifies the bus and restarts the cache.
    fn crash_and_restart(&mut self, world: &GlobalState, node: NodeId) -> GlobalState {
        let mut next = world.clone();
        let i = usize::from(node);
        next.faults_left -= 1;
        let incarnation = next.caches[i].incarnation;
        let crashed = State(Some(Box::new(next.caches[i].clone())));
        for note in lost_state(&crashed, &[]) {
            self.apply_note(&mut next, node, &note);
        }
        if let Some((_, down)) = next
            .flushing_cache
            .as_mut()
            .filter(|(flusher, _)| *flusher == node)
        {
            *down = true;
        }
        let mut out = Out::default();
        next.caches[i] = cache::boot(
            &self.ctx,
            node,
            &Disk {
                incarnation,
                ..Disk::default()
            },
            &mut out,
        );
        next.retry_armed[i] = false;
        let mut out = Out::default();
        bus::on_crash(
            &self.ctx,
            &bus_disk(&next),
            CrashNotice {
                node,
                boot_count: incarnation,
            },
            &mut out,
        );
        self.apply_effects(&mut next, BUS, &mut out);
        next
    }
}

fn bus_disk(world: &GlobalState) -> Disk {
    let stats = CacheStats::default();
    let traffic = Default::default();
    Disk {
        cache_stats: stats,
        bus: world.bus.clone(),
        bus_stats: traffic,
        memory: world.memory.clone().into_iter().collect(),
        ..Disk::default()
    }
}

/// Visits all reachable states.
fn explore(bounds: SearchBounds) -> SearchResult {
    let mut checker = ModelChecker::new(bounds);
    let start = Rc::new(checker.initial_state());
    let mut visited = BTreeSet::from([Rc::clone(&start)]);
    let mut frontier = VecDeque::from([start]);
    let mut final_states = 0;
    while let Some(world) = frontier.pop_front() {
        checker.check_invariants(&world);
        let next = checker.successors(&world);
        if world.in_flight.is_empty() && !world.phase_timer_armed && world.retry_armed == [false; 3]
        {
            // The system is quiescent.
            if !world.caches.iter().all(CacheState::is_idle) || !world.bus.is_idle() {
                checker.violations.insert("stuck");
            }
        }
        final_states += usize::from(next.is_empty());
        for world in next.into_iter().map(Rc::new) {
            if visited.insert(Rc::clone(&world)) {
                frontier.push_back(world);
            }
        }
    }
    SearchResult {
        states: visited.len(),
        final_states,
        violations: checker.violations,
    }
}

const MOESI: &str = ",\"protocol\":\"moesi\"";
const WRITE_ALLOCATE: &str = ",\"write\":\"through-allocate\"";
const OWNER_AND_SHARER: &str = ",\"protocol\":\"moesi\",\"memory\":{\"x\":\"o\"},\"contents\":{\"C1\":{\"x\":{\"state\":\"O\",\"value\":\"n\"}},\"C2\":{\"x\":\"S\"}}";
const DEFAULT_BOUNDS: SearchBounds = SearchBounds {
    setup: "",
    accesses: [3; 2],
    faults: 0,
    evicts: false,
};

/// Asserts that no state within the bounds violates a rule and that a final state exists.
fn assert_no_violations(cases: &[(&str, SearchBounds)]) {
    for (name, bounds) in cases {
        let result = explore(*bounds);
        println!(
            "{name}: {} states, {} ends, {:?}",
            result.states, result.final_states, result.violations
        );
        assert!(result.final_states > 0, "{name}");
        assert_eq!(result.violations, BTreeSet::new(), "{name}");
    }
}

#[test]
fn no_order_of_a_few_accesses_breaks_a_rule() {
    let setups = [
        "",
        MOESI,
        WRITE_ALLOCATE,
        OWNER_AND_SHARER,
        r#","protocol":"msi""#,
        r#","protocol":"mesif""#,
        r#","protocol":"mosi""#,
        r#","protocol":"msi-rdx""#,
        r#","protocol":"firefly""#,
        r#","supplier":"memory""#,
        r#","write":"through""#,
    ];
    for setup in sampled_cases(setups) {
        assert_no_violations(&[
            (
                setup,
                SearchBounds {
                    setup,
                    accesses: [2, 1],
                    faults: 0,
                    evicts: true,
                },
            ),
            (
                setup,
                SearchBounds {
                    setup,
                    accesses: [1; 2],
                    faults: 1,
                    evicts: false,
                },
            ),
        ]);
    }
}

#[test]
fn a_few_accesses_expose_a_missing_invalidation() {
    let result = explore(SearchBounds {
        setup: r#","broken":["no-invalidate"]"#,
        accesses: [2, 1],
        ..DEFAULT_BOUNDS
    });
    assert!(
        result.violations.contains("single-writer"),
        "{:?}",
        result.violations
    );
}

#[test]
#[ignore = "slow"]
fn no_order_of_deliveries_breaks_a_rule() {
    assert_no_violations(&[
        ("three accesses each", DEFAULT_BOUNDS),
        (
            "three accesses each, MSI",
            SearchBounds {
                setup: ",\"protocol\":\"msi\"",
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "three accesses each, MOESI",
            SearchBounds {
                setup: MOESI,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "three accesses each, MESIF",
            SearchBounds {
                setup: ",\"protocol\":\"mesif\"",
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "three accesses each, clean lines from memory",
            SearchBounds {
                setup: ",\"supplier\":\"memory\"",
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "three accesses each, write-through",
            SearchBounds {
                setup: ",\"write\":\"through\"",
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "two accesses each, write-through with allocation",
            SearchBounds {
                setup: WRITE_ALLOCATE,
                accesses: [2; 2],
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "with another line",
            SearchBounds {
                evicts: true,
                accesses: if exceeds_full_suite() { [3; 2] } else { [2; 2] },
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "with another line, MOESI",
            SearchBounds {
                setup: MOESI,
                evicts: true,
                accesses: [2; 2],
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "with another line, MESIF",
            SearchBounds {
                setup: ",\"protocol\":\"mesif\"",
                evicts: true,
                accesses: [2; 2],
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "with another line, write-through",
            SearchBounds {
                setup: WRITE_ALLOCATE,
                evicts: true,
                accesses: [2, 1],
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "an owner and a sharer at the start",
            SearchBounds {
                setup: OWNER_AND_SHARER,
                evicts: true,
                accesses: [2; 2],
                ..DEFAULT_BOUNDS
            },
        ),
    ]);
}

/// Accesses per processor for the largest searches.
fn large_search_accesses() -> [u8; 2] {
    if exceeds_full_suite() { [2; 2] } else { [2, 1] }
}

// Split into three tests so that they run in parallel.

#[test]
#[ignore = "slow"]
fn no_order_of_deliveries_with_a_fault_breaks_a_rule() {
    assert_no_violations(&[
        (
            "two accesses each, one fault",
            SearchBounds {
                accesses: [2; 2],
                faults: 1,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "two accesses each, one fault, MOESI",
            SearchBounds {
                setup: MOESI,
                accesses: [2; 2],
                faults: 1,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "one fault, MOESI with clean lines from memory",
            SearchBounds {
                setup: ",\"protocol\":\"moesi\",\"supplier\":\"memory\"",
                accesses: large_search_accesses(),
                faults: 1,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "one fault, MESIF",
            SearchBounds {
                setup: ",\"protocol\":\"mesif\"",
                accesses: large_search_accesses(),
                faults: 1,
                ..DEFAULT_BOUNDS
            },
        ),
    ]);
}

#[test]
#[ignore = "slow"]
fn no_order_of_deliveries_breaks_a_rule_with_two_faults_or_write_through() {
    assert_no_violations(&[
        (
            "one fault, write-through",
            SearchBounds {
                setup: ",\"write\":\"through\"",
                accesses: large_search_accesses(),
                faults: 1,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "one fault, write-through with allocation",
            SearchBounds {
                setup: WRITE_ALLOCATE,
                accesses: large_search_accesses(),
                faults: 1,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "one access each, two faults",
            SearchBounds {
                accesses: [1; 2],
                faults: 2,
                ..DEFAULT_BOUNDS
            },
        ),
        (
            "an owner and a sharer at the start, two faults",
            SearchBounds {
                setup: OWNER_AND_SHARER,
                accesses: [1; 2],
                faults: 2,
                ..DEFAULT_BOUNDS
            },
        ),
    ]);
}

#[test]
#[ignore = "slow"]
fn no_order_of_deliveries_breaks_a_rule_with_a_fault_and_evictions() {
    assert_no_violations(&[
        (
            "an owner and a sharer at the start, one fault",
            SearchBounds {
                setup: OWNER_AND_SHARER,
                accesses: large_search_accesses(),
                faults: 1,
                evicts: true,
            },
        ),
        (
            "with another line, one fault",
            SearchBounds {
                accesses: if exceeds_full_suite() { [2; 2] } else { [1; 2] },
                faults: 1,
                evicts: true,
                ..DEFAULT_BOUNDS
            },
        ),
        // With slow memory, a cache can crash during its write-back.
        (
            "with another line and a slow memory, one fault",
            SearchBounds {
                setup: ",\"memory_ms\":1",
                accesses: [2, 1],
                faults: 1,
                evicts: true,
            },
        ),
    ]);
}

#[test]
#[ignore = "slow"]
fn each_switch_breaks_its_rule_in_some_order() {
    for (switch, rule, faults) in [
        ("no-invalidate", "single-writer", 0),
        ("no-flush", "clean-equals-memory", 0),
        ("exclusive-without-snoop", "single-writer", 0),
        ("stale-upgrade", "read-last-write", 0),
        ("no-retry", "stuck", 1),
    ] {
        let setup: &'static str = Box::leak(format!(",\"broken\":[\"{switch}\"]").into_boxed_str());
        // Reading the overwritten value takes a third access.
        let accesses = if switch == "stale-upgrade" {
            [3; 2]
        } else {
            [2; 2]
        };
        let result = explore(SearchBounds {
            setup,
            accesses,
            faults,
            ..DEFAULT_BOUNDS
        });
        println!(
            "{switch}: {} states, {:?}",
            result.states, result.violations
        );
        assert!(result.violations.contains(rule), "{switch}");
    }
}

#[test]
#[ignore = "slow"]
fn no_order_of_deliveries_breaks_a_rule_in_the_other_variants() {
    for setup in [
        r#","protocol":"mosi""#,
        r#","protocol":"msi-rdx""#,
        r#","protocol":"firefly""#,
    ] {
        assert_no_violations(&[
            (
                setup,
                SearchBounds {
                    setup,
                    evicts: true,
                    accesses: [2; 2],
                    ..DEFAULT_BOUNDS
                },
            ),
            (
                setup,
                SearchBounds {
                    setup,
                    accesses: large_search_accesses(),
                    faults: 1,
                    ..DEFAULT_BOUNDS
                },
            ),
        ]);
    }
}
