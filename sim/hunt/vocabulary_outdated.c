/* draw_outdated.c draws its commands from these tables. */
#include "vocabulary.h"

#include <stddef.h>

#define SEIZES (HUNT_KEY_MOVES | HUNT_FORCED)
#define CLOSE_SLOT "admin primaries {set-slot} STABLE"
#define EMPTY_SLOT "admin {source} CLUSTER FLUSHSLOT {one-slot}; "
#define SHIFTS (HUNT_REMOVED | HUNT_CHANGES_SHARD)

const SimHuntRow sim_hunt_disk_lags[] = {
    {5, "disk slow {node} sync {100|300|900}ms  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {2, "disk full {node}  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

const SimHuntRow sim_hunt_unstored_changes[] = {
    {3, "admin {node} CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {1, "admin {any-member} CLUSTER REPLICATE {member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {3, "admin {primary} CLUSTER DELSLOTS {one-slot}", HUNT_SHARDS, HUNT_RESETS, SEIZES,
     ADD_SLOT},
    {1, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {0},
};

const SimHuntRow sim_hunt_later_changes[] = {
    {1, "admin {any-member} CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {3, "admin {any-primary} CLUSTER ADDSLOTS {one-slot}", SEIZES, HUNT_RESETS, 0, NULL},
    {1, "rebalance slots {busy-slots} to {target} strategy immediate", HUNT_SHARDS, 0,
     HUNT_PLANS, NULL},
    {0},
};

const SimHuntRow sim_hunt_cut_restarts[] = {
    {5, "isolate {node}{| with its clients}  for {lasts}; power off {node}  restart after 0s",
     0, 0, HUNT_POWER, NULL},
    {2, "partition {split}  for {lasts}; power off {node}  restart after 0s", HUNT_NODES, 0,
     HUNT_POWER, NULL},
    {0},
};

const SimHuntRow sim_hunt_shard_kinds[] = {
    {3, "admin {node} CONFIG SET active-replica yes", HUNT_TUNABLE | HUNT_PRIMARY, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {1, "restart {node} with replication={lww|async} active-replica=no", HUNT_TUNABLE, 0,
     BOTH_KINDS, LAST_KIND},
    {0},
};

const SimHuntRow sim_hunt_absences[] = {
    {6, "isolate {node}{| with its clients}  for {lasts}", 0, 0, 0, NULL},
    {1, "cut {inbound|outbound} of {node}  for {lasts}", 0, 0, 0, NULL},
    {1, "pause {node}  for {lasts}", 0, 0, 0, NULL},
    {1, "kill {node}  restart after {lasts}", 0, 0, 0, NULL},
    {1, "isolate {node}  for {lasts}; power off {node}  restart after {election}", 0, 0,
     HUNT_POWER, NULL},
    {0},
};

const SimHuntRow sim_hunt_seizures[] = {
    {3, "admin {target} {set-slot} NODE {target}", HUNT_SHARDS, HUNT_RESETS, SEIZES,
     CLOSE_SLOT},
    {1, "admin primaries {set-slot} NODE {target}", HUNT_SHARDS, HUNT_RESETS, SEIZES,
     CLOSE_SLOT},
    {2,
     "admin {{target}|{target}|{source}|primaries} CLUSTER DELSLOTS {one-slot}; admin {target} "
     "CLUSTER ADDSLOTS {one-slot}",
     HUNT_SHARDS, HUNT_RESETS, SEIZES, ADD_SLOT},
    {0},
};

const SimHuntRow sim_hunt_owner_changes[] = {
    {2, "kill {{node}|{node}|{nodes}}  restart after 0s", 0, 0, 0, NULL},
    {2, "power off {{node}|{node}|{nodes}}  restart after 0s", 0, 0, HUNT_POWER, NULL},
    {1, "disk full {node}  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {4, "latency {node} -> any 30ms  for {lasts}", HUNT_CACHE, 0, 0, NULL},
    {2, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {2, "admin {any-member} CLUSTER REPLICATE {member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {1, "admin shard {shard} CONFIG SET active-replica {yes|yes|no}", HUNT_TUNABLE, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {2, "admin {source} CLUSTER MIGRATESLOTS SLOTSRANGE {one-slot} {one-slot} NODE {target}",
     HUNT_SHARDS, 0, HUNT_PLANS, NULL},
    {1, "admin {source} {set-slot} NODE {target}", SEIZES, HUNT_RESETS, 0, CLOSE_SLOT},
    {2, "admin {target} CLUSTER ADDSLOTS {one-slot}", SEIZES, HUNT_RESETS, 0, NULL},
    {0},
};

const SimHuntRow sim_hunt_returns[] = {
    {3, "admin {source} CLUSTER DELSLOTS {one-slot}", SEIZES, HUNT_RESETS, 0, ADD_SLOT},
    {2, "admin {target} CLUSTER ADDSLOTS {one-slot}", SEIZES, HUNT_RESETS, 0, NULL},
    {2, "admin {{source}|{target}|primaries} {set-slot} NODE {target}", SEIZES, HUNT_RESETS, 0,
     CLOSE_SLOT},
    {2, "admin {source} CLUSTER MIGRATESLOTS SLOTSRANGE {one-slot} {one-slot} NODE {target}",
     HUNT_SHARDS, 0, HUNT_PLANS, NULL},
    {2, "migrate slots {one-slot} from {source} to {target}", SEIZES, HUNT_RESETS, 0,
     CLOSE_SLOT},
    {0},
};

const SimHuntRow sim_hunt_range_moves[] = {
    {1, "admin {target} CLUSTER MIGRATION IMPORT {one-slot} {one-slot}", HUNT_SHARDS, 0,
     HUNT_PLANS, NULL},
    {0},
};

/* A busy slot is empty only for a moment, and only an empty slot can be given away. */
const SimHuntRow sim_hunt_empty_returns[] = {
    {3, EMPTY_SLOT "admin {{source}|{source}|{target}|primaries} {set-slot} NODE {target}",
     HUNT_SHARDS, HUNT_RESETS, HUNT_FLUSHED | SEIZES, CLOSE_SLOT},
    {1,
     "admin {source} {set-slot} MIGRATING {target}; " EMPTY_SLOT
     "admin {source} {set-slot} NODE {target}",
     HUNT_SHARDS, HUNT_RESETS, HUNT_FLUSHED | SEIZES, CLOSE_SLOT},
    {0},
};

const SimHuntRow sim_hunt_outages[] = {
    {3, "kill {node}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "isolate {node}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

/* The successor does not hear of the return, and its own messages are late. */
const SimHuntRow sim_hunt_slow_successors[] = {
    {1,
     "cut {source} {arrow} {node}  for 3s; "
     "{hold|hold|cut} {any -> {node}|{node} -> any|{node} <-> any}  for {lasts}",
     HUNT_NODES, 0, 0, NULL},
    {0},
};

const SimHuntRow sim_hunt_isolations[] = {
    {1, "isolate {node}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

const SimHuntRow sim_hunt_side_changes[] = {
    {3, "isolate {source} {node}  for {lasts}; kill {node} losing disk  restart after 0s",
     HUNT_SHARDS, 0, HUNT_WIPED | HUNT_LOST_DISK, NULL},
    {1, "isolate {source} {node}  for {lasts}; power off {node}  restart after 0s", HUNT_SHARDS,
     0, HUNT_POWER, NULL},
    {0},
};

const SimHuntRow sim_hunt_cut_ends[] = {
    {1,
     "isolate {source} {target}  for {lasts}; "
     "power off any except shard {shard} {target}  restart after 0s",
     HUNT_SHARDS, 0, HUNT_POWER, NULL},
    {1, "isolate {target}  for {lasts}; power off any except {target}  restart after 0s",
     HUNT_SHARDS, 0, HUNT_POWER, NULL},
    {0},
};

const SimHuntRow sim_hunt_partial_cuts[] = {
    {1,
     "cut {node} {<->|<->|->} {target} {|{any-node}|{any-node} {any-node}} except {node}  for "
     "{lasts}",
     HUNT_SHARDS, 0, 0, NULL},
    {0},
};

#define BANS (HUNT_REMOVED | HUNT_GONE | HUNT_FORCED | HUNT_NEEDS_REPAIR)

const SimHuntRow sim_hunt_owner_bans[] = {
    {1, "forget {node} on {target}", HUNT_SHARDS, 0, BANS, NULL},
    {0},
};

const SimHuntRow sim_hunt_after_bans[] = {
    {4, "kill {{target}|{target}|{any-node}|{replica}}  restart after 0s", 0, 0, 0, NULL},
    {1, "power off {{target}|{any-node}}  restart after 0s", 0, 0, HUNT_POWER, NULL},
    {1, "failover {any-member}", HUNT_REPLICAS, 0, 0, NULL},
    {2, "failover {replica} force", HUNT_REPLICAS, 0, 0, NULL},
    {2, "forget {any-member} on {target}", HUNT_SHARDS, 0, 0, NULL},
    {2, "join {spare}", HUNT_SPARES, 0, 0, NULL},
    {2, "admin {spare} {set-slot} NODE {spare}", HUNT_SPARES, HUNT_RESETS, SEIZES, CLOSE_SLOT},
    {0},
};

/* The language cannot name the Raft leader, so these rows cut the links to several nodes. */
const SimHuntRow sim_hunt_detours[] = {
    {6, "{cut|cut|hold} {node} <-> voters except {node}  for {lasts}", 0, 0, 0, NULL},
    {6, "cut shard {shard} <-> voters except shard {shard}  for {lasts}", 0, 0, 0, NULL},
    {1, "{cut|hold} {node} {arrow} any except {node} {any-node}  for {lasts}", 0, 0, 0, NULL},
    {2, "{cut|hold} {node} {arrow} random {1|2} of voters  for {lasts}", 0, 0, 0, NULL},
    {1, "cut voters <-> voters  for {lasts}", 0, 0, 0, NULL},
    {1, "partition {bridge|majorities-ring}  for {lasts}", HUNT_NODES, 0, 0, NULL},
    {0},
};

/* The receiver accepts the slot before the cut, so that the later gift does not wait for it. */
const SimHuntRow sim_hunt_offers[] = {
    {1, "admin {node} CLUSTER SETSLOT {idle-slot} MIGRATING {target}", HUNT_SHARDS, HUNT_RESETS,
     HUNT_KEY_MOVES, "admin primaries CLUSTER SETSLOT {idle-slot} STABLE"},
    {0},
};

/* An owner without a lease can give an empty slot away, and the receiver serves it at once. */
const SimHuntRow sim_hunt_gifts[] = {
    {1, "admin {node} CLUSTER SETSLOT {idle-slot} NODE {target}", HUNT_SHARDS, HUNT_RESETS, 0,
     NULL},
    {0},
};

const SimHuntRow sim_hunt_proposals[] = {
    {3, "admin {node} CLUSTER DELSLOTS {one-slot}", HUNT_SHARDS, HUNT_RESETS, SEIZES, ADD_SLOT},
    {2, "admin {node} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {target}", HUNT_SHARDS,
     0, HUNT_PLANS, NULL},
    {1, "migrate slots {one-slot} from {node} to {target}", HUNT_SHARDS, HUNT_RESETS, SEIZES,
     CLOSE_SLOT},
    {1, "admin {node} CLUSTER BUMPEPOCH", 0, 0, 0, NULL},
    {1, "admin shard {shard} CONFIG SET active-replica {yes|no}", HUNT_TUNABLE, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {2, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {1, "failover {replica} force", HUNT_REPLICAS, 0, HUNT_FORCED, NULL},
    {1, "admin {member} CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {0},
};

const SimHuntRow sim_hunt_jams[] = {
    {1, "{hold|cut} any -> {node}  for {lasts}", 0, 0, 0, NULL},
    {6, "hold {node} {arrow} any  for {lasts}", 0, 0, 0, NULL},
    {6, "hold {any except voters|any except voters|{any-node}} -> voters  for {lasts}", 0, 0, 0,
     NULL},
    {1, "{isolate|pause} {{node}|random 1 of voters}  for {lasts}", 0, 0, 0, NULL},
    /* The voters go on granting leases, but commit late. */
    {1, "disk slow voters sync {2|3}s  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};
