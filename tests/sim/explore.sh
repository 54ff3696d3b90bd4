#!/usr/bin/env bash
# explore.sh ORRERY PLANT: `orrery explore` finds this planted bug, and the file that it writes
# fails in the same way.
set -euo pipefail
orrery=$1
plant=$2
file=$(mktemp)
trap 'rm -f "$file"' EXIT
args=(--nodes 3 --events "cut,forget" --depth 3)

code=0
"$orrery" explore "${args[@]}" --first --plant "$plant" --progress never -o "$file" || code=$?
[ "$code" -eq 1 ] || { echo "explore ended with $code, not 1"; exit 1; }
code=0
"$orrery" run -q --plant "$plant" "$file" || code=$?
[ "$code" -eq 1 ] || { echo "the file that it wrote ended with $code, not 1"; exit 1; }
"$orrery" run -q "$file" # without the bug it holds
