//! Reads the lines that describe the whole run: the lab, its settings and the names.
//!
//! A process has an *id* from its lab, such as `P1`, and may get a *name* from the user. A *size*
//! is a setting that counts processes. It is *open* if no `set` line gives it, and then it grows to
//! include the processes that the script mentions. The first size counts the *main* processes.

mod spelling;

pub(crate) use spelling::{choice_key, find_key, lab_named, labs_called};

use crate::Result;
use crate::cleanup::{self, without_tag, without_units};
use crate::detect::is_program_file;
use crate::http::demo::Demo;
use crate::migrations::Edition;
use crate::source::{Line, body, with_keyword};
use crate::vocabulary::Vocabulary;
use crate::words::{Dialect, Fragment, Word, cite, find_keyword, is_any, unknown};
use lightcone_base::format::replace_ids;
use lightcone_base::json::{JsonObject, JsonValue, Payload, quote};
use lightcone_lab_common::peers::PROCESSES_MAX;
use lightcone_protocol::Lab;
use lightcone_scenario::{EventKey, Labs, Replacements, Scenario, Step, TITLE_BYTES_MAX};
use lightcone_spec::{Delay, Fields, LinkSettings, Meaning, Param, ParamType, Setup, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The setting in which a program may give a count for each role, as in `{"client": 2}`.
const ROLES_SETTING: &str = "processes";
/// How many processes are members from the start, in a lab where others can join.
const MEMBERS_SETTING: &str = "members";
/// The only setting whose values are processes, as in `{"S1": "S2"}`.
pub(crate) const VOTES_SETTING: &str = "votes";
/// What the courses call a lab's main processes.
const SIZE_NOUNS: [&str; 7] = [
    "process",
    "processor",
    "core",
    "cpu",
    "node",
    "server",
    "replica",
];
pub(crate) const NETWORK_KEYS: [&str; 4] = [
    "network.delay",
    "network.loss",
    "network.duplicate",
    "network.fifo",
];

/// The run of a script that only names its lab.
pub(crate) fn textbook_scenario(lab: &'static dyn Lab) -> Scenario {
    let profile = lab.script_profile();
    let network = LinkSettings {
        delay: Delay::Constant(profile.delay_us),
        fifo: profile.needs_fifo,
        ..LinkSettings::default()
    };
    let mut scenario = Scenario {
        network,
        ..Scenario::empty(lab)
    };
    for param in lab.spec().setup {
        if let Some(json) = param.textbook {
            let value = JsonValue::parse(json).and_then(|doc| param.takes.read(&doc, &[], &[]));
            scenario.setup.fields.set(
                param.name,
                value.expect("a lab's textbook settings are valid"),
            );
        }
    }
    scenario
}

/// The flag that a script with these settings has on, unless a line turns it off.
pub(crate) fn implied_flag(scenario: &Scenario) -> Option<&'static str> {
    let params = scenario.lab.spec().setup;
    let is_changed =
        |name| scenario.setup.fields.value(params, name) != Fields::default().value(params, name);
    let is_implied =
        |flag: &&Param| matches!(flag.meaning, Some(Meaning::ImpliedBy(name)) if is_changed(name));
    params.iter().find(is_implied).map(|flag| flag.name)
}

/// A scenario whose number of processes may still grow.
pub(crate) struct Header {
    pub(crate) scenario: Scenario,
    /// The words of all `set` lines, each with its setting's exact key.
    settings: Vec<Word>,
    /// The words of all `names` lines.
    pub(crate) names: Vec<Word>,
    pub(crate) edition: Edition,
}

/// A setting that counts processes and has no `set` line, so that it may still grow.
struct OpenSize {
    param: &'static Param,
    count: u64,
    max: u64,
}

