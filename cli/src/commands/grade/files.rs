//! Finds the files that students handed in, in folders and in ZIP archives.
//!
//! Moodle's download has a folder or a name prefix for each student, and Canvas's has a name
//! prefix. In both, a student's file may be an archive too. Archives are unpacked in memory, so
//! their paths never reach the file system.

use super::layout::{moodle_student, remove_clutter, split_path};
use super::names::decode_names;
use crate::terminal::{Context, Failure, warn};
use flate2::read::DeflateDecoder;
use lightcone_base::format::with_thousands;
use rawzip::extra_fields::ExtraFieldId;
use rawzip::{
    CompressionMethod, RECOMMENDED_BUFFER_SIZE, ReaderAt, ZipArchive, ZipArchiveEntryWayfinder,
    ZipFileHeaderRecord,
};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Cursor, Read, Seek};
use std::path::{Path, PathBuf};

/// Deeper folders of an archive are left out of a path, since the work on a path grows with the
/// square of its length.
const PATH_PARTS_MAX: usize = 64;

/// What an archive may unpack to.
#[derive(Clone, Copy)]
struct Quota {
    bytes: u64,
    files: usize,
}

/// For the archive that is named on the command line.
const DOWNLOAD_QUOTA: Quota = Quota {
    bytes: 1 << 30,
    files: 100_000,
};
/// For any other, so that one student cannot use up the quota of the class.
const STUDENT_QUOTA: Quota = Quota {
    bytes: 64 << 20,
    files: 1_000,
};

/// A file that was handed in.
pub(super) struct HandedIn {
    /// Its path below the folder or the archive, for the table.
    pub name: String,
    pub content: Content,
}

pub(super) enum Content {
    OnDisk(PathBuf),
    Unpacked(Vec<u8>),
    /// A file of an archive that is not worth unpacking, or an empty folder or archive.
    Skipped,
    /// A clause that says why.
    Unreadable(String),
}

pub(super) fn has_extension(name: &str, known: &[&str]) -> bool {
    name.rsplit_once('.')
        .is_some_and(|(_, extension)| known.iter().any(|k| extension.eq_ignore_ascii_case(k)))
}

/// The files below a folder in sorted order, or the file itself.
pub(super) fn list(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let mut paths = Vec::new();
    if folder.is_file() {
        paths.push(folder.into());
    } else {
        collect_files(folder, &mut paths).in_file(folder)?;
    }
    paths.sort();
    Ok(paths)
}

/// Lists the files below a folder. An empty or unreadable subfolder is listed itself, so that its
/// student gets a row.
fn collect_files(folder: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let before = files.len();
        if !entry.file_type()?.is_dir()
            || collect_files(&entry.path(), files).is_err()
            || files.len() == before
        {
            files.push(entry.path());
        }
    }
    Ok(())
}

/// Removes from `paths` those that are the same file as one of `excluded`, or inside it.
pub(super) fn exclude(paths: &mut Vec<PathBuf>, excluded: &[Option<&PathBuf>]) {
    let excluded: Vec<PathBuf> = excluded
        .iter()
        .filter_map(|path| (*path)?.canonicalize().ok())
        .collect();
    paths.retain(|path| {
        !path
            .canonicalize()
            .is_ok_and(|path| excluded.iter().any(|other| path.starts_with(other)))
    });
}

/// Which files of an archive to unpack.
pub(super) struct Unpacker {
    pub is_wanted: fn(&str) -> bool,
    pub file_bytes_max: u64,
}

impl Unpacker {
    /// Names the `paths` that [`list`] found in `folder`, and replaces each archive with its files.
    pub(super) fn expand(
        &self,
        folder: &Path,
        paths: &[PathBuf],
    ) -> Result<Vec<HandedIn>, Failure> {
        let unpack = |path: &Path, quota| {
            let file = File::open(path).map_err(|e| e.to_string())?;
            self.unpack(&path.to_string_lossy(), file, quota, false)
        };
        let mut files = Vec::new();
        for (name, path) in name_paths(folder, paths) {
            match path {
                None => files.push(HandedIn {
                    content: Content::OnDisk(folder.join(&name)),
                    name,
                }),
                Some(path) if !has_extension(&name, &["zip"]) || !path.is_file() => {
                    files.push(HandedIn {
                        name,
                        content: Content::OnDisk(path.clone()),
                    })
                }
                Some(path) if path == folder => {
                    files.extend(unpack(path, DOWNLOAD_QUOTA).in_file(path)?)
                }
                Some(path) => files.extend(below(name, unpack(path, STUDENT_QUOTA))),
            }
        }
        remove_unpacked_archives(&mut files);
        Ok(files)
    }

