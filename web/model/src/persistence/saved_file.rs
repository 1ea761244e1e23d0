//! An opened history or memory trace, as stored for a reload. The format is private to the page.

use lightcone_base::json::{InputError, JsonObject};
use lightcone_base::json::{JsonValue, ObjectReader};

const FORMAT: &str = "lightcone-opened/1";
/// Longest text stored, in bytes. Session storage holds about five million characters, shared with
/// the run.
pub(crate) const SAVED_TEXT_BYTES_MAX: usize = 3_000_000;

#[derive(Clone, Debug, PartialEq)]
pub struct SavedFile {
    /// The file name.
    pub name: String,
    /// View settings, in a format that the panel chooses.
    pub settings: String,
    /// `None` if it was too long to store.
    pub text: Option<String>,
}

impl SavedFile {
    /// Omits the text unless there is `include_text`.
    pub fn to_json(&self, include_text: bool) -> String {
        let mut o = JsonObject::new();
        o.text("format", FORMAT)
            .text("name", &self.name)
            .text("how", &self.settings);
        if let Some(text) = self
            .text
            .as_ref()
            .filter(|text| include_text && text.len() <= SAVED_TEXT_BYTES_MAX)
        {
            o.text("text", text);
        }
        o.end()
    }

    pub fn parse(text: &str) -> Result<SavedFile, InputError> {
        let mut o = parse_saved_object(text, FORMAT)?;
        let name = o.need("name")?.string()?;
        let settings = o.need("how")?.string()?;
        let text = o.take("text").map(|text| text.string()).transpose()?;
        Ok(SavedFile {
            name,
            settings,
            text,
        })
    }
}

/// Parses a stored object, and fails unless its `format` is `expected_format`.
pub fn parse_saved_object<'a>(
    text: &'a str,
    expected_format: &str,
) -> Result<ObjectReader<'a>, InputError> {
    let mut o = JsonValue::parse(text)?.object()?;
    let format = o.need("format")?;
    if format.string()? != expected_format {
        return format.error("this was saved by a different version of Lightcone");
    }
    Ok(o)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_of_an_oversized_file_is_saved() {
        let file = |length: usize| SavedFile {
            name: "ö.edn".into(),
            settings: "lock".into(),
            text: Some("\n".repeat(length)),
        };
        let round_trip = |file: &SavedFile, include_text| {
            SavedFile::parse(&file.to_json(include_text)).expect("saved text parses")
        };
        let without_text = SavedFile {
            text: None,
            ..file(0)
        };
        assert_eq!(round_trip(&file(9), true), file(9));
        assert_eq!(round_trip(&file(9), false), without_text);
        assert_eq!(
            round_trip(&file(SAVED_TEXT_BYTES_MAX + 1), true),
            without_text
        );
        let json = file(9).to_json(true);
        assert!(
            (0..json.len())
                .filter(|end| json.is_char_boundary(*end))
                .all(|end| SavedFile::parse(&json[..end]).is_err())
        );
    }
}
