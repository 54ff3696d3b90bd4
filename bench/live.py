#!/usr/bin/env python3
"""Processor time per command and memory per key of orreryd, beside Valkey 9 and Redis 8 in the same run.

Each server is one node with all slots and an append-only file, on 127.0.0.1. 50 clients of redis-benchmark use 100,000 random keys,
or fields of one hash, with values of 100 bytes. The servers run on one core and the clients on another: a server that
shares its core with them needs about a third less time. The servers take turns, and the output has the median round of each, as CSV. The ratio is
orreryd's figure divided by that of the row. Redis 7 takes part only if there is neither of the other two (tests/rigs/peers.py).
"""
import argparse
import contextlib
import csv
import os
import re
import subprocess
import sys
import tempfile
from typing import NamedTuple

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "tests"))
from rigs import peers  # noqa: E402
from rigs.live_nodes import Node, end_children, stop  # noqa: E402
from usage import ask, bytes_per_key, need, processor_us  # noqa: E402

CORES = sorted(os.sched_getaffinity(0))
VALUE = "x" * 100
COMMANDS = {
    "set": ["SET", "key:__rand_int__", VALUE],
    "get": ["GET", "key:__rand_int__"],
    "hset": ["HSET", "hash", "field:__rand_int__", VALUE],
    "hget": ["HGET", "hash", "field:__rand_int__"],
}


class Case(NamedTuple):
    test: str
    pipeline: int
    appendfsync: str
    requests: int


CASES = [
    *(Case(test, 16, "everysec", 1000000) for test in COMMANDS),
    *(Case(test, 1, "everysec", 200000) for test in ("set", "get")),
    Case("set", 1, "always", 100000),
]


class Server(NamedTuple):
    name: str
    port: int
    process: "subprocess.Popen[bytes]"


class Round(NamedTuple):
    us: float
    per_second: float
    p50_ms: float
    p99_ms: float


def start_orreryd(name: str, program: str, work: str, appendfsync: str) -> Server:
    node = Node(os.path.abspath(program), tempfile.mkdtemp(dir=work), "node",
                ["--cluster", "bench", "--slots", "0-16383", "--appendfsync", appendfsync], node_timeout=None)
    node.start()
    return Server(name, node.port, node.process)


def start_peer(kind: str, work: str, appendfsync: str) -> Server:
    peer = peers.Server(kind, work, ["--appendonly", "yes", "--appendfsync", appendfsync, "--auto-aof-rewrite-percentage", 0])
    peer.must("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
    version = re.findall(r"v=(\d+\.\d+)", subprocess.run([peers.find(kind), "--version"], capture_output=True, text=True, check=True).stdout)[0]
    return Server(f"{kind[:-1]} {version}", peer.port, peer.process)


def start_all(options: argparse.Namespace, kinds: list[str], work: str, appendfsync: str) -> list[Server]:
    servers = [start_orreryd("orreryd", options.orreryd, work, appendfsync)]
    servers += [start_orreryd(program, program, work, appendfsync) for program in options.beside]
    servers += [start_peer(kind, work, appendfsync) for kind in kinds]
    for server in servers:
        for thread in os.listdir(f"/proc/{server.process.pid}/task"):
            os.sched_setaffinity(int(thread), CORES[:1])
        need(lambda: ask(server.port, "SET", "warm", "up") == "OK", f"{server.name} takes writes")
    return servers


def send(server: Server, test: str, pipeline: int, requests: int) -> Round:
    before = processor_us(server.process.pid)
    output = subprocess.run(["redis-benchmark", "-h", "127.0.0.1", "-p", str(server.port), "-c", "50", "-n", str(requests), "-P", str(pipeline),
                             "-r", "100000", "--csv", *COMMANDS[test]], capture_output=True, text=True, check=True).stdout
    row = next(csv.DictReader(output.splitlines()))
    return Round((processor_us(server.process.pid) - before) / requests, float(row["rps"]), float(row["p50_latency_ms"]), float(row["p99_latency_ms"]))


def measure(servers: list[Server], case: Case, options: argparse.Namespace) -> None:
    for server in servers:  # Most keys exist before the first round.
        send(server, case.test.replace("get", "set"), 64, 300000)
    rounds = [[send(server, case.test, case.pipeline, int(case.requests * options.scale)) for server in servers] for _ in range(options.rounds)]
    medians = [sorted(of_server)[options.rounds // 2] for of_server in zip(*rounds)]
    for server, median in zip(servers, medians):
        print(f"{case.test},{case.pipeline},{case.appendfsync},{server.name},{median.us:.3f},us,{medians[0].us / median.us:.2f},"
              f"{median.per_second:.0f},{median.p50_ms},{median.p99_ms}", flush=True)


def main(work: str) -> None:
    names = [f"{case.test}-{case.pipeline}-{case.appendfsync}" for case in CASES]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("orreryd")
    parser.add_argument("--beside", action="append", default=[], metavar="ORRERYD", help="also measure another build")
    parser.add_argument("--peer", action="append", choices=list(peers.KINDS), help="compare only with this server")
    parser.add_argument("--case", action="append", choices=["memory", *names], help="measure only this")
    parser.add_argument("--rounds", type=int, default=3, choices=range(1, 100), metavar="1..99")
    parser.add_argument("--scale", type=float, default=1, help="multiplies the number of requests")
    options = parser.parse_args()
    with contextlib.redirect_stdout(sys.stderr):
        kinds = peers.available(*(options.peer or ["valkey9", "redis8"])) or peers.available("redis7")
    os.sched_setaffinity(0, CORES[-1:])
    wanted = options.case or ["memory", *names]

    print("test,pipeline,appendfsync,server,figure,unit,ratio,requests_per_second,p50_ms,p99_ms")
    for appendfsync in ("everysec", "always"):
        servers = start_all(options, kinds, work, appendfsync)
        if appendfsync == "everysec" and "memory" in wanted:
            sizes = [bytes_per_key(server.port, server.process.pid) for server in servers]
            for server, size in zip(servers, sizes):
                print(f"memory,,,{server.name},{size:.1f},bytes,{sizes[0] / size:.2f},,,", flush=True)
                stop(server.process)
            servers = start_all(options, kinds, work, appendfsync)
        for name, case in zip(names, CASES):
            if case.appendfsync == appendfsync and name in wanted:
                measure(servers, case, options)
        for server in servers:
            stop(server.process)


with tempfile.TemporaryDirectory() as folder:
    try:
        main(folder)
    finally:
        end_children()
