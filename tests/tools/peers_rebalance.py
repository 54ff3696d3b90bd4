#!/usr/bin/env python3
"""`orrery rebalance` does no harm on real Redis and Valkey clusters. Each case has a cluster of its own.

    peers_rebalance.py ORRERY [slow | CASE...]      the quick cases; `slow` adds the others, and all kinds of server
"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import traceback

from rigs import peers
from rigs.checks import check, finish
from rigs.live_nodes import children, free_port
from rigs.peers import Cluster, tag_of, until

ORRERY = os.path.abspath(sys.argv[1])
ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "REDISCLI_AUTH"}
KEYS = ["--method", "keys"]
FAST = ["-s", "immediate"]
SLOW = [*KEYS, "--p99", "0", "--keys-per-second", "1000"]
TAG = tag_of(0)
CASES = []


def case(*kinds, slow=False):
    """Registers a case. A quick run uses only the first kind."""
    return lambda function: CASES.append((function, kinds or tuple(peers.KINDS), slow))


def begin(cluster, *words, before=(), **environment):
    run = subprocess.Popen([*before, ORRERY, "rebalance", "--yes", "--json", *map(str, words), str(cluster)], stdout=subprocess.PIPE,
                           stderr=subprocess.PIPE, text=True, env={**ENVIRONMENT, **environment})
    children.append(run)
    return run


def ends(run, code, *parts):
    out, err = run.communicate(timeout=100)
    assert run.returncode == code and all(part in out + err for part in parts), (run.returncode, out, err)
    return json.loads(out)


def share(cluster, target, slots=16):
    """Returns options by which the target gets about so many slots. A source gives its lowest ones."""
    others = [server for server in cluster.primaries() if server is not target]
    return ["--threshold", "0", "--weights", ",".join(f"{server}={16384 // slots // len(others)}" for server in others)]


def fill(cluster, count, slots=1, db=0):
    cluster.fill((("HSET", f"{tag_of(slot)}{n}", "old", 1) for slot in range(slots) for n in range(count)), db)


def half_move(source, target, keys, *how):
    target.must("CLUSTER", "SETSLOT", 0, "IMPORTING", source.id)
    source.must("CLUSTER", "SETSLOT", 0, "MIGRATING", target.id)
    source.must("MIGRATE", "127.0.0.1", target.port, "", 0, 60000, *how, "KEYS", *(f"{TAG}{key}" for key in keys))


def asking(server, *words):
    return server.ask_all([("ASKING",), words])[1]


def is_whole(cluster, count):
    assert (cluster.key_count(), [slot for server in cluster.primaries() for slot in server.open_slots()]) == (count, []), cluster.key_count()


@contextlib.contextmanager
def frozen(run, target, keys=1):
    """Holds the program still once the target has so many keys."""
    until(lambda: run.poll() is not None or target.key_count() >= keys, "keys arrive")
    assert run.poll() is None, run.communicate()
    run.send_signal(signal.SIGSTOP)
    yield
    run.send_signal(signal.SIGCONT)


@case("valkey9")
def databases(kind):
    """the keys of all databases move, and a target with too few is refused"""
    with Cluster(kind, 1, 1, words=["--cluster-databases", 4]) as cluster:
        for db in (0, 2, 3):
            fill(cluster, 30, 4, db)
        half_move(cluster[0], cluster[1], range(5))
        ends(begin(cluster, "--method", "servers"), 65, "wrong database")
        ends(begin(cluster, *FAST, *share(cluster, cluster[1])), 0, "key by key")
        assert cluster[1].key_count() == 360 and cluster[1].must("DBSIZE", db=2) == 120
        half_move(cluster[1], cluster[0], range(5))
        ends(begin(cluster, "--take-back"), 0)
        cluster.add(words=["--cluster-databases", 2])
        ends(begin(cluster, "--drain", cluster[1]), 65, "cluster-databases")
        is_whole(cluster, 360)


@case()
def two_runs(kind):
    """a second run gives way, a killed one blocks nobody, and an unneeded password is not passed on"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 2000, 4)
        words = share(cluster, cluster[1])
        said = ends(begin(cluster, "--check", *KEYS, *words), 0, "planned failover" if kind == "redis8" else "")
        assert said["result"] == "ready" and cluster[1].key_count() == 0
        is_whole(cluster, 8000)
        first = begin(cluster, *SLOW, *words)
        with frozen(first, cluster[1]):
            ends(begin(cluster[1], *FAST), 65, "another run", f"pid-{first.pid}")
        first.kill()
        first.wait()
        assert ends(begin(cluster, *FAST, *words, REDISCLI_AUTH="unneeded"), 0)["last_reason"] is None
        is_whole(cluster, 8000)


