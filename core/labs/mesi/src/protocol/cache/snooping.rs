//! How a cache reacts to other caches' transactions.

use super::{CacheStep, SentResponse, blank_change};
use crate::protocol::note::{ChangeCause, LineChange};
use crate::protocol::{Line, LineContent, Message, SnoopResponse, Timer, Txn};
use lightcone_coherence::{CacheAction, LineState, Transaction, supplies_line};

impl CacheStep<'_> {
    /// Responds to a snoop. A repeated snoop gets the same response.
    pub(super) fn on_snoop(
        &mut self,
        txn: Txn,
        transaction: Transaction,
        line: &Line,
        word: Option<&LineContent>,
    ) {
        if let Some(last) = &self.state.last_response
            && last.txn == txn
        {
            return self.send_response(txn, last.response.clone());
        }
        // A delayed snoop of an earlier transaction must not change the line.
        if txn <= self.state.highest_txn {
            return;
        }

        self.state.highest_txn = txn;
        let answer = match self.state.lines.find(line.set, &line.name) {
            Some(slot) => self.snoop_line(slot, txn, transaction, line, word),
            None => SnoopResponse::NO_COPY,
        };
        self.state.last_response = Some(SentResponse {
            txn,
            line: line.clone(),
            response: answer.clone(),
        });
        let write_back_cancelled = answer.cancelled_serial.is_some();
        self.send_response(txn, answer);

        // The access that was waiting for the write-back can continue without it.
        if write_back_cancelled {
            self.handle_miss();
        }
    }

    fn send_response(&mut self, txn: Txn, answer: SnoopResponse) {
        let life = self.state.incarnation;
        let message = Message::Answer { txn, life, answer };
        self.out.send(self.ctx.setup.bus(), message);
    }

    /// Applies the transition table to a cached line and returns the snoop response.
    fn snoop_line(
        &mut self,
        slot: usize,
        txn: Txn,
        transaction: Transaction,
        line: &Line,
        word: Option<&LineContent>,
    ) -> SnoopResponse {
        let broken = self.ctx.setup.broken;
        let event = transaction
            .snoop_event()
            .expect("a write-back is not snooped");
        let way = self.state.lines.at(slot);
        let from = way.state;
        let content = way.value.clone();
        let Some(table_entry) = self.ctx.setup.transition(from, event) else {
            assert!(
                broken.any(),
                "{event:?} comes from a cache that has the line, but it is {from:?} here"
            );
            return SnoopResponse {
                previous_state: from,
                ..SnoopResponse::NO_COPY
            };
        };

        // Broken on purpose: keep the line instead of invalidating it.
        let to = if broken.no_invalidate && table_entry.to == LineState::I {
            self.protocol().shared_state()
        } else {
            table_entry.to
        };

        // Decide whether the response carries the line.
        let withholds = broken.no_flush && from.is_dirty();
        let flush = table_entry.does == CacheAction::Flush && !withholds;
        let must_supply = table_entry.does == CacheAction::Supply && !withholds;
        let supplied_dirty = must_supply && from.is_dirty();
        if supplied_dirty && !to.is_valid() {
            self.state.dirty_handover_txn = Some(txn);
        }
        let includes_content = !withholds
            && (supplies_line(self.ctx.setup.coherence, from, event)
                || self.offers_backup_copy(from));

        let (cancelled_serial, replacement_serial) = self.resolve_pending_race(from, to, line);
        self.stats.counters.record_snoop(from, to, flush);
        let change = LineChange {
            flushed: flush,
            supplied_dirty,
            write_back_cancelled: cancelled_serial.is_some(),
            upgrade_replaced: replacement_serial.is_some(),
            ..blank_change(ChangeCause::Event(event), content.clone())
        };
        if let Some(word) = word
            && !broken.no_invalidate
        {
            let after = content.overwritten_by(word);
            self.state.lines.set_value(slot, after.clone());
            self.change_state(slot, line, to, LineChange { after, ..change });
        } else if to != from {
            if to == LineState::I {
                self.state.invalidated_lines.insert(line.clone());
            }
            self.change_state(slot, line, to, change);
        } else if from.is_valid() {
            self.remember_transition(&LineChange {
                line: line.clone(),
                from,
                to,
                ..change
            });
        }

        SnoopResponse {
            previous_state: from,
            content: includes_content.then_some(content),
            flush,
            must_supply,
            cancelled_serial,
            replacement_serial,
        }
    }

    /// In MOESI a shared line may be newer than memory, so sharers also include it in their
    /// response. Memory takes that copy if the owner or the requester crashes.
    fn offers_backup_copy(&self, state: LineState) -> bool {
        self.protocol().has_owner() && state != LineState::E
    }

    /// Resolves a race between a snoop and this cache's pending request for the same line. Returns
    /// the serial numbers of a cancelled write-back and of the BusRdX that replaces a BusUpgr.
    fn resolve_pending_race(
        &mut self,
        from: LineState,
        to: LineState,
        line: &Line,
    ) -> (Option<u32>, Option<u32>) {
        let Some(pending) = self.state.pending.as_mut().filter(|p| p.line == *line) else {
            return (None, None);
        };
        match pending.transaction {
            Transaction::WriteBack if from.is_dirty() && !to.is_dirty() => {
                let serial = pending.serial;
                self.state.pending = None;
                self.out.disarm(Timer::Retry);
                (Some(serial), None)
            }
            Transaction::BusUpgr if to == LineState::I && !self.ctx.setup.broken.stale_upgrade => {
                self.state.serial += 1;
                pending.serial = self.state.serial;
                pending.transaction = Transaction::BusRdX;
                (None, Some(pending.serial))
            }
            _ => (None, None),
        }
    }
}
