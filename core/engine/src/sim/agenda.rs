//! The pending work of the current instant.

use super::{Intake, Job};
use lightcone_trace::{NO_NODE, NodeId, RecordId};
use std::collections::VecDeque;

/// The remaining effects of the step that began with record `cause`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) node: NodeId,
    pub(super) cause: RecordId,
}

/// A queue of jobs.
#[derive(Clone, Debug, Default)]
pub(super) struct Agenda {
    /// The front of the queue, if set. A fast path for the most common job, since a `Job` is six times as large.
    step: Option<Step>,
    jobs: VecDeque<Job>,
}

impl Agenda {
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.step.is_none() && self.jobs.is_empty()
    }

    /// Takes the step in the fast-path slot.
    #[inline]
    pub(super) fn take_step(&mut self) -> Option<Step> {
        self.step.take()
    }

    /// Takes the next job. Call `take_step` first.
    #[inline]
    pub(super) fn take(&mut self) -> Option<Job> {
        self.jobs.pop_front()
    }

    /// Pushes a step to the front.
    #[inline]
    pub(super) fn put_step(&mut self, step: Step) {
        if self.step.is_some() {
            self.all();
        }
        self.step = Some(step);
    }

    /// Pushes a job to the front.
    pub(super) fn put(&mut self, job: Job) {
        self.all().push_front(job);
    }

    /// Queues an input behind the process's pending jobs; returns it if there are none.
    pub(super) fn put_behind(&mut self, node: NodeId, intake: Intake) -> Option<Intake> {
        let jobs = self.all();
        let Some(last) = jobs.iter().rposition(|job| job_node(job) == Some(node)) else { return Some(intake) };
        jobs.insert(last + 1, Job::Intake(node, intake));
        None
    }

    /// Removes and returns all jobs of a process.
    pub(super) fn take_all_of(&mut self, node: NodeId) -> VecDeque<Job> {
        let jobs = std::mem::take(self.all());
        let (mine, others) = jobs.into_iter().partition(|job| job_node(job) == Some(node));
        self.jobs = others;
        mine
    }

    pub(super) fn intakes(&self) -> impl Iterator<Item = &Intake> {
        self.jobs.iter().filter_map(Job::intake)
    }

    pub(super) fn begins_with_act(&self) -> bool {
        self.step.is_none() && matches!(self.jobs.front(), Some(Job::Act(_)))
    }

    /// Moves the fast-path step into `jobs` and returns the whole queue.
    fn all(&mut self) -> &mut VecDeque<Job> {
        if let Some(step) = self.step.take() {
            self.jobs.push_front(Job::Step(step));
        }
        &mut self.jobs
    }
}

fn job_node(job: &Job) -> Option<NodeId> {
    match job {
        Job::Act(_) => None,
        Job::Intake(node, _) | Job::Step(Step { node, .. }) | Job::Acknowledge { to: node, .. } => {
            (*node != NO_NODE).then_some(*node)
        }
    }
}
