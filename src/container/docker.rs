//! Reads a container through `docker` or `podman`.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use serde_json::Value;

use super::runner::Call;
use super::workload::{items, text};
use super::{Error, Runner};
use crate::host::{is_loopback, is_wildcard};

#[derive(Clone, Default)]
pub(crate) struct Container {
    /// `docker` or `podman`.
    pub(crate) program: String,
    pub(crate) name: String,
    /// The container's object in the output of `inspect`.
    pub(crate) inspect: Value,
    pub(crate) runner: Runner,
}

impl Container {
    /// Finds a container by its name, its ID or its Compose service.
    pub(super) fn find(name: &str, runner: Runner) -> Result<Self, Error> {
        for program in ["docker", "podman"] {
            let engine = Self { program: program.to_owned(), runner, ..Self::default() };
            match engine.inspect_one(name) {
                Err(Error::MissingProgram(_)) => {}
                Err(error) if error.is_not_found() => return engine.find_service(name),
                result => return result,
            }
        }
        Err(Error::MissingProgram("docker or podman".to_owned()))
    }

    fn find_service(&self, service: &str) -> Result<Self, Error> {
        let names = self.list(&[format!("label=com.docker.compose.service={service}")]);
        let name = service.to_owned();
        match &names.unwrap_or_default()[..] {
            [] => Err(Error::UnknownContainer { program: self.program.clone(), name }),
            [only] => self.inspect_one(only),
            all => Err(Error::AmbiguousService { name, containers: all.join(", ") }),
        }
    }

    fn call(&self, words: &[&str]) -> Call {
        self.runner.call(&[&self.program]).args(words)
    }

    fn list(&self, filters: &[String]) -> Result<Vec<String>, Error> {
        let call = self.call(&["ps", "--all", "--format", "{{.Names}}"]);
        let call = filters.iter().fold(call, |call, filter| call.args(&["--filter", filter]));
        let mut names: Vec<_> = call.text()?.lines().map(str::to_owned).collect();
        names.sort();
        Ok(names)
    }

    /// Describes containers of the same engine. The result is never empty.
    fn inspect_all(&self, names: &[&str]) -> Result<Vec<Self>, Error> {
        let call = self.call(&["inspect", "--type", "container"]).args(names);
        let describe = |inspect: &Value| {
            let name = text(&inspect["Name"])?.trim_start_matches('/').to_owned();
            let (program, runner) = (self.program.clone(), self.runner);
            Some(Self { program, name, inspect: inspect.clone(), runner })
        };
        let found: Vec<_> = items(&call.json()?).filter_map(describe).collect();
        if found.is_empty() { Err(call.failure("it describes no container")) } else { Ok(found) }
    }

    pub(super) fn inspect_one(&self, name: &str) -> Result<Self, Error> {
        Ok(self.inspect_all(&[name])?.swap_remove(0))
    }

    fn networks(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.inspect["NetworkSettings"]["Networks"].as_object().into_iter().flatten()
    }

    /// Returns whether two containers are in one Compose project. Without one, their networks decide.
    pub(super) fn is_deployed_with(&self, other: &Self) -> bool {
        let both = [self, other];
        match both.map(|it| text(&it.inspect["Config"]["Labels"]["com.docker.compose.project"])) {
            [Some(one), Some(other)] => one == other,
            _ => self.networks().map(|(name, _)| name).eq(other.networks().map(|(name, _)| name)),
        }
    }

    /// Lists the other containers on this container's networks.
    pub(super) fn neighbors(&self) -> Result<Vec<Self>, Error> {
        let filters: Vec<_> = self.networks().map(|(name, _)| format!("network={name}")).collect();
        let names = if filters.is_empty() { Vec::new() } else { self.list(&filters)? };
        let names: Vec<_> =
            names.iter().map(String::as_str).filter(|it| *it != self.name).collect();
        if names.is_empty() { Ok(Vec::new()) } else { self.inspect_all(&names) }
    }

    pub(super) fn log(&self, tail: Option<&str>) -> Result<File, Error> {
        self.call(&["logs", "--timestamps"]).option("--tail", tail).args(&[&self.name]).spool(true)
    }

    fn copy(&self, path: &Path) -> Call {
        self.call(&["cp", &format!("{}:{}", self.name, path.display()), "-"])
    }

    /// Writes a tar archive of `path` in the container. Returns whether the path exists.
    pub(crate) fn archive(&self, path: &Path, sink: &mut File) -> Result<bool, Error> {
        match self.copy(path).copy_to(sink, false) {
            Err(error) if error.is_not_found() => Ok(false),
            result => result.map(|()| true),
        }
    }

