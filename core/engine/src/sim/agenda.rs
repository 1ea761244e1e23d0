//! What the current instant has still to do, in order.

use super::{Intake, Job};
use lightcone_trace::{NO_NODE, NodeId, RecordId};
use std::collections::VecDeque;

/// The effects that are left of a process's step, which record `cause` began.
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) node: NodeId,
    pub(super) cause: RecordId,
}

/// Jobs, the next one first.
#[derive(Clone, Debug, Default)]
pub(super) struct Agenda {
    /// Comes before all the others. Most jobs are the rest of a step that has just begun: it waits here, apart, because a job of any kind is
    /// six times as large and takes its time to be moved.
    step: Option<Step>,
    jobs: VecDeque<Job>,
}

impl Agenda {
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.step.is_none() && self.jobs.is_empty()
    }

    /// Takes the next job, if it is the rest of a step that waits apart.
    #[inline]
    pub(super) fn take_step(&mut self) -> Option<Step> {
        self.step.take()
    }

    /// Takes the next job, where no step waits apart.
    #[inline]
    pub(super) fn take(&mut self) -> Option<Job> {
        self.jobs.pop_front()
    }

    /// Puts the rest of a step before everything else.
    #[inline]
    pub(super) fn put_step(&mut self, step: Step) {
        if self.step.is_some() {
            self.all();
        }
        self.step = Some(step);
    }

    /// Puts a job before everything else.
    pub(super) fn put(&mut self, job: Job) {
        self.all().push_front(job);
    }

    /// Puts something that a process is to take in behind all that it has still to do. Gives it back where that is nothing.
    pub(super) fn put_behind(&mut self, node: NodeId, intake: Intake) -> Option<Intake> {
        let jobs = self.all();
        let Some(last) = jobs.iter().rposition(|job| job_node(job) == Some(node)) else { return Some(intake) };
        jobs.insert(last + 1, Job::Intake(node, intake));
        None
    }

    /// Takes away what a process has to do.
    pub(super) fn take_all_of(&mut self, node: NodeId) -> VecDeque<Job> {
        let jobs = std::mem::take(self.all());
        let (mine, others) = jobs.into_iter().partition(|job| job_node(job) == Some(node));
        self.jobs = others;
        mine
    }

    /// What processes have still to take in.
    pub(super) fn intakes(&self) -> impl Iterator<Item = &Intake> {
        self.jobs.iter().filter_map(Job::intake)
    }

    /// Whether an act comes next.
    pub(super) fn begins_with_act(&self) -> bool {
        self.step.is_none() && matches!(self.jobs.front(), Some(Job::Act(_)))
    }

    /// All jobs in one list.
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
