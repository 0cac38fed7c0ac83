# Unit tests of the alerts, for "promtool test rules". Each has a series that must fire and one that must not.
rule_files: [../../../../../../distribution/src/main/monitoring/alerts.yml]
evaluation_interval: 15s

tests:
  - name: a partition is reported after a minute, and a short failure is not
    interval: 15s
    input_series:
      - {series: 'foreshard_home_up{instance="eu", partition="us-1"}', values: '1 0x20'}
      - {series: 'foreshard_home_up{instance="eu", partition="eu-1"}', values: '1 1 1 1 1 1 0 0 0 1x10'}
    alert_rule_test:
      - {eval_time: 1m, alertname: ForeshardPartitionUnreachable, exp_alerts: []}
      - eval_time: 2m
        alertname: ForeshardPartitionUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, instance: eu, partition: us-1}
            exp_annotations:
              summary: eu cannot reach the partition us-1.
              runbook_url: docs/runbook.md#a-server-is-unavailable

  - name: frozen items are reported only if their executor commits none
    interval: 15s
    input_series:
      - {series: 'foreshard_executor_frozen{job="e", instance="busy"}', values: '3x20'}
      - {series: 'foreshard_executor_pause_seconds_count{job="e", instance="busy"}', values: '0+250x20'}
      - {series: 'foreshard_executor_frozen{job="e", instance="stuck"}', values: '1x20'}
      - {series: 'foreshard_executor_pause_seconds_count{job="e", instance="stuck"}', values: '7x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ForeshardWritesFrozen
        exp_alerts:
          - exp_labels: {severity: critical, job: e, instance: stuck}
            exp_annotations:
              summary: The executor stuck has frozen items and commits none, so their writers are waiting.
              runbook_url: docs/runbook.md#a-migration-does-not-advance

  - name: a clock that is behind counts too
    interval: 1m
    input_series:
      - {series: 'foreshard_clock_skew_seconds{instance="eu", partition="us-1"}', values: '-0.5x10'}
      - {series: 'foreshard_clock_skew_seconds{instance="eu", partition="eu-1"}', values: '0.1x10'}
    alert_rule_test:
      - eval_time: 6m
        alertname: ForeshardClockSkew
        exp_alerts:
          - exp_labels: {severity: warning, instance: eu, partition: us-1}
            exp_annotations:
              summary: The clocks of eu and the partition us-1 differ by 500ms.
              runbook_url: docs/runbook.md#caches-are-not-used

  - name: aborts of normal operation are left out
    interval: 1m
    input_series:
      - {series: 'foreshard_executor_transitions_total{to="ABORTED", cause="DEADLINE"}', values: '0+50x20'}
      - {series: 'foreshard_executor_transitions_total{to="ABORTED", cause="STORE_FAILED"}', values: '0+2x20'}
      - {series: 'foreshard_executor_transitions_total{to="ABORTED", cause="ABORT_REQUESTED"}', values: '0+9x20'}
      - {series: 'foreshard_executor_shadows_dropped_total{cause="ABORT_REQUESTED"}', values: '0+9x20'}
    alert_rule_test:
      - eval_time: 20m
        alertname: ForeshardMigrationsAborted
        exp_alerts:
          - exp_labels: {severity: warning, cause: STORE_FAILED}
            exp_annotations:
              summary: 30 migrations were aborted within 15 minutes, with the cause STORE_FAILED.
              runbook_url: docs/runbook.md#a-migration-was-aborted

  - name: the first aborts of a cause are reported, because executors export its counter from zero
    interval: 1m
    input_series:
      - {series: 'foreshard_executor_transitions_total{to="ABORTED", cause="STORE_REFUSED"}', values: '0x19 50x20'}
    alert_rule_test:
      - {eval_time: 19m, alertname: ForeshardMigrationsAborted, exp_alerts: []}
      - eval_time: 21m
        alertname: ForeshardMigrationsAborted
        exp_alerts:
          - exp_labels: {severity: warning, cause: STORE_REFUSED}
            exp_annotations:
              summary: 50 migrations were aborted within 15 minutes, with the cause STORE_REFUSED.
              runbook_url: docs/runbook.md#a-migration-was-aborted

  - name: the first refusal of a command is reported, although its counter appears only then
    interval: 1m
    input_series:
      - {series: 'foreshard_sidecar_refusals_total{instance="eu", command="keys"}', values: '_x19 1x20'}
      - {series: 'foreshard_sidecar_refusals_total{instance="eu", command="sort"}', values: '4x40'}
    alert_rule_test:
      - eval_time: 25m
        alertname: ForeshardCommandRefused
        exp_alerts:
          - exp_labels: {severity: warning, instance: eu, command: keys}
            exp_annotations:
              summary: The sidecar eu refuses the command keys, and the client may hide the error.
              runbook_url: docs/runbook.md#clients-get-errors

  - name: only the loss of the last executor is critical
    interval: 1m
    input_series:
      - {series: 'foreshard_executor_migrations{instance="one"}', values: '0 0 stale'}
      - {series: 'foreshard_executor_migrations{instance="two"}', values: '0x5 stale'}
    alert_rule_test:
      - {eval_time: 5m, alertname: ForeshardNoExecutor, exp_alerts: []}
      - eval_time: 8m
        alertname: ForeshardNoExecutor
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No executor runs, so nothing moves and frozen items stay frozen.
              runbook_url: docs/runbook.md#a-process-is-down

  - name: a partition that no client needs just now is reported by the executors
    interval: 15s
    input_series:
      - {series: 'foreshard_home_up{instance="eu", partition="us-1"}', values: '1x20'}
      - {series: 'foreshard_executor_partition_up{instance="executor", partition="us-1"}', values: '1 0x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ForeshardPartitionUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, instance: executor, partition: us-1}
            exp_annotations:
              summary: executor cannot reach the partition us-1.
              runbook_url: docs/runbook.md#a-server-is-unavailable

  - name: a job that is gone is reported while the other one runs
    interval: 1m
    input_series:
      - {series: 'flink_jobmanager_job_numRestarts{job_name="AccessPatternAnalyzer"}', values: '0x20'}
      - {series: 'flink_jobmanager_job_numRestarts{job_name="MigrationPlanner"}', values: '0 0 stale'}
    alert_rule_test:
      - eval_time: 15m
        alertname: ForeshardJobMissing
        exp_alerts:
          - exp_labels: {severity: warning, job_name: MigrationPlanner}
            exp_annotations:
              summary: The job MigrationPlanner does not run, or Flink is not scraped.
              runbook_url: docs/runbook.md#scores-and-moves-are-late

  - name: a busy log that stops is reported, but neither a quiet night nor the pause between two batches is
    interval: 1m
    input_series:
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="running"}', values: '1x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="running"}', values: '1x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour{logRegion="running"}', values: '5000x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="stopped"}', values: '0+60x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="stopped"}', values: '1x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour{logRegion="stopped"}', values: '5000x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="night"}', values: '0+60x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="night"}', values: '1x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour{logRegion="night"}', values: '40x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="hourly"}', values: '0+60x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="hourly"}', values: '1800x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour{logRegion="hourly"}', values: '5000x40'}
    alert_rule_test:
      - {eval_time: 15m, alertname: ForeshardLogStopped, exp_alerts: []}
      - eval_time: 40m
        alertname: ForeshardLogStopped
        exp_alerts:
          - exp_labels: {severity: warning, logRegion: stopped}
            exp_annotations:
              summary: The busy log of stopped has stopped, while other regions continue.
              runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

  - name: regions that fall silent together are only reported after a day
    interval: 1m
    input_series:
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="eu"}', values: '86000+60x30'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="eu"}', values: '1x30'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour{logRegion="eu"}', values: '5000x30'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="us"}', values: '85500+60x30'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="us"}', values: '1x30'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_acceptedInLastActiveHour{logRegion="us"}', values: '5000x30'}
    alert_rule_test:
      - {eval_time: 25m, alertname: ForeshardLogStopped, exp_alerts: []}
      - eval_time: 25m
        alertname: ForeshardLogSilent
        exp_alerts:
          - exp_labels: {severity: info, logRegion: eu}
            exp_annotations:
              summary: No access has come from eu for more than a day.
              runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

  - name: a log that stays late is reported, and old logs that were added once are not
    interval: 1m
    input_series:
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="late"}', values: '5x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="late"}', values: '1200x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="punctual"}', values: '5x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="punctual"}', values: '10x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_silenceSeconds{logRegion="backfill"}', values: '0+60x40'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_delaySeconds{logRegion="backfill"}', values: '90000x40'}
    alert_rule_test:
      - eval_time: 35m
        alertname: ForeshardLogDelayed
        exp_alerts:
          - exp_labels: {severity: warning, logRegion: late}
            exp_annotations:
              summary: The accesses of late are 20m 0s old when the analyzer reads them.
              runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

  - name: a large share of rejected records is reported, and a small share or a small number is not
    interval: 1m
    input_series:
      - {series: 'flink_taskmanager_job_task_operator_logRegion_accepted{logRegion="eu"}', values: '0+80x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="eu", reason="TOO_LATE"}', values: '0+15x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="eu", reason="EMPTY"}', values: '0+5x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_accepted{logRegion="us"}', values: '0+790x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="us", reason="EMPTY"}', values: '0+9x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_accepted{logRegion="ap"}', values: '0x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="ap", reason="EMPTY"}', values: '0+1x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_accepted{logRegion="_unknown"}', values: '0x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="_unknown", reason="UNKNOWN_REGION"}', values: '0+100x90'}
    alert_rule_test:
      - eval_time: 80m
        alertname: ForeshardLogRejected
        exp_alerts:
          - exp_labels: {severity: warning, logRegion: eu}
            exp_annotations:
              summary: 20% of the records of eu were rejected in the last hour.
              runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should
      - eval_time: 80m
        alertname: ForeshardLogWithoutRegion
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 10% of all records were rejected in the last hour before their region was known.
              runbook_url: docs/runbook.md#a-log-does-not-arrive-as-it-should

  - name: a few records without a region among many are not reported
    interval: 1m
    input_series:
      - {series: 'flink_taskmanager_job_task_operator_logRegion_accepted{logRegion="eu"}', values: '0+1000x90'}
      - {series: 'flink_taskmanager_job_task_operator_logRegion_reason_rejected{logRegion="_unknown", reason="UNKNOWN_REGION"}', values: '0+10x90'}
    alert_rule_test:
      - {eval_time: 80m, alertname: ForeshardLogWithoutRegion, exp_alerts: []}

  - name: a task that keeps failing is reported, and one that failed briefly is not
    interval: 1m
    input_series:
      - {series: 'foreshard_task_failures_total{instance="one", task="recovery"}', values: '0+30x30'}
      - {series: 'foreshard_task_failures_total{instance="one", task="default-rule"}', values: '0x15 5x15'}
    alert_rule_test:
      - eval_time: 19m
        alertname: ForeshardTaskFails
        exp_alerts:
          - exp_labels: {severity: warning, instance: one, task: recovery}
            exp_annotations:
              summary: The task recovery of one keeps failing.
              runbook_url: docs/runbook.md#background-work-fails-or-hangs

  - name: a task that hangs is reported, and one that fails or works for long is not
    interval: 1m
    input_series:
      - {series: 'foreshard_task_state{instance="one", task="recovery", state="hanging"}', values: '_x10 1x10'}
      - {series: 'foreshard_task_progress_age_seconds{instance="one", task="recovery"}', values: '0+60x20'}
      - {series: 'foreshard_task_state{instance="two", task="recovery", state="failing"}', values: '1x20'}
      - {series: 'foreshard_task_progress_age_seconds{instance="two", task="recovery"}', values: '0+60x20'}
      - {series: 'foreshard_task_state{instance="one", task="policy-enforcer", state="running"}', values: '1x20'}
      - {series: 'foreshard_task_progress_age_seconds{instance="one", task="policy-enforcer"}', values: '300x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: ForeshardTaskHangs, exp_alerts: []}
      - eval_time: 12m
        alertname: ForeshardTaskHangs
        exp_alerts:
          - exp_labels: {severity: warning, instance: one, task: recovery}
            exp_annotations:
              summary: The task recovery of one hangs, and has made no progress for 12m 0s.
              runbook_url: docs/runbook.md#background-work-fails-or-hangs

  - name: a single uncaught exception is reported for a while
    interval: 1m
    input_series:
      - {series: 'foreshard_uncaught_exceptions_total{instance="one"}', values: '0x4 1x25'}
      - {series: 'foreshard_uncaught_exceptions_total{instance="two"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 6m
        alertname: ForeshardUncaughtException
        exp_alerts:
          - exp_labels: {severity: warning, instance: one}
            exp_annotations:
              summary: Background work of one has thrown an exception that nothing has handled.
              runbook_url: docs/runbook.md#background-work-fails-or-hangs
      - {eval_time: 25m, alertname: ForeshardUncaughtException, exp_alerts: []}

  - name: a store that has gone back is reported once, until it is reconciled
    interval: 1m
    input_series:
      - {series: 'foreshard_executor_partition_gone_back{instance="one", partition="eu-1"}', values: '0 1x5 0x5'}
      - {series: 'foreshard_executor_partition_gone_back{instance="two", partition="eu-1"}', values: '0 1x5 0x5'}
      - {series: 'foreshard_executor_partition_gone_back{instance="one", partition="us-1"}', values: 'NaN NaN NaN 0x9'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ForeshardStoreWentBack
        exp_alerts:
          - exp_labels: {severity: critical, partition: eu-1}
            exp_annotations:
              summary: The partition eu-1 has gone back to an earlier state, and may lack writes and moves.
              runbook_url: docs/runbook.md#a-store-has-lost-writes
      - {eval_time: 9m, alertname: ForeshardStoreWentBack, exp_alerts: []}

  - name: a pause is reported once after six hours, until it is lifted
    interval: 1m
    input_series:
      - {series: 'foreshard_executor_pause_age_seconds{instance="one"}', values: '21000+60x20 0x10'}
      - {series: 'foreshard_executor_pause_age_seconds{instance="two"}', values: '21000+60x20 0x10'}
    alert_rule_test:
      - {eval_time: 10m, alertname: ForeshardOldPause, exp_alerts: []}
      - eval_time: 15m
        alertname: ForeshardOldPause
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A pause has been in force for 6h 5m 0s, and may have been forgotten.
              runbook_url: docs/runbook.md#a-pause-was-forgotten
      - {eval_time: 25m, alertname: ForeshardOldPause, exp_alerts: []}

  - name: the only sidecar leaves service discovery
    interval: 1m
    input_series:
      - {series: 'foreshard_home_up{job="foreshard-sidecars", instance="a", partition="eu-1"}', values: '1 1 1 stale'}
    alert_rule_test:
      - {eval_time: 2m, alertname: ForeshardNoSidecar, exp_alerts: []}
      - eval_time: 25m
        alertname: ForeshardNoSidecar
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No sidecar answers in any region., runbook_url: 'docs/runbook.md#a-process-is-down'}

  - name: a region that loses its sidecars is named, and one whose pod is replaced is not
    interval: 1m
    input_series:
      - {series: 'foreshard_sidecar_region{instance="a", sidecar_region="eu-west"}', values: '1 1 1 stale'}
      - {series: 'foreshard_sidecar_region{instance="b", sidecar_region="us-east"}', values: '1 1 1 stale'}
      - {series: 'foreshard_sidecar_region{instance="c", sidecar_region="us-east"}', values: '_ _ 1x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: ForeshardNoSidecar
        exp_alerts:
          - exp_labels: {severity: critical, sidecar_region: eu-west}
            exp_annotations: {summary: No sidecar answers in eu-west., runbook_url: 'docs/runbook.md#a-process-is-down'}

  - name: a process is reported whatever its job is called, but another program is not
    interval: 1m
    input_series:
      - {series: 'up{job="shop/foreshard-sidecars", instance="a"}', values: '0x30'}
      - {series: 'up{job="pods", instance="b"}', values: '1 0x30'}
      - {series: 'foreshard_build_info{job="pods", instance="b"}', values: '1 stale'}
      - {series: 'up{job="pods", instance="other"}', values: '1 0x30'}
      - {series: 'foreshard_etcd_up{instance="cut-off"}', values: '1 0x30'}
      - {series: 'foreshard_etcd_up{instance="well"}', values: '0 1x30'}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertstate="firing", alertname=~"ForeshardProcessDown|ForeshardEtcdUnreachable"})
        eval_time: 25m
        exp_samples: [{labels: '{instance="a"}', value: 1}, {labels: '{instance="b"}', value: 1}, {labels: '{instance="cut-off"}', value: 1}]

  - name: a large etcd is reported once, also if an executor does not know its size
    interval: 1m
    input_series:
      - {series: 'foreshard_etcd_database_bytes{instance="a"}', values: '900000000x29 1610612736x30'}
      - {series: 'foreshard_etcd_database_bytes{instance="b"}', values: '900000000x29 1610612736x30'}
      - {series: 'foreshard_etcd_database_bytes{instance="c"}', values: '_x47 NaN NaN NaN NaN'}
    alert_rule_test:
      - {eval_time: 40m, alertname: ForeshardEtcdLarge, exp_alerts: []}
      - eval_time: 50m
        alertname: ForeshardEtcdLarge
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The database of etcd has 1.5GiB. Nothing can move once it has reached its quota.
              runbook_url: 'docs/runbook.md#etcd-was-restored-or-is-full'

  - name: a retirement is overdue at the elected executor, and the other one reports 0
    interval: 1m
    input_series:
      - {series: 'foreshard_executor_retirement_overdue_seconds{instance="a"}', values: '0+60x240'}
      - {series: 'foreshard_executor_retirement_overdue_seconds{instance="b"}', values: '0x240'}
    alert_rule_test:
      - {eval_time: 3h, alertname: ForeshardRetirementOverdue, exp_alerts: []}
      - eval_time: 4h
        alertname: ForeshardRetirementOverdue
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Keys that have moved and ended should have been removed 4h 0m 0s ago, so etcd and the stores grow.
              runbook_url: 'docs/runbook.md#ended-keys-stay-in-the-map'

  - name: a region's alarm is reported from its beginning, through a restart of the job, and not at its end
    interval: 1m
    input_series:
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmLasting{logRegion="eu_west", kind="DROP", task_attempt_num="0"}'
        values: '0x9 1x19 stale'
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmsBegun{logRegion="eu_west", kind="DROP", task_attempt_num="0"}'
        values: '0x9 1x19 stale'
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmLasting{logRegion="eu_west", kind="DROP", task_attempt_num="1"}'
        values: '_x30 1x29 0x20'
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmsBegun{logRegion="eu_west", kind="DROP", task_attempt_num="1"}'
        values: '_x30 0x50'
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmLasting{logRegion="us_east", kind="SPIKE", task_attempt_num="1"}'
        values: '_x30 0x50'
    alert_rule_test:
      - {eval_time: 9m, alertname: ForeshardRegionAlarm, exp_alerts: []}
      - eval_time: 10m
        alertname: ForeshardRegionAlarm
        exp_alerts:
          - exp_labels: {severity: warning, logRegion: eu_west, kind: DROP}
            exp_annotations:
              summary: Far more items than usual have the anomaly DROP in eu_west.
              runbook_url: docs/runbook.md#a-region-has-an-alarm
      - eval_time: 59m
        alertname: ForeshardRegionAlarm
        exp_alerts:
          - exp_labels: {severity: warning, logRegion: eu_west, kind: DROP}
            exp_annotations:
              summary: Far more items than usual have the anomaly DROP in eu_west.
              runbook_url: docs/runbook.md#a-region-has-an-alarm
      - {eval_time: 60m, alertname: ForeshardRegionAlarm, exp_alerts: []}
      - {eval_time: 62m, alertname: ForeshardRegionAlarm, exp_alerts: []}

  - name: an alarm that begins and ends between two scrapes is reported
    interval: 1m
    input_series:
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmLasting{logRegion="us_east", kind="SPIKE", task_attempt_num="0"}'
        values: '0x30'
      - series: 'flink_taskmanager_job_task_operator_logRegion_kind_alarmsBegun{logRegion="us_east", kind="SPIKE", task_attempt_num="0"}'
        values: '0x9 1x20'
    alert_rule_test:
      - eval_time: 11m
        alertname: ForeshardRegionAlarm
        exp_alerts:
          - exp_labels: {severity: warning, logRegion: us_east, kind: SPIKE}
            exp_annotations:
              summary: Far more items than usual have the anomaly SPIKE in us_east.
              runbook_url: docs/runbook.md#a-region-has-an-alarm
      - {eval_time: 16m, alertname: ForeshardRegionAlarm, exp_alerts: []}

  - name: checkpoints that keep failing are reported, and those that Flink skipped during a slow start are not
    interval: 1m
    input_series:
      - {series: 'flink_jobmanager_job_numberOfFailedCheckpoints{job_name="AccessPatternAnalyzer"}', values: '0 6 12 18x30'}
      - {series: 'flink_jobmanager_job_numberOfFailedCheckpoints{job_name="MigrationPlanner"}', values: '0x4 1x4 2x4 3x4 4x4 5x4 6x4'}
    alert_rule_test:
      - {eval_time: 4m, alertname: ForeshardCheckpointsFail, exp_alerts: []}
      - {eval_time: 12m, alertname: ForeshardCheckpointsFail, exp_alerts: []}
      - eval_time: 28m
        alertname: ForeshardCheckpointsFail
        exp_alerts:
          - exp_labels: {severity: warning, job_name: MigrationPlanner}
            exp_annotations:
              summary: Checkpoints of MigrationPlanner fail.
              runbook_url: docs/runbook.md#scores-and-moves-are-late
