#!/usr/bin/env bash
# Searches all states of a Spin model: it must hold with all of its rules, and fail without any one of them.
#   tests/models/check.sh MODEL.pml [RULE]     with a rule: print the bad state that its absence allows
#   LEASE=N sets the length of a lease in ticks (1)
set -euo pipefail
command -v spin >/dev/null || { echo "SKIP: spin is not installed"; exit 77; }
model=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp "$model" model.pml
spin -DLEASE="${LEASE:-1}" -a model.pml
# A search by breadth finds the shortest counterexample.
gcc -O1 -w -DSAFETY -DNOREDUCE -DBFS -DMEMLIM=3072 -o pan pan.c
search() { WITHOUT=$1 ./pan -E -w22 >report 2>&1 || true; }

mapfile -t rules < <(sed -n '/^\/\* The rules/,/^$/s/^#define \([A-Z_]* [0-9]*\).*/\1/p' model.pml)
[ ${#rules[@]} -gt 0 ] || { echo "$1 names no rules"; exit 1; }
if [ $# -gt 1 ]; then
    number=$(printf '%s\n' "${rules[@]}" | awk -v name="$2" '$1 == name { print $2 }')
    [ -n "$number" ] || { echo "$1 has no rule $2; it has: ${rules[*]% *}"; exit 1; }
    search "$number"
    sed -i "s/c_code {.*}/without = $number/" model.pml
    touch model.pml.trail
    spin -DLEASE="${LEASE:-1}" -t -g model.pml
    exit
fi

status=0
search 0
if grep -q 'errors: 0' report && ! grep -qE 'not completed|too small|MEMLIM' report; then
    echo "with all rules: holds in $(awk '/states, stored/ { print $1 }' report) states"
else
    cat report
    status=1
fi
for rule in "${rules[@]}"; do
    search "${rule#* }"
    if grep -q 'assertion violated' report; then
        echo "without ${rule% *}: fails"
    else
        echo "without ${rule% *}: no counterexample"
        status=1
    fi
done
exit $status
