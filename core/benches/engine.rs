//! Engine speed compared with a bare event queue: `cargo bench -p lightcone-core --bench engine [--
//! PART]`.
//!
//! `PART` is `memory`, `queue`, `seek` or `acts`. Without `--bench`, as in `cargo test --benches`,
//! this is only a smoke test.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

mod xorshift;

use lightcone_core::base::json::JsonObject;
use lightcone_core::engine::Run;
use lightcone_core::labs;
use lightcone_core::protocol::{
    Context, Input, InvalidValue, Out, Presentation, ProcessInfo, Protocol,
};
use lightcone_core::scenario::Scenario;
use lightcone_core::spec::{LabSpec, Values};
use lightcone_core::trace::{Message, NodeId, Record, RecordKind, Trace};
use lightcone_protocol::LabFor;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hint::black_box;
use std::time::Instant;
use xorshift::Xorshift;

const PROCESSES: NodeId = 5;
/// Messages in transit at any time.
const MESSAGES_IN_FLIGHT: u64 = 100;
/// Rounds per measurement. The fastest counts, since noise only adds time.
const ROUNDS: usize = 12;

/// Each message that arrives is sent on to the next process.
#[derive(Clone, Copy, Debug)]
struct Relay;

static SPEC: LabSpec = LabSpec {
    id: "relay",
    title: "Relay",
    ..LabSpec::EMPTY
};

static LAB: LabFor<Relay> = LabFor::NEW;

impl Protocol for Relay {
    type Setup = ();
    type State = ();
    type Durable = ();
    type Write = ();
    type Message = u32;
    type Timer = ();
    type Request = ();
    type Note = ();

    fn spec() -> &'static LabSpec {
        &SPEC
    }

    fn setup(_: Values<'_>, _: &[&'static str]) -> Result<(), InvalidValue> {
        Ok(())
    }

    fn processes((): &()) -> Vec<ProcessInfo> {
        (1..=PROCESSES)
            .map(|i| ProcessInfo {
                name: format!("P{i}"),
                role: "process",
            })
            .collect()
    }

    fn request(_: &Context<Self>, _: NodeId, _: &str, _: Values<'_>) -> Result<(), InvalidValue> {
        Ok(())
    }

    fn format(_: &Context<Self>, _: NodeId) {}

    fn write((): &mut (), (): ()) {}

    fn boot(_: &Context<Self>, me: NodeId, (): &(), out: &mut Out<Self>) {
        for i in 0..MESSAGES_IN_FLIGHT as u32 / u32::from(PROCESSES) {
            out.send((me + 1 + (i % 4) as NodeId) % PROCESSES, i);
        }
    }

    fn step(
        _: &Context<Self>,
        me: NodeId,
        (): &mut (),
        (): &(),
        input: Input<'_, Self>,
        out: &mut Out<Self>,
    ) {
        if let Input::Message { message, .. } = input {
            out.send(
                (me + 1 + (message % 4) as NodeId) % PROCESSES,
                message.wrapping_add(1),
            );
        }
    }

    fn timer_name((): ()) -> &'static str {
        unreachable!("it arms none")
    }
}

impl Presentation for Relay {
    fn describe_message(_: &Context<Self>, message: &u32, _: &mut JsonObject) -> String {
        message.to_string()
    }
}

/// Pops and pushes 24-byte events, with 100 pending. `on_event` gets each event's time, its next
/// time and its number.
fn run_bare_queue(events: u64, mut on_event: impl FnMut(u64, u64, u64)) {
    let mut heap: BinaryHeap<Reverse<(u64, u64, u64)>> = (0..MESSAGES_IN_FLIGHT)
        .map(|i| Reverse((i, i, i)))
        .collect();
    let mut rng = Xorshift(1);
    for order in 0..events {
        let Reverse((at_us, _, payload)) = heap.pop().expect("every pop is followed by a push");
        let bits = rng.next_u64();
        let next_us = at_us + 5_000 + bits % 15_000;
        on_event(at_us, next_us, payload);
        heap.push(Reverse((next_us, order, payload)));
    }
    black_box(heap.len());
}