    /// The files of an archive in sorted order. The error is a clause.
    fn unpack(
        &self,
        path: &str,
        reader: impl Read + Seek,
        quota: Quota,
        is_nested: bool,
    ) -> Result<Vec<HandedIn>, String> {
        let not_an_archive = |_| "it is not a ZIP archive, or it is damaged";
        let mut buffer = vec![0; RECOMMENDED_BUFFER_SIZE];
        let archive = ZipArchive::from_seekable(reader, &mut buffer).map_err(not_an_archive)?;
        let mut files = Vec::new();
        let mut total_bytes = 0;
        for (name, location) in list_members(path, &archive, &mut buffer).map_err(not_an_archive)? {
            let is_archive = has_extension(&name, &["zip"]);
            let bytes_max = if is_archive {
                STUDENT_QUOTA.bytes
            } else {
                self.file_bytes_max
            };
            let content = match location {
                Some(_) if is_archive && is_nested => {
                    Content::Unreadable("it is nested in too many archives".into())
                }
                Some(location) if is_archive || (self.is_wanted)(&name) => {
                    let mut bytes = Vec::new();
                    let result = read_member(&archive, location, bytes_max, &mut bytes);
                    total_bytes += bytes.len() as u64;
                    result.map_or_else(Content::Unreadable, |()| Content::Unpacked(bytes))
                }
                _ => Content::Skipped,
            };
            match content {
                Content::Unpacked(bytes) if is_archive => {
                    let unpacked = self.unpack(&name, Cursor::new(bytes), STUDENT_QUOTA, true);
                    let inner = below(name, unpacked);
                    total_bytes += inner.iter().map(HandedIn::unpacked_bytes).sum::<u64>();
                    files.extend(inner);
                }
                content => files.push(HandedIn { name, content }),
            }
            if total_bytes > quota.bytes {
                return Err(format!(
                    "it unpacks to more than {} MB; unpack it yourself",
                    quota.bytes >> 20
                ));
            } else if files.len() > quota.files {
                return Err(format!(
                    "it has more than {} files; unpack it yourself",
                    with_thousands(quota.files as u64)
                ));
            }
        }
        Ok(files)
    }
}

/// The names of the files on disk with their paths, and of the empty folders without.
fn name_paths<'a>(folder: &Path, paths: &'a [PathBuf]) -> Vec<(String, Option<&'a PathBuf>)> {
    let relative = |path: &'a PathBuf| {
        let inside = match path.strip_prefix(folder) {
            Ok(inside) if path != folder => inside,
            _ => path.as_path(),
        };
        inside.as_os_str().as_encoded_bytes()
    };
    let names = decode_names(&Vec::from_iter(paths.iter().map(relative)), |warning| {
        warn(format!("{}: {warning}", folder.display()))
    });
    let entry = |(name, path): (String, &'a PathBuf)| {
        let name = name.replace(std::path::MAIN_SEPARATOR, "/");
        (name, (!path.is_dir()).then_some(path))
    };
    let entries = names.into_iter().zip(paths).map(entry).collect();
    if folder.is_file() {
        entries
    } else {
        remove_clutter(entries, warn)
    }
}

/// Removes each archive whose files also lie beside it, so that its student is not graded twice.
fn remove_unpacked_archives(files: &mut Vec<HandedIn>) {
    let by_name: BTreeMap<&str, &HandedIn> = files
        .iter()
        .map(|file| (file.name.as_str(), file))
        .collect();
    let mut is_unpacked = BTreeMap::<String, bool>::new();
    for file in files
        .iter()
        .filter(|file| !matches!(file.content, Content::Skipped))
    {
        let Some((archive, member)) = split_at_archive(&file.name) else {
            continue;
        };
        let has_copy_in = |folder: &str| {
            let copy = by_name.get(format!("{folder}/{member}").trim_start_matches('/'));
            matches!((copy, &file.content), (Some(copy), Content::Unpacked(bytes)) if copy.has_content(bytes))
        };
        let folder = split_path(archive).0;
        let stem = &archive[..archive.len() - ".zip".len()];
        // A copy right beside the archive counts only if a path names the student. Otherwise it
        // may be another student's.
        let names_student = moodle_student(folder).is_some()
            || moodle_student(member).is_some()
            || member.split('/').next() == Some(split_path(stem).1);
        let has_copy = has_copy_in(stem) || (names_student && has_copy_in(folder));
        *is_unpacked.entry(archive.into()).or_insert(true) &= has_copy;
    }

    is_unpacked.retain(|_, is_unpacked| *is_unpacked);
    for archive in is_unpacked.keys() {
        warn(format!(
            "{archive}: skipped, because the same files are unpacked beside it"
        ));
    }
    files.retain(|file| {
        split_at_archive(&file.name).is_none_or(|(archive, _)| !is_unpacked.contains_key(archive))
    });
}

