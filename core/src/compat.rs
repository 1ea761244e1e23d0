//! The crates below `lightcone-core`, together with the names that their items had in released
//! versions.
//!
//! Code outside this repository may use the old names; code inside must not. Each module re-exports
//! the real one and adds hidden aliases. Former names of methods are in each crate's own
//! `compat.rs`.

pub mod base {
    pub use lightcone_base::*;
    pub mod clock {
        pub use lightcone_base::clock::*;
        #[doc(hidden)]
        pub use lightcone_base::clock::{format_compact as short, format_vector as text};
    }
    #[doc(hidden)]
    pub use random as draw;
    pub mod json {
        pub use lightcone_base::json::*;
        #[doc(hidden)]
        pub use lightcone_base::json::{
            JsonValue as Doc, ObjectReader as Object, humanize as in_words,
            split_records as records,
        };
    }
    #[doc(hidden)]
    pub mod log {
        pub use lightcone_base::shared_vec::*;
        #[doc(hidden)]
        pub use lightcone_base::shared_vec::{LargeSharedVec as RunLog, SharedVec as Log};
    }
    pub mod random {
        pub use lightcone_base::random::*;
        #[doc(hidden)]
        pub use lightcone_base::random::{Rng as Dice, mix_in as stir, random_u64 as draw};
    }
    #[doc(hidden)]
    pub mod sheet {
        #[doc(hidden)]
        pub use lightcone_base::table::TextTable as Sheet;
        pub use lightcone_base::table::*;
    }
    #[doc(hidden)]
    pub mod tag {
        #[doc(hidden)]
        pub use lightcone_base::inline_string::InlineString as Tag;
        pub use lightcone_base::inline_string::*;
    }
    #[doc(hidden)]
    pub mod text {
        pub use lightcone_base::decode::*;
        #[doc(hidden)]
        pub use lightcone_base::decode::{
            DecodedText as Decoded, normalize_lines as plain_lines,
            strip_ansi_escapes as without_colours, truncate_to_bytes as head,
        };
    }
    #[doc(hidden)]
    pub mod words {
        pub use lightcone_base::format::*;
        #[doc(hidden)]
        pub use lightcone_base::format::{
            identifier_to_words as spaced, pluralize as counted, rewrite_by_template as reword,
            with_thousands as grouped,
        };
    }
}

pub mod coherence {
    pub use lightcone_coherence::*;
    #[doc(hidden)]
    pub use lightcone_coherence::{
        AccessList as Accesses, AccessRow as Row, BusOutcome as Outcome, CacheAction as Does,
        CacheConfig as Shape, CacheEvent as Event, CacheGeometry as Geometry, CacheSlot as Way,
        CachedLine as Held, CoherenceConfig as Rules, CoherenceProtocol as Family,
        DataSource as Fetched, DineroEscape as Escape, LineState as State, SnoopingBus as System,
        Transition as Cell, WRITE_POLICIES as WRITES, access_table as sheet,
        config_from_names as rules_of, describe_eviction as gone, lookup_transition as table,
        parse_hex_address as read_address, supplies_line as supplies,
    };
    pub use lightcone_memory_trace::*;
    #[doc(hidden)]
    pub use lightcone_memory_trace::{
        AccessDetails as Step, AccessFilter as Wanted, AccessKind as Sort, AccessOutcome as Course,
        LineStats as LineTally, MissCause as Cause, SharingPattern as Pattern,
        TraceAnalysis as Study, TraceGenerator as Mix, TraceLineError as BadLine,
        WordAccessCounts as WordUse,
    };
}

/// The space-time diagram, laid out once into a scene that every output is painted from.
pub mod diagram {
    pub use lightcone_diagram::*;
    #[expect(hidden_glob_reexports, reason = "only our own crates use the layout")]
    mod layout {}
}

