//! Renders `/metrics` and `/debug/vars`.
//!
//! Metric names, types, labels and buckets match etcd's, so existing dashboards work. Metrics
//! that this server does not measure are omitted.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::super::node::ServerNode;
use super::calls::{BOUNDS, CODES, Kind, METHODS, Totals};
use super::process::Process;
use super::text::{SECOND, Text};
use crate::base::calendar::unix_time;
use crate::pb::etcdserverpb::AlarmType;
use crate::pb::status::Code;
use crate::server::cluster::version::VERSION;
use crate::store::Durations;

/// The content type that Prometheus' Go library uses for the text format.
pub(in super::super) const CONTENT_TYPE: &str =
    "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

fn code_label(code: usize) -> &'static str {
    const LABELS: [&str; CODES] = [
        "OK",
        "Canceled",
        "Unknown",
        "InvalidArgument",
        "DeadlineExceeded",
        "NotFound",
        "AlreadyExists",
        "PermissionDenied",
        "ResourceExhausted",
        "FailedPrecondition",
        "Aborted",
        "OutOfRange",
        "Unimplemented",
        "Internal",
        "Unavailable",
        "DataLoss",
        "Unauthenticated",
    ];
    const { assert!(Code::Unauthenticated as usize == CODES - 1) };
    LABELS[code]
}

pub(in super::super) fn render(node: &ServerNode) -> String {
    let mut text = Text(String::with_capacity(128 << 10));
    let calls = node.counters().lock().clone();
    let sums = Totals::of(calls.iter().map(|calls| &**calls));
    cluster(&mut text, node, &sums);
    keys(&mut text, node, &sums);
    disk(&mut text, node);
    methods(&mut text, &sums);
    process(&mut text);
    text.0
}

fn cluster(text: &mut Text, node: &ServerNode, sums: &Totals) {
    let status = node.status();
    let ids = node.ids();
    let counters = node.counters();
    let is_leader = status.leader == ids.member;
    if let Some(version) = &status.cluster_version {
        let version = format!("{}.{}", version.major, version.minor);
        let help = "Cluster version, given in the label. The value is always 1.";
        text.named("etcd_cluster_version", help, "cluster_version", &version);
    }
    let help = "etcd version reported to clients, given in the label. The value is always 1.";
    text.named("etcd_server_version", help, "server_version", VERSION);
    // This metric reports ekd's own version. etcd has no equivalent.
    let help = "Version of ekd.";
    text.named("ekd_version", help, "version", env!("CARGO_PKG_VERSION"));
    let own = format!("{:x}", ids.member);
    text.named(
        "etcd_server_id",
        "This member's ID in hexadecimal, given in the label.",
        "server_id",
        &own,
    );
    let known = "etcd_network_known_peers";
    text.head(known, "gauge", "One series per cluster member, including this one.");
    for member in node.members() {
        let remote = format!("{:x}", member.id);
        text.sample(known, &[("Local", &own), ("Remote", &remote)], 1);
    }
    text.gauge(
        "etcd_server_has_leader",
        "1 if the cluster has a leader, otherwise 0.",
        u64::from(status.leader != 0),
    );
    text.gauge(
        "etcd_server_is_leader",
        "1 if this member is the leader, otherwise 0.",
        u64::from(is_leader),
    );
    text.gauge(
        "etcd_server_is_learner",
        "1 if this member is a learner, otherwise 0.",
        u64::from(status.is_learner),
    );
    // The member is elected once at startup, and can only lose leadership after that.
    let changes = if is_leader { 1 } else { 2 };
    text.counter("etcd_server_leader_changes_seen_total", "Leader changes since startup.", changes);
    text.gauge(
        "etcd_server_proposals_committed_total",
        "Index of the last committed WAL entry.",
        status.raft_index,
    );
    text.gauge(
        "etcd_server_proposals_applied_total",
        "Index of the last applied WAL entry.",
        status.applied_index,
    );
    text.gauge(
        "etcd_server_proposals_pending",
        "Writes waiting to be committed.",
        status.proposals_pending,
    );
    let failed = counters.failed.load(Ordering::Relaxed);
    text.counter(
        "etcd_server_proposals_failed_total",
        "Writes that timed out or were interrupted by shutdown.",
        failed,
    );
    let quota = status.quota.map_or(-1, |quota| i64::try_from(quota).unwrap_or(i64::MAX));
    text.gauge(
        "etcd_server_quota_backend_bytes",
        "Database size in bytes at which writes are rejected.",
        quota,
    );
    // Export zeros. These events need a second member, but dashboards expect the series.
    for (name, help) in [
        ("etcd_server_learner_promote_successes", "Learners promoted to voters. Always 0."),
        ("etcd_server_heartbeat_send_failures_total", "Late Raft heartbeats. Always 0."),
        ("etcd_server_slow_read_indexes_total", "Slow Raft read index requests. Always 0."),
        ("etcd_server_read_indexes_failed_total", "Failed Raft read index requests. Always 0."),
    ] {
        text.counter(name, help, 0);
    }
    let help = "Snapshots from other members being applied. Always 0.";
    text.gauge("etcd_server_snapshot_apply_in_progress_total", help, 0);
    let name = "etcd_server_feature_enabled";
    text.head(name, "gauge", "1 if the feature gate is enabled, otherwise 0.");
    for (feature, open) in node.features() {
        let labels = [("name", feature.name), ("stage", feature.stage)];
        text.sample(name, &labels, u64::from(*open));
    }
    let [healthy, unhealthy] = &counters.health;
    text.counter(
        "etcd_server_health_success",
        "Requests to /health that reported a healthy server.",
        healthy.load(Ordering::Relaxed),
    );
    text.counter(
        "etcd_server_health_failures",
        "Requests to /health that reported an unhealthy server.",
        unhealthy.load(Ordering::Relaxed),
    );
    let name = "etcd_server_request_duration_seconds";
    text.head(name, "histogram", "Time to handle a request, by request type.");
    let kinds = super::calls::REQUESTS.map(|(_, kind)| kind);
    text.by_success(name, ("type", kinds), &sums.requests, &[]);
    let name = "etcd_server_range_duration_seconds";
    text.head(name, "histogram", "Time to read a key range.");
    text.successes(name, &[], &sums.ranges, &[]);
    let name = "etcd_debugging_server_alarms";
    if !status.alarms.is_empty() {
        text.head(name, "gauge", "One series per active alarm.");
    }
    for alarm in &status.alarms {
        let kind = AlarmType::try_from(alarm.alarm);
        let kind = kind.map_or(alarm.alarm.to_string(), |kind| kind.as_str_name().to_owned());
        let member = format!("{:x}", alarm.member_id);
        text.sample(name, &[("server_id", &member), ("alarm_type", &kind)], 1);
    }
    let name = "etcd_server_client_requests_total";
    text.head(name, "counter", "RPCs received, by the API version that the client reports.");
    for (version, counts) in &sums.versions {
        for (kind, count) in ["unary", "stream"].iter().zip(counts) {
            if *count > 0 {
                text.sample(name, &[("type", kind), ("client_api_version", version)], count);
            }
        }
    }
}

