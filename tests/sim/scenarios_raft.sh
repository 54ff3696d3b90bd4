#!/usr/bin/env bash
# Runs scenarios with `coordination: raft`. A file must hold, or say why its result differs. The
# checks of ownership, epochs, the log and the data must hold in either case.
#   tests/sim/scenarios_raft.sh ORRERY SEEDS FILE...
set -uo pipefail
orrery=$1
seeds=$2
shift 2
rules='at most one|epochs never go down|committed entries never change|the data model'
rules+='|every lost write is in the ledger|no deleted key returns'
status=0
for file in "$@"; do
    report=$("$orrery" sweep --color never --set coordination=raft --seeds "$seeds" "$file" 2>&1)
    code=$?
    if [ $code -eq 0 ]; then
        echo "held: $file"
    elif [ $code -le 3 ] && grep -q '^# With .coordination: raft. the result differs' "$file" &&
        ! grep -qE "✗.*($rules)|crashed" <<<"$report"; then
        echo "differs as it says: $file"
    else
        printf 'FAILED: %s\n%s\n' "$file" "$report"
        status=1
    fi
done
exit $status
