#!/usr/bin/env bash
# Lints the files that were added after release 0.2.0: C with clang-tidy, and Python outside tests/ with mypy.
# Every warning is an error. A moved file keeps its age. Exits with 77 if the history is missing.
#   tests/checks/lint.sh BUILD [PATH...]     BUILD is configured with tests; without a path, all new files are linted
#   ORR_LINT_STEPS=N                         states that the static analyzer visits in one function (225000, as in clang)
set -uo pipefail
build=$(realpath "$1")
shift
cd "$(dirname "$0")/../.." || exit 2
release=5a935d6
git cat-file -e "$release^{commit}" 2>/dev/null || { echo "SKIP: $release is not in the history here"; exit 77; }

# Renames are followed commit by commit, so a file stays old however much it changes after a move.
old_files() {
    {
        git ls-tree -r --name-only $release
        git log --reverse --topo-order --format= --name-status -M -l0 --diff-filter=R $release..HEAD
        git diff --name-status -M -l0 --diff-filter=R HEAD
    } | awk -F '\t' 'NF == 1 { old[$1] } NF == 3 && $2 in old { delete old[$2]; old[$3] }
        END { for (path in old) print path }'
}
new_files() { git ls-files --cached --others --exclude-standard -- "$@" | grep -vxFf <(old_files; git ls-files --deleted) || true; }

status=0
# clang-tidy knows neither these options of gcc nor precompiled headers.
mkdir -p "$build/lint"
sed -E 's/ -(mstringop-strategy|fzero-init-padding-bits)=[a-z]*//g; s/ -fpch-preprocess//; s/ -include glib_pch.h//
    s/ -include-pch [^ ]*//' "$build/compile_commands.json" >"$build/lint/compile_commands.json" || exit 2
# The build has no benchmarks, so clang-tidy guesses their options and needs these folders.
folders=()
for folder in . sim sim/*/ tools config; do folders+=("--extra-arg=-idirafter$PWD/$folder"); done
for word in -Xclang -analyzer-config -Xclang "max-nodes=${ORR_LINT_STEPS:-225000}"; do budget+=("--extra-arg=$word"); done
# The analyzer does not know the va_start of C23, so it is given the older one.
# Each new header is linted by itself, so the old headers that a new file includes stay out.
new_files "$@" | sed '/\.[ch]$/!d' | xargs -r -d '\n' -n 1 -P "${ORR_LINT_JOBS:-$(nproc)}" \
    clang-tidy-22 -p "$build/lint" --quiet --warnings-as-errors='*' --header-filter='^$' \
    --extra-arg=-w --extra-arg=-D__builtin_c23_va_start=__builtin_va_start \
    "${folders[@]}" "${budget[@]}" 2>&1 | sed '/ warnings* generated\.$/d; / Processing file /d' || status=1
new_files "$@" | sed '/\.py$/!d; /^tests\//d' | MYPYPATH=tests xargs -r -d '\n' -n 1 \
    mypy --strict --allow-untyped-calls --follow-imports=silent --ignore-missing-imports --no-error-summary \
    --cache-dir "$build/mypy" || status=1
exit $status
