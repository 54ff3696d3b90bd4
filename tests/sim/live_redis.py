#!/usr/bin/env python3
"""Scenarios on Valkey and Redis, a user's program in them, and the processes that a run leaves.

    tests/sim/live_redis.py ORRERY [OPTION...]        about 25 s; the options go to every run
"""
import concurrent.futures
import json
import os
import pathlib
import select
import signal
import socket
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))
from rigs import peers
from rigs.live_nodes import wait_for
from rigs.resp import encode

SMALL = "scenario: small\nversion: 1\nrun: {run}\ncluster:\n  nodes: n1..n3\n"


def command(server: str, *words: object) -> list[str]:
    return [sys.argv[1], "run", "--live", "--daemon", server, *sys.argv[2:], *map(str, words)]


def run(server: str, *words: object, text: str = "") -> subprocess.CompletedProcess[str]:
    """The kernel shares the processors by session, so each run gets its own."""
    return subprocess.run(command(server, *words), input=text, capture_output=True, text=True, timeout=150, check=False,
                          start_new_session=True)


def expect_verdicts(done: subprocess.CompletedProcess[str], others: dict[str, str]) -> dict:
    """Every expectation has held, but for those whose texts begin as in `others`. Returns the last line."""
    lines = [json.loads(line) for line in done.stdout.splitlines()]
    found = {line["text"]: "unseen" if line.get("unseen") else line["verdict"] for line in lines if line["type"] == "expectation"}
    wanted = {text: next((others[start] for start in others if text.startswith(start)), "held") for text in found}
    assert found and found == wanted and set(others.values()) <= set(found.values()), done.stdout + done.stderr
    return lines[-1]


def test_loss(kind: str) -> None:
    """Writes that a one-way cut has kept from the replica are lost with the primary, and moved keys are not."""
    done = run(peers.find(kind), "--json", HERE / "live/redis-loss.yaml")
    verdict = expect_verdicts(done, {"every lost write is in the ledger": "unseen"})
    assert verdict["exit_code"] == 0 and verdict["server"].startswith(f"{kind[:-1].title()} {kind[-1]}."), verdict
    assert '"what":"voted"' in done.stdout, done.stdout


def ask(node: str, *commands: tuple) -> socket.socket:
    host, port = os.environ[f"ORRERY_NODE_{node}"].split(":")
    connection = socket.create_connection((host, int(port)), timeout=20)
    connection.sendall(b"".join(encode(*words) for words in commands))
    return connection


def read_until(connection: socket.socket, end: bytes) -> bytes:
    data = b""
    while end not in data:
        piece = connection.recv(4096)
        assert piece, data
        data += piece
    return data


def client_of_links() -> None:
    """The user's program in redis-links.yaml. Published messages travel over the cluster bus."""
    behind_cut, before_cut = ask("n2", ("SUBSCRIBE", "news")), ask("n3", ("SUBSCRIBE", "news"))
    read_until(behind_cut, b":1\r\n")
    read_until(before_cut, b":1\r\n")
    begun = time.monotonic()
    read_until(ask("n2", ("SET", "c", 1), ("WAIT", 1, 0)), b":1\r\n")
    assert time.monotonic() - begun >= 0.4, "the replica had the write before the delay was over"
    read_until(ask("n3", ("PUBLISH", "news", "swallowed")), b":1\r\n")
    read_until(ask("n2", ("PUBLISH", "news", "passes")), b":1\r\n")
    read_until(before_cut, b"passes")
    behind_cut.sendall(encode("PING", "end"))
    assert b"swallowed" not in read_until(behind_cut, b"end"), "a message has crossed the cut"


def test_links(kind: str) -> None:
    """Delays and one-way cuts reach replication, the bus and MIGRATE, and two primaries of a slot are noticed."""
    done = run(peers.find(kind), "--json", "--with", f"'{sys.executable}' '{__file__}' --client", HERE / "live/redis-links.yaml")
    verdict = expect_verdicts(done, {"at most one node serves": "failed", "moves of slots are done": "failed"})
    assert verdict["exit_code"] == 1, verdict


def client_behind_cut() -> None:
    """The user's program in redis-program.yaml."""
    behind_cut = ask("n2", ("PING",))
    nodes = read_until(ask("n1", ("CLUSTER", "NODES"), ("PING",)), b"+PONG").decode()
    assert not select.select([behind_cut], [], [], 0.5)[0], "the program has reached a node across the cut"
    lines = [line.split() for line in nodes.splitlines() if "connected" in line]
    assert min(int(words[6]) for words in lines if "master" in words[2]) > len(lines), nodes


def test_program_is_cut(kind: str) -> None:
    """A program has the cuts of the first client. The primaries begin with epochs that no replica has had."""
    program = f"trap '' TERM; '{sys.executable}' '{__file__}' --client-behind-cut"  # A busy machine may need the time after it.
    done = run(peers.find(kind), "--json", "--with", program, HERE / "live/redis-program.yaml")
    assert expect_verdicts(done, {})["exit_code"] == 0, done.stdout


