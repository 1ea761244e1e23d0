//! The guide and the help.

use super::*;
use crate::examples::STARTER_PROGRAM;
use crate::{guide, help, source_edit};

#[test]
fn each_step_of_the_guide_fails_before_and_passes_after() {
    let mut text = guide::initial_program();
    for step in 1..=guide::STEPS {
        let before = run(&guide::with_checks_for_step(&text, step));
        assert!(
            before.is_violated()
                && before
                    .violations()
                    .iter()
                    .all(|violation| violation.rule != crate::NO_ERRORS),
            "{step}: {:?}",
            violation_reports(&before)
        );
        text = guide::solution(step);
        assert_eq!(
            (guide::step_of(&text), violation_reports(&run(&text))),
            (Some(step), vec![])
        );
    }
}

#[test]
fn all_examples_of_the_help_can_be_inserted_into_one_program() {
    let entries: Vec<_> = help::sections()
        .into_iter()
        .flat_map(|(_, entries)| entries)
        .collect();
    assert!(entries.len() > 20);
    let mut program = STARTER_PROGRAM.to_string();
    for entry in entries {
        program = source_edit::insert_example(
            &program,
            source_edit::first_class_line(&program) + 1,
            entry.example,
        )
        .0;
        assert_eq!(load(&program).err(), None, "{program}");
    }
    for builtin in load(&program)
        .expect("the program is valid")
        .spec()
        .scenarios
    {
        assert_eq!(
            violation_reports(&lightcone_engine::run(parse(builtin)))
                .iter()
                .find(|r| r.starts_with("no-errors")),
            None
        );
    }
}
