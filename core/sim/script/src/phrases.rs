//! Turns the courses' words into the grammar's, such as `kill the leader` into `crash leader`.
//!
//! A phrase must account for every word. Whatever fits none is left for the grammar to refuse.
//!
//! A *phrase* is a pattern and the command that it means, in the notation of
//! `ScriptProfile::phrases`. A command's *subject* is the process that performs it. A command is
//! *exact* if the grammar accepts it without any rephrasing.

mod pattern;

use crate::cleanup::{fold, is_number, is_right_arrow, without_tag, without_units};
use crate::command::{Command, Verb};
use crate::vocabulary::{VERBS, Vocabulary};
use crate::words::{Word, find_meaning, implied, is_any, merge};
use lightcone_spec::ParamType;
use pattern::rewrite;

/// Longer commands are not sentences, and matching them would be slow.
const WORDS_MAX: usize = 40;
/// The longest word after `and` or `before` that is taken for a name such as `m2`. A longer one may
/// be a verb.
const NAME_BYTES_MAX: usize = 2;

pub(crate) const OPENING_WORDS: &str = "then|now|next|first|finally|later|let";

/// At the end of a line, these say that its commands happen in one instant.
const CONCURRENT_ENDINGS: [&str; 5] = [
    "at the same time",
    "at once",
    "concurrently",
    "simultaneously",
    "together",
];

/// Commands that every lab has.
const COMMANDS: &[(&str, &str)] = &[
    ("crash|kill|fail @p+", "crash @p"),
    ("shut|take|bring down @p+", "crash @p"),
    (
        "@p+ is|are|has|get? crash|crashed|fail|failed|die|died|dead|killed",
        "crash @p",
    ),
    (
        "@p crash|die before|without releasing|unlocking it?",
        "crash @p",
    ),
    ("@p+ go|is|are|shut? down", "crash @p"),
    ("restart|recover|revive|reboot @p+", "restart @p"),
    ("bring back? @p+ back? up|online?", "restart @p"),
    (
        "@p+ is|are? restart|restarted|recover|recovered|reboot|return",
        "restart @p",
    ),
    ("@p+ come|is|are? back|up up|online?", "restart @p"),
    ("pause|freeze|suspend @p+", "pause @p"),
    ("@p+ is|are? pause|paused|freeze|hang|stall", "pause @p"),
    ("resume|unpause|unfreeze|wake up? @p+", "resume @p"),
    ("@p+ resume|unpause|unfreeze|wake|continue up?", "resume @p"),
    ("@p+ time|timed out", "timeout @p"),
    ("timeout on|at? @p+", "timeout @p"),
    ("@p+ timeout", "timeout @p"),
    (
        "isolate|disconnect|separate|split|partition|cut off? @p+ off|away? from the|all? rest|other|everyone|network|cluster else?",
        "partition @p",
    ),
    ("isolate|disconnect @p", "partition @p"),
    ("cut off @p", "partition @p"),
    ("cut @p off", "partition @p"),
    (
        "@p is|get? isolated|partitioned|disconnected|cut off|away?",
        "partition @p",
    ),
    (
        "network? partition|split|isolate|separate the? network? into? @a+ from|vs|/ @b+",
        "partition @a | @b",
    ),
    ("network? partition between @a and @b", "partition @a | @b"),
    (
        "heal|repair|fix|restore|reconnect|remove|end the? network? network|partition|all",
        "heal",
    ),
    ("the? network? partition? is? heal|healed", "heal"),
    ("repair|reconnect", "heal"),
    ("run", "wait"),
    ("wait for? a bit|while|moment|little", "wait"),
    ("wait for a|an|the? new? leader|election", "wait"),
    ("wait for the? session to expire", "wait"),
    (
        "wait until everything|all message? is|are delivered",
        "wait",
    ),
    ("no more loss", "network loss=0"),
    (
        "delay from? @a ->|to @b by|is? $time",
        "link @a @b delay=$time",
    ),
    ("wait|sleep|run|after for? $time", "wait $time"),
    ("#time pass|passed|elapse|later", "wait #time"),
    ("some? time pass", "wait"),
    (
        "make|slow? down? the? link between? @a and? @b is? slow? by|to? #time",
        "delay @a @b #time",
    ),
    ("run|wait until $time", "until $time"),
    ("hold all? message", "hold"),
    (
        "delay between? @a and? @b by|is? $time",
        "delay @a @b $time",
    ),
];

