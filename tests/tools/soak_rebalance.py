#!/usr/bin/env python3
"""`orrery rebalance` on Redis and Valkey under writes, kills and failovers. Every key is compared after each round.

    soak_rebalance.py ORRERY [--rounds N] [--seed N] [--fault NAME] [redis7|valkey9|redis8]...        about 2 s a round

A round fills a few slots with keys of all types, adds keys that stay to each shard, starts the tool, and injects one fault when a random part of the data
has arrived. Then it repeats the command, as an operator would, until the exit code is 0. A seed fixes the choices of a
round, but not its timing.

A key that ends wrong is the tool's fault, unless the test itself has seen one of these causes:

    unreplicated   a killed primary had the only copy of the key, or had acknowledged a write that its replica lacked;
                   or the successor's log shows that it had only a part of an import whose slots it inherited
    revived        a client deleted the key after a failover, at a primary that did not know of the open slot
    deposed        a killed primary came back with old data and took its shard back by itself, as its log shows
    trimmed        a new primary of Redis 8 deleted the keys of a slot that its shard was importing, as its log shows
    contested      a client wrote the key in that situation, so that two primaries had it, and the tool asked for --keep
    dangling       a stream lacks only the pending ids of deleted entries, which Valkey's own migration drops

The tool must name the slots of the first four in `unsure_slots`, except for writes that any failover loses. If a key
is gone that no client has touched, a run must also end with 1 and `missing_keys`. A node can depose its successor after the
run, so the warning not to restart that node counts, too. Streams need a note before the run.
"""
import argparse
import collections
import json
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import threading
import time

from rigs import peers
from rigs.checks import check, failures, finish, note
from rigs.live_cluster import slot_of
from rigs.live_nodes import children, spawn
from rigs.resp import Refused
from rigs.peer_values import for_key, makers, read_all

FAULTS = ["none", "kill-tool", "interrupt-tool", "second-tool", "drop-connections", "fail-over-source", "fail-over-target",
          "kill-source", "kill-target", "kill-source-ahead", "kill-target-ahead"]
MOVED_SLOTS = 12
CROWD = 1200  # keys in one of those slots
CROWD_VALUE = "v" * 100
STAYING_KEYS = 20  # on each shard
WRITTEN_KEYS = 40  # of each of two types
RUNS_MAX = 6
TAGS = {slot_of(str(number)): f"{{{number}}}" for number in range(110000)}

Write = collections.namedtuple("Write", "key value port")  # The port is None without an acknowledgement.


class Writer(threading.Thread):
    """Adds fields to hashes, and sets and deletes strings. Every write may be repeated without harm."""

    def __init__(self, cluster, keys, seed):
        super().__init__(daemon=True)
        self.client, self.keys, self.random = cluster.client(), keys, random.Random(seed)
        self.writes = []
        self.ending = threading.Event()
        self.start()

    def run(self):
        while not self.ending.wait(0.004):
            key, value = self.random.choice(self.keys), b"%d" % len(self.writes)
            words = ("HSET", key, value, 1) if "growing" in key else self.random.choice([("SET", key, value), ("DEL", key)])
            try:
                self.client.run(key, *words, patience=0.05)
                port = next(port for port, connection in self.client.connections.items() if connection is self.client.last)
            except Refused:
                port = None
                self.ending.wait(0.1)
            self.writes.append(Write(key, None if words[0] == "DEL" else value, port))

    def end(self):
        self.ending.set()
        self.join()


def fits(before, writes, found):
    """Tells whether a key can have the value `found` after these writes."""
    if not writes:
        return found == before
    if before[0] == b"hash":
        certain = {*before[1], *(write.value for write in writes if write.port)}
        return found is not None and certain <= set(found[1]) <= certain | {write.value for write in writes}
    possible = {before[1]}
    for write in writes:
        possible = {write.value} if write.port else possible | {write.value}
    return (found and found[1]) in possible


