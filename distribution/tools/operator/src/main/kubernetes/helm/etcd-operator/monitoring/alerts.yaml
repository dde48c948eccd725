# A Prometheus rule file. It expects the labels namespace, pod and etcd_cluster on the metrics of members.
groups:
- name: quoin
  rules:
  - alert: QuoinMemberDown
    expr: up{etcd_cluster!=""} == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} does not answer. See status.reason of its EtcdCluster.'
  - alert: QuoinNoLeader
    expr: etcd_server_has_leader{etcd_cluster!=""} == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} has no leader. See status.reason of its EtcdCluster.'
  - alert: QuoinFrequentLeaderChanges
    expr: increase(etcd_server_leader_changes_seen_total{etcd_cluster!=""}[15m]) > 4
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} sees frequent elections. Check disks, network and CPU limits.'
  - alert: QuoinSlowDisk
    expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{etcd_cluster!=""}[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} takes over 500 ms to sync its WAL. Use a faster volume.'
  - alert: QuoinDiskStalled
    expr: quoin_server_log_disk_stalled{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: 'A write to the WAL of {{ $labels.namespace }}/{{ $labels.pod }} does not return. Check its volume.'
  - alert: QuoinFilterFailing
    expr: quoin_filter_failing{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: 'A request filter of {{ $labels.namespace }}/{{ $labels.pod }} fails on requests. See quoin deploy status; quoin deploy rollback takes it back.'
  - alert: QuoinDatabaseNearQuota
    expr: etcd_mvcc_db_total_size_in_bytes{etcd_cluster!=""} / (etcd_server_quota_backend_bytes > 0) > 0.85
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} nears its storage quota. Compact, then defragment.'
  - alert: QuoinKeyIndexNearLimit
    expr: quoin_key_index_bytes{etcd_cluster!=""} / (quoin_key_index_limit_bytes > 0) > 0.85
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'The key index of {{ $labels.namespace }}/{{ $labels.pod }} nears its limit. Compact, or add memory.'
  - alert: QuoinMemoryBudgetExhausted
    expr: rate(quoin_memory_budget_refused_total{etcd_cluster!=""}[5m]) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} refuses requests for lack of memory. Add memory, or read in pages.'
  - alert: QuoinDataDamaged
    expr: quoin_server_replicas_differing{etcd_cluster!=""} > 0 or quoin_server_scrub_damaged{etcd_cluster!=""} > 0 or quoin_server_fenced{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.namespace }}/{{ $labels.pod }} has found damaged or differing data. See docs/recovery.md.'
  - alert: EtcdClusterWithoutQuorum
    expr: etcd_operator_cluster_ready_members == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'No member of {{ $labels.Namespace }}/{{ $labels.ClusterName }} serves. See status.reason of the EtcdCluster.'
  - alert: EtcdClusterInvalidSpec
    expr: etcd_operator_cluster_invalid_spec > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'The spec of {{ $labels.Namespace }}/{{ $labels.ClusterName }} cannot be applied, so failed members may not be replaced. See status.reason of the EtcdCluster.'
  - alert: EtcdClusterRolloutStopped
    expr: etcd_operator_cluster_rollout_stopped > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'The rollout of {{ $labels.Namespace }}/{{ $labels.ClusterName }} has stopped. See the condition RolloutStopped of the EtcdCluster.'
  - alert: EtcdClusterAlarm
    expr: etcd_operator_cluster_alarms > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ $labels.Namespace }}/{{ $labels.ClusterName }} has an alarm and refuses writes. See status.alarms of the EtcdCluster.'
  - alert: EtcdOperatorWithoutLeader
    expr: max by (namespace) (etcd_operator_leader) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'No operator in {{ $labels.namespace }} holds the Lease. See its log.'
  - alert: EtcdBackupFailing
    expr: increase(etcd_operator_backups_attempt_total[15m]) > 0 and increase(etcd_operator_backups_success_total[15m]) == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'Backup {{ $labels.namespace }}/{{ $labels.name }} keeps failing. See status.Reason of the EtcdBackup.'
