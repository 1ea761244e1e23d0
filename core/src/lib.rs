//! The core of Lightcone: a deterministic simulator of distributed systems, the protocols that run
//! in it, the rules that are checked while they run, and the space-time diagrams drawn from what
//! happened.
//!
//! It uses no threads, clocks, web types or outside randomness, and floats only for drawing.
//!
//! This crate exports what the five examples below need, and the types for writing a lab. The crates
//! behind it may change in any release.
//!
//! # Running a scenario
//!
//! A scenario determines a run completely, so the same text always gives the same trace.
//!
//! ```
//! use lightcone_core::{engine, labs};
//!
//! let scenario = labs::parse(
//!     r#"{
//!         "format": "lightcone/1", "lab": "vector-clocks", "seed": 7, "until_ms": 500,
//!         "acts": [
//!             { "at_ms": 10, "act": { "request": { "node": "P1", "op": "send", "args": { "to": "P2" } } } }
//!         ]
//!     }"#,
//! )
//! .expect("the scenario is valid");
//! let run = engine::run(scenario.clone());
//! assert!(run.violations().is_empty());
//! assert_eq!(run.hash(), engine::run(scenario).hash());
//! ```
//!
//! # Reading a trace
//!
//! A [`Trace`](trace::Trace) has one record for each thing that happened, in order. The cause of a
//! receive is its send.
//!
//! ```
//! use lightcone_core::trace::{RecordKind, causality::happened_before};
//! use lightcone_core::{engine, script};
//!
//! let script = script::compile("P1 send P2 hello", None).expect("the script is valid");
//! let run = engine::run(script.scenario);
//!
//! let trace = run.trace();
//! for (id, record) in trace.iter() {
//!     println!("{} µs: {}", record.at_us, run.label(id));
//! }
//! let receive = trace.ids_of(RecordKind::Receive).next().expect("the message arrives");
//! let send = trace.record(receive).cause_id().expect("a receive has a cause");
//! assert!(happened_before(trace, send, receive));
//! ```
//!
//! # Writing a protocol
//!
//! A [`Protocol`](protocol::Protocol) is a state machine that turns inputs into effects. Here two
//! processes count down by sending a number back and forth. `examples/token-ring` is a complete
//! lab, with requests, timers, a disk and rules.
//!
//! ```
//! use lightcone_core::protocol::{Context, Input, InvalidValue, LabFor, Out, Presentation, ProcessInfo, Protocol};
//! use lightcone_core::spec::{LabSpec, Values};
//! use lightcone_core::{engine, scenario::Scenario, trace::NodeId};
//! use std::convert::Infallible;
//!
//! #[derive(Clone, Copy, Debug)]
//! struct Countdown;
//!
//! static SPEC: LabSpec = LabSpec { id: "countdown", title: "Countdown", ..LabSpec::EMPTY };
//! static LAB: LabFor<Countdown> = LabFor::NEW;
//!
//! impl Protocol for Countdown {
//!     type Message = u32;
//!     type Setup = ();
//!     type State = ();
//!     type Durable = ();
//!     type Write = ();
//!     type Request = ();
//!     type Note = ();
//!     type Timer = Infallible;
//!
//!     fn spec() -> &'static LabSpec {
//!         &SPEC
//!     }
//!
//!     fn processes(_: &()) -> Vec<ProcessInfo> {
//!         ["A", "B"].map(|name| ProcessInfo { name: name.into(), role: "process" }).into()
//!     }
//!
//!     fn boot(_: &Context<Self>, me: NodeId, _: &(), out: &mut Out<Self>) {
//!         if me == 0 {
//!             out.send(1, 3);
//!         }
//!     }
//!
//!     fn step(_: &Context<Self>, _: NodeId, _: &mut (), _: &(), input: Input<'_, Self>, out: &mut Out<Self>) {
//!         if let Input::Message { from, message: &count } = input
//!             && count > 0
//!         {
//!             out.send(from, count - 1);
//!         }
//!     }
//!
//!     // This protocol has no settings, requests or disk.
//!     fn setup(_: Values<'_>, _: &[&'static str]) -> Result<(), InvalidValue> { Ok(()) }
//!     fn request(_: &Context<Self>, _: NodeId, _: &str, _: Values<'_>) -> Result<(), InvalidValue> { Ok(()) }
//!     fn format(_: &Context<Self>, _: NodeId) {}
//!     fn write(_: &mut (), _: ()) {}
//! }
//!
//! // Labels, panels and checks are optional.
//! impl Presentation for Countdown {}
//!
//! let text = r#"{ "format": "lightcone/1", "lab": "countdown", "until_ms": 1000 }"#;
//! let run = engine::run(Scenario::parse(text, &[&LAB]).expect("the scenario is valid"));
//! assert_eq!(run.trace().message_count(), 4);
//! ```
//!
//! # Drawing a figure
//!
//! A run is laid out once, into a [`Scene`](diagram::scene::Scene). Every picture format is written
//! from that scene: SVG by [`diagram::svg`], and TikZ, Typst and PDF by [`export::picture`]. PDF
//! needs the `pdf` feature.
//!
//! ```
//! use lightcone_core::diagram::{Axis, DiagramIndex, FigurePreset, figure_view, lay_out, svg, theme::Theme};
//! use lightcone_core::{engine, labs};
//!
//! let lab = labs::find("vector-clocks").expect("the lab is built in");
//! let builtin = lab.spec().scenario("textbook").expect("the lab has this scenario");
//! let run = engine::run(labs::parse(&builtin.json()).expect("built-in scenarios are valid"));
//!
//! let index = DiagramIndex::of(&run);
//! let view = figure_view(&run, &index, Axis::Time, FigurePreset::Page, None);
//! let scene = lay_out(&run, &index, &view, &run.frame());
//! let picture = svg::write_plain(&scene, Theme::Print, "Vector clocks");
//! assert!(picture.contains("<svg"));
//! ```
//!
//! # Checking a history
//!
//! Process 1 reads the register's initial value after process 0 has finished a write.
//! Linearizability forbids this stale read, but sequential consistency allows it.
//!
//! ```
//! use lightcone_core::consistency::{Consistency, Model, SearchLimits, Verdict, check_history, parse_history};
//!
//! let text = "0 :invoke :write 1
//!             0 :ok :write 1
//!             1 :invoke :read nil
//!             1 :ok :read nil";
//! let history = parse_history(text, Model::Register).expect("the history is well formed");
//! let verdict = |consistency| {
//!     let result = check_history(&history, Model::Register, consistency, SearchLimits::default());
//!     result.expect("both levels apply to a register").verdict
//! };
//! assert_eq!(verdict(Consistency::Linearizable), Verdict::No);
//! assert_eq!(verdict(Consistency::Sequential), Verdict::Yes);
//! ```

// Each module lists its exports one by one, so that nothing becomes a promise by accident.
pub mod base;
pub mod consistency;
pub mod diagram;
pub mod engine;
pub mod export;
pub mod labs;
pub mod protocol;
pub mod scenario;
pub mod script;
pub mod spec;
pub mod trace;

/// Runs the manual's example as a doctest.
#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct ManualExample;
