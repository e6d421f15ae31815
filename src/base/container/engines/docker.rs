//! Reads a container through `docker` or `podman`.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::sync::Arc;

use super::choice::ContainerCandidates;
use super::compose::Project;
use super::inspect::Inspect;
use super::process::ContainerProcess;
use crate::base::container::runner::Call;
use crate::base::container::{Engine, Error};

const SERVICE_LABEL: &str = "com.docker.compose.service";

#[derive(Clone, Default)]
pub(crate) struct Container {
    pub(crate) engine: Engine,
    pub(crate) name: String,
    /// The container's object in the output of `inspect`.
    pub(crate) inspect: Arc<Inspect>,
    /// Says which container the user's name was taken for, unless that is obvious.
    pub(crate) note: Option<String>,
}

impl Container {
    /// Returns `None` if the description has no name.
    pub(in crate::base::container) fn new(engine: &Engine, inspect: Inspect) -> Option<Self> {
        let name = inspect.name.as_ref()?.trim_start_matches('/').to_owned();
        Some(Self { engine: engine.clone(), name, inspect: inspect.into(), note: None })
    }

    /// Finds a container by its name, its Compose service or its ID.
    pub(in crate::base::container) fn find(engine: &Engine, name: &str) -> Result<Self, Error> {
        let inspected = match Self::inspect_one(engine, name) {
            Err(error) if error.is_not_found() => None,
            result => Some(result?),
        };
        let project = Project::find(engine.runner);
        let mut candidates = ContainerCandidates { name, inspected, services: Vec::new(), project };
        if !candidates.is_decided_by_name() {
            candidates.services = Self::of_service(engine, name).unwrap_or_default();
        }
        let unknown = || Error::UnknownContainer { program: engine.program, name: name.to_owned() };
        candidates.choose()?.ok_or_else(unknown)
    }

    /// Finds a container by its name only. `inspect` would also take the start of an ID.
    pub(in crate::base::container) fn find_exact(
        engine: &Engine,
        name: &str,
    ) -> Result<Self, Error> {
        match Self::inspect_one(engine, name) {
            Ok(found) if found.name == name => Ok(found),
            Err(error) if !error.is_not_found() => Err(error),
            _ => Err(Error::Removed { program: engine.program, name: name.to_owned() }),
        }
    }

    fn of_service(engine: &Engine, service: &str) -> Result<Vec<Self>, Error> {
        let names = list(engine, &[format!("label={SERVICE_LABEL}={service}")])?;
        let mut found = Self::inspect_all(engine, &names)?;
        // Skip the one-off containers of `docker compose run`.
        found.retain(|it| it.inspect.compose_label("oneoff") != Some("True"));
        Ok(found)
    }

    /// The result is empty only if `names` is.
    fn inspect_all(engine: &Engine, names: &[String]) -> Result<Vec<Self>, Error> {
        if names.is_empty() {
            return Ok(Vec::new());
        }
        let names: Vec<_> = names.iter().map(String::as_str).collect();
        let call = engine.call(&["inspect", "--type", "container"]).args(&names);
        let described: Vec<Inspect> = call.json()?;
        let found: Vec<_> = described.into_iter().filter_map(|it| Self::new(engine, it)).collect();
        if found.is_empty() { Err(call.failure("it describes no container")) } else { Ok(found) }
    }

    pub(in crate::base::container) fn inspect_one(
        engine: &Engine,
        name: &str,
    ) -> Result<Self, Error> {
        Ok(Self::inspect_all(engine, &[name.to_owned()])?.swap_remove(0))
    }

    fn networks(&self) -> impl Iterator<Item = &String> {
        self.inspect.network_settings.networks.keys()
    }

    /// Returns whether two containers are in one Compose project. Without one, their networks decide.
    pub(in crate::base::container) fn is_deployed_with(&self, other: &Self) -> bool {
        let both = [self, other];
        match both.map(|it| it.inspect.compose_label("project")) {
            [Some(one), Some(other)] => one == other,
            _ => self.networks().eq(other.networks()),
        }
    }

