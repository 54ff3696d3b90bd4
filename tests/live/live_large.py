#!/usr/bin/env python3
"""Large values on real nodes: written, read, killed, replicated, moved, exchanged with RESTORE, while
somebody else asks PING all the time.

    live_large.py ORRERYD [MEGABYTES]          24 MB: about 15 s
"""
import os
import random
import shutil
import sys
import tempfile

from rigs import live_nodes
from rigs.checks import check, finish
from rigs.live_nodes import Asker, Node, wait_for
from rigs.resp import TextConnection

ORRERYD = os.path.abspath(sys.argv[1])
SIZE = int(sys.argv[2] if len(sys.argv) > 2 else 24) << 20
WORK = tempfile.mkdtemp(prefix="large-")
VALUE = random.Random(1).randbytes(SIZE)
KEY = "{k2}large"  # slot 449
SLOT = 449


def is_up(node):
    try:
        return node.ask("PING") == "+PONG\r\n" and "cluster_state:ok" in node.ask("CLUSTER", "INFO")
    except OSError:
        return False


def form():
    first = live_nodes.free_ports(3)
    nodes = [Node(ORRERYD, WORK, f"n{i}", words, port=first + i, node_timeout="5s")
             for i, words in enumerate((["--slots", "0-8191"], ["--slots", "8192-16383"], []))]
    for node in nodes:
        node.start()
    check(wait_for(lambda: all(n.get("/healthz")[0] == 200 for n in nodes), 20), "three nodes are up")
    for node in nodes[1:]:
        nodes[0].ask("CLUSTER", "MEET", "127.0.0.1", str(node.port))
    check(wait_for(lambda: all("cluster_known_nodes:3" in n.ask("CLUSTER", "INFO") for n in nodes), 20), "and know each other")
    name = nodes[0].ask("CLUSTER", "MYID").split("\r\n")[1]
    check(wait_for(lambda: nodes[2].ask("CLUSTER", "REPLICATE", name) == "+OK\r\n", 20), "the third follows the first")
    return nodes


def main():
    source, target, replica = form()
    one = TextConnection(source.port)
    asker = Asker(source.port)

    check(one.ask("SET", KEY, VALUE) == "OK", "SET")
    check(one.ask("HSET", "{k2}hash", "field", VALUE, "small", "x") == 2, "HSET")
    check(one.ask("GET", KEY) == VALUE and one.ask("HGET", "{k2}hash", "field") == VALUE, "GET and HGET give it back")
    check(one.ask("WAIT", 1, 30000) == 1, "the replica has all of it")
    other = TextConnection(replica.port)
    other.ask("READONLY")
    check(other.ask("GET", KEY) == VALUE, "and gives it back")
    dump = one.ask("DUMP", KEY)
    one.ask("RESTORE", "{k2}again", 0, dump)
    check(one.ask("GET", "{k2}again") == VALUE, "RESTORE takes what DUMP gave")
    check(one.ask("APPEND", "{k2}again", "tail") == SIZE + 4, "APPEND")
    check(one.ask("SETRANGE", "{k2}far", 100 << 20, "end") == (100 << 20) + 3, "SETRANGE at 100 MB")
    print(f"the longest PING meanwhile: {asker.end() * 1000:.0f} ms")

    source.process.kill()
    source.process.wait()
    source.start()
    check(wait_for(lambda: is_up(source), 60), "killed and started again")
    owner = source if wait_for(lambda: TextConnection(source.port).ask("GET", KEY) == VALUE, 20) else replica
    check(TextConnection(owner.port).ask("GET", KEY) == VALUE, "it has the value still")

    one, two = TextConnection(owner.port), TextConnection(target.port)
    mine, theirs = one.ask("CLUSTER", "MYID").decode(), two.ask("CLUSTER", "MYID").decode()
    two.ask("CLUSTER", "SETSLOT", SLOT, "IMPORTING", mine)
    one.ask("CLUSTER", "SETSLOT", SLOT, "MIGRATING", theirs)
    asker = Asker(owner.port)
    keys = one.ask("CLUSTER", "GETKEYSINSLOT", SLOT, 100)
    moved = one.ask("MIGRATE", "127.0.0.1", target.port, "", 0, 60000, "KEYS", *keys)
    check(len(keys) == 4 and moved == "OK", f"four keys move to another shard: {moved}")
    two.ask("CLUSTER", "SETSLOT", SLOT, "NODE", theirs)
    one.ask("CLUSTER", "SETSLOT", SLOT, "NODE", theirs)
    check(two.ask("GET", KEY) == VALUE and two.ask("HGET", "{k2}hash", "field") == VALUE, "and are whole there")
    print(f"the longest PING meanwhile: {asker.end() * 1000:.0f} ms")


try:
    main()
finally:
    live_nodes.end_children()
    shutil.rmtree(WORK, ignore_errors=True)
finish()
