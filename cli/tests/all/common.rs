//! Shared helpers: run the program, create its files and read its output.

use serde_json::Value;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

/// A command that starts the program.
pub(crate) fn lightcone_command() -> Command {
    Command::new(env!("CARGO_BIN_EXE_lightcone"))
}

/// Runs the program.
pub(crate) fn lightcone(args: &[&str]) -> Output {
    lightcone_command()
        .args(args)
        .output()
        .expect("the program starts")
}

/// Starts the program with pipes for its input and output.
pub(crate) fn spawn_with_pipes(args: &[&str]) -> Child {
    let mut command = lightcone_command();
    command
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    command.spawn().expect("the program starts")
}

/// Runs the program with `input` on standard input.
pub(crate) fn lightcone_with_stdin(args: &[&str], input: impl AsRef<[u8]>) -> Output {
    let mut child = spawn_with_pipes(args);
    // The write may fail if the program rejects its arguments and exits.
    let _ = child
        .stdin
        .take()
        .expect("standard input is piped")
        .write_all(input.as_ref());
    child.wait_with_output().expect("the program ends")
}

/// The temporary folder of the running test's module. Modules run concurrently and may use the same
/// file names.
pub(crate) fn temp_folder() -> PathBuf {
    // The test harness names each thread after its test.
    let thread = std::thread::current();
    let module = thread
        .name()
        .and_then(|test| test.split("::").next())
        .unwrap_or("main");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(module);
    std::fs::create_dir_all(&folder).expect("the temporary folder is writable");
    folder
}

pub(crate) fn temp_path(name: &str) -> PathBuf {
    temp_folder().join(name)
}

/// Writes a temporary file and returns its path.
pub(crate) fn temp_file(name: &str, text: &str) -> String {
    let path = temp_path(name);
    std::fs::write(&path, text).expect("the temporary folder is writable");
    path.to_str().expect("the path is UTF-8").into()
}

/// A compressed ZIP archive. A name that ends in `/` is a folder.
pub(crate) fn zip_archive(files: &[(&str, &[u8])]) -> Vec<u8> {
    let write = || -> Result<Vec<u8>, rawzip::Error> {
        let mut archive = rawzip::ZipArchiveWriter::new(Vec::new());
        for (name, bytes) in files {
            if name.ends_with('/') {
                archive.new_dir(*name).create()?;
                continue;
            }
            let file = archive.new_file(rawzip::path::EntryPath::verbatim(name.as_bytes()));
            let (mut entry, config) = file
                .compression_method(rawzip::CompressionMethod::DEFLATE)
                .start()?;
            let mut writer = config.wrap(flate2::write::DeflateEncoder::new(
                &mut entry,
                flate2::Compression::fast(),
            ));
            writer.write_all(bytes)?;
            let (encoder, descriptor) = writer.finish()?;
            encoder.finish()?;
            entry.finish(descriptor)?;
        }
        archive.finish()
    };
    write().expect("writing to memory cannot fail")
}

/// An Excel workbook with one sheet of text cells.
pub(crate) fn xlsx_workbook(rows: &[&[&str]]) -> Vec<u8> {
    let cell = |text: &&str| format!(r#"<c t="inlineStr"><is><t>{text}</t></is></c>"#);
    let rows: Vec<String> = rows
        .iter()
        .map(|row| row.iter().map(cell).collect())
        .collect();
    let relationship = |kind: &str, path: &str| {
        format!(
            r#"<Relationships><Relationship Id="a" Type="/relationships/{kind}" Target="{path}"/></Relationships>"#
        )
    };
    zip_archive(&[
        (
            "xl/workbook.xml",
            br#"<workbook><sheet name="A" r:id="a"/></workbook>"#,
        ),
        (
            "_rels/.rels",
            relationship("officeDocument", "xl/workbook.xml").as_bytes(),
        ),
        (
            "xl/_rels/workbook.xml.rels",
            relationship("worksheet", "a.xml").as_bytes(),
        ),
        (
            "xl/a.xml",
            format!(
                "<sheetData><row>{}</row></sheetData>",
                rows.join("</row><row>")
            )
            .as_bytes(),
        ),
    ])
}

pub(crate) fn stdout(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).expect("standard output is UTF-8")
}

pub(crate) fn stderr(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("standard error is UTF-8")
}

pub(crate) fn stdout_json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|e| panic!("{e}: {}{}", stdout(output), stderr(output)))
}

/// The path of a file in the external test data, located as in the core tests.
pub(crate) fn shared_data(file: &str) -> PathBuf {
    let default_folder = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../../shared/data");
    std::env::var_os("LIGHTCONE_DATA")
        .map_or_else(default_folder, PathBuf::from)
        .join(file)
}
