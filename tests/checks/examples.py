#!/usr/bin/env python3
"""The examples, built with nothing but an installation, work in the simulator and as real processes.

    tests/checks/examples.py ORRERY EXAMPLES

The environment names the installation to pkg-config and to the dynamic linker.
"""
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Callable

SOURCES = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(SOURCES / "tests"))
from rigs.live_nodes import free_port, spawn, wait_for  # noqa: E402

ORRERY, EXAMPLES = (os.path.abspath(path) for path in sys.argv[1:3])


def run(*command: str, code: int = 0) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == code, f"{' '.join(command)} ends with {done.returncode}:\n{done.stdout}"
    return done.stdout


def build(package: str, *words: str) -> None:
    flags = run("pkg-config", "--cflags", "--libs", package).split()
    run(*os.environ.get("CC", "cc").split(), "-std=c23", "-pedantic", "-Wall", "-Wextra", "-Werror", *words, *flags)


class Cluster:
    """Three processes of an example. A log begins anew with each start."""

    def __init__(self, program: str) -> None:
        self.program = program
        self.addresses = [f"127.0.0.1:{free_port()}" for _ in range(3)]
        self.ports = [free_port() for _ in range(3)]
        self.running: dict[int, subprocess.Popen[bytes]] = {}
        self.init()
        self.start(0, 1, 2)

    def words(self, node: int) -> list[str]:
        name = f"{self.program}-{node}"
        if self.program == "poll_loop":
            return [name, name, self.addresses[node], *self.addresses]
        return ["--name", name, "--dir", name, "--listen", self.addresses[node],
                "--nodes", ",".join(self.addresses), "--client-port", str(self.ports[node])]

    def init(self, code: int = 0) -> None:
        for i in range(3):
            run(f"./{self.program}", "--init", *self.words(i), code=code)

    def wipe(self) -> None:
        for i in range(3):
            shutil.rmtree(f"{self.program}-{i}")

    def start(self, *nodes: int) -> None:
        for i in nodes:
            name = f"{self.program}-{i}"
            Path(f"{name}.log").write_text("")
            self.running[i] = spawn([f"./{self.program}", *self.words(i)], f"{name}.log")

    def kill(self, *nodes: int) -> None:
        for i in nodes:
            self.running[i].kill()
            self.running.pop(i).wait()

    def log(self, node: int) -> str:
        return Path(f"{self.program}-{node}.log").read_text()

    def ask(self, node: int, line: str) -> str:
        with socket.create_connection(("127.0.0.1", self.ports[node]), timeout=3) as client:
            client.sendall(line.encode() + b"\n")
            return client.makefile().readline().strip()

    def expect(self, condition: Callable[[], object]) -> None:
        assert wait_for(condition, 60), "\n".join(f"== {self.program}-{i}\n{self.log(i)}" for i in range(3))

    def newest_token(self) -> tuple[int, int]:
        """The highest token in the logs of the running nodes, and its node."""
        return max(((int(token), i) for i in self.running for token in re.findall(r"token (\d+)\D", self.log(i))),
                   default=(0, 0))


def check_page() -> None:
    """A block of the page that names a file is a piece of that file."""
    blocks = re.findall(r"^```\w+ (\S+\.\w+)\n(.*?)^```", (SOURCES / "docs/embedding.md").read_text(), re.M | re.S)
    assert len(blocks) >= 4
    for name, text in blocks:
        assert text in Path(name).read_text(), f"docs/embedding.md differs from {name}"
    assert len(Path("scheduler.c").read_text().splitlines()) <= 50


def check_links() -> None:
    """The pages that the installed pages link to are installed, too."""
    folder = Path(EXAMPLES).parents[1] / "doc/orrery"
    for page in {folder / "embedding.md", *folder.glob("*.md")}:
        for name in re.findall(r"\]\(([\w-]+\.md)", page.read_text()):
            assert (folder / name).exists(), f"{page} links to {name}, which is not installed"


