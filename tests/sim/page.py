#!/usr/bin/python3
"""The HTML reports of run, sweep, compare and hunt, as a reader uses them in Chromium.

    tests/sim/page.py ORRERY LEASE.so

Debian's Python runs this, because it has Debian's python3-selenium."""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from rigs import browser
from rigs.checks import check, finish

ORRERY = os.path.abspath(sys.argv[1])
APP = ["--app", os.path.abspath(sys.argv[2])]
MARKUP = '</script><img src=x onerror="alert(1)"><!-- & @DATA@'
SPLIT = ["--set", "coordination=lowest-id"]
SCENARIO = f"""
scenario: '{MARKUP}'
version: 1
run: 8s
stop: all seeds
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {{node-timeout: 1s}}
workload:
  - kv: clients 6  attached to n1..n6  rate 120/s  keys unique  timeout 300ms
timeline:
  - 2s: isolate n1 for 4s
always:
  - at most one node serves writes of a slot
finally:
  - failover time <= 5s
"""
LARGE = """
scenario: large
version: 1
run: 2s
cluster: {nodes: n1..n32, shards: 16 x 1 primary + 1 replica}
timeline:
  - 500ms: kill n7
"""
# Zone a has two of the three primaries.
NODES = "".join(f"{str(i) * 40} 10.0.0.{i}:7000@17000 {role} 0 0 1 connected {slots}\n" for i, role, slots in [
    (1, "master -", "0-5000"), (2, "master -", "5001-10000"), (3, "master -", "10001-16383"),
    (4, f"slave {'1' * 40}", ""), (5, f"slave {'2' * 40}", ""), (6, f"slave {'3' * 40}", "")])
ZONES = ",".join(f"10.0.0.{i}={zone}" for i, zone in enumerate("aabbcc", 1))
PROGRAM = """
version: 1
run: 10s
cluster: {nodes: n1..n3, options: {bug: naive}}
timeline:
  - 1s..9s/1s: send n2 the request add
  - 3s: isolate leader for 4s
always:
  - at most one node has leader
"""


def orrery(*words):
    return subprocess.run([ORRERY, *words], capture_output=True, text=True, check=False)


def verdict(*words):
    return json.loads(orrery(*words, "--json").stdout.splitlines()[-1])


def text(page, selector):
    return page.execute_script("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent).join('|')", selector)


def address(page):
    return {name: float(value) for name, value in re.findall(r"(\w+)=([-\d.]+)", page.current_url.partition("#")[2])}


def open_page(page, path, **how):
    """Every page is small, shows the user's text as text, loads nothing, and fits its window."""
    browser.show(page, path, **how)
    check(os.path.getsize(path) < 3_000_000, f"{path} is smaller than 3 MB")
    check(not browser.errors(page) and text(page, "h1"), f"{path} opens without an error")
    check(page.execute_script("return document.images.length + performance.getEntriesByType('resource').length") == 0, "it loads nothing")
    check(page.execute_script("return document.documentElement.scrollWidth <= innerWidth"), "it is no wider than its window")


def test_files():
    plain = verdict("run", *SPLIT, "cut.yaml")
    check(verdict("run", *SPLIT, "cut.yaml", "--html", "run.html", "-o", "out") == plain, "a page changes neither digest nor verdict")
    check(pathlib.Path("out/report.html").read_bytes() == pathlib.Path("run.html").read_bytes(), "-o includes the page")
    for command in (["run"], ["sweep"], ["compare", "--vary", "node-timeout=1s,2s"], ["hunt"]):
        done = orrery(*command, "cut.yaml", "--html", "nowhere/page.html")
        check(done.returncode == 74 and "nowhere/page.html" in done.stderr and not done.stdout, f"{command[0]} refuses a wrong path at once")
    check(orrery("run", "cut.yaml", "large.yaml", "--html", "two.html").returncode == 64, "one page shows one run")
    return plain


def test_first_screen(page, plain):
    open_page(page, "run.html")
    report = pathlib.Path("out/report.txt").read_text()
    at, note = re.search(r"✗ at most one node serves writes of a slot  at (\S+ s)\n +(.*)", report).groups()
    check(text(page, "h1") == f"Unsafe At {at}, {note}", "the headline has the verdict, its time and its cause", text(page, "h1"))
    check(re.search("isolate n1.*suspected n1.*n4 became primary.*Fails", text(page, ".steps")), "the steps lead there", text(page, ".steps"))
    check(f"{plain['writes_lost']} acknowledged writes lost" in text(page, ".figures"), "the figures count the lost writes")
    check("n1 and n4 at once" in text(page, ".on-conflict"), "the timeline shows the two primaries")
    check(page.execute_script("return document.querySelector('.on-conflict').getBoundingClientRect().bottom < innerHeight"), "on the first screen")
    check("simulated orreryd" in text(page, ".title"), "the page names the server")
    check(text(page, ".title strong") == MARKUP and MARKUP in page.title, "the name of the scenario stays text")


