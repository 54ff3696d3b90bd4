#!/usr/bin/env python3
"""Keys go from a node to a redis-server 7.0 and back, by MIGRATE of either, while others ask.

    live_migrate.py ORRERYD [SEED]          about 10 s; skipped where there is no redis-server
"""
import os
import random
import shutil
import signal
import sys
import tempfile
import threading
import time

from rigs import live_nodes
from rigs.checks import check, finish
from rigs.live_nodes import Asker, Node, spawn, wait_for
from rigs.resp import TextConnection

ORRERYD = os.path.abspath(sys.argv[1])
SEED = int(sys.argv[2]) if len(sys.argv) > 2 else 1
WORK = tempfile.mkdtemp(prefix="migrate-")


class Server:
    """A redis-server that is no member of anything."""

    def __init__(self, *words):
        self.port = live_nodes.free_port()
        self.process = spawn(["redis-server", "--bind", "127.0.0.1", "--port", self.port, "--save", "", "--dir", WORK, *words], os.devnull)
        check(wait_for(self.answers, 10), "a redis-server is up")

    def answers(self):
        try:
            return TextConnection(self.port).ask("PING") is not None
        except OSError:
            return False


def migrate(source, port, *words, keys=None, timeout=5000, host="127.0.0.1"):
    if keys is None:
        return source.ask("MIGRATE", host, port, words[0], 0, timeout, *words[1:])
    return source.ask("MIGRATE", host, port, "", 0, timeout, *words, "KEYS", *keys)


def pairs(answer):
    return dict(zip(answer[::2], answer[1::2]))


def make(chance, count):
    """Strings and hashes of any bytes, some that expire: name, value, milliseconds to live or -1."""
    items = []
    for i in range(count):
        name = b"{t%d}" % (i % 7) + chance.randbytes(chance.randrange(1, 20)) + b"%d" % i
        size = chance.choice((0, 1, 11, 63, 64, 300, 16384, 70000))
        value = chance.randbytes(size) if chance.random() < 0.6 else str(chance.randrange(-10**18, 10**18)).encode()
        if chance.random() < 0.5:
            value = {b"%d" % f + chance.randbytes(3): chance.randbytes(chance.randrange(90))
                     for f in range(chance.choice((1, 5, 200, 700)))}
        items.append((name, value, chance.choice((-1, 100000, 10**10))))
    return items


def write(to, items):
    for name, value, life in items:
        if isinstance(value, dict):
            to.ask("HSET", name, *(word for pair in value.items() for word in pair))
        else:
            to.ask("SET", name, value)
        if life > 0:
            to.ask("PEXPIRE", name, life)


def differences(there, items):
    bad = []
    for name, value, life in items:
        found = pairs(there.ask("HGETALL", name)) if isinstance(value, dict) else there.ask("GET", name)
        left = there.ask("PTTL", name)
        if found != value or (left != -1 if life < 0 else not life - 60000 < left <= life):
            bad.append((name, left))
    return bad


def there_and_back(node, server, chance):
    items = make(chance, 300)
    write(node, items)
    for tag in range(7):
        keys = [name for name, _, _ in items if name.startswith(b"{t%d}" % tag)]
        said = migrate(node, server_port, keys=keys)
        check(said == "OK", f"{len(keys)} keys go at once", said)
    check(node.ask("DBSIZE") == 0, "the node has none of them any more")
    check(differences(server, items) == [], "the server has them, with values and lives")
    for name, _, _ in items:
        said = migrate(server, node_port, name)
        if said != "OK":
            check(False, "a key comes back", said)
            break
    check(differences(node, items) == [] and server.ask("DBSIZE") == 0, "and back")
    node.ask("FLUSHALL")


def large_values(node, server, chance):
    value = chance.randbytes(24 << 20)
    node.ask("SET", "large", value)
    fields = {b"field%d" % i: b"%d" % (i * i) for i in range(200000)}
    for first in range(0, 200000, 10000):
        node.ask("HSET", "many", *(word for i in range(first, first + 10000)
                                   for word in (b"field%d" % i, fields[b"field%d" % i])))
    asker = Asker(node_port)
    check(migrate(node, server_port, "large") == "OK" and migrate(node, server_port, "many") == "OK",
          "24 MB and 200,000 fields go")
    print(f"the longest PING meanwhile: {asker.end() * 1000:.0f} ms")
    check(server.ask("GET", "large") == value and pairs(server.ask("HGETALL", "many")) == fields, "and have arrived whole")
    check(node.ask("DBSIZE") == 0, "and gone")
    server.ask("FLUSHALL")


