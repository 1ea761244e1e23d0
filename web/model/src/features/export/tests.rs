use super::*;
use crate::session::default_session;
use lightcone_diagram::lay_out;
use lightcone_diagram::scene::theme::Theme;
use lightcone_trace::RecordKind;

const SCREEN_SIZE: (f32, f32) = (900.0, 300.0);

fn finished_session() -> Session {
    let mut s = default_session();
    s.player.playback.pause();
    let end_us = s.end_us();
    s.viewer().seek_time(end_us);
    s
}

fn default_options() -> ExportOptions {
    ExportOptions::new(Theme::Print)
}

#[test]
fn the_visible_range_exports_the_screen_without_the_cursor() {
    let s = finished_session();
    let exported = lay_out_picture(&s, &default_options(), SCREEN_SIZE, None);
    let screen = lay_out(
        s.run(),
        s.index(),
        &s.diagram_view(SCREEN_SIZE.0, SCREEN_SIZE.1),
        s.frame(),
    );
    let ids = |scene: &Scene| {
        scene
            .events
            .iter()
            .filter(|event| !event.folded)
            .map(|event| event.id)
            .collect::<Vec<_>>()
    };
    let has_cursor = |scene: &Scene| {
        scene
            .items
            .iter()
            .any(|item| item.ink == lightcone_diagram::scene::theme::ColourRole::Accent)
    };
    assert_eq!(
        (ids(&exported.figure.scene), exported.figure.scene.width),
        (ids(&screen), screen.width)
    );
    assert!(
        has_cursor(&screen)
            && !has_cursor(&exported.figure.scene)
            && exported.figure.scene.footer.is_drawn
    );
}

#[test]
fn a_picture_of_the_past_has_every_message_where_the_screen_has_it() {
    let mut s = finished_session();
    let send = s
        .run()
        .trace()
        .ids_of(RecordKind::Send)
        .next()
        .expect("one");
    let at_us = s.run().trace().record(send).at_us as f64 + 5_000.0;
    s.viewer().seek_time(at_us);
    let screen = lay_out(
        s.run(),
        s.index(),
        &s.diagram_view(SCREEN_SIZE.0, SCREEN_SIZE.1),
        s.frame(),
    );
    let exported = lay_out_picture(&s, &default_options(), SCREEN_SIZE, None);
    assert!(screen.arrows.len() > 2 && screen.arrows.iter().any(|arrow| arrow.in_flight));
    let along = |scene: &Scene| {
        scene
            .arrows
            .iter()
            .map(|arrow| (arrow.message, arrow.from.0, arrow.to.0))
            .collect::<Vec<_>>()
    };
    assert_eq!(along(&exported.figure.scene), along(&screen));
    // The other ranges do not depend on the cursor.
    let whole = ExportOptions {
        range: ExportRange::WholeRun,
        size: Some(FigurePreset::Page),
        ..default_options()
    };
    let whole_scene = lay_out_picture(&s, &whole, SCREEN_SIZE, None).figure.scene;
    assert!(whole_scene.arrows.iter().all(|arrow| !arrow.in_flight));
    s.viewer().seek_end();
    assert_eq!(
        whole_scene,
        lay_out_picture(&s, &whole, SCREEN_SIZE, None).figure.scene
    );
}

#[test]
fn a_time_range_exports_only_its_own_events() {
    let s = finished_session();
    let range_us = (40_000, 90_000);
    let exported_ids = |options: &ExportOptions| -> Vec<RecordId> {
        let ids = select_records(&s, options).ids(s.run());
        ids.into_iter()
            .filter(|&id| s.run().trace().record(id).kind != RecordKind::Boot)
            .collect()
    };
    let export_options = ExportOptions {
        range: ExportRange::TimeRange,
        range_us,
        ..default_options()
    };
    let ids = exported_ids(&export_options);
    assert!(
        !ids.is_empty()
            && ids
                .iter()
                .all(|&id| (40_000..=90_000).contains(&s.run().trace().record(id).at_us))
    );
    let all = exported_ids(&ExportOptions {
        range: ExportRange::WholeRun,
        ..default_options()
    });
    assert!(all.len() > ids.len());
    for size in [None, Some(FigurePreset::Column), Some(FigurePreset::Slide)] {
        let exported = lay_out_picture(
            &s,
            &ExportOptions {
                size,
                ..export_options
            },
            SCREEN_SIZE,
            None,
        );
        let drawn: Vec<RecordId> = exported.figure.scene.events.iter().map(|e| e.id).collect();
        assert!(
            ids.iter().filter(|id| drawn.contains(id)).count() > 3,
            "{drawn:?} {ids:?}"
        );
        assert!(drawn.len() < all.len());
    }
}

