#!/usr/bin/env bash
# What `meson install` puts where, and that the installed program finds its files from any folder, also when the
# installation was moved. Takes a finished build with simulator and server, and builds nothing.
#   tests/checks/install.sh BUILD
set -uo pipefail
build=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset ORRERY_SCENARIOS ORRERY_PLOTS
status=0
complain() { printf '%s\n' "$*"; status=1; }

DESTDIR=$work/staged meson install -C "$build" --no-rebuild >"$work/log" 2>&1 || { cat "$work/log"; exit 1; }
prefix=$(meson introspect "$build" --buildoptions | python3 -c '
import json, sys
print(next(o["value"] for o in json.load(sys.stdin) if o["name"] == "prefix"))')
mkdir "$work/moved" "$work/else where"
mv "$work/staged$prefix" "$work/moved/orrery"
installed=$work/moved/orrery
cd "$work/else where" || exit 1

for file in bin/orrery bin/orreryd libexec/orrery/orrery-balance libexec/orrery/orrery-monitor lib/pkgconfig/orrery.pc \
    lib/pkgconfig/orrery-{sim,host}.pc include/orrery/{app,sim,host}.h lib/liborrery-{sim.so,host.so,main.a} \
    lib/cmake/orrery/orreryConfig.cmake lib/cmake/orrery/orreryConfigVersion.cmake lib/systemd/system/orreryd@.service \
    lib/sysusers.d/orrery.conf share/orrery/scenarios/first-steps.yaml share/orrery/scenarios/found/host-asleep.yaml \
    share/orrery/plots/draw share/bash-completion/completions/orrery share/zsh/site-functions/_orrery \
    share/fish/vendor_completions.d/orrery.fish share/doc/orrery/examples/7001.yaml; do
    [ -s "$installed/$file" ] || complain "$file is not installed"
done
if command -v scdoc >/dev/null; then
    for page in man1/orrery.1 man1/orreryd.1 man5/orrery-scenario.5; do
        [ -s "$installed/share/man/$page" ] || complain "$page is not installed"
    done
fi
[ ! -e "$installed/bin/orrery-sources" ] || complain "the path of the sources is installed"
grep -q "^ExecStart=$prefix/bin/orreryd /etc" "$installed/lib/systemd/system/orreryd@.service" ||
    complain "the unit does not start the installed server"

# expect CODE PATTERN ARGUMENTS...: exit code and a line of the output of the installed program
expect() {
    local code=$1 pattern=$2 got
    shift 2
    "$installed/bin/orrery" "$@" >"$work/out" 2>&1 </dev/null
    got=$?
    [ "$got" -eq "$code" ] && grep -qE -- "$pattern" "$work/out" ||
        { complain "orrery $*: exit $got, wanted $code and /$pattern/:"; head -20 "$work/out"; }
}
expect 0 "share/orrery/scenarios/first-steps.yaml" run first-steps
expect 0 "^$installed/share/orrery/scenarios/found/host-asleep.yaml: fine" check host-asleep
expect 0 '^  first-steps +a cluster without failover' scenarios

# `orrery balance` finds its program and the scripts of its pictures, and says what is missing.
small=(balance --no-time --seeds 2 --keys 1000 --algorithms ring)
expect 0 '^ring ' "${small[@]}"
! command -v gnuplot >/dev/null || expect 0 'CSV files and [1-9][0-9]* pictures' "${small[@]}" -o "$work/pictures"
chmod a-x "$installed/libexec/orrery/orrery-balance"
expect 74 "cannot start $installed/libexec/orrery/orrery-balance: Permission denied" "${small[@]}"
rm "$installed/libexec/orrery/orrery-balance"
expect 66 "there is no program $installed/libexec/orrery/orrery-balance. .*-Dbalance=true" "${small[@]}"
expect 0 '^Usage: orrery balance' balance --help

# A program from a build directory uses the scenarios of its sources.
"$build/orrery" check first-steps >"$work/out" 2>&1 || { complain "not found from a build:"; cat "$work/out"; }

# The completion of bash offers commands, options and scenarios.
PATH=$installed/bin:$PATH bash -c '
    . "$1"/share/bash-completion/completions/orrery
    complete_words() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _orrery; printf "%s\n" "${COMPREPLY[@]}"; }
    complete_words orrery sce; complete_words orrery run --ver; complete_words orrery run first-st
' - "$installed" >"$work/out" 2>&1
[ "$(tr '\n' ' ' <"$work/out")" = "scenarios --verbose first-steps " ] ||
    { complain "completion of bash:"; cat "$work/out"; }
exit $status
