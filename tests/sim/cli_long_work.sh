#!/usr/bin/env bash
# Long work, large input, odd text: the program ends when it is told to, says what it cannot do,
# and leaves no half files.
#   tests/sim/cli_long_work.sh ORRERY
set -uo pipefail
orrery=$1
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
status=0
complain() { printf '%s\n' "$*"; [ ! -s "$dir/out" ] || head -c 2000 "$dir/out"; status=1; }

# ends CODE PATTERN SECONDS COMMAND...
ends() {
    local code=$1 pattern=$2 seconds=$3 got
    shift 3
    timeout "$seconds" "$@" >"$dir/out" 2>&1 </dev/null
    got=$?
    [ "$got" -eq "$code" ] || { complain "$*: exit $got, not $code"; return; }
    grep -qE -- "$pattern" "$dir/out" || complain "$*: says nothing like /$pattern/:"
}

# Large input has limits, and a quick end.
{ printf 'version: 1\nrun: 5s\ncluster: {nodes: n1}\n'; seq -f 'key%.0f: 1' 100000; } >"$dir/keys.yaml"
ends 65 '^\.\.\. and 99[0-9]+ more$' 60 "$orrery" check "$dir/keys.yaml"
head -c 200000 /dev/zero | tr '\0' '[' >"$dir/deep.yaml"
ends 65 'nested deeper than 16 levels' 60 "$orrery" check "$dir/deep.yaml"
yes -- '- 1' | head -500000 >"$dir/many.yaml"
ends 65 'more than 200000 values' 60 "$orrery" check "$dir/many.yaml"

# What a file says steers no terminal.
cat >"$dir/red.yaml" <<'EOT'
scenario: "\e[31mred"
version: 1
run: 3s
shows: "\u009b2J and \u202e backwards"
cluster: {nodes: n1..n3}
timeline:
  - 1s: kill n1 restart after 500ms
finally:
  - "elections \e[31m >= 0"
EOT
ends 65 'elections \\x1b\[31m|`\\x1b\[31m`' 60 "$orrery" check "$dir/red.yaml"
sed -i 's/ \\e\[31m >= 0/ >= 0/' "$dir/red.yaml"
ends 0 '\\x1b\[31mred' 60 "$orrery" run --color never "$dir/red.yaml"
ends 0 '\\x1b\[31mred' 60 "$orrery" run --color never -o "$dir/red" "$dir/red.yaml"
if grep -rqP '\x1b|\xc2\x9b|\xe2\x80\xae' "$dir/out" "$dir/red"; then complain "a control character gets out"; fi

# More nodes than there is memory for are refused before anything begins.
printf 'version: 1\nrun: 5s\ncluster: {nodes: n1..n4096}\n' >"$dir/nodes.yaml"
room=$(awk '/^MemAvailable/ { print int($2 / 1000000) }' /proc/meminfo)
if [ "$room" -lt 16 ]; then
    ends 74 '4096 nodes take 1[0-9.]+ GB of memory, and .* are free' 60 "$orrery" run "$dir/nodes.yaml"
fi

# On a full disk (here: no file above 1 KiB) the file is named, and it is not there.
small_files() { (trap '' XFSZ; ulimit -f 1; exec "$@"); }
export -f small_files
cat >"$dir/long.yaml" <<'EOT'
scenario: long
version: 1
run: 2h
cluster: {nodes: n1..n9, shards: 3 x 1 primary + 2 replicas}
workload:
  - kv: clients 5  rate 500/s  keys uniform 100  mix set 5 get 5
EOT
for trial in "run -q -o $dir/full $dir/red.yaml" "balance -q --keys 1000 --nodes 50 -o $dir/full"; do
    # shellcheck disable=SC2086
    ends 74 "cannot write $dir/full/[a-z.]+: " 60 bash -c 'small_files "$@"' _ "$orrery" $trial
done
if find "$dir/full" -type f -size +1 | grep -q . || find "$dir/full" -name "*part*" | grep -q .; then
    complain "half a file is left: $(ls -lA "$dir/full")"
fi

# SIGTERM and Ctrl-C end the workers, too, and tell what is there.
for signal in TERM INT; do
    before=$SECONDS
    : >"$dir/out" # the loop below must not see the previous summary
    setsid "$orrery" sweep -j 2 --seeds 1..100 --progress never "$dir/red.yaml" "$dir/long.yaml" >"$dir/out" 2>&1 &
    sweep=$!
    until grep -q '100 of 100 seeds held' "$dir/out" || [ $((SECONDS - before)) -gt 60 ]; do sleep 0.2; done
    sleep 0.5
    kill -"$signal" "$sweep"
    wait "$sweep"
    code=$?
    [ "$code" -eq 130 ] || complain "a sweep ends with $code after SIG$signal, not 130"
    grep -q 'interrupted after 0 of 100 seeds' "$dir/out" || complain "no summary after SIG$signal"
    if pgrep -g "$sweep" >/dev/null; then complain "workers live on after SIG$signal"; fi
done
"$orrery" run -q -o "$dir/half" "$dir/long.yaml" >/dev/null 2>&1 &
run=$!
until [ -s "$dir/half/events.jsonl.part" ] || [ $((SECONDS - before)) -gt 90 ]; do sleep 0.1; done
kill -TERM "$run"
wait "$run"
[ -z "$(ls -A "$dir/half")" ] || complain "an interrupted run leaves $(ls -A "$dir/half")"
exit $status
