//! The Docker or Podman engine that a command talks to.

use std::path::Path;

use super::podman::{CONNECTION_VARIABLE, Destination, HOST_VARIABLE};
use crate::base::container::error::Runtime;
use crate::base::container::runner::Call;
use crate::base::container::{Error, Runner};
use crate::base::excerpt::Url;
use crate::base::text::host::is_loopback;

/// The address of an engine whose program names none.
const LOCAL: &str = "local";
/// This differs from [`LOCAL`], which an older context also has for any default connection.
const LOCAL_PODMAN: &str = "local podman";

#[derive(Debug, Clone, Default)]
pub(crate) struct Engine {
    /// `docker` or `podman`.
    pub(crate) program: &'static str,
    /// The variable with which every call selects a Docker context or a Podman connection.
    selection: Option<(&'static str, String)>,
    /// The engine's address, once it is pinned.
    pub(crate) address: Option<String>,
    /// What a context from etcdkit 0.7 has instead, because it did not ask Podman.
    older_address: Option<String>,
    pub(in crate::base::container) runner: Runner,
}

impl Engine {
    /// Uses `docker`, or else `podman`.
    pub(in crate::base::container) fn find(runner: Runner) -> Result<Self, Error> {
        let path = (runner.variable)("PATH").unwrap_or("/usr/bin:/bin".into());
        let is_installed =
            |name: &&str| std::env::split_paths(&path).any(|it| it.join(name).is_file());
        match ["docker", "podman"].into_iter().find(is_installed) {
            Some(program) => Ok(Self { program, runner, ..Self::default() }),
            None => Err(Error::MissingProgram("docker or podman".to_owned())),
        }
    }

    pub(in crate::base::container) fn call(&self, words: &[&str]) -> Call {
        self.runner.call(&[self.program]).args(words).variable(self.selection.clone())
    }

    pub(in crate::base::container) fn variable(&self, name: &str) -> Option<String> {
        (self.runner.variable)(name).map(|value| value.to_string_lossy().into_owned())
    }

    /// Keeps the current engine, so that a later `docker context use` or `podman system connection
    /// default` has no effect.
    pub(in crate::base::container) fn pin(mut self) -> Result<Self, Error> {
        let address = match self.address_in_variables() {
            None if self.program == "docker" => self.pin_docker_context()?,
            address => address,
        };
        self.address = Some(address.map_or(LOCAL.to_owned(), |it| canonical(&it)));
        // Only Docker has contexts. Podman ignores DOCKER_HOST, also under the name `docker`.
        if self.selection.is_none()
            && let Some(destination) = Destination::of(&self)?
        {
            self.pin_podman(destination);
        }
        Ok(self)
    }

    fn address_in_variables(&self) -> Option<String> {
        if self.program == "docker" {
            return self.variable("DOCKER_HOST");
        }
        let connection = self.variable(CONNECTION_VARIABLE);
        connection.map(|name| format!("connection {name}")).or(self.variable(HOST_VARIABLE))
    }

    /// Returns the address of the context, unless this `docker` has no contexts.
    fn pin_docker_context(&mut self) -> Result<Option<String>, Error> {
        let format = "{{.Name}} {{.Endpoints.docker.Host}}";
        let text = match self.call(&["context", "inspect", "--format", format]).text() {
            Err(Error::Failed { .. }) => return Ok(None),
            text => text?,
        };
        let (urls, names): (Vec<_>, Vec<_>) =
            text.split_whitespace().map(str::to_owned).partition(|word| word.contains("://"));
        self.selection = names.first().map(|name| ("DOCKER_CONTEXT", name.clone()));
        Ok(urls.into_iter().chain(names).next())
    }

    fn pin_podman(&mut self, destination: Destination) {
        let address = match destination {
            Destination::Local => LOCAL_PODMAN.to_owned(),
            Destination::Url(url) => canonical(&url),
            Destination::Connection(connection) => {
                self.selection = Some((CONNECTION_VARIABLE, connection.name));
                canonical(&connection.url)
            }
        };
        self.older_address = self.address.replace(address);
    }

    /// Fails unless this pinned engine is the `saved` one. Returns a note if that cannot be known.
    pub(in crate::base::container) fn expect(&self, saved: &str) -> Result<Option<String>, Error> {
        if self.older_address.as_deref() != Some(saved) {
            Error::expect_runtime(Runtime::Engine, Some(saved), self.address.as_deref())?;
            return Ok(None);
        }
        Ok(match &self.selection {
            Some((_, name)) if saved == LOCAL => Some(format!(
                "the context has no Podman connection, so it uses the current one, {name}; save it \
                 again with --force to keep that connection"
            )),
            _ => None,
        })
    }

    /// Returns the host of an engine whose URL names another machine.
    pub(in crate::base::container) fn remote_host(&self) -> Result<Option<String>, Error> {
        let Some(address) = &self.address else { return self.clone().pin()?.remote_host() };
        let url = address.parse::<http::Uri>().ok();
        let url = url.filter(|url| url.scheme_str().is_some_and(|scheme| scheme != "unix"));
        let host = url.as_ref().and_then(http::Uri::host).map(|it| it.trim_matches(['[', ']']));
        Ok(host.filter(|host| !is_loopback(host)).map(str::to_owned))
    }
}

/// Resolves the links to a socket, and removes a login.
fn canonical(url: &str) -> String {
    match url.strip_prefix("unix://").and_then(|path| Path::new(path).canonicalize().ok()) {
        Some(path) => format!("unix://{}", path.display()),
        None if url.contains("://") => Url::new(url).to_string(),
        None => url.to_owned(),
    }
}