@case("redis7", slow=True)
def frozen_run(kind):
    """a frozen run loses the lock, and changes nothing when it wakes"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 3000)
        first = begin(cluster, *SLOW, *share(cluster, cluster[1]))
        with frozen(first, cluster[1]):
            until(lambda: all(any(int(word[5:]) > 30 for line in server.must("CLIENT", "LIST").split(b"\n") if b"name=orrery" in line
                                  for word in line.split() if word.startswith(b"idle=")) for server in cluster.servers), "it is idle")
            ends(begin(cluster, "--take-back"), 0)
        ends(first, 1, "out of touch")
        is_whole(cluster, 3000)


@case()
def both_ends(kind):
    """a key at both ends is replaced only if its copies are equal, or if --keep says so"""
    with Cluster(kind, 2) as cluster:
        source, target = cluster.servers
        fill(cluster, 20)
        source.must("HSET", f"{TAG}hash", *range(2000))
        source.must("SADD", f"{TAG}set", *(f"m{n}" for n in range(1000)))
        half_move(source, target, [1, "hash", "set"], "COPY")
        ends(begin(cluster, *FAST), 0)
        for keep in ("source", "target"):
            source, target = target, source
            source.must("HSET", f"{TAG}1", "side", "target")
            half_move(source, target, [1], "COPY")
            source.must("HSET", f"{TAG}1", "side", "source")
            assert ends(begin(cluster, *FAST), 1, f'"{TAG}1"', "--keep", "--take-back")["open_slots"] == [[0, 0]]
            assert [asking(server, "HGET", f"{TAG}1", "side") for server in (source, target)] == [b"source", b"target"]
            ends(begin(cluster, *FAST, "--keep", keep), 0)
            assert target.must("HGET", f"{TAG}1", "side") == keep.encode()
        is_whole(cluster, 22)


@case("redis7", "redis8")
def source_fails_over(kind):
    """a hash that a client makes anew at the source's successor does not overwrite the whole one"""
    with Cluster(kind, 1, 1) as cluster:
        successor = cluster.add(replica_of=cluster[0])
        fill(cluster, 3000)
        run = begin(cluster, *SLOW, "--concurrent", 1, *share(cluster, cluster[1]))
        with frozen(run, cluster[1]):
            key = cluster[1].must("CLUSTER", "GETKEYSINSLOT", 0, 1)[0]
            cluster.fail_over(successor)
            assert successor.must("HSET", key, "new", 1) == 1
        assert ends(run, 1, "different values", "has taken over")["unsure_slots"][0][0] == 0
        assert asking(cluster[1], "HGET", key, "old") == b"1"
        ends(begin(cluster, *FAST, "--keep", "target", *share(cluster, cluster[1])), 0)
        is_whole(cluster, 3000)


@case("redis7", "valkey9")  # The successor of a Redis 8 may delete the keys; the soak covers that.
def target_fails_over(kind):
    """the run follows the target's successor"""
    with Cluster(kind, 2) as cluster:
        successor = cluster.add(replica_of=cluster[1])
        fill(cluster, 3000)
        half_move(cluster[0], cluster[1], [0])
        run = begin(cluster, *SLOW)
        with frozen(run, cluster[1], 2):
            cluster.fail_over(successor)
        ends(run, 0, "has taken over", "nodes.conf")
        assert successor.key_count() == 3000
        is_whole(cluster, 3000)


