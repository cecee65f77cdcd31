# Example Prometheus alerting rules; see monitoring.md. They assume a scrape job named "stillpoint".
# Adjust the thresholds to your workload and backup schedule.
groups:
  - name: stillpoint
    rules:
      - alert: StillpointDown
        expr: up{job="stillpoint"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."

      - alert: StillpointHealthCheckFailed
        expr: stillpoint_health_status == 2
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The check '{{ $labels.check }}' fails on {{ $labels.instance }}. Run health:check."

      - alert: StillpointHealthCheckWarning
        expr: stillpoint_health_status == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The check '{{ $labels.check }}' warns on {{ $labels.instance }}. Run health:check."

      - alert: StillpointConfigurationRefused
        expr: stillpoint_configuration_problems > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A file in etc/ is not in effect on {{ $labels.instance }} and may prevent a restart. Run health:check."

      - alert: StillpointBackendDown
        expr: stillpoint_backend_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.backend_instance }} has a problem on {{ $labels.instance }}. Run instance:diag."

      - alert: StillpointMetadataStoreDown
        expr: stillpoint_metadata_store_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot read the metadata store. It serves only tables on other instances."

      - alert: StillpointWritesFailing
        expr: rate(stillpoint_backend_write_failures_total[2m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Writes to {{ $labels.backend_instance }} keep failing on {{ $labels.instance }}. See the server log."

      - alert: StillpointDatabaseRolledBack
        expr: stillpoint_backend_rolled_back == 1
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.backend_instance }} was rolled back. Writes may be lost. See health:check."

      - alert: StillpointDiskLow
        expr: stillpoint_disk_free_bytes / stillpoint_disk_size_bytes < 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.path }} on {{ $labels.instance }} is over 90% full."

      - alert: StillpointDiskUnusable
        expr: stillpoint_disk_writable == 0 or stillpoint_disk_free_bytes < 1024 * 1024
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.path }} on {{ $labels.instance }} is full or read-only."

      - alert: StillpointCertificateExpiring
        expr: stillpoint_tls_certificate_remaining_seconds < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of the {{ $labels.listener }} listener on {{ $labels.instance }} expires within 14 days."

      - alert: StillpointCertificateInvalid
        expr: stillpoint_tls_certificate_remaining_seconds <= 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A certificate of the {{ $labels.listener }} listener on {{ $labels.instance }} has expired or is not valid yet."

      - alert: StillpointCertificateFilesUnusable
        expr: stillpoint_tls_files_usable == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The TLS files of the {{ $labels.listener }} listener on {{ $labels.instance }} cannot be loaded."

      - alert: StillpointConnectionsNearLimit
        expr: stillpoint_connections_open / stillpoint_connections_limit >= 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Nearly all connections of the {{ $labels.listener }} listener on {{ $labels.instance }} are in use."

      - alert: StillpointConnectionsRejected
        expr: rate(stillpoint_connections_rejected_total[2m]) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Clients are being turned away by the {{ $labels.listener }} listener on {{ $labels.instance }}."

      - alert: StillpointMasterKeyUnusable
        expr: stillpoint_master_key_usable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The master key on {{ $labels.instance }} is wrong or unreadable. Restore it before any restart."

      - alert: StillpointServerErrors
        expr: >-
          sum by (instance) (rate(stillpoint_request_errors_total{status=~"5.."}[5m]))
          / sum by (instance) (rate(stillpoint_requests_total[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Over 1% of the requests to {{ $labels.instance }} get status 500 or 503."

      - alert: StillpointSlowRequests
        expr: >-
          histogram_quantile(0.99, sum by (backend_instance, le)
          (rate(stillpoint_request_duration_seconds_bucket{operation=~"(Get|Put|Update|Delete)Item"}[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 latency of item requests on {{ $labels.backend_instance }} is over 250 ms."

      - alert: StillpointBackendSaturated
        expr: (avg_over_time(stillpoint_backend_calls_in_flight[5m]) + avg_over_time(stillpoint_backend_calls_waiting[5m])) / stillpoint_backend_calls_limit > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.backend_instance }} is near its concurrency limit on {{ $labels.instance }}."

      - alert: StillpointTableThrottled
        expr: sum by (account, table, reason) (rate(stillpoint_table_throttles_total[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Requests for {{ $labels.table }} keep being throttled ({{ $labels.reason }}). Run top."
      - alert: StillpointDropBlocked
        expr: stillpoint_poller_oldest_drop_age_seconds > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A deleted table has not been dropped for an hour. poller:status shows the lock holder."

      - alert: StillpointJobStalled
        expr: max by (queue) (stillpoint_jobs_stalled) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A job of the queue {{ $labels.queue }} makes no progress. health:check shows its last error."

      - alert: StillpointJobStuck
        expr: max(stillpoint_jobs_with_problems) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A job has been waiting or retrying for 15 minutes. Run job:list."

      - alert: StillpointSwapLeftOpen
        expr: max by (account, table) (stillpoint_swap_age_seconds) > 7 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The swap of {{ $labels.table }} has been open for a week. Run swap:status."

      - alert: StillpointMigrationStopped
        expr: max by (account, table) (stillpoint_migration_stopped) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The copy of {{ $labels.table }} has missed changes and no longer follows its source. Run migration:status."

      # A scan is behind by nature, so it counts only if it has stalled.
      - alert: StillpointMigrationLagging
        expr: max by (account, table) (stillpoint_migration_lag_seconds > 300 and changes(stillpoint_migration_items_scanned[5m]) == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The copy of {{ $labels.table }} is over 5 minutes behind its source. Run migration:status."

      - alert: StillpointStreamLagging
        expr: max by (account, table) (stillpoint_stream_lag_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Changes to {{ $labels.table }} take over a minute to reach its stream."

      - alert: StillpointRecoveryLagging
        expr: max by (account, table) (stillpoint_pitr_lag_seconds) > 300
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The latest restorable time of {{ $labels.table }} is over 5 minutes old."

      - alert: StillpointBackupTooOld
        expr: min by (account, table) (stillpoint_backup_age_seconds) > 26 * 3600
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.table }} has had no successful backup for 26 hours."

      - alert: StillpointBackupMissing
        expr: min by (account, table) (stillpoint_backup_missing) > 0
        for: 26h
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.table }} has a backup schedule, but has had no backup for 26 hours."

      - alert: StillpointTableMismatch
        expr: max by (account, table, scope) (stillpoint_verification_mismatches) > 0
        labels: { severity: critical }
        annotations:
          summary: "The verification of {{ $labels.table }} has found mismatches; see table:verifications."

      - alert: StillpointMetricsMissing
        expr: stillpoint_metric_source_up == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot read the metrics of {{ $labels.source }}, so their alerts cannot fire."
