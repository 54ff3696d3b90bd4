#!/usr/bin/env python3
"""Hosts that sleep, and wall clocks that are set right, under real nodes.

    live_clocks.py ORRERYD CLOCK            about 15 s; CLOCK is the library made of other_clock.c

A primary whose host slept past its lease must not answer one more write. After a wall clock was set right,
moments that clients name (EXAT) are right within seconds, and no key ends before its time because of that.
"""
import os
import re
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import time

from rigs.checks import check, finish
from rigs.live_cluster import ask, is_primary, is_whole
from rigs.live_nodes import Node, end_children, wait_for
from rigs.resp import Connection, encode

ORRERYD = os.path.abspath(sys.argv[1])
CLOCK = os.path.abspath(sys.argv[2])
WORK = tempfile.mkdtemp(prefix="clocks-")
HOUR = 3600


def preload():
    """A sanitizer's library wants to be the first."""
    needed = subprocess.run(["ldd", ORRERYD], capture_output=True, text=True, check=False).stdout
    return " ".join([*re.findall(r"=> (\S*/libasan\S*)", needed), CLOCK])


class Host:
    """A node with clocks of its own."""

    def __init__(self, name, words, ahead_s=0):
        self.path = os.path.join(WORK, name + ".clock")
        self.slept_s = 0
        self.set(ahead_s)
        self.node = Node(ORRERYD, WORK, name, words)
        self.start()

    def set(self, ahead_s):
        self.ahead_s = ahead_s
        with open(self.path, "r+b" if os.path.exists(self.path) else "wb") as file:
            file.write(struct.pack("=qq", int(self.slept_s * 1e9), int(ahead_s * 1e9)))

    def start(self):
        os.environ.update(LD_PRELOAD=preload(), OTHER_CLOCK=self.path)
        self.node.start()
        del os.environ["LD_PRELOAD"]

    def sleep(self):
        self.node.process.send_signal(signal.SIGSTOP)
        self.since = time.monotonic()

    def wake(self):
        self.slept_s += time.monotonic() - self.since
        self.set(self.ahead_s)
        self.node.process.send_signal(signal.SIGCONT)


def sleeping_primary():
    words = ["--cluster", "sleepers"]
    shares = {"a": "0-5460", "b": "5461-10922", "c": "10923-16383"}
    hosts = []
    for name, slots in shares.items():
        seeds = [f"127.0.0.1:{host.node.port}@{host.node.bus}" for host in hosts]
        hosts.append(Host(name, [*words, "--shard", name, "--slots", slots, *(["--seeds", *seeds] if seeds else [])]))
    first = hosts[0].node
    replica = Host("a2", [*words, "--shard", "a", "--role", "replica", "--seeds", f"127.0.0.1:{first.port}@{first.bus}"])
    ports = [host.node.port for host in [*hosts, replica]]
    check(wait_for(lambda: all(is_whole(port) and b"state:ok" in ask(port, "CLUSTER", "INFO") for port in ports), 20),
          "four nodes form a cluster")
    early = Connection(first.port)
    key = "{b}1"  # slot 3300
    check(early.ask("SET", key, "before") in (b"OK", "OK"), "its primary takes a write")
    check(wait_for(lambda: ask(replica.node.port, "DBSIZE") == 1, 5), "the replica has it")
    hosts[0].sleep()
    check(wait_for(lambda: is_primary(replica.node.port), 15), "while its host sleeps the replica takes over")
    check(wait_for(lambda: ask(replica.node.port, "SET", key, "successor") in (b"OK", "OK"), 5), "and takes writes")
    early.socket.sendall(encode("SET", key, "sleeper"))
    hosts[0].wake()
    try:
        answer = early.read()
    except Exception as error:  # pylint: disable=broad-except
        answer = error
    check(answer not in (b"OK", "OK"), "the primary that wakes up acknowledges nothing", repr(answer))
    check(wait_for(lambda: ask(replica.node.port, "GET", key) == b"successor", 5), "the successor's write stands")


def corrected_clock():
    host = Host("lone", ["--slots", "0-16383", "--appendfsync", "always"], ahead_s=-HOUR)
    port = host.node.port
    check(wait_for(lambda: is_whole(port), 10), "a node starts with a clock an hour behind")
    ask(port, "SET", "minute", "x", "EX", "60")
    host.set(0)

    def is_right():
        ask(port, "SET", "soon", "x", "EXAT", str(int(time.time()) + 5))
        return 3 <= ask(port, "TTL", "soon") <= 5

    check(wait_for(is_right, 5), "five seconds from now are five seconds, soon after the clock was set right",
          ask(port, "TTL", "soon"))
    check(abs(int(ask(port, "TIME")[0]) - time.time()) < 2, "TIME is right", ask(port, "TIME"))
    check(50 <= ask(port, "TTL", "minute") <= 60, "a key of before lives as long as it was to", ask(port, "TTL", "minute"))
    check(abs(ask(port, "EXPIRETIME", "minute") - time.time() - ask(port, "TTL", "minute")) < 2,
          "and says rightly when it ends", ask(port, "EXPIRETIME", "minute"))
    host.node.process.send_signal(signal.SIGTERM)
    host.node.process.wait(20)
    host.start()
    check(wait_for(lambda: is_whole(port), 10), "it starts again")
    check(40 <= ask(port, "TTL", "minute") <= 60, "and the key still lives as long", ask(port, "TTL", "minute"))
    check(wait_for(is_right, 5), "moments are right", ask(port, "TTL", "soon"))


try:
    sleeping_primary()
    end_children()
    corrected_clock()
finally:
    end_children()
    shutil.rmtree(WORK, ignore_errors=True)
finish()
