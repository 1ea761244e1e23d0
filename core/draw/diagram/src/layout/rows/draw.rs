//! Turns a placement and its labels into shapes.

use super::columns::NUMBER_RADIUS;
use super::graph::{Band, CHIP_HEIGHT, Cut, DOT_RADIUS, NodeKind};
use super::labels::BAND_WIDTH;
use super::placement::Heights;
use super::steps::Paragraph;
use super::{Body, StepLettering, VerticalLayout};
use crate::layout::painter::BAR_DOT_RADIUS;
use crate::layout::painter::{Font, MarkSpot, Painter};
use crate::layout::placement::Subject;
use crate::layout::screen_rows::{LaneHeading, StepRow};
use crate::layout::styling::DrawnSymbols;
use crate::scene::geometry::Orientation;
use crate::scene::marks::rounded_rect;
use crate::scene::theme::ColourRole;
use crate::scene::{NameHitbox, Point, Rect, Shape, ShapeOwner};
use crate::select::drawing::MarkBar;
use lightcone_base::sort::set_of;
use lightcone_trace::RecordId;
use lightcone_trace::hints::{BandShape, Hue, Stroke};
use std::collections::BTreeMap;

/// At this distance between lanes, the painter draws marks at their full size.
const FULL_SIZE_SPACING: f32 = 100.0;
/// From the middle of a line of text to its baseline, as a share of the font's size.
const BASELINE: f32 = 0.3;

pub(super) fn draw(layout: &VerticalLayout, heights: &Heights, lettering: StepLettering) -> Body {
    let columns = &layout.columns;
    let size = (layout.view.width, heights.bottom() + 3.0);
    let plot = Rect {
        x: 0.0,
        y: columns.top,
        w: columns.lanes_right,
        h: heights.bottom() - columns.top,
    };
    let clip = Rect { w: size.0, ..plot };
    // The painter would transpose a vertical scene, so it gets the final coordinates as if time ran
    // to the right.
    let painter = Painter::new(size, plot, clip, columns.xs.clone(), FULL_SIZE_SPACING);
    let mut artist = Artist {
        layout,
        heights,
        painter,
    };
    artist.draw_headings();
    artist.draw_background();
    artist.draw_arrows();
    artist.draw_marks();
    artist.draw_labels();
    let steps = Vec::from_iter((0..layout.rows.len()).filter_map(|row| artist.step_row(row)));
    for step in &steps {
        if lettering == StepLettering::Drawn {
            artist.write_step(step);
        }
        if layout.drawing.mark_of(step.event).is_none() {
            artist.locate_step(step.event, step.number_at);
        }
    }
    let Heights {
        chart, placement, ..
    } = heights;
    let scene = &mut artist.painter.scene;
    scene.counts.named = placement.count(chart, |subject| {
        matches!(
            subject,
            Subject::Message | Subject::State(_) | Subject::Note
        )
    });
    scene.counts.clockless = placement.missing_clocks(chart);
    artist.describe(lettering == StepLettering::Drawn);

    let mut scene = artist.painter.finish();
    scene.orientation = Orientation::Down;
    scene.millimetres = layout.view.millimetres;
    Body {
        scene,
        row_edges: heights.row_edges.clone(),
        steps,
        lanes: layout.lane_headings(),
    }
}

impl VerticalLayout<'_> {
    fn lane_headings(&self) -> Vec<LaneHeading> {
        let lanes = &self.drawing.lanes;
        let mut headings = Vec::new();
        for (position, lane) in lanes.all.iter().enumerate() {
            if lane.is_continuation {
                continue;
            }
            let tracks = lanes.tracks_from(position);
            let xs = &self.columns.xs[tracks.clone()];
            let labels = lanes.all[tracks].iter().zip(xs);
            headings.push(LaneHeading {
                node: lane.node,
                x: f32::midpoint(xs[0], xs[xs.len() - 1]),
                name: lane.name.clone(),
                is_group: lane.is_group,
                toggles_group: lane.is_group || lane.leads_open_group,
                tracks: labels
                    .filter_map(|(lane, &x)| Some((x, lane.track.as_ref()?.label.to_string())))
                    .filter(|(_, label)| !label.is_empty())
                    .collect(),
            });
        }
        headings
    }
}

fn band_fill(band: &Band) -> ColourRole {
    match band.hint.shape {
        // Marks stay visible on it, so it cannot be dark.
        BandShape::Solid => ColourRole::tint(Hue::Black),
        _ => ColourRole::tint(band.hint.hue),
    }
}

struct Artist<'a> {
    layout: &'a VerticalLayout<'a>,
    heights: &'a Heights,
    painter: Painter,
}

