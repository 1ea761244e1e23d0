//! A run's diagram with its caption, as one picture or as pages.

use crate::layout::axis::{lay_out_along_axis, visible_records};
use crate::layout::caption::{add_paragraph, add_steps};
use crate::layout::defects::Defects;
use crate::layout::legend::add_footer_of_view;
use crate::layout::preset::FigurePreset;
use crate::layout::rows::{StepLettering, VerticalLayout};
use crate::layout::view::DiagramView;
use crate::scene::Scene;
use crate::select::caption::{Caption, FigureText};
use crate::select::source::Source;
use lightcone_trace::RecordId;

/// The share of a slide that the diagram keeps, however long the caption is.
const SLIDE_DIAGRAM_FRACTION: f32 = 0.5;
const BOTTOM_MARGIN: f32 = 3.0;

/// A finished figure.
#[derive(Clone, Debug)]
pub struct RunFigure {
    pub scene: Scene,
    /// Empty if the figure has no caption.
    pub text: FigureText,
    height_max_mm: Option<f32>,
    has_dropped_sentences: bool,
    /// Each step's number, and the height that the figure would have if it ended after its row.
    heights_by_step: Vec<(usize, f32)>,
    /// The records that must be drawn, because a sentence tells them.
    told: Vec<RecordId>,
}

impl RunFigure {
    pub(crate) fn of(source: Source, view: &DiagramView, caption: Option<&Caption>) -> RunFigure {
        let mut view = view.clone();
        view.selection.excerpt.numbered |= caption.is_some();
        let records = visible_records(source, &view);
        let mut heading = Scene {
            width: view.width,
            ..Scene::default()
        };
        let mut text = FigureText::default();
        if let Some(caption) = caption {
            let part = view.part.as_ref();
            text = source.figure_text(&view.selection, caption, part, &view.remarks, records.end);
            let worded = Caption {
                title: text.title.clone(),
                settings: text.settings.clone(),
                link: caption.link.clone(),
            };
            worded.add_to(&mut heading, view.omitted);
        }
        let mut below = TextBelow::of(&text, &view);
        let mut figure = RunFigure {
            scene: Scene::default(),
            text,
            height_max_mm: view.paper().map(|paper| paper.height_max_mm),
            has_dropped_sentences: view.paper().is_some_and(|paper| paper.omits_sentences),
            heights_by_step: Vec::new(),
            told: source.drawable_records(&view.selection, &view.pointer, &records),
        };

        if let Some(paper) = view.step_rows() {
            let drawing = view.drawing(source, usize::MAX);
            let layout = VerticalLayout::new(drawing, &view, paper, caption.is_some());
            let body = layout.draw(StepLettering::Drawn);
            if layout.has_sentences() {
                below.steps.clear();
            }
            figure.scene = body.scene;
            let names_end = figure.scene.plot.map_or(0.0, |plot| plot.y);
            let names = heading.height..heading.height + names_end;
            let row_ends = Vec::from_iter(body.row_edges[1..].iter().map(|y| y + heading.height));
            figure.scene.breaks.names = row_ends.last().map(|&end| (names, end));
            figure.add_heading(heading);
            figure.add_text_below_rows(source, &view, &below, row_ends);
            if is_slide(&view) {
                figure.scene.height = figure.scene.height.max(view.width * 9.0 / 16.0);
            }
        } else {
            figure.lay_out_along_axis(source, view.clone(), heading, &below);
        }
        figure
    }

    fn add_text_below_rows(
        &mut self,
        source: Source,
        view: &DiagramView,
        below: &TextBelow,
        row_ends: Vec<f32>,
    ) {
        let rows_end = self.scene.height;
        let edges = below.add_to(&mut self.scene, 1);
        add_footer_of_view(&mut self.scene, source, view);

        let text_end = edges.last().copied().unwrap_or(0.0);
        let steps = view.selection.excerpt.events.iter();
        let numbers = steps.filter_map(|event| event.number);
        for (row, (number, row_end)) in numbers.zip(&row_ends).enumerate() {
            let later_text = edges.get(row + 1).map_or(0.0, |edge| text_end - edge);
            self.heights_by_step.push((
                number,
                self.scene.height - (rows_end - row_end) - later_text,
            ));
        }
        let breaks = &mut self.scene.breaks;
        breaks.preferred = [row_ends, edges].concat();
        // The legend does not get a page of its own.
        breaks.body_end = breaks.preferred.pop();
    }