/// The trace of [`Relay`] in plain vectors, reused between rounds.
#[derive(Default)]
struct PlainTrace {
    records: Vec<Record>,
    messages: Vec<Message>,
    stamps: Vec<[u32; PROCESSES as usize]>,
}

impl PlainTrace {
    fn push_record(&mut self, record: Record, clock: [u32; PROCESSES as usize]) {
        self.records.push(Record {
            stamp: self.stamps.len() as u32,
            lamport: clock[0],
            ..record
        });
        self.stamps.push(clock);
    }
}

/// The bare queue plus the records that the simulator would write: a lower bound for any simulator
/// with this trace.
fn run_queue_with_records(trace: &mut PlainTrace, events: u64) {
    let PlainTrace {
        records,
        messages,
        stamps,
    } = trace;
    records.clear();
    messages.clear();
    stamps.clear();
    let mut clocks = [[0; PROCESSES as usize]; PROCESSES as usize];
    run_bare_queue(events, |at_us, due_us, payload| {
        let node = (payload % u64::from(PROCESSES)) as NodeId;
        let message = trace.messages.len() as u32;
        let cause = trace.records.len() as u32;
        let blank = Record {
            at_us,
            cause,
            message,
            stamp: 0,
            tick: 0,
            lamport: 0,
            detail: 0,
            node,
            count: 1,
            kind: RecordKind::Receive,
            code: 0,
        };
        let clock = &mut clocks[usize::from(node)];
        clock[usize::from(node)] += 1;
        trace.push_record(blank, *clock);
        clock[usize::from(node)] += 1;
        trace.push_record(
            Record {
                kind: RecordKind::Send,
                ..blank
            },
            *clock,
        );
        trace.messages.push(Message {
            from: node,
            to: node,
            send: cause,
            n: message,
            sent_us: at_us,
            due_us,
        });
    });
    black_box(trace.records.len());
}

fn new_relay_run() -> Run {
    let scenario = Scenario::empty(&LAB);
    Run::new(scenario)
}

/// Relays messages in the simulator, recording the trace.
fn run_simulator(messages: u64) {
    let mut run = new_relay_run();
    // A receive and the send that follows are two records.
    run.seek_time(u64::MAX, (2 * messages) as u32);
    assert_eq!(run.frame().in_flight.len() as u64, MESSAGES_IN_FLIGHT);
    black_box(run.trace().len());
}

fn measure_seconds(mut work: impl FnMut(u64), events: u64) -> f64 {
    let start = Instant::now();
    work(events);
    start.elapsed().as_secs_f64()
}

/// Events per second for the bare queue, the queue with records and the simulator. The rounds are
/// interleaved so that noise affects all three alike.
fn measure_event_rates(events: u64) -> [f64; 3] {
    // Until a block this large has been freed, glibc returns memory to the system and faults it in
    // again in every round. The cost of fresh pages is reported separately.
    drop(black_box(vec![1u8; (32 << 20) - (1 << 16)]));
    let mut trace = PlainTrace::default();
    let mut best = [f64::INFINITY; 3];
    for _ in 0..ROUNDS {
        let times = [
            measure_seconds(|events| run_bare_queue(events, |_, _, _| {}), events),
            measure_seconds(|events| run_queue_with_records(&mut trace, events), events),
            measure_seconds(run_simulator, events),
        ];
        best = std::array::from_fn(|i| best[i].min(times[i]));
    }
    best.map(|time| events as f64 / time)
}

/// Resident memory of this process in bytes, if the system reports it.
fn resident_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/statm").ok()?;
    Some(status.split_whitespace().nth(1)?.parse::<u64>().ok()? * 4096)
}

