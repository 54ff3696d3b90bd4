#!/usr/bin/env bash
# The library has the ABI of each release with the same soname. tests/releases lists the releases and their commits.
# Only headers are compiled: abidiff compares libraries that have a pointer to each public function and type.
#   tests/checks/abi.sh BUILD       exits with 77 if abidiff or the history is missing
#   tests/checks/abi.sh --release   lists HEAD as the release of the present version
set -euo pipefail
build=$(realpath -m -- "$1")
cd "$(dirname "$0")/../.."
if [ "$1" = --release ]; then
    version=$(sed -n "s/^  version: '\([^']*\)'.*/\1/p" meson.build)
    sed -i "/^$version /d" tests/releases
    echo "$version $(git rev-parse --short HEAD)" | tee -a tests/releases
    exit
fi
command -v abidiff >/dev/null || { echo "SKIP: abidiff is not installed"; exit 77; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
status=0
complain() { printf '%s\n' "$*"; status=1; }
soname_of() { sed -n "s/.*soversion: '\([^']*\)'.*/\1/p" "$1/core/meson.build"; }

# describe TREE NAME: writes NAME.functions and NAME.so for the headers that are installed
describe() {
    local to=$work/$2 headers
    mapfile -t headers < <(grep -oE '\w+\.h\b' "$1/core/include/orrery/meson.build" | sed "s|^|$1/core/include/orrery/|")
    cat "${headers[@]}" | grep -Pzo '(?m)^ORR_API\b[^(;]*?\K\borr_\w+(?=\()' | tr '\0' '\n' | sort -u >"$to.functions"
    {
        printf '#include <orrery/%s>\n' "${headers[@]##*/}"
        sed 's/.*/__typeof__(&) *function_&;/' "$to.functions"
        sed -nE 's/^\} (Orr\w+);.*/\1 *type_\1;/p' "${headers[@]}"
    } >"$to.c"
    gcc -std=c11 -g -shared -fPIC -I "$1/core/include" "$to.c" -o "$to.so"
}
is_compatible() { abidiff --no-added-syms "$work/$1.so" "$work/$2.so" >"$work/report"; }

describe . now
missing=$(nm -D --defined-only "$build/core/liborrery.so" | awk '{ print $3 }' | sort | comm -23 "$work/now.functions" -)
[ -z "$missing" ] || complain "the library does not export: $missing"
while read -r version commit; do
    git cat-file -e "$commit^{commit}" 2>/dev/null || { echo "SKIP: $commit is not in the history here"; exit $((status ? 1 : 77)); }
    git archive --prefix "$version/" "$commit" core/include core/meson.build | tar x -C "$work"
    describe "$work/$version" "$version"
    missing=$(comm -23 "$work/$version.functions" "$work/now.functions")
    # 0.2.0 was released without the detector's functions for leases. Its own list holds all that it kept.
    [ "$version" != 0.1.0 ] || missing=$(sed '/^orr_detector_/d' <<<"$missing")
    [ -z "$missing" ] || complain "programs of $version no longer compile without: $missing"
    if [ "$(soname_of "$work/$version")" = "$(soname_of .)" ] && ! is_compatible "$version" now; then
        head -30 "$work/report"
        complain "the ABI differs from that of $version: undo that, or raise the version and the soversion in core/meson.build"
    fi
done <tests/releases

# Programs built against 0.1.0 crash with the library of 0.2.0, so the comparison must see a change there.
! is_compatible 0.1.0 0.2.0 && grep -q 'type size changed' "$work/report" || complain "abidiff misses a known break"
exit $status
