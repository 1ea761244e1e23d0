//! The description of a lab: set-up fields, operations, rules, switches and scenarios.

use super::builtin_scenario::BuiltinScenario;
use super::diagram::ClockLabels;
use super::diagram::Phases;
use super::exercises::ExerciseSettings;
use super::http::HttpRoute;
use super::params::{Meaning, Param};
use super::workload_preset::WorkloadSettings;
use crate::migrations::FormerName;
use crate::{DiagramStyle, Program, ScreenHints};
use lightcone_base::json::{JsonObject, millis_text, quote};

/// An operation that a user or a workload can request from a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    pub name: &'static str,
    /// Roles that accept it. Empty means all.
    pub at: &'static [&'static str],
    pub args: &'static [Param],
    pub says: &'static str,
}

impl Operation {
    /// Whether processes with this role accept the operation.
    pub fn is_taken_by(&self, role: &str) -> bool {
        self.at.is_empty() || self.at.contains(&role)
    }
}

/// Determines when a rule is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum RuleKind {
    /// Nothing bad ever happens: checked after every event.
    Safety,
    /// Something good eventually happens: checked after settling.
    Liveness,
}

impl RuleKind {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A rule that is checked while the program runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    pub name: &'static str,
    pub sort: RuleKind,
    /// The rule in one sentence.
    pub says: &'static str,
    /// Literature reference.
    pub source: &'static str,
}

impl Rule {
    /// A rule that is checked after every event.
    pub const fn safety(
        name: &'static str,
        description: &'static str,
        source: &'static str,
    ) -> Rule {
        Rule {
            name,
            sort: RuleKind::Safety,
            says: description,
            source,
        }
    }

    /// A rule that is checked after settling.
    pub const fn liveness(
        name: &'static str,
        description: &'static str,
        source: &'static str,
    ) -> Rule {
        Rule {
            name,
            sort: RuleKind::Liveness,
            says: description,
            source,
        }
    }
}

/// A timer that the user can fire.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerSpec {
    pub name: &'static str,
    /// What its expiry means and how the process reacts, in a sentence or two.
    pub why: &'static str,
    /// Literature reference, or the technical term.
    pub source: &'static str,
    /// What people read. Scripts and traces use `name`.
    pub display_name: &'static str,
    /// Whether it ends a wait that took too long.
    pub is_timeout: bool,
}

impl TimerSpec {
    pub const fn new(
        name: &'static str,
        explanation: &'static str,
        source: &'static str,
    ) -> TimerSpec {
        TimerSpec {
            name,
            why: explanation,
            source,
            display_name: name,
            is_timeout: true,
        }
    }

    /// For a timer whose name does not explain itself.
    pub const fn shown_as(self, display_name: &'static str) -> TimerSpec {
        TimerSpec {
            display_name,
            ..self
        }
    }

    /// For a heartbeat, the time that a disk write takes and the like. They are drawn as local events.
    pub const fn not_timeout(self) -> TimerSpec {
        TimerSpec {
            is_timeout: false,
            ..self
        }
    }
}

/// A switch of `setup.broken`: it turns one rule of the implementation off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Switch {
    pub name: &'static str,
    /// The rule that is violated as a result.
    pub rule: &'static str,
    pub sort: RuleKind,
    /// What the broken implementation does, in one sentence.
    pub says: &'static str,
    /// Id of a built-in scenario that shows the violation. A program may leave this and `rule`
    /// empty.
    pub scenario: &'static str,
}

impl Switch {
    /// A switch that breaks a safety rule.
    pub const fn safety(
        name: &'static str,
        rule: &'static str,
        description: &'static str,
        scenario: &'static str,
    ) -> Switch {
        Switch {
            name,
            rule,
            sort: RuleKind::Safety,
            says: description,
            scenario,
        }
    }

    /// A switch that breaks a liveness rule.
    pub const fn liveness(
        name: &'static str,
        rule: &'static str,
        description: &'static str,
        scenario: &'static str,
    ) -> Switch {
        Switch {
            name,
            rule,
            sort: RuleKind::Liveness,
            says: description,
            scenario,
        }
    }
}

