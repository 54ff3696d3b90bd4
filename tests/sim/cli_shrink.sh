#!/usr/bin/env bash
# `orrery shrink`: bugs on purpose inside of a long random scenario become files of a few lines that
# fail for the same reason.
#   tests/sim/cli_shrink.sh ORRERY
set -uo pipefail
orrery=$1
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
status=0
complain() { printf '%s\n' "$*"; status=1; }

cat >"$dir/long.yaml" <<'EOT'
scenario: a needle in a haystack
version: 1
source: nobody
shows: much at once
seed: 1..9
run: 90s
cluster:
  nodes: node1..node6
  sites: {east: node1..node3, west: node4..node6}
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s, node4..node6: {rank-delay: 500ms}}
network:
  default: latency lognormal 500us p99 3ms  loss 0.1%
  east <-> west: latency normal 2ms 200us
disk: sync exp 1ms  torn 50%
workload:
  - kv: clients 4  rate 30/s  keys uniform 100  mix set 50 get 40 del 10  timeout 1s  until 70s
  - hs: clients 2  rate 10/s  keys zipf 50 0.99  mix hset 5 hget 5  timeout 1s  until 70s
timeline:
  - 20s: pause node2  for 300ms
  - 40s: isolate primary of a  for 12s
  - 60s: kill random 1 of west  restart after exp 2s
chaos:
  during: 5s..35s
  every: exp 4s
  keep: quorum
  pick:
    - 1 x latency any <-> any normal 20ms 2ms  for exp 3s
    - 1 x pause random 1                       for 100ms..900ms
    - 1 x clock random 1 wall jump -2s..2s
    - 1 x swizzle node1..node3 over 2s
settle: {at: 72s}
always:
  - at most one node serves writes of a slot
eventually:
  - within 8s of settle: all slots served
finally:
  - replicas converge
  - failover time <= 10s
EOT

# shrinks EXIT-CODE EXPECTATION ARGUMENTS...: the file fails by itself, and is short
shrinks() {
    local code=$1 text=$2 got lines
    shift 2
    "$orrery" shrink --seed 3 --runs 90 -o "$dir/small.yaml" "$@" "$dir/long.yaml" >"$dir/out" 2>&1
    got=$?
    [ "$got" -eq "$code" ] || { complain "shrink $*: exit $got, not $code"; cat "$dir/out"; return; }
    lines=$(awk '/^[a-z]/ { on = /^(cluster|timeline):/ } on' "$dir/small.yaml" | wc -l)
    [ "$lines" -le 10 ] || { complain "shrink $*: $lines lines are left"; cat "$dir/small.yaml"; }
    grep -qF -- "- $text" "$dir/small.yaml" || { complain "shrink $*: not \`$text\`"; cat "$dir/small.yaml"; }
    # the command that it prints repeats it
    bash -c "$(sed -n 's/.*Run it: //p' "$dir/out")" >"$dir/again" 2>&1
    [ $? -eq "$code" ] || { complain "shrink $*: the small file does not fail so"; cat "$dir/again" "$dir/small.yaml"; }
}

"$orrery" shrink --seed 3 "$dir/long.yaml" >"$dir/out" 2>&1 || complain "what holds is no failure: exit $?"
grep -q 'nothing fails with seed 3' "$dir/out" || complain "shrink does not say that nothing fails"

shrinks 3 'failover time <= 10s' --set failover=no --check 'failover time'
if [[ $("$orrery" run -q --plant no-fencing "$dir/long.yaml" 2>&1) != *'only in builds'* ]]; then
    shrinks 1 'at most one node serves writes of a slot' --plant no-fencing --plant no-lease
fi

cat >"$dir/premises.yaml" <<'EOT'
scenario: premises
version: 1
run: 60s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 2s, appendfsync: always, slowlog-max: 7}
workload:
  - kv: clients 2  rate 20/s  keys unique  mix set 1  until 25s
timeline:
  - 3s: clock n3 wall jump 1s  for 1s
  - 24s: power off n1 n4 losing data  restart after 1s
