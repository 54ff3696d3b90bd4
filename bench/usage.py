"""The processor time and memory that a running server uses, for the benchmarks on real processes."""
import glob
import socket
import sys
from typing import Callable

from rigs.live_nodes import wait_for
from rigs.resp import TextConnection

KEYS = 1000000
BATCH = 1000


def ask(port: int, *words: object) -> object:
    try:
        return TextConnection(port).ask(*words)
    except OSError as error:
        return error


def need(condition: Callable[[], object], text: str) -> None:
    if not wait_for(condition, 120):
        sys.exit(f"bench: waited in vain until {text}")


def processor_us(pid: int) -> float:
    """Returns the sum of all threads."""
    total = 0
    for path in glob.glob(f"/proc/{pid}/task/*/schedstat"):
        with open(path, encoding="ascii") as file:
            total += int(file.read().split()[0])
    return total / 1000


def resident_bytes(pid: int) -> int:
    with open(f"/proc/{pid}/status", encoding="ascii") as file:
        return next(int(line.split()[1]) * 1024 for line in file if line.startswith("VmRSS:"))


def bytes_per_key(port: int, pid: int) -> float:
    """Writes a million keys of 16 bytes with values of 16, and returns by how much the resident memory has grown for each."""
    before = resident_bytes(pid)
    with socket.create_connection(("127.0.0.1", port)) as link, link.makefile("rb") as answers:
        for first in range(0, KEYS, BATCH):
            link.sendall(b"".join(b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$16\r\nval:%012d\r\n" % (n, n) for n in range(first, first + BATCH)))
            if answers.read(5 * BATCH) != b"+OK\r\n" * BATCH:
                sys.exit("bench: a server has refused a SET")
    return (resident_bytes(pid) - before) / KEYS
