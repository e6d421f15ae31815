//! The table of all flags. One row drives parsing, the environment, the config file and the help.

/// The syntax of a flag's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Text,
    /// Comma-separated strings.
    List,
    Bool,
    Int,
    Uint,
    Uint32,
    Duration,
    /// Comma-separated URLs without a path.
    Urls,
    /// URLs, or `*`.
    Origins,
    /// Feature gates: `Name=true,...`.
    Gates,
    /// `new` or `existing`.
    State,
    /// `exit` or `proxy`.
    Fallback,
    /// A deprecation stage of the v2 store.
    Stages,
}

/// How `ekd` treats a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Support {
    /// Works as in etcd.
    Etcd,
    /// Does not exist in etcd, and has no `ETCD_` variable.
    Own,
    /// Accepted and logged, so that etcd's command lines work.
    NoEffect,
    /// Rejected unless empty, because it asks for other members.
    Rejected,
    /// Accepted silently, as in etcd.
    Obsolete,
}

pub(crate) struct Flag {
    pub(crate) name: &'static str,
    pub(crate) kind: Kind,
    pub(crate) default: &'static str,
    pub(crate) support: Support,
    pub(crate) heading: &'static str,
    pub(crate) help: &'static str,
}

pub(crate) fn flag(name: &str) -> Option<&'static Flag> {
    FLAGS.iter().find(|flag| flag.name == name)
}

/// The flags with free text that cannot hold a secret, apart from the login in a URL.
const PUBLIC_TEXT: &[&str] = &[
    "auto-compaction-mode",
    "auto-compaction-retention",
    "backend-bbolt-freelist-type",
    "cipher-suites",
    "client-cert-allowed-hostname",
    "config-file",
    "data-dir",
    "host-whitelist",
    "initial-cluster",
    "log-format",
    "log-level",
    "log-outputs",
    "logger",
    "metrics",
    "name",
    "peer-cert-allowed-cn",
    "peer-cert-allowed-hostname",
    "tls-max-version",
    "tls-min-version",
    "wal-dir",
];

/// Returns whether a report may show the value of a current or old flag, without the logins in URLs.
pub(crate) fn may_show_value(name: &str) -> bool {
    let old_kind = || super::legacy::find(name).map(super::legacy::Legacy::kind);
    match flag(name).map(|flag| flag.kind).or_else(old_kind) {
        Some(Kind::Text | Kind::List) => PUBLIC_TEXT.contains(&name),
        Some(_) => true,
        None => false,
    }
}

/// Returns the candidate that `name` is most likely a misspelling of.
pub(crate) fn closest<'a>(
    name: &str,
    candidates: impl Iterator<Item = &'a str>,
) -> Option<&'a str> {
    let name = name.trim_start_matches('-').to_lowercase().replace('_', "-");
    let name = name.strip_prefix("etcd-").unwrap_or(&name);
    let distances = candidates.map(|each| (strsim::damerau_levenshtein(name, each), each));
    distances.filter(|(distance, _)| *distance <= name.len() / 4).min().map(|(_, each)| each)
}

macro_rules! flags {
    ($($heading:literal { $($support:ident $kind:ident $name:literal $default:literal $help:literal)* })*) => {
        pub(crate) const FLAGS: &[Flag] = &[$($(Flag {
            name: $name,
            kind: Kind::$kind,
            default: $default,
            support: Support::$support,
            heading: $heading,
            help: $help,
        },)*)*];
    };
}

