//! Reads the files of built-in scenarios at compile time.
//!
//! The parser only finds where each value starts and ends, so a [`BuiltinScenario`] consists of
//! slices of its file and costs nothing at start-up. The scenario and its steps are validated when
//! they are used, and by each lab's tests.

use crate::BuiltinScenario;

/// Declares a lab's built-in scenarios, as a `&'static [BuiltinScenario]` in the given order.
///
/// Each id names a file `scenarios/ID.json` beside the calling source file. It holds an object with
/// these keys:
///
/// | Key | Value |
/// |---|---|
/// | `description` | What to watch for. |
/// | `stop_ms` | A time by which the scenario has made its point, in whole milliseconds. It is only for scripts: the page follows the steps. |
/// | `lesson` | Optional, and `true` if present. See [`BuiltinScenario::is_lesson`]. |
/// | `scenario` | The scenario, as in any scenario file. |
/// | `based_on` | Instead of `scenario`: the id of another built-in scenario, whose `scenario` is reused. |
/// | `title` | Optional. Replaces the scenario's title. |
/// | `broken` | Optional. Switches to set in the scenario's `setup.broken`. |
/// | `panels` | Optional. Ids of the views that it opens with. A lesson names the left pane's first. |
/// | `steps` | Optional. They are outside `scenario` because they would lengthen every link. |
///
/// Strings outside `scenario` and `steps` cannot contain escapes, so write quotation marks as “ and
/// ”.
#[macro_export]
macro_rules! builtin_scenarios {
    ($($id:literal),+ $(,)?) => {{
        use $crate::scenario_file::ScenarioFile;
        const FILES: &[ScenarioFile] = &[$(ScenarioFile::parse($id, include_str!(concat!("scenarios/", $id, ".json")))),+];
        &[$({
            const FILE: &ScenarioFile = ScenarioFile::find(FILES, $id).expect("FILES has a file for every id");
            const BROKEN: [&str; FILE.broken.count()] = FILE.broken.to_array();
            const PANELS: [&str; FILE.panels.count()] = FILE.panels.to_array();
            FILE.to_builtin(FILES, &BROKEN, &PANELS)
        }),+]
    }};
}

/// The values in the file of a built-in scenario.
#[derive(Debug)]
pub struct ScenarioFile {
    id: &'static str,
    description: Option<&'static str>,
    stop_ms: Option<u64>,
    is_lesson: bool,
    scenario: Option<&'static str>,
    based_on: Option<&'static str>,
    title: Option<&'static str>,
    steps: Option<&'static str>,
    pub broken: StringList,
    pub panels: StringList,
}

impl ScenarioFile {
    /// # Panics
    /// If the text is not an object with the documented keys. In a constant, that is a compile
    /// error.
    pub const fn parse(id: &'static str, text: &'static str) -> ScenarioFile {
        let empty_list = StringList(Cursor { id, rest: "[]" });
        let mut file = ScenarioFile {
            id,
            description: None,
            stop_ms: None,
            is_lesson: false,
            scenario: None,
            based_on: None,
            title: None,
            steps: None,
            broken: empty_list,
            panels: empty_list,
        };
        let mut cursor = Cursor { id, rest: text };
        cursor.require(b'{', "expected an object");
        loop {
            let key = cursor.string();
            cursor.require(b':', "expected a colon after a key");
            match key.as_bytes() {
                b"description" => file.description = Some(cursor.string()),
                b"stop_ms" => file.stop_ms = Some(cursor.integer()),
                b"lesson" => {
                    cursor.require_true();
                    file.is_lesson = true;
                }
                b"scenario" => file.scenario = Some(cursor.object_or_list()),
                b"based_on" => file.based_on = Some(cursor.string()),
                b"title" => file.title = Some(cursor.string()),
                b"steps" => file.steps = Some(cursor.object_or_list()),
                b"broken" => {
                    file.broken = StringList(Cursor {
                        id,
                        rest: cursor.object_or_list(),
                    })
                }
                b"panels" => {
                    file.panels = StringList(Cursor {
                        id,
                        rest: cursor.object_or_list(),
                    })
                }
                _ => fail(
                    id,
                    "unknown key; see the documentation of builtin_scenarios!",
                ),
            }
            if !cursor.accept(b',') {
                cursor.require(b'}', "expected a comma or a closing brace after a value");
                return file;
            }
        }
    }

    pub const fn find<'a>(mut files: &'a [ScenarioFile], id: &str) -> Option<&'a ScenarioFile> {
        while let [file, rest @ ..] = files {
            // `==` is not available in constants.
            if file.id.as_bytes().eq_ignore_ascii_case(id.as_bytes()) {
                return Some(file);
            }
            files = rest;
        }
        None
    }

    /// The caller passes the two lists because a constant function cannot allocate them.
    ///
    /// # Panics
    /// If a required key is missing, or `based_on` names none of `files`.
    pub const fn to_builtin(
        &self,
        files: &[ScenarioFile],
        broken: &'static [&'static str],
        panels: &'static [&'static str],
    ) -> BuiltinScenario {
        let (Some(description), Some(stop_ms)) = (self.description, self.stop_ms) else {
            fail(self.id, "`description` and `stop_ms` are required")
        };
        let scenario = match (self.scenario, self.based_on) {
            (Some(scenario), None) => scenario,
            (None, Some(base)) => match ScenarioFile::find(files, base) {
                Some(ScenarioFile {
                    scenario: Some(scenario),
                    ..
                }) => *scenario,
                _ => fail(
                    self.id,
                    "`based_on` must name a listed file that has a `scenario`",
                ),
            },
            _ => fail(
                self.id,
                "exactly one of `scenario` and `based_on` is required",
            ),
        };
        let builtin = BuiltinScenario::new(self.id, stop_ms * 1000, scenario, description);
        BuiltinScenario {
            title: self.title,
            steps: self.steps,
            is_lesson: self.is_lesson,
            ..builtin.broken(broken).with_views(panels)
        }
    }
}

