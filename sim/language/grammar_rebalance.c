/* Rebalancing: its commands, its trigger and its expectations. */
#include "grammar.h"

#define C SIM_CONTEXT_COMMAND
#define CHECK SIM_CONTEXT_CHECK
#define STATE (SIM_IS_STATE | SIM_TAKES_WITHIN | SIM_TAKES_HOLD)
#define PERIOD (SIM_IS_NUMBER | SIM_TAKES_PERIOD)

#define GOAL                                                                                   \
    " [by <choice=slots | keys | bytes | load>] [over <hold:duration>] [threshold "            \
    "<amount:percent>] [weight <amount2:ratio> of <of:target>]"
#define PACE " [strategy <pace:pace>]"
#define VIA " [via <view:target>] [delayed <within:duration>]"
#define START PACE " [retries <retries:count>]" VIA

const SimRow sim_grammar_rebalance[] = {
    {SIM_COMMAND_REBALANCE, C, "rebalance" GOAL START,
     "An operator plans how all primaries get equal shares, and gives the plan to the cluster, "
     "which carries it out. Primaries without slots get their share unless they were drained. "
     "Load is measured `over` 2 s, and nothing moves within a `threshold` of 5%, unless the "
     "line says otherwise. `via` names the node that gets the command; `delayed` lets it "
     "arrive late. The line ends when its plan does",
     "rebalance by load strategy gradual keys 5000/s", 0, NULL},
    {SIM_COMMAND_REBALANCE, C, "drain <who:target>" GOAL START,
     "As `rebalance`, and the shards of these nodes give all their slots away", "drain n3", 0,
     NULL},
    {SIM_COMMAND_REBALANCE, C, "rebalance slots <slot:slots> to <whom:target>" START,
     "As `rebalance`, with a plan that moves just these slots to the shard of this node",
     "rebalance slots 0..99 to n2", 0, NULL},
    {SIM_COMMAND_REBALANCE, C, "rebalance <count:count> random slots" START,
     "The same for a random range of this length, and a random other shard",
     "rebalance 500 random slots", 0, NULL},
    {SIM_COMMAND_REBALANCE_PLAN, C, "rebalance plan [draining <who:target>]" GOAL VIA,
     "Reports the plan, and moves nothing", "rebalance plan by keys", 0, NULL},
    {SIM_COMMAND_REBALANCE_BOUNDED, C,
     "rebalance bounded-load <amount:ratio> [over <hold:duration>]" PACE,
     "From now on an operator's job measures the load again and again, and starts a plan by "
     "load whenever a shard has more than this multiple of the mean",
     "rebalance bounded-load 1.25", 0, NULL},
    {SIM_COMMAND_REBALANCE_PAUSE, C, "rebalance pause" VIA,
     "Slots that are moving finish, and no others begin. With `for` the plan is resumed after "
     "that time",
     "rebalance pause", 0, NULL},
    {SIM_COMMAND_REBALANCE_RESUME, C, "rebalance resume" VIA, "A paused plan goes on",
     "rebalance resume", 0, NULL},
    {SIM_COMMAND_REBALANCE_ABORT, C, "rebalance abort [<choice=finish | rollback>]" VIA,
     "Ends the plan. Slots that are moving finish, or stay with their source",
     "rebalance abort rollback", 0, NULL},
    {SIM_COMMAND_REBALANCE_PACE, C, "rebalance change strategy <pace:pace>" VIA,
     "Changes the strategy of the plan that runs", "rebalance change strategy immediate", 0,
     NULL},

    {SIM_TRIGGER_MOVE_MESSAGE, SIM_CONTEXT_TRIGGER, "move message <dist:numbers>",
     "A node has sent the message of this number, counting all messages of plans and of moves "
     "and the steps of `migrate slots` from 1. With a range of N numbers, N seeds in a row "
     "take each number once",
     "move message 1..40", 0, NULL},
    {SIM_TRIGGER_MOVE_PHASE, SIM_CONTEXT_TRIGGER,
     "move reaches <choice=starting | copying | following | paused | handing-over | cleaning | "
     "importing | migrating | sending | stored | committing | assigning | releasing> "
     "[from <who:target>] [to <whom:target>]",
     "A move enters this phase. The first six are the states of a range at its source. The "
     "others belong to a move key by key: the tool sends SETSLOT IMPORTING and MIGRATING; the "
     "source sends keys, the target confirms them, the source has deleted them; the tool sends "
     "SETSLOT NODE to the target and to the source. `from` and `to` name the two primaries",
     "move reaches handing-over from n1", 0, NULL},

    {SIM_CHECK_REBALANCE_STATE, CHECK,
     "rebalance is <choice=- | - | running | paused | - | done | aborted | failed>",
     "Every running node says so of the latest plan. `done` also checks that each slot of the "
     "plan is at its target",
     "rebalance is done", STATE | SIM_TAKES_VIEW, NULL},
    {SIM_CHECK_NO_STRAY_KEYS, CHECK, "no key is outside its shard",
     "No running node keeps keys of a slot that another shard owns: sources have deleted the "
     "slots that moved, and targets those that did not. Keys of an open import whose source no "
     "longer owns the slot may stay",
     "no key is outside its shard", STATE, NULL},
    {SIM_CHECK_REBALANCE_TIME, CHECK, "rebalance time <bound:bound-duration>",
     "Longest time from the start of a plan to its end. Undecided if a plan that has not ended "
     "could still keep the bound",
     "rebalance time <= 30s", PERIOD, NULL},
    {SIM_CHECK_WRITE_PAUSE, CHECK,
     "[<choice:percentile> of] write pause <bound:bound-duration>",
     "Time for which a hand-over stopped the writes to its slots; by default the longest",
     "p99 of write pause <= 10ms", PERIOD | SIM_TAKES_OUTSIDE, NULL},
    {SIM_CHECK_SLOTS_MOVED, CHECK, "slots moved <bound:bound-ratio> [x] minimum",
     "Slots that went to another shard, relative to the fewest that give each shard as many "
     "slots as it has in the end",
     "slots moved <= 1.2 x minimum", PERIOD, NULL},
    {SIM_CHECK_SLOTS_MOVED_COUNT, CHECK, "slots moved <bound:bound-count>",
     "Number of times that a slot went to another shard", "slots moved = 4096", PERIOD, NULL},
    {SIM_CHECK_KEYS_MOVED, CHECK, "keys moved <bound:bound-ratio> [x] minimum",
     "Keys that were copied, also by moves that failed, relative to the keys that shards have "
     "gained in the end",
     "keys moved <= 1.15 x minimum", PERIOD, NULL},
    {SIM_CHECK_KEYS_MOVED_SHARE, CHECK, "keys moved <bound:bound-percent>",
     "The same, relative to all keys", "keys moved <= 30%", PERIOD, NULL},
    {SIM_CHECK_KEYS_MOVED_RATE, CHECK, "keys moved per second <bound:bound-count>",
     "Keys that all sources together copied in the busiest second",
     "keys moved per second <= 5000", PERIOD, NULL},
    {SIM_CHECK_SLOTS_MOVING, CHECK, "slots moving <bound:bound-percent>",
     "Greatest share of all slots that nodes were moving at the same time",
     "slots moving <= 5%", PERIOD, NULL},
    {SIM_CHECK_FAILED_MOVES, CHECK, "failed moves <bound:bound-count>",
     "Number of moves of ranges that their source rolled back", "failed moves = 0", PERIOD,
     NULL},
    {SIM_CHECK_SHARE_MAX_MEAN, CHECK, "<choice=slots | keys> max/mean <bound:bound-ratio>",
     "Slots or keys of the shard that has most, relative to the mean of the shards that were "
     "not drained",
     "slots max/mean <= 1.01", SIM_IS_NUMBER, NULL},
    {SIM_SCOPE_MOVING, SIM_CONTEXT_SCOPE, "<moving!while slots move>",
     "Counts only the time in which nodes move ranges of slots", "while slots move",
     SIM_TAKES_PERIOD, NULL},
    {0},
};
