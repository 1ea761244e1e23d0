//! Complete exercise sheets: several tasks with points, a different variant for each student, and
//! one answer key.

mod moodle;
mod qti;
mod roster;
mod spec;
mod xhtml;

pub use roster::{EarlierSeeds, Roster, RosterColumns, Student, decode_class_list, parse_students};
pub use spec::{POINTS_MAX, SheetSpec, TASKS_MAX, Task, TaskSource};

use super::print::write_name_line;
use super::{Edition, Exercise, ExerciseParams, Question, check_kind_supported, simulate_prefix};
use crate::document::{Document, PageFormat, SMALL_SIZE, TEXT_SIZE};
use lightcone_base::format::pluralize;
use lightcone_base::random::{Purpose, random_u64};
use lightcone_base::table::TextTable;
use lightcone_diagram::scene::Scene;
use lightcone_engine::Run;
use lightcone_export::picture::Page;
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_spec::ExerciseKind;

/// Exercise seeds are below this, so that they are easy to type.
const SEED_LIMIT: u64 = 1_000_000_000;

/// What a task's exercises are generated from.
enum TaskGenerator {
    Lab(&'static dyn Lab),
    Run(Box<Run>),
}

impl TaskGenerator {
    fn new(task: &Task, labs: &[&'static dyn Lab]) -> Result<TaskGenerator, String> {
        match &task.source {
            TaskSource::Run(json) => {
                let scenario =
                    Scenario::parse(json, labs).map_err(|e| format!("in its run, {e}"))?;
                Ok(TaskGenerator::Run(Box::new(simulate_prefix(scenario))))
            }
            TaskSource::Lab(id) => {
                let builtin = || labs.iter().filter(|lab| lab.language().is_none());
                let lab = builtin().find(|lab| lab.spec().id == id).ok_or_else(|| {
                    let ids: Vec<&str> = builtin().map(|lab| lab.spec().id).collect();
                    format!("there is no lab {id:?}; expected one of {}", ids.join(", "))
                })?;
                check_kind_supported(lab.spec(), task.kind)?;
                Ok(TaskGenerator::Lab(*lab))
            }
        }
    }
}

/// One student's version of a task.
struct TaskVariant {
    exercise: Exercise,
    picture: Scene,
}

/// The sheets of a class. They are generated one student at a time, so that the page can show
/// progress; the outputs cover the students done so far.
pub struct ClassSheets {
    spec: SheetSpec,
    generators: Vec<TaskGenerator>,
    students: Vec<Student>,
    /// The variants generated so far, by student and then by task.
    variants: Vec<Vec<TaskVariant>>,
}

impl ClassSheets {
    /// Checks a plan. Without names, there is one sheet with a line for the name.
    ///
    /// # Errors
    /// Names the task or the line of the names that is wrong.
    pub fn new(spec: SheetSpec, labs: &[&'static dyn Lab]) -> Result<ClassSheets, String> {
        for (i, task) in spec.tasks.iter().enumerate() {
            if let Some(earlier) = spec.tasks[..i].iter().position(|other| other.id == task.id) {
                return Err(format!(
                    "task {}: it would repeat task {}; give it an \"id\" of its own, such as {0}",
                    i + 1,
                    earlier + 1
                ));
            }
        }
        let generator = |(task, number)| {
            TaskGenerator::new(task, labs).map_err(|error| format!("task {number}: {error}"))
        };
        let generators = spec
            .tasks
            .iter()
            .zip(1..)
            .map(generator)
            .collect::<Result<_, _>>()?;
        let mut students = spec
            .roster()
            .map_err(|error| format!("names, {error}"))?
            .students;
        if students.is_empty() {
            students.push(Student {
                name: String::new(),
                seed: 1,
            });
        }
        Ok(ClassSheets {
            spec,
            generators,
            students,
            variants: Vec::new(),
        })
    }

    /// The number of students done, and of all students.
    pub fn progress(&self) -> (usize, usize) {
        (self.variants.len(), self.students.len())
    }

    /// Generates the next student's sheet. Returns false if all were already done.
    ///
    /// # Errors
    /// If a task's run is unsuitable for its kind of question.
    pub fn generate_next(&mut self) -> Result<bool, String> {
        let Some(student) = self.students.get(self.variants.len()) else {
            return Ok(false);
        };
        let mut variants = Vec::new();
        for ((task, generator), number) in self.spec.tasks.iter().zip(&self.generators).zip(1..) {
            let seed =
                random_u64(self.spec.seed, Purpose::Explore, task.id, 0, student.seed) % SEED_LIMIT;
            let params = ExerciseParams {
                kind: task.kind,
                level: task.level,
                seed,
                edition: Edition::Second,
            };
            let exercise = match generator {
                TaskGenerator::Lab(lab) => Exercise::random(*lab, params),
                TaskGenerator::Run(run) => Exercise::of(run, params),
            };
            let exercise = exercise.map_err(|error| format!("task {number}: {error}"))?;
            variants.push(TaskVariant {
                picture: exercise.picture(),
                exercise,
            });
        }
        self.variants.push(variants);
        Ok(true)
    }

    /// The lecturer's heading, or a default.
    pub fn title(&self) -> &str {
        match self.spec.title.trim() {
            "" => "Exercise sheet",
            title => title,
        }
    }

    fn task_heading(&self, task: usize) -> String {
        let title = self
            .variants
            .first()
            .map_or("", |variants| variants[task].exercise.title());
        format!(
            "Task {}: {title} ({})",
            task + 1,
            format_points(self.spec.tasks[task].points)
        )
    }

    /// Every student's pages.
    pub fn pages(&self) -> Vec<Page> {
        let mut pages = Vec::new();
        let total = format_points(self.spec.tasks.iter().map(|task| task.points).sum());
        for (student, variants) in self.students.iter().zip(&self.variants) {
            let mut document = Document::default();
            document.title(self.title());
            if student.name.is_empty() {
                write_name_line(&mut document);
            }
            document.paragraph(&student.name, TEXT_SIZE, true);
            document.paragraph(
                &format!("Seed {} · {total} in total", student.seed),
                SMALL_SIZE,
                false,
            );
            document.paragraph(&self.spec.text, TEXT_SIZE, false);
            for (i, (task, TaskVariant { exercise, picture })) in
                self.spec.tasks.iter().zip(variants).enumerate()
            {
                let height = document.paragraph_height(&task.text, TEXT_SIZE)
                    + exercise.body_height(&document, picture);
                // Keep each task on one page. The first needs room only for its picture, since a
                // page with only the title would be worse than a task that continues on the next.
                let kept_height = if i == 0 { picture.height } else { height };
                document.heading(&self.task_heading(i), kept_height);
                document.paragraph(&task.text, TEXT_SIZE, false);
                exercise.write_body(&mut document, picture, false);
            }
            pages.extend(document.finish(&student.name));
            // For printing on both sides, add a blank page so that the next student's sheet starts
            // on a front.
            if self.spec.duplex && pages.len() % 2 == 1 {
                pages.push(Document::default().take_page());
            }
        }
        pages
    }

    /// The answer key: a row per student and task, and a column per question.
    pub fn key(&self) -> TextTable {
        let max_questions = self
            .variants
            .iter()
            .flatten()
            .map(|variant| variant.exercise.questions.len())
            .max()
            .unwrap_or(0);
        let mut columns = ["Name", "Seed", "Task", "Points"]
            .map(String::from)
            .to_vec();
        columns.extend((1..=max_questions).map(|number| format!("Q{number}")));
        let mut rows = Vec::new();
        for (student, variants) in self.students.iter().zip(&self.variants) {
            for (i, (task, TaskVariant { exercise, .. })) in
                self.spec.tasks.iter().zip(variants).enumerate()
            {
                let mut row = vec![
                    student.name.clone(),
                    student.seed.to_string(),
                    (i + 1).to_string(),
                    task.points.to_string(),
                ];
                row.extend(
                    exercise
                        .questions
                        .iter()
                        .map(|question| answer_key_entry(exercise, question)),
                );
                row.resize(columns.len(), String::new());
                rows.push(row);
            }
        }
        let tasks: Vec<String> = (0..self.spec.tasks.len())
            .map(|task| self.task_heading(task))
            .collect();
        TextTable {
            title: format!("Answer key: {}", self.title()),
            says: tasks.join(" · "),
            columns,
            rows,
        }
    }

    /// The answer key on landscape pages.
    pub fn key_pages(&self) -> Vec<Page> {
        let key = self.key();
        let mut document = Document::new(PageFormat::Landscape);
        document.title(&key.title);
        document.paragraph(&key.says, SMALL_SIZE, false);
        document.table(&key);
        document.finish(&key.title)
    }
}

fn format_points(count: u64) -> String {
    pluralize(count, "point", "points")
}

/// The correct answers in the form that is quickest to compare with a filled-in sheet.
fn answer_key_entry(exercise: &Exercise, question: &Question) -> String {
    match exercise.kind {
        ExerciseKind::Relation => {
            let (choices, correct) = question.relation_choices();
            choices[correct].clone()
        }
        ExerciseKind::Order if question.accept.len() > 1 => {
            exercise.order_constraints(&question.about).join(";\n")
        }
        _ => question.accept.join(" or "),
    }
}

#[cfg(test)]
mod tests;
