//! Challenges: a rule is switched off, and the user must cause a violation.

mod cards;

pub(crate) use cards::ChallengeCards;
