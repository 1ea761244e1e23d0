//! A panel's heading and explanation. After the first visit, the explanation is collapsed.

use crate::platform;
use crate::ui::words::explained;
use std::rc::Rc;
use yew::prelude::*;

/// Storage key of the titles already seen, one per line.
const STORED: &str = "lightcone.read";

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub title: Rc<str>,
    pub says: Rc<str>,
}

fn was_read(title: &str) -> bool {
    platform::stored(STORED).is_some_and(|read| read.lines().any(|line| line == title))
}

fn read(title: &str) {
    if !was_read(title) {
        platform::store(STORED, &format!("{}{title}\n", platform::stored(STORED).unwrap_or_default()));
    }
}

/// Focusable, as the target of links to the panel.
#[component]
pub(super) fn Head(props: &Props) -> Html {
    let open = use_state(|| !was_read(&props.title));
    {
        let title = props.title.clone();
        use_effect_with((), move |()| move || read(&title));
    }
    let turn = {
        let (open, title) = (open.clone(), props.title.clone());
        Callback::from(move |_: MouseEvent| {
            read(&title);
            open.set(!*open);
        })
    };
    html! {
        <>
            <h2 class="explained" tabindex="-1">{ &*props.title }</h2>
            <button class="explain" aria-expanded={open.to_string()} aria-label={format!("Explain the {} panel", props.title)}
                title={props.says.to_string()} onclick={turn}>{ "?" }</button>
            if *open { <p class="says">{ explained(props.says.to_string()) }</p> }
        </>
    }
}
