//! The chart of a history.

use super::log::separate_texts;
use lightcone_base::random::Rng;
use lightcone_consistency::{
    Consistency, Model, SearchLimits, Verdict, check_history, operation_label, parse_history,
};
use lightcone_diagram::layout::painter::Font;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_diagram::{
    FigurePreset, HISTORY_ROW_PX, HistoryFigure, HistoryGeometry, HistoryViewport, bars_and_points,
    lay_out_history,
};
use std::collections::BTreeSet;

/// A mostly correct history of concurrent reads and writes of one register. Some operations never
/// return.
fn random_history(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let mut open: [Option<(u64, &str, u64)>; 4] = [None; 4];
    let mut text = String::new();
    let mut value = 0;
    for _ in 0..rng.range(6, 60) {
        let client = rng.range(0, 3);
        match open[client as usize].take() {
            None => {
                let call = if rng.percent(50) { "write" } else { "read" };
                let argument = value + 1;
                value += u64::from(call == "write");
                text += &format!(
                    "{{:process {client}, :type :invoke, :f :{call}, :value {argument}}}\n"
                );
                open[client as usize] = Some((client, call, argument));
            }
            Some((client, call, argument)) => {
                let end = if rng.percent(12) { "info" } else { "ok" };
                let old = if rng.percent(5) { 1 } else { 0 };
                let answer = if call == "read" {
                    value.saturating_sub(old).max(1)
                } else {
                    argument
                };
                text +=
                    &format!("{{:process {client}, :type :{end}, :f :{call}, :value {answer}}}\n");
            }
        }
    }
    text
}

#[test]
fn points_ascend_within_their_bars_and_labels_do_not_overlap() {
    let mut verdicts = [0, 0];
    for seed in 0..200 {
        let history = parse_history(&random_history(seed), Model::Register).expect("a history");
        let judgement = check_history(
            &history,
            Model::Register,
            Consistency::Linearizable,
            SearchLimits::default(),
        )
        .expect("reads and writes");
        verdicts[usize::from(judgement.verdict == Verdict::Yes)] += 1;
        let geometry = HistoryGeometry::new(&history, std::slice::from_ref(&judgement));
        let (bars, points) = bars_and_points(&geometry);
        assert_eq!(points[0].len(), judgement.order.len(), "seed {seed}");
        let mut last = f32::MIN;
        for point in &points[0] {
            let (x, y) = &point.at;
            let number = point.number;
            let bar = bars
                .iter()
                .find(|bar| bar.operation == judgement.order[number - 1])
                .expect("every operation has a bar");
            assert!(
                *x > last
                    && (bar.from..=bar.to).contains(x)
                    && (bar.y..bar.y + HISTORY_ROW_PX).contains(y),
                "seed {seed}"
            );
            last = *x;
        }
        for (n, a) in bars.iter().enumerate() {
            assert!(
                a.to - a.from >= Font::SMALL.bold().width(&a.label),
                "seed {seed}: {}",
                a.label
            );
            for b in bars[n + 1..].iter().filter(|b| b.y == a.y) {
                assert!(
                    a.to <= b.from || b.to <= a.from,
                    "seed {seed}: {} and {}",
                    a.label,
                    b.label
                );
            }
        }
    }
    assert!(verdicts.iter().all(|count| *count > 5), "{verdicts:?}");
}

#[test]
fn chart_labels_the_violation_and_hit_tests_operations() {
    let text = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
                {:process :nemesis, :type :info, :f :start-partition}\n\
                {:process 0, :type :invoke, :f :write, :value 2}\n{:process 0, :type :ok, :f :write, :value 2}\n\
                {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 1}\n\
                {:process 2, :type :invoke, :f :write, :value 9}\n";
    let history = parse_history(text, Model::Register).expect("a history");
    let judgement = check_history(
        &history,
        Model::Register,
        Consistency::Linearizable,
        SearchLimits::default(),
    )
    .expect("reads and writes");
    let scene = lay_out_history(&history, std::slice::from_ref(&judgement));
    let svg = svg::write_history(&scene, &history, Theme::Light, "Stale");
    for words in [
        "read → 1",
        "write 9",
        "linearizable up to here",
        "partition",
        "data-operation=\"3\" data-line=\"8\"",
    ] {
        assert!(svg.contains(words), "{words}: {svg}");
    }
    assert_eq!(svg.matches("data-operation=").count(), 4);
    assert_eq!(svg.matches("<g ").count(), svg.matches("</g>").count());
    let geometry = HistoryGeometry::new(&history, &[judgement]);
    let viewport = HistoryViewport {
        scroll: (30.0, 5.0),
        size: (600.0, 300.0),
        chosen: None,
    };
    for n in 0..4 {
        let place = geometry
            .place(&viewport, n)
            .expect("every operation has a bar");
        assert_eq!(
            geometry.operation_at(
                &viewport,
                (place.x + place.w / 2.0, place.y + place.h - 3.0)
            ),
            Some(n)
        );
    }
    assert_eq!(geometry.operation_at(&viewport, (595.0, 295.0)), None);
}

#[test]
fn a_wrapped_figure_labels_every_operation() {
    for seed in 0..40 {
        let history = parse_history(&random_history(seed), Model::Register).expect("a history");
        let judgement = check_history(
            &history,
            Model::Register,
            Consistency::Linearizable,
            SearchLimits::default(),
        );
        let judgements = [judgement.expect("reads and writes")];
        for preset in FigurePreset::ALL.map(Some) {
            let mut options = HistoryFigure::default();
            options.preset = preset;
            let figure = options.lay_out(&history, &judgements);
            let drawn =
                BTreeSet::from_iter(figure.scene.events.iter().map(|event| event.id as usize));
            assert_eq!(
                drawn.len() + figure.omitted,
                judgements[0].operations.len(),
                "{seed} {preset:?}"
            );
            let mut texts = separate_texts(&figure.scene);
            for label in drawn
                .into_iter()
                .map(|n| operation_label(&history.operations[n]))
            {
                texts.remove(
                    texts
                        .iter()
                        .position(|text| *text == label)
                        .expect("each operation has its own label"),
                );
            }
        }
    }
}
