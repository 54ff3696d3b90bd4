#!/usr/bin/env python3
"""`coordination: raft` beside `epoch-vote`, in one run. One CSV line for each figure, with the median and maximum of both.

    simulated   failover times of bench/live/failover-*.yaml: node timeout 5 s, a sweep of seeds
    failover    the same on real nodes, node timeout 2 s: from the signal until the replica takes a write
    leader      failed requests, and the longest one, while a leader without slots dies; for epoch-vote a replica dies
    commands    processor time of a primary for each GET and SET of redis-benchmark
    move        the write pause of a move of ranges, as its source reports it, and the time of one commit
    idle        bytes that an idle cluster adds to its files

Each real cluster has three shards of two nodes on 127.0.0.1. The two clusters run side by side, so other work on the machine
disturbs both alike."""
import argparse
import glob
import itertools
import json
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Iterator

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "tests"))
from rigs.live_cluster import Client, ask, is_primary, node_id, slot_of  # noqa: E402
from rigs.live_nodes import Node, end_children, wait_for  # noqa: E402
from rigs.raft_cluster import PATIENCE, SLOTS, are_linked, has_one_log, info, leader_of, nodes_with_seeds  # noqa: E402
from rigs.resp import Connection  # noqa: E402

KINDS = "epoch-vote", "raft"
SHARDS = 3
FAULTS = {"killed": signal.SIGKILL, "silent": signal.SIGSTOP}
# A key in each shard. The moves take slots from 0 on, and so never reach these.
KEYS = [next(key for key in map(str, itertools.count()) if slot_of(key) * 2 * SHARDS // SLOTS == 2 * shard + 1) for shard in range(SHARDS)]


def need(condition: Callable[[], object], text: str) -> None:
    if not wait_for(condition, PATIENCE):
        sys.exit(f"bench/coordination.py: waited in vain until {text}")


def since_ms(begun: float) -> float:
    return (time.monotonic() - begun) * 1000


class Cluster:
    def __init__(self, orreryd: str, work: str, kind: str) -> None:
        self.kind = kind
        self.nodes = nodes_with_seeds(orreryd, work, kind, SHARDS, 2 * SHARDS, ["--coordination", kind])
        for node in self.nodes:
            node.start()
        self.settle()

    def settle(self) -> None:
        need(lambda: are_linked(self.nodes, SHARDS) and (self.kind != "raft" or has_one_log(self.nodes)) and
             all(info(node)["cluster_state"] == "ok" and b"fail" not in ask(node.port, "CLUSTER", "NODES") for node in self.nodes),
             f"the cluster of {self.kind} is well")

    def shard(self, node: Node) -> int:
        return self.nodes.index(node) % SHARDS

    def mate(self, node: Node) -> Node:
        return self.nodes[self.nodes.index(node) - SHARDS]

    def leader(self) -> Node:
        """epoch-vote has no leader, so any node stands for it."""
        return leader_of(self.nodes) if self.kind == "raft" else self.nodes[0]

    def promote(self, node: Node) -> Node:
        if not is_primary(node.port):
            ask(node.port, "CLUSTER", "FAILOVER")
        need(lambda: ask(node.port, "SET", KEYS[self.shard(node)], 1) == b"OK", "a node serves")
        self.settle()
        time.sleep(0.5)  # A replica does not doubt a primary that is younger than half a heartbeat.
        return node

    def recover(self, node: Node, fault: signal.Signals) -> None:
        if fault == signal.SIGKILL:
            node.process.wait()
            node.start()
        else:
            node.process.send_signal(signal.SIGCONT)
        self.settle()


def report(figure: str, unit: str, values: list[list[float]]) -> None:
    print(figure, unit, *(f"{statistics.median(some):.4g},{max(some):.4g}" if some else "," for some in values), sep=",", flush=True)


def in_turns(clusters: list[Cluster], runs: int, measure: Callable[[Cluster], float]) -> list[list[float]]:
    return [list(some) for some in zip(*([measure(cluster) for cluster in clusters] for _ in range(runs)))]


def simulated(args: argparse.Namespace) -> None:
    """The founder n1 leads, and is a primary as n2 is."""
    for (fault, verb), (name, victim) in itertools.product((("killed", "kill"), ("silent", "power off")), (("primary", "n2"), ("leader too", "n1"))):
        cells = []
        for kind in KINDS:
            done = subprocess.run([args.orrery, "sweep", "--json", "--seeds", f"1..{args.seeds}", "--set", f"coordination={kind}",
                                   "--set", f"timeline.3s +-500ms={verb} {victim} as gone", f"{HERE}/live/failover-{fault}.yaml"],
                                  stdout=subprocess.PIPE, text=True, check=False)
            times = [line for line in map(json.loads, done.stdout.splitlines()) if line.get("text", "").startswith("failover time")][-1]
            cells += [f"{times[key] / 1e6:.4g}" for key in ("p50", "max")]
        print(f"simulated failover: {fault}; {name}", "ms", *cells, sep=",", flush=True)


def failover_ms(cluster: Cluster, fault: signal.Signals, with_leader: bool) -> float:
    leader = cluster.leader()
    victim = cluster.promote(leader if with_leader else cluster.nodes[(cluster.shard(leader) + 1) % SHARDS])
    heir = Connection(cluster.mate(victim).port)
    begun = time.monotonic()
    victim.process.send_signal(fault)
    while heir.ask("SET", KEYS[cluster.shard(victim)], 2) != b"OK":
        if since_ms(begun) > PATIENCE * 1000:
            sys.exit("bench/coordination.py: no replica takes over")
        time.sleep(0.002)
    took = since_ms(begun)
    cluster.recover(victim, fault)
    return took


def failover(clusters: list[Cluster], args: argparse.Namespace) -> None:
    for (name, fault), with_leader in itertools.product(FAULTS.items(), (False, True)):
        report(f"failover: {name}; {'leader too' if with_leader else 'primary'}", "ms",
               in_turns(clusters, args.runs, lambda cluster: failover_ms(cluster, fault, with_leader)))


def requests_without_leader(cluster: Cluster, fault: signal.Signals) -> tuple[int, int, float]:
    """Writes to all shards for two node timeouts. Returns the requests, the failed ones, and the longest in ms."""
    victim = cluster.leader()
    cluster.promote(cluster.mate(victim))
    client = Client([cluster.mate(victim).port])
    times = []
    begun = time.monotonic()
    victim.process.send_signal(fault)
    for key in itertools.takewhile(lambda _: since_ms(begun) < 4000, itertools.cycle(KEYS)):
        sent = time.monotonic()
        client.run(key, "SET", key, 3)
        times.append(since_ms(sent))
        time.sleep(0.001)
    cluster.recover(victim, fault)
    return len(times), len(client.errors) + client.told["TRYAGAIN"], max(times)


def leader(clusters: list[Cluster], _: argparse.Namespace) -> None:
    for name, fault in FAULTS.items():
        results = [requests_without_leader(cluster, fault) for cluster in clusters]
        for index, (figure, unit) in enumerate((("requests", "count"), ("failed requests", "count"), ("longest request", "ms"))):
            report(f"leader without slots {name}: {figure}", unit, [[result[index]] for result in results])


def processor_us(node: Node) -> float:
    return sum(int(pathlib.Path(path).read_text().split()[0]) for path in glob.glob(f"/proc/{node.process.pid}/task/*/schedstat")) / 1000


def command_us(node: Node, words: list[str], pipeline: int, count: int) -> float:
    before = processor_us(node)
    subprocess.run(["redis-benchmark", "-h", "127.0.0.1", "-p", str(node.port), "-c", "20", "-n", str(count), "-P", str(pipeline), "-r", "10000", *words],
                   capture_output=True, check=True)
    return (processor_us(node) - before) / count


def commands(clusters: list[Cluster], args: argparse.Namespace) -> None:
    """The primary is also the leader, which has the most to do. Both clusters get their load at the same time, because the
    speed of a shared processor changes from one second to the next."""
    servers = {cluster: cluster.promote(cluster.leader()) for cluster in clusters}
    keys = {cluster: f"{{{KEYS[cluster.shard(node)]}}}__rand_int__" for cluster, node in servers.items()}
    for pipeline, (name, *value) in itertools.product((1, 16), (("SET", "v" * 100), ("GET",))):
        count = args.commands * (1 if pipeline == 1 else 8)
        with ThreadPoolExecutor(len(clusters)) as pool:
            pairs = [list(pool.map(lambda cluster: command_us(servers[cluster], [name, keys[cluster], *value], pipeline, count), clusters))
                     for _ in range(2 * args.runs + 1)]
        report(f"{name} in pipelines of {pipeline}", "us", [list(some) for some in zip(*pairs)])
        report(f"{name} in pipelines of {pipeline}: against epoch-vote", "ratio", [[], [raft / other for other, raft in pairs]])


def write_pause_ms(source: Node, target: Node, slot: int) -> float:
    def has_moved() -> bool:
        return [ask(node.port, "CLUSTER", "COUNTKEYSINSLOT", slot) for node in (source, target)] == [0, 1]

    ask(source.port, "SET", next(key for key in map(str, itertools.count()) if slot_of(key) == slot), 4)
    ask(source.port, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", node_id(target.port))
    need(has_moved, "a slot has moved")
    moves = [dict(zip(move[::2], move[1::2])) for move in ask(source.port, "CLUSTER", "MIGRATION", "STATUS", "ALL")]
    return float(next(move for move in moves if move[b"slots"] == b"%d-%d" % (slot, slot))[b"write_pause_ms"])


def commit_ms(node: Node) -> float:
    """CLUSTER BUMPEPOCH is one entry, unless the node has the greatest epoch already."""
    begun = time.monotonic()
    answer = ask(node.port, "CLUSTER", "BUMPEPOCH")
    return since_ms(begun) if answer.startswith(b"BUMPED") else 0


def move(clusters: list[Cluster], args: argparse.Namespace) -> None:
    ends = {cluster: [cluster.promote(node) for node in cluster.nodes[:2]] for cluster in clusters}
    slots = itertools.count()
    report("write pause of a move", "ms", in_turns(clusters, 4 * args.runs, lambda cluster: write_pause_ms(ends[cluster][0], ends[cluster][1], next(slots))))
    report("one commit", "ms", [[], [ms for node in ends[clusters[1]] * 2 * args.runs if (ms := commit_ms(node))]])


def idle(clusters: list[Cluster], _: argparse.Namespace) -> None:
    def sizes(cluster: Cluster) -> Iterator[tuple[pathlib.Path, int]]:
        return ((path, path.stat().st_size) for node in cluster.nodes for path in pathlib.Path(node.directory).iterdir())

    time.sleep(5)  # The last entries of the start are written by then.
    before = [dict(sizes(cluster)) for cluster in clusters]
    applied = int(info(clusters[1].nodes[0])["cluster_raft_applied"])
    time.sleep(20)
    report("idle for 20 s: written", "bytes",
           [[sum(size - old.get(path, 0) for path, size in sizes(cluster))] for cluster, old in zip(clusters, before)])
    report("idle for 20 s: entries", "count", [[], [int(info(clusters[1].nodes[0])["cluster_raft_applied"]) - applied]])


def main() -> None:
    real = {part.__name__: part for part in (idle, commands, move, leader, failover)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("orrery")
    parser.add_argument("orreryd")
    parser.add_argument("--only", action="append", choices=["simulated", *real], help="only this part; may be repeated")
    parser.add_argument("--runs", type=int, default=5, help="of each failover; the quicker parts take a multiple")
    parser.add_argument("--seeds", type=int, default=100, help="of each simulated failover")
    parser.add_argument("--commands", type=int, default=20000, help="single commands in each run")
    args = parser.parse_args()
    if min(args.runs, args.seeds, args.commands) < 1:
        parser.error("--runs, --seeds and --commands are at least 1")
    parts = [part for name, part in real.items() if name in (args.only or real)]
    print("figure,unit,epoch_vote_median,epoch_vote_max,raft_median,raft_max", flush=True)
    if "simulated" in (args.only or ["simulated"]):
        simulated(args)
    with tempfile.TemporaryDirectory(prefix="bench-coordination-") as work:
        try:
            clusters = [Cluster(os.path.abspath(args.orreryd), work, kind) for kind in KINDS if parts]
            for part in parts:
                part(clusters, args)
        finally:
            end_children()


if __name__ == "__main__":
    main()
