#!/usr/bin/env python3
"""`orrery keys` and `orrery copy` between real clusters of Redis and orreryd, and a single server.

    live_copy.py ORRERY ORRERYD
"""
import json
import os
import pty
import resource
import signal
import subprocess
import time

from rigs.audit_rig import ORRERY, WORK, Cluster, Server, need, need_redis, orrery, report
from rigs.checks import check, finish
from rigs.live_cluster import slot_of
from rigs.live_nodes import spawn
from rigs.resp import Connection


def has(said, text, **wanted):
    check({name: said.get(name) for name in wanted} == wanted, text, said)


def leave_slot_half_moved():
    """One key has moved, and one is on both nodes."""
    owner, other = source.servers
    source.run("MSET", "user:{b}:moved", "moved", "user:{b}:twice", "owner's")
    other.ask("CLUSTER", "SETSLOT", slot_of("b"), "IMPORTING", owner.ask("CLUSTER", "MYID"))
    owner.ask("CLUSTER", "SETSLOT", slot_of("b"), "MIGRATING", other.ask("CLUSTER", "MYID"))
    owner.ask("MIGRATE", "127.0.0.1", other.port, "user:{b}:moved", 0, 30000)
    connection = Connection(other.port)
    connection.ask("ASKING")
    connection.ask("SET", "user:{b}:twice", "stray")


def counts():
    has(report("keys", source, "--namespace", "user"), "a namespace is counted, with its duplicates", code=0, keys=303, duplicates=1, misplaced=2)
    has(report("keys", source, "--match", "user*[rs]"), "types are counted", types={"list": 1})
    for words, names in ((["--tag", "b"], "user:{b}:moved\nuser:{b}:twice\n"), (["--namespace", "us*"], "us*:\\x0a\n"),
                         (["--slots", slot_of("a")], "{a}{b}\n")):
        done = orrery("keys", source, "--list", *words)
        check(done.stdout == names, f"{words} are listed", done)


def asks_first():
    target.run("SET", "user:7", "target's")
    has(report("copy", source, target, "--namespace", "user", "--dry-run"), "a dry run", code=0, keys=303, existing=1, copied=0)
    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"n\n")
    done = subprocess.run([ORRERY, "copy", str(source), str(target), "--namespace", "user"], stdin=terminal, capture_output=True, text=True, check=False)
    check(0 < done.stdout.find("303 keys") < done.stdout.find("has 1 of these") < done.stdout.find("[y/N]"), "the counts come before the question", done)
    check(orrery("copy", source, target).returncode == 64 and "same cluster" in orrery("copy", source, source.servers[1], "-y").stderr, "misuse")
    hour = (time.gmtime().tm_hour + 12) % 24
    closed = subprocess.Popen([ORRERY, "copy", str(source), str(target), "-y", "--window", f"{hour}:00-{hour}:30", "--time-zone", "UTC"],
                              stdout=subprocess.PIPE, text=True)
    check(any("The target has" in line for line in closed.stdout), "outside of its window it counts")
    time.sleep(0.3)
    closed.send_signal(signal.SIGINT)
    check(closed.wait(60) == 130 and report("keys", target)["keys"] == 1, "and nothing was copied so far")


def names_the_window():
    check("ambiguous" in orrery("keys", source, "--window", "1:00-2:00", "--time-zone", "UTC+2").stderr, "UTC+2 is refused")
    hour = (time.gmtime().tm_hour + 12) % 24
    window = ["--window", f"{hour}:00-{hour}:30", "--time-zone", "+02:00"]
    wanted = f" {(hour - 2) % 24:02}:00 UTC"
    check(wanted in orrery("copy", source, target, "--dry-run", *window).stderr, "a copy says when its window opens")
    check(wanted in orrery("plan", target, "--add", "new:1", *window).stdout, "and so does a plan")


