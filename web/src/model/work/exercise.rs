//! Builds exercises from a session.

use crate::model::command::exercise::Choice;
use crate::model::session::Session;
use lightcone_core::engine::Run;
use lightcone_core::tables::ExerciseKind;
use lightcone_core::views::exercise::{Exercise, Level};

/// An exercise uses only the start of the user's run.
const RECORDS_MAX: u32 = 4_000;

/// The default exercise.
pub(crate) fn first(s: &Session) -> Choice {
    let kind = s.lab().spec().exercises.all().next().unwrap_or(ExerciseKind::Clocks);
    Choice { kind, level: Level::One, seed: 1, own: false }
}

pub(crate) fn make(choice: Choice, s: &Session) -> Result<Exercise, String> {
    let Choice { kind, level, seed, own } = choice;
    if !own {
        return Exercise::random(s.lab(), kind, level, seed);
    }
    let scenario = s.scenario();
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    run.seek_time(until_us, RECORDS_MAX);
    Exercise::of(&run, kind, level, seed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_core::labs::{LABS, parse};

    #[test]
    fn an_exercise_comes_out_of_its_link_as_it_went_in() {
        for lab in LABS {
            let s = Session::new(parse(&lab.spec().scenarios[0].json()).expect("it is fine"));
            for kind in lab.spec().exercises.all() {
                for own in [false, true] {
                    let choice = Choice { kind, level: Level::Two, seed: u64::MAX, own };
                    assert_eq!(Choice::read(&choice.text()), Some(choice));
                    assert!(own || make(choice, &s).is_ok(), "{choice:?}");
                }
            }
        }
        for text in ["", "cut", "cut.4.1", "cut.0.1", "cut.1", "cut.1.x", "cut.1.-1", "poems.1.1", "...."] {
            assert_eq!(Choice::read(text), None, "{text}");
        }
    }
}
