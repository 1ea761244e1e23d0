//! "Delays and failures": the settings of all links, and faults.

use super::faults::{FaultButtons, MoreFaults};
use super::slider::Slider;
use crate::ui::controls::{definition, segmented_buttons, send};
use crate::ui::screen::SectionProps;
use lightcone_base::json::millis_text;
use lightcone_figures::system::{format_delay, list_own_links, parse_delay};
use lightcone_model::features::network::{
    DelayModel, DelayParts, PPM_PER_PERCENT, build_delay, read_delay, read_minimum, read_percent,
    scaled_delay, split_delay,
};
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Section};
use lightcone_model::session::{Session, network_change_name};
use lightcone_protocol::TimingAdvice;
use lightcone_spec::{Delay, LinkChange};
use lightcone_trace::frame::Highlight;
use yew::prelude::*;

/// Steps of the delay sliders, in microseconds: fine where delays are short.
const DELAY_STEPS_US: [u64; 22] = [
    1_000, 2_000, 3_000, 5_000, 8_000, 10_000, 12_000, 15_000, 20_000, 25_000, 30_000, 40_000,
    50_000, 60_000, 80_000, 100_000, 150_000, 200_000, 300_000, 500_000, 700_000, 1_000_000,
];

/// More would crowd out the steps, unless the section is expanded.
const LISTED_LINKS_MAX: usize = 4;

fn nearest_delay_step(us: u64) -> usize {
    (0..DELAY_STEPS_US.len())
        .min_by_key(|&i| DELAY_STEPS_US[i].abs_diff(us))
        .unwrap_or(0)
}

/// A percent is about a pixel of its slider, so the usual values would be hard to hit.
const PERCENT_STOPS: &str = "percent-stops";

fn set_network(change: LinkChange) -> Command {
    Command::SetNetwork(change, network_change_name(change))
}

fn set_delay(delay: Delay) -> Command {
    set_network(LinkChange {
        delay: Some(delay),
        ..LinkChange::default()
    })
}

fn current_delay(s: &Session) -> Delay {
    parse_delay(&s.frame().network.delay).unwrap_or(s.run().scenario().network.delay)
}

/// `change` gets the new value in parts per million.
fn percent_slider(
    name: &'static str,
    ppm: u32,
    change: fn(u32) -> LinkChange,
    disabled: bool,
    on_command: &Callback<Command>,
) -> Html {
    let set_ppm = move |ppm: u32| set_network(change(ppm));

    // The slider moves in whole percent, but its current position shows the exact setting.
    let position = ppm.div_ceil(PPM_PER_PERCENT) as usize;
    let text_at = move |percent: usize| {
        if percent == position {
            (f64::from(ppm) / f64::from(PPM_PER_PERCENT)).to_string()
        } else {
            percent.to_string()
        }
    };
    html! {
        <Slider
            {name}
            unit="%"
            max=100
            stops={PERCENT_STOPS}
            {position}
            {disabled}
            {text_at}
            command_at={move |percent| set_ppm(percent as u32 * PPM_PER_PERCENT)}
            read={move |text: String| read_percent(name, &text).map(set_ppm)}
            {on_command}
        />
    }
}

#[component]
pub(crate) fn NetworkSection(props: &SectionProps) -> Html {
    let s = props.model.get();
    let on_command = &props.frame.on_command;
    let network = &s.frame().network;

    // The delay may lie between two steps. The nearest step then stands for the exact delay.
    let delay = current_delay(&s);
    let position = nearest_delay_step(split_delay(delay).high_us);
    let delay_at = move |step: usize| {
        if step == position {
            delay
        } else {
            scaled_delay(delay, DELAY_STEPS_US[step])
        }
    };

    // The sliders have no effect on held messages. They stay, so that the controls below them do too.
    let is_holding = s.is_holding();
    let loss = |ppm| LinkChange {
        loss_ppm: Some(ppm),
        ..LinkChange::default()
    };

    let content = html! {
        <>
            <Slider
                name="Delay"
                unit=" ms"
                max={DELAY_STEPS_US.len() - 1}
                {position}
                disabled={is_holding}
                text_at={move |step| format_delay(delay_at(step)).replace(" ms", "")}
                command_at={move |step| set_delay(delay_at(step))}
                read={move |text: String| read_delay(&text, delay).map(set_delay)}
                {on_command}
            />
            { own_links(&s, props.frame.is_expanded, on_command) }
            <datalist id={PERCENT_STOPS}>
                for percent in [10, 20, 30, 50] {
                    <option value={percent.to_string()} />
                }
            </datalist>
            { percent_slider("Loss", network.loss_ppm, loss, is_holding, on_command) }
            if let Some((change, name)) = s.document.late_network_change().filter(|_| !is_holding) {
                <button
                    class="link replay"
                    onclick={send(on_command, Command::ReplayWithNetwork(change, name.clone()))}
                >
                    { format!("Replay from the start with {name}") }
                </button>
            }
            <FaultButtons
                model={props.model.clone()}
                {on_command}
            />
            <p class="note">
                if is_holding {
                    { "Messages are held, so Delay and Loss have no effect. Click a message to deliver it." }
                } else {
                    { "Move a slider to make a variant. Or click an arrow to delay or drop it." }
                }
            </p>
            if props.frame.is_expanded {
                { more_settings(&s, on_command) }
                { deferred!(<MoreFaults model={props.model.clone()} {on_command} />) }
                if let Some(advice) = s.run().timing_advice() {
                    { render_timing_advice(&advice) }
                }
            }
        </>
    };
    props.frame.render(
        "Delays and failures",
        "Delays and failures".into(),
        ["More…", "Less"],
        content,
    )
}

