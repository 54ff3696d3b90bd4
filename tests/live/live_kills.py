#!/usr/bin/env python3
"""Nodes die by kill -9 at any moment and come back, while slots move from shard to shard by the steps of
redis-cli --cluster reshard, and clients write. At most one node of a shard is dead at a time.

    live_kills.py ORRERYD [SEED [SECONDS [COORDINATION]]]    seed 1, 10 s of kills, epoch-vote: about 13 s in all;
                                                             SKIPs where redis-cli is missing

Who writes says WAIT 1 after it. What a replica has then is on two disks (`appendfsync: always`), so it is
never lost, and what was deleted so never returns. A write of which no replica said so may be there or not:
replication is `async`. At the end each slot has one owner, and no key is anywhere else. When something
does not hold, the story of the run is told; the same seed gives the same faults, not the same moments.
"""
import contextlib
import os
import random
import shutil
import signal
import sys
import tempfile
import threading
import time

from rigs import live_nodes
from rigs.checks import BEGUN, check, failures, finish, note
from rigs.live_cluster import Client, ask, cluster, is_whole, node_id, slot_of
from rigs.live_nodes import wait_for
from rigs.resp import Refused

ORRERYD = os.path.abspath(sys.argv[1])
SEED = int(sys.argv[2]) if len(sys.argv) > 2 else 1
SECONDS = float(sys.argv[3]) if len(sys.argv) > 3 else 10
COORDINATION = sys.argv[4] if len(sys.argv) > 4 else "epoch-vote"
WORK = tempfile.mkdtemp(prefix="kills-")
SHARES = {"a": "0-5460", "b": "5461-10922", "c": "10923-16383", "d": None}
TAGS = [f"t{i}" for i in range(16)]  # keys live in their slots, and these move
WRITERS = 8
MOVERS = 3
PATIENCE = 0.5  # seconds a client asks for the owner of a key, which may be dead
story = []  # of what was done to the cluster, for who looks for the cause


def tell(text):
    story.append(f"{time.monotonic() - BEGUN:8.3f}s {text}")


class Hand(threading.Thread):
    """Does one thing after the other until it is told to stop, or something happens that never should."""

    def __init__(self, name):
        super().__init__(name=name, daemon=True)
        self.luck = random.Random(f"{SEED} {name}")
        self.going = True
        self.dead = None

    def run(self):
        try:
            while self.going:
                self.step()
        except Exception as error:  # pylint: disable=broad-except
            self.dead = f"{self.name}: {error!r}"

    def step(self):
        raise NotImplementedError


class Shard:
    def __init__(self, name):
        words = ["--cluster", "kills", "--shard", name, "--appendfsync", "always",
                 "--require-full-coverage", "no", "--coordination", COORDINATION]
        slots = ["--slots", SHARES[name]] if SHARES[name] else []
        self.name = name
        self.nodes = [live_nodes.Node(ORRERYD, WORK, f"{name}{i}", [*role, *words], node_timeout="2s")
                      for i, role in enumerate((slots, ["--role", "replica"]))]
        self.dead = None

    def primary(self):
        """(port, the slots that it says are its own) of the node that leads, as far as one can see."""
        found = []
        for node in self.nodes:
            if node is not self.dead:
                lines = ask(node.port, "CLUSTER", "NODES").decode().splitlines()
                words = next(line for line in lines if "myself" in line).split()
                if "master" in words[2]:
                    found.append((int(words[6]), node.port, [word for word in words[8:] if word[0] != "["]))
        if not found:
            raise Refused(f"shard {self.name} has no primary")
        return max(found)[1:]


def owner_of(shards, slot):
    for shard in shards:
        for part in shard.primary()[1]:
            first, _, last = part.partition("-")
            if int(first) <= slot <= int(last or first):
                return shard
    raise Refused(f"nobody says that slot {slot} is its own")


# --- clients


def text_of(value):
    """Of some values, 200 KB, which go to other nodes in pieces."""
    return b"%d" % value + b"." * (200000 if value % 30 == 0 else 0)


