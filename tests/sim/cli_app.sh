#!/usr/bin/env bash
# Every command for scenarios takes a user's program with --app.
#   tests/sim/cli_app.sh ORRERY LEASE.so      the program is tests/rigs/lease_app.c
set -uo pipefail
orrery=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$2" "$work/lease.so"
cd "$work" || exit 2
status=0
complain() { printf '%s\n' "$*"; status=1; }

# expect CODE PATTERN ARGUMENTS...: the exit code of orrery, and a line of its output
expect() {
    local code=$1 pattern=$2 got
    shift 2
    "$orrery" "$@" >out 2>&1
    got=$?
    [ "$got" -eq "$code" ] && grep -qE -- "$pattern" out ||
        { complain "orrery $*: exit $got, wanted $code and /$pattern/:"; tail -30 out; }
}

cat >lease.yaml <<'END'
version: 1
run: 20s
cluster:
  nodes: n1..n3
  options: {bug: none}
timeline:
  - 1s..9s/1s: send random 1 the request add
  - 4s: isolate leader for 4s as cut
  - 9s: send n2 the request fail
settle: {at: 12s}
always:
  - at most one node has leader unless a clock was 4% off in the last 1s
  - count never goes down
eventually:
  - within 6s of settle: exactly one node has leader
  - within 2s of cut: cut has no leader
naive:
  - set bug=naive fails: at most one node has leader unless a clock was 4% off in the last 1s
report: {diagram: space-time 4s..5s, trace: perfetto}
END
app=(--app lease.so)

expect 0 'again: .* --app lease.so lease.yaml' run "${app[@]}" lease.yaml -o reports
grep -q 'n1 .*shows count' reports/trace.txt || complain "the trace lists no values"
[ -s reports/space-time.svg ] || complain "there is no diagram"
expect 1 '"verdict":"failed".*have leader' run "${app[@]}" --set bug=naive --json lease.yaml
expect 0 'fine' check "${app[@]}" lease.yaml
expect 0 '5 of 5' sweep "${app[@]}" --seeds 1..5 lease.yaml
expect 0 '^ok set bug=naive' naive "${app[@]}" lease.yaml
expect 1 'never crashes \(step\(\) of n2 at event [0-9]+ .*seed 2: aborted' \
    sweep "${app[@]}" --set bug=abort --seeds 1..2 lease.yaml

# The hints can be pasted.
{ cat lease.yaml; echo 'seed: 1..2'; echo 'variants: {one: bug=none, other: bug=naive}'; } >hints.yaml
expect 0 ' sweep --app lease.so hints.yaml. runs them all' run "${app[@]}" hints.yaml
grep -q ' compare --app lease.so hints.yaml' out || complain "the hint for variants lacks --app"

# The report has the reason for a refusal, and the options that the program has not read.
expect 1 'create\(\) of n1 .*: the bug\?is unwelcome' run "${app[@]}" --set bug=reason lease.yaml
expect 0 'no node has read the option bgu' run "${app[@]}" --set cluster.options.bgu=1 lease.yaml
! grep 'has read the option bug' out || complain "the report warns of an option that was read"

# A crash shrinks to the request that causes it.
expect 1 'Run it: .* --app lease.so small.yaml' shrink "${app[@]}" --set bug=abort lease.yaml -o small.yaml
[ "$(grep -c 'the request' small.yaml)" -eq 1 ] || { complain "more than one request is left:"; cat small.yaml; }
expect 1 'aborted' run "${app[@]}" small.yaml

# The hunt passes the correct program, and finds each bug without the file's own fault.
expect 0 '^40 of 40 runs held' hunt "${app[@]}" --runs 40 lease.yaml
grep -q 'lease.yaml:16: the hunt leaves out' out || complain "the hunt hides a check that it leaves out"
expect 1 'have leader' hunt "${app[@]}" --runs 20 --set bug=naive -o naive lease.yaml
found=$(grep -o 'naive/run-[0-9]*.yaml' out | xargs wc -l | sort -n | awk 'NR == 1 { print $2 }')
[ "$(grep -vc '^#' "$found")" -le 10 ] || { complain "the case is not small:"; cat "$found"; }
expect 1 'have leader' run "${app[@]}" "$found"
expect 1 'shows count = [0-9]+, after' hunt "${app[@]}" --runs 40 --shrink-runs 0 --set bug=unsynced lease.yaml
expect 1 'the program is deterministic' hunt "${app[@]}" --runs 3 --shrink-runs 0 --set bug=global lease.yaml
{ sed 's/random 1 the request add/all the request add/' lease.yaml; echo 'finally: [count >= 1]'; } >any-disk.yaml
expect 3 'shows count = 0' hunt "${app[@]}" --runs 30 --shrink-runs 0 -o lost any-disk.yaml
grep -q 'losing disk' lost/*.yaml || complain "the hunt loses no disk"
sed 's/count never/cuont never/' lease.yaml >typo.yaml
expect 2 'undecided: cuont never goes down: no node has ever shown' hunt "${app[@]}" --runs 2 typo.yaml
expect 1 'runs failed' hunt "${app[@]}" --runs 4 --shrink-runs 0 --set bug=naive --part whole lease.yaml
expect 65 'its --app' merge whole
expect 1 'have leader' merge "${app[@]}" whole

cat >skips.yaml <<'END'
version: 1
run: 3s
cluster: {nodes: n1..n3}
timeline:
  - 1s: kill n1 losing disk  restart after 1s
finally: ["count >= 1 unless a disk was lost"]
END
expect 0 'after lost disks' run "${app[@]}" skips.yaml
expect 0 'skipped in 2 seeds' sweep "${app[@]}" --seeds 1..2 skips.yaml

# Mistakes say what to do. A file cannot name code.
sed 's/losing disk/losing id/' skips.yaml >ids.yaml
expect 65 'say .losing disk' run "${app[@]}" ids.yaml
expect 65 'lease.yaml:12:.* name it with --app' run lease.yaml
expect 65 'first-steps.yaml:[0-9]+:.* is about the cache' run "${app[@]}" first-steps
{ cat lease.yaml; echo 'app: ./lease.so'; } >loads.yaml
expect 65 'there is no key .app' run loads.yaml
sed 's/4s: isolate/when n1 has leader unless a disk was lost: isolate/' lease.yaml >when.yaml
expect 65 'when.yaml:8:.* belongs to an expectation' run "${app[@]}" when.yaml
expect 64 'missing.so: cannot open' run --app missing.so lease.yaml
expect 64 'build it with: cc -shared' run --app lease.yaml lease.yaml
expect 64 'has no table' run --app "$(cc -print-file-name=libm.so.6)" lease.yaml
expect 64 'orrery-host' run "${app[@]}" --live lease.yaml
expect 64 'name a file' hunt "${app[@]}"
exit $status
