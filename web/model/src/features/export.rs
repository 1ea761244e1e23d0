//! Export options and commands, and the picture or records that they select from a session.
//!
//! An export is either a *picture* (SVG, PNG, PDF, TeX or Typst) or a text that lists records. The
//! picture of a run is made in three stages:
//!
//! 1. A [`DiagramView`] says which part of the space-time *diagram* to draw, and how.
//! 2. Laying it out gives a *figure* ([`RunFigure`]): the diagram with its legend and caption.
//! 3. The figure's *scene* ([`Scene`]) holds its shapes and texts, which each format writes out.
//!
//! The *view* in [`ViewChoice`] and [`ExportCommand::View`] is something else: what a pane shows,
//! such as a lab's table.

mod comparison;
mod figures;
mod handlers;
mod marks;
mod recipe;
mod records;
#[cfg(test)]
mod tests;

pub use comparison::ComparisonFigure;
pub use figures::{ViewChoice, ViewMoment, exportable_views, lay_out_deck, lay_out_view};
pub use handlers::{ExportState, printable_figure_html};
pub(crate) use handlers::{
    clipboard_notice, handle, on_worker_message, quick_export, save_chart, save_pdf,
};
pub(crate) use marks::describe_selection;
pub use marks::has_marks;
pub(crate) use recipe::Recipe;
pub use records::RecordSelection;

use crate::persistence::share_link;
use crate::session::{Session, StoryStep, completed_run, run_at_latest_record};
use lightcone_base::format::capitalised;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{
    Axis, Caption, Choices, DetailLevel, DiagramIndex, DiagramView, FigurePreset, FigureRequest,
    FigureSize, OmittedTexts, Orientation, Phrase, PhraseLog, Pointer, RecordFilter, ResolvedSteps,
    RunFigure, axis_range, fit_selection, plan_run, visible_records,
};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_export::picture::source::attach_to_svg;
use lightcone_export::picture::{tex, text_warning, typst};
use lightcone_export::{ExportFormat, ExportSource};
use lightcone_figures::ViewName;
use lightcone_figures::slides::SlideFormat;
use lightcone_scenario::Replacements;
use lightcone_scenario::{Audience, Scenario, Shared};
use lightcone_trace::RecordId;
use marks::Marks;
use serde::{Deserialize, Serialize};

/// Formats of the one-click exports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuickExport {
    Scenario,
    /// The charts' data as CSV.
    Metrics,
    /// The lab's table as CSV.
    Table,
}

/// The part of the run to export. Reports store these names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExportRange {
    /// The visible part.
    Visible,
    /// The scenario's steps and its violation, with as much context as fits.
    Highlights,
    /// The step that the cursor has reached.
    CurrentStep,
    /// From one step to another.
    Steps,
    /// Everything simulated so far.
    WholeRun,
    /// A time range, inclusive.
    TimeRange,
    /// The causal past of the chosen events, themselves included.
    CausalPast,
}

impl ExportRange {
    /// Whether it is given in steps, and so is drawn as their story.
    pub fn is_of_steps(self) -> bool {
        matches!(
            self,
            ExportRange::Highlights | ExportRange::CurrentStep | ExportRange::Steps
        )
    }
}

/// The steps that a figure numbers. An author can keep some out of it.
pub fn figure_steps(s: &Session) -> impl Iterator<Item = &StoryStep> {
    s.view
        .story
        .steps()
        .iter()
        .filter(|step| step.event.number.is_some())
}

/// The number that a figure gives to the last step that the cursor has reached. It is 1 if the
/// cursor has reached none yet, and `None` if there are no [`figure_steps`].
pub fn current_step(s: &Session) -> Option<u32> {
    let has_steps = figure_steps(s).next().is_some();
    if !has_steps {
        return None;
    }
    let reached = figure_steps(s).filter(|step| step.event.id < s.run().position());
    Some(reached.count().max(1) as u32)
}

