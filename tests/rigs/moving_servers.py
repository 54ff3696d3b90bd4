"""Servers that move ranges of slots by themselves, as far as `orrery rebalance` can see: the answers of Valkey 9
(CLUSTER MIGRATESLOTS) or of Redis 8.4 (CLUSTER MIGRATION), for a cluster of nodes without keys."""
import os
import socketserver
import threading
import time

MOVE_S = 0.2


def bulk(text):
    return f"${len(text)}\r\n{text}\r\n"


def answer_of(value):
    if isinstance(value, str):
        return value + "\r\n" if value[:1] in ("+", "-") else bulk(value)
    if isinstance(value, int):
        return f":{value}\r\n"
    return f"*{len(value)}\r\n" + "".join(map(answer_of, value))


class Task:
    """A range under way; what both dialects tell of it."""

    def __init__(self, first, last, source, target, reason):
        self.range, self.source, self.target, self.reason = (first, last), source, target, reason
        self.id = os.urandom(20).hex()
        self.ends = time.monotonic() + MOVE_S
        self.ended = False


class Servers:
    """`count` nodes; the last one owns nothing. The first `failures` moves fail for `reason`."""

    def __init__(self, dialect, ports, failures=0, reason="OOM command not allowed"):
        self.dialect, self.ports, self.failures, self.reason = dialect, list(ports), failures, reason
        self.ids = {port: os.urandom(20).hex() for port in ports}
        owners = self.ports[:-1]
        self.owner = [owners[slot * len(owners) // 16384] for slot in range(16384)]
        self.tasks = []
        self.asked = []
        self.down = None  # the port of a node that is out of touch with the cluster
        self.more_lines = {}  # from a port to further lines of its CLUSTER NODES
        self.lock = threading.Lock()
        for port in ports:
            server = socketserver.ThreadingTCPServer(("127.0.0.1", port), self.handler(port), bind_and_activate=False)
            server.allow_reuse_address = server.daemon_threads = True
            server.server_bind()
            server.server_activate()
            threading.Thread(target=server.serve_forever, daemon=True).start()

    def handler(self, port):
        servers = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                while line := self.rfile.readline():
                    words = []
                    for _ in range(int(line[1:])):
                        size = int(self.rfile.readline()[1:])
                        words.append(self.rfile.read(size + 2)[:-2].decode())
                    with servers.lock:
                        self.wfile.write(answer_of(servers.answer(port, words)).encode())

        return Handler

    def nodes(self, asked):
        lines = []
        for port in self.ports:
            slots = [slot for slot in range(16384) if self.owner[slot] == port]
            ends = [slot for slot in slots if slot + 1 == 16384 or self.owner[slot + 1] != port]
            begins = [slot for slot in slots if slot == 0 or self.owner[slot - 1] != port]
            ranges = "".join(f" {first}-{last}" for first, last in zip(begins, ends))
            flags = "myself,master" if port == asked else "master"
            lines.append(f"{self.ids[port]} 127.0.0.1:{port}@{port + 10000} {flags} - 0 0 1 connected{ranges}\n")
        return "".join(lines) + self.more_lines.get(asked, "")

    def state(self, task):
        if time.monotonic() < task.ends:
            return "running"
        if not task.ended:
            task.ended = True
            for slot in range(task.range[0], task.range[1] + 1) if task.reason is None else ():
                self.owner[slot] = task.target
        return "done" if task.reason is None else "failed"

    def begin(self, first, last, source, target):
        self.failures -= 1
        self.tasks.insert(0, Task(first, last, source, target, self.reason if self.failures >= 0 else None))
        return self.tasks[0]

    def valkey(self, port, words):
        if words[1] == "MIGRATESLOTS":
            first, last = int(words[3]), int(words[4])
            if any(self.owner[slot] != port for slot in range(first, last + 1)):
                return "-ERR Slots are not served by this node."
            self.begin(first, last, port, next(p for p in self.ports if self.ids[p] == words[6]))
            return "+OK"
        told = {"running": "snapshotting", "done": "success", "failed": "failed"}
        return [["name", task.id, "operation", "EXPORT" if task.source == port else "IMPORT", "slot_ranges", "%d-%d" % task.range,
                 "target_node", self.ids[task.target], "source_node", self.ids[task.source], "state", told[self.state(task)],
                 "message", task.reason or ""] for task in self.tasks if port in (task.source, task.target)]

    def redis(self, port, words):
        if words[2] == "CANCEL":
            return 1
        if words[2] == "IMPORT":
            first, last = int(words[3]), int(words[4])
            return self.begin(first, last, self.owner[first], port).id
        told = {"running": "streaming-buf", "done": "completed", "failed": "failed"}
        return [["id", task.id, "slots", "%d-%d" % task.range, "source", self.ids[task.source], "dest", self.ids[task.target],
                 "operation", "import" if task.target == port else "migrate", "state", told[self.state(task)], "last_error", task.reason or ""]
                for task in self.tasks if port in (task.source, task.target) and (words[3] == "ALL" or words[4] == task.id)]

    def answer(self, port, words):
        self.asked.append(" ".join(words))
        if words[:2] == ["CLUSTER", "NODES"]:
            return self.nodes(port)
        if words[:2] == ["CLUSTER", "SLOT-STATS"]:
            return []
        if words[:2] == ["CLUSTER", "INFO"]:
            return f"cluster_state:{'fail' if port == self.down else 'ok'}\r\n"
        if words[0] == "CLIENT":
            return ""
        if "-1" in words:
            return "-ERR Invalid or out of range slot"
        if words[0] == "PING":
            return "+PONG"
        if len(words) == 1 and words[0] != "INFO":
            return "-ERR wrong number of arguments"
        if words[0] == "INFO":
            return "used_memory:1000\r\nmaxmemory:0\r\n"
        if self.dialect == "valkey" and words[1] in ("MIGRATESLOTS", "GETSLOTMIGRATIONS"):
            return self.valkey(port, words)
        if self.dialect == "redis" and words[1] == "MIGRATION":
            return self.redis(port, words)
        return f"-ERR unknown subcommand '{words[1]}'. Try CLUSTER HELP."
