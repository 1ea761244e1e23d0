//! Exercises, sheets and reports.

pub use lightcone_exercises::{
    Edition, Event, Exercise, ExerciseParams, Lane, Level, Message, QUESTIONS_MAX, Question,
    RELATIONS, simulate_prefix, zip,
};

pub mod report {
    pub use lightcone_exercises::report::{
        CausalAnswer, CausalQuestion, CombinedReport, EventNames, Report, ReportFigures,
        ReportInput, ReportSection, answer_happened_before, complete_table, event_name,
        format_question, question_and_answer,
    };
}

pub mod sheet {
    pub use lightcone_exercises::sheet::{
        ClassSheets, EarlierSeeds, POINTS_MAX, Roster, RosterColumns, SheetSpec, Student,
        TASKS_MAX, Task, TaskSource, decode_class_list, parse_students,
    };
}

pub mod spreadsheet {
    pub use lightcone_exercises::spreadsheet::{
        Worksheet, is_office_file, read_workbook, read_workbook_with_links,
    };
}
