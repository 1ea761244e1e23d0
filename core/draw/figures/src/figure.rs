//! A view as a figure: at one moment, or at every step side by side.

use crate::drawing::{Drawing, Font, largest};
use crate::steps::{
    before_first_request, check_step_count, draw_sentence, start_of, steps_of, views_at,
};
use crate::view::{View, ViewSource};
use crate::view_id::ViewId;
use lightcone_base::format::pluralize;
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_engine::story::Story;
use std::cell::LazyCell;

pub(crate) const MARGIN: f32 = 10.0;
/// The room of a figure without a given size: for one picture, and for a series.
pub(crate) const WIDTH_DEFAULT: f32 = 760.0;
const SERIES_WIDTH_DEFAULT: f32 = 1_200.0;
/// The least widths for the text of a figure, and of one picture in a series.
const TEXT_WIDTH_MIN: f32 = 420.0;
const CELL_WIDTH_MIN: f32 = 180.0;
/// About 130 rows of a table, which still fit in a PNG at the highest resolution.
const HEIGHT_MAX: f32 = 3_200.0;
const CELL_GAP: f32 = 22.0;
pub(crate) const TITLE_FONT: Font = Font::NAME.sized(17.0);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Moment {
    #[default]
    Cursor,
    /// Before the first request or, if there is none, before the first step.
    Start,
    /// Counted from 1.
    Step(usize),
    EveryStep,
}

#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct ViewFigure {
    pub view: ViewId,
    pub moment: Moment,
    pub preset: Option<FigurePreset>,
    /// In pixels. With neither a width nor a preset, the figure is cropped to its content.
    pub width: Option<f32>,
    pub has_title: bool,
}

impl ViewFigure {
    /// The width inside the margins, if the user has chosen a preset or a width.
    fn fixed_width(&self) -> Option<f32> {
        let width = match self.preset {
            Some(FigurePreset::Slide) if self.moment == Moment::EveryStep => SERIES_WIDTH_DEFAULT,
            Some(preset) => preset.width(),
            None => self.width?,
        };
        Some(width - 2.0 * MARGIN)
    }

    /// Fails with a clause for the user if the run lacks the step, or has too many.
    pub fn lay_out(&self, source: ViewSource<'_>) -> Result<Scene, String> {
        let story = LazyCell::new(|| Story::of(source.run));
        let (body, description) = match self.moment {
            Moment::Cursor => self.draw_single(source, &|_| {}),
            Moment::Start => self.draw_start(source, &story),
            Moment::Step(number) => self.draw_step(source, &story, number)?,
            Moment::EveryStep => self.draw_series(source, &story)?,
        };

        let words = source.words();
        let mut content = Drawing::new(body.width, 0.0);
        if self.has_title {
            let [title, settings] = self.heading(source, &story);
            content.append_paragraph(&title, TITLE_FONT);
            content.append_paragraph(&settings, Font::MUTED);
            content.height += 8.0;
        }

        content.append(body, 0.0);
        content.height += 6.0;
        content.append_paragraph(&words.sentences(description.trim()), Font::MUTED);
        Ok(frame(content, self.preset))
    }

    /// The title and the settings, in the user's words.
    pub fn heading(&self, source: ViewSource<'_>, story: &Story) -> [String; 2] {
        let when = match self.moment {
            Moment::Start => " at the start",
            Moment::EveryStep => " at each step",
            Moment::Cursor | Moment::Step(_) => "",
        };
        let title = format!("{} – {}{when}", story.title, self.view.title());
        [title, story.describe_setup()].map(|text| source.words().sentences(&text))
    }

    /// `adapt` makes the view at the cursor that of the figure's moment.
    fn draw_single(&self, source: ViewSource<'_>, adapt: &dyn Fn(&mut View)) -> (Drawing, String) {
        let mut view = source.view(&self.view).reworded(&source.words());
        adapt(&mut view);
        let room = self.fixed_width().unwrap_or(WIDTH_DEFAULT);
        let height = if self.preset == Some(FigurePreset::Slide) && !view.is_state_machine() {
            room * 0.5
        } else {
            HEIGHT_MAX
        };
        let drawing = view.draw((room, height));

        // The view is centred above its conclusion, which may be wider.
        let text_width = self.fixed_width().unwrap_or(TEXT_WIDTH_MIN);
        let mut body = Drawing::new(text_width.max(drawing.width), 0.0);
        let x = (body.width - drawing.width) / 2.0;
        body.place(drawing, (x, 0.0));
        body.height += 6.0;
        body.append_paragraph(&view.conclusion, Font::PLAIN);
        (body, view.description)
    }

    fn draw_start(&self, source: ViewSource<'_>, story: &Story) -> (Drawing, String) {
        let before_first_step = || start_of(source.run, &steps_of(source, story));
        let mut run = source.run.fork();
        run.seek(before_first_request(source.run).unwrap_or_else(before_first_step));
        let at_start = ViewSource {
            run: &run,
            selected: [None; 2],
            ..source
        };
        self.draw_single(at_start, &View::remove_traffic)
    }

