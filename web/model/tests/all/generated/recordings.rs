//! Records every answer of the interpreter that a visitor needs to watch a program's scenarios and
//! to step through them.

use super::{Files, assert_current, committed};
use lightcone_core::labs;
use lightcone_labs::{BUILT_IN, program};
use lightcone_model::features::program::recording::{INDEX_FILE, Recording, link_key};
use lightcone_model::persistence::share_link::{Link, LinkTarget};
use lightcone_model::session::Session;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::process::Command;

thread_local! {
    static RECORDING: RefCell<Recording> = RefCell::default();
}

/// A process has one interpreter and loads each program once, so these tests must not share theirs
/// with others.
fn in_own_process(name: &str, test: fn()) {
    const VARIABLE: &str = "LIGHTCONE_OWN_PROCESS";
    if std::env::var_os(VARIABLE).is_some() {
        return test();
    }
    let mut child = Command::new(std::env::current_exe().unwrap());
    let output = child
        .arg("--include-ignored")
        .args(["--exact", &format!("generated::recordings::{name}")])
        .env(VARIABLE, "1")
        .output()
        .unwrap();
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(
        printed.contains(" 1 passed;"),
        "{}",
        printed.replace("test result", "result")
    );
}

fn call_and_record(request: &[u8]) -> Option<Vec<u8>> {
    let answer = lightcone_python::call_natively(request)?;
    RECORDING.with_borrow_mut(|recording| recording.record(request, &answer));
    Some(answer)
}

fn record_gallery() -> Files {
    program::install(program::Interpreter {
        is_available: || true,
        call: call_and_record,
    });
    let mut files = Files::new();
    let mut index = BTreeMap::new();
    for example in program::examples::ALL {
        let links = visit_program(&format!(
            "{}/{}",
            lightcone_labs::PROGRAMMABLE[0].spec().id,
            example.id
        ))
        .unwrap();
        let recording = RECORDING.take();
        if links.is_empty() {
            continue;
        }
        // Hosts compress by extension, and would send a .bin file as it is.
        let file = format!("{}.txt", example.id);
        files.insert(format!("{file}.gz"), recording.to_bytes());
        index.extend(
            links
                .iter()
                .filter_map(link_key)
                .map(|key| (key, file.clone())),
        );
    }
    files.insert(
        format!("{INDEX_FILE}.gz"),
        serde_json::to_vec(&index).unwrap(),
    );
    files
}

/// Visits a program's scenarios. Returns the links that lead to them.
fn visit_program(lab: &str) -> Result<Vec<LinkTarget>, String> {
    let spec = labs::find(lab)
        .ok_or(format!("{lab} does not load"))?
        .spec();
    let mut links = vec![LinkTarget::Builtin(lab.into(), None)];
    for builtin in spec.scenarios {
        let scenario = labs::parse(&builtin.json()).map_err(|error| format!("{lab}: {error}"))?;
        links.push(LinkTarget::Builtin(lab.into(), Some(builtin.id.into())));
        for session in [
            Session::new(BUILT_IN, scenario.clone()),
            Session::open_ended(BUILT_IN, scenario),
        ] {
            if !session.document.is_gallery_algorithm() {
                // It opens with the editor, and so waits for everything.
                return Ok(Vec::new());
            }
            let link = LinkTarget::Run(session.document.scenario().to_json_line());
            if !links.contains(&link) {
                links.push(link);
                visit_run(session);
            }
        }
    }
    Ok(links)
}

fn visit_run(mut session: Session) {
    session.viewer().set_diagram_length(1_000.0);
    session.player.playback.pause();
    look_at_views(&session);
    session.viewer().seek_end();
    look_at_views(&session);
    for id in session.run().trace().ids() {
        session.viewer().seek_event(id);
        session.debugger().handler(id);
        look_at_views(&session);
    }
}

fn look_at_views(session: &Session) {
    session.document.panels();
    session.debugger().process_variables();
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn all_are_current() {
    in_own_process("all_are_current", || {
        assert_current("recordings", &record_gallery())
    });
}

#[test]
fn an_algorithm_plays_without_an_interpreter() {
    in_own_process("an_algorithm_plays_without_an_interpreter", play_paxos);
}

fn replay(request: &[u8]) -> Option<Vec<u8>> {
    let answer = RECORDING.with_borrow_mut(|recording| recording.replay(request));
    assert!(answer.is_some(), "a call was not recorded");
    answer
}

fn play_paxos() {
    let files = committed("recordings");
    let index: serde_json::Value =
        serde_json::from_slice(&files[&format!("{INDEX_FILE}.gz")]).unwrap();
    let file = |link| index[link_key(&Link::parse(BUILT_IN, link).target).unwrap()].as_str();
    assert_eq!(file("lab=program/first"), None);
    let recording = &files[&format!("{}.gz", file("lab=program/paxos").unwrap())];
    program::install(program::Interpreter {
        is_available: || true,
        call: replay,
    });
    // The program has another number here than when it was recorded.
    RECORDING.set(Recording::from_bytes(recording).unwrap());

    let builtin = labs::find("program/paxos").unwrap().spec().scenarios[0].json();
    let mut session = Session::new(BUILT_IN, labs::parse(&builtin).unwrap());
    session.viewer().set_diagram_length(390.0);
    for fraction in [0.137, 0.5, 1.0, 0.0] {
        let at_us = session.end_us() * fraction;
        session.viewer().seek_time(at_us);
        assert!(!session.document.panels().is_empty());
        assert_eq!(session.run().cards().unwrap().cards[0].rows.len(), 3);
    }
    let sentences: Vec<&str> = session
        .view
        .story
        .steps()
        .iter()
        .map(|step| step.event.step.says.as_str())
        .collect();
    assert_eq!(
        sentences.last(),
        Some(&"P2 learns that a majority has accepted x, so it is chosen.")
    );
    assert!(!session.run().is_violated());
}
