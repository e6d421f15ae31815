//! Decides where a doubtful snapshot goes, and says why it is doubtful.
//!
//! The quorum counts as lost if too many voters refuse connections, or are silent, on both their
//! client port and their peer port. Silence counts only if a member on another host answers,
//! because all hosts are silent to one that is cut off.
//!
//! With a password, `--member` needs a working voter in `--endpoints`. A member that is cut off
//! accepts only a JWT or a client certificate, and a learner of etcd 3.4 sends no snapshot.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::old_file::read_revision;
use crate::backup::{RemoteFile, is_url};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::input::{InputArgs, environment};
use crate::cmd::output::{warn, write_note};
use crate::cmd::{Error, Exit};
use crate::ops::snapshot_source::{ChosenEndpoint, SourceFlaw};

/// Returns the path for a doubtful snapshot, and the result of the command that saves it.
pub(super) fn place(path: &Path, choice: &ChosenEndpoint) -> (PathBuf, Result<(), Error>) {
    let Some(reason) = reason_to_keep(path, choice.revision) else {
        let doubt = Error::with(Exit::Conflict, "the snapshot was saved, but it is doubtful")
            .hint("to accept a doubtful snapshot with exit code 0, pass --force, which also replaces a newer file");
        return (path.to_owned(), if choice.is_last_resort { Ok(()) } else { Err(doubt) });
    };
    let mut beside = path.to_owned();
    beside.as_mut_os_string().push(format!(".doubtful-{}", choice.revision));
    let text = format!("{} was not replaced, because {reason}", path.display());
    (beside, Err(Error::with(Exit::Conflict, text)))
}

/// Says why the file at `path` may be better than a doubtful snapshot with this revision.
fn reason_to_keep(path: &Path, revision: i64) -> Option<String> {
    if path == "-" || is_vacant(path) {
        return None;
    }
    match read_revision(path, InputArgs::default().options()) {
        Ok(Some(old)) if old > revision => Some(format!("it has the higher revision {old}")),
        Ok(Some(_)) => None,
        Ok(None) | Err(_) => Some("its revision cannot be read".to_owned()),
    }
}

/// An empty file counts, because scripts reserve a name with `mktemp`.
fn is_vacant(path: &Path) -> bool {
    if is_url(path) {
        let remote = RemoteFile::new(path, &environment());
        return matches!(remote, Ok(Some(remote)) if matches!(remote.download(), Ok(None)));
    }
    match path.metadata() {
        Ok(file) => file.len() == 0,
        Err(error) => error.kind() == ErrorKind::NotFound,
    }
}

/// Prints why the snapshot may be unsound, or which members were avoided. Returns the warning.
pub(super) fn report(choice: &ChosenEndpoint) -> Option<String> {
    let hint = "`ekctl doctor` shows the state of the members";
    let ChosenEndpoint { endpoint, avoided, .. } = choice;
    if choice.flaw.is_none() && !avoided.is_empty() {
        write_note(format_args!(
            "{}; the snapshot comes from {endpoint}, and `ekctl doctor` shows whether its data is right",
            avoided.join("; ")
        ));
    } else if choice.is_substitute {
        write_note(format_args!(
            "no endpoint is a sound source; the snapshot comes from {endpoint}"
        ));
    }
    let warning = match choice.flaw.as_ref()? {
        SourceFlaw::NotChecked(question) => Diagnostic::new(format!("not checked: {question}")),
        SourceFlaw::AnyMember(reason) | SourceFlaw::MayBeOutdated(reason) => {
            Diagnostic::new(format!("the snapshot may be outdated: {reason}")).hint(hint)
        }
        SourceFlaw::MayBeCorrupt(sign) => {
            Diagnostic::new(format!("the snapshot may be corrupt: {sign}")).hint(hint)
        }
    };
    warn(&warning);
    Some(warning.text)
}
