//! Decodes the names of files that are not in UTF-8. Windows writes ZIP archives in a code page
//! that they do not name.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, WINDOWS_1252};
use yore::CodePage;
use yore::code_pages::{CP737, CP850, CP852, CP857};

/// Two East Asian characters. No Western name has this many accented letters in a row.
const FOREIGN_RUN_BYTES: usize = 4;
/// The start of Unicode's Greek block.
const FIRST_NON_LATIN: char = '\u{370}';

/// Includes the ordinal signs, as in nº 2.
const WESTERN_LETTERS: &str = "àáâãäåæçèéêëìíîïðñòóôõöøùúûüýþßœšžªº";
/// Each with the letters of its languages. The first wins a tie: it has all Latin letters of code
/// page 437, which the ZIP format prescribes, in the same places.
const LATIN_ENCODINGS: [(NameEncoding, &str); 4] = [
    (NameEncoding::Dos(850, &CP850), WESTERN_LETTERS),
    (NameEncoding::Other(WINDOWS_1252), WESTERN_LETTERS),
    (NameEncoding::Dos(857, &CP857), "âçğıİöşü"),
    (
        NameEncoding::Dos(852, &CP852),
        "áâäăąćčďđéěęíîľłńňóôöőřśšşťţúüůűýźżž",
    ),
];

#[derive(Clone, Copy)]
pub(super) enum NameEncoding {
    Utf8,
    Dos(u16, &'static dyn CodePage),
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
        if is_greek(&CP737.decode(&sample)) {
            return NameEncoding::Dos(737, &CP737);
        }
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(&sample, true);
        // The detector knows no Latin DOS code page, so it is only trusted with words in other
        // scripts. A few Japanese names look Western to it without a hint.
        let guesses =
            [None, Some(&b"jp"[..])].map(|domain| detector.guess(domain, Utf8Detection::Deny));
        if let Some(guess) = guesses
            .into_iter()
            .find(|guess| gives_other_script(guess, &sample))
        {
            return NameEncoding::Other(guess);
        }
        LATIN_ENCODINGS
            .into_iter()
            .min_by_key(|(encoding, letters)| count_oddities(&encoding.decode(&sample), letters))
            .map_or(NameEncoding::Utf8, |(encoding, _)| encoding)
    }

    pub(super) fn decode(self, name: &[u8]) -> String {
        match (self, str::from_utf8(name)) {
            (NameEncoding::Dos(_, page), Err(_)) => page.decode_lossy(name).into(),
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
            NameEncoding::Dos(number, _) => &format!("code page {number}"),
            NameEncoding::Other(encoding) => encoding.name(),
        };
        Some(format!(
            "some file names are not UTF-8 and were read as {name}"
        ))
    }
}

/// The words that depend on the encoding.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| c.is_ascii() && !c.is_ascii_alphabetic())
        .filter(|word| !word.is_ascii())
}

/// Whether most words have a Greek ending and, unless they are in capitals, one accent. The letters
/// alone would not do, since Russian uses the same bytes.
fn is_greek(text: &str) -> bool {
    let fits = |word: &&str| {
        let accents = word.matches(|c| "άέήίόύώΆΈΉΊΌΎΏ".contains(c)).count();
        word.chars().count() > 2
            && word.chars().all(|c| ('Ά'..='ώ').contains(&c))
            && word.ends_with(|c| "αάηήοόυύωώςΗΥΣ".contains(c))
            && (accents == 1 || word.chars().all(char::is_uppercase))
    };
    2 * words(text).filter(fits).count() > words(text).count()
}

/// Whether at least a third of the words have no Latin letter.
fn gives_other_script(encoding: &'static Encoding, names: &[u8]) -> bool {
    let (text, _) = encoding.decode_without_bom_handling(names);
    let is_foreign = |word: &&str| {
        word.chars().all(|c| c >= FIRST_NON_LATIN)
            && encoding.encode(word).0.len() >= FOREIGN_RUN_BYTES
    };
    3 * words(&text).filter(is_foreign).count() >= words(&text).count()
}

/// Counts what a wrong code page makes of accented letters: characters other than `letters`,
/// capitals within a word, and vowels in unusual places.
fn count_oddities(text: &str, letters: &str) -> usize {
    let letters = letters.to_uppercase() + letters;
    let padded: Vec<char> = format!(" {text} ").chars().collect();
    padded
        .array_windows()
        .filter(|&&[previous, c, next]| is_odd(previous, c, next, &letters))
        .count()
}

/// Whether `c` is unlikely between these neighbours, in a language with these accented `letters`.
fn is_odd(previous: char, c: char, next: char, letters: &str) -> bool {
    if c.is_ascii() {
        return false;
    }
    if !letters.contains(c) {
        return true;
    }

    // As in "mÜller" and "MÜller".
    let is_second_capital = previous.is_uppercase() && next.is_lowercase();
    if c.is_uppercase() && (previous.is_lowercase() || is_second_capital) {
        return true;
    }

    // The Western code pages have these in the places of ł, ć, Ł, ń, ı, ğ and Ğ.
    match c {
        'ê' | 'å' | 'õ' | 'ä' if "aeioy".contains(previous) => true,
        'ê' => "oóy".contains(next),
        'Ø' => "aou".contains(next),
        'õ' => next == 's',
        'ì' | 'º' | 'ª' => next.is_alphabetic(),
        _ => false,
    }
}
