//! The seed, which determines all random choices.

use crate::model::branches::BranchCommand;
use crate::model::command::Command;
use crate::ui::controls::{Props, Typed};
use yew::prelude::*;

#[component]
pub(crate) fn Seed(props: &Props) -> Html {
    let s = props.model.get();
    let seed = s.run().scenario().seed;
    let on = props.on.reform(|text: String| Command::Tree(BranchCommand::Seed(text)));
    // The seed is hashed, so adding 1 is as good as a random seed and easier to reproduce.
    let another =
        props.on.reform(move |_: MouseEvent| Command::Tree(BranchCommand::Seed(seed.wrapping_add(1).to_string())));
    html! {
        <div class="row seed" title="The seed determines every random choice: the same seed gives the same run.">
            <span>{ "seed" }</span>
            <span class="pair">
                <Typed name="seed" inputmode="numeric" value={seed.to_string()} {on} />
                <button onclick={another} title="Rerun this scenario with different random choices">{ "new seed" }</button>
            </span>
        </div>
    }
}
