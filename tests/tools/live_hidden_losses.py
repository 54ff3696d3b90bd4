#!/usr/bin/env python3
"""`orrery copy` and `orrery rebalance` notice losses of which no restart or flush tells.

    live_hidden_losses.py ORRERY ORRERYD
"""
import json
import os
import pty
import signal
import subprocess

from rigs.audit_rig import ORRERY, Cluster, need
from rigs.checks import check, finish
from rigs.live_nodes import spawn

CACHE = ("--replication", "cache", "--node-timeout", "2s", "--slow-threshold", "0")
SLOWLY = ("--keys-per-second", 500, "--p99", 0)


def fill(node, tag, count):
    words = [word for i in range(count) for word in (f"{{{tag}}}{i}", 1)]
    need(lambda: node.ask("MSET", *words) == b"OK", "keys are written")


def copy_at_prompt(giver, taker, *words):
    """Returns the waiting copy, and a function that answers yes."""
    keyboard, terminal = pty.openpty()
    process = spawn([ORRERY, "copy", giver, taker, "--timeout", "60s", *words], stdin=terminal, stdout=subprocess.PIPE)
    text = b""
    while b"[y/N]" not in text:
        more = process.stdout.read1()
        assert more, text
        text += more
    return process, lambda: os.write(keyboard, b"y\n")


def cut_until_its_slots_are_taken(cache, others):
    cache.cut_off(others)
    need(lambda: all(row[2][1] != cache.port for node in others for row in node.ask("CLUSTER", "SLOTS")), "the others take its slots")
    cache.cut_off([])


def notices_a_primary_behind_a_cut():
    giver = Cluster("orreryd", [1, 1]).servers
    old, heir, second, third = Cluster("orreryd", [2, 1, 1], "--node-timeout", "2s").servers
    fill(giver[0], "b", 100)
    fill(giver[1], "a", 1000)
    process, agree = copy_at_prompt(giver[0], second)
    third.ask("CLIENT", "PAUSE", 100000, "WRITE")  # This holds the copy at the keys of {a}.
    old.cut_off([heir, second, third])
    agree()
    need(lambda: heir.says("role:master", "INFO") and heir.ask("GET", "b") is None, "the replica takes over")
    third.ask("CLIENT", "UNPAUSE")
    text = process.communicate()[0]
    check(process.returncode != 0 or heir.ask("DBSIZE") == 100, "a copy notices that a primary was replaced behind a cut", text)


def watches_a_successor():
    giver = Cluster("orreryd", [1]).servers[0]
    old, heir = Cluster("orreryd", [2]).servers
    fill(giver, "a", 2000)
    process, agree = copy_at_prompt(giver, old, *SLOWLY)
    need(lambda: heir.ask("CLUSTER", "FAILOVER") == b"OK", "a failover begins")
    need(lambda: old.says("master_link_status:up", "INFO") and heir.says("role:master", "INFO"), "the replica takes over")
    agree()
    need(lambda: heir.ask("DBSIZE") > 0, "the copy begins")
    process.send_signal(signal.SIGSTOP)
    heir.ask("FLUSHALL")
    process.send_signal(signal.SIGCONT)
    text = process.communicate()[0]
    check(process.returncode == 1, "a copy watches a primary that took over before its first write", text)


def checks_the_members_after_the_question():
    giver = Cluster("orreryd", [1]).servers[0]
    primary, member = Cluster("orreryd", [2], "--replication", "lww").servers
    need(lambda: member.says("lww_takes_writes:1", "INFO", "lww"), "the member writes")
    giver.ask("SET", "mine", "source's")
    process, agree = copy_at_prompt(giver, primary)
    member.cut_off([primary])
    need(lambda: member.ask("SET", "mine", "client's") == b"OK", "a client writes")
    agree()
    text = process.communicate()[0]
    member.cut_off([])
    need(lambda: primary.ask("GET", "mine") == member.ask("GET", "mine"), "the members merge")
    check(member.ask("GET", "mine") == b"client's", "a copy does not start if the members were cut apart during its question", text)


def notices_a_cache_that_was_away(side):
    *others, away = Cluster("orreryd", [1, 1, 1], *CACHE).servers
    lone = Cluster("orreryd", [1]).servers[0]
    giver, taker = (away, lone) if side == "source" else (lone, away)
    fill(giver, "a", 2000)
    process = spawn([ORRERY, "copy", giver, taker, "-y", "--timeout", "60s", *SLOWLY], stdout=subprocess.PIPE)
    need(lambda: taker.ask("DBSIZE") > 0, "the copy begins")
    process.send_signal(signal.SIGSTOP)
    cut_until_its_slots_are_taken(away, others)
    need(lambda: away.ask("GET", "a") is None and away.ask("DBSIZE") == 0, "it gets them back, empty")
    process.send_signal(signal.SIGCONT)
    text = process.communicate()[0]
    check(process.returncode == 1, f"a copy notices a cache of the {side} that has lost its slots", text)


def drain_counts_the_keys_of_a_cache_that_was_away():
    cluster = Cluster("orreryd", [1, 1, 1], *CACHE)
    *others, away = cluster.servers
    for i in range(3000):
        cluster.run("SET", f"k{i}", 1)
    process = spawn([ORRERY, "rebalance", others[0], "--drain", away, "--yes", "--json", "--keys-per-second", 100, "--timeout", "60s"],
                    stdout=subprocess.PIPE)
    need(lambda: all(node.says("rebalance_state:running", "INFO", "cluster") for node in others), "the plan begins")
    cut_until_its_slots_are_taken(away, others)
    said = json.loads(process.communicate()[0].splitlines()[-1])
    lost = 3000 - sum(node.ask("DBSIZE") for node in others)
    check(lost > 0 and (process.returncode, said["missing_keys"]) == (1, lost), "a drain counts the keys of a cache that has lost its slots", lost, said)


notices_a_primary_behind_a_cut()
watches_a_successor()
checks_the_members_after_the_question()
notices_a_cache_that_was_away("source")
notices_a_cache_that_was_away("target")
drain_counts_the_keys_of_a_cache_that_was_away()
finish()