    fn lay_out_along_axis(
        &mut self,
        source: Source,
        mut view: DiagramView,
        heading: Scene,
        below: &TextBelow,
    ) {
        // A slide has a fixed height, so its steps stand in two columns.
        let is_slide = is_slide(&view);
        let columns = if is_slide && below.steps.len() > 2 {
            2
        } else {
            1
        };
        if is_slide {
            let mut text = heading.clone();
            below.add_to(&mut text, columns);
            view.height -= text
                .height
                .min(view.height * (1.0 - SLIDE_DIAGRAM_FRACTION));
        }
        self.scene = lay_out_along_axis(source, &view);
        if heading.height > 0.0 {
            add_footer_of_view(&mut self.scene, source, &view);
        }
        self.add_heading(heading);
        let edges = below.add_to(&mut self.scene, columns);
        self.scene.breaks.preferred.extend(edges);
    }

    fn add_heading(&mut self, heading: Scene) {
        self.scene.shift_down(heading.height);
        let row_ends = self.scene.breaks.preferred.iter_mut();
        row_ends.for_each(|y| *y += heading.height);
        self.scene.items.extend(heading.items);
    }

    pub fn defects(&self) -> Defects {
        Defects::of(&self.scene, &self.told)
    }

    /// The printed height, if the figure has a printed width.
    pub fn height_mm(&self) -> Option<f32> {
        Some(self.scene.millimetres? * self.scene.height / self.scene.width)
    }

    /// The height of a page in the scene's units, if the figure is taller.
    fn exceeded_height(&self) -> Option<f32> {
        let height = self.height_max_mm? * self.scene.width / self.scene.millimetres?;
        (self.scene.height > height + 0.01).then_some(height)
    }

    /// Whether the steps have only their numbers, because their sentences did not fit.
    pub fn has_dropped_sentences(&self) -> bool {
        self.has_dropped_sentences
    }

    pub fn fits_page(&self) -> bool {
        self.exceeded_height().is_none()
    }

    /// If the figure is too tall, the numbers of its first step and of the last that would fit.
    pub fn fitting_steps(&self) -> Option<(usize, usize)> {
        let height_max = self.exceeded_height()?;
        let fitting = self
            .heights_by_step
            .iter()
            .take_while(|(_, height)| *height <= height_max);
        Some((self.heights_by_step.first()?.0, fitting.last()?.0))
    }

    /// Says how tall the figure is and what would fit, if it is too tall for its page. The
    /// sentence lacks its capital letter and full stop.
    pub fn overflow(&self) -> Option<String> {
        self.exceeded_height()?;
        let mut text = format!(
            "the figure is {} mm tall, which is more than {} mm",
            self.height_mm()?.round().max(self.height_max_mm? + 1.0),
            self.height_max_mm?
        );
        match self.fitting_steps() {
            None => text += "; a shorter part of the run would fit",
            Some((first, last)) if first == last => {
                text += &format!("; step {first} alone would fit")
            }
            Some((first, last)) => text += &format!("; steps {first} to {last} would fit"),
        }
        Some(text + ", and a PDF continues on further pages")
    }

    /// The figure as pages that fit.
    pub fn pages(&self) -> Vec<Scene> {
        self.scene
            .pages(self.height_max_mm.unwrap_or(f32::INFINITY))
    }
}

fn is_slide(view: &DiagramView) -> bool {
    view.millimetres == Some(FigurePreset::Slide.width_mm())
}

/// The sentences under a diagram.
#[derive(Default)]
struct TextBelow {
    steps: Vec<(usize, String)>,
    closing: Vec<String>,
}

impl TextBelow {
    fn of(text: &FigureText, view: &DiagramView) -> TextBelow {
        let mut below = TextBelow::default();
        if view.omitted.sentences {
            return below;
        }
        let paper = view.paper();
        if !paper.is_some_and(|paper| paper.omits_sentences) {
            below.steps.clone_from(&text.steps);
        }
        below.closing.clone_from(&text.closing);
        below
    }

    /// Returns the upper edge of each step, and then the lower edge of the last.
    fn add_to(&self, scene: &mut Scene, columns: usize) -> Vec<f32> {
        if self.steps.is_empty() && self.closing.is_empty() {
            return Vec::new();
        }
        scene.height += BOTTOM_MARGIN;
        let mut edges = add_steps(scene, &self.steps, columns);
        if !self.steps.is_empty() {
            edges.push(scene.height);
        }
        for paragraph in &self.closing {
            add_paragraph(scene, paragraph);
        }
        edges
    }
}
