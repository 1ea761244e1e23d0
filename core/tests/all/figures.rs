//! Figures for reports have the requested size and show the relevant part of the run.

mod captions;
mod causes;
mod effects;
mod faults;
mod footers;
mod less_ink;
mod overlapping_runs;
mod paper;
mod screen;
mod steps;
mod system;
mod values;
pub(crate) mod views;

use crate::common::{run_builtin_with_index, run_with_index, sampled_cases, scaled_minimum};
use lightcone_base::clock::Relation;
use lightcone_core::labs::LABS;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::scene::{Scene, SceneItem, Shape, TextAnchor};
use lightcone_diagram::write::svg;
use lightcone_diagram::{Axis, DiagramIndex, FigurePreset, RecordFilter, figure_view, lay_out};
use lightcone_trace::causality::{is_event, relation};

/// Minimum percentage of labelled messages in a figure.
const LABELLED_PERCENT_MIN: u32 = 80;

/// Texts that extend beyond the edge of the picture.
fn overflowing_texts(scene: &Scene) -> Vec<String> {
    let over = |shape: &Shape| {
        let Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            along,
            ..
        } = shape
        else {
            return None;
        };
        // A text may follow its arrow.
        let w = text_width(text, *size, *bold) * along.map_or(1.0, |(dx, _)| dx.abs());
        let left = match anchor {
            TextAnchor::Start => at.0,
            TextAnchor::Middle => at.0 - w / 2.0,
            TextAnchor::End => at.0 - w,
        };
        let inside = left >= -1.0
            && left + w <= scene.width + 1.0
            && at.1 - size * 0.8 >= -1.0
            && at.1 <= scene.height;
        (!inside).then(|| text.clone())
    };
    scene
        .items
        .iter()
        .filter_map(|item| over(&item.shape))
        .collect()
}

/// Texts covered by a later fill.
fn covered_texts(scene: &Scene) -> Vec<String> {
    let mut covered = Vec::new();
    for (i, item) in scene
        .items
        .iter()
        .enumerate()
        .filter(|(_, item)| item.clipped)
    {
        let Shape::Text {
            at,
            text,
            along: None,
            ..
        } = &item.shape
        else {
            continue;
        };
        let covers = |other: &SceneItem| {
            other.clipped && matches!(&other.shape, Shape::Fill(fill) if fill.contains(*at))
        };
        if scene.items[i..].iter().any(covers) {
            covered.push(text.clone());
        }
    }
    covered
}

