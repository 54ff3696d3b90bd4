#!/usr/bin/env python3
"""The processor time of `orrery` and of its builds, beside release 0.2.0.

    bench/speed.py ORRERY [PART...]

The parts are scenarios, hunt, join, scale and balance. The parts run and install build both trees without ccache, and run
only if they are named. The release is built once, in build-speed/. The two programs take turns, so that other load on the
machine hits them alike. The output is CSV.
"""
import glob
import math
import os
import subprocess
import sys
import tempfile
import time
from typing import Callable, NamedTuple

RELEASE = "5a935d6"
ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
OLD_TREE = os.path.join(ROOT, "build-speed")
OLD = os.path.join(OLD_TREE, "build", "orrery")
# The release was written for an older compiler, so GCC 16 warns about it and must keep the parameters of its vector functions.
OLD_FLAGS = {"CFLAGS": "-Wno-error -fno-ipa-sra -fzero-init-padding-bits=unions"}
HUNT_RUNS = 50
JOIN = """scenario: join
version: 1
run: 30s
cluster:
  nodes: n1..n200
  shards: 50 x 1 primary + 1 replica
  spares: n101..n200
timeline:
  - 1s: join n101..n200  as joined
"""
JOIN_CHECK = "eventually:\n  - within 20s of joined: n101..n200 is a member\n"


class Cost(NamedTuple):
    processor_s: float
    wall_s: float
    peak_mb: float


def cost(*command: str, **environment: str) -> Cost:
    """Runs a command. Exit codes up to 3 are verdicts of a whole run; any other ends the benchmark."""
    begun = time.monotonic()
    child = subprocess.Popen(command, stdout=subprocess.DEVNULL, env=os.environ | environment)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if not 0 <= child.returncode <= (3 if command[0].endswith("orrery") else 0):
        sys.exit(f"{' '.join(command)} ended with {child.returncode}")
    return Cost(usage.ru_utime + usage.ru_stime, time.monotonic() - begun, usage.ru_maxrss * 1024 / 1e6)


def row(what: str, now: float, reference: float, of: str = "0.2.0") -> None:
    print(f"{what},{now:.4g},{of},{reference:.4g},{now / reference:.2f}", flush=True)


def unpack(commit: str, folder: str) -> str:
    """Writes the tree of a commit into a folder, and returns the path of its ./dev."""
    archive = subprocess.run(["git", "-C", ROOT, "archive", commit], stdout=subprocess.PIPE, check=True)
    os.makedirs(folder, exist_ok=True)
    subprocess.run(["tar", "x", "-C", folder], input=archive.stdout, check=True)
    return os.path.join(folder, "dev")


def scenarios(new: str, _work: str) -> None:
    """Both programs run the files of the release. The part `scale` has the largest."""
    files = [f for f in sorted(glob.glob(f"{OLD_TREE}/scenarios/**/*.yaml", recursive=True)) if "1000-nodes" not in f]
    pairs = [[cost(program, "run", file).processor_s for program in (new, OLD)] for file in files]
    now, before = (math.exp(sum(map(math.log, times)) / len(files)) for times in zip(*pairs))
    row(f"s of {len(files)} scenarios (geometric mean)", now, before)


def hunt(new: str, work: str) -> None:
    """The release has no hunt."""
    words = ["hunt", "--seed", "1", "--runs", str(HUNT_RUNS), "-j", "1", "--shrink-runs", "0", "--progress", "never", "-o", work]
    print(f"runs of the hunt a minute,{60 * HUNT_RUNS / cost(new, *words).processor_s:.0f},,,", flush=True)


def join(new: str, work: str) -> None:
    checked, unchecked = os.path.join(work, "checked.yaml"), os.path.join(work, "unchecked.yaml")
    for path, text in ((checked, JOIN + JOIN_CHECK), (unchecked, JOIN)):
        with open(path, "w") as file:
            file.write(text)
    pairs = [[cost(new, "run", path).processor_s for path in (checked, unchecked)] for _ in range(5)]
    now, bare = (min(times) for times in zip(*pairs))
    row("s of 100 nodes that join 100", now, bare, "no expectation")
    row("s of 100 nodes that join 100", now, cost(OLD, "run", checked).processor_s)


def scale(new: str, _work: str) -> None:
    now, before = (cost(program, "run", f"{OLD_TREE}/scenarios/scale/1000-nodes.yaml") for program in (new, OLD))
    row("s of 1000 nodes", now.processor_s, before.processor_s)
    row("MB of 1000 nodes", now.peak_mb, before.peak_mb)


def balance(new: str, _work: str) -> None:
    now, before = (cost(program, "balance", "--keys", "100000", "--jobs", "2") for program in (new, OLD))
    one_core = cost(OLD, "balance", "--keys", "100000", "--jobs", "1")
    row("wall s of balance on two cores", now.wall_s, one_core.wall_s, "0.2.0 on one core")
    row("wall s of balance on two cores", now.wall_s, before.wall_s)
    row("s of balance", now.processor_s, before.processor_s)
    row("s of balance with 1000000 keys", cost(new, "balance", "--keys", "1000000").processor_s, now.processor_s, "100000 keys")


def first_time(work: str, *words: str) -> None:
    now = cost(unpack("HEAD", os.path.join(work, "HEAD")), *words, CCACHE_DISABLE="1")
    before = cost(unpack(RELEASE, os.path.join(work, RELEASE)), *words, CCACHE_DISABLE="1", **OLD_FLAGS)
    row(f"s of the first ./dev {words[0]}", now.processor_s, before.processor_s)


USUAL: dict[str, Callable[[str, str], None]] = {
    "scenarios": scenarios, "hunt": hunt, "join": join, "scale": scale, "balance": balance}
PARTS = USUAL | {"run": lambda _new, work: first_time(work, "run"),
                 "install": lambda _new, work: first_time(work, "install", os.path.join(work, "prefix"))}


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[1].startswith("-") or not set(sys.argv[2:]) <= set(PARTS):
        sys.exit(__doc__)
    if not os.path.exists(OLD):
        cost(unpack(RELEASE, OLD_TREE), "build", **OLD_FLAGS)
    print("what,now,reference,its_value,ratio")
    for name in sys.argv[2:] or USUAL:
        with tempfile.TemporaryDirectory() as work:
            PARTS[name](os.path.abspath(sys.argv[1]), work)


if __name__ == "__main__":
    main()
