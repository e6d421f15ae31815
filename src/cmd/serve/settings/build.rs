//! Assembles the settings from their parts.

use std::path::PathBuf;
use std::time::Duration;

use super::listeners::{ListenerSettings, listeners};
use super::tls::TlsSettings;
use super::{auth, cluster, development, storage};
use crate::cmd::Mode;
use crate::cmd::serve::background::DATABASE_TIMEOUT;
use crate::cmd::serve::background::restart::Handover;
use crate::cmd::serve::backup::Backup;
use crate::cmd::serve::seed::SeedFile;
use crate::deployment::server_config::rules::{check_unused, election_timeout, retention};
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::grpc::TransportLimits;
use crate::server::{
    self, CompactionRetention, FEATURES, GRPC_OVERHEAD_BYTES, ListenerKind, LocalRules,
    ServerOptions,
};

/// Everything that starting the server needs.
#[derive(Debug)]
pub(crate) struct ServeSettings {
    pub(crate) listeners: Vec<ListenerSettings>,
    /// For each listener, whether its port is 0 in the settings.
    pub(crate) has_free_port: Vec<bool>,
    /// Whether such a listener may give up the port of an earlier run.
    pub(crate) may_change_ports: bool,
    pub(crate) reuse_port: bool,
    pub(crate) tls: Option<TlsSettings>,
    pub(crate) gateway: bool,
    pub(crate) limits: TransportLimits,
    pub(crate) rules: LocalRules,
    pub(crate) options: ServerOptions,
    pub(crate) fsync: bool,
    pub(crate) mlock: bool,
    pub(crate) retention: Option<CompactionRetention>,
    pub(crate) backup: Option<Backup>,
    pub(crate) ephemeral: bool,
    pub(crate) seed: SeedFile,
    pub(crate) auto_auth: bool,
    /// Whether `--auto-auth` comes from an earlier start. The user may have changed the login since.
    pub(crate) is_auto_auth_repeated: bool,
    pub(crate) test_controls: bool,
    pub(crate) ready_file: Option<PathBuf>,
    pub(crate) pid_file: Option<PathBuf>,
    /// Whether `EKD_DEFAULT_HOST` admits clients from other machines without a certificate.
    pub(crate) is_exposed_by_default: bool,
    /// Only logged. etcd's own tests look for it.
    pub(crate) catchup_entries: u64,
    /// Whether `ekd restart` starts this server.
    pub(crate) is_restart: bool,
    /// The temporary directory of the restarted server.
    pub(crate) inherited_dir: Option<PathBuf>,
    /// The password that the clients of the restarted server have for root.
    pub(crate) inherited_password: Option<Secret>,
    /// The data directory that `ekd reset` has built for this temporary server.
    pub(crate) staged_store: Option<PathBuf>,
    /// Whether another process will open the copy of the backup, as it would any store.
    pub(crate) outlives_process: bool,
}

/// A text that `Debug` does not show.
pub(crate) struct Secret(pub(crate) String);

impl std::fmt::Debug for Secret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("<hidden>")
    }
}

