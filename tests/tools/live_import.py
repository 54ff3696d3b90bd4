#!/usr/bin/env python3
"""`orrery import` on saved lists of nodes and on real servers, and `orrery compare` on what it prints.

    live_import.py ORRERY ORRERYD files|servers
"""
import json
import os
import re
import subprocess
import sys

from rigs import peers
from rigs.audit_rig import ORRERY, ORRERYD, WORK, need
from rigs.checks import check, finish
from rigs.live_nodes import Node

SECRET = "s3cr3t-word"
# The replica of the third shard is on the host of its primary, and zone a has two of the three primaries.
NODES = f"""\
{'4' * 40} 10.0.0.2:7004@17004 slave {'1' * 40} 0 0 1 connected
{'1' * 40} 10.0.0.1:7001@17001,cache-1 myself,master - 0 0 1 connected 0-5000 16383
{'2' * 40} 10.0.0.2:7002@17002 master - 0 0 2 connected 5001-10922
{'3' * 40} 10.0.0.3:7003@17003 master - 0 0 3 connected 10923-16382
{'5' * 40} 10.0.0.4:7005@17005 slave {'2' * 40} 0 0 2 connected
{'6' * 40} 10.0.0.3:7006@17006 slave,nofailover {'3' * 40} 0 0 3 connected
{'7' * 40} :0@0 slave,fail,noaddr {'3' * 40} 0 0 3 disconnected
"""
CONF = f"""\
# Gr\xfc\xdfe
bind 127.0.0.1 -::1
requirepass "{SECRET}"
user app on >{SECRET} ~* +@all
save 3600 1 300 100
loadmodule /usr/lib/redis/bloom.so
cluster-node-timeout 9000
  CLUSTER-NODE-TIMEOUT\t"1000"
# cluster-require-full-coverage yes
cluster-require-full-coverage No
cluster-replica-no-failover no
cluster-slave-validity-factor 0
repl-backlog-size 2MB
appendonly yes
"""
ZONES = "cache-1=a,10.0.0.2=a,10.0.0.3=b b,10.0.0.4:7005=c"


