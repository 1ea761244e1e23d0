//! Lists the Python modules that are built into the interpreter.
//!
//! RustPython can only freeze its whole standard library, which is fifteen times the size of this
//! selection.

use std::fmt::Write;
use std::path::{Path, PathBuf};

/// The modules that programs may import (see `runtime/_importer.py`), and those that they import in
/// turn.
const STDLIB_MODULES: &str = "__future__ _ast_unparse _collections_abc _pydatetime _weakrefset abc annotationlib ast \
     base64 bisect codecs collections collections._defaultdict contextlib copy copyreg \
     dataclasses datetime enum fractions functools graphlib heapq hmac json json.decoder \
     json.encoder json.scanner keyword numbers operator pprint random re re._casefix re._compiler \
     re._constants re._parser reprlib secrets statistics string textwrap types typing weakref";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut table = String::new();
    let mut add = |name: &str, file: &Path| writeln!(table, "({name:?}, include_str!({file:?})),");
    for name in STDLIB_MODULES.split_whitespace() {
        let path = Path::new(rustpython_pylib::LIB_PATH).join(name.replace('.', "/"));
        add(
            name,
            &if path.is_dir() {
                path.join("__init__.py")
            } else {
                path.with_extension("py")
            },
        )?;
    }
    for folder in ["modules", "runtime"] {
        println!("cargo:rerun-if-changed={folder}");
        let entries = std::fs::read_dir(std::path::absolute(folder)?)?;
        let mut files = entries
            .map(|entry| Ok(entry?.path()))
            .collect::<std::io::Result<Vec<_>>>()?;
        files.sort();
        for file in files
            .iter()
            .filter(|file| file.extension().is_some_and(|extension| extension == "py"))
        {
            add(
                &file.file_stem().unwrap_or_default().to_string_lossy(),
                file,
            )?;
        }
    }
    Ok(std::fs::write(
        PathBuf::from(std::env::var("OUT_DIR")?).join("modules.rs"),
        format!("&[{table}]"),
    )?)
}
