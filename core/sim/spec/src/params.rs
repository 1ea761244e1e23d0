//! Types and validated values of set-up fields and arguments.

mod meaning;

pub use meaning::Meaning;

use super::HoldPeriod;
use super::network::read_range;
use lightcone_base::format::shorten;
use lightcone_base::ids::NodeId;
use lightcone_base::json::{InputError, JsonObject, JsonValue, Payload, millis_text, quote};
use lightcone_base::sort::sort_by_key;
use std::ops::RangeInclusive;

/// The type and inclusive range of a field or argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParamType {
    Int {
        min: u64,
        max: u64,
    },
    /// Milliseconds with at most three decimals.
    Millis {
        min_us: u64,
        max_us: u64,
    },
    /// A range `[min, max]` of milliseconds.
    MillisRange {
        min_us: u64,
        max_us: u64,
    },
    Bool,
    Text {
        max_bytes: usize,
    },
    /// One of these words.
    Choice(&'static [&'static str]),
    /// A process with one of these roles. Empty means any role.
    Node(&'static [&'static str]),
    /// A process with one of these roles, or a keyword such as `any`.
    NodeOr {
        /// Empty means any role.
        roles: &'static [&'static str],
        words: &'static [&'static str],
    },
    Json,
}

/// A set-up field or an argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Param {
    /// Its name in a scenario.
    pub name: &'static str,
    /// The type and range of its values.
    pub takes: ParamType,
    /// The default value as JSON; `None` if the parameter is required.
    pub default: Option<&'static str>,
    /// One-sentence help text.
    pub says: &'static str,

    // The methods of the same names set and explain these.
    pub meaning: Option<Meaning>,
    pub textbook: Option<&'static str>,
    pub searched: &'static [&'static str],
    pub unit: Option<&'static str>,
    pub is_stated: bool,
}

/// A value that was checked against a [`Param`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// An integer, or a time in µs.
    Int(u64),
    /// A range of microseconds.
    Range(u64, u64),
    Bool(bool),
    Text(String),
    Node(NodeId),
    Json(Payload),
}

/// Explicitly set values, in the order of their [`Param`]s. Missing ones take their defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fields(
    /// Each value with the name of its parameter.
    Vec<(&'static str, Value)>,
    /// The [`Setup::hold_periods`]. They are stored here because labs build a `Setup` from its
    /// fields, so it cannot gain one.
    pub(crate) Vec<HoldPeriod>,
    /// Whether a workload with these arguments has Poisson arrivals. It is stored here because
    /// `Workload` cannot gain a field either.
    bool,
);

impl Fields {
    pub fn has_poisson_arrivals(&self) -> bool {
        self.2
    }

    pub fn set_poisson_arrivals(&mut self, is_poisson: bool) {
        self.2 = is_poisson;
    }

