//! Finds solutions that a slip of the author would leave in the students' copy.

use super::{FENCE, SourceLine};
use crate::language::StepCommand;
use crate::{GuideError, fail_at};

/// The blocks that are private, or that have private lines.
const PRIVATE_TAGS: [&str; 3] = ["check", "notes", "solution"];

/// A line without its indentation, and without the marks of a list, a quotation or a comment.
fn content(text: &str) -> &str {
    text.trim_start_matches(|c: char| c.is_whitespace() || "->*+#\u{200b}".contains(c))
}

/// Whether a line looks like `show: COMMAND`, however it is indented.
pub(super) fn is_solution_line(text: &str) -> bool {
    content(text).split_once(':').is_some_and(|(key, value)| {
        key.trim().eq_ignore_ascii_case("show") && StepCommand::parse(value.trim()).is_ok()
    })
}

/// Whether a line is an indented `show:`, which in a check block would continue the value above.
/// The command need not be valid, since a mistyped one gives the solution away too.
pub(super) fn is_indented_show(text: &str) -> bool {
    text.starts_with([' ', '\t']) && (content(text).starts_with("show:") || is_solution_line(text))
}

/// Checks a line that goes into the handout of an assignment.
pub(super) fn check_public_line(
    &SourceLine { line, text }: &SourceLine<'_>,
) -> Result<(), GuideError> {
    // A fence that is not at the start of its line opens no block, so nothing hides its content.
    if !text.starts_with(FENCE)
        && let Some(tag) = content(text).strip_prefix(FENCE).map(str::trim)
        && PRIVATE_TAGS.contains(&tag)
    {
        fail_at(
            line,
            format!(
                "students would see this block; start it with {FENCE}{tag} at the start of the \
                 line"
            ),
        )
    } else if is_solution_line(text) {
        fail_at(
            line,
            "students would see this solution; put show: at the start of a line in a check block",
        )
    } else {
        Ok(())
    }
}