def copies():
    said = report("copy", source, target, "--namespace", "user", "-y", "--keys-per-second", 1000, "--p99", 0)
    has(said, "a namespace is copied", code=0, result="done", copied=302, existing=1, failed=0)
    check(said["seconds"] >= 0.15, "at the rate that was given", said)
    values = [target.run("GET", key) for key in ("user:7", "user:8", "user:{b}:moved", "user:{b}:twice", "{a}{b}")]
    check(values == [b"target's", b"8", b"moved", b"owner's", None] and 500 < target.run("TTL", "user:8") <= 1000 and
          (target.run("HLEN", "user"), target.run("TTL", "user")) == (20, -1), "with values and expiries", values)
    has(report("copy", source, target, "--match", "user:?", "-y", "--replace"), "--replace", copied=10, existing=10)
    check(target.run("GET", "user:7") == b"7", "overwrites")
    said = report("copy", source, target, "--match", "users", "-y")
    check((said["code"], said["failed"]) == (1, 1) and "lacks this type" in said["last_reason"], "a key that the target refuses is named", said)


def notices_a_flush():
    node = Cluster("orreryd", [1]).servers[0]
    words = [ORRERY, "copy", source, node, "--namespace", "user", "-y", "--json", "--keys-per-second", 100, "--p99", 0]
    process = spawn([str(word) for word in words], stdout=subprocess.PIPE)
    need(lambda: node.ask("DBSIZE") > 0, "the copy begins")
    process.send_signal(signal.SIGSTOP)
    node.ask("FLUSHALL")
    process.send_signal(signal.SIGCONT)
    said = json.loads(process.communicate()[0])
    check((process.returncode, said["result"], said["changed_primaries"]) == (1, "failed", 1), "a copy says that keys may be lost", said)


def begin_slowly(*words):
    return spawn([ORRERY, *words, "--json", "--timeout", "60s", "--keys-per-second", 1000, "--p99", 0],
                 stdout=subprocess.PIPE, env={**os.environ, "XDG_STATE_HOME": WORK})


def during_scan(cluster, words, action):
    """Runs the action when the tool has read the first primary, and has not read all of the second."""
    second = cluster.servers[1]
    second.ask("CONFIG", "RESETSTAT")
    process = begin_slowly(*words)
    need(lambda: b"cmdstat_scan:" in second.ask("INFO", "commandstats"), "the second primary is scanned")
    process.send_signal(signal.SIGSTOP)
    action()
    process.send_signal(signal.SIGCONT)
    return {**json.loads(process.communicate()[0]), "code": process.returncode}


def notices_moving_keys(kind):
    cluster, node = Cluster(kind, [1, 1]), Cluster("orreryd", [1]).servers[0]
    first, second = cluster.servers
    keys = [f"{{a}}{i}" for i in range(2000)]
    second.ask("MSET", *[word for key in keys for word in (key, 1)])
    first.ask("CLUSTER", "SETSLOT", slot_of("a"), "IMPORTING", second.ask("CLUSTER", "MYID"))
    second.ask("CLUSTER", "SETSLOT", slot_of("a"), "MIGRATING", first.ask("CLUSTER", "MYID"))

    def migrate(some):
        return lambda: second.ask("MIGRATE", "127.0.0.1", first.port, "", 0, 30000, "KEYS", *some)

    has(during_scan(cluster, ["copy", cluster, node, "-y"], migrate(keys[:200])), f"{kind}: a copy notices keys that move", code=1, copied=0)
    has(during_scan(cluster, ["warm", node, cluster], migrate(keys[200:400])), f"{kind}: warming lists them anew", code=0, loaded=2000)

    def move_by_hand():
        connection = Connection(first.port)
        connection.ask("ASKING")
        connection.ask("RESTORE", keys[400], 0, second.ask("DUMP", keys[400]))
        second.ask("DEL", keys[400])

    check(during_scan(cluster, ["keys", cluster], move_by_hand)["code"] != 0, f"{kind}: a count notices a key that a script moves")


def move_slot(slot, giver, taker):
    need(lambda: giver.ask("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", taker.ask("CLUSTER", "MYID")) == b"OK", "a move begins")
    need(lambda: b"success" in giver.ask("CLUSTER", "GETSLOTMIGRATIONS")[0], "and ends")


