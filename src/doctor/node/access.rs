//! Finds the owners and modes that keep etcd's user from its files.
//!
//! These checks can show a denial, but never an access. A sandbox of systemd, SELinux or AppArmor can
//! deny what the modes allow, so only a start of etcd shows that a logged denial is over.
//!
//! If the configuration names no user, the doctor assumes the owner of the data directory. A file
//! with another owner is then a cause only if the log shows a denial. The groups are known only for a
//! systemd unit.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::findings::Findings;
use super::member::ExaminedMember;
use crate::base::causes::CauseId;
use crate::base::text::count;
use crate::base::text::shell::quote_path;
use crate::deployment::MemberSettings;
use crate::deployment::server_config::Flag;
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;
use crate::format::data_dir::layout;

/// The doctor follows this many links in a row.
const MAX_LINKS: usize = 8;

/// What etcd does with a path.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Need {
    Read,
    Append,
    ReadWrite,
    /// One of etcd's own directories.
    All,
    /// A directory on the way to another path.
    Search,
    /// A directory in which etcd creates a missing path.
    Create,
}

impl Need {
    fn bits(self) -> u32 {
        match self {
            Self::Read => 0o4,
            Self::Append => 0o2,
            Self::ReadWrite => 0o6,
            Self::All => 0o7,
            Self::Search => 0o1,
            Self::Create => 0o3,
        }
    }

    /// Returns whether other programs may share the directory, so that it must keep its owner.
    fn is_shared(self) -> bool {
        matches!(self, Self::Search | Self::Create)
    }
}

struct Entry {
    path: PathBuf,
    need: Need,
    metadata: Metadata,
}

pub(super) fn check(member: &ExaminedMember<'_>, user: u32, found: &mut Findings) {
    let settings = member.settings;
    let has_logged_denial = member.failed_with(CauseId::PermissionDenied);
    // The parent directories and the owners of a copy say nothing about etcd. Treat the files as
    // the original if they are in place under `--root`, and etcd logged a denial.
    let is_denied_in_root =
        has_logged_denial && settings.root.directory().is_some() && member.is_in_place();
    let is_original = !member.may_be_copy() || is_denied_in_root;
    let needs = needs(member, is_original && settings.user_id.is_some());
    let existing =
        |(path, need): (PathBuf, Need)| Some(Entry { metadata: path.metadata().ok()?, path, need });
    let entries: Vec<_> = needs.into_iter().filter_map(existing).collect();

    if member.may_be_copy()
        && !has_logged_denial
        && entries.iter().all(|it| it.metadata.uid() != user)
    {
        if !entries.is_empty() {
            found
                .skipped
                .push(format!("owners: no file belongs to etcd's user {user}, as in a copy"));
        }
        return;
    }
    let denied: Vec<_> =
        entries.iter().filter(|it| is_denied(it, user, settings, has_logged_denial)).collect();
    if denied.is_empty() {
        return found.ruled_out.push(CauseId::PermissionDenied);
    }
    let text = describe(&denied, user);
    if settings.user_id.is_none() && !has_logged_denial {
        // The user is only a guess, so at most warn. etcd often runs as root in a directory that
        // belongs to another user.
        if member.log.is_none() && !member.is_running() {
            found.warnings.push(format!(
                "{text}; that user owns the data directory, and etcd fails if it runs as that user"
            ));
        }
        return;
    }
    let (effect, text) = if settings.prepares_paths && !has_logged_denial {
        (StartForecast::Unknown, format!("{text}, unless the unit corrects that at the start"))
    } else {
        (StartForecast::Fails, text)
    };
    found.fault(CauseId::PermissionDenied, effect, text, repair(member, &denied, user));
}

