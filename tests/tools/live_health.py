#!/usr/bin/env python3
"""`orrery health`, `monitor` and `alerts` on running nodes: one is killed, one hangs, and the monitor is killed.

    live_health.py ORRERY ORRERYD orreryd|valkey9|files          about 10 s each, most of it waiting
"""
import contextlib
import html.parser
import http.server
import json
import os
import pathlib
import re
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import types
import urllib.request

from rigs import peers
from rigs.checks import check, finish, note
from rigs.live_nodes import Node, end_children, free_port, spawn, stop, wait_for
from rigs.resp import Connection

ORRERY, ORRERYD = (os.path.abspath(word) for word in sys.argv[1:3])
PART = sys.argv[3]
WORK = pathlib.Path(tempfile.mkdtemp(prefix="health-"))
HISTORY = WORK / "history.db"
PATIENCE_S = 60
HOUR_MS = 3600 * 1000
MARKUP = "<script>alert(1)</script>"
os.environ["no_proxy"] = "127.0.0.1"


def orrery(*words):
    return subprocess.run([ORRERY, *map(str, words)], capture_output=True, text=True, timeout=PATIENCE_S, cwd=WORK)


def at(node):
    return f"127.0.0.1:{node.port}"


def ask(node, *words):
    return Connection(node.port, PATIENCE_S).ask(*words)


def health(node, *words):
    done = orrery("health", at(node), "--interval", "100ms", "--json", *words)
    return {**json.loads(done.stdout), "code": done.returncode}


def kinds(report):
    return {(anomaly["kind"], anomaly["node"]) for anomaly in report["anomalies"]}


def eventually(condition, text, *details):
    return check(wait_for(condition, PATIENCE_S), text, *(detail() for detail in details), log())


def log():
    return (WORK / "monitor.log").read_text() if (WORK / "monitor.log").exists() else ""


def sql(query, *values):
    with contextlib.closing(sqlite3.connect(HISTORY, PATIENCE_S)) as file, file:
        return file.execute(query, values).fetchall()


def start_monitor(node, *words):
    starts = log().count("watching")
    process = spawn([ORRERY, "monitor", at(node), "--history", HISTORY, "--interval", "50ms", *words], WORK / "monitor.log")
    wait_for(lambda: log().count("watching") > starts, PATIENCE_S)
    return process


