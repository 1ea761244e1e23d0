//! The figure of `lightcone import`.

use crate::input::file_name;
use crate::option_parsers::{clock_labels, millis, number, one_of, theme};
use crate::picture::{FormatOption, SizeOptions};
use crate::terminal::{Failure, bail, input_error, warn};
use lightcone_base::format::pluralize;
use lightcone_base::json::millis_text;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{Axis, FigurePreset, LogFigure, LogGeometry};
use lightcone_export::ExportFormat;
use lightcone_log_import::{Execution, LogEvent};
use lightcone_spec::ClockLabels;
use std::path::Path;

#[derive(clap::Args)]
pub(super) struct FigureOptions {
    #[command(flatten)]
    format: FormatOption,
    /// Start at this step of the diagram's axis
    #[arg(long, value_name = "N", value_parser = number(1, u32::MAX.into()), help_heading = "Range")]
    from_step: Option<u64>,
    /// End at this step
    #[arg(long, value_name = "N", value_parser = number(1, u32::MAX.into()), help_heading = "Range")]
    to_step: Option<u64>,
    /// Start this long after the log's first time
    #[arg(long = "from-ms", value_name = "MS", value_parser = millis(), help_heading = "Range")]
    from_us: Option<u64>,
    /// End this long after the log's first time
    #[arg(long = "to-ms", value_name = "MS", value_parser = millis(), help_heading = "Range")]
    to_us: Option<u64>,
    /// Clocks to show beside the events; own means as logged [default: own, if they are short]
    #[arg(long, value_parser = clock_labels(), help_heading = "Appearance")]
    labels: Option<ClockLabels>,
    /// Axis type; order is logical; story collapses periods without messages
    #[arg(long, default_value = "logical", help_heading = "Appearance")]
    #[arg(value_parser = one_of(["logical", "order", "story"], [Axis::Logical, Axis::Logical, Axis::Story]))]
    axis: Axis,
    /// Colour theme
    #[arg(long, default_value = "light", value_parser = theme(), help_heading = "Appearance")]
    theme: Theme,
    /// Add a caption with the name of the log or execution
    #[arg(long, help_heading = "Appearance")]
    caption: bool,
    #[command(flatten)]
    size: SizeOptions,
}

impl FigureOptions {
    /// Draws an execution. `files` has the path and first line of each file of the log.
    pub(super) fn write(
        &self,
        execution: &Execution,
        name: &str,
        files: &[(String, usize)],
        doubts: Vec<String>,
        out: &Path,
    ) -> Result<(), Failure> {
        let format = self.format.for_path(out)?;
        let title = if execution.label.is_empty() {
            file_name(name)
        } else {
            execution.label.clone()
        };

        let mut options = LogFigure::default();
        options.preset = self.size.preset;
        options.width = self.size.width;
        options.labels = self.labels;
        options.range = self.range(execution)?;
        options.folds_gaps = self.axis == Axis::Story;
        options.is_unbounded = format == ExportFormat::Svg;
        options.files = files.to_vec();
        options.doubts = doubts;
        if self.caption {
            options.title.clone_from(&title);
        }
        if let Some(labels) = self.labels
            && !LogGeometry::can_show(execution, labels)
        {
            warn(format!(
                "--labels: {name} has no such clocks, so the option is ignored"
            ));
        }

        let figure = options.lay_out(execution);
        let scene = &figure.scene;
        let theme = self.theme;
        self.size.save(out, format, scene, theme, &title, || {
            svg::write_log(scene, execution, theme, &title)
        })?;

        // Tell the user what did not fit into the figure.
        if let Some(step) = figure.next_step {
            let subject = pluralize(
                figure.omitted as u64,
                "later event has",
                "later events have",
            );
            let whole = if options.preset == Some(FigurePreset::Slide) {
                ""
            } else {
                ", or write an SVG file"
            };
            warn(format!(
                "{subject} no room in the figure; continue with --from-step {step}{whole}"
            ));
        }
        if scene.counts.clockless > 0 {
            warn(format!(
                "{} no room; --labels none hides all clocks",
                pluralize(scene.counts.clockless, "clock has", "clocks have")
            ));
        }
        Ok(())
    }

    /// The first and last step to draw.
    fn range(&self, execution: &Execution) -> Result<Option<(u32, u32)>, Failure> {
        if [self.from_step, self.to_step, self.from_us, self.to_us] == [None; 4] {
            return Ok(None);
        }
        let mut steps: Vec<u32> = execution
            .placements()
            .iter()
            .map(|place| place.step)
            .collect();
        let from = self.from_step.unwrap_or(1);
        let to = self.to_step.unwrap_or(u64::MAX);
        let last = steps.iter().copied().max().unwrap_or(0);
        if from > to {
            bail!("--from-step must not be after --to-step");
        }
        if from > u64::from(last) {
            bail!("--from-step: the log ends at step {last}");
        }
        if self.from_us.or(self.to_us).is_some() {
            steps = self
                .events_in_time_range(execution)?
                .into_iter()
                .map(|n| steps[n])
                .collect();
        }
        steps.retain(|step| (from..=to).contains(&u64::from(*step)));
        let ends = steps.iter().copied().min().zip(steps.iter().copied().max());
        ends.map(Some)
            .ok_or_else(|| input_error("--from-ms, --to-ms: the log has no event in this range"))
    }

    fn events_in_time_range(&self, execution: &Execution) -> Result<Vec<usize>, Failure> {
        let from_us = self.from_us.unwrap_or(0);
        let to_us = self.to_us.unwrap_or(u64::MAX);
        if from_us >= to_us {
            bail!("--from-ms must be before --to-ms");
        }
        let times: Vec<Option<u64>> = execution.events.iter().map(LogEvent::time_us).collect();
        let Some((first, last)) = times
            .iter()
            .flatten()
            .min()
            .zip(times.iter().flatten().max())
        else {
            bail!(
                "--from-ms, --to-ms: this log has no times with a known unit; use --from-step and \
                 --to-step"
            );
        };
        if from_us > last - first {
            bail!(
                "--from-ms: the log ends at {} ms",
                millis_text(last - first)
            );
        }
        Ok((0..times.len())
            .filter(|n| times[*n].is_some_and(|us| (from_us..=to_us).contains(&(us - first))))
            .collect())
    }
}