    fn draw_step(
        &self,
        source: ViewSource<'_>,
        story: &Story,
        number: usize,
    ) -> Result<(Drawing, String), String> {
        let steps = steps_of(source, story);
        let numbered = steps.iter().filter(|step| step.event.number.is_some());
        let missing = || {
            format!(
                "there is no step {number}; the run has {}",
                pluralize(numbered.clone().count() as u64, "step", "steps")
            )
        };
        let step = numbered
            .clone()
            .find(|step| step.event.number == Some(number));
        let step = step.ok_or_else(missing)?;

        let mut run = source.run.fork();
        run.seek(step.end);
        let at_step = ViewSource {
            run: &run,
            ..source
        };
        let (mut body, description) = self.draw_single(at_step, &|view| {
            view.show_step(at_step, story, step.event.id);
            view.mark_changes_since(at_step, step.event.id);
        });
        let sentence = draw_sentence(number, &step.event.step.says, Font::PLAIN, body.width);
        body.append(sentence, 6.0);
        Ok((body, description))
    }

    fn draw_series(
        &self,
        source: ViewSource<'_>,
        story: &Story,
    ) -> Result<(Drawing, String), String> {
        let mut steps = steps_of(source, story);
        steps.retain(|step| step.event.number.is_some());
        check_step_count(&steps)?;
        let start = start_of(source.run, &steps);
        let ranges =
            std::iter::once(start..start).chain(steps.iter().map(|step| step.event.id..step.end));
        let (mut views, note) = views_at(source, story, &self.view, ranges);

        // The start is worth a picture only if the first step changes it.
        let start = Some(views.remove(0)).filter(|start| start.is_changed_in(&views[0]));
        let opening = source.words().sentences("At the start.");
        let mut sentences = Vec::new();
        if start.is_some() {
            sentences.push((0, opening.as_str()));
        }
        sentences.extend((1..).zip(steps.iter().map(|step| step.event.step.says.as_str())));

        // A picture is narrowed by up to a fifth if two then fit side by side.
        let room = self.fixed_width().unwrap_or(SERIES_WIDTH_DEFAULT);
        let draw = |view: &View| {
            let (width, height) = view.compact_size();
            let half = (room - CELL_GAP) / 2.0;
            let width_max = if half > 0.8 * width { half } else { room };
            view.draw((width.min(width_max), height))
        };
        let drawings = Vec::from_iter(start.iter().chain(&views).map(draw));
        let mut grid = self.draw_grid(&drawings, &sentences, room);
        grid.height += 6.0;

        // A description that changes between steps is left out, since it is about only one of them.
        let first = views[0].description.as_str();
        let is_constant = views.iter().all(|view| view.description == first);
        let description = if is_constant { first } else { "" };
        Ok((grid, format!("{description} {note}")))
    }

    /// Arranges pictures in rows, each above its numbered sentence.
    fn draw_grid(&self, drawings: &[Drawing], sentences: &[(usize, &str)], room: f32) -> Drawing {
        // Use as few rows as possible, and then fill them evenly.
        let widest = largest(drawings.iter().map(|drawing| drawing.width)).max(CELL_WIDTH_MIN);
        let columns_max = (((room + CELL_GAP + 0.5) / (widest + CELL_GAP)) as usize).max(1);
        let row_count = drawings.len().div_ceil(columns_max);
        let columns = drawings.len().div_ceil(row_count);

        let mut share = (room + CELL_GAP) / columns as f32 - CELL_GAP;
        if self.fixed_width().is_none() {
            share = share.min(TEXT_WIDTH_MIN);
        }
        let cell_width = widest.max(share);

        let mut grid = Drawing::default();
        let mut top = 0.0;
        for (row, cells) in drawings.chunks(columns).enumerate() {
            let x_of = |column: usize| column as f32 * (cell_width + CELL_GAP);
            let sentence_y = top + largest(cells.iter().map(|cell| cell.height)) + 10.0;
            for (column, cell) in cells.iter().enumerate() {
                let (number, sentence) = sentences[row * columns + column];
                grid.place(cell.clone(), (x_of(column), top));
                grid.place(
                    draw_sentence(number, sentence, Font::PLAIN, cell_width),
                    (x_of(column), sentence_y),
                );
            }

            for x in (1..cells.len()).map(|column| x_of(column) - CELL_GAP / 2.0) {
                grid.line((x, top), (x, grid.height), 1.0, ColourRole::Grid);
            }
            grid.breaks.push(grid.height + CELL_GAP / 2.0);
            top = grid.height + CELL_GAP;
        }
        // The text below the last row stays with it.
        grid.breaks.pop();
        grid
    }
}

/// Adds the margins, and gives a slide its shape.
pub(crate) fn frame(content: Drawing, preset: Option<FigurePreset>) -> Scene {
    let mut figure = Drawing::new(content.width + 2.0 * MARGIN, content.height + 2.0 * MARGIN);
    if preset == Some(FigurePreset::Slide) {
        figure.width = figure.width.max(figure.height * 16.0 / 9.0);
        figure.height = figure.width * 9.0 / 16.0;
    }
    let origin = (
        (figure.width - content.width) / 2.0,
        (figure.height - content.height) / 2.0,
    );
    figure.place(content, origin);
    figure.into_scene(preset.map(FigurePreset::width_mm))
}