/// How the samples in one time bucket of a chart are aggregated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aggregation {
    /// Median and 95th percentile.
    Spread,
    Sum,
    /// Like `Sum`, but counts only the first sample for each id in `of`. For things that several
    /// processes report, or that are reported again after a restart.
    Once,
    /// The running sum of `value` divided by the running sum of `of`.
    Ratio,
    /// Like `Ratio`, as a percentage.
    Percent,
    /// The sum of all values so far.
    Total,
    /// Like `Total`, drawn as a bar beside the neighbouring series.
    Bar,
    /// A gauge that each sample moves from `of` to `value`. Several gauges in one series add up.
    Level,
    /// Percentage of the bucket covered by the time intervals from `of` to `value`.
    Cover,
}

/// A time series, drawn as one line. Adjacent series with the same title share a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Series {
    /// Title of the chart. Must not contain commas.
    pub title: &'static str,
    /// Name of the line, if the chart has several. Must not contain commas.
    pub line: &'static str,
    /// Unit of the values: `µs`, `%`, or empty for a count.
    pub unit: &'static str,
    pub fold: Aggregation,
}

/// A value of a series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// Index into [`LabSpec::series`].
    pub series: usize,
    pub value: u64,
    /// Its meaning depends on the [`Aggregation`]; 0 if unused.
    pub of: u64,
}

/// The description of a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LabSpec {
    pub id: &'static str,
    pub title: &'static str,
    pub says: &'static str,
    /// Set-up fields besides `broken`.
    pub setup: &'static [Param],
    pub operations: &'static [Operation],
    pub rules: &'static [Rule],
    /// Switches of `setup.broken`.
    pub switches: &'static [Switch],
    /// The first one is the default.
    pub scenarios: &'static [BuiltinScenario],
    /// Timers that the user can fire.
    pub timers: &'static [TimerSpec],
    /// The clocks shown beside events by default.
    pub clocks: ClockLabels,
    /// Short name of the protocol's own clock, if it differs from the observer's vector clock.
    pub own_clock: Option<&'static str>,
    /// Requests in the HTTP form of the services that the lab models.
    pub http: &'static [HttpRoute],
    /// Whether received but undelivered messages survive a crash. Used to compute hold-back time.
    pub buffers_on_disk: bool,
    /// A JSON object with the steps, by id, of scenarios that were made with
    /// [`BuiltinScenario::new`].
    pub steps: &'static str,
    /// Message kinds. Their order assigns shapes and colours, which are thus the same in every run.
    pub sorts: &'static [&'static str],
    /// What divides a run into phases, if anything does.
    pub phases: Option<Phases>,
    /// Short name of the lab's summary table; empty if it has none.
    pub sheet: &'static str,
    pub series: &'static [Series],
    /// The set-up field that selects what is displayed. It does not affect the run.
    pub shows: Option<&'static str>,
    pub loads: WorkloadSettings,
    pub exercises: ExerciseSettings,
    pub diagram: DiagramStyle,
    pub screen: ScreenHints,
    /// Names of the faults that the protocol tolerates, which a search uses by default. `None`
    /// means all.
    pub faults: Option<&'static [&'static str]>,
    /// The former names that stored files quote. Rows of other labs are ignored.
    pub former: &'static [FormerName],
    /// The program that this describes, if the lab is not written in Rust.
    pub program: Option<Program>,
}

/// What a list of labs shows. The page has it before it has downloaded the lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LabSummary {
    pub id: &'static str,
    pub title: &'static str,
    pub tagline: &'static str,
    /// The id of the first scenario of the first topic.
    pub first_listed: Option<&'static str>,
}

impl LabSpec {
    /// See [`Program::is_crash_stop`].
    pub fn is_crash_stop(&self) -> bool {
        self.program.is_some_and(|program| program.is_crash_stop)
    }