@case("valkey9")
def dead_target_returns(kind):
    """an open slot stays with its source while its dead target could come back and depose its successor"""
    with Cluster(kind, 3, words=["--cluster-node-timeout", 3000]) as cluster:
        source, target, _ = cluster.servers
        successor = cluster.add(replica_of=target)
        fill(cluster, 3000)
        half_move(source, target, [0])
        run = begin(cluster, *SLOW)
        with frozen(run, target, 2):
            target.kill()
            cluster.fail_over(successor, "FORCE")
        assert ends(run, 1, f"CLUSTER FORGET {target.id}", f"--take-back {successor}")["open_slots"] == [[0, 0]] and 0 in source.slots()
        until(lambda: ",fail" in source.view()[target.id][2], "the target has failed")
        ends(begin(cluster), 65, f"CLUSTER FORGET {target.id}")
        target.start()
        until(lambda: not target.is_primary(), "it is a replica")
        cluster.settle()
        ends(begin(cluster, *FAST), 0)
        assert successor.is_primary() and 0 in successor.slots()


@case(slow=True)
def target_forgets(kind):
    """keys that a restarted target has lost are reported"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 3000)
        run = begin(cluster, *SLOW, *share(cluster, cluster[1]))
        with frozen(run, cluster[1], 100):
            cluster[1].kill()
            cluster[1].start()
        assert 0 < ends(run, 1, "has restarted")["missing_keys"] <= 3000 - cluster.key_count()


@case()
def source_forgets(kind):
    """keys that a restarted source has lost are reported, also in slots that do not move"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 3000)
        cluster.fill([("SET", tag_of(9000), "stays")])
        run = begin(cluster, *SLOW, *share(cluster, cluster[1]))
        with frozen(run, cluster[1]):
            cluster[0].kill()
            cluster[0].start()
        said = ends(run, 1, "has restarted")
        assert (said["missing_keys"], said["unsure_slots"]) == (3001 - cluster.key_count(), [[0, 16383]]), said


@case()
def successor_lags(kind):
    """keys that the successor of a source never had are reported, also in slots that do not move"""
    with Cluster(kind, 1, 1) as cluster:
        successor = cluster.add(replica_of=cluster[0])
        fill(cluster, 3000)
        cluster.catch_up()
        successor.must("CONFIG", "SET", "masterauth", "wrong")
        successor.must("CLIENT", "KILL", "TYPE", "master")
        cluster.fill(("SET", f"{tag_of(9000)}{n}", "stays") for n in range(7))
        run = begin(cluster, *SLOW, *share(cluster, cluster[1]))
        with frozen(run, cluster[1]):
            cluster.fail_over(successor, "TAKEOVER")
        said = ends(run, 1, "has taken over", "7 keys are missing")
        assert (said["missing_keys"], said["unsure_slots"]) == (7, [[0, 16383]]), said


@case("redis7", slow=True)
def target_stays_away(kind):
    """the slots of a dead node are named, because their keys cannot be counted"""
    with Cluster(kind, 1, 1) as cluster:
        run = begin_slow_ranges(cluster, "--retries", 1)
        until(lambda: 0 in cluster[1].slots(), "a slot arrives")
        cluster[1].kill()
        assert ends(run, 1, "are not counted")["unsure_slots"][0][0] == 0


@case("redis7")
def hang_up(kind):
    """a run that loses its terminal finishes its open slots"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 300, 16)
        signal_handled = ["env", "--default-signal=HUP"]  # The test itself may run under nohup.
        run = begin(cluster, *SLOW, "--concurrent", 1, *share(cluster, cluster[1]), before=signal_handled)
        with frozen(run, cluster[1]):
            run.send_signal(signal.SIGHUP)
        ends(run, 130)
        is_whole(cluster, 4800)


@case("valkey9", "redis8")
def streams(kind):
    """the servers' own moves drop the deleted entries that a consumer has pending, and the check says so"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 3000)
        assert ends(begin(cluster, "--check"), 0)["notes"] == []
        cluster.fill([("XADD", TAG, "*", "a", 1)])
        assert "pending entries" in ends(begin(cluster, "--check"), 0)["notes"][0]


