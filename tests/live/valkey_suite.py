#!/usr/bin/env python3
"""Runs the tests of a Valkey checkout against orreryd, and prints what passed, failed and was refused, by file.

    tests/live/valkey_suite.py CHECKOUT ORRERYD [--output DIR] [UNIT...]

The checkout stays as it is: a copy of its tests runs. A UNIT is a file below tests/ without `.tcl`, or a folder; by
default those of strings, hashes, keys, clients and cluster. A test is refused if orreryd answered that it has no such
command, option or setting.

The tests of a file share servers and connections, and a test that breaks off leaves a transaction open or a server
paused. So a file runs again without the tests that were refused, hung, stopped it or began a row of failures.
They still count as refused or failed. A test that never ran is not counted.
Tests of Valkey's own replication (the tag needs:repl) do not run.
"""
import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field

HERE = pathlib.Path(__file__).resolve().parent
UNITS = """unit/type/string unit/type/incr unit/type/hash unit/hashexpire unit/bitops unit/bitfield unit/keyspace unit/scan unit/expire
    unit/dump unit/multi unit/auth unit/protocol unit/quit unit/introspection unit/introspection-2 unit/info
    unit/info-command unit/pause unit/slowlog unit/commandlog unit/networking unit/limits unit/querybuf
    unit/obuf-limits unit/client-eviction unit/replybufsize unit/latency-monitor unit/lazyfree unit/wait unit/tracking
    unit/pubsub unit/pubsubshard unit/shutdown unit/other unit/maxmemory unit/violations unit/cluster""".split()
REFUSED = re.compile(r"unknown (sub)?command|unknown option or number|there is (no|one user)|not supported|no effect|"
                     r"runs no (functions|scripts)|not allowed in cluster mode|set immutable config", re.I)
# Some tests print dots as they wait, so a report may begin in the middle of a line.
REPORT = re.compile(r"(?=\[(?:ok|err|exception|TIMEOUT|skip|ignore)\]: |^\*\*\* |^\s+The End$)", re.M)
TEST_NAME = re.compile(r"(.*?) in tests/\S+\.tcl$", re.M)
HUNG = re.compile(r"\(IN PROGRESS\) (.*)")
SERVER_LOST = re.compile(r'key "\w+" not known in dictionary')
COLOUR = re.compile(r"\x1b\[[0-9;]*m")
# These tests would open the server to the network.
BEYOND_LOOPBACK = ["Default bind address configuration handling", "Protected mode works as expected",
                   "cannot modify protected configuration - local"]
ROUNDS_MAX = 12
TIMEOUT = 600  # seconds for one round of a file


@dataclass
class Result:
    unit: str
    passed: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    refused: list[str] = field(default_factory=list)
    spoilers: list[str] = field(default_factory=list)  # names of tests that may have made later ones fail
    suspects: list[str] = field(default_factory=list)  # tests that hung or began a row of failures: left out next


def lay_out(folder: pathlib.Path, checkout: pathlib.Path, orreryd: pathlib.Path, names: pathlib.Path) -> None:
    """A folder that looks like a built checkout to its tests."""
    tests, programs = folder / "tests", folder / "src"
    shutil.copytree(checkout / "tests", tests, ignore=shutil.ignore_patterns("tmp"))  # the tests resolve links
    (tests / "tmp").mkdir()
    programs.mkdir()
    server = programs / "valkey-server"
    server.write_text(f'#!/bin/sh\nexec "{sys.executable}" "{HERE}/valkey_server.py" "{orreryd}" "{names}" "$@"\n')
    server.chmod(0o755)
    for name in "cli", "benchmark":
        program = shutil.which(f"valkey-{name}") or shutil.which(f"redis-{name}")
        if program:
            (programs / f"valkey-{name}").symlink_to(program)


def name_of(report: str) -> str:
    found = TEST_NAME.match(report)
    return found[1] if found else ""


def read(unit: str, output: str) -> Result:
    """A test's line is `[ok]: NAME (N ms)` or `[err]: NAME in FILE`, with what was wrong in the lines after it."""
    result = Result(unit)
    cause = ""  # an error in a test that starts a server comes without a name, before the test's own report
    lost = False
    in_a_row: list[str] = []  # failures since the last test that passed
    for part in REPORT.split(output):
        kind, _, text = part.strip().partition(": ")
        if kind.startswith("The End"):
            break
        if kind == "[ok]":
            result.passed.append(text)
            in_a_row = []
        elif kind == "[TIMEOUT]":
            name = "".join(HUNG.findall(text)[:1])
            result.failed.append(f"{name} in tests/{unit}.tcl\nno end")
            result.suspects.append(name)
        elif kind in ("[err]", "[exception]"):
            if SERVER_LOST.search(text) and cause and not lost:
                lost = True
                (result.refused if REFUSED.search(cause) else result.failed).pop()
                result.spoilers.append(name_of(text))
                text += "\n" + cause
            cause = "" if name_of(text) else text
            if REFUSED.search(text):
                result.refused.append(text)
                result.spoilers.append(name_of(text))
            else:
                result.failed.append(text)
                in_a_row.append(name_of(text))
                if len(in_a_row) == 2:
                    result.suspects.append(in_a_row[0])
    return result


