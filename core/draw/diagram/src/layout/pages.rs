//! Divides a tall picture among pages.

use crate::layout::defects::footprint_of;
use crate::scene::clipping::parts_within;
use crate::scene::{Rect, Scene, SceneItem, Shape};
use std::ops::Range;

/// A page rather cuts through something than stays emptier than this.
const PAGE_FILL_MIN: f32 = 0.55;
/// A shape of at most this height is a mark or a word, which a page must not cut.
const SMALL_SHAPE_PX: f32 = 30.0;
/// How far a break may move from the edge of a step, to pass a word that lies on it.
const NUDGES: [f32; 7] = [0.0, 4.0, -4.0, 8.0, -8.0, 14.0, -14.0];

/// Where a page of a picture ends.
#[derive(Clone, Copy, Debug)]
pub struct PageEnd {
    y: f32,
    /// Whether it lies between two steps, or two other parts that can be read alone.
    pub is_natural: bool,
}

/// A picture that is taken a page at a time, from its top.
pub struct Pager {
    scene: Scene,
    extents: Vec<Rect>,
    /// Where the next page starts.
    start: f32,
}

impl Pager {
    pub fn new(scene: &Scene) -> Pager {
        let scene = scene.with_clip_applied();
        let bounds = |item: &SceneItem| footprint_of(&item.shape).bounds();
        Pager {
            extents: Vec::from_iter(scene.items.iter().map(bounds)),
            scene,
            start: 0.0,
        }
    }

    /// The height that the rest would have on one page.
    pub fn remaining_height(&self) -> f32 {
        self.names_height() + self.scene.height - self.start
    }

    /// The last break that fits and cuts no mark or word. Without one, any place that cuts nothing,
    /// or else the end of the room.
    pub fn end_within(&self, room: f32) -> PageEnd {
        let room = room - self.names_height();
        let breaks = &self.scene.breaks;
        let allowed = self.start + PAGE_FILL_MIN * room..=self.start + room;
        let is_clean = |y: &f32| allowed.contains(y) && self.cuts_nothing(*y);

        let preferred = breaks.preferred.iter().rev();
        let natural = preferred
            .flat_map(|y| NUDGES.map(|nudge| y + nudge))
            .find(is_clean);
        // The last page needs more than the legend.
        let body_end = breaks.body_end.unwrap_or(self.scene.height);
        let lowest = allowed.end().min(body_end - SMALL_SHAPE_PX);
        let anywhere = || {
            (0..(room / 2.0) as u32)
                .map(|step| lowest - step as f32)
                .find(is_clean)
        };
        PageEnd {
            y: natural.or_else(anywhere).unwrap_or(*allowed.end()),
            is_natural: natural.is_some(),
        }
    }

    /// The next page, or with `None` all the rest.
    pub fn take(&mut self, end: Option<PageEnd>) -> Scene {
        let end = end.map_or(self.scene.height, |end| end.y);
        let mut page = Scene {
            width: self.scene.width,
            millimetres: self.scene.millimetres,
            ..Scene::default()
        };
        if let Some(names) = self.repeated_names() {
            self.copy_strip(names, false, &mut page);
        }
        self.copy_strip(self.start..end, true, &mut page);
        self.start = end;
        page
    }

    fn repeated_names(&self) -> Option<Range<f32>> {
        let (names, lanes_end) = self.scene.breaks.names.clone()?;
        (0.0 < self.start && self.start < lanes_end).then_some(names)
    }

    fn names_height(&self) -> f32 {
        self.repeated_names()
            .map_or(0.0, |names| names.end - names.start)
    }

    fn cuts_nothing(&self, y: f32) -> bool {
        let mut items = self.scene.items.iter().zip(&self.extents);
        !items.any(|(item, rect)| {
            rect.y + 1.0 < y && y < rect.bottom() - 1.0 && self.is_small(item, rect)
        })
    }

    /// Whether a shape is a mark or a text, which belongs on one page.
    fn is_small(&self, item: &SceneItem, extent: &Rect) -> bool {
        matches!(item.shape, Shape::Text { .. })
            || (extent.h <= SMALL_SHAPE_PX && extent.w <= self.scene.width / 2.0)
    }

    /// Adds a horizontal strip of the scene below a page. Bands and arrows are cut to it, if it has them.
    fn copy_strip(&self, strip: Range<f32>, has_bands: bool, page: &mut Scene) {
        let area = Rect {
            x: 0.0,
            y: strip.start,
            w: self.scene.width,
            h: strip.end - strip.start,
        };
        for (item, extent) in self.scene.items.iter().zip(&self.extents) {
            let shapes = if self.is_small(item, extent) {
                let is_inside = strip.contains(&(extent.y + extent.h / 2.0));
                Vec::from_iter(is_inside.then(|| item.shape.clone()))
            } else if has_bands || extent.h <= SMALL_SHAPE_PX {
                parts_within(item.shape.clone(), area)
            } else {
                continue;
            };
            for mut shape in shapes {
                shape.shift(0.0, page.height - strip.start);
                page.items.push(SceneItem { shape, ..*item });
            }
        }
        page.height += area.h;
    }
}

impl Scene {
    /// The picture on pages of a printed height. Each further one repeats the lanes' names.
    pub fn pages(&self, height_mm: f32) -> Vec<Scene> {
        let room = self
            .millimetres
            .map_or(f32::MAX, |mm| height_mm * self.width / mm);
        if self.height <= room + 0.01 {
            return vec![self.clone()];
        }
        let mut pager = Pager::new(self);
        let mut pages = Vec::new();
        while pager.remaining_height() > room {
            pages.push(pager.take(Some(pager.end_within(room))));
        }
        pages.push(pager.take(None));
        pages
    }
}
