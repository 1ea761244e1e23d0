//! The former crate that held diagrams, exports, exercises and the guide language.

pub mod diagram {
    pub use crate::released::overview::{Overview, lay_out_overview};
    pub use crate::released::view::{
        AxisScale, DiagramView, FigureRequest, Framing, Transcript, figure_view, fit_figure,
        fit_story_figure, is_dense, key_events_view, lay_out, ring_upcoming_event, visible_records,
    };

    pub use lightcone_diagram::{
        Arrow, Axis, CutLine, DefaultView, DetailLevel, DetailRequest, DiagramIndex, FIT_TOLERANCE,
        FigurePreset, FigureSize, Highlights, HistoryFigure, HistoryGeometry, HistoryViewport,
        IdleGap, ImportedFigure, KeyEvent, KeyMoment, LINK_LAYER, LOG_LABELLED_STEP_PX,
        LOG_LANE_PX, LOG_STEP_PX, LOGICAL_STEP, LogCut, LogCutReport, LogFigure, LogGeometry,
        LogViewport, Orientation, Phase, RecordFilter, ResolvedSteps, TranscriptArrow,
        TranscriptNote, automatic_steps, axis_range, default_view, display_event_name, event_name,
        fit_highlights, kind_of_message, landing_time_us, lane_order, lay_out_history, lay_out_log,
        message_kind_of_record, message_style_index, range_with_margins, record_note, step_at,
        tear_edges, trim_judgements,
    };

    // Former names.
    pub use crate::released::view::{
        DiagramView as View, figure_view as figure, key_events_view as highlights,
        visible_records as visible,
    };

    pub use lightcone_diagram::{
        DefaultView as Usual, DiagramIndex as Index, FIT_TOLERANCE as WHOLE,
        FigurePreset as Preset, Highlights as Excerpt, HistoryGeometry as HistoryMap,
        HistoryViewport as HistoryLook, IdleGap as Fold, KeyMoment as Moment,
        LogGeometry as LogMap, LogViewport as LogLook, RecordFilter as Only,
        ResolvedSteps as Script, axis_range as stretch, default_view as usual,
        fit_highlights as excerpt, landing_time_us as first_moment,
        message_style_index as look_of_kind, range_with_margins as around,
        trim_judgements as shown_of_history,
    };

    pub use crate::diagram::font;

    pub use crate::diagram::legend;

    pub use crate::diagram::marks;

    pub mod scene {
        pub use lightcone_diagram::scene::{
            ArrowHitbox, EventHitbox, GapHitbox, LabelHitbox, NameHitbox, Point, Rect, Scene,
            SceneItem, Shape, ShapeOwner, TextAnchor, WrappedRow,
        };

        // Former names.
        pub use lightcone_diagram::scene::{
            ArrowHitbox as ArrowPlace, EventHitbox as EventPlace, GapHitbox as FoldPlace,
            LabelHitbox as LabelPlace, NameHitbox as NamePlace, SceneItem as Item,
            ShapeOwner as Part, TextAnchor as Anchor,
        };
    }

    pub use crate::diagram::search;

    pub mod svg {
        pub use lightcone_diagram::svg::{
            END_PAUSE_SECONDS, FONT_FAMILY, SCENARIO_ID, animation_frame, escape, extract_scenario,
            format_number, write, write_animated, write_history, write_inline, write_log,
            write_plain,
        };

        // Former names.
        pub use lightcone_diagram::svg::{
            END_PAUSE_SECONDS as REST_SECONDS, animation_frame as moment,
            extract_scenario as scenario_in, write_animated as write_playing,
        };
    }

    pub mod theme {
        pub use lightcone_diagram::theme::{ColourRole, PROCESS_COLOURS, Theme};

        // Former names.
        pub use lightcone_diagram::theme::{ColourRole as Ink, PROCESS_COLOURS as TONES};
    }

    pub use crate::diagram::time_series;

    pub use crate::diagram::tooltips;

    pub use crate::diagram::violation_summary;

    pub mod words {
        pub use lightcone_diagram::tooltips::{
            arrow_lines, band_label, comparison_names, describe_event, describe_message,
            event_lines, explain_comparison, format_event_time, format_own_clock,
        };

        // Former names.
        pub use lightcone_diagram::tooltips::{
            describe_event as event, describe_message as message, explain_comparison as comparison,
            format_event_time as when, format_own_clock as own_clock,
        };
    }
}

