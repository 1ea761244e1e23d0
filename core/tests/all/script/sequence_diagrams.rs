use super::*;
use lightcone_core::labs::{LABS, parse};
use lightcone_export::{mermaid, plantuml};
use lightcone_script::is_script;

/// The lanes, then each message that arrives (`>`) or is lost (`x`), between lane numbers.
#[track_caller]
fn assert_read(text: &str, expected: &str) {
    assert!(is_script(BUILT_IN, text), "{text}");
    let run = run(text);
    let mut outline = run.display_names().join("|");
    for record in run.trace().records() {
        let sign = match record.kind {
            RecordKind::Receive => '>',
            RecordKind::Drop => 'x',
            _ => continue,
        };
        let message = run.trace().message(record.message);
        let label = run.display_message_label(record.message);
        outline += &format!(", {}{sign}{} {label}", message.from, message.to);
    }
    assert_eq!(outline, expected, "{text}");
}

#[test]
fn mermaid_is_read_by_its_grammar() {
    let check = |body: &str, expected| assert_read(&format!("sequenceDiagram\n{body}"), expected);
    for arrow in r"-> -->> -) ->>+ -->>- ->>() ()->> ()->>() -|\ --|/ -\\ -//".split(' ') {
        check(&format!("A{arrow}B: m"), "A|B, 0>1 m");
    }
    for arrow in r"/|- \|-- //- \\-".split(' ') {
        check(&format!("A{arrow}B: m"), "A|B, 1>0 m");
    }
    check("Queue -x Worker: job", "Queue|Worker, 0x1 job");
    check(
        "Queue Manager->>Seed Node: a\nSeed Node->>db-x1: b",
        "Queue Manager|Seed Node|db-x1, 0>1 a, 1>2 b",
    );
    check(
        "participant O as New order service\nactor C as Client #1\nC->>O: m",
        "New order service|Client, 1>0 m",
    );
    check(
        "participant D@{ \"type\": \"database\" } as Store\nA->>D: m",
        "Store|A, 1>0 m",
    );
    check("A->>B: #35;3#59; t #lt; 5", "A|B, 0>1 #3; t < 5");
    check(
        "loop A->B; A->>B: a; end; B-xA:wrap: b;",
        "A|B, 0>1 a, 1x0 b",
    );
    check("accDescr {\nC->>D: no\n}\nA->>B: m", "A|B, 0>1 m");
    assert_read(
        "%%{init: {\n'theme': 'forest'\n}}%%\nsequenceDiagram\nA->>B: m",
        "A|B, 0>1 m",
    );
}

#[test]
fn plantuml_is_read_by_its_grammar() {
    let check =
        |body: &str, expected| assert_read(&format!("@startuml\n{body}\n@enduml"), expected);
    for (arrows, expected) in [
        (r"-> ->(10) o->o x-> -\ --//o -[#red]->", "A|B, 0>1 m"),
        (r"<- (10)<- o<<-- \\- /- <-x", "A|B, 1>0 m"),
        ("->x -x", "A|B, 0x1 m"),
        ("x<-", "A|B, 1x0 m"),
        ("-[hidden]->", "A|B"),
    ] {
        for arrow in arrows.split(' ') {
            check(&format!("A {arrow} B : m"), expected);
        }
    }
    for decoration in [
        "note left\nendpoint is down\nC -> D\nend note",
        "/ hnote over A\nend\nendhnote",
        "<style>\nlifeLine {\nLineStyle 0\n}\n</style>",
        "title\nC -> D\nWeek 5\nend title",
        "center footer\nC -> D\nendfooter",
        "/' C -> D\nC -> D '/",
        "!procedure $p()\nC -> D\n!endprocedure",
        "== C->D ==\ngroup C -> D: retry\nend",
    ] {
        check(&format!("{decoration}\nA -> B : m"), "A|B, 0>1 m");
    }
    check("& {start} A -> B & C ++ #gold : m", "A|B|C, 0>1 m, 0>2 m");
    check(
        "A -> \"b: X->Y\" as B : <U+0023>1\nB -> A : a; A->C",
        "A|b: X->Y, 0>1 #1, 1>0 a; A->C",
    );
}

#[test]
fn plain_arrows_allow_dashes_and_several_receivers() {
    assert_read("A –> B: a\nA ← B: b", "A|B, 0>1 a, 1>0 b");
    assert_read(
        "Hub -> East, West: news",
        "Hub|East|West, 0>1 news, 0>2 news",
    );
    assert_read(
        "A -> B: a\nB -> C and Web shop: b",
        "A|B|C|Web shop, 0>1 a, 1>2 b, 1>3 b",
    );
}

#[test]
fn an_unreadable_line_is_refused_and_makes_no_lane() {
    for (start, lines) in [
        (
            "A -> B",
            "A -> B -> C|A -> B hello|A -> all: m|A,B -> C|A ->>> B|then B -> A: m",
        ),
        (
            "sequenceDiagram",
            "A->>B, C: m|A<<->>B: m|Link Layer->>B: m|Space Station=>B: m|A->>: m",
        ),
        (
            "@startuml",
            "[-> A|A ->x]|A -> x B : m|A -down-> B|A -> (use)|A -> $b|!if 1|note left|@startuml",
        ),
    ] {
        for line in lines.split('|') {
            assert_error(&format!("{start}\n{line}"), "line 2,");
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn exports_of_every_lab_open_with_the_same_lanes() {
    const EXPORTED_RECORDS_MAX: RecordId = 300;
    for lab in LABS {
        let original = lightcone_engine::run(parse(&lab.spec().scenarios[0].json()).unwrap());
        let ids = Vec::from_iter(0..original.trace().len().min(EXPORTED_RECORDS_MAX));
        let exports = [mermaid::write, plantuml::write].map(|write| write(&original, &ids));
        // An export leaves out idle processes.
        let mut lanes = original.display_names().to_vec();
        lanes.retain(|name| exports[0].contains(&format!(" as {name}\n")));
        let sends = records(&original, RecordKind::Send).filter(|id| ids.contains(id));
        let sent: u32 = sends
            .map(|id| u32::from(original.trace().record(id).count))
            .sum();
        for text in exports {
            assert!(is_script(BUILT_IN, &text), "{text}");
            let opened = run(&text);
            assert_eq!(opened.display_names(), lanes);
            assert_eq!(opened.trace().message_count(), sent);
        }
    }
}
