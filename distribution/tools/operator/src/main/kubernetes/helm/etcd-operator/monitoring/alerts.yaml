# A Prometheus rule file. It expects the label etcd_cluster on the metrics of members, and in Kubernetes also namespace and pod.
groups:
- name: quoin
  rules:
  - alert: QuoinMemberDown
    expr: up{etcd_cluster!=""} == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} does not answer. See its log, or in Kubernetes status.reason of its EtcdCluster.'
  - alert: QuoinNoLeader
    expr: etcd_server_has_leader{etcd_cluster!=""} == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} has no leader. See its log, or in Kubernetes status.reason of its EtcdCluster.'
  - alert: QuoinFrequentLeaderChanges
    expr: increase(etcd_server_leader_changes_seen_total{etcd_cluster!=""}[15m]) > 4
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} sees frequent elections. Check disks, network and CPU limits.'
  - alert: QuoinSlowDisk
    expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{etcd_cluster!=""}[5m])) > 0.5
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} takes over 500 ms to sync its WAL. Use a faster volume.'
  - alert: QuoinDiskStalled
    expr: quoin_server_log_disk_stalled{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: 'A write to the WAL of {{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} does not return. Check its volume.'
  - alert: QuoinDiskNearlyFull
    expr: quoin_server_disk_nearly_full{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: 'The disk of {{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} has less than 32 MiB free. Free some space, and see docs/recovery.md.'
  - alert: QuoinFilterFailing
    expr: quoin_filter_failing{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: 'A request filter of {{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} fails on requests. See quoin deploy status; quoin deploy rollback takes it back.'
  - alert: QuoinDatabaseNearQuota
    expr: etcd_mvcc_db_total_size_in_bytes{etcd_cluster!=""} / (etcd_server_quota_backend_bytes > 0) > 0.85
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} nears its storage quota. Compact, then defragment.'
  - alert: QuoinKeyIndexNearLimit
    expr: quoin_key_index_bytes{etcd_cluster!=""} / (quoin_key_index_limit_bytes > 0) > 0.85
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'The key index of {{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} nears its limit. Compact, or add memory.'
  - alert: QuoinCertificateExpiring
    expr: quoin_certificate_expiring{etcd_cluster!=""} > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'A certificate in --{{ $labels.flag }} of {{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} is about to expire, or has expired. Replace it; quoin status names it.'
  - alert: QuoinMemoryBudgetExhausted
    expr: rate(quoin_memory_budget_refused_total{etcd_cluster!=""}[5m]) > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} refuses requests for lack of memory. Add memory, or read in pages.'
  - alert: QuoinDataDamaged
    expr: quoin_server_replicas_differing{etcd_cluster!=""} > 0 or quoin_server_scrub_damaged{etcd_cluster!=""} > 0 or quoin_server_fenced{etcd_cluster!=""} > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} has found damaged or differing data. See docs/recovery.md.'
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
  - alert: EtcdOperatorCrdsOutdated
    expr: max by (namespace) (etcd_operator_crd_outdated) == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'The CRDs are older than the operator in {{ $labels.namespace }}. Run kubectl apply -f kubernetes/crds/ in the unpacked tarball of its release.'
  - alert: EtcdOperatorWithoutLeader
    expr: max by (namespace) (etcd_operator_leader) == 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'No operator in {{ $labels.namespace }} holds the Lease. See its log.'
  - alert: EtcdBackupFailing
    expr: etcd_operator_backups_failing > 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: 'Backup {{ $labels.namespace }}/{{ $labels.name }} keeps failing. See status.Reason of the EtcdBackup.'
  - alert: EtcdBackupHeld
    expr: etcd_operator_backups_held > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'The cluster of backup {{ $labels.namespace }}/{{ $labels.name }} may have lost its data: its revision has fallen, or its ID has changed without a restore. The condition Held of the EtcdBackup names the last backup from before.'
