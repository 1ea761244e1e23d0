//! The settings form for one direction of a link.

use crate::ui::controls::{
    TextField, checkbox, edit_state, event_value, is_checked, select_option, select_row, send,
};
use lightcone_base::json::{JsonObject, JsonValue, millis_text, quote};
use lightcone_diagram::write::svg::format_number;
use lightcone_figures::system::{format_delay, parse_delay};
use lightcone_model::Model;
use lightcone_model::features::actions::faults::percent_to_json;
use lightcone_model::page::command::Command;
use lightcone_spec::Delay;
use lightcone_trace::frame::{LinkFrame, NetworkFrame};
use yew::prelude::*;

/// The delays used when the fields are empty.
const DEFAULT_LOW_DELAY_MS: &str = "1";
const DEFAULT_HIGH_DELAY_MS: &str = "80";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// Sender and receiver.
    pub link: (u16, u16),
    pub on_command: Callback<Command>,
}

/// The form's values. An empty field inherits the network's setting.
#[derive(Clone, Default, PartialEq)]
struct LinkFormValues {
    link: (u16, u16),
    delay_model: String,
    low_delay: String,
    high_delay: String,
    loss: String,
    duplication: String,
    fifo: String,
    blocked: bool,
}

fn format_percent(ppm: Option<u32>) -> String {
    ppm.map(|ppm| format_number(ppm as f32 / 10_000.0))
        .unwrap_or_default()
}

/// Converts input to JSON, accepting a decimal comma. Empty input gives `default`.
fn number_to_json(text: &str, default: &str) -> String {
    let text = text.trim().replace(',', ".");
    let is_number = text.bytes().all(|b| b.is_ascii_digit() || b == b'.');
    if text.is_empty() {
        default.into()
    } else if is_number {
        text
    } else {
        quote(&text)
    }
}

impl LinkFormValues {
    /// A link's current settings.
    fn from_network(network: &NetworkFrame, link: (u16, u16)) -> LinkFormValues {
        let settings = find_link_settings(network, link);
        let delay = settings
            .and_then(|l| l.delay.as_ref())
            .and_then(|d| Delay::read(&JsonValue::parse(d).ok()?).ok());
        let (model, low, high) = match delay {
            None => ("", String::new(), String::new()),
            Some(Delay::Constant(us)) => ("constant", String::new(), millis_text(us)),
            Some(Delay::Uniform { min_us, max_us }) => {
                ("uniform", millis_text(min_us), millis_text(max_us))
            }
            Some(Delay::Exponential { min_us, mean_us }) => {
                ("exponential", millis_text(min_us), millis_text(mean_us))
            }
        };
        LinkFormValues {
            link,
            delay_model: model.into(),
            low_delay: low,
            high_delay: high,
            loss: format_percent(settings.and_then(|l| l.loss_ppm)),
            duplication: format_percent(settings.and_then(|l| l.duplicate_ppm)),
            fifo: settings
                .and_then(|l| l.fifo)
                .map(|fifo| fifo.to_string())
                .unwrap_or_default(),
            blocked: network.blocked.contains(&link),
        }
    }

    /// The action that replaces the link's settings.
    fn to_action_json(&self, names: &[String]) -> String {
        let name = |i: u16| quote(&names[usize::from(i)]);
        let mut link = JsonObject::new();
        link.raw("from", &name(self.link.0))
            .raw("to", &name(self.link.1))
            .bool("reset", true);
        let low = number_to_json(&self.low_delay, DEFAULT_LOW_DELAY_MS);
        let high = number_to_json(&self.high_delay, DEFAULT_HIGH_DELAY_MS);
        let delay = match self.delay_model.as_str() {
            "constant" => high,
            "uniform" => format!("{{\"uniform\":[{low},{high}]}}"),
            "exponential" => format!("{{\"exponential\":{{\"min\":{low},\"mean\":{high}}}}}"),
            _ => String::new(),
        };
        if !delay.is_empty() {
            link.raw("delay_ms", &delay);
        }
        if !self.loss.is_empty() {
            link.raw("loss", &percent_to_json(&self.loss));
        }
        if !self.duplication.is_empty() {
            link.raw("duplicate", &percent_to_json(&self.duplication));
        }
        if !self.fifo.is_empty() {
            link.raw("fifo", &self.fifo);
        }
        if self.blocked {
            link.bool("blocked", true);
        }
        format!("{{\"link\":{}}}", link.end())
    }
}

fn find_link_settings(network: &NetworkFrame, link: (u16, u16)) -> Option<&LinkFrame> {
    network.links.iter().find(|l| (l.from, l.to) == link)
}

struct LinkFormFields<'a> {
    values: &'a UseStateHandle<LinkFormValues>,
    names: &'a [String],
    network: &'a NetworkFrame,
}

