//! The pending work of the current instant.

use super::{Job, ProcessInput};
use lightcone_trace::{NO_NODE, NodeId, RecordId};
use std::collections::VecDeque;

/// The remaining effects of the step that began with record `cause`.
#[derive(Clone, Copy, Debug)]
pub(super) struct StepInProgress {
    pub(super) node: NodeId,
    pub(super) cause: RecordId,
}

/// A queue of jobs.
#[derive(Clone, Debug, Default)]
pub(super) struct PendingJobs {
    /// The front of the queue, if set. A fast path for the most common job, since a `Job` is six
    /// times as large.
    front_step: Option<StepInProgress>,
    jobs: VecDeque<Job>,
}

impl PendingJobs {
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.front_step.is_none() && self.jobs.is_empty()
    }

    /// Takes the step in the fast-path slot.
    #[inline]
    pub(super) fn take_front_step(&mut self) -> Option<StepInProgress> {
        self.front_step.take()
    }

    /// Takes the next job. Call `take_front_step` first.
    #[inline]
    pub(super) fn pop_front(&mut self) -> Option<Job> {
        self.jobs.pop_front()
    }

    /// Pushes a step to the front.
    #[inline]
    pub(super) fn push_front_step(&mut self, step: StepInProgress) {
        if self.front_step.is_some() {
            self.all_jobs_mut();
        }
        self.front_step = Some(step);
    }

    /// Pushes a job to the front.
    pub(super) fn push_front(&mut self, job: Job) {
        self.all_jobs_mut().push_front(job);
    }

    /// Queues an input behind the process's pending jobs; returns it if there are none.
    pub(super) fn queue_behind_jobs_of(
        &mut self,
        node: NodeId,
        input: ProcessInput,
    ) -> Option<ProcessInput> {
        let jobs = self.all_jobs_mut();
        let Some(last) = jobs.iter().rposition(|job| job_node(job) == Some(node)) else {
            return Some(input);
        };
        jobs.insert(last + 1, Job::Input(node, input));
        None
    }

    /// Removes and returns all jobs of a process.
    pub(super) fn take_all_of(&mut self, node: NodeId) -> VecDeque<Job> {
        let jobs = std::mem::take(self.all_jobs_mut());
        let (own_jobs, others) = jobs
            .into_iter()
            .partition(|job| job_node(job) == Some(node));
        self.jobs = others;
        own_jobs
    }

    pub(super) fn inputs(&self) -> impl Iterator<Item = &ProcessInput> {
        self.jobs.iter().filter_map(Job::as_input)
    }

    pub(super) fn starts_with_action(&self) -> bool {
        self.front_step.is_none() && matches!(self.jobs.front(), Some(Job::Action(_)))
    }

    /// Moves the fast-path step into `jobs` and returns the whole queue.
    fn all_jobs_mut(&mut self) -> &mut VecDeque<Job> {
        if let Some(step) = self.front_step.take() {
            self.jobs.push_front(Job::Step(step));
        }
        &mut self.jobs
    }
}

fn job_node(job: &Job) -> Option<NodeId> {
    match job {
        Job::Action(_) => None,
        Job::Input(node, _)
        | Job::Step(StepInProgress { node, .. })
        | Job::Acknowledge { to: node, .. } => (*node != NO_NODE).then_some(*node),
    }
}
