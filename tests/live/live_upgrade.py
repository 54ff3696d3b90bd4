#!/usr/bin/env python3
"""A cluster of an earlier release is upgraded node by node while clients write: the old program is built from
history, and both run side by side on the same folders.

    live_upgrade.py VERSION ORRERYD [ORRERY]   VERSION is in tests/releases. The old program is built once, in build-COMMIT/,
                                               unless ORR_OLD_ORRERYD names it. SKIPs without redis-cli, git or the history

Old nodes are the majority first, then new ones: each time a primary dies and slots move. At the end nothing is
lost and all agree, and one node goes back to the old program.
"""
import fcntl
import glob
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from rigs.checks import check, finish, note
from rigs.live_cluster import Client, Load, ask, cluster, is_primary, is_whole, node_id
from rigs.live_nodes import Node, children, end_children, wait_for
from rigs.raft_cluster import RAFT, has_one_log
from rigs.resp import Connection

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
VERSION = sys.argv[1]
with open(os.path.join(ROOT, "tests", "releases")) as releases:
    COMMIT = dict(line.split() for line in releases)[VERSION]
NEW = os.path.abspath(sys.argv[2])
ORRERY = os.path.abspath(sys.argv[3]) if len(sys.argv) > 3 else None
WORK = tempfile.mkdtemp(prefix="upgrade-")
RANGES = ["0-5460", "5461-10922", "10923-16383"]
# as an operator of 0.1.0 wrote them
SETTINGS = """
slots: 0-16383
cluster: main
appendfsync: everysec
maxmemory: 4GiB
maxmemory-policy: noeviction
heartbeat: 200ms
cluster-require-full-coverage: yes
repl-backlog-size: 1mb
log-rotate-size: 1MiB
"""


def skip(why):
    print(f"SKIP: {why}")
    shutil.rmtree(WORK)
    sys.exit(77)


# --- the old program


def run(*words, **more):
    return subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, **more)


