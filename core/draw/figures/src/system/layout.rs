//! Chooses the size of the type, and how much each card shows.
//!
//! A layout depends only on a [`Brief`], which no event of a run changes. So cards never move.

use super::card::{Detail, NAME_WIDTH_MAX};
use super::logs;
use super::painter::PaintOptions;
use super::path::{Path, is_within};
use super::seating::{GAP_MIN, MARGIN, Seat, seat};
use super::{System, TEXT};
use crate::geometry::distance;
use lightcone_diagram::scene::geometry::centre;
use lightcone_diagram::scene::{Point, Rect};
use std::cell::OnceCell;

/// The type starts at the size with which the room is this many em wide and high.
const ROOM_EM: Point = (45.0, 24.0);
const FIRST_FONT_MIN_PX: f32 = 13.0;
const FONT_MIN_PX: f32 = 11.0;
/// The type shrinks to this share of its first size before cards lose detail.
const FONT_SHARE_MIN: f32 = 0.68;
/// The shares of the width that a card with rows has asked for.
const WIDTH_SHARES: [f32; 2] = [1.0, 0.85];
/// A button of 24 px, which is the least that WCAG 2.2 allows, with its margin.
const BUTTONS_HEIGHT_PX: f32 = 29.0;
const BUTTONS_WIDTH_PX: f32 = 132.0;
const LEGEND_HEIGHT: f32 = 1.6;
/// A lower picture cannot spare a line for a legend.
const LEGEND_ROOM_MIN_PX: f32 = 260.0;

/// A narrower picture keeps the logs on the cards.
const LOGS_ROOM_MIN_PX: f32 = 900.0;
/// Logs stand beside the cards only on a stage, where the back row has to read type of this size.
const STAGE_FONT_PX: f32 = 20.0;

#[derive(Clone, Debug, PartialEq)]
struct Member {
    seat: Seat,
    name_width: f32,
    width_em: u8,
    row_count: u8,
}

/// All that a layout depends on.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Brief {
    members: Vec<Member>,
    /// The processes that talk to other peers than the ring.
    bystanders: Vec<usize>,
    room_px: Point,
    has_buttons: bool,
    /// Whether the logs stand beside the cards.
    has_logs: bool,
    font_min_px: f32,
    user_positions: Vec<Option<Point>>,
}

pub(super) struct Layout {
    pub brief: Brief,
    /// The font size in pixels.
    pub em: f32,
    /// The size of the picture, without its legend and logs.
    pub area: Point,
    /// The width of the logs to the right of that area. 0 if they are on the cards.
    pub logs_width: f32,
    /// 0 if there is no room for a legend.
    pub legend_height: f32,
    /// The height that cards with rows leave for buttons.
    pub buttons_height: f32,
    pub seats: Vec<Seat>,
    pub details: Vec<Detail>,
    pub cards: Vec<Rect>,
    pub bar: Option<Rect>,
    /// For each pair of processes, found when it is first needed.
    pub routes: Vec<OnceCell<Path>>,
    quality: f32,
}

/// One way to draw the cards.
#[derive(Clone, Copy)]
struct Attempt {
    room_px: Point,
    em: f32,
    detail: Detail,
    width_share: f32,
    is_portrait: bool,
    has_buttons: bool,
}

impl Brief {
    pub(super) fn new(system: &System, options: &PaintOptions) -> Brief {
        let mut members = Vec::new();
        let mut bystanders = Vec::new();
        for (node, process) in system.processes.iter().enumerate() {
            let seat = Seat::of(node, &system.arrangement);
            let name = match seat {
                Seat::Bus => &system.captions.store,
                _ => &process.name,
            };
            if seat.is_at_side() && !process.card.peers.is_empty() {
                bystanders.push(node);
            }
            members.push(Member {
                seat,
                name_width: TEXT.bold().width(name).min(NAME_WIDTH_MAX),
                width_em: process.card.width_em,
                row_count: process.card.row_count,
            });
        }
        Brief {
            members,
            bystanders,
            room_px: (options.room.0.max(100.0), options.room.1.max(100.0)),
            has_buttons: options.has_buttons,
            has_logs: system.has_replicated_log && options.room.0 >= LOGS_ROOM_MIN_PX,
            font_min_px: options.font_min_px,
            user_positions: options.user_positions.clone(),
        }
    }