/// The export options.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ExportOptions {
    pub format: ExportFormat,
    pub range: ExportRange,
    /// The range for [`ExportRange::TimeRange`].
    pub range_us: (u64, u64),
    /// The first and the last number for [`ExportRange::Steps`].
    pub steps: (u32, u32),
    /// `None` uses the size on screen.
    pub size: Option<FigurePreset>,
    /// Limits a diagram of a page's width to half of its height.
    pub is_half_page: bool,
    /// The direction of time on a page or in a column. `None` takes the one that suits the run.
    pub orientation: Option<Orientation>,
    pub theme: Theme,
    /// PNG pixels per picture unit, from 1 to 4.
    pub scale: u8,
    /// The texts to leave out. The picture of a pane's view, a log or a history has no caption, so
    /// only `title` applies to it.
    pub omitted: OmittedTexts,
    /// Shows the selected events and the cut.
    pub marks: bool,
    /// Adds the run's link to the caption.
    pub link: bool,
    /// Animates an SVG.
    pub animated: bool,
}

impl ExportOptions {
    /// The default options.
    pub fn new(theme: Theme) -> ExportOptions {
        ExportOptions {
            format: ExportFormat::Svg,
            range: ExportRange::Visible,
            range_us: (0, 0),
            steps: (1, 1),
            size: None,
            is_half_page: false,
            orientation: None,
            theme,
            scale: 2,
            omitted: OmittedTexts::CAPTION,
            marks: true,
            link: false,
            animated: false,
        }
    }

    /// Resets what only affects the file, so that equal results mean equal layouts.
    pub fn for_layout(self) -> ExportOptions {
        let plain = ExportOptions::new(Theme::Light);
        ExportOptions {
            format: if self.is_picture() {
                plain.format
            } else {
                self.format
            },
            theme: plain.theme,
            scale: plain.scale,
            animated: plain.animated,
            ..self
        }
    }

    /// The visible part of the rows is their whole figure.
    fn for_screen(self, s: &Session) -> ExportOptions {
        match self.range {
            ExportRange::Visible if s.shows_rows() => ExportOptions {
                range: ExportRange::Highlights,
                ..self
            },
            _ => self,
        }
    }

    /// The figure of the steps, ready for a report.
    pub fn figure() -> ExportOptions {
        ExportOptions {
            format: ExportFormat::Png,
            range: ExportRange::Highlights,
            size: Some(FigurePreset::Page),
            scale: 4,
            omitted: OmittedTexts::default(),
            ..ExportOptions::new(Theme::Light)
        }
    }

    /// PNG pixels per unit of a picture. A slide has at least the resolution of a projector.
    pub fn png_scale(&self, scene: &Scene) -> f64 {
        let base = if self.size == Some(FigurePreset::Slide) {
            SLIDE_WIDTH_PX / f64::from(scene.width)
        } else {
            1.0
        };
        base * f64::from(self.scale)
    }

    /// Lowers [`Self::scale`] until a PNG can hold the scene. If no scale is small enough, the
    /// options stay as they are.
    pub fn limited_to(self, scene: &Scene) -> ExportOptions {
        let fits = |options: &ExportOptions| {
            options.png_scale(scene) * f64::from(scene.width.max(scene.height)) <= PNG_SIDE_MAX_PX
        };
        (1..=self.scale)
            .rev()
            .map(|scale| ExportOptions { scale, ..self })
            .find(fits)
            .unwrap_or(self)
    }

    /// The options of a figure for the report. Its caption takes the place of the title, and it has a size in
    /// which its type is legible on paper.
    pub(crate) fn for_report(mut self) -> ExportOptions {
        if self.size != Some(FigurePreset::Column) {
            self.size = Some(FigurePreset::Page);
        }
        (self.omitted.title, self.omitted.settings, self.link) = (true, true, false);
        self
    }

    /// Whether the size leaves a choice of [`Self::orientation`].
    pub fn has_orientation(&self) -> bool {
        matches!(self.size, Some(FigurePreset::Column | FigurePreset::Page))
    }

