//! What scripts need to know about a lab.

mod hints;

pub use hints::{MeasureSpec, OperationHints, ScriptExample};

use lightcone_trace::RecordKind;

/// A lab's part in the script language. Start from [`ScriptProfile::DEFAULT`].
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ScriptProfile {
    /// The delay of every message.
    pub delay_us: u64,
    /// Whether the protocol assumes that the network keeps the order of messages.
    pub needs_fifo: bool,
    /// Every [`MessageFacts::name`](crate::MessageFacts::name).
    pub message_names: &'static [&'static str],
    /// The courses' words for requests. Each entry is a pattern and the request that it stands for,
    /// as in `("unlock $lock", "release $lock")`. The first that fits counts.
    ///
    /// | In a pattern | Matches |
    /// | --- | --- |
    /// | `a\|b` | Either word. |
    /// | `a?` | The word, or nothing. Any other part can be made optional in the same way. |
    /// | `$a` | Any word, except a filler word or one with a sentence's punctuation. |
    /// | `$a+` | One or more words, which become one text. |
    /// | `#a` | An integer, which may be negative. |
    /// | `@a` | A process. |
    /// | `$a=$b` | An assignment such as `x=1`. `$a` is its left side and `$b` its right side. |
    ///
    /// In the request, `$a`, `#a` and `@a` stand for what they matched, and `~` stands for the
    /// client's usual server. The clients are assigned to the servers in turn.
    pub phrases: &'static [(&'static str, &'static str)],
    /// What the courses put before a process's number, each with the start of the lab's own ids.
    pub process_nouns: &'static [(&'static str, &'static str)],
    /// What `send` means in a row. `None` if the lab has no rows.
    pub rows: Option<RowSend>,
    /// A new run starts with the first.
    pub examples: &'static [ScriptExample],
    /// The operations that need a hint, in an order in which they make sense.
    pub operations: &'static [OperationHints],
    /// The argument that says what the requests in menus are about, with its label, as in
    /// `("resource_id", "Lock")`.
    pub subject: Option<(&'static str, &'static str)>,
    /// Whether a clicked request waits for the previous one, because courses give them as a
    /// sequence.
    pub has_sequential_requests: bool,
    /// The id and the title of each view. The lab, stored layouts and `--view` use the id, so it stays
    /// when the title is reworded. A view that is not listed has its title as its id.
    pub view_ids: &'static [(&'static str, &'static str)],
    /// The id of a view that sums up others, with their ids. They share a menu entry.
    pub combined_view: Option<(&'static str, &'static [&'static str])>,
    /// Scripts with `vary` and `measure` lines, each with a `title` line.
    pub experiments: &'static [&'static str],
    /// Metrics and [readings](crate::Meter::readings), most useful first. One that is not listed is
    /// named by the words of its key.
    pub measures: &'static [MeasureSpec],
    /// The keys of the five or so measures that the lab is about. An experiment offers them first.
    pub main_measures: &'static [&'static str],
    pub answers: Answers,
    pub near_miss: Option<NearMiss>,
    pub ambiguity: Option<Ambiguity>,
    /// The fields of the records' data that hold a key, a list of keys, or a map from keys.
    pub key_fields: &'static [&'static str],
    pub ordered_records: OrderedRecords,
    /// The keys of the [HTTP examples](OperationHints::http_example), each with its value as JSON.
    pub http_example_values: &'static [(&'static str, &'static str)],
}

/// For an argument that is plain text to the lab although it nearly has a meaning: what it does,
/// as in "leaves the balance alone", and a text that has that meaning.
type NearMiss = fn(&lightcone_spec::Setup, &str) -> Option<(&'static str, String)>;

/// For an argument that may mean two things: a clause that asks which.
type Ambiguity = fn(&lightcone_spec::Setup, &str) -> Option<String>;

impl ScriptProfile {
    pub const DEFAULT: ScriptProfile = ScriptProfile {
        delay_us: 10_000,
        needs_fifo: false,
        message_names: &[],
        phrases: &[],
        process_nouns: &[],
        rows: None,
        examples: &[],
        operations: &[],
        subject: None,
        has_sequential_requests: false,
        view_ids: &[],
        combined_view: None,
        experiments: &[],
        measures: &[],
        main_measures: &[],
        answers: Answers::Inferred,
        near_miss: None,
        ambiguity: None,
        key_fields: &[],
        ordered_records: OrderedRecords::ALL,
        http_example_values: &[],
    };

    /// The hints for an operation, which are empty if it is not listed.
    pub fn operation(&self, name: &'static str) -> OperationHints {
        let listed = self.operations.iter().find(|hints| hints.name == name);
        listed.copied().unwrap_or(OperationHints::new(name))
    }

    /// The title of the [`Panel`](lightcone_trace::frame::Panel) of the view with this id.
    pub fn view_title<'a>(&self, id: &'a str) -> &'a str {
        let listed = self.view_ids.iter().find(|(known, _)| *known == id);
        listed.map_or(id, |(_, title)| title)
    }

    /// The names of the operations that menus offer.
    pub fn menu_operations(&self) -> impl Iterator<Item = &'static str> + use<> {
        let listed = self.operations.iter();
        listed.filter_map(|hints| hints.menu_label.and(Some(hints.name)))
    }
}

/// The records whose order a lab's rules can see even if they are concurrent, as when a read must
/// reflect every earlier reply. A search of all orders keeps those orders apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OrderedRecords {
    pub requests: bool,
    pub replies: bool,
    pub deliveries: bool,
}

impl OrderedRecords {
    pub const ALL: OrderedRecords = OrderedRecords {
        requests: true,
        replies: true,
        deliveries: true,
    };
    /// For rules that depend only on which events happen before which.
    pub const NONE: OrderedRecords = OrderedRecords {
        requests: false,
        replies: false,
        deliveries: false,
    };

    pub fn contains(self, kind: RecordKind) -> bool {
        match kind {
            RecordKind::Request => self.requests,
            RecordKind::Reply => self.replies,
            RecordKind::Deliver => self.deliveries,
            _ => false,
        }
    }
}

/// What completes a request, and so ends its latency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Answers {
    /// Requests have no result to wait for.
    Never,
    /// Every request should get an answer, which is usually a reply.
    Replies,
    /// Every running process should deliver each `multicast` or `broadcast`.
    Deliveries,
    /// A request should get either kind of answer if another of the same operation got one.
    Inferred,
}

/// Who gets a message that a row sends. Labs with rows have the operations `local`, `send` and
/// `multicast`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RowSend {
    /// The rows that receive it.
    ToReceivers,
    ToAll,
}

/// A role that passes from one process to another, and that a script can use as a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DynamicRole {
    Leader,
    /// Of a lock or a token.
    Holder,
}
