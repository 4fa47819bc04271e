# Alert rules for Prometheus. SelfmanPeerDown expects the scrape job to be named selfman.
groups:
  - name: selfman
    rules:
      - alert: SelfmanPeerDown
        expr: up{job="selfman"} == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "Peer {{ $labels.instance }} does not answer." }
      - alert: SelfmanMajorityLost
        expr: max by (job) (selfman_cells_unavailable) > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "A cell has lost its majority. Bring its peers back." }
      - alert: SelfmanBackupFailing
        expr: max by (job) (selfman_backup_failing) == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "The regular backup has failed or is overdue. selfman status has the reason." }
      - alert: SelfmanDiskFilling
        expr: selfman_disk_used_ratio > 0.9
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "The disk of {{ $labels.instance }} is more than 90 % full." }
      - alert: SelfmanDiskSlow
        expr: selfman_disk_sync_seconds > 0.1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "A sync takes more than 100 ms on {{ $labels.instance }}." }
      - alert: SelfmanCommandsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(selfman_command_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "One in 100 commands takes more than 500 ms at {{ $labels.instance }}." }
      - alert: SelfmanEventualWritesLost
        expr: increase(selfman_eventual_lost_total[15m]) > 0
        for: 0m
        labels: { severity: critical }
        annotations: { summary: "Peer {{ $labels.instance }} has lost eventual writes. Its log has the reason." }
      - alert: SelfmanCopiesDiffer
        expr: sum by (job) (increase(selfman_copy_differences_total[1h])) > 0
        for: 0m
        labels: { severity: warning }
        annotations: { summary: "Scrubbing has found copies that differ." }
      - alert: SelfmanApplicationFailing
        expr: sum by (job, app) (rate(selfman_app_failures_total[5m])) > 0.05 * sum by (job, app) (rate(selfman_app_requests_total[5m]))
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "More than 5 % of the requests to {{ $labels.app }} fail." }
      - alert: SelfmanJobFailed
        expr: max by (job, app, name) (selfman_app_job_failed) == 1
        for: 0m
        labels: { severity: warning }
        annotations: { summary: "The last run of the job {{ $labels.name }} of {{ $labels.app }} has failed." }
      - alert: SelfmanDatabaseUnavailable
        expr: max by (job, app, service) (selfman_data_available) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          { summary: "{{ $labels.app }}.{{ $labels.service }} has no primary. selfman apps data has the reason." }
