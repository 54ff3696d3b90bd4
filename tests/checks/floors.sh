#!/usr/bin/env bash
# Folders are layers: a file calls only its own folder and the folders that are listed after it.
# A lower layer reaches a higher one only through a callback. The symbols of the objects show the calls.
#   tests/checks/floors.sh BUILD_DIR
set -uo pipefail
build=$(realpath "$1")
cd "$(dirname "$0")/../.." || exit 2
export LC_ALL=C
status=0

# Prints "SOURCE KIND SYMBOL" for the global symbols of each source file below the folder $1.
symbols() {
    local source object
    awk -F '"' '$2 == "file" { file = $4 } $2 == "output" { print file, $4 }' "$build/compile_commands.json" |
        sed -nE "s|^(\.\./)+([^ ]*/)?($1/[^ ]+) |\3 |p" | grep -v ' \(tests\|bench\)/' | sort -u -k1,1 |
        while read -r source object; do
            nm -g "$build/$object" | awk -v source="$source" '{ print source, $(NF - 1), $NF }' || exit
        done
}

# layers ROOT FOLDER...: checks the folders of ROOT, from the highest to the lowest. `.` is ROOT itself.
layers() {
    local root=$1
    shift
    symbols "$root" | awk -v root="$root" -v order="$*" -v allowed="$(grep -v '^#' tests/checks/floors.allowed | tr '\n' ' ')" '
        function folder(source, part) { return split(substr(source, length(root) + 2), part, "/") > 1 ? part[1] : "." }
        function complain(text) { print text | "sort -u"; failed = 1 }
        BEGIN { for (i = split(order, name, " "); i > 0; i--) depth[name[i]] = i
                for (i = split(allowed, name, " "); i > 0; i--) excused[name[i]] = 0 }
        !(folder($1) in depth) { complain(root "/" folder($1) " is no layer: list it in tests/checks/floors.sh"); next }
        $2 == "U" { uses[$1 " " $3]; next }
        { home[$3] = $1 }
        END {
            if (NR == 0) complain("there are no objects of " root " in the build")
            for (use in uses) {
                split(use, word, " ")
                if (!(word[2] in home) || depth[folder(home[word[2]])] >= depth[folder(word[1])]) continue
                if (word[2] in excused) excused[word[2]]++
                else complain(word[1] " calls " word[2] " of " home[word[2]] ": move the function down, or use a callback")
            }
            for (symbol in excused)
                if (root == "core/node" && !excused[symbol]) complain("remove " symbol " from tests/checks/floors.allowed")
            exit failed
        }' || status=1
}

layers sim hunt explore command shrink report live judge world language
layers tools balance place top audit rebalance plan remote protocol
layers core/node . commands lww clients epoch_vote rebalance moves cluster data base
exit $status
