//! Checks the glossary against the labs' texts: every term has an entry, and every entry is used.

use lightcone_core::engine::{Run, run};
use lightcone_core::labs;
use lightcone_core::labs::LABS;
use lightcone_core::protocol::Lab;
use lightcone_core::spec::LabSpec;
use lightcone_core::trace::frame::Panel;
use lightcone_core::trace::{Action, RecordKind};
use lightcone_guides::build_glossary;
use lightcone_guides::glossary::{Glossary, GlossaryEntry, parse_glossary};
use lightcone_labs::BUILT_IN;
use lightcone_test_support::guide_texts;
use std::collections::BTreeSet;
use std::path::Path;

/// Number of cursor positions sampled per scenario.
const SAMPLED_POSITIONS: u32 = 8;

/// Words that need no entry: (lab, word, reason).
const UNDEFINED_WORDS_ALLOWED: &[(&str, &str, &str)] = &[
    ("vector-clocks", "message", "what the whole lab sends"),
    (
        "total-order",
        "plain message",
        "a message that nobody orders",
    ),
    ("total-order", "A", "a multicast's text"),
    ("total-order", "B", "a multicast's text"),
    ("total-order", "balance", "an everyday word"),
    ("causal-multicast", "A", "a multicast's text"),
    ("causal-multicast", "B", "a multicast's text"),
    ("causal-multicast", "C", "a multicast's text"),
    ("causal-multicast", "message", "what the whole lab sends"),
    ("causal-kv", "answer", "an everyday word"),
    ("causal-kv", "request", "an everyday word"),
    ("causal-kv", "waits", "an everyday word"),
    (
        "zk-lock",
        "file",
        "the thing that the lock protects, shown in a panel of its own",
    ),
    ("zk-lock", "counter", "a number in the file"),
    ("zk-lock", "gives up", "an everyday phrase"),
    ("zk-lock", "away", "an everyday word"),
    ("queue", "answer", "an everyday word"),
    ("queue", "request", "an everyday word"),
    ("queue", "requesting", "an everyday word"),
    ("queue", "waiting", "an everyday word"),
    ("queue", "out", "an everyday word"),
    ("mesi", "answer", "an everyday word"),
    ("mesi", "request", "an everyday word"),
    ("mesi", "done", "an everyday word"),
    ("mesi", "L", "a letter of somebody's name, in a value"),
];

/// All texts that a lab shows.
#[derive(Default)]
struct LabTexts {
    /// Texts to scan for terms: labels, field names, titles, table headings, operation names.
    labels: BTreeSet<String>,
    /// Words that the lab declares: roles, band states, message kinds.
    declared: BTreeSet<String>,
    /// Texts that explain: rules, switches, settings, what to watch for, why something happened,
    /// the guide.
    explanations: BTreeSet<String>,
}

impl LabTexts {
    fn collect(lab: &dyn Lab) -> LabTexts {
        let mut words = LabTexts::default();
        for builtin in lab.spec().scenarios {
            let mut run = run(labs::parse(&builtin.json()).expect("the scenario is valid"));
            words.explanations.insert(builtin.watch.into());
            words.add_records(&run);
            let len = run.trace().len();
            for moment in 1..=SAMPLED_POSITIONS {
                run.seek(len * moment / SAMPLED_POSITIONS);
                words.add_frame(&run);
            }
        }
        words.add_spec(lab.spec());
        words
    }

    fn add_records(&mut self, run: &Run) {
        for (id, record) in run.trace().iter() {
            // Requests contain user input, and their operation names are collected from the tables.
            let is_request = matches!(
                run.action_of(id),
                Some(Action::Request(_) | Action::Workload(_))
            );
            if !is_request {
                self.labels.insert(without_numbers(&run.label(id)));
            }
            if record.kind != RecordKind::Boot
                && let Some((why, source)) = run.rule_for_event(id)
            {
                self.explanations
                    .extend([without_numbers(&why), source.into()]);
            }
        }
        self.declared
            .extend((0..run.trace().message_count()).map(|id| run.message_kind(id).into()));
        let bands = (0..run.trace().bands.len()).filter_map(|i| run.trace().bands.at(i).band);
        self.declared.extend(bands.map(|band| band.word.into()));
    }

