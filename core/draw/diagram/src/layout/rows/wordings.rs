//! Gives each kind of message and each state of a vertical figure its one wording.

use super::Style;
use super::columns::Columns;
use super::graph::{Band, Graph};
use super::labels::{BAND_WIDTH, narrowest_width, tag_font};
use crate::layout::painter::Font;
use crate::layout::wording::{choose_wordings, state_of};
use crate::select::drawing::Drawing;
use lightcone_trace::hints::BandShape;
use std::collections::BTreeSet;

/// A longer tag gives way to a shorter wording, since the sentences say the rest.
const TAG_LENGTH_PX: f32 = 125.0;
/// The room that an arrow's ends take from its label.
const ARROW_ENDS_PX: f32 = 8.0;

/// The room that a text needs across the page.
type TextWidth = fn(&str, Font) -> f32;

impl Graph {
    pub(super) fn choose_wordings(&mut self, drawing: &Drawing, columns: &Columns, style: Style) {
        // A crowded page has no room for a second line, so it takes shorter words.

        let width_of: TextWidth = match style.is_dense {
            true => |text, font| font.width(text),
            false => narrowest_width,
        };
        self.choose_labels(drawing, width_of);
        self.choose_tags(columns, width_of);
        self.join_equal_bands();
        self.name_faults_once(drawing);
        self.remove_repeated_bands();
    }

    /// The names of bars count among the labels of their kind, and always have room.
    fn choose_labels(&mut self, drawing: &Drawing, width_of: TextWidth) {
        let marks = drawing.marks.iter();
        let bars = Vec::from_iter(marks.filter_map(|mark| Some((mark.id, mark.bar.as_ref()?))));
        let lines = self.links.iter().map(|link| &link.line);
        let mut labels = Vec::from_iter(lines.map(|line| (line.kind, &line.wordings[..])));
        labels.extend(bars.iter().map(|(_, bar)| (bar.kind, &bar.wordings[..])));

        // A multicast is labelled once, and the label may take its widest arrow.
        let fits = |position: usize, text: &str| {
            let Some(link) = self.links.get(position) else {
                return true;
            };
            let tail = &self.nodes[link.tail];
            let heads = tail.outgoing.iter().map(|&link| self.links[link].head);
            let widths = heads.map(|head| (self.nodes[head].x - tail.x).abs());
            width_of(text, Font::SMALL.bold()) + ARROW_ENDS_PX <= widths.fold(0.0, f32::max)
        };
        let texts = choose_wordings(&labels, &|_| 0, &fits).into_iter();
        let mut texts = Vec::from_iter(texts.map(String::from));
        let names = texts.split_off(self.links.len());
        self.bar_names = bars.iter().map(|(id, _)| *id).zip(names).collect();
        for (link, text) in self.links.iter_mut().zip(texts) {
            link.line.wordings = Vec::from_iter((!text.is_empty()).then_some(text));
        }
    }

    fn choose_tags(&mut self, columns: &Columns, width_of: TextWidth) {
        let hints = self.bands.iter().map(|band| &band.hint);
        let labels = Vec::from_iter(hints.map(|hint| (state_of(hint), &hint.wordings[..])));
        let fits = |position: usize, text: &str| {
            let font = tag_font(&self.bands[position]);
            font.width(text) <= TAG_LENGTH_PX
                && width_of(text, font) <= 2.0 * (columns.pitch - BAND_WIDTH)
        };
        let texts = choose_wordings(&labels, &|_| 0, &fits).into_iter();
        let texts = Vec::from_iter(texts.map(String::from));
        for (band, text) in self.bands.iter_mut().zip(texts) {
            band.tag = text;
        }
    }

    /// A pause or a crash covers all tracks of a process, and is named on the first of those
    /// that have the same tag.
    fn name_faults_once(&mut self, drawing: &Drawing) {
        let mut named = BTreeSet::new();
        for band in self
            .bands
            .iter_mut()
            .filter(|band| band.hint.shape == BandShape::Dashed)
        {
            let process = drawing.lanes.tracks_around(band.lane).start;
            let start_us = band.span[0].map(|node| self.nodes[node].at_us);
            if !named.insert((process, start_us, band.tag.clone())) {
                band.tag.clear();
            }
        }
    }

    /// Bands that differ only in words that are not written are one.
    fn join_equal_bands(&mut self) {
        let look = |band: &Band| (band.lane, band.hint.hue, band.hint.shape);
        self.bands.dedup_by(|next, band| {
            let is_same = look(band) == look(next)
                && band.span[1] == next.span[0]
                && band.tag == next.tag
                && band.hint.shape != BandShape::Solid;
            if is_same {
                band.span[1] = next.span[1];
            }
            is_same
        });
    }

    /// The box of a transaction goes if it only repeats the label of the arrow at whose head it begins.
    fn remove_repeated_bands(&mut self) {
        self.bands.retain(|band| {
            let incoming = band.span[0].map_or(&[][..], |node| &self.nodes[node].incoming);
            let mut labels = incoming
                .iter()
                .flat_map(|&link| &self.links[link].line.wordings);
            band.hint.shape != BandShape::Solid
                || !labels.any(|label| band.hint.wordings.contains(label))
        });
    }
}