impl LinkFormFields<'_> {
    /// The selector for one end. Picking the other end's process swaps them.
    fn endpoint_select(&self, name: &'static str, is_sender: bool) -> Html {
        let (from, to) = self.values.link;
        let (selected, other) = if is_sender { (from, to) } else { (to, from) };
        let network = self.network.clone();
        let onchange = edit_state(self.values, move |values, e: Event| {
            let value = event_value(&e).parse().unwrap_or(0);
            let other = if value == other { selected } else { other };
            *values = LinkFormValues::from_network(
                &network,
                if is_sender {
                    (value, other)
                } else {
                    (other, value)
                },
            );
        });
        let options = self
            .names
            .iter()
            .enumerate()
            .map(|(i, n)| select_option(i, i == usize::from(selected), n));
        select_row(name, options, onchange)
    }

    fn select(
        &self,
        name: &'static str,
        current: &str,
        options: &[(&'static str, String)],
        set: fn(&mut LinkFormValues, String),
    ) -> Html {
        let onchange = edit_state(self.values, move |values, e: Event| {
            set(values, event_value(&e))
        });
        let options = options
            .iter()
            .map(|(value, text)| select_option(*value, *value == current, text));
        html! {
            <select aria-label={name} {onchange}>{ for options }</select>
        }
    }

    fn text_field(
        &self,
        name: &'static str,
        value: &str,
        placeholder: String,
        set: fn(&mut LinkFormValues, String),
    ) -> Html {
        html! {
            <TextField
                {name}
                inputmode="decimal"
                value={value.to_string()}
                {placeholder}
                is_transient=true
                on_input={edit_state(self.values, set)}
            />
        }
    }

    fn delay_fields(&self) -> Html {
        let values = &**self.values;
        let label = match values.delay_model.as_str() {
            "uniform" => "Min, max",
            "exponential" => "Min, mean",
            _ => "",
        };
        let options = [
            (
                "",
                format!(
                    "Default: {}",
                    parse_delay(&self.network.delay)
                        .map(format_delay)
                        .unwrap_or_default()
                ),
            ),
            ("constant", "Constant".into()),
            ("uniform", "Uniform".into()),
            ("exponential", "Exponential".into()),
        ];
        html! {
            <>
                <label class="row">
                    <span>{ "Delay" }</span>
                    { self.select("Delay model", &values.delay_model, &options, |t, v| {
                        t.delay_model = v
                    }) }
                </label>
                if !values.delay_model.is_empty() {
                    <div class="row with-unit">
                        <span>{ label }</span>
                        <span class="pair">
                            if !label.is_empty() {
                                { self.text_field(
                                    "Minimum delay",
                                    &values.low_delay,
                                    DEFAULT_LOW_DELAY_MS.into(),
                                    |t, v| t.low_delay = v,
                                ) }
                            }
                            { self.text_field(
                                "Delay",
                                &values.high_delay,
                                DEFAULT_HIGH_DELAY_MS.into(),
                                |t, v| t.high_delay = v,
                            ) }
                        </span>
                        <span>{ "ms" }</span>
                    </div>
                }
            </>
        }
    }

    fn reliability_fields(&self) -> Html {
        let values = &**self.values;
        let network = self.network;
        let order = if network.fifo { "FIFO" } else { "unordered" };
        let orders = [
            ("", format!("Default: {order}")),
            ("false", "Unordered".into()),
            ("true", "FIFO".into()),
        ];
        let onchange = edit_state(self.values, |values, e: Event| {
            values.blocked = is_checked(&e)
        });
        let percent_row =
            |name: &'static str, value: &str, ppm: u32, set: fn(&mut LinkFormValues, String)| {
                html! {
                    <label class="row with-unit">
                        <span>{ name }</span>
                        { self.text_field(name, value, format_percent(Some(ppm)), set) }
                        <span>{ "%" }</span>
                    </label>
                }
            };
        html! {
            <>
                { percent_row("Loss", &values.loss, network.loss_ppm, |t, v| t.loss = v) }
                { percent_row(
                    "Duplication",
                    &values.duplication,
                    network.duplicate_ppm,
                    |t, v| t.duplication = v,
                ) }
                <label class="row">
                    <span>{ "Order" }</span>
                    { self.select("Order", &values.fifo, &orders, |t, v| t.fifo = v) }
                </label>
                { checkbox("Block this link", values.blocked, onchange) }
            </>
        }
    }
}

#[component]
pub(crate) fn LinkForm(props: &Props) -> Html {
    let s = props.model.get();
    let names = s.run().names();
    let network = &s.frame().network;
    let values = use_state(|| LinkFormValues::from_network(network, props.link));
    let form = LinkFormFields {
        values: &values,
        names: s.run().display_names(),
        network,
    };
    let json = values.to_action_json(names);
    let apply = props.on_command.reform(move |e: SubmitEvent| {
        e.prevent_default();
        Command::ActionJson(json.clone())
    });
    let reset_json = LinkFormValues {
        link: values.link,
        ..LinkFormValues::default()
    }
    .to_action_json(names);
    let reset = send(&props.on_command, Command::ActionJson(reset_json));
    let differs = find_link_settings(network, values.link).is_some()
        || network.blocked.contains(&values.link);
    let reset_title = if differs {
        "Use the network's settings for this link"
    } else {
        "This link already uses the network's settings."
    };
    html! {
        <form onsubmit={apply}>
            { form.endpoint_select("From", true) }
            { form.endpoint_select("To", false) }
            { form.delay_fields() }
            { form.reliability_fields() }
            <div class="group wrap">
                <button type="submit" class="primary">{ "Apply" }</button>
                <button type="button" onclick={reset} disabled={!differs} title={reset_title}>
                    { "Reset link" }
                </button>
            </div>
        </form>
    }
}
