//! The gallery of programs and labs, each with a picture.

use super::thumbnail::Thumbnail;
use crate::platform;
use crate::ui::controls::{TextField, manual_link, send, use_modal};
use crate::ui::start::lab_picture;
use lightcone_diagram::scene::theme::Theme;
use lightcone_labs::program::examples;
use lightcone_labs::program::examples::Summary;
use lightcone_labs::{LABS, program};
use lightcone_model::features::program::{ProgramCommand, gallery_search};
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_protocol::Lab;
use lightcone_spec::ExampleProgram;
use std::rc::Rc;
use yew::prelude::*;

/// On a wide screen.
const CARDS_PER_ROW: usize = 4;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// The user's own programs.
    pub drafts: Rc<Vec<String>>,
    pub theme: Theme,
    pub on_command: Callback<Command>,
}

/// A heading and its cards.
type Group<'a> = (&'a str, Vec<SearchableCard>);
/// The text that a search looks in, and the card.
type SearchableCard = (String, GalleryCardProps);

#[component]
pub(crate) fn Gallery(props: &Props) -> Html {
    let dialog = use_modal();
    let has_python = use_state(|| false);
    let query = use_state(String::new);

    use_effect_with(has_python.setter(), |set| {
        let set = set.clone();
        wasm_bindgen_futures::spawn_local(async move {
            set.set(platform::load_part(Part::Interpreter).await)
        });
    });
    let mut groups = card_groups(props, *has_python);
    for (heading, cards) in &mut groups {
        for (text, card) in cards {
            card.is_hidden = !gallery_search::matches(&query, &[heading, text]);
        }
    }
    let is_empty = groups
        .iter()
        .flat_map(|(_, cards)| cards)
        .all(|(_, card)| card.is_hidden);
    let close = props
        .on_command
        .reform(|()| Command::Program(ProgramCommand::Gallery { open: false }));
    html! {
        <dialog
            class="card gallery"
            ref={dialog}
            aria-label="Gallery"
            oncancel={close.reform(|_| ())}
        >
            <header>
                <h2>{ "Gallery" }</h2>
                <TextField
                    name="Search the gallery"
                    input_type="search"
                    placeholder="Search by name, topic or author"
                    value={(*query).clone()}
                    is_transient=true
                    on_input={Callback::from(query.setter())}
                />
                { manual_link("gallery.html") }
                // A phone's keyboard would cover the cards.
                <button autofocus={platform::is_narrow_screen()} onclick={close.reform(|_| ())}>
                    { "Close" }
                </button>
            </header>
            <p role="status">
                if is_empty {
                    { format!("Nothing matches “{}”.", query.trim()) }
                }
            </p>
            <div class="topics">{ for groups.into_iter().map(render_group) }</div>
        </dialog>
    }
}

/// Cards are hidden instead of removed, so that they keep their pictures.
fn render_group((heading, cards): Group<'_>) -> Html {
    let shown = cards.iter().filter(|(_, card)| !card.is_hidden).count();
    html! {
        <section hidden={shown == 0} style={format!("--cards: {}", shown.min(CARDS_PER_ROW))}>
            <h3>{ heading }</h3>
            <ul>{ for cards.into_iter().map(|(_, card)| html! { <GalleryCard ..card /> }) }</ul>
        </section>
    }
}

#[derive(PartialEq)]
enum Picture {
    None,
    /// That of the lab's card on the start screen.
    Lab(&'static str),
    /// The program as `labs::find` takes it, once it can run.
    Program(Option<String>),
}

#[derive(Properties, PartialEq)]
struct GalleryCardProps {
    summary: Summary,
    picture: Picture,
    is_hidden: bool,
    theme: Theme,
    onclick: Callback<MouseEvent>,
}

#[component]
fn GalleryCard(props: &GalleryCardProps) -> Html {
    let messages = use_state_eq(|| None);
    let on_drawn = use_callback(messages.setter(), |count, set| set.set(Some(count)));
    let Summary {
        title,
        says: description,
        cost,
    } = props.summary.clone();

    // A card without a stated cost shows the number of messages in its thumbnail's run.
    let cost = match *messages {
        Some(count) if cost.is_empty() => format!("Messages: {count} in this run."),
        _ => cost,
    };
    let picture = match &props.picture {
        Picture::None => Html::default(),
        Picture::Lab(id) => lab_picture(id),
        Picture::Program(lab) => {
            html! {
                <Thumbnail lab={lab.clone()} theme={props.theme} {on_drawn} />
            }
        }
    };
    html! {
        <li hidden={props.is_hidden}>
            <button onclick={&props.onclick}>
                { picture }
                <b>{ title }</b>
                <span>{ description }</span>
                <small>{ cost }</small>
            </button>
        </li>
    }
}

fn card_groups(props: &Props, has_python: bool) -> Vec<Group<'static>> {
    let topics = examples::ALL.chunk_by(|a, b| a.topic == b.topic);
    let draft = |text: &String| draft_card(props, text);
    let example = |example| example_card(props, example, has_python);
    let lab = |&lab: &&dyn Lab| lab_card(props, lab);

    let mut groups: Vec<Group<'_>> = vec![(
        "Your programs, newest first",
        props.drafts.iter().map(draft).collect(),
    )];
    groups.extend(topics.map(|topic| (topic[0].topic, topic.iter().map(example).collect())));
    groups.push(("Labs with guides", LABS.iter().map(lab).collect()));
    groups
}

fn card(props: &Props, summary: Summary, picture: Picture, command: Command) -> GalleryCardProps {
    let onclick = send(&props.on_command, command);
    GalleryCardProps {
        summary,
        picture,
        is_hidden: false,
        theme: props.theme,
        onclick,
    }
}

fn open_program(source: &str) -> Command {
    Command::Program(ProgramCommand::Open(source.into()))
}

fn draft_card(props: &Props, text: &str) -> SearchableCard {
    let summary = Summary {
        cost: format!("Lines: {}", text.lines().count()),
        ..examples::summary(text)
    };
    (
        format!("{} {}", summary.title, examples::searchable_text(text)),
        card(props, summary, Picture::None, open_program(text)),
    )
}

fn example_card(props: &Props, example: &ExampleProgram, has_python: bool) -> SearchableCard {
    let ExampleProgram { id, source, .. } = example;
    let lab = has_python.then(|| format!("{}/{id}", program::LAB.spec().id));
    let text = format!("{id} {}", examples::searchable_text(source));
    (
        text,
        card(
            props,
            examples::summary(source),
            Picture::Program(lab),
            open_program(source),
        ),
    )
}

fn lab_card(props: &Props, lab: &dyn Lab) -> SearchableCard {
    let spec = lab.spec();
    let summary = Summary {
        title: spec.title.into(),
        says: spec.says.into(),
        cost: String::new(),
    };
    let command = Command::OpenBuiltin(spec, spec.introduction().map_or("", |builtin| builtin.id));
    (
        format!("{} {} {}", spec.id, spec.title, spec.says),
        card(props, summary, Picture::Lab(spec.id), command),
    )
}