    /// Lists the other containers on this container's networks.
    pub(in crate::base::container) fn neighbors(&self) -> Result<Vec<Self>, Error> {
        let filters: Vec<_> = self.networks().map(|name| format!("network={name}")).collect();
        let mut names = if filters.is_empty() { Vec::new() } else { list(&self.engine, &filters)? };
        names.retain(|name| *name != self.name);
        Self::inspect_all(&self.engine, &names)
    }

    pub(in crate::base::container) fn log(&self, tail: Option<&str>) -> Result<File, Error> {
        let call = self.engine.call(&["logs", "--timestamps"]).option("--tail", tail);
        call.args(&[&self.name]).spool(true)
    }

    /// Returns the call that prints the log since the container's last start.
    pub(in crate::base::container) fn current_log(&self) -> Call {
        // Read from the end of the previous run, because the engine can record the start after the
        // process has logged its first lines.
        let finished =
            self.inspect.state.finished_at.as_deref().filter(|it| !it.starts_with("0001"));
        self.engine.call(&["logs", "--timestamps"]).option("--since", finished).args(&[&self.name])
    }

    fn copy(&self, path: &Path) -> Call {
        self.engine.call(&["cp", &format!("{}:{}", self.name, path.display()), "-"])
    }

    /// Writes a tar archive of `path` in the container. Returns whether the path exists.
    pub(crate) fn archive(&self, path: &Path, sink: &mut File) -> Result<bool, Error> {
        match self.copy(path).copy_to(sink, false) {
            Err(error) if error.is_not_found() => Ok(false),
            result => result.map(|()| true),
        }
    }

    /// Returns whether `path` exists in the container. The engine can tell only by copying it.
    pub(crate) fn has_path(&self, path: &Path) -> bool {
        self.copy(path).copy_to(&mut io::sink(), false).is_ok()
    }

    /// Returns the content of a regular text file in the container, if it has at most `max_bytes`.
    pub(crate) fn read_text(&self, path: &Path, max_bytes: u64) -> Option<String> {
        let mut archive = tar::Archive::new(self.copy(path).spool(false).ok()?);
        let entry = archive.entries().ok()?.next()?.ok()?;
        if !entry.header().entry_type().is_file() || entry.size() > max_bytes {
            return None;
        }
        io::read_to_string(entry.take(max_bytes)).ok()
    }

    /// Returns whether the engine's paths are known to be paths of this machine.
    pub(crate) fn shares_files(&self) -> bool {
        // This path contains the container's ID, so no other machine has it.
        self.inspect.hostname_path.as_ref().is_some_and(|path| Path::new(path).exists())
            && matches!(self.remote_host(), Ok(None))
    }

    /// Returns whether the container's user IDs differ from the host's, as on a rootless engine.
    pub(crate) fn maps_users(&self) -> bool {
        let file = self.inspect.hostname_path.as_ref().and_then(|path| fs::metadata(path).ok());
        file.is_some_and(|file| file.uid() != 0)
    }

    /// Returns the host of an engine that runs on another machine.
    pub(in crate::base::container) fn remote_host(&self) -> Result<Option<String>, Error> {
        if ContainerProcess::of(&self.inspect).is_some() {
            Ok(None)
        } else {
            self.engine.remote_host()
        }
    }
}

/// Returns the names of the containers that match a filter.
fn list(engine: &Engine, filters: &[String]) -> Result<Vec<String>, Error> {
    let call = engine.call(&["ps", "--all", "--format", "{{.Names}}"]);
    let call = filters.iter().fold(call, |call, filter| call.args(&["--filter", filter]));
    let mut names: Vec<_> = call.text()?.lines().map(str::to_owned).collect();
    names.sort();
    Ok(names)
}