/// Each fault with the command that ends it, for sentences such as `pause S1 for 2 s`.
const REPAIRS: &[(&str, &str)] = &[
    ("crash @p", "restart @p"),
    ("pause @p", "resume @p"),
    ("partition @p+", "heal"),
];

/// Phrases that deliver or lose a message. They are tried after the lab's phrases, because a lab
/// may use the same words for a request, as when a consumer receives from a queue.
const ARRIVALS: &[(&str, &str)] = &[
    (
        "@p receive|recv|rcv|received a|the? message|msg|it",
        "@p receive",
    ),
    (
        "@p receive|recv|rcv|received a|the? message|msg|it? from @q",
        "@p receive from @q",
    ),
    (
        "@p receive|recv|rcv|received the? message|msg? $m+ from @q",
        "@p receive $m from @q",
    ),
    (
        "@p receive|recv|rcv|received the? message|msg? $m+",
        "@p receive $m",
    ),
    ("the? message? $m arrive|reach at? @p", "@p receive $m"),
    (
        "drop|lose the? message? $m? from @q to @p",
        "@p lose $m from @q",
    ),
    (
        "the? message? $m? from @q to @p is|get? lost|dropped",
        "@p lose $m from @q",
    ),
    ("drop|lose the? message? $m? to @p", "@p lose $m"),
    ("the? message? $m? to @p is|get? lost|dropped", "@p lose $m"),
];

/// Makes one word of `client A`, `process P1` and `the leader`.
fn join_mentions(words: &[Word], vocabulary: &Vocabulary) -> Vec<Word> {
    let mut result: Vec<Word> = Vec::new();
    for word in words {
        let mut word = word.clone();
        while let Some(last) = result
            .last()
            .filter(|last| last.key.is_none() && word.key.is_none())
        {
            // The only client's id has no number, but `client 1` may start a line all the same.
            let is_numbered_subject = result.len() == 1 && is_number(&word.text);
            let is_noun = vocabulary.is_process_noun(&last.text)
                && (vocabulary.find(&last.text).is_none() || is_numbered_subject);
            let describes_role =
                is_any(last, "current|new|lock") && vocabulary.role(&word).is_some();
            let is_filler = is_noun || last.is("the") || describes_role;

            // `client A` is one name in two words. In `process P1`, the first word is dropped.
            let joined = merge(last, &word, format!("{}{}", last.text, word.text));
            word = if is_noun
                && vocabulary.find(&word.text).is_none()
                && vocabulary.is_process(&joined)
            {
                joined
            } else if is_filler && vocabulary.is_process(&word) {
                merge(last, &word, word.text.clone())
            } else {
                break;
            };
            result.pop();
        }
        result.push(word);
    }
    result
}

/// Makes words of `put(x, 1)` and `W(x)1`.
fn split_call(words: Vec<Word>) -> Vec<Word> {
    let is_call =
        |word: &Word| word.text.starts_with(char::is_alphabetic) && word.text.contains('(');
    let is_plain = |word: &Word| word.key.is_none() && !word.text.contains('"');
    if !words.iter().take(2).any(is_call) || !words.iter().all(is_plain) {
        return words;
    }

    let mut result = Vec::new();
    for word in &words {
        let mut start = word.span.start;
        for text in word.text.split(['(', ')', ',', '=']) {
            let mut piece = word.with_text(text);
            // Narrow the span to this piece, unless a clean-up has changed the word's length. Then
            // offsets in the word no longer match those in the script.
            if word.span.len() == word.text.len() {
                piece.span = start..start + text.len();
            }
            start += text.len() + 1;
            if !text.is_empty() {
                result.push(piece);
            }
        }
    }
    result
}

/// Makes three words of `P1->P3`.
fn split_arrow(word: &Word) -> Vec<Word> {
    let ends = word
        .text
        .split_once("->")
        .or(word.text.split_once(is_right_arrow));
    let Some((from, to)) = ends else {
        return vec![word.clone()];
    };
    if word.is_quoted() {
        return vec![word.clone()];
    }
    let mut pieces = vec![
        word.with_text(from),
        implied(word, "->"),
        word.with_text(to),
    ];
    pieces[0].span.end = word.span.start + from.len();
    pieces[2].span.start = word.span.end.saturating_sub(to.len());
    pieces.retain(|piece| !piece.text.is_empty());
    pieces
}