def check_simulations() -> None:
    for name in "scheduler", "naive_scheduler", "configuration", "sharded":
        build("orrery", "-shared", "-fPIC", f"{name}.c", "-o", f"{name}.so")
    for name in "scheduler", "configuration", "sharded":
        run(ORRERY, "sweep", "--app", f"./{name}.so", "--seeds", "1..40", f"{name}.yaml")
        run(ORRERY, "hunt", "--app", f"./{name}.so", "--seed", "1", "--runs", "20", f"{name}.yaml")
    run(ORRERY, "hunt", "--app", "./naive_scheduler.so", "--seed", "1", "--runs", "10", "-o", "found",
        "scheduler.yaml", code=1)
    short = [path for path in Path("found").glob("*.yaml") if len(path.read_text().splitlines()) <= 10
             and "at most one node has leader" in path.read_text()]
    assert short, "the hunt has not shrunk two leaders to ten lines"
    run(ORRERY, "run", "--app", "./naive_scheduler.so", str(short[0]), code=1)
    run(ORRERY, "run", "--app", "./scheduler.so", str(short[0]))


def check_size() -> None:
    """The program has all that it needs of our static library, and GLib as a shared one."""
    flags = run("pkg-config", "--cflags", "--libs-only-L", "orrery").split()
    run("cc", "poll_loop.c", "-o", "static", *flags, "-l:liborrery.a", "-l:libglib-2.0.so.0", "-lm")
    size = sum(map(int, run("size", "static").splitlines()[1].split()[:2]))
    print(f"a static program with a group has {size} bytes of code and data")
    assert size < 300_000
    assert not re.search(r" orr_(keyspace|resp|node)_", run("nm", "static"))
    run("cc", "-static", "poll_loop.c", "-o", "static", *run("pkg-config", "--static", "--cflags", "--libs", "orrery").split())


def check_leader(program: str) -> None:
    """There is a greater token after kill -9 of the leader, and again after that of all.

    Wiped members found no group until the operator says so."""
    cluster = Cluster(program)
    cluster.expect(lambda: cluster.newest_token()[0] > 0)
    first, leader = cluster.newest_token()
    cluster.kill(leader)
    cluster.expect(lambda: cluster.newest_token()[0] > first)
    second = cluster.newest_token()[0]
    cluster.kill(*list(cluster.running))
    cluster.start(0, 1, 2)
    cluster.expect(lambda: cluster.newest_token()[0] > second)
    third = cluster.newest_token()[0]
    cluster.kill(0, 1, 2)
    cluster.init(code=65)
    cluster.wipe()
    cluster.start(0, 1, 2)
    cluster.expect(lambda: all("a new group needs first_start" in cluster.log(i) for i in range(3)))
    cluster.kill(0, 1, 2)
    cluster.wipe()
    cluster.init()
    cluster.start(0, 1, 2)
    cluster.expect(lambda: cluster.newest_token()[0] > third)
    cluster.kill(0, 1, 2)


def check_configuration() -> None:
    cluster = Cluster("configuration")
    cluster.expect(lambda: any(cluster.ask(i, "set colour green") == "ok" for i in range(3)))
    cluster.kill(0, 1, 2)
    cluster.start(0, 1, 2)
    cluster.expect(lambda: all(cluster.ask(i, "get colour") == "green" for i in range(3)))
    cluster.kill(0, 1, 2)


def check_sharded() -> None:
    cluster = Cluster("sharded")

    def owners() -> set[str]:
        return {cluster.ask(i, "count apple").partition(" ")[0] for i in cluster.running}

    cluster.expect(lambda: all("members=3" in cluster.log(i) for i in range(3)) and len(owners()) == 1)
    owner = owners().pop()
    cluster.kill(int(owner[-1]))
    cluster.expect(lambda: owners() in [{f"sharded-{i}"} for i in cluster.running])
    cluster.kill(*list(cluster.running))


def main() -> None:
    with tempfile.TemporaryDirectory() as work:
        shutil.copytree(EXAMPLES, work, dirs_exist_ok=True)
        os.chdir(work)
        check_page()
        check_links()
        check_size()
        check_simulations()
        for name in "scheduler", "configuration", "sharded":
            build("orrery-host", f"{name}.c", "-o", name)
        address = f"127.0.0.1:{free_port()}"
        assert "without spaces" in run("./scheduler", "--listen", address, "--nodes", address, "--name", "a b", code=64)
        build("orrery", "poll_loop.c", "-o", "poll_loop")
        check_leader("scheduler")
        check_leader("poll_loop")
        check_configuration()
        check_sharded()


if __name__ == "__main__":
    main()
