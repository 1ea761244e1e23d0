//! The labs' cards on the start screen, in the form that `static/start.js` reads.

mod pictures;
mod sketch;

use lightcone_core::labs::LABS;
use lightcone_core::spec::LabSpec;
use lightcone_labs::BUILT_IN;
use lightcone_model::features::start::card_link;
use serde_json::{Map, Value, json};

pub(super) fn to_json() -> String {
    let svgs = pictures::all().map(|(id, sketch)| (id.into(), sketch.into_svg().into()));
    let pictures = Map::from_iter(svgs);
    let labs = Vec::from_iter(LABS.iter().map(|lab| card(lab.spec())));
    for lab in LABS {
        let id = lab.spec().id;
        assert!(pictures.contains_key(id), "{id} needs a picture");
    }
    json!({ "labs": labs, "pictures": pictures }).to_string()
}

fn card(spec: &LabSpec) -> Value {
    let introduction = spec.introduction().unwrap().json();
    json!({
        "lab": spec.id,
        "title": spec.title,
        "introduction": BUILT_IN.parse(&introduction).unwrap().title,
        "text": spec.summary().tagline,
        "link": card_link(spec.summary()),
    })
}
