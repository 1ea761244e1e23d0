//! Places the nodes of a chart in their order, each as early as its arrows and its labels allow.
//!
//! Nothing that comes later is ever earlier in time. So when an arrow ends, all that it could pass has its
//! place. Until it has *landed* there, a *forecast* stands in for it: its label stands at that, and the others
//! keep off it.

use super::board::{Board, COLLISION, CROSSED, Checkpoint, IN_THE_WAY, Placement, STRAY};
use super::chart::{Anchor, Chart, Need};
use lightcone_base::sort::sort_by;

/// How far a node tries to move on, in pixels.
const PUSHES: [f32; 11] = [
    4.0, 9.0, 15.0, 23.0, 33.0, 46.0, 64.0, 88.0, 125.0, 180.0, 260.0,
];
/// The best push is found to this many pixels.
const PRECISION_PX: f32 = 3.0;
/// A drawback of this price is not worth a search.
const NEGLIGIBLE: f32 = 8.5;
/// In a trial, a label takes no place from this price on.
const TRIAL_PRICE_MAX: f32 = 1_000.0;
/// The most that a label gives up so that the picture can end sooner.
const TUCKING_PRICE_MAX: f32 = 25.0;

/// How much time a picture can spend.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Room {
    /// The price of moving a node on by one pixel. The higher it is, the sooner labels give way.
    pub(crate) push_price: f32,
    /// The longest push, and the longest that is better than a curved arrow.
    pub(crate) push_max: f32,
    pub(crate) straightening_max: f32,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Faults {
    /// Arrows through foreign marks.
    pub(crate) collisions: usize,
    /// Needed labels that lie on an arrow, or are left out.
    pub(crate) labels: usize,
    pub(crate) curves: usize,
    /// Labels that have given way so far that a reader has to look for their owners.
    pub(crate) strays: usize,
}

impl Faults {
    /// The number of those that mislead, or hide a word.
    pub(crate) fn serious(self) -> usize {
        self.collisions + self.labels
    }

    pub(crate) fn is_clean(self) -> bool {
        self.serious() == 0
    }

    /// A curve counts as half of one, and a stray label as a third.
    pub(crate) fn total(self) -> f32 {
        self.serious() as f32 + self.curves as f32 / 2.0 + self.strays as f32 / 3.0
    }
}

/// One way to place a node.
#[derive(Clone, Copy)]
struct Move {
    earliest: f32,
    push: f32,
    /// Whether the arrows that end there may curve.
    may_curve: bool,
}

impl Move {
    fn to(earliest: f32) -> Move {
        Move {
            earliest,
            push: 0.0,
            may_curve: false,
        }
    }

    /// What it adds to the forecasts of the node's arrows. A request and its reply share the room that they
    /// need, so that neither looks slow.
    fn delay(self, incoming: &[usize]) -> f32 {
        if incoming.is_empty() { 0.0 } else { self.push }
    }
}

/// What is tied to a node.
#[derive(Clone, Default)]
struct Ties {
    incoming: Vec<usize>,
    outgoing: Vec<usize>,
    /// The labels that stand at it, and those that must end before it.
    labels: Vec<usize>,
}

pub(crate) struct Sweep<'a> {
    board: Board<'a>,
    room: Room,
    ties: Vec<Ties>,
    /// For each arrow, how far in time it is expected to reach.
    forecasts: Vec<f32>,
    /// The label that has last found no place in a trial.
    stuck: usize,
    collisions: usize,
    curves: usize,
    /// How far the needed labels reach.
    reach: f32,
}