class Writer(Hand):
    """Writes and deletes keys of its own, strings and hashes, and knows what each of them may be."""

    def __init__(self, number, ports, quiet):
        super().__init__(f"writer {number}")
        self.client = Client(ports)
        self.quiet = {tag: locks[number] for tag, locks in quiet.items()}
        self.may_be = {f"{{{tag}}}{number}{kind}": [None] for tag in TAGS for kind in ("string", "hash")}
        self.names = list(self.may_be)
        self.wrong = []
        self.value = self.count = self.sure = 0

    def write(self, name, value):
        self.may_be[name].append(value)
        if value is None:
            words = ("DEL", name)
        elif name.endswith("hash"):
            words = ("HSET", name, "f", text_of(value), "g", value)
        else:
            words = ("SET", name, text_of(value))
        self.client.run(name, *words, patience=PATIENCE)
        self.count += 1
        if self.client.copies(50) >= 1:
            self.may_be[name] = [value]
            self.sure += 1

    def read(self, name, patience=PATIENCE):
        words = ("HMGET", name, "f", "g") if name.endswith("hash") else ("GET", name)
        answer = self.client.run(name, *words, patience=patience)
        text, number = answer if name.endswith("hash") else (answer, answer and answer.rstrip(b"."))
        back = number and int(number)
        if text != (number and text_of(back)):
            back = "broken"
        if back not in self.may_be[name]:
            text = f"{name} is {back}, not one of {self.may_be[name]}"
            tell(text)
            self.wrong.append(text)
            self.may_be[name].append(back)  # told once
        return back

    def step(self):
        name = self.luck.choice(self.names)
        self.value += 1
        with self.quiet[name[1:name.index("}")]]:
            try:
                self.read(name)
                self.write(name, None if self.luck.random() < 0.3 else self.value)
            except Refused as error:
                tell(f"{name}: a client gave up: {error}")


# --- the operator