    /// The preset as the command line names it.
    pub(crate) fn size_name(&self) -> Option<&'static str> {
        Some(match self.size? {
            FigurePreset::Page if self.is_half_page => "half",
            preset => preset.name(),
        })
    }

    pub fn is_range_reversed(&self) -> bool {
        self.range == ExportRange::TimeRange && self.range_us.0 >= self.range_us.1
    }

    /// The numbers of the first and the last step, if only some are exported.
    pub(crate) fn chosen_steps(&self, s: &Session) -> Option<(u32, u32)> {
        match self.range {
            ExportRange::CurrentStep => current_step(s).map(|number| (number, number)),
            ExportRange::Steps => Some(self.known_steps(s)),
            _ => None,
        }
    }

    /// [`Self::steps`], as far as the run has them. Its story may change while the dialog is open.
    pub fn known_steps(&self, s: &Session) -> (u32, u32) {
        let count = figure_steps(s).count() as u32;
        (self.steps.0.min(count), self.steps.1.min(count))
    }

    pub fn is_picture(&self) -> bool {
        self.format.source() == ExportSource::Scene
    }

    pub fn is_text(&self) -> bool {
        !matches!(self.format, ExportFormat::Png | ExportFormat::Pdf)
    }
}

/// The kind of embed code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EmbedKind {
    Iframe,
    /// The custom element of `lightcone-run.js`, with its script tag.
    CustomElement,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Destination {
    File,
    ClipboardImage,
    ClipboardText,
    Report,
}

impl Destination {
    fn adapt(self, options: ExportOptions) -> ExportOptions {
        match self {
            Destination::Report => options.for_report(),
            _ => options,
        }
    }
}

/// How the sentences of a figure are copied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SentenceFormat {
    /// A numbered list for a word processor.
    List,
    Markdown,
    Latex,
}

#[derive(Clone, Debug, PartialEq)]
pub enum ExportCommand {
    Open,
    /// Opens the dialog for the history of the open run.
    OpenForHistory,
    Close,
    Save(ExportOptions),
    CopyPicture(ExportOptions),
    CopyText(ExportOptions),
    AddToReport(ExportOptions),
    /// Copies the figure's sentences. The dialog stays open, since the picture is still to be
    /// saved.
    CopySentences(ExportOptions, SentenceFormat),
    /// Rewords the figure's texts. The dialog stays open.
    SetReplacements(Replacements),
    /// Exports what a pane shows instead of the diagram.
    View(ExportOptions, ViewChoice, Destination),
    /// Exports a view of both compared runs, or with `None` their diagrams.
    Comparison(ExportOptions, Option<ViewName>, Destination),
    /// Exports the log or history that the dialog was opened for.
    File(ExportOptions, Destination),
    Slides(SlideFormat, Theme, ViewName),
    /// Copies embed code.
    CopyEmbedCode(EmbedKind),
}

/// The longest link that a caption shows. It fills four lines at column width.
pub const CAPTION_LINK_CHARS: usize = 240;
/// Length of an animation's loop.
const ANIMATION_SECONDS: f32 = 10.0;
/// Margin at each end of a screen-sized picture, as a fraction of the range.
const MARGIN_FRACTION: f64 = 0.02;

/// The longest PNG side that common browsers and viewers support.
pub(crate) const PNG_SIDE_MAX_PX: f64 = 16_384.0;

/// The width of a slide at the lowest resolution.
const SLIDE_WIDTH_PX: f64 = 1_920.0;

pub struct ExportPicture {
    pub figure: RunFigure,
    /// The texts that the user can change.
    pub phrases: Vec<Phrase>,
    source: ExportedRun,
}

/// The run and index to export, where they differ from the session's.
pub struct ExportedRun {
    /// `None` stands for the session's run.
    run: Option<Run>,
    /// `None` stands for the session's index.
    index: Option<DiagramIndex>,
}

impl ExportedRun {
    pub fn new(s: &Session, range: ExportRange) -> ExportedRun {
        let run = match range {
            ExportRange::Visible => None,
            // Steps and time ranges must not depend on how far the user has played, so they are
            // taken from the completed run.
            ExportRange::Highlights
            | ExportRange::CurrentStep
            | ExportRange::Steps
            | ExportRange::TimeRange => {
                let mut run = completed_run(s.run());
                run.extend(s.run().now_us());
                Some(run)
            }
            ExportRange::WholeRun | ExportRange::CausalPast => s
                .document
                .is_in_the_past()
                .then(|| run_at_latest_record(s.run())),
        };
        let exported_run = run.as_ref().unwrap_or(s.run());
        let index = if range == ExportRange::CausalPast {
            Some(DiagramIndex::filtered(
                exported_run,
                RecordFilter::past_of(exported_run, &selected_records(s)),
            ))
        } else {
            (exported_run.trace().len() > s.run().trace().len())
                .then(|| DiagramIndex::of(exported_run))
        };
        ExportedRun { run, index }
    }

