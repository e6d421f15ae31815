//! Creates a client with settings that are not in `Config`.

use std::sync::Arc;

use super::choice::ClusterPin;
use super::core::{Core, Options};
use super::{Client, Config, Error, Proxy};

/// Adds settings to a [`Config`]. Returned by [`Client::builder`].
///
/// See [`Proxy`] for an example.
#[derive(Debug, Clone)]
#[must_use]
#[non_exhaustive]
pub struct ClientBuilder {
    pub(super) config: Config,
    pub(super) proxy: Proxy,
    pub(super) pin: Arc<ClusterPin>,
    pub(super) read_only: Option<Arc<str>>,
}

impl Client {
    /// Returns a builder for settings that are not in `Config`, such as a proxy.
    pub fn builder(config: Config) -> ClientBuilder {
        ClientBuilder { config, proxy: Proxy::default(), pin: Arc::default(), read_only: None }
    }
}

impl ClientBuilder {
    /// Connects through an HTTP proxy. By default, the client connects directly.
    pub fn proxy(self, proxy: Proxy) -> Self {
        Self { proxy, ..self }
    }

    /// Keeps balanced calls within the cluster that most endpoints belong to.
    pub(crate) fn pin(self, pin: Arc<ClusterPin>) -> Self {
        Self { pin, ..self }
    }

    /// Rejects every change. Errors name `source`, such as `context prod`.
    pub(crate) fn read_only(self, source: Option<&str>) -> Self {
        Self { read_only: source.map(Arc::from), ..self }
    }

    /// Creates the client without connecting.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Client::new`].
    pub fn build(self) -> Result<Client, Error> {
        Ok(Client { core: Core::new(self)?, options: Options::default() })
    }
}