class Mover(Hand):
    """Moves slots as redis-cli does. What fails half-way is said again, or undone; some moves are left as they are,
    as if the tool had died."""

    def __init__(self, number, shards, quiet):
        super().__init__(f"mover {number}")
        self.shards = shards
        self.quiet = quiet
        self.tags = TAGS[number::MOVERS]
        self.open = {}  # tag -> (from, to), of moves that are not over
        self.done = self.undone = self.interrupted = 0

    def say(self, port, *words):
        answer = ask(port, *words)
        if isinstance(answer, Refused):
            raise Refused(f"{port} {' '.join(map(str, words[:4]))}: {answer}")
        return answer

    def carry(self, slot, source, target):
        while keys := self.say(source, "CLUSTER", "GETKEYSINSLOT", slot, 2):
            self.say(source, "MIGRATE", "127.0.0.1", target, "", 0, 2000, "KEYS", *keys)
            if self.luck.random() < 0.03:
                raise Refused("the tool died")

    def move(self, tag, shard, to):
        slot = slot_of(tag)
        source, target = shard.primary()[0], to.primary()[0]
        if owner_of(self.shards, slot) is shard:
            self.say(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", node_id(source))
            self.say(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", node_id(target))
            self.carry(slot, source, target)
        for port in (target, source):
            self.say(port, "CLUSTER", "SETSLOT", slot, "NODE", node_id(target))
        self.done += 1

    def undo(self, tag, shard, to):
        """Keys go back. Redis has no steps for that which clients would not see, so those of the slot wait."""
        slot = slot_of(tag)
        with contextlib.ExitStack() as stack:
            for lock in self.quiet[tag]:
                stack.enter_context(lock)
            source, target = shard.primary()[0], to.primary()[0]
            if owner_of(self.shards, slot) is shard:
                self.carry(slot, target, source)
                for port in (target, source):
                    self.say(port, "CLUSTER", "SETSLOT", slot, "STABLE")
        self.undone += 1

    def step(self):
        tag = self.luck.choice(list(self.open) if self.open and self.luck.random() < 0.7 else self.tags)
        what = self.undo if tag in self.open and self.luck.random() < 0.3 else self.move
        try:
            if tag not in self.open:
                shard = owner_of(self.shards, slot_of(tag))
                self.open[tag] = (shard, self.luck.choice([one for one in self.shards if one is not shard]))
            shard, to = self.open[tag]
            tell(f"{what.__name__} slot {slot_of(tag)} {tag} from {shard.name} to {to.name}")
            what(tag, shard, to)
            del self.open[tag]
            tell(f"{what.__name__} slot {slot_of(tag)}: done")
        except (OSError, Refused) as error:
            self.interrupted += 1
            tell(f"slot {slot_of(tag)}: {error}")
            time.sleep(0.05)


# --- the scenes


def form(shards):
    nodes = [node for shard in shards for node in shard.nodes]
    for node in nodes:
        node.words += ["--seeds", *[f"127.0.0.1:{seed.port}@{seed.bus}" for seed in nodes]]
        node.start()
    return check(wait_for(lambda: are_well(nodes), 40), f"{len(nodes)} nodes form a cluster, seed={SEED}")


def are_well(nodes):
    return all(b"cluster_state:ok" in ask(node.port, "CLUSTER", "INFO") and
               ask(node.port, "CLUSTER", "NODES").count(b" connected") == len(nodes) and
               (b"role:master" in (info := ask(node.port, "INFO", "replication")) or b"master_link_status:up" in info)
               for node in nodes)


def strike(shard, luck):
    """Kills a node, mostly the primary, and perhaps while the other is slow and lags behind."""
    victim, other = luck.sample(shard.nodes, 2)
    with contextlib.suppress(OSError, Refused):
        if luck.random() < 0.6 and shard.primary()[0] == other.port:
            victim, other = other, victim
    pause = luck.choice((0, 0, 0.01, 0.1))
    if pause:
        other.process.send_signal(signal.SIGSTOP)
        time.sleep(pause)
    shard.dead = victim
    victim.process.kill()
    victim.process.wait()
    if pause:
        other.process.send_signal(signal.SIGCONT)
    tell(f"killed {os.path.basename(victim.directory)} {victim.port}, the other was slow for {pause} s")


def kill_and_start(shards):
    """Each shard loses a node now and then; when the next one dies the last may still be copying."""
    luck = random.Random(f"{SEED} kills")
    until = time.monotonic() + SECONDS
    back_at = {}
    kills = 0
    while time.monotonic() < until or back_at:
        time.sleep(luck.choice((0.01, 0.1, 0.3, 0.6)))
        shard = luck.choice(shards)
        if shard.dead is None and len(back_at) < 2 and time.monotonic() < until:
            strike(shard, luck)
            back_at[shard] = time.monotonic() + luck.choice((0, 0.2, 1, 2))
            kills += 1
        for shard in [one for one, at in back_at.items() if time.monotonic() >= at]:
            shard.dead.start()
            tell(f"started {os.path.basename(shard.dead.directory)}")
            wait_for(lambda: ask(shard.dead.port, "PING") == b"PONG", 10)
            shard.dead = None
            del back_at[shard]
    return kills


def strays(shards):
    """Keys where their slot is not, and the number of all."""
    found, total = [], 0
    for shard in shards:
        port, _ = shard.primary()
        total += ask(port, "DBSIZE")
        for tag in TAGS:
            keys = ask(port, "CLUSTER", "GETKEYSINSLOT", slot_of(tag), 100)
            if keys and owner_of(shards, slot_of(tag)) is not shard:
                found.append((shard.name, tag, keys))
    return found, total


def look_at_the_end(shards, writers):
    nodes = [node for shard in shards for node in shard.nodes]
    port = nodes[0].port
    if not check(wait_for(lambda: are_well(nodes), 40), "all are back, and replicas have their primaries",
                 [(os.path.basename(node.directory), node.process.poll()) for node in nodes]):
        return
    text = ""
    if not wait_for(lambda: is_whole(port), 2):
        text = cluster("fix", f"127.0.0.1:{port}", "--cluster-yes")[1]
    check(wait_for(lambda: is_whole(port), 20), f"every slot has one owner{', after fix' if text else ''}", text)
    there = sum(writer.read(name, 30) is not None for writer in writers for name in writer.names)
    wrong = [text for writer in writers for text in writer.wrong]
    check(not wrong, f"{sum(writer.sure for writer in writers)} writes were at two nodes: none is lost, and nothing "
          f"deleted came back, {there} keys", (len(wrong), wrong[:8]))
    check(wait_for(lambda: strays(shards) == ([], there), 10), "no key is in two places", strays(shards))


def main():
    if shutil.which("redis-cli") is None:
        print("SKIP: redis-cli (package redis-tools) is not installed")
        sys.exit(77)
    shards = [Shard(name) for name in SHARES]
    if not form(shards):
        return
    quiet = {tag: [threading.Lock() for _ in range(WRITERS)] for tag in TAGS}
    ports = [node.port for shard in shards for node in shard.nodes]
    writers = [Writer(number, ports, quiet) for number in range(WRITERS)]
    movers = [Mover(number, shards, quiet) for number in range(MOVERS)]
    hands = [*movers, *writers]
    for hand in hands:
        hand.start()
    kills = kill_and_start(shards)
    for hand in hands:
        hand.going = False
    for hand in hands:
        hand.join(60)
    stuck = [hand.dead or hand.name for hand in hands if hand.dead or hand.is_alive()]
    check(not stuck, f"{kills} nodes were killed", stuck)
    note(f"({sum(writer.count for writer in writers)} writes; moves: {sum(mover.done for mover in movers)} done, "
         f"{sum(mover.undone for mover in movers)} undone, {sum(mover.interrupted for mover in movers)} interruptions)")
    look_at_the_end(shards, writers)


try:
    main()
finally:
    live_nodes.end_children()
    if failures:
        print("\n".join(story))
    shutil.rmtree(WORK, ignore_errors=True)
    note(f"seed={SEED}")
finish()
