//! What a user has written about a run: its script, names, subtitle, sentences, remarks and
//! labels, and what its diagram hides. None of it affects the run.
//!
//! A [`Scenario`] cannot gain fields, so it keeps these among its steps, each under an event name
//! that refers to no event. That way they reach every link, branch and figure that the scenario
//! does.

use crate::steps::read_nonempty_line;
use crate::{Element, Remark, Replacements, Scenario, Step, Visibility, planned_action_json};
use lightcone_base::json::{InputError, JsonObject, JsonValue, ObjectReader, millis_text, quote};
use lightcone_base::sort::map_of;
use lightcone_spec::{BuiltinScenario, TIME_US_MAX, read_node};
use lightcone_trace::NodeId;
use std::collections::BTreeMap;
use xxhash_rust::xxh64::Xxh64;

const SUBTITLE: &str = "subtitle";
const AUTOMATIC_FROM: &str = "automatic_steps_from_ms";
const LEADER_ACTIONS: &str = "leader_actions_at_ms";
const NAMES: &str = "names";
const EVENT_NAMES: &str = "event_names";
const SENTENCES: &str = "sentences";
const REMARKS: &str = "remarks";
const HIDDEN: &str = "hidden";
const SHOWN: &str = "shown";
const LABELS: &str = "labels";
const SCRIPT: &str = "script";
const FAULTY_SCRIPT: &str = "faulty_script";
const MERMAID: &str = "mermaid";
const SCRIPT_CHECKSUM: &str = "script_checksum";

/// The event name of an annotation is this character and its key.
const KEY_PREFIX: char = '\0';
const NAME_CHARS_MAX: usize = 60;

/// An event by its process and its number there, from 1. Sends, receives, timeouts and local events
/// count.
pub type EventKey = (NodeId, u32);

/// Says what is wrong with a user's name for a process or an event.
pub fn check_name(name: &str) -> Result<(), String> {
    if name.trim().is_empty() {
        Err("a name cannot be empty".into())
    } else if name.chars().count() > NAME_CHARS_MAX {
        Err(format!(
            "a name can have at most {NAME_CHARS_MAX} characters"
        ))
    } else if name.contains(char::is_control) {
        Err("a name cannot contain tabs, line breaks or other control characters".into())
    } else {
        Ok(())
    }
}

fn read_name(doc: &JsonValue<'_>) -> Result<String, InputError> {
    let name = doc.string()?;
    check_name(&name).map_or_else(|problem| doc.error(problem), |()| Ok(name))
}

impl Step {
    pub(crate) fn is_annotation(&self) -> bool {
        self.event.starts_with(KEY_PREFIX)
    }
}

impl Scenario {
    /// The text that replaces the run's closing sentence.
    pub fn subtitle(&self) -> Option<&str> {
        self.annotation(SUBTITLE)
    }

    pub fn set_subtitle(&mut self, subtitle: Option<String>) {
        self.set_annotation(SUBTITLE, subtitle);
    }

    /// The time from which automatic steps are added to the scenario's own, because a user has
    /// acted there.
    pub fn automatic_steps_from_us(&self) -> Option<u64> {
        self.annotation(AUTOMATIC_FROM)?.parse().ok()
    }

    pub fn set_automatic_steps_from_us(&mut self, from_us: Option<u64>) {
        self.set_annotation(AUTOMATIC_FROM, from_us.map(|us| us.to_string()));
    }

    /// The user's names for some processes, by their ids such as `P1`.
    pub fn user_names(&self) -> BTreeMap<String, String> {
        let pairs = self.annotation_pairs(NAMES);
        map_of(pairs.map(|(id, name)| (id.into(), name.into())))
    }

    /// The names must pass [`check_name`], and keep the processes apart.
    pub fn set_user_names(&mut self, names: BTreeMap<String, String>) {
        self.set_annotation_pairs(NAMES, names.into_iter().filter(|(id, name)| id != name));
    }

    /// Whether the user has named a process or an event.
    pub fn has_user_names(&self) -> bool {
        self.annotation(NAMES)
            .or(self.annotation(EVENT_NAMES))
            .is_some()
    }

    /// What people read for each process: the user's name, or else its id.
    pub fn display_names(&self) -> Vec<String> {
        let mut given = self.user_names();
        self.names()
            .into_iter()
            .map(|id| given.remove(&id).unwrap_or(id))
            .collect()
    }

