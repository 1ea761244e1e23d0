//! Reads other systems' logs.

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
