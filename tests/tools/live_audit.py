#!/usr/bin/env python3
"""`orrery audit` on real clusters: it finds differences that were planted on a node's disk, and no others, and repairs them.

    live_audit.py ORRERY ORRERYD async|spread|lww|lww-spread|redis          REDIS_SERVER may name a valkey-server
"""
import contextlib
import json
import os
import random
import signal
import struct
import subprocess
import sys
import threading
import time

from rigs.audit_rig import ORRERY, WORK, Cluster, need, need_redis, orrery, report
from rigs.checks import check, finish
from rigs.live_nodes import spawn
from rigs.resp import Connection, Refused, encode

EXPIRY_MS = 4102444800123
CHANGES = {b"good-string": b"evil\xff\0\"ring", b"good-field": b"evil-field", b"good-end": b"evil-end", b"{b}lost": b"{b}more",
           b"name-1": b"name-2", struct.pack("<q", EXPIRY_MS): struct.pack("<q", EXPIRY_MS + 1000)}
DIFFERENT = {"user:{b}", "{b}hash", "{b}long", "{b}lost", "{b}more", "{b}ttl"}


def audit(*words):
    return report("audit", *words)


def different(said):
    return {key["key"] for key in said["keys"] if key["verdict"] == "different"}


def copies(said, name, part, field=None, what="value"):
    return [copy.get(what) for key in said["keys"] if key["key"] == name for each in key["parts"]
            if each["part"] == part and each.get("name") == field for copy in each["copies"]]


def fill(cluster):
    for i in range(600):
        cluster.run("SET", f"key:{i}", i)
    cluster.run("SET", "", "")
    cluster.run("SET", "user:{b}", "good-string")
    cluster.run("SET", "{b}long", "x" * 140000 + "good-end")
    cluster.run("SET", "{b}lost", "here")
    cluster.run("SET", "{b}ttl", "1", "PXAT", EXPIRY_MS)
    cluster.run("HSET", "{b}hash", *range(1200))
    cluster.run("HSET", "{b}hash", "f", "good-field", "name-1", "v")
    return 606


@contextlib.contextmanager
def load(servers, field=False):
    """Clients write values that come back, keys that come and go, and counters. No increment may get lost."""
    stop, counted = threading.Event(), []

    def write(server):
        connection = Connection(server.port, 60)
        batches = []
        for _ in range(20):
            commands = [("INCR", "{b}count"), ("HINCRBY", "{b}hash" if field else "{b}hot", "count", 1)]
            for i in range(20):
                commands += [("SET", f"{{b}}flag{i}", random.choice("ab")), ("SET", f"{{b}}short{i}", 1, "PX", 2),
                             random.choice([("DEL", f"{{b}}lock{i}"), ("SET", f"{{b}}lock{i}", 1)])]
            batches.append(b"".join(encode(*words) for words in commands))
        while not stop.is_set():
            connection.socket.sendall(random.choice(batches))
            counted.append([connection.read() for _ in commands][0])

    before = int(servers[0].ask("GET", "{b}count") or 0)
    threads = [threading.Thread(target=write, args=(server,), daemon=True) for server in servers]
    for thread in threads:
        thread.start()
    need(lambda: counted, "clients write")
    yield
    stop.set()
    for thread in threads:
        thread.join()
    need(lambda: int(servers[0].ask("GET", "{b}count")) == before + len(counted), "all increments count")


def equal(cluster, count, method):
    said = audit(cluster)
    check((said["code"], said["result"], said["compared"], said["keys"]) == (0, "equal", count, []) and
          {shard["method"] for shard in said["shards"]} == {method}, f"{count} equal keys are compared by {method}", said)
    said = audit(cluster, "--sample", 50)
    check((said["code"], said["compared"]) == (0, 50), "a sample has its size", said)


