//! What a person can ask of the cards “Make it go wrong yourself”.

/// Something about the cards that a person can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChallengeCommand {
    /// A card is taken, or begun anew.
    Try(&'static str),
    /// A card is taken the other way round: its rule holds, and the person shows that it is needed.
    Need(&'static str),
    /// The open run is played without the rule of the card.
    Without,
    /// One more hint.
    Hint,
    /// The machine's run is opened.
    Compare,
    /// The card is laid aside.
    Leave,
}
