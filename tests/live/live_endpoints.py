#!/usr/bin/env python3
"""What clients and operators' tools are told of a cluster: ports with and without TLS, names of hosts, and a
node timeout that changes while it runs.

    live_endpoints.py ORRERYD        three nodes with files of their own, redis-cli, about 10 s
"""
import os
import subprocess
import sys
import tempfile

from rigs.checks import check, finish
from rigs.live_nodes import end_children, free_ports, spawn, wait_for
from rigs.resp import TextConnection

ORRERYD = os.path.abspath(sys.argv[1])
COUNT = 3
FIRST = free_ports(2 * COUNT + 1)
SPARE = FIRST + 2 * COUNT
PORTS = range(FIRST, FIRST + COUNT)
TLS = range(FIRST + COUNT, FIRST + 2 * COUNT)
SLOTS = ["0-5460", "5461-10922", "10923-16383"]  # of `a` the last, of `b` the first, of `c` the second


def certificates(folder):
    """A CA and a certificate by it."""
    for words in (["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=ca",
                   "-keyout", "ca.key", "-out", "ca.crt"],
                  ["req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost", "-keyout", "node.key",
                   "-out", "node.csr"],
                  ["x509", "-req", "-in", "node.csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial", "-days", "2", "-out",
                   "node.crt"]):
        subprocess.run(["openssl", *words], cwd=folder, check=True, capture_output=True)


def start(folder, index):
    name = os.path.join(folder, f"{index}.yaml")
    seeds = ", ".join(f"127.0.0.1:{port}" for port in PORTS)
    os.mkdir(os.path.join(folder, str(index)))
    with open(name, "w") as file:
        file.write(f"port: {PORTS[index]}\ntls-port: {TLS[index]}\ndir: {folder}/{index}\nslots: {SLOTS[index]}\nseeds: [{seeds}]\n"
                   f"cluster: endpoints\nnode-timeout: 2s   # for now\ntls-cert-file: {folder}/node.crt\ntls-key-file: {folder}/node.key\n"
                   f"tls-auth-clients: no\nbind: 127.0.0.1 127.0.0.2 -::1\nenable-protected-configs: local\n")
    spawn([ORRERYD, name], os.path.join(folder, f"{index}.log"))


def cli(*words, tls=None):
    secure = ["--tls", "--cacert", os.path.join(work, "ca.crt")] if tls else []
    done = subprocess.run(["redis-cli", *secure, *map(str, words)], capture_output=True, text=True, timeout=60)
    return (done.stdout + done.stderr).strip()


def formed():
    try:
        return all("cluster_state:ok" in (info := cli("-p", port, "cluster", "info")) and "cluster_known_nodes:3" in info for port in PORTS)
    except subprocess.TimeoutExpired:
        return False


def ports():
    """Whoever comes by TLS is sent to where TLS is spoken."""
    plain, secure = cli("-p", PORTS[0], "get", "a"), cli("-p", TLS[0], "get", "a", tls=True)
    check(plain == f"MOVED 15495 127.0.0.1:{PORTS[2]}", "MOVED names the port without TLS", plain)
    check(secure == f"MOVED 15495 127.0.0.1:{TLS[2]}", "MOVED names the TLS port by TLS", secure)
    check(cli("-c", "-p", TLS[0], "set", "a", "1", tls=True) == "OK", "redis-cli --tls -c follows")
    for command in ("nodes", "slots", "shards"):
        plain, secure = cli("-p", PORTS[0], "cluster", command), cli("-p", TLS[0], "cluster", command, tls=True)
        check(all(str(port) in plain for port in PORTS), f"CLUSTER {command.upper()} has the ports", plain)
        check(all(str(port) in secure for port in TLS), f"CLUSTER {command.upper()} has the TLS ports by TLS", secure)
        check(command != "slots" or not any(str(port) in secure for port in PORTS), "... and no others", secure)
    ids = [cli("-p", port, "cluster", "myid") for port in PORTS]
    cli("-p", PORTS[0], "cluster", "setslot", 3300, "migrating", ids[1])
    asked = cli("-p", TLS[0], "get", "b", tls=True)
    check(asked == f"ASK 3300 127.0.0.1:{TLS[1]}", "so does ASK", asked)
    cli("-p", PORTS[0], "cluster", "setslot", 3300, "stable")
    link = TextConnection(PORTS[0])
    key = next(key for key in range(1000000) if 10923 <= link.ask("cluster", "keyslot", key) < 10943)
    cli("-c", "-p", PORTS[0], "set", key, "1")
    moved = cli("--cluster", "reshard", f"127.0.0.1:{TLS[0]}", "--cluster-from", ids[2], "--cluster-to", ids[0], "--cluster-slots", 20,
                "--cluster-yes", tls=True)
    check(link.ask("get", key) == b"1", "redis-cli --tls --cluster reshard moves slots and keys", moved[-500:])
    slots = link.ask("cluster", "slots")
    check(len(slots) == 4, "neighbouring slots are one range, whenever they came", slots)