def writes_meanwhile(node, server):
    """Every increment that was acknowledged is at one end or the other."""
    done, going = [0], [True]

    def count():
        mine = TextConnection(node_port)
        while going[0]:
            if isinstance(mine.ask("INCR", "counter"), int):
                done[0] += 1

    writers = [threading.Thread(target=count) for _ in range(3)]
    for writer in writers:
        writer.start()
    moved = trips = 0
    until = time.monotonic() + 2
    while time.monotonic() < until:
        if migrate(node, server_port, "counter") == "OK":
            moved += int(server.ask("GETDEL", "counter"))
            trips += 1
    going[0] = False
    for writer in writers:
        writer.join()
    total = moved + int(node.ask("GET", "counter") or 0)
    check(total == done[0] and trips > 10, f"{done[0]} increments during {trips} moves: none is lost or counted twice", total)
    node.ask("FLUSHALL")


def refusals(node, server, process):
    node.ask("SET", "k", "v" * 100)
    free = live_nodes.free_port()
    said = migrate(node, free, "k")
    check(said.startswith("-IOERR "), "nobody there", said)
    said = migrate(node, free, "k", host="no-such-host.invalid")
    check(said.startswith("-IOERR "), "no such host", said)
    process.send_signal(signal.SIGSTOP)
    asker = Asker(node_port)
    begun = time.monotonic()
    said = migrate(node, server_port, "k", timeout=700)
    took = time.monotonic() - begun
    worst = asker.end()
    process.send_signal(signal.SIGCONT)
    check(said.startswith("-IOERR ") and 0.6 < took < 3, "a server that hangs", said, took)
    check(worst < 0.5, "holds up nobody but who asked", worst)
    check(node.ask("GET", "k") == b"v" * 100 and node.ask("APPEND", "k", "w") == 101, "the key is here, and can be written")
    live_nodes.wait_for(lambda: server.ask("CLIENT", "LIST").count(b"id=") == 1, 5)  # it has read what came meanwhile
    server.ask("FLUSHALL")
    server.ask("CONFIG", "SET", "maxmemory", "1", "maxmemory-policy", "noeviction")
    said = migrate(node, server_port, "k")
    check(said == "-ERR Target instance replied with error: OOM command not allowed when used memory > 'maxmemory'.",
          "a full server", said)
    server.ask("CONFIG", "SET", "maxmemory", "0")
    said = migrate(node, server_port, "k", "COPY", host="localhost")
    check(said == "OK" and node.ask("EXISTS", "k") == 1, "COPY, by name", said)
    said = migrate(node, server_port, "k")
    check(said == "-ERR Target instance replied with error: BUSYKEY Target key name already exists.", "it is there", said)
    check(migrate(node, server_port, "k", "REPLACE") == "OK" and node.ask("EXISTS", "k") == 0, "REPLACE")


def passwords(node):
    secret = Server("--requirepass", "hush-hush")
    watcher = TextConnection(node_port)
    watcher.ask("MONITOR")
    node.ask("CONFIG", "SET", "slowlog-log-slower-than", "0")
    node.ask("SET", "k", "v")
    check(migrate(node, secret.port, "k").startswith("-ERR Target instance replied with error: NOAUTH"), "no password")
    check(migrate(node, secret.port, "k", "AUTH", "hush").startswith("-ERR Target instance replied with error: WRONGPASS"),
          "a wrong one")
    check(migrate(node, secret.port, "AUTH2", "default", "hush-hush", keys=["k"]) == "OK", "the right one")
    node.ask("ECHO", "end")
    seen = ""
    while "end" not in seen:
        seen += watcher.read()
    log = repr(node.ask("SLOWLOG", "GET", "-1"))
    check("hush" not in seen + log and "(redacted)" in seen and "(redacted)" in log, "nobody else sees it", seen, log)


def main():
    global node_port, server_port
    chance = random.Random(SEED)
    print(f"seed {SEED}")
    home = Node(ORRERYD, WORK, "node", ["--slots", "0-16383"])
    home.start()
    check(wait_for(lambda: home.get("/readyz")[0] == 200, 20), "a node is up")
    away = Server()
    node_port, server_port = home.port, away.port
    node, server = TextConnection(node_port), TextConnection(server_port)
    there_and_back(node, server, chance)
    large_values(node, server, chance)
    writes_meanwhile(node, server)
    refusals(node, server, away.process)
    passwords(node)


if shutil.which("redis-server") is None:
    print("SKIP: there is no redis-server")
    sys.exit(77)
try:
    main()
finally:
    live_nodes.end_children()
    shutil.rmtree(WORK, ignore_errors=True)
finish()
