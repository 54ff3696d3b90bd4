#!/usr/bin/env python3
"""Three orreryd of one shard with `replication: lww`, used through redis-cli.

    tests/live/live_lww.py ORRERYD

The shard begins as async and changes by a rolling restart. It is cut in two, written on both sides and healed; one
node is killed meanwhile. At the end it changes back."""
import json
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile

from rigs.live_nodes import Node, end_children, wait_for

PATIENCE = 60  # seconds


def cli(node, *lines):
    return subprocess.run(["redis-cli", "-p", str(node.port)], input="\n".join(lines) + "\n", text=True, capture_output=True,
                          timeout=PATIENCE, check=False).stdout.strip()


def expect(node, lines, wanted):
    got = cli(node, *lines).split()
    assert got == wanted.split(), f"{node.port}: {lines} gave {got}, not {wanted}"


def until(nodes, lines, wanted):
    for node in nodes:
        assert wait_for(lambda: wanted in " ".join(cli(node, *lines).split()), PATIENCE), \
            f"{node.port}: no `{wanted}` in {cli(node, *lines)}"


def cut(nodes, alone):
    """`alone` None heals."""
    for node in nodes:
        peers = [peer for peer in nodes if (peer is alone) != (node is alone)]
        pathlib.Path(node.directory + ".filter").write_text(
            "".join(f"{way} 127.0.0.1:{peer.bus}\n" for peer in peers for way in ("in", "out")))
        node.process.send_signal(signal.SIGUSR2)


def wait_until_ready(nodes):
    assert wait_for(lambda: all(node.get("/readyz")[0] == 200 for node in nodes), PATIENCE), [n.get("/readyz") for n in nodes]


def roll(nodes, settings):
    for node, words in zip(nodes, settings):
        node.process.terminate()
        assert node.process.wait(PATIENCE) == 0
        node.start(*words)
        wait_until_ready(nodes)


def form(orreryd, work):
    nodes = [Node(orreryd, work, name, ["--test-link-filter", f"{work}/{name}.filter"], node_timeout="2s") for name in "abc"]
    for node in nodes:
        node.start()
    until(nodes, ["PING"], "PONG")
    expect(nodes[0], ["CLUSTER ADDSLOTSRANGE 0 16383"], "OK")
    for node in nodes[1:]:
        expect(node, [f"CLUSTER MEET 127.0.0.1 {nodes[0].port} {nodes[0].bus}"], "OK")
        until([node], ["CLUSTER REPLICATE " + cli(nodes[0], "CLUSTER MYID")], "OK")
    wait_until_ready(nodes)
    expect(nodes[0], ["SET visits 100", "SET gone 1", "HSET user name ada", "WAIT 2 0"], "OK OK 1 2")
    return nodes


def cut_and_heal(nodes):
    alone = next(node for node in nodes if cli(node, "ROLE").startswith("slave"))
    other = next(node for node in nodes if node is not alone)
    cut(nodes, alone)
    until([alone], ["CLUSTER SLOTS"], f"0 16383 127.0.0.1 {alone.port}")
    wait_until_ready([alone])
    expect(alone, ["SET colour red", "INCRBY visits 5", "HSET user city paris", "DEL gone"], "OK 105 1 1")
    alone.process.kill()
    alone.process.wait()
    alone.start("--replication", "lww")
    until([alone], ["GET colour"], "red")
    until([alone], ["LWW READ MAJORITY", "GET colour"], "NOREPLICAS")
    expect(other, ["SET colour blue", "INCRBY visits 20", "HSET user job poet"], "OK 120 1")
    cut(nodes, None)
    check_data(nodes)
    conflicts = [json.loads(line) for line in cli(alone, "LWW CONFLICTS JSON").splitlines()]
    assert [(c["key"], c["won_value"], c["won_node"], c["lost_value"], c["lost_node"]) for c in conflicts] == \
        [("colour", "blue", cli(other, "CLUSTER MYID"), "red", cli(alone, "CLUSTER MYID"))], conflicts
    until([alone], ["CLUSTER LEDGER"], "colour")


def check_data(nodes):
    until(nodes, ["READONLY", "GET colour", "GET visits", "HMGET user name city job", "EXISTS gone"], "OK blue 125 ada paris poet 0")


def main():
    if shutil.which("redis-cli") is None:
        print("redis-cli is not installed")
        return 77
    with tempfile.TemporaryDirectory() as work:
        try:
            nodes = form(sys.argv[1], work)
            roll(nodes, [["--replication", "lww"]] * 2 + [["--active-replica", "yes", "--multi-master", "yes"]])
            until(nodes, ["INFO lww"], "lww_takes_writes:1 lww_rebuilding:0")
            cut_and_heal(nodes)
            roll(nodes, [[]] * 3)
            until(nodes, ["INFO lww"], "lww_active:0")
            wait_until_ready(nodes)
            check_data(nodes)
        except AssertionError:
            for log in sorted(pathlib.Path(work).glob("*.log")):
                print(log.name, *log.read_text().splitlines()[-25:], sep="\n")
            raise
        finally:
            end_children()
    return 0


if __name__ == "__main__":
    sys.exit(main())
