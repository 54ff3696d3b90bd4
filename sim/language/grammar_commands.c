/* What can be done to a cluster at a time: commands, and what may stand behind them. */
#include "grammar.h"

#define LINK "<who:target> <direction:arrow> <whom:target>"
#define FATE                                                                                   \
    "[(<disk=- | losing unsynced | losing data | losing disk | - | losing id"                  \
    " | losing config | losing raft"                                                           \
    " | taking a backup | restoring the backup | secretly restoring the backup>"               \
    " | <disk=- | - | - | - | tearing> [at byte (<byte:count> | <byte=seed>)])]"               \
    " [restart after <restart:dist>]"
#define C SIM_CONTEXT_COMMAND
#define M SIM_CONTEXT_MODIFIER

const SimRow sim_grammar_commands[] = {
    /* the network */
    {SIM_COMMAND_PARTITION_RANDOM, C,
     "partition [random] <choice=halves | majorities-ring | bridge | one node>",
     "Cuts the network in a random way: into two halves; into a ring in which every node sees "
     "a majority, and no two see the same; into two halves that one node sees both; or one "
     "node from all others",
     "partition random halves", 0, NULL},
    {SIM_COMMAND_PARTITION, C, "partition <sides:sides>",
     "Blocks all messages between the sides. Nodes that are on no side reach everybody",
     "partition n1 n2 | n3..n5", 0, NULL},
    {SIM_COMMAND_ISOLATE, C,
     "isolate <who:target> [(<clients!with its clients> | <clients!with their clients>)]",
     "Blocks all messages between these nodes and all others. The isolated nodes reach each "
     "other. Their clients are cut off from them unless `with its clients` is said",
     "isolate n2 with its clients", 0, NULL},
    {SIM_COMMAND_CUT_INBOUND, C, "cut inbound of <who:target> [from <whom:target>]",
     "These nodes receive nothing from nodes or clients, but can send", "cut inbound of n1", 0,
     NULL},
    {SIM_COMMAND_CUT_OUTBOUND, C, "cut outbound of <who:target> [to <whom:target>]",
     "These nodes can receive, but nothing that they send arrives", "cut outbound of n1 to n2",
     0, NULL},
    {SIM_COMMAND_CUT, C, "cut " LINK, "Blocks messages in one direction (->) or both (<->)",
     "cut n3 -> n4", 0, NULL},
    {SIM_COMMAND_HOLD, C, "hold " LINK,
     "Delays messages until they are released, then delivers them in order", "hold n1 -> n2", 0,
     NULL},
    {SIM_COMMAND_RELEASE, C, "release <action:action>",
     "Delivers the messages that the `hold` of this name delays", "release jam", 0, NULL},
    {SIM_COMMAND_DROP, C, "drop " LINK " [<message:message>] <amount:percent>",
     "Drops this share of the messages between nodes for good, also on TCP connections",
     "drop leader -> any append 30%", 0, NULL},
    {SIM_COMMAND_LOSS, C, "loss " LINK " <amount:percent>",
     "Drops this share of packets from now on: datagrams are lost, TCP sends the data again",
     "loss east <-> west 2%", 0, NULL},
    {SIM_COMMAND_CORRUPT, C, "corrupt " LINK " <amount:percent>",
     "Flips a bit in this share of the messages", "corrupt n2 -> any 0.5%", 0, NULL},
    {SIM_COMMAND_DUPLICATE, C, "duplicate " LINK " <amount:percent>",
     "Delivers this share of the messages twice", "duplicate n1 <-> n2 10%", 0, NULL},
    {SIM_COMMAND_REORDER, C, "reorder " LINK " <amount:percent>",
     "Delays this share of the datagrams, so that later ones overtake them",
     "reorder n1 -> n2 5%", 0, NULL},
    {SIM_COMMAND_LATENCY, C, "latency " LINK " <dist:dist>",
     "Sets the latency in one direction from now on", "latency east <-> west normal 200ms 20ms",
     0, NULL},
    {SIM_COMMAND_BANDWIDTH, C, "bandwidth " LINK " <amount:bandwidth>",
     "Limits the bandwidth from now on", "bandwidth n1 -> n2 10Mbit", 0, NULL},
    {SIM_COMMAND_FLAP, C, "flap " LINK " down <dist:dist>",
     "Cuts the link, and restores it after this time", "flap n4 <-> n5 down 300ms", 0, NULL},
    {SIM_COMMAND_SWIZZLE, C, "swizzle <who:target> [over <dist:dist>]",
     "Cuts off a random subset of these nodes one by one, then restores them one by one in "
     "another order. This takes 10 s unless `over` says otherwise",
     "swizzle n1..n5 over 20s", 0, NULL},
    {SIM_COMMAND_HEAL, C, "heal (<choice=all> | <action:action>)",
     "Ends the fault of this name, or all network faults", "heal split", 0, NULL},

    /* nodes */
    {SIM_COMMAND_KILL, C, "kill <who:target> " FATE,
     "Kills the process, as SIGKILL does. Its host lives and refuses connections. All written "
     "data is kept, except what is lost by `losing`: `unsynced`: data not synced yet, as in a "
     "power cut; `data`: log and snapshot, so the node is still the same member and knows its "
     "epochs and votes; `disk`: everything, so it returns empty under its old id, as with "
     "`node-id`; `id`: the same, but it returns as a new node at its old address; "
     "`config`: only its list of the other nodes and their slots; `raft`: only its Raft log. "
     "`tearing`: "
     "as `unsynced`, but part of the last write is there. `taking a backup` loses nothing, and "
     "copies the directory. `restoring the backup` replaces the directory "
     "by the last such copy, or else empties it. With `secretly` the node does not notice "
     "that, and loses its Raft log",
     "kill leader losing unsynced restart after 4s", 0, NULL},
    {SIM_COMMAND_POWER_OFF, C, "power off <who:target> " FATE,
     "Switches the host off: it does not answer, and data not synced yet is lost. `losing` and "
     "`tearing` lose more, as for `kill`",
     "power off n2 tearing at byte seed restart after 1s", 0, NULL},
    {SIM_COMMAND_RESTART, C,
     "restart <who:target> [with replica-of <whom:target>] [with <settings:settings>]",
     "Starts the process again, and stops it first if it runs. `replica-of` sets this key in "
     "its configuration",
     "restart n1 with replica-of n1", 0, NULL},
    {SIM_COMMAND_START, C,
     "start <who:target> [with replica-of <whom:target>] [with <settings:settings>]",
     "Starts a process that does not run", "start n1 with unsafe-promotion=yes", 0, NULL},
    {SIM_COMMAND_STOP, C,
     "stop <who:target> [<choice=gracefully>] [restart after <restart:dist>]",
     "Stops the process cleanly, with everything synced. With `gracefully` a primary first "
     "hands over to a replica, as orreryd does on SIGTERM",
     "stop n3 gracefully", 0, NULL},
    {SIM_COMMAND_PAUSE, C, "pause <who:target> [<choice=- | asleep>]",
     "Suspends the process, as a long garbage collection does. `asleep`: suspends its whole "
     "host, which then loses datagrams",
     "pause n2 asleep", 0, NULL},
    {SIM_COMMAND_SLOW, C, "slow <who:target> [cpu <amount:factor>] [disk <amount2:factor>]",
     "Makes processing (cpu) or syncs (disk) take so many times longer",
     "slow n3 disk x20 cpu x4", 0, NULL},
    {SIM_COMMAND_JOIN, C, "join <who:target> [in <of:target>] [as replica of <whom:shard>]",
     "Starts a spare node and introduces it to the cluster", "join n10 in zone west", 0, NULL},
    {SIM_COMMAND_LEAVE, C, "leave <who:target>",
     "Stops these nodes, and makes all others forget them. A primary or a member of lww hands "
     "over first, and stays if the others may lack its writes",
     "leave n9", 0, NULL},
    {SIM_COMMAND_MOVE_ADDRESS, C,
     "(move | rebind) <who:target> to (address of <whom:target> | <choice=a new address>)",
     "Gives the node an unused address, or that of another node", "rebind n4 to address of n6",
     0, NULL},
    {SIM_COMMAND_CRASH_AT, C,
     "crash <who:target> at <text:name> [restart after <restart:dist>]",
     "Kills the node at its next decision of this kind, before any effect of the decision",
     "crash n1 at voted", 0, NULL},

    /* disks */
    {SIM_COMMAND_DISK_FULL, C, "disk full <who:target> [<choice=- | at snapshots>]",
     "Every write fails because the disk is full. `at snapshots`: it lacks the room only for "
     "these, so a node cannot replace a log that has failed",
     "disk full n1 at snapshots", 0, NULL},
    {SIM_COMMAND_DISK_ERRORS, C, "disk errors <who:target> <amount:percent>",
     "This share of writes and syncs fails", "disk errors n1 5%", 0, NULL},
    {SIM_COMMAND_DISK_SLOW, C, "disk slow <who:target> sync <dist:dist>",
     "Sets the duration of a sync from now on", "disk slow n1 sync exp 50ms", 0, NULL},
    {SIM_COMMAND_FSYNC_LIES, C, "fsync lies <who:target>",
     "Syncs report success, but sync nothing. A later power cut loses the data",
     "fsync lies n1", 0, NULL},
    {SIM_COMMAND_TEAR_NEXT, C,
     "tear <who:target> next [<files=state | config | log | snapshot | any>] write at byte "
     "(<byte:count> | <byte=seed>) [restart after <restart:dist>]",
     "Cuts the power during the next such write, so that only its first bytes are on the disk",
     "tear n3 next state write at byte 17 restart after 1s", 0, NULL},

    /* clocks */
    {SIM_COMMAND_CLOCK_JUMP, C,
     "clock <who:target> [<choice=- | wall | mono>] jump <dist:step>",
     "Steps the wall clock, the monotonic clock, or both if neither is named. With `for` the "
     "wall clock is corrected after that time",
     "clock n4 wall jump -3600s", 0, NULL},
    {SIM_COMMAND_CLOCK_DRIFT, C,
     "clock <who:target> [<choice=- | wall | mono>] drift <amount:ppm>",
     "Changes the speed of the clock from now on", "clock n4 drift -400ppm", 0, NULL},

    /* operators and clients */
    {SIM_COMMAND_FAILOVER, C, "failover <who:target> [<choice=- | force | takeover>]",
     "An operator makes this replica primary: with the consent of the old primary; without it "
     "(`force`); or without any vote (`takeover`)",
     "failover n4 takeover", 0, NULL},
    {SIM_COMMAND_BUMP_EPOCH, C, "bump-epoch <who:target>",
     "An operator gives this primary the highest epoch, without a vote", "bump-epoch n1", 0,
     NULL},
    {SIM_COMMAND_FORGET, C, "forget <whom:target> on <who:target>",
     "An operator makes these nodes forget a member", "forget n6 on n1..n5", 0, NULL},
    {SIM_COMMAND_FORGET_OLD, C, "forget old ids on <who:target> [<choice=accepting loss>]",
     "An operator makes these nodes forget the ids that `losing id` or CLUSTER RESET HARD has "
     "ended. `accepting loss` "
     "gives them up with CLUSTER FORGET-LOST, together with the nodes that `leave` has stopped",
     "forget old ids on any", 0, NULL},
    {SIM_COMMAND_ADOPT_SLOTS, C, "adopt orphaned slots on <who:target>",
     "An operator gives this primary the slots of shards that have no member left, without "
     "their "
     "keys, with CLUSTER DELSLOTSRANGE and ADDSLOTSRANGE",
     "adopt orphaned slots on n1", 0, NULL},
    {SIM_COMMAND_MEET, C, "meet <whom:target> via <who:target>",
     "An operator introduces a node to a member", "meet n6 via n1", 0, NULL},
    {SIM_COMMAND_ADMIN, C, "admin <who:target> <text:command>",
     "An operator sends this command to the node, as redis-cli would. The report lists refused "
     "commands; `no command is refused` makes them a failure",
     "admin n2 CLUSTER REPLICATE n1", 0, NULL},
    {SIM_COMMAND_RATE, C, "rate <who:target> <amount:rate>",
     "Changes the request rate of these clients from now on", "rate clients in east 5000/s", 0,
     NULL},
    {SIM_COMMAND_DELETE, C, "delete key <text:name>", "A client deletes this key",
     "delete key hot", 0, NULL},
    {SIM_COMMAND_STORE_REFUSES, C, "store <name:store> refuses [<amount:percent>]",
     "The backing store refuses all fetches, or this share of them", "store db refuses 50%", 0,
     NULL},
    {SIM_COMMAND_STORE_LATENCY, C, "store <name:store> latency <dist:dist>",
     "Sets the duration of a fetch from this backing store from now on",
     "store db latency exp 2s", 0, NULL},
    {SIM_COMMAND_EXPECT, C, "expect <text:check>",
     "Checks at this time whether a state holds, or whether a number is within its bound so "
     "far",
     "expect exactly one primary of shard a", 0, NULL},
    {SIM_COMMAND_WARM, C,
     "warm <who:target> [with <count:count> keys] [at <amount:rate>] [<choice!and roll back>]",
     "`orrery warm` loads the keys of this fleet, or its most popular ones, and may then take "
     "them back. With `for` the tool is killed after that time, and the next `warm` of the "
     "fleet resumes. Only the data model knows of these writes; checks of single keys do not",
     "warm kv with 1000 keys at 500/s", 0, NULL},
    {SIM_COMMAND_MIGRATE, C,
     "migrate slots <slot:slots> from <who:target> to <whom:target> "
     "[<choice!without migrating>]",
     "An operator's tool moves slots with their keys between the shards in which two nodes "
     "began, step by "
     "step as `orrery rebalance --method keys`. If a step fails, it starts again with that "
     "slot. "
     "With `for` the tool is killed after that time. `without migrating` leaves out SETSLOT "
     "MIGRATING at the owner, as some scripts do",
     "migrate slots 0..4095 from n1 to n5", 0, NULL},

    {SIM_MODIFIER_FOR, M, "for <for:dist>", "Ends the effect of the command after this time",
     "for 10s", 0, NULL},
    {SIM_MODIFIER_AS, M, "as <as:name>",
     "Names the line, for use in `heal`, `within ... of` and targets", "as split", 0, NULL},
    {SIM_MODIFIER_ONCE, M, "<once!once>", "Fires only the first time that the trigger holds",
     "once", 0, NULL},
    {0},
};

