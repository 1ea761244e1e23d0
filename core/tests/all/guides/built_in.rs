//! Builds and rehearses every guide, and checks that errors name their line.

use lightcone_guides::language::{Answer, StepCommand};
use lightcone_guides::{Guide, check_guide, dry_run};
use lightcone_labs::BUILT_IN;
use lightcone_test_support::guide_texts;

#[test]
fn built_in_guides_name_their_views_and_explain_each_wrong_choice() {
    for (lab, text) in guide_texts() {
        let guide = check_guide(BUILT_IN, &text).expect(&lab);
        let answers = dry_run(BUILT_IN, &guide).expect("it was built");
        assert!(
            guide.steps.len() >= 6 && answers.iter().flatten().count() >= 2,
            "{lab} is too short"
        );
        for (step, answer) in guide.steps.iter().zip(answers) {
            let place = format!("{lab}.md:{}", step.line);
            assert!(
                step.commands
                    .iter()
                    .any(|c| matches!(c.command, StepCommand::View(_))),
                "{place} names no view"
            );
            assert!(
                step.check
                    .as_ref()
                    .is_none_or(|check| !check.solution_commands.is_empty()),
                "{place} has no solution"
            );
            if let (Some(question), Some(Answer::Choice(options, _))) = (&step.question, answer) {
                assert_eq!(
                    question.mistakes.len(),
                    options.len() - 1,
                    "{place}: {options:?}"
                );
            }
        }
    }
}

#[test]
fn a_guide_may_omit_its_lab_point_at_several_tabs_and_use_former_labels() {
    let guide = |commands: &str| {
        check_guide(
            BUILT_IN,
            &format!("---\ntitle: T\n---\n## A\n```do\n{commands}\n```\n"),
        )
    };
    for commands in [
        "load sleeper\nring state file \"write 1 of c1\"\npoint act faults network lab",
        "load connection-loss\nseek before receive c1 from zk2 \"1 children\" #1",
        "load happy-path\nring send \"kept\"",
    ] {
        assert_eq!(guide(commands).err(), None, "{commands}");
    }
    assert!(
        guide("load concurrent").expect_err("several labs have it")[0]
            .message
            .contains("add lab: LAB")
    );
}

const FRONT_MATTER: &str = "---\ntitle: T\nlab: vector-clocks\n---\n\n";

/// The line and message of a guide's first error.
fn first_error(body: &str) -> (usize, String) {
    let e = check_guide(BUILT_IN, &format!("{FRONT_MATTER}{body}"))
        .expect_err(body)
        .remove(0);
    (e.line, e.message)
}

#[test]
fn errors_name_their_line() {
    let cases: [(&str, usize, &str); 14] = [
        ("```do\nload textbook\n```\n## A", 6, "belongs in a step"),
        ("", 5, "there is no step"),
        ("## A\n\n```do\nfly\n```\n", 9, "unknown step command fly"),
        ("## A\n\n```do\nload x\n", 8, "not closed"),
        ("## A\n\ntext\n\n<b>x</b>\n", 10, "must not contain HTML"),
        ("## A\n\n[x](https://example.org)\n", 8, "a link is"),
        ("## A\n\n[x](<event:fall P1>)\n", 8, "unknown event kind"),
        ("## A\n\n# B\n", 8, "nothing else"),
        (
            "## A\n```ask\nquestion: x\n```\n",
            7,
            "answer: … is missing",
        ),
        (
            "## A\n```ask\nquestion: x\nanswer: guess send\nright: r\n```\n",
            9,
            "unknown query guess",
        ),
        (
            "## A\n```ask\nx: y\nquestion: q\nanswer: count send\nright: r\n```\n",
            8,
            "an ask block takes",
        ),
        ("## A\n```check\nuntil: broken\n```\n", 8, "until takes"),
        ("## A\n```check\nnothing\n```\n", 8, "key: value"),
        ("## A\n```scenario\n{}\n```\n", 7, "format"),
    ];
    for (body, line, message) in cases {
        let found = first_error(body);
        assert_eq!(found.0, line, "{body}: {}", found.1);
        assert!(found.1.contains(message), "{body}: {}", found.1);
    }
    assert_eq!(
        Guide::parse(BUILT_IN, "## A").expect_err("no head")[0].line,
        1
    );
    assert_eq!(
        Guide::parse(BUILT_IN, "---\ntitle: T\n## A").expect_err("an open head")[0].line,
        1
    );
}