pub mod engine {
    pub use lightcone_engine::*;
    pub mod explore {
        pub use lightcone_engine::explore::*;
        #[doc(hidden)]
        pub use lightcone_engine::explore::{
            BATCH_SIZE as BATCH, CONDITION_RULE_NAME as CONDITION, FailingRun as Found,
            RunResult as Tried, make_self_contained as by_itself, scenario_variant as variant,
            try_variant as attempt,
        };
        #[doc(hidden)]
        pub mod orders {
            pub use lightcone_engine::explore::systematic::*;
            #[doc(hidden)]
            pub use lightcone_engine::explore::systematic::{
                ACTIONS_MAX as ACTS_MAX, DEFAULT_DEPTH as DEPTH, SearchStats as Seen,
                StepResult as Next, SystematicSearch as Orders,
            };
        }
    }
    pub mod shrink {
        pub use lightcone_engine::shrink::*;
        #[doc(hidden)]
        pub use lightcone_engine::shrink::{
            DEFAULT_BUDGET as BUDGET, MinimisedRun as Small, PassResult as Stage, RunSize as Size,
        };
    }
}

pub mod histories {
    pub use lightcone_consistency::*;
    #[doc(hidden)]
    pub use lightcone_consistency::{
        CheckResult as Judgement, HeldLock as Held, HistoryPosition as Mark,
        IncrementalCheck as Judging, LockMode as Mode, SearchLimits as Limits,
        check_history as judge, describe_operation as in_words, format_report as report,
        format_summary as sentence, operation_label as named, parse_history as read,
        parse_with_best_model as guess,
    };
}

pub mod imports {
    pub use lightcone_log_import::*;
    #[doc(hidden)]
    pub use lightcone_log_import::{
        ClockKind as Clocks, EventPlacement as Placed, ExecutionMatches as Part,
        LineTemplate as Layout, LogEvent as Event, LogFormat as Form, LogMatches as Found,
        LogParser as Expression, PATTERN_LANES_MAX as PATTERN_LANES, PairCounts as Pairs,
        ParsedLog as Log, ShivizFile as Upload, UNMATCHED as NONE, Warning as Remark,
        equivalent_format as usual_form, is_log_expression as is_expression, read_log as read,
        read_matches as read_found, read_split_log as read_parts, read_with_format as read_known,
        validated_group_names as groups_of,
    };
}

