//! Tells large edits from small ones, so that the user can find the version before one.

use super::{Item, Kind, text_field};
use lightcone_base::json::JsonValue;
use strum::{EnumString, IntoStaticStr};
use xxhash_rust::xxh64::xxh64;

/// An edit is large if it removes so many phrases, which is more than a line of a script has.
const LARGE_EDIT_PHRASES_MIN: u32 = 20;
/// It is also large if it removes half of a short text, and more than retyping two words would.
const REPLACED_PHRASES_MIN: u32 = 7;

/// What has replaced a version. These names are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Replacement {
    Edit,
    /// An edit that removed much text, such as pasting over it.
    LargeEdit,
    Deletion,
}

impl Replacement {
    pub(super) fn between(old: &Item, new: &Item) -> Replacement {
        let [old, new] = [old, new].map(user_text);
        let removed = removed_phrases(&old, &new);
        let is_replaced =
            removed >= REPLACED_PHRASES_MIN && 2 * removed >= removed_phrases(&old, "");
        if is_replaced || removed >= LARGE_EDIT_PHRASES_MIN {
            Replacement::LargeEdit
        } else {
            Replacement::Edit
        }
    }
}

/// What the user has typed. The rest of a scripted run comes and goes with each half-typed line.
fn user_text(item: &Item) -> String {
    let body = item.body();
    let scripts = (item.version.kind == Kind::Run).then(|| scripts_of_session(&body));
    scripts.flatten().unwrap_or(body)
}

/// The text of each branch: its script as it stands in the editor, or else its whole scenario.
fn scripts_of_session(json: &str) -> Option<String> {
    let mut session = JsonValue::parse(json).ok()?.object().ok()?;
    let mut texts = String::new();
    for branch in session.take("branches")?.list().ok()? {
        let scenario = branch.object().ok()?.take("scenario")?.string().ok()?;
        let script = ["faulty_script", "mermaid", "script"]
            .into_iter()
            .find_map(|key| text_field(&scenario, key));
        texts += &script.unwrap_or(scenario);
        texts.push('\n');
    }
    Some(texts)
}

/// About how many sequences of three words `old` has that `new` lacks. Numbers do not count, since
/// any edit of a run shifts its times.
fn removed_phrases(old: &str, new: &str) -> u32 {
    const BUCKETS: usize = 4_096;
    let mut surplus = vec![0_i32; BUCKETS];
    for (text, change) in [(old, 1), (new, -1)] {
        let words = text.split(|c: char| !c.is_alphanumeric());
        let mut phrase = [0; 3];
        for word in words.filter(|word| word.contains(char::is_alphabetic)) {
            phrase = [phrase[1], phrase[2], xxh64(word.as_bytes(), 0)];
            let hash = phrase[0].rotate_left(2) ^ phrase[1].rotate_left(1) ^ phrase[2];
            surplus[hash as usize % BUCKETS] += change;
        }
    }
    surplus
        .iter()
        .map(|count| count.max(&0).unsigned_abs())
        .sum()
}