class Hook(http.server.ThreadingHTTPServer):
    """A webhook that answers with `status`, and keeps the notices that it accepts."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            notice, status = json.loads(self.rfile.read(int(self.headers["Content-Length"]))), self.server.status
            (self.server.notices if status == 200 else self.server.refused).append(notice)
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self):
        super().__init__(("127.0.0.1", free_port()), self.Handler)
        self.status, self.notices, self.refused = 200, [], []
        self.url = f"http://127.0.0.1:{self.server_port}/hook"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def find(self, **wanted):
        return [notice for notice in self.notices if wanted.items() <= notice.items()]


class Alertmanager:
    def __init__(self, program):
        self.url = f"http://127.0.0.1:{free_port()}"
        (WORK / "alertmanager.yaml").write_text("route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        spawn([program, "--config.file", WORK / "alertmanager.yaml", "--storage.path", WORK / "alertmanager",
               "--web.listen-address", self.url[len("http://"):], "--cluster.listen-address="], WORK / "alertmanager.log")

    def active(self, alert):
        with urllib.request.urlopen(self.url + "/api/v2/alerts", timeout=PATIENCE_S) as answer:
            return [found for found in json.load(answer) if found["labels"]["alert"] == str(alert)]


def start_alertmanager():
    program = shutil.which("prometheus-alertmanager", path=os.pathsep.join([*os.get_exec_path(), str(peers.FETCHED / "usr/bin")]))
    if not program:
        note("SKIP: there is no prometheus-alertmanager; tests/fetch-tools brings it")
    return program and Alertmanager(program)


def start_orreryd(slots, replicas):
    """The long node timeout keeps the roles, however busy the machine is."""
    nodes = [Node(ORRERYD, WORK, f"n{i}", ["--cluster", "health", "--shard", f"s{i % len(slots)}", "--failover", "no",
                                           *(["--slots", slots[i]] if i < len(slots) else ["--role", "replica"])],
                  node_timeout="10s") for i in range(len(slots) * (1 + replicas))]
    for node in nodes:
        node.words += ["--seeds", *(f"{at(other)}@{other.bus}" for other in nodes)] if len(nodes) > 1 else []
        node.start()
    return nodes


def check_healthy(nodes):
    """nodes[0] has slot 0, and nodes[2] is its replica."""
    eventually(lambda: orrery("health", at(nodes[0]), "-i", "50ms").returncode == 0 and health(nodes[0])["up"] == 4,
               "the cluster becomes healthy", lambda: orrery("health", at(nodes[0]), "-v"))
    busy, key = threading.Event(), peers.tag_of(0)

    def load():
        link = Connection(nodes[0].port, PATIENCE_S)
        link.ask("SET", key, "x")
        while not busy.wait(0.002):
            link.ask("MGET", key, key, key, key + "missing")
    threading.Thread(target=load, daemon=True).start()
    eventually(lambda: (report := health(nodes[1]))["ops"] > 0 and report["hit_ppm"] == 750000 and report["keys"] == 1 and
               0 < report["p50_us"] <= report["p99_us"] and report["balance"]["keys"] == 2 and report["slots"] == 16384 and
               sum(node["shares_host"] for node in report["nodes"]) == 2, "figures under load", lambda: health(nodes[1]))
    lines = orrery("health", at(nodes[3]), "-i", "100ms").stdout
    busy.set()
    check(len(lines.splitlines()) == 10 and "4 of 4 up" in lines and "replicas  1 for each" in lines, "ten lines", lines)

    ask(nodes[1], "CLUSTER", "SETSLOT", 7, "IMPORTING", ask(nodes[0], "CLUSTER", "MYID"))
    report = health(nodes[0])
    check(report["code"] == 1 and report["open_slots"] >= 1 and ("stuck-move", at(nodes[1])) in kinds(report), "an open slot", report)
    ask(nodes[1], "CLUSTER", "SETSLOT", 7, "STABLE")


def check_killed_node(nodes, hook, manager, words):
    """The monitor is killed while the webhook is down, and its successor is pointed at the dead node."""
    monitor, dead = start_monitor(nodes[3], *words), nodes[3]
    eventually(lambda: sql("SELECT count(*) FROM nodes") == [(4,)], "the monitor finds all nodes")
    hook.status = 503
    dead.process.kill()
    dead.process.wait()
    eventually(lambda: len(hook.refused) >= 2 and sql("SELECT id FROM alerts WHERE kind = 'node-down'"),
               "an alert is sent again when the webhook fails")
    monitor.kill()
    monitor.wait()
    check(sql("PRAGMA integrity_check") == [("ok",)], "the file survives kill -9")
    hook.status = 200
    monitor = start_monitor(dead, *words)
    eventually(lambda: hook.find(kind="node-down", node=at(dead)), "the next monitor delivers it", lambda: hook.notices)
    alert = hook.find(kind="node-down", node=at(dead))[0]["id"]
    report = health(nodes[0])
    check(report["code"] == 1 and {("node-down", at(dead)), ("no-replica", at(nodes[1]))} <= kinds(report), "health warns", report)
    eventually(lambda: sql("SELECT 1 FROM fine WHERE node = '' AND up = 3 AND slots = 16384 AND at_ms > ?", time.time() * 1000 - 2000),
               "it finds the other nodes by its file")
    if manager:
        eventually(lambda: any(at(dead) in found["annotations"]["summary"] for found in manager.active(alert)),
                   "Alertmanager has the alert")

    check(orrery("alerts", HISTORY, "--acknowledge", alert).returncode == 0, "orrery alerts --acknowledge")
    eventually(lambda: hook.find(id=alert, acknowledged=True), "the webhook hears of it", lambda: hook.notices)
    check("silence of all" in orrery("alerts", HISTORY, "--silence", "all", "--for", "5m").stdout, "orrery alerts --silence")
    eventually(lambda: hook.find(id=alert, event="silenced") and not (manager and manager.active(alert)), "a silence reaches both")
    orrery("alerts", HISTORY, "--unsilence", "all")
    eventually(lambda: hook.find(id=alert)[-1]["event"] != "silenced" and (not manager or manager.active(alert)), "its end, too")
    dead.start()
    eventually(lambda: hook.find(id=alert, event="recovered") and not (manager and manager.active(alert)), "the alert recovers")
    check({notice["id"] for notice in hook.find(kind="node-down", node=at(dead))} == {alert}, "it was one alert", hook.notices)
    return monitor


def check_quiet_restart(nodes, hook, words):
    """Both replicas are down when the monitor restarts."""
    def rows():
        return sql("SELECT count(*) FROM fine WHERE node = ''")[0][0]

    monitor = start_monitor(nodes[0], *words)
    for node in nodes[2:]:
        node.process.kill()
    eventually(lambda: sql("SELECT count(*) FROM anomalies WHERE kind IN ('node-down', 'no-replica') AND node IN (?, ?, ?, ?)",
                           *map(at, nodes)) == [(4,)], "the anomalies are kept")
    stop(monitor)
    told, since = len(hook.notices), rows()
    monitor = start_monitor(nodes[0], *words)
    eventually(lambda: rows() >= since + 2, "the next monitor runs for twenty rounds")
    stop(monitor)
    check(not [notice for notice in hook.notices[told:] if notice["kind"] == "node-down" and notice["event"] != "recovered"],
          "and repeats no notice", hook.notices[told:])


def check_hanging_node(nodes, hook):
    nodes[0].process.send_signal(signal.SIGSTOP)
    since_ms = time.time() * 1000
    eventually(lambda: sql("SELECT 1 FROM fine WHERE node = ? AND at_ms > ? AND ops IS NOT NULL", at(nodes[1]), since_ms + 600),
               "the others are asked while a primary hangs")
    report = health(nodes[1], "--timeout", "1s")
    check(report["code"] == 2 and report["slots"] <= 8192 and ("node-down", at(nodes[0])) in kinds(report), "health is critical", report)
    first = orrery("health", at(nodes[1]), "--timeout", "1s").stdout.split("\n")[0]
    check(first.startswith("critical  the cluster has ") and "no node serves" in first, "and first names the slots", first)
    eventually(lambda: any(notice["summary"].endswith(f"slots that no node serves; {at(nodes[0])} is down: no answer")
                           for notice in hook.find(severity="critical")), "so does the alert", lambda: hook.notices)
    nodes[0].process.send_signal(signal.SIGCONT)


def check_cluster(nodes):
    hook, manager = Hook(), start_alertmanager()
    check_healthy(nodes)
    words = ["--webhook", hook.url, "--audit-every", "1h", *(["--alertmanager", manager.url] if manager else [])]
    monitor = start_monitor(nodes[0], *words)
    eventually(lambda: sql("SELECT result, compared FROM audits") == [("equal", 1)], "an audit is kept", lambda: sql("SELECT * FROM audits"))
    stop(monitor)
    check(monitor.returncode == 0, "SIGTERM ends the monitor", log())
    monitor = check_killed_node(nodes, hook, manager, words)
    check_hanging_node(nodes, hook)
    stop(monitor)
    check(sql("SELECT count(*) FROM audits") == [(1,)], "a restart does not repeat the audit")
    report = health(nodes[1], "--history", HISTORY)
    check(3 in report["trends"]["up"] and report["alerts"] and report["audits"], "health has trends, alerts and audits", report)
    return hook, words


def check_audit_alert(nodes):
    """The replica takes a write that its primary has not seen."""
    key = peers.tag_of(0)
    nodes[2].ask_all([("CONFIG", "SET", "replica-read-only", "no"),
                      ("READONLY",), ("FLUSHALL",)])
    check(nodes[2].key_count() == 0 and ask(nodes[0], "GET", key) == b"x", "a replica has lost a key")
    monitor = start_monitor(nodes[0], "--audit-every", "1s")
    eventually(lambda: "audit: the cluster has 1 keys whose copies differ" in log(), "an audit raises an alert")
    stop(monitor)


class Tags(html.parser.HTMLParser):
    def __init__(self, page):
        super().__init__()
        self.tags, self.text = [], ""
        self.feed(page)

    def handle_starttag(self, tag, _):
        self.tags.append(tag)

    def handle_data(self, data):
        self.text += data


def plant_rows(table, node, times_ms, ops):
    with contextlib.closing(sqlite3.connect(HISTORY, PATIENCE_S)) as file, file:
        file.executemany(f"INSERT INTO {table} (at_ms, node, up, ops) VALUES (?, ?, 1, ?)", ((ms, node, ops) for ms in times_ms))


def check_retention(node):
    now = int(time.time() * 1000)
    hour = now // HOUR_MS * HOUR_MS
    plant_rows("coarse", "", range(hour - 800 * HOUR_MS, hour - 30 * HOUR_MS, HOUR_MS), 5)
    plant_rows("fine", "", range(hour - 30 * HOUR_MS, hour - HOUR_MS, 60000), 70)
    monitor = start_monitor(node)
    eventually(lambda: sql("SELECT min(at_ms) FROM fine")[0][0] >= now - 24 * HOUR_MS, "fine rows go after a day")
    check(sql("SELECT count(*) FROM coarse WHERE ops = 70") == [(29,)], "their hours stay", sql("SELECT * FROM coarse WHERE ops != 5"))
    check(now - 720 * HOUR_MS <= sql("SELECT min(at_ms) FROM coarse")[0][0] < now - 718 * HOUR_MS, "hours go after 30 days")
    second = orrery("monitor", at(node), "--history", HISTORY)
    check(second.returncode == 74 and "another monitor" in second.stderr, "one monitor for a file", second)
    stop(monitor)
    ops = health(node, "--history", HISTORY, "--since", "720h")["trends"]["ops"]
    check(ops[0] == 5 and 70 in ops and None not in ops, "trends join both tables", ops)


def check_page(node):
    sql("INSERT INTO alerts VALUES (NULL, 'node-down', 'warning', ?, ?, 1, 1, NULL, 0, 0, 'restart', ?, 'has restarted')",
        MARKUP, "\x1b[2J</pre>" + MARKUP, MARKUP)
    check("has restarted; later node-down: " in orrery("alerts", HISTORY).stdout, "an alert is listed with its first cause and its latest")
    done = orrery("health", at(node), "-i", "50ms", "--history", HISTORY, "--html", "page.html")
    page = Tags((WORK / "page.html").read_text())
    check(page.tags.count("svg") == 12 and "script" not in page.tags and page.text.count(MARKUP) == 3, "text stays text in the page", page.tags)
    check("\x1b" not in done.stdout and "█" in done.stdout, "and in the terminal", done.stdout)


def check_bound(node):
    now = int(time.time() * 1000)
    plant_rows("fine", "10.0.0.1:6379", range(now - 20 * HOUR_MS, now - 2 * HOUR_MS, 1000), 9)
    used = "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size"
    check(sql(used)[0][0] > 2 << 20, "the file has more than 2 MB")
    monitor = start_monitor(node, "--history-max", "1MB")
    eventually(lambda: sql(used)[0][0] < 1 << 20, "--history-max drops the oldest fine rows")
    check(sql("SELECT count(*) FROM coarse")[0][0] > 700, "and keeps the hours")
    stop(monitor)


def check_mistakes(node):
    (WORK / "text").write_text("This is no database, and must stay as it is.\n" * 20)
    with contextlib.closing(sqlite3.connect(WORK / "other.db")) as other:
        other.execute("CREATE TABLE mine (a)")
    os.link(HISTORY, WORK / "link.html")
    for code, said, *words in (
            (64, "wants the address", "health"), (64, "not within", "health", at(node), "-i", "1ms"),
            (64, "need --history", "health", at(node), "--since", "1h"),
            (74, "refused; if this node is down, name another", "health", f"127.0.0.1:{free_port()}"),
            (64, "would replace", "health", at(node), "--history", HISTORY, "--html", HISTORY),
            (64, "would replace", "health", at(node), "--history", HISTORY, "--html", "link.html"),
            (64, "would replace", "health", at(node), "--html", "other.db"),
            (66, "No such file", "health", at(node), "--history", "missing"), (66, "No such file", "alerts", "missing"),
            (74, "No such file", "health", at(node), "-i", "50ms", "--html", "missing/page.html"),
            (65, "is no history", "monitor", at(node), "--history", "text"),
            (65, "is no history", "monitor", at(node), "--history", "other.db"),
            (64, "http://", "monitor", at(node), "--webhook", f"file://{WORK}/text"),
            (65, "no open alert 99", "alerts", HISTORY, "--acknowledge", 99),
            (64, "node-down", "alerts", HISTORY, "--silence", "nodedown"), (65, "no silence", "alerts", HISTORY, "--unsilence", "lag")):
        done = orrery(*words)
        check(done.returncode == code and said in done.stderr, f"{code} and a message: {words[0]} {said}", done)
    check((WORK / "text").read_text().count("must stay") == 20, "a foreign file is unchanged")


def check_other_cluster(node):
    """A history belongs to a cluster that has one of its ids or addresses."""
    (own_id, address), = sql("SELECT id, node FROM nodes")
    stranger = ("f" * 40, f"127.0.0.1:{free_port()}")
    sql("UPDATE nodes SET id = ?, node = ?", *stranger)
    for command in "health", "monitor":
        done = orrery(command, at(node), "--history", HISTORY)
        check(done.returncode == 65 and "another cluster" in done.stderr and not done.stdout, f"{command} refuses another history", done)
    check(sql("SELECT id, node FROM nodes") == [stranger], "which keeps its nodes")
    for row in (own_id, stranger[1]), (stranger[0], address):
        sql("UPDATE nodes SET id = ?, node = ?", *row)
        done = orrery("health", at(node), "-i", "50ms", "--history", HISTORY)
        check(done.returncode in (0, 1), "one id or one address is enough", done)


def check_start_without_named_node():
    since_ms = time.time() * 1000
    monitor = start_monitor(types.SimpleNamespace(port=free_port()))
    query = "SELECT up, slots FROM fine WHERE node = '' AND at_ms > ? ORDER BY at_ms LIMIT 1"
    eventually(lambda: sql(query, since_ms), "a monitor whose named node is down writes a row")
    check(sql(query, since_ms) in ([(1, 16384)], [(None, 16384)]), "which shows no outage", sql(query, since_ms))
    stop(monitor)


def check_locked_file(node):
    hook = Hook()
    monitor = start_monitor(node, "--webhook", hook.url)
    with contextlib.closing(sqlite3.connect(HISTORY, PATIENCE_S, isolation_level=None)) as file:
        file.execute("BEGIN IMMEDIATE")
        node.process.kill()
        eventually(lambda: hook.find(kind="node-down", node=at(node)) and "the history will have a gap" in log(),
                   "an alert is sent while the file cannot be written")
    stop(monitor)


def check_services(node):
    """The command lines of the systemd unit and of compose run, with the paths and addresses of this test."""
    ops = pathlib.Path(__file__).resolve().parents[2] / "ops"
    unit = (ops / "systemd/orrery-monitor@.service").read_text()
    line = re.search(r"(?m)^ExecStart=\S+ (.*)", unit)[1].replace("$OPTIONS", re.search(r"OPTIONS=(.*)", unit)[1])
    command = json.loads(re.search(r'command: (\["monitor".*\])', (ops / "docker/compose.yaml").read_text())[1])
    folder, hook = WORK / re.search(r"StateDirectory=(.*)", unit)[1].replace("%i", "shop"), Hook()
    folder.mkdir(parents=True)
    for words in (line.replace("%i", "shop").replace("/var/lib", str(WORK)).split(), command):
        words = [hook.url if word.startswith("http") else re.sub(r"^[\d.]+:\d+$", at(node), word) for word in words]
        monitor = spawn([ORRERY, *words], WORK / "monitor.log", cwd=folder)
        eventually(lambda: "audit" in orrery("health", at(node), "-i", "50ms", "--history", folder / "history.db").stdout,
                   f"a service runs: {words[1]}")
        stop(monitor)
        check(monitor.returncode == 0, "and ends well", log())
        (folder / "history.db").unlink()


def check_early_audit():
    """A monitor that starts with its cluster must not wait a whole period for the first result."""
    words = ["--cluster", "early", "--shard", "early"]
    primary = Node(ORRERYD, WORK, "early", [*words, "--slots", "0-16383"], node_timeout="10s")
    primary.start()
    monitor = start_monitor(primary, "--audit-every", "24h")
    eventually(lambda: sql("SELECT 1 FROM audits WHERE result = 'incomplete'"), "an audit without a second copy is incomplete")
    Node(ORRERYD, WORK, "late", [*words, "--role", "replica", "--seeds", f"{at(primary)}@{primary.bus}"], node_timeout="10s").start()
    eventually(lambda: sql("SELECT 1 FROM audits WHERE result = 'equal'"), "and is repeated soon", lambda: sql("SELECT * FROM audits"))
    stop(monitor)
    end_children()
    HISTORY.unlink()


def check_files():
    check_early_audit()
    node, = start_orreryd(["0-16383"], 0)
    eventually(lambda: node.get("/readyz")[0] == 200, "a node is ready")
    stop(start_monitor(node))
    sql("DELETE FROM fine")
    check_retention(node)
    check_page(node)
    check_bound(node)
    check_start_without_named_node()
    check_other_cluster(node)
    check_mistakes(node)
    check_services(node)
    check_locked_file(node)


try:
    if PART == "files":
        check_files()
    elif PART == "orreryd":
        started = start_orreryd(["0-8191", "8192-16383"], 1)
        check_quiet_restart(started, *check_cluster(started))
    else:
        peers.require(PART)
        with peers.Cluster(PART, shards=2, replicas=1, words=["--cluster-replica-no-failover", "yes"]) as cluster:
            check_cluster(cluster.servers)
            check_audit_alert(cluster.servers)
finally:
    end_children()
    shutil.rmtree(WORK)
finish()
