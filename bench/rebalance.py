#!/usr/bin/env python3
"""Slots move from one node to another: orreryd beside Debian's redis-server, in one run. One CSV line for each move.

    all-slots   16,384 slots with 10,000 keys
    few-slots   16 slots with 1 GB in values of 1 kB
    clients     8,192 slots with 500,000 keys, by each strategy, for the latency of a client

Both servers sync an append-only file once a second. In each case a client writes to the slots that move, a thousand times
a second, before the move (idle) and during it. Processor time is that of both servers and the tool, until the tool ends.
The write pause is what the source reports. All servers listen on 127.0.0.1, and write to a temporary directory."""
import argparse
import binascii
import contextlib
import itertools
import math
import os
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from typing import Callable, Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests"))
from rigs.live_nodes import free_ports, spawn, wait_for
from rigs.resp import TextConnection

SLOTS = 16384
COLUMNS = ("case,server,tool,slots,keys,seconds,cpu_seconds,pause_p99_ms,pause_max_ms,"
           "idle_p99_us,moving_p99_us,p99_ratio,longest_write_ms")


@dataclass
class Case:
    name: str
    slots: int  # the source has these, from 0 on, and gives all of them away
    keys: int
    value_size: int
    movers: list[tuple[str, str]]  # a server, and redis-cli or a strategy of `orrery rebalance`


@dataclass
class Server:
    port: int
    pid: int
    link: TextConnection

    def cpu_seconds(self) -> float:
        with open(f"/proc/{self.pid}/stat", encoding="ascii") as stat:
            fields = stat.read().rpartition(")")[2].split()
        return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def require(holds: bool, what: str) -> None:
    if not holds:
        sys.exit(f"bench/rebalance.py: {what}")


def answers(port: int) -> bool:
    try:
        return TextConnection(port).ask("PING") == "PONG"
    except OSError:
        return False


@contextlib.contextmanager
def server(kind: str, orreryd: str, port: int) -> Iterator[Server]:
    program = [orreryd] if kind == "orreryd" else [
        kind, "--cluster-enabled", "yes", "--save", "", "--appendonly", "yes", "--auto-aof-rewrite-percentage", "0",
        "--cluster-allow-replica-migration", "no"]
    with tempfile.TemporaryDirectory(prefix="bench-rebalance-") as folder:
        words = ["--bind", "127.0.0.1", "--port", str(port), "--dir", folder, "--appendfsync", "everysec"]
        with spawn(program + words, os.devnull) as process:
            try:
                require(wait_for(lambda: answers(port), 30), f"{kind} does not start")
                yield Server(port, process.pid, TextConnection(port))
            finally:
                process.kill()


def form(source: Server, target: Server, slots: int) -> None:
    source.link.ask("CLUSTER", "ADDSLOTSRANGE", 0, slots - 1)
    if slots < SLOTS:
        target.link.ask("CLUSTER", "ADDSLOTSRANGE", slots, SLOTS - 1)
    target.link.ask("CLUSTER", "MEET", "127.0.0.1", source.port)
    require(wait_for(lambda: all(b"cluster_state:ok" in one.link.ask("CLUSTER", "INFO") and
                                 one.link.ask("CLUSTER", "NODES").count(b"master") == 2 for one in (source, target)), 60),
            "the two nodes form no cluster")


def keys_of(case: Case) -> list[bytes]:
    """Spread evenly over the slots of the source, in no order of slots."""
    tags: dict[int, int] = {}
    for tag in itertools.count():
        slot = binascii.crc_hqx(b"%d" % tag, 0) % SLOTS
        if slot < case.slots:
            tags.setdefault(slot, tag)
        if len(tags) == case.slots:
            break
    return [b"{%d}%d" % (tag, number) for number, tag in zip(range(case.keys), itertools.cycle(tags.values()))]


def fill(link: TextConnection, keys: list[bytes], value: bytes) -> None:
    for first in range(0, len(keys), 1000):
        some = keys[first:first + 1000]
        link.socket.sendall(b"".join(b"*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n" % (len(key), key, len(value), value)
                                     for key in some))
        require(all(link.read() == "OK" for _ in some), "the source refuses a write")


class Writer:
    """A cluster client. A write takes from its first request until its OK, with all redirections."""

    def __init__(self, servers: list[Server], keys: list[bytes], value: bytes) -> None:
        self.links = {one.port: TextConnection(one.port) for one in servers}
        self.owner = dict.fromkeys(keys, servers[0].port)
        self.value = value

    def write(self, key: bytes) -> None:
        port = self.owner[key]
        while (answer := self.links[port].ask("SET", key, self.value)) != "OK":
            if answer.startswith("-TRYAGAIN"):
                port = self.owner[key]
                time.sleep(0.001)
                continue
            require(answer.startswith(("-MOVED", "-ASK")), f"the client got {answer}")
            port = int(answer.rpartition(":")[2])
            if answer.startswith("-ASK"):
                self.links[port].ask("ASKING")
            else:
                self.owner[key] = port

    def times_until(self, is_over: Callable[[], bool]) -> list[float]:
        times = []
        for key in itertools.cycle(list(self.owner)):
            begun = time.perf_counter()
            self.write(key)
            times.append(time.perf_counter() - begun)
            if is_over():
                break
            time.sleep(0.001)
        return times