pub mod labs {
    #[doc(hidden)]
    pub use lightcone_labs::native_lab_ids as ids;
    pub use lightcone_labs::*;
    pub mod causal_kv {
        pub use lightcone_labs::causal_kv::*;
        #[doc(hidden)]
        pub use lightcone_labs::causal_kv::{
            ArrivalResult as Fate, ClientRequest as Question, DiskWrite as Entry, Reply as Said,
        };
    }
    pub mod causal_multicast {
        #[doc(hidden)]
        pub use lightcone_labs::causal_multicast::Message as Letter;
        pub use lightcone_labs::causal_multicast::*;
    }
    #[doc(hidden)]
    pub mod former_moments {
        #[doc(hidden)]
        pub use lightcone_labs::legacy_moment_names::legacy_text as wording;
        pub use lightcone_labs::legacy_moment_names::*;
    }
    #[doc(hidden)]
    pub mod kit {
        #[doc(hidden)]
        pub use lightcone_labs::common::process_names as cast;
        pub use lightcone_labs::common::*;
        pub mod client {
            pub use lightcone_labs::common::client::*;
            #[doc(hidden)]
            pub use lightcone_labs::common::client::{JobQueue as Jobs, ServerPicker as Target};
        }
        pub mod deliveries {
            pub use lightcone_labs::common::deliveries::*;
            #[doc(hidden)]
            pub use lightcone_labs::common::deliveries::{
                AtMostOnce as Once, MessageNamer as Called, MessageSets as Known,
                delivered_message_id as delivered, sent_message_id as sent,
            };
        }
        pub mod exclusion {
            pub use lightcone_labs::common::exclusion::*;
            #[doc(hidden)]
            pub use lightcone_labs::common::exclusion::{
                GrantError as Wrong, LockTracker as Exclusion,
            };
        }
        #[doc(hidden)]
        pub mod group {
            pub use lightcone_labs::common::peers::*;
            #[doc(hidden)]
            pub use lightcone_labs::common::peers::{
                group_size as size, initial_counters as counters, initial_vectors as vectors,
                local_operation as local, parse_receivers as receivers, send_to_all as to_all_of,
                send_to_others as to_others, setup_params as setup,
            };
        }
        #[doc(hidden)]
        pub mod numbers {
            #[doc(hidden)]
            pub use lightcone_labs::common::number_set::NumberSet as Numbers;
            pub use lightcone_labs::common::number_set::*;
        }
        #[doc(hidden)]
        pub mod sequence {
            pub use lightcone_labs::common::same_prefix::*;
            #[doc(hidden)]
            pub use lightcone_labs::common::same_prefix::{
                Extractor as Placed, MismatchText as Differ, SequencePosition as Place,
            };
        }
        #[doc(hidden)]
        pub mod words {
            pub use lightcone_labs::common::labels::*;
            #[doc(hidden)]
            pub use lightcone_labs::common::labels::{
                join_names as names, shorten_message as message, vector_json as vector,
            };
        }
    }
    pub mod mesi {
        #[doc(hidden)]
        pub use lightcone_labs::mesi::SnoopResponse as Answer;
        pub use lightcone_labs::mesi::*;
    }
    pub mod program {
        #[doc(hidden)]
        pub use lightcone_labs::program::parse_error_report as error_in;
        pub use lightcone_labs::program::*;
        pub mod examples {
            #[doc(hidden)]
            pub use lightcone_labs::program::examples::STARTER_PROGRAM as NEW;
            pub use lightcone_labs::program::examples::*;
        }
        pub mod guide {
            pub use lightcone_labs::program::guide::*;
            #[doc(hidden)]
            pub use lightcone_labs::program::guide::{
                initial_program as start, with_checks_for_step as at_step,
            };
        }
        pub mod help {
            #[doc(hidden)]
            pub use lightcone_labs::program::help::HelpEntry as Entry;
            pub use lightcone_labs::program::help::*;
        }
        #[doc(hidden)]
        pub mod text {
            pub use lightcone_labs::program::source_edit::*;
            #[doc(hidden)]
            pub use lightcone_labs::program::source_edit::{
                first_class_line as first_class, insert_example as insert,
            };
        }
    }
    pub mod queue {
        pub use lightcone_labs::queue::*;
        #[doc(hidden)]
        pub use lightcone_labs::queue::{
            BrokerReply as Answer, ClientRequest as Ask, MemberStatus as Standing,
            MembershipTable as Table, MessagePhase as Phase, MessageStage as Stage,
            RefusalReason as Refusal, StoredMessage as Item,
        };
    }
    pub mod raft_lock {
        pub use lightcone_labs::raft_lock::*;
        #[doc(hidden)]
        pub use lightcone_labs::raft_lock::{
            ClientReply as Answer, ClientRequest as Ask, CommandId as Call, SessionStatus as Told,
        };
    }
    pub mod total_order {
        #[doc(hidden)]
        pub use lightcone_labs::total_order::QueueKey as Place;
        pub use lightcone_labs::total_order::*;
    }
    pub mod vector_clocks {
        #[doc(hidden)]
        pub use lightcone_labs::vector_clocks::ClockChange as Step;
        pub use lightcone_labs::vector_clocks::*;
    }
    pub mod zk_lock {
        pub use lightcone_labs::zk_lock::*;
        #[doc(hidden)]
        pub use lightcone_labs::zk_lock::{
            OpResult as Answer, ServerState as Standing, SessionVerdict as Word, SyncData as Sync,
            SyncMode as How,
        };
    }
}

