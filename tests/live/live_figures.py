#!/usr/bin/env python3
"""INFO and LASTSAVE say what Redis's documentation says of them.

    live_figures.py ORRERYD        a primary and its replica, some seconds
"""
import os
import sys
import tempfile
import time

from rigs.checks import check, finish
from rigs.live_nodes import Node, end_children, wait_for

ORRERYD = os.path.abspath(sys.argv[1])


def info(node, section):
    lines = node.ask("info", section).split("\r\n")
    return dict(line.split(":", 1) for line in lines if ":" in line)


def figures(primary, replica):
    saved = int(primary.ask("lastsave")[1:])
    check(abs(time.time() - saved) < 60, "before the first snapshot LASTSAVE is the time of the start", saved)
    primary.ask("config", "resetstat")
    check(int(info(primary, "persistence")["rdb_last_save_time"]) == saved, "which CONFIG RESETSTAT leaves alone")
    for key, seconds in (("a", 100), ("b", 300)):
        primary.ask("set", key, "x", "ex", str(seconds))
    primary.ask("set", "c", "x")
    keys = info(primary, "keyspace")["db0"]
    ttl = int(keys.rsplit("=", 1)[1])
    check(190000 < ttl <= 200000, "avg_ttl is the mean of those that expire", keys)
    primary.ask("persist", "b")
    primary.ask("del", "a")
    check(info(primary, "keyspace")["db0"] == "keys=2,expires=0,avg_ttl=0", "and follows them", info(primary, "keyspace"))
    primary.ask("set", "big", "x" * 5000000)
    time.sleep(1.2)
    most = int(info(primary, "memory")["used_memory"])
    primary.ask("del", "big")
    memory = info(primary, "memory")
    check(int(memory["used_memory"]) < most - 4000000 and most <= int(memory["used_memory_peak"]) < most + 1000000,
          "used_memory_peak is the most that used_memory was", memory)
    time.sleep(2)
    check(int(info(replica, "replication")["master_last_io_seconds_ago"]) <= 1, "a replica hears of an idle primary", info(replica, "replication"))
    primary.process.kill()
    check(wait_for(lambda: info(replica, "replication").get("master_last_io_seconds_ago", "-1") == "-1", 10), "and says -1 without one")


with tempfile.TemporaryDirectory() as work:
    try:
        first = Node(ORRERYD, work, "primary", ["--slots", "0-16383", "--cluster", "figures", "--shard", "s"])
        second = Node(ORRERYD, work, "replica", ["--role", "replica", "--cluster", "figures", "--shard", "s", "--seeds", f"127.0.0.1:{first.port}@{first.bus}"])
        first.start()
        second.start()
        check(wait_for(lambda: first.get("/healthz")[0] == second.get("/healthz")[0] == 200, 10), "two nodes are up")
        check(wait_for(lambda: info(second, "replication").get("master_link_status") == "up", 20), "a replica follows")
        figures(first, second)
    finally:
        end_children()
finish()
