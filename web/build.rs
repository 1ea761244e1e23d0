//! Tells the page the file name of the Python interpreter.

#[path = "../xtask/src/python/file_name.rs"]
mod interpreter;

use std::path::Path;

fn main() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    for source in interpreter::SOURCES {
        println!("cargo::rerun-if-changed={}", root.join(source).display());
    }
    let name = interpreter::file_name(&root)
        .unwrap_or_else(|e| panic!("cannot read the interpreter's sources: {e}"));
    println!("cargo::rustc-env=LIGHTCONE_PYTHON_FILE={name}");
}