def p99(values: list[float]) -> float:
    return sorted(values)[math.ceil(len(values) * 0.99) - 1]


def write_pauses(source: Server) -> str:
    moves = source.link.ask("CLUSTER", "MIGRATION", "STATUS", "ALL")
    if not isinstance(moves, list) or not moves:
        return ","  # key by key, there is none
    pauses = [float(move[move.index(b"write_pause_ms") + 1]) for move in moves]
    return f"{p99(pauses):g},{max(pauses):g}"


def command_of(tool: str, orrery: str, source: Server, target: Server, slots: int) -> list[str]:
    address = f"127.0.0.1:{source.port}"
    if tool != "redis-cli":
        return [orrery, "rebalance", "--yes", "--strategy", tool, "--drain", address, address]
    giver, taker = (one.link.ask("CLUSTER", "MYID").decode() for one in (source, target))
    return [tool, "--cluster", "reshard", address, "--cluster-from", giver, "--cluster-to", taker,
            "--cluster-slots", str(slots), "--cluster-yes"]


def cpu_seconds(servers: list[Server]) -> float:
    tools = resource.getrusage(resource.RUSAGE_CHILDREN)
    return tools.ru_utime + tools.ru_stime + sum(one.cpu_seconds() for one in servers)


def measure(case: Case, kind: str, tool: str, args: argparse.Namespace) -> str:
    port = free_ports(2)
    keys = keys_of(case)
    value = os.urandom(case.value_size)
    with server(kind, args.orreryd, port) as source, server(kind, args.orreryd, port + 1) as target:
        form(source, target, case.slots)
        fill(source.link, keys, value)
        writer = Writer([source, target], keys[:100], value)
        until = time.monotonic() + args.idle
        idle = writer.times_until(lambda: time.monotonic() > until)
        idle = idle[len(idle) // 2:]  # at first the disk is busy with the keys
        cpu, begun = cpu_seconds([source, target]), time.monotonic()
        with subprocess.Popen(command_of(tool, args.orrery, source, target, case.slots), stdout=subprocess.DEVNULL) as process:
            try:
                moving = writer.times_until(lambda: process.poll() is not None)
            finally:
                process.kill()
        seconds, cpu = time.monotonic() - begun, cpu_seconds([source, target]) - cpu
        require(process.returncode == 0, f"{tool} ended with {process.returncode} on {kind}")
        require(target.link.ask("DBSIZE") == case.keys, f"after {tool}, the target of {kind} lacks keys")
        return (f"{case.name},{kind},{tool},{case.slots},{case.keys},{seconds:.2f},{cpu:.2f},{write_pauses(source)},"
                f"{p99(idle) * 1e6:.0f},{p99(moving) * 1e6:.0f},{p99(moving) / p99(idle):.2f},{max(moving) * 1e3:.1f}")


def cases(scale: float) -> list[Case]:
    speed = [("orreryd", "immediate"), ("redis-server", "redis-cli"), ("redis-server", "immediate")]
    gentle = [("orreryd", "gradual"), ("orreryd", "immediate"), ("redis-server", "redis-cli")]
    return [Case("all-slots", math.ceil(SLOTS * scale), math.ceil(10_000 * scale), 100, speed),
            Case("few-slots", 16, math.ceil(1_000_000 * scale), 1000, speed),
            Case("clients", math.ceil(SLOTS / 2 * scale), math.ceil(500_000 * scale), 100, gentle)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("orrery")
    parser.add_argument("orreryd")
    parser.add_argument("--case", choices=[case.name for case in cases(1)], help="only this one")
    parser.add_argument("--server", choices=["orreryd", "redis-server"], help="only this one")
    parser.add_argument("--scale", type=float, default=1, help="this part of the keys and slots, above 0 and at most 1")
    parser.add_argument("--idle", type=float, default=10, help="seconds of writes before each move")
    args = parser.parse_args()
    require(0 < args.scale <= 1, "--scale is above 0 and at most 1")
    require(args.server == "orreryd" or all(map(shutil.which, ["redis-server", "redis-cli"])),
            "redis-server or redis-cli is not installed")
    print(COLUMNS)
    for case in cases(args.scale):
        for kind, tool in case.movers:
            if args.case in (None, case.name) and args.server in (None, kind):
                print(measure(case, kind, tool, args), flush=True)


if __name__ == "__main__":
    main()