    pub fn run_and_index<'a>(&'a self, s: &'a Session) -> (&'a Run, &'a DiagramIndex) {
        (
            self.run.as_ref().unwrap_or(s.run()),
            self.index.as_ref().unwrap_or(s.index()),
        )
    }
}

/// Lays out a picture. `screen_size` is the diagram's size on screen in pixels; `link` is for the
/// caption.
pub fn lay_out_picture(
    s: &Session,
    options: &ExportOptions,
    screen_size: (f32, f32),
    link: Option<&str>,
) -> ExportPicture {
    let options = &options.for_screen(s);
    let source = ExportedRun::new(s, options.range);
    let (run, index) = source.run_and_index(s);
    let mut view = match (options.size, options.range) {
        (None, ExportRange::Visible) => {
            let mut view = visible_view(s, screen_size);
            if !options.marks {
                view.pointer = Pointer {
                    hits: view.pointer.hits,
                    evidence: view.pointer.evidence,
                    veil: view.pointer.veil,
                    ..Pointer::default()
                };
            }
            view
        }
        _ => fitted_view(s, run, index, options, screen_size),
    };
    let log = PhraseLog::default();
    view.selection.phrase_log = Some(log.clone());
    view.omitted = options.omitted;

    let mut caption = None;
    if has_caption(options) {
        caption = Some(Caption::of(run, if options.link { link } else { None }));
    }
    let figure = RunFigure::new(run, index, &view, &run.frame(), caption.as_ref());
    ExportPicture {
        phrases: log.locate(&figure.scene),
        figure,
        source,
    }
}

fn has_caption(options: &ExportOptions) -> bool {
    options.link || !options.omitted.omits_caption()
}

impl ExportPicture {
    /// Says what becomes of a figure that is too tall for its page.
    pub fn overflow_notice(&self, format: ExportFormat) -> Option<String> {
        if self.figure.has_dropped_sentences() {
            let text = "The sentences do not fit. Choose fewer steps, or copy them under More.";
            return Some(text.into());
        }
        let overflow = self.figure.overflow()?;
        Some(match format {
            ExportFormat::Pdf => format!("The PDF has {} pages.", self.figure.pages().len()),
            _ => format!("{}.", capitalised(&overflow)),
        })
    }

    /// The picture as SVG, TeX or Typst. `None` for the other formats.
    pub(crate) fn to_text(&self, s: &Session, options: &ExportOptions) -> Option<String> {
        let scene = &self.figure.scene;
        let theme = options.theme;
        let title = s.title();
        match options.format {
            ExportFormat::Svg => {
                let (run, index) = self.source.run_and_index(s);
                let picture = if options.animated {
                    svg::write_animated(scene, run, index, theme, &title, ANIMATION_SECONDS)
                } else {
                    svg::write(scene, run, index, theme, &title, "")
                };
                let source = Shared::for_figure(&s.document.scenario());
                Some(attach_to_svg(picture, source.as_ref()))
            }
            ExportFormat::Tex => Some(tex::write(scene, theme, &title)),
            ExportFormat::Typst => Some(typst::write(scene, theme, &title)),
            _ => None,
        }
    }
}

/// The notice about characters that a file cannot show. `has_glyph` says whether the browser can
/// draw one.
pub fn text_notice(
    scenes: &[&Scene],
    format: ExportFormat,
    has_glyph: &dyn Fn(char) -> bool,
) -> Option<String> {
    text_warning(scenes, format, has_glyph)
        .map(|warning| format!("Some text is unreadable: {warning}."))
}

/// What an export dialog says about the user's own program.
pub fn figure_notice(scenario: &Scenario) -> Option<&'static str> {
    let notice = "Your program is left out, so the figure cannot be opened again as a run.";
    scenario.has_own_program().then_some(notice)
}

/// Minimum fraction of the window that is exported, even early in a run.
const WINDOW_FRACTION_MIN: f64 = 0.3;

