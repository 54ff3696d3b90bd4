#!/usr/bin/env bash
# Folders are layers: a file calls and includes only its own folder and the folders that are listed after it.
# A lower layer reaches a higher one only through a callback. The symbols of the objects show the calls.
#   tests/checks/floors.sh BUILD_DIR
set -uo pipefail
build=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit 2
export LC_ALL=C
status=0

# Prints "SOURCE KIND SYMBOL" for the global symbols of each source file below the folder $1.
# One nm reads all objects, because each start of nm loads the plugins of the compilers.
symbols() {
    local objects
    objects=$(awk -F '"' '$2 == "file" { file = $4 } $2 == "output" { print file, $4 }' "$build/compile_commands.json" |
        sed -nE "s|^(\.\./)+([^ ]*/)?($1/[^ ]+) |\3 |p" | grep -v ' \(tests\|bench\)/' | sort -u -k1,1)
    cut -d ' ' -f 2 <<<"$objects" | (cd "$build" && xargs -r nm -gAP) |
        awk 'NR == FNR { source[$2 ":"] = $1; next } { print source[$1], $3, $2 }' <(echo "$objects") -
}

# Prints "SOURCE I HEADER" for each #include of a header below the folder $1. The struct of a node
# has a member of every layer, so all may include its header.
includes() {
    git grep --untracked -oE '^#include ["<][^">]+' -- "$1" | tr -d '"<' | sed -E 's|include (\.\./)+|include |' |
        awk -F ':#include ' -v root="$1" -v headers="$(git ls-files -co --exclude-standard "$1/*.h" | tr '\n' ' ')" '
        BEGIN { for (i = split(headers, all, " "); i > 0; i--) {
                    exists[all[i]]
                    for (end = all[i]; sub("^[^/]*/", "", end);) header[end] = all[i] } }
        { beside = $1; sub("[^/]*$", $2, beside) }
        !(beside in exists) && $2 in header && !(root == "core/node" && $2 == "node/internal.h") { print $1, "I", header[$2] }'
}

# layers ROOT FOLDER...: checks the folders of ROOT, from the highest to the lowest. `.` is ROOT itself.
# Folders that are joined by + may call each other.
layers() {
    local root=$1
    shift
    { symbols "$root" && includes "$root"; } | awk -v root="$root" -v order="$*" '
        function folder(source, part) { return split(substr(source, length(root) + 2), part, "/") > 1 ? part[1] : "." }
        function complain(text) { print text | "sort -u"; failed = 1 }
        BEGIN { for (i = split(order, name, " "); i > 0; i--)
                    for (j = split(name[i], same, "+"); j > 0; j--) depth[same[j]] = i }
        !(folder($1) in depth) { complain(root "/" folder($1) " is no layer: list it in tests/checks/floors.sh"); next }
        $2 == "U" { uses[$1 " " $3]; next }
        $2 == "I" && (folder($3) in depth) && depth[folder($3)] < depth[folder($1)] {
            complain($1 " includes " $3 ": move the declarations down") }
        $2 == "I" { next }
        { home[$3] = $1; objects++ }
        END {
            if (!objects) complain("there are no objects of " root " in the build")
            for (use in uses) {
                split(use, word, " ")
                if (!(word[2] in home) || depth[folder(home[word[2]])] >= depth[folder(word[1])]) continue
                complain(word[1] " calls " word[2] " of " home[word[2]] ": move the function down, or use a callback")
            }
            exit failed
        }' || status=1
}

layers sim library merge hunt explore command shrink report live judge world language
layers tools balance place top health warm audit rebalance import plan remote protocol
layers core node group warming+health+routing+raft+map election+membership+lww+data+wire+rebalance+slotmap+placement+base+include
layers core/node . commands lww clients raft epoch_vote rebalance moves cluster data base

# The kind of replication answers: core/node/data/era.h. Only lww/ and the commands about lww itself look
# at it. The files that put a node together may call its entry points, but ask it nothing.
git grep --untracked -nE '(->|\.)lww\b|\b(orr_node_lww|orr_node_wants_lww|orr_lww_[a-z_]+) *\(|orr_era_(lww|stream) *[!=]=|[!=]= *&orr_era_|ORR_REPLICATION_LWW|settings(\.|->)(replication|active_replica)\b' \
    -- core/node ':!core/node/lww' ':!core/node/commands/*_lww.c' |
    sed 's/$/  <- this tests for lww: ask node->era.kind/' | grep . && status=1
git grep --untracked -n '#include "node/lww/' -- core/node/commands ':!*_lww.c' |
    sed 's/$/  <- only commands about lww itself may include this/' | grep . && status=1
exit $status