/// Lists what etcd needs. `is_exact` says that the user and the paths are those of the settings.
fn needs(member: &ExaminedMember<'_>, is_exact: bool) -> Vec<(PathBuf, Need)> {
    let settings = member.settings;
    let mut data = Vec::new();
    if let Some(data_dir) = member.data_dir {
        let inside = |path: &str| settings.root.confine(&data_dir.join(path));
        let directories = [data_dir.to_owned(), inside(layout::MEMBER), inside(layout::SNAP)];
        data.extend(
            directories.into_iter().chain(member.wal_dir.clone()).map(|it| (it, Need::All)),
        );
        data.push((inside(layout::DATABASE), Need::ReadWrite));
        data.extend(member.wal_files().into_iter().map(|file| (file, Need::ReadWrite)));
    }
    let mut files: Vec<_> = member.tls_files().into_iter().map(|it| (it, Need::Read)).collect();
    if !is_exact {
        return [data, files].concat();
    }
    let logs: Vec<_> = settings.log_files().iter().flat_map(|it| settings.locate(it)).collect();
    files.extend(settings.config_path.clone().map(|it| (it, Need::Read)));
    files.extend(logs.iter().map(|it| (it.clone(), Need::Append)));

    // Take these paths from the settings, because an argument can name the data by another path
    // than etcd uses.
    let data_dir = settings.data_dir().ok();
    let wal_dir = settings.path(Flag::WalDir).ok().flatten();
    let inside = [layout::DATABASE, layout::WAL].into_iter().filter_map(|path| {
        data_dir.as_ref().map(|data_dir| settings.root.confine(&data_dir.join(path)))
    });
    let targets = inside.chain(wal_dir.clone()).chain(files.iter().map(|(it, _)| it.clone()));
    let mut shared = Vec::new();
    for parent in targets.flat_map(|target| searched_directories(settings, &target)) {
        let is_own = |(own, _): &(PathBuf, Need)| own.canonicalize().is_ok_and(|it| it == parent);
        if !data.iter().any(is_own) && !shared.contains(&(parent.clone(), Need::Search)) {
            shared.push((parent, Need::Search));
        }
    }
    if settings.has_host_paths && !settings.prepares_paths {
        // Also check the parent of --wal-dir. Without any data, etcd creates its WAL beside that
        // directory, and then renames it.
        let new_wal =
            if member.is_empty { wal_dir.map(|wal| wal.with_extension("tmp")) } else { None };
        for path in data_dir.iter().chain(&new_wal).chain(&logs) {
            if let Some(parent) = parent_of_missing_part(path)
                && !data.iter().any(|(own, _)| own == parent)
            {
                shared.push((parent.to_owned(), Need::Create));
            }
        }
    }
    [shared, data, files].concat()
}

/// Returns the directory in which the creation of `path` would begin, or `None` if it exists.
fn parent_of_missing_part(path: &Path) -> Option<&Path> {
    let is_missing = |step: &&Path| !step.is_symlink() && matches!(step.try_exists(), Ok(false));
    path.ancestors().take_while(is_missing).last()?.parent()
}

/// Returns the directories that etcd is known to pass on its way to `path`, the outermost first.
fn searched_directories(settings: &MemberSettings, path: &Path) -> Vec<PathBuf> {
    let root = &settings.root;
    // In a container, start at the volume. The host's directories above it do not matter.
    let volumes = settings.mounts.iter().filter_map(|it| Some(root.locate(it.host.as_ref()?)));
    let top = if settings.has_host_paths {
        Some(root.locate("/"))
    } else {
        volumes
            .filter(|volume| path.starts_with(volume))
            .max_by_key(|volume| volume.as_os_str().len())
    };
    let Some(Ok(top)) = top.map(|it| it.canonicalize()) else { return Vec::new() };
    // Leave out the directory of `--root`, because it only stands for the node's `/`.
    let stand_in = root.directory().and_then(|it| it.canonicalize().ok());
    let mut directories = Vec::new();
    add_parents(path, MAX_LINKS, &mut directories);
    directories.retain(|it| it.starts_with(&top) && it.is_dir() && Some(it) != stand_in.as_ref());
    directories.sort();
    directories
}

/// Adds the parents of `path`, and those of the target of each link in it.
fn add_parents(path: &Path, links_left: usize, parents: &mut Vec<PathBuf>) {
    for step in path.ancestors() {
        let Some(parent) = step.parent().and_then(|it| it.canonicalize().ok()) else { continue };
        if links_left > 0
            && let Ok(target) = step.read_link()
        {
            add_parents(&parent.join(target), links_left - 1, parents);
        }
        parents.push(parent);
    }
}

