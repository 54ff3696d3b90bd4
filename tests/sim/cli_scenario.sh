#!/usr/bin/env bash
# The command line around scenarios, from outside: exit codes, messages, help, completion.
#   tests/sim/cli_scenario.sh ORRERY
set -uo pipefail
orrery=$1
root=$(cd "$(dirname "$0")/../.." && pwd)
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
status=0

# expect CODE PATTERN COMMAND...: its exit code, and a line of its output that matches
expect() {
    local code=$1 pattern=$2
    shift 2
    "$@" >"$dir/out" 2>&1 </dev/null
    local got=$?
    if [ "$got" -ne "$code" ]; then
        echo "$*: exit $got, not $code"
        cat "$dir/out"
        status=1
    elif ! grep -qE -- "$pattern" "$dir/out"; then
        echo "$*: says nothing like /$pattern/:"
        cat "$dir/out"
        status=1
    fi
}

first=$root/scenarios/first-steps.yaml
# One process checks all files, because a start under the sanitizers costs more than a check.
shipped=("$root"/scenarios/*.yaml "$root"/scenarios/*/*.yaml)
"$orrery" check "${shipped[@]}" >"$dir/out" || { echo "check of all scenarios: exit $?, not 0"; status=1; }
diff <(printf '%s\n' "${shipped[@]}") <(sed -n 's/: fine: .*//p' "$dir/out") ||
    { echo "check does not call these scenarios fine"; status=1; }