const SimRow sim_grammar_triggers[] = {
    {SIM_TRIGGER_LEADER_CHANGES, SIM_CONTEXT_TRIGGER, "leader changes",
     "The primary of the first shard changes", "leader changes", 0, NULL},
    {SIM_TRIGGER_OWNER_CHANGES, SIM_CONTEXT_TRIGGER,
     "(primary | owner | ownership) of <of:shard> changes", "The primary of the shard changes",
     "primary of shard b changes", 0, NULL},
    {SIM_TRIGGER_PROMOTED, SIM_CONTEXT_TRIGGER, "<who:target> is promoted",
     "One of these nodes becomes primary", "n4 is promoted", 0, NULL},
    {SIM_TRIGGER_STANDS, SIM_CONTEXT_TRIGGER, "<who:target> stands",
     "One of these nodes asks for votes", "any stands", 0, NULL},
    {SIM_TRIGGER_VOTES, SIM_CONTEXT_TRIGGER, "<who:target> votes",
     "One of these nodes grants a vote", "n3 votes", 0, NULL},
    {SIM_TRIGGER_FAILED, SIM_CONTEXT_TRIGGER,
     "<who:target> is declared failed [in view of <view:target>]",
     "A majority has declared one of these nodes failed", "n1 is declared failed", 0, NULL},
    {SIM_TRIGGER_FENCED, SIM_CONTEXT_TRIGGER, "<who:target> is fenced",
     "One of these nodes stops serving because it has no majority", "n1 is fenced", 0, NULL},
    {SIM_TRIGGER_SYNC_BEGINS, SIM_CONTEXT_TRIGGER,
     "full sync begins [(to | from) <who:target>]", "A full copy of a primary's data begins",
     "full sync begins to n4", 0, NULL},
    {SIM_TRIGGER_RESTARTS, SIM_CONTEXT_TRIGGER, "<who:target> restarts",
     "One of these nodes has started again", "n1 restarts", 0, NULL},
    {SIM_TRIGGER_BEGINS, SIM_CONTEXT_TRIGGER, "<action:action> begins",
     "The command of this name takes effect", "split begins", 0, NULL},
    {SIM_TRIGGER_ENDS, SIM_CONTEXT_TRIGGER, "<action:action> ends",
     "The fault of this name is undone. For the end of a move, write `NAME at 100%`",
     "split ends", 0, NULL},
    {SIM_TRIGGER_TRACE, SIM_CONTEXT_TRIGGER, "<who:target> traces <choice:decision>",
     "One of these nodes takes this decision; `orrery explain decisions` lists them",
     "n3 traces vote-denied", 0, NULL},
    {SIM_TRIGGER_MOVE_AT, SIM_CONTEXT_TRIGGER, "<action:action> at <amount:percent>",
     "The `rebalance`, `drain` or `migrate slots` of this name has moved this share of its "
     "slots",
     "move at 50%", 0, NULL},
    {0},
};
