//! Creates a client with settings that are not in `Config`.

use super::{Client, Config, Error, Proxy};

/// Adds settings to a [`Config`]. Returned by [`Client::builder`].
///
/// See [`Proxy`] for an example.
#[derive(Debug, Clone)]
#[must_use]
#[non_exhaustive]
pub struct ClientBuilder {
    config: Config,
    proxy: Proxy,
}

impl Client {
    /// Returns a builder for settings that are not in `Config`, such as a proxy.
    pub fn builder(config: Config) -> ClientBuilder {
        ClientBuilder { config, proxy: Proxy::default() }
    }
}

impl ClientBuilder {
    /// Connects through an HTTP proxy. By default, the client connects directly.
    pub fn proxy(self, proxy: Proxy) -> Self {
        Self { proxy, ..self }
    }

    /// Creates the client without connecting.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Client::new`].
    pub fn build(self) -> Result<Client, Error> {
        Client::with_proxy(self.config, self.proxy)
    }
}