def counts():
    """redis_exporter has a graph of each."""
    info = dict(line.split(":") for line in cli("-p", PORTS[0], "cluster", "info").split() if ":" in line)
    check(int(info["cluster_stats_messages_sent"]) > 0 and int(info["cluster_stats_messages_received"]) > 0, "CLUSTER INFO counts messages", info)


def names():
    """cluster-announce-hostname and cluster-preferred-endpoint-type, as in Redis 7."""
    check(cli("-p", PORTS[1], "config", "set", "cluster-announce-hostname", "localhost", "cluster-replica-no-failover", "yes") == "OK",
          "a node is given a name")
    line = f"127.0.0.1:{PORTS[1]}@{PORTS[1] + 10000},localhost master,nofailover"
    check(wait_for(lambda: line in cli("-p", PORTS[0], "cluster", "nodes"), 5), "others know it, and that it does not stand for election",
          cli("-p", PORTS[0], "cluster", "nodes"))
    link = TextConnection(PORTS[0])
    known = {node[1]: node for part in link.ask("cluster", "slots") for node in part[2:]}
    check(known[PORTS[1]][0] == b"127.0.0.1" and known[PORTS[1]][3] == [b"hostname", b"localhost"], "CLUSTER SLOTS has both", known)
    link.ask("config", "set", "cluster-preferred-endpoint-type", "hostname")
    known = {node[1]: node for part in link.ask("cluster", "slots") for node in part[2:]}
    check(known[PORTS[1]][0] == b"localhost" and known[PORTS[1]][3] == [b"ip", b"127.0.0.1"], "... in the order that is preferred", known)
    check(known[PORTS[2]][0] == b"?", "a node without a name has none", known)
    moved = link.ask("get", "c")
    check(moved == f"-MOVED 7365 localhost:{PORTS[1]}", "MOVED goes by name", moved)
    check(cli("-c", "-p", PORTS[0], "set", "c", "1") == "OK", "redis-cli -c follows the name")
    link.ask("config", "set", "cluster-preferred-endpoint-type", "unknown-endpoint")
    moved = link.ask("get", "c")
    check(moved == f"-MOVED 7365 :{PORTS[1]}", "or by nothing but the port", moved)
    check(link.ask("cluster", "slots")[0][2][0] is None, "which CLUSTER SLOTS says by a null")
    refused = link.ask("config", "set", "cluster-announce-hostname", "a b")
    check(refused.startswith("-ERR CONFIG SET failed"), "a name that is none is refused", refused)
    refused = link.ask("config", "set", "cluster-announce-hostname", "x" * 256)
    check("Hostnames must be less than 256 characters" in refused, "and so is one that is too long", refused)
    link.ask("config", "set", "cluster-preferred-endpoint-type", "ip")


def mapped():
    """Ports may come to be mapped while a node runs."""
    for port, tls, shown in ((7, 8, [7, 8]), (0, 0, [PORTS[1], TLS[1]])):
        cli("-p", PORTS[1], "config", "set", "cluster-announce-port", port, "cluster-announce-tls-port", tls)
        check(wait_for(lambda: [cli("-p", PORTS[0], "get", "c"), cli("-p", TLS[0], "get", "c", tls=True)] ==
                       [f"MOVED 7365 127.0.0.1:{number}" for number in shown], 1), f"clients are sent to {shown}",
              cli("-p", PORTS[0], "cluster", "nodes"))