/// Returns whether the mode or the ACL certainly denies `user` what etcd needs. An access that
/// depends on unknown groups counts as allowed. `has_logged_denial` says that etcd logged a denial.
fn is_denied(entry: &Entry, user: u32, settings: &MemberSettings, has_logged_denial: bool) -> bool {
    let Entry { path, need, metadata: file } = entry;
    let denies = |bits: u32| bits & need.bits() != need.bits();
    // With an ACL, the group's bits are the mask, which limits every entry.
    let (owner, group, other) = (file.mode() >> 6, file.mode() >> 3, file.mode());
    if file.uid() == user {
        return denies(owner);
    }
    let is_in_group = match read_acl(path) {
        Some(acl) => match acl_entry(&acl, user) {
            Some(bits) => return denies(bits & group),
            None => None,
        },
        None => {
            // After a logged denial, assume that the user is not in root's group, as few are.
            let is_unlikely = has_logged_denial && file.gid() == 0 && !need.is_shared();
            settings.groups.get(&file.gid()).copied().or(is_unlikely.then_some(false))
        }
    };
    match is_in_group {
        Some(true) => denies(group),
        Some(false) => denies(other),
        None => denies(group) && denies(other),
    }
}

/// Returns the POSIX ACL of a file. One that exceeds the buffer is returned without entries.
fn read_acl(path: &Path) -> Option<Vec<u8>> {
    let mut buffer = [0_u8; 4096];
    match rustix::fs::getxattr(path, "system.posix_acl_access", &mut buffer[..]) {
        Ok(length) => Some(buffer[..length].to_vec()),
        Err(error) => (error == rustix::io::Errno::RANGE).then(Vec::new),
    }
}

/// Returns the permissions of the entry that names `user`. All numbers are little-endian.
///
/// ```text
/// version: u32 | tag: u16, permissions: u16, id: u32 | tag ...
/// ```
fn acl_entry(acl: &[u8], user: u32) -> Option<u32> {
    const NAMED_USER: [u8; 2] = [2, 0];
    let (entries, _) = acl.get(4..)?.as_chunks::<8>();
    let entry = entries.iter().find(|it| it[..2] == NAMED_USER && it[4..] == user.to_le_bytes())?;
    Some(entry[2].into())
}

fn describe(denied: &[&Entry], user: u32) -> String {
    let Entry { path, need, metadata } = denied[0];
    let action = match need {
        Need::Search => "enter",
        Need::Create => "create files in",
        _ => "use",
    };
    let mut text = format!(
        "{} belongs to user {} and has mode {:o}, so user {user} lacks the permission to {action} it",
        path.display(),
        metadata.uid(),
        metadata.mode() & 0o777
    );
    if denied.len() > 1 {
        let verb = if need.is_shared() { "to use " } else { "" };
        text += &format!(" and {verb}{}", count(denied.len() as u64 - 1, "more file"));
    }
    text
}

fn repair(member: &ExaminedMember<'_>, denied: &[&Entry], user: u32) -> Procedure {
    let mut manual = Procedure::empty();
    let mut commands = Vec::new();
    for Entry { path, need, metadata } in denied {
        let quoted = quote_path(path);
        let mut own = [member.data_dir, member.wal_dir.as_deref()].into_iter().flatten();
        let command = match (need, own.find(|it| path.starts_with(it))) {
            (Need::Read, _) if metadata.uid() == user => format!("chmod u+r {quoted}"),
            _ if metadata.uid() == user => format!("chmod u+rwX {quoted}"),
            (Need::Search, _) => {
                let text = format!(
                    "Let user {user} enter {}, for example with `setfacl -m u:{user}:x {quoted}`.",
                    path.display()
                );
                manual = manual.then(Procedure::new(text, []));
                continue;
            }
            (Need::Create, _) => {
                let text = format!(
                    "etcd must create a missing data directory, WAL directory or log file below \
                     {}. If that path is on a volume that is not mounted, mount it. Otherwise, let \
                     user {user} write there, or move the path into a directory of that user.",
                    path.display()
                );
                manual = manual.then(Procedure::new(text, []));
                continue;
            }
            (_, Some(directory)) => format!("chown -RH {user} {}", quote_path(directory)),
            (_, None) => format!("chown {user} {quoted}"),
        };
        if !commands.contains(&command) {
            commands.push(command);
        }
    }
    if commands.is_empty() {
        return manual;
    }
    manual.then(Procedure::each("Give etcd's user access to its files.", commands))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_entry_of_a_named_user_counts() {
        // Linux stored these bytes after `setfacl -m u:23790:rx,g:23791:rw` on a file with mode 640.
        let acl = hex::decode(concat!(
            "0200000001000600ffffffff02000500ee5c000004000400ffffffff",
            "08000600ef5c000010000700ffffffff20000000ffffffff"
        ))
        .unwrap();
        assert_eq!(acl_entry(&acl, 23790), Some(0o5));
        assert_eq!(acl_entry(&acl, 23791), None);
        assert_eq!(acl_entry(&acl[..3], 23790), None);
    }
}
