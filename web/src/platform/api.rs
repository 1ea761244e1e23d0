//! `window.lightcone`, for notebooks, embedding and tests.

use super::parts::load_all_parts_now;
use super::window::window;
use js_sys::{Array, Function, JSON, Object, Reflect};
use lightcone_base::json::millis_text;
use lightcone_file_kind::may_be_script;
use lightcone_labs::BUILT_IN;
use lightcone_model::Store;
use lightcone_model::session::{RECORDS_MAX, Session};
use lightcone_protocol::InterruptionKind;
use lightcone_spec::TIME_US_MAX;
use lightcone_split::split_point;
use lightcone_trace::frame::{Frame, Panel};
use serde::Serialize;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

fn to_json_text(value: &JsValue) -> Result<String, JsValue> {
    if let Some(text) = value.as_string() {
        return Ok(text);
    }
    JSON::stringify(value)?
        .as_string()
        .ok_or_else(|| js_error(&"expected an object or its JSON text"))
}

fn js_error(message: &impl ToString) -> JsValue {
    js_sys::Error::new(&message.to_string()).into()
}

fn set_property(object: &Object, name: &str, value: impl Into<JsValue>) {
    let _ = Reflect::set(object, &name.into(), &value.into());
}

/// The result of `frame()`.
#[derive(Serialize)]
struct FrameWithPanels<'a> {
    #[serde(flatten)]
    frame: &'a Frame,
    panels: &'a [Panel],
}

type JsResult = Result<JsValue, JsValue>;

thread_local! {
    static UNPUBLISHED_API: Cell<Option<Object>> = const { Cell::new(None) };
}

/// Builds the API object.
struct ApiBuilder {
    object: Object,
    session: Rc<Store>,
    on_change: Rc<dyn Fn()>,
}

impl ApiBuilder {
    fn add_method(&self, name: &str, call: impl Fn(JsValue) -> JsResult + 'static) {
        let call: Box<dyn Fn(JsValue) -> JsResult> = Box::new(move |value| {
            if load_all_parts_now() {
                call(value)
            } else {
                Err(js_error(&"a part of Lightcone could not be downloaded"))
            }
        });
        set_property(
            &self.object,
            name,
            Closure::<dyn Fn(JsValue) -> JsResult>::wrap(call).into_js_value(),
        );
    }

    /// Adds a method that reads the session.
    fn add_getter(&self, name: &str, call: impl Fn(&Session) -> JsResult + 'static) {
        let session = Rc::clone(&self.session);
        self.add_method(name, move |_| call(&session.read()));
    }

    /// Adds a method that changes the session.
    fn add_mutator(
        &self,
        name: &str,
        call: impl Fn(&mut Session, JsValue) -> Result<(), JsValue> + 'static,
    ) {
        let session = Rc::clone(&self.session);
        let on_change = Rc::clone(&self.on_change);
        self.add_method(name, move |value| {
            session.change(|s| call(s, value))?;
            on_change();
            // Otherwise a script would take the rest of a stopped run for its end.
            let stopped = session
                .read()
                .run()
                .interruption()
                .filter(|i| i.kind == InterruptionKind::Stopped)
                .cloned();
            stopped.map_or(Ok(JsValue::UNDEFINED), |stopped| {
                Err(js_error(&stopped.message))
            })
        });
    }
}

#[split_point("tools")]
fn frame_with_panels(session: &Session) -> JsResult {
    let run = session.run().with_ids();
    let snapshot = FrameWithPanels {
        frame: &run.frame(),
        panels: &run.panels(),
    };
    Ok(snapshot.serialize(&serde_wasm_bindgen::Serializer::json_compatible())?)
}

#[split_point("tools")]
fn trace(session: &Session) -> JsResult {
    let list = Array::new();
    for id in session.run().trace().ids() {
        list.push(&JSON::parse(&session.run().json_line(id))?);
    }
    Ok(list.into())
}

#[split_point("tools")]
fn hash(session: &Session) -> JsResult {
    Ok(format!("{:016x}", session.run().hash()).into())
}

