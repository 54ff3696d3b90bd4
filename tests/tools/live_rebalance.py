#!/usr/bin/env python3
"""`orrery plan` and `orrery rebalance` on real clusters under load: two empty nodes join, get their part of the slots and
lose one of them again, while clients write, follow what they are told, and remember what was acknowledged.

    live_rebalance.py ORRERY ORRERYD [orreryd|redis|valkey]       about 25 s each; skipped where that server is not on PATH
"""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from rigs.checks import check, failures, finish, note
from rigs.live_cluster import Load, ask, cluster, is_whole, node_id
from rigs.live_nodes import Node, children, end_children, free_ports, spawn, wait_for

ORRERY, ORRERYD = (os.path.abspath(word) for word in sys.argv[1:3])
KINDS = sys.argv[3:] or ["orreryd", "redis"]
MISSING = {"orreryd": ["redis-cli"], "redis": ["redis-cli", "redis-server"], "valkey": ["redis-cli", "valkey-server"]}
WORK = tempfile.mkdtemp(prefix="rebalance-")
SHARE = 40  # the old nodes have this weight, new ones 1: few slots move, and the test is short


def start(kind, port, *words):
    folder = os.path.join(WORK, f"{kind}-{port}")
    os.makedirs(folder, exist_ok=True)
    command = [ORRERYD, "--port", str(port), "--dir", folder, "--node-timeout", "5s", *words] if kind == "orreryd" else [
        f"{kind}-server", "--port", str(port), "--dir", folder, "--cluster-enabled", "yes", "--cluster-node-timeout", "5000", "--save", "",
        "--bind", "127.0.0.1", "--repl-diskless-sync-delay", "0",
        "--cluster-migration-barrier", "9"]  # the replica stays with the primary that will die
    spawn(command, os.path.join(WORK, f"{kind}-{port}.log"))


def owned(port):
    match = re.search(rb"myself,master - [^\n]*connected ?([^\n]*)", ask(port, "CLUSTER", "NODES"))
    ranges = [part.split(b"-") for part in (match.group(1) if match else b"").split() if not part.startswith(b"[")]
    return sum(int(ends[-1]) - int(ends[0]) + 1 for ends in ranges)


def form(kind, ports):
    """Three nodes with slots, two that have joined and own nothing, and a replica of the second."""
    for port in ports:
        start(kind, port)
    wait_for(lambda: all(ask(port, "PING") == b"PONG" for port in ports), 15)
    code, text = cluster("create", *(f"127.0.0.1:{port}" for port in ports[:3]), "--cluster-yes")
    check(code == 0, f"{kind}: three nodes form a cluster", text)
    replica = ["--cluster-slave", "--cluster-master-id", node_id(ports[1])]
    for count, port in enumerate(ports[3:], 3):
        wait_for(lambda count=count: all(ask(known, "CLUSTER", "NODES").count(b" connected") == count for known in ports[:count]) and
                 is_whole(ports[0]), 15)
        code, text = cluster("add-node", f"127.0.0.1:{port}", f"127.0.0.1:{ports[0]}", *(replica if port == ports[5] else []))
        check(code == 0, f"{kind}: {'a replica' if port == ports[5] else 'an empty node'} joins", text)
    return check(wait_for(lambda: all(ask(port, "CLUSTER", "NODES").count(b" connected") == 6 and
                                      b"slave " in ask(port, "CLUSTER", "NODES") and
                                      b"cluster_state:ok" in ask(port, "CLUSTER", "INFO") for port in ports), 30),
                 f"{kind}: all know all")


def weights(ports):
    return ["--weights", ",".join(f"127.0.0.1:{port}={SHARE}" for port in ports[:3])]


def orrery(*words, code=0, text=""):
    done = subprocess.run([ORRERY, *map(str, words)], capture_output=True, text=True, timeout=120, check=False, stdin=subprocess.DEVNULL)
    if text:
        check(done.returncode == code, text, done)
    return done