#[test]
fn every_scenario_fits_every_figure_preset() {
    let mut marks = 0;
    for lab in LABS {
        for builtin in sampled_cases(lab.spec().scenarios) {
            let (run, index) = run_with_index(&builtin.json());
            for preset in FigurePreset::ALL {
                let name = format!("{}/{} {}", lab.spec().id, builtin.id, preset.name());
                let view = figure_view(&run, &index, Axis::Story, preset, None);
                let scene = lay_out(&run, &index, &view, &run.frame());
                let out = overflowing_texts(&scene);
                assert!(out.is_empty(), "{name}: {out:?} reach over the edge");
                assert_eq!(covered_texts(&scene), Vec::<String>::new(), "{name}");
                let is_notable =
                    |id: RecordId| is_event(run.trace().record(id)) && !index.is_routine(id);
                let visible_count = scene
                    .events
                    .iter()
                    .filter(|event| is_notable(event.id))
                    .count();
                assert!(
                    visible_count > 0 || run.trace().len() < 12,
                    "{name} shows nothing"
                );
                marks += visible_count;
                let picture = svg::write(&scene, &run, &index, Theme::Print, "", "");
                assert!(
                    picture.contains(&format!("width=\"{}mm\"", preset.width_mm()))
                        || preset == FigurePreset::Slide
                );
                // The printed font size matches the preset.
                let pt = 12.0 * preset.width_mm() / 25.4 * 72.0 / scene.width;
                let least = if preset == FigurePreset::Slide {
                    12.0
                } else if scene.orientation == lightcone_diagram::Orientation::Down {
                    FigurePreset::Column.type_pt()
                } else {
                    preset.type_pt()
                };
                assert!(
                    (least - 0.01..preset.type_pt() + 0.01).contains(&pt),
                    "{name}: type of {pt} pt"
                );
            }
        }
    }
    assert!(marks > scaled_minimum(4_000), "{marks} marks");
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn most_messages_in_a_figure_are_labelled() {
    let mut figures = 0;
    let mut poor = Vec::new();
    for lab in LABS {
        for builtin in lab.spec().scenarios {
            figures += 1;
            let (run, index) = run_with_index(&builtin.json());
            let view = figure_view(&run, &index, Axis::Story, FigurePreset::Page, None);
            let (labelled, all) = lay_out(&run, &index, &view, &run.frame()).counts.named;
            assert!(
                labelled >= all / 2,
                "{}/{}: {labelled} of {all}",
                lab.spec().id,
                builtin.id
            );
            if labelled * 100 < all * LABELLED_PERCENT_MIN {
                poor.push(format!(
                    "{}/{}: {labelled} of {all}",
                    lab.spec().id,
                    builtin.id
                ));
            }
        }
    }
    // When all processes reply to each other at once, some labels do not fit.
    assert!(
        poor.len() * 50 < figures,
        "too few messages bear their names:\n{}",
        poor.join("\n")
    );
}

#[test]
fn the_causal_past_is_what_happened_before() {
    for (lab, id) in [
        ("vector-clocks", "textbook"),
        ("causal-kv", "session"),
        ("raft-lock", "leader-crash"),
    ] {
        let (run, _) = run_builtin_with_index(lab, id);
        let trace = run.trace();
        let events: Vec<RecordId> = trace
            .ids()
            .filter(|&id| is_event(trace.record(id)))
            .collect();
        let event = events[events.len() * 3 / 4];
        let filter = RecordFilter::past_of(&run, &[event]);
        for &id in &events {
            let before = id == event || relation(trace, id, event) == Some(Relation::Before);
            assert_eq!(
                !filter.excludes(id),
                before,
                "{lab}/{id}: event {id} and {event}"
            );
        }
    }
}

#[test]
fn a_request_filter_spans_from_the_request_to_its_reply() {
    let mut request_count = 0;
    for lab in LABS {
        for builtin in lab.spec().scenarios.iter().take(6) {
            let (run, _) = run_with_index(&builtin.json());
            let trace = run.trace();
            for reply in trace.ids_of(RecordKind::Reply).take(3) {
                let mut request_id = reply;
                while let Some(cause) = trace.record(request_id).cause_id()
                    && trace.record(request_id).kind != RecordKind::Request
                {
                    request_id = cause;
                }
                let result = RecordFilter::request(&run, reply);
                if trace.record(request_id).kind != RecordKind::Request {
                    assert!(
                        result.is_err(),
                        "{}: a reply that came of no request",
                        builtin.id
                    );
                    continue;
                }
                let filter = result.expect("it came of a request");
                assert_eq!(
                    filter,
                    RecordFilter::request(&run, request_id).expect("the request"),
                    "{}",
                    builtin.id
                );
                assert!(
                    !filter.excludes(request_id),
                    "{}: the request is told of",
                    builtin.id
                );
                let (_, last) = filter.ends().expect("something is told");
                assert_eq!(
                    (trace.record(last).kind, trace.record(last).node),
                    (RecordKind::Reply, trace.record(request_id).node)
                );
                request_count += 1;
            }
        }
    }
    assert!(request_count > 60, "{request_count} stories");
}

#[test]
fn filters_keep_relevant_records_and_hide_unrelated_lanes() {
    let (run, _) = run_builtin_with_index("causal-kv", "session");
    let filter = RecordFilter::key(&run, "x").expect("there is such a key");
    let mentions_key = |id: RecordId| {
        run.trace().record(id).kind == RecordKind::Request && run.json_line(id).contains("\"x\"")
    };
    assert!(
        run.trace()
            .ids()
            .filter(|&id| mentions_key(id))
            .all(|id| !filter.excludes(id))
    );
    assert_eq!(
        RecordFilter::key(&run, "nowhere").unwrap_err(),
        "no event in this run mentions \"nowhere\""
    );
    // These are words of the trace's format, and no keys of the store.
    for word in ["id", "data", "kind", "send", "key", "value", "put"] {
        assert!(RecordFilter::key(&run, word).is_err(), "{word}");
    }
    let (run, _) = run_builtin_with_index("raft-lock", "first-election");
    let request_id = run
        .trace()
        .ids_of(RecordKind::Request)
        .next()
        .expect("a request");
    let index = DiagramIndex::filtered(
        &run,
        RecordFilter::request(&run, request_id).expect("a request"),
    );
    let view = figure_view(&run, &index, Axis::Story, FigurePreset::Page, None);
    assert!(
        !view.selection.lanes.left_out.is_empty(),
        "clients that have nothing to do with it"
    );
    let scene = lay_out(&run, &index, &view, &run.frame());
    assert_eq!(
        scene.names.len() + view.selection.lanes.left_out.len(),
        run.names().len()
    );
    assert!(
        scene.events.iter().all(|event| event.at.1 > 0.0),
        "nothing stands on a lane that is not there"
    );
    assert!(
        scene.arrows.len() >= 8,
        "the request, the log entry and its answers"
    );
}

#[test]
fn a_request_filter_rejects_unrelated_events() {
    let (run, _) = run_builtin_with_index("vector-clocks", "textbook");
    assert_eq!(
        RecordFilter::request(&run, 9_999).unwrap_err(),
        format!(
            "there is no event 9999; the run has {} events",
            run.trace().len()
        )
    );
    assert_eq!(
        RecordFilter::request(&run, 0).unwrap_err(),
        "event 0 is neither a request nor caused by one"
    );
}
