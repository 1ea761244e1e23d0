//! Presenting without a guide: what is happening, in large type.

use lightcone_core::base::json::millis_text;
use lightcone_core::trace::RecordId;
use lightcone_model::Model;
use lightcone_model::session::{PresentationPlan, Session};
use std::rc::Rc;
use yew::prelude::*;

/// How many earlier steps stay on screen.
const EARLIER_STEPS_MAX: usize = 4;

#[derive(Properties)]
pub(crate) struct Props {
    pub model: Model,
    pub plan: Rc<PresentationPlan>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Props) -> bool {
        self.model == other.model && Rc::ptr_eq(&self.plan, &other.plan)
    }
}

/// The current step, and the run's progress.
#[component]
pub(crate) fn PresentationPanel(props: &Props) -> Html {
    let (s, steps) = (props.model.get(), &props.plan.steps);
    let (done, count) = (steps.count_before(s.run().position()), steps.events.len());
    let progress = if count > 0 {
        done as f64 / count as f64
    } else {
        s.playback.view_us() / s.end_us().max(1.0)
    };
    let step = |i: usize| {
        html! {
            <>
                <span class="number">{ i + 1 }</span>
                { " " }
                { &steps.events[i].step.says }
            </>
        }
    };
    html! {
        <section class="guide" tabindex="0" aria-label="Current event" aria-live="polite">
            <h2>{ s.title() }</h2>
            if let Some(current) = done.checked_sub(1) {
                { for (current.saturating_sub(EARLIER_STEPS_MAX)..current)
                    .map(|i| html! { <p class="earlier">{ step(i) }</p> }) }
                <h3>{ step(current) }</h3>
                <p class="facts">
                    { format!(
                        "Step {done} of {count} · {}",
                        format_event_time(&s, steps.events[current].id)
                    ) }
                </p>
            } else {
                // With steps, the description would give them away.
                if count == 0 {
                    <p>{ s.builtin().map_or("", |b| b.watch) }</p>
                }
                { for steps
                    .problems
                    .iter()
                    .map(|problem| html! { <p class="cross">{ problem }</p> }) }
                <p
                    class="facts"
                >
                    { "Space or click: next step. ←: back. S: speaker view. Esc: exit." }
                </p>
            }
            <div class="bar" aria-hidden="true">
                <i style={format!("width:{}%", (progress * 100.0) as u32)} />
            </div>
        </section>
    }
}

fn format_event_time(s: &Session, id: RecordId) -> String {
    format!("{} ms", millis_text(s.run().trace().record(id).at_us))
}