#[test]
fn the_causal_past_of_the_selection_is_the_same_in_a_picture_and_in_text() {
    let mut s = finished_session();
    let last = s.run().trace().len() - 1;
    let receive = (0..last)
        .rev()
        .find(|&id| s.run().trace().record(id).kind == RecordKind::Receive)
        .expect("the run has a receive event");
    s.view.selection.set_selected([Some(receive), None]);
    let past = ExportOptions {
        range: ExportRange::CausalPast,
        ..default_options()
    };
    let ids = select_records(&s, &past).ids(s.run());
    assert!(ids.contains(&receive) && ids.len() < last as usize);
    for size in [None, Some(FigurePreset::Page)] {
        let exported = lay_out_picture(&s, &ExportOptions { size, ..past }, SCREEN_SIZE, None);
        assert!(
            exported
                .figure
                .scene
                .events
                .iter()
                .all(|e| ids.contains(&e.id))
        );
        assert!(exported.figure.scene.events.iter().any(|e| e.id == receive));
    }
}

#[test]
fn a_caption_has_the_link_and_keeps_the_height_of_a_slide() {
    let s = finished_session();
    let link = caption_link(&s, "https://example.org/lightcone/")
        .expect("a built-in scenario has a short link");
    assert!(link.ends_with(&format!(
        "#lab={}&scenario={}",
        s.lab().spec().id,
        s.document.tree().builtin_id.expect("built in")
    )));
    let slide = ExportOptions {
        size: Some(FigurePreset::Slide),
        ..default_options()
    };
    let plain = lay_out_picture(&s, &slide, SCREEN_SIZE, Some(&link))
        .figure
        .scene;
    let with = lay_out_picture(
        &s,
        &ExportOptions {
            omitted: OmittedTexts::default(),
            link: true,
            ..slide
        },
        SCREEN_SIZE,
        Some(&link),
    );
    // The size of the type, and so that of a unit, may differ.
    for scene in [&plain, &with.figure.scene] {
        let height_mm = scene.millimetres.expect("a slide has a size") * scene.height / scene.width;
        assert!((height_mm - 190.5).abs() < 0.01, "{height_mm}");
    }
    let text = with.to_text(&s, &slide).expect("an SVG is a text");
    let without_spaces: String = text.split_whitespace().collect();
    assert!(
        without_spaces.contains("Seed42.") || without_spaces.contains("Seed"),
        "{without_spaces}"
    );
    assert!(text.contains("example.org"));
    let without = lay_out_picture(
        &s,
        &ExportOptions {
            omitted: OmittedTexts::default(),
            ..slide
        },
        SCREEN_SIZE,
        Some(&link),
    );
    assert!(
        !without
            .to_text(&s, &slide)
            .expect("a text")
            .contains("example.org")
    );
}

#[test]
fn highlights_do_not_depend_on_how_far_the_run_has_played() {
    let fresh = default_session();
    let figure = ExportOptions::figure();
    assert_eq!(
        lay_out_picture(&fresh, &figure, SCREEN_SIZE, None)
            .figure
            .scene,
        lay_out_picture(&finished_session(), &figure, SCREEN_SIZE, None)
            .figure
            .scene
    );
    let table = ExportOptions {
        format: ExportFormat::Csv,
        ..figure
    };
    assert_eq!(
        records_text(&fresh, &table),
        records_text(&finished_session(), &table)
    );
}

#[test]
fn a_changed_run_is_linked_in_full() {
    let mut s = finished_session();
    assert!(!short_link(&s, Audience::Onlooker).unwrap().contains("z="));
    s.apply_action_json(r#"{"crash":{"node":"P2"}}"#)
        .expect("the action is valid");
    let link = short_link(&s, Audience::Onlooker).unwrap();
    assert!(share_link::holds_run(&link) && link.contains("&z="));
}

#[test]
fn every_text_format_has_exactly_one_writer() {
    let s = finished_session();
    for format in ExportFormat::ALL {
        let export_options = ExportOptions {
            format,
            ..default_options()
        };
        let as_picture =
            lay_out_picture(&s, &export_options, SCREEN_SIZE, None).to_text(&s, &export_options);
        let as_records =
            format.write_records(s.run(), &select_records(&s, &export_options).ids(s.run()));
        assert_eq!(
            export_options.is_text(),
            as_picture.is_some() || as_records.is_some(),
            "{format:?}"
        );
        assert!(!(as_picture.is_some() && as_records.is_some()));
    }
}
