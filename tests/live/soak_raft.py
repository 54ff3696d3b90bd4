#!/usr/bin/env python3
"""Real clusters with `coordination: raft`, as operators use them. `./dev soak` runs this.

    soak_raft.py ORRERY ORRERYD [PART...]       about a minute; SKIPs where redis-cli is missing

sizes    clusters of one to seven nodes form from `slots` and `seeds`, and survive kill -9 of each node and of all
create   the redis-cli of Debian, Redis 8 and Valkey 9 creates a cluster, adds a node, balances, and removes the node
tools    each of our tools works on a cluster that a client writes to
lost     without a majority nothing but FORGET-LOST brings the service back
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
from typing import Callable

from rigs.checks import check, failures, finish, note
from rigs.live_cluster import Client, ask, is_primary, is_whole, node_id
from rigs.live_nodes import Node, end_children, wait_for
from rigs.peers import FETCHED
from rigs.raft_cluster import (PATIENCE, RAFT, CopiedWrites, address, are_linked, has_one_log, info, kill, nodes_with_seeds,
                               print_logs_of_failure)
from rigs.resp import Connection, Refused

ORRERY, ORRERYD = map(os.path.abspath, sys.argv[1:3])
WORK = tempfile.mkdtemp(prefix="soak-raft-")
DURABLE = [*RAFT, "--appendfsync", "always"]


def run(*words: object) -> tuple[int, str]:
    done = subprocess.run(list(map(str, words)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=5 * PATIENCE, check=False)
    return done.returncode, done.stdout


def is_well(nodes: list[Node], replicas: int) -> bool:
    return wait_for(lambda: has_one_log(nodes) and are_linked(nodes, replicas), PATIENCE)


def form(name: str, shards: int, count: int) -> list[Node]:
    nodes = nodes_with_seeds(ORRERYD, WORK, name, shards, count, DURABLE)
    for node in nodes:
        node.start()
    check(is_well(nodes, count - shards), f"{name}: {count} nodes in {shards} shards found a log")
    return nodes


def verify(writes: CopiedWrites, name: str) -> None:
    """The client must also have made progress after the last fault."""
    count = len(writes.keys)
    goes_on = wait_for(lambda: len(writes.keys) > count + 20, PATIENCE)
    lost = writes.lost()
    check(goes_on and not lost, f"{name}: none of {len(writes.keys)} confirmed writes is lost", lost, writes.client.errors[-3:])


def sizes() -> None:
    for shards, count, voters in (1, 1, 1), (1, 2, 1), (2, 2, 1), (1, 3, 3), (3, 3, 3), (2, 4, 3), (1, 7, 5):
        name = f"{shards}in{count}-"
        nodes = form(name, shards, count)
        check(len(info(nodes[0])["cluster_raft_voters"].split(",")) == voters, f"{name}: {voters} vote", info(nodes[0]))
        writes = CopiedWrites([node.port for node in nodes], count // shards - 1)
        for victims in *([node] for node in nodes), nodes:
            before = len(writes.keys)
            wait_for(lambda: len(writes.keys) > before + 5, PATIENCE)
            kill(*victims)
            for node in victims:
                node.start()
            if not check(is_well(nodes, count - shards), f"{name}: {len(victims)} killed and back"):
                return
        verify(writes, name)
        end_children()


def create_with(name: str, cli: str) -> None:
    nodes = [Node(ORRERYD, WORK, f"{name}{i}", RAFT, node_timeout="2s") for i in range(7)]
    for node in nodes:
        node.start()
    wait_for(lambda: all(ask(node.port, "PING") for node in nodes), PATIENCE)
    first, last = address(nodes[0]), nodes[-1]

    def step(members: list[Node], *words: object) -> None:
        code, text = run(cli, "--cluster", *words, "--cluster-yes")
        check(code == 0 and is_well(members, 3) and wait_for(lambda: is_whole(nodes[0].port), PATIENCE), f"{name}: {words[0]}", text)

    step(nodes[:6], "create", *map(address, nodes[:6]), "--cluster-replicas", 1)
    writes = CopiedWrites([node.port for node in nodes[:6]], 0)
    step(nodes, "add-node", address(last), first)
    for source, target in (nodes[0], last), (last, nodes[1]):
        step(nodes, "reshard", first, "--cluster-from", node_id(source.port), "--cluster-to", node_id(target.port), "--cluster-slots", 40)
    step(nodes, "rebalance", first, "--cluster-threshold", 0.1)
    step(nodes[:6], "del-node", first, node_id(last.port))
    verify(writes, name)
    end_children()


def create() -> None:
    for name, cli in ("debian", "redis-cli"), ("redis8", f"{FETCHED}/redis8/bin/redis-cli"), ("valkey9", f"{FETCHED}/valkey9/bin/valkey-cli"):
        if shutil.which(cli):
            create_with(name, cli)
        else:
            note(f"SKIP: there is no {cli}; tests/fetch-tools brings it")


def tool(*words: object) -> str:
    code, text = run(ORRERY, *words)
    check(code == 0, f"orrery {words[0]}", text)
    return text


def tools() -> None:
    nodes, other = form("tools", 3, 6), form("other", 1, 1)[0]
    first, drained = address(nodes[0]), nodes[2]
    rows, scenario = pathlib.Path(WORK, "rows.csv"), pathlib.Path(WORK, "imported.yaml")
    rows.write_text("key,value\n" + "".join(f"warm:{i},{i}\n" for i in range(2000)))
    writes = CopiedWrites([node.port for node in nodes])
    tool("warm", first, rows, "--journal", f"{WORK}/journal")
    tool("plan", first, "--drain", address(drained))
    for change, slots in ("--drain", "0"), ("--add", "5461"):
        tool("rebalance", first, change, address(drained), "--strategy", "immediate", "--yes")
        check(wait_for(lambda: is_whole(nodes[0].port) and (ask(drained.port, "DBSIZE") == 0) == (slots == "0"), PATIENCE),
              f"after {change} the keys have moved")
    check(len(tool("keys", first, "--match", "warm:*", "--list").splitlines()) == 2000, "all warmed keys are there")
    tool("audit", first)
    tool("copy", first, address(other), "--match", "warm:*", "--yes")
    check(ask(other.port, "DBSIZE") == 2000, "the other cluster has the copied keys")
    scenario.write_text(tool("import", first))
    check("coordination: raft" in scenario.read_text(), "the imported scenario has the coordination", scenario.read_text())
    code, text = run(ORRERY, "run", scenario, "--json")
    check(code == 0 and "raft" in json.loads(text.splitlines()[-1]), "and it runs with a log", text)
    verify(writes, "tools")
    end_children()


def lost() -> None:
    """The nodes 0 to 2 are primaries, and 3 to 5 their replicas. One primary and the replica of another survive."""
    nodes = form("lost", 3, 6)
    writes = CopiedWrites([node.port for node in nodes])
    verify(writes, "lost")
    primary, replica = survivors = nodes[2], nodes[4]
    gone = [node for node in nodes if node not in survivors]
    names = [node_id(node.port) for node in gone]
    held = {node: ask(node.port, "KEYS", "*") for node in survivors}
    old_log = info(primary)["cluster_raft_log"]
    kill(*gone)
    check(wait_for(lambda: all(info(node)["cluster_state"] == "fail" for node in survivors), PATIENCE), "the survivors stop")
    report = json.loads(run(ORRERY, "health", address(primary), "--json")[1])
    check(report["raft"]["leader"] is None and "no-leader" in [one["kind"] for one in report["anomalies"]], "health says why", report)
    for node, words, hint in ((replica, ("FAILOVER", "TAKEOVER"), "FORGET-LOST"), (primary, ("FORGET", names[0]), "FORGET-LOST"),
                              (primary, ("DELSLOTS", 16383), "TRYAGAIN"),
                              (primary, ("FORGET-LOST", *names[:1], "ACCEPT-LOSS"), "name all")):
        answer = Connection(node.port, PATIENCE).ask("CLUSTER", *words)
        check(isinstance(answer, Refused) and hint in str(answer), f"{words[0]} is refused: {answer}")
    Connection(replica.port, PATIENCE).ask("CLUSTER", "FAILOVER", "FORCE")
    check(not wait_for(lambda: is_primary(replica.port), 3), "FAILOVER FORCE has no effect")
    answer = Connection(primary.port, PATIENCE).ask("CLUSTER", "FORGET-LOST", *names, "ACCEPT-LOSS")
    check(wait_for(lambda: is_primary(replica.port), PATIENCE), "after FORGET-LOST the replica takes over", answer, info(replica))
    text = ask(primary.port, "CLUSTER", "ADDSLOTSRANGE", 0, 5460)
    check(is_well(list(survivors), 0) and info(primary)["cluster_raft_log"] != old_log, "the survivors serve in a new log", text)
    client = Client([node.port for node in survivors])
    keys = [key.decode() for some in held.values() for key in some]
    check(keys and all(client.run(key, "GET", key) == key[1:].encode() for key in keys), f"with their {len(keys)} keys")
    gone[1].start()
    wait_for(lambda: ask(gone[1].port, "PING") == b"PONG", PATIENCE)
    key = held[replica][0]
    check(not wait_for(lambda: ask(gone[1].port, "SET", key, "stale") == b"OK", 3) and info(primary)["cluster_known_nodes"] == "2",
          "a lost primary that turns up neither serves nor joins")
    end_children()


PARTS: dict[str, Callable[[], None]] = {"sizes": sizes, "create": create, "tools": tools, "lost": lost}
if not shutil.which("redis-cli"):
    print("SKIP: redis-cli is missing")
    sys.exit(77)
try:
    for part in sys.argv[3:] or PARTS:
        if not failures:
            PARTS[part]()
finally:
    end_children()
    print_logs_of_failure(WORK)
    shutil.rmtree(WORK, ignore_errors=True)
finish()