    fn add_frame(&mut self, run: &Run) {
        for process in run.frame().processes {
            self.declared.insert(process.role);
            self.labels
                .extend(process.fields.into_iter().map(|field| field.name));
        }
        for panel in run.views() {
            self.labels.insert(panel.title().into());
            match panel {
                Panel::Table {
                    says: description,
                    columns,
                    rows,
                    ..
                } => {
                    self.labels.extend(columns);
                    self.explanations.insert(description);
                    self.explanations
                        .extend(rows.into_iter().map(|(head, _)| head));
                }
                Panel::Things {
                    says: description,
                    columns,
                    ..
                } => {
                    self.labels.extend(columns);
                    self.explanations.insert(description);
                }
                Panel::Chips {
                    says: description,
                    columns,
                    rows,
                    conclusion,
                    ..
                } => {
                    self.labels.extend(columns);
                    self.explanations.extend([description, conclusion]);
                    self.explanations.extend(
                        rows.into_iter()
                            .flat_map(|row| row.cells)
                            .flatten()
                            .map(|chip| chip.text),
                    );
                }
                Panel::Lists {
                    says: description,
                    lists,
                    ..
                } => {
                    self.labels.extend(lists.into_iter().map(|(head, _)| head));
                    self.explanations.insert(description);
                }
                Panel::Matrix {
                    says: description,
                    rows,
                    ..
                } => {
                    self.explanations.insert(description);
                    self.explanations.extend(
                        rows.iter()
                            .flat_map(|row| &row.pins)
                            .map(|pin| pin.says.clone()),
                    );
                    self.explanations.extend(
                        rows.iter()
                            .flat_map(|row| &row.cells)
                            .map(|cell| cell.word.clone()),
                    );
                }
                Panel::Graph {
                    says: description, ..
                }
                | Panel::Ring {
                    says: description, ..
                }
                | Panel::Caches {
                    says: description, ..
                } => {
                    self.explanations.insert(description);
                }
            }
        }
        self.explanations
            .extend(run.metrics().into_iter().map(|(name, _)| name.into()));
        self.explanations.extend(
            run.situations()
                .into_iter()
                .flat_map(|s| [s.name.into(), s.says.into()]),
        );
        if let Some(outlook) = run.timing_advice() {
            self.explanations.insert(outlook.says);
            self.explanations
                .extend(outlook.numbers.into_iter().map(|field| field.name));
        }
    }

    fn add_spec(&mut self, spec: &LabSpec) {
        self.labels
            .extend(spec.operations.iter().map(|o| o.name.into()));
        let mut add = |texts: &[&str]| {
            self.explanations
                .extend(texts.iter().map(ToString::to_string))
        };
        add(&[spec.title, spec.says]);
        spec.setup
            .iter()
            .for_each(|p| add(&[p.name, p.says, p.default.unwrap_or_default()]));
        spec.setup.iter().for_each(|p| {
            if let lightcone_core::spec::ParamType::Choice(choices) = p.takes {
                add(choices);
            }
        });
        spec.operations.iter().for_each(|o| add(&[o.says]));
        spec.operations
            .iter()
            .flat_map(|o| o.args)
            .for_each(|p| add(&[p.name, p.says]));
        spec.rules
            .iter()
            .for_each(|r| add(&[r.name, r.says, r.source, r.sort.name()]));
        spec.switches.iter().for_each(|s| add(&[s.name, s.says]));
        spec.series.iter().for_each(|s| add(&[s.title, s.line]));
        spec.timers
            .iter()
            .for_each(|t| add(&[t.name, t.why, t.source]));
    }

    fn all(&self) -> impl Iterator<Item = &str> {
        self.labels
            .iter()
            .chain(&self.declared)
            .chain(&self.explanations)
            .map(String::as_str)
    }
}

/// Replaces digits with 0, to merge labels that differ only in numbers. No term contains a digit.
fn without_numbers(text: &str) -> String {
    text.chars()
        .map(|c| if c.is_ascii_digit() { '0' } else { c })
        .collect()
}