/// The links to which the sliders do not apply.
fn own_links(s: &Session, is_expanded: bool, on_command: &Callback<Command>) -> Html {
    let mut links = list_own_links(&s.frame().network, s.run().display_names());
    let mut omitted_count = 0;
    if !is_expanded && links.len() > LISTED_LINKS_MAX {
        omitted_count = links.split_off(LISTED_LINKS_MAX - 1).len();
    }
    let expand = send(on_command, ScreenCommand::Expand(Section::Network, true));
    html! {
        if !links.is_empty() {
            <ul class="own-links" aria-label="Links with their own settings">
                for (link, settings) in links {
                    <li>{ format!("{link}: {settings}") }</li>
                }
                if omitted_count > 0 {
                    <li>
                        <button class="link inline" onclick={expand}>
                            { format!("{omitted_count} more links") }
                        </button>
                    </li>
                }
            </ul>
        }
    }
}

fn set_fifo(fifo: bool) -> Command {
    set_network(LinkChange {
        fifo: Some(fifo),
        ..LinkChange::default()
    })
}

fn more_settings(s: &Session, on_command: &Callback<Command>) -> Html {
    let network = &s.frame().network;
    let DelayParts {
        model,
        low_us,
        high_us,
    } = split_delay(current_delay(s));

    let models = [
        (DelayModel::Constant, "Constant"),
        (DelayModel::Uniform, "Uniform"),
        (DelayModel::Exponential, "Exponential"),
    ];
    let on_model = on_command.reform(move |model| {
        // Keep the minimum at half the upper value or less, so that a constant delay gets a range.
        let low_us = low_us.min(high_us / 2).max(1);
        set_delay(build_delay(model, low_us, high_us))
    });

    // The minimum may lie between two steps. The nearest step then stands for the exact value.
    let low_step = nearest_delay_step(low_us);
    let low_at = move |step: usize| {
        if step == low_step {
            low_us
        } else {
            DELAY_STEPS_US[step]
        }
    };
    // A minimum above the upper value raises that too.
    let set_low = move |low_us: u64| set_delay(build_delay(model, low_us, high_us.max(low_us)));

    let on_fifo = on_command.reform(set_fifo);
    let duplication = |ppm| LinkChange {
        duplicate_ppm: Some(ppm),
        ..LinkChange::default()
    };
    html! {
        <div class="more-settings">
            { segmented_buttons("Delay model", &models, model, on_model) }
            if model != DelayModel::Constant {
                <Slider
                    name="Minimum"
                    unit=" ms"
                    max={DELAY_STEPS_US.len() - 1}
                    position={low_step}
                    disabled={s.is_holding()}
                    text_at={move |step| millis_text(low_at(step))}
                    command_at={move |step| set_low(low_at(step))}
                    read={move |text: String| read_minimum(&text).map(set_low)}
                    {on_command}
                />
            }
            { percent_slider("Duplication", network.duplicate_ppm, duplication, s.is_holding(), on_command) }
            <div
                class="row"
            >
                <span>{ "Order" }</span>
                { segmented_buttons(
                "Order of messages on a link",
                &[(false, "Unordered"), (true, "FIFO")],
                network.fifo,
                on_fifo,
            ) }
            </div>
        </div>
    }
}

/// The lab's forecast for its settings on this network.
fn render_timing_advice(advice: &TimingAdvice) -> Html {
    let rating = match advice.mark {
        Highlight::Bad => "unstable",
        Highlight::Plain => "steady",
        _ => "shaky",
    };
    html! {
        <section class={classes!("outlook", rating)} aria-label={advice.title}>
            <h3>
                { advice.title }
                <b>{ rating }</b>
            </h3>
            <dl>
                { for advice
                    .numbers
                    .iter()
                    .map(|n| definition(&n.name, &n.value)) }
            </dl>
            <p>{ &advice.says }</p>
        </section>
    }
}