@case("valkey9", "redis7", "redis8")
def documented_rights(kind):
    """the rights that the manual lists are enough, and advice can be pasted"""
    manual = pathlib.Path(__file__).resolve().parents[2] / "docs" / "rebalancing.md"
    rules = next(line for line in manual.read_text().replace("\\\n", "").splitlines() if "ACL SETUSER" in line).replace("'", "").split()
    with Cluster(kind, 1, 1, password="other") as cluster:
        for server in cluster.servers:
            server.must(*rules[rules.index("ACL"):])
        fill(cluster, 10, 4)
        half_move(cluster[0], cluster[1], [1], "COPY", "AUTH", "other")
        cluster[0].must("HSET", f"{TAG}1", "new", 1)
        words = ["--user", "mover", *FAST, *share(cluster, cluster[1])]
        ends(begin(cluster, *words, REDISCLI_AUTH="PASSWORD"), 1, f"--take-back --keep source|target --user 'mover' {cluster}")
        ends(begin(cluster, *words, "--keep", "target", REDISCLI_AUTH="PASSWORD"), 0)
        assert cluster[1].key_count() == 40 and not any(server.must("ACL", "LOG") for server in cluster.servers)
        unknown = subprocess.run([ORRERY, "rebalance", "--check", str(cluster)], capture_output=True, text=True, env=ENVIRONMENT, check=False)
        assert unknown.returncode == 74 and "--password-file" in unknown.stderr, unknown


@case("redis7", slow=True)
def owner_imports(kind):
    """an owner that still imports its own slot, as a successor may, is put right"""
    with Cluster(kind, 2) as cluster:
        cluster[0].must("CLUSTER", "SAVECONFIG")
        cluster[0].kill()
        stored = pathlib.Path(cluster[0].folder, "nodes.conf")
        stored.write_text(stored.read_text().replace(" 0-8191", f" 0-8191 [0-<-{cluster[1].id}]"))
        cluster[0].start()
        cluster.settle()
        fill(cluster, 10)
        assert ends(begin(cluster, *FAST), 0)["slots"] == 1
        is_whole(cluster, 10)


@case()
def drain_with_open_slot(kind):
    """a node is drained only after its open slot is settled, back or forward"""
    with Cluster(kind, 1, 1) as cluster:
        first, second = cluster.servers
        ends(begin(cluster, *FAST, *share(cluster, second)), 0)
        fill(cluster, 100)
        half_move(second, first, range(50))
        ends(begin(cluster, *FAST, "--threshold", 100, *share(cluster, second)[2:]), 0)
        half_move(first, second, range(50))
        second.must("CONFIG", "SET", "maxmemory", 1)
        ends(begin(cluster, *FAST, "--drain", second), 65, "--take-back")
        ends(begin(cluster, "--take-back"), 0)
        assert first.key_count() == 100
        is_whole(cluster, 100)
        second.must("CONFIG", "SET", "maxmemory", 0)
        half_move(first, second, range(50))
        ends(begin(cluster, *FAST, "--drain", second), 0)
        assert first.key_count() == 100
        until(lambda: len(first.slots()) == peers.SLOTS, "the other node has all slots")


@case("redis8", "redis7", "valkey9")
def strays(kind):
    """keys on a node that does not own their slot are found"""
    with Cluster(kind, 2) as cluster:
        fill(cluster, 100)
        half_move(cluster[0], cluster[1], range(50))
        for server in cluster.servers:
            server.must("CLUSTER", "SETSLOT", 0, "STABLE")
        ends(begin(cluster), 65, "50 keys", "--allow stray-keys")
        ends(begin(cluster, "--allow", "stray-keys", "--take-back"), 0)
        assert cluster[0].key_count() == 100


