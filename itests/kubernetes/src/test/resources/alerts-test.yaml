# For "promtool test rules": every alert of the group "quoin" fires for the namespace "bad", and none for "good".
rule_files: [alerts.yaml]
tests:
- interval: 1m
  input_series:
  - {series: 'up{namespace="bad",etcd_cluster="c"}', values: '0+0x40'}
  - {series: 'up{namespace="good",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'etcd_server_has_leader{namespace="bad",etcd_cluster="c"}', values: '0+0x40'}
  - {series: 'etcd_server_has_leader{namespace="good",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'etcd_server_leader_changes_seen_total{namespace="bad",etcd_cluster="c"}', values: '0+1x40'}
  - {series: 'etcd_server_leader_changes_seen_total{namespace="good",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'quoin_server_log_disk_stalled{namespace="bad",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'quoin_server_log_disk_stalled{namespace="good",etcd_cluster="c"}', values: '0+0x40'}
  - {series: 'quoin_server_disk_nearly_full{namespace="bad",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'quoin_server_disk_nearly_full{namespace="good",etcd_cluster="c"}', values: '0+0x40'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes{namespace="bad",etcd_cluster="c"}', values: '90+0x40'}
  - {series: 'etcd_mvcc_db_total_size_in_bytes{namespace="good",etcd_cluster="c"}', values: '10+0x40'}
  - {series: 'etcd_server_quota_backend_bytes{namespace="bad",etcd_cluster="c"}', values: '100+0x40'}
  - {series: 'etcd_server_quota_backend_bytes{namespace="good",etcd_cluster="c"}', values: '100+0x40'}
  - {series: 'quoin_key_index_bytes{namespace="bad",etcd_cluster="c"}', values: '90+0x40'}
  - {series: 'quoin_key_index_bytes{namespace="good",etcd_cluster="c"}', values: '10+0x40'}
  - {series: 'quoin_key_index_limit_bytes{namespace="bad",etcd_cluster="c"}', values: '100+0x40'}
  - {series: 'quoin_key_index_limit_bytes{namespace="good",etcd_cluster="c"}', values: '100+0x40'}
  - {series: 'quoin_memory_budget_refused_total{namespace="bad",etcd_cluster="c"}', values: '0+1x40'}
  - {series: 'quoin_memory_budget_refused_total{namespace="good",etcd_cluster="c"}', values: '7+0x40'}
  - {series: 'quoin_certificate_expiring{namespace="bad",etcd_cluster="c",flag="cert-file"}', values: '1+0x40'}
  - {series: 'quoin_certificate_expiring{namespace="good",etcd_cluster="c",flag="cert-file"}', values: '0+0x40'}
  - {series: 'quoin_filter_failing{namespace="bad",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'quoin_filter_failing{namespace="good",etcd_cluster="c"}', values: '0+0x40'}
  - {series: 'quoin_server_scrub_damaged{namespace="bad",etcd_cluster="c"}', values: '1+0x40'}
  - {series: 'quoin_server_scrub_damaged{namespace="good",etcd_cluster="c"}', values: '0+0x40'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{namespace="bad",etcd_cluster="c",le="0.1"}', values: '0+0x40'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{namespace="good",etcd_cluster="c",le="0.1"}', values: '0+9x40'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{namespace="bad",etcd_cluster="c",le="1"}', values: '0+9x40'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{namespace="good",etcd_cluster="c",le="1"}', values: '0+9x40'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{namespace="bad",etcd_cluster="c",le="+Inf"}', values: '0+9x40'}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{namespace="good",etcd_cluster="c",le="+Inf"}', values: '0+9x40'}
  - {series: 'etcd_operator_cluster_ready_members{namespace="bad"}', values: '0+0x40'}
  - {series: 'etcd_operator_cluster_ready_members{namespace="good"}', values: '3+0x40'}
  - {series: 'etcd_operator_cluster_invalid_spec{namespace="bad"}', values: '1+0x40'}
  - {series: 'etcd_operator_cluster_invalid_spec{namespace="good"}', values: '0+0x40'}
  - {series: 'etcd_operator_cluster_rollout_stopped{namespace="bad"}', values: '1+0x40'}
  - {series: 'etcd_operator_cluster_rollout_stopped{namespace="good"}', values: '0+0x40'}
  - {series: 'etcd_operator_cluster_alarms{namespace="bad"}', values: '1+0x40'}
  - {series: 'etcd_operator_cluster_alarms{namespace="good"}', values: '0+0x40'}
  - {series: 'etcd_operator_crd_outdated{namespace="bad"}', values: '1+0x40'}
  - {series: 'etcd_operator_crd_outdated{namespace="good"}', values: '0+0x40'}
  - {series: 'etcd_operator_leader{namespace="bad"}', values: '0+0x40'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x40'}
  - {series: 'etcd_operator_backups_failing{namespace="bad"}', values: '1+0x40'}
  - {series: 'etcd_operator_backups_failing{namespace="good"}', values: '0+0x40'}
  promql_expr_test:
  - expr: count by (namespace) (ALERTS{alertstate="firing"})
    eval_time: 30m
    exp_samples:
    - {labels: '{namespace="bad"}', value: 19}
# Outside Kubernetes, a target has neither a namespace nor a pod.
- interval: 1m
  input_series:
  - {series: 'up{etcd_cluster="c",instance="m1:2381"}', values: '0+0x40'}
  alert_rule_test:
  - alertname: QuoinMemberDown
    eval_time: 30m
    exp_alerts:
    - exp_labels: {etcd_cluster: c, instance: 'm1:2381', severity: warning}
      exp_annotations: {summary: 'c/m1:2381 does not answer. See its log, or in Kubernetes status.reason of its EtcdCluster.'}
