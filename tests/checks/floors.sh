#!/usr/bin/env bash
# Calls within core/node go down the floors. A lower floor reaches a higher one only through a
# callback. tests/floors.allowed lists the names that are still called from below; it may only shrink.
#   tests/floors.sh BUILD_DIR
set -uo pipefail
cd "$(dirname "$0")/.." || exit 2
export LC_ALL=C
floors=("identity and disk" data rule moves clients commands node)

# The floor of a file, by its path below core/node with _ for /.
floor_of() {
    case $1 in
    clock | gate | persist | face | seal | identity | trace) echo 0 ;;
    commands_command_util) echo 1 ;; # helpers that read words and keys
    write | transit | large | expiry | evict | promise | emptied | copies | data | lww_*) echo 1 ;;
    bonds | role | handover | leave | slots | claims | facts | relief | meet | saved) echo 2 ;;
    moves_forward*) echo 4 ;;
    moves_* | rebalance_* | map_plan | drain | heirs) echo 3 ;;
    clients_*) echo 4 ;;
    commands_*) echo 5 ;;
    *) echo 6 ;;
    esac
}

# Prints "NAME CALLER FLOOR FLOOR_OF_NAME" for each use of a name from a lower floor.
upward() {
    local source file
    for source in $(git ls-files 'core/node/*.c'); do
        file=${source#core/node/}
        file=${file//\//_}
        nm -g "$1"/core/liborrery.so.*.p/node_"$file".o |
            awk -v source="$source" -v floor="$(floor_of "${file%.c}")" '{ print $(NF - 1), $NF, source, floor }' || return
    done | awk '$1 == "U" { uses[$2 " " $3] = $4; next } { home[$2] = $4 }
        END { for (use in uses) { split(use, word, " ")
              if (word[1] in home && home[word[1]] > uses[use]) print use, uses[use], home[word[1]] } }' | sort
}

found=$(upward "$1") || exit 2
status=0
while read -r name caller from to; do
    [ -z "$name" ] || grep -qx "$name" tests/floors.allowed && continue
    echo "$caller (${floors[from]}) calls $name (${floors[to]}): move the function down, or use a callback"
    status=1
done <<<"$found"
while read -r name; do
    grep -q "^$name " <<<"$found" && continue
    echo "$name is no longer called from below: remove it from tests/floors.allowed"
    status=1
done < <(grep -v '^#' tests/floors.allowed)
exit $status
