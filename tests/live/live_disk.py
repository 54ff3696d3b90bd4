#!/usr/bin/env python3
"""A daemon whose disk refuses says so, refuses writes and serves reads, and goes on when it can.

    tests/live/live_disk.py ORRERYD

Three ways of failing: a directory that is not its own, one that is taken away while it runs
(EACCES), and a file that cannot grow (EFBIG; EIO goes the same way). What was acknowledged is
there after a kill. Root runs the daemon as nobody. A replica that can write takes over. Takes about 15 seconds."""
import os
import pwd
import resource
import shutil
import signal
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
from rigs.live_nodes import Node, end_children, wait_for

FILE_MAX = 300000  # bytes, in the third part
failed = []


def note(well, text):
    print(("  ok   " if well else "  FAIL ") + text)
    if not well:
        failed.append(text)


def become_nobody(file_max):
    resource.setrlimit(resource.RLIMIT_FSIZE, (file_max, resource.RLIM_INFINITY))
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)  # so that write() fails instead
    if os.getuid() == 0:
        user = pwd.getpwnam("nobody")
        os.setgroups([])
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)


def give(path, mine):
    """The directory belongs to the daemon, or nobody may write there."""
    if os.getuid() == 0:
        os.chown(path, pwd.getpwnam("nobody").pw_uid if mine else 0, -1)
    os.chmod(path, 0o755 if mine else 0o555)


class Poor(Node):
    """A node with the rights of nobody."""

    def start(self, *more, file_max=resource.RLIM_INFINITY):
        self.log = self.node_timeout = None
        self.words = self.words or ["--slots", "0-16383", "--appendfsync", "always"]
        super().start(*more, preexec_fn=lambda: become_nobody(file_max), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)

    def says(self, *words):
        try:
            return self.ask(*words)
        except OSError:
            return ""

    def is_up(self):
        return "cluster_state:ok" in self.says("CLUSTER", "INFO")

    def again(self, **limits):
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()
        self.start(**limits)
        return wait_for(self.is_up, 20)


def refused_at_the_start(node):
    give(node.directory, False)
    node.start()
    _, errors = node.process.communicate(timeout=20)
    note(node.process.returncode == 74 and "Permission denied" in errors and node.directory in errors,
         "does not start where it may not write, and says where: " + errors.strip())


def refuses_writes(node):
    return node.says("SET", "later", "x").startswith("-MISCONF")


def takes_writes(node):
    return node.says("SET", "later", "y") == "+OK\r\n"


def taken_away(node):
    give(node.directory, True)
    node.start()
    note(wait_for(node.is_up, 20), "starts in a directory of its own")
    node.says("SET", "early", "1")
    give(node.directory, False)
    node.says("BGSAVE")
    note(wait_for(lambda: refuses_writes(node), 10), "refuses writes once it can make no file: " +
         node.says("SET", "later", "x").strip())
    note(node.says("GET", "early") == "$1\r\n1\r\n", "serves reads meanwhile")
    note(wait_for(lambda: "rdb_last_bgsave_status:err" in node.says("INFO", "persistence"), 10),
         "INFO says that saving fails")
    give(node.directory, True)
    note(wait_for(lambda: takes_writes(node), 20), "takes writes again when it can")
    up = node.again()
    there = node.says("GET", "early") + node.says("GET", "later")
    note(up and there == "$1\r\n1\r\n$1\r\ny\r\n", "has after a kill what it acknowledged: %r" % there)


def cannot_grow(node):
    count = 0
    node.again(file_max=FILE_MAX)
    while count < 1000 and node.says("SET", "big%d" % count, "v" * 10000) == "+OK\r\n":
        count += 1
    note(0 < count < 1000, "a log that cannot grow ends writes, here after %d" % count)
    note(node.says("GET", "early") == "$1\r\n1\r\n", "serves reads meanwhile")
    there = node.again() and sum(node.says("STRLEN", "big%d" % i) == ":10000\r\n" for i in range(count))
    note(there == count, "has after a kill what it acknowledged: %s of %d" % (there, count))