impl ServeSettings {
    /// Builds the settings, and adds any warnings to `values`.
    ///
    /// # Errors
    /// A value is invalid, or two flags conflict.
    pub(crate) fn new(values: &mut FlagValues, mode: Mode) -> Result<Self, String> {
        development::expand_auto_mtls(values)?;
        let listeners = listeners(values)?;
        development::check(values, &listeners)?;
        let election_ms = election_timeout(values)?;
        check_unused(values)?;
        let mut options = options(values, election_ms)?;
        if mode == Mode::Compat {
            options.rules.guard = options.rules.guard && values.is_set(Flag::GuardMembership);
        }
        let ephemeral = values.boolean(Flag::Ephemeral);
        if !matches!(values.text(Flag::Metrics), "" | "basic" | "extensive") {
            values.warn("--metrics must be basic or extensive; using basic".to_owned());
        }
        let tls = TlsSettings::new(values, &listeners)?;
        options.auth = auth::options(values)?;
        let is_exposed_by_default = values.default_host.is_some_and(|host| !host.is_loopback())
            && !tls.as_ref().is_some_and(TlsSettings::requires_certificate);
        Ok(Self {
            tls,
            has_free_port: listeners.iter().map(|it| it.port() == Some(0)).collect(),
            may_change_ports: false,
            listeners,
            reuse_port: values.boolean(Flag::SocketReusePort),
            gateway: values.boolean(Flag::EnableGrpcGateway),
            limits: limits(values),
            rules: rules(values, &options, election_ms, mode),
            options,
            fsync: !values.boolean(Flag::UnsafeNoFsync) && !ephemeral,
            mlock: values.boolean(Flag::MemoryMlock),
            retention: retention(values)?,
            backup: Backup::new(values)?,
            ephemeral,
            seed: SeedFile::new(values),
            auto_auth: values.boolean(Flag::AutoAuth),
            is_auto_auth_repeated: values.remembered.contains(&Flag::AutoAuth),
            test_controls: values.boolean(Flag::TestControls),
            ready_file: values.path(Flag::ReadyFile),
            pid_file: values.path(Flag::PidFile),
            is_exposed_by_default,
            catchup_entries: values.uint(Flag::SnapshotCatchupEntries),
            is_restart: false,
            inherited_dir: None,
            inherited_password: None,
            staged_store: None,
            outlives_process: false,
        })
    }

    /// Keeps the addresses and the credentials of the server that this one replaces.
    pub(in crate::cmd::serve) fn take_over(&mut self, handover: Handover) {
        self.keep_ports(&handover.ports);
        self.is_restart = true;
        self.is_auto_auth_repeated = true;
        self.may_change_ports = false;
        self.inherited_dir = handover.temporary_dir.map(PathBuf::from);
        self.inherited_password = handover.root_password.map(Secret);
        if let Some(store) = &handover.staged_store {
            // That store takes the place of the backup.
            if self.backup.take().is_some_and(|backup| backup.default_quota) {
                self.options.fit_quota_to(store);
            }
            self.ephemeral = true;
            self.fsync = false;
        }
        self.staged_store = handover.staged_store;
    }

    /// Gives each listener whose port is 0 the port that it had in an earlier run.
    pub(crate) fn keep_ports(&mut self, ports: &[u16]) {
        let listeners = self.listeners.iter_mut().zip(ports).zip(&self.has_free_port);
        for ((listener, port), _) in listeners.filter(|(_, is_free)| **is_free) {
            listener.set_port(*port);
        }
    }

    /// Returns the port of each listener. A Unix socket has 0.
    pub(crate) fn ports(&self) -> Vec<u16> {
        self.listeners.iter().map(|listener| listener.port().unwrap_or(0)).collect()
    }

    /// Returns the URLs that clients can use, with the addresses as they are bound.
    pub(crate) fn listen_urls(&self) -> Vec<String> {
        let mut urls = Vec::new();
        for listener in self.listeners.iter().filter(|it| it.kind != ListenerKind::Metrics) {
            let scheme = listener.scheme();
            let address = &listener.address;
            urls.push(format!("{scheme}://{address}"));
            if listener.tls && listener.plaintext {
                urls.push(format!("{}://{address}", scheme.trim_end_matches('s')));
            }
        }
        urls
    }

    /// Like [`Self::ports`], but also has 0 for each port that the user has chosen.
    pub(crate) fn chosen_ports(&self) -> Vec<u16> {
        let ports = self.ports().into_iter().zip(&self.has_free_port);
        ports.map(|(port, is_free)| if *is_free { port } else { 0 }).collect()
    }

    /// Whether the data directory is removed on exit.
    pub(crate) fn is_temporary(&self) -> bool {
        self.ephemeral || self.backup.is_some()
    }

