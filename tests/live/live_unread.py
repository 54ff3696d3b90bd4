#!/usr/bin/env python3
"""Clients that write all of a pipeline before they read: every answer comes, and above a limit that can be set an
error comes, and the end. Nobody hangs.

    live_unread.py ORRERYD        one node, some seconds
"""
import os
import socket
import sys
import tempfile
import threading

from rigs.checks import check, finish
from rigs.live_nodes import Node, end_children, wait_for
from rigs.resp import TextConnection, encode

ORRERYD = os.path.abspath(sys.argv[1])


BLOCK = encode(b"SET", b"{t}k", b"x" * 65536)
FULL = encode(b"GET", b"{t}big") * 8  # more than the system takes for a client that does not read


class Unread:
    """Writes first, as far as it can; reads then."""

    def __init__(self, first=FULL):
        self.socket = socket.create_connection(("127.0.0.1", node.port), 30)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        self.socket.settimeout(30)
        self.socket.sendall(first)

    def write(self, data, times):
        """False: the node has closed the connection."""
        try:
            for _ in range(times):
                self.socket.sendall(data)
        except TimeoutError:
            return None
        except OSError:
            return False
        return True

    def read(self, size=1 << 40):
        """Up to the end, or so many bytes; None: it hangs."""
        data = bytearray()
        try:
            while len(data) < size and (piece := self.socket.recv(1 << 20)):
                data += piece
        except TimeoutError:
            return None
        except ConnectionError:
            pass
        return bytes(data)


def all_answers():
    """More than anybody keeps by default would be too much for a test: 140 MB were."""
    client = Unread()
    check(client.write(BLOCK, 2240), "140 MB are written before anything is read")
    want = 8 * (len(b"$4000000\r\n") + 4000002) + 2240 * 5
    got = client.read(want)
    check(got is not None and len(got) == want and got.endswith(b"+OK\r\n" * 2240), "and all answers come", got and len(got))


def left():
    """Somebody sends commands, takes no answer and leaves: they are done, as in Redis."""
    client = Unread()
    check(client.write(encode(b"INCR", b"{t}count") * 1000, 300), "300,000 commands are sent behind unread answers")
    client.socket.shutdown(socket.SHUT_WR)
    check(wait_for(lambda: admin.ask("get", "{t}count") == b"300000", 20), "and done, though the client has left", admin.ask("get", "{t}count"))


def one_limit():
    admin.ask("config", "set", "client-query-buffer-limit", "2mb")
    for what, first, answers in (("unread answers", FULL, 4000012), ("WAIT", encode(b"WAIT", b"3", b"0"), 0),
                                 ("MULTI", encode(b"MULTI") + FULL + encode(b"EXEC") + FULL, 0)):
        client = Unread(first)
        client.write(BLOCK, 100)
        got = client.read()
        check(got is not None and b"\r\n-ERR more bytes of requests wait than client-query-buffer-limit allows\r\n" in b"\r\n" + got[-200:],
              f"after {what}: an error at client-query-buffer-limit, and the end", got and got[-200:])
        check(got is not None and len(got) >= answers, "behind the answers of before", got and len(got))
    admin.ask("config", "set", "client-query-buffer-limit", "1gb")


def all_limits():
    admin.ask("config", "set", "maxmemory-clients", "20mb")
    small, large = Unread(), Unread()
    check(small.write(BLOCK, 100), "one client has 6 MB waiting")
    large.write(BLOCK, 400)
    got = large.read()
    check(got is not None and b"-OOM more bytes of requests wait than maxmemory-clients allows\r\n" in got[-200:],
          "the largest is closed at maxmemory-clients", got and got[-200:])
    want = 8 * 4000012 + 100 * 5
    got = small.read(want)
    check(got is not None and len(got) == want, "the smaller is served", got and len(got))
    admin.ask("config", "set", "maxmemory-clients", "0")
    check(admin.ask("config", "get", "maxmemory-clients") == [b"maxmemory-clients", b"0"], "and may be without a limit")


def strangers():
    """Without the password nobody has much kept."""
    admin.ask("config", "set", "requirepass", "secret")
    client = Unread(b"")
    threading.Thread(target=client.write, args=(b"GET a\r\n" * 10000, 1000), daemon=True).start()
    got = client.read()
    check(got is not None and got.startswith(b"-NOAUTH"), "a stranger is answered, or closed", got and got[-100:])
    admin.ask("config", "set", "requirepass", "")


with tempfile.TemporaryDirectory() as work:
    try:
        node = Node(ORRERYD, work, "node", ["--slots", "0-16383", *sys.argv[2:]])
        node.start()
        check(wait_for(lambda: node.get("/healthz")[0] == 200, 10), "a node is up")
        admin = TextConnection(node.port)
        admin.ask("set", "{t}big", b"y" * 4000000)
        all_answers()
        left()
        one_limit()
        all_limits()
        strangers()
        with open(node.log, encoding="utf-8") as log:
            told = [line for line in log if "event=client-refused" in line]
        check(len(told) >= 4 and "127.0.0.1:" in told[0], "the log names those who were closed", told)
    finally:
        end_children()
finish()
