//! `lightcone labs`.

use crate::output::print;
use crate::terminal::Failure;
use lightcone_core::labs::LABS;
use lightcone_core::tables::{LabSpec, Param, listing};
use std::fmt::Write;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Print JSON, including the range and default of every setting
    #[arg(long)]
    json: bool,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    if options.json {
        return print(&format!("{}\n", listing(LABS.iter().map(|lab| lab.spec()))));
    }
    let mut text = String::new();
    for lab in LABS {
        describe(lab.spec(), &mut text);
    }
    print(&text)
}

fn describe(spec: &LabSpec, text: &mut String) {
    let _ = writeln!(text, "{} – {}\n  {}\n", spec.id, spec.title, spec.says);
    for p in spec.setup {
        let _ = writeln!(text, "  setup {:<22} {}", argument(p), p.says);
    }
    for o in spec.operations {
        let args: Vec<String> = o.args.iter().map(argument).collect();
        let _ = writeln!(text, "  op    {:<22} {}", format!("{} {}", o.name, args.join(" ")), o.says);
    }
    for form in spec.http {
        let _ = writeln!(text, "  http  {:<22} {}", form.operation, form.usage());
    }
    for r in spec.rules {
        let _ = writeln!(text, "  rule  {:<22} {} ({}, {})", r.name, r.says, r.sort.name(), r.source);
    }
    for s in spec.switches {
        let _ =
            writeln!(text, "  break {:<22} {} (violates {}; see {}/{})", s.name, s.says, s.rule, spec.id, s.scenario);
    }
    for b in spec.scenarios {
        let _ = writeln!(text, "  scenario {:<19} {}", format!("{}/{}", spec.id, b.id), b.watch);
    }
    text.push('\n');
}

fn argument(p: &Param) -> String {
    match p.default {
        Some(default) => format!("{}={default}", p.name),
        None => p.name.to_string(),
    }
}
