# Prometheus alert rules for `ekctl backup run --listen-metrics-urls`.
# They expect one job per backup location, with a name that starts with etcdkit-backup.
# A recorder that has restarted during an outage lacks most series, so the rules use earlier samples.
groups:
  - name: etcdkit-backup
    rules:
      - alert: EtcdBackupRecorderAbsent
        expr: >
          max by (job) (last_over_time(up{job=~"etcdkit-backup.*"}[7d]))
          unless on (job) up{job=~"etcdkit-backup.*"}
          or absent(up{job=~"etcdkit-backup.*"})
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Prometheus has no recorder to scrape for {{ or $labels.job "any backup" }}.

      - alert: EtcdBackupNotRecording
        # A recorder that exits and restarts has no active series for most of the time.
        expr: >
          count by (job) (up{job=~"etcdkit-backup.*"})
          unless on (job) etcdkit_backup_active == 1
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: No recorder of {{ $labels.job }} is active.
          description: The recorder's log has the cause.

      - alert: EtcdBackupBehind
        # The limit is five minutes plus --interval. The last operand stands in for a missing interval.
        expr: >
          time() - max by (job) (max_over_time(etcdkit_backup_last_stored_timestamp_seconds[1d]))
          > 300 + (
            max by (job) (last_over_time(etcdkit_backup_interval_seconds[1d]))
            or 0 * max by (job) (last_over_time(etcdkit_backup_last_stored_timestamp_seconds[1d]))
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind.
          description: The recorder's /health route has the cause.

      - alert: EtcdBackupSnapshotOverdue
        expr: >
          (
            max by (job) (etcdkit_backup_snapshot_overdue)
            or max by (job) (last_over_time(etcdkit_backup_snapshot_overdue[1h]))
          ) == 1
        labels:
          severity: warning
        annotations:
          summary: A snapshot of {{ $labels.job }} is overdue.
          description: A restore would have outdated users and roles.

      - alert: EtcdBackupLostRevisions
        expr: >
          time() - max by (job, kind) (
            max_over_time(etcdkit_backup_last_incident_timestamp_seconds{kind=~"gap|damaged"}[1d])
          ) < 86400
        labels:
          severity: warning
        annotations:
          summary: Some revisions of {{ $labels.job }} cannot be restored.
          description: "`ekutl backup list` shows which."

      - alert: EtcdBackupHistoryChanged
        expr: >
          time() - max by (job) (
            max_over_time(etcdkit_backup_last_incident_timestamp_seconds{kind="history-changed"}[1d])
          ) < 86400
        labels:
          severity: critical
        annotations:
          summary: The cluster of {{ $labels.job }} was restored or replaced.
          description: Check that the recorder follows the right cluster.

      - alert: EtcdBackupPruneFailing
        expr: >
          (
            max by (job) (etcdkit_backup_prune_failing)
            or max by (job) (last_over_time(etcdkit_backup_prune_failing[1h]))
          ) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Old chains of {{ $labels.job }} could not be removed.
