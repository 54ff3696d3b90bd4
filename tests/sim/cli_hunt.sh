#!/usr/bin/env bash
# `orrery hunt` finds planted bugs, and writes small files that fail for them.
#   tests/sim/cli_hunt.sh PLANTED_ORRERY
set -uo pipefail
orrery=$(realpath "$1")
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 2
status=0
complain() { printf '%s\n' "$*"; status=1; }
# exits CODE ARGUMENTS...: runs the hunt, with its output in the file `out`.
exits() {
    local wanted=$1
    shift
    "$orrery" hunt "$@" >out 2>&1
    local code=$?
    [ $code -eq "$wanted" ] || complain "hunt $*: exit code $code, not $wanted: $(tail -5 out)"
}

cat >mine.yaml <<'EOT'
scenario: mine
version: 1
run: 5s
cluster:
  nodes: n1..n6
  shards: 3 x 1 primary + 1 replica
  settings: {node-timeout: 1s, appendfsync: always}
workload:
  - shop: clients 3  attached to n1..n3  rate 60/s  keys uniform 50  mix set 1
EOT

for pair in 'no-fencing:at most one node serves writes' 'ledger-silent:in no ledger'; do
    plant=${pair%%:*}
    exits 1 mine.yaml --runs 60 --plant "$plant" --shrink-runs 60 -o "$plant"
    grep -q "${pair#*:}" out || complain "$plant is not reported: $(cat out)"
    small=$(sed -n 's/^    orrery run --plant [a-z-]* //p' out | head -1)
    "$orrery" run -q --plant "$plant" "$small" >/dev/null
    [ $? -eq 1 ] || complain "$small does not fail with $plant"
    "$orrery" run -q "$small" >/dev/null || complain "$small fails without $plant"
    [ "$(wc -l <"$small")" -lt "$(wc -l <"${small%.yaml}-drawn.yaml")" ] || complain "$small is not smaller"
done

# The planted bugs of Raft. Of two nodes only the primary votes, so a failover removes a voter.
sed 's/{node-timeout/{coordination: raft, node-timeout/; s/rate 60/rate 6/' mine.yaml >six.yaml
sed 's/n1..n[36]/n1..n2/; s/3 x/1 x/' six.yaml >two.yaml
while read -r plant file runs note; do
    exits 1 "$file" --runs "$runs" --plant "$plant" --shrink-runs 0 -o "$plant"
    grep -q "$note" out || complain "$plant is not reported under raft: $(cat out)"
    drawn=$(sed -n 's/^    orrery run --plant [a-z-]* //p' out | head -1)
    "$orrery" run -q "$drawn" >/dev/null || complain "$drawn fails without $plant"
done <<'EOT'
vote-not-persisted six.yaml 5 has forgotten its vote
old-term-by-count six.yaml 60 of a term that it does not lead
forgotten-uncounted two.yaml 20 which no majority of the voters has stored
no-lease six.yaml 40 at the same time
EOT

if [ -n "${ORR_TEST_ALL:-}" ]; then # These searches are long.
    # A small run elects a replica that has been away, so it finds a lease that is not awaited.
    exits 1 --small --seed 271 --runs 160 --plant no-lease --shrink-runs 0 -o small
    grep -q 'at the same time' out || complain "small runs miss no-lease: $(cat out)"

    # A routine run has no fault that could excuse the last writes of a forgotten node.
    exits 1 --routine --seed 201 --runs 200 --plant forget-at-once --shrink-runs 0 -o routine
    grep -q 'acknowledged write' out || complain "routine runs miss forget-at-once: $(cat out)"

    # These runs forget voters on both sides of a cut.
    exits 1 --owners --seed 1 --runs 200 --plant forgotten-uncounted --shrink-runs 0 -o owners
    grep -q 'at most one' out || complain "--owners misses forgotten-uncounted: $(cat out)"

    # Only the hold on an added slot keeps its new owner from serving beside a cut-off lww member.
    exits 1 --reassign --seed 1 --runs 25 --set replication=lww --set coordination=raft --plant added-unheld --shrink-runs 0 -o held
    grep -q 'at most one node serves' out || complain "--reassign misses added-unheld: $(cat out)"
fi

# The file holds in spite of the plant, and a mutation of it does not. Its deadline is dropped.
cat mine.yaml - >near.yaml <<'EOT'
timeline:
  - 1s: cut n1 <-> n2 for 100ms
eventually:
  - within 10ms of 2s: all slots served
variants: {all: voters=all}
always:
  - variant all: epochs never go down
EOT
"$orrery" run -q --plant no-fencing near.yaml >out || complain "near.yaml fails by itself: $(cat out)"
exits 1 --mutate near.yaml --runs 60 --plant no-fencing --shrink-runs 0 -o mutated
grep -q 'cut n1 <-> n2 for 100ms' mutated/*-drawn.yaml || complain "--mutate drops the timeline"
grep -q 'a mutation of near.yaml' out || complain "--mutate does not name the file: $(cat out)"
exits 0 --mutate near.yaml mine.yaml --runs 30
exits 64 --mutate
exits 64 --long-absence --dense
exits 64 --mutate --small near.yaml

# The result does not depend on the number of processes, and shards share the seeds.
failures() { "$orrery" hunt mine.yaml --runs 60 --plant no-fencing --shrink-runs 0 --json "$@" | grep -o '"seed":[0-9]*'; }
failures -j 1 >one
[ -s one ] && [ "$(failures -j 3)" = "$(cat one)" ] || complain "-j changes the failures"
[ "$({ failures --shard 1/2; failures --shard 2/2; } | sort)" = "$(sort one)" ] || complain "shards miss failures"

exits 0 mine.yaml --runs 20 --json -o untouched/below
[ ! -e untouched ] || complain "a hunt without failures made its directory"
python3 - <<'EOT' || complain "the coverage is wrong: $(cat out)"
import json
coverage, verdict = (json.loads(line) for line in open("out"))
assert (verdict["runs"], verdict["next_seed"]) == (20, 21)
assert coverage["overlaps"]["cut"]["node down"] > 0 and coverage["overlaps"]["lww"]["lww"] == 0
assert coverage["decisions"]["booted"] == 20 and coverage["decisions"]["state-refused"] == 0
EOT
exits 0 mine.yaml --seed 13 --runs 8 --shard 2/4
grep -q '^2 of 2 runs.*--seed 21$' out || complain "a shard does not continue with the others: $(tail -1 out)"
sed 's/shop:/latecomer:/' mine.yaml >named.yaml
exits 0 named.yaml --runs 1
exits 0 mine.yaml --for 1ms
grep -q 'activities never seen:.* lww' <(tr -d '\n' <out) || complain "lww is not named as unseen: $(cat out)"

for seed in {1..20}; do
    ! "$orrery" hunt --print --seed "$seed" --set replication=lww | grep 'replication=\|CONFIG SET' || complain "--set is undone"
done
exits 0 --print --seed 5 --set replication=lww
grep -q 'replication: lww' out && "$orrery" check out >/dev/null || complain "--print gives no such scenario"

exits 64 --for soon
exits 64 --set run=5s
exits 64 --set settle.at=5s mine.yaml
exits 64 mine.yaml mine.yaml
exits 65 --set replicaton=lww
exits 65 mine.yaml --set requirepass=secret
exits 66 no-such-file
exits 74 mine.yaml --runs 1 -o mine.yaml/below
exit $status