fn keys(text: &mut Text, node: &ServerNode, sums: &Totals) {
    let view = node.view();
    let operations = &node.counters().operations;
    let called =
        |method| super::calls::method_index(method).map_or(0, |index| sums.methods[index].0);
    let ranges = called("/etcdserverpb.KV/Range") + called("/etcdserverpb.KV/RangeStream");
    text.counter("etcd_mvcc_put_total", "Put operations applied.", operations.puts.get());
    text.counter("etcd_mvcc_delete_total", "Delete operations applied.", operations.deletes.get());
    text.counter("etcd_mvcc_range_total", "Range reads served.", ranges + operations.ranges.get());
    let help = "Transactions that ran more than one operation.";
    text.counter("etcd_mvcc_txn_total", help, operations.txns.get());
    text.gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes",
        "Bytes of keys and values written by puts.",
        operations.put_bytes.get(),
    );
    text.gauge("etcd_debugging_mvcc_keys_total", "Keys in the store.", view.keys().0);
    text.gauge(
        "etcd_debugging_mvcc_current_revision",
        "Latest revision of the key space.",
        view.revision(),
    );
    let help = "Revision up to which history is compacted.";
    text.gauge("etcd_debugging_mvcc_compact_revision", help, view.compacted());
    let [streams, watchers, slow, events, pending] = sums.watched;
    let help = "Open watch streams.";
    text.gauge("etcd_debugging_mvcc_watch_stream_total", help, streams);
    text.gauge("etcd_debugging_mvcc_watcher_total", "Active watchers.", watchers);
    let help = "Watchers that are catching up on past events.";
    text.gauge("etcd_debugging_mvcc_slow_watcher_total", help, slow);
    text.counter("etcd_debugging_mvcc_events_total", "Watch events sent to clients.", events);
    let help = "Watch events queued for clients.";
    text.gauge("etcd_debugging_mvcc_pending_events_total", help, pending);
    text.counter("etcd_debugging_lease_granted_total", "Leases granted.", operations.granted.get());
    let help = "Leases revoked, including expired leases.";
    text.counter("etcd_debugging_lease_revoked_total", help, operations.revoked.get());
    let counters = node.counters();
    let renewed = node.lessor().renewed();
    text.counter("etcd_debugging_lease_renewed_total", "Lease renewals.", renewed);
    let help = "TTL of each granted lease, in seconds.";
    text.histogram("etcd_debugging_lease_ttl_total", help, &counters.lease_ttls);
    let expired = counters.expired.load(Ordering::Relaxed);
    text.counter("etcd_debugging_server_lease_expired_total", "Leases that expired.", expired);
    let applies = &counters.applies;
    let help = "Batches of WAL entries that were slow to apply.";
    text.counter("etcd_server_slow_apply_total", help, applies.slow.get());
    let name = "etcd_server_apply_duration_seconds";
    text.head(name, "histogram", "Time to apply the batch that contained each entry.");
    let version = [("version", "v3")];
    text.by_success(name, ("op", super::applies::OPERATIONS), &applies.took, &version);
    let compactions = node.store().compactions();
    let help = "Key revisions removed by compaction.";
    text.counter("etcd_debugging_mvcc_db_compaction_keys_total", help, compactions.keys());
    let help = "Unix time at which the last compaction finished, or 0 if none has.";
    text.gauge("etcd_debugging_mvcc_db_compaction_last", help, compactions.last());
    for (name, help, durations) in [
        (
            "index_compaction_pause",
            "Time to find the revisions that a compaction removes.",
            &compactions.found,
        ),
        ("db_compaction_pause", "Time to remove one batch of revisions.", &compactions.pauses),
        (
            "db_compaction_total",
            "Time to remove all revisions of a compaction.",
            &compactions.totals,
        ),
    ] {
        let name = format!("etcd_debugging_mvcc_{name}_duration_milliseconds");
        text.in_milliseconds(&name, help, durations);
    }
    let help = "Auth revision, which increases when users or roles change.";
    text.gauge("etcd_debugging_auth_revision", help, node.auth_revision());
}

