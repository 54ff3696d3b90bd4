#!/usr/bin/env python3
"""Real nodes whose directories are copies, or are empty, wait for the node with the newer data.

    live_restore.py ORRERYD         about 30 s
"""
import os
import shutil
import signal
import socket
import sys
import tempfile
from pathlib import Path

from rigs.checks import check, finish
from rigs.live_cluster import ask, is_primary
from rigs.live_nodes import Node, end_children, wait_for
from rigs.raft_cluster import PATIENCE, are_linked, info, kill, nodes_with_seeds, print_logs_of_failure

ORRERYD = os.path.abspath(sys.argv[1])
WORK = tempfile.mkdtemp(prefix="restore-")


def mark(node):
    return Path(node.directory, "restored")


def serves(node, value):
    return is_primary(node.port) and ask(node.port, "GET", "key") == value


def write(nodes, key, value):
    """Starts both nodes, gives both the key, and kills them."""
    for node in nodes:
        node.start()
    check(wait_for(lambda: are_linked(nodes, 1) and ask(nodes[0].port, "MSET", "key", value, key, value) == b"OK", PATIENCE) and
          wait_for(lambda: ask(nodes[1].port, "KEYS", key) and list(Path(nodes[0].directory).glob("config.*")), PATIENCE),
          f"both nodes have the {value} value")
    kill(*nodes)


def check_waits(node, other, what):
    line = f"is restored, and waits for 127.0.0.1 port {other.port}"
    before = Path(node.log).read_text().count(line)
    node.start()
    check(wait_for(lambda: Path(node.log).read_text().count(line) > before, PATIENCE) and
          info(node)["cluster_state"] == "fail" and node.get("/readyz")[0] == 503 and mark(node).exists(), what)


def restore(coordination):
    nodes = first, second = nodes_with_seeds(ORRERYD, WORK, coordination, 1, 2, ["--coordination", coordination])
    backup = os.path.join(WORK, coordination + "-backup")
    write(nodes, "{key}1", "old")
    shutil.copytree(first.directory, backup)
    write(nodes, "{key}2", "new")
    check("is a copy" not in Path(first.log).read_text(), "a restart is no restore")

    shutil.rmtree(first.directory)
    shutil.copytree(backup, first.directory)
    check_waits(first, second, "the restored primary waits for its replica")
    kill(first)
    check_waits(first, second, "it also waits after another restart")
    second.start()
    check(wait_for(lambda: serves(second, b"new") and are_linked(nodes, 1) and not mark(first).exists(), PATIENCE),
          "the newer data win, and the mark goes")
    if coordination == "epoch-vote":
        kill(*nodes)
        mark(second).touch()
        check_waits(second, first, "an operator can set the mark")
        kill(second)
        mark(second).unlink()
        second.start()
        check(wait_for(lambda: serves(second, b"new"), PATIENCE), "an operator can remove it")


def wipe_all_seeds():
    nodes = first, second, survivor = nodes_with_seeds(ORRERYD, WORK, "wiped", 2, 3, [])
    for node in nodes:
        node.words.pop()  # The survivor is no seed.
        node.start()
    check(wait_for(lambda: are_linked(nodes, 1) and ask(first.port, "SET", "{b}", "old") == b"OK", PATIENCE) and
          wait_for(lambda: ask(survivor.port, "KEYS", "*"), PATIENCE), "the replica has the key")
    survivor.process.send_signal(signal.SIGSTOP)
    kill(first, second)
    for node in first, second:
        shutil.rmtree(node.directory)
        node.node_timeout = "600s"  # The wait must outlast a busy machine.
        node.start()
    check(wait_for(lambda: b"former members may still reach it" in ask(first.port, "INFO", "replication"), PATIENCE),
          "the empty seeds have met, and wait")
    with socket.create_connection(("127.0.0.1", first.port), PATIENCE) as early:
        early.sendall(b"SET {b} new\r\n")
        survivor.process.send_signal(signal.SIGCONT)
        check(early.recv(100).startswith(b"-") and ask(survivor.port, "KEYS", "*") == [b"{b}"],
              "they refuse an early write when the survivor has reached them, which keeps its key")


def write_at_first_start():
    nodes = nodes_with_seeds(ORRERYD, WORK, "early", 2, 2, [])
    for node in nodes:
        node.node_timeout = "10s"  # The wait is longer than that of other commands.
        node.start()
    check(wait_for(lambda: ask(nodes[0].port, "CLUSTER", "NODES").count(b"master") == 2, PATIENCE), "two new nodes have met")
    with socket.create_connection(("127.0.0.1", nodes[0].port), PATIENCE) as early:
        early.sendall(b"SET {b} first\r\n")
        check(early.recv(100) == b"+OK\r\n", "a write waits until they serve")


def wipe_node_without_cluster(coordination):
    first, second = (Node(ORRERYD, WORK, f"unnamed-{coordination}{i}", ["--coordination", coordination], node_timeout="2s") for i in range(2))
    first.words += ["--slots", "0-16383"]
    first.start()
    second.start()
    check(wait_for(lambda: ask(first.port, "SET", "key", "old") == b"OK" and
                   ask(second.port, "CLUSTER", "MEET", "127.0.0.1", str(first.port), str(first.bus)) == b"OK", PATIENCE) and
          wait_for(lambda: "MOVED" in second.ask("GET", "key"), PATIENCE),
          "two nodes without `cluster` have met")
    kill(first)
    shutil.rmtree(first.directory)
    first.node_timeout = "600s"
    first.start()
    check(wait_for(lambda: b"another cluster has a member at its address" in ask(first.port, "INFO", "replication"), PATIENCE) and
          first.ask("SET", "key", "new").startswith("-"), "the wiped one refuses writes once the other has reached it")
    check(wait_for(lambda: ask(first.port, "CLUSTER", "SAVECONFIG") == b"OK", PATIENCE), "it has stored its state")
    kill(first)
    first.start()
    check(wait_for(lambda: b"another cluster has a member at its address" in ask(first.port, "INFO", "replication"), PATIENCE),
          "it still waits after a restart")
    kill(first)
    shutil.rmtree(first.directory)
    first.words += ["--cluster", "other"]
    first.node_timeout = "2s"
    first.start()
    check(wait_for(lambda: ask(first.port, "SET", "key", "new") == b"OK", PATIENCE), "it serves with a `cluster` of its own")


try:
    for kind in "raft", "epoch-vote":
        restore(kind)
        wipe_node_without_cluster(kind)
        end_children()
    wipe_all_seeds()
    write_at_first_start()
finally:
    end_children()
    print_logs_of_failure(WORK)
    shutil.rmtree(WORK, ignore_errors=True)
finish()