def plan(ports, *words):
    done = orrery("plan", *words, *weights(ports), "--json", f"127.0.0.1:{ports[1]}", text="a plan")
    return json.loads(done.stdout)


def grow(kind, ports):
    planned = plan(ports)
    check(planned["moved_keys"] > 0 and planned["estimated_s"]["off-peak"] is None, f"{kind}: a dry run", planned)
    done = orrery("rebalance", "--yes", "-s", "immediate", "--json", *weights(ports), f"127.0.0.1:{ports[0]}", text=f"{kind}: rebalance")
    said = json.loads(done.stdout)
    check(said["result"] == "done" and said["moved_slots"] == planned["moved_slots"] and said["moved_keys"] > 0,
          f"{kind}: {said['moved_slots']} slots and {said['moved_keys']} keys in {said['seconds']:.1f} s", said)
    after = {f"127.0.0.1:{port}": owned(port) for port in ports[:5]}
    wanted = {node["address"]: node["slots_after"] for node in planned["nodes"]}
    check(after == wanted, f"{kind}: balance as planned", after, wanted)
    check(not plan(ports)["moves"], f"{kind}: and nothing is left to move")


def window(hours):
    """Options for three hours that begin so many hours from now, in a zone that is not the machine's."""
    begin, end = (time.strftime("%H:%M", time.gmtime(time.time() + (5.5 + at) * 3600)) for at in (hours, hours + 3))
    return ["-s", "off-peak", "--p99", "0", "--time-zone", "+05:30", "--window", f"{begin}-{end}"]


def steer(port, *words, code=0):
    done = orrery("rebalance", "--json", *words, f"127.0.0.1:{port}")
    if done.returncode != code:
        check(False, f"rebalance {' '.join(words)}", done)
    return json.loads(done.stdout)


