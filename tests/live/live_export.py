#!/usr/bin/env python3
"""`redis-cli --rdb` and `--cluster backup` get a whole file of all data, which Redis can read.

    tests/live/live_export.py ORRERYD

Skipped without redis-cli and redis-check-rdb (package redis-tools). Takes about 5 seconds."""
import os
import shutil
import socket
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
from rigs.live_nodes import Node, end_children, wait_for

KEYS = 20000


def run(*words):
    done = subprocess.run(words, capture_output=True, text=True, timeout=60, check=False)
    return done.stdout + done.stderr


def fill(port):
    """Strings of many sizes, a hash of many fields, an expiry, a value larger than a part; a slot with more than
    a part, and a hash of large fields."""
    lines = ["SET key%d %s" % (i, "v" * (i % 200)) for i in range(KEYS) if i % 200]
    lines += ["HSET hash field%d %d" % (i, i) for i in range(1000)]
    lines += ["SET goes soon EX 1000", "SET large " + "x" * 60000]
    lines += ["APPEND large " + "x" * 60000] * 20
    lines += ["SET {slot}%d %s" % (i, "s" * 300) for i in range(3000)]
    with socket.create_connection(("127.0.0.1", port)) as link:
        link.sendall("".join(line + "\r\n" for line in lines).encode() + b"QUIT\r\n")
        while link.recv(1 << 20):
            pass


def main():
    if not shutil.which("redis-cli") or not shutil.which("redis-check-rdb"):
        print("SKIP: redis-cli and redis-check-rdb (package redis-tools) are not installed")
        sys.exit(77)
    failed = 0
    with tempfile.TemporaryDirectory() as work:
        node = Node(sys.argv[1], work, "node", ["--slots", "0-16383"])
        try:
            node.start()
            assert wait_for(lambda: "cluster_state:ok" in node.get("/metrics")[1] or node.get("/readyz")[0] == 200, 20)
            fill(node.port)
            for i in range(5):
                node.ask("HSET", "{slot}fields", "field%d" % i, "f" * 300000)
            count = int(node.ask("DBSIZE")[1:])
            file = os.path.join(work, "one.rdb")
            said = run("redis-cli", "-p", str(node.port), "--rdb", file)
            checked = run("redis-check-rdb", file)
            for wanted in ("Checksum OK", "%d keys read" % count, "1 expires"):
                if wanted not in checked:
                    failed += 1
                    print("FAIL redis-check-rdb does not say `%s`:\n%s%s" % (wanted, said, checked))
            run("redis-cli", "--cluster", "backup", "127.0.0.1:%d" % node.port, work)
            files = [name for name in os.listdir(work) if name.startswith("redis-node")]
            failed += len(files) != 1
            print("%d keys in %d bytes; a backup of the cluster is %s" % (count, os.path.getsize(file), files))
            with socket.create_connection(("127.0.0.1", node.port), 5) as link:
                link.sendall(b"REPLCONF listening-port 1\r\n")
                link.recv(1000)
                link.sendall(b"SYNC\r\n")
                if not link.recv(1000).startswith(b"-ERR"):
                    failed += 1
                    print("FAIL a would-be replica is not refused")
        finally:
            end_children()
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
