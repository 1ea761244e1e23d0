//! Lists every path that a crate exports, and the public members of each type and trait.

use super::signature::{SignatureWriter, list, text, variant};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const HEADER: &str =
    "# The API of lightcone-core, written by `cargo xtask test api`. Every line is a promise.\n";
/// The traits that the compiler adds by itself vary with its version, except for these.
const AUTO_TRAITS: [&str; 2] = ["Send", "Sync"];
/// Derived together with `PartialEq` or `Clone`, by some versions of the compiler.
const INTERNAL_TRAITS: [&str; 2] = ["StructuralPartialEq", "TrivialClone"];

pub(super) fn write(documentation: &Value) -> String {
    let mut paths = BTreeMap::new();
    collect_paths(documentation, &documentation["root"], "", &mut paths);
    let exports = main_paths(documentation, &paths);
    let mut writer = ItemWriter {
        documentation,
        signatures: SignatureWriter {
            documentation,
            exports: &exports,
            unexported: BTreeSet::new(),
        },
    };

    let mut snapshot = String::from(HEADER);
    for ((path, _), id) in &paths {
        snapshot += &match &exports[id] {
            main if main == path => writer.describe(path, &(*id).into()),
            main => format!("use {path} = {main}\n"),
        };
    }

    // Users cannot name these, but they can call their methods.
    let mut reachable = BTreeMap::new();
    let mut seen = BTreeSet::new();
    while let Some(id) = writer.signatures.unexported.pop_first() {
        if seen.insert(id) {
            let name = writer.signatures.name(id);
            let description = writer.describe(&name, &id.into());
            reachable.insert(name, description);
        }
    }
    snapshot.extend(reachable.into_values());
    snapshot
}

fn item<'a>(documentation: &'a Value, id: &Value) -> &'a Value {
    &documentation["index"][id.to_string()]
}

/// The id of each export, by its path and kind. A module and a function may share a name.
type Paths = BTreeMap<(String, String), u64>;

/// Follows a module's public items and re-exports.
fn collect_paths(documentation: &Value, module: &Value, prefix: &str, paths: &mut Paths) {
    for id in list(&item(documentation, module)["inner"]["module"]["items"]) {
        let member = item(documentation, id);
        if member["visibility"] != "public" {
            continue;
        }
        let (name, id) = match variant(&member["inner"]) {
            ("use", export) if export["is_glob"] == true => {
                collect_paths(documentation, &export["id"], prefix, paths);
                continue;
            }
            ("use", export) => (text(&export["name"]), &export["id"]),
            _ => (text(&member["name"]), id),
        };
        let path = format!("{prefix}{name}");
        match variant(&item(documentation, id)["inner"]) {
            ("module", _) => collect_paths(documentation, id, &format!("{path}::"), paths),
            (kind, _) => _ = paths.insert((path, kind.into()), id.as_u64().unwrap_or_default()),
        }
    }
}

/// For each item, the shortest path that ends in its own name, or else the shortest.
fn main_paths(documentation: &Value, paths: &Paths) -> BTreeMap<u64, String> {
    let mut ranked = Vec::new();
    for ((path, _), &id) in paths {
        let name = text(&item(documentation, &id.into())["name"]);
        let is_renamed = path.rsplit("::").next() != Some(name);
        ranked.push((is_renamed, path.matches("::").count(), path, id));
    }
    ranked.sort();
    let mut main = BTreeMap::new();
    for (.., path, id) in ranked {
        main.entry(id).or_insert_with(|| path.clone());
    }
    main
}

struct ItemWriter<'a> {
    documentation: &'a Value,
    signatures: SignatureWriter<'a>,
}

