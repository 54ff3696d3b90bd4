#!/usr/bin/env bash
# Same seed, same trace: each scenario runs once with each program. The many files of
# scenarios/found take turns at the two slow programs that are built with -O0.
#   tests/sim/determinism.sh JOBS ORRERY...
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
jobs=$1
shift
programs=("$@")

digest() { timeout 600 "$1" run --json --seed 7 "$2" 2>/dev/null | tail -n 1 | grep -oE '"digest": ?"[0-9a-f]+"' | grep -oE '[0-9a-f]{8,}'; }
export -f digest
one() {
    local file=$1
    shift
    local name first other reference=$1 slow=0
    name=$(basename "$file" .yaml)
    first=$(digest "$reference" "$file")
    [ -n "$first" ] || { echo "bad determinism $name: $reference gives no digest"; return; }
    shift
    for program in "$@"; do
        [ -x "$program" ] || { echo "bad determinism $name: no $program"; continue; }
        if [[ $file == */found/* && $program == *-O0/* ]] && (((${#name} + ++slow) % 2)); then continue; fi
        other=$(digest "$program" "$file")
        if [ "$other" != "$first" ]; then
            echo "bad determinism $name: '$first', but $program gives '$other'; a second run of $reference gives '$(digest "$reference" "$file")'"
            return
        fi
    done
    echo "ok determinism $name"
}
export -f one
git ls-files 'scenarios/*.yaml' | grep -v /scale/ | xargs -P "$jobs" -I{} bash -c 'one "$@"' _ {} "${programs[@]}"
