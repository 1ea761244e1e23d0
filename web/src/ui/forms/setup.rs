//! The lab's settings and the seed. Changing one starts the scenario again.

use super::field::SettingInput;
use crate::ui::controls::{ControlProps, FieldEdit, TextField, send};
use crate::ui::screen::SectionProps;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use yew::prelude::*;

#[component]
pub(crate) fn SettingsSection(props: &SectionProps) -> Html {
    let s = props.model.get();
    let spec = s.lab().spec();
    let setup = &s.run().scenario().setup;
    let field = |p: &'static lightcone_spec::Param| {
        let value = setup.fields.value(spec.setup, p.name);
        let on_change = props.frame.on_command.reform(move |edit: FieldEdit| {
            edit.command(|json| Command::SetSetupField(p.name, json))
        });
        html! {
            <SettingInput lab={s.lab().spec()} param={p} {value} {on_change} />
        }
    };
    // What the lanes show comes first: it is the one setting that users change in the middle of a
    // run.
    let (display_settings, others): (Vec<_>, Vec<_>) =
        spec.setup.iter().partition(|p| spec.shows == Some(p.name));
    let content = html! {
        if !props.frame.is_hidden {
            <div class="setup">
                { for display_settings.into_iter().chain(others).map(field) }
                <SeedInput model={props.model.clone()} on_command={&props.frame.on_command} />
            </div>
        }
    };
    props
        .frame
        .render("Settings", "Settings".into(), ["Open", "Close"], content)
}

#[component]
fn SeedInput(props: &ControlProps) -> Html {
    let s = props.model.get();
    let seed = s.run().scenario().seed;
    let on_edit = props
        .on_command
        .reform(|edit: FieldEdit| edit.command(BranchCommand::SetSeed));
    // The seed is hashed, so adding 1 is as good as a random seed and easier to reproduce.
    let next_seed = send(
        &props.on_command,
        BranchCommand::SetSeed(seed.wrapping_add(1).to_string()),
    );
    html! {
        <div
            class="row seed"
            title="The seed determines every random choice: the same seed gives the same run."
        >
            <span>{ "Seed" }</span>
            <span class="pair">
                <TextField name="Seed" inputmode="numeric" value={seed.to_string()} {on_edit} />
                <button
                    onclick={next_seed}
                    title="Rerun this scenario with different random choices"
                >
                    { "New seed" }
                </button>
            </span>
        </div>
    }
}
