//! Strict parsing of scenarios and other user input.
//!
//! A [`Scenario`] is the format of hand-written files, saved files and shared links. JSON actions,
//! [`http`] requests and [`console`] lines are all parsed against a [`ParseContext`] into the same
//! [`Action`]s. Invalid input never panics: it gives a one-sentence error with a path or column.
//!
//! This crate depends on neither the engine nor the labs. Callers pass in the [`Labs`].
#![cfg_attr(
    not(test),
    deny(
        clippy::float_arithmetic,
        reason = "results must be the same on every platform"
    )
)]

mod actions;
mod annotations;
pub mod console;
pub mod http;
mod labs;
mod local_messages;
mod migrations;
mod remarks;
mod replacements;
mod setup;
mod sharing;
mod steps;
mod suggest;
mod visibility;
pub mod words;

pub use actions::{ParseContext, WORKLOAD_COUNT_MAX, WORKLOAD_RATE_MAX, read_action, read_id};
pub use annotations::{EventKey, add_leader_action_time, check_name, leader_action_times_us};
pub use labs::Labs;
pub use remarks::Remark;
pub use replacements::Replacements;
pub use setup::{ONE_PER_CLASS, PROGRAM_KEY, TESTS_KEY};
pub use sharing::{Audience, Shared};
pub use steps::Step;
pub use visibility::{Element, Visibility};

use lightcone_base::format::replace_ids;
use lightcone_base::json::{
    InputError, JsonObject, JsonValue, millis_text, probability_text, quote,
};
use lightcone_protocol::erased::DynProtocol;
use lightcone_protocol::{Lab, ProcessInfo};
use lightcone_spec::{
    BuiltinScenario, LabSpec, LinkChange, LinkSettings, Operation, Param, Setup, TIME_US_MAX,
};
use lightcone_trace::{Action, ActionTime, PlannedAction};
use std::cell::RefCell;
use std::rc::Rc;

/// The value of `format`.
pub const FORMAT: &str = "lightcone/1";
/// Default length of a run: 1 s of virtual time.
pub const UNTIL_US_DEFAULT: u64 = 1_000_000;
/// Longest title, in bytes.
pub const TITLE_BYTES_MAX: usize = 1_000;
/// Maximum number of actions in a scenario: enough for hours of interactive use.
pub const ACTIONS_MAX: usize = 100_000;
/// Message delays between two steps of a sequence: enough for a request that takes several round
/// trips.
const SEQUENCE_DELAYS: u64 = 12;

/// Everything needed to reproduce a run.
#[derive(Clone, PartialEq, Eq)]
pub struct Scenario {
    pub lab: &'static dyn Lab,
    pub title: String,
    pub seed: u64,
    pub setup: Setup,
    /// The initial link settings.
    pub network: LinkSettings,
    /// The actions, in file order.
    pub acts: Vec<PlannedAction>,
    pub until_us: u64,
    /// Empty in a built-in scenario. It also holds the subtitle, so prefer
    /// [`Scenario::effective_steps`].
    pub steps: Vec<Step>,
}

impl std::fmt::Debug for Scenario {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.to_json())
    }
}