    /// Takes the values of `params` from `object`, leaving its other keys.
    pub fn take(
        object: &mut lightcone_base::json::ObjectReader<'_>,
        params: &'static [Param],
        names: &[String],
        roles: &[&'static str],
    ) -> Result<Fields, InputError> {
        let mut fields = Vec::new();
        for param in params {
            match object.take(param.name) {
                Some(doc) => fields.push((param.name, param.takes.read(&doc, names, roles)?)),
                None if param.default.is_some() => {}
                None => {
                    // The key is absent, so this returns the usual error for a missing key.
                    object.need(param.name)?;
                }
            }
        }
        Ok(Fields(fields, Vec::new(), false))
    }

    /// A copy with the defaults filled in.
    pub fn with_defaults(&self, params: &'static [Param]) -> Fields {
        let with_value = params
            .iter()
            .filter(|p| p.default.is_some() || self.explicit_value(p.name).is_some());
        Fields(
            with_value
                .map(|p| (p.name, self.value(params, p.name)))
                .collect(),
            self.1.clone(),
            self.2,
        )
    }

    pub fn set(&mut self, name: &'static str, value: Value) {
        match self.0.iter_mut().find(|(n, _)| *n == name) {
            Some((_, old)) => *old = value,
            None => self.0.push((name, value)),
        }
    }

    /// Sets a value, or removes the field if the value equals the default.
    pub fn set_unless_default(
        &mut self,
        params: &'static [Param],
        name: &'static str,
        value: Value,
    ) {
        self.0.retain(|(n, _)| *n != name);
        if value != self.value(params, name) {
            self.0.push((name, value));
            sort_by_key(&mut self.0, |(n, _)| {
                params.iter().position(|p| p.name == *n)
            });
        }
    }

    /// The explicitly set value, if any.
    pub fn explicit_value(&self, name: &str) -> Option<&Value> {
        self.0.iter().find(|(n, _)| *n == name).map(|(_, v)| v)
    }

    /// The explicit value or the default. Panics if there is neither, which the parser rules out.
    pub fn value(&self, params: &'static [Param], name: &str) -> Value {
        if let Some(value) = self.explicit_value(name) {
            return value.clone();
        }
        let param = params
            .iter()
            .find(|p| p.name == name)
            .unwrap_or_else(|| panic!("there is no parameter {name}"));
        let default = param
            .default
            .unwrap_or_else(|| panic!("the required parameter {name} was not validated"));
        let doc = JsonValue::parse(default).expect("a parameter's default is valid JSON");
        param
            .takes
            .read(&doc, &[], &[])
            .expect("a parameter's default has its declared type and range")
    }

    /// An integer, or a time in µs.
    pub fn int(&self, params: &'static [Param], name: &str) -> u64 {
        match self.value(params, name) {
            Value::Int(n) => n,
            _ => panic!("the parameter {name} is not declared as a number"),
        }
    }

    /// The process in field `name`. Panics unless one was set explicitly.
    pub fn node(&self, name: &str) -> NodeId {
        match self.explicit_value(name) {
            Some(Value::Node(node)) => *node,
            _ => panic!("the parameter {name} is not declared as a process"),
        }
    }

    pub fn json(&self, params: &'static [Param], name: &str) -> Payload {
        match self.value(params, name) {
            Value::Json(payload) => payload,
            _ => panic!("the parameter {name} is not declared as a payload"),
        }
    }

    /// Resets a field to its default. Returns false if it was not set.
    pub fn unset(&mut self, name: &str) -> bool {
        let before = self.0.len();
        self.0.retain(|(n, _)| *n != name);
        self.0.len() < before
    }

    /// Maps process ids through `map_node`; `None` if one of the processes was removed.
    pub fn renumbered(&self, map_node: &dyn Fn(NodeId) -> Option<NodeId>) -> Option<Fields> {
        let map_field = |(name, value): &(&'static str, Value)| match value {
            Value::Node(node) => Some((*name, Value::Node(map_node(*node)?))),
            other => Some((*name, other.clone())),
        };
        self.0
            .iter()
            .map(map_field)
            .collect::<Option<Vec<_>>>()
            .map(|values| Fields(values, self.1.clone(), self.2))
    }

    /// The names of all values that were given.
    pub fn names(&self) -> impl Iterator<Item = &'static str> {
        self.0.iter().map(|(name, _)| *name)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Writes a param's value into an object, if one was given.
    pub fn write_one(&self, param: &Param, object: &mut JsonObject) {
        if let Some(value) = self.explicit_value(param.name) {
            object.raw(param.name, &value.json(&[], Some(param)));
        }
    }

    /// Writes the given values into an object.
    pub fn write(&self, params: &'static [Param], names: &[String], object: &mut JsonObject) {
        for (name, value) in &self.0 {
            let param = params.iter().find(|p| p.name == *name);
            object.raw(name, &value.json(names, param));
        }
    }

    /// Like [`Fields::write`], but with keys that people can read.
    pub fn write_plain(&self, params: &'static [Param], names: &[String], object: &mut JsonObject) {
        for (name, value) in &self.0 {
            let param = params.iter().find(|p| p.name == *name);
            object.raw(
                param.map_or(*name, crate::plain_names::argument_key),
                &value.json(names, param),
            );
        }
    }

    /// Like [`Fields::write`], but truncates long values for display. The result may not be valid
    /// JSON.
    pub fn write_short(
        &self,
        params: &'static [Param],
        names: &[String],
        chars_max: usize,
        object: &mut JsonObject,
    ) {
        for (name, value) in &self.0 {
            let param = params.iter().find(|p| p.name == *name);
            object.raw(name, &shorten(&value.json(names, param), chars_max));
        }
    }
}

/// Settings of a run besides the actions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Setup {
    /// The lab's fields that were set explicitly.
    pub fields: Fields,
    /// Rules that are switched off on purpose.
    pub broken: Vec<&'static str>,
}

impl Setup {
    /// Toggles a switch. Returns true if it is now in `broken`.
    pub fn toggle_switch(&mut self, switch: &'static str) -> bool {
        match self.broken.iter().position(|broken| *broken == switch) {
            Some(index) => {
                self.broken.remove(index);
                false
            }
            None => {
                self.broken.push(switch);
                true
            }
        }
    }
}