/// The outermost archive in a path, and the path within it.
fn split_at_archive(path: &str) -> Option<(&str, &str)> {
    let end = path.to_ascii_lowercase().find(".zip/")? + ".zip".len();
    Some((&path[..end], &path[end + 1..]))
}

impl HandedIn {
    fn has_content(&self, expected: &[u8]) -> bool {
        match &self.content {
            Content::Unpacked(bytes) => bytes == expected,
            Content::OnDisk(path) => {
                path.metadata()
                    .is_ok_and(|file| file.is_file() && file.len() == expected.len() as u64)
                    && fs::read(path).is_ok_and(|bytes| bytes == expected)
            }
            _ => false,
        }
    }

    fn unpacked_bytes(&self) -> u64 {
        if let Content::Unpacked(bytes) = &self.content {
            bytes.len() as u64
        } else {
            0
        }
    }
}

/// The files of an archive under its name. An empty or unusable archive is listed itself, so that
/// it is noticed.
fn below(archive: String, files: Result<Vec<HandedIn>, String>) -> Vec<HandedIn> {
    match files {
        Ok(files) if files.is_empty() => vec![HandedIn {
            name: archive,
            content: Content::Skipped,
        }],
        Ok(files) => files
            .into_iter()
            .map(|f| HandedIn {
                name: format!("{archive}/{}", f.name),
                ..f
            })
            .collect(),
        Err(problem) => vec![HandedIn {
            name: archive,
            content: Content::Unreadable(problem),
        }],
    }
}

/// Where a file is in an archive, and how it is compressed.
type Location = (ZipArchiveEntryWayfinder, CompressionMethod);

/// The sorted names of an archive's files with their locations, and of its empty folders without.
fn list_members(
    path: &str,
    archive: &ZipArchive<impl ReaderAt>,
    buffer: &mut [u8],
) -> Result<Vec<(String, Option<Location>)>, rawzip::Error> {
    let mut members = Vec::new();
    let mut entries = archive.entries(buffer);
    while let Some(entry) = entries.next_entry()? {
        members.push((
            member_name(&entry),
            (entry.wayfinder(), entry.compression_method()),
        ));
    }

    let warn_here = |warning: String| warn(format!("{path}: {warning}"));
    let raw_names = Vec::from_iter(members.iter().map(|(name, _)| name.as_slice()));
    let names = decode_names(&raw_names, warn_here);

    let mut named = Vec::new();
    for (name, (_, location)) in names.into_iter().zip(members) {
        let is_file = !name.ends_with(['/', '\\']);
        named.push((normalize_member_path(&name), is_file.then_some(location)));
    }
    Ok(remove_clutter(named, warn_here))
}

/// Joins the parts of a path with `/`, without `.` and `..`. A very deep path keeps only its first
/// folders and its last part.
fn normalize_member_path(name: &str) -> String {
    let mut parts = name
        .split(['/', '\\'])
        .filter(|part| !["", ".", ".."].contains(part));
    let last = parts.next_back();
    let parts: Vec<&str> = parts.take(PATH_PARTS_MAX).chain(last).collect();
    parts.join("/")
}

/// Prefers the UTF-8 name that some programs add to one in a code page. It is valid while its
/// checksum matches that one.
fn member_name(entry: &ZipFileHeaderRecord<'_>) -> Vec<u8> {
    const VERSION: u8 = 1;
    let name = entry.file_path().as_bytes().to_vec();
    let field = entry
        .extra_fields()
        .find(|(id, _)| *id == ExtraFieldId::INFO_ZIP_UNICODE_PATH);
    let unicode = field.and_then(|(_, data)| {
        data.strip_prefix(&[VERSION])?
            .strip_prefix(&rawzip::crc32(&name).to_le_bytes())
    });
    unicode
        .filter(|unicode| !unicode.is_empty())
        .map_or(name, <[u8]>::to_vec)
}

/// Counts the bytes as they come, because the size that an archive states may be false.
fn read_member(
    archive: &ZipArchive<impl ReaderAt>,
    (wayfinder, compression): Location,
    bytes_max: u64,
    bytes: &mut Vec<u8>,
) -> Result<(), String> {
    let member = archive.get_entry(wayfinder).map_err(|_| "it is damaged")?;
    let reader: Box<dyn Read> = match compression {
        CompressionMethod::STORE => Box::new(member.reader()),
        CompressionMethod::DEFLATE => Box::new(DeflateDecoder::new(member.reader())),
        _ => return Err("it is encrypted, or compressed with another method than Deflate".into()),
    };
    member
        .verifying_reader(reader)
        .take(bytes_max + 1)
        .read_to_end(bytes)
        .map_err(|_| "it is damaged or encrypted")?;
    if bytes.len() as u64 > bytes_max {
        Err(format!("it is larger than {} MB", bytes_max >> 20))
    } else {
        Ok(())
    }
}