impl<'a> Sweep<'a> {
    pub(crate) fn new(chart: &'a Chart, room: Room, forecasts: Vec<f32>) -> Sweep<'a> {
        let mut ties = vec![Ties::default(); chart.nodes.len()];
        for (position, arrow) in chart.arrows.iter().enumerate() {
            ties[arrow.tail].outgoing.push(position);
            ties[arrow.head].incoming.push(position);
        }
        let mut board = Board::new(chart);
        let mut reach = 0.0_f32;
        let labels = chart.labels.iter().enumerate();
        for (position, label) in labels.filter(|(_, label)| label.need != Need::Spare) {
            let nodes = match label.anchor {
                Anchor::Arrows(_) => [None, None],
                Anchor::Band(band) => band.span,
                Anchor::Event { node, .. } | Anchor::Bar(node) => [Some(node), None],
                Anchor::Offsets { node, until, .. } => [Some(node), until],
            };
            for node in nodes.into_iter().flatten() {
                ties[node].labels.push(position);
            }
            if matches!(label.anchor, Anchor::Band(band) if band.span[0].is_none()) {
                board.settle(position, CROSSED);
                reach = reach.max(board.reach_of_label(position));
            }
        }
        Sweep {
            board,
            room,
            ties,
            forecasts,
            stuck: 0,
            collisions: 0,
            curves: 0,
            reach,
        }
    }

    pub(crate) fn x_of(&self, node: usize) -> f32 {
        self.board.placement.xs[node]
    }

    /// How far in time the needed labels so far reach.
    pub(crate) fn reach(&self) -> f32 {
        self.reach
    }

    /// The position from `earliest` on at which a node would have room.
    pub(crate) fn demand(&mut self, node: usize, earliest: f32) -> f32 {
        let at_once = Move::to(earliest);
        let price = self.try_move(node, at_once, None);
        earliest + self.choose(node, at_once, price, self.room.push_max).push
    }

    /// Places the next node at its [demand](Sweep::demand), and returns that.
    pub(crate) fn place(&mut self, node: usize, earliest: f32) -> f32 {
        self.place_within(node, earliest, self.room.push_max)
    }

    /// Places the next node at a given position.
    pub(crate) fn pin(&mut self, node: usize, x: f32) -> f32 {
        self.place_within(node, x, 0.0)
    }

    fn place_within(&mut self, node: usize, earliest: f32, push_max: f32) -> f32 {
        // Most nodes have room where they are.
        let before = self.board.checkpoint();
        let mut chosen = Move::to(earliest);
        let (mut own_price, mut settled) = self.add(node, chosen, None);
        let price = own_price + self.board.price_since(before);
        if price > NEGLIGIBLE && (push_max > 0.0 || own_price >= COLLISION) {
            self.take_back(node, before);
            chosen = self.choose(node, chosen, price, push_max);
            (own_price, settled) = self.add(node, chosen, None);
        }

        let Ties {
            incoming, outgoing, ..
        } = &self.ties[node];
        for &arrow in outgoing {
            self.forecasts[arrow] += chosen.delay(incoming);
        }
        let Board {
            chart, placement, ..
        } = &self.board;
        let is_curved = |&&arrow: &&usize| {
            let ends = [chart.arrows[arrow].tail, node].map(|node| chart.nodes[node].y);
            placement.paths[arrow].len() > 2 && ends[0] != ends[1]
        };
        self.collisions += (own_price / COLLISION) as usize;
        self.curves += incoming.iter().filter(is_curved).count();
        for label in settled {
            self.reach = self.reach.max(self.board.reach_of_label(label));
        }
        earliest + chosen.push
    }

    /// How far in time each arrow reaches. Another pass can take that as its forecast.
    pub(crate) fn extents(&self) -> Vec<f32> {
        let arrows = self.board.chart.arrows.iter();
        Vec::from_iter(arrows.map(|arrow| self.x_of(arrow.head) - self.x_of(arrow.tail)))
    }

    /// What is wrong with the picture so far.
    pub(crate) fn faults(&self) -> Faults {
        let labels = (0..self.board.chart.labels.len()).filter(|&label| self.board.is_due(label));
        Faults {
            collisions: self.collisions,
            labels: labels
                .filter(|&label| self.board.price_of(label) >= CROSSED)
                .count(),
            curves: self.curves,
            strays: self.board.placement.stray_labels(self.board.chart),
        }
    }

    /// Lets the labels that reach beyond the last node turn inwards, where that costs little. Returns how far
    /// they all reach then.
    pub(crate) fn tuck_in(&mut self, end: f32) -> f32 {
        let board = &mut self.board;
        let whole = board.area;
        board.area.w = end - whole.x;
        let mut reach = 0.0_f32;
        for label in 0..board.chart.labels.len() {
            if board.reach_of_label(label) > end {
                let before = board.checkpoint();
                if !board.settle_below(label, board.price_of(label) + TUCKING_PRICE_MAX) {
                    board.return_to(before);
                }
            }
            reach = reach.max(board.reach_of_label(label));
        }
        board.area = whole;
        reach
    }

    /// Keeps everything from straddling a position, at which the picture wraps.
    pub(crate) fn add_wall(&mut self, x: f32) {
        self.board.add_wall(x);
    }

    /// Ends the picture at a position, and gives the spare labels what room is left.
    pub(crate) fn finish(mut self, end: f32) -> Placement {
        self.board.area.w = end - self.board.area.x;
        for (position, label) in self.board.chart.labels.iter().enumerate() {
            let place = self.board.placement.places[position];
            if label.need == Need::Spare || place.is_some_and(|at| at.area.bounds().right() > end) {
                self.board.settle(position, STRAY);
            }
        }
        self.board.placement
    }

    /// The cheapest move. `price` is that of placing the node `at_once`.
    fn choose(&mut self, node: usize, at_once: Move, price: f32, push_max: f32) -> Move {
        let is_touching = price >= COLLISION;
        let (price, straight) = self.cheapest_push(node, at_once, price, push_max);
        let curve_price = self.room.straightening_max * self.room.push_price;
        if !self.board.chart.may_curve
            || self.ties[node].incoming.is_empty()
            || price <= curve_price
            || !is_touching
        {
            return straight;
        }
        // A curve is for an arrow that cannot pass a mark.
        let curving = Move {
            may_curve: true,
            ..at_once
        };
        let at_once_price = self.try_move(node, curving, None);
        let push_max = if price < COLLISION { 0.0 } else { push_max };
        match self.cheapest_push(node, curving, at_once_price, push_max) {
            (curved_price, curved) if curved_price + curve_price < price => curved,
            _ => straight,
        }
    }

    /// The least price of a push and of what it leaves wrong, with that move.
    fn cheapest_push(
        &mut self,
        node: usize,
        at_once: Move,
        price: f32,
        push_max: f32,
    ) -> (f32, Move) {
        // The way of each forecast has been kept clear.
        let ends = self.ties[node].incoming.iter();
        let expected = ends
            .map(|&arrow| self.x_of(self.board.chart.arrows[arrow].tail) + self.forecasts[arrow]);
        let as_expected = expected.fold(f32::MIN, f32::max) - at_once.earliest;

        let push_price = self.room.push_price;
        let mut price_of = |push: f32, to_beat: f32| {
            let own = push_price * push;
            own + self.try_move(node, Move { push, ..at_once }, Some(to_beat - own))
        };
        let mut best = (price, 0.0);
        let mut too_short = 0.0;
        let mut previous = 0.0;
        for push in PUSHES.into_iter().take_while(|push| *push <= push_max) {
            if push_price * previous + NEGLIGIBLE >= best.0 {
                break;
            }
            let push = if (previous + 1.0..push).contains(&as_expected) {
                as_expected
            } else {
                push
            };
            let price = price_of(push, best.0);
            if price < best.0 {
                (best, too_short) = ((price, push), previous);
            }
            previous = push;
        }
        while best.1 - too_short > 2.0 * PRECISION_PX {
            let push = f32::midpoint(too_short, best.1);
            match price_of(push, best.0) {
                price if price < best.0 => best = (price, push),
                _ => too_short = push,
            }
        }
        (
            best.0,
            Move {
                push: best.1,
                ..at_once
            },
        )
    }

    /// The price of what a move leaves wrong.
    fn try_move(&mut self, node: usize, step: Move, budget: Option<f32>) -> f32 {
        let before = self.board.checkpoint();
        let price = self.add(node, step, budget).0 + self.board.price_since(before);
        self.take_back(node, before);
        price
    }

    fn take_back(&mut self, node: usize, before: Checkpoint) {
        self.board.return_to(before);
        self.board.placement.xs[node] = f32::NAN;
        for &arrow in &self.ties[node].outgoing {
            self.board.placement.paths[arrow].clear();
        }
        for &arrow in &self.ties[node].incoming {
            forecast(&mut self.board, arrow, self.forecasts[arrow]);
        }
    }

    /// Puts a node on the board with its arrows. Returns the price of what these collide with, and the labels
    /// that have looked for a place.
    ///
    /// A trial has a `budget`. It ends early with an infinite price if it spends that, or a label finds no free
    /// place.
    fn add(&mut self, node: usize, step: Move, budget: Option<f32>) -> (f32, Vec<usize>) {
        let Sweep {
            board,
            ties,
            forecasts,
            stuck,
            ..
        } = self;
        let chart = board.chart;
        let own = &ties[node];
        board.placement.xs[node] = step.earliest + step.push;
        let before = board.checkpoint();

        let mut unsettled = Vec::new();
        let mut due = own.labels.clone();
        let mut price = board.inspect_node(node, &mut unsettled);
        for &arrow in &own.incoming {
            // Those in the way of its forecast may be free now.
            board.inspect_arrow(arrow, &mut unsettled);
            board.route(arrow, step.may_curve);
            let touched = board.count_touched(arrow, &board.placement.paths[arrow], false);
            price += COLLISION * f32::from(touched > 0 && !chart.arrows[arrow].is_guide);
            board.inspect_arrow(arrow, &mut unsettled);
            board.add_arrow(arrow);
            due.extend(chart.arrows[arrow].label);
        }
        board.add_node(node);
        for &arrow in &own.outgoing {
            forecast(board, arrow, forecasts[arrow] + step.delay(&own.incoming));
            board.inspect_arrow(arrow, &mut unsettled);
            board.add_forecast(arrow);
            let has_path = !board.placement.paths[arrow].is_empty();
            due.extend(
                chart.arrows[arrow]
                    .label
                    .filter(|&label| has_path && !board.is_due(label)),
            );
        }
        unsettled.extend(&due);
        if budget.is_some_and(|budget| price >= budget) {
            return (f32::INFINITY, Vec::new());
        }

        // Chips come first, since other labels stand at them. Then comes the one that has ended the last trial.
        let mut settled = Vec::new();
        let last_stuck = *stuck;
        let rank = |label: usize| (!chart.labels[label].is_chip(), label != last_stuck);
        while let Some(label) = unsettled
            .iter()
            .copied()
            .filter(|label| !settled.contains(label))
            .min_by_key(|&label| rank(label))
        {
            settled.push(label);
            if !due.contains(&label) && !stands_at_chip(chart, label) && board.is_undisturbed(label)
            {
                continue;
            }
            let is_chip = chart.labels[label].is_chip();
            if is_chip {
                board.inspect_chip(label, &mut unsettled);
            }
            match budget {
                // A label that had no free place before may keep a poor one.
                Some(budget) if !board.is_due(label) || board.price_of(label) < IN_THE_WAY => {
                    let own = if board.is_due(label) {
                        board.price_of(label)
                    } else {
                        0.0
                    };
                    let left = budget - price - board.price_since(before) + own;
                    if !board.settle_below(label, left.min(TRIAL_PRICE_MAX)) {
                        *stuck = label;
                        return (f32::INFINITY, settled);
                    }
                }
                _ => board.settle(label, if budget.is_none() { CROSSED } else { f32::MAX }),
            }
            if is_chip {
                board.inspect_chip(label, &mut unsettled);
            }
        }
        (price, settled)
    }
}

/// Sweeps a chart whose nodes stand at `xs`, and which ends at `end`.
pub(super) fn place_in_time(chart: &Chart, xs: &[f32], end: f32) -> Placement {
    let extents = chart
        .arrows
        .iter()
        .map(|arrow| xs[arrow.head] - xs[arrow.tail]);
    let room = Room {
        push_price: 1.0,
        push_max: 0.0,
        straightening_max: 0.0,
    };
    let mut sweep = Sweep::new(chart, room, extents.collect());
    sweep.board.area.w = end - chart.area.x;
    let mut nodes = Vec::from_iter(0..xs.len());
    sort_by(&mut nodes, |&a, &b| xs[a].total_cmp(&xs[b]));
    for node in nodes {
        sweep.pin(node, xs[node]);
    }
    sweep.finish(end)
}

/// Such a label has to follow its chip.
fn stands_at_chip(chart: &Chart, label: usize) -> bool {
    matches!(chart.labels[label].anchor, Anchor::Event { node, .. } if chart.nodes[node].chip.is_some())
}

/// Sets the path of an arrow whose head has no place yet.
fn forecast(board: &mut Board, arrow: usize, extent: f32) {
    let own = board.chart.arrows[arrow];
    let from = board.point_of(own.tail);
    let to = (from.0 + extent, board.chart.nodes[own.head].y);
    board.has_landed[arrow] = false;
    let path = &mut board.placement.paths[arrow];
    path.clear();
    // The shape of a loop is not known yet.
    if to.1 != from.1 && !own.is_guide {
        path.extend([from, to]);
    }
}
