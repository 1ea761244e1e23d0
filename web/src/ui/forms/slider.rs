//! A slider with a field for its exact value.

use crate::ui::controls::{FieldEdit, TextField, event_value, set_state};
use lightcone_model::page::command::{Command, TypingStage};
use yew::prelude::*;

/// After a longer pause the user has watched the result, so the next key begins another change.
const SERIES_PAUSE_MS_MAX: f64 = 5_000.0;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub name: &'static str,
    /// As it follows the number, with a space if it needs one.
    pub unit: &'static str,
    pub max: usize,
    /// The id of a list of positions at which a dragged thumb stops.
    #[prop_or_default]
    pub stops: Option<&'static str>,
    pub position: usize,
    pub disabled: bool,
    /// The value at a position, without its unit.
    pub text_at: Callback<usize, String>,
    pub command_at: Callback<usize, Command>,
    /// The command for a typed value, or a sentence that says what is wrong with it.
    pub read: Callback<String, Result<Command, String>>,
    pub on_command: Callback<Command>,
}

/// Moves of the thumb that count as one change. Each replaces the one before it.
#[derive(Clone, Copy)]
struct Series {
    start: usize,
    last_move_ms: f64,
}

/// The stage of a move from one position to another.
fn continue_series(series: &mut Option<Series>, from: usize, to: usize, ms: f64) -> TypingStage {
    let earlier = series
        .take()
        .filter(|series| ms - series.last_move_ms <= SERIES_PAUSE_MS_MAX);
    let (start, stage) = match earlier {
        Some(Series { start, .. }) if start == to => return TypingStage::Cancel,
        Some(Series { start, .. }) => (start, TypingStage::Next),
        None => (from, TypingStage::First),
    };
    *series = Some(Series {
        start,
        last_move_ms: ms,
    });
    stage
}

/// A drag takes effect on release, and a typed value with Enter or when the user leaves the field.
#[component]
pub(super) fn Slider(props: &Props) -> Html {
    let dragged = use_state(|| None::<usize>);
    let series = use_mut_ref(|| None::<Series>);

    // If a scroll gesture starts on the slider, the browser cancels the touch but still fires
    // `change`. That change is ignored.
    let scrolled = use_mut_ref(|| false);
    let touch = |is_scroll: bool| {
        let (scrolled, series) = (scrolled.clone(), series.clone());
        Callback::from(move |_: PointerEvent| {
            scrolled.replace(is_scroll);
            series.take();
        })
    };
    let onblur = {
        let series = series.clone();
        Callback::from(move |_: FocusEvent| _ = series.take())
    };

    let oninput = set_state(&dragged, |e: InputEvent| event_value(&e).parse().ok());
    let onchange = {
        let (dragged, scrolled, series) = (dragged.clone(), scrolled.clone(), series.clone());
        let (from, command_at) = (props.position, props.command_at.clone());
        let on_command = props.on_command.clone();
        Callback::from(move |e: Event| {
            dragged.set(None);
            let was_scroll = scrolled.take();
            if !was_scroll && let Ok(to) = event_value(&e).parse() {
                let stage = continue_series(&mut series.borrow_mut(), from, to, e.time_stamp());
                on_command.emit(Command::Typed(stage, Box::new(command_at.emit(to))));
            }
        })
    };

    let shown = dragged.unwrap_or(props.position);
    let text = props.text_at.emit(shown);
    let on_edit = {
        let (current, read) = (text.clone(), props.read.clone());
        let on_command = props.on_command.clone();
        Callback::from(move |edit: FieldEdit| {
            if edit.stage == TypingStage::Last && edit.text.trim() != current {
                on_command.emit(read.emit(edit.text).unwrap_or_else(Command::Refuse));
            }
        })
    };

    html! {
        <div class="row slider" style={format!("--done:{}%", shown * 100 / props.max)}>
            <span>{ props.name }</span>
            <input
                type="range"
                min="0"
                max={props.max.to_string()}
                list={props.stops}
                value={shown.to_string()}
                disabled={props.disabled}
                aria-valuetext={format!("{text}{}", props.unit)}
                aria-label={props.name}
                {oninput}
                {onchange}
                {onblur}
                onpointerdown={touch(false)}
                onpointercancel={touch(true)}
            />
            <TextField
                name={format!("{} in {}", props.name, props.unit.trim())}
                value={text}
                disabled={props.disabled}
                is_transient=true
                {on_edit}
            />
            <span class="unit" aria-hidden="true">{ props.unit.trim() }</span>
        </div>
    }
}
