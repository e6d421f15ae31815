//! The Docker or Podman engine that a command talks to.

use std::path::Path;

use super::runner::Call;
use super::{Error, Runner};
use crate::excerpt::Url;
use crate::host::is_loopback;

/// The address of an engine whose program names none.
const LOCAL: &str = "local";

#[derive(Debug, Clone, Default)]
pub(crate) struct Engine {
    /// `docker` or `podman`.
    pub(crate) program: &'static str,
    /// The Docker context that every call selects.
    context: Option<String>,
    /// The engine's address, once it is pinned.
    pub(crate) address: Option<String>,
    pub(super) runner: Runner,
}

impl Engine {
    /// Uses `docker`, or else `podman`.
    pub(super) fn find(runner: Runner) -> Result<Self, Error> {
        let path = (runner.variable)("PATH").unwrap_or("/usr/bin:/bin".into());
        let is_installed =
            |name: &&str| std::env::split_paths(&path).any(|it| it.join(name).is_file());
        match ["docker", "podman"].into_iter().find(is_installed) {
            Some(program) => Ok(Self { program, runner, ..Self::default() }),
            None => Err(Error::MissingProgram("docker or podman".to_owned())),
        }
    }

    pub(super) fn call(&self, words: &[&str]) -> Call {
        let call = self.runner.call(&[self.program]).args(words);
        call.variable("DOCKER_CONTEXT", self.context.as_deref())
    }

    fn variable(&self, name: &str) -> Option<String> {
        (self.runner.variable)(name).map(|value| value.to_string_lossy().into_owned())
    }

    /// Keeps the current engine, so that a later `docker context use` has no effect.
    pub(super) fn pin(mut self) -> Result<Self, Error> {
        let address = if self.program == "podman" {
            let connection = self.variable("CONTAINER_CONNECTION");
            connection.map(|name| format!("connection {name}")).or(self.variable("CONTAINER_HOST"))
        } else if let Some(url) = self.variable("DOCKER_HOST") {
            Some(url)
        } else {
            let format = "{{.Name}} {{.Endpoints.docker.Host}}";
            let text = match self.call(&["context", "inspect", "--format", format]).text() {
                // A `docker` that has no contexts uses the local engine.
                Err(Error::Failed { .. }) => String::new(),
                text => text?,
            };
            let (urls, names): (Vec<_>, Vec<_>) =
                text.split_whitespace().map(str::to_owned).partition(|word| word.contains("://"));
            self.context = names.into_iter().next();
            urls.into_iter().next().or(self.context.clone())
        };
        self.address = Some(address.map_or(LOCAL.to_owned(), |it| canonical(&it)));
        Ok(self)
    }

    /// Returns the host of an engine whose URL names another machine.
    pub(super) fn remote_host(&self) -> Result<Option<String>, Error> {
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
