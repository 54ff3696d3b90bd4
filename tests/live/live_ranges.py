#!/usr/bin/env python3
"""Real nodes move whole ranges of slots under load: by the commands of both dialects, under a flood of
writes, and while a primary is killed. Where valkey-cli 9.1 is on the PATH, it drives a move, too.

    live_ranges.py ORRERYD          about 10 s
"""
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time

from rigs.checks import check, failures, finish, note
from rigs.live_cluster import Client, Load, ask, is_primary, node_id
from rigs.live_nodes import Node, end_children, free_ports, wait_for
from rigs.resp import Connection, Refused, encode

WORK = tempfile.mkdtemp(prefix="ranges-")
FIRST = free_ports(6)
PORTS = list(range(FIRST, FIRST + 6))
RANGES = ["0-5460", "5461-10922", "10923-16383"]
NODES = [Node(os.path.abspath(sys.argv[1]), WORK, f"n{i}",
              ["--cluster", "ranges", "--shard", f"s{i % 3}", *(["--slots", RANGES[i]] if i < 3 else ["--role", "replica"]),
               "--seeds", *[f"127.0.0.1:{p}" for p in PORTS]], port, "5s") for i, port in enumerate(PORTS)]
KEYS = 20000  # in slot 3300
LARGE = bytes(range(256)) * 20000


def primary(shard):
    return next(port for port in PORTS[shard::3] if is_primary(port))


def moves(port):
    answer = ask(port, "CLUSTER", "MIGRATION", "STATUS", "ALL")
    if isinstance(answer, Refused):
        return [{"state": str(answer)}]
    return [{name.decode(): value for name, value in zip(move[::2], move[1::2])} for move in answer]


def is_at_rest():
    return (all("cluster_state:ok" in str(ask(port, "CLUSTER", "INFO")) for port in PORTS)
            and sum(b"master_link_status:up" in ask(port, "INFO", "replication") for port in PORTS) == 3
            and all(move["state"] in (b"completed", b"failed") for port in PORTS for move in moves(port)))


def counts():
    return [ask(port, "CLUSTER", "COUNTKEYSINSLOT", 3300) for port in PORTS]


def expect_owner(shards, text):
    """Returns the shard that has the keys, at its primary and its replica."""
    allowed = [[KEYS + 1 if i % 3 == shard else 0 for i in range(6)] for shard in shards]
    check(wait_for(lambda: is_at_rest() and counts() in allowed, 30), text, counts(), [moves(port)[:1] for port in PORTS])
    check(Client(PORTS).run("{b}large", "GET", "{b}large") == LARGE, "the large value is whole")
    return 0 if counts()[0] else 1


class Flood(threading.Thread):
    """Increments a counter in slot 3168 as fast as the node answers, until the slot has moved."""

    def __init__(self, port):
        super().__init__(daemon=True)
        self.link, self.done, self.errors = Connection(port, 30), 0, set()

    def run(self):
        batch = (encode("INCR", "{f}count") + encode("SET", "{f}wide", "x" * 2000)) * 200
        while not self.errors:
            self.link.socket.sendall(batch)
            answers = [self.link.read() for _ in range(400)]
            self.done += sum(isinstance(answer, int) for answer in answers)
            self.errors = {str(answer).split()[0] for answer in answers if isinstance(answer, Refused)}


def under_a_flood():
    floods = [Flood(PORTS[1]) for _ in range(2)]
    for flood in floods:
        flood.start()
    wait_for(lambda: all(flood.done for flood in floods), 10)
    name = ask(PORTS[0], "CLUSTER", "MIGRATION", "IMPORT", 0, 5000)
    expect_owner([0], "MIGRATION IMPORT ends under a flood of writes")
    for flood in floods:
        flood.join(10)
    done = sum(flood.done for flood in floods)
    check(all(flood.errors == {"MOVED"} for flood in floods) and ask(PORTS[0], "GET", "{f}count") == b"%d" % done,
          f"each of {done} increments counts once", [flood.errors for flood in floods])
    last = moves(PORTS[1])[0]
    check(last["id"] == name, f"the source lists the move; writes paused for {last['write_pause_ms']} ms", last)


def by_valkey_cli():
    option = "--cluster-use-atomic-slot-migration"
    if not shutil.which("valkey-cli") or subprocess.run(["valkey-cli", option, "--version"], capture_output=True,
                                                        check=False).returncode != 0:
        note("(no valkey-cli that moves whole slots)")
        return
    result = subprocess.run(["valkey-cli", "--cluster", "reshard", f"127.0.0.1:{FIRST}", "--cluster-from", node_id(PORTS[2]),
                             "--cluster-to", node_id(FIRST), "--cluster-slots", "2000", "--cluster-yes", option],
                            capture_output=True, timeout=60, check=False)
    check(result.returncode == 0 and [move["state"] for move in moves(PORTS[2])] == [b"completed"],
          "valkey-cli reshards with one move", result.stdout[-600:], result.stderr[-300:])


def with_kills():
    owner = 0
    for side in ("source", "target"):
        victim = NODES[primary(owner if side == "source" else 1 - owner) - FIRST]
        ask(primary(1 - owner), "CLUSTER", "MIGRATION", "IMPORT", 0, 5000)
        time.sleep(0.02)
        victim.process.kill()
        victim.process.wait()
        victim.start()
        owner = expect_owner([0, 1], f"the {side} is killed: one shard has all keys")
    ask(primary(1 - owner), "CLUSTER", "MIGRATION", "IMPORT", 0, 5000)
    expect_owner([1 - owner], "the next move succeeds")


def main():
    for node in NODES:
        node.start()
    check(wait_for(lambda: is_at_rest() and ask(FIRST, "SET", "{b}large", LARGE) == b"OK", 30), "six nodes form a cluster")
    for first in range(0, KEYS, 1000):
        ask(FIRST, "MSET", *[word for i in range(first, first + 1000) for word in (f"{{b}}{i}", i)])
    check(ask(FIRST, "CONFIG", "SET", "redis-version", "8.4.0") == b"OK" and b"redis_version:8.4.0\r" in ask(FIRST, "INFO", "server")
          and isinstance(ask(FIRST, "CONFIG", "SET", "redis-version", "8.4"), Refused), "the reported version is a setting")
    load = Load(0, PORTS, 100)
    load.start()
    wait_for(lambda: load.count > 200, 10)
    ask(FIRST, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE\0", 0, 5000, "NODE", node_id(PORTS[1]))  # as valkey-cli 9.1.0 does
    expect_owner([1], "MIGRATESLOTS moves 5001 slots")
    under_a_flood()
    by_valkey_cli()
    load.stop = True
    load.join(20)
    load.verify()
    check(not (load.lost or load.dead or load.client.errors or load.client.told["ASK"]),
          f"{load.count} requests: no error, no ASK, nothing lost", load.lost[:5], load.dead, load.client.errors[:5])
    with_kills()


try:
    main()
finally:
    end_children()
    if failures:
        subprocess.run(["tail", "-n", "30", *[node.log for node in NODES]], check=False)
    shutil.rmtree(WORK, ignore_errors=True)
finish()