/// The words of all lines that start with `keyword`, without commas and `and`.
pub(crate) fn words_after(lines: &[Line<'_>], keyword: &'static str) -> Result<Vec<Word>> {
    let mut words = Vec::new();
    for line in with_keyword(lines, keyword) {
        if line.rest.text.is_empty() {
            return line.rest.error(format!(
                "expected more after {keyword}, as in: {}",
                crate::vocabulary::usage(keyword)
            ));
        }
        let mut own = without_tag(cleanup::words(line.rest, Dialect::Script)?);
        own.retain(|word| !word.is_comma() && !word.is("and"));
        if keyword == "set" {
            own = spelling::with_keys(without_units(own));
        }
        words.extend(own);
    }
    Ok(words)
}

/// The text after a keyword that may start only one line. Fails if it starts several.
fn single_line<'a>(lines: &[Line<'a>], keyword: &'static str) -> Result<Option<Fragment<'a>>> {
    let mut found = with_keyword(lines, keyword);
    match (found.next(), found.next()) {
        (Some(first), Some(second)) => second.whole.error(format!(
            "line {} gives the {keyword} already; keep one of the two",
            first.whole.line
        )),
        (first, _) => Ok(first.map(|line| line.rest)),
    }
}

pub(crate) fn read_sentence(text: Fragment<'_>) -> Result<String> {
    if text.text.is_empty() || text.text.chars().count() > Step::TEXT_CHARS_MAX {
        return text.error(format!(
            "expected a sentence of at most {} characters",
            Step::TEXT_CHARS_MAX
        ));
    }
    Ok(text.text.into())
}

fn read_labels(lines: &[Line<'_>]) -> Result<Replacements> {
    let mut replacements = Replacements::default();
    for line in with_keyword(lines, "label") {
        let Ok([old, new]) = <[Word; 2]>::try_from(line.rest.words(Dialect::SingleCommand)?) else {
            return line.rest.error(
                "expected a text and its replacement, as in: label \"Leader\" \"Pemimpin\"",
            );
        };
        if let Err(problem) = replacements.insert(&old.value(), &new.value()) {
            return line.rest.error(problem);
        }
    }
    Ok(replacements)
}

/// The ids that `lab` takes.
pub(crate) fn lab_ids(labs: Labs) -> Vec<String> {
    let ids = |lab: &'static dyn Lab| match lab.language() {
        Some(language) => language
            .examples
            .iter()
            .map(|example| format!("{}/{}", lab.summary().id, example.id))
            .collect(),
        None => vec![lab.summary().id.to_string()],
    };
    labs.all().flat_map(ids).collect()
}

pub(crate) fn read_lab(
    labs: Labs,
    lines: &[Line<'_>],
    previous: Option<&Scenario>,
) -> Result<&'static dyn Lab> {
    let Some(text) = single_line(lines, "lab")? else {
        let default = labs.native[0];
        return Ok(Demo::find(lines, default).lab(labs)?.unwrap_or(default));
    };
    let id = text.text.to_lowercase();

    // Prefer the previous scenario's lab, which is the only way to reach a program that the user
    // has opened from a file.
    let attached = previous.map(|previous| previous.lab).filter(|lab| {
        lab.summary().id == id || (is_program_file(&id) && lab.spec().program.is_some())
    });
    if attached.is_none() && is_program_file(&id) {
        return text.error("the page cannot read this file by its name; open the program first");
    }
    if let Some(lab) = attached.or_else(|| labs.find(&id)) {
        return Ok(lab);
    }

    // The text is no id, but it may be another name for a lab.
    match &labs_called(labs, &id)[..] {
        [] => {}
        [only] => {
            return match labs.find(only) {
                Some(lab) => Ok(lab),
                None => text.error("this lab needs the Python interpreter, which is not available"),
            };
        }
        several => return text.error(unknown("lab", text.text, several)),
    }

    // List only ids of the same form as the typed one, and an example with that name.
    let mut all = lab_ids(labs);
    all.retain(|known| {
        known.contains('/') == id.contains('/') || known.ends_with(&format!("/{id}"))
    });
    text.error(unknown("lab", text.text, &all))
}

