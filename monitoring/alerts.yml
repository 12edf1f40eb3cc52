# Rules for Prometheus, over the job that scrapes /metrics of every server. docs/alerts.md has a section for each.
groups:
  - name: lockd
    rules:
      - alert: LockdNoLeader
        # The second part: no server answers, so there is nothing to add up.
        expr: >-
          sum by (job) (lockd_raft_leads) != 1
          or 0 * (count by (job) (last_over_time(lockd_raft_term[1h])) unless count by (job) (lockd_raft_term))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} servers lead, and nobody gets a lock unless it is one"
          runbook: docs/alerts.md#lockdnoleader
      - alert: LockdGroupWithoutLeader
        expr: sum by (job) (lockd_groups_led) < (max by (job) (lockd_groups_in_cluster) > 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }}: only {{ $value }} of its Raft groups have a leader"
          runbook: docs/alerts.md#lockdgroupwithoutleader
      - alert: LockdServerDown
        expr: count by (job) (lockd_raft_term) < max by (job) (lockd_raft_members)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: only {{ $value }} of its servers answer"
          runbook: docs/alerts.md#lockdserverdown
      - alert: LockdDiskFull
        expr: lockd_disk_is_full == 1 or lockd_disk_free_bytes < 1e9
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: its disk has no room for much longer"
          runbook: docs/alerts.md#lockddiskfull
      - alert: LockdSlowDisk
        expr: histogram_quantile(0.9, sum by (job, instance, le) (rate(lockd_disk_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: one write in ten takes {{ $value | humanizeDuration }} or more"
          runbook: docs/alerts.md#lockdslowdisk
      - alert: LockdManyElections
        expr: sum by (job) (increase(lockd_raft_elections_won_total[1h])) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: another server has begun to lead {{ $value | humanize }} times in an hour"
          runbook: docs/alerts.md#lockdmanyelections
      - alert: LockdNearLimit
        expr: >-
          lockd_sessions / lockd_sessions_limit > 0.8 or lockd_locks / lockd_locks_limit > 0.8
          or lockd_waiters / lockd_waiters_limit > 0.8 or lockd_records / lockd_records_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of a bound are used"
          runbook: docs/alerts.md#lockdnearlimit
      - alert: LockdCertificateEnds
        expr: lockd_certificate_expiry_seconds < 14 * 86400 or lockd_authority_expiry_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a certificate ends in {{ $value | humanizeDuration }}"
          runbook: docs/alerts.md#lockdcertificateends