/// Drops the words and signs that only make a sentence of a command.
fn essentials(words: &[Word], vocabulary: &Vocabulary) -> Vec<Word> {
    let mut words = without_tag(words.to_vec());

    // `Then crash S1 again`
    while words.len() > 1 && is_any(&words[0], OPENING_WORDS) && !vocabulary.is_process(&words[0]) {
        words.remove(0);
    }
    if words.len() > 2 {
        words.pop_if(|word| is_any(word, "again|too"));
    }

    // `C1: put x 1`
    for word in words.iter_mut().take(2).filter(|word| word.text.len() > 1) {
        if word.text.ends_with(':') {
            word.text.pop();
            word.span.end -= 1;
        }
    }

    // `@node1` is `at node1`.
    if let [_, .., last] = &words[..]
        && let Some(mut process) = last.text.strip_prefix('@').map(|name| last.with_text(name))
        && vocabulary.is_process(&process)
    {
        process.span.start += 1;
        words.pop();
        words.extend([implied(&process, "at"), process]);
    }

    if words[0].is("delay") {
        words = words.iter().flat_map(split_arrow).collect();
    }
    let mut words = join_mentions(&split_call(words), vocabulary);

    // `C2 also tries to lock`
    if words.len() > 2 && is_any(&words[1], "also|then|now") {
        words.remove(1);
    }
    if words.len() > 3
        && is_any(&words[1], "try|tries|want|wants|asks|attempts")
        && words[2].is("to")
    {
        words.drain(1..3);
    }
    words
}

/// Rewrites the words with the first phrase that fits them.
fn first_fit(
    phrases: &[(&str, &str)],
    words: &[Word],
    vocabulary: &Vocabulary,
) -> Option<Vec<Word>> {
    phrases
        .iter()
        .find_map(|phrase| rewrite(*phrase, words, vocabulary))
}

/// The request that one of the lab's phrases makes of a process and what follows it.
fn request(words: &[Word], vocabulary: &Vocabulary) -> Option<Vec<Word>> {
    let (subject, rest) = words.split_first()?;
    let node = vocabulary
        .id_for(&subject.value())
        .and_then(|id| vocabulary.find(&id));
    let operations = vocabulary.operations_of(node);

    // Set the options aside, so that they do not disturb the phrase. `via S2` becomes `via=S2`.
    let is_option = |word: &Word| {
        operations
            .clone()
            .flat_map(|operation| operation.args)
            .any(|param| word.has_key(param.name))
    };
    let (mut options, mut rest): (Vec<Word>, Vec<Word>) = rest.iter().cloned().partition(is_option);
    if let [_, .., keyword, server] = &rest[..]
        && is_any(keyword, "via|through|at")
        && vocabulary.is_process(server)
    {
        let mut via = server.clone();
        via.key = Some("via".into());
        if is_option(&via) {
            options.push(via);
            rest.truncate(rest.len() - 2);
        }
    }

    // If the verb names one of a program's operations, do not let a phrase turn it into a different
    // operation.
    let verb = rest.first()?;
    let named_operation = if vocabulary.is_program {
        vocabulary.operation(node, &verb.text)
    } else {
        None
    };
    let is_accepted = |name: &str| {
        named_operation.is_none_or(|named| named.name == name)
            && operations.clone().any(|known| known.name == name)
    };
    let mut meant = vocabulary
        .profile
        .phrases
        .iter()
        .filter_map(|phrase| rewrite(*phrase, &rest, vocabulary))
        .find(|meant| {
            is_accepted(&meant[0].text) || meant[0].is("timeout") || meant[0].is("receive")
        })?;

    // In a phrase's result, `~` stands for the server that this client usually uses.
    for word in meant
        .iter_mut()
        .filter(|word| word.is("~") && word.span.is_empty())
    {
        word.text = vocabulary.usual_server(node.unwrap_or(0)).into();
    }
    Some([vec![subject.clone()], meant, options].concat())
}

