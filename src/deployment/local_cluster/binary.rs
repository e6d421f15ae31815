//! Finds an etcd program and reads its version.

use std::ffi::OsStr;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use rustix::fs::{Access, access};

use super::error::Error;
use super::watchdog::Watchdog;
use crate::base::release::READABLE;
use crate::format::schema::Version;
use crate::pb::write::Release;

/// A real etcd server of a supported version.
#[derive(Debug, Clone)]
pub(crate) struct Etcd {
    pub(crate) path: PathBuf,
    pub(crate) version: Version,
    pub(crate) release: Release,
}

impl Etcd {
    /// Returns the absolute path of `program`. A bare name is looked up in `search_path`.
    pub(crate) fn locate(program: &Path, search_path: &OsStr) -> Result<PathBuf, Error> {
        let is_program = |path: &PathBuf| path.is_file() && access(path, Access::EXEC_OK).is_ok();
        let found = if program.as_os_str().as_encoded_bytes().contains(&b'/') {
            program.exists().then(|| program.to_owned())
        } else {
            std::env::split_paths(search_path).map(|entry| entry.join(program)).find(is_program)
        };
        let found = found.ok_or_else(|| Error::EtcdMissing(program.to_owned()))?;
        std::path::absolute(&found).map_err(Error::at(&found))
    }

    /// Runs `path --version`, without `hidden_variables` in its environment.
    pub(crate) fn probe(
        path: PathBuf,
        hidden_variables: &[impl AsRef<OsStr>],
        watchdog: &Watchdog,
    ) -> Result<Self, Error> {
        if path.is_dir() {
            return Err(Error::NotEtcd { path, reason: "it is a directory".to_owned() });
        }
        let mut command = Command::new(&path);
        command.arg("--version").stdin(Stdio::null());
        for name in hidden_variables {
            command.env_remove(name);
        }
        let _guard = watchdog.guard(&mut command);
        match command.output() {
            Ok(output) => {
                let text = [output.stdout, output.stderr].concat();
                Self::from_version_text(path, &String::from_utf8_lossy(&text))
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound && !path.exists() => {
                Err(Error::EtcdMissing(path))
            }
            Err(error) => Err(Error::NotEtcd { path, reason: error.to_string() }),
        }
    }

    fn from_version_text(path: PathBuf, text: &str) -> Result<Self, Error> {
        if text.lines().any(|line| line.starts_with("ekd ") || line.starts_with("Git SHA: ekd")) {
            return Err(Error::EtcdIsEkd(path));
        }
        let version = text.lines().find_map(|line| line.strip_prefix("etcd Version: "));
        let Some(version) = version.and_then(|text| Version::parse(text.trim())) else {
            let first = text.lines().next().unwrap_or_default();
            return Err(Error::NotEtcd { path, reason: format!("`--version` printed {first:?}") });
        };
        if !READABLE.contains(&version) {
            return Err(Error::EtcdVersion { path, version: Box::new(version) });
        }
        Ok(Self { path, release: Release::read_by(version.minor), version })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_real_supported_versions_are_accepted() {
        let read = |text| Etcd::from_version_text("etcd".into(), text).map(|etcd| etcd.release);
        assert_eq!(read("etcd Version: 3.4.23\nGit SHA: Not provided\n").unwrap(), Release::V3_4);
        assert_eq!(read("a warning\netcd Version: 3.7.0-rc.1\n").unwrap(), Release::V3_7);
        assert_eq!(read("etcd Version: 3.8.0-alpha.0\n").unwrap(), Release::V3_7);
        for text in ["etcd Version: 3.3.27\n", "etcd Version: 3.9.0\n", "etcd Version: 4.5.0\n"] {
            assert!(matches!(read(text), Err(Error::EtcdVersion { .. })), "{text}");
        }
        let link = "etcd Version: 3.7.0\nGit SHA: ekd 0.2.0\n";
        assert!(matches!(read(link), Err(Error::EtcdIsEkd(_))));
        assert!(matches!(read("etcdctl version: 3.5.1\n"), Err(Error::NotEtcd { .. })));
    }
}
