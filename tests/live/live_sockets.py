#!/usr/bin/env python3
"""Tests the sockets of a node: source addresses, changes of TLS at run time, and the limits for unread answers.

    live_sockets.py ORRERYD        takes a few seconds
"""
import os
import signal
import socket
import ssl
import subprocess
import sys
import tempfile

from rigs.checks import check, finish
from rigs.live_nodes import Node, end_children, free_port, free_ports, spawn, wait_for
from rigs.resp import TextConnection, encode

ORRERYD = os.path.abspath(sys.argv[1])


def start(name, *words, text=None):
    node = Node(ORRERYD, work, name, ["--slots", "0-16383", *words])
    if text is not None:
        node.files = [write(name + ".yaml", text)]
    node.start()
    assert wait_for(lambda: node.get("/healthz")[0] == 200, 30)
    return node


def write(name, text):
    with open(os.path.join(work, name), "w", encoding="utf-8") as file:
        file.write(text)
    return file.name


def logged(node, text):
    with open(node.log, encoding="utf-8") as log:
        return log.read().count(text)


def ping(link):
    link.sendall(encode("ping"))
    return link.recv(100)


def connect_with_tls(port):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.load_verify_locations(f"{work}/node.crt")
    context.load_cert_chain(f"{work}/node.crt", f"{work}/node.key")
    return context.wrap_socket(socket.create_connection(("127.0.0.1", port), 30))


def test_nodes_on_one_host_share_a_port():
    port = free_ports(1)
    for last in (1, 2, 3):
        role = ["--slots", "0-16383"] if last == 1 else ["--role", "replica"]
        spawn([ORRERYD, "--port", port, "--bind", f"127.0.0.{last}", "--dir", f"{work}/host{last}", "--cluster", "c",
               "--node-timeout", "1s", "--shard", "a", "--seeds", f"127.0.0.1:{port}", *role], f"{work}/host{last}.log")

    def has_two_copies():
        try:
            link = TextConnection(port)
            return link.ask("set", "k", "v") == "OK" and link.ask("wait", 2, 500) == 2
        except OSError:
            return False
    check(wait_for(has_two_copies, 30), "two replicas with the port of their primary follow it")


def test_tls_changes_at_run_time():
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                    "/CN=node", "-keyout", "node.key", "-out", "node.crt"], cwd=work, check=True, capture_output=True)
    subprocess.run(["openssl", "x509", "-in", "node.crt", "-trustout", "-addtrust", "clientAuth", "-out", "trusted.crt"],
                   cwd=work, check=True)
    own = f"tls-cert-file: {work}/node.crt\ntls-key-file: {work}/node.key\nenable-protected-configs: local\n"
    whole = own + f"tls-cluster: yes\ntls-ca-cert-file: {work}/trusted.crt\n"
    node, port = start("tls", text=whole), free_port()

    check(TextConnection(node.port).ask("config", "set", "tls-port", port) == "OK", "a node with TLS on its bus opens a TLS port")
    link = connect_with_tls(port)
    check(ping(link) == b"+PONG\r\n", "that port answers")

    write("tls.yaml", whole + f"tls-port: {port}\n")
    node.process.send_signal(signal.SIGHUP)
    assert wait_for(lambda: logged(node, "read anew"), 30)
    check(ping(link) == b"+PONG\r\n", "a connection outlasts the reload of a CA in the trusted form")

    write("tls.yaml", own)
    node.process.send_signal(signal.SIGHUP)
    check(wait_for(lambda: logged(node, "stays as it was"), 30), "a reload does not take the CA from the bus")


def test_limits_hit_the_right_client():
    node = start("limits", "--maxmemory-clients", "30mb", "--client-output-buffer-limit", "pubsub 1mb 0 0")
    admin = TextConnection(node.port)
    for key, count in (("large", 29), ("small", 4)):
        for field in range(count * 10):
            admin.ask("hset", key, field, b"x" * 100000)

    reader = TextConnection(node.port)
    reader.ask("subscribe", "news")
    admin.ask("publish", "news", "one")
    reader.read()
    reader.ask("unsubscribe")
    check(len(reader.ask("hgetall", "small")) == 80, "a former subscriber has the limit of a normal client")

    idle = TextConnection(node.port)
    idle.send("hgetall", "large")
    idle.socket.recv(1, socket.MSG_PEEK)
    assert admin.ask("config", "set", "maxmemory-clients", "20mb") == "OK"
    check(len(reader.ask("hgetall", "small")) == 80, "a client that reads keeps its connection")
    check(wait_for(lambda: logged(node, "(maxmemory-clients)") == 1, 30), "the client with the most is closed")

    admin.ask("config", "set", "proto-max-bulk-len", "1mb")
    admin.socket.sendall(b"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2000000\r\n")
    check("invalid bulk length" in admin.read(), "an open connection gets a new limit for arguments")


with tempfile.TemporaryDirectory() as work:
    try:
        test_nodes_on_one_host_share_a_port()
        test_tls_changes_at_run_time()
        test_limits_hit_the_right_client()
    finally:
        end_children()
finish()