fn selected_records(s: &Session) -> Vec<RecordId> {
    s.view.selection.selected().into_iter().flatten().collect()
}

/// The range to show, in axis units; `None` if the included records determine it.
fn exported_axis_range(
    s: &Session,
    run: &Run,
    index: &DiagramIndex,
    options: &ExportOptions,
) -> Option<(f64, f64)> {
    let (from_us, to_us) = options.range_us;
    match options.range {
        ExportRange::Visible => Some(s.view.viewport.window()),
        ExportRange::WholeRun => Some((0.0, s.end_units())),
        ExportRange::TimeRange => Some(axis_range(
            run,
            index,
            s.view.viewport.axis(),
            from_us,
            to_us,
        )),
        ExportRange::CausalPast
        | ExportRange::Highlights
        | ExportRange::CurrentStep
        | ExportRange::Steps => None,
    }
}

/// The diagram fitted to the exported range, in a preset size or in the size on screen.
fn fitted_view(
    s: &Session,
    run: &Run,
    index: &DiagramIndex,
    options: &ExportOptions,
    screen_size: (f32, f32),
) -> DiagramView {
    let size = options
        .size
        .map_or(FigureSize::FixedWidth, FigureSize::Preset);
    let request = FigureRequest {
        size,
        canvas: Some(screen_size),
        axis: s.view.viewport.axis(),
        range: exported_axis_range(s, run, index, options),
        steps: options.chosen_steps(s),
        has_caption: has_caption(options),
        omitted: options.omitted,
        orientation: options.orientation.filter(|_| options.has_orientation()),
        height_max_mm: if options.is_half_page {
            FigureRequest::HALF_PAGE_HEIGHT_MM
        } else {
            FigureRequest::PAGE_HEIGHT_MM
        },
    };
    let fit = |named: Vec<RecordId>, pointer: Pointer| {
        let mut choices = Choices {
            named,
            ..figure_choices(s)
        };
        // A causal past, which alone has a filtered index, has all its events.
        if index.filter().is_some() && s.view.detail.is_summary() {
            choices.detail = DetailLevel::Summary;
        }
        let selection = plan_run(run, index, &choices);
        fit_selection(run, index, selection, pointer, request)
    };

    let marks = (options.marks && has_marks(s)).then(|| Marks::of(s, run, index));
    let marked = marks.map(|marks| DiagramView {
        remarks: marks.remarks,
        ..fit(marks.named, marks.pointer)
    });
    // The marks add sentences about the selected events to the caption. If one of those events lies
    // outside the figure, fit it again without marks.
    let shows_named_events = |view: &DiagramView| {
        let (first, end) = visible_records(run, index, view);
        view.selection
            .named
            .iter()
            .all(|id| (first..end).contains(id))
    };
    let mut view = marked
        .filter(shows_named_events)
        .unwrap_or_else(|| fit(Vec::new(), Pointer::default()));

    // Keep only the steps that lie before the exported run's cursor.
    let steps = &mut view.selection.excerpt.events;
    steps.retain(|event| event.id < run.position());
    view
}

/// The choices of the screen, for every figure of the run.
pub(crate) fn figure_choices(s: &Session) -> Choices {
    let mut choices = Choices {
        shows_steps: true,
        ..s.choices()
    };
    // The screen has not chosen for a run that is too long to simulate in advance.
    let is_automatic = s.view.detail.chosen_level() == DetailLevel::Automatic;
    if is_automatic
        && !s.has_direction()
        && s.view.viewport.axis() == Axis::Story
        && !s.player.has_been_live()
    {
        choices.detail = DetailLevel::Automatic;
    }
    choices
}

