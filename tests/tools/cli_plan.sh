#!/bin/sh
# cli_plan.sh ORRERY - what `orrery plan` reads, prints and refuses.
set -u
orrery=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0
cd "$work" || exit 2

fail() {
    echo "FAIL: $*" >&2
    failures=$((failures + 1))
}

# prints NAME PART COMMAND...: exit code 0, and PART in the output
prints() {
    name=$1 part=$2
    shift 2
    "$@" > out 2> err || fail "$name: exit code $?: $(cat err)"
    grep -qF -- "$part" out || fail "$name: no '$part' in: $(cat out)"
}

# refuses NAME EXIT_CODE PART_OF_STDERR COMMAND...
refuses() {
    name=$1 code=$2 part=$3
    shift 3
    "$@" > out 2> err < /dev/null
    got=$?
    [ "$got" -eq "$code" ] || fail "$name: exit code $got, not $code"
    grep -qF -- "$part" err || fail "$name: no '$part' in: $(cat err)"
    [ ! -s out ] || fail "$name: prints something on standard output"
}

# the example of the documentation of CLUSTER NODES
cat > nodes << 'END'
07c37dfeb235213a872192d90877d0cd55635b91 127.0.0.1:30004@31004,hostname4 slave e7d1eecce10fd6bb5eb35b9f99a514335d9ba9ca 0 1426238317239 4 connected
67ed2db8d677e59ec4a4cefb06858cf2a1a89fa1 127.0.0.1:30002@31002,hostname2 master - 0 1426238316232 2 connected 5461-10922
292f8b365bb7edb5e285caf0b7e6ddc7265d2f4f 127.0.0.1:30003@31003,hostname3 master - 0 1426238318243 3 connected 10923-16383
6ec23923021cf3ffec47632106199cb7f496ce01 127.0.0.1:30005@31005,hostname5 slave 67ed2db8d677e59ec4a4cefb06858cf2a1a89fa1 0 1426238316232 5 connected
824fe116063bc5fcf9f4ffd895bc17aee7731ac3 127.0.0.1:30006@31006,hostname6 slave 292f8b365bb7edb5e285caf0b7e6ddc7265d2f4f 0 1426238317741 6 connected
e7d1eecce10fd6bb5eb35b9f99a514335d9ba9ca 127.0.0.1:30001@31001,hostname1 myself,master - 0 0 1 connected 0-5460
END

prints 'an even cluster' 'Nothing has to move.' "$orrery" plan nodes
prints 'a new node' '4096 slots move; 4096 have to' "$orrery" plan --add 10.0.0.4:6379 nodes
prints 'the reason' '0-1364       127.0.0.1:30001 -> 10.0.0.4:6379    the target joins' \
    "$orrery" plan --add 10.0.0.4:6379 nodes
prints 'a drained node, by host name' '127.0.0.1:30002   5462   67%' \
    "$orrery" plan --drain hostname2:30002 nodes
prints 'standard input' '"moved_slots":5462' "$orrery" plan --json --drain 67ed < nodes
prints 'weights' '"slots_after":8192' "$orrery" plan --json --weights 67ed=2 - < nodes

# loads: the same figures as a table and in the three forms of CLUSTER SLOT-STATS
awk 'BEGIN { print "slot,keys,bytes"
    for (i = 0; i < 16384; i++) print i "," (i < 5461 ? 20 : 10) "," 1000 }' > table
awk -F, 'NR > 1 { print $1 "\nkey-count\n" $2 "\nmemory-bytes\n" $3 }' table > plain
awk -F, 'NR > 1 { printf "%d) 1) (integer) %d\n   2) 1) \"key-count\"\n      2) (integer) %d\n", NR, $1, $2
    printf "      3) \"memory-bytes\"\n      4) (integer) %d\n", $3 }' table > terminal
