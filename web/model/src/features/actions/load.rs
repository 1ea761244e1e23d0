//! "Generate load": starts a lab's workload preset as one action.

use crate::features::actions;
use crate::page::Page;
use crate::page::screen::{ScreenCommand, Tool};
use crate::session::requests::default_text;
use lightcone_base::json::{InputError, JsonObject, list, millis_text, quote};
use lightcone_scenario::Scenario;
use lightcone_spec::{WorkloadPreset, WorkloadSpec, to_form_text};
use lightcone_split::split_point;
use lightcone_trace::Action;

/// Larger presets are scaled down, since the user watches the load play.
const REQUESTS_MAX: u64 = 100;

#[split_point("tools")]
pub(crate) fn generate(page: &mut Page, index: usize) {
    let Some(preset) = page.store.read().lab().spec().loads.named.get(index) else {
        return;
    };
    let missing = missing_setting(page, preset);
    if let Some((field, json)) = missing {
        // The open run's keys and requests may be invalid with that setting.
        let empty = Scenario::empty(page.store.read().lab());
        let scenario = empty.with_setup_field(field, json);
        page.open_new_run(scenario.expect("a preset's setting is valid in an empty run"));
    }
    let workloads = workloads(page.store.read().run().scenario(), preset);
    match workloads {
        Ok(workloads) if workloads.is_empty() => page
            .notices
            .error("No process in this run accepts the requests of this load.".into()),
        Ok(workloads) => {
            actions::perform_all(page, workloads, "generate load");
            page.handle_screen_command(ScreenCommand::OpenTool(Some(Tool::Metrics)));
            if let Some((field, json)) = missing
                && !page.notices.is_error()
            {
                page.notices.info(format!(
                    "This load needs {field} set to {json}, so it plays in a new run."
                ));
            }
        }
        Err(error) => page.notices.error(error.to_string()),
    }
}

/// The field that a preset needs changed from its default, and a value for it.
fn missing_setting(page: &Page, preset: &WorkloadPreset) -> Option<(&'static str, &'static str)> {
    let (field, json) = preset.sets?;
    let s = page.store.read();
    let param = s.lab().spec().setup.iter().find(|p| p.name == field)?;
    let value = s.run().scenario().setup.fields.explicit_value(field);
    let current = value.map(|value| to_form_text(param, value, s.run().names()));
    current
        .is_none_or(|text| text == default_text(param))
        .then_some((field, json))
}

fn workloads(scenario: &Scenario, preset: &WorkloadPreset) -> Result<Vec<Action>, InputError> {
    let read = |group| Some(scenario.read_action(&workload_json(scenario, group)?));
    let total: u64 = preset.groups.iter().map(|group| group.count).sum();
    let scaled = preset.groups.iter().map(|group| WorkloadSpec {
        count: group.count.div_ceil(total.div_ceil(REQUESTS_MAX)),
        ..*group
    });
    scaled.filter_map(read).collect()
}

/// `None` if the run has no process for the group.
fn workload_json(scenario: &Scenario, group: WorkloadSpec) -> Option<String> {
    let operation = scenario.lab.spec().operation(group.operation)?;
    let nodes: Vec<String> = scenario
        .processes()
        .iter()
        .filter(|process| operation.is_taken_by(process.role))
        .enumerate()
        .filter(|(index, _)| group.at.includes(*index))
        .map(|(_, process)| quote(&process.name))
        .collect();
    if nodes.is_empty() {
        return None;
    }
    let mut args = JsonObject::new();
    for (name, json) in group.args {
        args.raw(name, json);
    }
    let mut workload = JsonObject::new();
    workload
        .text("op", operation.name)
        .raw("nodes", &list(nodes))
        .int("count", group.count)
        .raw("every_ms", &millis_text(group.every_us))
        .raw("args", &args.end());
    Some(format!("{{\"workload\":{}}}", workload.end()))
}