/// The view on screen without the cursor, cropped at the cursor if nothing later is known.
pub(crate) fn visible_view(s: &Session, (width, height): (f32, f32)) -> DiagramView {
    let mut view = s.diagram_view(width, height);
    view.cursor.now_us = None;
    view.footer = true;
    view.pointer.draws_proof = true;
    if view.is_timeline() {
        // The caption has all steps so far.
        view.selection.excerpt.events = s.view.known_steps(&s.document);
    }
    view.pointer.focus = match s.view.selection.selected() {
        [only, None] => only,
        [_, Some(_)] => None,
    };

    let now = s.cursor_units();
    // If nothing after the cursor is known, the rest of the window is empty, so crop it. An axis
    // with a scale is fitted to the run and has no such empty part.
    let is_axis_fitted = view.scale.is_some();
    if !s.document.is_in_the_past() && !is_axis_fitted && (view.from..view.to).contains(&now) {
        let span = view.to - view.from;
        // Leave room for the mark at the cursor.
        let after_cursor = now + span * MARGIN_FRACTION;
        let earliest_end = view.from + span * WINDOW_FRACTION_MIN;
        view.to = view.to.min(after_cursor).max(earliest_end);
    }
    view
}

/// The records for a text export.
pub fn select_records(s: &Session, options: &ExportOptions) -> RecordSelection {
    let options = &options.for_screen(s);
    let source = ExportedRun::new(s, options.range);
    let (run, index) = source.run_and_index(s);
    let trace = run.trace();
    let (from_us, to_us) = options.range_us;
    let mut selection = RecordSelection::default();
    let records = match options.range {
        ExportRange::Visible => {
            selection.hidden = s.hidden_kinds().iter().map(ToString::to_string).collect();
            s.visible_records()
        }
        ExportRange::Highlights => plan_run(run, index, &figure_choices(s)).records_in(trace),
        ExportRange::WholeRun => 0..trace.len(),
        ExportRange::CurrentStep | ExportRange::Steps => {
            let story = Story::of(run);
            let steps = ResolvedSteps::with_story(run, &story);
            let numbers = options.chosen_steps(s).unwrap_or_default();
            steps.records_of(run, &story, numbers).unwrap_or_default()
        }
        ExportRange::TimeRange => trace.first_at(from_us)..trace.count_until(to_us),
        ExportRange::CausalPast => {
            selection.past_of = selected_records(s);
            0..trace.len()
        }
    };
    RecordSelection {
        first: records.start,
        end: records.end.max(records.start),
        ..selection
    }
}

/// Whether a text export has only what the diagram shows, and not all of [`select_records`].
pub fn is_summarised(s: &Session, options: &ExportOptions) -> bool {
    options.format.is_sequence_diagram() && s.view.detail.is_summary()
}

/// The text of a format that lists records.
pub fn records_text(s: &Session, options: &ExportOptions) -> String {
    let options = &options.for_screen(s);
    let source = ExportedRun::new(s, options.range);
    let (run, index) = source.run_and_index(s);
    if !is_summarised(s, options) {
        return options
            .format
            .write_records_with_steps(run, &select_records(s, options).ids(run))
            .unwrap_or_default();
    }
    // A text has no size, and none changes what is drawn.
    let size = (FigurePreset::Page.width(), FigurePreset::Page.width());
    let view = match options.range {
        ExportRange::Visible => visible_view(s, size),
        _ => fitted_view(
            s,
            run,
            index,
            &ExportOptions {
                size: None,
                ..*options
            },
            size,
        ),
    };
    options
        .format
        .write_view(run, index, &view)
        .unwrap_or_default()
}

/// The shortest URL fragment: the name of an unchanged built-in scenario, or else the whole run.
pub fn short_link(s: &Session, audience: Audience) -> Option<String> {
    let lab = s.lab().spec().id;
    let mut current = s.document.scenario();
    if let Some(builtin) = s.document.builtin()
        && s.document.program().is_none()
        && let Ok(original) = s.labs().parse(&builtin.json())
    {
        // Playing past the end does not count as a change.
        current.until_us = original.until_us;
        if current == original {
            return Some(format!("lab={lab}&scenario={}", builtin.id));
        }
    }
    let shared = Shared::new(&s.document.scenario(), audience)?;
    Some(share_link::write_fragment(lab, &shared, &[]))
}

/// The link for a caption, if it is short enough. `base_url` is the page's URL without the
/// fragment.
pub fn caption_link(s: &Session, base_url: &str) -> Option<String> {
    let link = format!("{base_url}#{}", short_link(s, Audience::Onlooker)?);
    (link.chars().count() <= CAPTION_LINK_CHARS).then_some(link)
}
