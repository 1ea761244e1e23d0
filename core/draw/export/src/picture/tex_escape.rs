//! Escapes text to ASCII LaTeX that works with the standard OT1 fonts.

mod alphabets;

pub(crate) use alphabets::alphabet_macros;
pub(super) use alphabets::escape_letter;

use crate::is_control_or_line_break;
use std::fmt::Write;

/// A TeX accent command and the letters that it can write.
struct Accent {
    command: &'static str,
    letters: &'static str,
    /// The same letters without the accent.
    bases: &'static str,
}

const ACCENTS: [Accent; 13] = [
    Accent {
        command: "`",
        letters: "ÀÈÌÒÙàèìòù",
        bases: "AEIOUaeiou",
    },
    Accent {
        command: "'",
        letters: "ÁÉÍÓÚÝáéíóúýĆćĹĺŃńŔŕŚśŹź",
        bases: "AEIOUYaeiouyCcLlNnRrSsZz",
    },
    Accent {
        command: "^",
        letters: "ÂÊÎÔÛâêîôûĈĉĜĝĤĥĴĵŜŝŴŵŶŷ",
        bases: "AEIOUaeiouCcGgHhJjSsWwYy",
    },
    Accent {
        command: "\"",
        letters: "ÄËÏÖÜäëïöüÿŸ",
        bases: "AEIOUaeiouyY",
    },
    Accent {
        command: "~",
        letters: "ÃÑÕãñõĨĩŨũ",
        bases: "ANOanoIiUu",
    },
    Accent {
        command: "=",
        letters: "ĀāĒēĪīŌōŪū",
        bases: "AaEeIiOoUu",
    },
    Accent {
        command: "u",
        letters: "ĂăĔĕĞğĬĭŎŏŬŭ",
        bases: "AaEeGgIiOoUu",
    },
    Accent {
        command: ".",
        letters: "ĊċĖėĠġİŻż",
        bases: "CcEeGgIZz",
    },
    Accent {
        command: "v",
        letters: "ČčĎďĚěŇňŘřŠšŤťŽžĽľ",
        bases: "CcDdEeNnRrSsTtZzLl",
    },
    Accent {
        command: "c",
        letters: "ÇçĢĶķĻļŅņŖŗŞşŢţ",
        bases: "CcGKkLlNnRrSsTt",
    },
    Accent {
        command: "H",
        letters: "ŐőŰű",
        bases: "OoUu",
    },
    Accent {
        command: "r",
        letters: "ÅåŮů",
        bases: "AaUu",
    },
    Accent {
        command: "d",
        letters: "ȘșȚț",
        bases: "SsTt",
    },
];

/// LaTeX for special characters, punctuation and unaccented non-ASCII letters.
const fn escape_special(c: char) -> Option<&'static str> {
    Some(match c {
        '#' => r"\#",
        '$' => r"\$",
        '%' => r"\%",
        '&' => r"\&",
        '_' => r"\_",
        '{' => r"\ensuremath{\lbrace}",
        '}' => r"\ensuremath{\rbrace}",
        '\\' => r"\ensuremath{\backslash}",
        '^' => r"\^{}",
        '~' => r"\~{}",
        '<' => r"\ensuremath{<}",
        '>' => r"\ensuremath{>}",
        '|' => r"\ensuremath{|}",
        '"' => "{''}",
        '`' => r"{\char18}",
        // Braces prevent ligatures.
        '-' => "{-}",
        '\'' | '’' | '′' => "{'}",
        '″' => "{'}{'}",
        '‘' => "{`}",
        '“' => "{``}",
        '”' | '„' => "{''}",
        '‚' => "{,}",
        '–' => "{--}",
        '—' => "{---}",
        '‐' | '‑' => "{-}",
        '…' => "...",
        '§' => r"\S{}",
        '¶' => r"\P{}",
        '©' => "(c)",
        '®' => "(R)",
        '€' => "EUR",
        'ß' => r"\ss{}",
        'æ' => r"\ae{}",
        'Æ' => r"\AE{}",
        'œ' => r"\oe{}",
        'Œ' => r"\OE{}",
        'ø' => r"\o{}",
        'Ø' => r"\O{}",
        'ł' => r"\l{}",
        'Ł' => r"\L{}",
        'ı' => r"\i{}",
        '¡' => "{!`}",
        '¿' => "{?`}",
        '\u{a0}' | '\u{202f}' => "~",
        '\u{2007}' => r"\phantom{0}",
        '\u{2009}' | '\u{200a}' => r"\,",
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' => {
            ""
        }
        _ => return None,
    })
}

/// Symbols from the maths fonts.
const fn maths_symbol(c: char) -> Option<&'static str> {
    Some(match c {
        '−' => "-",
        '†' => r"\dagger",
        '«' => r"\ll",
        '»' => r"\gg",
        '‹' => "<",
        '›' => ">",
        '→' => r"\rightarrow",
        '←' => r"\leftarrow",
        '↑' => r"\uparrow",
        '↓' => r"\downarrow",
        '↔' => r"\leftrightarrow",
        '⇒' => r"\Rightarrow",
        '∥' | '‖' => r"\parallel",
        '·' => r"\cdot",
        '•' => r"\bullet",
        '×' => r"\times",
        '÷' => r"\div",
        '±' => r"\pm",
        '≤' => r"\leq",
        '≥' => r"\geq",
        '≠' => r"\neq",
        '≈' => r"\approx",
        '∞' => r"\infty",
        '∈' => r"\in",
        '∅' => r"\emptyset",
        '∧' => r"\wedge",
        '∨' => r"\vee",
        '¬' => r"\neg",
        '◊' => r"\diamond",
        '✓' => r"\surd",
        '°' => r"^\circ",
        'µ' | 'μ' => r"\mu",
        '½' => r"\frac12",
        '¼' => r"\frac14",
        '¾' => r"\frac34",
        '¹' => "^1",
        '²' => "^2",
        '³' => "^3",
        _ => return None,
    })
}

