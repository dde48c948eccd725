# For "promtool test rules". In each case something works without an alert and then stops, which raises exactly one.
# The chart is installed in the namespace "good".
rule_files: [alerts.yaml]
evaluation_interval: 5m
tests:
- name: a member stops answering
  interval: 5m
  input_series:
  - {series: 'up{namespace="good",etcd_cluster="c"}', values: '1+0x12 0+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinMemberDown"}', value: 1}]}
- name: a member stops serving
  interval: 5m
  input_series:
  - {series: 'quoin_server_ready{namespace="good",etcd_cluster="c"}', values: '1+0x12 0+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinMemberNotReady"}', value: 1}]}
- name: the pod of a member vanishes
  interval: 5m
  input_series:
  - {series: 'up{namespace="good",etcd_cluster="c"}', values: '1+0x24'}
  - {series: 'etcd_operator_cluster_desired_members{Namespace="good",ClusterName="c"}', values: '3+0x24'}
  - {series: 'etcd_operator_cluster_ready_members{Namespace="good",ClusterName="c"}', values: '3+0x12 2+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdClusterMembersMissing"}', value: 1}]}
- name: the members are no longer scraped
  interval: 5m
  input_series:
  - {series: 'up{namespace="good",etcd_cluster="c"}', values: '1+0x12 stale'}
  - {series: 'etcd_operator_cluster_desired_members{Namespace="good",ClusterName="c"}', values: '3+0x24'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdClusterNotScraped"}', value: 1}]}
- name: lease expiry stops
  interval: 5m
  input_series:
  - {series: 'etcd_server_healthcheck{etcd_cluster="c",name="background_tasks",type="readyz"}', values: '1+0x12 0+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinBackgroundTaskFailing"}', value: 1}]}
- name: compaction stops in a busy cluster, beside an idle one
  interval: 5m
  input_series:
  - {series: 'etcd_debugging_mvcc_compact_revision{namespace="good",etcd_cluster="c"}', values: '0+1000x312 312000+0x320'}
  - {series: 'etcd_debugging_mvcc_current_revision{namespace="good",etcd_cluster="c"}', values: '5000+1000x632'}
  - {series: 'etcd_debugging_mvcc_compact_revision{etcd_cluster="idle"}', values: '5+0x632'}
  - {series: 'etcd_debugging_mvcc_current_revision{etcd_cluster="idle"}', values: '900000+0x632'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x624'}
  promql_expr_test:
  - {expr: *firing, eval_time: 26h, exp_samples: []}
  - {expr: *firing, eval_time: 52h, exp_samples: [{labels: '{alertname="QuoinCompactionStopped"}', value: 1}]}
- name: the checksum scan stops, beside one that is turned off
  interval: 5m
  input_series:
  - {series: 'quoin_server_scrub_bytes_total{namespace="good",etcd_cluster="c"}', values: '1+0x288 2+0x912'}
  - {series: 'quoin_server_scrub_bytes_total{etcd_cluster="off"}', values: '0+0x1200'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x1200'}
  promql_expr_test:
  - {expr: *firing, eval_time: 80h, exp_samples: []}
  - {expr: *firing, eval_time: 100h, exp_samples: [{labels: '{alertname="QuoinScrubStopped"}', value: 1}]}
- name: the keys of an issuer are no longer fetched
  interval: 5m
  input_series:
  - {series: 'quoin_oidc_failing_issuers{namespace="good",etcd_cluster="c"}', values: '0+0x12 1+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinIssuerKeysStale"}', value: 1}]}
- name: an archiver hangs
  interval: 5m
  input_series:
  - {series: 'quoin_archiver_lag_seconds{job="archiver",instance="a"}', values: '2+0x12 300+300x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinArchiverBehind"}', value: 1}]}
- name: an archiver stores its log but no base
  interval: 5m
  input_series:
  - {series: 'quoin_archiver_lag_seconds{job="archiver",instance="a"}', values: '2+0x24'}
  - {series: 'quoin_archiver_failing{job="archiver",instance="a"}', values: '0+0x12 1+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinArchiverBehind"}', value: 1}]}
