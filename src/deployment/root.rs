//! Finds a node's files, on this machine or in a directory that holds its file system.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Component, Path, PathBuf};

/// Linux follows as many links in one path.
const MAX_LINKS: usize = 40;

/// The directory that stands for the node's `/`. The default is this machine.
#[derive(Debug, Clone, Default)]
pub(crate) struct NodeRoot(Option<PathBuf>);

impl NodeRoot {
    pub(crate) fn at(directory: &Path) -> Self {
        Self((directory != Path::new("/")).then(|| directory.to_owned()))
    }

    /// Returns the directory of a mounted or copied node.
    pub(crate) fn directory(&self) -> Option<&Path> {
        self.0.as_deref()
    }

    /// Returns where a path of the node is. As after `chroot`, links and `..` stay inside the root.
    pub(crate) fn locate(&self, path: impl AsRef<Path>) -> PathBuf {
        let mut rest = path.as_ref().to_owned();
        let Some(root) = &self.0 else { return rest };
        let mut inside = PathBuf::new();
        let mut links = 0;
        loop {
            let mut parts = rest.components();
            let Some(part) = parts.next() else { return root.join(inside) };
            let mut next = parts.as_path().to_owned();
            match part {
                Component::RootDir => inside.clear(),
                Component::ParentDir => _ = inside.pop(),
                Component::Normal(name) => match fs::read_link(root.join(&inside).join(name)) {
                    // Return a path that does not exist, because a caller would follow the link out
                    // of the root.
                    Ok(_) if links == MAX_LINKS => {
                        return root.join(inside).join("(loop of links)");
                    }
                    Ok(target) => {
                        next = target.join(next);
                        links += 1;
                    }
                    Err(_) => inside.push(name),
                },
                _ => {}
            }
            rest = next;
        }
    }

    /// Resolves the links in a local path below the root. Any other path is returned as it is.
    pub(crate) fn confine(&self, local: &Path) -> PathBuf {
        let inside = self.directory().and_then(|root| local.strip_prefix(root).ok());
        inside.map_or_else(|| local.to_owned(), |path| self.locate(path))
    }

    /// Returns the names in a local directory, in order, each with the file that it leads to.
    pub(crate) fn list(&self, directory: &Path) -> Vec<(String, PathBuf)> {
        self.try_list(directory).unwrap_or_default()
    }

    /// Like [`NodeRoot::list`], but fails if the directory may exist and cannot be read.
    pub(crate) fn try_list(&self, directory: &Path) -> io::Result<Vec<(String, PathBuf)>> {
        let entries = match fs::read_dir(self.confine(directory)) {
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                return Ok(Vec::new());
            }
            entries => entries?.flatten(),
        };
        let mut entries: Vec<_> = entries
            .map(|it| (it.file_name().to_string_lossy().into_owned(), self.confine(&it.path())))
            .collect();
        entries.sort();
        Ok(entries)
    }
}
