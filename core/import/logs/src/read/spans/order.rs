//! Orders events so that each comes after its causes, and each lane follows its timestamps as far
//! as that allows.
//!
//! This is a topological sort by depth-first search. An event waits for its causes, and for the
//! earlier events of its lane. Wrong timestamps can make these waits circular. Then one event stops
//! waiting for its lane, so no message is lost.

use super::events::Event;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    New,
    /// At this position of the stack.
    Waiting(usize),
    Placed,
}

/// The indices of all events.
pub(super) fn causal_order(events: &[Event]) -> Vec<usize> {
    let key = |n: &usize| (events[*n].time, events[*n].span_start, *n);
    let latest_first = |mut list: Vec<usize>| {
        list.sort_unstable_by_key(|n| std::cmp::Reverse(key(n)));
        list
    };
    let all = latest_first((0..events.len()).collect());
    let mut lanes = vec![Vec::new(); events.iter().map(|event| event.lane + 1).max().unwrap_or(0)];
    all.iter().for_each(|n| lanes[events[*n].lane].push(*n));
    let mut search = Search {
        events,
        causes: events
            .iter()
            .map(|event| latest_first(event.causes.clone()))
            .collect(),
        lanes,
        states: vec![State::New; events.len()],
        ignores_lane: vec![false; events.len()],
        stack: Vec::new(),
        lane_waits: Vec::new(),
        order: Vec::with_capacity(events.len()),
    };
    for n in all.into_iter().rev() {
        search.place(n);
    }
    search.order
}

struct Search<'a> {
    events: &'a [Event],
    /// For each event and each lane, the events that may still be unplaced, with the earliest last.
    causes: Vec<Vec<usize>>,
    lanes: Vec<Vec<usize>>,
    states: Vec<State>,
    ignores_lane: Vec<bool>,
    /// Each event waits for the next.
    stack: Vec<usize>,
    /// The positions of the events on the stack that wait for their lane, and not for a cause.
    lane_waits: Vec<usize>,
    order: Vec<usize>,
}

impl Search<'_> {
    fn place(&mut self, event: usize) {
        if self.states[event] == State::New {
            self.push(event);
        }
        while let Some(&n) = self.stack.last() {
            let top = self.stack.len() - 1;
            self.lane_waits
                .truncate(self.lane_waits.partition_point(|position| *position < top));

            // An event waits for its causes first, and then for the earlier events of its lane.
            let mut awaited = first_unplaced(&mut self.causes[n], &self.states);
            if awaited.is_none() {
                let head = first_unplaced(&mut self.lanes[self.events[n].lane], &self.states);
                if head.is_some_and(|head| head != n) && !self.ignores_lane[n] {
                    self.lane_waits.push(top);
                    awaited = head;
                }
            }

            match awaited.map(|other| (other, self.states[other])) {
                Some((_, State::Waiting(position))) => self.break_cycle(position),
                Some((other, _)) => self.push(other),
                None => {
                    self.states[n] = State::Placed;
                    self.order.push(n);
                    self.stack.pop();
                }
            }
        }
    }

    fn push(&mut self, event: usize) {
        self.states[event] = State::Waiting(self.stack.len());
        self.stack.push(event);
    }

    /// Ends the circular wait among the events from position `start` to the top of the stack.
    fn break_cycle(&mut self, start: usize) {
        let in_cycle = &self.lane_waits[self
            .lane_waits
            .partition_point(|position| *position < start)..];
        // Lanes are numbered from the top down. A called service is more likely to run on several
        // machines.
        match in_cycle
            .iter()
            .rev()
            .max_by_key(|position| self.events[self.stack[**position]].lane)
        {
            Some(&position) => {
                self.ignores_lane[self.stack[position]] = true;
                self.stack
                    .drain(position + 1..)
                    .for_each(|n| self.states[n] = State::New);
            }
            // Spans link to each other in a circle. The execution's checks report the message that
            // goes backwards.
            None => {
                let top = self.stack[self.stack.len() - 1];
                self.causes[top].pop();
            }
        }
    }
}

fn first_unplaced(latest_first: &mut Vec<usize>, states: &[State]) -> Option<usize> {
    while latest_first
        .pop_if(|n| states[*n] == State::Placed)
        .is_some()
    {}
    latest_first.last().copied()
}
