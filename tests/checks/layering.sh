#!/usr/bin/env bash
# The rule of the tree: sim -> tools -> cli -> core <- live; the core knows nobody, and does no I/O.
#   tests/checks/layering.sh BUILD_DIR
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
library=$1/core/liborrery.a
status=0
complain() { printf '%s\n' "$*"; status=1; }

# What the core may call: GLib without I/O, time and threads; memory and strings; libm.
allowed='^(g_[a-z0-9_]+|mem(cpy|move|set|cmp|chr|mem)|str(cpy|len|cmp|ncmp|chr|rchr|str|tod|nlen)|__(memcpy|memset|memmove|strcpy|strcat|snprintf|vsnprintf|sprintf)_chk|__stack_chk_fail|__[a-z]+[dt]i[0-9]|__cpu_(features2|model|indicator_init)|_GLOBAL_OFFSET_TABLE_|abort|bcmp|l?round[fl]?|l{0,2}rint[fl]?|(f?abs|floor|ceil|log|log2|log10|log1p|exp|exp2|expm1|pow|sqrt|cbrt|trunc|fmod|ldexp|frexp)[fl]?)$'
forbidden='^g_(file|io|dir|get_(current|real|monotonic|environ|user|host|tmp|home|prgname|application|cur)|getenv|setenv|unsetenv|listenv|open|fopen|creat|read|write|remove|unlink|mkdir|rmdir|rename|stat|lstat|access|chdir|chmod|spawn|thread|mutex|rec_mutex|rw_lock|cond|usleep|main|source|timeout|idle|date_time|timer|time_|random|rand|log|print|printerr|message|socket|unix|mapped|bookmark|key_file_load_from|async_queue)'
undefined=$(nm -u "$library" | awk '$1 == "U" {print $2}' | sort -u)
defined=$(nm --defined-only "$library" | awk 'NF == 3 {print $3}' | sort -u)
outside=$(comm -23 <(echo "$undefined") <(echo "$defined"))
while read -r symbol; do
    [ -z "$symbol" ] && continue
    if ! grep -qE "$allowed" <<<"$symbol"; then
        complain "core calls $symbol, which is neither GLib, memory, strings nor libm"
    elif grep -qE "$forbidden" <<<"$symbol" &&
        ! grep -qE '^g_(return_if_fail_warning|log_structured_standard)$' <<<"$symbol"; then
        complain "core calls $symbol: I/O, time, threads or chance"
    fi
done <<<"$outside"

# Exported names are ours, and so is what files of the library share: an embedder who links the
# static library may have an md5_of() too.
while read -r symbol; do
    [[ ${symbol,,} == orr_* ]] || complain "liborrery.a defines $symbol for all to see"
done < <(nm --defined-only "$library" 2>/dev/null | awk '$2 ~ /^[A-TV-Z]$/ {print $3}' | sort -u)
while read -r symbol; do
    [[ $symbol == orr_* ]] || complain "liborrery.so exports $symbol"
done < <(nm -D --defined-only "$1"/core/liborrery.so | awk '{print $3}' | grep -vE '^_(init|fini)$')

# Only orrery-balance links GSL, which is under GPL-3.
for program in "$1"/orrery "$1"/orreryd; do
    [ -e "$program" ] || continue
    { objdump -p "$program"; nm "$program"; } | grep -E 'NEEDED +libgsl| gsl_' && complain "$program links GSL"
done

# Includes point one way.
includes() { git grep --untracked -nE "$1" -- "$2" | grep -v '^tests/'; }
includes '#include [<"](sim|live|config|bench|cli|tools)/' core && complain "core includes a host"
includes '#include [<"](\.\./)*live/' sim && complain "sim includes live"
includes '#include [<"](\.\./)*(sim|tools|cli)/' live && complain "live includes a part of orrery"
includes '#include [<"](\.\./)*(sim|live|tools|cli)/' config && complain "config includes a host"
includes '#include [<"](\.\./)*(sim|live)/' tools && complain "tools include a host"
includes '#include [<"](\.\./)*(sim|live|tools)/' cli && complain "cli includes one of its users"
# The simulator may run tools/protocol, which has no I/O. Only sim/live connects to servers.
includes "#include [<\"](.*/)?(tools|$(cd tools && printf '%s|' */ | tr -d /)commands\.h)[/\"]" sim |
    grep -vE '"protocol/|^sim/live/.*"remote/' && complain "sim includes a tool"
includes '#include <(stdio|unistd|time|poll|netdb|sys/|openssl/)|#include "cli/' tools/protocol &&
    complain "tools/protocol includes what does I/O or tells the time"
includes '#include <glib' core/include && complain "a public header shows GLib"
includes '#include <(gsl/|yaml\.h|stdio\.h|unistd\.h|sys/|time\.h|pthread\.h|arpa/|netinet/)' core &&
    complain "core includes what does I/O, tells the time, or is GPL"
git grep --untracked -nE '(^|[^a-z])(static [a-z].*= *[0-9]+;$)' -- 'core/*.c' | grep -vE 'const|inline|#' &&
    complain "core has state outside of its objects"
# A committed link named build-tools would replace the folder of that name in other clones.
git ls-files -- 'build*' | grep . && complain "files of a build are committed"
exit $status