def kept(ports):
    """The cluster keeps the plan: it goes on without the program, and any node steers it."""
    at = f"127.0.0.1:{ports[0]}"
    drain = ["--yes", "--drain", f"127.0.0.1:{ports[4]}", *weights(ports)]
    before = owned(ports[4])
    first = steer(ports[0], "--detach", *window(2), *drain)
    check(wait_for(lambda: "waits for the next window" in orrery("rebalance", "--status", at).stdout, 10), "a plan waits for its window")
    done = orrery("rebalance", *drain, at)
    check(done.returncode == 65 and "--attach" in done.stderr, "a second plan is refused", done)
    check(steer(ports[5], "--abort", "--rollback")["result"] == "aborted" and owned(ports[4]) == before, "aborted, nothing has moved")
    steer(ports[0], "--attach", code=1)

    steer(ports[0], "--detach", *window(2), *drain)
    watcher = spawn([ORRERY, "rebalance", "--attach", "--progress", "always", at], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    watcher.stderr.read(1)  # The line of progress comes when the program watches the plan.
    watcher.send_signal(signal.SIGSTOP)
    steer(ports[0], "--abort", "--rollback")
    first = steer(ports[0], "--detach", *window(2), *drain)
    watcher.send_signal(signal.SIGCONT)
    check("a newer one" in watcher.stderr.read() and watcher.wait() == 1, "a run whose plan was replaced has stopped")
    steer(ports[0], "--abort", "--rollback")

    run = subprocess.Popen([ORRERY, "rebalance", "--progress", "always", "--keys-per-second", "20", "--p99", "0", *drain, at],
                           stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    wait_for(lambda: owned(ports[4]) < before, 20)
    run.send_signal(signal.SIGINT)
    out, err = run.communicate(timeout=20)
    check(run.returncode == 130 and "The cluster goes on" in err, "Ctrl-C ends only the program", out, err)
    left = owned(ports[4])
    check(wait_for(lambda: owned(ports[4]) < left, 20), "slots go on moving")
    check(wait_for(lambda: re.search(rb"rebalance_p99_us:[1-9]", ask(ports[5], "INFO", "cluster")), 10), "nodes measure their clients")
    check(steer(ports[2], "--pause")["result"] == "paused", "paused at another node")
    said = steer(ports[0], "--resume", "--attach", "-s", "immediate")
    check((said["result"], said["version"], said["moved_slots"], owned(ports[4])) == ("done", first["version"] + 1, before, 0),
          "resumed with another strategy, it ends", said)
    said = steer(ports[0], "--yes", "--add", f"127.0.0.1:{ports[4]}", *weights(ports))
    check(said["result"] == "done" and not plan(ports)["moves"], "gradual with its defaults fills the node again", said)
    check(steer(ports[0], "--yes", *weights(ports))["slots"] == 0, "JSON also if nothing has to move")


def hot_key(kind, ports):
    """A key that is hot by itself is named; --measure forgets it once it is cold."""
    for port in ports:
        ask(port, "CONFIG", "SET", "cluster-slot-stats-enabled", "yes")
    for port in list(ports[:5]) * 5:
        ask(port, "SET", "celebrity", "x" * 10000)
    planned = plan(ports, "--by", "load")
    slot = ask(ports[0], "CLUSTER", "KEYSLOT", "celebrity")
    check({"slot": slot, "key": "celebrity"} in planned["hot_keys"] and not any(m["first"] <= slot <= m["last"] for m in planned["moves"]),
          f"{kind}: a hot key is named, and stays", planned["hot_keys"])
    check(slot not in plan(ports, "--by", "load", "--measure", "50ms")["hot_slots"], f"{kind}: --measure counts only the present")


def watched_node_dies(ports):
    """The program watches a plan through a node that dies, and goes on at another one."""
    before = owned(ports[3])
    with subprocess.Popen([ORRERY, "rebalance", "--yes", "--json", "--keys-per-second", "1000", "--p99", "0", "--drain",
                           f"127.0.0.1:{ports[3]}", "--threshold", "100", f"127.0.0.1:{ports[4]}"], stdout=subprocess.PIPE) as run:
        wait_for(lambda: owned(ports[3]) < before, 20)
        children[4].kill()
        children[4].wait()
        start("orreryd", ports[4])
        said = json.loads(run.communicate(timeout=100)[0])
    check(said["result"] == "done" and said["slots"] == before > 0 and owned(ports[3]) == 0,
          "the watched target is killed and restarts; the plan ends", said)


def losses():
    """A source restarts without its data. The run, and another one that only watches, count the keys that are gone."""
    source, target = ports = range((first := free_ports(2)), first + 2)
    words = ["--cluster", "losses", "--seeds", f"127.0.0.1:{source}"]
    start("orreryd", source, *words, "--shard", "a", "--slots", "0-16383")
    node = children[-1]
    start("orreryd", target, *words, "--shard", "b")
    wait_for(lambda: all(ask(port, "PING") == b"PONG" and ask(port, "CLUSTER", "NODES").count(b" connected") == 2 for port in ports) and
             ask(source, "MSET", "{stays}1", 1, "{stays}2", 2) == b"OK", 20)
    at = f"127.0.0.1:{target}"
    goal = ["--threshold", "0", "--weights", f"127.0.0.1:{source}=500", at]
    ask(target, "CONFIG", "SET", "active-replica", "yes")
    wait_for(lambda: b"lww_active:1" in ask(target, "INFO", "lww"), 10)
    check("replication lww" in orrery("rebalance", "--check", *goal, code=65, text="the check refuses lww").stdout, "and says so")
    ask(target, "CONFIG", "SET", "active-replica", "no")
    wait_for(lambda: b"lww_active:1" not in ask(target, "INFO", "lww"), 10)

    def begin(*more):
        spawn([ORRERY, "rebalance", "--json", "--progress", "always", *more], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        children[-1].stderr.read(1)  # The line of progress comes after the survey.
        return children[-1]

    runs = [begin("--yes", *window(2), *goal)]
    wait_for(lambda: b"rebalance_state:running" in ask(target, "INFO", "cluster"), 10)
    runs.append(begin("--attach", at))
    node.kill()
    node.wait()
    for folder, _, names in os.walk(os.path.join(WORK, f"orreryd-{source}")):
        for name in names:
            if name.startswith(("log.", "snapshot.")):
                os.unlink(os.path.join(folder, name))
    start("orreryd", source, *words, "--shard", "a", "--slots", "0-16383")
    wait_for(lambda: orrery("rebalance", "--resume", "-s", "immediate", at).returncode == 0, 30)
    for run in runs:
        said = json.loads(run.communicate(timeout=60)[0])
        check((run.returncode, said["missing_keys"], said["unsure_slots"]) == (1, 2, [[0, 16383]]), "a source forgets its keys: exit code 1", said)


def interrupted(kind, ports):
    """Killed in the middle, then stopped by Ctrl-C; each time the next run goes on."""
    words = [ORRERY, "rebalance", "--yes", "-s", "gradual", "--keys-per-second", "200", "--p99", "0", "--drain", f"127.0.0.1:{ports[3]}",
             *(["--method", "keys"] if kind == "orreryd" else []), *weights(ports), f"127.0.0.1:{ports[0]}"]
    before = owned(ports[3])
    first = subprocess.Popen(words, stdout=subprocess.DEVNULL)
    check(wait_for(lambda: owned(ports[3]) < before - 5, 20), f"{kind}: a node is drained")
    first.kill()
    first.wait()
    second = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    before = owned(ports[3])
    wait_for(lambda: owned(ports[3]) < before - 5, 20)
    second.send_signal(signal.SIGINT)
    out, err = second.communicate(timeout=20)
    check(second.returncode == 130 and "the same command goes on" in err and "half moved" not in err, f"{kind}: Ctrl-C finishes what moves",
          out, err)
    check(wait_for(lambda: is_whole(ports[0]), 10), f"{kind}: and leaves no slot open", cluster("check", f"127.0.0.1:{ports[0]}")[1])
    done = orrery("rebalance", "--yes", *window(-1), "--drain", f"127.0.0.1:{ports[3]}", *weights(ports), f"127.0.0.1:{ports[0]}",
                  text=f"{kind}: the same command ends it, in a window")
    check(wait_for(lambda: owned(ports[3]) == 0, 5), f"{kind}: the node is empty", done)


def left_open(kind, ports):
    """A slot that another tool left open is finished, with its keys."""
    loaded = next(slot for slot in range(16384) if ask(ports[0], "CLUSTER", "COUNTKEYSINSLOT", slot) not in (0, None))
    ids = [node_id(port) for port in ports[:2]]
    if kind == "orreryd":  # Only there clients find all keys while they return.
        ask(ports[1], "CLUSTER", "SETSLOT", loaded, "IMPORTING", ids[0])
        ask(ports[0], "CLUSTER", "SETSLOT", loaded, "MIGRATING", ids[1])
        ask(ports[0], "MIGRATE", "127.0.0.1", ports[1], "", 0, 5000, "KEYS", *ask(ports[0], "CLUSTER", "GETKEYSINSLOT", loaded, 9))
        before = owned(ports[0])
        done = orrery("rebalance", "--yes", "--take-back", f"127.0.0.1:{ports[0]}", text="a half-moved slot is taken back")
        check(owned(ports[0]) == before and "1 of 1 slots" in done.stdout, "and stays with its owner", done)
    ask(ports[1], "CLUSTER", "SETSLOT", loaded, "IMPORTING", ids[0])
    ask(ports[0], "CLUSTER", "SETSLOT", loaded, "MIGRATING", ids[1])
    done = orrery("rebalance", "--yes", "-s", "immediate", "--method", "keys", "--threshold", "100", f"127.0.0.1:{ports[0]}",
                  text=f"{kind}: a slot was left open")
    check("left half moved: 1." in done.stdout and wait_for(lambda: is_whole(ports[0]), 10), f"{kind}: and is closed", done)
    if kind == "redis":  # the other servers close the source's side by themselves
        empty = next(slot for slot in range(3000, 5000) if ask(ports[0], "CLUSTER", "COUNTKEYSINSLOT", slot) == 0)
        before = owned(ports[0])
        ask(ports[1], "CLUSTER", "SETSLOT", empty, "IMPORTING", ids[0])
        ask(ports[0], "CLUSTER", "SETSLOT", empty, "MIGRATING", ids[1])
        ask(ports[1], "CLUSTER", "SETSLOT", empty, "NODE", ids[1])
        wait_for(lambda: owned(ports[0]) < before, 10)
        done = orrery("rebalance", "--yes", "-s", "immediate", "--threshold", "100", f"127.0.0.1:{ports[0]}")
        check(done.returncode == 0 and wait_for(lambda: is_whole(ports[0]), 10), "a slot that only its source has open is closed", done)


def failover(kind, ports):
    """The source dies while slots leave it; its replica takes over, and the moves go on from there."""
    wait_for(lambda: b"master_link_status:up" in ask(ports[5], "INFO", "replication"), 10)
    before = owned(ports[4])
    run = subprocess.Popen([ORRERY, "rebalance", "--yes", "-s", "gradual", "--keys-per-second", "400", "--p99", "0", "--method", "keys",
                            *(["--add", f"127.0.0.1:{ports[3]}"] if kind == "orreryd" else []),
                            "--timeout", "2s", "--weights", f"127.0.0.1:{ports[1]}=19,127.0.0.1:{ports[0]}=20,127.0.0.1:{ports[2]}=20",
                            f"127.0.0.1:{ports[0]}"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    wait_for(lambda: owned(ports[4]) > before + 5, 20)
    children[1].kill()
    if not wait_for(lambda: run.poll() is not None, 80):
        run.terminate()
    out = run.communicate(timeout=20)[0]
    # No move fails if the successor is elected before the next slot of that source is due.
    met_failure = "failed and tried again" in out or "has taken over from" in out
    check(run.returncode == 0 and met_failure, f"{kind}: the source dies, and all slots move", out[-1500:],
          *(ask(port, "CLUSTER", "NODES") for port in (ports[0], ports[5])))
    check(wait_for(lambda: all(b"cluster_state:ok" in ask(port, "CLUSTER", "INFO") for port in ports if port != ports[1]), 20),
          f"{kind}: the cluster is whole")


def refusals(kind, ports):
    at = f"127.0.0.1:{ports[0]}"
    for words, part in (((at,), "add --yes"), (("--yes",), "address"), (("--yes", "-s", "quick", at), "not 'quick'"),
                        (("--yes", "-s", "off-peak", at), "wants --window"), (("--yes", "--window", "25:00-26:00", at), "is not written as"),
                        (("--yes", "--time-zone", "Mars/Base", at), "knows no zone"), (("--yes", "--drain", "x", at), "no primary 'x'"),
                        (("--check", "--keep", "both", at), "source or target"), (("--check", "--allow", "all", at), "not 'all'"),
                        (("--yes", "--take-back", "--drain", "x", at), "makes no plan"), (("--check", "--abort", at), "for a new plan"),
                        (("--pause", "--abort", at), "only one of"), (("--rollback", at), "needs --abort"),
                        (("--attach", "--drain", "x", at), "for a new plan"), (("--attach", "--p99", "1ms", at), "needs --strategy"),
                        (("--yes", "--quiet-hours", "3", at), "need --strategy off-peak"),
                        (("--yes", "--detach", "--method", "keys", at), "--detach needs"),
                        *([(("--pause", at), "keeps no plans")] if kind != "orreryd" else [])):
        done = orrery("rebalance", *words)
        check(done.returncode == 64 and part in done.stderr, f"refused: {' '.join(words)}", done)
    done = orrery("plan", "--by", "load", at)
    check(done.returncode == 64 and "needs servers that count" in done.stderr, "--by load, which nobody counts", done)


def witness():
    """CLUSTER NODES shows a witness as a primary without slots, but a plan gives it none."""
    ports = range((first := free_ports(2)), first + 2)
    words = ["--cluster", "witness", "--seeds", f"127.0.0.1:{ports[0]}"]
    start("orreryd", ports[0], *words, "--shard", "a", "--slots", "0-16383")
    start("orreryd", ports[1], *words, "--role", "witness")
    check(wait_for(lambda: all(ask(port, "CLUSTER", "NODES").count(b" connected") == 2 and
                               b"cluster_state:ok" in ask(port, "CLUSTER", "INFO") for port in ports), 30), "a witness joins")
    planned = json.loads(orrery("plan", "--json", f"127.0.0.1:{ports[0]}", text="a plan beside a witness").stdout)
    check(not planned["moves"], "the witness gets no slots", planned)


def no_room():
    """The target has room for no slot, or for some. A drain that stays incomplete ends with an error."""
    source, target = (Node(ORRERYD, WORK, name, ["--cluster", "room", "--shard", name], node_timeout="5s") for name in "ab")
    source.start("--slots", "0-16383")
    target.start("--seeds", f"127.0.0.1:{source.port}@{source.bus}")
    wait_for(lambda: all(ask(node.port, "CLUSTER", "NODES").count(b" connected") == 2 for node in (source, target)) and
             all(ask(source.port, "SET", key, "x" * 100000) == b"OK" for key in ("{b}1", "{c}1", "{d}1", "{a}1")), 20)
    done = orrery("rebalance", "--yes", "-s", "immediate", "--drain", f"127.0.0.1:{source.port}",
                  "--room", f"127.0.0.1:{target.port}=150KiB", f"127.0.0.1:{source.port}")
    check(done.returncode == 1 and re.search(r"\): done, but \d+ slots stay", done.stdout),
          "the text says that the plan is done, and what is wrong", done)
    for room, method in (("0", "cluster"), ("150KiB", "cluster"), ("150KiB", "servers")):
        said = steer(source.port, "--yes", "-s", "immediate", "--method", method, "--drain", f"127.0.0.1:{source.port}",
                     "--room", f"127.0.0.1:{target.port}={room}", code=1)
        check(said["result"] == "failed" and "no node has room" in said["error"] and (said["moved_slots"] > 0) == (room != "0"),
              f"a drain into a room of {room} fails, by {method}", said)


def scene(kind):
    ports = range((first := free_ports(6)), first + 6)
    if not form(kind, ports):
        return
    loads = [Load(number, ports[:3], 600) for number in range(2)]
    for load in loads:
        load.start()
    wait_for(lambda: all(load.count >= 1200 for load in loads), 30)
    grow(kind, ports)
    if kind == "orreryd":
        kept(ports)
    interrupted(kind, ports)
    left_open(kind, ports)
    for load in loads:
        load.stop = True
        load.join(20)
        load.verify()
    told = {code: sum(load.client.told[code] for load in loads) for code in loads[0].client.told}
    check(not any(load.lost or load.dead or load.client.errors for load in loads),
          f"{kind}: {sum(load.count for load in loads)} requests, no error, nothing lost",
          [(load.lost[:3], load.dead, load.client.errors[:3]) for load in loads])
    check(told["MOVED"] > 0, f"{kind}: and the moves did meet the clients: {told}")
    refusals(kind, ports)
    if kind != "redis":
        hot_key(kind, ports)
    failover(kind, ports)
    if kind == "orreryd":
        watched_node_dies(ports)
    for load in loads:
        load.client.ports = [ports[0]]
        load.client.owner.clear()
        load.verify()
    check(not any(load.lost for load in loads), f"{kind}: and nothing is lost", [load.lost[:3] for load in loads])


missing = [program for kind in KINDS for program in MISSING[kind] if shutil.which(program) is None]
if missing:
    print(f"SKIP: not installed: {missing}")
    sys.exit(77)
try:
    for name in KINDS:
        scene(name)
        end_children()
        if name == "orreryd":
            losses()
            end_children()
            witness()
            end_children()
            no_room()
            end_children()
        children.clear()
finally:
    end_children()
    if failures:
        note(f"logs: {sorted(os.listdir(WORK))}")
    shutil.rmtree(WORK, ignore_errors=True)
finish()
