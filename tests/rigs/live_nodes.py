"""Nodes of orreryd on free ports, for tests in Python."""
import os
import random
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.request

children = []


def is_free(port):
    for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
        with socket.socket(socket.AF_INET, kind) as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                return False
    return True


# Tests run side by side, and each looks for ports: single ones from 31000 on, some in a row from 11000 on, with
# those of the bus 10000 above, and tests in shell from 16000 on. The kernel gives out others, from 32768 on.
BLOCK = 32
marks = []  # what this process has found is its own until it ends, whether it listens there yet or not


def reserve(name):
    mark = socket.socket(socket.AF_UNIX)
    try:
        mark.bind(f"\0orrery-test-port-{name}")
    except OSError:
        return False
    marks.append(mark)
    return True


def free_port():
    """ORR_TEST_PORTS=FIRST-LAST names another range for single ports."""
    first, last = map(int, os.environ.get("ORR_TEST_PORTS", "31000-32699").split("-"))
    for port in random.SystemRandom().sample(range(first, last + 1), last + 1 - first):
        if is_free(port) and reserve(port):
            return port
    raise OSError(f"no port from {first} to {last} is free")


def free_ports(count):
    """The first of `count` in a row."""
    assert count <= BLOCK
    while True:
        first = 11000 + int.from_bytes(os.urandom(2), "little") % (5000 // BLOCK) * BLOCK
        if all(is_free(port) and is_free(port + 10000) for port in range(first, first + count)) and reserve(first):
            return first


class Node:
    def __init__(self, orreryd, work, name, words, port=None, node_timeout="1s"):
        self.orreryd = orreryd
        self.port = port or free_port()
        self.bus = port + 10000 if port else free_port()
        self.http = free_port()
        self.node_timeout = node_timeout
        self.directory = os.path.join(work, name)
        self.log = os.path.join(work, name + ".log")
        self.words = words
        self.files = []  # of settings

    def start(self, *more):
        self.process = subprocess.Popen(
            [self.orreryd, *self.files, "--port", str(self.port), "--bus-port", str(self.bus), "--metrics-port", str(self.http), "--dir",
             self.directory, "--log-file", self.log, "--node-timeout", self.node_timeout, *self.words, *more])
        children.append(self.process)

    def get(self, path, timeout=5):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.http}{path}", timeout=timeout) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError as error:
            return 0, str(error)

    def ask(self, *words):
        """One command by RESP; the raw answer."""
        with socket.create_connection(("127.0.0.1", self.port), 5) as link:
            link.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w.encode()) for w in words))
            return link.recv(1 << 20).decode()

    def raw(self, data, timeout=8):
        """Bytes to the metrics port; all that comes back until it is closed."""
        with socket.create_connection(("127.0.0.1", self.http), timeout) as link:
            link.sendall(data)
            back = b""
            try:
                while piece := link.recv(65536):
                    back += piece
            except ConnectionResetError:
                pass
            return back.decode("latin-1")


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), 60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.file = self.socket.makefile("rb")

    def ask(self, *words):
        words = [w if isinstance(w, bytes) else str(w).encode() for w in words]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        return self.read()

    def read(self):
        line = self.file.readline()
        if not line:
            raise ConnectionError("closed")
        if line[:1] == b"$":
            return None if line == b"$-1\r\n" else self.file.read(int(line[1:]) + 2)[:-2]
        if line[:1] == b"*":
            return [self.read() for _ in range(int(line[1:]))]
        return int(line[1:]) if line[:1] == b":" else line[line[:1] == b"+":-2].decode()


class Asker(threading.Thread):
    """The longest that a node let somebody wait who wants little."""

    def __init__(self, port):
        super().__init__(daemon=True)
        self.port, self.worst, self.going = port, 0.0, True
        self.start()

    def run(self):
        connection = Connection(self.port)
        while self.going:
            begun = time.monotonic()
            connection.ask("PING")
            self.worst = max(self.worst, time.monotonic() - begun)
            time.sleep(0.001)

    def end(self):
        self.going = False
        self.join()
        return self.worst


def wait_for(condition, seconds):
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        if condition():
            return True
        time.sleep(0.05)
    return False


def end_children():
    for child in children:
        child.kill()
        child.wait()
