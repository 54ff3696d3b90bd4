#!/usr/bin/env bash
# In core/node, only cluster/apply.c changes the cluster map, and only a kind of coordination asks it to.
# core/node/base/coordinator.h describes the way of a change.
#   tests/checks/map.sh
set -uo pipefail
cd "$(dirname "$0")/../../core/node" || exit 2
status=0
kinds='epoch_vote/.*'

# only CODE FILES: code that matches CODE may be only in these files. Both are extended regular expressions.
only() {
    local uses
    uses=$(grep -rnE --include='*.[ch]' "$1" . | grep -vE '^[^:]+:[0-9]+: *(/\*|\* )')
    if ! grep -qE "^\./($2)\.[ch]:" <<<"$uses"; then
        echo "tests/checks/map.sh: nothing in $2 matches $1; bring the rule up to date"
        status=1
    fi
    if grep -vE "^\./($2)\.[ch]:|^$" <<<"$uses"; then
        echo "^ only core/node/($2) may do this: use orr_map_propose() or orr_map_hear()"
        status=1
    fi
}

only '\borr_map_apply\b' "cluster/apply|$kinds"
only '\borr_slotmap_(claim|overwrite)\b' cluster/apply
only '\borr_members_(set_(primary|self|state|slot_count)|merge_(shard|member)|admit|forget)\b' cluster/apply
only '\borr_members_(settle|firm_up|restore_departed|note_(voter|twin|knowing))\b' "$kinds"
exit $status
