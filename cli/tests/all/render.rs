//! `lightcone render`: formats, content and error messages.

use crate::common::{lightcone, stdout, stdout_json, temp_file, temp_path};

fn render(name: &str, extra_args: &[&str]) -> Vec<u8> {
    let path = temp_path(name);
    let text = path.to_str().expect("the path is UTF-8");
    let mut args = vec!["render", "vector-clocks/textbook", "-o", text];
    args.extend(extra_args);
    let output = lightcone(&args);
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    assert!(
        output.stdout.is_empty(),
        "what was asked for is in the file"
    );
    std::fs::read(path).expect("the file is there")
}

fn assert_rejected(args: &[&str], expected: &str) {
    let output = lightcone(args);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{args:?}: {stderr}");
    assert!(
        stderr.contains(expected),
        "{args:?}: {stderr:?} does not say {expected:?}"
    );
}

#[test]
fn an_svg_contains_real_text_and_its_scenario() {
    let svg = String::from_utf8(render("a.svg", &[])).expect("the output is UTF-8");
    for text in [
        ">P1</text>",
        ">m4</text>",
        ">(5,5,3)</text>",
        ">100 ms</text>",
        "<title>The textbook example</title>",
    ] {
        assert!(svg.contains(text), "{text} is missing");
    }
    let scenario =
        lightcone_diagram::write::svg::extract_scenario(&svg).expect("the scenario is inside");
    std::fs::write(temp_path("again.json"), scenario).expect("the temporary folder is writable");
    let again = lightcone(&[
        "run",
        temp_path("again.json").to_str().expect("the path is UTF-8"),
    ]);
    let first = lightcone(&["run", "vector-clocks/textbook"]);
    assert_eq!(
        again.stdout, first.stdout,
        "the scenario inside makes the same run"
    );
}

#[test]
fn orientation_down_makes_time_run_downwards() {
    let svg = |name: &str, extra_args: &[&str]| {
        String::from_utf8(render(name, extra_args)).expect("the output is UTF-8")
    };
    let size = |svg: &str, attribute: &str| -> f32 {
        let after = &svg[svg
            .find(&format!(" {attribute}=\""))
            .expect("the size of the picture")
            + attribute.len()
            + 3..];
        after[..after.find('"').expect("an end")]
            .parse()
            .expect("the text is a number")
    };
    let right = svg("right.svg", &[]);
    let down = svg("down.svg", &["--orientation", "down"]);
    assert_eq!(
        size(&right, "width"),
        size(&down, "height"),
        "as long as it was wide"
    );
    assert!(size(&down, "width") < size(&down, "height"));
    for text in [
        ">P1</text>",
        ">m4</text>",
        ">(5,5,3)</text>",
        ">100 ms</text>",
    ] {
        assert!(down.contains(text), "{text} is missing");
    }
    assert_rejected(
        &[
            "render",
            "vector-clocks/textbook",
            "-o",
            "x.svg",
            "--orientation",
            "up",
        ],
        "right, down",
    );
}

#[test]
fn labels_theme_axis_and_range_change_the_picture() {
    let svg = |name: &str, extra_args: &[&str]| {
        String::from_utf8(render(name, extra_args)).expect("the output is UTF-8")
    };
    let plain = svg("b.svg", &[]);
    let none = svg("c.svg", &["--labels", "none"]);
    assert!(!none.contains(">(5,5,3)</text>") && none.contains(">m4</text>"));
    assert!(svg("d.svg", &["--labels", "both"]).contains(">10 (5,5,3)</text>"));
    let dark = svg("e.svg", &["--theme", "dark"]);
    assert!(dark.contains("#14171d") && !plain.contains("#14171d"));
    let print = svg("f.svg", &["--theme", "print"]);
    assert!(
        !print.contains("#14171f") && plain.contains("#14171f"),
        "print has no colours"
    );
    assert!(!svg("g.svg", &["--axis", "logical"]).contains(" ms</text>"));
    let part = svg("h.svg", &["--from-ms", "60", "--to-ms", "120"]);
    assert!(part.contains(">m3</text>") && !part.contains(">m4</text>"));
}

