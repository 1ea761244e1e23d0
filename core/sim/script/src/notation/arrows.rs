//! `A -> B: text`, and the participants and messages of Mermaid's and PlantUML's sequence diagrams.
//!
//! A diagram is translated into a script, which is then compiled. A *plain arrow* is a line such as
//! `A -> B: text` in a text that declares neither language. An arrow's *ends* are the participants
//! on its left and right, and its *heads* say in which direction the message goes.

mod keywords;
mod syntax;

use crate::cleanup::is_arrow;
use crate::curl;
use crate::edit::replace_spans;
use crate::source::{Line, body, fragments, lines};
use crate::vocabulary::literal;
use crate::words::{Fragment, cite};
use crate::{CompiledScript, Result, compile_script};
use keywords::{ACTIVATIONS, Keyword, STYLES, block_end, ends_block, first_word, is_alignment};
use lightcone_base::json::{list, quote};
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::{Labs, Scenario, check_name};
use syntax::{Arrow, Language, Participant, split_unquoted};

/// Each participant becomes a process, so the limit on processes applies.
const PARTICIPANTS_MAX: usize = lightcone_lab_common::peers::PROCESSES_MAX as usize;

/// The language of the diagram that a line starts.
fn started_language(line: &str) -> Option<Language> {
    match first_word(line).as_str() {
        "sequencediagram" => Some(Language::Mermaid),
        "@startuml" => Some(Language::PlantUml),
        _ => None,
    }
}

pub(crate) fn is_diagram_start(line: &str) -> bool {
    started_language(line).is_some()
}

/// Whether a text is one word, or is quoted.
fn is_one_name(text: &str) -> bool {
    let (_, rest) = split_unquoted(text, &[" ", "\t", "{", "[", "="]);
    !text.is_empty() && rest.is_none()
}

/// Whether a line is an arrow even outside a diagram. A command may have one in its payload.
pub(crate) fn is_plain_arrow(line: &str) -> bool {
    line.contains(|c| matches!(c, '>' | '<') || is_arrow(c))
        && curl::command_of(Fragment::of(line)).is_none()
        && Arrow::read(line, Language::Plain)
            .is_some_and(|arrow| is_one_name(arrow.left) && !arrow.right.is_empty())
}

pub(crate) fn is_sequence_diagram(text: &str, lines: &[Line<'_>]) -> bool {
    fragments(text).any(|line| is_diagram_start(line.text))
        || body(lines).any(|line| is_plain_arrow(line.whole.text))
}

/// Reads each plain arrow as a send, in a script of a lab whose processes send to each other.
pub(crate) fn compile_among_commands(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
) -> Option<CompiledScript> {
    let mut sends = Vec::new();
    for line in body(&lines(text)).map(|line| line.whole) {
        if is_plain_arrow(line.text) {
            let arrow = Arrow::read(line.text, Language::Plain)?;
            if arrow.has_left_head || arrow.is_lost {
                return None;
            }
            let payload = arrow.text.unwrap_or("a message");
            let send = format!("{} sends {payload} to {}", arrow.left, arrow.right);
            sends.push((line.offset..line.offset + line.text.len(), send));
        } else if line.split_label().is_some() {
            // Rows do not say where among their events an arrow belongs.
            return None;
        }
    }

    let compiled = compile_script(labs, &replace_spans(text, sends), previous).ok()?;
    let can_send = compiled.scenario.lab.spec().operation("send").is_some();
    can_send.then_some(compiled)
}

/// The length of a line's first statement, if a semicolon ends it.
fn statement_len(line: &str, language: Language) -> Option<usize> {
    line.match_indices(';')
        .map(|(offset, _)| offset)
        .find(|&offset| is_separator(line, offset, language))
}

/// Whether the semicolon at `offset` ends a statement, rather than being part of a text.
fn is_separator(line: &str, offset: usize, language: Language) -> bool {
    let before = &line[..offset];
    let next = line[offset + 1..]
        .split(';')
        .next()
        .unwrap_or_default()
        .trim();
    match language {
        Language::PlantUml => false,
        Language::Plain => is_plain_arrow(next) && is_plain_arrow(before),
        Language::Mermaid => {
            // Mermaid escapes characters as in `#59;`.
            let ends_entity = before
                .trim_end_matches(char::is_alphanumeric)
                .ends_with('#');
            // Mermaid rejects any other text after a semicolon. Here it stays in the label.
            let starts_statement = next.is_empty()
                || next.starts_with("%%")
                || Keyword::find(&first_word(next), language).is_some()
                || Arrow::read(next, language).is_some();
            starts_statement && !ends_entity && !line.starts_with(['%', '#'])
        }
    }
}

/// Lines that are text and not statements, such as those of a note.
struct Block<'a> {
    /// The line that opens the block.
    start: Fragment<'a>,
    /// The text that closes it, such as `end title`.
    end: &'static str,
    lines: Vec<&'a str>,
}

