//! Finds and reads the member's data directory and its WAL.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::NodeEvidence;
use super::findings::Findings;
use crate::base::causes::CauseId;
use crate::base::disk::OnDisk;
use crate::base::text::shell::quote_path;
use crate::deployment::logged_wal_dir;
use crate::deployment::server_config::Flag;
use crate::doctor::data::subject::{ExaminedInput, adjacent_wal};
use crate::doctor::repair::{Procedure, linked_wal};
use crate::doctor::{DoctorFinding, StartForecast};
use crate::format::data_dir::layout;
use crate::format::wal;
use crate::maintain::Marker;
use crate::recovery::RecoveryInput;

pub(super) struct Directories {
    pub(super) data: PathBuf,
    /// `None` if the WAL is at its usual place in `data`.
    pub(super) wal: Option<PathBuf>,
}

impl Directories {
    /// Returns where the WAL's files are, also if `member/wal` is a link.
    pub(super) fn wal_dir(&self) -> PathBuf {
        self.wal
            .clone()
            .or_else(|| linked_wal(&self.data))
            .unwrap_or_else(|| self.data.join(layout::WAL))
    }
}

/// Finds the data directory and the WAL. The error says why one of them is unknown.
pub(super) fn locate_data(
    node: &NodeEvidence<'_>,
    found: &mut Findings,
) -> Result<Directories, String> {
    let settings = node.settings;
    let data = match node.data_dir {
        Some(path) => path.to_owned(),
        None => settings
            .data_dir()
            .map_err(|reason| format!("{reason}; pass the data directory as an argument"))?,
    };
    let wal = match node.wal_dir {
        Some(path) => path.to_owned(),
        None => locate_wal(node, &data, found)?,
    };
    let wal = if wal == data.join(layout::WAL) { None } else { Some(wal) };
    Ok(Directories { data, wal })
}

/// Finds the WAL directory if no argument names it.
fn locate_wal(
    node: &NodeEvidence<'_>,
    data: &Path,
    found: &mut Findings,
) -> Result<PathBuf, String> {
    let settings = node.settings;
    let inside = settings.root.confine(&data.join(layout::WAL));
    let configured =
        settings.path(Flag::WalDir).map_err(|reason| format!("{reason}; pass --wal-dir"))?;
    if let Some(wal) = configured {
        if may_have_segments(&wal) || !may_have_segments(&inside) {
            return Ok(wal);
        }
        let text =
            format!("--wal-dir is {}, but the WAL is in {}", wal.display(), inside.display());
        let repair = format!(
            "If that directory is on a volume that is not mounted, mount it. Otherwise, stop etcd \
             and move the WAL files there, or remove --wal-dir from {}.",
            settings.place()
        );
        found.fault(CauseId::WrongWalDir, StartForecast::Fails, text, Procedure::new(repair, []));
        return Ok(inside);
    }
    if let Some(wal) = node.log.and_then(|log| logged_wal_dir(settings, log, data)) {
        if !wal.exists() {
            return Err(format!(
                "the log says that the WAL is in {}; pass --wal-dir",
                wal.display()
            ));
        }
        return Ok(wal);
    }
    if !settings.is_complete
        && let Some(wal) = adjacent_wal(data)
    {
        return Ok(wal);
    }
    Ok(inside)
}

/// Returns the fault of a data directory that a restore has left without a `member` directory.
pub(super) fn find_interrupted_restore(data: &Path) -> Option<DoctorFinding> {
    let [member, unfinished] = [layout::MEMBER, layout::UNFINISHED_MEMBER].map(|it| data.join(it));
    let mut command = "ekutl snapshot restore".to_owned();
    let mut action = "a restore";
    let (effect, evidence, first) = if let Ok(Some(marker)) =
        Marker::read(&OnDisk::default(), &member)
    {
        if marker.undone.is_some() {
            command += &format!(" --undo {}", quote_path(&data.join(&marker.old)));
            action = "the undo of a restore";
        }
        let evidence = format!("{} is the file that keeps etcd from starting", member.display());
        (StartForecast::Fails, evidence, "Run".to_owned())
    } else if unfinished.is_dir() && is_absent(member) {
        let evidence = format!("etcd would ignore {}, and have no data", unfinished.display());
        (StartForecast::Unknown, evidence, format!("Remove {}, run", unfinished.display()))
    } else {
        return None;
    };
    let text = format!("{action} was interrupted, or is still running: {evidence}");
    let repair = format!("{first} the same `{command}` command again, and then start etcd.");
    let repair = Procedure::new(format!("Check that no restore is running. {repair}"), []);
    let fault = DoctorFinding::fault(CauseId::InterruptedRestore, effect, text);
    Some(DoctorFinding { repair: Some(repair.complete()), ..fault })
}