#[test]
fn a_figure_has_the_size_of_a_column_a_page_or_a_slide() {
    for (preset, width) in [
        ("column", "width=\"85mm\""),
        ("page", "width=\"170mm\""),
        ("slide", "width=\"338.67mm\""),
    ] {
        let svg =
            String::from_utf8(render("p.svg", &["--preset", preset])).expect("the output is UTF-8");
        assert!(
            svg.contains(width) && svg.contains(">m4</text>") && svg.contains(">P1</text>"),
            "{preset}"
        );
    }
    // Presets default to 300 dpi.
    let png = png_width(&render("p.png", &["--preset", "column"]));
    assert!((1_003..=1_006).contains(&png), "{png} pixels for 85 mm");
    let story = String::from_utf8(render(
        "q.svg",
        &["--story-of", "request 7", "--preset", "page"],
    ))
    .expect("the output is UTF-8");
    assert!(
        story.contains("data-event=\"7\"") && !story.contains(">m4</text>"),
        "only what came of it"
    );
    let past =
        String::from_utf8(render("r.svg", &["--story-of", "12"])).expect("the output is UTF-8");
    assert!(past.contains("data-event=\"12\"") && !past.contains("data-event=\"13\""));
    let textbook = ["render", "vector-clocks/textbook", "-o", "x.svg"];
    for (option, value, expected) in [
        ("--preset", "poster", "column, half, page, slide"),
        ("--story-of", "999", "there is no event"),
        ("--story-of", "request 0", "event 0 is neither a request"),
        ("--story-of", "key nowhere", "no event in this run mentions"),
        ("--story-of", "everything", "expected an event number"),
    ] {
        assert_rejected(&[&textbook[..], &[option, value]].concat(), expected);
    }
}

/// The width of a PNG, from its header.
fn png_width(png: &[u8]) -> u32 {
    u32::from_be_bytes(png[16..20].try_into().expect("four bytes"))
}

