//! Finds a browser for the tests.

use super::debian;
use crate::process::on_path;
use std::path::{Path, PathBuf};

/// The preferred browser: tests take a third less time in it.
const SHELL: &str = "chromium-headless-shell";

/// Other browsers, the most likely first.
const NAMES: [&str; 9] = [
    "chromium",
    "chromium-browser",
    "google-chrome-stable",
    "google-chrome",
    "chrome",
    "microsoft-edge-stable",
    "microsoft-edge",
    "msedge",
    "headless_shell",
];

type Variables<'a> = &'a dyn Fn(&str) -> Option<PathBuf>;

/// Finds a Chromium, Chrome or Edge. Tries `LIGHTCONE_CHROMIUM`, the headless shell, an installed
/// browser, then Debian's chromium. As root on Debian, missing packages are installed. With `None`,
/// Playwright uses its own or says how to get it.
pub(crate) fn find(root: &Path) -> Result<Option<PathBuf>, String> {
    let vars = |name: &str| {
        std::env::var_os(name)
            .filter(|v| !v.is_empty())
            .map(PathBuf::from)
    };
    if let Some(named) = vars("LIGHTCONE_CHROMIUM") {
        return if named.is_file() {
            Ok(Some(named))
        } else {
            Err(format!(
                "LIGHTCONE_CHROMIUM points to {}, which is not a file",
                named.display()
            ))
        };
    }
    let shell = on_path(SHELL).or_else(|| from_apt(root, SHELL));
    Ok(shell
        .or_else(|| installed(&vars))
        .or_else(|| from_apt(root, "chromium")))
}

fn installed(vars: Variables) -> Option<PathBuf> {
    NAMES.iter().find_map(|name| on_path(name)).or_else(|| {
        usual_places(std::env::consts::OS, vars)
            .into_iter()
            .find(|p| p.is_file())
    })
}

/// Where installers put browsers without adding them to PATH.
fn usual_places(os: &str, vars: Variables) -> Vec<PathBuf> {
    let mut places = Vec::new();
    match os {
        "macos" => {
            let bases = [Some(PathBuf::from("/")), vars("HOME")];
            for base in bases.into_iter().flatten() {
                for app in ["Chromium", "Google Chrome", "Microsoft Edge"] {
                    let inside = format!("Applications/{app}.app/Contents/MacOS/{app}");
                    places.push(base.join(inside));
                }
            }
        }
        "windows" => {
            let bases = ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"];
            for base in bases.into_iter().filter_map(vars) {
                for (folder, file) in [
                    ("Chromium", "chrome.exe"),
                    ("Google/Chrome", "chrome.exe"),
                    ("Microsoft/Edge", "msedge.exe"),
                ] {
                    places.push(base.join(folder).join("Application").join(file));
                }
            }
        }
        _ => {
            for place in [
                "/usr/bin/chromium",
                "/usr/lib/chromium/chromium",
                "/snap/bin/chromium",
                "/opt/google/chrome/chrome",
                "/opt/microsoft/msedge/msedge",
            ] {
                places.push(PathBuf::from(place));
            }
        }
    }
    places
}

/// Tries to install a browser with apt. Older Debian releases lack some packages.
fn from_apt(root: &Path, package: &str) -> Option<PathBuf> {
    debian::apt(
        root,
        &format!("Installing Debian's {package} for the tests."),
        &[package],
    );
    on_path(package)
}

/// Tries to install Firefox and WebKit. The smoke tests skip any engine that is missing.
pub(crate) fn other_engines(root: &Path) {
    let engines: [(&str, &[&str]); 3] = [
        ("firefox-esr", &["firefox-esr"]),
        ("WebKitWebDriver", &["webkit2gtk-driver"]),
        ("Xvfb", &["xvfb"]),
    ];
    debian::install_missing(
        root,
        "Installing Debian's Firefox and WebKit for the smoke tests.",
        &engines,
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_places_follow_the_system() {
        let vars = |name: &str| Some(PathBuf::from(format!("<{name}>")));
        let windows = usual_places("windows", &vars);
        let edge = Path::new("<ProgramFiles(x86)>/Microsoft/Edge/Application/msedge.exe");
        assert!(windows.iter().any(|p| p == edge));
        let mac = usual_places("macos", &vars);
        let chrome = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";
        assert!(mac.iter().any(|p| p == Path::new(chrome)));
        assert!(usual_places("linux", &|_| None).contains(&PathBuf::from("/usr/bin/chromium")));
    }
}
