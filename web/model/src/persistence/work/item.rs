//! One revision of a piece of work, and its stored form: a line of JSON, and then its body.

use lightcone_base::json::{InputError, JsonObject, JsonValue};
use lightcone_guides::link_packing::{UNPACKED_BYTES_MAX, pack, unpack};
use std::fmt;
use std::rc::Rc;
use strum::{EnumString, IntoStaticStr};
use xxhash_rust::xxh64::xxh64;

pub(super) const KEY_PREFIX: &str = "lightcone.work.";

/// The edition of the script language that this page writes.
pub(crate) const SCRIPT_EDITION: u64 = 5;

pub(crate) fn hash(text: &str) -> u64 {
    xxh64(text.as_bytes(), 0)
}

/// These names are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Kind {
    /// With its branches and its view.
    Run,
    Program,
    Experiment,
    Report,
    Sheet,
    /// The answers to an exercise.
    Exercise,
    /// The progress in a guide or an assignment.
    Answers,
    /// A guide that is too long for the address.
    Guide,
    Challenges,
    /// A text of a release that only another item can take up, such as a caption. Its id is the
    /// hash of its former key.
    Note,
}

impl Kind {
    pub fn id(self) -> &'static str {
        self.into()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Version {
    pub kind: Kind,
    pub id: u64,
    /// A hash of the work. A run's cursor and view are not part of it.
    pub revision: u64,
}

impl Version {
    pub(crate) fn parse(text: &str) -> Option<Version> {
        let (kind, numbers) = text.split_once('.')?;
        let (id, revision) = numbers.split_once('.')?;
        Some(Version {
            kind: kind.parse().ok()?,
            id: u64::from_str_radix(id, 16).ok()?,
            revision: u64::from_str_radix(revision, 16).ok()?,
        })
    }

    /// The same for all revisions of an item.
    pub fn item(self) -> (&'static str, u64) {
        (self.kind.id(), self.id)
    }

    pub(super) fn key(self) -> String {
        format!("{KEY_PREFIX}{self}")
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:x}.{:x}", self.kind.id(), self.id, self.revision)
    }
}

/// What the user has chosen for a program, besides its text.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Attachments {
    /// `setup.processes` as JSON.
    pub processes: Option<String>,
    pub tests: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub version: Version,
    /// Empty if the start screen does not list it.
    pub title: String,
    /// The user's name for it, or empty.
    pub(crate) name: String,
    /// The title of a run's lab.
    pub lab: String,
    /// The Unix time of the last edit. Releases did not always record it.
    pub saved_at_ms: Option<u64>,
    /// Whether opening it needs the interpreter.
    pub(crate) has_program: bool,
    /// A second way to find it: the hash of a run's address, or of an assignment's id.
    pub(crate) alias: u64,
    /// The value of `guide=` that answers belong to.
    pub(crate) guide: String,
    /// The edition of the script language in its body. Releases did not record it.
    pub(in crate::persistence) edition: Option<u64>,
    pub(crate) attachments: Attachments,
    body: Rc<str>,
    is_packed: bool,
}

impl Item {
    /// Saving gives it an id.
    pub fn new(kind: Kind, title: &str, body: &str) -> Item {
        Item {
            version: Version {
                kind,
                id: 0,
                revision: hash(body),
            },
            title: title.into(),
            name: String::new(),
            lab: String::new(),
            saved_at_ms: None,
            has_program: false,
            alias: 0,
            guide: String::new(),
            edition: Some(SCRIPT_EDITION),
            attachments: Attachments::default(),
            body: body.into(),
            is_packed: false,
        }
    }

    /// A report or a sheet, whose JSON has a title.
    pub fn document(kind: Kind, json: &str) -> Item {
        let title = text_field(json, "title").filter(|title| !title.trim().is_empty());
        Item::new(kind, title.as_deref().unwrap_or("Untitled"), json)
    }

    pub(crate) fn program(source: &str, attachments: Attachments) -> Item {
        let title = lightcone_program::examples::summary(source).title;
        let mut item = Item::new(Kind::Program, &title, source);
        for text in [&attachments.processes, &attachments.tests]
            .into_iter()
            .flatten()
        {
            item.version.revision = xxh64(text.as_bytes(), item.version.revision);
        }
        item.attachments = attachments;
        item
    }

    pub fn name(&self) -> &str {
        if self.name.is_empty() {
            &self.title
        } else {
            &self.name
        }
    }

    pub fn is_listed(&self) -> bool {
        !self.title.is_empty()
    }

    /// Empty if it is damaged.
    pub fn body(&self) -> String {
        if self.is_packed {
            unpack(&self.body).unwrap_or_default()
        } else {
            self.body.to_string()
        }
    }

    /// The text of the assignment, if these are the answers to one.
    pub(crate) fn assignment(&self) -> Option<String> {
        let body = (self.version.kind == Kind::Answers).then(|| self.body())?;
        text_field(body.lines().nth(1)?, "assignment")
    }

    pub(crate) fn is_damaged(&self) -> bool {
        self.is_packed && unpack(&self.body).is_none()
    }

    pub(crate) fn to_value(&self) -> String {
        let needs_packing = !self.is_packed && self.body.len() < UNPACKED_BYTES_MAX;
        let mut header = JsonObject::new();
        header
            .text("version", &self.version.to_string())
            .text("title", &self.title)
            .text("name", &self.name)
            .text("lab", &self.lab)
            .text("guide", &self.guide)
            .int("alias", self.alias)
            .bool("program", self.has_program)
            .bool("packed", self.is_packed || needs_packing);
        for (key, number) in [("saved_at_ms", self.saved_at_ms), ("edition", self.edition)] {
            if let Some(number) = number {
                header.int(key, number);
            }
        }
        let Attachments { processes, tests } = &self.attachments;
        for (key, text) in [("processes", processes), ("tests", tests)] {
            if let Some(text) = text {
                header.text(key, text);
            }
        }
        if needs_packing {
            format!("{}\n{}", header.end(), pack(&self.body))
        } else {
            format!("{}\n{}", header.end(), self.body)
        }
    }

    pub(crate) fn parse(value: &str) -> Option<Item> {
        let (header, body) = value.split_once('\n')?;
        Item::from_parts(header, body).ok()
    }

    fn from_parts(header: &str, body: &str) -> Result<Item, InputError> {
        let mut header = JsonValue::parse(header)?.object()?;
        let field = header.need("version")?;
        let Some(version) = Version::parse(&field.string()?) else {
            return field.error("expected a kind, an id and a revision");
        };
        let [saved_at_ms, edition] =
            ["saved_at_ms", "edition"].map(|key| header.take(key)?.int(0, u64::MAX).ok());
        let [processes, tests] = ["processes", "tests"].map(|key| header.take(key)?.string().ok());
        Ok(Item {
            version,
            title: header.need("title")?.string()?,
            name: header.need("name")?.string()?,
            lab: header.need("lab")?.string()?,
            saved_at_ms,
            edition,
            attachments: Attachments { processes, tests },
            has_program: header.need("program")?.bool()?,
            alias: header.need("alias")?.int(0, u64::MAX)?,
            guide: header.need("guide")?.string()?,
            body: body.into(),
            is_packed: header.need("packed")?.bool()?,
        })
    }
}

/// A string in a JSON object.
pub(crate) fn text_field(json: &str, key: &'static str) -> Option<String> {
    let mut object = JsonValue::parse(json).ok()?.object().ok()?;
    object.take(key)?.string().ok()
}