/// `5..20` as the JSON list of its ends.
fn range_json(word: &Word) -> Option<String> {
    word.text
        .split_once("..")
        .map(|(min, max)| format!("[{min},{max}]"))
}

pub(crate) fn read_delay(word: &Word) -> Result<Delay> {
    let json = range_json(word).map_or_else(
        || word.text.trim_end_matches("ms").into(),
        |range| format!("{{\"uniform\":{range}}}"),
    );
    Ok(word.with_text(json).read(Delay::read)?)
}

fn read_setting(param: &Param, word: &Word) -> Result<Value> {
    let json = match param.takes {
        ParamType::Text { .. } => quote(&word.value()),
        ParamType::Choice(choices) => {
            quote(find_keyword(&word.value(), choices.iter().copied()).unwrap_or(&word.value()))
        }
        ParamType::Bool if is_any(&word.with_text(&word.text), "on|yes") => "true".into(),
        ParamType::Bool if is_any(&word.with_text(&word.text), "off|no") => "false".into(),
        ParamType::Bool => word.text.to_lowercase(),
        ParamType::MillisRange { .. } if let Some(range) = range_json(word) => range,
        _ => word.text.clone(),
    };
    Ok(word
        .with_text(json)
        .read(|doc| param.takes.read(doc, &[], &[]))?)
}

/// What the names of one role have in common, such as `s` for S1 and `client_` for client_A.
fn name_stem(name: &str) -> String {
    let without_number = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let mut stem = without_number.to_lowercase();
    // A name without a number is told apart by its last letter instead, so drop that.
    if without_number == name {
        stem.pop();
    }
    stem
}

/// Replaces the processes in a setting such as `{"Alice": [2, 0]}`: its keys, and its values too if
/// `has_process_values`. `None` unless the setting is an object and one of them changes.
pub(crate) fn map_processes<'a>(
    value: &Value,
    has_process_values: bool,
    replacement: impl Fn(&str) -> Option<&'a String>,
) -> Option<Value> {
    let Value::Json(payload) = value else {
        return None;
    };

    let mut object = JsonValue::parse(payload.json()).ok()?.object().ok()?;
    let mut mapped = JsonObject::new();
    let mut is_changed = false;
    for key in object.keys() {
        let value = object.take(&key)?;
        let new_value = if has_process_values && let Ok(process) = value.string() {
            replacement(&process)
        } else {
            None
        };
        let new_key = replacement(&key);
        is_changed |= new_key.is_some() || new_value.is_some();
        let json = match new_value {
            Some(process) => quote(process),
            None => value.payload().ok()?.json().into(),
        };
        mapped.raw(new_key.unwrap_or(&key), &json);
    }

    let payload = Payload::from_json(&mapped.end()).ok()?;
    is_changed.then_some(Value::Json(payload))
}

/// Sets a size, as JSON if the setting takes JSON and as an integer otherwise.
fn set_count(setup: &mut Setup, param: &Param, count: u64) {
    let value = match Payload::from_json(&count.to_string()) {
        Ok(json) if param.takes == ParamType::Json => Value::Json(json),
        _ => Value::Int(count),
    };
    setup.fields.set(param.name, value);
}

