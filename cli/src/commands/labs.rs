//! `lightcone labs`.

use crate::input::read_scenario;
use crate::output::print;
use crate::terminal::Failure;
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_engine::measure::measures;
use lightcone_figures::{ViewName, ViewSource};
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_spec::Param;
use std::fmt::Write;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Describe only this lab, or the lab of this Python program or scenario
    #[arg(value_hint = clap::ValueHint::FilePath)]
    lab: Option<String>,
    /// Print JSON, including the range and default of every setting
    #[arg(long)]
    json: bool,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let labs = match &options.lab {
        Some(name) => vec![
            lightcone_labs::find(name)
                .map_or_else(|| read_scenario(name).map(|scenario| scenario.lab), Ok)?,
        ],
        None => lightcone_labs::all()
            .filter_map(|lab| lightcone_labs::find(lab.spec().id))
            .collect(),
    };
    if options.json {
        return print(&format!("{}\n", list(labs.into_iter().map(lab_json))));
    }

    let mut text = String::new();
    for lab in labs {
        let spec = lab.spec();
        let is_user_program = spec.program.is_some() && options.lab.is_some();
        if is_user_program {
            describe_lab(lab, "", &mut text);
            continue;
        }

        describe_lab(lab, &format!("{}/", spec.id), &mut text);
        let examples = lab.language().map_or(&[][..], |language| language.examples);
        for example in examples {
            let _ = writeln!(
                text,
                "  example {:<32} {}",
                format!("{}/{}", spec.id, example.id),
                example.topic
            );
        }
    }
    print(&text)
}

/// The views that every run of a lab has. A run may add more, such as one for each queue.
fn view_names(lab: &'static dyn Lab) -> Vec<ViewName> {
    let run = Run::new(Scenario::empty(lab));
    ViewSource::of(&run, &DiagramIndex::of(&run)).view_names()
}

fn lab_json(lab: &'static dyn Lab) -> String {
    let spec = lab.spec().json();
    let fields = spec
        .strip_suffix('}')
        .expect("a specification is a JSON object");
    let messages = list(
        lab.script_profile()
            .message_names
            .iter()
            .map(|name| quote(name)),
    );
    let views = list(view_names(lab).iter().map(|view| {
        format!(
            r#"{{"id":{},"title":{}}}"#,
            quote(&view.id),
            quote(&view.title)
        )
    }));
    let measures = list(measures(&Scenario::empty(lab)).iter().map(|measure| {
        JsonObject::new()
            .text("key", measure.key)
            .text("name", measure.name)
            .text("unit", measure.unit)
            .end()
    }));
    format!("{fields},\"messages\":{messages},\"views\":{views},\"measures\":{measures}}}")
}

/// `prefix` comes before the id of a scenario.
fn describe_lab(lab: &'static dyn Lab, prefix: &str, text: &mut String) {
    let spec = lab.spec();
    let _ = writeln!(text, "{} – {}\n  {}\n", spec.id, spec.title, spec.says);

    for param in spec.setup {
        let _ = writeln!(text, "  setup {:<22} {}", format_param(param), param.says);
    }
    for operation in spec.operations {
        let args: Vec<String> = operation.args.iter().map(format_param).collect();
        let call = format!("{} {}", operation.name, args.join(" "));
        let _ = writeln!(text, "  op    {call:<22} {}", operation.says);
    }
    for route in spec.http {
        let _ = writeln!(text, "  http  {:<22} {}", route.operation, route.usage());
    }

    let messages = lab.script_profile().message_names;
    if !messages.is_empty() {
        let _ = writeln!(text, "  messages {}", messages.join(", "));
    }
    let views = Vec::from_iter(view_names(lab).into_iter().map(|view| view.id));
    let _ = writeln!(text, "  views {}", views.join(", "));
    for measure in measures(&Scenario::empty(lab)) {
        let _ = match measure.unit {
            "" => writeln!(text, "  measure {:<20} {}", measure.key, measure.name),
            unit => writeln!(
                text,
                "  measure {:<20} {} ({unit})",
                measure.key, measure.name
            ),
        };
    }

    for rule in spec.rules {
        let origin = format!("{}, {}", rule.sort.name(), rule.source);
        let _ = writeln!(text, "  rule  {:<22} {} ({origin})", rule.name, rule.says);
    }
    for switch in spec.switches {
        let _ = write!(text, "  break {:<22} {}", switch.name, switch.says);
        if !switch.rule.is_empty() {
            let _ = write!(
                text,
                " (violates {}; see {prefix}{})",
                switch.rule, switch.scenario
            );
        }
        text.push('\n');
    }
    for scenario in spec.scenarios {
        let id = format!("{prefix}{}", scenario.id);
        let _ = writeln!(text, "  scenario {id:<19} {}", scenario.watch);
    }
    text.push('\n');
}

fn format_param(p: &Param) -> String {
    match p.default {
        Some(default) => format!("{}={default}", p.name),
        None => p.name.to_string(),
    }
}
