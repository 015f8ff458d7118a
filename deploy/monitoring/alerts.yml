# Prometheus alert rules for Stator. docs/operate/monitoring.md describes the set-up, and docs/operate/runbook.md each alert.
# The rules match every job whose name contains "stator". The labels cluster and namespace are optional: they keep
# several clusters in one Prometheus apart. Test changes with: promtool test rules tests/*.yml
groups:
  - name: stator-health
    rules:
      - alert: StatorHealthCheckFailed
        expr: max by (cluster, namespace, check) (stator_health_findings{job=~".*stator.*", level="FAILURE"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A health check fails
          description: The check {{ $labels.check }} reports {{ $value }} failures. Run 'stator doctor' for the details and remedies.
          runbook_url: docs/operate/runbook.md#statorhealthcheckfailed

      - alert: StatorHealthCheckWarning
        expr: max by (cluster, namespace, check) (stator_health_findings{job=~".*stator.*", level="WARNING"}) > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: A health check warns
          description: The check {{ $labels.check }} reports {{ $value }} warnings. Run 'stator doctor' for the details and remedies.
          runbook_url: docs/operate/runbook.md#statorhealthcheckwarning

  - name: stator-processes
    rules:
      - alert: StatorProcessDown
        expr: up{job=~".*stator.*"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A Stator process is down
          description: Prometheus cannot scrape {{ $labels.instance }}.
          runbook_url: docs/operate/runbook.md#statorprocessdown

      - alert: StatorProcessMissing
        expr: |
          sum by (cluster, namespace, role) (stator_expected_processes{job=~".*stator.*"})
            - (count by (cluster, namespace, role) (stator_build_info{job=~".*stator.*"})
              or 0 * sum by (cluster, namespace, role) (stator_expected_processes{job=~".*stator.*"})) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Fewer Stator processes run than expected
          description: '{{ $value }} of the expected {{ $labels.role }} processes have not been scraped for 10 minutes.'
          runbook_url: docs/operate/runbook.md#statorprocessmissing

      - alert: StatorMetricsAbsent
        expr: max by (cluster, namespace) (up{job=~".*stator.*"}) == 0 or on() absent(stator_ready{job=~".*stator.*"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No process of a Stator cluster is being scraped
          description: All processes are down, or no scrape job has "stator" in its name. No other Stator alert about the cluster can fire.
          runbook_url: docs/operate/runbook.md#statormetricsabsent

      - alert: StatorProcessNotReady
        expr: stator_ready{job=~".*stator.*"} == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A Stator process is not ready
          description: '{{ $labels.instance }} has been running but not ready for 10 minutes.'
          runbook_url: docs/operate/runbook.md#statorprocessnotready

      - alert: StatorProcessUnhealthy
        expr: stator_healthy{job=~".*stator.*"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A Stator process fails its liveness check
          description: '{{ $labels.instance }} has an internal failure and needs a restart.'
          runbook_url: docs/operate/runbook.md#statorprocessunhealthy

      # The second term covers an exception between the start of a process and its first scrape.
      - alert: StatorUnexpectedExceptions
        expr: |
          increase(stator_unexpected_exceptions_total{job=~".*stator.*"}[1h]) > 0
            or (stator_unexpected_exceptions_total{job=~".*stator.*"} > 0 and time() - process_start_time_seconds{job=~".*stator.*"} < 3600)
        labels:
          severity: warning
        annotations:
          summary: A Stator process has had an unexpected exception
          description: A task of {{ $labels.instance }} has failed in the last hour, probably because of a defect.
          runbook_url: docs/operate/runbook.md#statorunexpectedexceptions

      - alert: StatorProcessRestarting
        expr: changes(process_start_time_seconds{job=~".*stator.*"}[30m]) > 3
        labels:
          severity: warning
        annotations:
          summary: A Stator process keeps restarting
          description: '{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes.'
          runbook_url: docs/operate/runbook.md#statorprocessrestarting

      - alert: StatorFileDescriptorsLow
        expr: process_open_fds{job=~".*stator.*"} / process_max_fds{job=~".*stator.*"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A Stator process is close to its open file limit
          description: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its open file limit.'
          runbook_url: docs/operate/runbook.md#statorfiledescriptorslow

      - alert: StatorMemoryPressure
        expr: rate(stator_memory_refusals_total{job=~".*stator.*", use=~"requests|storage_calls"}[5m]) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A Stator process is short of memory
          description: The memory account {{ $labels.use }} of {{ $labels.instance }} refuses {{ $value | humanize }} reservations per second.
          runbook_url: docs/operate/runbook.md#statormemorypressure

      - alert: StatorClockSkew
        expr: max by (cluster, namespace, node) (abs(stator_control_plane_node_clock_offset_seconds{job=~".*stator.*"})) > 0.25
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A storage node's clock is drifting
          description: The clock of node {{ $labels.node }} is {{ $value | humanizeDuration }} from the median of all nodes. At 500 ms the node stops leading partitions.
          runbook_url: docs/operate/runbook.md#statorclockskew

      - alert: StatorControlPlaneClockWrong
        expr: abs(stator_control_plane_clock_offset_seconds{job=~".*stator.*"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The control plane leader's clock differs from those of the storage nodes
          description: The clock of member {{ $labels.member }} is {{ $value | humanizeDuration }} off. The member uses the time of the nodes.
          runbook_url: docs/operate/runbook.md#statorcontrolplaneclockwrong

      - alert: StatorBackupExpiryHeld
        expr: stator_control_plane_deletion_hold_seconds{job=~".*stator.*"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The clock jumped forward, so backups and archives expire late
          description: Member {{ $labels.member }} accepts the new time in {{ $value | humanizeDuration }}. If it is wrong, correct it before then.
          runbook_url: docs/operate/runbook.md#statorbackupexpiryheld

      - alert: StatorClockWrong
        expr: abs(stator_process_time_seconds{job=~".*stator.*"} - timestamp(stator_process_time_seconds{job=~".*stator.*"})) > 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A Stator process's clock differs from that of Prometheus
          description: The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} from that of Prometheus.
          runbook_url: docs/operate/runbook.md#statorclockwrong

      - alert: StatorClockUntrusted
        expr: stator_node_clock_trusted{job=~".*stator.*"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A storage node does not trust its clock
          description: Node {{ $labels.node }} leads no partitions until its clock is correct.
          runbook_url: docs/operate/runbook.md#statorclockuntrusted

      - alert: StatorDeletionHeld
        expr: stator_node_deletion_hold_seconds{job=~".*stator.*"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Deletion by age is held back after a clock jump
          description: Node {{ $labels.node }} accepts its new time in {{ $value | humanizeDuration }}.
          runbook_url: docs/operate/runbook.md#statordeletionheld

      - alert: StatorPartitionClockAhead
        expr: max without (partition) (stator_partition_clock_lead_seconds{job=~".*stator.*"}) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A partition clock is ahead of true time
          description: A partition on node {{ $labels.node }} dates its changes {{ $value | humanizeDuration }} ahead.
          runbook_url: docs/operate/runbook.md#statorpartitionclockahead

  - name: stator-replication
    rules:
      - alert: StatorPartitionLeaderless
        expr: |-
          max by (cluster, namespace) (stator_control_plane_partitions_leaderless{job=~".*stator.*"}) > 0
          or
          (
            count by (cluster, namespace) (max by (cluster, namespace, partition) (stator_raft_serving{job=~".*stator.*"}) == 0)
            unless
            max by (cluster, namespace) (stator_control_plane_partitions_leaderless{job=~".*stator.*"})
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Partitions have no leader
          description: '{{ $value }} partitions reject reads and writes.'
          runbook_url: docs/operate/runbook.md#statorpartitionleaderless

      - alert: StatorPartitionUnderReplicated
        expr: max by (cluster, namespace) (stator_control_plane_partitions_under_replicated{job=~".*stator.*"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Partitions are under-replicated
          description: '{{ $value }} partitions have a replica that is down, stopped or far behind. Another failure can make them unavailable.'
          runbook_url: docs/operate/runbook.md#statorpartitionunderreplicated

      - alert: StatorNodeSilent
        expr: max by (cluster, namespace, node, az) (stator_control_plane_node_up{job=~".*stator.*"}) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A storage node sends no heartbeats
          description: The control plane does not hear from node {{ $labels.node }} in zone {{ $labels.az }}.
          runbook_url: docs/operate/runbook.md#statornodesilent

      - alert: StatorReplicaStopped
        expr: stator_raft_alive{job=~".*stator.*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A replica has stopped
          description: A failure has stopped the replica of partition {{ $labels.partition }} on node {{ $labels.node }}, and it has not been rebuilt.
          runbook_url: docs/operate/runbook.md#statorreplicastopped

      - alert: StatorReplicaDisputed
        expr: stator_node_replicas_disputed{job=~".*stator.*"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Replicas differ and no majority agrees
          description: A replica on node {{ $labels.node }} serves nothing, because no majority has confirmed its digest.
          runbook_url: docs/operate/runbook.md#statorreplicadisputed

      - alert: StatorScrubFoundDifference
        expr: sum by (cluster, namespace) (increase(stator_control_plane_scrubs_total{job=~".*stator.*", result="different"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: The scrub found different data
          description: Replicas or control plane members held different data. The control plane's log names them.
          runbook_url: docs/operate/runbook.md#statorscrubfounddifference

      - alert: StatorScrubOverdue
        expr: max by (cluster, namespace) (stator_control_plane_scrubs_overdue{job=~".*stator.*"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The scrub is behind its schedule
          description: Some data has not been verified for much longer than scrub.interval.
          runbook_url: docs/operate/runbook.md#statorscruboverdue

      - alert: StatorFrequentElections
        expr: max by (cluster, namespace, partition) (changes(stator_raft_term{job=~".*stator.*"}[15m])) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A partition keeps changing its leader
          description: The term of partition {{ $labels.partition }} has changed {{ $value }} times in 15 minutes.
          runbook_url: docs/operate/runbook.md#statorfrequentelections

      - alert: StatorRebuildBlocked
        expr: max by (cluster, namespace, kind) (stator_balancer_findings{job=~".*stator.*", kind=~"NO_TARGET|NO_MAJORITY|REBUILD_SUSPENDED"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Replicas cannot be rebuilt or moved
          description: The balancer reports {{ $labels.kind }}.
          runbook_url: docs/operate/runbook.md#statorrebuildblocked

  - name: stator-control-plane
    rules:
      - alert: StatorControlPlaneLeaderless
        expr: |-
          count by (cluster, namespace) (stator_ready{job=~".*stator.*"})
          unless
          max by (cluster, namespace) (stator_control_plane_leads{job=~".*stator.*"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The control plane has no leader
          description: Table changes, jobs, replica rebuilds and triggers have stopped. Reads and writes continue.
          runbook_url: docs/operate/runbook.md#statorcontrolplaneleaderless

      - alert: StatorControlPlaneDegraded
        expr: |-
          sum by (cluster, namespace) (max by (cluster, namespace, member) (stator_control_plane_in_contact{job=~".*stator.*"}))
          <
          max by (cluster, namespace) (stator_control_plane_voters{job=~".*stator.*"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A control plane member is down or cut off
          description: Only {{ $value }} members lead or follow the leader.
          runbook_url: docs/operate/runbook.md#statorcontrolplanedegraded

      - alert: StatorJobStuck
        expr: max by (cluster, namespace) (stator_control_plane_oldest_job_seconds{job=~".*stator.*"}) > 2 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A job has been running for over two hours
          description: The oldest split, merge, move or transfer has been running for {{ $value | humanizeDuration }}.
          runbook_url: docs/operate/runbook.md#statorjobstuck

      - alert: StatorJobsFailing
        expr: sum by (cluster, namespace) (increase(stator_balancer_jobs_total{job=~".*stator.*", outcome="failed"}[30m])) > 3
        labels:
          severity: warning
        annotations:
          summary: The balancer's jobs keep failing
          description: About {{ $value | humanize }} jobs have failed in 30 minutes.
          runbook_url: docs/operate/runbook.md#statorjobsfailing

      - alert: StatorUpgradeNotFinalized
        expr: |-
          max by (cluster, namespace) (stator_supported_version_newest{job=~".*stator.*"})
          >
          max by (cluster, namespace) (stator_control_plane_cluster_version{job=~".*stator.*"})
        for: 3d
        labels:
          severity: info
        annotations:
          summary: An upgrade has not been finalized
          description: A process has supported cluster version {{ $value }} for three days, but the cluster does not use it.
          runbook_url: docs/operate/runbook.md#statorupgradenotfinalized

      - alert: StatorMixedReleases
        expr: count by (cluster, namespace) (count by (cluster, namespace, version) (stator_build_info{job=~".*stator.*"})) > 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: Processes run different releases
          description: The cluster has run {{ $value }} releases for a day.
          runbook_url: docs/operate/runbook.md#statormixedreleases

      - alert: StatorMetadataBackupOld
        expr: |-
          abs(time() - max by (cluster, namespace) (stator_control_plane_last_backup_timestamp_seconds{job=~".*stator.*"})) > 86400
          and
          max by (cluster, namespace) (stator_control_plane_cluster_version{job=~".*stator.*"}) >= 2
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: The control plane's metadata has no recent backup
          description: The last backup is over two days old, or none was ever taken.
          runbook_url: docs/operate/runbook.md#statormetadatabackupold

      - alert: StatorMetadataQuotaNearlyFull
        expr: |-
          max by (cluster, namespace, family) (
            stator_control_plane_metadata_family_bytes{job=~".*stator.*"}
            / stator_control_plane_metadata_family_quota_bytes{job=~".*stator.*"}
          ) >= 0.8
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The metadata family {{ $labels.family }} is nearly full
          description: It uses {{ $value | humanizePercentage }} of its quota. Additions beyond the quota are refused.
          runbook_url: docs/operate/runbook.md#statormetadataquotanearlyfull

      - alert: StatorScheduledBackupFailed
        expr: max by (cluster, namespace, schedule) (stator_backup_schedule_failed_tables{job=~".*stator.*"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A scheduled backup has failed
          description: The last backup of {{ $value }} tables in the schedule {{ $labels.schedule }} has failed.
          runbook_url: docs/operate/runbook.md#statorscheduledbackupfailed

      - alert: StatorScheduledBackupOverdue
        expr: max by (cluster, namespace, schedule) (stator_backup_schedule_overdue_tables{job=~".*stator.*"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: A scheduled backup is overdue
          description: The schedule {{ $labels.schedule }} has no recent backup of {{ $value }} tables.
          runbook_url: docs/operate/runbook.md#statorscheduledbackupoverdue

  - name: stator-disks
    rules:
      - alert: StatorDiskSpaceLow
        expr: stator_disk_free_bytes{job=~".*stator.*"} / stator_disk_total_bytes{job=~".*stator.*"} < 0.15
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A data disk is over 85% full
          description: The data disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free.
          runbook_url: docs/operate/runbook.md#statordiskspacelow

      - alert: StatorDiskFillingUp
        expr: |-
          predict_linear(stator_disk_free_bytes{job=~".*stator.*"}[1h], 4 * 3600) < 0
          and
          stator_disk_free_bytes{job=~".*stator.*"} / stator_disk_total_bytes{job=~".*stator.*"} < 0.4
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A data disk will be full within four hours
          description: At the rate of the last hour, the data disk of {{ $labels.instance }} will be full within four hours.
          runbook_url: docs/operate/runbook.md#statordiskfillingup

      - alert: StatorDiskFull
        expr: stator_node_disk_full{job=~".*stator.*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A storage node rejects writes because its disk is full
          description: The partitions that node {{ $labels.node }} leads accept only deletions.
          runbook_url: docs/operate/runbook.md#statordiskfull

      - alert: StatorSlowProcess
        expr: max by (cluster, namespace, process) (stator_slow_process{job=~".*stator.*"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: A node or member is much slower than its peers
          description: Leaders are kept off {{ $labels.process }}. Run 'stator cluster status' for the cause.
          runbook_url: docs/operate/runbook.md#statorslowprocess

      - alert: StatorFsyncSlow
        expr: |-
          rate(stator_raft_fsync_seconds_sum{job=~".*stator.*"}[5m]) / rate(stator_raft_fsync_seconds_count{job=~".*stator.*"}[5m]) > 0.1
          or
          stator_raft_fsync_pending_seconds{job=~".*stator.*"} > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Fsyncs of the Raft log are slow
          description: An fsync on {{ $labels.process }} takes {{ $value | humanizeDuration }}.
          runbook_url: docs/operate/runbook.md#statorfsyncslow

  - name: stator-requests
    rules:
      # Only routers export the connection limit. Those before release 0.2.0 lack stator_ready, and count as ready.
      - alert: StatorNoRouterReady
        expr: |-
          count by (cluster, namespace) (stator_ready{job=~".*stator.*"})
          unless
          count by (cluster, namespace) (stator_router_connections_limit{job=~".*stator.*"} unless stator_ready{job=~".*stator.*"} == 0)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No router is ready
          description: All routers are down or not ready, so applications cannot reach the cluster.
          runbook_url: docs/operate/runbook.md#statornorouterready

      - alert: StatorServerErrors
        expr: |-
          sum by (cluster, namespace) (rate(SystemErrors_total{job=~".*stator.*"}[5m]))
          /
          sum by (cluster, namespace) (rate(SystemErrors_total{job=~".*stator.*"}[5m]) + rate(SuccessfulRequestLatency_count{job=~".*stator.*"}[5m]))
          > 0.01
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Requests fail with server errors
          description: '{{ $value | humanizePercentage }} of requests fail with a server error.'
          runbook_url: docs/operate/runbook.md#statorservererrors

      - alert: StatorLatencyHigh
        expr: |-
          histogram_quantile(0.99, sum by (cluster, namespace, Operation, le) (rate(SuccessfulRequestLatency_bucket{job=~".*stator.*", Operation=~"GetItem|PutItem|UpdateItem|DeleteItem"}[5m]))) > 100
          and
          sum by (cluster, namespace, Operation) (rate(SuccessfulRequestLatency_count{job=~".*stator.*"}[5m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Single-item requests are slow
          description: The 99th percentile of {{ $labels.Operation }} is {{ $value | humanize }} ms.
          runbook_url: docs/operate/runbook.md#statorlatencyhigh

      - alert: StatorThrottling
        expr: |-
          sum by (cluster, namespace, TableName) (rate(ThrottledRequests_total{job=~".*stator.*"}[5m]))
          /
          sum by (cluster, namespace, TableName) (rate(ThrottledRequests_total{job=~".*stator.*"}[5m]) + rate(SuccessfulRequestLatency_count{job=~".*stator.*"}[5m]))
          > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Requests are throttled
          description: '{{ $value | humanizePercentage }} of the requests for table "{{ $labels.TableName }}" are throttled.'
          runbook_url: docs/operate/runbook.md#statorthrottling

      - alert: StatorOverloaded
        expr: sum by (cluster, namespace, table, reason) (rate(stator_router_overload_throttles_total{job=~".*stator.*"}[5m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The cluster cannot keep up with a table's requests
          description: 'Table "{{ $labels.table }}" is throttled {{ $value | humanize }} times per second because of {{ $labels.reason }}.'
          runbook_url: docs/operate/runbook.md#statoroverloaded

      - alert: StatorRouterConnectionsHigh
        expr: stator_router_connections{job=~".*stator.*"} / stator_router_connections_limit{job=~".*stator.*"} > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A router is close to its connection limit
          description: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its client connections.'
          runbook_url: docs/operate/runbook.md#statorrouterconnectionshigh

      - alert: StatorTransactionLocksHeld
        expr: max by (cluster, namespace, partition) (stator_partition_oldest_lock_seconds{job=~".*stator.*"} and stator_raft_serving{job=~".*stator.*"} == 1) > 30
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Transactions hold locks for too long
          description: An item of partition {{ $labels.partition }} has been locked for {{ $value | humanizeDuration }}.
          runbook_url: docs/operate/runbook.md#statortransactionlocksheld

  - name: stator-background-work
    rules:
      - alert: StatorIndexLag
        expr: max by (cluster, namespace, partition) (stator_index_lag_seconds{job=~".*stator.*"}) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Global indexes lag and slow down writes
          description: Partition {{ $labels.partition }} is {{ $value | humanizeDuration }} behind in updating global indexes.
          runbook_url: docs/operate/runbook.md#statorindexlag

      - alert: StatorVectorIndexBehind
        expr: >-
          max by (cluster, namespace, node) (stator_vector_lag_seconds{job=~".*stator.*"}) > 10
          or max by (cluster, namespace, node) (stator_vector_indexes_incomplete{job=~".*stator.*"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A vector index stays incomplete or lags
          description: A vector index on node {{ $labels.node }} has been incomplete or over 10 seconds behind for 30 minutes.
          runbook_url: docs/operate/runbook.md#statorvectorindexbehind

      - alert: StatorVectorIndexFailing
        expr: |-
          sum by (cluster, namespace, node) (increase(stator_vector_index_failures_total{job=~".*stator.*"}[3h])) > 2.5
          and
          sum by (cluster, namespace, node) (increase(stator_vector_index_failures_total{job=~".*stator.*"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: A vector index fails repeatedly
          description: The vector indexes of node {{ $labels.node }} have failed at least three times in three hours, most recently within the last hour.
          runbook_url: docs/operate/runbook.md#statorvectorindexfailing

      - alert: StatorExpiryLag
        expr: max by (cluster, namespace, partition) (stator_partition_expiry_lag_seconds{job=~".*stator.*"}) > 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Expired items are not being deleted
          description: Partition {{ $labels.partition }} holds an item that expired {{ $value | humanizeDuration }} ago.
          runbook_url: docs/operate/runbook.md#statorexpirylag

      - alert: StatorRegionUnreachable
        expr: min by (cluster, namespace, peer) (stator_region_reachable{job=~".*stator.*"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A paired region is unreachable
          description: At least one router cannot reach the region {{ $labels.peer }}.
          runbook_url: docs/operate/runbook.md#statorregionunreachable

      - alert: StatorReplicationStalled
        expr: |-
          max by (cluster, namespace, table, peer) (stator_global_backlog_age_seconds{job=~".*stator.*"}) > 60
          or
          min by (cluster, namespace, table, peer) (stator_global_link_up{job=~".*stator.*"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Replication to another region is stalled
          description: The link of table {{ $labels.table }} to {{ $labels.peer }} is down or over a minute behind.
          runbook_url: docs/operate/runbook.md#statorreplicationstalled

      - alert: StatorTriggerLag
        expr: max by (cluster, namespace, trigger, table) (stator_trigger_lag_seconds{job=~".*stator.*"}) > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A trigger is stalled
          description: Trigger {{ $labels.trigger }} of table {{ $labels.table }} is {{ $value | humanizeDuration }} behind.
          runbook_url: docs/operate/runbook.md#statortriggerlag

      - alert: StatorTriggerRecordsLost
        expr: |-
          sum by (cluster, namespace, trigger, table) (increase(stator_trigger_changes_given_up_total{job=~".*stator.*"}[15m])) > 0
          or
          sum by (cluster, namespace, trigger, table) (increase(stator_trigger_trims_total{job=~".*stator.*"}[15m])) > 0
          or
          sum by (cluster, namespace, trigger, table) (stator_trigger_trims_total{job=~".*stator.*"} unless stator_trigger_trims_total{job=~".*stator.*"} offset 15m) > 0
          or
          sum by (cluster, namespace, trigger, table) (stator_trigger_changes_given_up_total{job=~".*stator.*"} unless stator_trigger_changes_given_up_total{job=~".*stator.*"} offset 15m) > 0
        labels:
          severity: warning
        annotations:
          summary: A trigger has skipped stream records
          description: Trigger {{ $labels.trigger }} of table {{ $labels.table }} has discarded records, or they expired before it read them.
          runbook_url: docs/operate/runbook.md#statortriggerrecordslost

      - alert: StatorKinesisLag
        expr: max by (cluster, namespace) (stator_kinesis_lag_seconds{job=~".*stator.*"}) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A Kinesis destination is stalled
          description: Delivery to Kinesis is {{ $value | humanizeDuration }} behind.
          runbook_url: docs/operate/runbook.md#statorkinesislag

      - alert: StatorKinesisChangesLost
        expr: sum by (cluster, namespace) (increase(stator_kinesis_gaps_total{job=~".*stator.*"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Changes did not reach Kinesis
          description: A Kinesis destination has discarded undelivered changes.
          runbook_url: docs/operate/runbook.md#statorkinesischangeslost

  - name: stator-security
    rules:
      - alert: StatorCertificateExpiring
        expr: stator_tls_certificate_expiry_timestamp_seconds{job=~".*stator.*"} - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A certificate expires within two weeks
          description: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook_url: docs/operate/runbook.md#statorcertificateexpiring

      - alert: StatorCertificateExpiryImminent
        expr: stator_tls_certificate_expiry_timestamp_seconds{job=~".*stator.*"} - time() < 2 * 86400
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: A certificate expires within two days
          description: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Its connections will then be refused.
          runbook_url: docs/operate/runbook.md#statorcertificateexpiryimminent

      - alert: StatorCertificateReloadFailing
        expr: stator_tls_reload_failing{job=~".*stator.*"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: New certificate files cannot be used
          description: '{{ $labels.instance }} keeps its previous certificates, and would not start with the new files.'
          runbook_url: docs/operate/runbook.md#statorcertificatereloadfailing

      - alert: StatorCustomerKeyUnavailable
        expr: stator_customer_key_accepted{job=~".*stator.*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A customer key is refused or unreachable
          description: Node {{ $labels.node }} cannot use the key {{ $labels.key }}. Do not restart it.
          runbook_url: docs/operate/runbook.md#statorcustomerkeyunavailable

      - alert: StatorCustomerKeyMissing
        expr: stator_customer_keys_lacking{job=~".*stator.*"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A node lacks a customer key that is in use
          description: Node {{ $labels.node }} is not ready, and its replicas can stop. Do not restart other nodes.
          runbook_url: docs/operate/runbook.md#statorcustomerkeymissing

      - alert: StatorVaultTokenExpiring
        expr: >-
          max by (cluster, namespace, key) (stator_vault_token_expiring{job=~".*stator.*"}) == 1
          or max by (cluster, namespace, key) (stator_control_plane_vault_token_expiring{job=~".*stator.*"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A Vault token will expire
          description: A token for the key {{ $labels.key }} cannot be renewed, or is near its maximum lifetime.
          runbook_url: docs/operate/runbook.md#statorvaulttokenexpiring

      - alert: StatorCustomerKeyRevoked
        expr: max by (cluster, namespace, key) (stator_control_plane_customer_key_accessible{job=~".*stator.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Tables are inaccessible because their key is revoked
          description: Requests for the tables of the key {{ $labels.key }} fail.
          runbook_url: docs/operate/runbook.md#statorcustomerkeyrevoked

      - alert: StatorAuditRecordsLost
        expr: |-
          sum by (cluster, namespace, instance) (increase(stator_audit_records_dropped_total{job=~".*stator.*"}[15m])) > 0
          or
          sum by (cluster, namespace, instance) (increase(stator_audit_write_errors_total{job=~".*stator.*"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Audit records are being lost
          description: '{{ $labels.instance }} has dropped audit records or failed to write them.'
          runbook_url: docs/operate/runbook.md#statorauditrecordslost

      - alert: StatorPitrLagging
        expr: max by (cluster, namespace, table) (stator_control_plane_pitr_lag_seconds{job=~".*stator.*"}) > 120
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Point-in-time recovery is behind
          description: The latest changes of the table {{ $labels.table }} cannot be restored.
          runbook_url: docs/operate/runbook.md#statorpitrlagging

      - alert: StatorBackupDamaged
        expr: max by (cluster, namespace) (stator_backup_damage_unresolved{job=~".*stator.*"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A backup or a point-in-time archive is damaged
          description: An object is missing or corrupt, or a deleted table's last changes were lost. 'stator backup list' shows what cannot be restored.
          runbook_url: docs/operate/runbook.md#statorbackupdamaged

      - alert: StatorBackupVerificationOverdue
        expr: max by (cluster, namespace) (stator_backup_verification_overdue_seconds{job=~".*stator.*"}) > 7 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A backup or a point-in-time archive is not being verified
          description: A verification has been due for {{ $value | humanizeDuration }}, so damage would not be noticed.
          runbook_url: docs/operate/runbook.md#statorbackupverificationoverdue

      - alert: StatorChangeFeedOverflowed
        expr: sum by (cluster, namespace) (increase(stator_partition_feed_overflows_total{job=~".*stator.*"}[30m])) > 0
        labels:
          severity: critical
        annotations:
          summary: The change feed dropped changes that a consumer had not read
          description: A backup, point-in-time recovery or a Kinesis destination has a gap, or another region needs a new copy. The tables are not affected.
          runbook_url: docs/operate/runbook.md#statorchangefeedoverflowed
