//! An opened history or memory trace, as stored for a reload. The format is private to the page.

use super::kept_object;
use lightcone_core::base::json::{InputError, JsonObject};

const FORMAT: &str = "lightcone-opened/1";
/// Longest text stored, in bytes. Session storage holds about five million characters, shared with the run.
pub(crate) const TEXT_MAX: usize = 3_000_000;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Opened {
    /// The file name.
    pub name: String,
    /// View settings, in a format that the panel chooses.
    pub how: String,
    /// `None` if it was too long to store.
    pub text: Option<String>,
}

impl Opened {
    /// Omits the text unless there is `room`.
    pub(crate) fn to_json(&self, room: bool) -> String {
        let mut o = JsonObject::new();
        o.text("format", FORMAT).text("name", &self.name).text("how", &self.how);
        if let Some(text) = self.text.as_ref().filter(|text| room && text.len() <= TEXT_MAX) {
            o.text("text", text);
        }
        o.end()
    }

    pub(crate) fn parse(text: &str) -> Result<Opened, InputError> {
        let mut o = kept_object(text, FORMAT)?;
        let (name, how) = (o.need("name")?.string()?, o.need("how")?.string()?);
        let text = o.take("text").map(|text| text.string()).transpose()?;
        Ok(Opened { name, how, text })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_too_long_is_kept_by_its_name() {
        let opened =
            |length: usize| Opened { name: "ö.edn".into(), how: "lock".into(), text: Some("\n".repeat(length)) };
        let again = |opened: &Opened, room| Opened::parse(&opened.to_json(room)).expect("it was just written");
        let without = Opened { text: None, ..opened(0) };
        assert_eq!(again(&opened(9), true), opened(9));
        assert_eq!(again(&opened(9), false), without);
        assert_eq!(again(&opened(TEXT_MAX + 1), true), without);
        let kept = opened(9).to_json(true);
        assert!(
            (0..kept.len()).filter(|end| kept.is_char_boundary(*end)).all(|end| Opened::parse(&kept[..end]).is_err())
        );
    }
}