def contacts():
    """Clients may get other addresses than nodes use, and the zone of each node."""
    names = ["cluster-announce-client-" + end for end in ("ipv4", "ipv6", "port", "tls-port")] + ["availability-zone"]
    link, owner = TextConnection(PORTS[0]), TextConnection(PORTS[1])
    owner.ask("config", "set", *sum(zip(names, ["192.0.2.7", "2001:db8::7", 7, 8, "eu-1a"]), ()))
    check(wait_for(lambda: link.ask("get", "c") == "-MOVED 7365 192.0.2.7:7", 10), "MOVED has the clients' address", link.ask("get", "c"))
    check(cli("-p", TLS[0], "get", "c", tls=True) == "MOVED 7365 192.0.2.7:8", "and their TLS port")
    check(cli("-h", "127.0.0.2", "-p", PORTS[0], "ping") == "PONG", "a node listens on all addresses of bind")
    if "cannot listen on ::1" not in open(os.path.join(work, "0.log")).read():
        check(cli("-h", "::1", "-p", PORTS[0], "get", "c") == "MOVED 7365 2001:db8::7:7", "clients with IPv6 get that address")
    for command in "slots", "shards":
        said = cli("-p", PORTS[0], "cluster", command)
        check("availability-zone\neu-1a" in said and "192.0.2.7" in said, f"CLUSTER {command.upper()} has zone and address", said)
    check(owner.ask("hello")[-2:] == [b"availability_zone", b"eu-1a"], "HELLO has the zone")
    check("Invalid IPv4" in owner.ask("config", "set", names[0], "::1"), "an address of the other family is refused")
    owner.ask("config", "set", *sum(zip(names, ["", "", 0, 0, ""]), ()))
    check(wait_for(lambda: link.ask("get", "c") == f"-MOVED 7365 127.0.0.1:{PORTS[1]}", 10), "all can be taken back")


def other_port():
    """A node moves to another port, and keeps its clients."""
    link, owner = TextConnection(PORTS[0]), TextConnection(PORTS[1])
    refused = owner.ask("config", "set", "port", PORTS[0])
    check("Unable to listen" in refused and cli("-p", PORTS[1], "ping") == "PONG", "a port in use changes nothing", refused)
    for old, new in (PORTS[1], SPARE), (SPARE, PORTS[1]):
        check(owner.ask("config", "set", "port", new) == "OK" and owner.ask("config", "set", "maxclients", 99) == "OK", "CONFIG SET port")
        check(cli("-p", new, "ping") == "PONG" and "refused" in cli("-p", old, "ping"), "it listens on the new port only")
        check(wait_for(lambda: link.ask("get", "c") == f"-MOVED 7365 127.0.0.1:{new}", 10), "others send clients there")


def scan():
    """CLUSTERSCAN leads from node to node, and lists each key once."""
    links = {port: TextConnection(port) for port in PORTS}

    def ask(*words):
        answer = links[PORTS[0]].ask(*words)
        return links[int(answer.split(":")[-1])].ask(*words) if answer[:6] == "-MOVED" else answer

    keys = [b"scan%d" % i for i in range(200)] + [b"scan{b}%d" % i for i in range(200)]
    for key in keys:
        ask("set", key, 1)
    cursor, found = ask("clusterscan", 0)
    longest = 0
    while cursor != b"0":
        cursor, more = ask("clusterscan", cursor, "match", "scan*", "count", 7)
        found += more
        longest = max(longest, len(more))
    check(sorted(found) == sorted(keys) and longest < 100, "CLUSTERSCAN finds all keys, in parts", (len(found), longest))


def logged():
    """SLOWLOG shows no password, by whichever name it is set."""
    link = TextConnection(PORTS[0])
    link.ask("config", "set", "commandlog-execution-slower-than", 0, "latency-tracking-info-percentiles", "0.0 99.99")
    link.ask("config", "set", "primaryauth", "hunter2")
    link.ask("acl", "setuser", "bob", ">hunter2")
    said = str(link.ask("slowlog", "get"))
    check("primaryauth" in said and "setuser" in said and "hunter2" not in said, "passwords are redacted", said)
    check(link.ask("config", "get", "commandlog-exec*") == [b"commandlog-execution-slower-than", b"0"], "CONFIG GET knows Valkey's names")
    link.ask("config", "set", "lazyfree-lazy-expire", "yes")
    check(link.ask("config", "get", "lazyfree-lazy-expire")[1] == b"yes" and
          wait_for(lambda: "has no effect here" in open(os.path.join(work, "0.log")).read(), 10), "a setting without effect is taken, and named")
    check(b",p99.99=" in link.ask("info", "latencystats"), "INFO has the percentiles that were asked for")