/// A request such as `begin transaction`, if only one process can make it.
fn request_without_subject(words: &[Word], vocabulary: &Vocabulary) -> Option<Vec<Word>> {
    if words.iter().any(|word| vocabulary.is_process(word)) {
        return None;
    }
    let mut requests = vocabulary.names.iter().filter_map(|name| {
        let subject = [implied(&words[0], name)];
        let command = [&subject[..], words].concat();
        let is_operation = vocabulary
            .machine
            .spec()
            .operation(&words[0].text)
            .is_some();
        request(&command, vocabulary)
            .or_else(|| (is_operation && is_exact(&command, vocabulary)).then_some(command))
    });
    let first = requests.next()?;
    let is_ambiguous = requests.next().is_some();
    if is_ambiguous { None } else { Some(first) }
}

/// Whether the second word is the subject, as in `read C1 x`. In `transfer S2` and
/// `send P2 m from P1`, the process after the verb is its object instead.
fn has_subject_after_verb(words: &[Word], vocabulary: &Vocabulary) -> bool {
    let [verb, second, rest @ ..] = words else {
        return false;
    };
    let operation = vocabulary.operation(None, &verb.text);
    let first_param = operation.and_then(|operation| operation.args.first());
    let takes_process = first_param
        .is_some_and(|param| matches!(param.takes, ParamType::Node(_) | ParamType::NodeOr { .. }));
    let has_object = rest.iter().any(|word| vocabulary.is_process(word));
    vocabulary.is_process(second)
        && (has_object || !takes_process)
        && !rest.iter().any(|word| is_any(word, "from|by"))
}

/// Puts the process of `read C1 x`, `write x=5 on C1` or `send m from P1 to P2` first.
fn front_subject(words: &mut Vec<Word>, vocabulary: &Vocabulary) {
    let names_subject =
        |pair: &[Word]| is_any(&pair[0], "on|at|by|from") && vocabulary.is_process(&pair[1]);
    if vocabulary.is_process(&words[0]) {
        return;
    }
    if has_subject_after_verb(words, vocabulary) {
        words.swap(0, 1);
    } else if let Some(at) = words.windows(2).position(names_subject) {
        // Drop the preposition. The subject takes its place, and moves from there to the front.
        words.remove(at);
        words[..=at].rotate_right(1);
    }
}

/// A command in the grammar's words, as far as they are known. Never empty.
pub(crate) fn rephrase(typed: &[Word], vocabulary: &Vocabulary) -> Vec<Word> {
    if typed.len() > WORDS_MAX {
        return typed.to_vec();
    }

    // Set a final `as NAME` aside. It is put back at the end.
    let mut words = essentials(typed, vocabulary);
    let has_name = matches!(&words[..], [_, _, .., keyword, _] if keyword.is("as"));
    let name_word_count = if has_name { 2 } else { 0 };
    let name = words.split_off(words.len() - name_word_count);

    let mut converted = without_units(words.clone());
    let is_program_request = words.get(1).is_some_and(|verb| {
        vocabulary.is_program && vocabulary.operation(None, &verb.text).is_some()
    });
    let is_keyword =
        find_meaning(&words[0].text, &VERBS).is_some() && !vocabulary.is_process(&words[0]);
    let mut subject_first = words.clone();
    front_subject(&mut subject_first, vocabulary);

    // Try each kind of phrase in turn. A program's operation is never read as a general command,
    // and a keyword is never read as a request.
    let mut phrased = None;
    if !is_program_request {
        phrased = first_fit(COMMANDS, &converted, vocabulary);
    }
    if phrased.is_none() && !is_keyword {
        phrased = request(&subject_first, vocabulary);
    }
    if phrased.is_none() {
        phrased = first_fit(ARRIVALS, &words, vocabulary)
            .or_else(|| first_fit(ARRIVALS, &subject_first, vocabulary));
    }
    if phrased.is_none() && !is_keyword {
        phrased = request_without_subject(&words, vocabulary);
    }

    let meant = match phrased {
        Some(meant) => meant,
        None if is_any(&words[0], "partition|split") => {
            // Without a bar, `S1 and S2` may be one side or two. So drop `and` and the other filler
            // words only if a bar separates the sides.
            let has_sides = words.iter().any(|word| word.text.contains('|'));
            converted.retain(|word| {
                !(word.is_comma() || (has_sides && is_any(word, "and|into|the|network")))
            });
            converted[0].text = "partition".into();
            converted
        }
        None if is_keyword => converted,
        None if vocabulary.operation(None, &words[0].text).is_some() => subject_first,
        None => words,
    };
    [meant, name].concat()
}

