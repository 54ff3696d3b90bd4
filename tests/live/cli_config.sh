#!/usr/bin/env bash
# What orreryd says of configurations that are wrong: each tests/live/bad-configs/*.yaml has its
# .expected; and of wrong words on the command line. A second.
#   tests/live/cli_config.sh ORRERYD [--update]
set -u
orreryd=$(realpath "$1")
cd "$(dirname "$0")/bad-configs" || exit 1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
bad() { printf 'FAIL %s\n' "$*"; failed=1; }

for file in *.yaml; do
    timeout 5 "$orreryd" "$file" >"$work/out" 2>&1
    status=$?
    [ "$status" -eq 65 ] || bad "$file: exit code $status, not 65"
    if [ "${2:-}" = --update ]; then cp "$work/out" "$file.expected"; fi
    diff "$file.expected" "$work/out" || bad "$file: not what is expected"
done

# refuses WORDS-OF-THE-MESSAGE WORD...: on the command line; exit code 64.
refuses() {
    local wanted=$1 status
    shift
    timeout 5 "$orreryd" "$@" >"$work/out" 2>&1
    status=$?
    [ "$status" -eq 64 ] || bad "$*: exit code $status, not 64"
    grep -qF -- "$wanted" "$work/out" || { bad "$*: says nothing of '$wanted'"; cat "$work/out"; }
}
refuses 'command line:1:1: there is no key `prot`; did you mean `port`?' --prot 7001
refuses 'command line:1:8: `x` is not a port' --port x
refuses '`--port` wants a value' --dir . --port
refuses '`--port` takes one value' --port 1 2
refuses '`-p` follows no --key' -p 7001
refuses 'command line:1:8: `x` is not a port' --port=x
refuses '`--port` takes one value' --port=1 2
refuses 'is none of primary, replica, witness' --role master
refuses '`tls-port` wants a `tls-key-file`' --tls-port 7001 --tls-cert-file x
refuses 'port 60000 and 10000 is no bus port' --port 60000
refuses 'nobody could connect' --port 0
refuses 'there is no key `maxmemry`; did you mean `maxmemory`?' --explain maxmemry
refuses '`10.0.0.9` is not written as 10.0.0.1:7001' --seeds 10.0.0.1:7001,10.0.0.9 # a list by commas
# of a long command line what stands around the mistake, in one line of a terminal
refuses '     1 | ...0.0.4:7001 10.0.0.5:7001 10.0.0.6:7001 --prt 7 --dir ' \
    --seeds 10.0.0.{1..6}:7001 --prt 7 --dir /var/lib/orrery/7001 --cluster main --shard a --role replica
grep -qE '^       \| {43}\^~~~~$' "$work/out" && ! grep -q '.\{104\}' "$work/out" || bad "a long line: $(cat "$work/out")"
printf 'short\n' >"$work/key"
refuses 'is shorter than 16 characters' --bus-key-file "$work/key"
timeout 5 "$orreryd" "$work/none.yaml" 2>"$work/out"
[ $? -eq 66 ] || bad "a file that is not there: no exit code 66"

# What is listed is documented: by name, and by Redis's name.
keys=$("$orreryd" --help | grep -oE '^  --[a-z0-9-]+' | tr -d ' -' | wc -l)
[ "$("$orreryd" --explain | grep -cE '^[a-z0-9-]+(, [a-z0-9-]+)?$')" -eq "$keys" ] || bad "--explain and --help list different keys"
while read -r key; do
    "$orreryd" --explain "$key" >/dev/null || bad "--explain $key"
done < <("$orreryd" --explain | grep -oE '^[a-z0-9-]+(, [a-z0-9-]+)?$' | tr ',' '\n' | tr -d ' ')

# Each line of a redis.conf is explained, and what is advised is taken, all at once: what is wrong then is
# only that there is no port.
"$orreryd" ../redis.lines >"$work/said" 2>&1
lines=$(grep -vc '^#' ../redis.lines)
told=$(grep -c 'this is a line of a redis.conf' "$work/said")
[ "$told" -eq "$lines" ] || bad "of $lines lines of a redis.conf $told are explained"
sed -n 's/.*orreryd reads YAML: `\(.*\)`$/\1/p' "$work/said" >"$work/new.yaml"
timeout 5 "$orreryd" "$work/new.yaml" --port 0 >"$work/out" 2>&1
[ "$(grep -c '^[^ ].*:[0-9]*:[0-9]*: ' "$work/out")" -eq 1 ] && grep -q 'nobody could connect' "$work/out" ||
    bad "what is advised is refused: $(cat "$work/out")"

# --translate writes a private file that a node accepts, and never replaces one.
translate() { rm -f "$work/new.yaml"; "$orreryd" --translate "$1" "$work/new.yaml" >"$work/out" 2>&1; }
{ grep -v ^include ../redis.lines; printf '%s\n' '  requirepass "horse b\xc3\xa4ttery \"#"' 'maxmemory 1GB'; } >"$work/redis.conf"
translate "$work/redis.conf" || bad "--translate: $(cat "$work/out")"
for line in 'requirepass: "horse bättery \"#"' 'maxmemory: 1gb'; do
    grep -qxF "$line" "$work/new.yaml" || bad "the translation lacks $line"
done
[ "$(stat -c %a "$work/new.yaml")" = 600 ] || bad "others can read the translation"
refuses 'nobody could connect' "$work/new.yaml" --port 0
refuses 'File exists' --translate "$work/redis.conf" "$work/new.yaml"
refuses 'usage: orreryd --translate' --translate "$work/redis.conf"

# A line that protects the node is never dropped, and no message shows a secret.
for line in 'requirepass "\x00horse"' 'requirepas horse' 'requirepass: horse' 'user default on >horse ~* +@all' \
    'aclfile users.acl' 'include more.conf' $'bind 10.0.0.1\nprotected-mode yes'; do
    printf 'port 0\n%s\n' "$line" >"$work/redis.conf"
    ! translate "$work/redis.conf" && [ ! -e "$work/new.yaml" ] || bad "translated without $line"
    "$orreryd" "$work/redis.conf" >>"$work/out" 2>&1
    ! grep -E 'horse|leave it out' "$work/out" || bad "$line is shown, or advised away"
done
for text in 'requirepass "a horse"' 'masterauth horse' 'tls-key-file-pass horse' 'require-pass: horse' 'requirepass:horse' \
    'requirepass: *horse' $'bus-key:\n  a horse' '{"prt": 1, "requirepass": "horse"}'; do
    echo "$text" >"$work/secret"
    ! "$orreryd" "$work/secret" --port 0 2>&1 | grep horse || bad "the secret of $text is shown"
done
refuses 'is not a port' --port x --requirepass 'a --horse' --bus-key=horse --masterauth a horse '--primaryauth horse'
! grep horse "$work/out" || bad "a secret of the command line is shown"

refuses 'nobody could connect' --port 0 --failover TRUE --tls-cluster False --appendonly True --activedefrag NO \
    --tls-auth-clients false --appendfsync No
refuses 'is larger than 65536 bytes' --bus-key-file /dev/zero
"$orreryd" /dev/zero 2>&1 | grep -q 'is larger than 1048576 bytes' || bad "an endless file is not refused"
exit $failed
