#!/usr/bin/env bash
# The program of docs/apps.md runs in all three ways with nothing but an installation, which the environment names
# to pkg-config and to the dynamic linker.
#   tests/checks/apps.sh ORRERY
set -euo pipefail
orrery=$(realpath "$1")
sources=$(realpath "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
awk 'BEGIN { split("counter.c counter.yaml test.c", files) } /^```./ { to = files[++count]; next } /^```/ { to = "" }
    to != "" { print >to }' "$sources/docs/apps.md"
compile() {
    local flags
    read -ra flags < <(pkg-config --cflags --libs "$1")
    ${CC:-cc} -std=c23 -pedantic -Wall -Wextra -Werror "${@:2}" "${flags[@]}"
}

compile orrery -shared -fPIC counter.c -o counter.so
compile orrery-sim counter.c test.c -o tests
compile orrery-host counter.c -o counter
for library in sim host; do
    path=$(ldd ./tests ./counter | awk -v name="liborrery-$library" '$1 ~ name { print $3 }')
    if nm -D --defined-only "$path" | grep -v " orr_${library}_"; then echo "$path exports these"; exit 1; fi
    if ldd "$path" | grep gsl; then echo "$path is not under the MIT licence"; exit 1; fi
done

./tests >/dev/null
"$orrery" hunt -q --app ./counter.so --runs 30 counter.yaml
digest() { "$@" --seed 5 counter.yaml | grep -o 'digest [0-9a-f]*'; }
[ "$(digest ./tests run)" = "$(digest "$orrery" run --app ./counter.so)" ] || { echo "the library and orrery differ"; exit 1; }

PYTHONPATH=$sources/tests python3 -B - <<'END'
import socket
from rigs.live_nodes import free_port, spawn, wait_for

node, port = f"127.0.0.1:{free_port()}", free_port()


def add() -> bytes:
    with socket.create_connection(("127.0.0.1", port), timeout=30) as client:
        client.sendall(b"add\n")
        return client.makefile("rb").readline()


for count in (b"1\n", b"2\n"):
    process = spawn(["./counter", "--listen", node, "--nodes", node, "--client-port", port], "log")
    assert wait_for(lambda: add() == count, 30), open("log").read()
    process.kill()
    process.wait()
END
