#!/usr/bin/env bash
# Same seed, same trace: each scenario runs once with each program, but only a third of scenarios/found does.
# Programs that are built with -O0 are slow, so they get only a sixth of the scenarios, and no long one.
# With ORR_TEST_ALL=1, as in `./dev sweep`, all programs get all scenarios.
# A verdict that scenarios.sh has left in the folder ORR_VERDICTS gives the seed, and spares the first program's run.
#   tests/sim/determinism.sh JOBS ORRERY...
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
jobs=$1
shift
programs=("$@")

verdict() { timeout 600 "$1" run --json --seed "$seed" "$2" 2>/dev/null | tail -n 1; }
digest_in() { grep -oE '"digest": ?"[0-9a-f]+"' | grep -oE '[0-9a-f]{8,}'; }
digest() { verdict "$@" | digest_in; }
export -f verdict digest_in digest
one() {
    local file=$1
    shift
    local name said events first other reference=$1 seed=7 kept=${ORR_VERDICTS:-/nonexistent}/${file//\//-}
    name=$(basename "$file" .yaml)
    if [ -f "$kept" ]; then
        said=$(<"$kept")
        seed=$(sed -n 's/.*"seed":\([0-9]*\).*/\1/p' <<<"$said")
    else
        said=$(verdict "$reference" "$file")
    fi
    first=$(digest_in <<<"$said")
    events=$(sed -n 's/.*"events":\([0-9]*\).*/\1/p' <<<"$said")
    [ -n "$first" ] || { echo "bad determinism $name: $reference gives no digest"; return; }
    shift
    for program in "$@"; do
        [ -x "$program" ] || { echo "bad determinism $name: no $program"; continue; }
        if [[ -z ${ORR_TEST_ALL:-} && $program == *-O0/* ]] && ((${#name} % 6 || events > 300000)); then continue; fi
        other=$(digest "$program" "$file")
        if [ "$other" != "$first" ]; then
            echo "bad determinism $name, seed $seed: '$first', but $program gives '$other'; a second run of $reference gives '$(digest "$reference" "$file")'"
            return
        fi
    done
    echo "ok determinism $name"
}
export -f one
git ls-files 'scenarios/*.yaml' | grep -v /scale/ |
    awk -F / -v all="${ORR_TEST_ALL:-}" 'all || $2 != "found" || (length($NF) - length(".yaml")) % 3 == 0' | xargs -P "$jobs" -I{} bash -c 'one "$@"' _ {} "${programs[@]}"