fn disk(text: &mut Text, node: &ServerNode) {
    let status = node.status();
    let counters = node.counters();
    text.gauge(
        "etcd_mvcc_db_total_size_in_bytes",
        "Size of the database in bytes, including free pages.",
        status.db_size,
    );
    text.gauge(
        "etcd_mvcc_db_total_size_in_use_in_bytes",
        "Size of the database in bytes, excluding free pages.",
        status.db_size_in_use,
    );
    let help = "Database read transactions in progress.";
    text.gauge("etcd_mvcc_db_open_read_transactions", help, node.view().base().open());
    text.histogram(
        "etcd_disk_wal_write_duration_seconds",
        "Time to write a batch to the WAL.",
        &counters.log_writes,
    );
    text.histogram(
        "etcd_disk_wal_fsync_duration_seconds",
        "Time to fsync the WAL.",
        &counters.log_syncs,
    );
    let defragmenting = counters.defragmenting.load(Ordering::Relaxed).min(1);
    let help = "1 during defragmentation, otherwise 0.";
    text.gauge("etcd_disk_defrag_inflight", help, defragmenting);
    for (name, help, durations) in [
        ("etcd_snap_fsync", "Time to fsync a .snap file.", &counters.snap_syncs),
        (
            "etcd_debugging_snap_save_marshalling",
            "Time to encode a .snap file.",
            &counters.snap_encodings,
        ),
        (
            "etcd_debugging_snap_save_total",
            "Time to encode, write and fsync a .snap file.",
            &counters.snap_saves,
        ),
        // This server never receives a database from another member.
        (
            "etcd_snap_db_fsync",
            "Time to fsync a database from another member. Always empty.",
            &Durations::new(SECOND / 1000, 14),
        ),
        (
            "etcd_snap_db_save_total",
            "Time to save a database from another member. Always empty.",
            &Durations::new(SECOND / 10, 10),
        ),
    ] {
        text.histogram(&format!("{name}_duration_seconds"), help, durations);
    }
    text.gauge(
        "etcd_disk_wal_write_bytes_total",
        "Bytes appended to the WAL.",
        counters.log_bytes.get(),
    );
    text.histogram(
        "etcd_disk_backend_commit_duration_seconds",
        "Time to commit a database transaction.",
        node.store().commit_durations(),
    );
    text.histogram(
        "etcd_disk_backend_snapshot_duration_seconds",
        "Time to send a snapshot to a client.",
        &counters.snapshots,
    );
    text.histogram(
        "etcd_disk_backend_defrag_duration_seconds",
        "Time to defragment the database.",
        &counters.defragmentations,
    );
    text.histogram(
        "etcd_mvcc_hash_duration_seconds",
        "Time to hash the database.",
        &counters.hashes,
    );
    text.histogram(
        "etcd_mvcc_hash_rev_duration_seconds",
        "Time to hash the keys up to a revision.",
        &counters.revision_hashes,
    );
}

/// Writes the samples of one method, given its index in `METHODS` and its labels.
type WriteSamples<'s> = dyn Fn(&mut Text, usize, [(&'static str, &'static str); 3]) + 's;

