//! Turns the lines of a script into a scenario without actions, and a list of statements.

use crate::Result;
use crate::anchor::{self, Anchor};
use crate::cleanup::{self, convert_unit};
use crate::command::{Command, Effect, Verb, list_members};
use crate::curl;
use crate::experiment::directives;
use crate::header::{Header, read_event_name, read_sentence, textbook_scenario};
use crate::http::{self, demo::Demo};
use crate::migrations::Edition;
use crate::names;
use crate::phrases::{OPENING_WORDS, split_instant, split_sequence};
use crate::placement::Kind;
use crate::rows::{Rows, is_row_verb};
use crate::source::{Line, LineKind, body, lines, with_keyword};
use crate::suggestion::{self, Suggestion};
use crate::timing;
use crate::vocabulary::{Vocabulary, usage};
use crate::words::{Dialect, Fragment, Word, find_keyword, is_any, span_of};
use lightcone_base::format::with_thousands;
use lightcone_scenario::{ACTIONS_MAX, EventKey, Labs, Scenario, read_id};
use lightcone_trace::{Action, ActionTime};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Room for a comment beside each of the most actions that a scenario can have.
const LINES_MAX: usize = 2 * ACTIONS_MAX;

#[derive(Clone, Debug)]
pub(crate) struct Statement {
    pub(crate) command: Command,
    /// From `at` or `after`.
    pub(crate) time: Option<ActionTime>,
    /// The event that the line follows. For `after`, `time` has its id once the script is parsed.
    pub(crate) anchor: Option<Anchor>,
    /// Whether it follows `&`.
    pub(crate) is_simultaneous: bool,
    /// If set, the next command starts this much later, whether or not the run has played out.
    pub(crate) next_in_us: Option<u64>,
    /// Whether it starts once the previous command has its reply, without waiting for timeouts.
    pub(crate) is_timely: bool,
    pub(crate) sentence: Option<String>,
    pub(crate) span: Range<usize>,
    pub(crate) is_in_row: bool,
    /// Its position among the statements, from 1.
    pub(crate) number: usize,
}

impl Statement {
    pub(crate) fn new(words: Vec<Word>, vocabulary: &Vocabulary) -> Statement {
        Statement {
            span: span_of(&words),
            ..Statement::of(Command::new(words, vocabulary))
        }
    }

    pub(crate) fn of(command: Command) -> Statement {
        Statement {
            span: span_of(&command.words),
            command,
            time: None,
            anchor: None,
            is_simultaneous: false,
            next_in_us: None,
            is_timely: false,
            sentence: None,
            is_in_row: false,
            number: 0,
        }
    }

    pub(crate) fn first_word(&self) -> &Word {
        &self.command.words[0]
    }

    pub(crate) fn kind(&self) -> Kind {
        let has_time = self
            .command
            .words
            .get(1)
            .is_some_and(|word| !word.is("idle"));
        match self.command.verb {
            Verb::Wait if has_time => Kind::TimedWait,
            Verb::Wait => Kind::Wait,
            Verb::Until => Kind::Until,
            verb if verb.changes_message() || matches!(verb, Verb::Edit(_)) => Kind::MessageChange,
            _ if self.is_in_row => Kind::Row,
            _ if matches!(self.time, Some(ActionTime::After(_))) => Kind::After,
            _ => Kind::Command,
        }
    }

    pub(crate) fn has_role(&self, vocabulary: &Vocabulary) -> bool {
        self.command
            .process_words(vocabulary)
            .flat_map(list_members)
            .any(|word| vocabulary.role(&word).is_some())
    }

    pub(crate) fn is_valid(&self, vocabulary: &Vocabulary) -> bool {
        self.command.read_without_roles(vocabulary).is_ok()
    }
}

pub(crate) struct Script {
    pub(crate) labs: Labs,
    pub(crate) scenario: Scenario,
    pub(crate) vocabulary: Vocabulary,
    pub(crate) rows: Rows,
    /// The statements that come from rows are sorted into an order in which they can happen.
    pub(crate) statements: Vec<Statement>,
    /// A sentence before the first command, which is about the start-up.
    pub(crate) opening_sentence: Option<String>,
    pub(crate) event_names: BTreeMap<EventKey, String>,
    /// Remarks for the user, such as a name that is probably a slip.
    pub(crate) notes: Vec<String>,
    pub(crate) suggestions: Vec<Suggestion>,
}