    /// The user's names for some events.
    pub fn event_names(&self) -> BTreeMap<EventKey, String> {
        let ids = self
            .annotation(EVENT_NAMES)
            .map(|_| self.names())
            .unwrap_or_default();
        let entry = |(event, name): (&str, &str)| {
            let (id, number) = event.rsplit_once('#')?;
            let node = ids.iter().position(|known| known == id)? as NodeId;
            Some(((node, number.parse().ok()?), name.into()))
        };
        map_of(self.annotation_pairs(EVENT_NAMES).filter_map(entry))
    }

    /// The names must pass [`check_name`].
    pub fn set_event_names(&mut self, names: BTreeMap<EventKey, String>) {
        let ids = self.names();
        let pair = |((node, number), name): (EventKey, String)| {
            (format!("{}#{number}", ids[usize::from(node)]), name)
        };
        self.set_annotation_pairs(EVENT_NAMES, names.into_iter().map(pair));
    }

    /// The sentences that replace automatic ones, by the times of their actions in µs.
    pub fn sentences(&self) -> BTreeMap<u64, String> {
        let pairs = self.annotation_pairs(SENTENCES);
        map_of(pairs.filter_map(|(us, text)| Some((us.parse().ok()?, text.into()))))
    }

    pub fn set_sentences(&mut self, sentences: BTreeMap<u64, String>) {
        self.set_annotation_pairs(
            SENTENCES,
            sentences
                .into_iter()
                .map(|(us, text)| (us.to_string(), text)),
        );
    }

    pub fn remarks(&self) -> Vec<Remark> {
        let lines = self.annotation(REMARKS).unwrap_or_default().lines();
        let read = |line| Remark::read(&JsonValue::parse(line).ok()?).ok();
        lines.filter_map(read).collect()
    }

    /// Leaves out those that change nothing. Their texts must be within the limits of a [`Step`].
    pub fn set_remarks(&mut self, mut remarks: Vec<Remark>) {
        remarks
            .retain(|remark| remark.has_text() || (remark.is_hidden && !remark.event.is_empty()));
        let lines = Vec::from_iter(remarks.iter().map(Remark::json));
        self.set_annotation(REMARKS, (!lines.is_empty()).then(|| lines.join("\n")));
    }

    pub fn visibility(&self) -> Visibility {
        let [hidden, shown] = [HIDDEN, SHOWN].map(|key| {
            let lines = self.annotation(key).unwrap_or_default().lines();
            let read = |line| Element::read(&JsonValue::parse(line).ok()?).ok();
            lines.filter_map(read).collect()
        });
        Visibility { hidden, shown }
    }

    pub fn set_visibility(&mut self, visibility: &Visibility) {
        self.set_elements(HIDDEN, &visibility.hidden);
        self.set_elements(SHOWN, &visibility.shown);
    }

