//! Greek and Cyrillic without language packages, which a basic TeX installation lacks.

/// Selects the Cyrillic font of the AMS. A group for each letter prevents its ligatures, which
/// transliterate.
const CYRILLIC_MACRO: &str = "\\providecommand\\lccyrillic[1]{{\\font\\lcfont=wncyss10 at\\csname \
                              f@size\\endcsname pt\\relax\\lcfont#1}}\n";

/// Consecutive letters of that font, each run with its first code.
const CYRILLIC: [(usize, &str); 5] = [
    (0, "ЊЉЏЭІЄЂЋњљџэієђћЮЖЙЁѴѲЅЯюжйёѵѳѕя"),
    (65, "АБЦДЕФГХИЈКЛМНОПЧРСТУВЩШЫЗ"),
    (94, "ЬЪ"),
    (97, "абцдефгхијклмнопчрстувщшыз"),
    (125, "№ьъ"),
];
/// Letters that it composes, with the codes of the accent and the base.
const CYRILLIC_ACCENTED: [(char, u8, u8); 8] = [
    ('Ї', 32, 4),
    ('ї', 32, 61),
    ('Ў', 36, 85),
    ('ў', 36, 117),
    ('Ѓ', 38, 71),
    ('ѓ', 38, 103),
    ('Ќ', 38, 75),
    ('ќ', 38, 107),
];

/// Greek letters, and their commands in maths mode.
const GREEK: &str = "αβγδεζηθικλμνξοπρςστυφχψωΑΒΓΔΕΖΗΘΙΚΛΜΝΞΟΠΡΣΤΥΦΧΨΩ";
const GREEK_COMMANDS: &str = r"\alpha \beta \gamma \delta \varepsilon \zeta \eta \theta \iota \kappa \lambda \mu \nu
    \xi o \pi \rho \varsigma \sigma \tau \upsilon \varphi \chi \psi \omega
    A B \Gamma \Delta E Z H \Theta I K \Lambda M N \Xi O \Pi P \Sigma T \Upsilon \Phi X \Psi \Omega";
/// A maths accent, the letters with it, and the same letters without it.
const GREEK_ACCENTS: [(&str, &str, &str); 2] = [
    ("acute", "άέήίόύώΐΰΆΈΉΊΌΎΏ", "αεηιουωϊϋΑΕΗΙΟΥΩ"),
    ("ddot", "ϊϋΪΫ", "ιυΙΥ"),
];

pub(in crate::picture) fn escape_letter(c: char) -> Option<String> {
    let in_cyrillic = cyrillic(c).map(|glyph| format!("\\lccyrillic{{{glyph}}}"));
    in_cyrillic.or_else(|| greek(c).map(|formula| format!("\\ensuremath{{{formula}}}")))
}

/// The definition that escaped text needs; empty unless it has Cyrillic letters.
pub(crate) fn alphabet_macros(escaped: &str) -> &'static str {
    if escaped.contains(r"\lccyrillic") {
        CYRILLIC_MACRO
    } else {
        ""
    }
}

fn position(letters: &str, c: char) -> Option<usize> {
    letters.chars().position(|letter| letter == c)
}

fn cyrillic(c: char) -> Option<String> {
    if let Some((_, accent, base)) = CYRILLIC_ACCENTED.iter().find(|(letter, ..)| *letter == c) {
        return Some(format!("\\accent{accent}\\char{base}"));
    }
    CYRILLIC
        .iter()
        .find_map(|(first, letters)| Some(format!("\\char{}", first + position(letters, c)?)))
}

fn greek(c: char) -> Option<String> {
    if let Some(command) = position(GREEK, c).and_then(|i| GREEK_COMMANDS.split_whitespace().nth(i))
    {
        return Some(if c.is_uppercase() {
            format!("\\mathsf{{{command}}}")
        } else {
            command.into()
        });
    }
    GREEK_ACCENTS.iter().find_map(|(accent, letters, bases)| {
        let base = bases.chars().nth(position(letters, c)?)?;
        Some(format!("\\{accent}{{{}}}", greek(base)?))
    })
}
