#!/usr/bin/env python3
"""What a node's sockets must do, whichever event loop drives them.

    live_loop.py ORRERYD          about 5 s

Back-pressure, large requests, many who speak at once, ends and breaks of connections, and a
kernel that forbids io_uring.
"""
import ctypes
import os
import resource
import signal
import socket
import struct
import sys
import tempfile
import time

from rigs.checks import check, finish
from rigs.live_nodes import Node, end_children, wait_for
from rigs.resp import encode

ORRERYD = os.path.abspath(sys.argv[1])


def connect(node):
    return socket.create_connection(("127.0.0.1", node.port), 30)


def receive(link, size):
    """So many bytes, or what there was until the end."""
    back = bytearray()
    while len(back) < size:
        piece = link.recv(min(1 << 20, size - len(back)))
        if not piece:
            break
        back += piece
    return bytes(back)


def bulk(value):
    return b"$%d\r\n%s\r\n" % (len(value), value)


def info(node, name):
    return node.ask("INFO").partition(name + ":")[2].split("\r\n")[0]


def large_values(node):
    value = os.urandom(1 << 20)
    with connect(node) as link:
        link.sendall(encode(b"SET", b"large", value))
        check(receive(link, 5) == b"+OK\r\n", "a value of 1 MiB is taken")
        link.sendall(encode(b"GET", b"large"))
        wanted = bulk(value)
        check(receive(link, len(wanted)) == wanted, "and comes back as it was")
    return value


def slow_reader(node, value):
    """Asks for 200 MiB and for echoes between, and reads only when all is asked."""
    wanted = 0
    with connect(node) as link:
        for i in range(200):
            text = b"%d" % i * 3000
            link.settimeout(30)
            link.sendall(encode(b"GET", b"large") + encode(b"ECHO", text))
            wanted += 1
        time.sleep(0.5)
        resident = int(info(node, "used_memory_rss"))
        check(resident < 100 << 20, "a client that does not read takes little memory", resident)
        right = all(receive(link, len(bulk(value))) == bulk(value) and
                    receive(link, len(bulk(b"%d" % i * 3000))) == bulk(b"%d" % i * 3000) for i in range(wanted))
        check(right, "and then gets everything, in order")


def many_at_once(node):
    """More than the loop has buffers, and each more than one holds, while the node does nothing."""
    links = [connect(node) for _ in range(400)]
    node.process.send_signal(signal.SIGSTOP)
    for i, link in enumerate(links):
        link.sendall(encode(b"ECHO", b"%03d" % i * 10000))
    node.process.send_signal(signal.SIGCONT)
    wanted = [bulk(b"%03d" % i * 10000) for i in range(len(links))]
    check(all(receive(link, len(text)) == text for link, text in zip(links, wanted)), "400 who speak at once are answered")
    for link in links[::2]:
        link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0)) # breaks, with a reset
    for link in links:
        link.close()
    check(wait_for(lambda: info(node, "connected_clients") == "1", 5), "and are forgotten when they go",
          info(node, "connected_clients"))


def more_than_the_queue(node):
    """Ten thousand have something to say at once: more than io_uring's queue of answers holds."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    count = 9500
    if hard < count + 300:
        print(f"SKIP: the limit of open files, {hard}, has no room for {count} clients")
        return
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, count + 300), hard))
    links = [connect(node) for _ in range(count)]
    for link in links:
        link.sendall(encode(b"PING"))
    check(all(receive(link, 7) == b"+PONG\r\n" for link in links), f"{count} clients are connected")
    node.process.send_signal(signal.SIGSTOP)
    for link in links:
        link.sendall(encode(b"PING"))
    node.process.send_signal(signal.SIGCONT)
    check(all(receive(link, 7) == b"+PONG\r\n" for link in links), "and answered when all speak at once")
    for link in links:
        link.close()


def last_words(node):
    """A client may say all it has to say and close its end, as `printf ... | nc` does."""
    right = True
    for _ in range(50):
        with connect(node) as link:
            link.sendall(b"PING\r\n" * 3)
            link.shutdown(socket.SHUT_WR)
            right = right and receive(link, 100) == b"+PONG\r\n" * 3
    check(right, "who closes one end is answered on the other")


def end_with_clients(node):
    links = [connect(node) for _ in range(20)]
    links[0].sendall(encode(b"GET", b"large") * 50) # and takes nothing of it
    node.process.send_signal(signal.SIGTERM)
    check(node.process.wait(10) == 0, "it leaves in order, whoever is connected")
    for link in links:
        link.close()


def crowd_with_syncs(work):
    """The node lets the requests of a crowd collect. The last ones must not wait for others that never come."""
    node = Node(ORRERYD, work, "syncs", ["--slots", "0-16383", "--appendfsync", "always"])
    node.start()
    check(wait_for(lambda: serves(node), 10), "a node with appendfsync always serves")
    links = [connect(node) for _ in range(40)]
    answered = 0
    for count in [40, 40, 40, 1] * 5:
        for link in links[:count]:
            link.sendall(encode(b"SET", b"key%d" % (answered + links.index(link)), b"v"))
        answered += sum(receive(link, 5) == b"+OK\r\n" for link in links[:count])
    check(answered == 605, "crowds and single clients get their answers in turn", answered)
    node.process.kill()
    node.process.wait()
    node.start()
    check(wait_for(lambda: serves(node), 10) and node.ask("DBSIZE") == ":606\r\n", "and their writes are in the log")
    for link in links:
        link.close()


def forbid_io_uring():
    """By the means of containers: io_uring_setup() is told EPERM."""
    program = struct.pack("HBBIHBBIHBBIHBBI", 0x20, 0, 0, 0, 0x15, 0, 1, 425, 0x06, 0, 0, 0x00050001, 0x06, 0, 0, 0x7FFF0000)
    text = ctypes.create_string_buffer(program)
    filters = struct.pack("HxxxxxxP", 4, ctypes.addressof(text))
    libc = ctypes.CDLL(None)
    if libc.prctl(38, 1, 0, 0, 0) != 0 or libc.prctl(22, 2, filters) != 0:
        os._exit(77)


def forbidden(work):
    node = Node(ORRERYD, work, "forbidden", ["--slots", "0-16383"])
    node.start(preexec_fn=forbid_io_uring)
    check(wait_for(lambda: serves(node), 10), "a node whose kernel forbids io_uring serves by epoll")
    check(info(node, "multiplexing_api") == "epoll", "and says so", info(node, "multiplexing_api"))


def serves(node):
    try:
        return node.ask("SET", "warm", "up") == "+OK\r\n"
    except OSError:
        return False


def main():
    with tempfile.TemporaryDirectory() as work:
        node = Node(ORRERYD, work, "node", ["--slots", "0-16383"])
        node.start()
        check(wait_for(lambda: serves(node), 10), "a node serves")
        print("events come by", info(node, "multiplexing_api"))
        slow_reader(node, large_values(node))
        many_at_once(node)
        more_than_the_queue(node)
        last_words(node)
        end_with_clients(node)
        crowd_with_syncs(work)
        forbidden(work)
        end_children()  # A node that runs would write into the directory while it is removed.


try:
    main()
finally:
    end_children()
finish()
