# Run with `promtool test rules tests/alerts.yaml`.
rule_files: [../packaging/backup-alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a long interval is healthy until an upload is missed
    interval: 1m
    input_series:
      - series: 'up{job="etcdkit-backup-a"}'
        values: 1x60
      - series: 'etcdkit_backup_active{job="etcdkit-backup-a"}'
        values: 1x60
      - series: 'etcdkit_backup_interval_seconds{job="etcdkit-backup-a"}'
        values: 600x60
      - series: 'etcdkit_backup_last_stored_timestamp_seconds{job="etcdkit-backup-a"}'
        values: 0x9 600x50
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="EtcdBackupBehind", job="etcdkit-backup-a"}', value: 1}

  - name: one of two jobs loses its targets
    interval: 1m
    input_series:
      - series: 'up{job="etcdkit-backup-a"}'
        values: 1x120
      - series: 'etcdkit_backup_active{job="etcdkit-backup-a"}'
        values: 1x120
      - series: 'etcdkit_backup_last_stored_timestamp_seconds{job="etcdkit-backup-a"}'
        values: 0+60x120
      - series: 'up{job="etcdkit-backup-b"}'
        values: 1x60 stale
      - series: 'etcdkit_backup_active{job="etcdkit-backup-b"}'
        values: 1x60 stale
      - series: 'etcdkit_backup_last_stored_timestamp_seconds{job="etcdkit-backup-b"}'
        values: 0+60x60 stale
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 120m
        exp_samples:
          - {labels: '{alertname="EtcdBackupBehind", job="etcdkit-backup-b"}', value: 1}
          - {labels: '{alertname="EtcdBackupRecorderAbsent", job="etcdkit-backup-b"}', value: 1}

  - name: the recorder restarts during a storage outage
    interval: 1m
    input_series:
      - series: 'up{job="etcdkit-backup-a"}'
        values: 1x60
      - series: 'etcdkit_backup_active{job="etcdkit-backup-a"}'
        values: 1x20 0x40
      - series: 'etcdkit_backup_interval_seconds{job="etcdkit-backup-a"}'
        values: 5x60
      - series: 'etcdkit_backup_last_stored_timestamp_seconds{job="etcdkit-backup-a"}'
        values: 0+60x10 600x9 stale
      - series: 'etcdkit_backup_snapshot_overdue{job="etcdkit-backup-a"}'
        values: 1x20 stale
      - series: 'etcdkit_backup_prune_failing{job="etcdkit-backup-a"}'
        values: 1x20 stale
      - series: 'etcdkit_backup_last_incident_timestamp_seconds{job="etcdkit-backup-a",kind="gap"}'
        values: 0x20 stale
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="EtcdBackupBehind", job="etcdkit-backup-a"}', value: 1}
          - {labels: '{alertname="EtcdBackupSnapshotOverdue", job="etcdkit-backup-a"}', value: 1}
          - {labels: '{alertname="EtcdBackupPruneFailing", job="etcdkit-backup-a"}', value: 1}
          - {labels: '{alertname="EtcdBackupLostRevisions", job="etcdkit-backup-a"}', value: 1}

  - name: a prune fails before the first scrape, and later succeeds
    interval: 1m
    input_series:
      - series: 'up{job="etcdkit-backup-a"}'
        values: 1x60
      - series: 'etcdkit_backup_active{job="etcdkit-backup-a"}'
        values: 1x60
      - series: 'etcdkit_backup_prune_failing{job="etcdkit-backup-a"}'
        values: 1x20 0x40
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="EtcdBackupPruneFailing", job="etcdkit-backup-a"}', value: 1}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
