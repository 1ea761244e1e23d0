//! Recognises the steps of a student's copy in an assignment that has been edited since. The copy
//! is only split into steps, because parsing it would run its programs.

use super::{SourceLine, StepSection, source_lines, split_sections};

/// A step as far as it can be recognised.
#[derive(PartialEq)]
struct OutlineStep<'a> {
    heading: &'a str,
    /// The words of its blocks, which say what is to be done.
    instructions: Vec<&'a str>,
    has_task: bool,
}

impl<'a> OutlineStep<'a> {
    fn new(section: &StepSection<'a>) -> OutlineStep<'a> {
        let lines = section.blocks.iter().flat_map(|block| block.lines);
        OutlineStep {
            heading: section.heading.text,
            instructions: lines.flat_map(|l| l.text.split_whitespace()).collect(),
            has_task: section.blocks.iter().any(|block| block.tag == "check"),
        }
    }
}

fn outline<'a>(lines: &'a [SourceLine<'a>]) -> Vec<OutlineStep<'a>> {
    let Some(start) = lines.iter().position(|l| l.text.starts_with("## ")) else {
        return Vec::new();
    };
    let sections = split_sections(&lines[start..], 0).unwrap_or_default();
    sections.iter().map(OutlineStep::new).collect()
}

/// Where the steps and tasks of an assignment are in a student's copy.
pub struct Matches {
    /// For each step, its index among the copy's steps.
    pub steps: Vec<Option<usize>>,
    /// For each task, its index among the copy's tasks.
    pub tasks: Vec<Option<usize>>,
    /// The index and heading of each of the copy's tasks that the assignment lacks.
    pub lost_tasks: Vec<(usize, String)>,
}

/// Matches two handouts.
pub fn match_steps(handout: &str, copy: &str) -> Matches {
    let lines = [handout, copy].map(source_lines);
    let [current, copied] = lines.each_ref().map(|lines| outline(lines));
    let steps = pair(&current, &copied, copy.is_empty());
    let [current, copied] =
        [current, copied].map(|steps| Vec::from_iter(steps.into_iter().filter(|s| s.has_task)));
    let tasks = pair(&current, &copied, copy.is_empty());
    let lost = (0..copied.len()).filter(|i| !tasks.contains(&Some(*i)));
    Matches {
        lost_tasks: lost.map(|i| (i, copied[i].heading.into())).collect(),
        steps,
        tasks,
    }
}

/// For each of `current`, its index in `copied`.
fn pair(
    current: &[OutlineStep<'_>],
    copied: &[OutlineStep<'_>],
    lacks_copy: bool,
) -> Vec<Option<usize>> {
    // Instructions count before headings, since inserting a task renumbers headings like "Task 2".
    let likenesses: [fn(&OutlineStep<'_>, &OutlineStep<'_>) -> bool; 3] = [
        |a, b| a == b,
        |a, b| a.instructions == b.instructions && !a.instructions.is_empty(),
        |a, b| a.heading == b.heading,
    ];
    let mut found = vec![None; current.len()];
    let mut is_taken = vec![false; copied.len()];
    for is_like in likenesses {
        for (step, found) in current.iter().zip(&mut found) {
            if found.is_none()
                && let Some(i) =
                    (0..copied.len()).find(|&i| !is_taken[i] && is_like(step, &copied[i]))
            {
                is_taken[i] = true;
                *found = Some(i);
            }
        }
    }

    // If nothing was added, removed or moved, the remaining ones were rewritten in place.
    let is_in_place = |(i, found): (usize, &Option<usize>)| found.is_none_or(|found| found == i);
    if lacks_copy || current.len() == copied.len() && found.iter().enumerate().all(is_in_place) {
        return (0..current.len()).map(Some).collect();
    }
    found
}
