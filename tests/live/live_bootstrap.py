#!/usr/bin/env python3
"""Real nodes with `bootstrap: manual` found a log only on command, also after they have lost their disks.

    live_bootstrap.py ORRERYD       about 10 s
"""
import os
import shutil
import signal
import sys
import tempfile
from pathlib import Path

from rigs.checks import check, finish
from rigs.live_cluster import ask
from rigs.live_nodes import end_children, wait_for
from rigs.raft_cluster import PATIENCE, RAFT, has_one_log, info, kill, nodes_with_seeds, print_logs_of_failure

ORRERYD = os.path.abspath(sys.argv[1])
WORK = tempfile.mkdtemp(prefix="bootstrap-")


def start_and_check_wait(node, what):
    line = "send CLUSTER BOOTSTRAP"
    before = Path(node.log).read_text().count(line) if Path(node.log).exists() else 0
    node.start()
    check(wait_for(lambda: Path(node.log).read_text().count(line) > before, PATIENCE) and
          node.ask("SET", "key", "new").startswith("-") and node.get("/readyz")[0] == 503 and
          info(node)["cluster_raft_role"] == "founding", what)


def bootstrap_and_wipe():
    nodes = founder, *replicas = nodes_with_seeds(ORRERYD, WORK, "manual", 1, 3, RAFT + ["--bootstrap", "manual"])
    for node in nodes:
        del node.words[-6:-4]  # The founder is the only seed.
    start_and_check_wait(founder, "a new node asks for the command, and serves nothing")
    for node in replicas:
        node.start()
    check(wait_for(lambda: all(info(node)["cluster_known_nodes"] == "3" for node in nodes), PATIENCE) and
          all(info(node)["cluster_state"] == "fail" for node in nodes), "the nodes meet, and report that they do not serve")
    check("to a primary with slots" in replicas[0].ask("CLUSTER", "BOOTSTRAP"), "a replica refuses the command")
    check(wait_for(lambda: "OK" in founder.ask("CLUSTER", "BOOTSTRAP"), PATIENCE) and
          wait_for(lambda: has_one_log(nodes) and ask(founder.port, "SET", "key", "old") == b"OK", PATIENCE) and
          wait_for(lambda: all(ask(node.port, "KEYS", "*") for node in replicas), PATIENCE), "the command founds the log")
    check("already has a Raft log" in founder.ask("CLUSTER", "BOOTSTRAP"), "a second command is refused")

    for node in replicas:
        node.process.send_signal(signal.SIGSTOP)
    kill(founder)
    shutil.rmtree(founder.directory)
    start_and_check_wait(founder, "the wiped founder begins no second cluster")
    for node in replicas:
        node.process.send_signal(signal.SIGCONT)
    check(wait_for(lambda: has_one_log(nodes) and any(ask(node.port, "GET", "key") == b"old" for node in nodes), PATIENCE),
          "it joins the survivors without the command, and the key stays")


try:
    bootstrap_and_wipe()
finally:
    end_children()
    print_logs_of_failure(WORK)
    shutil.rmtree(WORK, ignore_errors=True)
finish()
