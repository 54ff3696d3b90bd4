#!/usr/bin/env python3
"""`orrery rebalance` where servers move ranges of slots by themselves, in both dialects: what it asks for, what it does when
they fail, and that it takes up what an earlier run asked for.

    cli_rebalance.py ORRERY          about 3 s
"""
import datetime
import json
import os
import signal
import subprocess
import sys
import time

from rigs.checks import check, finish
from rigs.live_nodes import free_ports, wait_for
from rigs.moving_servers import Servers

ORRERY = os.path.abspath(sys.argv[1])


def begin(servers, *words):
    return subprocess.Popen([ORRERY, "rebalance", "--yes", "--json", *words, f"127.0.0.1:{servers.ports[0]}"], stdout=subprocess.PIPE,
                            stderr=subprocess.PIPE, text=True)


def ended(process, code, text):
    out, err = process.communicate(timeout=30)
    check(process.returncode == code, text, process.returncode, out, err)
    return json.loads(out), err


def servers_of(dialect, **more):
    first = free_ports(4)
    return Servers(dialect, range(first, first + 4), **more)


def moves(dialect):
    servers = servers_of(dialect, failures=2)
    said, _ = ended(begin(servers, "-s", "immediate"), 0, f"{dialect}: the servers move the slots")
    orders = [words for words in servers.asked if ("MIGRATESLOTS" in words or "IMPORT" in words) and "-1" not in words]
    check(servers.owner.count(servers.ports[3]) == 4096 and said["moved_slots"] == 4096, f"{dialect}: all of them", said)
    check(5 <= len(orders) <= 9 and not any("SETSLOT" in words for words in servers.asked), f"{dialect}: in a few ranges", orders)
    check(said["failures"]["target full"] == 2 and said["retries"] == 2 and "OOM" in said["last_reason"],
          f"{dialect}: those that failed are tried again", said)


def takes_up(dialect):
    servers = servers_of(dialect)
    first = begin(servers, "-s", "immediate", "--concurrent", "100")
    wait_for(lambda: servers.tasks, 10)
    first.kill()
    first.wait()
    known = servers.tasks[0].id
    said, _ = ended(begin(servers, "-s", "immediate"), 0, f"{dialect}: a second run")
    orders = [task for task in servers.tasks if task.range[0] == next(t for t in servers.tasks if t.id == known).range[0]]
    check(len(orders) == 1 and servers.owner.count(servers.ports[3]) == 4096, f"{dialect}: waits for the moves of the first", said)


def out_of_touch():
    for number in (0, 3):
        servers = servers_of("redis")
        servers.down = servers.ports[number]
        _, err = ended(begin(servers, "-s", "immediate", "--retries", "1"), 1, "a node whose cluster_state is not ok")
        check("cluster_state" in err and all(servers.down not in (task.source, task.target) for task in servers.tasks), "takes no part", err)


def new_replica():
    """One node has not heard yet that a new node has become a replica, and shows it as a primary with the greatest epoch."""
    servers = servers_of("redis")
    port = free_ports(1)
    replica = f"{'a' * 40} 127.0.0.1:{port}@{port + 10000}"
    servers.more_lines = {known: f"{replica} slave {servers.ids[servers.ports[1]]} 0 0 1 connected\n" for known in servers.ports}
    servers.more_lines[servers.ports[2]] = f"{replica} master - 0 0 9 connected\n"
    said, err = ended(begin(servers, "-s", "immediate"), 0, "a view that does not know of a new replica")
    check("has taken over" not in err and said["moved_slots"] == 4096, "is no sign of a failover", said, err)


def windows():
    servers = servers_of("valkey")
    now = datetime.datetime.now(datetime.timezone.utc)
    hours = [(now + datetime.timedelta(hours=hour)).strftime("%H:%M") for hour in (-2, -1, 1)]
    off_peak = ["-s", "off-peak", "--p99", "0", "--time-zone", "UTC", "--window"]
    closed = begin(servers, *off_peak, f"{hours[0]}-{hours[1]}")
    wait_for(lambda: "PING" in servers.asked, 10)
    time.sleep(1)
    closed.send_signal(signal.SIGINT)
    said, err = ended(closed, 130, "off-peak: outside of its window")
    check(said["moved_slots"] == 0 and not servers.tasks and "the same command goes on" in err, "off-peak: nothing moves", said, err)
    said, _ = ended(begin(servers, *off_peak, f"{hours[1]}-{hours[2]}"), 0, "off-peak: within its window")
    check(said["moved_slots"] == 4096, "off-peak: all move", said)


for name in ("valkey", "redis"):
    moves(name)
    takes_up(name)
out_of_touch()
new_replica()
windows()
finish()