@case()
def lasting_errors(kind):
    """missing rights and huge keys are found before a slot opens, and a later error stops the run at once"""
    with Cluster(kind, 1, 1) as cluster:
        fill(cluster, 1000, 4)
        words = share(cluster, cluster[1], 1024)
        for server, right in ((0, "migrate"), (1, "restore-asking"), (1, "cluster|setslot"), (1, "select"), (1, "asking"), (0, "client|list")):
            cluster[server].must("ACL", "SETUSER", "default", f"-{right}")
            ends(begin(cluster, *FAST, *KEYS, *words), 65, "NOPERM", right)
            cluster[server].must("ACL", "SETUSER", "default", "+@all")
        cluster[0].must("SETRANGE", tag_of(9), 140 << 20, "x")
        ends(begin(cluster, *KEYS, *words), 65, tag_of(9), "--allow large-keys")
        cluster[0].must("DEL", tag_of(9))
        is_whole(cluster, 4000)
        run = begin(cluster, *SLOW, *words)
        with frozen(run, cluster[1]):
            cluster[0].must("ACL", "SETUSER", "default", "-migrate")
        said = ends(run, 1, "NOPERM", "--take-back")
        named = [slot for first, last in said["open_slots"] for slot in range(first, last + 1)]
        assert said["retries"] == 0 and named == cluster[0].open_slots() == cluster[1].open_slots(), said
        assert all(cluster[1].must("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in named)


@case("valkey9")
def suspicion(kind):
    """a primary that answers the program, but that another one suspects, is refused"""
    with Cluster(kind, 2) as cluster:
        cluster[1].must("DEBUG", "DROP-CLUSTER-PACKET-FILTER", -2)  # all packets
        until(lambda: "fail?" in cluster[0].view()[cluster[1].id][2], "it is suspected")
        ends(begin(cluster), 65, f"suspects that {cluster[1]} has failed")


@case("redis8")
def older_target(kind):
    """a target that cannot read the source's dumps is refused"""
    if peers.available("redis7"):
        with Cluster(kind, 1) as cluster:
            cluster.add("redis7")
            ends(begin(cluster), 65, "dumps of version")
        with Cluster("redis7", 1) as cluster:
            cluster.add(kind)
            ends(begin(cluster, "--check"), 0, "cannot move back")


@case()
def eviction(kind):
    """evictions at a target stop the run, unless --evict accepts them, and are counted"""
    with Cluster(kind, 1, 1) as cluster:
        cluster.fill(("SET", f"{TAG}{n}", "x" * 1000) for n in range(5000))
        words = share(cluster, cluster[1])
        run = begin(cluster, *SLOW, *words)
        with frozen(run, cluster[1], 300):
            cluster[1].must("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", int(cluster[1].info()["used_memory"]) + 300000)
        assert ends(run, 1, "--evict")["evicted_keys"] > 0 and cluster[0].key_count() > 0
        cluster[1].must("CONFIG", "SET", "maxmemory", int(cluster[1].info()["used_memory"]) + 1500000)
        assert ends(begin(cluster, *FAST, *KEYS, "--evict", *words), 0)["evicted_keys"] > 0


def leave_free(server, size):
    server.must("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", int(server.info()["used_memory"]) + size)


@case("redis8", "redis7", "valkey9")
def full_source(kind):
    """a full cache is refused before the check makes it evict, and evictions at a source are counted"""
    with Cluster(kind, 1, 1) as cluster:
        source, words = cluster[0], share(cluster, cluster[1])
        fill(cluster, 3000)
        source.must("SETRANGE", tag_of(9000), 60 << 20, "x")
        leave_free(source, 300000)
        ends(begin(cluster, "--check"), 65, "within 4 MiB", "--evict")
        leave_free(source, 5 << 20)
        ends(begin(cluster, "--check"), 0, "key by key" if kind == "redis8" else "")
        assert source.info()["evicted_keys"] == "0"
        run = begin(cluster, *SLOW, *words)
        with frozen(run, cluster[1]):
            leave_free(source, -50000)
            until(lambda: source.info()["evicted_keys"] != "0", "the source evicts")
            source.must("CONFIG", "SET", "maxmemory", 0)
        assert ends(run, 1, f"{source} has evicted")["evicted_keys"] == int(source.info()["evicted_keys"])


@case()
def uneven_values(kind):
    """a few large keys among many small ones count for the room of a node that evicts, forward and back"""
    with Cluster(kind, 1, 1) as cluster:
        source, target = cluster.servers
        cluster.fill(("SET", f"{TAG}{n}", "x") for n in range(3000))
        names = [name.decode() for name in source.must("CLUSTER", "GETKEYSINSLOT", 0, 3000)]
        cluster.fill(("SET", name, "x" * 1000000) for name in names[1500:1510])
        source.must("SETRANGE", tag_of(9000), 60 << 20, "x")  # With this key, the sample seems to explain the memory in use.
        leave_free(target, 8000000)
        ends(begin(cluster, *FAST, *share(cluster, target)), 65, f"{target} needs up to")
        leave_free(target, 20000000)
        ends(begin(cluster, "--check", *share(cluster, target)), 0)
        target.must("CONFIG", "SET", "maxmemory", 0)
        source.must("DEL", tag_of(9000))
        half_move(source, target, range(3000))
        leave_free(source, 8000000)
        ends(begin(cluster, "--take-back"), 65, "--evict")
        leave_free(source, 20000000)
        assert ends(begin(cluster, "--take-back"), 0)["evicted_keys"] == 0
        is_whole(cluster, 3000)


@case("valkey9", "redis8", "redis7")
def replica_cannot_save(kind):
    """a target whose replica would crash at the first key is refused, and the drain of an empty node gets a warning"""
    with Cluster(kind, 2, 1) as cluster:
        assert [warning["kind"] for warning in ends(begin(cluster, "--check", "--drain", cluster[2], "--weights", f"{cluster[0]}=2"), 0)["warnings"]] == ["empty"]
        replica = cluster.add(replica_of=cluster[2])
        pathlib.Path(replica.folder, "dump.rdb").unlink(missing_ok=True)
        os.mkdir(f"{replica.folder}/dump.rdb")
        cluster[2].must("CONFIG", "SET", "repl-ping-replica-period", 1000)
        replica.must("CONFIG", "SET", "save", "3600 1")
        replica.must("BGSAVE")
        until(lambda: replica.info()["rdb_last_bgsave_status"] == "err", "the snapshot fails")
        ends(begin(cluster), 65, f"{replica} cannot save")


@case("valkey9")
def no_primaryauth(kind):
    """without primaryauth, slots move key by key"""
    with Cluster(kind, 1, 1, password="sesame", words=["--masterauth", ""]) as cluster:
        fill(cluster, 10)
        ends(begin(cluster, "--method", "servers", REDISCLI_AUTH="sesame"), 65, "primaryauth")
        ends(begin(cluster, *FAST, *share(cluster, cluster[1]), REDISCLI_AUTH="sesame"), 0, "primaryauth")
        assert cluster[1].key_count() == 10


@case()
def plain_port(kind):
    """the plain port of a cluster with TLS is refused, and its TLS port works"""
    with tempfile.TemporaryDirectory() as work:
        key, cert, port = f"{work}/key", f"{work}/cert", free_port()
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key,
                        "-out", cert, "-subj", "/CN=node"], check=True, capture_output=True)
        with Cluster(kind, 1, words=["--tls-cluster", "yes", "--tls-cert-file", cert, "--tls-ca-cert-file", cert, "--tls-key-file", key,
                                     "--tls-port", port]) as cluster:
            cluster.add(words=["--tls-port", free_port()])
            fill(cluster, 10)
            ends(begin(cluster, *KEYS), 65, "add --tls")
            is_whole(cluster, 10)
            for words, advice in ([], "add --tls"), (["--tls"], "--cacert"):
                assert advice in begin(f"127.0.0.1:{port}", *words).communicate()[1]
            ends(begin(f"127.0.0.1:{port}", *FAST, *KEYS, "--cacert", cert, "--cert", cert, "--key", key, "--weights", f"{cluster[0].id}=999"), 0)
            assert cluster[1].key_count() == 10