impl<'a> Artist<'a> {
    fn draw_headings(&mut self) {
        let VerticalLayout {
            columns, drawing, ..
        } = self.layout;
        for heading in &columns.headings {
            let shape = heading.font.shape(heading.at, heading.text.clone());
            self.painter.add_unclipped(shape, heading.font.ink, 1.0);
            if let Some(position) = heading.named_lane {
                let lane = &drawing.lanes.all[position];
                let middle = (heading.at.0, heading.at.1 - BASELINE * heading.font.size);
                // The name covers all tracks, since an outer one may be nearer to the next lane.
                let xs = &columns.xs[drawing.lanes.tracks_from(position)];
                let tracks_width = xs[xs.len() - 1] - xs[0] + 2.0 * BAR_DOT_RADIUS;
                let width = heading.font.width(&heading.text).max(tracks_width);
                self.painter.scene.names.push(NameHitbox {
                    node: lane.node,
                    rect: Rect::around(middle, width, heading.font.size),
                    shortened: heading.text != lane.name,
                    toggles_group: false,
                });
            }
        }
        for y in [columns.top - 0.5, self.heights.bottom() + 0.5] {
            let rule = Shape::Line {
                from: (0.0, y),
                to: (self.layout.view.width, y),
                width: 0.7,
                dash: None,
            };
            self.painter.add_unclipped(rule, ColourRole::Muted, 1.0);
        }
        let x_of = |node: usize| {
            drawing
                .lanes
                .of_node(node as _)
                .map_or(-1_000.0, |lane| columns.xs[lane])
        };
        self.painter.scene.lanes = (0..drawing.lanes.process_count()).map(x_of).collect();
    }

    fn draw_background(&mut self) {
        let VerticalLayout { columns, graph, .. } = self.layout;
        self.draw_partitions();
        let edges = &self.heights.row_edges;
        for &y in &edges[1..edges.len() - 1] {
            let ends = [(0.0, y), (self.layout.view.width, y)];
            self.painter.line(ends, 0.7, None, ColourRole::Lane, 0.3);
        }
        for &x in &columns.xs {
            let ends = [(x, columns.top), (x, self.heights.bottom())];
            self.painter.line(ends, 1.3, None, ColourRole::Lane, 0.55);
        }
        // An idle band goes unless its state is named somewhere.
        let tags = self.heights.placement.placed(&self.heights.chart);
        let named = set_of(tags.filter_map(|(label, _)| match label.subject {
            Subject::State(band) => Some(&graph.bands[band].tag),
            _ => None,
        }));
        for band in &graph.bands {
            let is_plain = band.hint.hue == Hue::Grey && band.hint.shape == BandShape::Plain;
            if !is_plain || named.contains(&band.tag) {
                self.draw_band(band);
            }
        }
        self.draw_folds();
        self.draw_leaders();
        for cut in &graph.cuts {
            self.draw_cut(cut);
        }
        self.draw_causal_path();
    }

    /// Joins the event that completes each violation to the number of the step that tells it.
    fn draw_leaders(&mut self) {
        let VerticalLayout {
            graph,
            columns,
            leaders,
            ..
        } = self.layout;
        for &(row, node) in leaders {
            let (x, y) = self.heights.point_of(node);
            let number = (
                columns.lanes_right + 2.0,
                self.heights.row_edges[row] + columns.text.first_line,
            );
            let start = (x + graph.nodes[node].half().1 + 1.0, y);
            let bend = ((columns.lanes_right - 2.0 * NUMBER_RADIUS).max(start.0), y);
            for ends in [[start, bend], [bend, number]] {
                self.painter
                    .line(ends, 1.0, Some((1.2, 2.4)), ColourRole::Bad, 1.0);
            }
        }
    }

    /// Its line is broken at the lanes that have not reached it.
    fn draw_cut(&mut self, cut: &Cut) {
        let reach = (0.25 * self.layout.columns.pitch).min(16.0);
        for part in cut.crossings.split(Option::is_none) {
            let crossings = part
                .iter()
                .flatten()
                .map(|&node| self.heights.point_of(node));
            let points =
                Vec::from_iter(crossings.flat_map(|(x, y)| [(x - reach, y), (x + reach, y)]));
            for &ends in points.array_windows() {
                self.painter.line(ends, 1.8, Some((5.0, 3.0)), cut.ink, 0.9);
            }
        }
    }

