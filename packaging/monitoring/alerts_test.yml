# promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: a healthy cluster fires no alert
    interval: 30s
    input_series:
      - {series: 'lockd_raft_leads{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_raft_leads{job="lockd",instance="b"}', values: "0x240"}
      - {series: 'lockd_raft_leads{job="lockd",instance="c"}', values: "0x240"}
      - {series: 'lockd_groups_led{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_groups_led{job="lockd",instance="b"}', values: "2x240"}
      - {series: 'lockd_groups_in_cluster{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_term{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_term{job="lockd",instance="b"}', values: "3x240"}
      - {series: 'lockd_raft_term{job="lockd",instance="c"}', values: "3x240"}
      - {series: 'lockd_raft_members{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_elections_won_total{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_caught_up{job="lockd",instance="a"}', values: "1x117 0 0 0 1x120"}
      - {series: 'lockd_raft_voters{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_can_lose_servers{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_raft_voters{job="single",instance="d"}', values: "1x240"}
      - {series: 'lockd_can_lose_servers{job="single",instance="d"}', values: "0x240"}
      - {series: 'lockd_cluster_id{job="lockd",instance="a"}', values: "7x240"}
      - {series: 'lockd_cluster_id{job="single",instance="d"}', values: "8x240"}
      - {series: 'lockd_disk_is_full{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_can_grant{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_can_renew{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_grace_period_left_seconds{job="lockd",instance="a"}', values: "9000-30x240"}
      - {series: 'lockd_can_grant{job="lockd",instance="b"}', values: "0x240"}
      - {series: 'lockd_can_renew{job="lockd",instance="b"}', values: "0x240"}
      - {series: 'lockd_disk_free_bytes{job="lockd",instance="a"}', values: "5e10x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="0.008388607"}', values: "0+100x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="+Inf"}', values: "0+100x240"}
      - {series: 'lockd_wanted_hold_age_seconds{job="lockd",instance="a"}', values: "0+30x240"}
      - {series: 'lockd_sessions{job="lockd",instance="a"}', values: "10x240"}
      - {series: 'lockd_sessions_limit{job="lockd",instance="a"}', values: "100000x240"}
      - {series: 'lockd_certificate_expiry_seconds{job="lockd",instance="a"}', values: "8e6x240"}
      - {series: 'lockd_client_certificate_expiry_seconds{job="lockd",instance="a"}', values: "2592000x240"}
    alert_rule_test:
      - {eval_time: 1h, alertname: LockdNoLeader}
      - {eval_time: 1h, alertname: LockdGroupWithoutLeader}
      - {eval_time: 1h, alertname: LockdCannotGrant}
      - {eval_time: 1h, alertname: LockdServerDown}
      - {eval_time: 1h, alertname: LockdServerNotCaughtUp}
      - {eval_time: 1h, alertname: LockdCannotLoseServer}
      - {eval_time: 1h, alertname: LockdClusterIdChanged}
      - {eval_time: 1h, alertname: LockdDiskFull}
      - {eval_time: 1h, alertname: LockdSlowDisk}
      - {eval_time: 1h, alertname: LockdManyElections}
      - {eval_time: 1h, alertname: LockdNearLimit}
      - {eval_time: 1h, alertname: LockdForgottenLock}
      - {eval_time: 1h, alertname: LockdCertificateEnds}
      - {eval_time: 1h, alertname: LockdClientCertificateEnds}
  - name: every alert about servers fires
    interval: 30s
    input_series:
      - {series: 'lockd_raft_leads{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_groups_led{job="lockd",instance="a"}', values: "2x240"}
      - {series: 'lockd_groups_in_cluster{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_term{job="lockd",instance="a"}', values: "3+1x240"}
      - {series: 'lockd_raft_members{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_elections_won_total{job="lockd",instance="a"}', values: "0+1x240"}
      - {series: 'lockd_caught_up{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_raft_voters{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_can_lose_servers{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_cluster_id{job="lockd",instance="a"}', values: "7x100 _x5 8x135"}
      - {series: 'lockd_disk_is_full{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_can_grant{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_can_renew{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="0.134217727"}', values: "0x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="0.268435455"}', values: "0+100x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="+Inf"}', values: "0+100x240"}
      - {series: 'lockd_records{job="lockd",instance="a"}', values: "900x240"}
      - {series: 'lockd_records_limit{job="lockd",instance="a"}', values: "1000x240"}
      - {series: 'lockd_certificate_expiry_seconds{job="lockd",instance="a"}', values: "86400x240"}
      - {series: 'lockd_client_certificate_expiry_seconds{job="lockd",instance="a"}', values: "86400x240"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="LockdNoLeader"}', value: 1}
          - {labels: '{alertname="LockdGroupWithoutLeader"}', value: 1}
          - {labels: '{alertname="LockdCannotGrant"}', value: 1}
          - {labels: '{alertname="LockdServerDown"}', value: 1}
          - {labels: '{alertname="LockdServerNotCaughtUp"}', value: 1}
          - {labels: '{alertname="LockdCannotLoseServer"}', value: 1}
          - {labels: '{alertname="LockdDiskFull"}', value: 1}
          - {labels: '{alertname="LockdSlowDisk"}', value: 1}
          - {labels: '{alertname="LockdManyElections"}', value: 1}
          - {labels: '{alertname="LockdNearLimit"}', value: 1}
          - {labels: '{alertname="LockdCertificateEnds"}', value: 1}
          - {labels: '{alertname="LockdClientCertificateEnds"}', value: 1}
          - {labels: '{alertname="LockdClusterIdChanged"}', value: 1}
  - name: every server is down
    interval: 30s
    input_series:
      - {series: 'lockd_raft_leads{job="lockd",instance="a"}', values: "1x10 stale"}
      - {series: 'lockd_raft_term{job="lockd",instance="a"}', values: "3x10 stale"}
    alert_rule_test:
      - eval_time: 10m
        alertname: LockdNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: lockd}
            exp_annotations:
              summary: "lockd: the cluster has 0 leaders instead of 1; locks may be unavailable"
              runbook: docs/alerts.md#lockdnoleader
  - name: failed, late and overlong jobs fire their own alerts
    interval: 30s
    input_series:
      - {series: 'lockd_job_failed{job="lockd",instance="a",name="fine"}', values: "0x120"}
      - {series: 'lockd_job_late_seconds{job="lockd",instance="a",name="fine"}', values: "0 20 0x118"}
      - {series: 'lockd_job_running_seconds{job="lockd",instance="a",name="fine"}', values: "0+30x19 0x100"}
      - {series: 'lockd_job_overlong{job="lockd",instance="a",name="fine"}', values: "0x120"}
      - {series: 'lockd_job_failed{job="lockd",instance="a",name="broken"}', values: "1x120"}
      - {series: 'lockd_job_late_seconds{job="lockd",instance="a",name="missed"}', values: "0+30x120"}
      - {series: 'lockd_job_running_seconds{job="lockd",instance="a",name="overlaps"}', values: "0+30x120"}
      - {series: 'lockd_job_overlong{job="lockd",instance="a",name="overlaps"}', values: "0x10 1x110"}
      - {series: 'lockd_job_running_seconds{job="lockd",instance="a",name="hangs"}', values: "0+30x120"}
      - {series: 'lockd_job_overlong{job="lockd",instance="a",name="hangs"}', values: "0x26 1x94"}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="LockdJobFailed",name="broken"}', value: 1}
          - {labels: '{alertname="LockdJobLate",name="missed"}', value: 1}
          - {labels: '{alertname="LockdJobOverlong",name="overlaps"}', value: 1}
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="LockdJobFailed",name="broken"}', value: 1}
          - {labels: '{alertname="LockdJobLate",name="missed"}', value: 1}
          - {labels: '{alertname="LockdJobOverlong",name="overlaps"}', value: 1}
          - {labels: '{alertname="LockdJobOverlong",name="hangs"}', value: 1}
  - name: the alert of a job continues through a change of leader and ends with a successful run
    interval: 30s
    input_series:
      - {series: 'lockd_job_failed{job="lockd",instance="a",name="nightly"}', values: "1x10 stale"}
      - {series: 'lockd_job_failed{job="lockd",instance="b",name="nightly"}', values: "_x13 1x10 0x20"}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="LockdJobFailed",name="nightly"}', value: 1}
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="LockdJobFailed",name="nightly"}', value: 1}
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: []
  - name: jobs without metrics are reported
    interval: 30s
    input_series:
      - {series: 'lockd_job_metrics_complete{job="lockd",instance="a"}', values: "0x40"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="LockdJobMetricsIncomplete"}', value: 1}]
  - name: an old hold without expiry that blocks a client is reported once for the cluster
    interval: 30s
    input_series:
      - {series: 'lockd_wanted_hold_age_seconds{job="lockd",instance="a"}', values: "15000+30x40"}
      - {series: 'lockd_wanted_hold_age_seconds{job="lockd",instance="b"}', values: "15000+30x40"}
      - {series: 'lockd_wanted_hold_age_seconds{job="lockd",instance="c"}', values: "0x40"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="LockdForgottenLock"}', value: 1}]
