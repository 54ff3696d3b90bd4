#!/usr/bin/python3
"""The merged parts of a sweep or hunt equal the result of one process; missing and foreign parts are named.

    tests/sim/merge.py ORRERY

The parts come from the scripts of ops/sweep, with the variables that Slurm and Kubernetes would set."""
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))
from rigs.checks import check, finish

ORRERY = os.path.abspath(sys.argv[1])
SCENARIO = """
scenario: {name}
version: 1
run: 2s
stop: {stop}
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {{node-timeout: 1s}}
workload:
  - kv: clients 3  rate 30/s  keys uniform 20
timeline:
  - 500ms: kill random 1
finally:
  - promotions <= 0
"""
SWEEP = ["sweep", "--seeds", "2..8", "--set", "probe-fanout=2", "all; of them.yaml", "first.yaml"]


def orrery(*words):
    return subprocess.run([ORRERY, *words], capture_output=True, text=True, check=False)


def slurm(directory, number, count, words):
    variables = {"ORRERY": ORRERY, "SLURM_ARRAY_TASK_ID": str(number), "SLURM_ARRAY_TASK_COUNT": str(count)}
    return subprocess.run([ROOT / "ops/sweep/slurm.sh", directory, *words], env=os.environ | variables,
                          capture_output=True, check=False).returncode


def kubernetes(index, count, words):
    job = yaml.safe_load((ROOT / "ops/sweep/kubernetes.yaml").read_text())["spec"]
    container = job["template"]["spec"]["containers"][0]
    assert {"name": "PARTS", "value": str(job["completions"])} in container["env"]
    variables = {"JOB_COMPLETION_INDEX": str(index), "PARTS": str(count), "CPUS": "1",
                 "PATH": os.path.dirname(ORRERY) + ":" + os.environ["PATH"]}
    return subprocess.run(container["command"] + words, env=os.environ | variables, capture_output=True, check=False).returncode


def outcome(done, directory):
    """The output without its times, the exit code, and the files. The directory is removed."""
    files = {path.name: path.read_bytes() for path in pathlib.Path(directory).glob("*")}
    shutil.rmtree(directory, ignore_errors=True)
    return re.sub(r'"seconds":[\d.]+', "", done.stdout), done.returncode, files


def test_sweep():
    one = outcome(orrery(*SWEEP, "--json", "-o", "out"), "out")
    seeds = one[0].count('"type":"seed"')
    check('"verdict":"held"' in one[0] and one[1] != 0 and 7 < seeds < 14, "some seeds fail, and one file stops there", one[0])
    check([slurm("swept", number, 3, SWEEP) for number in (1, 2, 3)] == [0, 0, 0], "failed seeds do not fail a task")
    merged = outcome(orrery("merge", "swept", "--json", "-o", "out"), "out")
    check(merged == one and "report.html" in one[2], "the merged sweep has the JSON, exit code and page of one process", merged[0])
    check(slurm("nothing", 1, 3, ["sweep", "absent.yaml"]) == 66 and not os.listdir("nothing"), "a task without a result fails")


def test_hunt():
    words = ["hunt", "--runs", "8", "--shrink-runs", "0", "first.yaml"]
    if "only in builds" not in orrery(*words, "--print", "--plant", "no-fencing").stderr:
        words += ["--plant", "no-fencing"]
    one = outcome(orrery(*words, "--json", "-o", "out"), "out")
    check("--plant" not in words or one[1] == 1, "a planted bug fails the hunt", one[0])
    check([kubernetes(index, 2, words) for index in (0, 1)] == [0, 0], "failed runs do not fail a pod")
    merged = outcome(orrery("merge", "parts", "--json", "-o", "out"), "out")
    check(merged == one, "the merged hunt has the JSON, exit code, scenarios and page of one process", merged[0])


def refuses(code, words, *paths):
    done = orrery("merge", *paths)
    check(done.returncode == code and words in done.stderr and not done.stdout, f"merge says: {words}", done)


def changed(old, new, seals=True):
    """A copy of the first part with another text."""
    body, seal = pathlib.Path("swept/1.orrery-part").read_text().replace(old, new).rsplit("# sha256 ", 1)
    pathlib.Path("changed").write_text(f"{body}# sha256 {hashlib.sha256(body.encode()).hexdigest() if seals else seal.strip()}\n")
    return "changed"


def test_refusals():
    rest = ["swept/2.orrery-part", "swept/3.orrery-part"]
    refuses(66, "these are missing: 2-3", "swept/1.orrery-part")
    refuses(66, "these are missing: 1,3", rest[0])
    refuses(65, "is part 2, and so is", "swept", rest[0])
    refuses(65, "They differ in the command", "swept", "parts")
    refuses(65, "They differ in the arguments", *rest, changed("2..8", "2..9"))
    refuses(65, "They differ in the number of shards", *rest, changed("count=3", "count=4"))
    refuses(65, "They differ in the program", *rest, changed("program=", "program=1"))
    refuses(65, "the program that made them", changed("program=", "program=1"))
    refuses(65, "damaged or incomplete", *rest, changed("2..8", "2..9", seals=False))
    refuses(65, "damaged or incomplete", changed("arguments=", "arguments=--html=elsewhere;"))
    refuses(65, "is no part", "first.yaml")
    refuses(66, "has no files", "nothing")
    pathlib.Path("saved").write_bytes(b"\xef\xbb\xbf" + pathlib.Path("swept/1.orrery-part").read_bytes().replace(b"\n", b"\r\n"))
    check(orrery("merge", "--json", "saved", *rest).stdout == orrery("merge", "--json", "swept").stdout, "BOM and CRLF change nothing")

    slurm("calm", 1, 2, ["sweep", "--seeds", "1..2", "--set", "finally=[promotions <= 1]", "first.yaml"])
    done = orrery("merge", "calm", "--partial", "--json")
    check(done.returncode == 2 and '"exit_code":2,"seeds":1' in done.stdout, "a partial result is undecided, never held", done)
    pathlib.Path("first.yaml").write_text(SCENARIO.format(name="changed", stop="first failure"))
    refuses(65, "other input files", "swept")


def main():
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        pathlib.Path("all; of them.yaml").write_text(SCENARIO.format(name="all", stop="all seeds"))
        pathlib.Path("first.yaml").write_text(SCENARIO.format(name="first", stop="first failure"))
        test_sweep()
        test_hunt()
        test_refusals()
    finish()


main()
