//! Changes to a program's scenario.

use crate::session::default_scenario;
use crate::session::document::planned_actions::rebase;
use lightcone_labs::BUILT_IN;
use lightcone_scenario::Scenario;

#[test]
fn a_changed_scenario_function_keeps_what_the_user_has_added() {
    let full = default_scenario(BUILT_IN);
    let with = |indices: &[usize], seed| Scenario {
        acts: indices.iter().map(|i| full.acts[*i].clone()).collect(),
        seed,
        ..full.clone()
    };
    assert_eq!(
        rebase(with(&[0, 2], 9), &with(&[0], 1), &with(&[1], 1)),
        with(&[1, 2], 9)
    );
    assert_eq!(
        rebase(with(&[2], 1), &with(&[0], 1), &with(&[0], 5)),
        with(&[2], 5)
    );
}