#[test]
fn text_is_escaped_and_links_stay_on_the_page() {
    let text = "---\ntitle: T\nsays: S\n---\n## A\n*a* `b<c` & [m1](<event:send P1 \"m1\">) [Rules](panel:rules)\n";
    let guide = Guide::parse(BUILT_IN, text).expect("a guide");
    let html = &guide.steps[0].html;
    assert!(
        html.starts_with("<p><em>a</em> <code>b&lt;c</code> &amp; <button"),
        "{html}"
    );
    assert!(
        html.contains("data-event=\"send P1 &quot;m1&quot;\">m1</button>"),
        "{html}"
    );
    assert!(
        html.contains("data-panel=\"rules\">Rules</button>"),
        "{html}"
    );
}

#[test]
fn the_dry_run_names_the_line_of_the_command_or_link() {
    for (rest, line, message) in [
        ("seek receive P2 #99\n```", 9, "no event"),
        (
            "view Logs\n```",
            9,
            "no view Logs (available: Clocks, System)",
        ),
        ("view Clocks, Cluster, Clocks\n```", 9, "at most 2"),
        (
            "act workload local count=100000 every=0.1\nseek 900000 ms\n```",
            10,
            "more than 200,000 events",
        ),
        ("```\n\n[x](view:Logs)", 11, "no view Logs"),
        ("```\n[x](event:send P1)", 10, "angle brackets"),
        ("```\n![x](a.png)", 10, "nothing else"),
        ("```\n```chek\nuntil: crash\n```", 10, "```check"),
        (
            "```\n```check\nuntil: violated nothing\n```",
            11,
            "no rule nothing",
        ),
        (
            "```\n```check\nuntil: crash\n  show: act crash P1\n```",
            12,
            "indentation",
        ),
        ("```\n```check\nuntil: crash P9\n```", 11, "no process P9"),
        (
            "```\n```check\nuntil: crash\nhint: <i>x</i>\n```",
            12,
            "HTML",
        ),
        (
            "```\n```check\nuntil: crash P1\nshow: act crash P2\n```",
            12,
            "do not solve",
        ),
        (
            "```\n```ask\nanswer: exists crash\nquestion: q\nright: r\n```",
            11,
            "“yes” is not explained",
        ),
    ] {
        let found = first_error(&format!("## A\n```do\nload textbook\n{rest}"));
        assert!(
            found.0 == line && found.1.contains(message),
            "{rest}: {found:?}"
        );
    }
}

#[test]
fn notes_are_kept_apart_from_the_text_also_in_a_windows_file() {
    let text = format!("\u{feff}{FRONT_MATTER}## A\nText\n```notes\nAsk <them>.\nWait.\n```\n")
        .replace('\n', "\r\n");
    let step = Guide::parse(BUILT_IN, &text)
        .expect("a guide")
        .steps
        .remove(0);
    assert_eq!(
        (&*step.html, &*step.notes),
        ("<p>Text</p>", "Ask <them>.\nWait.")
    );
}

#[test]
fn a_guide_with_any_line_missing_gives_errors_inside_the_file() {
    let lines: Vec<&str> = include_str!("../../../../guides/vector-clocks.md")
        .lines()
        .collect();
    let without = |i: usize| [&lines[..i], &lines[i + 1..]].concat().join("\n");
    let errors: Vec<_> = (0..lines.len())
        .filter_map(|i| check_guide(BUILT_IN, &without(i)).err())
        .flatten()
        .collect();
    assert!(
        errors.len() > 40 && errors.iter().all(|e| (1..lines.len()).contains(&e.line)),
        "{errors:?}"
    );
}

#[test]
fn a_heading_and_an_introduction_may_precede_the_first_step() {
    let guide = check_guide(
        BUILT_IN,
        &format!("{FRONT_MATTER}# T\n\nDue on *Friday*.\n\n## A\nText\n```do\nload textbook\n```"),
    )
    .expect("a guide");
    assert_eq!(
        guide.steps[0].html,
        "<p>Due on <em>Friday</em>.</p><p>Text</p>"
    );
    assert!(guide.handout.contains("# T\n\nDue on"));
}

#[test]
fn front_matter_for_other_tools_is_ignored_and_a_heading_can_be_the_title() {
    for (head, is_assignment) in [
        (
            "---\n# Week 3\nlayout: page\ntitle: \"Lab 3: Raft\"\ntags:\n- raft\nauthor:\n  title: Dr\n\
             kind: 'assignment' # graded\n...\n",
            true,
        ),
        (
            "---\ndate: 2026-10-01\nKind: assignment\n---\nLab 3: Raft\n===\n\nHello.\n\n---\n",
            true,
        ),
        (
            "---\ntitle: >\n  Lab 3:\n  Raft\nsubtitle: Assignment 3\n---\n",
            false,
        ),
        ("# Lab 3: Raft\n\n```sh\n# build\n## run\n```\n", false),
    ] {
        let text = format!("{head}\n## A\n```do\nload vector-clocks/textbook\n```\n");
        let guide = Guide::parse(BUILT_IN, &text).expect(head);
        assert_eq!(
            (&*guide.title, guide.is_assignment, guide.steps.len()),
            ("Lab 3: Raft", is_assignment, 1),
            "{head}"
        );
        assert_eq!(
            guide.steps[0].html.contains("# build"),
            head.contains("# build")
        );
        assert!(lightcone_guides::looks_like_guide(&text), "{head}");
    }
}

