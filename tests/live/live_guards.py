#!/usr/bin/env python3
"""What a client may not do to a node, and what the node's operator hears of it.

    live_guards.py ORRERYD        nodes without a cluster, some seconds
"""
import os
import sys
import tempfile

from rigs.checks import check, finish
from rigs.live_nodes import Node, end_children, wait_for
from rigs.resp import TextConnection

ORRERYD = os.path.abspath(sys.argv[1])


def start(*words):
    node = Node(ORRERYD, work, f"node{len(os.listdir(work))}", ["--slots", "0-16383", *words])
    node.start()
    check(wait_for(lambda: node.get("/healthz")[0] == 200, 10), "a node is up")
    return node


def passwords():
    """A password is compared whole, or refused; nothing ends at a NUL byte."""
    node = start()
    link = TextConnection(node.port)
    for password in (b"\0abc", b"abc\0def", b"abc\0"):
        said = link.ask("config", "set", "requirepass", password)
        check(said.startswith("-ERR") and "NUL" in said, f"CONFIG SET requirepass {password!r} is refused", said)
        check(link.ask("config", "set", "masterauth", password).startswith("-ERR"), "... and masterauth")
    check(link.ask("config", "set", "requirepass", "abc") == "OK", "a plain one is taken")
    for wrong in (b"abc\0", b"abc\0def", b"ab", b"abcd", b"", b"\0"):
        check(TextConnection(node.port).ask("auth", wrong).startswith("-WRONGPASS"), f"AUTH {wrong!r} does not open it")
    check(TextConnection(node.port).ask("auth", "abc") == "OK", "the right one does")
    link.ask("config", "set", "slowlog-log-slower-than", "0")
    link.ask("acl", "setuser", "bob", "on", ">geheim")
    check(b"geheim" not in repr(link.ask("slowlog", "get")).encode(), "a password that ACL SETUSER is given is not in SLOWLOG")
    check(link.ask("client", "setname", b"a\0b").startswith("-ERR"), "a client's name has no NUL byte either")


def logins():
    """Who tried to get in is in ACL LOG, as in Redis, and in the log file."""
    node = start("--requirepass", "abc")
    stranger, friend = TextConnection(node.port), TextConnection(node.port)
    friend.ask("auth", "abc")
    check(friend.ask("acl", "log") == [], "ACL LOG begins empty")
    for _ in range(3):
        stranger.ask("auth", "wrong")
    stranger.ask("hello", "3", "auth", "mallory", "x")
    log = [dict(zip(entry[::2], entry[1::2])) for entry in friend.ask("acl", "log")]
    check([(e[b"count"], e[b"reason"], e[b"context"], e[b"object"], e[b"username"]) for e in log] ==
          [(1, b"auth", b"toplevel", b"HELLO", b"mallory"), (3, b"auth", b"toplevel", b"AUTH", b"default")], "one entry for each user", log)
    place = "%s:%d" % stranger.socket.getsockname()
    check(all(f"addr={place} ".encode() in e[b"client-info"] and 0 <= float(e[b"age-seconds"]) < 60 for e in log), "with address and age", log)
    check(len(friend.ask("acl", "log", 1)) == 1, "as many as are asked for")
    check(friend.ask("acl", "log", "reset") == "OK" and friend.ask("acl", "log") == [], "and RESET forgets them")
    with open(node.log, encoding="utf-8") as file:
        text = file.read()
    check(f'event=client-refused text="{place}: wrong user or password"' in text, "the log file has the address", text[-400:])


def files():
    """No client has the node write or read a file of its choice."""
    node = start()
    link = TextConnection(node.port)
    target = os.path.join(work, "written-by-a-client")
    for name in ("log-file", "logfile", "dir", "bus-key-file", "test-link-filter"):
        said = link.ask("config", "set", name, target)
        check("can't set immutable config" in said, f"CONFIG SET {name} is refused", said)
    for name in ("tls-cert-file", "tls-key-file", "tls-ca-cert-file"):
        said = link.ask("config", "set", name, target)
        check("can't set protected config" in said, f"CONFIG SET {name} is protected", said)
    check(not os.path.exists(target), "no file was made")
    check("immutable" in link.ask("config", "set", "enable-protected-configs", "yes"), "which no client switches off")
    link = TextConnection(start("--enable-protected-configs", "local").port)
    check(link.ask("config", "set", "tls-cert-file", target) == "OK", "but the operator")


def silence():
    """Who wants no replies hears all the same that it has subscribed."""
    link = TextConnection(start().port)
    link.socket.sendall(b"CLIENT REPLY OFF\r\nPING\r\nSUBSCRIBE news\r\n")
    check(link.read() == [b"subscribe", b"news", 1], "SUBSCRIBE is confirmed after CLIENT REPLY OFF")


with tempfile.TemporaryDirectory() as work:
    try:
        passwords()
        logins()
        files()
        silence()
    finally:
        end_children()
finish()