    /// Underlays the arrows and the lanes that lead from one selected event to the other.
    fn draw_causal_path(&mut self) {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let path = drawing.causal_path();
        let drawn = path.into_iter().filter(|&id| drawing.mark_of(id).is_some());
        let nodes = Vec::from_iter(drawn.filter_map(|id| graph.node_near(drawing, id)));
        for &[from, to] in nodes.array_windows() {
            let mut incoming = graph.nodes[to].incoming.iter();
            let points = match incoming.find(|&&link| graph.links[link].tail == from) {
                Some(&link) => self.heights.path_of(link),
                None => [from, to]
                    .map(|node| (graph.nodes[node].x, self.heights.y_of(node)))
                    .to_vec(),
            };
            for &ends in points.array_windows() {
                self.painter.underlay_path(ends);
            }
        }
    }

    fn draw_partitions(&mut self) {
        for (side, span) in &self.layout.graph.sides {
            let [top, bottom] = self.heights.ys_of(*span);
            let [left, right] = self.layout.columns.edges_of(side);
            let area = Rect {
                x: left,
                y: top,
                w: right - left,
                h: bottom - top,
            };
            self.painter.shade_side(area);
            self.painter.outline_side(area, side.number);
        }
    }

    fn draw_band(&mut self, band: &Band) {
        let [top, bottom] = self.heights.ys_of(band.span);
        let x = self.layout.columns.xs[band.lane];
        // A gap shows where one state follows another of the same colour.
        let height = (bottom - top - 1.4).max(1.0);
        let rect = Rect::around((x, f32::midpoint(top, bottom)), BAND_WIDTH, height);
        self.painter
            .add(rounded_rect(rect, 2.5), band_fill(band), 1.0);
        if band.hint.shape == BandShape::Dashed {
            for x in [rect.x, rect.right()] {
                let ends = [(x, rect.y), (x, rect.bottom())];
                self.painter.line(
                    ends,
                    0.9,
                    Some((4.0, 3.0)),
                    ColourRole::ink(band.hint.hue),
                    0.7,
                );
            }
        }
    }

    /// A folded stretch is a strip that interrupts all lanes, so that it does not look like a bar.
    fn draw_folds(&mut self) {
        for (node, &y) in self
            .layout
            .graph
            .nodes
            .iter()
            .zip(&self.heights.placement.xs)
        {
            if let (NodeKind::Fold(_), Some(strip)) = (node.kind, node.shape) {
                let area = strip.moved(0.0, y).bounds();
                self.painter
                    .add(Shape::Fill(area), ColourRole::tint(Hue::Grey), 1.0);
                for y in [area.y, area.bottom()] {
                    let ends = [(area.x, y), (area.right(), y)];
                    self.painter
                        .line(ends, 0.8, Some((2.0, 3.0)), ColourRole::Muted, 1.0);
                }
                self.painter.add_hitbox(node.key.0, (node.x, y), true);
            }
        }
    }

    fn draw_arrows(&mut self) {
        let mut links = Vec::from_iter(self.layout.graph.links.iter().enumerate());
        links.sort_by_key(|(_, link)| link.line.stroke != Stroke::Faint);
        for (position, link) in links {
            let mut line = link.line.clone();
            line.set_path(&self.heights.path_of(position));
            self.painter.draw_arrow(&line);
            for (node, at) in [(link.tail, line.hitbox.from), (link.head, line.hitbox.to)] {
                if self.layout.graph.nodes[node].kind == NodeKind::Dot {
                    self.painter
                        .add(Shape::Disc { at, r: DOT_RADIUS }, line.ink, 1.0);
                }
            }
        }
    }

