#!/usr/bin/env python3
"""A daemon answers random sessions of several connections as redis-server 7.0 does.

    tests/live/live_fuzz.py ORRERYD [--seed N] [--seconds S | --sessions N]

Makes calls of every command that both know (fuzz_words.py), right and wrong, in RESP2 and RESP3,
inline, in pipelines cut anywhere, in transactions, sends the same bytes to both servers and
compares what comes back on all connections. What differs is played again, made as short as it
can be, and printed as lines for transcripts/sessions.txt. Skipped where there is no redis-server
7.0."""
import argparse
import json
import os
import random
import re
import select
import socket
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
from fuzz_replies import same
from fuzz_words import DUMPS, KEYS, Words, full_names
from live_sessions import give_all_slots, redis_is_recorded, wait_until_ok
from record_sessions import escape
from rigs.live_nodes import free_port, free_ports, spawn, stop

PATIENCE = 0.3  # seconds for the slower one to say what the other has said
CONNECTIONS = "AABC"
STEPS = 60  # of a session
ALIVE = 0.02  # seconds until what was to expire in a few milliseconds has

# Which answers may differ, and how (fuzz_replies.alike): by luck, by time, by what a server is.
MAY_DIFFER = {
    "type": "client|id client|info client|list info randomkey object|freq object|idletime lastsave memory|usage "
            "memory|doctor object|encoding object|refcount scan latency|doctor dump cluster|myid cluster|info cluster|nodes "
            "latency|graph slowlog|len lolwut wait",
    "near": "dbsize ttl pttl expiretime pexpiretime",
    "order": "keys hkeys hvals hgetall hscan command|list pubsub|channels pubsub|shardchannels "
             "command|info cluster|getkeysinslot",
    "shape": "hrandfield role time unsubscribe punsubscribe sunsubscribe",
    "any": "hello function|dump command|docs command command|info command|count command|list memory|stats slowlog|get "
           "latency|histogram memory|malloc-stats cluster|slots cluster|shards cluster|links memory|purge "
           "acl|cat",
}
# Not asked: what ends or stops a server, waits, or changes what it is.
LEFT_OUT = set("""shutdown monitor sync replconf debug save bgsave bgrewriteaof replicaof failover wait config|set config|rewrite config|get
client|pause client|kill client|reply cluster|reset cluster|meet cluster|forget
cluster|failover cluster|replicate cluster|addslots cluster|addslotsrange cluster|delslots cluster|delslotsrange
cluster|flushslots cluster|setslot cluster|set-config-epoch cluster|bumpepoch cluster|saveconfig migrate
function|restore function|load command|docs command command|info command|list
acl|setuser acl|deluser acl|log script|load script|debug module|load module|unload""".split())


# Asked more often than others: what they do is heard later, on other connections.
TRACKING = ["client|tracking", "client|tracking", "client|caching"]


def how_of(name):
    if name.endswith("|help"):
        return frozenset(["any"])  # in our own words
    return frozenset(how for how, names in MAY_DIFFER.items() if name in names.split())


class Server:
    def __init__(self, command, prepare=None):
        self.port = free_ports(1)
        self.process = spawn([w.replace("PORT", str(self.port)) for w in command], os.devnull)
        if prepare is not None:
            prepare(self.port)
        wait_until_ok(self.port)
        self.barrier = self.connect()
        self.open = {}

    def connect(self):
        sock = socket.create_connection(("127.0.0.1", self.port), 10)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return sock

    def begin(self):
        for sock in self.open.values():
            sock.close()
        self.open = {}
        self.ask(b"FLUSHALL\r\n")

    def ask(self, line):
        self.barrier.sendall(line)
        return self.barrier.recv(4096)

    def send(self, name, data):
        if name not in self.open:
            self.open[name] = self.connect()
        try:
            self.open[name].sendall(data)
        except OSError:
            pass  # it closed: that will be heard

    def hear(self, heard, seconds=0.0):
        """Adds to `heard` what comes by connection."""
        while self.open:
            ready, _, _ = select.select(list(self.open.values()), [], [], seconds)
            if not ready:
                return
            for name in [n for n, s in self.open.items() if s in ready]:
                try:
                    data = self.open[name].recv(1 << 20)
                except ConnectionResetError:
                    data = b""
                heard[name] = heard.get(name, b"") + (data or b"#closed\r\n")
                if not data:
                    self.open.pop(name).close()

    def settle(self):
        """All that was sent has been done and answered."""
        heard = {}
        for _ in range(2):
            self.ask(b"PING\r\n")
        self.hear(heard)
        return heard

    def stop(self):
        stop(self.process)


