//! The former name of `log_import`.

pub use lightcone_log_import::{
    Band, BandTone, ClockKind, ClocklessOptions, Corrections, EVENT_FIRST, EXPRESSION_BYTES_MAX,
    EventOrder, EventPlacement, Execution, ExecutionMatches, GOVECTOR, ImportedLog,
    InferredMessage, LinePart, LineTemplate, LogEvent, LogFormat, LogMatches, LogParser,
    MaelstromTest, ONE_LINE, PAIRS_EVENTS_MAX, PATTERN_LANES_MAX, PairCounts, ParsedLog, Piece,
    PreviewLine, ProcessChoice, ProcessRule, Reading, Regex, Relation, ShivizFile, UNMATCHED,
    VectorClock, Warning, describe_unknown_log, equivalent_format, has_json_events, has_spans,
    import_log, is_json_event, is_log_expression, read_log, read_matches, read_split_log,
    read_with_format, read_without_clocks, suggested_expression, validated_group_names,
};

// Former names.
pub use lightcone_log_import::{
    ClockKind as Clocks, EventPlacement as Placed, ExecutionMatches as Part,
    LineTemplate as Layout, LogEvent as Event, LogFormat as Form, LogMatches as Found,
    LogParser as Expression, PATTERN_LANES_MAX as PATTERN_LANES, PairCounts as Pairs,
    ParsedLog as Log, ShivizFile as Upload, UNMATCHED as NONE, Warning as Remark,
    equivalent_format as usual_form, is_log_expression as is_expression, read_log as read,
    read_matches as read_found, read_split_log as read_parts, read_with_format as read_known,
    validated_group_names as groups_of,
};
