# Prometheus alerting rules; see docs/operating/monitoring.md. Each deployment needs a scrape job of its own, whose
# name starts with "stillpoint". Adjust the thresholds to your workload and backup schedule.
#
# One cause gives one alert. The rules name the causes, record what those affect, and then alert on the symptoms that
# remain. Keep them in one group and in this order, so that each sees the current results of those above it.
groups:
  - name: stillpoint
    rules:
      # --- Causes. Five changes are a third outage, which pages however short it is. ---

      - alert: StillpointDown
        expr: up{job=~"stillpoint.*"} == 0 or changes(up{job=~"stillpoint.*"}[15m]) >= 5
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}, or keeps losing it."

      # Service discovery forgets a deleted server, which then has no series "up".
      - alert: StillpointNoServers
        expr: count by (job) (max_over_time(up{job=~"stillpoint.*"}[1d])) unless on (job) up
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus finds no server of {{ $labels.job }}."

      - record: stillpoint:unusable_path
        expr: stillpoint_disk_writable == 0 or stillpoint_disk_free_bytes < 1024 * 1024

      # A disk that holds only the backup store pages as that store.
      - alert: StillpointDiskUnusable
        expr: group by (job, instance) (stillpoint:unusable_path unless stillpoint_backup_store_up == 0)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A disk of {{ $labels.instance }} is full or read-only. Run health:check."

      # A server that starts opens no other instance before its home.
      - record: stillpoint:instance_up
        expr: |-
          min by (job, backend_instance) (
            label_replace(stillpoint_metadata_store_up, "home", "true", "", "")
            or (stillpoint_backend_up unless on (job, instance) stillpoint_health_status{check="startup"} > 0))

      # Restarts do not count as short outages, or replacing three servers would page.
      - record: stillpoint:instance_down
        expr: |-
          stillpoint:instance_up == 0
          or group by (job, backend_instance) (stillpoint:unusable_path{backend_instance!=""})
          or (changes(stillpoint:instance_up[15m]) >= 5
            unless on (job) max_over_time(stillpoint_health_status{check="startup"}[15m]) > 0)

      - alert: StillpointDatabaseDown
        expr: |-
          stillpoint:instance_down
          unless on (job, backend_instance) stillpoint:unusable_path
          unless on (job, backend_instance) (stillpoint_backend_colocated
            and on (job, with) label_replace(stillpoint:instance_down, "with", "$1", "backend_instance", "(.*)"))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.backend_instance }} is unavailable to one or more servers, or keeps failing. Run instance:diag."

      # The effects of an outage outlast it, in backlogs and in rates over five minutes.
      - record: stillpoint:instance_recently_down
        expr: |-
          group by (job, backend_instance) (
            stillpoint:instance_down
            or (max_over_time(stillpoint:instance_down[6m])
              and on (job) max_over_time(ALERTS{alertname=~"Stillpoint(DatabaseDown|DiskUnusable)", alertstate="firing"}[6m])))

      - alert: StillpointWritesFailing
        expr: |-
          sum by (job, backend_instance) (rate(stillpoint_backend_write_failures_total[2m])) > 0
          unless stillpoint:instance_recently_down
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "Writes to {{ $labels.backend_instance }} keep failing. Run health:check."

      - alert: StillpointDatabaseRolledBack
        expr: max by (job, backend_instance) (stillpoint_backend_rolled_back) == 1
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.backend_instance }} was rolled back. Writes may be lost. See health:check."

      # After a rollback of the home, servers refuse the store until they have taken it over.
      - alert: StillpointBackupStoreDown
        expr: |-
          group by (job) (stillpoint_backup_store_up == 0 or changes(stillpoint_backup_store_up[15m]) >= 5)
          unless on (job) (stillpoint_backend_rolled_back == 1 and stillpoint_metadata_store_up)
          unless on (job) (stillpoint:unusable_path and stillpoint_backup_store_up
            and on (job, instance) ALERTS{alertname="StillpointDiskUnusable"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The backup store is unusable, or keeps failing. Backups and archives wait. Run health:check."

      - alert: StillpointDiskLow
        expr: |-
          min by (job, instance) (
            stillpoint_disk_free_bytes / stillpoint_disk_size_bytes < 0.1
            unless stillpoint_disk_free_bytes < 1024 * 1024 unless stillpoint_backup_store_up == 0)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A disk of {{ $labels.instance }} is over 90% full. Run health:check."

      # Servers usually share their certificates, keys and files. server:list shows which are affected.
      - alert: StillpointCertificateInvalid
        expr: min by (job) (stillpoint_tls_certificate_remaining_seconds) <= 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A TLS certificate has expired or is not valid yet. Run server:list."

      - alert: StillpointCertificateExpiring
        expr: min by (job) (stillpoint_tls_certificate_remaining_seconds > 0) < 14 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A TLS certificate expires within 14 days. Run server:list."

      - alert: StillpointCertificateFilesUnusable
        expr: min by (job) (stillpoint_tls_files_usable) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A server cannot load its TLS files. Run server:list."

      - alert: StillpointMasterKeyUnusable
        expr: min by (job) (stillpoint_master_key_usable) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A server's master key is wrong or unreadable. Restore it before any restart. Run server:list."

      - alert: StillpointConfigurationRefused
        expr: max by (job) (stillpoint_configuration_problems) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A file in etc/ is not in effect and may prevent a restart. Run server:list."

      - alert: StillpointConnectionsRejected
        expr: rate(stillpoint_connections_rejected_total[2m]) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Clients are being turned away by the {{ $labels.listener }} listener on {{ $labels.instance }}."

      - alert: StillpointConnectionsNearLimit
        expr: |-
          stillpoint_connections_open / stillpoint_connections_limit >= 0.9
          unless rate(stillpoint_connections_rejected_total[2m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Nearly all connections of the {{ $labels.listener }} listener on {{ $labels.instance }} are in use."

      - alert: StillpointMigrationStopped
        expr: max by (job, account, table) (stillpoint_migration_stopped) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The copy of {{ $labels.table }} has missed changes and no longer follows its source. Run migration:status."

      - alert: StillpointTableMismatch
        expr: max by (job, account, table, scope) (stillpoint_verification_mismatches) > 0
        labels: { severity: critical }
        annotations:
          summary: "The verification of {{ $labels.table }} has found mismatches; see table:verifications."

      - alert: StillpointSwapLeftOpen
        expr: max by (job, account, table) (stillpoint_swap_age_seconds) > 7 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The swap of {{ $labels.table }} has been open for a week. Run swap:status."

      # --- What the causes affect ---

      - record: stillpoint:affected_instance
        expr: |-
          group by (job, backend_instance) (
            stillpoint:instance_recently_down
            or max_over_time(ALERTS{alertname="StillpointWritesFailing", alertstate="firing"}[6m]))

      - record: stillpoint:affected_home
        expr: group by (job) (stillpoint:affected_instance and on (job, backend_instance) stillpoint_metadata_store_up)

      - record: stillpoint:affected_table
        expr: group by (job, account, table) (stillpoint_placement and on (job, backend_instance) stillpoint:affected_instance)

      - record: stillpoint:affected_backups
        expr: |-
          group by (job) (
            stillpoint:affected_home or stillpoint_backup_store_up == 0
            or max_over_time(ALERTS{alertname="StillpointBackupStoreDown", alertstate="firing"}[6m]))

      - record: stillpoint:affected_jobs
        expr: group by (job) (stillpoint:affected_instance or stillpoint:affected_backups)

      # --- Symptoms without such a cause ---

      - alert: StillpointTablesFailing
        expr: |-
          count by (job, backend_instance) (stillpoint_table_failing)
          unless on (job, backend_instance) stillpoint:affected_instance
          unless on (job, backend_instance) ALERTS{alertname="StillpointWritesFailing"}
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Requests for a table on {{ $labels.backend_instance }} keep failing. Run health:check."

      # During an outage, only the item requests of the other instances count.
      - alert: StillpointServerErrors
        expr: |-
          sum by (job) (
            rate(stillpoint_request_errors_total{status=~"5.."}[5m])
            unless on (job, backend_instance) (stillpoint:affected_instance
              or max_over_time(ALERTS{alertname="StillpointTablesFailing", alertstate="firing"}[6m]))
            unless ((stillpoint_request_errors_total{backend_instance=""}
                or stillpoint_request_errors_total{operation!~"(Get|Put|Update|Delete)Item|Query|Scan"})
              and on (job) stillpoint:affected_instance)
            unless (stillpoint_request_errors_total{operation=~".*(Backup|PointInTime).*"}
              and on (job) stillpoint:affected_backups))
          / sum by (job) (rate(stillpoint_requests_total[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Over 1% of the requests get status 500 or 503."

      - alert: StillpointSlowRequests
        expr: |-
          histogram_quantile(0.99, sum by (job, backend_instance, le) (rate(
            stillpoint_request_duration_seconds_bucket{operation=~"(Get|Put|Update|Delete)Item", backend_instance!=""}[5m]))) > 0.25
          unless on (job, backend_instance) stillpoint:affected_instance
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 latency of item requests on {{ $labels.backend_instance }} is over 250 ms."

      - alert: StillpointBackendSaturated
        expr: |-
          max by (job, backend_instance) (
            (avg_over_time(stillpoint_backend_calls_in_flight[5m]) + avg_over_time(stillpoint_backend_calls_waiting[5m]))
            / stillpoint_backend_calls_limit) > 0.8
          unless on (job, backend_instance) stillpoint:affected_instance
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.backend_instance }} is near its concurrency limit."

      - alert: StillpointDatabaseWarning
        expr: |-
          max by (job, backend_instance) (stillpoint_backend_warnings) > 0
          unless on (job, backend_instance) stillpoint:affected_instance
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The database of {{ $labels.backend_instance }} needs attention. Run instance:diag."

      - alert: StillpointTableThrottled
        expr: |-
          sum by (job, account, table, reason) (rate(stillpoint_table_throttles_total[5m])) > 1
          unless on (job, account, table) stillpoint:affected_table
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Requests for {{ $labels.table }} keep being throttled ({{ $labels.reason }}). Run top."

      - alert: StillpointDropBlocked
        expr: |-
          max by (job) (stillpoint_poller_oldest_drop_age_seconds) > 3600
          unless on (job) stillpoint:affected_instance
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A deleted table has not been dropped for an hour. poller:status shows the lock holder."

      - alert: StillpointJobStalled
        expr: |-
          max by (job, queue) (stillpoint_jobs_stalled) > 0
          unless on (job) stillpoint:affected_jobs
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A job of the queue {{ $labels.queue }} makes no progress. health:check shows its last error."

      - alert: StillpointJobStuck
        expr: |-
          max by (job) (stillpoint_jobs_with_problems) > 0
          unless on (job) stillpoint_jobs_stalled > 0
          unless on (job) stillpoint:affected_jobs
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A job has been waiting or retrying for 15 minutes. Run job:list."

      # A scan is behind by nature, so it counts only if it has stalled.
      - alert: StillpointMigrationLagging
        expr: |-
          max by (job, account, table) (
            stillpoint_migration_lag_seconds > 300 and changes(stillpoint_migration_items_scanned[5m]) == 0
            unless stillpoint_migration_stopped > 0)
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_home
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The copy of {{ $labels.table }} is over 5 minutes behind its source. Run migration:status."

      - alert: StillpointStreamLagging
        expr: |-
          max by (job, account, table) (stillpoint_stream_lag_seconds) > 60
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_home
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Changes to {{ $labels.table }} take over a minute to reach its stream."

      # Expiry that has stopped altogether is a stalled job.
      - alert: StillpointExpiryLagging
        expr: |-
          max by (job, account, table) (stillpoint_ttl_lag_seconds) > 600
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_home
          unless on (job) stillpoint_jobs_stalled{queue="local"} > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "Expired items of {{ $labels.table }} wait over 10 minutes for their deletion. Run job:list."

      # The check "change logs" reports a trim that fails.
      - alert: StillpointTrimLagging
        expr: |-
          max by (job, account, table) (stillpoint_trim_lag_seconds) > 3600
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_home
          unless on (job) stillpoint_health_status{check="change logs"} > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The removal of old change records of {{ $labels.table }} is not keeping up. Watch the database's disk."

      - alert: StillpointTokenSweepLagging
        expr: |-
          max by (job) (stillpoint_token_lag_seconds) > 3600
          unless on (job) stillpoint:affected_instance
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The removal of expired request tokens is not keeping up. Watch the database's disk."

      - alert: StillpointRecoveryLagging
        expr: |-
          max by (job, account, table) (stillpoint_pitr_lag_seconds) > 300
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_backups
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The latest restorable time of {{ $labels.table }} is over 5 minutes old."

      - alert: StillpointBackupTooOld
        expr: |-
          min by (job, account, table) (stillpoint_backup_age_seconds) > 26 * 3600
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_backups
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.table }} has had no successful backup for 26 hours."

      # With "for: 26h", each short outage would start the wait again.
      - alert: StillpointBackupMissing
        expr: |-
          min by (job, account, table) (stillpoint_backup_missing) > 0
          and on (job, account, table) max_over_time(stillpoint_backup_missing[1h] offset 26h) > 0
          unless on (job, account, table) stillpoint:affected_table
          unless on (job) stillpoint:affected_backups
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.table }} has a backup schedule, but has had no backup for 26 hours."

      - alert: StillpointMetricsMissing
        expr: |-
          group by (job, source) (
            stillpoint_metric_source_up == 0
            unless on (job, instance) stillpoint_health_status{check="engine"} > 0
            unless (stillpoint_metric_source_up{source=~"poller|swaps|Job.*|VerificationAdmin|(Archive|Backup|Migration|Trigger)Monitor"}
              and on (job) stillpoint:affected_instance))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A server cannot read the metrics of {{ $labels.source }}, so their alerts cannot fire."

      # The health checks that no alert above accounts for. Those in the first line have alerts of their own.
      - record: stillpoint:unexplained_check
        expr: |-
          max by (job, check) (
            stillpoint_health_status{check!~"certificates|configuration|connections|databases|instances|writes"} > 0
            unless (stillpoint_health_status{check!="engine"}
              and on (job, instance) stillpoint_health_status{check="engine"} > 0)
            unless (stillpoint_health_status{check=~"deployment|metadata store|servers|startup|timelines"}
              and on (job) stillpoint:affected_home)
            unless (stillpoint_health_status{check=~"background work|change logs|migrations|name registry|shared instances|stranded tables|tables|triggers"}
              and on (job) stillpoint:affected_instance)
            unless (stillpoint_health_status{check=~"backups|jobs|point-in-time recovery|verification"}
              and on (job) stillpoint:affected_jobs)
            unless (stillpoint_health_status{check="servers"}
              and on (job) up == 0)
            unless (stillpoint_health_status{check=~"access keys|deployment|servers|startup"}
              and on (job) ALERTS{alertname="StillpointMasterKeyUnusable"})
            unless (stillpoint_health_status{check="timelines"}
              and on (job) ALERTS{alertname=~"Stillpoint(DatabaseRolledBack|DiskUnusable|WritesFailing)"})
            unless (stillpoint_health_status{check="tables"}
              and on (job) stillpoint_table_failing)
            unless (stillpoint_health_status{check="disk space"}
              and on (job) ALERTS{alertname=~"Stillpoint(Disk.*|BackupStoreDown)"})
            unless (stillpoint_health_status{check="jobs"}
              and on (job) ALERTS{alertname="StillpointJobStalled"})
            unless (stillpoint_health_status{check="change logs"}
              and on (job) ALERTS{alertname="StillpointStreamLagging"})
            unless (stillpoint_health_status{check="point-in-time recovery"}
              and on (job) ALERTS{alertname="StillpointRecoveryLagging"})
            unless (stillpoint_health_status{check="migrations"}
              and on (job) ALERTS{alertname=~"StillpointMigration(Lagging|Stopped)"})
            unless (stillpoint_health_status{check="verification"}
              and on (job) ALERTS{alertname="StillpointTableMismatch"}))

      # A server that drains fails the check "endpoint", so keep "for" longer than the drain.
      - alert: StillpointHealthCheckFailed
        expr: stillpoint:unexplained_check == 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The check '{{ $labels.check }}' fails. Run health:check and server:list."

      - alert: StillpointHealthCheckWarning
        expr: stillpoint:unexplained_check == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The check '{{ $labels.check }}' warns. Run health:check and server:list."