@case()
def paused_target(kind):
    """a target that takes no writes blocks the source for one MIGRATE only"""
    with Cluster(kind, 1, 1) as cluster:
        cluster[0].must("DEBUG", "POPULATE", 20000, TAG)
        fill(cluster, 2000, 8)
        words = [*FAST, *KEYS, *share(cluster, cluster[1])]
        run = begin(cluster, *words, "--timeout", "2s", "--retries", 1)
        while cluster[1].key_count() == 0 and run.poll() is None:
            pass
        cluster[1].must("CLIENT", "PAUSE", 100000, "WRITE")
        ends(run, 1, "target gone")
        assert cluster[0].info("errorstats")["errorstat_IOERR"] == "count=1"
        cluster[1].must("CLIENT", "UNPAUSE")
        ends(begin(cluster, *words), 0)
        is_whole(cluster, 36000)


@case("redis8", "valkey9", "redis7")
def target_takes_no_writes(kind):
    """a target without its replicas, with a broken disk, or under CLIENT PAUSE is refused"""
    with Cluster(kind, 1, 1) as cluster:
        target = cluster[1]
        fill(cluster, 10)
        target.must("CONFIG", "SET", "min-replicas-to-write", 1)
        ends(begin(cluster), 65, "NOREPLICAS")
        os.mkdir(f"{target.folder}/dump.rdb")
        target.must("CONFIG", "SET", "min-replicas-to-write", 0, "save", "3600 1")
        target.must("BGSAVE")
        until(lambda: target.info()["rdb_last_bgsave_status"] == "err", "the snapshot fails")
        ends(begin(cluster), 65, "MISCONF")
        target.must("CONFIG", "SET", "save", "")
        target.must("CLIENT", "PAUSE", 100000, "WRITE")
        ends(begin(cluster, "--timeout", "2s"), 65, "when it takes writes")
        assert cluster[0].key_count() == 10


