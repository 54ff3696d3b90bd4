#!/usr/bin/env python3
"""The metrics of rebalancing and of last write wins follow what happens in real clusters.

    live_metrics.py ORRERY ORRERYD
"""
import urllib.request

from rigs.audit_rig import Cluster, need
from rigs.checks import check, finish
from rigs.live_nodes import wait_for


def metrics(server):
    with urllib.request.urlopen(f"http://127.0.0.1:{server.metrics_port}/metrics", timeout=30) as page:
        lines = [line.rsplit(" ", 1) for line in page.read().decode().splitlines() if line.startswith("orrery_")]
    return {name.removeprefix("orrery_").replace('"', ""): float(value) for name, value in lines}


def expect(server, text, exact, positive=()):
    def wrong():
        now = metrics(server)
        return {name: now[name] for name in [*exact, *positive] if (now[name] != exact[name] if name in exact else now[name] <= 0)}

    check(wait_for(lambda: not wrong(), 40), text, wrong())


def rebalancing():
    cluster = Cluster("orreryd", [1, 1])
    source, target = cluster.servers
    expect(source, "nothing has moved", {"rebalance_state{state=none}": 1, "migration_bytes_total": 0, "redirects_total{kind=MOVED}": 0})
    changes = metrics(source)["slot_map_changes_total"]
    for i in range(50):
        cluster.run("SET", f"{{b}}{i}", i)
    ids = [server.ask("CLUSTER", "MYID") for server in cluster.servers]
    need(lambda: source.ask("CLUSTER", "REBALANCE", "START", "VERSION", 1, "STRATEGY", "immediate", "MOVE", 3300, 3309, *ids) == 1, "a plan starts")
    expect(target, "every node has the progress", {"rebalance_state{state=done}": 1, "rebalance_slots": 10, "rebalance_slots_done": 10})
    expect(source, "the source counts its work", {"migration_slots_total": 10, "migration_running{direction=out}": 0},
           ["migration_keys_total", "migration_bytes_total", "migration_write_pause_seconds_sum",
            "migration_state_seconds_total{state=starting}", "load_ratio"])
    source.ask("GET", "b")
    expect(source, "and its redirects", {"redirects_total{kind=MOVED}": 1, "redirects_total{kind=ASK}": 0})
    check(metrics(source)["slot_map_changes_total"] > changes, "the map has changed")


def last_write_wins():
    one, other = Cluster("orreryd", [2], "--replication", "lww").servers
    expect(other, "the shard runs lww", {"lww_active": 1, "lww_peers": 1, "lww_conflicts_total": 0, "lww_rebuilding": 0})
    other.stop()
    for words in (("SET", "k", 1), ("SET", "gone", 1), ("DEL", "gone")):
        one.ask(*words)
    expect(one, "a member is away", {"lww_tombstones": 1}, ["lww_unequal_seconds", "lww_oldest_tombstone_seconds"])
    one.stop()
    other.start()
    need(lambda: other.ask("SET", "k", 2) == b"OK", "it takes a write alone")
    one.start()
    expect(one, "both meet again", {"lww_conflicts_total": 1, "lww_unequal_seconds": 0, "lww_keys_behind": 0},
           ["lww_sync_bytes_total{kind=stream}", "lww_sync_bytes_total{kind=compare}"])


rebalancing()
last_write_wins()
finish()