def old_program():
    """(its source, the daemon), built where that has not been done."""
    folder = os.path.join(ROOT, f"build-{COMMIT}")
    source, build = os.path.join(folder, "source"), os.path.join(folder, "build")
    daemon = os.environ.get("ORR_OLD_ORRERYD", os.path.join(build, "orreryd"))
    if not shutil.which("git") or run("git", "-C", ROOT, "cat-file", "-e", COMMIT + "^{tree}").returncode != 0:
        skip(f"{COMMIT} is not in the history here")
    os.makedirs(source, exist_ok=True)
    with open(os.path.join(folder, "lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(os.path.join(source, "tests")):
            archive = subprocess.run(["git", "-C", ROOT, "archive", COMMIT], stdout=subprocess.PIPE, check=True)
            subprocess.run(["tar", "x", "-C", source], input=archive.stdout, check=True)
        if not os.path.exists(daemon):
            note(f"building {VERSION}")
            shutil.rmtree(build, ignore_errors=True)
            done = run("meson", "setup", build, source, "--buildtype", "plain", "-Doptimization=0", "-Dwerror=false",
                       "-Dsimulator=false", "-Dtests=false", "-Dbench=false")
            if done.returncode == 0:
                done = run("ninja", "-C", build, "orreryd")
            check(done.returncode == 0, "the old release builds", done.stdout.decode(errors="replace"))
    return source, daemon


# --- one folder


def check_folder(old):
    """What the old program stored by log and snapshot, the new one has."""
    settings = os.path.join(WORK, "alone.yaml")
    with open(settings, "w") as file:
        file.write(SETTINGS)
    node = Node(old, WORK, "alone", [])
    port = node.port
    node.files = [settings]
    node.start()
    wait_for(lambda: b"cluster_state:ok" in ask(port, "CLUSTER", "INFO"), 10)
    client = Client([port])
    for i in range(1500):
        client.run("", "SET", f"string:{i}", "v" * (i % 200) + str(i), *(["PX", 10_000_000 + i] if i % 3 == 0 else []))
        client.run("", "HSET", f"hash:{i % 150}", f"field{i}", f"value{i}", "count", i)
        if i == 1000:
            client.run("", "SET", "large", "x" * 3_000_000)
            client.run("", "SAVE")
    for key in ("string:7", "hash:7"):
        client.run("", "DEL", key)
    before = contents(client)
    stop(node)
    node.orreryd = NEW
    node.start()
    wait_for(lambda: b"cluster_state:ok" in ask(port, "CLUSTER", "INFO"), 10)
    after = contents(Client([port]))
    check(len(before) == 1649 and before == after, "a folder of the old release opens whole, by its configuration file",
          [(key, str(before[key])[:80], str(after.get(key))[:80]) for key in before if before[key] != after.get(key)][:5])
    stop(node)


def stored_bytes(node):
    return {path.name: path.read_bytes() for path in pathlib.Path(node.directory).glob("*.[0-9]*")}


def check_refusal(node, old, name):
    before = stored_bytes(node)
    done = run(old, "--dir", node.directory, "--port", str(node.port), "--bus-port", str(node.bus), timeout=60)
    check(done.returncode != 0 and re.search(name + rb"[. ]\d+ is damaged at byte \d+: an entry of an unknown type", done.stdout),
          f"the old release refuses a compressed {name.decode()}", done.stdout)
    check(before and stored_bytes(node) == before, "and changes no file")


def check_compressed_folder(old, method):
    """The old program refuses compressed files, and starts after the steps of docs/storage.md."""
    node = Node(old, WORK, method, ["--cluster", "main", "--slots", "0-16383"])

    def start(program):
        node.orreryd = program
        node.start()
        assert wait_for(lambda: ask(node.port, "SET", "probe", "1") == b"OK", 60)

    start(old)
    for name, last in (b"log", "PING"), (b"snapshot", "SAVE"):
        stop(node)
        start(NEW)
        answer = ask(node.port, "CONFIG", "SET", "storage-compression", method)
        if "built without" in str(answer):
            note(f"the new program has no {method}")
            stop(node)
            return
        for i in range(50):
            ask(node.port, "SET", b"%s:%d" % (name, i), "value" * i)
        ask(node.port, last)
        wanted = contents(Client([node.port]))
        stop(node)
        check_refusal(node, old, name)
        start(NEW)
    check(ask(node.port, "CONFIG", "SET", "storage-compression", "no") == b"OK" and ask(node.port, "SAVE") == b"OK",
          f"{method}: the new program saves without compression")
    stop(node)
    start(old)
    check(len(wanted) == 101 and contents(Client([node.port])) == wanted, "then the old release has all keys")
    stop(node)


def keep_writes_after_a_torn_command(old):
    """The old program applies the first parts of a large command, as when it takes over in the middle of one."""
    node = Node(NEW, WORK, "torn", ["--cluster", "main", "--slots", "0-16383"])

    def start(program):
        node.orreryd = program
        node.start()
        assert wait_for(lambda: ask(node.port, "SET", "probe", "1") == b"OK", 60)

    start(NEW)
    assert ask(node.port, "MSET", *(word for i in range(250) for word in (f"{{t}}{i}", "v" * 40000))) == b"OK"
    node.process.kill()
    node.process.wait()
    log = max(glob.glob(os.path.join(node.directory, "log.*")), key=os.path.getsize)
    os.truncate(log, 6000000)
    start(old)
    assert ask(node.port, "DEL", "{t}0") == 1 and ask(node.port, "SET", "later", "1") == b"OK"
    wanted = contents(Client([node.port]))
    stop(node)
    start(NEW)
    check(2 < len(wanted) < 250 and contents(Client([node.port])) == wanted,
          "the new program has all that the old one had after a torn command")
    stop(node)


def contents(client):
    """Each key with its value and the moment it expires."""
    found = {}
    for key in client.run("", "KEYS", "*"):
        if key.startswith(b"hash"):
            flat = client.run("", "HGETALL", key)
            found[key] = sorted(zip(flat[::2], flat[1::2]))
        else:
            found[key] = (client.run("", "GET", key), client.run("", "PEXPIRETIME", key))
    return found


def check_files(source):
    """Scenarios and settings that were written for the old release are understood."""
    if ORRERY:
        files = sorted(glob.glob(os.path.join(source, "scenarios", "**", "*.yaml"), recursive=True))
        done = run(ORRERY, "check", *files)
        check(len(files) > 50 and done.returncode == 0, f"{len(files)} scenarios of the old release are valid",
              done.stdout.decode(errors="replace"))


# --- the cluster


def stop(node):
    node.process.terminate()
    node.process.wait(20)


def agree(nodes):
    """All serve, know each other, and replicas follow."""
    for node in nodes:
        lines = ask(node.port, "CLUSTER", "NODES").decode().splitlines()
        if b"cluster_state:ok" not in ask(node.port, "CLUSTER", "INFO") or len(lines) != len(nodes) or \
                any("fail" in line.split()[2] or line.split()[7] != "connected" for line in lines) or \
                b"master_link_status:down" in ask(node.port, "INFO", "replication"):
            return False
    return True


def unread(nodes):
    """Frames that these nodes could not read."""
    return sum(int(re.search(r"^orrery_frames_malformed_total (\d+)", node.get("/metrics")[1], re.M).group(1)) for node in nodes)


def change(nodes, node, program, text):
    """Stops a node as a service manager does, and starts that program on its folder."""
    check(unread([node]) == 0, "until then it could read all that it was sent")
    stop(node)
    node.orreryd = program
    node.start()
    check(wait_for(lambda: agree(nodes), 20), text, ask(nodes[0].port, "CLUSTER", "NODES").decode())


def fail_over(nodes, old):
    """A primary dies, its replica serves, and it comes back."""
    node = next(one for one in nodes if is_primary(one.port))
    others = [one for one in nodes if one is not node]
    name = node_id(node.port)
    node.process.kill()
    node.process.wait()
    taken = wait_for(lambda: re.search(name + r" \S+ \S*master\S* .* connected \d",
                                       ask(others[0].port, "CLUSTER", "NODES").decode()) is None, 15)
    node.start()
    check(taken and wait_for(lambda: agree(nodes), 20), f"a primary of the {'old' if node.orreryd == old else 'new'} "
          "program dies, and is replaced", ask(nodes[0].port, "CLUSTER", "NODES").decode())


def move_slots(nodes, old):
    """From an old primary to a new one, or the other way; within one program where there is but one."""
    primaries = [one for one in nodes if is_primary(one.port)]
    source = primaries[0]
    target = next((one for one in primaries if one.orreryd != source.orreryd), primaries[1])
    code, text = cluster("reshard", f"127.0.0.1:{source.port}", "--cluster-from", node_id(source.port), "--cluster-to",
                         node_id(target.port), "--cluster-slots", 40, "--cluster-yes")
    names = ["old" if one.orreryd == old else "new" for one in (source, target)]
    check(code == 0 and wait_for(lambda: is_whole(source.port), 10), f"slots move from an {names[0]} to a {names[1]} node",
          text)


def start_cluster(program, name, ranges, count, *words):
    """Starts a primary for each range, and replicas up to `count` nodes."""
    nodes = [Node(program, WORK, f"{name}{i}", [], node_timeout="2s") for i in range(count)]
    seeds = [f"127.0.0.1:{node.port}@{node.bus}" for node in nodes]
    for i, node in enumerate(nodes):
        role = ["--slots", ranges[i]] if i < len(ranges) else ["--role", "replica"]
        node.words = ["--cluster", name, "--shard", f"s{i % len(ranges)}", *role, "--seeds", *seeds, *words]
        node.start()
    return nodes


def keep_called_off_keys(old):
    """The old program calls a move off. Its target is upgraded by a failover, and restarts twice."""
    source, target, _, replica = nodes = start_cluster(old, "strays", ["0-8191", "8192-16383"], 4)
    assert wait_for(lambda: agree(nodes), 60)
    slot, owner = ask(source.port, "CLUSTER", "KEYSLOT", "{b}"), node_id(source.port)
    assert wait_for(lambda: ask(source.port, "SET", "{b}moved", "only copy") == b"OK", 60)
    assert ask(target.port, "CLUSTER", "SETSLOT", slot, "IMPORTING", owner) == b"OK"
    assert ask(source.port, "CLUSTER", "SETSLOT", slot, "MIGRATING", node_id(target.port)) == b"OK"
    assert ask(source.port, "MIGRATE", "127.0.0.1", target.port, "{b}moved", 0, 20000) == b"OK"
    for node in source, target:
        assert ask(node.port, "CLUSTER", "SETSLOT", slot, "STABLE") == b"OK"
    for node in replica, replica, target, replica, nodes[2], source:
        change(nodes, node, NEW, "a node starts the new program beside the keys of a move that was called off")
    holder = next(node for node in (target, replica) if is_primary(node.port))
    owner = next(node for node in nodes[::2] if is_primary(node.port))
    check(wait_for(lambda: "old keys" in str(ask(holder.port, "CLUSTER", "SETSLOT", slot, "IMPORTING", node_id(owner.port))), 20),
          "the target keeps the keys, and refuses an import that would bring them back")
    if ORRERY:
        done = run(ORRERY, "rebalance", "--take-back", "--yes", "--allow", "stray-keys", f"127.0.0.1:{owner.port}")
        check(done.returncode == 0 and ask(owner.port, "GET", "{b}moved") == b"only copy", "the operator takes them back",
              done.stdout.decode(errors="replace"))
    end_children()


def upgrade(old):
    nodes = start_cluster(old, "up", RANGES, 6)
    check(wait_for(lambda: agree(nodes), 20), "six nodes of the old release form a cluster")
    loads = [Load(number, [node.port for node in nodes], 100) for number in range(2)]
    for load in loads:
        load.start()
    for done, index in enumerate([3, 0, 4, 1, 5, 2], 1):  # a replica, its primary, ...
        change(nodes, nodes[index], NEW, f"{done} of 6 nodes run the new program")
        if done in (2, 4):
            fail_over(nodes, old)
            move_slots(nodes, old)
    check(unread(nodes) == 0, "new nodes could read all that they were sent")
    change(nodes, nodes[4], old, "one node goes back to the old program")
    check(unread(nodes) < len(nodes), "and missed a probe of each other at most, before they knew")
    fail_over([nodes[4], *nodes[:4], nodes[5]], old)
    for load in loads:
        load.stop = True
    for load in loads:
        load.join(20)
        load.verify()
    check(all(load.dead is None and not load.lost and load.count > 500 for load in loads),
          f"{sum(load.count for load in loads)} writes and reads, none lost", [(load.dead, load.lost[:5]) for load in loads])
    check(wait_for(lambda: is_whole(nodes[0].port), 10), "all nodes agree, and every slot has an owner")


def switch_to_raft(old):
    """Each node gets the new program and `coordination: raft` in one restart, while clients write."""
    nodes = start_cluster(old, "raft", RANGES, 6)
    check(wait_for(lambda: agree(nodes), 20), "raft: six nodes of the old release form a cluster")
    loads = [Load(number, [node.port for node in nodes], 50) for number in range(2)]
    for load in loads:
        load.start()
    for done, index in enumerate([3, 0, 4, 1, 5, 2], 1):
        nodes[index].words += RAFT
        change(nodes, nodes[index], NEW, f"raft: {done} of 6 nodes want it")
    check(wait_for(lambda: has_one_log(nodes), 60), "raft: the cluster switches with its last node",
          ask(nodes[0].port, "CLUSTER", "INFO"))
    counts = [load.count for load in loads]
    wait_for(lambda: all(load.count > count + 100 for load, count in zip(loads, counts)), 60)
    for load, count in zip(loads, counts):
        load.stop = True
        load.join(20)
        load.verify()
        check(load.dead is None and not load.lost and 0 < count < load.count, f"raft: {load.count} writes and reads, none lost",
              load.dead, load.lost[:5])
    stop(nodes[0])
    del nodes[0].words[-len(RAFT):]
    for program in old, NEW:
        nodes[0].orreryd = program
        done = run(*map(str, nodes[0].command()), timeout=60)
        check(done.returncode != 0, "raft: a node with a log does not start without the setting")
    check(b"needs `coordination: raft`" in done.stdout and b"away" not in done.stdout, "raft: it asks for that alone", done.stdout)


# --- last write wins


def write_at(node, wanted):
    """Makes each kind of write at one member, and records in `wanted` what all members must then answer."""
    turn = int(wanted.get(("GET", "visits"), 0)) + 1
    expiry = 4_000_000_000_000 + turn
    writes = [("INCR", "visits"), ("SET", f"session:{turn}", "open", "PXAT", expiry), ("HSET", "cart", f"item:{turn}", "tea"),
              ("PEXPIREAT", "cart", expiry), ("SET", f"note:{turn}", "new"), ("DEL", f"note:{turn - 1}")]
    for words in writes:
        answer = ask(node.port, *words)
        assert not isinstance(answer, Exception), (words, answer)
    wanted.update({("GET", "visits"): b"%d" % turn, ("PEXPIRETIME", f"session:{turn}"): expiry, ("HLEN", "cart"): turn,
                   ("PEXPIRETIME", "cart"): expiry, ("GET", f"note:{turn}"): b"new", ("GET", f"note:{turn - 1}"): None})


def write_at_each(nodes, wanted, text):
    def differences():
        return [(node.orreryd, words, got, value) for node in nodes for words, value in wanted.items()
                if (got := ask(node.port, *words)) != value]

    def settled():
        return all(ask(node.port, "SET", "probe", "1") == b"OK" for node in nodes) and not differences()

    for node in nodes:
        assert wait_for(settled, 60), (text, differences())
        write_at(node, wanted)
    check(wait_for(settled, 60), text, differences())


def upgrade_lww(old):
    nodes = start_cluster(old, "lww", ["0-16383"], 3, "--replication", "lww")
    wanted = {}
    write_at_each(nodes, wanted, "lww: three old members take writes")
    ask(nodes[2].port, "SAVE")
    for index, program in (2, NEW), (0, NEW), (1, NEW), (2, old):
        node = nodes[index]
        check(unread([node]) == 0, "lww: a member could read all that it was sent")
        stop(node)
        write_at_each([one for one in nodes if one is not node], wanted, "lww: the others write while it is away")
        node.orreryd = program
        node.start()
        write_at_each(nodes, wanted, f"lww: it returns with the {'new' if program == NEW else 'old'} program, and all are equal")
    for node in nodes:
        stop(node)
    nodes[2].orreryd = NEW
    nodes[2].start()
    write_at_each([nodes[2]], wanted, "lww: the new program alone has all data from the old program's folder")


def reuse_emptied_hashes(old):
    """Members drop the expiry of an empty hash at different times. A new hash must not get it at the later one."""
    nodes = start_cluster(old, "emptied", ["0-16383"], 2, "--replication", "lww")
    write_at_each(nodes, {}, "emptied: two old members take writes")
    stop(nodes[0])
    nodes[0].orreryd = NEW
    nodes[0].start()
    assert wait_for(lambda: ask(nodes[0].port, "SET", "probe", "1") == b"OK", 60)
    empty = [f"emptied:{i}" for i in range(600)]
    written = []

    def kept():
        return sum(int(re.search(rb"lww_tombstones:(\d+)", ask(node.port, "INFO", "lww"))[1]) for node in nodes)

    def write_until_dropped():
        for node in nodes if empty else []:
            written.append(empty.pop())
            assert ask(node.port, "HSET", written[-1], "new", "1") == 1
        return kept() == 0

    def wrong():
        return [(node.orreryd, key) for node in nodes for key in written if ask(node.port, "TTL", key) != -1]

    client = Connection(nodes[0].port, 60.0)
    for key in empty:
        for words in ("HSET", key, "old", "1"), ("EXPIRE", key, 3600), ("HDEL", key, "old"):
            assert client.ask(*words) == 1
    assert client.ask("WAIT", 1, 0) == 1 and wait_for(kept, 60) and wait_for(write_until_dropped, 120)
    check(wait_for(lambda: not wrong(), 5), "emptied: no new hash has the expiry of the previous one", wrong())
    end_children()


def change_to_lww(old, name, primary):
    """An async shard changes to lww with its data. Its second member runs the new program.

    A successor of 0.2.0 would not complete the change, so the shard waits until such members are upgraded.
    """
    nodes = start_cluster(old, name, ["0-16383"], 3)
    wanted = {}
    stop(nodes[1])
    nodes[1].orreryd = NEW
    nodes[1].start()
    assert wait_for(lambda: b"master_link_status:up" in ask(nodes[1].port, "INFO", "replication"), 60)
    if primary == 1:
        ask(nodes[1].port, "CLUSTER", "FAILOVER")
    assert wait_for(lambda: ask(nodes[primary].port, "SET", "probe", "1") == b"OK", 60)
    write_at(nodes[primary], wanted)
    for node in nodes:
        assert ask(node.port, "CONFIG", "SET", "active-replica", "yes") == b"OK"
    if VERSION == "0.2.0":
        wait_for(lambda: b"lww_active:1" in (info := ask(nodes[1].port, "INFO", "lww")) or b"release 0.2.0" in info, 60)
        write_at(nodes[primary], wanted)
        check(ask(nodes[primary].port, "WAIT", 2, 0) == 2 and
              all(b"lww_active:0" in ask(node.port, "INFO", "lww") for node in nodes),
              f"{name}: the shard stays async", ask(nodes[1].port, "INFO", "lww"))
        for node in nodes[2], nodes[0]:
            stop(node)
            node.orreryd = NEW
            node.start("--replication", "lww")
    write_at_each(nodes, wanted, f"{name}: the members change to lww, and all take writes")
    end_children()


def main():
    if not shutil.which("redis-cli"):
        skip("redis-cli is not installed")
    source, old = old_program()
    try:
        check_files(source)
        check_folder(old)
        check_compressed_folder(old, "lz4")
        check_compressed_folder(old, "zstd")
        upgrade(old)
        end_children()
        keep_called_off_keys(old)
        if VERSION == "0.2.0":
            keep_writes_after_a_torn_command(old)
            switch_to_raft(old)
            end_children()
            reuse_emptied_hashes(old)
        if VERSION != "0.1.0":
            change_to_lww(old, "old-primary", 0)
            change_to_lww(old, "new-primary", 1)
            upgrade_lww(old)
    finally:
        end_children()
        children.clear()
    shutil.rmtree(WORK, ignore_errors=True)
    finish()


main()