    fn draw_marks(&mut self) {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let mut clocks = BTreeMap::new();
        for (label, place) in self.heights.placement.placed(&self.heights.chart) {
            if let Subject::Clock(mark) = label.subject {
                clocks.insert(drawing.marks[mark].id, place);
            }
        }
        let offending = drawing.offending_records();
        for (position, node) in graph.nodes.iter().enumerate() {
            let NodeKind::Mark(mark) = node.kind else {
                continue;
            };
            let mark = &drawing.marks[mark];
            let at = (node.x, self.heights.y_of(position));
            let mut spot = MarkSpot::new(mark.kind, mark.lane, at, ColourRole::ink(mark.hue));
            spot.at = self.heights.point_of(position);
            spot.is_faint = mark.is_faint;
            spot.alpha = drawing.alpha_of(mark.id);
            if mark.bar.is_none() {
                spot.chip.clone_from(&mark.chip);
            }
            spot.chip_height = CHIP_HEIGHT;

            // A pinned record gets a group of its own in an SVG file, even if it shares the mark.
            for &id in mark.shared.iter().filter(|id| drawing.is_pinned(**id)) {
                self.painter.owner = Some(ShapeOwner::Event(id));
                self.painter.draw_anchor(at);
            }
            self.painter.owner = Some(ShapeOwner::Event(mark.id));
            if let Some(bar) = &mark.bar {
                self.draw_bar(mark.id, bar, at.1);
            } else {
                self.painter.draw_mark(&spot);
            }
            self.painter.draw_rings(
                &spot,
                drawing.emphasis(&offending, &|id| mark.stands_for(id)),
            );
            if let (Some(clock), Some(place)) = (&mark.clock, clocks.get(&mark.id)) {
                let rect = place.area.bounds().transposed();
                if place.is_crossed() || self.layout.columns.lanes_under(rect.x, rect.right()) > 0 {
                    let owner = self.painter.owner.take();
                    self.painter.clear_behind(rect);
                    let items = &mut self.painter.scene.items;
                    let group = items
                        .iter()
                        .rev()
                        .skip(1)
                        .take_while(|item| item.part == owner)
                        .count();
                    let start = items.len() - group - 1;
                    items[start..].rotate_right(1);
                    self.painter.owner = owner;
                }
                self.painter
                    .write_clock(rect, &clock.in_form(place.form), 1.0);
            }
            self.painter.owner = None;

            if spot.chip.is_some() {
                let area = self.painter.spot_rect(&spot);
                self.painter.scene.ballots.push((area, mark.id));
            }
            self.painter.add_hitbox(mark.id, at, false);
            for &id in &mark.shared {
                self.painter.add_hitbox(id, at, true);
            }
        }
    }

    fn draw_bar(&mut self, id: RecordId, bar: &MarkBar, y: f32) {
        let at = |lane: usize| (self.layout.columns.xs[lane], y);
        let members = Vec::from_iter(bar.lanes.iter().copied().map(at));
        let area = self
            .painter
            .draw_bar(&members, bar.initiator.map(at), bar.hue);
        self.painter.scene.ballots.push((area, id));
    }

    fn draw_labels(&mut self) {
        let VerticalLayout { graph, columns, .. } = self.layout;
        let Heights {
            chart, placement, ..
        } = self.heights;
        let lines = self.layout.lines();
        for (label, place) in placement.placed(chart) {
            if let Subject::State(band) = label.subject
                && place.leader.is_none()
            {
                // The tag reaches its band, even if its text stands at the side.
                let band = &graph.bands[band];
                let text = place.area.bounds().transposed();
                let left = text.x.min(columns.xs[band.lane]);
                let right = text.right().max(columns.xs[band.lane]);
                let rect = Rect {
                    x: left,
                    w: right - left,
                    ..text
                };
                self.add_to_background(rounded_rect(rect, 3.0), band_fill(band));
            }
            self.painter.write_label(chart, label, place, &lines);
        }
    }

    /// Adds a shape behind all arrows and marks.
    fn add_to_background(&mut self, shape: Shape, ink: ColourRole) {
        self.painter.add(shape, ink, 1.0);
        let items = &mut self.painter.scene.items;
        let first = items
            .iter()
            .position(|item| item.part.is_some())
            .unwrap_or(items.len() - 1);
        items[first..].rotate_right(1);
    }

    /// The number, the time and the sentences of a row. `None` if it has no step.
    fn step_row(&self, position: usize) -> Option<StepRow> {
        let VerticalLayout {
            columns,
            drawing,
            rows,
            ..
        } = self.layout;
        if !drawing.selection.excerpt.numbered {
            return None;
        }
        let row = &rows[position];
        let event = row.event?;
        let [top, bottom] = [position, position + 1].map(|edge| self.heights.row_edges[edge]);
        let lines = self.arrange_text(position);
        let first_y = lines
            .first()
            .map_or(top + columns.text.first_line, |(y, _)| *y);
        let line = |(number, (y, text)): (usize, (f32, &str))| {
            let indent = if number == 0 { row.indent } else { 0.0 };
            ((columns.text_left + indent, y), text.to_string())
        };
        let is_violation = |&id: &RecordId| self.layout.tells_violation(position, id);
        Some(StepRow {
            event,
            first: row.first,
            number: row.number,
            top,
            bottom,
            is_violation: drawing.violation_records().iter().any(is_violation),
            number_at: (columns.lanes_right + NUMBER_RADIUS + 3.0, first_y),
            time: ((columns.text_left, first_y), row.time.clone()),
            lines: lines.into_iter().enumerate().map(line).collect(),
        })
    }

