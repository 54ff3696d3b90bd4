"""Small clusters of orreryd, Redis or Valkey whose files a test may alter."""
import atexit
import json
import os
import shutil
import signal
import struct
import subprocess
import sys
import tempfile

from rigs.checks import check, finish
from rigs.live_cluster import Client
from rigs.live_nodes import end_children, free_port, free_ports, spawn, wait_for
from rigs.resp import Connection

ORRERY, ORRERYD = (os.path.abspath(word) for word in sys.argv[1:3])
REDIS = os.environ.get("REDIS_SERVER", "redis-server")
WORK = tempfile.mkdtemp(prefix="audit-")
atexit.register(shutil.rmtree, WORK)
atexit.register(end_children)


def need(condition, text):
    if not wait_for(condition, 60):
        check(False, text)
        finish()


def need_redis():
    if not shutil.which(REDIS):
        print(f"SKIP: there is no {REDIS}")
        sys.exit(77)


def orrery(*words):
    return subprocess.run([ORRERY, *map(str, words)], capture_output=True, text=True, timeout=200, check=False, stdin=subprocess.DEVNULL)


def report(command, *words):
    """The JSON object of a command, with its exit code."""
    done = orrery(command, "--json", "--timeout", "30s", *words)
    if not done.stdout or done.stderr:
        check(False, f"orrery {command} prints a report and no errors", done)
        finish()
    return {**json.loads(done.stdout), "code": done.returncode}


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def seal(data, before, at, end, inner):
    """Mends the checksums of the entries (log.h) or records (record.h) that are not as before; both begin with size and checksum."""
    while at < end:
        size = struct.unpack_from("<I", data, at)[0]
        stop = at + size + (4 if inner else 8)
        if data[at:stop] != before[at:stop]:
            if not inner:
                seal(data, before, at + 17, stop, True)
            elif data[at + 16] == 7:  # a group of records
                seal(data, before, at + 45, stop, True)
            struct.pack_into("<I", data, at + 4, crc32c(data[at + 8:stop]))
        at = stop


class Server:
    def __init__(self, kind, port, words=()):
        self.kind, self.port, self.name = kind, port, f"127.0.0.1:{port}"
        self.folder = os.path.join(WORK, str(port))
        os.mkdir(self.folder)
        self.metrics_port = free_port()
        self.filter = self.folder + ".cut"
        open(self.filter, "wb").close()
        own = ["--node-timeout", "5s", "--metrics-port", str(self.metrics_port), "--test-link-filter", self.filter]
        program = [ORRERYD, *own] if kind == "orreryd" else [
            REDIS, "--cluster-enabled", "yes", "--save", "", "--rdbchecksum", "no", "--rdbcompression", "no", "--repl-diskless-sync-delay", "0"]
        self.command = [*program, "--bind", "127.0.0.1", "--port", str(port), "--dir", self.folder, *words]
        self.start()

    def __str__(self):
        return self.name

    def start(self):
        self.process = spawn(self.command, self.folder + ".log")
        need(lambda: self.says("loading:0", "INFO") and self.ask("PING") == b"PONG", f"{self} starts")

    def stop(self):
        self.ask("SHUTDOWN", *(["SAVE"] if self.kind == "redis" else []))
        self.process.wait(60)

    def ask(self, *words):
        try:
            connection = Connection(self.port, 30)
            connection.ask("READONLY")
            return connection.ask(*words)
        except OSError as error:
            return error

    def says(self, text, *words):
        return text in str(self.ask(*words))

    def is_ready(self):
        return self.says("cluster_state:ok", "CLUSTER", "INFO") and not self.says("master_link_status:down", "INFO")

    def cut_off(self, others):
        with open(self.filter, "w", encoding="ascii") as file:
            file.writelines(f"{way} 127.0.0.1:{other.port + 10000}\n" for other in others for way in ("in", "out"))
        self.process.send_signal(signal.SIGUSR2)
        self.ask("PING")

    def plant(self, changes):
        """Restarts the server with other bytes in its data files, and with checksums that fit."""
        self.stop()
        found = set()
        for entry in os.scandir(self.folder):
            with open(entry.path, "r+b") as file:
                before = file.read()
                data = bytearray(before)
                for old, new in changes.items():
                    assert len(old) == len(new)
                    found |= {old} if old in data else set()
                    data = data.replace(old, new)
                if data != before and self.kind == "orreryd":
                    seal(data, before, 48, len(data), False)
                file.seek(0)
                file.write(data)
        assert found == set(changes), set(changes) - found
        self.start()
        need(self.is_ready, f"{self} is back")


class Cluster:
    """`sizes` has the number of members of each shard. The first shard has the first slots, and so the tag {b}."""

    def __init__(self, kind, sizes, *words):
        self.spare_port = free_ports(sum(sizes) + 1)
        ports = iter(range(self.spare_port + 1, 65536))
        self.shards = [[Server(kind, next(ports), words) for _ in range(size)] for size in sizes]
        self.servers = sum(self.shards, [])
        for number, shard in enumerate(self.shards):
            shard[0].ask("CLUSTER", "ADDSLOTSRANGE", 16384 * number // len(sizes), 16384 * (number + 1) // len(sizes) - 1)
        for server in self.servers[1:]:
            server.ask("CLUSTER", "MEET", "127.0.0.1", self.servers[0].port)
        for primary, *replicas in self.shards:
            for replica in replicas:
                need(lambda: replica.ask("CLUSTER", "REPLICATE", primary.ask("CLUSTER", "MYID")) == b"OK", "a replica joins")
        need(lambda: all(server.is_ready() for server in self.servers) and
             self.servers[0].ask("CLUSTER", "NODES").count(b"slave") == sum(sizes) - len(sizes), "the cluster forms")
        if kind != "orreryd":
            need(self.has_distinct_epochs, "the epochs stop rising")
        self.client = Client([server.port for server in self.servers])

    def __str__(self):
        return self.servers[0].name

    def has_distinct_epochs(self):
        views = [{line.split()[0]: line.split()[6] for line in server.ask("CLUSTER", "NODES").splitlines() if b"master" in line}
                 for server in self.servers]
        return all(view == views[0] for view in views) and len(set(views[0].values())) == len(self.shards)

    def run(self, command, key, *words):
        answer = self.client.run(key, command, key, *words)
        assert not self.client.errors, self.client.errors
        return answer