    /// Like [`Scenario::builtin`], whatever the user has hidden or shown.
    pub fn example(&self) -> Option<&'static BuiltinScenario> {
        let mut plain = self.clone();
        plain.set_visibility(&Visibility::default());
        plain.builtin()
    }

    fn set_elements(&mut self, key: &str, elements: &[Element]) {
        let lines = Vec::from_iter(elements.iter().map(Element::json));
        self.set_annotation(key, (!lines.is_empty()).then(|| lines.join("\n")));
    }

    /// The user's words for those of the steps and the diagram.
    pub fn replacements(&self) -> Replacements {
        let pairs = self.annotation_pairs(LABELS);
        Replacements::from_pairs(pairs.map(|(old, new)| (old.into(), new.into())).collect())
    }

    pub fn set_replacements(&mut self, replacements: &Replacements) {
        self.set_annotation_pairs(LABELS, replacements.pairs().iter().cloned());
    }

    /// The script that this was compiled from, unless its settings, labels or actions have changed
    /// since.
    pub fn script(&self) -> Option<&str> {
        let script = self.last_script()?;
        let is_current = self.annotation(SCRIPT_CHECKSUM) == Some(&self.checksum());
        is_current.then_some(script)
    }

    /// The script that this was compiled from, even if it is out of date.
    pub fn last_script(&self) -> Option<&str> {
        self.annotation(SCRIPT)
    }

    /// Attaches the script for the present settings and actions.
    pub fn set_script(&mut self, text: Option<String>) {
        if text.as_deref() != self.last_script() {
            self.set_mermaid(None);
        }
        self.set_annotation(SCRIPT_CHECKSUM, text.is_some().then(|| self.checksum()));
        self.set_annotation(SCRIPT, text);
    }

    /// The user's text, while it has an error. The rest of the scenario is from the last text that
    /// compiled.
    pub fn faulty_script(&self) -> Option<&str> {
        self.annotation(FAULTY_SCRIPT)
    }

    pub fn set_faulty_script(&mut self, text: Option<String>) {
        self.set_annotation(FAULTY_SCRIPT, text);
    }

    /// The user's text that the script is a translation of, until the script changes.
    pub fn mermaid(&self) -> Option<&str> {
        self.annotation(MERMAID)
    }

    pub fn set_mermaid(&mut self, text: Option<String>) {
        self.set_annotation(MERMAID, text);
    }

    fn checksum(&self) -> String {
        let mut hasher = Xxh64::new(0);
        let names = self.names();
        hasher.update(self.header_json().end().as_bytes());
        hasher.update(self.annotation(LABELS).unwrap_or_default().as_bytes());
        self.acts
            .iter()
            .for_each(|planned| hasher.update(planned_action_json(planned, &names).as_bytes()));
        hasher.digest().to_string()
    }

    fn annotation(&self, key: &str) -> Option<&str> {
        self.steps
            .iter()
            .find(|step| step.event.strip_prefix(KEY_PREFIX) == Some(key))
            .map(|step| step.says.as_str())
    }

    fn set_annotation(&mut self, key: &str, value: Option<String>) {
        let event = format!("{KEY_PREFIX}{key}");
        self.steps.retain(|step| step.event != event);
        // Equal scenarios need them in one order.
        let position = self
            .steps
            .partition_point(|step| !step.is_annotation() || step.event < event);
        let step = value.map(|says| Step {
            event,
            says,
            notes: String::new(),
            figure: false,
        });
        self.steps.splice(position..position, step);
    }

    fn annotation_pairs(&self, key: &str) -> impl Iterator<Item = (&str, &str)> {
        self.annotation(key)
            .unwrap_or_default()
            .lines()
            .filter_map(|line| line.split_once('\t'))
    }

    fn set_annotation_pairs(&mut self, key: &str, pairs: impl Iterator<Item = (String, String)>) {
        let lines: Vec<String> = pairs
            .map(|(key, text)| format!("{key}\t{}", text.replace('\n', " ")))
            .collect();
        self.set_annotation(key, (!lines.is_empty()).then(|| lines.join("\n")));
    }

    pub(crate) fn read_annotations(
        &mut self,
        object: &mut ObjectReader<'_>,
    ) -> Result<(), InputError> {
        let from_us = object
            .take(AUTOMATIC_FROM)
            .map(|doc| doc.millis(0, TIME_US_MAX));
        self.set_automatic_steps_from_us(from_us.transpose()?);
        self.set_subtitle(
            object
                .take(SUBTITLE)
                .map(|doc| read_nonempty_line(&doc))
                .transpose()?,
        );
        if let Some(doc) = object.take(LEADER_ACTIONS) {
            for time in doc.list()? {
                add_leader_action_time(self, time.millis(0, TIME_US_MAX)?);
            }
        }
        if let Some(doc) = object.take(NAMES) {
            self.read_user_names(&doc)?;
        }
        if let Some(doc) = object.take(EVENT_NAMES) {
            self.read_event_names(&doc)?;
        }
        if let Some(doc) = object.take(SENTENCES) {
            self.read_sentences(&doc)?;
        }
        if let Some(doc) = object.take(REMARKS) {
            let remarks: Result<_, _> = doc.list()?.iter().map(Remark::read).collect();
            self.set_remarks(remarks?);
        }
        for key in [HIDDEN, SHOWN] {
            if let Some(doc) = object.take(key) {
                let elements: Result<Vec<_>, _> = doc.list()?.iter().map(Element::read).collect();
                self.set_elements(key, &elements?);
            }
        }
        if let Some(doc) = object.take(LABELS) {
            self.read_replacements(&doc)?;
        }
        let mut text = |key| object.take(key).map(|doc| doc.string()).transpose();
        self.set_script(text(SCRIPT)?);
        self.set_mermaid(text(MERMAID)?);
        self.set_faulty_script(text(FAULTY_SCRIPT)?);
        Ok(())
    }

    fn read_user_names(&mut self, doc: &JsonValue<'_>) -> Result<(), InputError> {
        let mut object = doc.object()?;
        let mut names = BTreeMap::new();
        for id in self.names() {
            let name = object
                .take(&id)
                .map_or_else(|| Ok(id.clone()), |doc| read_name(&doc))?;
            if names.values().any(|other| *other == name) {
                return doc.error(format!("two processes have the name {}", quote(&name)));
            }
            names.insert(id, name);
        }
        self.set_user_names(names);
        object.finish()
    }

    fn read_event_names(&mut self, doc: &JsonValue<'_>) -> Result<(), InputError> {
        let machine = self.machine();
        let mut names = BTreeMap::new();
        for item in doc.list()? {
            let mut object = item.object()?;
            let node = read_node(&object.need("node")?, machine.names(), machine.roles(), &[])?;
            let number = object.need("n")?.int(1, u64::from(u32::MAX))? as u32;
            names.insert((node, number), read_name(&object.need("name")?)?);
            object.finish()?;
        }
        self.set_event_names(names);
        Ok(())
    }

    fn read_sentences(&mut self, doc: &JsonValue<'_>) -> Result<(), InputError> {
        let mut sentences = BTreeMap::new();
        for item in doc.list()? {
            let mut object = item.object()?;
            sentences.insert(
                object.need("at_ms")?.millis(0, TIME_US_MAX)?,
                read_nonempty_line(&object.need("says")?)?,
            );
            object.finish()?;
        }
        self.set_sentences(sentences);
        Ok(())
    }

    fn read_replacements(&mut self, doc: &JsonValue<'_>) -> Result<(), InputError> {
        let mut replacements = Replacements::default();
        for item in doc.list()? {
            let mut object = item.object()?;
            let old = object.need("text")?.string()?;
            let new = object.need("says")?.string()?;
            if let Err(problem) = replacements.insert(&old, &new) {
                return item.error(problem);
            }
            object.finish()?;
        }
        self.set_replacements(&replacements);
        Ok(())
    }

    pub(crate) fn write_annotations(&self, object: &mut JsonObject) {
        if let Some(from_us) = self.automatic_steps_from_us() {
            object.raw(AUTOMATIC_FROM, &millis_text(from_us));
        }
        let leader_times = leader_action_times_us(self);
        if !leader_times.is_empty() {
            object.list(LEADER_ACTIONS, leader_times.into_iter().map(millis_text));
        }
        if let Some(subtitle) = self.subtitle() {
            object.text(SUBTITLE, subtitle);
        }
        let ids = self.names();
        let mut names = JsonObject::new();
        for (id, name) in self.user_names().iter().filter(|(id, _)| ids.contains(id)) {
            names.text(id, name);
        }
        if !names.is_empty() {
            object.raw(NAMES, &names.end());
        }
        if self.annotation(EVENT_NAMES).is_some() {
            let json = |((node, number), name): (EventKey, String)| {
                JsonObject::new()
                    .text("node", &ids[usize::from(node)])
                    .int("n", number)
                    .text("name", &name)
                    .end()
            };
            object.list(EVENT_NAMES, self.event_names().into_iter().map(json));
        }
        if self.annotation(SENTENCES).is_some() {
            let json = |(us, text): (u64, String)| {
                JsonObject::new()
                    .raw("at_ms", &millis_text(us))
                    .text("says", &text)
                    .end()
            };
            object.list(SENTENCES, self.sentences().into_iter().map(json));
        }
        for key in [REMARKS, HIDDEN, SHOWN] {
            if let Some(lines) = self.annotation(key) {
                object.list(key, lines.lines().map(String::from));
            }
        }
        if self.annotation(LABELS).is_some() {
            let json = |(old, new): &(String, String)| {
                JsonObject::new().text("text", old).text("says", new).end()
            };
            object.list(LABELS, self.replacements().pairs().iter().map(json));
        }
        if let Some(script) = self.script() {
            object.text(SCRIPT, script);
        }
        for key in [MERMAID, FAULTY_SCRIPT] {
            if let Some(text) = self.annotation(key) {
                object.text(key, text);
            }
        }
    }
}

/// The times of the actions that the user has meant for the leader, whichever process that is.
pub fn leader_action_times_us(scenario: &Scenario) -> Vec<u64> {
    let times = scenario.annotation(LEADER_ACTIONS).unwrap_or_default();
    times.lines().filter_map(|us| us.parse().ok()).collect()
}

pub fn add_leader_action_time(scenario: &mut Scenario, at_us: u64) {
    let earlier = scenario.annotation(LEADER_ACTIONS).unwrap_or_default();
    scenario.set_annotation(LEADER_ACTIONS, Some(format!("{earlier}{at_us}\n")));
}
