//! Checks that the program, the user and the paths of a systemd unit exist. systemd fails without
//! them, before etcd can log anything.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use super::findings::Findings;
use super::member::ExaminedMember;
use crate::base::causes::CauseId;
use crate::deployment::{NodeRoot, Requirement, UnitNeed, read_named};
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;

/// systemd looks here for a program without a directory.
const SEARCH_PATH: [&str; 6] =
    ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

pub(super) fn check(member: &ExaminedMember<'_>, found: &mut Findings) {
    let settings = member.settings;
    let is_elsewhere = member.may_be_copy() || (member.data_dir.is_some() && !member.is_in_place());
    for need in &settings.unit_needs {
        let UnitNeed { key, name, kind, may_appear } = need;
        let problem = match kind {
            Requirement::Program => "is not an executable file",
            _ => "does not exist",
        };
        let doubt = match exists(need, &settings.root) {
            Some(true) => continue,
            None => "the doctor cannot look it up",
            Some(false) if is_elsewhere => "it is missing here, but the node itself may have it",
            Some(false)
                if *may_appear && *kind == Requirement::Program && settings.has_host_paths =>
            {
                found.is_inconclusive = true;
                found.warnings.push(format!(
                    "{name} in {key} {problem}, so systemd fails unless the unit provides it"
                ));
                continue;
            }
            Some(false) if *may_appear => "it is missing, but the unit may create it",
            Some(false) => {
                let text = format!("systemd cannot start the unit: {name} in {key} {problem}");
                let repair = Procedure::new(advise(need, &settings.all_places()), []);
                found.fault(CauseId::StarterFailed, StartForecast::Fails, text, repair);
                continue;
            }
        };
        found.skipped.push(format!("{name} in {key}: {doubt}"));
    }
}

/// Returns `None` if the doctor cannot tell.
fn exists(UnitNeed { name, kind, .. }: &UnitNeed, root: &NodeRoot) -> Option<bool> {
    match kind {
        Requirement::Path => root.locate(name).try_exists().ok(),
        Requirement::Program => {
            // Search every directory. `join` ignores the directory if the name is absolute.
            let found = SEARCH_PATH.map(|it| is_program(&root.locate(Path::new(it).join(name))));
            if found.contains(&Some(true)) {
                Some(true)
            } else if found.contains(&None) {
                None
            } else {
                Some(false)
            }
        }
        Requirement::User => has_account("passwd", name, root),
        Requirement::Group => has_account("group", name, root),
    }
}

fn is_program(path: &Path) -> Option<bool> {
    if !path.try_exists().ok()? {
        return Some(false);
    }
    let file = path.metadata().ok()?;
    Some(file.is_file() && file.permissions().mode() & 0o111 != 0)
}

/// Returns whether a user or group exists. On the node itself, this asks `getent`, because an
/// account can come from a directory service.
fn has_account(database: &str, name: &str, root: &NodeRoot) -> Option<bool> {
    const NOT_FOUND: i32 = 2;
    if root.directory().is_some() {
        let text = read_named(&root.locate(format!("/etc/{database}"))).ok()?;
        return Some(text.lines().any(|line| line.split(':').next() == Some(name)));
    }
    let mut getent = Command::new("getent");
    getent.args(["--", database, name]).stdout(Stdio::null()).stderr(Stdio::null());
    match getent.status().ok()?.code()? {
        0 => Some(true),
        NOT_FOUND => Some(false),
        _ => None,
    }
}

fn advise(UnitNeed { key, name, kind, .. }: &UnitNeed, place: &str) -> String {
    let remedy = match kind {
        Requirement::Program => format!("Install {name} in the version that last ran"),
        Requirement::User | Requirement::Group => {
            format!("Create {name} with the ID that etcd's files have")
        }
        Requirement::Path => {
            format!("If {name} is on a volume that is not mounted, mount it. Otherwise, restore it")
        }
    };
    format!("{remedy}, or correct {key} in {place}.")
}
