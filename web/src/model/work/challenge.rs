//! “Make it go wrong yourself”: a rule is broken on purpose, the person brings the damage about, and the checks watch.
//!
//! A card for each switch whose damage is to safety. It opens the scenario in which the switch shows, without its acts.
//! Hints are what the lab says of the rule and of that scenario, and then the acts of that scenario made small.
//!
//! Or the other way round: the rule holds, and the person shows that it is needed, with a run that goes well and would not
//! without it.

#[cfg(test)]
mod tests;

use super::{Bad, Job, Word};
use crate::model::Store;
pub(crate) use crate::model::command::challenge::ChallengeCommand;
use crate::model::session::Session;
use lightcone_core::base::json::millis_text;
use lightcone_core::labs;
use lightcone_core::protocol::Lab;
use lightcone_core::scenario::Scenario;
use lightcone_core::tables::{RuleKind, Switch};
use std::collections::BTreeSet;
use std::rc::Rc;

/// Most hints on the way.
pub(crate) const HINTS_MAX: u8 = 3;
/// Stands before the card that was taken, among those that are remembered.
const TAKEN: &str = "now:";
/// Most cards that are remembered.
const SOLVED_MAX: usize = 1_000;

/// What is to be done outside.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Deed {
    /// Nothing.
    Nothing,
    /// A scenario is opened.
    Open(Box<Scenario>),
    /// The helper makes a run small.
    Begin(Box<Job>),
    /// A run is opened at the record that breaks a rule.
    Bad(Box<Bad>),
    /// This is said.
    Say(&'static str),
}

/// The machine's own run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Machine {
    /// Nobody has asked for it.
    #[default]
    Unasked,
    /// It is being made small.
    Asked,
    /// It, and its acts in words.
    Small(Bad, Vec<String>),
    /// It could not be made.
    Failed(String),
}

/// A card that was taken.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Taken {
    /// The lab.
    pub lab: &'static str,
    /// The switch.
    pub switch: &'static Switch,
    /// Hints given.
    pub hints: u8,
    /// The machine's run.
    pub machine: Machine,
    /// Whether the rule holds, and is to be shown to be needed.
    pub holds: bool,
    /// The rule that the person broke, and with how many acts.
    pub broke: Option<(String, usize)>,
    start: Scenario,
}

/// The cards.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Challenge {
    /// The one that was taken.
    pub taken: Option<Taken>,
    solved: BTreeSet<String>,
}

/// The cards of the page.
pub(crate) type ChallengeRef = Rc<Store<Challenge>>;

