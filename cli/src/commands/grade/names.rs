//! Decodes the names of files that are not in UTF-8. Windows writes ZIP archives in a code page
//! that they do not name.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, WINDOWS_1252};
use yore::code_pages::CP850;

/// Two East Asian characters. No Western name has this many accented letters in a row.
const FOREIGN_RUN_BYTES: usize = 4;
/// The start of Unicode's Greek block.
const FIRST_NON_LATIN: char = '\u{370}';

#[derive(Clone, Copy)]
pub(super) enum NameEncoding {
    Utf8,
    /// It has all Latin letters of code page 437, which the ZIP format prescribes, in the same
    /// places.
    Cp850,
    Other(&'static Encoding),
}

impl NameEncoding {
    /// Guesses from all names of an archive or folder together, since one name is little evidence.
    pub(super) fn detect<'a>(names: impl Iterator<Item = &'a [u8]>) -> NameEncoding {
        let sample = names
            .filter(|name| str::from_utf8(name).is_err())
            .collect::<Vec<_>>()
            .join(&b'\n');
        if sample.is_empty() {
            return NameEncoding::Utf8;
        }
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(&sample, true);
        // The detector knows no Western DOS code page, so it is only trusted with words in other
        // scripts. A few Japanese names look Western to it without a hint.
        let guesses =
            [None, Some(&b"jp"[..])].map(|domain| detector.guess(domain, Utf8Detection::Deny));
        if let Some(guess) = guesses
            .into_iter()
            .find(|guess| gives_other_script(guess, &sample))
        {
            return NameEncoding::Other(guess);
        }
        let windows = NameEncoding::Other(WINDOWS_1252);
        let oddities = |encoding: NameEncoding| count_oddities(&encoding.decode(&sample));
        if oddities(windows) < oddities(NameEncoding::Cp850) {
            windows
        } else {
            NameEncoding::Cp850
        }
    }

    pub(super) fn decode(self, name: &[u8]) -> String {
        match (self, str::from_utf8(name)) {
            (NameEncoding::Cp850, Err(_)) => CP850.decode(name).into(),
            (NameEncoding::Other(encoding), Err(_)) => {
                encoding.decode_without_bom_handling(name).0.into()
            }
            _ => String::from_utf8_lossy(name).into(),
        }
    }

    /// A clause that names the encoding, if it was guessed.
    pub(super) fn warning(self) -> Option<String> {
        let name = match self {
            NameEncoding::Utf8 => return None,
            NameEncoding::Cp850 => "code page 850",
            NameEncoding::Other(encoding) => encoding.name(),
        };
        Some(format!(
            "some file names are not UTF-8 and were read as {name}"
        ))
    }
}

/// Whether at least a third of the words that depend on the encoding have no Latin letter.
fn gives_other_script(encoding: &'static Encoding, names: &[u8]) -> bool {
    let (text, _) = encoding.decode_without_bom_handling(names);
    let words = || {
        text.split(|c: char| c.is_ascii() && !c.is_ascii_alphabetic())
            .filter(|word| !word.is_ascii())
    };
    let is_foreign = |word: &&str| {
        word.chars().all(|c| c >= FIRST_NON_LATIN)
            && encoding.encode(word).0.len() >= FOREIGN_RUN_BYTES
    };
    3 * words().filter(is_foreign).count() >= words().count()
}

/// Counts what a wrong code page makes of accented letters: symbols, and capitals within a word.
fn count_oddities(text: &str) -> usize {
    let pairs = [' '].into_iter().chain(text.chars()).zip(text.chars());
    pairs
        .filter(|(previous, c)| {
            !c.is_ascii() && (!c.is_alphabetic() || c.is_uppercase() && previous.is_lowercase())
        })
        .count()
}

#[test]
fn names_in_code_pages_are_decoded() {
    let western = [
        "Müller/Möller.py",
        "Søren/João.py",
        "Weiß/a.py",
        "Weiß/Jääskeläinen.py",
        "Çelik",
        "Émile",
        "Óscar",
        "Ødegaard",
    ];
    let western = western.map(|name| (CP850.encode_lossy(name, b'?'), name));
    let others = [
        (WINDOWS_1252, "Müller/José.py"),
        (encoding_rs::IBM866, "Иванова Мария/lock.py"),
        (encoding_rs::SHIFT_JIS, "田中太郎/課題.py"),
        (encoding_rs::GBK, "王小明/作业.py"),
        (encoding_rs::EUC_KR, "김민준/과제.py"),
    ];
    for (bytes, name) in western
        .into_iter()
        .chain(others.map(|(encoding, name)| (encoding.encode(name).0, name)))
    {
        assert_eq!(
            NameEncoding::detect([&*bytes].into_iter()).decode(&bytes),
            name
        );
    }
}
