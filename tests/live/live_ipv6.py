#!/usr/bin/env python3
"""A cluster on an IPv6 address, made by redis-cli: every command takes such an address, and every text has it in
the one form of RFC 5952.

    live_ipv6.py ORRERYD        six nodes, redis-cli, about 10 s
"""
import os
import re
import socket
import subprocess
import sys
import tempfile

from rigs.checks import check, finish
from rigs.live_nodes import end_children, free_ports, spawn, wait_for

ORRERYD = os.path.abspath(sys.argv[1])
FIRST = free_ports(6)
PORTS = range(FIRST, FIRST + 6)


def cli(port, *words):
    done = subprocess.run(["redis-cli", "-h", "::1", "-p", str(port), *map(str, words)], capture_output=True, text=True, timeout=60)
    return (done.stdout + done.stderr).strip()


def start(folder, port):
    spawn([ORRERYD, "--port", port, "--bind", "::1", "--dir", os.path.join(folder, str(port)), "--node-timeout", "2s"],
          os.path.join(folder, f"{port}.log"))


def migrate():
    """A slot moves as redis-cli moves it, key by key."""
    ids = [cli(port, "cluster", "myid") for port in PORTS]
    key, slot = "b", 3300
    owner = next(port for port in PORTS if cli(port, "set", key, 1) == "OK")
    other = next(port for port in PORTS if port != owner and "master" in cli(port, "role"))
    cli(other, "cluster", "setslot", slot, "importing", ids[owner - FIRST])
    cli(owner, "cluster", "setslot", slot, "migrating", ids[other - FIRST])
    said = cli(owner, "migrate", "::1", other, key, 0, 5000)
    check(said == "OK", "MIGRATE to an IPv6 address", said)
    said = cli(owner, "get", key)
    check(said == f"ASK {slot} ::1:{other}", "ASK names it", said)
    replica = next(port for port in PORTS if "slave" in cli(port, "role"))
    said = cli(owner, "cluster", "setslot", slot, "node", ids[replica - FIRST])
    check("Target node is not a master" in said, "a replica is given no slot", said)
    for port in (other, owner):
        cli(port, "cluster", "setslot", slot, "node", ids[other - FIRST])
    said = cli(owner, "get", key)
    check(said == f"MOVED {slot} ::1:{other}", "so does MOVED", said)


def texts():
    """Wherever an address is told, it is `::1`, in brackets where Redis has them."""
    said = {" ".join(words): cli(PORTS[0], *words) for words in
            (("cluster", "nodes"), ("cluster", "slots"), ("cluster", "shards"), ("role",), ("info",), ("client", "list"), ("config", "get", "*"))}
    for command, text in said.items():
        check("::1" in text and not re.search(r"\b0:0:0", text), f"{command.upper()} has the short form", text[:600])
    check(f" laddr=[::1]:{FIRST} " in said["client list"], "CLIENT LIST has brackets", said["client list"])
    check(cli(PORTS[0], "client", "kill", "laddr", f"[::1]:{FIRST}") == "0", "and CLIENT KILL takes them")


with socket.socket(socket.AF_INET6) as probe:
    try:
        probe.bind(("::1", 0))
    except OSError as error:
        print(f"SKIP: no IPv6 here: {error}")
        sys.exit(77)
with tempfile.TemporaryDirectory() as work:
    try:
        for number in PORTS:
            start(work, number)
        check(wait_for(lambda: all(cli(port, "ping") == "PONG" for port in PORTS), 20), "six nodes listen on ::1")
        made = cli(FIRST, "--cluster", "create", *(f"::1:{port}" for port in PORTS), "--cluster-replicas", "1", "--cluster-yes")
        check("All 16384 slots covered" in made, "redis-cli --cluster create", made[-800:])
        check(wait_for(lambda: all("cluster_known_nodes:6" in cli(port, "cluster", "info") for port in PORTS), 10), "all know all")
        check(wait_for(lambda: sum("master_link_status:up" in cli(port, "info", "replication") for port in PORTS) == 3, 10), "replicas follow")
        migrate()
        texts()
    finally:
        end_children()
finish()
