//! The labs' named loads, and the values that forms suggest.

use lightcone_base::json::{list, millis_text, quote};
use lightcone_core::base::json::JsonObject;
use lightcone_core::engine::run;
use lightcone_core::labs::{self, LABS};
use lightcone_core::scenario::Scenario;
use lightcone_core::trace::RecordKind;
use lightcone_core::trace::frame::Panel;
use lightcone_spec::{WorkloadPreset, WorkloadSpec};

/// Maximum number of requests tested per load.
const REQUESTS_MAX: u64 = 300;

/// Time to drain the backlog after the last request; the default network is slow.
const BACKLOG_US: u64 = 60_000_000;

/// The workload that "Generate load" creates for a group.
fn workload_json(scenario: &Scenario, group: &WorkloadSpec, count: u64) -> String {
    let operation = scenario
        .lab
        .spec()
        .operation(group.operation)
        .expect("a load names an operation");
    let eligible_nodes = scenario
        .processes()
        .into_iter()
        .filter(|p| operation.at.is_empty() || operation.at.contains(&p.role));
    let nodes = eligible_nodes
        .enumerate()
        .filter(|(index, _)| group.at.includes(*index))
        .map(|(_, p)| quote(&p.name));
    let mut args = JsonObject::new();
    for (name, json) in group.args {
        args.raw(name, json);
    }
    let mut o = JsonObject::new();
    o.text("op", group.operation)
        .raw("nodes", &list(nodes))
        .int("count", count);
    o.raw("every_ms", &millis_text(group.every_us))
        .raw("args", &args.end());
    format!("{{\"workload\":{}}}", o.end())
}

fn scenario_for_preset(lab: usize, preset: &WorkloadPreset) -> Scenario {
    let scenario = Scenario::empty(LABS[lab]);
    match preset.sets {
        Some((field, json)) => scenario
            .with_setup_field(field, json)
            .expect("a field and a value of it"),
        None => scenario,
    }
}

#[test]
fn every_request_of_every_preset_is_answered() {
    let mut tried = 0;
    for (number, lab) in LABS.iter().enumerate() {
        let loads = lab.spec().loads;
        for preset in loads.named {
            let mut scenario = scenario_for_preset(number, preset);
            let mut request_count = 0;
            for group in preset.groups {
                let count = (group.count * REQUESTS_MAX)
                    .div_ceil(preset.groups.iter().map(|g| g.count).sum());
                let action = scenario
                    .read_action(&workload_json(&scenario, group, count))
                    .expect(preset.name);
                scenario.acts.push(lightcone_core::trace::PlannedAction {
                    when: lightcone_core::trace::ActionTime::At(0),
                    act: action,
                });
                scenario.until_us = scenario.until_us.max(count * group.every_us + BACKLOG_US);
                request_count += count;
            }
            let run = run(scenario);
            let count_of = |kind| run.trace().ids_of(kind).count() as u64;
            assert_eq!(
                (count_of(RecordKind::Reply), count_of(RecordKind::Refused)),
                (request_count, 0),
                "{} {}",
                lab.spec().id,
                preset.name
            );
            assert!(run.violations().is_empty(), "{}", preset.name);
            let metrics = run.metrics();
            for name in loads.metrics {
                assert!(
                    metrics.iter().any(|(known, _)| known == name),
                    "there is no number {name}"
                );
            }
            let is_counter = |panel: &Panel| matches!(panel, Panel::Table { title, .. } if Some(title.as_str()) == loads.panel);
            assert!(loads.panel.is_none() || run.views().iter().any(is_counter));
            tried += 1;
        }
        let known = |arg: &str| {
            lab.spec()
                .operations
                .iter()
                .any(|o| o.args.iter().any(|p| p.name == arg))
        };
        assert!(loads.drawn.iter().all(|arg| known(arg)));
    }
    assert!(tried > 3, "some lab has loads");
}

#[test]
fn suggested_arguments_give_valid_requests() {
    let mut several = 0;
    for lab in LABS {
        let scenario = Scenario::empty(*lab);
        let processes = scenario.processes();
        for operation in lab.spec().operations {
            for param in operation.args.iter().filter(|p| p.default.is_none()) {
                let values = scenario.suggestions(operation, param);
                assert!(
                    !values.is_empty(),
                    "{} {} {}",
                    lab.spec().id,
                    operation.name,
                    param.name
                );
                several += usize::from(values.len() > 1);
            }
            // The first suggestion for each argument must give a valid request.
            let at = processes
                .iter()
                .position(|p| operation.at.is_empty() || operation.at.contains(&p.role));
            let node = &processes[at.expect("somebody takes it")].name;
            let mut line = format!("{node} {}", operation.name);
            for param in operation.args.iter().filter(|p| p.default.is_none()) {
                let own = &scenario.suggestions(operation, param)[0];
                let value = processes
                    .iter()
                    .find(|p| *own == *node && p.name != *node)
                    .map_or(own, |p| &p.name);
                line += &format!(" {}={value}", param.name);
            }
            assert!(
                scenario.read_line(&line).is_ok(),
                "{line}: {:?}",
                scenario.read_line(&line)
            );
            let cursor = line.len() + 1;
            let _ = scenario.complete_line(&(line + " "), cursor);
        }
    }
    assert!(several > 0);
}

#[test]
fn the_most_used_value_is_suggested_first() {
    let spec = labs::find("mesi").expect("the lab is registered").spec();
    let read = spec.operation("read").expect("an operation");
    for (scenario, name) in [("write-back", "u"), ("all-states", "user_1")] {
        let scenario = labs::parse(
            &spec
                .scenario(scenario)
                .expect("the lab has this scenario")
                .json(),
        )
        .expect("the scenario is valid");
        assert_eq!(scenario.suggestions(read, &read.args[0])[0], name);
    }
}

#[test]
fn suggestions_follow_the_set_up() {
    let lab = LABS
        .iter()
        .find(|lab| lab.spec().setup.iter().any(|p| p.name == "ways"))
        .expect("a lab with addresses");
    let operation = lab
        .spec()
        .operation("read")
        .expect("the lab has a read operation");
    let by_key = Scenario::empty(*lab);
    let by_address = by_key.with_setup_field("size", "1024").expect("a size");
    assert_eq!(
        by_key.suggestions(operation, &operation.args[0])[..2],
        ["k1", "k2"]
    );
    assert_eq!(
        by_address.suggestions(operation, &operation.args[0])[..2],
        ["0x1000", "0x1008"]
    );
    let line = "C1 read ";
    let offered: Vec<String> = by_key
        .complete_line(line, line.len())
        .into_iter()
        .map(|c| c.text)
        .collect();
    assert!(offered.contains(&"k1".to_string()), "{offered:?}");
}
