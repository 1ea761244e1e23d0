//! Starts the interpreter, and provides the module `_native` on which `runtime/` and `modules/`
//! build.

use crate::{api, compile, json, library, limits, watchdog, write_barrier};
use rustpython_vm::builtins::PyCode;
use rustpython_vm::common::rc::PyRc;
use rustpython_vm::compiler::Mode;
use rustpython_vm::function::IntoPyNativeFn;
use rustpython_vm::{
    AsObject, Interpreter, PyObject, PyObjectRef, PyRef, PyResult, Settings, VirtualMachine, import,
};

/// Names and sources, from `build.rs`.
const MODULES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/modules.rs"));

/// An interpreter that can import only [`MODULES`] and pure built-in modules.
pub(crate) fn new_interpreter() -> Interpreter {
    let mut settings = Settings::default();
    settings.hash_seed = Some(0);
    settings.install_signal_handlers = false;
    let interpreter = Interpreter::with_init(settings, |vm| {
        // Even without the feature `host_env`, these expose the clock and the platform of the build.
        let state = PyRc::get_mut(&mut vm.state)
            .expect("the interpreter's state is not shared during initialisation");
        state.module_defs.retain(|name, _| {
            !["time", "marshal"].contains(name) && !name.starts_with("_sysconfig")
        });
    });
    interpreter.enter(|vm| {
        vm.recursion_limit.set(limits::CALL_DEPTH_MAX);
        limits::limit_hashing(vm);
        limits::limit_ranges(vm);
        vm.expect_pyresult(install_runtime(vm), "the runtime starts");
    });
    interpreter
}

/// A function of a module in `runtime/`. Those for the debugger and for tests are imported when
/// they are first needed.
pub(crate) fn runtime_function(
    module: &'static str,
    function: &'static str,
    vm: &VirtualMachine,
) -> PyResult {
    let imported = vm.sys_module.get_attr("modules", vm)?.get_item(module, vm);
    imported
        .or_else(|_| vm.import(module, 0))?
        .get_attr(function, vm)
}

/// Adds a function to a module.
pub(crate) fn define_function<Kind>(
    module: &PyObject,
    name: &'static str,
    function: impl IntoPyNativeFn<Kind>,
    vm: &VirtualMachine,
) -> PyResult<()> {
    module.set_attr(name, vm.new_function(name, function), vm)
}

fn install_runtime(vm: &VirtualMachine) -> PyResult<()> {
    let module: PyObjectRef = vm.new_module("_native", vm.ctx.new_dict(), None).into();
    api::define_all(&module, vm)?;
    library::define_all(&module, vm)?;
    define_function(&module, "step", limits::count_step, vm)?;
    define_function(&module, "multiply", limits::checked_multiply, vm)?;
    define_function(&module, "power", limits::checked_power, vm)?;
    define_function(&module, "shift", limits::checked_shift, vm)?;
    define_function(&module, "search", limits::count_searched_items, vm)?;
    define_function(&module, "scan", limits::count_scanned_items, vm)?;
    define_function(&module, "note_line", watchdog::record_line, vm)?;
    define_function(&module, "note_write", write_barrier::note_write, vm)?;
    define_function(
        &module,
        "note_attribute_update",
        write_barrier::note_attribute_update,
        vm,
    )?;
    define_function(
        &module,
        "note_item_update",
        write_barrier::note_item_update,
        vm,
    )?;
    define_function(&module, "set_clock", watchdog::set_clock_running, vm)?;
    define_function(&module, "compile_snippet", compile::compile_snippet, vm)?;
    define_function(&module, "compile_module", compile_module, vm)?;
    define_function(
        &module,
        "to_json",
        |value: PyObjectRef, vm: &VirtualMachine| json::to_json(&value, vm),
        vm,
    )?;
    define_function(
        &module,
        "distance",
        |a: String, b: String| strsim::osa_distance(&a, &b),
        vm,
    )?;
    define_function(vm.builtins.as_object(), "len", limits::length, vm)?;
    vm.sys_module
        .get_attr("modules", vm)?
        .set_item("_native", module, vm)?;
    let importer =
        compile_module("_importer".into(), vm)?.expect("build.rs embeds runtime/_importer.py");
    import::import_code_obj(vm, "_importer", importer, false)?;
    vm.import("_loader", 0).map(drop)
}

fn compile_module(name: String, vm: &VirtualMachine) -> PyResult<Option<PyRef<PyCode>>> {
    let Some((_, source)) = MODULES.iter().find(|(module_name, _)| *module_name == name) else {
        return Ok(None);
    };
    let code = rustpython_vm::compiler::compile(source, Mode::Exec, &name, vm.compile_opts());
    Ok(Some(vm.ctx.new_code(code.map_err(|error| {
        vm.new_syntax_error(&error, Some(source))
    })?)))
}
