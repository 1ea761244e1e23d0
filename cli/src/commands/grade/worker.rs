//! Replays answers in a [child process](crate::child).
//!
//! The parent sends the assignment, and then a task and a run for each replay. The child answers
//! each with a verdict.

use crate::child::{Child, Limits, Parent, Stop};
use crate::terminal::Failure;
use lightcone_guides::Guide;
use lightcone_guides::submission::SavedRun;
use lightcone_labs::BUILT_IN;
use std::io;

/// Success, or why the run does not solve the task.
type Verdict = Result<(), String>;

/// A child process that has loaded the assignment.
pub(super) struct Worker(Child);

impl Worker {
    pub(super) fn start(assignment: &Guide, limits: Limits) -> io::Result<Worker> {
        let mut child = Child::start("grade", limits)?;
        child.send(&assignment.handout);
        child
            .receive::<()>()
            .map_err(|_| io::Error::other("it ended while loading the assignment"))?;
        Ok(Worker(child))
    }

    /// The worker cannot be used again after a [`Stop`].
    pub(super) fn replay(&mut self, task: usize, run: &SavedRun) -> Result<Verdict, Stop> {
        self.0.send(&(task, run.json()));
        self.0.receive()
    }
}

/// The child's side.
pub(super) fn serve() -> Result<(), Failure> {
    let parent = Parent::connect()?;
    let assignment =
        Guide::parse(BUILT_IN, &parent.receive::<String>()?).map_err(|_| Parent::misuse())?;
    parent.send(&())?;
    loop {
        let (task, run): (usize, String) = parent.receive()?;
        parent.restart_clock();
        let run = SavedRun::parse(&run).map_err(|_| Parent::misuse())?;
        let verdict: Verdict = run.verify(&assignment, task).map(drop);
        parent.send(&verdict)?;
    }
}
