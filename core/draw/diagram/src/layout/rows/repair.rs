//! Pushes events down until the arrows are straight, and every word has room.
//!
//! A *fault* is a word without a good place, a curve, or a collision. A *push* is a distance in pixels by
//! which a node is moved down. A *move* is one push that is tried in one row.
//!
//! Rows hardly affect each other. So each round tries one push in every faulty row at once, and
//! keeps those that helped their row. The work is then linear in the length of the figure.

use super::VerticalLayout;
use super::graph::{NodeKey, NodeKind};
use super::labels::Fault;
use std::collections::BTreeMap;

const ROUNDS_MAX: usize = 30;
/// Words that only have a poor place, or that the figure can do without, get fewer rounds.
const POLISHING_ROUNDS_MAX: usize = 5;
const SERIOUS_COST_MIN: f32 = 50.0;
/// Without labels, a small figure gets more rounds: as many as place this many nodes in all.
const PLACEMENTS_MAX: usize = 3_000;
/// A fault that costs less is not worth another round.
const FAULT_COST_MIN: f32 = 12.0;
/// The cost of a pixel of height.
const HEIGHT_COST: f32 = 0.6;
/// The pushes to try, in order: about one line of text, two lines, half a line, and enough to pass
/// a bundle of arrows.
const PUSHES: [f32; 4] = [13.0, 26.0, 6.0, 45.0];
/// A chip that is further from its event would seem to belong to none.
const CHIP_PUSH_MAX: f32 = 45.0;

/// The total push of each node.
type Pushes = BTreeMap<NodeKey, f32>;

/// A placement with its labels, judged row by row.
struct Trial {
    height: f32,
    /// The cost of each row's height and faults.
    row_costs: Vec<f32>,
    /// The faults of each row that are worth repairing, the worst first.
    faults: Vec<Vec<Fault>>,
}

impl Trial {
    fn cost(&self) -> f32 {
        self.row_costs.iter().sum()
    }
}

impl VerticalLayout<'_> {
    /// The pushes that remove most faults, without making the body taller than `height_max`.
    pub(crate) fn repair(&self, height_max: f32) -> Pushes {
        if self.is_tangled() {
            return Pushes::new();
        }
        // Labels take most of the time, and would only have to move again with the arrows.
        let straightened = self.improve(Pushes::new(), height_max, false);
        self.improve(straightened, height_max, true)
    }

    fn improve(&self, mut pushes: Pushes, height_max: f32, has_labels: bool) -> Pushes {
        let mut current = self.judge(&pushes, has_labels);
        let height_max = height_max.max(current.height);
        // How many pushes have failed in each row since one last helped.
        let mut attempts = vec![0; self.rows.len()];
        let rounds = match has_labels {
            true => ROUNDS_MAX,
            false => ROUNDS_MAX.max(PLACEMENTS_MAX / self.graph.nodes.len().max(1)),
        };
        for round in 0..rounds {
            let mut worst = current.faults.iter().filter_map(|row| row.first());
            if round >= POLISHING_ROUNDS_MAX && worst.all(|fault| fault.cost < SERIOUS_COST_MIN) {
                break;
            }
            let moves = self.next_moves(&current, &pushes, &attempts, height_max - current.height);
            if moves.is_empty() {
                break;
            }
            // Try all moves at once, and see which of them lower the cost around their row.
            let trial = self.judge(&with_moves(&pushes, &moves), has_labels);
            let mut helpful = Vec::new();
            for &(row, key, push) in &moves {
                attempts[row] += 1;
                if local_cost(&trial, &moves, row) < local_cost(&current, &moves, row) {
                    helpful.push((row, key, push));
                }
            }
            if helpful.is_empty() {
                continue;
            }

            // Accept the helpful moves only if, together, they improve the whole figure.
            let kept = with_moves(&pushes, &helpful);
            let trial = if helpful.len() == moves.len() {
                trial
            } else {
                self.judge(&kept, has_labels)
            };
            if trial.cost() < current.cost() && trial.height <= height_max {
                for &(row, ..) in &helpful {
                    attempts[row] = 0;
                }
                pushes = kept;
                current = trial;
            }
        }
        pushes
    }

    fn judge(&self, pushes: &Pushes, has_labels: bool) -> Trial {
        let mut placement = self.place(pushes);
        let mut faults = std::mem::take(&mut placement.faults);
        if has_labels {
            faults.extend(self.label(&placement).faults);
        }
        faults.sort_by(|a, b| b.cost.total_cmp(&a.cost));

        let heights = placement.row_edges.windows(2).map(|row| row[1] - row[0]);
        let mut trial = Trial {
            height: placement.bottom(),
            row_costs: heights.map(|height| HEIGHT_COST * height).collect(),
            faults: self.rows.iter().map(|_| Vec::new()).collect(),
        };
        for fault in faults {
            let row = self.graph.nodes[fault.movers[0]].row;
            trial.row_costs[row] += fault.cost;
            if fault.cost >= FAULT_COST_MIN {
                trial.faults[row].push(fault);
            }
        }
        trial
    }

    fn may_push(&self, node: usize, push: f32, pushes: &Pushes) -> bool {
        let node = &self.graph.nodes[node];
        let is_attached =
            matches!(node.kind, NodeKind::Mark(mark) if self.drawing.marks[mark].is_attached);
        !is_attached || pushes.get(&node.key).unwrap_or(&0.0) + push <= CHIP_PUSH_MAX
    }

    /// For each faulty row, the first push that it has not tried, as far as `room` allows.
    fn next_moves(
        &self,
        trial: &Trial,
        pushes: &Pushes,
        attempts: &[usize],
        mut room: f32,
    ) -> Vec<Move> {
        let mut rows = Vec::from_iter(0..self.rows.len());
        rows.retain(|&row| !trial.faults[row].is_empty());
        rows.sort_by(|&a, &b| trial.faults[b][0].cost.total_cmp(&trial.faults[a][0].cost));
        let mut moves = Vec::new();
        for row in rows {
            let mut options = Vec::new();
            for fault in &trial.faults[row] {
                for push in PUSHES {
                    let movers = fault
                        .movers
                        .iter()
                        .filter(|&&node| self.may_push(node, push, pushes));
                    options.extend(movers.map(|&node| (node, push)));
                }
            }
            let mut untried = options.into_iter().skip(attempts[row]);
            if let Some((node, push)) = untried.find(|(_, push)| *push <= room) {
                room -= push;
                moves.push((row, self.graph.nodes[node].key, push));
            }
        }
        moves
    }
}

/// A row, the node to push for it, and the distance in pixels.
type Move = (usize, NodeKey, f32);

fn with_moves(pushes: &Pushes, moves: &[Move]) -> Pushes {
    let mut pushes = pushes.clone();
    for &(_, key, push) in moves {
        *pushes.entry(key).or_default() += push;
    }
    pushes
}

/// The cost of a row, and of those neighbours that have no move of their own.
fn local_cost(trial: &Trial, moves: &[Move], row: usize) -> f32 {
    let rows = row.saturating_sub(1)..(row + 2).min(trial.row_costs.len());
    let counts = |other: &usize| *other == row || moves.iter().all(|(moved, ..)| moved != other);
    rows.filter(counts).map(|row| trial.row_costs[row]).sum()
}
