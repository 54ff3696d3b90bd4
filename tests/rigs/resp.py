"""The one client connection of the tests. A test that compares raw bytes uses a socket and `encode`."""
import socket


def encode(*words):
    words = [w if isinstance(w, bytes) else str(w).encode() for w in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)


class Refused(Exception):
    """The server answered with an error."""


class Connection:
    """Returns a status as bytes, and an error as a Refused. A map becomes a flat list."""

    def __init__(self, port, timeout=10.0, receive_buffer=None):
        self.socket = socket.socket()
        if receive_buffer:
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.settimeout(timeout)
        self.socket.connect(("127.0.0.1", port))
        self.file = self.socket.makefile("rb")

    @staticmethod
    def simple(kind, text):
        return Refused(text.decode()) if kind == b"-" else text

    def read(self):
        line = self.file.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("closed")
        kind, rest = line[:1], line[1:-2]
        if kind == b":":
            return int(rest)
        if kind == b"$":
            return None if rest == b"-1" else self.file.read(int(rest) + 2)[:-2]
        if kind in b"*%~":
            return [self.read() for _ in range(int(rest) * (2 if kind == b"%" else 1))]
        return self.simple(kind, rest)

    def send(self, *words):
        self.socket.sendall(encode(*words))

    def ask(self, *words):
        self.send(*words)
        return self.read()


class TextConnection(Connection):
    """Returns a status as a string, and an error as a string that begins with a minus."""

    def __init__(self, port, timeout=60.0):
        super().__init__(port, timeout)

    @staticmethod
    def simple(kind, text):
        return (text if kind == b"+" else kind + text).decode()
