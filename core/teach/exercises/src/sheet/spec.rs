//! What a lecturer specifies for a sheet, and its JSON file.

use super::{EarlierSeeds, Roster, RosterColumns};
use crate::Level;
use lightcone_base::json::{InputError, JsonObject, JsonValue, ObjectReader, pretty, quote};
use lightcone_spec::ExerciseKind;
use xxhash_rust::xxh32::xxh32;

const FORMAT: &str = "lightcone-sheet/2";
/// It knew tasks by their position, and students by the text of their row.
const FIRST_FORMAT: &str = "lightcone-sheet/1";
/// The value of `earlier_seeds` for [`EarlierSeeds::Pending`].
const PENDING: &str = "pending";
const NO_SEED: &str = "a sheet needs a \"seed\", a long random number that students cannot guess; \
                       if you have handed out sheets from this file, \"seed\": 0 gives their key";
/// The most tasks on a sheet, and the most points for one.
pub const TASKS_MAX: usize = 20;
pub const POINTS_MAX: u64 = 1_000;

/// What a task asks about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskSource {
    /// A random run for each student, from the lab with this id.
    Lab(String),
    /// The same run for everyone, as a scenario in JSON.
    Run(String),
}

/// One exercise on a sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Task {
    /// Gives the task its exercises, wherever it is on the sheet.
    pub id: u32,
    pub source: TaskSource,
    pub kind: ExerciseKind,
    pub level: Level,
    pub points: u64,
    /// Printed before the standard instructions.
    pub text: String,
}

/// Determines the sheets of a class.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SheetSpec {
    pub title: String,
    pub text: String,
    /// Another seed gives every student other exercises.
    pub seed: u64,
    /// Whether to add blank pages, so that no two students share a piece of paper.
    pub duplex: bool,
    pub tasks: Vec<Task>,
    /// The class list.
    pub names: String,
    pub columns: RosterColumns,
    pub earlier_seeds: EarlierSeeds,
}

impl SheetSpec {
    /// Reads the class list.
    ///
    /// # Errors
    /// Names the line that is wrong.
    pub fn roster(&self) -> Result<Roster, String> {
        Roster::read_keeping(&self.names, &self.columns, &self.earlier_seeds)
    }

    /// Adds a task at the end, with exercises of its own.
    pub fn add_task(&mut self, mut task: Task) {
        while self.tasks.iter().any(|other| other.id == task.id) {
            task.id = task.id.wrapping_add(1);
        }
        self.tasks.push(task);
    }

    /// Reads a sheet file. An error gives the JSON path of what is wrong.
    pub fn parse(json: &str) -> Result<SheetSpec, InputError> {
        let file = JsonValue::parse(json)?;
        let mut object = file.object()?;
        let format = object.need("format")?;
        let is_first_format = format.string()? == FIRST_FORMAT;
        if format.string()? != FORMAT && !is_first_format {
            return format.error(format!(
                "expected \"{FORMAT}\", the format of an exercise sheet"
            ));
        }
        let tasks = object.need("tasks")?;
        if !(1..=TASKS_MAX).contains(&tasks.list()?.len()) {
            return tasks.error(format!("expected 1 to {TASKS_MAX} tasks"));
        }
        let Some(seed) = object.take("seed") else {
            return file.error(NO_SEED);
        };
        let mut spec = SheetSpec {
            title: take_text(&mut object, "title")?,
            text: take_text(&mut object, "text")?,
            seed: seed.int(0, u64::MAX)?,
            duplex: object
                .take("duplex")
                .map_or(Ok(false), |duplex| duplex.bool())?,
            tasks: tasks
                .list()?
                .iter()
                .map(Task::parse)
                .collect::<Result<_, _>>()?,
            names: take_text_list(&mut object, "names")?.join("\n"),
            columns: RosterColumns {
                name: take_text_list(&mut object, "name_columns")?,
                seed: object
                    .take("seed_column")
                    .map(|header| header.string())
                    .transpose()?,
            },
            earlier_seeds: object
                .take("earlier_seeds")
                .map_or(Ok(EarlierSeeds::default()), |doc| parse_earlier_seeds(&doc))?,
        };
        object.finish()?;

        if is_first_format {
            spec.earlier_seeds = EarlierSeeds::of_original(&spec.names, &spec.columns);
            let has_id = |task: &JsonValue| task.object().is_ok_and(|mut o| o.take("id").is_some());
            if !tasks.list()?.iter().any(has_id) {
                for (task, number) in spec.tasks.iter_mut().zip(1..) {
                    task.id = number;
                }
            }
        }
        Ok(spec)
    }

