//! Finds out which objects a handler or rule may have changed, so that the rest of a large memory
//! need not be compared.
//!
//! RustPython has no hook for this, so the compiler passes the target of every write in a program
//! to [`note_write`]. Library code is not instrumented. Objects inside a library's objects are
//! therefore always compared, and so is everything in a program that uses one of the few other ways
//! to change an object.

use crate::compile::{call_expr, take_expr, wrap_in_call};
use ruff_python_ast::{self as ast, AtomicNodeIndex, Expr, ExprContext, Operator, Stmt};
use ruff_text_size::Ranged;
use rustpython_vm::builtins::{PyDict, PyStrRef, PyType};
use rustpython_vm::{AsObject, PyObject, PyObjectRef, VirtualMachine};
use std::cell::RefCell;

/// The methods that change a list, dict or set.
const WRITING_METHODS: &str = "__init__ add append clear difference_update discard extend insert \
                               intersection_update pop popitem remove reverse setdefault sort \
                               symmetric_difference_update update";
/// The modules, functions and classes that can change their arguments, or reach a method without
/// naming it.
const UNSEEN_WRITERS: &str =
    "ChainMap bisect cached_property delattr eval exec getattr heapq operator setattr shuffle vars";
/// All other names with two underscores at each end count as unseen writers.
const HARMLESS_SPECIAL_NAMES: [&str; 5] =
    ["__class__", "__doc__", "__init__", "__name__", "__slots__"];
/// With more writes than this, comparing everything is cheaper than remembering them.
const WRITES_MAX: usize = 10_000;

/// What may have changed.
#[derive(Default)]
pub(crate) struct Writes {
    pub(crate) addresses: Vec<usize>,
    pub(crate) is_everything: bool,
}

thread_local! {
    static WRITES: RefCell<Writes> = RefCell::default();
}

/// The writes since the last call.
pub(crate) fn take_writes() -> Writes {
    WRITES.take()
}

fn record(object: Option<&PyObject>) {
    WRITES.with_borrow_mut(|writes| match object {
        Some(object) if writes.addresses.len() < WRITES_MAX => {
            writes.addresses.push(object.get_id());
        }
        _ => writes.is_everything = true,
    });
}

/// Returns the object that is about to change. A class may stand for any of its instances, as in
/// `list.append(log, 1)`.
pub(crate) fn note_write(object: PyObjectRef, vm: &VirtualMachine) -> PyObjectRef {
    let types = &vm.ctx.types;
    let is_container_class = object.downcastable::<PyType>()
        && [types.list_type, types.dict_type, types.set_type]
            .iter()
            .any(|class| object.is(*class));
    record((!is_container_class).then_some(&object));
    object
}

/// For `object.name += value`, which also changes the attribute's value if that is a container.
pub(crate) fn note_attribute_update(
    object: PyObjectRef,
    name: PyStrRef,
    vm: &VirtualMachine,
) -> PyObjectRef {
    let is_computed = vm
        .ctx
        .interned_str(&*name)
        .is_none_or(|name| object.class().has_attr(name));
    let value = match object.dict() {
        Some(dict) if !is_computed => dict.get_item_opt(&*name, vm).ok().flatten(),
        _ => None,
    };
    record(value.as_deref());
    note_write(object, vm)
}

/// For `object[key] += value`.
pub(crate) fn note_item_update(object: PyObjectRef, vm: &VirtualMachine) -> PyObjectRef {
    if object.class().is(vm.ctx.types.list_type) || object.downcastable::<PyDict>() {
        object
            .gc_get_referents()
            .iter()
            .filter(|item| item.is_gc_tracked())
            .for_each(|item| record(Some(item)));
    } else {
        record(None);
    }
    note_write(object, vm)
}

fn is_listed(name: &str, list: &str) -> bool {
    list.split_whitespace().any(|listed| listed == name)
}

fn is_unseen_writer(name: &str) -> bool {
    let is_special =
        name.starts_with("__") && name.ends_with("__") && !HARMLESS_SPECIAL_NAMES.contains(&name);
    is_special || is_listed(name, UNSEEN_WRITERS)
}

/// Whether a statement imports something that can change objects without [`note_write`].
pub(crate) fn imports_unseen_writer(stmt: &Stmt) -> bool {
    match stmt {
        Stmt::Import(ast::StmtImport { names, .. }) => {
            names.iter().any(|alias| is_unseen_writer(&alias.name))
        }
        Stmt::ImportFrom(ast::StmtImportFrom { module, names, .. }) => {
            module
                .as_ref()
                .is_some_and(|module| is_listed(module, UNSEEN_WRITERS))
                || names.iter().any(|alias| is_unseen_writer(&alias.name))
        }
        _ => false,
    }
}

/// Whether an expression is something that can change objects without [`note_write`].
pub(crate) fn names_unseen_writer(expr: &Expr) -> bool {
    match expr {
        // The compiler's own calls have names of this form.
        Expr::Name(name) => {
            is_listed(&name.id, UNSEEN_WRITERS)
                || ["__builtins__", "__import__"].contains(&&*name.id)
        }
        Expr::Attribute(ast::ExprAttribute { value, attr, .. }) => {
            let is_of_class = value
                .as_name_expr()
                .is_some_and(|name| ["list", "dict", "set"].contains(&&*name.id));
            is_unseen_writer(attr) || (is_of_class && is_listed(attr, WRITING_METHODS))
        }
        _ => false,
    }
}

/// Reports the target of an assignment, a deletion or a method that writes.
pub(crate) fn instrument_expr(expr: &mut Expr) {
    match expr {
        Expr::Attribute(ast::ExprAttribute {
            value, attr, ctx, ..
        }) if *ctx != ExprContext::Load || is_listed(attr, WRITING_METHODS) => {
            wrap_in_call("__write__", value)
        }
        Expr::Subscript(ast::ExprSubscript {
            value,
            ctx: ExprContext::Store | ExprContext::Del,
            ..
        }) => wrap_in_call("__write__", value),
        _ => {}
    }
}

/// Reports the value that an operator such as `+=` may change in place. For a variable, it returns
/// an expression that has to be evaluated first.
pub(crate) fn instrument_update(
    ast::StmtAugAssign {
        target, op, value, ..
    }: &mut ast::StmtAugAssign,
) -> Option<Expr> {
    // No container accepts these, and counters are updated in the innermost loops.
    if matches!(op, Operator::Add | Operator::Sub) && value.is_number_literal_expr() {
        return None;
    }
    let range = target.range();
    match &mut **target {
        Expr::Attribute(ast::ExprAttribute { value, attr, .. }) => {
            let flags = ast::StringLiteralFlags::empty();
            let name = ast::StringLiteral {
                node_index: AtomicNodeIndex::NONE,
                range,
                value: attr.as_str().into(),
                flags,
            };
            **value = call_expr(
                "__update_attribute__",
                vec![take_expr(value), name.into()],
                range,
            );
        }
        Expr::Subscript(subscript) => wrap_in_call("__update_item__", &mut subscript.value),
        Expr::Name(name) => {
            let variable = ast::ExprName {
                ctx: ExprContext::Load,
                ..name.clone()
            };
            return Some(call_expr("__write__", vec![variable.into()], range));
        }
        _ => {}
    }
    None
}