@case("redis8")
def import_is_avoided(kind):
    """slots move key by key if a target might reject the keys of an import"""
    with Cluster(kind, 1, 1, replicas=1, words=["--min-replicas-to-write", 1]) as cluster:
        until(lambda: all(server.info()["min_slaves_good_slaves"] == "1" for server in cluster.primaries()), "the replicas count")
        ends(begin(cluster, "--method", "servers"), 65, "min-replicas-to-write", "--method keys")
        ends(begin(cluster, *FAST, *share(cluster, cluster[1])), 0, "key by key")
    with Cluster(kind, 1, 1, words=["--rename-command", "PEXPIREAT", ""]) as cluster:
        fill(cluster, 10)
        ends(begin(cluster, *FAST, *share(cluster, cluster[1])), 0, "no command PEXPIREAT")
        assert cluster[1].key_count() == 10


def begin_slow_ranges(cluster, *words):
    """The servers move 16 slots, one after the other."""
    cluster.fill(("SET", f"{tag_of(slot)}{n}", "x" * 10000) for slot in range(16) for n in range(100))
    return begin(cluster, "--p99", 0, "--keys-per-second", 400, "--concurrent", 1, *words, *share(cluster, cluster[1]))


@case("redis8", "valkey9")
def target_begins_to_reject(kind):
    """a target that rejects the servers' own move stops the run at the first range, and lost keys are counted"""
    with Cluster(kind, 1, 1) as cluster:
        run = begin_slow_ranges(cluster)
        with frozen(run, cluster[1]):
            cluster[1].must("CONFIG", "SET", "min-replicas-to-write", 1)
        said = ends(run, 1, "log names", "--method keys")
        until(lambda: cluster.key_count() == 1600 - said["missing_keys"], "the source has dropped the keys that moved")
        assert said["missing_keys"] <= (100 if kind == "redis8" else 0) and bool(said["unsure_slots"]) == bool(said["missing_keys"]), said


@case("redis8", "valkey9")
def target_fills_up(kind):
    """a target that the servers' own moves fill stops the run"""
    with Cluster(kind, 1, 1) as cluster:
        run = begin_slow_ranges(cluster, "--retries", 1)
        with frozen(run, cluster[1]):
            cluster[1].must("CONFIG", "SET", "maxmemory", int(cluster[1].info()["used_memory"]) + 100000)
        ends(run, 1, "maxmemory")
        until(lambda: cluster.key_count() == 1600, "the source has dropped the keys that moved")


