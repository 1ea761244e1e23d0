//! Released functions for users' programs.

use lightcone_spec::ProgramError;

/// The line and Python's message in the report of a violation of
/// [`NO_ERRORS`](crate::labs::program::NO_ERRORS).
pub fn parse_error_report(report: &str) -> Option<ProgramError> {
    let (line, message) = report.split_once(" failed on line ")?.1.split_once(": ")?;
    Some(ProgramError {
        line: line.parse().ok()?,
        message: message.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_line_of_the_program_is_found() {
        let error = parse_error_report("P1 failed on line 3: KeyError: 'a'").unwrap();
        assert_eq!((error.line, error.message.as_str()), (3, "KeyError: 'a'"));
        let in_tests = "The rule one failed on line 3 of the tests: KeyError: 'a'";
        assert_eq!(parse_error_report(in_tests), None);
    }
}
