//! What was found about a history, as the helper tells it.

use super::Found;
use lightcone_core::base::json::{Doc, InputError, JsonObject, list, quote};
use lightcone_core::histories::{Consistency, Judgement, Model, Verdict};
use std::rc::Rc;

const VERDICTS: [Verdict; 3] = [Verdict::Yes, Verdict::No, Verdict::Unknown];

pub(super) fn write(found: &[Found]) -> String {
    list(found.iter().map(|found| {
        let mut o = JsonObject::new();
        match found {
            Found::Parts(parts) => o.list("parts", parts.iter().map(one)),
            Found::Misfit(why) => o.text("misfit", why),
        };
        o.end()
    }))
}

fn one(judgement: &Judgement) -> String {
    let mut o = JsonObject::new();
    let verdict = VERDICTS.iter().position(|verdict| *verdict == judgement.verdict).unwrap_or(0);
    o.int("verdict", verdict as u64);
    for (name, text) in [("part", &judgement.part), ("process", &judgement.process)] {
        if let Some(text) = text {
            o.text(name, text);
        }
    }
    let numbers = [&judgement.operations, &judgement.order, &judgement.breaks, &judgement.against];
    for (name, numbers) in ["operations", "order", "breaks", "against"].into_iter().zip(numbers) {
        o.list(name, numbers.iter().map(ToString::to_string));
    }
    o.list("instead", judgement.instead.iter().map(|text| quote(text)));
    o.end()
}

pub(super) fn read(text: &str, model: Model) -> Result<Vec<Found>, InputError> {
    let found = Doc::parse(text)?.list()?;
    found
        .iter()
        .zip(model.consistencies().iter().copied())
        .map(|(doc, consistency)| read_found(doc, consistency))
        .collect()
}

fn read_found(doc: &Doc<'_>, consistency: Consistency) -> Result<Found, InputError> {
    let mut o = doc.object()?;
    if let Some(why) = o.take("misfit") {
        return Ok(Found::Misfit(why.string()?));
    }
    let parts = o.need("parts")?.list()?;
    Ok(Found::Parts(parts.iter().map(|part| read_one(part, consistency)).collect::<Result<_, _>>()?))
}

fn read_one(doc: &Doc<'_>, consistency: Consistency) -> Result<Judgement, InputError> {
    let mut o = doc.object()?;
    let verdict = VERDICTS[o.need("verdict")?.int(0, VERDICTS.len() as u64 - 1)? as usize];
    let mut text = |name: &str| o.take(name).map(|doc| doc.string().map(Rc::from)).transpose();
    let (part, process) = (text("part")?, text("process")?);
    let mut numbers = |name: &str| -> Result<Vec<usize>, InputError> {
        o.need(name)?.list()?.iter().map(|doc| doc.int(0, u64::from(u32::MAX)).map(|n| n as usize)).collect()
    };
    let (operations, order) = (numbers("operations")?, numbers("order")?);
    let (breaks, against) = (numbers("breaks")?, numbers("against")?);
    let instead = o.need("instead")?.list()?.iter().map(Doc::string).collect::<Result<_, _>>()?;
    Ok(Judgement { verdict, consistency, part, process, operations, order, breaks, instead, against })
}