def test_members(kind: str) -> None:
    """Nodes return after a stop, a power cut and the loss of their disk, and a spare joins."""
    expect_verdicts(run(peers.find(kind), "--json", HERE / "live/redis-members.yaml"), {})


def test_programs(kind: str) -> None:
    """The exit code of a program decides its expectation. A program that has to be killed decides nothing."""
    for program, code, said in [("echo $ORRERY_NODES; exit 7", 1, "the program ended with exit code 7"),
                                ("sleep 100", 2, "had to be killed")]:
        done = run(peers.find(kind), "--with", program, "/dev/stdin", text=SMALL.format(run="100ms"))
        assert done.returncode == code and said in done.stdout, done.stdout + done.stderr
        assert code != 1 or done.stderr.count("127.0.0.1:") == 3, done.stderr


def test_refusals(kind: str) -> None:
    """A line or setting that the server cannot carry out is refused with its place."""
    for more, said in [("  settings:\n    heartbeat: 1s\n", ":7:5: `heartbeat: 1s`"),
                       ("  settings: {active-replica: yes}\n", ":6:14: `active-replica: yes`"),
                       ("  settings: {pidfile: x}\n", "`pidfile` cannot"),
                       ("  settings: {repl-timeout: soon}\n", "`repl-timeout` cannot"),
                       ("  voters: all\n", ":6:3: `voters: all`"),
                       ("disk:\n  default: sync 5ms\n", ":6:1: `disk`"),
                       ("timeline:\n  - 1s: rebalance\n", ":7:5: `1s: rebalance`"),
                       ("timeline:\n  - 1s: restart n1 with rank-delay=2s\n", ":7:5: `1s: restart"),
                       ("timeline:\n  - 1s: admin n1 CLUSTER LEDGER\n", ":7:5: `1s: admin"),
                       ("timeline:\n  - when n1 traces slow: kill n2\n", ":7:5: `when n1")]:
        done = run(peers.find(kind), "/dev/stdin", text=SMALL.format(run="2s") + more)
        assert done.returncode == 65 and said in done.stderr and not done.stdout, done.stderr
    done = run(peers.find(kind), "--ports", "9-1", "/dev/stdin", text=SMALL.format(run="2s"))
    assert done.returncode == 64 and "--ports takes a range" in done.stderr, done.stderr


def processes_in(folder: str) -> list[str]:
    """The nodes overwrite their arguments and environment, so their working directory identifies them."""
    found = []
    for link in pathlib.Path("/proc").glob("[0-9]*/cwd"):
        try:
            found += [link.parent.name] * os.readlink(link).startswith(folder)
        except OSError:
            pass  # The process has ended, or belongs to another user.
    return found


def test_nothing_is_left(kind: str, number: signal.Signals) -> None:
    """No process and no file outlives a signal, not even a paused node or a program in a session of its own."""
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder).resolve()
        (work / "tmp").mkdir()
        (work / "long.yaml").write_text(SMALL.format(run="200s") + "timeline:\n  - 0s: pause n2\n")
        words = command(peers.find(kind), "--with", "setsid sh -c 'touch begun; sleep 300' & sleep 300", "long.yaml")
        with subprocess.Popen([os.path.abspath(words[0]), *words[1:]], cwd=work, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                              env={**os.environ, "TMPDIR": str(work / "tmp")}) as runner:
            begun = wait_for((work / "begun").exists, 100)
            count = len(processes_in(str(work)))
            runner.send_signal(number)
            errors = runner.communicate(timeout=100)[1]
        assert (b"interrupted" in errors) == (number == signal.SIGINT), errors
        assert begun and count >= 7, count
        assert wait_for(lambda: not processes_in(str(work)), 20), processes_in(str(work))
        assert not list((work / "tmp").iterdir())
        assert runner.returncode == (130 if number == signal.SIGINT else -number), runner.returncode


def main() -> None:
    kinds = peers.available()
    if not kinds:
        sys.exit(77)
    cases = [(test_loss, kind) for kind in kinds]
    cases += [(test, kinds[number % len(kinds)]) for number, test in enumerate([test_programs, test_members, test_links])]
    cases += [(test_refusals, kinds[0]), (test_program_is_cut, kinds[0]), (test_nothing_is_left, kinds[0], signal.SIGINT),
              (test_nothing_is_left, kinds[-1], signal.SIGKILL)]
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        errors = [future.exception() for future in [pool.submit(*case) for case in cases]]
    for (test, *arguments), error in zip(cases, errors):
        print("FAIL" if error else "ok  ", test.__name__, *arguments, repr(error).replace("\\n", "\n") if error else "")
    sys.exit(any(errors))


if __name__ == "__main__":
    {"--client": client_of_links, "--client-behind-cut": client_behind_cut}.get(sys.argv[1], main)()