awk -F, 'BEGIN { printf "[" } NR > 1 { printf "%s[%d,{\"key-count\":%d,\"memory-bytes\":%d}]", comma, $1, $2, $3
    comma = "," } END { print "]" }' table > json
"$orrery" plan --by keys --loads table nodes > wanted || fail 'loads of a table'
grep -q '127.0.0.1:30001   5461  150%.* 10[0-2]% ' wanted || fail "by keys: $(cat wanted)"
for form in plain terminal json; do
    "$orrery" plan --by keys --loads $form nodes > got 2>&1
    cmp -s wanted got || fail "SLOT-STATS, $form: $(diff wanted got | head -3)"
done
prints 'the threshold' 'Nothing has to move.' \
    "$orrery" plan --by keys --loads table --threshold 60 nodes
sed 's/^7,20,/7,900000,/' table > hot
prints 'a hot slot' 'Slot 7 alone has more load' "$orrery" plan --by keys --loads hot nodes

prints 'large slots are the reason' '"kind":"large_slots"' "$orrery" plan --json --by keys --loads hot nodes
prints 'no room is the reason' '"kind":"no_room"' "$orrery" plan --json --add n:1 --room n:1=1MB --loads table nodes
prints 'no room at all' 'No move would help' "$orrery" plan --add n:1 --room n:1=0 --loads table nodes
prints 'room without sizes' 'slots of unknown size' "$orrery" plan --add n:1 --room n:1=1GB nodes
prints 'a drain without room' '"stuck_slots":5462' "$orrery" plan --json --drain 67ed --room 292f=0,e7d1=0 --loads table nodes

# Lists as people paste them and as servers store them give the same plan.
"$orrery" plan --drain 67ed nodes > wanted
{ echo '127.0.0.1:30001> cluster nodes'; cat nodes; } > prompt
{ printf '%s\n' 'C:\new>redis-cli.exe cluster nodes'; cat nodes; printf '%s\n' 'C:\new>'; } | sed 's/$/\r/' > windows
{ echo 'Defaulted container "cache" out of: cache, exporter'; cat nodes; } > kubectl
{ sed 's/,hostname./,,tls-port=0/' nodes; echo 'vars currentEpoch 6 lastVoteEpoch 0'; } > nodes.conf
awk 'BEGIN { printf "\"" } { printf "%s\\n", $0 } END { print "\"" }' nodes > quoted
for form in prompt windows kubectl nodes.conf quoted; do
    "$orrery" plan --drain 67ed $form 2>&1 | cmp -s wanted - || fail "a list of the form $form"
done
sed 's/ 5461-/\n5461-/' nodes > wrapped
refuses 'a wrapped line' 65 'wrapped:3:1: this is no line' "$orrery" plan wrapped
sed '2s/^.\{30\}//' nodes > clipped
refuses 'a clipped line' 65 'clipped:2:1: this is no line' "$orrery" plan clipped

# with_entry PORT FLAGS: prints the list with one more primary, which has no slots.
with_entry() {
    printf '%040d 127.0.0.1:%d@1 %s - 0 0 0 disconnected\n' 1 "$1" "$2"
    cat nodes
}
with_entry 30002 master,fail > replaced
prints 'an address names the living node' '5462 slots move' "$orrery" plan --drain 127.0.0.1:30002 replaced
with_entry 30002 master > shared
refuses 'an address of two nodes' 64 'names several' "$orrery" plan --drain 127.0.0.1:30002 shared
with_entry 30009 'master,fail?' > suspect
prints 'a suspected node gets nothing' 'Nothing has to move.' "$orrery" plan suspect
prints 'and is named' 'is suspected' "$orrery" plan suspect
refuses 'a drain of a replaced node' 64 'If a replica has taken over' "$orrery" plan --drain 127.0.0.1:30009 suspect
refuses 'a weight for it' 64 'If a replica has taken over' "$orrery" plan --weights 127.0.0.1:30009=0.1 suspect
refuses 'a drain of a replica' 64 'is a replica of 127.0.0.1:30001' "$orrery" plan --drain 127.0.0.1:30004 nodes
prints 'a new node at its address' '4096 slots move' "$orrery" plan --add 127.0.0.1:30009 suspect
sed 's/hostname3 master/&,fail?/' nodes > suspect
prints 'a suspected owner gets no more' '"slots_before":5461,"slots_after":5461' "$orrery" plan --json --drain 67ed suspect