flags! {
    "Data" {
        Etcd Text "data-dir" "" "Data directory [default: <name>.etcd]"
        Etcd Text "wal-dir" "" "Store the WAL here instead of in the data directory"
        Own Bool "ephemeral" "false" "Use a temporary directory and skip fsync"
        Own Text "seed" "" "Load a YAML, JSON or export file into a new store"
        Own Text "from" "" "Serve a backup without modifying it"
        Own Text "archive-path" "" "With --from: the entry to serve if an archive holds several backups"
        Own Text "max-unpacked-size" "" "With --from: stop unpacking beyond this size, such as 200GiB"
        Own Text "max-archive-entries" "" "With --from: reject an archive with more entries than this"
        Own Text "identity" "" "With --from: age key file for an encrypted backup [default: $ETCDKIT_IDENTITY_FILE]"
        Etcd Bool "unsafe-no-fsync" "false" "Skip fsync; a power failure can lose acknowledged writes"
        Etcd Bool "memory-mlock" "false" "Lock the database in RAM; fail if locking fails"
    }
    "Network" {
        Own Uint "port" "2379" "Port on 127.0.0.1; 0 picks a free one"
        Etcd Urls "listen-client-urls" "http://localhost:2379" "Where to listen"
        Etcd Urls "advertise-client-urls" "http://localhost:2379" "URLs at which clients reach this server"
        Etcd Urls "listen-client-http-urls" "" "Serve HTTP here, and only gRPC on the client URLs"
        Etcd Urls "listen-metrics-urls" "" "Extra listeners for /metrics and the health checks"
        Etcd Bool "enable-grpc-gateway" "true" "Serve the JSON API under /v3/"
        Etcd Origins "cors" "" "Other origins from which browsers may call the HTTP API, or * [default: none, and * under the name etcd]"
        Etcd List "host-whitelist" "*" "Host headers accepted in plaintext HTTP requests"
        Etcd Bool "socket-reuse-port" "false" "Let other processes bind the same port (SO_REUSEPORT)"
        Etcd Duration "grpc-keepalive-interval" "2h0m0s" "Ping a connection that is idle this long; 0 disables pings"
        Etcd Duration "grpc-keepalive-timeout" "20s" "Close a connection if a ping is unanswered this long; 0 disables pings"
    }
    "TLS" {
        Etcd Text "cert-file" "" "Server certificate chain (PEM)"
        Etcd Text "key-file" "" "Private key for --cert-file (PEM)"
        Etcd Text "trusted-ca-file" "" "Require client certificates from these CAs"
        Etcd Bool "auto-tls" "false" "Generate a self-signed certificate"
        Etcd Bool "client-cert-auth" "false" "Require a client certificate from --trusted-ca-file, and use its common name as the user"
        Etcd Text "client-crl-file" "" "Reject a client if this revocation list (DER or PEM) has the serial number of any certificate that it sends"
        Etcd List "client-cert-allowed-hostname" "" "Accept only client certificates with a subject alternative name that matches one of these hosts"
        Own List "client-cert-allowed-cn" "" "Accept only client certificates with one of these common names"
        Etcd Uint "self-signed-cert-validity" "1" "Lifetime of generated certificates in years"
        Etcd List "cipher-suites" "" "Restrict TLS 1.2 to these cipher suites (IANA names)"
        Etcd Text "tls-min-version" "TLS1.2" "Oldest protocol to accept: TLS1.2 or TLS1.3"
        Etcd Text "tls-max-version" "" "Newest protocol to accept: TLS1.2 or TLS1.3"
    }
    "Authentication" {
        Etcd Text "auth-token" "simple" "Token type: simple, or jwt,sign-method=ALG,priv-key=FILE[,pub-key=FILE][,ttl=5m]; an empty value disables logins"
        Etcd Uint "auth-token-ttl" "300" "Seconds until an unused simple token expires"
        Etcd Int "bcrypt-cost" "10" "Work factor for new password hashes, from 4 to 31"
    }
    "Development and testing" {
        Own Bool "auto-mtls" "false" "Generate a CA, server and client certificates"
        Own Bool "auto-auth" "false" "Enable authentication in a new store, with a generated root password"
        Own Bool "test-controls" "false" "Serve POST /ekd/test/NAME, where NAME is advance-leases, drop-streams, fail-next, delay-next, clear-faults, restart or reset; requires a temporary server on loopback"
        Own Bool "log-requests" "false" "Log one line for each call, with its keys but no values, at any log level"
        Own Bool "exit-with-parent" "false" "Shut down when the process that started ekd exits"
    }
    "Limits" {
        Etcd Int "quota-backend-bytes" "0" "Reject writes once the database exceeds this size; 0 means 2 GiB, negative means no limit"
        Etcd Uint "max-txn-ops" "128" "Maximum operations per transaction"
        Etcd Uint "max-request-bytes" "1572864" "Maximum request size in bytes"
        Etcd Uint32 "max-concurrent-streams" "4294967295" "Maximum open calls per connection"
    }
    "Compaction and storage" {
        Etcd Text "auto-compaction-mode" "periodic" "Measure the retention in time (periodic) or in revisions (revision)"
        Etcd Text "auto-compaction-retention" "0" "History to keep: hours, a duration or a revision count; 0 keeps everything"
        Etcd Int "compaction-batch-limit" "0" "Revisions deleted per compaction batch; 0 means 1000"
        Etcd Duration "compaction-sleep-interval" "0s" "Delay between compaction batches; 0 means 10ms"
        Etcd Duration "backend-batch-interval" "0s" "Commit the database at least this often; 0 means 100ms"
        Etcd Int "backend-batch-limit" "0" "Commit the database after this many writes; 0 means 10000"
        Etcd Uint "bootstrap-defrag-threshold-megabytes" "0" "Defragment at startup if this many MiB are free; 0 never does"
        Etcd Uint "snapshot-count" "10000" "WAL entries between Raft snapshots"
        Etcd Uint "max-snapshots" "5" "Raft snapshot files to keep; 0 keeps all"
        Etcd Uint "max-wals" "5" "WAL segments to keep; 0 keeps all"
    }
    "Membership" {
        Etcd Text "name" "default" "Member name"
        Etcd Urls "initial-advertise-peer-urls" "http://localhost:2380" "Peer URLs recorded for a new member; they determine its ID"
        Etcd List "initial-cluster" "" "NAME=URL of the only member of a new cluster"
        Etcd Text "initial-cluster-token" "etcd-cluster" "Seed for the IDs of a new cluster"
        Etcd State "initial-cluster-state" "new" "new creates a missing data directory; existing requires one"
        Etcd Bool "force-new-cluster" "false" "Remove all other members from the data directory"
        Own Bool "guard-membership" "false" "Reject a second voting member, which would block all writes"
        Etcd Bool "strict-reconfig-check" "true" "Check that a membership change keeps a quorum"
        Etcd Int "max-learners" "1" "Maximum non-voting members"
        Etcd Uint "election-timeout" "1000" "In milliseconds; the minimum lease TTL is 1.5 times this"
        Etcd Uint "heartbeat-interval" "100" "In milliseconds; at most a fifth of --election-timeout"
    }
    "Process" {
        Etcd Text "config-file" "" "Read etcd's settings from YAML or JSON"
        Own Text "ready-file" "" "Write the endpoint here when ready"
        Own Bool "detach" "false" "Print the endpoint when ready, and keep serving in the background"
        Own Bool "forget" "false" "With start or restart: drop the remembered settings"
        Own Text "pid-file" "" "Write the process ID here when ready"
        Etcd Text "log-level" "info" "debug, info, warn or error; debug logs each unary request, as in etcd"
        Etcd Text "log-format" "json" "json or console; without any log flag, a terminal shows warnings as text"
        Etcd List "log-outputs" "default" "Log destinations: default, stderr, stdout or file paths"
        Etcd Text "logger" "zap" "Must be zap"
        Etcd Text "metrics" "basic" "basic, or extensive to add gRPC latency histograms"
        Etcd Duration "warning-apply-duration" "100ms" "Warn if applying a batch of writes is slower than this"
        Etcd Duration "warning-unary-request-duration" "300ms" "Warn about unary requests slower than this"
        Etcd Duration "watch-progress-notify-interval" "0s" "Interval of progress notifications on idle watches; 0 means 10m"
        Etcd Gates "feature-gates" "" "NAME=true|false pairs; only LeaseCheckpoint changes behavior"
    }
    "Rejected, because ekd cannot join a cluster" {
        Rejected Text "discovery-token" "" "Cluster token for a discovery service"
        Rejected List "discovery-endpoints" "" "Addresses of a discovery service"
        Rejected Text "discovery-srv" "" "Domain for DNS discovery"
    }
    "Accepted without effect, because ekd has no peers" {
        NoEffect Urls "listen-peer-urls" "http://localhost:2380" "Peer listeners"
        NoEffect Text "peer-cert-file" "" "Certificate for incoming peer connections"
        NoEffect Text "peer-key-file" "" "Key for incoming peer connections"
        NoEffect Text "peer-client-cert-file" "" "Certificate for outgoing peer connections"
        NoEffect Text "peer-client-key-file" "" "Key for outgoing peer connections"
        NoEffect Bool "peer-client-cert-auth" "false" "Mutual TLS between peers"
        NoEffect Text "peer-trusted-ca-file" "" "CAs of peers"
        NoEffect Bool "peer-auto-tls" "false" "Self-signed peer certificates"
        NoEffect Text "peer-crl-file" "" "Revoked peer certificates"
        NoEffect List "peer-cert-allowed-cn" "" "Common names of peers"
        NoEffect List "peer-cert-allowed-hostname" "" "Host names of peers"
        NoEffect Bool "peer-skip-client-san-verification" "false" "Address check of peer certificates"
        NoEffect Duration "raft-read-timeout" "5s" "Peer read timeout"
        NoEffect Duration "raft-write-timeout" "5s" "Peer write timeout"
        NoEffect Uint "snapshot-catchup-entries" "5000" "Entries kept for slow followers"
        NoEffect Duration "corrupt-check-time" "0s" "Interval of hash comparisons"
        NoEffect Duration "compact-hash-check-time" "1m0s" "Interval of compaction hash comparisons"
        NoEffect Duration "downgrade-check-time" "5s" "Interval of peer version checks"
        NoEffect Bool "initial-election-tick-advance" "true" "Early first election"
        NoEffect Bool "pre-vote" "true" "Raft pre-vote"
        NoEffect Duration "discovery-dial-timeout" "2s" "Discovery connect timeout"
        NoEffect Duration "discovery-request-timeout" "5s" "Discovery request timeout"
        NoEffect Duration "discovery-keepalive-time" "2s" "Discovery ping interval"
        NoEffect Duration "discovery-keepalive-timeout" "6s" "Discovery ping timeout"
        NoEffect Bool "discovery-insecure-transport" "true" "Discovery without TLS"
        NoEffect Bool "discovery-insecure-skip-tls-verify" "false" "Discovery without certificate checks"
        NoEffect Text "discovery-cert" "" "Discovery client certificate"
        NoEffect Text "discovery-key" "" "Discovery client key"
        NoEffect Text "discovery-cacert" "" "Discovery CA bundle"
        NoEffect Text "discovery-user" "" "Discovery user"
        NoEffect Text "discovery-password" "" "Discovery password"
        NoEffect Text "discovery-srv-name" "" "Discovery SRV suffix"
        NoEffect Fallback "discovery-fallback" "exit" "Must be exit"
    }
    "Accepted without effect" {
        NoEffect Text "client-cert-file" "" "Certificate for outgoing connections; ekd makes none"
        NoEffect Text "client-key-file" "" "Key for outgoing connections; ekd makes none"
        NoEffect Duration "grpc-keepalive-min-time" "5s" "ekd does not limit how often clients ping"
        NoEffect Bool "socket-reuse-address" "false" "SO_REUSEADDR is always set"
        NoEffect Text "backend-bbolt-freelist-type" "" "ekd has one freelist implementation"
        NoEffect Bool "enable-pprof" "false" "ekd has no Go profiler"
        NoEffect Bool "enable-log-rotation" "false" "Use logrotate with copytruncate instead"
        NoEffect Text "log-rotation-config-json" "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}" "Log rotation settings"
        NoEffect Bool "enable-distributed-tracing" "false" "ekd exports no traces"
        NoEffect Text "distributed-tracing-address" "localhost:4317" "Trace collector"
        NoEffect Text "distributed-tracing-service-name" "etcd" "Service name in traces"
        NoEffect Text "distributed-tracing-instance-id" "" "Instance ID in traces"
        NoEffect Int "distributed-tracing-sampling-rate" "0" "Traces sampled per million"
        NoEffect Stages "v2-deprecation" "write-only" "ekd does not serve the v2 API"
        Obsolete Text "cluster-active-size" "" "Ignored"
        Obsolete Text "cluster-remove-delay" "" "Ignored"
        Obsolete Text "cluster-sync-interval" "" "Ignored"
        Obsolete Text "config" "" "Ignored"
        Obsolete Text "force" "" "Ignored"
        Obsolete Text "max-result-buffer" "" "Ignored"
        Obsolete Text "max-retry-attempts" "" "Ignored"
        Obsolete Text "peer-heartbeat-interval" "" "Ignored"
        Obsolete Text "peer-election-timeout" "" "Ignored"
        Obsolete Text "retry-interval" "" "Ignored"
        Obsolete Text "snapshot" "" "Ignored"
        Obsolete Text "v" "" "Ignored"
        Obsolete Text "vv" "" "Ignored"
    }
}

/// Flags that etcd deprecates, with etcd's warnings.
pub(crate) const DEPRECATED: [(&str, &str); 2] = [
    ("max-snapshots", "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8."),
    (
        "v2-deprecation",
        "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.",
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_harmless_values_are_shown() {
        let typed = ["max-txn-ops", "client-cert-auth", "experimental-warning-apply-duration"];
        for name in PUBLIC_TEXT.iter().chain(&typed) {
            assert!(may_show_value(name), "{name}");
        }
        for name in
            ["auth-token", "discovery", "discovery-password", "initial-cluster-token", "new"]
        {
            assert!(!may_show_value(name), "{name}");
        }
    }
}
