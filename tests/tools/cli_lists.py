#!/usr/bin/env python3
"""Lists of servers and keys as people have them give the result of the clean file, or are refused with the cause.

    cli_lists.py ORRERY
"""
import gzip
import os
import subprocess
import sys
import tempfile

from rigs.checks import check, finish

ORRERY = os.path.abspath(sys.argv[1])
KEYS = "".join(f"k{i}\n" for i in range(300)).encode()
TWEMPROXY = """# two pools
alpha:
  listen: 127.0.0.1:22121
  hash: fnv1a_64
  servers:
   - a:11211:1
   - b:11212:2000
beta:
  servers:
   - 10.0.0.1:6379:1 one
"""
SERVERS = {
    "a:11211\nb:11212\n": [
        "a:11211,b:11212", "a:11211\rb:11212\r", 'export CACHE_SERVERS="a:11211 b:11212"\n', "servers = 'a:11211;b:11212'",
        'SERVERS=["a:11211", "b:11212"]', "['a:11211', 'b:11212']", "[a:11211, b:11212]", "host\tport\na\t11211\nb\t11212\n",
        '// mcrouter\n{\n\t"pools": {"A": {"servers": ["a:11211:ascii:plain", /* new */ "b:11212"]}},\n"route": "PoolRoute|A"}'],
    "a:11211 1\nb:11212 2000\n": [
        "--SERVER=a:11211 --SERVER=b:11212/?2000 --BINARY-PROTOCOL", "a:11211:1,b:11212:2000", "a:11211 1, b:11212 2000",
        TWEMPROXY.partition("beta")[0], '{"a:11211": 1, "b:11212": 2000}', '[["a", 11211, 1], ["b", 11212, 2000]]',
        "a:11211;1\nb:11212;2000,00\n", "server weight\na:11211 1\nb:11212 2000\nTotal 2001\n",
        "```csv\nnode,weight\na:11211,1\nb:11212,2.0E+03\n```\n"],
    "a:11211 1 x\nb:11212 2000 y\n": [
        "a\t11211\t1\tx\nb\t11212\t2,0E+03\ty\n", 'a:11211,1,x\nb:11212,"2,000",y\n', "a;11 211;1;x\nb;11 212;2 000;y\nTotal;22 423;2 001\n",
        "a,11211,1,x\nb,11212,2000,y\n", "#\tname\tweight\tzone\na:11211\t1\tx\nb:11212\t2000\ty\n",
        'Our caches;;\r\n\r\nZone;Host name;Port;Weight (MB);Note\r\nx;a;11211;1;"a;\n""b"""\r\ny;b;11212;2 000\r\n;Total;;2001\r\n',
        "| host | weight | rack |\n|---|--:|---|\n| a:11211 | 1 | x |\n| b:11212 | 2,000 | y |\n",
        "server\tweight\taz\na:11211\t1.0\tx\nb:11212\t2000.0\ty\n".encode("utf-16"),
        '[{"host":"a","port":11211,"zone":"x"},{"name":"second","host":"b","port":11212,"weight":2000,"zone":"y"}]',
        "- host: a:11211\n  zone: x\n- host: b:11212\n  weight: 2000\n  zone: y\n"],
    "[::1]:7000\n": ["ip,port\n::1,7000\n", '["[::1]:7000"]'],
}
REFUSED = [
    (TWEMPROXY, "the pools are alpha, beta; choose one: list#alpha"), ("host;weight\na;1.500\n", "list:2:3: weight '1.500'"),
    ("a,0.5\nb,1.5\n", "weight '0.5'"), ("host,weight\na,1,5\n", "3 cells below a heading of 2"), ('host,port\n"a,1\n', "never closed"),
    ("host,port\na:1,2\n", "a second port"), ("host,port\na,70000\n", "not 1 to 65535"), ("host,port\n,1\n", "expected the host"),
    ("DEBUG=yes\nSERVERS=a:1\n", "a second variable"), ('{"servers": ["a"', "read as JSON"), ('{"a": {"b": 1}}', "no list of nodes"),
    ("server a:1 weight=5;\n", "weight 'a:1'"), ("$m->addServer('a');\n", "no name of a node"), ("[]", "no nodes"),
    (b"PK\3\4\0\0", "save the sheet as CSV"), (gzip.compress(b"a\n"), "gzip -dk")]
COUNTS = ['key,requests\nfoo,1500\n"a,b",2\n', "\ufeffHits;Key;Size\r\n1 500;foo;9\r\n2;a,b;9\r\n1502;Total;\r\n",
          "Top keys\n\nkey\tcount\nfoo\t1,500\na,b\t2\n".encode("utf-16")]