prints 'a weight with a fraction' '"slots_after":3277' "$orrery" plan --json --weights 67ed=0.5 nodes
sed 's/127.0.0.1/::1/' nodes > six
prints 'IPv6 in brackets' '5462 slots move' "$orrery" plan --drain '[::1]:30002' six
sed 's/127.0.0.1/a\x1bb/' nodes > escapes
"$orrery" plan escapes | grep -q "$(printf '\033')" && fail 'an escape code reaches the terminal'

# by_bytes TEXT: plans with a table that begins with TEXT.
by_bytes() {
    printf '%b\n6000,30000\n12000,450000\n' "$1" > sheet
    "$orrery" plan --by bytes --loads sheet nodes 2> err
}
by_bytes 'slot,bytes\n1,2500000' > wanted || fail 'a plain table'
for form in '"Slot","Bytes"\n1,"2,500,000"' 'slot,bytes\n1,2.5E+06' 'Sizes in March\nslot,bytes\n1,2500000.0' '#note\nslot bytes\n1;2500000'; do
    by_bytes "$form" | cmp -s wanted - || fail "a table that begins with $form: $(cat err)"
done
awk 'BEGIN { print "slot,bytes"; for (s = 0; s < 16384; s++) print s "," (s == 6000 ? 5000000 : 1) }' > heavy
prints 'a slot without room is named' 'the first is 6000' "$orrery" plan --drain 67ed --room 292f=1MB,e7d1=1MB --loads heavy nodes
by_bytes 'slot,bytes\n1' > out && fail 'a row without its figure is accepted'
head -c 100000 /dev/zero | tr '\0' a > word
refuses 'one long word' 65 'word:1:' "$orrery" plan --loads word nodes
[ "$(wc -c < err)" -lt 2000 ] || fail 'the message repeats the file'
refuses 'endless loads' 65 'the limit' "$orrery" plan --loads /dev/zero nodes
"$orrery" plan < /dev/zero 2>&1 | grep -q 'the limit' || fail 'an endless list'

refuses 'no such file' 66 'nowhere' "$orrery" plan nowhere
refuses 'a mistyped address' 66 'neither an address' "$orrery" plan 127.0.0.1:7001x
refuses 'an empty file' 65 'there is no primary' "$orrery" plan
refuses 'another file' 65 'table:1:1: this is no line of CLUSTER NODES' "$orrery" plan table
refuses 'an unknown node' 64 "there is no primary 'x1'" "$orrery" plan --drain x1 nodes
refuses 'all nodes drained' 64 'no node is left' "$orrery" plan --drain 67ed,292f,e7d1 nodes
refuses 'a goal without figures' 64 'needs --loads' "$orrery" plan --by bytes nodes
refuses 'an unknown goal' 64 "not 'size'" "$orrery" plan --by size nodes
head -5000 table > part
refuses 'a node without figures' 64 'has no slot of' "$orrery" plan --by keys --loads part nodes
echo 7,1,1 >> table
refuses 'a slot that is listed twice' 65 "table:16386:1: '7' is a slot that is listed twice" \
    "$orrery" plan --by keys --loads table nodes
sed 's/ 0-5460/ 0-5461/' nodes > twice
refuses 'two owners' 65 'twice:6:1: slot 5461 has two owners' "$orrery" plan twice
sed 's/myself,master/master,fail/' nodes > failed
refuses 'a failed owner' 65 'has failed and owns slots' "$orrery" plan failed

exit $((failures != 0))
