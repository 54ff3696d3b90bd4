#!/usr/bin/env python3
"""What `storage-compression` saves on disk, and what it costs a pipelined SET.

    bench/compression.py ORRERYD [EARLIER_ORRERYD]

Each node is alone on 127.0.0.1 with `appendfsync everysec`. The output is CSV; `ratio` compares with `no`.

- Disk: 20,000 JSON documents of an online shop, about 500 bytes each, in the log and then in a snapshot.
- Time: processor time of all threads for 50 connections with pipelines of 16 and 100,000 random keys. The nodes take turns in
  short rounds, so that other load on the machine hits them alike; each figure is the median of the rounds, which leaves
  out the few with a snapshot, and `total_ratio` compares the sums of all rounds. The values are
  100 bytes that never change, as redis-benchmark sends them, or 100 bytes of JSON, or whole documents.

With EARLIER_ORRERYD, a program without the setting takes part in the timing.
"""
import glob
import json
import os
import random
import socket
import statistics
import sys
import tempfile
from typing import Callable

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "tests"))
from rigs.live_nodes import Node, end_children, wait_for  # noqa: E402
from rigs.resp import Connection, encode  # noqa: E402

METHODS = ("no", "lz4", "zstd")
DOCUMENTS = 20000
CONNECTIONS = 50
PIPELINE = 16
TURNS = 12  # pipelines of each connection in one round
ROUNDS = 40
CORES = sorted(os.sched_getaffinity(0))
OK = b"+OK\r\n"

rng = random.Random(1)
WORDS = ["".join(rng.choices("etaoinshrdlucmfwyp", k=rng.randint(4, 9))) for _ in range(2000)]


def document() -> bytes:
    """An order with random names, numbers and times, and a random id of 64 bits."""
    first, last = rng.choices(WORDS, k=2)
    order = {
        "id": f"{rng.getrandbits(64):016x}",
        "customer": {"name": f"{first} {last}".title(), "email": f"{first}.{last}@example.com", "verified": rng.random() < 0.8},
        "status": rng.choice(["created", "paid", "shipped", "delivered"]),
        "created_at": f"2024-{rng.randint(1, 12):02}-{rng.randint(1, 28):02}T{rng.randrange(24):02}:{rng.randrange(60):02}:00Z",
        "address": {"street": f"{rng.randint(1, 200)} {rng.choice(WORDS).title()} Road", "city": rng.choice(WORDS[:50]).title(),
                    "postcode": str(rng.randint(10000, 99999)), "country": rng.choice(["DE", "FR", "GB", "US"])},
        "items": [{"product_id": rng.randint(1, 5000), "quantity": rng.randint(1, 3), "price": rng.randint(1, 99) + 0.99,
                   "currency": "EUR"} for _ in range(rng.randint(1, 5))],
    }
    return json.dumps(order, separators=(",", ":")).encode()


def start(program: str, work: str, name: str, method: str | None) -> Node:
    setting = ["--storage-compression", method] if method else []
    node = Node(program, work, name, ["--cluster", "bench", "--slots", "0-16383", *setting], node_timeout="15s")
    # A node that shares the sender's core reads larger batches, and then seems a third faster.
    os.sched_setaffinity(0, CORES[-1:])
    node.start()
    os.sched_setaffinity(0, CORES[:1])
    if not wait_for(lambda: Connection(node.port).ask("SET", "probe", "1") == b"OK", 60):
        sys.exit(f"{program} does not serve with storage-compression {method}")
    return node


def send_pipelines(links: list[socket.socket], pipelines: list[bytes], depth: int) -> None:
    """Sends one pipeline on each connection, waits for all answers, and goes on with the next ones."""
    for first in range(0, len(pipelines), len(links)):
        turn = list(zip(links, pipelines[first:first + len(links)]))
        for link, pipeline in turn:
            link.sendall(pipeline)
        for link, _ in turn:
            if link.recv(len(OK) * depth, socket.MSG_WAITALL) != OK * depth:
                sys.exit("a SET has failed")


def joined(commands: list[bytes], depth: int) -> list[bytes]:
    return [b"".join(commands[at:at + depth]) for at in range(0, len(commands), depth)]


def connect(node: Node, count: int) -> list[socket.socket]:
    return [socket.create_connection(("127.0.0.1", node.port)) for _ in range(count)]


def size_of(node: Node, kind: str) -> int:
    return sum(map(os.path.getsize, glob.glob(os.path.join(node.directory, kind + ".*"))))


def measure_disk(program: str, work: str) -> None:
    commands = [encode("SET", f"order:{number}", document()) for number in range(DOCUMENTS)]
    sizes: dict[str, dict[str, float]] = {"log of single writes": {}, "log of pipelines": {}, "snapshot": {}}
    for method in METHODS:
        for what, depth in ("log of single writes", 1), ("log of pipelines", PIPELINE):
            node = start(program, work, f"disk-{method}-{depth}", method)
            send_pipelines(connect(node, 1), joined(commands, depth), depth)
            sizes[what][method] = size_of(node, "log") / DOCUMENTS
        Connection(node.port, timeout=60).ask("SAVE")
        sizes["snapshot"][method] = size_of(node, "snapshot") / DOCUMENTS
        end_children()
    for what, by_method in sizes.items():
        for method, size in by_method.items():
            print(f"{what},{method},{size:.0f},bytes per document,{size / by_method['no']:.3f},", flush=True)


def processor_ns(node: Node) -> int:
    total = 0
    for path in glob.glob(f"/proc/{node.process.pid}/task/*/schedstat"):
        with open(path) as file:
            total += int(file.read().split()[0])
    return total


def measure_time(programs: list[str], work: str, what: str, value: Callable[[], bytes]) -> None:
    nodes = {method: start(programs[0], work, f"{what}-{method}", method) for method in METHODS}
    if len(programs) > 1:
        nodes["earlier"] = start(programs[1], work, f"{what}-earlier", None)
    links = {name: connect(node, CONNECTIONS) for name, node in nodes.items()}
    times: dict[str, list[float]] = {name: [] for name in nodes}
    count = CONNECTIONS * PIPELINE * TURNS
    values = [value() for _ in range(count)]  # more than a codec remembers
    for _ in range(ROUNDS):
        pipelines = joined([encode("SET", f"key:{rng.randrange(100000):012}", one) for one in values], PIPELINE)
        for name in rng.sample(list(nodes), len(nodes)):
            before = processor_ns(nodes[name])
            send_pipelines(links[name], pipelines, PIPELINE)
            times[name].append((processor_ns(nodes[name]) - before) / count)
    end_children()
    for name, rounds in times.items():
        ratio = statistics.median(one / plain for one, plain in zip(rounds, times["no"]))
        print(f"SET of {what},{name},{statistics.median(rounds):.0f},ns,{ratio:.3f},{sum(rounds) / sum(times['no']):.3f}", flush=True)


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    programs = [os.path.abspath(path) for path in sys.argv[1:]]
    constant = rng.randbytes(100)
    print("what,compression,value,unit,ratio,total_ratio")
    with tempfile.TemporaryDirectory(prefix="compression-") as work:
        measure_disk(programs[0], work)
        measure_time(programs, work, "the same 100 bytes", lambda: constant)
        measure_time(programs, work, "100 bytes of JSON", lambda: document()[:100])
        measure_time(programs, work, "documents", document)


main()