#[test]
fn a_png_has_the_size_asked_for_and_is_not_blank() {
    let png = render("i.png", &["--width", "600", "--scale", "1"]);
    assert_eq!(&png[..8], b"\x89PNG\r\n\x1a\n");
    let number = |at: usize| u32::from_be_bytes(png[at..at + 4].try_into().expect("four bytes"));
    assert_eq!(number(16), 600);
    let double = render("j.png", &["--width", "600", "--scale", "2"]);
    let width = u32::from_be_bytes(double[16..20].try_into().expect("four bytes"));
    assert_eq!(width, 1200);
    assert!(
        png.len() > 5_000,
        "{} bytes would be an empty picture",
        png.len()
    );
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_png_is_painted_to_its_last_pixel() {
    // This preset has a fractional size in pixels.
    let png = render("l.png", &["--preset", "page"]);
    let mut reader = png::Decoder::new(std::io::Cursor::new(png))
        .read_info()
        .expect("a PNG");
    let mut pixels = vec![0; reader.output_buffer_size().expect("it has a size")];
    let frame = reader.next_frame(&mut pixels).expect("a picture");
    let opaque = |pixel: &[u8]| pixel.get(3).is_none_or(|&alpha| alpha == u8::MAX);
    assert!(
        pixels[..frame.buffer_size()]
            .chunks(frame.color_type.samples())
            .all(opaque)
    );
}

#[test]
fn json_lines_are_the_trace() {
    let lines = render("k.jsonl", &[]);
    let trace = temp_path("k.trace");
    lightcone(&[
        "run",
        "vector-clocks/textbook",
        "--trace",
        trace.to_str().expect("the path is UTF-8"),
    ]);
    assert_eq!(lines, std::fs::read(trace).expect("the trace"));
}

#[test]
fn invalid_arguments_are_rejected_with_a_message() {
    let out = temp_path("x.svg");
    let out = out.to_str().expect("the path is UTF-8");
    assert_rejected(&["render", "vector-clocks/textbook"], "needs -o FILE");
    assert_rejected(
        &["render", "vector-clocks/textbook", "-o", "x.bmp"],
        "the file extension must be",
    );
    assert_rejected(
        &[
            "render",
            "vector-clocks/textbook",
            "-o",
            out,
            "--theme",
            "pink",
        ],
        "one of light, dark, print",
    );
    assert_rejected(
        &[
            "render",
            "vector-clocks/textbook",
            "-o",
            out,
            "--from-ms",
            "9",
            "--to-ms",
            "9",
        ],
        "must be before",
    );
    assert_rejected(
        &[
            "render",
            "vector-clocks/textbook",
            "-o",
            out,
            "--from-ms",
            "9999",
        ],
        "the run ends at",
    );
    assert_rejected(
        &[
            "render",
            "vector-clocks/textbook",
            "-o",
            out,
            "--width",
            "7",
        ],
        "from 200 to 8000",
    );
    assert_rejected(&["render", "nowhere.json", "-o", out], "nowhere.json");
}

#[test]
fn play_animates_svg_and_png() {
    let svg = String::from_utf8(render("film.svg", &["--play", "6"])).expect("the output is UTF-8");
    assert!(
        svg.contains("<animate attributeName=\"cx\"")
            && svg.contains("dur=\"8s\" repeatCount=\"indefinite\"")
    );
    assert!(lightcone_diagram::write::svg::extract_scenario(&svg).is_some());
    let png = render("film.png", &["--play", "2", "--width", "500"]);
    // Each chunk has a length, a type, data and a checksum.
    let mut at = 8;
    let mut chunks = Vec::new();
    while at < png.len() {
        let length = u32::from_be_bytes(png[at..at + 4].try_into().expect("four bytes")) as usize;
        chunks.push((
            String::from_utf8_lossy(&png[at + 4..at + 8]).into_owned(),
            &png[at + 8..at + 8 + length],
        ));
        at += length + 12;
    }
    let control = chunks
        .iter()
        .find(|(name, _)| name == "acTL")
        .expect("it plays");
    assert_eq!(
        control.1[..4],
        25u32.to_be_bytes(),
        "twelve pictures a second, and the last one"
    );
    assert_eq!(chunks.iter().filter(|(name, _)| name == "fcTL").count(), 25);
    assert_rejected(
        &[
            "render",
            "vector-clocks/textbook",
            "-o",
            "x.pdf",
            "--play",
            "6",
        ],
        "can be animated, not .pdf",
    );
}

#[test]
fn an_image_that_is_too_tall_stays_whole_and_a_pdf_gets_more_pages() {
    let args = [
        "render",
        "raft-lock/figure-8",
        "--preset",
        "half",
        "--orientation",
        "down",
        "--caption",
        "-o",
        "-",
        "--format",
    ];
    let [image, pdf] = ["svg", "pdf"].map(|format| lightcone(&[&args[..], &[format]].concat()));
    let warning = String::from_utf8_lossy(&image.stderr);
    assert!(
        warning.contains("mm tall, which is more than 120 mm; step 1 alone would fit"),
        "{warning}"
    );
    assert_eq!(String::from_utf8_lossy(&pdf.stderr), "");
    assert!(
        String::from_utf8_lossy(&pdf.stdout)
            .matches("/MediaBox")
            .count()
            > 1
    );
}

#[test]
fn an_overview_has_the_steps_that_run_prints_and_can_open_them() {
    let result = stdout_json(&lightcone(&["run", "zk-lock/counter"]));
    let args = [
        "render",
        "zk-lock/counter",
        "-o",
        "-",
        "--format",
        "svg",
        "--caption",
        "--detail",
    ];
    let closed = stdout(&lightcone(&[&args[..], &["overview"]].concat()));
    // A sentence beside its row has several lines.
    let lines = closed
        .split("</text>")
        .filter_map(|part| Some(part.rsplit_once('>')?.1));
    let words = Vec::from_iter(lines).join(" ");
    let steps = result["steps"].as_array().expect("a list");
    assert_eq!(steps.len(), 6);
    for text in steps
        .iter()
        .map(|step| &step["says"])
        .chain([&result["outcome"]])
    {
        assert!(words.contains(text.as_str().expect("a text")), "{text}");
    }
    let count_elections = |more: &[&str]| {
        let raft = [
            &["render", "raft-lock/leader-crash"],
            &args[2..],
            &["overview"],
            more,
        ];
        stdout(&lightcone(&raft.concat()))
            .matches(">RequestVote<")
            .count()
    };
    assert_eq!(count_elections(&[]), 0);
    // One kind of message is never both arrows and a bar, so the first election opens too.
    assert_eq!(count_elections(&["--open", "2,3"]), 2);
    assert_rejected(
        &[&args[..], &["overview", "--open", "7"]].concat(),
        "--open: there is no step 7; the run has 6 steps",
    );
    assert_rejected(
        &[&args[..], &["summary", "--open", "1"]].concat(),
        "only an overview has closed steps",
    );
}

#[test]
fn a_listed_view_is_written_in_every_image_format() {
    assert!(
        stdout(&lightcone(&["labs", "--json"]))
            .contains(r#"{"id":"clock-table","title":"Clock table"}"#)
    );
    let table = |name: &str, step: &str| {
        render(
            name,
            &["--view", "clock-table", "--step", step, "--scale", "1"],
        )
    };
    for (extension, mark) in [
        ("svg", "<svg"),
        ("png", "PNG"),
        ("pdf", "%PDF"),
        ("tex", "tikzpicture"),
        ("typ", "place("),
    ] {
        assert!(
            String::from_utf8_lossy(&table(&format!("view.{extension}"), "1")).contains(mark),
            "{extension}"
        );
    }
    let has_c2 = |step| String::from_utf8_lossy(&table("view.svg", step)).contains(">(2, 3, 2)<");
    assert_eq!(
        ["0", "1", "3", "all"].map(has_c2),
        [false, false, true, true]
    );
}

#[test]
fn the_system_view_also_has_its_former_name() {
    let draw = |view| render("system.svg", &["--view", view]);
    let system = draw("system");
    assert_ne!(system, draw("clocks"));
    for name in ["System", "cluster", "Cluster"] {
        assert_eq!(draw(name), system, "{name}");
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn slides_have_a_page_for_each_step_in_every_format() {
    assert!(String::from_utf8_lossy(&render("deck.pdf", &["--slides"])).contains("/Count 5"));
    let script = temp_file("deck.lightcone", "lab mesi\nC1 read x\nC2 read x\n");
    for name in ["deck.png", "deck.gif"] {
        assert!(
            lightcone(&[
                "render",
                &script,
                "--slides",
                "-o",
                &temp_path(name).to_string_lossy()
            ])
            .status
            .success()
        );
    }
    let png = std::fs::read(temp_path("deck-02.png")).unwrap();
    assert_eq!(
        png[16..24],
        [1920_u32.to_be_bytes(), 1080_u32.to_be_bytes()].concat()
    );
    assert!(!temp_path("deck-03.png").exists());
    let gif = std::fs::read(temp_path("deck.gif")).unwrap();
    let image_descriptor = [0x2c, 0, 0, 0, 0, 0xa0, 0x05, 0x2a, 0x03];
    assert_eq!(
        gif.windows(9)
            .filter(|bytes| *bytes == image_descriptor)
            .count(),
        2
    );
}

#[test]
fn a_wrong_view_or_step_is_answered_with_those_that_exist() {
    let out = temp_path("rejected.svg");
    for (options, expected) in [
        ("--view ring", "this run has clocks, system"),
        (
            "--view clocks --step 6",
            "there is no step 6; the run has 5 steps",
        ),
        (
            "--view clocks --axis time",
            "--axis: cannot be used with --view",
        ),
        ("--slides", ".pdf .png .gif"),
    ] {
        let args = [
            "render",
            "vector-clocks/textbook",
            "-o",
            out.to_str().unwrap(),
        ];
        assert_rejected(
            &Vec::from_iter(args.into_iter().chain(options.split(' '))),
            expected,
        );
    }
}

#[test]
fn steps_choose_a_part_and_a_png_states_its_width() {
    let render = |more: &[&str]| {
        let args = [
            "render",
            "raft-lock/leader-crash",
            "--preset",
            "half",
            "-o",
            "-",
        ];
        lightcone(&[&args[..], more].concat())
    };
    let result = stdout_json(&lightcone(&["run", "raft-lock/leader-crash"]));
    let first_words = |step: usize| &result["steps"][step]["says"].as_str().unwrap()[..12];
    let tex = render(&[
        "--format",
        "tex",
        "--caption",
        "--steps",
        "2",
        "--without",
        "settings",
    ]);
    let tex = String::from_utf8_lossy(&tex.stdout);
    assert!(
        tex.contains(first_words(1)) && !tex.contains(first_words(0)),
        "{tex}"
    );
    assert!(!tex.contains("Seed"));

    let png = render(&["--format", "png", "--steps", "2-3"]).stdout;
    let number = |at: usize| u32::from_be_bytes(*png[at..].first_chunk().unwrap());
    assert_eq!(&png[37..41], b"pHYs");
    let millimetres = 1_000.0 * f64::from(number(16)) / f64::from(number(41));
    assert!((169.9..=170.0).contains(&millimetres), "{millimetres}");

    for (steps, problem) in [
        ("2-99", "there is no step 99"),
        ("3-2", "step 3 comes after step 2"),
    ] {
        assert_rejected(
            &[
                "render",
                "raft-lock/leader-crash",
                "-o",
                "x.svg",
                "--steps",
                steps,
            ],
            problem,
        );
    }
}

fn figure_of_script(name: &str, script: &str, options: &[&str]) -> String {
    let path = temp_file(name, script);
    let mut args = vec!["render", &path, "--caption", "-o", "-"];
    args.extend(options);
    stdout(&lightcone(&args))
}

#[test]
fn a_round_of_a_program_has_no_nameless_bar() {
    let script = "lab program/paxos\nat 0: partition P1\nat 5: P1 propose tea\n\
                  at 10: P3 propose coffee\nat 100: heal";
    let svg = figure_of_script("phases.lightcone", script, &["--preset", "half"]);
    assert!(svg.contains(">prepare(4)</text>"));
    assert!(!svg.contains(">phase</text>"));
}

#[test]
fn a_figure_with_every_message_hides_nothing() {
    let script = "lab program/chang-roberts\nP1 elect";
    let options = ["--preset", "page", "--orientation", "down"];
    let svg = figure_of_script("ring.lightcone", script, &options);
    assert!(svg.contains("Not to scale.") && !svg.contains("Hidden"));
}

#[test]
fn the_messages_of_a_program_have_one_short_form() {
    let script = "lab program/chang-roberts\nset processes=4\nP1 elect & P3 elect";
    let svg = figure_of_script("forms.lightcone", script, &["--preset", "page"]);
    assert!(svg.contains(">election(1)</text>") && svg.contains(">election(2)</text>"));
    assert!(!svg.contains(">election(number"));
}

#[test]
fn an_acknowledgement_is_drawn_with_all_its_hops() {
    let script = "lab program/chain-replication\nclient put x 1\nclient get x\nclient put x 2";
    let svg = figure_of_script("hops.lightcone", script, &["--preset", "page"]);
    for hop in [
        "server2 receives ack(count=1)",
        "server1 receives ack(count=1)",
    ] {
        assert!(svg.contains(&format!("<title>{hop}")), "{hop}");
    }
}

#[test]
fn a_step_has_one_number_in_the_figure_in_its_parts_and_in_views() {
    let locks = "lab raft-lock\nset servers=3\nclient_A acquire door\nclient_B acquire window\n\
                 client_A release door";
    let writes = "lab causal-kv\ndelay node1 node3 80\nclient1 put node1 colour red\n\
                  client2 put node2 size 9";
    for (script, number, sentence, other) in [
        (locks, "3", "client_B asks for lock window", "client_A asks"),
        (writes, "2", "node3 applies colour", "client1 asks"),
    ] {
        let file = temp_file("numbers.lightcone", script);
        let texts_of = |options: &[&str]| {
            let args = [
                "render",
                &file,
                "--preset",
                "page",
                "--caption",
                "--format",
                "svg",
                "-o",
                "-",
            ];
            let svg = stdout(&lightcone(&[&args, options].concat()));
            let texts = svg
                .split("</text>")
                .filter_map(|text| text.rsplit('>').next());
            Vec::from_iter(texts.map(String::from))
        };
        for options in [
            &[][..],
            &["--steps", number],
            &["--view", "system", "--step", number],
        ] {
            let texts = texts_of(options);
            let place = texts.iter().position(|text| text.starts_with(sentence));
            let mut before = texts[..place.expect(sentence)].iter().rev();
            let written = before.find(|text| text.parse::<u32>().is_ok());
            assert_eq!(written.unwrap(), number, "{options:?}: {texts:?}");
            assert_eq!(
                texts.concat().contains(other),
                options.is_empty(),
                "{options:?}"
            );
        }
    }
}
