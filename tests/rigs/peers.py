"""Clusters of real Redis and Valkey servers on the loopback address, for the tests of the tools.

    for kind in peers.available():                # prints a line for each kind that is missing
        with peers.Cluster(kind, shards=2, empty=1, replicas=1) as cluster:
            cluster.fill(("SET", f"key:{n}", n) for n in range(1000))
            subprocess.run([orrery, "rebalance", "--yes", str(cluster)])

A server is looked for in REDIS7_SERVER, REDIS8_SERVER, REDIS_SERVER and VALKEY_SERVER, in PATH, and where
tests/fetch-tools puts it. Its own --version decides which kind it is.
"""
import collections
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from rigs.live_cluster import Client, slot_of
from rigs.live_nodes import free_port, spawn, wait_for
from rigs.resp import Connection, Refused, encode

# Redis moves slots atomically since 8.4, so an earlier Redis 8 does not count.
KINDS = {"redis7": r"Redis server v=7\.", "valkey9": r"Valkey server v=9\.", "redis8": r"Redis server v=8\.([4-9]|\d\d)"}
VARIABLES = ["REDIS7_SERVER", "REDIS8_SERVER", "REDIS_SERVER", "VALKEY_SERVER"]
FETCHED = pathlib.Path(__file__).resolve().parents[2] / "build-tools"
SLOTS = 16384
PATIENCE_S = 60
PIPELINE = 500


@functools.lru_cache(maxsize=None)
def find(kind):
    """Returns the path of the server of that kind, or None."""
    folders = [*os.get_exec_path(), *sorted(FETCHED.glob("*/bin"))]
    names = [os.environ.get(variable, "") for variable in VARIABLES]
    names += [os.path.join(folder, name) for folder in folders for name in ("valkey-server", "redis-server")]
    for path in filter(None, map(shutil.which, names)):
        if re.match(KINDS[kind], subprocess.run([path, "--version"], capture_output=True, text=True, check=False).stdout):
            return path
    return None


def available(*kinds):
    """Returns those of the kinds (by default all) that are installed, and names the others."""
    for kind in kinds or KINDS:
        if not find(kind):
            print(f"SKIP: there is no {kind} server; see tests/rigs/peers.py", flush=True)
    return [kind for kind in kinds or KINDS if find(kind)]


def require(*kinds):
    """Ends the test as skipped unless all these kinds are installed."""
    if len(available(*kinds)) < len(kinds):
        sys.exit(77)


def until(condition, text):
    if not wait_for(condition, PATIENCE_S):
        raise TimeoutError(f"waited {PATIENCE_S} s in vain until {text}")


class Server:
    """One process. `words` are more options for it; `password` is required of clients and sent to a primary."""

    def __init__(self, kind, work, words=(), password=None):
        self.kind, self.password = kind, password
        self.port, self.bus = free_port(), free_port()
        self.folder = tempfile.mkdtemp(prefix=f"{self.port}-", dir=work)
        self.log = os.path.join(self.folder, "log")
        self.command = [
            find(kind), "--bind", "127.0.0.1", "--port", self.port, "--cluster-port", self.bus, "--dir", self.folder,
            "--cluster-enabled", "yes", "--cluster-node-timeout", 5000, "--save", "", "--enable-debug-command", "local",
            "--repl-diskless-sync-delay", 0, "--repl-ping-replica-period", 1,
            "--cluster-migration-barrier", 99,  # A replica stays with its primary.
            *(["--requirepass", password, "--masterauth", password] if password else []), *words]
        self.start()
        self.id = self.must("CLUSTER", "MYID").decode() if self.info("cluster")["cluster_enabled"] == "1" else None

    def __str__(self):
        return f"127.0.0.1:{self.port}"

    def start(self):
        self.process = spawn(self.command, self.log)
        until(lambda: not self.is_running() or self.ask("PING") == b"PONG", f"{self} starts")
        if not self.is_running():
            raise RuntimeError(pathlib.Path(self.log).read_text(errors="replace")[-2000:])

    def kill(self):
        self.process.kill()
        self.process.wait()

    def is_running(self):
        return self.process.poll() is None

    def connect(self, db=0):
        connection = Connection(self.port, PATIENCE_S)
        if self.password:
            connection.ask("AUTH", self.password)
        if db and connection.ask("SELECT", db) != b"OK":
            raise Refused(f"{self} has no database {db}")
        return connection

    def ask(self, *words, db=0):
        """Returns the answer, which is a Refused if the server answers with an error."""
        return self.connect(db).ask(*words)

    def must(self, *words, db=0):
        """Returns the answer, and raises an error of the server."""
        answer = self.ask(*words, db=db)
        if isinstance(answer, Refused):
            raise Refused(f"{self} {words[:3]}: {answer}")
        return answer

    def ask_all(self, commands, db=0):
        """Sends the commands in a pipeline and returns their answers."""
        connection, commands, answers = self.connect(db), list(commands), []
        for first in range(0, len(commands), PIPELINE):
            batch = commands[first:first + PIPELINE]
            connection.socket.sendall(b"".join(encode(*words) for words in batch))
            answers += [connection.read() for _ in batch]
        return answers

    def info(self, *sections):
        return dict(line.split(":", 1) for line in self.must("INFO", *sections).decode().splitlines() if ":" in line)

    def key_count(self):
        """Counts the keys of all databases."""
        return sum(map(int, re.findall(rb":keys=(\d+)", self.must("INFO", "keyspace"))))

    def view(self):
        """Returns the words of each line of CLUSTER NODES, by node id."""
        return {line.split()[0]: line.split() for line in self.must("CLUSTER", "NODES").decode().splitlines()}

    def slots(self):
        ranges = [word.split("-") for word in self.view()[self.id][8:] if word[0] != "["] if self.is_primary() else []
        return [slot for ends in ranges for slot in range(int(ends[0]), int(ends[-1]) + 1)]

    def open_slots(self):
        return [int(word[1:].split("-")[0]) for word in self.view()[self.id][8:] if word[0] == "["]

    def is_primary(self):
        return self.must("ROLE")[0] == b"master"


