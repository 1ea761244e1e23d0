//! Finds classes and functions in a program's text by indentation, which also works while the text
//! has a syntax error.
//!
//! Lines are counted from 1.

const INDENT_WIDTH: usize = 4;

fn indent_width(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

fn is_code(line: &str) -> bool {
    !line.trim().is_empty() && !line.trim_start().starts_with(['#', ')'])
}

/// The number of the last line of the block that starts at an index.
fn block_end(lines: &[&str], start: usize) -> usize {
    let code = lines
        .iter()
        .enumerate()
        .skip(start + 1)
        .filter(|(_, line)| is_code(line));
    code.take_while(|(_, line)| indent_width(line) > indent_width(lines[start]))
        .last()
        .map_or(start, |(i, _)| i)
        + 1
}

/// The first and last line of the innermost block around a line that starts with `keyword`.
fn block_around(lines: &[&str], line: usize, keyword: &str) -> Option<(usize, usize)> {
    let starts = (0..line.min(lines.len()))
        .rev()
        .filter(|i| lines[*i].trim_start().starts_with(keyword));
    starts
        .map(|start| (start + 1, block_end(lines, start)))
        .find(|(_, last)| *last >= line)
}

/// The first and last line of the function around a line, or else just that line.
pub fn function_around(text: &str, line: u32) -> (u32, u32) {
    let block = block_around(&text.lines().collect::<Vec<_>>(), line as usize, "def ");
    block.map_or((line, line), |(first, last)| (first as u32, last as u32))
}

/// The line of the class `Process`, or else of the first class.
pub fn first_class_line(text: &str) -> u32 {
    let find = |start| text.lines().position(|line| line.starts_with(start));
    find("class Process")
        .or_else(|| find("class "))
        .unwrap_or(0) as u32
        + 1
}

/// Shifts lines so that the first is indented by `spaces`.
pub fn reindent(example: &str, spaces: usize) -> String {
    let shift = |line: &str| {
        format!(
            "{:spaces$}{}",
            "",
            &line[indent_width(example).min(indent_width(line))..]
        )
    };
    example.lines().map(shift).collect::<Vec<_>>().join("\n")
}

/// Inserts an example where its indentation says it belongs: in the module, in a class, or in the
/// method at the cursor. A definition that exists already is left alone. Returns the text and the
/// line for the cursor.
pub fn insert_example(text: &str, cursor: u32, example: &str) -> (String, u32) {
    let mut lines: Vec<&str> = text.lines().collect();
    if let Some(existing) = find_definition(&lines, example) {
        return (text.into(), existing as u32 + 1);
    }

    // Move the cursor up to the nearest line of code. Outside a class, use the first class.
    let cursor = lines
        .iter()
        .take(cursor as usize)
        .rposition(|line| is_code(line))
        .map_or(0, |i| i + 1);
    let enclosing_class = block_around(&lines, cursor, "class ");
    let class =
        enclosing_class.or_else(|| block_around(&lines, first_class_line(text) as usize, "class "));
    let (class_start, class_end) = class.unwrap_or((1, lines.len()));

    let (after, new) = match indent_width(example) {
        // A function goes at the end of the module.
        0 if example.starts_with("def ") || example.starts_with('@') => {
            (lines.len(), format!("\n\n{example}"))
        }
        // Anything else at the top level, such as a constant, goes before the first definition.
        0 => (header_end(&lines, class_start), example.into()),
        // A member of a class goes at the end of the class.
        INDENT_WIDTH => (class_end, format!("\n{example}")),
        // A statement goes below the cursor if that is in a method.
        _ if enclosing_class.is_some() && block_around(&lines, cursor, "def ").is_some() => {
            (cursor, reindent(example, indent_after(&lines, cursor)))
        }
        _ => (class_end, example.into()),
    };
    lines.insert(after, &new);
    let last_new_line = after + new.lines().count();
    (lines.join("\n") + "\n", last_new_line as u32)
}

/// The index of the line that already defines what the example defines. Definitions are compared by
/// their start, such as `def on_start(` or `N =`.
fn find_definition(lines: &[&str], example: &str) -> Option<usize> {
    // A statement inside a method may be repeated.
    if indent_width(example) > INDENT_WIDTH {
        return None;
    }
    let definition = example
        .lines()
        .find(|line| !line.starts_with('@'))
        .unwrap_or(example);
    let start = definition.split_inclusive(['(', '=']).next()?;
    lines.iter().position(|line| line.starts_with(start))
}

/// The last line that is not blank before the first class or function, or 0 if there is none.
fn header_end(lines: &[&str], class_start: usize) -> usize {
    let first_definition = lines
        .iter()
        .position(|line| ["class ", "def ", "@"].iter().any(|s| line.starts_with(s)));
    let header = &lines[..first_definition.unwrap_or(class_start - 1)];
    header
        .iter()
        .rposition(|line| !line.trim().is_empty())
        .map_or(0, |i| i + 1)
}

/// The indentation of a statement that is inserted below a line.
fn indent_after(lines: &[&str], line: usize) -> usize {
    let text = lines[line - 1];
    let opens_block = block_end(lines, line - 1) > line || text.trim_end().ends_with(':');
    indent_width(text) + if opens_block { INDENT_WIDTH } else { 0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "N = 1\n\nclass Process:\n    def a(self):\n        if N:\n\n            \
                        b()\n\ndef c():\n    d()\n";

    #[test]
    fn a_function_ends_at_its_last_line_of_code() {
        assert_eq!(
            [1, 4, 7, 8, 10, 99].map(|line| function_around(TEXT, line)),
            [(1, 1), (4, 7), (4, 7), (8, 8), (9, 10), (99, 99)]
        );
    }

    #[test]
    fn examples_go_where_they_belong() {
        let at = |cursor, example| {
            let (text, line) = insert_example(TEXT, cursor, example);
            (
                line,
                text.lines()
                    .nth(line as usize - 1)
                    .unwrap_or_default()
                    .to_string(),
            )
        };
        assert_eq!(at(10, "M = 2"), (2, "M = 2".into()));
        assert_eq!(
            at(1, "@show_cut\ndef e(p): ..."),
            (14, "def e(p): ...".into())
        );
        assert_eq!(at(1, "@show_cut\ndef c(p): ..."), (9, "def c():".into()));
        assert_eq!(at(10, "N = 2"), (1, "N = 1".into()));
        assert_eq!(
            at(1, "    def e(self): ..."),
            (9, "    def e(self): ...".into())
        );
        assert_eq!(at(5, "        f()"), (6, "            f()".into()));
        assert_eq!(at(10, "        f()"), (8, "        f()".into()));
        assert_eq!(insert_example("", 1, "        f()").1, 1);
    }
}
