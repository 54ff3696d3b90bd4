#!/usr/bin/env python3
"""Asks a real redis-server (7.0, cluster mode, all slots on it) every command of
transcripts/commands.txt and writes what it answers to transcripts/commands.golden, which
test_commands replays. Run it only to add commands or for another Redis, and explain each line
that changes.

    tests/live/record_commands.py
"""
import contextlib
import os
import tempfile
import time

from fuzz_replies import Partial, parse
from record_sessions import Play, escape, start_recorded
from rigs.live_nodes import free_port, stop

HERE = os.path.dirname(os.path.abspath(__file__))


def read_raw(sock):
    data = b""
    while piece := sock.recv(65536):
        data += piece
        with contextlib.suppress(Partial):
            parse(data)
            return data
    raise ConnectionError("closed")


def main():
    port = free_port()
    with tempfile.TemporaryDirectory() as folder:
        server = start_recorded("redis-server", port, folder)
        try:
            record(port)
        finally:
            stop(server)


def record(port):
    sock = Play(port).connect()

    def ask(command):
        sock.sendall(command.encode() + b"\r\n")
        return read_raw(sock)

    ask("cluster addslotsrange 0 16383")
    while b"cluster_state:ok" not in ask("cluster info"):
        time.sleep(0.05)
    protocol = 2
    with open(HERE + "/../transcripts/commands.txt") as lines, \
            open(HERE + "/../transcripts/commands.golden", "w") as golden:
        for line in lines:
            line = line.rstrip("\n")
            if not line or line.startswith("#"):
                continue
            command = line[1:] if line[0] == "~" else line
            wanted = 3 if command.startswith("3 ") else 2
            command = command[2:] if wanted == 3 else command
            if wanted != protocol:
                ask("hello %d" % wanted)
                protocol = wanted
            golden.write("> %s\n< %s\n" % (line, escape(ask(command))))


main()
