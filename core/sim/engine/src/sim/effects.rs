//! Applies the effects of a step.

use super::pending_jobs::StepInProgress;
use super::queue::EventKind;
use super::{Flight, FlightKind, RunShared, TimerSlot, World};
use crate::network::SendResult;
use lightcone_base::random::{Purpose, in_range, random_u64};
use lightcone_protocol::EffectKind;
use lightcone_protocol::erased::{DynProtocol, PendingEffect, StepOutcome};
use lightcone_spec::{DELAY_US_MIN, TIME_US_MAX};
use lightcone_trace::{
    Message, MessageId, NONE, NodeId, NoteId, Record, RecordId, RecordKind, TimerId,
};

impl World {
    /// Applies a step's next effect.
    #[inline]
    pub(super) fn apply_next_effect(&mut self, shared: &mut RunShared<'_>, step: StepInProgress) {
        let StepInProgress { node, cause } = step;
        let (effect, StepOutcome { note, mut left }) =
            shared.store.machine.effect(&mut *self.protocol_state, node);
        match effect {
            EffectKind::Send { to, .. } => {
                left = self.send_messages(shared, node, cause, to, StepOutcome { note, left })
            }
            EffectKind::Arm {
                timer,
                min_us,
                max_us,
            } => self.arm_timer(shared, node, timer, min_us, max_us),
            EffectKind::Disarm(timer) => self.disarm_timer(node, timer),
            EffectKind::Record(RecordKind::Crash) => {
                let detail = self.store_note(shared, note);
                let record = Record {
                    node,
                    cause,
                    detail,
                    ..self.blank_record(RecordKind::Crash)
                };
                // The rest of the step is lost with the process.
                return self.apply_crash(shared, record);
            }
            EffectKind::Record(kind) => self.record_effect(shared, node, cause, kind, note),
            EffectKind::Reply(request) => {
                self.record_effect(shared, node, request, RecordKind::Reply, note)
            }
        }
        if left != PendingEffect::Nothing {
            self.pending_jobs.push_front_step(step);
        }
    }

    pub(super) fn record_effect(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        cause: RecordId,
        kind: RecordKind,
        note: NoteId,
    ) {
        let detail = self.store_note(shared, note);
        let record = Record {
            node,
            cause,
            detail,
            ..self.blank_record(kind)
        };
        self.write_record(shared, record);
    }

    /// Sends a message and all directly following ones as one event. Returns what is left of the
    /// step.
    fn send_messages(
        &mut self,
        shared: &mut RunShared<'_>,
        node: NodeId,
        cause: RecordId,
        to: NodeId,
        StepOutcome { note, mut left }: StepOutcome,
    ) -> PendingEffect {
        let message = self.message_count;
        self.transmit_message(shared, node, to);
        while left == PendingEffect::Send {
            let (effect, next) = shared.store.machine.effect(&mut *self.protocol_state, node);
            let EffectKind::Send { to, .. } = effect else {
                unreachable!("a message was announced")
            };
            assert!(
                next.note == NONE,
                "only the first message of a multicast carries its note"
            );
            self.transmit_message(shared, node, to);
            left = next.left;
        }

        let detail = self.store_note(shared, note);
        let count = u16::try_from(self.message_count - message)
            .expect("a step sends fewer than 65,536 messages");
        let record = Record {
            node,
            cause,
            message,
            count,
            detail,
            ..self.blank_record(RecordKind::Send)
        };
        self.write_record(shared, record);
        left
    }

    #[inline]
    fn transmit_message(&mut self, shared: &mut RunShared<'_>, from: NodeId, to: NodeId) {
        let send_result =
            self.network
                .send(self.seed, usize::from(from), usize::from(to), self.now_us);
        let id = self.message_count;
        self.message_count += 1;

        // In a replay, the trace has the message already.
        if id as usize == shared.store.trace.messages.len() {
            let sent_us = self.now_us;
            let due_us = send_result.arrive_us;
            shared.store.trace.messages.push(Message {
                from,
                to,
                send: self.record_count,
                n: send_result.sequence_number,
                sent_us,
                due_us,
            });
        }

        let reliable = !self.channels.is_empty();
        let kind = if reliable {
            FlightKind::Data
        } else {
            FlightKind::Message
        };
        self.launch(send_result, [from, to], id, kind, self.record_count);
        if reliable {
            self.track_unacknowledged(from, to, id);
        }
    }