pub mod document {
    pub use lightcone_export::picture::Page;
}

pub mod exercise {
    pub use lightcone_exercises::{
        Edition, Event, Exercise, ExerciseParams, Lane, Level, Message, QUESTIONS_MAX, Question,
        RELATIONS, simulate_prefix, zip,
    };

    // Former names.
    pub use lightcone_exercises::{
        ExerciseParams as Recipe, QUESTIONS_MAX as QUESTIONS, simulate_prefix as start_of,
    };

    pub use crate::exercises::report;

    pub mod sheet {
        pub use lightcone_exercises::sheet::{
            ClassSheets, POINTS_MAX, Roster, RosterColumns, SheetSpec, Student, TASKS_MAX, Task,
            TaskSource, decode_class_list, parse_students,
        };

        // Former names.
        pub use lightcone_exercises::sheet::{
            ClassSheets as Handout, SheetSpec as Plan, TaskSource as Source,
            parse_students as students,
        };
    }

    pub use crate::exercises::spreadsheet;
}

pub mod export {
    pub use crate::released::export::ExportFormat;

    pub use lightcone_export::{ExportSource, selected_records};

    // Former names.
    pub use crate::released::export::ExportFormat as Form;

    pub use lightcone_export::{ExportSource as Source, selected_records as chosen};

    pub use crate::export::csv;

    pub mod history {
        pub use lightcone_export::history::{ClientHistory, write};

        // Former names.
        pub use lightcone_export::history::ClientHistory as Operations;
    }

    pub use crate::export::jsonl;

    pub use crate::export::mermaid;

    pub mod picture {
        pub use crate::released::export::{
            lay_out_with_caption, missing_characters_warning, text_warning,
        };

        pub use lightcone_export::picture::{
            LegendSymbol, Page, add_caption, add_legend, caption_words, tex_escape, wrap_text,
        };

        // Former names.
        pub use crate::released::export::lay_out_with_caption as captioned;

        pub use lightcone_export::picture::LegendSymbol as Symbol;

        #[cfg(feature = "pdf")]
        pub mod pdf {
            pub use lightcone_export::picture::pdf::{
                FontFiles, Rasterise, first_missing_char, write, write_pages,
            };

            // Former names.
            pub use lightcone_export::picture::pdf::{
                FontFiles as Faces, first_missing_char as lacks,
            };
        }

        pub use crate::export::picture::source;

        pub use crate::export::picture::tex;

        pub use crate::export::picture::typst;
    }

    pub use crate::export::plantuml;

    pub use crate::export::shiviz;

    pub use crate::export::table;
}

pub mod failure {
    pub use lightcone_analysis::violation_summary::{summary_steps, violation_lane_order};

    // Former names.
    pub use lightcone_analysis::violation_summary::{
        summary_steps as steps, violation_lane_order as lanes,
    };
}

pub mod glossary {
    pub use lightcone_guides::glossary::{Glossary, GlossaryEntry, TermMatches, needs_exact_match};

    // Former names.
    pub use lightcone_guides::glossary::{
        GlossaryEntry as Entry, TermMatches as Found, needs_exact_match as is_exact,
    };
}

pub mod guide {
    pub use lightcone_guides::language::{
        Answer, CLUSTER_VIEW, EventRef, PANELS, Query, SeekTarget, StepCommand, simulate_to_end,
    };

    // Former names.
    pub use lightcone_guides::language::{
        CLUSTER_VIEW as CLUSTER, SeekTarget as Place, StepCommand as Move, simulate_to_end as whole,
    };
}

pub mod report {
    pub use lightcone_exercises::report::{
        CausalAnswer, CausalQuestion, CombinedReport, EventNames, Report, ReportFigures,
        ReportInput, ReportSection, answer_happened_before, complete_table, event_name,
        format_question, question_and_answer,
    };

    // Former names.
    pub use lightcone_exercises::report::{
        ReportFigures as Drawing, ReportInput as Draft, answer_happened_before as answer,
    };
}

pub mod series {
    pub use lightcone_analysis::time_series::{BUCKETS, Chart, ChartLine, charts, csv};

    // Former names.
    pub use lightcone_analysis::time_series::ChartLine as Line;
}

pub use crate::diagram::time_series;

pub use crate::diagram::violation_summary;