class Step:
    """Bytes for one connection, in pieces; `how` their answers may differ."""

    def __init__(self, name, calls, pieces, how, pause):
        self.name, self.calls, self.pieces, self.how, self.pause = name, calls, pieces, how, pause

    def lines(self):
        """As in transcripts/sessions.txt."""
        if not self.calls:
            return ["%s %r" % (self.name, b"".join(self.pieces))]
        return ["%s %s" % (self.name, " ".join(quoted(w) for w in call)) for call in self.calls]


def quoted(word):
    if word and all(33 <= c < 127 and c not in b"\"'\\" for c in word):
        return word.decode()
    return '"%s"' % "".join(chr(c) if 32 <= c < 127 and c not in b'"\\' else "\\x%02x" % c for c in word)


def encode(rng, call):
    if rng.random() < 0.15:
        return " ".join(quoted(w) for w in call).encode() + rng.choice([b"\r\n", b"\n"])
    return b"*%d\r\n" % len(call) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in call)


def name_of(call, names):
    first = call[0].decode("latin-1").lower()
    both = first + "|" + call[1].decode("latin-1").lower() if len(call) > 1 else first
    return both if both in names else first


ABSENT = set()  # names that only redis-server knows


def range_is_read_alike(words):
    """redis-server does not look at a range of bits if there is no such key, and wants both ends of it."""
    return len(words) != 1 and len(words) < 4 and all(re.fullmatch(rb"0|-?[1-9][0-9]{0,17}", w) for w in words[:2]) and \
        (len(words) < 3 or words[2].lower() in (b"bit", b"byte"))


def valkey_disagrees(call):
    """Valkey checks these arguments earlier or more strictly than Redis 7.0; transcripts/valkey.txt has its answers."""
    words = [word.lower() for word in call]

    def after(*options):
        return [value for option, value in zip(words[1:], words[2:]) if option in options]

    def positive(values):
        return all(re.fullmatch(rb"[1-9][0-9]{0,13}", value) for value in values)

    if words[:2] == [b"client", b"list"] and b"id" in words:
        return not positive(words[words.index(b"id") + 1:])
    if words[0] == b"scan":
        return bool(set(after(b"type")) - {b"string", b"hash", b"list", b"set", b"zset", b"stream"})
    return words[0] == b"getex" and not positive(after(b"ex", b"px", b"exat", b"pxat"))


def harmless(call):
    """Not a thousand million random fields, nor half a gigabyte of zeros."""
    name = call[0].lower()
    if name == b"hrandfield" and len(call) > 2:
        return not call[2].startswith(b"-") or len(call[2]) < 5
    if name == b"client" and b"redirect" in [word.lower() for word in call]:
        return False  # connections have other numbers there
    if name == b"client" and [word.lower() for word in call].count(b"prefix") > 1:
        return False  # to some that overlap redis-server gives two answers
    if name == b"client" and len(call) > 1 and call[1].lower() == b"list" and \
            sum(word.lower() in (b"type", b"id") for word in call) > 1:
        return False  # redis-server takes one filter, this node several, as Valkey does
    if name in ABSENT or valkey_disagrees(call):
        return False
    if name in (b"bitcount", b"bitpos") and not range_is_read_alike(call[2 if name == b"bitcount" else 3:]):
        return False
    if name.startswith(b"restore"):
        return not {b"9223372036854775807", b"2147483647"} & set(call)  # the sum with now overflows there
    if name == b"bitfield" and b"-9223372036854775808" in call and b"sat" in [word.lower() for word in call]:
        return False  # redis-server takes the greatest number for it, not the least
    if name in (b"setbit", b"setrange", b"bitfield"):
        return b"2147483647" not in call
    return True


