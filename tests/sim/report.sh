#!/usr/bin/env bash
# What a run prints, against what it once printed: the parts of the report and their wording.
# Figures are masked, and what the cluster decided is left out: they change with the core.
#   tests/sim/report.sh ORRERY        ORR_UPDATE=1 writes the answers anew
set -uo pipefail
orrery=$(realpath "$1")
cd "$(dirname "$0")" || exit 2
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
status=0

# Figures become `#`, strips of owners `=`, the program's path `orrery`.
mask() {
    sed -E -e "s|$orrery|orrery|g" -e '/▸/d; /lines \(-v shows/d; /^  shard .* lost /d; /more outages$/d' \
        -e 's/^(  [a-z]+ +)[.!0-9a-z]{40,}/\1=====/' -e 's/[▁▂▃▄▅▆▇█]+/=====/g; s/served by .*/served by .../; s/[a-z0-9]+ and [a-z0-9]+ both won/two nodes won/' -e 's/(=====) *  share/\1 share/' -e 's/digest [0-9a-f]{16}/digest #/' \
        -e 's/(^|[^a-z#])-?[0-9]+(\.[0-9]+)?/\1#/g' -e 's/ +# /  # /' "$1"
}

# same NAME CODE OPTIONS...
same() {
    local name=$1 code=$2
    shift 2
    "$orrery" run --color=never "$@" reports/cut.yaml >"$dir/out" 2>&1
    local got=$?
    [ "$got" -eq "$code" ] || { echo "$name: exit $got, not $code"; cat "$dir/out"; status=1; }
    mask "$dir/out" >"$dir/masked"
    [ -z "${ORR_UPDATE:-}" ] || cp "$dir/masked" "reports/$name.expected"
    diff -u "reports/$name.expected" "$dir/masked" || { echo "$name: another report"; status=1; }
}

same held 0
same failed 1 --set coordination=lowest-id
same quiet 0 -q

# says COUNT PATTERN: so many lines of the last report match
says() {
    [ "$(grep -cE -- "$2" "$dir/out")" -eq "$1" ] || { echo "not $1 lines match: $2"; cat "$dir/out"; status=1; }
}

# A long story loses decisions, but no fault, and not the steps and waits before a failed check.
"$orrery" run reports/story.yaml >"$dir/out"
says 24 '! kill n4'
says 1 '! over: isolate .* n2$'
says 1 '▸ n2 does not serve shard b: no majority'
says 1 '▸ n2 waits: no majority'
grep -q 'more lines' "$dir/out" || { echo "the long story is not shortened"; status=1; }
# Decisions that are 0.9 s apart have their own lines, and new stamps are told.
"$orrery" run -v reports/restamp.yaml >"$dir/out"
says 2 '^ +(1\.0|1\.9)[0-9]+ ▸ n2 booted'
says 1 '▸ n1 gave a write a new stamp'

# The verdict does not hide a dead cluster, or a file that asks for nothing.
printf '%s\n' 'scenario: down' 'version: 1' 'run: 5s' 'cluster: {nodes: n1..n3}' 'timeline: [1s: kill n1]' >"$dir/down.yaml"
"$orrery" run -q "$dir/down.yaml" >"$dir/out" || { echo "down: exit $?"; status=1; }
says 1 '^all held .*nobody serves shard n1 at the end, and the file has no expectations'

# A loss that no ledger lists is named with its key, node and time.
printf '%s\n' 'workload: [kv: clients 1 rate 20/s keys unique]' 'finally: [every lost write is in the ledger]' >>"$dir/down.yaml"
"$orrery" run --set 'timeline.1s=kill n1 losing data restart after 1s' "$dir/down.yaml" >"$dir/out"
says 2 'are in no ledger, first the [A-Za-z]+ of kv[^ ]+ that n1 acknowledged at 0\.[0-9]+ s'

# JSON Lines: the types of lines, and the last one's keys.
"$orrery" run --json reports/cut.yaml >"$dir/json" || status=1
{
    grep -oE '^\{"type":"[a-z-]+"' "$dir/json" | sort -u
    tail -1 "$dir/json" | grep -oE '"[a-z_]+":'
} >"$dir/masked"
[ -z "${ORR_UPDATE:-}" ] || cp "$dir/masked" reports/json.expected
diff -u reports/json.expected "$dir/masked" || { echo "json: other lines"; status=1; }

# Pictures: a trace that is JSON, with an end for each arrow; a diagram that is XML.
"$orrery" run -q -o "$dir/run" --set report.trace=perfetto --set 'report.diagram=space-time 1s..3s' \
    reports/cut.yaml >"$dir/out" 2>&1
python3 - "$dir/run" <<'EOT' || { echo "pictures: not as they should be"; status=1; }
import json, sys, xml.dom.minidom
events = json.load(open(sys.argv[1] + "/run.pftrace.json"))["traceEvents"]
begun = [e["id"] for e in events if e["ph"] == "s"]
assert begun and begun == [e["id"] for e in events if e["ph"] == "f"], "arrows"
lines = xml.dom.minidom.parse(sys.argv[1] + "/space-time.svg").getElementsByTagName("line")
assert len(lines) > 20, "lines"
EOT
exit $status