def notices_a_slot_that_returns():
    cluster = Cluster("orreryd", [1, 1])
    first, second = cluster.servers
    second.ask("MSET", *[word for i in range(2000) for word in (f"{{a}}{i}", 1)])
    said = during_scan(cluster, ["keys", cluster], lambda: (move_slot(16383, second, first), move_slot(16383, first, second)))
    check(said["code"] != 0 and "may have moved" in said["warnings"][0], "a count notices a slot that has left and returned", said)


def notices_an_old_view():
    cluster = Cluster("orreryd", [2, 1, 1])
    first, replica, second, third = cluster.servers
    replica.cut_off([first, second, third])
    check(report("keys", replica)["code"] == 0, "a node that is cut off may name the others")
    move_slot(16383, third, second)
    for command in ("keys", "audit"):
        done = orrery(command, replica, "--timeout", "1s")
        check(done.returncode != 0 and "disagree on the owners" in done.stdout, f"{command} notices that its view is old", done)


def notices_members_that_differ():
    primary, member = lww_pair()
    has(report("keys", primary), "the members of a shard are counted once", code=0, keys=1)
    member.cut_off([primary])
    member.ask("SET", "late", 1)
    done = orrery("keys", primary)
    check(done.returncode != 0 and f"lacks writes of the member {member}" in done.stdout, "a count notices writes that have not merged", done)
    resource.prlimit(member.process.pid, resource.RLIMIT_FSIZE, (1, resource.RLIM_INFINITY))
    need(lambda: member.says("MISCONF", "SET", "last", 1), "the disk of the member fails")
    check(report("keys", primary)["code"] != 0, "and so it does when the member gives no token")


def lww_pair():
    primary, member = Cluster("orreryd", [2], "--replication", "lww").servers
    need(lambda: member.says("lww_takes_writes:1", "INFO", "lww") and member.ask("SET", "early", 1) == b"OK", "the member writes")
    return primary, member


def keeps_the_writes_of_a_member():
    giver = Cluster("orreryd", [1]).servers[0]
    primary, member = lww_pair()
    giver.ask("SET", "mine", "source's")
    giver.ask("MSET", *[word for i in range(1000) for word in (f"k{{a}}{i}", 1)])
    has(report("copy", giver, primary, "-y", "--match", "k{a}0"), "an lww target whose members agree takes keys", code=0, copied=1)
    process = begin_slowly("copy", giver, primary, "-y", "--match", "k*")
    need(lambda: primary.ask("DBSIZE") > 2, "the copy begins")
    process.send_signal(signal.SIGSTOP)
    member.cut_off([primary])
    member.ask("SET", "mine", "client's")
    process.send_signal(signal.SIGCONT)
    said = json.loads(process.communicate()[0])
    check(process.returncode == 1 and "lacks writes" in said.get("target_apart", ""), "a copy fails if the members are cut apart meanwhile", said)
    has(report("copy", giver, primary, "-y"), "and does not start while they are", code=1, copied=0)
    member.stop()
    has(report("copy", giver, primary, "-y"), "or while a member is out of reach", code=1, copied=0)
    has(report("copy", giver, primary, "-y", "--replace", "--match", "k{a}0"), "--replace needs no other member", code=0, copied=1)


def warns_of_evicted_keys():
    primary, member = lww_pair()
    taker = Cluster("orreryd", [1]).servers[0]
    for i in range(100):
        primary.ask("SET", f"k{i}", "v" * 50000)
    check(not report("keys", primary)["warnings"], "a source that has evicted nothing gets no warning")
    need(lambda: member.ask("DBSIZE") == 101, "the member has all keys")
    used = int(primary.ask("INFO", "memory").split(b"used_memory:")[1].split()[0])
    primary.ask("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", used - 2000000)
    need(lambda: primary.ask("DBSIZE") < 90, "the primary evicts keys")
    for words in (["keys", primary], ["copy", primary, taker, "-y"], ["warm", taker, primary, "--journal", os.path.join(WORK, "journal")]):
        said = report(*words)
        check(said["code"] == 0 and f"{primary} has evicted" in str(said["warnings"]), f"{words[0]} warns of keys that a member keeps", said)