    fn write_step(&mut self, step: &StepRow) {
        let style = self.layout.columns.text;
        let ink = match step.is_violation {
            true => ColourRole::Bad,
            false => ColourRole::Text,
        };
        let radius = NUMBER_RADIUS.min(style.first_line - 1.0);
        self.painter
            .draw_number(step.number_at, radius, step.number, ink);
        self.write_line(step.time.0, &step.time.1, Font::MUTED);
        for (at, text) in &step.lines {
            self.write_line(*at, text, style.font);
        }
    }

    /// Gives the event of a step without a mark a group in an SVG file, among the nodes of its
    /// time.
    fn locate_step(&mut self, event: RecordId, number: Point) {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let near = graph.node_near(drawing, event);
        let y = near.map_or(self.heights.row_edges[0], |node| self.heights.y_of(node));
        let later = graph.nodes.iter().zip(&self.heights.placement.xs);
        let at_us = drawing.times().us(event);
        let earlier = later.take_while(|(node, _)| node.at_us < at_us);
        let earlier = earlier.filter(|(node, _)| node.has_time());
        let at = (number.0, earlier.fold(y, |y, (_, other)| y.max(*other)));
        self.painter.owner = Some(ShapeOwner::Event(event));
        self.painter.draw_anchor(at);
        self.painter.owner = None;
        self.painter.add_hitbox(event, at, true);
    }

    fn write_line(&mut self, middle_left: Point, text: &str, font: Font) {
        if !text.is_empty() {
            let at = (middle_left.0, middle_left.1 + BASELINE * font.size);
            self.painter.add(font.shape(at, text.into()), font.ink, 1.0);
        }
    }

    /// The middle of each line of a row. Where there is room, a sentence moves down to its event.
    fn arrange_text(&self, number: usize) -> Vec<(f32, &'a str)> {
        let layout = self.layout;
        let row = &layout.rows[number];
        let style = layout.columns.text;
        let top = self.heights.row_edges[number];
        let bottom = self.heights.row_edges[number + 1];
        let count = |paragraphs: &[Paragraph]| paragraphs.iter().map(|text| text.lines.len()).sum();
        let paragraphs = if style.height_of(count(&row.spread)) <= bottom - top + 0.1 {
            &row.spread
        } else {
            std::slice::from_ref(&row.compact)
        };

        // An author's row also has what precedes its event. That has not led to a fault or to a
        // request.
        let is_action = |id: RecordId| layout.drawing.is_action(id);
        let first_may_move = row.is_authored && row.event.is_some_and(is_action);

        let mut lines = Vec::new();
        let mut y = top + style.first_line;
        for (position, paragraph) in paragraphs.iter().enumerate() {
            let lowest =
                bottom - style.height_of(count(&paragraphs[position..])) + style.first_line;
            let node = layout.graph.node_near(&layout.drawing, paragraph.record);
            let wanted = node.map_or(y, |node| self.heights.y_of(node)).min(lowest);
            // A smaller step would only look like uneven leading.
            if (position > 0 || first_may_move) && wanted > y + 6.0 {
                y = wanted;
            }
            for line in &paragraph.lines {
                lines.push((y, line.as_str()));
                y += style.leading;
            }
        }
        lines
    }

    /// Sets the legend and the note.
    fn describe(&mut self, is_figure: bool) {
        let VerticalLayout { graph, drawing, .. } = self.layout;
        let marks = drawing.marks.iter().filter(|mark| mark.bar.is_none());
        let lines = Vec::from_iter(graph.links.iter().map(|link| link.line.clone()));
        self.painter.scene.footer.legend = drawing.legend(&DrawnSymbols {
            kinds: marks.map(|mark| mark.kind).collect(),
            lines: &lines,
            bands: graph.bands.iter().map(|band| &*band.hint).collect(),
        });

        let mut remarks = Vec::new();
        if !drawing.times().is_only_order() {
            remarks.push("Not to scale.".into());
        }
        remarks.extend(drawing.explain_bars());
        if lines.iter().any(|line| line.hitbox.in_flight) {
            remarks.push("Arrows that end between lanes have not been received.".into());
        }

        remarks.extend(drawing.explain_group());
        if !graph.sides.is_empty() {
            remarks.extend(drawing.explain_sides(true));
        }
        let cuts = drawing.cuts().iter();
        remarks.extend(cuts.filter_map(|cut| cut.error.clone()));
        if let Some(eventual) = drawing.violations().pop_if(|last| last.id.is_none()) {
            remarks.extend([eventual.verdict(), eventual.explanation]);
        }
        remarks.extend(drawing.remarks_on_marks(self.painter.scene.counts.clockless));
        self.painter.scene.footer.note = drawing.note(remarks, is_figure);
    }
}