def find_and_repair(cluster, wanted, writers):
    """The last member of the first shard has the changes."""
    members = cluster.shards[0]
    others = len(members) - 1
    said = audit(cluster)
    check(said["code"] == 1 and different(said) == wanted, "the planted differences are found", said)
    check(copies(said, "user:{b}", "value") == ["good-string"] * others + ['evil\\xff\\x00"ring'] and
          copies(said, "{b}hash", "field", "f") == ["good-field"] * others + ["evil-field"], "with the value of each member", said)
    for words, keys in ((["--namespace", "user"], {"user:{b}"}), (["--match", "*ash"], {"{b}hash"}), (["--tag", "b"], wanted),
                        (["--slots", "0-3299,3301-16383"], set()), (["{b}long"], {"{b}long"}), (["--by-values"], wanted)):
        said = audit(cluster, *words)
        check(different(said) == keys and said["code"] == bool(keys), " ".join(words), said)
    said = audit(cluster, "--sample", 603)
    check(different(said) and different(said) <= wanted, "a large sample finds some of them", said)
    path = os.path.join(WORK, "audits.jsonl")
    done = orrery("audit", cluster, "--limit", 1, "--output", path, "--progress", "always")
    check(f"{len(wanted) - 1} more keys differ" in done.stdout and "░" in done.stderr, "--limit and --progress", done)
    with load(writers, field=True):
        for words in ([], ["--tag", "b"]):
            said = audit(cluster, *words)
            check(different(said) == wanted, "under load the same keys differ, also a hash that is written all the time", said)
    with load(writers):
        said = audit(cluster, "--repair", "--output", path)
        check((said["code"], said["result"], said["repaired"]) == (0, "repaired", len(wanted)), "they are repaired under load", said)
    with open(path, encoding="utf-8") as file:
        check([json.loads(line)["result"] for line in file] == ["different", "repaired"], "--output keeps both summaries")
    members[-1].plant({})
    seen = [(member.ask("MGET", "user:{b}", "{b}lost", "{b}more"), member.ask("HMGET", "{b}hash", "f", "name-1", "name-2"),
             member.ask("GET", "{b}long")[-8:], abs(member.ask("PEXPIRETIME", "{b}ttl") - EXPIRY_MS) < 500) for member in members]
    check(seen == [([b"good-string", b"here", None], [b"good-field", b"v", None], b"good-end", True)] * len(members),
          "after a restart, every member has the right values", seen)
    said = audit(cluster)
    check(said["result"] == "equal", "and the audit finds nothing", said)


def outvoted(cluster):
    primary, *replicas = cluster.shards[0]
    cluster.run("SET", "{b}vote", "one-voice")
    for replica in replicas:
        need(lambda: replica.ask("GET", "{b}vote"), "the write arrives")
        replica.plant({b"one-voice": b"two-votes"})
    said = audit(cluster, "--repair")
    check(said["code"] == 1 and "--from" in said["keys"][0]["failure"] and replicas[0].ask("GET", "{b}vote") == b"two-votes",
          "a primary that most members contradict does not overwrite them", said)
    said = audit(cluster, "--repair", "--from", replicas[0])
    check(said["result"] == "repaired" and primary.ask("GET", "{b}vote") == b"two-votes", "--from chooses the copy", said)


def history(cluster, member, kind):
    rows = audit(cluster, "--history", "--node", member, "--since", "1h")["synchronisations"]
    check(all(member.name in (row["node"], row["peer"]) for row in rows) and rows == sorted(rows, key=lambda row: row["began"]) and
          (kind, "done") in {(row["kind"], row["outcome"]) for row in rows}, f"the history of a node has a synchronisation of the kind {kind}", rows)
    later = audit(cluster, "--history", "--node", member, "--since", rows[-1]["began"], "--until", rows[-1]["began"])["synchronisations"]
    check(later == [row for row in rows if row["began"] == rows[-1]["began"]] and
          not audit(cluster, "--history", "--until", "1h")["synchronisations"], "it can be limited in time", later)


