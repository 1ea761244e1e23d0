//! Adds the calls with which `runtime/_tracer.py` follows a handler. Only the debugger's copy of a
//! program has them.
//!
//! They must add no function or lambda, because both copies number their code objects alike.

use crate::compile::{call_expr, call_stmt, number_expr, take_expr};
use ruff_python_ast::visitor::transformer::{self, Transformer};
use ruff_python_ast::{self as ast, AtomicNodeIndex, Expr, ExprContext, Stmt, UnaryOp};
use ruff_text_size::{Ranged, TextRange, TextSize};
use rustpython_vm::compiler::core::SourceFile;
use std::cell::Cell;

/// In the template of a condition, these enclose a clause of `and` or `or`, and the key of an
/// operand.
const CLAUSE: char = '\x01';
const OPERAND: char = '\x02';
/// Separates the key, the source and the operator that [`TraceMarkers::describe_operands`] gives
/// for an operand.
const FIELD: char = '\x03';

pub(crate) struct TraceMarkers<'a> {
    file: &'a SourceFile,
    is_in_function: Cell<bool>,
}

fn text_expr(text: &str, range: TextRange) -> Expr {
    let flags = ast::StringLiteralFlags::empty();
    ast::StringLiteral {
        node_index: AtomicNodeIndex::NONE,
        range,
        value: text.into(),
        flags,
    }
    .into()
}

fn is_docstring(stmt: &Stmt) -> bool {
    matches!(stmt, Stmt::Expr(expr) if expr.value.is_string_literal_expr())
}

/// Whether an expression spells out its own value.
fn is_constant(expr: &Expr) -> bool {
    match expr {
        Expr::UnaryOp(signed) => is_constant(&signed.operand),
        Expr::Tuple(ast::ExprTuple { elts, .. })
        | Expr::List(ast::ExprList { elts, .. })
        | Expr::Set(ast::ExprSet { elts, .. }) => elts.iter().all(is_constant),
        _ => expr.is_literal_expr(),
    }
}

/// The end of a statement, without the statements inside it.
fn header_end(stmt: &Stmt) -> TextSize {
    match stmt {
        Stmt::For(stmt) => stmt.iter.end(),
        Stmt::With(stmt) => stmt.items.last().map_or(stmt.start(), Ranged::end),
        Stmt::Match(stmt) => stmt.subject.end(),
        Stmt::FunctionDef(stmt) => stmt.parameters.end(),
        // A condition has its own marker.
        Stmt::If(_) | Stmt::While(_) | Stmt::Try(_) | Stmt::ClassDef(_) => stmt.start(),
        _ => stmt.end(),
    }
}

/// The text of a condition with placeholders, as far as it is built.
struct Template<'a> {
    source: &'a str,
    text: String,
    end: TextSize,
}

impl Template<'_> {
    fn copy_until(&mut self, end: TextSize) {
        self.text += &self.source[TextRange::new(self.end, end)];
        self.end = end;
    }
}