    /// Describes the data for the ready line.
    pub(crate) fn source(&self) -> String {
        match &self.backup {
            Some(backup) => backup.path.display().to_string(),
            None if self.ephemeral => "nothing is kept".to_owned(),
            None => self.options.data_dir.display().to_string(),
        }
    }
}

fn options(values: &FlagValues, election_ms: u64) -> Result<ServerOptions, String> {
    let mut options = storage::options(values)?;
    options.new = cluster::new_member(values)?;
    options.name = values.is_set(Flag::Name).then(|| options.new.name.clone());
    options.client_urls = values.list(Flag::AdvertiseClientUrls);
    options.client_urls.sort();
    let follows_listeners = values.advertises_listeners && values.is_set(Flag::ListenClientUrls);
    if (values.is_set(Flag::Port) || follows_listeners) && !values.is_set(Flag::AdvertiseClientUrls)
    {
        // Filled in once the port is bound.
        options.client_urls.clear();
    }
    options.rules.strict = values.boolean(Flag::StrictReconfigCheck);
    options.rules.guard = values.boolean(Flag::GuardMembership);
    options.rules.max_learners = usize::try_from(values.int(Flag::MaxLearners))
        .map_err(|_| "membership: too many learner members in cluster")?;
    options.max_request_bytes = match values.count(Flag::MaxRequestBytes) {
        0 => return Err("--max-request-bytes must be greater than 0".to_owned()),
        bytes => bytes,
    };
    // As in etcd: 1.5 election timeouts, rounded up to seconds.
    options.least_ttl = (3 * election_ms).div_ceil(2000).cast_signed();
    options.force_new_cluster = values.boolean(Flag::ForceNewCluster);
    options.features = FEATURES.map(|feature| (feature, values.gate(feature.name))).to_vec();
    options.lease_checkpoint = values.gate("LeaseCheckpoint");
    options.warn_apply = values.duration(Flag::WarningApplyDuration);
    // Limit the wait for the lock in a background start, which must end even if etcd takes the
    // directory at the same moment.
    options.lock_timeout = values.boolean(Flag::Detach).then_some(DATABASE_TIMEOUT);
    Ok(options)
}

fn limits(values: &FlagValues) -> TransportLimits {
    let interval = values.duration(Flag::GrpcKeepaliveInterval);
    let timeout = values.duration(Flag::GrpcKeepaliveTimeout);
    let streams = u32::try_from(values.uint(Flag::MaxConcurrentStreams)).ok();
    TransportLimits {
        receive: values.count(Flag::MaxRequestBytes).saturating_add(GRPC_OVERHEAD_BYTES),
        // As in etcd, both extremes mean no limit.
        streams: streams.filter(|max| *max != 0 && *max != u32::MAX),
        ping_after: (!interval.is_zero() && !timeout.is_zero()).then_some(interval),
        ping_timeout: timeout,
        ..TransportLimits::default()
    }
}

fn rules(values: &FlagValues, options: &ServerOptions, election_ms: u64, mode: Mode) -> LocalRules {
    let allows_all = mode == Mode::Compat && !values.is_set(Flag::Cors);
    LocalRules {
        max_txn_ops: values.count(Flag::MaxTxnOps),
        max_request_bytes: options.max_request_bytes,
        cors: if allows_all { vec!["*".to_owned()] } else { values.list(Flag::Cors) },
        rejects_other_origins: mode == Mode::Native,
        // As in etcd, an empty value allows no host.
        hosts: values.text(Flag::HostWhitelist).split(',').map(|host| host.trim().into()).collect(),
        least_ttl: options.least_ttl,
        notify_interval: match values.duration(Flag::WatchProgressNotifyInterval) {
            Duration::ZERO => server::NOTIFY_INTERVAL,
            interval => interval,
        },
        warn_from: values.duration(Flag::WarningUnaryRequestDuration),
        timed: values.text(Flag::Metrics) == "extensive",
        election_timeout: Duration::from_millis(election_ms),
    }
}
