//! A minimal JSON builder, and number formatting.

/// A string as JSON, with its quotes.
pub fn quote(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 2);
    push_quoted(&mut out, text);
    out
}

/// Appends a quoted string, with a fast path for the common case that nothing needs escaping.
fn push_quoted(out: &mut String, text: &str) {
    if text.bytes().any(|b| b < b' ' || b == b'"' || b == b'\\') {
        out.push_str(&serde_json::to_string(text).expect("every string has a JSON form"));
        return;
    }
    out.push('"');
    out.push_str(text);
    out.push('"');
}

/// Microseconds as milliseconds, with as many decimals as needed: `10.5`.
pub fn millis_text(us: u64) -> String {
    format_fixed_point(us, 3)
}

/// Parts per million as a probability: `0.25`.
pub fn probability_text(ppm: u32) -> String {
    format_fixed_point(u64::from(ppm), 6)
}

fn format_fixed_point(n: u64, places: u32) -> String {
    let unit = 10u64.pow(places);
    let integer_part = n / unit;
    let fraction_part = n % unit;
    if fraction_part == 0 {
        return integer_part.to_string();
    }
    let fraction_part = format!("{fraction_part:0width$}", width = places as usize);
    format!("{integer_part}.{}", fraction_part.trim_end_matches('0'))
}

/// Pretty-prints valid JSON.
pub fn pretty(json: &str) -> String {
    let mut out = String::with_capacity(json.len() * 2);
    let mut in_string = false;
    let mut escaped = false;
    let mut depth = 0usize;
    let new_line = |out: &mut String, depth: usize| {
        out.push('\n');
        out.extend(std::iter::repeat_n("  ", depth));
    };
    let mut previous = ' ';
    for c in json.chars() {
        if in_string {
            in_string = escaped || c != '"';
            escaped = !escaped && c == '\\';
            out.push(c);
            previous = c;
            continue;
        }
        match c {
            ' ' | '\t' | '\n' | '\r' => continue,
            ']' | '}' => {
                depth -= 1;
                if !matches!(previous, '[' | '{') {
                    new_line(&mut out, depth);
                }
            }
            _ if matches!(previous, '[' | '{') => new_line(&mut out, depth),
            _ => {}
        }
        out.push(c);
        match c {
            '"' => in_string = true,
            '[' | '{' => depth += 1,
            ',' => new_line(&mut out, depth),
            ':' => out.push(' '),
            _ => {}
        }
        previous = c;
    }
    out
}

/// Initial capacity, so that short objects need one allocation. Cuts writing two million records
/// from 13 s to 11 s.
const INITIAL_CAPACITY_BYTES: usize = 120;

/// Builds one JSON object as text, fields in the order in which they are given.
#[derive(Clone, Debug, Default)]
pub struct JsonObject {
    /// Empty until the first field is added. Lacks the closing brace.
    text: String,
    discards_lists: bool,
}

impl JsonObject {
    pub fn new() -> JsonObject {
        JsonObject::default()
    }

    /// For a caller that will not read the object. Lists are left out, since they may be long.
    pub fn unread() -> JsonObject {
        JsonObject {
            text: String::new(),
            discards_lists: true,
        }
    }

    fn begin_field(&mut self, key: &str) -> &mut String {
        if self.text.is_empty() {
            self.text.reserve(INITIAL_CAPACITY_BYTES);
            self.text.push('{');
        } else {
            self.text.push(',');
        }
        push_quoted(&mut self.text, key);
        self.text.push(':');
        &mut self.text
    }

    /// A field whose value is JSON already.
    pub fn raw(&mut self, key: &str, json: &str) -> &mut Self {
        self.begin_field(key).push_str(json);
        self
    }

    pub fn text(&mut self, key: &str, value: &str) -> &mut Self {
        push_quoted(self.begin_field(key), value);
        self
    }

    pub fn int(&mut self, key: &str, value: impl Into<i128>) -> &mut Self {
        let value = value.into();
        let mut digits = itoa::Buffer::new();
        // Formatting an `i128` takes four times as long as an `i64`.
        let digits = match i64::try_from(value) {
            Ok(value) => digits.format(value),
            Err(_) => digits.format(value),
        };
        self.raw(key, digits)
    }

    pub fn bool(&mut self, key: &str, value: bool) -> &mut Self {
        self.raw(key, if value { "true" } else { "false" })
    }

    /// A list of values that are JSON already.
    pub fn list<S: AsRef<str>>(
        &mut self,
        key: &str,
        items: impl IntoIterator<Item = S>,
    ) -> &mut Self {
        if self.discards_lists {
            return self;
        }
        self.raw(key, &list(items))
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    /// The finished text; the object is empty afterwards.
    pub fn end(&mut self) -> String {
        if self.text.is_empty() {
            return "{}".into();
        }
        self.text.push('}');
        std::mem::take(&mut self.text)
    }
}

/// A JSON list of values that are JSON already.
pub fn list<S: AsRef<str>>(items: impl IntoIterator<Item = S>) -> String {
    let mut text = String::from("[");
    for item in items {
        if text.len() > 1 {
            text.push(',');
        }
        text.push_str(item.as_ref());
    }
    text.push(']');
    text
}
