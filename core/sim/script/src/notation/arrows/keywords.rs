//! The statements other than messages, and the blocks of text that some of them start.

use super::syntax::{Language, split_unquoted};

pub(super) const STYLES: &str = "styles and groups";
pub(super) const ACTIVATIONS: &str = "activations";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Keyword {
    /// A line of the script's header.
    Header,
    Participant,
    Create,
    /// Starts a block that may or may not happen.
    Choice,
    /// Divides or ends a group.
    Delimiter,
    /// With what the user is told was left out.
    Ignored(&'static str),
    /// With the error message.
    Refused(&'static str),
}

impl Keyword {
    /// The meaning of a statement's first word, which must be in lower case.
    pub(super) fn find(word: &str, language: Language) -> Option<Keyword> {
        Some(match word {
            "title" | "subtitle" | "lab" | "seed" => Keyword::Header,
            "participant" | "actor" => Keyword::Participant,
            "create" => Keyword::Create,
            "alt" | "else" | "opt" | "break" | "option" => Keyword::Choice,
            "end" | "and" => Keyword::Delimiter,
            "note" => Keyword::Ignored("notes"),
            "activate" | "deactivate" => Keyword::Ignored(ACTIVATIONS),
            "loop" => Keyword::Ignored("the repetition of loop"),
            "par" | "par_over" | "par2" => Keyword::Ignored("the overlap of par"),
            "autonumber" | "box" | "rect" | "critical" | "destroy" | "link" | "links"
            | "properties" | "details" | "acctitle" | "accdescr" => Keyword::Ignored(STYLES),
            // The remaining words are PlantUML's, and can start a name in Mermaid.
            _ if language == Language::Mermaid => return None,
            "boundary" | "control" | "entity" | "database" | "collections" | "queue" => {
                Keyword::Participant
            }
            "endbox" | "@enduml" => Keyword::Delimiter,
            "hnote" | "rnote" | "ref" | "legend" => Keyword::Ignored("notes"),
            "autoactivate" | "group" | "skin" | "skinparam" | "<style>" | "sprite" | "hide"
            | "show" | "scale" | "header" | "footer" | "footbox" | "caption" | "newpage"
            | "mainframe" | "space" | "url" | "!theme" | "!pragma" => Keyword::Ignored(STYLES),
            "return" => Keyword::Refused("write this reply as an arrow, as in: B -> A: text"),
            "!if" | "!ifdef" | "!ifndef" | "!while" | "!foreach" => Keyword::Refused(
                "the preprocessor's conditions and loops cannot be read; write out the messages",
            ),
            _ if word.starts_with('!') => Keyword::Ignored("macros and included files"),
            _ => return None,
        })
    }
}

pub(super) fn first_word(line: &str) -> String {
    let mut words = line.split([' ', '\t', ':', '{', '(', '#', ';']);
    words.next().unwrap_or_default().to_lowercase()
}

/// What ends the block of text that a line starts, if it starts one.
pub(super) fn block_end(line: &str, language: Language) -> Option<&'static str> {
    let word = first_word(line);
    let is_alone = word.len() == line.len();
    let has_text = split_unquoted(line, &[":"]).1.is_some();
    let end = match word.as_str() {
        "---" => return Some("---"),
        _ if line.starts_with("%%{") => "}%%",
        "accdescr" if split_unquoted(line, &[":"]).0.contains('{') => "}",
        _ if language == Language::Mermaid => return None,
        _ if line.starts_with("/'") => "'/",
        "<style>" => "</style>",
        "skinparam" | "sprite" if line.ends_with('{') => "}",
        "participant" if line.ends_with('[') => "]",
        "note" | "hnote" | "rnote" if !has_text => "end note",
        "ref" if !has_text => "end ref",
        "legend" if line.split_whitespace().skip(1).all(is_alignment) => "end legend",
        "title" if is_alone => "end title",
        "header" if is_alone => "end header",
        "footer" if is_alone => "end footer",
        "caption" if is_alone => "end caption",
        "!unquoted" => {
            return block_end(&format!("!{}", line.split_whitespace().nth(1)?), language);
        }
        "!function" if !line.contains("!return") => "!endfunction",
        "!procedure" => "!endprocedure",
        "!definelong" => "!enddefinelong",
        _ => return None,
    };
    (!ends_block(line, end)).then_some(end)
}

pub(super) fn is_alignment(word: &str) -> bool {
    ["left", "center", "right", "top", "bottom"].contains(&word)
}

pub(super) fn ends_block(line: &str, end: &str) -> bool {
    let compact = line.to_lowercase().replace([' ', '\t'], "");
    match end {
        "}%%" | "}" | "'/" | "</style>" => compact.contains(end),
        "end note" => ["endnote", "endhnote", "endrnote"].contains(&compact.as_str()),
        "end ref" => ["endref", "end"].contains(&compact.as_str()),
        _ => compact == end.replace(' ', ""),
    }
}
