#!/usr/bin/env python3
"""`orrery audit`, `keys`, `copy`, `plan` and `top` on real servers.

    peers_tools.py ORRERY ORRERYD databases|formats|vectors|limits|members        about 4 s each
"""
import itertools
import json
import os
import pty
import shutil
import subprocess
import sys

from rigs import audit_rig
from rigs import peers
from rigs.audit_rig import ORRERY, WORK, orrery, report
from rigs.checks import check, finish
from rigs.peer_values import for_key, makers, read_all


def has(said, text, **wanted):
    check({name: said.get(name) for name in wanted} == wanted, text, said)


def single(kind, *words):
    return peers.Server(kind, WORK, ["--cluster-enabled", "no", *words])


def kinds_of(plan):
    return [warning["kind"] for warning in plan.get("warnings", [])]


def write_behind_replicas(cluster, *words, db=0):
    cluster[0].must("EVAL", "redis.set_repl(redis.REPL_NONE) return redis.call(unpack(ARGV))", 1, words[1], *words, db=db)


def databases():
    """Every command sees all databases of a Valkey cluster."""
    peers.require("valkey9")
    with peers.Cluster("valkey9", 1, replicas=1, words=["--cluster-databases", 4, "--cluster-replica-no-failover", "yes"]) as cluster:
        cluster.fill([("SET", "k0", "zero")])
        cluster.fill((("SET", f"k{n}", "x" * 1000) for n in range(100)), db=2)
        cluster.catch_up()
        has(report("keys", cluster), "keys counts them", keys=101, duplicates=0, databases={"0": 1, "2": 100})
        check(orrery("keys", cluster, "-l", "-m", "k0").stdout == "k0\ndb2\tk0\n", "and lists them")
        said = json.loads(orrery("top", "--once", "--json", "--interval", "100ms", "--timeout", "30s", cluster).stdout)
        has(said["nodes"][0], "top counts them, and does not read the flag nofailover as fail", keys=101, state="ok")
        drain = ["plan", cluster, "--add", "new:1", "--drain", cluster]
        check(report(*drain)["moved_bytes"] > 90000, "a plan weighs them")

        write_behind_replicas(cluster, "SET", "k0", "other", db=2)
        said = report("audit", cluster)
        check(said["compared"] == 101 and [(key["key"], key["database"]) for key in said["keys"]] == [("k0", 2)], "audit compares them", said)
        has(report("audit", cluster, "--sample", 20), "samples them", compared=20)
        has(report("audit", cluster, "k0", "--repair"), "and repairs them", code=0, repaired=1)
        for words in (["audit", cluster, "a\x1b[35m"], ["keys", cluster, "-m", "a\x1b[35m"]):
            check("a\\x1b[35m" in orrery(*words).stdout, f"{words[0]} shows an escape code as text")

        target, narrow = single("valkey9"), single("valkey9", "--databases", 1)
        has(report("copy", cluster, target, "-y"), "copy copies them", code=0, copied=101)
        check(all(read_all(target, db) == read_all(cluster[0], db) for db in (0, 2)), "each into its own")
        said = report("copy", cluster, narrow, "-y")
        check(said["code"] == 1 and "--db" in said["last_reason"] and narrow.key_count() == 0, "a target without them is refused first", said)
        has(report("copy", cluster, narrow, "-y", "--db", 0), "--db selects one", code=0, copied=1)

        cluster[0].must("ACL", "SETUSER", "default", "-cluster|slot-stats")
        has(report(*drain), "a plan counts them without SLOT-STATS", moved_keys=101)
        cluster.fill([("SETRANGE", "{3560}", 1000000, "x")], db=2)
        has(report("plan", cluster, "--add", "new:1", "--by", "bytes"), "and names their hot keys", hot_keys=[{"slot": 0, "key": "{3560}"}])
        target.must("ACL", "SETUSER", "default", "-info")
        has(report("keys", target), "they are found without INFO", keys=101)


def fill_with_all_sorts(server):
    server.must("FLUSHALL")
    for size in (3, 600):
        for sort, commands in makers(server.kind, size).items():
            server.ask_all(for_key(commands, f"{{3560}}{sort}:{size}"))


def formats():
    """Keys of all types arrive, although the target refuses the dumps of the source."""
    peers.require(*peers.KINDS)
    servers = {kind: single(kind) for kind in peers.KINDS}
    for source, target in itertools.permutations(servers.values(), 2):
        fill_with_all_sorts(source)
        target.must("FLUSHALL")
        target.must("SET", "{3560}stream:3", "target's")
        values = read_all(source)
        wanted = {key: value for key, value in values.items() if "vectors" not in key and not ("fields" in key and target.kind == "redis7")}
        has(report("copy", source, target, "-y"), f"from {source.kind} to {target.kind}",
            copied=len(wanted) - 1, existing=1, failed=len(values) - len(wanted), code=int(values != wanted))
        check(target.ask("GET", "{3560}stream:3") == b"target's", "a key of the target stays")
        has(report("copy", source, target, "-y", "--replace", "-m", "*}stream:3"), "until --replace", copied=1, existing=1)
        found = read_all(target)
        check(found == wanted, "the values are equal", [key for key in values if found.get(key) != wanted.get(key)])
    with peers.Cluster("valkey9", 2) as cluster:
        cluster[1].must("CLUSTER", "SETSLOT", 0, "IMPORTING", cluster[0].id)
        cluster[0].must("CLUSTER", "SETSLOT", 0, "MIGRATING", cluster[1].id)
        has(report("copy", servers["redis8"], cluster, "-y", "-m", "*fields*"), "values go into an open slot", code=0, by_values=2)
        has(report("copy", cluster, servers["redis8"], "-y", "--replace"), "and come out of one", code=0, by_values=2)