chaos:
  during: 2s..22s
  every: exp 2s
  pick:
    - 1 x power off random 2  restart after exp 500ms
    - 1 x cut random 1 <-> random 1  for exp 2s
    - 1 x clock random 2 jump -2s..2s
    - 1 x rebalance 100 random slots strategy immediate
settle: {at: 28s}
finally:
  - no acknowledged write is lost
EOT
cat >"$dir/heal.yaml" <<'EOT'
scenario: a check that comes after a heal
version: 1
run: 30s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 2s}
timeline:
  - 1s: pause n2  for 100ms
  - 5s: loss n1 <-> any 100%  as lossy
  - 15s: heal lossy
finally:
  - ownership changes = 0
EOT
cat >"$dir/script.yaml" <<'EOT'
scenario: a script that depends on an earlier one
version: 1
run: 9s
cluster: {nodes: n1}
timeline:
  - 1s: expect n1 answers SET k 1 -> OK
  - 3s: expect n1 answers GET k -> 1
  - 5s: expect n1 answers INCR k -> 3
EOT
cat >"$dir/repair.yaml" <<'EOT'
scenario: a repair that does not suffice
version: 1
run: 20s
cluster:
  nodes: n1..n4
  shards: {a: n1 n4, b: n2, c: n3}
  settings: {node-timeout: 1s}
timeline:
  - 1s: pause n3  for 100ms
  - 2s: admin n1..n3 CLUSTER DELSLOTS 7 8
  - 6s..8s/1s: admin n2 CLUSTER ADDSLOTS 7
  - 9s: stop n4  restart after 100ms
settle: {at: 5s}
eventually:
  - within 10s of settle: every slot has exactly one owner
EOT
cat >"$dir/deletes.yaml" <<'EOT'
scenario: a power cut takes deletes that no disk had
version: 1
run: 12s
cluster:
  nodes: n1..n3
  shards: {a: n1 n2, b: n3}
  settings: {node-timeout: 500ms, appendfsync: everysec, voters: all}
workload:
  - fading: clients 1 rate 40/s keys uniform 200 preload 200 only slots 0..63 mix del 1 get 1 until 9s
timeline:
  - 1s: cut n1 -> n2
  - 2s: isolate n1
  - 3500ms: power off n2  restart after 100ms
settle: {at: 6s}
always:
  - no deleted key returns
EOT

# keeps FILE MUST MUST-NOT ARGUMENTS...: the new file matches each line of MUST, and not MUST-NOT
keeps() {
    local file=$1 must=$2 must_not=$3 pattern
    shift 3
    "$orrery" shrink "$@" "$dir/$file.yaml" >"$dir/small.yaml" 2>"$dir/out"
    while read -r pattern; do
        grep -qE -- "$pattern" "$dir/small.yaml" || { complain "$file $*: \`$pattern\` is gone"; cat "$dir/small.yaml"; }
    done <<<"$must"
    ! grep -E -- "$must_not" "$dir/small.yaml" || complain "$file $*: these lines are left"
}

keeps premises $'appendfsync: always\n^settle:\nuntil' 'slowlog|clock|rebalance'
keeps premises $'clock n. wall jump 1s for\nslowlog-max' 'rebalance' --pin 'clock n3  wall' --pin slowlog-max
# With so few runs, chance is written out and nothing else happens.
keeps premises $'rebalance slots [0-9.]+ to n\nmono jump\ncut n. <-> n' 'random|exp |[0-9](m|ns)( |:|$)' --runs 2
keeps heal $'loss n1\nheal lossy' 'pause'
keeps repair $'DELSLOTS\nADDSLOTS 7' 'pause|stop n'
keeps deletes $'^settle:\npower off' 'isolate|cut n'
keeps script $'SET k 1\nINCR k' 'run: 9s'
"$orrery" shrink --pin 'kill n9' "$dir/heal.yaml" >"$dir/out" 2>&1
[ $? -eq 64 ] && grep -q 'no line of .* contains `kill n9`' "$dir/out" || complain "a pin without a line is accepted"
exit $status
