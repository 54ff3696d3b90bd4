#!/usr/bin/env python3
"""Real nodes with `coordination: raft`, while clients write and remember what was acknowledged.

    live_raft.py ORRERYD          about 15 s; SKIPs where redis-cli is missing

redis-cli creates a cluster, moves slots and removes a node. The leader is killed, and the next one is stopped. Then a
cluster of `epoch-vote` switches by a restart of each node; ORR_OLD_ORRERYD may name an earlier release to begin it with.
"""
import os
import pathlib
import shutil
import signal
import sys
import tempfile
import threading

from rigs.checks import check, failures, finish
from rigs.live_cluster import Client, Load, ask, cluster, is_primary, is_whole, node_id
from rigs.live_nodes import Node, end_children, stop, wait_for

ORRERYD = os.path.abspath(sys.argv[1])
OLD = os.environ.get("ORR_OLD_ORRERYD", ORRERYD)
WORK = tempfile.mkdtemp(prefix="raft-")
RAFT = ["--coordination", "raft"]
PATIENCE = 60


class CopiedWrites(threading.Thread):
    """Notes the writes that a replica has confirmed. No failover may lose one of them."""

    def __init__(self, ports: list[int]) -> None:
        super().__init__(daemon=True)
        self.client = Client(ports)
        self.keys: list[str] = []
        self.ending = threading.Event()
        self.start()

    def run(self) -> None:
        number = 0
        while not self.ending.wait(0.005):
            number += 1
            if self.client.run(f"k{number}", "SET", f"k{number}", number, patience=PATIENCE) and self.client.copies(50) == 1:
                self.keys.append(f"k{number}")

    def lost(self) -> list[str]:
        self.ending.set()
        self.join()
        return [key for key in self.keys if self.client.run(key, "GET", key) != key[1:].encode()]


def info(node: Node) -> dict[str, str]:
    lines = ask(node.port, "CLUSTER", "INFO").decode().splitlines()
    return dict(line.split(":", 1) for line in lines)


def has_one_log(nodes: list[Node]) -> bool:
    views = [info(node) for node in nodes]
    return len({(view.get("cluster_raft_log"), view.get("cluster_raft_applied")) for view in views}) == 1 and \
        all(view["cluster_state"] == "ok" and "cluster_raft_role" in view and "cluster_raft_waits_for" not in view
            for view in views)


def are_linked(nodes: list[Node]) -> bool:
    return sum(b"master_link_status:up" in ask(node.port, "INFO", "replication") for node in nodes) == 3


def leader_of(nodes: list[Node]) -> Node:
    found: list[Node] = []

    def look() -> bool:
        found.extend(node for node in nodes if info(node)["cluster_raft_role"] == "leader")
        return bool(found)

    wait_for(look, PATIENCE)
    return found[0]


def create(program: str, name: str, words: list[str]) -> list[Node]:
    nodes = [Node(program, WORK, f"{name}{i}", words, node_timeout="2s") for i in range(6)]
    for node in nodes:
        node.start()
    wait_for(lambda: all(ask(node.port, "PING") for node in nodes), PATIENCE)
    code, text = cluster("create", *[f"127.0.0.1:{node.port}" for node in nodes], "--cluster-replicas", 1, "--cluster-yes")
    check(code == 0 and wait_for(lambda: are_linked(nodes), PATIENCE), "redis-cli creates a cluster", text)
    return nodes


def fail_leader(nodes: list[Node], how: signal.Signals) -> None:
    leader = leader_of(nodes)
    others = [node for node in nodes if node is not leader]
    leader.process.send_signal(how)
    check(wait_for(lambda: sum(is_primary(node.port) for node in others) == 3 and has_one_log(others) and
                   leader_of(others), PATIENCE), f"the others go on after {how.name} for the leader")
    if how == signal.SIGKILL:
        leader.process.wait()
        leader.start()
    else:
        leader.process.send_signal(signal.SIGCONT)
    check(wait_for(lambda: has_one_log(nodes) and are_linked(nodes), PATIENCE), "the old leader returns")


def new_cluster() -> None:
    nodes = create(ORRERYD, "new", RAFT)
    check(wait_for(lambda: has_one_log(nodes), PATIENCE), "all nodes are in one log", info(nodes[0]))
    check(len(info(nodes[0])["cluster_raft_voters"].split(",")) == 5, "five of them vote")
    writes = CopiedWrites([node.port for node in nodes])
    code, text = cluster("reshard", f"127.0.0.1:{nodes[0].port}", "--cluster-from", node_id(nodes[0].port), "--cluster-to",
                         node_id(nodes[1].port), "--cluster-slots", 30, "--cluster-yes")
    check(code == 0 and wait_for(lambda: is_whole(nodes[0].port), PATIENCE), "redis-cli moves slots", text)
    fail_leader(nodes, signal.SIGKILL)
    fail_leader(nodes, signal.SIGSTOP)
    lost = writes.lost()
    check(writes.keys and not lost, f"none of {len(writes.keys)} copied writes is lost", lost)

    leaver = next(node for node in nodes if not is_primary(node.port))
    nodes.remove(leaver)
    code, text = cluster("del-node", f"127.0.0.1:{nodes[0].port}", node_id(leaver.port))
    check(code == 0 and wait_for(lambda: has_one_log(nodes) and info(nodes[0])["cluster_known_nodes"] == "5", PATIENCE),
          "redis-cli removes a node", text)


def switch() -> None:
    nodes = create(OLD, "old", [])
    load = Load(0, [node.port for node in nodes], 50)
    load.start()
    for node in nodes:
        stop(node.process)
        node.orreryd, node.words = ORRERYD, RAFT
        node.start()
        wait_for(lambda: are_linked(nodes) and all(info(one)["cluster_state"] == "ok" for one in nodes), PATIENCE)
    check(wait_for(lambda: has_one_log(nodes), PATIENCE), "the cluster switches with its last node", info(nodes[0]))
    load.stop = True
    load.join()
    load.verify()
    check(not load.lost and not load.dead, f"{load.count} requests; every acknowledged write is there", load.lost, load.dead)

    stop(nodes[0].process)
    nodes[0].orreryd, nodes[0].words = OLD, []
    nodes[0].start()
    check(nodes[0].process.wait(PATIENCE) != 0, "a node with a log does not start without the setting")


if not shutil.which("redis-cli"):
    print("SKIP: redis-cli is missing")
    sys.exit(77)
try:
    new_cluster()
    end_children()
    switch()
finally:
    end_children()
    for log in sorted(pathlib.Path(WORK).glob("*.log")) if failures else []:
        print("----", log.name, *log.read_text().splitlines()[-40:], sep="\n")
    shutil.rmtree(WORK, ignore_errors=True)
finish()
