"""Servers on free ports, for tests in Python. Every test starts its servers through `spawn`."""
import atexit
import os
import random
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request

from rigs.resp import Refused, TextConnection, encode

children = []


def spawn(command, log=None, **options):
    """Starts a process that ends with the test at the latest. Its output is appended to the file `log`."""
    if log:
        with open(log, "ab") as file:
            return spawn(command, stdout=file, stderr=file, **options)
    children.append(subprocess.Popen(list(map(str, command)), **options))
    return children[-1]


def stop(process):
    """Asks the process to end, and kills it after ten seconds."""
    process.terminate()
    try:
        process.wait(10)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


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

    def command(self, *more):
        return [self.orreryd, *self.files, "--port", self.port, "--bus-port", self.bus, "--metrics-port", self.http, "--dir",
                self.directory, *(["--log-file", self.log] if self.log else []),
                *(["--node-timeout", self.node_timeout] if self.node_timeout else []), *self.words, *more]

    def start(self, *more, **options):
        self.process = spawn(self.command(*more), **options)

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
            link.sendall(encode(*words))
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


class Asker(threading.Thread):
    """The longest that a node let somebody wait who wants little."""

    def __init__(self, port):
        super().__init__(daemon=True)
        self.port, self.worst, self.going = port, 0.0, True
        self.start()

    def run(self):
        connection = TextConnection(self.port)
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
        try:
            if condition():
                return True
        except (OSError, Refused, TypeError, AttributeError):
            pass  # The server is not up yet, or its answer does not have the final shape yet.
        time.sleep(0.05)
    return False


def end_children():
    for child in children:
        child.kill()
        child.wait()


atexit.register(end_children)
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # A test that is timed out also ends its servers.
