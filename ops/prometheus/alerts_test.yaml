# Each alert fires on the series that it is for, and is silent on the nearest ones that are well.
rule_files:
  - alerts.yaml
evaluation_interval: 15s

tests:
  - name: OrreryNodeDown
    interval: 1m
    input_series:
      - {series: 'up{instance="a:9121",job="orrery"}', values: '1 1 0x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrreryNodeDown
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "Its metrics port has not answered for 30 s: the process, its host or the way there is gone."
              summary: "a:9121 does not answer"
  - name: OrreryNodeDown, all well
    interval: 1m
    input_series:
      - {series: 'up{instance="a:9121",job="orrery"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrreryNodeDown
        exp_alerts: []
  - name: OrreryClusterNotOk
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{instance="a:9121",job="orrery"}', values: '1 0x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrreryClusterNotOk
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "Slots are without an owner, or this node hears no majority: CLUSTER INFO says fail."
              summary: "a:9121 sees the cluster failed"
  - name: OrreryClusterNotOk, all well
    interval: 1m
    input_series:
      - {series: 'redis_cluster_state{instance="a:9121",job="orrery"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrreryClusterNotOk
        exp_alerts: []
  - name: OrreryNoMajority
    interval: 1m
    input_series:
      - {series: 'orrery_role{instance="a:9121",job="orrery",role="primary"}', values: '1x10'}
      - {series: 'orrery_serving{instance="a:9121",job="orrery"}', values: '1 0x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrreryNoMajority
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", role: "primary", severity: "critical"}
            exp_annotations:
              description: "It refuses writes: it hears no majority of the voters, hands over, or its data was lost."
              summary: "Primary a:9121 is fenced"
  - name: OrreryNoMajority, all well
    interval: 1m
    input_series:
      - {series: 'orrery_role{instance="a:9121",job="orrery",role="primary"}', values: '0x10'}
      - {series: 'orrery_serving{instance="a:9121",job="orrery"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrreryNoMajority
        exp_alerts: []
  - name: OrrerySlotsUncovered
    interval: 1m
    input_series:
      - {series: 'orrery_slots_uncovered{instance="a:9121",job="orrery"}', values: '0 5461x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrrerySlotsUncovered
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "critical"}
            exp_annotations:
              description: "Keys of these slots can be neither read nor written. Logs of their replicas (event=not-standing) say why none takes over; CLUSTER FAILOVER FORCE has one do so, without what only the old primary had."
              summary: "5461 slots have no owner"
  - name: OrrerySlotsUncovered, all well
    interval: 1m
    input_series:
      - {series: 'orrery_slots_uncovered{instance="a:9121",job="orrery"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 3m
        alertname: OrrerySlotsUncovered
        exp_alerts: []
  - name: OrreryMembersFailed
    interval: 1m
    input_series:
      - {series: 'orrery_members{instance="a:9121",job="orrery",state="failed"}', values: '0 1x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryMembersFailed
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Their shards run on one copy less until they are back or forgotten."
              summary: "1 members are declared failed"
  - name: OrreryMembersFailed, all well
    interval: 1m
    input_series:
      - {series: 'orrery_members{instance="a:9121",job="orrery",state="alive"}', values: '3x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryMembersFailed
        exp_alerts: []
  - name: OrreryFailover
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="promoted"}', values: '0 0 1x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryFailover
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "info"}
            exp_annotations:
              description: "A replica became primary in the last five minutes. The log of the promoted node (event=promoted) says of which shard, and the others why (event=failed)."
              summary: "A failover happened"
  - name: OrreryFailover, all well
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="promoted"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryFailover
        exp_alerts: []
  - name: OrreryElectionsExpire
    interval: 1m
    input_series:
      - {series: 'orrery_elections_expired_total{instance="a:9121",job="orrery"}', values: '0+1x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryElectionsExpire
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Candidates find no majority of voters in time: too many voters are away."
              summary: "Elections run out of time"
  - name: OrreryElectionsExpire, all well
    interval: 1m
    input_series:
      - {series: 'orrery_elections_expired_total{instance="a:9121",job="orrery"}', values: '3x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryElectionsExpire
        exp_alerts: []
  - name: OrreryRestarting
    interval: 1m
    input_series:
      - {series: 'orrery_start_time_seconds{instance="a:9121",job="orrery"}', values: '100 160 220 280x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryRestarting
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Something ends the process again and again; its log and exit code say what."
              summary: "a:9121 started 3 times in 15 minutes"
  - name: OrreryRestarting, all well
    interval: 1m
    input_series:
      - {series: 'orrery_start_time_seconds{instance="a:9121",job="orrery"}', values: '100x15'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryRestarting
        exp_alerts: []
  - name: OrreryWritesLost
    interval: 1m
    input_series:
      - {series: 'orrery_loss_ledger_entries_total{instance="a:9121",job="orrery"}', values: '0 0 7x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryWritesLost
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "They were acknowledged by a primary that lost its shard before they were copied. The log lists each one (event=write-dropped)."
              summary: "a:9121 dropped acknowledged writes"
  - name: OrreryWritesLost, all well
    interval: 1m
    input_series:
      - {series: 'orrery_loss_ledger_entries_total{instance="a:9121",job="orrery"}', values: '7x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryWritesLost
        exp_alerts: []
  - name: OrreryShardEmptied
    interval: 1m
    input_series:
      - {series: 'orrery_lost_data_bytes{instance="a:9121",job="orrery"}', values: '0 0 70000x10'}
    alert_rule_test:
      - eval_time: 1m
        alertname: OrreryShardEmptied
        exp_alerts: []
      - eval_time: 5m
        alertname: OrreryShardEmptied
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "All its copies were lost, and it is served empty. Restore a backup, or say CLUSTER LEDGER ACKNOWLEDGE to this node."
              summary: "The shard of a:9121 came back without its data"
  - name: OrreryDiskFailed
    interval: 1m
    input_series:
      - {series: 'orrery_disk_failed{instance="a:9121",job="orrery"}', values: '0 0 1x10'}
    alert_rule_test:
      - eval_time: 1m
        alertname: OrreryDiskFailed
        exp_alerts: []
      - eval_time: 5m
        alertname: OrreryDiskFailed
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "A replica takes over where one can write; this node needs room, or another disk."
              summary: "The disk of a:9121 takes no writes"
  - name: OrreryEpochCollision
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="epoch-collision"}', values: '0 0 1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryEpochCollision
        exp_alerts:
          - exp_labels: {decision: "epoch-collision", instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "Two primaries claim the same epoch: one yields. Should not happen without a TAKEOVER by hand."
              summary: "a:9121 met a twin of its epoch"
  - name: OrreryEpochCollision, all well
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="epoch-collision"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryEpochCollision
        exp_alerts: []
  - name: OrreryReplicaNotFollowing
    interval: 1m
    input_series:
      - {series: 'orrery_role{instance="a:9121",job="orrery",role="replica"}', values: '1x10'}
      - {series: 'orrery_replica_link_up{instance="a:9121",job="orrery"}', values: '1 0x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryReplicaNotFollowing
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", role: "replica", severity: "warning"}
            exp_annotations:
              description: "Its copy grows old; should the primary die now, more is lost."
              summary: "Replica a:9121 does not follow its primary"
  - name: OrreryReplicaNotFollowing, all well
    interval: 1m
    input_series:
      - {series: 'orrery_role{instance="a:9121",job="orrery",role="replica"}', values: '1x10'}
      - {series: 'orrery_replica_link_up{instance="a:9121",job="orrery"}', values: '1x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryReplicaNotFollowing
        exp_alerts: []
  - name: OrreryReplicationLag
    interval: 1m
    input_series:
      - {series: 'redis_master_repl_offset{instance="a:9121",job="orrery"}', values: '0+33554432x10'}
      - {series: 'redis_connected_slave_offset_bytes{instance="a:9121",job="orrery",slave_ip="10.0.0.4",slave_port="7004",slave_state="online"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryReplicationLag
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning", slave_ip: "10.0.0.4", slave_port: "7004", slave_state: "online"}
            exp_annotations:
              description: "10.0.0.4:7004 cannot keep up, or its link is too narrow."
              summary: "A replica of a:9121 is 128MiB behind"
  - name: OrreryReplicationLag, all well
    interval: 1m
    input_series:
      - {series: 'redis_master_repl_offset{instance="a:9121",job="orrery"}', values: '0+33554432x10'}
      - {series: 'redis_connected_slave_offset_bytes{instance="a:9121",job="orrery",slave_ip="10.0.0.4",slave_port="7004",slave_state="online"}', values: '0+33554432x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryReplicationLag
        exp_alerts: []
  - name: OrreryShardWithoutReplica
    interval: 1m
    input_series:
      - {series: 'orrery_serving{instance="a:9121",job="orrery"}', values: '1x20'}
      - {series: 'redis_connected_slaves{instance="a:9121",job="orrery"}', values: '1 0x20'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryShardWithoutReplica
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "The next failure of this node stops its slots, and may lose its data."
              summary: "Primary a:9121 has no replica"
  - name: OrreryShardWithoutReplica, all well
    interval: 1m
    input_series:
      - {series: 'orrery_serving{instance="a:9121",job="orrery"}', values: '1x20'}
      - {series: 'redis_connected_slaves{instance="a:9121",job="orrery"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryShardWithoutReplica
        exp_alerts: []
  - name: OrreryMemoryNearMax
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{instance="a:9121",job="orrery"}', values: '950x10'}
      - {series: 'redis_memory_max_bytes{instance="a:9121",job="orrery"}', values: '1000x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryMemoryNearMax
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Beyond it, keys are evicted or writes refused (OOM), as maxmemory-policy says."
              summary: "a:9121 uses 95% of its maxmemory"
  - name: OrreryMemoryNearMax, all well
    interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{instance="a:9121",job="orrery"}', values: '950x10'}
      - {series: 'redis_memory_max_bytes{instance="a:9121",job="orrery"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryMemoryNearMax
        exp_alerts: []
  - name: OrrerySlotMovesStuck
    interval: 1m
    input_series:
      - {series: 'orrery_slots_migrating{instance="a:9121",job="orrery"}', values: '3x60'}
      - {series: 'orrery_slots_importing{instance="a:9121",job="orrery"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: OrrerySlotMovesStuck
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "A reshard was interrupted; redis-cli --cluster fix ends it."
              summary: "3 slots of a:9121 have been moving for half an hour"
  - name: OrrerySlotMovesStuck, all well
    interval: 1m
    input_series:
      - {series: 'orrery_slots_migrating{instance="a:9121",job="orrery"}', values: '3x10 0x50'}
      - {series: 'orrery_slots_importing{instance="a:9121",job="orrery"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: OrrerySlotMovesStuck
        exp_alerts: []
  - name: OrreryDiskErrors
    interval: 1m
    input_series:
      - {series: 'orrery_disk_errors_total{instance="a:9121",job="orrery"}', values: '0 0 4x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryDiskErrors
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "critical"}
            exp_annotations:
              description: "Writes and syncs fail (disk full, I/O error, permissions). Under appendfsync always, clients get MISCONF."
              summary: "a:9121 cannot write its files"
  - name: OrreryDiskErrors, all well
    interval: 1m
    input_series:
      - {series: 'orrery_disk_errors_total{instance="a:9121",job="orrery"}', values: '4x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryDiskErrors
        exp_alerts: []
  - name: OrreryFsyncSlow
    interval: 1m
    input_series:
      - {series: 'orrery_fsync_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.2"}', values: '0+10x10'}
      - {series: 'orrery_fsync_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.5"}', values: '0+20x10'}
      - {series: 'orrery_fsync_duration_seconds_bucket{instance="a:9121",job="orrery",le="+Inf"}', values: '0+20x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryFsyncSlow
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "99th percentile over five minutes. Under appendfsync always every write waits for one."
              summary: "Syncs of a:9121 take 494ms"
  - name: OrreryFsyncSlow, all well
    interval: 1m
    input_series:
      - {series: 'orrery_fsync_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.2"}', values: '0+20x10'}
      - {series: 'orrery_fsync_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.5"}', values: '0+20x10'}
      - {series: 'orrery_fsync_duration_seconds_bucket{instance="a:9121",job="orrery",le="+Inf"}', values: '0+20x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryFsyncSlow
        exp_alerts: []
  - name: OrreryStepsSlow
    interval: 1m
    input_series:
      - {series: 'orrery_step_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.1"}', values: '0+10x10'}
      - {series: 'orrery_step_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.2"}', values: '0+20x10'}
      - {series: 'orrery_step_duration_seconds_bucket{instance="a:9121",job="orrery",le="+Inf"}', values: '0+20x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryStepsSlow
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "While a step lasts, nobody is answered; see SLOWLOG, and KEYS, HGETALL and the like on large data."
              summary: "Single steps of a:9121 take 199.8ms"
  - name: OrreryStepsSlow, all well
    interval: 1m
    input_series:
      - {series: 'orrery_step_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.1"}', values: '0+20x10'}
      - {series: 'orrery_step_duration_seconds_bucket{instance="a:9121",job="orrery",le="0.2"}', values: '0+20x10'}
      - {series: 'orrery_step_duration_seconds_bucket{instance="a:9121",job="orrery",le="+Inf"}', values: '0+20x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryStepsSlow
        exp_alerts: []
  - name: OrreryLogFailing
    interval: 1m
    input_series:
      - {series: 'orrery_log_lines_failed_total{instance="a:9121",job="orrery"}', values: '0 0 9x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryLogFailing
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Decisions are lost to operators, not to the cluster."
              summary: "a:9121 cannot write its log"
  - name: OrreryLogFailing, all well
    interval: 1m
    input_series:
      - {series: 'orrery_log_lines_failed_total{instance="a:9121",job="orrery"}', values: '9x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryLogFailing
        exp_alerts: []
  - name: OrreryClockHeld
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="clock-held"}', values: '0 0 1x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryClockHeld
        exp_alerts:
          - exp_labels: {decision: "clock-held", instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Times to live go on as they were. Moments that clients name (EXPIREAT, TIME) follow the majority of the hosts."
              summary: "The wall clock of a:9121 was set by more than half a second"
  - name: OrreryClockHeld, all well
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="clock-held"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryClockHeld
        exp_alerts: []
  - name: OrreryPeersFlap
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="suspected"}', values: '0+5x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryPeersFlap
        exp_alerts:
          - exp_labels: {instance: "a:9121", severity: "warning"}
            exp_annotations:
              description: "50 suspicions in ten minutes: look at the network between them, and at paused or overloaded hosts."
              summary: "a:9121 suspects its peers again and again"
  - name: OrreryPeersFlap, all well
    interval: 1m
    input_series:
      - {series: 'orrery_decisions_total{instance="a:9121",job="orrery",decision="suspected"}', values: '0 1 2 2x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryPeersFlap
        exp_alerts: []
  - name: OrreryStrangers
    interval: 1m
    input_series:
      - {series: 'orrery_frames_refused_total{instance="a:9121",job="orrery"}', values: '0+30x12'}
      - {series: 'orrery_frames_malformed_total{instance="a:9121",job="orrery"}', values: '0x12'}
      - {series: 'orrery_frames_unsealed_total{instance="a:9121",job="orrery"}', values: '0x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryStrangers
        exp_alerts:
          - exp_labels: {instance: "a:9121", severity: "warning"}
            exp_annotations:
              description: "Another cluster, a forgotten node, a wrong bus key or somebody who should not be there."
              summary: "a:9121 refuses frames on its bus port"
  - name: OrreryStrangers, all well
    interval: 1m
    input_series:
      - {series: 'orrery_frames_refused_total{instance="a:9121",job="orrery"}', values: '0+1x12'}
      - {series: 'orrery_frames_malformed_total{instance="a:9121",job="orrery"}', values: '0x12'}
      - {series: 'orrery_frames_unsealed_total{instance="a:9121",job="orrery"}', values: '0x12'}
    alert_rule_test:
      - eval_time: 10m
        alertname: OrreryStrangers
        exp_alerts: []
  - name: OrreryClientsNearMax
    interval: 1m
    input_series:
      - {series: 'redis_connected_clients{instance="a:9121",job="orrery"}', values: '9500x10'}
      - {series: 'redis_config_maxclients{instance="a:9121",job="orrery"}', values: '10000x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryClientsNearMax
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "One more than maxclients is turned away."
              summary: "a:9121 has 95% of its connections in use"
  - name: OrreryClientsNearMax, all well
    interval: 1m
    input_series:
      - {series: 'redis_connected_clients{instance="a:9121",job="orrery"}', values: '100x10'}
      - {series: 'redis_config_maxclients{instance="a:9121",job="orrery"}', values: '10000x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: OrreryClientsNearMax
        exp_alerts: []
  - name: OrreryRebalanceStalled
    interval: 1m
    input_series:
      - {series: 'orrery_rebalance_stalled_seconds{instance="a:9121",job="orrery"}', values: '0+60x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryRebalanceStalled
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "No key or slot has moved for five minutes. CLUSTER REBALANCE STATUS says what it waits for, and the last reason."
              summary: "The rebalancing plan stands still"
  - name: OrreryRebalanceStalled, short waits
    interval: 1m
    input_series:
      - {series: 'orrery_rebalance_stalled_seconds{instance="a:9121",job="orrery"}', values: '30x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryRebalanceStalled
        exp_alerts: []
  - name: OrreryRebalanceFailed
    interval: 1m
    input_series:
      - {series: 'orrery_rebalance_slots_given_up{instance="a:9121",job="orrery"}', values: '0 0 100x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryRebalanceFailed
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "They stay at their source. CLUSTER REBALANCE STATUS has the reason; remove it, and start a new plan."
              summary: "The rebalancing plan has given up slots"
  - name: OrreryRebalanceFailed, a second plan with fewer slots
    interval: 1m
    input_series:
      - {series: 'orrery_rebalance_slots_given_up{instance="a:9121",job="orrery"}', values: '100 100 0 40x10'}
      - {series: 'orrery_rebalance_version{instance="a:9121",job="orrery"}', values: '1 1 2x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryRebalanceFailed
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "They stay at their source. CLUSTER REBALANCE STATUS has the reason; remove it, and start a new plan."
              summary: "The rebalancing plan has given up slots"
  - name: OrreryRebalanceFailed, a second plan with the same slots
    interval: 1m
    input_series:
      - {series: 'orrery_rebalance_slots_given_up{instance="a:9121",job="orrery"}', values: '100x12'}
      - {series: 'orrery_rebalance_version{instance="a:9121",job="orrery"}', values: '1 1 2x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryRebalanceFailed
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "They stay at their source. CLUSTER REBALANCE STATUS has the reason; remove it, and start a new plan."
              summary: "The rebalancing plan has given up slots"
  - name: OrreryRebalanceFailed, an old plan
    interval: 1m
    input_series:
      - {series: 'orrery_rebalance_slots_given_up{instance="a:9121",job="orrery"}', values: '100x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryRebalanceFailed
        exp_alerts: []
  - name: OrreryMigrationStalled
    interval: 1m
    input_series:
      - {series: 'orrery_migration_running{instance="a:9121",job="orrery",direction="out"}', values: '1x10'}
      - {series: 'orrery_migration_keys_total{instance="a:9121",job="orrery"}', values: '7x10'}
      - {series: 'orrery_migration_slots_total{instance="a:9121",job="orrery"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryMigrationStalled
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", direction: "out", severity: "warning"}
            exp_annotations:
              description: "It has sent no key and handed over no slot for five minutes. See CLUSTER GETSLOTMIGRATIONS."
              summary: "A move of slots from a:9121 stands still"
  - name: OrreryMigrationStalled, a slow copy
    interval: 1m
    input_series:
      - {series: 'orrery_migration_running{instance="a:9121",job="orrery",direction="out"}', values: '1x10'}
      - {series: 'orrery_migration_keys_total{instance="a:9121",job="orrery"}', values: '0+1x10'}
      - {series: 'orrery_migration_slots_total{instance="a:9121",job="orrery"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryMigrationStalled
        exp_alerts: []
  - name: OrreryMigrationStalled, empty slots
    interval: 1m
    input_series:
      - {series: 'orrery_migration_running{instance="a:9121",job="orrery",direction="out"}', values: '1x10'}
      - {series: 'orrery_migration_keys_total{instance="a:9121",job="orrery"}', values: '7x10'}
      - {series: 'orrery_migration_slots_total{instance="a:9121",job="orrery"}', values: '0+1x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryMigrationStalled
        exp_alerts: []
  - name: OrreryMigrationStalled, no move
    interval: 1m
    input_series:
      - {series: 'orrery_migration_running{instance="a:9121",job="orrery",direction="out"}', values: '0x10'}
      - {series: 'orrery_migration_keys_total{instance="a:9121",job="orrery"}', values: '7x10'}
      - {series: 'orrery_migration_slots_total{instance="a:9121",job="orrery"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryMigrationStalled
        exp_alerts: []
  - name: OrreryWritePauseLong
    interval: 1m
    input_series:
      - {series: 'orrery_migration_write_pause_seconds_sum{instance="a:9121",job="orrery"}', values: '0+5x10'}
      - {series: 'orrery_migration_write_pause_seconds_count{instance="a:9121",job="orrery"}', values: '0+10x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryWritePauseLong
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "The mean pause is above 250 ms. Look at the disks of source and target, and at the way to the voters."
              summary: "Moves from a:9121 pause writes for long"
  - name: OrreryWritePauseLong, many short pauses
    interval: 1m
    input_series:
      - {series: 'orrery_migration_write_pause_seconds_sum{instance="a:9121",job="orrery"}', values: '0+5x10'}
      - {series: 'orrery_migration_write_pause_seconds_count{instance="a:9121",job="orrery"}', values: '0+1000x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryWritePauseLong
        exp_alerts: []
  - name: OrreryManyMoved
    interval: 1m
    input_series:
      - {series: 'orrery_redirects_total{instance="a:9121",job="orrery",kind="MOVED"}', values: '0+6000x10'}
      - {series: 'redis_commands_processed_total{instance="a:9121",job="orrery"}', values: '0+60000x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryManyMoved
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Clients do not refresh their slot map, or the nodes disagree about it. Each such command costs two round trips."
              summary: "More than one command in twenty gets MOVED"
  - name: OrreryManyMoved, one burst
    interval: 1m
    input_series:
      - {series: 'orrery_redirects_total{instance="a:9121",job="orrery",kind="MOVED"}', values: '0x7 60000x3'}
      - {series: 'redis_commands_processed_total{instance="a:9121",job="orrery"}', values: '0+60000x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryManyMoved
        exp_alerts: []
  - name: OrreryManyMoved, a small share
    interval: 1m
    input_series:
      - {series: 'orrery_redirects_total{instance="a:9121",job="orrery",kind="MOVED"}', values: '0+600x10'}
      - {series: 'redis_commands_processed_total{instance="a:9121",job="orrery"}', values: '0+60000x10'}
    alert_rule_test:
      - eval_time: 9m
        alertname: OrreryManyMoved
        exp_alerts: []
  - name: OrrerySlotMapChurns
    interval: 1m
    input_series:
      - {series: 'orrery_slot_map_changes_total{instance="a:9121",job="orrery"}', values: '0+3x30'}
      - {series: 'orrery_rebalance_state{instance="a:9121",job="orrery",state="running"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 30m
        alertname: OrrerySlotMapChurns
        exp_alerts:
          - exp_labels: {job: "orrery", severity: "warning"}
            exp_annotations:
              description: "It has changed in most of the last 30 minutes, while no plan ran. Look for a tool that reshards, or a cache node that fails again and again."
              summary: "The slot map changes all the time"
  - name: OrrerySlotMapChurns, a plan runs
    interval: 1m
    input_series:
      - {series: 'orrery_slot_map_changes_total{instance="a:9121",job="orrery"}', values: '0+3x30'}
      - {series: 'orrery_rebalance_state{instance="a:9121",job="orrery",state="running"}', values: '1x30'}
    alert_rule_test:
      - eval_time: 30m
        alertname: OrrerySlotMapChurns
        exp_alerts: []
  - name: OrrerySlotMapChurns, one large change
    interval: 1m
    input_series:
      - {series: 'orrery_slot_map_changes_total{instance="a:9121",job="orrery"}', values: '0x9 5000x21'}
      - {series: 'orrery_rebalance_state{instance="a:9121",job="orrery",state="running"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 30m
        alertname: OrrerySlotMapChurns
        exp_alerts: []
  - name: OrreryReplicasUnequal
    interval: 1m
    input_series:
      - {series: 'orrery_lww_unequal_seconds{instance="a:9121",job="orrery"}', values: '0+60x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryReplicasUnequal
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "One has lacked writes for two minutes, so clients read different values. LWW PEERS names the member; orrery audit lists the keys."
              summary: "a:9121 and another member do not become equal"
  - name: OrreryReplicasUnequal, writes in flight
    interval: 1m
    input_series:
      - {series: 'orrery_lww_unequal_seconds{instance="a:9121",job="orrery"}', values: '0.5x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryReplicasUnequal
        exp_alerts: []
  - name: OrreryRepairsDoNotEnd
    interval: 1m
    input_series:
      - {series: 'orrery_lww_keys_fetched_total{instance="a:9121",job="orrery"}', values: '0+5x35'}
    alert_rule_test:
      - eval_time: 33m
        alertname: OrreryRepairsDoNotEnd
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "Its comparisons never find it equal. Look for a broken link, a small backlog or a low lww-compare-rate; see orrery audit --history."
              summary: "a:9121 has been fetching keys that differ for half an hour"
  - name: OrreryRepairsDoNotEnd, one heal
    interval: 1m
    input_series:
      - {series: 'orrery_lww_keys_fetched_total{instance="a:9121",job="orrery"}', values: '0 9000x35'}
    alert_rule_test:
      - eval_time: 33m
        alertname: OrreryRepairsDoNotEnd
        exp_alerts: []
  - name: OrreryConflicts
    interval: 1m
    input_series:
      - {series: 'orrery_lww_conflicts_total{instance="a:9121",job="orrery"}', values: '0 0 3x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryConflicts
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "info"}
            exp_annotations:
              description: "Of two concurrent writes, one was overwritten. LWW CONFLICTS lists both."
              summary: "a:9121 has settled conflicts"
  - name: OrreryConflicts, old ones
    interval: 1m
    input_series:
      - {series: 'orrery_lww_conflicts_total{instance="a:9121",job="orrery"}', values: '3x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryConflicts
        exp_alerts: []
  - name: OrreryStampsRefused
    interval: 1m
    input_series:
      - {series: 'orrery_lww_stamps_refused_total{instance="a:9121",job="orrery"}', values: '0 0 3x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryStampsRefused
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "A clock is wrong; LWW PEERS names the sender. The writes arrive later, with new stamps."
              summary: "a:9121 refuses stamps that are too far ahead"
  - name: OrreryStampsRefused, old ones
    interval: 1m
    input_series:
      - {series: 'orrery_lww_stamps_refused_total{instance="a:9121",job="orrery"}', values: '3x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryStampsRefused
        exp_alerts: []
  - name: OrreryTombstonesOld
    interval: 1m
    input_series:
      - {series: 'orrery_lww_oldest_tombstone_seconds{instance="a:9121",job="orrery"}', values: '1800+60x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryTombstonesOld
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "They take memory until every member has confirmed them. Bring the absent member back, or remove it by CLUSTER FORGET."
              summary: "a:9121 has kept deletes for half an hour"
  - name: OrreryTombstonesOld, all well
    interval: 1m
    input_series:
      - {series: 'orrery_lww_oldest_tombstone_seconds{instance="a:9121",job="orrery"}', values: '20x10'}
    alert_rule_test:
      - eval_time: 8m
        alertname: OrreryTombstonesOld
        exp_alerts: []
  - name: OrreryDataDamaged
    interval: 1m
    input_series:
      - {series: 'orrery_lww_damaged_total{instance="a:9121",job="orrery"}', values: '1x10'}
      - {series: 'orrery_uptime_seconds{instance="a:9121",job="orrery"}', values: '0+60x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryDataDamaged
        exp_alerts:
          - exp_labels: {instance: "a:9121", job: "orrery", severity: "warning"}
            exp_annotations:
              description: "It takes the copies of other members. Check its disk, and run orrery audit."
              summary: "a:9121 found altered values in its files"
  - name: OrreryDataDamaged, all well
    interval: 1m
    input_series:
      - {series: 'orrery_lww_damaged_total{instance="a:9121",job="orrery"}', values: '0x10'}
      - {series: 'orrery_uptime_seconds{instance="a:9121",job="orrery"}', values: '0+60x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OrreryDataDamaged
        exp_alerts: []
