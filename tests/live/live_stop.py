#!/usr/bin/env python3
"""Nodes get SIGTERM while clients write. They keep what they have acknowledged, and answer what they have run.

    live_stop.py ORRERYD
"""
import os
import shutil
import signal
import socket
import sys
import tempfile
import threading

from rigs import live_nodes
from rigs.checks import check, finish
from rigs.live_nodes import Node, wait_for
from rigs.resp import Connection, TextConnection, encode

WORK = tempfile.mkdtemp(prefix="stop-")
SIZE = 3 << 19


def write_until_stopped(node):
    """Returns the last count that the node has acknowledged."""
    counts = []
    with socket.create_connection(("127.0.0.1", node.port), 60) as link, link.makefile("rb") as answers:
        try:
            while True:
                link.sendall(b"GET large\r\nINCR count\r\n" * 20)
                for _ in range(20):
                    answers.readline()
                    answers.read(SIZE + 2)
                    counts.append(int(answers.readline()[1:]))
                    if len(counts) == 5:
                        # The signal must come at any point of the node's loop.
                        threading.Timer(0.05, node.process.terminate).start()
        except (ConnectionError, ValueError):
            return max(counts)


def keeps_acknowledged_writes():
    node = Node(os.path.abspath(sys.argv[1]), WORK, "n", ["--slots", "0-16383", "--appendfsync", "always"])
    acknowledged = 0
    codes = []
    losses = 0
    for _ in range(20):
        node.start()
        wait_for(lambda: node.get("/readyz")[0] == 200, 60)
        client = TextConnection(node.port)
        losses += client.ask("INCR", "count") <= acknowledged
        client.ask("SETRANGE", "large", SIZE - 1, "x")
        acknowledged = write_until_stopped(node)
        codes.append(node.process.wait(60))
    check(not any(codes), f"each stop ends with 0: {codes}")
    check(losses == 0, "each start has the acknowledged writes")


def refuses(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


def begin_stop(node):
    """Returns when the node has closed its port for new clients."""
    node.process.terminate()
    assert wait_for(lambda: refuses(node.port), 60)


def last_answer(client, count):
    try:
        return [client.read() for _ in range(count)][-1]
    except (OSError, ValueError) as error:
        return error


def answers_a_late_reader():
    node = Node(os.path.abspath(sys.argv[1]), WORK, "late", ["--slots", "0-16383"])
    node.start()
    assert wait_for(lambda: node.get("/readyz")[0] == 200, 60)
    other = TextConnection(node.port)
    other.ask("SETRANGE", "large", 60000, "x")
    client = Connection(node.port, 60.0, receive_buffer=4096)
    client.socket.sendall(encode("MULTI") + encode("GET", "large") * 200 + encode("INCR", "{large}:count") + encode("EXEC"))
    assert wait_for(lambda: other.ask("EXISTS", "{large}:count") == 1, 60)
    begin_stop(node)
    check(wait_for(lambda: refuses(node.bus), 60) and node.process.poll() is None, "peers do not wait for a slow client")
    answer = last_answer(client, 203)
    check(isinstance(answer, list) and answer[-1] == 1, "a client that reads after SIGTERM gets its answers", str(answer)[:80])
    node.process.wait(60)


def answers_a_forwarded_write():
    entry, owner = nodes = [Node(os.path.abspath(sys.argv[1]), WORK, name, [], node_timeout="60s") for name in ("entry", "owner")]
    for node, slots in zip(nodes, ("0-8191", "8192-16383")):
        node.start("--cluster", "c", "--slots", slots, "--hash-slot-by", "field", "--heartbeat", "200ms", "--seeds",
                   f"127.0.0.1:{entry.port}@{entry.bus}")
    assert wait_for(lambda: TextConnection(entry.port).ask("HSET", "h", "a", 1) in (0, 1), 60)
    client = TextConnection(entry.port)
    owner.process.send_signal(signal.SIGSTOP)
    client.socket.sendall(encode("PING") + encode("HINCRBY", "h", "a", 1))
    client.read()
    begin_stop(entry)
    owner.process.send_signal(signal.SIGCONT)
    answer = last_answer(client, 1)
    check(answer == 2, "a node that stops answers the write that it has forwarded", answer)


try:
    keeps_acknowledged_writes()
    answers_a_late_reader()
    answers_a_forwarded_write()
finally:
    live_nodes.end_children()
    shutil.rmtree(WORK, ignore_errors=True)
finish()
