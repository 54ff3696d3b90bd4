#!/usr/bin/env python3
"""A node with `appendfsync: always` gets SIGTERM while a client keeps reading and writing.

    live_stop.py ORRERYD
"""
import os
import shutil
import socket
import sys
import tempfile
import threading

from rigs import live_nodes
from rigs.checks import check, finish
from rigs.live_nodes import Node, wait_for
from rigs.resp import TextConnection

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


def main():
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


try:
    main()
finally:
    live_nodes.end_children()
    shutil.rmtree(WORK, ignore_errors=True)
finish()