def expires_soon(call):
    """The key may go while it is talked about."""
    return set(call) & {b"1", b"2", b"3", b"7", b"8", b"10"} and any(
        w.lower() in (b"px", b"pexpire", b"psetex", b"restore", b"restore-asking") for w in call)


PLAIN = [[b"PING"], [b"GET", b"{t}a"], [b"SET", b"{t}a", b"text"], [b"MGET", b"{t}a", b"{t}b"], [b"ECHO", b"a b"]]
BROKEN = [b"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$x\r\n", b"*-1\r\n", b"*0\r\n", b"\r\n", b"\n", b"*1\r\n$-1\r\n", b"*x\r\n",
          b"*1\r\n+PING\r\n", b"*1\r\n$3\r\nPING\r\n", b'echo "a\r\n', b"echo 'a\r\n",
          b'echo "a"b\r\n', b"$4\r\nPING\r\n", b"*2\r\n$4\r\nPING\r\n$536870913\r\n", 
          b"POST / HTTP/1.1\r\n\r\n", b"*01\r\n$4\r\nPING\r\n", b"*1 \r\n$4\r\nPING\r\n", b"   \r\n",
          b"*1\r\n$0\r\n\r\n", b'"" x\r\n', b"\xff\xfe\r\n"]  # none with a 0: there redis-server waits for more


