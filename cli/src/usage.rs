//! The conventions of the argument parser: repeated options, the grouped help, and one-line errors.

use crate::output::print_styled;
use crate::terminal::{BOLD, Failure, did_you_mean, input_error};
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, ArgAction, ArgMatches, Command};
use std::ffi::OsString;

/// A heading of the help and the commands below it.
pub(crate) struct CommandGroup {
    pub(crate) heading: &'static str,
    pub(crate) commands: &'static [&'static str],
}

const FOOTER: &str = "\
Try: lightcone run vector-clocks/textbook --diagram
More: lightcone help <COMMAND>, lightcone --version, lightcone licences
Exit status: 0 success, 1 a rule was violated, 2 unusable input";

/// Applies the conventions. As with getopt, the last of a repeated option wins and a value may
/// begin with a hyphen.
pub(crate) fn configure(parser: Command, groups: &[CommandGroup]) -> Command {
    let allow_hyphens = |arg: Arg| {
        let takes_one_value = !arg.is_positional() && matches!(arg.get_action(), ArgAction::Set);
        arg.allow_hyphen_values(takes_one_value)
    };
    let template = help_template(&parser, groups);
    parser
        .args_override_self(true)
        .max_term_width(100)
        .help_template(template)
        .after_help(FOOTER)
        .mut_subcommands(|command| command.mut_args(allow_hyphens))
}

/// clap has headings for options but not for commands.
fn help_template(parser: &Command, groups: &[CommandGroup]) -> String {
    let style = parser.get_styles().get_header();
    let mut template = String::from("{about}\n{usage-heading} {usage} [OPTIONS]");
    for CommandGroup { heading, commands } in groups {
        template += &format!("\n{style}{heading}:{style:#}");
        for name in *commands {
            let command = parser
                .find_subcommand(name)
                .expect("a group lists only commands");
            let about = command.get_about().unwrap_or_default();
            template += &format!("\n  {BOLD}{:<14}{BOLD:#}{about}", command.get_name());
        }
    }
    // `{after-help}` would add an empty line, and the help must fit on 24.
    template + "\n" + FOOTER
}

/// Parses the program's arguments. Returns `None` after printing the help or the version.
pub(crate) fn parse(mut parser: Command) -> Result<Option<ArgMatches>, Failure> {
    let mut args: Vec<OsString> = std::env::args_os().collect();
    // Wrapper scripts may put `--` first, where it would hide the command from clap.
    if args.len() > 2 && args[1] == "--" {
        args.swap(1, 2);
    }
    let error = match parser.try_get_matches_from_mut(&args) {
        Ok(matches) => return Ok(Some(matches)),
        Err(error) => error,
    };
    let command = args
        .get(1)
        .and_then(|name| parser.find_subcommand(name))
        .filter(|c| c.get_name() != "help");
    let command = command.map_or("lightcone".into(), |command| {
        format!("lightcone {}", command.get_name())
    });
    let problem = match (error.kind(), error.get(ContextKind::InvalidArg)) {
        (ErrorKind::DisplayHelp | ErrorKind::DisplayVersion, _) => {
            return print_styled(&error.render().ansi().to_string()).map(|()| None);
        }
        (ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand, _) => {
            return Err(Failure::WithChoices(
                "no command was given".into(),
                error.render().to_string(),
            ));
        }
        (ErrorKind::ValueValidation, _) => return Err(input_error(one_line_error(&error))),
        // clap's own suggestion is poor for short words: "render" for "rn".
        (ErrorKind::InvalidSubcommand, _) => {
            let name = error
                .get(ContextKind::InvalidSubcommand)
                .map(ToString::to_string)
                .unwrap_or_default();
            format!(
                "there is no command {name:?}{}",
                did_you_mean(&name, parser.get_subcommands().map(Command::get_name))
            )
        }
        (ErrorKind::MissingRequiredArgument, Some(ContextValue::Strings(missing))) => {
            let missing: Vec<String> = missing
                .iter()
                .map(|arg| format_missing_argument(arg))
                .collect();
            format!(
                "{} needs {}",
                command.trim_start_matches("lightcone "),
                missing.join(", ")
            )
        }
        _ => one_line_error(&error),
    };
    Err(input_error(format!("{problem} (see {command} --help)")))
}

/// Turns `<SCENARIO>` into "a scenario" and `--size <BYTES>` into "--size BYTES".
fn format_missing_argument(arg: &str) -> String {
    let bare = arg.replace(['<', '>', '.'], "").replace("--output", "-o");
    if arg.starts_with('-') {
        bare
    } else {
        format!("a {}", bare.to_lowercase())
    }
}

/// clap's message and its spelling suggestion, without the usage text.
fn one_line_error(error: &clap::Error) -> String {
    let text = error.render().to_string();
    let message = text
        .trim_start_matches("error: ")
        .lines()
        .take_while(|line| !line.is_empty());
    let message = message.map(str::trim).collect::<Vec<_>>().join(" ");
    let kinds = [ContextKind::SuggestedArg, ContextKind::SuggestedValue];
    let suggestion = kinds.into_iter().find_map(|kind| match error.get(kind)? {
        ContextValue::String(word) => Some(word),
        ContextValue::Strings(best_last) => best_last.last(),
        _ => None,
    });
    message + &suggestion.map_or(String::new(), |word| format!("; did you mean {word}?"))
}