    /// Puts a message or frame in flight, and its duplicate if the network made one.
    #[inline(always)]
    pub(super) fn launch(
        &mut self,
        send_result: SendResult,
        [from, to]: [NodeId; 2],
        message: MessageId,
        kind: FlightKind,
        origin: RecordId,
    ) {
        let flight = Flight {
            event_seq: 0,
            message,
            copy: 1,
            lost: send_result.lost_us.is_some(),
            sent_us: self.now_us,
            end_us: send_result.lost_us.unwrap_or(send_result.arrive_us),
            arrive_us: send_result.arrive_us,
            kind,
            from,
            to,
            origin,
        };
        self.put_in_flight(flight);
        if let Some(copy_us) = send_result.copy_us {
            self.put_in_flight(Flight {
                copy: 2,
                lost: false,
                end_us: copy_us,
                arrive_us: copy_us,
                ..flight
            });
        }
    }

    #[inline]
    pub(super) fn put_in_flight(&mut self, flight: Flight) {
        let slot = self
            .free_flight_slots
            .pop()
            .unwrap_or(self.flights.len() as u32);
        let event_seq = self.queue.push(flight.end_us, EventKind::Flight(slot));
        let flight = Flight {
            event_seq,
            ..flight
        };
        match self.flights.get_mut(slot as usize) {
            Some(existing) => *existing = flight,
            None => self.flights.push(flight),
        }
    }

    fn arm_timer(
        &mut self,
        shared: &RunShared<'_>,
        node: NodeId,
        timer: TimerId,
        min_us: u64,
        max_us: u64,
    ) {
        assert!(min_us <= max_us, "a timer's range is not empty");
        let timers = &mut self.processes[usize::from(node)].timers;
        let slot = find_or_add_slot(timers, timer);

        // Each draw depends only on the seed, the timer and how often it was armed. So an action
        // elsewhere in the run does not change this process's timeouts.
        timers[slot].draw_count += 1;
        let count = u64::from(timers[slot].draw_count);
        let bits = random_u64(
            self.seed,
            Purpose::Timer,
            u32::from(node),
            timer_key(&*shared.store.machine, timer),
            count,
        );
        let due_us = self.now_us + in_range(bits, min_us, max_us).clamp(DELAY_US_MIN, TIME_US_MAX);

        // A program may ask that a message which arrives exactly at a deadline is in time.
        let kind = EventKind::Timer(node, slot as u16);
        let program = shared.store.machine.spec().program.as_ref();
        let is_last = program.is_some_and(|program| program.has_messages_first);
        let event_seq = if is_last {
            self.queue.push_last(due_us, kind)
        } else {
            self.queue.push(due_us, kind)
        };

        let now_us = self.now_us;
        let armed = &mut self.processes[usize::from(node)].timers[slot];
        *armed = TimerSlot {
            event_seq,
            armed_us: now_us,
            due_us,
            is_armed: true,
            ..*armed
        };
    }

    fn disarm_timer(&mut self, node: NodeId, timer: TimerId) {
        if let Some(armed) = self.processes[usize::from(node)]
            .timers
            .iter_mut()
            .find(|t| t.timer == timer)
        {
            armed.is_armed = false;
        }
    }
}

fn find_or_add_slot(timers: &mut Vec<TimerSlot>, timer: TimerId) -> usize {
    if let Some(slot) = timers.iter().position(|slot| slot.timer == timer) {
        return slot;
    }
    timers.push(TimerSlot {
        timer,
        event_seq: 0,
        armed_us: 0,
        due_us: 0,
        is_armed: false,
        draw_count: 0,
    });
    timers.len() - 1
}

/// The key for a timer's random draws: its index in the lab's table, which does not depend on the
/// order of arming.
fn timer_key(machine: &dyn DynProtocol, timer: TimerId) -> u32 {
    let name = machine.timer_name(timer);
    machine
        .spec()
        .timers
        .iter()
        .position(|t| t.name == name)
        .expect("every timer is in the lab's table") as u32
}