class Session:
    """The steps that follow from a seed."""

    def __init__(self, seed, docs, names):
        self.rng = random.Random(seed)
        self.words = Words(self.rng, docs)
        self.names = names
        self.common = [n for n in names if docs[n]["group"] in ("string", "bitmap", "hash", "generic")]
        self.how = {}  # by connection: how answers to what it queued may differ
        self.soon = set()  # connections that may have queued what makes a key expire in a moment
        self.in_multi = set()  # connections that may have a transaction open
        self.last = ""
        self.strangers = 0
        self.next = []  # steps that the last connection goes on with

    def call(self):
        group = self.common if self.rng.random() < 0.8 else self.names
        while True:
            call = self.words.call(self.rng.choice(group))
            if harmless(call) and name_of(call, self.names) not in LEFT_OUT:
                return call

    def calls(self):
        kind = self.rng.random()
        if kind < 0.08:
            calls = [[b"multi"]] + [self.call() for _ in range(self.rng.randrange(4))] + [[b"exec"]]
            if any(self.how_of(call) - {"near"} for call in calls):
                self.next = [[call] for call in calls[1:]]  # so that it is known what an answer is to
                return calls[:1]
            return calls
        if kind < 0.10:
            return [[b"hello", self.rng.choice([b"2", b"3", b"3", b"4", b"x"])]]
        if kind < 0.12:
            call = self.words.call(self.rng.choice(TRACKING))
            return [call if harmless(call) else [b"ping"]]
        if kind < 0.25:
            calls = [self.call() for _ in range(self.rng.randrange(2, 6))]
            return [call for call in calls if not expires_soon(call)] or [[b"ping"]]
        return [self.call()]

    def unnested(self, name, call):
        """MULTI and WATCH spoil an open transaction here, as in Valkey, but not in Redis 7.0. That also puts a
        message to the client itself into the middle of the answer of EXEC."""
        words = [word.lower() for word in call]
        if name in self.in_multi and words[0] in (b"multi", b"watch", b"publish", b"spublish"):
            return [b"ping"]
        if words == [b"multi"]:
            self.in_multi.add(name)
        elif words in ([b"exec"], [b"discard"], [b"reset"]):
            self.in_multi.discard(name)
        return call

    def step(self):
        if not self.next and self.rng.random() < 0.04:
            return self.broken()
        name = self.last if self.next else self.rng.choice(CONNECTIONS)
        calls = self.next.pop(0) if self.next else self.calls()
        for at, call in enumerate(calls[:-1], 1):
            if call[0].lower() == b"exec":  # The comparison expects the answer of EXEC at the end of a step.
                self.next.insert(0, calls[at:])
                calls = calls[:at]
                break
        calls = [self.unnested(name, call) for call in calls]
        self.last = name
        data = b"".join(encode(self.rng, call) for call in calls)
        cuts = sorted(self.rng.randrange(len(data)) for _ in range(self.rng.choice([0, 0, 0, 0, 1, 2])))
        pieces = [data[a:b] for a, b in zip([0] + cuts, cuts + [len(data)])]
        how = frozenset().union(*(self.how_of(call) for call in calls))
        self.how[name] = self.how.get(name, frozenset()) | how
        soon = any(expires_soon(call) for call in calls)
        if soon:
            self.soon.add(name)
        if calls[-1][0].lower() == b"exec":
            how = self.how[name] | {"exec"}  # answers what earlier steps queued
            soon = name in self.soon
            self.soon.discard(name)
        return Step(name, calls, pieces, how, ALIVE if soon else 0)

    def broken(self):
        """Bytes that are hardly a command, on a connection of their own."""
        self.strangers += 1
        data = bytearray(encode(self.rng, self.rng.choice(PLAIN)) + encode(self.rng, self.rng.choice(PLAIN)))
        if self.rng.random() < 0.4:
            data = bytearray(self.rng.choice(BROKEN))
        for _ in range(self.rng.choice([0, 1, 1, 2])):
            at = self.rng.randrange(max(1, min(len(data), 24)))
            data[at:at + self.rng.choice([0, 1, 1])] = self.rng.choice([b"", b"\r", b"\n", b"\r\n", b"*", b"$", b"-1", b"0",
                                                                       b"9", b" ", b'"', b"'", b"+", b"x"])
        return Step("g%d" % self.strangers, [], [bytes(data) + b"\r\nPING\r\n"], frozenset(), 0)

    def how_of(self, call):
        if call[0].lower() == b"hscan" and (call[2:3] != [b"0"] or b"count" in [word.lower() for word in call]):
            return frozenset(["type"])  # a cursor that nobody gave means nothing; and parts may be larger
        return how_of(name_of(call, self.names))

    def steps(self):
        result = [self.step() for _ in range(STEPS)]
        for key in KEYS:
            for words in ([b"get", key], [b"hgetall", key], [b"pttl", key], [b"object", b"encoding", key]):
                result.append(plain_step("Z", words, how_of("object|encoding" if words[0] == b"object" else words[0].decode())))
        return result


def plain_step(name, words, how, pause=0):
    return Step(name, [words], [encode(random.Random(1), words)], how, pause)


def play(servers, steps):
    """(index of the first step that is answered differently, both answers), or None."""
    for server in servers:
        server.begin()
    for index, step in enumerate(steps):
        for piece in step.pieces[:-1]:
            for server in servers:
                server.send(step.name, piece)
                server.ask(b"PING\r\n")
        for server in servers:
            server.send(step.name, step.pieces[-1])
        heard = [server.settle() for server in servers]
        until = time.monotonic() + PATIENCE
        while not alike(heard, step.how) and time.monotonic() < until:
            for server, its in zip(servers, heard):
                server.hear(its, 0.01)
        if not alike(heard, step.how):
            return index, heard
        if step.pause:
            time.sleep(step.pause)
    return None


def alike(heard, how):
    one, two = heard
    return one == two or (one.keys() == two.keys() and all(same(one[n], two[n], how) for n in one))


def one_by_one(steps):
    """The same calls, each by itself and in one piece."""
    result = []
    for step in steps:
        result += [plain_step(step.name, call, step.how, step.pause) for call in step.calls] or [step]
    return result


