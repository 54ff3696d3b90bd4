#!/usr/bin/env python3
"""A user's program on real sockets: three processes of tests/rigs/lease_app.c, linked with orrery-host.

    live_app.py PROGRAM        about 10 s
"""
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile

from rigs.checks import check, finish
from rigs.live_nodes import end_children, free_port, spawn, wait_for

PROGRAM = os.path.abspath(sys.argv[1])


class Node:
    def __init__(self, folder: str) -> None:
        self.port = free_port()
        self.client_port = free_port()
        self.address = f"127.0.0.1:{self.port}"
        self.directory = os.path.join(folder, str(self.port))
        self.log = self.directory + ".log"

    def command(self, nodes: list["Node"], *more: str) -> list[str]:
        return [PROGRAM, "--listen", self.address, "--nodes", ",".join(node.address for node in nodes),
                "--dir", self.directory, "--client-port", str(self.client_port), *more]

    def start(self, nodes: list["Node"], *more: str) -> None:
        open(self.log, "w").close()
        self.process = spawn(self.command(nodes, *more), self.log)
        holds(lambda: "is ready" in self.text(), f"{self.address} starts", self)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def text(self) -> str:
        with open(self.log) as file:
            return file.read()

    def shows(self, value: str) -> bool:
        lines = re.findall(r'text="observed( .*)"', self.text())
        return bool(lines) and f" {value}" in lines[-1]

    def ask(self, line: str) -> str:
        with socket.create_connection(("127.0.0.1", self.client_port), timeout=30) as client:
            client.sendall(line.encode() + b"\n")
            return client.makefile().readline().strip()


def holds(condition, text: str, *nodes: Node) -> None:
    check(wait_for(condition, 30), text, *(node.text() for node in nodes))


def leaders(nodes: list[Node]) -> list[Node]:
    return [node for node in nodes if node.shows("leader=1")]


def refuses(command: list[str], code: int, words: str) -> None:
    done = subprocess.run(command, capture_output=True, text=True, timeout=30)
    check(done.returncode == code and words in done.stderr, f"exit {code}: {words}", done.returncode, done.stderr)


def test_cluster(nodes: list[Node]) -> None:
    first = nodes[0]
    for node in nodes:
        node.start(nodes)
    holds(lambda: len(leaders(nodes)) == 1, "three processes elect one leader", *nodes)
    check([first.ask("add") for _ in range(3)] == ["1", "2", "3"], "a request is stored and answered")
    for line in ("tell x", "flood", "tell ", "flood", "tell any bytes"):
        first.ask(line)
    holds(lambda: all(node.shows("flooded=2 word='any bytes'") for node in nodes[1:]),
          "frames from no bytes to a megabyte arrive whole and in order", *nodes)

    holds(lambda: leaders(nodes), "there is still a leader", *nodes)
    old = (leaders(nodes) or nodes)[0]
    old.kill()
    rest = [node for node in nodes if node is not old]
    holds(lambda: len(leaders(rest)) == 1, "another node leads after kill -9", *nodes)
    for node in rest:
        node.kill()
    for node in nodes:
        node.start(nodes)
    check(first.ask("get") == "3", "the files survive a restart of all")
    holds(lambda: len(leaders(nodes)) == 1, "they elect a leader again", *nodes)


def test_init(node: Node) -> None:
    """--init declares starts as first ones until a write is confirmed."""
    def starts_with(value: str) -> None:
        node.start([node])
        holds(lambda: node.shows(value), f"the start has {value}", node)

    starts_with("first=0")
    refuses(node.command([node], "--init"), 74, node.directory)
    node.kill()
    refuses([PROGRAM, "--listen", node.address, "--dir", node.directory, "--init"], 0, "")
    starts_with("first=1")
    node.kill()
    starts_with("first=1")
    check(node.ask("add") == "1", "a write is confirmed")
    node.kill()
    refuses(node.command([node], "--init"), 65, "start it without --init")
    os.remove(os.path.join(node.directory, "log.1"))
    starts_with("first=0")
    node.kill()


def test_ends(nodes: list[Node]) -> None:
    first, second, third = nodes
    refuses(first.command(nodes), 74, first.directory)
    first.process.send_signal(signal.SIGTERM)
    check(first.process.wait(30) == 0 and "has said goodbye" in first.text(), "SIGTERM lets it leave", first.text())
    second.ask("stop")
    check(second.process.wait(30) == 0, "the program can end its process", second.text())
    third.kill()
    third.start(nodes, "--option", "bug=large", "--option", "bgu=1")
    check(re.findall(r"not read the option (\w+)", third.text()) == ["bgu"], "an unread option is named", third.text())
    third.ask("fail")
    check(third.process.wait(30) == 70 and "ORR_CONTROL_FRAME_MAX" in third.text(), "a bad effect ends it", third.text())
    refuses(first.command(nodes, "--option", "bug=refuse"), 65, "does not start with the files")
    refuses(first.command(nodes, "--option", "bug=create"), 64, "refuses its configuration")
    refuses(first.command(nodes, "--option", "bug=reason"), 64, "configuration: the bug?is unwelcome")
    refuses(first.command(nodes, "--option", "bug"), 64, "NAME=VALUE")
    refuses(first.command([first, first]), 64, "twice")
    refuses([PROGRAM], 64, "--listen is missing")
    refuses([PROGRAM, "--listen", "7001"], 64, "is not HOST:PORT")
    refuses([PROGRAM, "--listen", first.address], 64, "--nodes is missing")
    refuses([PROGRAM, "--listen", f"0.0.0.0:{first.port}"], 64, "--bind")


with tempfile.TemporaryDirectory() as work:
    try:
        cluster = [Node(work) for _ in range(3)]
        test_cluster(cluster)
        test_ends(cluster)
        test_init(Node(work))
    finally:
        end_children()
finish()
