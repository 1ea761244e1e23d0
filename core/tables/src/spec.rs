//! What a lab says about itself, as data: set-up fields, operations, rules, switches, scenarios.
//!
//! The scenario parser, the command line's listing, the page's forms and its console all read these same
//! tables, so that they cannot disagree and none of them knows a lab.

use super::builtin::Builtin;
use super::exercises::Exercises;
use super::http::{self, HttpForm};
use super::labels::ClockLabels;
use super::load::Loads;
use super::params::Param;
use super::phases::Phases;
use crate::DiagramStyle;
use lightcone_base::json::{Doc, JsonObject, list, millis_text, quote};

/// An operation that a person or a workload asks a process for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Its name.
    pub name: &'static str,
    /// Roles of the processes that take it; any, where the list is empty.
    pub at: &'static [&'static str],
    /// Its arguments.
    pub args: &'static [Param],
    /// One sentence for people.
    pub says: &'static str,
}

impl Operation {
    /// Whether processes of a role take it.
    pub fn is_taken_by(&self, role: &str) -> bool {
        self.at.is_empty() || self.at.contains(&role)
    }
}

/// Whether a broken rule is seen at once or only when nothing moves any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum RuleKind {
    /// Nothing bad ever happens: checked after every event.
    Safety,
    /// Something good happens in the end: checked after settling.
    Liveness,
}

impl RuleKind {
    /// `safety` or `liveness`.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A rule that is checked while the program runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// Its name.
    pub name: &'static str,
    /// Safety or liveness.
    pub sort: RuleKind,
    /// The rule in one sentence.
    pub says: &'static str,
    /// Where the literature says so.
    pub source: &'static str,
}

impl Rule {
    /// One that is checked after every event.
    pub const fn safety(name: &'static str, says: &'static str, source: &'static str) -> Rule {
        Rule { name, sort: RuleKind::Safety, says, source }
    }

    /// One that is checked after settling.
    pub const fn liveness(name: &'static str, says: &'static str, source: &'static str) -> Rule {
        Rule { name, sort: RuleKind::Liveness, says, source }
    }
}

/// A timer that a person may fire.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerSpec {
    /// Its name.
    pub name: &'static str,
    /// What it means that it runs out, and what is done then: in a sentence or two.
    pub why: &'static str,
    /// Where the literature says so, or the word for it.
    pub source: &'static str,
}

impl TimerSpec {
    /// For tables.
    pub const fn new(name: &'static str, why: &'static str, source: &'static str) -> TimerSpec {
        TimerSpec { name, why, source }
    }
}

/// A switch of `setup.broken`: it turns one rule of the implementation off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Switch {
    /// Its name.
    pub name: &'static str,
    /// The rule that this offends.
    pub rule: &'static str,
    /// Safety or liveness.
    pub sort: RuleKind,
    /// What the broken implementation does, in one sentence.
    pub says: &'static str,
    /// Id of a built-in scenario that shows the damage.
    pub scenario: &'static str,
}

impl Switch {
    /// One whose damage is seen at once.
    pub const fn safety(name: &'static str, rule: &'static str, says: &'static str, scenario: &'static str) -> Switch {
        Switch { name, rule, sort: RuleKind::Safety, says, scenario }
    }

    /// One whose damage is seen after settling.
    pub const fn liveness(
        name: &'static str,
        rule: &'static str,
        says: &'static str,
        scenario: &'static str,
    ) -> Switch {
        Switch { name, rule, sort: RuleKind::Liveness, says, scenario }
    }
}

/// What is made of the samples of a series in one stretch of a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fold {
    /// The median, and the value below which 95 of 100 lie.
    Spread,
    /// Their sum.
    Sum,
    /// The same of things that several processes tell of, or one again after a restart: `of` names each thing, and the first
    /// sample of it counts alone.
    Once,
    /// The sum of all values so far, divided by the sum of what they are of.
    Ratio,
    /// The same in percent: of all so far.
    Percent,
    /// The sum of all values so far.
    Total,
    /// The same, drawn as a bar beside those of its neighbours.
    Bar,
    /// A level that stays until a sample moves it, from `of` to `value`. Samples of several levels that are held together
    /// add up.
    Level,
    /// Which part of the stretch the times from `of` to `value` cover, in percent.
    Cover,
}

/// Numbers that a lab measures, over time: a line of a chart. Neighbours with the same title share one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Series {
    /// What the chart shows; without commas.
    pub title: &'static str,
    /// What the line shows, where there are several; without commas.
    pub line: &'static str,
    /// Unit of the values: `µs`, `%`, or empty for a count.
    pub unit: &'static str,
    /// What is made of them.
    pub fold: Fold,
}

/// A value of a series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// Which of the lab's series.
    pub series: usize,
    /// The value.
    pub value: u64,
    /// What it is of, as [`Fold`] says; else 0.
    pub of: u64,
}

/// A moment of a built-in scenario, for those who take it step by step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// The scenario's id.
    pub scenario: &'static str,
    /// When, in microseconds.
    pub at_us: u64,
    /// What it is called: `(a)`.
    pub name: &'static str,
    /// One sentence on what is to be seen.
    pub says: &'static str,
}

