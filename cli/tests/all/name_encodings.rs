//! `lightcone grade` decodes the names in archives that are not in UTF-8.

use crate::common::{lightcone_command, stderr, stdout, temp_path};
use lightcone_base::table::read_csv;
use std::fs;
use yore::code_pages::CP850;

const ASSIGNMENT: &str = "---\ntitle: T\nkind: assignment\n---\n## Crash\n```do\nload vector-clocks/textbook\n```\n\
    ```check\nuntil: where 1 down\nallow: crash\nshow: act crash P1\n```\n";

/// A ZIP archive with one empty file.
fn archive_with(name: &[u8]) -> Result<Vec<u8>, rawzip::Error> {
    let mut archive = rawzip::ZipArchiveWriter::new(Vec::new());
    let (mut entry, config) = archive
        .new_file(rawzip::path::EntryPath::verbatim(name))
        .start()?;
    let (_, descriptor) = config.wrap(&mut entry).finish()?;
    entry.finish(descriptor)?;
    archive.finish()
}

/// Checks each name alone, and all of them as one class. Each gets an archive, because that is what
/// an encoding is guessed for.
fn assert_decoded(folder: &str, names: &str, encode: impl Fn(&str) -> Vec<u8>) {
    let folder = temp_path(folder);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir(&folder).expect("the temporary folder is writable");
    fs::write(folder.join("assignment.md"), ASSIGNMENT).expect("the folder is writable");
    let mut expected = vec!["File".to_string()];
    for (n, name) in names.split(", ").chain([names]).enumerate() {
        let archive = archive_with(&encode(name)).expect("writing to memory cannot fail");
        fs::write(folder.join(format!("{n:02}.zip")), archive).expect("the folder is writable");
        expected.push(format!("{n:02}.zip/{name}"));
    }
    let output = lightcone_command()
        .arg("grade")
        .arg(folder)
        .args(["-o", "-"])
        .output()
        .expect("it starts");
    assert!(output.status.success(), "{}", stderr(&output));
    let table = stdout(&output);
    let rows = read_csv(&table, b',');
    assert_eq!(
        Vec::from_iter(rows.iter().map(|row| row.cells[3].as_str())),
        expected
    );
}

#[test]
fn western_names_are_read_in_the_code_page_of_the_zip_format() {
    let names = "Müller/Möller.py, Søren/João.py, Weiß/a.py, Weiß/Jääskeläinen.py, Çelik, Émile, \
                 Óscar, Ødegaard, Øystein Håland, Inês Simões, Niccolò Calì, MUÑOZ, Loïc, \
                 Þórður, Tõnu, geändert, Mª José, 1º trabalho, Exercício nº 2, Lê";
    assert_decoded("dos", names, |name| CP850.encode_lossy(name, b'?').into());
}

#[test]
fn names_in_other_scripts_are_decoded() {
    for (encoding, names) in [
        (encoding_rs::IBM866, "Иванова Мария/lock.py, Денис Кравчук"),
        (encoding_rs::SHIFT_JIS, "田中さくら/レポートの課題.py"),
        (encoding_rs::GBK, "王小明/作业.py"),
        (encoding_rs::EUC_KR, "김민준/과제.py"),
    ] {
        assert_decoded("other", names, |name| encoding.encode(name).0.into());
    }
}
