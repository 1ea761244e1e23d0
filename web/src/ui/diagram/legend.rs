//! The row under the diagram: the legend, and the note on what is hidden. A click on a hidden thing
//! shows it.

use crate::platform;
use crate::ui::controls::{Dropdown, close_and_send};
use lightcone_diagram::layout::legend::LegendSymbol;
use lightcone_diagram::scene::footer::{Footer, HiddenEntry};
use lightcone_diagram::scene::text::in_reading_order;
use lightcone_diagram::scene::theme::Theme;
use lightcone_model::page::command::Command;
use lightcone_model::session::VisibilityEdit;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub footer: Footer,
    pub theme: Theme,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn Legend(
    Props {
        footer,
        theme,
        on_command,
    }: &Props,
) -> Html {
    let entry = |&(symbol, label): &(LegendSymbol, &'static str)| {
        html! {
            <span key={label} class="key">
                <SymbolIcon {symbol} theme={*theme} />
                { label }
            </span>
        }
    };
    html! {
        <div class="diagram-legend">
            <div role="group" aria-label="Legend">{ for footer.legend.iter().map(entry) }</div>
            <p>
                <span>{ in_reading_order(&footer.note.remarks.join(" ")).into_owned() }</span>
                { hidden_menu(&footer.note.hidden, on_command) }
            </p>
        </div>
    }
}

/// The whole list would take the diagram's room, so the button has only its start.
fn hidden_menu(entries: &[HiddenEntry], on_command: &Callback<Command>) -> Html {
    let text = match entries {
        [] => return Html::default(),
        [only] => format!("Hidden: {}", only.text),
        [first, rest @ ..] => format!("Hidden: {} and {} more", first.text, rest.len()),
    };
    let item = |entry: &HiddenEntry| {
        let show = Command::EditVisibility(VisibilityEdit::Show(entry.elements.clone()));
        html! {
            <button
                disabled={entry.elements.is_empty()}
                onclick={close_and_send(on_command, show)}
            >
                { &entry.text }
            </button>
        }
    };
    html! {
        <Dropdown {text} class="hidden-list">
            <h3>{ "Click to show" }</h3>
            { for entries.iter().map(item) }
        </Dropdown>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct SymbolIconProps {
    pub symbol: LegendSymbol,
    pub theme: Theme,
}

#[component]
pub(crate) fn SymbolIcon(props: &SymbolIconProps) -> Html {
    let canvas = use_node_ref();
    use_effect_with(
        (props.symbol, props.theme, canvas.clone()),
        |(symbol, theme, canvas)| {
            let icon = symbol.icon();
            let sized = canvas.cast().and_then(|canvas| {
                platform::size_canvas(&canvas, icon.width.into(), icon.height.into())
            });
            if let Some((context, scale)) = sized {
                platform::paint(&context, &icon, *theme, scale);
            }
        },
    );
    html! {
        <canvas
            ref={canvas}
            style={format!("width:{}px", props.symbol.icon().width)}
            aria-hidden="true"
        />
    }
}