pub mod protocol {
    pub use lightcone_protocol::*;
    #[doc(hidden)]
    pub use lightcone_protocol::{
        BandFn as BandOf, CheckContext as Watch, CrashNotice as Crash, EffectKind as What,
        InvalidValue as Misfit, MessageFilter as Wanted, PastSearch as Inquiry,
        Presentation as Story, ProcessView as Seen, RuleCheck as Guard, RuleViolation as Broken,
        RuleViolations as Findings, SituationSetup as How, TimingAdvice as Outlook,
        TypedTrace as Past,
    };
    #[doc(hidden)]
    pub mod machine {
        pub use lightcone_protocol::erased::*;
        #[doc(hidden)]
        pub use lightcone_protocol::erased::{
            DetectedViolation as Finding, DynInput as Input, DynProtocol as Machine,
            DynRequest as Request, DynState as Interior, PendingEffect as Left,
            RecordsView as Records, StepOutcome as Outcome,
        };
    }
}

pub mod scenario {
    pub use lightcone_scenario::*;
    #[expect(
        hidden_glob_reexports,
        reason = "only our own crates use the tokeniser"
    )]
    mod words {}
    #[doc(hidden)]
    pub use lightcone_scenario::{
        ACTIONS_MAX as ACTS_MAX, PROGRAM_KEY as PROGRAM, ParseContext as Cast,
        read_action as read_act,
    };
    pub mod console {
        pub use lightcone_scenario::console::*;
        #[doc(hidden)]
        pub use lightcone_scenario::console::{COMMANDS as VERBS, CommandSpec as Verb};
    }
}

pub mod tables {
    pub use lightcone_spec::*;
    #[doc(hidden)]
    pub use lightcone_spec::{
        Aggregation as Fold, BuiltinScenario as Builtin, ExampleProgram as Example,
        ExerciseSettings as Exercises, HttpRoute as HttpForm, HttpTarget as Performer,
        LabExercise as OwnExercise, LinkSettings as LinkRule, NodeSelection as Share,
        ParamType as Takes, RequestTarget as Asked, WorkloadPreset as Load,
        WorkloadSettings as Loads, WorkloadSpec as Group, random_argument as made_up,
        specs_json as listing, to_form_text as typed,
    };
}

pub mod trace {
    pub use lightcone_trace::*;
    #[doc(hidden)]
    pub use lightcone_trace::{
        Action as Act, ActionTime as When, MessageChange as Surgery, MessageSelector as Which,
        PlannedAction as PlannedAct, RecordKind as Kind, RequestAction as RequestAct,
        explanation as why,
    };
    pub mod causality {
        pub use lightcone_trace::causality::*;
        #[doc(hidden)]
        pub use lightcone_trace::causality::{
            receive_or_drop_record as end_of, related_message as arrow_of, step_input as input_of,
        };
    }
    pub mod frame {
        pub use lightcone_trace::frame::*;
        #[doc(hidden)]
        pub use lightcone_trace::frame::{
            ActiveTransaction as BusTurn, BadgeStatus as Sign, BusPanelData as BusPicture,
            CachePanelData as CachePicture, CacheWay as CachePlace, CellStyle as Look,
            FinishedTransaction as BusPast, Highlight as Mark, InFlightFrame as FlightFrame,
            PinStyle as PinLook, RingPosition as RingPlace, SelectableRow as ThingRow,
            caches_as_table as as_table,
        };
    }
}

