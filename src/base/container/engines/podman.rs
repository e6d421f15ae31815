//! Finds out which engine Podman talks to. The program can also be a `docker` that wraps Podman.

use serde::Deserialize;

use crate::base::container::{Engine, Error};

pub(in crate::base::container) const CONNECTION_VARIABLE: &str = "CONTAINER_CONNECTION";
pub(in crate::base::container) const HOST_VARIABLE: &str = "CONTAINER_HOST";

/// An item of `system connection list`.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(in crate::base::container) struct Connection {
    pub(in crate::base::container) name: String,
    #[serde(rename = "URI")]
    pub(in crate::base::container) url: String,
    #[serde(default, rename = "Default")]
    is_default: bool,
}

pub(in crate::base::container) enum Destination {
    /// Podman runs the containers itself.
    Local,
    Url(String),
    Connection(Connection),
}

impl Destination {
    /// Returns `None` if the program is not Podman, or does not know the selected connection.
    pub(in crate::base::container) fn of(engine: &Engine) -> Result<Option<Self>, Error> {
        let list = engine.call(&["system", "connection", "list", "--format", "json"]);
        let mut connections = match list.json::<Vec<Connection>>() {
            Err(Error::Failed { .. }) => return Ok(None),
            connections => connections?.into_iter(),
        };
        if let Some(name) = engine.variable(CONNECTION_VARIABLE) {
            return Ok(connections.find(|it| it.name == name).map(Self::Connection));
        }
        if let Some(url) = engine.variable(HOST_VARIABLE) {
            return Ok(Some(Self::Url(url)));
        }
        Ok(Some(match connections.find(|it| it.is_default) {
            Some(default) if is_remote_client(engine)? => Self::Connection(default),
            _ => Self::Local,
        }))
    }
}

/// On Linux, Podman ignores its default connection unless a flag or a setting makes it a client.
fn is_remote_client(engine: &Engine) -> Result<bool, Error> {
    Ok(engine.call(&["info", "--format", "{{.Host.ServiceIsRemote}}"]).text()? == "true")
}