/// `R1` as `C1 R`, if the lab has a phrase of that one letter.
fn short_form(word: &Word, vocabulary: &Vocabulary) -> Option<Vec<Word>> {
    let (head, call) = word
        .text
        .split_at(word.text.find('(').unwrap_or(word.text.len()));
    let head = fold(head);
    let (letter, number) = head.split_at_checked(1)?;
    let is_listed = vocabulary
        .profile
        .phrases
        .iter()
        .any(|(pattern, _)| *pattern == letter);
    if !is_listed || !is_number(number) || word.key.is_some() || vocabulary.is_process(word) {
        return None;
    }
    let process = implied(word, &format!("P{number}"));
    Some(vec![process, word.with_text(format!("{letter}{call}"))])
}

/// Splits commands that follow each other without a comma: `R1 W2`, or two with `then` between.
pub(crate) fn split_sequence(words: &[Word], vocabulary: &Vocabulary) -> Vec<Vec<Word>> {
    let has_short_forms = short_form(&words[0], vocabulary).is_some();
    let mut commands = Vec::new();
    let mut current = Vec::<Word>::new();
    for (i, word) in words.iter().enumerate() {
        let is_joined = current.last().is_some_and(|last| last.is("&"));
        if has_short_forms && let Some(command) = short_form(word, vocabulary) {
            if !is_joined {
                commands.push(std::mem::take(&mut current));
            }
            current.extend(command);
        } else if word.is("then")
            && i > 1
            && words
                .get(i + 1)
                .is_some_and(|next| !is_any(next, "&|to|as|from"))
        {
            current.pop_if(|last| last.is("and"));
            commands.push(std::mem::take(&mut current));
        } else {
            current.push(word.clone());
        }
    }
    commands.push(current);
    commands.retain(|command| !command.is_empty());

    let in_order = |command: Vec<Word>| {
        split_wait(&command, vocabulary)
            .or_else(|| split_predicates(&command, vocabulary))
            .unwrap_or(vec![command])
    };
    commands.into_iter().flat_map(in_order).collect()
}

/// Whether the words are one command as they stand, whatever they would mean as a sentence.
fn is_exact(words: &[Word], vocabulary: &Vocabulary) -> bool {
    Command::exact(words.to_vec(), vocabulary)
        .read_without_roles(vocabulary)
        .is_ok()
}

/// Makes `wait 3000, heal` of `heal after 3 seconds`, and three commands of `pause S1 for 2 s`.
fn split_wait(words: &[Word], vocabulary: &Vocabulary) -> Option<Vec<Vec<Word>>> {
    let (command, clause) =
        words.split_at(words.iter().rposition(|word| is_any(word, "after|for"))?);
    let mut wait = without_units(clause.to_vec());
    wait[0].text = "wait".into();
    // In `after 3`, the number could refer to an event, so require a unit. There was one if
    // `without_units` has changed the last word.
    let has_unit = wait.len() == 2 && wait[1].text != clause.last()?.text;
    if !has_unit || command.is_empty() || is_exact(words, vocabulary) {
        return None;
    }
    if clause[0].is("after") {
        return Some(vec![wait, command.to_vec()]);
    }
    let repair = first_fit(REPAIRS, &rephrase(command, vocabulary), vocabulary)?;
    let repair = repair.iter().map(|word| implied(&clause[0], &word.text));
    Some(vec![command.to_vec(), wait, repair.collect()])
}

/// Makes two commands of `P3 receives b before a`, and of `C1 reads x and writes y`.
fn split_predicates(words: &[Word], vocabulary: &Vocabulary) -> Option<Vec<Vec<Word>>> {
    let at = words.iter().position(|word| is_any(word, "and|before"))?;
    let first = join_mentions(&words[..at], vocabulary);
    let second = &words[at + 1..];
    let read = |words: &[Word]| {
        let command = Command::new(words.to_vec(), vocabulary);
        command
            .read_without_roles(vocabulary)
            .ok()
            .map(|_| command.verb)
    };
    if words.len() > WORDS_MAX || read(words).is_some() || !vocabulary.is_process(first.first()?) {
        return None;
    }

    // The second command repeats the first one's process and verb, or only its process.
    let shared_count = match (read(&first)?, second) {
        (Verb::Message(_) | Verb::Request(_), [word])
            if first.len() == 3 && word.text.len() <= NAME_BYTES_MAX =>
        {
            2
        }
        // Take the word for a second verb only if it ends in s, as `writes` does. Otherwise it
        // could be an argument of the first verb.
        (_, [verb, ..])
            if words[at].is("and") && verb.text.len() > 1 && verb.text.ends_with('s') =>
        {
            1
        }
        _ => return None,
    };
    let shared = first[..shared_count]
        .iter()
        .map(|word| implied(&second[0], &word.text));
    let second = Vec::from_iter(shared.chain(second.iter().cloned()));
    read(&second).map(|_| vec![words[..at].to_vec(), second])
}

