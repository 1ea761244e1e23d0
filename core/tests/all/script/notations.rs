use super::*;

#[test]
fn rows_give_each_named_event_its_clocks() {
    let run = run(
        "P0: a, b send m, c recv n\nP1: d recv m, e send n, f send late to P0\nP2: g recv n, h recv m",
    );
    let named = run.trace().ids().filter_map(|id| {
        Some(format!(
            "{}{:?}",
            run.event_name(id)?,
            run.observer_clock(id)?
        ))
    });
    let mut clocks: Vec<String> = named.collect();
    clocks.sort();
    assert_eq!(
        clocks.join(" "),
        "a[1, 0, 0] b[2, 0, 0] c[3, 2, 0] d[2, 1, 0] e[2, 2, 0] f[2, 3, 0] g[2, 2, 1] h[2, 2, 2]"
    );
    assert_eq!(run.display_names(), ["P0", "P1", "P2"]);
    assert_eq!(run.in_transit_to(0).len(), 1);
}

#[test]
fn an_overtaking_multicast_is_delivered_after_the_earlier_one() {
    let run = run("lab causal-multicast\nP1: send a, send b\nP2: recv b, recv a");
    let at_p2 = |kind| {
        records(&run, kind)
            .filter(|id| run.trace().record(*id).node == 1)
            .flat_map(|id| run.application_message(id))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        [RecordKind::Receive, RecordKind::Deliver].map(at_p2),
        [[(0, 2), (0, 1)], [(0, 1), (0, 2)]]
    );
}

#[test]
fn impossible_rows_name_their_events() {
    assert_error(
        "A: x recv m",
        "line 1, column 11: A's receive of m (x) has no send",
    );
    let cycle = "line 2, column 4: these events form a cycle: A's receive of n is before A's send of m and B's receive of m is before B's send of n";
    assert_error("C: recv m\nA: recv n, send m\nB: recv m, send n", cycle);
}

#[test]
fn compact_rows_say_which_reading_was_used() {
    let by_message = compiled("p0 : a s7 NULL\np1 : r7 b");
    assert_eq!(
        (by_message.text(), by_message.notes.len()),
        ("p0 : a, s7 send m7\np1 : r7 recv m7, b", 0)
    );
    assert_eq!(last_clocks(&run("p0: a s1\np1: r0")), [[2, 0], [2, 1]]);
    assert!(compiled("p0: a s1\np1: r0").notes[0].contains("read as processes"));
    assert!(compiled("p1: s2 r3\np2: s3 r1\np3: s1 r2").notes[0].contains("read as messages"));
}

#[test]
fn sequence_diagrams_become_scripts() {
    let script = "set processes=2\nnames \"Web shop\" Bank\n\n\"Web shop\" send Bank \"hold\", Bank receive\nBank send \"Web shop\" no, \"Web shop\" lose\n";
    let mermaid = compiled(
        "sequenceDiagram\n participant S as Web shop\n S->>+Bank: hold\n Note over S: a -> b\n Bank--xS: no",
    );
    let plantuml = compiled(
        "@startuml\nactor \"Web shop\" as S #red\nBank <- S : hold\nnote left\nx -> y\nend note\nBank -[#red]->x S: no\n@enduml",
    );
    assert_eq!([mermaid.text(), plantuml.text()], [script; 2]);
    assert_eq!(
        mermaid.notes,
        ["ignored activations (line 3) and notes (line 4)"]
    );
    assert_eq!(last_clocks(&run("A -> B: hi\nB -> A")), [[2, 2], [1, 2]]);
    assert_error(
        "sequenceDiagram\n  alt yes\n  A->>B: x\n  end",
        "line 2, column 3: alt describes more than one run",
    );
}

#[test]
fn a_textbook_history_is_not_a_script() {
    assert_error(
        "P1: W(x)1\nP2: R(x)1",
        "line 1, column 1: this seems to be a history",
    );
}
