//! Gives our exports to other programs. `cargo xtask test exports` installs those, and runs these
//! tests.

use super::*;

#[test]
#[ignore = "needs pdftotext"]
fn every_label_is_found_in_a_pdf() {
    for_each_pdf(|name, scene, page| {
        let path = temp_path(&format!("{name}-column.pdf"));
        std::fs::write(&path, page).expect("the temporary folder is writable");
        let found = read_pdf(&path);
        let inside = |p: (f32, f32)| scene.clip.is_none_or(|clip| clip.contains(p));
        for item in &scene.items {
            let Shape::Text { text, at, .. } = &item.shape else {
                continue;
            };
            // Text anchored outside the plot may be clipped.
            let text: String = text.split_whitespace().collect();
            assert!(
                found.contains(&text) || item.clipped && !inside(*at),
                "{name}: {text:?} is not in {found}"
            );
        }
        let _ = std::fs::remove_file(path);
    });
}

#[test]
#[ignore = "needs pdfinfo"]
fn a_pdf_is_as_large_as_its_preset() {
    for (preset, size) in [
        ("column", "240.94 x "),
        ("page", "481.89 x "),
        ("slide", "960 x 540 pts"),
    ] {
        let path = render(
            "vector-clocks/textbook",
            &format!("size-{preset}"),
            ExportFormat::Pdf,
            &["--preset", preset],
        );
        let stdout = run_successfully(Command::new("pdfinfo").arg(path));
        assert!(
            stdout.contains(&format!("Page size:       {size}")),
            "{preset}: {stdout}"
        );
    }
}

#[test]
#[ignore = "needs pdflatex and TikZ"]
fn latex_output_compiles() {
    for (path, name) in render_documents(ExportFormat::Tex) {
        let folder = path.parent().expect("the path has a parent");
        let mut command = Command::new("pdflatex");
        command
            .args(["-interaction=nonstopmode", "-halt-on-error"])
            .arg("-output-directory")
            .arg(folder)
            .arg(&path);
        let stdout = run_successfully(command.current_dir(folder).env("max_print_line", "1000"));
        assert!(stdout.contains("(1 page"), "{name}: {stdout}");
        assert!(
            !stdout.contains("Overfull") && !stdout.contains("Missing character"),
            "{name}: {stdout}"
        );
    }
}

#[test]
#[ignore = "needs typst"]
fn typst_output_compiles() {
    let compile = "import sys, typst; typst.compile(sys.argv[1], output=sys.argv[2])";
    let has_typst_binary = Command::new("typst")
        .arg("--version")
        .output()
        .is_ok_and(|output| output.status.success());
    for (path, name) in render_documents(ExportFormat::Typst) {
        let page = path.with_extension("pdf");
        let mut command = Command::new(if has_typst_binary { "typst" } else { "python3" });
        let args: &[&str] = if has_typst_binary {
            &["compile"]
        } else {
            &["-c", compile]
        };
        run_successfully(command.args(args).arg(&path).arg(&page));
        assert!(
            std::fs::read(&page).expect("the page").starts_with(b"%PDF"),
            "{name}"
        );
    }
}

#[test]
#[ignore = "needs plantuml"]
fn plantuml_output_compiles() {
    let mut files = Vec::new();
    for (scenario, name) in scenarios() {
        for detail in ["all", "overview"] {
            files.push(render(
                &scenario,
                &format!("{detail}-{name}"),
                ExportFormat::PlantUml,
                &["--detail", detail],
            ));
        }
    }
    // Start the JVM only once. It fails if any file has an error.
    run_successfully(
        Command::new("plantuml")
            .args(["-failfast2", "-tsvg"])
            .args(&files),
    );
}