    pub(super) fn lay_out(&self) -> Layout {
        let without_logs = Brief {
            has_logs: false,
            ..self.clone()
        };
        let with_rows = |font_min_px| {
            self.most_detailed(font_min_px)
                .filter(Layout::has_rows_on_ring)
        };
        let fonts = [self.font_min_px.max(STAGE_FONT_PX), self.font_min_px];
        let with_logs = self
            .has_logs
            .then(|| fonts.into_iter().find_map(with_rows))
            .flatten();
        let wanted = with_logs.or_else(|| without_logs.most_detailed(self.font_min_px));
        let mut layout = match wanted {
            None if self.font_min_px > FONT_MIN_PX => without_logs.most_detailed(FONT_MIN_PX),
            _ => wanted,
        }
        .unwrap_or_else(|| without_logs.oversized());
        layout.brief = self.clone();
        let count = self.members.len();
        layout.routes = vec![OnceCell::new(); count * count];
        for (process, position) in self.user_positions.iter().take(count).enumerate() {
            if let Some(position) = position {
                layout.move_card(process, *position);
            }
        }
        layout
    }

    fn most_detailed(&self, font_min_px: f32) -> Option<Layout> {
        let [fullest, ..] = Detail::ALL;
        let with_buttons = self
            .has_buttons
            .then(|| self.best_with(fullest, true, font_min_px));
        let without = |detail| self.best_with(detail, false, font_min_px);
        with_buttons
            .flatten()
            .or_else(|| Detail::ALL.into_iter().find_map(without))
    }

    /// Trades the size of the type against the width of the cards and the gaps between them.
    fn best_with(&self, detail: Detail, has_buttons: bool, font_min_px: f32) -> Option<Layout> {
        let (width, height) = self.room_px;
        let first_em = (width / ROOM_EM.0).min(height / ROOM_EM.1);
        let mut em = first_em.round().max(FIRST_FONT_MIN_PX).max(font_min_px);
        let em_min = (FONT_SHARE_MIN * em).max(FONT_MIN_PX).max(font_min_px);
        let width_shares = &WIDTH_SHARES[..if detail.has_rows() { 2 } else { 1 }];
        let has_sides = self.members.iter().any(|member| member.seat.is_at_side());
        let may_be_portrait = has_sides && height > 0.7 * width;

        let mut best: Option<Layout> = None;
        // A layout's quality is at most its font size, so smaller type soon cannot win.
        while em >= em_min && best.as_ref().is_none_or(|best| best.quality < em) {
            for &width_share in width_shares {
                for &is_portrait in &[false, true][..=usize::from(may_be_portrait)] {
                    let layout = self.attempt(Attempt {
                        room_px: self.room_px,
                        em,
                        detail,
                        width_share,
                        is_portrait,
                        has_buttons,
                    });
                    let quality = |layout: &Option<Layout>| layout.as_ref().map(|l| l.quality);
                    if quality(&layout) > quality(&best) {
                        best = layout;
                    }
                }
            }
            em = (0.96 * em).floor();
        }
        best
    }

    /// Names alone, in a picture that is taller than its room, or in the end wider too.
    fn oversized(&self) -> Layout {
        let mut room_px = self.room_px;
        loop {
            if room_px.1 < 2.0 * room_px.0 {
                room_px.1 = (1.15 * room_px.1).round();
            } else {
                room_px = ((1.25 * room_px.0).round(), self.room_px.1);
            }
            let attempt = Attempt {
                room_px,
                em: FONT_MIN_PX,
                detail: Detail::Lines(1),
                width_share: 1.0,
                is_portrait: false,
                has_buttons: false,
            };
            if let Some(layout) = self.attempt(attempt) {
                return layout;
            }
        }
    }

    fn attempt(&self, attempt: Attempt) -> Option<Layout> {
        let Attempt { em, room_px, .. } = attempt;
        let has_legend = attempt.detail.has_rows() && room_px.1 >= LEGEND_ROOM_MIN_PX;
        let legend_height = if has_legend { LEGEND_HEIGHT } else { 0.0 };
        let logs_width = if self.has_logs { logs::WIDTH } else { 0.0 };
        let area = (room_px.0 / em - logs_width, room_px.1 / em - legend_height);
        let ring = self
            .members
            .iter()
            .filter(|member| member.seat == Seat::Ring);
        if self.has_logs && logs::height_min(ring.count()) > area.1 {
            return None;
        }

        // All cards of one seat are alike.
        let seats = Vec::from_iter(self.members.iter().map(|member| member.seat));
        let mut details = Vec::new();
        let mut sizes = Vec::new();
        for (process, &seat) in seats.iter().enumerate() {
            let (detail, size) = match seats[..process].iter().position(|other| *other == seat) {
                Some(first) => (details[first], sizes[first]),
                None => self.fit_cards(seat, attempt, area)?,
            };
            details.push(detail);
            sizes.push(size);
        }

        let seating = seat(&seats, &self.bystanders, &sizes, area, attempt.is_portrait)?;
        if seating.spacing < attempt.detail.spacing_min() {
            return None;
        }
        let kept_detail = details.iter().map(|d| d.worth() / attempt.detail.worth());
        Some(Layout {
            brief: self.clone(),
            quality: em
                * seating.quality
                * attempt.width_share.sqrt()
                * kept_detail.fold(1.0, f32::min),
            em,
            area,
            logs_width,
            legend_height,
            buttons_height: attempt.buttons_height(),
            seats,
            details,
            cards: seating.cards,
            bar: seating.bar,
            routes: Vec::new(),
        })
    }

