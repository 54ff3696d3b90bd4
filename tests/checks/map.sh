#!/usr/bin/env bash
# In core/node, only cluster/apply.c changes the cluster map, and only a kind of coordination asks it to.
# core/node/base/coordinator.h describes the way of a change.
#   tests/checks/map.sh
set -uo pipefail
cd "$(dirname "$0")/../../core/node" || exit 2
status=0
kinds='(epoch_vote|raft)/.*'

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
only '\borr_slotmap_(claim|overwrite)\b' 'cluster/apply|raft/founding' # founding fills the log's own map
only '\borr_members_(set_(primary|self|state|slot_count)|merge_(shard|member)|admit|forget|name_voters|note_elected)\b' cluster/apply
only '\borr_members_(settle|firm_up|restore_departed|note_(voter|twin|knowing))\b' "$kinds"
only 'context(\.|->)current_epoch *(=[^=]|\+[+=])|\+\+[a-z>.-]*current_epoch|\borr_election_new_epoch\b' "cluster/apply|$kinds"
only '\borr_election_((seek|has|end)_accord|promises|electors|resume|yield)\b' "$kinds"
grep -rnE --include='*.[ch]' 'shard->(primary|epoch|since) *(=[^=]|[-+][-+=])|(\+\+|--)[a-z_>()-]*shard->epoch' . |
    sed 's/$/  <- this changes a shard directly: use orr_map_propose()/' | grep . && status=1
only '#include "node/epoch_vote/' "parts|$kinds"

# Higher layers keep the open moves, the plan and the era. Each has one function that changes them, and apply.c calls it.
only 'map_workers->' cluster/apply
only '\borr_open_on_(opened|aborted)\b' 'parts|moves/moves|moves/keys/move_open'
only '\borr_ranges_on_(opened|aborted)\b' 'parts|moves/ranges/range(s|_out)'
only '\borr_drain_on_opened\b' 'parts|rebalance/drain'
only '\borr_plan_on_decided\b|(rebalance|self)->plan = ' 'parts|rebalance/rebalance'
only '\borr_era_on_decided\b|self->(allowed|heard) = ' 'parts|lww/(era|lww_node)'
# A move of keys also closes when its slot has changed hands, and at CLUSTER RESET.
only '\borr_open_clear\b|\borr_slotmap_set_state\b' 'moves/keys/move(_open)?'
exit $status
