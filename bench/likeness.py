#!/usr/bin/env python3
"""Compares `like: valkey` and `like: redis` with the real servers: time without service, and whether writes are lost.

    bench/likeness.py ORRERY --server valkey-server --server redis-server     runs both sides, and prints CSV
    bench/likeness.py ORRERY --recorded bench/likeness.csv                    simulates again beside such an output

The time without service is `failover time`: the longest time for which a shard had no primary that took writes. An incident
agrees if the medians differ by at most 20 %, and most runs of both sides lose writes or most do not. Otherwise the exit code is 1.
"""
import argparse
import concurrent.futures
import csv
import json
import queue
import statistics
import subprocess
import sys
import tempfile
from typing import NamedTuple

SEEDS = 21
TOLERANCE = 0.2
PAIRS = "nodes: n1..n6, shards: 3 x 1 primary + 1 replica"
TRIPLES = "nodes: n1..n9, shards: 3 x 1 primary + 2 replicas"


class Incident(NamedTuple):
    cluster: str
    faults: list[tuple[float, str]]  # Each has its time after the first, in node timeouts. {2} in a command is two timeouts.
    length: float  # in node timeouts


INCIDENTS = {
    "kill": Incident(PAIRS, [(0, "kill n1")], 2),
    "pause": Incident(PAIRS, [(0, "pause n1 for {3}")], 3),
    "isolate-with-clients": Incident(PAIRS, [(0, "isolate n1 with its clients for {3}")], 3),
    "deaf-primary": Incident(PAIRS, [(0, "cut inbound of n1 for {3}")], 3),
    "mute-primary": Incident(PAIRS, [(0, "cut outbound of n1 for {3}")], 3),
    "zone-lost": Incident(TRIPLES, [(0, "power off n1 n5 n9")], 2),
    "minority-with-replica": Incident(TRIPLES, [(0, "isolate n1 n4 with their clients for {3}")], 3),
    "three-of-seven": Incident("nodes: n1..n14, shards: 7 x 1 primary + 1 replica", [(0, "kill n1 n2 n3")], 6),
    "majority-returns": Incident(PAIRS, [(0, "kill n1 n2"), (2, "start n1")], 4),
    "all-apart": Incident(PAIRS, [(0, "partition n1 n4 | n2 n5 | n3 n6 for {2}")], 6),
    "empty-restart": Incident(PAIRS, [(0, "kill n1 losing data restart after 500ms")], 1),
    "no-replica": Incident("nodes: n1..n3", [(0, "kill n1 restart after {2}")], 3),
    "successor-dies": Incident(PAIRS, [(0, "kill n1 restart after {3}"), (5, "kill n4")], 7),
}


class Outcome(NamedTuple):
    seconds: float
    loses: bool


def scenario(name: str, like: str, timeout_ms: int, start_ms: int) -> str:
    incident = INCIDENTS[name]
    timeouts = [f"{count * timeout_ms}ms" for count in range(10)]
    timeline = [f"{start_ms + int(at * timeout_ms)}ms: {command.format(*timeouts)}" for at, command in incident.faults]
    return "\n".join([
        f"scenario: {name}", "version: 1", f"like: {like}", f"run: {start_ms + int(incident.length * timeout_ms) + 5000}ms",
        f"cluster: {{{incident.cluster}, settings: {{cluster-node-timeout: {timeout_ms}}}}}",
        "network: {default: latency lognormal 100us p99 1ms}",
        "workload: [kv: clients 3  attached to n1..n3  rate 30/s  keys unique  mix set 1  timeout 500ms]",
        "timeline:", *(f"  - {line}" for line in timeline), "measure: [failover time, writes lost]", ""])


def run(orrery: str, text: str, *words: str) -> Outcome:
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        file.write(text)
        file.flush()
        done = subprocess.run([orrery, "run", "--json", *words, file.name], capture_output=True, text=True, check=False)
    values = {line.get("text"): line.get("value") for line in map(json.loads, done.stdout.splitlines())}
    if values.get("writes lost") is None:
        sys.exit(f"no result of\n{text}{done.stderr}{done.stdout[-1500:]}")
    return Outcome((values["failover time"] or 0) / 1e9, values["writes lost"] > 0)


def start_of(number: int) -> int:
    """The fault meets the servers' timers in another phase in each run."""
    return 2000 + number * 618 % 2000


def measure(options: argparse.Namespace) -> list[dict[str, str]]:
    """Runs the real servers, several clusters at a time."""
    first, last = map(int, options.ports.split("-"))
    share = (last + 1 - first) // options.jobs
    ports: queue.Queue[str] = queue.Queue()
    for job in range(options.jobs):
        ports.put(f"{first + job * share}-{first + (job + 1) * share - 1}")

    def run_live(server: str, text: str) -> Outcome:
        own = ports.get()
        try:
            return run(options.orrery, text, "--live", "--daemon", server, "--ports", own)
        finally:
            ports.put(own)

    rows = []
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for server in options.server:
            version = subprocess.run([server, "--version"], capture_output=True, text=True, check=True).stdout.split()
            for timeout in options.timeout or [5000]:
                for name in options.incident or INCIDENTS:
                    row = {"server": f"{version[0]} {version[2][2:]}", "timeout_ms": str(timeout), "incident": name}
                    texts = [scenario(name, version[0].lower(), timeout, start_of(number)) for number in range(options.rounds)]
                    rows.append((row, [pool.submit(run_live, server, text) for text in texts]))
    return [{**row, "real_runs_s": " ".join(f"{future.result().seconds:.2f}" for future in futures),
             "real_runs_that_lose": str(sum(future.result().loses for future in futures))} for row, futures in rows]


def compare(orrery: str, row: dict[str, str]) -> dict[str, str]:
    like = row["server"].split()[0].lower()
    outcomes = [run(orrery, scenario(row["incident"], like, int(row["timeout_ms"]), start_of(seed)), "--seed", str(seed))
                for seed in range(1, SEEDS + 1)]
    times = [float(word) for word in row["real_runs_s"].split()]
    real, simulated = statistics.median(times), statistics.median(outcome.seconds for outcome in outcomes)
    real_loses = 2 * int(row["real_runs_that_lose"]) > len(times)
    loses = 2 * sum(outcome.loses for outcome in outcomes) > SEEDS
    agrees = abs(simulated - real) <= TOLERANCE * real and loses == real_loses
    return {**row, "real_s": f"{real:.2f}", "simulated_s": f"{simulated:.2f}", "real_loses": "yes" if real_loses else "no",
            "simulated_loses": "yes" if loses else "no", "agrees": "yes" if agrees else "no"}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("orrery")
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--server", action="append", help="valkey-server or redis-server")
    source.add_argument("--recorded", type=argparse.FileType(), help="an earlier output")
    parser.add_argument("--timeout", action="append", type=int, help="cluster-node-timeout in ms; by default 5000")
    parser.add_argument("--incident", action="append", choices=INCIDENTS, help="by default all")
    parser.add_argument("--rounds", type=int, default=5, help="real runs of each incident")
    parser.add_argument("--jobs", type=int, default=6, help="real clusters at a time")
    parser.add_argument("--ports", default="28000-29999")
    options = parser.parse_args()
    rows = [compare(options.orrery, row) for row in (csv.DictReader(options.recorded) if options.recorded else measure(options))]
    writer = csv.DictWriter(sys.stdout, list(rows[0]), lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    return 0 if all(row["agrees"] == "yes" for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
