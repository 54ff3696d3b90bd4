#!/usr/bin/env python3
"""Real nodes with `coordination: raft`, while clients write and remember what was acknowledged.

    live_raft.py ORRERYD [ORRERY]         about 10 s; SKIPs where redis-cli is missing

redis-cli creates a cluster, moves and fixes slots, and removes a node. The leader is killed, and the next one is stopped. ORRERY's
tools show the log. live_upgrade.py switches a running cluster, and soak_raft.py has the slower cases.
"""
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from rigs.checks import check, finish
from rigs.live_cluster import ask, cluster, is_primary, is_whole, node_id
from rigs.live_nodes import Node, end_children, wait_for
from rigs.raft_cluster import (PATIENCE, RAFT, CopiedWrites, address, are_linked, has_one_log, info, leader_of,
                               print_logs_of_failure)
from rigs.resp import Connection

ORRERYD = os.path.abspath(sys.argv[1])
ORRERY = sys.argv[2] if len(sys.argv) > 2 else None
WORK = tempfile.mkdtemp(prefix="raft-")


def create() -> list[Node]:
    nodes = [Node(ORRERYD, WORK, f"n{i}", RAFT, node_timeout="2s") for i in range(6)]
    for node in nodes:
        node.start()
    wait_for(lambda: all(ask(node.port, "PING") for node in nodes), PATIENCE)
    code, text = cluster("create", *[f"127.0.0.1:{node.port}" for node in nodes], "--cluster-replicas", 1, "--cluster-yes")
    check(code == 0 and wait_for(lambda: are_linked(nodes, 3), PATIENCE), "redis-cli creates a cluster", text)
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
    check(wait_for(lambda: has_one_log(nodes) and are_linked(nodes, 3), PATIENCE), "the old leader returns")


def tool(*words: str) -> str:
    return subprocess.run([str(ORRERY), *words], capture_output=True, text=True, timeout=PATIENCE, check=False).stdout


def shows_log(nodes: list[Node]) -> bool:
    """True if metrics, top and health say what CLUSTER INFO says. An election between two looks makes it false."""
    leader = leader_of(nodes)
    view, at = info(leader), address(leader)
    term, voters = int(view["cluster_raft_term"]), sorted(view["cluster_raft_voters"].split(","))
    metrics = dict(re.findall(r"^orrery_raft_(\w+) (\d+)", leader.get("/metrics")[1], re.M))
    if metrics != {"leader": "1", "voter": "1", "voters": "5", "term": str(term), "applied_index": view["cluster_raft_applied"],
                   "lag_entries": "0"}:
        return False
    if not ORRERY:
        return True
    quick = [address(nodes[0]), "-i", "100ms", "--timeout", "5s"]
    table, top = tool("top", *quick, "--once"), json.loads(tool("top", *quick, "--once", "--json"))["raft"]
    health = tool("health", *quick)  # It is empty in a build without the monitor.
    return f"raft   leader {at}   term {term}   5 of 5 voters answer   lag 0 entries" in table and \
        sorted(re.findall(r" ok +([a-z]+) ", table)) == ["leader", "learner", *["voter"] * 4] and \
        (top["leader"], top["term"], sorted(top["voters"])) == (node_id(leader.port), term, voters) and \
        (not health or f"raft      {at} leads term {term}; 5 of 5 voters up; lag 0 entries at most" in health)


