#!/usr/bin/env python3
"""What a node makes of the host that it finds: names, addresses, certificates, limits, open files.

    live_hosts.py ORRERYD          about 15 s; parts whose means are missing are skipped, saying so
"""
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time

from rigs.checks import check, finish, note
from rigs.live_cluster import ask, is_primary, is_whole
from rigs.live_nodes import Node, end_children, spawn, wait_for
from rigs.resp import Connection, Refused

ORRERYD = os.path.abspath(sys.argv[1])
WORK = tempfile.mkdtemp(prefix="hosts-")
SLOTS = {"a": "0-5460", "b": "5461-10922", "c": "10923-16383"}


def log_of(node):
    with open(node.log) as file:
        return file.read()


def started(name, *words, node_timeout="1s"):
    node = Node(ORRERYD, WORK, name, list(words), node_timeout=node_timeout)
    node.start()
    return node


def seed_of(node, host="127.0.0.1"):
    return ["--seeds", f"{host}:{node.port}@{node.bus}"]


def end(*nodes):
    for node in nodes:
        node.process.kill()
        node.process.wait()


def seeds():
    first = started("first", "--cluster", "seeds", "--slots", "0-16383")
    check(wait_for(lambda: is_whole(first.port), 10), "a node starts")
    try:
        loopback = socket.gethostbyname(socket.gethostname()).startswith("127.")
    except OSError:
        loopback = False
    if loopback:
        second = started("second", "--cluster", "seeds", "--role", "replica", *seed_of(first, socket.gethostname()))
        check(wait_for(lambda: b"known_nodes:2" in ask(first.port, "CLUSTER", "INFO"), 10), "another finds it by name",
              log_of(second))
        end(second)
    else:
        note("SKIP: the name of this host does not lead to loopback")
    lost = started("lost", "--cluster", "seeds", "--seeds", "nobody.invalid:7000", "127.0.0.1:1@2")
    check(wait_for(lambda: "no seed has answered yet: 127.0.0.1 bus port 2" in log_of(lost), 5), "silent seeds are told of")
    check(wait_for(lambda: "the seed nobody.invalid has no address" in log_of(lost), 15), "names without an address, too")
    sealed = started("sealed", "--cluster", "seeds", "--bus-key", "k" * 32, *seed_of(first))
    check(wait_for(lambda: "it has a bus key, this node has none" in log_of(first), 5), "a bus key that only one has is told of",
          log_of(first))
    check(wait_for(lambda: "no seed has answered" in log_of(sealed), 5), "by both", log_of(sealed))
    end(first, lost, sealed)


def both_families():
    """A socket of IPv6 hears what hosts of IPv4 refuse."""
    if not socket.has_ipv6:
        note("SKIP: no IPv6")
        return
    nodes = []
    for name, slots in [*SLOTS.items(), ("replica", None)]:
        role = ["--shard", name, "--slots", slots] if slots else ["--shard", "a", "--role", "replica"]
        words = ["--cluster", "both", "--bind", "::", "--announce-ip", "127.0.0.1", *role]
        nodes.append(started(name, *words, *(seed_of(nodes[0]) if nodes else []), node_timeout="8s"))
    if not check(wait_for(lambda: all(is_whole(node.port) for node in nodes), 30), "nodes that bind :: form a cluster",
                 log_of(nodes[0])):
        return
    time.sleep(1)
    nodes[0].process.kill()
    begun = time.monotonic()
    check(wait_for(lambda: is_primary(nodes[3].port), 4), "the host of a dead process is heard at once: failover",
          time.monotonic() - begun)
    end(*nodes)


def openssl(*words):
    subprocess.run(["openssl", *words], cwd=WORK, check=True, capture_output=True)


def certificate(name, purpose, days="2"):
    openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}", "-keyout", f"{name}.key",
            "-out", f"{name}.csr")
    with open(os.path.join(WORK, f"{name}.ext"), "w") as file:
        file.write(f"extendedKeyUsage={purpose}\n")
    openssl("x509", "-req", "-in", f"{name}.csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial", "-days", days, "-extfile",
            f"{name}.ext", "-out", f"{name}.crt")


