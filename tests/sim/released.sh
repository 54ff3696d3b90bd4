#!/usr/bin/env bash
# The scenario files of each release in tests/releases still hold. Files that are unchanged
# since then, and those in scale/, are left to the other tests.
#   tests/sim/released.sh ORRERY [SEEDS [JOBS]]
set -uo pipefail
orrery=$(realpath "$1")
seeds=${2:-1..20}
jobs=${3:-$(nproc)}
cd "$(dirname "$0")/../.." || exit
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Prints the change that the changelog demands of a file. Both come from the notes on 0.2.0.
# In 0.1.0 a dead cache kept its slots, and an expectation about requests held without any.
change_for() {
    local fleet='workload.+.after=clients 5  rate 25/s  keys unique  mix set 1  timeout 1s'
    case "$1 $2" in
    "0.1.0 scenarios/found/cache-was-away.yaml") echo "failover=no" ;;
    "0.1.0 scenarios/sentinel-2013-minority-master.yaml") echo "$fleet  from 80s  until 140s" ;;
    "0.1.0 scenarios/sentinel-2013-two-hours.yaml") echo "$fleet  from 7220s  until 7290s" ;;
    esac
}

while read -r version commit; do
    if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
        echo "skipped: this clone lacks commit $commit of release $version"
        exit 77
    fi
done <tests/releases

status=0
while read -r version commit; do
    for file in $(git diff --name-only --no-renames --diff-filter=MD "$commit" -- \
        'scenarios/*.yaml' ':!scenarios/scale'); do
        change=$(change_for "$version" "$file")
        copy=$work/$(git rev-parse "$commit:$file").yaml
        [ -e "$copy" ] && continue # An earlier release has the same file.
        git show "$commit:$file" >"$copy"
        command=sweep
        grep -q '^variants:' "$copy" && command=compare
        if "$orrery" "$command" --seeds "$seeds" -j "$jobs" --progress=never \
            ${change:+--set "$change"} "$copy" >"$work/report" 2>&1; then
            echo "held: $file of $version${change:+, with $change}"
        else
            echo "FAILED: $file of $version (git show $commit:$file)"
            tail -30 "$work/report"
            status=1
        fi
    done
done <tests/releases
exit $status
