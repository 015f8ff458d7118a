# Unit tests of the alerts that fire within minutes. Run them with: promtool test rules tests/*.yml
# Each series has a sample every minute. It starts healthy, close to the threshold if there is one, and then crosses it.
# Every test evaluates every rule, so a shorter evaluation interval makes this file slow.
rule_files: [../alerts.yml]
evaluation_interval: 10m
tests:
  - name: StatorHealthCheckFailed
    interval: 1m
    input_series:
      - series: stator_health_findings{job="stator", member="c1", check="BACKUPS", level="FAILURE"}
        values: 0x39 1x39
      - series: stator_health_findings{job="stator", member="c1", check="DISKS", level="WARNING"}
        values: 1x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorHealthCheckFailed"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorHealthCheckFailed"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorHealthCheckFailed", alertstate="firing", severity="warning", check="BACKUPS"}
            value: 1

  - name: StatorHealthCheckWarning
    interval: 1m
    input_series:
      - series: stator_health_findings{job="stator", member="c1", check="BACKUPS", level="WARNING"}
        values: 0x39 1x39
      - series: stator_health_findings{job="stator", member="c1", check="DISKS", level="FAILURE"}
        values: 1x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorHealthCheckWarning"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorHealthCheckWarning"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorHealthCheckWarning", alertstate="firing", severity="info", check="BACKUPS"}
            value: 1

  - name: StatorProcessMissing
    interval: 1m
    input_series:
      - series: stator_expected_processes{job="stator", role="router"}
        values: 2x79
      - series: stator_expected_processes{job="stator", role="storage-node"}
        values: 1x79
      - series: stator_build_info{job="stator", role="router", instance="r1"}
        values: 1x79
      - series: stator_build_info{job="stator", role="router", instance="r2"}
        values: 1x39 stale
      - series: stator_build_info{job="stator", role="storage-node", instance="n1"}
        values: 1x39 stale
    promql_expr_test:
      - expr: ALERTS{alertname="StatorProcessMissing"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorProcessMissing"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorProcessMissing", alertstate="firing", severity="warning", role="router"}
            value: 1
          - labels: ALERTS{alertname="StatorProcessMissing", alertstate="firing", severity="warning", role="storage-node"}
            value: 1

  - name: StatorProcessDown
    interval: 1m
    input_series:
      - series: up{job="stator", instance="db1:7202"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorProcessDown"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorProcessDown"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorProcessDown", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorMetadataQuotaNearlyFull
    interval: 1m
    input_series:
      - series: stator_control_plane_metadata_family_bytes{job="stator", instance="db1:7102", family="pitr"}
        values: 79x39 80x39
      - series: stator_control_plane_metadata_family_quota_bytes{job="stator", instance="db1:7102", family="pitr"}
        values: 100x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorMetadataQuotaNearlyFull"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorMetadataQuotaNearlyFull"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorMetadataQuotaNearlyFull", alertstate="firing", severity="warning", family="pitr"}
            value: 1

  - name: StatorScheduledBackupFailed
    interval: 1m
    input_series:
      - series: stator_backup_schedule_failed_tables{job="stator", instance="db1:7102", schedule="nightly"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorScheduledBackupFailed"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorScheduledBackupFailed"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorScheduledBackupFailed", alertstate="firing", severity="warning", schedule="nightly"}
            value: 1

  - name: StatorScheduledBackupOverdue
    interval: 1m
    input_series:
      - series: stator_backup_schedule_overdue_tables{job="stator", instance="db1:7102", schedule="nightly"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorScheduledBackupOverdue"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorScheduledBackupOverdue"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorScheduledBackupOverdue", alertstate="firing", severity="warning", schedule="nightly"}
            value: 1

  - name: StatorMetricsAbsent
    interval: 1m
    input_series:
      - series: stator_ready{job="stator", instance="db1:7202"}
        values: 1x39 stale
    promql_expr_test:
      - expr: ALERTS{alertname="StatorMetricsAbsent"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorMetricsAbsent"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorMetricsAbsent", alertstate="firing", severity="critical"}
            value: 1

  - name: StatorMetricsAbsent in one of two clusters
    interval: 1m
    input_series:
      - series: up{job="stator", instance="db1:7202", cluster="a"}
        values: 1x79
      - series: stator_ready{job="stator", instance="db1:7202", cluster="a"}
        values: 1x79
      - series: up{job="stator", instance="db2:7202", cluster="b"}
        values: 1x39 0x39
      - series: up{job="stator", instance="db3:7202", cluster="b"}
        values: 0x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorMetricsAbsent"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorMetricsAbsent"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorMetricsAbsent", alertstate="firing", severity="critical", cluster="b"}
            value: 1

  - name: StatorProcessNotReady
    interval: 1m
    input_series:
      - series: stator_ready{job="stator", instance="db1:7202"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorProcessNotReady"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorProcessNotReady"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorProcessNotReady", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorProcessUnhealthy
    interval: 1m
    input_series:
      - series: stator_healthy{job="stator", instance="db1:7202"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorProcessUnhealthy"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorProcessUnhealthy"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorProcessUnhealthy", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorUnexpectedExceptions
    interval: 1m
    input_series:
      - series: stator_unexpected_exceptions_total{job="stator", instance="db1:7202"}
        values: 1x67 2x9
      - series: process_start_time_seconds{job="stator", instance="db1:7202"}
        values: 0x77
    promql_expr_test:
      - expr: ALERTS{alertname="StatorUnexpectedExceptions"}
        eval_time: 30m
        exp_samples:
          - labels: ALERTS{alertname="StatorUnexpectedExceptions", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1
      - expr: ALERTS{alertname="StatorUnexpectedExceptions"}
        eval_time: 65m
        exp_samples: []
      - expr: ALERTS{alertname="StatorUnexpectedExceptions"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorUnexpectedExceptions", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorProcessRestarting
    interval: 1m
    input_series:
      - series: process_start_time_seconds{job="stator", instance="db1:7202"}
        values: 1x19 2x19 3+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorProcessRestarting"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorProcessRestarting"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorProcessRestarting", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorFileDescriptorsLow
    interval: 1m
    input_series:
      - series: process_open_fds{job="stator", instance="db1:7202"}
        values: 890x39 910x39
      - series: process_max_fds{job="stator", instance="db1:7202"}
        values: 1000x39 1000x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorFileDescriptorsLow"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorFileDescriptorsLow"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorFileDescriptorsLow", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorMemoryPressure
    interval: 1m
    input_series:
      - series: stator_memory_refusals_total{job="stator", instance="db1:7302", use="requests"}
        values: 0+30x39 1290+120x39
      - series: stator_memory_refusals_total{job="stator", instance="db1:7302", use="caches"}
        values: 0+600x39 24000+600x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorMemoryPressure"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorMemoryPressure"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorMemoryPressure", alertstate="firing", severity="warning", instance="db1:7302", use="requests", job="stator"}
            value: 1

  - name: StatorClockSkew
    interval: 1m
    input_series:
      - series: stator_control_plane_node_clock_offset_seconds{job="stator", instance="db1:7102", node="n1"}
        values: 0.2x39 -0.3x25 stale
      # A new control plane leader continues the alert.
      - series: stator_control_plane_node_clock_offset_seconds{job="stator", instance="db2:7102", node="n1"}
        values: _x66 -0.3x13
    promql_expr_test:
      - expr: ALERTS{alertname="StatorClockSkew"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorClockSkew"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorClockSkew", alertstate="firing", severity="warning", node="n1"}
            value: 1

  - name: StatorControlPlaneClockWrong
    interval: 1m
    input_series:
      - series: stator_control_plane_clock_offset_seconds{job="stator", instance="db1:7102", member="c1"}
        values: 0x39 -60x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorControlPlaneClockWrong"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorControlPlaneClockWrong"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorControlPlaneClockWrong", alertstate="firing", severity="warning", instance="db1:7102", member="c1", job="stator"}
            value: 1

  - name: StatorBackupExpiryHeld
    interval: 1m
    input_series:
      - series: stator_control_plane_deletion_hold_seconds{job="stator", instance="db1:7102", member="c1"}
        values: 0x39 3600x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorBackupExpiryHeld"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorBackupExpiryHeld"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorBackupExpiryHeld", alertstate="firing", severity="warning", instance="db1:7102", member="c1", job="stator"}
            value: 1

  - name: StatorClockWrong
    interval: 1m
    input_series:
      - series: stator_process_time_seconds{job="stator", instance="db1:7302"}
        values: 1+60x39 2397+60x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorClockWrong"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorClockWrong"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorClockWrong", alertstate="firing", severity="warning", instance="db1:7302", job="stator"}
            value: 1

  - name: StatorClockUntrusted
    interval: 1m
    input_series:
      - series: stator_node_clock_trusted{job="stator", instance="db1:7202", node="n1"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorClockUntrusted"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorClockUntrusted"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorClockUntrusted", alertstate="firing", severity="warning", instance="db1:7202", node="n1", job="stator"}
            value: 1

  - name: StatorDeletionHeld
    interval: 1m
    input_series:
      - series: stator_node_deletion_hold_seconds{job="stator", instance="db1:7202", node="n1"}
        values: 0x39 3600x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorDeletionHeld"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorDeletionHeld"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorDeletionHeld", alertstate="firing", severity="warning", instance="db1:7202", node="n1", job="stator"}
            value: 1

  - name: StatorPartitionClockAhead
    interval: 1m
    input_series:
      - series: stator_partition_clock_lead_seconds{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 0x39 3600x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorPartitionClockAhead"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorPartitionClockAhead"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorPartitionClockAhead", alertstate="firing", severity="warning", instance="db1:7202", node="n1", job="stator"}
            value: 1

  - name: StatorPartitionLeaderless
    interval: 1m
    input_series:
      - series: stator_control_plane_partitions_leaderless{job="stator", instance="db1:7102"}
        values: 0x39 2x39
      - series: stator_raft_serving{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 0x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorPartitionLeaderless"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorPartitionLeaderless"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorPartitionLeaderless", alertstate="firing", severity="critical"}
            value: 1

  - name: StatorPartitionLeaderless without a control plane
    interval: 1m
    input_series:
      - series: stator_raft_serving{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 1x39 stale
      - series: stator_raft_serving{job="stator", instance="db2:7202", node="n2", partition="3"}
        values: 0x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorPartitionLeaderless"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorPartitionLeaderless"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorPartitionLeaderless", alertstate="firing", severity="critical"}
            value: 1

  - name: StatorPartitionUnderReplicated
    interval: 1m
    input_series:
      - series: stator_control_plane_partitions_under_replicated{job="stator", instance="db1:7102"}
        values: 0x39 3x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorPartitionUnderReplicated"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorPartitionUnderReplicated"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorPartitionUnderReplicated", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorNodeSilent
    interval: 1m
    input_series:
      - series: stator_control_plane_node_up{job="stator", instance="db1:7102", node="n1", az="A"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorNodeSilent"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorNodeSilent"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorNodeSilent", alertstate="firing", severity="warning", node="n1", az="A"}
            value: 1

  - name: StatorReplicaStopped
    interval: 1m
    input_series:
      - series: stator_raft_alive{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorReplicaStopped"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorReplicaStopped"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorReplicaStopped", alertstate="firing", severity="warning", instance="db1:7202", node="n1", partition="3", job="stator"}
            value: 1

  - name: StatorReplicaDisputed
    interval: 1m
    input_series:
      - series: stator_node_replicas_disputed{job="stator", node="n1"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorReplicaDisputed"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorReplicaDisputed"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorReplicaDisputed", alertstate="firing", severity="critical", node="n1", job="stator"}
            value: 1

  - name: StatorScrubFoundDifference
    interval: 1m
    input_series:
      - series: stator_control_plane_scrubs_total{job="stator", member="c1", result="different"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorScrubFoundDifference"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorScrubFoundDifference"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorScrubFoundDifference", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorScrubOverdue
    interval: 1m
    input_series:
      - series: stator_control_plane_scrubs_overdue{job="stator", member="c1"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorScrubOverdue"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorScrubOverdue"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorScrubOverdue", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorFrequentElections
    interval: 1m
    input_series:
      - series: stator_raft_term{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 1x29 2 3 4 5x6 6+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorFrequentElections"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorFrequentElections"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorFrequentElections", alertstate="firing", severity="warning", partition="3"}
            value: 1

  - name: StatorRebuildBlocked
    interval: 1m
    input_series:
      - series: stator_balancer_findings{job="stator", instance="db1:7102", kind="NO_TARGET"}
        values: 0x39 1x39
      - series: stator_balancer_findings{job="stator", instance="db1:7102", kind="HOT_KEY"}
        values: 1x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorRebuildBlocked"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorRebuildBlocked"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorRebuildBlocked", alertstate="firing", severity="warning", kind="NO_TARGET"}
            value: 1

  - name: StatorControlPlaneLeaderless
    interval: 1m
    input_series:
      - series: stator_ready{job="stator", instance="db1:7202"}
        values: 1x39 1x39
      - series: stator_control_plane_leads{job="stator", instance="db1:7102"}
        values: 1x39 stale
      - series: stator_control_plane_leads{job="stator", instance="db2:7102"}
        values: 0x39 stale
    promql_expr_test:
      - expr: ALERTS{alertname="StatorControlPlaneLeaderless"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorControlPlaneLeaderless"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorControlPlaneLeaderless", alertstate="firing", severity="critical"}
            value: 1

  - name: StatorControlPlaneLeaderless in one of two clusters
    interval: 1m
    input_series:
      - series: stator_ready{job="stator", instance="db1:7102", cluster="a"}
        values: 1x39 1x39
      - series: stator_ready{job="stator", instance="db2:7102", cluster="b"}
        values: 1x39 1x39
      - series: stator_control_plane_leads{job="stator", instance="db1:7102", cluster="a"}
        values: 1x39 1x39
      - series: stator_control_plane_leads{job="stator", instance="db2:7102", cluster="b"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorControlPlaneLeaderless"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorControlPlaneLeaderless"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorControlPlaneLeaderless", alertstate="firing", severity="critical", cluster="b"}
            value: 1

  - name: StatorControlPlaneDegraded
    interval: 1m
    input_series:
      - series: stator_control_plane_in_contact{job="stator", instance="db1:7102", member="c1"}
        values: 1x39 1x39
      - series: stator_control_plane_in_contact{job="stator", instance="db2:7102", member="c2"}
        values: 1x39 1x39
      - series: stator_control_plane_in_contact{job="stator", instance="db3:7102", member="c3"}
        values: 1x39 stale
      - series: stator_control_plane_voters{job="stator", instance="db1:7102"}
        values: 3x39 3x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorControlPlaneDegraded"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorControlPlaneDegraded"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorControlPlaneDegraded", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorJobStuck
    interval: 1m
    input_series:
      - series: stator_control_plane_oldest_job_seconds{job="stator", instance="db1:7102"}
        values: 7100x39 7300x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorJobStuck"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorJobStuck"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorJobStuck", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorJobsFailing
    interval: 1m
    input_series:
      - series: stator_balancer_jobs_total{job="stator", instance="db1:7102", outcome="failed"}
        values: 0x19 2x19 3+1x39
      - series: stator_balancer_jobs_total{job="stator", instance="db1:7102", outcome="done"}
        values: 0+5x39 200+5x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorJobsFailing"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorJobsFailing"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorJobsFailing", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorDiskSpaceLow
    interval: 1m
    input_series:
      - series: stator_disk_free_bytes{job="stator", instance="db1:7202"}
        values: 16x39 14x39
      - series: stator_disk_total_bytes{job="stator", instance="db1:7202"}
        values: 100x39 100x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorDiskSpaceLow"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorDiskSpaceLow"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorDiskSpaceLow", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorDiskFillingUp
    interval: 1m
    input_series:
      - series: stator_disk_free_bytes{job="stator", instance="db1:7202"}
        values: 3900-1x39 3800-40x79
      - series: stator_disk_total_bytes{job="stator", instance="db1:7202"}
        values: 10000x119
    promql_expr_test:
      - expr: ALERTS{alertname="StatorDiskFillingUp"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorDiskFillingUp"}
        eval_time: 110m
        exp_samples:
          - labels: ALERTS{alertname="StatorDiskFillingUp", alertstate="firing", severity="warning", instance="db1:7202", job="stator"}
            value: 1

  - name: StatorDiskFull
    interval: 1m
    input_series:
      - series: stator_node_disk_full{job="stator", instance="db1:7202", node="n1"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorDiskFull"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorDiskFull"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorDiskFull", alertstate="firing", severity="critical", instance="db1:7202", node="n1", job="stator"}
            value: 1

  - name: StatorSlowProcess
    interval: 1m
    input_series:
      - series: stator_slow_process{job="stator", process="n1", cause="link"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorSlowProcess"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorSlowProcess"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorSlowProcess", alertstate="firing", severity="warning", process="n1"}
            value: 1

  - name: StatorFsyncSlow
    interval: 1m
    input_series:
      - series: stator_raft_fsync_seconds_sum{job="stator", process="n1"}
        values: 0+1x39 60+20x39
      - series: stator_raft_fsync_seconds_count{job="stator", process="n1"}
        values: 0+100x79
      - series: stator_raft_fsync_pending_seconds{job="stator", process="n2"}
        values: 0x39 60+60x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorFsyncSlow"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorFsyncSlow"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorFsyncSlow", alertstate="firing", severity="warning", job="stator", process="n1"}
            value: 1
          - labels: ALERTS{alertname="StatorFsyncSlow", alertstate="firing", severity="warning", job="stator", process="n2"}
            value: 1

  - name: StatorNoRouterReady
    interval: 1m
    input_series:
      - series: stator_ready{job="stator", instance="db1:7202"}
        values: 1x79
      - series: stator_ready{job="stator", instance="db1:7302"}
        values: 0x79
      - series: stator_router_connections_limit{job="stator", instance="db1:7302"}
        values: 4000x79
      - series: stator_ready{job="stator", instance="db2:7302"}
        values: 1x39 stale
      - series: stator_router_connections_limit{job="stator", instance="db2:7302"}
        values: 4000x39 stale
    promql_expr_test:
      - expr: ALERTS{alertname="StatorNoRouterReady"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorNoRouterReady"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorNoRouterReady", alertstate="firing", severity="critical"}
            value: 1

  - name: StatorNoRouterReady with routers of a release without stator_ready
    interval: 1m
    input_series:
      - series: stator_ready{job="stator", instance="db1:7102", cluster="a"}
        values: 1x79
      - series: stator_router_connections_limit{job="stator", instance="db1:7302", cluster="a"}
        values: 4000x79
      - series: stator_ready{job="stator", instance="db2:7102", cluster="b"}
        values: 1x79
      - series: stator_router_connections_limit{job="stator", instance="db2:7302", cluster="b"}
        values: 4000x39 stale
    promql_expr_test:
      - expr: ALERTS{alertname="StatorNoRouterReady"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorNoRouterReady"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorNoRouterReady", alertstate="firing", severity="critical", cluster="b"}
            value: 1

  - name: StatorServerErrors
    interval: 1m
    input_series:
      - series: SystemErrors_total{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem"}
        values: 0+9x39 371+20x39
      - series: SuccessfulRequestLatency_count{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem"}
        values: 0+1000x39 40000+1000x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorServerErrors"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorServerErrors"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorServerErrors", alertstate="firing", severity="critical"}
            value: 1

  - name: StatorLatencyHigh
    interval: 1m
    input_series:
      - series: SuccessfulRequestLatency_bucket{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem", le="100.0"}
        values: 0+995x39 39755+950x39
      - series: SuccessfulRequestLatency_bucket{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem", le="250.0"}
        values: 0+1000x39 40000+1000x39
      - series: SuccessfulRequestLatency_bucket{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem", le="+Inf"}
        values: 0+1000x39 40000+1000x39
      - series: SuccessfulRequestLatency_count{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem"}
        values: 0+1000x39 40000+1000x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorLatencyHigh"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorLatencyHigh"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorLatencyHigh", alertstate="firing", severity="warning", Operation="PutItem"}
            value: 1

  - name: StatorThrottling
    interval: 1m
    input_series:
      - series: ThrottledRequests_total{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem"}
        values: 0+50x39 2010+60x39
      - series: SuccessfulRequestLatency_count{job="stator", instance="db1:7302", TableName="Music", Operation="PutItem"}
        values: 0+1000x39 40000+1000x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorThrottling"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorThrottling"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorThrottling", alertstate="firing", severity="warning", TableName="Music"}
            value: 1

  - name: StatorOverloaded
    interval: 1m
    input_series:
      # One short burst, and later a lasting overload.
      - series: stator_router_overload_throttles_total{job="stator", instance="db1:7302", table="Music", reason="node_busy"}
        values: 0x19 90000x19 90000+120x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorOverloaded"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorOverloaded"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorOverloaded", alertstate="firing", severity="warning", table="Music", reason="node_busy"}
            value: 1

  - name: StatorRouterConnectionsHigh
    interval: 1m
    input_series:
      - series: stator_router_connections{job="stator", instance="db1:7302"}
        values: 890x39 910x39
      - series: stator_router_connections_limit{job="stator", instance="db1:7302"}
        values: 1000x39 1000x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorRouterConnectionsHigh"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorRouterConnectionsHigh"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorRouterConnectionsHigh", alertstate="firing", severity="warning", instance="db1:7302", job="stator"}
            value: 1

  - name: StatorTransactionLocksHeld
    interval: 1m
    input_series:
      - series: stator_partition_oldest_lock_seconds{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 29x39 31x39
      - series: stator_raft_serving{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 1x79
      # A follower that is cut off has not applied the release of an old lock.
      - series: stator_partition_oldest_lock_seconds{job="stator", instance="db2:7202", node="n2", partition="3"}
        values: 60+60x79
      - series: stator_raft_serving{job="stator", instance="db2:7202", node="n2", partition="3"}
        values: 0x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorTransactionLocksHeld"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorTransactionLocksHeld"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorTransactionLocksHeld", alertstate="firing", severity="warning", partition="3"}
            value: 1

  - name: StatorIndexLag
    interval: 1m
    input_series:
      - series: stator_index_lag_seconds{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 0.9x39 2x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorIndexLag"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorIndexLag"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorIndexLag", alertstate="firing", severity="warning", partition="3"}
            value: 1

  - name: StatorVectorIndexBehind
    interval: 1m
    input_series:
      - series: stator_vector_lag_seconds{job="stator", instance="db1:7202", node="n1"}
        values: 9x39 11x39
      - series: stator_vector_indexes_incomplete{job="stator", instance="db2:7202", node="n2"}
        values: 0x39 1x39
      - series: stator_vector_indexes_incomplete{job="stator", instance="db3:7202", node="n3"}
        values: 0x39 1x14 0x24
    promql_expr_test:
      - expr: ALERTS{alertname="StatorVectorIndexBehind"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorVectorIndexBehind"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorVectorIndexBehind", alertstate="firing", severity="warning", node="n1"}
            value: 1
          - labels: ALERTS{alertname="StatorVectorIndexBehind", alertstate="firing", severity="warning", node="n2"}
            value: 1

  - name: StatorVectorIndexFailing
    interval: 1m
    input_series:
      - series: stator_vector_index_failures_total{job="stator", instance="db1:7202", node="n1"}
        values: 0x9 1x9 2x9 3x70
      - series: stator_vector_index_failures_total{job="stator", instance="db2:7202", node="n2"}
        values: 0x9 1x9 2x80
    promql_expr_test:
      - expr: ALERTS{alertname="StatorVectorIndexFailing"}
        eval_time: 20m
        exp_samples: []
      - expr: ALERTS{alertname="StatorVectorIndexFailing"}
        eval_time: 30m
        exp_samples:
          - labels: ALERTS{alertname="StatorVectorIndexFailing", alertstate="firing", severity="warning", node="n1"}
            value: 1
      - expr: ALERTS{alertname="StatorVectorIndexFailing"}
        eval_time: 100m
        exp_samples: []

  - name: StatorExpiryLag
    interval: 1m
    input_series:
      - series: stator_partition_expiry_lag_seconds{job="stator", instance="db1:7202", node="n1", partition="3"}
        values: 3500x39 3700x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorExpiryLag"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorExpiryLag"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorExpiryLag", alertstate="firing", severity="warning", partition="3"}
            value: 1

  - name: StatorRegionUnreachable
    interval: 1m
    input_series:
      - series: stator_region_reachable{job="stator", instance="db1:7302", peer="eu-west-1"}
        values: 1x39 0x39
      - series: stator_region_reachable{job="stator", instance="db2:7302", peer="eu-west-1"}
        values: 1x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorRegionUnreachable"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorRegionUnreachable"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorRegionUnreachable", alertstate="firing", severity="warning", peer="eu-west-1"}
            value: 1

  - name: StatorReplicationStalled
    interval: 1m
    input_series:
      - series: stator_global_backlog_age_seconds{job="stator", instance="db1:7302", table="Music", peer="eu-west-1"}
        values: 59x39 61x39
      - series: stator_global_link_up{job="stator", instance="db1:7302", table="Music", peer="ap-south-1"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorReplicationStalled"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorReplicationStalled"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorReplicationStalled", alertstate="firing", severity="warning", table="Music", peer="eu-west-1"}
            value: 1
          - labels: ALERTS{alertname="StatorReplicationStalled", alertstate="firing", severity="warning", table="Music", peer="ap-south-1"}
            value: 1

  - name: StatorTriggerLag
    interval: 1m
    input_series:
      - series: stator_trigger_lag_seconds{job="stator", instance="db1:7302", trigger="t1", table="Music"}
        values: 590x39 610x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorTriggerLag"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorTriggerLag"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorTriggerLag", alertstate="firing", severity="warning", trigger="t1", table="Music"}
            value: 1

  - name: StatorTriggerRecordsLost
    interval: 1m
    input_series:
      - series: stator_trigger_changes_given_up_total{job="stator", instance="db1:7302", why="retries", trigger="t1", table="Music"}
        values: 0+0x39 1+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorTriggerRecordsLost", alertstate="firing", severity="warning", trigger="t1", table="Music"}
            value: 1

  - name: StatorTriggerRecordsLost when a resumed trigger reports a gap before its first scrape
    interval: 1m
    input_series:
      - series: stator_trigger_trims_total{job="stator", instance="db1:7302", trigger="t1", table="Music"}
        values: _x40 1+0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 45m
        exp_samples:
          - labels: ALERTS{alertname="StatorTriggerRecordsLost", alertstate="firing", severity="warning", trigger="t1", table="Music"}
            value: 1
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 70m
        exp_samples: []

  - name: StatorTriggerRecordsLost when a resumed trigger discards records before its first scrape
    interval: 1m
    input_series:
      - series: stator_trigger_changes_given_up_total{job="stator", instance="db1:7302", why="age", trigger="t1", table="Music"}
        values: _x40 1+0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 45m
        exp_samples:
          - labels: ALERTS{alertname="StatorTriggerRecordsLost", alertstate="firing", severity="warning", trigger="t1", table="Music"}
            value: 1
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 70m
        exp_samples: []

  - name: StatorTriggerRecordsLost after a trim
    interval: 1m
    input_series:
      - series: stator_trigger_trims_total{job="stator", instance="db1:7302", trigger="t1", table="Music"}
        values: 0+0x39 1+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorTriggerRecordsLost"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorTriggerRecordsLost", alertstate="firing", severity="warning", trigger="t1", table="Music"}
            value: 1

  - name: StatorKinesisLag
    interval: 1m
    input_series:
      - series: stator_kinesis_lag_seconds{job="stator", instance="db1:7302"}
        values: 290x39 310x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorKinesisLag"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorKinesisLag"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorKinesisLag", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorKinesisChangesLost
    interval: 1m
    input_series:
      - series: stator_kinesis_gaps_total{job="stator", instance="db1:7302"}
        values: 0+0x39 1+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorKinesisChangesLost"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorKinesisChangesLost"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorKinesisChangesLost", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorCertificateExpiring
    interval: 1m
    input_series:
      - series: stator_tls_certificate_expiry_timestamp_seconds{job="stator", instance="db1:7302", certificate="tls"}
        values: 1212000x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorCertificateExpiring"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorCertificateExpiring"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorCertificateExpiring", alertstate="firing", severity="warning", instance="db1:7302", certificate="tls", job="stator"}
            value: 1

  - name: StatorCertificateExpiryImminent
    interval: 1m
    input_series:
      - series: stator_tls_certificate_expiry_timestamp_seconds{job="stator", instance="db1:7302", certificate="tls"}
        values: 175200x79
    promql_expr_test:
      - expr: ALERTS{alertname="StatorCertificateExpiryImminent"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorCertificateExpiryImminent"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorCertificateExpiryImminent", alertstate="firing", severity="critical", instance="db1:7302", certificate="tls", job="stator"}
            value: 1

  - name: StatorCertificateReloadFailing
    interval: 1m
    input_series:
      - series: stator_tls_reload_failing{job="stator", instance="db1:7302"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorCertificateReloadFailing"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorCertificateReloadFailing"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorCertificateReloadFailing", alertstate="firing", severity="warning", instance="db1:7302", job="stator"}
            value: 1

  - name: StatorCustomerKeyUnavailable
    interval: 1m
    input_series:
      - series: stator_customer_key_accepted{job="stator", instance="db1:7202", node="n1", key="payments"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorCustomerKeyUnavailable"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorCustomerKeyUnavailable"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorCustomerKeyUnavailable", alertstate="firing", severity="warning", instance="db1:7202", node="n1", key="payments", job="stator"}
            value: 1

  - name: StatorCustomerKeyMissing
    interval: 1m
    input_series:
      - series: stator_customer_keys_lacking{job="stator", instance="db1:7202", node="n1"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorCustomerKeyMissing"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorCustomerKeyMissing"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorCustomerKeyMissing", alertstate="firing", severity="critical", instance="db1:7202", node="n1", job="stator"}
            value: 1

  - name: StatorVaultTokenExpiring
    interval: 1m
    input_series:
      - series: stator_vault_token_expiring{job="stator", instance="db1:7202", node="n1", key="payments"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorVaultTokenExpiring"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorVaultTokenExpiring"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorVaultTokenExpiring", alertstate="firing", severity="warning", key="payments"}
            value: 1

  - name: StatorCustomerKeyRevoked
    interval: 1m
    input_series:
      - series: stator_control_plane_customer_key_accessible{job="stator", instance="db1:7102", key="payments"}
        values: 1x39 0x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorCustomerKeyRevoked"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorCustomerKeyRevoked"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorCustomerKeyRevoked", alertstate="firing", severity="critical", key="payments"}
            value: 1

  - name: StatorAuditRecordsLost
    interval: 1m
    input_series:
      - series: stator_audit_records_dropped_total{job="stator", instance="db1:7302", category="data"}
        values: 0+0x39 1+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorAuditRecordsLost"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorAuditRecordsLost"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorAuditRecordsLost", alertstate="firing", severity="warning", instance="db1:7302"}
            value: 1

  - name: StatorAuditRecordsLost after a write error
    interval: 1m
    input_series:
      - series: stator_audit_write_errors_total{job="stator", instance="db1:7302"}
        values: 0+0x39 1+1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorAuditRecordsLost"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorAuditRecordsLost"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorAuditRecordsLost", alertstate="firing", severity="warning", instance="db1:7302"}
            value: 1

  - name: StatorPitrLagging
    interval: 1m
    input_series:
      - series: stator_control_plane_pitr_lag_seconds{job="stator", member="c1", table="orders"}
        values: 110x39 130+60x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorPitrLagging"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorPitrLagging"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorPitrLagging", alertstate="firing", severity="warning", table="orders"}
            value: 1

  - name: StatorBackupDamaged
    interval: 1m
    input_series:
      - series: stator_backup_damage_unresolved{job="stator"}
        values: 0x39 1x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorBackupDamaged"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorBackupDamaged"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorBackupDamaged", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorBackupVerificationOverdue
    interval: 1m
    input_series:
      - series: stator_backup_verification_overdue_seconds{job="stator"}
        values: 600000x39 610000x39
    promql_expr_test:
      - expr: ALERTS{alertname="StatorBackupVerificationOverdue"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorBackupVerificationOverdue"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorBackupVerificationOverdue", alertstate="firing", severity="warning"}
            value: 1

  - name: StatorChangeFeedOverflowed
    interval: 1m
    input_series:
      - series: stator_partition_feed_overflows_total{job="stator", node="n1", partition="1"}
        values: 0x59 1x19
    promql_expr_test:
      - expr: ALERTS{alertname="StatorChangeFeedOverflowed"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertname="StatorChangeFeedOverflowed"}
        eval_time: 70m
        exp_samples:
          - labels: ALERTS{alertname="StatorChangeFeedOverflowed", alertstate="firing", severity="critical"}
            value: 1