def hands_over(program, work):
    """The primary's log cannot grow, and nobody waits for its syncs; the replica's can."""
    words = ["--appendfsync", "everysec", "--node-timeout", "1s"]
    full = Poor(program, work, "full", words)
    well = Poor(program, work, "well", words)
    for node in full, well:
        os.mkdir(node.directory)
        give(node.directory, True)
    full.start("--slots", "0-16383", file_max=FILE_MAX)
    wait_for(full.is_up, 20)
    count = 0
    while count < 1000 and full.says("SET", "alone%d" % count, "v" * 10000) == "+OK\r\n":
        count += 1
    note(0 < count <= FILE_MAX // 10000 + 1, "hears at once of a write that failed, with everysec: after %d" % count)
    note(wait_for(lambda: full.get("/readyz") == (503, "the disk takes no writes\n"), 5),
         "/readyz says so: %r" % (full.get("/readyz"),))
    well.start()
    wait_for(lambda: well.says("PING"), 20)
    well.says("CLUSTER", "MEET", "127.0.0.1", str(full.port), str(full.bus))
    there = wait_for(lambda: full.says("CLUSTER", "MYID")[5:45] in well.says("CLUSTER", "NODES"), 10)
    well.says("CLUSTER", "REPLICATE", full.says("CLUSTER", "MYID")[5:45])
    note(there and wait_for(lambda: takes_writes(well), 20), "a replica that can write takes over")
    kept = sum(well.says("STRLEN", "alone%d" % i) == ":10000\r\n" for i in range(count))
    note(kept == count, "with all that was acknowledged: %s of %d" % (kept, count))
    for i in range(count):  # The data now exceed the largest file that the first node can write.
        well.says("SET", "later%d" % i, "v" * 10000)
    note(wait_for(lambda: "master_link_status:up" in full.says("INFO", "replication") and
                  full.get("/readyz") == (503, "the disk takes no writes\n"), 20),
         "a replica with a full disk cannot take over, and is not ready: %r" % (full.get("/readyz"),))


def comes_back_empty(program, work):
    """The only copy of a shard is wiped: the other primary remembers that there was one."""
    names = ["left", "right"]
    nodes = [Poor(program, work, name, ["--node-timeout", "1s", "--cluster", "c", "--node-id", name, "--shard", name])
             for name in names]
    begins = [["--slots", "0-8191"], ["--slots", "8192-16383"]]
    for node, more in zip(nodes, begins):
        os.mkdir(node.directory)
        give(node.directory, True)
        node.start(*more)
    left = nodes[0]
    wait_for(lambda: all(node.says("PING") for node in nodes), 20)
    left.says("CLUSTER", "MEET", "127.0.0.1", str(nodes[1].port), str(nodes[1].bus))
    note(wait_for(lambda: all(node.is_up() and "cluster_slots_ok:16384" in node.says("CLUSTER", "INFO") for node in nodes), 20) and
         wait_for(lambda: left.says("SET", "b", "1") == "+OK\r\n", 5), "two shards of one node each")
    wait_for(lambda: False, 0.5)  # a heartbeat tells the other how far the data go
    left.process.kill()
    left.process.wait()
    shutil.rmtree(left.directory)
    os.mkdir(left.directory)
    give(left.directory, True)
    left.start(*begins[0])
    note(wait_for(lambda: left.get("/readyz")[1].startswith("ready\nwarning: this shard had data"), 20),
         "a shard that came back without its data is served with a warning: %r" % (left.get("/readyz"),))
    note("data_lost_bytes:0" not in left.says("INFO", "persistence"), "INFO remembers")
    left.says("CLUSTER", "LEDGER", "ACKNOWLEDGE")
    note(left.get("/readyz") == (200, "ready\n") and "data_lost_bytes:0" in left.says("INFO", "persistence"),
         "until an operator knows")


def main():
    work = tempfile.mkdtemp()
    os.chmod(work, 0o755)
    program = shutil.copy(sys.argv[1], work)  # nobody may not read everybody's build directory
    node = Poor(program, work, "node", [])
    os.mkdir(node.directory)
    try:
        refused_at_the_start(node)
        taken_away(node)
        cannot_grow(node)
        node.process.kill()
        node = Poor(program, work, "lazy", ["--slots", "0-16383", "--appendfsync", "everysec"])
        os.mkdir(node.directory)
        give(node.directory, True)
        node.start()
        note(wait_for(lambda: node.says("SET", "early", "1") == "+OK\r\n", 20), "starts with everysec")
        cannot_grow(node)
        hands_over(program, work)
        comes_back_empty(program, work)
    finally:
        end_children()
        shutil.rmtree(work, ignore_errors=True)
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
