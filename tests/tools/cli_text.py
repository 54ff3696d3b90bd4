#!/usr/bin/env python3
"""Users' text stays text in terminals, tables and CSV; messages are short; endless input is refused.

    cli_text.py ORRERY
"""
import csv
import os
import pty
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from rigs.checks import check, finish, note

ORRERY = os.path.abspath(sys.argv[1])
DRAW = Path(__file__).resolve().parents[2] / "plots" / "draw"
KEY = "ä\x1b[35m\u202e"


def run(*words):
    return subprocess.run([ORRERY, *words], capture_output=True, check=False, encoding="utf-8", stdin=subprocess.DEVNULL,
                          env={**os.environ, "ORRERY_PLOTS": "/nonexistent"})


def balance(*words):
    return run("balance", "--seeds", "2", "--no-time", *words)


def on_terminal(*words):
    ours, theirs = pty.openpty()
    subprocess.run([ORRERY, *words], stdout=theirs, check=True)
    with open(ours, encoding="utf-8") as screen, open(theirs):
        return screen.readline()


def rows(path):
    return list(csv.DictReader(Path(path).read_text().splitlines()))


def check_terminals():
    for words in ["slot"], ["place"], ["place", "-r", "2"]:
        shown = on_terminal(*words, KEY)
        check(shown.startswith("ä\\x1b[35m\\xe2\\x80\\xae\t"), f"{words} escapes a key on a terminal", repr(shown))
        check(run(*words, KEY).stdout.startswith(KEY + "\t"), "and gives a pipe its bytes")
    for text in f"a {KEY}", "a " + "x" * 100000, "host,weight\na," + "x" * 100000:
        Path("nodes").write_text(text)
        said = run("place", "-n", "nodes", "k").stderr
        check(len(said) < 1000 and "\x1b" not in said and "whole number" in said, "an error is short and plain", repr(said[:200]))


def check_tables():
    Path("=keys").write_text("user:1\nuser:2\nhome\n")
    table = balance("-a", "ring", "-n", "3", "-k", "=keys").stdout
    check("\nring" in table and not re.search(r"\d\.\d+\.\d", table), "wide numbers do not touch", table)
    table = balance("-a", "modulo,slots-even", "-n", "5", "-k", "500").stdout
    check(re.search(r"u \d", table) and not re.search(r" [a-z]+\d+\.", table), "a mark does not read as a digit", table)
    Path("nodes").write_text("spare 0\n@a 1\nb:7001 1\n")
    balance("-a", "ring", "-n", "nodes", "-k", "=keys", "-o", "out")
    check("'=keys" in rows("out/balance.csv")[0].values(), "a name in CSV is no formula")
    check([row.get("name") for row in rows("out/shares.csv")] == ["'@a", "b:7001"] * 2, "shares.csv names the nodes")


def check_plots():
    if not shutil.which("gnuplot"):
        note("skipped: plots, because gnuplot is not installed")
        return
    folder = Path("Ann's $report")
    balance("-a", "ring,multi-probe", "-n", "5", "-k", "500", "-o", folder)
    (folder / "balance.csv").write_text("algorithm,nodes,key_ns\nring,3,9\nring,30,12\njump,3,20\njump,30,40\n")
    done = subprocess.run([DRAW, folder, "shares", "moves", "lookup"], capture_output=True, check=False)
    if check(done.returncode == 0, "plots are drawn into a folder of any name", done.stderr):
        check(re.search(r"> *0</tspan>", (folder / "shares-light.svg").read_text()), "the axis of shares shows empty nodes")


def check_endless():
    for words in ["place", "-n"], ["balance", "-k"], ["plan"], ["check"], ["top", "--once", "127.0.0.1:1", "--password-file"]:
        done = run(*words, "/dev/zero")
        check(done.returncode in (65, 74) and "is larger than" in done.stderr, f"{words} refuses endless input", done.stderr)
    with open("/dev/zero", "rb") as endless:
        done = subprocess.run([ORRERY, "slot"], stdin=endless, capture_output=True, check=False)
    check(done.returncode == 65 and b"a key of more than" in done.stderr, "an endless key is refused", done.stderr)


def check_booleans():
    for word, code in ("True", 0), ("TRUE", 0), ("FALSE", 0), ("Truly", 65):
        Path("s.yaml").write_text(f"scenario: s\nversion: 1\nrun: 1s\ncluster:\n  nodes: n1..n3\n  settings: {{failover: {word}}}\n")
        check(run("check", "s.yaml").returncode == code, f"a scenario with the boolean {word} ends with {code}")


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    check_terminals()
    check_tables()
    check_plots()
    check_endless()
    check_booleans()
finish()