PLAIN = ["foo\ra,b\r", "foo\r\na,b\r\n".encode("utf-16-le"), '["foo", "a,b"]\n', '[\n "foo",\n "a,b"\n]', "type;key\nhash;foo\nhash;a,b\n",
         'Trace of Monday\n\ntimestamp,obj_id,size\n1,foo,9\n2,"a,b",9\n']
BARE_COUNTS = ['"foo","1,500"\n"a,b","2"\n', "foo;1 500\na,b;2\nTotal;1 502\n", "page\tvisits\nfoo\t1.5E+03\na,b\t2.0\n"]
# The servers to which twemproxy 0.5.0 on x86-64 sent POOL_KEYS, by their position in POOL.
POOL = {"127.0.0.1:27001:1": "127.0.0.1:27001", "127.0.0.1:27002:3 7": "7", "::1:27003:2": "::1:27003",
        "/run/a.sock:4": "/run/a.sock", "/run/b.sock:2 8": "8"}
POOL_KEYS = [f"{i}:{word}" for i in range(40) for word in ("user", "größe")]
POOL_OWNERS = "13120041112333333243113333222331233334111112303334212230321343313303343343133133"


def as_bytes(content):
    return content if isinstance(content, bytes) else content.encode()


def run(content, *words, keys=KEYS):
    with open("list", "wb") as file:
        file.write(as_bytes(content))
    done = subprocess.run([ORRERY, *words], input=keys, capture_output=True, check=False)
    return done.returncode, done.stdout, done.stderr.decode().strip().rpartition("\n")[2]


def place(content, name="list"):
    return run(content, "place", "--algorithm", "rendezvous", "--nodes", name)


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    for clean, forms in SERVERS.items():
        wanted = place(clean)
        for form in forms:
            got = place(form)
            check(got[0] == 0 and got == wanted, f"read as meant: {form[:50]!r}", got[2])
    said = place("a:1 3 x\nb 5 y\n")[2]
    check(said == "list: nodes: 2 (a:1 to b), with a port: 1, weights: 3 to 5, zones: 2", "one line says what was understood", said)
    check(place(TWEMPROXY, "list#beta")[1].count(b"\tone\n") == 300, "a pool is chosen by its name")
    for form, cause in REFUSED:
        code, _, said = place(form)
        check(code == 65 and cause in said, f"refused: {cause}", said)
    slots = run("", "slot", "foo", "a,b")[1]
    for form in COUNTS + PLAIN:
        check(run("", "slot", keys=as_bytes(form))[1] == slots, f"slot finds the keys of {form[:40]!r}")
        said = run(form, "balance", "--keys", "list", "--algorithms", "jump", "--nodes", "2", "--csv")[2]
        check(said.endswith(f"keys: 2, requests: {1502 if form in COUNTS else 2}; the first key is 'foo'"), "and so does balance", said)
    for form in b"key\ncount\n", b'["a",1]\n["a",2]\n', b"a,b\nkey,b\n", b"key|a\nkey|b\n", b'type;"key\nhash;foo\n':
        check(run("", "slot", keys=form)[1] == run("", "slot", *form.split())[1], f"these stay keys: {form!r}")
    for form in BARE_COUNTS:
        said = run(form, "balance", "--keys", "list", "--algorithms", "jump", "--nodes", "2", "--csv", "--no-time")[2]
        check(said.endswith("keys: 2, requests: 1502; the first key is 'foo'"), f"balance reads the counts of {form!r}", said)
    pool = "p:\n  listen: 127.0.0.1:22121\n  servers:\n" + "".join(f"   - {server}\n" for server in POOL)
    as_twemproxy = ["-a", "ketama-libmemcached", "--hash", "fnv1a_64", "--nodes", "list"]
    wanted = [list(POOL.values())[int(digit)] for digit in POOL_OWNERS]
    for copies in "1", "2":
        _, out, said = run(pool, "place", *as_twemproxy, "--replicas", copies, *POOL_KEYS)
        check([line.split("\t")[1] for line in out.decode().splitlines()] == wanted, "keys go where twemproxy sends them", said)
    few = ["--keys", "100", "--seeds", "1", "--no-time"]
    fnv, md5 = run(pool, "balance", *as_twemproxy, *few), run(pool, "balance", *as_twemproxy[:2], *as_twemproxy[4:], *few)
    check(fnv[0] == md5[0] == 0 and fnv[1] != md5[1], "balance takes that hash, too", fnv[2])
finish()
