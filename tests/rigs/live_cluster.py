"""A client of a cluster that follows what it is told, and what tests ask its nodes and redis-cli; for
those in which slots move. Nodes are started by live_nodes.py."""
import binascii
import functools
import random
import re
import subprocess
import threading
import time

from rigs.checks import BEGUN
from rigs.resp import Connection, Refused


def crc16(data):
    return binascii.crc_hqx(data, 0)


@functools.lru_cache(maxsize=None)
def slot_of(key):
    tag = re.search(r"\{([^}]+)\}", key)
    return crc16((tag.group(1) if tag else key).encode()) % 16384


class Client:
    """Routes by what it was told; counts what it was told."""

    def __init__(self, ports, connect=Connection):
        self.ports = ports
        self.connect = connect
        self.owner = {}
        self.connections = {}
        self.last = None  # the connection that gave the last answer
        self.told = {"MOVED": 0, "ASK": 0, "TRYAGAIN": 0}
        self.errors = []

    def connection(self, port):
        if port not in self.connections:
            self.connections[port] = self.connect(port)
        return self.connections[port]

    def run(self, key, *words, patience=15.0):
        until = time.monotonic() + patience
        slot = slot_of(key)
        port, asking = self.owner.get(slot, self.ports[0]), False
        while True:
            try:
                connection = self.connection(port)
                if asking:
                    connection.ask("ASKING")
                answer = connection.ask(*words)
            except OSError as error:
                self.connections.pop(port, None)
                answer = Refused(f"IO {error}")
            if not isinstance(answer, Refused):
                self.last = connection
                return answer
            code = str(answer).split()[0]
            asking = code == "ASK"
            if code in ("MOVED", "ASK"):
                port = int(str(answer).rsplit(":", 1)[1])
                if code == "MOVED":
                    self.owner[slot] = port
            if code in self.told:
                self.told[code] += 1
            else:
                self.errors.append(f"{time.monotonic() - BEGUN:.2f}s {port} {answer}")
                port = random.choice(self.ports)
                time.sleep(0.02)
            if code == "TRYAGAIN":
                time.sleep(0.005)
            if time.monotonic() > until:
                raise answer

    def copies(self, patience_ms):
        """How many replicas have what was written last; 0 where nobody can say."""
        try:
            count = self.last.ask("WAIT", 1, patience_ms)
        except OSError:
            self.connections = {port: one for port, one in self.connections.items() if one is not self.last}
            return 0
        return 0 if isinstance(count, Refused) else count


class Load(threading.Thread):
    """Counts up in keys and hash fields of its own, and knows what was acknowledged."""

    def __init__(self, number, ports, keys):
        super().__init__(daemon=True)
        self.client = Client(ports)
        self.names = [f"load:{number}:{i}" for i in range(keys)]
        self.done = {}
        self.sent = {}
        self.lost = []
        self.count = 0
        self.stop = False
        self.dead = None

    def step(self, name, value):
        self.sent[name] = value
        if int(name.rsplit(":", 1)[1]) % 4 == 0:
            self.client.run(name, "HSET", name, "f", value, "g", f"g{value}")
            back = self.client.run(name, "HGET", name, "f")
        else:
            self.client.run(name, "SET", name, value, "EX", 100000)
            back = self.client.run(name, "GET", name)
        self.done[name] = value
        self.count += 2
        if back != str(value).encode():
            self.lost.append(f"{name} is {back}, not {value}")

    def run(self):
        value = 0
        try:
            while not self.stop:
                value += 1
                for name in self.names:
                    if self.stop:
                        return
                    self.step(name, value)
                    time.sleep(0.001)
        except Exception as error:  # pylint: disable=broad-except
            self.dead = repr(error)

    def verify(self):
        for name, value in self.done.items():
            words = ("HGET", name, "f") if int(name.rsplit(":", 1)[1]) % 4 == 0 else ("GET", name)
            back = self.client.run(name, *words)
            if back is None or int(back) not in (value, self.sent[name]):
                self.lost.append(f"at the end {name} is {back}, not {value}")


def redis_cli(*words, timeout=40):
    result = subprocess.run(["redis-cli", *map(str, words)], stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, timeout=timeout, check=False)
    return result.returncode, result.stdout.decode(errors="replace")


def cluster(*words, timeout=120):
    return redis_cli("--cluster", *words, timeout=timeout)


def ask(port, *words):
    return Connection(port, 5.0).ask(*words)


def node_id(port):
    return ask(port, "CLUSTER", "MYID").decode()


def is_primary(port):
    return b"myself,master" in ask(port, "CLUSTER", "NODES")


def is_whole(port):
    """What redis-cli --cluster check says: one owner for each slot, the same at all nodes, none open."""
    code, text = cluster("check", f"127.0.0.1:{port}")
    return code == 0 and "All nodes agree" in text and "All 16384 slots covered" in text and \
        "open slots" in text and "[WARNING]" not in text