- name: one of two archivers exits
  interval: 5m
  input_series:
  - {series: 'quoin_archiver_lag_seconds{job="archiver",instance="a"}', values: '1+0x12 stale'}
  - {series: 'up{job="archiver",instance="a"}', values: '1+0x12 0+0x12'}
  - {series: 'quoin_archiver_lag_seconds{job="archiver",instance="b"}', values: '1+0x24'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinArchiverDown"}', value: 1}]}
- name: the pod of an archiver is replaced, and then vanishes
  interval: 5m
  input_series:
  - {series: 'quoin_archiver_lag_seconds{job="archiver",instance="a"}', values: '1+0x3 stale'}
  - {series: 'quoin_archiver_lag_seconds{job="archiver",instance="b"}', values: '_x4 1+0x8 stale'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinArchiverDown"}', value: 1}]}
- name: an archiver that is not scraped moves to another member, and then exits
  interval: 5m
  input_series:
  - {series: 'quoin_archive_last_read_timestamp_seconds{etcd_cluster="c",pod="a"}', values: '1+0x24'}
  - {series: 'quoin_archive_last_read_timestamp_seconds{etcd_cluster="c",pod="b"}', values: '0+300x12 3600+0x12'}
  - {series: 'quoin_archive_last_read_timestamp_seconds{etcd_cluster="unarchived",pod="a"}', values: '0+0x24'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="QuoinLogNotArchived"}', value: 1}]}
- name: an archiver that was removed on purpose is forgotten after a day
  interval: 5m
  input_series:
  - {series: 'quoin_archive_last_read_timestamp_seconds{etcd_cluster="c",pod="a"}', values: '1+0x300'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x300'}
  promql_expr_test:
  - {expr: *firing, eval_time: 23h, exp_samples: [{labels: '{alertname="QuoinLogNotArchived"}', value: 1}]}
  - {expr: *firing, eval_time: 25h, exp_samples: []}
- name: the operator is replaced, and then vanishes while another installation runs
  interval: 5m
  input_series:
  - {series: 'etcd_operator_leader{namespace="other",pod="a"}', values: '1+0x3 stale'}
  - {series: 'etcd_operator_leader{namespace="other",pod="b"}', values: '_x4 1+0x8 stale'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdOperatorDown"}', value: 1}]}
- name: the operator stays away for days
  interval: 5m
  input_series:
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x12 stale'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 48h, exp_samples: [{labels: '{alertname="EtcdOperatorNotScraped"}', value: 1}]}
- name: the operator loses its Lease
  interval: 5m
  input_series:
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x12 0+0x12'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdOperatorWithoutLeader"}', value: 1}]}
- name: the operator hangs
  interval: 5m
  input_series:
  - {series: 'etcd_operator_cluster_reconcile_duration_count{ClusterName="c"}', values: '1+10x12 121+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdClusterNotReconciled"}', value: 1}]}
- name: a periodic or continuous backup is no longer attempted
  interval: 5m
  input_series:
  - {series: 'etcd_operator_backups_deadline_timestamp_seconds{namespace="good",name="b"}', values: '300+300x12 3900+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdBackupOverdue"}', value: 1}]}
- name: a backup fails once and is not retried
  interval: 5m
  input_series:
  - {series: 'etcd_operator_backups_failing{namespace="good",name="b"}', values: '0+0x12 1+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdBackupFailing"}', value: 1}]}
- name: a backup is deleted
  interval: 5m
  input_series:
  - {series: 'etcd_operator_backups_deadline_timestamp_seconds{namespace="good",name="b"}', values: '300+300x12 stale'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdBackupGone"}', value: 1}]}
- name: a cluster is created anew beside its backups
  interval: 5m
  input_series:
  - {series: 'etcd_operator_backups_held{namespace="good",name="b"}', values: '0+0x12 1+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdBackupHeld"}', value: 1}]}
- name: old backups are no longer deleted
  interval: 5m
  input_series:
  - {series: 'etcd_operator_backups_retention_failures_total{namespace="good",name="b"}', values: '0+0x12 1+0x12'}
  - {series: 'etcd_operator_leader{namespace="good"}', values: '1+0x24'}
  promql_expr_test:
  - {expr: *firing, eval_time: 59m, exp_samples: []}
  - {expr: *firing, eval_time: 2h, exp_samples: [{labels: '{alertname="EtcdBackupRetentionFailing"}', value: 1}]}