impl Script {
    pub(crate) fn parse(labs: Labs, text: &str, previous: Option<&Scenario>) -> Result<Script> {
        Script::parse_edition(labs, text, previous, Edition::Fifth)
    }

    pub(crate) fn parse_edition(
        labs: Labs,
        text: &str,
        previous: Option<&Scenario>,
        edition: Edition,
    ) -> Result<Script> {
        let lines = lines(text);
        let mut script = Script::header_of_edition(labs, &lines, previous, edition)?;
        if edition >= Edition::Third && script.vocabulary.is_demo {
            curl::refuse_skipped_parts(text, &script.vocabulary)?;
        }

        // Refuse an experiment's keyword, unless a program has a process with that name.
        if let Some((keyword, line)) = directives(&lines).first()
            && script.vocabulary.find(keyword).is_none()
        {
            return line.error(format!(
                "{keyword} belongs to an experiment, which has a measure line and many runs"
            ));
        }

        script.read_body(&lines)?;

        // Some words can only be understood by comparing the statements with each other.
        let Script {
            statements,
            vocabulary,
            notes,
            ..
        } = &mut script;
        notes.extend(names::find_payloads(statements));
        notes.extend(names::resolve(statements)?);
        notes.extend(http::find_skipped_text(text, &lines));
        notes.extend(http::find_implied_node(statements, vocabulary));
        http::pace_deliveries(statements, vocabulary);
        if edition >= Edition::Fifth {
            timing::mark_timely(statements, vocabulary);
        }

        // Point out what is valid, but probably not what the user meant.
        notes.extend(names::find_ambiguities(statements, vocabulary));
        let near_miss = suggestion::for_near_miss(&script.statements, &script.scenario);
        script.suggestions.extend(near_miss);
        anchor::resolve(&mut script)?;
        script.notes.extend(names::find_late_interruption(&script));
        Ok(script)
    }

    pub(crate) fn has_requests(&self) -> bool {
        let is_request = |action| matches!(action, Action::Request(_) | Action::Workload(_));
        self.statements.iter().any(|Statement { command, .. }| {
            match command.read_without_roles(&self.vocabulary) {
                Ok(Effect::Actions(actions)) => actions.into_iter().any(is_request),
                _ => matches!(command.verb, Verb::Request(_)),
            }
        })
    }

    /// The groups of statements that are joined by `&`.
    pub(crate) fn instants(&self) -> impl Iterator<Item = &[Statement]> {
        self.statements.chunk_by(|_, next| next.is_simultaneous)
    }