    /// The detail and size of a seat's cards. Many clients show less than their servers do.
    fn fit_cards(&self, seat: Seat, attempt: Attempt, area: Point) -> Option<(Detail, Point)> {
        let members = Vec::from_iter(self.members.iter().filter(|member| member.seat == seat));
        let details = Detail::ALL.into_iter();
        for detail in details.skip_while(|detail| *detail != attempt.detail) {
            let mut size: Point = (0.0, 0.0);
            for member in &members {
                let width = f32::from(member.width_em) * attempt.width_share;
                let moved_rows = u8::from(self.has_logs && seat == Seat::Ring);
                let (w, h) =
                    detail.card_size(member.name_width, width, member.row_count - moved_rows);
                size = (size.0.max(w), size.1.max(h));
            }
            if detail.has_rows() && attempt.has_buttons && seat != Seat::Bus {
                size.0 = size.0.max(BUTTONS_WIDTH_PX / attempt.em);
                size.1 += attempt.buttons_height();
            }

            let along = |(x, y): Point| if attempt.is_portrait { x } else { y };
            let column = members.len() as f32 * (along(size) + GAP_MIN) - GAP_MIN;
            if !seat.is_at_side() || column < along(area) - 2.0 * MARGIN {
                return Some((detail, size));
            }
        }
        None
    }
}

impl Attempt {
    fn buttons_height(self) -> f32 {
        if self.has_buttons {
            BUTTONS_HEIGHT_PX / self.em
        } else {
            0.0
        }
    }
}

impl Layout {
    /// Moves a card to the free place that is nearest to a point, given in shares of the picture.
    fn move_card(&mut self, process: usize, (x_share, y_share): Point) {
        let (width, height) = self.area;
        let wish = (
            x_share * (width + self.logs_width),
            y_share * (height + self.legend_height),
        );
        let Rect { w, h, .. } = self.cards[process];
        let mut others = self.obstacles();
        others.remove(process);

        // The nearest free place is the wish itself, or touches an edge or another card.
        let mut xs = vec![wish.0, MARGIN + w / 2.0, width - MARGIN - w / 2.0];
        let mut ys = vec![wish.1, MARGIN + h / 2.0, height - MARGIN - h / 2.0];
        for other in &others {
            let around = other.padded(w / 2.0 + 1.0, h / 2.0 + 1.0);
            xs.extend([around.x, around.x + around.w]);
            ys.extend([around.y, around.y + around.h]);
        }
        for &x in &xs {
            for &y in &ys {
                let card = Rect::around((x, y), w, h);
                let padded = card.padded(GAP_MIN, GAP_MIN);
                if distance((x, y), wish) < distance(centre(self.cards[process]), wish)
                    && is_within(padded, self.area)
                    && !others.iter().any(|other| other.overlaps(&padded))
                {
                    self.cards[process] = card;
                }
            }
        }
    }

    fn has_rows_on_ring(&self) -> bool {
        let mut cards = self.seats.iter().zip(&self.details);
        cards.all(|(seat, detail)| *seat != Seat::Ring || detail.has_rows())
    }

    /// The cards and then the bar, which nothing may cover.
    pub(super) fn obstacles(&self) -> Vec<Rect> {
        let mut obstacles = self.cards.clone();
        obstacles.extend(self.bar);
        obstacles
    }

    /// The box around the servers, if they have clients and no client stands among them.
    pub(super) fn plate(&self) -> Option<Rect> {
        let mut servers = Vec::new();
        let mut clients = Vec::new();
        for (card, seat) in self.cards.iter().zip(&self.seats) {
            let group = if seat.is_at_side() {
                &mut clients
            } else {
                &mut servers
            };
            group.push(*card);
        }
        if servers.len() < 2 || clients.is_empty() {
            return None;
        }
        let plate = servers.into_iter().reduce(union)?.padded(0.5, 0.5);
        (!clients.iter().any(|client| client.overlaps(&plate))).then_some(plate)
    }
}

fn union(a: Rect, b: Rect) -> Rect {
    let x = a.x.min(b.x);
    let y = a.y.min(b.y);
    Rect {
        x,
        y,
        w: (a.x + a.w).max(b.x + b.w) - x,
        h: (a.y + a.h).max(b.y + b.h) - y,
    }
}
