#!/usr/bin/env bash
# Every scenario with several seeds, and each of its naive variants, which must fail.
#   tests/sim/scenarios.sh ORRERY PLANTED_ORRERY SEEDS JOBS
# Prints `ok NAME` or `bad NAME`; what went wrong goes to standard error.
# The verdict of one run of each scenario is left in the folder ORR_VERDICTS, if that is set.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit
orrery=$1
planted=$2
seeds=$3
jobs=$4
out=$(mktemp)
trap 'rm -f "$out"' EXIT

many() { [ "$3" -eq 0 ] || timeout 600 "$orrery" "$1" "$2" --seeds "1..$3" -j "$jobs" --progress=never >"$out" 2>&1; }
one() {
    timeout 600 "$orrery" run --json --seed "$2" "$1" >"$out" 2>&1 || return
    [ -z "${ORR_VERDICTS:-}" ] || tail -n 1 "$out" >"$ORR_VERDICTS/${1//\//-}"
}

for file in $(git ls-files 'scenarios/*.yaml'); do
    name=$(basename "$file" .yaml)
    count=$seeds
    case "$file" in # big: more of it for `./dev sweep`
    scenarios/scale/200-nodes.yaml) count=$(((seeds + 1) / 2)) ;;
    scenarios/scale/1000-nodes.yaml) continue ;;
    esac
    # A file that the hunt has found shows its fault with its own seed.
    # One with a range of seeds shows it only with some, and so gets two at least.
    own=
    if [[ $file == */found/* ]]; then
        own=$(sed -n 's/^seed: \([2-9]\|[0-9]\{2,\}\)$/\1/p' "$file")
        [ -z "$own" ] || count=$((seeds / 2))
        [ "$seeds" -gt 1 ] || ! grep -q '^seed: .*\.\.' "$file" || count=2
    fi
    if grep -q '^variants:' "$file"; then
        many compare "$file" "$count" && { [ -z "$own" ] || one "$file" "$own"; }
    elif [ -n "$own" ]; then
        many sweep "$file" "$count" && one "$file" "$own"
    else
        many sweep "$file" $((count - 1)) && one "$file" "$count"
    fi
    # shellcheck disable=SC2181 # The status is that of one of three branches.
    if [ $? -eq 0 ]; then
        echo "ok scenario $name"
    else
        echo "bad scenario $name"
        { echo "--- $name"; tail -30 "$out" | cut -c1-600; } >&2
    fi
done
grep -v '^#' tests/sim/seeds.txt | while read -r name numbers; do
    for seed in $numbers; do
        if timeout 600 "$orrery" run --seed "$seed" "scenarios/$name.yaml" >"$out" 2>&1; then
            echo "ok scenario $name, seed $seed"
        else
            echo "bad scenario $name, seed $seed"
            tail -30 "$out" >&2
        fi
    done
done
timeout 900 "$planted" naive --list >/dev/null 2>&1 || exit 0
for file in $(git ls-files 'scenarios/*.yaml' | xargs grep -l '^naive:'); do
    # most bugs show in the first seeds; those that hide get the usual twenty
    for last in 1 2 20; do
        timeout 600 "$planted" naive --seeds "1..$last" "$file" >"$out" 2>"$out.err1"
        grep -q '^ok' "$out" && ! grep -q '^bad' "$out" && break
    done
    cat "$out.err1" >>"$out.err"
    while read -r verdict rest; do
        echo "$verdict naive $(basename "$file" .yaml): $rest"
    done <"$out"
done
[ -s "$out.err" ] && cat "$out.err" >&2
rm -f "$out.err" "$out.err1"
exit 0
