//! Matches words against a phrase, in the notation of `ScriptProfile::phrases`.
//!
//! A *pattern* consists of *parts*, separated by spaces. A part that starts with `$`, `#` or `@` is
//! a *variable*, and matching *binds* it to words. `@a+` binds a list such as `P1, P2 and P3`.

use crate::cleanup::is_number;
use crate::names::{CONNECTIVES, is_doubtful};
use crate::vocabulary::Vocabulary;
use crate::words::{Word, find_keyword, implied, is_any, join_words, merge};
use lightcone_base::json::quote;

/// The words that each variable stands for.
type Bindings<'a> = Vec<(&'a str, Word)>;

/// Several words as one payload, unless they may also say to whom, when or how it is sent.
fn payload(words: &[Word], vocabulary: &Vocabulary) -> Option<Word> {
    let says_more = |word: &Word| {
        is_any(word, CONNECTIVES) || vocabulary.is_process(word) || word.text.starts_with('(')
    };
    if words.iter().any(says_more) {
        return None;
    }
    match words {
        [only] if only.is("it") => return None,
        [only] if only.key.is_none() && !only.text.starts_with('\'') => return Some(only.clone()),
        _ => {}
    }

    // Only plain words can be joined into one quoted text.
    let has_syntax =
        |word: &Word| word.is_quoted() || word.is_comma() || word.text.starts_with(['[', '{']);
    if words.iter().any(has_syntax) {
        return None;
    }
    let text = quote(join_words(words).trim_matches('\''));
    Some(merge(&words[0].with_text(""), words.last()?, text))
}

/// Matches one part of a pattern against all of `words`, which must not be empty.
fn bind_part<'a>(part: &'a str, words: &[Word], vocabulary: &Vocabulary) -> Option<Bindings<'a>> {
    let word = &words[0];
    let name = part.trim_end_matches('+');
    if let Some((key, value)) = part.split_once('=') {
        return Some(vec![
            (key, word.with_text(word.key.as_ref()?)),
            (value, word.with_text(&word.text)),
        ]);
    }

    // In a list of several processes, `and` and commas are only separators.
    let members = words
        .iter()
        .filter(|word| words.len() == 1 || !is_any(word, "and|,"));
    let fits = match &part[..1] {
        "$" if part.ends_with('+') => return Some(vec![(name, payload(words, vocabulary)?)]),
        _ if word.key.is_some() => false,
        "$" => !is_doubtful(word),
        "#" => is_number(word.text.trim_start_matches('-')),
        "@" => members.clone().all(|word| vocabulary.is_process(word)),
        _ => find_keyword(&word.text, part.split('|')).is_some(),
    };
    fits.then(|| members.map(|word| (name, word.clone())).collect())
}

/// Matches a whole pattern against all of `words`, by backtracking.
fn bind<'a>(pattern: &[&'a str], words: &[Word], vocabulary: &Vocabulary) -> Option<Bindings<'a>> {
    let Some((part, later)) = pattern.split_first() else {
        return words.is_empty().then(Vec::new);
    };
    let required = part.trim_end_matches('?');
    let longest = if required.ends_with('+') {
        words.len()
    } else {
        words.len().min(1)
    };

    // Give this part as few words as possible, and none only as a last resort.
    for len in 1..=longest {
        if let Some(first) = bind_part(required, &words[..len], vocabulary)
            && let Some(rest) = bind(later, &words[len..], vocabulary)
        {
            return Some([first, rest].concat());
        }
    }
    let is_optional = part.ends_with('?');
    if is_optional {
        bind(later, words, vocabulary)
    } else {
        None
    }
}

/// If `words` fit the pattern, returns `meaning` with its variables replaced by the bound words.
pub(super) fn rewrite(
    (pattern, meaning): (&str, &str),
    words: &[Word],
    vocabulary: &Vocabulary,
) -> Option<Vec<Word>> {
    let bindings = bind(&Vec::from_iter(pattern.split(' ')), words, vocabulary)?;
    let mut result = Vec::new();
    for part in meaning.split(' ') {
        let (key, value) = match part.split_once('=') {
            Some((key, value)) => (Some(key), value),
            None => (None, part),
        };
        let start = result.len();
        if value.starts_with(['$', '#', '@']) {
            let bound = bindings.iter().filter(|(name, _)| *name == value);
            result.extend(bound.map(|(_, word)| word.clone()));
        } else {
            result.push(implied(words.first()?, value));
        }
        // An optional variable may have matched nothing. Then there is no word to take the key.
        if let Some(word) = result.get_mut(start) {
            word.key = key.map(String::from);
        }
    }
    Some(result)
}