#[test]
fn no_slip_leaves_a_solution_in_the_handout() {
    let head = "---\ntitle: T\nkind: assignment\n---\n## A\n";
    let check = "```check\nuntil: crash\nhint: Try.\n";
    let solved = format!("## A\n{check}show: act crash P1\n```\n");
    for (text, line) in [
        (format!("{head}{check}\tshow: crash P1\n```"), 9),
        (format!("{head}{check}  - show: act crash P1\n```"), 9),
        (format!("{head}{check}```\n  show: act crash P1"), 10),
        (format!("{head}```\nshow: act crash P1\n```"), 7),
        (format!("{head}\n    ```notes\n    Crash P1.\n    ```"), 7),
        (
            format!(
                "{head}```ask\nquestion: q\nanswer: count send\nright: r\n  show: act crash P1\n```"
            ),
            10,
        ),
        (format!("---\ntitle: T\ntype: assignment\n---\n{solved}"), 3),
        (
            format!("---\ntitle: T\n  kind: assignment\n---\n{solved}"),
            3,
        ),
        (format!("# T\n---\nkind: assignment\n---\n{solved}"), 3),
    ] {
        let first = Guide::parse(BUILT_IN, &text).map_or_else(
            |mut errors| errors.remove(0),
            |guide| guide.leak.expect(&text),
        );
        assert_eq!(first.line, line, "{text}");
    }
    let leaks = |text: String| {
        Guide::parse(BUILT_IN, &text)
            .expect("students can open it")
            .leak
            .is_some()
    };
    assert!(leaks(format!("{head}{check}  show: act crash P1\n```")));
    assert!(!leaks(format!(
        "{head}Show: a crash loses messages.\n{check}```"
    )));
}

#[test]
fn a_misspelt_label_is_an_error_but_one_that_does_not_occur_counts_as_zero() {
    let body = |query: &str| {
        format!(
            "## A\n```do\nload textbook\n```\n```ask\nanswer: {query}\nquestion: q\nright: r\nwrong: w\n```"
        )
    };
    for query in [
        "count send \"mm1\"",
        "count send P1 \"M1 to P2\"",
        "exists receive \"m1 form\"",
    ] {
        let (line, message) = first_error(&body(query));
        assert!(
            line == 11 && message.contains("check its spelling"),
            "{query}: {message}"
        );
    }
    for query in [
        "count receive P3 \"m1\"",
        "count send \"m1 to P3\"",
        "count crash",
    ] {
        let guide = Guide::parse(BUILT_IN, &format!("{FRONT_MATTER}{}", body(query))).expect(query);
        assert_eq!(
            dry_run(BUILT_IN, &guide),
            Ok(vec![Some(Answer::Number(0))]),
            "{query}"
        );
    }
}

#[test]
fn a_programming_task_with_missing_or_misplaced_blocks_is_an_error() {
    let [program, tests, check] = [
        "```program\n```\n",
        "```tests\n```\n",
        "```check\nuntil: tests\n```\n",
    ];
    for (blocks, line, message) in [
        (
            program.to_string(),
            6,
            "a program block needs a check block with until: tests",
        ),
        (format!("{program}{check}"), 9, "and a tests block"),
        (format!("{program}{program}"), 8, "only one program block"),
        (
            format!("{program}{tests}{check}```do\nload vector-clocks/textbook\n```\n"),
            14,
            "cannot open a scenario",
        ),
        (
            "```check\nuntil: tests\nactions: 1\n```\n".into(),
            8,
            "hint and done, not actions",
        ),
        ("```python solution\n```\n".into(), 6, "exactly ```solution"),
        (" ```solution\n ```\n".into(), 6, "exactly ```solution"),
    ] {
        let errors = Guide::parse(
            BUILT_IN,
            &format!("---\ntitle: T\nkind: assignment\n---\n## A\n{blocks}"),
        )
        .expect_err(message);
        assert!(
            errors[0].line == line && errors[0].message.contains(message),
            "{blocks}: {errors:?}"
        );
    }
    assert!(
        first_error(&format!("## A\n{check}"))
            .1
            .contains("kind: assignment")
    );
}
