# Alert rules for a cluster of orreryd, scraped from its metrics ports (job "orrery").
#
#     promtool check rules ops/prometheus/alerts.yaml
#     promtool test rules ops/prometheus/alerts_test.yaml
#
# critical: writes are refused or lost, or will be soon. warning: look at it today. info: it happened.
groups:
  - name: orrery-availability
    rules:
      - alert: OrreryNodeDown
        expr: up{job="orrery"} == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Its metrics port has not answered for 30 s: the process, its host or the way there is gone."

      - alert: OrreryClusterNotOk
        expr: redis_cluster_state == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees the cluster failed"
          description: "Slots are without an owner, or this node hears no majority: CLUSTER INFO says fail."

      - alert: OrreryNoMajority
        expr: orrery_role{role="primary"} == 1 and on (instance) orrery_serving == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "Primary {{ $labels.instance }} is fenced"
          description: "It refuses writes: it hears no majority of the voters, hands over, or its data was lost."

      - alert: OrrerySlotsUncovered
        expr: max by (job) (orrery_slots_uncovered) > 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} slots have no owner"
          description: "Keys of these slots can be neither read nor written. Logs of their replicas (event=not-standing) say why none takes over; CLUSTER FAILOVER FORCE has one do so, without what only the old primary had."

      - alert: OrreryMembersFailed
        expr: max by (job) (orrery_members{state="failed"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} members are declared failed"
          description: "Their shards run on one copy less until they are back or forgotten."

      - alert: OrreryFailover
        expr: sum by (job) (increase(orrery_decisions_total{decision="promoted"}[5m])) > 0
        labels: {severity: info}
        annotations:
          summary: "A failover happened"
          description: "A replica became primary in the last five minutes. The log of the promoted node (event=promoted) says of which shard, and the others why (event=failed)."

      - alert: OrreryElectionsExpire
        expr: sum by (job) (increase(orrery_elections_expired_total[10m])) > 1
        labels: {severity: warning}
        annotations:
          summary: "Elections run out of time"
          description: "Candidates find no majority of voters in time: too many voters are away."

      - alert: OrreryRestarting
        expr: changes(orrery_start_time_seconds[15m]) > 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} started {{ $value }} times in 15 minutes"
          description: "Something ends the process again and again; its log and exit code say what."

  - name: orrery-data
    rules:
      - alert: OrreryWritesLost
        expr: increase(orrery_loss_ledger_entries_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} dropped acknowledged writes"
          description: "They were acknowledged by a primary that lost its shard before they were copied. The log lists each one (event=write-dropped)."

      - alert: OrreryShardEmptied
        expr: orrery_lost_data_bytes > 0
        labels: {severity: critical}
        annotations:
          summary: "The shard of {{ $labels.instance }} came back without its data"
          description: "All its copies were lost, and it is served empty. Restore a backup, or say CLUSTER LEDGER ACKNOWLEDGE to this node."

      - alert: OrreryDiskFailed
        expr: orrery_disk_failed > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes no writes"
          description: "A replica takes over where one can write; this node needs room, or another disk."

      - alert: OrreryEpochCollision
        expr: increase(orrery_decisions_total{decision="epoch-collision"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} met a twin of its epoch"
          description: "Two primaries claim the same epoch: one yields. Should not happen without a TAKEOVER by hand."

      - alert: OrreryReplicaNotFollowing
        expr: orrery_role{role="replica"} == 1 and on (instance) orrery_replica_link_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Replica {{ $labels.instance }} does not follow its primary"
          description: "Its copy grows old; should the primary die now, more is lost."

      - alert: OrreryReplicationLag
        expr: redis_master_repl_offset - on (instance) group_right redis_connected_slave_offset_bytes > 16e6
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "A replica of {{ $labels.instance }} is {{ $value | humanize1024 }}B behind"
          description: "{{ $labels.slave_ip }}:{{ $labels.slave_port }} cannot keep up, or its link is too narrow."

      - alert: OrreryShardWithoutReplica
        expr: orrery_serving == 1 and on (instance) redis_connected_slaves == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Primary {{ $labels.instance }} has no replica"
          description: "The next failure of this node stops its slots, and may lose its data."

      - alert: OrreryMemoryNearMax
        expr: redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its maxmemory"
          description: "Beyond it, keys are evicted or writes refused (OOM), as maxmemory-policy says."

      - alert: OrrerySlotMovesStuck
        expr: orrery_slots_migrating + orrery_slots_importing > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} slots of {{ $labels.instance }} have been moving for half an hour"
          description: "A reshard was interrupted; redis-cli --cluster fix ends it."

  - name: orrery-machine
    rules:
      - alert: OrreryDiskErrors
        expr: increase(orrery_disk_errors_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its files"
          description: "Writes and syncs fail (disk full, I/O error, permissions). Under appendfsync always, clients get MISCONF."

      - alert: OrreryFsyncSlow
        expr: histogram_quantile(0.99, rate(orrery_fsync_duration_seconds_bucket[5m])) > 0.25
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Syncs of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "99th percentile over five minutes. Under appendfsync always every write waits for one."

      - alert: OrreryStepsSlow
        expr: histogram_quantile(0.999, rate(orrery_step_duration_seconds_bucket[5m])) > 0.1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Single steps of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: "While a step lasts, nobody is answered; see SLOWLOG, and KEYS, HGETALL and the like on large data."

      - alert: OrreryLogFailing
        expr: increase(orrery_log_lines_failed_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log"
          description: "Decisions are lost to operators, not to the cluster."

      - alert: OrreryClockHeld
        expr: increase(orrery_decisions_total{decision="clock-held"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The wall clock of {{ $labels.instance }} was set by more than half a second"
          description: "Times to live go on as they were. Moments that clients name (EXPIREAT, TIME) follow the majority of the hosts."

      - alert: OrreryPeersFlap
        expr: sum by (instance) (increase(orrery_decisions_total{decision="suspected"}[10m])) > 20
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} suspects its peers again and again"
          description: "{{ $value | humanize }} suspicions in ten minutes: look at the network between them, and at paused or overloaded hosts."

      - alert: OrreryStrangers
        expr: sum by (instance) (increase(orrery_frames_refused_total[10m]) + increase(orrery_frames_unsealed_total[10m]) + increase(orrery_frames_malformed_total[10m])) > 100
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses frames on its bus port"
          description: "Another cluster, a forgotten node, a wrong bus key or somebody who should not be there."

      - alert: OrreryClientsNearMax
        expr: redis_connected_clients / redis_config_maxclients > 0.9
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its connections in use"
          description: "One more than maxclients is turned away."

  - name: orrery-rebalancing
    rules:
      - alert: OrreryRebalanceStalled
        expr: max by (job) (orrery_rebalance_stalled_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: "The rebalancing plan stands still"
          description: "No key or slot has moved for five minutes. CLUSTER REBALANCE STATUS says what it waits for, and the last reason."

      - alert: OrreryRebalanceFailed
        # The gauge belongs to the latest plan. A new plan may give up as many slots as the one before, or fewer.
        expr: >-
          max by (job) (orrery_rebalance_slots_given_up > 0
          and (changes(orrery_rebalance_slots_given_up[1h]) > 0 or changes(orrery_rebalance_version[1h]) > 0))
        labels: {severity: warning}
        annotations:
          summary: "The rebalancing plan has given up slots"
          description: "They stay at their source. CLUSTER REBALANCE STATUS has the reason; remove it, and start a new plan."

      - alert: OrreryMigrationStalled
        expr: orrery_migration_running{direction="out"} > 0 and on (instance) increase(orrery_migration_keys_total[5m]) + increase(orrery_migration_slots_total[5m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A move of slots from {{ $labels.instance }} stands still"
          description: "It has sent no key and handed over no slot for five minutes. See CLUSTER GETSLOTMIGRATIONS."

      - alert: OrreryWritePauseLong
        expr: increase(orrery_migration_write_pause_seconds_sum[5m]) / increase(orrery_migration_write_pause_seconds_count[5m]) > 0.25
        labels: {severity: warning}
        annotations:
          summary: "Moves from {{ $labels.instance }} pause writes for long"
          description: "The mean pause is above 250 ms. Look at the disks of source and target, and at the way to the voters."

      - alert: OrreryManyMoved
        expr: sum by (job) (rate(orrery_redirects_total{kind="MOVED"}[2m])) > 1 + 0.05 * sum by (job) (rate(redis_commands_processed_total[2m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than one command in twenty gets MOVED"
          description: "Clients do not refresh their slot map, or the nodes disagree about it. Each such command costs two round trips."

      - alert: OrrerySlotMapChurns
        expr: count_over_time((max by (job) (increase(orrery_slot_map_changes_total[2m])) > 0 unless max by (job) (orrery_rebalance_state{state="running"}) == 1)[30m:1m]) > 20
        labels: {severity: warning}
        annotations:
          summary: "The slot map changes all the time"
          description: "It has changed in most of the last 30 minutes, while no plan ran. Look for a tool that reshards, or a cache node that fails again and again."

  - name: orrery-lww
    rules:
      - alert: OrreryReplicasUnequal
        expr: orrery_lww_unequal_seconds > 120
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} and another member do not become equal"
          description: "One has lacked writes for two minutes, so clients read different values. LWW PEERS names the member; orrery audit lists the keys."

      - alert: OrreryRepairsDoNotEnd
        expr: increase(orrery_lww_keys_fetched_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been fetching keys that differ for half an hour"
          description: "Its comparisons never find it equal. Look for a broken link, a small backlog or a low lww-compare-rate; see orrery audit --history."

      - alert: OrreryConflicts
        expr: increase(orrery_lww_conflicts_total[10m]) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has settled conflicts"
          description: "Of two concurrent writes, one was overwritten. LWW CONFLICTS lists both."

      - alert: OrreryStampsRefused
        expr: increase(orrery_lww_stamps_refused_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses stamps that are too far ahead"
          description: "A clock is wrong; LWW PEERS names the sender. The writes arrive later, with new stamps."

      - alert: OrreryTombstonesOld
        expr: orrery_lww_oldest_tombstone_seconds > 1800
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has kept deletes for half an hour"
          description: "They take memory until every member has confirmed them. Bring the absent member back, or remove it by CLUSTER FORGET."

      - alert: OrreryDataDamaged
        expr: orrery_lww_damaged_total > 0 and orrery_uptime_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found altered values in its files"
          description: "It takes the copies of other members. Check its disk, and run orrery audit."