@case("valkey9", slow=True)
def slot_opens_meanwhile(kind):
    """a slot that opens at the target stops the servers' own moves at once"""
    with Cluster(kind, 1, 1) as cluster:
        run = begin_slow_ranges(cluster)
        with frozen(run, cluster[1]):
            until(lambda: cluster[1].must("CLUSTER", "SETSLOT", 9000, "IMPORTING", cluster[0].id), "the slot opens")
        assert ends(run, 1, "has a slot open")["retries"] == 0


@case("redis8", slow=True)
def long_import(kind):
    """a move of the servers that does not end is named"""
    with Cluster(kind, 1, 1) as cluster:
        run = begin_slow_ranges(cluster, "--timeout", "1s")
        with frozen(run, cluster[1]):
            cluster[1].must("CLIENT", "PAUSE", 100000, "WRITE")
        assert "still on their way" in run.stderr.readline()
        cluster[1].must("CLIENT", "UNPAUSE")
        ends(run, 0)


@case()
def no_room_for_open_slot(kind):
    """the keys of a half-moved slot go forward or back only if they fit"""
    with Cluster(kind, 1, 1) as cluster:
        cluster.fill(("SET", f"{TAG}{n}", "x" * 20000) for n in range(1000))
        half_move(cluster[0], cluster[1], range(500))
        for server in cluster.servers:
            server.must("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", int(server.info()["used_memory"]) + 6000000)
        ends(begin(cluster), 65, "no room for the rest")
        ends(begin(cluster, "--take-back"), 65, "--evict")
        cluster[0].must("CONFIG", "SET", "maxmemory", 80000000)
        assert ends(begin(cluster, "--take-back"), 0)["unsure_slots"] == [[0, 0]]
        is_whole(cluster, 1000)


@case("redis8")
def one_import(kind):
    """ranges for one target wait for their turn"""
    with Cluster(kind, 3, 1) as cluster:
        cluster.fill(("SET", str(n), n) for n in range(3000))
        assert ends(begin(cluster, *FAST), 0)["last_reason"] is None
        is_whole(cluster, 3000)


@case("redis8")
def failing_import(kind):
    """an import that is given up is cancelled, so that the server does not go on with it"""
    with Cluster(kind, 1, 1) as cluster:
        cluster[1].must("DEBUG", "ASM-FAILPOINT", "import-main-channel", "handshake-reply")
        ends(begin(cluster, *FAST, "--retries", 1), 1)
        assert cluster[1].must("CLUSTER", "MIGRATION", "CANCEL", "ALL") == 0
        cluster[1].must("CLUSTER", "MIGRATION", "IMPORT", 5, 9)
        ends(begin(cluster, *FAST, "--retries", 1), 1, "slot 5,")


@case("redis7", slow=True)
def slower_clients(kind):
    """`gradual` recovers when the clients themselves have become slower"""
    with Cluster(kind, 1, 1) as cluster:
        cluster[0].must("DEBUG", "POPULATE", 6000, TAG)
        run = begin(cluster, "--keys-per-second", 2000, *share(cluster, cluster[1]))
        until(cluster[1].key_count, "keys arrive")
        until(lambda: cluster[0].must("DEBUG", "SLEEP", 0.02) and run.poll() is not None, "the run ends")
        ends(run, 0, "the target follows it")


def attempt(function, kind):
    try:
        function(kind)
    except Exception:
        return traceback.format_exc()
    return None


def main():
    names, installed = sys.argv[2:], peers.available()
    chosen = [(function, kind) for function, kinds, slow in CASES for kind in (kinds if names else kinds[:1])
              if kind in installed and (function.__name__ in names or "slow" in names or not (names or slow))]
    if not chosen:
        sys.exit(77)
    with concurrent.futures.ThreadPoolExecutor(5) as pool:  # Most of the time goes to waiting for gossip.
        for (function, kind), error in zip(chosen, pool.map(lambda pair: attempt(*pair), chosen)):
            check(error is None, f"{kind}: {function.__doc__}", error)
    finish()


main()
