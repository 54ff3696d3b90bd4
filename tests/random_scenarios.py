#!/usr/bin/env python3
"""Random scenario files: any faults on any cluster, and what must hold whatever happens.

    tests/random_scenarios.py 17                        prints the file of number 17
    tests/random_scenarios.py 100..200 --orrery ORRERY  runs these, until --minutes are over

Of each that fails it prints the smallest file that still does. Such a file, with a word on what it
shows, belongs into scenarios/found/ once the bug is mended."""
import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import random_words as words

NODES_MAX = 30
PATIENCE = 120  # seconds for a run, which takes one or two
SHRINK_PATIENCE = 900  # for up to 300 of them
FIRST_FAULT = 8  # seconds
PLAN_TIME = 30  # seconds more, for plans to end
REBALANCE_EVERY = 4  # files whose number is a multiple of it rebalance


class Draw:
    """A cluster, and the words that fit it. Equal numbers give equal files."""

    def __init__(self, number):
        self.luck = random.Random(number)
        self.shards = self.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 6, 7, 10])
        self.copies = self.pick([0, 1, 1, 1, 1, 2, 2, 3])
        self.shards = max(3 if self.copies == 0 else 1, min(self.shards, NODES_MAX // (1 + self.copies)))
        name = self.pick(["n", "node-", "cache", "r"])
        self.nodes = [f"{name}{i + 1}" for i in range(self.shards * (1 + self.copies))]
        self.primaries = self.nodes[: self.shards]
        self.replicas = self.nodes[self.shards :]
        self.witnesses = ["w1", "w2", "w3"][: self.pick([0, 0, 0, 0, 1, 2, 3])]
        self.all_vote = self.chance(80 if self.witnesses else 20)
        self.timeout = self.pick([1, 2, 3, 5, 5, 5, 10, 15])  # seconds
        self.sites = {}
        for node in self.nodes + self.witnesses if self.chance(50) else []:
            self.sites.setdefault(self.pick(["east", "west", "north"]), []).append(node)

    def pick(self, things):
        return self.luck.choice(things)

    def chance(self, percent):
        return self.luck.random() * 100 < percent

    def fill(self, sentence):
        """`{who}` is a word of this cluster, `{a|b}` one of these."""

        def word(match):
            hole = match.group(1)
            return self.pick(hole.split("|")) if "|" in hole else getattr(self, hole)()

        return re.sub(r"\{([^}]*)\}", word, sentence)

    def node(self):
        return self.pick(self.nodes + self.primaries + self.witnesses)

    def primary(self):
        return self.pick(self.primaries)

    def replica(self):
        some = [f"replicas of shard {self.shard()}", f"best replica of shard {self.shard()}"]
        return self.pick(self.replicas + some)

    def shard(self):
        return "abcdefghij"[self.luck.randrange(self.shards)]

    def some(self):
        return " ".join(self.luck.sample(self.nodes, min(len(self.nodes), self.pick([2, 2, 3]))))

    def who(self):
        roles = ["leader", "random 1", "random 2", "minority", f"primary of shard {self.shard()}"]
        return self.pick([self.node(), self.node(), self.node(), self.some()] + roles + list(self.sites)
                         + ([self.replica()] if self.replicas else []))

    def split(self):
        everybody = self.nodes + self.witnesses
        self.luck.shuffle(everybody)
        cut = self.luck.randrange(1, len(everybody))
        return " ".join(everybody[:cut]) + " | " + " ".join(everybody[cut:])

    def group(self):
        return self.pick(list(self.sites) or ["primaries"]) if self.chance(30) else self.some()

    def arrow(self):
        return self.pick(["->", "<->"])

    def link(self):
        one, other = self.luck.sample(self.nodes + self.witnesses, 2)
        return f"{one} {self.arrow()} {other}"

    def decision(self):
        return self.pick(words.DECISIONS)

    def slots(self):
        """Some that the first of the two has at the beginning, where slots are dealt evenly."""
        one, other = self.luck.sample(range(self.shards), 2)
        first = -(-one * 16384 // self.shards)
        last = first + self.pick([0, 0, 3, 9, 20])
        return f"{first}..{last} from {self.primaries[one]} to {self.primaries[other]}"

    def strategy(self):
        return "strategy " + self.fill(self.pick(words.STRATEGIES))

    def a_while(self):
        t = self.timeout
        return self.pick(["500ms", "2s", "8s", "20s", f"{t}s", f"{2 * t}s", f"{t * 1000 - 200}ms"])


def cluster_of(draw):
    lines = [f"  nodes: {draw.nodes[0]}..{draw.nodes[-1]}",
             f"  shards: {draw.shards} x 1 primary" + (f" + {draw.copies} replicas" if draw.copies else "")]
    if draw.witnesses:
        lines.append("  witnesses: " + " ".join(draw.witnesses))
    if draw.all_vote:
        lines.append("  voters: all")
    if draw.sites:
        lines += ["  sites:"] + [f"    {site}: " + " ".join(draw.sites[site]) for site in sorted(draw.sites)]
    lines += ["  settings:", f"    node-timeout: {draw.timeout}s"]
    if draw.chance(15):  # a rolling upgrade that has come so far
        lines.append(f"    {draw.nodes[0]}..{draw.pick(draw.nodes)}: {{bus-extensions: no}}")
    return lines + ["    " + draw.fill(text) for percent, text in words.SETTINGS if draw.chance(percent)]


def fleets_of(draw, end):
    lines = []
    for i in range(draw.pick([1, 1, 1, 2, 3])):
        place = draw.pick(["", "", f"attached to {draw.nodes[0]}..{draw.nodes[-1]}  "])
        extra = "  " + draw.pick(words.EXTRAS) if draw.chance(40) else ""
        lines.append(f"  - kv{i}: clients {draw.pick([3, 5, 10])}  {place}{draw.fill(draw.pick(words.LOADS))}  "
                     f"{draw.fill(draw.pick(words.KEYS))}  timeout 1s{extra}  until {end}s")
    return lines


def fault_of(draw):
    """A line of the timeline without its time, and what cannot be asked then."""
    while True:
        weights = [fault[0] for fault in words.FAULTS]
        _, sentence, behind, spares = draw.luck.choices(words.FAULTS, weights)[0]
        lacks = "replica" in sentence and not draw.replicas or "{slots}" in sentence and draw.shards < 2
        if not lacks:
            break
    line = draw.fill(sentence)
    if behind == "for":
        line += f"  for {draw.a_while()}"
    if behind == "restart" and draw.chance(60):
        line += f"  restart after {draw.pick([draw.a_while(), '100ms', '300ms', '3s'])}"
    return line, spares


def timeline_of(draw, end):
    """Half of the files have their faults close together: most bugs need two or three at once."""
    lines, spared = [], set()
    start = draw.luck.uniform(FIRST_FAULT, end - 10)
    for _ in range(draw.pick([1, 2, 2, 3, 3, 4, 5, 6, 8, 10, 12])):
        near = min(end, start + draw.luck.expovariate(1 / draw.timeout))
        at = draw.pick([near, near, draw.luck.uniform(FIRST_FAULT, end)])
        fault, spares = fault_of(draw)
        spared.add(spares)
        if draw.chance(10):
            lines.append((at, f"  - {draw.fill(draw.pick(words.TRIGGERS))}: {fault}  once"))
        else:
            lines.append((at, f"  - {at:.1f}s: {fault}"))
    return [line for _, line in sorted(lines)], spared


def plans_of(draw, timeline, settle):
    """Lines that rebalance, with faults at their messages. From `settle` on nothing holds a plan back."""
    lines, spared = [], set()
    times = [float(at) for at in re.findall(r"- ([0-9.]+)s:", "".join(timeline))] + [FIRST_FAULT]
    for _ in range(draw.pick([1, 2, 4])):
        at = draw.pick(times) - draw.pick([0.01, 0.03, 0.1, 2])
        lines.append(f"  - {at:.2f}s: {draw.fill(draw.pick(words.PLANS))}")
        if draw.chance(40):
            lines.append(f"  - {at + draw.pick([0.02, 0.5, 3]):.2f}s: {draw.fill(draw.pick(words.ORDERS))}")
        fault, spares = fault_of(draw)
        spared.add(spares)
        lines.append(f"  - when move message {draw.luck.randrange(1, 150)}: {fault}")
    return lines + [f"  - {settle}s..{settle + 30}s/10s: rebalance change strategy immediate"], spared


def rules_of(draw, text, spared):
    """What must hold. `memory`: a node forgot what it had promised; `winners`: an operator chose.
    Of writes on slow disks nobody knows when they are safe."""
    voters = len(draw.nodes) if draw.all_vote else draw.shards
    many = voters >= 3 and "max-voters: 2" not in text
    always = ["at most one owner per slot and version"]
    finally_ = ["replicas converge"]
    if "rebalance" in text and not re.search("migrate|replication: cache", text):
        finally_.append("no key is outside its shard")
    if "winners" not in spared or many:
        always.append("at most one node serves writes of a slot")
    if "memory" not in spared:
        always += ["at most one vote per voter and epoch", "epochs never go down"]
        if not re.search("replication: cache|disk x|disk slow", text):
            finally_.append("every lost write is in the ledger unless unsynced")
    return always, finally_


def states_of(draw, text):
    by = 10 + 3 * draw.timeout
    states = [(by, "all slots served"), (by, "every slot has exactly one owner"), (by, "all views agree")]
    if not re.search(r"default: .*(loss|corrupt)", text):
        states.append((by, "all requests succeed for 5s"))
    if "rebalance" in text and "bus-extensions: no" in text:
        pass  # a plan waits until the old nodes are upgraded
    elif "rebalance" in text:
        states.append((by + PLAN_TIME, "moves of slots are done"))
    elif "migrate" in text:
        states.append((by + 5, "moves of slots are done"))
    return [f"  - within {seconds}s of settle: {state}" for seconds, state in states]


def scenario(number):
    draw = Draw(number)
    faults_end = draw.pick([40, 60, 90]) + 2 * draw.timeout
    settle = faults_end + 5 + draw.pick([0, 2 * draw.timeout])
    rebalances = number % REBALANCE_EVERY == 0 and draw.shards > 1
    end = settle + 3 * draw.timeout + 22 + rebalances * PLAN_TIME
    lines = [f"scenario: random {number}", "version: 1", f"run: {end}s", "cluster:"] + cluster_of(draw)
    lines += ["network:", "  default: " + draw.pick(words.NETWORKS)]
    if draw.chance(50):
        lines += ["disk:", f"  default: sync exp {draw.pick([1, 2, 10, 30])}ms  torn {draw.pick([0, 20, 100])}%"]
    lines += ["workload:"] + fleets_of(draw, end - 2)
    timeline, spared = timeline_of(draw, faults_end)
    if rebalances:
        plans, spares = plans_of(draw, timeline, settle)
        timeline, spared = timeline + plans, spared | spares
    lines += ["timeline:"] + timeline
    if draw.chance(20):
        lines += ["chaos:", f"  during: {FIRST_FAULT}s..{faults_end}s", "  every: exp 6s", "  swarm: yes", "  pick:"]
        lines += [f"    - {fault}" for fault in words.CHAOS]
    lines += ["settle:", f"  at: {settle}s"]
    text = "\n".join(lines)
    always, finally_ = rules_of(draw, text, spared)
    lines += ["always:"] + [f"  - {rule}" for rule in always]
    lines += ["eventually:"] + states_of(draw, text)
    lines += ["finally:"] + [f"  - {rule}" for rule in finally_]
    return "\n".join(lines) + "\n"


def failures(orrery, text):
    """What did not hold with seed 1: expectations, or how the program ended."""
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        file.write(text)
        file.flush()
        try:
            run = subprocess.run([orrery, "run", "--json", "--seed", "1", file.name], capture_output=True,
                                 text=True, timeout=PATIENCE, check=False)
        except subprocess.TimeoutExpired:
            return ["takes too long"]
    if run.returncode not in (0, 1, 3):
        return [f"ends with {run.returncode}: {run.stderr[-500:]}"]
    events = [json.loads(line) for line in run.stdout.splitlines()]
    return [event["text"] for event in events if event["type"] == "expectation" and event["verdict"] != "held"]


def smallest(orrery, text, failure):
    """The file that `orrery shrink` makes of it; or all of it, where nothing ends by itself."""
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        file.write(text)
        file.flush()
        command = [orrery, "shrink", "--seed", "1", "--progress", "never", file.name]
        if " ends with " not in f" {failure}":
            command += ["--check", failure]
        try:
            run = subprocess.run(command, capture_output=True, text=True, timeout=SHRINK_PATIENCE, check=False)
        except subprocess.TimeoutExpired:
            return text
    return run.stdout or text + run.stderr


def hunt(orrery, numbers, seconds):
    until = time.monotonic() + seconds
    count = bad = 0
    for number in numbers:
        if time.monotonic() > until:
            break
        text = scenario(number)
        failed = failures(orrery, text)
        count += 1
        if failed:
            bad += 1
            print(f"# {number}: {'; '.join(failed)}\n{smallest(orrery, text, failed[0])}", flush=True)
    print(f"{count} random scenarios, {bad} failed", flush=True)
    return bad


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("numbers", help="N, FIRST..LAST, or FIRST..LAST/STEP; multiples of 4 rebalance")
    parser.add_argument("--orrery", help="the program; without it the files are printed")
    parser.add_argument("--minutes", type=float, default=1e6)
    args = parser.parse_args()
    span, _, step = args.numbers.partition("/")
    first, _, last = span.partition("..")
    numbers = range(int(first), int(last or first) + 1, int(step or 1))
    if args.orrery is None:
        print("\n".join(scenario(number) for number in numbers), end="")
        return 0
    return 1 if hunt(args.orrery, numbers, args.minutes * 60) else 0


if __name__ == "__main__":
    sys.exit(main())
