"""Clusters of real nodes with `coordination: raft`: their start, their log, and a client that verifies its writes."""
import pathlib
import threading
from typing import Sequence

from rigs.checks import failures
from rigs.live_cluster import Client, ask
from rigs.live_nodes import Node, wait_for

RAFT = ["--coordination", "raft"]
PATIENCE = 60
SLOTS = 16384


class CopiedWrites(threading.Thread):
    """Notes the writes that `copies` replicas have confirmed. No failover may lose one of them."""

    def __init__(self, ports: list[int], copies: int = 1) -> None:
        super().__init__(daemon=True)
        self.client = Client(ports)
        self.copies = copies
        self.keys: list[str] = []
        self.ending = threading.Event()
        self.start()

    def run(self) -> None:
        number = 0
        while not self.ending.wait(0.005):
            number += 1
            if self.client.run(f"k{number}", "SET", f"k{number}", number, patience=PATIENCE) and \
                    (self.copies == 0 or self.client.copies(50) >= self.copies):
                self.keys.append(f"k{number}")

    def lost(self) -> list[str]:
        """Ends the writes, and reads them back."""
        self.ending.set()
        self.join()
        return [key for key in self.keys if self.client.run(key, "GET", key) != key[1:].encode()]


def address(node: Node) -> str:
    return f"127.0.0.1:{node.port}"


def info(node: Node) -> dict[str, str]:
    lines = ask(node.port, "CLUSTER", "INFO").decode().splitlines()
    return dict(line.split(":", 1) for line in lines)


def has_one_log(nodes: list[Node]) -> bool:
    views = [info(node) for node in nodes]
    return len({(view.get("cluster_raft_log"), view.get("cluster_raft_applied")) for view in views}) == 1 and \
        all(view["cluster_state"] == "ok" and "cluster_raft_role" in view and "cluster_raft_waits_for" not in view
            for view in views)


def are_linked(nodes: list[Node], replicas: int) -> bool:
    return sum(b"master_link_status:up" in ask(node.port, "INFO", "replication") for node in nodes) == replicas


def leader_of(nodes: list[Node]) -> Node:
    found: list[Node] = []

    def look() -> bool:
        found.extend(node for node in nodes if info(node)["cluster_raft_role"] == "leader")
        return bool(found)

    wait_for(look, PATIENCE)
    return found[0]


def nodes_with_seeds(orreryd: str, work: str, name: str, shards: int, count: int, words: Sequence[str]) -> list[Node]:
    """Nodes that form a cluster from `slots` and `seeds` once they are started. The first `shards` are the primaries."""
    nodes = [Node(orreryd, work, f"{name}{i}", [], node_timeout="2s") for i in range(count)]
    seeds = [f"{address(node)}@{node.bus}" for node in nodes]
    for i, node in enumerate(nodes):
        role = ["--slots", f"{SLOTS * i // shards}-{SLOTS * (i + 1) // shards - 1}"] if i < shards else ["--role", "replica"]
        node.words = ["--cluster", name, "--shard", f"s{i % shards}", *role, "--seeds", *seeds, *words]
    return nodes


def kill(*nodes: Node) -> None:
    for node in nodes:
        node.process.kill()
    for node in nodes:
        node.process.wait()


def print_logs_of_failure(work: str) -> None:
    for log in sorted(pathlib.Path(work).glob("*.log")) if failures else []:
        print("----", log.name, *log.read_text().splitlines()[-40:], sep="\n")