/// One command for each process of `P1 and P2 both multicast`.
fn split_subjects(words: &[Word], vocabulary: &Vocabulary) -> Option<Vec<Vec<Word>>> {
    let mut subjects = join_mentions(words, vocabulary);
    let verb = subjects
        .iter()
        .position(|word| !vocabulary.is_process(word) && !is_any(word, "and|,|both|all"))?;
    let predicate = subjects.split_off(verb);
    subjects.retain(|word| vocabulary.is_process(word));
    let last = subjects.pop()?;
    if subjects.is_empty() {
        return None;
    }
    let mut commands = Vec::new();
    for subject in subjects {
        // The shared words belong to the last command, so that an edit changes them once.
        let mut copy = predicate.clone();
        for word in &mut copy {
            word.span = subject.span.end..subject.span.end;
        }
        commands.push([vec![subject], copy].concat());
    }
    commands.push([vec![last], predicate].concat());
    Some(commands)
}

/// One command for each process of `crash S1 and S2`.
fn split_fault(words: &[Word], vocabulary: &Vocabulary) -> Option<Vec<Vec<Word>>> {
    if !(3..=WORDS_MAX).contains(&words.len()) {
        return None;
    }
    let process_count = words
        .iter()
        .filter(|word| vocabulary.is_process(word))
        .count();
    if process_count < 2 {
        return None;
    }

    let meant = first_fit(COMMANDS, &essentials(words, vocabulary), vocabulary)?;
    let (verb, processes) = meant.split_first()?;
    if processes.len() < 2 || !is_any(verb, "crash|restart|pause|resume|timeout") {
        return None;
    }
    let command = |process: &Word| vec![implied(process, &verb.text), process.clone()];
    Some(processes.iter().map(command).collect())
}

/// Splits the commands of one instant: at `&` and `while`, at `and` if the line says that they are
/// concurrent, and for each process of `crash S1 and S2`.
pub(crate) fn split_instant(mut words: &[Word], vocabulary: &Vocabulary) -> Vec<Vec<Word>> {
    // Trying the phrases takes far longer than reading a command, so return an exact one at once.
    if !words.iter().any(|word| is_any(word, "&|and")) && is_exact(words, vocabulary) {
        return vec![words.to_vec()];
    }
    if words.iter().any(|word| word.is("||")) {
        return words
            .split(|word| word.is("||"))
            .map(<[Word]>::to_vec)
            .collect();
    }

    let mut is_concurrent = false;
    for ending in CONCURRENT_ENDINGS {
        let (rest, end) = words.split_at(words.len().saturating_sub(ending.split(' ').count()));
        let has_ending = end
            .iter()
            .zip(ending.split(' '))
            .all(|(word, expected)| word.is(expected));
        if has_ending && rest.iter().any(|word| is_any(word, "and|&|,")) {
            words = rest;
            is_concurrent = true;
        }
    }

    if let Some(commands) = split_fault(words, vocabulary) {
        return commands;
    }

    let has = |choices| words.iter().any(|word| is_any(word, choices));
    // `P1 and P2 multicast` has two subjects, but `S1 and S2 are cut off` is one partition.
    let may_have_subjects = || !has("are|get|&") && !is_exact(words, vocabulary);
    if has("and|,")
        && (is_concurrent || has("both") || may_have_subjects())
        && let Some(commands) = split_subjects(words, vocabulary)
    {
        return commands;
    }

    // Do not split at `while P2 is down`, which describes a state that has begun earlier.
    let splits_at_while = has("while") && !has("&|is|are|has|wait") && !is_exact(words, vocabulary);
    let separators = if splits_at_while {
        "while"
    } else if is_concurrent {
        "&|and"
    } else {
        "&"
    };
    words
        .split(|word| is_any(word, separators))
        .map(<[Word]>::to_vec)
        .collect()
}
