use lightcone_labs::BUILT_IN;
use lightcone_script::is_script;

#[test]
fn every_notation_is_recognised() {
    for text in [
        "# Week 2\nlab messy\nnonsense",
        "2PC\nbegin transaction",
        "C1 read x\nlab mesi",
        "```\nA: a, send m\nB: recv m\n```",
        "seed 3\nP1 send P5\nP5 recv P1",
        "p0: a s1\np1: r1 NULL",
        "participant A\nA -> B: hello",
        "---\ntitle: Shop\n---\n%% draft\nsequenceDiagram\nalt",
        "@startuml\nA -> B\n@enduml",
        &"P1 send P2\n".repeat(1_000),
    ] {
        assert!(is_script(BUILT_IN, text), "{text}");
    }
}

#[test]
fn logs_and_other_texts_are_not_scripts() {
    for text in [
        "",
        "P1: send m1 [1,0]\nP2: recv m1 [1,1]",
        "12:00:01 A -> B: ping\n12:00:02 B -> A: pong",
        "100 A -> B: ping\n105 B -> A: pong",
        "A guide starts with:\nlab: mesi",
        "s1: up\ns2: down",
        "node1: started\nnode2: became the leader of term 2",
        "---\ntitle: A guide\nlab: mesi\n---\n## Step",
        "{\nlab: mesi\n}",
        r#"{"crash":{"node":"P1"}}"#,
    ] {
        assert!(!is_script(BUILT_IN, text), "{text}");
    }
}