class Cluster:
    """`shards` primaries share the slots evenly and in order, and `empty` more have none. Each has `replicas` replicas.

    cluster[n] is the nth server that was started: the primaries come first, then their replicas in the same order.
    """

    def __init__(self, kind, shards=3, empty=0, replicas=0, words=(), password=None):
        self.kind, self.words, self.password = kind, words, password
        self.work = tempfile.TemporaryDirectory(prefix="peers-")
        self.servers = [Server(kind, self.work.name, words, password) for _ in range((shards + empty) * (1 + replicas))]
        for number, server in enumerate(self.servers):
            server.must("CLUSTER", "SET-CONFIG-EPOCH", number + 1)
            if number < shards:
                server.must("CLUSTER", "ADDSLOTSRANGE", SLOTS * number // shards, SLOTS * (number + 1) // shards - 1)
            self.introduce(server, self.servers[:number])
        for number, server in enumerate(self.servers[shards + empty:]):
            self.replicate(server, self.servers[number % (shards + empty)])
        self.settle()

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        if failure is TimeoutError:
            for server in self.running():
                print(f"The log of {server} ends with:", *pathlib.Path(server.log).read_text(errors="replace").splitlines()[-30:], sep="\n")
        self.close()

    def __getitem__(self, number):
        return self.servers[number]

    def __str__(self):
        return str(self.running()[0])

    def close(self):
        for server in self.servers:
            server.kill()
        self.work.cleanup()

    @staticmethod
    def introduce(server, others):
        for other in others:
            server.must("CLUSTER", "MEET", "127.0.0.1", other.port, other.bus)

    @staticmethod
    def replicate(server, primary):
        until(lambda: server.must("CLUSTER", "REPLICATE", primary.id), f"{server} follows {primary}")

    def add(self, kind=None, words=(), replica_of=None):
        """Starts one more server, as an empty primary or as a replica, and returns it."""
        server = Server(kind or self.kind, self.work.name, [*self.words, *words], self.password)
        self.introduce(server, self.running())
        self.servers.append(server)
        if replica_of:
            self.replicate(server, replica_of)
        self.settle()
        return server

    def running(self):
        return [server for server in self.servers if server.is_running()]

    def primaries(self):
        return [server for server in self.running() if server.is_primary()]

    def replicas_of(self, primary):
        return [server for server in self.running() if server.view()[server.id][3] == primary.id]

    def is_settled(self):
        """Tells whether the running servers serve, agree on roles and slots, and have their links of replication."""
        running, views = self.running(), []
        for server in running:
            view = server.view()
            lines = [view.get(other.id) for other in running]
            if not all(line and line[7] == "connected" and ",fail" not in line[2] for line in lines):
                return False
            if b"cluster_state:ok" not in server.must("CLUSTER", "INFO") or server.info("replication").get("master_link_status") == "down":
                return False
            views.append([(line[3], [word for word in line[8:] if word[0] != "["]) for line in lines])
        if len({server.must("DEBUG", "INTERNAL_SECRET") for server in running if server.kind == "redis8"}) > 1:
            return False  # Imports log in with that secret, which spreads by gossip.
        return all(view == views[0] for view in views)

    def settle(self):
        until(self.is_settled, "the cluster settles")

    def catch_up(self):
        """Waits until every replica has what its primary has now."""
        for primary in self.primaries():
            offset = int(primary.info("replication")["master_repl_offset"])
            for replica in self.replicas_of(primary):
                until(lambda: replica.must("ROLE")[4] >= offset, f"{replica} catches up")

    def fail_over(self, replica, *how):
        """Makes the replica a primary; `how` may be FORCE or TAKEOVER."""
        def is_promoted():
            replica.ask("CLUSTER", "FAILOVER", *how)
            return wait_for(replica.is_primary, 6)  # The server gives an attempt up after 5 s.
        until(is_promoted, f"{replica} takes over")

    def owners(self):
        """Returns the server of each slot."""
        return {slot: server for server in self.running() for slot in server.slots()}

    def fill(self, commands, db=0):
        """Sends each command to the owner of its second word, and raises errors. No slot may move meanwhile."""
        owners, batches = self.owners(), collections.defaultdict(list)
        for words in commands:
            batches[owners[slot_of(words[1])]].append(words)
        for server, batch in batches.items():
            for answer in server.ask_all(batch, db):
                if isinstance(answer, Refused):
                    raise answer

    def key_count(self):
        return sum(server.key_count() for server in self.primaries())

    def client(self, db=0):
        """Returns a client that follows redirections."""
        def connect(port):
            return next(server for server in self.servers if server.port == port).connect(db)
        return Client([server.port for server in self.servers], connect)


@functools.lru_cache(maxsize=None)
def tag_of(slot):
    """Returns a hash tag, with its braces, that puts a key into the slot."""
    return next(f"{{{number}}}" for number in range(1 << 20) if slot_of(str(number)) == slot)