/// Adds the methods that move the cursor.
fn add_seek_methods(api: &ApiBuilder) {
    api.add_mutator("seek", |session, event| {
        let id = event
            .as_f64()
            .filter(|n| n.fract() == 0.0 && (-1.0..=f64::from(RECORDS_MAX)).contains(n));
        let id = id.ok_or_else(|| {
            js_error(&format!(
                "seek takes an event id up to {RECORDS_MAX}, or -1 for the start"
            ))
        })?;
        if id < 0.0 {
            session.viewer().seek_time(0.0)
        } else {
            session.viewer().seek_event(id as u32)
        }
        Ok(())
    });
    api.add_mutator("run", |session, until_ms| {
        let until_us = match until_ms {
            nothing if nothing.is_undefined() || nothing.is_null() => {
                session.run().scenario().until_us as f64
            }
            ms => ms
                .as_f64()
                .map(|ms| (ms * 1000.0).round())
                .filter(|us| *us <= TIME_US_MAX as f64)
                .ok_or_else(|| {
                    js_error(&format!(
                        "run takes an optional time in milliseconds, up to {}",
                        millis_text(TIME_US_MAX)
                    ))
                })?,
        };
        if !session.viewer().run_until(until_us) {
            let records = session.run().trace().len();
            let at = millis_text(session.run().now_us());
            return Err(js_error(&format!(
                "the run stopped at {at} ms: it reached the page's limit of {records} records"
            )));
        }
        Ok(())
    });
}

/// Prepares `window.lightcone`. `on_change` is called after every change; `locate_event` finds an
/// event on the screen.
pub(crate) fn install_api(
    session: &Rc<Store>,
    on_change: impl Fn() + 'static,
    locate_event: impl Fn(u32) -> Option<(f64, f64)> + 'static,
) {
    let api = ApiBuilder {
        object: Object::new(),
        session: Rc::clone(session),
        on_change: Rc::new(on_change),
    };

    api.add_mutator("load", load_scenario);
    api.add_method("loadPython", |_| Ok(super::python::load().into()));
    api.add_mutator("act", act);
    add_seek_methods(&api);

    api.add_getter("frame", frame_with_panels);
    api.add_getter("trace", trace);
    api.add_getter("hash", hash);
    api.add_getter("scenario", |session| {
        JSON::parse(&session.document.scenario().to_json())
    });
    api.add_method("locate", move |event| {
        let is_id = |n: &f64| n.fract() == 0.0 && (0.0..f64::from(u32::MAX)).contains(n);
        let found = event
            .as_f64()
            .filter(is_id)
            .and_then(|id| locate_event(id as u32));
        Ok(found.map_or(JsValue::NULL, point_object))
    });

    set_property(&api.object, "version", env!("CARGO_PKG_VERSION"));
    UNPUBLISHED_API.set(Some(api.object));
}

#[split_point("tools")]
fn act(session: &mut Session, action: JsValue) -> Result<(), JsValue> {
    session
        .apply_action_json(&to_json_text(&action)?)
        .map_err(|e| js_error(&e))
}

/// Replaces the run with a script or a scenario in JSON, and pauses it.
#[split_point("tools")]
fn load_scenario(session: &mut Session, scenario: JsValue) -> Result<(), JsValue> {
    let text = to_json_text(&scenario)?;
    let next = if scenario.is_string() && may_be_script(BUILT_IN, &text) {
        let script = lightcone_script::compile(BUILT_IN, &text, None).map_err(|e| js_error(&e))?;
        Session::of_script(BUILT_IN, script)
    } else {
        let scenario = lightcone_labs::parse(&text).map_err(|e| js_error(&e))?;
        Session::new(BUILT_IN, scenario)
    };

    let label = format!("open {}", next.title());
    session.replace(next, label);
    session.player.playback.pause();
    session.restart_talk();
    session.forget_origin();
    Ok(())
}

fn point_object((x, y): (f64, f64)) -> JsValue {
    let point = Object::new();
    set_property(&point, "x", x);
    set_property(&point, "y", y);
    point.into()
}

/// Lets index.html publish the object and tell the scripts that wait for it. Only the first call
/// has an effect.
pub(crate) fn publish_api() {
    let Some(api) = UNPUBLISHED_API.take() else {
        return;
    };
    if let Ok(started) =
        Reflect::get(&window(), &"lightconeStarted".into()).and_then(JsCast::dyn_into::<Function>)
    {
        let _ = started.call1(&JsValue::NULL, &api);
    }
}
