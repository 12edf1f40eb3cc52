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
      - {series: 'lockd_disk_is_full{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_disk_free_bytes{job="lockd",instance="a"}', values: "5e10x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="0.008388607"}', values: "0+100x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="+Inf"}', values: "0+100x240"}
      - {series: 'lockd_sessions{job="lockd",instance="a"}', values: "10x240"}
      - {series: 'lockd_sessions_limit{job="lockd",instance="a"}', values: "100000x240"}
      - {series: 'lockd_certificate_expiry_seconds{job="lockd",instance="a"}', values: "8e6x240"}
    alert_rule_test:
      - {eval_time: 1h, alertname: LockdNoLeader}
      - {eval_time: 1h, alertname: LockdGroupWithoutLeader}
      - {eval_time: 1h, alertname: LockdServerDown}
      - {eval_time: 1h, alertname: LockdDiskFull}
      - {eval_time: 1h, alertname: LockdSlowDisk}
      - {eval_time: 1h, alertname: LockdManyElections}
      - {eval_time: 1h, alertname: LockdNearLimit}
      - {eval_time: 1h, alertname: LockdCertificateEnds}
  - name: every alert fires
    interval: 30s
    input_series:
      - {series: 'lockd_raft_leads{job="lockd",instance="a"}', values: "0x240"}
      - {series: 'lockd_groups_led{job="lockd",instance="a"}', values: "2x240"}
      - {series: 'lockd_groups_in_cluster{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_term{job="lockd",instance="a"}', values: "3+1x240"}
      - {series: 'lockd_raft_members{job="lockd",instance="a"}', values: "3x240"}
      - {series: 'lockd_raft_elections_won_total{job="lockd",instance="a"}', values: "0+1x240"}
      - {series: 'lockd_disk_is_full{job="lockd",instance="a"}', values: "1x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="0.134217727"}', values: "0x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="0.268435455"}', values: "0+100x240"}
      - {series: 'lockd_disk_sync_seconds_bucket{job="lockd",instance="a",le="+Inf"}', values: "0+100x240"}
      - {series: 'lockd_records{job="lockd",instance="a"}', values: "900x240"}
      - {series: 'lockd_records_limit{job="lockd",instance="a"}', values: "1000x240"}
      - {series: 'lockd_certificate_expiry_seconds{job="lockd",instance="a"}', values: "86400x240"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="LockdNoLeader"}', value: 1}
          - {labels: '{alertname="LockdGroupWithoutLeader"}', value: 1}
          - {labels: '{alertname="LockdServerDown"}', value: 1}
          - {labels: '{alertname="LockdDiskFull"}', value: 1}
          - {labels: '{alertname="LockdSlowDisk"}', value: 1}
          - {labels: '{alertname="LockdManyElections"}', value: 1}
          - {labels: '{alertname="LockdNearLimit"}', value: 1}
          - {labels: '{alertname="LockdCertificateEnds"}', value: 1}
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