/// Words in capitals (`DIFF`, `M`) or camel case (`commitIndex`). Skips quoted data, and names with
/// a digit or an underscore.
fn term_like_words(text: &str) -> Vec<&str> {
    let plain = text.split('"').step_by(2);
    let words = plain.flat_map(|part| part.split(|c: char| !c.is_alphanumeric() && c != '_'));
    let is_term = |word: &&str| {
        let capitals = word.chars().all(char::is_uppercase);
        let camel = word
            .chars()
            .zip(word.chars().skip(1))
            .any(|(a, b)| a.is_lowercase() && b.is_uppercase());
        !word.is_empty() && word.chars().all(char::is_alphabetic) && (capitals || camel)
    };
    words.filter(is_term).collect()
}

fn built_glossary() -> Glossary {
    Glossary::parse(&build_glossary(BUILT_IN).expect("a glossary")).expect("what is built is read")
}

/// Collects the string literals in the page's source.
fn collect_string_literals(folder: &Path, texts: &mut Vec<String>) {
    for path in std::fs::read_dir(folder)
        .expect("the folder is readable")
        .flatten()
        .map(|entry| entry.path())
    {
        if path.is_dir() {
            collect_string_literals(&path, texts);
        } else if path.extension().is_some_and(|e| e == "rs") {
            let source = std::fs::read_to_string(&path).expect("a file");
            let code: Vec<&str> = source
                .lines()
                .filter(|line| !line.trim_start().starts_with("//"))
                .collect();
            texts.extend(
                code.join("\n")
                    .split('"')
                    .skip(1)
                    .step_by(2)
                    .map(String::from),
            );
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_term_of_a_lab_is_explained() {
    let glossary = built_glossary();
    let mut unexplained = BTreeSet::new();
    let mut used = BTreeSet::new();
    for lab in LABS {
        let id = lab.spec().id;
        let words = LabTexts::collect(*lab);
        let mut check = |word: &str, known: bool| {
            let allowed = UNDEFINED_WORDS_ALLOWED
                .iter()
                .position(|(lab_id, allowed, _)| *lab_id == id && *allowed == word);
            match (known, allowed) {
                (false, None) => drop(unexplained.insert(format!("{id}: {word}"))),
                (false, Some(i)) => drop(used.insert(i)),
                (true, _) => {}
            }
        };
        for word in words.labels.iter().flat_map(|text| term_like_words(text)) {
            check(word, glossary.lookup(word, id).is_some());
        }
        for word in &words.declared {
            check(word, !glossary.find(word, id).is_empty());
        }
    }
    assert!(
        unexplained.is_empty(),
        "guides/glossary.md does not explain\n{}",
        Vec::from_iter(unexplained).join("\n")
    );
    let unused: Vec<&str> = (0..UNDEFINED_WORDS_ALLOWED.len())
        .filter(|i| !used.contains(i))
        .map(|i| UNDEFINED_WORDS_ALLOWED[i].1)
        .collect();
    assert!(
        unused.is_empty(),
        "nothing has to be allowed for {unused:?}"
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_entry_is_used() {
    let glossary = built_glossary();
    let mut on_the_page = Vec::new();
    for folder in ["../web/src", "../web/model/src"] {
        collect_string_literals(
            &lightcone_guides::guides_folder().join(folder),
            &mut on_the_page,
        );
    }
    on_the_page.sort();
    on_the_page.dedup();
    let mut seen = vec![BTreeSet::new(); glossary.entries.len()];
    for lab in LABS {
        let id = lab.spec().id;
        let words = LabTexts::collect(*lab);
        let guides: Vec<String> = guide_texts()
            .into_iter()
            .filter(|(lab_id, _)| lab_id == id || lab_id == "tour")
            .map(|(_, text)| text)
            .collect();
        for text in words.all().chain(guides.iter().map(String::as_str)) {
            for (_, entry) in glossary.find(text, id) {
                seen[entry].insert(id);
            }
        }
        // The page's own words are the same in all labs.
        for text in &on_the_page {
            for (_, entry) in glossary
                .find(text, id)
                .into_iter()
                .filter(|(_, i)| glossary.entries[*i].labs.is_empty())
            {
                seen[entry].insert(id);
            }
        }
    }
    let mut unused = Vec::new();
    for (GlossaryEntry { term, labs, .. }, seen) in glossary.entries.iter().zip(&seen) {
        if seen.is_empty() {
            unused.push(format!("{term} is nowhere"));
        }
        unused.extend(
            labs.iter()
                .filter(|lab| !seen.contains(lab.as_str()))
                .map(|lab| format!("{term} is not in {lab}")),
        );
    }
    assert!(
        unused.is_empty(),
        "guides/glossary.md\n{}",
        unused.join("\n")
    );
}

/// The line and message of a glossary's error.
fn parse_error(body: &str) -> (usize, String) {
    let e = parse_glossary(BUILT_IN, &format!("# Glossary\n\nWords.\n\n{body}")).expect_err(body);
    (e.line, e.message)
}

#[test]
fn errors_name_their_line() {
    let long = format!("## A\n- **a**: {}end.", "and ".repeat(45));
    let cases: [(&str, usize, &str); 19] = [
        ("", 4, "there is no entry"),
        ("- **a**: It is so.", 5, "under a heading"),
        ("## A\n\ntext", 7, "only entries"),
        ("## A\n- a: It is so.", 6, "an entry is"),
        ("## A\n- **a** It is so.", 6, "an entry is"),
        ("## A\n- **a** (also: b) It is so.", 6, "an entry is"),
        ("## A\n- **a** (also b): It is so.", 6, "an entry is"),
        ("## A\n- **a** (like: b): It is so.", 6, "not like"),
        (
            "## A\n- **a** (labs: mesi; also: b): It is so.",
            6,
            "not also",
        ),
        (
            "## A\n- **a** (labs: mossi): It is so.",
            6,
            "there is no lab mossi",
        ),
        (
            "## A\n- **a** (also: b,  ): It is so.",
            6,
            "must not be empty",
        ),
        ("## A\n- **a**: It is *so*.", 6, "without *"),
        ("## A\n- **a**: It is so", 6, "end with a full stop"),
        ("## A\n- **a**: It is so. It is.", 6, "one sentence"),
        (&long, 6, "46 words"),
        ("## A\n- **a** (also: a): It is so.", 6, "a is listed twice"),
        (
            "## A\n- **a**: It is\n  so.\n- **b** (also: a): It is so.",
            8,
            "a is already defined under a",
        ),
        (
            "## A\n- **a** (labs: mesi): It is so.\n- **a**: It is so.",
            7,
            "in mesi, a is already defined",
        ),
        (
            "## A\n- **a**: It is so.\n- **a** (labs: queue): It is so.",
            7,
            "in queue, a is already defined",
        ),
    ];
    for (body, line, message) in cases {
        let found = parse_error(body);
        assert_eq!(found.0, line, "{body}: {}", found.1);
        assert!(found.1.contains(message), "{body}: {}", found.1);
    }
}

#[test]
fn all_parts_of_an_entry_are_parsed() {
    let text = "# G\n\nWords.\n\n## A b\n\n- **a** (also: b c, →; labs: mesi, queue): It is\n  so (Raft §5.3).\n- **a** (labs: zk-lock): No.\n";
    let glossary = parse_glossary(BUILT_IN, text).expect("a glossary");
    let [a, other] = glossary.entries.as_slice() else {
        panic!("{glossary:?}")
    };
    assert_eq!(
        (a.term.as_str(), a.group.as_str(), a.text.as_str()),
        ("a", "A b", "It is so (Raft §5.3).")
    );
    assert_eq!(
        (a.also.as_slice(), a.labs.as_slice()),
        (
            &["b c".into(), "→".into()][..],
            &["mesi".into(), "queue".into()][..]
        )
    );
    assert_eq!(other.labs, ["zk-lock"]);
}

#[test]
fn term_like_words_are_detected() {
    assert_eq!(
        term_like_words("append DIFF +3, commitIndex of S1: x S→M"),
        ["DIFF", "commitIndex", "S", "M"]
    );
    assert_eq!(
        term_like_words(r#"put "A Name" client_A BusRd s0 Lease it"#),
        ["BusRd"]
    );
}