/// Everything that a lab says about itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LabSpec {
    /// Its id.
    pub id: &'static str,
    /// Its name for people.
    pub title: &'static str,
    /// One sentence on what it is.
    pub says: &'static str,
    /// Set-up fields besides `broken`.
    pub setup: &'static [Param],
    /// Operations.
    pub operations: &'static [Operation],
    /// Rules that are checked.
    pub rules: &'static [Rule],
    /// Switches of `setup.broken`.
    pub switches: &'static [Switch],
    /// Scenarios; the first one opens by itself.
    pub scenarios: &'static [Builtin],
    /// Timers that a person may fire.
    pub timers: &'static [TimerSpec],
    /// Which clocks stand beside the events at first: those that the lab is about.
    pub clocks: ClockLabels,
    /// A short name for the protocol's own clock, where it is another one than the observer's vector clock.
    pub own_clock: Option<&'static str>,
    /// Requests in the HTTP form of the services that the lab models.
    pub http: &'static [HttpForm],
    /// Whether what was received and is not delivered yet survives a crash: for hold-back time.
    pub buffers_on_disk: bool,
    /// Moments of scenarios that are told step by step, in their order.
    pub steps: &'static [Step],
    /// Sorts of messages, in the order of their shapes and colours: a mark means the same in every run of the lab.
    pub sorts: &'static [&'static str],
    /// Sorts of messages whose first arrival is a moment of a run.
    pub moments: &'static [&'static str],
    /// What divides a run into phases, if anything does.
    pub phases: Option<Phases>,
    /// What the lab's table over all that has happened is a table of, in a word or two; empty where it has none.
    pub sheet: &'static str,
    /// What it measures.
    pub series: &'static [Series],
    /// The set-up field that says what is looked at, and changes nothing that happens.
    pub shows: Option<&'static str>,
    /// What it says about loads.
    pub loads: Loads,
    /// What it says about exercises.
    pub exercises: Exercises,
    pub diagram: DiagramStyle,
}

impl LabSpec {
    /// A lab that says nothing yet, for what a lab has no word on: `..LabSpec::EMPTY`.
    pub const EMPTY: LabSpec = LabSpec {
        id: "",
        title: "",
        says: "",
        setup: &[],
        operations: &[],
        rules: &[],
        switches: &[],
        scenarios: &[],
        timers: &[],
        clocks: ClockLabels::None,
        own_clock: None,
        http: &[],
        buffers_on_disk: true,
        steps: &[],
        diagram: DiagramStyle::PLAIN,
        sorts: &[],
        moments: &[],
        phases: None,
        sheet: "",
        series: &[],
        shows: None,
        loads: Loads::NONE,
        exercises: Exercises::USUAL,
    };

    /// An operation by its name.
    pub fn operation(&self, name: &str) -> Option<&'static Operation> {
        self.operations.iter().find(|o| o.name == name)
    }

    /// A built-in scenario by its id.
    pub fn scenario(&self, id: &str) -> Option<&'static Builtin> {
        self.scenarios.iter().find(|b| b.id == id)
    }

    /// A rule by its name.
    pub fn rule(&self, name: &str) -> Option<&'static Rule> {
        self.rules.iter().find(|r| r.name == name)
    }

    /// The listing of `lightcone labs --json`.
    pub fn json(&self) -> String {
        let mut o = JsonObject::new();
        o.text("id", self.id).text("title", self.title).text("says", self.says);
        o.list("setup", self.setup.iter().map(Param::json));
        o.list(
            "operations",
            self.operations.iter().map(|op| {
                let mut o = JsonObject::new();
                o.text("op", op.name).text("says", op.says).list("at", op.at.iter().map(|r| quote(r)));
                o.list("args", op.args.iter().map(Param::json)).end()
            }),
        );
        o.list(
            "rules",
            self.rules.iter().map(|r| {
                let mut o = JsonObject::new();
                o.text("rule", r.name).text("kind", r.sort.name()).text("says", r.says).text("source", r.source).end()
            }),
        );
        o.list(
            "switches",
            self.switches.iter().map(|s| {
                let mut o = JsonObject::new();
                o.text("switch", s.name).text("rule", s.rule).text("kind", s.sort.name()).text("says", s.says);
                let scenario = self.scenario(s.scenario).expect("a switch names a scenario");
                o.raw("scenario", Doc::parse(&scenario.json()).and_then(|d| d.payload()).expect("a scenario").json())
                    .end()
            }),
        );
        o.raw("http", &http::listing(self.http));
        o.list("timers", self.timers.iter().map(|t| quote(t.name)));
        o.list(
            "scenarios",
            self.scenarios.iter().map(|b| {
                let mut o = JsonObject::new();
                o.text("id", b.id).text("watch", b.watch).raw("stop_ms", &millis_text(b.stop_us));
                o.raw("scenario", Doc::parse(&b.json()).and_then(|d| d.payload()).expect("a scenario").json()).end()
            }),
        );
        o.end()
    }
}

/// Several labs as one JSON list.
pub fn listing<'a>(specs: impl IntoIterator<Item = &'a LabSpec>) -> String {
    list(specs.into_iter().map(LabSpec::json))
}