def fix_slots(nodes: list[Node]) -> None:
    """redis-cli gives a slot an owner by DELSLOTS, ADDSLOTS and BUMPEPOCH in one transaction."""
    owner = next(node for node in nodes if is_primary(node.port) and ask(node.port, "SET", "kept", "v") == b"OK")
    slot = ask(owner.port, "CLUSTER", "KEYSLOT", "kept")
    connection = Connection(owner.port, PATIENCE)
    for words in (["MULTI"], ["CLUSTER", "DELSLOTS", slot], ["CLUSTER", "ADDSLOTS", slot], ["CLUSTER", "ADDSLOTS", slot]):
        connection.ask(*words)
    answers = connection.ask("EXEC")
    check(answers[:2] == [b"OK", b"OK"] and "busy" in str(answers[2]) and connection.ask("GET", "kept") == b"v",
          "each change in a transaction sees the one before it", answers)
    applied = info(owner)["cluster_raft_applied"]
    connection.socket.sendall(b"MULTI\r\nCLUSTER DELSLOTS %d\r\nCLUSTER ADDSLOTS %d\r\nEXEC\r\n" % (slot, slot))
    connection.socket.shutdown(socket.SHUT_WR)
    check(wait_for(lambda: int(info(owner)["cluster_raft_applied"]) >= int(applied) + 2 and ask(owner.port, "GET", "kept") == b"v",
                   PATIENCE), "it ends also if its client leaves")
    check(ask(owner.port, "CLUSTER", "DELSLOTS", slot) == b"OK" and
          wait_for(lambda: all(info(node)["cluster_slots_assigned"] == "16383" for node in nodes), PATIENCE), "a slot has no owner")
    fix = subprocess.run(["redis-cli", "--cluster", "fix", address(nodes[0])], input="yes\n", capture_output=True, text=True,
                         timeout=PATIENCE, check=False)
    check(fix.returncode == 0 and wait_for(lambda: is_whole(owner.port), PATIENCE) and ask(owner.port, "GET", "kept") == b"v",
          "redis-cli gives it to the node that has its keys", fix.stdout)


def misuse_directory(nodes: list[Node], replica: Node) -> None:
    """A second node starts from a copy of the replica's directory. Then the replica loses its own."""
    twin = Node(ORRERYD, WORK, "twin", RAFT, node_timeout="2s")
    replica.process.send_signal(signal.SIGSTOP)
    shutil.copytree(replica.directory, twin.directory)
    replica.process.send_signal(signal.SIGCONT)
    twin.start()
    check(wait_for(lambda: f"same id as the node at 127.0.0.1 port {twin.port}" in Path(replica.log).read_text(), PATIENCE),
          "a node names the one that has its id")
    twin.process.kill()
    check(wait_for(lambda: all(str(twin.port).encode() + b"@" not in ask(node.port, "CLUSTER", "NODES") for node in nodes), PATIENCE),
          "the others return to the original")
    replica.process.kill()
    replica.process.wait()
    shutil.rmtree(replica.directory)
    replica.start()
    other = next(node for node in nodes if node is not replica)
    wait_for(lambda: ask(replica.port, "PING"), PATIENCE)
    ask(other.port, "CLUSTER", "MEET", "127.0.0.1", replica.port, replica.bus)
    check(wait_for(lambda: info(replica)["cluster_known_nodes"] == "6", PATIENCE), "CLUSTER MEET reaches it at the old address")
    if ORRERY:
        check(wait_for(lambda: "5 of 6 nodes answer" in tool("top", address(other), "-i", "100ms", "--once"), PATIENCE),
              "top does not take a new node for the old one at its address")


def add_nodes_without_the_setting(nodes):
    plain = Node(ORRERYD, WORK, "plain", [], node_timeout="2s")
    witness = Node(ORRERYD, WORK, "witness", ["--role", "witness"], node_timeout="2s")
    added = [plain, witness]
    for node in added:
        node.start()
    wait_for(lambda: all(ask(node.port, "PING") for node in added), PATIENCE)
    for count, node in enumerate(added, 1):
        code, text = cluster("add-node", address(node), address(nodes[0]))
        check(code == 0 and wait_for(lambda: has_one_log(nodes + added[:count]), PATIENCE),
              "a node without the setting follows the log", text)
    plain.process.kill()
    plain.process.wait()
    plain.start()
    check(wait_for(lambda: has_one_log(nodes + added), PATIENCE), "they do so after a restart, too")
    if ORRERY:
        check(wait_for(lambda: " witness " in tool("top", address(nodes[0]), "-i", "100ms", "--once"), PATIENCE), "top names a witness")
    for node in added:
        gone = node_id(node.port)
        node.process.kill()
        check(wait_for(lambda: ask(nodes[0].port, "CLUSTER", "FORGET", gone) is not None and
                       all(gone.encode() not in ask(other.port, "CLUSTER", "NODES") for other in nodes), PATIENCE), "it is forgotten")


