#!/usr/bin/env python3
"""Runs the catalogue on real servers, and writes the table of docs/incidents.md.

    bench/incidents.py build/orrery valkey-server redis-server build/orreryd

Each server gets a column. A scenario that the first server refuses gets no row. Every result is kept in a file, so a
second call repeats only the runs that are missing or that a busy machine has delayed.
"""
import argparse
import concurrent.futures
import json
import pathlib
import re
import statistics
import subprocess
import sys
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[1]
PAGE = ROOT / "docs/incidents.md"
PATTERNS = ["*.yaml", "migration/*.yaml", "found/lost-disk-comes-home.yaml"]
BEGIN, END = "<!-- bench/incidents.py writes this table. -->\n", "<!-- The table ends here. -->\n"
AWAY = "failover time"
TWO_SERVERS = "at most one node serves writes of a slot"
EXIT_REFUSED = 65
LATE_NS = 500_000_000

Result = dict[str, Any]


def seconds_of(scenario: pathlib.Path) -> int:
    found = re.search(r"^run: *(\d+)s", scenario.read_text(), re.MULTILINE)
    return int(found.group(1)) if found else 0


def run(options: argparse.Namespace, scenario: pathlib.Path, server: str, seed: int) -> Result:
    """Returns the verdict of one run with the time away, or an empty result if the server refuses the file."""
    words = [options.orrery, "run", "--live", "--json", "--daemon", server, "--seed", str(seed), "--set", f"measure=[{AWAY}]"]
    words += ["--ports", options.ports] if options.ports else []
    # The kernel shares the processors by session, so each run gets its own.
    done = subprocess.run([*words, str(scenario)], capture_output=True, text=True, check=False, start_new_session=True)
    if done.returncode == EXIT_REFUSED:
        return {}
    lines = [json.loads(line) for line in done.stdout.splitlines()]
    if not lines or lines[-1]["type"] != "verdict":
        raise RuntimeError(f"{scenario} on {server} ended with exit code {done.returncode}: {done.stderr}")
    checks = {line["text"]: line for line in lines if line["type"] == "expectation"}
    return {**lines[-1], "away_ns": checks[AWAY].get("value", 0),
            "two_servers": checks.get(TWO_SERVERS, {}).get("verdict") == "failed",
            "failures": [line["text"] for line in lines if line["type"] == "failed"]}


def result_of(options: argparse.Namespace, scenario: pathlib.Path, server: str, seed: int) -> Result:
    path = options.results / re.sub(r"\W", "-", f"{scenario.stem} {server} {seed}")
    kept: Result | None = json.loads(path.read_text()) if path.exists() else None
    if kept is not None and (options.keep_late or kept.get("behind_ns", 0) <= LATE_NS):
        return kept
    result = run(options, scenario, server, seed)
    if kept is not None and kept["behind_ns"] < result["behind_ns"]:
        return kept
    path.write_text(json.dumps(result))
    print(f"{scenario.stem}, {server}, seed {seed}: {' and '.join(cells([result]))}", file=sys.stderr)
    return result


def cells(results: list[Result]) -> list[str]:
    if not all(results):
        return ["refused", ""]
    lost = statistics.median_low(result["writes_lost"] for result in results)
    away = statistics.median_low(result["away_ns"] for result in results) / 1e9
    two_servers = any(result["two_servers"] for result in results)
    late = any(result["behind_ns"] > LATE_NS for result in results)
    return [f"{lost:,}{' ‡' * two_servers}", f"{away:.1f} s{' †' * late}" if away else f"–{' †' * late}"]


def table(rows: dict[pathlib.Path, list[list[Result]]]) -> str:
    columns = zip(*rows.values())
    names = [next(result["server"] for results in column for result in results if result) for column in columns]
    lines = [["scenario", *(head for name in names for head in (f"{name}: lost", "away"))], ["---", *["--:"] * 2 * len(names)]]
    for scenario, row in rows.items():
        lines.append([f"[{scenario.stem}](../{scenario.relative_to(ROOT)})", *(cell for one in row for cell in cells(one))])
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)


def is_refused(options: argparse.Namespace, scenario: pathlib.Path) -> bool:
    """One port is too few for a run, and orrery reads the file before it looks for ports."""
    port = options.ports.split("-")[0] if options.ports else "10000"
    words = [options.orrery, "run", "--live", "--daemon", options.servers[0], "--ports", f"{port}-{port}", str(scenario)]
    return subprocess.run(words, capture_output=True, check=False).returncode == EXIT_REFUSED


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("orrery")
    parser.add_argument("servers", nargs="+", metavar="server")
    parser.add_argument("--seeds", type=int, default=1, help="runs for each cell, which shows their median (1)")
    parser.add_argument("--jobs", type=int, default=6, help="runs at the same time (6)")
    parser.add_argument("--ports", help="FIRST-LAST, as for orrery run")
    parser.add_argument("--results", type=pathlib.Path, default=ROOT / "build/incidents", help="the folder for results")
    parser.add_argument("--keep-late", action="store_true", help="do not repeat runs that were delayed")
    options = parser.parse_args()
    options.results.mkdir(parents=True, exist_ok=True)
    scenarios = [path for pattern in PATTERNS for path in sorted((ROOT / "scenarios").glob(pattern))
                 if not is_refused(options, path)]
    seeds = range(1, options.seeds + 1)
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        runs = {(scenario, server, seed): pool.submit(result_of, options, scenario, server, seed)
                for scenario in sorted(scenarios, key=seconds_of, reverse=True) for server in options.servers for seed in seeds}
        try:
            rows = {scenario: [[runs[scenario, server, seed].result() for seed in seeds] for server in options.servers]
                    for scenario in scenarios}
        except KeyboardInterrupt:
            print("the runs that have begun go on to their ends, and their results are kept", file=sys.stderr)
            pool.shutdown(wait=False, cancel_futures=True)
            raise
    before, _, rest = PAGE.read_text().partition(BEGIN)
    PAGE.write_text(before + BEGIN + table(rows) + END + rest.partition(END)[2])


if __name__ == "__main__":
    main()