def notices_a_new_primary():
    giver = Cluster("orreryd", [1]).servers[0]
    cluster = Cluster("orreryd", [1])
    taker = cluster.servers[0]
    newcomer = Server("orreryd", cluster.spare_port)
    giver.ask("MSET", *[word for i in range(1000) for word in (f"{{a}}{i}", 1)])
    process = begin_slowly("copy", giver, taker, "-y")
    need(lambda: taker.ask("DBSIZE") > 0, "the copy begins")
    process.send_signal(signal.SIGSTOP)
    taker.ask("CLUSTER", "MEET", "127.0.0.1", newcomer.port)
    move_slot(slot_of("a"), taker, newcomer)
    need(lambda: newcomer.ask("FLUSHALL") == b"OK", "the new primary loses its keys")
    process.send_signal(signal.SIGCONT)
    said = json.loads(process.communicate()[0])
    check((process.returncode, said["changed_primaries"]) == (1, 1), "a copy does not vouch for a primary that has joined", said)


def notices_a_flushed_source():
    giver, taker = (Cluster("orreryd", [1]).servers[0] for _ in range(2))
    giver.ask("MSET", *[word for i in range(1000) for word in (f"{{a}}{i}", 1)])
    process = begin_slowly("copy", giver, taker, "-y")
    need(lambda: taker.ask("DBSIZE") > 0, "the copy begins")
    process.send_signal(signal.SIGSTOP)
    giver.ask("FLUSHALL")
    process.send_signal(signal.SIGCONT)
    said = json.loads(process.communicate()[0])
    check((process.returncode, said["source_failed"]) == (1, True), "a copy says that the source may have lost keys", said)


def during_copy(command, giver, taker, action):
    """Runs the action when the first keys have arrived."""
    process = begin_slowly(*(["copy", giver, taker, "-y"] if command == "copy" else ["warm", taker, giver]))
    need(lambda: taker.ask("DBSIZE") > 0, f"{command} begins")
    process.send_signal(signal.SIGSTOP)
    action()
    process.send_signal(signal.SIGCONT)
    return {**json.loads(process.communicate()[0]), "code": process.returncode}


def warns_of_late_evictions(command):
    primary, member = lww_pair()
    taker = Cluster("orreryd", [1]).servers[0]
    primary.ask("MSET", *[word for i in range(1000) for word in (f"k{{a}}{i}", 1)])
    need(lambda: member.ask("DBSIZE") == 1001, "the member has all keys")

    def evict():
        primary.ask("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", 1)
        need(lambda: primary.ask("DBSIZE") == 0, "the primary evicts its keys")

    said = during_copy(command, primary, taker, evict)
    check(said.get("source_evicted") or "has evicted" in str(said["warnings"]), f"{command} warns of keys that are evicted meanwhile", said)


def notices_lost_fields(command):
    """Each hash has a field on both shards, so no key is gone."""
    cluster = Cluster("orreryd", [1, 2], "--hash-slot-by", "field")
    first, second, replica = cluster.servers

    def fail_over():
        replica.ask("CLUSTER", "FAILOVER", "TAKEOVER")
        need(lambda: second.says("role:slave", "INFO") and first.says(f"@{replica.port + 10000} master", "CLUSTER", "NODES"), "it takes over")

    for i in range(500):
        cluster.run("HSET", f"h{i}", "a", 1, "b", 2)
    for name, action in (("failover", fail_over), ("flush", lambda: replica.ask("FLUSHALL"))):
        said = during_copy(command, first, Cluster("orreryd", [1]).servers[0], action)
        check(said["code"] == 1 and (said.get("source_failed") or "the source has restarted" in str(said["warnings"])),
              f"{command} notices a {name} at a source that spreads hashes", said)


