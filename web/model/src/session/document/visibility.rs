//! Hides messages and lanes, or brings them back. That is saved with the run, so every figure of it
//! follows.

use super::editing::store_texts;
use crate::session::Session;
use lightcone_diagram::listed_kind;
use lightcone_engine::Attribution;
use lightcone_scenario::{Element, Visibility};
use lightcone_split::split_point;
use lightcone_trace::{MessageId, NodeId};

#[derive(Clone, Debug, PartialEq)]
pub enum VisibilityEdit {
    HideMessage(MessageId),
    /// Hides all messages of its kind.
    HideMessagesLike(MessageId),
    HideLane(NodeId),
    /// Hides the lanes of all processes with its role.
    HideLanesLike(NodeId),
    HideKind(&'static str),
    Show(Vec<Element>),
    Reset,
}

impl VisibilityEdit {
    /// The processes whose lanes it hides.
    fn lanes(&self, s: &Session) -> Vec<NodeId> {
        let all = 0..s.run().names().len() as NodeId;
        match *self {
            VisibilityEdit::HideLane(node) => s.processes_in_lane(node),
            VisibilityEdit::HideLanesLike(node) => {
                Vec::from_iter(all.filter(|&other| s.run().role(other) == s.run().role(node)))
            }
            _ => Vec::new(),
        }
    }

    /// Whether it would hide all lanes that are left.
    pub fn hides_all_lanes(&self, s: &Session) -> bool {
        let lanes = self.lanes(s);
        let hidden = s.run().scenario().visibility().hidden;
        let idle = s.view.idle_lanes(&s.document);
        (0..).zip(s.run().names()).all(|(node, id)| {
            lanes.contains(&node)
                || idle.contains(&node)
                || hidden.contains(&Element::Process(id.clone()))
        })
    }

    fn apply(self, s: &Session, visibility: &mut Visibility) {
        let run = s.run();
        for node in self.lanes(s) {
            visibility.hide(Element::Process(run.names()[usize::from(node)].clone()));
        }
        match self {
            VisibilityEdit::HideMessage(id) => visibility.hide(Attribution::of(run).element_of(id)),
            VisibilityEdit::HideMessagesLike(id) => {
                // Only the whole run shows whether a message is a retry.
                let (run, index) = s.whole_run().unwrap_or((run, s.index()));
                visibility.hide(Element::Kind(listed_kind(run, index, id).into()));
            }
            VisibilityEdit::HideKind(kind) => visibility.hide(Element::Kind(kind.into())),
            VisibilityEdit::Show(elements) => elements
                .into_iter()
                .for_each(|element| visibility.show(element)),
            VisibilityEdit::Reset => *visibility = Visibility::default(),
            VisibilityEdit::HideLane(_) | VisibilityEdit::HideLanesLike(_) => {}
        }
    }
}

#[split_point("script")]
pub(crate) fn edit_visibility(s: &mut Session, edit: VisibilityEdit) {
    let label = match edit {
        VisibilityEdit::Show(_) | VisibilityEdit::Reset => "show a part of the diagram",
        _ => "hide a part of the diagram",
    };
    let mut scenario = s.run().scenario().clone();
    let mut visibility = scenario.visibility();
    edit.apply(s, &mut visibility);
    if visibility != scenario.visibility() {
        scenario.set_visibility(&visibility);
        s.push_undo_step(label.into());
        store_texts(s, scenario);
    }
}
