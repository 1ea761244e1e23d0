//! Decides what of a run leaves Lightcone. Links and figures are written only from a [`Shared`], so
//! a new output cannot give away speaker notes, hidden tests or the user's own program.

use crate::Scenario;
use serde::{Deserialize, Serialize};

/// Who gets a run. Each sees less than the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Audience {
    /// Gets everything.
    Author,
    /// Presents the run, and needs no tests.
    Speaker,
    /// Replays the run, from a link or an embed, and needs no notes.
    Reader,
    /// Has not asked for the run, which comes along in a figure or the address bar. The user's own
    /// program stays behind, and a run cannot leave without its program.
    Onlooker,
}

/// A scenario or a script, with only what its audience may see.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Shared(String);

impl Shared {
    /// `None` if the audience cannot get this run.
    pub fn new(scenario: &Scenario, audience: Audience) -> Option<Shared> {
        if audience == Audience::Onlooker && scenario.has_own_program() {
            return None;
        }
        let mut shared = if audience > Audience::Author {
            scenario.without_hidden_tests()?
        } else {
            scenario.clone()
        };
        if audience > Audience::Speaker {
            for step in &mut shared.steps {
                step.notes.clear();
            }
            let mut remarks = shared.remarks();
            remarks.iter_mut().for_each(|remark| remark.notes.clear());
            shared.set_remarks(remarks);
        }
        Some(Shared(shared.to_json()))
    }

    /// What a figure of a run reopens as.
    pub fn for_figure(scenario: &Scenario) -> Option<Shared> {
        Shared::new(scenario, Audience::Onlooker)
    }

    /// A script has no notes, and only names its program.
    pub fn script(text: &str) -> Shared {
        Shared(text.into())
    }

    /// The text for a file.
    pub fn text(&self) -> &str {
        &self.0
    }

    /// A scenario's JSON without its line breaks and their indentation.
    pub fn json_line(&self) -> String {
        self.0.lines().map(str::trim_start).collect()
    }
}

impl Scenario {
    /// Whether it has a program that is not one of the gallery's, or has tests.
    pub fn has_own_program(&self) -> bool {
        let language = self.lab.language();
        language.is_some_and(|language| !(language.is_published)(self.lab))
    }

    pub fn has_speaker_notes(&self) -> bool {
        self.steps.iter().any(|step| !step.notes.is_empty())
            || self.remarks().iter().any(|remark| !remark.notes.is_empty())
    }

    /// Whether its tests file says more than a replay needs.
    pub fn has_hidden_tests(&self) -> bool {
        let tests = self.lab.spec().program.and_then(|program| program.tests);
        tests.is_some() && tests != self.public_tests()
    }

    fn public_tests(&self) -> Option<&'static str> {
        (self.lab.language()?.public_tests)(self.lab)
    }

    /// The same run without the rules and scenarios of its tests file. `None` if the options of
    /// that file cannot be written back as source.
    fn without_hidden_tests(&self) -> Option<Scenario> {
        if !self.has_hidden_tests() {
            return Some(self.clone());
        }
        let source = self.lab.spec().program?.source;
        let load = self.lab.language()?.load_with_tests;
        Some(self.with_lab(load(source, None, self.public_tests()).ok()?))
    }
}
