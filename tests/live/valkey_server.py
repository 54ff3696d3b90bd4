#!/usr/bin/env python3
"""orreryd in place of valkey-server, for Valkey's own tests: translates the configuration, starts the server as
this process, and says in its log what the tests wait for.

    tests/live/valkey_server.py ORREYRD SETTINGS FILE [--KEY VALUE]...   SETTINGS lists the names that orreryd takes
"""
import os
import shlex
import socket
import sys
import time

# Valkey can do without what orreryd always does, or has more of it; those lines are left out.
FIXED = {"appendonly", "cluster-databases", "cluster-enabled", "daemonize", "databases", "protected-mode",
         "replica-read-only", "save", "slave-read-only", "supervised"}
# Defaults of Valkey that are not those of orreryd.
DEFAULTS = {"cluster-require-full-coverage": ["yes"]}


def read_redis_conf(path: str) -> dict[str, list[str]]:
    settings: dict[str, list[str]] = {}
    with open(path, encoding="latin-1") as file:
        for line in file:
            if line.strip() and not line.startswith("#"):
                name, *words = shlex.split(line)
                settings[name.lower()] = words
    return settings


def read_options(words: list[str]) -> dict[str, list[str]]:
    """`--name value...`, also in one word. A first value may begin with dashes."""
    settings: dict[str, list[str]] = {}
    name = ""
    for word in words:
        if not name or (word.startswith("--") and (settings[name] or name == "save")):
            name, *values = word.removeprefix("--").split(" ")
            settings[name] = values
        else:
            settings[name].append(word)
    return settings


def as_yaml(settings: dict[str, list[str]], known: set[str]) -> str:
    lines = []
    for name, words in settings.items():
        if name in known - FIXED:
            lines.append(f"{name}: " + "'" + " ".join(words).replace("'", "''") + "'")
    if settings.get("cluster-enabled") != ["yes"]:
        lines.append("slots: 0-16383")
    return "\n".join(lines) + "\n"


def answers(host: str, port: int) -> bool:
    try:
        with socket.create_connection((host, port), timeout=1) as client:
            client.sendall(b"PING\r\n")
            answer = client.recv(64)
            return answer != b"" and not answer.startswith(b"-LOADING")
    except OSError:
        return False


def tell_when_ready(server: int, host: str, port: int) -> None:
    while not answers(host, port):
        time.sleep(0.02)
        if os.getppid() != server:
            print("*** FATAL CONFIG FILE ERROR: orreryd did not start", file=sys.stderr, flush=True)
            return
    print("* Ready to accept connections tcp", flush=True)


def main() -> None:
    orreryd, names, path, *more = sys.argv[1:]
    with open(names, encoding="ascii") as file:
        known = set(file.read().split())
    if not os.path.isfile(path):
        sys.exit("a start without a configuration file is not supported")
    settings = DEFAULTS | read_redis_conf(path) | read_options(more)
    folder = settings["dir"][0]
    translated = path + ".yaml"  # a restart keeps what CONFIG REWRITE has written there
    if not os.path.exists(translated) or os.path.getmtime(translated) < os.path.getmtime(path):
        with open(translated, "w", encoding="latin-1") as file:
            file.write(as_yaml(settings, known))
    host = settings.get("bind", ["127.0.0.1"])[0]
    port = int(settings["port"][0])
    print(f"* PID: {os.getpid()}\n* Server initialized", flush=True)
    server = os.getpid()
    if os.fork() == 0:
        tell_when_ready(server, host, port)
        os._exit(0)
    os.execv(orreryd, ["valkey-server", translated, "--dir", folder])


main()
