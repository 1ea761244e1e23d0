//! Imports every path that `lightcone-core` had in its last release. If one disappears, this file
//! does not compile.
//!
//! Do not rename anything here: add an alias to `core/src/compat.rs` instead.
#![expect(unused_imports, reason = "the imports are the test")]

mod base_clock {
    use lightcone_core::base::clock::{Relation, compare, merge, short, text};
}
mod base_draw {
    use lightcone_core::base::draw::{Dice, Purpose, chance, draw, exponential, in_range, stir};
}
mod base_ids {
    use lightcone_core::base::ids::{MessageId, NO_NODE, NONE, NodeId, NoteId, RecordId, TimerId};
}
mod base_json {
    use lightcone_core::base::json::{
        Doc, InputError, JsonObject, Object, PAYLOAD_BYTES_MAX, PAYLOAD_DEPTH_MAX, Payload,
        in_words, list, millis_text, pretty, probability_text, quote, records, repair,
    };
}
mod base_log {
    use lightcone_core::base::log::{Log, RunLog};
}
mod base_random {
    use lightcone_core::base::random::{Dice, Purpose, chance, draw, exponential, in_range, stir};
}
mod base_sheet {
    use lightcone_core::base::sheet::{Sheet, csv, csv_line};
}
mod base_tag {
    use lightcone_core::base::tag::Tag;
}
mod base_text {
    use lightcone_core::base::text::{
        BYTES_MAX, Decoded, Decoder, check_size, decode, head, plain_lines, without_colours,
    };
}
mod base_words {
    use lightcone_core::base::words::{
        capitalised, counted, grouped, quoted, reword, shorten, spaced,
    };
}
mod coherence {
    use lightcone_core::coherence::{
        ACCESSES_MAX, Access, Accesses, BadLine, Cache, Cause, Cell, Counters, Course, Does,
        Escape, Event, Family, Fetched, Geometry, Held, LINE_BYTES_MAX, LINES_MAX, LineTally, Mix,
        Outcome, PROCESSORS_MAX, PROTOCOLS, Pattern, Row, Rules, SIZE_BYTES_MAX, SUPPLIERS, Shape,
        Sort, State, Step, Study, Supplier, System, TraceError, TraceFile, TraceReader,
        Transaction, WRITES, Wanted, Way, WordUse, gone, read_address, rules_of, sheet, supplies,
        table,
    };
}
mod engine {
    use lightcone_core::engine::{RECORDS_MAX, Run, ViolationReport, run};
}
mod engine_explore {
    use lightcone_core::engine::explore::{
        BATCH, CONDITION, Condition, Coverage, Fault, Found, Limits, Search, Tried, attempt,
        by_itself, random_scenario, run_and_settle, variant,
    };
}
mod engine_explore_orders {
    use lightcone_core::engine::explore::orders::{ACTS_MAX, DEPTH, Next, Orders, Seen};
}
mod engine_shrink {
    use lightcone_core::engine::shrink::{BUDGET, Pass, Shrinker, Size, Small, Stage, shrink};
}
mod histories {
    use lightcone_core::histories::{
        Call, Consistency, Fault, Held, History, Judgement, Judging, KNOSSOS_DIFFERENCES, Limits,
        LineError, Mark, Mode, Model, Operation, STATES_DEFAULT, Value, Verdict, guess, in_words,
        is_history, judge, named, read, report, sentence,
    };
}
mod imports {
    use lightcone_core::imports::{
        Clocks, EVENT_FIRST, EXPRESSION_BYTES_MAX, Event, Execution, Expression, Form, Found,
        GOVECTOR, Layout, Log, NONE, ONE_LINE, PAIRS_EVENTS_MAX, PATTERN_LANES, Pairs, Part,
        Placed, Regex, Relation, Remark, Upload, VectorClock, groups_of, has_json_events,
        is_expression, is_json_event, read, read_found, read_known, read_parts,
        suggested_expression, usual_form,
    };
}
mod labs {
    use lightcone_core::labs::{LABS, PROGRAMMABLE, all, find, ids, parse};
}
mod labs_causal_kv {
    use lightcone_core::labs::causal_kv::{
        CausalKv, Disk, Entry, Fate, LAB, Message, Note, Outcome, Question, Request, Said, Setup,
        State, Timer, Version, VersionId, Versions,
    };
}
mod labs_causal_multicast {
    use lightcone_core::labs::causal_multicast::{
        CausalMulticast, Disk, LAB, Letter, Note, Request, Setup, Write,
    };
}
mod labs_former_moments {
    use lightcone_core::labs::former_moments::wording;
}
mod labs_kit_cast {
    use lightcone_core::labs::kit::cast::{Servers, lettered, numbered};
}
mod labs_kit_client {
    use lightcone_core::labs::kit::client::{Jobs, Target};
}
mod labs_kit_deliveries {
    use lightcone_core::labs::kit::deliveries::{
        Called, Known, Once, SenderOrder, delivered, sent,
    };
}
mod labs_kit_exclusion {
    use lightcone_core::labs::kit::exclusion::{Exclusion, Holder, Wrong};
}
mod labs_kit_group {
    use lightcone_core::labs::kit::group::{
        PAYLOAD_HELP, PROCESSES_MAX, RECEIVER_HELP, Vector, counters, local, processes, receivers,
        setup, size, to_all_of, to_others, vectors,
    };
}
mod labs_kit_numbers {
    use lightcone_core::labs::kit::numbers::Numbers;
}
mod labs_kit_sequence {
    use lightcone_core::labs::kit::sequence::{Differ, Place, Placed, SamePrefix};
}
mod labs_kit_words {
    use lightcone_core::labs::kit::words::{
        LIVENESS_SOURCE, Quoting, message, names, quote_name, quoted, short_name, shorten, vector,
    };
}
mod labs_mesi {
    use lightcone_core::labs::mesi::{
        Access, Answer, Disk, LAB, Mesi, Message, Note, Request, Setup, State, Timer, Txn, Write,
    };
}
mod labs_program {
    use lightcone_core::labs::program::{
        Interpreter, LAB, NO_ERRORS, PYTHON, Programs, error_in, install,
    };
}
mod labs_program_examples {
    use lightcone_core::labs::program::examples::{
        ALL, NEW, Summary, file_name, original_of, summary,
    };
}
mod labs_program_guide {
    use lightcone_core::labs::program::guide::{
        STEPS, at_step, instruction, solution, start, step_of,
    };
}
mod labs_program_help {
    use lightcone_core::labs::program::help::{Entry, sections};
}
mod labs_program_text {
    use lightcone_core::labs::program::text::{first_class, function_around, insert, reindent};
}
mod labs_queue {
    use lightcone_core::labs::queue::{
        Answer, Ask, Delivery, Disk, Id, Item, LAB, Message, Note, Phase, Queue, Receipt, Refusal,
        Request, Ring, Schedule, Setup, Stage, Standing, State, Table, Timer, Write,
    };
}
mod labs_raft_lock {
    use lightcone_core::labs::raft_lock::{
        Answer, Ask, Call, Command, Disk, Index, LAB, Message, Note, RaftLock, Request, Setup,
        Snapshot, State, Term, Timer, Told, Write,
    };
}
mod labs_total_order {
    use lightcone_core::labs::total_order::{
        Durable, LAB, Message, Multicast, Place, Request, Setup, TotalOrder, Write,
    };
}
mod labs_vector_clocks {
    use lightcone_core::labs::vector_clocks::{LAB, Message, Request, Setup, Step, VectorClocks};
}
mod labs_zk_lock {
    use lightcone_core::labs::zk_lock::{
        Answer, Disk, How, LAB, Message, Note, Push, Setup, Standing, State, Sync, Timer, ToClient,
        ToServer, Vote, Word, Write, Zab, ZkLock,
    };
}
mod protocol {
    use lightcone_core::protocol::{
        BandOf, Broken, Capabilities, Check, Context, Crash, CrashDetector, Effect, Extensions,
        Findings, FromLog, FromMemoryTrace, Guard, How, Input, Inquiry, Lab, LabFor, Language,
        LoadProgram, Misfit, Of, Out, Outlook, Past, ProcessInfo, Protocol, Seen, Situation,
        StateCheck, Story, Wanted, Watch, What, context,
    };
}
mod protocol_machine {
    use lightcone_core::protocol::machine::{
        Finding, Input, Interior, Left, Machine, Outcome, Records, Request,
    };
}
mod scenario {
    use lightcone_core::scenario::{
        ACTS_MAX, Cast, FORMAT, PROGRAM, Scenario, Step, TITLE_BYTES_MAX, UNTIL_US_DEFAULT,
        WORKLOAD_COUNT_MAX, WORKLOAD_RATE_MAX, read_act,
    };
}
mod scenario_console {
    use lightcone_core::scenario::console::{
        Completion, VERBS, Verb, complete, parse, parse_sequence, write,
    };
}
mod scenario_http {
    use lightcone_core::scenario::http::parse;
}
mod tables {
    use lightcone_core::tables::{
        Asked, Builtin, Chapter, ClockLabels, DELAY_US_MIN, Delay, DiagramStyle, Example,
        ExerciseKind, Exercises, Fields, Fold, Group, HttpForm, HttpKey, LabSpec, Labels,
        LinkChange, LinkRule, Load, Loads, MEAN_US_MAX, Operation, OwnExercise, Param, Performer,
        Phases, Program, ProgramError, Rule, RuleKind, Sample, Series, Setup, Share, Sort, Switch,
        TIME_US_MAX, Takes, TimerSpec, Value, Values, listing, made_up, read_node, read_range,
        typed,
    };
}
mod trace {
    use lightcone_core::trace::{
        Act, BandChange, Detail, DropReason, Kind, LAYER_LINK, LinkEvent, LinkNote, Message,
        MessageId, NO_NODE, NONE, NodeId, NoteId, PlannedAct, Record, RecordId, Refusal,
        RequestAct, Surgery, TimerId, Trace, Violation, When, Which, Workload, drop_reason,
    };
}
mod trace_causality {
    use lightcone_core::trace::causality::{
        Cut, arrow_of, cut, end_of, happened_before, input_of, is_event, path, previous_event,
        reaches, relation,
    };
}
mod trace_frame {
    use lightcone_core::trace::frame::{
        Badge, Ballot, Band, BusPast, BusPicture, BusRequest, BusTurn, CachePicture, CachePlace,
        CacheSet, Cell, Field, FlightFrame, Frame, GraphEdge, GraphNode, LinkFrame, Look, Mark,
        MatrixCell, MatrixRow, MemoryLine, NetworkFrame, Panel, Pin, PinLook, PlainTable,
        ProcessFrame, RingKey, RingMember, RingMove, RingPlace, RuleFrame, Sign, Status, ThingRow,
        TimerFrame, as_table, state_tone,
    };
}
mod trace_why {
    use lightcone_core::trace::why::{ARROWS_MAX, Explanation, Question, Topic, first_sentence};
}
mod views_diagram {
    use lightcone_core::views::diagram::{
        Arrow, Axis, CutLine, Excerpt, Fold, HistoryLook, HistoryMap, Index, KeyEvent, LINK_LAYER,
        LOG_LANE_PX, LOG_STEP_PX, LOGICAL_STEP, LogCut, LogCutReport, LogLook, LogMap, Moment,
        Only, Orientation, Overview, Phase, Preset, Script, Usual, View, WHOLE, around, excerpt,
        figure, first_moment, highlights, is_dense, kind_of_message, lane_order, lay_out,
        lay_out_history, lay_out_log, lay_out_overview, look_of_kind, message_kind_of_record,
        shown_of_history, stretch, usual, visible,
    };
}
mod views_diagram_font {
    use lightcone_core::views::diagram::font::{
        ASCENT, CAP_HEIGHT, DESCENT, UNITS_PER_EM, advance, text_width,
    };
}
mod views_diagram_scene {
    use lightcone_core::views::diagram::scene::{
        Anchor, ArrowPlace, EventPlace, FoldPlace, Item, LabelPlace, NamePlace, Part, Point, Rect,
        Scene, Shape,
    };
}
mod views_diagram_search {
    use lightcone_core::views::diagram::search::{Query, Search};
}
mod views_diagram_svg {
    use lightcone_core::views::diagram::svg::{
        FONT_FAMILY, REST_SECONDS, SCENARIO_ID, escape, format_number, moment, scenario_in, write,
        write_history, write_log, write_plain, write_playing,
    };
}
mod views_diagram_theme {
    use lightcone_core::views::diagram::theme::{Ink, TONES, Theme};
}
mod views_diagram_words {
    use lightcone_core::views::diagram::words::{
        arrow_lines, band_label, comparison, event, event_lines, message, own_clock, when,
    };
}
mod views_document {
    use lightcone_core::views::document::Page;
}
mod views_exercise {
    use lightcone_core::views::exercise::{
        Edition, Event, Exercise, Lane, Level, Message, QUESTIONS, Question, RELATIONS, Recipe,
        start_of,
    };
}
mod views_exercise_sheet {
    use lightcone_core::views::exercise::sheet::{
        Handout, POINTS_MAX, Plan, Source, Student, TASKS_MAX, Task, students,
    };
}
mod views_export {
    use lightcone_core::views::export::{Form, Source, chosen};
}
mod views_export_csv {
    use lightcone_core::views::export::csv::{FIRST_COLUMNS, LAST_COLUMN, write};
}
mod views_export_history {
    use lightcone_core::views::export::history::{Operations, write};
}
mod views_export_jsonl {
    use lightcone_core::views::export::jsonl::write;
}
mod views_export_mermaid {
    use lightcone_core::views::export::mermaid::{escape, write};
}
mod views_export_picture {
    use lightcone_core::views::export::picture::{
        Symbol, add_caption, add_legend, caption_words, captioned, tex_escape,
    };
}
mod views_export_picture_pdf {
    use lightcone_core::views::export::picture::pdf::{
        Faces, Rasterise, lacks, write, write_pages,
    };
}
mod views_export_picture_tex {
    use lightcone_core::views::export::picture::tex::write;
}
mod views_export_picture_typst {
    use lightcone_core::views::export::picture::typst::{quote, write};
}
mod views_export_plantuml {
    use lightcone_core::views::export::plantuml::{escape, write};
}
mod views_export_shiviz {
    use lightcone_core::views::export::shiviz::{PARSER, write};
}
mod views_failure {
    use lightcone_core::views::failure::{lanes, steps};
}
mod views_glossary {
    use lightcone_core::views::glossary::{Entry, Found, Glossary, is_exact};
}
mod views_guide {
    use lightcone_core::views::guide::{
        Answer, CLUSTER, EventRef, Move, PANELS, Place, Query, whole,
    };
}
mod views_report {
    use lightcone_core::views::report::{Draft, Drawing, Report, answer, event_name};
}
mod views_series {
    use lightcone_core::views::series::{BUCKETS, Chart, Line, charts, csv};
}