def misuse(cluster):
    for words, text in ((["--sample", 0], "sample"), (["--sample", 5, "--match", "a"], "only one"), (["--slots", "5-2"], "--slots"),
                        (["--tag", "{a}"], "braces"), (["--from", "x"], "--repair"), (["--repair", "--from", "x"], "no node"),
                        (["--key", "k"], "HOST:PORT KEY"), (["-s", "off-peak"], "--window"), (["--history", "--since", "x"], "2h")):
        done = orrery("audit", cluster, *words)
        check(done.returncode == 64 and text in done.stderr, f"{words} is refused", done)
    check(orrery("audit", f"127.0.0.1:{cluster.spare_port}").returncode == 74 and orrery("audit", cluster, "-o", WORK).returncode == 74,
          "a node or a file that cannot be reached")
    for words in ("KEY k SLOT 16384", "KEY k CURSOR", "DIGESTS -1 0", "SUMS x", "SUMS 0 COUNT 0", "HISTORY NODE x", "MERGE x"):
        check(isinstance(cluster.servers[0].ask("AUDIT", *words.split()), Refused), f"AUDIT {words} is refused")
    check(cluster.servers[1].says("MOVED", "AUDIT", "REWRITE", "b"), "a replica rewrites nothing")
    slow = subprocess.Popen([ORRERY, "audit", str(cluster), "--keys-per-second", "1", "--json", "--progress", "always"],
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    slow.stderr.read(1)
    slow.send_signal(signal.SIGINT)
    check(json.loads(slow.communicate()[0])["result"] == "interrupted" and slow.returncode == 130, "Ctrl-C gives a summary")


def absent(cluster):
    member = cluster.servers[-1]
    member.stop()
    said = audit(cluster, "--timeout", "1s")
    check((said["code"], said["different"]) == (2, 0) and f"{member} was not compared" in str(said["warnings"]),
          "without a member the audit is incomplete", said)


def open_slot(cluster):
    """The key is at the importing shard alone."""
    owner, other = (shard[0] for shard in cluster.shards)
    owner.ask("SET", "{b}moved", 1)
    other.ask("CLUSTER", "SETSLOT", 3300, "IMPORTING", owner.ask("CLUSTER", "MYID"))
    owner.ask("CLUSTER", "SETSLOT", 3300, "MIGRATING", other.ask("CLUSTER", "MYID"))
    need(lambda: owner.ask("MIGRATE", "127.0.0.1", other.port, "{b}moved", 0, 30000) == b"OK", "a key moves")
    for words in (["{b}moved"], ["--slots", 3300], ["--sample", 20]):
        said = audit(cluster, *words)
        check(said["code"] == 2 and "slot 3300 is open" in str(said["warnings"]), f"{words}: an open slot makes the audit incomplete", said)
    for words in (["key:1"], ["--slots", "0-3299"], ["--match", "key:*"]):
        check(audit(cluster, *words)["code"] == 0, f"{words}: other keys are compared as before")


def change_to_lww():
    """The shard changes to lww during the audit, and a member takes a write behind a cut."""
    cluster = Cluster("orreryd", [2], "--node-timeout", "60s")
    primary, other = cluster.servers
    primary.ask("MSET", *(word for n in range(1000) for word in (f"{{b}}{n}", n)))
    primary.ask("SET", "x", "old")
    need(lambda: other.ask("GET", "x") == b"old", "the replica has the keys")
    process = spawn([ORRERY, "audit", str(cluster), "--repair", "--keys-per-second", "300", "--timeout", "30s"], stdout=subprocess.PIPE)
    need(lambda: other.says("cmdstat_audit|sums", "INFO", "commandstats"), "the audit begins")
    process.send_signal(signal.SIGSTOP)
    for member in cluster.servers:
        member.ask("CONFIG", "SET", "active-replica", "yes")
    need(lambda: all(member.says("lww_active:1", "INFO", "lww") for member in cluster.servers), "the shard changes")
    need(lambda: other.ask("SET", "{b}0", 1) == b"OK" and primary.ask("GET", "{b}0") == b"1", "both members take writes")
    other.cut_off([primary])
    check(other.ask("SET", "x", "new") == b"OK", "a write behind the cut")
    process.send_signal(signal.SIGCONT)
    said = process.communicate(timeout=100)[0]
    other.cut_off([])
    need(lambda: primary.ask("GET", "x") == other.ask("GET", "x"), "the members agree")
    check(primary.ask("GET", "x") == b"new" and b"changed to lww" in said, "no repair replaces that write", said)


def hash_beside_an_absent_member():
    """A hash that is about to expire differs only in its type. An absent member has a later string."""
    cluster = Cluster("orreryd", [4], *LWW)
    first, second, holder, absent_one = members = cluster.servers
    need(lambda: all(member.says("lww_peers:3", "INFO", "lww") and member.says("'complete', 1", "AUDIT", "STATE") for member in members), "all take writes")
    holder.cut_off([first, second, absent_one])
    absent_one.cut_off(members[:3])
    holder.ask("HSET", "h", "lease", 1)
    holder.ask("HPEXPIRE", "h", 3000, "FIELDS", 1, "lease")
    need(lambda: holder.ask("HPTTL", "h", "FIELDS", 1, "lease")[0] < 2900, "the clocks go on")
    absent_one.ask("SET", "h", "Ann")
    absent_one.process.kill()
    absent_one.process.wait()
    orrery("audit", cluster, "--repair", "--timeout", "1s")
    open(absent_one.filter, "wb").close()
    holder.cut_off([])
    absent_one.start()
    need(lambda: all(member.ask("GET", "h") == b"Ann" for member in members), "the repair has not deleted the string")


def test_async():
    change_to_lww()
    cluster = Cluster("orreryd", [3, 2])
    equal(cluster, fill(cluster), "digests")
    versions = copies(audit(cluster, "user:{b}"), "user:{b}", "value", what="version")
    check(versions[0] and versions == versions[:1] * 3, "one key is shown on all its nodes, with versions", versions)
    cluster.shards[0][-1].plant(CHANGES)
    find_and_repair(cluster, DIFFERENT, cluster.shards[0][:1])
    outvoted(cluster)
    history(cluster, cluster.shards[0][-1], "partial")
    misuse(cluster)
    open_slot(cluster)
    absent(cluster)


def let_rest(cluster):
    """A member that restarts without a mate or a write on its disk compares, and so repairs itself."""
    need(lambda: all(member.says(f"lww_peers:{len(shard) - 1}", "INFO", "lww") and member.says("lww_peers_behind:0", "INFO", "lww")
                     for shard in cluster.shards for member in shard), "all members know each other, and have all writes")
    need(lambda: all(server.says("'complete', 1, b'comparing', 0", "AUDIT", "STATE") for server in cluster.servers), "all members are complete")
    time.sleep(2.2)  # A member stores its version vector once a second, and no command shows that.


def spread(*words):
    cluster = Cluster("orreryd", [2, 2], "--hash-slot-by", "field", *words)
    for i in range(40):
        cluster.run("HSET", "space", f"f{i}", f"good-{i}")
    check(audit(cluster)["result"] == "equal", "a hash that is spread by field is equal")
    if "lww" in words:
        let_rest(cluster)
    for shard in cluster.shards:
        shard[1].plant({b"good-1": b"evil-1"})
    for selection in (["space"], ["--namespace", "space"], ["--repair"]):
        said = audit(cluster, *selection)
        check(said["different"] == 11 and all(shard["different"] for shard in said["shards"]), f"{selection}: fields differ on both shards", said)
    check(said["result"] == "repaired" and cluster.run("HGET", "space", "f12") == b"good-12", "and are repaired", said)
    return cluster


def test_spread():
    cluster = spread("--repl-backlog-size", "64kB")
    primary, replica = cluster.shards[0]
    replica.stop()
    cluster.run("SET", "b", "x" * 2000000)
    replica.start()
    need(lambda: replica.is_ready() and replica.ask("STRLEN", "b") == 2000000, "the replica gets a full copy")
    need(lambda: not primary.says("running", "AUDIT", "HISTORY"), "and confirms it")
    history(cluster, replica, "full")
    check(replica.ask("AUDIT", "SLOTS", "space") == primary.ask("AUDIT", "SLOTS", "space") != [], "it still knows the slots of the hash")


LWW = ["--replication", "lww", "--lww-compare-every", "0"]  # or the members would repair the damage before the audit does


def across_cut(cluster):
    first, _, last = cluster.servers
    last.cut_off(cluster.servers[:2])
    for member in (first, last):
        member.ask("LWW", "RESET")  # the load has filled the list of conflicts
        member.ask("SET", "{b}both", member.name)
    last.ask("DEL", "{b}lost")
    said = audit(cluster, "--timeout", "2s", "--repair")
    check(different(said) == {"{b}both", "{b}lost"} and "by themselves" in str(said["warnings"]) and
          copies(said, "{b}lost", "type", what="version")[2].startswith("deleted"), "differences across a cut come with a warning", said)
    check(said["repaired"] == 2 and first.ask("GET", "{b}lost") is None and
          any(member.says("{b}both", "LWW", "CONFLICTS") for member in (first, last)),
          "a repair merges them: the delete holds, and the conflict is listed", said)


def beside_eviction():
    """The second member evicts what the first one keeps."""
    first, second = Cluster("orreryd", [2], *LWW, "--maxmemory-policy", "allkeys-lru").servers
    need(lambda: second.says("lww_takes_writes:1", "INFO", "lww") and first.ask("SET", "k", "old") == b"OK", "both members write")

    def evict():
        need(lambda: second.ask("GET", "k") == first.ask("GET", "k"), "the second member has the last write")
        second.ask("CONFIG", "SET", "maxmemory", 1)
        need(lambda: second.ask("DBSIZE") == 0, "it evicts all keys")
        second.ask("CONFIG", "SET", "maxmemory", 1 << 30)

    first.ask("HSET", "h", "a", 1, "b", 2, "c", 3)
    old = first.ask("AUDIT", "EXPORT", "k")
    first.ask("SET", "k", "new")
    evict()
    second.says("", "AUDIT", "MERGE", old)
    check(second.ask("GET", "k") != b"old", "an export from before an evicted write brings no old value back")
    second.ask("AUDIT", "MERGE", first.ask("AUDIT", "EXPORT", "h", "a"))
    check(second.ask("HLEN", "h") in (0, 3), "one field of an evicted hash does not pass for the whole hash")


def test_lww():
    cluster = Cluster("orreryd", [3], *LWW)
    members = cluster.shards[0]
    need(lambda: all(member.says("lww_active:1", "INFO", "lww") for member in members), "all members take writes")
    equal(cluster, fill(cluster), "digests")
    members[1].ask("SET", "key:1", "by the second")
    versions = copies(audit(cluster, "key:1"), "key:1", "value", what="version")
    check(members[1].ask("CLUSTER", "MYID").decode()[:8] in versions[0] and versions == versions[:1] * 3, "a version names its writer", versions)
    let_rest(cluster)
    members[-1].plant({old: new for old, new in CHANGES.items() if old.startswith(b"good")})
    find_and_repair(cluster, {"user:{b}", "{b}hash", "{b}long"}, members[:2])
    let_rest(cluster)
    members[1].plant({b"{b}lost": b"{b}more", b"name-1": b"name-2"})
    said = audit(cluster, "{b}lost", "--repair")
    check(said["result"] == "repaired" and members[1].ask("GET", "{b}lost") == b"here", "a member gets back a key that it has lost", said)
    check(members[1].says("lww_items_damaged:2", "INFO", "lww"), "altered names are counted as damage")
    said = audit(cluster, "--repair", "--from", members[0])
    check(said["result"] == "repaired" and members[1].ask("GET", "{b}more") is None and
          members[1].ask("HMGET", "{b}hash", "name-1", "name-2") == [b"v", None], "--from restores the field, and no altered name stays", said)
    check(members[0].says("no export", "AUDIT", "MERGE", "\x07junk"), "AUDIT MERGE refuses other bytes")
    check(members[0].ask("AUDIT", "SYNC") == b"OK", "AUDIT SYNC")
    need(lambda: members[0].says("asked", "AUDIT", "HISTORY"), "it compares")
    history(cluster, members[0], "asked")
    across_cut(cluster)
    beside_eviction()
    hash_beside_an_absent_member()


def test_redis():
    need_redis()
    cluster = Cluster("redis", [2])
    primary, replica = cluster.shards[0]
    replica.ask("CONFIG", "SET", "hash-max-listpack-entries", 5000, "zset-max-listpack-entries", 5000)
    cluster.run("RPUSH", "{b}list", *range(600), "good-item")
    cluster.run("SADD", "{b}set", *range(600), "good-item")
    cluster.run("ZADD", "{b}zset", *(i / 10 for i in range(1200)), 1000, "good-item")
    for value in [*range(300), "good-item"]:
        cluster.run("XADD", "{b}stream", "*", "f", value)
    primary.ask("XGROUP", "CREATE", "{b}groups", "good-item", "$", "MKSTREAM")
    cluster.run("PFADD", "{b}unique", *range(100))
    need(lambda: replica.ask("PFCOUNT", "{b}unique"), "a replica caches a count")
    count = fill(cluster) + 6
    primary.ask("HPEXPIREAT", "{b}hash", EXPIRY_MS, "FIELDS", 1, "0")  # where the server has it
    equal(cluster, count, "values")
    replica.plant({**CHANGES, b"good-item": b"evil-item"})
    find_and_repair(cluster, DIFFERENT | {"{b}list", "{b}set", "{b}zset", "{b}stream", "{b}groups"}, [primary])
    for pause_ms, timeout, code in ((500, "30s", 0), (60000, "1s", 2)):
        replica.ask("CLIENT", "PAUSE", pause_ms, "WRITE")
        cluster.run("SET", "key:1", pause_ms)
        said = audit(cluster, "--timeout", timeout)
        check((said["code"], said["different"]) == (code, 0), f"a replica that lags for {pause_ms} ms has no differences", said)
    check("keeps no history" in orrery("audit", cluster, "--history").stdout, "Redis has no history")


{"async": test_async, "spread": test_spread, "lww": test_lww, "lww-spread": lambda: spread(*LWW), "redis": test_redis}[sys.argv[3]]()
finish()