/// The former crate that held diagrams, exports, exercises and the guide language.
pub mod views {
    pub use lightcone_diagram::{time_series, violation_summary};
    pub mod document {
        pub use lightcone_export::picture::Page;
    }
    pub mod diagram {
        pub use crate::diagram::*;
        #[doc(hidden)]
        pub use lightcone_diagram::{
            DefaultView as Usual, DiagramIndex as Index, DiagramView as View,
            FIT_TOLERANCE as WHOLE, FigurePreset as Preset, Highlights as Excerpt,
            HistoryGeometry as HistoryMap, HistoryViewport as HistoryLook, IdleGap as Fold,
            KeyMoment as Moment, LogGeometry as LogMap, LogViewport as LogLook,
            RecordFilter as Only, ResolvedSteps as Script, axis_range as stretch,
            default_view as usual, figure_view as figure, fit_highlights as excerpt,
            key_events_view as highlights, landing_time_us as first_moment,
            message_style_index as look_of_kind, range_with_margins as around,
            trim_judgements as shown_of_history, visible_records as visible,
        };
        pub mod scene {
            pub use lightcone_diagram::scene::*;
            #[doc(hidden)]
            pub use lightcone_diagram::scene::{
                ArrowHitbox as ArrowPlace, EventHitbox as EventPlace, GapHitbox as FoldPlace,
                LabelHitbox as LabelPlace, NameHitbox as NamePlace, SceneItem as Item,
                ShapeOwner as Part, TextAnchor as Anchor,
            };
        }
        pub mod svg {
            pub use lightcone_diagram::svg::*;
            #[doc(hidden)]
            pub use lightcone_diagram::svg::{
                END_PAUSE_SECONDS as REST_SECONDS, animation_frame as moment,
                extract_scenario as scenario_in, write_animated as write_playing,
            };
        }
        pub mod theme {
            pub use lightcone_diagram::theme::*;
            #[doc(hidden)]
            pub use lightcone_diagram::theme::{ColourRole as Ink, PROCESS_COLOURS as TONES};
        }
        #[doc(hidden)]
        pub mod words {
            pub use lightcone_diagram::tooltips::*;
            #[doc(hidden)]
            pub use lightcone_diagram::tooltips::{
                describe_event as event, describe_message as message,
                explain_comparison as comparison, format_event_time as when,
                format_own_clock as own_clock,
            };
        }
    }
    pub mod exercise {
        pub use lightcone_exercises::*;
        #[doc(hidden)]
        pub use lightcone_exercises::{
            ExerciseParams as Recipe, QUESTIONS_MAX as QUESTIONS, simulate_prefix as start_of,
        };
        pub mod sheet {
            pub use lightcone_exercises::sheet::*;
            #[doc(hidden)]
            pub use lightcone_exercises::sheet::{
                ClassSheets as Handout, SheetSpec as Plan, TaskSource as Source,
                parse_students as students,
            };
        }
    }
    pub mod export {
        pub use lightcone_export::*;
        #[doc(hidden)]
        pub use lightcone_export::{
            ExportFormat as Form, ExportSource as Source, selected_records as chosen,
        };
        pub mod history {
            #[doc(hidden)]
            pub use lightcone_export::history::ClientHistory as Operations;
            pub use lightcone_export::history::*;
        }
        pub mod picture {
            pub use lightcone_export::picture::*;
            #[doc(hidden)]
            pub use lightcone_export::picture::{
                LegendSymbol as Symbol, lay_out_with_caption as captioned,
            };
            #[cfg(feature = "pdf")]
            pub mod pdf {
                pub use lightcone_export::picture::pdf::*;
                #[doc(hidden)]
                pub use lightcone_export::picture::pdf::{
                    FontFiles as Faces, first_missing_char as lacks,
                };
            }
        }
    }
    #[doc(hidden)]
    pub mod failure {
        pub use lightcone_diagram::violation_summary::*;
        #[doc(hidden)]
        pub use lightcone_diagram::violation_summary::{
            summary_steps as steps, violation_lane_order as lanes,
        };
    }
    pub mod glossary {
        pub use lightcone_guides::glossary::{
            Glossary, GlossaryEntry, TermMatches, needs_exact_match,
        };
        #[doc(hidden)]
        pub use lightcone_guides::glossary::{
            GlossaryEntry as Entry, TermMatches as Found, needs_exact_match as is_exact,
        };
    }
    pub mod guide {
        pub use lightcone_guides::language::*;
        #[doc(hidden)]
        pub use lightcone_guides::language::{
            CLUSTER_VIEW as CLUSTER, SeekTarget as Place, StepCommand as Move,
            simulate_to_end as whole,
        };
    }
    pub mod report {
        pub use lightcone_exercises::report::*;
        #[doc(hidden)]
        pub use lightcone_exercises::report::{
            ReportFigures as Drawing, ReportInput as Draft, answer_happened_before as answer,
        };
    }
    #[doc(hidden)]
    pub mod series {
        #[doc(hidden)]
        pub use lightcone_diagram::time_series::ChartLine as Line;
        pub use lightcone_diagram::time_series::*;
    }
}
