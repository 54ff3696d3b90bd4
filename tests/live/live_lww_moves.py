#!/usr/bin/env python3
"""Slots move between two shards of real nodes with `replication: lww` and `coordination: raft`.

    live_lww_moves.py ORRERY ORRERYD

A member of the source is cut off and goes on writing. `orrery rebalance` waits for it and names it; after the cut the
target has the writes of both sides. Then the slots move back while a client counts at every member."""
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import threading

from rigs.checks import check, finish
from rigs.live_cluster import Client, ask, node_id
from rigs.live_nodes import Node, end_children, spawn, wait_for

ORRERY, ORRERYD = map(os.path.abspath, sys.argv[1:3])
PATIENCE = 60  # seconds


class Counter(threading.Thread):
    """Increments one key, at each node in turn."""

    def __init__(self, nodes: list[Node]) -> None:
        super().__init__(daemon=True)
        self.clients = [Client([node.port]) for node in nodes]
        self.count = 0
        self.ending = threading.Event()
        self.start()

    def run(self) -> None:
        while not self.ending.wait(0.001):
            client = self.clients[self.count % len(self.clients)]
            client.owner.clear()
            client.run("{b}busy", "INCR", "{b}busy", patience=PATIENCE)
            self.count += 1


def cut(nodes: list[Node], alone: Node | None) -> None:
    for node in nodes:
        peers = [peer for peer in nodes if (peer is alone) != (node is alone)]
        pathlib.Path(node.directory + ".filter").write_text(
            "".join(f"{way} 127.0.0.1:{peer.bus}\n" for peer in peers for way in ("in", "out")))
        node.process.send_signal(signal.SIGUSR2)


def form(work: str) -> list[Node]:
    """Nodes 0 and 2 are one shard with half of the slots, and 1 and 3 the other."""
    nodes = [Node(ORRERYD, work, name, ["--replication", "lww", "--coordination", "raft", "--test-link-filter",
                                        f"{work}/{name}.filter"], node_timeout="2s") for name in "abcd"]
    for node in nodes:
        node.start()
    wait_for(lambda: all(ask(node.port, "PING") for node in nodes), PATIENCE)
    ask(nodes[0].port, "CLUSTER", "ADDSLOTSRANGE", 0, 8191)
    ask(nodes[1].port, "CLUSTER", "ADDSLOTSRANGE", 8192, 16383)
    for node in nodes[1:]:
        ask(node.port, "CLUSTER", "MEET", "127.0.0.1", nodes[0].port, nodes[0].bus)
    for member, primary in zip(nodes[2:], nodes):
        wait_for(lambda: ask(member.port, "CLUSTER", "REPLICATE", node_id(primary.port)) == b"OK", PATIENCE)
    check(wait_for(lambda: all(b"lww_takes_writes:1\r\nlww_rebuilding:0\r\nlww_peers:1" in ask(node.port, "INFO", "lww")
                               for node in nodes), PATIENCE), "all members accept writes", ask(nodes[2].port, "INFO", "lww"))
    return nodes


def rebalance(giver: Node, taker: Node, log: str) -> subprocess.Popen[bytes]:
    """Moves all slots of this node to the other shard."""
    at = f"127.0.0.1:{giver.port}"
    return spawn([ORRERY, "rebalance", "--yes", "--strategy", "immediate", "--drain", at, "--add",
                  f"127.0.0.1:{taker.port}", at], log)


def data_at(node: Node) -> list[object]:
    return [ask(node.port, *line.split()) for line in ("GET {b}n", "GET {b}gone", "HMGET {b}h a b", "EXPIRETIME {b}h")]


def move_during_a_cut(nodes: list[Node], work: str) -> None:
    source, _, alone, _ = nodes
    log = pathlib.Path(work, "rebalance.out")
    ask(source.port, "MSET", "{b}n", 100, "{b}gone", 1)
    check(wait_for(lambda: ask(alone.port, "GET", "{b}gone") == b"1", PATIENCE), "both members have the keys")
    cut(nodes, alone)
    answers = [ask(node.port, *line.split()) for node, line in (
        (source, "INCRBY {b}n 20"), (source, "HSET {b}h a 1"), (alone, "INCRBY {b}n 3"), (alone, "DEL {b}gone"))]
    tool = rebalance(source, nodes[1], str(log))
    check(wait_for(lambda: f"Waits for member {node_id(alone.port)}" in log.read_text(), PATIENCE),
          "the move names the member that it waits for", log.read_text())
    answers += [ask(alone.port, *line.split()) for line in ("HSET {b}h b 2", "EXPIREAT {b}h 4000000000")]
    check(all(isinstance(answer, int) for answer in answers), "both sides write", answers)
    cut(nodes, None)
    check(tool.wait(PATIENCE) == 0, "the move ends after the cut", log.read_text())
    for member in nodes[1::2]:
        check(wait_for(lambda: data_at(member) == [b"123", None, [b"1", b"2"], 4000000000], PATIENCE),
              "a member of the target has the writes of both sides", data_at(member))
    check(wait_for(lambda: ask(source.port, "DBSIZE") == ask(alone.port, "DBSIZE") == 0, PATIENCE), "the source is empty")


def move_back_under_load(nodes: list[Node], work: str) -> None:
    log = pathlib.Path(work, "back.out")
    counter = Counter(nodes)
    wait_for(lambda: counter.count > 20, PATIENCE)
    tool = rebalance(nodes[1], nodes[0], str(log))
    check(tool.wait(PATIENCE) == 0, "the slots move back", log.read_text())
    moved_at = counter.count
    wait_for(lambda: counter.count > moved_at + 20, PATIENCE)
    counter.ending.set()
    counter.join()
    repeated = sum(" IO " in error for client in counter.clients for error in client.errors)  # These may count twice.
    sums = [b"%d" % (counter.count + extra) for extra in range(repeated + 1)]
    for member in nodes[0::2]:
        check(wait_for(lambda: ask(member.port, "GET", "{b}busy") in sums, PATIENCE),
              "each increment counts once", (ask(member.port, "GET", "{b}busy"), counter.count))
        check(data_at(member) == [b"123", None, [b"1", b"2"], 4000000000], "the older keys are back", data_at(member))


def main() -> None:
    with tempfile.TemporaryDirectory() as work:
        try:
            nodes = form(work)
            move_during_a_cut(nodes, work)
            move_back_under_load(nodes, work)
        finally:
            end_children()
    finish()


if __name__ == "__main__":
    main()