impl ItemWriter<'_> {
    /// One line for an item, and an indented one for each of its members.
    fn describe(&mut self, path: &str, id: &Value) -> String {
        let described = item(self.documentation, id);
        let (kind, content) = variant(&described["inner"]);
        let mut description = self.declaration(path, described) + "\n";

        // The order of variants gives their numbers, but that of methods does not matter.
        let mut members = Vec::new();
        for id in list(&content["variants"]) {
            members.push(self.member(id));
        }
        let mut methods = Vec::new();
        if kind == "trait" {
            methods.extend(list(&content["items"]).map(|id| self.member(id)));
        }
        let mut traits = BTreeSet::new();
        for id in list(&content["impls"]) {
            let block = &item(self.documentation, id)["inner"]["impl"];
            if block["trait"].is_null() {
                let public = list(&block["items"])
                    .filter(|id| item(self.documentation, id)["visibility"] == "public");
                for id in Vec::from_iter(public) {
                    methods.push(self.member(id));
                }
            } else {
                traits.extend(self.implemented_trait(block));
            }
        }
        if kind == "struct" {
            members.extend(self.fields(&content["kind"], "public"));
        }
        if !traits.is_empty() {
            members.push(format!("impl {}", Vec::from_iter(traits).join(", ")));
        }
        methods.sort();
        for member in members.into_iter().chain(methods) {
            description += &format!("    {member}\n");
        }
        description
    }

    fn member(&mut self, id: &Value) -> String {
        let member = item(self.documentation, id);
        self.declaration(text(&member["name"]), member)
    }

    fn declaration(&mut self, name: &str, declared: &Value) -> String {
        let (kind, content) = variant(&declared["inner"]);
        let generics = self.signatures.generics(&content["generics"]);
        let is_open = list(&declared["attrs"]).any(|attribute| attribute == "non_exhaustive");
        let prefix = if is_open { "non_exhaustive " } else { "" };
        match kind {
            "function" => {
                let qualifier = match (&content["header"]["is_const"], &content["has_body"]) {
                    (Value::Bool(true), _) => "const ",
                    (_, Value::Bool(false)) => "required ",
                    _ => "",
                };
                let signature = self.signatures.function(&content["sig"]);
                format!("{qualifier}fn {name}{generics}{signature}")
            }
            "constant" | "assoc_const" => {
                format!("const {name}: {}", self.signatures.of(&content["type"]))
            }
            "static" => format!("static {name}: {}", self.signatures.of(&content["type"])),
            "type_alias" => {
                let kind = self.signatures.of(&content["type"]);
                format!("type {name}{generics} = {kind}")
            }
            "assoc_type" | "trait" => {
                let keyword = kind.trim_start_matches("assoc_");
                let bounds = self.signatures.bound_clause(&content["bounds"]);
                format!("{keyword} {name}{generics}{bounds}")
            }
            "variant" => match self.fields(&content["kind"], "default").as_slice() {
                [] => format!("{prefix}{name}"),
                fields => format!("{prefix}{name} {{ {} }}", fields.join(", ")),
            },
            _ => format!("{prefix}{kind} {name}{generics}"),
        }
    }

    /// The fields with the given visibility, and `..` if there are others.
    fn fields(&mut self, layout: &Value, visibility: &str) -> Vec<String> {
        let ids = match variant(layout) {
            ("tuple", ids) => ids,
            (_, named) => &named["fields"],
        };
        let mut fields = Vec::new();
        for id in list(ids) {
            let field = item(self.documentation, id);
            if field["visibility"] == visibility {
                let kind = self.signatures.of(&field["inner"]["struct_field"]);
                fields.push(format!("{}: {kind}", text(&field["name"])));
            }
        }
        if fields.len() < list(ids).count() {
            fields.push("..".into());
        }
        fields
    }

    fn implemented_trait(&mut self, block: &Value) -> Option<String> {
        if !block["blanket_impl"].is_null() || block["is_negative"] == true {
            return None;
        }
        let definition = item(self.documentation, &block["trait"]["id"]);
        if !definition.is_null() && definition["visibility"] != "public" {
            return None;
        }
        let name = self.signatures.path(&block["trait"]);
        let is_stable = match block["is_synthetic"] {
            Value::Bool(true) => AUTO_TRAITS.contains(&name.as_str()),
            _ => !INTERNAL_TRAITS.contains(&name.as_str()),
        };
        is_stable.then_some(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::process::{command, run};
    use crate::{files, project_root};

    const SOURCE: &str = "
        mod inner {
            #[derive(Clone)]
            pub struct Run { pub seed: u64, steps: Vec<u8> }
            pub struct Leaked(pub std::rc::Rc<u8>);
            pub struct Unused;
            impl Run {
                pub fn step(&mut self, _: Option<&[u8]>) -> Leaked { self.private() }
                fn private(&self) -> Leaked { Leaked(self.steps[0].into()) }
            }
            #[non_exhaustive]
            pub enum Kind { Local, Send(u8) }
        }
        pub mod engine { pub use crate::inner::{Kind, Run, Run as Former}; }";

    const EXPECTED: &str = "\
use engine::Former = engine::Run
non_exhaustive enum engine::Kind
    Local
    Send { 0: u8 }
    impl Send, Sync
struct engine::Run
    seed: u64
    ..
    impl Clone, Send, Sync
    fn step(&mut Self, Option<&[u8]>) -> sample::Leaked
struct sample::Leaked
    0: Rc<u8>
";

    #[test]
    fn exports_their_members_and_the_types_that_they_mention_are_listed() {
        let folder = files::temporary_beside(&std::env::temp_dir().join("api"));
        files::write(&folder.join("sample.rs"), SOURCE).unwrap();
        let mut rustdoc = command(&project_root(), "rustdoc", &["--edition=2024"]);
        rustdoc.args(crate::test::rustdoc::RUSTDOC_FLAGS.split_whitespace());
        rustdoc.arg(folder.join("sample.rs")).arg("-o").arg(&folder);
        run(rustdoc.env("RUSTC_BOOTSTRAP", "1")).unwrap();
        let json = files::read(&folder.join("sample.json")).unwrap();
        files::remove_folder(&folder).unwrap();
        let snapshot = write(&serde_json::from_slice(&json).unwrap());
        assert_eq!(snapshot.strip_prefix(HEADER).unwrap(), EXPECTED);
    }
}