    pub(crate) fn read_body(&mut self, lines: &[Line<'_>]) -> Result<()> {
        for line in with_keyword(lines, "event") {
            let (event, _, name) = read_event_name(line, &self.vocabulary)?;
            self.event_names.insert(event, name.name()?);
        }

        // The index of the statement that a sentence would be about.
        let mut latest = None;
        // For each row's line number, the index of its last statement.
        let mut row_ends = BTreeMap::new();
        // A shell does not wait for a call that ends in `&`.
        let mut follows_background_call = false;
        for line in lines {
            match line.kind {
                LineKind::Body if self.rows.has_line(line) => {
                    let follows_command =
                        self.statements.last().is_some_and(|last| !last.is_in_row);
                    if self.rows.starts_at(line) {
                        // The rows' events interleave, so the first row adds those of all rows.
                        for statement in self.rows.lower(&self.vocabulary)? {
                            row_ends.insert(statement.first_word().line, self.statements.len());
                            self.statements.push(statement);
                        }
                    } else if follows_command && !row_ends.is_empty() {
                        return line.whole.error(
                            "rows must stand together; move the commands above or below them",
                        );
                    }
                    latest = row_ends.get(&line.whole.line).copied();
                }
                LineKind::Body => {
                    for mut statement in read_statements(line.whole, &self.vocabulary)? {
                        if follows_background_call
                            && statement.command.is_curl
                            && statement.time.is_none()
                        {
                            statement.is_simultaneous = true;
                        }
                        follows_background_call = false;

                        latest = Some(self.statements.len());
                        self.add_command(statement, line)?;
                    }
                    follows_background_call =
                        curl::is_in_background(line.whole, self.vocabulary.edition);
                }
                LineKind::Sentence => {
                    let slot = match latest {
                        Some(i) => &mut self.statements[i].sentence,
                        None => &mut self.opening_sentence,
                    };
                    let joined = format!("{} {}", slot.take().unwrap_or_default(), line.rest.text);
                    *slot = Some(read_sentence(line.rest.with_text(joined.trim()))?);
                }
                LineKind::Comment | LineKind::Header(_) => {}
            }
        }

        self.check_action_count()?;
        for (number, statement) in (1..).zip(&mut self.statements) {
            statement.number = number;
        }
        Ok(())
    }

    /// Adds a statement from a line that is not a row.
    fn add_command(&mut self, mut statement: Statement, line: &Line<'_>) -> Result<()> {
        let can_share_time =
            |last: &&Statement| !last.is_in_row && !matches!(last.command.verb, Verb::Edit(_));
        if statement.is_simultaneous {
            let Some(last) = self.statements.last().filter(can_share_time) else {
                return line
                    .whole
                    .error("there is no command above whose time this one could share");
            };
            statement.time = last.time;
            statement.anchor.clone_from(&last.anchor);
        }

        let looks_like_row =
            is_row_verb(&statement.first_word().text) && line.whole.split_label().is_some();
        if looks_like_row {
            return line.whole.error(
                "this lab has no rows; start each command with its process, in the order in \
                 which they happen",
            );
        }

        self.statements.push(statement);
        Ok(())
    }

    fn check_action_count(&self) -> Result<()> {
        let mut actions = self.statements.iter().filter(|statement| {
            !matches!(
                statement.command.verb,
                Verb::Hold | Verb::Continue | Verb::Wait | Verb::Until
            )
        });
        // One extra statement is allowed, because a scenario with the most actions is printed with
        // an `until` line.
        let excess_statement = self.statements.get(ACTIONS_MAX + 1);
        let excess_action = actions.nth(ACTIONS_MAX);
        match excess_statement.or(excess_action) {
            Some(excess) => excess.first_word().error(too_many_actions()),
            None => Ok(()),
        }
    }

    /// Finds the settings and the processes. Mistakes in commands do not matter yet.
    pub(crate) fn without_statements(
        labs: Labs,
        lines: &[Line<'_>],
        previous: Option<&Scenario>,
    ) -> Result<Script> {
        Script::header_of_edition(labs, lines, previous, Edition::Fifth)
    }

    pub(crate) fn header_of_edition(
        labs: Labs,
        lines: &[Line<'_>],
        previous: Option<&Scenario>,
        edition: Edition,
    ) -> Result<Script> {
        if let Some(excess) = lines.get(LINES_MAX) {
            return excess.whole.error(format!(
                "a script can have at most {} lines",
                with_thousands(LINES_MAX as u64)
            ));
        }

        let mut header = Header::read(labs, lines, previous)?;
        header.edition = edition;
        let rows = Rows::find(lines, &header)?;
        rows.add_processes(&mut header);

        // The run grows to include every process that a command or a curl address refers to.
        let Mentions {
            mut named,
            starts_outside,
        } = Mentions::find(lines, &rows, &header);
        let demo = Demo::find(lines, header.scenario.lab);
        demo.check_routes(labs, header.scenario.lab)?;
        let addresses = demo.assign_nodes(&header, edition)?;
        named.extend(addresses.values().cloned());
        header.grow_to_include(named.clone());
        if edition >= Edition::Third {
            demo.add_concurrent_clients(&mut header);
        }
        let suggestions = demo.assumptions(&header, &addresses, &named);
        let has_lab_line = with_keyword(lines, "lab").next().is_some();
        let mut notes = demo.complete_header(&mut header, &addresses, named, has_lab_line)?;
        header.leave_outside(&starts_outside);

        notes.extend(names::check_processes(&header.names)?);
        let scenario = header.finish()?;
        Ok(Script {
            labs,
            vocabulary: Vocabulary {
                addresses,
                is_demo: body(lines).any(|line| curl::command_of(line.whole).is_some()),
                edition,
                ..Vocabulary::of(&scenario)
            },
            scenario,
            rows,
            statements: Vec::new(),
            opening_sentence: None,
            event_names: BTreeMap::new(),
            notes,
            suggestions,
        })
    }
}

/// What the commands say about processes, before the number of processes is known.
struct Mentions {
    named: BTreeSet<String>,
    /// For each process that joins or leaves, whether it starts as a non-member.
    starts_outside: BTreeMap<String, bool>,
}

impl Mentions {
    fn find(lines: &[Line<'_>], rows: &Rows, header: &Header) -> Mentions {
        // Which words of a command are processes does not depend on how many processes there are,
        // so the lab's default run is enough to find them.
        let mut provisional = Vocabulary::of(&textbook_scenario(header.scenario.lab));
        provisional.may_grow = true;
        if header.edition >= Edition::Fourth {
            provisional.promised_names = header.names.iter().map(Word::value).collect();
        }

        let mut named = BTreeSet::new();
        let mut starts_outside = BTreeMap::new();
        let mut seen = BTreeSet::new();
        for line in body(lines) {
            if rows.has_line(&line) {
                continue;
            }
            let is_new = seen.insert(line.whole.text);
            if !is_new {
                continue;
            }

            for statement in read_statements(line.whole, &provisional).unwrap_or_default() {
                let words = statement.command.process_words(&provisional);
                named.extend(words.flat_map(list_members).map(|word| word.value()));

                if let Verb::Request(Some(operation)) = statement.command.verb
                    && ["join", "leave"].contains(&operation.name)
                {
                    let id = statement.first_word().value().to_lowercase();
                    // A printed run has exact times and sizes, and may well contain a refused join.
                    let may_be_printed = statement.time.is_some()
                        && (provisional.find(&id).is_some() || header.has_size());
                    starts_outside
                        .entry(id)
                        .or_insert(operation.name == "join" && !may_be_printed);
                }
            }
        }
        Mentions {
            named,
            starts_outside,
        }
    }
}

pub(crate) fn too_many_actions() -> String {
    format!(
        "a script can have at most {} actions",
        with_thousands(ACTIONS_MAX as u64)
    )
}

/// Splits `2 s:`, `t=40,` or `time 40` from what follows. The word is in milliseconds.
fn split_moment(text: Fragment<'_>) -> Option<(Word, Fragment<'_>)> {
    let prefix = ["time ", "t=", "t = "]
        .into_iter()
        .find(|prefix| text.text.starts_with(prefix));
    let text = text.skip(prefix.map_or(0, str::len));

    // The time is one word or, as in `2 s`, two. Without a unit, it is the first word.
    let mut ends = text
        .text
        .match_indices(|c: char| c.is_whitespace() || ":,".contains(c))
        .map(|(end, _)| end)
        .chain([text.text.len()]);
    let with_unit = ends
        .clone()
        .take(2)
        .find_map(|end| Some((end, convert_unit(&text.text[..end])?)));
    let (end, amount) =
        with_unit.or_else(|| ends.next().map(|end| (end, text.text[..end].into())))?;
    if !amount.starts_with(|c: char| c.is_ascii_digit()) {
        return None;
    }

    let rest = text.skip(end);
    let has_separator = rest.text.starts_with([':', ',']);
    let command = rest.skip(usize::from(has_separator));
    Some((text.to_word().with_text(amount), command))
}

/// Splits the time from `crash S1 at 2s`. A bare number could be an address or a process.
fn split_final_time(line: Fragment<'_>) -> Option<(Word, Fragment<'_>)> {
    let (command, moment) = line.text.rsplit_once(" at ")?;
    let (time, rest) = split_moment(line.skip(line.text.len() - moment.len()))?;

    let is_bare_number = time.text == moment.trim();
    if !rest.text.is_empty() || is_bare_number || moment.contains(['"', '”']) {
        return None;
    }
    let has_several_commands = command.contains([',', ';']) || command.contains(" then ");
    if has_several_commands {
        return None;
    }
    Some((time, line.with_text(command)))
}

/// Splits the time from a line that starts with neither `at` nor `after`, such as `t=40, heal` or
/// `crash S1 at 2s`.
fn split_informal_time(line: Fragment<'_>) -> Result<(Option<ActionTime>, Fragment<'_>)> {
    let opening_time = if line.text.starts_with("t=") {
        split_moment(line)
    } else {
        None
    };
    match opening_time.or_else(|| split_final_time(line)) {
        Some((time, command)) => Ok((Some(ActionTime::At(time.time_us()?)), command)),
        None => Ok((None, line)),
    }
}

/// Splits `at 40:` or `after 57:` from the rest of a line.
pub(crate) fn split_time<'a>(
    line: Fragment<'a>,
    vocabulary: &Vocabulary,
) -> Result<(Option<ActionTime>, Fragment<'a>)> {
    let (first, rest) = line.split_first();
    // A process may be called "At" or "After". The word is still a keyword if a number follows.
    let is_process = vocabulary.find_exactly(first).is_some()
        && !rest.text.starts_with(|c: char| c.is_ascii_digit());
    let keyword = match find_keyword(first, ["at", "after"]) {
        Some(keyword) if !is_process => keyword,
        _ => return split_informal_time(line),
    };

    if keyword == "at"
        && let Some((time, command)) = split_moment(rest)
    {
        return Ok((Some(ActionTime::At(time.time_us()?)), command));
    }
    // `After 2 s, heal` is a wait and a command.
    if let Some((amount, _)) = rest.text.split_once(',')
        && keyword == "after"
        && cleanup::convert_unit(amount).is_some()
    {
        return Ok((None, line));
    }

    let Some((number, _)) = rest.text.split_once(':') else {
        return rest.error(format!(
            "expected {}, a colon and a command, as in: {}",
            if keyword == "at" {
                "a number"
            } else {
                "an event"
            },
            usage(keyword)
        ));
    };
    let word = rest.with_text(number.trim_end()).to_word();
    let time = match keyword {
        "at" => ActionTime::At(word.time_us()?),
        _ if !number.starts_with(|c: char| c.is_ascii_digit()) => {
            return word.error(format!(
                "expected a process and its event, as in: {}",
                usage(keyword)
            ));
        }
        _ => ActionTime::After(word.read(read_id)?),
    };
    Ok((Some(time), rest.skip(number.len() + 1)))
}

/// The command of `Meanwhile, …` or `… at the same time`, which shares the previous one's instant.
fn without_meanwhile(line: Fragment<'_>) -> Option<Fragment<'_>> {
    let lower = line.text.to_ascii_lowercase();
    for opening in ["meanwhile", "at the same time"] {
        if let Some(rest) = lower.strip_prefix(opening)
            && rest.starts_with([',', ' '])
        {
            return Some(line.skip(opening.len() + 1));
        }
    }
    let command = line.text.strip_suffix(" at the same time")?;
    let has_several = command.contains([',', ';', '&'])
        || command.contains(" and ")
        || command.contains(" then ");
    (!has_several).then(|| line.with_text(command))
}

/// The commands of a line.
pub(crate) fn read_statements(
    line: Fragment<'_>,
    vocabulary: &Vocabulary,
) -> Result<Vec<Statement>> {
    if let Some((anchor, rest)) = anchor::split(line, vocabulary)? {
        let mut statements = match Command::message_edit(rest, &anchor)? {
            Some(command) => vec![Statement::of(command)],
            None => read_statements(rest, vocabulary)?,
        };
        let Some(first) = statements.first_mut() else {
            return rest.error("expected a command");
        };
        if first.time.is_some() || first.anchor.is_some() {
            return rest.error("this line has two times; remove one");
        }
        first.anchor = Some(anchor);
        return Ok(statements);
    }
    if let Some(command) = curl::command_of(line) {
        let prefix = line.with_text(&line.text[..command.offset - line.offset]);
        let (time, rest) = split_time(prefix, vocabulary)?;
        if !rest.text.is_empty() {
            return rest.error("expected only a time before curl, as in: at 40: curl …");
        }
        return curl::read_statements(command, time, vocabulary);
    }
    if vocabulary.is_demo
        && let Some(wait) = curl::read_sleep(line, vocabulary)
    {
        return Ok(vec![wait]);
    }

    // Do not strip an opening "Meanwhile" that is the name of a process.
    let (first_word, _) = line.split_first();
    let is_process = vocabulary.find_exactly(first_word).is_some();
    if let Some(rest) = without_meanwhile(line)
        && (!is_process || rest.offset == line.offset)
    {
        let words = cleanup::words(rest, Dialect::Script)?;
        let mut statements = split_commands(&words, None, vocabulary)?;
        if let Some(first) = statements.first_mut() {
            first.is_simultaneous = true;
            return Ok(statements);
        }
    }

    let (time, rest) = split_time(line, vocabulary)?;
    let separated = cleanup::words(rest, Dialect::Script)
        .and_then(|words| split_commands(&words, time, vocabulary));
    if separated.as_ref().is_ok_and(Vec::is_empty) {
        return rest.error("expected a command");
    }
    if !rest.text.contains([',', ';', '&']) {
        return separated;
    }

    // A single command may have these signs in a payload without quotes. Read the line that way
    // if doing so gives a valid command and splitting it does not.
    let whole = rest.words(Dialect::SingleCommand).map(|words| Statement {
        time,
        command: Command::exact(words.clone(), vocabulary),
        ..Statement::new(words, vocabulary)
    });
    let are_valid = |all: &Vec<Statement>| {
        all.iter()
            .all(|one| one.has_role(vocabulary) || one.is_valid(vocabulary))
    };
    match whole {
        Ok(whole) if whole.is_valid(vocabulary) && !separated.as_ref().is_ok_and(are_valid) => {
            Ok(vec![whole])
        }
        _ => separated,
    }
}

/// Whether a word can be part of a list of processes, as in `S1, S2 | S3 and the rest`.
fn is_list_word(word: &Word, vocabulary: &Vocabulary) -> bool {
    word.split_sides().iter().all(|side| {
        side.is("|") || is_any(side, "and|from|vs|/|the|rest") || vocabulary.is_process(side)
    })
}

/// Whether the words end inside the brackets of a call, such as `put(x`.
fn has_open_call(words: &[Word]) -> bool {
    let has_bracket = |word: &&Word| !word.is_quoted() && word.text.contains(['(', ')']);
    words
        .iter()
        .rfind(has_bracket)
        .is_some_and(|last| !last.text.contains(')'))
}

/// Whether the comma between `before` and `after` is part of one command, as in
/// `partition S1, S2 | S3` and `put(x, 1)`.
fn is_inner_comma(before: &[Word], after: &[Word], vocabulary: &Vocabulary) -> bool {
    after.iter().all(|word| is_list_word(word, vocabulary))
        || before
            .iter()
            .all(|word| word.is_comma() || vocabulary.is_process(word))
        || has_open_call(before)
}

/// Splits words at the commas that separate commands.
fn split_at_commas(words: &[Word], vocabulary: &Vocabulary) -> Vec<Vec<Word>> {
    let is_opening = |word| is_any(word, OPENING_WORDS) && !is_list_word(word, vocabulary);
    let mut clauses = Vec::<Vec<Word>>::new();
    for part in words.split(Word::is_comma).filter(|part| !part.is_empty()) {
        match clauses.last_mut() {
            // Skip the first word of `Finally, …`.
            None if matches!(part, [word] if is_opening(word)) => {}
            Some(last) if is_inner_comma(last, part, vocabulary) => {
                last.push(part[0].with_text(","));
                last.extend_from_slice(part)
            }
            _ => clauses.push(part.to_vec()),
        }
    }
    clauses
}

fn split_commands(
    words: &[Word],
    mut time: Option<ActionTime>,
    vocabulary: &Vocabulary,
) -> Result<Vec<Statement>> {
    let clauses = split_at_commas(words, vocabulary);
    let mut statements = Vec::new();
    for instant in clauses
        .iter()
        .flat_map(|words| split_sequence(words, vocabulary))
    {
        for (i, command) in split_instant(&instant, vocabulary).into_iter().enumerate() {
            if command.is_empty() {
                return instant[0].error("& needs a command on each side");
            }
            statements.push(Statement {
                time,
                is_simultaneous: i > 0,
                ..Statement::new(command, vocabulary)
            });
        }
        // The line's time applies only to its first instant.
        time = None;
    }
    Ok(statements)
}
