//! Checks the guides, and writes them, their index and the glossary into the site's `guides` folder.
//!
//! Trunk runs this before it builds the page, with the site's folder in `TRUNK_STAGING_DIR`. An error stops the build
//! and names the file and line.

use lightcone_core::base::json::JsonObject;
use lightcone_guides::logs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

fn main() -> ExitCode {
    let named = std::env::args_os().nth(1).or_else(|| std::env::var_os("TRUNK_STAGING_DIR"));
    let Some(site) = named.map(PathBuf::from) else {
        eprintln!("usage: lightcone-guides SITE_FOLDER");
        return ExitCode::from(2);
    };
    match write_all(&site.join("guides")) {
        Ok(()) => ExitCode::SUCCESS,
        Err(what) => {
            eprintln!("{what}");
            ExitCode::FAILURE
        }
    }
}

fn write_all(to: &Path) -> Result<(), String> {
    let wrong = |e: std::io::Error| format!("cannot write to {}: {e}", to.display());
    std::fs::create_dir_all(to).map_err(wrong)?;
    let mut index = JsonObject::new();
    for (id, path) in lightcone_guides::files()? {
        let guide = lightcone_guides::build(&path)?;
        index.int(&id, guide.steps.len() as u64);
        // Some hosts convert .md files to HTML or refuse to serve them.
        std::fs::write(to.join(format!("{id}.txt")), guide.handout).map_err(wrong)?;
    }
    std::fs::write(to.join("index.json"), index.end()).map_err(wrong)?;
    std::fs::write(to.join(logs::LOGS), logs::build_logs()?).map_err(wrong)?;
    let glossary = lightcone_guides::build_glossary()?;
    std::fs::write(to.join(format!("{}.json", lightcone_guides::GLOSSARY)), glossary).map_err(wrong)
}