for file in "$root"/tests/sim/bad-scenarios/*.yaml; do
    expect 65 "$(basename "$file"):[0-9]+:[0-9]+: " "$orrery" check "$file"
done

expect 64 'which file' "$orrery" check
expect 64 'did you mean `check`' "$orrery" chekc
expect 64 'did you mean --color' "$orrery" check --colour "$first"
expect 64 'none of auto, always, never' "$orrery" check --color=blue "$first"
expect 64 'wants a value' "$orrery" check --set
expect 66 'no such file' "$orrery" check "$dir/absent.yaml"
expect 66 'no such file' "$orrery" run "$dir/absent.yaml"
# A scenario has a name: that of a file here comes first, then those that come with the program.
mkdir -p "$dir/empty" "$dir/own/first-steps" "$dir/shipped/found"
cp "$first" "$dir/own/mine.yaml"
cp "$first" "$dir/shipped/found/far.yaml"
here() { (cd "$dir/$1" && shift && "$@"); }
absolute=$(realpath "$orrery")
for name in first-steps first-steps.yaml scenarios/first-steps.yaml; do
    expect 0 "^$root/scenarios/first-steps.yaml: fine" here empty "$absolute" check "$name"
done
expect 0 '/scenarios/found/host-asleep.yaml: fine' here empty "$absolute" check host-asleep
expect 0 '/scenarios/found/host-asleep.yaml: fine' here empty "$absolute" check found/host-asleep
expect 0 "^$root/scenarios/first-steps.yaml: fine" here own "$absolute" check first-steps # a folder is no scenario
expect 0 '^mine.yaml: fine' here own "$absolute" check mine
cp "$first" "$dir/own/first-steps.yaml"
expect 0 '^first-steps.yaml: fine' here own "$absolute" check first-steps
expect 0 'found/far.yaml: fine' env ORRERY_SCENARIOS="$dir/shipped" "$orrery" check far
expect 66 'lists them' env ORRERY_SCENARIOS="$dir/shipped" "$orrery" check host-asleep
expect 66 'ORRERY_SCENARIOS' env ORRERY_SCENARIOS="$dir/absent" "$orrery" scenarios
for command in run sweep naive shrink check; do
    expect 66 '^frist-steps: no such file; did you mean `first-steps`\?$' "$orrery" "$command" frist-steps
done
expect 66 'did you mean `redis-6416-[a-z-]*` or `redis-6416-[a-z-]*`\?$' "$orrery" check redis-6416
expect 0 '^1 of 1 seeds held|: 1 of 1 seeds held' here empty "$absolute" sweep --seeds 1..1 first-steps
expect 0 'set failover=no fails' here empty "$absolute" naive --list first-steps
expect 0 'nothing to shrink' here empty "$absolute" shrink first-steps
expect 0 '^  first-steps +a cluster without failover' "$orrery" scenarios
"$orrery" scenarios --quiet >"$dir/names"
[ "$(wc -l <"$dir/names")" -eq "$(find "$root/scenarios" -name '*.yaml' | wc -l)" ] &&
    [ -z "$(sort "$dir/names" | uniq -d)" ] || { echo "a scenario is not listed, or two have one name"; status=1; }

expect 65 'did you mean `node-timeout`' "$orrery" check --set node-timout=5s "$first"
expect 65 '^--set:1:14: ' "$orrery" run --set node-timeout=5 "$first"
expect 0 'fine' "$orrery" check --set node-timeout=7s --set run=80s "$first"
printf 'version: 1\nrun: 5s\ncluster: {nodes: n1..n3}\ntimeline:\n  - 2s: kill n4\n' >"$dir/typo.yaml"
expect 65 'typo.yaml:5:14: no node is called `n4`; did you mean `n3`' "$orrery" check "$dir/typo.yaml"
expect 65 '^ +5 \|   - 2s: kill n4$' "$orrery" check "$dir/typo.yaml"
expect 65 '^ +\|              \^~$' "$orrery" check "$dir/typo.yaml"

expect 64 'is not a number' "$orrery" run --seed x "$first"
expect 64 'is not a range' "$orrery" sweep --seeds 5..1 "$first"
expect 64 'is not I/N' "$orrery" sweep --shard 3/2 "$first"
expect 64 'is not a number' "$orrery" sweep -j 0 "$first"

variants=$dir/variants.yaml
cat >"$variants" <<'END'
version: 1
seed: 1..2
run: 8s
cluster: {nodes: n1..n6, shards: 3 x 1 primary + 1 replica}
timeline:
  - 1s: power off n1
variants:
  quick: node-timeout=500ms
  patient: [node-timeout=4s, run=9s]
  calm: timeline=[]
measure: [failover time]
finally:
  - variant quick: failover time <= 2s
END
expect 0 '^  failover time +[0-9.]+ m?s +[3-5]\.[0-9]+ s +–$' "$orrery" compare "$variants"
expect 0 '"type":"measure","variant":"patient","text":"failover time","min":[3-5]' "$orrery" compare --json "$variants"
expect 3 'failover time <= 2s +[0-9.]+ s ✗ 2/2 +– +–$' "$orrery" compare --set node-timeout=4s "$variants"
expect 0 '^  promotions +1 +1 +1 +1$' "$orrery" compare --vary voters=all,primaries --vary run=3s,4s --measure promotions "$variants"
expect 0 'node timeout 0.5 s' "$orrery" run "$variants"
expect 0 'node timeout 4 s' "$orrery" run --set variant=patient "$variants"
expect 65 'the file has quick, patient, calm' "$orrery" run --set variant=slow "$variants"
expect 65 'did you mean .node-timeout' "$orrery" check --set variants.calm=node-timeot=1s "$variants"
expect 65 'a measure has no bound' "$orrery" compare --measure 'elections = 0' "$variants"
expect 65 'only a number can be measured' "$orrery" compare --measure 'all views agree' "$variants"
# Redis's names take Redis's units, and each report names the server.
expect 0 'node timeout 1.5 s' "$orrery" run --set cluster-node-timeout=1500 "$variants"
expect 65 'has no unit' "$orrery" check --set node-timeout=1500 "$variants"
expect 3 '✗ .*failover time <= 2s' "$orrery" run --set cluster-replica-no-failover=yes "$variants"
expect 0 '^settings without effect here: appendonly, save$' "$orrery" run --set appendonly=no --set 'save=60 1' "$variants"
expect 0 '^simulated orreryd: ' "$orrery" run "$variants"
expect 0 '^all held.* simulated like Valkey 9 ' "$orrery" run -q --set like=valkey --set variant=calm "$variants"
expect 0 'seeds held.*simulated like Redis' "$orrery" sweep --set like=redis --set variant=calm "$variants"
expect 0 '^valkey: .* held, simulated like Valkey 9$' "$orrery" compare --vary like=orreryd,valkey --set variant=calm "$variants"
expect 3 '^4s all +[0-9.]+ s +✗ 1/1 (variant quick: )?failover time <= 2s$' \
    "$orrery" compare --seeds 1..1 --measure 'failover time' --vary node-timeout=400ms,500ms,4s --vary voters=all,primaries "$variants"
expect 65 'only orreryd makes' "$orrery" hunt --runs 1 --set like=redis "$variants"
expect 65 'only coordination' "$orrery" check --set like=redis --set replication=lww "$variants"
expect 64 'has no .variants' "$orrery" compare "$first"
expect 64 'wants KEY=A,B' "$orrery" compare --vary voters "$first"

plan=$root/scenarios/rebalance/every-message.yaml
expect 0 'cases .3 faults at each of [0-9]+ messages.: [1-9][0-9]* held, 0 failed' "$orrery" explore -e kill --shard 100/200 "$plan"
# The command that is printed for a failed case fails in the same way.
expect 1 'when move message 1=kill n1' "$orrery" explore -e kill --first -j 1 --set 'finally.+=no promotion' "$plan"
expect 1 '✗ no promotion' bash -c "$(grep -m 1 'when move message' "$dir/out")"
expect 3 'even without a further fault' "$orrery" explore --set 'finally.+=slots moved = 1' "$plan"
expect 64 'moves no slots' "$orrery" explore "$first"
expect 64 'with a file, some of' "$orrery" explore -e wipe "$plan"

expect 64 'is not a range within 3..5' "$orrery" explore --nodes 2..9
expect 64 'there is no "burn"' "$orrery" explore --events kill,burn
expect 0 '^3 cases of up to 1 events: 3 held, 0 failed' "$orrery" explore -d 1 -n 3 -e cut

expect 0 'Usage: orrery COMMAND' "$orrery" help
expect 64 'Usage: orrery COMMAND' "$orrery"
expect 0 '^orrery [0-9]' "$orrery" --version
for command in run sweep compare naive explore check scenarios explain place slot balance completion help; do
    expect 0 'Usage|orrery' "$orrery" help "$command"
    [ "$command" = help ] || expect 0 'Usage|orrery' "$orrery" "$command" --help
done
expect 0 'Kills the process, as SIGKILL does' "$orrery" explain kill
expect 0 'a duration, 50ms to' "$orrery" explain node-timeout
expect 64 'did you mean `partition`' "$orrery" explain partiton

"$orrery" completion bash | bash -n || { echo "completion for bash is no bash"; status=1; }
for shell in bash zsh fish; do
    expect 0 'sweep' "$orrery" completion "$shell"
done

# Every option of run and sweep is in the manual page.
for command in run sweep naive explore scenarios; do
    for option in $("$orrery" help "$command" | grep -oE '^ +(-., )? *--[a-z]+' | grep -oE -- '--[a-z]+'); do
        grep -qE -- "\*$option\*" "$root/man/orrery.1.scd" ||
            { echo "$option of $command is not in man/orrery.1.scd"; status=1; }
    done
done
exit $status