/// Reads the `break` lines. A switch that is named twice counts once.
fn read_switches(lines: &[Line<'_>], scenario: &mut Scenario) -> Result<()> {
    let spec = scenario.lab.spec();
    let switches: Vec<&str> = spec.switches.iter().map(|switch| switch.name).collect();
    for word in words_after(lines, "break")? {
        let Some(name) = switches.iter().find(|name| word.is(name)) else {
            return word.error(unknown("switch", &word.text, &switches));
        };
        if !scenario.setup.broken.contains(name) {
            scenario.setup.broken.push(name);
        }
    }
    Ok(())
}

/// Whether a word such as `loss=0.1` sets the network, without the prefix `network.`.
fn is_short_network_setting(word: &Word, params: &[Param]) -> bool {
    let Some(key) = &word.key else {
        return false;
    };
    let is_own_setting = params.iter().any(|param| word.has_key(param.name));
    !is_own_setting && !key.contains('.') && find_key(key, &NETWORK_KEYS).is_some()
}

impl Header {
    pub(crate) fn read(
        labs: Labs,
        lines: &[Line<'_>],
        previous: Option<&Scenario>,
    ) -> Result<Header> {
        let mut scenario = textbook_scenario(read_lab(labs, lines, previous)?);
        if let Some(title) = single_line(lines, "title")? {
            if title.text.len() > TITLE_BYTES_MAX {
                return title.error(format!("the title is longer than {TITLE_BYTES_MAX} bytes"));
            }
            scenario.title = title.text.into();
        }
        let subtitle = single_line(lines, "subtitle")?
            .map(read_sentence)
            .transpose()?;
        scenario.set_subtitle(subtitle);
        scenario.set_replacements(&read_labels(lines)?);
        if let Some(seed) = single_line(lines, "seed")? {
            scenario.seed = seed.to_word().read(|doc| doc.int(0, u64::MAX))?;
        }
        read_switches(lines, &mut scenario)?;

        let mut header = Header {
            scenario,
            settings: Vec::new(),
            names: words_after(lines, "names")?,
            edition: Edition::Fifth,
        };
        header.read_settings(lines)?;
        Ok(header)
    }

    fn read_settings(&mut self, lines: &[Line<'_>]) -> Result<()> {
        let spec = self.scenario.lab.spec();
        let first_command = body(lines).next();
        for word in words_after(lines, "set")? {
            // Below a command, `loss=0.1` looks like a change at that moment, which it is not.
            let follows_command = first_command.is_some_and(|line| word.line > line.whole.line);
            if follows_command && is_short_network_setting(&word, spec.setup) {
                return word.error(format!(
                    "a setting holds for the whole run; move it to the top, or write: network {}",
                    word.to_source()
                ));
            }
            self.set(word)?;
        }

        // `lab MOESI` names a variant as well as a lab. A `set` line takes precedence.
        for word in words_after(lines, "lab")? {
            if !spec.id.contains(&word.text.to_lowercase())
                && let Some(key) = choice_key(spec.setup, &word)
                && self.setting(key).is_none()
            {
                self.set(word)?;
            }
        }
        Ok(())
    }

    pub(crate) fn setting(&self, name: &str) -> Option<&Word> {
        self.settings.iter().find(|word| word.has_key(name))
    }

    pub(crate) fn set(&mut self, mut word: Word) -> Result<()> {
        let params = self.scenario.lab.spec().setup;
        let keys: Vec<&str> = params
            .iter()
            .map(|param| param.name)
            .chain(NETWORK_KEYS)
            .collect();

        // Find the setting. A choice such as `moesi` needs no key, and a noun such as `nodes`
        // stands for the lab's main size.
        let Some(typed_key) = word.key.as_deref().or(choice_key(params, &word)) else {
            return word.error(format!(
                "expected KEY=VALUE, where KEY is one of {}",
                keys.join(", ")
            ));
        };
        let size = find_keyword(typed_key, SIZE_NOUNS)
            .and(self.scenario.lab.spec().main_size())
            .map(|param| param.name);
        let Some(key) = find_key(typed_key, &keys).or(size) else {
            return word.error(unknown("setting", typed_key, &keys));
        };
        if let Some(earlier) = self.setting(key) {
            return word.error(format!(
                "line {} sets {key} already, and a setting holds for the whole run",
                earlier.line
            ));
        }

        if let Some(param) = params.iter().find(|param| param.name == key) {
            let value = read_setting(param, &word)?;
            self.scenario.setup.fields.set(param.name, value);
        } else {
            let network = &mut self.scenario.network;
            match key {
                "network.delay" => network.delay = read_delay(&word)?,
                "network.loss" => network.loss_ppm = word.read(|doc| doc.probability())?,
                "network.duplicate" => {
                    network.duplicate_ppm = word.read(|doc| doc.probability())?
                }
                _ => network.fifo = word.read(|doc| doc.bool())?,
            }
        }

        // Store the exact key, by which `setting` finds the word again.
        word.key = Some(key.into());
        self.settings.push(word);
        Ok(())
    }

    fn open_sizes(&self) -> Vec<OpenSize> {
        let Scenario { lab, setup, .. } = &self.scenario;
        let params = lab.spec().setup;
        let mut open = Vec::new();
        for param in lab.spec().settings_with(Meaning::Size) {
            if self.setting(param.name).is_some() {
                continue;
            }
            let (count, max) = match (param.takes, setup.fields.value(params, param.name)) {
                (ParamType::Int { max, .. }, Value::Int(count)) => (count, max),
                // A program's setting takes JSON, because it may list the processes instead of
                // counting them. Only a plain number can grow.
                (_, Value::Json(json)) if let Ok(count) = json.json().parse() => {
                    (count, PROCESSES_MAX)
                }
                _ => continue,
            };
            open.push(OpenSize { param, count, max });
        }
        open
    }

    /// The ids with one size changed. Other settings are left out, since they may only fit the
    /// final size.
    fn ids_with(&self, size: Option<(&Param, u64)>) -> Vec<String> {
        let Scenario { lab, setup, .. } = &self.scenario;
        let mut sizes = Setup::default();
        for Param { name, .. } in lab.spec().settings_with(Meaning::Size) {
            if let Some(value) = setup.fields.explicit_value(name) {
                sizes.fields.set(name, value.clone());
            }
        }
        if let Some((param, count)) = size {
            set_count(&mut sizes, param, count);
        }
        let machine = lab.machine(&sizes).or_else(|_| lab.machine(setup));
        machine.map_or(Vec::new(), |machine| machine.names().to_vec())
    }

    /// The ids that the first size allows at its maximum.
    pub(crate) fn possible_ids(&self) -> Vec<String> {
        let largest = self.open_sizes().first().map(|size| (size.param, size.max));
        self.ids_with(largest)
    }

    /// The ids that processes with one of these roles can have, if the run grows.
    pub(crate) fn possible_ids_of(&self, roles: &[&str]) -> Vec<String> {
        // Recognise the role's ids by the stem of one that the textbook scenario has.
        let usual = textbook_scenario(self.scenario.lab).processes();
        let sample = usual.iter().find(|process| roles.contains(&process.role));
        let stem = sample.map(|process| name_stem(&process.name));
        let largest = self
            .open_sizes()
            .into_iter()
            .map(|size| Some((size.param, size.max)));
        let ids_of_role = |size| {
            let mut ids = self.ids_with(size);
            ids.retain(|id| Some(name_stem(id)) == stem);
            ids
        };
        // Try each open size at its maximum, and then no change. Keep whichever gives the most ids.
        largest
            .chain([None])
            .map(ids_of_role)
            .max_by_key(Vec::len)
            .unwrap_or_default()
    }

    /// Sets the number of the lab's main processes, unless the script does.
    pub(crate) fn set_size(&mut self, count: usize) {
        if let Some(&OpenSize { param, max, .. }) = self.open_sizes().first() {
            set_count(&mut self.scenario.setup, param, max.min(count as u64));
        }
    }

    /// Adds processes until each name of a `names` line has one, if only one size can grow.
    fn grow_to_fit_names(&mut self) {
        let ids = self.ids_with(None);
        // A name that is the id of a process with another role needs no new process. With three
        // caches, a fourth name adds a fourth cache, unless that name is "Bus".
        let is_other_role = |word: &&Word| {
            ids.iter()
                .any(|id| word.is(id) && name_stem(id) != name_stem(&ids[0]))
        };
        let name_count = self
            .names
            .iter()
            .filter(|word| word.key.is_none() && !is_other_role(word))
            .count();
        let [OpenSize { param, count, .. }] = self.open_sizes()[..] else {
            return;
        };

        // The names go to the processes in order, so those of earlier roles come first.
        let larger = self.ids_with(Some((param, count + 1)));
        let kept = ids.iter().zip(&larger).take_while(|(old, new)| old == new);
        let earlier_count = match self.edition {
            Edition::Second | Edition::Third => 0,
            Edition::Fourth | Edition::Fifth => kept.count().saturating_sub(count as usize),
        };
        let needed = name_count.saturating_sub(earlier_count);
        if needed as u64 > count {
            self.set_size(needed);
        }
    }

    /// Adds processes until each of these ids, and each name of a `names` line, has one.
    pub(crate) fn grow_to_include(&mut self, mut wanted: BTreeSet<String>) {
        self.grow_to_fit_names();

        // The user's names are not ids, but the key of `S5=Eve` is one.
        for word in &self.names {
            wanted.remove(&word.value());
        }
        wanted.extend(self.names.iter().filter_map(|word| word.key.clone()));

        // Keep only the missing ids that resemble an existing one. Trying a size loads a program
        // again, which is too slow to do for a misspelt word.
        let has = |ids: &[String], name: &str| ids.iter().any(|id| id.eq_ignore_ascii_case(name));
        let ids = self.ids_with(None);
        wanted.retain(|name| {
            !has(&ids, name) && ids.iter().any(|id| name_stem(id) == name_stem(name))
        });

        if let Some(roles) = self.grown_roles(&wanted) {
            self.scenario.setup.fields.set(ROLES_SETTING, roles);
        }

        // Try each larger count, and keep it only if it adds a wanted id.
        for OpenSize {
            param,
            count: current,
            max,
        } in self.open_sizes()
        {
            for count in current + 1..=max {
                if wanted.is_empty() {
                    return;
                }
                let ids = self.ids_with(Some((param, count)));
                let wanted_count = wanted.len();
                wanted.retain(|name| !has(&ids, name));
                if wanted.len() < wanted_count {
                    set_count(&mut self.scenario.setup, param, count);
                }
            }
        }
    }

    /// Whether a line gives the number of the lab's main processes.
    pub(crate) fn has_size(&self) -> bool {
        let size = self.scenario.lab.spec().main_size();
        size.is_some_and(|param| self.setting(param.name).is_some())
    }

    /// Lets the last processes start as non-members, if they are to join. `starts_outside` says by
    /// id whether a process is such a non-member.
    pub(crate) fn leave_outside(&mut self, starts_outside: &BTreeMap<String, bool>) {
        let params = self.scenario.lab.spec().setup;
        let Some(param) = params.iter().find(|param| param.name == MEMBERS_SETTING) else {
            return;
        };
        let ids = self.ids_with(None);
        let peers = ids.iter().filter(|id| name_stem(id) == name_stem(&ids[0]));
        let outside = peers
            .clone()
            .rev()
            .take_while(|id| starts_outside.get(*id) == Some(&true))
            .count();
        if outside > 0 && self.setting(MEMBERS_SETTING).is_none() {
            let member_count = peers.count() - outside;
            set_count(&mut self.scenario.setup, param, member_count as u64);
        }
    }

    /// A program's roles with counts, such as `{"client": 2}`, with room for names such as
    /// `client3`.
    fn grown_roles(&self, wanted: &BTreeSet<String>) -> Option<Value> {
        let param = self
            .scenario
            .lab
            .spec()
            .setup
            .iter()
            .find(|param| param.name == ROLES_SETTING)?;
        let default = param.default?;
        if wanted.is_empty() || self.setting(ROLES_SETTING).is_some() {
            return None;
        }

        let mut roles = JsonValue::parse(default).ok()?.object().ok()?;
        let mut grown = JsonObject::new();
        for role in roles.keys() {
            let numbers = wanted
                .iter()
                .filter_map(|name| name.strip_prefix(&role)?.parse().ok())
                .filter(|n| *n <= PROCESSES_MAX);
            let default_count = roles.take(&role)?.int(0, u64::MAX).ok()?;
            grown.int(&role, numbers.fold(default_count, u64::max));
        }
        Payload::from_json(&grown.end()).ok().map(Value::Json)
    }

    /// Checks the settings together, and gives the processes their names.
    pub(crate) fn finish(mut self) -> Result<Scenario> {
        // A mistake in the names is reported last, after any mistake in the settings.
        let names = self.read_names();

        if let Some(flag) = implied_flag(&self.scenario)
            && self.setting(flag).is_none()
            && self.edition >= Edition::Fifth
        {
            self.scenario.setup.fields.set(flag, Value::Bool(true));
        }

        // Put the fields in the lab's order, as in a scenario that is read from a link.
        let mut fields = Fields::default();
        for param in self.scenario.lab.spec().setup {
            if let Some(value) = self.scenario.setup.fields.explicit_value(param.name) {
                let has_process_values =
                    param.name == VOTES_SETTING && self.edition >= Edition::Fourth;
                let with_ids = map_processes(value, has_process_values, |name| {
                    let mut pairs = names.as_ref().ok()?.iter();
                    pairs.find(|(_, known)| *known == name).map(|(id, _)| id)
                });
                fields.set(param.name, with_ids.unwrap_or_else(|| value.clone()));
            }
        }
        self.scenario.setup.fields = fields;

        if let Err(invalid) = self.scenario.lab.machine(&self.scenario.setup) {
            // The script may not mention the setting at fault. Then point at another, or at line 1.
            let start = Fragment::of("").to_word();
            let place = self.setting(invalid.name).or(self.settings.first());
            let problem = replace_ids(&invalid.to_string(), |id| names.as_ref().ok()?.get(id));
            return place.unwrap_or(&start).error(problem);
        }

        self.scenario.set_user_names(names?);
        Ok(self.scenario)
    }

    /// The user's name for each id that has one.
    pub(crate) fn read_names(&self) -> Result<BTreeMap<String, String>> {
        let ids = self
            .scenario
            .lab
            .machine(&self.scenario.setup)
            .map_or_else(|_| self.ids_with(None), |machine| machine.names().to_vec());

        // `P2=Bob` names that process. A name without a key takes the next process in order.
        let mut names = BTreeMap::new();
        let mut in_order = ids.iter();
        for word in &self.names {
            let id = match &word.key {
                Some(key) => ids.iter().find(|id| *id == key),
                None => in_order.next(),
            };
            let Some(id) = id else {
                return word.error(format!(
                    "there is no process for {}; the run has {}",
                    cite(&word.whole_value()),
                    ids.join(", ")
                ));
            };
            if let Some(earlier) = names.insert(id.clone(), word.name()?) {
                return word.error(format!("{id} has the name {} already", cite(&earlier)));
            }
        }

        // A process without a name is called by its id, so a name can clash with an id too.
        let count = |name: String| {
            ids.iter()
                .filter(|id| *names.get(*id).unwrap_or(id) == name)
                .count()
        };
        match self.names.iter().rfind(|word| count(word.value()) > 1) {
            Some(word) => word.error(format!(
                "two processes would be called {}; give each its own name",
                cite(&word.value())
            )),
            None => Ok(names),
        }
    }
}

/// Reads `event P1 2 b`. Also returns the word for the process and the one for the name.
pub(crate) fn read_event_name(
    line: Line<'_>,
    vocabulary: &Vocabulary,
) -> Result<(EventKey, Word, Word)> {
    let Ok([process, number, name]) =
        <[Word; 3]>::try_from(line.rest.words(Dialect::SingleCommand)?)
    else {
        return line
            .rest
            .error("expected a process, the number of its event and a name, as in: event P1 2 b");
    };
    let number = number.read(|doc| doc.int(1, u32::MAX.into()))? as u32;
    Ok(((vocabulary.process(&process)?, number), process, name))
}
