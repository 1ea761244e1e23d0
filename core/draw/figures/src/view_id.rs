//! Identifies a view. Labs name views by id. Guides are a user's text, and name them by title.

mod migrations;

use lightcone_protocol::Lab;
use lightcone_trace::frame::Panel;
pub(crate) use migrations::SYSTEM_FORMER_TITLE;

/// Keeps the key of a lab's view apart from those of the common views.
const OWN_KEY_PREFIX: &str = "own:";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum ViewId {
    #[default]
    System,
    Relation,
    ClockTable,
    /// All charts together.
    Charts,
    /// One of them, by its heading.
    Chart(String),
    Own(OwnView),
}

/// A view of one lab or program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnView {
    /// `None` if the user has named the view, such as a program's.
    id: Option<&'static str>,
    /// A [`Panel`] has no other key.
    title: String,
}

impl ViewId {
    /// The views that a pane can show in every lab.
    pub const COMMON: [ViewId; 3] = [ViewId::System, ViewId::Relation, ViewId::ClockTable];

    /// The lab's own view with this title.
    pub fn own(lab: &dyn Lab, title: &str) -> ViewId {
        let mut listed = lab.script_profile().view_ids.iter();
        ViewId::Own(OwnView {
            id: listed.find(|(_, known)| *known == title).map(|(id, _)| *id),
            title: title.into(),
        })
    }

    /// The view that a guide means by a title. The lab's own `panels` come first. They
    /// come and go during a run, so an unknown title is taken for one of them too.
    pub fn from_title(lab: &dyn Lab, title: &str, panels: &[Panel]) -> ViewId {
        let own = ViewId::own(lab, title);
        if own.panel(panels).is_some() {
            return own;
        }
        ViewId::common_titled(title).unwrap_or(own)
    }

    /// The view that a lab means by an id. One that the lab does not list has its title as its id.
    pub fn from_id(lab: &dyn Lab, id: &str, panels: &[Panel]) -> ViewId {
        let common = || {
            ViewId::COMMON
                .into_iter()
                .find(|view| view.id() == Some(id))
        };
        let known = ViewId::listed(lab, id).or_else(common);
        known.unwrap_or_else(|| ViewId::from_title(lab, id, panels))
    }

    fn common_titled(title: &str) -> Option<ViewId> {
        if title == SYSTEM_FORMER_TITLE {
            return Some(ViewId::System);
        }
        ViewId::COMMON
            .into_iter()
            .find(|view| view.title() == title)
    }

    /// What stays when the view is reworded, unless the user has named it.
    pub fn id(&self) -> Option<&'static str> {
        match self {
            ViewId::System => Some("system"),
            ViewId::Relation => Some("relation"),
            ViewId::ClockTable => Some("clock-table"),
            ViewId::Charts => Some("charts"),
            ViewId::Chart(_) => None,
            ViewId::Own(own) => own.id,
        }
    }

    /// The form in which a choice of this view is stored.
    pub fn to_key(&self) -> String {
        match self {
            ViewId::Own(own) => format!("{OWN_KEY_PREFIX}{}", own.id.unwrap_or(&own.title)),
            _ => self.id().map_or_else(|| self.title(), String::from),
        }
    }

    /// Reads a [key](ViewId::to_key), or its older form.
    pub fn from_key(lab: &dyn Lab, key: &str) -> ViewId {
        if let Some(own_key) = key.strip_prefix(OWN_KEY_PREFIX) {
            return ViewId::listed(lab, own_key).unwrap_or_else(|| ViewId::own(lab, own_key));
        }
        let mut common = ViewId::COMMON.into_iter();
        common
            .find(|view| view.id() == Some(key))
            .unwrap_or_else(|| migrations::from_stored_title(lab, key))
    }

    /// The view that the lab lists under this id.
    fn listed(lab: &dyn Lab, id: &str) -> Option<ViewId> {
        let mut listed = lab.script_profile().view_ids.iter();
        let (_, title) = listed.find(|(known, _)| *known == id)?;
        Some(ViewId::own(lab, title))
    }

    pub fn title(&self) -> String {
        match self {
            ViewId::System => "System".into(),
            ViewId::Relation => "Relation".into(),
            ViewId::ClockTable => "Clock table".into(),
            ViewId::Charts => "Charts".into(),
            ViewId::Chart(heading) => format!("Chart: {heading}"),
            ViewId::Own(own) => own.title.clone(),
        }
    }

    /// Its title in a list with a lab's `panels`. If one of them is called System, the common view
    /// of that name keeps its former title.
    pub fn title_among(&self, panels: &[Panel]) -> String {
        let title = self.title();
        if *self == ViewId::System && panels.iter().any(|panel| panel.title() == title) {
            SYSTEM_FORMER_TITLE.into()
        } else {
            title
        }
    }

    /// Whether it is the lab's own view with this id.
    pub fn is_own(&self, id: &str) -> bool {
        matches!(self, ViewId::Own(own) if own.id.unwrap_or(&own.title) == id)
    }

    /// Its data, if it is among a lab's own views.
    pub fn panel<'a>(&self, panels: &'a [Panel]) -> Option<&'a Panel> {
        panels.iter().find(|panel| self.identifies(panel))
    }

    pub fn identifies(&self, panel: &Panel) -> bool {
        matches!(self, ViewId::Own(own) if own.title == panel.title())
    }
}

pub(crate) fn slug(title: &str) -> String {
    let lower = title.to_lowercase();
    Vec::from_iter(
        lower
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty()),
    )
    .join("-")
}