# Work that has stopped without an error. An alert on a series that has vanished ends after a day.
- name: quoin-liveness
  rules:
  - alert: QuoinMemberNotReady
    expr: quoin_server_ready{etcd_cluster!=""} == 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} runs but does not serve. See its /readyz.'
  # The metric is the result of the last request for /readyz.
  - alert: QuoinBackgroundTaskFailing
    expr: etcd_server_healthcheck{etcd_cluster!="",name="background_tasks"} == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'A task of {{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }}, such as lease expiry, keeps failing. See its /readyz.'
  - alert: QuoinCompactionStopped
    expr: |
      etcd_debugging_mvcc_compact_revision{etcd_cluster!=""} == etcd_debugging_mvcc_compact_revision offset 1d
      and etcd_debugging_mvcc_current_revision - etcd_debugging_mvcc_current_revision offset 1d > 100000
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} has made over 100,000 revisions in a day, and compacted none. Check what compacts it.'
  - alert: QuoinScrubStopped
    expr: quoin_server_scrub_bytes_total{etcd_cluster!=""} offset 3d > 0 and changes(quoin_server_scrub_bytes_total[3d]) == 0
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} has not verified its stored checksums for three days. See its log and --scrub-interval.'
  - alert: QuoinIssuerKeysStale
    expr: quoin_oidc_failing_issuers{etcd_cluster!=""} > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: '{{ or $labels.namespace $labels.etcd_cluster }}/{{ or $labels.pod $labels.instance }} cannot fetch the keys of an OIDC issuer. See its log.'
  - alert: QuoinArchiverBehind
    expr: quoin_archiver_lag_seconds > 60 or quoin_archiver_failing > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'The archiver {{ $labels.instance }} is over a minute behind, or keeps failing. See its log.'
  - alert: QuoinArchiverDown
    expr: |
      group by (job, namespace) (
        (up == 0 and on (job, instance) last_over_time(quoin_archiver_lag_seconds[1d]))
        or (last_over_time(quoin_archiver_lag_seconds[1d]) unless on (job, namespace) quoin_archiver_lag_seconds))
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'An archiver of the job {{ $labels.job }} does not answer or is gone. Start it before the members drop their log.'
  # This needs no metrics of the archiver, and ends after a day, like the alerts for other things that are gone.
  - alert: QuoinLogNotArchived
    expr: time() - max by (namespace, etcd_cluster) (quoin_archive_last_read_timestamp_seconds{etcd_cluster!=""} > 0) > 600 < 86400
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'No archiver reads the log of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.etcd_cluster }} any more. Check the continuous backup.'
  # A pod that is gone or pending is no target, and so does not raise QuoinMemberDown.
  - alert: EtcdClusterMembersMissing
    expr: etcd_operator_cluster_ready_members < etcd_operator_cluster_desired_members
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.Namespace }}/{{ $labels.ClusterName }} has fewer healthy members than its size. See status.reason of the EtcdCluster.'
  - alert: EtcdClusterNotScraped
    expr: |
      etcd_operator_cluster_desired_members unless on (Namespace, ClusterName)
      label_join(label_join(up{etcd_cluster!=""}, "Namespace", "", "namespace"), "ClusterName", "", "etcd_cluster")
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'No member of {{ $labels.Namespace }}/{{ $labels.ClusterName }} is scraped, so their alerts cannot fire. Check the PodMonitor.'
  - alert: EtcdClusterNotReconciled
    expr: changes(etcd_operator_cluster_reconcile_duration_count[15m]) == 0 and etcd_operator_cluster_reconcile_duration_count
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'The operator has stopped checking {{ $labels.ClusterName }}, so its status is outdated. See the log of the operator.'
  - alert: EtcdOperatorDown
    expr: group by (namespace) (last_over_time(etcd_operator_leader[1d])) unless on (namespace) etcd_operator_leader
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'No operator in {{ $labels.namespace }} answers, so no backup is taken and no member is replaced. Check its Deployment.'
  - alert: EtcdBackupOverdue
    expr: etcd_operator_backups_deadline_timestamp_seconds < time()
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: 'Backup {{ $labels.namespace }}/{{ $labels.name }} is overdue. See status.lastSuccessDate and status.message of the EtcdBackup.'
  - alert: EtcdBackupGone
    expr: |
      group by (namespace, name) (last_over_time(etcd_operator_backups_deadline_timestamp_seconds[1d]))
      unless on (namespace, name) etcd_operator_backups_deadline_timestamp_seconds
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: 'No operator runs the backup {{ $labels.namespace }}/{{ $labels.name }} any more. Unless you have deleted it on purpose, check the EtcdBackup and the operator.'
  - alert: EtcdBackupRetentionFailing
    expr: increase(etcd_operator_backups_retention_failures_total[1d]) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: 'Backup {{ $labels.namespace }}/{{ $labels.name }} could not delete old files within the last day. See the events of the EtcdBackup.'
