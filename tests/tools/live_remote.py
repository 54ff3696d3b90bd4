#!/usr/bin/env python3
"""How commands of `orrery` reach a cluster: passwords, TLS, IPv6, time-outs, and what they say when it fails.

    live_remote.py ORRERY ORRERYD          about 4 s
"""
import json
import os
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile

from rigs.checks import check, finish, note
from rigs.live_nodes import Node, end_children, free_port, spawn, wait_for
from rigs.resp import encode

ORRERY, ORRERYD = (os.path.abspath(word) for word in sys.argv[1:3])
WORK = tempfile.mkdtemp(prefix="remote-")
ENVIRONMENT = {name: value for name, value in os.environ.items() if name != "REDISCLI_AUTH"}


def top(port, *words, host="127.0.0.1", **more):
    return subprocess.run([ORRERY, "top", "--once", "--interval", "100ms", "--timeout", "8s", *words, f"{host}:{port}"], capture_output=True, text=True,
                          timeout=20, env={**ENVIRONMENT, **more}, check=False)


def started(name, *words):
    node = Node(ORRERYD, WORK, name, ["--slots", "0-16383", *words])
    node.start()
    check(wait_for(lambda: node.get("/readyz")[0] == 200, 8), f"a node starts: {name}")
    return node


def written(name, text):
    path = os.path.join(WORK, name)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return path


def holds(done, text):
    return check(done.returncode == 0 and "cluster ok" in done.stdout, text, done)


def fails(done, code, part, text):
    return check(done.returncode == code and part in done.stderr and not done.stdout, text, done)


def passwords():
    port = started("secret", "--requirepass", "sesame").port
    holds(top(port, "--password-file", written("password", "sesame\n")), "a password from a file")
    holds(top(port, REDISCLI_AUTH="sesame"), "and from the environment")
    done = top(port, "-a", "sesame")
    check("warning" in done.stderr and "sesame" not in done.stderr, "one on the command line is warned of", done)
    check("warning" not in top(port, REDISCLI_AUTH="sesame").stderr, "others are not")
    holds(top(port, "--user", "default", REDISCLI_AUTH="sesame"), "with a user")
    fails(top(port, "--user", "nobody", REDISCLI_AUTH="sesame"), 74, "WRONGPASS", "with an unknown user")
    fails(top(port, "--password-file", written("empty", "\n")), 65, "there is no password", "an empty file")
    fails(top(port, "--password-file", f"{WORK}/nowhere"), 66, "nowhere", "no file")
    fails(top(port, "--user", "default"), 64, "wants a password", "a user without a password")


def openssl(*words):
    subprocess.run(["openssl", *words], cwd=WORK, check=True, capture_output=True)


def authority(name):
    openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", f"/CN={name}",
            "-keyout", f"{name}.key", "-out", f"{name}.crt")


def secure():
    if shutil.which("openssl") is None:
        note("SKIP: no openssl")
        return
    for name in ("ours", "other"):
        authority(name)
    openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=node", "-keyout", "node.key", "-out",
            "node.csr")
    openssl("x509", "-req", "-in", "node.csr", "-CA", "ours.crt", "-CAkey", "ours.key", "-CAcreateserial", "-days", "2", "-out", "node.crt")
    own = [f"{WORK}/node.crt", f"{WORK}/node.key"]
    port = free_port()
    # told to clients as its only port, so that the map leads back to TLS
    node = Node(ORRERYD, WORK, "tls", ["--slots", "0-16383", "--tls-port", str(port), "--tls-cert-file", own[0], "--tls-key-file", own[1],
                                       "--tls-ca-cert-file", f"{WORK}/ours.crt"])
    node.start()
    wait_for(lambda: node.get("/readyz")[0] == 200, 8)
    shown = ["--cert", own[0], "--key", own[1]]
    holds(top(port, "--cacert", f"{WORK}/ours.crt", *shown), "TLS with certificates on both sides")
    holds(top(port, "--insecure", "--sni", "other", *shown), "and without looking at the server's")
    fails(top(port, "--cacert", f"{WORK}/other.crt", *shown), 74, "TLS: ", "signed by another authority")
    holds(top(port, "--cacert", f"{WORK}/ours.crt", "--sni", "node", *shown), "issued for the name that was asked for")
    for name in ("other", "127.0.0.1"):
        fails(top(port, "--cacert", f"{WORK}/ours.crt", "--sni", name, *shown), 74, "name of --sni", f"not issued for {name}")
    fails(top(port, "--sni", ""), 64, "--sni", "an empty name")
    fails(top(port, "--tls", *shown), 74, "TLS: ", "signed by nobody that the system trusts")
    fails(top(port, "--cacert", f"{WORK}/ours.crt", REDISCLI_AUTH="x" * 100000), 74, "certificate required",
          "without a certificate, which the server wants; its alert counts although a write fails first")
    fails(top(port, "--cacert", f"{WORK}/nowhere"), 66, "--cacert: cannot use", "no such file")
    fails(top(port, "--cert", own[0]), 64, "belong together", "a certificate without its key")
    server_dies(own)
    large_reply(node, port, own)


def server_dies(own):
    """The server ends without a goodbye, in the packet that completes the handshake."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.load_cert_chain(*own)
    with socket.create_server(("127.0.0.1", free_port())) as server:
        run = spawn([ORRERY, "plan", "--insecure", f"127.0.0.1:{server.getsockname()[1]}"], stderr=subprocess.PIPE, text=True)
        link = server.accept()[0]
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
        context.wrap_socket(link, server_side=True).close()
        errors = run.communicate(timeout=20)[1]
    check(run.returncode == 74 and "was closed" in errors, "a server that dies is an error, and no SIGPIPE", run.returncode, errors)


def large_reply(node, port, own):
    context = ssl.create_default_context(cafile=f"{WORK}/ours.crt")
    context.check_hostname = False
    context.load_cert_chain(*own)

    def ticks():
        with open(f"/proc/{node.process.pid}/stat", encoding="ascii") as file:
            return sum(map(int, file.read().split()[13:15]))

    def cost_of_pings():
        before = ticks()
        for _ in range(300):
            link.sendall(b"PING\r\n")
            file.readline()
        return ticks() - before

    with context.wrap_socket(socket.create_connection(("127.0.0.1", port), 20)) as link, link.makefile("rb") as file:
        fresh, value = cost_of_pings(), os.urandom(30000000)
        link.sendall(encode("ECHO", value))
        check(file.read(int(file.readline()[1:]) + 2) == value + b"\r\n", "a large reply arrives whole")
        later = cost_of_pings()
        check(later <= 3 * fresh + 10, "and later replies cost no more for it", fresh, later)


def addresses():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        fails(top(silent.getsockname()[1], "--timeout", "100ms"), 74, "no answer", "a server that says nothing")
    fails(top(1, "--timeout", "never"), 64, "--timeout never", "a time-out that is none")
    fails(top("x"), 64, "is not written as", "a port that is none")
    if not socket.has_ipv6:
        note("SKIP: no IPv6")
        return
    node = Node(ORRERYD, WORK, "six", ["--slots", "0-16383", "--bind", "::1"])
    node.start()
    for host in ("[::1]", "::1"):
        check(wait_for(lambda host=host: top(node.port, host=host).returncode == 0, 8), f"IPv6, written as {host}")
    done = top(node.port, "--json", host="[::1]")
    found = json.loads(done.stdout)
    check(found["cluster_ok"] and found["nodes"][0]["slots"] == 16384, "--json", done)


try:
    passwords()
    secure()
    addresses()
finally:
    end_children()
    shutil.rmtree(WORK)
finish()
