# Alerts for Foreshard. docs/operations/metrics.md says how to install them.
# Runbook links start at the root of the archive.
groups:
  - name: foreshard-processes
    rules:
      # A process is known by what it has reported in the last day, or by the name of its scrape job.
      - alert: ForeshardProcessDown
        expr: up{job=~"(.*/)?foreshard-.*"} == 0 or (up == 0 and on (job, instance) max_over_time(foreshard_build_info[1d]))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} of {{ $labels.job }} does not answer.'
          runbook_url: docs/runbook.md#a-process-is-down

      - alert: ForeshardNoExecutor
        expr: absent(foreshard_executor_migrations)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No executor runs, so nothing moves and frozen items stay frozen.'
          runbook_url: docs/runbook.md#a-process-is-down

      # A target that leaves service discovery has no "up" any more.
      - alert: ForeshardNoSidecar
        expr: |
          count by (sidecar_region) (max_over_time(foreshard_sidecar_region[1d])) unless count by (sidecar_region) (foreshard_sidecar_region)
          or on () (count(max_over_time(foreshard_home_up[1d])) unless count(foreshard_home_up))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'No sidecar answers in {{ or $labels.sidecar_region "any region" }}.'
          runbook_url: docs/runbook.md#a-process-is-down

      - alert: ForeshardEtcdUnreachable
        expr: foreshard_etcd_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has no lease in etcd. Without one, nothing moves and caches are not used.'
          runbook_url: docs/runbook.md#a-server-is-unavailable

      # The threshold is half of etcd's default quota. Change it together with --quota-backend-bytes.
      - alert: ForeshardEtcdLarge
        expr: max(foreshard_etcd_database_bytes) > 2^30
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The database of etcd has {{ $value | humanize1024 }}B. Nothing can move once it has reached its quota.'
          runbook_url: docs/runbook.md#etcd-was-restored-or-is-full

  - name: foreshard-sidecars
    rules:
      - alert: ForeshardPartitionUnreachable
        expr: foreshard_home_up == 0 or foreshard_executor_partition_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} cannot reach the partition {{ $labels.partition }}.'
          runbook_url: docs/runbook.md#a-server-is-unavailable

      - alert: ForeshardRegionalCacheDown
        expr: foreshard_regional_cache_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The sidecar {{ $labels.instance }} cannot reach its region''s cache, so more reads go to the homes.'
          runbook_url: docs/runbook.md#a-server-is-unavailable

      # The threshold is the default of sidecar.stalenessBound. Change both together.
      - alert: ForeshardChangesLag
        expr: foreshard_changes_lag_seconds > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The sidecar {{ $labels.instance }} is behind the changes of {{ $labels.partition }}, so it does not use cached copies.'
          runbook_url: docs/runbook.md#caches-are-not-used

      - alert: ForeshardClockSkew
        expr: abs(foreshard_clock_skew_seconds) > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The clocks of {{ $labels.instance }} and the partition {{ $labels.partition }} differ by {{ $value | humanizeDuration }}.'
          runbook_url: docs/runbook.md#caches-are-not-used

      - alert: ForeshardClientErrors
        expr: rate(foreshard_sidecar_errors_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The sidecar {{ $labels.instance }} answers {{ $value | humanize }} commands per second with an error.'
          runbook_url: docs/runbook.md#clients-get-errors

      # The counter of a command appears with its first refusal, which increase() alone would miss.
      - alert: ForeshardCommandRefused
        expr: |
          increase(foreshard_sidecar_refusals_total[15m]) > 0
          or (foreshard_sidecar_refusals_total unless foreshard_sidecar_refusals_total offset 15m)
        labels: {severity: warning}
        annotations:
          summary: 'The sidecar {{ $labels.instance }} refuses the command {{ $labels.command }}, and the client may hide the error.'
          runbook_url: docs/runbook.md#clients-get-errors

      # No metric counts the keys that expire, so the day before stands in for that.
      - alert: ForeshardExpiredValuesStay
        expr: |
          sum by (partition) (increase(foreshard_sidecar_expired_erased_total[6h])) == 0
          and sum by (partition) (increase(foreshard_sidecar_expired_erased_total[1d] offset 6h)) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: 'No expired value was erased from {{ $labels.partition }} for six hours, although some were on the day before.'
          runbook_url: docs/runbook.md#expired-values-stay

      - alert: ForeshardEndedKeysStay
        expr: |
          sum by (partition) (increase(foreshard_sidecar_keys_forgotten_total[6h])) == 0
          and sum by (partition) (increase(foreshard_sidecar_keys_forgotten_total[1d] offset 6h)) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.partition }} has forgotten no key for six hours, although it did on the day before.'
          runbook_url: docs/runbook.md#expired-values-stay

      - alert: ForeshardAccessesDropped
        expr: rate(foreshard_sidecar_access_log_dropped_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The sidecar {{ $labels.instance }} drops {{ $value | humanize }} accesses per second, which the analyzer does not see.'
          runbook_url: docs/runbook.md#scores-and-moves-are-late

  - name: foreshard-executors
    rules:
      - alert: ForeshardRetirementOverdue
        expr: max(foreshard_executor_retirement_overdue_seconds) > 3 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Keys that have moved and ended should have been removed {{ $value | humanizeDuration }} ago, so etcd and the stores grow.'
          runbook_url: docs/runbook.md#ended-keys-stay-in-the-map

      # A busy executor has some item frozen at every scrape, so the rule also requires that none is committed.
      - alert: ForeshardWritesFrozen
        expr: |
          foreshard_executor_frozen > 0
          and on (job, instance) increase(foreshard_executor_pause_seconds_count[1m]) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The executor {{ $labels.instance }} has frozen items and commits none, so their writers are waiting.'
          runbook_url: docs/runbook.md#a-migration-does-not-advance

      - alert: ForeshardMigrationStuck
        expr: foreshard_executor_longest_in_state_seconds > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A migration of {{ $labels.instance }} has been in its state for {{ $value | humanizeDuration }}. It is stuck, or an operator holds it.'
          runbook_url: docs/runbook.md#a-migration-does-not-advance

      - alert: ForeshardCleanUpBlocked
        expr: foreshard_executor_blocked_cleanups > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} migrations of {{ $labels.instance }} cannot delete a copy or thaw their item.'
          runbook_url: docs/runbook.md#a-copy-that-cannot-be-deleted

      - alert: ForeshardLongPauses
        expr: histogram_quantile(0.9, sum by (le) (rate(foreshard_executor_pause_seconds_bucket[15m]))) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'One move in ten pauses writes for more than half a second.'
          runbook_url: docs/runbook.md#moves-pause-writes-for-long

      - alert: ForeshardEventsWaitForKafka
        expr: foreshard_executor_outbox_depth > 0 and deriv(foreshard_executor_outbox_depth[5m]) >= 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Kafka does not accept the events of {{ $labels.instance }}, so no migration ends.'
          runbook_url: docs/runbook.md#a-server-is-unavailable

      # The causes that are left out occur in normal operation, for example when a shadow on probation is dropped. Shadows that gave way to another move are subtracted.
      - alert: ForeshardMigrationsAborted
        expr: sum by (cause) (increase(foreshard_executor_transitions_total{to="ABORTED", cause!~"DEADLINE|NOTHING_TO_MOVE|MAP_CHANGED"}[15m]) or -increase(foreshard_executor_shadows_dropped_total{cause="ABORT_REQUESTED"}[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | printf "%.0f" }} migrations were aborted within 15 minutes, with the cause {{ $labels.cause }}.'
          runbook_url: docs/runbook.md#a-migration-was-aborted

      - alert: ForeshardPolicyViolated
        expr: max by (policy) (foreshard_executor_policy_violations) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} items or copies are where the policy {{ $labels.policy }} forbids them.'
          runbook_url: docs/runbook.md#data-stays-where-a-policy-forbids-it

      - alert: ForeshardUnreadableMigrations
        expr: foreshard_executor_unreadable_records > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} migrations can only be continued by a newer release than that of {{ $labels.instance }}.'
          runbook_url: docs/runbook.md#a-process-is-down

      - alert: ForeshardOldPause
        expr: max(foreshard_executor_pause_age_seconds) > 6 * 3600
        labels: {severity: warning}
        annotations:
          summary: 'A pause has been in force for {{ $value | humanizeDuration }}, and may have been forgotten.'
          runbook_url: docs/runbook.md#a-pause-was-forgotten

      - alert: ForeshardTaskFails
        expr: increase(foreshard_task_failures_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The task {{ $labels.task }} of {{ $labels.instance }} keeps failing.'
          runbook_url: docs/runbook.md#background-work-fails-or-hangs

      - alert: ForeshardTaskHangs
        expr: foreshard_task_progress_age_seconds and on (job, instance, task) foreshard_task_state{state="hanging"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The task {{ $labels.task }} of {{ $labels.instance }} hangs, and has made no progress for {{ $value | humanizeDuration }}.'
          runbook_url: docs/runbook.md#background-work-fails-or-hangs

      - alert: ForeshardUncaughtException
        expr: increase(foreshard_uncaught_exceptions_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Background work of {{ $labels.instance }} has thrown an exception that nothing has handled.'
          runbook_url: docs/runbook.md#background-work-fails-or-hangs

      # Every executor reads the same note in etcd. The gauge is NaN until it has done so.
      - alert: ForeshardStoreWentBack
        expr: max by (partition) (foreshard_executor_partition_gone_back == 1)
        labels: {severity: critical}
        annotations:
          summary: 'The partition {{ $labels.partition }} has gone back to an earlier state, and may lack writes and moves.'
          runbook_url: docs/runbook.md#a-store-has-lost-writes

  - name: foreshard-jobs
    rules:
      - alert: ForeshardJobMissing
        expr: |
          absent(flink_jobmanager_job_numRestarts{job_name="AccessPatternAnalyzer"})
          or absent(flink_jobmanager_job_numRestarts{job_name="MigrationPlanner"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The job {{ $labels.job_name }} does not run, or Flink is not scraped.'
          runbook_url: docs/runbook.md#scores-and-moves-are-late

      # Flink also counts the checkpoints that it skips while tasks start, so the failures have to continue. One that times out takes five minutes.
      - alert: ForeshardCheckpointsFail
        expr: |
          increase(flink_jobmanager_job_numberOfFailedCheckpoints{job_name=~"AccessPatternAnalyzer|MigrationPlanner"}[15m]) > 2
          and increase(flink_jobmanager_job_numberOfFailedCheckpoints{job_name=~"AccessPatternAnalyzer|MigrationPlanner"}[7m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Checkpoints of {{ $labels.job_name }} fail.'
          runbook_url: docs/runbook.md#scores-and-moves-are-late

      - alert: ForeshardJobRestarts
        expr: increase(flink_jobmanager_job_numRestarts{job_name=~"AccessPatternAnalyzer|MigrationPlanner"}[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: 'The job {{ $labels.job_name }} restarts again and again.'
          runbook_url: docs/runbook.md#scores-and-moves-are-late

      - alert: ForeshardJobLags
        expr: sum by (job_name) (flink_taskmanager_job_task_operator_pendingRecords{job_name=~"AccessPatternAnalyzer|MigrationPlanner"}) > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanize }} records wait for the job {{ $labels.job_name }}.'
          runbook_url: docs/runbook.md#scores-and-moves-are-late

      # The counter shows an alarm that began and ended between two scrapes. The end of an alarm raises neither metric.
      - alert: ForeshardRegionAlarm
        expr: |
          max by (logRegion, kind) (flink_taskmanager_job_task_operator_logRegion_kind_alarmLasting) > 0
          or sum by (logRegion, kind) (increase(flink_taskmanager_job_task_operator_logRegion_kind_alarmsBegun[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: 'Far more items than usual have the anomaly {{ $labels.kind }} in {{ $labels.logRegion }}.'
          runbook_url: docs/runbook.md#a-region-has-an-alarm

  # One operator of the analyzer exports these metrics. "max by" and "sum by" drop Flink's labels, which change with every restart.
  - name: foreshard-access-logs
    rules:
      # Silence only counts while another region continues, and traffic that fades out for the night does not reach 1,000 accesses in its last hour.
      - alert: ForeshardLogStopped
        expr: |
          max by (logRegion) (flink_taskmanager_job_task_operator_logRegion_silenceSeconds)
            - scalar(min(flink_taskmanager_job_task_operator_logRegion_silenceSeconds))
          > 900 + 2 * max by (logRegion) (flink_taskmanager_job_task_operator_logRegion_delaySeconds)
          and max by (logRegion) (flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour) >= 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The busy log of {{ $labels.logRegion }} has stopped, while other regions continue.'
          runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

      # This also covers a region that never had an access, and a shipper that all regions share.
      - alert: ForeshardLogSilent
        expr: max by (logRegion) (flink_taskmanager_job_task_operator_logRegion_silenceSeconds) > 86400
        for: 15m
        labels: {severity: info}
        annotations:
          summary: 'No access has come from {{ $labels.logRegion }} for more than a day.'
          runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

      # Raise the threshold if a log is late by design, as a CDN's is.
      - alert: ForeshardLogDelayed
        expr: |
          max by (logRegion) (flink_taskmanager_job_task_operator_logRegion_delaySeconds) > 600
          and max by (logRegion) (flink_taskmanager_job_task_operator_logRegion_silenceSeconds) < 900
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'The accesses of {{ $labels.logRegion }} are {{ $value | humanizeDuration }} old when the analyzer reads them.'
          runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

      - alert: ForeshardLogRejected
        expr: |
          sum by (logRegion) (increase(flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion!="_unknown"}[1h]))
          / (sum by (logRegion) (increase(flink_taskmanager_job_task_operator_logRegion_reason_rejected[1h]))
            + sum by (logRegion) (increase(flink_taskmanager_job_task_operator_logRegion_accepted[1h]))) > 0.05
          and sum by (logRegion) (increase(flink_taskmanager_job_task_operator_logRegion_reason_rejected[1h])) >= 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the records of {{ $labels.logRegion }} were rejected in the last hour.'
          runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

      - alert: ForeshardLogWithoutRegion
        expr: |
          sum(increase(flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="_unknown"}[1h]))
          / (sum(increase(flink_taskmanager_job_task_operator_logRegion_reason_rejected[1h]))
            + sum(increase(flink_taskmanager_job_task_operator_logRegion_accepted[1h]))) > 0.05
          and sum(increase(flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="_unknown"}[1h])) >= 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanizePercentage }} of all records were rejected in the last hour before their region was known.'
          runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should
