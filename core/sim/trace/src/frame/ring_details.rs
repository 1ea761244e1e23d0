//! What a ring shows besides its members, keys and moves.

/// Members and keys are given by their index in the panel.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RingDetails {
    /// The number of positions, if they are few enough to be written beside the members.
    pub size: Option<u64>,
    /// Thin arrows between members, such as fingers, and what they are called.
    pub links: Vec<(u16, u16)>,
    pub links_label: String,
    /// The members that a request has passed, in order, and what it is called.
    pub path: Vec<u16>,
    pub path_label: String,
    /// The keys that change owner, each with the names of its former and its new one.
    pub moved_keys: Vec<(u16, [String; 2])>,
    /// One sentence under the ring. May be empty.
    pub conclusion: String,
}
