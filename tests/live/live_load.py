#!/usr/bin/env python3
"""Writes to one node until it dies, and later asks whether all that was acknowledged is there.

    live_load.py write PORT PREFIX CLIENTS [PID COUNT]
                                               prints, a line each, how many writes every client saw
                                               acknowledged; ends when the node is gone or refuses.
                                               With PID: kills it after COUNT of them
    live_load.py check PORT PREFIX COUNT...    exits 1 and says so when one of them is missing
    live_load.py until PORT KEY SECONDS PID    kills PID, then writes KEY, following MOVED, until it
                                               succeeds; prints the milliseconds that took
"""
import os
import signal
import sys
import threading
import time

from rigs.resp import Connection, encode

PIPELINE = 8


def write(port, prefix, number, counts):
    try:
        connection = Connection(port, 5.0)
        while True:
            batch = range(counts[number], counts[number] + PIPELINE)
            connection.socket.sendall(b"".join(encode("SET", f"{prefix}:{number}:{i}", f"v{i}") for i in batch))
            for _ in batch:
                answer = connection.read()
                if answer != b"OK":
                    raise ConnectionError(answer)
                counts[number] += 1
    except OSError:
        pass


def run_write(port, prefix, clients, victim, enough):
    counts = [0] * clients
    threads = [threading.Thread(target=write, args=(port, prefix, i, counts)) for i in range(clients)]
    for thread in threads:
        thread.start()
    while victim and sum(counts) < enough and any(thread.is_alive() for thread in threads):
        time.sleep(0.001)
    if victim:
        os.kill(victim, signal.SIGKILL)
    for thread in threads:
        thread.join()
    print(*counts, sep="\n")


def run_check(port, prefix, counts):
    connection = Connection(port, 5.0)
    lost = 0
    for number, count in enumerate(counts):
        for begin in range(0, count, 100):
            batch = range(begin, min(begin + 100, count))
            connection.socket.sendall(b"".join(encode("GET", f"{prefix}:{number}:{i}") for i in batch))
            for i in batch:
                answer = connection.read()
                if answer != b"v%d" % i:
                    lost += 1
                    if lost <= 5:
                        print(f"{prefix}:{number}:{i} was acknowledged; now {answer}")
    print(f"{sum(counts)} acknowledged, {lost} lost")
    sys.exit(1 if lost else 0)


def run_until(port, key, seconds, victim):
    os.kill(victim, signal.SIGKILL)
    begin = time.monotonic()
    last = None
    while time.monotonic() - begin < seconds:
        try:
            connection = Connection(port, 1.0)
            connection.socket.sendall(encode("SET", key, "x"))
            last = connection.read()
            if last == b"OK":
                print(round((time.monotonic() - begin) * 1000))
                return
            if str(last).startswith("MOVED"):
                port_of_owner = int(str(last).split(":")[-1])
                connection = Connection(port_of_owner, 1.0)
                connection.socket.sendall(encode("SET", key, "x"))
                last = connection.read()
                if last == b"OK":
                    print(round((time.monotonic() - begin) * 1000))
                    return
        except OSError as error:
            last = error
        time.sleep(0.005)
    print(f"not in {seconds} s; last: {last}")
    sys.exit(1)


if sys.argv[1] == "write":
    run_write(int(sys.argv[2]), sys.argv[3], int(sys.argv[4]), *(int(text) for text in sys.argv[5:] or (0, 0)))
elif sys.argv[1] == "check":
    run_check(int(sys.argv[2]), sys.argv[3], [int(text) for text in sys.argv[4:]])
elif sys.argv[1] == "until":
    run_until(int(sys.argv[2]), sys.argv[3], float(sys.argv[4]), int(sys.argv[5]))
