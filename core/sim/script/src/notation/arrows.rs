//! `A -> B: text`, and the participants and messages of Mermaid's and PlantUML's sequence diagrams.

use crate::source::{body, fragments, lines};
use crate::vocabulary::literal;
use crate::words::{Fragment, cite};
use crate::{CompiledScript, Result, compile_script};
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::{Labs, Scenario, check_name};

const PARTICIPANT_KEYWORDS: [&str; 8] = [
    "participant",
    "actor",
    "boundary",
    "control",
    "entity",
    "database",
    "collections",
    "queue",
];
/// Blocks that may or may not happen.
const CHOICE_KEYWORDS: [&str; 5] = ["alt", "else", "opt", "break", "option"];
const STYLE_KEYWORDS: [&str; 24] = [
    "autonumber",
    "autoactivate",
    "box",
    "rect",
    "group",
    "critical",
    "skinparam",
    "hide",
    "show",
    "scale",
    "link",
    "links",
    "header",
    "footer",
    "caption",
    "newpage",
    "create",
    "destroy",
    "acctitle",
    "accdescr",
    "properties",
    "details",
    "mainframe",
    "space",
];
/// More than a diagram can show.
const PARTICIPANTS_MAX: usize = lightcone_lab_common::peers::PROCESSES_MAX as usize;

struct Arrow<'a> {
    from: &'a str,
    to: &'a str,
    text: &'a str,
    is_lost: bool,
    is_two_way: bool,
    activates: bool,
}

fn unquote(text: &str) -> &str {
    text.trim().trim_matches(['"', '“', '”'])
}

fn read_arrow(line: &str) -> Option<Arrow<'_>> {
    let (head, text) = line.split_once(':').unwrap_or((line, ""));
    let start = ["-[", "->", "<-", "→", "-)", "-\\", "-/", "-x"]
        .iter()
        .find_map(|sign| head.find(sign))?;
    let left = head[..start].trim_end_matches(['-', '<']);
    let mut right = head[left.len()..].trim_start_matches(['-', '<']);
    // PlantUML puts a colour into the shaft.
    if let Some((_, after)) = right
        .strip_prefix('[')
        .and_then(|style| style.split_once(']'))
    {
        right = after.trim_start_matches('-');
    }
    let tip = &right[..right.len() - right.trim_start_matches(['>', ')', '→', '\\', '/']).len()];
    let points_left = head[left.len()..].starts_with('<');
    right = &right[tip.len()..];
    let is_lost =
        right.starts_with("x ") || (tip.is_empty() && !points_left && right.starts_with('x'));
    right = right[usize::from(is_lost || right.starts_with("o "))..].trim();
    let name = right
        .split(" #")
        .next()?
        .trim_matches(['+', '-', '*', '!', ' ']);
    let (left, activates, right) = (unquote(left), name != right, unquote(name));
    let (from, to) = if points_left {
        (right, left)
    } else {
        (left, right)
    };
    let arrow = Arrow {
        from,
        to,
        text: text.trim(),
        is_lost,
        is_two_way: points_left && !tip.is_empty(),
        activates,
    };
    (!from.is_empty() && !to.is_empty()).then_some(arrow)
}

pub(crate) fn is_diagram_start(line: &str) -> bool {
    line.trim_end_matches(';')
        .eq_ignore_ascii_case("sequenceDiagram")
        || line.starts_with("@startuml")
}

/// Whether a line is an arrow even outside a diagram. A command may have one in its payload.
pub(crate) fn is_plain_arrow(line: &str) -> bool {
    let is_name = |name: &str| {
        !name.contains(['"', '{', '[', '=']) && (!name.contains(' ') || line.starts_with('"'))
    };
    read_arrow(line).is_some_and(|arrow| is_name(arrow.from)) && line.contains(['>', '<', '→'])
}

pub(crate) fn is_sequence_diagram(text: &str) -> bool {
    fragments(text).any(|line| is_diagram_start(line.text))
        || body(&lines(text)).any(|line| is_plain_arrow(line.whole.text))
}

