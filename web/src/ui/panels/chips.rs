//! Links to the lab's panels, with the visible ones marked. They show that there is more to scroll to.

use crate::model::Model;
use lightcone_core::trace::frame::Panel;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
}

/// Renders nothing for a single panel.
#[component]
pub(crate) fn Chips(props: &Props) -> Html {
    let s = props.model.get();
    let titles: Vec<String> = s.panels().iter().map(|panel| Panel::title(panel).to_string()).collect();
    let seen = use_state(Vec::<bool>::new);
    {
        let seen = seen.clone();
        let look = Callback::from(move |()| {
            let now = crate::ui::sight::panels_in_sight();
            if *seen != now {
                seen.set(now);
            }
        });
        crate::ui::sight::use_sight(look);
    }
    if titles.len() < 2 {
        return html! {};
    }
    let chip = |(place, title): (usize, &String)| {
        let onclick = Callback::from(move |_: MouseEvent| crate::ui::sight::show_panel(place));
        let here = seen.get(place).copied().unwrap_or_default().then_some("true");
        html! { <button aria-current={here} {onclick}>{ title }</button> }
    };
    html! { <nav class="chips" aria-label="Lab panels">{ for titles.iter().enumerate().map(chip) }</nav> }
}