def new_cluster() -> None:
    nodes = create()
    check(wait_for(lambda: has_one_log(nodes), PATIENCE), "all nodes are in one log", info(nodes[0]))
    check(len(info(nodes[0])["cluster_raft_voters"].split(",")) == 5, "five of them vote")
    writes = CopiedWrites([node.port for node in nodes])
    code, text = cluster("reshard", f"127.0.0.1:{nodes[0].port}", "--cluster-from", node_id(nodes[0].port), "--cluster-to",
                         node_id(nodes[1].port), "--cluster-slots", 30, "--cluster-yes")
    check(code == 0 and wait_for(lambda: is_whole(nodes[0].port), PATIENCE), "redis-cli moves slots", text)
    fail_leader(nodes, signal.SIGKILL)
    fail_leader(nodes, signal.SIGSTOP)
    check(wait_for(lambda: shows_log(nodes), PATIENCE), "metrics and tools show leader, term, voters and lag")
    lost = writes.lost()
    check(writes.keys and not lost, f"none of {len(writes.keys)} copied writes is lost", lost)

    fix_slots(nodes)
    add_nodes_without_the_setting(nodes)

    leaver = next(node for node in nodes if not is_primary(node.port))
    nodes.remove(leaver)
    code, text = cluster("del-node", f"127.0.0.1:{nodes[0].port}", node_id(leaver.port))
    check(code == 0 and wait_for(lambda: has_one_log(nodes) and info(nodes[0])["cluster_known_nodes"] == "5", PATIENCE),
          "redis-cli removes a node", text)
    misuse_directory(nodes, next(node for node in nodes if not is_primary(node.port)))


def wipe_the_only_seed() -> None:
    """Without `slots`, an empty seed waits for the members that have the log, instead of founding a second one."""
    words = [*RAFT, "--cluster", "c", "--shard", "a"]
    seed = Node(ORRERYD, WORK, "seed", words, node_timeout="2s")
    others = [Node(ORRERYD, WORK, f"other{i}", [*words, "--role", "replica", "--seeds", f"127.0.0.1:{seed.port}@{seed.bus}"],
                   node_timeout="2s") for i in range(2)]
    seed.start("--slots", "0-16383")
    for node in others:
        node.start()
    check(wait_for(lambda: has_one_log([seed, *others]) and len(info(seed).get("cluster_raft_voters", "").split(",")) == 3 and
                   "cluster_raft_previous_voters" not in info(seed) and ask(seed.port, "SET", "kept", "v") == b"OK" and
                   all(ask(node.port, "DBSIZE") == 1 for node in others), PATIENCE), "a seed founds a cluster")
    for node in others:
        node.process.send_signal(signal.SIGSTOP)
    seed.process.kill()
    seed.process.wait()
    shutil.rmtree(seed.directory)
    seed.start()
    check(wait_for(lambda: info(seed).get("cluster_raft_waits_for") == "an owner for every slot", PATIENCE),
          "wiped and without slots, it founds no log")
    for node in others:
        node.process.send_signal(signal.SIGCONT)
    check(wait_for(lambda: has_one_log([seed, *others]) and
                   any(is_primary(node.port) and ask(node.port, "GET", "kept") == b"v" for node in [seed, *others]), PATIENCE),
          "it joins the old log, and the key is there")


if not shutil.which("redis-cli"):
    print("SKIP: redis-cli is missing")
    sys.exit(77)
try:
    new_cluster()
    end_children()
    wipe_the_only_seed()
finally:
    end_children()
    print_logs_of_failure(WORK)
    shutil.rmtree(WORK, ignore_errors=True)
finish()