/// The switches of a lab that have a card.
pub(crate) fn cards(lab: &'static dyn Lab) -> impl Iterator<Item = &'static Switch> {
    lab.spec().switches.iter().filter(|s| s.sort == RuleKind::Safety)
}

/// The scenario in which a switch shows.
fn shown(lab: &'static dyn Lab, switch: &Switch) -> Option<Scenario> {
    labs::parse(&lab.spec().scenario(switch.scenario)?.json()).ok()
}

/// The same before anything is done, with the rule broken or not.
fn bare(lab: &'static dyn Lab, switch: &Switch, holds: bool) -> Option<Scenario> {
    let mut scenario = shown(lab, switch)?;
    scenario.acts.clear();
    if holds {
        scenario.setup.broken.retain(|broken| *broken != switch.name);
    }
    let title = if holds { "Show that it is needed" } else { "Make it go wrong" };
    scenario.title = format!("{title}: {}", switch.name);
    scenario.until_us = scenario.until_us.max(Scenario::empty(lab).until_us);
    Some(scenario)
}

impl Taken {
    /// A card as it is before anything is done with it.
    fn new(lab: &'static dyn Lab, name: &str, holds: bool) -> Option<Taken> {
        let switch = cards(lab).find(|s| s.name == name)?;
        let start = bare(lab, switch, holds)?;
        Some(Taken { lab: lab.spec().id, switch, hints: 0, machine: Machine::Unasked, holds, broke: None, start })
    }

    /// The card that was remembered by this name.
    fn named(card: &str) -> Option<Taken> {
        let mut parts = card.split('/');
        let (lab, name) = (labs::find(parts.next()?)?, parts.next()?);
        Taken::new(lab, name, parts.next().is_some())
    }

    /// What the lab says of the scenario in which the switch shows, and the sorts of acts in it.
    pub(crate) fn way(&self) -> Option<(&'static str, Vec<&'static str>)> {
        let lab = labs::find(self.lab)?;
        let builtin = lab.spec().scenario(self.switch.scenario)?;
        let mut kinds = Vec::new();
        for planned in shown(lab, self.switch)?.acts {
            let kind = planned.act.kind();
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        Some((builtin.watch, kinds))
    }
}

impl Challenge {
    /// What was kept of earlier visits.
    pub(crate) fn from_text(text: &str) -> Challenge {
        let (taken, solved): (Vec<&str>, Vec<&str>) =
            text.split_whitespace().take(SOLVED_MAX).partition(|word| word.starts_with(TAKEN));
        let taken = taken.first().and_then(|word| Taken::named(&word[TAKEN.len()..]));
        Challenge { taken, solved: solved.into_iter().map(str::to_string).collect() }
    }

    /// What is to be kept.
    pub(crate) fn text(&self) -> String {
        let open = self.taken.as_ref().filter(|taken| taken.broke.is_none());
        let taken = open.map(|taken| format!("{TAKEN}{}", card(taken.lab, taken.switch.name, taken.holds)));
        taken.into_iter().chain(self.solved.iter().cloned()).collect::<Vec<_>>().join(" ")
    }

    /// Whether a card was solved, now or at an earlier visit.
    pub(crate) fn is_solved(&self, lab: &str, switch: &str) -> bool {
        self.solved.contains(&card(lab, switch, false))
    }

    /// Whether the rule of a card was shown to be needed.
    pub(crate) fn is_needed(&self, lab: &str, switch: &str) -> bool {
        self.solved.contains(&card(lab, switch, true))
    }

    /// Takes a wish in, and says what is to be done.
    pub(crate) fn wish(&mut self, wish: ChallengeCommand, session: &Session) -> Deed {
        match wish {
            ChallengeCommand::Try(name) => self.begin(name, session.lab(), false),
            ChallengeCommand::Need(name) => self.begin(name, session.lab(), true),
            ChallengeCommand::Without => self.without(session),
            ChallengeCommand::Hint => self.hint(),
            ChallengeCommand::Compare => match &self.taken {
                Some(Taken { machine: Machine::Small(bad, _), .. }) => Deed::Bad(Box::new(bad.clone())),
                _ => Deed::Nothing,
            },
            ChallengeCommand::Leave => {
                self.taken = None;
                Deed::Nothing
            }
        }
    }

    fn begin(&mut self, name: &str, lab: &'static dyn Lab, holds: bool) -> Deed {
        let Some(mut taken) = Taken::new(lab, name, holds) else { return Deed::Nothing };
        if let Some(before) = self.taken.take().filter(|t| t.lab == taken.lab && t.switch.name == name) {
            (taken.hints, taken.machine) = (before.hints, before.machine);
        }
        let start = taken.start.clone();
        self.taken = Some(taken);
        Deed::Open(Box::new(start))
    }

    /// Plays what the person did once more, without the rule.
    fn without(&mut self, session: &Session) -> Deed {
        let Some(taken) = self.taken.as_mut().filter(|t| t.holds && *session.tree().origin == t.start) else {
            return Deed::Say("This is another run: begin the card anew.");
        };
        let mut scenario = session.run().scenario().clone();
        if scenario.acts.is_empty() {
            return Deed::Say("Do something first: as it is, nothing happens that could go wrong.");
        }
        if session.run().is_violated() {
            return Deed::Say("A rule breaks in this run as it is.");
        }
        scenario.setup.broken.push(taken.switch.name);
        scenario.title = format!("The same without the rule: {}", taken.switch.name);
        let Some(bad) = Bad::of(scenario) else {
            return Deed::Say("Without the rule the same run goes well, too. Try something that makes the difference.");
        };
        taken.broke = Some((bad.rule.clone(), bad.acts as usize));
        let card = card(taken.lab, taken.switch.name, true);
        self.keep(card);
        Deed::Bad(Box::new(bad))
    }

    fn keep(&mut self, card: String) {
        if self.solved.len() < SOLVED_MAX {
            self.solved.insert(card);
        }
    }

    fn hint(&mut self) -> Deed {
        let Some(taken) = &mut self.taken else { return Deed::Nothing };
        taken.hints = (taken.hints + 1).min(HINTS_MAX);
        if taken.hints < HINTS_MAX || taken.machine != Machine::Unasked {
            return Deed::Nothing;
        }
        let Some(scenario) = labs::find(taken.lab).and_then(|lab| shown(lab, taken.switch)) else {
            return Deed::Nothing;
        };
        taken.machine = Machine::Asked;
        Deed::Begin(Box::new(Job::Shrink { scenario }))
    }

    /// Takes in what the helper says of the machine's run.
    pub(crate) fn hear(&mut self, word: Word) {
        let Some(taken) = self.taken.as_mut().filter(|t| t.machine == Machine::Asked) else { return };
        match word {
            Word::Small(bad, _) => {
                taken.machine = match labs::parse(&bad.scenario) {
                    Ok(scenario) => Machine::Small(bad, acts(scenario)),
                    Err(e) => Machine::Failed(e.to_string()),
                }
            }
            Word::Error(what) => taken.machine = Machine::Failed(what),
            _ => {}
        }
    }

    /// Whether the open run is that of the card, is not solved yet, and breaks a rule by now.
    pub(crate) fn is_due(&self, session: &Session) -> bool {
        let Some(taken) = &self.taken else { return false };
        taken.broke.is_none()
            && !taken.holds
            && session.run().is_violated()
            && !session.run().scenario().acts.is_empty()
            && *session.tree().origin == taken.start
            // Nothing else is broken, and the rule of the card is.
            && session.run().scenario().setup.broken == taken.start.setup.broken
    }

    /// Notes that the card is solved, where it is. What is to be told aloud.
    pub(crate) fn solve(&mut self, session: &Session) -> Option<String> {
        if !self.is_due(session) {
            return None;
        }
        let rule = session.run().violations().first()?.rule;
        let acts = session.run().scenario().acts.len();
        let taken = self.taken.as_mut()?;
        taken.broke = Some((rule.to_string(), acts));
        let name = taken.switch.name;
        let card = card(taken.lab, name, false);
        self.keep(card);
        Some(format!("Done: {name} went wrong by what you did. {rule} is broken."))
    }
}

/// How a card is remembered.
fn card(lab: &str, switch: &str, holds: bool) -> String {
    format!("{lab}/{switch}{}", if holds { "/needed" } else { "" })
}

/// The acts of a scenario in words, with their times.
fn acts(scenario: Scenario) -> Vec<String> {
    let mut session = Session::new(scenario);
    session.go_to_violation(false);
    let row = |row: crate::model::session::ActRow| match row.at_us {
        Some(us) => format!("{} ms: {}", millis_text(us), row.words),
        None => row.words,
    };
    session.act_rows().into_iter().map(row).collect()
}