    /// Writes a sheet file.
    pub fn to_json(&self) -> String {
        let mut json = JsonObject::new();
        json.text("format", FORMAT)
            .text("title", &self.title)
            .text("text", &self.text);
        json.int("seed", self.seed).bool("duplex", self.duplex);
        json.list("tasks", self.tasks.iter().map(Task::to_json))
            .list("names", self.names.lines().map(quote));
        if !self.columns.name.is_empty() {
            json.list(
                "name_columns",
                self.columns.name.iter().map(|header| quote(header)),
            );
        }
        if let Some(header) = &self.columns.seed {
            json.text("seed_column", header);
        }
        match self.earlier_seeds.resolved(&self.names, &self.columns) {
            EarlierSeeds::Pending => _ = json.text("earlier_seeds", PENDING),
            EarlierSeeds::Kept(kept) if kept.is_empty() => {}
            EarlierSeeds::Kept(kept) => {
                let pair =
                    |(identity, seed): &(String, u64)| format!("[{},{seed}]", quote(identity));
                json.list("earlier_seeds", kept.iter().map(pair));
            }
        }
        pretty(&json.end())
    }
}

impl Task {
    /// A task with one point for each of the usual number of questions. Its id comes from what it
    /// asks, so that a file needs ids only for tasks that are alike.
    pub fn new(source: TaskSource, kind: ExerciseKind, level: Level) -> Task {
        let lab = match &source {
            TaskSource::Lab(id) => id,
            TaskSource::Run(_) => "",
        };
        let description = format!("{lab} {} {}", kind.name(), u8::from(level));
        Task {
            id: xxh32(description.as_bytes(), 0),
            source,
            kind,
            level,
            points: crate::QUESTIONS_MAX as u64,
            text: String::new(),
        }
    }

    /// What the lecturer must know before handing the task to a class.
    pub fn warning(&self) -> Option<&'static str> {
        matches!(self.source, TaskSource::Run(_))
            .then_some("every student gets the same run, so they can copy each other's answers")
    }

    fn parse(doc: &JsonValue) -> Result<Task, InputError> {
        let mut object = doc.object()?;
        let source = match (object.take("lab"), object.take("run")) {
            (Some(lab), None) => TaskSource::Lab(lab.string()?),
            (None, Some(run)) => TaskSource::Run(run.payload()?.json().into()),
            _ => return doc.error("a task needs either \"lab\" or \"run\""),
        };
        let kind = object.need("kind")?;
        let name = kind.string()?;
        let Some(kind) = ExerciseKind::ALL
            .into_iter()
            .find(|kind| kind.name() == name)
        else {
            return kind.error(format!(
                "expected one of {}",
                ExerciseKind::ALL.map(ExerciseKind::name).join(", ")
            ));
        };
        let level = object
            .take("level")
            .map_or(Ok(1), |level| level.int(1, Level::ALL.len() as u64))?;
        let mut task = Task::new(source, kind, Level::ALL[level as usize - 1]);
        if let Some(id) = object.take("id") {
            task.id = id.int(0, u32::MAX.into())? as u32;
        }
        task.points = object
            .take("points")
            .map_or(Ok(task.points), |points| points.int(0, POINTS_MAX))?;
        task.text = take_text(&mut object, "text")?;
        object.finish().map(|()| task)
    }

    fn to_json(&self) -> String {
        let mut json = JsonObject::new();
        json.int("id", self.id);
        match &self.source {
            TaskSource::Lab(id) => json.text("lab", id),
            TaskSource::Run(scenario) => json.raw("run", scenario),
        };
        json.text("kind", self.kind.name())
            .int("level", u8::from(self.level));
        json.int("points", self.points)
            .text("text", &self.text)
            .end()
    }
}

fn parse_earlier_seeds(doc: &JsonValue) -> Result<EarlierSeeds, InputError> {
    if doc.string().is_ok_and(|text| text == PENDING) {
        return Ok(EarlierSeeds::Pending);
    }
    let pair = |doc: &JsonValue| match &doc.list()?[..] {
        [identity, seed] => Ok((identity.string()?, seed.int(0, u64::MAX)?)),
        _ => doc.error("expected a student and a seed"),
    };
    let kept: Result<_, _> = doc.list()?.iter().map(pair).collect();
    Ok(EarlierSeeds::Kept(kept?))
}

fn take_text(object: &mut ObjectReader, key: &str) -> Result<String, InputError> {
    object
        .take(key)
        .map_or(Ok(String::new()), |text| text.string())
}

fn take_text_list(object: &mut ObjectReader, key: &str) -> Result<Vec<String>, InputError> {
    object.take(key).map_or(Ok(Vec::new()), |list| {
        list.list()?.iter().map(JsonValue::string).collect()
    })
}
