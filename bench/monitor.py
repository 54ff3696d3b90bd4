#!/usr/bin/env python3
"""The processor time and memory of `orrery monitor` on 1,000 nodes, of which one hangs.

    bench/monitor.py ORRERY ORRERYD [SECONDS]          70 s, so that rows are written once

One machine cannot run so many servers. This process stands in for them: on 1,000 ports it repeats the answers of one
real node, with a map of 500 primaries and 500 replicas.
"""
import os
import pathlib
import resource
import selectors
import socket
import sqlite3
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))
from rigs.live_nodes import Node, spawn, stop, wait_for
from rigs.resp import encode

NODES = 1000
SHARDS = NODES // 2
HANGS = NODES - 1
INFO, CLUSTER_INFO, HISTOGRAM, MAP = (
    encode(*words.split()) for words in ("INFO", "CLUSTER INFO", "LATENCY HISTOGRAM", "CLUSTER NODES"))


def record_answers(orreryd: str, work: str) -> dict[bytes, bytes]:
    node = Node(orreryd, work, "model", ["--slots", "0-16383"])
    node.start()
    wait_for(lambda: node.get("/readyz")[0] == 200, 30)
    for words in ("SET a b", "GET a", "HSET h f v", "HGET h f", "EXPIRE a 9", "INCR n", "DEL a") * 50:
        node.ask(*words.split())
    answers = {encode(*words): node.ask(*words).encode() for words in (["INFO"], ["CLUSTER", "INFO"], ["LATENCY", "HISTOGRAM"])}
    stop(node.process)
    return answers


def map_line(number: int, port: int, flag: str = "") -> bytes:
    role = (f"master - 0 0 1 connected {16384 * number // SHARDS}-{16384 * (number + 1) // SHARDS - 1}" if number < SHARDS else
            f"slave {number - SHARDS + 1:040x} 0 0 1 connected")
    return f"{number + 1:040x} 127.0.0.1:{port}@1 {flag}{role}\n".encode()


def serve(listeners: list[socket.socket], answers: dict[bytes, bytes], seconds: float) -> int:
    """Returns the number of samples that the monitor has taken."""
    ports = [listener.getsockname()[1] for listener in listeners]
    lines = [map_line(number, port) for number, port in enumerate(ports)]
    selector, samples, until = selectors.DefaultSelector(), 0, time.monotonic() + seconds
    for number, listener in enumerate(listeners[:HANGS]):
        selector.register(listener, selectors.EVENT_READ, (number, listener))
    while time.monotonic() < until:
        for key, _ in selector.select(0.1):
            number, link = key.data
            if link is listeners[number]:
                link = link.accept()[0]
                selector.register(link, selectors.EVENT_READ, (number, link))
            elif asked := link.recv(4096):
                reply = answers[INFO] + answers[CLUSTER_INFO] + answers[HISTOGRAM]
                if MAP in asked:
                    text = b"".join([*lines[:number], map_line(number, ports[number], "myself,"), *lines[number + 1:]])
                    reply += b"$%d\r\n%b\r\n" % (len(text), text)
                link.sendall(reply)
                samples += 1
            else:
                selector.unregister(link)
    return samples


def main() -> None:
    seconds = float(sys.argv[3]) if len(sys.argv) > 3 else 70
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with tempfile.TemporaryDirectory() as work:
        answers = record_answers(sys.argv[2], work)
        listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(NODES)]
        history = os.path.join(work, "history.db")
        monitor = spawn([sys.argv[1], "monitor", f"127.0.0.1:{listeners[0].getsockname()[1]}", "--history", history], stdout=sys.stderr)
        samples = serve(listeners, answers, seconds)
        monitor.terminate()
        usage = os.wait4(monitor.pid, 0)[2]
        rows = sqlite3.connect(history).execute("SELECT count(*) FROM fine").fetchone()[0]
        print("nodes,seconds,samples_per_second,share_of_a_core,memory_mb,rows")
        print(f"{NODES},{seconds:.0f},{samples / seconds:.0f},{(usage.ru_utime + usage.ru_stime) / seconds:.3f},"
              f"{usage.ru_maxrss / 1000:.0f},{rows}")


main()