/// Escapes a text for LaTeX. Unsupported characters appear as code points: `U+4E2D`.
pub fn tex_escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            _ if let Some(known) = escape_special(c) => out += known,
            _ if let Some(formula) = maths_symbol(c) => out.extend([r"\ensuremath{", formula, "}"]),
            // TeX would drop a leading or repeated space.
            ' ' if out.is_empty() || out.ends_with([' ', '~']) => out.push('~'),
            ' '..='~' => out.push(c),
            _ if is_control_or_line_break(c) => out.push('~'),
            _ => match escape_accented(c).or_else(|| escape_letter(c)) {
                Some(letter) => out.push_str(&letter),
                None => {
                    let _ = write!(out, "\\lcunknown{{{:04X}}}", u32::from(c));
                }
            },
        }
    }
    out
}

/// LaTeX has these in every font encoding.
pub(super) const PLAIN_PUNCTUATION: &str = "“”‘’–—…";

/// Escapes a text for the user's own document, where they may want to edit it. Letters stay UTF-8,
/// because that document chooses the fonts.
pub(super) fn escape_for_document(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut previous = ' ';
    for c in text.chars() {
        // A second hyphen or apostrophe would form a ligature.
        let is_plain_sign = PLAIN_PUNCTUATION.contains(c) || ("-'".contains(c) && c != previous);
        match c {
            _ if let Some(formula) = maths_symbol(c) => out.extend([r"\ensuremath{", formula, "}"]),
            _ if c.is_alphabetic() || is_plain_sign => out.push(c),
            _ if let Some(known) = escape_special(c) => out += known,
            _ if is_control_or_line_break(c) => out.push(' '),
            _ => out.push(c),
        }
        previous = c;
    }
    out
}

/// A letter with its accent: `\'{e}`.
fn escape_accented(c: char) -> Option<String> {
    ACCENTS.iter().find_map(
        |Accent {
             command,
             letters,
             bases,
         }| {
            let position = letters.chars().position(|letter| letter == c)?;
            let base = match (bases.chars().nth(position)?, *command) {
                ('i', "c" | "d") => "i".into(),
                ('i', _) => r"\i".into(),
                ('j', _) => r"\j".into(),
                (letter, _) => letter.to_string(),
            };
            Some(format!("\\{command}{{{base}}}"))
        },
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn special_characters_are_escaped() {
        assert_eq!(
            tex_escape("a_1 50% {x} \\n"),
            r"a\_1 50\% \ensuremath{\lbrace}x\ensuremath{\rbrace} \ensuremath{\backslash}n"
        );
        assert_eq!(
            tex_escape("é ∥ → ſ"),
            r"\'{e} \ensuremath{\parallel} \ensuremath{\rightarrow} \lcunknown{017F}"
        );
        assert_eq!(tex_escape("ï--î"), r#"\"{\i}{-}{-}\^{\i}"#);
        assert_eq!(tex_escape("  a  b"), "~~a ~b");
        for Accent {
            command,
            letters,
            bases,
        } in ACCENTS
        {
            assert_eq!(letters.chars().count(), bases.chars().count(), "{command}");
        }
    }

    #[test]
    fn greek_and_cyrillic_letters_are_kept() {
        assert_eq!(
            tex_escape("Пї"),
            r"\lccyrillic{\char80}\lccyrillic{\accent32\char61}"
        );
        assert_eq!(
            tex_escape("ώΩ"),
            r"\ensuremath{\acute{\omega}}\ensuremath{\mathsf{\Omega}}"
        );
        let letters: String = ('А'..='я')
            .chain('ά'..='ώ')
            .chain('Α'..='Ρ')
            .chain('Σ'..='Ϋ')
            .collect();
        assert!(!tex_escape(&letters).contains("lcunknown"));
    }

    proptest! {
        /// The output is one line of ASCII with balanced braces and no unescaped special
        /// characters.
        #[test]
        fn escaped_text_has_no_active_characters(text in any::<String>()) {
            let tex = tex_escape(&text);
            prop_assert!(tex.chars().all(|c| (' '..='~').contains(&c)), "{}", tex);
            let (mut depth, mut before) = (0i64, ' ');
            for c in tex.chars() {
                if before != '\\' {
                    prop_assert!(!matches!(c, '%' | '#' | '$' | '&' | '_'), "{}", tex);
                    depth += i64::from(c == '{') - i64::from(c == '}');
                }
                prop_assert!(depth >= 0, "{}", tex);
                before = if before == '\\' && c == '\\' { ' ' } else { c };
            }
            prop_assert_eq!(depth, 0, "{}", tex);
        }
    }
}