/// Typed access to a lab's validated settings or arguments, falling back to defaults.
///
/// # Panics
/// The getters panic on an unknown name or the wrong type, which means that the lab and its table
/// disagree.
#[derive(Clone, Copy, Debug)]
pub struct Values<'a> {
    params: &'static [Param],
    fields: &'a Fields,
}

impl<'a> Values<'a> {
    pub fn new(params: &'static [Param], fields: &'a Fields) -> Values<'a> {
        Values { params, fields }
    }

    pub fn value(&self, name: &str) -> Value {
        self.fields.value(self.params, name)
    }

    /// The explicit values as a JSON object.
    pub fn given_json(&self, names: &[String]) -> String {
        let mut object = JsonObject::new();
        self.fields.write(self.params, names, &mut object);
        object.end()
    }

    /// The first of two conflicting fields that was set explicitly, or else the first of the two.
    pub fn first_given(&self, names: [&'static str; 2]) -> &'static str {
        let is_given = |name: &&str| self.fields.explicit_value(name).is_some();
        names.into_iter().find(is_given).unwrap_or(names[0])
    }

    /// An integer, or a time in µs.
    pub fn int(&self, name: &str) -> u64 {
        self.fields.int(self.params, name)
    }

    pub fn count(&self, name: &str) -> usize {
        self.int(name) as usize
    }

    pub fn range_us(&self, name: &str) -> (u64, u64) {
        match self.value(name) {
            Value::Range(min_us, max_us) => (min_us, max_us),
            other => panic!("the parameter {name} is not declared as a range: {other:?}"),
        }
    }

    pub fn flag(&self, name: &str) -> bool {
        match self.value(name) {
            Value::Bool(value) => value,
            other => panic!("the parameter {name} is not declared as a boolean: {other:?}"),
        }
    }

    pub fn text(&self, name: &str) -> String {
        match self.value(name) {
            Value::Text(text) => text,
            other => panic!("the parameter {name} is not declared as a string: {other:?}"),
        }
    }

    /// The process in field `name`; `None` if the field is unset or a keyword such as `any`.
    pub fn node_or_none(&self, name: &str) -> Option<NodeId> {
        match self.fields.explicit_value(name) {
            Some(Value::Node(node)) => Some(*node),
            _ => None,
        }
    }

    pub fn node(&self, name: &str) -> NodeId {
        self.fields.node(name)
    }

    pub fn json(&self, name: &str) -> Payload {
        self.fields.json(self.params, name)
    }
}

impl Value {
    pub(crate) fn json(&self, names: &[String], param: Option<&Param>) -> String {
        let millis = param.is_some_and(|p| matches!(p.takes, ParamType::Millis { .. }));
        match self {
            Value::Int(n) if millis => millis_text(*n),
            Value::Int(n) => n.to_string(),
            Value::Range(min, max) => format!("[{},{}]", millis_text(*min), millis_text(*max)),
            Value::Bool(b) => b.to_string(),
            Value::Text(text) => quote(text),
            Value::Node(node) => quote(&names[usize::from(*node)]),
            Value::Json(payload) => payload.json().to_string(),
        }
    }
}

impl ParamType {
    /// Reads and validates a value of this type. `names` and `roles` have one entry for each
    /// process, and are only needed for the types that name a process.
    pub fn read(
        self,
        doc: &JsonValue<'_>,
        names: &[String],
        roles: &[&'static str],
    ) -> Result<Value, InputError> {
        Ok(match self {
            ParamType::Int { min, max } => Value::Int(doc.int(min, max)?),
            ParamType::Millis { min_us, max_us } => Value::Int(doc.millis(min_us, max_us)?),
            ParamType::MillisRange { min_us, max_us } => {
                let (min, max) = read_range(doc, min_us, max_us)?;
                Value::Range(min, max)
            }
            ParamType::Bool => Value::Bool(doc.bool()?),
            ParamType::Text { max_bytes } => {
                let text = doc.string()?;
                if text.len() > max_bytes {
                    return doc.error(format!(
                        "this text is {} bytes long; the limit is {max_bytes}",
                        text.len()
                    ));
                }
                Value::Text(text)
            }
            ParamType::Choice(words) => {
                let word = doc.string()?;
                if !words.contains(&word.as_str()) {
                    return doc.error(format!(
                        "expected one of {}, found {}",
                        words.join(", "),
                        quote(&word)
                    ));
                }
                Value::Text(word)
            }
            ParamType::Node(allowed) => Value::Node(read_node(doc, names, roles, allowed)?),
            ParamType::NodeOr {
                roles: allowed,
                words,
            } => match doc.string()? {
                word if words.contains(&word.as_str()) => Value::Text(word),
                _ => Value::Node(read_node(doc, names, roles, allowed)?),
            },
            ParamType::Json => Value::Json(doc.payload()?),
        })
    }

    fn json(self) -> String {
        let mut o = JsonObject::new();
        match self {
            ParamType::Int { min, max } => {
                o.text("type", "integer").int("min", min).int("max", max)
            }
            ParamType::Millis { min_us, max_us } => o
                .text("type", "milliseconds")
                .raw("min", &millis_text(min_us))
                .raw("max", &millis_text(max_us)),
            ParamType::MillisRange { min_us, max_us } => o
                .text("type", "range of milliseconds")
                .raw("min", &millis_text(min_us))
                .raw("max", &millis_text(max_us)),
            ParamType::Bool => o.text("type", "boolean"),
            ParamType::Text { max_bytes } => {
                o.text("type", "string").int("max_bytes", max_bytes as u64)
            }
            ParamType::Choice(words) => o
                .text("type", "choice")
                .list("of", words.iter().map(|w| quote(w))),
            ParamType::Node(roles) => o
                .text("type", "process")
                .list("roles", roles.iter().map(|r| quote(r))),
            ParamType::NodeOr { roles, words } => o
                .text("type", "process")
                .list("roles", roles.iter().map(|r| quote(r)))
                .list("or", words.iter().map(|w| quote(w))),
            ParamType::Json => o.text("type", "json"),
        };
        o.end()
    }
}

/// Reads the name of a process whose role is in `allowed`. Empty allows any role.
pub fn read_node(
    doc: &JsonValue<'_>,
    names: &[String],
    roles: &[&str],
    allowed: &[&str],
) -> Result<NodeId, InputError> {
    let name = doc.string()?;
    let has_allowed_role = |i: usize| allowed.is_empty() || allowed.contains(&roles[i]);
    let candidates = || {
        (0..names.len())
            .filter(|&i| has_allowed_role(i))
            .map(|i| names[i].as_str())
            .collect::<Vec<_>>()
            .join(", ")
    };
    match names.iter().position(|n| *n == name) {
        Some(i) if has_allowed_role(i) => Ok(i as NodeId),
        Some(i) => doc.error(format!(
            "{name} is a {}; expected one of {}",
            roles[i],
            candidates()
        )),
        None => doc.error(format!(
            "there is no process {} (available: {})",
            quote(&name),
            candidates()
        )),
    }
}

impl Param {
    /// An optional parameter, with its default as JSON.
    pub const fn new(
        name: &'static str,
        param_type: ParamType,
        default: &'static str,
        description: &'static str,
    ) -> Param {
        Param {
            default: Some(default),
            ..Param::required(name, param_type, description)
        }
    }

    /// A required parameter.
    pub const fn required(
        name: &'static str,
        param_type: ParamType,
        description: &'static str,
    ) -> Param {
        Param {
            name,
            takes: param_type,
            default: None,
            says: description,
            meaning: match name.as_bytes() {
                b"processes" => Some(Meaning::Size),
                _ => None,
            },
            textbook: None,
            searched: &[],
            unit: None,
            is_stated: false,
        }
    }

    pub const fn int(
        name: &'static str,
        range: RangeInclusive<u64>,
        default: &'static str,
        description: &'static str,
    ) -> Param {
        Param::new(
            name,
            ParamType::Int {
                min: *range.start(),
                max: *range.end(),
            },
            default,
            description,
        )
    }

    /// A time that users write in milliseconds. Its range is given in µs.
    pub const fn millis(
        name: &'static str,
        range_us: RangeInclusive<u64>,
        default: &'static str,
        description: &'static str,
    ) -> Param {
        Param::new(
            name,
            ParamType::Millis {
                min_us: *range_us.start(),
                max_us: *range_us.end(),
            },
            default,
            description,
        )
    }

    /// The param in the listing of `lightcone labs --json`.
    pub(super) fn json(&self) -> String {
        let mut o = JsonObject::new();
        o.text("name", self.name).raw("takes", &self.takes.json());
        match self.default {
            Some(default) => o.bool("required", false).raw("default", default),
            None => o.bool("required", true),
        };
        o.text("says", self.says).end()
    }
}