impl TraceMarkers<'_> {
    pub(crate) fn new(file: &SourceFile) -> TraceMarkers<'_> {
        TraceMarkers {
            file,
            is_in_function: Cell::new(false),
        }
    }

    fn line(&self, offset: TextSize) -> Expr {
        number_expr(
            self.file.to_source_code().line_index(offset).get() as u64,
            TextRange::empty(offset),
        )
    }

    fn statement_marker(&self, start: TextSize, end: TextSize) -> Stmt {
        call_stmt(
            "__trace_statement__",
            vec![self.line(start), self.line(end)],
            TextRange::empty(start),
        )
    }

    fn mark_body(&self, body: &mut Vec<Stmt>) {
        let with_marker =
            |stmt: Stmt| [self.statement_marker(stmt.start(), header_end(&stmt)), stmt];
        *body = std::mem::take(body)
            .into_iter()
            .flat_map(with_marker)
            .collect();
    }

    fn mark_function(&self, function: &mut ast::StmtFunctionDef) {
        let range = function.name.range;
        let end = function.end();
        let docstring = function
            .body
            .first()
            .is_some_and(is_docstring)
            .then(|| function.body.remove(0));
        self.mark_body(&mut function.body);
        let names: Vec<&str> = function
            .parameters
            .iter()
            .map(|p| p.name().as_str())
            .filter(|n| *n != "self")
            .collect();
        let mut args = vec![
            text_expr(function.name.as_str(), range),
            self.line(range.start()),
            self.line(end),
        ];
        args.push(text_expr(&names.join(" "), range));
        let node_index = || AtomicNodeIndex::NONE;
        let ctx = ExprContext::Load;
        args.extend(names.iter().map(|name| {
            ast::ExprName {
                node_index: node_index(),
                range,
                id: (*name).into(),
                ctx,
            }
            .into()
        }));
        let header_end = docstring
            .as_ref()
            .map_or(function.parameters.end(), Ranged::end);
        let markers = [
            call_stmt("__trace_call__", args, range),
            self.statement_marker(range.start(), header_end),
        ];
        function
            .body
            .splice(..0, docstring.into_iter().chain(markers));
    }

    /// `start` is that of the statement or the `elif`.
    fn mark_condition(&self, start: TextSize, test: &mut Expr) {
        // `while True:` has nothing to show.
        if test.is_literal_expr() {
            return;
        }
        let range = test.range();
        let mut template = Template {
            source: self.file.source_text(),
            text: String::new(),
            end: range.start(),
        };
        self.mark_clauses(test, start, &mut template);
        template.copy_until(range.end());
        let text = template
            .text
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ");
        let args = vec![
            self.line(start),
            self.line(range.end()),
            text_expr(&text, range),
            take_expr(test),
        ];
        *test = call_expr("__trace_condition__", args, range);
    }

    fn mark_clauses(&self, expr: &mut Expr, start: TextSize, template: &mut Template<'_>) {
        match expr {
            Expr::BoolOp(clauses) => clauses
                .values
                .iter_mut()
                .for_each(|c| self.mark_clauses(c, start, template)),
            Expr::UnaryOp(not) if not.op == UnaryOp::Not && not.operand.is_bool_op_expr() => {
                self.mark_clauses(&mut not.operand, start, template);
            }
            _ => {
                let range = expr.range();
                template.copy_until(range.start());
                template.text.push(CLAUSE);
                self.mark_operands(expr, start, template);
                template.copy_until(range.end());
                template.text.push(CLAUSE);
            }
        }
    }

    fn mark_operands(&self, expr: &mut Expr, start: TextSize, template: &mut Template<'_>) {
        let range = expr.range();
        let description = self.describe_operands(expr);
        match expr {
            Expr::UnaryOp(not) if not.op == UnaryOp::Not => {
                return self.mark_operands(&mut not.operand, start, template);
            }
            Expr::Compare(comparison) => {
                let operands =
                    std::iter::once(&mut *comparison.left).chain(&mut comparison.comparators);
                operands.for_each(|operand| self.mark_operand(operand, start, template));
            }
            _ => self.mark_operand(expr, start, template),
        }
        *expr = call_expr(
            "__trace_test__",
            vec![
                self.line(start),
                text_expr(&description, range),
                take_expr(expr),
            ],
            range,
        );
    }

    /// A line for each operand of a clause: its key, the operator before it and, unless it is
    /// constant, its source.
    fn describe_operands(&self, clause: &Expr) -> String {
        let Expr::Compare(comparison) = clause else {
            return self.describe_operand("", clause);
        };
        let mut lines = vec![self.describe_operand("", &comparison.left)];
        for (operator, right) in comparison.ops.iter().zip(&comparison.comparators) {
            lines.push(self.describe_operand(operator.as_str(), right));
        }
        lines.join("\n")
    }

    fn describe_operand(&self, operator: &str, operand: &Expr) -> String {
        let source = if is_constant(operand) {
            ""
        } else {
            &self.file.source_text()[operand.range()]
        };
        let source = Vec::from_iter(source.split_whitespace()).join(" ");
        let key = operand.start().to_u32();
        format!("{key}{FIELD}{operator}{FIELD}{source}")
    }

    fn mark_operand(&self, expr: &mut Expr, start: TextSize, template: &mut Template<'_>) {
        let range = expr.range();
        let key = expr.start().to_u32().to_string();
        template.copy_until(range.start());
        template.text += &format!("{OPERAND}{key}{OPERAND}");
        template.end = range.end();
        *expr = call_expr(
            "__trace_operand__",
            vec![text_expr(&key, range), self.line(start), take_expr(expr)],
            range,
        );
    }
}

impl Transformer for TraceMarkers<'_> {
    fn visit_stmt(&self, stmt: &mut Stmt) {
        let was_in_function = self.is_in_function.get();
        let is_in_function =
            stmt.is_function_def_stmt() || (was_in_function && !stmt.is_class_def_stmt());
        self.is_in_function.set(is_in_function);
        transformer::walk_stmt(self, stmt);
        self.is_in_function.set(was_in_function);

        // Only handlers are traced, and not the code that runs when the module loads.
        if !is_in_function {
            return;
        }
        let start = stmt.start();
        match stmt {
            Stmt::FunctionDef(function) => self.mark_function(function),
            Stmt::If(ast::StmtIf {
                test,
                body,
                elif_else_clauses,
                ..
            }) => {
                self.mark_condition(start, test);
                self.mark_body(body);
                for clause in elif_else_clauses {
                    if let Some(test) = &mut clause.test {
                        self.mark_condition(clause.range.start(), test);
                    }
                    self.mark_body(&mut clause.body);
                }
            }
            Stmt::While(ast::StmtWhile {
                test, body, orelse, ..
            }) => {
                self.mark_condition(start, test);
                self.mark_body(body);
                self.mark_body(orelse);
            }
            Stmt::For(ast::StmtFor { body, orelse, .. }) => {
                self.mark_body(body);
                self.mark_body(orelse);
            }
            Stmt::With(with) => self.mark_body(&mut with.body),
            Stmt::Match(choice) => choice
                .cases
                .iter_mut()
                .for_each(|case| self.mark_body(&mut case.body)),
            Stmt::Try(ast::StmtTry {
                body,
                handlers,
                orelse,
                finalbody,
                ..
            }) => {
                let handlers = handlers
                    .iter_mut()
                    .map(|ast::ExceptHandler::ExceptHandler(handler)| &mut handler.body);
                handlers
                    .chain([body, orelse, finalbody])
                    .for_each(|body| self.mark_body(body));
            }
            Stmt::Assert(assertion) => self.mark_condition(start, &mut assertion.test),
            _ => {}
        }
    }
}