    /// Returns the content of a regular text file in the container, if it has at most `max_bytes`.
    pub(crate) fn read_text(&self, path: &Path, max_bytes: u64) -> Option<String> {
        let mut archive = tar::Archive::new(self.copy(path).spool(false).ok()?);
        let entry = archive.entries().ok()?.next()?.ok()?;
        let is_usable = entry.header().entry_type().is_file() && entry.size() <= max_bytes;
        io::read_to_string(entry.take(max_bytes)).ok().filter(|_| is_usable)
    }

    /// Returns whether the engine's paths are known to be paths of this machine.
    pub(crate) fn shares_files(&self) -> bool {
        // This path contains the container's ID, so no other machine has it.
        text(&self.inspect["HostnamePath"]).is_some_and(|path| Path::new(path).exists())
            && matches!(self.remote_host(), Ok(None))
    }

    /// Returns whether the container's user IDs differ from the host's, as on a rootless engine.
    pub(crate) fn maps_users(&self) -> bool {
        let file = text(&self.inspect["HostnamePath"]).and_then(|path| fs::metadata(path).ok());
        file.is_some_and(|file| file.uid() != 0)
    }

    /// Returns the host of an engine that runs on another machine.
    fn remote_host(&self) -> Result<Option<String>, Error> {
        let is_podman = self.program == "podman";
        let variable = if is_podman { "CONTAINER_HOST" } else { "DOCKER_HOST" };
        let url = match (self.runner.variable)(variable) {
            Some(url) => url.to_string_lossy().into_owned(),
            None if is_podman || self.has_local_process() => return Ok(None),
            None => {
                let format = "{{.Endpoints.docker.Host}}";
                match self.call(&["context", "inspect", "--format", format]).text() {
                    // A `docker` that has no contexts uses the local engine.
                    Err(Error::Failed { .. }) => return Ok(None),
                    url => url?,
                }
            }
        };
        let url = url.parse::<http::Uri>().ok().filter(|url| url.scheme_str() != Some("unix"));
        let host = url.as_ref().and_then(http::Uri::host).map(|it| it.trim_matches(['[', ']']));
        Ok(host.filter(|host| !is_loopback(host)).map(str::to_owned))
    }

    fn has_local_process(&self) -> bool {
        let pid = self.inspect["State"]["Pid"].as_u64().unwrap_or(0);
        let groups = fs::read_to_string(format!("/proc/{pid}/cgroup")).unwrap_or_default();
        text(&self.inspect["Id"]).is_some_and(|id| groups.contains(id))
    }

    /// Returns where this machine reaches a port that etcd has bound on the address `listener`.
    pub(super) fn address(&self, listener: &str, port: u16) -> Result<(String, u16), Error> {
        let unreachable = |reason: String, hint: &str| Error::Unreachable {
            workload: format!("container {}", self.name),
            reason,
            hint: hint.to_owned(),
        };
        let mode = text(&self.inspect["HostConfig"]["NetworkMode"]).unwrap_or_default();
        if let Some(owner) = mode.strip_prefix("container:") {
            return self.inspect_one(owner)?.address(listener, port);
        }
        if mode != "host" && is_loopback(listener) {
            return Err(unreachable(
                format!("etcd listens only on {listener}, the container's own loopback address"),
                "start etcd with 0.0.0.0 in --listen-client-urls",
            ));
        }
        let bindings = items(&self.inspect["NetworkSettings"]["Ports"][format!("{port}/tcp")]);
        let published = bindings.filter_map(|it| {
            Some((text(&it["HostIp"]).unwrap_or("0.0.0.0"), text(&it["HostPort"])?.parse().ok()?))
        });
        let remote = self.remote_host()?;
        for (host, port) in published.chain((mode == "host").then_some((listener, port))) {
            let host = match &remote {
                Some(_) if is_loopback(host) => continue,
                Some(engine) if is_wildcard(host) => engine,
                None if host == "::" => "::1",
                None if is_wildcard(host) => "127.0.0.1",
                _ => host,
            };
            return Ok((host.to_owned(), port));
        }
        // The private address of a remote container could belong to another container here.
        if let Some(engine) = remote {
            return Err(unreachable(
                format!("it runs on {engine}, and port {port} is not published to other machines"),
                "run the command on that machine, or use an SSH tunnel with --endpoints",
            ));
        }
        let mut own = self.networks().filter_map(|(_, network)| {
            text(&network["IPAddress"]).or(text(&network["GlobalIPv6Address"]))
        });
        match own.next() {
            Some(own) => Ok((if is_wildcard(listener) { own } else { listener }.to_owned(), port)),
            None => Err(unreachable(
                format!("it has no IP address, and port {port} is not published"),
                &format!("publish the port, as with `--publish 127.0.0.1::{port}`"),
            )),
        }
    }
}
