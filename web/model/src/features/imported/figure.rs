//! The figure that the export dialog makes of a log or history.

use super::ImportedFile;
use crate::features::export::{ExportOptions, ExportRange};
use lightcone_diagram::layout::legend::add_footer;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{HistoryFigure, LogFigure, lay_out_history};
use lightcone_export::ExportFormat;
use lightcone_split::split_point;

impl ImportedFile {
    /// The ranges that can be exported with their names, the default first.
    pub fn export_ranges(&self) -> [(ExportRange, &'static str); 3] {
        use ExportRange::{Highlights, Steps, Visible, WholeRun};
        if self.is_log() {
            [
                (WholeRun, "Whole log"),
                (Visible, "Visible part"),
                (Steps, "Range of steps"),
            ]
        } else {
            [
                (Highlights, "Main part"),
                (Visible, "Visible part"),
                (WholeRun, "Whole history"),
            ]
        }
    }

    /// The dialog's first options. The appearance is that of the previous export.
    pub(crate) fn export_options(&self, previous: ExportOptions) -> ExportOptions {
        ExportOptions {
            format: if previous.is_picture() {
                previous.format
            } else {
                ExportFormat::Png
            },
            range: self.export_ranges()[0].0,
            steps: self.visible_steps(),
            ..previous
        }
    }

    fn visible_steps(&self) -> (u32, u32) {
        self.log
            .get()
            .execution_and_view(false)
            .map_or((1, 1), |(execution, view)| view.visible_steps(execution))
    }

    /// Whether a range can be laid out for a preset size.
    pub fn has_sizes(&self, range: ExportRange) -> bool {
        self.is_log() || range == ExportRange::Highlights
    }

    /// Whether the figure is laid out anew, which allows a caption. Otherwise it is the diagram as
    /// on screen.
    pub fn is_fitted(&self, options: &ExportOptions) -> bool {
        self.has_sizes(options.range)
            && (options.range, options.size) != (ExportRange::Visible, None)
    }

    /// The figure, and the number of items in its range that have no room.
    pub fn lay_out_figure(&self, options: &ExportOptions) -> Result<(Scene, usize), String> {
        if !self.is_fitted(options) {
            return Ok((self.unfitted_scene(options.range), 0));
        }

        let viewer = self.log.get();
        let checker = self.history.get();
        let log = if self.is_log() {
            viewer.execution_and_view(false)
        } else {
            None
        };
        let title = if options.omitted.title {
            String::new()
        } else {
            self.caption()
        };
        let width = |(width, _): (f32, f32)| (width > 0.0).then_some(width);

        let figure = if let Some((execution, view)) = log {
            let mut figure = LogFigure::default();
            figure.preset = options.size;
            figure.width = width(view.size);
            figure.title = title;
            figure.labels = view.clock_labels;
            figure.folds_gaps = view.folds_gaps;
            figure.files.clone_from(&viewer.files);
            figure.doubts = viewer.figure_doubts();
            figure.is_unbounded = options.format == ExportFormat::Svg;
            figure.range = self.step_range(options)?;
            figure.lay_out(execution)
        } else {
            let mut figure = HistoryFigure::default();
            figure.preset = options.size;
            figure.width = width(checker.size);
            figure.title = title;
            figure.lay_out(&checker.history, &checker.drawn_judgements())
        };
        Ok((figure.scene, figure.omitted))
    }

    /// The whole history, or the diagram as it is on screen.
    fn unfitted_scene(&self, range: ExportRange) -> Scene {
        let checker = self.history.get();
        if range == ExportRange::WholeRun {
            return lay_out_history(&checker.history, &checker.drawn_judgements());
        }

        let mut scene = if self.is_log() {
            let viewer = self.log.get();
            let mut scene = viewer.scene();
            scene.footer.note.remarks.extend(viewer.figure_doubts());
            scene
        } else {
            checker.scene()
        };
        scene
            .footer
            .note
            .remarks
            .retain(|remark| remark != super::MORE_LANES);
        add_footer(&mut scene);
        scene
    }

    fn step_range(&self, options: &ExportOptions) -> Result<Option<(u32, u32)>, String> {
        let (first, last) = options.steps;
        let count = self.log.get().view.step_count();
        match options.range {
            ExportRange::Steps if first > count || last == 0 => {
                Err(format!("This log has the steps 1 to {count}."))
            }
            ExportRange::Steps if first > last => Err("The range must end after it starts.".into()),
            ExportRange::Steps => Ok(Some(options.steps)),
            ExportRange::Visible => Ok(Some(self.visible_steps())),
            _ => Ok(None),
        }
    }

    pub(crate) fn caption(&self) -> String {
        if !self.is_log() {
            return format!(
                "{}: {}",
                self.title(),
                self.history.get().describe_verdict()
            );
        }
        let label = self
            .log
            .get()
            .execution()
            .map(|execution| execution.label.clone());
        label
            .filter(|label| !label.is_empty())
            .unwrap_or_else(|| self.title())
    }

    /// The name for an exported file, without its extension.
    pub(crate) fn file_stem(&self) -> String {
        let name = match self.log.get().files.first() {
            Some((name, _)) if self.is_log() => name.clone(),
            _ => self.title(),
        };
        name.split('.')
            .find(|part| !part.is_empty())
            .unwrap_or("log")
            .into()
    }

    pub(crate) fn write_svg(&self, scene: &Scene, theme: Theme) -> String {
        match self.log.get().execution() {
            Some(execution) if self.is_log() => {
                svg::write_log(scene, execution, theme, &self.caption())
            }
            _ => svg::write_history(scene, &self.history.get().history, theme, &self.caption()),
        }
    }

    /// The figure that printing puts in the place of the page. Empty without a diagram.
    #[split_point("tools", ImportedFile)]
    pub fn printable_html(&self) -> String {
        let range = if self.is_log() {
            ExportRange::Visible
        } else {
            ExportRange::Highlights
        };
        if !self.has_diagram() {
            return String::new();
        }
        let options = ExportOptions {
            range,
            ..ExportOptions::figure()
        };
        match self.lay_out_figure(&options) {
            Ok((scene, _)) => format!(
                "<figure class=\"run\">{}</figure>",
                self.write_svg(&scene, Theme::Light)
            ),
            Err(_) => String::new(),
        }
    }
}