type ParsedBuiltins = Rc<[(&'static BuiltinScenario, Scenario)]>;

/// A lab's built-in scenarios, parsed. The latest lab's are cached, since the page compares a run
/// with them after every change.
fn parsed_builtins(lab: &'static dyn Lab) -> ParsedBuiltins {
    thread_local! {
        static LATEST: RefCell<Option<(&'static LabSpec, ParsedBuiltins)>> =
            const { RefCell::new(None) };
    }
    let builtins = lab.spec().scenarios;
    // A program's scenario that failed to load is tried again.
    if let Some((spec, parsed)) = LATEST.with_borrow(Clone::clone)
        && std::ptr::eq(spec, lab.spec())
        && parsed.len() == builtins.len()
    {
        return parsed;
    }
    let parsed: ParsedBuiltins = builtins
        .iter()
        .filter_map(|builtin| Some((builtin, Scenario::parse(&builtin.json(), &[lab]).ok()?)))
        .collect();
    LATEST.set(Some((lab.spec(), Rc::clone(&parsed))));
    parsed
}

impl Scenario {
    /// A lab at its defaults, without actions.
    pub fn empty(lab: &'static dyn Lab) -> Scenario {
        Scenario {
            lab,
            title: String::new(),
            seed: 1,
            setup: Setup::default(),
            network: LinkSettings::default(),
            acts: Vec::new(),
            until_us: UNTIL_US_DEFAULT,
            steps: Vec::new(),
        }
    }

    /// The built-in scenarios with this one's title or actions, given its end time and steps so
    /// that comparisons ignore them.
    fn comparable_builtins(&self) -> Vec<(&'static BuiltinScenario, Scenario)> {
        let mut similar: Vec<_> = parsed_builtins(self.lab)
            .iter()
            .filter(|(_, found)| found.title == self.title || found.acts == self.acts)
            .cloned()
            .collect();
        for (_, found) in &mut similar {
            found.until_us = self.until_us;
            found.steps = self.steps.clone();
            // Also ignore the display setting, which does not affect the run.
            let spec = self.lab.spec();
            if let Some(field) = spec.shows {
                found.setup.fields.set_unless_default(
                    spec.setup,
                    field,
                    self.setup.fields.value(spec.setup, field),
                );
            }
        }
        similar
    }

    /// The built-in scenario that equals this one, apart from end time and display setting. Saved
    /// runs may carry a former title, so the title only decides between built-in scenarios with the
    /// same content.
    pub fn builtin(&self) -> Option<&'static BuiltinScenario> {
        let mut retitled = None;
        for (builtin, found) in self.comparable_builtins() {
            if found == *self {
                return Some(builtin);
            }
            if !self.title.is_empty() && self.equals_ignoring_title(&found) {
                retitled.get_or_insert(builtin);
            }
        }
        retitled
    }

    /// Whether this has the actions and the default end of a program's scenario that calls `settle`
    /// but not `until`.
    pub fn ends_when_settled(&self) -> bool {
        let is_open_ended = |builtin: &BuiltinScenario| -> Result<bool, InputError> {
            let json = builtin.json();
            let has_end = JsonValue::parse(&json)?
                .object()?
                .take("until_ms")
                .is_some();
            let original = Scenario::parse(&json, &[self.lab])?;
            Ok(!has_end && original.acts == self.acts && original.until_us == self.until_us)
        };
        let spec = self.lab.spec();
        spec.program.is_some()
            && self
                .acts
                .iter()
                .any(|planned| planned.act == Action::Settle)
            && spec
                .scenarios
                .iter()
                .any(|builtin| is_open_ended(builtin).unwrap_or(false))
    }

    /// Whether the two differ at most in their titles.
    pub fn equals_ignoring_title(&self, other: &Scenario) -> bool {
        *self
            == Scenario {
                title: self.title.clone(),
                ..other.clone()
            }
    }

    /// Whether this has the title of a built-in scenario, and differs from it in more than its seed
    /// and its end.
    pub fn is_changed(&self) -> bool {
        self.differs_from_namesakes(Some(self.seed))
    }

    /// Whether the title is left over from a built-in scenario that has since been changed. Another
    /// seed counts too, since it may give another outcome.
    pub fn has_outdated_title(&self) -> bool {
        self.has_builtin_title() && self.differs_from_namesakes(None)
    }

    /// A user may choose the same title by chance. It is theirs if their script has it, or if the
    /// run does not stem from that scenario.
    pub fn has_builtin_title(&self) -> bool {
        self.last_script().is_none()
            && parsed_builtins(self.lab)
                .iter()
                .any(|(_, found)| found.title == self.title && self.stems_from(found))
    }

    /// Files do not record their origin, so this looks for what editing leaves intact.
    fn stems_from(&self, original: &Scenario) -> bool {
        let has_same_settings = self.setup == original.setup && self.network == original.network;
        let shares_actions =
            self.acts == original.acts || original.acts.iter().any(|act| self.acts.contains(act));
        let may_have_same_end = original.acts.is_empty() || self.until_us == original.until_us;
        shares_actions || (has_same_settings && may_have_same_end)
    }

    /// `seed` replaces those of the built-in scenarios.
    fn differs_from_namesakes(&self, seed: Option<u64>) -> bool {
        let mut has_namesake = false;
        for (_, mut found) in self.comparable_builtins() {
            found.seed = seed.unwrap_or(found.seed);
            if found == *self {
                return false;
            }
            has_namesake |= found.title == self.title;
        }
        has_namesake
    }

    /// Parses a scenario for one of `labs`. Errors give the JSON path.
    pub fn parse(text: &str, labs: &[&'static dyn Lab]) -> Result<Scenario, InputError> {
        let doc = JsonValue::parse(text)?;
        let mut object = doc.object()?;
        let format = object.need("format")?;
        if format.string()? != FORMAT {
            return format.error(format!("unsupported format; expected {}", quote(FORMAT)));
        }
        let lab_doc = object.need("lab")?;
        let id = lab_doc.string()?;
        let Some(lab) = labs.iter().copied().find(|lab| lab.summary().id == id) else {
            let ids: Vec<&str> = labs.iter().map(|lab| lab.summary().id).collect();
            return lab_doc.error(format!(
                "there is no such lab (available: {})",
                ids.join(", ")
            ));
        };
        let mut scenario = Scenario::empty(lab);
        if let Some(title) = object.take("title") {
            scenario.title = title.string()?;
            if scenario.title.len() > TITLE_BYTES_MAX {
                return title.error(format!("the title is longer than {TITLE_BYTES_MAX} bytes"));
            }
        }
        if let Some(seed) = object.take("seed") {
            scenario.seed = seed.int(0, u64::MAX)?;
        }
        let setup = actions::take_or_empty(&mut object, "setup")?;
        (scenario.lab, scenario.setup) = setup::read(&setup, lab)?;
        if let Some(network) = object.take("network") {
            let mut fields = network.object()?;
            scenario.network = LinkChange::take(&mut fields, false)?.apply(scenario.network);
            fields.finish()?;
        }
        let until = object.take("until_ms");
        if let Some(actions) = object.take("acts") {
            scenario.acts = read_actions(&actions, &scenario).or_else(|error| {
                let lab = migrations::with_earlier_guess(&setup, scenario.lab);
                scenario.lab = lab
                    .filter(|lab| lab.machine(&scenario.setup).is_ok())
                    .ok_or_else(|| error.clone())?;
                read_actions(&actions, &scenario).or(Err(error))
            })?;
        }
        scenario.until_us = match until {
            Some(until) => until.millis(0, TIME_US_MAX)?,
            // Extend the default end time to cover the last action.
            None => {
                let at = |planned: &PlannedAction| match planned.when {
                    ActionTime::At(us) => us,
                    ActionTime::After(_) => 0,
                };
                let last_us = scenario.acts.iter().map(at).max().unwrap_or(0);
                if last_us < UNTIL_US_DEFAULT {
                    UNTIL_US_DEFAULT
                } else {
                    (last_us + UNTIL_US_DEFAULT).min(TIME_US_MAX)
                }
            }
        };
        if let Some(doc) = object.take("steps") {
            let steps = steps::read(&doc)?;
            // A saved built-in scenario keeps its short link.
            if scenario.builtin_steps().as_ref() != Some(&steps) {
                scenario.steps = steps;
            }
        }
        scenario.read_annotations(&mut object)?;
        object.finish()?;
        Ok(scenario)
    }

    /// Clauses about settings that are valid but probably a mistake. Those of a built-in scenario
    /// are intended.
    pub fn warnings(&self) -> Vec<String> {
        let warnings = self
            .lab
            .machine(&self.setup)
            .map(|machine| machine.setup_warnings())
            .unwrap_or_default();
        if warnings.is_empty()
            || parsed_builtins(self.lab)
                .iter()
                .any(|(_, found)| found.setup.fields == self.setup.fields)
        {
            Vec::new()
        } else {
            let names = self.user_names();
            let named = |warning: &String| replace_ids(warning, |id| names.get(id));
            warnings.iter().map(named).collect()
        }
    }

    /// Creates the machine for a new run.
    ///
    /// # Panics
    /// If the settings conflict, which parsing rules out.
    pub fn machine(&self) -> Box<dyn DynProtocol> {
        self.lab
            .machine(&self.setup)
            .expect("settings are checked when they are read")
    }

    pub fn processes(&self) -> Vec<ProcessInfo> {
        let machine = self.machine();
        let names_and_roles = machine.names().iter().zip(machine.roles());
        names_and_roles
            .map(|(name, role)| ProcessInfo {
                name: name.clone(),
                role,
            })
            .collect()
    }

    pub fn names(&self) -> Vec<String> {
        self.machine().names().to_vec()
    }

    /// Parses one JSON action for this scenario, as used by the page and its JavaScript API.
    pub fn read_action(&self, text: &str) -> Result<Action, InputError> {
        read_action(
            &JsonValue::parse(text)?,
            &ParseContext::from_protocol(&*self.machine()),
        )
    }

    /// Parses a [`console`] line for this scenario.
    pub fn read_line(&self, line: &str) -> Result<Action, InputError> {
        console::parse(line, &ParseContext::from_protocol(&*self.machine()))
    }

    /// An action as a [`console`] line.
    pub fn write_line(&self, action: &Action) -> String {
        console::write(action, &ParseContext::from_protocol(&*self.machine()))
    }

    /// A run with the same settings in which the steps of a [sequence](console::parse_sequence)
    /// happen one at a time.
    pub fn with_sequence(&self, text: &str) -> Result<Scenario, InputError> {
        let actions =
            console::parse_sequence(text, &ParseContext::from_protocol(&*self.machine()))?;
        // The lab's first scenario has delays that suit its timers.
        let network = parsed_builtins(self.lab)
            .first()
            .map_or(self.network, |(_, first)| first.network);
        // Where a request is a single message, close steps give slanted arrows.
        let delays = if self.lab.capabilities().drawing {
            2
        } else {
            SEQUENCE_DELAYS
        };
        let gap_us = delays * network.delay.mean_us();
        let planned = |(step, action): (u64, Action)| PlannedAction {
            when: ActionTime::At(step * gap_us + gap_us / 4),
            act: action,
        };
        let until_us = if actions.is_empty() {
            UNTIL_US_DEFAULT
        } else {
            actions.len() as u64 * gap_us + gap_us / 4
        };
        let actions = (0..).zip(actions).map(planned).collect();
        Ok(Scenario {
            setup: self.setup.clone(),
            network,
            acts: actions,
            until_us,
            ..Scenario::empty(self.lab)
        })
    }

    /// Completions for a console line at byte offset `cursor`.
    pub fn complete_line(&self, line: &str, cursor: usize) -> Vec<console::Completion> {
        console::complete(line, cursor, &ParseContext::from_protocol(&*self.machine()))
    }

    /// Distinct suggestions for an argument, best first: the value most used in this scenario, then
    /// generated ones. Empty if the argument needs none.
    pub fn suggestions(&self, operation: &Operation, param: &Param) -> Vec<String> {
        let mut found = suggest::suggestions(&*self.machine(), operation, param);
        if let Some(name) = suggest::most_frequent_value(&self.acts, param) {
            found.retain(|other| *other != name);
            found.insert(0, name);
        }
        found
    }

    /// The file format, with one action or step per line.
    pub fn to_json(&self) -> String {
        self.format_json(|items| format!("[\n  {}\n]", items.join(",\n  ")))
    }

    /// Single-line JSON, for links.
    pub fn to_json_line(&self) -> String {
        self.format_json(|items| format!("[{}]", items.join(",")))
    }

    fn format_json(&self, list: fn(Vec<String>) -> String) -> String {
        let names = self.names();
        let mut o = self.header_json();
        if !self.acts.is_empty() {
            let actions = self.acts.iter().map(|a| planned_action_json(a, &names));
            o.raw("acts", &list(actions.collect()));
        }
        let steps = self.own_steps();
        if !steps.is_empty() {
            o.raw("steps", &list(steps.iter().map(Step::json).collect()));
        }
        self.write_annotations(&mut o);
        o.raw("until_ms", &millis_text(self.until_us)).end()
    }

    /// A copy with one set-up field changed. Drops actions that become invalid, and fails if the
    /// value is invalid.
    pub fn with_setup_field(&self, field: &str, json: &str) -> Result<Scenario, InputError> {
        if json.trim().is_empty() {
            return Err(InputError::new(field, "a value is required"));
        }
        let value = JsonValue::parse(json)?.payload()?;
        let spec = self.lab.spec();
        let mut given = JsonObject::new();
        for param in spec.setup.iter().filter(|p| p.name != field) {
            self.setup.fields.write_one(param, &mut given);
        }
        given.raw(field, value.json());
        let given = setup::write(spec, given, &self.setup).end();
        let (lab, setup) = setup::read(
            &JsonValue::parse(&given)?.with_path("$.setup".into()),
            self.lab,
        )?;
        Ok(self.with_lab_and_setup(lab, setup))
    }

    /// A copy for another version of the program. Drops the settings, switches and actions that no
    /// longer fit.
    pub fn with_lab(&self, lab: &'static dyn Lab) -> Scenario {
        let old = self.lab.spec();
        let new = lab.spec();
        let mut setup = self.setup.clone();
        let param_type =
            |params: &[Param], name| params.iter().find(|p| p.name == name).map(|p| p.takes);
        for name in self.setup.fields.names() {
            if param_type(old.setup, name) != param_type(new.setup, name) {
                setup.fields.unset(name);
            }
        }
        setup
            .broken
            .retain(|name| new.switches.iter().any(|switch| switch.name == *name));
        while let Err(invalid) = lab.machine(&setup)
            && setup.fields.explicit_value(invalid.name).is_some()
        {
            setup.fields.unset(invalid.name);
        }
        self.with_lab_and_setup(lab, setup)
    }

    fn with_lab_and_setup(&self, lab: &'static dyn Lab, setup: Setup) -> Scenario {
        let mut next = Scenario {
            lab,
            setup,
            acts: Vec::new(),
            ..self.clone()
        };
        let names = self.names();
        let machine = next.machine();
        for planned in &self.acts {
            let reparsed = JsonValue::parse(&planned.act.json(&names))
                .and_then(|doc| read_action(&doc, &ParseContext::from_protocol(&*machine)));
            next.acts.extend(reparsed.map(|action| PlannedAction {
                when: planned.when,
                act: action,
            }));
        }
        next
    }

    /// The scenario's title, or else the lab's.
    pub fn name(&self) -> &str {
        if self.title.is_empty() {
            self.lab.spec().title
        } else {
            &self.title
        }
    }

    fn header_json(&self) -> JsonObject {
        let mut o = JsonObject::new();
        o.text("format", FORMAT).text("lab", self.lab.spec().id);
        if !self.title.is_empty() {
            o.text("title", &self.title);
        }
        o.raw("seed", &self.seed.to_string());
        let mut fields = JsonObject::new();
        self.setup
            .fields
            .write(self.lab.spec().setup, &[], &mut fields);
        let mut setup = setup::write(self.lab.spec(), fields, &self.setup);
        if !setup.is_empty() {
            o.raw("setup", &setup.end());
        }
        let mut network = JsonObject::new();
        network.raw("delay_ms", &self.network.delay.json());
        network.raw("loss", &probability_text(self.network.loss_ppm));
        network.raw("duplicate", &probability_text(self.network.duplicate_ppm));
        o.raw("network", &network.bool("fifo", self.network.fifo).end());
        o
    }
}

fn planned_action_json(planned: &PlannedAction, names: &[String]) -> String {
    let mut o = JsonObject::new();
    match planned.when {
        ActionTime::At(us) => o.raw("at_ms", &millis_text(us)),
        ActionTime::After(id) => o.int("after_event", id),
    };
    o.raw("act", &planned.act.json(names)).end()
}

fn read_actions(
    doc: &JsonValue<'_>,
    scenario: &Scenario,
) -> Result<Vec<PlannedAction>, InputError> {
    // Build the machine only once: a file can have 100,000 actions.
    let machine = scenario.machine();
    let cx = ParseContext::from_protocol(&*machine);
    let items = doc.list()?;
    if items.len() > ACTIONS_MAX {
        return doc.error(format!(
            "this scenario has {} actions; the limit is {ACTIONS_MAX}",
            items.len()
        ));
    }
    let mut actions = Vec::new();
    for item in items {
        let mut object = item.object()?;
        let when = match (object.take("at_ms"), object.take("after_event")) {
            (Some(at), None) => ActionTime::At(at.millis(0, TIME_US_MAX)?),
            (None, Some(id)) => ActionTime::After(read_id(&id)?),
            _ => return item.error("exactly one of at_ms and after_event must be given"),
        };
        let action = read_action(&object.need("act")?, &cx)?;
        object.finish()?;
        actions.push(PlannedAction { when, act: action });
    }
    Ok(actions)
}