    /// Defaults, for use as `..LabSpec::EMPTY`.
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
        steps: "{}",
        diagram: DiagramStyle::PLAIN,
        screen: ScreenHints::NONE,
        sorts: &[],
        phases: None,
        sheet: "",
        series: &[],
        shows: None,
        loads: WorkloadSettings::NONE,
        exercises: ExerciseSettings::DEFAULT,
        faults: None,
        former: &[],
        program: None,
    };

    pub fn operation(&self, name: &str) -> Option<&'static Operation> {
        self.operations.iter().find(|o| o.name == name)
    }

    pub fn timer(&self, name: &str) -> Option<&'static TimerSpec> {
        self.timers.iter().find(|timer| timer.name == name)
    }

    /// The settings with this meaning, in their order.
    pub fn settings_with(&self, meaning: Meaning) -> impl Iterator<Item = &'static Param> + use<> {
        self.setup
            .iter()
            .filter(move |param| param.meaning == Some(meaning))
    }

    /// The setting that counts the lab's main processes.
    pub fn main_size(&self) -> Option<&'static Param> {
        self.settings_with(Meaning::Size).next()
    }

    pub fn scenario(&self, id: &str) -> Option<&'static BuiltinScenario> {
        self.scenarios.iter().find(|b| b.id == id)
    }

    pub const fn summary(&self) -> LabSummary {
        let first_listed = match self.screen.topics.first() {
            Some(topic) => topic.scenarios.first().copied(),
            None => None,
        };
        LabSummary {
            id: self.id,
            title: self.title,
            tagline: if self.screen.tagline.is_empty() {
                self.says
            } else {
                self.screen.tagline
            },
            first_listed,
        }
    }

    /// The scenario that a newcomer sees first: an introduction that leads the first topic, or the
    /// one called `intro`, or else the default.
    pub fn introduction(&self) -> Option<&'static BuiltinScenario> {
        let leading = self.summary().first_listed.and_then(|id| self.scenario(id));
        leading
            .filter(|scenario| scenario.is_introduction())
            .or(self.scenario("intro"))
            .or(self.scenarios.first())
    }

    /// The scenarios with the introductions first. Those come last in `scenarios`, whose first
    /// entry is the default.
    pub fn scenarios_for_menu(&self) -> impl Iterator<Item = &'static BuiltinScenario> + use<> {
        let all = self.scenarios.iter();
        all.clone()
            .filter(|scenario| scenario.is_introduction())
            .chain(all.filter(|scenario| !scenario.is_introduction()))
    }

    /// Whether the page's menu has a scenario. The others open only by their ids.
    pub fn is_listed(&self, id: &str) -> bool {
        let topics = self.screen.topics;
        topics.is_empty() || topics.iter().any(|topic| topic.scenarios.contains(&id))
    }

    /// The listed scenario that shows what a switch breaks, or else the one that the switch names.
    pub fn example_of(&self, switch: &Switch) -> Option<&'static BuiltinScenario> {
        let shows_switch = |builtin: &&BuiltinScenario| {
            builtin.switches == [switch.name] && self.is_listed(builtin.id)
        };
        let listed = self.scenarios.iter().find(shows_switch);
        listed.or(self.scenario(switch.scenario))
    }

    /// Whether a scenario was made to show what a switch breaks.
    pub fn is_example_of(&self, id: &str, switch: &Switch) -> bool {
        switch.scenario == id || self.example_of(switch).is_some_and(|found| found.id == id)
    }

    pub fn rule(&self, name: &str) -> Option<&'static Rule> {
        self.rules.iter().find(|r| r.name == name)
    }

    /// The listing of `lightcone labs --json`.
    pub fn json(&self) -> String {
        let mut o = JsonObject::new();
        o.text("id", self.id)
            .text("title", self.title)
            .text("says", self.says);
        o.list("setup", self.setup.iter().map(Param::json));

        let operations = self.operations.iter().map(|operation| {
            JsonObject::new()
                .text("op", operation.name)
                .text("says", operation.says)
                .list("at", operation.at.iter().map(|role| quote(role)))
                .list("args", operation.args.iter().map(Param::json))
                .end()
        });
        o.list("operations", operations);

        let rules = self.rules.iter().map(|rule| {
            JsonObject::new()
                .text("rule", rule.name)
                .text("kind", rule.sort.name())
                .text("says", rule.says)
                .text("source", rule.source)
                .end()
        });
        o.list("rules", rules);

        let switches = self.switches.iter().map(|switch| {
            let scenario = self
                .scenario(switch.scenario)
                .map_or("null".into(), BuiltinScenario::compact_json);
            JsonObject::new()
                .text("switch", switch.name)
                .text("rule", switch.rule)
                .text("kind", switch.sort.name())
                .text("says", switch.says)
                .raw("scenario", &scenario)
                .end()
        });
        o.list("switches", switches);

        o.list("http", self.http.iter().map(HttpRoute::json));
        o.list("timers", self.timers.iter().map(|timer| quote(timer.name)));

        let scenarios = self.scenarios.iter().map(|builtin| {
            JsonObject::new()
                .text("id", builtin.id)
                .text("watch", builtin.watch)
                .raw("stop_ms", &millis_text(builtin.stop_us))
                .raw("scenario", &builtin.compact_json())
                .end()
        });
        o.list("scenarios", scenarios);
        o.end()
    }
}