#[derive(Default)]
struct Diagram<'a> {
    /// Each with its id and its name.
    participants: Vec<(&'a str, String)>,
    /// The lines of the script, each with the line that it comes from.
    header: Vec<(String, Fragment<'a>)>,
    body: Vec<(String, Fragment<'a>)>,
    message_count: usize,
    /// What was left out, with its first line.
    ignored: Vec<(&'static str, usize)>,
    /// The start of the line that ends a block of text.
    block_end: Option<&'static str>,
}

/// Text without the line breaks of either language.
fn plain_text(text: &str) -> String {
    ["<br/>", "<br />", "<br>", "\\n"]
        .iter()
        .fold(text.into(), |text: String, line_break| {
            text.replace(line_break, " ")
        })
}

impl<'a> Diagram<'a> {
    fn ignore(&mut self, what: &'static str, line: Fragment<'_>) {
        if self.ignored.iter().all(|(known, _)| *known != what) {
            self.ignored.push((what, line.line));
        }
    }

    /// The participant as a word of the script.
    fn participant(&mut self, id: &'a str, name: &str, line: Fragment<'_>) -> Result<String> {
        if let Some((_, name)) = self.participants.iter().find(|(known, _)| *known == id) {
            return Ok(literal(name));
        }
        let name = plain_text(name);
        if let Err(problem) = check_name(&name) {
            return line.error(problem);
        } else if ["[", "]", "?"].contains(&id) {
            return line.error("a message needs a participant at each end, as in: A -> B: text");
        } else if self.participants.iter().any(|(_, known)| *known == name) {
            return line.error(format!(
                "two participants are called {}; give each its own name",
                cite(&name)
            ));
        } else if self.participants.len() == PARTICIPANTS_MAX {
            return line.error(format!(
                "a diagram can have at most {PARTICIPANTS_MAX} participants"
            ));
        }
        self.participants.push((id, name.clone()));
        Ok(literal(&name))
    }

    /// Mermaid writes `ID as NAME`. PlantUML writes `NAME as ID`, or `ID as "NAME"`.
    fn declare(&mut self, declaration: Fragment<'a>, is_mermaid: bool) -> Result<()> {
        let bare = |text: &'a str| {
            [" #", " <<", " order ", "@{"]
                .iter()
                .fold(text, |text, style| text.split(style).next().unwrap_or(text))
        };
        let (left, right) = declaration
            .text
            .split_once(" as ")
            .unwrap_or((declaration.text, declaration.text));
        let (id, name) = if is_mermaid || right.trim_start().starts_with('"') {
            (left, right)
        } else {
            (right, left)
        };
        let name = name
            .trim()
            .strip_prefix('"')
            .and_then(|quoted| quoted.split('"').next())
            .unwrap_or(unquote(bare(name)));
        self.participant(unquote(bare(id)), name, declaration)
            .map(drop)
    }

    fn add_message(&mut self, arrow: &Arrow<'a>, line: Fragment<'a>) -> Result<()> {
        if arrow.is_two_way {
            return line
                .error("an arrow with two heads does not say who sends first; write two arrows");
        }
        if arrow.activates {
            self.ignore("activations", line);
        }
        // Lanes follow the order in the text, also for `A <- B`.
        let first = if unquote(line.text).starts_with(arrow.from) {
            arrow.from
        } else {
            arrow.to
        };
        self.participant(first, first, line)?;
        let from = self.participant(arrow.from, arrow.from, line)?;
        let to = self.participant(arrow.to, arrow.to, line)?;
        self.message_count += 1;
        let text = if arrow.text.is_empty() {
            format!("m{}", self.message_count)
        } else {
            plain_text(arrow.text)
        };
        let fate = if arrow.is_lost { "lose" } else { "receive" };
        self.body.push((
            format!("{from} send {to} {}, {to} {fate}", literal(&text)),
            line,
        ));
        Ok(())
    }

    fn add_line(&mut self, line: Fragment<'a>, is_mermaid: bool) -> Result<()> {
        let (first, rest) = line.split_first();
        let keyword = first.trim_end_matches(':').to_lowercase();
        let starts_with = |signs: &[&str]| signs.iter().any(|sign| line.text.starts_with(sign));
        if let Some(end) = self.block_end
            && !(end == "---" && keyword == "title")
        {
            let is_end = line.text.replace(' ', "").starts_with(end)
                || (end == "'/" && line.text.ends_with(end));
            if is_end {
                self.block_end = None;
            }
            return Ok(());
        }
        match keyword.as_str() {
            _ if is_diagram_start(line.text) => {}
            _ if starts_with(&["%%", "'", "#"]) => self.body.push((
                format!("# {}", line.text.trim_start_matches(['%', '\'', '#', ' '])),
                line,
            )),
            _ if starts_with(&["/'"]) => {
                self.block_end = Some("'/").filter(|end| !line.text.ends_with(end))
            }
            _ if is_plain_arrow(line.text)
                && let Some(arrow) = read_arrow(line.text) =>
            {
                self.add_message(&arrow, line)?
            }
            "---" => self.block_end = Some("---"),
            "end" | "and" | "@enduml" => {}
            "title" | "subtitle" | "lab" | "seed" => self
                .header
                .push((format!("{keyword} {}", plain_text(rest.text)), line)),
            "note" | "hnote" | "rnote" | "ref" | "legend" => {
                self.block_end = Some("end").filter(|_| !line.text.contains(':'));
                self.ignore("notes", line);
            }
            "activate" | "deactivate" => self.ignore("activations", line),
            "loop" => self.ignore("the repetition of loop", line),
            "par" => self.ignore("the overlap of par", line),
            "return" => return line.error("write this reply as an arrow, as in: B -> A: text"),
            "create" if PARTICIPANT_KEYWORDS.contains(&rest.split_first().0) => {
                self.declare(rest.split_first().1, is_mermaid)?
            }
            keyword if PARTICIPANT_KEYWORDS.contains(&keyword) => self.declare(rest, is_mermaid)?,
            keyword if CHOICE_KEYWORDS.contains(&keyword) => {
                return line.error(format!(
                    "{keyword} describes more than one run; keep the messages of one case, and \
                     delete the rest"
                ));
            }
            keyword
                if STYLE_KEYWORDS.contains(&keyword) || starts_with(&["!", "==", "...", "||"]) =>
            {
                self.block_end = Some("}").filter(|_| line.text.ends_with('{'));
                self.ignore("styles and groups", line);
            }
            _ if let Some(arrow) = read_arrow(line.text) => self.add_message(&arrow, line)?,
            _ if starts_with(&[">"]) => self.body.push((line.text.into(), line)),
            _ => {
                return line.error(
                    "expected a message such as “A -> B: text”; arrows cannot be mixed with rows \
                     or commands",
                );
            }
        }
        Ok(())
    }
}

pub(super) fn compile(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
) -> Result<CompiledScript> {
    let is_mermaid =
        fragments(text).any(|line| is_diagram_start(line.text) && !line.text.starts_with('@'));
    let (mut diagram, start) = (Diagram::default(), Fragment::of(""));
    for mut line in fragments(text) {
        while let Some((first, rest)) = line.text.split_once(';')
            && is_plain_arrow(first)
            && is_plain_arrow(rest.trim_start())
        {
            diagram.add_line(line.with_text(first), is_mermaid)?;
            line = line.skip(first.len() + 1);
        }
        diagram.add_line(line, is_mermaid)?;
    }
    if let (Some(end), Some(last)) = (diagram.block_end, fragments(text).last()) {
        return last.error(format!(
            "a note or block above is not closed; add a line with {end}"
        ));
    }
    if diagram.participants.is_empty() {
        return start
            .error("this diagram has no participants; add a message such as: A -> B: text");
    }
    let names: Vec<String> = diagram
        .participants
        .iter()
        .map(|(_, name)| literal(name))
        .collect();
    let processes = [
        format!("set processes={}", names.len()),
        format!("names {}", names.join(" ")),
        String::new(),
    ];
    let script = [
        diagram.header,
        processes.map(|line| (line, start)).into(),
        diagram.body,
    ]
    .concat();
    let text: String = script.iter().map(|(line, _)| format!("{line}\n")).collect();
    let mut compiled = match compile_script(labs, &text, previous) {
        Ok(compiled) => compiled,
        Err(error) => return script[error.line - 1].1.error(error.message),
    };
    if !diagram.ignored.is_empty() {
        let ignored = join_with_and(
            diagram
                .ignored
                .iter()
                .map(|(what, line)| format!("{what} (line {line})")),
        );
        compiled.notes.push(format!("ignored {ignored}"));
    }
    Ok(compiled)
}
