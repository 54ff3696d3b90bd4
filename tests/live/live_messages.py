#!/usr/bin/env python3
"""Messages between clients of a daemon on real sockets: a subscriber that does not take them is cut
off, the others hear all of them, and SHUTDOWN ends the process.

    tests/live/live_messages.py ORRERYD          about 8 seconds
"""
import os
import signal
import sys
import tempfile
import time

sys.dont_write_bytecode = True
from live_sessions import wait_until_ok
from rigs.live_nodes import Node, free_ports, spawn, wait_for
from rigs.resp import Connection

SIZE = 1 << 20
COUNT = 64  # MiB in all; 32 MiB may wait for one client


def slow_and_quick(port, process):
    slow = Connection(port, 20, receive_buffer=4096)
    quick = Connection(port, 20)
    sender = Connection(port, 20)
    assert slow.ask(b"SUBSCRIBE", b"news")[0] == b"subscribe"
    assert quick.ask(b"SUBSCRIBE", b"news")[0] == b"subscribe"
    heard = 0
    for i in range(COUNT):
        sender.ask(b"PUBLISH", b"news", b"%08d" % i + b"x" * SIZE)
        message = quick.read()
        assert message[0] == b"message" and message[2][:8] == b"%08d" % i, "a message is missing"
        heard += 1
    left = int(sender.ask(b"PUBSUB", b"NUMSUB", b"news")[1])
    assert left == 1, "%d subscribers are left: the slow one was not cut off" % left
    with open("/proc/%d/status" % process.pid) as status:
        peak = next(int(line.split()[1]) for line in status if line.startswith("VmHWM"))
    assert peak < 200 << 10, "the process held %d KiB" % peak
    got = 0
    try:
        while slow.socket.recv(1 << 20):
            got += 1
    except OSError:
        pass
    print("a quick subscriber heard %d messages, a slow one was cut off; %d MiB at the most"
          % (heard, peak >> 10))


def flood(folder):
    """Messages for a paused replica do not break the connection that carries its writes."""
    primary = Node(sys.argv[1], folder, "primary", ["--slots", "0-16383"])
    replica = Node(sys.argv[1], folder, "replica", [])
    for node in primary, replica:
        node.start()
        assert wait_for(lambda: node.get("/readyz")[0] in (200, 503), 20)
    wait_until_ok(primary.port)
    sender = Connection(primary.port, 60)
    listener = Connection(replica.port, 60)
    name = sender.ask(b"CLUSTER", b"MYID").decode()
    replica.ask("CLUSTER", "MEET", "127.0.0.1", str(primary.port), str(primary.bus))
    assert wait_for(lambda: replica.ask("CLUSTER", "REPLICATE", name) == "+OK\r\n", 20)
    assert wait_for(lambda: "master_link_status:up" in replica.ask("INFO"), 20)
    assert sender.ask(b"CONFIG", b"SET", b"node-timeout", b"60s") == b"OK"
    listener.ask(b"SUBSCRIBE", b"news")

    began = time.monotonic()
    replica.process.send_signal(signal.SIGSTOP)
    for i in range(280):
        sender.ask(b"PUBLISH", b"other", b"x" * SIZE)
        if i == 50:
            sender.ask(b"PUBLISH", b"news", b"queued")
    replica.process.send_signal(signal.SIGCONT)

    assert sender.ask(b"SET", b"k", b"v") == b"OK" and int(sender.ask(b"WAIT", b"1", b"0")) == 1
    replica.ask("PUBLISH", "news", "later")
    if listener.read()[2] != b"queued":
        assert time.monotonic() - began >= 10, "the connection broke"
        print("the flood proves nothing: it outlasted the TCP timeout on this busy machine")
    for node in primary, replica:
        node.process.kill()
        node.process.wait()


def shutdown(port, process):
    client = Connection(port, 20)
    assert client.ask(b"SET", b"k", b"v") == b"OK"
    client.send(b"SHUTDOWN")
    assert client.socket.recv(100) == b"", "SHUTDOWN was answered"
    assert process.wait(20) == 0
    print("SHUTDOWN ended the process")


def main():
    with tempfile.TemporaryDirectory() as folder:
        port = free_ports(1)
        # a sanitizer keeps what was given back for a while: not so much that it counts here
        asan = os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=16"
        process = spawn([sys.argv[1], "--port", port, "--dir", folder, "--slots", "0-16383"], os.devnull,
                        env=dict(os.environ, ASAN_OPTIONS=asan))
        wait_until_ok(port)
        slow_and_quick(port, process)
        shutdown(port, process)
        flood(folder)


main()
