//! Creates a client with settings that are not in `Config`.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::choice::ClusterPin;
use super::state::core::{Core, HandleOptions};
use super::transport::tls::PemFiles;
use super::{Client, Config, Error, Proxy, Tls};
use crate::base::container::WorkloadRoutes;
use crate::base::tls::PemFile;

/// Adds settings to a [`Config`]. Returned by [`Client::builder`].
///
/// # Examples
///
/// Create a client that uses every endpoint unchecked, as clientv3 does:
///
/// ```
/// use etcdkit::client::{Client, Config};
///
/// let endpoints = ["etcd-1:2379", "etcd-2:2379", "etcd-3:2379"].map(String::from).into();
/// let client = Client::builder(Config { endpoints, ..Config::default() })
///     .check_members(false)
///     .build()?;
/// # Ok::<(), etcdkit::client::Error>(())
/// ```
#[derive(Debug, Clone)]
#[must_use]
#[non_exhaustive]
pub struct ClientBuilder {
    pub(super) config: Config,
    pub(super) proxy: Proxy,
    pub(super) pem: PemFiles,
    pub(super) checks_members: bool,
    pub(super) detects_restores: bool,
    pub(super) pin: Option<Arc<ClusterPin>>,
    pub(super) read_only: Option<Arc<str>>,
    pub(super) routes: WorkloadRoutes,
    pub(super) expected_members: BTreeMap<String, u64>,
}

impl Client {
    /// Returns a builder for settings that are not in `Config`, such as a proxy.
    pub fn builder(config: Config) -> ClientBuilder {
        ClientBuilder {
            config,
            proxy: Proxy::default(),
            pem: PemFiles::default(),
            checks_members: true,
            detects_restores: true,
            pin: None,
            read_only: None,
            routes: WorkloadRoutes::default(),
            expected_members: BTreeMap::new(),
        }
    }
}

impl ClientBuilder {
    /// Connects through an HTTP proxy. By default, the client connects directly.
    pub fn proxy(self, proxy: Proxy) -> Self {
        Self { proxy, ..self }
    }

    /// Trusts the certificates in `pem`, instead of [`Tls::ca`] or the system's.
    ///
    /// Like any TLS setting, this enables TLS for endpoints without a scheme.
    /// [`build`](Self::build) reports invalid data.
    ///
    /// # Examples
    ///
    /// ```
    /// use etcdkit::client::{Client, Config, Error};
    ///
    /// fn connect(config: Config, ca: &str, cert: &str, key: &str) -> Result<Client, Error> {
    ///     Client::builder(config).ca_pem(ca).client_cert_pem(cert, key).build()
    /// }
    /// ```
    pub fn ca_pem(mut self, pem: impl AsRef<[u8]>) -> Self {
        self.pem.ca = Some(PemFile::in_memory("<CA in memory>", pem.as_ref()));
        self.config.tls = Tls { ca: None, required: true, ..self.config.tls };
        self
    }

    /// Presents this certificate chain and private key, instead of the files in [`Tls`].
    ///
    /// It enables TLS as [`ca_pem`](Self::ca_pem) does. To rotate the certificate, build a new client.
    pub fn client_cert_pem(mut self, cert: impl AsRef<[u8]>, key: impl AsRef<[u8]>) -> Self {
        self.pem.cert = Some(PemFile::in_memory("<certificate in memory>", cert.as_ref()));
        self.pem.key = Some(PemFile::in_memory("<key in memory>", key.as_ref()));
        self.config.tls = Tls { cert: None, key: None, required: true, ..self.config.tls };
        self
    }

    /// Avoids members that have no leader or belong to another cluster. Defaults to `true`.
    ///
    /// This needs several endpoints, so list every member. Before its first call, the client asks
    /// the endpoints for their cluster, and then uses only those of the majority. That takes up to
    /// 1 s if one does not respond. After a tie, calls fail with [`Error::MixedClusters`] or
    /// [`Error::SplitCluster`]. A stray endpoint goes unnoticed if it alone responds.
    ///
    /// Calls require a leader, as with [`Config::require_leader`]. A read or a lease renewal in
    /// flight leaves a member that loses its leader. A write in flight can time out with an
    /// unknown [outcome](Error::outcome).
    pub fn check_members(self, enable: bool) -> Self {
        Self { checks_members: enable, ..self }
    }

    /// Ends watches if the cluster is restored from a backup. Defaults to `true`.
    ///
    /// A restore can move the revision back, and etcd then sends no events until it reaches the old
    /// revision again. With this option, each watch stream reads the revision every 10 s. If that
    /// went back or the cluster ID changed, its watches fail with [`Error::HistoryChanged`].
    ///
    /// A restore goes unnoticed if the cluster keeps its ID and regains its revision between two
    /// checks. Reads and writes are not checked.
    ///
    /// The client also logs in again after a lost connection, because a restored cluster can block
    /// calls that carry an older token.
    pub fn detect_restores(self, enable: bool) -> Self {
        Self { detects_restores: enable, ..self }
    }

    /// Makes `check_members` use `pin`, so that several clients share one vote and its warnings.
    pub(crate) fn pin(self, pin: Arc<ClusterPin>) -> Self {
        Self { pin: Some(pin), ..self }
    }

    /// Rejects every change. Errors name `source`, such as `context prod`.
    pub(crate) fn read_only(self, source: Option<&str>) -> Self {
        Self { read_only: source.map(Arc::from), ..self }
    }

    /// Reaches the endpoints of containers and Pods through `routes`.
    pub(crate) fn routes(self, routes: WorkloadRoutes) -> Self {
        Self { routes, ..self }
    }

    /// Uses a connection to one of these endpoints only if the member with that ID answers on it.
    pub(crate) fn expect_members(self, expected_members: BTreeMap<String, u64>) -> Self {
        Self { expected_members, ..self }
    }

    /// Creates the client without connecting.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Client::new`].
    pub fn build(self) -> Result<Client, Error> {
        Ok(Client { core: Core::new(self)?, options: HandleOptions::default() })
    }
}