def shortest(servers, steps, found):
    """Leaves out what the difference does not need."""
    index, heard = found
    steps = steps[:index + 1]
    simple = one_by_one(steps)
    again = play(servers, simple)
    if again is not None:
        steps, heard = simple[:again[0] + 1], again[1]
    size = max(1, len(steps) // 2)
    while True:
        at = 0
        while at < len(steps) - 1:
            fewer = steps[:at] + steps[min(at + size, len(steps) - 1):]
            again = play(servers, fewer)
            if again is not None and again[0] == len(fewer) - 1:
                steps, heard = fewer, again[1]
            else:
                at += size
        if size == 1:
            return steps, heard
        size //= 2


def kind_of(steps, heard):
    """The same for differences that have the same cause, mostly."""
    return (steps[-1].calls[-1][0].lower() if steps[-1].calls else b"",) + tuple(b"".join(its.values())[:30] for its in heard)


def report(seed, steps, heard):
    print("seed %d:" % seed)
    for step in steps:
        for line in step.lines():
            print("    " + line[:400])
    for title, its in zip(("redis-server", "orreryd"), heard):
        for name in sorted(its):
            print("  %-12s %s< %s" % (title, name, escape(its[name]).replace("#closed\\r\\n", "(closed)")[:600]))
    sys.stdout.flush()


def documentation(port):
    text = subprocess.run(["redis-cli", "-3", "--json", "-p", str(port), "command", "docs"], capture_output=True,
                          check=True).stdout
    return full_names(json.loads(text))


def dumps(server):
    """What DUMP gives for values of several kinds."""
    result = []
    for line in ("SET {t}x text", "SET {t}x 12", "HSET {t}x f v 1 2", "HSET {t}x f " + "v" * 70):
        server.ask(b"DEL {t}x\r\n")
        server.ask(line.encode() + b"\r\n")
        answer = server.ask(b"DUMP {t}x\r\n")
        result.append(answer[answer.index(b"\n") + 1:-2])
    return result + [result[0][:-1] + b"!"]


def known(port):
    return set(subprocess.run(["redis-cli", "-p", str(port), "command", "list"], capture_output=True, check=True,
                              text=True).stdout.split())


def fuzz(servers, options):
    docs = documentation(servers[0].port)
    DUMPS.extend(dumps(servers[0]))
    ABSENT.update(name.encode() for name in known(servers[0].port) - known(servers[1].port))
    names = sorted((known(servers[1].port) & set(docs)) - LEFT_OUT)
    until = time.monotonic() + options.seconds
    seed, played, calls, kinds = options.seed, 0, 0, set()
    while (played < options.sessions if options.sessions else time.monotonic() < until) and len(kinds) < options.differences:
        steps = Session(seed, docs, names).steps()
        found = play(servers, steps)
        if found is not None and play(servers, steps) is not None:
            steps, heard = shortest(servers, steps, found)
            kind = kind_of(steps, heard)
            if kind not in kinds:
                report(seed, steps, heard)
            kinds.add(kind)
        played += 1
        calls += sum(len(step.calls) for step in steps)
        seed += 1
    print("seeds %d to %d: %d sessions, %d calls of %d commands, %d kinds of difference" %
          (options.seed, seed - 1, played, calls, len(names), len(kinds)))
    return not kinds


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("orreryd")
    parser.add_argument("--seed", type=int, default=int.from_bytes(os.urandom(4), "little"))
    parser.add_argument("--seconds", type=float, default=10)
    parser.add_argument("--sessions", type=int, default=0)
    parser.add_argument("--differences", type=int, default=5, help="stop after so many")
    options = parser.parse_args()
    if not redis_is_recorded():
        sys.exit(77)  # for Meson: skipped
    print("seed %d" % options.seed)
    with tempfile.TemporaryDirectory() as folder:
        servers = [Server(["redis-server", "--port", "PORT", "--dir", folder, "--cluster-enabled", "yes",
                           "--cluster-port", str(free_port()), "--save", ""], give_all_slots)]
        try:
            servers.append(Server([options.orreryd, "--port", "PORT", "--dir", folder + "/orreryd", "--slots", "0-16383"]))
            well = fuzz(servers, options)
        finally:
            for server in servers:
                server.stop()
    sys.exit(0 if well else 1)


if __name__ == "__main__":
    main()