/// What follows the participants at one end of an arrow.
#[derive(Clone, Copy)]
enum EndBoundary {
    /// The arrow or a colon.
    Marked,
    EndOfLine,
}

#[derive(Default)]
struct Diagram<'a> {
    language: Language,
    has_started: bool,
    /// Each participant's id, which arrows use, and its display name.
    participants: Vec<(&'a str, String)>,
    /// The script's header lines, each with the diagram's line that it comes from.
    header: Vec<(String, Fragment<'a>)>,
    /// The script's commands and comments, each with the diagram's line that it comes from.
    body: Vec<(String, Fragment<'a>)>,
    message_count: usize,
    /// Each feature that was left out, with the number of the first line that uses it.
    ignored: Vec<(&'static str, usize)>,
    open_block: Option<Block<'a>>,
}

impl<'a> Diagram<'a> {
    fn ignore(&mut self, what: &'static str, line: Fragment<'_>) {
        if self.ignored.iter().all(|(known, _)| *known != what) {
            self.ignored.push((what, line.line));
        }
    }

    /// Adds a participant if it is new, and returns its name.
    fn participant(
        &mut self,
        Participant { id, name }: Participant<'a>,
        line: Fragment<'_>,
    ) -> Result<String> {
        if let Some((_, name)) = self.participants.iter().find(|(known, _)| *known == id) {
            return Ok(name.clone());
        }

        let name = self.language.decode(name);
        if let Err(problem) = check_name(&name) {
            return line.error(problem);
        }
        if self.participants.iter().any(|(_, known)| *known == name) {
            return line.error(format!(
                "two participants are called {}; give each its own name",
                cite(&name)
            ));
        }
        if self.participants.len() == PARTICIPANTS_MAX {
            return line.error(format!(
                "a diagram can have at most {PARTICIPANTS_MAX} participants"
            ));
        }

        self.participants.push((id, name.clone()));
        Ok(name)
    }

    fn declare(&mut self, declaration: Fragment<'a>) -> Result<()> {
        let suffixes: &[&str] = match self.language {
            Language::Mermaid => &[" #"],
            _ => &[" #", "<<", " order ", "[", "@{"],
        };
        let text = split_unquoted(declaration.text, suffixes).0;
        match self.language.read_participant(text) {
            Some(participant) => self.participant(participant, declaration).map(drop),
            None => declaration.error(not_a_name(text)),
        }
    }

    fn has_id(&self, id: &str) -> bool {
        self.participants.iter().any(|(known, _)| *known == id)
    }

    /// Refuses what is more likely to be prose than a new participant, as in `then B -> all`.
    fn check_new_id(&self, id: &str, boundary: EndBoundary, line: Fragment<'_>) -> Result<()> {
        if matches!(boundary, EndBoundary::EndOfLine)
            && let Some((name, text)) = id.split_once(' ')
        {
            return line.error(format!(
                "put a colon before the text, as in: A -> {name}: {text}"
            ));
        }

        // A text that declares itself a diagram is not prose.
        if self.language != Language::Plain {
            return Ok(());
        }
        if ["all", "everyone"].contains(&first_word(id).as_str()) {
            return line.error("name each receiver, as in: A -> B, C: text");
        }
        let last_word = id.rsplit(' ').next().unwrap_or(id);
        if self.has_id(last_word) || id.ends_with(['.', '?']) {
            return line.error(not_a_name(id));
        }
        Ok(())
    }

    /// Adds the participants at one end of an arrow, and returns their names.
    fn add_end(
        &mut self,
        end: &'a str,
        boundary: EndBoundary,
        line: Fragment<'a>,
    ) -> Result<Vec<String>> {
        if ["", "[", "]", "?"].contains(&end) {
            return line.error("a message needs a participant at each end, as in: A -> B: text");
        }
        let Some(participants) = self.language.read_end(end) else {
            return line.error(not_a_name(end));
        };

        let is_quoted = end.contains(['"', '“']);
        let mut names = Vec::new();
        for participant in participants {
            if !self.has_id(participant.id) && !is_quoted {
                self.check_new_id(participant.id, boundary, line)?;
            }
            names.push(self.participant(participant, line)?);
        }
        Ok(names)
    }

    fn add_message(&mut self, arrow: &Arrow<'a>, line: Fragment<'a>) -> Result<()> {
        if arrow.has_left_head && arrow.has_right_head {
            return line
                .error("an arrow with two heads does not say who sends first; write two arrows");
        }
        if arrow.activates {
            self.ignore(ACTIVATIONS, line);
        }

        // Lanes follow the order in the text, also for `A <- B`.
        // Without a colon, the message's text may have run into the right end, but never the left.
        let left = self.add_end(arrow.left, EndBoundary::Marked, line)?;
        let right_boundary = match arrow.text {
            Some(_) => EndBoundary::Marked,
            None => EndBoundary::EndOfLine,
        };
        let right = self.add_end(arrow.right, right_boundary, line)?;
        let (senders, receivers) = if arrow.has_left_head {
            (right, left)
        } else {
            (left, right)
        };
        let [sender] = &senders[..] else {
            return line.error("a message has one sender; write an arrow for each");
        };

        // A hidden arrow sends nothing but still introduces its participants, so skip it only after
        // adding them.
        if arrow.is_hidden {
            self.ignore("hidden arrows", line);
            return Ok(());
        }

        self.message_count += 1;
        let text = match arrow.text {
            None | Some("") => format!("m{}", self.message_count),
            Some(text) => self.language.decode(text),
        };
        let commands = message_commands(sender, &receivers, &text, arrow.is_lost);
        self.body.push((commands, line));
        Ok(())
    }

    fn add_header(&mut self, keyword: &str, text: &str, line: Fragment<'a>) {
        let text = self.language.decode(text.trim());
        self.header.push((format!("{keyword} {text}"), line));
    }

    fn add_keyword_line(&mut self, keyword: Keyword, line: Fragment<'a>) -> Result<()> {
        let word = first_word(line.text);
        let rest = line.split_first().1;
        match keyword {
            Keyword::Header if self.open_block.is_none() => {
                let text = line.text[word.len()..].trim_start_matches(':');
                self.add_header(&word, text, line);
            }
            Keyword::Header | Keyword::Delimiter => {}
            Keyword::Participant => self.declare(rest)?,
            Keyword::Create => {
                let declaration = rest.split_first().1;
                let kind = Keyword::find(&first_word(rest.text), self.language);
                if kind == Some(Keyword::Participant) && !declaration.text.is_empty() {
                    self.declare(declaration)?;
                } else if rest.text.contains(" as ") {
                    self.declare(rest)?;
                } else {
                    self.ignore(STYLES, line);
                }
            }
            Keyword::Choice => {
                return line.error(format!(
                    "{word} describes more than one run; keep the messages of one case, and \
                     delete the rest"
                ));
            }
            Keyword::Ignored(what) => self.ignore(what, line),
            Keyword::Refused(message) => return line.error(message),
        }
        Ok(())
    }

    /// The arrow of a statement, unless it is in the text after a keyword.
    fn find_message(&self, line: Fragment<'a>) -> Result<Option<Arrow<'a>>> {
        let Some(arrow) = Arrow::read(line.text, self.language) else {
            return Ok(None);
        };
        let word = first_word(line.text);
        let Some(keyword) = Keyword::find(&word, self.language) else {
            return Ok(Some(arrow));
        };

        // A keyword alone before the arrow is a name, as in `Queue -> B`.
        if is_one_name(arrow.left) {
            return Ok(Some(arrow));
        }

        // The text after a keyword may mention an arrow, as in `title A -> B`.
        let is_complete =
            arrow.text.is_some() && !arrow.is_lost && self.language.read_end(arrow.left).is_some();
        if !is_complete || word.ends_with("title") {
            return Ok(None);
        }
        match keyword {
            Keyword::Header | Keyword::Participant => Ok(Some(arrow)),
            _ => line.error(format!(
                "{word} is a keyword; if {} is a participant, put it in quotes",
                cite(arrow.left)
            )),
        }
    }

    fn add_statement(&mut self, mut line: Fragment<'a>) -> Result<()> {
        // PlantUML's `/ note`, `& note` and `center footer` only say where something is drawn.
        let (first, rest) = line.split_first();
        if self.language != Language::Mermaid
            && (["/", "&"].contains(&first) || is_alignment(first))
            && Keyword::find(&first_word(rest.text), self.language).is_some()
        {
            line = rest;
        }

        let starts_with = |signs: &[&str]| signs.iter().any(|sign| line.text.starts_with(sign));
        let is_duration = starts_with(&["{"]) && line.text.contains("} <-> {");
        self.open_block = block_end(line.text, self.language).map(|end| Block {
            start: line,
            end,
            lines: Vec::new(),
        });

        match line.text {
            "" | "---" => {}
            _ if starts_with(&["%%{", "/'"]) => {}
            _ if starts_with(&["%%", "'", "#", "//"]) => {
                let comment = line.text.trim_start_matches(['%', '\'', '#', '/', ' ']);
                self.body.push((format!("# {comment}"), line));
            }
            _ if starts_with(&[">"]) => self.body.push((line.text.into(), line)),
            _ if starts_with(&["==", "...", "…", "||"]) || is_duration => {
                self.ignore(STYLES, line)
            }
            text if is_diagram_start(text) => {
                if self.has_started {
                    return line.error("a second diagram starts here; open one at a time");
                }
                self.has_started = true;
                if self.language == Language::Mermaid {
                    self.add_statement(rest)?;
                }
            }
            _ if let Some(arrow) = self.find_message(line)? => {
                // A message from a participant called Note may look like the start of a note's
                // block. If it opened one above, undo that.
                self.open_block = None;
                self.add_message(&arrow, line)?;
            }
            text if let Some(keyword) = Keyword::find(&first_word(text), self.language) => {
                self.add_keyword_line(keyword, line)?;
            }
            text if let Some(id) = crate::header::lab_named(text) => {
                self.header.push((format!("lab {id}"), line))
            }
            _ if ["++", "--"].contains(&rest.text) => self.ignore(ACTIVATIONS, line),
            _ => {
                return line.error(
                    "expected a message such as “A -> B: text”; among commands, write: P1 send P2 text",
                );
            }
        }
        Ok(())
    }

    /// Of all blocks, only PlantUML's title and Mermaid's front matter affect the run.
    fn close_block(&mut self, block: &Block<'a>) {
        let title_setting = block
            .lines
            .iter()
            .find_map(|line| line.strip_prefix("title:"));
        match (block.end, title_setting) {
            ("end title", _) => self.add_header("title", &block.lines.join(" "), block.start),
            ("---", Some(title)) => self.add_header("title", title, block.start),
            _ => {}
        }
    }

    fn add_line(&mut self, mut line: Fragment<'a>) -> Result<()> {
        if let Some(block) = self
            .open_block
            .take_if(|block| ends_block(line.text, block.end))
        {
            self.close_block(&block);
            // A statement may follow the end of a comment.
            let end = line.text.rfind(block.end);
            line = line.skip(end.map_or(line.text.len(), |end| end + block.end.len()));
        } else if let Some(block) = &mut self.open_block {
            block.lines.push(line.text);
            return Ok(());
        }

        // PlantUML's comments may stand on either side of a statement.
        while line.text.starts_with("/'")
            && let Some(end) = line.text.find("'/")
        {
            line = line.skip(end + "'/".len());
        }
        if line.text.ends_with("'/")
            && let Some((statement, _)) = line.text.rsplit_once("/'")
        {
            line = line.with_text(statement.trim_end());
        }

        while let Some(len) = statement_len(line.text, self.language) {
            self.add_statement(line.with_text(line.text[..len].trim_end()))?;
            line = line.skip(len + 1);
        }
        self.add_statement(line)
    }
}

/// The line of a script that sends a message and then receives or loses it, so that arrows keep
/// their order.
fn message_commands(sender: &str, receivers: &[String], text: &str, is_lost: bool) -> String {
    let fate = if is_lost { "lose" } else { "receive" };
    let sender = literal(sender);
    let text = literal(text);
    let mut commands = match receivers {
        [receiver] => format!("{sender} send {} {text}", literal(receiver)),
        _ => format!(
            "{sender} multicast {text} to={}",
            list(receivers.iter().map(|name| quote(name)))
        ),
    };
    for receiver in receivers {
        commands += &format!(", {} {fate}", literal(receiver));
    }
    commands
}

fn not_a_name(text: &str) -> String {
    format!(
        "cannot read {} as a participant; put a name with spaces or punctuation in quotes, as in: \
         A -> \"Web shop\": text",
        cite(text)
    )
}

fn read_diagram(text: &str) -> Result<Diagram<'_>> {
    let language = fragments(text).find_map(|line| started_language(line.text));
    let mut diagram = Diagram {
        language: language.unwrap_or_default(),
        ..Diagram::default()
    };
    for (typed, clean) in fragments(text).zip(lines(text)) {
        // Plain arrows are cleaned up like any script, but a message's text stays as it was typed.
        let line = match language {
            Some(_) => typed,
            None if clean.whole.text.contains(':') => typed.skip(clean.whole.offset - typed.offset),
            None => clean.whole,
        };
        diagram.add_line(line)?;
    }

    if let Some(Block { start, end, .. }) = diagram.open_block {
        return start.error(format!("this block is not closed; add a line with {end}"));
    }
    if diagram.participants.is_empty() {
        return Fragment::of("")
            .error("this diagram has no participants; add a message such as: A -> B: text");
    }
    Ok(diagram)
}

pub(super) fn compile(
    labs: Labs,
    text: &str,
    previous: Option<&Scenario>,
) -> Result<CompiledScript> {
    let diagram = read_diagram(text)?;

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
    let mut script = diagram.header;
    script.extend(processes.map(|line| (line, Fragment::of(""))));
    script.extend(diagram.body);

    let text: String = script.iter().map(|(line, _)| format!("{line}\n")).collect();
    let mut compiled = match compile_script(labs, &text, previous) {
        Ok(compiled) => compiled,
        Err(error) => {
            // The error has to point at the line that the user wrote.
            let (_, source) = script[error.line - 1];
            return source.error(error.message);
        }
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
