#!/usr/bin/env python3
"""Processor time per command and memory per key with `replication: lww` beside `async`, and the time until a member that was away is equal.

    bench/live_lww.py ORRERYD [COMMANDS]

Each shard has three nodes on 127.0.0.1 with `appendfsync everysec`. 50 clients of redis-benchmark use 100,000 random keys and
values of 100 bytes on the first node. The output is CSV: the time of that node, and of each other member; the better of two runs.
"""
import os
import signal
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "tests"))
from rigs.live_nodes import Node, end_children  # noqa: E402
from rigs.resp import TextConnection  # noqa: E402
from usage import ask, bytes_per_key, need, processor_us  # noqa: E402

ORRERYD = os.path.abspath(sys.argv[1])
COMMANDS = int(sys.argv[2]) if len(sys.argv) > 2 else 300000
KINDS = ("async", "lww")


def settle(shard: list[Node]) -> None:
    """WAIT covers all earlier writes of the node, too."""
    connection = TextConnection(shard[0].port)
    need(lambda: connection.ask("SET", "mark", 1) == "OK", "the node takes writes")
    need(lambda: connection.ask("WAIT", 2, 10000) == 2, "all members have all writes")


def start_shard(work: str, kind: str, *more: str) -> list[Node]:
    shard = [Node(ORRERYD, work, f"{kind}-{i}", ["--replication", kind, "--appendfsync", "everysec", *more], node_timeout="15s") for i in range(3)]
    for node in shard:
        node.start()
        need(lambda: ask(node.port, "PING") == "PONG", "a node starts")
    first = shard[0]
    need(lambda: ask(first.port, "CLUSTER", "ADDSLOTSRANGE", 0, 16383) == "OK", "it has slots")
    for node in shard[1:]:
        ask(node.port, "CLUSTER", "MEET", "127.0.0.1", first.port, first.bus)
        need(lambda: ask(node.port, "CLUSTER", "REPLICATE", ask(first.port, "CLUSTER", "MYID")) == "OK", "a member joins")
    need(lambda: all(f"lww_active:{kind == 'lww':d}" in str(ask(node.port, "INFO", "lww")) for node in shard), f"the shard runs {kind}")
    settle(shard)
    return shard


def send(node: Node, test: str, pipeline: int, count: int) -> None:
    subprocess.run(f"redis-benchmark -h 127.0.0.1 -p {node.port} -t {test} -c {min(count, 50)} -n {count} -P {pipeline} -d 100 -r 100000".split(),
                   capture_output=True, check=True)


def measure(shard: list[Node], test: str, pipeline: int) -> tuple[float, float]:
    before = [processor_us(node.process.pid) for node in shard]
    send(shard[0], test, pipeline, COMMANDS)
    settle(shard)
    first, *others = [(processor_us(node.process.pid) - old) / COMMANDS for node, old in zip(shard, before)]
    return first, sum(others) / len(others)


def catch_up_ms(shard: list[Node], writes: int) -> float:
    """A member stands still during the writes."""
    shard[2].process.send_signal(signal.SIGSTOP)
    send(shard[0], "set", 1, writes)
    begun = time.monotonic()
    shard[2].process.send_signal(signal.SIGCONT)
    settle(shard)
    return (time.monotonic() - begun) * 1000


def main(work: str) -> None:
    shards = [start_shard(work, kind) for kind in KINDS]
    print("test,pipeline,async_us,lww_us,ratio,async_other_member_us,lww_other_member_us")
    for pipeline in (1, 16):
        for test in ("set", "get", "incr", "hset"):
            plain, lww = (min(measure(shard, test, pipeline) for _ in range(2)) for shard in shards)
            print(f"{test},{pipeline},{plain[0]:.2f},{lww[0]:.2f},{lww[0] / plain[0]:.2f},{plain[1]:.2f},{lww[1]:.2f}", flush=True)
    print("missed_writes,async_ms_until_equal,lww_ms_until_equal")
    for writes in (100, COMMANDS // 30, COMMANDS):
        print(writes, *(f"{catch_up_ms(shard, writes):.0f}" for shard in shards), sep=",")
    end_children()
    print("replication,bytes_per_key")
    for kind in KINDS:
        first = start_shard(tempfile.mkdtemp(dir=work), kind, "--backlog-size", "1MB")[0]  # The backlog does not grow with the keys.
        print(f"{kind},{bytes_per_key(first.port, first.process.pid):.1f}")


with tempfile.TemporaryDirectory() as folder:
    try:
        main(folder)
    finally:
        end_children()