/// The text of a JSON list of strings.
#[derive(Clone, Copy, Debug)]
pub struct StringList(Cursor);

impl StringList {
    pub const fn count(self) -> usize {
        self.read_into(&mut [])
    }

    pub const fn to_array<const N: usize>(self) -> [&'static str; N] {
        let mut items = [""; N];
        self.read_into(&mut items);
        items
    }

    /// Stores as many strings as fit, and returns the number of all.
    const fn read_into(self, items: &mut [&'static str]) -> usize {
        let StringList(mut cursor) = self;
        cursor.require(b'[', "expected a list of strings");
        let mut count = 0;
        while !cursor.accept(b']') {
            if count > 0 {
                cursor.require(b',', "expected a comma between strings");
            }
            let item = cursor.string();
            if count < items.len() {
                items[count] = item;
            }
            count += 1;
        }
        count
    }
}

/// The unread part of a file. Every method first skips white space.
#[derive(Clone, Copy, Debug)]
struct Cursor {
    /// The scenario's id, for error messages.
    id: &'static str,
    rest: &'static str,
}

impl Cursor {
    const fn unread_bytes(&mut self) -> &'static [u8] {
        self.rest = self.rest.trim_ascii_start();
        self.rest.as_bytes()
    }

    const fn take(&mut self, len: usize) -> &'static str {
        let (taken, rest) = self.rest.split_at(len);
        self.rest = rest;
        taken
    }

    /// Skips `byte` if it is next.
    const fn accept(&mut self, byte: u8) -> bool {
        let is_next = matches!(self.unread_bytes(), [first, ..] if *first == byte);
        if is_next {
            self.take(1);
        }
        is_next
    }

    const fn require(&mut self, byte: u8, error: &str) {
        if !self.accept(byte) {
            fail(self.id, error);
        }
    }

    const fn require_true(&mut self) {
        match self.unread_bytes() {
            [b't', b'r', b'u', b'e', ..] => self.take("true".len()),
            _ => fail(self.id, "expected true"),
        };
    }

    const fn integer(&mut self) -> u64 {
        let mut unread = self.unread_bytes();
        while let [b'0'..=b'9', rest @ ..] = unread {
            unread = rest;
        }
        match u64::from_str_radix(self.take(self.rest.len() - unread.len()), 10) {
            Ok(number) => number,
            Err(_) => fail(self.id, "expected a whole number"),
        }
    }

    /// The contents of a string. Resolving an escape would need an allocation.
    const fn string(&mut self) -> &'static str {
        self.require(b'"', "expected a string");
        let mut unread = self.rest.as_bytes();
        loop {
            unread = match unread {
                [b'"', ..] => break,
                [b'\\', ..] => fail(self.id, "only `scenario` and `steps` may contain escapes"),
                [_, rest @ ..] => rest,
                [] => fail(self.id, "a string is not closed"),
            };
        }
        let contents = self.take(self.rest.len() - unread.len());
        self.take(1);
        contents
    }

    /// The JSON text of an object or a list.
    const fn object_or_list(&mut self) -> &'static str {
        let [b'{' | b'[', unread @ ..] = self.unread_bytes() else {
            fail(self.id, "expected an object or a list")
        };
        let mut unread = unread;
        let mut depth = 1;
        let mut in_string = false;
        while depth > 0 {
            let [byte, rest @ ..] = unread else {
                fail(self.id, "an object or a list is not closed")
            };
            unread = rest;
            match (*byte, rest) {
                (b'\\', [_escaped, rest @ ..]) => unread = rest,
                (b'"', _) => in_string = !in_string,
                (b'{' | b'[', _) if !in_string => depth += 1,
                (b'}' | b']', _) if !in_string => depth -= 1,
                _ => {}
            }
        }
        self.take(self.rest.len() - unread.len())
    }
}

/// Panics with the file's name and the error. A panic in a constant can format only a single
/// string.
const fn fail(id: &str, error: &str) -> ! {
    let mut buffer = [0; 512];
    let mut len = 0;
    let mut parts: &[&str] = &["scenarios/", id, ".json: ", error];
    while let [part, rest @ ..] = parts {
        buffer
            .split_at_mut(len)
            .1
            .split_at_mut(part.len())
            .0
            .copy_from_slice(part.as_bytes());
        len += part.len();
        parts = rest;
    }
    match str::from_utf8(buffer.split_at(len).0) {
        Ok(message) => panic!("{}", message),
        Err(_) => panic!("{}", error),
    }
}
