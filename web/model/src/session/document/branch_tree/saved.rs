//! The branches, cursor and view, as stored for a reload. The format is private to the page.

use crate::persistence::migrations;
use crate::persistence::saved_file::parse_saved_object;
use crate::persistence::work::{Version, hash};
use crate::session::{Branch, BranchId, BranchTree, CompareTarget};
use lightcone_base::json::{InputError, JsonObject, JsonValue, list};
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::LabSpec;
use lightcone_split::split_point;
use std::cell::Cell;
use std::rc::Rc;

const FORMAT: &str = "lightcone-tree/1";
/// Stands for the correct protocol in the place of a switch's name.
const CORRECT_PROTOCOL: &str = "sound";
/// Largest branch or record id accepted.
const ID_MAX: u64 = u32::MAX as u64 - 2;

/// Ties a run to its item in the store.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct WorkLink {
    /// The revision that the next save replaces.
    pub version: Cell<Option<Version>>,
    /// The same for the text of the run's program.
    pub program: Cell<Option<Version>>,
    /// Another item's revision that has the same content, which makes saving needless.
    pub twin: Cell<Option<Version>>,
    /// The revision of the link that the run came from, until the user changes the run.
    pub viewed_revision: Cell<Option<u64>>,
}

impl WorkLink {
    pub(crate) fn assign(&self, other: &WorkLink) {
        self.version.set(other.version.get());
        self.program.set(other.program.get());
        self.twin.set(other.twin.get());
        self.viewed_revision.set(other.viewed_revision.get());
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct SavedSession {
    /// The URL fragment that this state belongs to.
    pub hash: String,
    pub tree: BranchTree,
    /// The cursor's time.
    pub at_us: u64,
    /// Number of records before the cursor.
    pub position: u32,
    /// View settings as key-value pairs.
    pub view_settings: Vec<(String, String)>,
    /// The branch beside the current one, and how it is derived from it.
    pub compared: Option<(BranchId, Option<CompareTarget>)>,
}

impl SavedSession {
    /// A hash of what the user has made, however far it has been played.
    pub(crate) fn revision(&self) -> u64 {
        let mut text = String::new();
        for branch in &self.tree.branches {
            let scenario = Scenario {
                until_us: 0,
                ..(*branch.scenario).clone()
            };
            text += &branch.name;
            text += &scenario.to_json_line();
        }
        hash(&text)
    }

    /// `version` is the item that the session continues after a reload.
    pub fn to_json(&self, version: Option<Version>) -> String {
        let branch = |b: &Branch| {
            let mut o = JsonObject::new();
            o.int("id", b.id).text("name", &b.name);
            for (key, number) in [("parent", b.parent), ("edit", b.edit_number)] {
                if let Some(number) = number {
                    o.int(key, number);
                }
            }
            o.int("at_us", b.forked_at_us)
                .int("record", b.shared_records)
                .int("known", b.simulated_records);
            o.text("scenario", &b.scenario.to_json_line()).end()
        };
        let mut view_settings = JsonObject::new();
        for (key, value) in &self.view_settings {
            view_settings.text(key, value);
        }
        let mut o = JsonObject::new();
        o.text("format", FORMAT).text("hash", &self.hash);
        o.int("at_us", self.at_us)
            .int("position", self.position)
            .int("current", self.tree.current);
        let link = &self.tree.work;
        for (key, version) in [
            ("work", version),
            ("program", link.program.get()),
            ("twin", link.twin.get()),
        ] {
            if let Some(version) = version {
                o.text(key, &version.to_string());
            }
        }
        if let Some(revision) = self.tree.work.viewed_revision.get() {
            o.int("viewed", revision);
        }
        if let Some(builtin) = self.tree.builtin_id {
            o.text("builtin", builtin);
        }
        if let Some((branch, variant)) = &self.compared {
            o.raw("compared", &write_compared(*branch, variant.as_ref()));
        }
        o.text("origin", &self.tree.original_scenario.to_json_line())
            .raw("look", &view_settings.end());
        o.raw("branches", &list(self.tree.branches.iter().map(branch)))
            .end()
    }

    /// Whether a stored text belongs to a URL. Unlike parsing it, this never loads a program.
    pub(crate) fn belongs_to_hash(text: &str, hash: &str) -> bool {
        parse_saved_object(text, FORMAT)
            .and_then(|mut o| o.need("hash")?.string())
            .is_ok_and(|saved_hash| saved_hash == hash)
    }

    #[split_point("tools")]
    pub fn parse(labs: Labs, text: &str) -> Result<SavedSession, InputError> {
        let mut o = parse_saved_object(text, FORMAT)?;
        let hash = o.need("hash")?.string()?;
        let at_us = o.need("at_us")?.int(0, u64::MAX)?;
        let position = o.need("position")?.int(0, ID_MAX)? as u32;
        let current = o.need("current")?.int(0, ID_MAX)? as u32;
        let builtin = o.take("builtin").map(|b| b.string()).transpose()?;
        let origin = labs.parse(&o.need("origin")?.string()?)?;
        let mut settings_object = o.need("look")?.object()?;
        let mut view_settings = Vec::new();
        for key in settings_object.keys() {
            let value = settings_object.need(&key)?.string()?;
            view_settings.push((key, value));
        }
        let branches_json = o.need("branches")?;
        let mut branches = read_branches(labs, &branches_json)?;
        if let Some(text) = migrations::take_faulty_script(&mut o)
            && let Some(branch) = branches.iter_mut().find(|branch| branch.id == current)
        {
            Rc::make_mut(&mut branch.scenario).set_faulty_script(Some(text));
        }
        let has_branch = |id| branches.iter().any(|b| b.id == id);
        if !has_branch(current)
            || branches
                .iter()
                .any(|b| b.scenario.lab.spec().id != origin.lab.spec().id)
        {
            return branches_json.error("these branches do not come from the same run");
        }
        let spec = origin.lab.spec();
        let builtin = builtin.and_then(|id| spec.scenario(&id)).map(|b| b.id);
        let next_id = branches.iter().map(|b| b.id).max().unwrap_or(0) + 1;
        let compared = o
            .take("compared")
            .map(|doc| read_compared(&doc, spec))
            .transpose()?;
        let [version, program, twin] =
            ["work", "program", "twin"].map(|key| Version::parse(&o.take(key)?.string().ok()?));
        let viewed = o.take("viewed").and_then(|doc| doc.int(0, u64::MAX).ok());
        let work = WorkLink {
            viewed_revision: viewed.into(),
            version: version.into(),
            program: program.into(),
            twin: twin.into(),
        };
        let tree = BranchTree {
            work: Rc::new(work),
            branches,
            current,
            next_id,
            builtin_id: builtin,
            original_scenario: Rc::new(origin),
        };
        Ok(SavedSession {
            hash,
            tree,
            at_us,
            position,
            view_settings,
            compared,
        })
    }
}

fn write_compared(branch: BranchId, variant: Option<&CompareTarget>) -> String {
    let mut o = JsonObject::new();
    o.int("branch", branch);
    match variant {
        Some(CompareTarget::CorrectProtocol) => o.text("variant", CORRECT_PROTOCOL),
        Some(CompareTarget::Switch(name)) => o.text("variant", name),
        Some(CompareTarget::Setting(name, json)) => o.text("variant", name).text("value", json),
        Some(CompareTarget::Builtin(_)) | None => &mut o,
    }
    .end()
}

fn read_compared(
    doc: &JsonValue<'_>,
    spec: &LabSpec,
) -> Result<(BranchId, Option<CompareTarget>), InputError> {
    let mut o = doc.object()?;
    let branch = o.need("branch")?.int(0, ID_MAX)? as BranchId;
    let [name, value] =
        ["variant", "value"].map(|key| o.take(key).and_then(|text| text.string().ok()));
    let variant = name.and_then(|name| match value {
        Some(json) => spec
            .setup
            .iter()
            .find(|param| param.name == name)
            .map(|param| CompareTarget::Setting(param.name, json)),
        None if name == CORRECT_PROTOCOL => Some(CompareTarget::CorrectProtocol),
        None => spec
            .switches
            .iter()
            .find(|switch| switch.name == name)
            .map(|switch| CompareTarget::Switch(switch.name)),
    });
    Ok((branch, variant))
}

/// Reads the list of branches. Parents must precede their children, which rules out cycles.
fn read_branches(labs: Labs, value: &JsonValue<'_>) -> Result<Vec<Branch>, InputError> {
    let mut branches: Vec<Branch> = Vec::new();
    for item in value.list()? {
        let mut o = item.object()?;
        let id = o.need("id")?.int(0, ID_MAX)? as u32;
        let [parent, edit_number] = ["parent", "edit"].map(|key| {
            o.take(key)
                .map(|n| n.int(0, ID_MAX).map(|n| n as u32))
                .transpose()
        });
        let parent = parent?;
        let has_branch = |id| branches.iter().any(|b| b.id == id);
        if has_branch(id) || parent.is_some_and(|p| !has_branch(p)) {
            return item.error("each branch must appear once, after its parent");
        }
        branches.push(Branch {
            id,
            name: o.need("name")?.string()?,
            edit_number: edit_number?,
            parent,
            forked_at_us: o.need("at_us")?.int(0, u64::MAX)?,
            shared_records: o.need("record")?.int(0, ID_MAX)? as u32,
            simulated_records: o.need("known")?.int(0, ID_MAX)? as u32,
            scenario: Rc::new(labs.parse(&o.need("scenario")?.string()?)?),
        });
    }
    Ok(branches)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_scenario;
    use lightcone_labs::BUILT_IN;

    #[test]
    fn a_saved_session_round_trips_and_damaged_text_is_rejected() {
        let mut tree = BranchTree::new(&default_scenario(BUILT_IN), Some("textbook"));
        tree.fork("an \"odd\" näme", 20_000, 7);
        tree.enter(0);
        tree.fork("other", 30_000, 9);
        let view_settings = vec![("l".to_string(), "vector".to_string())];
        let saved = SavedSession {
            hash: "s=x&t=1".into(),
            tree,
            at_us: 31_000,
            position: 9,
            view_settings,
            compared: None,
        };
        let switch = CompareTarget::Switch(default_scenario(BUILT_IN).lab.spec().switches[0].name);
        for variant in [
            None,
            Some(CompareTarget::CorrectProtocol),
            Some(switch),
            Some(CompareTarget::Setting("processes", "4".into())),
        ] {
            let saved = SavedSession {
                compared: Some((1, variant)),
                ..saved.clone()
            };
            assert_eq!(
                SavedSession::parse(BUILT_IN, &saved.to_json(None)),
                Ok(saved)
            );
        }
        let text = saved.to_json(None);
        assert_eq!(SavedSession::parse(BUILT_IN, &text), Ok(saved));
        for (from, to) in [
            ("tree/1", "tree/2"),
            ("\"current\":2", "\"current\":7"),
            ("\"parent\":0", "\"parent\":9"),
        ] {
            assert!(text.contains(from));
            assert!(
                SavedSession::parse(BUILT_IN, &text.replace(from, to)).is_err(),
                "{from} → {to}"
            );
        }
        for cut in (0..text.len()).filter(|&i| text.is_char_boundary(i)) {
            assert!(SavedSession::parse(BUILT_IN, &text[..cut]).is_err());
        }
    }
}
