//! Writes the types and signatures in rustdoc's JSON as Rust, without lifetimes and parameter
//! names.

use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The items of a JSON array, or none.
pub(super) fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The name and the content of a variant of one of rustdoc's enums.
pub(super) fn variant(value: &Value) -> (&str, &Value) {
    let first = value.as_object().and_then(|object| object.iter().next());
    first.map_or((text(value), &Value::Null), |(name, content)| {
        (name, content)
    })
}

pub(super) struct SignatureWriter<'a> {
    pub(super) documentation: &'a Value,
    /// The path under which each exported item is listed, by id.
    pub(super) exports: &'a BTreeMap<u64, String>,
    /// Our own types and traits that a signature has mentioned, but that are not exported.
    pub(super) unexported: BTreeSet<u64>,
}

impl SignatureWriter<'_> {
    /// The parameters and the result of a function.
    pub(super) fn function(&mut self, signature: &Value) -> String {
        let inputs = self.types(list(&signature["inputs"]).map(|input| &input[1]));
        format!("({inputs}){}", self.result(&signature["output"]))
    }

    /// The type parameters with their bounds, and the `where` clause.
    pub(super) fn generics(&mut self, generics: &Value) -> String {
        let mut parts = Vec::new();
        for parameter in list(&generics["params"]) {
            let name = text(&parameter["name"]);
            match variant(&parameter["kind"]) {
                ("type", kind) if kind["is_synthetic"] != true => {
                    parts.push(format!("{name}{}", self.bound_clause(&kind["bounds"])));
                }
                ("const", kind) => parts.push(format!("const {name}: {}", self.of(&kind["type"]))),
                _ => {}
            }
        }
        for predicate in list(&generics["where_predicates"]) {
            if let ("bound_predicate", predicate) = variant(predicate) {
                let bounds = self.bound_clause(&predicate["bounds"]);
                parts.push(format!("where {}{bounds}", self.of(&predicate["type"])));
            }
        }
        angle_bracketed(&parts)
    }

    /// Such as `: Clone + Debug`, or nothing.
    pub(super) fn bound_clause(&mut self, bounds: &Value) -> String {
        match self.bounds(bounds).as_str() {
            "" => String::new(),
            bounds => format!(": {bounds}"),
        }
    }

    /// A type.
    pub(super) fn of(&mut self, kind: &Value) -> String {
        match variant(kind) {
            ("resolved_path", path) => self.path(path),
            ("generic" | "primitive", name) => text(name).into(),
            ("borrowed_ref", reference) if reference["is_mutable"] == true => {
                format!("&mut {}", self.of(&reference["type"]))
            }
            ("borrowed_ref", reference) => format!("&{}", self.of(&reference["type"])),
            ("tuple", items) => format!("({})", self.types(list(items))),
            ("slice", item) => format!("[{}]", self.of(item)),
            ("array", array) => format!("[{}; {}]", self.of(&array["type"]), text(&array["len"])),
            ("function_pointer", pointer) => format!("fn{}", self.function(&pointer["sig"])),
            ("impl_trait", bounds) => format!("impl {}", self.bounds(bounds)),
            ("dyn_trait", object) => {
                let traits = list(&object["traits"]).map(|bound| self.path(&bound["trait"]));
                format!("dyn {}", Vec::from_iter(traits).join(" + "))
            }
            ("qualified_path", path) => {
                format!("{}::{}", self.of(&path["self_type"]), text(&path["name"]))
            }
            (other, _) => other.into(),
        }
    }

    /// A named type or trait with its arguments.
    pub(super) fn path(&mut self, path: &Value) -> String {
        let name = self.name(path["id"].as_u64().unwrap_or_default());
        match variant(&path["args"]) {
            ("angle_bracketed", arguments) => name + &self.arguments(arguments),
            ("parenthesized", call) => {
                let inputs = self.types(list(&call["inputs"]));
                format!("{name}({inputs}){}", self.result(&call["output"]))
            }
            _ => name,
        }
    }

    /// The last part of an item's path. One of ours that is not exported gets its crate's name, so
    /// that it cannot pass for an exported item of the same name.
    pub(super) fn name(&mut self, id: u64) -> String {
        if let Some(path) = self.exports.get(&id) {
            return path.rsplit("::").next().unwrap_or(path).into();
        }
        let entry = &self.documentation["paths"][id.to_string()];
        let name = list(&entry["path"]).last().map_or("", text);
        if entry["crate_id"] != 0 {
            return name.into();
        }
        self.unexported.insert(id);
        format!("{}::{name}", text(&entry["path"][0]))
    }

    fn arguments(&mut self, arguments: &Value) -> String {
        let mut parts = Vec::new();
        for argument in list(&arguments["args"]) {
            match variant(argument) {
                ("type", kind) => parts.push(self.of(kind)),
                ("const", constant) => parts.push(text(&constant["expr"]).into()),
                _ => {}
            }
        }
        for constraint in list(&arguments["constraints"]) {
            let kind = self.of(&constraint["binding"]["equality"]["type"]);
            parts.push(format!("{} = {kind}", text(&constraint["name"])));
        }
        angle_bracketed(&parts)
    }

    fn bounds(&mut self, bounds: &Value) -> String {
        let mut parts = Vec::new();
        for bound in list(bounds) {
            if let ("trait_bound", bound) = variant(bound) {
                let prefix = if bound["modifier"] == "maybe" {
                    "?"
                } else {
                    ""
                };
                parts.push(format!("{prefix}{}", self.path(&bound["trait"])));
            }
        }
        parts.join(" + ")
    }

    fn types<'a>(&mut self, types: impl Iterator<Item = &'a Value>) -> String {
        Vec::from_iter(types.map(|kind| self.of(kind))).join(", ")
    }

    fn result(&mut self, output: &Value) -> String {
        match output {
            Value::Null => String::new(),
            output => format!(" -> {}", self.of(output)),
        }
    }
}

fn angle_bracketed(parts: &[String]) -> String {
    match parts {
        [] => String::new(),
        parts => format!("<{}>", parts.join(", ")),
    }
}
