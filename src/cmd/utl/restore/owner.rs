//! Warns if root restores files that etcd's user could not read.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::{Mode, UtlContext};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::format::data_dir::layout;

/// The directories of a restore that must belong to etcd's user.
pub(super) struct NewFiles {
    member: PathBuf,
    /// They include the parents that the restore creates.
    roots: Vec<PathBuf>,
    /// The directories whose owner is probably etcd's user, the most likely first.
    neighbors: Vec<PathBuf>,
}

impl NewFiles {
    /// Call this before the restore, while the new directories are missing.
    pub(super) fn of(data_dir: &Path, wal_dir: Option<&Path>, mode: Mode) -> Self {
        let member = data_dir.join(layout::MEMBER);
        let mut neighbors = vec![data_dir.to_owned(), data_dir.join("..")];
        if mode == Mode::Compat {
            return Self { member, roots: vec![data_dir.to_owned()], neighbors };
        }
        let mut roots = vec![outermost_missing(data_dir)];
        let wal = wal_dir.map(outermost_missing);
        roots.extend(wal.filter(|wal| !wal.starts_with(&roots[0])));
        let parents = Vec::from_iter(roots.iter().map(|root| parent(root)));
        // The old data directory is often beside the new one, as in /var/lib.
        let siblings = parents[0].read_dir().into_iter().flatten().flatten();
        let old_members = siblings.map(|entry| entry.path().join(layout::MEMBER));
        let old_members = Vec::from_iter(old_members.filter(|it| it.is_dir()));
        neighbors.extend(parents.into_iter().chain(old_members));
        Self { member, roots, neighbors }
    }

    /// `configured` is etcd's user, if its configuration names one.
    pub(super) fn warn_about_owner(&self, configured: Option<u32>, context: &UtlContext) {
        let owner = |path: &PathBuf| path.metadata().ok().map(|found| (found.uid(), found.gid()));
        if let Some((0, _)) = owner(&self.member)
            && let Some((user @ 1.., group)) = match configured {
                Some(user) => Some((user, String::new())),
                None => (self.neighbors.iter().filter_map(owner).find(|it| it.0 != 0))
                    .map(|(user, group)| (user, format!(":{group}"))),
            }
        {
            let roots = Vec::from_iter(self.roots.iter().map(|root| quote_path(root))).join(" ");
            context.note(Diagnostic::warning("only root can read the restored files").hint(
                format!("if the server runs as user {user}, run `chown -R {user}{group} {roots}`"),
            ));
        }
    }
}

/// Returns the outermost directory that creating `path` creates, or `path` if it exists.
fn outermost_missing(path: &Path) -> PathBuf {
    let missing = path.ancestors().take_while(|it| it.file_name().is_some() && !it.exists());
    missing.last().unwrap_or(path).to_owned()
}

fn parent(path: &Path) -> PathBuf {
    path.parent().filter(|it| !it.as_os_str().is_empty()).unwrap_or(Path::new(".")).to_owned()
}