def notices_a_slot_without_its_keys(command, side):
    giver, taker = Cluster("orreryd", [1, 1]).servers, Cluster("orreryd", [1, 1]).servers
    owner, other = giver if side == "source" else taker
    giver[0].ask("MSET", *[word for i in range(1000) for word in (f"{{b}}{i}", 1)])

    def hand_over():
        for node in (owner, other):
            node.ask("CLUSTER", "DELSLOTS", slot_of("b"))
        need(lambda: other.ask("CLUSTER", "ADDSLOTS", slot_of("b")) == b"OK", "the other primary takes the slot")
        need(lambda: owner.says("MOVED", "GET", "b") and other.ask("GET", "b") is None, "and serves it")

    said = during_copy(command, giver[0], taker[0], hand_over)
    check(said["code"] == 1 or taker[1].ask("DBSIZE") == 1000, f"{command} notices that a slot of the {side} leaves its keys behind", said)


def notices_half_a_hash(giver):
    words = ["copy", giver, target, "--match", "half", "-y"]
    giver.ask("HSET", "half", *range(200))
    target.servers[1].ask("CONFIG", "SET", "maxmemory", 1)
    has(report(*words), "a full shard refuses its fields of a hash", code=1, failed=1)
    target.servers[1].ask("CONFIG", "SET", "maxmemory", 0)
    has(report(*words), "the next run does not take the other fields for the whole hash", code=1, failed=1)
    has(report(*words, "--replace"), "--replace completes it", code=0, copied=1)
    has(report(*words), "and a whole hash is kept", code=0, existing=1)


def reads_few_large_values_at_once(giver):
    for n in range(3):
        giver.ask("SETRANGE", f"large{n}", 4 << 20, "x")
    giver.ask("CONFIG", "RESETSTAT")
    for server in target.servers:
        server.ask("CLIENT", "PAUSE", 100000, "WRITE")
    process = begin_slowly("copy", giver, target, "--match", "large*", "-y")
    need(lambda: any(server.says("blocked_clients:1", "INFO", "clients") for server in target.servers), "the first write waits")
    check(not giver.says("cmdstat_dump:calls=3", "INFO", "commandstats"), "a round ends at 8 MiB")
    process.kill()


def to_single_server():
    single = Server("redis", source.spare_port, ["--cluster-enabled", "no"])
    connection = Connection(single.port)
    connection.ask("CONFIG", "SET", "requirepass", "secret")
    connection.ask("AUTH", "secret")
    with open(os.path.join(WORK, "password"), "w", encoding="utf-8") as file:
        file.write("secret\n")
    check("NOAUTH" in orrery("copy", target, single, "-y").stderr, "the target wants its password")
    has(report("copy", target, single, "-y", "--target-options", f"--password-file '{file.name}'"), "and gets it", copied=303, duplicates=0)
    check(connection.ask("HLEN", "user") == 20, "a hash that is spread by field arrives whole")


need_redis()
source = Cluster("redis", [1, 1])
target = Cluster("orreryd", [1, 1], "--hash-slot-by", "field")
for i in range(300):
    source.run("SET", f"user:{i}", i, "EX", 1000)
source.run("HSET", "user", *range(40))
source.run("RPUSH", "users", 1)
source.run("SET", "{a}{b}", 1)
source.run("SET", "us*:\n", 1)
leave_slot_half_moved()
counts()
asks_first()
names_the_window()
copies()
notices_a_flush()
notices_moving_keys("redis")
notices_moving_keys("orreryd")
notices_a_slot_that_returns()
notices_an_old_view()
notices_members_that_differ()
keeps_the_writes_of_a_member()
warns_of_evicted_keys()
notices_a_new_primary()
notices_a_flushed_source()
for tool in ("copy", "warm"):
    warns_of_late_evictions(tool)
    notices_lost_fields(tool)
    notices_a_slot_without_its_keys(tool, "source")
    notices_a_slot_without_its_keys(tool, "target")
to_single_server()
lone = Cluster("orreryd", [1]).servers[0]
notices_half_a_hash(lone)
reads_few_large_values_at_once(lone)
finish()