def test_mouse_and_keys(page):
    plot = page.find_element("css selector", ".plot")
    left = 92  # The labels are this wide.

    def at(seconds):
        return round(left + (plot.size["width"] - left) * seconds / 8 - plot.size["width"] / 2), 0

    browser.webdriver.ActionChains(page, duration=0).move_to_element_with_offset(plot, *at(1)).click().perform()
    check(abs(address(page)["t"] - 1) < 0.05 and not text(page, ".disputed"), "before the cut the nodes agree", page.current_url)
    browser.webdriver.ActionChains(page, duration=0).move_to_element_with_offset(plot, *at(5.5)).click().perform()
    views = text(page, ".views li")
    check(re.search(r"n2, n3, n4, n5, n6primaries\w+: n4.*\|n1primaries\w+: n1", views), "during the cut a click shows both views", views)
    drag = browser.webdriver.ActionChains(page, duration=0).move_to_element_with_offset(plot, *at(2)).click_and_hold()
    drag.move_to_element_with_offset(plot, *at(4.5)).release().perform()
    check(abs(address(page)["from"] - 2) < 0.05 and abs(address(page)["to"] - 4.5) < 0.05, "a drag zooms", page.current_url)
    check(page.execute_script("return document.querySelector('.message').getAttribute('d')"), "and then messages are drawn")

    keys = browser.webdriver.Keys
    plot.send_keys("0", keys.HOME, keys.RIGHT, "+")
    linked = address(page)
    check(linked["t"] == 2 and abs(linked["to"] - linked["from"] - 8 / 3) < 0.01, "keys go to the next event and zoom", linked)
    light = page.execute_script("return getComputedStyle(document.body).backgroundColor")
    open_page(page, "run.html", fragment="#" + page.current_url.partition("#")[2], size=(380, 700), scheme="dark")
    check(address(page) == linked and text(page, ".moment h2") == "At 2.000 s", "a link restores moment and window")
    check(page.execute_script("return getComputedStyle(document.body).backgroundColor") != light, "the page follows the dark scheme")
    open_page(page, "run.html", fragment="#t=1e99&from=5&to=x")
    check(text(page, ".moment h2") == "At 8.000 s", "a link beyond the run shows its end")


def test_outage(page):
    """An isolated primary serves until its lease ends, but its outage begins with the cut."""
    lines = map(json.loads, orrery("run", "cut.yaml", "--json", "--html", "held.html").stdout.splitlines())
    seconds = next(line["value"] for line in lines if line.get("text") == "failover time <= 5s") / 1e9
    open_page(page, "held.html")
    lasted = f"{seconds:.3g} s" if seconds >= 1 else f"{seconds * 1e3:.3g} ms"
    check(f"at 2.000 s, and n4 served it {lasted} later" in text(page, "h1 + p"), "the outage is the failover time", text(page, "h1 + p"))


def test_raft(page):
    """The isolated n1 was the leader, so the others elect a new one."""
    words = "run", "cut.yaml", "--set", "coordination=raft"
    raft = verdict(*words, "--html", "raft.html")["raft"]
    check(f"raft         {raft['leader']} leads term {raft['term']}; 5 of 5 voters run: n1 n2 n3 n4 n5;" in orrery(*words).stdout and
          raft["leader"] != "n1", "text and JSON name leader, term and voters", raft)
    open_page(page, "raft.html", fragment="#t=1")
    check(text(page, ".raft dd") == "n1|2|n1, n2, n3, n4, n5|none", "so does the page", text(page, ".raft"))
    open_page(page, "raft.html", fragment="#t=5.5")
    check(re.fullmatch(r"n[2-5]\|\d+\|.*\|\d+ of \d+ entries at n1", text(page, ".raft dd")), "and the lag of a cut-off node", text(page, ".raft"))


def test_large_cluster(page):
    orrery("run", "large.yaml", "--html", "large.html")
    open_page(page, "large.html")
    check("16 shards|shard g" in text(page, ".label") and "n32" not in text(page, ".label"), "many shards are summed up, the worst first")
    page.find_element("css selector", ".toolbar input").click()
    check("shard p" in text(page, ".label") and "n32" in text(page, ".label"), "all rows can be shown")