def run(*words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run([ORRERY, *map(str, words)], capture_output=True, text=True, check=False, timeout=200)


def save(name: str, content: str, encoding: str = "latin-1") -> str:
    with open(os.path.join(WORK, name), "w", encoding=encoding, newline="") as file:
        file.write(content)
    return file.name


def imported(*words: object) -> str:
    """Returns the scenario, which must be one that the simulator accepts."""
    result = run("import", *words)
    checked = run("check", save("imported.yaml", result.stdout, "utf-8"))
    check(result.returncode == 0 and checked.returncode == 0, f"imports {words[0]}", result.stderr, checked.stderr)
    check(SECRET not in result.stdout + result.stderr, "no secret is printed")
    return result.stdout


def has(text: str, *lines: str) -> None:
    for line in lines:
        check(line in text, f"has {line!r}", text)


def refused(code: int, message: str, *words: object) -> None:
    result = run("import", *words)
    check(result.returncode == code and message in result.stderr and not result.stdout, f"refused: {message}", result)
    check(SECRET not in result.stderr, "the error shows no secret", result.stderr)


def test_forms(nodes: str) -> None:
    """A list gives the same scenario in whatever order and form it was saved."""
    plain = imported(nodes)
    lines = NODES.splitlines()
    forms = [("\r\n".join(reversed(lines)), "utf-8-sig"), (NODES, "utf-16"),
             (NODES + "vars currentEpoch 3 lastVoteEpoch 0\n", "ascii"),
             ("10.0.0.1:7001> cluster nodes\n" + NODES + "10.0.0.1:7001> ", "ascii")]
    for text, encoding in forms:
        check(imported(save("nodes.txt", text, encoding)) == plain, f"the same from {encoding}")
    has(plain, "like: redis", "cluster-node-timeout: 15000", "appendonly: no", "s1: 0..5000 16383", "host-10-0-0-2: n2 n4")
    has(imported(save("zoned", NODES.replace("@17003", "@17003,,tls-port=0,availability-zone=all,shard-id=1"))), "zone-all: n3")
    scattered = re.sub(r"0-5000", " ".join(map(str, range(0, 5001, 2))), NODES)
    has(imported(save("scattered", scattered.replace("5001-", " ".join(map(str, range(1, 5001, 2))) + " 5001-"))), "s1: 0..2501\n")


def test_verdicts(nodes: str, conf: str) -> None:
    """`compare` fails exactly the faults that take a majority of the primaries, or both copies of a shard."""
    text = imported(nodes, "--config", conf, "--zones", ZONES, "--like", "valkey")
    has(text, "cluster-node-timeout: 1000", "cluster-require-full-coverage: no", "cluster-replica-validity-factor: 0",
        "repl-backlog-size: 2097152", "n6: {cluster-replica-no-failover: yes}", "zone-b-b: n3 n6", "has failed, and is left out")
    check("appendonly" not in text, "a node with a log keeps it")
    lines = [json.loads(line) for line in run("compare", "--json", "--seeds", "1..1", "-j", 1, f"{WORK}/imported.yaml").stdout.splitlines()]
    variants = [line for line in lines if line["type"] == "variant"]
    fatal = {f"{fault}-{group}" for fault in ("lose", "isolate") for group in ("zone-a", "zone-b-b", "host-10-0-0-3")}
    check(len(variants) == 14 and {line["variant"] for line in variants if line["failed"]} == fatal, "the verdicts", variants)
    check({line["server"] for line in variants} == {"simulated like Valkey 9"}, "the server is named")


def test_omissions(nodes: str, conf: str) -> None:
    """The user learns of nodes without a zone, and of snapshots that the simulation lacks."""
    some = run("import", nodes, "--zones", "10.0.0.1=a,10.0.0.2=b,10.0.0.4=c")
    for text in (some.stdout, some.stderr):
        has(text, "survive the loss of every zone: n3 (10.0.0.3:7003), n6 (10.0.0.3:7006).")
    check(not run("import", nodes, "--zones", ZONES).stderr and not run("import", nodes).stderr, "all zones or none give no warning")
    has(imported(nodes, "--config", save("rdb.conf", "save 60 1\n")), "# `save` is left out", "6 of 6 nodes", "n1 at 10.0.0.1:7001, n2 at")
    check("`save`" not in imported(nodes, "--config", conf), "nodes with a log need no snapshot")


def test_passwords(nodes: str, conf: str) -> None:
    url = f"redis://:{SECRET}@127.0.0.1:1"
    for source in (url, f"rediss://app:{SECRET}@127.0.0.1/0", f"{SECRET}@127.0.0.1:1", f"app:{SECRET}@127.0.0.1:1",
                   f"127.0.0.1:1,password={SECRET}", f"127.0.0.1:1:{SECRET}", f"{SECRET}:127.0.0.1:1"):
        refused(64, "--password-file FILE or REDISCLI_AUTH", source)
    for option in ("--config", "--zones", "--like"):
        refused(64, "no argument may be a URL", nodes, option, url)
    refused(65, "no line of CLUSTER NODES", conf)
    refused(65, "cluster-node-timeout", nodes, "--config", save("joined.conf", f"cluster-node-timeout 5\rrequirepass {SECRET}\n"))


def test_files() -> None:
    nodes, conf = save("nodes.txt", NODES), save("redis.conf", CONF.replace("\n", "\r\n"))
    test_forms(nodes)
    test_verdicts(nodes, conf)
    test_omissions(nodes, conf)
    test_passwords(nodes, conf)
    refused(65, "slot 5001 has no owner", save("part", NODES.replace(" 5001-10922", "")))
    refused(65, "bad.conf:2:1: cluster-node-timeout: `soon`", nodes, "--config", save("bad.conf", "port 1\ncluster-node-timeout soon"))
    refused(65, "no redis.conf", nodes, "--config", nodes)
    refused(65, "no line of CLUSTER NODES", save("other", "port 6379\n"))
    refused(66, "absent.conf", nodes, "--config", f"{WORK}/absent.conf")
    refused(64, "names no node", nodes, "--zones", "10.0.0=a")
    refused(64, "--like wants", nodes, "--like", "keydb")


def test_server(kind: str) -> None:
    with peers.Cluster(kind, shards=2, replicas=1, password=SECRET) as cluster:
        cluster[3].must("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        for number, server in enumerate(cluster.servers):
            server.must("CONFIG", "SET", "min-replicas-to-write", 1)
            server.ask("CONFIG", "SET", "availability-zone", f"eu-{number // 2}")
            server.must("ACL", "SETUSER", "reader", "on", f">{SECRET}", "+info", "+cluster|nodes", "+config|get")
        login = ["--user", "reader", "--password-file", save("password", SECRET)]
        text = imported(cluster, *login)  # This user can only read.
        has(text, f"like: {kind[:-1]}", f"s2: n2 n4  # {cluster[1]} {cluster[3]}", "s2: 8192..16383", "cluster-node-timeout: 5000",
            "min-replicas-to-write: 1", "n4: {cluster-replica-no-failover: yes}", "lose-n4", "commands a second")
        check(("zone-eu-1: n3 n4" in text) == (kind == "valkey9") and "did not tell" not in text, "zones and settings", text)
        has(imported(os.path.join(cluster[0].folder, "nodes.conf")), "nodes: n1..n4", "s2: 8192..16383")
        cluster[0].must("ACL", "SETUSER", "reader", "-config")
        has(imported(cluster, *login), "1 of 4 nodes did not tell all settings")
        refused(74, "NOAUTH", cluster)


def test_servers() -> None:
    for kind in peers.available():
        test_server(kind)
    words = ["--cluster", "c", "--shard", "a", "--voters", "all"]
    primary = Node(ORRERYD, WORK, "primary", [*words, "--slots", "0-16383"])
    replica = Node(ORRERYD, WORK, "replica", [*words, "--role", "replica", "--seeds", f"127.0.0.1:{primary.port}@{primary.bus}"])
    primary.start()
    replica.start()
    need(lambda: "slave" in primary.ask("CLUSTER", "NODES"), "the replica joins")
    has(imported(f"127.0.0.1:{primary.port}"), "like: orreryd", "voters: all", "cluster-node-timeout: 1000", "s1: n1 n2")


{"files": test_files, "servers": test_servers}[sys.argv[3]]()
finish()
