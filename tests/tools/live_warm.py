#!/usr/bin/env python3
"""`orrery warm` on real servers. The test keeps its own dictionary of what each key must be.

    live_warm.py ORRERY ORRERYD files|orreryd|valkey
"""
import gzip
import json
import os
import shlex
import signal
import subprocess
import sys
import time

from rigs import peers
from rigs.audit_rig import ORRERY, WORK, Cluster, need, orrery
from rigs.checks import check, finish
from rigs.live_cluster import slot_of
from rigs.live_nodes import spawn
from rigs.resp import Connection, encode

os.environ["XDG_STATE_HOME"] = WORK
PATIENT = ["--json", "--timeout", "30s"]
SLOWLY = ["--keys-per-second", 4000, "--p99", 0]


def save(content, name="entries"):
    with open(os.path.join(WORK, name), "wb") as file:
        file.write(content.encode() if isinstance(content, str) else content)
    return file.name


def begin(*words):
    return spawn([ORRERY, "warm", *PATIENT, *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def outcome(process):
    out, errors = process.communicate(timeout=200)
    return {**json.loads(out or "{}"), "code": process.returncode, "errors": errors}


def warm(*words):
    return outcome(begin(*words))


def follow(text):
    """Runs the command in the last line of a text."""
    return warm(*shlex.split(text.splitlines()[-1])[2:])


def warns(said, text):
    return any(text in warning for warning in said["warnings"])


def has(said, text, **wanted):
    check({name: said.get(name) for name in wanted} == wanted, text, said)


def read_all(server, command="GET"):
    """Asks one node about each of its keys."""
    connection = Connection(server.port, 60)
    connection.ask("READONLY")
    keys, found = connection.ask("KEYS", "*"), {}
    for first in range(0, len(keys), 500):
        connection.socket.sendall(b"".join(encode(command, key) for key in keys[first:first + 500]))
        found.update((key, connection.read()) for key in keys[first:first + 500])
    return found


def contents(servers, command="GET"):
    return {key: value for server in servers for key, value in read_all(server, command).items()}


def same(found, wanted, text):
    wrong = [(key, found.get(key), wanted.get(key)) for key in {*found, *wanted} if found.get(key) != wanted.get(key)]
    check(not wrong, text, (len(wrong), wrong[:5]))


def table(count, prefix="key"):
    """A file, and what it stands for. Every second key expires."""
    entries = {f"{prefix}:{n}".encode(): f"value {n}".encode() for n in range(count)}
    rows = (b"%s,%s,%s\n" % (key, value, b"3600" * (n % 2)) for n, (key, value) in enumerate(entries.items()))
    return save(b"key,value,ttl\n" + b"".join(rows), prefix + ".csv"), entries


def formats(node):
    wanted = {b"a": b'say "hi", \xc3\xa9;\nbye', b"{b}": b" x ", b"c": b""}
    clean = 'key,value,ttl\na,"say ""hi"", é;\nbye",3600\n{b}," x ",\nc,,-1\n'
    lines = '{"key":"a","value":"say \\"hi\\", \\u00e9;\\nbye","ttl":3600}\n{"value":" x ","key":"{b}","ttl":null}\n{"key":"c","value":""}'
    forms = {
        "CSV": clean, "a byte-order mark": "\ufeff" + clean, "UTF-16": clean.encode("utf-16"), "no heading": clean.split("\n", 1)[1],
        "semicolons and CRLF": 'Export\r\n\r\n"TTL (s)";"Key";"Value";Owner\r\n3 600;a;"say ""hi"", é;\nbye";x\r\n;;;\r\n;{b}; x ;\r\n0;c;;\r\n3600;Total;;\r\n',
        "CR and padding": 'key , value , ttl\ra , "say ""hi"", é;\nbye" , 1h\r{b} , " x "\rc , , ',
        "dates": f'key\tvalue\texpires_at\na\t"say ""hi"", é;\nbye"\t{time.time() + 3600:.0f}\n{{b}}\t x \nc\t\nold\t1\t2001-01-01T00:00:00Z\n',
        "dates in milliseconds": lines.replace('"ttl":3600', f'"expires_at":{time.time() * 1000 + 3600000:.0f}'),
        "JSON Lines": lines, "a JSON array": "\ufeff[\r\n" + lines.replace("\n", ",\r\n") + "]",
        "a null beside a ttl": lines.replace("3600", '3600,"expiry":null'),
        "minutes": clean.replace("ttl", "TTL (in min)").replace("3600", "60"), "hours": lines.replace('"ttl":3600', '"ttl (h)":1'),
        "milliseconds": clean.replace("ttl", "TTL (MS)").replace("3600", "3600000"),
        "RESP": encode("SETEX", "a", 3600, wanted[b"a"]) + encode("MSET", "{b}", " x ", "c", ""),
        "plain commands": 'SET a "say \\"hi\\", é;\\nbye"\r\n\r\nPEXPIRE a 3600000\r\nset {b} " x " nx\r\nSET c ""',
    }
    for name, content in forms.items():
        node.ask("FLUSHALL")
        has(warm(node, save(content)), name, code=0, loaded=3, compared=3, changed=0)
        lives = read_all(node, "TTL")
        check(read_all(node) == wanted and 3400 < lives[b"a"] <= 3601 and lives[b"c"] == lives[b"{b}"] == -1, f"{name} is read right", lives)
    done = subprocess.run([ORRERY, "warm", str(node), "-", "--progress", "always"], capture_output=True, check=False,
                          input=b"HSET h a 1 b 2\nHSET h a 3\nEXPIRE h 900\n")
    check(node.ask("HMGET", "h", "a", "b") == [b"3", b"2"] and node.ask("TTL", "h") > 0 and b"%" in done.stderr, "a hash from a pipe", done)
    for content in ("k\tx,y|z\n", "k,x|y\nother,z\n", 'k|{"x":1,"y":2}\n'):
        node.ask("FLUSHALL")
        warm(node, save(content))
        check(node.ask("GET", "k") == content[2:].split()[0].encode(), "a separator in a value", content)
    warm(node, save('{"key": 7, "value": {"a": [1, "}"]}}'))
    check(node.ask("GET", "7") == b'{"a": [1, "}"]}', "an object is stored as its text")


def bad_rows(node):
    node.ask("FLUSHALL")
    for content, message in [
            ('key,value\na,"1\n2"\nb,1,2\n', ":4:1: 3 cells"), ('key,value\na,1\nb,"2\n', ":3:1: a quote"), ("key,value\na,1\nb\n", ":3:1: the row has no value"),
            ("key,value,ttl\na,1,soon\n", ":2:1: ttl 'soon'"), ("key,value,ttl\na,1,1900000000\n", "expires_at"), ("key,data\na,1\n", "must name"),
            ('{"key":"a","value":1}\n{"key":"b","value":x}\n', ":2:1: a value"), ('{"key":"a","value":1}\n\n{"key":"b","val', ":3:1: "),
            ("key,value,ttl\na,1,60\nb,trunc", ":3:1: the last row has 2 of 3"), ("a,1,60\nb,trunc", ":2:1: the last row has 2 of 3"),
            ("a|1,x\n", ":1:1: '|' or ','"), ("a,1\tx\nb,2\ty", "add a heading"), ("key,value,TTL (months)\na,1,\nb,1,3\n", ":3:1: ttl '3' has an unknown unit"),
            *((f"key,value,expires_at\na,1,{date}\n", f":2:1: expires_at '{date}' is no time from")
              for date in (1900000000 * 10**6, 1900000000 * 10**9, 253402300799, 20300131120000, 20300131)),
            ("SET a 1\nLPUSH b 1\n", ":2:1: LPUSH"), ("HSET h a 1\nSET b 1\nHSET h b 1\n", ":3:1: the hash 'h'"),
            ("".join(f"HSET h{n} a 1\n" for n in range(3000)) + "HSET h1234 b 1\n", ":3001:1: the hash 'h1234'"),
            ('{"key":"a","value":1,"keys":["x"]}\n', ":1:1: two members"),
            (encode("SET", "a", 1) + encode("SET", "b", 1)[:-3], ":8:1: the file ends"), (gzip.compress(b"a,1\n"), "gzip -dk")]:
        done = orrery("warm", node, save(content))
        check(done.returncode == 65 and message in done.stderr, f"a bad row: {message}", done)
    has(warm(node, save("a,1\n"), "--dry-run"), "a dry run", code=0, entries=1)
    check(node.ask("DBSIZE") == 0 and not os.listdir(os.path.join(WORK, "orrery")), "neither writes a key or leaves a journal")


def large_rows(node):
    """Rows cross the borders of the reader's buffer, and one is larger than the buffer."""
    wanted = {b"k%d" % n: b'"\n' * (700000 if n == 9 else 20011) for n in range(30)}
    for content in (b"".join(b'%s,"%s"\r\n' % (key, value.replace(b'"', b'""')) for key, value in wanted.items()),
                    "\n".join(json.dumps({"key": key.decode(), "value": value.decode()}) for key, value in wanted.items()),
                    b"".join(encode("SET", *pair) for pair in wanted.items())):
        node.ask("FLUSHALL")
        has(warm(node, save(content)), "large rows are loaded", code=0, loaded=30)
        check(read_all(node) == wanted, "and are whole")


def fills_by_priority(node):
    node.ask("SET", "mine", "1")
    used = int(node.ask("INFO", "memory").split(b"used_memory:")[1].split()[0])
    node.ask("CONFIG", "SET", "maxmemory", int((used + 1500000) / 0.9), "maxmemory-policy", "allkeys-lru")
    path = save("key,value,priority\n" + "".join(f"k{n},{'x' * 2000},{n}\n" for n in range(3000)))
    said = warm(node, path, "--first", "k?")
    keys = set(read_all(node, "EXISTS"))
    has(said, "a full node leaves entries out", code=1, result="incomplete", no_room=3001 - len(keys))
    check(b"evicted_keys:0\r" in node.ask("INFO", "stats") and b"mine" in keys, "and evicts nothing")
    check({b"k%d" % n for n in [*range(10), *range(2700, 3000)]} <= keys and not keys & {b"k%d" % n for n in range(10, 1500)},
          "the patterns and the highest priorities got the room", len(keys))
    node.ask("CONFIG", "SET", "maxmemory", 0)
    has(warm(node, path, "--first", "k?"), "with more room the same command loads the rest", code=0, loaded=said["no_room"])


def refusals(node):
    node.ask("FLUSHALL")
    node.ask("CONFIG", "SET", "active-replica", "yes")
    spread = Cluster("orreryd", [1], "--hash-slot-by", "field").servers[0]
    for server, word in ((node, "replication: lww"), (spread, "hash-slot-by: field")):
        said = warm(server, save("a,1\n"))
        check(said["code"] == 1 and word in said["errors"] and server.ask("DBSIZE") == 0, f"{word} is refused", said)
    has(warm(node, save("a,1\n"), "--strict", "--verify", "none"), "--strict needs a comparison", code=64)
    check("no journal of" in warm(node, save("a,1\n"), "--journal", save("precious", "other"))["errors"], "another file is no journal")


def paused(node, *words):
    """A run on the emptied node, stopped in the middle of its load."""
    node.ask("FLUSHALL")
    process = begin(node, *words, *SLOWLY, "--keys-per-second", 1000)
    need(lambda: node.ask("DBSIZE") > 500, "the load begins")
    process.send_signal(signal.SIGSTOP)
    return process


def file_changes(node):
    """The file is larger than the reader's buffer, and keeps its size."""
    def write(letter):
        return save("".join(f"k{n},{letter * 700}\n" for n in range(2000)), "changing")

    process = paused(node, write("v"))
    path = write("w")
    process.send_signal(signal.SIGCONT)
    said = outcome(process)
    check(said["code"] == 74 and "has changed" in said["errors"], "a file that is rewritten stops the run", said)
    check(set(read_all(node).values()) == {b"v" * 700}, "before it stores a byte of the new content")
    again = warm(node, path, "--verify", "all", "--strict")
    check(again["code"] == 64 and again["errors"].endswith(said["rollback"] + "\n"), "the new content is refused while old values stay", again)
    follow(again["errors"])
    check(node.ask("DBSIZE") == 0, "and the advised command takes them back")


def empty_source(node):
    for words in ([save("", "empty")], [save("a,1\n"), "--match", "b"]):
        done = orrery("warm", node, *words)
        check(done.returncode == 0 and " 0 entries in the source" in done.stdout and "warning: " in done.stdout, "0 entries get a warning", done)


def source_is_lost(node, source, lose):
    """`lose` empties the source during a run."""
    path, wanted = table(3000, "source")
    warm(source, path)
    process = paused(node, source)
    lose()
    process.send_signal(signal.SIGCONT)
    said = outcome(process)
    check(said["code"] == 1 and said["result"] == "incomplete" and warns(said, "the source has restarted"), "a source that loses its keys", said)
    warm(source, path)
    has(warm(node, source), "the same command loads the rest when they are back", code=0, resumed=0)
    same(read_all(node), wanted, "and all keys are there")


def source_is_flushed(node):
    source = Cluster("orreryd", [1]).servers[0]
    source_is_lost(node, source, lambda: source.ask("FLUSHALL"))
    resumes_after_a_dry_run(node, source)


def list_is_short(node):
    """A shard of the source is flushed during the listing, and the run is killed."""
    source = Cluster("orreryd", [1, 1])
    warm(source, table(3000, "short")[0])
    node.ask("FLUSHALL")
    process = begin(node, source, "--verify", "none", *SLOWLY, "--keys-per-second", 500)
    need(lambda: any(server.says("cmdstat_scan", "INFO", "commandstats") for server in source.servers), "the listing begins")
    min(source.servers, key=lambda server: server.says("cmdstat_scan", "INFO", "commandstats")).ask("FLUSHALL")
    need(lambda: node.ask("DBSIZE") > 100, "the load begins")
    process.kill()
    process.wait()
    has(warm(node, source, "--verify", "none"), "a resumed run knows that its list may be short", code=1, result="incomplete")


def resumes_after_a_dry_run(node, source):
    node.ask("FLUSHALL")
    source.ask("SETRANGE", "large", 3000000, "x")
    node.ask("CONFIG", "SET", "maxmemory", int(node.ask("INFO", "memory").split(b"used_memory:")[1].split()[0]) * 10 // 9 + 2000000)
    check("journal" in warm(node, source), "a run from a server stays unfinished")
    node.ask("CONFIG", "SET", "maxmemory", 0)
    has(warm(node, source, "--dry-run", "--match", "source:1"), "a dry run lists other keys", code=0, entries=1)
    has(warm(node, source), "the unfinished run does not go on with that list", code=0, entries=3001)


def rollback_selects_nothing(node):
    node.ask("FLUSHALL")
    path = save("a,1\nb,2\n")
    warm(node, path, "--keep-journal")
    for words in (["--match", "a"], ["--slots", "0-9"], ["--namespace", "a"], ["--tag", "a"]):
        said = warm(node, path, "--rollback", *words)
        check(said["code"] == 64 and "cannot select" in said["errors"] and node.ask("DBSIZE") == 2, f"--rollback refuses {words[0]}", said)
    has(warm(node, path, "--rollback"), "and works without a selection", code=0, rolled_back=2)
    done = orrery("warm", node, path, "--match", "a", "--keep-journal", "--journal", os.path.join(WORK, "Ann's journal"))
    has(follow(done.stdout), "the advised command works after a selection", code=0, rolled_back=1)


def journal_has_one_source(node):
    def piped(content, *words):
        return subprocess.run([ORRERY, "warm", str(node), "-", *PATIENT, *words], input=content, capture_output=True, text=True, check=False)

    node.ask("FLUSHALL")
    journal = json.loads(piped("a,1\n", "--keep-journal").stdout)["journal"]
    check(piped("b,2\n", "--rollback").returncode == 64 and node.ask("DBSIZE") == 1, "another pipe rolls nothing back")
    check(piped("a,1\n", "--rollback").returncode == 0 and node.ask("DBSIZE") == 0, "the same bytes do")
    node.ask("CONFIG", "SET", "maxmemory", int(node.ask("INFO", "memory").split(b"used_memory:")[1].split()[0]) * 10 // 9 + 1000000)
    check(piped("a,1\nlarge," + "x" * 3000000 + "\n").returncode == 1, "a piped run stays unfinished")
    node.ask("CONFIG", "SET", "maxmemory", 0)
    done = piped("b,2\n")
    check(done.returncode == 64 and "--journal" in done.stderr and os.path.exists(journal), "another pipe leaves its journal alone", done)
    for words in ([], ["--rollback"]):
        has(warm(node, save("b,2\n"), "--journal", journal, *words), "and so does a file", code=64)
    has(warm(node, journal, "--journal", journal, "--rollback"), "the journal alone takes the run back", code=0, rolled_back=1)


def interrupted(node, path):
    process = paused(node, path)
    process.send_signal(signal.SIGINT)
    process.send_signal(signal.SIGCONT)
    return outcome(process)


def outlives_a_flush(node):
    path, wanted = table(800, "flushed")
    interrupted(node, path)
    node.ask("FLUSHALL")
    has(warm(node, path, "--verify", "none"), "a resume after a flush begins anew", code=0, resumed=0, loaded=800)
    process = paused(node, path)
    node.ask("FLUSHDB")
    process.send_signal(signal.SIGCONT)
    has(outcome(process), "a run loads again what a flush has taken", code=0, missing=0)
    same(read_all(node), wanted, "and all keys are there")


def unknown_dump():
    """A payload with a right checksum, of a type that no server has."""
    payload, crc = b"\x63x\x09\x00", 0
    for byte in payload:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x95AC9329AC4BC9B5 * (crc & 1)
    return payload + crc.to_bytes(8, "little")


def counts_a_refusal_once(node):
    path = save(encode("RESTORE", "bad", 0, unknown_dump()) + b"".join(encode("SET", f"k{n}", 1) for n in range(1500)) +
                encode("SET", "large", "x" * 3000000))
    node.ask("FLUSHALL")
    node.ask("CONFIG", "SET", "maxmemory", int(node.ask("INFO", "memory").split(b"used_memory:")[1].split()[0]) * 10 // 9 + 4000000)
    process = paused(node, path)
    node.ask("FLUSHDB")
    process.send_signal(signal.SIGCONT)
    said = outcome(process)
    check((said["failed"], said["no_room"]) == (1, 1) and said["reloaded"] > 0, "a second pass counts no entry again", said)
    node.ask("CONFIG", "SET", "maxmemory", 0)
    said = warm(node, path, "--first", "k1*")
    check(warns(said, "the options differ") and not warns(said, "the source differs"), "other options are no other source", said)
    follow(said["rollback"])


def compares_unanswered_writes(node):
    """The journal is that of a run which was killed before the answers to its first request."""
    path, _ = table(1500, "unanswered")
    said = interrupted(node, path)
    with open(said["journal"], "r+b") as file:
        file.seek(256 + 4)
        count = int.from_bytes(file.read(4), "little")
        file.seek(256 + 16)
        file.write(bytes(count))
    has(warm(node, path, "--verify", "all", "--strict"), "keys that were in flight are compared", code=0, compared=1500)


def notices_mass_deletes(node):
    path, wanted = table(700, "deleted")
    interrupted(node, path)
    for key in read_all(node):
        node.ask("DEL", key)
    has(warm(node, path), "a run whose keys are mostly gone is not done", code=1, result="incomplete")
    has(warm(node, path), "and the same command loads them", code=0, resumed=0)
    same(read_all(node), wanted, "all of them")


def notices_a_flush_while_it_compares(node):
    path, _ = table(600, "compared")
    node.ask("FLUSHALL")
    node.ask("CONFIG", "RESETSTAT")
    process = begin(node, path, *SLOWLY, "--keys-per-second", 300, "--verify", "all")
    need(lambda: b"cmdstat_dump:" in node.ask("INFO", "commandstats"), "the comparison begins")
    process.send_signal(signal.SIGSTOP)
    node.ask("CLUSTER", "FLUSHSLOT", slot_of(next(iter(read_all(node))).decode()))
    process.send_signal(signal.SIGCONT)
    has(outcome(process), "a flush during the comparison makes the run incomplete", code=1, result="incomplete")
    has(warm(node, path), "and the same command loads the rest", code=0)
    check(node.ask("DBSIZE") == 600, "so that all keys are there")


def from_spread_hash(node):
    source = Cluster("orreryd", [1, 1], "--hash-slot-by", "field")
    source.run("HSET", "spread", *range(200))
    node.ask("FLUSHALL")
    has(warm(node, source), "a hash that is spread by field is one entry", code=0, entries=1, loaded=1)
    check(node.ask("HLEN", "spread") == 100, "and arrives whole")


def is_held(node, *words):
    """A run that has seen the node's INFO, and whose first write waits at the node."""
    node.ask("CLIENT", "PAUSE", 100000, "WRITE")
    process = begin(node, *words)
    need(lambda: b"blocked_clients:1" in node.ask("INFO", "clients"), "a write waits")
    return process


def races(node):
    """The node changes between the tool's look and its write."""
    path, _ = table(500, "late")
    node.ask("FLUSHALL")
    node.ask("SET", "mine", "1")
    process = is_held(node, path)
    used = int(node.ask("INFO", "memory").split(b"used_memory:")[1].split()[0])
    node.ask("CONFIG", "SET", "maxmemory", used + 1000, "maxmemory-policy", "allkeys-lru")
    node.ask("CLIENT", "UNPAUSE")
    has(outcome(process), "room that is gone at the write is not used", code=1, no_room=500)
    check(b"evicted_keys:0\r" in node.ask("INFO", "stats") and node.ask("DBSIZE") == 1, "and nothing is evicted")
    node.ask("CONFIG", "SET", "maxmemory", 0)
    warm(node, path, "--keep-journal")
    for words in ([path, "--rollback"], [save("a,1\n")]):
        process = is_held(node, *words)
        node.ask("CONFIG", "SET", "active-replica", "yes")
        need(lambda: b"lww_active:1" in node.ask("INFO", "lww"), "the shard changes to lww")
        node.ask("CLIENT", "UNPAUSE")
        said = outcome(process)
        check(said["code"] == 1 and "replication: lww" in said["errors"] and node.ask("DBSIZE") == 501, "no write runs under lww", said)
        node.ask("CONFIG", "SET", "active-replica", "no")
        need(lambda: b"lww_active:0" in node.ask("INFO", "lww"), "the shard changes back")


def finds_its_journal_after_a_join():
    """Each node has a journal of its own, so the test does not depend on the order of their ids."""
    nodes = [Cluster("orreryd", [1]).servers[0] for _ in range(2)]
    paths = [save("a,1\n", f"joined{n}") for n in range(2)]
    for node, path in zip(nodes, paths):
        warm(node, path, "--keep-journal")
    nodes[1].ask("FLUSHALL")
    nodes[1].ask("CLUSTER", "RESET", "SOFT")
    nodes[1].ask("CLUSTER", "MEET", "127.0.0.1", nodes[0].port)
    need(lambda: nodes[1].ask("CLUSTER", "MYID") in nodes[0].ask("CLUSTER", "NODES"), "a node joins")
    for path in paths:
        said = warm(nodes[0], path)
        check("finished run" in said["errors"], "the journal is found after a node has joined", said)


def size_of(servers):
    return sum(server.ask("DBSIZE") for server in servers)


def resumes_and_rolls_back(primaries):
    def run(command, key, *words):
        return primaries[slot_of(key.decode()) // 8192].ask(command, key, *words)

    path, wanted = table(4000)
    clients = {b"key:3998": wanted[b"key:3998"], b"key:3997": b"earlier", b"other": b"1"}
    for pair in clients.items():
        run("SET", *pair)
    first = begin(primaries[0], path, *SLOWLY, "--keys-per-second", 1000)
    need(lambda: size_of(primaries) > 600, "the load begins")
    first.send_signal(signal.SIGSTOP)
    check("another run" in warm(primaries[0], path)["errors"], "a second run of one journal is refused")
    first.kill()
    first.wait()
    check(run("DEL", b"key:0") == 1 and run("EXPIRE", b"key:2", 5000) == 1 and run("SET", b"key:4", "later", "XX"), "a client changes loaded keys")
    clients.update({b"key:2": wanted[b"key:2"], b"key:4": b"later"})
    del wanted[b"key:0"]
    said = warm(primaries[1], path, "--verify", "all", "--keep-journal")
    has(said, "the run resumes through another node", code=0, changed=1, missing=1, copies_differ=0, replicas=len(primaries))
    check(0 < said["resumed"] < 4000, "where it was", said)
    same(contents(primaries), {**wanted, **clients}, "all is loaded, and the client's writes and its delete hold")
    lives = contents(primaries, "TTL")
    check(all(3400 < lives[b"key:%d" % n] <= 3600 and lives[b"key:%d" % (n + 1)] == -1 for n in range(5, 3990, 2)), "expiries are kept")
    undoing = begin(primaries[0], path, "--rollback", *SLOWLY)
    need(lambda: size_of(primaries) < 3900, "the rollback begins")
    undoing.kill()
    undoing.wait()
    has(warm(primaries[0], path, "--rollback"), "a rollback resumes", code=0, result="rolled back")
    same(contents(primaries), clients, "only the client's keys stay, also one that has the value of the file")
    for key in clients:
        run("DEL", key)


def survives(primaries, replica, promote):
    """A slot is half moved, and the first primary dies with writes that its replica lacks."""
    path, wanted = table(4000, "more")
    wanted.update({b"{a}%d" % n: b"1" for n in range(20)})
    with open(path, "ab") as file:
        file.writelines(b"{a}%d,1\n" % n for n in range(20))
    primaries[0].ask("CLUSTER", "SETSLOT", slot_of("a"), "IMPORTING", primaries[1].ask("CLUSTER", "MYID"))
    primaries[1].ask("CLUSTER", "SETSLOT", slot_of("a"), "MIGRATING", primaries[0].ask("CLUSTER", "MYID"))
    process = begin(primaries[0], path, *SLOWLY, "--verify", "all")
    need(lambda: size_of(primaries) > 200, "the load begins")
    process.send_signal(signal.SIGSTOP)
    lost = next(iter(read_all(primaries[0])))
    primaries[0].ask("DEL", lost)  # stands for a write that the failover loses
    need(lambda: lost not in read_all(replica), "the replica lacks a key")
    primaries[0].process.kill()
    process.send_signal(signal.SIGCONT)
    promote(replica)
    said = outcome(process)
    has(said, "the run outlives a primary", code=0, result="done", missing=0)
    found = contents([replica, primaries[1]], "EXISTS")
    check(set(found) == set(wanted) and said["reloaded"] > 0, "and loads again what was lost", (len(found), said))


def after_flush(process, node):
    node.ask("FLUSHALL")
    process.send_signal(signal.SIGCONT)
    return outcome(process)


def tagged(count):
    return save("".join(f"{{b}}{n},1\n" for n in range(count)), "tagged")


def move_slot(giver, taker):
    words = ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot_of("b"), slot_of("b"), "NODE", taker.ask("CLUSTER", "MYID")]
    need(lambda: giver.ask(*words) == b"OK", "a move begins")
    need(lambda: giver.says("MOVED", "GET", "b") and taker.ask("GET", "b") is None, "and ends")


def follows_keys_to_another_primary():
    """The owner of the slot stays healthy, and the other primary loses the slot's keys."""
    owner, other = Cluster("orreryd", [1, 1]).servers
    path = tagged(1500)
    process = paused(owner, path)
    move_slot(owner, other)
    other.ask("FLUSHALL")
    move_slot(other, owner)
    process.send_signal(signal.SIGCONT)
    has(outcome(process), "a slot returns without its keys", code=0, missing=0, loaded=1500, existing=0)
    check(owner.ask("DBSIZE") == 1500, "and is loaded again")
    owner.ask("FLUSHALL")
    other.ask("CLUSTER", "SETSLOT", slot_of("b"), "IMPORTING", owner.ask("CLUSTER", "MYID"))
    owner.ask("CLUSTER", "SETSLOT", slot_of("b"), "MIGRATING", other.ask("CLUSTER", "MYID"))
    said = after_flush(paused(other, path, "--keep-journal"), other)
    has(said, "a primary loses the keys of a slot that it imports", code=0, missing=0, loaded=1500, existing=0)
    check(other.ask("DBSIZE") == 1500 and said["reloaded"] > 500, "and gets them again", said)
    size = other.ask("DBSIZE")
    undoing = begin(owner, path, "--rollback", *SLOWLY, "--keys-per-second", 1000)
    need(lambda: other.ask("DBSIZE") < size - 100, "the rollback begins")
    undoing.send_signal(signal.SIGSTOP)
    other.ask("FLUSHALL")
    connection = Connection(other.port)
    connection.ask("ASKING")
    check(connection.ask("SET", "{b}0", 1) == b"OK", "a key returns, as after a failover that loses its delete")
    undoing.send_signal(signal.SIGCONT)
    check(outcome(undoing)["code"] == 0 and other.ask("DBSIZE") == 0, "a rollback deletes it again")


def spares_healthy_shards():
    first, second = Cluster("orreryd", [1, 1]).servers
    process = paused(first, tagged(1500))
    first.ask("DEL", "{b}0")
    has(after_flush(process, second), "without a move, a delete outlives the flush of another shard", code=0, reloaded=0)


def resumes_after_the_flush_of_an_importer():
    """The importer owns no slot, so only the tool's own survey covers it."""
    owner, importer = Cluster("orreryd", [1, 1]).servers
    words = ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 8192, 16383, "NODE", owner.ask("CLUSTER", "MYID")]
    need(lambda: importer.ask(*words) == b"OK", "a drain begins")
    need(lambda: all(len(node.ask("CLUSTER", "SLOTS")) == 1 for node in (owner, importer)), "and ends")
    need(lambda: importer.ask("CLUSTER", "SETSLOT", slot_of("b"), "IMPORTING", owner.ask("CLUSTER", "MYID")) == b"OK", "a slot opens")
    need(lambda: owner.ask("CLUSTER", "SETSLOT", slot_of("b"), "MIGRATING", importer.ask("CLUSTER", "MYID")) == b"OK", "at both ends")
    path = save("".join(f"{{{'b' if n < 300 else 'a'}}}{n},1\n" for n in range(2500)), "importer")
    interrupted(owner, path)
    importer.ask("FLUSHALL")
    warm(owner, path, "--verify", "none")
    check(importer.ask("DBSIZE") == 300, "a resumed run loads the keys of a flushed importer again")


def notices_a_replaced_primary():
    """The tool still reaches the old primary, which has the map's turn and does not know of the failover."""
    cluster = Cluster("orreryd", [2, 1, 1], "--node-timeout", "3s")
    (old, new), (named,), (last,) = cluster.shards
    path = save("".join(f"{{{'b' if n < 10 else 'a'}}}{n},1\n" for n in range(2500)), "replaced")
    old.cut_off(cluster.servers[1:])
    process = begin(named, path, "--verify", "none", *SLOWLY, "--keys-per-second", 1000)
    need(lambda: last.ask("DBSIZE") > 200, "the load begins")
    process.send_signal(signal.SIGSTOP)
    need(lambda: new.says("role:master", "INFO") and named.says(str(new.port), "GET", "b"), "the replica takes over")
    process.send_signal(signal.SIGCONT)
    has(outcome(process), "a run outlives a failover behind a cut", code=0)
    check(new.ask("DBSIZE") == 10, "and the new primary has the keys")


def ignores_a_shard_that_it_does_not_need():
    first, second, third = Cluster("orreryd", [1, 1, 1], "--node-timeout", "2s").servers
    third.cut_off([first, second])
    need(lambda: third.says("cluster_state:fail", "CLUSTER", "INFO") and first.ask("GET", "b") is None, "a primary is cut off")
    has(warm(first, tagged(50)), "a run that has no key for it ends", code=0, loaded=50)


def on_orreryd():
    ignores_a_shard_that_it_does_not_need()
    resumes_after_the_flush_of_an_importer()
    notices_a_replaced_primary()
    follows_keys_to_another_primary()
    spares_healthy_shards()
    cluster = Cluster("orreryd", [2, 2])
    primaries = [shard[0] for shard in cluster.shards]
    resumes_and_rolls_back(primaries)
    path, _ = table(2000, "strict")
    process = begin(cluster, path, *SLOWLY, "--strict", "--verify", "all")
    need(lambda: primaries[0].ask("DBSIZE") > 0, "the load begins")
    process.send_signal(signal.SIGSTOP)
    key = next(iter(read_all(primaries[0])))
    primaries[0].ask("SET", key, "changed")
    process.send_signal(signal.SIGCONT)
    has(outcome(process), "--strict rolls back", code=1, result="rolled back", rolled_back=1999, stayed=1)
    check(primaries[0].ask("GETDEL", key) == b"changed" and size_of(primaries) == 0, "all but the changed key")
    survives(primaries, cluster.shards[0][1], lambda node: node.ask("CLUSTER", "FAILOVER", "TAKEOVER"))


def from_one_server(cluster, primaries):
    single = peers.Server(peers.available("redis7", "valkey9")[0], WORK, ["--cluster-enabled", "no", "--maxmemory-policy", "allkeys-lfu"], "secret")
    single.ask_all([("SET", f"s{n}", "ab" * n, "EX", 900) for n in range(300)] + [("GET", "s77")] * 300 +
                   [("HSET", "hash", *range(2000)), ("SADD", "set", *(f"m{n}" for n in range(600))), ("SADD", "few", "a", "b"), ("RPUSH", "list", 1, 2)])
    words = [cluster, single, "--source-options", f"--password-file '{save('secret', 'password')}'", "--journal", os.path.join(WORK, "journal")]
    has(warm(*words, "--hottest", "--keep-journal", "--strict"), "a single server is a source", code=0, loaded=304, compared=304)
    with open(words[-1], "rb") as file:
        check(file.read()[256 + 16 + 1 + 20:].startswith(b"s77"), "its hottest key goes first")
    lives = contents(primaries, "TTL")
    check(800 < lives[b"s5"] <= 900 and lives[b"list"] == -1 and contents(primaries, "STRLEN")[b"s299"] == 598, "with values and expiries")
    primaries[slot_of("hash") // 8192].must("HSET", "hash", 0, "other")
    has(warm(*words, "--rollback"), "all types are rolled back", code=0, rolled_back=303, stayed=1)
    primaries[slot_of("hash") // 8192].must("DEL", "hash")


def copies_differ(cluster, primaries):
    path, _ = table(2000, "differ")
    cluster[2].must("CONFIG", "SET", "replica-read-only", "no")
    process = begin(cluster, path, *SLOWLY, "--verify", "all")
    need(lambda: cluster[2].key_count() > 0, "the load begins")
    process.send_signal(signal.SIGSTOP)
    cluster[2].must("FLUSHALL")
    process.send_signal(signal.SIGCONT)
    said = outcome(process)
    has(said, "a replica that lacks keys causes a rollback", code=1, result="rolled back", rolled_back=2000)
    check(said["copies_differ"] > 0 and said["keys"] and size_of(primaries) == 0, "and is named", said)


def on_valkey():
    peers.require("valkey9")
    with peers.Cluster("valkey9", shards=2, replicas=1) as cluster:
        primaries = cluster.servers[:2]
        resumes_and_rolls_back(primaries)
        from_one_server(cluster, primaries)
        copies_differ(cluster, primaries)
        survives(primaries, cluster[2], lambda node: cluster.fail_over(node, "TAKEOVER"))
        target = Cluster("orreryd", [1])
        has(warm(target, cluster, "--match", "more:*"), "a cluster is a source", code=0, loaded=4000)
        same(contents(target.servers), table(4000, "more")[1], "and arrives whole")
        single = peers.Server("valkey9", WORK, ["--cluster-enabled", "no"])
        source_is_lost(target.servers[0], single, lambda: (single.kill(), single.start()))


def on_files():
    node = Cluster("orreryd", [1]).servers[0]
    for part in (fills_by_priority, formats, bad_rows, large_rows, file_changes, rollback_selects_nothing, journal_has_one_source,
                 empty_source, source_is_flushed, list_is_short, counts_a_refusal_once, compares_unanswered_writes,
                 outlives_a_flush, notices_mass_deletes, notices_a_flush_while_it_compares, from_spread_hash, races, refusals):
        part(node)
    finds_its_journal_after_a_join()


{"files": on_files, "orreryd": on_orreryd, "valkey": on_valkey}[sys.argv[3]]()
finish()