def without_dangling(value):
    if value[0] != b"stream":
        return value
    entries, last, added, groups = value[1]
    groups = [(name, delivered, [row for row in pending if row[0] in dict(entries)], consumers) for name, delivered, pending, consumers in groups]
    return (value[0], (entries, last, added, groups), *value[2:])


def primary_of(shard):
    return next(server for server in shard if server.is_running() and server.is_primary())


def has_deposed_by_itself(server):
    """A restarted server wins by an epoch that its successor had not heard of, or by a collision. The tool must prevent
    the other ways: its own commands, and the end of an import that Valkey finds in its nodes.conf."""
    with open(server.log, encoding="latin-1") as log:
        since_start = log.read().rsplit("Server initialized", 1)[1]
    first = re.search("no longer being imported|configEpoch collision|New configEpoch", since_start)
    return server.is_primary() and (not first or first.group() == "configEpoch collision")


class Round:
    def __init__(self, orrery, cluster, seed, fault):
        self.orrery, self.cluster, self.seed = orrery, cluster, seed
        self.random = random.Random(seed)
        self.fault = fault or FAULTS[seed % len(FAULTS)]
        self.method = self.random.choice(["auto", "keys"])
        self.databases = [0, 2] if cluster.kind == "valkey9" and self.random.random() < 0.4 else [0]
        self.shards = self.random.sample([cluster.servers[number::3] for number in range(3)], 3)  # source, target, bystander
        self.counts = [len(primary_of(shard).slots()) + change for shard, change in zip(self.shards, (-MOVED_SLOTS, MOVED_SLOTS, 0))]
        self.runs, self.story, self.problems = [], [], []
        self.unsure, self.unreplicated, self.contested = set(), set(), set()
        self.doubted = None  # the port of a killed primary, and the first write that its replica may lack
        self.log_sizes = {server: os.path.getsize(server.log) for server in self.shards[1]}
        self.trimmed, self.inherited = set(), set()
        self.restarted = None
        self.injected = self.failed_over = self.deposed = self.alarmed = False

    def goal(self):
        weights = ",".join(f"{primary_of(shard)}={count}" for shard, count in zip(self.shards, self.counts))
        return ["--json", "--threshold", "0", "--weights", weights, str(primary_of(self.random.choice(self.shards)))]

    def start_tool(self, *words):
        command = [self.orrery, "rebalance", "--yes", "-s", "immediate", "--method", self.method, *words, *self.goal()]
        spawn(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        return children[-1]

    def await_tool(self, run):
        out, err = run.communicate(timeout=300)
        self.story.append(f"exit code {run.returncode}: {err}")
        said = json.loads(out) if out else {}
        self.unsure |= {slot for first, last in said.get("unsure_slots", []) for slot in range(first, last + 1)}
        self.alarmed |= run.returncode == 1 and said.get("missing_keys", 0) > 0
        if run.returncode < 0 and -run.returncode not in (signal.SIGKILL, signal.SIGINT):
            self.problems.append("the tool crashed")
        return run.returncode

    def names(self, servers):
        return collections.Counter((db, key.decode()) for server in servers for db in self.databases for key in server.must("KEYS", "*", db=db))

    def values(self):
        return {(db, key): value for server in self.cluster.primaries() for db in self.databases for key, value in read_all(server, db).items()}

    def fill(self):
        """Fills the slots that will move, and returns the keys for the writer."""
        for server in self.cluster.primaries():
            server.must("FLUSHALL")
        plan = json.loads(subprocess.check_output([self.orrery, "plan", *self.goal()]))
        tags = [TAGS[slot] for move in plan["moves"] for slot in range(move["first"], move["last"] + 1)]
        self.exposed = set(map(slot_of, tags))  # These slots and those of a killed primary suffer if it deposes its successor.
        crowded = self.random.choice(tags)
        for server in self.cluster.primaries():
            staying = [TAGS[slot] for slot in server.slots() if slot in TAGS and TAGS[slot] not in tags]
            self.cluster.fill(("SET", f"{tag}staying", tag) for tag in self.random.sample(staying, STAYING_KEYS))
        for db in self.databases:
            commands = [("SET", f"{crowded}crowd{number}", f"{number}{CROWD_VALUE}") for number in range(CROWD // len(self.databases))]
            for size in (3, 150):
                for sort, maker in makers(self.cluster.kind, size).items():
                    commands += for_key(maker, f"{self.random.choice(tags)}{sort}{size}")
            refused = [answer for answer in primary_of(self.shards[0]).ask_all(commands, db) if isinstance(answer, Refused)]
            assert not refused, refused[0]
        written = [f"{self.random.choice([crowded, self.random.choice(tags)])}{sort}{number}"
                   for sort in ("growing", "changing") for number in range(WRITTEN_KEYS)]
        self.cluster.fill(("HSET", key, "first", 1) if "growing" in key else ("SET", key, "first") for key in written)
        self.cluster.catch_up()
        return written

    def run_until_fault(self):
        """Starts the tool, and freezes it when the target has received a random amount. Returns False if it ends before."""
        self.target = primary_of(self.shards[1])
        connection = self.target.connect()

        def received():
            stats = connection.ask("INFO", "commandstats")
            return sum(map(int, re.findall(rb"cmdstat_(?:restore[-a-z]*|set):calls=(\d+)", stats)))

        enough = received() + self.random.randrange(50, CROWD)
        self.runs.append(self.start_tool("--concurrent", str(self.random.choice([1, 4, MOVED_SLOTS]))))
        while self.runs[0].poll() is None and received() < enough:
            time.sleep(0.002)
        return self.freeze_tool()

    def signal_tool(self, number):
        self.runs[0].send_signal(number)
        return self.runs[0].poll() is None

    def freeze_tool(self):
        """Returns False if all slots have arrived: the tool may have verified them, and cannot know of a later fault."""
        return self.signal_tool(signal.SIGSTOP) and len(self.target.slots()) < self.counts[1]

    def kill_primary(self, primary, replica):
        """With a fault "-ahead" the replica is cut off a moment earlier, while the tool goes on."""
        acknowledged = [number for number, write in enumerate(self.writer.writes) if write.port == primary.port]
        offset = int(primary.info("replication")["master_repl_offset"])
        peers.until(lambda: replica.must("ROLE")[4] >= offset, "the replica has the writes so far")
        if self.fault.endswith("ahead"):
            replica.process.send_signal(signal.SIGSTOP)
            primary.must("CLIENT", "KILL", "TYPE", "replica")
            self.signal_tool(signal.SIGCONT)
            time.sleep(self.random.uniform(0, 0.01))
            self.injected = self.freeze_tool()
        if self.injected:
            self.exposed.update(primary.slots())
            primary.kill()
        replica.process.send_signal(signal.SIGCONT)
        if not self.injected:
            return
        self.doubted = (primary.port, max(acknowledged, default=-1) + 1)
        survivors = [replica if replica in shard else primary_of(shard) for shard in self.shards]
        if primary is self.target:
            self.unreplicated = set(self.before) - set(self.names(survivors))
        if self.random.random() < 0.5:
            self.signal_tool(signal.SIGCONT)
        self.cluster.fail_over(replica, "FORCE")
        if primary is self.target:
            self.inherited = self.cut_imports(replica) & set(replica.slots())
        primary.start()
        self.restarted = primary

    def cut_imports(self, replica):
        """Returns the slots of the imports that a Valkey replica had not received to their end when it took over."""
        with open(replica.log, encoding="latin-1") as log:
            log.seek(self.log_sizes[replica])
            ranges = re.findall(r"slots: (\d+)-(\d+)} state transition: occurring-on-primary -> cleaning-up", log.read())
        return {slot for first, last in ranges for slot in range(int(first), int(last) + 1)}

    def change_primary(self):
        shard = self.shards["target" in self.fault]
        primary = primary_of(shard)
        replica = shard[shard[0] is primary]
        if self.fault.startswith("kill"):
            self.kill_primary(primary, replica)
        else:
            peers.wait_for(self.cluster.is_settled, 2)  # Voters refuse a replica with an old map, and it then waits long.
            self.cluster.fail_over(replica)
        self.failed_over = self.injected
        time.sleep(self.random.uniform(0, 0.3))  # Clients write at the new primary before the tool goes on.

    def inject(self):
        if self.fault in ("kill-tool", "interrupt-tool"):
            self.signal_tool(signal.SIGKILL if self.fault == "kill-tool" else signal.SIGINT)
        elif self.fault == "second-tool":
            self.runs.append(self.start_tool())
            peers.wait_for(lambda: self.runs[1].poll() is not None, self.random.uniform(0, 0.5))
        elif self.fault == "drop-connections":
            primary_of(self.random.choice(self.shards[:2])).must("CLIENT", "KILL", "TYPE", "normal")
        elif self.fault != "none":
            self.change_primary()

    def finish_moves(self, code):
        self.cluster.settle()
        allowed = []
        while code != 0 and len(self.story) < RUNS_MAX:
            if self.failed_over and "--allow stray-keys" in self.story[-1]:
                allowed = ["--allow", "stray-keys"]
            asks = "--keep" in self.story[-1]
            if asks:
                self.contested |= {name for name, count in self.names(self.cluster.primaries()).items() if count > 1}
            code = self.await_tool(self.start_tool(*allowed, *(["--keep", self.random.choice(["source", "target"])] if asks else [])))
            self.cluster.settle()
        if code != 0:
            self.problems.append("the tool does not finish")
        self.deposed = self.restarted and has_deposed_by_itself(self.restarted)
        if not self.deposed and [len(primary_of(shard).slots()) for shard in self.shards] != self.counts:
            self.problems.append("slots are not where the plan wanted them")
        if any(server.open_slots() for server in self.cluster.primaries()):
            self.problems.append("slots are open")

    def cause_of(self, name, writes, found):
        """Returns how the server itself has spoilt a key, or None. `writes` maps the numbers of its writes to them."""
        reported = "" if slot_of(name[1]) in self.unsure and (writes or self.alarmed) else " and not reported"
        if name not in self.before:
            return None
        if (self.cluster.kind, self.method) == ("valkey9", "auto") and not writes and found == without_dangling(self.before[name]):
            return "dangling" if "pending entries" in "".join(self.story) else "dangling and not reported"
        if not self.failed_over:
            return None
        if self.deposed and slot_of(name[1]) in self.exposed:
            return "deposed" + ("" if f"if {self.restarted} is down, do not restart" in "".join(self.story) else reported)
        if self.doubted:
            port, first = self.doubted
            writes = {number: write._replace(port=None) if write.port == port and number >= first else write for number, write in writes.items()}
            if fits(self.before[name], writes.values(), found):
                return "unreplicated"
        if slot_of(name[1]) in self.inherited and found:
            ports = [server.port for server in self.shards[0]]
            if fits(self.before[name], [write._replace(port=None) if write.port in ports else write for write in writes.values()], found):
                return "unreplicated" + reported
        if name in self.unreplicated and (found is None or "growing" in name[1]):
            return "unreplicated" + reported
        if slot_of(name[1]) in self.trimmed and (found is None or "growing" in name[1]):
            return "trimmed" + reported
        if writes and found and name in self.contested:
            return "contested"
        if writes and found and fits(self.before[name], writes.values(), None):
            return "revived" + reported
        return None

    def find_trimmed(self):
        for server, size in self.log_sizes.items():
            with open(server.log, encoding="latin-1") as log:
                log.seek(size)
                lists = re.findall("do not belong to this node.* in slots: (.*)", log.read())
            self.trimmed |= {slot for first, last in re.findall(r"(\d+)-(\d+)", " ".join(lists)) for slot in range(int(first), int(last) + 1)}

    def compare(self):
        if self.method == "keys":
            self.find_trimmed()
        after, writes, causes = self.values(), collections.defaultdict(dict), collections.Counter()
        for number, write in enumerate(self.writer.writes):
            writes[0, write.key][number] = write
        if self.cluster.key_count() != len(after):
            self.problems.append("primaries have keys outside of their slots")
        for name in sorted({*self.before, *after}):
            if not fits(self.before.get(name), writes[name].values(), after.get(name)):
                cause = self.cause_of(name, writes[name], after.get(name)) or "spoilt by the tool"
                causes[cause] += 1
                if cause not in ("unreplicated", "revived", "deposed", "trimmed", "contested", "dangling") and causes[cause] <= 2:
                    self.problems.append(f"{name} in slot {slot_of(name[1])} is {cause}: {after.get(name)!s:.150} "
                                         f"after {[write[1:] for write in writes[name].values()][-5:]}")
        return causes

    def regroup(self):
        """A restarted source follows the node that it sees taking its last slot, which may be in another shard."""
        for shard in self.shards:
            primary = primary_of(shard)
            replica = shard[shard[0] is primary]
            if replica.view()[replica.id][3] != primary.id:
                self.cluster.replicate(replica, primary)
                self.cluster.settle()

    def play(self):
        self.regroup()
        written = self.fill()
        self.before = self.values()
        self.writer = Writer(self.cluster, written, self.seed)
        try:
            self.injected = self.run_until_fault()
            if self.injected:
                self.inject()
            self.signal_tool(signal.SIGCONT)
            codes = [self.await_tool(run) for run in self.runs]
            if not self.failed_over:
                self.finish_moves(codes[0])
        finally:
            self.writer.end()
        if self.failed_over:
            self.finish_moves(codes[0])  # Without writes, no key becomes contested after the test has looked.
        return self.compare()


def soak(options, kind):
    # The test orders every failover itself, so that a busy machine causes none.
    words = ["--cluster-node-timeout", 3000, "--cluster-replica-no-failover", "yes", *(["--cluster-databases", 4] if kind == "valkey9" else [])]
    cluster, totals = None, collections.Counter()
    for seed in range(options.seed, options.seed + options.rounds):
        cluster = cluster or peers.Cluster(kind, replicas=1, words=words)
        game = Round(options.orrery, cluster, seed, options.fault)
        causes = {}
        try:
            causes = game.play()
        except (OSError, subprocess.SubprocessError) as error:
            game.problems.append(str(error))
        totals.update(causes, rounds=1, faults=int(game.injected and game.fault != "none"))
        title = f"{kind} --seed {seed}: {game.fault if game.injected else 'ended before its fault'}, method {game.method}, {len(game.story)} runs"
        if not check(not game.problems, f"{title} {dict(causes) or ''}", "\n".join(["", *dict.fromkeys(game.story), *game.problems])):
            for run in game.runs:
                run.kill()
            for server in cluster.running():
                print(server, server.id, *server.view()[server.id][2:], flush=True)
            note(f"logs: {shutil.copytree(cluster.work.name, cluster.work.name + '-failed', ignore=shutil.ignore_patterns('*.rdb'))}")
        if game.problems or game.deposed:  # A deposed shard may have split in two.
            cluster.close()
            cluster = None
        if len(failures) >= options.failures:
            break
    if cluster:
        cluster.close()
    note(f"{kind}: {dict(totals)}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("orrery")
    parser.add_argument("kinds", nargs="*", metavar="kind")
    parser.add_argument("--rounds", type=int, default=len(FAULTS), help="on each server")
    parser.add_argument("--seed", type=int, default=0, help="of the first round")
    parser.add_argument("--fault", choices=FAULTS, help="by default each in turn")
    parser.add_argument("--failures", type=int, default=5, help="stop after so many")
    options = parser.parse_intermixed_args()
    if not set(options.kinds) <= set(peers.KINDS):
        parser.error(f"the kinds are {', '.join(peers.KINDS)}")
    for kind in peers.available(*options.kinds) or sys.exit(77):
        soak(options, kind)
    finish()


main()
