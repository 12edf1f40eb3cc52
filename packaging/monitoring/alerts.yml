# Prometheus alerting rules. They expect one job per cluster that scrapes every server. The runbook is docs/alerts.md.
groups:
  - name: lockd
    rules:
      - alert: LockdNoLeader
        # The second operand covers the case in which every server is down and the sum is empty.
        expr: >-
          sum by (job) (lockd_raft_leads) != 1
          or 0 * (count by (job) (last_over_time(lockd_raft_term[1h])) unless count by (job) (lockd_raft_term))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the cluster has {{ $value }} leaders instead of 1; locks may be unavailable"
          runbook: docs/alerts.md#lockdnoleader
      - alert: LockdGroupWithoutLeader
        expr: sum by (job) (lockd_groups_led) < (max by (job) (lockd_groups_in_cluster) > 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: a Raft group has no leader (groups with a leader: {{ $value }})"
          runbook: docs/alerts.md#lockdgroupwithoutleader
      - alert: LockdCannotGrant
        # A follower that is out of service does not stop the cluster.
        expr: >-
          lockd_can_grant == 0 and (lockd_can_renew == 1 or lockd_raft_leads == 1)
          unless lockd_grace_period_left_seconds > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: a fault prevents new locks; run lockctl health"
          runbook: docs/alerts.md#lockdcannotgrant
      - alert: LockdServerDown
        expr: count by (job) (lockd_raft_term) < max by (job) (lockd_raft_members)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: a server is down (servers up: {{ $value }})"
          runbook: docs/alerts.md#lockdserverdown
      - alert: LockdServerNotCaughtUp
        expr: lockd_caught_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the server is not caught up"
          runbook: docs/alerts.md#lockdservernotcaughtup
      - alert: LockdCannotLoseServer
        # One or two voters can never lose a server.
        expr: min by (job) (lockd_can_lose_servers) == 0 and max by (job) (lockd_raft_voters) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: one more server failure can make locks unavailable"
          runbook: docs/alerts.md#lockdcannotloseserver
      - alert: LockdClusterIdChanged
        expr: max by (job) (max_over_time(lockd_cluster_id[1h])) != min by (job) (min_over_time(lockd_cluster_id[1h]))
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: the servers have reported more than one cluster id in the last hour"
          runbook: docs/alerts.md#lockdclusteridchanged
      - alert: LockdDiskFull
        expr: lockd_disk_is_full == 1 or lockd_disk_free_bytes < 1e9
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the data disk is full or has less than 1 GB free"
          runbook: docs/alerts.md#lockddiskfull
      - alert: LockdSlowDisk
        expr: histogram_quantile(0.9, sum by (job, instance, le) (rate(lockd_disk_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: p90 disk sync latency is {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#lockdslowdisk
      - alert: LockdManyElections
        expr: sum by (job) (increase(lockd_raft_elections_won_total[1h])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} leader elections in the last hour"
          runbook: docs/alerts.md#lockdmanyelections
      - alert: LockdNearLimit
        expr: >-
          lockd_sessions / lockd_sessions_limit > 0.8 or lockd_locks / lockd_locks_limit > 0.8
          or lockd_waiters / lockd_waiters_limit > 0.8 or lockd_records / lockd_records_limit > 0.8
          or lockd_jobs / lockd_jobs_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: usage is at {{ $value | humanizePercentage }} of a cluster limit"
          runbook: docs/alerts.md#lockdnearlimit
      - alert: LockdForgottenLock
        expr: max by (job) (lockd_wanted_hold_age_seconds) > 4 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: a hold without expiry is {{ $value | humanizeDuration }} old, and blocks other clients"
          runbook: docs/alerts.md#lockdforgottenlock
      - alert: LockdCertificateEnds
        expr: lockd_certificate_expiry_seconds < 14 * 86400 or lockd_authority_expiry_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the server or CA certificate expires in {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#lockdcertificateends
      - alert: LockdClientCertificateEnds
        expr: lockd_client_certificate_expiry_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a client's certificate expires in {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#lockdclientcertificateends
  # Only the leader reports jobs. last_over_time() keeps an alert firing while the leader changes, so its range must be
  # at least twice the scrape interval.
  - name: lockd-jobs
    rules:
      - alert: LockdJobFailed
        expr: max by (job, name) (last_over_time(lockd_job_failed[2m])) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the last run of {{ $labels.name }} failed"
          runbook: docs/alerts.md#lockdjobfailed
      - alert: LockdJobLate
        expr: max by (job, name) (last_over_time(lockd_job_late_seconds[2m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.name }} is late by {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#lockdjoblate
      - alert: LockdJobOverlong
        expr: >-
          max by (job, name) (
            last_over_time(lockd_job_running_seconds[2m]) and last_over_time(lockd_job_overlong[2m]) == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.name }} has been running for {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#lockdjoboverlong
      - alert: LockdJobMetricsIncomplete
        expr: min by (job) (lockd_job_metrics_complete) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: some jobs have no metrics and cannot raise alerts"
          runbook: docs/alerts.md#lockdjobmetricsincomplete
