#!/usr/bin/env python3
"""What a daemon says of files that are lost, damaged or torn when it starts.

    tests/live/live_files.py ORRERYD

SAVE, 500 writes, a clean end; then one file is changed. The right one is named, with a way out that
works; what a power cut may do to the last writes is cut. And a node with many files says LOADING at
once, to clients, probes and its service manager. Takes about 10 seconds."""
import glob
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
from rigs.live_nodes import Node, end_children, wait_for

KEYS = 300000
failed = []


def note(well, text):
    print(("  ok   " if well else "  FAIL ") + text)
    if not well:
        failed.append(text)


class Lone(Node):
    def start(self):
        self.log = self.node_timeout = None
        super().start("--slots", "0-16383", stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)

    def says(self, *words):
        try:
            return self.ask(*words)
        except OSError:
            return ""

    def is_up(self):
        return "cluster_state:ok" in self.says("CLUSTER", "INFO") and self.says("SET", "up", "1") == "+OK\r\n"

    def stop(self, how=signal.SIGTERM):
        self.process.send_signal(how)
        self.process.wait(20)

    def path(self, name):
        return os.path.join(self.directory, name)

    def keys(self):
        return int(self.says("DBSIZE")[1:] or 0)


def change(path, at, count, to):
    with open(path, "r+b") as file:
        file.seek(at)
        old = file.read(count)
        file.seek(at)
        file.write(to(old))


def flip(old):
    return bytes(byte ^ 1 for byte in old)


def zeros(old):
    return bytes(len(old))


def refused(node, saved, name, says, spoil):
    """Of the files as they were saved, one is spoilt: the node does not start, and says which."""
    shutil.rmtree(node.directory)
    shutil.copytree(saved, node.directory)
    spoil(node.path(name))
    node.start()
    try:
        _, errors = node.process.communicate(timeout=4)
    except subprocess.TimeoutExpired:
        errors = "it runs, with %d keys" % node.keys()
        node.stop(signal.SIGKILL)
    note(node.process.returncode == 74 and says in errors and "move all log.* and snapshot.* away" in errors,
         "%s is named: %s" % (name, errors.strip().split("\n")[0]))


def lost_and_damaged(node, saved):
    refused(node, saved, "log.2", "log.2 is missing", os.unlink)
    refused(node, saved, "log.2", "log.2 is damaged at byte", lambda path: change(path, 5000, 1, flip))
    refused(node, saved, "log.2", "log.2 is damaged at byte", lambda path: change(path, 8192, 512, zeros))
    refused(node, saved, "snapshot.2", "snapshot.2 are missing", os.unlink)
    refused(node, saved, "snapshot.2", "snapshot.2 is damaged at byte", lambda path: change(path, 150, 1, flip))
    for path in glob.glob(node.path("log.*")) + glob.glob(node.path("snapshot.*")):
        os.unlink(path)
    node.start()
    note(wait_for(node.is_up, 10) and node.keys() == 1, "without these files it starts, empty")
    node.stop()


def torn(node, saved):
    """Killed at once after its last writes, which were not synced: a block of them never came."""
    shutil.rmtree(node.directory)
    shutil.copytree(saved, node.directory)
    node.start()
    wait_for(node.is_up, 10)
    before = node.keys()
    for i in range(40):
        node.says("SET", "torn%d" % i, "v" * 100)
    node.stop(signal.SIGKILL)
    log = max(glob.glob(node.path("log.*")), key=os.path.getmtime)
    size = os.path.getsize(log)
    change(log, (size // 512 - 2) * 512, 512, zeros)
    node.start()
    up = wait_for(node.is_up, 10)
    there = node.keys() if up else -1
    note(before < there < before + 40, "a hole in the last writes is cut there: %d of 40 are left" % (there - before))
    node.stop(signal.SIGKILL)


def listen():
    """A service manager: what it is told."""
    name = "orrery-test-files-%d" % os.getpid()
    manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    manager.bind("\0" + name)
    manager.settimeout(30)
    os.environ["NOTIFY_SOCKET"] = "@" + name
    return manager


def loading(work, orreryd):
    node = Node(orreryd, work, "large", ["--slots", "0-16383"])
    node.start()
    wait_for(lambda: node.get("/readyz")[0] == 200, 20)
    with socket.create_connection(("127.0.0.1", node.port)) as link:
        for first in range(0, KEYS, 50000):
            link.sendall("".join("SET key%d value\r\n" % i for i in range(first, first + 50000)).encode())
            left = 50000 * 5
            while left > 0:
                left -= len(link.recv(1 << 20))
    node.process.terminate()
    node.process.wait(20)
    manager = listen()
    node.start()
    seen, ready, info, ping = set(), set(), "", ""
    until = time.time() + 60
    while time.time() < until and not ping.startswith("+PONG"):
        try:
            ping = node.ask("PING")
            seen.add(ping[:20].strip())
            if ping.startswith("-LOADING"):
                info = info or node.ask("INFO", "persistence")
                ready.add(node.get("/readyz"))
        except OSError:
            pass
    del os.environ["NOTIFY_SOCKET"]
    note("-LOADING Redis is lo" in seen and "loading:1" in info and (503, "this node reads its files\n") in ready,
         "says that it loads: %s %s" % (sorted(seen), sorted(ready)))
    told = ""
    while "READY=1" not in told:
        told += manager.recv(4096).decode() + " "
    note("EXTEND_TIMEOUT_USEC=" in told, "its manager is told to wait: " + told.replace("\n", " ")[:100])
    note(node.ask("DBSIZE") == ":%d\r\n" % KEYS, "then all is there")


def reloads_while_it_starts(work, orreryd):
    """A service manager may send SIGHUP as soon as it has heard READY."""
    node = Node(orreryd, work, "early", ["--slots", "0-16383"])
    node.files = [os.path.join(work, "early.yaml")]
    with open(node.files[0], "w") as file:
        file.write("maxmemory: 1GiB\n")
    with listen() as manager:
        node.start()
        del os.environ["NOTIFY_SOCKET"]
        while b"READY=1" not in manager.recv(4096):
            pass
        node.process.send_signal(signal.SIGSTOP)
        with open(node.files[0], "w") as file:
            file.write("maxmemory: 2GiB\n")
        node.process.send_signal(signal.SIGHUP)
        node.process.send_signal(signal.SIGCONT)
    note(wait_for(lambda: "maxmemory:2147483648" in node.ask("INFO", "memory"), 20), "an early SIGHUP takes effect")


def main():
    work = tempfile.mkdtemp()
    saved = os.path.join(work, "saved")
    node = Lone(sys.argv[1], work, "node", [])
    os.makedirs(node.directory, exist_ok=True)
    try:
        node.start()
        wait_for(node.is_up, 10)
        for i in range(10):
            node.says("SET", "early%d" % i, "value")
        node.says("SAVE")
        for i in range(500):
            node.says("SET", "key%d" % i, "value")
        node.stop()
        shutil.copytree(node.directory, saved)
        lost_and_damaged(node, saved)
        torn(node, saved)
        loading(work, sys.argv[1])
        reloads_while_it_starts(work, sys.argv[1])
    finally:
        end_children()
        shutil.rmtree(work, ignore_errors=True)
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