/// Returns what to rule out before a member with a separate WAL directory counts as damaged.
pub(super) fn find_wal(data: &Path, wal: &Path) -> Option<Procedure> {
    let usual = data.join(layout::WAL);
    let text = if !usual.is_symlink() && may_have_segments(&usual) {
        format!(
            "There is a second WAL in {}. Run the doctor with that path as --wal-dir. If the data \
             is then sound, start etcd with that WAL.",
            usual.display()
        )
    } else if !may_have_segments(wal) {
        format!("If {} is on a volume that is not mounted, mount it.", wal.display())
    } else {
        return None;
    };
    Some(Procedure::new(text, []))
}

/// Returns whether `directory` has WAL segments, or cannot be read.
fn may_have_segments(directory: &Path) -> bool {
    wal::has_segments(directory).unwrap_or(true)
}

/// Reads the data directory. Returns `None` if etcd has not created its files.
pub(super) fn read_data<'a>(
    node: &NodeEvidence<'a>,
    path: &'a Path,
    wal_dir: Option<&'a Path>,
) -> Result<Option<ExaminedInput<'a>>, String> {
    let [member, snap] = [layout::MEMBER, layout::SNAP].map(|name| path.join(name));
    let wal = wal_dir.map_or_else(|| member.join(layout::WAL_NAME), Path::to_owned);
    // Under `--root`, reject links. The readers would follow them on this machine.
    if node.settings.root.directory().is_some() {
        let files = [snap.clone(), wal.clone()].into_iter().flat_map(readable_entries);
        if let Some(link) =
            [member.clone(), snap.clone()].into_iter().chain(files).find(|it| it.is_symlink())
        {
            return Err(format!("{} is a link, which could lead out of --root", link.display()));
        }
    }
    let denied =
        |path: &Path| format!("{}: permission denied; run the command with sudo", path.display());
    let database = path.join(layout::DATABASE);
    let lookup = member.try_exists();
    if lookup.as_ref().is_err_and(|error| error.kind() == ErrorKind::PermissionDenied) {
        return Err(denied(path));
    }
    // Give up without access to the database, because only its lock shows whether etcd runs.
    if is_denied(&database) {
        return Err(denied(&database));
    }
    if lookup.is_ok() && node.data_dir.is_none() && [snap, wal].into_iter().all(is_absent) {
        // Report a dangling link, because etcd cannot create a directory in its place.
        return match member.ancestors().find(|step| step.is_symlink() && !step.exists()) {
            Some(link) => Err(format!("{} is a link to a missing path", link.display())),
            None => Ok(None),
        };
    }
    let input = RecoveryInput { path, wal_dir, opening: node.opening };
    ExaminedInput::read(input, node.archive, node.settings)
        .map(Some)
        .map_err(|error| error.to_string())
}

fn readable_entries(directory: PathBuf) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path())
}

/// Returns whether this process lacks the permission to read a file.
fn is_denied(file: &Path) -> bool {
    let error = match file.metadata() {
        Ok(metadata) if metadata.is_file() => fs::File::open(file).err(),
        other => other.err(),
    };
    error.is_some_and(|error| error.kind() == ErrorKind::PermissionDenied)
}

/// Returns whether a directory is missing or has no entries.
fn is_absent(directory: PathBuf) -> bool {
    match fs::read_dir(directory) {
        Ok(mut entries) => entries.next().is_none(),
        Err(error) => error.kind() == ErrorKind::NotFound,
    }
}