def timeout():
    """redis-cli sets it node by node, and asks each to keep it."""
    said = cli("--cluster", "set-timeout", f"127.0.0.1:{PORTS[0]}", 3000)
    check("3 OK, 0 ERR" in said, "redis-cli --cluster set-timeout", said)
    check(all(cli("-p", port, "config", "get", "cluster-node-timeout").endswith("\n3000") for port in PORTS), "all nodes have it")
    with open(os.path.join(work, "0.yaml")) as file:
        text = file.read()
    check("node-timeout: 3s   # for now" in text, "and so have their files", text)
    logs = [os.path.join(work, f"{index}.log") for index in range(COUNT)]
    check(wait_for(lambda: all("has leases of 3000 ms" in open(log).read() for log in logs), 10), "they agree on it", open(logs[0]).read()[-2000:])
    check(cli("-c", "-p", PORTS[0], "get", "a") == "1", "and serve")


def at_once():
    """A setting shows in the next command, also within a transaction."""
    link = TextConnection(PORTS[0])
    for line in "multi", "cluster nodes", "config set cluster-announce-hostname new.example", "cluster nodes", "config get cluster-databases":
        link.ask(*line.split())
    before, _, after, databases = link.ask("exec")
    check(b"new.example" not in before and b"new.example" in after, "CLUSTER NODES follows CONFIG SET within MULTI", before, after)
    check(databases == [b"cluster-databases", b"1"], "valkey-cli learns that there is one database", databases)
    link.ask("cluster", "delslots", 0)
    for wanted, state in ("no", b"ok"), ("yes", b"fail"), ("no", b"ok"):
        link.ask("config", "set", "cluster-require-full-coverage", wanted)
        check(wait_for(lambda: b"cluster_state:" + state in link.ask("cluster", "info"), 10), f"full coverage {wanted}: {state}")


def unread():
    """CLIENT LIST shows which client does not read."""
    link, slow = TextConnection(PORTS[2]), TextConnection(PORTS[2])
    slow.ask("ssubscribe", "a")
    for _ in range(300):
        link.ask("spublish", "a", "x" * 50000)
    line = dict(word.split(b"=") for word in link.ask("client", "list", "type", "pubsub").split())
    check(int(line[b"omem"]) > 1000000 and line[b"events"] == b"rw", "CLIENT LIST has omem and events", line)
    check(int(line[b"tot-net-out"]) > 15000000 and line[b"tot-cmds"] == b"1", "and totals", line)
    link.ask("config", "set", "client-output-buffer-limit", "pubsub 100kb 0 0")
    late = TextConnection(PORTS[2])
    late.ask("ssubscribe", "a")
    link.ask("spublish", "a", "x" * 200000)
    check(wait_for(lambda: link.ask("client", "list", "type", "pubsub") == b"", 10), "a small limit on unread replies holds, too")


def user():
    """One password, and one user who has it."""
    link = TextConnection(PORTS[0])
    link.ask("config", "set", "requirepass", "secret")
    listed = link.ask("acl", "list")
    check(listed == [b"user default on #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b ~* &* +@all"], "ACL LIST", listed)
    check(TextConnection(PORTS[0]).ask("acl", "whoami").startswith("-NOAUTH"), "who has not said it is nobody")
    link.ask("config", "set", "requirepass", "")


with tempfile.TemporaryDirectory() as work:
    try:
        certificates(work)
        for number in range(COUNT):
            start(work, number)
        check(wait_for(formed, 20), "three files form a cluster")
        ports()
        counts()
        scan()
        names()
        mapped()
        contacts()
        other_port()
        logged()
        timeout()
        user()
        unread()
        at_once()
    finally:
        end_children()
finish()
