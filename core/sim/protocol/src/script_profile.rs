//! What scripts need to know about a lab.

use lightcone_trace::RecordKind;

/// A lab's part in the script language. Start from [`ScriptProfile::DEFAULT`].
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ScriptProfile {
    /// The settings, with their values as JSON, in which the textbook's protocol differs from the
    /// lab's defaults.
    pub textbook_settings: &'static [(&'static str, &'static str)],
    /// A setting, and a flag that is on by default in a script that changes that setting.
    pub implied_flag: Option<(&'static str, &'static str)>,
    /// The settings that count processes. They grow to include every process that a script names.
    pub size_settings: &'static [&'static str],
    /// The settings that give an initial state which the start-up would change.
    pub state_settings: &'static [&'static str],
    /// The numbers that a caption states unless they have their defaults, because a figure cannot
    /// be understood without them.
    pub stated_settings: &'static [&'static str],
    /// The delay of every message.
    pub delay_us: u64,
    /// Whether the protocol assumes that the network keeps the order of messages.
    pub needs_fifo: bool,
    /// Every result of [`Presentation::message_name`](crate::Presentation::message_name).
    pub message_names: &'static [&'static str],
    /// Kinds of messages that never stop, besides the routine ones. A command does not wait for
    /// them, only for their effects.
    pub background_kinds: &'static [&'static str],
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
    /// Short scripts, each with a `title` line. A new run starts with the first.
    pub examples: &'static [&'static str],
    /// For each example, the built-in scenario that tells the same story. They share a menu entry.
    pub example_twins: &'static [Option<&'static str>],
    /// The operations that menus offer, each with its label, as in `("get", "get $key")`.
    pub common_requests: &'static [(&'static str, &'static str)],
    /// The argument that says what those requests are about, with its label, as in
    /// `("resource_id", "Lock")`.
    pub subject: Option<(&'static str, &'static str)>,
    /// A setting under which processes send a request by themselves: its name, its label, and that
    /// operation. Menus offer the operation only while the setting is off.
    pub automatic_request: Option<(&'static str, &'static str, &'static str)>,
    /// The argument that names a request's server, if a client never tries another one. Menus then
    /// avoid servers that are down.
    pub server_argument: Option<&'static str>,
    /// Whether a clicked request waits for the previous one, because courses give them as a
    /// sequence.
    pub has_sequential_requests: bool,
    /// Display names for the timers whose ids do not explain themselves.
    pub timer_names: &'static [(&'static str, &'static str)],
    /// The setting for the duration of a disk write, by which a diagram finds the write's cause.
    pub disk_time_setting: Option<&'static str>,
    /// The id and the title of each view that the lab names. Stored layouts and `--view` use the
    /// id, so it stays when the title is reworded.
    pub view_ids: &'static [(&'static str, &'static str)],
    /// The name of the message that hands a consumer an item, whose id a call of curl may cite.
    pub delivery_message: Option<&'static str>,
    /// The title of a view that sums up others, with their titles. They share a menu entry.
    pub combined_view: Option<(&'static str, &'static [&'static str])>,
    /// Scripts with `vary` and `measure` lines, each with a `title` line.
    pub experiments: &'static [&'static str],
    /// The key, name and unit of metrics and [readings](crate::Meter::readings), most useful first.
    /// A metric in µs has the unit "ms". One that is not listed is named by the words of its key.
    pub measures: &'static [(&'static str, &'static str, &'static str)],
    pub answers: Answers,
    /// The measures that start-up and idle time change too.
    pub whole_run_measures: &'static [&'static str],
    /// The units of the settings whose names do not give one.
    pub setting_units: &'static [(&'static str, &'static str)],
    /// Whether it has [`Presentation::routine_period_us`](crate::Presentation::routine_period_us).
    pub reports_routine: bool,
    pub near_miss: Option<NearMiss>,
    pub ambiguity: Option<Ambiguity>,
    /// The operations that must come before a timeout which the same process's previous request has
    /// started. The lines up to one wait only for replies.
    pub timely_operations: &'static [&'static str],
    /// The fields of the records' data that hold a key, a list of keys, or a map from keys.
    pub key_fields: &'static [&'static str],
    /// The operations whose routes an error shows, in an order in which they make sense.
    pub http_example_operations: &'static [&'static str],
    /// The operations that random runs leave out, so that a seed keeps its released run.
    pub unsearched_operations: &'static [&'static str],
    /// The settings that a search varies, each with other values than its default, as JSON. A flag
    /// or a choice that is not listed takes all its values.
    pub searched_settings: &'static [(&'static str, &'static [&'static str])],
    pub ordered_records: OrderedRecords,
    /// The setting with the range of an election timeout, which must outlast a round trip.
    pub election_timeout_setting: Option<&'static str>,
    /// Those of the `measures` that mean something even in a run without requests.
    pub idle_measures: &'static [&'static str],
    /// The keys of those examples, each with its value as JSON.
    pub http_example_values: &'static [(&'static str, &'static str)],
}

/// For an argument that is plain text to the lab although it nearly has a meaning: what it does,
/// as in "leaves the balance alone", and a text that has that meaning.
type NearMiss = fn(&lightcone_spec::Setup, &str) -> Option<(&'static str, String)>;

/// For an argument that may mean two things: a clause that asks which.
type Ambiguity = fn(&lightcone_spec::Setup, &str) -> Option<String>;

impl ScriptProfile {
    pub const DEFAULT: ScriptProfile = ScriptProfile {
        textbook_settings: &[],
        implied_flag: None,
        size_settings: &["processes"],
        state_settings: &[],
        stated_settings: &[],
        delay_us: 10_000,
        needs_fifo: false,
        message_names: &[],
        background_kinds: &[],
        phrases: &[],
        process_nouns: &[],
        rows: None,
        examples: &[],
        example_twins: &[],
        common_requests: &[],
        subject: None,
        automatic_request: None,
        server_argument: None,
        has_sequential_requests: false,
        timer_names: &[],
        disk_time_setting: None,
        view_ids: &[],
        delivery_message: None,
        combined_view: None,
        experiments: &[],
        measures: &[],
        answers: Answers::Inferred,
        whole_run_measures: &[],
        setting_units: &[],
        reports_routine: false,
        near_miss: None,
        ambiguity: None,
        timely_operations: &[],
        key_fields: &[],
        http_example_operations: &[],
        unsearched_operations: &[],
        searched_settings: &[],
        ordered_records: OrderedRecords::ALL,
        election_timeout_setting: None,
        idle_measures: &[],
        http_example_values: &[],
    };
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