def run_once(unit: str, folder: pathlib.Path, base_port: int, patience: int, skipped: list[str]) -> str:
    patience *= 4 if unit.startswith("unit/cluster/") else 1  # Tcl takes a minute to read large slot maps
    words = ["tclsh", "tests/test_helper.tcl", "--single", unit, "--clients", "1", "--durable", "--singledb",
             "--timeout", str(patience), "--baseport", str(base_port), "--portcount", "300", "--ignore-encoding",
             "--ignore-digest", "--tags", "-needs:repl"]
    for name in skipped:
        words += ["--skiptest", name]
    if not unit.startswith("unit/cluster/"):
        words.append("--cluster-mode")
    with tempfile.TemporaryFile() as said:
        with subprocess.Popen(words, cwd=folder, stdout=said, stderr=said, start_new_session=True) as process:
            try:
                process.wait(TIMEOUT)
            except subprocess.TimeoutExpired:
                said.write(f"\n[err]: {unit} took more than {TIMEOUT} s\n".encode())
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)  # also servers that a broken test has left
        said.seek(0)
        return COLOUR.sub("", said.read().decode("utf-8", "replace"))


def run(unit: str, folder: pathlib.Path, base_port: int, options: argparse.Namespace) -> Result:
    """The round in which most tests passed: a test may also need the keys that a refused one has written."""
    skipped = list(BEYOND_LOOPBACK)
    left_out = Result(unit)
    best = None
    for _ in range(options.rounds):
        text = run_once(unit, folder, base_port, options.patience, skipped)
        result = read(unit, text)
        in_vain = best is not None and len(result.passed) <= len(best.passed) and "[TIMEOUT]" not in text
        if best is None or len(result.passed) >= len(best.passed):
            best = Result(unit, result.passed, left_out.failed + result.failed, left_out.refused + result.refused)
        spoilers = sorted(set(result.spoilers) - {"", *skipped}) or sorted(set(result.suspects) - {"", *skipped})
        if not spoilers or not result.failed or (in_vain and not result.spoilers):
            break
        skipped += spoilers
        left_out.failed += [report for report in result.failed if name_of(report) in spoilers]
        left_out.refused += [report for report in result.refused if name_of(report) in spoilers]
    if options.output:
        kinds = {"ok": best.passed, "failed": best.failed, "refused": best.refused}
        (options.output / (unit.replace("/", "-") + ".txt")).write_text(
            "".join(f"[{kind}]: {report}\n" for kind, reports in kinds.items() for report in reports))
    return best


def settings_of(orreryd: pathlib.Path) -> str:
    """The names of all settings, also Redis's, which are not indented or stand alone."""
    said = subprocess.run([orreryd, "--explain"], capture_output=True, text=True, check=True).stdout
    return "\n".join(re.findall(r"[a-z][a-z0-9-]+", "\n".join(re.findall(r"^[a-z].*|^  [a-z0-9-]+$", said, re.M))))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkout", type=pathlib.Path)
    parser.add_argument("orreryd", type=pathlib.Path)
    parser.add_argument("--output", type=pathlib.Path, help="a folder for the result of each test")
    parser.add_argument("--jobs", type=int, default=3, choices=range(1, 9), help="files that run at the same time")
    parser.add_argument("--rounds", type=int, default=ROUNDS_MAX, choices=range(1, ROUNDS_MAX + 1),
                        help="runs of a file, at most")
    parser.add_argument("--patience", type=int, default=40,
                        help="seconds after which a test counts as hung; four times as many for tests of clusters")
    parser.add_argument("units", nargs="*", default=UNITS)
    options = parser.parse_intermixed_args()
    checkout, orreryd = options.checkout.resolve(), options.orreryd.resolve()
    if not (checkout / "tests" / "test_helper.tcl").is_file():
        print(f"{checkout} is no checkout of Valkey: there is no tests/test_helper.tcl", file=sys.stderr)
        return 66
    units = []
    for unit in options.units:
        path = checkout / "tests" / unit
        if path.is_dir():
            units += sorted(f"{unit}/{file.stem}" for file in path.glob("*.tcl"))
        elif path.with_suffix(".tcl").is_file():
            units.append(unit)
        elif unit not in UNITS:
            print(f"there is no {path}.tcl", file=sys.stderr)
            return 66
    if options.output:
        options.output.mkdir(parents=True, exist_ok=True)
    total = [0, 0, 0]
    print(f"{'passed':>6} {'failed':>6} {'refused':>7}")
    with tempfile.TemporaryDirectory() as work:
        names = pathlib.Path(work) / "settings"
        names.write_text(settings_of(orreryd))
        free = list(range(options.jobs))
        first_port = random.randrange(11000, 17000, 100)  # another run may be under way
        for worker in free:
            lay_out(pathlib.Path(work) / str(worker), checkout, orreryd, names)

        def one(unit: str) -> Result:
            worker = free.pop()
            try:
                return run(unit, pathlib.Path(work) / str(worker), first_port + 400 * worker, options)
            finally:
                free.append(worker)

        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            for result in pool.map(one, units):
                counts = [len(result.passed), len(result.failed), len(result.refused)]
                total = [a + b for a, b in zip(total, counts)]
                print(f"{counts[0]:6} {counts[1]:6} {counts[2]:7}  {result.unit}", flush=True)
    print(f"{total[0]:6} {total[1]:6} {total[2]:7}  in all")
    return 0


sys.exit(main())