def vectors():
    """Vector sets are compared by their elements, or named as not comparable."""
    peers.require("redis8")
    with peers.Cluster("redis8", 1, replicas=1) as cluster:
        cluster.fill(for_key(makers("redis8", 300)["vectors"], "v"))
        has(report("audit", cluster), "equal sets are equal", code=0, compared=1)
        before = cluster[0].must("DUMP", "v")
        cluster[0].must("VSETATTR", "v", "e99", "{}")
        write_behind_replicas(cluster, "RESTORE", "v", 0, before, "REPLACE")
        said = report("audit", cluster)
        check([part.get("name") for key in said["keys"] for part in key["parts"]] == ["e99"], "the last element differs", said)
        cluster[1].must("ACL", "SETUSER", "default", "-vrange")
        said = report("audit", cluster)
        check(said["code"] == 2 and said["keys"][0]["verdict"] == "unreadable", "a set that cannot be listed is named", said)


def limit(server, room, policy):
    server.must("CONFIG", "SET", "maxmemory", int(server.info()["used_memory"]) + room, "maxmemory-policy", policy)


def copy_after_slow_answer(source, target):
    keyboard, terminal = pty.openpty()
    with subprocess.Popen([ORRERY, "copy", str(source), str(target), "-m", "k1"], stdin=terminal, stdout=subprocess.PIPE, text=True) as run:
        any("The target has" in line for line in run.stdout)
        for server in (source, target):
            server.must("CLIENT", "KILL", "TYPE", "normal")
        os.write(keyboard, b"y\n")
        out = run.stdout.read()
    check(run.returncode == 0 and target.key_count() == 1, "a copy connects again after its question", out)


def limits():
    """A target evicts keys only with --evict, and sizes that cannot be measured are named."""
    peers.require("redis7")
    with peers.Cluster("redis7", 1, empty=1) as cluster:
        cluster.fill(("SET", f"k{n}", "x" * 10000) for n in range(600))
        target = single("redis7")
        copy_after_slow_answer(cluster[0], target)
        for policy in ("noeviction", "allkeys-lru"):
            limit(cluster[1], 2000000, policy)
            said = report("plan", cluster)
            check(kinds_of(said) == ["no_room"] and len(said["moves"]) == 1 and 1000000 < said["moved_bytes"] < 1800000, f"{policy}: a plan leaves headroom", said)
        limit(target, 2000000, "allkeys-lru")
        said = report("copy", cluster, target, "-y")
        check((said["code"], said["copied"]) == (1, 0) and "--evict" in said["warnings"][0], "a copy that would evict is refused", said)
        said = report("copy", cluster, target, "-y", "--evict")
        check(said["code"] == 0 and 0 < said["evicted_keys"] <= int(target.info()["evicted_keys"]), "with --evict it counts the evictions", said)
        said = report("plan", cluster, "--evict")
        check(kinds_of(said) == ["eviction"] and said["moved_slots"] == 8192, "with --evict a plan says what it costs", said)

        cluster[0].must("ACL", "SETUSER", "default", "-memory")
        has(report("keys", cluster), "keys says what it cannot measure", unmeasured=600)
        has(report("copy", cluster, target, "-y"), "a copy does not take such keys for empty", code=1, copied=0)
        said = report("plan", cluster)
        check(kinds_of(said) == ["no_room"] and "MEMORY USAGE" in said["notes"][0], "nor does a plan", said)


def members():
    """On orreryd, an address names the living one of two entries, and a drained node stays empty."""
    cluster = audit_rig.Cluster("orreryd", [1, 1, 1])
    node = cluster.servers[2]
    for number in range(30):
        cluster.run("SET", f"k{number}", number)
    move = ["rebalance", "-y", "-s", "immediate", cluster]
    check(orrery(*move, "--drain", node).returncode == 0, "a node is drained")
    said = report("plan", cluster)
    check(kinds_of(said) == ["drained"] and not said["moves"], "the next plan leaves it empty", said)
    has(report("plan", cluster, "--add", node), "until it is added again", moved_slots=5461, warnings=[])
    check(orrery(*move, "--add", "new:1").returncode == 64, "rebalance adds no stranger")

    node.process.kill()
    node.process.wait()
    peers.until(lambda: cluster.servers[0].says(",fail ", "CLUSTER", "NODES"), "the node has failed")
    shutil.rmtree(node.folder)
    os.mkdir(node.folder)
    node.start()
    node.ask("CLUSTER", "MEET", "127.0.0.1", cluster.servers[0].port)
    peers.until(lambda: orrery(*move).returncode == 0 and node.ask("DBSIZE") > 0, "a new node at its address has keys")
    has(report("keys", cluster), "its keys count once", code=0, keys=30, duplicates=0)
    has(report("plan", cluster, "--drain", node), "and its address names it", moved_slots=5461)


{part.__name__: part for part in (databases, formats, vectors, limits, members)}[sys.argv[3]]()
finish()