def test_many_runs(page):
    orrery("sweep", "cut.yaml", *SPLIT, "--seeds", "1..3", "--html", "sweep.html")
    open_page(page, "sweep.html")
    check(text(page, "h1") == "Unsafe 3 of 3 seeds did not hold" and text(page, ".tally b") == "3", "a sweep groups seeds by cause")

    words = ["compare", "cut.yaml", "--vary", "coordination=epoch-vote,lowest-id", "--seeds", "1..3", "-o", "compared", "--json"]
    cells = [json.loads(line) for line in orrery(*words).stdout.splitlines()]
    median = next(cell["p50"] for cell in cells if cell.get("text") == "failover time <= 5s")
    open_page(page, "compared/report.html", size=(380, 700))
    check(text(page, "h1") == "Unsafe 1 of 2 variants did not hold: lowest-id", "a comparison names the variant that fails", text(page, "h1"))
    shown = text(page, ".variants .value b").split("|")[0]
    check(shown in (f"{median / 1e9:.3g} s", f"{median / 1e6:.3g} ms"), "it shows the median of the JSON", shown, median)
    check(len(page.find_elements("css selector", ".variants circle")) > 2, "and draws the seeds")

    result = verdict("hunt", "cut.yaml", "--runs", "2", "--shrink-runs", "0", "--html", "hunt.html")
    open_page(page, "hunt.html")
    check("2 random runs" in text(page, "h1") and len(page.find_elements("css selector", ".cause")) == result["causes"], "a hunt shows its result")
    check(text(page, ".coverage tbody tr").count("|") > 10, "and its coverage")


def test_imported(page):
    """The pages of an imported cluster tell an outage from a failover, and show the writes that a variant loses although it holds."""
    pathlib.Path("nodes").write_text(NODES)
    pathlib.Path("valkey.conf").write_text("cluster-node-timeout 1000\nappendonly yes\n")
    scenario = orrery("import", "nodes", "--config", "valkey.conf", "--zones", ZONES).stdout
    pathlib.Path("mine.yaml").write_text(re.sub(r"  (\w+-host|\w+-zone-c|isolate-zone-a|lose-zone-b).*: timeline.*\n", "", scenario))
    why = "waits: no majority of the voters"

    def open_imported(path):
        open_page(page, path, size=(1280, 900))
        check("simulated like Valkey 9" in text(page, ".title"), f"{path} names the server", text(page, ".title"))
        check("n4 10.0.0.4:7000" in text(page, ".addresses li"), "and the real nodes")
        check(text(page, "h1 .badge") == "Down" and "failover time" not in text(page, "main"), "an outage is no failover", text(page, "main"))
        check(all(words in text(page, ".verdict") for words in ("requests failed", "no failover ended that", why)), "the top says why", text(page, ".verdict"))

    cells = [json.loads(line) for line in orrery("compare", "mine.yaml", "--seeds", "1..1", "--html", "mine.html", "--json").stdout.splitlines()]
    lost = [cell["p50"] for cell in cells if cell.get("text") == "writes lost"][1]
    open_imported("mine.html")
    check(text(page, ".overview .badge") == "Down|Held", "each variant has a verdict", text(page, ".overview .badge"))
    check(re.fullmatch(r"[\d.]+ sno failover\|[\d.]+ s", text(page, ".outage")), "its time without service", text(page, ".outage"))
    check(lost > 0 and text(page, ".losses").endswith(f"|{lost}"), "and its lost writes", text(page, ".losses"), lost)

    words = ["mine.yaml", "--set", "variant=lose-zone-a", "--set", "run=25s"]
    report = orrery("run", *words, "--html", "down.html").stdout
    check(" lost\n" in report and "ledger" not in report, "Valkey has no ledger", report)
    open_imported("down.html")
    marks = page.execute_script("return [...document.querySelectorAll('tr')].filter(e => e.textContent.includes('time without service'))"
                                ".map(e => e.querySelectorAll('.mark').length)")
    check(marks == [0] and "ledger" not in text(page, "main"), "a measure has no tick", marks)

    orrery("sweep", *words, "--seeds", "1..1", "--part", "1.part", "--html", "swept.html")
    orrery("merge", "1.part", "--html", "merged.html")
    for path in ("swept.html", "merged.html"):
        open_imported(path)
        check(text(page, ".title strong").endswith(": lose-zone-a") and "--set run=25s" in text(page, ".title"), "it names variant and changes")


def test_program(page):
    pathlib.Path("program.yaml").write_text(PROGRAM)
    orrery("run", *APP, "program.yaml", "--html", "program.html")
    open_page(page, "program.html")
    check("have leader" in text(page, "h1") and "|leader|" in text(page, ".label"), "a program's value has a lane", text(page, ".label"))
    check("two holders" in text(page, "header") and "showed leader" in text(page, ".steps"), "its two holders are explained")
    orrery("hunt", *APP, "program.yaml", "--runs", "2", "--shrink-runs", "0", "--html", "program-hunt.html")
    open_page(page, "program-hunt.html")
    check("program of your own" in text(page, "header") and not text(page, ".coverage"), "its hunt has no coverage of the cache")


def main():
    with tempfile.TemporaryDirectory() as work, browser.chromium() as page:
        os.chdir(work)
        pathlib.Path("cut.yaml").write_text(SCENARIO)
        pathlib.Path("large.yaml").write_text(LARGE)
        test_first_screen(page, test_files())
        test_mouse_and_keys(page)
        test_outage(page)
        test_raft(page)
        test_large_cluster(page)
        test_many_runs(page)
        test_imported(page)
        test_program(page)
        check(not browser.errors(page), "no script has failed")
    finish()


main()
