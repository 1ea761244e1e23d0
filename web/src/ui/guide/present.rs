//! Presenting without a guide: what is happening, in large type.

use crate::model::Model;
use crate::model::words::words;
use lightcone_core::base::json::millis_text;
use lightcone_core::trace::NO_NODE;
use lightcone_core::views::diagram::words::band_label;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
}

/// The latest event, its explanation and the run's progress.
#[component]
pub(crate) fn Presented(props: &Props) -> Html {
    let s = props.model.get();
    let told = s.presented_event();
    let band = told.and_then(|id| {
        let node = s.run().trace().record(id).node;
        let band = s.index().band(node, id).filter(|_| node != NO_NODE)?;
        Some(format!("{}: {}", s.run().names()[usize::from(node)], band_label(s.run(), band)))
    });
    let share = s.view_us() / s.end_us().max(1.0);
    html! {
        <section class="guide" tabindex="0" aria-label="Current event" aria-live="polite">
            <h2>{ s.title() }</h2>
            if let Some(id) = told {
                <h3>{ words(&s, id) }</h3>
                if let Some(band) = band { <p class="band">{ band }</p> }
                if let Some((_, text, _)) = s.run().reasons(id).into_iter().next() { <p>{ text }</p> }
                <p class="facts">{ format!("{} ms", millis_text(s.run().trace().record(id).at_us)) }</p>
            } else {
                <p>{ s.builtin().map_or("", |b| b.watch) }</p>
                <p class="facts">{ "Space or click: next event. ←: back. Home: start." }</p>
            }
            <div class="bar" aria-hidden="true"><i style={format!("width:{}%", (share * 100.0) as u32)}></i></div>
        </section>
    }
}
