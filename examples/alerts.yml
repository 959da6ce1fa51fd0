# Alerts for Prometheus. Copy this file, and list it under rule_files.
# The section METRICS of lokt(5) says how to feed node_exporter. For Kubernetes see kubernetes/prometheus.yml.
groups:
  - name: lokt
    rules:
      - alert: LoktMetricsStale
        expr: time() - node_textfile_mtime_seconds{file=~".*lokt(-last)?[.]prom"} > 300
        labels: {severity: critical}
        annotations:
          summary: The mount is gone or hangs, or its metrics are not copied; run lokt doctor.

      # For the scrape job of Kubernetes.
      - alert: LoktMountDown
        expr: up{app="lokt-metrics"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: This node has no mount, or cannot be scraped; read the logs of its loktfs and lokt-metrics pods.

      - alert: LoktNotServing
        expr: min by (instance) (lokt_log_writable or lokt_cluster_state{state="serving"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: This host grants no locks; run lokt doctor.

      - alert: LoktDiskFull
        expr: lokt_log_disk_full == 1
        labels: {severity: warning}
        annotations:
          summary: The state directory's disk is full, and history is given up; free some space.

      - alert: LoktSessionLost
        expr: increase(lokt_cluster_sessions_lost_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: This host has lost its holds; check its jobs, and read the daemon's messages.

      # Set the limit above your longest job and lease. In a cluster it fires for each host.
      # List the locks that are held for good, as kubernetes/deployment.yaml holds "worker".
      # The second line is for daemons before 0.4.0, which name no lock.
      - alert: LoktHolderStuck
        expr: >-
          (lokt_long_hold_seconds{name!~"worker|leader"}
          or (lokt_oldest_hold_seconds unless ignoring (name) lokt_long_hold_seconds)) > 6 * 3600
        labels: {severity: warning}
        annotations:
          summary: '{{ or $labels.name "A lock" }} is held for over 6 hours; run lokt status, and lokt why with its name.'

      # For any job, for an hour. It fires once for a cluster.
      - alert: LoktJobFailed
        expr: >-
          increase(lokt_jobs_failed_total{lokt_cluster=""}[1h]) > 0
          or max by (lokt_cluster) (increase(lokt_jobs_failed_total{lokt_cluster!=""}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A job has failed; run lokt stats --since 1h.

      # These two need `lokt last --metrics NAME...` in lokt-last.prom, or LOKT_JOBS in kubernetes/metrics.yaml.
      # They also see a job that has lost its hold.
      - alert: LoktLastRunFailed
        expr: lokt_last_status == 2
        labels: {severity: warning}
        annotations:
          summary: The last run of {{ $labels.name }} has failed; run lokt last with that name.

      # Set the limit above the period of your jobs. A job without a known success has 0, and fires too.
      # A new node of Kubernetes has no history, so there the latest success of any node counts.
      - alert: LoktJobMissing
        expr: >-
          time() - (lokt_last_success_timestamp_seconds{app!="lokt-metrics"}
          or max by (name) (lokt_last_success_timestamp_seconds{app="lokt-metrics"})) > 26 * 3600
        labels: {severity: critical}
        annotations:
          summary: No run of {{ $labels.name }} has succeeded for 26 hours; run lokt last with that name.

      # These fire once for a cluster. The median leaves out hosts that are cut off.
      - alert: LoktEtcdMemberDown
        expr: quantile by (lokt_cluster) (0.5, lokt_etcd_members - lokt_etcd_members_healthy) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member of etcd is down or has no leader; run lokt status --hosts.

      - alert: LoktEtcdFilling
        expr: max by (lokt_cluster) (lokt_etcd_used_bytes / lokt_etcd_quota_bytes) > 0.6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Writes to files fail at 75 % of etcd's quota; compact etcd, or raise the quota.

      - alert: LoktEtcdAlarm
        expr: max by (lokt_cluster) (lokt_etcd_members_alarmed) > 0
        labels: {severity: critical}
        annotations:
          summary: etcd is full or corrupt, and commits nothing; run lokt doctor.

      - alert: LoktCertificateExpires
        expr: min by (lokt_cluster) (lokt_etcd_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate of a host, of a member of etcd or of their CA expires within 14 days; renew it.
