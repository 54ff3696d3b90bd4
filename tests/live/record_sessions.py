#!/usr/bin/env python3
"""Plays transcripts/sessions.txt, what several connections say in turn, to a real redis-server
(7.0, cluster mode, all slots on it) and writes all that comes back to
transcripts/sessions.golden, which test_transcripts replays. Run it only to add lines or for another
Redis, and explain each line that changes.

    tests/live/record_sessions.py                 record
    tests/live/record_sessions.py --valkey        record transcripts/valkey.txt from a valkey-server 9.1
    tests/live/record_sessions.py --port N        play to the node at that port, print to stdout
"""
import os
import re
import select
import socket
import sys
import tempfile
import time

from rigs.live_nodes import free_port, spawn, stop

HERE = os.path.dirname(os.path.abspath(__file__))
SILENT = 0.15  # seconds without any byte: nothing will be said
QUIET = 0.03  # seconds without a byte after others: all has been said


def escape(reply):
    return "".join(
        {10: "\\n", 13: "\\r", 92: "\\\\"}.get(c, chr(c) if 32 <= c < 127 else "\\x%02x" % c)
        for c in reply)


class Play:
    def __init__(self, port):
        self.port = port
        self.open = {}

    def connect(self):
        for _ in range(100):
            try:
                return socket.create_connection(("127.0.0.1", self.port))
            except OSError:
                time.sleep(0.05)
        sys.exit("the node does not answer")

    def hear(self):
        """All bytes that come now, by connection."""
        heard = {}
        while True:
            socks = {s: name for name, s in self.open.items()}
            ready, _, _ = select.select(list(socks), [], [], QUIET if heard else SILENT)
            if not ready:
                return heard
            for sock in ready:
                data = sock.recv(65536)
                name = socks[sock]
                heard[name] = heard.get(name, b"") + data
                if not data:
                    heard[name] += b"(closed)"
                    self.open.pop(name).close()

    def id_of(self, name):
        """The number of a connection, which is not subscribed."""
        self.open[name].sendall(b"CLIENT ID\r\n")
        return self.open[name].recv(100).decode()[1:-2]

    def line(self, line):
        if line.startswith("@close "):
            self.open.pop(line.split()[1]).close()
            time.sleep(0.02)
        elif line.startswith("@wait "):
            time.sleep(int(line.split()[1]) / 1000)
        else:
            name = line[0]
            if name not in self.open:
                self.open[name] = self.connect()
            text = re.sub("@id:([A-Z])", lambda name: self.id_of(name[1]), line.split(" ", 1)[1])
            self.open[name].sendall(text.encode() + b"\r\n")
        return self.hear()

    def ask(self, text):
        self.line("Z " + text)


def play(port, out, transcript="sessions"):
    playing = Play(port)
    with open(f"{HERE}/../transcripts/{transcript}.txt") as lines:
        for line in lines:
            line = line.rstrip("\n")
            if not line or line.startswith("#"):
                continue
            heard = playing.line(line)
            out.write("> %s\n" % line)
            if len(line) > 1 and line[1] == "!":
                heard.pop(line[0], None)
            for name in sorted(heard):
                out.write("%s< %s\n" % (name, escape(heard[name])))


def start_recorded(program, port, folder):
    return spawn([program, "--bind", "127.0.0.1", "--port", port, "--dir", folder, "--cluster-enabled", "yes",
                  "--cluster-port", free_port(), "--save", "", "--daemonize", "no"], os.devnull)


def main():
    if len(sys.argv) == 3:
        play(int(sys.argv[2]), sys.stdout)
        return
    program, transcript = ("valkey-server", "valkey") if "--valkey" in sys.argv else ("redis-server", "sessions")
    port = free_port()
    with tempfile.TemporaryDirectory() as folder:
        server = start_recorded(program, port, folder)
        try:
            setup = Play(port)
            setup.ask("cluster addslotsrange 0 16383")
            time.sleep(2.5)
            setup.open.pop("Z").close()
            with open(f"{HERE}/../transcripts/{transcript}.golden", "w") as golden:
                play(port, golden, transcript)
        finally:
            stop(server)


if __name__ == "__main__":
    main()