fn methods(text: &mut Text, sums: &Totals) {
    let received = "etcd_network_client_grpc_received_bytes_total";
    text.counter(received, "Bytes of gRPC request messages.", sums.received);
    let sent = "etcd_network_client_grpc_sent_bytes_total";
    text.counter(sent, "Bytes of gRPC reply messages.", sums.sent);
    let name = "grpc_server_started_total";
    for_each_method(text, name, "counter", "RPCs started, by method.", &|text, index, labels| {
        text.sample(name, &labels, sums.methods[index].0);
    });
    let name = "grpc_server_handled_total";
    let help = "RPCs finished, by method and status code.";
    for_each_method(text, name, "counter", help, &|text, index, [method, service, kind]| {
        for (code, count) in sums.methods[index].1.iter().enumerate() {
            let labels = [("grpc_code", code_label(code)), method, service, kind];
            text.sample(name, &labels, count);
        }
    });
    let name = "grpc_server_msg_received_total";
    let help = "Request messages received, by method.";
    for_each_method(text, name, "counter", help, &|text, index, labels| {
        // The requests of bidirectional streams are not counted.
        if METHODS[index].1 != Kind::Bidi {
            text.sample(name, &labels, sums.methods[index].2);
        }
    });
    let name = "grpc_server_msg_sent_total";
    let help = "Reply messages sent, by method. A stream is counted when it ends.";
    for_each_method(text, name, "counter", help, &|text, index, labels| {
        text.sample(name, &labels, sums.methods[index].3);
    });
    let Some(took) = &sums.took else { return };
    let name = "grpc_server_handling_seconds";
    let [bucket, sum, count] = ["bucket", "sum", "count"].map(|part| format!("{name}_{part}"));
    let help = "Time from the start of an RPC to its end, by method.";
    for_each_method(text, name, "histogram", help, &|text, index, labels| {
        let (buckets, nanoseconds) = &took[index];
        let bounds = BOUNDS.map(|bound| Duration::from_millis(bound).as_secs_f64().to_string());
        let bounds = bounds.into_iter().chain(["+Inf".to_owned()]);
        let mut all = 0;
        for (bound, count) in bounds.zip(buckets) {
            all += count;
            let [method, service, kind] = labels;
            text.sample(&bucket, &[method, service, kind, ("le", &bound)], all);
        }
        text.sample(&sum, &labels, Duration::from_nanos(*nanoseconds).as_secs_f64());
        text.sample(&count, &labels, all);
    });
}

/// Writes the head of a metric, and calls `write` with the index and the labels of each method.
fn for_each_method(text: &mut Text, name: &str, kind: &str, help: &str, write: &WriteSamples<'_>) {
    text.head(name, kind, help);
    for (index, (path, kind)) in METHODS.iter().enumerate() {
        let (service, method) = path[1..].rsplit_once('/').expect("a method path has two parts");
        let labels =
            [("grpc_method", method), ("grpc_service", service), ("grpc_type", kind.label())];
        write(text, index, labels);
    }
}

fn process(text: &mut Text) {
    let Some(process) = Process::now() else { return };
    text.head("process_cpu_seconds_total", "counter", "CPU seconds used in user and kernel mode.");
    text.sample("process_cpu_seconds_total", &[], process.cpu_seconds);
    let help = "Bytes of process memory in RAM.";
    text.gauge("process_resident_memory_bytes", help, process.resident);
    let help = "Bytes of mapped address space.";
    text.gauge("process_virtual_memory_bytes", help, process.virtual_memory);
    for (name, value) in
        [("process_open_fds", process.open_files), ("os_fd_used", process.open_files)]
    {
        text.gauge(name, "File descriptors in use.", value);
    }
    for (name, value) in
        [("process_max_fds", process.max_files), ("os_fd_limit", process.max_files)]
    {
        text.gauge(name, "Limit on file descriptors.", value);
    }
    let help = "Unix time at which the process started.";
    text.gauge("process_start_time_seconds", help, process.started);
}

/// Renders `/debug/vars`, with the variables that apply to this server.
pub(in super::super) fn variables(node: &ServerNode) -> String {
    let status = node.status();
    let ids = node.ids();
    let limit = rustix::process::getrlimit(rustix::process::Resource::Nofile).current;
    let now = unix_time().as_secs();
    format!(
        "{{\n\"file_descriptor_limit\": {},\n\"raft.status\": {{\"id\":\"{:x}\",\"term\":{},\"vote\":\"{:x}\",\"commit\":{},\"lead\":\"{:x}\",\"raftState\":\"{}\",\"applied\":{}}},\n\"time\": {now}\n}}\n",
        limit.unwrap_or(u64::MAX),
        ids.member,
        ids.term,
        ids.member,
        status.raft_index,
        status.leader,
        if status.leader == ids.member { "StateLeader" } else { "StateFollower" },
        status.applied_index,
    )
}