def tls():
    if shutil.which("openssl") is None:
        note("SKIP: no openssl")
        return
    openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=ca", "-keyout",
            "ca.key", "-out", "ca.crt")
    certificate("server", "serverAuth")
    certificate("client", "clientAuth")
    openssl("pkey", "-in", "server.key", "-aes256", "-passout", "pass:secret", "-out", "locked.key")

    def words(key="server.key"):
        return ["--tls-cluster", "yes", "--tls-cert-file", f"{WORK}/server.crt", "--tls-key-file", f"{WORK}/{key}",
                "--tls-ca-cert-file", f"{WORK}/ca.crt", "--cluster", "tls"]

    own = ["--tls-client-cert-file", f"{WORK}/client.crt", "--tls-client-key-file", f"{WORK}/client.key"]
    locked = subprocess.run([ORRERYD, "--port", "0", "--tls-port", "1", "--dir", f"{WORK}/locked", *words("locked.key")],
                            capture_output=True, text=True, timeout=20, check=False)
    check(locked.returncode != 0 and "locked.key is encrypted" in locked.stderr, "an encrypted key is refused, never asked for",
          locked.stderr)
    first = started("tls1", "--slots", "0-16383", *words(), *own)
    check(wait_for(lambda: is_whole(first.port), 10), "a node with a certificate for servers and one for clients starts")
    second = started("tls2", "--shard", "x", "--role", "replica", *words(), *own, *seed_of(first))
    shard = wait_for(lambda: b"known_nodes:2" in ask(first.port, "CLUSTER", "INFO"), 10)
    ask(second.port, "CLUSTER", "REPLICATE", ask(first.port, "CLUSTER", "MYID").decode())
    check(shard and wait_for(lambda: "master_link_status:up" in second.ask("INFO", "replication"), 10), "its replica connects",
          log_of(second))
    end(second)
    third = started("tls3", "--shard", "x", "--role", "replica", *words(), *seed_of(first))
    check(wait_for(lambda: "is a certificate for servers only" in log_of(third), 5), "without one the log says what is missing",
          log_of(third))
    certificate("server", "serverAuth", days="-1")
    ask(third.port, "CONFIG", "SET", "tls-cert-file", f"{WORK}/server.crt")
    check(wait_for(lambda: "server.crt has expired" in log_of(third), 5), "and names a certificate that has expired", log_of(third))
    end(first, third)


def few_descriptors():
    node = Node(ORRERYD, WORK, "few", ["--slots", "0-16383"])
    node.process = spawn(["sh", "-c", 'ulimit -n 260; exec "$@"', "sh", *node.command()])
    check(wait_for(lambda: is_whole(node.port), 10), "a node with 260 descriptors starts")
    room = int(ask(node.port, "CONFIG", "GET", "maxclients")[1])
    check(room == 68, "and lowers maxclients to what fits", room)
    links = [Connection(node.port)]
    # The node may accept new connections before it sees that earlier ones have closed.
    check(wait_for(lambda: b"connected_clients:1\r" in links[0].ask("INFO", "clients"), 10), "earlier clients are gone")
    links += [Connection(node.port) for _ in range(room - 1)]
    check(all(link.ask("SET", "a", "b") == b"OK" for link in links), "exactly so many clients can write")
    try:
        late = Connection(node.port).read()
    except ConnectionError as error:
        late = error
    check(isinstance(late, Refused) and "max number of clients" in str(late), "one more is told why not", repr(late))
    end(node)


def advice():
    path = os.path.join(WORK, "open.yaml")
    node = Node(ORRERYD, WORK, "open", [])
    with open(path, "w") as file:
        file.write(f"port: {node.port}\nbus-port: {node.bus}\ndir: {node.directory}\nlog-file: {node.log}\n"
                   "requirepass: secret\n")
    os.chmod(path, 0o644)
    node.process = spawn([ORRERYD, path])
    check(wait_for(lambda: f"data in {node.directory}" in log_of(node), 5), "a node says where its data are")
    check(wait_for(lambda: f"can read the secrets in {path}" in log_of(node), 5), "and that others can read its password",
          log_of(node))
    end(node)


try:
    seeds()
    both_families()
    tls()
    few_descriptors()
    advice()
finally:
    end_children()
    shutil.rmtree(WORK, ignore_errors=True)
finish()
