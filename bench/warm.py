#!/usr/bin/env python3
"""Time and memory of `orrery warm` for small keys, beside `redis-cli --pipe` to each of three primaries at once.

    bench/warm.py BUILD_DIR [KEYS [ROUNDS]]

redis-cli gets a file of RESP for each node, which is made beforehand. orrery gets one CSV file, and has its default options.
Each line is the round with the least wall time. The processor time of the nodes is that of all three together.
"""
import binascii
import os
import pathlib
import subprocess
import sys
import time

BUILD = pathlib.Path(sys.argv[1])
KEYS, ROUNDS = map(int, [*sys.argv[2:], *["1000000", "3"][len(sys.argv) - 2:]])
sys.argv[1:] = [str(BUILD / "orrery"), str(BUILD / "orreryd")]
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests"))
from rigs.audit_rig import ORRERY, WORK, Cluster  # noqa: E402


def write_files() -> None:
    pipes = [open(f"{WORK}/{number}.resp", "wb") for number in range(3)]
    with open(f"{WORK}/all.csv", "wb") as table, open(f"{WORK}/tenth.csv", "wb") as tenth:
        for number in range(KEYS):
            key, value = b"key:%012d" % number, b"value:%010d" % number
            slot = binascii.crc_hqx(key, 0) % 16384
            pipes[(slot >= 16384 // 3) + (slot >= 2 * 16384 // 3)].write(b"*3\r\n$3\r\nSET\r\n$16\r\n%s\r\n$16\r\n%s\r\n" % (key, value))
            for file in (table, tenth)[:1 + (number < KEYS // 10)]:
                file.write(b"%s,%s\n" % (key, value))
    for pipe in pipes:
        pipe.close()


def node_seconds(cluster: Cluster) -> float:
    stats = [pathlib.Path(f"/proc/{server.process.pid}/stat").read_text().split() for server in cluster.servers]
    return sum(int(stat[13]) + int(stat[14]) for stat in stats) / os.sysconf("SC_CLK_TCK")


def start(name: str, cluster: Cluster) -> list[subprocess.Popen[bytes]]:
    if name == "redis-cli --pipe":
        return [subprocess.Popen(["redis-cli", "-p", str(server.port), "--pipe"], stdin=open(f"{WORK}/{number}.resp", "rb"),
                                 stdout=subprocess.DEVNULL) for number, server in enumerate(cluster.servers)]
    path = f"{WORK}/tenth.csv" if "tenth" in name else f"{WORK}/all.csv"
    return [subprocess.Popen([ORRERY, "warm", str(cluster), path, "--journal", f"{WORK}/journal"], stdout=subprocess.DEVNULL)]


def peak_kib(process: subprocess.Popen[bytes]) -> int:
    """The peak that wait4() reports includes the memory of this script before exec."""
    lines = pathlib.Path(f"/proc/{process.pid}/status").read_text().splitlines()
    return max([int(line.split()[1]) for line in lines if line.startswith("VmHWM")], default=0)


def measure(name: str) -> tuple[float, float, float, float]:
    cluster = Cluster("orreryd", [1, 1, 1])
    if "used" in name:
        cluster.servers[0].ask("SET", "{b}other", 1)  # An open connection would count as a client.
    nodes, client, begun, peak = node_seconds(cluster), sum(os.times()[2:4]), time.monotonic(), 0
    processes = start(name, cluster)
    while running := [process for process in processes if process.poll() is None]:
        peak = max(peak, peak_kib(running[0]))
        time.sleep(0.01)
    figures = (time.monotonic() - begun, sum(os.times()[2:4]) - client, node_seconds(cluster) - nodes, peak / 1024)
    keys = sum(server.ask("DBSIZE") for server in cluster.servers) - ("used" in name)
    assert keys == (KEYS // 10 if "tenth" in name else KEYS) and not any(process.returncode for process in processes), (name, keys)
    for server in cluster.servers:
        server.process.kill()
        server.process.wait()
    return figures


write_files()
NAMES = ["redis-cli --pipe", "warm", "warm a used cluster", "warm a tenth"]
results = [[measure(name) for name in NAMES] for _ in range(ROUNDS)]
print("load,wall_s,client_cpu_s,nodes_cpu_s,client_mib")
for name, rounds in zip(NAMES, zip(*results)):
    print(name, *(f"{figure:.2f}" for figure in min(rounds)), sep=",")