fn report_memory(records: u32) {
    let before = resident_bytes();
    let mut run = new_relay_run();
    run.seek_time(u64::MAX, records);
    let n = usize::from(PROCESSES);
    println!(
        "a record with its stamp        {:>12} bytes",
        Trace::bytes_per_record(n)
    );
    if let (Some(before), Some(after)) = (before, resident_bytes()) {
        let bytes_per_record = after.saturating_sub(before) / u64::from(run.trace().len());
        println!(
            "memory of a run, each record   {bytes_per_record:>12} bytes (at most {})",
            180 + 4 * n
        );
    }
}

/// Median time of a seek to a random position, in milliseconds.
fn median_seek_ms(records: u32, seeks: u64) -> f64 {
    let text = r#"{"format":"lightcone/1","lab":"vector-clocks","setup":{"processes":5},"until_ms":100000,
        "network":{"delay_ms":{"uniform":[5,100]}},"acts":[{"at_ms":0,"act":{"workload":{"op":"send",
        "nodes":["P1","P2","P3","P4","P5"],"count":100000,"every_ms":0.5}}}]}"#;
    let scenario = labs::parse(text).expect("a scenario");
    let mut run = Run::new(scenario);
    run.seek_time(u64::MAX, records);
    let mut rng = Xorshift(88_172_645_463_325_252);
    let mut times: Vec<f64> = (0..seeks)
        .map(|_| {
            let bits = rng.next_u64();
            let start = Instant::now();
            run.seek((bits % u64::from(records)) as u32);
            start.elapsed().as_secs_f64() * 1e3
        })
        .collect();
    times.sort_by(f64::total_cmp);
    println!(
        "longest of {seeks} seeks           {:>12.3} ms",
        times[times.len() - 1]
    );
    times[times.len() / 2]
}

/// Milliseconds to parse a scenario with `actions` actions, best of several rounds.
fn parse_time_ms(actions: u64) -> f64 {
    let actions: Vec<String> = (0..actions)
        .map(|i| {
            let from = i % 5 + 1;
            let to = (i + 1) % 5 + 1;
            format!(
                "{{\"at_ms\":{i},\"act\":{{\"request\":{{\"node\":\"P{from}\",\"op\":\"send\",\"\
                 args\":{{\"to\":\"P{to}\",\"message\":{i}}}}}}}}}"
            )
        })
        .collect();
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"setup\":{{\"processes\":5}},\"\
         acts\":[{}],\"until_ms\":1000}}",
        actions.join(",")
    );
    let measure_once = || {
        let start = Instant::now();
        black_box(labs::parse(&text).expect("a scenario"));
        start.elapsed().as_secs_f64() * 1e3
    };
    (0..ROUNDS)
        .map(|_| measure_once())
        .fold(f64::INFINITY, f64::min)
}

fn main() {
    let scale = if std::env::args().any(|a| a == "--bench") {
        100
    } else {
        1
    };
    let only = std::env::args().skip(1).find(|a| !a.starts_with("--"));
    let wanted = |part: &str| only.as_ref().is_none_or(|only| only == part);
    if wanted("memory") {
        report_memory(10_000 * scale as u32);
    }
    if wanted("queue") {
        let fresh = 3_000 * scale;
        println!(
            "simulator, fresh memory        {:>12.0} messages a second",
            fresh as f64 / measure_seconds(run_simulator, fresh)
        );
        let [bare, recording, simulated] = measure_event_rates(3_000 * scale);
        println!("bare queue, pop and push       {bare:>12.0} events a second");
        println!("the same with records          {recording:>12.0} events a second");
        println!("simulator, receive and send    {simulated:>12.0} messages a second");
        println!(
            "beside the bare queue          {:>12.3} (at least 0.2)",
            simulated / bare
        );
        println!(
            "beside the one with records    {:>12.3} (at least 0.35)",
            simulated / recording
        );
    }
    if wanted("acts") {
        println!(
            "reading {:>7} acts           {:>12.0} ms",
            1_000 * scale,
            parse_time_ms(1_000 * scale)
        );
    }
    if wanted("seek") {
        let median = median_seek_ms(1_000 * scale as u32, 2 * scale);
        println!(
            "median seek in {:>7} records  {median:>12.3} ms (at most 4)",
            1_000 * scale
        );
    }
}
